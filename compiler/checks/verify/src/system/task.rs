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
use evc_runtime::{Header, Loc, Schema};
use evc_search::{
    Blind, Choice, Faults, Keeping, Lies, Limit, LivenessCheck, Network, Observer, Progress, System,
};
use evc_spec::Analysis;

use crate::error::{Outcome, VerifyError, other_error};
use crate::scope::Scope;
use crate::scope::bounds::Bounds;
use crate::scope::fairness;
use crate::scope::shortcuts::{Feature, Features, Shortcut};
use crate::scope::supervisor::{Meter, Supervisor};
use crate::scope::suspicion::Suspicion;
use crate::system::bound::StateBound;
use crate::system::confirmation::{ProgramUnderTest, Recording, Recordings};
use crate::system::lemmas::Lemmas;
use crate::system::lowerings::{self, Lowerings};
use crate::system::observations::{Observations, SharedOutputs, reference_message};
use crate::system::observed_fault::{FaultClassifier, has_fault_report};
use crate::system::process::{DifferentialProcess, EnginePair, Unhandled};
use crate::system::program_cache::ProgramCache;
use crate::system::setup::{Setup, Upgrading};
use crate::system::step_log::StepLog;
use crate::upgrade::{Shadow, Upgrade, Version};

/// Why liveness properties cannot be judged with `[verify.only]`.
const CUT_SHORT: &str =
    "the search cannot check liveness with `[verify.only]`, which cuts runs short";

/// Why liveness properties cannot be judged with a bound and `--promises possible`.
const BEYOND_THE_BOUND: &str =
    "`--promises possible` needs a run that fulfils the claim, but the bound may exclude that run";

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
    /// A recorded trace that mixed runs follow when there is no exhaustive search.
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
    pub(crate) unhandled: Unhandled,
    /// The condition beyond which searches and runs do not go.
    pub(crate) bound: Option<StateBound>,
    /// The headers of the messages whose undelivered copies are part of the states of some round.
    pub(crate) tracked_headers: BTreeSet<Header>,
    pub(crate) upgrade: Option<&'a Arc<Upgrade>>,
    /// The number of parameters in the specification. Later parameters belong to instances of
    /// claims.
    parameters: usize,
    /// Whether searches also observe the fields that no claim reads. Their values can be arguments
    /// of classes.
    pub(crate) observes_whole_values: bool,
    /// The classes whose values are compared with keys. Searches observe them to collect these
    /// values.
    pub(crate) compared: Vec<Observed>,
    /// The claim that a run seems to violate. It is `None` in a task whose counterexamples are not
    /// violations of the user's claims.
    pub(crate) suspicion: Option<Arc<Suspicion>>,
    /// The caches that the searches with Byzantine nodes share.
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
    /// Whether a search of this system may read `before` as "earlier in the run".
    pub(crate) may_read_earlier: bool,
    /// The comparison of generated Rust with the interpreter.
    pair: Option<Arc<EnginePair>>,
    filter: Option<Arc<MessageFilter>>,
    bound: Option<StateBound>,
}

