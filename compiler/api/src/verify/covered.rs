//! Describes what a search has covered.

use evc_base::{count_with_noun, join_with_and, join_with_or};
use evc_deployment::Deployment;
use evc_deployment::columns::printable;
use evc_runtime::Loc;
use evc_runtime::sim::Recovery;
use evc_search::{Coverage, Delays, Limit, Links, Network, Stops};
use evc_verify::Scope;

use super::condition::Condition;
use crate::answer::Answer;

/// The maximum number of nodes that are listed by name. Beyond it, only their number is printed.
const NAMED_MAX: usize = 8;

/// Returns the `incomplete:` verdict for a search that reached `limit`, with the states and
/// failures that it covered. `claims` names the claims that it was checking, if they are known.
pub fn incomplete_verdict(
    limit: Limit,
    claims: &[String],
    coverage: &Coverage,
    network: Network,
) -> String {
    let Coverage { states, unexplored, depth_covered, .. } = coverage;
    let limit = describe_limit(limit);
    let claims: Vec<_> = claims.iter().map(|name| format!("`{name}`")).collect();
    let search = if claims.is_empty() {
        "The search".to_owned()
    } else {
        format!("While checking {}, the search", join_with_and(&claims))
    };
    let near = match depth_covered {
        0 => String::new(),
        depth => {
            format!(" (including all within {} of the start)", count_with_noun(*depth, "step"))
        }
    };
    let rest = match unexplored {
        0 => String::new(),
        1 => "; 1 state has unexplored successors".to_owned(),
        states => format!("; {states} states have unexplored successors"),
    };
    let environment = describe_searched_environment(network);
    let states = count_with_noun(*states, "state");
    format!("incomplete: {limit}. {search} covered {states}{near}, {environment}{rest}")
}

/// Says why a limit has ended a search, as in `the search reached its limit of 100 states`.
pub fn describe_limit(limit: Limit) -> String {
    if let Limit::Memory(bytes) = limit {
        return format!("the search reached its memory limit of {} MiB", bytes >> 20);
    }
    limit.to_string()
}

/// Returns the combined verdict for `count` sets of Byzantine nodes when no search found a deciding
/// run. `open` lists the sets whose search had no verdict.
pub fn verdict_for_all_liar_sets(answer: Answer, count: usize, open: &[Vec<Loc>]) -> String {
    let all =
        format!("for each of the {count} choices of Byzantine nodes, under the assumptions above");
    match (answer, open) {
        (Answer::Yes, _) => format!("verified: {all}"),
        (Answer::No, _) => format!("unreachable: {all}"),
        (Answer::Unknown, []) => unreachable!("some search had no verdict"),
        (Answer::Unknown, [first, ..]) => format!(
            "incomplete: no verdict for {} of the {count} choices of Byzantine nodes, starting \
             with {}",
            open.len(),
            named(first)
        ),
    }
}

/// Describes the failures despite which a verdict holds, as in `even if messages are delayed or
/// lost, assuming that there is at most 1 crash`.
pub fn describe_environment(network: Network) -> String {
    describe_failures(network, |failures| format!("even if messages are {failures}"))
}

/// Describes the failures that a search without a verdict has tried, as in `allowing for delayed or
/// lost messages, assuming that there is at most 1 crash`.
pub fn describe_searched_environment(network: Network) -> String {
    describe_failures(network, |failures| format!("allowing for {failures} messages"))
}

/// Describes the failures that random runs could contain, as in `on a network where messages may be
/// delayed or lost, assuming that there is at most 1 crash`.
pub fn describe_sampled_environment(network: Network) -> String {
    describe_failures(network, |failures| format!("on a network where messages may be {failures}"))
}

