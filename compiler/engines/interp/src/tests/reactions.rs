//! Which messages a process heeds.

use evc_runtime::dynamic::Message;
use evc_runtime::{Loc, Map, Signed, Value};

use super::kit::{int, loc, with_library};
use crate::{Memoized, Reaction, unknown};

/// A process adds up what its boss says in the presence of two others.
const ORDERS: &str = r#"
specification orders

import bl-exists content map-find map-size set-elements set-size signer
import type Map Set Signed

parameter boss : Loc

input order : (Int * (Int + Unit) * Loc Set * (Int, Int) Map) Signed
action rest : Unit

let on_order signed sum =
  let (n, more, seen_by, notes) = content signed
  in if signer signed <> boss or set-size seen_by <> 2 then sum
     else if bl-exists (set-elements seen_by) (\one. one = boss) then sum
     else if n > sum then n
     else case more
            of inl m => (case map-find m notes of inl k => sum + k of inr () => sum)
            of inr () => sum ;;

class Sum =
  Memory (\slf. 0, \slf. \step. \sum. step sum,
          ((\slf. \m. {on_order m}) o order'base) || ((\slf. \_. {\sum. 0}) o rest'base)) ;;

enable rest from (\slf. \sum. if sum > 9 then {()} else {}) o Sum ;;

main (\slf. \_. \sum. {}) o (order'base, Sum)
"#;

fn reaction_to(body: Value) -> Reaction {
    let machine = with_library(ORDERS, vec![loc("boss")]);
    let process = Memoized::new(&machine).expect("it offers an action");
    process.reaction_to(&Message { index: Some(0), body, authentic: false })
}

fn order(signer: &str, parts: [Value; 4]) -> Value {
    Value::Signed(Signed::new(Loc::new(signer), Value::tuple(parts)))
}

fn part(number: usize) -> Value {
    unknown(number).expect("few parts are unknown")
}

fn set(elements: &[Value]) -> Value {
    let mut set = Map::EMPTY;
    set.extend(elements.iter().map(|own| (own.clone(), Value::Unit)));
    Value::Map(set)
}

#[test]
fn code_says_at_which_part_of_a_message_it_looks() {
    assert_eq!(reaction_to(part(0)), Reaction::Unknown(0));
    let four = || [part(0), part(1), part(2), part(3)];
    // Whatever else a message of others contains, it is ignored in every state.
    assert_eq!(reaction_to(order("n", four())), Reaction::Never);
    assert_eq!(reaction_to(order("boss", four())), Reaction::Unknown(2));
    let seen_by = |set| [part(0), part(1), set, part(3)];
    assert_eq!(reaction_to(order("boss", seen_by(set(&[loc("a")])))), Reaction::Never);
    // The elements of a set come before those that are not known.
    let two = |first| set(&[part(2), first]);
    assert_eq!(reaction_to(order("boss", seen_by(two(loc("boss"))))), Reaction::Never);
    assert_eq!(reaction_to(order("boss", seen_by(two(loc("a"))))), Reaction::Unknown(2));
    // Then the state matters, or the number.
    let both = set(&[loc("a"), loc("b")]);
    assert_eq!(reaction_to(order("boss", seen_by(both.clone()))), Reaction::Unknown(0));
    assert_eq!(reaction_to(order("boss", [int(1), part(1), both, part(3)])), Reaction::Perhaps);
}

#[test]
fn few_parts_can_be_unknown() {
    assert!(unknown(63).is_some() && unknown(64).is_none());
}
