//! The last round: random runs, against which verdicts are checked.
//!
//! A search judges claims by observing single steps. Before a claim counts as verified, the
//! reference interpreter judges it on whole runs in the environment of its verdict. This check
//! shares neither the translation of claims nor the reductions with the searches.
//!
//! If all claims are about safety, none of them rules out that a run hangs. The round then counts
//! the runs that reach a terminal state. A search cannot do that, because its reductions do not
//! preserve terminal states.

use std::ops::RangeInclusive;

use evc_claims::Automaton;
use evc_interp::Message;
use evc_reference::judge::Obstacle;
use evc_reference::{Claim, Reference, Run, Verdict};
use evc_runtime::rng::Rng;
use evc_search::{Choice, Keeping, Network};

use crate::confirm::counterexample::{End, Suspect};
use crate::confirm::ends::{Ends, is_terminal_state};
use crate::confirm::replay::GuidedSimulation;
use crate::error::Outcome;
use crate::parallel;
use crate::scope::budget::{EXPRESSIONS_FOR_STATE, RANDOM_RUNS};
use crate::system::setup::Setup;
use crate::system::task::Task;
use crate::verdicts::findings::{Environment, Findings, Judgement, Status};

/// The range of the limit on the number of choices in a run.
pub(crate) const LENGTHS: RangeInclusive<u64> = 4..=200;

/// The maximum length of the first run, which measures the cost of a choice.
const FIRST_LENGTH: u64 = 16;

/// The budget for all runs together, in expressions that the reference interpreter evaluates. Each
/// wave of runs leaves enough for [`RESERVED_RUNS`] further runs.
const WORK: u64 = RANDOM_RUNS * EXPRESSIONS_FOR_STATE;
const RESERVED_RUNS: u64 = 3;

/// The number of runs that are made in parallel after a large search. Each needs its own copy of
/// the reference interpreter, which takes longer to make than a small search.
const WAVE: usize = 4;
const WAVE_STATES_MIN: u64 = 100_000;

/// The work of simulating one choice.
const CHOICE_WORK: u64 = 300;

/// The limit on duplicated messages, and on Byzantine messages, in a run whose network allows more.
const REPETITIONS: u32 = 2;

/// The number of candidate messages among which the Byzantine nodes choose in one run.
const LIES: usize = 4;

/// A run with random choices of the environment.
pub(crate) struct RandomRun {
    choices: Vec<Choice<Message>>,
    pub(crate) run: Run,
    /// Whether no message is in flight at its end, and no fair action can happen.
    is_complete: bool,
    /// Whether the run passes through a state in which nothing can happen.
    has_ended: bool,
}

/// A random run with the verdicts of the reference interpreter.
struct JudgedRun {
    network: Network,
    choices: Vec<Choice<Message>>,
    is_complete: bool,
    has_ended: bool,
    /// The verdicts, each with the index of its claim among the findings.
    verdicts: Vec<(usize, Verdict)>,
    work: u64,
}

