//! The procedures of the manual's section "Renew certificates", on a ring that keeps running.

use std::fs;
use std::path::{Path, PathBuf};

use super::conditions::await_ready;
use super::pages::{metric, page, wait_for_log};
use crate::cluster::{NODES, Node, Ring, wait_for};
use crate::command::{Ended, SPEC, root, run};

const DAY: u64 = 24 * 60 * 60;

/// A ring whose nodes run with TLS.
struct Site {
    ring: Ring,
    nodes: Vec<Node>,
}

/// Runs `evc certs` for a ring.
fn certs(ring: &Ring, options: &[&str]) -> Ended {
    run(&[&["certs", "--config", ring.calm().to_str().expect("a path is text")], options].concat())
}

/// A folder beside the configuration of a ring.
fn beside(ring: &Ring, name: &str) -> PathBuf {
    ring.calm().with_file_name(name)
}

/// Copies the files whose names satisfy a condition.
fn copy(from: &Path, to: &Path, is_wanted: impl Fn(&str) -> bool) {
    fs::create_dir_all(to).expect("the folder can be made");
    for entry in fs::read_dir(from).expect("the folder is there") {
        let name = entry.expect("the folder can be read").file_name();
        if is_wanted(&name.to_string_lossy()) {
            fs::copy(from.join(&name), to.join(&name)).expect("the file can be copied");
        }
    }
}

impl Site {
    /// Starts the nodes of a ring whose certificates exist.
    fn start(ring: Ring) -> Self {
        let config = fs::read_to_string(ring.calm()).expect("the ring has written it");
        fs::write(ring.calm(), config + "\n[tls]\n").expect("it can be written");
        let first = ["run", SPEC, "--metrics", "127.0.0.1:0"];
        let start = |node| ring.start(Path::new(env!("CARGO_BIN_EXE_evc")), &first, node);
        Self { nodes: NODES.map(start).into(), ring }
    }

    /// Sends SIGHUP to a node, and returns what it logs about its certificates.
    fn hang_up(node: &Node) -> String {
        const DONE: &str = "other changes need a restart";
        let before = node.log();
        node.signal("HUP");
        wait_for_log(node, DONE, before.matches(DONE).count() + 1);
        node.log().split_off(before.len())
    }

    /// Makes the nodes load their files one by one, and checks that a client reaches all of them
    /// after each.
    fn reload(&mut self) {
        for number in 0..self.nodes.len() {
            let log = Self::hang_up(self.nodes.get(number).expect("a node of the ring"));
            assert!(log.contains("the certificates are read again"), "{log}");
            self.ring.next_epoch();
        }
    }

    /// The ends of the certificates of `n1` and of its authority.
    fn expiries(&self) -> [u64; 2] {
        ["location", "authority"].map(|kind| {
            let labels = format!("node=\"n1\",certificate=\"{kind}\"");
            metric(self.n1(), &format!("evc_certificate_expiry_seconds{{{labels}}}"))
        })
    }

    fn n1(&self) -> &Node {
        self.nodes.first().expect("a ring has nodes")
    }

    /// Sends a message without an effect on elections to `n1`.
    fn send(&self) -> Ended {
        let config = self.ring.calm();
        let config = config.to_str().expect("a path is text");
        run(&["send", SPEC, "--config", config, "--to", "n1", "config", "(0, n2)"])
    }
}

#[test]
#[ignore = "slow"]
fn certificates_warn_and_are_renewed_under_the_same_authority() {
    let ring = Ring::new("renewal");
    assert_eq!(certs(&ring, &["--days", "10"]).status, Some(0));
    let key = beside(&ring, "certs-private/authority.key");
    let old_key = fs::read(&key).expect("it is there");
    let mut site = Site::start(ring);
    wait_for_log(site.n1(), "n1.pem` expires at", 1);
    wait_for_log(site.n1(), "authority.pem` expires at", 1);
    await_ready(site.n1());
    let [own, authority] = site.expiries();

    let renewed = certs(&site.ring, &["--days", "100"]);
    assert_eq!(renewed.status, Some(0), "{}", renewed.err);
    assert_eq!(renewed.out.matches("renewed for").count(), 4, "{}", renewed.out);
    assert!(renewed.out.contains("the authority expires at"), "{}", renewed.out);
    assert!(renewed.out.contains("run `evc certs` with `--renew`"), "{}", renewed.out);
    site.reload();
    let [new_own, new_authority] = site.expiries();
    assert!(new_own >= own + 90 * DAY && new_authority == authority);
    assert!(certs(&site.ring, &[]).out.starts_with("# all certificates exist"));

    assert_eq!(certs(&site.ring, &["--renew"]).status, Some(0));
    site.reload();
    assert!(site.expiries().iter().all(|end| *end >= authority + 3640 * DAY));
    assert!(!Site::hang_up(site.n1()).contains("WARN n1: the certificate"));
    assert!(fs::read(&key).expect("it is there") == old_key);

    // A shorter time never shortens the life of the authority.
    let renewed = certs(&site.ring, &["--renew", "--days", "90"]);
    assert!(renewed.status == Some(0) && !renewed.out.contains("authority"), "{}", renewed.out);
    site.ring.elect();
}

