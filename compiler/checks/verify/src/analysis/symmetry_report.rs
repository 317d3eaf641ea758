//! Describes which locations are interchangeable, and why others are not.

use std::collections::BTreeSet;
use std::ops::ControlFlow;

use evc_base::join_with_and;
use evc_interp::{Message, Messages};
use evc_reference::Claim;
use evc_runtime::text::Spellings;
use evc_runtime::{Loc, Schema, Value};
use evc_search::{Delays, LabelImages, Obstacle, Symmetry};

use crate::analysis::exploration::BYTES_MAX;
use crate::system::process::DifferentialProcess;
use crate::system::task::{Observable, Task};

/// The number of states at which users may begin to ask why a search is so large.
const STATES_MANY: u64 = 1_000;

/// Describes the symmetry that reduced a search, or for a large search why there was none.
pub fn describe_symmetry(
    symmetry: &Symmetry<DifferentialProcess>,
    task: &Task<'_>,
    observable: &Observable,
    merges_processes: bool,
    states: u64,
    asymmetric: &dyn Fn(&LabelImages) -> Option<Claim>,
) -> Option<String> {
    let schema = &observable.observations.schema;
    let locations = symmetry.interchangeable_locations();
    let mut groups: Vec<Vec<String>> =
        locations.iter().map(|group| group.iter().map(ToString::to_string).collect()).collect();
    if groups.is_empty() {
        let messages = symmetry.interchangeable_messages().into_iter();
        groups.extend(
            messages.map(|group| group.iter().map(|msg| quote_message(msg, schema)).collect()),
        );
    }
    // Equal messages to different nodes are printed identically, so duplicates are dropped.
    let mut said = BTreeSet::new();
    let mut groups =
        groups.iter().filter(|group| said.insert(*group)).map(|group| join_with_and(group));
    let mut parts: Vec<String> = Vec::new();
    if let Some(first) = groups.next() {
        let others = groups.map(|group| format!(", and so are {group}"));
        parts.push(format!("{first} are interchangeable{}", others.collect::<String>()));
    }
    let head = if parts.is_empty() { "no symmetry" } else { "symmetry" };
    if states >= STATES_MANY {
        let mut obstacle = symmetry.obstacle();
        if merges_processes && matches!(obstacle, Some(Obstacle::Step { .. })) {
            obstacle = unmerged_obstacle(task, observable, &locations).or(obstacle);
        }
        if parts.is_empty() && obstacle == Some(Obstacle::Costly) {
            return Some(format!("{head}: it would cost more time than it saves"));
        }
        parts.extend(
            obstacle.map(|obstacle| describe_obstacle(&obstacle, task, schema, asymmetric)),
        );
    }
    (!parts.is_empty()).then(|| format!("{head}: {}", parts.join("; ")))
}

/// Repeats the symmetry test without merging processes, and returns the step that breaks the
/// symmetry if the test finds the same `groups`. Processes are merged by their future behaviour, so
/// merged processes can differ before the step that causes the difference.
fn unmerged_obstacle(
    task: &Task<'_>,
    observable: &Observable,
    groups: &[Vec<Loc>],
) -> Option<Obstacle<Message>> {
    let mut filter = observable.blind_observer();
    let bytes_max = BYTES_MAX.min(task.bounds.memory_max_bytes / 4);
    let mut goes_on = |bytes| {
        if bytes > bytes_max || task.supervisor.is_over() {
            ControlFlow::Break(())
        } else {
            ControlFlow::Continue(())
        }
    };
    let unmerged = Symmetry::new(&observable.system, None, &mut filter, &mut goes_on);
    let is_step = |obstacle: &Obstacle<_>| matches!(obstacle, Obstacle::Step { .. });
    unmerged
        .obstacle()
        .filter(|obstacle| is_step(obstacle) && unmerged.interchangeable_locations() == groups)
}

/// Describes why locations are not interchangeable, with the source location that causes it.
fn describe_obstacle(
    obstacle: &Obstacle<Message>,
    task: &Task<'_>,
    schema: &Messages,
    asymmetric: &dyn Fn(&LabelImages) -> Option<Claim>,
) -> String {
    let reference = &task.reference;
    let place = |node: Loc, msg: &Message, is_offer: bool| {
        let header = schema.header(msg);
        let span =
            if is_offer { reference.enabling(header) } else { reference.handling(node, header) };
        span.map(|span| format!(" ({})", reference.site(span))).unwrap_or_default()
    };
    match obstacle {
        Obstacle::Beginning(one, other) => format!(
            "{one} and {other} are not interchangeable (they differ in initial messages or allowed \
             failures, or one handles no message)"
        ),
        Obstacle::Step { one: (one, msg), other: (other, image) } => {
            let place = place(*one, msg, false);
            let msg = quote_message(msg, schema);
            let image = quote_message(image, schema);
            if (one, &msg) == (other, &image) {
                return format!("{one} tells locations apart when it handles {msg}{place}");
            }
            format!("{one} handles {msg} differently from how {other} handles {image}{place}")
        }
        Obstacle::Offer { one, other, actions } => {
            let Some(action) = differing_action(actions) else {
                return format!("{one} and {other} enable different actions");
            };
            let place = place(*one, action, true);
            let action = schema.header(action);
            if one == other {
                return format!(
                    "{one} tells locations apart when it enables the action `{action}`{place}"
                );
            }
            format!("the action `{action}` is enabled differently at {one} and {other}{place}")
        }
        Obstacle::Monitor(one, other, labels) => match asymmetric(labels) {
            Some(claim) => {
                let site = reference.site(reference.span(claim));
                format!(
                    "{} tells {one} and {other} apart ({site})",
                    task.describe_claim(Some(claim))
                )
            }
            None => format!("the properties together tell {one} and {other} apart"),
        },
        Obstacle::Network => match task.bounds.network.delays {
            Delays::Timed => "delays are timed".to_owned(),
            Delays::Any => "a crash mixes the messages of different links".to_owned(),
        },
        Obstacle::Stopped => "the test for symmetry reached a time or memory limit".to_owned(),
        Obstacle::Costly => "further permutations would cost more time than they save".to_owned(),
        Obstacle::Untested => "there are too many permutations to test them all".to_owned(),
    }
}

/// Given the actions that two processes enable, returns an action of a kind in which they differ.
/// That is a kind that they enable a different number of times, or else the only kind that carries
/// values.
fn differing_action([own, others]: &[Vec<Message>; 2]) -> Option<&Message> {
    let count =
        |all: &[Message], like: &Message| all.iter().filter(|it| it.index == like.index).count();
    let all = || own.iter().chain(others);
    all().find(|it| count(own, it) != count(others, it)).or_else(|| {
        let mut with_values = all().filter(|it| it.body != Value::Unit);
        let first = with_values.next()?;
        with_values.all(|it| it.index == first.index).then_some(first)
    })
}

/// Formats `msg` in backticks: its header, followed by its body unless that is the unit value.
fn quote_message(msg: &Message, schema: &Messages) -> String {
    match schema.body(msg) {
        Value::Unit => format!("`{}`", schema.header(msg)),
        body => {
            let header = schema.header(msg);
            format!("`{header} {}`", Spellings::of(schema).body(header, &body))
        }
    }
}
