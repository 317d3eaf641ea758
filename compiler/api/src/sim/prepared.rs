//! A simulation whose settings are resolved, and whose files are read.

use std::io::{BufRead, Read};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use evc_config::node::Config;
use evc_deployment::advice::Advice;
use evc_driver::Files;
use evc_ir::System;
use evc_runtime::sim::Schedule;
use evc_sim::network::{self, Environment};
use evc_sim::{Claims, Needs, Recorded, Resources, Run, Scheme, Simulation, Verdicts};

use super::omissions;
use super::report::{Order, Report};
use super::settings::{Engine, Settings};
use crate::advice;
use crate::deployment::Deployment;
use crate::error::{Diagnostics, Error, Result};
use crate::host::{Host, diagnose, with_generated};
use crate::specification::lower;
use crate::verdicts;

/// The first bytes of a trace as evc writes it.
const START: &[u8] = br#"{"trace":"#;

/// The greatest length of the first line of a streamed trace, in bytes.
const HEAD_MAX: u64 = 1 << 16;

/// The greatest number of events for which each step of a violating run is described.
const STEPS_EVENTS_MAX: usize = 40;

/// A function that opens the files of a trace.
type Open = fn(&Arc<dyn Files>, &[PathBuf], &Config) -> Result<Recorded>;

/// The inputs that all runs of a simulation share.
pub(super) struct Prepared<'a> {
    settings: &'a Settings,
    host: &'a dyn Host,
    progress: Box<dyn Fn(u64, u64) + Sync + 'a>,
    deployment: Arc<evc_deployment::Deployment>,
    /// The specification as message automata. The definition needs none.
    pub system: Option<System>,
    recorded: Option<Recorded>,
    advice: Option<Advice>,
    environment: Environment,
    scheme: Option<Arc<Scheme>>,
}

impl<'a> Prepared<'a> {
    /// Resolves the settings. A trace is streamed if its file allows that.
    pub fn new(
        deployment: &Deployment,
        settings: &'a Settings,
        host: &'a dyn Host,
    ) -> Result<Self> {
        let prepared = Self::with_replay(deployment, settings, host, streamed, None)?;
        let Self { deployment, system, recorded, .. } = &prepared;
        // The messages of liars in a trace are part of the trace.
        let scheme = match system {
            _ if deployment.liars.is_empty() || recorded.is_some() => None,
            Some(system) => Some(Scheme::new(&settings.run, deployment, system)?),
            None => Some(Scheme::new(&settings.run, deployment, &lower(&deployment.analysis)?)?),
        };
        Ok(Self { scheme, ..prepared })
    }

    /// Resolves the settings for a run whose steps the caller chooses, also those of liars. It can
    /// go back, and so needs its trace in memory.
    pub fn in_memory(
        deployment: &Deployment,
        settings: &'a Settings,
        host: &'a dyn Host,
    ) -> Result<Self> {
        Self::with_replay(deployment, settings, host, loaded, None)
    }

    /// Resolves the settings for a run that takes a trace as advice.
    pub fn following(
        deployment: &Deployment,
        settings: &'a Settings,
        trace: &[PathBuf],
        host: &'a dyn Host,
    ) -> Result<Self> {
        let has_liars = settings.run.byzantine.is_some() || !settings.run.twins.is_empty();
        if has_liars || !settings.replay.is_empty() {
            let message = "a run that follows a trace has no other trace, and no other liars";
            return Err(Error::environment(message)
                .help("leave out `--replay`, `--byzantine` and `--twins`"));
        }
        let advice = advice::read(trace, deployment, host)?;
        Self::with_replay(deployment, settings, host, loaded, Some(advice))
    }

    fn with_replay(
        deployment: &Deployment,
        settings: &'a Settings,
        host: &'a dyn Host,
        open: Open,
        advice: Option<Advice>,
    ) -> Result<Self> {
        let files = &deployment.files;
        let analysis = &deployment.analysis;
        let system = match settings.engine {
            Engine::Interp | Engine::Native | Engine::All => Some(lower(analysis)?),
            Engine::Reference => {
                let runnable = evc_driver::runnable_by_definition(analysis);
                runnable.map_err(|found| Diagnostics::new(&analysis.sources, found))?;
                None
            }
        };
        let mut deployment = deployment.copy();
        deployment.allow(settings.failures.clone())?;
        let recorded = match &settings.replay[..] {
            [] => None,
            paths => Some(open(files, paths, &deployment.config)?),
        };
        let liars = match (&recorded, &advice) {
            (Some(recorded), _) => recorded.head.liars.clone(),
            (None, Some(advice)) => advice.liars.clone(),
            (None, None) => evc_sim::liars(&settings.run, &deployment)?,
        };
        let deployment = if liars.is_empty() { deployment } else { deployment.with_liars(&liars) };
        evc_sim::check_schedule(&settings.run, &deployment)?;
        let read = |path: &PathBuf| read_network(&**files, path, &deployment, host);
        let file = settings.network.as_ref().map(read).transpose()?;
        let environment = evc_sim::environment(&settings.run, &deployment, file)?;
        Ok(Self {
            settings,
            host,
            progress: Box::new(|started, runs| host.runs_started(started, runs)),
            deployment: Arc::new(deployment),
            system,
            recorded,
            advice,
            environment,
            scheme: None,
        })
    }

