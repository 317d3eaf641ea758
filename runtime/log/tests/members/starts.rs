//! Starts with the wrong settings, the wrong backup, the wrong state machine, or the wrong cluster.

use std::fs;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use evc_log::{CallError, Config, Failure, Log, Settings, Start};

use crate::cluster::{Cluster, List};

/// A state machine whose disk has so many commands of another cluster.
fn foreign(count: u64) -> List<u32> {
    List(Arc::new(Mutex::new((1..=count).map(|index| (index, 999)).collect())))
}

/// A stopped member with the commands 0 to 3, and a backup of the first two.
async fn with_backup() -> (Cluster, Start) {
    let cluster = Cluster::new(1);
    let backup = cluster.folder.path().join("backup");
    let log = cluster.list("s1").await;
    for command in 0..4 {
        if log.propose(command).await == Ok(2) {
            log.backup(&backup).await.unwrap();
        }
    }
    log.stop().await.unwrap();
    (cluster, Start::Restore(backup))
}

fn empty(cluster: &Cluster, name: &str) {
    fs::remove_dir_all(cluster.folder.path().join(name)).unwrap();
}

#[tokio::test]
async fn the_error_for_a_setting_out_of_range_names_that_setting() {
    const HOUR: Duration = Duration::from_secs(3600);
    let broken_rule = async |change: fn(&mut Settings)| {
        let mut cluster = Cluster::new(1);
        change(&mut cluster.settings);
        match cluster.open("s1", List::<u32>::default()).await {
            Err(Failure::Settings(rule)) => rule,
            other => panic!("{:?}", other.err()),
        }
    };
    let rules = [
        broken_rule(|it| it.heartbeat = Duration::ZERO).await,
        broken_rule(|it| it.election_timeout = 2 * HOUR).await,
        broken_rule(|it| it.call_timeout = 1001 * HOUR).await,
        broken_rule(|it| it.election_timeout = it.heartbeat).await,
        broken_rule(|it| it.scrub_interval = Duration::ZERO).await,
        broken_rule(|it| it.calls_max = 0).await,
        broken_rule(|it| it.call_bytes_max = 0).await,
        broken_rule(|it| it.memory_bytes = 0).await,
    ];
    let expected = [
        "`heartbeat` must be at least 1 ms",
        "`election_timeout` must be at most one hour",
        "`call_timeout` must be at most 1,000 hours",
        "`election_timeout` must be at least twice `heartbeat`",
        "`scrub_interval` must be from 1 ms to 1,000 hours",
        "`calls_max` must be from 1 to `u32::MAX`",
        "`call_bytes_max` must be from 1 to `u32::MAX`",
        "`memory_bytes` must be from 1 to `u32::MAX`",
    ];
    assert_eq!(rules, expected);
}

#[tokio::test]
async fn a_state_machine_with_commands_that_the_folder_lacks_is_refused() {
    let (cluster, restore) = with_backup().await;
    let refusal =
        async |start: &Start, count| match cluster.start("s1", start.clone(), foreign(count)).await
        {
            Err(Failure::MachineAhead { applied, stored, .. }) => (applied, stored),
            other => panic!("{:?}", other.err()),
        };
    assert_eq!(refusal(&Start::Existing, 5).await, (5, 4));
    for (start, stored) in [(&Start::Found, 0), (&Start::Join, 0), (&restore, 2)] {
        empty(&cluster, "s1");
        // The first attempt leaves a folder.
        for _ in 0..2 {
            assert_eq!(refusal(start, stored + 1).await, (stored + 1, stored));
        }
    }
    let log = cluster.start("s1", restore, foreign(2)).await.unwrap();
    assert_eq!(log.read(List::all).await.unwrap(), [(1, 0), (2, 1)]);
}

