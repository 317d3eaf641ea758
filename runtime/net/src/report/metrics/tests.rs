//! The metrics page, and valid and invalid requests.

use std::sync::Arc;
use std::time::Duration;

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::time::advance;

use super::{MetricSources, render_metrics};
use crate::report::http::READERS_MAX;
use crate::report::instruments::{Histogram, Instrument};
use crate::tests::kit::{self, Running, Seen, client, config, exchange, msg, player, send, within};
use crate::{Cluster, Options};

/// Starts nodes with metrics, and returns the address of the page.
async fn start(config: &crate::Config) -> (Running, String) {
    let address = kit::unused().to_string();
    let metrics = Some(address.clone());
    let options = |observer| Options { metrics, ..Options::watched(observer) };
    (kit::start_so(config, vec![player("a"), player("b")], false, options).await, address)
}

/// The answer to a request.
async fn ask(address: &str, request: &str) -> String {
    within(try_ask(address, request)).await.unwrap()
}

async fn try_ask(address: &str, request: &str) -> std::io::Result<String> {
    let mut stream = TcpStream::connect(address).await?;
    stream.write_all(request.as_bytes()).await?;
    let mut answer = String::new();
    stream.read_to_string(&mut answer).await?;
    Ok(answer)
}

const GET: &str = "GET /metrics HTTP/1.1\r\nHost: a\r\n\r\n";

#[tokio::test]
async fn a_run_is_counted_by_header_and_cause() {
    let config = config();
    let (mut nodes, address) = start(&config).await;
    let mut client = client(&config).await;
    exchange(&mut client, 1).await;
    exchange(&mut client, 2).await;
    send(&client, "a", msg("odd", 0)).await;
    send(&client, "a", msg("odd", 2)).await;
    nodes.until(Seen::Lost(evc_runtime::Loc::new("nowhere"), "lost: no such location")).await;
    let answer = ask(&address, GET).await;
    let (head, body) = answer.split_once("\r\n\r\n").unwrap();
    assert!(head.starts_with("HTTP/1.1 200 OK\r\n"), "{head}");
    assert!(head.contains(&format!("content-length: {}\r\n", body.len())), "{head}");
    for line in [
        "# TYPE evc_events_total counter",
        "evc_events_total{node=\"a\",header=\"start\"} 2",
        "evc_events_total{node=\"b\",header=\"ping\"} 2",
        "evc_sends_total{node=\"a\",header=\"done\"} 3",
        "evc_faults_total{node=\"a\"} 1",
        "evc_lost_total{node=\"a\",to=\"nowhere\",cause=\"no such location\"} 1",
        "evc_queued_messages{node=\"a\",to=\"b\"} 0",
        "evc_inbox_messages{node=\"b\"} 0",
        // A node of the same program needs none.
        "evc_connections{node=\"b\"} 0",
    ] {
        assert!(body.lines().any(|other| other == line), "{line} is not in\n{body}");
    }
    nodes.stop().await;
}

#[tokio::test]
async fn a_connection_is_counted_while_it_is_open() {
    let config = config();
    let (nodes, address) = start(&config).await;
    let until = async |line: &str| while !ask(&address, GET).await.contains(line) {};
    let connection = TcpStream::connect(kit::address(&config, "b")).await.unwrap();
    within(until("evc_connections{node=\"b\"} 1\n")).await;
    drop(connection);
    within(until("evc_connections{node=\"b\"} 0\n")).await;
    nodes.stop().await;
}

#[tokio::test]
async fn a_node_is_not_ready_while_a_reason_applies() {
    let config = config();
    let (nodes, address) = start(&config).await;
    let ready = "GET /ready HTTP/1.1\r\nHost: a\r\n\r\n";
    let metric = |value| format!("evc_unready{{node=\"b\",cause=\"left behind\"}} {value}\n");
    for (applies, page) in [(true, "b is not ready: left behind\n"), (false, "accept messages\n")] {
        assert!(nodes.counters("b").readiness().set(crate::Unready::LeftBehind, applies));
        assert!(ask(&address, GET).await.contains(&metric(u8::from(applies))));
        let answer = ask(&address, ready).await;
        assert!(answer.ends_with(page), "{answer}");
        assert_eq!(answer.starts_with("HTTP/1.1 503"), applies, "{answer}");
    }
    nodes.stop().await;
}

