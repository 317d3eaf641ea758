//! `evc sim --interactive`: the user decides every step.
//!
//! Each command is a line, so a script can also control the run. The state of the world is saved
//! before each command that changes it. Undoing a command restores the random generator, the time
//! and the network exactly.

use std::io::{BufRead, ErrorKind, IsTerminal, Write};
use std::path::Path;
use std::sync::Arc;

use evc_api::Error;
use evc_api::sim::{Game, Liars, Lie, Player};
use evc_base::count_with_noun;
use evc_deployment::Remembered;
use evc_runtime::sim::{Offered, Pending, Recovery, Step, World};
use evc_runtime::trace::{Cause, Choice, End, Happening, Incident, Posted, Record, Trace, Written};
use evc_runtime::{Loc, Process, Schema};

use crate::failure::{Failure, Outcome, environment_error};
use crate::files::write;
use crate::overwrite::Inputs;
use crate::script::open_script;

mod command;

use command::Command;

/// The maximum number of steps for a single command, because some runs are infinite.
const STEPS_MAX: u64 = 10_000;

/// The user at standard input and output.
pub struct Person {
    /// The files that the run has read, which `save` must not overwrite.
    pub inputs: Inputs,
}

impl Player for Person {
    fn play<P: Process, S: Schema<Msg = P::Msg> + Clone>(
        &self,
        game: Game<'_, P, S>,
    ) -> evc_api::Result<(World<P, S>, Trace)> {
        Table::new(game, None, &self.inputs).play_at_terminal()
    }

    fn play_with_liars<P: Process, S: Schema<Msg = P::Msg> + Clone>(
        &self,
        game: Game<'_, P, S>,
        liars: &Liars<'_>,
    ) -> evc_api::Result<(World<P, S>, Trace)> {
        Table::new(game, Some(liars), &self.inputs).play_at_terminal()
    }
}

/// The state of an interactive run, with its history.
struct Table<'t, P: Process, S: Schema<Msg = P::Msg>> {
    now: Moment<P, S>,
    past: Vec<Moment<P, S>>,
    records: Vec<Record>,
    incidents: Vec<Incident>,
    /// The trace that is followed instead of the schedule, if there is one.
    script: Option<&'t Written<'t>>,
    /// The requests of clients, which are in flight from the start.
    posted: Vec<Posted>,
    /// The Byzantine nodes, if there are any.
    liars: Option<&'t Liars<'t>>,
    /// The files that must not be overwritten.
    inputs: &'t Inputs,
    /// Returns whether a run that stops in the given world is incomplete.
    has_to_go_on: &'t dyn Fn(&World<P, S>) -> bool,
    /// How states are printed.
    remembered: Arc<Remembered>,
}

/// A snapshot of the world for `undo`, with the number of events and incidents before it.
#[derive(Clone)]
struct Moment<P: Process, S: Schema<Msg = P::Msg>> {
    world: World<P, S>,
    events: usize,
    incidents: usize,
    /// The next line of the trace; `None` if the user has deviated from it.
    line: Option<usize>,
}

impl<'t, P: Process, S: Schema<Msg = P::Msg> + Clone> Table<'t, P, S> {
    /// Creates an interactive run at the initial world of `game`.
    fn new(game: Game<'t, P, S>, liars: Option<&'t Liars<'t>>, inputs: &'t Inputs) -> Self {
        let Game { world, posted, script, has_to_go_on, remembered } = game;
        let line = script.map(|_| 0);
        let now = Moment { world, events: 0, incidents: 0, line };
        let past = Vec::new();
        let records = Vec::new();
        let incidents = Vec::new();
        Self {
            now,
            past,
            records,
            incidents,
            script,
            posted,
            liars,
            inputs,
            has_to_go_on,
            remembered,
        }
    }

    /// Runs the interactive session on standard input and output.
    fn play_at_terminal(self) -> evc_api::Result<(World<P, S>, Trace)> {
        let prompt = if std::io::stdin().is_terminal() { "> " } else { "" };
        self.run_commands(std::io::stdout().lock(), prompt).map_err(Failure::into_error)
    }

