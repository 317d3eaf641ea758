//! Observed faults: run-time errors in classes that only claims observe.
//!
//! The observed classes are part of the compiled process, so an error in one of them ends its step.
//! The process without observations then replays the same history. If that succeeds, the step is a
//! valid step of the protocol, with a result that the search does not know. The process sends a
//! *report* to the observer, and does nothing from then on. The round is repeated without the
//! claims that read the class. Each of them gets a search of its own, which leaves out the runs
//! that contain a report.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

use evc_interp::Message;
use evc_runtime::{Effects, Fault, Loc, Process, Send, Value};

use crate::system::history::History;
use crate::system::interpreted::Interpreted;

/// The message index that marks a report.
const REPORT: u32 = u32::MAX;

/// A run-time error in a class that only claims observe.
#[derive(Clone)]
pub(crate) struct ObservedFault {
    pub(crate) fault: Fault,
    /// The messages that the process has handled. The last of them caused the error.
    pub(crate) history: History,
}

/// Distinguishes run-time errors in observed classes from errors of the protocol itself.
pub(crate) struct FaultClassifier {
    /// The initial process of each location, without observations.
    installed: BTreeMap<Loc, Option<Interpreted>>,
    /// The errors that were reported, keyed by the bodies of their reports.
    reported: Mutex<BTreeMap<Value, ObservedFault>>,
}

impl FaultClassifier {
    /// The classifier for these initial processes, which make no observations.
    pub(crate) fn new(installed: impl IntoIterator<Item = (Loc, Option<Interpreted>)>) -> Self {
        Self { installed: installed.into_iter().collect(), reported: Mutex::default() }
    }

    /// Records `fault`, which occurred in the last step of `history`, and returns a report message
    /// for it. Returns `None` if the protocol also fails without observations.
    pub(crate) fn report_if_observed(&self, history: &History, fault: &Fault) -> Option<Message> {
        if first_fault(self.installed[&history.loc].clone(), history).is_some() {
            return None;
        }
        let body = Value::Int(history.digest().cast_signed());
        let found = ObservedFault { fault: fault.clone(), history: history.clone() };
        self.reported.lock().unwrap_or_else(PoisonError::into_inner).insert(body.clone(), found);
        Some(Message { index: Some(REPORT), body, authentic: false })
    }

    /// Returns the run-time error that the message `report` stands for.
    pub(crate) fn fault_of_report(&self, report: &Message) -> ObservedFault {
        self.reported.lock().unwrap_or_else(PoisonError::into_inner)[&report.body].clone()
    }
}

/// Returns whether `sends` is the report of a run-time error in an observed class. A report is the
/// only message that its step sends.
pub(crate) fn has_fault_report(sends: &[Send<Message>]) -> bool {
    matches!(sends, [send] if send.msg.index == Some(REPORT))
}

/// Replays `history` on the initial `process`, and returns the first run-time error, if any.
pub(crate) fn first_fault(process: Option<Interpreted>, history: &History) -> Option<Fault> {
    let mut process = process?;
    history.messages().into_iter().find_map(|msg| {
        if process.halted() { None } else { process.step(msg.clone(), &mut Effects::new()).err() }
    })
}
