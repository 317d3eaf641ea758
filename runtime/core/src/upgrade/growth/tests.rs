//! The laws of growth, on random types with a random extension.

use proptest::prelude::*;

use super::{Appendable, Versions, zero_value};
use crate::header::Tok;
use crate::record::Fields;
use crate::rng::Rng;
use crate::ty::{Ty, Types};
use crate::typed_wire::TypedWire;
use crate::value::Value;

/// Two versions of a type and of the data type `T`, with the source of their randomness.
struct Pair {
    rng: Rng,
    old: Types,
    new: Types,
}

fn named(name: &str) -> Ty {
    Ty::Named(name.to_owned())
}

impl Pair {
    /// Draws `T`, to which the new version may append a constructor.
    fn new(seed: u64) -> Self {
        let mut pair = Self { rng: Rng::new(seed), old: Types::default(), new: Types::default() };
        let [old, new] = pair.types(2, false);
        let leaf = ("Leaf".to_owned(), named("Unit"));
        let mut grown = vec![leaf.clone(), ("Node".to_owned(), new)];
        grown.extend((pair.rng.below(2) == 0).then(|| ("Added".to_owned(), named("Int"))));
        pair.old.data.insert("T".to_owned(), vec![leaf, ("Node".to_owned(), old)]);
        pair.new.data.insert("T".to_owned(), grown);
        pair
    }

    /// A type and its extension. `T` may occur in it if `has_data`.
    fn types(&mut self, depth: u32, has_data: bool) -> [Ty; 2] {
        let kind = self.rng.below(if depth == 0 { 3 } else { 9 });
        let mut part = || self.types(depth - 1, has_data);
        match kind {
            0 if has_data => [named("T"), named("T")],
            0 | 1 => [named("Int"), named("Int")],
            2 => [named("Bool"), named("Bool")],
            3 => part().map(|ty| Ty::List(ty.into())),
            4 => part().map(|ty| Ty::Sum(ty.into(), named("Unit").into())),
            5 => part().map(|ty| Ty::Map(ty.clone().into(), ty.into())),
            6 => part().map(|ty| Ty::Tuple(vec![ty, named("Int")])),
            _ => {
                let [old, new] = part().map(|ty| vec![named("Int"), ty]);
                let [added, _] = self.types(1, false);
                let record = |types: Vec<Ty>| {
                    Ty::Record(["a", "b", "c"].map(str::to_owned)[..types.len()].to_vec(), types)
                };
                [record(old), record([new, vec![added]].concat())]
            }
        }
    }
}

/// A random value of a type. Most numbers are zero, so that many values have no use for a field.
fn value(rng: &mut Rng, ty: &Ty, types: &Types) -> Value {
    let is_zero = rng.below(2) == 0;
    match ty {
        _ if is_zero && let Some(zero) = zero_value(ty) => zero,
        Ty::Named(name) => match name.as_str() {
            "Unit" => Value::Unit,
            "Bool" => Value::Bool(true),
            "Int" => Value::Int(rng.within(1, 3).cast_signed()),
            _ => {
                let constructors = &types.data[name];
                let (name, ty) = &constructors[rng.below(constructors.len() as u64) as usize];
                Value::Data(Tok::new(name), value(rng, ty, types).into())
            }
        },
        Ty::List(ty) => Value::list([value(rng, ty, types), value(rng, ty, types)]),
        Ty::Sum(ty, _) => Value::Inl(value(rng, ty, types).into()),
        Ty::Map(key, ty) => {
            Value::Map((0..2).map(|_| (value(rng, key, types), value(rng, ty, types))).collect())
        }
        Ty::Tuple(parts) => Value::Tuple(parts.iter().map(|ty| value(rng, ty, types)).collect()),
        Ty::Record(fields, parts) => {
            Fields::new(fields).with(Vec::from_iter(parts.iter().map(|ty| value(rng, ty, types))))
        }
        Ty::Bag(_) | Ty::Signed(_) => unreachable!("no such type is drawn"),
    }
}

fn has_type(value: &Value, ty: &Ty, types: &Types) -> bool {
    types.encode(value, ty, &mut Vec::new()).is_some()
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 2000,
        rng_seed: prop::test_runner::RngSeed::Fixed(1),
        ..ProptestConfig::default()
    })]

    #[test]
    fn a_value_crosses_whole_or_not_at_all(seed: u64) {
        let mut pair = Pair::new(seed);
        let [old, new] = pair.types(3, true);
        let forth = Versions { from: &pair.old, to: &pair.new };
        let back = Versions { from: &pair.new, to: &pair.old };
        assert!(forth.growth(&old, &new, Appendable::All).unwrap().missing.is_empty());
        let missing = back.growth(&new, &old, Appendable::All).unwrap().missing;
        assert_eq!(forth.growth(&old, &new, Appendable::Nothing).is_some(), missing.is_empty());

        // Every old value crosses, and comes back.
        let before = value(&mut pair.rng, &old, &pair.old);
        let grown = forth.cross(&before, &old, &new).unwrap();
        assert!(has_type(&grown, &new, &pair.new));
        assert_eq!(back.cross(&grown, &new, &old), Some(before));

        // A new value crosses only without loss.
        let after = value(&mut pair.rng, &new, &pair.new);
        match back.cross(&after, &new, &old) {
            Some(shrunk) => {
                assert!(has_type(&shrunk, &old, &pair.old));
                assert_eq!(forth.cross(&shrunk, &old, &new), Some(after));
            }
            None => assert!(!missing.is_empty()),
        }
    }
}

#[test]
fn other_changes_are_no_growth() {
    let types = Types::default();
    let versions = Versions { from: &types, to: &types };
    let grows = |from: &str, to: &str| {
        let [from, to] = [from, to].map(|text| Ty::parse(text).unwrap());
        versions.growth(&from, &to, Appendable::All).is_some()
    };
    let old = "{a : Int; b : Bool}";
    assert!(grows(old, "{a : Int; b : Bool; c : String}"));
    assert!(!grows(old, "{a : Int; c : String; b : Bool}"));
    assert!(!grows(old, "{a : Int; c : Bool}"));
    assert!(!grows(old, "{a : Int; b : Int}"));
    assert!(!grows(old, "{a : Int; b : Bool; c : Loc}"), "a location has no zero");
    assert!(!grows("{a : Int; b : Bool} Signed", "{a : Int; b : Bool; c : Int} Signed"));
    assert!(!grows("Int * Int", "Int * Int * Int"));
}
