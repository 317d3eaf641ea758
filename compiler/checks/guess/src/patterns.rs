//! Patterns that destructure a value into the arguments of a predicate, and their evml source text.

use evc_runtime::Value;
use smol_str::SmolStr;

use crate::sorts::Parameter;
use crate::text::as_operand;

/// A pattern. Its variables are numbered from left to right.
#[derive(Clone)]
pub(crate) enum Pattern {
    Variable(Parameter),
    Ignored,
    Unit,
    Bool(bool),
    Tuple(Vec<Self>),
    Record(Vec<(SmolStr, Self)>),
    /// A constructor with its argument. `inl`, `inr`, `some` and `none` are constructors too.
    Constructor {
        name: SmolStr,
        argument: Box<Self>,
        is_constant: bool,
    },
    /// Some element of a collection matches.
    Element(Collection, Box<Self>),
    /// Some key of a map matches the first pattern, and its value the second.
    Entry(Box<Self>, Box<Self>),
}

/// The kinds of collection that need different membership tests.
#[derive(Clone, Copy)]
pub(crate) enum Collection {
    Set,
    BagOrList,
}

impl Pattern {
    fn subpatterns(&self) -> Vec<&Self> {
        match self {
            Self::Variable(_) | Self::Ignored | Self::Unit | Self::Bool(_) => Vec::new(),
            Self::Tuple(parts) => parts.iter().collect(),
            Self::Record(fields) => fields.iter().map(|(_, part)| part).collect(),
            Self::Constructor { argument: part, .. } | Self::Element(_, part) => vec![part],
            Self::Entry(key, value) => vec![key, value],
        }
    }

    pub(crate) fn variables(&self) -> Vec<Parameter> {
        match self {
            Self::Variable(parameter) => vec![parameter.clone()],
            _ => self.subpatterns().into_iter().flat_map(Self::variables).collect(),
        }
    }

    /// Returns whether the variables of the pattern determine the matched value, so that the
    /// pattern can be written as an expression.
    pub(crate) fn is_expression(&self) -> bool {
        !matches!(self, Self::Ignored | Self::Element(..) | Self::Entry(..))
            && self.subpatterns().into_iter().all(Self::is_expression)
    }

    /// Returns the values of the variables for each way in which `value` matches the pattern.
    pub(crate) fn all_matches(&self, value: &Value) -> Vec<Vec<Value>> {
        let all_parts = |values: &[&Value]| {
            let mut ways = vec![Vec::new()];
            for (part, value) in self.subpatterns().into_iter().zip(values) {
                let ends = part.all_matches(value);
                let longer = |way: &Vec<Value>| -> Vec<_> {
                    ends.iter().map(|end| [&way[..], end].concat()).collect()
                };
                ways = ways.iter().flat_map(longer).collect();
            }
            ways
        };
        match (self, value) {
            (Self::Variable(_), _) => vec![vec![value.clone()]],
            (Self::Ignored | Self::Unit, _) => vec![Vec::new()],
            (Self::Bool(own), Value::Bool(truth)) if own == truth => vec![Vec::new()],
            (Self::Tuple(_), Value::Tuple(values)) => all_parts(&Vec::from_iter(values.iter())),
            (Self::Record(fields), Value::Record(record)) => {
                let field = |(name, _): &(SmolStr, _)| record.get(name).expect("it is typed");
                all_parts(&Vec::from_iter(fields.iter().map(field)))
            }
            (Self::Constructor { name, argument, .. }, _) => match (name.as_str(), value) {
                ("inl" | "some", Value::Inl(inner)) | ("inr" | "none", Value::Inr(inner)) => {
                    argument.all_matches(inner)
                }
                (_, Value::Data(own, inner)) if own.as_str() == name => argument.all_matches(inner),
                _ => Vec::new(),
            },
            (Self::Element(_, element), Value::Map(set)) => {
                set.keys().flat_map(|value| element.all_matches(value)).collect()
            }
            (Self::Element(_, element), Value::Bag(values) | Value::List(values)) => {
                values.iter().flat_map(|value| element.all_matches(value)).collect()
            }
            (Self::Entry(..), Value::Map(map)) => {
                map.iter().flat_map(|(key, value)| all_parts(&[key, value])).collect()
            }
            _ => Vec::new(),
        }
    }

