//! After each pass, a system is well formed, and does what it did before with the same messages: it
//! sends and offers the same in the same order, has the same state, and faults at the same events.

use std::collections::BTreeSet;
use std::ops::Range;

use evc_interp::{Message, Program};
use evc_ir::simplify::{GATHER, OWN_LOCATION, Pass, Passes, TEMPORARIES};
use evc_ir::text::print_system;
use evc_ir::{StmtKind, System};
use evc_runtime::Loc;
use evc_runtime::rng::Rng;

use super::runs::{Change, History, Run};
use super::subject::Subject;
use evc_fixtures::corpus::PROGRAM;

/// The random specifications of a test run.
const SEEDS: Range<u64> = 0..60;

/// The variable of the environment that asks for other seeds.
const VARIABLE: &str = "EVC_PASSES_SEEDS";

/// The locations of the histories of a specification.
const LOCATIONS: [&str; 6] = ["n", "m", "n", "m", "c", "d"];

/// What was compared.
#[derive(Debug, Default)]
struct Tally {
    specifications: usize,
    sends: usize,
    faults: usize,
    /// The passes that have changed a system.
    passes: BTreeSet<&'static str>,
}

/// Draws a message for a system.
type Draw = fn(&System, &mut Rng) -> Message;

impl Tally {
    /// Runs passes on a specification.
    ///
    /// # Errors
    /// A report on the first pass that breaks a rule of the IR or changes a run.
    fn compare(
        &mut self,
        subject: &Subject,
        passes: &[Pass],
        draw: Draw,
        rng: &mut Rng,
    ) -> Result<(), String> {
        let Subject { name, analysis, lowered } = subject;
        let params = evc_random::parameters(lowered, rng);
        let program = |system: &System| Program::new(system, params.clone(), &analysis.sources);
        // Random headers may be equal, and then there are no runs.
        let first = program(lowered).ok();
        let draw = |rng: &mut Rng| draw(lowered, rng);
        let mut runs = Vec::new();
        if let Some(first) = &first {
            for loc in LOCATIONS.map(Loc::new) {
                let history = History::random(first, loc, rng, &draw);
                let run = history.run(first);
                self.count(&run);
                runs.push((history, run));
            }
            self.specifications += 1;
        }
        let mut before = lowered.clone();
        for pass in passes {
            let mut after = before.clone();
            pass.run(&mut after);
            if after == before {
                continue;
            }
            let report = |what: String| {
                let texts =
                    format!("before:\n{}\nafter:\n{}", print_system(&before), print_system(&after));
                format!("{name}: the pass `{}` {what}\n\n{texts}", pass.name)
            };
            evc_ir::verify::verify(&after).map_err(|it| report(format!("breaks rules: {it:?}")))?;
            if first.is_some() {
                let program = program(&after).map_err(|why| report(format!("leads to: {why}")))?;
                for (history, old) in &mut runs {
                    let new = history.run(&program);
                    if let Some(found) =
                        new.difference(old, Change { before: &before, after: &after })
                    {
                        return Err(report(format!(
                            "changes a run {found}\n{history:?}\n{params:?}"
                        )));
                    }
                    *old = new;
                }
                self.passes.insert(pass.name);
            }
            before = after;
        }
        Ok(())
    }

    fn count(&mut self, run: &Run) {
        let Run::Steps(steps) = run else { return };
        for step in steps {
            self.sends += step.reaction.sends.as_ref().map_or(0, Vec::len);
            self.faults += usize::from(step.reaction.sends.is_none());
        }
    }

    /// Runs all passes on a specification, and fails with a report on a wrong one.
    fn check(&mut self, subject: &Subject, draw: Draw, rng: &mut Rng) {
        let readable = [OWN_LOCATION, TEMPORARIES, GATHER];
        let passes = [Passes::ALL.sequence(), readable.to_vec()].concat();
        // On one stack for all evaluations: to make one for each takes most of the time.
        let compared = evc_runtime::stack::ample(|| self.compare(subject, &passes, draw, rng));
        compared.unwrap_or_else(|report| panic!("{report}"));
    }
}

