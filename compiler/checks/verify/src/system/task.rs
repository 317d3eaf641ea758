//! The input of all rounds: a deployment, and its processes with the observations that claims need.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use evc_base::Diagnostic;
use evc_claims::{GlobalInvariant, Observed, Refused};
use evc_deployment::advice::Advice;
use evc_deployment::{Deployment, DeploymentError, MessageFilter};
use evc_hir::{Expr, ExprKind, Fairness, Hir, Refinement, Selection};
use evc_interp::{Message, Program};
use evc_reference::datum::Universe;
use evc_reference::{Claim, Reference};
use evc_runtime::remote::Remote;
use evc_runtime::rng::Rng;
use evc_runtime::value::Msg;
use evc_runtime::{Loc, Schema};
use evc_search::{Blind, Choice, Lies, Limit, LivenessCheck, Network, Observer, Progress, System};
use evc_spec::Analysis;

use crate::confirm::confirmation::{ProgramUnderTest, Recording, Recordings};
use crate::confirm::step_log::StepLog;
use crate::error::{Outcome, VerifyError, input};
use crate::mixed::lemmas::Lemmas;
use crate::scope::Scope;
use crate::scope::bounds::{Bounds, ReductionKind};
use crate::scope::fairness;
use crate::scope::supervisor::{Meter, Supervisor};
use crate::scope::suspicion::Suspicion;
use crate::system::lowerings::{self, Lowerings};
use crate::system::observations::{Observations, SharedOutputs, reference_message};
use crate::system::observed_fault::{FaultClassifier, has_report};
use crate::system::process::{DifferentialProcess, EnginePair, Unhandled};
use crate::system::program_cache::ProgramCache;
use crate::system::setup::{Setup, Upgrading};
use crate::system::upgrade::{Shadow, Upgrade, Version};

/// Why liveness properties cannot be judged with `[verify.only]`.
const CUT_SHORT: &str = "it is a liveness property, and `[verify.only]` cuts runs short";

/// The supervisor of a verification, and the engines that step its processes.
#[derive(Clone, Copy)]
pub struct Engines<'a> {
    /// Receives the progress, and may end searches.
    pub supervisor: &'a dyn Supervisor,
    /// The program generated from the specification, if its processes are to be stepped together
    /// with the interpreted ones.
    pub generated: Option<&'a Remote>,
    /// The treatment of messages that no process handles.
    pub unhandled: Unhandled,
    /// The lemmas that mixed runs check, if any.
    pub lemmas: Option<&'a dyn Lemmas>,
    /// The trace that mixed runs without another search follow, if any.
    pub advice: Option<&'a Advice>,
}

/// The verification of a deployment.
pub(crate) struct Task<'a> {
    pub(crate) deployment: Deployment,
    pub(crate) reference: Reference,
    pub(crate) bounds: Bounds,
    /// The specification without observations.
    pub(crate) plain: Program,
    pub(crate) supervisor: &'a dyn Supervisor,
    pub(crate) lemmas: Option<&'a dyn Lemmas>,
    pub(crate) advice: Option<&'a Advice>,
    generated: Option<&'a Remote>,
    unhandled: Unhandled,
    pub(crate) upgrade: Option<&'a Arc<Upgrade>>,
    /// The number of parameters in the text; others belong to instances of claims.
    parameters: usize,
    /// Whether searches also observe the fields that no claim reads. Their values can be arguments
    /// of classes.
    pub(crate) observes_whole_values: bool,
    /// The classes with whose values keys are compared. Searches observe them for these values.
    pub(crate) compared: Vec<Observed>,
    /// The claim that a run seems to violate; `None` if a counterexample is no violation.
    pub(crate) suspicion: Option<Arc<Suspicion>>,
    /// The caches that the searches with liars share.
    program_cache: Option<ProgramCache>,
    /// The specification of the deployment with the observations that were needed so far.
    pub(crate) lowerings: Lowerings,
    /// The steps on which the verdicts so far depend.
    pub(crate) recordings: Arc<Recordings>,
    /// The outputs of all steps so far.
    pub(crate) outputs: SharedOutputs,
}

