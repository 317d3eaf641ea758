//! Prints the values of a solver's model as evml text.

use std::collections::{BTreeMap, VecDeque};

use evc_ir::Ty;
use evc_solver::SExpr;

use crate::logic::context::{Context, map_entry_type};

/// The placeholder for a value that cannot be written in evml, such as a map with infinitely many
/// keys.
const UNPRINTABLE: &str = "…";

/// A queue of the values that a solver's model assigns to the requested terms.
pub(crate) struct Model<'m, 'a> {
    context: &'m Context<'a>,
    values: VecDeque<SExpr>,
    /// The solver's names for the locations seen so far. They are printed as `p1`, `p2` and so on.
    locations: Vec<String>,
}

impl<'m, 'a> Model<'m, 'a> {
    pub(crate) fn new(context: &'m Context<'a>, values: &[SExpr]) -> Self {
        let values =
            values.iter().map(|value| expand_let_bindings(value, &BTreeMap::new())).collect();
        Self { context, values, locations: Vec::new() }
    }

    /// Removes the next value from the queue, and formats it as an evml value of type `ty`.
    pub(crate) fn format_next_value(&mut self, ty: &Ty) -> String {
        let value = self.values.pop_front().expect("the solver gives a value for each term");
        self.format_value(&value, ty)
    }

    /// Formats `value` as an evml value of type `ty`, or as `…` if that is impossible.
    fn format_value(&mut self, value: &SExpr, ty: &Ty) -> String {
        self.try_format_value(value, ty).unwrap_or_else(|| UNPRINTABLE.to_owned())
    }

    /// Formats `value` as an evml value of type `ty`, if possible. For example, the integer `(- 3)`
    /// becomes `~3`.
    fn try_format_value(&mut self, value: &SExpr, ty: &Ty) -> Option<String> {
        let (head, args) = value.application()?;
        let mut constructors = self.context.declared_constructors(ty).iter();
        let constructor = constructors.find(|known| known.symbol == head);
        let mut fields = || {
            let fields = args.iter().zip(&constructor?.fields);
            Some(fields.map(|(arg, ty)| self.format_value(arg, ty)).collect::<Vec<_>>())
        };
        Some(match ty {
            // A model can leave a quantifier unevaluated.
            Ty::Bool => ["true", "false"].contains(&head).then(|| head.to_owned())?,
            Ty::Int if head == "-" => format!("~{}", args.first()?.application()?.0),
            Ty::Int => head.to_owned(),
            Ty::Str => format!("{:?}", self.context.texts.get(head.parse::<usize>().ok()?)?),
            Ty::Tok => format!("`{}`", self.context.texts.get(head.parse::<usize>().ok()?)?),
            Ty::Loc => {
                if !self.locations.iter().any(|known| known == head) {
                    self.locations.push(head.to_owned());
                }
                format!("p{}", self.locations.iter().position(|known| known == head)? + 1)
            }
            Ty::Unit | Ty::Tuple(_) => format!("({})", fields()?.join(", ")),
            Ty::Record(names, _) => {
                let named =
                    names.iter().zip(fields()?).map(|(name, field)| format!("{name} := {field}"));
                format!("{{{}}}", named.collect::<Vec<_>>().join("; "))
            }
            Ty::Sum(..) | Ty::Named(_) => {
                let inner = fields()?.pop()?;
                let is_simple = !inner.contains(' ') || inner.starts_with(['(', '{', '[']);
                let is_option = matches!(ty, Ty::Sum(_, right) if **right == Ty::Unit);
                let label = match &*constructor?.label {
                    "inr" if is_option => return Some("none".to_owned()),
                    "inl" if is_option => "some",
                    name if matches!(ty, Ty::Named(_)) && inner == "()" => {
                        return Some(name.into());
                    }
                    label => label,
                };
                if is_simple { format!("{label} {inner}") } else { format!("{label} ({inner})") }
            }
            Ty::List(element) => {
                format!("[{}]", self.format_list_elements(value, element)?.join("; "))
            }
            Ty::Bag(element) => {
                format!("{{{}}}", self.format_list_elements(value, element)?.join("; "))
            }
            Ty::Map(key, entry) => self.format_map(value, key, entry)?,
            Ty::Real | Ty::Msg | Ty::Digest | Ty::Signed(_) | Ty::Function(..) => return None,
        })
    }

    fn format_list_elements(&mut self, mut list: &SExpr, ty: &Ty) -> Option<Vec<String>> {
        let mut elements = Vec::new();
        while let [head, tail] = list.application()?.1 {
            elements.push(self.format_value(head, ty));
            list = tail;
        }
        Some(elements)
    }

    /// Formats a map or a set, which the model represents as a constant array with some entries
    /// stored in it. For example, a map is printed as `{1 -> true}` and a set as `{| 1; 2 |}`.
    fn format_map(&mut self, mut array: &SExpr, key: &Ty, value: &Ty) -> Option<String> {
        let found = &self.context.declared_constructors(&map_entry_type(value)).first()?.symbol;
        let mut entries = BTreeMap::new();
        let text = |this: &mut Self, entry: &SExpr| match entry.application()? {
            (head, [inner]) if head == found => Some(this.format_value(inner, value)),
            _ => None,
        };
        while let Some(("store", [rest, index, entry])) = array.application() {
            let index = self.format_value(index, key);
            let entry = text(self, entry);
            entries.entry(index).or_insert(entry);
            array = rest;
        }
        let [SExpr::List(_), others] = array.parts() else { return None };
        entries.entry(UNPRINTABLE.to_owned()).or_insert(text(self, others));
        let entries = entries.into_iter().filter_map(|(key, entry)| Some((key, entry?)));
        if *value == Ty::Unit {
            let keys = entries.map(|(key, _)| key).collect::<Vec<_>>().join("; ");
            return Some(if keys.is_empty() {
                "{| |}".to_owned()
            } else {
                format!("{{| {keys} |}}")
            });
        }
        let shown = entries.map(|(key, entry)| format!("{key} -> {entry}"));
        let shown = shown.collect::<Vec<_>>().join("; ");
        Some(if shown.is_empty() { "{->}".to_owned() } else { format!("{{{shown}}}") })
    }
}

/// Returns `value` with all its `let` bindings substituted. `names` contains the bindings in scope.
fn expand_let_bindings(value: &SExpr, names: &BTreeMap<String, SExpr>) -> SExpr {
    match (value, value.application()) {
        (SExpr::Atom(name), _) => names.get(name).unwrap_or(value).clone(),
        (_, Some(("let", [definitions, body]))) => {
            let mut inner = names.clone();
            for definition in definitions.parts() {
                if let Some((name, [value])) = definition.application() {
                    inner.insert(name.to_owned(), expand_let_bindings(value, names));
                }
            }
            expand_let_bindings(body, &inner)
        }
        (SExpr::List(parts), _) => {
            SExpr::List(parts.iter().map(|part| expand_let_bindings(part, names)).collect())
        }
    }
}
