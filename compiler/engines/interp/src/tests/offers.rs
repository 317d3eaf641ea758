//! Hand-written automata that offer actions.

use std::collections::BTreeMap;

use evc_base::SourceMap;
use evc_runtime::dynamic::Message;
use evc_runtime::rng::Rng;
use evc_runtime::{Effects, Fault, Function, Loc, Process, Value};

use super::kit::{int, loc};
use crate::{Machine, Memoized, Program};

/// A program from IR text.
fn program(text: &str, params: Vec<Value>) -> Program {
    let system = evc_ir_reader::parse(text).unwrap_or_else(|errors| panic!("{errors:#?}"));
    assert_eq!(evc_ir::verify::verify(&system), Ok(()));
    let mut sources = SourceMap::new();
    sources.add("test.ir", text);
    Program::new(&system, params, &sources).unwrap()
}

fn at_n(text: &str) -> Machine {
    program(text, vec![]).at(Loc::new("n")).unwrap().unwrap()
}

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
    fn new(program: &Program, names: &[&str]) -> Self {
        let machines = names.iter().map(|name| Loc::new(name));
        let machines = machines.map(|loc| (loc, program.at(loc).unwrap().unwrap())).collect();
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
const RING: &str = r#"
system ring from "ring.ir"

parameter next : Loc -> Loc
parameter rank : Loc -> Int
parameter client : Loc

internal candidate ``ring candidate`` : Int
output leader ``leader`` : Loc
action stand ``stand`` : Unit

machine member where true
  variable mine : Int = rank self
  variable stood : Bool = false
  variable leads : Bool = false

  on stand _
    stood := true
    send candidate mine to next self

  offering
    if !stood
      send stand () to self

  on candidate its
    if its > mine
      send candidate its to next self
    if its = mine
      leads := true
      send leader self to client

  nothing affects mine
  only stand affects stood
  only candidate affects leads
  only stand, candidate sends candidate
  only candidate sends leader
"#;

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
    let mut runs = Vec::new();
    for seed in 0..60 {
        let mut world = World::new(&program, &MEMBERS);
        world.run(seed);
        assert_eq!(world.said, [(Loc::new("client"), loc("c"))], "{:#?}", world.happened);
        for (at, machine) in &world.machines {
            let leads = Value::Bool(*at == Loc::new("c"));
            let state =
                [("mine", None), ("stood", Some(Value::Bool(true))), ("leads", Some(leads))];
            for ((name, value), (own, wanted)) in machine.state().into_iter().zip(state) {
                assert_eq!(name, own);
                assert!(wanted.is_none_or(|wanted| wanted == value), "{at} {name}");
            }
        }
        runs.push(world.happened);
    }
    let mut again = World::new(&program, &MEMBERS);
    again.run(7);
    assert_eq!(again.happened, runs[7], "a seed decides everything");
    runs.sort();
    runs.dedup();
    assert!(runs.len() > 50, "chance decides something: {}", runs.len());
}

/// Draws two different lots from a bag.
const LOTS: &str = r#"
system lots from "lots.ir"

action draw ``draw`` : Int * Bool

machine urn where true
  variable lots : Int Bag = {3; 1; 3; 2}
  variable drawn : (Int * Bool) List = []

  on draw (lot, twice)
    lots := each other in lots => if other = lot then {} else {other}
    drawn := drawn ++ [(lot, twice)]
    if !(null drawn)
      stop

  offering
    for lot in lots
      for twice in {true; false}
        if !twice or lot > 1
          send draw (lot, twice) to self after lot

  only draw affects drawn
"#;

#[test]
fn a_machine_offers_what_its_state_allows() {
    let texts = |machine: &Machine| -> Vec<String> {
        offers(machine).unwrap().iter().map(|msg| msg.body.to_string()).collect()
    };
    let mut machine = at_n(LOTS);
    let all = ["(3, true)", "(3, false)", "(1, false)", "(2, true)", "(2, false)"];
    assert_eq!(texts(&machine), all);
    let mut fx = Effects::new();
    machine.offer(&mut fx).unwrap();
    assert!(fx.sends().iter().all(|send| send.to == Loc::new("n")));
    let paces: Vec<u64> = fx.drain().map(|send| send.delay_ms).collect();
    assert_eq!(paces, [3, 3, 1, 3, 3, 2, 2], "a bag may hold a value several times");
    let first = offers(&machine).unwrap().remove(0);
    let third = offers(&machine).unwrap().remove(2);
    machine.step(first, &mut fx).unwrap();
    assert_eq!(texts(&machine), all[2..]);
    machine.step(third, &mut fx).unwrap();
    assert!(machine.halted());
    assert_eq!(texts(&machine), [""; 0], "a machine that halted does nothing");
    assert_eq!(machine.state()[1].1.to_string(), "[(3, true); (1, false)]");
}

#[test]
fn chance_draws_every_order_of_lots() {
    let program = program(LOTS, vec![]);
    let mut ends = Vec::new();
    for seed in 0..200 {
        let mut world = World::new(&program, &["n"]);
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
        r#"
system s from "s"
input poke ``poke`` : Int
action divide ``divide`` : Int
action begin ``begin`` : Unit
machine main where true
  variable n : Int = 1
  on poke k
    n := k
  on divide k
    n := 1 / (k - 1)
  offering
    if 6 / n > 1
      send divide n to self after n
    if first
      send begin () to self
"#,
    );
    let texts = |machine: &Machine| match offers(machine) {
        Ok(all) => all.iter().map(|msg| msg.body.to_string()).collect::<Vec<_>>().join(" "),
        Err(fault) => fault.to_string(),
    };
    let mut fx = Effects::new();
    assert_eq!(texts(&machine), "1 ()");
    let before = machine.clone();
    let fault = machine.step(offers(&machine).unwrap().remove(0), &mut fx).unwrap_err();
    assert_eq!(fault.to_string(), "test.ir:11:10: division by zero");
    assert_eq!((texts(&machine), machine.clone()), ("1 ()".to_owned(), before));
    for (k, offered) in
        [(2, "2"), (7, ""), (0, "test.ir:13:8: division by zero"), (-1, ""), (3, "3")]
    {
        let msg = Message { index: Some(0), body: int(k), authentic: false };
        machine.step(msg, &mut fx).unwrap();
        assert_eq!(texts(&machine), offered, "{k}");
    }
}

#[test]
fn what_no_effect_needs_is_no_part_of_a_remembered_step() {
    let machine = at_n(
        r#"
        system t from "t.evml"
        input ask ``ask`` : Int
        output told ``told`` : Int
        action act ``act`` : Int
        machine t where true
          variable sum : Int = 0
          variable open : Bool = true
          on ask n
            let unneeded = if open then 1 else 2
            sum := sum + n
            send told (sum + n) to self
          offering
            send act sum to self
        "#,
    );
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
    assert_eq!(remembered.machine(), plain);
}
