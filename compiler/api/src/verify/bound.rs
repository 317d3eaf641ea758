//! The bound on states of a configuration: the check of its name, and its part of the last line.

use evc_base::{Diagnostic, codes, counted};
use evc_config::Word;

use super::case::Case;
use crate::deployment::Deployment;
use crate::error::{Diagnostics, Result, suggestion};

/// Checks that `bound` in `[verify]` names a condition.
pub(super) fn check_name(deployment: &Deployment) -> Result {
    let hir = &deployment.analysis.hir;
    let bound = deployment.configuration.suite.bound.as_ref();
    let Some(bound) = bound.filter(|bound| hir.condition(&bound.text).is_none()) else {
        return Ok(());
    };
    let name = &bound.text;
    let known: Vec<String> = hir.conditions().map(|(name, _)| name).collect();
    let declaration = "declare one, as in `condition small on all w in m'undelivered == \
                       bag-size w <= 3 ;;`, and write `bound = \"small\"`";
    let message = format!("the specification has no condition `{name}`");
    let found = Diagnostic::error(codes::CONFIG_SYNTAX, bound.span, message)
        .here("not a condition")
        .help(suggestion(name, &known, declaration));
    Err(Diagnostics::new(&deployment.warnings().sources, vec![found]).into())
}

impl Case {
    /// The clause that names the bound, and counts the cut states; empty without a bound.
    pub(super) fn clause_on_bound(&self) -> String {
        let bound = self.scope.deployment.configuration.suite.bound.as_ref();
        let Some(Word { text: name, .. }) = bound else { return String::new() };
        match self.cut_states() {
            Some(count) => {
                format!(", up to the bound `{name}`, which cuts {}", counted(count, "state"))
            }
            None => format!(", up to the bound `{name}`"),
        }
    }

    /// The number of cut states, if a search has counted them. Mixed runs remember no states.
    pub(super) fn cut_states(&self) -> Option<u64> {
        self.findings.cut_states.filter(|_| !self.scope.bounds.mixing.is_alone())
    }
}
