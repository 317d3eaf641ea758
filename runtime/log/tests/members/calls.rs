//! Commands and reads, while leaders change and members are away.

use std::io::{self, Read};
use std::sync::{Arc, mpsc};
use std::time::Duration;

use evc_log::{COMMAND_BYTES_MAX, CallError, Failure, Log, StateMachine};
use serde::{Deserialize, Serialize};

use crate::cluster::{Cluster, List};

#[tokio::test]
async fn each_command_is_applied_once_while_the_leader_changes() {
    let cluster = Cluster::new(3);
    let logs = cluster.trio().await;
    let [first, ..] = &logs;
    let mut answered = Vec::new();
    for (round, successor) in (0..6).zip(["s1", "s2", "s3"].into_iter().cycle()) {
        let commands = (30 * round..30 * round + 30).zip(logs.iter().cycle());
        let calls: Vec<_> =
            commands.map(|(command, log)| (command, log.propose(command))).collect();
        first.transfer(successor).await.unwrap();
        for (command, call) in calls {
            // A member that gets its own command in a snapshot has no reply.
            match call.await {
                Ok(index) => answered.push((index, command)),
                Err(error) => assert_eq!(error, CallError::Unknown),
            }
        }
    }
    let list = first.read(List::all).await.unwrap();
    assert!(list.iter().map(|(index, _)| *index).eq(1..=180));
    let mut commands: Vec<u32> = list.iter().map(|(_, command)| *command).collect();
    commands.sort_unstable();
    assert!(commands.into_iter().eq(0..180));
    assert!(!answered.is_empty() && answered.iter().all(|entry| list.contains(entry)));
    for log in &logs {
        assert_eq!(log.read(List::all).await.unwrap(), list);
    }
}

#[tokio::test]
async fn a_member_that_was_away_catches_up_and_a_machine_with_a_disk_repeats_nothing() {
    let cluster = Cluster::new(3);
    let disk = Arc::default();
    let first = cluster.list("s1").await;
    let _second = cluster.list("s2").await;
    for missed in [1, 5, 60] {
        let third = cluster.open("s3", List::<u32>(Arc::clone(&disk))).await.unwrap();
        assert!(matches!(third.propose(0).await, Ok(_) | Err(CallError::Unknown)));
        let list = third.read(List::all).await.unwrap();
        assert_eq!(list, first.read(List::all).await.unwrap());
        third.stop().await.unwrap();
        for command in 0..missed {
            assert!(matches!(first.propose(command).await, Ok(_) | Err(CallError::Unknown)));
        }
    }
    let third = cluster.open("s3", List::<u32>(disk)).await.unwrap();
    let list = third.read(List::all).await.unwrap();
    assert!(list.iter().map(|(index, _)| *index).eq(1..=69));
    assert_eq!(list, first.read(List::all).await.unwrap());
}

#[tokio::test]
async fn calls_are_limited_and_fail_without_an_effect_until_all_founders_run() {
    let mut cluster = Cluster::new(2);
    cluster.settings.calls_max = 2;
    cluster.settings.call_timeout = Duration::from_millis(100);
    let first = cluster.list("s1").await;
    let results = tokio::join!(first.propose(1), first.propose(2), first.propose(3));
    assert_eq!(results, (Err(CallError::NotSent), Err(CallError::NotSent), Err(CallError::Busy)));
    cluster.settings.call_timeout = Duration::from_secs(120);
    assert_eq!(cluster.list("s2").await.propose(4).await, Ok(1));
    first.stop().await.unwrap();
    assert_eq!(first.propose(5).await, Err(CallError::Stopped));
}

/// A state machine that applies no command before the channel is closed.
struct Stalled(mpsc::Receiver<()>);

impl StateMachine for Stalled {
    type Command = ();
    type Reply = ();
    type Snapshot = Vec<u8>;

    fn apply(&mut self, _: u64, (): ()) -> io::Result<()> {
        self.0.recv().unwrap_err();
        Ok(())
    }

    fn snapshot(&mut self) -> io::Result<Vec<u8>> {
        Ok(Vec::new())
    }

    fn restore(&mut self, _: u64, _: &mut dyn Read) -> io::Result<()> {
        Ok(())
    }
}

#[tokio::test]
async fn commands_in_a_slow_state_machine_end_at_their_deadlines() {
    let mut cluster = Cluster::new(1);
    cluster.settings.call_timeout = Duration::from_millis(200);
    let (gate, stall) = mpsc::channel();
    let log = cluster.open("s1", Stalled(stall)).await.unwrap();
    while log.read(|_| ()).await.is_err() {}
    for call in [log.propose(()), log.propose(())] {
        assert!(matches!(call.await, Err(CallError::Unknown | CallError::NotSent)));
    }
    drop(gate);
    while log.propose(()).await.is_err() {}
}