    /// Executes commands up to the end of the input or `quit`. Returns the final world and the
    /// trace.
    fn run_commands(mut self, mut out: impl Write, prompt: &str) -> Outcome<(World<P, S>, Trace)> {
        let greeting = format!("{}`help` lists the commands\n{prompt}", self.status_line());
        self.write_output(&mut out, &greeting)?;
        let mut lines = open_script().map_err(environment_error)?;
        let mut line = Vec::new();
        loop {
            line.clear();
            lines.read_until(b'\n', &mut line).map_err(environment_error)?;
            if line.is_empty() {
                // Ends the line on which a terminal shows the prompt.
                self.write_output(&mut out, if prompt.is_empty() { "" } else { "\n" })?;
                break;
            }
            // Invalid UTF-8 is an unknown command, which must not end the run.
            let answer = match command::parse(&String::from_utf8_lossy(&line)) {
                Ok(Some(Command::Quit)) => break,
                Ok(Some(command)) => self.execute_command(&command),
                Ok(None) => String::new(),
                Err(wrong) => format!("{wrong}\n"),
            };
            self.write_output(&mut out, &(answer + prompt))?;
        }
        let trace = self.build_trace();
        Ok((self.now.world, trace))
    }

    /// Writes `text` to `out` and flushes it.
    fn write_output(&self, out: &mut impl Write, text: &str) -> Outcome {
        match out.write_all(text.as_bytes()).and_then(|()| out.flush()) {
            Err(error) if error.kind() != ErrorKind::BrokenPipe => {
                Err(environment_error(format!("cannot write to standard output: {error}")))
            }
            // A closed output is not an error.
            _ => Ok(()),
        }
    }

