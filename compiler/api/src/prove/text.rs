//! The text of the verdicts of the prover.

use evc_base::{SourceMap, Span, counted, joined, listed};
use evc_chart::Palette;
use evc_deduce::Failure;
use evc_driver::config::Override;
use evc_prove::{
    Assumption, Counterexample, FAIR_DELIVERY, Findings, Judgement, NO_FAULTS, OTHER_LEMMAS,
    Refusal, Sameness, Verdict,
};
use evc_verify::Status;

use super::breach::Breach;
use super::chart::chart;
use super::interim::{Failed, HOLDS, Outcome};
use super::runs::FalseLemma;
use super::trial::{Refutation, Searched, Trial};
use super::verdicts::Verdicts;
use crate::answer::Answer;
use crate::style::Style;

/// The maximum number of unknown values whose places are listed.
const UNKNOWN_MAX: usize = 3;

/// The maximum length of an expression that a note quotes.
const QUOTED_MAX: usize = 40;

/// The maximum number of the events of a run that are shown for a false lemma.
const SHOWN_EVENTS_MAX: u64 = 40;

/// The links and the nodes of a proof without liars.
const HONEST: &str = "\
    links: all may delay, reorder, lose and duplicate messages; only inputs come from outside\n\
    nodes: each may stop; none lies, or restarts without its state\n";

/// The links and the nodes of a proof with liars.
const LYING: &str = "\
    links: all may delay, reorder, lose and duplicate messages\n\
    nodes: each may stop; those for which `lies` holds may send anything, but forge no signature; \
    no other restarts without its state\n";

/// The links and the nodes of a proof with a ranking, which excludes losses and stops.
const FAIR: &str = "\
    links: all may delay, reorder and duplicate messages; only inputs come from outside\n\
    nodes: none lies, or restarts without its state\n";

const FAULTS: &str = "faults: not excluded; a step that faults, as by an overflow, has no effect\n";

/// Whether the automaton does what the classes define, as an answer and in words.
pub fn sameness(sameness: &Sameness, sources: &SourceMap) -> (Answer, String) {
    match sameness {
        Sameness::Equal => (Answer::Yes, "proved".to_owned()),
        Sameness::Differs(mismatch) => {
            let place = place(mismatch.span, sources);
            (Answer::No, format!("violated: {place}: please report that they differ in {mismatch}"))
        }
        Sameness::Undecided(mismatch) => {
            let place = place(mismatch.span, sources);
            (Answer::Unknown, format!("not proved: {place}: the solver cannot compare {mismatch}"))
        }
        Sameness::NotChecked(refusal) => (Answer::Unknown, refused(refusal, sources)),
    }
}

/// The verdicts, and the conditions under which they hold.
pub fn verdicts(verdicts: &Verdicts, style: &Style) -> String {
    let palette = &style.palette;
    let Findings { judgements, impossible, .. } = &verdicts.findings;
    let mut text = method(verdicts).map_or_else(String::new, |it| format!("method: {it}\n"));
    for (index, judgement) in judgements.iter().enumerate() {
        let (answer, mut words) = claim(verdicts, index);
        if verdicts.falsity(judgement).is_some() && !verdicts.shows_run {
            words = "not proved: it is false, as shown above".to_owned();
        }
        // Programs read `not proved`, because the other lemmas may be false.
        if rests_on_others(judgement) {
            words = format!("proved, assuming {OTHER_LEMMAS}");
        }
        let words = styled(answer, &words, palette);
        text += &format!("{} {}: {words}\n", kind(judgement), judgement.name);
        if let Some(lemma) = verdicts.falsity(judgement).filter(|_| verdicts.shows_run) {
            text += &run(lemma, style);
        }
    }
    if !judgements.iter().any(is_inductive) {
        return text;
    }
    text += &covered_failures(verdicts);
    let assumed = verdicts.assumptions();
    if !assumed.is_empty() {
        text += &format!("assumed: {}\n", assumed.join("; "));
    }
    if !impossible.is_empty() {
        text += &format!("never happens: {}\n", listed(impossible));
    }
    for judgement in judgements.iter().filter(|judgement| !judgement.impossible.is_empty()) {
        let line =
            format!("never happens: {}{}\n", listed(&judgement.impossible), assuming(judgement));
        if !text.contains(&line) {
            text += &line;
        }
    }
    if judgements.iter().any(|judgement| answer(&judgement.verdict) == Answer::Yes) {
        text += &format!("search: {}\n", search(verdicts));
    }
    text
}

