//! Runs the processes of any engine in the environment that the settings describe.

use std::io::{self, Write};
use std::sync::Arc;

use evc_deployment::advice::{self, Advice, Followed};
use evc_deployment::history::Journal;
use evc_deployment::{Deployment, posted_from_message};
use evc_runtime::sim::{Network, Options, Schedule, Step, World};
use evc_runtime::trace::{Choice, End, Happening, Posted, Trace, Written};
use evc_runtime::{Header, Loc, Process, Schema};

use crate::adversary::{Adversary, Scheme};
use crate::ending::{EndTest, Tolerance};
use crate::error::{Outcome, SimError, invalid_input_error};
use crate::follower::Follower;
use crate::injection::Injector;
use crate::network::Environment;
use crate::recording::{Needs, Recording, Spool};
use crate::replay::Recorded;
use crate::seeds::Resources;
use crate::settings::Settings;
use crate::{crash, replay};

/// The note for a replay that has the steps of its trace, but not its end.
const OTHER_END: &str =
    "the run has the steps of the trace, but cannot end or repeat as the trace says\n";

/// The delivery of one message, in a form that the simulator can replay.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Delivery {
    /// The ID of the message.
    pub message: u64,
    /// The time of the delivery. Without a clock, each step takes a millisecond.
    pub time_ms: u64,
}

/// All inputs of a run except the engine.
#[derive(Clone)]
pub struct Simulation<'a> {
    /// The schedule and the limits.
    pub settings: &'a Settings,
    /// The threads and the disk.
    pub resources: Resources<'a>,
    /// The specification with its configuration.
    pub deployment: &'a Deployment,
    /// The network and the crashes.
    pub environment: &'a Environment,
    /// The behaviour of the Byzantine nodes, if there are any.
    pub scheme: Option<Arc<Scheme>>,
    /// The trace to replay, if there is one.
    pub script: Option<&'a Recorded>,
    /// The trace that the run follows before its schedule takes over, if there is one.
    pub advice: Option<&'a Advice>,
    /// The steps that an attacker has chosen, if there is one.
    pub deliveries: Option<&'a [Delivery]>,
    /// Whether the cycle of the script or the advice is known to return to its first state. The
    /// processes of the reference interpreter have their whole history, so they never recur.
    pub knows_cycle: bool,
    /// The seed of all random choices.
    pub seed: u64,
    /// Whether to record the states of processes.
    pub keeps_states: bool,
    /// The parts of the run that are needed after its end.
    pub needs: Needs,
}

/// A finished run.
pub struct Run {
    /// The trace of the run, or only the excerpt that [`Simulation::needs`] specifies.
    pub trace: Trace,
    /// The temporary file with all steps, if the run is long and the text of its trace is needed.
    spool: Option<Spool>,
    /// The network, for the partitions in charts.
    pub network: Network,
    /// Times and states, if they were recorded.
    pub journal: Option<Journal>,
    /// Notes for the user, one per line.
    pub notes: String,
    /// Whether the default limit of steps has ended the run.
    pub is_at_default_limit: bool,
    /// The steps of the advice that the run has taken, if it followed advice.
    pub followed: Option<Followed>,
}

impl Run {
    /// Wraps the `trace` of a run that another program has made, on an unknown network.
    pub fn recorded(trace: Trace, journal: Option<Journal>) -> Self {
        Self {
            trace,
            spool: None,
            network: Network::PERFECT,
            journal,
            notes: String::new(),
            is_at_default_limit: false,
            followed: None,
        }
    }

    /// Writes the trace as JSON Lines.
    pub fn write_trace(&self, out: &mut dyn Write) -> io::Result<()> {
        match &self.spool {
            Some(spool) => spool.write_full_trace(&self.trace, out),
            None => out.write_all(self.trace.to_json_lines().as_bytes()),
        }
    }
}

/// A world before its first step, with the network and the requests that its seed has chosen.
pub struct Start<P: Process, S: Schema<Msg = P::Msg>> {
    /// The processes, with the first messages in flight.
    pub world: World<P, S>,
    /// The network of the world.
    pub network: Network,
    /// The requests of clients.
    pub posted: Vec<Posted>,
    injector: Injector,
}

