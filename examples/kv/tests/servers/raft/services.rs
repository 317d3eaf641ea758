//! The command lines of the files for systemd and Kubernetes, with local paths and addresses.

use std::fs;
use std::path::Path;
use std::process::Command;

use evc_cluster::{Addresses, Server};
use redis::cmd;

use crate::machines::{page, until};
use crate::store::connect;

/// The ports of the files: for peers, for clients, and for metrics.
pub const PORTS: [&str; 3] = ["7000", "7381", "9101"];

/// A file that runs `kv` as a service.
#[derive(Clone, Copy)]
pub struct ServiceFile {
    text: &'static str,
    /// The text that stands for the name of a host.
    variable: &'static str,
}

pub const UNIT: ServiceFile =
    ServiceFile { text: include_str!("../../../service/kv@.service"), variable: "%i" };

pub const PODS: ServiceFile =
    ServiceFile { text: include_str!("../../../service/kv.yaml"), variable: "$(NAME)" };

impl ServiceFile {
    /// Returns the file's command line for `host`, with `mode` in place of `--await-start`. Its
    /// paths are below `machine`, and `address` gives the local address for each port of the file.
    pub fn command(
        self,
        host: &str,
        mode: &str,
        machine: &Path,
        address: impl Fn(&str) -> String,
    ) -> Command {
        let localise = |option: &str| match option.split_once('=').zip(option.rsplit_once(':')) {
            Some(((key, _), (_, port))) => format!("{key}={}", address(port)),
            None => option
                .replace("=/", "=")
                .replace(self.variable, host)
                .replace("--await-start", mode),
        };
        let is_option = |word: &&str| word.starts_with("--") && *word != "---";
        let mut command = Command::new(env!("CARGO_BIN_EXE_kv"));
        command.args(self.text.split_whitespace().filter(is_option).map(localise));
        command.current_dir(machine);
        command
    }
}

/// Founds a cluster with the options in a file, as the file advises, and restarts it.
fn run(file: ServiceFile, config: &str, names: [&str; 3]) {
    let folder = tempfile::tempdir().unwrap();
    let places = names.map(|name| PORTS.map(|port| format!("{name} {port} = \"127.0.0.1:1\"\n")));
    let addresses = Addresses::fresh(&places.concat().concat()).unwrap();
    let address = |name: &str, port: &str| addresses.of(&format!("{name} {port}")).unwrap();
    let start = |name: &str| {
        let machine = folder.path().join(name);
        let mut config = Addresses::new(config);
        for peer in names {
            // The name of a new pod may still lead to its old address, which it cannot bind.
            let is_stale = peer == name && file.text.contains("StatefulSet");
            config = config.with(peer, address(peer, if is_stale { "9101" } else { "7000" }));
        }
        fs::create_dir_all(machine.join("etc/kv")).unwrap();
        fs::write(machine.join("etc/kv/raft.toml"), config.text()).unwrap();
        fs::write(machine.join("etc/kv/password"), "secret").unwrap();
        let command =
            file.command(name, "--await-start", &machine, |port| address(name, port).to_owned());
        Server::start(name, &command, &machine).unwrap()
    };
    let request = |name: &str| folder.path().join(name).join("var/lib/kv/found");
    for is_first_start in [true, false] {
        let mut servers = names.map(start);
        for (name, server) in names.into_iter().zip(&servers).filter(|_| is_first_start) {
            until("the member waits", || server.log().unwrap().contains("there are no data yet"));
            fs::create_dir_all(request(name).with_file_name("")).unwrap();
            fs::write(request(name), "").unwrap();
        }
        for (name, server) in names.into_iter().zip(&mut servers) {
            let port = address(name, "7381").rsplit_once(':').unwrap().1.parse().unwrap();
            let write = || {
                let mut connection = connect(port)?;
                cmd("AUTH").arg("secret").exec(&mut connection)?;
                cmd("SET").arg("a").arg(1).exec(&mut connection)
            };
            until("the member is ready, and writes", || {
                assert!(server.is_running().unwrap(), "{}", server.log().unwrap());
                let ready = page(address(name, "9101"), "/ready");
                ready.is_some_and(|page| page.contains("accept messages")) && write().is_ok()
            });
            assert!(!request(name).exists());
        }
    }
}

#[test]
fn the_unit_of_systemd_runs_a_cluster() {
    run(UNIT, include_str!("../../../raft.toml"), ["s1", "s2", "s3"]);
}

#[test]
fn the_pods_of_kubernetes_run_a_cluster() {
    let (config, _) = PODS.text.split_once("raft.toml: |\n").unwrap().1.split_once("---").unwrap();
    // The nodes of the test are on one machine, and have no certificates.
    let (config, _) = config.split_once("[tls]").unwrap();
    run(PODS, config, ["kv-0", "kv-1", "kv-2"]);
}
