//! Stuttering actions in the history of a node, as a source of messages that no line sends.
//!
//! Such an action can be inserted into a history without changing any later entry.

use std::collections::BTreeSet;
use std::rc::Rc;

use evc_interp::Message;
use evc_runtime::Loc;

use crate::candidates::senders;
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
    /// The latest action that sends a wanted message. Searches the last `depth` states of `node`.
    pub fn of(
        run: &Run<'_>,
        omits: &BTreeSet<Kind>,
        node: Loc,
        wanted: &MessagePattern,
        depth: usize,
    ) -> Option<Self> {
        states(run, node).take(depth).find_map(|anchor| {
            let actions = senders(run, node, &anchor.state, wanted);
            let matches = |sent: &Envelope| wanted.matches(&sent.message, Some(sent.to));
            Self::among(run, omits, node, anchor, actions.iter(), &matches).into_iter().next()
        })
    }

    /// The actions that send to `to`, one for each distinct message. Searches the last `depth`
    /// states of `node`.
    pub fn all(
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
        for anchor in states(run, node).take(depth) {
            let offers = run.offers(node, &anchor.state);
            let found =
                Self::among(run, omits, node, anchor, offers.iter().filter(may_send), &|it| {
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

    fn among<'a>(
        run: &Run<'_>,
        omits: &BTreeSet<Kind>,
        node: Loc,
        anchor: &Rc<Entry>,
        actions: impl Iterator<Item = &'a Message>,
        matches: &dyn Fn(&Envelope) -> bool,
    ) -> Vec<Self> {
        let stuttering = |action: &Message| {
            let entry = run.inferred(node, &anchor.state, Trigger::Action(action.clone()));
            let envelope = Rc::clone(entry.sent().iter().find(|sent| matches(sent))?);
            let stutters = is_same(&entry.state, &anchor.state);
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

    /// The position of the entry after which it happens.
    pub fn position(&self, run: &Run<'_>) -> usize {
        position(run, self.node, &self.anchor)
    }

    /// Whether its message is the only one that the action sends to that destination.
    pub fn is_alone(&self) -> bool {
        self.entry.sent().iter().filter(|sent| sent.to == self.envelope.to).count() == 1
    }

    pub fn insert(&self, run: &mut Run<'_>) {
        run.insert(self.node, self.position(run) + 1, Rc::clone(&self.entry));
    }

    pub fn remove(&self, run: &mut Run<'_>) {
        run.remove(self.node, position(run, self.node, &self.entry));
    }
}

fn position(run: &Run<'_>, node: Loc, entry: &Rc<Entry>) -> usize {
    run.history(node)
        .iter()
        .rposition(|other| Rc::ptr_eq(other, entry))
        .expect("its history has it")
}

fn is_same(one: &NodeState, other: &NodeState) -> bool {
    Rc::ptr_eq(&one.after, &other.after) && one.incarnation == other.incarnation
}

/// The last entry of each state of a node, the latest first.
fn states<'r>(run: &'r Run<'_>, node: Loc) -> impl Iterator<Item = &'r Rc<Entry>> {
    let mut later: Option<&NodeState> = None;
    run.history(node).iter().rev().filter(move |entry| {
        later.replace(&entry.state).is_none_or(|later| !is_same(later, &entry.state))
    })
}
