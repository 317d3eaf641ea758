//! Three published models of TLA+, verified by evc and by TLC at the same size, with one thread.
//!
//! `TLC_JAR` names the jar of TLC, and `TLA_EXAMPLES` the folder `specifications` of the repository
//! `tlaplus/Examples`. Without them, evc runs alone.

use std::path::{Path, PathBuf};
use std::process::Command;

use evc_bench::{children_time, program, table};

/// A model in both languages.
struct Model {
    /// The arguments of `evc verify`, with paths from `specs/tlc`.
    arguments: &'static str,
    /// The module in `specs/tlc` that gives the original the same size.
    module: &'static str,
    /// The folder of the original, below `TLA_EXAMPLES`.
    original: &'static str,
}

const MODELS: [Model; 3] = [
    Model { arguments: "echo.evml -c echo.toml", module: "SmallEcho", original: "echo" },
    Model { arguments: "safra.evml -c safra-three.toml", module: "SmallSafra", original: "ewd998" },
    Model {
        arguments: "commit.evml -c commit.toml",
        module: "SmallCommit",
        original: "transaction_commit",
    },
];

/// The places of TLC and of the originals.
struct Tlc {
    jar: PathBuf,
    examples: PathBuf,
}

fn main() {
    let tlc = match (path_of_variable("TLC_JAR"), path_of_variable("TLA_EXAMPLES")) {
        (Some(jar), Some(examples)) => Some(Tlc { jar, examples }),
        _ => {
            println!("evc runs alone, because `TLC_JAR` and `TLA_EXAMPLES` are not both set.\n");
            None
        }
    };
    let rows = MODELS.map(|model| {
        let mut evc = Command::new(program());
        evc.arg("verify").args(model.arguments.split_whitespace()).args(["--threads", "1"]);
        let of_tlc = match &tlc {
            Some(tlc) => processor_time_of(tlc.command(&model)),
            None => "not run".to_owned(),
        };
        [format!("`{}`", model.original), processor_time_of(evc), of_tlc]
    });
    print!("{}", table(["processor time", "evc", "TLC"], &rows));
}

fn path_of_variable(name: &str) -> Option<PathBuf> {
    let path = std::env::var_os(name)?;
    Some(std::fs::canonicalize(path).unwrap_or_else(|error| panic!("`{name}`: {error}")))
}

/// Runs a checker, which has to find that all claims hold.
fn processor_time_of(mut command: Command) -> String {
    command.current_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join("specs/tlc"));
    let before = children_time();
    let output = command.output().expect("the checker starts");
    assert!(output.status.success(), "{command:?} fails: {output:?}");
    format!("{:.1} s", (children_time() - before).as_secs_f64())
}

impl Tlc {
    fn command(&self, model: &Model) -> Command {
        let library = self.examples.join(model.original);
        let mut java = Command::new("java");
        java.arg("-XX:+UseParallelGC").arg(format!("-DTLA-Library={}", library.display()));
        java.arg("-cp").arg(&self.jar).args(["tlc2.TLC", "-workers", "1", "-noGenerateSpecTE"]);
        java.arg("-metadir").arg(Path::new(env!("CARGO_TARGET_TMPDIR")).join(model.module));
        java.arg(model.module);
        java
    }
}
