//! Compares a built program with the reference interpreter, in random runs.

use std::io::Write;
use std::path::{Path, PathBuf};

use evc_api::{Disk, discovery};
use evc_base::count_with_noun;
use evc_deployment::{Deployment, install_processes};
use evc_driver::Analysis;
use evc_interp::Message;
use evc_ir::System;
use evc_options::Overrides;
use evc_reference::ReferenceProcess;
use evc_verify::{Exercised, confirm_remote};

use crate::deployment::{config_for_program, configure_analysis, read};
use crate::failure::{Failure, Outcome, environment_error, input_error};
use crate::output::Output;
use crate::stepped::{Stepped, cannot_run_error};

/// The maximum number of configurations that are used if the user names none.
const CONFIGURATIONS_MAX: usize = 4;

/// The configurations under which a built program is compared with the reference interpreter.
pub struct Confirmation<'a> {
    system: &'a System,
    deployments: Vec<Deployment>,
    /// Whether the user has asked for the comparison. Otherwise a build succeeds without it.
    is_required: bool,
}

impl<'a> Confirmation<'a> {
    /// Reads the configuration `named`, with its `overrides`. If none is named, reads the
    /// configurations next to the specification with which it can run.
    pub fn prepare(
        analysis: &Analysis,
        system: &'a System,
        named: Option<&Path>,
        overrides: &Overrides,
        output: &Output,
    ) -> Outcome<Self> {
        let deployments = match named {
            Some(config) => {
                vec![check_runnable(
                    configure_analysis(analysis.clone(), config, overrides, output)?,
                    system,
                )?]
            }
            None => {
                let file = Path::new(analysis.sources.source(analysis.file).path());
                // Skip a file that does not fit, because it may be for another specification or
                // another version.
                let fitting = |config: PathBuf| {
                    check_runnable(read(analysis.clone(), &config).ok()?.deployment.ok()?, system)
                        .ok()
                };
                let beside = discovery::beside(&Disk, file).into_iter();
                beside.filter_map(fitting).take(CONFIGURATIONS_MAX).collect()
            }
        };
        Ok(Self { system, deployments, is_required: named.is_some() })
    }

    /// Makes the comparison mandatory, so that `confirm` fails if it cannot be carried out.
    pub fn required(self) -> Self {
        Self { is_required: true, ..self }
    }

    /// Compares `program` with the reference interpreter in random runs, and prints the result to
    /// standard error.
    pub fn confirm(&self, program: &Path) -> Outcome {
        if self.deployments.is_empty() {
            let why =
                format!("no configuration beside `{}` fits that specification", self.system.file);
            return if self.is_required {
                Err(environment_error(why).help("name one with `--config`"))
            } else {
                note_unconfirmed(&format!("{why}; name one with `--config`"))
            };
        }
        // A program name without a directory would be looked up on the PATH.
        let path = std::path::absolute(program).map_err(environment_error)?;
        let translations = tempfile::tempdir().map_err(environment_error)?;
        let shares = self.deployments.len() as u64;
        let mut total = Exercised::default();
        for deployment in &self.deployments {
            let file = &deployment.config.file;
            let config = config_for_program(deployment, file.as_ref(), translations.path())?;
            let stepped = match Stepped::start(&path, &config) {
                Ok(stepped) => stepped,
                Err(error) if self.is_required => return Err(cannot_run_error(program, error)),
                // Cargo may have compiled it for another machine.
                Err(error) => {
                    return note_unconfirmed(&format!(
                        "the program does not start on this machine: {error}"
                    ));
                }
            };
            let compared = stepped.with_remote(|remote| {
                Ok(confirm_remote(deployment, self.system, remote, shares)?)
            })?;
            let Exercised { runs, steps } = compared.or_else(|miscompilation| {
                let program = program.display();
                print_to_stderr(&format!(
                    "error: `{program}` behaves incorrectly with the configuration \
                     `{file}`\n{miscompilation}"
                ))?;
                Err(Failure::Incomplete)
            })?;
            total = Exercised { runs: total.runs + runs, steps: total.steps + steps };
        }
        if total.steps == 0 {
            let why = "its nodes take no step within the limits of the reference interpreter";
            return if self.is_required {
                Err(environment_error(format!("cannot confirm `{}`: {why}", program.display()))
                    .help("name a configuration with smaller values with `--config`"))
            } else {
                note_unconfirmed(why)
            };
        }
        let files: Vec<_> = self.deployments.iter().map(|it| it.config.file.as_str()).collect();
        print_to_stderr(&format!(
            "compiled correctly: checked on {} in {} with {}\n",
            count_with_noun(total.steps, "step"),
            count_with_noun(total.runs, "random run"),
            evc_base::quoted_list(&files)
        ))
    }
}

/// Returns `deployment` if its input messages are valid and the reference interpreter can set up
/// each of its nodes. Fails otherwise.
fn check_runnable(deployment: Deployment, system: &System) -> Outcome<Deployment> {
    let schema = deployment.program(system)?.schema();
    deployment.inputs(&schema)?;
    let reference = deployment.reference().map_err(input_error)?;
    let install = |loc| ReferenceProcess::<Message>::at(&reference, loc);
    install_processes(deployment.config.internal(), install)?;
    Ok(deployment)
}

/// Prints a note that the program was not compared with the reference interpreter, and `why`.
fn note_unconfirmed(why: &str) -> Outcome {
    print_to_stderr(&format!(
        "note: the program was not compared with the reference interpreter: {why}\n"
    ))
}

/// Prints to standard error, because standard output has only the path of the program.
fn print_to_stderr(text: &str) -> Outcome {
    std::io::stderr().write_all(text.as_bytes()).map_err(environment_error)
}
