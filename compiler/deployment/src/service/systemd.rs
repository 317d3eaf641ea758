//! Units of systemd.

use evc_config::unix_socket;
use evc_net::config::{Place, file_name};

use super::{File, METRICS};

/// The units of the nodes, one for each. Each machine needs those of its nodes.
pub struct Units<'a> {
    /// The name of the program, and of the user that runs it.
    pub name: &'a str,
    /// The nodes.
    pub nodes: &'a [&'a Place],
}

impl Units<'_> {
    /// The files, in the order of the nodes.
    pub fn files(&self) -> Vec<File> {
        let nodes = self.nodes.iter().zip(METRICS..);
        nodes.map(|(node, metrics)| self.unit(node, metrics)).collect()
    }

    fn unit(&self, node: &Place, metrics: u16) -> File {
        let folder = unix_socket(&node.address).map(socket_folder).unwrap_or_default();
        let (name, at, node) = (self.name, file_name(node.loc), escaped(node.loc.name()));
        let text = format!(
            "[Unit]\n\
             Description={name}: the node {at}\n\
             Wants=network-online.target\n\
             After=network-online.target\n\
             # A start that fails is tried again for as long as it takes.\n\
             StartLimitIntervalSec=0\n\
             \n\
             [Service]\n\
             ExecStart=/usr/local/bin/{name} \\\n    \
                 --config /etc/{name}/{name}.toml \\\n    \
                 --node \"{node}\" \\\n    \
                 --data /var/lib/{name}/{at} \\\n    \
                 --metrics 127.0.0.1:{metrics}\n\
             # The node reads its configuration again.\n\
             ExecReload=/bin/kill -HUP $MAINPID\n\
             User={name}\n\
             StateDirectory={name}/{at}\n\
             {folder}Restart=on-failure\n\
             RestartSec=1\n\
             # A wrong configuration stays wrong.\n\
             RestartPreventExitStatus=1\n\
             LimitNOFILE=65536\n\
             \n\
             # The node needs the network and its own folder.\n\
             CapabilityBoundingSet=\n\
             LockPersonality=yes\n\
             MemoryDenyWriteExecute=yes\n\
             NoNewPrivileges=yes\n\
             PrivateDevices=yes\n\
             PrivateTmp=yes\n\
             ProtectControlGroups=yes\n\
             ProtectHome=yes\n\
             ProtectKernelModules=yes\n\
             ProtectKernelTunables=yes\n\
             ProtectSystem=strict\n\
             RestrictAddressFamilies=AF_INET AF_INET6 AF_UNIX\n\
             \n\
             [Install]\n\
             WantedBy=multi-user.target\n"
        );
        File { name: format!("{name}-{at}.service"), text }
    }
}

/// Lets the node create its Unix socket. Below `/run`, systemd creates the folder at each start of
/// the machine, and keeps it for the other nodes.
fn socket_folder(socket: &str) -> String {
    let folder = socket.rsplit_once('/').map_or("", |(folder, _)| folder);
    match folder.strip_prefix("/run/") {
        Some(below) => {
            let below = escaped(below);
            format!("RuntimeDirectory=\"{below}\"\nRuntimeDirectoryPreserve=yes\n")
        }
        None => format!("ReadWritePaths=\"{}/\"\n", escaped(folder)),
    }
}

/// A text between double quotes, in which nothing is a variable, a specifier or an escape.
fn escaped(text: &str) -> String {
    let mut out = String::new();
    for c in text.chars() {
        match c {
            '%' | '$' => out.extend([c, c]),
            '\\' | '"' => out.extend(['\\', c]),
            c if c.is_ascii_control() => out += &format!("\\x{:02x}", u32::from(c)),
            c => out.push(c),
        }
    }
    out
}
