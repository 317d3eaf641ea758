//! A simulation whose settings are resolved, and whose files are read.

use std::io::{BufRead, Read};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use evc_config::node::Config;
use evc_deployment::advice::Advice;
use evc_driver::Files;
use evc_ir::System;
use evc_runtime::sim::Schedule;
use evc_runtime::trace::End;
use evc_sim::network::{self, Environment};
use evc_sim::{Claims, Needs, Recorded, Resources, Run, Scheme, Simulation, Verdicts};

use super::omissions;
use super::report::{Order, Report};
use super::settings::{Engine, Settings};
use crate::advice;
use crate::deployment::Deployment;
use crate::error::{Diagnostics, Error, Result};
use crate::host::{Host, warn_or_fail, with_generated_program};
use crate::specification::lower_to_automata;
use crate::verdicts;

/// The first bytes of a trace as evc writes it.
const START: &[u8] = br#"{"trace":"#;

/// The maximum length of the first line of a streamed trace, in bytes.
const HEAD_MAX: u64 = 1 << 16;

/// The maximum number of events in a violating run for which the report describes each step.
const STEPS_EVENTS_MAX: usize = 40;

/// A function that opens the files of a trace.
type Open = fn(&Arc<dyn Files>, &[PathBuf], &Config) -> Result<Recorded>;

/// The inputs that all runs of a simulation share.
pub(super) struct Prepared<'a> {
    settings: &'a Settings,
    host: &'a dyn Host,
    progress: Box<dyn Fn(u64, u64) + Sync + 'a>,
    deployment: Arc<evc_deployment::Deployment>,
    /// The specification as message automata. It is `None` for the reference interpreter, which
    /// does not need them.
    pub system: Option<System>,
    recorded: Option<Recorded>,
    advice: Option<Advice>,
    environment: Environment,
    scheme: Option<Arc<Scheme>>,
}

impl<'a> Prepared<'a> {
    /// Resolves `settings` and reads the files that they name. A trace to replay is streamed if its
    /// file allows that.
    pub fn new(
        deployment: &Deployment,
        settings: &'a Settings,
        host: &'a dyn Host,
    ) -> Result<Self> {
        let prepared = Self::resolve_settings(deployment, settings, host, stream_trace, None)?;
        let Self { deployment, system, recorded, .. } = &prepared;
        // A replayed trace already contains the messages of its Byzantine nodes.
        let scheme = match system {
            _ if deployment.liars.is_empty() || recorded.is_some() => None,
            Some(system) => Some(Scheme::new(&settings.run, deployment, system)?),
            None => Some(Scheme::new(
                &settings.run,
                deployment,
                &lower_to_automata(&deployment.analysis)?,
            )?),
        };
        Ok(Self { scheme, ..prepared })
    }

    /// Resolves `settings` for a run in which the caller chooses all steps, including those of
    /// Byzantine nodes. The caller can step back, so a trace to replay is loaded into memory.
    pub fn for_interactive_run(
        deployment: &Deployment,
        settings: &'a Settings,
        host: &'a dyn Host,
    ) -> Result<Self> {
        Self::resolve_settings(deployment, settings, host, load_trace, None)
    }

    /// Resolves `settings` for a run that is guided by `trace`, as with `--follow`.
    pub fn for_followed_trace(
        deployment: &Deployment,
        settings: &'a Settings,
        trace: &[PathBuf],
        host: &'a dyn Host,
    ) -> Result<Self> {
        let has_liars = settings.run.byzantine.is_some() || !settings.run.twins.is_empty();
        if has_liars || !settings.replay.is_empty() {
            let message =
                "`--follow` cannot be combined with a second trace or with other Byzantine nodes";
            return Err(Error::environment(message)
                .help("leave out `--replay`, `--byzantine` and `--twins`"));
        }
        let advice = advice::read_advice(trace, deployment, host)?;
        let searched = advice.has_faults.then(|| deployment.with_silent_states(&settings.check));
        let deployment = searched.as_ref().unwrap_or(deployment);
        Self::resolve_settings(deployment, settings, host, load_trace, Some(advice))
    }

