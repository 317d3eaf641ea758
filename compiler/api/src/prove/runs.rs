//! The simulated runs on which the lemmas are checked before the solver starts.
//!
//! The seeds are fixed, so the result does not depend on the machine. Short runs come first,
//! because they are easier to read.

use std::path::{Path, PathBuf};

use evc_base::counted;
use evc_chart::sequence::{Chart, Violated};
use evc_config::{Byzantine, Failures, Recoveries};
use evc_deduce::Refuter;
use evc_deployment::{Deployment, Reading};
use evc_driver::{Analysis, Files};
use evc_hir::{Expr, ExprKind};
use evc_ir::System;
use evc_prove::Task;
use evc_reference::{Claim, Reference, Verdict};
use evc_runtime::sim::Schedule;
use evc_runtime::trace::Trace;
use evc_runtime::{Loc, Value};
use evc_sim::{Needs, Resources, Run, Scheme, Simulation};

use super::breach::truth;
use super::trial::{beside, has_fresh_restarts, keep_inputs};
use crate::deployment::read;
use crate::discovery;
use crate::drawing::Drawing;
use crate::error::{Diagnostics, Result};
use crate::host::Host;
use crate::verdicts::facts;

/// The number of the runs, unless the user asks for another one.
pub const RUNS: u64 = 12;

/// The limits for the steps of the first, second and later turns through all settings.
const STEPS: [u64; 3] = [40, 150, 400];

/// The greatest number of the events of a run on which lemmas about events are judged. The work for
/// that grows with a power of this number.
const JUDGED_EVENTS_MAX: usize = 40;

/// The result if there is no run.
const NO_RUNS: &str = "no runs: they need a configuration with all parameters, also those of the \
                       proof, and a lemma that they can check";

/// A lemma that is false in a run.
pub struct FalseLemma {
    /// Its name.
    pub name: String,
    /// The part of it that is false and the moment, in words.
    pub words: String,
    /// The values of its variables, each in words.
    pub facts: Vec<String>,
    /// The run, up to that moment.
    pub trace: Trace,
    /// The chart of the run.
    pub chart: Chart,
    /// The path of the configuration.
    pub config: PathBuf,
    /// The options with which `evc sim` repeats the run.
    pub options: String,
}

/// The inputs of the runs.
#[derive(Clone, Copy)]
pub struct Runs<'r> {
    pub files: &'r dyn Files,
    pub host: &'r dyn Host,
    /// The specification, with its path and its automata.
    pub analysis: &'r Analysis,
    pub file: &'r Path,
    pub system: &'r System,
    /// The specification with its proof.
    pub proof: &'r Analysis,
    /// The task whose selected lemmas are checked; all are if it selects none.
    pub task: Task<'r>,
}

/// A configuration, with the checks of the lemmas for its parameters.
struct Stage {
    config: PathBuf,
    deployment: Deployment,
    /// Whether its nodes would restart without their state, which the runs do not let them.
    has_fresh_restarts: bool,
    refuter: Option<Refuter>,
    /// The definition with the proof, and the lemmas about events, which it judges.
    judge: Option<(Reference, Vec<Claim>)>,
}

/// The choices for one run in a stage.
struct Plan {
    settings: evc_sim::Settings,
    deployment: Deployment,
}

/// A false lemma before its run is drawn.
struct Found {
    name: String,
    words: String,
    facts: Vec<String>,
    /// The number of the events that it takes.
    events: usize,
    /// The assumptions that the run still has to meet.
    assumptions: Vec<Expr>,
}

