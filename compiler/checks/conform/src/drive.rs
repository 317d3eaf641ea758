//! Model-based testing: a program takes the place of one node in simulated runs.
//!
//! Each step of the environment and each answer of the program is turned into log lines. So the
//! [`Search`] both simulates the other nodes and checks the program. A failing run is shrunk by
//! delta debugging (A. Zeller, R. Hildebrandt, 2002).
//!
//! Instead of a random run, the driver can replay a given history of the node. The node's messages
//! are then injected from outside, and the other nodes take no steps.

mod coverage;
mod schedule;

use std::rc::Rc;

use evc_deployment::shorten_run;
use evc_interp::Message;
use evc_runtime::json::write_value;
use evc_runtime::trace::Recovery;
use evc_runtime::{Loc, Value};
use serde_json::Value as Json;

use crate::candidates::matching_inputs;
use crate::json::mismatch_message;
use crate::line::{Line, MessagePattern, Origin, Statement};
use crate::model::Model;
use crate::native;
use crate::pattern::Pattern;
use crate::refusal::Refusal;
use crate::run::Run;
use crate::run::entry::Entry;
use crate::search::{Options, Search};
pub use coverage::Coverage;
pub use schedule::Environment;
use schedule::{Schedule, Step};

/// A question to the program, and its answer. Each is one line of JSON.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Exchange {
    /// The question.
    pub question: String,
    /// The answer.
    pub answer: String,
}

/// A run in which the program does not follow the specification.
pub struct Difference {
    /// The questions and answers of the run. The [number](Origin::number) of a line identifies its
    /// exchange in this list.
    pub transcript: Vec<Exchange>,
    /// The answer that no run explains.
    pub refusal: Box<Refusal>,
    steps: Vec<Step>,
}

/// The result of a run.
pub enum Outcome {
    /// The program has followed the specification.
    Followed {
        /// Whether the step limit ended the run while another step was still possible.
        is_cut: bool,
    },
    /// The program has deviated from the specification.
    Differed(Difference),
}

/// A violation of the protocol of questions and answers. The run then has no verdict.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ProtocolError {
    /// The program gave no answer to a question.
    Silent {
        /// The question.
        question: String,
        /// The reason.
        reason: String,
    },
    /// An answer is malformed; holds the exchange and the reason.
    Malformed(Exchange, String),
}

/// An event in a history that the driver replays to the program.
#[derive(Clone, Debug)]
pub enum Event {
    /// The node receives a message. The model has to allow it as a request.
    Receipt {
        /// The message.
        message: Message,
        /// The sender that is reported to the program.
        from: Option<Loc>,
    },
    /// The node restarts.
    Restart(Recovery),
}

/// The test driver for a program that takes the place of one node.
pub struct Driver<'a> {
    /// The specification.
    pub model: &'a Model,
    /// The node.
    pub node: Loc,
    /// The parameters with their values.
    pub parameters: &'a [(String, Value)],
    /// The milliseconds that pass for the program when it may take an action.
    pub tick_ms: u64,
    /// Sends a question to the program. Returns its answer, or the reason why it did not answer.
    pub ask: &'a mut dyn FnMut(&str) -> Result<String, String>,
    /// What the runs so far have covered.
    pub coverage: Coverage,
}

/// The state of the current run.
struct Session<'m> {
    search: Search<'m>,
    transcript: Vec<Exchange>,
    steps: Vec<Step>,
    /// Whether an answer must report the state after the event, rather than the state before it.
    needs_new_states: bool,
}

impl<'a> Driver<'a> {
    /// Tests the program in one random run that is generated from `seed` and has at most
    /// `steps_max` steps.
    ///
    /// # Errors
    /// If the program breaks the protocol.
    pub fn run(
        &mut self,
        environment: &Environment,
        seed: u64,
        steps_max: usize,
    ) -> Result<Outcome, ProtocolError> {
        let mut schedule = Schedule::new(environment, self.node, seed, steps_max);
        self.play_steps(Session::new(self.model), steps_max, &mut |run| schedule.next_step(run))
    }

    /// Starts the program and feeds it the events of `history`, checking each answer against the
    /// specification.
    ///
    /// # Errors
    /// As [`Self::run`].
    pub fn play_history(&mut self, history: &[Event]) -> Result<Outcome, ProtocolError> {
        let node = self.node;
        let mut steps = history.iter().cloned().map(|event| match event {
            Event::Receipt { message, from } => Step::Inject { from, message },
            Event::Restart(recovery) => Step::Restart(node, recovery),
        });
        let session = Session { needs_new_states: true, ..Session::new(self.model) };
        self.play_steps(session, usize::MAX, &mut |_| steps.next())
    }

