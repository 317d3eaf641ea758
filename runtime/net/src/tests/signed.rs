//! Nodes and clients that sign messages, and invalid signatures.

use std::path::{Path, PathBuf};

use evc_runtime::{Loc, Schema};
use rcgen::{KeyPair, PKCS_ED25519};
use tokio::io::AsyncWriteExt;

use super::hostile::introduce;
use super::kit::{
    LIMIT, Messages, Running, Seen, client, config_with, exchange, msg, receive, send, start,
    unused,
};
use crate::config::{Config, PublicKey};
use crate::signing::{Signer, portable, public_key};
use crate::{ClientError, frame};

/// A folder with private keys, which is deleted after the test.
pub struct Keys(PathBuf);

impl Drop for Keys {
    fn drop(&mut self) {
        std::fs::remove_dir_all(&self.0).unwrap();
    }
}

impl Keys {
    /// Creates keys for these locations.
    pub fn new(folder: &str, names: &[&str]) -> Self {
        let folder = std::env::temp_dir().join(format!("evc-keys-{}-{folder}", std::process::id()));
        std::fs::create_dir_all(&folder).unwrap();
        for name in names {
            let pair = KeyPair::generate_for(&PKCS_ED25519).unwrap();
            std::fs::write(folder.join(format!("{name}.key")), pair.serialize_pem()).unwrap();
        }
        Self(folder)
    }

    fn public(&self, name: &str) -> [u8; 32] {
        public_key(&self.0.join(format!("{name}.key"))).unwrap()
    }

    /// The configuration with these keys, and with the public keys of `names`.
    pub fn known(&self, config: &Config, names: &[&str]) -> Config {
        let signer =
            |name: &&str| PublicKey { loc: Loc::new(name), bytes: self.public(name), line: 1 };
        let signers = names.iter().map(signer).collect();
        Config { signers, keys: self.0.join("{name}.key"), ..config.clone() }
    }
}

fn config() -> Config {
    config_with("", "boot = false")
}

/// Checks that the node `a` has refused this number of signatures, and continues to work.
async fn has_refused(mut nodes: Running, config: &Config, count: u64) {
    for _ in 0..count {
        nodes.until(Seen::Rejected("rejected: signature")).await;
    }
    assert_eq!(nodes.counters("a").count("rejected: signature"), count);
    exchange(&mut client(config).await, 1).await;
    let seen = nodes.stop().await;
    let acted = |seen: &Seen| matches!(seen, Seen::Output(text) if text.contains("done 7"));
    assert!(!seen.iter().any(acted), "{seen:?}");
}

#[tokio::test]
async fn what_is_signed_is_seen_to_be() {
    let keys = Keys::new("seen", &["a", "client"]);
    let config = keys.known(&config(), &["a", "client"]);
    // The two nodes are separate runs, so they communicate over sockets.
    let nodes = [start(&config, &["a"]).await, start(&config, &["b"]).await];
    let mut client = client(&config).await;
    send(&client, "a", msg("vow", 3)).await;
    let mut done = [receive(&mut client).await, receive(&mut client).await];
    done.sort();
    assert_eq!(done, ["a done 3", "b done 3"]);
    client.send_signed(Loc::new("b"), &msg("oath", 4), LIMIT).await.unwrap();
    assert_eq!(receive(&mut client).await, "b done 4");
    // The unsigned message arrives, but has no effect.
    send(&client, "b", msg("oath", 5)).await;
    exchange(&mut client, 6).await;
    // A node without a key cannot even send itself a signed message.
    send(&client, "b", msg("vow", 8)).await;
    // Its message to `a` arrives before this one, over the same connection.
    exchange(&mut client, 9).await;
    let [a, b] = nodes;
    assert_eq!(b.counters("b").count("unsigned"), 2);
    a.stop().await;
    b.stop().await;
}

#[tokio::test]
async fn nobody_signs_with_another_key() {
    let keys = Keys::new("true", &["client"]);
    let own = Keys::new("false", &["client"]);
    let plain = config();
    let config = keys.known(&plain, &["client"]);
    let nodes = start(&config, &["a", "b"]).await;
    let mut theirs = own.known(&plain, &["client"]);
    theirs.places.last_mut().unwrap().address = unused().to_string();
    let forger = client(&theirs).await;
    let refused = forger.send_signed(Loc::new("a"), &msg("oath", 7), LIMIT).await;
    assert!(matches!(refused, Err(ClientError::NotTaken { .. })), "{refused:?}");
    has_refused(nodes, &config, 1).await;
}