#[tokio::test]
async fn a_backup_is_refused_unless_the_folder_is_new_or_has_begun_with_it() {
    let (cluster, restore) = with_backup().await;
    let start =
        async |start: &Start| cluster.start("s1", start.clone(), List::<u32>::default()).await;
    let backup = cluster.folder.path().join("backup");
    let absent = Start::Restore(cluster.folder.path().join("absent"));
    assert!(matches!(start(&restore).await, Err(Failure::NotRestored { .. })));
    assert!(matches!(start(&absent).await, Err(Failure::NotRestored { .. })));

    empty(&cluster, "s1");
    let moved = cluster.folder.path().join("moved");
    for index in 3..=5 {
        let log = start(&restore).await.unwrap();
        assert_eq!(log.propose(7).await, Ok(index));
        match index {
            4 => fs::rename(&backup, &moved).unwrap(),
            5 => assert_eq!(log.backup(&backup).await.unwrap(), 5),
            _ => {}
        }
        log.stop().await.unwrap();
    }
    assert!(matches!(start(&absent).await, Err(Failure::NotRestored { .. })));

    // The path has a later backup, then a damaged one, and then an older one.
    start(&restore).await.unwrap().stop().await.unwrap();
    fs::rename(&backup, &moved).unwrap();
    assert!(matches!(start(&Start::Restore(moved)).await, Err(Failure::NotRestored { .. })));
    fs::write(&backup, "evc").unwrap();
    start(&restore).await.unwrap().stop().await.unwrap();
    evc_log::write_backup(&backup, Vec::new()).unwrap();
    assert!(matches!(start(&restore).await, Err(Failure::NotRestored { .. })));
}

#[tokio::test]
async fn an_unfinished_restore_is_refused_if_its_path_has_another_backup() {
    let (cluster, restore) = with_backup().await;
    let later = cluster.folder.path().join("later");
    let log = cluster.list("s1").await;
    log.backup(&later).await.unwrap();
    log.stop().await.unwrap();
    empty(&cluster, "s1");
    // This start copies the backup, but ends before the member runs, as after a kill.
    assert!(cluster.start("s1", restore.clone(), foreign(3)).await.is_err());
    fs::rename(later, cluster.folder.path().join("backup")).unwrap();
    let second = cluster.start("s1", restore, List::<u32>::default()).await;
    assert!(matches!(second, Err(Failure::NotRestored { .. })));
}

#[tokio::test]
async fn a_member_without_a_command_of_its_cluster_needs_a_majority_for_a_backup() {
    let (old, restore) = with_backup().await;
    let file = old.folder.path().join("backup");
    let before = fs::read(&file).unwrap();
    for start in [Start::Found, Start::Join, restore] {
        let mut cluster = Cluster::new(2);
        cluster.settings.call_timeout = Duration::from_millis(50);
        let alone = cluster.start("s1", start, List::<u32>::default()).await.unwrap();
        let failure = alone.local_backup(&file).await.unwrap_err().to_string();
        assert!(failure.contains("has applied no command of its cluster"), "{failure}");
        assert_eq!(fs::read(&file).unwrap(), before);
    }
    let cluster = Cluster::new(1);
    assert_eq!(cluster.list("s1").await.backup(&file).await.unwrap(), 0);
}

#[tokio::test]
async fn a_backup_has_each_answered_command_or_fails() {
    let mut cluster = Cluster::new(2);
    let file = cluster.folder.path().join("backup");
    let (first, second) = tokio::join!(cluster.list("s1"), cluster.list("s2"));
    for number in 1..=10 {
        let (proposer, other) = if number % 2 == 0 { (&first, &second) } else { (&second, &first) };
        proposer.propose(number).await.unwrap();
        assert_eq!(other.backup(&file).await.unwrap(), u64::from(number));
    }
    first.stop().await.unwrap();
    second.stop().await.unwrap();
    cluster.settings.call_timeout = Duration::from_millis(50);
    let failure = cluster.list("s1").await.backup(&file).await.unwrap_err().to_string();
    assert!(failure.contains("cannot confirm that it has all commands"), "{failure}");
}

/// The configuration of a cluster without its last location.
fn without_last(config: &Config) -> Config {
    let mut config = config.clone();
    config.places.pop();
    config
}

async fn stop(logs: impl IntoIterator<Item = Log<List<u32>>>) {
    for log in logs {
        log.stop().await.unwrap();
    }
}

