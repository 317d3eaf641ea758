//! Lists the runs that a command skips because of settings that it inherits from `[verify]`.
//!
//! `evc verify` names its bounds in its last line. The user of another command may not even know
//! that it reads them.

use evc_base::count_with_noun;
use evc_search::{Delays, Network};
use evc_verify::Scope;

use crate::left_out::{LeftOut, Omission, OmissionKind};

/// Returns an omission for each setting of `[verify]` that is in force in `scope`, and excludes
/// runs. A search reports its bound and its limits itself, because it knows whether it has reached
/// them.
pub(crate) fn inherited_omissions(scope: &Scope) -> LeftOut {
    let configuration = &scope.deployment.configuration;
    let limits = configuration.verify.limits;
    let Network { copies, lies, delays, .. } = scope.bounds.given;
    let mut left_out = skipped_restarts(scope);
    let mut add = |runs: String, setting: &str| {
        let reason = format!("the configuration has {setting}");
        left_out.add(Omission::described(OmissionKind::Run, runs, reason).accepted());
    };
    if !configuration.only.is_empty() {
        add("the runs with other messages".to_owned(), "`[verify.only]`");
    }
    if limits.copies == Some(copies) {
        let messages = count_with_noun(copies, "equal message");
        add(format!("runs with more than {messages} in flight"), "`copies` in `[verify]`");
    }
    if limits.lies == Some(lies) && lies != Network::ANY && !scope.deployment.liars.is_empty() {
        let messages = count_with_noun(lies, "Byzantine message");
        add(format!("runs with more than {messages}"), "`lies` in `[verify]`");
    }
    if configuration.verify.is_timed && delays == Delays::Timed {
        add("runs in which a timer overtakes a message".to_owned(), "`delays` in `[verify]`");
    }
    left_out
}

/// Lists the default restart as left out, if timed delays exclude it.
pub(super) fn skipped_restarts(scope: &Scope) -> LeftOut {
    let mut left_out = LeftOut::default();
    if scope.notices_restarts() && scope.bounds.given.delays == Delays::Timed {
        let reason = "a timed search has no crashes";
        left_out
            .add(Omission::described(OmissionKind::Run, "runs with a restart", reason).accepted());
    }
    left_out
}
