//! The types of random formulas, each with enough of its values to decide a quantifier.

use std::fmt;

/// The maximum number of nested quantifiers over values.
pub(super) const RANK_MAX: usize = 3;

/// The numbers that formulas and classes mention.
pub(super) const CONSTANTS: [i64; 4] = [-1, 0, 1, 2];

/// The numbers above them that only comparisons and equations lead to.
pub(super) const BETWEEN: [i64; 2] = [3, 4];

/// The number that only the function `is_77` mentions.
pub(super) const UNOBSERVED: i64 = 77;

/// The declarations of the types.
pub(super) const DECLARATIONS: &str = "import type Set
data Colour = Red of Unit | Green of Bool
data Reply = No of Unit | Yes of Int
type Entry = {key : Int; flag : Bool}
";

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Ty {
    Int,
    Nat,
    Bool,
    Loc,
    Colour,
    Reply,
    Option,
    Pair,
    Entry,
    Flags,
    Event,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Value {
    Int(i64),
    Bool(bool),
    Loc(&'static str),
    Colour(Option<bool>),
    Reply(Option<i64>),
    Option(Option<i64>),
    Pair(i64, bool),
    Entry(i64, bool),
    /// A set of booleans: whether it has `false`, and whether it has `true`.
    Flags([bool; 2]),
    /// An event, by the index of its message in `INPUTS`.
    Event(usize),
}

/// The messages of every run, each with its receiver.
pub(super) const INPUTS: [(&str, i64); 3] = [("a", -1), ("a", 1), ("b", 2)];

impl Ty {
    /// The types whose values a class can produce.
    pub const OF_CLASSES: [Self; 9] = [
        Self::Int,
        Self::Bool,
        Self::Loc,
        Self::Colour,
        Self::Reply,
        Self::Option,
        Self::Pair,
        Self::Entry,
        Self::Flags,
    ];

    /// Values over which a quantifier has the same result as over the whole type.
    ///
    /// Formulas test numbers only for equality and for their order with mentioned ones, which have
    /// no gaps, and a value holds at most one number. So unmentioned numbers of equal sign are
    /// interchangeable, and each nested quantifier needs one per sign (the Ehrenfeucht-Fraïssé
    /// argument).
    pub fn domain(self) -> Vec<Value> {
        let others = (10..).take(RANK_MAX).flat_map(|number| [number, -number]);
        let mentioned = CONSTANTS.into_iter().chain(BETWEEN).chain([UNOBSERVED]);
        self.values(&mentioned.chain(others).collect::<Vec<_>>())
    }

    /// The values that formulas may name.
    pub fn literals(self) -> Vec<Value> {
        self.values(&CONSTANTS)
    }

    /// The values that contain no other numbers than these.
    fn values(self, numbers: &[i64]) -> Vec<Value> {
        let numbers = || numbers.iter().copied();
        let options = || numbers().map(Some).chain([None]);
        let pairs = || numbers().flat_map(|number| [(number, false), (number, true)]);
        match self {
            Self::Int => numbers().map(Value::Int).collect(),
            Self::Nat => numbers().filter(|number| *number >= 0).map(Value::Int).collect(),
            Self::Bool => [false, true].map(Value::Bool).into(),
            Self::Loc => ["a", "b"].map(Value::Loc).into(),
            Self::Colour => [None, Some(false), Some(true)].map(Value::Colour).into(),
            Self::Reply => options().map(Value::Reply).collect(),
            Self::Option => options().map(Value::Option).collect(),
            Self::Pair => pairs().map(|(key, flag)| Value::Pair(key, flag)).collect(),
            Self::Entry => pairs().map(|(key, flag)| Value::Entry(key, flag)).collect(),
            Self::Flags => (0..4).map(|bits| Value::Flags([bits & 1 > 0, bits & 2 > 0])).collect(),
            Self::Event => (0..INPUTS.len()).map(Value::Event).collect(),
        }
    }

    /// The type that comparisons use: `Int` for `Nat`.
    pub fn widened(self) -> Self {
        if self == Self::Nat { Self::Int } else { self }
    }
}

impl Value {
    pub fn int(self) -> i64 {
        let Self::Int(number) = self else { panic!("terms are well typed") };
        number
    }

    pub fn bool(self) -> bool {
        let Self::Bool(truth) = self else { panic!("terms are well typed") };
        truth
    }

    pub fn event(self) -> usize {
        let Self::Event(index) = self else { panic!("terms are well typed") };
        index
    }

    /// The parts of a pair or of a record.
    pub fn parts(self) -> (i64, bool) {
        let (Self::Pair(key, flag) | Self::Entry(key, flag)) = self else {
            panic!("terms are well typed")
        };
        (key, flag)
    }
}

impl fmt::Display for Ty {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(match self {
            Self::Int => "Int",
            Self::Nat => "Nat",
            Self::Bool => "Bool",
            Self::Loc => "Loc",
            Self::Colour => "Colour",
            Self::Reply => "Reply",
            Self::Option => "(Int + Unit)",
            Self::Pair => "(Int * Bool)",
            Self::Entry => "Entry",
            Self::Flags => "(Bool Set)",
            Self::Event => "Event",
        })
    }
}

impl fmt::Display for Value {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Self::Int(number) if number < 0 => write!(out, "(~{})", -number),
            Self::Int(number) => write!(out, "{number}"),
            Self::Bool(truth) => write!(out, "{truth}"),
            Self::Loc(name) => write!(out, "{name}"),
            Self::Colour(None) => write!(out, "(Red ())"),
            Self::Colour(Some(flag)) => write!(out, "(Green {flag})"),
            Self::Reply(None) => write!(out, "(No ())"),
            Self::Reply(Some(number)) => write!(out, "(Yes {})", Self::Int(number)),
            Self::Option(None) => write!(out, "(inr () : Int + Unit)"),
            Self::Option(Some(number)) => write!(out, "(inl {} : Int + Unit)", Self::Int(number)),
            Self::Pair(key, flag) => write!(out, "({}, {flag})", Self::Int(key)),
            Self::Entry(key, flag) => write!(out, "{{key := {}; flag := {flag}}}", Self::Int(key)),
            Self::Flags([false, false]) => write!(out, "({{| |}} : Bool Set)"),
            Self::Flags([true, true]) => write!(out, "{{|false; true|}}"),
            Self::Flags([_, flag]) => write!(out, "{{|{flag}|}}"),
            Self::Event(_) => panic!("an event has no literal"),
        }
    }
}
