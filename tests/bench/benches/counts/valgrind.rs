//! Runs this program under valgrind, and reads its log.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::atomic::{AtomicU32, Ordering};

/// The counts of a run.
#[derive(Clone, Copy)]
pub struct Counted {
    pub instructions: f64,
    /// The system calls that write to a socket.
    pub writes: f64,
}

impl Counted {
    /// What one unit adds to the counts, from a short run and a long one with their sizes.
    pub fn slope([short, long]: [Self; 2], [few, many]: [i64; 2]) -> Self {
        let units = (many - few) as f64;
        Self {
            instructions: (long.instructions - short.instructions) / units,
            writes: (long.writes - short.writes) / units,
        }
    }
}

/// The file to which valgrind writes.
pub struct Log(PathBuf);

/// The command that runs this program, without arguments, and its log.
pub fn command() -> (Command, Log) {
    static RUNS: AtomicU32 = AtomicU32::new(0);
    let name =
        format!("counts-{}-{}.log", std::process::id(), RUNS.fetch_add(1, Ordering::Relaxed));
    let log = Path::new(env!("CARGO_TARGET_TMPDIR")).join(name);
    let mut command = Command::new("valgrind");
    command.args(["--tool=cachegrind", "--cache-sim=no", "--cachegrind-out-file=/dev/null"]);
    command.arg("--trace-syscalls=yes").arg(format!("--log-file={}", log.display()));
    command.arg(std::env::current_exe().expect("a program knows where it is"));
    (command, Log(log))
}

impl Log {
    /// The counts, after the run has ended.
    pub fn read(self) -> Counted {
        let text = std::fs::read(&self.0).expect("valgrind has written its log");
        std::fs::remove_file(&self.0).expect("the log can be removed");
        let text = String::from_utf8_lossy(&text);
        // `==12== I   refs:      1,234`
        let total = text.lines().find_map(|line| line.split_once(" refs:"));
        let total = total.and_then(|(_, count)| count.trim().replace(',', "").parse().ok());
        let instructions = total.expect("valgrind has counted instructions");
        Counted { instructions, writes: text.matches("sys_sendto").count() as f64 }
    }
}
