//! Searches for a shortest run to a known violation.
//!
//! A search knows that some path to a state sets a mark, but not which path. So a second search
//! starts at the initial state, and follows the marks that lead to the bad transition, one at a
//! time. This mark is the *stage*, which is appended to each row.
//!
//! To check a refinement, the stage is the state of the refined specification.

use std::collections::BTreeSet;

use crate::ids::LabelId;
use crate::observer::{BadTransition, Monitor};
use crate::space::collapse::CollapsedStates;

/// The violation to be reached.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Goal {
    /// This bad transition.
    BadTransition(BadTransition),
    /// A step that fails at run time.
    Fault,
    /// An illegitimate state.
    Illegitimate,
    /// A step that the refined specification does not allow, or that fails at run time if such
    /// errors are violations.
    Refusal,
}

/// The target of a search for a counterexample: a known violation, and the marks that lead to it.
pub(crate) struct WitnessSearch {
    pub(crate) goal: Goal,
    marks: BTreeSet<usize>,
    /// The members of `marks` that are set initially.
    first: Vec<usize>,
}

impl WitnessSearch {
    /// The stage of a path that has changed no mark.
    pub(crate) const FIRST: u32 = 0;

    /// The stage of a path that follows no mark. Mark `m` has the stage `UNMARKED + 1 + m`.
    const UNMARKED: u32 = 1;

    /// Creates the search for a violation.
    pub(crate) fn new(goal: Goal, rules: &Monitor) -> Self {
        let marks = match goal {
            Goal::BadTransition(BadTransition { after: Some(mark), .. }) => {
                rules.marks_leading_to(mark)
            }
            Goal::BadTransition(_) | Goal::Fault | Goal::Illegitimate | Goal::Refusal => {
                BTreeSet::new()
            }
        };
        let first = marks.iter().copied().filter(|mark| rules.marks()[*mark].is_first).collect();
        Self { goal, marks, first }
    }

    /// Appends the first stage to the row of the initial state.
    pub(crate) fn add_first_stage(row: &mut Vec<u32>, collapsed: &CollapsedStates) {
        // If states have no component for the environment, its column is padded with 0.
        row.resize(collapsed.witness_width() - 1, 0);
        row.push(Self::FIRST);
    }

    /// Returns the marks that a path at `stage` is tracking. `None` stands for a mark that is
    /// always set.
    fn tracked_marks(&self, stage: u32) -> Vec<Option<usize>> {
        match stage {
            Self::FIRST => self.first.iter().copied().map(Some).chain([None]).collect(),
            Self::UNMARKED => vec![None],
            _ => vec![Some((stage - Self::UNMARKED - 1) as usize)],
        }
    }

    /// Returns whether a step with `labels` at `stage` is the violation that is sought. `faults`
    /// says whether the step fails at run time.
    pub(crate) fn is_goal_step(
        &self,
        stage: u32,
        labels: &[LabelId],
        faults: bool,
        rules: &Monitor,
    ) -> bool {
        match self.goal {
            Goal::BadTransition(bad_transition) => {
                labels.contains(&bad_transition.at)
                    && self.tracked_marks(stage).contains(&bad_transition.after)
            }
            Goal::Fault => faults,
            Goal::Illegitimate => false,
            Goal::Refusal => rules.stage_after(stage, labels).is_none(),
        }
    }

    /// Returns whether steps with `labels` have no effect on this search at `stage`, wherever in a
    /// run they happen.
    pub(crate) fn ignores_labels(&self, stage: u32, labels: &[LabelId], rules: &Monitor) -> bool {
        if let Goal::Refusal = self.goal {
            return labels.is_empty();
        }
        if rules.is_visible(labels) {
            return false;
        }
        let mut marks = self.marks.iter().map(|mark| &rules.marks()[*mark]);
        let ends = marks.any(|mark| labels.iter().any(|at| mark.until.contains(at)));
        let mut after = Vec::new();
        self.compute_next_stages(stage, labels, rules, &mut after);
        !ends && !self.is_goal_step(stage, labels, false, rules) && after == [stage]
    }

    /// Whether a step with these labels leaves a stage as it is, and is not the violation.
    pub(crate) fn keeps_stage(&self, stage: u32, labels: &[LabelId], rules: &Monitor) -> bool {
        match self.goal {
            Goal::Refusal => rules.stage_after(stage, labels) == Some(stage),
            _ => self.ignores_labels(stage, labels, rules),
        }
    }

    /// Replaces the contents of `after` by the stages that a step with `labels` can lead to from
    /// `stage`.
    pub(crate) fn compute_next_stages(
        &self,
        stage: u32,
        labels: &[LabelId],
        rules: &Monitor,
        after: &mut Vec<u32>,
    ) {
        after.clear();
        if let Goal::Refusal = self.goal {
            return after.extend(rules.stage_after(stage, labels));
        }
        if labels.is_empty() {
            return after.push(stage);
        }
        let followed = self.tracked_marks(stage);
        let next = followed.iter().flat_map(|mark| rules.successor_marks(*mark, labels));
        let next: BTreeSet<_> =
            next.filter(|mark| mark.is_none_or(|mark| self.marks.contains(&mark))).collect();
        let keeps_all = followed.iter().all(|mark| next.contains(mark));
        if keeps_all {
            after.push(stage);
        }
        let others = next.into_iter().filter(|mark| !keeps_all || !followed.contains(mark));
        after.extend(others.map(|mark| Self::UNMARKED + mark.map_or(0, |mark| mark as u32 + 1)));
    }
}
