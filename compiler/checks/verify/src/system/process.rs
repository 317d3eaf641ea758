//! The processes that a search steps. They are interpreted, and optionally paired with generated
//! Rust.
//!
//! A search computes each step of a process only once, so running both costs little. The properties
//! need observations of class values. The generated program makes none, so the interpreter provides
//! them. This is sound because both must behave alike: a step in which they differ is an error, and
//! no verdict is based on it.

use std::cmp::Ordering;
use std::collections::BTreeMap;
use std::fmt::{self, Display, Formatter};
use std::hash::{Hash, Hasher};
use std::sync::{Arc, Mutex, PoisonError};

use evc_deployment::{MessageFilter, install_interpreted};
use evc_interp::{Machine, Message, Messages, Program};
use evc_runtime::remote::{self, Remote, RemoteState};
use evc_runtime::{Effects, Fault, FaultKind, Loc, Process, Schema, Send, Site, Value};

use crate::error::{Outcome, other_error};
use crate::system::history::History;
use crate::system::interpreted::Interpreted;
use crate::system::lockstep::{Difference, comparable_sends, compare_lists, compare_outcomes};
use crate::system::observed_fault::FaultClassifier;
use crate::system::sent::Sent;
use crate::system::step_log::{Recorder, StepLog};
use crate::system::valuation::{ObservedInvariants, Valuation};

/// The treatment of messages that no process handles, because the node has no process, or its
/// process has halted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unhandled {
    /// They are dropped, because they have no effect.
    Dropped,
    /// They are delivered, because claims also apply to these events.
    Observed,
}

impl Unhandled {
    /// Returns the treatment that a search needs: `Observed` if there are claims, and `Dropped`
    /// otherwise.
    pub fn with_claims(are_there: bool) -> Self {
        if are_there { Self::Observed } else { Self::Dropped }
    }
}

/// An interpreted process, optionally paired with a generated process that must behave alike.
#[derive(Clone)]
pub struct DifferentialProcess {
    /// The interpreted process. It is `None` at a node that has no process but whose events count,
    /// and after a run-time error in an observed class.
    machine: Option<Interpreted>,
    generated: Option<Box<Generated>>,
    /// The values that global invariants read, if there are any.
    valuation: Option<Arc<Valuation>>,
    /// The values that the bound reads, if there is one.
    bound_valuation: Option<Arc<Valuation>>,
    followed: Option<Arc<MessageFilter>>,
    unhandled: Unhandled,
    /// The recorder of its steps, if a verdict depends on them.
    recorder: Option<Recorder>,
    /// The classifier of its run-time errors, if it makes observations.
    classifier: Option<Arc<FaultClassifier>>,
    /// The data for handling restarts, if the process notices them.
    restarts: Option<Box<Restarts>>,
}

/// How a process handles restarts. A search gives it the boot message after each restart, as at its
/// first start.
#[derive(Clone)]
struct Restarts {
    /// The message of a restart.
    msg: Message,
    /// Whether the process has started, so that a boot message stands for a restart.
    has_started: bool,
}

#[derive(Clone)]
struct Generated {
    /// `None` where the generated program runs no process.
    state: Option<RemoteState>,
    pair: Arc<EnginePair>,
}

/// A generated program paired with an interpreted program.
pub struct EnginePair {
    interpreted: Messages,
    generated: remote::Messages,
    /// The number of declared messages. Messages with higher indices are observations, which only
    /// the interpreter sends.
    declared: usize,
    /// Whether the two programs are only compared. The interpreter then makes no observations, so
    /// both processes must show the same state, and a step in which both fail counts as an
    /// agreement.
    is_comparison: bool,
    known: Mutex<Known>,
}

/// The results of the comparison so far.
#[derive(Default)]
struct Known {
    /// The cached translations of messages for the generated program.
    messages: BTreeMap<Message, remote::Msg>,
    /// The number of steps in which both programs agreed.
    alike: u64,
    /// The first difference.
    difference: Option<String>,
}

impl EnginePair {
    /// Pairs a generated program with an interpreted one that declares `declared` messages. If
    /// `is_comparison` is false, the interpreter may make additional observations.
    pub fn new(
        remote: &Remote,
        program: &Program,
        declared: usize,
        is_comparison: bool,
    ) -> Arc<Self> {
        let interpreted = program.schema();
        let generated = remote.schema();
        Arc::new(Self { interpreted, generated, declared, is_comparison, known: Mutex::default() })
    }

