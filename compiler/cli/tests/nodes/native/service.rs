//! The page "A service in Rust", step by step.

use std::fs;
use std::io::{Read, Write};
use std::net::TcpStream;
use std::path::Path;
use std::process::Command;

use crate::cluster::{Node, free_port, wait_for};
use crate::command::{end_of, evc, folder, root};

/// The status and the body of the response to a request, if the front listens.
fn ask(port: u16, method: &str, body: &str) -> Option<String> {
    let mut stream = TcpStream::connect(("127.0.0.1", port)).ok()?;
    let head = "HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Type: application/json";
    write!(stream, "{method} / {head}\r\nContent-Length: {}\r\n\r\n{body}", body.len()).ok()?;
    let mut response = String::new();
    stream.read_to_string(&mut response).ok()?;
    Some(format!("{} {}", response.split(' ').nth(1)?, response.split_once("\r\n\r\n")?.1))
}

#[test]
#[ignore = "campaign"]
fn the_service_of_the_manual_is_built_and_survives_a_kill() {
    let home = folder("service");
    assert_eq!(end_of(evc(&["new", "board"]).current_dir(&home), b"").status, Some(0));
    let project = home.join("board");
    let given = |name: &str| evc_tests::read(&root().join("tests/service").join(name));
    let write = |path: &str, text: &str| fs::write(project.join(path), text).expect("it is new");
    let manifest = evc_tests::read(&project.join("Cargo.toml"));
    let (head, _) = manifest.split_once("[dependencies]").expect("it has dependencies");
    let ports = ["7200", "7201", "7202"];
    let config = ports
        .iter()
        .fold(given("board.toml"), |text, old| text.replace(old, &free_port().to_string()));
    fs::remove_dir_all(project.join("tests")).expect("it has a test");
    fs::create_dir(project.join("src/bin")).expect("it is new");
    write("Cargo.toml", &(head.to_owned() + &given("dependencies.toml")));
    write("board.evml", &given("board.evml"));
    write("board.toml", &config);
    write("src/main.rs", &given("main.rs"));
    write("src/bin/front.rs", &given("front.rs"));

    let own = Path::new(env!("CARGO_BIN_EXE_evc")).parent().expect("it is in a folder").to_owned();
    let path = std::env::var_os("PATH").expect("cargo is on it");
    let path = std::env::join_paths([own].into_iter().chain(std::env::split_paths(&path)));
    let target = Path::new(env!("CARGO_TARGET_TMPDIR")).join("service");
    let mut cargo = Command::new("cargo");
    cargo.arg("build").env("PATH", path.expect("it was split")).env("CARGO_TARGET_DIR", &target);
    let built = cargo.current_dir(&project).output().expect("cargo runs");
    let said = String::from_utf8_lossy(&built.stderr);
    assert!(built.status.success() && !said.contains("warning"), "{said}");

    let start = |program: &str, name: &str, arguments: &[&str]| {
        let mut command = Command::new(target.join("debug").join(program));
        Node::start(command.args(arguments).current_dir(&project), &home, name)
    };
    let node = |name| start("board", name, &["--node", name, "--data", "data"]);
    let [_relay, mut store] = ["r", "s"].map(node);
    let port = free_port();
    let _front = start("front", "front", &[&port.to_string()]);
    let lists = |notes: &str| {
        let is_it = |response: &String| *response == format!("200 [{notes}]");
        wait_for("the notes", || ask(port, "GET", "").filter(is_it));
    };
    lists("");
    let note = r#"{"author":"Ann","text":"hello"}"#;
    assert_eq!(ask(port, "POST", note), Some(format!("200 [{note}]")));
    store.kill();
    assert_eq!(ask(port, "POST", note).as_deref(), Some("504 "));
    let _store = node("s");
    lists(&format!("{note},{note}"));
}
