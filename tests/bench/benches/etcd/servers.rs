//! Three servers of one system, with their disks and links.

use std::ffi::OsString;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;

use evc_cluster::{Addresses, Proxy, Server};

use crate::clients::System;

const NAMES: [&str; 3] = ["s1", "s2", "s3"];

/// The timeouts of both systems in failovers. They are the defaults of `kv`.
pub const HEARTBEAT: Duration = Duration::from_millis(50);
pub const ELECTION_TIMEOUT: Duration = Duration::from_millis(300);

/// The script that runs its arguments with the folder `data` in memory. `kv` cannot write directly
/// there, so both systems sync with the calls that strace delays.
const IN_MEMORY: &str = "mount -t ramfs none data && exec \"$@\"";

/// The options with which strace delays each sync.
fn delayed_syncs(delay: &str) -> String {
    format!("-f -o /dev/null -e trace=fsync,fdatasync -e inject=fsync,fdatasync:delay_exit={delay}")
}

/// The disks and links of a cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Hardware {
    Native,
    SlowDisks,
    /// Connections between servers carry 1 MB/s.
    NarrowLinks,
    /// Disks in memory that can hang. The servers have equal timeouts, and metrics.
    FailingDisks,
}

/// The running servers.
pub struct Servers {
    /// The strace that hangs a disk. It has to end first, because it keeps its server from ending.
    tracer: Option<Server>,
    pub processes: Vec<Server>,
    /// The addresses for clients.
    pub addresses: Vec<String>,
    /// The addresses for metrics.
    pub metrics: Vec<String>,
    folder: PathBuf,
    _proxies: Vec<Proxy>,
}

impl Servers {
    pub fn start(system: System, hardware: Hardware, folder: &Path) -> Self {
        let places = ["", "clients ", "metrics "]
            .map(|kind| NAMES.map(|name| format!("{kind}{name} = \"127.0.0.1:1\"\n")).concat());
        let all = Addresses::fresh(&places.concat()).expect("ports are free");
        let address = |name: &str| all.of(name).expect("it has an address").to_owned();
        let folder = folder.join(format!("{system:?}-{hardware:?}"));
        fs::create_dir_all(folder.join("data")).expect("the folder can be made");
        let proxies = NAMES.map(|name| Proxy::start(&address(name)).expect("a port is free"));
        for proxy in proxies.iter() {
            proxy.narrow(1_000_000);
        }
        let advertised = |name: &str| match NAMES.iter().zip(&proxies).find(|it| *it.0 == name) {
            Some((_, proxy)) if hardware == Hardware::NarrowLinks => proxy.address().to_string(),
            _ => address(name),
        };
        let start = |name: &str| {
            let clients = address(&format!("clients {name}"));
            let options = match system {
                System::Kv | System::EarlierKv => {
                    let places = NAMES.map(|peer| {
                        let address = if peer == name { address(peer) } else { advertised(peer) };
                        format!("{peer} = \"{address}\"\n")
                    });
                    let config = format!("[locations]\n{}", places.concat());
                    fs::write(folder.join(format!("{name}.toml")), config).expect("it is writable");
                    format!(
                        "--config {name}.toml --found --data data --node {name} --listen {clients}"
                    )
                }
                System::Etcd => format!(
                    "--name {name} --data-dir data/{name} --initial-cluster {} --log-level error \
                     --listen-peer-urls http://{} --initial-advertise-peer-urls http://{} \
                     --listen-client-urls http://{clients} --advertise-client-urls http://{clients}",
                    NAMES.map(|peer| format!("{peer}=http://{}", advertised(peer))).join(","),
                    address(name),
                    advertised(name),
                ),
            };
            let mut command = command(system, hardware);
            command.args(options.split(' ')).current_dir(&folder);
            if hardware == Hardware::FailingDisks {
                let metrics = address(&format!("metrics {name}"));
                command.args(failover_options(system, &metrics).split(' '));
            }
            Server::start(name, &command, &folder).expect("the program is installed")
        };
        Self {
            tracer: None,
            processes: NAMES.map(start).into(),
            addresses: NAMES.map(|name| address(&format!("clients {name}"))).into(),
            metrics: NAMES.map(|name| address(&format!("metrics {name}"))).into(),
            folder,
            _proxies: proxies.into(),
        }
    }

    pub fn kill(&mut self, server: usize) {
        self.processes.get_mut(server).expect("there are three").kill().expect("it runs");
    }

    /// Lets no further sync of a server end.
    pub fn hang_disk(&mut self, server: usize) {
        let id = self.processes.get(server).expect("there are three").id();
        let mut command = Command::new("strace");
        command.args(delayed_syncs("1000s").split(' ')).arg(format!("--attach={id}"));
        self.tracer = Some(Server::start("strace", &command, &self.folder).expect("it starts"));
    }

    /// The output of all programs.
    pub fn logs(&self) -> String {
        let programs = self.processes.iter().chain(&self.tracer);
        programs.map(|program| program.log().expect("its log is readable")).collect()
    }
}

fn failover_options(system: System, metrics: &str) -> String {
    let heartbeat = HEARTBEAT.as_millis();
    let own = match system {
        System::Kv | System::EarlierKv => format!("--heartbeat {heartbeat} --metrics {metrics}"),
        System::Etcd => {
            format!("--heartbeat-interval {heartbeat} --listen-metrics-urls http://{metrics}")
        }
    };
    format!("{own} --election-timeout {}", ELECTION_TIMEOUT.as_millis())
}

fn command(system: System, hardware: Hardware) -> Command {
    let program: OsString = match system {
        System::Kv => std::env::var_os("KV").unwrap_or_else(|| {
            std::env::current_exe().expect("it has a path").with_file_name("../kv").into()
        }),
        System::EarlierKv => std::env::var_os("KV_BEFORE").expect("only this variable selects it"),
        System::Etcd => std::env::var_os("ETCD").unwrap_or_else(|| "etcd".into()),
    };
    if matches!(hardware, Hardware::Native | Hardware::NarrowLinks) {
        return Command::new(program);
    }
    let mut command = Command::new("unshare");
    command.args(["--map-root-user", "--mount", "sh", "-c", IN_MEMORY, "sh"]);
    if hardware == Hardware::SlowDisks {
        command.args(["strace", "-D", "--seccomp-bpf"]).args(delayed_syncs("20ms").split(' '));
    }
    command.arg(program);
    command
}