    /// Shrinks a failing run until it is 1-minimal: without any one of its steps, it would pass.
    ///
    /// # Errors
    /// As [`Self::run`].
    pub fn shrink(&mut self, mut difference: Difference) -> Result<Difference, ProtocolError> {
        shorten_run(difference.steps.clone(), |steps| {
            let mut rest = steps.iter();
            let next = &mut |run: &Run<'_>| rest.find_map(|step| adapt_step(run, step));
            match self.play_steps(Session::new(self.model), usize::MAX, next)? {
                Outcome::Differed(shorter) => {
                    difference = shorter;
                    Ok(Some(difference.steps.clone()))
                }
                Outcome::Followed { .. } => Ok(None),
            }
        })?;
        Ok(difference)
    }

    /// Starts the program and takes the steps that `next` yields, until an answer deviates from the
    /// specification, `next` returns `None`, or `steps_max` is reached.
    fn play_steps(
        &mut self,
        mut session: Session<'a>,
        steps_max: usize,
        next: &mut dyn FnMut(&Run<'_>) -> Option<Step>,
    ) -> Result<Outcome, ProtocolError> {
        let parameters = self
            .parameters
            .iter()
            .map(|(name, value)| format!("{}:{}", Json::from(&**name), to_json_text(value)));
        let parameters = parameters.collect::<Vec<_>>().join(",");
        let start = format!(
            r#"{{"start":{},"parameters":{{{parameters}}}}}"#,
            to_json_text(&Value::Loc(self.node))
        );
        self.ask_and_log(&mut session, start, None)?;
        let is_cut = loop {
            let before = session.latest_entry(self.node);
            if let Err(refusal) = session.search.explain(u64::MAX) {
                let Session { transcript, steps, .. } = session;
                return Ok(Outcome::Differed(Difference { transcript, refusal, steps }));
            }
            self.coverage.record_unreported_changes(&before, &session.latest_entry(self.node));
            let Some(step) = next(&session.search.run) else { break false };
            if session.steps.len() == steps_max {
                break true;
            }
            session.steps.push(step.clone());
            self.take_step(&mut session, &step)?;
        };
        self.coverage.record_messages(&session.search.run);
        Ok(Outcome::Followed { is_cut })
    }

    /// Takes `step` and adds it to the session's log. If the step is at the program's node, also
    /// queries the program and logs its answer.
    fn take_step(&mut self, session: &mut Session<'a>, step: &Step) -> Result<(), ProtocolError> {
        let (node, statement, question) = match step.clone() {
            Step::Time => {
                self.coverage.count_question(self.model, step);
                return self.ask_and_log(session, format!(r#"{{"time":{}}}"#, self.tick_ms), None);
            }
            Step::Deliver { from, to, message } => {
                let statement = Statement::Receives(MessagePattern::exactly(&message, from));
                (to, statement, Some(self.receipt_question(&message, from)))
            }
            Step::Inject { from, message } => {
                let statement = Statement::Receives(MessagePattern::exactly(&message, None));
                (self.node, statement, Some(self.receipt_question(&message, from)))
            }
            Step::Act(node, action) => {
                (node, Statement::Does(MessagePattern::exactly(&action, None)), None)
            }
            Step::Restart(node, recovery) => {
                let state = if recovery == Recovery::Kept { "kept" } else { "fresh" };
                (node, Statement::Restarts(recovery), Some(format!(r#"{{"restarts":"{state}"}}"#)))
            }
        };
        match question {
            Some(question) if node == self.node => {
                self.coverage.count_question(self.model, step);
                self.ask_and_log(session, question, Some(statement))
            }
            _ => {
                // A run-time error in a simulated node is not a bug in the program.
                let line = Line::new(session.current_origin(), node, statement);
                session.search.add(Line { may_fault: true, ..line });
                Ok(())
            }
        }
    }

    /// Returns a question such as `{"receives":"copy","value":1,"from":"p"}`.
    fn receipt_question(&self, message: &Message, from: Option<Loc>) -> String {
        let name = self.model.name_of(message);
        let mut question = format!(r#"{{"receives":{}"#, Json::from(name));
        // An include renames its messages, and the program does not know the new names.
        let header = self.model.header_of(message).tokens();
        if header.last().is_none_or(|last| last.as_str() != name) {
            let tokens: Vec<&str> = header.iter().map(|token| token.as_str()).collect();
            question += &format!(r#","header":{}"#, Json::from(tokens.join(" ")));
        }
        question += &format!(r#","value":{}"#, to_json_text(&message.body));
        if let Some(from) = from {
            question += &format!(r#","from":{}"#, to_json_text(&Value::Loc(from)));
        }
        question + "}"
    }

    /// Sends `question` to the program, and adds `event` and the program's answer to the session's
    /// log.
    fn ask_and_log(
        &mut self,
        session: &mut Session<'a>,
        question: String,
        event: Option<Statement>,
    ) -> Result<(), ProtocolError> {
        let answer = match (self.ask)(&question) {
            Ok(answer) => answer.trim().to_owned(),
            Err(reason) => return Err(ProtocolError::Silent { question, reason }),
        };
        let exchange = Exchange { question, answer };
        session.transcript.push(exchange.clone());
        let lines = self.lines_from_answer(session.current_origin(), event, &exchange.answer);
        for line in lines.map_err(|reason| ProtocolError::Malformed(exchange, reason))? {
            session.search.add(Line { has_new_state: session.needs_new_states, ..line });
        }
        Ok(())
    }

    /// Converts the program's `answer` to log lines: `event`, the statements of the answer, and a
    /// final `SendsNoMore` with the reported state. Fails if the answer is malformed.
    fn lines_from_answer(
        &self,
        origin: Origin,
        event: Option<Statement>,
        answer: &str,
    ) -> Result<Vec<Line>, String> {
        let json: Json =
            serde_json::from_str(answer).map_err(|_| "expected a JSON object on one line")?;
        if !json.get("sends").is_some_and(|sends| sends.is_array() || sends.is_null()) {
            return Err(mismatch_message("an object with the array `sends`", &json));
        }
        let statements = native::parse_statements(self.model, &json)?;
        let is_allowed = |statement: &Statement| match statement {
            Statement::Sends(sent) => sent.peer.is_some(),
            Statement::Does(_) => event.is_none(),
            _ => false,
        };
        if !statements.iter().all(is_allowed) {
            return Err(
                "expected only sends, each with `to`; only the answer to `time` may have `does`"
                    .to_owned(),
            );
        }
        let all = event.into_iter().chain(statements).chain([Statement::SendsNoMore]);
        let strict =
            |statement| Line { is_strict: true, ..Line::new(origin, self.node, statement) };
        let mut lines: Vec<Line> = all.map(strict).collect();
        lines.last_mut().expect("there is a statement").state = native::state(self.model, &json)?;
        Ok(lines)
    }
}

impl<'m> Session<'m> {
    fn new(model: &'m Model) -> Self {
        let options = Options { has_duplicates: true, ..Options::default() };
        let search = Search::new(model, options);
        Self { search, transcript: Vec::new(), steps: Vec::new(), needs_new_states: false }
    }

    fn latest_entry(&self, node: Loc) -> Rc<Entry> {
        Rc::clone(self.search.run.history(node).last().expect("the first entry is never undone"))
    }

    /// Returns the log position to assign to the lines of the current step.
    fn current_origin(&self) -> Origin {
        Origin { file: 0, number: self.transcript.len(), item: 0, order: self.steps.len() as u64 }
    }
}

/// Adapts a step of another run so that it can happen in this run. If its message was not sent, the
/// step delivers the latest message of the same kind on the same link instead.
fn adapt_step(run: &Run<'_>, step: &Step) -> Option<Step> {
    let similar =
        |message| MessagePattern { body: Pattern::Any, ..MessagePattern::exactly(message, None) };
    match step {
        Step::Deliver { from, to, message } => {
            let wanted = MessagePattern::exactly(message, *from);
            let in_flight = |wanted| {
                run.inbox(*to).matching(wanted, |envelope| {
                    envelope.from == *from && run.is_deliverable(envelope)
                })
            };
            if !in_flight(&wanted).is_empty()
                || !matching_inputs(run.model, *to, &wanted).is_empty()
            {
                return Some(step.clone());
            }
            let message = in_flight(&similar(message)).pop()?.message.clone();
            Some(Step::Deliver { from: *from, to: *to, message })
        }
        Step::Act(node, action) => {
            let offers = run.offered_actions(*node, run.state(*node));
            let same = offers.iter().find(|offer| *offer == action);
            let action =
                same.or_else(|| offers.iter().find(|offer| similar(action).matches(offer, None)))?;
            Some(Step::Act(*node, action.clone()))
        }
        Step::Time | Step::Restart(..) | Step::Inject { .. } => Some(step.clone()),
    }
}

/// Serialises `value` as JSON, keeping the order of record fields.
fn to_json_text(value: &Value) -> String {
    let mut text = String::new();
    write_value(value, &mut text);
    text
}