/// A random message without the largest and the smallest integer, up to which a protocol may count.
fn moderate(system: &System, rng: &mut Rng) -> Message {
    let digits = (i64::MAX / 10).to_string();
    let mut messages = std::iter::repeat_with(|| evc_random::message(system, rng));
    messages.find(|msg| !msg.body.to_string().contains(&digits)).expect("there is no end of them")
}

fn check_all(subjects: impl Iterator<Item = Subject>) -> Tally {
    let mut tally = Tally::default();
    for subject in subjects {
        tally.check(&subject, moderate, &mut Rng::new(0));
    }
    println!("{tally:?}");
    tally
}

#[test]
#[ignore = "long"]
fn each_pass_keeps_the_meaning_of_the_examples() {
    let tally = check_all(Subject::files("examples"));
    assert!(tally.specifications > 20 && tally.sends > 500, "{tally:?}");
}

#[test]
#[ignore = "slow"]
fn each_pass_keeps_the_meaning_of_the_specifications_of_tests() {
    let files = ["tests/specs", "tests/codegen", "tests/bench/specs"].map(Subject::files);
    let cases = ["accepted", "passes", "interpreted"].map(Subject::cases);
    let tally = check_all(files.into_iter().flatten().chain(cases.into_iter().flatten()));
    assert!(tally.specifications > 60 && tally.sends > 2000 && tally.faults > 50, "{tally:?}");
}

#[test]
#[ignore = "slow"]
fn each_pass_keeps_the_meaning_of_random_specifications() {
    let seeds = std::env::var(VARIABLE).map_or(SEEDS, |asked| {
        let range = asked.split_once("..").map(|(start, end)| (start.parse(), end.parse()));
        let Some((Ok(start), Ok(end))) = range else { panic!("{VARIABLE} must be like 100..300") };
        start..end
    });
    let mut tally = Tally::default();
    for seed in seeds.clone() {
        let mut rng = Rng::new(seed);
        let text = evc_random::specification(&mut rng);
        let name = format!("{text}\n{VARIABLE}={seed}..{}", seed + 1);
        if let Some(subject) = Subject::of_texts(name, &[(PROGRAM.to_owned(), text)]) {
            tally.check(&subject, evc_random::message, &mut rng);
        }
    }
    println!("{tally:?}");
    let count = seeds.count();
    let is_enough =
        tally.specifications * 10 > count * 7 && tally.sends > count && tally.faults > count / 4;
    assert!(is_enough || count < SEEDS.count(), "little happens: {tally:?}");
}

/// The report on a program of the corpus and a pass that makes a mistake.
fn report_on(mistake: fn(&mut System)) -> String {
    let subject = Subject::cases("passes").find(|it| it.name == "a loop over two lists");
    let subject = subject.expect("it is in the corpus");
    let passes = [evc_ir::simplify::LOOPS, Pass::of_system("wrong", mistake)];
    let compared = Tally::default().compare(&subject, &passes, moderate, &mut Rng::new(0));
    compared.expect_err("the mistake is found")
}

fn first_body(system: &mut System) -> &mut Vec<evc_ir::Stmt> {
    let mut actions = system.machines.iter_mut().flat_map(|machine| &mut machine.actions);
    &mut actions.next().expect("there is an action").body
}

#[test]
fn a_wrong_pass_is_named() {
    let copies = report_on(|system| first_body(system).extend_from_within(1..));
    assert!(copies.contains("`wrong` breaks rules") && copies.contains("bound twice"), "{copies}");
    let silences =
        report_on(|system| first_body(system).retain(|it| !matches!(it.kind, StmtKind::For(..))));
    assert!(silences.contains("`wrong` changes a run"), "{silences}");
    let forgets =
        report_on(|system| first_body(system).retain(|it| !matches!(it.kind, StmtKind::Set(..))));
    assert!(forgets.contains("`wrong` changes a run"), "{forgets}");
}
