//! The report on a line that no run explains. It compares the line with what the specification
//! allows.

use std::collections::BTreeSet;
use std::rc::Rc;

use evc_interp::Message;
use evc_ir::Direction;
use evc_runtime::Loc;

use crate::candidates::{
    actions_that_may_send, candidates_ignoring_state, matches_state, variable_before_and_after,
};
use crate::explanation::{Explanation, describe_event};
use crate::line::{Line, MessagePattern, Origin, Statement};
use crate::model::{Kind, Model};
use crate::pattern::{Difference, Pattern, format_for_comparison, format_shortened};
use crate::printer::Printer;
use crate::run::entry::{Entry, NodeState, Trigger};
use crate::run::envelope::Envelope;
use crate::run::late::WAITING_MAX;
use crate::run::{Histories, Run};

/// The maximum number of alternatives that the report on an unexplained line shows.
const SHOWN_MAX: usize = 3;

/// The maximum number of actions that are tried to find alternatives.
const TRIED_MAX: usize = 2_000;

/// How conclusive it is that the search found no run for a log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Certainty {
    /// No run explains the log.
    Certain,
    /// No run explains the log, unless it uses choices or messages that were
    /// [forgotten](crate::Search::forget).
    Recent,
    /// The search has reached a limit.
    Limited,
    /// No run explains the log with the lines of a node in the order that evc has assumed.
    Assumed(Split),
}

/// Two lines of one node that are in different files, and whose order no timestamps determine.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Split {
    /// The node.
    pub node: Loc,
    /// The line that the search assumes to be earlier.
    pub first: Origin,
    /// The other line.
    pub second: Origin,
}

/// A line that the search cannot explain.
pub struct Refusal {
    /// How conclusive the failure of the search is.
    pub certainty: Certainty,
    pub(crate) line: Rc<Line>,
    /// The run up to the dead end.
    pub(crate) histories: Histories,
    /// The messages in flight to the node of the line.
    pub(crate) arrived: Vec<Rc<Envelope>>,
    pub(crate) has_duplicates: bool,
}

/// The sentences of a report that contrast what the log says with what the specification allows.
#[derive(Default)]
struct Comparison {
    logged: Vec<String>,
    possible: Vec<String>,
    help: Option<String>,
}

/// A step that the specification allows instead of the logged step.
struct Alternative {
    verb: &'static str,
    message: MessagePattern,
    /// The word before the peer.
    preposition: &'static str,
}

impl Refusal {
    pub(crate) fn new(run: &Run<'_>, line: &Rc<Line>) -> Self {
        Self {
            certainty: Certainty::Certain,
            line: Rc::clone(line),
            histories: run.histories.clone(),
            arrived: run
                .inbox(line.node)
                .all()
                .filter(|envelope| run.is_deliverable(envelope))
                .cloned()
                .collect(),
            has_duplicates: run.has_duplicates,
        }
    }

    /// The position of the line in the log.
    pub fn origin(&self) -> Origin {
        self.line.origin
    }

    /// The node of the line.
    pub fn node(&self) -> Loc {
        self.line.node
    }

    /// Returns the run up to the unexplained line. It is not available after
    /// [`Search::forget`](crate::Search::forget).
    pub fn explanation(&self) -> Explanation {
        Explanation::new(&self.histories, self.line.origin.order + 1)
    }

