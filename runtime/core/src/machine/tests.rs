//! Machines of small processes and random tables.

use std::collections::BTreeMap;

use super::*;
use crate::effects::Effects;
use crate::fault::{Fault, FaultKind, Site};
use crate::loc::Loc;
use crate::process::Process;
use crate::rng::Rng;
use crate::value::Value;
use crate::wire::Reader;

/// The messages of a lift.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Msg {
    Boot,
    Up,
    Down,
    Stop,
    /// An action: the lift moves by itself towards the ground.
    Sink,
    At(u8),
}

/// A lift that reports its floor, faults below the ground, and halts when it is stopped.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Lift {
    floor: u8,
    top: u8,
    is_on: bool,
    has_halted: bool,
    /// How often it was moved: without an effect, but without a bound too.
    moves: Option<u64>,
}

impl Lift {
    fn new(top: u8) -> Self {
        Self { floor: 0, top, is_on: false, has_halted: false, moves: None }
    }
}

impl Process for Lift {
    type Msg = Msg;

    fn step(&mut self, msg: Msg, fx: &mut Effects<Msg>) -> Result<(), Fault> {
        match msg {
            _ if self.has_halted => return Ok(()),
            Msg::Boot => self.is_on = true,
            Msg::Up if self.floor < self.top => self.floor += 1,
            Msg::Down if self.floor == 0 => {
                return Err(Fault::new(FaultKind::Overflow, Site::new("lift", 1, 1)));
            }
            Msg::Down | Msg::Sink => self.floor -= 1,
            Msg::Stop => self.has_halted = true,
            Msg::Up | Msg::At(_) => return Ok(()),
        }
        self.moves = self.moves.map(|moves| moves + 1);
        fx.send(Loc::new("panel"), Msg::At(self.floor));
        Ok(())
    }

    fn offer(&self, fx: &mut Effects<Msg>) -> Result<(), Fault> {
        if self.is_on && self.floor > 0 && !self.has_halted {
            fx.send_after(10, Loc::new("lift"), Msg::Sink);
        }
        Ok(())
    }

    fn halted(&self) -> bool {
        self.has_halted
    }

    fn state(&self) -> Vec<(String, Value)> {
        vec![("floor".to_owned(), Value::Int(self.floor.into()))]
    }
}

fn alphabet() -> Alphabet<Msg> {
    Alphabet { boot: Some(Msg::Boot), messages: vec![Msg::Stop, Msg::Up, Msg::Down] }
}

/// What a process does with a message, and what it then offers.
type Done = (Result<(), Fault>, Effects<Msg>, Effects<Msg>, bool);

fn done(process: &mut impl Process<Msg = Msg>, msg: Msg) -> Done {
    let mut fx = Effects::new();
    let mut offers = Effects::new();
    let result = process.step(msg, &mut fx);
    process.offer(&mut offers).unwrap();
    (result, fx, offers, process.halted())
}

#[test]
fn a_table_does_what_its_process_does() {
    let explored = explore(Lift::new(3), alphabet(), 100, |_| true).unwrap();
    // Before the boot message, on and off at each of four floors.
    assert_eq!(explored.processes.len(), 9);
    let (merged, _) = explored.table.merged();
    // All halted lifts are equivalent.
    assert_eq!(merged.len(), 6);
    for table in [explored.table, merged] {
        let mut process = Lift::new(3);
        let mut tabled = table.process();
        assert_eq!(done(&mut process, Msg::Boot), done(&mut tabled, Msg::Boot));
        let mut rng = Rng::new(7);
        for _ in 0..2000 {
            let mut offers = Effects::new();
            process.offer(&mut offers).unwrap();
            let mut messages = vec![Msg::Up, Msg::Up, Msg::Down];
            messages.extend(offers.sends().iter().map(|send| send.msg));
            let msg = messages[rng.below(messages.len() as u64) as usize];
            assert_eq!(done(&mut process, msg), done(&mut tabled, msg));
        }
        assert_eq!(done(&mut process, Msg::Stop), done(&mut tabled, Msg::Stop));
        assert_eq!(done(&mut process, Msg::Up), done(&mut tabled, Msg::Up));
        let unknown = tabled.step(Msg::At(1), &mut Effects::new()).unwrap_err();
        assert_eq!(
            unknown.to_string(),
            "finite-state machine:0:0: it was made without this message"
        );
    }
}

#[test]
fn a_stored_state_is_restored_in_the_same_table_only() {
    let table = |top| explore(Lift::new(top), alphabet(), 100, |_| true).unwrap().table;
    let mut process = table(3).process();
    for msg in [Msg::Boot, Msg::Up, Msg::Up] {
        process.step(msg, &mut Effects::new()).unwrap();
    }
    let mut bytes = Vec::new();
    process.save(&mut bytes);
    let mut other = table(3).process();
    assert_eq!(other.storage().shape, process.storage().shape);
    other.restore(&mut Reader::new(&bytes)).unwrap();
    assert_eq!(other, process);
    let small = table(1).process();
    assert_ne!(small.storage().shape, process.storage().shape);
    assert!(small.clone().restore(&mut Reader::new(&[200, 1])).is_err());
}

