//! Building blocks: `include` with a path and a name, and the claims of those in `std`.

use std::fs;

use expect_test::expect;

use crate::command::{Ended, end_of, evc, folder, root, run};
use crate::kit::sketch::lines;

/// Each block, with the specification in `stdlib/std/checks` that guarantees its claims.
const CHECKS: [(&str, &str); 2] = [("detector", "watched"), ("link", "linked")];

/// Runs a command in a new folder with these files.
fn run_with(name: &str, files: &[(&str, &str)], arguments: &[&str]) -> Ended {
    let home = folder(&format!("blocks {name}"));
    for (path, text) in files {
        let path = home.join(path);
        fs::create_dir_all(path.parent().expect("it is in the folder")).expect("the folder is new");
        fs::write(path, text).expect("the folder is new");
    }
    end_of(evc(arguments).current_dir(&home), b"")
}

fn read(path: &str) -> String {
    evc_tests::read(&root().join("stdlib/std").join(path))
}

#[test]
#[ignore = "slow"]
fn the_claims_of_each_block_are_verified() {
    assert!(evc_stdlib::BLOCKS.iter().map(|(name, _)| *name).eq(CHECKS.map(|(name, _)| name)));
    let mut verdicts = String::new();
    for (_, check) in CHECKS {
        let [text, config] = ["evml", "toml"].map(|it| format!("stdlib/std/checks/{check}.{it}"));
        let ended = run(&["verify", &text, "--config", &config]);
        assert_eq!(ended.status, Some(0), "{}{}", ended.out, ended.err);
        verdicts += &lines(&ended.out, "guarantee");
    }
    expect![[r#"
        guarantee detector_forgiving: held
        guarantee detector_complete: held
        guarantee link_faithful: held
        guarantee link_complete: held
    "#]]
    .assert_eq(&verdicts);
}

#[test]
#[ignore = "slow"]
fn each_claim_finds_a_planted_mistake() {
    let [detector, link] = CHECKS;
    let mistakes = [
        (detector, "forgiving", "=> map-put node (Trusted false) opinions", "=> opinions"),
        (detector, "complete", "fair action silent", "action silent"),
        (link, "faithful", "{(peer, item) | n = next", "{(peer, item) | n <= next"),
        (link, "complete", "box.confirmed < box.given", "box.confirmed + 1 < box.given"),
    ];
    for ((block, check), claim, old, new) in mistakes {
        let text = read(&format!("{block}.evml"));
        assert!(text.contains(old), "{old}");
        let user = read(&format!("checks/{check}.evml"));
        let files = [
            ("blocks/changed.evml", &*text.replace(old, new)),
            ("user.evml", &*user.replace(&format!("std/{block} as"), "\"blocks/changed.evml\" as")),
            ("user.toml", &*read(&format!("checks/{check}.toml"))),
        ];
        let name = format!("{block}_{claim}");
        let ended = run_with(&name, &files, &["verify", "user.evml", "--config", "user.toml"]);
        assert!(ended.out.contains(&format!("{name}: violated")), "{}{}", ended.out, ended.err);
    }
}

/// A change of a version would make nodes take over from themselves after an update of evc.
#[test]
fn released_blocks_keep_their_versions() {
    let version = |(_, check)| {
        let module =
            run(&["build", &format!("stdlib/std/checks/{check}.evml"), "--emit", "rust"]).out;
        let (_, rest) = module.split_once("\"version ").expect("a module has a version");
        format!("{check} {}\n", rest.split('"').next().expect("a string ends"))
    };
    expect![[r#"
        watched 1a302f4775cc2cd848ae2ddbff359054
        linked 1f9da8b59b803f22be6a93e1dab0ccf3
    "#]]
    .assert_eq(&CHECKS.map(version).concat());
}

#[test]
fn two_copies_of_a_block_have_their_own_messages_and_states() {
    let text = r"specification twice
import set-has
parameter a : Loc
parameter b : Loc
include std/detector as fast where watchers = {a} and watched = {b} and period = 1 and patience = 5
include std/detector as slow where watchers = {a} and watched = {b} and period = 9 and patience = 90
process Count = \slf. false on slow_alive slf _ _ = true ;;
class Views =
  (\slf. \_. \one. \other. \heard. {(set-has b one, set-has b other, heard)})
    o (fast_alive'base, fast_Suspects, slow_Suspects, Count'memory) ;;
let differ = exists e : Event. Views observes (true, false, true) @ e ;;
main fast_main || slow_main || Count @ {a}
";
    let config = "[locations]\na = 'localhost:1'\nb = 'localhost:2'\n\
                  [parameters]\na = 'a'\nb = 'b'\n[verify]\ncopies = 1\n";
    let files = [("twice.evml", text), ("twice.toml", config)];
    let ended = run_with("twice", &files, &["verify", "twice.evml", "--reach", "differ"]);
    assert_eq!(ended.status, Some(0), "{}{}", ended.out, ended.err);
    assert!(ended.out.contains("slow alive") && ended.out.contains("fast silent"), "{}", ended.out);
}

#[test]
fn a_missing_block_or_path_is_reported_at_its_place() {
    let text = "specification lost\ninclude std/lnik\ninclude \"blocks/none.evml\" as none\n";
    let ended = run_with("missing", &[("lost.evml", text)], &["check", "lost.evml"]);
    expect![[r#"
        error[EV0110]: evc has no block `std/lnik`
          ┌─ lost.evml:2:9
          │
        2 │ include std/lnik
          │         ^^^^^^^^ not found
          │
          = help: write one of `std/detector`, `std/link`

        error[EV0110]: there is no file for `include "blocks/none.evml"`
          ┌─ lost.evml:3:9
          │
        3 │ include "blocks/none.evml" as none
          │         ^^^^^^^^^^^^^^^^^^ not found
          │
          = looked for `blocks/none.evml`
          = help: write the name of a file in the same folder without its ending, or a path in quotes

    "#]].assert_eq(&ended.err);
}
