//! Candidates: the entries with which a line can extend the history of its node.

use std::collections::BTreeSet;
use std::rc::Rc;

use evc_interp::Message;
use evc_ir::Direction;
use evc_runtime::{Loc, Schema, Value};

use crate::line::{Line, MessagePattern, Statement};
use crate::model::{Declaration, Kind, Model};
use crate::pattern::Pattern;
use crate::run::Run;
use crate::run::entry::{Entry, NodeState, Trigger};
use crate::run::envelope::Envelope;

/// The candidates for a line, the likeliest first. A receipt takes only messages that `allows`
/// accepts.
pub fn candidates(
    run: &Run<'_>,
    line: &Rc<Line>,
    allows: &dyn Fn(&Envelope) -> bool,
) -> Vec<Entry> {
    let mut candidates = candidates_ignoring_state(run, line, allows);
    candidates.retain(|candidate| {
        (line.may_fault || candidate.fault().is_none()) && matches_state(line, &candidate.state)
    });
    for candidate in &mut candidates {
        candidate.line = Some(Rc::clone(line));
        for (index, pattern) in &line.state {
            let (old, _) = variable(&candidate.state, *index).expect("the state matches");
            let shown = pattern.mismatches(&old).into_iter().map(|path| (*index, path));
            candidate.state.shown.extend(shown);
        }
    }
    candidates
}

/// The entries that match the statement of a line, whether or not they fault or match its state.
pub fn candidates_ignoring_state(
    run: &Run<'_>,
    line: &Line,
    allows: &dyn Fn(&Envelope) -> bool,
) -> Vec<Entry> {
    let node = line.node;
    let state = run.state(node);
    let event = |trigger| run.event(node, state, trigger);
    let without_event = || Entry { line: None, event: None, state: state.clone() };
    let may_happen = !line.is_strict || state.unlogged.is_empty();
    let mut candidates: Vec<Entry> = match &line.statement {
        Statement::Nothing => vec![without_event()],
        Statement::SendsNoMore if !state.unlogged.is_empty() => Vec::new(),
        Statement::SendsNoMore => {
            let mut entry = without_event();
            if line.has_new_state {
                entry.state.before = Rc::clone(&state.after);
            }
            vec![entry]
        }
        Statement::Sends(wanted) => {
            let mut candidates = with_logged_send(wanted, &without_event());
            let is_sent_by_latest_event = !candidates.is_empty();
            candidates.extend(with_late_send(wanted, &without_event()));
            if !is_sent_by_latest_event && may_happen {
                for action in senders(run, node, state, wanted) {
                    candidates.extend(with_logged_send(wanted, &event(Trigger::Action(action))));
                }
            }
            candidates
        }
        _ if !may_happen => Vec::new(),
        Statement::Restarts(recovery) => vec![event(Trigger::Restart(*recovery))],
        Statement::Does(wanted) if let Some(body) = wanted.body.key() => {
            let action = Message { index: Some(wanted.kind.0), body, authentic: false };
            Vec::from_iter(run.is_offered(state, &action).then(|| event(Trigger::Action(action))))
        }
        Statement::Does(wanted) => {
            let offers = run.offers(node, state);
            let actions = distinct(offers.iter().filter(|action| wanted.matches(action, None)));
            actions.into_iter().map(Trigger::Action).map(event).collect()
        }
        Statement::Receives(wanted) => {
            let arrived =
                run.inbox(node).matching(wanted, |sent| run.is_deliverable(sent) && allows(sent));
            let mut inputs = inputs(run.model, node, wanted);
            inputs.retain(|input| {
                arrived.iter().all(|sent| sent.from.is_some() || sent.message != *input)
            });
            let inputs = inputs.into_iter().map(Trigger::Input);
            arrived.into_iter().map(Trigger::Receipt).chain(inputs).map(event).collect()
        }
    };
    candidates.extend(line.is_optional.then(without_event));
    candidates
}

/// Whether each part of a line's state matches the state before or after the latest event.
pub fn matches_state(line: &Line, state: &NodeState) -> bool {
    line.state.iter().all(|(index, pattern)| {
        variable(state, *index).is_some_and(|(old, new)| pattern.matches_either(&old, new))
    })
}

/// The value of a variable before and after the latest event; `None` without a process. A part
/// whose new value a line has shown has that value in both.
pub fn variable(state: &NodeState, index: usize) -> Option<(Value, &Value)> {
    let before = state.before.machine.as_ref()?.variables().get(index)?;
    let after = state.after.machine.as_ref()?.variables().get(index)?;
    let shown = state.shown.iter().filter(|(variable, _)| *variable == index);
    Some((shown.fold(before.clone(), |old, (_, path)| updated(&old, after, path)), after))
}

