//! Proofs without a proof file: the protocols of `specs/unaided`, and each with its mistake.
//!
//! Arguments choose protocols by their names. With `EVC_BEFORE`, that evc proves them, too.

use std::fs;
use std::path::Path;
use std::process::Command;

use evc_bench::{children_time, earlier_program, own_folder, program, table};

fn main() {
    let chosen: Vec<String> = std::env::args().skip(1).filter(|it| !it.starts_with('-')).collect();
    let specs = Path::new(env!("CARGO_MANIFEST_DIR")).join("specs/unaided");
    let read = |name: &str| fs::read_to_string(specs.join(name)).expect("the file is there");
    let mut head = vec!["protocol", "as written", "with its mistake"];
    head.extend(earlier_program().map(|_| "as written, with `EVC_BEFORE`"));
    let mut rows = Vec::new();
    for line in read("mistakes.txt").lines().filter(|line| line.contains('¦')) {
        let [name, right, wrong] = line.split(" ¦ ").collect::<Vec<_>>()[..] else {
            panic!("this line does not have three columns: {line}");
        };
        if !chosen.is_empty() && !chosen.iter().any(|it| it == name) {
            continue;
        }
        let text = read(&format!("{name}.evml"));
        let as_written = Attempt::to_prove(&program(), &text);
        let mistaken = Attempt::to_prove(&program(), &text.replace(right, wrong));
        assert!(!mistaken.is_proved, "`{name}` is proved with its mistake");
        let mut row = vec![format!("`{name}`"), as_written.cell(), mistaken.cell()];
        row.extend(earlier_program().map(|earlier| Attempt::to_prove(&earlier, &text).cell()));
        rows.push(row);
    }
    print!("{}", table(head, &rows));
}

/// The result of `evc prove`.
struct Attempt {
    is_proved: bool,
    seconds: f64,
}

impl Attempt {
    /// Runs `evc prove` in an empty folder, so without a proof file or stored answers.
    fn to_prove(program: &Path, text: &str) -> Self {
        let folder = own_folder(env!("CARGO_TARGET_TMPDIR"), "unaided");
        fs::write(folder.join("p.evml"), text).expect("the folder is there");
        let mut command = Command::new(program);
        command.args(["prove", "p.evml"]).current_dir(&folder).env("XDG_CACHE_HOME", &folder);
        let before = children_time();
        let output = command.output().expect("evc starts");
        let seconds = (children_time() - before).as_secs_f64();
        assert!(matches!(output.status.code(), Some(0 | 3)), "{command:?} fails: {output:?}");
        fs::remove_dir_all(folder).expect("its files are there");
        Self { is_proved: output.status.success(), seconds }
    }

    fn cell(&self) -> String {
        let verdict = if self.is_proved { "proved" } else { "not proved" };
        format!("{verdict}, {:.1} s", self.seconds)
    }
}