#[test]
fn the_parts_of_a_table_make_the_same_table() {
    let (table, _) = explore(Lift::new(3), alphabet(), 100, |_| true).unwrap().table.merged();
    let parts = || (table.messages().to_vec(), table.effects().to_vec());
    let states = table.states().to_vec();
    let steps = table.all_steps().to_vec();
    let (messages, effects) = parts();
    assert_eq!(Table::new(messages, effects, states.clone(), steps.clone()), Ok(table.clone()));

    let (mut messages, effects) = parts();
    messages.reverse();
    let found = Table::new(messages, effects, states.clone(), steps.clone());
    assert_eq!(found, Err(TableError::Messages));
    let (messages, effects) = parts();
    let found = Table::new(messages, effects, states.clone(), steps[1..].to_vec());
    assert_eq!(found, Err(TableError::State(1)));
    let (messages, effects) = parts();
    let found = Table::new(messages, effects[1..].to_vec(), states, steps.clone());
    assert_eq!(found, Err(TableError::Effects));
    let (messages, effects) = parts();
    assert_eq!(Table::new(messages, effects, Vec::new(), steps), Err(TableError::Empty));
}

#[test]
fn an_infinite_process_has_a_machine_within_a_bound() {
    let lift = || Lift { moves: Some(0), ..Lift::new(2) };
    let unfinished = explore(lift(), alphabet(), 50, |_| true).unwrap_err();
    assert!(unfinished.processes.len() > 50);
    let greatest = unfinished.processes.iter().map(|lift| lift.moves).max().flatten();
    assert!(greatest > Some(5), "{greatest:?}");

    let within = |lift: &Lift| lift.moves <= Some(2);
    let explored = explore(lift(), alphabet(), 50, within).unwrap();
    assert!(explored.processes.iter().all(within));
    let mut tabled = explored.table.process();
    for msg in [Msg::Boot, Msg::Up] {
        tabled.step(msg, &mut Effects::new()).unwrap();
    }
    let beyond = tabled.step(Msg::Up, &mut Effects::new()).unwrap_err();
    assert!(beyond.to_string().ends_with("the next state is beyond its bound"), "{beyond}");
}

/// A table with random steps.
fn random(rng: &mut Rng) -> Table<u32> {
    let states = 1 + rng.below(30);
    let messages = 1 + rng.below(3);
    let effects = 1 + rng.below(3);
    let mut steps = Vec::new();
    let states = (0..states).map(|_| {
        for message in 0..messages as u32 {
            let next = match rng.below(12) {
                0..3 => continue,
                3 => Step::BEYOND,
                // Few targets, so that some states are equivalent.
                _ => {
                    let few = states.min(4) + rng.below(states);
                    rng.below(few).min(states - 1) as u32
                }
            };
            steps.push(Step { message, effect: rng.below(effects) as u32, next });
        }
        State { end: steps.len() as u32, offers: 0, halted: rng.below(9) == 0 }
    });
    let states: Vec<State> = states.collect();
    let send = |msg| vec![crate::Send { delay_ms: 0, to: Loc::new("panel"), msg }];
    let effect = |msg| Effect { sends: if msg == 0 { vec![] } else { send(msg) }, fault: None };
    let effects = (0..effects as u32).map(effect).collect();
    Table::new((0..messages as u32).collect(), effects, states, steps).unwrap()
}

/// The classes of equivalent states, by definition: states are separated until all states of a
/// class have the same steps to the same classes.
fn classes(table: &Table<u32>) -> Vec<u32> {
    let mut classes = vec![0; table.len()];
    loop {
        let mut numbers = BTreeMap::new();
        let finer: Vec<u32> = (0..table.len())
            .map(|at| {
                let next = |step: &Step| classes.get(step.next as usize).copied();
                let steps = table.steps(at).iter();
                let steps: Vec<_> =
                    steps.map(|step| (step.message, step.effect, next(step))).collect();
                let next = numbers.len() as u32;
                *numbers.entry((classes[at], table.states()[at].halted, steps)).or_insert(next)
            })
            .collect();
        if finer == classes {
            return classes;
        }
        classes = finer;
    }
}

#[test]
fn equivalent_states_are_merged_and_no_others() {
    let mut rng = Rng::new(1);
    let mut merges = 0;
    for _ in 0..3000 {
        let table = random(&mut rng);
        let (merged, same) = table.merged();
        assert_eq!(same, classes(&table), "{table:?}");
        assert_eq!(merged.merged().0, merged);
        merges += table.len() - merged.len();
    }
    assert!(merges > 1000, "only {merges} states were merged");
}
