//! Loads specifications and configurations for the commands, and prints diagnostics.

use std::ops::{Deref, DerefMut};
use std::path::{Path, PathBuf};

use evc_base::{Diagnostic, codes};
use evc_deployment::{Deployment, Reading};
use evc_driver::config::{self, Format};
use evc_driver::{Analysis, Disk, Loader, Silent};
use evc_interp::Program;
use evc_ir::{Direction, System};
use evc_net::config::Tls;
use evc_runtime::Loc;

use crate::failure::{Outcome, environment, input, write};
use crate::output::Output;

/// Loads and analyses a specification that is to be run, and prints its diagnostics.
pub fn analyse(path: &str, output: &Output) -> Outcome<Analysis> {
    if [".toml", ".emlc"].iter().any(|ending| path.ends_with(ending)) {
        return Err(input(format!(
            "`{path}` is a configuration: name the specification first, and this after `--config`"
        )));
    }
    let analysis = evc_driver::analyse(&Disk, path).map_err(environment)?;
    output.report(&analysis.sources, &evc_driver::warnings_to_run(&analysis))?;
    Ok(analysis)
}

/// Lowers a specification, and prints the diagnostics if that fails.
pub fn lower(analysis: &Analysis, output: &Output) -> Outcome<System> {
    evc_driver::lower(analysis).or_else(|found| {
        output.report(&analysis.sources, &found)?;
        Err(input("the specification cannot be lowered"))
    })
}

/// Checks that the definition can run a specification, and prints the diagnostics if not.
pub fn runnable(analysis: &Analysis, output: &Output) -> Outcome {
    evc_driver::runnable(analysis).or_else(|found| {
        output.report(&analysis.sources, &found)?;
        Err(input("the specification cannot be run"))
    })
}

/// Loads a configuration, checks it against a specification, and prints its diagnostics.
pub fn deploy(analysis: Analysis, config: &Path, output: &Output) -> Outcome<Deployment> {
    let reading = read(analysis, config)?;
    output.report(&reading.sources, &reading.findings)?;
    Ok(reading.deployment?)
}

/// Loads a configuration, and checks it against a specification.
pub fn read(analysis: Analysis, config: &Path) -> Outcome<Reading> {
    let name = config.to_string_lossy();
    let text = Disk.load(&name).map_err(environment)?;
    let mut sources = analysis.sources.clone();
    let (configuration, found) = config::read(&mut sources, &analysis.hir, &name, &text);
    Ok(Deployment::prepare(analysis, configuration, sources, found))
}

/// A configuration that a node program can read: the file at `path`, or a translation in `folder`
/// if only the compiler can read that format, or if the configuration came from standard input.
pub fn for_program(deployment: &Deployment, path: &Path, folder: &Path) -> Outcome<PathBuf> {
    match Format::of(&path.to_string_lossy()) {
        Format::Toml if path != Path::new("-") => Ok(path.to_path_buf()),
        Format::Toml | Format::Emlc => {
            let translated = folder.join("configuration.toml");
            let mut configuration = deployment.configuration.clone();
            // Relative paths start at the original configuration's folder, not at that of the
            // translation.
            if let Some(Tls { authority, certificate, key }) = &deployment.config.tls {
                configuration.tls = Some(evc_config::Tls {
                    authority: absolute(authority)?,
                    certificate: absolute(certificate)?,
                    key: absolute(key)?,
                });
            }
            if !configuration.places.signers.is_empty() {
                configuration.keys = Some(absolute(&deployment.config.keys)?);
            }
            write(&translated, &configuration.to_toml())?;
            Ok(translated)
        }
    }
}

/// A path as text, from the root of the file system.
fn absolute(path: &Path) -> Outcome<String> {
    let path = std::path::absolute(path).map_err(environment)?;
    Ok(path.to_string_lossy().into())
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
    pub fn open(path: &str, config: &Path, output: &Output) -> Outcome<Self> {
        Self::of(analyse(path, output)?, config, output)
    }

    /// Like [`Self::open`], for a comparison with another program: processes that send nothing
    /// have their states, too.
    pub fn open_to_compare(path: &str, config: &Path, output: &Output) -> Outcome<Self> {
        let mut analysis = analyse(path, output)?;
        Silent::All.keep(&mut analysis.hir);
        Self::of(analysis, config, output)
    }

    fn of(analysis: Analysis, config: &Path, output: &Output) -> Outcome<Self> {
        let system = lower(&analysis, output)?;
        let deployment = deploy(analysis, config, output)?;
        let deployment = Self { deployment, system };
        output.report(&deployment.analysis.sources, deployment.forgotten_clients().as_slice())?;
        Ok(deployment)
    }

    /// The warning for locations without a process, if there are outputs and no external location
    /// that could receive them.
    fn forgotten_clients(&self) -> Option<Diagnostic> {
        let places = &self.configuration.places;
        let has_outputs = self.system.messages.iter().any(|it| it.direction == Direction::Output);
        if !has_outputs || places.locations.iter().any(|location| location.external) {
            return None;
        }
        // The command itself reports a program that cannot be made.
        let program = self.deployment.program(&self.system).ok()?;
        let idle = places.locations.iter();
        let idle = idle.filter(|location| matches!(program.at(Loc::new(&location.name)), Ok(None)));
        let idle: Vec<_> = idle.collect();
        let first = idle.first()?;
        let names: Vec<_> = idle.iter().map(|location| format!("{:?}", location.name)).collect();
        let help = match places.format {
            Format::Toml => {
                format!("add the lines `[groups]` and `external = [{}]`", names.join(", "))
            }
            Format::Emlc => "put clients into an `external` group".to_owned(),
        };
        let title = format!("no process runs at `{}`, and it is not external", first.name);
        let found = Diagnostic::warning(codes::NO_CLIENT, first.span, title);
        Some(found.here("outputs to it are lost").help(help))
    }

    /// The program for the interpreter.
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

impl DerefMut for Session {
    fn deref_mut(&mut self) -> &mut Deployment {
        &mut self.deployment
    }
}