/// Names the unlimited failures of messages in the words of `phrase`, and then the assumptions.
/// They are kept apart because an assumption restricts a verdict, and such a failure does not.
fn describe_failures(network: Network, phrase: impl FnOnce(&str) -> String) -> String {
    let Network { links, delays, drop, duplicate, crash, copies, lies, .. } = network;
    let mut clauses = Vec::new();
    if links == Links::Fifo {
        clauses.push(Condition::InOrder);
    }
    if delays == Delays::Timed {
        clauses.push(Condition::SlowTimers);
    }
    let mut unlimited: Vec<&str> = Vec::new();
    if !network.waits() {
        unlimited.extend(["delayed", "lost"]);
    } else if drop == Network::ANY {
        unlimited.push("lost");
    } else {
        clauses.push(Condition::Lost { count: drop, cuts: Vec::new() });
    }
    match duplicate {
        0 => {}
        Network::ANY => unlimited.push("duplicated"),
        duplicate => clauses.push(Condition::Duplicated(duplicate)),
    }
    clauses.extend((crash > 0).then_some(Condition::Crashes(crash)));
    if copies < u32::MAX && duplicate != Network::ANY {
        clauses.push(Condition::Copies(copies));
    }
    clauses.extend(network.drift.map(Condition::Drift));
    clauses.extend((lies != Network::ANY).then_some(Condition::Lies(lies)));
    let clauses: Vec<String> = clauses.iter().map(Condition::to_string).collect();
    let mut parts = Vec::new();
    if !unlimited.is_empty() {
        parts.push(phrase(&join_with_or(&unlimited)));
    }
    if !clauses.is_empty() {
        parts.push(format!("assuming that {}", join_with_and(&clauses)));
    }
    parts.join(", ")
}

/// Describes the failures that a proof from local transitions has covered.
pub fn describe_proved_environment(network: Network) -> String {
    let crashes = (network.crash > 0)
        .then(|| format!(", assuming that {}", Condition::Crashes(network.crash)));
    format!("for any loss, duplication and delay of messages{}", crashes.unwrap_or_default())
}

/// Returns the report lines `links:` and `nodes:`, which say how links and nodes may fail. `is_any`
/// means that the verdict holds for any link failures.
pub fn describe_failure_model(scope: &Scope, network: Network, is_any: bool) -> String {
    let deployment = &scope.deployment;
    let all: Vec<Loc> = deployment.config.internal().collect();
    let nodes = match &all[..] {
        [] => return String::new(),
        [_] => format!("{} may", named(&all)),
        nodes if nodes.len() > NAMED_MAX => format!("each of the {} nodes may", nodes.len()),
        nodes => format!("{} may each", named(nodes)),
    };
    let Network { links, delays, drop, duplicate, crash, recovery, .. } = network;
    let order = match (links, delays) {
        (Links::Unordered, Delays::Any) => "messages may be delayed, reordered or lost",
        (Links::Fifo, Delays::Any) => "messages may be delayed, but arrive in order",
        (Links::Unordered, Delays::Timed) => "messages may be reordered",
        (Links::Fifo, Delays::Timed) => "messages arrive in order",
    };
    let lost = network.waits().then(|| format!("; {}", loss_limit(deployment, drop)));
    let lost = lost.unwrap_or_default();
    let duplicated = Condition::Duplicated(duplicate);
    let failures = &deployment.environment;
    let crashing: Vec<Loc> =
        all.iter().copied().filter(|node| failures.crashes.includes(*node)).collect();
    let kept: Vec<Loc> = all.iter().copied().filter(|node| failures.kept.contains(node)).collect();
    let notices_restarts = scope.notices_restarts();
    let is_slow = scope.restart_is_delay(network);
    let nodes = match delays {
        Delays::Timed => "no node stops or crashes".to_owned(),
        Delays::Any if is_slow && kept.len() == all.len() => {
            format!("{nodes} stop for good, or restart any number of times without losing state")
        }
        Delays::Any if is_slow && !kept.is_empty() => {
            let fresh: Vec<Loc> =
                crashing.into_iter().filter(|node| !kept.contains(node)).collect();
            let others = (crash > 0 && !fresh.is_empty())
                .then(|| format!("; {}", describe_crashes(crash, &fresh, all.len())));
            format!(
                "{nodes} stop for good; {} may restart any number of times without losing state{}",
                named(&kept),
                others.unwrap_or_default()
            )
        }
        Delays::Any if crash == 0 || crashing.is_empty() => {
            let hint = " (to test a restart that keeps only durable state, add `--crashes 1 \
                        --recovery kept`)";
            format!(
                "{nodes} stop for good; {}{}",
                Condition::Crashes(0),
                if notices_restarts { hint } else { "" }
            )
        }
        Delays::Any => {
            let state = match recovery {
                Recovery::Kept if notices_restarts => ", keeping only durable state".to_owned(),
                Recovery::Kept => ", without losing state".to_owned(),
                Recovery::Fresh if kept.is_empty() && notices_restarts => {
                    ", losing all state (to keep durable state, add `--recovery kept`)".to_owned()
                }
                Recovery::Fresh if kept.is_empty() => String::new(),
                Recovery::Fresh => format!("; state survives a crash only at {}", named(&kept)),
            };
            format!(
                "{nodes} stop for good; {}{state}",
                describe_crashes(crash, &crashing, all.len())
            )
        }
    };
    let links = if is_any {
        "messages may be delayed, reordered, lost or duplicated without limit".into()
    } else {
        format!("{order}{lost}; {duplicated}")
    };
    format!("links: {links}\nnodes: {nodes}\n")
}

