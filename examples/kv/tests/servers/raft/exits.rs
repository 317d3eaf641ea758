//! The exit statuses of a server, and its end while a file hangs.

use std::fs::{self, File};
use std::process::Command;

use super::trio::Trio;
use crate::machines::until;

/// Waits for the end of the first server, and checks its status and its log.
#[track_caller]
fn assert_ends(trio: &mut Trio, status: i32, reason: &str) {
    until("the server has ended", || !trio.server(0).is_running().unwrap());
    let found = trio.server(0).wait().unwrap().code();
    let log = trio.await_end(0);
    assert!(found == Some(status) && log.contains(reason), "{found:?}: {log}");
}

#[test]
fn only_a_failure_that_no_restart_mends_has_status_3() {
    let mut trio = Trio::new(&[], false);
    trio.start(0, &[]);
    assert_ends(&mut trio, 2, "has no data");
    trio.start(0, &["--found"]);
    trio.insist::<()>(0, "PING");
    trio.server(0).terminate().unwrap();
    assert_ends(&mut trio, 0, "stopping");
    for file in ["diverged", "contradicted", "member.json"] {
        let path = trio.path("data/s1").join(file);
        fs::write(&path, "s2\n").unwrap();
        trio.start(0, &[]);
        assert_ends(&mut trio, 3, file);
        fs::remove_file(path).unwrap();
    }
}

/// Replaces the configuration of the first server by a named pipe, and lets `read` make the server
/// open it. The server's main thread then hangs until the result is dropped.
fn hang(trio: &mut Trio, read: impl FnOnce(&mut Trio)) -> File {
    let path = trio.path("s1.toml");
    fs::remove_file(&path).unwrap();
    assert!(Command::new("mkfifo").arg(&path).status().unwrap().success());
    read(trio);
    File::create(path).unwrap()
}

/// A server that hangs while it starts, and one that hangs later.
fn hung_servers() -> [(Trio, File); 2] {
    let mut starting = Trio::new(&[], false);
    let at_start = hang(&mut starting, |trio| trio.start(0, &["--protocol", "raft"]));
    let mut running = Trio::new(&[], false);
    running.start(0, &["--found"]);
    running.insist::<()>(0, "PING");
    let at_reload = hang(&mut running, |trio| trio.server(0).hang_up().unwrap());
    [(starting, at_start), (running, at_reload)]
}

#[test]
fn a_second_signal_ends_a_server_that_hangs() {
    for (mut trio, _pipe) in hung_servers() {
        // The system may merge two signals into one.
        until("the server has ended", || {
            trio.server(0).terminate().unwrap();
            !trio.server(0).is_running().unwrap()
        });
        assert!(!trio.server(0).log().unwrap().contains("takes too long"));
        assert_eq!(trio.server(0).wait().unwrap().code(), Some(2));
    }
}

#[test]
#[ignore = "long"]
fn one_signal_ends_a_server_that_hangs() {
    let mut servers = hung_servers();
    for (trio, _) in servers.iter_mut() {
        trio.server(0).terminate().unwrap();
    }
    for (trio, _) in servers.iter_mut() {
        assert_ends(trio, 2, "takes too long");
    }
}
