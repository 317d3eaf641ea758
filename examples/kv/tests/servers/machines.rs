//! The four servers of `servers.toml`, each a process with its own data folder and metrics.

use std::collections::BTreeMap;
use std::fs;
use std::io::{Read, Write};
use std::net::TcpStream;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::thread::sleep;
use std::time::Duration;

use evc_cluster::{Addresses, Server};

use crate::monitor::with_own_key;

/// The names of the servers. The first three have replicas.
pub const SERVERS: [&str; 4] = ["s1", "s2", "s3", "s4"];
pub const REPLICAS: [&str; 3] = ["s1", "s2", "s3"];

/// The pause between two looks at a server, and how many looks only a broken program needs.
const POLL: Duration = Duration::from_millis(50);
const POLLS_MAX: usize = 2400;

/// Waits until a condition holds.
#[track_caller]
pub fn until(what: &str, mut holds: impl FnMut() -> bool) {
    for _ in 0..POLLS_MAX {
        if holds() {
            return;
        }
        sleep(POLL);
    }
    panic!("waited in vain until {what}");
}

/// The configuration with free ports, and in comments those for clients and metrics.
pub fn addresses() -> Addresses {
    let mut text = with_own_key(include_str!("../../servers.toml"));
    text.extend(REPLICAS.map(|name| format!("# clients {name} = \"127.0.0.1:1\"\n")));
    text.extend(SERVERS.map(|name| format!("# metrics {name} = \"127.0.0.1:1\"\n")));
    Addresses::fresh(&text).unwrap()
}

/// The servers, each with at most 1 GiB of memory and 1,024 files.
pub struct Machines {
    pub folder: PathBuf,
    /// Further options for the servers that start from now on.
    pub options: Vec<&'static str>,
    addresses: Addresses,
    /// Those that run or are paused.
    servers: BTreeMap<&'static str, Server>,
    /// The logs of the runs that have ended.
    logs: String,
}