    /// Resolves `settings`: lowers the specification, opens any trace to replay with `open`,
    /// selects the Byzantine nodes and reads the network file.
    fn resolve_settings(
        deployment: &Deployment,
        settings: &'a Settings,
        host: &'a dyn Host,
        open: Open,
        advice: Option<Advice>,
    ) -> Result<Self> {
        let files = &deployment.files;
        let analysis = &deployment.analysis;
        let system = match settings.engine {
            Engine::Interp | Engine::Native | Engine::All => Some(lower_to_automata(analysis)?),
            Engine::Reference => {
                let runnable = evc_driver::check_runnable_by_reference(analysis);
                runnable.map_err(|found| Diagnostics::new(&analysis.sources, found))?;
                None
            }
        };
        let mut deployment = deployment.clone_inner();
        deployment.allow(settings.failures.clone())?;
        let recorded = match &settings.replay[..] {
            [] => None,
            paths => Some(open(files, paths, &deployment.config)?),
        };
        let liars = match (&recorded, &advice) {
            (Some(recorded), _) => recorded.head.liars.clone(),
            (None, Some(advice)) => advice.liars.clone(),
            (None, None) => evc_sim::byzantine_nodes(&settings.run, &deployment)?,
        };
        let deployment = if liars.is_empty() { deployment } else { deployment.with_liars(&liars) };
        evc_sim::check_schedule(&settings.run, &deployment)?;
        let read = |path: &PathBuf| read_network(&**files, path, &deployment, host);
        let file = settings.network.as_ref().map(read).transpose()?;
        let environment = evc_sim::build_environment(&settings.run, &deployment, file)?;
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

    /// Returns the simulation for the seed of the settings, set up to keep all its steps in memory.
    pub fn base_simulation(&self) -> Simulation<'_> {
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
            knows_cycle: false,
            seed: self.settings.run.seed,
            keeps_states: self.settings.keep.states,
            needs: Needs::STEPS,
        }
    }

    /// Returns the claims that the settings select, or `None` if there are none.
    pub fn selected_claims(&self) -> Result<Option<Claims>> {
        Ok(Claims::select(&self.deployment, &self.settings.check, self.settings.no_claims)?)
    }

    /// Simulates the run with `seed`, and evaluates the claims on it.
    pub fn simulate(&self, seed: u64) -> Result<Report> {
        let Settings { run, engine, keep, window, .. } = self.settings;
        let claims = self.selected_claims()?;
        let events = if keep.steps || claims.is_some() || *engine == Engine::All {
            Needs::STEPS.events
        } else {
            window.event_range().unwrap_or(0..=0)
        };
        let needs = Needs { text: keep.lines, events };
        let mut simulation = Simulation { seed, needs, ..self.base_simulation() };
        simulation.knows_cycle = *engine != Engine::Interp && self.has_cycle(&simulation)?;
        let order = match run.schedule {
            _ if self.recorded.is_some() => Order::Recorded,
            _ if self.advice.is_some() => Order::Followed { seed },
            Schedule::Timed => Order::Timed { seed },
            Schedule::Random => Order::Random { seed },
            Schedule::Fifo => Order::Fifo,
        };
        let mut report = self.build_report(self.run_with_engine(&simulation)?, claims, order)?;
        let is_short = report.trace().records().len() <= STEPS_EVENTS_MAX;
        if let Some(system) = &self.system
            && is_short
            && report.verdicts().and_then(verdicts::first_violation_marks).is_some()
        {
            let with_states = Simulation { keeps_states: true, ..simulation };
            report.explained = Some(with_states.run_interpreted(system)?);
        }
        Ok(report)
    }

    /// Returns whether the interpreter repeats the cycle of the trace that `simulation` replays or
    /// follows. Only its processes can be compared, so it decides that for all engines.
    fn has_cycle(&self, simulation: &Simulation<'_>) -> Result<bool> {
        let recorded = self.recorded.as_ref().map(|recorded| recorded.head.end);
        let Some(End::Cycle { .. }) = recorded.or(self.advice.as_ref().map(|it| it.end)) else {
            return Ok(false);
        };
        let run = simulation.run_interpreted(&lower_to_automata(&self.deployment.analysis)?)?;
        Ok(matches!(run.trace.end(), End::Cycle { .. }))
    }

    /// Executes `simulation` with the engine that the settings select.
    pub fn run_with_engine(&self, simulation: &Simulation<'_>) -> Result<Run> {
        Ok(match (self.settings.engine, &self.system) {
            (Engine::Interp, Some(system)) => simulation.run_interpreted(system)?,
            (Engine::Native, Some(system)) => {
                let step = |program: &_| Ok(simulation.run_generated(program)?);
                with_generated_program(self.host, &self.deployment, system, step)?
            }
            (Engine::All, Some(system)) => simulation.run_and_compare_engines(system)?,
            (Engine::Reference, _) | (_, None) => simulation.run_reference()?,
        })
    }

    /// Evaluates `claims` on `run` and builds the report. Notes about the run and its trace go to
    /// the host.
    pub fn build_report(&self, run: Run, claims: Option<Claims>, order: Order) -> Result<Report> {
        let of_trace = self.recorded.iter().map(|recorded| &recorded.notes);
        let notes = of_trace.chain([&run.notes]).flat_map(|notes| notes.lines());
        for note in notes {
            self.host.note(note);
        }
        let verdicts: Option<Verdicts> = claims.map(|claims| claims.judge_run(&run)).transpose()?;
        let deployment = self.deployment.clone();
        let skips_claims = omissions::skips_claims(&deployment, self.settings.no_claims);
        let allows_faults = self.settings.run.allows_faults;
        Ok(Report {
            left_out: omissions::run_omissions(
                &run,
                verdicts.as_ref(),
                skips_claims,
                allows_faults,
            ),
            allows_faults,
            deployment,
            run,
            verdicts,
            order,
            window: self.settings.window,
            explained: None,
        })
    }
}

