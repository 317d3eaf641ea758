//! The results of all verifications of one command.

use evc_api::verify::VacuousClaims;
use evc_api::{Answer, LeftOut, Palette, Style};

/// The answers so far.
#[derive(Default)]
pub struct Results {
    /// Each answer with the name of its configuration or scenario.
    answers: Vec<(String, Answer)>,
    /// Whether a configuration states the verdicts that it expects.
    pub is_suite: bool,
}

impl Results {
    pub fn add(&mut self, name: String, answer: Answer) {
        self.answers.push((name, answer));
    }

    pub fn is_empty(&self) -> bool {
        self.answers.is_empty()
    }

    /// Returns the worst answer so far, which is the answer of the whole command.
    pub fn worst_answer(&self) -> Answer {
        self.answers.iter().map(|(_, answer)| *answer).fold(Answer::Yes, Answer::max)
    }

    /// Whether a [summary](Self::summary) is certain to follow the next verification.
    pub fn expects_summary(&self) -> bool {
        self.is_suite && !self.is_empty()
    }

    /// Returns the summary line after several verifications, which names the verifications that
    /// have not passed. The lines of `left_out` come before it. Only a suite with expected
    /// verdicts has a line `passed`.
    pub fn summary(&self, left_out: &LeftOut, vacuous: &VacuousClaims, style: &Style) -> String {
        let palette = &style.palette;
        let left_out = left_out.text(style);
        let count = self.answers.len();
        if count > 1
            && self.worst_answer() == Answer::Yes
            && let Some(line) = vacuous.last_line()
        {
            let claims = vacuous.left_out().text(style);
            return format!("\n{left_out}{claims}{}", Palette::led(palette.unsure, &line));
        }
        if count == 1 || !self.is_suite && self.worst_answer() == Answer::Yes {
            return String::new();
        }
        let (lead, colour) = match self.worst_answer() {
            Answer::Yes => {
                let line = format!("passed: all {count} verifications\n");
                return format!("\n{left_out}{}", Palette::led(palette.good, &line));
            }
            Answer::Unknown => ("incomplete", palette.unsure),
            Answer::No => ("failed", palette.bad),
        };
        let others = self.answers.iter().filter(|(_, answer)| *answer != Answer::Yes);
        let names: Vec<&str> = others.map(|(name, _)| name.as_str()).collect();
        let line =
            format!("{lead}: {} of {count} verifications: {}\n", names.len(), names.join("; "));
        format!("\n{left_out}{}", Palette::led(colour, &line))
    }
}
