//! Nodes with a data folder end at any time, and go on as if they had been slow.

use std::fs;
use std::io::Write;
use std::net::TcpStream;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use evc_runtime::{Header, Loc, Value};
use tokio::sync::SetOnce;
use tokio::task::yield_now;

use super::hostile::{framed, introduce};
use super::kit::{
    LIMIT, Messages, Running, client, config, exchange, msg, player, receive, send, try_start,
    within,
};
use crate::journal::entry::Entry;
use crate::journal::restore::Restorer;
use crate::journal::{self, BYTES_MAX, Journal};
use crate::{Cluster, Config, DataError, Directory, Observer, Options, RunError, Silent};

/// A folder of a test, which is removed at its end.
pub struct Folder(pub PathBuf);

impl Folder {
    pub fn new(name: &str) -> Self {
        let path = std::env::temp_dir().join(format!("evc-data-{}-{name}", std::process::id()));
        drop(fs::remove_dir_all(&path));
        Self(path)
    }
}

impl Drop for Folder {
    fn drop(&mut self) {
        drop(fs::remove_dir_all(&self.0));
    }
}

/// Starts nodes as soon as their last run has released the folder.
pub async fn start(config: &Config, folder: &Path, nodes: &[&str]) -> Running {
    let data = Some(folder.to_owned());
    let config = &Config { forgetful: Vec::new(), ..config.clone() };
    within(async {
        loop {
            let nodes = nodes.iter().map(|name| player(name)).collect();
            let options = |eyes| Options { data: data.clone(), ..Options::watched(eyes) };
            match try_start(config, nodes, false, options).await {
                Err(RunError::Data { source: DataError::Busy(_), .. }) => yield_now().await,
                running => return running.unwrap(),
            }
        }
    })
    .await
}

/// The error of a node that cannot start.
async fn refusal(config: &Config, folder: &Path, schema: Messages) -> DataError {
    let data = Some(folder.to_owned());
    let options = Options { data, ..Options::watched(Arc::new(Silent)) };
    match Cluster::builder(config, schema).nodes(vec![player("a")]).options(options).bind().await {
        Err(RunError::Data { source, .. }) => source,
        Err(error) => panic!("{error}"),
        Ok(_) => panic!("the node must not start"),
    }
}

#[tokio::test]
async fn a_killed_node_goes_on() {
    let config = config();
    let folder = Folder::new("killed");
    let mut client = client(&config).await;
    let mut running = start(&config, &folder.0, &["a", "b"]).await;
    // The node sends itself so many messages, one after the other.
    send(&client, "a", msg("again", 30_000)).await;
    for number in 1..4 {
        send(&client, "a", msg("burst", 1)).await;
        while receive(&mut client).await != "a done 1" {
            assert_eq!(number, 4, "it is killed before the last message");
        }
        running.kill().await;
        running = start(&config, &folder.0, &["a", "b"]).await;
    }
    assert_eq!(receive(&mut client).await, "a done 0");
    exchange(&mut client, 5).await;
    running.stop().await;
}

#[tokio::test]
async fn a_node_without_its_folder_is_refused() {
    let config = config();
    let folder = Folder::new("lost");
    let mut client = client(&config).await;
    let running = start(&config, &folder.0, &["a", "b"]).await;
    exchange(&mut client, 1).await;
    running.kill().await;
    fs::remove_dir_all(folder.0.join("a")).unwrap();
    // The other node has been started again, too, and still knows the first run.
    let running = start(&config, &folder.0, &["a", "b"]).await;
    assert!(
        matches!(running.failure().await, RunError::LostState { loc, .. } if loc.name() == "a")
    );
}

#[tokio::test]
async fn a_folder_belongs_to_one_program_and_specification() {
    let config = config();
    let folder = Folder::new("owner");
    let mut client = client(&config).await;
    let running = start(&config, &folder.0, &["a", "b"]).await;
    exchange(&mut client, 1).await;
    let elsewhere = super::kit::config();
    let busy = refusal(&elsewhere, &folder.0, Messages::new()).await;
    assert!(matches!(busy, DataError::Busy(_)), "{busy}");
    running.kill().await;
    start(&elsewhere, &folder.0, &["a"]).await.kill().await;
    let mut changed = busy;
    while matches!(changed, DataError::Busy(_)) {
        yield_now().await;
        changed = refusal(&elsewhere, &folder.0, Messages::of_another_specification()).await;
    }
    assert!(matches!(changed, DataError::Changed { what: "other messages", .. }), "{changed}");
    // A node that was stopped has stored its state, which is the same for both.
    start(&elsewhere, &folder.0, &["a"]).await.stop().await;
    let data = Some(folder.0.clone());
    let options = Options { data, ..Options::watched(Arc::new(Silent)) };
    let schema = Messages::of_another_specification();
    let nodes = vec![player("a")];
    assert!(
        Cluster::builder(&elsewhere, schema).nodes(nodes).options(options).bind().await.is_ok()
    );
}