/// A specification that was lowered with observations.
pub(crate) struct Lowered {
    pub(crate) system: Arc<evc_ir::System>,
    observed: Vec<Observed>,
}

/// The processes of a deployment on a network. The processes make observations.
#[derive(Clone)]
pub(crate) struct Observable {
    pub(crate) system: System<DifferentialProcess>,
    pub(crate) observations: Observations,
    /// The steps that the processes have taken.
    pub(crate) step_log: Arc<StepLog>,
    /// The comparison of generated Rust with the interpreter.
    pair: Option<Arc<EnginePair>>,
    filter: Option<Arc<MessageFilter>>,
}

impl<'a> Task<'a> {
    /// The verification of a scope with that lowered specification.
    pub(crate) fn new(
        engines: &Engines<'a>,
        Scope { deployment, bounds, upgrade, .. }: &'a Scope,
        reference: Reference,
        system: &evc_ir::System,
    ) -> Outcome<Self> {
        Ok(Self {
            plain: deployment.program(system)?,
            program_cache: (!deployment.liars.is_empty()).then(ProgramCache::default),
            parameters: deployment.analysis.hir.params.len(),
            observes_whole_values: false,
            compared: Vec::new(),
            suspicion: Some(Arc::default()),
            lowerings: Lowerings::default(),
            recordings: Arc::default(),
            outputs: SharedOutputs::new(deployment.config.internal()),
            deployment: deployment.clone(),
            reference,
            bounds: bounds.clone(),
            supervisor: engines.supervisor,
            lemmas: engines.lemmas,
            advice: engines.advice,
            generated: engines.generated,
            unhandled: engines.unhandled,
            upgrade: upgrade.as_ref(),
        })
    }

    /// The same verification for a deployment to which instances of claims were added.
    pub(crate) fn with_instances(&self, deployment: Deployment) -> Outcome<Self> {
        let system = evc_spec::lower(&deployment.analysis).map_err(VerifyError::NotLowered)?;
        Ok(Self {
            reference: deployment.reference().map_err(input)?,
            plain: deployment.program(&system)?,
            deployment,
            bounds: self.bounds.clone(),
            // Its parameters have other values.
            program_cache: None,
            compared: Vec::new(),
            suspicion: self.suspicion.clone(),
            lowerings: Lowerings::default(),
            recordings: Arc::clone(&self.recordings),
            outputs: self.outputs.clone(),
            ..*self
        })
    }

    /// The specification with observations of some classes, or why they cannot be observed.
    pub(crate) fn lower(&self, observed: &[Observed]) -> Result<Lowered, Refused> {
        let mut observed = observed.to_vec();
        if self.observes_whole_values {
            observed.iter_mut().for_each(|class| class.selection = Selection::Whole);
        }
        let analysis = &self.deployment.analysis;
        let system = match self.upgrade {
            Some(_) => lowerings::lower(&Shadow::text(analysis), &observed),
            None => self.lowerings.get(analysis, &observed),
        };
        let system = system.map_err(|found| self.refusal(found))?;
        Ok(Lowered { system, observed })
    }

    /// Why a specification cannot be lowered: the first diagnostic.
    pub(crate) fn refusal(&self, found: Vec<Diagnostic>) -> Refused {
        let first = found.into_iter().next().expect("a failed lowering has a diagnostic");
        Refused::at(&self.reference, first.primary.span, first.message)
    }

    /// The processes that observe some classes on a network, or why there are none.
    pub(crate) fn observe(
        &self,
        observed: &[Observed],
        network: Network,
    ) -> Outcome<Result<Observable, Refused>> {
        let observable = match self.lower(observed) {
            Ok(lowered) => self.observable(&lowered, network),
            Err(reason) => return Ok(Err(reason)),
        };
        match observable {
            // The system can be installed without observations, so an observed class has caused the
            // error.
            Err(VerifyError::DeploymentError(error))
                if self.setup(network).system(None).is_ok() =>
            {
                Ok(Err(match error {
                    DeploymentError::Process { fault, .. } => Refused::new(fault),
                    error => Refused::new(error),
                }))
            }
            observable => observable.map(Ok),
        }
    }

