//! The types of random expressions.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;

/// A type. Tuples are pairs that nest to the right.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Ty {
    Unit,
    Int,
    Bool,
    Loc,
    Tok,
    Str,
    Real,
    Digest,
    Msg,
    /// The type of `::Int`.
    Type,
    /// An instruction to send a message.
    Instruction,
    /// A type that every specification can declare.
    Declared(Declared),
    Record(Arc<Record>),
    List(Arc<Self>),
    Bag(Arc<Self>),
    Signed(Arc<Self>),
    Deq(Arc<Self>),
    Class(Arc<Self>),
    Map(Arc<Self>, Arc<Self>),
    Pair(Arc<Self>, Arc<Self>),
    Sum(Arc<Self>, Arc<Self>),
    Function(Arc<Self>, Arc<Self>),
    /// A type variable of a signature.
    Variable(Variable),
}

/// A type with a name of its own.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Declared {
    /// A data type.
    Shape,
    /// A data type whose constructors have no arguments.
    Role,
    /// A recursive data type.
    Tree,
    /// A data type with a record and a set as arguments. Only threading specifications declare it.
    Post,
    /// An abstract type.
    Stamp,
    /// A type parameter.
    Item,
}

/// A record type.
#[derive(Debug, PartialEq, Eq)]
pub struct Record {
    pub name: &'static str,
    pub fields: Vec<(String, Ty)>,
}

/// A type variable.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Variable {
    pub number: usize,
    pub needs_equality: bool,
}

/// A substitution of types for variables.
pub type Substitution = BTreeMap<Variable, Ty>;

/// A record type with a collection.
pub fn ballot() -> Ty {
    let fields = [("epoch", Ty::Int), ("log", Ty::Int.list()), ("next-one", Ty::Int.option())];
    Ty::record("Ballot", fields)
}

impl Declared {
    /// The types of the prelude.
    pub const ALL: [Self; 5] = [Self::Shape, Self::Role, Self::Tree, Self::Stamp, Self::Item];

    pub fn name(self) -> &'static str {
        match self {
            Self::Shape => "Shape",
            Self::Role => "Role",
            Self::Tree => "Tree",
            Self::Post => "Post",
            Self::Stamp => "Stamp",
            Self::Item => "Item",
        }
    }

    /// The constructors of a data type with their arguments. The first one is not recursive.
    pub fn constructors(self) -> Vec<(&'static str, Ty)> {
        let tree = Ty::Declared(Self::Tree);
        match self {
            Self::Shape => vec![
                ("Dot", Ty::Unit),
                ("Line", Ty::Int.and(Ty::Loc)),
                ("Some-of", Ty::Int.list()),
                ("Heap", Ty::Int.bag()),
            ],
            Self::Role => ["Leader", "Follower", "Learner"].map(|name| (name, Ty::Unit)).into(),
            Self::Tree => vec![("Leaf", Ty::Int), ("Fork", tree.clone().and(tree))],
            Self::Post => vec![("Vacant", Ty::Unit), ("Held", ballot()), ("Sought", Ty::Int.set())],
            Self::Stamp | Self::Item => Vec::new(),
        }
    }
}

impl Ty {
    pub fn list(self) -> Self {
        Self::List(self.into())
    }

    pub fn bag(self) -> Self {
        Self::Bag(self.into())
    }

    pub fn set(self) -> Self {
        self.map(Self::Unit)
    }

    pub fn option(self) -> Self {
        self.or(Self::Unit)
    }

    pub fn signed(self) -> Self {
        Self::Signed(self.into())
    }

    pub fn map(self, value: Self) -> Self {
        Self::Map(self.into(), value.into())
    }

    pub fn and(self, second: Self) -> Self {
        Self::Pair(self.into(), second.into())
    }

    pub fn or(self, right: Self) -> Self {
        Self::Sum(self.into(), right.into())
    }

    pub fn to(self, result: Self) -> Self {
        Self::Function(self.into(), result.into())
    }

    pub fn record<N: Into<String>>(
        name: &'static str,
        fields: impl IntoIterator<Item = (N, Self)>,
    ) -> Self {
        let fields = fields.into_iter().map(|(name, ty)| (name.into(), ty)).collect();
        Self::Record(Record { name, fields }.into())
    }

    /// The declaration of a record type.
    pub fn declaration(&self) -> String {
        let Self::Record(record) = self else { panic!("`{self}` is no record") };
        let fields = record.fields.iter().map(|(name, ty)| format!("{name} : {ty}"));
        format!("type {self} = {{{}}}", fields.collect::<Vec<_>>().join("; "))
    }

    /// Whether a condition holds for this type or for one in it.
    pub fn has(&self, holds: &mut dyn FnMut(&Self) -> bool) -> bool {
        holds(self)
            || match self {
                Self::Record(record) => record.fields.iter().any(|(_, ty)| ty.has(holds)),
                Self::List(a) | Self::Bag(a) | Self::Signed(a) | Self::Deq(a) | Self::Class(a) => {
                    a.has(holds)
                }
                Self::Map(a, b) | Self::Pair(a, b) | Self::Sum(a, b) | Self::Function(a, b) => {
                    a.has(holds) || b.has(holds)
                }
                _ => false,
            }
    }

    /// Whether a message or a state can hold its values.
    pub fn is_data(&self) -> bool {
        use Ty::{Class, Deq, Function, Instruction, Type};
        !self.has(&mut |part| matches!(part, Function(..) | Deq(_) | Class(_) | Type | Instruction))
    }

    /// Whether `=` is defined on it.
    pub fn has_equality(&self) -> bool {
        self.is_data()
            && !self.has(&mut |part| match part {
                Self::Declared(declared) => matches!(declared, Declared::Stamp | Declared::Item),
                _ => matches!(part, Self::Real | Self::Msg),
            })
    }

