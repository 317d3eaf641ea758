//! The laws of restarts. Neither a liar nor one more crash turns `violated` into `verified`, and
//! what a report claims for any number of restarts holds with two.

use evc_runtime::rng::Rng;

use super::case::{Case, Compared};
use super::input::Input;
use super::laws::{Instance, Law, Relation};
use super::relations::check_instances;
use crate::command::{Ended, run};

pub const CRASH: Law = Law { name: "one more crash", instance: one_more_crash };
pub const LIAR: Law = Law { name: "a liar that restarts", instance: liar };

/// The word for a report that claims any number of restarts, and is right for two.
pub const ANY_NUMBER: &str = "any number of restarts";

/// Checks the laws for a protocol of [`evc_random::restarting`].
pub fn check(case: &Case) -> Compared<Vec<String>> {
    let rng = &mut Rng::new(!case.seed);
    let instance = |law: Law| Some((law, (law.instance)(&case.input, rng)?));
    let mut words =
        check_instances(case, [CRASH, LIAR].into_iter().filter_map(instance).enumerate())?;
    words.extend(any_number(case, rng)?.map(str::to_owned));
    Ok(words)
}

/// The law "more failures" leaves out `--promises possible`, because a duplicate can be a way out.
fn one_more_crash(input: &Input, rng: &mut Rng) -> Option<Instance> {
    let input = input.with("--promises", "possible");
    let [fewer, more] =
        [["0", "a"], ["0", "a"], ["0", "1"], ["a", "2 of a"]][rng.below(4) as usize];
    Some(Instance {
        first: input.with("--crashes", fewer),
        second: input.with("--crashes", more),
        relation: Relation::MoreRuns,
    })
}

fn liar(input: &Input, _: &mut Rng) -> Option<Instance> {
    let first = input.with("--crashes", "1").with("--max-states", "3000");
    Some(Instance { second: first.with("--byzantine", "a"), first, relation: Relation::Liar("a") })
}

/// Searches with two restarts, if the report without crashes claims any number of them.
fn any_number(case: &Case, rng: &mut Rng) -> Compared<Option<&'static str>> {
    let text = without_line(case.input.text(), "guarantee served");
    let durable = without_line(&text, "volatile ");
    let input = match rng.below(4) {
        0 => case.input.with_text(text),
        1 => Input { old: Some(durable), ..case.input.with_text(text) },
        _ => Input { old: Some(text), ..case.input.with_text(durable) },
    };
    let case = case.variant(input, "any-number");
    let first = verify(&case, &[])?;
    let claims_any = |line: &str| line.starts_with("nodes: ") && line.contains("any number");
    if first.status != Some(0) || !first.out.lines().any(claims_any) {
        return Ok(None);
    }
    // On ordered links, a search has each crash, even one that it takes for a mere delay.
    let crashes = ["--crashes", "2 of a", "--links", "fifo", "--plain"];
    match verify(&case, &crashes)?.status {
        Some(1) => Err(format!("{}but this is violated: {}", first.out, case.command(&crashes))),
        status => Ok((status == Some(0)).then_some(ANY_NUMBER)),
    }
}

/// A text without the lines that have a beginning.
fn without_line(text: &str, beginning: &str) -> String {
    text.split_inclusive('\n').filter(|line| !line.starts_with(beginning)).collect()
}

/// The report of the command for a case, with further options.
fn verify(case: &Case, more: &[&str]) -> Compared<Ended> {
    let words = case.words(more);
    let words: Vec<&str> = ["verify"].into_iter().chain(words.iter().map(String::as_str)).collect();
    let ended = run(&words);
    match ended.status {
        Some(0 | 1 | 3) if ended.out.contains("\nnodes: ") => Ok(ended),
        _ => Err(format!("{} has no report: {}", case.command(more), ended.err)),
    }
}