    /// The processes of a specification with observations on a network.
    fn observable(&self, lowered: &Lowered, network: Network) -> Outcome<Observable> {
        let Lowered { system, observed } = lowered;
        let (program, step_log) = match &self.program_cache {
            Some(program_cache) => program_cache.program(system, || self.compile(system))?,
            None => self.compile(system)?,
        };
        let declared = self.deployment.analysis.hir.messages.len();
        let installed = self.setup(network).installed()?;
        let vacant = installed.iter().filter(|(_, process)| process.is_none());
        let vacant: BTreeSet<Loc> = vacant.map(|(loc, _)| *loc).collect();
        let mut external: BTreeSet<Loc> = self.deployment.config.external().collect();
        // A message to a liar is not an output.
        external.retain(|loc| !self.deployment.liars.contains(loc));
        let observations = Observations {
            schema: program.schema(),
            declared,
            classes: system.messages.len() - declared,
            external,
            fair: fairness::actions(&self.reference),
            heard: BTreeSet::new(),
            addressed: BTreeSet::new(),
            outputs: self.outputs.clone(),
            classifier: FaultClassifier::new(installed).into(),
            fault: None,
            to_liars: self.deployment.liars.iter().map(|liar| (*liar, BTreeSet::new())).collect(),
            seen: self.observes_whole_values.then(BTreeSet::new),
        };
        let pair = |remote| (remote, EnginePair::new(remote, &program, declared, false));
        let generated = self.generated.map(pair);
        let shadow = self.shadow(lowered, &program);
        let upgrade = self.upgrading(shadow.as_ref());
        let setup = Setup { program: &program, upgrade, ..self.setup(network) };
        let classifier = (!observed.is_empty()).then_some(&observations.classifier);
        let (system, filter) = setup.system(generated.as_ref())?;
        let mut system = system.with_vacant(vacant);
        system.prepare(|loc, process| process.record(loc, &step_log, classifier));
        let programs = self.programs(&program, observed, &system)?;
        self.recordings.add(Recording { step_log: Arc::clone(&step_log), programs });
        let pair = generated.map(|(_, pair)| pair);
        Ok(Observable { system, observations, step_log, pair, filter })
    }

    /// The same processes for walks, in a `program` of their own. They record nothing.
    pub(crate) fn walked(
        &self,
        lowered: &Lowered,
        program: &Program,
        network: Network,
    ) -> Outcome<(System<DifferentialProcess>, Option<Arc<MessageFilter>>)> {
        let shadow = self.shadow(lowered, program);
        let upgrade = self.upgrading(shadow.as_ref());
        Setup { program, upgrade, ..self.setup(network) }.walked_system()
    }

    fn upgrading<'s>(&'s self, shadow: Option<&'s Arc<Shadow>>) -> Option<Upgrading<'s>> {
        self.upgrade.map(|upgrade| Upgrading { upgrade, shadow, faults: self.bounds.faults })
    }

    /// The program that makes the observations of the nodes, if they are upgraded.
    fn shadow(&self, lowered: &Lowered, program: &Program) -> Option<Arc<Shadow>> {
        let Lowered { system, observed } = lowered;
        let analysis = &self.deployment.analysis;
        let shadow = |upgrade| Shadow::new(upgrade, analysis, observed, system, program.clone());
        self.upgrade.map(|upgrade| Arc::new(shadow(upgrade)))
    }

    /// The program of a system, with an empty step log for its steps.
    pub(crate) fn compile(&self, system: &evc_ir::System) -> Outcome<(Program, Arc<StepLog>)> {
        let program = self.deployment.counting_program(system)?;
        let versions = self.upgrade.into_iter().flat_map(|upgrade| upgrade.versions());
        let step_log = StepLog::new(versions.map(|version| &version.program).chain([&program]));
        Ok((program, step_log))
    }

