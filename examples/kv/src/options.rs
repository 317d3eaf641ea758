//! The command line.

use std::num::NonZero;
use std::path::PathBuf;
use std::str::FromStr;
use std::time::Duration;

use evc_log::Start;
use evc_net::addresses::is_of_this_machine;
use evc_net::{Config, ConfigError, LevelFilter, Log};
use evc_runtime::Loc;
use lexopt::prelude::{Long, Short, ValueExt};

use crate::gate::Access;
use crate::listener::host_and_port;
use crate::trouble::Trouble;

/// How long a command waits for a quorum by default. Common clients repeat a command after five
/// seconds without an answer, and a repeated write would count twice.
const TIMEOUT: Duration = Duration::from_secs(4);

/// The text of `--help`.
const HELP: &str = "\
Runs nodes of a replicated key-value server.

Usage: kv --demo [--protocol NAME] [--data DIR]
       kv --config FILE [--protocol NAME] [--node NAME]... [--listen HOST:PORT] [--data DIR]
                        [--found | --join | --restore FILE | --await-start]
       kv --config FILE --swap NUMBER PROTOCOL
       kv --check-backup FILE

Options:
      --demo              run a whole cluster: raft.toml, servers.toml, or pbft.toml with new
                          keys, with clients at 127.0.0.1:7381 and the following ports
  -p, --protocol NAME     how servers agree: `raft` or `aneris`, if some may crash, or `pbft`, if
                          some may also lie [default: raft; aneris for its configurations and data]
  -c, --config FILE       the configuration: locations and parameters (TOML)
  -n, --node NAME         run the node at this location; repeatable [default: all]
  -l, --listen HOST:PORT  where Redis clients connect [default: 127.0.0.1:7381]. Further replicas
                          of this program use the following ports
      --listen-peers HOST:PORT  with `raft`: where the other servers connect [default: the
                          server's address in the configuration]
      --data DIR          keep all data in this folder, and go on with it after a restart
      --found             with `raft` and no data yet: found a cluster of all configured servers
      --join              or wait for `MEMBER ADD`, to add a server or replace a lost disk
      --restore FILE      or found a cluster that begins with this backup
      --await-start       or wait until the file `found` or `join` appears in DIR, and remove it.
                          A service has this option, so that it founds a cluster only once
      --without-peers     with `aneris` or `pbft`: at the first start, do not wait for the nodes
                          that are down
      --change NAME       with these: let a parameter differ from its stored value and from that
                          of peers; repeatable
      --check-backup FILE  run no node, but decode a backup, and print what it holds
      --export FILE       run no node, but write the data of a stopped replica of `aneris` as
                          such a backup
      --quota-mib N       with `raft`: the size of the data at which writes fail [default: 2048]
      --snapshot-kib N    with `raft`: the least size of the commands between two snapshots
                          [default: 65536]
      --heartbeat MS      with `raft`: the time between two heartbeats of a leader [default: 50]
      --election-timeout MS  with `raft`: the least wait for a leader. Choose several times the
                          time of a sync and a round trip [default: 300]
      --password-file FILE  clients need `AUTH` with the first line of this file. Required unless
                          only this machine can reach `--listen`
      --tls-certificate FILE, --tls-key FILE
                          clients connect with TLS 1.3, to this certificate (PEM)
      --timeout MS        how long a command waits for a quorum, and a reply for its client to
                          read it [default: 4000]
      --history-mib N     how many MiB of commands the servers of `aneris` keep for one that is
                          away; the smallest number of any server counts [default: 32]
      --swap N PROTOCOL   run no node, but act as the monitor of Aneris: switch the replicas to the
                          protocol `2/3` or `paxos`. N counts the switches; the first one is in
                          servers.toml
      --liar NAME         have this replica of `pbft` lie, to see that clients do not notice;
                          repeatable. Only if all nodes are on this machine
      --metrics ADDR      serve Prometheus metrics at http://ADDR/metrics
      --log-time          start each log line with the time (UTC)
  -q, --quiet             log errors only
  -h, --help              print this
  -V, --version           print the version, and the commit if it is known

Exit status: 0 after a clean stop, 3 if a member of `raft` must not be restarted, 2 after other
failures. A member has 10 s to stop after SIGTERM or Ctrl-C, and ends at once after a second one.
";

/// The commit of the sources in parentheses, if git knows it.
#[cfg(in_clone)]
const COMMIT: &str = git_version::git_version!(
    args = ["--always", "--abbrev=12", "--exclude=*"],
    prefix = " (",
    suffix = ")",
    fallback = ""
);
#[cfg(not(in_clone))]
const COMMIT: &str = "";

/// The default quota.
const QUOTA_BYTES: u64 = 2 << 30;

/// The protocol by which servers agree on the order of commands.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Agreement {
    /// The replicated log, which tolerates crashes and replaces members.
    Raft,
    /// Ordered broadcast, which tolerates crashes.
    Aneris,
    /// Practical Byzantine fault tolerance, which also tolerates Byzantine replicas.
    Pbft,
}

