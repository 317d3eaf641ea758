//! A register, and another checker.

use std::time::Duration;

use proptest::collection::vec;
use proptest::prelude::*;
use stateright::semantics::register::{Register as Other, RegisterOp, RegisterRet};
use stateright::semantics::{ConsistencyTester, LinearizabilityTester};

use super::{Object, Verdict, check};
use crate::history::Entry;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Call {
    Write(u8),
    Read(u8),
}

struct Register;

impl Object for Register {
    type Call = Call;
    type State = u8;

    fn begin() -> u8 {
        0
    }

    fn apply(state: &u8, call: &Call) -> Option<u8> {
        match call {
            Call::Write(value) => Some(*value),
            Call::Read(value) => (value == state).then_some(*state),
        }
    }
}

fn entry(call: Call, begin: u64, end: u64) -> Entry<Call> {
    Entry { call, begin: Duration::from_millis(begin), end: Some(Duration::from_millis(end)) }
}

#[test]
fn a_value_that_was_replaced_is_not_read_again() {
    use Call::{Read, Write};
    let mut history = vec![entry(Write(1), 0, 1), entry(Write(2), 2, 9), entry(Read(2), 3, 4)];
    assert_eq!(check::<Register>(&history), Verdict::Linearizable);
    history.push(entry(Read(1), 5, 6));
    assert_eq!(check::<Register>(&history), Verdict::Violated(3));
    // While nobody has read the new one, both may be read.
    history.remove(2);
    assert_eq!(check::<Register>(&history), Verdict::Linearizable);
}

#[test]
fn a_write_that_was_not_answered_may_take_effect_or_not() {
    use Call::{Read, Write};
    let lost = Entry { end: None, ..entry(Write(1), 0, 0) };
    let history = [lost.clone(), entry(Read(0), 1, 2), entry(Read(1), 3, 4)];
    assert_eq!(check::<Register>(&history), Verdict::Linearizable);
    let history = [lost, entry(Read(1), 1, 2), entry(Read(0), 3, 4)];
    assert_eq!(check::<Register>(&history), Verdict::Violated(2));
}

/// A history of some clients: what each does, and how many moments pass before that begins and
/// ends.
type Plan = Vec<Vec<(Call, u64, u64)>>;

fn plans() -> impl Strategy<Value = Plan> {
    let call = prop_oneof![(0u8..3).prop_map(Call::Write), (0u8..3).prop_map(Call::Read)];
    vec(vec((call, 0u64..3, 0u64..5), 0..4), 1..4)
}

/// The moments of a plan in order, which are all different: the client, the call, whether it ends.
fn moments(plan: &Plan) -> Vec<(u64, usize, Call, bool)> {
    let mut moments = Vec::new();
    for (client, calls) in plan.iter().enumerate() {
        let mut time = 0;
        for (call, before, during) in calls {
            time += 1 + before;
            moments.push((time * 10 + client as u64, client, *call, false));
            time += 1 + during;
            moments.push((time * 10 + client as u64, client, *call, true));
        }
    }
    moments.sort_by_key(|(time, ..)| *time);
    moments
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(2000))]

    #[test]
    fn the_verdict_is_that_of_another_checker(plan in plans()) {
        let mut other = LinearizabilityTester::new(Other(0u8));
        let mut history = Vec::new();
        let mut begun = vec![0; plan.len()];
        for (time, client, call, ends) in moments(&plan) {
            let (asked, answer) = match call {
                Call::Write(value) => (RegisterOp::Write(value), RegisterRet::WriteOk),
                Call::Read(value) => (RegisterOp::Read, RegisterRet::ReadOk(value)),
            };
            if ends {
                history.push(entry(call, begun[client], time));
                other.on_return(client, answer).unwrap();
            } else {
                begun[client] = time;
                other.on_invoke(client, asked).unwrap();
            }
        }
        let verdict = check::<Register>(&history);
        prop_assert_eq!(verdict == Verdict::Linearizable, other.is_consistent());
    }
}
