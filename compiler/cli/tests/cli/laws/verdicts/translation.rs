//! The translation of claims, without any search: along single runs, residuals must decide a claim
//! as the definition of the language does.
//!
//! A wrong residual changes a verdict only if it hides every violation of a protocol. Here a single
//! run exposes a wrong residual, even one that reports a false violation. The same runs check the
//! verdicts on cut runs: a claim that holds in the end is not violated for good on the way.

use std::collections::{BTreeMap, BTreeSet};

use evc_claims::{Automaton, Formula, NEW_COLOUR, Observed, Refused, Samples, Seen, Truth};
use evc_deployment::{Deployment, install_interpreted};
use evc_lower::observe::Observation;
use evc_reference::{Claim, Output, Reference, Run, Verdict};
use evc_runtime::trace::{Record, Summary, Trace};
use evc_runtime::value::Msg;
use evc_runtime::{Effects, Header, Loc, Process, Schema};

/// The verdict on a violation that only residuals know to be final.
pub const FINAL_FOR_RESIDUALS: &str = "violated for good only by residuals";

/// A carrier of colours.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Place {
    Location(Loc),
    /// The messages that an event has sent.
    Sent(u64),
}

/// A residual, with the colours that it mentions.
type State = (Formula, BTreeMap<Place, u64>);

/// What a run says of a claim.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Outcome {
    Held,
    /// It is violated if nothing more happens.
    Violated,
    /// It is violated whatever follows.
    ViolatedForGood,
}

/// Compares both verdicts on runs without liars and restarts. Returns the verdict on each run that
/// both methods decide, or else the run on which they differ.
pub fn compare(
    deployment: &Deployment,
    reference: &Reference,
    claim: Claim,
    traces: &[Trace],
) -> Result<Vec<&'static str>, String> {
    // A search replaces such a claim by its instances, or has another method for it.
    let Ok(automaton) = Automaton::of_violation(reference, claim) else { return Ok(Vec::new()) };
    // A search does not evaluate a claim whose classes cannot be lowered.
    let Some(observed) = observe(deployment, &automaton.observed, traces) else {
        return Ok(Vec::new());
    };
    let name = reference.name(claim);
    let judge = |trace: &Trace, is_cut: bool| {
        let run = Run::of(trace).expect("it was simulated").among(deployment.config.internal());
        let run = if is_cut { run.with_cut(true) } else { run.ended([]) };
        reference.judge(&run, &[claim]).remove(0)
    };
    let is_violated_for_good = |trace: &Trace| matches!(judge(trace, true), Verdict::Violated(_));
    let mut verdicts = Vec::new();
    for (trace, steps) in traces.iter().zip(observed) {
        let Some(steps) = steps else { continue };
        let is_violated = match judge(trace, false) {
            Verdict::Violated(_) => true,
            Verdict::Held(samples) if samples.is_empty() => false,
            _ => continue,
        };
        let prefix = |length| Trace::new(trace.records()[..length].to_vec(), Summary::default());
        let mut lengths = 0..trace.records().len();
        if !is_violated
            && let Some(length) = lengths.find(|own| is_violated_for_good(&prefix(*own)))
        {
            let run = trace.to_json_lines();
            return Err(format!("{name} holds, but {length} events violate it for good:\n{run}"));
        }
        let headers = reference.observed_headers(claim);
        let steps = trace.records().iter().zip(steps).map(|(record, mut seen)| {
            seen.outputs.retain(|output| headers.contains(&output.msg.header));
            (record, seen)
        });
        let Ok(outcome) = decide(automaton.clone(), steps) else { continue };
        if is_violated == (outcome == Outcome::Held) {
            let verb = if is_violated { "accept" } else { "violate" };
            return Err(format!("only residuals {verb} {name} in:\n{}", trace.to_json_lines()));
        }
        // Neither method finds every violation that is final.
        verdicts.push(match outcome {
            Outcome::Held => "held",
            _ if is_violated_for_good(trace) => "violated for good",
            Outcome::Violated => "violated",
            Outcome::ViolatedForGood => FINAL_FOR_RESIDUALS,
        });
    }
    Ok(verdicts)
}

