//! Tests.

use super::lock::lock;
use super::{main_source, name, quick_build_profile};

#[test]
fn a_package_is_called_like_the_file_where_cargo_allows_it() {
    let names = ["ring", "a b", "2pc", "test", "build", "deps", "examples", "incremental"];
    let names = names.map(|file| name(&format!("some/{file}.evml"), "main"));
    let expected = [
        "ring",
        "a-b",
        "spec-2pc",
        "test",
        "spec-build",
        "spec-deps",
        "spec-examples",
        "spec-incremental",
    ];
    assert_eq!(names, expected);
    assert_eq!(name("evc-net.evml", "main"), "spec-evc-net");
    assert_eq!(name("evc_runtime.evml", "main"), "spec-evc_runtime");
    assert_eq!(name("-", "deps"), "spec-deps");
    assert_eq!(name("-", "ring"), "ring");
}

#[test]
fn a_quick_build_changes_the_level_of_no_dependency() {
    assert!(quick_build_profile("paxos").ends_with("\npaxos.opt-level = \"s\"\n"));
    assert_eq!([quick_build_profile("ring"), quick_build_profile("tokio")], ["", ""]);
}

/// The names of the packages in a lock file, with the dependencies of the package.
fn names(lock: &str) -> Vec<&str> {
    lock.lines().filter_map(|line| line.strip_prefix("name = \"")?.strip_suffix('"')).collect()
}

#[test]
fn a_lock_file_is_in_the_order_of_cargo() {
    for own in ["Ring", "ring", "a", "zero", "my-protocol"] {
        let lock = lock(own);
        let names = names(&lock);
        assert!(names.is_sorted() && names.contains(&own), "{names:?}");
        assert!(lock.contains(&format!("name = \"{own}\"\nversion = \"0.1.0\"\ndependencies")));
        assert!(!lock.contains("\n\n\n") && !lock.ends_with("\n\n"), "{lock}");
    }
}

/// If two packages have the same name, cargo also states the version.
#[test]
fn a_package_may_have_the_name_of_a_library() {
    let lock = lock("bytes");
    assert_eq!(names(&lock).iter().filter(|name| **name == "bytes").count(), 2);
    assert!(lock.contains("\n \"bytes 1.") && !lock.contains("\n \"bytes\","), "{lock}");
    let own = lock.find("name = \"bytes\"\nversion = \"0.1.0\"").unwrap();
    assert!(lock.rfind("name = \"bytes\"").unwrap() > own, "{lock}");
}

#[test]
fn a_program_is_written_as_rustfmt_writes_it() {
    let short = main_source("ring", "//! Short.\n", Some("ring.toml"));
    assert!(short.contains("\nevc_net::program!(Specification, \"ring\", spec);\n"), "{short}");
    let name = "a_name_of_more_than_thirty_seven_letters";
    let long = main_source(name, "//! Long.\n", None);
    let parts = format!("(\n    Specification,\n    \"{name}\",\n    spec,\n);");
    assert!(long.contains(&parts), "{long}");
}
