//! `evc check`

use std::path::PathBuf;

use evc_api::Disk;
use evc_api::upgrade::{Comparison, OldVersion};
use evc_base::{Diagnostic, counted};
use evc_driver::Analysis;
use evc_hir::DefKind;

use crate::deployment;
use crate::failure::{Failure, Outcome, environment};
use crate::output::{Output, print};

/// Parse and type-check specifications, and report all errors
#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// The specifications; `-` is standard input
    #[arg(required = true, value_name = "FILE")]
    files: Vec<String>,
    /// Print the type of every declaration
    #[arg(long)]
    types: bool,
    /// Also say how the specification takes over from this older version
    #[arg(long, value_name = "OLD")]
    from: Option<String>,
    /// With `--from`, the configuration that gives `drop` and the headers that are parameters
    #[arg(long, short, value_name = "CONFIG", requires = "from")]
    config: Option<PathBuf>,
}

/// Checks all files, even if some have errors.
pub fn run(arguments: &Arguments, output: &Output) -> Outcome {
    let mut failed = false;
    for path in &arguments.files {
        let analysis = evc_driver::analyse(&Disk, path).map_err(environment)?;
        let found = evc_driver::check(&analysis);
        failed |= output.report(&analysis.sources, &found).is_err();
        if arguments.types {
            print(&evc_driver::dump::types(&analysis))?;
        } else if arguments.from.is_none() && !found.iter().any(Diagnostic::is_error) {
            let hir = &analysis.hir;
            let messages = counted(hir.messages.len() as u64, "message");
            let defs = hir.defs.iter().skip(hir.library);
            let defs = defs.filter(|def| def.kind != DefKind::ProcessState).count();
            let defs = counted(defs as u64, "definition");
            print(&format!("{path}: ok, {messages}, {defs}\n"))?;
        }
        if let Some(old) = &arguments.from
            && !found.iter().any(Diagnostic::is_error)
        {
            match check_upgrade(
                arguments,
                &output.reported(OldVersion::load(&Disk, old))?,
                analysis,
                output,
            ) {
                Err(Failure::Reported) => failed = true,
                checked => checked?,
            }
        }
    }
    if failed { Err(Failure::Reported) } else { Ok(()) }
}

/// Prints how a specification takes over from an old version, and what is refused.
fn check_upgrade(
    arguments: &Arguments,
    old: &OldVersion,
    analysis: Analysis,
    output: &Output,
) -> Outcome {
    let comparison = match &arguments.config {
        None => output.reported(Comparison::of_texts(old, &analysis))?,
        Some(config) => {
            let new = deployment::deploy(analysis.clone(), config, output)?;
            let before = output.reported(old.configure(&Disk, config))?;
            output.reported(Comparison::of_deployments(old, &before, &new))?
        }
    };
    print(&comparison.text)?;
    output.report(&analysis.sources, &comparison.findings)
}
