//! Some script runs every test that `cargo test` ignores.
//!
//! The reason of an `#[ignore]` is a tier, or says what the test needs. `.ci/slow` selects tests by
//! their reason, and `.ci/campaign` by their names.

use crate::repository::{Text, rust_files, texts};

/// The tiers above `cargo test`.
const TIERS: &[&str] = &["slow", "long", "campaign"];

/// What is wrong with the `#[ignore]`s of a file, given the scripts of `.ci`.
fn unrun(file: &Text, scripts: &[Text]) -> Vec<String> {
    let commands = |script: &Text| -> Vec<String> {
        let lines = script.text.lines().filter(|line| !line.trim_start().starts_with('#'));
        lines.map(str::to_owned).collect()
    };
    let is_selected = |reason: &str| {
        let call = format!(".ci/slow --only \"{reason}\"");
        reason == "slow" || scripts.iter().flat_map(commands).any(|line| line.contains(&call))
    };
    let is_campaign = |test: &str| {
        let campaigns = scripts.iter().filter(|script| script.path == ".ci/campaign");
        campaigns.flat_map(commands).any(|line| line.split([' ', ';']).any(|word| word == test))
    };
    let lines: Vec<&str> = file.text.lines().map(str::trim).collect();
    let mut found = Vec::new();
    for (index, line) in lines.iter().enumerate() {
        let is_conditional = line.starts_with("#[cfg_attr(") && line.contains(" ignore");
        if !line.starts_with("#[ignore") && !is_conditional {
            continue;
        }
        let place = format!("{}:{}", file.path, index + 1);
        let quoted = line.strip_prefix("#[ignore = \"").and_then(|rest| rest.strip_suffix("\"]"));
        let reason = quoted.filter(|it| TIERS.contains(it) || it.starts_with("needs "));
        match reason {
            None => found.push(format!("{place}: give one of {TIERS:?}, or \"needs …\"")),
            Some("campaign") => {
                let mut rest = lines.iter().skip(index);
                let head = rest.find_map(|line| line.strip_prefix("fn ")?.split_once('('));
                if !head.is_some_and(|(test, _)| is_campaign(test)) {
                    found.push(format!("{place}: name this test in .ci/campaign"));
                }
            }
            Some(reason) if !is_selected(reason) => {
                found.push(format!("{place}: no script has `.ci/slow --only \"{reason}\"`"));
            }
            Some(_) => {}
        }
    }
    found
}

#[test]
fn a_script_runs_each_ignored_test() {
    let mut scripts = texts();
    scripts.retain(|text| text.path.starts_with(".ci/"));
    let found: Vec<String> = rust_files().iter().flat_map(|file| unrun(file, &scripts)).collect();
    assert_eq!(found, [""; 0]);
}

#[test]
fn a_test_without_a_script_is_found() {
    let text = |path: &str, text: &str| Text { path: path.to_owned(), text: text.to_owned() };
    let scripts = [
        text(".ci/run", ".ci/slow --only \"long\"\n# .ci/slow --only \"needs Go\"\nb_for_long"),
        text(".ci/campaign", "campaign_a() { compare a_for_long; }"),
    ];
    let found = |attribute: &str, test: &str| {
        unrun(&text("t.rs", &format!("#[{attribute}]\nfn {test}() {{}}")), &scripts).concat()
    };
    assert_eq!(found("ignore = \"slow\"", "f"), "");
    assert_eq!(found("ignore = \"long\"", "f"), "");
    assert_eq!(found("ignore = \"campaign\"", "a_for_long"), "");
    for test in ["b_for_long", "for_long"] {
        assert_eq!(found("ignore = \"campaign\"", test), "t.rs:1: name this test in .ci/campaign");
    }
    assert!(found("ignore = \"needs Go\"", "f").contains("no script has"));
    for attribute in ["ignore", "ignore = \"takes a minute\"", "cfg_attr(unix, ignore)"] {
        assert!(found(attribute, "f").contains("give one of"), "{attribute}");
    }
}
