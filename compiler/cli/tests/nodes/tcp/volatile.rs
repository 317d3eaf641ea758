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
        let real = format!("{common}requests_max = 1000000000\nperiod = 50\n");
        let searched = format!(
            "{common}requests_max = 3\nperiod = 2\n\
             [environment]\nlinks = 'fifo'\ncrashes = 2\nrecovery = 'kept'\n"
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
        let line = format!("{{life := {life}; served := {};", 50 * (1 + life % 4));
        wait_for(&line, || watcher.out().contains(&line).then_some(()));
        drop(server);
    }
}

#[test]
#[ignore = "slow"]
fn killed_nodes_make_only_runs_that_a_search_allows() {
    let site = Site::new("volatile-killed", LIVES);
    assert_eq!(site.verify(), Some(0));
    let watcher = site.start("b");
    (0..12).for_each(|life| site.live(&watcher, life));
    assert!(!watcher.out().contains("true"), "{}", watcher.out());
}

#[test]
#[ignore = "slow"]
fn a_node_forgets_what_a_search_forgets() {
    let text = LIVES.replace("volatile Server.served", "volatile Server.served, Server.written");
    let site = Site::new("volatile-wrong", &text);
    assert_eq!(site.verify(), Some(1));
    let watcher = site.start("b");
    [0, 1].into_iter().for_each(|life| site.live(&watcher, life));
    assert!(watcher.out().contains("true"), "{}", watcher.out());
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
