//! Random protocols with random claims. Reductions must not change the verdicts of a search, and no
//! simulated run may violate a claim that the search reports as held.
//!
//! The ordinary tests check a few protocols. To check others for some time, starting with a given
//! seed:
//!
//! ```sh
//! export EVC_SECONDS=3600 EVC_SEED=1000
//! cargo test --release -p evc --lib comparison -- --ignored --nocapture
//! ```
//!
//! Each disagreement is printed with the commands that reproduce it; their files are kept.

use std::collections::BTreeMap;
use std::fs;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::{Path, PathBuf};
use std::time::Duration;

use clap::Parser;
use evc_check::{Limit, Network};
use evc_deployment::Deployment;
use evc_driver::Disk;
use evc_interp::Program;
use evc_random::{Protocol, protocol};
use evc_reference::{Claim, Reference};
use evc_runtime::rng::Rng;
use evc_runtime::trace::Trace;
use evc_verify::{End, Findings, Length, Status, judge};

use self::runs::Player;
use super::Arguments;
use super::claims::{find, reference};
use super::limits::now;
use crate::cmd::sim::verdicts::claims;
use crate::failure::{Failure, Outcome};
use crate::output::{self, Output};
use crate::session::deploy;

mod runs;

/// The number of protocols in the ordinary tests.
const PROTOCOLS: u64 = 120;

/// The limit for visited states, so that each protocol takes little time.
const STATES_MAX: &str = "600";

/// The maximum number of steps in all runs of a protocol, if all of them are judged.
const STEPS_MAX: usize = 600;

/// The number of random runs of other protocols, and the maximum number of steps of each.
const RUNS: (u64, usize) = (8, 40);

#[derive(Parser)]
struct Line {
    #[command(flatten)]
    output: output::Options,
    #[command(flatten)]
    arguments: Arguments,
}

/// The part of a search's result that must not depend on reductions.
#[derive(Debug, PartialEq)]
struct Said {
    claims: Vec<String>,
    /// The number of steps of a shortest counterexample, if the search guarantees that it is
    /// shortest.
    steps: Option<usize>,
}

/// A protocol and its files.
struct Case {
    folder: PathBuf,
    protocol: Protocol,
}

impl Case {
    fn new(seed: u64, folder: &Path) -> Self {
        let case =
            Self { folder: folder.join(seed.to_string()), protocol: protocol(&mut Rng::new(seed)) };
        let write = |name: &str, text: &String| fs::write(case.folder.join(name), text);
        fs::create_dir_all(&case.folder).expect("the folder for temporary files can be written");
        write("f.evml", &case.protocol.specification).expect("its folder is there");
        write("f.toml", &case.protocol.configuration).expect("its folder is there");
        let refined = case.protocol.refined.iter();
        refined.for_each(|text| write("g.evml", text).expect("its folder is there"));
        case
    }

    /// The command that verifies the protocol.
    fn command(&self, more: &[&str]) -> Vec<String> {
        let path = |name| self.folder.join(name).to_string_lossy().into_owned();
        let mut words = vec!["evc verify".to_owned(), path("f.evml")];
        words.extend(["--config".to_owned(), path("f.toml")]);
        words.extend(self.protocol.options.iter().cloned());
        words.extend(["--max-states", STATES_MAX].iter().chain(more).map(ToString::to_string));
        words
    }