/// A released version has made the certificates, in 2020 and for 30 days.
#[test]
fn nodes_with_expired_certificates_are_not_ready_until_they_get_new_ones() {
    let ring = Ring::new("expired certificates");
    let released = root().join("compiler/cli/tests/released/expired-certs");
    copy(&released, &beside(&ring, "certs"), |_| true);
    let mut site = Site::start(ring);
    let is_unready = |site: &Site| {
        let metric = metric(site.n1(), "evc_unready{node=\"n1\",cause=\"certificate expired\"}");
        let page = page(site.n1(), "/ready");
        assert_eq!(page.contains("n1 is not ready: certificate expired"), metric == 1, "{page}");
        metric == 1
    };
    assert!(is_unready(&site));
    assert_eq!(site.expiries(), [1_580_428_800; 2]);
    wait_for_log(site.n1(), "n1.pem` expired at 2020-01-31T00:00:00Z", 1);

    // New certificates of the expired authority do not help.
    let refused = certs(&site.ring, &[]);
    assert_eq!(refused.status, Some(2));
    assert!(refused.err.contains("authority.pem` expired at 2020-01-31"), "{}", refused.err);
    assert!(refused.err.contains("`--renew`"), "{}", refused.err);
    let log = Site::hang_up(site.n1());
    assert!(log.contains("the old certificates stay in use") && is_unready(&site), "{log}");
    let sent = site.send();
    assert_eq!(sent.status, Some(2));
    assert!(sent.err.contains("authority.pem` for TLS: it expired at 2020"), "{}", sent.err);

    assert_eq!(certs(&site.ring, &["--renew"]).status, Some(0));
    for node in site.nodes.iter() {
        drop(Site::hang_up(node));
    }
    assert!(!is_unready(&site));
    site.ring.elect();
    wait_for("readiness", || page(site.n1(), "/ready").contains("200 OK").then_some(()));
}

#[test]
#[ignore = "slow"]
fn an_authority_is_replaced_in_three_steps() {
    let ring = Ring::new("rotation");
    assert_eq!(certs(&ring, &[]).status, Some(0));
    let [used, old, next] = ["certs", "old", "next"].map(|name| beside(&ring, name));
    copy(&used, &old, |_| true);
    let mut site = Site::start(ring);
    let made = certs(&site.ring, &["--out", next.to_str().expect("a path is text")]);
    assert_eq!(made.status, Some(0), "{}", made.err);

    let authority = |folder: &Path| fs::read(folder.join("authority.pem")).expect("it is there");
    let both = [authority(&used), authority(&next)].concat();
    fs::write(used.join("authority.pem"), both).expect("it can be written");
    site.reload();
    copy(&next, &used, |name| !name.starts_with("authority"));
    site.reload();
    copy(&next, &used, |name| name.starts_with("authority"));
    site.reload();
    site.ring.elect();

    copy(&old, &used, |name| name.starts_with("client"));
    let sent = site.send();
    assert!(sent.err.contains("another authority signed it"), "{}", sent.err);
}

#[test]
fn nothing_is_renewed_without_the_authority_that_made_it() {
    let ring = Ring::new("other authority");
    assert_eq!(certs(&ring, &["--days", "10"]).status, Some(0));
    let [used, other] = ["certs", "other"].map(|name| beside(&ring, name));
    let made = certs(&ring, &["--out", other.to_str().expect("a path is text")]);
    assert_eq!(made.status, Some(0), "{}", made.err);
    let before = fs::read(used.join("n1.pem")).expect("it is there");
    let is_refused = |reason: &str| {
        let refused = certs(&ring, &[]);
        assert!(refused.status == Some(2) && refused.err.contains(reason), "{}", refused.err);
        assert!(fs::read(used.join("n1.pem")).expect("it is there") == before);
    };
    copy(&beside(&ring, "other-private"), &beside(&ring, "certs-private"), |_| true);
    is_refused("did not make the authority's certificate with the key");
    for file in ["authority.pem", "../certs-private/authority.key"] {
        fs::remove_file(used.join(file)).expect("it is there");
        is_refused("cannot sign new ones");
    }
}
