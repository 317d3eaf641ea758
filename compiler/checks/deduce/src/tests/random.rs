//! The law for random protocols and proofs: a claim that is proved holds in simulated runs, as the
//! definition judges them, and a lemma that is false in such a run is not proved.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use evc_driver::Analysis;
use evc_reference::{Reference, ReferenceProcess, Run};
use evc_runtime::dynamic::Message;
use evc_runtime::rng::Rng;
use evc_runtime::trace::{Cause, Summary, Trace};
use evc_runtime::{Effects, Header, Loc, Process, Record, Signed, Value};
use evc_solver::{Solver, Verdict};

use super::announcers::{Case, Gain, Ghost, Mistake, Over, Work, pick};
use super::kit::{analysed, deduced, solver, task};
use crate::Refuter;

/// The words that have to be part of a successful proof.
const WORDS: [&str; 16] = [
    "ghost",
    "unset",
    "writes",
    "invariants",
    "loop",
    "follows",
    "definition",
    "induction",
    "have",
    "using",
    "lies",
    "was-signed",
    "was-sent",
    "was-observed",
    "value-at",
    "ensures",
];

const RUNS: usize = 8;
const INPUTS: usize = 12;

/// A simulation with two nodes, and with a liar if the protocol has signatures.
struct Simulation<'r> {
    reference: &'r Reference,
    processes: BTreeMap<Loc, ReferenceProcess<Message>>,
    records: Vec<Record>,
    /// The messages in flight, with their destinations.
    pending: Vec<(Loc, Message)>,
}

impl Simulation<'_> {
    fn message(&self, name: &str, body: Value) -> Message {
        let index = self.reference.hir().messages.iter().position(|it| it.name == name).unwrap();
        Message { index: Some(index as u32), body, authentic: false }
    }

    /// The claims are about no causal order, so the record has neither a cause nor sends.
    fn deliver(&mut self, loc: Loc, message: Message) {
        let headers = self.reference.headers();
        let number = self.records.len() as u64;
        self.records.push(Record {
            step: number,
            event: number,
            time_ms: 0,
            message: number,
            loc,
            cause: None,
            action: None,
            liar: None,
            header: message.index.map_or_else(Header::boot, |at| headers[at as usize].clone()),
            value: message.body.clone(),
            signed: false,
            sends: Vec::new(),
            halted: false,
            fault: None,
            offer_fault: None,
        });
        let mut effects = Effects::new();
        self.processes.get_mut(&loc).unwrap().step(message, &mut effects).unwrap();
        self.pending.extend(effects.drain().map(|send| (send.to, send.msg)));
    }
}

/// The names of the claims that some simulated run violates, and of the lemmas that are false in
/// one.
fn violated(case: &Case, analysis: &Analysis, rng: &mut Rng) -> [BTreeSet<String>; 2] {
    let [first, hub, liar] = ["first", "hub", "liar"].map(Loc::new);
    let trusts_liar = case.is_signed && case.mistake == Some(Mistake::Invented);
    let trusted = if trusts_liar { liar } else { first };
    let nodes = [first, hub];
    let params = [Value::bag(nodes.map(Value::Loc)), Value::Loc(hub), Value::Loc(trusted)];
    let reference = &Reference::new(&analysis.hir, &analysis.sources, &params).unwrap();
    let is_of_text =
        |claim: &_| ["rising", "natural", "stored"].contains(&&*reference.name(*claim));
    let claims: Vec<_> = reference.claims().into_iter().filter(is_of_text).collect();
    let refuter =
        Refuter::new(&task(analysis, &[]), &params).expect("a run can check these lemmas");
    let mut names = BTreeSet::new();
    let mut lemmas = BTreeSet::new();
    for _ in 0..RUNS {
        let process = |loc| (loc, ReferenceProcess::at(reference, loc).unwrap().unwrap());
        let processes = nodes.map(process).into();
        let mut run = Simulation { reference, processes, records: Vec::new(), pending: Vec::new() };
        for loc in nodes {
            run.deliver(loc, Message { index: None, body: Value::Unit, authentic: false });
        }
        for _ in 0..INPUTS {
            let number = |rng: &mut Rng| Value::Int(pick(rng, &[0, 1, 2, 3]));
            let input = run.message(pick(rng, &["go", "go", "keep", "again"]), number(rng));
            run.deliver(pick(rng, &[first, first, first, hub]), input);
            if case.is_signed && rng.below(4) == 0 {
                let content = Value::tuple([Value::Loc(trusted), number(rng), number(rng)]);
                let lie = run.message("note", Value::Signed(Signed::new(liar, content)));
                run.pending.push((hub, lie));
            }
            while rng.below(4) > 0 && !run.pending.is_empty() {
                let at = rng.below(run.pending.len() as u64) as usize;
                let (to, message) = run.pending.swap_remove(at);
                run.deliver(to, message);
            }
        }
        // The refuter only asks whether an internal message has a sender.
        let sent =
            |record: &Record| Record { cause: Some(Cause { event: 0, send: 0 }), ..record.clone() };
        let trace = Trace::new(run.records.iter().map(sent).collect(), Summary::default());
        if lemmas.is_empty() {
            lemmas.extend(refuter.refute(&trace, &nodes, &[liar]).map(|it| it.name));
        }
        let run = Run::of(&Trace::new(run.records, Summary::default())).unwrap();
        for (claim, verdict) in claims.iter().zip(reference.judge(&run, &claims)) {
            match verdict {
                evc_reference::Verdict::Violated(_) => _ = names.insert(reference.name(*claim)),
                evc_reference::Verdict::NotEvaluated(obstacle) => panic!("{obstacle:?}"),
                _ => {}
            }
        }
        if !names.is_empty() {
            break;
        }
    }
    [names, lemmas]
}

