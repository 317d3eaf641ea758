//! Who can use the gateway and the pages of `--inspect`, and read the traces and outputs of a node.

use std::fs::{self, Permissions};
use std::io::{Read, Write};
use std::net::TcpStream;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;

use super::conditions::{Site, await_ready};
use crate::cluster::free_port;

const SECRET: &str = "the-secret-of-this-test";

fn mode(path: &Path) -> u32 {
    fs::metadata(path).expect("it is there").permissions().mode() & 0o777
}

fn write_secret(site: &Site, name: &str, secret: &str, mode: u32) {
    fs::write(site.0.join(name), format!("{secret}\n")).expect("the folder is new");
    fs::set_permissions(site.0.join(name), Permissions::from_mode(mode)).expect("it is there");
}

/// Sends `request` to `address`, and returns all that comes back.
fn exchange(address: &str, request: &str) -> String {
    let mut stream = TcpStream::connect(address).expect("the node listens");
    stream.write_all(request.as_bytes()).expect("the connection is open");
    let mut answer = String::new();
    stream.read_to_string(&mut answer).expect("the node answers");
    answer
}

#[test]
fn a_port_needs_a_private_secret_or_the_option_open() {
    let site = Site::new("ports");
    write_secret(&site, "readable", SECRET, 0o644);
    write_secret(&site, "short", "word", 0o600);
    for option in ["--gateway", "--inspect"] {
        for (more, reason) in [
            (&[][..], "`--secret-file FILE` or `--open`"),
            (&["--secret-file", "readable"], "chmod 600"),
            (&["--secret-file", "short"], "at least 16"),
        ] {
            let refused = site.evc("run", &[&[option, "127.0.0.1:0"], more].concat());
            assert!(refused.status == Some(2) && refused.err.contains(reason), "{refused:?}");
        }
    }
}

#[test]
fn only_the_secret_opens_a_port() {
    let site = Site::new("secret");
    write_secret(&site, "secret", SECRET, 0o600);
    write_secret(&site, "other", "the-secret-of-another-test", 0o600);
    let [gateway, pages] = [(); 2].map(|()| format!("127.0.0.1:{}", free_port()));
    let options = ["--gateway", &gateway, "--inspect", &pages, "--secret-file", "secret"];
    let a = site.start("a", &[&options[..], &["--without-peers"]].concat());
    await_ready(&a);

    let refused = exchange(&gateway, "{\"type\":\"subscribe\"}\n");
    assert!(refused.starts_with(r#"{"type":"closed""#), "{refused}");
    let ask = |file| {
        let access = ["--gateway", &gateway, "--secret-file", file];
        site.evc("send", &[&access[..], &["--to", "a", "ask", "--wait", "count"]].concat())
    };
    assert_eq!(ask("other").status, Some(2));
    assert_eq!(ask("secret").out, "a  count 0\n");

    let state = |secret: &str| {
        let head = format!("Host: {pages}\r\nAuthorization: Bearer {secret}");
        exchange(&pages, &format!("GET /state HTTP/1.0\r\n{head}\r\n\r\n"))
    };
    assert!(state("guess").contains(" 401 ") && !state("guess").contains("Pair"));
    assert!(state(SECRET).contains("Pair"), "{}", state(SECRET));
}

#[test]
fn sockets_and_traces_are_private_and_outputs_can_stay_unprinted() {
    let site = Site::new("private");
    let sockets = ["--gateway", "unix:gateway", "--inspect", "unix:pages"];
    let more = ["--trace", "trace", "--no-outputs", "--without-peers"];
    let mut a = site.start("a", &[sockets, more].concat());
    await_ready(&a);
    let ask = ["--gateway", "unix:gateway", "--to", "a", "ask", "--wait", "count"];
    assert_eq!(site.evc("send", &ask).out, "a  count 0\n");
    assert_eq!(["gateway", "pages", "trace"].map(|name| mode(&site.0.join(name))), [0o600; 3]);
    a.signal("TERM");
    assert_eq!((a.end(), a.out()), (Some(0), String::new()));
}