#[tokio::test]
async fn a_signature_counts_at_one_place_and_from_one_sender() {
    let keys = Keys::new("replay", &["b", "client"]);
    let config = keys.known(&config(), &["b", "client"]);
    let nodes = start(&config, &["a", "b"]).await;
    let print = Messages::new().fingerprint();
    let signer = |name, print| Signer::load(&config, Loc::new(name), print).unwrap().unwrap();
    let cases = [
        // Signatures for `b`, by another sender, and for another specification.
        ("client", signer("client", print), "b"),
        ("b", signer("client", print), "a"),
        ("client", signer("client", !print), "a"),
        // A signature by an unknown key.
        ("a", signer("client", print), "a"),
    ];
    for (from, signer, to) in &cases {
        let mut stream = introduce(&config, from).await;
        let encode = |out: &mut Vec<u8>| Messages::new().encode(&msg("oath", 7), out);
        let bytes = frame::frame(|out| signer.sign_message(Loc::new(to), out, encode)).unwrap();
        stream.write_all(&bytes).await.unwrap();
    }
    has_refused(nodes, &config, cases.len() as u64).await;
}

/// The errors of a node and of a client for a configuration.
async fn refused(config: &Config) -> String {
    let options = crate::Options::watched(std::sync::Arc::new(crate::Silent));
    let nodes = vec![super::kit::player("a")];
    let bound =
        crate::Cluster::builder(config, Messages::new()).nodes(nodes).options(options).bind().await;
    let error = bound.err().expect("it is refused");
    assert_eq!(error.exit_code(), if error.to_string().contains(":1: ") { 1 } else { 2 });
    error.to_string()
}

#[test]
fn keys_are_read_however_they_were_saved() {
    let keys = Keys::new("saved", &["a"]);
    let path = keys.0.join("a.key");
    let public = keys.public("a");
    let text = std::fs::read_to_string(&path).unwrap();
    let marked = format!("\u{feff}{}", text.replace('\n', "\r\n"));
    let utf16 = marked.encode_utf16().flat_map(u16::to_le_bytes).collect();
    for bytes in [marked.clone().into_bytes(), utf16] {
        std::fs::write(&path, bytes).unwrap();
        assert_eq!(keys.public("a"), public);
    }
}

#[tokio::test]
async fn keys_that_do_not_fit_are_named() {
    let keys = Keys::new("fit", &["a"]);
    let other = Keys::new("other", &["a"]);
    let plain = config();
    let config = keys.known(&plain, &["a"]);
    let path = |folder: &Path| folder.join("a.key").display().to_string();
    let expected = format!(
        "cannot use `{}` to sign messages: its public key is not the one of `a` in [signers]; \
         `evc keys` makes keys",
        path(&other.0)
    );
    assert_eq!(
        refused(&Config { keys: other.0.join("{name}.key"), ..config.clone() }).await,
        expected
    );
    std::fs::write(other.0.join("a.key"), "secret").unwrap();
    let text = refused(&Config { keys: other.0.join("{name}.key"), ..config.clone() }).await;
    assert!(text.contains("it is not an Ed25519 private key"), "{text}");
    std::fs::remove_file(other.0.join("a.key")).unwrap();
    let text = refused(&Config { keys: other.0.join("{name}.key"), ..config.clone() }).await;
    assert!(text.contains("a.key` to sign messages: "), "{text}");
    // A weak key, for which anyone can sign.
    let weak = PublicKey { loc: Loc::new("b"), bytes: [0; 32], line: 1 };
    let text = refused(&Config { signers: vec![weak], ..config.clone() }).await;
    assert!(
        text.starts_with("test.toml:1: invalid key for `b`; expected an Ed25519 public key"),
        "{text}"
    );

    let client = client(&config).await;
    let refused = client.send_signed(Loc::new("a"), &msg("oath", 7), LIMIT).await;
    assert_eq!(
        refused.unwrap_err().to_string(),
        "`client` cannot sign: it has no key in [signers] of `test.toml`; `evc keys` makes one"
    );
}

/// The file was written by `evc keys` of version 0.1.0, which also printed the public key.
#[test]
fn released_keys_are_read_and_can_be_written_for_all_tools() {
    let path = Path::new("src/tests/released/keys/x-4e6f64652032.key");
    let public = "7d5fb68824cd74b68a9b1173fd0043055f3be28a7a771b1385868f9d1061772c";
    assert_eq!(PublicKey::write(&public_key(path).unwrap()), public);
    let text = portable(&std::fs::read_to_string(path).unwrap()).unwrap();
    // The 48 bytes of version 1. The bytes before the key are the same in all files.
    assert!(text.starts_with("-----BEGIN PRIVATE KEY-----\nMC4CAQAwBQYDK2VwBCIEI"), "{text}");
    assert_eq!(text.lines().nth(1).map(str::len), Some(64));
    let folder = Keys::new("portable", &[]);
    std::fs::write(folder.0.join("n.key"), text).unwrap();
    assert_eq!(PublicKey::write(&folder.public("n")), public);
}
