//! Handles a configuration's `bound` on states: checks its name, and describes it in the report's
//! last line.

use evc_base::{Diagnostic, codes, count_with_noun};
use evc_config::Word;

use super::case::Case;
use crate::deployment::Deployment;
use crate::error::{Diagnostics, Result, unknown_name_help};

/// Checks that `bound` in `[verify]` names a condition.
pub(super) fn check_bound_name(deployment: &Deployment) -> Result {
    let hir = &deployment.analysis.hir;
    let bound = deployment.configuration.suite.bound.as_ref();
    let Some(bound) = bound.filter(|bound| hir.find_condition(&bound.text).is_none()) else {
        return Ok(());
    };
    let name = &bound.text;
    let known: Vec<String> = hir.conditions().map(|(name, _)| name).collect();
    let declaration = "declare one, as in `condition small on all w in m'undelivered == \
                       bag-size w <= 3 ;;`, and write `bound = \"small\"`";
    let message = format!("the specification has no condition `{name}`");
    let found = Diagnostic::error(codes::CONFIG_SYNTAX, bound.span, message)
        .here("not a condition")
        .help(unknown_name_help(name, &known, declaration));
    Err(Diagnostics::new(&deployment.warnings().sources, vec![found]).into())
}

/// Returns the clause that says how the bound `name` has limited a search. `cut_states` is the
/// number of states outside the bound, if the search has counted them.
pub(super) fn describe_bound(name: &str, cut_states: Option<u64>) -> String {
    match cut_states {
        Some(0) => format!("; the search met no state outside the bound `{name}`"),
        Some(count) => format!(
            "; evc follows a run only until it leaves the bound `{name}`, which happens in {}",
            count_with_noun(count, "state")
        ),
        None => format!("; only states within the bound `{name}` were checked"),
    }
}

impl Case {
    /// Returns the clause that says how the bound has limited the search. It is empty if there is
    /// no bound.
    pub(super) fn clause_on_bound(&self) -> String {
        let bound = self.scope.deployment.configuration.suite.bound.as_ref();
        let Some(Word { text: name, .. }) = bound else { return String::new() };
        describe_bound(name, self.cut_states())
    }

    /// Returns the number of states that the bound cut off, if a search counted them. Mixed runs
    /// store no states, so they have no count.
    pub(super) fn cut_states(&self) -> Option<u64> {
        if self.scope.bounds.mixing.is_alone() { None } else { self.findings.cut_states }
    }
}
