//! What clients say to a cluster, and what it answers.

mod limits;

use std::io::{Read, Write};
use std::net::{Shutdown, TcpStream};
use std::path::PathBuf;
use std::process::Command;
use std::time::Duration;

use evc_cluster::{Addresses, Server};
use redis::{Connection, cmd, pipe};

use crate::monitor::with_own_key;

/// Only a broken program takes so long.
const LIMIT: Duration = Duration::from_secs(60);

/// `servers.toml` as three processes, each with a replica.
struct Cluster {
    folder: PathBuf,
    addresses: Vec<String>,
    servers: Vec<Server>,
}

impl Cluster {
    fn start(name: &str) -> Self {
        let folder =
            std::env::temp_dir().join(format!("evc-kv-{}-talk-{name}", std::process::id()));
        std::fs::create_dir_all(&folder).unwrap();
        let listen = "\nx1 = \"127.0.0.1:1\"\nx2 = \"127.0.0.1:1\"\nx3 = \"127.0.0.1:1\"\n";
        let text = format!("{}#####{listen}", with_own_key(include_str!("../../servers.toml")));
        let both = Addresses::fresh(&text).unwrap();
        let config = folder.join("servers.toml");
        std::fs::write(&config, both.text().split("#####").next().unwrap()).unwrap();
        let addresses = ["x1", "x2", "x3"].map(|name| both.of(name).unwrap().to_owned());
        let start = |(nodes, address): (&[&str], &String)| {
            let mut command = Command::new(env!("CARGO_BIN_EXE_kv"));
            command.arg("--config").arg(&config).args(["--listen", address]);
            command.args(["--timeout", &LIMIT.as_millis().to_string()]);
            for node in nodes {
                command.args(["--node", node]);
            }
            Server::start(nodes[0], &command, &folder).unwrap()
        };
        let nodes: [&[&str]; 3] = [&["s1", "s4"], &["s2"], &["s3"]];
        let servers = nodes.into_iter().zip(&addresses).map(start).collect();
        Self { folder, addresses: addresses.to_vec(), servers }
    }

    /// A connection with the replica of that number, which may be starting still.
    fn stream(&self, replica: usize) -> TcpStream {
        loop {
            if let Ok(stream) = TcpStream::connect(&self.addresses[replica]) {
                stream.set_read_timeout(Some(LIMIT)).unwrap();
                return stream;
            }
            std::thread::sleep(Duration::from_millis(5));
        }
    }

    fn client(&self, replica: usize) -> Connection {
        drop(self.stream(replica));
        let client = redis::Client::open(format!("redis://{}", self.addresses[replica])).unwrap();
        let connection = client.get_connection_with_timeout(LIMIT).unwrap();
        connection.set_read_timeout(Some(LIMIT)).unwrap();
        connection
    }
}

impl Drop for Cluster {
    fn drop(&mut self) {
        self.servers.clear();
        drop(std::fs::remove_dir_all(&self.folder));
    }
}

/// What a replica says to requests until it or the client ends the connection.
fn answer_of(cluster: &Cluster, request: &str) -> String {
    let mut stream = cluster.stream(0);
    stream.write_all(request.as_bytes()).unwrap();
    stream.shutdown(Shutdown::Write).unwrap();
    let mut answer = Vec::new();
    stream.read_to_end(&mut answer).unwrap();
    String::from_utf8(answer).unwrap()
}

#[test]
fn clients_are_answered() {
    let cluster = Cluster::start("talk");
    let cases = [
        ("PING\r\nset a 1\r\nINCR a\r\nget a\r\n", "+PONG\r\n+OK\r\n:2\r\n$1\r\n2\r\n"),
        ("*1\r\n$4\r\nQUIT\r\nPING\r\n", "+OK\r\n"),
        ("CONFIG GET save\r\n", "*2\r\n$4\r\nsave\r\n$0\r\n\r\n"),
        ("HELLO 4\r\n", "-NOPROTO unsupported protocol version\r\n"),
        ("HELLO 3 AUTH a b\r\nget no\r\n", "-ERR there are no passwords here\r\n$-1\r\n"),
        ("COMMAND DOCS\r\n", "-ERR unknown subcommand 'DOCS'\r\n"),
        (
            "set a \"2\"\r\nECHO 'a b\r\nPING\r\n",
            "+OK\r\n-ERR Protocol error: unbalanced quotes in request\r\n",
        ),
        ("FLUSHALL now\r\nECHO x\r\n", "-ERR unknown command 'flushall now'\r\n$1\r\nx\r\n"),
        ("GET\r\n", "-ERR wrong number of arguments for 'get' command\r\n"),
        ("GET a\r\n*1\r\n!\r\n", "$1\r\n2\r\n-ERR Protocol error: expected '$'\r\n"),
    ];
    for (request, expected) in cases {
        assert_eq!(answer_of(&cluster, request), expected, "{request:?}");
    }
}

