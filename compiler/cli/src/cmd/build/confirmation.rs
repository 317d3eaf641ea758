//! Compares a program that was built with the definition of the language, in random runs.

use std::io::Write;
use std::path::{Path, PathBuf};

use evc_api::{Disk, discovery};
use evc_base::counted;
use evc_deployment::{Deployment, installed};
use evc_driver::Analysis;
use evc_interp::Message;
use evc_ir::System;
use evc_options::Overrides;
use evc_reference::ReferenceProcess;
use evc_verify::{Exercised, confirm_remote};

use crate::deployment::{deploy, for_program, read};
use crate::failure::{Failure, Outcome, environment, input};
use crate::output::Output;
use crate::stepped::{Stepped, cannot_run};

/// The greatest number of configurations that are used if the user names none.
const CONFIGURATIONS_MAX: usize = 4;

/// The configurations with which a program is compared.
pub struct Confirmation<'a> {
    system: &'a System,
    deployments: Vec<Deployment>,
    /// Whether the user has asked for the comparison. Otherwise a build succeeds without it.
    is_required: bool,
}

impl<'a> Confirmation<'a> {
    /// Reads the configuration that is named, with its overrides. If there is none, reads those
    /// beside the specification with which it can run.
    pub fn prepare(
        analysis: &Analysis,
        system: &'a System,
        named: Option<&Path>,
        overrides: &Overrides,
        output: &Output,
    ) -> Outcome<Self> {
        let deployments = match named {
            Some(config) => {
                vec![runnable(deploy(analysis.clone(), config, overrides, output)?, system)?]
            }
            None => {
                let file = Path::new(analysis.sources.source(analysis.file).path());
                // A file that does not fit may be for another specification, or for another
                // version.
                let fitting = |config: PathBuf| {
                    runnable(read(analysis.clone(), &config).ok()?.deployment.ok()?, system).ok()
                };
                let beside = discovery::beside(&Disk, file).into_iter();
                beside.filter_map(fitting).take(CONFIGURATIONS_MAX).collect()
            }
        };
        Ok(Self { system, deployments, is_required: named.is_some() })
    }

    /// The same comparison, which fails if it is not possible.
    pub fn required(self) -> Self {
        Self { is_required: true, ..self }
    }

    /// Compares a program, and prints the result to standard error.
    pub fn confirm(&self, program: &Path) -> Outcome {
        if self.deployments.is_empty() {
            let why = format!("no configuration beside `{}` fits it", self.system.file);
            return match self.is_required {
                true => Err(environment(why).help("name one with `--config`")),
                false => unconfirmed(&format!("{why}; name one with `--config`")),
            };
        }
        // The name of a program without a folder would be looked up on the PATH.
        let path = std::path::absolute(program).map_err(environment)?;
        let translations = tempfile::tempdir().map_err(environment)?;
        let shares = self.deployments.len() as u64;
        let mut total = Exercised::default();
        for deployment in &self.deployments {
            let file = &deployment.config.file;
            let config = for_program(deployment, file.as_ref(), translations.path())?;
            let stepped = match Stepped::start(&path, &config) {
                Ok(stepped) => stepped,
                Err(error) if self.is_required => return Err(cannot_run(program, error)),
                // Cargo may have compiled it for another machine.
                Err(error) => {
                    return unconfirmed(&format!(
                        "the program does not start on this machine: {error}"
                    ));
                }
            };
            let compared = stepped
                .with(|remote| Ok(confirm_remote(deployment, self.system, remote, shares)?))?;
            let Exercised { runs, steps } = compared.or_else(|miscompilation| {
                let program = program.display();
                tell(&format!("error: `{program}` is wrong with `{file}`\n{miscompilation}"))?;
                Err(Failure::Incomplete)
            })?;
            total = Exercised { runs: total.runs + runs, steps: total.steps + steps };
        }
        if total.steps == 0 {
            let why = "its nodes take no step that the definition can evaluate within its limits";
            return match self.is_required {
                true => Err(environment(format!("cannot confirm `{}`: {why}", program.display()))
                    .help("name a configuration with smaller values with `--config`")),
                false => unconfirmed(why),
            };
        }
        let files: Vec<_> = self.deployments.iter().map(|it| it.config.file.as_str()).collect();
        tell(&format!(
            "compiled as defined: {} in {} with {}\n",
            counted(total.steps, "step"),
            counted(total.runs, "random run"),
            evc_base::listed(&files)
        ))
    }
}

/// A deployment, if the definition has a process or none at each of its nodes.
fn runnable(deployment: Deployment, system: &System) -> Outcome<Deployment> {
    let schema = deployment.program(system)?.schema();
    deployment.inputs(&schema)?;
    let reference = deployment.reference().map_err(input)?;
    let install = |loc| ReferenceProcess::<Message>::at(&reference, loc);
    installed(deployment.config.internal(), install)?;
    Ok(deployment)
}

fn unconfirmed(why: &str) -> Outcome {
    tell(&format!(
        "note: the program was not compared with the definition of the language: {why}\n"
    ))
}

/// Prints to standard error, because standard output has only the path of the program.
fn tell(text: &str) -> Outcome {
    std::io::stderr().write_all(text.as_bytes()).map_err(environment)
}