#[tokio::test]
async fn a_member_of_an_earlier_cluster_with_the_same_names_is_refused() {
    let mut cluster = Cluster::new(3);
    let all = cluster.config.clone();
    let address = all.named("s3").unwrap().address.clone();
    cluster.config = without_last(&all);
    let founders = [cluster.list("s1").await, cluster.list("s2").await];
    let open_third = async |cluster: &Cluster, start| {
        let machine = List::<u32>::default();
        Log::open_with(&all, "s3", &cluster.folder, start, machine, &cluster.settings)
            .await
            .unwrap()
    };
    let joined = open_third(&cluster, Start::Join).await;
    let [first, _] = &founders;
    let name = first.add("s3", &address).await.unwrap();
    assert_eq!(first.add("s3", &address).await, Ok(name));
    joined.propose(1).await.unwrap();
    stop(founders).await;
    joined.stop().await.unwrap();

    empty(&cluster, "s1");
    empty(&cluster, "s2");
    let founders = [cluster.list("s1").await, cluster.list("s2").await];
    let [first, second] = &founders;
    assert_eq!(first.propose(2).await, Ok(1));
    let long_timeout =
        std::mem::replace(&mut cluster.settings.call_timeout, Duration::from_secs(2));
    let old_member = open_third(&cluster, Start::Existing).await;
    assert_eq!(old_member.read(List::all).await, Err(CallError::NotSent));
    let refusal = second.add("s3", &address).await.unwrap_err().to_string();
    assert!(refusal.contains("from another founding"), "{refusal}");
    stop(founders).await;

    cluster.settings.call_timeout = long_timeout;
    for log in &[cluster.list("s1").await, cluster.list("s2").await] {
        assert_eq!(log.read(List::all).await.unwrap(), [(1, 2)]);
    }
}

#[tokio::test]
async fn a_founder_of_an_earlier_cluster_does_not_exclude_those_of_the_next() {
    let mut cluster = Cluster::new(3);
    let found = async |cluster: &Cluster| {
        let logs = [cluster.list("s1").await, cluster.list("s2").await, cluster.list("s3").await];
        for log in &logs {
            log.read(|_| ()).await.unwrap();
        }
        logs
    };
    // The old member knows another run of `s1`, and has retired `s2`.
    let logs = found(&cluster).await;
    let [_, _, third] = &logs;
    third.remove("s2").await.unwrap();
    stop(logs).await;
    let earlier = std::mem::replace(&mut cluster.folder, tempfile::tempdir().unwrap());
    let logs = found(&cluster).await;
    let [first, ..] = &logs;
    first.propose(2).await.unwrap();
    stop(logs).await;

    let machine = List::<u32>::default();
    let old_member = Log::open_with(
        &cluster.config,
        "s3",
        &earlier,
        Start::Existing,
        machine,
        &cluster.settings,
    );
    let _old_member = old_member.await.unwrap();
    for log in &[cluster.list("s1").await, cluster.list("s2").await] {
        assert_eq!(log.read(List::all).await.unwrap(), [(1, 2)]);
    }
}

#[tokio::test]
async fn a_founder_asks_again_until_its_peer_has_stored_its_run() {
    let mut cluster = Cluster::new(2);
    let second = cluster.list("s2").await;
    // While this folder exists, `s2` cannot write the note about its peers.
    let obstacle = cluster.folder.path().join("s2/node/s2/peers.new");
    fs::create_dir(&obstacle).unwrap();
    cluster.settings.call_timeout = Duration::from_millis(500);
    let first = cluster.list("s1").await;
    assert_eq!(first.propose(1).await, Err(CallError::NotSent));
    fs::remove_dir(obstacle).unwrap();
    assert_eq!(second.propose(2).await, Ok(1));
}

#[tokio::test]
async fn a_founder_without_its_note_origin_does_not_wait_for_all_founders_again() {
    let cluster = Cluster::new(3);
    let logs = cluster.trio().await;
    for log in &logs {
        log.read(|_| ()).await.unwrap();
    }
    stop(logs).await;
    fs::remove_file(cluster.folder.path().join("s1/node/s1/origin")).unwrap();
    let [first, _second] = [cluster.list("s1").await, cluster.list("s2").await];
    assert_eq!(first.propose(7).await, Ok(1));
}
