//! The options that say which nodes and links may fail, for `evc sim` and `evc verify` alike.

use clap::ValueEnum;
use clap::builder::RangedU64ValueParser;
use evc_config::{Cuts, Failures, Order, Recoveries, Selection};

/// The options, each of which takes precedence over its key in `[environment]`.
#[derive(Clone, Debug, clap::Args)]
#[command(next_help_heading = "Failures")]
pub struct FailureOptions {
    /// Nodes that may stop for good: a number, names as in `w1,w2`, or `1 of w1,w2`. A search
    /// needs this only for liveness properties
    #[arg(long, value_name = "NODES")]
    stops: Option<Selection>,
    /// Crashes after which a node restarts: a number, names as in `w1,w2` for as many crashes among
    /// these, or `3 of w1,w2` [default: 0; with `volatile` or `restarted`, 1 with `kept` state]
    #[arg(long, value_name = "NODES")]
    crashes: Option<Selection>,
    /// The state with which these nodes restart: `fresh`, their initial state, or `kept`, as with
    /// `--data`; for single nodes as in `q=kept,r=kept` [default: fresh]
    #[arg(long, value_name = "STATE")]
    recovery: Option<Recoveries>,
    /// Links that may be cut and repaired at any time, as in `a:b,a:c`
    #[arg(long, value_name = "LINKS")]
    cuts: Option<Cuts>,
    /// The order in which messages from one node to another arrive. Connections between real nodes
    /// are `fifo`
    #[arg(long, value_name = "ORDER")]
    links: Option<Links>,
    /// By how many percent the clock of a node may be slower than that of another. It matters for
    /// actions with `within` [default: 1 if there is one, otherwise 0]
    #[arg(long, value_name = "PERCENT", value_parser = percent_parser())]
    drift: Option<u32>,
}

/// The order in which messages from one node to another arrive.
#[derive(Clone, Copy, Debug, ValueEnum)]
enum Links {
    /// In any order
    Unordered,
    /// In the order in which they were sent
    Fifo,
}

fn percent_parser() -> RangedU64ValueParser<u32> {
    RangedU64ValueParser::new().range(0..=u64::from(Failures::DRIFT_MAX))
}

impl FailureOptions {
    /// Converts the options to the failure model of a run or a search.
    pub fn to_failures(&self) -> Failures {
        let Self { stops, crashes, recovery, cuts, links, drift } = self.clone();
        let links = links.map(|links| match links {
            Links::Unordered => Order::Unordered,
            Links::Fifo => Order::Fifo,
        });
        Failures { links, drop: None, dup: None, stops, crashes, recovery, cuts, drift }
    }
}
