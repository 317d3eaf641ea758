//! Generates random values for parameters and inputs.

use std::sync::Arc;

use evc_runtime::record::Fields;
use evc_runtime::rng::Rng;
use evc_runtime::{Function, Loc, Map, Tok, Value};

/// The number of locations at which the classes run. A group of nodes need not include all of them.
/// With fewer than five, the loser of an election could never have a vote besides its own.
pub(crate) const NODE_COUNT: usize = 5;

/// The maximum number of elements in a generated collection, and of values in an unordered sort.
const FEW: u64 = 3;

/// A recipe for generating random values of a type.
#[derive(Clone)]
pub(crate) enum Generator {
    Unit,
    Bool,
    /// An integer whose order matters.
    Number {
        may_be_negative: bool,
    },
    /// An integer of the sort with this index, which is only compared for equality.
    Name(usize),
    Token,
    String,
    Node,
    Client,
    Tuple(Vec<Self>),
    Record(Fields, Vec<Self>),
    Sum(Box<Self>, Box<Self>),
    Data(Vec<(Tok, Self)>),
    List(Box<Self>),
    Bag(Box<Self>),
    Map(Box<Self>, Box<Self>),
    /// A function whose results come from this generator.
    Function(Arc<Self>),
    Decider,
}

/// Returns the location of the node with `index`: `n1` for 0, and so on.
pub(crate) fn node_location(index: usize) -> Loc {
    Loc::new(["n1", "n2", "n3", "n4", "n5"][index])
}

/// Returns the locations that receive outputs.
pub(crate) fn client_locations() -> [Loc; 2] {
    ["c1", "c2"].map(Loc::new)
}

impl Generator {
    /// Generates a random value. `variety` determines how many values each sort has: with few keys,
    /// a run has many conflicts, and with many keys it shows which values can differ.
    pub(crate) fn generate(&self, variety: u64, rng: &mut Rng) -> Value {
        let mut draw_some = |element: &Self| -> Vec<Value> {
            (0..rng.below(FEW + 1)).map(|_| element.generate(variety, rng)).collect()
        };
        match self {
            Self::List(element) => Value::list(draw_some(element)),
            Self::Bag(element) => Value::bag(draw_some(element)),
            Self::Map(key, value) => {
                let keys = draw_some(key);
                let entries = keys.into_iter().map(|key| (key, value.generate(variety, rng)));
                Value::Map(entries.collect::<Map<_, _>>())
            }
            Self::Unit => Value::Unit,
            Self::Bool => Value::Bool(rng.below(3) > 0),
            Self::Number { may_be_negative } if *may_be_negative && rng.below(12) == 0 => {
                Value::Int(-1)
            }
            Self::Number { .. } => {
                let greatest = [FEW, FEW * FEW][(variety % 2) as usize];
                Value::Int(rng.below(greatest + 1) as i64)
            }
            Self::Name(sort) => {
                let own = &mut Rng::new(variety.wrapping_add(*sort as u64));
                let first = own.below(FEW);
                let count = 1 + own.below(FEW);
                Value::Int(((first + rng.below(count)) % FEW) as i64)
            }
            Self::Token => Value::Tok(Tok::new(["a", "b", "c"][rng.below(FEW) as usize])),
            Self::String => Value::Str(["a", "b", "c"][rng.below(FEW) as usize].into()),
            Self::Node => Value::Loc(node_location(rng.below(NODE_COUNT as u64) as usize)),
            Self::Client => Value::Loc(client_locations()[rng.below(2) as usize]),
            Self::Tuple(parts) => {
                Value::tuple(parts.iter().map(|part| part.generate(variety, rng)))
            }
            Self::Record(fields, parts) => {
                fields.with(parts.iter().map(|part| part.generate(variety, rng)))
            }
            Self::Sum(left, _) if rng.below(2) == 0 => {
                Value::Inl(left.generate(variety, rng).into())
            }
            Self::Sum(_, right) => Value::Inr(right.generate(variety, rng).into()),
            Self::Data(constructors) => {
                let (name, argument) = &constructors[rng.below(constructors.len() as u64) as usize];
                Value::Data(name.clone(), argument.generate(variety, rng).into())
            }
            Self::Function(result) => {
                let result = result.clone();
                let seed = rng.next_u64();
                function_value(move |argument| {
                    let mix = |seed: u64, byte| Rng::new(seed ^ u64::from(byte)).next_u64();
                    let seed = argument.to_string().bytes().fold(seed, mix);
                    result.generate(variety, &mut Rng::new(seed))
                })
            }
            Self::Decider => function_value(|one| {
                function_value(move |other| Value::Bool(one.equals(&other) == Some(true)))
            }),
        }
    }
}

/// Wraps `body`, which never fails, as a function value.
pub(crate) fn function_value(body: impl Fn(Value) -> Value + Send + Sync + 'static) -> Value {
    Value::Function(Function::new(move |argument| Ok(body(argument))))
}
