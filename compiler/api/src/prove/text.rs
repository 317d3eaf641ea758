//! Renders the prover's verdicts as text.

use evc_base::{SourceMap, Span, count_with_noun, join_with_and, quoted_list};
use evc_chart::Palette;
use evc_deduce::Failure;
use evc_driver::config::Override;
use evc_prove::Sameness;
use evc_solver::{Assumption, Counterexample, Findings, Judgement, OTHER_LEMMAS, Refusal, Verdict};
use evc_verify::Status;

use super::breach::Breach;
use super::chart::draw_failing_step;
use super::interim::{Failed, HOLDS, Outcome};
use super::runs::FalseLemma;
use super::trial::{Refutation, Searched, Trial};
use super::verdicts::Verdicts;
use crate::answer::Answer;
use crate::style::Style;

/// The maximum number of unknown values whose source locations are listed.
const UNKNOWN_MAX: usize = 3;

/// The maximum length of an expression that a note quotes.
const QUOTED_MAX: usize = 40;

/// The maximum number of the events of a run that are shown for a false lemma.
const SHOWN_EVENTS_MAX: u64 = 40;

/// The report lines that state the failure model of a proof without Byzantine nodes.
const HONEST: &str = "\
    links: messages may be delayed, reordered, lost or duplicated; only `input` messages come \
    from outside the system\n\
    nodes: any node may stop; no node is Byzantine or loses its state\n";

/// The report lines that state the failure model of a proof with Byzantine nodes.
const LYING: &str = "\
    links: messages may be delayed, reordered, lost or duplicated\n\
    nodes: any node may stop; Byzantine nodes (see `lies`) may send anything but cannot forge \
    signatures; no honest node loses its state\n";

/// The report lines that state the failure model of a proof with a ranking, which excludes lost
/// messages and stopped nodes.
const FAIR: &str = "\
    links: messages may be delayed, reordered or duplicated; only `input` messages come from \
    outside the system\n\
    nodes: no node is Byzantine or loses its state\n";

const FAULTS: &str =
    "faults: a step may have a run-time error, such as an overflow; such a step has no effect\n";

/// Returns the answer and the verdict text for the comparison of an automaton with its classes.
pub fn describe_sameness(sameness: &Sameness, sources: &SourceMap) -> (Answer, String) {
    match sameness {
        Sameness::Equal => (Answer::Yes, "proved".to_owned()),
        Sameness::Differs(mismatch) => {
            let place = source_location(mismatch.span, sources);
            (
                Answer::No,
                format!(
                    "violated: {place}: the compiled program and the specification differ in \
                     {mismatch}; please report this bug"
                ),
            )
        }
        Sameness::Undecided(mismatch) => {
            let place = source_location(mismatch.span, sources);
            (Answer::Unknown, format!("not proved: {place}: the solver cannot compare {mismatch}"))
        }
        Sameness::NotChecked(refusal) => (Answer::Unknown, describe_refusal(refusal, sources)),
    }
}

/// Renders a line for each lemma and claim, followed by the conditions under which the proofs hold.
pub fn render_verdicts(verdicts: &Verdicts, style: &Style) -> String {
    let palette = &style.palette;
    let Findings { judgements, impossible, .. } = &verdicts.findings;
    let mut text =
        describe_method(verdicts).map_or_else(String::new, |it| format!("method: {it}\n"));
    for (index, judgement) in judgements.iter().enumerate() {
        let (answer, mut words) = final_verdict(verdicts, index);
        if verdicts.false_lemma_for(judgement).is_some() && !verdicts.shows_run {
            words = "not proved: it is false, as shown above".to_owned();
        }
        // Only the text says `proved, assuming`. The JSON keeps `not proved`, because the other
        // lemmas may be false.
        if assumes_other_lemmas(judgement) {
            words = format!("proved, assuming {OTHER_LEMMAS}");
        }
        let words = colour_verdict(answer, &words, palette);
        text += &format!("{} {}: {words}\n", claim_keyword(judgement), judgement.name);
        if verdicts.shows_run
            && let Some(lemma) = verdicts.false_lemma_for(judgement)
        {
            text += &draw_false_lemma_run(lemma, style);
        }
    }
    if !judgements.iter().any(is_inductive) {
        return text;
    }
    text += &describe_failure_model(verdicts);
    let assumed = verdicts.describe_assumptions(describe_assumption);
    if !assumed.is_empty() {
        text += &format!("assumed: {}\n", assumed.join("; "));
    }
    if !impossible.is_empty() {
        text += &format!("never happens: {}\n", describe_impossible(impossible));
    }
    for judgement in judgements.iter().filter(|judgement| !judgement.impossible.is_empty()) {
        let line = format!(
            "never happens: {}{}\n",
            describe_impossible(&judgement.impossible),
            assumptions_suffix(judgement)
        );
        if !text.contains(&line) {
            text += &line;
        }
    }
    if judgements.iter().any(|judgement| answer_for_verdict(&judgement.verdict) == Answer::Yes) {
        text += &format!("cross-check: {}\n", describe_trial_search(verdicts));
    }
    text
}