/// The values of some classes in the steps of each run; `None` if they cannot be lowered. A run has
/// no values if a step faults.
fn observe(
    deployment: &Deployment,
    observed: &[Observed],
    traces: &[Trace],
) -> Option<Vec<Option<Vec<Seen>>>> {
    let observations: Vec<_> = observed
        .iter()
        .map(|own| Observation { class: &own.class, before: own.before, selection: &own.selection })
        .collect();
    let system = match evc_driver::lower_observed(&deployment.analysis, &observations) {
        Err(found) if found.iter().all(|error| error.code == evc_base::codes::NOT_YET) => {
            return None;
        }
        system => system.expect("only what this version does not compile is refused"),
    };
    let program = deployment.program(&system).expect("it fits");
    let schema = program.schema();
    let declared = deployment.analysis.hir.messages.len();
    let nodes =
        install_interpreted(&program, deployment.config.internal()).expect("they were simulated");
    let steps = |trace: &Trace| {
        let mut nodes: BTreeMap<_, _> = nodes.iter().cloned().collect();
        let step = |record: &Record| {
            let mut effects = Effects::new();
            if let Some(Some(machine)) = nodes.get_mut(&record.loc) {
                let msg = if record.header == Header::boot() {
                    schema.boot()
                } else {
                    schema.message(&record.header, &record.value).expect("it was received")
                };
                machine.step(msg, &mut effects).ok()?;
            }
            let mut values = vec![Vec::new(); observed.len()];
            for send in effects.drain() {
                let class = send.msg.index.and_then(|own| (own as usize).checked_sub(declared));
                if let Some(class) = class {
                    values[class].push(send.msg.body.clone());
                }
            }
            let outputs = record.sends.iter().filter(|send| send.external).map(|send| Output {
                to: send.to,
                msg: Msg {
                    header: send.header.clone(),
                    body: send.value.clone(),
                    authentic: false,
                },
                is_delayed: send.delay_ms > 0,
            });
            Some(Seen { loc: record.loc, values, outputs: outputs.collect() })
        };
        trace.records().iter().map(step).collect()
    };
    Some(traces.iter().map(steps).collect())
}

/// What the residuals say of a run.
fn decide<'t>(
    mut automaton: Automaton,
    steps: impl Iterator<Item = (&'t Record, Seen)>,
) -> Result<Outcome, Refused> {
    let mut states: BTreeSet<State> = [(automaton.formula, BTreeMap::new())].into();
    for (record, seen) in steps {
        let letter = automaton.letter_of_step(&seen)?;
        for (residual, before) in std::mem::take(&mut states) {
            let at = |place| before.get(&place).copied().unwrap_or(0);
            let sent = record.cause.map_or(0, |cause| at(Place::Sent(cause.event)));
            let causes = at(Place::Location(record.loc)) | sent;
            let mut colours = before.clone();
            let locations = seen.outputs.iter().map(|output| output.to).chain([record.loc]);
            for place in locations.map(Place::Location).chain([Place::Sent(record.event)]) {
                *colours.entry(place).or_default() |= causes | 1 << NEW_COLOUR;
            }
            let of_event = |loc| causes | at(Place::Location(loc));
            let residuals = match letter {
                Some(letter) => automaton.coloured_successors(residual, letter, of_event),
                None => [residual].into(),
            };
            let places: Vec<u64> = colours.values().copied().collect();
            for residual in residuals.iter() {
                let (residual, renaming) =
                    automaton.minimise_colours(*residual, &places).expect("runs are short");
                let renamed = colours.iter().map(|(place, own)| (*place, renaming.apply(*own)));
                states.insert((residual, renamed.collect()));
            }
        }
    }
    let mut samples = Samples::new();
    if states.iter().any(|(own, _)| automaton.is_true_now(*own, &mut Samples::new()) == Truth::True)
    {
        return Ok(Outcome::ViolatedForGood);
    }
    let mut verdict = Ok(Outcome::Held);
    for (residual, _) in states {
        match automaton.is_true_at_end(residual, &mut samples) {
            Truth::True => return Ok(Outcome::Violated),
            Truth::Unknown(reason) => verdict = Err(reason),
            Truth::False => {}
        }
    }
    if samples.is_empty() { verdict } else { Err(Refused::new("only some values were tried")) }
}
