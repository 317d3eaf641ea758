//! Interpreted nodes and compiled ones are one cluster: replicas of both kinds perform the same
//! commands in the same order.

#![allow(
    clippy::indexing_slicing,
    clippy::unwrap_used,
    reason = "a test ends at what it does not expect"
)]

use std::collections::BTreeMap;
use std::process::Command;
use std::time::Duration;

use evc_cluster::{Addresses, Server};
use evc_driver::Disk;
use evc_interp::Program;
use evc_net::{Client, Cluster, Config, block_on};
use evc_runtime::{Header, Loc, Schema, Value};

/// Of each kind of node there are some of either kind.
const INTERPRETED: [&str; 4] = ["r1", "l2", "a1", "a2"];
const COMPILED: [&str; 3] = ["r2", "l1", "a3"];

/// Only a broken program takes so long.
const LIMIT: Duration = Duration::from_secs(60);

/// How many commands there are, with the two of the configuration.
const COMMANDS: i64 = 60;

/// `../../paxos.evml`, interpreted.
fn interpreted(config: &Config) -> Program {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/../paxos.evml");
    let analysis = evc_driver::analyse(&Disk, path).unwrap();
    let system = evc_driver::lower(&analysis).unwrap();
    let names: Vec<_> = system.params.iter().map(|param| param.name.as_str()).collect();
    Program::new(&system, config.values(&names).unwrap(), &analysis.sources).unwrap()
}

/// Has both replicas asked for commands, and gives what each has performed.
async fn performed(config: &Config, program: &Program) -> BTreeMap<Loc, Vec<Value>> {
    let schema = program.schema();
    let mut client = Client::open(config, Loc::new("client"), program.schema()).await.unwrap();
    let nodes = INTERPRETED.map(Loc::new).map(|loc| (loc, program.at(loc).unwrap()));
    let cluster = Cluster::builder(config, program.schema()).nodes(nodes).bind().await.unwrap();
    let running = tokio::spawn(cluster.run());
    let replicas = [Loc::new("r1"), Loc::new("r2")];
    for number in 2..COMMANDS {
        let command = Value::Int(1000 + number);
        let request = schema.message(&Header::new(["request"]), &command).unwrap();
        client.send(replicas[number as usize % 2], &request, LIMIT).await.unwrap();
    }
    let mut performed: BTreeMap<Loc, Vec<Value>> = BTreeMap::new();
    for _ in 0..2 * COMMANDS {
        let (replica, _, command) = client.receive(LIMIT).await.expect("commands are performed");
        performed.entry(replica).or_default().push(command);
    }
    running.abort();
    performed
}

#[test]
fn replicas_of_both_kinds_perform_the_same() {
    let folder = std::env::temp_dir().join(format!("evc-mixed-{}", std::process::id()));
    std::fs::create_dir_all(&folder).unwrap();
    let path = folder.join("five.toml");
    let addresses = Addresses::fresh(include_str!("../../five.toml")).unwrap();
    std::fs::write(&path, addresses.text()).unwrap();
    let mut command = Command::new(env!("CARGO_BIN_EXE_paxos-node"));
    command.arg("--config").arg(&path);
    for name in COMPILED {
        command.args(["--node", name]);
    }
    let _compiled = Server::start("compiled", &command, &folder).unwrap();

    let config = Config::read(&path).unwrap();
    let performed = block_on(performed(&config, &interpreted(&config))).unwrap();
    let ours = &performed[&Loc::new("r1")];
    let theirs = &performed[&Loc::new("r2")];
    assert_eq!(ours, theirs);
    let slot = |(index, command): (usize, &Value)| match command {
        Value::Tuple(parts) => assert_eq!(parts[0], Value::Int(index as i64 + 1)),
        other => panic!("{other} is no slot with a command"),
    };
    ours.iter().enumerate().for_each(slot);
    std::fs::remove_dir_all(&folder).unwrap();
}
