//! What liars make of the values that occur.

use std::collections::{BTreeMap, BTreeSet};

use evc_interp::{Reaction, unknown};
use evc_ir::{MachineId, System, Ty, TypeDef, TypeKind};
use evc_runtime::{Loc, Value};

use super::small::Supply;
use super::{Common, Domain};
use crate::listeners::Listener;
use crate::listing::Listing;

/// The values of a list, and whether it is complete.
fn opened(listing: &Listing<Value>) -> (Vec<Value>, bool) {
    let (values, gap) = listing.items_and_gap();
    (values.to_vec(), gap.is_none())
}

/// A system that only declares types.
fn system_with(types: Vec<TypeDef>) -> System {
    System {
        name: "t".into(),
        file: "t.evml".into(),
        types,
        records: BTreeMap::new(),
        params: Vec::new(),
        messages: Vec::new(),
        functions: Vec::new(),
        procedures: Vec::new(),
        machines: Vec::new(),
        root: MachineId(0),
        constraints: Vec::new(),
        carries: Vec::new(),
        firsts: Vec::new(),
        aliases: Vec::new(),
        constants: Vec::new(),
        definitions: Vec::new(),
        version: 0,
    }
}

fn read(text: &str) -> Value {
    let names = |name: &str| match name {
        "r1" | "r2" | "r4" => Some(Value::Loc(Loc::new(name))),
        "signed" => Some(evc_runtime::text::signed(|_| true)),
        _ => None,
    };
    evc_runtime::text::eval(text, &names).expect("it is a value")
}

/// The values that liars make of some that occur, as text.
fn made(ty: &Ty, occurring: &[&str], most: usize) -> (String, bool) {
    let system = system_with(Vec::new());
    let liars = [Loc::new("r4")];
    let mut common = Common::new(&system, &liars);
    let mut domain = Domain::default();
    for text in occurring {
        domain.add(&read(text), ty, &mut common);
    }
    let (values, is_all) = opened(&domain.values(&common, most));
    let texts: Vec<_> = values.iter().map(|value| format!("{value:#}")).collect();
    (texts.join(" "), is_all)
}

fn pair() -> Ty {
    Ty::Tuple([Ty::Int, Ty::Int].into())
}

#[test]
fn each_place_has_its_own_values() {
    let all = "(1, 10) (1, 20) (2, 10) (2, 20)".to_owned();
    assert_eq!(made(&pair(), &["(1, 10)", "(2, 20)"], 9), (all, true));
    let sum = Ty::Sum(pair().into(), Ty::Str.into());
    let nested = made(&sum, &["inl (1, 2)", "inr \"a\"", "inl (3, 2)"], 9);
    assert_eq!(nested, ("inl (1, 2) inl (3, 2) inr \"a\"".to_owned(), true));
}

#[test]
fn what_occurred_first_is_tried_first() {
    let values = ["(1, 1)", "(2, 2)", "(3, 3)"];
    assert_eq!(made(&pair(), &values, 3), ("(1, 1) (1, 2) (2, 1)".to_owned(), false));
    assert!(made(&pair(), &values, 9).1 && !made(&pair(), &values, 8).1);
}

#[test]
fn lists_are_no_longer_than_those_that_occur() {
    let lists = "[] [1] [2] [1; 1] [1; 2] [2; 1] [2; 2]".to_owned();
    assert_eq!(made(&Ty::List(Ty::Int.into()), &["[1; 2]"], 9), (lists, true));
    // Long ones are not cut silently.
    let (_, is_all) = made(&Ty::List(Ty::Int.into()), &["[1; 2; 1; 2; 1; 2]"], 100);
    assert!(!is_all);
    let maps = "{->} {1 -> 5} {2 -> 5}".to_owned();
    let map = Ty::Map(Ty::Int.into(), Ty::Int.into());
    assert_eq!(made(&map, &["{1 -> 5}", "{2 -> 5}"], 9), (maps, true));
}

#[test]
fn a_list_is_complete_only_if_the_limit_allows_all_values() {
    let map = Ty::Map(Ty::Int.into(), Ty::Int.into());
    let cases = [
        (map, "{1 -> 5; 2 -> 6; 3 -> 7}", 64),
        (Ty::Bag(Ty::Int.into()), "{1; 2}", 6),
        (Ty::List(pair().into()), "[(1, 2); (3, 2)]", 7),
        (Ty::Signed(Ty::Int.into()), "signed r1 5", 2),
    ];
    for (ty, occurring, count) in cases {
        for most in 0..=count {
            assert_eq!(made(&ty, &[occurring], most).1, most == count, "{occurring}: {most}");
        }
    }
}

/// How many values of a type liars make that occurs nowhere.
fn count_of(ty: &Ty, types: Vec<TypeDef>) -> usize {
    let system = system_with(types);
    let mut common = Common::new(&system, &[]);
    Domain::of_type(ty, &mut common, &Supply::default(), &[]).values(&common, 1000).count()
}

#[test]
fn only_types_that_contain_themselves_are_cut() {
    let deep = (0..20).fold(Ty::Bool, |ty, _| Ty::Sum(Ty::Unit.into(), ty.into()));
    assert_eq!(count_of(&deep, Vec::new()), 22);
    let peano = Ty::Named("Peano".into());
    let kind = TypeKind::Data(vec![("Zero".into(), Ty::Unit), ("Succ".into(), peano.clone())]);
    assert_eq!(count_of(&peano, vec![TypeDef { name: "Peano".into(), kind }]), 7);
}

