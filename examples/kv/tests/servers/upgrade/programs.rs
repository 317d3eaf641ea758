//! The programs of earlier releases, and of versions that take over from one.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

/// The commit with the specification of Aneris from which the versions begin.
const RELEASED: &str = "780aadfc";

/// The messages that the program needs, and that specification lacks.
const MESSAGES: (&str, &str) =
    ("input swap", "input rotate : Unit\noutput behind : Int\ninput swap");

/// The changes of the new version: a message, a part, and another type for `Proposals`.
const FORWARD: &[(&str, &str)] = &[
    MESSAGES,
    ("input broadcast", "internal beat : Unit\ninput broadcast"),
    (
        "in State (\\slf. map-empty, add, Asked, remove, New) ;;",
        "in let counted change slf value (proposals, count) = (change slf value proposals, count + 1)\n\
         in State (\\slf. (map-empty, 0), counted add, Asked, counted remove, New) ;;\n\
         carry Proposals from Proposals by \\slf. \\old. (old, 0) ;;\n\
         class Waiting = (\\slf. \\both. {fst both}) o Proposals ;;\n\
         class Beats = State (\\slf. 0, \\slf. \\(). \\count. count + 1, beat'base) ;;\n\
         class Beat = (\\slf. \\(). \\count. if count < 0 then {} else beat'broadcast replicas ())\n\
         o (tick'base, Beats) ;;",
    ),
    (", Proposals))", ", Waiting))"),
    ("|| Clock)", "|| Clock || Beat)"),
];

/// What the old version needs to take over from the new one.
const BACK: &[(&str, &str)] = &[
    MESSAGES,
    (
        "class Propose =",
        "carry Proposals from Proposals by \\slf. \\(old, (count : Int)). old ;;\nclass Propose =",
    ),
];

/// The programs, in a folder for temporary files.
pub struct Programs {
    pub folder: PathBuf,
    /// The released specification, in a program of today.
    pub released: PathBuf,
    /// The new version, which takes over from the released one.
    pub forward: PathBuf,
    /// The released specification, which takes over from the new one.
    pub back: PathBuf,
    /// The new version, which takes over from that one.
    pub again: PathBuf,
}

fn run(command: &mut Command) {
    assert!(command.status().unwrap().success(), "{command:?}");
}

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..")
}

/// Writes the sources of a commit to a folder.
fn check_out(commit: &str, sources: &Path) {
    fs::create_dir_all(sources).unwrap();
    let archive = sources.with_extension("tar");
    run(Command::new("git").args(["archive", commit, "-o"]).arg(&archive).current_dir(root()));
    run(Command::new("tar").arg("-xf").arg(&archive).current_dir(sources));
}

/// Builds the program of a commit, unless a variable of the environment names it.
pub fn program_of(commit: &str, variable: &str) -> PathBuf {
    if let Some(ready) = std::env::var_os(variable) {
        return fs::canonicalize(ready).unwrap();
    }
    let sources = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("kv {commit}"));
    check_out(commit, &sources);
    let mut cargo = Command::new(env!("CARGO"));
    run(cargo.args(["build", "-p", "kv", "--target-dir", "target"]).current_dir(&sources));
    sources.join("target/debug/kv")
}

impl Programs {
    /// Builds them, with TLS.
    pub fn build() -> Self {
        let root = root();
        let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("kv upgrade");
        let sources = folder.join("released");
        check_out(RELEASED, &sources);

        let original = sources.join("examples/aneris/aneris.evml");
        let version = |name: &str, edits: &[(&str, &str)]| {
            let text =
                edits.iter().fold(fs::read_to_string(&original).unwrap(), |text, (old, new)| {
                    assert!(text.contains(old), "{old}");
                    text.replace(old, new)
                });
            // Beside the folders of the specifications that it includes.
            let path = sources.join("examples").join(name).join("aneris.evml");
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(&path, text).unwrap();
            path
        };
        let old = version("old", &[MESSAGES]);
        let new = version("forward", FORWARD);
        let back = version("back", BACK);
        let build = |name: &str, variables: &[(&str, &PathBuf)]| {
            let target = folder.join("target");
            let mut cargo = Command::new(env!("CARGO"));
            cargo
                .args(["build", "-p", "kv", "--features", "evc-net/tls", "--target-dir"])
                .arg(&target);
            run(cargo.envs(variables.iter().copied()).current_dir(&root));
            fs::copy(target.join("debug/kv"), folder.join(name)).unwrap();
            folder.join(name)
        };
        Self {
            released: build("kv released", &[("KV_ANERIS", &old)]),
            forward: build("kv forward", &[("KV_ANERIS", &new), ("KV_FROM", &old)]),
            back: build("kv back", &[("KV_ANERIS", &back), ("KV_FROM", &new)]),
            again: build("kv again", &[("KV_ANERIS", &new), ("KV_FROM", &back)]),
            folder,
        }
    }
}
