//! Whether a decision costs the same after many others.

use std::time::{Duration, Instant};

use evc_bench::table;

use crate::memory::{self, Protocols};

/// After how many decisions the cost is measured.
const AFTER: [usize; 2] = [1_000, 100_000];

/// Over how many decisions.
const WINDOW: usize = 1_000;

/// How many runs there are; the fastest counts.
const ROUNDS: usize = 7;

/// The cost of a decision early and late, for what is generated.
pub fn report(protocols: &Protocols) -> String {
    let mut rows = Vec::new();
    for (protocol, run) in protocols {
        let engines = run.engines();
        let generated = engines.iter().find(|(name, _)| *name == "generated Rust");
        let Some((_, run)) = generated.filter(|_| engines.len() > 2) else { continue };
        let [mut early, mut late] = [Duration::MAX; 2];
        for _ in 0..ROUNDS {
            let [first, last] = windows(|watch| drop(run((AFTER[1] + WINDOW) as i64, watch)));
            (early, late) = (early.min(first), late.min(last));
        }
        let nanoseconds = |time: Duration| time.as_secs_f64() * 1e9 / WINDOW as f64;
        rows.extend(memory(protocol));
        rows.push([
            format!("{protocol}, after {} decisions", AFTER[0]),
            format!("{:.0} ns", nanoseconds(early)),
            "1.00".to_owned(),
        ]);
        rows.push([
            format!("{protocol}, after {} decisions", AFTER[1]),
            format!("{:.0} ns", nanoseconds(late)),
            format!("{:.2}", nanoseconds(late) / nanoseconds(early)),
        ]);
    }
    table(["generated Rust, a decision", "cost", "ratio"], &rows)
}

/// How much memory a decision takes for good, early and late, if the system tells.
fn memory(protocol: &str) -> Vec<[String; 3]> {
    let run = format!("{protocol}/generated Rust");
    let few = AFTER[0] as f64;
    let half = AFTER[1] as f64 / 2.0;
    let all = AFTER[1];
    let early = memory::taken(&run, AFTER[0] * 2);
    let Some(((start, _), (middle, end))) = early.zip(memory::taken(&run, all)) else {
        return Vec::new();
    };
    let [first, second] = [(middle - start) / (half - few), (end - middle) / half];
    let row = |what: &str, bytes: f64| {
        let what = format!("{protocol}, memory for {what}");
        [what, format!("{bytes:.0} bytes"), format!("{:.2}", bytes / first)]
    };
    vec![
        row(&format!("each of the first {half}"), first),
        row(&format!("each of the next {half}"), second),
    ]
}

/// How long the decisions behind each of the two marks take in one run.
#[expect(clippy::disallowed_methods, reason = "a benchmark reads the clock: that is its purpose")]
fn windows(run: impl FnOnce(&mut dyn FnMut(usize))) -> [Duration; 2] {
    let mut times = [(None, Duration::ZERO); 2];
    run(&mut |decided| {
        for (after, (start, taken)) in AFTER.iter().zip(&mut times) {
            if decided == *after {
                *start = Some(Instant::now());
            } else if decided == after + WINDOW {
                *taken = start.map_or(Duration::MAX, |start: Instant| start.elapsed());
            }
        }
    });
    times.map(|(_, taken)| taken)
}
