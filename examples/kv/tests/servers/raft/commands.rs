//! What clients say to servers on Raft.

use std::fs;
use std::io::{Read, Write};
use std::net::TcpStream;
use std::sync::Arc;

use redis::{Value, cmd, pipe};
use tokio_rustls::rustls::pki_types::CertificateDer;
use tokio_rustls::rustls::pki_types::pem::PemObject;
use tokio_rustls::rustls::{ClientConfig, ClientConnection, RootCertStore, StreamOwned};

use super::trio::Trio;
use crate::machines::until;
use crate::store::connect;

#[test]
fn watches_locks_and_scans_work_across_servers() {
    let trio = Trio::found(&[], false);
    std::thread::scope(|scope| {
        for machine in 0..3 {
            let mut connection = connect(trio.port(machine)).unwrap();
            scope.spawn(move || {
                for _ in 0..10 {
                    let increment =
                        |connection: &mut redis::Connection, steps: &mut redis::Pipeline| {
                            let count: Option<i64> = cmd("GET").arg("n").query(connection)?;
                            steps
                                .set("n", count.unwrap_or(0) + 1)
                                .ignore()
                                .query::<Option<()>>(connection)
                        };
                    redis::transaction(&mut connection, &["n"], increment).unwrap();
                }
            });
        }
    });
    assert_eq!(trio.ask(1, "GET n"), Ok(30));

    assert_eq!(trio.ask(0, "SET lock a NX EX 3600"), Ok(Value::Okay));
    assert_eq!(trio.ask(1, "SET lock b NX EX 3600"), Ok(Value::Nil));
    assert_eq!(trio.ask(0, "PEXPIRE lock 50"), Ok(1));
    until("the lock has expired", || trio.ask(2, "GET lock") == Ok(Value::Nil));
    assert_eq!(trio.ask(1, "SET lock b NX PX 50"), Ok(Value::Okay));

    let mut connection = connect(trio.port(2)).unwrap();
    let mut steps = pipe();
    for number in 0..25 {
        _ = steps.set(format!("user:{number}"), number);
    }
    steps.exec(&mut connection).unwrap();
    let keys = cmd("SCAN").cursor_arg(0).arg("MATCH").arg("user:*").clone();
    assert_eq!(keys.iter::<String>(&mut connection).unwrap().count(), 25);
}

#[test]
fn a_server_without_a_quorum_says_so_and_its_write_has_no_effect() {
    let mut trio = Trio::found(&["--timeout", "1000"], false);
    let leader = trio.leader(0);
    until("the leader has metrics", || {
        let page = trio.page(trio.leader(0), "/metrics");
        page.contains("evc_log_voters") && page.matches("evc_log_lag_entries{").count() == 3
    });
    let others = [1, 2].map(|step| (leader + step) % 3);
    for machine in others {
        trio.kill(machine);
    }
    until("the leader has resigned", || trio.page(leader, "/ready").contains("no leader"));
    for line in ["SET a 1", "GET a"] {
        assert_eq!(trio.ask::<()>(leader, line).unwrap_err().code(), Some("UNAVAILABLE"));
    }
    trio.start(others[0], &[]);
    trio.insist::<()>(leader, "SET b 1");
    assert_eq!(trio.insist::<Value>(others[0], "GET a"), Value::Nil);
}

#[test]
fn a_transaction_aborts_if_its_watch_has_failed() {
    let options = ["--timeout=500", "--heartbeat=20", "--election-timeout=200"];
    let mut trio = Trio::found(&options, false);
    let mut connection = connect(trio.port(0)).unwrap();
    for machine in 1..3 {
        trio.kill(machine);
    }
    assert!(cmd("WATCH").arg("a").exec(&mut connection).is_err());
    trio.start(1, &[]);
    trio.insist::<()>(0, "SET a other");
    let mut transaction = || pipe().atomic().set("a", "mine").query::<Value>(&mut connection);
    assert_eq!(transaction(), Ok(Value::Nil));
    until("the next one is performed", || transaction() == Ok(Value::Array(vec![Value::Okay])));
}

/// The replies of a server to some lines, over TLS. The last line has to end the connection.
#[allow(deprecated, reason = "the provider is that of the server")]
fn over_tls(trio: &Trio, lines: &str) -> std::io::Result<String> {
    let mut roots = RootCertStore::empty();
    roots.add(CertificateDer::from_pem_file(trio.path("authority.pem")).unwrap()).unwrap();
    let provider = Arc::new(tokio_rustls::rustls::crypto::ring::default_provider());
    let config =
        ClientConfig::builder_with_provider(provider).with_safe_default_protocol_versions();
    let config = config.unwrap().with_root_certificates(roots).with_no_client_auth();
    let client = ClientConnection::new(Arc::new(config), "s1".try_into().unwrap()).unwrap();
    let mut stream = StreamOwned::new(client, TcpStream::connect(("127.0.0.1", trio.port(0)))?);
    stream.write_all(lines.as_bytes())?;
    let mut replies = String::new();
    stream.read_to_string(&mut replies)?;
    Ok(replies.replace("\r\n", "|"))
}

#[test]
fn clients_need_tls_and_the_current_password() {
    let mut trio = Trio::new(&["--found"], true);
    fs::write(trio.path("password"), "\u{feff}first\r\n").unwrap();
    let gate =
        ["--password-file", "password", "--tls-certificate", "s1.pem", "--tls-key", "s1.key"];
    trio.start(0, &gate);
    for machine in 1..3 {
        trio.start(machine, &[]);
    }
    trio.insist::<()>(1, "SET a 1");
    let lines = "SET a 2\nMEMBER LIST\nHELLO 3\nAUTH wrong\nAUTH default first\nGET a\nQUIT\n";
    let refused = "-NOAUTH Authentication required.|".repeat(3);
    let expected = format!("{refused}-WRONGPASS invalid username-password pair|+OK|$1|1|+OK|");
    until("it answers", || over_tls(&trio, "QUIT\n").is_ok());
    assert_eq!(over_tls(&trio, lines).unwrap(), expected);
    assert!(trio.ask::<()>(0, "AUTH first").is_err());

    fs::write(trio.path("password"), "second").unwrap();
    trio.server(0).hang_up().unwrap();
    until("the password has changed", || {
        let replies = over_tls(&trio, "AUTH first\nHELLO 2 AUTH default second\nQUIT\n").unwrap();
        replies.starts_with("-WRONGPASS") && replies.contains("|server|")
    });
}
