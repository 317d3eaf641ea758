//! The simulated runs on which the lemmas are checked before the solver starts.
//!
//! The seeds are fixed, so the result does not depend on the machine. Short runs come first,
//! because they are easier to read.

use std::path::{Path, PathBuf};

use evc_base::count_with_noun;
use evc_chart::sequence::Chart;
use evc_config::{Byzantine, Failures, Recoveries};
use evc_deployment::{Deployment, Reading};
use evc_driver::Analysis;
use evc_driver::config::Override;
use evc_ir::System;
use evc_runtime::Loc;
use evc_runtime::sim::Schedule;
use evc_runtime::trace::Trace;
use evc_sim::{Needs, Resources, Run, Scheme, Simulation};
use evc_solver::Task;

use super::trial::{beside, has_fresh_restarts};
use crate::discovery;
use crate::drawing::Drawing;
use crate::error::{Diagnostics, Result};
use crate::host::Host;
use crate::lemmas::Checks;
use crate::specification::Specification;
use crate::verdicts::false_lemma_marks;

/// The default number of simulated runs.
pub const RUNS: u64 = 12;

/// The step limits of the runs with one configuration: the first two runs, the next two, and all
/// later ones.
const STEPS: [u64; 3] = [40, 150, 400];

/// The result line for the case that no run can be simulated.
const NO_RUNS: &str = "no runs were simulated: evc needs a lemma that it can check on a run, and \
                       a configuration that sets all parameters, including those of the proof";

/// A lemma that is false in a run.
pub struct FalseLemma {
    /// The name of the lemma.
    pub name: String,
    /// A description of which part of the lemma is false, and when.
    pub words: String,
    /// A description of the value of each of the lemma's variables.
    pub facts: Vec<String>,
    /// The run, up to the point where the lemma is false.
    pub trace: Trace,
    /// The chart of the run.
    pub chart: Chart,
    /// The path of the configuration.
    pub config: PathBuf,
    /// The overrides of the configuration's parameters.
    pub overrides: Vec<Override>,
    /// The further options with which `evc sim` repeats the run.
    pub options: String,
}

/// The inputs of the runs.
#[derive(Clone, Copy)]
pub struct Runs<'r> {
    pub host: &'r dyn Host,
    /// The specification, with its automata.
    pub specification: &'r Specification,
    pub system: &'r System,
    /// The specification with its proof.
    pub proof: &'r Analysis,
    /// The task that selects the lemmas to check. If it selects none, all lemmas are checked.
    pub task: Task<'r>,
}

/// A configuration, with the checks of the lemmas for its parameters.
struct Stage<'r> {
    config: PathBuf,
    deployment: Deployment,
    /// Whether the configuration lets nodes restart without their state. The simulated runs
    /// override this and keep the state.
    has_fresh_restarts: bool,
    checks: Checks<'r>,
}

/// The settings and the deployment for one simulated run.
struct Plan {
    settings: evc_sim::Settings,
    deployment: Deployment,
}

impl<'r> Runs<'r> {
    /// Simulates up to `count` runs, and returns the first lemma that is false in one of them. The
    /// runs use the configuration `named`, or else configurations beside the specification.
    pub fn find_false_lemma(self, named: Option<&Path>, count: u64) -> Result<Option<FalseLemma>> {
        if let Some(named) = named {
            let Reading { sources, findings, deployment } =
                self.specification.read_configuration(named)?;
            // Only errors matter here, because the trial search reports the warnings later.
            Diagnostics::new(&sources, findings).into_warnings()?;
            deployment?;
        }
        let configs =
            named.map_or_else(|| self.default_configurations(), |named| vec![named.to_owned()]);
        let stages: Vec<Stage> =
            configs.into_iter().filter_map(|it| self.prepare_stage(it)).collect();
        if stages.is_empty() {
            self.host.proving_result(NO_RUNS);
            return Ok(None);
        }
        let turns = (0..).flat_map(|turn| stages.iter().map(move |stage| (turn, stage)));
        for (turn, stage) in turns.take(count as usize) {
            self.host.proving(Some("checking the lemmas on simulated runs"));
            let plan = stage.plan_run(turn)?;
            let trace = self.simulate_plan(&plan)?.trace;
            if let Some(lemma) = stage.checks.find_false_lemma(&plan.deployment, &trace) {
                return self.reproduce_false_lemma(stage, plan, &trace, lemma).map(Some);
            }
        }
        self.host.proving_result(&format!(
            "no lemma was found false in {}",
            count_with_noun(count, "run")
        ));
        Ok(None)
    }

    /// Returns the configuration that the trial search uses, and the longest configuration, which
    /// usually has the most nodes and inputs.
    fn default_configurations(self) -> Vec<PathBuf> {
        let files = &*self.specification.files;
        let file = Path::new(self.specification.path());
        let length = |config: &PathBuf| files.text(config).map_or(0, |text| text.len());
        let longest = discovery::beside(files, file).into_iter().max_by_key(length);
        let mut configs: Vec<PathBuf> = beside(files, file).into_iter().chain(longest).collect();
        configs.dedup();
        configs
    }