fn is_inductive(judgement: &Judgement) -> bool {
    matches!(judgement.verdict, Verdict::Proved | Verdict::Vacuous | Verdict::NoStep)
}

/// The lines on the failures that the inductive claims and lemmas allow.
fn covered_failures(verdicts: &Verdicts) -> String {
    let inductive = verdicts.findings.judgements.iter().filter(|it| is_inductive(it));
    let (ranked, others): (Vec<&Judgement>, Vec<_>) =
        inductive.partition(|judgement| assumes(judgement, FAIR_DELIVERY));
    if ranked.is_empty() {
        return [if verdicts.has_liars() { LYING } else { HONEST }, FAULTS].concat();
    }
    if others.is_empty() {
        return FAIR.to_owned();
    }
    let names: Vec<&str> = ranked.iter().map(|judgement| &*judgement.name).collect();
    format!(
        "{FAIR}except for {}: links may also lose messages, nodes may stop, and steps may fault\n",
        listed(&names)
    )
}

/// Whether a verdict has the assumption with a name.
fn assumes(judgement: &Judgement, name: &str) -> bool {
    judgement.assumed.iter().any(|assumed| assumed == name)
}

/// The method of a proof with the word that has chosen it, unless it is the plain one.
pub fn method(Verdicts { choosing_word, sources, .. }: &Verdicts) -> Option<String> {
    let word = (*choosing_word)?;
    Some(format!("path by path, chosen by `{}` at {}", sources.quote(word), place(word, sources)))
}

/// The last events of the run in which a lemma is false.
fn run(FalseLemma { trace, chart, .. }: &FalseLemma, style: &Style) -> String {
    let Some(last) = trace.records().last() else { return String::new() };
    let shown = chart.window(&(last.event.saturating_sub(SHOWN_EVENTS_MAX - 1)..=last.event));
    format!("\n{}\n", style.draw(&shown))
}

/// The reason why a lemma is false, and how to repeat its run.
fn falsity(
    FalseLemma { words, facts, trace, config, overrides, options, .. }: &FalseLemma,
    path: &str,
) -> String {
    let mut text = words.clone();
    text.extend(facts.iter().map(|fact| format!("\n  note: {fact}")));
    let path = quoted(path);
    let mut config = quoted(&config.display().to_string());
    for Override { name, value } in overrides {
        config += &format!(" --with {}={}", quoted(name), quoted(value));
    }
    text + &match trace.records() {
        [] => format!("\n  note: the parameters are those of `{config}`"),
        _ => format!("\n  help: `evc sim {path} --config {config} {options}` repeats the run"),
    }
}

/// The verdict on the claim with an index after the trial, as an answer and in words.
pub fn claim(verdicts: &Verdicts, index: usize) -> (Answer, String) {
    let judgements = &verdicts.findings.judgements;
    let judgement = judgements.get(index).expect("the index is that of a judgement");
    withdrawn(judgements, index, &verdicts.trial)
        .unwrap_or_else(|| (answer(&judgement.verdict), verdict(judgement, verdicts)))
}

/// The keyword of a claim.
pub fn kind(judgement: &Judgement) -> &'static str {
    if judgement.is_lemma { "lemma" } else { judgement.kind }
}

/// The last line.
pub fn conclusion(verdicts: &Verdicts) -> String {
    let Verdicts { findings, searched, .. } = verdicts;
    if !searched.is_empty() && findings.judgements.iter().all(|judgement| judgement.is_lemma) {
        return "not proved: the proof leaves out each claim\n".to_owned();
    }
    let is_open = |judgement: &&Judgement| answer(&judgement.verdict) != Answer::Yes;
    let open: Vec<&Judgement> = findings.judgements.iter().filter(is_open).collect();
    match (findings.judgements.len(), open.len()) {
        (_, 0) if !searched.is_empty() => format!(
            "proved, for any number of processes; the proof leaves out {}{}\n",
            counted(searched.len() as u64, "claim"),
            vacuous(verdicts)
        ),
        (0, _) => "not proved: the specification claims nothing; add a `guarantee`\n".to_owned(),
        (_, 0) => format!("proved, for any number of processes{}\n", vacuous(verdicts)),
        _ if open.iter().all(|judgement| rests_on_others(judgement)) => {
            "not proved: `--alone` has assumed the other lemmas\n".to_owned()
        }
        (1, _) => "not proved\n".to_owned(),
        _ => format!("not proved: {}\n", shortfall(&findings.judgements, &open)),
    }
}

