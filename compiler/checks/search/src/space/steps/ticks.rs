//! Interns timings and ticks.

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
    pub(crate) fn timed_offers(&self, process: ProcessId) -> Option<Paced<P::Msg>> {
        Some(self.system.deadlines.as_ref()?.timed_offers(self.known_process(process)?))
    }

    /// Returns the urgency of each of the `actions` that `process` offers, or an empty list if the
    /// system has no deadlines.
    pub(super) fn urgencies(&self, process: ProcessId, actions: &[P::Msg]) -> Vec<Urgency> {
        let Some((deadlines, offers)) =
            self.system.deadlines.as_ref().zip(self.timed_offers(process))
        else {
            return Vec::new();
        };
        actions.iter().map(|action| deadlines.urgency(action, &offers)).collect()
    }

    /// Maps each action in `timing` with `image`, and interns the result. Returns `None` if some
    /// action has no image.
    pub(crate) fn timing_image(
        &mut self,
        timing: TimingId,
        image: impl Fn(MessageId) -> Option<MessageId>,
    ) -> Option<TimingId> {
        let mapped = self.timings.get(timing).map_actions(|(loc, action)| {
            let image =
                image(self.pending.find(&Pending::Act(self.node_at(*loc)?, action.clone()))?)?;
            Some((self.loc(self.destination(image)), self.message(image)))
        })?;
        Some(self.timings.intern(mapped).0)
    }

    /// Interns the tick of a choice, which describes its effect on deadlines and timers. Returns
    /// `None` if the choice does not concern them. `before` and `after` are the node's process
    /// before and after the step, and `after` is `None` if the step failed.
    pub(crate) fn intern_tick(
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
        let choice = self.choice_for(kind, pending);
        let tick = self.system.tick_of_choice(&choice, self.known_process(before)?, after)?;
        Some(self.ticks.intern(tick).0)
    }

    /// Returns the timing with the ID `number`, or the initial timing for `None`.
    pub(super) fn timing(&self, number: Option<TimingId>) -> &Arc<Timing<P::Msg>> {
        number.map_or(&self.system.initial().timing, |number| self.timings.get(number))
    }

    /// Returns the environment's `component` after `tick`, or `REFUSED` if the deadlines forbid the
    /// tick.
    pub(crate) fn environment_after_tick(&mut self, component: &[u32], tick: TickId) -> Vec<u32> {
        let mut state = PackedState::default();
        environment::decode_environment(component, &mut state);
        let after = self.system.timing_after(self.timing(state.timing), self.ticks.get(tick));
        let Some(after) = after else { return environment::REFUSED.into() };
        state.timing = (after != **self.timing(None)).then(|| self.timings.intern(after).0);
        environment::encode_environment(&state)
    }
}
