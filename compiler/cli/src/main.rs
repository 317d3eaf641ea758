//! The `evc` command.

use std::process::ExitCode;

/// The commit of the sources in brackets, if git knows it.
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
    // The library does not have the commit, so that a new one does not compile it again.
    evc::main(format!("{}{COMMIT}", env!("CARGO_PKG_VERSION")).leak())
}
