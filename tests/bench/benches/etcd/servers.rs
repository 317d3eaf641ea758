//! Three servers of one system, with their disks and links.

use std::ffi::OsString;
use std::fs;
use std::path::Path;
use std::process::Command;

use evc_cluster::{Addresses, Proxy, Server};

use crate::clients::System;

const NAMES: [&str; 3] = ["s1", "s2", "s3"];

/// The script that runs its arguments with syncs of 20 ms. Their folder `data` is in memory, where
/// `kv` cannot write directly, so both systems sync with the calls that strace delays.
const SLOW_SYNCS: &str = "mount -t ramfs none data && exec strace -D -f --seccomp-bpf -o /dev/null \
                          -e trace=fsync,fdatasync -e inject=fsync,fdatasync:delay_exit=20ms \"$@\"";

/// The disks and links of a cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Hardware {
    Native,
    SlowDisks,
    /// Connections between servers carry 1 MB/s.
    NarrowLinks,
}

/// The running servers.
pub struct Servers {
    pub processes: Vec<Server>,
    /// The addresses for clients.
    pub addresses: Vec<String>,
    _proxies: Vec<Proxy>,
}

impl Servers {
    pub fn start(system: System, hardware: Hardware, folder: &Path) -> Self {
        let places =
            NAMES.map(|name| format!("{name} = \"127.0.0.1:1\"\n# {name} = \"127.0.0.1:1\"\n"));
        let all =
            Addresses::fresh(&format!("[locations]\n{}", places.concat())).expect("ports are free");
        let address = |name: &str| all.of(name).expect("it has an address").to_owned();
        let folder = folder.join(format!("{system:?}-{hardware:?}"));
        fs::create_dir_all(folder.join("data")).expect("the folder can be made");
        let proxies = NAMES.map(|name| Proxy::start(&address(name)).expect("a port is free"));
        proxies.iter().for_each(|proxy| proxy.narrow(1_000_000));
        let advertised = |name: &str| match NAMES.iter().zip(&proxies).find(|it| *it.0 == name) {
            Some((_, proxy)) if hardware == Hardware::NarrowLinks => proxy.address().to_string(),
            _ => address(name),
        };
        let start = |name: &str| {
            let clients = address(&format!("# {name}"));
            let options = match system {
                System::Kv => {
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
            Server::start(name, &command, &folder).expect("the program is installed")
        };
        Self {
            processes: NAMES.map(start).into(),
            addresses: NAMES.map(|name| address(&format!("# {name}"))).into(),
            _proxies: proxies.into(),
        }
    }
}

fn command(system: System, hardware: Hardware) -> Command {
    let program: OsString = match system {
        System::Kv => {
            std::env::current_exe().expect("it has a path").with_file_name("../kv").into()
        }
        System::Etcd => std::env::var_os("ETCD").unwrap_or_else(|| "etcd".into()),
    };
    if hardware != Hardware::SlowDisks {
        return Command::new(program);
    }
    let mut command = Command::new("unshare");
    command.args(["--map-root-user", "--mount", "sh", "-c", SLOW_SYNCS, "sh"]).arg(program);
    command
}
