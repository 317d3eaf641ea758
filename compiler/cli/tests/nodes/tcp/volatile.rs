//! Nodes with volatile state, killed under load. A kill loses the events that are not synced.

use std::fs;
use std::path::PathBuf;
use std::process::Command;

use super::pages::wait_for_log;
use crate::cluster::{Node, free_port, wait_for};
use crate::command::{end_of, evc, folder};

const LIVES: &str = include_str!("lives.evml");

/// The files of a cluster with the server `a` and the watcher `b`.
struct Site(PathBuf);

impl Site {
    fn new(name: &str, text: &str) -> Self {
        let folder = folder(name);
        let [a, b, user] = std::array::from_fn(|_| free_port());
        let common = format!(
            "[locations]\na = '127.0.0.1:{a}'\nb = '127.0.0.1:{b}'\nuser = '127.0.0.1:{user}'\n\
             [groups]\nexternal = ['user']\n\
             [parameters]\nserver = 'a'\nwatcher = 'b'\nuser = 'user'\n"
        );
        // Only a node with lossy links sends messages before all its events are on disk.
        let real =
            format!("{common}requests_max = 1000000000\nperiod = 50\n[environment]\ndrop = 1\n");
        let searched = format!(
            "{common}requests_max = 3\nperiod = 2\n\
             [environment]\ncrashes = 2\nrecovery = 'kept'\n"
        );
        for (file, text) in
            [("lives.evml", text), ("real.toml", &real), ("searched.toml", &searched)]
        {
            fs::write(folder.join(file), text).expect("a new folder");
        }
        Self(folder)
    }

    fn evc(&self, command: &str, config: &str) -> Command {
        let mut command = evc(&[command, "lives.evml", "--config", config]);
        command.current_dir(&self.0);
        command
    }

    /// The exit status of a search.
    fn verify(&self) -> Option<i32> {
        end_of(&mut self.evc("verify", "searched.toml"), b"").status
    }

    fn start(&self, node: &str) -> Node {
        let mut command = self.evc("run", "real.toml");
        Node::start(command.args(["--node", node, "--data", "data"]), &self.0, node)
    }

    fn shell(&self, script: &str) {
        let status = Command::new("sh").args(["-ec", script]).current_dir(&self.0).status();
        assert!(status.expect("there is a shell").success(), "{script}");
    }

    /// Runs the server in one of its lives, and kills it soon after it has served some requests.
    fn live(&self, watcher: &Node, life: usize) {
        let server = self.start("a");
        let line = format!("{{life := {life};");
        wait_for(&line, || watcher.out().matches(&line).nth(1 + life % 4).map(drop));
        drop(server);
    }
}

#[test]
#[ignore = "slow"]
fn killed_nodes_make_only_runs_that_a_search_allows() {
    let site = Site::new("volatile-killed", LIVES);
    assert_eq!(site.verify(), Some(0));
    for drop in [1, 0] {
        site.shell(&format!("rm -rf data; sed -i.old 's/^drop = .*/drop = {drop}/' real.toml"));
        let watcher = site.start("b");
        for life in 0..12 {
            site.live(&watcher, life);
        }
        assert!(!watcher.out().contains("true"), "{}", watcher.out());
    }
}

#[test]
#[ignore = "slow"]
fn a_node_forgets_what_a_search_forgets() {
    let text = LIVES.replace("volatile Server.served", "volatile Server.served, Server.written");
    let site = Site::new("volatile-wrong", &text);
    assert_eq!(site.verify(), Some(1));
    let watcher = site.start("b");
    let is_alarmed = (0..20).any(|life| {
        site.live(&watcher, life);
        watcher.out().contains("true")
    });
    assert!(is_alarmed, "{}", watcher.out());
}

#[test]
fn an_old_copy_is_refused() {
    let site = Site::new("volatile-copied", LIVES);
    let watcher = site.start("b");
    site.live(&watcher, 0);
    site.shell("cp -R data/a old");
    site.live(&watcher, 1);
    site.shell("rm -r data/a; mv old data/a");
    wait_for_log(&site.start("a"), "an old copy", 1);
}

/// A restart enables the deadline, and so may an event that the log has lost.
const DEADLINE: &str = r"specification lives
parameter server : Loc parameter watcher : Loc parameter user : Loc
parameter requests_max : Int parameter period : Int
input restarted, ``evc restarted`` : Unit
action expire : Unit
output expired : Unit
process Armed = \slf. false
  on restarted slf () s = true
  on expire slf () s = (false, {expired'send user ()}) ;;
enable expire within 86400000 from (\slf. \s. {() | s}) o Armed'memory ;;
main Armed @ {server}
";

#[test]
fn a_deadline_that_a_restart_enables_is_due_at_once() {
    let site = Site::new("volatile-deadline", DEADLINE);
    let _watcher = site.start("b");
    let mut server = site.start("a");
    wait_for("the boot event", || {
        let log = ["log", "data", "lives.evml", "--config", "real.toml"];
        end_of(evc(&log).current_dir(&site.0), b"").out.contains("boot").then_some(())
    });
    server.kill();
    let server = site.start("a");
    wait_for("the deadline", || server.out().contains("expired").then_some(()));
}