impl Runs<'_> {
    /// The first lemma that one of so many runs shows to be false. They use the configuration that
    /// is `named`, or else some beside the specification.
    pub fn false_lemma(self, named: Option<&Path>, count: u64) -> Result<Option<FalseLemma>> {
        if let Some(named) = named {
            let Reading { sources, findings, deployment } =
                read(self.files, self.analysis.clone(), named)?;
            // The trial shows the warnings.
            Diagnostics::new(&sources, findings).into_warnings()?;
            deployment?;
        }
        let configs = named.map_or_else(|| self.configurations(), |named| vec![named.to_owned()]);
        let stages: Vec<Stage> = configs.into_iter().filter_map(|it| self.stage(it)).collect();
        if stages.is_empty() {
            self.host.proving_result(NO_RUNS);
            return Ok(None);
        }
        let turns = (0..).flat_map(|turn| stages.iter().map(move |stage| (turn, stage)));
        for (turn, stage) in turns.take(count as usize) {
            self.host.proving(Some("checking the lemmas on simulated runs"));
            let plan = stage.plan(turn)?;
            let trace = self.run(&plan)?.trace;
            if let Some(found) = self.refuted(stage, &plan, &trace)
                && let Some(lemma) = self.confirmed(stage, plan, &trace, found)?
            {
                return Ok(Some(lemma));
            }
        }
        self.host.proving_result(&format!("no lemma was found false in {}", counted(count, "run")));
        Ok(None)
    }

    /// The configuration of the trial, and the longest one, which usually has the most nodes and
    /// inputs.
    fn configurations(self) -> Vec<PathBuf> {
        let length = |config: &PathBuf| self.files.text(config).map_or(0, |text| text.len());
        let longest = discovery::beside(self.files, self.file).into_iter().max_by_key(length);
        let mut configs: Vec<PathBuf> =
            beside(self.files, self.file).into_iter().chain(longest).collect();
        configs.dedup();
        configs
    }

    /// `None` if the configuration cannot be used, or the proof does not cover it.
    fn stage(self, config: PathBuf) -> Option<Stage> {
        let deployed =
            |analysis: &Analysis| read(self.files, analysis.clone(), &config).ok()?.deployment.ok();
        let mut deployment = deployed(self.analysis)?;
        let has_own_params = self.proof.hir.params.len() > self.analysis.hir.params.len();
        let values =
            if has_own_params { deployed(self.proof)?.values } else { deployment.values.clone() };
        let has_fresh_restarts = has_fresh_restarts(&mut deployment).ok()?;
        let recovery =
            has_fresh_restarts.then(|| Recoveries { others_keep: true, nodes: Vec::new() });
        deployment.allow(Failures { recovery, ..Failures::default() }).ok()?;
        let refuter = Refuter::new(&self.task, &values);
        let has_intruders = !keep_inputs(&mut deployment.configuration.clone()).is_empty();
        let judge = self.judge(&values, refuter.as_ref()).filter(|_| !has_intruders);
        let has_checks = refuter.is_some() || judge.is_some();
        has_checks.then_some(Stage { config, deployment, has_fresh_restarts, refuter, judge })
    }

    /// The lemmas of a plain proof that the refuter leaves out, and that use no word of proofs.
    fn judge(self, values: &[Value], refuter: Option<&Refuter>) -> Option<(Reference, Vec<Claim>)> {
        let Task { hir, sources, proof, selected, .. } = self.task;
        if evc_deduce::applies(hir, sources) || !Refuter::covers(&self.task, values) {
            return None;
        }
        let reference = Reference::new(hir, sources, values).ok()?;
        let has_word = |expr: &Expr| {
            let bodies = hir.definitions_in([expr]).into_iter().map(|id| &hir[id].body);
            let mut found = false;
            for body in bodies.chain([expr]) {
                body.each(&mut |part| {
                    found |= matches!(part.kind, ExprKind::Constant(id, _)
                        if sources.source(hir[id].span.file).name == "proof.evml");
                });
            }
            found
        };
        let is_judged = |claim: &Claim| {
            let name = reference.name(*claim);
            let body = match *claim {
                Claim::Property(id) => Some(&hir[id].body),
                other => reference.proposition(other),
            };
            body.is_some_and(|body| Some(body.span.file) == proof && !has_word(body))
                && (selected.is_empty() || selected.contains(&name))
                && refuter.is_none_or(|refuter| refuter.lemmas().all(|own| own != name))
        };
        let claims: Vec<Claim> = reference.claims().into_iter().filter(is_judged).collect();
        (!claims.is_empty()).then_some((reference, claims))
    }

    fn run(self, Plan { settings, deployment }: &Plan) -> Result<Run> {
        let has_liars = !deployment.liars.is_empty();
        let simulation = Simulation {
            settings,
            resources: Resources { threads: 1, disk: None, progress: &|_, _| () },
            deployment,
            environment: &evc_sim::environment(settings, deployment, None)?,
            scheme: has_liars
                .then(|| Scheme::new(settings, deployment, self.system))
                .transpose()?,
            script: None,
            deliveries: None,
            seed: settings.seed,
            keeps_states: false,
            needs: Needs::STEPS,
        };
        Ok(simulation.interpreted(self.system)?)
    }

    /// A lemma that is false in a run.
    fn refuted(self, stage: &Stage, plan: &Plan, trace: &Trace) -> Option<Found> {
        let nodes: Vec<Loc> = plan.deployment.config.internal().collect();
        let others: Vec<Loc> = plan.deployment.config.external().collect();
        let by_refuter = stage.refuter.as_ref().and_then(|refuter| {
            let refutation = refuter.refute(trace, &nodes, &others)?;
            let subject = refutation
                .conjunct
                .map_or_else(|| "it".to_owned(), |at| format!("its conjunct {at}"));
            let moment = match (&refutation.place, refutation.events.checked_sub(1)) {
                (_, None) => "before any event".to_owned(),
                (None, Some(last)) => format!("after event {last} of a run"),
                (Some(place), Some(last)) => format!("{place}, in event {last} of a run"),
            };
            let fact = |(name, value): &(String, Value)| match name.contains(' ') {
                true => format!("{name} is {value}"),
                false => format!("`{name}` is {value}"),
            };
            Some(Found {
                words: format!("{subject} is false {moment}"),
                facts: refutation.values.iter().map(fact).collect(),
                events: refutation.events,
                assumptions: refuter.unchecked_assumptions().to_vec(),
                name: refutation.name,
            })
        });
        by_refuter.or_else(|| self.judged(stage.judge.as_ref()?, trace, nodes))
    }

    /// A lemma about events that is false in the shortest possible beginning of a run.
    fn judged(
        self,
        (reference, claims): &(Reference, Vec<Claim>),
        trace: &Trace,
        nodes: Vec<Loc>,
    ) -> Option<Found> {
        let violated = |events: usize| {
            let records = trace.records().iter().take(events).cloned().collect();
            let run = evc_reference::Run::of(&Trace::new(records, trace.summary()))
                .expect("evc has made the trace");
            let verdicts =
                reference.judge(&run.among(nodes.iter().copied()).with_cut(true), claims);
            claims.iter().zip(verdicts).find_map(|(claim, verdict)| match verdict {
                Verdict::Violated(violation) => Some((reference.name(*claim), violation)),
                _ => None,
            })
        };
        let counts: Vec<usize> = (0..=trace.records().len().min(JUDGED_EVENTS_MAX)).collect();
        violated(counts.len() - 1)?;
        let events = counts.partition_point(|events| violated(*events).is_none());
        let (name, violation) = violated(events)?;
        let hir = self.task.hir;
        let constraints = hir.params.iter().filter_map(|param| param.constraint.as_ref());
        Some(Found {
            name,
            words: if events == 0 {
                "it is false before any event"
            } else {
                "it is false in a run"
            }
            .to_owned(),
            facts: facts(&violation),
            events,
            assumptions: constraints.chain(&hir.assumptions).cloned().collect(),
        })
    }

    /// The false lemma with its run up to the last event that it takes; `None` if that run may
    /// break an assumption.
    fn confirmed(
        self,
        stage: &Stage,
        mut plan: Plan,
        whole: &Trace,
        found: Found,
    ) -> Result<Option<FalseLemma>> {
        let Found { name, words, facts, events, assumptions } = found;
        let last = whole.records().iter().take(events).next_back();
        plan.settings.steps = last.map_or(0, |record| record.step + 1);
        let trace = self.run(&plan)?.trace;
        let run = &evc_reference::Run::of(&trace).expect("evc has made the trace");
        let holds = |it: &Expr| truth(it, self.proof, self.files, &stage.config, run) == Some(true);
        if !assumptions.iter().all(holds) {
            return Ok(None);
        }
        let evc_sim::Settings { seed, steps, schedule, byzantine, .. } = &plan.settings;
        let schedule = if *schedule == Schedule::Random { "random" } else { "timed" };
        let mut options = format!("--schedule {schedule} --seed {seed} --steps {steps}");
        options.extend(byzantine.iter().map(|liars| format!(" --byzantine {liars}")));
        options.extend(stage.has_fresh_restarts.then_some(" --recovery kept"));
        let violated = Violated {
            title: format!("violates lemma {name}"),
            events: last.iter().map(|record| (record.event, name.clone())).collect(),
        };
        let drawing = Drawing {
            seed: Some(*seed),
            violated: Some(&violated),
            ..Drawing::new(&plan.deployment, &trace, schedule)
        };
        let chart = drawing.brief_chart();
        Ok(Some(FalseLemma {
            name,
            words,
            facts,
            trace,
            chart,
            config: stage.config.clone(),
            options,
        }))
    }
}

impl Stage {
    /// The choices for its run with a number. Timed runs get far, and random ones have races. With
    /// liars, each third run has none, and the others have one unless the configuration says more.
    fn plan(&self, turn: u64) -> Result<Plan> {
        let is_timed = turn.is_multiple_of(2) || self.deployment.environment.is_ordered;
        let byzantine = self.deployment.configuration.verify.byzantine.as_ref();
        let byzantine = byzantine.unwrap_or(&Byzantine::Any(1));
        let may_lie =
            self.refuter.as_ref().is_some_and(Refuter::has_liars) && !turn.is_multiple_of(3);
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