    /// Compares the search with others and with simulated runs. Returns the verdicts, or a
    /// disagreement.
    fn look(&self, seed: u64) -> Result<Option<Vec<String>>, String> {
        let line = Line::parse_from(self.command(&[]));
        let output = Output::new(&line.output);
        let told = |failure| match failure {
            Failure::Input(reason) | Failure::Environment(reason) => format!("error: {reason}"),
            Failure::Reported | Failure::Incomplete => "it is refused".to_owned(),
        };
        let (file, config) = (self.folder.join("f.evml"), self.folder.join("f.toml"));
        let analysis = evc_driver::analyse(&Disk, &file.to_string_lossy());
        let analysis = analysis.expect("the file is there");
        assert!(analysis.is_sound(), "{:?}", analysis.diagnostics);
        let session = deploy(analysis, &config, &output).map_err(told)?;
        let reference = reference(&session).map_err(told)?;
        let claims = claims(&reference, &[]).map_err(told)?;
        let search = |more: &[&str]| {
            let Line { arguments, .. } = Line::parse_from(self.command(more));
            let watch = arguments.watch(&session)?;
            let (findings, program) =
                find(&session, (&reference, &claims), &watch, arguments.engine, &output)?;
            Ok((findings, program, watch.bounds.lossy()))
        };
        let plain =
            search(&["--plain"]).map_err(|failure| format!("--plain: {}", told(failure)))?;
        let own = search(&[]).map_err(told)?;
        let is_open = |found: &Findings| {
            found.found.is_none()
                && found.limit.is_some_and(|(limit, _)| limit != Limit::Standstill)
        };
        if is_open(&own.0) || is_open(&plain.0) {
            return Ok(None);
        }
        let mut all = [verdict_words(&own.0), verdict_words(&plain.0)];
        if all.iter().any(|said| said.steps.is_none()) {
            all.iter_mut().for_each(|said| said.steps = None);
        }
        if own.0.is_contradicted || plain.0.is_contradicted {
            return Err("a random run violates what the search has verified".to_owned());
        }
        let [ours, mut theirs] = all;
        if plain.0.limit.is_some() {
            // If time may stand still, analysing processes individually can prove more than the
            // states do.
            for (ours, theirs) in ours.claims.iter().zip(&mut theirs.claims) {
                if theirs == "covered" && ["held", "vacuous"].contains(&ours.as_str()) {
                    theirs.clone_from(ours);
                }
            }
        }
        for (ours, theirs) in ours.claims.iter().zip(&mut theirs.claims) {
            // A reduced search can evaluate more within the same limits, or less.
            if ours == "not evaluated" || theirs == "not evaluated" {
                theirs.clone_from(ours);
            }
        }
        // Of two claims with equally short counterexamples, either may be reported.
        let is_either = ours.steps.is_some() && ours.steps == theirs.steps && ours.claims.len() > 1;
        if ours != theirs && !is_either {
            return Err(format!("{ours:?}, and plainly {theirs:?}"));
        }
        let (findings, program, network) = own;
        self.simulate(seed, (&session, &program, network), (&reference, &findings))
            .map_err(told)??;
        Ok(Some(ours.claims))
    }

    /// Simulates runs. Returns a claim that a run violates although the search reports it as held.
    fn simulate(
        &self,
        seed: u64,
        (session, program, network): (&Deployment, &Program, Network),
        (reference, findings): (&Reference, &Findings),
    ) -> Outcome<Result<(), String>> {
        let is_held = |status: &Status| match status {
            // A single run does not decide the claim if `before` means "earlier" there, or if it
            // was checked only for the values that occur.
            Status::Held { is_strict, samples } => !is_strict && samples.is_empty(),
            Status::Vacuous { .. } => true,
            _ => false,
        };
        let held = findings.claims.iter().filter(|(_, status)| is_held(status));
        let held: Vec<Claim> = held.map(|(claim, _)| *claim).collect();
        let is_possible = self.protocol.options.iter().any(|option| option == "possible");
        // The simulator has no limit for equal messages, and its nodes do not stop.
        let is_free = network.copies == u32::MAX;
        if held.is_empty() || !is_free || self.protocol.promises && is_possible {
            return Ok(Ok(()));
        }
        for trace in self.runs(seed, &Player::new(session, program, network)?)? {
            for claim in &held {
                if let Ok(falsity) = judge(reference, *claim, &trace)? {
                    let (name, run) = (reference.name(*claim), trace.to_json_lines());
                    return Ok(Err(format!("{name} is held, and {falsity} in the run\n{run}")));
                }
            }
        }
        Ok(Ok(()))
    }