/// The clause of the last line for the claims that the short search has found vacuous, if any.
fn vacuous(Verdicts { findings, trial, .. }: &Verdicts) -> String {
    let Trial::Searched(searched) = trial else { return String::new() };
    let vacuous = searched.statuses.iter().filter(|(_, status)| is_vacuous(status));
    let names: Vec<&str> =
        vacuous.filter_map(|(index, _)| Some(&*findings.judgements.get(*index)?.name)).collect();
    match names.is_empty() {
        true => String::new(),
        false => format!("; vacuous with `{}`: {}", searched.config.display(), listed(&names)),
    }
}

fn is_vacuous(status: &Status) -> bool {
    matches!(status, Status::Vacuous(_) | Status::Unsupposed(_))
}

/// Whether a lemma or a claim is proved if the lemmas are that were taken for granted.
fn rests_on_others(judgement: &Judgement) -> bool {
    matches!(&judgement.verdict, Verdict::Dependent(lemma) if lemma == OTHER_LEMMAS)
}

/// The numbers of the lemmas and of the claims that are `open` among `all`. If these are only
/// convergences, which no proof covers, it names them instead.
fn shortfall(all: &[Judgement], open: &[&Judgement]) -> String {
    let share = |is_lemma: bool| {
        let is_counted = |judgement: &&Judgement| judgement.is_lemma == is_lemma;
        (open.iter().copied().filter(is_counted).count(), all.iter().filter(is_counted).count())
    };
    if open.iter().all(|judgement| kind(judgement) == "convergence") {
        let names: Vec<&str> = open.iter().map(|judgement| &*judgement.name).collect();
        let are =
            if names.len() == 1 { "is not a safety property" } else { "are not safety properties" };
        let (_, claims) = share(false);
        let proved = counted((claims - names.len()) as u64, "claim");
        return format!("{} {are}; {proved} proved", listed(&names));
    }
    let part = |is_lemma, noun| {
        let (open, count) = share(is_lemma);
        (open > 0).then(|| format!("{open} of {}", counted(count as u64, noun)))
    };
    let parts: Vec<String> = part(true, "lemma").into_iter().chain(part(false, "claim")).collect();
    joined(&parts)
}

/// The last lines of a proof that has ended early: its results so far, and the reason.
pub fn given_up(reason: &str, interim: &[Outcome], palette: &Palette) -> String {
    let open = |words: &str| styled(Answer::Unknown, &format!("not proved: {words}\n"), palette);
    let line = |Outcome { subject, words }: &Outcome| format!("{subject}: {}", open(words));
    interim.iter().map(line).chain([open(reason)]).collect()
}

/// The reason for giving up at a time limit.
pub fn limit(seconds: u64) -> String {
    format!("the limit of {} was reached", counted(seconds, "second"))
}

/// Returns whether a verdict of the prover is a proof.
pub fn answer(verdict: &Verdict) -> Answer {
    match verdict {
        Verdict::Proved => Answer::Yes,
        Verdict::NotProved(_)
        | Verdict::Dependent(_)
        | Verdict::NotEnsured(_)
        | Verdict::Vacuous
        | Verdict::NoStep
        | Verdict::NotEvaluated(_) => Answer::Unknown,
    }
}

/// A verdict whose first words have the colour of its answer.
pub fn styled(answer: Answer, text: &str, palette: &Palette) -> String {
    Palette::led(answer.style(palette), text)
}