/// The value `old`, with the part of `new` at a path of components.
fn updated(old: &Value, new: &Value, path: &[usize]) -> Value {
    let [changed, rest @ ..] = path else { return new.clone() };
    let (olds, news) = old.components().zip(new.components()).expect("the path follows the type");
    let part = |(at, (old, new)): (usize, (&Value, &Value))| {
        if at == *changed { updated(old, new, rest) } else { old.clone() }
    };
    let parts: Vec<_> = olds.iter().zip(news).enumerate().map(part).collect();
    Value::product(old.fields().as_ref(), parts)
}

/// For each unlogged send of `entry` that matches, a copy of `entry` in which that send is logged.
fn with_logged_send(wanted: &MessagePattern, entry: &Entry) -> Vec<Entry> {
    let unlogged = &entry.state.unlogged;
    let is_first =
        |at: usize, sent: &Envelope| !unlogged.iter().take(at).any(|other| other.is_like(sent));
    let matching = unlogged.iter().enumerate();
    let matching = matching
        .filter(|(at, sent)| wanted.matches(&sent.message, Some(sent.to)) && is_first(*at, sent));
    let without = |(at, _)| {
        let mut entry = entry.clone();
        entry.state.unlogged.remove(at);
        entry
    };
    matching.map(without).collect()
}

/// For each waiting send of an earlier event that matches, a copy of `entry` in which that send is
/// logged. Of equal sends, the line takes that of the latest event, or else the oldest.
fn with_late_send(wanted: &MessagePattern, entry: &Entry) -> Vec<Entry> {
    let NodeState { unlogged, late, .. } = &entry.state;
    let mut candidates = Vec::new();
    for (position, sent) in late.waiting.iter().enumerate() {
        let mut preferred = unlogged.iter().chain(late.waiting.iter().take(position));
        if wanted.matches(&sent.message, Some(sent.to)) && !preferred.any(|it| it.is_like(sent)) {
            let mut candidate = entry.clone();
            candidate.state.late.log(position);
            candidates.push(candidate);
        }
    }
    candidates
}

/// The actions that a node offers in a state, and that may send the wanted message.
pub fn senders(
    run: &Run<'_>,
    node: Loc,
    state: &NodeState,
    wanted: &MessagePattern,
) -> Vec<Message> {
    let model = run.model;
    let index = wanted.kind.0;
    let is_sender = |kind: &Kind| {
        let message = model.declaration(*kind);
        message.direction == Direction::Action && message.summary.mentions(index)
    };
    let determined = model.kinds().filter(is_sender).map(|kind| {
        let Declaration { summary, ty, .. } = model.declaration(kind);
        let body = summary.action_for(ty, index, wanted.peer, &wanted.body)?;
        Some(Message { index: Some(kind.0), body, authentic: false })
    });
    if let Some(mut actions) = determined.collect::<Option<Vec<_>>>() {
        actions.retain(|action| run.is_offered(state, action));
        return actions;
    }
    let may_send = |action: &&Message| {
        let summary = &model.declaration(Kind::of(action).expect("an action is declared")).summary;
        summary.may_send(&action.body, Some(index), wanted.peer, &wanted.body)
    };
    distinct(run.offers(node, state).iter().filter(may_send))
}

/// The messages from outside that match a pattern: the input that the pattern denotes if it has no
/// wildcard, and the inputs that the configuration lists.
pub fn inputs(model: &Model, node: Loc, wanted: &MessagePattern) -> Vec<Message> {
    if wanted.peer.is_some_and(|peer| model.nodes().any(|node| node == peer)) {
        return Vec::new();
    }
    let declared = model.declaration(wanted.kind);
    let is_input = declared.direction == Direction::Input;
    let given = wanted.body.value().filter(|_| is_input);
    let given = given.and_then(|body| model.schema.message(&declared.header, &body).ok());
    let known = model.setting.requests.iter().filter(|(to, _)| *to == node);
    let known = known.map(|(_, message)| message).filter(|message| wanted.matches(message, None));
    distinct(known.chain(&given))
}

/// The inputs of these kinds that are known without a line: inputs without a value, and inputs that
/// the configuration names.
pub fn all_inputs(run: &Run<'_>, kinds: &BTreeSet<Kind>, node: Loc) -> Vec<Message> {
    let model = run.model;
    let any = |kind: &Kind| MessagePattern {
        kind: *kind,
        body: Pattern::any(model.resolved(&model.declaration(*kind).ty)),
        peer: None,
    };
    kinds.iter().flat_map(|kind| inputs(model, node, &any(kind))).collect()
}

fn distinct<'m>(messages: impl Iterator<Item = &'m Message>) -> Vec<Message> {
    let mut seen = BTreeSet::new();
    messages.filter(|message| seen.insert(*message)).cloned().collect()
}
