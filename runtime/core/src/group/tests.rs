use proptest::prelude::*;

use super::{Concerned, Group, Risk, Spawned};
use crate::fault::{Fault, FaultKind, Site};
use crate::shown::Shown;
use crate::value::Value;

/// Adds what it is told, faults at 13, and halts at 100.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Adder {
    name: i64,
    sum: i64,
    halted: bool,
    begun: bool,
}

impl Spawned<i64> for Adder {
    type Msg = (Concerned<i64>, i64);
    type Out = Vec<(i64, i64)>;

    fn key(&self) -> Option<i64> {
        Some(self.name)
    }

    fn concerned((concerned, ..): &Self::Msg) -> Concerned<i64> {
        *concerned
    }

    fn handle(&mut self, (_, number): &Self::Msg, out: &mut Self::Out) -> Result<(), Fault> {
        self.sum += number;
        self.halted = *number == 100;
        out.push((self.name, self.sum));
        let fault = Fault::new(FaultKind::Hole, Site::UNKNOWN);
        if *number == 13 && self.name == 2 { Err(fault) } else { Ok(()) }
    }

    fn halted(&self) -> bool {
        self.halted
    }

    fn end(&mut self, kept: bool) {
        self.begun |= kept;
    }

    fn shown(&self) -> Value {
        Value::Int(if self.begun { self.sum } else { -1 })
    }
}

fn group() -> Group<Adder, i64> {
    let mut group = Group::new();
    for name in [1, 2, 1] {
        group.spawn(Adder { name, sum: 0, halted: false, begun: false });
    }
    group.end(true);
    group
}

fn step(group: &mut Group<Adder, i64>, name: Option<i64>, number: i64) -> Vec<(i64, i64)> {
    let mut out = Vec::new();
    let concerned = match name {
        Some(name) => Concerned::Key(name, Risk::Any),
        None => Concerned::Any(Risk::Any),
    };
    let kept = group.step(&(concerned, number), &mut out).is_ok();
    group.end(kept);
    out
}

#[test]
fn machines_handle_events_in_the_order_in_which_they_were_spawned() {
    let mut group = group();
    assert_eq!(step(&mut group, None, 5), [(1, 5), (2, 5), (1, 5)]);
    assert_eq!(step(&mut group, Some(1), 2), [(1, 7), (1, 7)], "a key finds its machines");
    assert_eq!(step(&mut group, Some(3), 2), []);
}

#[test]
fn a_machine_handles_an_event_once() {
    let mut group = group();
    let mut out = Vec::new();
    group.step(&(Concerned::Any(Risk::Any), 1), &mut out).unwrap();
    group.spawn(Adder { name: 4, sum: 0, halted: false, begun: false });
    group.step(&(Concerned::Any(Risk::Any), 1), &mut out).unwrap();
    assert_eq!(out, [(1, 1), (2, 1), (1, 1), (4, 1)]);
}

#[test]
fn a_fault_undoes_what_all_have_done() {
    let before = group();
    let mut group = group();
    group.spawn(Adder { name: 4, sum: 0, halted: false, begun: false });
    assert_eq!(step(&mut group, None, 13), [(1, 13), (2, 13)]);
    assert_eq!(group, before);
    assert_eq!(step(&mut group, None, 1), [(1, 1), (2, 1), (1, 1)]);
}

#[test]
fn machines_that_have_halted_go() {
    let mut group = group();
    step(&mut group, Some(1), 100);
    assert_eq!(group.shown(), Value::list([Value::Int(0)]));
    assert!(!group.is_childless());
    step(&mut group, None, 100);
    assert!(group.is_childless() && group == Group::new());
}

#[test]
fn an_event_is_over_for_machines_that_came_too_late_to_handle_it() {
    let mut group = Group::new();
    group.spawn(Adder { name: 1, sum: 0, halted: false, begun: false });
    assert_eq!(group.shown(), Value::list([Value::Int(-1)]));
    group.end(true);
    assert_eq!(group.shown(), Value::list([Value::Int(0)]));
}