/// Says how often `nodes` may crash and restart, as in `one node may crash and restart once`.
/// `all` is the total number of nodes.
fn describe_crashes(count: u32, nodes: &[Loc], all: usize) -> String {
    match (count, nodes) {
        (1, _) if nodes.len() == all => "one node may crash and restart once".to_owned(),
        (1, [_]) => format!("{} may crash and restart once", named(nodes)),
        (1, _) => format!("one of {} may crash and restart once", named(nodes)),
        _ if nodes.len() == all => {
            format!("nodes may crash and restart up to {count} times in total")
        }
        _ => format!("{} may crash and restart up to {count} times in total", named(nodes)),
    }
}

/// Returns the condition that at most `drop` messages are lost, besides those on links that may be
/// cut.
fn loss_limit(deployment: &Deployment, drop: u32) -> Condition {
    let cuts = deployment.environment.cuts.iter().map(|[one, other]| format!("{one}:{other}"));
    Condition::Lost { count: drop, cuts: cuts.collect() }
}

/// Returns a `client:` line for each client, which says which requests may arrive at which nodes,
/// and how often.
pub fn describe_clients(deployment: &Deployment) -> String {
    let configuration = &deployment.configuration;
    let mut text = String::new();
    for client in &configuration.clients {
        let header = configuration
            .header_of(client.requests.first().expect("a client has requests"))
            .join(" ");
        let mut nodes: Vec<String> = client
            .requests
            .iter()
            .filter_map(|request| {
                Some(format!("`{}`", printable(&request.to.as_ref()?.to_string())))
            })
            .collect();
        nodes.dedup();
        let values = match client.requests.len() / nodes.len() {
            1 => String::new(),
            count => format!(" ({count} possible values)"),
        };
        let times = match client.times {
            None => format!("any number of `{header}` requests"),
            Some(1) => format!("at most 1 `{header}` request"),
            Some(times) => format!("at most {times} `{header}` requests"),
        };
        text.push_str(&format!("client: sends {times}{values} to {}\n", join_with_or(&nodes)));
    }
    text
}

/// Lists `nodes` for a sentence, as in `` `a` and `b` ``.
pub fn named(nodes: &[Loc]) -> String {
    join_with_and(
        &nodes.iter().map(|node| format!("`{}`", printable(node.name()))).collect::<Vec<_>>(),
    )
}

/// Describes the limits on failures that apply to liveness properties but not to safety properties.
/// `is_any` means that the safety verdict holds for any link failures.
pub fn liveness_conditions(
    deployment: &Deployment,
    network: Network,
    stops: &Stops,
    is_any: bool,
) -> Vec<String> {
    let Network { links, delays, drop, duplicate, crash, copies, .. } = network;
    let ordered = (is_any && links == Links::Fifo).then_some(Condition::InOrder);
    let timed = (is_any && delays == Delays::Timed).then_some(Condition::SlowTimers);
    let few = (copies < u32::MAX && (is_any || duplicate == Network::ANY))
        .then_some(Condition::Copies(copies));
    let lost = (is_any || !network.waits()).then(|| loss_limit(deployment, drop));
    let duplicated = is_any.then_some(Condition::Duplicated(duplicate));
    let stopped = (delays == Delays::Any).then(|| Condition::Stops {
        count: stops.count,
        among: stops.nodes.as_ref().map(|nodes| nodes.iter().map(Loc::to_string).collect()),
        is_beside_crashes: crash > 0,
    });
    // A crash breaks connections, but the search loses their messages only within the `drop` limit.
    let kept = (links == Links::Fifo && crash > 0).then_some(Condition::MessagesSurviveCrashes);
    let conditions = [ordered, timed, few, lost, duplicated, stopped, kept];
    conditions.iter().flatten().map(Condition::to_string).collect()
}
