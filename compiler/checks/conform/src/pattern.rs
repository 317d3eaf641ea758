//! Patterns: values with wildcards. They are needed because a line may log only some parts of a
//! value.

use evc_deployment::columns::printable;
use evc_deployment::contrast::{Widths, shorten_together, shortened};
use evc_ir::Ty;
use evc_runtime::record::Fields;
use evc_runtime::{Loc, Map, Signed, Tok, Value, json};

/// The width limits for values in a report.
const WIDTHS: Widths = Widths { shared: 60, differing: 120, distinct: 200 };

/// A set of values.
#[derive(Clone, Debug, PartialEq)]
pub enum Pattern {
    Any,
    Is(Value),
    /// A list, bag, set or map with this number of elements.
    Size(usize),
    /// A record with these fields, or a tuple.
    Product(Option<Fields>, Vec<Pattern>),
    Tagged(Tag, Box<Pattern>),
    /// A collection whose elements are not fully specified. The elements of a map are pairs.
    Collection(Collection, Vec<Pattern>),
    /// A value of an opaque type, as the JSON that a trace would contain.
    Opaque(serde_json::Value),
}

/// A constructor that wraps a single value.
#[derive(Clone, Debug, PartialEq)]
pub enum Tag {
    Inl,
    Inr,
    Data(Tok),
    Signed(Loc),
}

/// A kind of collection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Collection {
    List,
    Bag,
    Map,
}

/// A part of a state that does not match its pattern.
pub struct Difference {
    /// The path of fields and components to the part, such as `.log`.
    pub path: String,
    /// The same path, as the indices of the components.
    pub indices: Vec<usize>,
    pub logged: Pattern,
    pub before: Pattern,
    pub after: Pattern,
}

impl Pattern {
    /// Returns the pattern that matches every value of type `ty`.
    pub fn any(ty: &Ty) -> Self {
        if *ty == Ty::Unit { Self::Is(Value::Unit) } else { Self::Any }
    }

    /// Returns the pattern for the record or tuple type `ty` with the components `parts`.
    pub fn product(ty: &Ty, parts: Vec<Self>) -> Self {
        Self::Product(ty.field_names().map(Fields::new), parts)
    }

    /// Returns the pattern for a collection with `elements`. It is an exact value if no element has
    /// a wildcard.
    pub fn collection(kind: Collection, elements: Vec<Self>) -> Self {
        let Some(values) = elements.iter().map(Self::exact_value).collect::<Option<Vec<_>>>()
        else {
            return Self::Collection(kind, elements);
        };
        let entry = |pair: Value| match pair.components() {
            Some([key, value]) => (key.clone(), value.clone()),
            _ => panic!("the elements of a map are pairs"),
        };
        match kind {
            Collection::List => Self::Is(Value::list(values)),
            Collection::Bag => Self::Is(Value::bag(values)),
            Collection::Map => {
                let map: Map<_, _> = values.into_iter().map(entry).collect();
                // No map matches entries with equal keys.
                let has_all = map.len() == elements.len();
                if has_all { Self::Is(Value::Map(map)) } else { Self::Collection(kind, elements) }
            }
        }
    }

    /// Returns the only matching value, if the pattern specifies all its parts.
    pub fn exact_value(&self) -> Option<Value> {
        match self {
            Self::Is(value) => Some(value.clone()),
            Self::Product(fields, parts) => {
                let parts: Option<Vec<_>> = parts.iter().map(Self::exact_value).collect();
                Some(Value::product(fields.as_ref(), parts?))
            }
            Self::Tagged(tag, part) => part.exact_value().map(|part| match tag {
                Tag::Inl => Value::Inl(part.into()),
                Tag::Inr => Value::Inr(part.into()),
                Tag::Data(name) => Value::Data(name.clone(), part.into()),
                Tag::Signed(signer) => Value::Signed(Signed::new(*signer, part)),
            }),
            Self::Any | Self::Size(_) | Self::Collection(..) | Self::Opaque(_) => None,
        }
    }

    /// Returns the only matching value, for use as a key in a map. Returns `None` if several values
    /// match, or if the value contains a bag, because equal bags may differ in order.
    pub fn as_map_key(&self) -> Option<Value> {
        self.exact_value().filter(|value| !has_bag(value))
    }

    /// Replaces the part at a path of components by a wildcard.
    pub fn ignore_at(&mut self, path: &[usize]) {
        match (self, path) {
            (whole, []) => *whole = Self::Any,
            (Self::Product(_, parts), [at, rest @ ..]) => {
                parts.get_mut(*at).expect("the path follows the type").ignore_at(rest);
            }
            _ => {}
        }
    }