#[tokio::test(start_paused = true)]
async fn a_histogram_has_the_finished_operations_and_a_gauge_the_oldest_other_one() {
    let node = MetricSources {
        at: evc_runtime::Loc::new("a"),
        counters: Arc::default(),
        inbox: Box::new(|| 0),
        queues: Arc::default(),
        expiries: Box::new(Vec::new),
    };
    let histogram = Histogram::default();
    node.counters.register("job", "Jobs.", Instrument::Histogram(histogram.clone()));
    let _hung = histogram.start();
    histogram.start().cancel();
    for milliseconds in [2, 3, 20_000] {
        let _stopwatch = histogram.start();
        advance(Duration::from_millis(milliseconds)).await;
    }
    let _young = histogram.start();
    let page = render_metrics(&[node]);
    for line in [
        "# TYPE evc_job_seconds histogram",
        "evc_job_seconds_bucket{node=\"a\",le=\"0.000125\"} 0",
        "evc_job_seconds_bucket{node=\"a\",le=\"0.002\"} 1",
        "evc_job_seconds_bucket{node=\"a\",le=\"0.004\"} 2",
        "evc_job_seconds_bucket{node=\"a\",le=\"16.384\"} 2",
        "evc_job_seconds_bucket{node=\"a\",le=\"+Inf\"} 3",
        "evc_job_seconds_sum{node=\"a\"} 20.005",
        "evc_job_seconds_count{node=\"a\"} 3",
        "evc_job_pending_seconds{node=\"a\"} 20.005",
    ] {
        assert!(page.lines().any(|other| other == line), "{line} is not in\n{page}");
    }
}

/// Monitoring sees the first count as an increase only if the counter existed before.
#[tokio::test]
async fn counters_begin_with_0() {
    let config = config();
    let (nodes, address) = start(&config).await;
    let answer = ask(&address, GET).await;
    for line in [
        "evc_events_total{node=\"a\",header=\"ping\"} 0",
        "evc_sends_total{node=\"b\",header=\"done\"} 0",
        "evc_faults_total{node=\"a\"} 0",
        "evc_lost_total{node=\"a\",to=\"b\",cause=\"queue full\"} 0",
        "evc_unsigned_total{node=\"a\",to=\"b\"} 0",
        "evc_unreached_total{node=\"b\",to=\"client\",cause=\"cut\"} 0",
        "evc_rejected_total{node=\"b\",cause=\"restarted\"} 0",
    ] {
        assert!(answer.lines().any(|other| other == line), "{line} is not in\n{answer}");
    }
    assert!(!answer.contains("to=\"a\",cause=\"no such location\""), "{answer}");
    assert_eq!(nodes.counters("a").causes_counted(), []);
    nodes.stop().await;
}

