//! Three servers of `omnipaxos`, with its storage in memory.

use std::collections::VecDeque;

use omnipaxos::messages::Message;
use omnipaxos::storage::{Entry, NoSnapshot};
use omnipaxos::util::LogEntry;
use omnipaxos::{ClusterConfig, OmniPaxos, ServerConfig};
use omnipaxos_storage::memory_storage::MemoryStorage;

use crate::cluster::Cluster;

/// A command.
#[derive(Clone, Debug)]
pub struct Command(i64);

impl Entry for Command {
    type Snapshot = NoSnapshot;
}

struct Server {
    node: OmniPaxos<Command, MemoryStorage<Command>>,
    /// How many commands it has learned.
    learned: usize,
}

/// The servers with the messages between them.
pub struct Omni {
    servers: Vec<Server>,
    leader: usize,
    waiting: VecDeque<Message<Command>>,
    sent: Vec<Message<Command>>,
}

impl Omni {
    /// Servers that put so many commands into one message.
    pub fn new(batch_size: usize) -> Self {
        let nodes = vec![1, 2, 3];
        let server = |pid: &u64| {
            let cluster =
                ClusterConfig { configuration_id: 1, nodes: nodes.clone(), flexible_quorum: None };
            let server = ServerConfig { pid: *pid, batch_size, ..ServerConfig::default() };
            let node = cluster.build_for_server(server, MemoryStorage::default());
            Server { node: node.expect("the configuration is sound"), learned: 0 }
        };
        let servers = nodes.iter().map(server).collect();
        let waiting = VecDeque::new();
        let sent = Vec::new();
        let mut cluster = Self { servers, leader: 0, waiting, sent };
        cluster.elect();
        cluster
    }

    /// Lets time pass until there is a leader.
    fn elect(&mut self) {
        loop {
            for index in 0..self.servers.len() {
                self.server(index).node.tick();
                self.send(index);
            }
            while self.deliver().is_some() {}
            let is_led = |server: &Server| server.node.get_current_leader();
            let leaders: Vec<_> = self.servers.iter().map(is_led).collect();
            if let [Some((leader, true)), rest @ ..] = &leaders[..]
                && rest.iter().all(|other| *other == Some((*leader, true)))
            {
                self.leader = *leader as usize - 1;
                return;
            }
        }
    }

    fn server(&mut self, index: usize) -> &mut Server {
        self.servers.get_mut(index).expect("there are three")
    }

    fn send(&mut self, index: usize) {
        let Self { servers, waiting, sent, .. } = self;
        servers.get_mut(index).expect("there are three").node.take_outgoing_messages(sent);
        waiting.extend(sent.drain(..));
    }

    /// Delivers a message; to whom.
    fn deliver(&mut self) -> Option<usize> {
        let msg = self.waiting.pop_front()?;
        let index = msg.get_receiver() as usize - 1;
        self.server(index).node.handle_incoming(msg);
        self.send(index);
        Some(index)
    }
}

impl Cluster for Omni {
    fn propose(&mut self, cmd: i64) {
        let leader = self.leader;
        self.server(leader).node.append(Command(cmd)).expect("it leads");
        self.send(leader);
    }

    fn learn(&mut self, decided: &mut Vec<i64>) {
        let index = self.deliver().expect("something is outstanding");
        let leads = index == self.leader;
        let Server { node, learned } = self.server(index);
        if node.get_decided_idx() > *learned {
            // Every server reads what it would perform.
            let news = node.read_decided_suffix(*learned).unwrap_or_default();
            *learned += news.len();
            for entry in news {
                match entry {
                    LogEntry::Decided(Command(cmd)) if leads => decided.push(cmd),
                    LogEntry::Decided(_) => {}
                    other => panic!("no command: {other:?}"),
                }
            }
        }
    }
}
