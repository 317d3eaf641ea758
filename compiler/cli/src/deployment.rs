//! Loads specifications and configurations for the commands, and prints diagnostics.

use std::ops::Deref;
use std::path::{Path, PathBuf};

use evc_api::Specification;
use evc_deployment::{Deployment, Reading};
use evc_driver::config::Format;
use evc_driver::{Analysis, Disk};
use evc_interp::Program;
use evc_ir::{Direction, System};
use evc_net::config::Tls;
use evc_options::Overrides;
use evc_runtime::dynamic::Message;
use evc_runtime::{Header, Schema, Value};

use crate::failure::{Outcome, environment_error, input_error};
use crate::files::write;
use crate::output::Output;

/// Loads a specification that is to be run, and prints its diagnostics.
pub fn load(path: &str, output: &Output) -> Outcome<Specification> {
    let specification = output.print_diagnostics_of(Specification::load(Disk, path))?;
    output.show(&specification.warnings().sources, &specification.warnings().all);
    Ok(specification)
}

/// Loads a configuration, checks it against a specification, and prints its diagnostics.
pub fn configure(
    specification: Specification,
    config: &Path,
    overrides: &Overrides,
    output: &Output,
) -> Outcome<evc_api::Deployment> {
    let deployment =
        output.print_diagnostics_of(overrides.apply(specification)?.configure(config))?;
    output.show(&deployment.warnings().sources, &deployment.warnings().all);
    Ok(deployment)
}

/// Loads a specification like [`load`], and returns its analysis, for a command that works with the
/// typed tree.
pub fn load_analysis(path: &str, output: &Output) -> Outcome<Analysis> {
    load(path, output).map(Specification::into_analysis)
}

/// Lowers a specification, and prints the diagnostics if that fails.
pub fn lower(analysis: &Analysis, output: &Output) -> Outcome<System> {
    evc_driver::lower(analysis).or_else(|found| {
        output.report(&analysis.sources, &found)?;
        Err(input_error("the specification cannot be compiled"))
    })
}

/// Loads and checks a configuration like [`configure`], for a command that has only the `analysis`
/// of the specification.
pub fn configure_analysis(
    analysis: Analysis,
    config: &Path,
    overrides: &Overrides,
    output: &Output,
) -> Outcome<Deployment> {
    Ok(configure(Specification::analysed(Disk, analysis), config, overrides, output)?.into_inner())
}

/// Loads a configuration, and checks it against a specification.
pub fn read(analysis: Analysis, config: &Path) -> Outcome<Reading> {
    Ok(Specification::analysed(Disk, analysis).read_configuration(config)?)
}

/// Returns the path of a configuration that a node program can read. That is `path` itself, or a
/// TOML translation that is written to `folder` if only the compiler can read the format, if the
/// configuration came from standard input, or if it has overrides.
pub fn config_for_program(deployment: &Deployment, path: &Path, folder: &Path) -> Outcome<PathBuf> {
    let is_whole = path != Path::new("-") && deployment.configuration.overrides.is_empty();
    match Format::from_file_name(&path.to_string_lossy()) {
        Format::Toml if is_whole => Ok(path.to_path_buf()),
        Format::Toml | Format::Emlc => {
            let mut configuration = deployment.configuration.clone();
            // Make the paths absolute, because they are relative to the original configuration and
            // not to the translation.
            if let Some(Tls { authority, certificate, key }) = &deployment.config.tls {
                configuration.tls = Some(evc_config::Tls {
                    authority: absolute_path_string(authority)?,
                    certificate: absolute_path_string(certificate)?,
                    key: absolute_path_string(key)?,
                });
            }
            if !configuration.places.signers.is_empty() {
                configuration.keys = Some(absolute_path_string(&deployment.config.keys)?);
            }
            // The name contains a digest, because commands with other values may use the same
            // directory at the same time.
            let text = configuration.to_toml();
            let digest = evc_base::digest([&*text]);
            let translated = folder.join(format!("configuration-{digest:032x}.toml"));
            if !std::fs::read_to_string(&translated).is_ok_and(|old| old == text) {
                write(&translated, &text)?;
            }
            Ok(translated)
        }
    }
}

/// Returns `path` as an absolute path in a string.
fn absolute_path_string(path: &Path) -> Outcome<String> {
    let path = std::path::absolute(path).map_err(environment_error)?;
    Ok(path.to_string_lossy().into())
}

/// Fails if the parameters of `deployment` break a constraint of its `system`, as its nodes would.
pub fn check_constraints(deployment: &Deployment, system: &System) -> Outcome {
    let checked =
        deployment.program(system)?.check_constraints(system, &deployment.analysis.sources);
    checked.map_err(|problem| input_error(format!("{}: {problem}", deployment.config.file)))
}

/// A deployment with its lowered specification.
pub struct Session {
    /// The deployment.
    deployment: Deployment,
    /// The specification as message automata.
    pub system: System,
}

impl Session {
    /// Loads a specification and its configuration, checks both, and prints diagnostics.
    pub fn open(
        path: &str,
        config: &Path,
        overrides: &Overrides,
        output: &Output,
    ) -> Outcome<Self> {
        let analysis = load_analysis(path, output)?;
        let system = lower(&analysis, output)?;
        let deployment = configure_analysis(analysis, config, overrides, output)?;
        let warning = deployment.forgotten_clients(&system);
        output.show(&deployment.analysis.sources, warning.as_slice());
        Ok(Self { deployment, system })
    }

    /// Parses `text` as the header of a message that nodes can send to an external location: an
    /// output or an internal message. Any other header is an error, because a run that waits for it
    /// would never stop.
    pub fn parse_output_header(&self, text: &str) -> Outcome<Header> {
        let header = Header::new(text.split_whitespace());
        // Parameters may determine headers.
        let schema = self.program()?.schema();
        let messages = self.system.messages.iter().enumerate();
        let outputs = messages
            .filter(|(_, message)| {
                matches!(message.direction, Direction::Output | Direction::Internal)
            })
            .map(|(index, _)| {
                let index = Some(index as u32);
                let body = Value::Unit;
                schema.header(&Message { index, body, authentic: false }).clone()
            });
        let outputs: Vec<_> = outputs.collect();
        if outputs.contains(&header) {
            return Ok(header);
        }
        let known: Vec<_> = outputs.iter().map(Header::to_string).collect();
        let help = evc_base::unknown_name_hint(text, "output", "outputs", &known);
        Err(input_error(format!("no output has the header `{text}`: {help}")))
    }

    /// Fails if the parameters break a constraint, or an assumption about them.
    pub fn check_constraints(&self) -> Outcome {
        check_constraints(&self.deployment, &self.system)
    }

    /// Builds the interpreter's program for the deployment.
    pub fn program(&self) -> Outcome<Program> {
        Ok(self.deployment.program(&self.system)?)
    }
}

impl Deref for Session {
    type Target = Deployment;

    fn deref(&self) -> &Deployment {
        &self.deployment
    }
}
