//! Measuring, so that a figure survives a busy machine.
//!
//! What is compared is run in turn, A B A B, after a round that is not counted, and the median
//! of the rounds is reported: a machine that slows down for a while slows both. Of tasks that take
//! a few milliseconds some rounds are not disturbed at all, and the fastest of many is reported.

use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use nix::sys::resource::{UsageWho, getrusage};
use nix::sys::time::{TimeVal, TimeValLike};

/// How many rounds are counted.
pub const ROUNDS: usize = 11;

/// How many rounds of short tasks are counted at the most.
pub const SHORT_ROUNDS: usize = 301;

/// How long rounds of short tasks take together, if those are so many.
const SHORT_ROUNDS_TIME: Duration = Duration::from_secs(12);

/// The median time that each of the given tasks takes, run in turn.
pub fn in_turn(tasks: &mut [&mut dyn FnMut()]) -> Vec<Duration> {
    times(tasks, ROUNDS).into_iter().map(median).collect()
}

/// The least time that each of the given short tasks takes, run in turn.
pub fn fastest_in_turn(tasks: &mut [&mut dyn FnMut()]) -> Vec<Duration> {
    let fastest = |times: Vec<Duration>| times.into_iter().min().unwrap_or_default();
    let round: Duration = times(tasks, 1).into_iter().flatten().sum();
    let rounds = SHORT_ROUNDS_TIME.as_nanos() / round.as_nanos().max(1);
    let rounds = (rounds as usize).clamp(ROUNDS, SHORT_ROUNDS);
    times(tasks, rounds).into_iter().map(fastest).collect()
}

/// The times of each task in that many rounds.
fn times(tasks: &mut [&mut dyn FnMut()], rounds: usize) -> Vec<Vec<Duration>> {
    let mut times: Vec<Vec<Duration>> = tasks.iter().map(|_| Vec::new()).collect();
    for round in 0..=rounds {
        for (task, times) in tasks.iter_mut().zip(&mut times) {
            let time = time(task);
            if round > 0 {
                times.push(time);
            }
        }
    }
    times
}

/// How long a task takes, once.
#[expect(clippy::disallowed_methods, reason = "a benchmark reads the clock: that is its purpose")]
pub fn time(task: &mut dyn FnMut()) -> Duration {
    let start = Instant::now();
    task();
    start.elapsed()
}

/// How much processor time this process has taken, all threads together.
///
/// # Panics
/// If the system does not say.
pub fn processor_time() -> Duration {
    time_of(UsageWho::RUSAGE_SELF)
}

/// How much processor time the children of this process have taken, if they have ended.
///
/// # Panics
/// If the system does not say.
pub fn children_time() -> Duration {
    time_of(UsageWho::RUSAGE_CHILDREN)
}

fn time_of(processes: UsageWho) -> Duration {
    let usage = getrusage(processes).expect("every system says that");
    let duration = |time: TimeVal| Duration::from_micros(time.num_microseconds().unsigned_abs());
    duration(usage.user_time()) + duration(usage.system_time())
}

/// The most memory that a child of this process has used, in bytes, as Linux counts it.
///
/// # Panics
/// If the system does not say.
pub fn children_memory_bytes() -> u64 {
    let usage = getrusage(UsageWho::RUSAGE_CHILDREN).expect("every system says that");
    usage.max_rss().unsigned_abs() * 1024
}

/// How much memory this process has used at the most, in bytes.
///
/// # Panics
/// If the system does not say: only Linux does.
pub fn memory_bytes() -> u64 {
    let status = std::fs::read_to_string("/proc/self/status").expect("Linux has this file");
    let peak = status.lines().find_map(|line| line.strip_prefix("VmHWM:"));
    let kib = peak.and_then(|peak| peak.trim().strip_suffix(" kB")?.parse::<u64>().ok());
    kib.expect("the file says it") * 1024
}

fn median(mut times: Vec<Duration>) -> Duration {
    times.sort_unstable();
    times.get(times.len() / 2).copied().unwrap_or_default()
}

/// The optimised `evc`: that of the variable `EVC`, or the one beside the benchmarks.
///
/// # Panics
/// If it is not built.
pub fn program() -> PathBuf {
    let own = std::env::current_exe().expect("a running program has a path");
    let folder = own.parent().and_then(Path::parent).expect("it lies below target/release");
    let beside = folder.join(format!("evc{}", std::env::consts::EXE_SUFFIX));
    let program = std::env::var_os("EVC").map_or(beside, PathBuf::from);
    assert!(program.is_file(), "`cargo build --release -p evc` comes first");
    program
}

/// The earlier evc with which a benchmark compares, if the variable `EVC_BEFORE` names one.
pub fn earlier_program() -> Option<PathBuf> {
    std::env::var_os("EVC_BEFORE").map(PathBuf::from)
}

/// Creates a folder that only this process uses, so that a benchmark can run on each core at once.
///
/// # Panics
/// If the folder cannot be created.
pub fn own_folder(parent: &str, name: &str) -> PathBuf {
    let folder = Path::new(parent).join(format!("{name}-{}", std::process::id()));
    std::fs::create_dir_all(&folder).expect("the folder for temporary files can be written");
    folder
}

/// A table in Markdown. All columns but the first have figures, and are aligned to the right.
pub fn table<'a>(head: impl AsRef<[&'a str]>, rows: &[impl AsRef<[String]>]) -> String {
    let head = head.as_ref();
    let alignments = "---:|".repeat(head.len() - 1);
    let mut text = format!("| {} |\n|---|{alignments}\n", head.join(" | "));
    for row in rows {
        text.push_str(&format!("| {} |\n", row.as_ref().join(" | ")));
    }
    text
}
