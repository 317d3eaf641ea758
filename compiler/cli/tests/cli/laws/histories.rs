//! The law that the form of a history does not change its verdict.
//!
//! `run` draws a history that is right by construction, or has one result that no order explains.
//! `form` writes it in a random way. evc has to give the verdict, unless the form is one that it
//! refuses. So a wrong history never gets status 0, and a right one is never `not linearizable`.
//! The report speaks of reads of `nil` exactly if the wrong result is one.

#![expect(clippy::indexing_slicing, reason = "a wrong number has to fail the test")]

mod form;
mod run;

use std::collections::BTreeMap;
use std::path::Path;

use evc_api::history::{self, Object, Settings};
use evc_api::{Answer, Memory};
use evc_runtime::rng::Rng;

use super::campaign;

const OBJECTS: [Object; 3] = [Object::Register, Object::Store, Object::Queue];

/// How often each answer was given, with `None` for an error.
type Tally = BTreeMap<Option<Answer>, usize>;

/// Draws a history with a number of clients and calls, and checks its verdict.
fn compare(seed: u64, object: Object, clients: u64, calls: usize) -> Option<Answer> {
    let rng = &mut Rng::new(seed);
    let run = run::draw(object, clients, calls, rng);
    let written = form::write(&run, rng);
    let mut settings = Settings::default();
    settings.has_keys_in_values = written.has_keys_in_values;
    settings.initial = written.initial;
    let files = Memory::from_iter([("history", &*written.text)]);
    let report = history::check(&files, object, Path::new("history"), &settings);
    let answer = report.as_ref().ok().map(|report| report.answer());
    let blames_nil = report.as_ref().ok().map(|it| it.json().contains("only_reads_of_nil"));
    assert_ne!(blames_nil, Some(!run.has_wrong_nil), "seed {seed}\n{}", written.text);
    let expected = if run.is_wrong { Answer::No } else { Answer::Yes };
    assert!(
        answer == Some(expected) || answer.is_none() && written.may_be_refused,
        "seed {seed}, {object:?}, {settings:?}: expected {expected:?}, found {:?}\n{}",
        report.map(|report| report.json()),
        written.text
    );
    answer
}

fn check(seeds: impl Iterator<Item = u64>) -> Tally {
    let mut tally = Tally::new();
    for seed in seeds {
        let object = OBJECTS[(seed % 3) as usize];
        let calls = 2 + (seed % 11) as usize;
        *tally.entry(compare(seed, object, 1 + seed % 4, calls)).or_default() += 1;
    }
    println!("histories: {tally:?}");
    tally
}

#[test]
fn the_form_of_a_history_does_not_change_its_verdict() {
    let tally = check(0..150);
    for answer in [None, Some(Answer::Yes), Some(Answer::No)] {
        assert!(tally.get(&answer).is_some_and(|count| *count >= 5), "{tally:?}");
    }
}

#[test]
#[ignore = "slow"]
fn more_histories_keep_their_verdicts() {
    check(150..3000);
}

#[test]
#[ignore = "campaign"]
fn histories_for_long() {
    check(campaign::seeds(3000));
}