    /// Returns the number of distinct steps in which both programs agreed, and the first
    /// difference.
    pub fn comparison_result(&self) -> (u64, Option<String>) {
        let known = self.known.lock().unwrap_or_else(PoisonError::into_inner);
        (known.alike, known.difference.clone())
    }

    /// Translates `msg` of the interpreter into the corresponding message of the generated program.
    fn translate_message(&self, msg: &Message) -> Result<remote::Msg, String> {
        if msg.index.is_none() {
            return Ok(self.generated.boot());
        }
        let mut known = self.known.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(translated) = known.messages.get(msg) {
            return Ok(translated.clone());
        }
        let header = self.interpreted.header(msg);
        let translated = self.generated.message(header, &msg.body);
        let translated = translated.map_err(|error| error.to_string())?;
        let translated = self.generated.mark(translated, msg.authentic);
        known.messages.insert(msg.clone(), translated.clone());
        Ok(translated)
    }

    /// Counts a step in which both programs agreed, or records their `difference` and returns it as
    /// a run-time error.
    fn record_comparison(&self, difference: Option<String>) -> Result<(), Fault> {
        let mut known = self.known.lock().unwrap_or_else(PoisonError::into_inner);
        let Some(difference) = difference else {
            known.alike += 1;
            return Ok(());
        };
        known.difference.get_or_insert_with(|| difference.clone());
        Err(Fault::new(FaultKind::Raised(difference), Site::UNKNOWN))
    }
}

impl Generated {
    /// Delivers `msg` to the generated process, and compares the result with the interpreter's
    /// result `done` and its messages `sent`. Returns a description of any difference as the error.
    fn step_and_compare(
        &mut self,
        msg: &Message,
        machine: &Interpreted,
        done: &Result<(), Fault>,
        sent: &[Send<Message>],
    ) -> Result<(), String> {
        let Self { state, pair } = self;
        let msg = pair.translate_message(msg);
        let msg =
            msg.map_err(|problem| format!("generated Rust has no such message: {problem}"))?;
        let mut fx = Effects::new();
        let running = state.as_mut().filter(|state| !state.halted());
        let generated = running.map_or(Ok(()), |state| state.step(msg, &mut fx));
        let words = |Difference { compiled, defined }| {
            format!("generated Rust {compiled}, but the interpreter {defined}")
        };
        let Some(()) = compare_outcomes(generated, done.clone()).map_err(words)? else {
            return Ok(());
        };
        let is_declared = |send: &&Send<Message>| {
            send.msg.index.is_none_or(|index| (index as usize) < pair.declared)
        };
        let sent = sent.iter().filter(is_declared);
        let sent: Vec<_> = sent.map(|send| Sent::from_send(&pair.interpreted, send)).collect();
        compare_lists("sends", &comparable_sends(&pair.generated, fx.sends()), &sent)
            .map_err(words)?;
        if !pair.is_comparison {
            return Ok(());
        }
        let state = state.as_ref().expect("only processes of both programs are compared");
        let halted = |halted| [if halted { "has halted" } else { "goes on" }];
        let variable = |(name, value)| Variable(name, value);
        let [generated, other] = [state.state(), machine.state()]
            .map(|state| state.into_iter().map(variable).collect::<Vec<_>>());
        compare_lists("then", &halted(state.halted()), &halted(machine.halted())).map_err(words)?;
        compare_lists("shows the state", &generated, &other).map_err(words)
    }
}

/// A state variable with its value.
#[derive(PartialEq)]
struct Variable(String, Value);

impl Display for Variable {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(f, "{} = {}", self.0, self.1)
    }
}

/// Installs a process at each of `locs`, paired with a generated process if there is a `generated`
/// program.
pub fn install_differential_processes(
    program: &Program,
    locs: impl IntoIterator<Item = Loc>,
    generated: Option<&(&Remote, Arc<EnginePair>)>,
    unhandled: Unhandled,
) -> Outcome<Vec<(Loc, Option<DifferentialProcess>)>> {
    let failed = |loc, fault: &dyn std::fmt::Display| {
        other_error(format!("cannot install a generated process at `{loc}`: {fault}"))
    };
    let beside = |(loc, machine): (Loc, Option<Machine>)| {
        let mut follower = None;
        if let Some((remote, pair)) = generated {
            let process = remote.at(loc).map_err(|fault| failed(loc, &fault))?;
            // A machine that observes classes runs everywhere.
            let runs_alone = machine.is_some() && unhandled == Unhandled::Observed;
            if machine.is_some() != process.is_some() && !runs_alone {
                return Err(failed(
                    loc,
                    &"only one of the interpreter and generated Rust runs a process there",
                ));
            }
            let state = process.as_ref().map(RemoteState::of).transpose();
            let state = state.map_err(|fault| failed(loc, &fault))?;
            follower = Some(Box::new(Generated { state, pair: pair.clone() }));
        }
        let is_there = machine.is_some() || unhandled == Unhandled::Observed;
        let machine = machine.map(|machine| Interpreted::new(machine, follower.is_some()));
        let process = DifferentialProcess {
            generated: follower,
            ..DifferentialProcess::new(machine, unhandled)
        };
        Ok((loc, is_there.then_some(process)))
    };
    install_interpreted(program, locs)?.into_iter().map(beside).collect()
}

