//! One server and its machine: the modes of files, a full disk, taken ports, and no IPv6.

use std::fs;
use std::io::{Read, Write};
use std::net::{TcpListener, TcpStream};
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::thread::sleep;
use std::time::Duration;

use evc_cluster::{Addresses, Server};
use redis::{Connection, cmd};
use tempfile::TempDir;

use crate::machines::until;
use crate::store::connect;

/// A library that makes a program see a kernel without IPv6.
const WITHOUT_IPV6: &str = "
#include <errno.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

int socket(int family, int type, int protocol) {
  if (family != AF_INET6) return syscall(SYS_socket, family, type, protocol);
  errno = EAFNOSUPPORT;
  return -1;
}
";

/// The folder of a cluster with one server.
struct Machine {
    folder: TempDir,
    port: u16,
}

impl Machine {
    fn new() -> Self {
        let text = "[locations]\ns1 = \"127.0.0.1:1\"\n# clients = \"127.0.0.1:1\"\n";
        let addresses = Addresses::fresh(text).unwrap();
        let folder = tempfile::tempdir().unwrap();
        fs::write(folder.path().join("raft.toml"), addresses.text()).unwrap();
        let port = addresses.of("# clients").unwrap().rsplit_once(':').unwrap().1.parse().unwrap();
        Self { folder, port }
    }

