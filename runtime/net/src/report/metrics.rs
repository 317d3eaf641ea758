//! Metrics of the nodes of a run, in the text format of Prometheus.
//!
//! | metric | labels | is |
//! |---|---|---|
//! | `evc_events_total` | `node`, `header` | messages received |
//! | `evc_sends_total` | `node`, `header` | messages sent: outputs, and those that are lost, too |
//! | `evc_faults_total` | `node` | events that ended in a fault |
//! | `evc_lost_total` | `node`, `to`, `cause` | messages that could not be sent |
//! | `evc_unsigned_total` | `node`, `to` | messages to be signed, by a node that has no key |
//! | `evc_unreached_total` | `node`, `to`, `cause` | failures to connect, and cuts of connections |
//! | `evc_rejected_total` | `node`, `cause` | connections closed for what their peers did |
//! | `evc_queued_messages` | `node`, `to` | messages that wait to be written to a connection |
//! | `evc_inbox_messages` | `node` | messages that wait to be received |
//! | `evc_connections` | `node` | connections that others have opened |
//! | `evc_unready` | `node`, `cause` | 1 while the node is [not ready](Unready) for that cause |
//! | `evc_certificate_expiry_seconds` | `node`, `certificate` | with TLS: its end, in Unix time |
//!
//! A gateway or another client in the program has these metrics, too, with its location as `node`.
//! An application can [publish](Counters::publish) gauges of its own.
//!
//! Counters start at 0, so that the first count is visible as an increase; only locations that are
//! not in the configuration appear with the first message to them. The page is `/metrics`;
//! `/health` succeeds while the program runs, `/ready` from when the nodes have read their folders
//! until they are told to stop, unless one of them is unready. A thread of its own serves the
//! pages, so a busy node does not delay them. Connections are few and short, and only the head of a
//! request is read.

mod server;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};

use evc_runtime::Loc;

use crate::report::counters::Counters;
use crate::report::readiness::Unready;

pub(crate) use server::Server;

/// A function that returns the current length of a queue.
pub(crate) type Gauge = Box<dyn Fn() -> usize + Send + Sync>;

