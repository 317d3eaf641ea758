//! Three servers of the crate `omnipaxos` on links that keep the order of messages and lose some.
//! The program prints what they do, one JSON object in each line.
//!
//! ```text
//! cargo run --manifest-path examples/sequence-paxos/library/Cargo.toml -- SEED STEPS
//! ```

use std::collections::{BTreeMap, VecDeque};
use std::error::Error;

use evc_runtime::rng::Rng;
use omnipaxos::ballot_leader_election::Ballot;
use omnipaxos::messages::Message;
use omnipaxos::messages::sequence_paxos::{PaxosMessage, PaxosMsg};
use omnipaxos::storage::{Entry, NoSnapshot};
use omnipaxos::util::LogEntry;
use omnipaxos::{ClusterConfig, OmniPaxos, ServerConfig};
use omnipaxos_storage::memory_storage::MemoryStorage;
use serde_json::{Value, json};

const SERVERS: [u64; 3] = [1, 2, 3];

#[derive(Clone, Debug)]
struct Command(u64);

impl Entry for Command {
    type Snapshot = NoSnapshot;
}

type Server = OmniPaxos<Command, MemoryStorage<Command>>;

type Done<T = ()> = Result<T, Box<dyn Error>>;

/// A server that leads only when it is told to, and repeats its messages at every tick.
fn start(pid: u64) -> Done<Server> {
    let nodes = SERVERS.to_vec();
    let cluster = ClusterConfig { configuration_id: 1, nodes, flexible_quorum: None };
    let server = ServerConfig {
        pid,
        election_tick_timeout: u64::MAX,
        resend_message_tick_timeout: 1,
        ..ServerConfig::default()
    };
    Ok(cluster.build_for_server(server, MemoryStorage::default())?)
}

fn ballot(ballot: Ballot) -> Value {
    json!([ballot.n, ballot.pid])
}

/// Commands by their positions, the last of which is `end`.
fn numbered(commands: &[Command], end: usize) -> BTreeMap<usize, u64> {
    (end + 1 - commands.len()..).zip(commands.iter().map(|command| command.0)).collect()
}

fn log(server: &Server, event: &str, msg: &Value) {
    let length = server.get_accepted_idx();
    let entries = (0..length).filter_map(|index| match server.read(index)? {
        LogEntry::Decided(command) | LogEntry::Undecided(command) => Some(command),
        _ => None,
    });
    let line = json!({
        "id": server.get_pid(), "event": event, "msg": msg, "promise": ballot(server.get_promise()),
        "log": numbered(&entries.collect::<Vec<_>>(), length), "decided": server.get_decided_idx(),
    });
    println!("{line}");
}

/// The content of a message whose sender has a log of a length.
fn fields(message: &PaxosMessage<Command>, length: usize) -> Value {
    let mut fields = match &message.msg {
        PaxosMsg::Prepare(it) => json!({"type": "Prepare", "n": ballot(it.n)}),
        PaxosMsg::Promise(it) => json!({
            "type": "Promise", "n": ballot(it.n), "n_accepted": ballot(it.n_accepted),
            "length": it.accepted_idx, "decided": it.decided_idx,
        }),
        PaxosMsg::AcceptSync(it) => json!({
            "type": "AcceptSync", "n": ballot(it.n), "decided": it.decided_idx,
            "length": it.log_sync.sync_idx + it.log_sync.suffix.len(),
        }),
        PaxosMsg::AcceptDecide(it) => json!({
            "type": "AcceptDecide", "n": ballot(it.n), "decided": it.decided_idx,
            "entries": numbered(&it.entries, length),
        }),
        PaxosMsg::Accepted(it) => {
            json!({"type": "Accepted", "n": ballot(it.n), "length": it.accepted_idx})
        }
        PaxosMsg::Decide(it) => {
            json!({"type": "Decide", "n": ballot(it.n), "decided": it.decided_idx})
        }
        _ => json!({"type": "Other"}),
    };
    let ends = [("from".to_owned(), message.from.into()), ("to".to_owned(), message.to.into())];
    fields.as_object_mut().expect("it is an object").extend(ends);
    fields
}

fn main() -> Done {
    let mut arguments = std::env::args().skip(1).map(|argument| argument.parse::<u64>());
    let mut rng = Rng::new(arguments.next().unwrap_or(Ok(0))?);
    let steps = arguments.next().unwrap_or(Ok(1_000))?;
    let mut servers = SERVERS.into_iter().map(start).collect::<Done<Vec<_>>>()?;
    let mut network: VecDeque<(PaxosMessage<Command>, Value)> = VecDeque::new();
    for step in 0..steps {
        let arrival = if rng.below(5) > 0 { network.pop_front() } else { None };
        let id =
            arrival.as_ref().map_or_else(|| rng.within(1, SERVERS.len() as u64), |(it, _)| it.to);
        let server = servers.iter_mut().find(|server| server.get_pid() == id).ok_or("no server")?;
        let leader = server.get_current_leader();
        match arrival {
            Some(_) if rng.below(10) == 0 => {}
            Some((message, fields)) => {
                server.handle_incoming(Message::SequencePaxos(message));
                log(server, "receive", &fields);
            }
            None if rng.below(if leader.is_some() { 40 } else { 3 }) == 0 => {
                server.try_become_leader();
                log(server, "lead", &Value::Null);
            }
            None if leader == Some((id, true)) && rng.below(2) == 0 => {
                server.append(Command(step)).map_err(|_| "the members do not change")?;
                log(server, "append", &step.into());
            }
            None => server.tick(),
        }
        let mut sent = Vec::new();
        server.take_outgoing_messages(&mut sent);
        for message in sent {
            let Message::SequencePaxos(message) = message else { continue };
            let fields = fields(&message, server.get_accepted_idx());
            log(server, "send", &fields);
            network.push_back((message, fields));
        }
    }
    Ok(())
}
