//! Nodes that reach each other through Unix sockets.

use std::fs;
use std::os::unix::fs::FileTypeExt;
use std::os::unix::net::UnixListener;
use std::path::Path;

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::UnixStream;
use tokio::task::yield_now;

use super::data::Folder;
use super::faults::refused;
use super::kit::{Running, Seen, client, exchange, start, within};
use crate::Config;
use crate::addresses::Moves;

/// A new folder, and the locations of the tests with sockets in it.
fn sockets(test: &str) -> (Folder, Config) {
    let folder = Folder::new(test);
    fs::create_dir(&folder.0).unwrap();
    let config = config(&folder.0);
    (folder, config)
}

fn config(folder: &Path) -> Config {
    let at = |name| format!("{name} = 'unix:{}/{name}'\n", folder.display());
    let places = ["a", "b", "client"].map(at).concat();
    let text = format!("boot = false\n[locations]\n{places}[groups]\nexternal = ['client']");
    Config::parse("test.toml", &text).unwrap()
}

fn names(folder: &Path) -> Vec<String> {
    let name = |entry: fs::DirEntry| entry.file_name().into_string().unwrap();
    let mut names: Vec<_> = fs::read_dir(folder).unwrap().map(|it| name(it.unwrap())).collect();
    names.sort_unstable();
    names
}

/// Waits until the folder contains these files: tasks may still remove theirs.
async fn only(folder: &Path, expected: &[&str]) {
    within(async {
        while names(folder) != expected {
            yield_now().await;
        }
    })
    .await;
}

#[tokio::test]
async fn nodes_talk_and_remove_their_sockets() {
    let (folder, config) = sockets("unix-talk");
    // In programs of their own: between nodes of one program, there is no socket.
    let a = start(&config, &["a"]).await;
    let b = start(&config, &["b"]).await;
    let mut client = client(&config).await;
    assert_eq!(names(&folder.0), ["a", "b", "client"]);
    exchange(&mut client, 5).await;
    a.stop().await;
    b.stop().await;
    assert_eq!(names(&folder.0), ["client"]);
}

#[tokio::test]
async fn a_socket_that_was_left_behind_is_replaced() {
    let (folder, config) = sockets("unix-left");
    // The system does not remove the file with the socket.
    drop(UnixListener::bind(folder.0.join("a")).unwrap());
    assert_eq!(names(&folder.0), ["a"]);
    let nodes = start(&config, &["a", "b"]).await;
    exchange(&mut client(&config).await, 5).await;
    nodes.stop().await;
}

#[tokio::test]
async fn nothing_else_is_replaced() {
    let (folder, config) = sockets("unix-taken");
    let path = folder.0.join("a");
    let start = format!("cannot listen for `a` at unix:{}: ", path.display());
    let holder = UnixListener::bind(&path).unwrap();
    let error = refused(&config, "a").await;
    assert_eq!(error.exit_code(), 2);
    let text = error.to_string();
    assert!(text.starts_with(&start) && text.contains("in use"), "{text}");
    assert!(fs::symlink_metadata(&path).unwrap().file_type().is_socket());
    drop(holder);
    fs::remove_file(&path).unwrap();

    fs::write(&path, "important").unwrap();
    let text = refused(&config, "a").await.to_string();
    assert_eq!(text, start + "the path exists and is not a socket");
    assert_eq!(fs::read_to_string(&path).unwrap(), "important");
}

#[tokio::test]
async fn a_node_removes_no_socket_of_another() {
    let (folder, config) = sockets("unix-other");
    let nodes = start(&config, &["a"]).await;
    let path = folder.0.join("a");
    fs::remove_file(&path).unwrap();
    // While the first socket exists, the system gives its number to no other file.
    let _other = UnixListener::bind(&path).unwrap();
    nodes.stop().await;
    assert_eq!(names(&folder.0), ["a"]);
}

async fn moved(running: &Running, to: &Config) {
    let Moves { moved, unknown } = running.addresses.change(to);
    assert_eq!((moved.len(), unknown.len()), (3, 0));
}

#[tokio::test]
async fn nodes_move_between_ports_and_sockets() {
    let (folder, sockets) = sockets("unix-move");
    let ports = super::kit::config();
    let nodes = start(&ports, &["a", "b"]).await;
    exchange(&mut client(&ports).await, 1).await;
    moved(&nodes, &sockets).await;
    exchange(&mut client(&sockets).await, 2).await;
    only(&folder.0, &["a", "b"]).await;
    moved(&nodes, &ports).await;
    exchange(&mut client(&ports).await, 3).await;
    only(&folder.0, &[]).await;
    nodes.stop().await;
}

#[tokio::test]
async fn garbage_closes_only_its_connection() {
    let (folder, config) = sockets("unix-garbage");
    let mut nodes = start(&config, &["a", "b"]).await;
    let mut peer = UnixStream::connect(folder.0.join("a")).await.unwrap();
    peer.write_all(b"GET / HTTP/1.1\r\n\r\n").await.unwrap();
    nodes.until(Seen::Rejected("rejected: garbage")).await;
    let mut rest = Vec::new();
    // The system may reset the connection.
    drop(within(peer.read_to_end(&mut rest)).await);
    assert!(rest.is_empty());
    exchange(&mut client(&config).await, 1).await;
    nodes.stop().await;
}
