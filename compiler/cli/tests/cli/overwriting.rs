//! No command writes to a file that it reads.

use std::fs;

use crate::command::run_in;
use crate::kit::sketch::{Sketch, first};

/// A specification with a violated property, so that there is a counterexample to write.
const WRONG: &str = r"include part where a = a
input go : Unit
let never = forall e : Event. go'base observes () @ e => false ;;
guarantee never
main ((\_. \_. {}) o go'base) @ {a}
";

const PART: &str = "specification part parameter a : Loc main Null @ {a}";

#[test]
fn an_output_that_is_an_input_is_refused() {
    let sketch = Sketch::new("overwriting", WRONG, &first("a", "go", "()"));
    fs::write(sketch.folder.join("part.evml"), PART).expect("the folder can be written");
    let report = sketch.ends(1, "sim --runs 1 --part 0/1");
    fs::write(sketch.folder.join("report"), report).expect("the folder can be written");
    fs::write(sketch.folder.join("log"), "\n").expect("the folder can be written");
    fs::hard_link(sketch.folder.join("s.evml"), sketch.folder.join("link")).expect("it is a file");

    let own = [
        ("join report --trace", "report"),
        ("conform s.evml log --config s.toml --trace", "log"),
        ("build s.evml --emit rust --out", "s.evml"),
        ("build s.evml --emit ir --out", "part.evml"),
    ];
    let configured = [
        "sim s.evml --config s.toml --trace",
        "verify s.evml --config s.toml --trace",
        "verify s.evml --config s.toml --emit-test",
        "conform s.evml log --config s.toml --trace",
        "machine s.evml --config s.toml --format text --out",
    ];
    let texts = ["s.evml", "./part.evml", "s.toml", "link"];
    let configured = configured.into_iter().flat_map(|line| texts.map(|file| (line, file)));
    for (line, file) in own.into_iter().chain(configured) {
        let read = || fs::read(sketch.folder.join(file)).expect("the file is there");
        let before = read();
        let words: Vec<&str> = line.split(' ').chain([file]).collect();
        let ended = run_in(&sketch.folder, &words);
        let message =
            format!("error: `{file}` is an input of this command: write to another file\n");
        assert!(ended.err.ends_with(&message), "{line} {file}: {}", ended.err);
        assert_eq!(ended.status, Some(2), "{line} {file}");
        assert_eq!(read(), before, "{line} {file}");
    }
}

#[test]
fn no_output_replaces_a_specification_or_a_proof() {
    let sketch = Sketch::new("overwriting sources", WRONG, &first("a", "go", "()"));
    fs::write(sketch.folder.join("part.evml"), PART).expect("the folder can be written");
    for file in ["s.proof", "other.evml", "OLD.ESH"] {
        let path = sketch.folder.join(file);
        fs::write(&path, PART).expect("the folder can be written");
        let ended = run_in(&sketch.folder, &["verify", "s.evml", "-c", "s.toml", "--trace", file]);
        let message = "is a specification or a proof: write to another file\n";
        assert!(ended.err.ends_with(message), "{file}: {}", ended.err);
        assert_eq!(ended.status, Some(2), "{file}");
        assert_eq!(fs::read_to_string(path).expect("the file is there"), PART);
    }
}
