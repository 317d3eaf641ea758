//! Runs nodes in a generated program.

use evc_api::upgrade::OldVersion;

use super::arguments::Arguments;
use crate::deployment::Session;
use crate::failure::{Outcome, environment_error};
use crate::generated::{self, Modules};
use crate::terminal;
use crate::variant::Variant;

/// Builds the node program, and replaces this process by it.
pub fn run(arguments: &Arguments, deployment: &Session, old: Option<&OldVersion>) -> Outcome {
    let module = generated::generate_rust(&deployment.system, &deployment.analysis)?.module();
    let before = old.map(|old| generated::generate_rust(&old.system, &old.analysis)).transpose()?;
    let modules = Modules {
        system: &deployment.system,
        module: &module,
        old: old.map(|old| &old.system).zip(before.as_ref()),
        variant: Variant::Default,
        is_release: false,
    };
    let package =
        generated::write_package(&modules, &arguments.file, None, deployment.config.tls.is_some())?;
    let binary = package.compile()?.program;
    let mut command = std::process::Command::new(&binary);
    command.arg("--config").arg(package.config_for_program(deployment, &arguments.config)?);
    for name in &arguments.node {
        command.arg(format!("--node={name}"));
    }
    if let Some(number) = arguments.node_number {
        command.args(["--node-number", &number.to_string()]);
    }
    if let Some(listen) = &arguments.listen {
        command.args(["--listen", listen]);
    }
    if let Some(until) = &arguments.until {
        command.args(["--until", until]);
    }
    for gateway in &arguments.gateway {
        command.arg(format!("--gateway={gateway}"));
    }
    for name in &arguments.change {
        command.args(["--change", name]);
    }
    if let Some(secret_file) = &arguments.secret_file {
        command.arg("--secret-file").arg(secret_file);
    }
    for (is_given, flag) in [
        (arguments.history, "--history"),
        (arguments.without_peers, "--without-peers"),
        (arguments.open, "--open"),
        (arguments.only_inputs, "--only-inputs"),
        (arguments.no_outputs, "--no-outputs"),
        (arguments.log_time, "--log-time"),
    ] {
        command.args(is_given.then_some(flag));
    }
    if let Some(metrics) = &arguments.metrics {
        command.args(["--metrics", metrics]);
    }
    if let Some(inspect) = &arguments.inspect {
        command.args(["--inspect", inspect]);
    }
    if let Some(data) = &arguments.data {
        command.arg("--data").arg(data);
    }
    if let Some(trace) = &arguments.trace {
        command.arg("--trace").arg(trace);
    }
    command.args(["--log", arguments.log_level()]);
    // The program has no option for colours, but it respects these variables.
    if terminal::is_stderr_coloured() {
        command.env_remove("NO_COLOR").env("CLICOLOR_FORCE", "1");
    } else {
        command.env("NO_COLOR", "1");
    }
    Err(become_program(command, &binary))
}

/// Replaces this process with `command`, so that the node receives signals itself and determines
/// the exit status. Returns only on failure.
#[cfg(unix)]
fn become_program(
    mut command: std::process::Command,
    binary: &std::path::Path,
) -> crate::failure::Failure {
    let error = std::os::unix::process::CommandExt::exec(&mut command);
    environment_error(format!("cannot run `{}`: {error}", binary.display()))
}

/// Runs the program, and exits with its status.
#[cfg(not(unix))]
fn become_program(
    mut command: std::process::Command,
    binary: &std::path::Path,
) -> crate::failure::Failure {
    match command.status() {
        Ok(status) => std::process::exit(status.code().unwrap_or(2)),
        Err(error) => environment_error(format!("cannot run `{}`: {error}", binary.display())),
    }
}