/// Reads the network file at `path`, and passes its warnings to `host`.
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
    warn_or_fail(host, &sources, found)?;
    Ok(environment)
}

/// Opens a trace for reading line by line if possible, and otherwise loads it into memory.
fn stream_trace(files: &Arc<dyn Files>, paths: &[PathBuf], config: &Config) -> Result<Recorded> {
    match paths {
        [path] if is_streamable(&**files, path) => {
            let name = path.display().to_string();
            let files = files.clone();
            let path = path.clone();
            Ok(Recorded::streamed(name, Box::new(move || files.reader(&path)))?)
        }
        _ => load_trace(files, paths, config),
    }
}

/// Reads the files of a trace into memory.
fn load_trace(files: &Arc<dyn Files>, paths: &[PathBuf], config: &Config) -> Result<Recorded> {
    let texts = paths.iter().map(|path| Ok((path.display().to_string(), files.text(path)?)));
    Ok(Recorded::from_texts(texts.collect::<Result<_>>()?, config)?)
}

/// Returns whether the trace at `path` can be read line by line, and more than once. This is false
/// for pipes, files with a byte-order mark, and traces of real nodes.
/// It is also false for an unreadable file, which [`load_trace`] then reports.
fn is_streamable(files: &dyn Files, path: &Path) -> bool {
    let mut head = Vec::new();
    let read = |reader: Box<dyn BufRead>| reader.take(HEAD_MAX).read_until(b'\n', &mut head);
    files.is_file(path)
        && files.reader(path).and_then(read).is_ok()
        && head.starts_with(START)
        && head.ends_with(b"\n")
}
