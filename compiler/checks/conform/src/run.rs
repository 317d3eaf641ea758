//! A run under construction: the history of each node, and the messages in flight.
//!
//! An entry can be undone even if other nodes have received its messages. These messages are then
//! orphans, until the node sends equal messages, which take their place.

pub mod entry;
pub mod envelope;
mod inbox;
pub mod late;

use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use evc_interp::Message;
use evc_runtime::trace::Recovery;
use evc_runtime::{Effects, Loc, Process, Schema};

use crate::line::Line;
use crate::model::Model;
use entry::{Entry, Event, NodeState, Snapshot, Trigger};
use envelope::Envelope;
use inbox::Inbox;
use late::LateSends;

/// The entries of each node. The first entry of a node has no line.
pub type Histories = BTreeMap<Loc, Vec<Rc<Entry>>>;

/// A process with the actions that it offers.
type Offers = (Rc<Snapshot>, Rc<[Message]>);

/// A run under construction.
pub struct Run<'m> {
    pub model: &'m Model,
    pub histories: Histories,
    inboxes: BTreeMap<Loc, Inbox>,
    /// The orphans: messages whose receipts are in the run, but whose sends have been undone.
    pub orphans: Vec<Rc<Envelope>>,
    /// Whether a message may be received several times.
    pub has_duplicates: bool,
    /// For each node, the cached offers of the process state that was queried last.
    offers: RefCell<BTreeMap<Loc, Offers>>,
    next_id: Cell<u64>,
    /// The number of steps that processes have taken.
    steps: Cell<u64>,
}

impl<'m> Run<'m> {
    /// Creates the initial run, in which the initial messages are in flight and the nodes have
    /// booted.
    pub fn new(model: &'m Model, has_duplicates: bool) -> Self {
        let mut run = Self::of(model, &Histories::new(), &[], has_duplicates);
        for (to, message) in &model.setting.initial {
            run.add_to_inbox(&run.new_envelope(None, *to, message.clone(), 0));
        }
        for (node, machine) in &model.setting.nodes {
            let after = Snapshot::new(machine.clone());
            let before = Rc::clone(&after);
            let state = NodeState {
                before,
                after,
                shown: BTreeSet::new(),
                unlogged: Vec::new(),
                late: LateSends::default(),
                incarnation: 0,
                faulted: Vec::new(),
            };
            let first = if model.setting.boot {
                run.evaluate_event(*node, &state, Trigger::Boot)
            } else {
                Entry { line: None, event: None, state }
            };
            run.histories.insert(*node, Vec::new());
            run.push(*node, first);
        }
        run
    }

    /// Creates a run with the given `histories` and the messages `in_flight`.
    pub fn of(
        model: &'m Model,
        histories: &Histories,
        in_flight: &[Rc<Envelope>],
        has_duplicates: bool,
    ) -> Self {
        let mut run = Self {
            model,
            histories: histories.clone(),
            inboxes: model.nodes().map(|node| (node, Inbox::default())).collect(),
            orphans: Vec::new(),
            has_duplicates,
            offers: RefCell::default(),
            next_id: Cell::new(0),
            steps: Cell::new(0),
        };
        for envelope in in_flight {
            run.add_to_inbox(envelope);
        }
        run
    }

    pub fn history(&self, node: Loc) -> &[Rc<Entry>] {
        self.histories.get(&node).expect("each node has a history")
    }

    fn history_mut(&mut self, node: Loc) -> &mut Vec<Rc<Entry>> {
        self.histories.get_mut(&node).expect("each node has a history")
    }

    pub fn state(&self, node: Loc) -> &NodeState {
        &self.history(node).last().expect("the first entry is never undone").state
    }

    pub fn inbox(&self, node: Loc) -> &Inbox {
        self.inboxes.get(&node).expect("each node has an inbox")
    }

    /// Returns the ID that the next sent message will get.
    pub fn next_id(&self) -> u64 {
        self.next_id.get()
    }

    /// Returns the work done so far, measured in process steps.
    pub fn steps(&self) -> u64 {
        self.steps.get()
    }

    /// Adds one to the step counter, for work that takes about as long as a process step.
    pub fn count_step(&self) {
        self.steps.set(self.steps.get() + 1);
    }

    /// Whether a message in flight can still be delivered. A message from a node to itself is lost
    /// when the node loses its state.
    pub fn is_deliverable(&self, envelope: &Envelope) -> bool {
        !envelope.is_local() || envelope.incarnation == self.state(envelope.to).incarnation
    }

