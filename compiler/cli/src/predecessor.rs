//! The old version that `--from` names, and the code that nodes take over from.

use std::path::Path;

use evc_base::{SourceMap, codes};
use evc_deployment::Deployment;
use evc_driver::{Analysis, Disk, Loader, config};
use evc_interp::Program;
use evc_ir::System;
use evc_net::{Config, Predecessor};

use crate::deployment::{self, Session};
use crate::failure::{Outcome, environment};
use crate::output::Output;

/// The old version of a specification.
pub struct Old {
    /// Its text.
    pub analysis: Analysis,
    /// Its message automata.
    pub system: System,
}

impl Old {
    /// Loads a text, and prints its errors. Warnings would be of no use any more.
    pub fn open(path: &str, output: &Output) -> Outcome<Self> {
        let analysis = evc_driver::analyse(&Disk, path).map_err(environment)?;
        let system = evc_driver::lower(&analysis);
        let errors =
            system.as_ref().err().into_iter().flatten().filter(|diagnostic| diagnostic.is_error());
        output.report(&analysis.sources, &errors.cloned().collect::<Vec<_>>())?;
        let system = system.or_else(|_| deployment::lower(&analysis, output))?;
        Ok(Self { analysis, system })
    }

    /// The name of its file, by which reports call it.
    pub fn file(&self) -> &str {
        &self.system.file
    }

    /// Reads the old version's parameters from the configuration of the new version. Also returns
    /// the errors in these parameters.
    fn read(&self, path: &Path) -> Outcome<evc_deployment::Reading> {
        let name = path.to_string_lossy();
        let text = Disk.load(&name).map_err(environment)?;
        let mut sources = self.analysis.sources.clone();
        let (mut configuration, mut found) =
            config::read(&mut sources, &self.analysis.hir, &name, &text);
        let values = configuration.parameters.iter().map(|(_, value)| value.text.span());
        let values: Vec<_> = values.collect();
        found.retain(|finding| {
            let is_value = values.iter().any(|value| value.contains(finding.primary.span));
            finding.is_error() && (is_value || finding.code == codes::MISSING_PARAMETER)
        });
        configuration.messages.clear();
        configuration.only.clear();
        Ok(Deployment::prepare(self.analysis.clone(), configuration, sources, found))
    }

    /// Deploys the old version with the parameters of a configuration, and prints their errors.
    pub fn deploy(&self, config: &Path, output: &Output) -> Outcome<Deployment> {
        let mut reading = self.read(config)?;
        for finding in &mut reading.findings {
            finding.notes.push(format!("the old version `{}` needs it", self.file()));
        }
        output.report(&reading.sources, &reading.findings)?;
        Ok(reading.deployment?)
    }

    /// The old version for nodes with the configuration `now`. Their data folders may have
    /// parameters that `now` lacks.
    fn for_nodes(self, now: &Config) -> Outcome<Predecessor> {
        let mut config = now.clone();
        config.constructors = evc_driver::constructors(&self.analysis.hir);
        if now.file != "-"
            && let Ok(deployment) = self.read(Path::new(&now.file))?.deployment
        {
            config.parameters = deployment.config.parameters;
        }
        Ok(interpreted(self.system, self.analysis.sources, config))
    }
}

/// The code that the nodes of a session take over from: an old version, if there is one, and their
/// own version with the parameters in their data folders.
pub fn of(session: &Session, old: Option<Old>) -> Outcome<Predecessor> {
    let old = old.map(|old| old.for_nodes(&session.config)).transpose()?;
    let sources = session.analysis.sources.clone();
    Ok(interpreted(session.system.clone(), sources, session.config.clone()).own().and(old))
}

/// A version that the interpreter runs.
fn interpreted(system: System, sources: SourceMap, config: Config) -> Predecessor {
    let name = system.file.to_string();
    Predecessor::new(&name, config, move |config, at| {
        let names: Vec<&str> = system.params.iter().map(|param| param.name.as_str()).collect();
        let values = config.values(&names).map_err(|error| error.to_string())?;
        let program = Program::new(&system, values, &sources).map_err(|error| error.to_string())?;
        let program = program.stored(&system, &sources);
        Ok((program.schema(), program.at(at).map_err(|fault| fault.to_string())?))
    })
}