impl Simulation<'_> {
    /// Returns the locations at which processes run: the honest nodes and the twins.
    pub fn process_locations(&self) -> impl Iterator<Item = Loc> {
        let twins = self.scheme.iter().flat_map(|scheme| scheme.twins.iter().copied());
        self.deployment.config.internal().chain(twins)
    }

    /// Simulates a run of the processes `nodes`: replays the script or the attacker's deliveries if
    /// there are any, and otherwise follows the schedule.
    pub(crate) fn run<P: Process>(
        &self,
        schema: impl Schema<Msg = P::Msg> + Clone,
        nodes: Vec<(Loc, Option<P>)>,
    ) -> Outcome<Run> {
        let (twins, nodes): (Vec<_>, Vec<_>) =
            nodes.into_iter().partition(|(loc, _)| self.deployment.liars.contains(loc));
        let adversary = self.scheme.as_ref().map(|scheme| {
            let twins = twins.into_iter().filter_map(|(loc, node)| Some((loc, node?)));
            Adversary::new(scheme, self.seed, &schema, twins)
        });
        let start = self.initial_world(schema, nodes)?;
        match (self.script, self.deliveries) {
            (Some(script), _) => self.replay(start, script),
            (None, Some(deliveries)) => self.replay_deliveries(start, deliveries),
            (None, None) => self.run_to_completion(start, adversary),
        }
    }

    /// Builds the world before the first step, with the initial messages and the clients' requests
    /// in flight.
    pub fn initial_world<P: Process, S: Schema<Msg = P::Msg> + Clone>(
        &self,
        schema: S,
        nodes: Vec<(Loc, Option<P>)>,
    ) -> Outcome<Start<P, S>> {
        let Self { deployment, script, .. } = self;
        let config = &deployment.config;
        let mut injector = Injector::new(&deployment.environment, self.seed);
        let times = deployment.arrivals().into_iter().map(|at| injector.pick_time_ms(&at));
        let messages: Vec<_> = times.zip(deployment.messages(&schema)?).collect();
        let requests: Vec<_> = match script {
            Some(script) => {
                let recorded = replay::typed_posted_messages(&script.posted, config, &schema)?;
                recorded.into_iter().map(|request| (0, request)).collect()
            }
            None if let Some(advice) = self.advice => {
                // A request that is no longer a valid message is dropped, so its step is skipped.
                let typed = |it: &Posted| {
                    Some((0, (it.to, advice::message_from_posted(it, config, &schema)?)))
                };
                advice.posted.iter().filter_map(typed).collect()
            }
            None => deployment
                .clients(&schema)?
                .iter()
                .flat_map(|client| injector.pick_requests(client))
                .collect(),
        };
        let posted = match script {
            Some(script) => script.posted.clone(),
            None => requests
                .iter()
                .map(|(_, (to, msg))| posted_from_message(&schema, *to, msg))
                .collect(),
        };
        let network = injector.configure_network(self.environment.network.clone());
        let options = Options {
            seed: self.seed,
            schedule: self.settings.schedule,
            network: network.clone(),
            crashes: self.environment.pick_crashes(self.seed),
            boot: config.boot,
        };
        let drift = self.deployment.environment.drift;
        let mut world = World::drifting(schema, nodes, config.external().collect(), options, drift);
        let first = world.summary().pending + messages.len() as u64;
        injector.requests = first..first + requests.len() as u64;
        for (time_ms, (to, msg)) in messages.into_iter().chain(requests) {
            if !world.post_after(time_ms, to, msg) {
                return Err(invalid_input_error(format!(
                    "an initial message goes to `{to}`, which is not a node"
                )));
            }
        }
        Ok(Start { world, network, posted, injector })
    }

    /// Builds the run whose steps the caller has chosen: `trace` leads from the given start to the
    /// world `ended`.
    pub fn run_from_chosen_steps<P: Process, S: Schema<Msg = P::Msg>>(
        &self,
        Start { world, network, injector, .. }: Start<P, S>,
        ended: &World<P, S>,
        trace: Trace,
    ) -> Outcome<Run> {
        let trace = trace.with_liars(self.deployment.liars.clone());
        let text = trace.to_json_lines();
        let script = Written::read(&text).map_err(invalid_input_error)?;
        let (journal, end) = self.journal_and_end_by_replay(world, &injector, &script)?;
        let trace = trace.with_end(end);
        let notes = crash::notes_on_missed_crashes(ended);
        Ok(Run {
            trace,
            spool: None,
            network,
            journal,
            notes,
            is_at_default_limit: false,
            followed: None,
        })
    }

    /// Replays a recorded run.
    fn replay<P: Process, S: Schema<Msg = P::Msg>>(
        &self,
        Start { mut world, injector, .. }: Start<P, S>,
        script: &Recorded,
    ) -> Outcome<Run> {
        let mut end_test = self.end_test_for_replay(script.head.end, &injector);
        let mut recording = Recording::new(self.needs.clone(), self.resources.disk.clone());
        let mut recorder = self.new_recorder(&world);
        let summary = script.for_each_step(|line| {
            end_test.expect_step(world.steps(), &world);
            let step = world.follow(line)?;
            end_test.record_step(&step, &world);
            if let Some(recorder) = &mut recorder {
                recorder.record_step(&step, &world);
            }
            recording.push(step, &world)
        })?;
        world.confirm(&summary)?;
        let (trace, spool) = recording.finish(&world)?;
        let trace = trace.with_liars(script.head.liars.clone()).with_posted(script.posted.clone());
        let is_cut = script.is_live() && self.is_incomplete(&world);
        let end = if is_cut { Ok(End::Cut) } else { end_test.finish(&world) };
        Ok(Run {
            trace: trace.with_end(end.unwrap_or(End::Cut)),
            spool,
            network: Network::PERFECT,
            journal: recorder.map(|recorder| recorder.journal),
            notes: if end.is_ok() { String::new() } else { OTHER_END.to_owned() },
            is_at_default_limit: false,
            followed: None,
        })
    }

    /// Returns the test that a replay has the `end` of its trace. All its steps are those of the
    /// trace, so `[verify.forget]` can vouch for the data that it forgets.
    fn end_test_for_replay<P: Process>(&self, end: End, injector: &Injector) -> EndTest<'_, P> {
        let tolerance = if self.knows_cycle { Tolerance::Anything } else { Tolerance::Forgotten };
        EndTest::new(self.deployment, end, injector.requests.clone(), tolerance)
    }

    /// Builds the run in which the attacker's `deliveries` are performed in order.
    fn replay_deliveries<P: Process, S: Schema<Msg = P::Msg>>(
        &self,
        Start { mut world, posted, .. }: Start<P, S>,
        deliveries: &[Delivery],
    ) -> Outcome<Run> {
        let mut records = Vec::new();
        let mut recorder = self.new_recorder(&world);
        for delivery in deliveries {
            let step = world.choose_at(Choice::Deliver(delivery.message), delivery.time_ms);
            let step = step.map_err(|refusal| SimError::Unrepeatable {
                step: world.steps(),
                reason: refusal.to_string(),
            })?;
            if let Some(recorder) = &mut recorder {
                recorder.record_step(&step, &world);
            }
            let Step::Event(record) = step else { panic!("a delivery is an event") };
            records.push(*record);
        }
        let is_cut = self.is_incomplete(&world);
        let trace = Trace::new(records, world.summary()).with_posted(posted).with_cut(is_cut);
        Ok(Run::recorded(trace, recorder.map(|recorder| recorder.journal)))
    }

    /// Steps the world until nothing is left to do or a limit is reached. If there is advice, its
    /// steps are taken first, and the run ends as the advice does if it can.
    fn run_to_completion<P: Process, S: Schema<Msg = P::Msg>>(
        &self,
        Start { mut world, network, posted, mut injector }: Start<P, S>,
        mut adversary: Option<Adversary<P>>,
    ) -> Outcome<Run> {
        let mut recording = Recording::new(self.needs.clone(), self.resources.disk.clone());
        let mut recorder = self.new_recorder(&world);
        let mut followed = None;
        let mut advised_end = None;
        if let Some(advice) = self.advice {
            let requests = injector.requests.clone();
            let tolerance = if self.knows_cycle { Tolerance::Anything } else { Tolerance::Nothing };
            let end_test = EndTest::new(self.deployment, advice.end, requests, tolerance);
            let mut follower = Follower::new(advice, self.deployment, &world, end_test)?;
            while world.steps() < self.settings.steps
                && let Some(step) = follower.step(&mut world)
            {
                if let Some(recorder) = &mut recorder {
                    recorder.record_step(&step, &world);
                }
                recording.push(step, &world)?;
            }
            injector.deduct_past_failures(world.summary());
            advised_end = follower.finish(&world);
            followed = Some(follower.followed);
        }
        let is_late = |world: &mut World<P, S>| {
            let next_ms = |world: &mut World<P, S>| world.next_ms().unwrap_or(world.now_ms());
            self.settings.duration_ms.is_some_and(|end_ms| next_ms(world) > end_ms)
        };
        while advised_end.is_none()
            && world.steps() < self.settings.steps
            && (injector.is_restarting() || !is_late(&mut world))
            && let Some(step) = injector.inject_failure(&mut world).or_else(|| match &mut adversary
            {
                Some(adversary) => adversary.step(&mut world),
                None => world.step(),
            })
        {
            if let Some(recorder) = &mut recorder {
                recorder.record_step(&step, &world);
            }
            recording.push(step, &world)?;
        }
        let (trace, spool) = recording.finish(&world)?;
        let is_cut = injector.is_restarting() || self.is_incomplete(&world);
        let liars = self.deployment.liars.clone();
        let trace = trace.with_liars(liars).with_posted(posted);
        let trace = match advised_end {
            Some(end) => trace.with_end(end),
            None => trace.with_cut(is_cut),
        };
        let mut notes = crash::notes_on_missed_crashes(&world);
        let steps = world.steps();
        let is_at_default_limit =
            steps == Settings::STEPS && self.settings.steps == Settings::STEPS;
        if is_at_default_limit {
            notes.push_str(&format!("stopped after {steps} steps: `--steps` allows more\n"));
        }
        let journal = recorder.map(|recorder| recorder.journal);
        Ok(Run { trace, spool, network, journal, notes, is_at_default_limit, followed })
    }

    /// Returns whether the run in `world` is incomplete: a message is in flight, or a fair action
    /// is enabled.
    pub fn is_incomplete<P: Process, S: Schema<Msg = P::Msg>>(&self, world: &World<P, S>) -> bool {
        let offered = world.offered();
        let can_happen = |header: Header| offered.iter().any(|offer| offer.header == header);
        let declared = self.deployment.analysis.hir.messages.iter();
        world.summary().pending > 0
            || !offered.is_empty()
                && declared
                    .zip(self.deployment.headers())
                    .any(|(message, it)| message.is_fair() && can_happen(it))
    }

    /// Replays `script` in `world`. Returns the journal of its times and states if states are
    /// recorded, and its end as far as that is true of the run.
    fn journal_and_end_by_replay<P: Process, S: Schema<Msg = P::Msg>>(
        &self,
        mut world: World<P, S>,
        injector: &Injector,
        script: &Written<'_>,
    ) -> Outcome<(Option<Journal>, End)> {
        let mut recorder = self.new_recorder(&world);
        if recorder.is_none() && !script.end.is_known() {
            return Ok((None, script.end));
        }
        let mut end_test = self.end_test_for_replay(script.end, injector);
        for line in &script.lines {
            end_test.expect_step(world.steps(), &world);
            let step = world.follow(line)?;
            end_test.record_step(&step, &world);
            if let Some(recorder) = &mut recorder {
                recorder.record_step(&step, &world);
            }
        }
        let journal = recorder.map(|recorder| recorder.journal);
        Ok((journal, end_test.finish(&world).unwrap_or(End::Cut)))
    }

    /// Returns a recorder for the times and states of `world`, or `None` if states are not
    /// recorded.
    fn new_recorder<P: Process, S: Schema<Msg = P::Msg>>(
        &self,
        world: &World<P, S>,
    ) -> Option<Recorder> {
        self.keeps_states.then(|| Recorder {
            journal: Journal::new(world.states(), self.deployment.remembered()),
            is_timed: self.settings.schedule == Schedule::Timed,
        })
    }
}

/// Records times and states while a world is stepped.
struct Recorder {
    journal: Journal,
    /// Whether virtual time is meaningful in this run.
    is_timed: bool,
}

impl Recorder {
    /// Records in the journal the state of the node that `step` has affected.
    fn record_step<P: Process, S: Schema<Msg = P::Msg>>(
        &mut self,
        step: &Step,
        world: &World<P, S>,
    ) {
        let state = |loc| world.process(loc).map(Process::state).unwrap_or_default();
        match step {
            Step::Event(record) => {
                let time_ms = self.is_timed.then_some(record.time_ms);
                self.journal.enter(record.loc, state(record.loc), time_ms);
            }
            Step::Incident(incident) => {
                if let Happening::Recovered(loc, _) = incident.happening {
                    self.journal.begin_anew(loc, state(loc));
                }
            }
        }
    }
}
