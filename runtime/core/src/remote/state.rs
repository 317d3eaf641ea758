//! States of processes of another program.

use std::cmp::Ordering;
use std::hash::{Hash, Hasher};
use std::sync::Arc;

use crate::effects::Send;
use crate::{Effects, Fault, Process, Sum, Value};

use super::process::{Msg, Remote, RemoteProcess};
use super::{Followed, Question, fault_from_wire, offers_from_wire, record_sends, send_from_wire};

/// A process of another program, identified by the ID of its state.
///
/// The program stores each distinct state once, and a step leads from one stored state to another.
/// So copies and comparisons need no communication, which suits a state-space search. States are
/// kept until the program ends.
#[derive(Clone)]
pub struct RemoteState {
    remote: Remote,
    number: i64,
    halted: bool,
    offers: Result<Arc<[Send<Msg>]>, Fault>,
}

impl RemoteState {
    /// Stores the current state of `process` in the remote program, and returns a handle to that
    /// state.
    ///
    /// # Errors
    /// If the program does not answer.
    pub fn of(process: &RemoteProcess) -> Result<Self, Fault> {
        let remote = process.remote.clone();
        let number = remote.with_link(|link| {
            let number = link.request_reply(&Question::Keep(process.number))?;
            link.mark_id_used(number);
            Ok(number)
        })?;
        Ok(Self { remote, number, halted: process.halted(), offers: process.offers.clone() })
    }
}

impl Process for RemoteState {
    type Msg = Msg;

    fn step(&mut self, msg: Msg, fx: &mut Effects<Msg>) -> Result<(), Fault> {
        let question = Question::Follow(self.number, msg.number);
        let followed: Followed = self.remote.with_link(|link| {
            let followed = link.request_reply(&question)?;
            if let Sum::Inl((number, _)) = &followed {
                link.mark_id_used(*number);
            }
            Ok(followed)
        })?;
        match followed {
            Sum::Inl((number, (halted, sends, offers))) => {
                (self.number, self.halted, self.offers) =
                    (number, halted, offers_from_wire(offers));
                record_sends(sends.into_iter().map(send_from_wire), fx);
                Ok(())
            }
            Sum::Inr(complaint) => Err(fault_from_wire(complaint)),
        }
    }

    fn offer(&self, fx: &mut Effects<Msg>) -> Result<(), Fault> {
        record_sends(self.offers.clone()?.iter().cloned(), fx);
        Ok(())
    }

    fn halted(&self) -> bool {
        self.halted
    }

    fn state(&self) -> Vec<(String, Value)> {
        let question = Question::State(self.number);
        self.remote.with_link(|link| link.request_reply(&question)).unwrap_or_default()
    }
}

/// Equal states of one program have the same ID.
impl Ord for RemoteState {
    fn cmp(&self, other: &Self) -> Ordering {
        self.number.cmp(&other.number)
    }
}

impl PartialOrd for RemoteState {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl PartialEq for RemoteState {
    fn eq(&self, other: &Self) -> bool {
        self.number == other.number
    }
}

impl Eq for RemoteState {}

impl Hash for RemoteState {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.number.hash(state);
    }
}