    /// Writes the pattern as an expression with holes for its variables, numbered from `next_hole`,
    /// as in `{key := $1; mode := Busy $2}`.
    pub(crate) fn as_expression(&self, next_hole: &mut usize) -> String {
        self.write_with_leaves(&mut |leaf| {
            assert!(matches!(leaf, Self::Variable(_)), "the pattern is an expression");
            *next_hole += 1;
            format!("${}", *next_hole - 1)
        })
    }

    /// Writes the test that the expression `value` matches the pattern, as in `set-has $1 s.votes`,
    /// `s.mode = Busy $1` or `(case s.mode of Busy (x, _) => x = $1 of _ => false)`. `fresh` yields
    /// unused names.
    pub(crate) fn as_test(
        &self,
        value: &str,
        next_hole: &mut usize,
        fresh: &mut dyn FnMut() -> String,
    ) -> String {
        match self {
            Self::Element(Collection::Set, element) => {
                let element = as_operand(&element.as_expression(next_hole));
                format!("set-has {element} {}", as_operand(value))
            }
            Self::Element(Collection::BagOrList, element) => {
                let name = fresh();
                format!(
                    "(exists {name} in {value} : {name} = {})",
                    element.as_expression(next_hole)
                )
            }
            Self::Entry(key, entry) => {
                let key = as_operand(&key.as_expression(next_hole));
                if matches!(**entry, Self::Ignored) {
                    return format!("map-has {key} {}", as_operand(value));
                }
                let found = Self::Constructor {
                    name: "some".into(),
                    argument: entry.clone(),
                    is_constant: false,
                };
                found.as_test(&format!("map-find {key} {}", as_operand(value)), next_hole, fresh)
            }
            _ if self.is_expression() => format!("{value} = {}", self.as_expression(next_hole)),
            _ => self.as_case(value, next_hole, fresh),
        }
    }

    /// Writes the test that `value` matches as a `case`, or as a `let` if the pattern is
    /// irrefutable, as in `(let (x, _) = v in x = $1)`.
    fn as_case(
        &self,
        value: &str,
        next_hole: &mut usize,
        fresh: &mut dyn FnMut() -> String,
    ) -> String {
        let mut tests = Vec::new();
        let pattern = self.write_with_leaves(&mut |leaf| {
            if matches!(leaf, Self::Ignored) {
                return "_".to_owned();
            }
            let name = fresh();
            tests.push(leaf.as_test(&name, next_hole, fresh));
            name
        });
        let tests = if tests.is_empty() { "true".to_owned() } else { tests.join(" & ") };
        if self.is_refutable() {
            format!("(case {value} of {pattern} => {tests} of _ => false)")
        } else {
            format!("(let {pattern} = {value} in {tests})")
        }
    }

    /// Returns whether a value can fail to match because of a constructor or a boolean outside of
    /// collections.
    fn is_refutable(&self) -> bool {
        match self {
            Self::Bool(_) | Self::Constructor { .. } => true,
            Self::Element(..) | Self::Entry(..) => false,
            _ => self.subpatterns().into_iter().any(Self::is_refutable),
        }
    }

    /// Writes the pattern as evml text, calling `write_leaf` for its variables, collections and
    /// ignored parts.
    fn write_with_leaves(&self, write_leaf: &mut dyn FnMut(&Self) -> String) -> String {
        match self {
            Self::Unit => "()".to_owned(),
            Self::Bool(truth) => truth.to_string(),
            Self::Tuple(parts) => {
                let parts: Vec<String> =
                    parts.iter().map(|part| part.write_with_leaves(write_leaf)).collect();
                format!("({})", parts.join(", "))
            }
            Self::Record(fields) => {
                let field = |(name, part): &(SmolStr, Self)| {
                    format!("{name} := {}", part.write_with_leaves(write_leaf))
                };
                format!("{{{}}}", fields.iter().map(field).collect::<Vec<_>>().join("; "))
            }
            Self::Constructor { name, is_constant: true, .. } => name.to_string(),
            Self::Constructor { name, argument, .. } => {
                format!("{name} {}", as_operand(&argument.write_with_leaves(write_leaf)))
            }
            Self::Variable(_) | Self::Ignored | Self::Element(..) | Self::Entry(..) => {
                write_leaf(self)
            }
        }
    }
}
