//! The ways in which a line can continue the history of its node.

use std::collections::BTreeSet;
use std::rc::Rc;

use evc_interp::Message;
use evc_ir::Direction;
use evc_runtime::{Loc, Schema, Value};

use crate::line::{Described, Line, Statement};
use crate::model::{Declared, Kind, Model};
use crate::pattern::Pattern;
use crate::run::Run;
use crate::run::entry::{Entry, Envelope, NodeState, Trigger};

/// The entries that explain a line now, the likeliest first. A receipt takes only messages that
/// `allows` accepts.
pub fn ways(run: &Run<'_>, line: &Rc<Line>, allows: &dyn Fn(&Envelope) -> bool) -> Vec<Entry> {
    let mut ways = whatever_the_state(run, line, allows);
    ways.retain(|way| (line.may_fault || way.fault().is_none()) && fits_state(line, &way.state));
    ways.iter_mut().for_each(|way| way.line = Some(Rc::clone(line)));
    ways
}

/// The entries that have the statement of a line, including those that fault.
pub fn whatever_the_state(
    run: &Run<'_>,
    line: &Line,
    allows: &dyn Fn(&Envelope) -> bool,
) -> Vec<Entry> {
    let node = line.node;
    let state = run.state(node);
    let event = |trigger| run.event(node, state, trigger);
    let without_event = || Entry { line: None, event: None, state: state.clone() };
    let may_happen = !line.is_strict || state.unstated.is_empty();
    let mut ways: Vec<Entry> = match &line.statement {
        Statement::Nothing => vec![without_event()],
        Statement::SendsNoMore => {
            state.unstated.is_empty().then(without_event).into_iter().collect()
        }
        Statement::Sends(wanted) => match stating(wanted, &without_event()) {
            ways if ways.is_empty() && may_happen => {
                let actions = senders(run, node, state, wanted).into_iter();
                actions
                    .flat_map(|action| stating(wanted, &event(Trigger::Action(action))))
                    .collect()
            }
            ways => ways,
        },
        _ if !may_happen => Vec::new(),
        Statement::Restarts(recovery) => vec![event(Trigger::Restart(*recovery))],
        Statement::Does(wanted) if let Some(body) = wanted.body.key() => {
            let action = Message { index: Some(wanted.kind.0), body, authentic: false };
            Vec::from_iter(run.is_offered(state, &action).then(|| event(Trigger::Action(action))))
        }
        Statement::Does(wanted) => {
            let offers = run.offers(node, state);
            let actions = distinct(offers.iter().filter(|action| wanted.fits(action, None)));
            actions.into_iter().map(Trigger::Action).map(event).collect()
        }
        Statement::Receives(wanted) => {
            let arrived =
                run.inbox(node).fitting(wanted, |sent| run.is_alive(sent) && allows(sent));
            let mut inputs = inputs(run.model, node, wanted);
            inputs.retain(|input| {
                arrived.iter().all(|sent| sent.from.is_some() || sent.message != *input)
            });
            let inputs = inputs.into_iter().map(Trigger::Input);
            arrived.into_iter().map(Trigger::Receipt).chain(inputs).map(event).collect()
        }
    };
    ways.extend(line.is_optional.then(without_event));
    ways
}

/// Whether each part of the state that a line gives is as before or after the latest event.
pub fn fits_state(line: &Line, state: &NodeState) -> bool {
    line.state.iter().all(|(index, pattern)| {
        variable(state, *index).is_some_and(|(before, after)| pattern.fits_either(before, after))
    })
}

/// The value of a variable before and after the latest event; `None` without a process.
pub fn variable(state: &NodeState, index: usize) -> Option<(&Value, &Value)> {
    let before = state.before.machine.as_ref()?.variables().get(index);
    before.zip(state.after.machine.as_ref()?.variables().get(index))
}

/// For each unstated send of `entry` that fits, a copy of `entry` in which that send is stated.
fn stating(wanted: &Described, entry: &Entry) -> Vec<Entry> {
    let unstated = &entry.state.unstated;
    let is_first =
        |at: usize, sent: &Envelope| !unstated.iter().take(at).any(|other| other.is_like(sent));
    let fitting = unstated.iter().enumerate();
    let fitting = fitting
        .filter(|(at, sent)| wanted.fits(&sent.message, Some(sent.to)) && is_first(*at, sent));
    let without = |(at, _)| {
        let mut entry = entry.clone();
        entry.state.unstated.remove(at);
        entry
    };
    fitting.map(without).collect()
}

/// The actions that a node offers in a state, and that may send the wanted message.
pub fn senders(run: &Run<'_>, node: Loc, state: &NodeState, wanted: &Described) -> Vec<Message> {
    let model = run.model;
    let index = wanted.kind.0;
    let is_sender = |kind: &Kind| {
        let message = model.of(*kind);
        message.direction == Direction::Action && message.summary.mentions(index)
    };
    let determined = model.kinds().filter(is_sender).map(|kind| {
        let Declared { summary, ty, .. } = model.of(kind);
        let body = summary.action_for(ty, index, wanted.peer, &wanted.body)?;
        Some(Message { index: Some(kind.0), body, authentic: false })
    });
    if let Some(mut actions) = determined.collect::<Option<Vec<_>>>() {
        actions.retain(|action| run.is_offered(state, action));
        return actions;
    }
    let may_send = |action: &&Message| {
        let summary = &model.of(Kind::of(action).expect("an action is declared")).summary;
        summary.may_send(&action.body, Some(index), wanted.peer, &wanted.body)
    };
    distinct(run.offers(node, state).iter().filter(may_send))
}

/// The messages from outside that fit a description: the described input if the description is
/// complete, and the inputs that the configuration names.
pub fn inputs(model: &Model, node: Loc, wanted: &Described) -> Vec<Message> {
    if wanted.peer.is_some_and(|peer| model.nodes().any(|node| node == peer)) {
        return Vec::new();
    }
    let declared = model.of(wanted.kind);
    let is_input = declared.direction == Direction::Input;
    let given = wanted.body.value().filter(|_| is_input);
    let given = given.and_then(|body| model.schema.message(&declared.header, &body).ok());
    let known = model.setting.requests.iter().filter(|(to, _)| *to == node);
    let known = known.map(|(_, message)| message).filter(|message| wanted.fits(message, None));
    distinct(known.chain(&given))
}

/// The inputs of these kinds that are known without a line: inputs without a value, and inputs that
/// the configuration names.
pub fn all_inputs(run: &Run<'_>, kinds: &BTreeSet<Kind>, node: Loc) -> Vec<Message> {
    let model = run.model;
    let any = |kind: &Kind| Described {
        kind: *kind,
        body: Pattern::any(model.resolved(&model.of(*kind).ty)),
        peer: None,
    };
    kinds.iter().flat_map(|kind| inputs(model, node, &any(kind))).collect()
}

fn distinct<'m>(messages: impl Iterator<Item = &'m Message>) -> Vec<Message> {
    let mut seen = BTreeSet::new();
    messages.filter(|message| seen.insert(*message)).cloned().collect()
}
