//! A node with volatile state owes a restart after a kill, whatever comes before its next event.

mod campaign;
mod servers;

use std::fs;

use crate::cluster::{free_port, wait_for};
use crate::command::root;
use crate::site::logs;
use servers::{DURABLE, Servers, Signal, copy};

/// Kills `a`, and stops it during its next start. It cannot be admitted there, because its folder
/// is a copy and `b` is down.
fn stopped_during_start(name: &str) -> Servers {
    let mut servers = Servers::new(name, DURABLE);
    servers.live("a", &["old.evml"], 1, Signal::Kill);
    servers.replace_by_copy("a");
    let node = servers.start("a", &["old.evml"], 1);
    logs(&node, "is a copy");
    servers.end(node, Signal::Stop);
    fs::remove_file(servers.data("a").join("origin")).expect("a folder has this note");
    servers
}

/// A folder of evc 0.1.1. Its node was killed after it had given out `(a, 0, 4)`. For the folders
/// of stopped nodes, it was then started again, and stopped at once or after `(a, 1, 4)`.
fn released(data: &str, test: &str) -> Servers {
    let servers = Servers::new(&format!("{data} {test}"), DURABLE);
    copy(&root().join("compiler/cli/tests/released/ids").join(data), &servers.data("a"));
    servers
}

/// Checks that the new version takes over only with the old one, which handles the restart.
fn needs_the_old_version(mut servers: Servers) {
    let mut refused = servers.start("a", &["new.evml"], 1);
    logs(&refused, "data/a`");
    assert!(refused.log().contains("`--from`"), "{}", refused.log());
    assert_eq!(refused.end(), Some(2));
    let first = servers.live("a", &["new.evml", "--from", "old.evml"], 1, Signal::Kill);
    assert_eq!(first, "(a, 1, 0)");
}

#[test]
fn a_restart_precedes_other_parameters_after_a_stop_during_the_start() {
    let mut servers = stopped_during_start("parameters");
    assert_eq!(servers.live("a", &["old.evml"], 2, Signal::Kill), "(a, 1, 0)");
}

#[test]
fn a_restart_precedes_another_version_after_a_stop_during_the_start() {
    needs_the_old_version(stopped_during_start("version"));
}

#[test]
fn a_node_that_is_stopped_between_two_takeovers_owes_no_restart() {
    let mut servers = Servers::new("idle", &[("{()}", "{() | false}")]);
    servers.live("a", &["old.evml"], 1, Signal::Stop);
    let metrics = format!("127.0.0.1:{}", free_port());
    let idle = servers.start("a", &["new.evml", "--metrics", &metrics], 1);
    wait_for("the admission", || ureq::get(format!("http://{metrics}/ready")).call().ok());
    servers.end(idle, Signal::Stop);
    assert!(servers.live("a", &["old.evml"], 1, Signal::Kill).starts_with("(a, 0, "));
    assert_eq!(servers.judge(), Ok(()));
}

#[test]
#[ignore = "slow"]
fn released_folders_that_owe_a_restart_get_it() {
    for data in ["killed", "stopped-during-start"] {
        for stride in [1, 2] {
            let mut servers = released(data, "parameters");
            assert_eq!(servers.live("a", &["old.evml"], stride, Signal::Kill), "(a, 1, 0)");
        }
        needs_the_old_version(released(data, "version"));
    }
}

#[test]
fn a_released_folder_of_a_stopped_node_keeps_its_volatile_state() {
    let mut servers = released("stopped", "version");
    assert_eq!(servers.live("a", &["new.evml"], 1, Signal::Kill), "(a, 1, 5)");
}

#[test]
fn the_claim_is_violated_if_a_restart_begins_no_new_life() {
    let mut servers = Servers::new("wrong", &[("s.life + 1", "s.life")]);
    servers.live("a", &["new.evml"], 1, Signal::Kill);
    assert_eq!(servers.judge(), Ok(()));
    servers.live("a", &["new.evml"], 1, Signal::Kill);
    assert!(servers.judge().is_err_and(|report| report.contains("unique: violated")));
}
