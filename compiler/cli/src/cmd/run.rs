//! `evc run`

mod arguments;
mod interpreted;
mod native;

use evc_api::Disk;
use evc_api::upgrade::OldVersion;
use evc_net::Gateways;

use crate::deployment::Session;
use crate::failure::{Outcome, environment_error};
use crate::output::Output;
pub use arguments::Arguments;
use arguments::Engine;

/// Runs the nodes until they are stopped.
pub fn run(arguments: &Arguments, output: &Output) -> Outcome {
    let deployment =
        Session::open(&arguments.file, &arguments.config, &arguments.overrides, output)?;
    let until = match &arguments.until {
        None => None,
        Some(text) => Some(deployment.parse_output_header(text)?),
    };
    for name in &arguments.node {
        deployment.named(name)?;
    }
    deployment.check_constraints()?;
    let gateways = parse_gateways(arguments, &deployment)?;
    let old = arguments.from.as_ref().map(|old| OldVersion::load(&Disk, old)).transpose()?;
    match arguments.engine {
        Engine::Interp => interpreted::run(arguments, &deployment, old, until, gateways),
        Engine::Native if arguments.byzantine.is_some() => Err(environment_error(
            "only the interpreter runs Byzantine nodes: leave out `--engine`",
        )),
        Engine::Native => native::run(arguments, &deployment, old.as_ref()),
    }
}

/// Parses the options `--gateway` and `--inspect`.
fn parse_gateways(arguments: &Arguments, deployment: &Session) -> Outcome<Gateways> {
    let types = deployment.config.type_parameters.iter().cloned().collect();
    let gateways = Gateways::parse(&arguments.gateway, &deployment.config, types);
    let gateways = gateways.and_then(|it| it.inspecting(arguments.inspect.as_deref()));
    let secret_file = arguments.secret_file.as_deref();
    gateways.and_then(|it| it.with_access(secret_file, arguments.open)).map_err(environment_error)
}