impl<'a> Task<'a> {
    /// Creates the task for a scope, whose specification has been lowered to `system`.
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
            bound: None,
            tracked_headers: BTreeSet::new(),
            upgrade: upgrade.as_ref(),
        })
    }

    /// Returns a copy of this task for `deployment`, to which instances of claims were added.
    pub(crate) fn with_instances(&self, deployment: Deployment) -> Outcome<Self> {
        let system = evc_spec::lower(&deployment.analysis).map_err(VerifyError::NotLowered)?;
        Ok(Self {
            reference: deployment.reference().map_err(other_error)?,
            plain: deployment.program(&system)?,
            deployment,
            bounds: self.bounds.clone(),
            bound: self.bound.clone(),
            tracked_headers: self.tracked_headers.clone(),
            // The cache cannot be reused, because the parameters of the new deployment have other
            // values.
            program_cache: None,
            compared: Vec::new(),
            suspicion: self.suspicion.clone(),
            lowerings: Lowerings::default(),
            recordings: Arc::clone(&self.recordings),
            outputs: self.outputs.clone(),
            ..*self
        })
    }

    /// Lowers the specification with observations of the classes `observed`, followed by the
    /// classes of the bound. Returns a reason if they cannot be observed.
    pub(crate) fn lower_observed(&self, observed: &[Observed]) -> Result<Lowered, Refused> {
        let mut observed = observed.to_vec();
        if self.observes_whole_values {
            for class in &mut observed {
                class.selection = Selection::Whole;
            }
        }
        observed.extend_from_slice(self.observed_by_bound());
        let analysis = &self.deployment.analysis;
        let system = match self.upgrade {
            Some(_) => {
                lowerings::lower_with_observations(&Shadow::specification(analysis), &observed)
            }
            None => self.lowerings.get_or_lower(analysis, &observed),
        };
        let system = system.map_err(|found| self.lowering_refusal(found))?;
        Ok(Lowered { system, observed })
    }

    /// Returns the classes that the bound reads.
    pub(crate) fn observed_by_bound(&self) -> &[Observed] {
        self.bound.as_ref().map_or(&[], StateBound::observed_classes)
    }

    /// Restricts the system of a lowered specification to the bound, if there is one.
    fn restrict_to_bound(
        &self,
        system: System<DifferentialProcess>,
        lowered: &Lowered,
    ) -> System<DifferentialProcess> {
        match &self.bound {
            Some(bound) => bound.restrict_system(system, lowered.system.messages.len()),
            None => system,
        }
    }

    /// Builds the system on `network` that observes no claims but keeps to the bound.
    fn system_without_claims(&self, network: Network) -> Outcome<System<DifferentialProcess>> {
        if self.bound.is_none() {
            return Ok(self.setup(network).build_system(None)?.0);
        }
        Ok(self.system_observing(&[], network)?.map_err(other_error)?.system)
    }

    /// Converts the first diagnostic of a failed lowering into the reason for rejecting a claim.
    pub(crate) fn lowering_refusal(&self, found: Vec<Diagnostic>) -> Refused {
        let first = found.into_iter().next().expect("a failed lowering has a diagnostic");
        Refused::at(&self.reference, first.primary.span, first.message)
    }

    /// Builds the system on `network` whose processes observe the classes `observed`, or returns
    /// why they cannot be observed.
    pub(crate) fn system_observing(
        &self,
        observed: &[Observed],
        network: Network,
    ) -> Outcome<Result<Observable, Refused>> {
        let observable = match self.lower_observed(observed) {
            Ok(lowered) => self.build_observable(&lowered, network),
            Err(reason) => return Ok(Err(reason)),
        };
        match observable {
            // The system can be installed without observations, so an observed class has caused the
            // error.
            Err(VerifyError::DeploymentError(error))
                if self.setup(network).build_system(None).is_ok() =>
            {
                Ok(Err(match error {
                    DeploymentError::Process { fault, .. } => Refused::new(fault),
                    error => Refused::new(error),
                }))
            }
            observable => observable.map(Ok),
        }
    }

    /// Builds the system for `lowered` on `network`, and registers its steps for confirmation by
    /// the reference interpreter.
    fn build_observable(&self, lowered: &Lowered, network: Network) -> Outcome<Observable> {
        let Lowered { system, observed } = lowered;
        let (program, step_log) = match &self.program_cache {
            Some(program_cache) => {
                program_cache.get_or_compile(system, || self.compile_with_step_log(system))?
            }
            None => self.compile_with_step_log(system)?,
        };
        let declared = self.deployment.analysis.hir.messages.len();
        let installed = self.setup(network).install_plain_processes()?;
        let vacant = installed.iter().filter(|(_, process)| process.is_none());
        let vacant: BTreeSet<Loc> = vacant.map(|(loc, _)| *loc).collect();
        let mut external: BTreeSet<Loc> = self.deployment.config.external().collect();
        // A message to a Byzantine node is not an output.
        external.retain(|loc| !self.deployment.liars.contains(loc));
        let observations = Observations {
            schema: program.schema(),
            declared,
            classes: system.messages.len() - declared - self.observed_by_bound().len(),
            external,
            fair: fairness::fair_action_headers(&self.reference),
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
        let shadow = self.create_shadow(lowered, &program);
        let upgrade = self.upgrading(shadow.as_ref());
        let setup = Setup { program: &program, upgrade, ..self.setup(network) };
        let classifier = (!observed.is_empty()).then_some(&observations.classifier);
        let (system, filter) = setup.build_system(generated.as_ref())?;
        let features = self.features(network);
        let postpones_boots = self.may_take(Shortcut::Boots, &features);
        let system = if postpones_boots { system.with_vacant(vacant) } else { system };
        let mut system = self.restrict_to_bound(system, lowered);
        system.update_initial_processes(|loc, process| {
            process.start_recording(loc, &step_log, classifier)
        });
        let programs = self.programs_under_test(&program, observed, &system)?;
        self.recordings.add(Recording { step_log: Arc::clone(&step_log), programs });
        let pair = generated.map(|(_, pair)| pair);
        let bound = self.bound.clone();
        let may_read_earlier = self.may_take(Shortcut::Earlier, &features);
        let mut observable =
            Observable { system, observations, step_log, may_read_earlier, pair, filter, bound };
        self.track_undelivered(&mut observable, std::iter::empty())?;
        Ok(observable)
    }

    /// Builds the system for `lowered` that random walks use. Its processes run `program`, and
    /// neither memoize nor record their steps.
    pub(crate) fn system_for_walks(
        &self,
        lowered: &Lowered,
        program: &Program,
        network: Network,
    ) -> Outcome<(System<DifferentialProcess>, Option<Arc<MessageFilter>>)> {
        let shadow = self.create_shadow(lowered, program);
        let upgrade = self.upgrading(shadow.as_ref());
        let (system, filter) =
            Setup { program, upgrade, ..self.setup(network) }.build_uncached_system()?;
        Ok((self.restrict_to_bound(system, lowered), filter))
    }

    fn upgrading<'s>(&'s self, shadow: Option<&'s Arc<Shadow>>) -> Option<Upgrading<'s>> {
        self.upgrade.map(|upgrade| Upgrading { upgrade, shadow, faults: self.bounds.faults })
    }

    /// In an upgrade, creates the shadow that makes the observations of the nodes.
    fn create_shadow(&self, lowered: &Lowered, program: &Program) -> Option<Arc<Shadow>> {
        let Lowered { system, observed } = lowered;
        let analysis = &self.deployment.analysis;
        let shadow = |upgrade| Shadow::new(upgrade, analysis, observed, system, program.clone());
        self.upgrade.map(|upgrade| Arc::new(shadow(upgrade)))
    }

    /// Compiles `system` into a program that counts its branches, and creates an empty step log for
    /// it.
    pub(crate) fn compile_with_step_log(
        &self,
        system: &evc_ir::System,
    ) -> Outcome<(Program, Arc<StepLog>)> {
        let program = self.deployment.counting_program(system)?;
        let versions = self.upgrade.into_iter().flat_map(|upgrade| upgrade.versions());
        let step_log = StepLog::new(versions.map(|version| &version.program).chain([&program]));
        Ok((program, step_log))
    }

    /// Takes the choices of `run` in the program without observations, and returns a recording of
    /// the steps.
    pub(crate) fn record_run(
        &self,
        network: Network,
        run: &[Choice<Message>],
    ) -> Outcome<Recording> {
        let step_log = StepLog::new([]);
        let (mut system, _) = self.setup(network).build_system(None)?;
        system
            .update_initial_processes(|loc, process| process.start_recording(loc, &step_log, None));
        let mut state = system.initial().clone();
        for choice in run {
            state = system.take_choice(&state, choice).expect("the run was replayed").state;
        }
        Ok(Recording { step_log, programs: self.programs_under_test(&self.plain, &[], &system)? })
    }

    /// Returns the programs that the nodes of `system` run, each paired with its reference
    /// interpreter.
    fn programs_under_test(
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
                ProgramUnderTest::new(program, &self.reference, installed).with_observed(observed),
            ]);
        };
        let mut programs = Vec::new();
        for Version { program, reference, numbering, .. } in upgrade.versions() {
            programs.push(
                ProgramUnderTest::install(program, reference, nodes())?
                    .with_numbering(numbering.clone()),
            );
        }
        if !observed.is_empty() {
            let Analysis { hir, sources, .. } = &Shadow::specification(&self.deployment.analysis);
            let shadow =
                Reference::new(hir, sources, &self.deployment.values).map_err(other_error)?;
            programs.push(
                ProgramUnderTest::install(program, &shadow, nodes())?.with_observed(observed),
            );
        }
        Ok(programs)
    }

    /// Installs the specification of refinement `index` at `locs`, with processes that record their
    /// steps. `text` returns that specification in the form in which it should run.
    pub(crate) fn install_refined(
        &self,
        index: usize,
        text: fn(&Refinement) -> Hir,
        locs: impl Iterator<Item = Loc>,
    ) -> Outcome<Result<BTreeMap<Loc, Option<DifferentialProcess>>, Refused>> {
        let refinement = &self.deployment.analysis.hir.refinements[index];
        let (program, step_log) = match evc_lower::lower(&text(refinement), &refinement.name) {
            Ok(system) => self.compile_with_step_log(&system)?,
            Err(found) => return Ok(Err(self.lowering_refusal(found))),
        };
        let mut nodes = BTreeMap::new();
        let mut installed = BTreeMap::new();
        for loc in locs {
            let mut process = match program.at(loc) {
                Ok(machine) => machine.map(DifferentialProcess::interpreted),
                Err(fault) => return Ok(Err(Refused::new(fault))),
            };
            installed.insert(loc, process.as_ref().and_then(|process| process.machine().cloned()));
            if let Some(process) = &mut process {
                process.start_recording(loc, &step_log, None);
            }
            nodes.insert(loc, process);
        }
        let defined = text(&self.reference.hir().refinements[index]);
        let reference = self.reference.refined(&defined).map_err(other_error)?;
        let programs = vec![ProgramUnderTest::new(&program, &reference, installed)];
        self.recordings.add(Recording { step_log, programs });
        Ok(Ok(nodes))
    }

    /// Returns the setup of the processes without observations on `network`.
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

    /// Returns the initial messages of the deployment and the requests of its clients.
    pub(crate) fn input_messages(&self) -> Outcome<Vec<Msg>> {
        let schema = self.plain.schema();
        Ok(self
            .deployment
            .inputs(&schema)?
            .iter()
            .map(|(_, msg)| reference_message(msg, &schema))
            .collect())
    }

    /// Returns the description of the values that the global `claim` reads, or why the claim cannot
    /// be judged.
    pub(crate) fn global_invariant(&self, claim: Claim) -> Result<GlobalInvariant, Refused> {
        if let Some(obstacle) = self.obstacle_to_undelivered(claim) {
            return Err(obstacle);
        }
        let Deployment { config, liars, .. } = &self.deployment;
        GlobalInvariant::new(&self.reference, claim, config.internal(), liars)
    }

    /// The values that occur before any step.
    pub(crate) fn initial_universe(&self) -> Outcome<Universe> {
        Ok(Universe::new(&self.reference, &self.input_messages()?))
    }

    /// Returns whether the values of the observed `class` count as values that occur. They do not
    /// if the class uses the arguments of an instance, because each value could then lead to a new
    /// value.
    pub(crate) fn counts_as_occurring(&self, class: &Expr) -> bool {
        let mut has_arguments = false;
        class.for_each_subexpr(&mut |part| {
            has_arguments |=
                matches!(part.kind, ExprKind::Param(id) if id.0 as usize >= self.parameters);
        });
        !has_arguments
    }

    /// Returns whether Byzantine nodes or instances of claims need all values that occur.
    pub(crate) fn needs_all_values(&self) -> bool {
        self.bounds.lies.is_some() || self.observes_whole_values
    }

    /// Tells the supervisor that a run violates `claim`, or fails at run time if that is `None`.
    /// The searches continue.
    pub(crate) fn announce_violation(&self, claim: Option<Claim>) {
        let name = || self.describe_claim(claim);
        if let Some(suspicion) = &self.suspicion {
            suspicion.record_violated_claim(self.supervisor, name());
        }
    }

    /// Describes `claim` for use in a sentence, by its kind and name. `None` gives "that no step
    /// faults".
    pub(crate) fn describe_claim(&self, claim: Option<Claim>) -> String {
        let Some(claim) = claim else { return "that no step faults".into() };
        format!("the {} {}", self.reference.kind(claim), self.reference.name(claim))
    }

    /// Whether searches forget a part of each state.
    pub(crate) fn uses_forgetting(&self) -> bool {
        !self.deployment.configuration.forget.is_empty()
    }

    /// Makes `lies` the messages that Byzantine nodes send, with the shortcuts that the task
    /// allows.
    pub(crate) fn set_lies(&mut self, mut lies: Lies<Message>) {
        if !self.bounds.shortcuts.contains(&Shortcut::Replay) {
            lies = lies.without_replacing();
        }
        if !self.bounds.shortcuts.contains(&Shortcut::Lies) {
            lies = lies.without_merging();
        }
        self.bounds.lies = Some(lies.into());
    }

    /// Turns off the shortcuts that all rounds for `claims` share, if a feature of any round
    /// excludes them. Each round decides on the other shortcuts.
    pub(crate) fn restrict_shared_shortcuts(&mut self, claims: &[Claim]) {
        let reads_undelivered = claims.iter().any(|claim| self.reads_undelivered(*claim));
        let features =
            self.features(self.bounds.network).with(Feature::Undelivered, reads_undelivered);
        for shortcut in [Shortcut::Proof, Shortcut::Replay, Shortcut::Lies] {
            if features.obstacle_to(shortcut).is_some() {
                self.bounds.shortcuts.remove(&shortcut);
            }
        }
    }

    /// Picks `count` random Byzantine messages, or returns `None` if there are none.
    pub(crate) fn sample_lies(&self, count: usize, rng: &mut Rng) -> Option<Lies<Message>> {
        let lies = self.bounds.lies.as_deref().filter(|lies| !lies.all().is_empty())?;
        Some(lies.only((0..count).map(|_| rng.below(lies.all().len() as u64) as usize)))
    }

    /// Returns whether fairness requires `choice` to be made eventually if it stays possible.
    pub(crate) fn is_due(&self, choice: &Choice<Message>) -> bool {
        fairness::is_due(choice, &self.reference, &self.plain)
    }

    /// Returns whether `choice` is a strongly fair action, which has to happen eventually if it is
    /// enabled infinitely often.
    pub(crate) fn is_strongly_fair(&self, choice: &Choice<Message>) -> bool {
        let fairness = fairness::fair_action_of_choice(choice, &self.reference, &self.plain);
        matches!(fairness, Some((_, Fairness::Strong)))
    }

    /// Returns whether every step that a search computes occurs in some run. That may not be so,
    /// because a search computes the steps of a process before it knows whether deadlines allow
    /// them, or whether Byzantine nodes can cause them.
    pub(crate) fn computed_steps_occur(&self) -> bool {
        let Bounds { network, lies, .. } = &self.bounds;
        let mut lies = lies.iter().flat_map(|lies| lies.all());
        network.drift.is_none()
            && lies.all(|(_, needs)| network.lies == Network::ANY && needs.is_empty())
    }

    /// Returns the features that all searches of this task have on `network`.
    pub(crate) fn features(&self, network: Network) -> Features {
        let bounds = &self.bounds;
        Features::of_system(&self.deployment, network)
            .with(Feature::Undelivered, !self.headers_of_bound().is_empty())
            .with(Feature::OtherOrder, bounds.route.is_some())
            .with(Feature::DepthLimit, bounds.depth_max.is_some())
            .with(Feature::Upgrade, self.upgrade.is_some())
            .with(Feature::Faults, bounds.faults == Faults::Allowed)
    }

    /// Returns whether a search with `features` may take `shortcut`.
    pub(crate) fn may_take(&self, shortcut: Shortcut, features: &Features) -> bool {
        self.bounds.shortcuts.contains(&shortcut) && features.obstacle_to(shortcut).is_none()
    }

    /// Returns whether there are Byzantine nodes and the search after the trial uses transactions.
    pub(crate) fn has_transactions_with_liars(&self) -> bool {
        self.bounds.lies.is_some()
            && self.may_take(Shortcut::Transactions, &self.features(self.bounds.network))
    }

    /// Returns the reason why claims about complete runs cannot be judged, if runs are cut short by
    /// `[verify.only]`, or by a bound together with `--promises possible`.
    pub(crate) fn obstacle_to_liveness(&self) -> Option<Refused> {
        if self.bound.is_some() && self.bounds.keeping == Keeping::Possible {
            return Some(Refused::new(BEYOND_THE_BOUND));
        }
        (!self.deployment.configuration.only.is_empty()).then(|| Refused::new(CUT_SHORT))
    }

    /// Searches for a Zeno run, in which no time passes although delays are timed. Other searches
    /// miss runs if there is one. Returns `Limit::Standstill` in that case, or the limit that ended
    /// this search. Raises `states` to the number of states visited.
    pub(crate) fn search_for_zeno_run(
        &self,
        states: &mut u64,
        meter: &mut dyn Meter,
    ) -> Outcome<Option<Limit>> {
        let system = self.system_without_claims(self.bounds.network)?;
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

    /// Returns whether an action with a deadline fails at run time in some run, or the limit that
    /// ended the search for such a run. Raises `states` to the number of states visited.
    pub(crate) fn has_faulting_deadline(
        &self,
        states: &mut u64,
        meter: &mut dyn Meter,
    ) -> Outcome<Result<bool, Limit>> {
        let system = self.system_without_claims(self.bounds.merging_network(1))?;
        let options = self.bounds.options();
        let mut progress = |progress: &Progress| meter.watch(progress);
        let mut filter = Blind::new(|_, _, _| {});
        let check = LivenessCheck::new(&system, &mut filter, &options, &mut progress);
        *states = check.coverage().states.max(*states);
        let schema = self.plain.schema();
        let is_deadline = |choice| matches!(choice, Choice::Act(_, it) if schema.is_deadline(&it));
        let has_one = check.faulting_choices().any(is_deadline);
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
        Blind::new(move |loc, msg, sends| drop(observations.extract_observations(loc, msg, sends)))
    }

    /// Returns whether an observed class fails at run time in the run with `choices`. The protocol
    /// itself then need not have that run.
    pub(crate) fn has_observed_fault(&self, choices: &[Choice<Message>]) -> bool {
        let mut observations = self.observations.clone();
        let mut state = self.system.initial().clone();
        let mut is_reported = false;
        for choice in choices {
            assert!(self.system.choices(&state).contains(choice), "a search has found the run");
            state = self.system.take_coloured(&state, choice, &mut |loc, msg, sends| {
                is_reported |= has_fault_report(sends);
                observations.extract_observations(loc, msg, sends);
                0
            });
        }
        is_reported
    }

    /// Checks that nothing went wrong while the processes were stepped.
    ///
    /// # Errors
    /// If generated Rust and the interpreter differ, a condition of `[verify.only]` faulted for a
    /// message, or the bound had no value in a state.
    pub(crate) fn check_stepping_errors(&self) -> Outcome {
        self.filter.iter().try_for_each(|filter| filter.check_no_failure())?;
        self.bound.iter().try_for_each(StateBound::check_evaluation_errors)?;
        match self.pair.as_ref().and_then(|pair| pair.comparison_result().1) {
            Some(difference) => Err(VerifyError::Difference(difference)),
            None => Ok(()),
        }
    }
}
