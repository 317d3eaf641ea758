//! Each file of a member's folder is damaged, truncated, missing or older. The member has no peers
//! that could help it or notice anything, so it has to refuse the folder, or have all its commands.

use std::fs;
use std::ops::Range;
use std::path::Path;
use std::time::Duration;

use evc_log::{Failure, Log, Start};

use crate::cluster::{Cluster, List};
use crate::files::{Files, damages, files, write_folder};

/// The number of commands that the member has answered.
const COMMANDS: u32 = 50;

async fn fill(cluster: &Cluster, commands: Range<u32>) -> Log<List<u32>> {
    let log = cluster.list("s1").await;
    for command in commands {
        log.propose(command).await.unwrap();
    }
    log
}

/// Stops a member once it has a snapshot other than `older`.
async fn stop_with_snapshot(log: Log<List<u32>>, folder: &Path, older: Option<&Files>) {
    let older = older.and_then(|files| files.get(Path::new("snapshot")));
    while fs::read(folder.join("snapshot")).ok().as_ref().is_none_or(|now| Some(now) == older) {
        log.read(|_| ()).await.unwrap();
    }
    log.stop().await.unwrap();
}

/// Starts the member with some files. Returns whether it refuses them.
async fn refuses(cluster: &Cluster, files: &Files, case: &str) -> bool {
    let folder = cluster.folder.path().join("s1");
    write_folder(&folder, files);
    match cluster.start("s1", Start::Existing, List::<u32>::default()).await {
        Ok(log) => {
            let backup = log.local_backup(cluster.folder.path().join("backup")).await.unwrap();
            assert_eq!(backup, u64::from(COMMANDS), "{case}");
            assert_eq!(log.propose(COMMANDS).await, Ok(backup + 1), "{case}");
            let list = log.read(List::all).await.unwrap();
            assert!(list.into_iter().eq((1..).zip(0..=COMMANDS)), "{case}");
            log.stop().await.unwrap();
            false
        }
        Err(failure) => {
            let is_named =
                matches!(&failure, Failure::File { path, .. } if path.starts_with(&folder));
            let has_remedy = failure.to_string().contains("let it join with an empty folder");
            assert!(is_named && has_remedy && failure.is_permanent(), "{case}: {failure}");
            true
        }
    }
}

/// A member that has run three times: its folder after a kill and after a stop, and older copies.
async fn history() -> (Cluster, [Files; 2], Vec<Files>) {
    let mut cluster = Cluster::new(1);
    cluster.settings.heartbeat = Duration::from_millis(5);
    cluster.settings.election_timeout = Duration::from_millis(10);
    let folder = cluster.folder.path().join("s1");
    let mut older = Vec::new();
    for commands in [0..15, 15..35] {
        stop_with_snapshot(fill(&cluster, commands).await, &folder, older.last()).await;
        older.push(files(&folder));
    }
    cluster.settings.snapshot_bytes = u64::MAX;
    let log = fill(&cluster, 35..COMMANDS - 5).await;
    older.push(files(&folder));
    for command in COMMANDS - 5..COMMANDS {
        log.propose(command).await.unwrap();
    }
    let killed = files(&folder);
    log.stop().await.unwrap();
    (cluster, [killed, files(&folder)], older)
}

#[tokio::test]
async fn no_damage_of_a_file_gives_a_wrong_answer() {
    let (cluster, ends, older) = history().await;
    for intact in ends {
        assert!(!refuses(&cluster, &intact, "intact").await);
        for (path, bytes) in &intact {
            for (damage, content) in damages(path, bytes, &older) {
                let mut files = intact.clone();
                files.remove(path);
                files.extend(content.map(|content| (path.clone(), content)));
                refuses(&cluster, &files, &format!("{} {damage}", path.display())).await;
            }
        }
    }
}

#[tokio::test]
async fn a_folder_without_its_node_or_its_archive_is_refused() {
    let (cluster, ends, _) = history().await;
    for lost in [&["node"][..], &["snapshot", "batches"], &["node", "member.json"]] {
        for mut files in ends.clone() {
            files.retain(|path, _| !lost.iter().any(|it| path.to_str().unwrap().starts_with(it)));
            assert!(refuses(&cluster, &files, &format!("{lost:?}")).await, "{lost:?}");
        }
    }
}

#[tokio::test]
async fn each_changed_bit_of_the_identity_is_found() {
    let cluster = Cluster::new(1);
    fill(&cluster, 0..1).await.stop().await.unwrap();
    let path = cluster.folder.path().join("s1/member.json");
    let intact = fs::read(&path).unwrap();
    for bit in 0..8 * intact.len() {
        let mut flipped = intact.clone();
        *flipped.get_mut(bit / 8).unwrap() ^= 1 << (bit % 8);
        fs::write(&path, flipped).unwrap();
        let opened = cluster.open("s1", List::<u32>::default()).await;
        assert!(matches!(opened, Err(Failure::File { path: named, .. }) if named == path), "{bit}");
    }
}
