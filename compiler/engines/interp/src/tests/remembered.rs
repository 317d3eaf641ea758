//! What a process remembers of its steps.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use evc_driver::{Analysis, Memory};
use evc_runtime::dynamic::Message;
use evc_runtime::rng::Rng;
use evc_runtime::{Effects, Fault, Function, Loc, Process, Signed, Value};

use super::kit::{FILE, int, loc};
use crate::execution::calls::Calls;
use crate::{Machine, Memoized, Program, unknown};

/// One variable has the whole state: a sum, a mark, and for each round two numbers.
const ROUNDS: &str = r#"
specification rounds

import map-empty map-find map-put map-size
import type Map

parameter cost : Int -> Int
parameter at_two : (Int -> Int) -> Int
parameter client : Loc

input add : Int
input mark : Int
input left : Int * Int
input right : Int * Int
input join : Int
input call : Int
output told : Int
action act : Int

type Rounds = Int * Int * (Int, Int * Int) Map

let of_round round rounds =
  case map-find round rounds
    of inl known => known
    of inr () => (0, 0) ;;

let on_left round n (sum, mark, rounds) : Rounds =
  let (a, b) = of_round round rounds in (sum, mark, map-put round (a + cost n, b) rounds) ;;

let on_right round n (sum, mark, rounds) : Rounds =
  let (a, b) = of_round round rounds in (sum, mark, map-put round (a, b + n) rounds) ;;

let on_join round (sum, mark, rounds) : Rounds =
  let (a, b) = of_round round rounds
  in if a > 5 then (sum / b, mark, rounds) else (sum, map-size rounds, rounds) ;;

