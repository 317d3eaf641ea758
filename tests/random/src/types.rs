//! The types of random expressions.

use evc_runtime::rng::Rng;

/// A type of data. The last component of a tuple is none.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Ty {
    Unit,
    Int,
    Bool,
    Loc,
    Tuple(Vec<Ty>),
    Locs,
    Ints,
    Tok,
    Sum(Box<Self>, Box<Self>),
    /// The data type that every specification declares.
    Shape,
    /// A map from numbers to locations.
    Ages,
    /// A signed value.
    Signed(Box<Self>),
    Digest,
    /// A set of signed numbers.
    Votes,
    /// One of the record types that every specification declares.
    Record(&'static str),
}

impl Ty {
    pub fn random(rng: &mut Rng, depth: u32) -> Self {
        if rng.below(5) == 0 {
            return Self::Record(RECORDS[rng.below(RECORDS.len() as u64) as usize]);
        }
        match rng.below(if depth == 0 { 15 } else { 20 }) {
            0..=3 => Self::Int,
            4 => Self::Bool,
            5 => Self::Loc,
            6 => Self::Unit,
            7 => Self::Locs,
            8 => Self::Ints,
            9 => Self::Tok,
            10 => Self::random_sum(rng),
            11 => Self::Shape,
            12 => Self::Ages,
            13 => Self::Digest,
            14 => Self::Votes,
            15 => [note_type, proof_type][rng.below(2) as usize](),
            _ => {
                let parts = (0..2 + rng.below(2)).map(|_| Self::random(rng, depth - 1));
                Self::product(parts.collect())
            }
        }
    }

    pub fn random_sum(rng: &mut Rng) -> Self {
        let side = |rng: &mut Rng| match rng.below(4) {
            0 => Self::Unit,
            1 => Self::Bool,
            2 => Self::Tuple(vec![Self::Int, Self::Loc]),
            _ => Self::Int,
        };
        Self::Sum(Box::new(side(rng)), Box::new(side(rng)))
    }

    /// Whether `=` is defined on it.
    pub fn is_comparable(&self) -> bool {
        match self {
            Self::Shape | Self::Ages => false,
            Self::Signed(content) => content.is_comparable(),
            Self::Record(name) => fields(name).iter().all(|(_, ty)| ty.is_comparable()),
            Self::Tuple(parts) => parts.iter().all(Self::is_comparable),
            _ => true,
        }
    }

    pub fn product(mut parts: Vec<Self>) -> Self {
        match parts.pop() {
            Some(Self::Tuple(rest)) => parts.extend(rest),
            last => parts.extend(last),
        }
        if parts.len() == 1 { parts.remove(0) } else { Self::Tuple(parts) }
    }

    /// In evml syntax.
    pub fn text(&self) -> String {
        match self {
            Self::Unit => "Unit".to_owned(),
            Self::Int => "Int".to_owned(),
            Self::Bool => "Bool".to_owned(),
            Self::Loc => "Loc".to_owned(),
            Self::Locs => "(Loc Bag)".to_owned(),
            Self::Ints => "(Int List)".to_owned(),
            Self::Tok => "Tok".to_owned(),
            Self::Sum(left, right) => format!("({} + {})", left.text(), right.text()),
            Self::Shape => "Shape".to_owned(),
            Self::Ages => "((Int, Loc) Map)".to_owned(),
            Self::Signed(content) => format!("({} Signed)", content.text()),
            Self::Record(name) => (*name).to_owned(),
            Self::Digest => "Digest".to_owned(),
            Self::Votes => "(Int Signed Set)".to_owned(),
            Self::Tuple(parts) => {
                let parts: Vec<_> = parts.iter().map(Self::text).collect();
                format!("({})", parts.join(" * "))
            }
        }
    }
}

/// The type of the parameter `note`.
pub fn note_type() -> Ty {
    Ty::Signed(Ty::Int.into())
}

/// The type of the parameter `proof`.
pub fn proof_type() -> Ty {
    Ty::Signed(Ty::Tuple(vec![note_type(), Ty::Digest]).into())
}

/// The constructors of the data type that every specification declares, with what they take.
pub fn constructors() -> [(&'static str, Ty); 3] {
    let line = Ty::Tuple(vec![Ty::Int, Ty::Loc]);
    [("Dot", Ty::Unit), ("Line", line), ("Some-of", Ty::Ints)]
}

/// The type of the parameter `q`.
pub fn q_type() -> Ty {
    Ty::Tuple(vec![Ty::Int, Ty::Bool])
}

/// The record types that every specification declares. Each may contain those before it.
pub const RECORDS: [&str; 4] = ["Count", "Entry", "Ballot", "Account"];

/// The fields of one of them.
pub fn fields(record: &str) -> Vec<(&'static str, Ty)> {
    let option = Ty::Sum(Ty::Int.into(), Ty::Unit.into());
    match record {
        "Count" => vec![("count", Ty::Int)],
        "Entry" => vec![("epoch", Ty::Int), ("owner", Ty::Loc)],
        "Ballot" => vec![("epoch", Ty::Int), ("log", Ty::Ints), ("next-one", option)],
        "Account" => {
            let nested = [("entry", Ty::Record("Entry")), ("ballot", Ty::Record("Ballot"))];
            let own = [("ages", Ty::Ages), ("votes", Ty::Votes), ("span", q_type())];
            nested.into_iter().chain(own).collect()
        }
        other => panic!("`{other}` is no record type"),
    }
}