    /// Whether the size of its values has a bound.
    pub fn is_bounded(&self) -> bool {
        use Ty::{Bag, Class, Function, Instruction, List, Map, Msg};
        !self.has(&mut |part| {
            matches!(part, List(_) | Bag(_) | Map(..) | Function(..) | Class(_) | Msg | Instruction)
                || matches!(part, Self::Declared(Declared::Shape | Declared::Tree | Declared::Post))
        })
    }

    /// The number of constructors in its text.
    pub fn size(&self) -> usize {
        match self {
            Self::List(a) | Self::Bag(a) | Self::Signed(a) | Self::Deq(a) | Self::Class(a) => {
                1 + a.size()
            }
            Self::Map(a, b) | Self::Pair(a, b) | Self::Sum(a, b) | Self::Function(a, b) => {
                1 + a.size() + b.size()
            }
            _ => 1,
        }
    }

    /// The type of the values that a generator takes from a value of this type.
    pub fn element(&self) -> Option<Self> {
        match self {
            Self::List(a) | Self::Bag(a) => Some((**a).clone()),
            Self::Map(a, b) | Self::Sum(a, b) if **b == Self::Unit => Some((**a).clone()),
            Self::Map(key, value) => Some(Self::Pair(key.clone(), value.clone())),
            _ => None,
        }
    }

    /// The parameters of a curried function, and its result.
    pub fn uncurried(&self) -> (Vec<Self>, Self) {
        let mut params = Vec::new();
        let mut result = self;
        while let Self::Function(param, rest) = result {
            params.push((**param).clone());
            result = rest;
        }
        (params, result.clone())
    }

    /// Its type variables, from left to right.
    pub fn variables(&self) -> Vec<Variable> {
        let mut found = Vec::new();
        self.has(&mut |part| {
            if let Self::Variable(variable) = part {
                found.push(*variable);
            }
            false
        });
        found
    }

    /// One-sided unification: extends a substitution so that it turns this type into `ground`.
    pub fn matches(&self, ground: &Self, found: &mut Substitution) -> bool {
        match (self, ground) {
            (Self::Variable(variable), _) => match found.get(variable) {
                Some(known) => known == ground,
                None => {
                    found.insert(*variable, ground.clone());
                    !variable.needs_equality || ground.has_equality()
                }
            },
            (Self::List(a), Self::List(b))
            | (Self::Bag(a), Self::Bag(b))
            | (Self::Signed(a), Self::Signed(b))
            | (Self::Deq(a), Self::Deq(b))
            | (Self::Class(a), Self::Class(b)) => a.matches(b, found),
            (Self::Map(a, b), Self::Map(c, d))
            | (Self::Pair(a, b), Self::Pair(c, d))
            | (Self::Sum(a, b), Self::Sum(c, d))
            | (Self::Function(a, b), Self::Function(c, d)) => {
                a.matches(c, found) && b.matches(d, found)
            }
            _ => self == ground,
        }
    }

    /// The type with its variables replaced.
    ///
    /// # Panics
    /// If the substitution lacks one of them.
    pub fn instance(&self, substitution: &Substitution) -> Self {
        let of = |part: &Self| Arc::new(part.instance(substitution));
        match self {
            Self::Variable(variable) => substitution[variable].clone(),
            Self::List(a) => Self::List(of(a)),
            Self::Bag(a) => Self::Bag(of(a)),
            Self::Signed(a) => Self::Signed(of(a)),
            Self::Deq(a) => Self::Deq(of(a)),
            Self::Class(a) => Self::Class(of(a)),
            Self::Map(a, b) => Self::Map(of(a), of(b)),
            Self::Pair(a, b) => Self::Pair(of(a), of(b)),
            Self::Sum(a, b) => Self::Sum(of(a), of(b)),
            Self::Function(a, b) => Self::Function(of(a), of(b)),
            _ => self.clone(),
        }
    }
}

/// In the syntax of evml, as an atom or an application.
impl fmt::Display for Ty {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Unit => write!(out, "Unit"),
            Self::Int => write!(out, "Int"),
            Self::Bool => write!(out, "Bool"),
            Self::Loc => write!(out, "Loc"),
            Self::Tok => write!(out, "Tok"),
            Self::Str => write!(out, "String"),
            Self::Real => write!(out, "Real"),
            Self::Digest => write!(out, "Digest"),
            Self::Msg => write!(out, "Msg"),
            Self::Type => write!(out, "Type"),
            Self::Instruction => write!(out, "Interface"),
            Self::Declared(declared) => write!(out, "{}", declared.name()),
            Self::Record(record) => write!(out, "{}", record.name),
            Self::List(a) if **a == Self::Int => write!(out, "Sequence"),
            Self::List(a) if **a == Self::Declared(Declared::Item) => write!(out, "Inventory"),
            Self::Pair(a, b) if **a == Self::Int && **b == Self::Int => write!(out, "Coordinates"),
            Self::List(a) => write!(out, "{a} List"),
            Self::Bag(a) => write!(out, "{a} Bag"),
            Self::Signed(a) => write!(out, "{a} Signed"),
            Self::Deq(a) => write!(out, "{a} Deq"),
            Self::Class(a) => write!(out, "{a} Class"),
            Self::Map(key, value) if **value == Self::Unit => write!(out, "{key} Set"),
            Self::Map(key, value) => write!(out, "({key}, {value}) Map"),
            Self::Pair(a, b) => write!(out, "({a} * {b})"),
            Self::Sum(a, b) => write!(out, "({a} + {b})"),
            Self::Function(a, b) => write!(out, "({a} -> {b})"),
            Self::Variable(variable) => write!(out, "'t{}", variable.number),
        }
    }
}
