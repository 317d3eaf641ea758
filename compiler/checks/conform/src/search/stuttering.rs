//! Finds stuttering actions, which leave a node's state unchanged, that can supply messages whose
//! sends are not logged.
//!
//! Such an action can be inserted into a history without changing any later entry.

use std::collections::BTreeSet;
use std::rc::Rc;

use evc_interp::Message;
use evc_runtime::Loc;

use crate::candidates::actions_that_may_send;
use crate::line::MessagePattern;
use crate::model::Kind;
use crate::pattern::Pattern;
use crate::run::Run;
use crate::run::entry::{Entry, NodeState, Trigger};
use crate::run::envelope::Envelope;

/// A send by a stuttering action that can be inserted into a history.
pub struct StutteringSend {
    pub node: Loc,
    /// The entry after which the action is offered.
    anchor: Rc<Entry>,
    entry: Rc<Entry>,
    /// The message that the action sends.
    pub envelope: Rc<Envelope>,
}

impl StutteringSend {
    /// Returns the latest stuttering action of `node` that sends a message matching `wanted`.
    /// Searches the last `depth` states of `node`.
    pub fn find_latest(
        run: &Run<'_>,
        omits: &BTreeSet<Kind>,
        node: Loc,
        wanted: &MessagePattern,
        depth: usize,
    ) -> Option<Self> {
        last_entry_per_state(run, node).take(depth).find_map(|anchor| {
            let actions = actions_that_may_send(run, node, &anchor.state, wanted);
            let matches = |sent: &Envelope| wanted.matches(&sent.message, Some(sent.to));
            Self::find_among(run, omits, node, anchor, actions.iter(), &matches).into_iter().next()
        })
    }

    /// Returns the stuttering actions of `node` that send to `to`, one for each distinct message.
    /// Searches the last `depth` states of `node`.
    pub fn find_all_to(
        run: &Run<'_>,
        omits: &BTreeSet<Kind>,
        node: Loc,
        to: Loc,
        depth: usize,
    ) -> Vec<Self> {
        let may_send = |action: &&Message| {
            let summary =
                &run.model.declaration(Kind::of(action).expect("an action is declared")).summary;
            summary.may_send(&action.body, None, Some(to), &Pattern::Any)
        };
        let mut seen = BTreeSet::new();
        let mut all = Vec::new();
        for anchor in last_entry_per_state(run, node).take(depth) {
            let offers = run.offered_actions(node, &anchor.state);
            let found =
                Self::find_among(run, omits, node, anchor, offers.iter().filter(may_send), &|it| {
                    it.to == to
                });
            all.extend(
                found
                    .into_iter()
                    .rev()
                    .filter(|stuttering| seen.insert(stuttering.envelope.message.clone())),
            );
        }
        all
    }

    /// Returns those of `actions` that the log may omit, that leave the state after `anchor`
    /// unchanged, and that send a message that `matches` accepts.
    fn find_among<'a>(
        run: &Run<'_>,
        omits: &BTreeSet<Kind>,
        node: Loc,
        anchor: &Rc<Entry>,
        actions: impl Iterator<Item = &'a Message>,
        matches: &dyn Fn(&Envelope) -> bool,
    ) -> Vec<Self> {
        let stuttering = |action: &Message| {
            let entry =
                run.evaluate_inferred_event(node, &anchor.state, Trigger::Action(action.clone()));
            let envelope = Rc::clone(entry.sent().iter().find(|sent| matches(sent))?);
            let stutters = is_same_state(&entry.state, &anchor.state);
            stutters.then(|| Self {
                node,
                anchor: Rc::clone(anchor),
                entry: entry.into(),
                envelope,
            })
        };
        let is_omitted =
            |action: &&Message| Kind::of(action).is_some_and(|kind| omits.contains(&kind));
        actions.filter(is_omitted).filter_map(stuttering).collect()
    }

    /// Returns the position in the node's history of the entry after which the action happens.
    pub fn anchor_position(&self, run: &Run<'_>) -> usize {
        position_in_history(run, self.node, &self.anchor)
    }

    /// Returns whether the action sends no other message to the same destination.
    pub fn is_only_send_to_target(&self) -> bool {
        self.entry.sent().iter().filter(|sent| sent.to == self.envelope.to).count() == 1
    }

    pub fn insert(&self, run: &mut Run<'_>) {
        run.insert(self.node, self.anchor_position(run) + 1, Rc::clone(&self.entry));
    }

    pub fn remove(&self, run: &mut Run<'_>) {
        run.remove(self.node, position_in_history(run, self.node, &self.entry));
    }
}

fn position_in_history(run: &Run<'_>, node: Loc, entry: &Rc<Entry>) -> usize {
    run.history(node)
        .iter()
        .rposition(|other| Rc::ptr_eq(other, entry))
        .expect("its history has it")
}

fn is_same_state(one: &NodeState, other: &NodeState) -> bool {
    Rc::ptr_eq(&one.after, &other.after) && one.incarnation == other.incarnation
}

/// Returns the last entry of each state in the history of `node`, the latest first.
fn last_entry_per_state<'r>(run: &'r Run<'_>, node: Loc) -> impl Iterator<Item = &'r Rc<Entry>> {
    let mut later: Option<&NodeState> = None;
    run.history(node).iter().rev().filter(move |entry| {
        later.replace(&entry.state).is_none_or(|later| !is_same_state(later, &entry.state))
    })
}
