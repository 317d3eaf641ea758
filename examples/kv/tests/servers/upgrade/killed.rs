//! Servers of an earlier release were killed, so their folders have events of its protocols.

use std::path::Path;

use redis::cmd;

use super::stored::{ANERIS, PBFT, RAFT, Stored};
use super::{PROGRAM, has_the_stored_data};
use crate::machines::until;
use crate::restarts::load::ask;

/// Starts the clusters that a commit has written. The log of each server has to have `expected`.
fn killed_servers_go_on(writer: &str, expected: &[&str]) {
    let program = Path::new(PROGRAM);
    for layout in [RAFT, ANERIS, PBFT] {
        let mut cluster = Stored::start_from(writer, writer, layout, program);
        let servers = cluster.ports.len();
        has_the_stored_data(&cluster, 21);
        for number in 0..servers {
            let log = cluster.log(number);
            assert!(expected.iter().all(|part| log.contains(part)), "{log}");
        }
        for number in 0..servers {
            cluster.restart(number, program);
        }
        has_the_stored_data(&cluster, 21 + servers as i64);
    }
}

#[test]
fn killed_servers_of_version_0_1_0_go_on() {
    killed_servers_go_on("e2fec022", &[" 0.1.0`: ", "events repeated"]);
}

#[test]
fn killed_servers_of_version_0_1_1_go_on() {
    killed_servers_go_on("a762c6d4", &[" events"]);
}

#[test]
fn killed_servers_of_version_0_1_2_go_on() {
    killed_servers_go_on("c90a03d7", &[" events"]);
}

fn has_the_stored_lifetimes(cluster: &Stored) {
    has_the_stored_data(cluster, 21);
    for port in &cluster.ports {
        until("the lock has expired", || !ask::<bool>(*port, cmd("EXISTS").arg("lock")));
        for key in ["early", "late"] {
            let left: i64 = ask(*port, cmd("TTL").arg(key));
            assert!((3_999_990_000..=4_000_000_000).contains(&left), "{key}: {left}");
        }
    }
}

#[test]
fn lifetimes_of_earlier_versions_go_on_in_their_folders_and_their_backups() {
    for writer in ["a762c6d4", "c90a03d7"] {
        let mut cluster = Stored::start_from(writer, "lifetimes", RAFT, Path::new(PROGRAM));
        has_the_stored_lifetimes(&cluster);
        cluster.restore(Path::new(PROGRAM));
        has_the_stored_lifetimes(&cluster);
    }
}
