//! Whether the tests of proofs can run.

use std::process::Command;

/// Whether z3 is on the PATH. If not, it says so, or fails where `EVC_NEEDS_SOLVER` is set.
pub fn has_solver() -> bool {
    let has_solver = Command::new("z3").arg("--version").output().is_ok();
    if !has_solver {
        assert!(std::env::var_os("EVC_NEEDS_SOLVER").is_none(), "z3 is not on the PATH");
        println!("SKIPPED: z3 is not on the PATH");
    }
    has_solver
}