    /// Returns the actions that `node` offers in `state`, except those that have already failed
    /// there at run time.
    pub fn offered_actions(&self, node: Loc, state: &NodeState) -> Rc<[Message]> {
        let mut known = self.offers.borrow_mut();
        let offers = match known.get(&node) {
            Some((process, offers)) if Rc::ptr_eq(process, &state.after) => Rc::clone(offers),
            _ => {
                self.count_step();
                let mut effects = Effects::new();
                // A process that fails at run time while computing its offers offers nothing.
                if state.after.machine.as_ref().is_some_and(|it| it.offer(&mut effects).is_err()) {
                    effects.clear();
                }
                let offers: Rc<[Message]> = effects.drain().map(|send| send.msg).collect();
                known.insert(node, (Rc::clone(&state.after), Rc::clone(&offers)));
                offers
            }
        };
        if state.faulted.is_empty() {
            offers
        } else {
            offers.iter().filter(|offer| !state.faulted.contains(offer)).cloned().collect()
        }
    }

    /// Returns whether a node in `state` offers `action`. Uses a probe instead of listing all
    /// offers.
    pub fn is_offered(&self, state: &NodeState, action: &Message) -> bool {
        self.count_step();
        let mut effects = Effects::new();
        let probe =
            |machine| self.model.probes.probe_offers(machine, Some(action), &mut effects).is_ok();
        state.after.machine.as_ref().is_some_and(probe)
            && effects.sends().iter().any(|send| send.msg == *action)
            && !state.faulted.contains(action)
    }

    /// Executes the event `trigger` at `node` in `state`, and returns the resulting history entry
    /// without adding it to the run.
    pub fn evaluate_event(&self, node: Loc, state: &NodeState, trigger: Trigger) -> Entry {
        self.count_step();
        let setting = &self.model.setting;
        let is_fresh = matches!(trigger, Trigger::Restart(Recovery::Fresh));
        let boots = setting.boot && (is_fresh || matches!(trigger, Trigger::Boot));
        let message = match trigger {
            Trigger::Restart(Recovery::Kept) => evc_runtime::schema::restart(&self.model.schema),
            _ => trigger.message().cloned().or_else(|| boots.then(|| self.model.schema.boot())),
        };
        let mut machine = match setting.nodes.iter().find(|(other, _)| is_fresh && *other == node) {
            Some((_, origin)) => origin.clone(),
            None => state.after.machine.clone(),
        };
        let mut effects = Effects::new();
        let mut faulted = Vec::new();
        let handled = machine.as_mut().filter(|it| !it.halted()).zip(message);
        let fault =
            handled.and_then(|(process, message)| process.step(message, &mut effects).err());
        if fault.is_some() {
            // As in the simulator, an event that fails at run time has no effect.
            effects.clear();
            match &trigger {
                Trigger::Restart(_) => {}
                Trigger::Action(action) => {
                    faulted = [&state.faulted[..], std::slice::from_ref(action)].concat()
                }
                _ => faulted.clone_from(&state.faulted),
            }
        }
        let incarnation = state.incarnation + u32::from(is_fresh);
        let sent = effects
            .drain()
            .map(|send| self.new_envelope(Some(node), send.to, send.msg, incarnation));
        let sent: Vec<_> = sent.collect();
        let before = Rc::clone(&state.after);
        let after =
            if machine == before.machine { Rc::clone(&before) } else { Snapshot::new(machine) };
        let shown = BTreeSet::new();
        let is_restart = matches!(trigger, Trigger::Restart(_));
        let late = state.late.after_event(&state.unlogged, &self.model.late, is_restart);
        let state =
            NodeState { before, after, shown, unlogged: sent.clone(), late, incarnation, faulted };
        Entry { line: None, event: Some(Event { trigger, sent, fault: fault.map(Rc::new) }), state }
    }

    /// Like [`Self::evaluate_event`], but for an event that the log omits. If the event leaves the
    /// state unchanged, later lines may still refer to the previous event. So such a stuttering
    /// event can be inserted anywhere without changing the meaning of later lines.
    pub fn evaluate_inferred_event(&self, node: Loc, state: &NodeState, trigger: Trigger) -> Entry {
        let mut entry = self.evaluate_event(node, state, trigger);
        if Rc::ptr_eq(&entry.state.after, &state.after) {
            entry.state.before = Rc::clone(&state.before);
            entry.state.shown.clone_from(&state.shown);
            entry.state.unlogged.splice(0..0, state.unlogged.iter().cloned());
            entry.state.late.clone_from(&state.late);
        }
        entry
    }

