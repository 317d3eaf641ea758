//! The ways in which a tested program can fail: a wrong answer, a malformed answer, or no answer.

use evc_chart::sequence::Chart;
use evc_conform::Origin;
use evc_conform::drive::{Exchange, ProtocolError};
use evc_deployment::contrast::shortened;

use crate::answer::Answer;
use crate::conform::subject::{self, Replay, Subject};
use crate::error::Error;
use crate::left_out::{LeftOut, Omission, OmissionKind};
use crate::style::Style;

/// The maximum number of columns of a malformed answer that an error message quotes.
const MALFORMED_COLUMNS_MAX: usize = 500;

/// Where the steps of a run come from.
#[derive(Clone, Copy)]
pub(super) enum Schedule {
    Random { seed: u64 },
    Search,
}

/// A shortest or shrunk run in which the specification does not explain the program's last answer.
pub struct Difference {
    /// The run up to the unexplained answer.
    pub run: Replay,
    /// The chart of the run without marks.
    chart: Chart,
    name: String,
    schedule: Schedule,
    transcript: Vec<Exchange>,
    /// The label of the unexplained answer, such as `answer 3`.
    place: String,
    answer: Answer,
    reason: String,
}

/// Returns the value of the JSON field `verdict` for `answer`.
pub(super) fn json_verdict(answer: Answer) -> &'static str {
    match answer {
        Answer::Yes => "followed",
        Answer::Unknown => "incomplete",
        Answer::No => "refused",
    }
}

/// Builds the error for a program that did not answer a question, or sent a malformed answer.
pub(super) fn protocol_error(broken: ProtocolError, schedule: Schedule) -> Error {
    let run = match schedule {
        Schedule::Random { seed } => format!("with the seed {seed}, "),
        Schedule::Search => String::new(),
    };
    match broken {
        ProtocolError::Silent { question, reason } => {
            Error::environment(format!("{run}the program does not answer {question}: {reason}"))
        }
        ProtocolError::Malformed(Exchange { question, answer }, reason) => {
            let answer = shortened(&answer, MALFORMED_COLUMNS_MAX);
            let message = format!(
                "{run}the program's answer is invalid: {reason}\n  question  {question}\n  \
                 answer    {answer}"
            );
            let example = r#"{"sends":[{"to":"a","header":"ask","value":1}]}"#;
            Error::input(message)
                .help(format!("an answer looks like {example}; print other text to standard error"))
        }
    }
}

impl Difference {
    pub(super) fn new(
        evc_conform::drive::Difference { transcript, refusal, .. }: &evc_conform::drive::Difference,
        schedule: Schedule,
        subject: &Subject,
        keeps_states: bool,
    ) -> Self {
        let name_of = |origin: Origin| format!("answer {}", origin.number);
        let place = name_of(refusal.origin());
        let run = subject.replay(&refusal.explanation(), keeps_states, evc_conform::Places::Needed);
        Self {
            chart: run.chart(),
            run: run.refused(refusal, &place),
            name: subject.deployment.name(),
            schedule,
            transcript: transcript.clone(),
            place,
            answer: subject::answer_for_refusal(refusal),
            reason: refusal.report(&subject.model, "the program", &name_of),
        }
    }

    pub(super) fn answer(&self) -> Answer {
        self.answer
    }

    /// Returns the seed that repeats the run, if it is a random one.
    pub(super) fn seed(&self) -> Option<u64> {
        match self.schedule {
            Schedule::Random { seed } => Some(seed),
            Schedule::Search => None,
        }
    }

    /// Returns the text that compares the program's answer with what the specification allows.
    pub(super) fn reason(&self) -> &str {
        self.reason.trim_end()
    }

    /// Lists the remaining runs as left out if it is uncertain whether the program differs.
    /// Otherwise the list is empty.
    pub(super) fn left_out(&self) -> LeftOut {
        let mut left_out = LeftOut::default();
        if self.answer == Answer::Unknown {
            let reason = format!("evc has found no run that explains {}", self.place);
            left_out.add(Omission::described(OmissionKind::Run, "the remaining runs", reason));
        }
        left_out
    }

    /// Returns the line that names the answer, and says what is wrong with it.
    pub(super) fn summary(&self) -> String {
        format!("{}: {}", self.place, self.describe_mismatch())
    }

    /// Returns the phrase that says that no run explains the last answer. Its wording shows whether
    /// that is certain.
    fn describe_mismatch(&self) -> String {
        let name = &self.name;
        match self.schedule {
            _ if self.answer == Answer::Unknown => {
                format!("found no run of the specification `{name}` that explains this answer")
            }
            Schedule::Random { .. } => {
                format!("no run of the specification `{name}` explains this answer")
            }
            // A history may join two runs that meet in one state, so it need not be a run.
            Schedule::Search => format!("the program differs from the specification `{name}`"),
        }
    }

    /// Renders the difference as text: the chart of a random run, the questions and answers, and
    /// the reason for the mismatch.
    pub(super) fn text(&self, style: &Style) -> String {
        let Self { place, reason, .. } = self;
        let mut text = match self.schedule {
            Schedule::Random { .. } => style.render_chart(&self.chart) + "\n",
            // Only one node has events, and the questions show them.
            Schedule::Search => String::new(),
        };
        for (Exchange { question, answer }, number) in self.transcript.iter().zip(1..) {
            text += &format!("{number:3}  asked     {question}\n     answered  {answer}\n");
        }
        let bad = style.palette.bad;
        text += &format!("\n{place}: {bad}{}{bad:#}\n{reason}", self.describe_mismatch());
        text + &match self.schedule {
            Schedule::Random { seed } => {
                format!(
                    "no step can be removed from this run; `--seed {seed} --runs 1` \
                     reproduces it\n"
                )
            }
            Schedule::Search => {
                "the program matched the specification on all shorter histories\n".to_owned()
            }
        }
    }
}