    /// Formats the report on the unexplained line as indented lines of text. `source` names where
    /// the statements come from, such as `the log`, and `place` formats a position in that source.
    pub fn report(&self, model: &Model, source: &str, place: &dyn Fn(Origin) -> String) -> String {
        let node = self.line.node;
        let run = Run::of(model, &self.histories, &self.arrived, self.has_duplicates);
        let Comparison { logged, possible, help } =
            compare_with_specification(&run, &self.line, place);
        let mut lines = Vec::new();
        for (subject, sentences) in [(source, logged), ("the specification", possible)] {
            let labels =
                std::iter::once(format!("{subject}:")).chain(std::iter::repeat(String::new()));
            lines.extend(
                labels.zip(sentences).map(|(label, sentence)| format!("{label:20}{sentence}")),
            );
        }
        let history = run.history(node);
        let at = |entry: &Entry| entry.line.as_ref().map(|line| place(line.origin));
        let latest = history.iter().rev().find_map(|entry| Some((entry, entry.event.as_ref()?)));
        if let Some((entry, event)) =
            latest.filter(|(_, event)| !matches!(event.trigger, Trigger::Boot))
        {
            let at = at(entry).unwrap_or_else(|| "inferred".to_owned());
            lines.push(format!(
                "the latest event of {node} ({at}): it {}",
                describe_event(model, &event.trigger)
            ));
        }
        let process = &run.state(node).after;
        let same = history.iter().rev().take_while(|entry| Rc::ptr_eq(&entry.state.after, process));
        let since =
            match (same.clone().count() == history.len(), same.filter_map(|it| at(it)).last()) {
                (false, Some(line)) => line,
                (false, None) => "an inferred event".to_owned(),
                (true, _) => "its start".to_owned(),
            };
        let origin = model
            .setting
            .nodes
            .iter()
            .find(|(other, _)| *other == node)
            .and_then(|(_, it)| it.as_ref());
        let values = process
            .machine
            .iter()
            .zip(origin)
            .flat_map(|(now, then)| now.variables().iter().zip(then.variables()));
        let changed = model.variables.iter().zip(values).filter(|(_, (now, then))| now != then);
        let changed: Vec<_> = changed
            .map(|((name, ty), (now, _))| {
                let value = Printer::for_type(model, ty).format_value(now);
                format!("  {name} = {}", format_shortened(&value))
            })
            .collect();
        if changed.is_empty() {
            lines.push(format!("before the mismatch, {node} is in its initial state"))
        } else {
            lines.push(format!("the state of {node} since {since}:"))
        }
        lines.extend(changed);
        lines.extend(help.map(|help| format!("help: {help}")));
        lines.iter().map(|line| format!("  {line}\n")).collect()
    }
}

/// Describes what `line` says and what the specification allows instead: the differences in the
/// state if an event matches, or else the most similar possible steps.
fn compare_with_specification(
    run: &Run<'_>,
    line: &Line,
    place: &dyn Fn(Origin) -> String,
) -> Comparison {
    let candidates = candidates_ignoring_state(run, line, &|_| true);
    let closest = candidates
        .iter()
        .filter(|candidate| candidate.fault().is_none())
        .map(|candidate| compare_states(run.model, line, candidate))
        .min_by_key(|comparison| comparison.logged.len());
    if let Some(mut comparison) = closest.filter(|comparison| !comparison.logged.is_empty()) {
        if !matches!(line.statement, Statement::Nothing | Statement::SendsNoMore) {
            comparison
                .logged
                .insert(0, format!("{} {}, and", line.node, line.statement.describe(run.model)));
        }
        return comparison;
    }
    let node = line.node;
    let state = run.state(node);
    let model = run.model;
    let sends = |sent: &Rc<Envelope>| Alternative {
        verb: "sends",
        message: MessagePattern::exactly(&sent.message, Some(sent.to)),
        preposition: "to",
    };
    let mut help = None;
    let mut alternatives = Vec::new();
    let otherwise = match &line.statement {
        Statement::Does(_) | Statement::Sends(_) if state.after.machine.is_none() => {
            help = Some(format!(
                "check on which nodes `main` places processes, and which parameters name {node}"
            ));
            Some(format!("no process runs at {node}"))
        }
        _ if let Some(fault) = candidates.iter().find_map(Entry::fault) => {
            Some(format!("this event has a run-time error: {fault}"))
        }
        _ if line.is_strict && !state.unlogged.is_empty() => {
            alternatives.extend(state.unlogged.iter().map(sends));
            None
        }
        Statement::Sends(wanted) => {
            let similar = MessagePattern { body: Pattern::Any, ..wanted.clone() };
            let actions =
                actions_that_may_send(run, node, state, &similar).into_iter().take(TRIED_MAX);
            let mut all = state.unlogged.clone();
            all.extend(state.late.waiting.iter().cloned());
            if all.iter().all(|sent| Kind::of(&sent.message) != Some(wanted.kind)) {
                let sent = actions.flat_map(|it| {
                    run.evaluate_event(node, state, Trigger::Action(it)).state.unlogged
                });
                all.extend(sent.filter(|sent| Kind::of(&sent.message) == Some(wanted.kind)));
            }
            let all = closest_messages(wanted, all, |sent| (&sent.message, Some(sent.to)));
            help = send_hint(run, node, wanted, place);
            alternatives.extend(all.iter().map(sends));
            Some(format!("no send of {node} is due, and none of its actions sends this message"))
        }
        Statement::Receives(wanted) => {
            help = receipt_hint(run, node, wanted, place);
            let all = run
                .inbox(node)
                .all()
                .rev()
                .filter(|envelope| Kind::of(&envelope.message) == Some(wanted.kind));
            let all = closest_messages(wanted, all.cloned().collect(), |envelope| {
                (&envelope.message, envelope.from)
            });
            alternatives.extend(all.iter().map(|envelope| Alternative {
                verb: "can receive",
                message: MessagePattern::exactly(&envelope.message, envelope.from),
                preposition: "from",
            }));
            Some(format!("no `{}` is in flight to {node}", model.declaration(wanted.kind).name))
        }
        Statement::Does(wanted) => {
            let all =
                closest_messages(wanted, run.offered_actions(node, state).to_vec(), |action| {
                    (action, None)
                });
            alternatives.extend(all.iter().map(|action| Alternative {
                verb: "can do",
                message: MessagePattern::exactly(action, None),
                preposition: "at",
            }));
            Some(format!("{node} has no enabled action"))
        }
        Statement::Nothing | Statement::Restarts(_) | Statement::SendsNoMore => None,
    };
    if alternatives.is_empty() {
        let logged = vec![format!("{node} {}", line.statement.describe(model))];
        return Comparison { logged, possible: Vec::from_iter(otherwise), help };
    }
    alternatives.truncate(SHOWN_MAX);
    Comparison { help, ..compare_messages(model, line, &alternatives) }
}