    /// Builds the trace of the run so far.
    fn build_trace(&self) -> Trace {
        let trace = Trace::new(self.records.clone(), self.now.world.summary());
        // A counterexample to liveness may be complete although messages are in flight.
        let is_whole = |script: &&Written<'_>| {
            script.end != End::Cut && self.now.world.steps() == script.lines.len() as u64
        };
        let end = match self.now.line.and(self.script).filter(is_whole) {
            Some(script) => script.end,
            None if (self.has_to_go_on)(&self.now.world) => End::Cut,
            None => End::Unstated,
        };
        trace
            .with_incidents(self.incidents.clone())
            .with_liars(self.liars.map_or(Vec::new(), |liars| liars.locations().to_vec()))
            .with_posted(self.posted.clone())
            .with_end(end)
    }

    /// Executes `command`, and returns the text to print.
    fn execute_command(&mut self, command: &Command) -> String {
        match command {
            Command::List => self.list_choices(),
            Command::Deliver(message) => self.take_chosen_step(Choice::Deliver(*message)),
            Command::Act(node, place) => {
                self.take_step_at_node(node, |loc| Choice::Act(loc, *place))
            }
            Command::Drop(message) => self.take_chosen_step(Choice::Lose(*message)),
            Command::Duplicate(message) => self.take_chosen_step(Choice::Duplicate(*message)),
            Command::Crash(node) => self.take_step_at_node(node, Choice::Crash),
            Command::Recover(node, how) => {
                self.take_step_at_node(node, |loc| Choice::Recover(loc, *how))
            }
            Command::Lie(lie) => self.send_byzantine_message(lie),
            Command::Run(steps) => self.run_steps(*steps),
            Command::Undo(times) => self.undo(*times),
            Command::States(node) => self.format_states(node.as_deref()),
            Command::Save(path) => self.save_trace(Path::new(path)),
            Command::Help => command::help_text(),
            Command::Quit => String::new(),
        }
    }

    /// Returns a one-line summary of the run, such as `step 3 at 10 ms; messages in flight: 2`.
    fn status_line(&self) -> String {
        let world = &self.now.world;
        let steps = world.steps();
        let ms = world.now_ms();
        let pending = world.summary().pending;
        format!("step {steps} at {ms} ms; messages in flight: {pending}\n")
    }

    /// Lists the messages in flight and the actions that nodes offer, one per line.
    fn list_choices(&self) -> String {
        let pending = self.now.world.pending();
        let offered = self.now.world.offered();
        if pending.is_empty() && offered.is_empty() {
            return "no messages are in flight\n".to_owned();
        }
        let messages = pending.iter().map(|message| describe_pending(message, &self.remembered));
        let actions = offered.iter().map(|action| {
            let Offered { at, place, due_ms, header, value } = action;
            let value = self.remembered.spellings.body(header, value);
            format!("act {at} {place}: {header} {value}, due at {due_ms} ms")
        });
        messages.chain(actions).map(|line| format!("{line}\n")).collect()
    }

    /// Lists the state variables of `node`, or of all nodes if it is `None`.
    fn format_states(&self, node: Option<&str>) -> String {
        let world = &self.now.world;
        let mut text = String::new();
        let nodes = world.nodes();
        if let Some(name) = node.filter(|name| nodes.iter().all(|(loc, _)| loc.name() != *name)) {
            return self.unknown_node_message(name);
        }
        for (loc, crashed) in nodes {
            if node.is_some_and(|name| loc.name() != name) {
                continue;
            }
            let process = world.process(loc);
            let standing = match (crashed, process.map(Process::halted)) {
                (true, _) => " (crashed)",
                (false, None) => " (no process)",
                (false, Some(true)) => " (halted)",
                (false, Some(false)) => "",
            };
            text.push_str(&format!("{loc}{standing}\n"));
            let state = process.map(Process::state).unwrap_or_default();
            for (name, value) in self.remembered.shown(loc, state) {
                let value = self.remembered.spellings.variable(&name).write(&value);
                text.push_str(&format!("  {name} = {value}\n"));
            }
        }
        text
    }

    fn unknown_node_message(&self, name: &str) -> String {
        let nodes = self.now.world.nodes();
        let names: Vec<_> = nodes.iter().map(|(loc, _)| loc.name()).collect();
        let help = evc_base::unknown_name_hint(name, "node", "nodes", &names);
        format!("there is no node `{name}`: {help}\n")
    }

    /// Takes the step that `choice` builds for the node called `node`, and returns its description.
    fn take_step_at_node(&mut self, node: &str, choice: impl FnOnce(Loc) -> Choice) -> String {
        match self.now.world.nodes().iter().find(|(loc, _)| loc.name() == node) {
            Some((loc, _)) => self.take_chosen_step(choice(*loc)),
            None => self.unknown_node_message(node),
        }
    }

    /// Takes the step `choice`, and returns its description or the reason why it is impossible.
    fn take_chosen_step(&mut self, choice: Choice) -> String {
        let before = self.now.clone();
        match self.now.world.choose(choice) {
            Ok(step) => self.record_chosen_step(before, step),
            Err(refusal) => format!("{refusal}\n"),
        }
    }

    /// Makes a Byzantine node send the message `lie`, and returns the description of the step or an
    /// error message.
    fn send_byzantine_message(&mut self, lie: &Lie) -> String {
        let Some(liars) = self.liars else {
            return format!("no node is Byzantine: start the run with `--byzantine {}`\n", lie.by);
        };
        let before = self.now.clone();
        match liars.tell(lie, &mut self.now.world, &self.records) {
            Ok(step) => self.record_chosen_step(before, step),
            Err(refusal) => format!("{refusal}\n"),
        }
    }

    /// Records a `step` that the user has chosen, and any copies that the network makes of its
    /// messages, and returns their description. Saves the state `before` for `undo`.
    fn record_chosen_step(&mut self, before: Moment<P, S>, step: Step) -> String {
        self.past.push(before);
        let mut text = String::new();
        if let Some((line, script)) = self.now.line.take().zip(self.script)
            && line < script.lines.len()
        {
            text.push_str(
                "this step departs from the trace; from now on the schedule chooses the steps\n",
            );
        }
        text.push_str(&self.record_step(step));
        for step in self.now.world.settle() {
            text.push_str(&self.record_step(step));
        }
        text
    }

    /// Takes up to `steps` steps from the trace or the schedule, and returns their description.
    fn run_steps(&mut self, steps: u64) -> String {
        let before = self.now.clone();
        let mut text = String::new();
        let end = self.now.world.steps().saturating_add(steps.min(STEPS_MAX));
        while self.now.world.steps() < end {
            match self.take_next_step() {
                Ok(Some(step)) => text.push_str(&self.record_step(step)),
                Ok(None) => {
                    text.push_str("nothing more can happen\n");
                    break;
                }
                Err(wrong) => {
                    text.push_str(&wrong);
                    break;
                }
            }
        }
        if steps > STEPS_MAX && self.now.world.steps() == end {
            text.push_str(&format!("stopped after {STEPS_MAX} steps: `run` continues\n"));
        }
        if before.world.steps() < self.now.world.steps() {
            self.past.push(before);
        }
        text
    }

    /// Takes the next step of the trace being followed, or else lets the schedule choose a step.
    /// Returns `None` if nothing can happen.
    fn take_next_step(&mut self) -> Result<Option<Step>, String> {
        let scripted = self.now.line.zip(self.script);
        let Some(line) = scripted.and_then(|(line, script)| script.lines.get(line)) else {
            return Ok(self.now.world.step());
        };
        let before = self.now.world.clone();
        let step = self.now.world.follow(line);
        match step {
            Ok(step) => {
                self.now.line = self.now.line.map(|line| line + 1);
                Ok(Some(step))
            }
            Err(divergence) => {
                self.now.world = before;
                self.now.line = None;
                Err(format!("{divergence}\nfrom now on the schedule chooses the steps\n"))
            }
        }
    }

    /// Undoes the last `times` commands that changed the run, and returns the new status line.
    fn undo(&mut self, times: u64) -> String {
        for undone in 0..times {
            let Some(before) = self.past.pop() else {
                let said = match undone {
                    0 => "there is nothing to undo".to_owned(),
                    _ => format!("only {} could be undone", count_with_noun(undone, "command")),
                };
                return format!("{said}\n{}", self.status_line());
            };
            self.records.truncate(before.events);
            self.incidents.truncate(before.incidents);
            self.now = before;
        }
        self.status_line()
    }

    /// Writes the trace so far to `path`, and returns a message with the result.
    fn save_trace(&self, path: &Path) -> String {
        let written = self
            .inputs
            .check_outputs([path])
            .and_then(|()| write(path, &self.build_trace().to_json_lines()));
        match written.map_err(Failure::into_error) {
            Ok(()) => {
                let steps = count_with_noun(self.now.world.steps(), "step");
                format!("{steps} written to `{}`\n", path.display())
            }
            Err(Error::Environment(reason) | Error::Input(reason)) => {
                format!("{}\n", reason.message)
            }
            Err(error) => error.to_string(),
        }
    }

    /// Records `step` in the trace, and returns its description.
    fn record_step(&mut self, step: Step) -> String {
        match step {
            Step::Event(record) => {
                let text = self.describe_event(&record);
                self.records.push(*record);
                self.now.events += 1;
                text
            }
            Step::Incident(incident) => {
                let text = describe_incident(&incident);
                self.incidents.push(incident);
                self.now.incidents += 1;
                text
            }
        }
    }

    /// Describes the event `record`: the message or action, any run-time error, and the messages
    /// sent.
    fn describe_event(&self, record: &Record) -> String {
        let Record { step, loc, message, header, value, .. } = record;
        let does = match (record.action, record.liar) {
            (Some(_), _) => "acts".to_owned(),
            (None, Some(liar)) => format!("receives {message} (sent by Byzantine {liar})"),
            (None, None) => format!("receives {message}"),
        };
        let spellings = &self.remembered.spellings;
        let value = spellings.body(header, value);
        let mut text = format!("step {step}: {loc} {does}: {header} {value}\n");
        if record.halted {
            text.push_str("  no process handles it\n");
        }
        if let Some(fault) = &record.fault {
            text.push_str(&format!("  fault: {fault}\n"));
        }
        if let Some(fault) = &record.offer_fault {
            text.push_str(&format!("  fault in the actions that it offers: {fault}\n"));
        }
        let pending = self.now.world.pending();
        for (index, send) in record.sends.iter().enumerate() {
            let cause = Some(Cause { event: record.event, send: index });
            let number = pending.iter().find(|sent| sent.cause == cause).map(|sent| sent.message);
            let what = match number {
                Some(message) => format!("sends {message}"),
                None if send.external => "outputs".to_owned(),
                None => "sends without effect".to_owned(),
            };
            let body = spellings.body(&send.header, &send.value);
            text.push_str(&format!("  {what} to {}: {} {body}\n", send.to, send.header));
        }
        text
    }
}

