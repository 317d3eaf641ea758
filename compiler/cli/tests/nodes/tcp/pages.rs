//! Reads the pages and the log of a node that has the option `--metrics`.

use std::io::{Read, Write};
use std::net::TcpStream;

use crate::cluster::{Node, wait_for};

/// Waits until the log of a node has a text so many times.
pub fn wait_for_log(node: &Node, text: &str, times: usize) {
    wait_for(&format!("`{text}` in a log"), || {
        (node.log().matches(text).count() >= times).then_some(())
    });
}

/// The answer to a request for a page, with its head.
pub fn page(node: &Node, path: &str) -> String {
    let address = wait_for("the start of the metrics", || {
        let log = node.log();
        let (_, rest) = log.split_once("metrics are at http://")?;
        rest.split_once("/metrics").map(|(address, _)| address.to_owned())
    });
    let mut stream = TcpStream::connect(address).expect("the node listens");
    let request = format!("GET {path} HTTP/1.0\r\n\r\n");
    stream.write_all(request.as_bytes()).expect("the connection is open");
    let mut answer = String::new();
    stream.read_to_string(&mut answer).expect("the node answers");
    answer
}

/// The value of a metric, which is given with its labels.
pub fn metric(node: &Node, name: &str) -> u64 {
    let page = page(node, "/metrics");
    let value = page.lines().find_map(|line| line.strip_prefix(name)?.trim().parse().ok());
    value.unwrap_or_else(|| panic!("no `{name}` in {page}"))
}