    /// Wraps `message` in an envelope with a fresh ID.
    fn new_envelope(
        &self,
        from: Option<Loc>,
        to: Loc,
        message: Message,
        incarnation: u32,
    ) -> Rc<Envelope> {
        let id = self.next_id.replace(self.next_id.get() + 1);
        Envelope::new(id, from, to, message, incarnation)
    }

    /// Appends `entry` to the history of `node`. If the entry sends a message equal to an orphan (a
    /// received message whose send was undone), it adopts that orphan.
    pub fn push(&mut self, node: Loc, mut entry: Entry) {
        let mut orphans: Vec<_> = self.orphans.iter().collect();
        for sent in entry.event.iter_mut().flat_map(|event| &mut event.sent) {
            if let Some(at) =
                orphans.iter().position(|other| other.has_same_content_and_target(sent))
            {
                *sent = Rc::clone(orphans.remove(at));
            }
        }
        self.insert(node, self.history(node).len(), Rc::new(entry));
    }

    /// Inserts `entry` unchanged at `position` in the history of `node`, and updates the messages
    /// in flight. The entry must have been undone before, or leave the state unchanged.
    pub fn insert(&mut self, node: Loc, position: usize, entry: Rc<Entry>) {
        if let Some(received) = entry.received() {
            received.receipts.set(received.receipts.get() + 1);
            if received.is_local() || !self.has_duplicates {
                self.remove_from_inbox(received);
            }
        }
        for sent in entry.sent() {
            match sent.receipts.get() {
                0 => self.add_to_inbox(sent),
                _ => self.orphans.retain(|other| other.id != sent.id),
            }
        }
        self.history_mut(node).insert(position, entry);
    }

    /// Undoes the last entry of a node.
    pub fn pop(&mut self, node: Loc) -> Rc<Entry> {
        self.remove(node, self.history(node).len() - 1)
    }

    /// Undoes and returns the entry at `position` in the history of `node`. It must be the last
    /// entry, or leave the state unchanged.
    pub fn remove(&mut self, node: Loc, position: usize) -> Rc<Entry> {
        let entry = self.history_mut(node).remove(position);
        for sent in entry.sent().iter().rev() {
            match sent.receipts.get() {
                0 => self.remove_from_inbox(sent),
                _ => self.orphans.insert(0, Rc::clone(sent)),
            }
        }
        if let Some(received) = entry.received() {
            received.receipts.set(received.receipts.get() - 1);
            self.add_to_inbox(received);
        }
        entry
    }

    /// Undoes the entries of `node` from `position` on, and all entries of other nodes that depend
    /// on them. Returns their lines, for each node the latest first.
    pub fn roll_back_from(&mut self, node: Loc, position: usize) -> Vec<Rc<Line>> {
        let mut lines = Vec::new();
        while self.history(node).len() > position {
            lines.extend(self.pop(node).line.clone());
        }
        while let Some(orphan) = self.orphans.pop() {
            // A receipt that `forget` has dropped cannot be undone.
            while orphan.receipts.get() > 0 && self.history(orphan.to).len() > 1 {
                lines.extend(self.pop(orphan.to).line.clone());
            }
            self.remove_from_inbox(&orphan);
        }
        lines
    }

    fn add_to_inbox(&mut self, envelope: &Rc<Envelope>) {
        if let Some(inbox) = self.inboxes.get_mut(&envelope.to) {
            inbox.add(envelope);
        }
    }

    fn remove_from_inbox(&mut self, envelope: &Envelope) {
        if let Some(inbox) = self.inboxes.get_mut(&envelope.to) {
            inbox.remove(envelope);
        }
    }

    /// Keeps only the last `count` entries of each node, and the last `count` messages to each
    /// node. Returns whether any message was dropped.
    pub fn forget(&mut self, count: usize) -> bool {
        for history in self.histories.values_mut() {
            history.drain(..history.len().saturating_sub(count));
        }
        self.inboxes.values_mut().map(|inbox| inbox.truncate(count)).sum::<usize>() > 0
    }
}
