//! Describes what a search has covered.

use std::collections::BTreeSet;

use evc_base::{counted, joined};
use evc_deployment::Deployment;
use evc_runtime::Loc;
use evc_runtime::sim::Recovery;
use evc_search::{Coverage, Delays, Limit, Links, Network, Stops};
use evc_verify::Scope;

use crate::answer::Answer;

/// The greatest number of nodes that are named. For more nodes, only their number is printed.
const NAMED_MAX: usize = 8;

/// Describes the coverage of a search that has reached a limit.
pub fn incomplete(limit: Limit, coverage: &Coverage, network: Network) -> String {
    let Coverage { states, unexplored, depth_covered, .. } = coverage;
    let limit = limit_words(limit);
    let near = match depth_covered {
        0 => String::new(),
        depth => format!(", including all within {}", counted(*depth, "step")),
    };
    let rest = match unexplored {
        0 => String::new(),
        states => format!("; the successors of {states} of them were not visited"),
    };
    let environment = environment(network);
    let states = counted(*states, "state");
    format!("incomplete: {limit}. Covered {states}{near}, {environment}{rest}")
}

/// Says why a limit has ended a search, as in `there are more than 100 states`.
pub fn limit_words(limit: Limit) -> String {
    if let Limit::Memory(bytes) = limit {
        return format!("the search needs more than {} MiB of memory", bytes >> 20);
    }
    limit.to_string()
}

/// The verdict for `count` sets of liars, if no run has decided the question. The searches with the
/// sets `open` had no verdict.
pub fn all_liars(answer: Answer, count: usize, open: &[Vec<Loc>]) -> String {
    let all = format!("with each of the {count} sets of liars, as far as its last line says");
    match (answer, open) {
        (Answer::Yes, _) => format!("verified: {all}"),
        (Answer::No, _) => format!("unreachable: {all}"),
        (Answer::Unknown, []) => unreachable!("some search had no verdict"),
        (Answer::Unknown, [first, ..]) => format!(
            "incomplete: no verdict for {} of the {count} sets of liars, the first being {}",
            open.len(),
            named(first)
        ),
    }
}

/// Describes the failures that a search has covered.
pub fn environment(network: Network) -> String {
    let Network { links, delays, drop, duplicate, crash, copies, lies, .. } = network;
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
    parts.extend(crash_limit(crash));
    if copies < u32::MAX && duplicate != Network::ANY {
        parts.push(format!("at most {} in flight to a node", counted(copies, "equal message")));
    }
    match network.drift {
        None => {}
        Some(0) => parts.push("no drift of clocks".to_owned()),
        Some(drift) => parts.push(format!("a drift of clocks of up to {drift}%")),
    }
    match lies {
        Network::ANY => {}
        lies => parts.push(format!("at most {}", counted(lies, "lie"))),
    }
    format!("with {}", parts.join(", "))
}

/// Describes the failures that a proof from local transitions has covered.
pub fn proved_environment(network: Network) -> String {
    let crashes = crash_limit(network.crash).map(|limit| format!(", with {limit}"));
    format!("for any loss, duplication and delay{}", crashes.unwrap_or_default())
}

/// Describes the number of crashes, if there are any.
fn crash_limit(count: u32) -> Option<String> {
    match count {
        0 => None,
        1 => Some("up to 1 crash".to_owned()),
        count => Some(format!("up to {count} crashes")),
    }
}

/// Which links and nodes may fail, and how, on one line each. If `is_any` holds, the verdict does
/// not depend on the failures of links.
pub fn failures(scope: &Scope, network: Network, is_any: bool) -> String {
    let deployment = &scope.deployment;
    let all: Vec<Loc> = deployment.config.internal().collect();
    let nodes = match &all[..] {
        [] => return String::new(),
        [node] => format!("`{node}` may"),
        nodes if nodes.len() > NAMED_MAX => format!("each of the {} may", nodes.len()),
        nodes => format!("{} may each", named(nodes)),
    };
    let Network { links, delays, drop, duplicate, crash, recovery, .. } = network;
    let order = match (links, delays) {
        (Links::Unordered, Delays::Any) => "all may delay, reorder and lose messages",
        (Links::Fifo, Delays::Any) => "all may delay messages, and keep their order",
        (Links::Unordered, Delays::Timed) => "all may reorder messages",
        (Links::Fifo, Delays::Timed) => "all keep the order of messages",
    };
    let lost = network.waits().then(|| format!("; {}", up_to(drop, "lost")));
    let lost = lost.unwrap_or_default();
    let cuts = cuts(deployment).filter(|_| network.waits()).map(|cuts| format!("; {cuts}"));
    let cuts = cuts.unwrap_or_default();
    let duplicated = up_to(duplicate, "duplicated");
    let failures = &deployment.environment;
    let crashing: Vec<Loc> =
        all.iter().copied().filter(|node| failures.crashes.includes(*node)).collect();
    let kept: Vec<Loc> = all.iter().copied().filter(|node| failures.kept.contains(node)).collect();
    let notices_restarts = scope.notices_restarts();
    let is_slow = scope.restart_is_delay(network);
    let nodes = match delays {
        Delays::Timed => "none stops or crashes".to_owned(),
        Delays::Any if is_slow && kept.len() == all.len() => {
            format!("{nodes} stop, or restart with the state that it had, any number of times")
        }
        Delays::Any if is_slow && !kept.is_empty() => {
            let fresh: Vec<Loc> =
                crashing.into_iter().filter(|node| !kept.contains(node)).collect();
            let others = (crash > 0 && !fresh.is_empty())
                .then(|| format!("; {}", crashes(crash, &fresh, all.len())));
            format!(
                "{nodes} stop; {} may restart with the state kept, any number of times{}",
                named(&kept),
                others.unwrap_or_default()
            )
        }
        Delays::Any if crash == 0 || crashing.is_empty() => {
            let hint = ", so no state is forgotten: add `--crashes 1 --recovery kept`";
            format!("{nodes} stop; none restarts{}", if notices_restarts { hint } else { "" })
        }
        Delays::Any => {
            let state = match recovery {
                Recovery::Kept if notices_restarts => " with its durable state".to_owned(),
                Recovery::Kept => " with the state that it had".to_owned(),
                Recovery::Fresh if kept.is_empty() => String::new(),
                Recovery::Fresh => format!(", with the state kept at {}", named(&kept)),
            };
            format!("{nodes} stop; {}{state}", crashes(crash, &crashing, all.len()))
        }
    };
    let links = match is_any {
        true => "all may delay, reorder, lose and duplicate messages, any number of times".into(),
        false => format!("{order}{lost}{cuts}; {duplicated}"),
    };
    format!("links: {links}\nnodes: {nodes}\n")
}

