//! The processor time of `evc build`, with its confirmation, beginning with an empty cache.

use std::fs;
use std::path::Path;
use std::process::Command;
use std::time::Duration;

use evc_bench::children_time;

/// An example, and the configuration with which its program is confirmed.
struct Example {
    spec: &'static str,
    config: &'static str,
}

const RING: Example =
    Example { spec: "leader-ring/leader-ring.evml", config: "leader-ring/three.toml" };
const PAXOS: Example = Example { spec: "paxos/paxos.evml", config: "paxos/duel.toml" };

/// The builds in their order, each with its time.
pub fn times(evc: &Path, root: &Path) -> [(&'static str, Duration); 4] {
    let home = std::env::temp_dir().join(format!("evc-builds-{}", std::process::id()));
    let examples = root.join("examples");
    let mut edits = 0;
    let mut build = |project: &str, example: Example| {
        // A module has the places of its text, so a further line changes it.
        edits += 1;
        let text = fs::read_to_string(examples.join(example.spec)).expect("the example is there");
        let folder = home.join(project);
        fs::create_dir_all(&folder).expect("there is a folder for temporary files");
        fs::write(folder.join("spec.evml"), "\n".repeat(edits) + &text).expect("it is our folder");
        let mut command = Command::new(evc);
        command.args(["build", "spec.evml", "--config"]).arg(examples.join(example.config));
        command.current_dir(folder).env("XDG_CACHE_HOME", &home).env_remove("CARGO_TARGET_DIR");
        let before = children_time();
        let output = command.output().expect("evc starts");
        let log = String::from_utf8_lossy(&output.stderr);
        assert!(output.status.success() && log.contains("Compiling spec"), "{log}");
        children_time() - before
    };
    let times = [
        ("the ring, the very first time", build("first", RING)),
        ("the ring, after an edit", build("first", RING)),
        ("the ring, in a second project", build("second", RING)),
        ("Paxos, after an edit", build("second", PAXOS)),
    ];
    fs::remove_dir_all(&home).expect("it is our folder");
    times
}
