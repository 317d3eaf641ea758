//! New labels for the cached steps, without stepping a process again.

use std::collections::BTreeMap;
use std::ops::ControlFlow;
use std::sync::Arc;

use evc_runtime::Process;

use super::{Effect, TransitionCache};
use crate::observer::Observer;

impl<P: Process> TransitionCache<'_, P> {
    /// Shows all cached effects to `observer` in order, and replaces their labels by the labels
    /// that it returns. If `goes_on` asks to stop, the cache is left with labels of both observers.
    pub(crate) fn relabel(
        &mut self,
        observer: &mut dyn Observer<P>,
        goes_on: &mut dyn FnMut(u64) -> ControlFlow<()>,
    ) -> ControlFlow<()> {
        let mut relabelled = BTreeMap::new();
        for number in self.effects.ids() {
            goes_on(self.bytes())?;
            let (pending, sends) = &**self.effects.get(number);
            let loc = self.loc(self.destination(*pending));
            let labels = observer.label_step(loc, &self.message(*pending), &mut sends.clone());
            let effect = &mut self.done[number];
            relabelled.insert(Arc::as_ptr(effect), number);
            *effect = Effect { labels, ..Effect::clone(effect) }.into();
        }
        // Steps that fail at run time are never shown to an observer, so they have no labels to
        // replace.
        for outcome in self.outcomes.iter_mut().filter(|it| it.effect.fault.is_none()) {
            outcome.effect = Arc::clone(&self.done[relabelled[&Arc::as_ptr(&outcome.effect)]]);
        }
        ControlFlow::Continue(())
    }
}
