//! Determines, for each step, the conditions that decided its outcome.

use std::collections::{BTreeMap, BTreeSet};

use evc_interp::Message;
use evc_runtime::machine::{Effect, State, Step, Table};

use crate::machine::conditions::Conditions;

/// A condition that the specification evaluates in a step.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Reason {
    /// Its name, or its text.
    pub condition: String,
    /// Whether it holds.
    pub holds: bool,
}

/// A transition table from which the marks (the messages that report conditions) have been
/// separated.
pub struct Unmarked {
    /// The table.
    pub table: Table<Message>,
    /// For each step of the table, its marks.
    marks: Vec<Marks>,
}

/// The marks of a step: their numbers, and whether their conditions hold.
type Marks = Vec<(u32, bool)>;

impl Unmarked {
    /// Removes the marks from the table `marked`, and drops the steps that have no other effect.
    pub fn from_marked_table(marked: &Table<Message>, conditions: &Conditions) -> Self {
        let mut effects = vec![Effect::NONE];
        let mut numbers = BTreeMap::from([(Effect::NONE, 0)]);
        let split: Vec<(u32, Marks)> = marked
            .effects()
            .iter()
            .map(|effect| {
                let marks = effect.sends.iter().filter_map(|send| conditions.as_mark(&send.msg));
                let marks = marks.collect();
                let mut rest = effect.clone();
                rest.sends.retain(|send| conditions.as_mark(&send.msg).is_none());
                let number = *numbers.entry(rest.clone()).or_insert_with(|| {
                    effects.push(rest);
                    effects.len() as u32 - 1
                });
                (number, marks)
            })
            .collect();
        let of = |effect: u32| split.get(effect as usize).expect("a table has its effects");
        let mut states = Vec::new();
        let mut steps = Vec::new();
        let mut marks = Vec::new();
        for (at, state) in marked.states().iter().enumerate() {
            for step in marked.steps(at) {
                let (effect, marking) = of(step.effect);
                if *effect != 0 || step.next as usize != at {
                    steps.push(Step { effect: *effect, ..*step });
                    marks.push(marking.clone());
                }
            }
            let (offers, _) = of(state.offers);
            states.push(State { end: steps.len() as u32, offers: *offers, ..*state });
        }
        let table = Table::new(marked.messages().to_vec(), effects, states, steps);
        Self { table: table.expect("a part of a table is a table"), marks }
    }

    /// Returns the deciding conditions of each step of `states`, in order. A condition is left out
    /// if it has the same value in all steps for that message.
    pub fn deciding_conditions(
        &self,
        states: &[usize],
        conditions: &Conditions,
    ) -> Vec<Vec<Reason>> {
        let mut steps = Vec::new();
        for state in states {
            let before = state.checked_sub(1).and_then(|before| self.table.states().get(before));
            let first = before.map_or(0, |before| before.end as usize);
            let marked = self.table.steps(*state).iter().zip(self.marks.iter().skip(first));
            steps.extend(marked.map(|(step, marks)| (step.message, marks)));
        }
        let mut seen: BTreeMap<(u32, &str), BTreeSet<bool>> = BTreeMap::new();
        for (message, marks) in &steps {
            for (mark, holds) in *marks {
                seen.entry((*message, conditions.condition_text(*mark)))
                    .or_default()
                    .insert(*holds);
            }
        }
        let reasons = |(message, marks): (u32, &Marks)| {
            let mut reasons: Vec<Reason> = Vec::new();
            for (mark, holds) in marks {
                let text = conditions.condition_text(*mark);
                let differs = seen.get(&(message, text)).is_some_and(|seen| seen.len() == 2);
                let reason = Reason { condition: text.to_owned(), holds: *holds };
                if differs && !reasons.contains(&reason) {
                    reasons.push(reason);
                }
            }
            reasons
        };
        steps.into_iter().map(reasons).collect()
    }
}
