//! Streams of commands and of leaders.

use std::future::ready;

use evc_log::StreamError;

use crate::cluster::{Cluster, List};

#[tokio::test]
async fn a_stream_has_the_commands_from_any_index_that_the_member_keeps() {
    let mut cluster = Cluster::new(1);
    let log = cluster.list("s1").await;
    let mut live = log.commands(0);
    for round in 0..30 {
        // These form batches of several commands.
        let calls = [0, 1, 2, 3, 4].map(|command| log.propose(5 * round + command));
        for call in calls {
            let index = call.await.unwrap();
            // The first attempt is cancelled unless the command is ready.
            tokio::select! {
                biased;
                next = live.next() => assert_eq!(next.unwrap().0, index),
                () = ready(()) => assert_eq!(live.next().await.unwrap(), (index, index as u32 - 1)),
            }
        }
    }
    while cluster.folder.path().join(format!("s1/batches-{:020}", 1)).exists() {
        log.propose(0).await.unwrap();
    }
    log.stop().await.unwrap();

    cluster.settings.snapshot_bytes = u64::MAX;
    let log = cluster.list("s1").await;
    log.propose(0).await.unwrap();
    let list = log.read(List::all).await.unwrap();
    let mut kept = Vec::new();
    for from in 1..=list.len() {
        let mut stream = log.commands(from as u64);
        match stream.next().await {
            Err(StreamError::Discarded { index }) => {
                assert_eq!((index, kept.len()), (from as u64, 0))
            }
            first => {
                let mut commands = vec![first.unwrap()];
                for _ in from..list.len() {
                    commands.push(stream.next().await.unwrap());
                }
                assert_eq!(Some(&commands[..]), list.get(from - 1..));
                kept.push(from);
            }
        }
    }
    assert!(kept.len() > 1 && kept.len() < list.len(), "{kept:?}");

    let mut waiting = log.commands(list.len() as u64 + 1);
    drop(log);
    assert!(matches!(waiting.next().await, Err(StreamError::Stopped)));
}

#[tokio::test]
async fn a_stream_of_leaders_has_each_transfer_and_ends_with_its_member() {
    let cluster = Cluster::new(3);
    let [first, ..] = &cluster.trio().await;
    let mut leaders = first.leaders();
    let mut last = leaders.next().await.unwrap();
    for successor in ["s2", "s3", "s1"] {
        while last.leader.as_deref() != Some(successor) {
            first.transfer(successor).await.unwrap();
            let next = leaders.next().await.unwrap();
            assert!(next.leader != last.leader || next.term > last.term, "{next:?}");
            last = next;
        }
    }
    first.stop().await.unwrap();
    while leaders.next().await.is_some() {}
}

#[tokio::test]
async fn a_stream_advances_although_each_call_is_cancelled_and_ends_at_a_removal() {
    let cluster = Cluster::new(3);
    let [first, second, _] = &cluster.trio().await;
    second.propose(7).await.unwrap();
    let mut stream = second.commands(1);
    let command = loop {
        tokio::select! {
            biased;
            next = stream.next() => break next.unwrap(),
            () = ready(()) => tokio::task::yield_now().await,
        }
    };
    assert_eq!(command, (1, 7));
    first.remove("s2").await.unwrap();
    assert!(matches!(stream.next().await, Err(StreamError::Removed)));
}

#[cfg(target_os = "linux")]
#[tokio::test]
async fn an_idle_stream_has_no_open_file() {
    let cluster = Cluster::new(1);
    let log = cluster.list("s1").await;
    log.propose(7).await.unwrap();
    let mut stream = log.commands(1);
    assert_eq!(stream.next().await.unwrap(), (1, 7));
    let segment = cluster.folder.path().join(format!("s1/batches-{:020}", 1));
    let segment = segment.canonicalize().unwrap();
    let descriptors = std::fs::read_dir("/proc/self/fd").unwrap();
    let open = descriptors.filter_map(|entry| entry.unwrap().path().read_link().ok());
    assert_eq!(open.filter(|path| *path == segment).count(), 1, "only the applier has it");
}
