//! Sorts: the types of a specification, without variables and aliases.

use std::cmp::Ordering;
use std::fmt::{self, Debug};
use std::hash::{BuildHasher, Hash, Hasher};
use std::rc::Rc;

use foldhash::fast::FixedState;
use smol_str::SmolStr;

/// A sort. Two are equal if they have the same structure.
#[derive(Clone)]
pub(crate) struct Sort(Rc<Node>);

struct Node {
    kind: Kind,
    /// The whole structure as text.
    text: String,
    hash: u64,
    is_data: bool,
    has_bag: bool,
}

/// The outermost form of a sort.
pub(crate) enum Kind {
    Int,
    Bool,
    /// An uninterpreted sort, such as that of locations.
    Atom,
    Datatype(Shape, Vec<Variant>),
    /// The finite maps from the first sort to the second.
    Map(Sort, Sort),
    List(Sort),
    /// A bag. Like the bags of the engines, it keeps the order in which it was built.
    Bag(Sort),
    /// A message with its destination.
    Instruction,
    /// Functions, classes and the like, for which the solver has no values.
    Code,
}

/// The type of evml that a datatype stands for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Shape {
    Pair,
    /// A record. `Unit` is the one without fields.
    Record,
    /// A signed value, with the fields `signer` and `content`.
    Signed,
    /// A sum or a `data` type. Each variant has one field.
    Sum,
}

/// A constructor of a datatype.
pub(crate) struct Variant {
    pub(crate) name: SmolStr,
    pub(crate) fields: Vec<(SmolStr, Sort)>,
}

thread_local! {
    static INT: Sort = Sort::new(Kind::Int, "Int".to_owned());
    static BOOL: Sort = Sort::new(Kind::Bool, "Bool".to_owned());
    static UNIT: Sort = Sort::product(Shape::Record, Vec::new());
}

impl Sort {
    fn new(kind: Kind, text: String) -> Self {
        let parts = kind.child_sorts();
        let is_data =
            !matches!(kind, Kind::Instruction | Kind::Code) && parts.iter().all(|it| it.is_data());
        let has_bag = matches!(kind, Kind::Bag(_)) || parts.iter().any(|it| it.has_bag());
        let hash = FixedState::default().hash_one(&text);
        Self(Rc::new(Node { kind, text, hash, is_data, has_bag }))
    }

    pub(crate) fn int() -> Self {
        INT.with(Self::clone)
    }

    pub(crate) fn bool() -> Self {
        BOOL.with(Self::clone)
    }

    pub(crate) fn unit() -> Self {
        UNIT.with(Self::clone)
    }

    pub(crate) fn loc() -> Self {
        Self::atom("Loc")
    }

    pub(crate) fn event() -> Self {
        Self::atom("Event")
    }

    pub(crate) fn atom(name: &str) -> Self {
        Self::new(Kind::Atom, name.to_owned())
    }

    /// Returns a sort for values that the solver cannot represent, such as functions.
    pub(crate) fn code(name: &str) -> Self {
        Self::new(Kind::Code, name.to_owned())
    }

    pub(crate) fn instruction() -> Self {
        Self::new(Kind::Instruction, "Interface".to_owned())
    }

    pub(crate) fn map(key: Self, value: Self) -> Self {
        let text = format!("Map({key:?},{value:?})");
        Self::new(Kind::Map(key, value), text)
    }

    pub(crate) fn set(element: Self) -> Self {
        Self::map(element, Self::unit())
    }

    pub(crate) fn list(element: Self) -> Self {
        let text = format!("List({element:?})");
        Self::new(Kind::List(element), text)
    }

    pub(crate) fn bag(element: Self) -> Self {
        let text = format!("Bag({element:?})");
        Self::new(Kind::Bag(element), text)
    }

    pub(crate) fn pair(first: Self, second: Self) -> Self {
        Self::product(Shape::Pair, vec![("fst".into(), first), ("snd".into(), second)])
    }

    pub(crate) fn signed(content: Self) -> Self {
        Self::product(
            Shape::Signed,
            vec![("signer".into(), Self::loc()), ("content".into(), content)],
        )
    }

    pub(crate) fn option(value: Self) -> Self {
        Self::sum("Sum", vec![("inl".into(), value), ("inr".into(), Self::unit())])
    }