/// Describes an item of the line `assumed`, and names the kind of what would be a bare name.
fn describe_assumption(assumption: &Assumption) -> String {
    match assumption {
        Assumption::Declared { name, .. } => {
            format!("the proposition `{name}`")
        }
        _ => assumption.to_string(),
    }
}

/// Names the messages and actions that never happen, as in ``a step that handles `take` ``.
fn describe_impossible(names: &[String]) -> String {
    let steps = if names.len() == 1 { "a step that handles" } else { "steps that handle" };
    format!("{steps} {}", list_names(names))
}

/// Quotes `names` and joins them, as in `` `a`, `b` and `c` ``. A long list is cut.
fn list_names(names: &[impl AsRef<str>]) -> String {
    let list = quoted_list(names);
    match list.rsplit_once(", ") {
        Some((first, last)) if last.ends_with('`') => format!("{first} and {last}"),
        _ => list,
    }
}

/// Makes `names` the subject of a sentence, as in `` `a` is `` or `` `a` and `b` are ``.
fn names_with_verb(names: &[impl AsRef<str>]) -> String {
    format!("{} {}", list_names(names), if names.len() == 1 { "is" } else { "are" })
}

fn is_inductive(judgement: &Judgement) -> bool {
    matches!(judgement.verdict, Verdict::Proved | Verdict::Vacuous | Verdict::NoStep)
}

/// Returns the report lines that state which failures the inductive claims and lemmas allow.
fn describe_failure_model(verdicts: &Verdicts) -> String {
    let inductive = verdicts.findings.judgements.iter().filter(|it| is_inductive(it));
    let (ranked, others): (Vec<&Judgement>, Vec<_>) =
        inductive.partition(|judgement| judgement.lists(&Assumption::FairDelivery));
    if ranked.is_empty() {
        return [if verdicts.has_liars() { LYING } else { HONEST }, FAULTS].concat();
    }
    if others.is_empty() {
        return FAIR.to_owned();
    }
    let names: Vec<&str> = ranked.iter().map(|judgement| &*judgement.name).collect();
    format!(
        "{FAIR}the proofs of all claims except {} also allow lost messages, stopped nodes and \
         run-time errors\n",
        list_names(&names)
    )
}

/// Describes the proof method and the keyword that selected it. Returns `None` for a plain proof.
pub fn describe_method(Verdicts { choosing_word, sources, .. }: &Verdicts) -> Option<String> {
    let word = (*choosing_word)?;
    Some(format!(
        "path by path through the code (symbolic execution), because the proof uses the keyword \
         `{}` at {}",
        sources.quote(word),
        source_location(word, sources)
    ))
}

/// Draws the last events of the run in which a lemma is false.
fn draw_false_lemma_run(FalseLemma { trace, chart, .. }: &FalseLemma, style: &Style) -> String {
    let Some(last) = trace.records().last() else { return String::new() };
    let shown = chart.window(&(last.event.saturating_sub(SHOWN_EVENTS_MAX - 1)..=last.event));
    format!("\n{}\n", style.render_chart(&shown))
}

/// Explains why a lemma is false, and gives the `evc sim` command that repeats the run.
fn explain_false_lemma(
    FalseLemma { words, facts, trace, config, overrides, options, .. }: &FalseLemma,
    path: &str,
) -> String {
    let mut text = words.clone();
    text.extend(facts.iter().map(|fact| format!("\n  note: {fact}")));
    let path = shell_quote(path);
    let mut config = shell_quote(&config.display().to_string());
    for Override { name, value } in overrides {
        config += &format!(" --with {}={}", shell_quote(name), shell_quote(value));
    }
    text + &match trace.records() {
        [] => format!("\n  note: the parameters are those of `{config}`"),
        _ => format!("\n  help: `evc sim {path} --config {config} {options}` repeats the run"),
    }
}