/// The names of the choices of a case that have to be part of a successful proof.
fn forms(gain: Gain, work: Work, ghost: Ghost) -> [String; 3] {
    [format!("Gain::{gain:?}"), format!("Work::{work:?}"), format!("Ghost::{ghost:?}")]
}

/// Checks the law for some seeds, and that they have tested each word and form. Returns the seeds
/// of the right proofs that the solver has given up.
fn check(seeds: impl Iterator<Item = u64>, solver: &mut Solver) -> Vec<u64> {
    let mut unproved = Vec::new();
    let mut proved = BTreeSet::new();
    let mut violations = 0;
    let mut refutations = 0;
    let mut count = 0;
    for seed in seeds {
        let case = Case::new(seed);
        let text = case.specification();
        let proof = case.proof();
        let shown = format!("seed {seed}: {case:?}\n{text}\n{proof}");
        let analysis = analysed(&[("main.evml", &text)], &proof);
        let deduction = deduced(&analysis, &[], solver);
        let deduction = deduction.unwrap_or_else(|error| panic!("{shown}\n{error:?}"));
        let [violated, false_lemmas] = violated(&case, &analysis, &mut Rng::new(seed));
        let mut is_proved = true;
        for judgement in &deduction.findings.judgements {
            let name = &judgement.name;
            match &judgement.verdict {
                Verdict::Proved => assert!(!violated.contains(name), "{shown}\n`{name}` is false"),
                Verdict::NotProved(_) | Verdict::Dependent(_) => is_proved = false,
                other => panic!("{shown}\n`{name}`: {other:?}"),
            }
        }
        let has_lemmas = deduction
            .findings
            .judgements
            .iter()
            .any(|it| it.is_lemma && matches!(it.verdict, Verdict::Proved));
        assert!(false_lemmas.is_empty() || !has_lemmas, "{shown}\n{false_lemmas:?} are proved");
        refutations += usize::from(!false_lemmas.is_empty());
        if case.mistake.is_none() && !is_proved {
            unproved.push(seed);
        }
        if is_proved {
            let words = proof.split(|it: char| !it.is_alphanumeric() && !"-_".contains(it));
            proved.extend(words.map(str::to_owned));
            proved.extend(forms(case.gain, case.work, case.ghost));
        }
        violations += usize::from(!violated.is_empty());
        count += 1;
    }
    println!("{count} cases, {violations} with a violated claim, {refutations} with a false lemma");
    // Two cases in three have a mistake, which most often makes a lemma false.
    assert!(2 * refutations >= count, "only {refutations} of {count} cases have a false lemma");
    assert!(violations > 0, "no claim is violated");
    let all = [
        forms(Gain::Hidden, Work::Twice, Ghost::Function),
        forms(Gain::Recursive, Work::Fold(Over::Range), Ghost::RelationOnCall),
        forms(Gain::Fold(Over::Range), Work::Fold(Over::List), Ghost::RelationOnSend),
        forms(Gain::Fold(Over::List), Work::Fold(Over::Map), Ghost::Function),
        forms(Gain::Fold(Over::Map), Work::Twice, Ghost::Function),
    ];
    let mut missing = [&WORDS.map(str::to_owned)[..], all.as_flattened()].concat();
    missing.retain(|it| !proved.contains(it));
    assert!(missing.is_empty(), "no successful proof has {missing:?}");
    unproved
}

#[test]
fn proved_claims_hold_in_runs() {
    let Some(solver) = &mut solver() else { return };
    assert_eq!(check(0..24, solver), [0; 0], "these seeds have right proofs");
}

#[test]
#[ignore = "campaign"]
#[expect(clippy::disallowed_methods, reason = "the length of a campaign is a time of the clock")]
fn deductions_for_long() {
    let Some(solver) = &mut solver() else { return };
    let number = |name| std::env::var(name).ok().map(|text| text.parse::<u64>().unwrap());
    let time = Duration::from_secs(number("EVC_SECONDS").unwrap_or(60));
    let first = number("EVC_SEED").unwrap_or(0);
    println!("seeds from {first} on, for {} s", time.as_secs());
    let began = Instant::now();
    // Fewer seeds may lack a form.
    let least = first + 150;
    let seeds = (first..).take_while(|seed| *seed < least || began.elapsed() < time);
    println!("right proofs that are not proved: {:?}", check(seeds, solver));
}
