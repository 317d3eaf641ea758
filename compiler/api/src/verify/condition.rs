//! The conditions under which a search has checked a system, in the words of its report.
//!
//! `conditions` says for each of them, and for each assumption of a proof, what real nodes do about
//! it.

use std::fmt;

use evc_base::count_with_noun;
use evc_deployment::columns::printable;
use evc_search::Network;

/// A restriction of the runs that a search covers.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Condition {
    /// The messages of a link arrive in the order in which they were sent.
    InOrder,
    /// A timer expires only when no message is in flight.
    SlowTimers,
    /// At most so many messages are lost, apart from those on the links `cuts`, such as `a:b`.
    Lost { count: u32, cuts: Vec<String> },
    /// At most so many messages are duplicated.
    Duplicated(u32),
    /// At most so many equal messages are in flight to a node.
    Copies(u32),
    /// Nodes crash and restart at most so often.
    Crashes(u32),
    /// A crash loses no message between nodes.
    MessagesSurviveCrashes,
    /// At most `count` nodes stop. `among` lists the nodes that may, if not all may.
    Stops { count: u32, among: Option<Vec<String>>, is_beside_crashes: bool },
    /// Clocks drift by at most so many percent.
    Drift(u32),
    /// Byzantine nodes send at most so many messages.
    Lies(u32),
}

impl fmt::Display for Condition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::InOrder => f.write_str("messages arrive in order"),
            Self::SlowTimers => f.write_str("timers are slower than the network"),
            Self::Lost { count, cuts } => {
                write_message_limit(f, *count, "lost")?;
                let relation = if *count == Network::ANY { "also" } else { "except" };
                let links = match cuts.len() {
                    0 => return Ok(()),
                    1 => "link",
                    _ => "links",
                };
                write!(f, " ({relation} on the {links} {}, which may be cut)", quoted_list(cuts))
            }
            Self::Duplicated(count) => write_message_limit(f, *count, "duplicated"),
            Self::Copies(1) => f.write_str("at most 1 copy of each message is in flight to a node"),
            Self::Copies(count) => {
                write!(f, "at most {count} copies of each message are in flight to a node")
            }
            Self::Crashes(0) => f.write_str("no node restarts"),
            Self::Crashes(1) => f.write_str("there is at most 1 crash"),
            Self::Crashes(count) => write!(f, "there are at most {count} crashes"),
            Self::MessagesSurviveCrashes => {
                f.write_str("messages in flight between nodes survive crashes")
            }
            Self::Stops { count, among, is_beside_crashes } => {
                match (count, among) {
                    (0, _) => f.write_str("no node stops"),
                    (1, None) => f.write_str("at most 1 node stops"),
                    (_, None) => write!(f, "at most {count} nodes stop"),
                    (_, Some(nodes)) if nodes.len() <= *count as usize => {
                        write!(f, "only {} may stop", quoted_list(nodes))
                    }
                    (_, Some(nodes)) => {
                        write!(f, "only {count} of {} may stop", quoted_list(nodes))
                    }
                }?;
                // A node that crashes also stops for a while, but this does not limit crashes.
                if *is_beside_crashes { f.write_str(" for good") } else { Ok(()) }
            }
            Self::Drift(0) => f.write_str("clocks do not drift"),
            Self::Drift(percent) => write!(f, "clocks drift by at most {percent}%"),
            Self::Lies(0) => f.write_str("Byzantine nodes send no messages"),
            Self::Lies(count) => {
                write!(f, "Byzantine nodes send at most {}", count_with_noun(*count, "message"))
            }
        }
    }
}

/// Writes a limit of `count` affected messages: 2 and `lost` give `at most 2 messages are lost`.
fn write_message_limit(f: &mut fmt::Formatter<'_>, count: u32, what: &str) -> fmt::Result {
    match count {
        0 => write!(f, "no message is {what}"),
        1 => write!(f, "at most 1 message is {what}"),
        Network::ANY => write!(f, "any number of messages may be {what}"),
        count => write!(f, "at most {count} messages are {what}"),
    }
}

/// Lists `names` for a sentence, as in `` `a` and `b` ``.
fn quoted_list(names: &[String]) -> String {
    evc_base::join_with_and(
        &names.iter().map(|name| format!("`{}`", printable(name))).collect::<Vec<_>>(),
    )
}
