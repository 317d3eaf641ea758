//! Nodes that meet a blocked file or an endless step: they serve their peers where they can, answer
//! for their health, and end at the first signal.

use std::fs::{self, File};
use std::io::{Read, Write};
use std::net::TcpStream;
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};

use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;

use crate::cluster::{free_port, wait_for};
use crate::command::{end_of, evc, folder};

/// `flood` has many long outputs, `spin` takes days, and `ping` is answered.
const SPECIFICATION: &str = r"specification echo
parameter n : Loc
parameter client : Loc
parameter sink : Loc
import from-upto map list_accum
input flood : Int * String
input spin : Int
input ping : Int
output told : String
output pong : Int
let sum k start = list_accum (\s. \i. s + i / k) start (from-upto 0 k) ;;
let nested k inner start = list_accum (\s. \_. inner s) start (from-upto 0 k) ;;
class Flood = (\slf. \(k, text). (map (\_. told'send sink text) (from-upto 0 k))/~) o flood'base ;;
class Spin = (\slf. \k. {pong'send client (nested k (nested k (sum k)) 0)}) o spin'base ;;
main (Flood || Spin || ((\slf. \k. {pong'send client k}) o ping'base)) @ {n}
";

/// The files and the port of the metrics of a node.
struct Echo {
    folder: PathBuf,
    metrics: u16,
}

/// A process that is killed if the test fails.
struct Running(Child);

impl Drop for Running {
    fn drop(&mut self) {
        // It may have ended.
        drop(self.0.kill());
    }
}

impl Running {
    fn signal(&self, signal: Signal) {
        kill(Pid::from_raw(self.0.id().cast_signed()), signal).expect("it runs");
    }

    fn status(&mut self) -> Option<i32> {
        wait_for("the end", || self.0.try_wait().expect("it was started")).code()
    }

    fn ends_at_the_first_signal(&mut self) {
        self.signal(Signal::SIGTERM);
        assert_eq!(self.status(), Some(0));
    }
}

impl Echo {
    fn new(name: &str) -> Self {
        let folder = folder(name);
        let [node, client, sink, metrics] = [(); 4].map(|()| free_port());
        let config = format!(
            "[locations]\nn = '127.0.0.1:{node}'\nclient = '127.0.0.1:{client}'\n\
             sink = '127.0.0.1:{sink}'\n[groups]\nexternal = ['client', 'sink']\n\
             [parameters]\nn = 'n'\nclient = 'client'\nsink = 'sink'\n"
        );
        fs::write(folder.join("echo.evml"), SPECIFICATION).expect("a new folder");
        fs::write(folder.join("node.toml"), &config).expect("a new folder");
        fs::write(folder.join("client.toml"), &config).expect("a new folder");
        Self { folder, metrics }
    }

    /// The command of the node, which logs to a file.
    fn command(&self, more: &[&str]) -> Command {
        let address = format!("127.0.0.1:{}", self.metrics);
        let mut command =
            evc(&["run", "echo.evml", "--config", "node.toml", "--metrics", &address]);
        let log = File::create(self.folder.join("log")).expect("a new folder");
        command.args(more).current_dir(&self.folder).stdout(Stdio::null()).stderr(log);
        command
    }

    fn start(&self, command: &mut Command) -> Running {
        let running = Running(command.spawn().expect("evc is built"));
        wait_for("the start", || self.page("/ready").filter(|page| page.contains(" 200 ")));
        running
    }

    fn page(&self, path: &str) -> Option<String> {
        let mut stream = TcpStream::connect(("127.0.0.1", self.metrics)).ok()?;
        write!(stream, "GET {path} HTTP/1.0\r\n\r\n").expect("it reads requests");
        let mut answer = String::new();
        stream.read_to_string(&mut answer).expect("it answers");
        Some(answer)
    }

    fn is_healthy(&self) -> bool {
        self.page("/health").is_some_and(|page| page.contains(" 200 "))
    }

    fn log(&self) -> String {
        fs::read_to_string(self.folder.join("log")).expect("it was made before the node")
    }

    fn send(&self, message: &[&str]) -> Option<i32> {
        let mut command = evc(&["send", "echo.evml", "--config", "client.toml", "--to", "n"]);
        command.args(["--from", "client", "--timeout", "100"]).args(message);
        end_of(command.current_dir(&self.folder), b"").status
    }

    /// Makes the node print 20 MB.
    fn flood(&self) {
        let body = format!("(200, \"{}\")", "x".repeat(100_000));
        assert_eq!(self.send(&["flood", &body]), Some(0));
    }

    fn serves(&self) {
        assert_eq!(self.send(&["ping", "1", "--wait", "pong"]), Some(0));
        assert!(self.is_healthy());
    }
}

#[test]
#[ignore = "slow"]
fn an_output_that_is_not_read_stops_nothing() {
    let echo = Echo::new("blocked output");
    let mut node = echo.start(echo.command(&[]).stdout(Stdio::piped()));
    echo.flood();
    echo.serves();
    assert!(echo.log().contains("outputs are sent, but not printed"), "{}", echo.log());
    node.ends_at_the_first_signal();
}

#[test]
#[ignore = "slow"]
fn a_log_that_is_not_read_stops_nothing() {
    let echo = Echo::new("blocked log");
    let mut node = echo.start(echo.command(&["--log", "trace"]).stderr(Stdio::piped()));
    // The log shows the message, which is longer than a pipe holds.
    echo.flood();
    echo.serves();
    node.ends_at_the_first_signal();
}

#[test]
fn a_configuration_that_cannot_be_read_again_stops_nothing() {
    let echo = Echo::new("blocked configuration");
    let mut node = echo.start(&mut echo.command(&[]));
    let config = echo.folder.join("node.toml");
    fs::remove_file(&config).expect("it is there");
    assert!(Command::new("mkfifo").arg(&config).status().expect("there is `mkfifo`").success());
    node.signal(Signal::SIGHUP);
    // This returns when the node has opened the pipe, which then stays silent.
    let _pipe = File::create(&config).expect("it is there");
    echo.serves();
    node.ends_at_the_first_signal();
}

#[test]
#[ignore = "slow"]
fn a_node_in_an_endless_step_is_healthy_and_ends() {
    let echo = Echo::new("endless step");
    let config = echo.folder.join("node.toml");
    let text = fs::read_to_string(&config).expect("it is there");
    let spin = "[[messages]]\nto = 'n'\nheader = 'spin'\nvalue = '100000'\n";
    fs::write(config, text + spin).expect("it is there");
    let mut node = echo.start(&mut echo.command(&["--data", "data"]));
    let has_begun = |page: &String| page.contains("header=\"spin\"} 1");
    wait_for("the step", || echo.page("/metrics").filter(has_begun));
    assert!(echo.is_healthy());
    node.ends_at_the_first_signal();
    assert!(echo.log().contains("exits without a clean stop"), "{}", echo.log());
}

#[test]
fn a_limit_on_the_size_of_files_is_an_error_with_a_reason() {
    let echo = Echo::new("file size");
    let mut limited = Command::new("sh");
    limited.args(["-c", "ulimit -f 8 && exec \"$@\"", "sh", env!("CARGO_BIN_EXE_evc")]);
    limited.args(echo.command(&["--data", "data"]).get_args()).current_dir(&echo.folder);
    let config = echo.folder.join("node.toml");
    let text = fs::read_to_string(&config).expect("it is there");
    let numbers: String = (0..20_000).map(|number| (number * 7919 % 100_003).to_string()).collect();
    let long = format!("[[messages]]\nto = 'n'\nheader = 'flood'\nvalue = '(1, \"{numbers}\")'\n");
    fs::write(config, text + &long).expect("it is there");
    let ended = end_of(&mut limited, b"");
    assert!(ended.status == Some(2) && ended.err.contains("File too large"), "{}", ended.err);
}
