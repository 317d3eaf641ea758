//! To which messages a process responds in the same way.

use evc_driver::{Analysis, Memory};
use evc_ir::MessageId;
use evc_runtime::dynamic::Message;
use evc_runtime::{Loc, Map, Signed, Value};

use super::kit::{FILE, int, loc};
use crate::{Program, Responses};

/// A process believes what two others have signed, and keeps the greatest number.
const WITNESSES: &str = r#"
specification witnesses

import content filter imax list_accum map set-elements set-size
import type Set Signed

parameter judge : Loc

input proof : Int Signed Set
input say : Int
output told : Int

let greatest proof = list_accum imax 0 (filter (\n. n > 9) (map content (set-elements proof))) ;;

class Step =
  ((\slf. \proof. {\n. if set-size proof < 2 then n else imax n (greatest proof)}) o proof'base)
  || ((\slf. \said. {\n. if n > 5 then said else n}) o say'base) ;;

class Known = State (\slf. 0, \slf. \step. \n. step n, Step) ;;

main (\slf. \_. \n. {told'send judge n}) o (proof'base, Known)
"#;

fn proof(signed: &[(&str, i64)]) -> Value {
    let mut set = Map::EMPTY;
    set.extend(
        signed.iter().map(|(signer, n)| {
            (Value::Signed(Signed::new(Loc::new(signer), int(*n))), Value::Unit)
        }),
    );
    Value::Map(set)
}

/// The responses of the processes of a specification whose parameter is the judge.
fn with_responses(text: &str, act: impl FnOnce(&Responses<'_>)) {
    let mut memory = Memory::default();
    memory.insert(FILE, text);
    let Analysis { sources, hir, diagnostics, .. } = evc_driver::analyse(&memory, FILE).unwrap();
    assert!(diagnostics.is_empty(), "{diagnostics:#?}");
    let system = evc_lower::lower(&hir, FILE).unwrap();
    let program = Program::new(&system, vec![loc("judge")], &sources).unwrap();
    act(&Responses::new(&program, system, &sources));
}

#[test]
fn only_what_a_process_takes_from_a_message_matters() {
    with_responses(WITNESSES, |responses| {
        let of = |index, body| {
            let message = Message { index: Some(index), body, authentic: false };
            responses.response_to(Loc::new("n"), &message).expect("the process spawns no others")
        };
        let told = |signed: &[(&str, i64)]| of(0, proof(signed));
        let known = told(&[("a", 10), ("b", 20)]);
        // Who has signed it does not matter, nor a number that the process ignores.
        assert_eq!(told(&[("a", 20), ("c", 10)]), known);
        assert_eq!(told(&[("a", 1), ("c", 20)]), known);
        assert_ne!(told(&[("a", 10), ("b", 21)]), known);
        // One alone is not believed.
        assert_eq!(told(&[("a", 20)]), told(&[("b", 30)]));
        assert_ne!(told(&[("a", 20)]), known);
        // Whether the number matters depends on the state.
        assert_ne!(of(1, int(1)), of(1, int(2)));
    });
}

/// Three answers: one for any message, one that can tell what it says, and one that never does.
const ANSWERS: &str = r#"
specification answers

parameter judge : Loc

input count : Int
input add : Int
input never : Int
output told : Int

class Count = Memory (\slf. 0, \slf. \_. \n. n + 1, count'base || add'base || never'base) ;;

main ((\slf. \_. \n. {told'send judge n}) o (count'base, Count))
  || ((\slf. \m. \n. {told'send judge (if n > 5 then m else n)}) o (add'base, Count))
  || ((\slf. \m. \n. if n > 5 & !(n > 5 & n = n) then {told'send judge m} else {})
        o (never'base, Count))
"#;

#[test]
fn an_action_may_not_depend_on_the_message() {
    with_responses(ANSWERS, |responses| {
        let looks =
            [0, 1, 2].map(|index| responses.depends_on_body(Loc::new("n"), MessageId(index)));
        assert_eq!(looks, [false, true, false]);
    });
}