impl FromStr for Agreement {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        match text {
            "raft" => Ok(Self::Raft),
            "aneris" => Ok(Self::Aneris),
            "pbft" => Ok(Self::Pbft),
            _ => Err("servers agree by `raft`, `aneris` or `pbft`"),
        }
    }
}

/// The consensus protocol that Aneris uses.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Protocol {
    /// 2/3-consensus, with which Aneris begins.
    TwoThirds,
    /// Paxos.
    Paxos,
}

impl FromStr for Protocol {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        match text {
            "2/3" => Ok(Self::TwoThirds),
            "paxos" => Ok(Self::Paxos),
            _ => Err("the protocols are `2/3` and `paxos`"),
        }
    }
}

/// A request from the Aneris monitor to switch the consensus protocol.
pub struct Swap {
    /// The number of this switch, counted from 1.
    pub number: i64,
    /// The protocol that decides from then on.
    pub protocol: Protocol,
}

/// What the command line asks for.
pub enum Task {
    /// To run servers, or to act on their cluster.
    Run(Box<Request>),
    /// To print a text.
    Print(String),
    /// To check a backup.
    CheckBackup(PathBuf),
}

/// The options of the command line.
pub struct Request {
    /// The configuration file, or `None` for the built-in configuration.
    pub config: Option<PathBuf>,
    /// The protocol from `--protocol`, if that option is given.
    protocol: Option<Agreement>,
    /// The names of the nodes to run. An empty list means all nodes.
    pub nodes: Vec<String>,
    /// Where the clients of the first replica connect.
    pub listen: String,
    /// Where a member of Raft listens for its peers, if not at its configured address.
    pub listen_peers: Option<String>,
    /// The protocol switch from `--swap`.
    pub swap: Option<Swap>,
    /// The names of the replicas that act as Byzantine nodes.
    pub liars: Vec<String>,
    /// The address at which metrics are served.
    pub metrics: Option<String>,
    /// Where the nodes keep their state.
    pub data: Option<PathBuf>,
    /// The time limit of connections.
    pub timeout: Duration,
    /// How many bytes of commands servers keep for each other.
    pub history_bytes: usize,
    /// How a Raft member starts if it has no data folder.
    pub start: Option<Start>,
    /// Whether such a member waits for a file that says how it starts.
    pub awaits_start: bool,
    /// Whether nodes without a state start without the peers that are down.
    pub without_peers: bool,
    /// The parameters that are being changed.
    pub changing: Vec<String>,
    /// The backup to write from the data of Aneris.
    pub export: Option<PathBuf>,
    /// The size of the data at which writes fail.
    pub quota_bytes: u64,
    /// The minimum size of the commands between two snapshots.
    pub snapshot_bytes: Option<u64>,
    /// The time between two heartbeats of Raft.
    pub heartbeat: Option<Duration>,
    /// The minimum election timeout of Raft.
    pub election_timeout: Option<Duration>,
    /// The password and the certificate for clients.
    pub access: Access,
    /// The logging settings.
    pub log: Log,
}