/// Returns the answer and the verdict text for the judgement at `index`, taking the trial search
/// into account.
pub fn final_verdict(verdicts: &Verdicts, index: usize) -> (Answer, String) {
    let judgements = &verdicts.findings.judgements;
    let judgement = judgements.get(index).expect("the index is that of a judgement");
    overturned_verdict(judgements, index, &verdicts.trial).unwrap_or_else(|| {
        (answer_for_verdict(&judgement.verdict), describe_verdict(judgement, verdicts))
    })
}

/// Returns the keyword that the report prints before the name in `judgement`: `lemma`, or the kind
/// of claim.
pub fn claim_keyword(judgement: &Judgement) -> &'static str {
    if judgement.is_lemma { "lemma" } else { judgement.kind }
}

/// Returns the report's last line, such as `proved, for any number of processes`.
pub fn conclusion_line(verdicts: &Verdicts) -> String {
    let Verdicts { findings, searched, .. } = verdicts;
    if !searched.is_empty() && findings.judgements.iter().all(|judgement| judgement.is_lemma) {
        return "not proved: the proof file excludes every claim\n".to_owned();
    }
    let is_open = |judgement: &&Judgement| answer_for_verdict(&judgement.verdict) != Answer::Yes;
    let open: Vec<&Judgement> = findings.judgements.iter().filter(is_open).collect();
    match (findings.judgements.len(), open.len()) {
        (_, 0) if !searched.is_empty() => format!(
            "proved, for any number of processes; the proof leaves out {}{}\n",
            count_with_noun(searched.len() as u64, "claim"),
            vacuous_claims_suffix(verdicts)
        ),
        (0, _) => "not proved: the specification claims nothing; add a `guarantee`\n".to_owned(),
        (_, 0) => {
            format!("proved, for any number of processes{}\n", vacuous_claims_suffix(verdicts))
        }
        _ if open.iter().all(|judgement| assumes_other_lemmas(judgement)) => {
            "not proved: `--alone` assumes the other lemmas; run without it to prove them too\n"
                .to_owned()
        }
        (1, _) => "not proved\n".to_owned(),
        _ => format!("not proved: {}\n", describe_open_claims(&findings.judgements, &open)),
    }
}

/// Returns the suffix of the report's last line that names the claims that the trial search found
/// vacuous. It is empty if there are none.
fn vacuous_claims_suffix(Verdicts { findings, trial, .. }: &Verdicts) -> String {
    let Trial::Searched(searched) = trial else { return String::new() };
    let vacuous = searched.statuses.iter().filter(|(_, status)| is_vacuous(status));
    let names: Vec<&str> =
        vacuous.filter_map(|(index, _)| Some(&*findings.judgements.get(*index)?.name)).collect();
    if names.is_empty() {
        String::new()
    } else {
        format!(
            "; however, {} vacuous in the cross-check with `{}`",
            names_with_verb(&names),
            searched.config.display()
        )
    }
}

fn is_vacuous(status: &Status) -> bool {
    matches!(status, Status::Vacuous(_) | Status::Unsupposed(_))
}

/// Returns whether `judgement` is proved only under the assumption that the other lemmas hold, as
/// with `--alone`.
pub fn assumes_other_lemmas(judgement: &Judgement) -> bool {
    matches!(&judgement.verdict, Verdict::Dependent(lemma) if lemma == OTHER_LEMMAS)
}

/// Says how many of `all` lemmas and claims are `open`, as in `1 of 3 lemmas and 1 of 2 claims`. If
/// only convergence claims are open, which no proof covers, it names them instead.
fn describe_open_claims(all: &[Judgement], open: &[&Judgement]) -> String {
    let share = |is_lemma: bool| {
        let is_counted = |judgement: &&Judgement| judgement.is_lemma == is_lemma;
        (open.iter().copied().filter(is_counted).count(), all.iter().filter(is_counted).count())
    };
    if open.iter().all(|judgement| claim_keyword(judgement) == "convergence") {
        let names: Vec<&str> = open.iter().map(|judgement| &*judgement.name).collect();
        let noun = if names.len() == 1 { "claim" } else { "claims" };
        let (_, claims) = share(false);
        let proved = match claims - names.len() {
            0 => String::new(),
            1 => "; 1 other claim is proved".to_owned(),
            count => format!("; {count} other claims are proved"),
        };
        return format!(
            "proofs do not cover the convergence {noun} {}{proved}",
            list_names(&names)
        );
    }
    let part = |is_lemma, noun| {
        let (open, count) = share(is_lemma);
        (open > 0).then(|| format!("{open} of {}", count_with_noun(count as u64, noun)))
    };
    let parts: Vec<String> = part(true, "lemma").into_iter().chain(part(false, "claim")).collect();
    join_with_and(&parts)
}