/// Returns the line that describes a message in flight.
fn describe_pending(message: &Pending, remembered: &Remembered) -> String {
    let Pending { message, from, to, due_ms, header, value, .. } = message;
    let from = match from {
        Some(from) if from == to => format!("{to} to itself"),
        Some(from) => format!("{from} to {to}"),
        None => format!("outside to {to}"),
    };
    let value = remembered.spellings.body(header, value);
    format!("{message:>4}  {from}: {header} {value}, due at {due_ms} ms")
}

/// Returns the line that describes `incident`, which is a lost or duplicated message, a crash or a
/// recovery.
fn describe_incident(incident: &Incident) -> String {
    let step = incident.step;
    match &incident.happening {
        Happening::Lost { message, to, .. } => {
            format!("step {step}: message {message} to {to} is lost\n")
        }
        Happening::Duplicated { message, copy, to, .. } => {
            format!("step {step}: message {copy} to {to} is a copy of message {message}\n")
        }
        Happening::Crashed(loc) => format!("step {step}: {loc} crashes\n"),
        Happening::Recovered(loc, Recovery::Fresh) => {
            format!("step {step}: {loc} recovers with a fresh state\n")
        }
        Happening::Recovered(loc, Recovery::Kept) => {
            format!("step {step}: {loc} recovers with the state it had\n")
        }
    }
}
