//! The short spellings of the language mean what the long ones do.

use evc_fixtures::corpus::PROGRAM;
use evc_interp::Program;
use evc_random::Spelling;
use evc_runtime::Loc;
use evc_runtime::rng::Rng;

use super::runs::{Change, History};
use super::subject::Subject;

/// Compares the runs of both spellings of a random specification. Returns their number.
fn compare(seed: u64) -> usize {
    let subject = |spelling| {
        let text = evc_random::specification_in(spelling, &mut Rng::new(seed));
        Subject::of_texts(text.clone(), &[(PROGRAM.to_owned(), text)])
    };
    let (short, long) = match (subject(Spelling::Short), subject(Spelling::Long)) {
        (Some(short), Some(long)) => (short, long),
        (None, None) => return 0,
        _ => panic!("seed {seed}: only one spelling can run"),
    };
    let rng = &mut Rng::new(seed);
    let params = evc_random::parameters(&long.lowered, rng);
    let program = |it: &Subject| Program::new(&it.lowered, params.clone(), &it.analysis.sources);
    // Random headers may be equal, and then there are no runs.
    let Ok(expected) = program(&long) else { return 0 };
    let found = program(&short).expect("it has the same headers");
    let draw = |rng: &mut Rng| evc_random::message(&long.lowered, rng);
    let locations = ["n", "m", "c"].map(Loc::new);
    for loc in locations {
        let history = History::random(&expected, loc, rng, &draw);
        let change = Change { before: &long.lowered, after: &short.lowered };
        let difference = history.run(&found).difference(&history.run(&expected), change);
        assert_eq!(difference, None, "seed {seed}:\n{}\n{}", short.name, long.name);
    }
    locations.len()
}

#[test]
#[ignore = "slow"]
fn both_spellings_of_a_random_specification_have_the_same_runs() {
    let runs: usize = evc_runtime::stack::ample(|| (0..40).map(compare).sum());
    assert!(runs > 80, "only {runs} runs");
}