    /// The run with the seed of the settings, with all its steps in memory.
    pub fn simulation(&self) -> Simulation<'_> {
        Simulation {
            settings: &self.settings.run,
            resources: Resources {
                threads: self.host.threads(),
                disk: self.host.disk(),
                progress: &*self.progress,
            },
            deployment: &self.deployment,
            environment: &self.environment,
            scheme: self.scheme.clone(),
            script: self.recorded.as_ref(),
            advice: self.advice.as_ref(),
            deliveries: None,
            seed: self.settings.run.seed,
            keeps_states: self.settings.keep.states,
            needs: Needs::STEPS,
        }
    }

    /// The claims that the settings ask for, if there are any.
    pub fn claims(&self) -> Result<Option<Claims>> {
        Ok(Claims::of(&self.deployment, &self.settings.check, self.settings.no_claims)?)
    }

    /// Makes the run with a seed, and judges the claims on it.
    pub fn simulate(&self, seed: u64) -> Result<Report> {
        let Settings { run, engine, keep, window, .. } = self.settings;
        let claims = self.claims()?;
        let events = match keep.steps || claims.is_some() || *engine == Engine::All {
            true => Needs::STEPS.events,
            false => window.events().unwrap_or(0..=0),
        };
        let needs = Needs { text: keep.lines, events };
        let simulation = Simulation { seed, needs, ..self.simulation() };
        let order = match run.schedule {
            _ if self.recorded.is_some() => Order::Recorded,
            _ if self.advice.is_some() => Order::Followed { seed },
            Schedule::Timed => Order::Timed { seed },
            Schedule::Random => Order::Random { seed },
            Schedule::Fifo => Order::Fifo,
        };
        let mut report = self.report(self.run(&simulation)?, claims, order)?;
        let is_short = report.trace().records().len() <= STEPS_EVENTS_MAX;
        if let Some(system) = &self.system
            && is_short
            && report.verdicts().and_then(verdicts::violated).is_some()
        {
            let with_states = Simulation { keeps_states: true, ..simulation };
            report.explained = Some(with_states.interpreted(system)?);
        }
        Ok(report)
    }

    /// Makes a run with the engine of the settings.
    pub fn run(&self, simulation: &Simulation<'_>) -> Result<Run> {
        Ok(match (self.settings.engine, &self.system) {
            (Engine::Interp, Some(system)) => simulation.interpreted(system)?,
            (Engine::Native, Some(system)) => {
                let step = |program: &_| Ok(simulation.generated(program)?);
                with_generated(self.host, &self.deployment, system, step)?
            }
            (Engine::All, Some(system)) => simulation.compared(system)?,
            (Engine::Reference, _) | (_, None) => simulation.defined()?,
        })
    }

    /// Passes the notes about a run to the host, and judges claims on the run.
    pub fn report(&self, run: Run, claims: Option<Claims>, order: Order) -> Result<Report> {
        let of_trace = self.recorded.iter().map(|recorded| &recorded.notes);
        let notes = of_trace.chain([&run.notes]).flat_map(|notes| notes.lines());
        notes.for_each(|note| self.host.note(note));
        let verdicts: Option<Verdicts> = claims.map(|claims| claims.judge(&run)).transpose()?;
        let deployment = self.deployment.clone();
        let skips_claims = omissions::skips_claims(&deployment, self.settings.no_claims);
        Ok(Report {
            left_out: omissions::of_run(&run, verdicts.as_ref(), skips_claims),
            deployment,
            run,
            verdicts,
            order,
            window: self.settings.window,
            explained: None,
        })
    }
}

fn read_network(
    files: &dyn Files,
    path: &Path,
    deployment: &evc_deployment::Deployment,
    host: &dyn Host,
) -> Result<Environment> {
    let mut sources = deployment.analysis.sources.clone();
    let text = files.text(path)?;
    let name = path.to_string_lossy();
    let (environment, found) = network::read(&mut sources, &deployment.config, &name, &text);
    diagnose(host, &sources, found)?;
    Ok(environment)
}

/// Opens a trace so that it is read line by line, if that is possible.
fn streamed(files: &Arc<dyn Files>, paths: &[PathBuf], config: &Config) -> Result<Recorded> {
    match paths {
        [path] if is_streamable(&**files, path) => {
            let name = path.display().to_string();
            let files = files.clone();
            let path = path.clone();
            Ok(Recorded::streamed(name, Box::new(move || files.reader(&path)))?)
        }
        _ => loaded(files, paths, config),
    }
}

/// Reads the files of a trace into memory.
fn loaded(files: &Arc<dyn Files>, paths: &[PathBuf], config: &Config) -> Result<Recorded> {
    let texts = paths.iter().map(|path| Ok((path.display().to_string(), files.text(path)?)));
    Ok(Recorded::of_texts(texts.collect::<Result<_>>()?, config)?)
}

/// Whether a file can be read line by line, and more than once. Pipes, other encodings, lines that
/// end in a carriage return alone, and the traces of real nodes cannot. [`loaded`] reports a file
/// that cannot be read at all.
fn is_streamable(files: &dyn Files, path: &Path) -> bool {
    let mut head = Vec::new();
    let read = |reader: Box<dyn BufRead>| reader.take(HEAD_MAX).read_until(b'\n', &mut head);
    files.is_file(path)
        && files.reader(path).and_then(read).is_ok()
        && head.starts_with(START)
        && head.ends_with(b"\n")
        && !head.trim_ascii_end().contains(&b'\r')
}