class Step =
  ((\slf. \n. {\(_, mark, rounds). (cost n, mark, rounds)}) o add'base)
  || ((\slf. \n. {\(sum, _, rounds). (sum, n, rounds)}) o mark'base)
  || ((\slf. \(round, n). {on_left round n}) o left'base)
  || ((\slf. \(round, n). {on_right round n}) o right'base)
  || ((\slf. \round. {on_join round}) o join'base)
  || ((\slf. \n. {\(sum, mark, rounds). (at_two (\x. if x > n then mark else x), mark, rounds)})
      o call'base)
  || ((\slf. \n. {\(sum, mark, rounds). (sum - n, mark, rounds)}) o act'base) ;;

class Rounds = Memory (\slf. (1, 0, map-empty), \slf. \step. \s. step s, Step) ;;

enable act from (\slf. \(sum, _, _). if sum > 50 then {sum} else {}) o Rounds ;;

main (\slf. \_. \(sum, _, _). {told'send client sum}) o (Step, Rounds)
"#;

/// The machine, where `cost` counts how often it is applied.
fn rounds() -> (Machine, Arc<AtomicUsize>) {
    let count = Arc::new(AtomicUsize::new(0));
    let counted = Arc::clone(&count);
    let cost = Function::new(move |value| {
        counted.fetch_add(1, Ordering::Relaxed);
        Ok(value)
    });
    let mut memory = Memory::default();
    memory.insert(FILE, ROUNDS);
    let Analysis { sources, hir, diagnostics, .. } = evc_driver::analyse(&memory, FILE).unwrap();
    assert!(diagnostics.is_empty(), "{diagnostics:#?}");
    let system = evc_lower::lower(&hir, FILE).unwrap();
    // A function from outside that applies one of the specification.
    let at_two = Function::new(|value| {
        let Value::Function(function) = value else { panic!("{value} is no function") };
        let Value::Int(n) = function.call(int(2))? else { panic!("it returns no number") };
        Ok(int(2 * n))
    });
    let params = vec![Value::Function(cost), Value::Function(at_two), loc("client")];
    let program = Program::new(&system, params, &sources).unwrap();
    (program.at(Loc::new("n")).unwrap().unwrap(), count)
}

fn message(index: u32, body: Value) -> Message {
    Message { index: Some(index), body, authentic: false }
}

fn step<P: Process<Msg = Message>>(
    process: &mut P,
    msg: Message,
) -> Result<Effects<Message>, Fault> {
    let mut fx = Effects::new();
    process.step(msg, &mut fx).map(|()| fx)
}

#[test]
fn a_step_is_computed_once_for_all_states_that_differ_elsewhere() {
    let (machine, count) = rounds();
    let start = Memoized::new(&machine).unwrap();
    let round = |n| Value::tuple([int(1), int(n)]);
    for (other, own) in [
        // The sum does not depend on the mark.
        ([message(1, int(3)), message(1, int(4))], message(0, int(7))),
        // One number of a round does not depend on the other one.
        ([message(3, round(3)), message(3, round(4))], message(2, round(7))),
    ] {
        let calls = other.map(|msg| {
            let mut remembered = start.clone();
            let mut plain = machine.clone();
            for msg in [msg, own.clone()] {
                let before = count.load(Ordering::Relaxed);
                let sent = step(&mut remembered, msg.clone());
                let calls = count.load(Ordering::Relaxed) - before;
                assert_eq!(sent, step(&mut plain, msg.clone()));
                assert_eq!(remembered.to_machine(), plain);
                if msg == own {
                    return calls;
                }
            }
            unreachable!("the last message is the one whose calls count")
        });
        assert!(calls[0] > 0 && calls[1] == 0, "{own:?}: {calls:?}");
    }
}

#[test]
fn what_is_remembered_is_what_happens() {
    let (machine, _) = rounds();
    let start = Memoized::new(&machine).unwrap();
    let mut faults = 0;
    for seed in 0..300 {
        let mut remembered = start.clone();
        let mut plain = machine.clone();
        let mut rng = Rng::new(seed);
        for _ in 0..20 {
            let mut number = |max| int(rng.below(max) as i64);
            let round = number(3);
            let n = number(5);
            let index = rng.below(6) as u32;
            let body = if matches!(index, 2 | 3) { Value::tuple([round, n]) } else { n };
            let msg = message(index, body);
            let done = step(&mut plain, msg.clone());
            faults += usize::from(done.is_err());
            assert_eq!(step(&mut remembered, msg.clone()), done, "{seed}: {msg:?}");
            assert_eq!(remembered.to_machine(), plain, "{seed}: {msg:?}");
        }
    }
    assert!(faults > 0, "some divide by zero");
}

#[test]
fn what_a_function_returns_is_remembered_for_a_signed_value_and_its_copies() {
    let calls = Calls::new();
    let at = Loc::new("n");
    let [checks, other] = [evc_ir::FunctionId(0), evc_ir::FunctionId(1)];
    let signed = |content| Value::Signed(Signed::new(at, content));
    let value = signed(int(5));
    calls.cache_result(checks, at, value.clone(), &Value::Bool(true));
    assert_eq!(calls.cached_result(checks, at, &value.clone()), Some(Value::Bool(true)));
    assert_eq!(calls.cached_result(other, at, &value), None);
    assert_eq!(calls.cached_result(checks, Loc::new("m"), &value), None);
    // What is open stands for something else in the next run.
    let open = signed(Value::tuple([unknown(0).expect("it may be unknown"), int(5)]));
    calls.cache_result(checks, at, open.clone(), &Value::Bool(true));
    calls.cache_result(other, at, value.clone(), &open);
    assert_eq!(calls.cached_result(checks, at, &open), None);
    assert_eq!(calls.cached_result(other, at, &value), None);
}

/// The map without the key is a factor of the next state, which reads more variables.
const FACTOR: &str = r"
specification factor

import map-put map-remove
import type Map

type Store = {a : Int; b : Int; bound : Int; marks : Int List; kept : (Int, Int) Map}

action drop : Int

process Keeper =
  \slf. {a := 0; b := 0; bound := 0; marks := []; kept := {1 -> 10; 2 -> 20; 3 -> 30}}
  on drop slf key s =
    {s with kept := let rest = map-remove key s.kept
                    in if exists mark in s.marks : mark > 0
                       then map-put (s.a + s.b) s.bound {->}
                       else rest} ;;

enable drop from (\slf. \_. {1; 2; 3}) o Keeper'memory ;;

main Keeper
";

#[test]
fn a_state_can_take_the_entries_of_a_factor() {
    let mut memory = Memory::default();
    memory.insert(FILE, FACTOR);
    let Analysis { sources, hir, .. } = evc_driver::analyse(&memory, FILE).unwrap();
    let system = evc_lower::lower(&hir, FILE).unwrap();
    let program = Program::new(&system, Vec::new(), &sources).unwrap();
    let mut machine = program.at(Loc::new("n")).unwrap().unwrap();
    let mut memoized = Memoized::new(&machine).unwrap();
    for key in [2, 1, 3] {
        let before = machine.clone();
        let expected = step(&mut machine, message(0, int(key)));
        assert_eq!(step(&mut memoized, message(0, int(key))), expected);
        assert_eq!(memoized.to_machine(), machine);
        assert_ne!(machine, before);
    }
}
