//! Servers with 1 GiB and 1,024 files, whose clients ask for too much or whose peers are away.

use std::fs;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::process::Command;

use evc_runtime::rng::Rng;
use redis::{Connection, RedisResult, Value, cmd, pipe};

use super::LIMIT;
use crate::machines::{Machines, REPLICAS, addresses, until};

/// The options of a server whose time limit does not matter.
const PATIENT: [&str; 2] = ["--timeout", "60000"];

fn start(name: &str, options: &[&'static str]) -> Machines {
    let mut machines = Machines::new(name, &addresses(), options);
    machines.start_all();
    machines
}

fn client(machines: &Machines, name: &str) -> Connection {
    let client = redis::Client::open(format!("redis://127.0.0.1:{}", machines.port(name)));
    let connection = client.unwrap().get_connection_with_timeout(LIMIT).unwrap();
    connection.set_read_timeout(Some(LIMIT)).unwrap();
    connection
}

fn stream(machines: &Machines, name: &str) -> TcpStream {
    let stream = TcpStream::connect(("127.0.0.1", machines.port(name))).unwrap();
    stream.set_read_timeout(Some(LIMIT)).unwrap();
    stream
}

/// Sends a request, and returns the first line of the answer.
fn first_line(mut stream: &TcpStream, request: &str) -> String {
    stream.write_all(request.as_bytes()).unwrap();
    let mut line = String::new();
    BufReader::new(stream).read_line(&mut line).unwrap();
    line
}

/// Sets the key `k` so many times to 100 kB that cannot be compressed; the last value.
fn rewrite(client: &mut Connection, times: u64) -> Vec<u8> {
    let mut value = Vec::new();
    for seed in 0..times {
        let mut chance = Rng::new(seed);
        value = (0..12_500).flat_map(|_| chance.next_u64().to_le_bytes()).collect();
        cmd("SET").arg("k").arg(&value).exec(client).unwrap();
    }
    value
}

fn get(client: &mut Connection) -> RedisResult<Vec<u8>> {
    cmd("GET").arg("k").query(client)
}

/// The lengths of the stored states of a server.
fn states(machines: &Machines, name: &str) -> Vec<u64> {
    let files = fs::read_dir(machines.data(name)).unwrap().map(Result::unwrap);
    let states = files.filter(|file| file.file_name().to_string_lossy().starts_with("state-"));
    states.map(|file| file.metadata().unwrap().len()).collect()
}

#[test]
fn idle_connections_leave_files_for_the_data_folder() {
    let mut machines = start("idle", &PATIENT);
    let mut client = client(&machines, "s1");
    let mut idle = Vec::new();
    for _ in 0..1030 {
        let stream = stream(&machines, "s1");
        match first_line(&stream, "PING\r\n").as_str() {
            "+PONG\r\n" => idle.push(stream),
            other => assert_eq!(other, "-ERR max number of clients reached\r\n"),
        }
    }
    assert_eq!(idle.len() + 1, 640);
    // Storing a state needs new files.
    rewrite(&mut client, 1);
    machines.stop("s1");
    assert_eq!(states(&machines, "s1").len(), 1);
}

#[test]
fn a_huge_reply_is_an_error() {
    let machines = start("huge", &PATIENT);
    let mut client = client(&machines, "s1");
    let value = rewrite(&mut client, 1);
    let mut transaction = pipe();
    transaction.cmd("MULTI");
    for _ in 0..4 {
        transaction.cmd("MGET").arg(vec!["k"; 4000]);
    }
    transaction.cmd("INCR").arg("n").cmd("EXEC");
    client.send_packed_command(&transaction.get_packed_pipeline()).unwrap();
    let replies: Vec<Value> = (0..7).map(|_| client.recv_response().unwrap()).collect();
    let Some(Value::Array(replies)) = replies.last() else { panic!("{replies:?}") };
    let is_refused =
        |reply: &Value| matches!(reply, Value::ServerError(error) if error.code() == "OOM");
    assert!(replies[..4].iter().all(is_refused));
    assert_eq!(replies[4], Value::Int(1));
    assert!(get(&mut client).unwrap() == value);
}

#[test]
fn clients_that_do_not_read_share_one_budget() {
    let machines = start("unread", &PATIENT);
    let mut client = client(&machines, "s1");
    rewrite(&mut client, 1);
    let request = format!("MGET{}\r\n", " k".repeat(600));
    let streams = [(); 20].map(|()| stream(&machines, "s1"));
    let lines = streams.each_ref().map(|stream| first_line(stream, &request));
    assert_eq!(lines[..2], ["*600\r\n"; 2]);
    assert!(lines[2..].iter().all(|line| line.starts_with("-OOM ")), "{lines:?}");
    assert_eq!(cmd("INCR").arg("n").query(&mut client), Ok(1));
    drop(streams);
    until("the memory is free", || first_line(&stream(&machines, "s1"), &request) == "*600\r\n");
}

#[test]
fn the_history_is_bounded_by_bytes() {
    for protocol in ["`paxos`", "`2/3`"] {
        let options = [&PATIENT[..], &["--history-mib", "1", "--without-peers"]].concat();
        let mut machines = Machines::new("history", &addresses(), &options);
        machines.configure(|text| text.replace("`paxos`", protocol));
        for name in ["s1", "s2", "s4"] {
            machines.start(name);
        }
        machines.await_start("s1");
        rewrite(&mut client(&machines, "s1"), 40);
        machines.await_ticks("s1", 3);
        for name in ["s4", "s2", "s1"] {
            machines.stop(name);
            let states = states(&machines, name);
            assert!(matches!(states[..], [..2_500_000]), "{protocol}, {name}: {states:?}");
        }
    }
}

#[test]
fn paxos_discards_what_all_have_learned() {
    let mut machines = start("learned", &[&PATIENT[..], &["--history-mib", "8"]].concat());
    rewrite(&mut client(&machines, "s1"), 40);
    for name in REPLICAS.into_iter().rev() {
        get(&mut client(&machines, name)).unwrap();
        machines.await_ticks(name, 3);
    }
    machines.await_ticks("s1", 3);
    machines.stop("s1");
    let states = states(&machines, "s1");
    assert!(matches!(states[..], [..2_500_000]), "{states:?}");
}

#[test]
fn a_replica_that_is_left_behind_says_so_and_proposes_nothing() {
    for (history, writes) in [("30000", 30), ("2", 6)] {
        let options = [&PATIENT[..], &["--history-mib", "1"]].concat();
        let mut machines = Machines::new("behind", &addresses(), &options);
        machines.configure(|text| text.replace("\"30000\"", &format!("\"{history}\"")));
        machines.start_all();
        rewrite(&mut client(&machines, "s3"), 1);
        machines.kill("s3");
        rewrite(&mut client(&machines, "s1"), writes);
        // The restart empties the queues for s3, from which it could catch up.
        for name in ["s1", "s2"] {
            machines.await_ticks(name, 3);
            machines.stop(name);
        }
        machines.start_all();
        until("s3 is not ready", || machines.is_unready("s3", "left behind"));
        until("the replica says what it needs", || {
            machines.server("s3").log().unwrap().contains("s3: left behind: it needs message ")
        });
        assert_eq!(get(&mut client(&machines, "s3")).unwrap_err().code(), Some("UNAVAILABLE"));

        machines.await_ticks("s3", 2);
        let proposals = || machines.metric("s3", "sends_total", "header=\"aneris pax_propose\"");
        let before = proposals();
        let value = rewrite(&mut client(&machines, "s1"), 1);
        machines.await_ticks("s3", 2);
        assert_eq!(proposals(), before);
        assert!(get(&mut client(&machines, "s2")).unwrap() == value);
    }
}

#[test]
fn without_a_quorum_the_outcome_is_unknown() {
    let mut machines = Machines::new("alone", &addresses(), &["--timeout", "50"]);
    machines.start("s1");
    machines.await_start("s1");
    let mut stream = stream(&machines, "s1");
    stream.write_all(b"INCR n\r\nGET n\r\nMULTI\r\nINCR m\r\nGET m\r\nEXEC\r\nQUIT\r\n").unwrap();
    let mut answer = String::new();
    stream.read_to_string(&mut answer).unwrap();
    let error =
        "-UNKNOWN no quorum has answered in time; the outcome of the command is unknown\r\n";
    assert_eq!(answer, format!("{error}{error}+OK\r\n+QUEUED\r\n+QUEUED\r\n{error}+OK\r\n"));
    machines.options = PATIENT.to_vec();
    machines.start_all();
    for name in &REPLICAS[1..] {
        let mut client = client(&machines, name);
        until("the command is performed", || cmd("GET").arg("n").query(&mut client) == Ok(Some(1)));
    }
}

#[test]
fn a_hangup_during_the_start_is_kept_for_later() {
    let mut machines = Machines::new("hangup", &addresses(), &[]);
    // The server waits at a pipe, in the place of its configuration.
    let config = machines.folder.join("servers.toml");
    let file = machines.folder.join("later.toml");
    fs::rename(&config, &file).unwrap();
    assert!(Command::new("mkfifo").arg(&config).status().unwrap().success());
    machines.start("s1");
    let mut pipe = fs::File::options().write(true).open(&config).unwrap();
    machines.server("s1").hang_up().unwrap();
    fs::rename(&file, &config).unwrap();
    pipe.write_all(&fs::read(&config).unwrap()).unwrap();
    drop(pipe);
    machines.await_start("s1");
    until("it is read again", || machines.server("s1").log().unwrap().contains("is read again"));
}

#[test]
fn clients_connect_over_ipv6() {
    if let Err(error) = TcpListener::bind("[::1]:0") {
        return println!("SKIPPED: this machine has no IPv6: {error}");
    }
    let mut machines = Machines::new("ipv6", &addresses(), &["--listen", "[::1]:0"]);
    machines.start("s1");
    machines.await_start("s1");
    let log = machines.server("s1").log().unwrap();
    let port = log.lines().find_map(|line| line.strip_prefix("redis-cli -h ::1 -p ")).unwrap();
    let stream = TcpStream::connect(format!("[::1]:{port}")).unwrap();
    assert_eq!(first_line(&stream, "PING\r\n"), "+PONG\r\n");
}
