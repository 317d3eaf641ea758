//! Describes what a search has covered.

use evc_check::{Coverage, Delays, Limit, Links, Network};
use evc_runtime::Loc;
use evc_runtime::sim::Recovery;
use evc_verify::listed;

/// The greatest number of nodes that are named. For more nodes, only their number is printed.
const NAMED_MAX: usize = 8;

/// What was covered before the search reached a limit.
pub fn incomplete(limit: Limit, coverage: &Coverage, network: Network) -> String {
    let Coverage { states, unexplored, depth_covered, .. } = coverage;
    let limit = match limit {
        Limit::Memory(bytes) => {
            format!("the search needs more than {} MiB of memory", bytes >> 20)
        }
        limit => limit.to_string(),
    };
    let near = match depth_covered {
        0 => String::new(),
        depth => format!(", including all within {depth} steps"),
    };
    let rest = match unexplored {
        0 => String::new(),
        states => format!("; the successors of {states} of them were not visited"),
    };
    let environment = environment(network);
    format!("incomplete: {limit}. Covered {states} states{near}, {environment}{rest}\n")
}

/// What the environment was allowed to do.
pub fn environment(network: Network) -> String {
    let Network { links, delays, drop, duplicate, crash, copies, lies, recovery: _, expects: _ } =
        network;
    let mut parts = Vec::new();
    if links == Links::Fifo {
        parts.push("links in order".to_owned());
    }
    if delays == Delays::Timed {
        parts.push("delays timed".to_owned());
    }
    parts.push(match drop {
        _ if !network.waits() => "messages delayed or lost".to_owned(),
        0 => "no message lost".to_owned(),
        drop => format!("up to {drop} lost"),
    });
    match duplicate {
        0 => {}
        Network::ANY => parts.push("any number duplicated".to_owned()),
        duplicate => parts.push(format!("up to {duplicate} duplicated")),
    }
    if crash > 0 {
        parts.push(format!("up to {crash} crashes"));
    }
    if copies < u32::MAX && duplicate != Network::ANY {
        parts.push(format!("at most {copies} equal messages in flight to a node"));
    }
    match lies {
        Network::ANY => {}
        1 => parts.push("at most 1 lie".to_owned()),
        lies => parts.push(format!("at most {lies} lies")),
    }
    format!("with {}", parts.join(", "))
}

/// Which links and nodes may fail, and how, on one line each. If `is_any` holds, the verdict does
/// not depend on the number of failures.
pub fn failures(network: Network, nodes: &[Loc], is_any: bool) -> String {
    let nodes: Vec<_> = nodes.iter().map(|node| format!("`{node}`")).collect();
    let nodes = match &nodes[..] {
        [] => return String::new(),
        [node] => format!("{node} may"),
        nodes if nodes.len() > NAMED_MAX => format!("each of the {} may", nodes.len()),
        nodes => format!("{} may each", listed(nodes)),
    };
    if is_any {
        return format!(
            "links: all may delay, reorder, lose and duplicate messages, any number of times\n\
             nodes: {nodes} stop, or crash and restart, any number of times\n"
        );
    }
    let Network { links, delays, drop, duplicate, crash, recovery, .. } = network;
    let order = match (links, delays) {
        (Links::Unordered, Delays::Any) => "all may delay, reorder and lose messages",
        (Links::Fifo, Delays::Any) => "all may delay messages, and keep their order",
        (Links::Unordered, Delays::Timed) => "all may reorder messages",
        (Links::Fifo, Delays::Timed) => "all keep the order of messages",
    };
    let lost = network.waits().then(|| format!("; {}", up_to(drop, "lost")));
    let (lost, duplicated) = (lost.unwrap_or_default(), up_to(duplicate, "duplicated"));
    let nodes = match (delays, crash, recovery) {
        (Delays::Timed, ..) => "none stops or crashes".to_owned(),
        (Delays::Any, 0, Recovery::Kept) if links == Links::Unordered => {
            format!("{nodes} stop, or restart with the state that it had, any number of times")
        }
        (Delays::Any, 0, _) => format!("{nodes} stop; none restarts"),
        (Delays::Any, crash, recovery) => {
            let state = if recovery == Recovery::Kept { " with the state that it had" } else { "" };
            match crash {
                1 => format!("{nodes} stop; one of them may crash and restart{state} once"),
                _ => {
                    format!("{nodes} stop; there are at most {crash} crashes with a restart{state}")
                }
            }
        }
    };
    format!("links: {order}{lost}; {duplicated}\nnodes: {nodes}\n")
}

/// Describes a limit for the number of messages that are affected.
fn up_to(count: u32, what: &str) -> String {
    match count {
        0 => format!("no message is {what}"),
        1 => format!("at most 1 message is {what}"),
        Network::ANY => format!("any number of messages is {what}"),
        count => format!("at most {count} messages are {what}"),
    }
}

/// The limits for failures under which liveness properties have to hold, as far as safety
/// properties have to hold without them. If `is_any` holds, the verdict on safety does not depend
/// on the number of failures.
pub fn conditions(network: Network, stops: u32, is_any: bool) -> Vec<String> {
    let Network { links, delays, drop, duplicate, crash, copies, .. } = network;
    let ordered =
        (is_any && links == Links::Fifo).then(|| "links keep the order of messages".to_owned());
    let timed =
        (is_any && delays == Delays::Timed).then(|| "delays are longer than deliveries".to_owned());
    let few = (is_any && copies < u32::MAX && duplicate != Network::ANY)
        .then(|| format!("at most {copies} equal messages are in flight to a node"));
    let lost = (is_any || !network.waits()).then(|| up_to(drop, "lost"));
    let duplicated = is_any.then(|| up_to(duplicate, "duplicated"));
    let stopped = (delays == Delays::Any).then(|| match stops {
        0 => "no node stops".to_owned(),
        1 => "at most 1 node stops".to_owned(),
        stops => format!("at most {stops} nodes stop"),
    });
    let crashed = is_any.then(|| match crash {
        0 => "no node crashes".to_owned(),
        1 => "at most 1 node crashes".to_owned(),
        crash => format!("nodes crash at most {crash} times"),
    });
    [ordered, timed, few, lost, duplicated, stopped, crashed].into_iter().flatten().collect()
}