/// The sums of the machines after an event that is undone, where that concerns some and may fault
/// somewhere.
fn undone(concerned: Concerned<i64>) -> Vec<i64> {
    let mut group = group();
    group.step(&(concerned, 1), &mut Vec::new()).unwrap();
    group.end(false);
    group.iter().map(|machine| machine.sum).collect()
}

#[test]
fn what_machines_were_is_kept_where_something_may_fault_behind_them() {
    for concerned in [Concerned::None, Concerned::Key(1, Risk::Any), Concerned::Any(Risk::Any)] {
        assert_eq!(undone(concerned), [0, 0, 0]);
    }
    // Others of the group may fault, if there are any.
    assert_eq!(undone(Concerned::Any(Risk::Group)), [0, 0, 0]);
    assert_eq!(undone(Concerned::Key(1, Risk::Group)), [0, 0, 0]);
    assert_eq!(undone(Concerned::Key(2, Risk::Group)), [0, 1, 0]);
    assert_eq!(undone(Concerned::Any(Risk::None)), [1, 1, 1]);
}

#[test]
fn a_machine_that_is_new_handles_what_does_not_concern_it() {
    for (concerned, expected) in [
        (Concerned::None, vec![(4, 1)]),
        (Concerned::Key(1, Risk::Any), vec![(1, 1), (1, 1), (4, 1)]),
        (Concerned::Key(4, Risk::Any), vec![(4, 1)]),
    ] {
        let mut group = group();
        let mut out = Vec::new();
        group.spawn(Adder { name: 4, sum: 0, halted: false, begun: false });
        group.step(&(concerned, 1), &mut out).unwrap();
        assert_eq!(out, expected, "{concerned:?}");
    }
}

#[test]
fn an_event_at_which_machines_are_stepped_twice_is_undone_as_one() {
    let mut group = group();
    let mut out = Vec::new();
    group.step(&(Concerned::Key(2, Risk::Any), 1), &mut out).unwrap();
    group.spawn(Adder { name: 4, sum: 0, halted: false, begun: false });
    group.step(&(Concerned::None, 1), &mut out).unwrap();
    assert_eq!(out, [(2, 1), (4, 1)]);
    group.end(false);
    assert_eq!(group, self::group());
}

#[test]
fn the_only_machine_with_a_key_handles_an_event_once_and_before_new_ones() {
    let mut group = group();
    let mut out = Vec::new();
    let msg = (Concerned::Key(2, Risk::None), 1);
    for _ in 0..2 {
        group.step(&msg, &mut out).unwrap();
        group.step(&msg, &mut out).unwrap();
        group.spawn(Adder { name: 4, sum: 0, halted: false, begun: false });
        group.step(&msg, &mut out).unwrap();
        group.end(true);
    }
    assert_eq!(out, [(2, 1), (4, 1), (2, 2), (4, 1)]);
}

proptest! {
    /// Whatever can fault behind them, the same machines handle the same events in the same order.
    #[test]
    fn the_short_way_is_the_long_one(
        events in prop::collection::vec((0..80_i64, 0..3_u8), 0..400),
    ) {
        let [short, long] = [Risk::None, Risk::Any].map(|risk| {
            let mut group = Group::new();
            let mut out = Vec::new();
            for name in 0..80 {
                group.spawn(Adder { name, sum: 0, halted: false, begun: false });
            }
            group.end(true);
            for &(name, kind) in &events {
                if kind == 0 {
                    group.spawn(Adder { name, sum: 0, halted: false, begun: false });
                }
                let number = if kind == 1 { 100 } else { 1 };
                group.step(&(Concerned::Key(name, risk), number), &mut out).unwrap();
                out.push((-1, i64::from(group.is_childless())));
                group.end(true);
            }
            (group, out)
        });
        prop_assert_eq!(short, long);
    }
}
