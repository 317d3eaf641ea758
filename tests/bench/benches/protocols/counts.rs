//! Instructions and allocations, counted by valgrind, and memory, of which the system tells.
//!
//! The program runs itself: what is to be counted stands in its environment.

use std::process::{Command, ExitCode};

use evc_bench::table;

use crate::runs::Run;

/// Names the run to make: protocol, engine and number of commands.
const VARIABLE: &str = "EVC_COUNTED";

/// The commands of a short run and a long one.
const COMMANDS: [i64; 2] = [500, 1_500];

/// How much more than recorded an engine may need.
const TOLERANCE: f64 = 1.05;

/// Where the recorded counts are: protocol, engine, instructions a decision.
const RECORDED: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/counts.txt");

/// Protocols with their names.
pub type Protocols = [(&'static str, Box<dyn Run>)];

/// Makes the run that the environment asks for, if it does.
pub fn is_counted(protocols: &Protocols) -> bool {
    let Ok(asked) = std::env::var(VARIABLE) else { return false };
    let mut parts = asked.split('/').rev();
    let commands = parts.next().and_then(|count| count.parse().ok()).expect("a number");
    let engine = parts.next().expect("an engine");
    for (protocol, run) in protocols {
        if asked.starts_with(protocol) {
            let engines = run.engines();
            let (_, run) = engines.iter().find(|(name, _)| *name == engine).expect("it exists");
            let mut taken = Vec::new();
            run(commands, &mut |decided| {
                if decided as i64 == commands / 2 || decided as i64 == commands {
                    taken.extend(resident());
                }
            });
            taken.iter().for_each(|bytes| println!("{bytes}"));
        }
    }
    true
}

/// How many bytes of memory the program has, where the system says so in `/proc`.
fn resident() -> Option<f64> {
    let status = std::fs::read_to_string("/proc/self/status").ok()?;
    let line = status.lines().find_map(|line| line.strip_prefix("VmRSS:"))?;
    line.split_whitespace().next()?.parse().ok().map(|kilobytes: f64| kilobytes * 1024.0)
}

/// How many bytes a run has taken after half of its commands and after all of them.
pub fn memory(run: &str, commands: usize) -> Option<(f64, f64)> {
    let own = std::env::current_exe().ok()?;
    let output = Command::new(own).env(VARIABLE, format!("{run}/{commands}")).output().ok()?;
    let text = String::from_utf8_lossy(&output.stdout);
    let mut bytes = text.lines().filter_map(|line| line.parse().ok());
    Some((bytes.next()?, bytes.next()?))
}

/// What a tool of valgrind counts in a run: the number before a word of what it prints.
fn counted(tool: &str, word: &str, run: &str) -> Option<f64> {
    let own = std::env::current_exe().ok()?;
    let mut command = Command::new("valgrind");
    command.arg(format!("--tool={tool}")).arg(format!("--{tool}-out-file=/dev/null"));
    let output = command.arg(own).env(VARIABLE, run).output().ok()?;
    let text = String::from_utf8_lossy(&output.stderr).replace(',', "");
    let line = text.lines().find(|line| line.contains(word))?;
    let words: Vec<_> = line.split_whitespace().collect();
    // `Collected : 123` and `Total: 456 bytes in 78 blocks`.
    words.iter().rev().find_map(|word| word.parse().ok())
}

/// What one decision adds to the count.
fn slope(tool: &str, word: &str, run: &str) -> Option<f64> {
    let counts = COMMANDS.map(|commands| counted(tool, word, &format!("{run}/{commands}")));
    let [Some(short), Some(long)] = counts else { return None };
    let [few, many] = COMMANDS;
    Some((long - short) / (many - few) as f64)
}

/// Prints the counts, and compares them with the recorded ones.
pub fn report(protocols: &Protocols) -> ExitCode {
    let recorded = std::fs::read_to_string(RECORDED).unwrap_or_default();
    let mut rows = Vec::new();
    let mut record = String::new();
    let mut worse = Vec::new();
    for (protocol, run) in protocols {
        let engines = run.engines();
        let Some((_, first)) = engines.first() else { continue };
        let messages = first(200, &mut |_| {}).messages as f64 / 200.0;
        let mut yardstick = None;
        for (engine, _) in &engines {
            let name = format!("{protocol}/{engine}");
            let instructions = slope("callgrind", "Collected", &name);
            let allocations = slope("dhat", "Total:", &name);
            let (Some(instructions), Some(allocations)) = (instructions, allocations) else {
                println!("no counts: they need valgrind with its tools callgrind and dhat");
                return ExitCode::SUCCESS;
            };
            let yardstick = *yardstick.get_or_insert(instructions);
            rows.push([
                format!("{protocol}, {engine}"),
                format!(
                    "{instructions:.0} ({:.0} a message, {:.2} allocations)",
                    instructions / messages,
                    allocations / messages
                ),
                format!("{:.2}", instructions / yardstick),
            ]);
            record.push_str(&format!("{name} {instructions:.0}\n"));
            let known = recorded.lines().find_map(|line| line.strip_prefix(&format!("{name} ")));
            let known: Option<f64> = known.and_then(|count| count.parse().ok());
            if known.is_some_and(|known| instructions > known * TOLERANCE) {
                worse.push(format!("{name}: {instructions:.0} instructions, {known:?} recorded"));
            }
        }
    }
    println!("{}", table(["a decision", "instructions", "ratio"], &rows));
    if std::env::var("EVC_COUNTS").is_ok_and(|order| order == "write") {
        std::fs::write(RECORDED, record).expect("the counts can be written");
    } else if !worse.is_empty() {
        eprintln!("more instructions than recorded:\n{}", worse.join("\n"));
        return ExitCode::FAILURE;
    }
    ExitCode::SUCCESS
}