    /// The steps of a run, as the program without observations takes them.
    pub(crate) fn record(&self, network: Network, run: &[Choice<Message>]) -> Outcome<Recording> {
        let step_log = StepLog::new([]);
        let (mut system, _) = self.setup(network).system(None)?;
        system.prepare(|loc, process| process.record(loc, &step_log, None));
        let mut state = system.initial().clone();
        for choice in run {
            state = system.take(&state, choice).expect("the run was replayed").state;
        }
        Ok(Recording { step_log, programs: self.programs(&self.plain, &[], &system)? })
    }

    /// The programs that the nodes of a system run, each with its definition.
    fn programs(
        &self,
        program: &Program,
        observed: &[Observed],
        system: &System<DifferentialProcess>,
    ) -> Outcome<Vec<ProgramUnderTest>> {
        let nodes = || self.deployment.config.internal();
        let Some(upgrade) = self.upgrade else {
            let process = |loc| system.initial().process(loc)?.machine().cloned();
            let installed = nodes().map(|loc| (loc, process(loc))).collect();
            return Ok(vec![
                ProgramUnderTest::new(program, &self.reference, installed).observing(observed),
            ]);
        };
        let mut programs = Vec::new();
        for Version { program, reference, numbering, .. } in upgrade.versions() {
            programs.push(
                ProgramUnderTest::install(program, reference, nodes())?
                    .receiving(numbering.clone()),
            );
        }
        if !observed.is_empty() {
            let Analysis { hir, sources, .. } = &Shadow::text(&self.deployment.analysis);
            let shadow = Reference::new(hir, sources, &self.deployment.values).map_err(input)?;
            programs
                .push(ProgramUnderTest::install(program, &shadow, nodes())?.observing(observed));
        }
        Ok(programs)
    }

    /// The processes of the refined specification with that index at some locations, which record
    /// their steps. `text` returns the specification in the form in which it runs.
    pub(crate) fn refined(
        &self,
        index: usize,
        text: fn(&Refinement) -> Hir,
        locs: impl Iterator<Item = Loc>,
    ) -> Outcome<Result<BTreeMap<Loc, Option<DifferentialProcess>>, Refused>> {
        let refinement = &self.deployment.analysis.hir.refinements[index];
        let (program, step_log) = match evc_lower::lower(&text(refinement), &refinement.name) {
            Ok(system) => self.compile(&system)?,
            Err(found) => return Ok(Err(self.refusal(found))),
        };
        let mut nodes = BTreeMap::new();
        let mut installed = BTreeMap::new();
        for loc in locs {
            let mut process = match program.at(loc) {
                Ok(machine) => machine.map(DifferentialProcess::interpreted),
                Err(fault) => return Ok(Err(Refused::new(fault))),
            };
            installed.insert(loc, process.as_ref().and_then(|process| process.machine().cloned()));
            process.iter_mut().for_each(|process| process.record(loc, &step_log, None));
            nodes.insert(loc, process);
        }
        let defined = text(&self.reference.hir().refinements[index]);
        let reference = self.reference.refined(&defined).map_err(input)?;
        let programs = vec![ProgramUnderTest::new(&program, &reference, installed)];
        self.recordings.add(Recording { step_log, programs });
        Ok(Ok(nodes))
    }

