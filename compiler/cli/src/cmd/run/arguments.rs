//! The options of `evc run`.

use std::path::PathBuf;

use clap::ValueEnum;
use evc_net::LOG_LEVELS;
use evc_options::Overrides;

/// An engine that runs the processes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Engine {
    /// The interpreter; starts at once and needs no toolchain.
    Interp,
    /// Generated Rust, compiled by cargo.
    Native,
}

/// Run nodes over TCP, at the addresses of a configuration
#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// The specification
    pub file: String,
    /// The configuration
    #[arg(long, short, value_name = "CONFIG")]
    pub config: PathBuf,
    /// The values that replace those of the configuration.
    #[command(flatten)]
    pub overrides: Overrides,
    /// Run the node at this location; repeatable [default: all nodes, in one process]
    #[arg(long, short, value_name = "NAME")]
    pub node: Vec<String>,
    /// Run the N-th node of the configuration, counted from 0
    #[arg(long, value_name = "N")]
    pub node_number: Option<usize>,
    /// Listen here, not at the address of the configuration; for one node
    #[arg(long, value_name = "ADDR")]
    pub listen: Option<String>,
    /// The engine that runs the processes
    #[arg(long, value_enum, default_value = "interp")]
    pub engine: Engine,
    /// Stop after an output with this header: its tokens, separated by spaces
    #[arg(long, value_name = "HEADER")]
    pub until: Option<String>,
    /// Keep the state of the nodes in this folder, and restore it after a restart
    #[arg(long, value_name = "DIR", conflicts_with = "trace")]
    pub data: Option<PathBuf>,
    /// Keep all events in the folder of `--data`, for `evc log --trace`
    #[arg(long, requires = "data")]
    pub history: bool,
    /// Take over from this older version of the specification
    #[arg(long, value_name = "OLD", conflicts_with = "byzantine")]
    pub from: Option<String>,
    /// At the first start, do not wait for the nodes that are down
    #[arg(long)]
    pub without_peers: bool,
    /// Let this parameter differ from its stored value and from that of peers; repeatable
    #[arg(long, value_name = "NAME")]
    pub change: Vec<String>,
    /// Let these nodes lie, as in `n3,n4`: a test, for clusters whose nodes all run on this machine
    #[arg(long, value_name = "NODES", conflicts_with = "data")]
    pub byzantine: Option<String>,
    /// The seed of what liars do
    #[arg(long, default_value_t = 0, requires = "byzantine")]
    pub seed: u64,
    /// Act as this external location for programs that speak JSON lines at unix:PATH or a loopback
    /// address; repeatable
    #[arg(long, value_name = "[NAME=]ADDR", conflicts_with = "byzantine")]
    pub gateway: Vec<String>,
    /// The secret that programs have to show at the loopback addresses of gateways and `--inspect`
    #[arg(long, value_name = "FILE")]
    pub secret_file: Option<PathBuf>,
    /// Let every user of this machine use these loopback addresses
    #[arg(long, conflicts_with = "secret_file")]
    pub open: bool,
    /// Accept only inputs from clients, even if the configuration has `only-inputs = false`
    #[arg(long)]
    pub only_inputs: bool,
    /// Do not print the outputs
    #[arg(long)]
    pub no_outputs: bool,
    /// Serve Prometheus metrics at http://ADDR/metrics
    #[arg(long, value_name = "ADDR")]
    pub metrics: Option<String>,
    /// Serve the states of the nodes as JSON over HTTP, at unix:PATH or a loopback address
    #[arg(long, value_name = "ADDR", conflicts_with = "byzantine")]
    pub inspect: Option<String>,
    /// Append a trace to a file, for `evc sim --replay`
    #[arg(long, value_name = "FILE")]
    pub trace: Option<PathBuf>,
    /// Log messages of this level and above
    #[arg(long, value_name = "LEVEL", default_value = "info", value_parser = LOG_LEVELS)]
    log: String,
    /// Start each log line with the time (UTC)
    #[arg(long)]
    pub log_time: bool,
    /// Log errors only: the same as `--log error`
    #[arg(long, short, conflicts_with = "log")]
    quiet: bool,
}

impl Arguments {
    /// The lowest level that is logged.
    pub fn log_level(&self) -> &str {
        if self.quiet { "error" } else { &self.log }
    }
}
