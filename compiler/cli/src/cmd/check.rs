//! `evc check`

use evc_api::Disk;
use evc_api::upgrade::{Comparison, OldVersion};
use evc_base::Diagnostic;
use evc_driver::Analysis;
pub use evc_options::check::Arguments;
use evc_options::check::summary;

use crate::deployment;
use crate::failure::{Failure, Outcome, environment};
use crate::output::{Output, print};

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
            print(&summary(path, &analysis))?;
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
