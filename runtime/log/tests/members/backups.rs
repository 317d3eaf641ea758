//! Backups to one path that overlap, are cancelled, or were interrupted by a kill, and their check.

use std::fs::{self, File};
use std::io::{self, Read, Write};
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};

use evc_log::{Failure, Log, Start, StateMachine, WriteTo, check_backup, write_backup};
use tempfile::TempDir;
use tokio::sync::{mpsc, oneshot};
use tokio::task::JoinHandle;
use tokio::time::sleep;

use crate::cluster::{Cluster, Program};

/// A channel whose snapshot waits until it is dropped.
type Gate = oneshot::Sender<()>;

/// A state machine whose snapshots each send the test a gate when they have begun their file.
#[derive(Clone)]
struct Gated(mpsc::UnboundedSender<Gate>);

impl WriteTo for Gated {
    fn write_to(self, out: &mut dyn Write) -> io::Result<()> {
        let (gate, opened) = oneshot::channel();
        self.0.send(gate).unwrap();
        opened.blocking_recv().unwrap_err();
        out.write_all(b"state")
    }
}

impl StateMachine for Gated {
    type Command = ();
    type Reply = ();
    type Snapshot = Self;

    fn apply(&mut self, _: u64, (): ()) -> io::Result<()> {
        Ok(())
    }

    fn snapshot(&mut self) -> io::Result<Self> {
        Ok(self.clone())
    }

    fn restore(&mut self, _: u64, _: &mut dyn Read) -> io::Result<()> {
        Ok(())
    }
}

/// A backup that waits in the middle of its file.
struct Backup {
    call: JoinHandle<Result<u64, Failure>>,
    gate: Gate,
}

impl Backup {
    async fn finish(self) -> u64 {
        drop(self.gate);
        self.call.await.unwrap().unwrap()
    }
}

/// A member with a folder for its backups.
struct Member {
    log: Log<Gated>,
    gates: mpsc::UnboundedReceiver<Gate>,
    backups: TempDir,
}

impl Member {
    async fn open(cluster: &Cluster) -> Self {
        let (sender, gates) = mpsc::unbounded_channel();
        let log = cluster.open("s1", Gated(sender)).await.unwrap();
        Self { log, gates, backups: tempfile::tempdir().unwrap() }
    }

    fn path(&self) -> PathBuf {
        self.backups.path().join("backup")
    }

    /// Applies one more command, and begins a backup.
    async fn begin(&mut self) -> Backup {
        self.log.propose(()).await.unwrap();
        let log = self.log.clone();
        let path = self.path();
        let call = tokio::spawn(async move { log.local_backup(path).await });
        Backup { call, gate: self.gates.recv().await.unwrap() }
    }

    /// The number of commands that a restore gives.
    async fn restored(&self) -> u64 {
        let cluster = Cluster::new(1);
        let machine = Gated(mpsc::unbounded_channel().0);
        let log = cluster.start("s1", Start::Restore(self.path()), machine).await.unwrap();
        log.stop().await.unwrap();
        log.status().applied
    }
}

fn count_files(folder: impl AsRef<Path>) -> usize {
    fs::read_dir(folder).unwrap().count()
}

#[tokio::test]
async fn a_cancelled_backup_leaves_the_old_file_while_its_retry_runs() {
    let cluster = Cluster::new(1);
    let mut member = Member::open(&cluster).await;
    assert_eq!(member.begin().await.finish().await, 1);
    let Backup { call, gate } = member.begin().await;
    call.abort();
    call.await.unwrap_err();
    let retry = member.begin().await;
    let files = count_files(&member.backups);
    drop(gate);
    while count_files(&member.backups) == files {
        sleep(Duration::from_millis(5)).await;
    }
    assert_eq!(member.restored().await, 1);
    assert_eq!(retry.finish().await, 3);
    assert_eq!(member.restored().await, 3);
}

#[tokio::test]
async fn of_concurrent_backups_each_is_whole_and_the_newest_stays() {
    let cluster = Cluster::new(1);
    let mut member = Member::open(&cluster).await;
    let first = member.begin().await;
    let second = member.begin().await;
    let third = member.begin().await;
    for (backup, expected) in [(first, 1), (third, 3), (second, 3)] {
        assert_eq!(backup.finish().await, expected);
        assert_eq!(member.restored().await, expected);
    }
    assert_eq!(count_files(&member.backups), 1);
}

#[test]
fn a_backup_removes_only_old_drafts_of_its_own_path() {
    let folder = tempfile::tempdir().unwrap();
    let names = ["a.0123456789abcdef.new", "b.0123456789abcdef.new", "a.1.new"];
    let paths = names.map(|name| folder.path().join(name));
    for path in &paths {
        File::create(path).unwrap().set_modified(SystemTime::UNIX_EPOCH).unwrap();
    }
    write_backup(&folder.path().join("a"), Vec::new()).unwrap();
    assert_eq!(paths.map(|path| path.exists()), [false, true, true]);
}

#[tokio::test]
async fn a_check_decodes_both_formats_and_finds_each_changed_byte_and_each_cut() {
    for (version, format) in [(0, 1), (3, 2)] {
        let cluster = Cluster::new(1);
        let path = cluster.folder.path().join("backup");
        let log = cluster.open("s1", Program::new(version)).await.unwrap();
        log.propose(version).await.unwrap();
        log.local_backup(&path).await.unwrap();
        let backup = check_backup(&path, |_, from| io::read_to_string(from)).unwrap();
        assert_eq!((backup.index, backup.command_version), (1, version));
        assert_eq!(backup.state, format!("[[1,{version}]]"));

        let bytes = fs::read(&path).unwrap();
        assert_eq!(bytes.get(7), Some(&format));
        for place in 0..bytes.len() {
            let mut changed = bytes.clone();
            *changed.get_mut(place).unwrap() ^= 1 << (place % 8);
            for damaged in [&changed, bytes.get(..place).unwrap()] {
                fs::write(&path, damaged).unwrap();
                assert!(check_backup(&path, |_, _| Ok(())).is_err(), "{place}");
            }
        }
    }
}
