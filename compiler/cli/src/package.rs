//! The contents of the cargo packages that `evc build` and `evc new` write.

pub mod cache;
mod compile;
mod files;
mod lock;
mod origin;
mod project;
mod runtime;
mod watch;

use std::path::Path;

use evc_driver::rust::Address;

pub use compile::{compile, has_cargo};
pub use files::Files;
pub use lock::lock;
pub use origin::with_origin;
pub use project::{check_project_runtime, renew_project_runtime};
pub use runtime::runtime_files;
pub use watch::cargo_instructions;

/// Names that cargo reserves for folders beside its programs.
const KEPT_NAMES: &[&str] = &["build", "deps", "examples", "incremental"];

/// The packages of the runtime, which every generated package contains.
const RUNTIME: &[&str] = &["evc-base", "evc-config", "evc-net", "evc-runtime", "evc-store"];

/// Derives a valid package name from the specification's `file` name. A specification inside a Rust
/// file uses its own name, `specification`, because most such files are called `main.rs`.
pub fn name(file: &str, specification: &str) -> String {
    let stem = Path::new(file).file_stem().map(|stem| stem.to_string_lossy().into_owned());
    let stem = stem.filter(|stem| stem != "-" && Address::parse(file).is_none());
    let stem = stem.unwrap_or_else(|| specification.to_owned());
    let legal = |c: char| if c.is_ascii_alphanumeric() || c == '-' || c == '_' { c } else { '-' };
    let name: String = stem.chars().map(legal).collect();
    if is_valid_name(&name) { name } else { format!("spec-{name}") }
}

/// Whether a package with this name can be built and can depend on the runtime.
pub fn is_valid_name(name: &str) -> bool {
    let small = name.to_ascii_lowercase();
    name.starts_with(|c: char| c.is_ascii_alphabetic())
        && name.chars().all(|c| c.is_ascii_alphanumeric() || "-_".contains(c))
        && !KEPT_NAMES.contains(&small.as_str())
        && !RUNTIME.contains(&small.replace('_', "-").as_str())
}

/// Generates the `Cargo.toml` of the package `name`, with `features` enabled by default. All
/// packages declare the same features, so that one lock file fits all.
pub fn manifest(name: &str, features: &[&str]) -> String {
    let features: Vec<_> = features.iter().map(|feature| format!("{feature:?}")).collect();
    format!(
        "[package]\nname = \"{name}\"\nversion = \"0.1.0\"\nedition = \"2024\"\npublish = false\n\n\
         # Keeps cargo from looking for a workspace in the folders above.\n\
         [workspace]\nexclude = [\"runtime\"]\n\n\
         [features]\ndefault = [{}]\n\
         # Quick builds of a slightly slower program, also with `--release`.\n\
         precompiled = [\"evc-net/precompiled\"]\n\
         # Signed messages.\nsigning = [\"evc-net/signing\"]\n\
         # Connections over mutual TLS; needs a C compiler.\ntls = [\"evc-net/tls\"]\n\n\
         [dependencies]\nevc-net = {{ path = \"runtime/net\" }}\n\
         evc-runtime = {{ path = \"runtime/core\" }}\n",
        features.join(", ")
    )
}

/// The dependencies that are not on the path of messages: they only read the configuration, log, or
/// serve HTTP.
const COLD: [&str; 17] = [
    "encoding_rs",
    "evc-base",
    "evc-config",
    "http",
    "httparse",
    "httpdate",
    "hyper",
    "lexopt",
    "nu-ansi-term",
    "sharded-slab",
    "signal-hook-registry",
    "strsim",
    "toml",
    "toml_datetime",
    "toml_parser",
    "tracing-subscriber",
    "winnow",
];

/// Returns the profile section at the end of the manifest of an optimised package. It turns
/// optimisation off for the `COLD` dependencies.
pub fn optimised_profile(name: &str) -> String {
    let levels =
        COLD.iter().filter(|cold| **cold != name).map(|it| format!("{it}.opt-level = 0\n"));
    format!(
        "\n# No message passes these crates, and the first build is shorter this way.\n\
         [profile.release.package]\n{}",
        levels.collect::<String>()
    )
}

/// Returns the lines to append to [`optimised_profile`] for faster rebuilds of a package that is
/// not for deployment. The key has no version, because cargo would reject that alongside the same
/// name in the user's settings. So a package with the name of a dependency gets no lines, because
/// cargo would recompile that dependency.
pub fn quick_build_profile(name: &str) -> String {
    if lock::has_dependency(name) {
        return String::new();
    }
    format!("# A build after an edit is shorter this way.\n{name}.opt-level = \"s\"\n")
}

/// Returns the profile sections at the end of the manifest of an unoptimised package. The profile's
/// level is set because cargo reports it. The packages' levels are set because they apply even if
/// the user's environment overrides the profile.
pub fn unoptimised_profile(name: &str) -> String {
    format!(
        "\n[profile.release]\nopt-level = 0\n\n\
         [profile.release.package.{name}]\nopt-level = 0\n\n\
         [profile.release.package.\"*\"]\nopt-level = 0\n\n\
         # Without this, a node would mostly check signatures.\n\
         [profile.release.package.curve25519-dalek]\nopt-level = 3\n"
    )
}

/// Generates the `main.rs` of a package whose module `spec` contains the specification. `head` is
/// its doc comment. `configuration` is the default if the command line names none.
pub fn main_source(specification: &str, head: &str, configuration: Option<&str>) -> String {
    let (known, main) = match configuration {
        None => (String::new(), "node_main::<Specification>()"),
        Some(path) => (
            format!(
                "/// What is read if the command line names no configuration.\n\
                 const CONFIGURATION: &str = {path:?};\n\n"
            ),
            "node_main_with::<Specification>(CONFIGURATION)",
        ),
    };
    let parts = ["Specification", &format!("{specification:?}"), "spec"];
    // Formatted like rustfmt does: on one line if it is short.
    let parts = match parts.join(", ") {
        line if line.len() <= 60 => line,
        _ => format!("\n    {},\n", parts.join(",\n    ")),
    };
    format!(
        "{head}\n#[rustfmt::skip]\nmod spec;\n\nuse std::process::ExitCode;\n\n{known}\
         evc_net::program!({parts});\n\nfn main() -> ExitCode {{\n    evc_net::{main}\n}}\n"
    )
}

/// Generates the `main.rs` of a package that takes over from the version in its module `old`, which
/// is generated from the file `origin`.
pub fn takeover_main_source(specification: &str, head: &str, origin: &str) -> String {
    format!(
        "{head}\n#[rustfmt::skip]\nmod old;\n#[rustfmt::skip]\nmod spec;\n\n\
         use std::process::ExitCode;\n\n\
         evc_net::program!(Specification, {specification:?}, spec);\n\
         evc_net::program!(Old, {origin:?}, old);\n\n\
         fn main() -> ExitCode {{\n    \
         evc_net::NodeMain::of::<Specification>().predecessor::<Old>().run()\n}}\n"
    )
}

#[cfg(test)]
mod tests;
