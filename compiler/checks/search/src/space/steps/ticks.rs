//! Timings and ticks as numbers.

use std::sync::Arc;

use evc_runtime::Process;

use super::TransitionCache;
use crate::ids::{MessageId, ProcessId, TickId, TimingId};
use crate::space::environment;
use crate::space::interned::Pending;
use crate::space::kind::Kind;
use crate::space::packed::PackedState;
use crate::timing::{Paced, Timing, Urgency};

impl<P: Process> TransitionCache<'_, P> {
    /// Whether the system has deadlines.
    pub(crate) fn has_deadlines(&self) -> bool {
        self.system.deadlines.is_some()
    }

    /// The deadlines and timers that a process offers, if the system has deadlines.
    pub(crate) fn paced(&self, process: ProcessId) -> Option<Paced<P::Msg>> {
        Some(self.system.deadlines.as_ref()?.paced(self.known_process(process)?))
    }

    /// The urgencies of the actions that a process offers; none if the system has no deadlines.
    pub(super) fn urgencies(&self, process: ProcessId, actions: &[P::Msg]) -> Vec<Urgency> {
        let Some((deadlines, offers)) = self.system.deadlines.as_ref().zip(self.paced(process))
        else {
            return Vec::new();
        };
        actions.iter().map(|action| deadlines.urgency(action, &offers)).collect()
    }

    /// The image of a timing, if each of its actions has one.
    pub(crate) fn timing_image(
        &mut self,
        timing: TimingId,
        image: impl Fn(MessageId) -> Option<MessageId>,
    ) -> Option<TimingId> {
        let mapped = self.timings.get(timing).mapped(|(loc, action)| {
            let image = image(self.pending.find(&Pending::Act(self.node(*loc)?, action.clone()))?)?;
            Some((self.loc(self.destination(image)), self.message(image)))
        })?;
        Some(self.timings.number(mapped).0)
    }

    /// The tick of a choice, if it concerns deadlines. The process of its node was `before`, and is
    /// `after` unless its step has faulted.
    pub(crate) fn tick(
        &mut self,
        kind: Kind,
        pending: MessageId,
        before: ProcessId,
        after: Option<ProcessId>,
    ) -> Option<TickId> {
        if !self.has_deadlines() {
            return None;
        }
        let after = after.and_then(|after| self.known_process(after));
        let choice = self.chosen(kind, pending);
        let tick = self.system.tick(&choice, self.known_process(before)?, after)?;
        Some(self.ticks.number(tick).0)
    }

    /// The timing with a number; `None` stands for the initial one.
    pub(super) fn timing(&self, number: Option<TimingId>) -> &Arc<Timing<P::Msg>> {
        number.map_or(&self.system.initial().timing, |number| self.timings.get(number))
    }

    /// The component of the environment after a tick.
    pub(crate) fn ticked(&mut self, component: &[u32], tick: TickId) -> Vec<u32> {
        let mut state = PackedState::default();
        environment::unfold(component, &mut state);
        let after = self.system.timing_after(self.timing(state.timing), self.ticks.get(tick));
        let Some(after) = after else { return environment::REFUSED.into() };
        state.timing = (after != **self.timing(None)).then(|| self.timings.number(after).0);
        environment::of(&state)
    }
}
