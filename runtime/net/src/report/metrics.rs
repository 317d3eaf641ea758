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
//! | `evc_last_contact_seconds` | `node`, `peer` | the silence of a node of another program |
//! | `evc_sync_seconds` | `node` | with a data folder: a histogram of the times of syncs |
//! | `evc_sync_pending_seconds` | `node` | the age of the oldest unfinished sync |
//!
//! A gateway or another client in the program has these metrics, too, with its location as `node`.
//! An application can [publish](Counters::publish) gauges of its own, and
//! [register](Counters::register) counters and histograms.
//!
//! Counters start at 0, so that the first count is visible as an increase; only locations that are
//! not in the configuration appear with the first message to them. The metrics are at the endpoint
//! `/metrics`. `/health` succeeds while the program runs. `/ready` succeeds from when the nodes
//! have read their data folders until they are told to stop, unless one of them is not ready. A
//! separate thread serves these endpoints, so a busy node does not delay them. Connections are few
//! and short, and only the head of a request is read.

mod server;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::fmt::Display;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use evc_runtime::Loc;

use crate::report::counters::Counters;
use crate::report::instruments::Instrument;
use crate::report::readiness::Unready;

pub(crate) use server::Server;

/// A function that returns the current length of a queue.
pub(crate) type Gauge = Box<dyn Fn() -> usize + Send + Sync>;

/// A function that returns the certificates that a location depends on, each with its expiry in
/// seconds of Unix time.
pub(crate) type Expiries = Box<dyn Fn() -> Vec<(&'static str, u64)> + Send + Sync>;

/// The queue-length gauge of each link of a location.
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
struct Metric<'a> {
    /// The name of the metric, without the prefix `evc_`.
    name: &'a str,
    /// The Prometheus type of the metric.
    kind: &'static str,
    help: &'a str,
}

impl<'a> Metric<'a> {
    fn counter(name: &'a str, help: &'a str) -> Self {
        Self { name, kind: "counter", help }
    }

    fn gauge(name: &'a str, help: &'a str) -> Self {
        Self { name, kind: "gauge", help }
    }
}

