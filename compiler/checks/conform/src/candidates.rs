//! Lists the candidates for a log line: the entries that could extend the history of its node and
//! explain the line.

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

/// Returns the history entries that could explain `line`, the likeliest first. Only messages in
/// flight that `allows` accepts can be received.
pub fn candidates_for_line(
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
        // Records which parts of the state the line has shown with their new values, so that later
        // lines cannot match the old values.
        for (index, pattern) in &line.state {
            let (old, _) =
                variable_before_and_after(&candidate.state, *index).expect("the state matches");
            let shown = pattern.mismatching_paths(&old).into_iter().map(|path| (*index, path));
            candidate.state.shown.extend(shown);
        }
    }
    candidates
}

/// Returns the history entries that match the statement of `line`, even if they fail at run time or
/// contradict the state that the line logs.
pub fn candidates_ignoring_state(
    run: &Run<'_>,
    line: &Line,
    allows: &dyn Fn(&Envelope) -> bool,
) -> Vec<Entry> {
    let node = line.node;
    let state = run.state(node);
    let event = |trigger| run.evaluate_event(node, state, trigger);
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
                for action in actions_that_may_send(run, node, state, wanted) {
                    candidates.extend(with_logged_send(wanted, &event(Trigger::Action(action))));
                }
            }
            candidates
        }
        _ if !may_happen => Vec::new(),
        Statement::Restarts(recovery) => vec![event(Trigger::Restart(*recovery))],
        Statement::Does(wanted) if let Some(body) = wanted.body.as_map_key() => {
            let action = Message { index: Some(wanted.kind.0), body, authentic: false };
            Vec::from_iter(run.is_offered(state, &action).then(|| event(Trigger::Action(action))))
        }
        Statement::Does(wanted) => {
            let offers = run.offered_actions(node, state);
            let actions =
                distinct_messages(offers.iter().filter(|action| wanted.matches(action, None)));
            actions.into_iter().map(Trigger::Action).map(event).collect()
        }
        Statement::Receives(wanted) => {
            let arrived =
                run.inbox(node).matching(wanted, |sent| run.is_deliverable(sent) && allows(sent));
            let mut inputs = matching_inputs(run.model, node, wanted);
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

/// Returns whether each part of the state that `line` logs matches its value in `state` before or
/// after the latest event.
pub fn matches_state(line: &Line, state: &NodeState) -> bool {
    line.state.iter().all(|(index, pattern)| {
        variable_before_and_after(state, *index)
            .is_some_and(|(old, new)| pattern.matches_either(&old, new))
    })
}

/// Returns the values of state variable `index` before and after the latest event, or `None` if the
/// node has no process. If a line has already logged the new value of a component, both results
/// contain that new value.
pub fn variable_before_and_after(state: &NodeState, index: usize) -> Option<(Value, &Value)> {
    let before = state.before.machine.as_ref()?.variables().get(index)?;
    let after = state.after.machine.as_ref()?.variables().get(index)?;
    let shown = state.shown.iter().filter(|(variable, _)| *variable == index);
    Some((
        shown.fold(before.clone(), |old, (_, path)| with_component_from(&old, after, path)),
        after,
    ))
}

/// Returns a copy of `old` in which the component at `path` is taken from `new`.
fn with_component_from(old: &Value, new: &Value, path: &[usize]) -> Value {
    let [changed, rest @ ..] = path else { return new.clone() };
    let (olds, news) = old.components().zip(new.components()).expect("the path follows the type");
    let part = |(at, (old, new)): (usize, (&Value, &Value))| {
        if at == *changed { with_component_from(old, new, rest) } else { old.clone() }
    };
    let parts: Vec<_> = olds.iter().zip(news).enumerate().map(part).collect();
    Value::product(old.fields().as_ref(), parts)
}

/// Returns one copy of `entry` for each distinct unlogged send that matches `wanted`, with that
/// send marked as logged.
fn with_logged_send(wanted: &MessagePattern, entry: &Entry) -> Vec<Entry> {
    let unlogged = &entry.state.unlogged;
    let is_first = |at: usize, sent: &Envelope| {
        !unlogged.iter().take(at).any(|other| other.has_same_content_and_target(sent))
    };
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

/// Returns one copy of `entry` for each unlogged send of an earlier event that matches `wanted`,
/// with that send marked as logged. Among equal sends, a send of the latest event has priority, and
/// then the oldest send.
fn with_late_send(wanted: &MessagePattern, entry: &Entry) -> Vec<Entry> {
    let NodeState { unlogged, late, .. } = &entry.state;
    let mut candidates = Vec::new();
    for (position, sent) in late.waiting.iter().enumerate() {
        let mut preferred = unlogged.iter().chain(late.waiting.iter().take(position));
        if wanted.matches(&sent.message, Some(sent.to))
            && !preferred.any(|it| it.has_same_content_and_target(sent))
        {
            let mut candidate = entry.clone();
            candidate.state.late.mark_logged(position);
            candidates.push(candidate);
        }
    }
    candidates
}

/// Returns the actions that `node` offers in `state` and that may send a message that matches
/// `wanted`.
pub fn actions_that_may_send(
    run: &Run<'_>,
    node: Loc,
    state: &NodeState,
    wanted: &MessagePattern,
) -> Vec<Message> {
    let model = run.model;
    let index = wanted.kind.0;
    let is_sender = |kind: &Kind| {
        let message = model.declaration(*kind);
        message.direction == Direction::Action && message.summary.may_send_kind(index)
    };
    // If the wanted message determines each action, probing these actions avoids listing all
    // offers.
    let determined = model.kinds().filter(is_sender).map(|kind| {
        let Declaration { summary, ty, .. } = model.declaration(kind);
        let body = summary.infer_action_body(ty, index, wanted.peer, &wanted.body)?;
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
    distinct_messages(run.offered_actions(node, state).iter().filter(may_send))
}

/// Returns the external inputs to `node` that match `wanted`: the requests that the configuration
/// lists, and the input that `wanted` itself denotes if it has no wildcard.
pub fn matching_inputs(model: &Model, node: Loc, wanted: &MessagePattern) -> Vec<Message> {
    if wanted.peer.is_some_and(|peer| model.nodes().any(|node| node == peer)) {
        return Vec::new();
    }
    let declared = model.declaration(wanted.kind);
    let is_input = declared.direction == Direction::Input;
    let given = if is_input { wanted.body.exact_value() } else { None };
    let given = given.and_then(|body| model.schema.message(&declared.header, &body).ok());
    let known = model.setting.requests.iter().filter(|(to, _)| *to == node);
    let known = known.map(|(_, message)| message).filter(|message| wanted.matches(message, None));
    distinct_messages(known.chain(&given))
}

/// Returns the inputs to `node` of the given `kinds` that can be constructed without a log line:
/// inputs that carry no value, and inputs that the configuration lists.
pub fn known_inputs(run: &Run<'_>, kinds: &BTreeSet<Kind>, node: Loc) -> Vec<Message> {
    let model = run.model;
    let any = |kind: &Kind| MessagePattern {
        kind: *kind,
        body: Pattern::any(model.resolve_type(&model.declaration(*kind).ty)),
        peer: None,
    };
    kinds.iter().flat_map(|kind| matching_inputs(model, node, &any(kind))).collect()
}

/// Returns `messages` without duplicates, in their original order.
fn distinct_messages<'m>(messages: impl Iterator<Item = &'m Message>) -> Vec<Message> {
    let mut seen = BTreeSet::new();
    messages.filter(|message| seen.insert(*message)).cloned().collect()
}