    /// The processes without observations on a network.
    pub(crate) fn setup(&self, network: Network) -> Setup<'_> {
        Setup {
            deployment: &self.deployment,
            program: &self.plain,
            network,
            unhandled: self.unhandled,
            lies: self.bounds.lies.as_deref(),
            program_cache: self.program_cache.as_ref(),
            upgrade: self.upgrading(None),
        }
    }

    /// The first messages of the deployment, and the requests of its clients.
    pub(crate) fn messages(&self) -> Outcome<Vec<Msg>> {
        let schema = self.plain.schema();
        Ok(self
            .deployment
            .inputs(&schema)?
            .iter()
            .map(|(_, msg)| reference_message(msg, &schema))
            .collect())
    }

    /// The values that a global invariant reads, or why it cannot be judged.
    pub(crate) fn global_invariant(&self, claim: Claim) -> Result<GlobalInvariant, Refused> {
        if let Some(obstacle) = self.obstacle_to_undelivered(claim) {
            return Err(obstacle);
        }
        let Deployment { config, liars, .. } = &self.deployment;
        GlobalInvariant::new(&self.reference, claim, config.internal(), liars)
    }

    /// The values that occur before any step.
    pub(crate) fn universe(&self) -> Outcome<Universe> {
        Ok(Universe::new(&self.reference, &self.messages()?))
    }

    /// Whether the values of an observed class count as values that occur. They do unless the class
    /// has the arguments of an instance: then each value could lead to a new one.
    pub(crate) fn counts_values(&self, class: &Expr) -> bool {
        let mut has_arguments = false;
        class.each(&mut |part| {
            has_arguments |=
                matches!(part.kind, ExprKind::Param(id) if id.0 as usize >= self.parameters);
        });
        !has_arguments
    }

    /// Whether liars or instances of claims need all values that occur.
    pub(crate) fn needs_all_values(&self) -> bool {
        self.bounds.lies.is_some() || self.observes_whole_values
    }

    /// Tells the supervisor that a run violates a claim, or else faults, although searches go on.
    pub(crate) fn suspect(&self, claim: Option<Claim>) {
        let name = || self.name(claim);
        self.suspicion.iter().for_each(|suspicion| suspicion.keep(self.supervisor, name()));
    }

    /// A claim in a sentence; `None` is the claim that no step faults.
    pub(crate) fn name(&self, claim: Option<Claim>) -> String {
        let Some(claim) = claim else { return "that no step faults".into() };
        format!("the {} {}", self.reference.kind(claim), self.reference.name(claim))
    }

    /// Whether searches forget a part of each state.
    pub(crate) fn forgets(&self) -> bool {
        !self.deployment.configuration.forget.is_empty()
    }

    /// `count` random lies, if there are liars.
    pub(crate) fn some_lies(&self, count: usize, rng: &mut Rng) -> Option<Lies<Message>> {
        let lies = self.bounds.lies.as_deref().filter(|lies| !lies.all().is_empty())?;
        Some(lies.only((0..count).map(|_| rng.below(lies.all().len() as u64) as usize)))
    }

    /// Whether a choice has to be made in the end if it stays possible.
    pub(crate) fn is_due(&self, choice: &Choice<Message>) -> bool {
        fairness::is_due(choice, &self.reference, &self.plain)
    }

    /// Whether a choice has to be made in the end if it is possible again and again.
    pub(crate) fn is_strongly_fair(&self, choice: &Choice<Message>) -> bool {
        let fairness = fairness::of(choice, &self.reference, &self.plain);
        matches!(fairness, Some((_, Fairness::Strong)))
    }

    /// Whether each step that a search computes is a step of some run. A search computes the steps
    /// of a process before it knows whether deadlines allow them, or whether liars can cause them.
    pub(crate) fn takes_computed_steps(&self) -> bool {
        let Bounds { network, lies, .. } = &self.bounds;
        let mut lies = lies.iter().flat_map(|lies| lies.all());
        network.drift.is_none()
            && lies.all(|(_, needs)| network.lies == Network::ANY && needs.is_empty())
    }

    /// Whether there are liars, and a search after their trial uses transactions.
    pub(crate) fn has_transactions_with_liars(&self) -> bool {
        self.bounds.lies.is_some()
            && self.bounds.reductions.contains(&ReductionKind::Order)
            && self.obstacle_to_transactions().is_none()
    }

    /// Why transactions would be unsound, if they would.
    pub(crate) fn obstacle_to_transactions(&self) -> Option<&'static str> {
        let Self { bounds, deployment, .. } = self;
        let is_allowed = bounds.options().allow_transactions(bounds.network);
        let has_cuts = !deployment.environment.cuts.is_empty() && bounds.network.waits();
        let obstacles = [
            (bounds.depth_max.is_some(), "the depth is limited"),
            (!is_allowed, "restarts, deadlines or `copies` make the order of steps matter"),
            (has_cuts, "a cut link can lose any message"),
        ];
        obstacles.into_iter().find_map(|(applies, reason)| applies.then_some(reason))
    }

    /// The reason, if the runs of the deployment are not complete.
    pub(crate) fn cuts_runs(&self) -> Option<Refused> {
        (!self.deployment.configuration.only.is_empty()).then(|| Refused::new(CUT_SHORT))
    }

    /// Why a search may miss runs although it visits every state: with timed delays, there may be
    /// runs in which no time passes. Raises `states` to those of this search.
    pub(crate) fn zeno_limit(
        &self,
        states: &mut u64,
        meter: &mut dyn Meter,
    ) -> Outcome<Option<Limit>> {
        let (system, _) = self.setup(self.bounds.network).system(None)?;
        let options = self.bounds.options();
        let mut progress = |progress: &Progress| {
            *states = progress.states.max(*states);
            meter.watch(progress)
        };
        Ok(match evc_search::has_zeno_run(&system, &options, &mut progress) {
            Ok(stands) => stands.then_some(Limit::Standstill),
            Err(limit) => Some(meter.reason(limit)),
        })
    }

    /// Whether a deadline faults in some run, or the limit that has ended the search for one.
    /// Raises `states` to those of this search.
    pub(crate) fn has_faulting_deadline(
        &self,
        states: &mut u64,
        meter: &mut dyn Meter,
    ) -> Outcome<Result<bool, Limit>> {
        let (system, _) = self.setup(self.bounds.merged(1)).system(None)?;
        let options = self.bounds.options();
        let mut progress = |progress: &Progress| meter.watch(progress);
        let mut filter = Blind::new(|_, _, _| {});
        let check = LivenessCheck::new(&system, &mut filter, &options, &mut progress);
        *states = check.coverage().states.max(*states);
        let schema = self.plain.schema();
        let is_deadline = |choice| matches!(choice, Choice::Act(_, it) if schema.is_deadline(&it));
        let has_one = check.faulting().any(is_deadline);
        Ok(match check.limit() {
            Some(limit) if !has_one => Err(meter.reason(limit)),
            _ => Ok(has_one),
        })
    }
}