/// Describes the crashes of `nodes`. `all` is the total number of nodes.
fn crashes(count: u32, nodes: &[Loc], all: usize) -> String {
    match (count, nodes) {
        (1, _) if nodes.len() == all => "one of them may crash and restart once".to_owned(),
        (1, [node]) => format!("`{node}` may crash and restart once"),
        (1, _) => format!("one of {} may crash and restart once", named(nodes)),
        _ if nodes.len() == all => format!("there are at most {count} crashes with a restart"),
        _ => format!("there are at most {count} crashes of {} with a restart", named(nodes)),
    }
}

/// Describes the links that may be cut, if there are any.
fn cuts(deployment: &Deployment) -> Option<String> {
    let links = deployment.environment.cuts.iter().map(|[one, other]| format!("`{one}:{other}`"));
    let links: Vec<String> = links.collect();
    (!links.is_empty()).then(|| format!("{} may be cut", joined(&links)))
}

/// Describes the requests of clients, on one line for each.
pub fn clients(deployment: &Deployment) -> String {
    let configuration = &deployment.configuration;
    let mut text = String::new();
    for client in &configuration.clients {
        let header = configuration
            .header_of(client.requests.first().expect("a client has requests"))
            .join(" ");
        let mut nodes: Vec<String> = client
            .requests
            .iter()
            .filter_map(|request| Some(format!("`{}`", request.to.as_ref()?)))
            .collect();
        nodes.dedup();
        let values = match client.requests.len() / nodes.len() {
            1 => String::new(),
            count => format!(" with any of {count} values"),
        };
        let times =
            client.times.map_or("any number of".to_owned(), |times| format!("at most {times}"));
        text.push_str(&format!(
            "client: {times} `{header}`{values} may arrive at {}\n",
            nodes.join(" or ")
        ));
    }
    text
}

/// The names of nodes in a sentence.
pub fn named(nodes: &[Loc]) -> String {
    joined(&nodes.iter().map(|node| format!("`{node}`")).collect::<Vec<_>>())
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

/// The limits on failures that apply to liveness properties but not to safety properties. If
/// `is_any` holds, the verdict on safety does not depend on the failures of links.
pub fn conditions(
    deployment: &Deployment,
    network: Network,
    stops: &Stops,
    is_any: bool,
) -> Vec<String> {
    let Network { links, delays, drop, duplicate, crash, copies, .. } = network;
    let ordered =
        (is_any && links == Links::Fifo).then(|| "links keep the order of messages".to_owned());
    let timed =
        (is_any && delays == Delays::Timed).then(|| "delays are longer than deliveries".to_owned());
    let few = (copies < u32::MAX && (is_any || duplicate == Network::ANY)).then(|| {
        format!("a node has at most {} in flight to it", counted(copies, "equal message"))
    });
    let lost = (is_any || !network.waits()).then(|| match cuts(deployment) {
        Some(cuts) => format!("{cuts}, {} otherwise", up_to(drop, "lost")),
        None => up_to(drop, "lost"),
    });
    let duplicated = is_any.then(|| up_to(duplicate, "duplicated"));
    let chosen = |nodes: &Option<BTreeSet<Loc>>| {
        nodes.as_ref().map(|nodes| named(&Vec::from_iter(nodes.iter().copied())))
    };
    let stopped = (delays == Delays::Any).then(|| match (stops.count, chosen(&stops.nodes)) {
        (0, _) => "no node stops".to_owned(),
        (1, None) => "at most 1 node stops".to_owned(),
        (count, None) => format!("at most {count} nodes stop"),
        (count, Some(nodes)) if stops.nodes.iter().flatten().count() <= count as usize => {
            format!("only {nodes} may stop")
        }
        (count, Some(nodes)) => format!("only {count} of {nodes} may stop"),
    });
    // A crash cuts connections, and only `drop` lets their messages get lost.
    let kept = (links == Links::Fifo && crash > 0)
        .then(|| "a crash loses no further message between nodes".to_owned());
    [ordered, timed, few, lost, duplicated, stopped, kept].into_iter().flatten().collect()
}