/// One sample of a metric: its labels other than `node`, and its value.
type Sample<V = u64> = (Vec<(&'static str, String)>, V);

/// Renders the metrics of `nodes` in the Prometheus text format.
pub(crate) fn render_metrics(nodes: &[MetricSources]) -> String {
    let mut text = String::new();
    let by_header = |which: fn(&(u64, u64)) -> u64| {
        move |node: &MetricSources| {
            let counted = node.counters.headers_counted().into_iter();
            let counted = counted.map(|(header, counts)| (header.to_string(), which(&counts)));
            counted.map(|(header, count)| (vec![("header", header)], count)).collect()
        }
    };
    let received = Metric::counter("events_total", "Messages received.");
    write_metric_family(&mut text, received, nodes, by_header(|counts| counts.0));
    let sent = Metric::counter("sends_total", "Messages sent, outputs and lost ones included.");
    write_metric_family(&mut text, sent, nodes, by_header(|counts| counts.1));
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
        write_metric_family(&mut text, metric, nodes, |node| {
            samples_of_error_kind(&node.counters, kind)
        });
    }
    let queued =
        Metric::gauge("queued_messages", "Messages waiting to be written to a connection.");
    write_metric_family(&mut text, queued, nodes, |node| {
        let queue =
            |(to, waiting): &(Loc, Gauge)| (vec![("to", to.name().to_owned())], waiting() as u64);
        node.queues.lock().unwrap_or_else(PoisonError::into_inner).iter().map(queue).collect()
    });
    let inbox = Metric::gauge("inbox_messages", "Messages waiting to be handled.");
    write_metric_family(&mut text, inbox, nodes, |node| vec![(Vec::new(), (node.inbox)() as u64)]);
    let connections = Metric::gauge("connections", "Connections opened by peers.");
    write_metric_family(&mut text, connections, nodes, |node| {
        vec![(Vec::new(), node.counters.connections())]
    });
    let unready = Metric::gauge("unready", "1 while the node is not ready for that cause.");
    write_metric_family(&mut text, unready, nodes, |node| {
        let sample = |reason: &Unready| {
            let applies = node.counters.readiness().has(*reason);
            (vec![("cause", reason.cause().to_owned())], u64::from(applies))
        };
        Unready::ALL.iter().map(sample).collect()
    });
    if nodes.iter().any(|node| !(node.expiries)().is_empty()) {
        let help = "When the certificate expires, in seconds of Unix time.";
        write_metric_family(
            &mut text,
            Metric::gauge("certificate_expiry_seconds", help),
            nodes,
            |node| {
                let sample =
                    |(kind, end): (&str, u64)| (vec![("certificate", kind.to_owned())], end);
                (node.expiries)().into_iter().map(sample).collect()
            },
        );
    }
    let label = |peer: Loc| ("peer", peer.name().to_owned());
    let contact = Metric::gauge("last_contact_seconds", "Time since the peer's last message.");
    write_metric_family(&mut text, contact, nodes, |node| {
        let contacts = node.counters.last_contacts().into_iter();
        contacts.map(|(peer, last)| (vec![label(peer)], format_seconds(last.elapsed()))).collect()
    });
    let instruments = nodes.iter().flat_map(|node| node.counters.instruments());
    for (name, (help, instrument)) in instruments.collect::<BTreeMap<_, _>>() {
        match instrument {
            Instrument::Counter(_) => write_counter(&mut text, name, help, nodes),
            Instrument::Histogram(_) => write_histogram(&mut text, name, help, nodes),
        }
    }
    let figures = nodes.iter().flat_map(|node| node.counters.figures());
    for (name, help) in figures.map(|it| (it.name, it.help)).collect::<BTreeMap<_, _>>() {
        write_metric_family(&mut text, Metric::gauge(name, help), nodes, |node| {
            let own = node.counters.figures().into_iter().filter(|figure| figure.name == name);
            own.map(|it| (it.peer.into_iter().map(label).collect(), it.value)).collect()
        });
    }
    text
}

/// Returns a line such as `a is not ready: no leader` for each reason why one of `nodes` is not
/// ready.
fn unready_lines(nodes: &[MetricSources]) -> String {
    let mut lines = String::new();
    for node in nodes {
        for reason in node.counters.readiness().reasons() {
            lines += &format!(
                "{} is not ready: {}\n",
                escape_label_value(node.at.name()),
                reason.cause()
            );
        }
    }
    lines
}

/// Appends to `text` the counter that `nodes` have registered as `name`.
fn write_counter(text: &mut String, name: &str, help: &str, nodes: &[MetricSources]) {
    write_metric_family(text, Metric::counter(&format!("{name}_total"), help), nodes, |node| {
        match node.counters.instruments().get(name) {
            Some((_, Instrument::Counter(counter))) => vec![(Vec::new(), counter.get())],
            _ => Vec::new(),
        }
    });
}

/// Appends to `text` the histogram that `nodes` have registered as `name`, and the gauge of its
/// oldest unfinished operation.
fn write_histogram(text: &mut String, name: &str, help: &str, nodes: &[MetricSources]) {
    let durations = |node: &MetricSources| match node.counters.instruments().get(name) {
        Some((_, Instrument::Histogram(histogram))) => Some(histogram.get()),
        _ => None,
    };
    let seconds = format!("{name}_seconds");
    write_metric_header(text, &Metric { name: &seconds, kind: "histogram", help });
    for node in nodes {
        let Some(durations) = durations(node) else { continue };
        let finite =
            durations.cumulative_counts().map(|(bound, count)| (format_seconds(bound), count));
        for (bound, count) in finite.chain([("+Inf".to_owned(), durations.count)]) {
            write_sample(text, &format!("{seconds}_bucket"), node.at, &[("le", bound)], &count);
        }
        write_sample(text, &format!("{seconds}_sum"), node.at, &[], &format_seconds(durations.sum));
        write_sample(text, &format!("{seconds}_count"), node.at, &[], &durations.count);
    }
    let help = format!("Age of the oldest unfinished operation of evc_{seconds}, or 0.");
    write_metric_family(
        text,
        Metric::gauge(&format!("{name}_pending_seconds"), &help),
        nodes,
        |node| {
            durations(node)
                .iter()
                .map(|it| (Vec::new(), format_seconds(it.longest_pending())))
                .collect()
        },
    );
}

/// Formats `duration` in seconds. A single division gives the shortest digits, unlike
/// `as_secs_f64`.
fn format_seconds(duration: Duration) -> String {
    (duration.as_micros() as f64 / 1e6).to_string()
}

/// Appends to `text` the description of `metric`, and its `samples` for each of `nodes`.
fn write_metric_family<V: Display>(
    text: &mut String,
    metric: Metric<'_>,
    nodes: &[MetricSources],
    samples: impl Fn(&MetricSources) -> Vec<Sample<V>>,
) {
    write_metric_header(text, &metric);
    for node in nodes {
        for (labels, value) in samples(node) {
            write_sample(text, metric.name, node.at, &labels, &value);
        }
    }
}

/// Appends the `# HELP` and `# TYPE` lines of a metric to `text`.
fn write_metric_header(text: &mut String, Metric { name, kind, help }: &Metric<'_>) {
    *text += &format!("# HELP evc_{name} {help}\n# TYPE evc_{name} {kind}\n");
}

/// Appends one sample to `text`, such as `evc_queued_messages{node="a",to="b"} 3`.
fn write_sample(
    text: &mut String,
    name: &str,
    node: Loc,
    labels: &[(&str, String)],
    value: &dyn Display,
) {
    *text += &format!("evc_{name}{{node=\"{}\"", escape_label_value(node.name()));
    for (label, of) in labels {
        *text += &format!(",{label}=\"{}\"", escape_label_value(of));
    }
    *text += &format!("}} {value}\n");
}

/// Escapes a label `value` for the Prometheus text format.
fn escape_label_value(value: &str) -> String {
    value.replace('\\', "\\\\").replace('"', "\\\"").replace('\n', "\\n")
}

/// Returns a sample for each error cause that begins with `kind`. For example, `lost: queue full`
/// has the kind `lost` and gets the label `cause="queue full"`.
fn samples_of_error_kind(counters: &Counters, kind: &str) -> Vec<Sample> {
    let sample = |(cause, to, count): (&'static str, Option<Loc>, u64)| {
        let (of, why) = cause.split_once(": ").map_or((cause, None), |(of, why)| (of, Some(why)));
        let to = to.map(|to| ("to", to.name().to_owned()));
        let why = why.map(|why| ("cause", why.to_owned()));
        (of == kind).then(|| (to.into_iter().chain(why).collect(), count))
    };
    counters.counts_by_cause_and_peer().into_iter().filter_map(sample).collect()
}
