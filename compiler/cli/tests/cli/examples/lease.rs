//! The lease of the examples is verified, and each of its precautions is needed.

use crate::command::{Ended, folder, root, run};

/// Verifies the example with a replacement in its text, and with options.
fn verify(name: &str, [old, new]: [&str; 2], options: &[&str]) -> Ended {
    let text = evc_tests::read(&root().join("examples/lease/caches.evml"));
    assert!(text.contains(old), "{old}");
    let path = folder(&format!("lease {name}")).join("caches.evml");
    std::fs::write(&path, text.replace(old, new)).expect("the folder is new");
    let path = path.to_str().expect("a path is text");
    run(&[&["verify", path, "--config", "examples/lease/caches.toml"], options].concat())
}

const UNCHANGED: [&str; 2] = ["main", "main"];

#[test]
fn the_register_is_atomic_while_the_drift_is_within_the_margin() {
    for drift in ["10", "11"] {
        let ended = verify(drift, UNCHANGED, &["--drift", drift]);
        assert_eq!(ended.status, Some(0), "{}{}", ended.out, ended.err);
        assert!(ended.out.contains("atomic: held\n") && !ended.out.contains("never happens"));
    }
}

#[test]
#[ignore = "slow"]
fn each_planted_mistake_is_found() {
    let renewal = ["(imax number (map-get 0 cache s.leases))", "(map-get number cache s.leases)"];
    let mistakes: [(_, _, &[&str]); 6] = [
        ("from the grant", ["!(is_Idle s.phase)", "is_Holding s.phase"], &[]),
        ("a timer", ["lapse within", "lapse after"], &[]),
        ("a deadline that begins again", ["= {s with phase := Idle}", "= s"], &[]),
        ("no renewal", renewal, &[]),
        ("no margin", UNCHANGED, &["--drift", "12"]),
        ("no disk", UNCHANGED, &["--recovery", "fresh"]),
    ];
    for (name, change, options) in mistakes {
        let ended = verify(name, change, options);
        assert_eq!(ended.status, Some(1), "{name}: {}{}", ended.out, ended.err);
        assert!(ended.out.contains("atomic: violated"), "{name}: {}", ended.out);
    }
}
