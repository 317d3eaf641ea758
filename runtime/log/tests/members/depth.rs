//! Commands and replies of recursive types.

use std::io::{self, Read};
use std::{process, thread};

use evc_log::{COMMAND_DEPTH_MAX, CallError, Replies, RequestId, Start, StateMachine, StreamError};
use serde::{Deserialize, Serialize};

use crate::cluster::Cluster;

#[derive(Debug, PartialEq, Serialize, Deserialize)]
enum Tree {
    Leaf,
    /// The stored folder has the old name, so the member also looks for unknown fields there.
    #[serde(alias = "Nested")]
    Not(Box<Tree>),
}

fn tree(depth: usize) -> Tree {
    (0..depth).fold(Tree::Leaf, |tree, _| Tree::Not(tree.into()))
}

/// A state machine whose reply is one level deeper than the command.
struct Negation;

impl StateMachine for Negation {
    type Command = Tree;
    type Reply = Tree;
    type Snapshot = Vec<u8>;

    fn replies(&self) -> Replies<Tree> {
        Replies::KEPT
    }

    fn apply(&mut self, _: u64, tree: Tree) -> io::Result<Tree> {
        Ok(Tree::Not(tree.into()))
    }

    fn snapshot(&mut self) -> io::Result<Vec<u8>> {
        Ok(Vec::new())
    }

    fn restore(&mut self, _: u64, _: &mut dyn Read) -> io::Result<()> {
        Ok(())
    }
}

#[tokio::test]
async fn the_limit_of_the_depth_is_the_same_on_each_stack() {
    let cluster = Cluster::new(1);
    let log = cluster.open("s1", Negation).await.unwrap();
    for stack_bytes in [64 << 20, 1 << 20] {
        for depth in [COMMAND_DEPTH_MAX, COMMAND_DEPTH_MAX + 1, 6000] {
            let log = log.clone();
            let caller = thread::Builder::new().stack_size(stack_bytes);
            let call = caller.spawn(move || log.propose(tree(depth))).unwrap().join().unwrap();
            match call.await {
                Err(CallError::Invalid(why)) => assert!(depth > COMMAND_DEPTH_MAX, "{why}"),
                reply => assert!(reply.is_ok() && depth <= COMMAND_DEPTH_MAX, "{depth}"),
            }
        }
    }
}

#[tokio::test]
async fn a_reply_that_is_too_deep_is_given_but_not_kept() {
    let cluster = Cluster::new(1);
    let log = cluster.open("s1", Negation).await.unwrap();
    for (depth, retried) in [
        (COMMAND_DEPTH_MAX - 1, Ok(tree(COMMAND_DEPTH_MAX))),
        (COMMAND_DEPTH_MAX, Err(CallError::AlreadyApplied { index: 2 })),
    ] {
        let id = RequestId::from_key(depth.to_string());
        assert_eq!(log.propose_once(id, tree(depth)).await, Ok(tree(depth + 1)));
        assert_eq!(log.propose_once(id, tree(depth)).await, retried);
    }
}

/// Version 0.1.1 has written this folder, with commands of 501 and 6,001 levels. The second one has
/// aborted that program.
#[tokio::test]
async fn a_folder_with_a_deep_command_opens() {
    let mut cluster = Cluster::new(2);
    cluster.settings.snapshot_bytes = u64::MAX;
    // A copied folder would wait for each node of its configuration.
    let second = cluster.config.places.pop().unwrap();
    let archive = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/members/deep-a762c6d4.tar.gz");
    let mut tar = process::Command::new("tar");
    assert!(tar.args(["-xzf", archive]).current_dir(&cluster.folder).status().unwrap().success());
    let log = cluster.start("s1", Start::Existing, Negation).await.unwrap();
    log.propose(Tree::Leaf).await.unwrap();
    let mut commands = log.commands(1);
    assert_eq!(commands.next().await.unwrap(), (1, tree(501)));
    assert!(matches!(commands.next().await, Err(StreamError::TooDeep { index: 2 })));
    assert_eq!(log.commands(3).next().await.unwrap(), (3, Tree::Leaf));

    // A new member applies the same commands while it runs.
    cluster.config.places.push(second.clone());
    let joined = cluster.start("s2", Start::Join, Negation).await.unwrap();
    log.add("s2", &second.address).await.unwrap();
    joined.read(|_| ()).await.unwrap();
}
