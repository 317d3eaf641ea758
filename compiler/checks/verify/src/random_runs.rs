//! The last round: random runs, against which verdicts are checked.
//!
//! A search judges claims by its observations of single steps. Before a claim counts as verified,
//! the definition of the language judges it on whole runs in the environment of its verdict. This
//! check shares neither the translation of claims nor the reductions with the searches.

use std::ops::RangeInclusive;

use evc_interp::Message;
use evc_reference::{Claim, Run, Verdict};
use evc_runtime::rng::Rng;
use evc_search::{Choice, Keeping, Network};

use crate::counterexample::{End, Suspect};
use crate::error::Outcome;
use crate::findings::{Environment, Findings, Judgement, Status};
use crate::replay::GuidedSimulation;
use crate::system::Setup;
use crate::task::Task;

/// The range of the limit on the number of choices in a run.
pub(crate) const LENGTHS: RangeInclusive<u64> = 4..=200;

/// The limit of the first run, which measures the cost of a choice.
const FIRST_LENGTH: u64 = 16;

/// The budget for all runs together, in expressions that the definition evaluates: about a tenth of
/// a second. Each run may take a quarter of what is left.
const WORK: u64 = 1_500_000;

/// The work of simulating one choice.
const CHOICE_WORK: u64 = 300;

/// How many messages are duplicated, and how many lies are told, if there may be any number.
const REPETITIONS: u32 = 2;

/// The number of lies among which the liars of one run choose.
const LIES: usize = 4;

/// Replaces the verdict on a claim that a random run violates.
pub(crate) fn round(task: &Task<'_>, findings: &mut Findings) -> Outcome {
    let lossy = task.bounds.lossy();
    let harsh = Network { duplicate: REPETITIONS, crash: 1, expects: true, ..Network::RELIABLE };
    let is_proved =
        findings.claims.iter().all(|judgement| judgement.environment == Environment::AnyNetwork);
    let mut work = 0;
    let mut made = 0;
    for seed in 0..u64::from(task.bounds.runs) {
        if task.supervisor.is_over() {
            break;
        }
        let rng = &mut Rng::new(seed);
        let network = if is_proved && seed % 2 == 1 { harsh } else { lossy };
        let affordable = (WORK.saturating_sub(work) / 4 * made).checked_div(work);
        let length_max = affordable.unwrap_or(FIRST_LENGTH).clamp(*LENGTHS.start(), *LENGTHS.end());
        let network = repeating_less(network);
        let (choices, run, is_complete) = random_run(task, network, length_max as usize, rng)?;
        // One run cannot show that no continuation fulfils a property.
        let is_complete =
            is_complete && task.bounds.keeping == Keeping::Always && task.cuts_runs().is_none();
        let is_judged = |judgement: &&mut Judgement| is_complete || is_safety(judgement);
        let judged: Vec<&mut Judgement> = findings.claims.iter_mut().filter(is_judged).collect();
        let claims: Vec<Claim> = judged.iter().map(|judgement| judgement.claim).collect();
        let judgement = task.reference.judge_measured(&run, &claims);
        made += choices.len() as u64;
        work += judgement.work + choices.len() as u64 * CHOICE_WORK;
        for (entry, verdict) in judged.into_iter().zip(judgement.verdicts) {
            match (verdict, &entry.status) {
                (Verdict::Vacuous(reason), Status::Vacuous(_)) if reason.violation().is_some() => {
                    entry.status = Status::Unsupposed(reason.to_string());
                }
                (Verdict::Violated(_), status) => {
                    let end = if is_safety(entry) { End::Any } else { End::Over };
                    let claim = Some(entry.claim);
                    let suspect =
                        Suspect { network, claim, end, choices: &choices, is_shortest: false };
                    let Ok(found) = task.confirm(&suspect)? else {
                        let reason =
                            "a random run seems to violate it, but evc cannot confirm that";
                        entry.status = Status::NotEvaluated(reason.into());
                        continue;
                    };
                    findings.found = Some(found);
                    findings.is_contradicted = *status < Status::Covered && !status.is_sampled();
                    entry.status = Status::Violated;
                    return Ok(());
                }
                _ => {}
            }
        }
    }
    Ok(())
}

/// A network with so few duplicates and lies that they do not fill a random run.
pub(crate) fn repeating_less(network: Network) -> Network {
    Network {
        duplicate: network.duplicate.min(REPETITIONS),
        lies: network.lies.min(REPETITIONS),
        ..network
    }
}

/// Whether a verdict says that no prefix of a run violates its claim.
fn is_safety(judgement: &Judgement) -> bool {
    judgement.environment != Environment::CompleteRuns && judgement.status < Status::Covered
}

/// Random choices of the environment, their run, and whether it is complete: no message is in
/// flight, and no fair action can happen.
pub(crate) fn random_run(
    task: &Task<'_>,
    network: Network,
    length_max: usize,
    rng: &mut Rng,
) -> Outcome<(Vec<Choice<Message>>, Run, bool)> {
    let lies = task.some_lies(LIES, rng);
    let setup = Setup { lies: lies.as_ref(), ..task.setup(network) };
    let mut simulation = GuidedSimulation::new(&setup, &[])?;
    let mut choices = Vec::new();
    let is_complete = loop {
        let mut possible = simulation.choices();
        possible.retain(|choice| !matches!(choice, Choice::Offer(_)));
        let may_end = possible.is_empty() || rng.below(2) == 0;
        let is_complete = may_end && !possible.iter().any(|choice| task.is_due(choice));
        if is_complete || choices.len() == length_max {
            break is_complete;
        }
        let choice = possible.swap_remove(rng.below(possible.len() as u64) as usize);
        simulation.make(&choice, &[])?.expect("the state has this choice");
        choices.push(choice);
    };
    let run = task.run(&simulation.trace())?;
    Ok((choices, run, is_complete))
}
