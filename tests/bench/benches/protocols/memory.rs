//! The memory of a run, which the system tells.
//!
//! The program runs itself: the run stands in its environment.

use std::process::Command;

use crate::runs::Run;

/// Names the run to make: protocol, engine and number of commands.
const VARIABLE: &str = "EVC_WEIGHED";

/// Protocols with their names.
pub type Protocols = [(&'static str, Box<dyn Run>)];

/// Makes the run that the environment asks for, if it does.
pub fn is_weighed(protocols: &Protocols) -> bool {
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
            for bytes in taken.iter() {
                println!("{bytes}");
            }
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
pub fn taken(run: &str, commands: usize) -> Option<(f64, f64)> {
    let own = std::env::current_exe().ok()?;
    let output = Command::new(own).env(VARIABLE, format!("{run}/{commands}")).output().ok()?;
    let text = String::from_utf8_lossy(&output.stdout);
    let mut bytes = text.lines().filter_map(|line| line.parse().ok());
    Some((bytes.next()?, bytes.next()?))
}