    pub(crate) fn product(shape: Shape, fields: Vec<(SmolStr, Self)>) -> Self {
        let text = format!("{shape:?}{fields:?}");
        Self::new(Kind::Datatype(shape, vec![Variant { name: "make".into(), fields }]), text)
    }

    /// Returns the sum sort with `variants`. No other `data` type may have the same `name`.
    pub(crate) fn sum(name: &str, variants: Vec<(SmolStr, Self)>) -> Self {
        let text = format!("{name}{variants:?}");
        let variant = |(name, sort)| Variant { name, fields: vec![("value".into(), sort)] };
        Self::new(Kind::Datatype(Shape::Sum, variants.into_iter().map(variant).collect()), text)
    }

    pub(crate) fn kind(&self) -> &Kind {
        &self.0.kind
    }

    /// Returns the first word of the sort's text, such as `Map` for `Map(Int,Bool)`.
    pub(crate) fn label(&self) -> &str {
        let text = &self.0.text;
        text.split_once(['(', '[', ' ']).map_or(text, |(label, _)| label)
    }

    /// Returns whether the solver can represent values of this sort: it contains no function, class
    /// or send instruction.
    pub(crate) fn is_data(&self) -> bool {
        self.0.is_data
    }

    /// Returns whether the sort contains a bag. The `=` of evml ignores the order of a bag, but the
    /// solver's equality does not.
    pub(crate) fn has_bag(&self) -> bool {
        self.0.has_bag
    }

    pub(crate) fn shape(&self) -> Option<Shape> {
        let Kind::Datatype(shape, _) = self.kind() else { return None };
        Some(*shape)
    }

    /// Returns the constructors of a datatype, and an empty slice for any other sort.
    pub(crate) fn variants(&self) -> &[Variant] {
        let Kind::Datatype(_, variants) = self.kind() else { return &[] };
        variants
    }

    /// Returns the fields, if the sort is a pair, a record or a signed value.
    pub(crate) fn fields(&self) -> Option<&[(SmolStr, Self)]> {
        match self.kind() {
            Kind::Datatype(shape, variants) if *shape != Shape::Sum => Some(&variants[0].fields),
            _ => None,
        }
    }

    pub(crate) fn is_unit(&self) -> bool {
        self.fields().is_some_and(<[_]>::is_empty)
    }

    /// Returns the sort of the elements, if the sort is a list or a bag.
    pub(crate) fn element(&self) -> Option<&Self> {
        let (Kind::List(element) | Kind::Bag(element)) = self.kind() else { return None };
        Some(element)
    }

    /// Returns the sorts of the keys and the values, if the sort is a map.
    pub(crate) fn key_and_value(&self) -> Option<(&Self, &Self)> {
        let Kind::Map(key, value) = self.kind() else { return None };
        Some((key, value))
    }

    /// Returns whether the sort is a list or a bag of send instructions.
    pub(crate) fn is_sends(&self) -> bool {
        self.element().is_some_and(|element| matches!(element.kind(), Kind::Instruction))
    }

    /// Returns whether this sort or any sort nested in it satisfies `is_it`.
    pub(crate) fn has_part(&self, is_it: &dyn Fn(&Self) -> bool) -> bool {
        is_it(self) || self.kind().child_sorts().iter().any(|part| part.has_part(is_it))
    }
}

impl Kind {
    fn child_sorts(&self) -> Vec<&Sort> {
        match self {
            Self::Int | Self::Bool | Self::Atom | Self::Instruction | Self::Code => Vec::new(),
            Self::Datatype(_, variants) => {
                variants.iter().flat_map(|it| &it.fields).map(|(_, sort)| sort).collect()
            }
            Self::Map(key, value) => vec![key, value],
            Self::List(element) | Self::Bag(element) => vec![element],
        }
    }
}

impl Debug for Sort {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0.text)
    }
}

impl Ord for Sort {
    fn cmp(&self, other: &Self) -> Ordering {
        if Rc::ptr_eq(&self.0, &other.0) { Ordering::Equal } else { self.0.text.cmp(&other.0.text) }
    }
}

impl PartialOrd for Sort {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl PartialEq for Sort {
    fn eq(&self, other: &Self) -> bool {
        self.0.hash == other.0.hash && self.cmp(other).is_eq()
    }
}

impl Eq for Sort {}

impl Hash for Sort {
    fn hash<H: Hasher>(&self, state: &mut H) {
        state.write_u64(self.0.hash);
    }
}