    fn path(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    /// Returns the command that runs `kv` through `wrapper`, a program with its arguments.
    fn command(&self, wrapper: &[&str], options: &[&str]) -> Command {
        let mut command = Command::new(wrapper[0]);
        command.args(&wrapper[1..]).arg(env!("CARGO_BIN_EXE_kv"));
        command.args(["--config=raft.toml", "--data=data", "--found", "--timeout=120000"]);
        command.arg(format!("--listen=127.0.0.1:{}", self.port)).args(options);
        command.current_dir(&self.folder);
        command
    }

    /// Starts the server, and connects to it.
    fn start(&self, wrapper: &[&str], options: &[&str]) -> (Server, Connection) {
        let command = self.command(wrapper, options);
        let mut server = Server::start("s1", &command, self.folder.path()).unwrap();
        until("the server listens", || {
            assert!(server.is_running().unwrap(), "{}", server.log().unwrap());
            server.log().unwrap().contains("redis-cli")
        });
        (server, connect(self.port).unwrap())
    }

    /// Returns the error of a start that has to fail.
    fn fail_to_start(&self, options: &[&str]) -> String {
        let ended = self.command(&["env"], options).output().unwrap();
        assert_eq!(ended.status.code(), Some(2));
        String::from_utf8(ended.stderr).unwrap()
    }
}

/// Returns the files and folders at and below `path` to which other users have any access.
fn exposed_paths(path: &Path) -> Vec<PathBuf> {
    let mut exposed = Vec::new();
    if path.metadata().unwrap().permissions().mode() & 0o077 != 0 {
        exposed.push(path.to_owned());
    }
    if path.is_dir() {
        for entry in fs::read_dir(path).unwrap() {
            exposed.extend(exposed_paths(&entry.unwrap().path()));
        }
    }
    exposed
}

#[test]
fn new_files_are_private_with_any_umask_and_a_folder_that_exists_keeps_its_mode() {
    let machine = Machine::new();
    fs::create_dir(machine.path("data")).unwrap();
    fs::set_permissions(machine.path("data"), fs::Permissions::from_mode(0o755)).unwrap();
    let (mut server, mut client) =
        machine.start(&["sh", "-c", "umask 0 && exec \"$@\"", "sh"], &["--snapshot-kib=1"]);
    until("there is a snapshot", || {
        cmd("SET").arg("a").arg("x".repeat(2000)).exec(&mut client).unwrap();
        machine.path("data/s1/snapshot").exists()
    });
    cmd("SAVE").exec(&mut client).unwrap();
    assert!(server.stop().unwrap().success());
    assert!(machine.path("data/s1.backup").exists());
    assert_eq!(exposed_paths(&machine.path("data")), [machine.path("data")]);
}

#[test]
fn a_start_that_fails_at_a_port_or_at_a_huge_key_leaves_no_data() {
    let machine = Machine::new();
    for options in [
        &["--password-file=/dev/zero"][..],
        &["--tls-certificate=/dev/zero", "--tls-key=/dev/zero"],
        &["--config=/dev/zero"],
    ] {
        let error = machine.fail_to_start(options);
        assert!(error.contains("/dev/zero") && error.contains("at most 16 MiB"), "{error}");
    }
    let _taken = TcpListener::bind(("127.0.0.1", machine.port)).unwrap();
    assert!(machine.fail_to_start(&[]).contains("cannot listen for Redis clients"));
    assert!(!machine.path("data").exists());
}

#[cfg(target_os = "linux")]
#[test]
fn the_address_of_all_interfaces_works_without_ipv6() {
    let machine = Machine::new();
    fs::write(machine.path("kernel.c"), WITHOUT_IPV6).unwrap();
    let mut compiler = Command::new("cc");
    compiler.args(["-shared", "-fPIC", "-o", "kernel.so", "kernel.c"]).current_dir(&machine.folder);
    assert!(compiler.status().unwrap().success());
    let listen = format!("--listen=[::]:{}", machine.port);
    fs::write(machine.path("password"), "secret").unwrap();
    let options = [&*listen, "--password-file=password"];
    let (_server, mut client) = machine.start(&["env", "LD_PRELOAD=./kernel.so"], &options);
    cmd("AUTH").arg("secret").exec(&mut client).unwrap();
    cmd("SET").arg("a").arg(1).exec(&mut client).unwrap();
}

#[test]
fn at_the_quota_only_a_transaction_is_refused_as_a_whole() {
    let machine = Machine::new();
    let (_server, mut client) = machine.start(&["env"], &["--quota-mib=1"]);
    let mut keys = 0..;
    while cmd("SET").arg(keys.next()).arg("x".repeat(100_000)).exec(&mut client).is_ok() {}
    let mut stream = TcpStream::connect(("127.0.0.1", machine.port)).unwrap();
    let transaction = "MULTI\nDEL 0\nSET a 1\nEXEC\n";
    let pipeline = "SET a 1\nEXISTS 0\nDEL 0\nSET b 1\n";
    stream.write_all(format!("{transaction}{pipeline}QUIT\n").as_bytes()).unwrap();
    let mut replies = String::new();
    stream.read_to_string(&mut replies).unwrap();
    let replies: Vec<&str> = replies.lines().map(|line| line.split(' ').next().unwrap()).collect();
    assert_eq!(replies.join(" "), "+OK +QUEUED +QUEUED *2 -OOM -OOM -OOM :1 :1 +OK +OK");
}

#[test]
#[ignore = "needs a private mount"]
fn a_backup_that_does_not_fit_fails_before_the_disk_is_full() {
    let machine = Machine::new();
    // The node's reserve and the commands take 16 and 30 MiB, so two backups of 30 MiB do not fit.
    let mount = "mkdir data && mount -t tmpfs -o size=100m none data && exec \"$@\"";
    let (server, mut client) = machine.start(&["unshare", "-rm", "sh", "-c", mount, "sh"], &[]);
    for key in 0..300 {
        cmd("SET").arg(key).arg("x".repeat(100 << 10)).exec(&mut client).unwrap();
    }
    let mut failure = None;
    until("the disk has no room for a second backup", || {
        failure = cmd("SAVE").exec(&mut client).err();
        failure.is_some()
    });
    let failure = failure.unwrap().to_string();
    assert!(failure.contains("it does not fit the disk"), "{failure}");
    cmd("SET").arg("a").arg(1).exec(&mut client).unwrap();
    assert!(!server.log().unwrap().contains("the disk is full"));
}

#[test]
fn a_client_that_keeps_sending_during_a_stop_gets_the_reply_to_each_applied_command() {
    let machine = Machine::new();
    let (mut server, mut client) = machine.start(&["env"], &[]);
    cmd("SET").arg("big").arg("x".repeat(20_000)).exec(&mut client).unwrap();
    drop(client);
    let mut stream = TcpStream::connect(("127.0.0.1", machine.port)).unwrap();
    stream.write_all("GET big\nINCR count\n".repeat(30).as_bytes()).unwrap();
    let mut replies = vec![0];
    stream.read_exact(&mut replies).unwrap();
    server.terminate().unwrap();
    // The server has closed its side while most replies are still in its buffer.
    for _ in 0..10 {
        sleep(Duration::from_millis(50));
        stream.write_all(b"INCR count\n").unwrap();
    }
    stream.read_to_end(&mut replies).unwrap();
    drop(stream);
    assert!(server.wait().unwrap().success());

    let answered = String::from_utf8(replies).unwrap().matches("\n:").count();
    let (_server, mut client) = machine.start(&["env"], &[]);
    assert_eq!(cmd("GET").arg("count").query::<usize>(&mut client).unwrap(), answered);
}