/// Describes `line` and its `alternatives`, shortening the message bodies so that their differences
/// remain visible.
fn compare_messages(model: &Model, line: &Line, alternatives: &[Alternative]) -> Comparison {
    let node = line.node;
    let wanted = match &line.statement {
        Statement::Receives(wanted) | Statement::Does(wanted) | Statement::Sends(wanted) => {
            Some(wanted)
        }
        Statement::Nothing | Statement::Restarts(_) | Statement::SendsNoMore => None,
    };
    let body = |Alternative { message, .. }: &Alternative| match (wanted, &message.body) {
        (Some(wanted), Pattern::Is(value)) if wanted.kind == message.kind => {
            let shaped = wanted.body.value_in_same_shape(value);
            Printer::for_body(model, Some(message.kind)).format_pattern(&shaped)
        }
        _ => message.format_body(model),
    };
    let bodies = format_for_comparison(
        alternatives.iter().map(body).chain(wanted.map(|wanted| wanted.format_body(model))),
    );
    let sentence = |(Alternative { verb, message, preposition }, body): (&Alternative, &String)| {
        format!("{node} {verb} {}", message.describe(model, body, preposition))
    };
    let logged_body = bodies.last().expect("there is an alternative");
    let logged = format!("{node} {}", line.statement.describe_with(model, |_| logged_body.clone()));
    let possible = alternatives.iter().zip(&bodies).map(sentence).collect();
    Comparison { logged: vec![logged], possible, help: None }
}

/// Compares the state after `candidate` with the state that `line` logs, and describes the
/// differences.
fn compare_states(model: &Model, line: &Line, candidate: &Entry) -> Comparison {
    let node = line.node;
    let mut comparison = Comparison::default();
    for (index, pattern) in &line.state {
        let (name, ty) = model.variables.get(*index).expect("a line gives variables of the model");
        let printer = Printer::for_type(model, ty);
        let Some((before, after)) = variable_before_and_after(&candidate.state, *index) else {
            let logged = format_shortened(&printer.format_pattern(pattern));
            comparison.logged.push(format!("{node} has {name} = {logged}"));
            comparison.possible = vec![format!("no process runs at {node}")];
            continue;
        };
        for difference in pattern.differences(&before, after) {
            let Difference { path, indices, logged, before, after } = difference;
            let printer = indices.into_iter().fold(printer, Printer::for_part);
            let texts = [logged, before, after].map(|pattern| printer.format_pattern(&pattern));
            let [logged, before, after]: [String; 3] =
                format_for_comparison(texts).try_into().expect("each pattern has a text");
            comparison.logged.push(format!("{node} has {name}{path} = {logged}"));
            let earlier = match (before == after, &candidate.event) {
                (true, _) => String::new(),
                (false, Some(_)) => format!(" (it was {before} before this event)"),
                (false, None) => format!(" (it was {before} before the latest event)"),
            };
            comparison.possible.push(format!("{node} has {name}{path} = {after}{earlier}"));
        }
    }
    if matches_state(line, &NodeState { shown: BTreeSet::new(), ..candidate.state.clone() }) {
        comparison.help = Some(format!(
            "the logged value is from before the latest event; evc accepts an old value only \
             until {node} has logged the new one"
        ));
    }
    comparison
}