    /// Loads `config` and prepares the lemma checks for it. Returns `None` if the configuration
    /// cannot be used, or the proof does not cover it.
    fn prepare_stage(self, config: PathBuf) -> Option<Stage<'r>> {
        let mut deployment =
            self.specification.read_configuration(&config).ok()?.deployment.ok()?;
        let has_fresh_restarts = has_fresh_restarts(&mut deployment).ok()?;
        let recovery =
            has_fresh_restarts.then(|| Recoveries { others_keep: true, nodes: Vec::new() });
        deployment.allow(Failures { recovery, ..Failures::default() }).ok()?;
        let checks = Checks::new(&*self.specification.files, self.proof, self.task, &deployment)?;
        Some(Stage { config, deployment, has_fresh_restarts, checks })
    }

    /// Simulates the planned run with the interpreter.
    fn simulate_plan(self, Plan { settings, deployment }: &Plan) -> Result<Run> {
        let has_liars = !deployment.liars.is_empty();
        let simulation = Simulation {
            settings,
            resources: Resources { threads: 1, disk: None, progress: &|_, _| () },
            deployment,
            environment: &evc_sim::build_environment(settings, deployment, None)?,
            scheme: has_liars
                .then(|| Scheme::new(settings, deployment, self.system))
                .transpose()?,
            script: None,
            advice: None,
            deliveries: None,
            knows_cycle: false,
            seed: settings.seed,
            keeps_states: false,
            needs: Needs::STEPS,
        };
        Ok(simulation.run_interpreted(self.system)?)
    }

    /// Builds the report on the false `lemma`: repeats the run up to the event that falsifies it,
    /// draws the chart, and lists the `evc sim` options that reproduce it.
    fn reproduce_false_lemma(
        self,
        stage: &Stage,
        mut plan: Plan,
        whole: &Trace,
        lemma: evc_verify::FalseLemma,
    ) -> Result<FalseLemma> {
        let evc_verify::FalseLemma { name, words, facts, events, .. } = lemma;
        let last = whole.records().iter().take(events).next_back();
        plan.settings.steps = last.map_or(0, |record| record.step + 1);
        let trace = self.simulate_plan(&plan)?.trace;
        let evc_sim::Settings { seed, steps, schedule, byzantine, .. } = &plan.settings;
        let schedule = if *schedule == Schedule::Random { "random" } else { "timed" };
        let mut options = format!("--schedule {schedule} --seed {seed} --steps {steps}");
        options.extend(byzantine.iter().map(|liars| format!(" --byzantine {liars}")));
        options.extend(stage.has_fresh_restarts.then_some(" --recovery kept"));
        let violated = false_lemma_marks(&name, &trace);
        let drawing = Drawing {
            seed: Some(*seed),
            violated: Some(&violated),
            ..Drawing::new(&plan.deployment, &trace, schedule)
        };
        let chart = drawing.brief_chart();
        let config = stage.config.clone();
        let overrides = self.specification.overrides.clone();
        Ok(FalseLemma { name, words, facts, trace, chart, config, overrides, options })
    }
}

impl Stage<'_> {
    /// Chooses the settings for run number `turn`. Timed runs, which get far, alternate with random
    /// runs, which expose races. If the proof covers Byzantine nodes, every third run has none, and
    /// the other runs have one unless the configuration says otherwise.
    fn plan_run(&self, turn: u64) -> Result<Plan> {
        let is_timed = turn.is_multiple_of(2) || self.deployment.environment.is_ordered;
        let byzantine = self.deployment.configuration.verify.byzantine.as_ref();
        let byzantine = byzantine.unwrap_or(&Byzantine::Any(1));
        let may_lie = self.checks.covers_byzantine_nodes() && !turn.is_multiple_of(3);
        let sets = may_lie.then(|| self.deployment.liars_of(byzantine)).transpose()?;
        let liars =
            sets.iter().flatten().cycle().nth(turn as usize / 2).filter(|it| !it.is_empty());
        let names =
            |liars: &Vec<Loc>| liars.iter().map(|liar| liar.name()).collect::<Vec<_>>().join(",");
        let steps = STEPS.get(turn as usize / 2).or(STEPS.last());
        let settings = evc_sim::Settings {
            seed: turn,
            steps: *steps.expect("there are limits"),
            schedule: if is_timed { Schedule::Timed } else { Schedule::Random },
            byzantine: liars.map(names),
            ..evc_sim::Settings::default()
        };
        let deployment =
            liars.map_or_else(|| self.deployment.clone(), |it| self.deployment.with_liars(it));
        Ok(Plan { settings, deployment })
    }
}