impl Process for DifferentialProcess {
    type Msg = Message;

    fn step(&mut self, msg: Message, fx: &mut Effects<Message>) -> Result<(), Fault> {
        let msg = match self.restarts.as_deref() {
            Some(Restarts { msg: restart, has_started: true }) if msg.index.is_none() => {
                restart.clone()
            }
            _ => msg,
        };
        let pending = self.recorder.as_ref().map(|recorder| recorder.begin_step(&msg));
        let done =
            self.step_both_engines(msg, pending.as_ref().map(|pending| &pending.history), fx);
        if let (Some(recorder), Some(pending)) = (&mut self.recorder, pending) {
            recorder.end_step(pending, !matches!(done, Ok(None)));
        }
        if let Some(followed) = &self.followed {
            followed.retain_allowed(fx);
        }
        if let Some((loc, report)) = done? {
            *self = Self::new(None, self.unhandled);
            fx.send(loc, report);
        }
        if let Some(restarts) = &mut self.restarts {
            restarts.has_started = true;
        }
        Ok(())
    }

    fn offer(&self, fx: &mut Effects<Message>) -> Result<(), Fault> {
        let mut offer = || self.machine.iter().try_for_each(|machine| machine.offer(fx));
        match &self.recorder {
            Some(recorder) => recorder.record_offer(offer)?,
            None => offer()?,
        }
        if let Some(followed) = &self.followed {
            followed.retain_allowed(fx);
        }
        Ok(())
    }

    fn halted(&self) -> bool {
        self.unhandled == Unhandled::Dropped && self.is_idle()
    }

    fn state(&self) -> Vec<(String, Value)> {
        self.machine.as_ref().map(Process::state).unwrap_or_default()
    }
}

impl DifferentialProcess {
    /// Creates a process that is only interpreted.
    pub(crate) fn new(machine: Option<Interpreted>, unhandled: Unhandled) -> Self {
        Self {
            machine,
            generated: None,
            valuation: None,
            bound_valuation: None,
            followed: None,
            unhandled,
            recorder: None,
            classifier: None,
            restarts: None,
        }
    }

    /// Makes the process treat a boot message as `restart`. If `boots` is set, the first boot
    /// message is still a real boot.
    pub(crate) fn with_restart_message(self, restart: Message, boots: bool) -> Self {
        Self { restarts: Some(Restarts { msg: restart, has_started: !boots }.into()), ..self }
    }

    /// Whether its next boot message stands for a restart.
    pub(crate) fn boot_is_restart(&self) -> bool {
        self.restarts.as_ref().is_some_and(|restarts| restarts.has_started)
    }

    /// Wraps a plain `machine`. It uses this type too, so that the checker is compiled only once.
    pub(crate) fn interpreted(machine: Machine) -> Self {
        Self::new(Some(Interpreted::new(machine, false)), Unhandled::Dropped)
    }

    /// Gives an initial process its valuation, if it observes the classes of global invariants.
    pub(crate) fn track_invariant_values(&mut self, invariants: &ObservedInvariants, loc: Loc) {
        let first = || Valuation::initial(invariants.clone(), loc).into();
        self.valuation = (!invariants.is_empty()).then(first);
    }

    /// The values that global invariants read, if there are any.
    pub(crate) fn valuation(&self) -> Option<&Arc<Valuation>> {
        self.valuation.as_ref()
    }

    /// Gives an initial process the valuation for a bound. `invariants` contains only the bound's
    /// condition.
    pub(crate) fn track_bound_values(&mut self, invariants: &ObservedInvariants, loc: Loc) {
        self.bound_valuation = Some(Valuation::initial(invariants.clone(), loc).into());
    }

    /// The values that the bound reads, if there is one.
    pub(crate) fn bound_valuation(&self) -> Option<&Arc<Valuation>> {
        self.bound_valuation.as_ref()
    }

