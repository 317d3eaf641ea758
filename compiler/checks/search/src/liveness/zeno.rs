//! Zeno runs: infinitely many steps while no time passes.
//!
//! With timed delays, time passes when nothing else can happen. If nodes send each other messages
//! without a delay for ever, time never passes, and delayed messages are never delivered. A search
//! that finds no violation has then missed the runs in which the delayed messages arrive.

use std::ops::ControlFlow;

use evc_runtime::Process;

use crate::observer::Blind;
use crate::report::{Limit, Progress};
use crate::search::breadth_first::Options;
use crate::space::collapse::Successors;
use crate::space::expand::StateExpander;
use crate::space::state_table::StateTable;
use crate::system::System;

/// The number of states explored between two progress reports.
const PROGRESS_STATES: u64 = 1024;

/// The transitions between states that take no time.
#[derive(Default)]
struct Steps {
    to: Vec<u32>,
    /// For each state, the index in `to` at which its successors end.
    ends: Vec<usize>,
}

/// Whether some run takes infinitely many steps without time advancing (a Zeno run) while a message
/// waits for time to pass. `progress` is called regularly and after the last state, and
/// can stop the search.
///
/// # Errors
/// If a limit ends the search before the answer is known.
pub fn has_zeno_run<P: Process>(
    system: &System<P>,
    options: &Options,
    progress: &mut dyn FnMut(&Progress) -> ControlFlow<()>,
) -> Result<bool, Limit> {
    let observer = &mut Blind::new(|_, _, _| {});
    let (mut expander, first) = StateExpander::new(system);
    let mut rows = StateTable::new(first.len());
    let mut steps = Steps::default();
    let mut all = Successors::default();
    let mut instant = Successors::default();
    instant.omits_waiting = true;
    rows.intern(&first);
    let mut transitions = 0;
    for state in 0.. {
        if state == rows.len() {
            break;
        }
        let row = rows.get(state as u32).to_vec();
        expander.compute_successors(&row, observer, &mut all);
        expander.compute_successors(&row, observer, &mut instant);
        for next in all.rows.chunks_exact(row.len()) {
            rows.intern(next);
        }
        let next = |next| rows.find(next).expect("they are among all successors");
        steps.to.extend(instant.rows.chunks_exact(row.len()).map(next));
        steps.ends.push(steps.to.len());
        transitions += all.events.len() as u64;
        let known = (steps.to.capacity() + steps.ends.capacity() * 2) * size_of::<u32>();
        let memory_bytes = rows.bytes() + expander.bytes() + known as u64;
        if memory_bytes > options.memory_max_bytes {
            return Err(Limit::Memory(options.memory_max_bytes));
        }
        if let Some(max) = options.states_max.filter(|max| rows.len() > *max) {
            return Err(Limit::States(max));
        }
        if !expander.has_room() || !rows.has_room(1 << 16) {
            return Err(Limit::States(rows.len()));
        }
        if state.is_multiple_of(PROGRESS_STATES) || state + 1 == rows.len() {
            let states = rows.len();
            let waiting = rows.len() - state;
            let now =
                Progress { states, transitions, waiting, memory_bytes, ..Progress::default() };
            if progress(&now).is_break() {
                return Err(Limit::Stopped);
            }
        }
    }
    Ok(steps
        .back_edge_targets()
        .into_iter()
        .any(|state| expander.has_delayed_message(rows.get(state))))
}

impl Steps {
    /// Returns the targets of the back edges of a depth-first search. They include at least one
    /// state of each cycle.
    fn back_edge_targets(&self) -> Vec<u32> {
        let start =
            |state: u32| (state as usize).checked_sub(1).map_or(0, |before| self.ends[before]);
        let mut is_new = vec![true; self.ends.len()];
        let mut is_open = vec![false; self.ends.len()];
        let mut stack = Vec::new();
        let mut found = Vec::new();
        for first in 0..self.ends.len() as u32 {
            if is_new[first as usize] {
                stack.push((first, start(first)));
            }
            while let Some((state, next)) = stack.pop() {
                is_new[state as usize] = false;
                let is_last = next == self.ends[state as usize];
                is_open[state as usize] = !is_last;
                if is_last {
                    continue;
                }
                let to = self.to[next];
                stack.push((state, next + 1));
                if is_open[to as usize] {
                    found.push(to);
                } else if is_new[to as usize] {
                    stack.push((to, start(to)));
                }
            }
        }
        found
    }
}