#[tokio::test]
async fn a_read_behind_a_slow_state_machine_ends_at_its_deadline() {
    let mut cluster = Cluster::new(2);
    let fast = cluster.open("s1", List::<()>::default()).await.unwrap();
    cluster.settings.call_timeout = Duration::from_millis(200);
    let (gate, stall) = mpsc::channel();
    let slow = cluster.open("s2", Stalled(stall)).await.unwrap();
    fast.propose(()).await.unwrap();
    let read = async || loop {
        match slow.read(|_| ()).await {
            Err(CallError::NotSent) => {}
            result => return result,
        }
    };
    assert_eq!(read().await, Err(CallError::Behind));
    drop(gate);
    while read().await.is_err() {}
}

#[tokio::test]
async fn a_member_that_starts_answers_only_when_a_peer_has_compared_all_its_commands() {
    let mut cluster = Cluster::new(2);
    let (gate, stall) = mpsc::channel();
    let _slow = cluster.open("s2", Stalled(stall)).await.unwrap();
    let first = cluster.open("s1", List::<()>::default()).await.unwrap();
    for _ in 0..2 {
        first.propose(()).await.unwrap();
    }
    first.stop().await.unwrap();
    cluster.settings.call_timeout = Duration::from_millis(300);
    let first = cluster.open("s1", List::<()>::default()).await.unwrap();
    let mut leaders = first.leaders();
    while leaders.next().await.unwrap().leader.is_none() {}
    assert_eq!(first.read(|_| ()).await, Err(CallError::NotSent));
    drop(gate);
    while first.read(|_| ()).await.is_err() {}
}

#[tokio::test]
async fn a_command_that_a_program_cannot_decode_stops_it() {
    #[derive(Clone, Serialize, Deserialize)]
    enum Old {
        Put { key: String },
    }
    #[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
    enum New {
        Clear,
        Put {
            #[serde(default)]
            count: u32,
            key: String,
        },
    }
    let cluster = Cluster::new(1);
    let old = cluster.open("s1", List::default()).await.unwrap();
    old.propose(Old::Put { key: "a".to_owned() }).await.unwrap();
    let long = old.propose(Old::Put { key: "a".repeat(COMMAND_BYTES_MAX) }).await;
    assert!(matches!(long, Err(CallError::Invalid(_))));
    old.stop().await.unwrap();

    let new = cluster.open("s1", List::default()).await.unwrap();
    new.propose(New::Clear).await.unwrap();
    let put = New::Put { count: 0, key: "a".to_owned() };
    assert_eq!(new.read(List::all).await.unwrap(), [(1, put), (2, New::Clear)]);
    new.stop().await.unwrap();

    let failure = cluster.open("s1", List::<Old>::default()).await.err().unwrap();
    assert!(matches!(failure, Failure::Undecodable { index: 2, .. }), "{failure}");
}

#[tokio::test]
async fn a_field_that_a_member_does_not_know_stops_it() {
    #[derive(Clone, Serialize, Deserialize)]
    struct Old {
        add: u32,
    }
    #[derive(Clone, Serialize, Deserialize)]
    struct New {
        add: u32,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        bonus: Option<u32>,
    }
    let cluster = Cluster::new(3);
    let new = cluster.open("s1", List::<New>::default()).await.unwrap();
    let _other = cluster.open("s2", List::<New>::default()).await.unwrap();
    let old = cluster.open("s3", List::<Old>::default()).await.unwrap();
    new.propose(New { add: 1, bonus: None }).await.unwrap();
    assert_eq!(old.read(|list| list.all().len()).await, Ok(1));
    new.propose(New { add: 1, bonus: Some(100) }).await.unwrap();
    assert_eq!(old.read(|list| list.all().len()).await, Err(CallError::Stopped));
    assert_eq!(
        old.stopped().await.unwrap_err().to_string(),
        "command 2 cannot be decoded, so this member needs a newer program: unknown field \
         \"bonus\"; if this program has removed it, put it back"
    );
}

/// The compiler checks this for every state machine, also for one that is not `Sync`.
#[expect(dead_code, reason = "it only has to compile")]
fn handles_and_futures_keep_their_auto_traits<M: StateMachine>(log: &Log<M>, command: M::Command) {
    fn check(_: impl Send + Sync) {}
    fn check_send(_: impl Send) {}
    check(log.clone());
    check(log.propose(command));
    check(log.request_id());
    check(log.read(|_| ()));
    check(log.backup("backup"));
    check(log.add("s4", "address"));
    check(log.remove("s4"));
    check(log.transfer("s4"));
    check(log.stop());
    check(log.stopped());
    check_send(log.commands(1));
    check_send(log.commands(1).next());
}
