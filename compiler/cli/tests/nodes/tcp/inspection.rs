//! The state of a node, on loopback and in its folder.

use std::fs;
use std::io::{Read, Write};
use std::net::TcpStream;

use expect_test::expect;

use crate::cluster::{Node, free_port, wait_for};
use crate::command::{end_of, evc, folder, root};

const SPECIFICATION: &str = r"specification tally
input add : Int
internal was : Int * Int List
type Tally = {sum : Int; all : Int List}
process Tally = \slf. {sum := 0; all := []}
  on add slf n s = ({sum := s.sum + n; all := n . s.all}, {was'send slf (s.sum, s.all)})
  on was slf _ s = s ;;
main Tally
";

/// The first line and the body of a page.
fn page(address: &str, host: &str, path: &str) -> String {
    let mut stream = wait_for("the page", || TcpStream::connect(address).ok());
    write!(stream, "GET {path} HTTP/1.1\r\nHost: {host}\r\nConnection: close\r\n\r\n")
        .expect("it is open");
    let mut text = String::new();
    stream.read_to_string(&mut text).expect("it is open");
    let (head, body) = text.split_once("\r\n\r\n").expect("a response has a head");
    format!("{path}: {} {}\n", head.lines().next().expect("it has a status"), body.trim_end())
}

#[test]
fn a_running_node_and_the_folder_of_a_killed_one_show_the_state() {
    let home = folder("inspection");
    let [a, address] = [(); 2].map(|()| format!("127.0.0.1:{}", free_port()));
    let add = |n| format!("[[messages]]\nto = 'a'\nheader = 'add'\nvalue = '{n}'\n");
    let config = format!("[locations]\na = '{a}'\n{}{}", add(2), add(3));
    fs::write(home.join("tally.evml"), SPECIFICATION).expect("the folder is new");
    fs::write(home.join("tally.toml"), config).expect("the folder is new");
    let command = |first: &[&str], more: &[&str]| {
        let mut command = evc(first);
        command.args(["tally.evml", "--config", "tally.toml"]).args(more).current_dir(&home);
        command
    };
    let mut node = command(&["run"], &["--data", "data", "--inspect", &address, "--open"]);
    let mut node = Node::start(&mut node, &home, "a");
    let local = |path| page(&address, &address, path);
    wait_for("the sum", || local("/state/a/Tally.sum").ends_with(" 5\n").then_some(()));
    let mut shown = ["/state", "/state/b", "/state/a/Tally.sun"].map(local).concat();
    shown += &["/state/%61/Tally%2Esum", "/state/Z%C3%BCrich%202"].map(local).concat();
    shown += &page(&address, "example.org", "/state");
    node.kill();
    for more in [&["--state"][..], &["--state", "Tally.all"], &["--state", "Taly"]] {
        let ended = end_of(&mut command(&["log", "data"], more), b"");
        shown += &format!("{more:?}: {:?}\n{}{}", ended.status, ended.out, ended.err);
    }
    shown += &end_of(&mut command(&["run"], &["--inspect", "0.0.0.0:1"]), b"").err;
    expect![[r#"
        /state: HTTP/1.1 200 OK {"a":{"Tally":{"sum":5,"all":[3,2]}}}
        /state/b: HTTP/1.1 404 Not Found `b` does not run in this program
        /state/a/Tally.sun: HTTP/1.1 404 Not Found there is no field `sun`: did you mean `sum`?
        /state/%61/Tally%2Esum: HTTP/1.1 200 OK 5
        /state/Z%C3%BCrich%202: HTTP/1.1 404 Not Found `Zürich 2` does not run in this program
        /state: HTTP/1.1 403 Forbidden the header `Host` has to name a loopback address
        ["--state"]: Some(0)
        a: Tally = {sum := 5; all := [3; 2]}
        ["--state", "Tally.all"]: Some(0)
        a: Tally.all = [3; 2]
        ["--state", "Taly"]: Some(1)
        error: the state has no part `Taly`: did you mean `Tally`?
        error: `--inspect 0.0.0.0:1`: 0.0.0.0 is not a loopback address, and this connection has no TLS; use 127.0.0.1:1 or [::1]:1
    "#]].assert_eq(&shown);
}

#[test]
fn the_service_of_the_manual_shows_its_notes() {
    let home = folder("inspection-board");
    let given = |path: &str| evc_tests::read(&root().join(path));
    let with_port = |text: String, port: &&str| text.replace(port, &free_port().to_string());
    let config = ["7200", "7201", "7202"].iter().fold(given("tests/service/board.toml"), with_port);
    let note = "[[messages]]\nto = 'r'\nheader = 'request'\n\
                value = '{client := user; id := 1; notes := [\"hello\"]}'\n";
    fs::write(home.join("board.evml"), given("tests/service/board.evml")).expect("it is new");
    fs::write(home.join("board.toml"), config + note).expect("it is new");
    let address = format!("127.0.0.1:{}", free_port());
    let mut nodes =
        evc(&["run", "board.evml", "--config", "board.toml", "--inspect", &address, "--open"]);
    let _nodes = Node::start(nodes.current_dir(&home), &home, "board");
    let manual = given("stdlib/doc/service.md");
    let path =
        manual.lines().find_map(|line| line.strip_prefix("curl --unix-socket s.sock localhost"));
    let path = path.expect("the page reads the state");
    let has_note = || page(&address, &address, path).ends_with("200 OK [\"hello\"]\n");
    wait_for("the note", || has_note().then_some(()));
}
