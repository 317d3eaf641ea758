//! Nodes whose thread is blocked still answer for their health, and end when they are told to.

use std::fs;
use std::io::{Read, Write};
use std::net::TcpStream;
use std::process::Stdio;

use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;

use crate::cluster::{free_port, wait_for};
use crate::command::{evc, folder};

/// One event with more outputs than a pipe holds.
const SPECIFICATION: &str = r"specification echo
parameter n : Loc
parameter client : Loc
import from-upto map
input ask : Int
output told : Int
main ((\slf. \k. (map (\i. told'send client i) (from-upto 0 k))/~) o ask'base) @ {n}
";

/// The status of a page.
fn status(port: u16, page: &str) -> String {
    let mut stream = TcpStream::connect(("127.0.0.1", port)).expect("the node serves its pages");
    write!(stream, "GET {page} HTTP/1.0\r\n\r\n").expect("it reads requests");
    let mut answer = String::new();
    stream.read_to_string(&mut answer).expect("it answers");
    answer.split(' ').nth(1).expect("an answer has a status").to_owned()
}

#[test]
fn a_node_whose_output_is_not_read_answers_and_ends() {
    let folder = folder("blocked output");
    let [node, client, metrics] = [(); 3].map(|()| free_port());
    let config = format!(
        "[locations]\nn = '127.0.0.1:{node}'\nclient = '127.0.0.1:{client}'\n\
         [groups]\nexternal = ['client']\n[parameters]\nn = 'n'\nclient = 'client'\n\
         [[messages]]\nto = 'n'\nheader = 'ask'\nvalue = '60000'\n"
    );
    fs::write(folder.join("echo.evml"), SPECIFICATION).expect("a new folder");
    fs::write(folder.join("echo.toml"), config).expect("a new folder");
    let address = format!("127.0.0.1:{metrics}");
    let mut command = evc(&["run", "echo.evml", "--config", "echo.toml", "--metrics", &address]);
    command.current_dir(&folder).stdout(Stdio::piped()).stderr(Stdio::null());
    let mut child = command.spawn().expect("evc is built");
    let mut output = child.stdout.take().expect("it is a pipe");
    // The event has begun, and cannot end.
    output.read_exact(&mut [0]).expect("it prints outputs");
    assert_eq!([status(metrics, "/health"), status(metrics, "/ready")], ["200", "200"]);

    let pid = Pid::from_raw(child.id().cast_signed());
    kill(pid, Signal::SIGTERM).expect("it runs");
    wait_for("the stop", || (status(metrics, "/ready") == "503").then_some(()));
    assert_eq!(status(metrics, "/health"), "200");

    kill(pid, Signal::SIGTERM).expect("it runs");
    assert_eq!(child.wait().expect("it was started").code(), Some(0));
}
