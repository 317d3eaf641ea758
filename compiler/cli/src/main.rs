//! The `evc` command.

use std::process::ExitCode;

/// The commit of the sources in parentheses, if git knows it.
#[cfg(in_clone)]
const COMMIT: &str = git_version::git_version!(
    args = ["--always", "--abbrev=12", "--exclude=*"],
    prefix = " (",
    suffix = ")",
    fallback = ""
);
#[cfg(not(in_clone))]
const COMMIT: &str = "";

fn main() -> ExitCode {
    // The commit is kept out of the library, so that a new commit does not recompile it.
    evc::main(format!("{}{COMMIT}", env!("CARGO_PKG_VERSION")).leak())
}