/// Liars sign everything themselves, and pass on what others have signed.
#[test]
fn nobody_signs_for_others() {
    let signed = Ty::Signed(Ty::Int.into());
    let all = "signed r4 5 signed r4 6 signed r1 5 signed r2 6".to_owned();
    let occurring = ["signed r1 5", "signed r2 6", "signed r4 5"];
    assert_eq!(made(&signed, &occurring, 9), (all, true));
}

/// A digest that occurs stands for a value, and liars can make other values of its type.
#[test]
fn liars_use_digests_of_what_they_can_make() {
    let system = system_with(Vec::new());
    let liars = [];
    let digest = |text: &str| Value::Digest(read(text).digest().expect("it has no functions"));
    let ty = Ty::Tuple([Ty::Digest, Ty::List(Ty::Int.into())].into());
    let mut common = Common::new(&system, &liars);
    let mut domain = Domain::default();
    domain.add(&Value::tuple(vec![digest("[1; 2]"), read("[1; 2]")]), &ty, &mut common);
    let (values, is_all) = opened(&domain.values(&common, 100));
    // Seven lists of at most two elements, with the digest of each of them.
    assert!(is_all && values.len() == 49, "{}", values.len());
    assert!(values.contains(&Value::tuple(vec![digest("[2; 1]"), read("[1]")])));
}

/// What a process sees of a value, in the order in which it looks: texts, and the numbers of parts
/// that are not known. It looks at the elements of sets forward or backward.
fn seen(value: &Value, is_backward: bool, found: &mut Vec<Result<String, usize>>) {
    if let Some(number) = unknown_part(value) {
        found.push(Err(number));
        return;
    }
    match value {
        Value::Tuple(parts) => {
            for part in parts.iter() {
                seen(part, is_backward, found);
            }
        }
        Value::Map(set) => {
            found.push(Ok(set.len().to_string()));
            let mut elements: Vec<_> = set.iter().map(|(element, _)| element).collect();
            elements.sort_by_key(|element| {
                let mut parts = Vec::new();
                seen(element, is_backward, &mut parts);
                let signer =
                    if let Value::Signed(own) = element { Some(*own.signer()) } else { None };
                let open = parts.into_iter().find_map(Result::err);
                (unknown_part(element).is_some(), signer, open)
            });
            if is_backward {
                elements.reverse();
            }
            for element in elements {
                seen(element, is_backward, found);
            }
        }
        Value::Signed(signed) => {
            found.push(Ok(signed.signer().to_string()));
            seen(signed.content(), is_backward, found);
        }
        whole => found.push(Ok(whole.to_string())),
    }
}

fn unknown_part(value: &Value) -> Option<usize> {
    (0..64).find(|number| unknown(*number).as_ref() == Some(value))
}

/// A process that looks at one part after the other, and may stop at any of them.
fn reaction(seed: u64, value: &Value) -> Reaction {
    let mut all = Vec::new();
    let mut hash = seed;
    seen(value, seed % 2 == 1, &mut all);
    for part in all {
        match part {
            Err(number) => return Reaction::Unknown(number),
            Ok(text) => {
                let more = text.bytes().fold(hash, |hash, byte| hash * 31 + u64::from(byte));
                hash = more % 1_000_003;
            }
        }
        if hash.is_multiple_of(4) {
            return Reaction::Never;
        }
    }
    Reaction::Perhaps
}

/// A process with such a seed. What it does with each value is different.
struct Reactor(u64);

impl Listener for Reactor {
    fn reaction_to(&self, body: Value) -> Reaction {
        reaction(self.0, &body)
    }

    fn response_id(&self, _: &Value) -> Option<usize> {
        None
    }
}

#[test]
fn liars_find_all_that_a_process_heeds() {
    let system = system_with(Vec::new());
    let liars = [Loc::new("r2"), Loc::new("r4")];
    let signed = Ty::Signed(pair().into());
    let ty = Ty::Tuple([Ty::Int, Ty::Map(signed.into(), Ty::Unit.into())].into());
    let mut common = Common::new(&system, &liars);
    let mut domain = Domain::default();
    for text in ["(1, {| signed r1 (1, 5); signed r4 (2, 6) |})", "(2, {| |})"] {
        domain.add(&read(text), &ty, &mut common);
    }
    let (all, is_all) = opened(&domain.values(&common, 1000));
    assert!(is_all && all.len() > 50, "{}", all.len());
    let mut effective = 0;
    for seed in 0..200 {
        let (found, is_all) =
            opened(&domain.effective_values(&common, 1000, &Reactor(seed), &usize::MAX.into()));
        let mut found: BTreeSet<Value> = found.into_iter().collect();
        let count = found.len();
        found.retain(|value| reaction(seed, value) == Reaction::Perhaps);
        let right = all.iter().filter(|value| reaction(seed, value) == Reaction::Perhaps);
        assert_eq!(found, right.cloned().collect(), "{seed}");
        // One that is ignored stands for the others.
        assert!(is_all && count == found.len() + usize::from(found.len() < all.len()), "{seed}");
        effective += found.len();
    }
    assert!(effective > 200, "{effective}");
}
