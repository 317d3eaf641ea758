//! The text of the verdicts of `evc prove`.

use evc_base::{SourceMap, Span, listed};
use evc_chart::Palette;
use evc_prove::{Counterexample, Findings, Judgement, Refusal, Sameness, Verdict};

use super::chart::chart;
use crate::failure::{Failure, Outcome};
use crate::output::print;
use crate::terminal;

/// The maximum number of unknown values whose places are listed.
const UNKNOWN_MAX: usize = 3;

/// The line on whether the automaton does what the classes define.
pub fn sameness(sameness: &Sameness, sources: &SourceMap) -> String {
    let palette = terminal::output_palette();
    let (style, text) = match sameness {
        Sameness::Equal => (palette.good, "proved".to_owned()),
        Sameness::Differs(mismatch) => {
            let place = place(mismatch.span, sources);
            (
                palette.bad,
                format!("violated: {place}: they differ in {mismatch}; please report that"),
            )
        }
        Sameness::Undecided(mismatch) => {
            let place = place(mismatch.span, sources);
            (palette.unsure, format!("not proved: {place}: the solver cannot compare {mismatch}"))
        }
        Sameness::NotChecked(refusal) => (palette.unsure, refused(refusal, sources)),
    };
    format!("compiled as defined: {}\n", Palette::led(style, &text))
}

/// The verdicts, and the conditions under which they hold. `proof` is the file for invariants.
pub fn verdicts(findings: &Findings, sources: &SourceMap, proof: &str) -> String {
    let Findings { judgements, assumed, impossible } = findings;
    let mut text: String =
        judgements.iter().map(|judgement| verdict(judgement, sources, proof)).collect();
    if !judgements.iter().any(is_proved) {
        return text;
    }
    text += "links: all may delay, reorder, lose and duplicate messages; only inputs come from outside\n\
             nodes: each may stop; none lies, or restarts without its state\n";
    if !assumed.is_empty() {
        text += &format!("assumed: {}\n", assumed.join("; "));
    }
    if !impossible.is_empty() {
        text += &format!("never happens: {}\n", listed(impossible));
    }
    text
}

/// Prints the last line, and returns the status.
pub fn conclusion(findings: &Findings) -> Outcome {
    let palette = terminal::output_palette();
    let count = findings.judgements.len();
    let open = findings.judgements.iter().filter(|judgement| !is_proved(judgement)).count();
    let text = match (count, open) {
        (0, _) => "not proved: the specification claims nothing; add a `guarantee`\n".to_owned(),
        (_, 0) => {
            return print(&Palette::led(palette.good, "proved, for any number of processes\n"));
        }
        (1, _) => "not proved\n".to_owned(),
        _ => format!("not proved: {open} of {count} claims\n"),
    };
    print(&Palette::led(palette.unsure, &text))?;
    Err(Failure::Incomplete)
}

fn is_proved(judgement: &Judgement) -> bool {
    matches!(judgement.verdict, Verdict::Proved)
}

fn verdict(judgement: &Judgement, sources: &SourceMap, proof: &str) -> String {
    let Judgement { kind, name, is_lemma, verdict } = judgement;
    let palette = terminal::output_palette();
    let text = match verdict {
        Verdict::Proved => "proved".to_owned(),
        Verdict::Vacuous => "vacuous: the assumptions contradict each other".to_owned(),
        Verdict::Dependent(lemma) => format!("not proved: it may need `{lemma}`"),
        Verdict::NotProved(reason) => format!("not proved: {}", failure(reason, sources, proof)),
        Verdict::NotEvaluated(refusal) => refused(refusal, sources),
    };
    let style = if is_proved(judgement) { palette.good } else { palette.unsure };
    format!("{} {name}: {}\n", if *is_lemma { "lemma" } else { kind }, Palette::led(style, &text))
}

/// The step at which an induction fails, and what to try.
fn failure(counterexample: &Counterexample, sources: &SourceMap, proof: &str) -> String {
    let Counterexample { message, change, unknown } = counterexample;
    let mut text = match (message, change) {
        (None, _) => "it may be false before any event".to_owned(),
        (Some(message), None) => format!(
            "the solver cannot show that `{message}` keeps it\n  \
             help: claim smaller steps of the argument in `{proof}`"
        ),
        (Some(message), Some(change)) => format!(
            "this step may break it\n\n{}\n  \
             help: if no run comes to the first state, say why with a lemma in `{proof}`",
            chart(message, change)
        ),
    };
    for span in unknown.iter().take(UNKNOWN_MAX) {
        text +=
            &format!("\n  note: the solver does not know the value at {}", place(*span, sources));
    }
    text
}

fn refused(Refusal { span, reason }: &Refusal, sources: &SourceMap) -> String {
    format!("not evaluated: {}: {reason}", place(*span, sources))
}

fn place(span: Span, sources: &SourceMap) -> String {
    let at = sources.position(span);
    format!("{}:{}:{}", sources.source(span.file).name, at.line, at.column)
}