#[test]
fn a_request_with_too_many_words_is_told_the_limit() {
    let cluster = Cluster::start("words");
    let mget =
        |keys: usize| format!("*{}\r\n$4\r\nMGET\r\n{}", keys + 1, "$1\r\nk\r\n".repeat(keys));
    assert_eq!(answer_of(&cluster, &mget(4095)), format!("*4095\r\n{}", "$-1\r\n".repeat(4095)));
    let error = "-ERR Protocol error: a request has at most 4096 words; split the command\r\n";
    assert_eq!(answer_of(&cluster, &mget(5000)), error);
}

/// What a browser sends for a form or a script of any web page.
#[test]
fn web_pages_store_nothing() {
    let cluster = Cluster::start("pages");
    let rest = "Host: 127.0.0.1:7381\r\nContent-Type: text/plain\r\n\r\nset stolen 1\r\n";
    for line in ["POST / HTTP/1.1", "GET /?a HTTP/1.1", "PUT / HTTP/1.1", "OPTIONS / HTTP/1.1"] {
        let mut stream = cluster.stream(0);
        stream.write_all(format!("{line}\r\n{rest}").as_bytes()).unwrap();
        // Closing while more comes may reset the connection.
        let mut answer = Vec::new();
        drop(stream.read_to_end(&mut answer));
        assert_eq!(String::from_utf8(answer).unwrap(), "", "{line}");
        assert_eq!(answer_of(&cluster, "get stolen\r\n"), "$-1\r\n", "{line}");
    }
    // What a client has said before counts.
    assert_eq!(answer_of(&cluster, "set a 1\r\n*1\r\n$4\r\nPoSt\r\nset a 2\r\n"), "");
    assert_eq!(answer_of(&cluster, "get a\r\n"), "$1\r\n1\r\n");
    let log = cluster.servers[0].log().unwrap();
    // One a minute, however many requests there are.
    assert!((1..5).contains(&log.matches("it sends requests of HTTP").count()), "{log}");
}

#[test]
fn transactions_are_performed_whole_or_not() {
    let cluster = Cluster::start("transactions");
    let cases = [
        ("multi\r\nset a 1\r\nincrby a 4\r\nexec\r\n", "+OK +QUEUED +QUEUED *2 +OK :5 "),
        (
            "multi\r\nset a x\r\nincr a\r\nget a\r\nexec\r\n",
            "+OK +QUEUED +QUEUED +QUEUED *3 +OK -ERR value is not an integer or out of range $1 x ",
        ),
        (
            "multi\r\nset a 2\r\nget\r\nexec\r\nget a\r\n",
            "+OK +QUEUED -ERR wrong number of arguments for 'get' command -EXECABORT Transaction discarded because of previous errors. $1 x ",
        ),
        ("multi\r\nset a 2\r\ndiscard\r\nget a\r\n", "+OK +QUEUED +OK $1 x "),
        ("multi\r\nexec\r\nexec\r\n", "+OK *0 -ERR EXEC without MULTI "),
    ];
    for (request, expected) in cases {
        assert_eq!(answer_of(&cluster, request).replace("\r\n", " "), expected, "{request:?}");
    }
    // As libraries have it.
    let mut client = cluster.client(1);
    let mut transaction = pipe();
    transaction.atomic().cmd("SET").arg("n").arg(1).ignore().cmd("INCR").arg("n");
    assert_eq!(transaction.query::<(i64,)>(&mut client).unwrap(), (2,));
}

#[test]
fn version_3_of_the_protocol_is_spoken() {
    let cluster = Cluster::start("version");
    let hello =
        answer_of(&cluster, "get no\r\nHELLO 3 SETNAME me\r\nmget no\r\nCONFIG GET save\r\n");
    assert!(hello.starts_with("$-1\r\n%5\r\n$6\r\nserver\r\n$2\r\nkv\r\n"), "{hello}");
    assert!(hello.ends_with("*1\r\n_\r\n%1\r\n$4\r\nsave\r\n$0\r\n\r\n"), "{hello}");
}

/// More than a message between nodes can hold waits at all replicas at once.
#[test]
fn long_values_of_many_clients_are_stored() {
    let cluster = Cluster::start("long");
    let value = |number: u8| vec![number; 100_000];
    std::thread::scope(|scope| {
        for number in 0..12 {
            let cluster = &cluster;
            scope.spawn(move || {
                let mut client = cluster.client(usize::from(number) % 3);
                let mut pipe = pipe();
                for part in 0..4 {
                    pipe.cmd("SET").arg(&[number, part, 0, b'\n']).arg(value(number)).ignore();
                }
                pipe.query::<()>(&mut client).unwrap();
            });
        }
    });
    for replica in 0..3 {
        let mut client = cluster.client(replica);
        for number in 0..12 {
            let found: Vec<u8> = cmd("GET").arg(&[number, 3, 0, b'\n']).query(&mut client).unwrap();
            assert!(found == value(number), "key {number} at replica {replica}");
        }
    }
}
