//! The shadow of a node in an upgrade: a machine with only the classes that claims observe.
//!
//! It handles the events of both versions, and at the takeover gets the values of the new process.

use evc_claims::Observed;
use evc_hir::{Expr, ExprKind};
use evc_interp::{Machine, Message, Program};
use evc_ir::{System, VarId};
use evc_runtime::Value;
use evc_spec::{Analysis, Novelty};

use super::versions::{Upgrade, Variable};

/// The program of the shadows, and how it relates to the new version.
pub(crate) struct Shadow {
    pub(super) program: Program,
    /// The number of the first observation among the messages.
    first: u32,
    /// For each observed class, how it differs from the old version.
    novelties: Vec<Option<Novelty>>,
    /// The variables that the shadow shares with the new process: the ID in the shadow, the ID in
    /// the process, and whether the reference interpreter can give the variable another value.
    shared: Vec<(VarId, VarId, bool)>,
}

impl Shadow {
    /// Returns a copy of `analysis` whose main class does nothing, so that only observed classes
    /// remain.
    pub(crate) fn specification(analysis: &Analysis) -> Analysis {
        let mut analysis = analysis.clone();
        let hir = &mut analysis.hir;
        hir.main = hir.main.take().map(|main| Expr { kind: ExprKind::Null, ..main });
        hir.enables.clear();
        hir.carries.clear();
        analysis
    }

    /// Creates the shadow from `system` and `program`, which are the shadow's specification lowered
    /// with the observations `observed`.
    pub(crate) fn new(
        upgrade: &Upgrade,
        analysis: &Analysis,
        observed: &[Observed],
        system: &System,
        program: Program,
    ) -> Self {
        let hir = &analysis.hir;
        let novelties = observed.iter().map(|observed| {
            let used = hir.definitions_used_by([&*observed.class]);
            used.iter().filter_map(|id| upgrade.novelties.get(id).copied()).max()
        });
        let vars = &system[system.root].vars;
        let shared = vars.iter().zip(0..).filter_map(|(var, id)| {
            let is_it = |variable: &&Variable| {
                var.parts.iter().any(|name| variable.names.contains(name))
                    || variable.span == var.span && variable.is_placed
            };
            // Several states of one definition can have the same name.
            let candidates = upgrade.variables.iter().filter(is_it);
            let variable = candidates.min_by_key(|variable| variable.span != var.span)?;
            let is_same = var.parts == variable.names && var.ty == variable.ty;
            Some((VarId(id), variable.id, variable.is_placed && is_same))
        });
        let first = hir.messages.len() as u32;
        Self { program, first, novelties: novelties.collect(), shared: shared.collect() }
    }

    /// Returns whether `observation` counts at a node that runs the old version. An unchanged class
    /// always counts, an altered class only at the boot, and an added class never.
    pub(super) fn counts_at_old_node(&self, observation: &Message, is_boot: bool) -> bool {
        let number = observation.index.and_then(|index| index.checked_sub(self.first));
        match self.novelties[number.expect("a shadow sends only observations") as usize] {
            None => true,
            Some(Novelty::Altered) => is_boot,
            Some(Novelty::Added) => false,
        }
    }

    /// Copies into the shadow `machine` the `values` that the new process has for some variables
    /// after its takeover.
    ///
    /// # Errors
    /// If the definition of the language could not do the same.
    pub(super) fn take_over(
        &self,
        machine: &mut Machine,
        values: &[(&Variable, &Value)],
    ) -> Result<(), String> {
        if machine.has_children() && self.novelties.iter().any(Option::is_some) {
            return Err(
                "the claims observe both sub-processes and a class that is new or changed in this \
                 version: use `--check` to check these two kinds of claim separately"
                    .to_owned(),
            );
        }
        for (id, theirs, is_placed) in &self.shared {
            let Some((variable, value)) =
                values.iter().find(|(variable, _)| variable.id == *theirs)
            else {
                continue;
            };
            if *is_placed {
                machine.assign(*id, (*value).clone());
            } else if machine.variables()[id.index()] != **value {
                let name = &variable.names[0].short;
                return Err(format!(
                    "the upgrade changes `{name}`, and claims can follow that only for a `State` \
                     or `Memory` that is used once: give `{name}` a class of its own"
                ));
            }
        }
        Ok(())
    }
}
