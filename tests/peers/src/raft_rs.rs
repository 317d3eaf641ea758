//! Three servers of `raft`, with its storage in memory.

use std::collections::VecDeque;

use raft::eraftpb::{ConfState, Entry, Message};
use raft::storage::MemStorage;
use raft::{Config, RawNode, StateRole};

use crate::cluster::Cluster;

/// The servers, of which the first leads, with the messages between them.
pub struct Raft {
    servers: Vec<RawNode<MemStorage>>,
    waiting: VecDeque<Message>,
    /// Whether commands are kept until all are there.
    batched: bool,
}

impl Raft {
    /// Servers that put all commands that there are into one message, or each into its own.
    pub fn new(batched: bool) -> Self {
        let logger = slog::Logger::root(slog::Discard, slog::o!());
        let server = |id| {
            let config = Config { id, batch_append: batched, ..Config::default() };
            let members = ConfState::from((vec![1, 2, 3], vec![]));
            let storage = MemStorage::new_with_conf_state(members);
            RawNode::new(&config, storage, &logger).expect("the configuration is sound")
        };
        let servers = [1, 2, 3].map(server).into();
        let mut cluster = Self { servers, waiting: VecDeque::new(), batched };
        cluster.server(0).campaign().expect("nobody leads yet");
        cluster.work(0, &mut Vec::new());
        while cluster.deliver(&mut Vec::new()) {}
        assert_eq!(cluster.server(0).raft.state, StateRole::Leader);
        cluster
    }

    fn server(&mut self, index: usize) -> &mut RawNode<MemStorage> {
        self.servers.get_mut(index).expect("there are three")
    }

    /// Delivers a message, if there is one; what the first server has learned goes to `decided`.
    fn deliver(&mut self, decided: &mut Vec<i64>) -> bool {
        let Some(msg) = self.waiting.pop_front() else { return false };
        let index = msg.to as usize - 1;
        self.server(index).step(msg).expect("messages are sound");
        self.work(index, decided);
        true
    }

    /// Does what a server wants done: keeps its log, sends its messages, performs commands.
    fn work(&mut self, index: usize, decided: &mut Vec<i64>) {
        let Self { servers, waiting, .. } = self;
        let server = servers.get_mut(index).expect("there are three");
        let mut perform = |entries: Vec<Entry>| {
            // A new leader commits an entry without a command.
            for entry in entries.iter().filter(|entry| !entry.data.is_empty()) {
                let bytes =
                    <[u8; 8]>::try_from(&entry.data[..]).expect("commands have eight bytes");
                if index == 0 {
                    decided.push(i64::from_le_bytes(bytes));
                }
            }
        };
        while server.has_ready() {
            let mut ready = server.ready();
            waiting.extend(ready.take_messages());
            perform(ready.take_committed_entries());
            let storage = server.store().clone();
            storage.wl().append(ready.entries()).expect("they follow the others");
            if let Some(state) = ready.hs() {
                storage.wl().set_hardstate(state.clone());
            }
            waiting.extend(ready.take_persisted_messages());
            let mut rest = server.advance(ready);
            if let Some(commit) = rest.commit_index() {
                storage.wl().mut_hard_state().set_commit(commit);
            }
            waiting.extend(rest.take_messages());
            perform(rest.take_committed_entries());
            server.advance_apply();
        }
    }
}

impl Cluster for Raft {
    fn propose(&mut self, cmd: i64) {
        self.server(0).propose(Vec::new(), cmd.to_le_bytes().into()).expect("it leads");
        if !self.batched {
            self.work(0, &mut Vec::new());
        }
    }

    fn flush(&mut self) {
        if self.batched {
            self.work(0, &mut Vec::new());
        }
    }

    fn learn(&mut self, decided: &mut Vec<i64>) {
        assert!(self.deliver(decided), "something is outstanding");
    }
}
