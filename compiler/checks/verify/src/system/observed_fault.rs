//! Observed faults: faults in classes that only claims observe.
//!
//! The observed classes are a part of the compiled process, so their fault ends its step. The
//! process without observations then takes the same history. If it has no fault, the step is one of
//! the protocol, with a result that the search does not know. The process sends a *report* to the
//! observer, and does nothing any more. The round is repeated without the claims that read the
//! class, and each of them gets a search of its own, which leaves out the runs through a report.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

use evc_interp::Message;
use evc_runtime::{Effects, Fault, Loc, Process, Send, Value};

use crate::confirm::history::History;
use crate::system::interpreted::Interpreted;

/// The number of a report among the messages.
const REPORT: u32 = u32::MAX;

/// A fault in a class that only claims observe.
#[derive(Clone)]
pub(crate) struct ObservedFault {
    pub(crate) fault: Fault,
    /// The messages of a process, of which the last one has caused the fault.
    pub(crate) history: History,
}

/// Tells observed faults from those of the protocol.
pub(crate) struct FaultClassifier {
    /// The initial process of each location, without observations.
    installed: BTreeMap<Loc, Option<Interpreted>>,
    /// The faults that were reported, by the bodies of their reports.
    reported: Mutex<BTreeMap<Value, ObservedFault>>,
}

impl FaultClassifier {
    /// The classifier for these initial processes, which make no observations.
    pub(crate) fn new(installed: impl IntoIterator<Item = (Loc, Option<Interpreted>)>) -> Self {
        Self { installed: installed.into_iter().collect(), reported: Mutex::default() }
    }

    /// The report of a fault in the last step of a history; `None` if the protocol faults there.
    pub(crate) fn report(&self, history: &History, fault: &Fault) -> Option<Message> {
        if first_fault(self.installed[&history.loc].clone(), history).is_some() {
            return None;
        }
        let body = Value::Int(history.digest().cast_signed());
        let found = ObservedFault { fault: fault.clone(), history: history.clone() };
        self.reported.lock().unwrap_or_else(PoisonError::into_inner).insert(body.clone(), found);
        Some(Message { index: Some(REPORT), body, authentic: false })
    }

    /// The fault that a report stands for.
    pub(crate) fn reported(&self, report: &Message) -> ObservedFault {
        self.reported.lock().unwrap_or_else(PoisonError::into_inner)[&report.body].clone()
    }
}

/// Whether a step with these sends has an observed fault. Its report is then its only send.
pub(crate) fn has_report(sends: &[Send<Message>]) -> bool {
    matches!(sends, [send] if send.msg.index == Some(REPORT))
}

/// The first fault of an initial process that handles the messages of a history.
pub(crate) fn first_fault(process: Option<Interpreted>, history: &History) -> Option<Fault> {
    let mut process = process?;
    history.messages().into_iter().find_map(|msg| {
        if process.halted() { None } else { process.step(msg.clone(), &mut Effects::new()).err() }
    })
}