    /// Returns the value of the component at `path`, if the pattern specifies it completely.
    pub fn value_at(&self, path: &[usize]) -> Option<Value> {
        match (self, path) {
            (_, []) => self.exact_value(),
            (Self::Product(_, parts), [at, rest @ ..]) => parts.get(*at)?.value_at(rest),
            _ => None,
        }
    }

    /// Returns whether some value of the pattern's type fails to match it.
    pub fn is_restrictive(&self) -> bool {
        match self {
            Self::Any | Self::Is(Value::Unit) => false,
            Self::Product(_, parts) => parts.iter().any(Self::is_restrictive),
            _ => true,
        }
    }

    pub fn matches(&self, value: &Value) -> bool {
        match (self, value) {
            (Self::Any, _) => true,
            (Self::Is(wanted), _) => wanted.equals(value) == Some(true),
            (Self::Size(size), Value::List(all) | Value::Bag(all)) => all.len() == *size,
            (Self::Size(size), Value::Map(entries)) => entries.len() == *size,
            (Self::Product(_, parts), _) => {
                value.components().is_some_and(|all| match_pairwise(parts, all))
            }
            (Self::Tagged(Tag::Inl, part), Value::Inl(inner))
            | (Self::Tagged(Tag::Inr, part), Value::Inr(inner)) => part.matches(inner),
            (Self::Tagged(Tag::Data(wanted), part), Value::Data(name, inner)) => {
                wanted == name && part.matches(inner)
            }
            (Self::Tagged(Tag::Signed(signer), part), Value::Signed(signed)) => {
                signer == signed.signer() && part.matches(signed.content())
            }
            (Self::Collection(_, parts), Value::List(all)) => match_pairwise(parts, all),
            (Self::Collection(_, parts), Value::Bag(all)) => match_in_any_order(parts, all),
            (Self::Collection(_, parts), Value::Map(entries)) => {
                let pair =
                    |(key, value): (&Value, &Value)| Value::tuple([key.clone(), value.clone()]);
                match_in_any_order(parts, &entries.iter().map(pair).collect::<Vec<_>>())
            }
            (Self::Opaque(text), _) => to_json(value) == *text,
            _ => false,
        }
    }

    /// Returns whether some value may match both patterns. The result is conservative: `false` is
    /// certain.
    pub fn overlaps(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Is(value), pattern) | (pattern, Self::Is(value)) => pattern.matches(value),
            (Self::Size(one), Self::Size(other)) => one == other,
            (Self::Product(_, these), Self::Product(_, those)) => {
                these.iter().zip(those).all(|(this, that)| this.overlaps(that))
            }
            (Self::Tagged(one, this), Self::Tagged(other, that)) => {
                one == other && this.overlaps(that)
            }
            _ => true,
        }
    }

    /// Returns whether a value whose component at `path` is `part` may match this pattern.
    pub fn admits_component(&self, path: &[usize], part: &Value) -> bool {
        let [at, rest @ ..] = path else { return self.matches(part) };
        match self {
            Self::Product(_, parts) => {
                parts.get(*at).is_some_and(|pattern| pattern.admits_component(rest, part))
            }
            Self::Is(value) => {
                let component = value.components().and_then(|all| all.get(*at));
                component.is_some_and(|component| {
                    Self::Is(component.clone()).admits_component(rest, part)
                })
            }
            _ => true,
        }
    }

    /// Returns whether each component matches the corresponding component of `before` or of
    /// `after`.
    pub fn matches_either(&self, before: &Value, after: &Value) -> bool {
        match (self, before.components().zip(after.components())) {
            (Self::Product(_, parts), Some((before, after))) => {
                let mut all = parts.iter().zip(before).zip(after);
                all.all(|((part, before), after)| part.matches_either(before, after))
            }
            _ => self.matches(after) || self.matches(before),
        }
    }

    /// Returns the paths of the components at which `value` does not match this pattern.
    pub fn mismatching_paths(&self, value: &Value) -> Vec<Vec<usize>> {
        let (Self::Product(_, parts), Some(values)) = (self, value.components()) else {
            return Vec::from_iter((!self.matches(value)).then(Vec::new));
        };
        let mut paths = Vec::new();
        for (at, (part, value)) in parts.iter().zip(values).enumerate() {
            paths.extend(
                part.mismatching_paths(value).iter().map(|path| [&[at][..], path].concat()),
            );
        }
        paths
    }

    /// Converts `value` to a pattern with the same shape as this one, so that a report can show
    /// both side by side. Where this pattern has only the size of a collection, so does the result.
    pub fn value_in_same_shape(&self, value: &Value) -> Self {
        match (self, value) {
            (Self::Size(_), Value::List(all) | Value::Bag(all)) => Self::Size(all.len()),
            (Self::Size(_), Value::Map(entries)) => Self::Size(entries.len()),
            (Self::Product(fields, parts), _) if let Some(values) = value.components() => {
                let parts =
                    parts.iter().zip(values).map(|(part, value)| part.value_in_same_shape(value));
                Self::Product(fields.clone(), parts.collect())
            }
            _ => Self::Is(value.clone()),
        }
    }

    /// Returns the components of this pattern that match neither `before` nor `after`.
    pub fn differences(&self, before: &Value, after: &Value) -> Vec<Difference> {
        let (Self::Product(fields, parts), Some(old), Some(new)) =
            (self, before.components(), after.components())
        else {
            let difference = || Difference {
                path: String::new(),
                indices: Vec::new(),
                logged: self.clone(),
                before: self.value_in_same_shape(before),
                after: self.value_in_same_shape(after),
            };
            return (!self.matches_either(before, after)).then(difference).into_iter().collect();
        };
        let mut found = Vec::new();
        for (at, ((part, old), new)) in parts.iter().zip(old).zip(new).enumerate() {
            let field = fields.as_ref().and_then(|fields| fields.names().nth(at));
            let field = field.map_or((at + 1).to_string(), str::to_owned);
            let inside = |inner: Difference| Difference {
                path: format!(".{field}{}", inner.path),
                indices: [&[at][..], &inner.indices].concat(),
                ..inner
            };
            found.extend(part.differences(old, new).into_iter().map(inside));
        }
        found
    }
}

