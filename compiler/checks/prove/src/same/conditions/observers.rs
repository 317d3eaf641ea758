//! The conditions on the variable in which a machine with observed classes records that its main
//! class has halted.
//!
//! Such a machine never stops, because the observed classes go on. It needs the variable to offer
//! no more actions.

use evc_ir::{Ty, VarId};

use super::{Condition, Encoding, MachineState, Sides};
use crate::claim::Translated;
use crate::same::equations::Status;
use crate::same::outcome::Aspect;
use crate::term::Term;

impl Sides<'_> {
    /// The variable that records the halting, if there is one. It is the only flag that is set but
    /// is no part of the state. The solver checks this guess.
    pub(in crate::same) fn record_of_halting(&self) -> Option<VarId> {
        if self.graph().observed.is_empty() {
            return None;
        }
        let machine = self.machine();
        self.updated()
            .into_iter()
            .find(|id| machine[*id].ty == Ty::Bool && machine[*id].parts.is_empty())
    }
}

impl<'a> Encoding<'_, 'a> {
    /// Whether the variable is right in a state. It may stay false where there is no process.
    pub(super) fn is_halting_recorded(
        &mut self,
        state: &MachineState<'a>,
        status: &Status,
    ) -> Translated<Option<Term>> {
        let Some(variable) = self.sides.record_of_halting() else { return Ok(None) };
        let main = self.sides.graph().main;
        let is_set = self.encoder.truth(&state.variables[variable.index()])?;
        let (_, at_start) = self.classes_at_start()?;
        Ok(Some(is_set.or(&at_start.halted[main]).equals(&status.halted[main])))
    }

    /// Adds the condition that the variable is right in a state.
    pub(super) fn require_record_of_halting(
        &mut self,
        state: &MachineState<'a>,
        status: &Status,
    ) -> Translated<()> {
        if let Some(formula) = self.is_halting_recorded(state, status)? {
            let span = self.main_span();
            self.conditions.all.push(Condition { aspect: Aspect::Halting, span, formula });
        }
        Ok(())
    }
}
