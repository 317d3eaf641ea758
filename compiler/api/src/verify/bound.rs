//! The bound on states of a configuration: the check of its name, and its part of the last line.

use evc_base::{Diagnostic, codes, counted};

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
    let conditions = hir.properties.iter().filter(|it| !it.is_claim() && it.include.is_none());
    let known: Vec<String> = conditions.map(|condition| condition.name.to_string()).collect();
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
        let Some((bound, count)) = bound.zip(self.findings.cut_states) else {
            return String::new();
        };
        format!(", up to the bound `{}`, which cuts {}", bound.text, counted(count, "state"))
    }
}
