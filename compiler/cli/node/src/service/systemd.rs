//! Generates the systemd units that run the nodes of a configuration.

use std::path::Path;

use evc_config::unix_socket_path;
use evc_net::config::{Place, file_name};
use evc_runtime::Loc;

use super::{File, METRICS};

/// The maximum length of a user name for `useradd`.
const USER_BYTES_MAX: usize = 32;

/// The maximum length of a unit's name.
const UNIT_BYTES_MAX: usize = 255;

/// The directories that a unit hides from its node, or replaces with private directories.
const HIDDEN: [&str; 6] = ["/tmp", "/var/tmp", "/home", "/root", "/run/user", "/var/run/user"];

/// The directory that is emptied at each boot, and its old name.
const RUNTIME: [&str; 2] = ["/run", "/var/run"];

/// The units of the nodes, one for each. Each machine needs the units of its own nodes.
pub struct Units<'a> {
    /// The name of the units, of their folders, and of the user that runs them.
    pub name: &'a str,
    /// The name of the program of each node, in order.
    pub programs: &'a [String],
    /// All locations.
    pub places: &'a [Place],
}

/// A Unix socket that nodes under systemd cannot create or reach.
#[derive(Debug, thiserror::Error)]
#[error("the socket of `{loc}` cannot be at `{path}`: {why}")]
pub struct HiddenSocket {
    loc: Loc,
    path: String,
    why: String,
}

impl Units<'_> {
    /// Generates the unit files, in the order of the nodes.
    ///
    /// # Errors
    /// If the units would keep the nodes from creating or reaching a Unix socket.
    pub fn unit_files(&self) -> Result<Vec<File>, HiddenSocket> {
        self.places.iter().try_for_each(check_socket)?;
        let is_free = |port: &u16| {
            let end = format!(":{port}");
            self.places.iter().all(|place| !place.address.ends_with(&end))
        };
        let nodes = self.places.iter().filter(|place| !place.external);
        assert_eq!(nodes.clone().count(), self.programs.len(), "each node has one program");
        let nodes = nodes.zip(self.programs).zip((METRICS..).filter(is_free));
        Ok(nodes.map(|((node, program), metrics)| self.unit_file(node, program, metrics)).collect())
    }

    /// Generates the unit file that runs `program` as `node`, with its metrics at the port
    /// `metrics`.
    fn unit_file(&self, node: &Place, program: &str, metrics: u16) -> File {
        let name = self.name;
        let folder = unix_socket_path(&node.address).map(socket_directives).unwrap_or_default();
        let user = name.get(..USER_BYTES_MAX).unwrap_or(name);
        let at = file_name(node.loc);
        // Only command lines have variables.
        let node = escape_for_unit(node.loc.name()).replace('$', "$$");
        let text = format!(
            "[Unit]\n\
             Description={name}: the node {at}\n\
             Wants=network-online.target\n\
             After=network-online.target\n\
             # A start that fails is tried again for as long as it takes.\n\
             StartLimitIntervalSec=0\n\
             \n\
             [Service]\n\
             ExecStart=/usr/local/bin/{program} \\\n    \
                 --config /etc/{name}/{name}.toml \\\n    \
                 \"--node={node}\" \\\n    \
                 --data /var/lib/{name}/{at} \\\n    \
                 --no-outputs \\\n    \
                 --metrics 127.0.0.1:{metrics}\n\
             # The node reads its configuration and its certificates again.\n\
             ExecReload=/bin/kill -HUP $MAINPID\n\
             User={user}\n\
             StateDirectory={name}/{at}\n\
             StateDirectoryMode=0700\n\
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
        File { name: unit_name(name, &at), text }
    }
}

/// Returns the unit name `NAME-AT.service` for the node whose files are called `at`. If that is too
/// long, a digest replaces `at`.
fn unit_name(name: &str, at: &str) -> String {
    let whole = format!("{name}-{at}.service");
    if whole.len() <= UNIT_BYTES_MAX {
        whole
    } else {
        format!("{name}-x-fnv-{:032x}.service", evc_base::digest([at]))
    }
}

/// Checks that the nodes can reach the Unix socket of a location, and that its node can create it.
fn check_socket(place: &Place) -> Result<(), HiddenSocket> {
    let Some(path) = unix_socket_path(&place.address) else { return Ok(()) };
    let folder = parent_directory(path);
    let is_system = RUNTIME.iter().chain(&["/"]).any(|system| folder == Path::new(system));
    let why = match HIDDEN.iter().find(|hidden| folder.starts_with(hidden)) {
        Some(hidden) => format!("the units hide `{hidden}` from the nodes"),
        None if is_system && !place.external => {
            format!("only root can create files in `{}`", folder.display())
        }
        None => return Ok(()),
    };
    Err(HiddenSocket { loc: place.loc, path: path.to_owned(), why })
}

fn parent_directory(socket: &str) -> &Path {
    Path::new(socket).parent().unwrap_or(Path::new("/"))
}

/// Returns the unit's directives that let the node create its Unix `socket`. Below `/run`, systemd
/// creates the directory at each boot, and keeps it for the other nodes.
fn socket_directives(socket: &str) -> String {
    let folder = parent_directory(socket);
    match RUNTIME.iter().find_map(|runtime| folder.strip_prefix(runtime).ok()) {
        Some(below) => {
            let below = escape_for_unit(&below.to_string_lossy());
            format!("RuntimeDirectory=\"{below}\"\nRuntimeDirectoryPreserve=yes\n")
        }
        None => format!("ReadWritePaths=\"{}/\"\n", escape_for_unit(&folder.to_string_lossy())),
    }
}

/// Escapes `text` for use between double quotes in a unit file, so that nothing in it is read as a
/// specifier or an escape. For example, `%` becomes `%%`.
fn escape_for_unit(text: &str) -> String {
    let mut out = String::new();
    for c in text.chars() {
        match c {
            '%' => out += "%%",
            '\\' | '"' => out.extend(['\\', c]),
            c if c.is_ascii_control() => out += &format!("\\x{:02x}", u32::from(c)),
            c => out.push(c),
        }
    }
    out
}