    /// All complete runs if there are few, otherwise some of them.
    fn runs(&self, seed: u64, player: &Player) -> Outcome<Vec<Trace>> {
        if let Some(all) = player.all(STEPS_MAX)? {
            return Ok(all);
        }
        let (runs, steps_max) = RUNS;
        let rng = &mut Rng::new(seed);
        let mut some = Vec::new();
        for _ in 0..runs {
            let (trace, is_complete) = player.at_random(steps_max, rng)?;
            some.extend(Some(trace).filter(|_| is_complete || !self.protocol.promises));
        }
        Ok(some)
    }
}

fn verdict_words(findings: &Findings) -> Said {
    let word = |status: &Status| match status {
        Status::Held { .. } => "held".to_owned(),
        // Something else is violated, or a limit ended the search.
        Status::Covered | Status::Unasked => "covered".to_owned(),
        Status::Vacuous { .. } | Status::Unsupposed(_) => "vacuous".to_owned(),
        Status::Violated => "violated".to_owned(),
        Status::NotEvaluated(_) => "not evaluated".to_owned(),
    };
    let found = findings.found.as_ref();
    let shortest = found.filter(|found| {
        found.length == Length::Shortest && !matches!(found.end, End::Repeated { .. })
    });
    Said {
        claims: findings.claims.iter().map(|(_, status)| word(status)).collect(),
        steps: shortest.map(|found| found.choices.len()),
    }
}

/// Checks protocols until the time is over, and counts the verdicts.
fn compare(seeds: impl Iterator<Item = u64>, folder: &str) -> (BTreeMap<String, u64>, u64) {
    let folder = std::env::temp_dir().join(format!("evc-{folder}-{}", std::process::id()));
    let _ = fs::remove_dir_all(&folder);
    let (mut tally, mut wrong) = (BTreeMap::new(), 0);
    for seed in seeds {
        let began = now();
        let case = Case::new(seed, &folder);
        let looked = catch_unwind(AssertUnwindSafe(|| case.look(seed)));
        let looked = looked.unwrap_or_else(|_| Err("it panics".to_owned()));
        let seconds = now().duration_since(began).as_secs();
        if seconds > 20 {
            println!("seed {seed} takes {seconds} s: {}", case.command(&[]).join(" "));
        }
        if seed.is_multiple_of(1000) {
            println!("seed {seed}: {tally:?}");
        }
        match looked {
            Ok(said) => {
                let said = said.unwrap_or_else(|| vec!["too large".to_owned()]);
                said.into_iter().for_each(|word| *tally.entry(word).or_default() += 1);
                fs::remove_dir_all(&case.folder).expect("its files are there");
            }
            Err(why) => {
                wrong += 1;
                println!("seed {seed}: {why}\n  {}\n", case.command(&[]).join(" "));
            }
        }
    }
    (tally, wrong)
}

#[test]
fn verdicts_do_not_depend_on_what_is_left_out() {
    let (tally, wrong) = compare(0..PROTOCOLS, "comparison");
    assert_eq!(wrong, 0, "see above");
    for verdict in ["held", "violated", "vacuous"] {
        let count = tally.get(verdict).copied().unwrap_or_default();
        assert!(count >= PROTOCOLS / 20, "{tally:?}");
    }
}

#[test]
#[ignore = "it takes as long as one wants"]
fn verdicts_do_not_depend_on_what_is_left_out_for_long() {
    let number = |name, otherwise| {
        let text = std::env::var(name).ok();
        text.map_or(otherwise, |text| text.parse().expect("it is set to a number"))
    };
    let (seconds, first) = (number("EVC_SECONDS", 60), number("EVC_SEED", PROTOCOLS));
    let began = now();
    let is_time = |_: &u64| now().duration_since(began) < Duration::from_secs(seconds);
    let (tally, wrong) = compare((first..).take_while(is_time), "comparison-for-long");
    println!("{} s from seed {first}: {tally:?}", now().duration_since(began).as_secs());
    assert_eq!(wrong, 0, "see above");
}
