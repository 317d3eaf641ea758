//! Model-based testing: a program takes the place of one node in simulated runs.
//!
//! Each step of the environment becomes lines of a log, and so does each answer of the program. So
//! the [`Search`] both simulates the other nodes and checks the program. A failing run is shrunk by
//! delta debugging (A. Zeller, R. Hildebrandt, 2002).

mod schedule;

use evc_runtime::json::write_value;
use evc_runtime::trace::Recovery;
use evc_runtime::{Loc, Value};
use serde_json::Value as Json;

use crate::candidates::inputs;
use crate::json::mismatch;
use crate::line::{Line, MessagePattern, Origin, Statement};
use crate::model::Model;
use crate::native;
use crate::pattern::Pattern;
use crate::refusal::Refusal;
use crate::run::Run;
use crate::search::{Options, Search};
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
    /// The exchanges of the run. The [number](Origin::number) of a line is that of its exchange.
    pub transcript: Vec<Exchange>,
    /// The answer that no run explains.
    pub refusal: Box<Refusal>,
    steps: Vec<Step>,
}

/// The result of a run.
pub enum Outcome {
    /// The program has followed the specification.
    Followed {
        /// The number of its answers.
        answers: usize,
        /// Whether the limit of steps has ended the run while another step was possible.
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
    /// Asks the program a question. Returns its answer, or why there is none.
    pub ask: &'a mut dyn FnMut(&str) -> Result<String, String>,
}

/// The state of the current run.
struct Session<'m> {
    search: Search<'m>,
    transcript: Vec<Exchange>,
    steps: Vec<Step>,
}

impl<'a> Driver<'a> {
    /// Makes the random run of a seed, with at most `steps_max` steps.
    ///
    /// # Errors
    /// If the program breaks the protocol.
    pub fn run(
        &mut self,
        environment: &Environment,
        seed: u64,
        steps_max: usize,
    ) -> Result<Outcome, ProtocolError> {
        let mut schedule = Schedule::new(environment, self.node, seed);
        self.play(steps_max, &mut |run| schedule.next(run))
    }

    /// Shrinks a failing run until it is 1-minimal: without any one of its steps, it would pass.
    ///
    /// # Errors
    /// As [`Self::run`].
    pub fn shrink(&mut self, mut difference: Difference) -> Result<Difference, ProtocolError> {
        let mut length = difference.steps.len().div_ceil(2);
        while length > 0 {
            let before = difference.steps.len();
            let mut start = 0;
            while start < difference.steps.len() {
                let all = difference.steps.iter().enumerate();
                let mut rest = all
                    .filter(|(at, _)| !(start..start + length).contains(at))
                    .map(|(_, step)| step);
                match self.play(usize::MAX, &mut |run| rest.find_map(|step| adapted(run, step)))? {
                    Outcome::Differed(shorter) => difference = shorter,
                    Outcome::Followed { .. } => start += length,
                }
            }
            if length > 1 || difference.steps.len() == before {
                length /= 2;
            }
        }
        Ok(difference)
    }