/// Renders the last lines of a proof that gave up: its provisional results, and then `reason`.
pub fn render_given_up(reason: &str, interim: &[Outcome], palette: &Palette) -> String {
    let open =
        |words: &str| colour_verdict(Answer::Unknown, &format!("not proved: {words}\n"), palette);
    let line = |Outcome { subject, words }: &Outcome| format!("{subject}: {}", open(words));
    interim.iter().map(line).chain([open(reason)]).collect()
}

/// The reason for giving up at a time limit.
pub fn limit(seconds: u64) -> String {
    format!("the time limit of {} was reached", count_with_noun(seconds, "second"))
}

/// Returns [`Answer::Yes`] if `verdict` is `Proved`, and [`Answer::Unknown`] otherwise.
pub fn answer_for_verdict(verdict: &Verdict) -> Answer {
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

/// Colours the leading words of the verdict `text` according to `answer`.
pub fn colour_verdict(answer: Answer, text: &str, palette: &Palette) -> String {
    Palette::led(answer.style(palette), text)
}

/// Returns the text of the prover's own verdict in `judgement`, with an explanation if it is not
/// proved.
fn describe_verdict(judgement: &Judgement, verdicts: &Verdicts) -> String {
    let Verdicts { deduction, sources, proof, .. } = verdicts;
    let mut failures = deduction.iter().flat_map(|deduction| &deduction.failures);
    match &judgement.verdict {
        Verdict::Proved => format!("proved{}", assumptions_suffix(judgement)),
        Verdict::Vacuous if judgement.assumed.is_empty() => {
            "vacuous: the assumptions contradict each other".to_owned()
        }
        Verdict::Vacuous => {
            format!(
                "vacuous: the assumptions, including {}, contradict each other",
                list_names(&judgement.assumed)
            )
        }
        Verdict::NoStep if judgement.assumed.is_empty() => {
            "vacuous: no message can be received".to_owned()
        }
        Verdict::NoStep => format!(
            "vacuous: if {} assumed, no message can be received",
            names_with_verb(&judgement.assumed)
        ),
        Verdict::Dependent(lemma) if lemma == OTHER_LEMMAS => format!("not proved: {HOLDS}"),
        Verdict::Dependent(lemma) => {
            format!("not proved: its proof may depend on `{lemma}`, which is not proved")
        }
        Verdict::NotEnsured(None) => {
            "not proved: the solver cannot show it by induction on the list".to_owned()
        }
        Verdict::NotEnsured(Some(function)) => format!(
            "not proved: the solver cannot show it from the body of `{function}`\n  \
             note: because a call may never return, the contract must also hold for a default \
             result (the first argument that has the result's type, or else an empty value)"
        ),
        Verdict::NotProved(_) if let Some(lemma) = verdicts.false_lemma_for(judgement) => {
            format!("not proved: {}", explain_false_lemma(lemma, &verdicts.path))
        }
        Verdict::NotProved(_) if let Some(goal) = failures.find(|it| it.name == judgement.name) => {
            format!("not proved: {}", explain_open_goal(goal, judgement, verdicts))
        }
        Verdict::NotProved(reason) => {
            let failed = verdicts.failed.iter().find(|it| it.name == judgement.name);
            format!("not proved: {}", explain_failed_induction(reason, failed, sources, proof))
        }
        Verdict::NotEvaluated(refusal) => describe_refusal(refusal, sources),
    }
}

/// Returns a suffix such as ``, assuming `a` `` that names each `assume` of `judgement`. It is
/// empty if there are none.
fn assumptions_suffix(judgement: &Judgement) -> String {
    match &judgement.assumed[..] {
        [] => String::new(),
        names => format!(", assuming {}", list_names(names)),
    }
}

/// Returns a noun phrase for each of `assumptions`, such as ``the assumption `positive` ``.
fn name_assumptions(assumptions: &[Assumption]) -> Vec<String> {
    let name = |assumption: &Assumption| match assumption {
        Assumption::Constraint { .. } => assumption.to_string(),
        _ => format!("the assumption {assumption}"),
    };
    assumptions.iter().map(name).collect()
}

/// Returns the verdict that replaces `proved` for the judgement at `index`, if the `trial` search
/// invalidates its proof.
fn overturned_verdict(
    judgements: &[Judgement],
    index: usize,
    trial: &Trial,
) -> Option<(Answer, String)> {
    let judgement = judgements.get(index)?;
    let (Verdict::Proved, Trial::Searched(searched)) = (&judgement.verdict, trial) else {
        return None;
    };
    let not_proved = |reason: &str| Some((Answer::Unknown, format!("not proved: {reason}")));
    let (claim, breach) = match searched.refutation.as_ref()? {
        Refutation::Run { claim, breach } => (claim, breach),
        Refutation::Fault if judgement.lists(&Assumption::NoFaults) => {
            return not_proved(
                "its proof assumes `no faults`, but the run below has a run-time error",
            );
        }
        Refutation::Fault => return None,
        Refutation::Miscompiled => return not_proved("the cross-check finds a miscompilation"),
    };
    match breach {
        _ if index == *claim => Some((Answer::No, format!("violated: {}", explain_breach(breach)))),
        _ if searched.statuses.get(&index) == Some(&Status::Violated) => {
            Some((Answer::No, "violated".to_owned()))
        }
        Breach::Certain(_) => None,
        Breach::Possible(_) | Breach::Absent => {
            let violated = &judgements.get(*claim).expect("the trial has found it there").name;
            not_proved(&format!(
                "it shares a proof with `{violated}`, which is violated, so evc does not trust \
                 that proof"
            ))
        }
    }
}

/// Explains how a run can violate a proved claim: it breaks an assumption, it may break one, or evc
/// has a bug.
fn explain_breach(breach: &Breach) -> String {
    match breach {
        Breach::Certain(broken) => format!(
            "in the run below; evc proved the claim only under {}, which this run breaks",
            join_with_and(&name_assumptions(broken))
        ),
        Breach::Possible(unknown) => {
            let (these, them) = if unknown.len() == 1 {
                ("this assumption", "it")
            } else {
                ("these assumptions", "them")
            };
            format!(
                "in the run below; evc proved the claim only under {}, which this run may break\n  \
                 note: evc cannot evaluate {these} on a run; if the run meets {them}, please \
                 report a bug",
                join_with_and(&name_assumptions(unknown))
            )
        }
        Breach::Absent => {
            "the run below meets all that the proof assumes, so evc has a bug: please report it"
                .to_owned()
        }
    }
}

/// Returns the sentence that says what the trial search found, or why it was skipped.
pub fn describe_trial_search(verdicts: &Verdicts) -> String {
    let judgements = &verdicts.findings.judgements;
    let searched = match &verdicts.trial {
        Trial::Skipped(reason) => {
            return format!("no search for counterexamples, because {reason}");
        }
        Trial::Searched(searched) => searched,
    };
    let Searched { config, excluded, broken, covers_faults, statuses, refutation, .. } =
        &**searched;
    let result = match refutation {
        None if statuses.is_empty() => "no run-time error, but cannot check any proved claim",
        None if *covers_faults => "no run-time error and no violation of a proved claim",
        None => "no violation of a proved claim",
        Some(Refutation::Fault) => "a run-time error",
        Some(Refutation::Run { .. }) => "a violation",
        Some(Refutation::Miscompiled) => "a miscompilation",
    };
    let mut text = format!("a short search with `{}` finds {result}", config.display());
    if !excluded.is_empty() {
        let likeness = if verdicts.has_liars() { "" } else { "like the proof, " };
        text += &format!("; {likeness}the search leaves out {}", join_with_and(excluded));
    }
    let mut add = |words: &str, is_wanted: fn(&Status) -> bool| {
        let wanted = statuses.iter().filter(|(_, status)| is_wanted(status));
        let names: Vec<&str> =
            wanted.filter_map(|(index, _)| Some(&*judgements.get(*index)?.name)).collect();
        if !names.is_empty() {
            text += &format!("; {} {words}", names_with_verb(&names));
        }
    };
    if refutation.is_none() {
        add("checked on only some runs", |status| matches!(status, Status::Covered));
    }
    add("not evaluated in this search", |status| matches!(status, Status::NotEvaluated(_)));
    add("vacuous in this search", is_vacuous);
    // The verdict on a violated claim already names the broken assumptions.
    if matches!(refutation, None | Some(Refutation::Fault)) && !broken.is_empty() {
        text += &format!(
            "; the proof does not cover this configuration, which breaks {}",
            join_with_and(&name_assumptions(broken))
        );
    }
    text
}

/// Describes the step at which an induction fails, and suggests what to try.
fn explain_failed_induction(
    counterexample: &Counterexample,
    failed: Option<&Failed>,
    sources: &SourceMap,
    proof: &str,
) -> String {
    let Counterexample { message, change, unknown } = counterexample;
    let mut text = match (message, change) {
        (None, _) if failed.is_some_and(|it| it.is_rigid) => format!(
            "no step changes it, and the solver cannot derive it from the earlier lemmas\n  \
             help: if it is true, add intermediate lemmas to `{proof}`"
        ),
        (None, _) => "it may be false in the initial state".to_owned(),
        (Some(message), None) => format!(
            "the solver cannot show that `{message}` preserves it\n  \
             help: add intermediate lemmas to `{proof}`"
        ),
        (Some(message), Some(change)) => format!(
            "this step may break it\n\n{}\n  \
             help: if the state before this step is unreachable, rule it out with a lemma in \
             `{proof}`",
            draw_failing_step(message, change)
        ),
    };
    if failed.is_some_and(|it| it.is_ranked) {
        text += "\n  note: until the claim is fulfilled, one of the messages that `ranking` lists \
                 must be in flight, but here there may be none (duplicates of a delivered message \
                 do not count)";
    }
    for span in unknown.iter().take(UNKNOWN_MAX) {
        let code = sources.quote(*span);
        let is_short = code.len() <= QUOTED_MAX && !code.contains('\n');
        let expression = if is_short { format!("`{code}`") } else { "the expression".to_owned() };
        let place = source_location(*span, sources);
        text +=
            &format!("\n  note: the solver treats {expression} at {place} as an arbitrary value");
    }
    if unknown.is_empty() && failed.is_some_and(|it| it.is_vague) {
        text += "\n  note: the solver knows only which elements a computed list has, and little \
                 about the size of a map; a path-by-path proof knows more (see `evc doc \
                 contracts`)";
    }
    text
}

/// Describes the goal that symbolic execution could not prove and the branches that lead to it, and
/// suggests what to try.
fn explain_open_goal(failure: &Failure, judgement: &Judgement, verdicts: &Verdicts) -> String {
    let goal = failure.conjunct.map_or_else(|| "it".to_owned(), |at| format!("its conjunct {at}"));
    let mut text = format!("the solver cannot show {goal} {}", failure.place);
    for (span, value) in &failure.decisions {
        text += &format!(
            "\n  note: on this path, the condition at {} is {value}",
            source_location(*span, &verdicts.sources)
        );
    }
    let proof = &verdicts.proof;
    let subject = if judgement.is_lemma { "lemma" } else { "claim" };
    text += &format!(
        "\n  help: if the {subject} is true, add the missing fact as a lemma to `{proof}`, or add \
         a hint with `have`"
    );
    if judgement.is_lemma {
        text += &format!("; `--check {} --alone` tries only this lemma", judgement.name);
    }
    text
}

/// Formats a refusal as `not evaluated: file:line:column: reason`.
fn describe_refusal(Refusal { span, reason }: &Refusal, sources: &SourceMap) -> String {
    let reason = evc_driver::rust::respelled_remark(sources, *span, reason);
    format!("not evaluated: {}: {reason}", source_location(*span, sources))
}

/// Formats the start of `span` as `file:line:column`.
fn source_location(span: Span, sources: &SourceMap) -> String {
    let at = sources.position(span);
    format!("{}:{}:{}", sources.source(span.file).name, at.line, at.column)
}

/// Quotes `path` for a shell if it contains special characters. For example, `a b` becomes `'a b'`.
fn shell_quote(path: &str) -> String {
    let is_plain = |letter: char| letter.is_alphanumeric() || "-_./\\:".contains(letter);
    if path.chars().all(is_plain) {
        path.to_owned()
    } else {
        format!("'{}'", path.replace('\'', "'\\''"))
    }
}
