//! The command line.

use std::num::NonZero;
use std::path::PathBuf;
use std::str::FromStr;
use std::time::Duration;

use evc_net::{Config, ConfigError, LevelFilter, Log};
use evc_runtime::Loc;
use lexopt::prelude::{Long, Short, ValueExt};

use crate::service::Protocol;

/// The text of `--help`.
pub const HELP: &str = "\
Runs nodes of a replicated key-value server.

Usage: kv --demo [--protocol NAME] [--data DIR]
       kv --config FILE [--protocol NAME] [--node NAME]... [--listen HOST:PORT] [--data DIR]
       kv --config FILE --swap NUMBER PROTOCOL

Options:
      --demo              run a whole cluster: servers.toml, or pbft.toml with new keys, with
                          clients at 127.0.0.1:7381 and the following ports
  -p, --protocol NAME     how servers agree: `aneris`, if some may crash, or `pbft`, if some may
                          also lie [default: aneris]
  -c, --config FILE       the configuration: locations and parameters (TOML)
  -n, --node NAME         run the node at this location; repeatable [default: all]
  -l, --listen HOST:PORT  where Redis clients connect [default: 127.0.0.1:7381]. Further replicas
                          of this program use the following ports
      --data DIR          keep all data in this folder, and go on with it after a restart
      --timeout MS        how long a command waits for a quorum, and a reply for its client to
                          read it [default: 10000]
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
";

/// How servers agree on what clients want.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Agreement {
    /// Ordered broadcast, which tolerates crashes.
    Aneris,
    /// Practical Byzantine fault tolerance, which tolerates lies, too.
    Pbft,
}

impl FromStr for Agreement {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        match text {
            "aneris" => Ok(Self::Aneris),
            "pbft" => Ok(Self::Pbft),
            _ => Err("servers agree by `aneris` or `pbft`"),
        }
    }
}

/// A request of the monitor of Aneris to change the protocol.
pub struct Swap {
    /// Its number among these requests, from 1.
    pub number: i64,
    /// The protocol that decides from then on.
    pub protocol: Protocol,
}

/// The options of the command line.
pub struct Request {
    /// The built-in configuration if there is no file.
    pub config: Option<PathBuf>,
    /// How servers agree.
    pub agreement: Agreement,
    /// The names of the nodes to run; none for all.
    pub nodes: Vec<String>,
    /// Where the clients of the first replica connect.
    pub listen: String,
    /// The request of the monitor.
    pub swap: Option<Swap>,
    /// The names of the replicas that lie.
    pub liars: Vec<String>,
    /// Where there are metrics.
    pub metrics: Option<String>,
    /// Where the nodes keep their state.
    pub data: Option<PathBuf>,
    /// The time limit of connections.
    pub timeout: Duration,
    /// How many bytes of commands servers keep for each other.
    pub history_bytes: usize,
    /// The settings of the log.
    pub log: Log,
}

impl Request {
    /// Reads the command line; nothing if it asks for help.
    ///
    /// # Errors
    /// If it is wrong.
    pub fn parse() -> Result<Option<Self>, lexopt::Error> {
        let mut parser = lexopt::Parser::from_env();
        let mut demo = false;
        let mut request = Self {
            config: None,
            agreement: Agreement::Aneris,
            nodes: Vec::new(),
            listen: "127.0.0.1:7381".to_owned(),
            swap: None,
            liars: Vec::new(),
            metrics: None,
            data: None,
            timeout: Duration::from_secs(10),
            history_bytes: 32 << 20,
            log: Log::new(LevelFilter::INFO),
        };
        while let Some(argument) = parser.next()? {
            match argument {
                Long("demo") => demo = true,
                Long("protocol") | Short('p') => request.agreement = parser.value()?.parse()?,
                Long("config") | Short('c') => {
                    request.config = Some(PathBuf::from(parser.value()?));
                }
                Long("node") | Short('n') => request.nodes.push(parser.value()?.string()?),
                Long("listen") | Short('l') => request.listen = parser.value()?.string()?,
                Long("swap") => {
                    let number = parser.value()?.parse()?;
                    let protocol = parser.value()?.parse()?;
                    request.swap = Some(Swap { number, protocol });
                }
                Long("liar") => request.liars.push(parser.value()?.string()?),
                Long("data") => request.data = Some(PathBuf::from(parser.value()?)),
                Long("timeout") => {
                    let milliseconds: NonZero<u32> = parser.value()?.parse()?;
                    request.timeout = Duration::from_millis(milliseconds.get().into());
                }
                Long("history-mib") => {
                    let mib: NonZero<usize> = parser.value()?.parse()?;
                    request.history_bytes = mib.get().saturating_mul(1 << 20);
                }
                Long("metrics") => request.metrics = Some(parser.value()?.string()?),
                Long("quiet") | Short('q') => request.log.level = LevelFilter::ERROR,
                Long("log-time") => request.log.time = true,
                Long("help") | Short('h') => return Ok(None),
                other => return Err(other.unexpected()),
            }
        }
        let problem = match request.agreement {
            _ if demo == request.config.is_some() => {
                "say either `--demo` or `--config FILE`; try `--help`"
            }
            Agreement::Aneris if !request.liars.is_empty() => {
                "`--liar` is for `--protocol pbft`: the others tolerate no lies"
            }
            Agreement::Pbft if request.swap.is_some() => {
                "`--swap` is for `--protocol aneris`: `pbft` has no other protocol in it"
            }
            _ => return Ok(Some(request)),
        };
        Err(problem.into())
    }

    /// The locations of the nodes to run.
    ///
    /// # Errors
    /// If the configuration has no location with one of the names.
    pub fn locs(&self, config: &Config) -> Result<Vec<Loc>, ConfigError> {
        match self.nodes.is_empty() {
            true => Ok(config.internal().collect()),
            false => self.nodes.iter().map(|name| Ok(config.named(name)?.loc)).collect(),
        }
    }
}