/// Returns a hint if an earlier event of `node` has already sent the message `wanted` of an
/// unexplained line.
fn send_hint(
    run: &Run<'_>,
    node: Loc,
    wanted: &MessagePattern,
    place: &dyn Fn(Origin) -> String,
) -> Option<String> {
    let is_wanted = |sent: &Rc<Envelope>| wanted.matches(&sent.message, Some(sent.to));
    let history = run.history(node);
    let sending = history.iter().rfind(|entry| entry.sent().iter().any(is_wanted))?;
    let earlier = place(sending.line.as_ref()?.origin);
    let is_restart = |entry: &Rc<Entry>| {
        entry.event.as_ref().is_some_and(|event| matches!(event.trigger, Trigger::Restart(_)))
    };
    let (_, since_restart) = history.split_at(history.iter().rposition(is_restart).unwrap_or(0));
    // The last entry before an event records which of the earlier sends are still unlogged.
    let is_overtaken = since_restart
        .iter()
        .zip(since_restart.iter().skip(1))
        .any(|(entry, next)| next.event.is_some() && entry.state.unlogged.iter().any(is_wanted));
    let rule = if run.model.late.contains(&wanted.kind) {
        format!(
            "that send no longer counts if it is already logged, if {node} has restarted since, or \
             if it is not among the last {WAITING_MAX} unlogged sends"
        )
    } else if is_overtaken {
        let name = &run.model.declaration(wanted.kind).name;
        format!(
            "if the program can log a send late, after it has handled other events, add \
             `late = [\"{name}\"]` to the mapping"
        )
    } else {
        "each send may be logged only once, before the node's next event".to_owned()
    };
    Some(format!("{node} already sent such a message at {earlier}; {rule}"))
}

/// Returns a hint for an unexplained receipt, if the line logs only a part of an input, or if
/// `node` has already received such a message.
fn receipt_hint(
    run: &Run<'_>,
    node: Loc,
    wanted: &MessagePattern,
    place: &dyn Fn(Origin) -> String,
) -> Option<String> {
    let declared = run.model.declaration(wanted.kind);
    if declared.direction == Direction::Input && wanted.body.exact_value().is_none() {
        return Some(format!(
            "the line gives only a part of the input `{}`: log the whole value, or list the \
             possible values under `[[clients]]`",
            declared.name
        ));
    }
    let is_same =
        |sent: &Rc<Envelope>| !sent.is_local() && wanted.matches(&sent.message, sent.from);
    let earlier =
        run.history(node).iter().rev().find(|entry| entry.received().is_some_and(is_same));
    let earlier = place(earlier?.line.as_ref()?.origin);
    Some(format!("{node} already received such a message at {earlier}; `--dup` allows duplicates"))
}

/// Returns the items of `all` whose messages differ least from `wanted`. Messages of the same kind
/// have priority. `parts` extracts the message and the peer of an item.
fn closest_messages<T>(
    wanted: &MessagePattern,
    mut all: Vec<T>,
    parts: impl Fn(&T) -> (&Message, Option<Loc>),
) -> Vec<T> {
    let distance = |item: &T| {
        let (message, peer) = parts(item);
        let is_other = Kind::of(message) != Some(wanted.kind);
        let elsewhere = wanted.peer.zip(peer).is_some_and(|(logged, peer)| logged != peer);
        let differences =
            if is_other { 0 } else { wanted.body.differences(&message.body, &message.body).len() };
        (is_other, differences + usize::from(elsewhere))
    };
    let least = all.iter().map(distance).min();
    all.retain(|item| Some(distance(item)) == least);
    all.dedup_by(|later, first| parts(later) == parts(first));
    all
}