fn verdict(judgement: &Judgement, verdicts: &Verdicts) -> String {
    let Verdicts { deduction, sources, proof, .. } = verdicts;
    let mut failures = deduction.iter().flat_map(|deduction| &deduction.failures);
    let assuming = assuming(judgement);
    match &judgement.verdict {
        Verdict::Proved => format!("proved{assuming}"),
        Verdict::Vacuous if judgement.assumed.is_empty() => {
            "vacuous: the assumptions contradict each other".to_owned()
        }
        Verdict::Vacuous => {
            format!(
                "vacuous: the assumptions contradict each other, with {}",
                listed(&judgement.assumed)
            )
        }
        Verdict::NoStep => format!("vacuous: no message can be received{assuming}"),
        Verdict::Dependent(lemma) if lemma == OTHER_LEMMAS => format!("not proved: {HOLDS}"),
        Verdict::Dependent(lemma) => format!("not proved: it may need `{lemma}`"),
        Verdict::NotEnsured(None) => {
            "not proved: the solver cannot show it by induction on the list".to_owned()
        }
        Verdict::NotEnsured(Some(function)) => format!(
            "not proved: the solver cannot show it from the body of `{function}`\n  \
             note: it also has to hold of the first argument of the result's type, or else of \
             an empty value"
        ),
        Verdict::NotProved(_) if let Some(lemma) = verdicts.falsity(judgement) => {
            format!("not proved: {}", falsity(lemma, &verdicts.path))
        }
        Verdict::NotProved(_) if let Some(goal) = failures.find(|it| it.name == judgement.name) => {
            format!("not proved: {}", open_goal(goal, judgement, verdicts))
        }
        Verdict::NotProved(reason) => {
            let failed = verdicts.failed.iter().find(|it| it.name == judgement.name);
            format!("not proved: {}", failure(reason, failed, sources, proof))
        }
        Verdict::NotEvaluated(refusal) => refused(refusal, sources),
    }
}

/// The words that name each `assume` of a verdict.
fn assuming(judgement: &Judgement) -> String {
    match &judgement.assumed[..] {
        [] => String::new(),
        names => format!(", assuming {}", listed(names)),
    }
}

fn described(assumptions: &[Assumption]) -> String {
    assumptions.iter().map(ToString::to_string).collect::<Vec<_>>().join("; ")
}

/// The verdict on the proved claim with an index, if a trial takes its proof back.
fn withdrawn(judgements: &[Judgement], index: usize, trial: &Trial) -> Option<(Answer, String)> {
    let judgement = judgements.get(index)?;
    let (Verdict::Proved, Trial::Searched(searched)) = (&judgement.verdict, trial) else {
        return None;
    };
    let not_proved = |reason: &str| Some((Answer::Unknown, format!("not proved: {reason}")));
    let (claim, breach) = match searched.refutation.as_ref()? {
        Refutation::Run { claim, breach } => (claim, breach),
        Refutation::Fault if assumes(judgement, NO_FAULTS) => {
            return not_proved(&format!("it needs `{NO_FAULTS}`, but the run below has a fault"));
        }
        Refutation::Fault => return None,
        Refutation::Miscompiled => return not_proved("the search finds a miscompilation"),
    };
    match breach {
        _ if index == *claim => Some((Answer::No, format!("violated: {}", explanation(breach)))),
        _ if searched.statuses.get(&index) == Some(&Status::Violated) => {
            Some((Answer::No, "violated".to_owned()))
        }
        Breach::Certain(_) => None,
        Breach::Possible(_) | Breach::Absent => {
            let violated = &judgements.get(*claim).expect("the trial has found it there").name;
            not_proved(&format!("it shares its proof with `{violated}`"))
        }
    }
}

/// The reason why a run violates a claim that has a proof.
fn explanation(breach: &Breach) -> String {
    match breach {
        Breach::Certain(broken) => {
            format!("the run below breaks what the proof assumes: {}", described(broken))
        }
        Breach::Possible(unknown) => format!(
            "the run below may break what the proof assumes: {}\n  \
             note: evc cannot evaluate that on a run; if the run meets the assumptions, \
             please report a bug",
            described(unknown)
        ),
        Breach::Absent => {
            "the run below meets all that the proof assumes, so evc has a bug: please report it"
                .to_owned()
        }
    }
}

