//! Three servers of the crate `raft` in a network that loses and reorders messages. The program
//! prints what they do, one JSON object in each line.
//!
//! ```text
//! cargo run --manifest-path examples/raft/library/Cargo.toml -- SEED STEPS
//! ```

use std::error::Error;

use evc_runtime::rng::Rng;
use raft::eraftpb::{ConfState, Message, Snapshot};
use raft::storage::MemStorage;
use raft::{Config, RawNode, StateRole};
use serde_json::{Value, json};

const SERVERS: [u64; 3] = [1, 2, 3];

type Server = RawNode<MemStorage>;

type Done<T = ()> = Result<T, Box<dyn Error>>;

/// A server whose log begins with a committed entry for each member.
fn start(id: u64) -> Done<Server> {
    let mut snapshot = Snapshot::default();
    let metadata = snapshot.mut_metadata();
    metadata.index = SERVERS.len() as u64;
    metadata.term = 1;
    metadata.set_conf_state(ConfState::from((SERVERS.to_vec(), vec![])));
    let storage = MemStorage::new();
    storage.wl().apply_snapshot(snapshot)?;
    let config = Config { id, max_size_per_msg: u64::MAX, ..Config::default() };
    Ok(RawNode::new(&config, storage, &slog::Logger::root(slog::Discard, slog::o!()))?)
}

fn log(server: &Server, event: &str, msg: Value) {
    let raft = &server.raft;
    let line = json!({
        "id": raft.id, "event": event, "msg": msg, "term": raft.term, "vote": raft.vote,
        "role": format!("{:?}", raft.state), "last": raft.raft_log.last_index(),
        "commit": raft.raft_log.committed,
    });
    println!("{line}");
}

fn fields(msg: &Message) -> Value {
    json!({
        "type": format!("{:?}", msg.get_msg_type()), "from": msg.from, "to": msg.to,
        "term": msg.term, "index": msg.index, "log_term": msg.log_term,
        "entries": msg.entries.len(), "commit": msg.commit, "reject": msg.reject,
    })
}

/// Stores what a server has changed, and sends its messages.
fn flush(server: &mut Server, network: &mut Vec<Message>) -> Done {
    let mut send = |server: &Server, all: Vec<Message>| {
        for msg in &all {
            log(server, "send", fields(msg));
        }
        network.extend(all);
    };
    while server.has_ready() {
        let mut ready = server.ready();
        server.store().wl().append(ready.entries())?;
        send(server, ready.take_messages());
        send(server, ready.take_persisted_messages());
        let has_written = server.raft.state == StateRole::Leader && !ready.entries().is_empty();
        let mut rest = server.advance(ready);
        if has_written {
            log(server, "persist", Value::Null);
        }
        send(server, rest.take_messages());
    }
    Ok(())
}

fn main() -> Done {
    let mut arguments = std::env::args().skip(1).map(|argument| argument.parse::<u64>());
    let mut rng = Rng::new(arguments.next().unwrap_or(Ok(0))?);
    let steps = arguments.next().unwrap_or(Ok(1_000))?;
    let mut servers = SERVERS.into_iter().map(start).collect::<Done<Vec<_>>>()?;
    let mut network: Vec<Message> = Vec::new();
    for _ in 0..steps {
        // One of the three oldest messages arrives, or is lost.
        let arrives = !network.is_empty() && rng.below(5) > 0;
        let msg = arrives.then(|| network.remove(rng.below(network.len().min(3) as u64) as usize));
        let id = msg.as_ref().map_or_else(|| rng.within(1, SERVERS.len() as u64), |msg| msg.to);
        let has_leader = servers.iter().any(|server| server.raft.state == StateRole::Leader);
        let server = servers.iter_mut().find(|server| server.raft.id == id).ok_or("no server")?;
        match (msg, server.raft.state) {
            (Some(_), _) if rng.below(10) == 0 => {}
            (Some(msg), _) => {
                let fields = fields(&msg);
                server.step(msg)?;
                log(server, "receive", fields);
            }
            (None, StateRole::Leader) if rng.below(2) == 0 => server.ping(),
            (None, StateRole::Leader) => {
                server.propose(Vec::new(), vec![1])?;
                log(server, "propose", Value::Null);
            }
            (None, _) if rng.below(if has_leader { 40 } else { 3 }) == 0 => {
                server.campaign()?;
                log(server, "campaign", Value::Null);
                flush(server, &mut network)?;
                log(server, "own_vote", Value::Null);
            }
            (None, _) => {}
        }
        flush(server, &mut network)?;
    }
    Ok(())
}
