//! The choice of the silent processes whose steps a search takes, to find their faults.

use evc_driver::Silent;
use evc_hir::Hir;

use super::Arguments;

/// Makes processes that send nothing compute their states, where that can reveal a fault.
pub fn keep(hir: &mut Hir, arguments: &Arguments) {
    // Nodes do not run these processes. So their faults must not undo the steps of others, and an
    // upgrade or a comparison of programs must not see their states.
    let is_deployed = arguments.from.is_some() || arguments.agree;
    if arguments.allow_faults || arguments.reach.is_some() || is_deployed {
        return;
    }
    let has_claims = !(hir.properties.is_empty()
        && hir.guarantees.is_empty()
        && hir.refinements.is_empty()
        && arguments.check.is_empty());
    // A state that only counts would make the search for the claims endless.
    let kept = if has_claims { Silent::Partial } else { Silent::All };
    kept.keep(hir);
}