impl Machines {
    /// A folder with the configuration. No server runs yet.
    pub fn new(name: &str, addresses: &Addresses, options: &[&'static str]) -> Self {
        let folder = std::env::temp_dir().join(format!("evc-kv-{}-{name}", std::process::id()));
        fs::create_dir_all(&folder).unwrap();
        fs::write(folder.join("servers.toml"), addresses.text()).unwrap();
        // A node would write 16 MiB into a new reserve, and each copy would have them.
        for data in SERVERS.map(|name| folder.join("data").join(name)) {
            fs::create_dir_all(&data).unwrap();
            fs::write(data.join("reserve"), "").unwrap();
        }
        let addresses = addresses.clone();
        let options = options.to_vec();
        Self { folder, options, addresses, servers: BTreeMap::new(), logs: String::new() }
    }

    /// Changes the configuration for the servers that start from now on.
    pub fn configure(&self, change: impl FnOnce(String) -> String) {
        let path = self.folder.join("servers.toml");
        fs::write(&path, change(fs::read_to_string(&path).unwrap())).unwrap();
    }

    /// Where a replica answers clients.
    pub fn port(&self, name: &str) -> u16 {
        let address = self.addresses.of(&format!("# clients {name}")).unwrap();
        address.rsplit_once(':').unwrap().1.parse().unwrap()
    }

    /// The data folder of a server.
    pub fn data(&self, name: &str) -> PathBuf {
        self.folder.join("data").join(name)
    }

    fn metrics(&self, name: &str) -> &str {
        self.addresses.of(&format!("# metrics {name}")).unwrap()
    }

    /// Starts a server, or resumes it if it is paused.
    pub fn start(&mut self, name: &'static str) {
        if let Some(server) = self.servers.get(name) {
            return server.resume().unwrap();
        }
        let mut command = Command::new("prlimit");
        command.args(["--data=1073741824", "--nofile=1024", env!("CARGO_BIN_EXE_kv")]);
        command.args(["--config", "servers.toml", "--data", "data", "--node", name, "--log-time"]);
        command.args(["--metrics", self.metrics(name)]).current_dir(&self.folder);
        if REPLICAS.contains(&name) {
            command.args(["--listen", &format!("127.0.0.1:{}", self.port(name))]);
        }
        command.args(&self.options);
        self.servers.insert(name, Server::start(name, &command, &self.folder).unwrap());
    }

    /// Starts or resumes all servers, and waits until they have read their folders. They may still
    /// ask their peers about these.
    pub fn start_all(&mut self) {
        for name in SERVERS {
            self.start(name);
        }
        for name in SERVERS {
            self.await_start(name);
        }
    }

    /// Waits until a server has read its folder.
    pub fn await_start(&mut self, name: &str) {
        until(&format!("{name} has started"), || {
            self.check(name);
            self.page(name, "/ready").is_some_and(|page| !page.contains("starting"))
        });
    }

    /// Checks that a server has not ended by itself.
    pub fn check(&mut self, name: &str) {
        assert!(self.servers.get_mut(name).unwrap().is_running().unwrap(), "{name} has ended");
    }

    pub fn server(&self, name: &str) -> &Server {
        &self.servers[name]
    }

    /// Pauses a server, and waits until none of its threads runs.
    pub fn pause(&self, name: &str) {
        self.servers[name].pause().unwrap();
        let threads = format!("/proc/{}/task", self.servers[name].id());
        until(&format!("{name} is paused"), || {
            // A thread that has ended has no state.
            let states = fs::read_dir(&threads).unwrap().filter_map(|thread| {
                fs::read_to_string(thread.unwrap().path().join("status")).ok()
            });
            states.into_iter().all(|status| status.contains("State:\tT"))
        });
    }

    /// Kills a server (SIGKILL).
    pub fn kill(&mut self, name: &str) {
        self.check(name);
        self.servers.get_mut(name).unwrap().kill().unwrap();
        self.forget(name);
    }

    /// Stops a server (SIGTERM).
    pub fn stop(&mut self, name: &str) {
        self.await_start(name);
        assert!(self.servers.get_mut(name).unwrap().stop().unwrap().success());
        self.forget(name);
    }

    fn forget(&mut self, name: &str) {
        self.logs += &format!("---- {name}\n{}", self.servers.remove(name).unwrap().log().unwrap());
    }

    /// The body of a page of a server; `None` if the server does not answer.
    pub fn page(&self, name: &str, path: &str) -> Option<String> {
        page(self.metrics(name), path)
    }

    pub fn is_ready(&self, name: &str) -> bool {
        self.page(name, "/ready").is_some_and(|page| page.contains("accept messages"))
    }

    /// Whether `/ready` says that a server is not ready for that cause.
    pub fn is_unready(&self, name: &str, cause: &str) -> bool {
        self.page(name, "/ready").is_some_and(|page| page.contains(&format!("not ready: {cause}")))
    }

    /// The value of a metric of a server that has started. `label` follows that of the node.
    pub fn metric(&self, name: &str, metric: &str, label: &str) -> u64 {
        let start = format!("evc_{metric}{{node=\"{name}\",{label}}} ");
        let mut value = None;
        until(&format!("{name} has {start}"), || {
            let page = self.page(name, "/metrics").unwrap_or_default();
            value = page.lines().find_map(|line| line.strip_prefix(&start)?.parse().ok());
            value.is_some()
        });
        value.unwrap()
    }

    /// Waits until a server has had so many more ticks, and has sent the messages of these.
    pub fn await_ticks(&self, name: &str, ticks: u64) {
        let sent = || self.metric(name, "sends_total", "header=\"two_thirds missing\"");
        let enough = sent() + ticks * SERVERS.len() as u64;
        until(&format!("{name} has had {ticks} ticks"), || sent() >= enough);
    }
}

/// The body of a page at an address; `None` if there is no answer.
pub fn page(address: &str, path: &str) -> Option<String> {
    let mut stream = TcpStream::connect(address).ok()?;
    stream.write_all(format!("GET {path} HTTP/1.0\r\n\r\n").as_bytes()).ok()?;
    let mut answer = String::new();
    stream.read_to_string(&mut answer).ok()?;
    Some(answer.split_once("\r\n\r\n")?.1.to_owned())
}

/// Replaces the files of a folder by copies of those in another one.
pub fn copy(from: &Path, to: &Path) {
    fs::create_dir_all(to).unwrap();
    for file in fs::read_dir(to).unwrap().map(Result::unwrap) {
        fs::remove_file(file.path()).unwrap();
    }
    for file in fs::read_dir(from).unwrap().map(Result::unwrap) {
        fs::copy(file.path(), to.join(file.file_name())).unwrap();
    }
}

impl Drop for Machines {
    fn drop(&mut self) {
        if std::thread::panicking() {
            for (name, server) in &self.servers {
                self.logs += &format!("---- {name}\n{}", server.log().unwrap_or_default());
            }
            println!("==== the logs of {}\n{}", self.folder.display(), self.logs);
        }
        self.servers.clear();
        drop(fs::remove_dir_all(&self.folder));
    }
}
