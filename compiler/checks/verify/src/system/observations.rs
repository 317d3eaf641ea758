//! Observations: the values of classes that processes send as additional messages.
//!
//! `evc_lower::observe` numbers these messages after the declared ones. An observer takes them out
//! of the messages that a step sends.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, PoisonError};

use evc_claims::{Refused, Seen};
use evc_interp::{Message, Messages};
use evc_reference::Output;
use evc_runtime::value::Msg;
use evc_runtime::{Header, Loc, Schema, Send};

use crate::system::observed_fault::{FaultClassifier, ObservedFault, has_fault_report};
use crate::system::occurring::Occurring;
use crate::system::sent::message_content;

/// Separates observations and outputs from the messages between nodes.
#[derive(Clone)]
pub(crate) struct Observations {
    pub(crate) schema: Messages,
    /// The number of declared messages.
    pub(crate) declared: usize,
    /// The number of observed classes.
    pub(crate) classes: usize,
    /// The locations at which messages are outputs.
    pub(crate) external: BTreeSet<Loc>,
    /// The headers of fair actions.
    pub(crate) fair: BTreeSet<Header>,
    /// The messages that were handled or sent.
    pub(crate) heard: BTreeSet<Message>,
    /// The headers of the messages in `heard`, each with the location to which it went.
    pub(crate) addressed: BTreeSet<(Loc, Header)>,
    /// The outputs of all steps that this observer or another one has seen.
    pub(crate) outputs: SharedOutputs,
    /// The classifier to which the processes report run-time errors in observed classes.
    pub(crate) classifier: Arc<FaultClassifier>,
    /// The first run-time error in an observed class. If there is one, the search lacks the runs
    /// that pass through it.
    pub(crate) fault: Option<ObservedFault>,
    /// The Byzantine nodes, each with the messages that were sent to it.
    pub(crate) to_liars: BTreeMap<Loc, BTreeSet<Message>>,
    /// The steps that were observed, if their values can be arguments of classes.
    pub(crate) seen: Option<BTreeSet<Seen>>,
}

/// The headers of the messages that steps send to locations other than honest nodes. All searches
/// and local analyses of a verification add to one set.
#[derive(Clone)]
pub(crate) struct SharedOutputs {
    nodes: Arc<BTreeSet<Loc>>,
    headers: Arc<Mutex<BTreeSet<Header>>>,
}

impl SharedOutputs {
    /// The empty set for a system with these honest nodes.
    pub(crate) fn new(nodes: impl Iterator<Item = Loc>) -> Self {
        Self { nodes: Arc::new(nodes.collect()), headers: Arc::default() }
    }

    pub(crate) fn headers(&self) -> BTreeSet<Header> {
        self.headers.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Records `header`, unless the receiver `to` is an honest node.
    fn record_if_output(&self, to: Loc, header: &Header) {
        if !self.nodes.contains(&to) {
            self.headers.lock().unwrap_or_else(PoisonError::into_inner).insert(header.clone());
        }
    }
}

impl Observations {
    /// Removes the observations from `sends`, and returns them together with the step's outputs.
    /// Also records the messages of the step, and any reported error.
    pub(crate) fn extract_observations(
        &mut self,
        loc: Loc,
        msg: &Message,
        sends: &mut Vec<Send<Message>>,
    ) -> Seen {
        if has_fault_report(sends) {
            let report = sends.remove(0).msg;
            self.fault.get_or_insert_with(|| self.classifier.fault_of_report(&report));
        }
        let mut values = vec![Vec::new(); self.classes];
        let class = |send: &Send<Message>| (send.msg.index? as usize).checked_sub(self.declared);
        for send in sends.extract_if(.., |send| class(send).is_some()) {
            let class = class(&send).expect("only observations are extracted");
            values[class].push(send.msg.body);
        }
        self.heard.extend(sends.iter().map(|send| &send.msg).chain([msg]).cloned());
        for (to, msg) in sends.iter().map(|send| (send.to, &send.msg)).chain([(loc, msg)]) {
            let header = self.schema.header(msg);
            if self.addressed.insert((to, header.clone())) {
                self.outputs.record_if_output(to, header);
            }
        }
        for (liar, messages) in &mut self.to_liars {
            messages.extend(sends.iter().filter(|send| send.to == *liar).map(|it| it.msg.clone()));
        }
        let outputs = sends.iter().filter(|send| self.external.contains(&send.to));
        let outputs = outputs.map(|send| reference_output(send, &self.schema));
        let seen = Seen { loc, values, outputs: outputs.collect() };
        if let Some(all) = self.seen.as_mut().filter(|all| !all.contains(&seen)) {
            all.insert(seen.clone());
        }
        seen
    }

    /// Removes the same messages as [`Self::extract_observations`], but records nothing.
    pub(crate) fn discard_observations(&self, sends: &mut Vec<Send<Message>>) {
        if has_fault_report(sends) {
            sends.remove(0);
        }
        sends.retain(|send| send.msg.index.is_none_or(|index| (index as usize) < self.declared));
    }

    /// If an observed class has failed at run time, returns that error as the reason why a claim is
    /// not evaluated.
    pub(crate) fn obstacle(&self) -> Option<Refused> {
        self.fault.as_ref().map(|found| Refused::new(&found.fault))
    }

    /// Returns whether `action` is fair, so that it happens eventually if it stays possible.
    pub(crate) fn is_fair(&self, action: &Message) -> bool {
        self.fair.contains(self.schema.header(action))
    }

    /// The messages that have occurred.
    pub(crate) fn occurring_values(&self) -> Occurring {
        let messages = self.heard.iter().map(|msg| reference_message(msg, &self.schema)).collect();
        let to_liars = self.to_liars.iter();
        let to_liars = to_liars.flat_map(|(to, all)| all.iter().map(|msg| (*to, msg.clone())));
        let addressed = self.addressed.clone();
        Occurring { messages, addressed, to_liars: to_liars.collect(), produced: BTreeSet::new() }
    }
}

/// Converts `msg` to the representation of the reference interpreter, without its signature.
pub(crate) fn reference_message(msg: &Message, schema: &Messages) -> Msg {
    Msg { header: schema.header(msg).clone(), body: schema.body(msg), authentic: false }
}

/// Converts a message to an external location to the representation of the reference interpreter.
pub(crate) fn reference_output(send: &Send<Message>, schema: &Messages) -> Output {
    Output { to: send.to, msg: message_content(schema, &send.msg), is_delayed: send.delay_ms > 0 }
}
