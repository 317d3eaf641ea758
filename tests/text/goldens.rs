//! What the compiler makes of the examples, compared with committed text.

use std::path::{Path, PathBuf};

use evc_driver::dump;
use evc_ir_reader::{kept, parse};
use evc_tests::{Spec, ring, root};
use expect_test::expect_file;

#[test]
fn leader_ring_as_message_automata() {
    let spec = Spec::leader_ring();
    expect_file!["../goldens/leader-ring.ir"].assert_eq(&evc_driver::dump::ir(&spec.system));
}

#[test]
fn leader_ring_as_rust() {
    let spec = Spec::leader_ring();
    let rust = evc_codegen::generate(&spec.system, &spec.analysis.sources);
    let module = rust
        .expect("the example becomes Rust")
        .in_place(|usual| evc_driver::in_place(&spec.analysis, usual))
        .module();
    expect_file!["../codegen/leader-ring.rs"].assert_eq(&module);
}

#[test]
fn leader_ring_simulated() {
    let ran = ring::three(1).interpret(&Spec::leader_ring());
    expect_file!["../goldens/leader-ring-three-seed-1.jsonl"].assert_eq(&ran.trace.to_json_lines());
}

/// All specifications below a folder.
fn specifications(folder: &Path, found: &mut Vec<PathBuf>) {
    for entry in std::fs::read_dir(folder).expect("the folder is there") {
        let path = entry.expect("it can be listed").path();
        if path.is_dir() {
            specifications(&path, found);
        } else if path.extension().is_some_and(|extension| extension == "evml") {
            found.push(path);
        }
    }
    found.sort();
}

/// The text form of message automata holds all that lowering says, for every specification.
#[test]
#[ignore = "slow"]
fn message_automata_are_read_as_they_are_printed() {
    let mut paths = Vec::new();
    for folder in ["tests/specs", "tests/library", "examples"] {
        specifications(&root().join(folder), &mut paths);
    }
    let mut lowered = 0;
    for path in paths {
        let name = path.display().to_string();
        let analysis = evc_driver::analyse(&evc_driver::Disk, &name).expect("it can be read");
        // Some are there to be included, and some use what cannot be run.
        let Ok(system) = evc_driver::lower(&analysis) else { continue };
        lowered += 1;
        let text = dump::ir(&system);
        let read = parse(&text).unwrap_or_else(|errors| panic!("{name}: {errors:#?}\n{text}"));
        assert!(dump::ir(&read) == text, "{name}\n{}\n{text}", dump::ir(&read));
        assert!(kept(read) == kept(system), "{name}\n{text}");
    }
    assert!(lowered > 20, "{lowered}");
}