/// The sentence on the search of a trial.
pub fn search(verdicts: &Verdicts) -> String {
    let judgements = &verdicts.findings.judgements;
    let searched = match &verdicts.trial {
        Trial::Skipped(reason) => return format!("none, because {reason}"),
        Trial::Searched(searched) => searched,
    };
    let Searched { config, excluded, broken, covers_faults, statuses, refutation, .. } =
        &**searched;
    let result = match refutation {
        None if statuses.is_empty() => "no fault, and can check no proved claim",
        None if *covers_faults => "no fault, and no violation of a proved claim",
        None => "no violation of a proved claim",
        Some(Refutation::Fault) => "a fault",
        Some(Refutation::Run { .. }) => "a violation",
        Some(Refutation::Miscompiled) => "a miscompilation",
    };
    let mut text = format!("a short search with `{}` finds {result}", config.display());
    if !excluded.is_empty() {
        let likeness = if verdicts.has_liars() { "" } else { "like the proof, " };
        text += &format!("; {likeness}it leaves out {}", excluded.join(", "));
    }
    let mut add = |words: &str, is_wanted: fn(&Status) -> bool| {
        let wanted = statuses.iter().filter(|(_, status)| is_wanted(status));
        let names: Vec<&str> =
            wanted.filter_map(|(index, _)| Some(&*judgements.get(*index)?.name)).collect();
        if !names.is_empty() {
            text += &format!("; {words}: {}", listed(&names));
        }
    };
    if refutation.is_none() {
        add("cut off there", |status| matches!(status, Status::Covered));
    }
    add("not evaluated there", |status| matches!(status, Status::NotEvaluated(_)));
    add("vacuous there", is_vacuous);
    // The verdict on a violated claim already names the broken assumptions.
    if matches!(refutation, None | Some(Refutation::Fault)) && !broken.is_empty() {
        text +=
            &format!("; that configuration breaks what the proof assumes: {}", described(broken));
    }
    text
}

/// The step at which an induction fails, and what to try.
fn failure(
    counterexample: &Counterexample,
    failed: Option<&Failed>,
    sources: &SourceMap,
    proof: &str,
) -> String {
    let Counterexample { message, change, unknown } = counterexample;
    let mut text = match (message, change) {
        (None, _) if failed.is_some_and(|it| it.is_rigid) => format!(
            "no step changes it, and the solver cannot derive it from the earlier lemmas\n  \
             help: if it is true, claim smaller steps of the argument in `{proof}`"
        ),
        (None, _) => "it may be false before any event".to_owned(),
        (Some(message), None) => format!(
            "the solver cannot show that `{message}` preserves it\n  \
             help: claim smaller steps of the argument in `{proof}`"
        ),
        (Some(message), Some(change)) => format!(
            "this step may break it\n\n{}\n  \
             help: if no run reaches the first state, say why with a lemma in `{proof}`",
            chart(message, change)
        ),
    };
    if failed.is_some_and(|it| it.is_ranked) {
        text += "\n  note: the claim may then be false so far, although no helpful message is pending: \
                 each is unsent, or its destination has received an equal one";
    }
    for span in unknown.iter().take(UNKNOWN_MAX) {
        let code = sources.quote(*span);
        let is_short = code.len() <= QUOTED_MAX && !code.contains('\n');
        let value = if is_short { format!("value of `{code}`") } else { "value".to_owned() };
        let place = place(*span, sources);
        text += &format!("\n  note: the solver does not know the {value} at {place}");
    }
    if unknown.is_empty() && failed.is_some_and(|it| it.is_vague) {
        text += "\n  note: the solver knows only the members of a computed list, and little about the \
                 size of a map; a proof with contracts knows more";
    }
    text
}

/// The place at which a symbolic execution fails, and what to try.
fn open_goal(failure: &Failure, judgement: &Judgement, verdicts: &Verdicts) -> String {
    let goal = failure.conjunct.map_or_else(|| "it".to_owned(), |at| format!("its conjunct {at}"));
    let mut text = format!("the solver cannot show {goal} {}", failure.place);
    for (span, value) in &failure.decisions {
        let outcome = if *value { "holds" } else { "fails" };
        text += &format!("\n  note: the test at {} {outcome}", place(*span, &verdicts.sources));
    }
    let proof = &verdicts.proof;
    text += &format!(
        "\n  help: if it is true, claim the missing fact in `{proof}`, or add a hint with `have`"
    );
    if judgement.is_lemma {
        text += &format!("; `--check {} --alone` tries only this lemma", judgement.name);
    }
    text
}

fn refused(Refusal { span, reason }: &Refusal, sources: &SourceMap) -> String {
    let reason = evc_driver::rust::respelled_remark(sources, *span, reason);
    format!("not evaluated: {}: {reason}", place(*span, sources))
}

fn place(span: Span, sources: &SourceMap) -> String {
    let at = sources.position(span);
    format!("{}:{}:{}", sources.source(span.file).name, at.line, at.column)
}

/// A path as one word of a shell's command.
fn quoted(path: &str) -> String {
    let is_plain = |letter: char| letter.is_alphanumeric() || "-_./\\:".contains(letter);
    if path.chars().all(is_plain) {
        path.to_owned()
    } else {
        format!("'{}'", path.replace('\'', "'\\''"))
    }
}
