//! Tests with standard Unix programs as servers.

use std::path::PathBuf;
use std::process::Command;

use super::Server;

/// Whether a process of that number does something.
fn state(id: u32) -> Option<char> {
    let text = std::fs::read_to_string(format!("/proc/{id}/stat")).ok()?;
    text.rsplit_once(") ")?.1.chars().next()
}

/// A folder for a test, which goes with it.
struct Folder(PathBuf);

impl Folder {
    fn new(name: &str) -> Self {
        let folder =
            std::env::temp_dir().join(format!("evc-cluster-{}-{name}", std::process::id()));
        std::fs::create_dir_all(&folder).unwrap();
        Self(folder)
    }

    fn sleeper(&self, name: &str) -> Server {
        Server::start(name, Command::new("sleep").arg("600"), &self.0).unwrap()
    }
}

impl Drop for Folder {
    fn drop(&mut self) {
        std::fs::remove_dir_all(&self.0).unwrap();
    }
}

/// Waits until a process is in one of some states, which it soon is.
fn wait(id: u32, states: &[Option<char>]) {
    while !states.contains(&state(id)) {
        std::thread::yield_now();
    }
}

#[test]
fn a_server_is_paused_continued_and_killed() {
    let folder = Folder::new("killed");
    let mut server = folder.sleeper("sleep");
    let id = server.child.id();
    server.pause().unwrap();
    wait(id, &[Some('T')]);
    server.resume().unwrap();
    wait(id, &[Some('S')]);
    assert!(server.is_running().unwrap());
    server.kill().unwrap();
    assert!(!server.is_running().unwrap());
    assert_eq!(state(id), None);
}

#[test]
fn a_server_dies_with_who_started_it() {
    let folder = Folder::new("bound");
    let server = folder.sleeper("dropped");
    let id = server.child.id();
    drop(server);
    assert_eq!(state(id), None);
    // Even if nobody has the time to drop it.
    let started = || {
        let server = folder.sleeper("forgotten");
        let id = server.child.id();
        wait(id, &[Some('S')]);
        std::mem::forget(server);
        id
    };
    let id = std::thread::scope(|scope| scope.spawn(started).join().unwrap());
    wait(id, &[Some('Z'), None]);
}

#[test]
fn what_a_server_says_is_kept() {
    let folder = Folder::new("says");
    let mut echo = Command::new("sh");
    echo.args(["-c", "echo out; echo err >&2"]);
    let mut server = Server::start("echo", &echo, &folder.0).unwrap();
    server.child.wait().unwrap();
    assert_eq!(server.log().unwrap(), "out\nerr\n");
}
