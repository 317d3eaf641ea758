//! Each option of `evc verify` is drawn by the random tests, or has a reason why not.

use std::collections::BTreeSet;
use std::path::Path;

use clap::CommandFactory;
use evc::Line;
use evc_random::protocol;
use evc_runtime::rng::Rng;

use super::case::Case;
use super::following;
use super::input::Input;
use super::relations::draw;
use super::witnesses::PLAIN;

/// The number of protocols whose options count.
const PROTOCOLS: u64 = 300;

/// The options that no law or oracle draws, with the reasons.
const NOT_DRAWN: [(&str, &str); 10] = [
    ("agree", "it builds generated Rust, which `.ci/campaign rust` compares with the definition"),
    ("engine", "the same; the search itself steps the interpreter with both engines"),
    ("time", "timing would decide the test; the law of suites draws it with a simulated clock"),
    ("disk", "only large searches use it; the tests of `evc-search` spill small ones"),
    ("explore", "it serves a page after the search"),
    ("trace", "it writes the counterexample after the search"),
    ("chart", "it writes the counterexample after the search"),
    ("emit-test", "it writes the counterexample after the search"),
    ("json", "it prints the same report; each case file compares both forms"),
    ("progress", "it only prints"),
];

#[test]
fn each_option_is_drawn_or_has_a_reason() {
    let mut drawn = BTreeSet::new();
    for seed in 0..PROTOCOLS {
        let input = Input::new(protocol(&mut Rng::new(seed)));
        let words = |input, more: &[&str]| Case::new(input, seed, Path::new("")).words(more);
        for (_, instance) in draw(&input, seed) {
            drawn.extend(
                [instance.first, instance.second].into_iter().flat_map(|it| words(it, &[])),
            );
        }
        drawn.extend(words(input.clone(), &following::options("trace.jsonl")));
        drawn.extend(words(input, PLAIN));
    }
    let line = Line::command();
    let command = line.find_subcommand("verify").expect("there is such a command");
    let options = command.get_arguments().filter_map(|option| option.get_long());
    let others: BTreeSet<_> =
        options.filter(|name| !drawn.contains(&format!("--{name}"))).collect();
    assert_eq!(others, NOT_DRAWN.into_iter().map(|(name, _)| name).collect());
}
