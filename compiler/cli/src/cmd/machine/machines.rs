//! Computes the finite-state machine of one location, or a Rust module with the machines of several
//! locations.

use evc_chart::machine::{Options, Refusal, StateMachine};
use evc_ir::TypeKind;

use crate::deployment::Session;
use crate::failure::{Outcome, input_error};
use crate::generated;

/// Computes the finite-state machine of the location that `options` selects.
pub fn machine(deployment: &Session, options: &Options) -> Outcome<StateMachine> {
    StateMachine::compute(deployment, &deployment.system, options).map_err(
        |refusal| match refusal {
            Refusal::DeploymentError(error) => error.into(),
            Refusal::Other { message, help } => input_error(message).help(help),
        },
    )
}

/// Generates a Rust module with the finite-state machine of the selected location, or of all
/// locations.
pub fn generate_rust_module(deployment: &Session, options: Options) -> Outcome<String> {
    let program = deployment.program()?;
    let mut names = Vec::new();
    for (loc, process) in
        evc_deployment::install_interpreted(&program, deployment.config.internal())?
    {
        names.extend(process.map(|_| loc.name().to_owned()));
    }
    let names = options.at.clone().map_or(names, |name| vec![name]);
    let named = |name: String| {
        let options = Options { at: Some(name), ..options.clone() };
        machine(deployment, &options)
    };
    let machines = names.into_iter().map(named).collect::<Outcome<Vec<_>>>()?;
    let depends =
        deployment.system.messages.iter().any(|message| message.header.literal_tokens().is_none());
    let is_open = deployment.system.types.iter().any(|ty| ty.kind == TypeKind::Parameter);
    if depends || is_open {
        let what = if depends { "headers" } else { "types" };
        let message = format!("`--format rust` needs messages whose {what} are not parameters");
        return Err(input_error(message)
            .help("compute the machine at run time, with `evc_runtime::machine`"));
    }
    let rust = generated::generate_rust(&deployment.system, &deployment.analysis)?;
    evc_chart::machine::render_rust(&machines, &rust.module(), &program.schema()).map_err(|value| {
        input_error(format!("a message contains `{value}`, which cannot be written as Rust"))
    })
}
