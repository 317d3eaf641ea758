//! Defines when a class has halted: when it will not produce at any later event.
//!
//! The language defines halting for each form of class. Engines must agree on it, because the
//! expressions of a halted class are no longer evaluated and so cannot fail. The definition is
//! conservative: a class may never produce again without having halted.

use std::sync::Arc;

use evc_runtime::{Fault, Loc};

use crate::Reference;
use crate::class::memo_key;
use crate::meaning::{Class, Form, Part};
use crate::past::{Copy, Here, Known, Order, What};

impl Here<'_> {
    /// Returns whether the main class has halted before event `e`, which need not exist yet.
    pub fn has_main_halted(&mut self, e: usize) -> Result<bool, Fault> {
        let main = self.reference.main()?;
        self.has_halted(&main, &self.past.full_order(), e)
    }

    /// Returns whether `class` has halted before event `e`. A halted class stays halted.
    pub fn has_halted(&mut self, class: &Class, o: &Arc<Order>, e: usize) -> Result<bool, Fault> {
        let key = memo_key(class, o, What::Halted);
        if let Some(Known::Truth(halted)) = self.past.memoized(e, &key) {
            return Ok(halted);
        }
        let pred = self.past.preceding_event(o, e);
        let halted = match pred {
            Some(pred) if self.has_halted(class, o, pred)? => true,
            _ => self.apply_halting_rule(class, o, e, pred)?,
        };
        self.past.memoize(e, key, Known::Truth(halted));
        Ok(halted)
    }

    /// Returns whether `class` has halted before event `e`, by the rule for its form. `pred` is the
    /// event before `e`.
    fn apply_halting_rule(
        &mut self,
        class: &Class,
        o: &Arc<Order>,
        e: usize,
        pred: Option<usize>,
    ) -> Result<bool, Fault> {
        match &class.form {
            Form::Null => Ok(true),
            // These forms may produce values at any event.
            Form::Base(_)
            | Form::Verify(_)
            | Form::ComposeBags(..)
            | Form::State(..)
            | Form::Prior(_)
            | Form::Default(..) => Ok(false),
            // A composition halts as soon as one of its inputs has halted.
            Form::Compose(_, inputs) | Form::Feedback(_, inputs, _) => {
                self.has_any_halted(inputs, o, e)
            }
            Form::Parallel(x, y) | Form::Otherwise(x, y) => {
                Ok(self.has_halted(x, o, e)? & self.has_halted(y, o, e)?)
            }
            Form::At(x, ls) => {
                let is_there = self.reference.is_among(o.loc, ls, class)?;
                Ok(!is_there || self.has_halted(&*self.reference.inner_class(x, class)?, o, e)?)
            }
            Form::Delegate(x, _) => {
                Ok(self.has_halted(x, o, e)? && self.subprocesses_before(class, o, e)?.is_empty())
            }
            Form::Recursive(..) => Ok(self.subprocesses_before(class, o, e)?.is_empty()),
            Form::Until(x, y) => Ok(self.has_halted(x, o, e)? || self.has_produced_at(y, o, pred)?),
            Form::Once(x) => Ok(self.has_halted(x, o, e)? || self.has_produced_at(x, o, pred)?),
            Form::Skip(x) => self.has_halted(x, o, e),
            Form::Output(_) => Ok(pred.is_some()),
            Form::OnLoc(inner) => {
                let x = self.reference.class_for_location(inner, class, o.loc)?;
                self.has_halted(&x, o, e)
            }
            Form::Simulated(x, loc, header) => {
                let inside = self.reference.simulated_ordering(loc, header, class, o)?;
                // The simulated process begins with its first message.
                Ok(self.past.preceding_event(&inside, e).is_some()
                    && self.has_halted(&*self.reference.inner_class(x, class)?, &inside, e)?)
            }
        }
    }

    fn has_any_halted(&mut self, parts: &[Part], o: &Arc<Order>, e: usize) -> Result<bool, Fault> {
        let halted: Result<Vec<_>, _> =
            parts.iter().map(|part| self.has_halted(part, o, e)).collect();
        Ok(halted?.contains(&true))
    }

    /// Returns whether `class` produced a value at the preceding event `pred`, if there is such an
    /// event.
    fn has_produced_at(
        &mut self,
        class: &Class,
        o: &Arc<Order>,
        pred: Option<usize>,
    ) -> Result<bool, Fault> {
        pred.map_or(Ok(false), |pred| Ok(!self.class_values(class, o, pred)?.is_empty()))
    }

    /// Returns whether the sub-process `copy` has halted before event `e`: it can neither produce
    /// values nor start other sub-processes.
    pub fn has_subprocess_halted(&mut self, copy: &Copy, e: usize) -> Result<bool, Fault> {
        let starter = match &copy.starter {
            Some(starter) => self.has_halted(starter, &copy.order, e)?,
            None => true,
        };
        Ok(self.has_halted(&copy.class, &copy.order, e)? && starter)
    }
}

impl Reference {
    /// Evaluates the initial states of `class` at `loc`, so that a process that cannot start is
    /// never installed. The initial states of sub-processes are evaluated only at their first
    /// event.
    pub(crate) fn check_initial_states(&self, class: &Class, loc: Loc) -> Result<(), Fault> {
        let all =
            |parts: &[Part]| parts.iter().try_for_each(|part| self.check_initial_states(part, loc));
        match &class.form {
            Form::Null
            | Form::Base(_)
            | Form::Verify(_)
            | Form::Output(_)
            | Form::Recursive(..)
            | Form::Simulated(..) => Ok(()),
            Form::Compose(_, inputs)
            | Form::Feedback(_, inputs, _)
            | Form::ComposeBags(_, inputs) => all(inputs),
            Form::State(_, state) => {
                state
                    .pairs
                    .iter()
                    .try_for_each(|(_, input)| self.check_initial_states(input, loc))?;
                self.initial_state(state, class, loc).map(drop)
            }
            Form::Parallel(x, y) | Form::Until(x, y) | Form::Otherwise(x, y) => {
                self.check_initial_states(x, loc)?;
                self.check_initial_states(y, loc)
            }
            Form::Delegate(x, _)
            | Form::Once(x)
            | Form::Prior(x)
            | Form::Skip(x)
            | Form::Default(x, _) => self.check_initial_states(x, loc),
            Form::At(x, ls) => {
                if self.is_among(loc, ls, class)? {
                    self.check_initial_states(&*self.inner_class(x, class)?, loc)
                } else {
                    Ok(())
                }
            }
            Form::OnLoc(inner) => {
                self.check_initial_states(&*self.class_for_location(inner, class, loc)?, loc)
            }
        }
    }
}
