//! The rules for states, with a folder of each engine for each engine.

use std::collections::BTreeSet;

use expect_test::expect;

use crate::cluster::Node;
use crate::site::{Engine, Site, engines, logs, output, stop};
use crate::versions::Version::{self, Back, Bodies, New, Old, Reduced, Retyped, Tidied};

/// Starts the old version, and lets it handle messages. They are on disk when this returns.
fn used(name: &str, engine: Engine, more: &[&str]) -> (Site, Node) {
    let site = Site::new(name);
    let node = site.start("a", engine, Old, None);
    site.send(
        Old,
        "a",
        &["remind", "deposit 1", "open 7", "deposit 2", "deposit 30", "withdraw 4"],
    );
    site.send(Old, "a", &[more, &["ask"]].concat());
    assert_eq!(output(&node, "told"), "(3, 1, 30, 33)");
    (site, node)
}

/// Checks that the new version goes on with everything that the old one had.
fn has_taken_over(site: &Site, node: &Node) {
    // The takeover comes before the timer, and the new part has its initial value at this node.
    assert_eq!(output(node, "written"), "(1, 0, 100)");
    assert_eq!(node.out().lines().next(), Some("a -> user  written (1, 0, 100)"));
    output(node, "woken");
    site.send(New, "a", &["deposit 5", "ask", "close 7"]);
    assert_eq!(output(node, "closed"), "(7, 37)");
    assert_eq!(output(node, "told"), "(4, 1, ~5, 38)");
    assert!(node.out().contains("written (0, 5, 101)"), "{}", node.out());
}

#[test]
#[ignore = "slow"]
fn a_stored_state_is_taken_over_by_the_names_of_its_parts() {
    for (before, after) in engines() {
        let (site, node) = used(&format!("stored {before:?} {after:?}"), before, &[]);
        stop(node);
        site.configure("", "{a}");
        let node = site.start("a", after, New, None);
        has_taken_over(&site, &node);
        // What follows from a parameter is computed anew.
        output(&node, "helped");
        logs(
            &node,
            "takes over from another version: 3 parts kept; `Latest` is carried from `Last`; `Sum` \
             is carried from `Sum` of the previous version; `Writes : Int` begins with its initial \
             value; `Frozen` is dropped\n",
        );
        // Nothing is carried a second time.
        stop(node);
        let node = site.start("a", before, New, None);
        site.send(New, "a", &["ask"]);
        assert_eq!(output(&node, "written"), "(0, 5, 101)");
    }
}

#[test]
#[ignore = "slow"]
fn only_the_old_version_repeats_its_events() {
    for (before, after) in engines() {
        let (site, mut node) = used(&format!("killed {before:?} {after:?}"), before, &[]);
        node.kill();
        let refusal = site.refusal(after, New, None);
        assert!(refusal.contains("Name the version that handled them with `--from`"), "{refusal}");
        // It needs the old parameters, which the folder has.
        site.configure("", "{a}");
        let mut node = site.start("a", after, New, Some(Old));
        has_taken_over(&site, &node);
        logs(&node, "takes over from `bank.evml`: ");

        node.kill();
        let refusal = site.refusal(before, Back, Some(New));
        assert!(refusal.contains("`Writes` is gone, but may have changed"), "{refusal}");
        site.configure("drop = [\"Writes\"]", "{}");
        let node = site.start("a", before, Back, Some(New));
        site.send(Old, "a", &["ask"]);
        assert_eq!(output(&node, "told"), "(4, 1, ~5, 38)");
        logs(&node, "`Writes` is dropped");
    }
}

#[test]
#[ignore = "slow"]
fn comments_layout_order_and_claims_are_no_new_version() {
    for (before, after) in engines() {
        let (site, mut node) = used(&format!("tidied {before:?} {after:?}"), before, &[]);
        node.kill();
        let node = site.start("a", after, Tidied, None);
        site.send(Old, "a", &["deposit 5", "ask"]);
        assert_eq!(output(&node, "told"), "(4, 1, ~5, 38)");
    }
}

#[test]
#[ignore = "slow"]
fn a_refusal_names_what_does_not_fit_and_the_old_version_goes_on() {
    let mut said = BTreeSet::new();
    for (before, after) in engines() {
        let (site, node) = used(&format!("refused {before:?} {after:?}"), before, &["freeze"]);
        stop(node);
        let refusal = |version: Version| site.refusal(after, version, None);
        // The message of the timer may be on its way to the node itself.
        let refusals = [Retyped, Reduced, Bodies].map(refusal).concat();
        said.insert(refusals.replace("the node has sent itself", "a pending timer carries"));
        let node = site.start("a", before, Old, None);
        site.send(Old, "a", &["close 7"]);
        assert_eq!(output(&node, "closed"), "(7, 32)");
    }
    expect![[r#"
        a: the state in the folder `data/a` does not fit this version of the specification:
        - `Sum : Int` has become `Sum : Int List`. To convert it: `carry Sum from Sum by \slf. \(old : Int). … ;;`
        - `Last` is gone and `Latest` is new, with the same type. If this is a new name: `carry Latest from Last ;;`. If not: drop = ["Last"] in the configuration
        The folder is unchanged
        a: the state in the folder `data/a` does not fit this version of the specification:
        - `Frozen` is gone, but may have changed since the start. To keep it: `carry … from Frozen`. To lose it: drop = ["Frozen"] in the configuration
        - `Last` contains a constructor that is gone. Keep the constructor for one more version
        - a running sub-process `Account` cannot go on: it has no value for `limit`. Wait until it has ended, or end it with drop = ["Accounts"] in the configuration
        - a pending timer carries `bank wake : Unit`, which this version does not have. Keep the message for one more version
        The folder is unchanged
        a: the state in the folder `data/a` does not fit this version of the specification:
        - a pending timer carries `bank wake : Unit`, which this version has with another body. Declare a second message beside it
        The folder is unchanged
    "#]].assert_eq(&Vec::from_iter(said).join("but another engine says:\n"));
}

#[test]
#[ignore = "slow"]
fn the_log_says_beforehand_which_nodes_fit() {
    let (site, mut node) = used("log", Engine::Interp, &["freeze"]);
    node.kill();
    let mut other = site.start("b", Engine::Interp, Old, None);
    site.send(Old, "b", &["ask"]);
    output(&other, "told");
    other.kill();
    let old = Old.path();
    let ended = site.evc(&["log", "data"], New, &["--from", old.to_str().expect("a path is text")]);
    assert_eq!(ended.status, Some(1));
    assert!(
        ended.err.contains("a: the state in the folder `data/a` does not fit"),
        "{}",
        ended.err
    );
    assert!(ended.err.contains("- `Frozen` is gone"), "{}", ended.err);
    assert!(
        ended.out.contains("  fits: takes over from `bank.evml`: 2 events repeated"),
        "{}",
        ended.out
    );
    assert!(ended.out.contains("deposit 30  (from user)"), "{}", ended.out);
}

#[test]
#[ignore = "slow"]
fn a_killed_node_takes_over_by_itself_if_only_parameters_differ() {
    for (before, after) in engines() {
        let (site, mut node) = used(&format!("parameters {before:?} {after:?}"), before, &[]);
        node.kill();
        site.configure("", "{a}");
        let node = site.start("a", after, Old, None);
        site.send(Old, "a", &["deposit 5", "ask"]);
        assert_eq!(output(&node, "told"), "(4, 1, ~5, 38)");
        output(&node, "helped");
    }
}