fn has_bag(value: &Value) -> bool {
    let mut found = matches!(value, Value::Bag(_));
    value.each_inside(&mut |part| found = found || has_bag(part));
    found
}

fn match_pairwise(parts: &[Pattern], values: &[Value]) -> bool {
    parts.len() == values.len() && parts.iter().zip(values).all(|(part, value)| part.matches(value))
}

/// Returns whether `parts` match `values` in some order. Searches for a perfect bipartite matching
/// with augmenting paths.
fn match_in_any_order(parts: &[Pattern], values: &[Value]) -> bool {
    /// A value, its matched pattern, and whether the search for the current path has visited it.
    struct Slot<'a> {
        value: &'a Value,
        part: Option<&'a Pattern>,
        is_visited: bool,
    }

    /// Matches `part` with a value, moving other patterns along an augmenting path if necessary.
    /// Returns whether it succeeded.
    fn find_augmenting_path<'a>(part: &'a Pattern, slots: &mut [Slot<'a>]) -> bool {
        while let Some(at) =
            slots.iter().position(|slot| !slot.is_visited && part.matches(slot.value))
        {
            let slot = slots.get_mut(at).expect("it was found");
            slot.is_visited = true;
            let displaced = slot.part;
            if displaced.is_none_or(|other| find_augmenting_path(other, slots)) {
                slots.get_mut(at).expect("it was found").part = Some(part);
                return true;
            }
        }
        false
    }

    let slots = values.iter().map(|value| Slot { value, part: None, is_visited: false });
    let mut slots: Vec<_> = slots.collect();
    parts.len() == values.len()
        && parts.iter().all(|part| {
            for slot in &mut slots {
                slot.is_visited = false;
            }
            find_augmenting_path(part, &mut slots)
        })
}

/// Converts `value` to JSON in the form that traces use.
pub fn to_json(value: &Value) -> serde_json::Value {
    let mut text = String::new();
    json::write_value(value, &mut text);
    // The JSON parser rejects values that are nested very deeply. No log line can contain them
    // either.
    serde_json::from_str(&text).unwrap_or(serde_json::Value::String(text))
}

/// Prepares the texts of patterns or values that a report compares with each other. Long texts are
/// shortened so that their differences remain visible.
pub fn format_for_comparison(all: impl IntoIterator<Item = String>) -> Vec<String> {
    let texts: Vec<String> = all.into_iter().map(|text| printable(&text)).collect();
    shorten_together(&texts, WIDTHS)
}

/// Prepares the text of a single pattern or value for a report, shortening it if it is long.
pub fn format_shortened(text: &str) -> String {
    shortened(&printable(text), WIDTHS.differing)
}