    fn play(
        &mut self,
        steps_max: usize,
        next: &mut dyn FnMut(&Run<'_>) -> Option<Step>,
    ) -> Result<Outcome, ProtocolError> {
        let options = Options { has_duplicates: true, ..Options::default() };
        let mut session = Session {
            search: Search::new(self.model, options),
            transcript: Vec::new(),
            steps: Vec::new(),
        };
        let parameters = self
            .parameters
            .iter()
            .map(|(name, value)| format!("{}:{}", Json::from(&**name), text(value)));
        let parameters = parameters.collect::<Vec<_>>().join(",");
        let start = format!(
            r#"{{"start":{},"parameters":{{{parameters}}}}}"#,
            text(&Value::Loc(self.node))
        );
        self.exchange(&mut session, start, None)?;
        loop {
            if let Err(refusal) = session.search.explain(u64::MAX) {
                let Session { transcript, steps, .. } = session;
                return Ok(Outcome::Differed(Difference { transcript, refusal, steps }));
            }
            let answers = session.transcript.len();
            let Some(step) = next(&session.search.run) else {
                return Ok(Outcome::Followed { answers, is_cut: false });
            };
            if session.steps.len() == steps_max {
                return Ok(Outcome::Followed { answers, is_cut: true });
            }
            session.steps.push(step.clone());
            self.take(&mut session, step)?;
        }
    }

    fn take(&mut self, session: &mut Session<'a>, step: Step) -> Result<(), ProtocolError> {
        let (node, statement, question) = match step {
            Step::Time => {
                return self.exchange(session, format!(r#"{{"time":{}}}"#, self.tick_ms), None);
            }
            Step::Deliver { from, to, message } => {
                let name = Json::from(self.model.name_of(&message));
                let sender = from
                    .map(|from| format!(r#","from":{}"#, text(&Value::Loc(from))))
                    .unwrap_or_default();
                let question =
                    format!(r#"{{"receives":{name},"value":{}{sender}}}"#, text(&message.body));
                (to, Statement::Receives(MessagePattern::exactly(&message, from)), Some(question))
            }
            Step::Act(node, action) => {
                (node, Statement::Does(MessagePattern::exactly(&action, None)), None)
            }
            Step::Restart(node, recovery) => {
                let state = if recovery == Recovery::Kept { "kept" } else { "fresh" };
                (node, Statement::Restarts(recovery), Some(format!(r#"{{"restarts":"{state}"}}"#)))
            }
        };
        match question.filter(|_| node == self.node) {
            Some(question) => self.exchange(session, question, Some(statement)),
            None => {
                // A fault of a simulated node is not a mistake of the program.
                let line = Line::new(session.origin(), node, statement);
                session.search.add(Line { may_fault: true, ..line });
                Ok(())
            }
        }
    }

    /// Asks the program about an event, and adds the event and the answer to the log.
    fn exchange(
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
        let lines = self.lines(session.origin(), event, &exchange.answer);
        lines
            .map_err(|reason| ProtocolError::Malformed(exchange, reason))?
            .into_iter()
            .for_each(|line| session.search.add(line));
        Ok(())
    }

    fn lines(
        &self,
        origin: Origin,
        event: Option<Statement>,
        answer: &str,
    ) -> Result<Vec<Line>, String> {
        let json: Json =
            serde_json::from_str(answer).map_err(|_| "expected a JSON object on one line")?;
        if !json.get("sends").is_some_and(|sends| sends.is_array() || sends.is_null()) {
            return Err(mismatch("an object with the array `sends`", &json));
        }
        let statements = native::statements(self.model, &json)?;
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

impl Session<'_> {
    /// The origin of the lines of the current step.
    fn origin(&self) -> Origin {
        Origin { file: 0, number: self.transcript.len(), item: 0, order: self.steps.len() as u64 }
    }
}

/// Adapts a step of another run so that it can happen in this run. If its message was not sent, the
/// step delivers the latest message of the same kind on the same link instead.
fn adapted(run: &Run<'_>, step: &Step) -> Option<Step> {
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
            if !in_flight(&wanted).is_empty() || !inputs(run.model, *to, &wanted).is_empty() {
                return Some(step.clone());
            }
            let message = in_flight(&similar(message)).pop()?.message.clone();
            Some(Step::Deliver { from: *from, to: *to, message })
        }
        Step::Act(node, action) => {
            let offers = run.offers(*node, run.state(*node));
            let same = offers.iter().find(|offer| *offer == action);
            let action =
                same.or_else(|| offers.iter().find(|offer| similar(action).matches(offer, None)))?;
            Some(Step::Act(*node, action.clone()))
        }
        Step::Time | Step::Restart(..) => Some(step.clone()),
    }
}

/// A value as JSON, with the fields of records in their order.
fn text(value: &Value) -> String {
    let mut text = String::new();
    write_value(value, &mut text);
    text
}