    /// Returns the valuation for global invariants and the valuation for the bound.
    pub(crate) fn valuations(&self) -> [Option<&Arc<Valuation>>; 2] {
        [self.valuation(), self.bound_valuation()]
    }

    /// Makes an initial process record its steps in `step_log`. With a `classifier`, it also
    /// reports run-time errors in observed classes.
    pub(crate) fn start_recording(
        &mut self,
        loc: Loc,
        step_log: &Arc<StepLog>,
        classifier: Option<&Arc<FaultClassifier>>,
    ) {
        self.recorder = Some(Recorder::new(loc, step_log));
        self.classifier = classifier.cloned();
    }

    /// Ends the memoization of its steps.
    pub(crate) fn drop_cache(&mut self) {
        if let Some(Interpreted::Memoized(memoized)) = &self.machine {
            self.machine = Some(Interpreted::Machine(memoized.to_machine().into()));
        }
    }

    /// The interpreted process, if there is one.
    pub(crate) fn machine(&self) -> Option<&Interpreted> {
        self.machine.as_ref()
    }

    /// The values of its variables, if it is a plain machine.
    pub(crate) fn variables(&self) -> &[Value] {
        match &self.machine {
            Some(Interpreted::Machine(machine)) => machine.variables(),
            Some(Interpreted::Memoized(_) | Interpreted::Upgrading(_)) | None => &[],
        }
    }

    /// Returns whether the node handles no messages, because it has no process or its process has
    /// halted.
    pub fn is_idle(&self) -> bool {
        self.machine.as_ref().is_none_or(Process::halted)
    }

    /// Returns the messages that the interpreted process would send if it handled `msg`, without
    /// changing the process.
    pub(crate) fn sends_after(&self, msg: Message) -> Result<Vec<Send<Message>>, Fault> {
        let mut fx = Effects::new();
        let machine = self.machine.clone();
        machine.map_or(Ok(()), |mut machine| machine.step(msg, &mut fx))?;
        Ok(fx.drain().collect())
    }

    /// Restricts the messages that the process sends to those that the filter `followed` allows.
    pub fn with_message_filter(self, followed: &Option<Arc<MessageFilter>>) -> Self {
        Self { followed: followed.clone(), ..self }
    }

    /// Delivers `msg`, the last message of `history`, to the interpreted process and to any
    /// generated process. If an observed class fails at run time, returns the location and the
    /// report.
    fn step_both_engines(
        &mut self,
        msg: Message,
        history: Option<&History>,
        fx: &mut Effects<Message>,
    ) -> Result<Option<(Loc, Message)>, Fault> {
        let Some(machine) = &mut self.machine else { return Ok(None) };
        let generated = self.generated.as_mut().map(|generated| (generated, msg.clone()));
        let done = machine.handle_message(msg, fx).map(|is_event| {
            if is_event && let Some(valuation) = &mut self.valuation {
                valuation.update(fx);
            }
            if let Some(valuation) = &mut self.bound_valuation {
                valuation.take_values(fx);
            }
        });
        if let (Err(fault), Some(classifier), Some(history)) = (&done, &self.classifier, history)
            && let Some(report) = classifier.report_if_observed(history, fault)
        {
            fx.clear();
            return Ok(Some((history.loc, report)));
        }
        if let Some((generated, msg)) = generated {
            let difference = generated.step_and_compare(&msg, machine, &done, fx.sends()).err();
            generated.pair.record_comparison(difference)?;
            if generated.pair.is_comparison && done.is_err() {
                fx.clear();
                return Ok(None);
            }
        }
        done.map(|()| None)
    }

    /// Returns the parts of the process, other than its valuations, that are used for comparing and
    /// hashing.
    fn comparison_key(&self) -> (Option<&Interpreted>, Option<&RemoteState>, bool) {
        let generated = self.generated.as_ref().and_then(|generated| generated.state.as_ref());
        (self.machine.as_ref(), generated, self.boot_is_restart())
    }
}

impl Ord for DifferentialProcess {
    fn cmp(&self, other: &Self) -> Ordering {
        self.comparison_key()
            .cmp(&other.comparison_key())
            .then_with(|| self.valuations().cmp(&other.valuations()))
    }
}

impl PartialOrd for DifferentialProcess {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl PartialEq for DifferentialProcess {
    fn eq(&self, other: &Self) -> bool {
        self.comparison_key() == other.comparison_key() && self.valuations() == other.valuations()
    }
}

impl Eq for DifferentialProcess {}

impl Hash for DifferentialProcess {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.comparison_key().hash(state);
        for valuation in self.valuations().into_iter().flatten() {
            valuation.hash(state);
        }
    }
}
