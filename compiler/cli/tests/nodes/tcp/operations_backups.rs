//! The procedures of `operations.md` for data folders, and its table of alerts.

use std::fs;
use std::io::{Read, Write};
use std::net::TcpStream;
use std::path::PathBuf;
use std::process::Command;

use crate::cluster::{Node, free_port, wait_for};
use crate::command::{end_of, evc, folder, root};

/// The desk numbers the tickets, and the window hands them out.
const TICKETS: &str = "specification tickets
parameter desk : Loc
parameter window : Loc
parameter user : Loc
input take : Unit
internal issued : Int
output ticket : Int
process Desk = \\slf. 1 on take slf () n = (n + 1, {issued'send window n}) ;;
class Window = (\\slf. \\n. {ticket'send user n}) o issued'base ;;
main Desk @ {desk} || Window @ {window}
";

/// The files of a cluster with the nodes `a` and `b`.
struct Site {
    folder: PathBuf,
    /// The port of the metrics of `a`.
    metrics: u16,
}

impl Site {
    fn new(name: &str) -> Self {
        let folder = folder(name);
        let [a, b, user, metrics] = std::array::from_fn(|_| free_port());
        let config = format!(
            "[locations]\na = '127.0.0.1:{a}'\nb = '127.0.0.1:{b}'\nuser = '127.0.0.1:{user}'\n\
             [groups]\nexternal = ['user']\n[parameters]\ndesk = 'a'\nwindow = 'b'\nuser = 'user'\n"
        );
        fs::write(folder.join("tickets.toml"), config).expect("a new folder");
        fs::write(folder.join("tickets.evml"), TICKETS).expect("a new folder");
        Self { folder, metrics }
    }

    fn evc(&self, command: &str) -> Command {
        let mut command = evc(&[command, "tickets.evml", "--config", "tickets.toml"]);
        command.current_dir(&self.folder);
        command
    }

    fn start(&self, node: &str) -> Node {
        self.start_with(node, &[])
    }

    fn start_with(&self, node: &str, options: &[&str]) -> Node {
        let mut command = self.evc("run");
        command.args(options);
        command.args(["--node", node, "--data", "data"]);
        if node == "a" {
            command.args(["--metrics", &format!("127.0.0.1:{}", self.metrics)]);
        }
        Node::start(&mut command, &self.folder, node)
    }

    /// Takes a ticket, and waits until the window has handed out this one.
    fn take(&self, window: &Node, ticket: u32) {
        let sent =
            end_of(self.evc("send").args(["--to", "a", "--timeout", "120", "take", "()"]), b"");
        assert_eq!(sent.status, Some(0), "{}", sent.err);
        let line = format!("b -> user  ticket {ticket}\n");
        wait_for(&line, || window.out().ends_with(&line).then_some(()));
    }

    fn shell(&self, script: &str) {
        let status = Command::new("sh").args(["-ec", script]).current_dir(&self.folder).status();
        assert!(status.expect("there is a shell").success(), "{script}");
    }

    /// Waits until a page of `a` contains a text, and returns the whole answer.
    fn page(&self, path: &str, text: &str) -> String {
        wait_for(text, || {
            let mut stream = TcpStream::connect(("127.0.0.1", self.metrics)).ok()?;
            write!(stream, "GET {path} HTTP/1.0\r\n\r\n").ok()?;
            let mut page = String::new();
            stream.read_to_string(&mut page).ok()?;
            page.contains(text).then_some(page)
        })
    }
}

fn stop(mut node: Node) {
    node.signal("TERM");
    assert_eq!(node.end(), Some(0), "{}", node.log());
}

#[test]
fn a_backup_is_restored_as_a_whole() {
    let site = Site::new("backup");
    let start = || ["a", "b"].map(|node| site.start(node));
    for (ticket, script) in
        [(1, "cp -R data backup"), (2, "rm -r data; cp -R backup data"), (2, ":")]
    {
        let [a, b] = start();
        site.take(&b, ticket);
        site.page("/ready", "200 OK");
        stop(a);
        stop(b);
        site.shell(script);
    }
}

#[test]
fn a_node_is_moved_and_an_old_copy_is_replaced() {
    let site = Site::new("moved");
    let a = site.start("a");
    let b = site.start("b");
    site.take(&b, 1);
    stop(a);
    site.shell("mv data/a old; cp -R old data/a");
    let a = site.start("a");
    site.take(&b, 2);
    stop(a);

    site.shell("mv data/a newest; cp -R old data/a");
    for _ in 0..2 {
        let a = site.start("a");
        let page = site.page("/ready", "a is not ready: lost state");
        assert!(page.contains(" 503 "), "{page}");
        site.page("/metrics", "evc_unready{node=\"a\",cause=\"lost state\"} 1");
        wait_for("the reason", || a.log().contains("an old copy").then_some(()));
        stop(a);
    }
    site.shell("test -f data/a/refused; rm -r data/a; mv newest data/a");
    let _a = site.start("a");
    site.take(&b, 3);
}

#[test]
#[ignore = "slow"]
fn a_copy_runs_without_its_peer_and_a_wrong_mark_is_removed() {
    let site = Site::new("overridden");
    for script in ["mv data other", "mv data/a right; cp -R other/a data/a; rm -f data/a/origin"] {
        let a = site.start("a");
        let b = site.start("b");
        site.take(&b, 1);
        stop(a);
        stop(b);
        site.shell(script);
    }
    let a = site.start("a");
    site.page("/ready", "200 OK");
    // The folder of the other cluster knows another `b`.
    let b = site.start("b");
    wait_for("the mark", || b.log().contains("remove `data/b/refused`").then_some(()));
    stop(a);
    stop(b);
    site.shell("rm -r data/a data/b/refused; mv right data/a");
    let _a = site.start("a");
    let b = site.start("b");
    site.take(&b, 2);
}

#[test]
fn each_alert_is_a_metric() {
    let site = Site::new("alerts");
    site.shell(&format!(
        "'{}' certs --config tickets.toml >>tickets.toml",
        env!("CARGO_BIN_EXE_evc")
    ));
    let _a = site.start_with("a", &["--open", "--gateway", &format!("127.0.0.1:{}", free_port())]);
    let metrics = site.page("/metrics", "evc_unready");
    let manual = fs::read_to_string(root().join("stdlib/doc/reference/operations.md"));
    let manual = manual.expect("the page is there");
    let cells = manual.lines().filter_map(|line| line.strip_prefix("| `")?.split('`').next());
    let alerts: Vec<_> = cells.filter(|cell| cell.starts_with("evc_")).collect();
    for alert in &alerts {
        let (name, labels) = alert.split_once('{').unwrap_or((alert, ""));
        let is_it = |line: &str| line.contains(name) && line.contains(labels);
        assert!(metrics.lines().any(is_it), "{alert} is not in\n{metrics}");
    }
    for reason in evc_net::Unready::ALL {
        let alert = format!("evc_unready{{cause=\"{}\"}}", reason.cause());
        assert!(alerts.contains(&alert.as_str()), "the page lacks {alert}");
    }
}