/// The expected answers follow RFC 9110 and RFC 9112.
#[tokio::test]
async fn requests_are_answered_as_http_says() {
    let config = config();
    let (nodes, address) = start(&config).await;
    let host = "Host: a\r\n";
    let cases = [
        (format!("GET /metrics?a HTTP/1.1\r\n{host}\r\n"), "200 OK", "evc_faults_total"),
        (format!("GET http://a:1/metrics HTTP/1.1\r\n{host}\r\n"), "200 OK", "evc_faults_total"),
        (format!("GET /health HTTP/1.1\r\n{host}\r\n"), "200 OK", "the nodes run"),
        (format!("GET /ready HTTP/1.1\r\n{host}\r\n"), "200 OK", "the nodes accept messages"),
        ("GET /metrics HTTP/1.0\r\n\r\n".to_owned(), "200 OK", "evc_faults_total"),
        (format!("GET / HTTP/1.1\r\n{host}\r\n"), "404 Not Found", "the pages are /metrics"),
        (
            format!("POST /metrics HTTP/1.1\r\n{host}\r\n"),
            "405 Method Not Allowed",
            "allow: GET, HEAD\r\n",
        ),
        (
            format!("DELETE /ready HTTP/1.1\r\n{host}\r\n"),
            "405 Method Not Allowed",
            "allow: GET, HEAD\r\n",
        ),
        ("GET /metrics HTTP/1.1\r\n\r\n".to_owned(), "400 Bad Request", "one header `Host`"),
        (
            format!("GET /metrics HTTP/1.1\r\n{host}{host}\r\n"),
            "400 Bad Request",
            "one header `Host`",
        ),
        ("evml\r\n\r\n".to_owned(), "400 Bad Request", ""),
    ];
    for (request, status, words) in cases {
        let answer = ask(&address, &request).await;
        let version = if request.contains("HTTP/1.0") { "HTTP/1.0" } else { "HTTP/1.1" };
        assert!(answer.starts_with(&format!("{version} {status}\r\n")), "{request}{answer}");
        assert!(answer.contains(words), "{request}{answer}");
    }
    let head = ask(&address, &format!("HEAD /health HTTP/1.1\r\n{host}\r\n")).await;
    assert!(head.contains("content-length: 14\r\n") && head.ends_with("\r\n\r\n"), "{head}");
    nodes.stop().await;
}

#[tokio::test]
async fn readers_that_say_nothing_make_room_for_others() {
    let config = config();
    let (nodes, address) = start(&config).await;
    let mut silent = Vec::new();
    for _ in 0..READERS_MAX {
        silent.push(within(TcpStream::connect(&address)).await.unwrap());
    }
    assert!(ask(&address, GET).await.starts_with("HTTP/1.1 200 OK"));
    assert_eq!(within(silent[0].read(&mut [0])).await.unwrap(), 0);
    exchange(&mut client(&config).await, 1).await;
    nodes.stop().await;
}

#[tokio::test]
async fn an_address_that_cannot_be_had_is_named() {
    let config = config();
    let metrics = Some(kit::address(&config, "a"));
    let options = Options { metrics, ..Options::watched(Arc::new(crate::Silent)) };
    let taken = Cluster::builder(&config, kit::Messages::new())
        .nodes(vec![player("a")])
        .options(options)
        .bind()
        .await;
    let error = taken.err().unwrap();
    assert_eq!(error.exit_code(), 2);
    assert!(error.to_string().starts_with("cannot listen for `a` at "), "{error}");
}

#[tokio::test]
async fn readers_that_have_their_answer_are_not_counted() {
    let (nodes, address) = start(&config()).await;
    let mut readers = Vec::new();
    for _ in 0..READERS_MAX {
        readers.push(within(TcpStream::connect(&address)).await.unwrap());
    }
    // The server accepts connections in order, so it has all of them when it answers the last.
    for mut reader in readers.into_iter().rev() {
        reader.write_all(GET.as_bytes()).await.unwrap();
        within(reader.read_to_end(&mut Vec::new())).await.unwrap();
    }
    assert!(ask(&address, GET).await.starts_with("HTTP/1.1 200 OK"));
    nodes.stop().await;
}

#[tokio::test]
async fn nodes_are_healthy_but_not_ready_before_they_run() {
    let address = kit::unused().to_string();
    let metrics = Some(address.clone());
    let options = Options { metrics, ..Options::watched(Arc::new(crate::Silent)) };
    let bound = Cluster::builder(&config(), kit::Messages::new())
        .nodes(vec![player("a")])
        .options(options)
        .bind()
        .await;
    assert!(ask(&address, "GET /health HTTP/1.0\r\n\r\n").await.starts_with("HTTP/1.0 200 OK"));
    let ready = ask(&address, "GET /ready HTTP/1.0\r\n\r\n").await;
    assert!(ready.starts_with("HTTP/1.0 503") && ready.ends_with("are starting\n"), "{ready}");
    drop(bound.unwrap());
    assert!(TcpStream::connect(&address).await.is_err());
}
