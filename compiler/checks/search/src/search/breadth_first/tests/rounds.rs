//! Batches in which all states miss cache entries.

use std::sync::atomic::{AtomicUsize, Ordering};

use evc_runtime::{Effects, Fault, Value};

use super::*;

/// The number of steps that have faulted.
static FAULTS: AtomicUsize = AtomicUsize::new(0);

/// A process that stores its messages in their order, and faults at the fifth.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Recorder(Vec<u8>);

impl Process for Recorder {
    type Msg = u8;

    fn step(&mut self, msg: u8, _: &mut Effects<u8>) -> Result<(), Fault> {
        if self.0.len() == 4 {
            FAULTS.fetch_add(1, Ordering::Relaxed);
            return Err(overflow());
        }
        self.0.push(msg);
        Ok(())
    }

    fn state(&self) -> Vec<(String, Value)> {
        Vec::new()
    }
}

#[test]
fn a_violation_saves_the_steps_of_the_later_states_of_its_batch() {
    let loc = Loc::new("a");
    let model = Model {
        nodes: vec![(loc, Some(Recorder(Vec::new())))],
        initial: (0..8).map(|msg| (loc, msg)).collect(),
        boot: None,
        network: Network::RELIABLE,
    };
    let [one, many] = [1, 32].map(|threads| {
        let report =
            run(&model, &[], &Options { threads, faults: Faults::Violations, ..Options::SAFE });
        // The last level has 1,680 states with four steps each.
        assert!(FAULTS.swap(0, Ordering::Relaxed) < 100);
        report
    });
    assert!(matches!(&one.verdict, Verdict::Violated(run) if run.choices.len() == 5), "{one:?}");
    assert_eq!(one, many);
}