/// The certificates that a location depends on, each with its expiry in seconds of Unix time.
pub(crate) type Expiries = Box<dyn Fn() -> Vec<(&'static str, u64)> + Send + Sync>;

/// The queue of each link of a location.
pub(crate) type Queues = Arc<Mutex<Vec<(Loc, Gauge)>>>;

/// The source of one node's metrics.
pub(crate) struct MetricSources {
    pub at: Loc,
    pub counters: Arc<Counters>,
    pub inbox: Gauge,
    pub queues: Queues,
    pub expiries: Expiries,
}

/// The description of a metric.
struct Metric {
    /// The end of its name.
    name: &'static str,
    /// Its type in Prometheus.
    kind: &'static str,
    help: &'static str,
}

impl Metric {
    fn counter(name: &'static str, help: &'static str) -> Self {
        Self { name, kind: "counter", help }
    }

    fn gauge(name: &'static str, help: &'static str) -> Self {
        Self { name, kind: "gauge", help }
    }
}

/// A number with its labels besides the node.
type Sample = (Vec<(&'static str, String)>, u64);

/// The page with the metrics of those nodes.
pub(crate) fn text(nodes: &[MetricSources]) -> String {
    let mut text = String::new();
    let by_header = |which: fn(&(u64, u64)) -> u64| {
        move |node: &MetricSources| {
            let counted = node.counters.headers_counted().into_iter();
            let counted = counted.map(|(header, counts)| (header.to_string(), which(&counts)));
            counted.map(|(header, count)| (vec![("header", header)], count)).collect()
        }
    };
    let received = Metric::counter("events_total", "Messages received.");
    family(&mut text, received, nodes, by_header(|counts| counts.0));
    let sent = Metric::counter("sends_total", "Messages sent, outputs and lost ones included.");
    family(&mut text, sent, nodes, by_header(|counts| counts.1));
    let causes = [
        ("fault", Metric::counter("faults_total", "Events that ended in a fault.")),
        ("lost", Metric::counter("lost_total", "Messages that could not be sent.")),
        (
            "unsigned",
            Metric::counter(
                "unsigned_total",
                "Messages sent unsigned because the node has no key.",
            ),
        ),
        (
            "unreached",
            Metric::counter("unreached_total", "Failed connection attempts and cut connections."),
        ),
        (
            "rejected",
            Metric::counter(
                "rejected_total",
                "Connections closed because of what the peer sent or did.",
            ),
        ),
    ];
    for (kind, metric) in causes {
        family(&mut text, metric, nodes, |node| of_kind(&node.counters, kind));
    }
    let queued =
        Metric::gauge("queued_messages", "Messages waiting to be written to a connection.");
    family(&mut text, queued, nodes, |node| {
        let queue =
            |(to, waiting): &(Loc, Gauge)| (vec![("to", to.name().to_owned())], waiting() as u64);
        node.queues.lock().unwrap_or_else(PoisonError::into_inner).iter().map(queue).collect()
    });
    let inbox = Metric::gauge("inbox_messages", "Messages waiting to be handled.");
    family(&mut text, inbox, nodes, |node| vec![(Vec::new(), (node.inbox)() as u64)]);
    let connections = Metric::gauge("connections", "Connections opened by peers.");
    family(&mut text, connections, nodes, |node| vec![(Vec::new(), node.counters.connections())]);
    let unready = Metric::gauge("unready", "1 while the node is not ready for that cause.");
    family(&mut text, unready, nodes, |node| {
        let sample = |reason: &Unready| {
            let applies = node.counters.readiness().has(*reason);
            (vec![("cause", reason.cause().to_owned())], u64::from(applies))
        };
        Unready::ALL.iter().map(sample).collect()
    });
    if nodes.iter().any(|node| !(node.expiries)().is_empty()) {
        let help = "When the certificate expires, in seconds of Unix time.";
        family(&mut text, Metric::gauge("certificate_expiry_seconds", help), nodes, |node| {
            let sample = |(kind, end): (&str, u64)| (vec![("certificate", kind.to_owned())], end);
            (node.expiries)().into_iter().map(sample).collect()
        });
    }
    let figures = nodes.iter().flat_map(|node| node.counters.figures());
    for (name, help) in figures.map(|it| (it.name, it.help)).collect::<BTreeMap<_, _>>() {
        family(&mut text, Metric::gauge(name, help), nodes, |node| {
            let label = |peer: Loc| ("peer", peer.name().to_owned());
            let own = node.counters.figures().into_iter().filter(|figure| figure.name == name);
            own.map(|it| (it.peer.into_iter().map(label).collect(), it.value)).collect()
        });
    }
    text
}

/// One line for each reason for which one of the nodes is not ready.
fn unready_lines(nodes: &[MetricSources]) -> String {
    let mut lines = String::new();
    for node in nodes {
        for reason in node.counters.readiness().reasons() {
            lines += &format!("{} is not ready: {}\n", escaped(node.at.name()), reason.cause());
        }
    }
    lines
}

/// Appends one metric of all nodes.
fn family(
    text: &mut String,
    Metric { name, kind, help }: Metric,
    nodes: &[MetricSources],
    samples: impl Fn(&MetricSources) -> Vec<Sample>,
) {
    *text += &format!("# HELP evc_{name} {help}\n# TYPE evc_{name} {kind}\n");
    for node in nodes {
        for (labels, value) in samples(node) {
            *text += &format!("evc_{name}{{node=\"{}\"", escaped(node.at.name()));
            for (label, of) in labels {
                *text += &format!(",{label}=\"{}\"", escaped(&of));
            }
            *text += &format!("}} {value}\n");
        }
    }
}

/// Escapes a label value for the format.
fn escaped(value: &str) -> String {
    value.replace('\\', "\\\\").replace('"', "\\\"").replace('\n', "\\n")
}

/// The counts of all causes that start with that word.
fn of_kind(counters: &Counters, kind: &str) -> Vec<Sample> {
    let sample = |(cause, to, count): (&'static str, Option<Loc>, u64)| {
        let (of, why) = cause.split_once(": ").map_or((cause, None), |(of, why)| (of, Some(why)));
        let to = to.map(|to| ("to", to.name().to_owned()));
        let why = why.map(|why| ("cause", why.to_owned()));
        (of == kind).then(|| (to.into_iter().chain(why).collect(), count))
    };
    counters.causes_located().into_iter().filter_map(sample).collect()
}
