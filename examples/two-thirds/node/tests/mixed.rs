//! Interpreted processes and compiled ones vote together: they decide the same for each slot,
//! though each kind is given a command of its own.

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

const INTERPRETED: [&str; 2] = ["p1", "p2"];
const COMPILED: [&str; 2] = ["p3", "p4"];

/// Only a broken program takes so long.
const LIMIT: Duration = Duration::from_secs(60);

/// After such a silence a process is asked again.
const PATIENCE: Duration = Duration::from_millis(100);

/// The slots for which commands are proposed; the configuration does it for the first one.
const SLOTS: i64 = 40;

/// `../../two-thirds.evml`, interpreted.
fn interpreted(config: &Config) -> Program {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/../two-thirds.evml");
    let analysis = evc_driver::analyse(&Disk, path).unwrap();
    let system = evc_driver::lower(&analysis).unwrap();
    let names: Vec<_> = system.params.iter().map(|param| param.name.as_str()).collect();
    Program::new(&system, config.values(&names).unwrap(), &analysis.sources).unwrap()
}

/// Proposes two commands for each slot, and gives what each process has decided.
async fn decided(config: &Config, program: &Program) -> BTreeMap<Loc, BTreeMap<i64, Value>> {
    let schema = program.schema();
    let mut client = Client::open(config, Loc::new("client"), program.schema()).await.unwrap();
    let nodes = INTERPRETED.map(Loc::new).map(|loc| (loc, program.at(loc).unwrap()));
    let cluster = Cluster::builder(config, program.schema()).nodes(nodes).bind().await.unwrap();
    let running = tokio::spawn(cluster.run());
    for slot in 2..=SLOTS {
        for (who, command) in [("p2", 100 + slot), ("p4", 200 + slot)] {
            let body = Value::Tuple([Value::Int(slot), Value::Int(command)].into());
            let proposal = schema.message(&Header::new(["propose"]), &body).unwrap();
            client.send(Loc::new(who), &proposal, LIMIT).await.unwrap();
        }
    }
    // Whoever is asked tells the commands that it knows, up to the first slot that it does not.
    let mut decided: BTreeMap<Loc, BTreeMap<i64, Value>> = BTreeMap::new();
    let all = [INTERPRETED, COMPILED].concat();
    while let Some((who, slot)) = all.iter().find_map(|name| {
        let who = Loc::new(name);
        let lacks = |slot: &i64| !decided.get(&who).is_some_and(|own| own.contains_key(slot));
        Some((who, (1..=SLOTS).find(lacks)?))
    }) {
        let asks = [Value::Loc(Loc::new("client")), Value::Int(slot)];
        let question = Header::new(["two_thirds", "missing"]);
        let question = schema.message(&question, &Value::Tuple(asks.into())).unwrap();
        client.send(who, &question, LIMIT).await.unwrap();
        while let Some((who, _, body)) = client.receive(PATIENCE).await {
            let Value::Tuple(parts) = body else { panic!("{body} is no slot with a command") };
            let Value::Int(slot) = parts[0] else { panic!("{} is no slot", parts[0]) };
            let before = decided.entry(who).or_default().insert(slot, parts[1].clone());
            assert!(before.is_none_or(|before| before == parts[1]), "{who} changes its mind");
        }
    }
    running.abort();
    decided
}

#[test]
fn processes_of_both_kinds_decide_the_same() {
    let folder = std::env::temp_dir().join(format!("evc-mixed-two-thirds-{}", std::process::id()));
    std::fs::create_dir_all(&folder).unwrap();
    let path = folder.join("four.toml");
    // The client asks for decisions with an internal message.
    let text = include_str!("../../four.toml").replace("only-inputs = true", "only-inputs = false");
    let addresses = Addresses::fresh(&text).unwrap();
    std::fs::write(&path, addresses.text()).unwrap();
    let mut command = Command::new(env!("CARGO_BIN_EXE_two-thirds-node"));
    command.arg("--config").arg(&path);
    for name in COMPILED {
        command.args(["--node", name]);
    }
    let _compiled = Server::start("compiled", &command, &folder).unwrap();

    let config = Config::read(&path).unwrap();
    let decided = block_on(decided(&config, &interpreted(&config))).unwrap();
    let first = &decided[&Loc::new("p1")];
    assert!(decided.values().all(|own| own == first), "{decided:?}");
    std::fs::remove_dir_all(&folder).unwrap();
}