impl Observable {
    /// The observer that only removes the observations from the messages of a step.
    pub(crate) fn blind_observer(&self) -> impl Observer<DifferentialProcess> + use<> {
        let mut observations = self.observations.clone();
        Blind::new(move |loc, msg, sends| drop(observations.take(loc, msg, sends)))
    }

    /// Whether a run of the system has an observed fault, so that the protocol need not have it.
    pub(crate) fn has_observed_fault(&self, choices: &[Choice<Message>]) -> bool {
        let mut observations = self.observations.clone();
        let mut state = self.system.initial().clone();
        let mut is_reported = false;
        for choice in choices {
            assert!(self.system.choices(&state).contains(choice), "a search has found the run");
            state = self.system.take_coloured(&state, choice, &mut |loc, msg, sends| {
                is_reported |= has_report(sends);
                observations.take(loc, msg, sends);
                0
            });
        }
        is_reported
    }

    /// Checks that nothing went wrong while the processes were stepped.
    ///
    /// # Errors
    /// If generated Rust and the interpreter differ, or a condition of `[verify.only]` faulted for
    /// a message.
    pub(crate) fn check(&self) -> Outcome {
        self.filter.iter().try_for_each(|filter| filter.check())?;
        match self.pair.as_ref().and_then(|pair| pair.outcome().1) {
            Some(difference) => Err(VerifyError::Difference(difference)),
            None => Ok(()),
        }
    }
}