/// Reads the value of an option as a positive number of milliseconds.
fn parse_milliseconds(parser: &mut lexopt::Parser) -> Result<Duration, lexopt::Error> {
    let count: NonZero<u32> = parser.value()?.parse()?;
    Ok(Duration::from_millis(count.get().into()))
}

/// Returns whether `listen` is a port that is not limited to this machine. A malformed address gets
/// its own error later.
fn is_open_to_other_machines(listen: &str) -> bool {
    host_and_port(listen, 0).is_ok() && !is_of_this_machine(listen)
}

impl Request {
    /// Reads the command line.
    ///
    /// # Errors
    /// If the command line is invalid.
    pub fn parse() -> Result<Task, lexopt::Error> {
        let mut parser = lexopt::Parser::from_env();
        let mut demo = false;
        let mut request = Self {
            config: None,
            protocol: None,
            nodes: Vec::new(),
            listen: "127.0.0.1:7381".to_owned(),
            listen_peers: None,
            swap: None,
            liars: Vec::new(),
            metrics: None,
            data: None,
            timeout: TIMEOUT,
            history_bytes: 32 << 20,
            start: None,
            awaits_start: false,
            without_peers: false,
            changing: Vec::new(),
            export: None,
            quota_bytes: QUOTA_BYTES,
            snapshot_bytes: None,
            heartbeat: None,
            election_timeout: None,
            access: Access::default(),
            log: Log::new(LevelFilter::INFO),
        };
        while let Some(argument) = parser.next()? {
            match argument {
                Long("demo") => demo = true,
                Long("protocol") | Short('p') => request.protocol = Some(parser.value()?.parse()?),
                Long("config") | Short('c') => {
                    request.config = Some(PathBuf::from(parser.value()?));
                }
                Long("node") | Short('n') => request.nodes.push(parser.value()?.string()?),
                Long("listen") | Short('l') => request.listen = parser.value()?.string()?,
                Long("listen-peers") => request.listen_peers = Some(parser.value()?.string()?),
                Long("swap") => {
                    let number = parser.value()?.parse()?;
                    let protocol = parser.value()?.parse()?;
                    request.swap = Some(Swap { number, protocol });
                }
                Long("liar") => request.liars.push(parser.value()?.string()?),
                Long("data") => request.data = Some(PathBuf::from(parser.value()?)),
                Long("timeout") => request.timeout = parse_milliseconds(&mut parser)?,
                Long("heartbeat") => request.heartbeat = Some(parse_milliseconds(&mut parser)?),
                Long("election-timeout") => {
                    request.election_timeout = Some(parse_milliseconds(&mut parser)?)
                }
                Long("history-mib") => {
                    let mib: NonZero<usize> = parser.value()?.parse()?;
                    request.history_bytes = mib.get().saturating_mul(1 << 20);
                }
                Long("found" | "join" | "restore" | "await-start")
                    if request.start.is_some() || request.awaits_start =>
                {
                    let options = "`--found`, `--join`, `--restore` and `--await-start`";
                    return Err(format!("say only one of {options}").into());
                }
                Long("await-start") => request.awaits_start = true,
                Long("without-peers") => request.without_peers = true,
                Long("change") => request.changing.push(parser.value()?.string()?),
                Long("found") => request.start = Some(Start::Found),
                Long("join") => request.start = Some(Start::Join),
                Long("restore") => request.start = Some(Start::Restore(parser.value()?.into())),
                Long("check-backup") => {
                    let path = parser.value()?.into();
                    return match parser.next()? {
                        Some(_) => Err("expected nothing after `--check-backup FILE`".into()),
                        None => Ok(Task::CheckBackup(path)),
                    };
                }
                Long("export") => request.export = Some(parser.value()?.into()),
                Long("quota-mib") => {
                    let mib: NonZero<u32> = parser.value()?.parse()?;
                    request.quota_bytes = u64::from(mib.get()) << 20;
                }
                Long("snapshot-kib") => {
                    let kib: NonZero<u32> = parser.value()?.parse()?;
                    request.snapshot_bytes = Some(u64::from(kib.get()) << 10);
                }
                Long("password-file") => request.access.password = Some(parser.value()?.into()),
                Long("tls-certificate") => {
                    request.access.certificate = Some(parser.value()?.into())
                }
                Long("tls-key") => request.access.key = Some(parser.value()?.into()),
                Long("metrics") => request.metrics = Some(parser.value()?.string()?),
                Long("quiet") | Short('q') => request.log.level = LevelFilter::ERROR,
                Long("log-time") => request.log.time = true,
                Long("help") | Short('h') => return Ok(Task::Print(HELP.to_owned())),
                Long("version") | Short('V') => {
                    return Ok(Task::Print(format!("kv {}{COMMIT}\n", env!("CARGO_PKG_VERSION"))));
                }
                other => return Err(other.unexpected()),
            }
        }
        if demo == request.config.is_some() {
            return Err("say either `--demo` or `--config FILE`; try `--help`".into());
        }
        if request.access.certificate.is_some() != request.access.key.is_some() {
            return Err("TLS needs both `--tls-certificate` and `--tls-key`".into());
        }
        if request.access.password.is_none() && is_open_to_other_machines(&request.listen) {
            let listen = &request.listen;
            let problem = format!("other machines can reach {listen}; add `--password-file FILE`");
            return Err(problem.into());
        }
        Ok(Task::Run(Box::new(request)))
    }

