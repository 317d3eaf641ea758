//! The machine of one location, and the Rust module with those of several.

use evc_chart::machine::{Options, Refusal, StateMachine};
use evc_ir::TypeKind;

use crate::deployment::Session;
use crate::failure::{Outcome, input};
use crate::generated;

/// The machine of the chosen location.
pub fn machine(deployment: &Session, options: &Options) -> Outcome<StateMachine> {
    StateMachine::of(deployment, &deployment.system, options).map_err(|refusal| match refusal {
        Refusal::DeploymentError(error) => error.into(),
        Refusal::Other { message, help } => input(message).help(help),
    })
}

/// The module with the machines of the chosen location, or of all.
pub fn module(deployment: &Session, options: Options) -> Outcome<String> {
    let program = deployment.program()?;
    let mut names = Vec::new();
    for (loc, process) in evc_deployment::machines(&program, deployment.config.internal())? {
        names.extend(process.map(|_| loc.name().to_owned()));
    }
    let names = options.at.clone().map_or(names, |name| vec![name]);
    let named = |name: String| {
        let options = Options { at: Some(name), ..options.clone() };
        machine(deployment, &options)
    };
    let machines = names.into_iter().map(named).collect::<Outcome<Vec<_>>>()?;
    let depends =
        deployment.system.messages.iter().any(|message| message.header.literal().is_none());
    let is_open = deployment.system.types.iter().any(|ty| ty.kind == TypeKind::Parameter);
    if depends || is_open {
        let what = if depends { "headers" } else { "types" };
        let message = format!("`--format rust` needs messages whose {what} are not parameters");
        return Err(
            input(message).help("compute the machine at run time, with `evc_runtime::machine`")
        );
    }
    let rust = generated::rust(&deployment.system, &deployment.analysis)?;
    evc_chart::machine::rust(&machines, &rust.module(), &program.schema()).map_err(|value| {
        input(format!("a message contains `{value}`, which cannot be written as Rust"))
    })
}
