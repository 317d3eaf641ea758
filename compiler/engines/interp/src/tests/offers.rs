//! Machines that offer actions.

use std::collections::BTreeMap;

use evc_lower::Passes;
use evc_runtime::dynamic::Message;
use evc_runtime::rng::Rng;
use evc_runtime::{Effects, Fault, Function, Loc, Process, Value};

use super::kit::{FILE, analysed, at_n, int, loc, program, with_library};
use crate::{Machine, Memoized, Program};

/// The actions that a machine offers, each once.
fn offers(machine: &Machine) -> Result<Vec<Message>, Fault> {
    let mut fx = Effects::new();
    machine.offer(&mut fx)?;
    let mut found: Vec<Message> = Vec::new();
    for send in fx.drain() {
        if !found.contains(&send.msg) {
            found.push(send.msg);
        }
    }
    Ok(found)
}

/// Machines and the messages between them, run at random until nothing can happen.
struct World {
    machines: BTreeMap<Loc, Machine>,
    flying: Vec<(Loc, Message)>,
    /// What was sent to locations without a machine.
    said: Vec<(Loc, Value)>,
    happened: Vec<String>,
}

impl World {
    fn new(machines: BTreeMap<Loc, Machine>) -> Self {
        Self { machines, flying: vec![], said: vec![], happened: vec![] }
    }

    /// Takes one random step. Returns whether there was one.
    fn step(&mut self, rng: &mut Rng) -> bool {
        let mut next = Vec::new();
        for (loc, machine) in &self.machines {
            next.extend(offers(machine).unwrap().into_iter().map(|msg| (*loc, msg)));
        }
        let actions = next.len();
        next.extend(self.flying.iter().cloned());
        if next.is_empty() {
            return false;
        }
        let choice = rng.below(next.len() as u64) as usize;
        let (to, msg) = next.swap_remove(choice);
        if choice >= actions {
            self.flying.remove(choice - actions);
        }
        self.happened.push(format!("{to} <- {}", msg.body));
        let mut fx = Effects::new();
        self.machines.get_mut(&to).unwrap().step(msg, &mut fx).unwrap();
        for send in fx.sends() {
            if self.machines.contains_key(&send.to) {
                self.flying.push((send.to, send.msg.clone()));
            } else {
                self.said.push((send.to, send.msg.body.clone()));
            }
        }
        true
    }

    fn run(&mut self, seed: u64) {
        let mut rng = Rng::new(seed);
        while self.step(&mut rng) {
            assert!(self.happened.len() < 1000, "{:#?}", self.happened);
        }
    }
}

/// Every member of a ring proposes itself once, at any time. Members pass on only greater members
/// than themselves, so only the greatest receives its own proposal.
const RING: &str = r"
parameter next : Loc -> Loc
parameter rank : Loc -> Int
parameter client : Loc
internal candidate : Int
output leader : Loc
action stand : Unit