/// Checks the verdicts in `findings` against random runs, and replaces the verdict on a claim that
/// a run violates. Also counts the runs that reach a terminal state.
pub(crate) fn check_with_random_runs(task: &Task<'_>, findings: &mut Findings) -> Outcome {
    let judges: Vec<Reference> = if findings.coverage.states < WAVE_STATES_MIN {
        vec![task.reference.clone()]
    } else {
        (0..WAVE).map(|_| task.reference.unshared()).collect()
    };
    let shares = judges.len() as u64 + RESERVED_RUNS;
    let mut work = 0;
    let mut made = 0;
    let mut ends = Ends::default();
    let mut seeds = 0..task.bounds.runs;
    while !seeds.is_empty() && !task.supervisor.is_over() {
        let affordable = (WORK.saturating_sub(work) / shares * made).checked_div(work);
        let length_max = affordable.unwrap_or(FIRST_LENGTH).clamp(*LENGTHS.start(), *LENGTHS.end());
        let size = if seeds.start == 0 { 1 } else { judges.len() };
        let wave = seeds.by_ref().take(size).zip(&judges);
        let claims = &findings.claims;
        let make = |(seed, judge)| JudgedRun::new(task, judge, claims, seed, length_max as usize);
        for run in parallel::map(task.bounds.threads, wave, make) {
            let run = run?;
            made += run.choices.len() as u64;
            work += run.work;
            ends.runs += 1;
            ends.ended += u64::from(run.has_ended);
            run.update_findings(task, findings)?;
            if findings.found.is_some() {
                return Ok(());
            }
        }
    }
    // A run that `[verify.only]` cuts short says nothing about the terminal states of the protocol.
    let is_telling = ends.runs > 0
        && task.obstacle_to_liveness().is_none()
        && findings.claims.iter().all(|entry| is_held_safety_claim(task, entry));
    findings.ends = is_telling.then_some(ends);
    Ok(())
}

/// Returns whether the claim of `judgement` is known to hold and promises no later event or state.
fn is_held_safety_claim(task: &Task<'_>, judgement: &Judgement) -> bool {
    let reference = &task.reference;
    let claim = judgement.claim;
    let is_liveness = || match claim {
        Claim::Refinement(_) => false,
        _ if reference.is_convergence(claim) => true,
        _ => Automaton::of_violation(reference, claim).is_ok_and(|it| it.form.is_liveness),
    };
    // With `[verify.forget]`, one search over complete runs judges all claims.
    let has_prefixes = holds_on_all_prefixes(judgement)
        || task.uses_forgetting() && judgement.status < Status::Covered;
    has_prefixes && !is_liveness()
}

impl JudgedRun {
    /// Makes the random run for `seed`, and has `judge` evaluate the claims of `entries` that apply
    /// to it.
    fn new(
        task: &Task<'_>,
        judge: &Reference,
        entries: &[Judgement],
        seed: u32,
        length_max: usize,
    ) -> Outcome<Self> {
        let harsh =
            Network { duplicate: REPETITIONS, crash: 1, expects: true, ..Network::RELIABLE };
        let is_proved = entries.iter().all(|entry| entry.environment == Environment::AnyNetwork);
        let network = if is_proved && seed % 2 == 1 { harsh } else { task.bounds.lossy() };
        let network = limit_repetitions(network);
        let rng = &mut Rng::new(seed.into());
        let RandomRun { choices, run, is_complete, has_ended } =
            make_random_run(task, network, length_max, rng)?;
        // One run cannot show that no continuation fulfils a property.
        let is_complete = is_complete
            && task.bounds.keeping == Keeping::Always
            && task.obstacle_to_liveness().is_none();
        let judged = (0..entries.len())
            .filter(|index| is_complete || holds_on_all_prefixes(&entries[*index]));
        let claims: Vec<Claim> = judged.clone().map(|index| entries[index].claim).collect();
        let judgement = judge.judge_measured(&run, &claims);
        let work = judgement.work + choices.len() as u64 * CHOICE_WORK;
        let verdicts = judged.zip(judgement.verdicts).collect();
        Ok(Self { network, choices, is_complete, has_ended, verdicts, work })
    }

