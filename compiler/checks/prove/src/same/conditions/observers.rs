//! Checks the halting flag: the variable in which a machine with observed classes records that its
//! main class has halted.
//!
//! Such a machine never stops, because the observed classes keep running. It needs the flag in
//! order to stop offering actions.

use evc_ir::{Ty, VarId};

use super::{Condition, Encoding, MachineState, Sides};
use crate::claim::Translated;
use crate::logic::term::Term;
use crate::same::equations::Status;
use crate::same::outcome::Aspect;

impl Sides<'_> {
    /// Returns the variable that records that the main class has halted, if there is one. It is
    /// guessed to be the only boolean that is assigned but belongs to no class's state; the solver
    /// checks this guess.
    pub(in crate::same) fn halting_flag(&self) -> Option<VarId> {
        if self.graph().observed.is_empty() {
            return None;
        }
        let machine = self.machine();
        self.updated_variables()
            .into_iter()
            .find(|id| machine[*id].ty == Ty::Bool && machine[*id].parts.is_empty())
    }
}

impl<'a> Encoding<'_, 'a> {
    /// Returns the formula that the halting flag in `state` agrees with `status`, or `None` if
    /// there is no flag. The flag may stay false at a location that has no process.
    pub(super) fn halting_flag_invariant(
        &mut self,
        state: &MachineState<'a>,
        status: &Status,
    ) -> Translated<Option<Term>> {
        let Some(variable) = self.sides.halting_flag() else { return Ok(None) };
        let main = self.sides.graph().main;
        let is_set = self.encoder.bool_term(&state.variables[variable.index()])?;
        let (_, at_start) = self.classes_at_start()?;
        Ok(Some(is_set.or(&at_start.halted[main]).equals(&status.halted[main])))
    }

    /// Adds the condition that the halting flag in `state`, if there is one, agrees with `status`.
    pub(super) fn require_halting_flag(
        &mut self,
        state: &MachineState<'a>,
        status: &Status,
    ) -> Translated<()> {
        if let Some(formula) = self.halting_flag_invariant(state, status)? {
            let span = self.main_span();
            self.conditions.all.push(Condition { aspect: Aspect::Halting, span, formula });
        }
        Ok(())
    }
}