class Stood = Memory (\_. false, \_. \_. \_. true, stand'base) ;;
enable stand from (\_. \stood. if stood then {} else {()}) o Stood ;;
let pass slf its =
  if its > rank slf then {candidate'send (next slf) its}
  else if its = rank slf then {leader'send client slf}
  else {} ;;
main ((\slf. \_. {candidate'send (next slf) (rank slf)}) o stand'base) || (pass o candidate'base)
";

const MEMBERS: [&str; 5] = ["a", "b", "c", "d", "e"];

/// A function from members to values.
fn table(values: [Value; 5]) -> Value {
    Value::Function(Function::new(move |argument| {
        let Value::Loc(loc) = argument else { panic!("{argument} is no location") };
        let place = MEMBERS.iter().position(|name| Loc::new(name) == loc);
        Ok(values[place.expect("it is a member")].clone())
    }))
}

#[test]
fn a_ring_elects_its_greatest_member_whatever_happens_first() {
    let next = table(["b", "c", "d", "e", "a"].map(loc));
    let rank = table([3, 14, 15, 9, 2].map(int));
    let program = program(RING, vec![next, rank, loc("client")]);
    let members = MEMBERS.map(Loc::new).map(|loc| (loc, program.at(loc).unwrap().unwrap()));
    let mut runs = Vec::new();
    for seed in 0..60 {
        let mut world = World::new(members.clone().into());
        world.run(seed);
        assert_eq!(world.said, [(Loc::new("client"), loc("c"))], "{:#?}", world.happened);
        for (at, machine) in &world.machines {
            assert_eq!(machine.state()[0].1, Value::Bool(true), "{at} has stood");
        }
        runs.push(world.happened);
    }
    let mut again = World::new(members.clone().into());
    again.run(7);
    assert_eq!(again.happened, runs[7], "a seed decides everything");
    runs.sort();
    runs.dedup();
    assert!(runs.len() > 50, "chance decides something: {}", runs.len());
}

/// Draws two different lots from a bag.
const LOTS: &str = r"
action draw : Int * Bool

class Lots = Memory (\_. [3; 1; 3; 2], \_. \(lot, _). \(lots : Int List). [it | it in lots, it <> lot], draw'base) ;;
let choices _ (lots : Int List) = {(lot, twice) | lot in lots, twice in [true; false], !twice or lot > 1} ;;
enable draw after (5) from choices o Lots ;;
main ((\_. \_. {}) o draw'base) until Skip (draw'base)
";

#[test]
fn a_machine_offers_what_its_state_allows() {
    let texts = |machine: &Machine| -> Vec<String> {
        offers(machine).unwrap().iter().map(|msg| msg.body.to_string()).collect()
    };
    let mut machine = with_library(LOTS, vec![]);
    let all = ["(3, true)", "(3, false)", "(1, false)", "(2, true)", "(2, false)"];
    assert_eq!(texts(&machine), all);
    let mut fx = Effects::new();
    machine.offer(&mut fx).unwrap();
    assert!(fx.sends().iter().all(|send| send.to == Loc::new("n")));
    let paces: Vec<u64> = fx.drain().map(|send| send.delay_ms).collect();
    assert_eq!(paces, [5; 7], "a bag may hold a value several times");
    let first = offers(&machine).unwrap().remove(0);
    let third = offers(&machine).unwrap().remove(2);
    machine.step(first, &mut fx).unwrap();
    assert_eq!(texts(&machine), all[2..]);
    machine.step(third, &mut fx).unwrap();
    assert!(machine.halted());
    assert_eq!(texts(&machine), [""; 0], "a machine that halted does nothing");
}

#[test]
fn chance_draws_every_order_of_lots() {
    let urn = with_library(LOTS, vec![]);
    let mut ends = Vec::new();
    for seed in 0..200 {
        let mut world = World::new([(Loc::new("n"), urn.clone())].into());
        world.run(seed);
        assert_eq!(world.happened.len(), 2);
        ends.push(world.happened);
    }
    ends.sort();
    ends.dedup();
    // Ordered pairs of lots, where 3 and 2 can each be drawn in two ways: 8 pairs with 1 and 8
    // without.
    assert_eq!(ends.len(), 16, "{ends:#?}");
}

#[test]
fn offers_read_the_state_between_events_and_may_fault() {
    let mut machine = at_n(
        r"input poke : Int
        action divide : Int
        action begin : Unit
        class Next = poke'base || ((\_. \k. {1 / (k - 1)}) o divide'base) ;;
        class Count = Memory (\_. 1, \_. \k. \_. k, Next) ;;
        class Fresh = Memory (\_. true, \_. \_. \_. false, Next) ;;
        enable divide from (\_. \n. if 6 / n > 1 then {n} else {}) o Count ;;
        enable begin from (\_. \fresh. if fresh then {()} else {}) o Fresh ;;
        main (\_. \_. {}) o poke'base",
        vec![],
    );
    let texts = |machine: &Machine| match offers(machine) {
        Ok(all) => all.iter().map(|msg| msg.body.to_string()).collect::<Vec<_>>().join(" "),
        Err(fault) => fault.to_string(),
    };
    let mut fx = Effects::new();
    assert_eq!(texts(&machine), "1 ()");
    let before = machine.clone();
    let fault = machine.step(offers(&machine).unwrap().remove(0), &mut fx).unwrap_err();
    assert_eq!(fault.to_string(), "test.evml:4:46: division by zero");
    assert_eq!((texts(&machine), machine.clone()), ("1 ()".to_owned(), before));
    for (k, offered) in
        [(2, "2"), (7, ""), (0, "test.evml:7:40: division by zero"), (-1, ""), (3, "3")]
    {
        let msg = Message { index: Some(0), body: int(k), authentic: false };
        machine.step(msg, &mut fx).unwrap();
        assert_eq!(texts(&machine), offered, "{k}");
    }
}

#[test]
fn what_no_effect_needs_is_no_part_of_a_remembered_step() {
    let (sources, hir) = analysed(
        r"input ask : Int
        input close : Unit
        output told : Int
        action act : Int
        class Sum = Memory (\_. 0, \_. \n. \sum. sum + n, ask'base) ;;
        class Open = Memory (\_. true, \_. \_. \_. false, close'base) ;;
        let answer slf n sum open =
          let unneeded = if open then 1 else 2 in {told'send slf (sum + n)} ;;
        enable act from Sum ;;
        main answer o (ask'base, Sum, Open)",
    );
    let passes = Passes { simplify: evc_ir::simplify::Passes::NONE, ..Passes::ALL };
    let system = evc_lower::lower_with(&hir, FILE, &passes).unwrap();
    assert!(evc_ir::text::print_system(&system).contains("    let unneeded"));
    let program = Program::new(&system, vec![], &sources).unwrap();
    let machine = program.at(Loc::new("n")).unwrap().unwrap();
    let step = |process: &mut dyn FnMut(&mut Effects<Message>) -> Result<(), Fault>| {
        let mut fx = Effects::new();
        process(&mut fx).unwrap();
        fx.drain().map(|send| send.msg).collect::<Vec<_>>()
    };
    let ask = Message { index: Some(0), body: int(3), authentic: false };
    let mut remembered = Memoized::new(&machine).unwrap();
    let mut plain = machine;
    let sent = step(&mut |fx| remembered.step(ask.clone(), fx));
    assert_eq!(sent, step(&mut |fx| plain.step(ask.clone(), fx)));
    assert_eq!(remembered.to_machine(), plain);
}