    /// Corrects `findings` with the verdicts on this run, up to the first confirmed violation.
    fn update_findings(self, task: &Task<'_>, findings: &mut Findings) -> Outcome {
        let Self { network, choices, is_complete, verdicts, .. } = self;
        for (index, verdict) in verdicts {
            let entry = &mut findings.claims[index];
            match (verdict, &entry.status) {
                // An earlier run of the same wave has withdrawn the verdict.
                _ if !is_complete && !holds_on_all_prefixes(entry) => {}
                (Verdict::Vacuous(reason), Status::Vacuous(_)) if reason.violation().is_some() => {
                    entry.status = Status::Unsupposed(reason.to_string());
                }
                // A search also computes state classes that a node does not run. Only the reference
                // interpreter can detect that the verdict depends on such a class.
                (Verdict::NotEvaluated(Obstacle::Refined(reason)), Status::Held(_))
                    if task.reference.is_global(entry.claim) =>
                {
                    entry.status = Status::NotEvaluated(reason);
                }
                (Verdict::Violated(_), status) => {
                    let is_prefix = holds_on_all_prefixes(entry)
                        || task.reference.is_global_invariant(entry.claim);
                    let end = if is_prefix { End::Any } else { End::Over };
                    let claim = Some(entry.claim);
                    let suspect =
                        Suspect { network, claim, end, choices: &choices, is_shortest: false };
                    let Ok(found) = task.confirm_suspect(&suspect)? else {
                        let reason =
                            "a random run seems to violate it, but evc cannot confirm that";
                        // A search that has met the same run knows the reason.
                        if !matches!(status, Status::NotEvaluated(_)) {
                            entry.status = Status::NotEvaluated(reason.into());
                        }
                        continue;
                    };
                    findings.found = Some(found);
                    findings.is_contradicted = *status < Status::Covered && !status.is_sampled();
                    entry.status = Status::Violated;
                    break;
                }
                _ => {}
            }
        }
        Ok(())
    }
}

/// Limits the duplicates and Byzantine messages of `network`, so that they do not fill a random
/// run.
pub(crate) fn limit_repetitions(network: Network) -> Network {
    Network {
        duplicate: network.duplicate.min(REPETITIONS),
        lies: network.lies.min(REPETITIONS),
        ..network
    }
}

/// Returns whether `judgement` says that no prefix of a run violates its claim.
fn holds_on_all_prefixes(judgement: &Judgement) -> bool {
    judgement.environment != Environment::CompleteRuns && judgement.status < Status::Covered
}

/// Makes a run with at most `length_max` random choices of the environment. The run is cut at its
/// first state outside the task's bound.
pub(crate) fn make_random_run(
    task: &Task<'_>,
    network: Network,
    length_max: usize,
    rng: &mut Rng,
) -> Outcome<RandomRun> {
    let lies = task.sample_lies(LIES, rng);
    let setup = Setup { lies: lies.as_ref(), ..task.setup(network) };
    let mut simulation = GuidedSimulation::new(&setup, &[])?;
    let mut choices = Vec::new();
    let mut has_ended = false;
    let is_complete = loop {
        let mut possible = simulation.possible_choices();
        possible.retain(|choice| !matches!(choice, Choice::Offer(_)));
        has_ended |= is_terminal_state(&possible);
        let may_end = possible.is_empty() || rng.below(2) == 0;
        let is_complete = may_end && !possible.iter().any(|choice| task.is_due(choice));
        if is_complete || choices.len() == length_max {
            break is_complete;
        }
        let choice = possible.swap_remove(rng.below(possible.len() as u64) as usize);
        simulation.apply_choice(&choice, &[])?.expect("the state has this choice");
        choices.push(choice);
    };
    let run = task.run_of_trace(&simulation.take_trace())?;
    let Some(bound) = task.bound.as_ref().filter(|bound| !bound.contains_run(&run)) else {
        return Ok(RandomRun { choices, run, is_complete, has_ended });
    };
    let prefix = |length: usize| task.run_of_trace(&setup.replay(&choices[..length])?.trace);
    // The run is inside the bound after `inside` choices, and has left it after `outside`.
    let mut inside = 0;
    let mut outside = choices.len();
    while inside + 1 < outside {
        let middle = inside.midpoint(outside);
        if bound.contains_run(&prefix(middle)?) {
            inside = middle;
        } else {
            outside = middle;
        }
    }
    let run = prefix(outside)?;
    choices.truncate(outside);
    Ok(RandomRun { choices, run, is_complete: false, has_ended: false })
}
