//! The rules for messages between the nodes of two versions, and switches.

use crate::cluster::{Node, wait_for};
use crate::command::Ended;
use crate::site::{Engine, Site, engines, logs, output, stop};
use crate::versions::Version::{Back, Bodies, New, Old, Reduced, Tidied};

/// The bodies of all outputs `noted` of a node, when the last one is `last`.
fn noted(node: &Node, last: &str) -> Vec<String> {
    wait_for("the note", || {
        let out = node.out();
        let bodies = out.lines().filter_map(|line| Some(line.split_once("noted ")?.1.to_owned()));
        Some(bodies.collect::<Vec<_>>())
            .filter(|bodies| bodies.last().is_some_and(|own| own == last))
    })
}

#[test]
#[ignore = "slow"]
fn a_message_that_the_other_side_lacks_is_counted_and_not_sent() {
    for (before, after) in engines() {
        let site = Site::new(&format!("mixed {before:?} {after:?}"));
        let a = site.start("a", before, Old, None);
        let b = site.start("b", after, New, None);
        // Each sends a message of its own, and then one that both have, with another number.
        site.send(New, "a", &["tell b"]);
        site.send(Old, "b", &["tell a"]);
        for (node, peer) in [(&a, "b"), (&b, "a")] {
            assert_eq!(noted(node, "2"), ["2"]);
            let name = &node.name;
            site.counts(
                name,
                &format!("evc_lost_total{{node=\"{name}\",to=\"{peer}\",cause=\"version\""),
            );
            assert!(!node.log().contains("closed:"), "{}", node.log());
        }
        let refused = site.evc(&["send"], New, &["--to", "a", "switch"]);
        assert_eq!(refused.status, Some(2));
        assert!(
            refused.err.contains("the receiver's version has no message `switch`"),
            "{}",
            refused.err
        );
    }
}

#[test]
#[ignore = "slow"]
fn the_order_of_declarations_does_not_matter() {
    for (before, after) in engines() {
        let site = Site::new(&format!("order {before:?} {after:?}"));
        let a = site.start("a", before, Old, None);
        let b = site.start("b", after, Tidied, None);
        site.send(Old, "a", &["tell b"]);
        site.send(Old, "b", &["tell a"]);
        assert_eq!([noted(&a, "2"), noted(&b, "2")], [["1", "2"], ["1", "2"]]);
    }
}

#[test]
#[ignore = "slow"]
fn both_sides_refuse_and_name_a_message_with_two_bodies() {
    for (before, after) in engines() {
        let site = Site::new(&format!("bodies {before:?} {after:?}"));
        let nodes = [site.start("a", before, Old, None), site.start("b", after, Bodies, None)];
        for node in nodes.iter() {
            logs(node, "the message `bank wake` has the body");
        }
    }
}

#[test]
#[ignore = "slow"]
fn a_third_version_is_refused() {
    let site = Site::new("third");
    let a = site.start("a", Engine::Interp, Old, None);
    let b = site.start("b", Engine::Interp, Reduced, Some(New));
    for node in [a, b].iter() {
        logs(node, "`a` runs a third version");
    }
}

fn switch(site: &Site, timeout: &str) -> Ended {
    site.evc(&["send"], New, &["switch", "--when-upgraded", "--timeout", timeout])
}

#[test]
#[ignore = "slow"]
fn a_switch_reaches_all_nodes_or_none_and_closes_the_way_back() {
    for (before, after) in engines() {
        let site = Site::new(&format!("switch {before:?} {after:?}"));
        let a = site.start("a", after, New, Some(Old));
        let b = site.start("b", before, Old, None);
        let refused = switch(&site, "120");
        assert!(refused.err.contains("`b` runs another version"), "{}", refused.err);
        stop(b);
        let refused = switch(&site, "1");
        assert!(refused.err.contains("the message is not sent"), "{}", refused.err);
        // So the old node is still welcome.
        let b = site.start("b", before, Old, None);
        site.send(Old, "b", &["tell a"]);
        assert_eq!(noted(&a, "2"), ["2"]);

        stop(b);
        let b = site.start("b", before, New, None);
        assert_eq!(switch(&site, "120").status, Some(0));
        assert_eq!([output(&b, "noted"), noted(&a, "9").join(" ")], ["9", "2 9"]);
        drop((a, b));
        let refusal = site.refusal(before, Back, Some(New));
        assert!(
            refusal.contains("has left this version of the specification for good"),
            "{refusal}"
        );
    }
}

/// The old node has no folder that would keep it from starting.
#[test]
#[ignore = "slow"]
fn an_old_node_that_starts_during_a_switch_never_meets_one_that_has_it() {
    for round in 0..6 {
        let site = Site::new(&format!("race {round}"));
        let a = site.start("a", Engine::Interp, New, Some(Old));
        let mut b = site.start("b", Engine::Interp, New, Some(Old));
        std::thread::scope(|scope| {
            let switching = scope.spawn(|| switch(&site, "1"));
            // At some moment between the start of the command and its end.
            match round {
                0 => drop(output(&a, "noted")),
                _ => std::thread::sleep(std::time::Duration::from_millis(round * 40)),
            }
            b.kill();
            b = site.start_anew("b", Old);
            switching.join().expect("the command ends");
        });
        site.send(New, "a", &["ask"]);
        output(&a, "told");
        // Otherwise `a` refuses `b` for its lost folder, and `b` closes its connections.
        if a.out().contains("noted 9") {
            site.send(Old, "b", &["tell a"]);
            site.send(New, "a", &["tell b"]);
            let refused = "`b` runs an old version of the specification";
            for node in [&a, &b] {
                logs(node, refused);
            }
            assert!(!a.out().contains("noted 2") && !b.out().contains("noted"), "{round}");
        }
    }
}