    /// Returns the protocol to run. Without `--protocol`, this is Aneris if the configuration, the
    /// data folder or an option belongs to Aneris, and otherwise Raft.
    ///
    /// # Errors
    /// If the configuration cannot be read, or an option is for another protocol.
    pub fn select_protocol(&self) -> Result<Agreement, Trouble> {
        let is_of_aneris = match &self.config {
            _ if self.protocol.is_some() => false,
            _ if self.swap.is_some() || self.export.is_some() => true,
            Some(path) => !Config::read(path)?.parameters.is_empty(),
            // Only the demo of Aneris has a fourth server.
            None => self.data.as_ref().is_some_and(|data| data.join("s4").exists()),
        };
        let usual = if is_of_aneris { Agreement::Aneris } else { Agreement::Raft };
        let agreement = self.protocol.unwrap_or(usual);
        let is_for_raft = self.start.is_some()
            || self.awaits_start
            || self.snapshot_bytes.is_some()
            || self.quota_bytes != QUOTA_BYTES;
        Err(Trouble::usage(match agreement {
            Agreement::Raft | Agreement::Aneris if !self.liars.is_empty() => {
                "`--liar` is for `--protocol pbft`: the others tolerate no lies"
            }
            Agreement::Pbft if self.swap.is_some() => {
                "`--swap` is for `--protocol aneris`: `pbft` has no other protocol in it"
            }
            Agreement::Raft | Agreement::Pbft if self.swap.is_some() || self.export.is_some() => {
                "`--swap` and `--export` are for `--protocol aneris`; with `raft`, `SAVE` writes a \
                 backup"
            }
            Agreement::Aneris | Agreement::Pbft if is_for_raft => {
                "`--found`, `--join`, `--restore`, `--await-start`, `--quota-mib` and \
                 `--snapshot-kib` are for `--protocol raft`"
            }
            Agreement::Raft if self.without_peers || !self.changing.is_empty() => {
                "`--without-peers` and `--change` are for `--protocol aneris` and `pbft`"
            }
            Agreement::Aneris | Agreement::Pbft
                if self.heartbeat.or(self.election_timeout).is_some() =>
            {
                "`--heartbeat` and `--election-timeout` are for `--protocol raft`"
            }
            Agreement::Aneris | Agreement::Pbft if self.listen_peers.is_some() => {
                "`--listen-peers` is for `--protocol raft`"
            }
            _ => return Ok(agreement),
        }))
    }

    /// The locations of the nodes to run.
    ///
    /// # Errors
    /// If the configuration has no location with one of the names.
    pub fn selected_locs(&self, config: &Config) -> Result<Vec<Loc>, ConfigError> {
        if self.nodes.is_empty() {
            Ok(config.internal().collect())
        } else {
            self.nodes.iter().map(|name| Ok(config.named(name)?.loc)).collect()
        }
    }
}