#[tokio::test]
async fn a_node_waits_for_its_state_when_the_next_log_is_long() {
    let config = config();
    let folder = Folder::new("full");
    let schema = Messages::new();
    let (at, process) = player("a");
    let process = process.unwrap();
    let restorer = Restorer { at, config: &config, schema: &schema, process, predecessor: None };
    let mut journal = journal::open_and_recover(
        &folder.0,
        restorer,
        super::kit::opening(&Directory::from_config(&config)),
    )
    .unwrap()
    .journal;
    let long = msg("long", 100_000);
    let note = |journal: &mut Journal<_>| {
        journal.record(&schema, &Entry::Initial(&long));
        journal.flush_if_needed();
    };
    note(&mut journal);
    within(journal.changed()).await;
    let (write, written) = std::sync::mpsc::channel();
    journal.save_snapshot(None, move |_| written.recv().unwrap());
    let mut notes = 0;
    while !journal.is_full() {
        notes += 1;
        note(&mut journal);
        assert!(notes * 100_000 < BYTES_MAX + 200_000);
    }
    assert!(notes * 100_000 > BYTES_MAX - 200_000);
    write.send(vec![1, 2, 3]).unwrap();
    while journal.is_saving() || journal.is_full() {
        within(journal.changed()).await;
    }
    // Now another state can replace that log.
    assert!(journal.needs_snapshot());
    drop(within(journal.close()).await.unwrap());
    let contents = evc_store::read(&evc_store::Disk::reader(&folder.0.join("a"))).unwrap();
    let batches = contents.logs.iter().flat_map(|log| &log.batches);
    let bytes: usize = batches.map(Vec::len).sum();
    assert_eq!((contents.state, bytes / 100_000), (Some(vec![1, 2, 3]), notes));
}

#[tokio::test]
async fn a_node_that_cannot_write_ends_although_a_peer_is_not_reached() {
    let config = config();
    let folder = Folder::new("unwritable");
    let client = client(&config).await;
    let running = start(&config, &folder.0, &["a"]).await;
    fs::remove_dir_all(&folder.0).unwrap();
    // The node may end before it confirms the message.
    drop(client.send(Loc::new("a"), &msg("burst", 1), LIMIT).await);
    let error = running.failure().await;
    assert!(matches!(error, RunError::Data { source: DataError::Store(_), .. }), "{error}");
}

/// A peer that sends its next message while the node handles the last one. In the last event it
/// waits for the log.
struct Trickle {
    stream: OnceLock<TcpStream>,
    left: AtomicUsize,
    folder: PathBuf,
    is_logged: SetOnce<bool>,
}

impl Trickle {
    fn send(&self) {
        self.stream.get().unwrap().write_all(&framed(&msg("pong", 1))).unwrap();
    }
}

impl Observer for Trickle {
    fn wants_events(&self) -> bool {
        true
    }

    fn event(&self, _: Loc, _: Option<Loc>, _: &Header, _: &Value) {
        if self.left.fetch_sub(1, Ordering::Relaxed) > 0 {
            return self.send();
        }
        let is_logged = (0..LIMIT.as_millis() / 10).any(|_| {
            std::thread::sleep(Duration::from_millis(10));
            let kept = evc_store::read(&evc_store::Disk::reader(&self.folder)).unwrap();
            kept.logs.iter().any(|log| !log.batches.is_empty())
        });
        self.is_logged.set(is_logged).unwrap();
    }
}

/// Before it writes, an idle node looks for further messages, and here it always finds one.
#[tokio::test]
async fn a_trickle_of_messages_does_not_postpone_the_log() {
    let folder = Folder::new("trickle");
    let config = config();
    let trickle = Arc::new(Trickle {
        stream: OnceLock::new(),
        left: AtomicUsize::new(200),
        folder: folder.0.join("a"),
        is_logged: SetOnce::new(),
    });
    let options = |_| Options { data: Some(folder.0.clone()), ..Options::watched(trickle.clone()) };
    let nodes = try_start(&config, vec![player("a")], true, options).await.unwrap();
    let stream = introduce(&config, "b").await.into_std().unwrap();
    stream.set_nodelay(true).unwrap();
    trickle.stream.set(stream).unwrap();
    trickle.send();
    assert!(*within(trickle.is_logged.wait()).await);
    nodes.stop().await;
}
