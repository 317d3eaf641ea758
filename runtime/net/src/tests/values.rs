//! Signed values, which are passed on from node to node.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::Arc;

use evc_runtime::wire::{Reader, WireError};
use evc_runtime::{
    Effects, Fault, Header, Loc, Process, Schema, Signed, Storage, Tok, Value, saved,
};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::task::{JoinHandle, yield_now};

use super::data::Folder;
use super::kit::{LIMIT, address, unused, within};
use super::signed::Keys;
use crate::handshake::{self, Hello, MessageId, TAKEN};
use crate::signing::scopes::EVERY_VERSION;
use crate::signing::unverified::{ConnectionState, ProcessCopier};
use crate::signing::{PublicKeys, Signer, Verifier};
use crate::{
    Client, ClientError, Cluster, Config, Counters, DataError, Options, RunError, Silent, Stopper,
    frame,
};

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Msg {
    Boot,
    Say(i64),
    Count(i64),
    Pass(Signed<i64>),
    Tell,
    Heard(Signed<i64>),
    Named(Signed<Tok>),
}

evc_runtime::schema! {
    /// The messages.
    struct Messages of Msg;
    0 say ["say"] "Int" => Say(n),
    1 pass ["pass"] "Int Signed" => Pass(value),
    2 tell ["tell"] "Unit" => Tell,
    3 heard ["heard"] "Int Signed" => Heard(value),
    4 named ["named"] "Tok Signed" => Named(value),
    5 count ["count"] "Int" => Count(n),
}

/// Signs what a client says for `b`, or the numbers up to that, all at one event. `b` and `c`
/// report what they get; `b` tells it to `c` later.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Relay {
    at: Loc,
    kept: Vec<Signed<i64>>,
}

impl Process for Relay {
    type Msg = Msg;

    fn step(&mut self, received: Msg, fx: &mut Effects<Msg>) -> Result<(), Fault> {
        match received {
            Msg::Say(n) => fx.send(Loc::new("b"), Msg::Pass(Signed::new(self.at, n))),
            Msg::Count(last) => {
                let signed = (1..=last).map(|n| Signed::new(self.at, n));
                for value in signed {
                    fx.send(Loc::new("b"), Msg::Pass(value));
                }
            }
            Msg::Pass(value) => {
                fx.send(Loc::new("client"), Msg::Heard(value.clone()));
                self.kept.push(value);
            }
            Msg::Tell => {
                let kept = self.kept.iter().cloned();
                for value in kept {
                    fx.send(Loc::new("c"), Msg::Pass(value));
                }
            }
            Msg::Boot | Msg::Heard(_) | Msg::Named(_) => {}
        }
        Ok(())
    }

    fn storage(&self) -> Storage {
        Storage::new(1, &["kept : Int Signed List"])
    }

    fn save(&self, out: &mut Vec<u8>) {
        saved::save([&self.kept], out);
    }

    fn restore(&mut self, input: &mut Reader<'_>) -> Result<(), WireError> {
        self.kept = saved::load(input)?;
        Ok(())
    }

    fn state(&self) -> Vec<(String, Value)> {
        Vec::new()
    }
}

fn config(rest: &str) -> Config {
    let [a, b, c, client] = [unused(), unused(), unused(), unused()];
    let text = format!(
        "boot = false\n[locations]\na = '{a}'\nb = '{b}'\nc = '{c}'\nclient = '{client}'\n\
         [groups]\nexternal = ['client']\n{rest}"
    );
    let config = Config::parse("test.toml", &text).unwrap();
    Config { only_inputs: false, forgetful: config.internal().collect(), ..config }
}

struct Running {
    stopper: Stopper,
    tallies: BTreeMap<Loc, Arc<Counters>>,
    task: JoinHandle<Result<(), RunError>>,
}

impl Running {
    fn count(&self, at: &str, cause: &str) -> u64 {
        self.tallies[&Loc::new(at)].count(cause)
    }

    /// Waits until something has happened that often.
    async fn until(&self, at: &str, cause: &str, count: u64) {
        within(async {
            while self.count(at, cause) < count {
                yield_now().await;
            }
        })
        .await;
    }

    async fn stop(self) {
        self.stopper.stop();
        within(self.task).await.unwrap().unwrap();
    }

    async fn kill(self) {
        self.task.abort();
        assert!(within(self.task).await.unwrap_err().is_cancelled());
    }
}

async fn try_start(
    config: &Config,
    nodes: &[&str],
    data: Option<&Path>,
) -> Result<Running, RunError> {
    let relay = |name: &&str| {
        let at = Loc::new(name);
        (at, Some(Relay { at, kept: Vec::new() }))
    };
    let options = Options { data: data.map(Path::to_owned), ..Options::watched(Arc::new(Silent)) };
    let nodes = nodes.iter().map(relay);
    let cluster =
        Cluster::builder(config, Messages::new()).nodes(nodes).options(options).bind().await?;
    let stopper = cluster.stopper();
    let tallies = cluster.tallies();
    Ok(Running { stopper, tallies, task: tokio::spawn(cluster.run()) })
}

/// Starts nodes as soon as their last run has released the folder.
async fn start(config: &Config, nodes: &[&str], data: Option<&Path>) -> Running {
    within(async {
        loop {
            match try_start(config, nodes, data).await {
                Err(RunError::Data { source: DataError::Busy(_), .. }) => yield_now().await,
                running => return running.unwrap(),
            }
        }
    })
    .await
}

async fn client(config: &Config) -> Client<Messages> {
    Client::open(config, Loc::new("client"), Messages::new()).await.unwrap()
}

async fn send(client: &Client<Messages>, to: &str, msg: Msg) {
    client.send(Loc::new(to), &msg, LIMIT).await.unwrap();
}

async fn receive(client: &mut Client<Messages>) -> String {
    let (from, header, body) = client.receive(LIMIT).await.expect("no message for the client");
    format!("{from} {header} {body}")
}

#[tokio::test]
async fn what_is_passed_on_is_accepted_also_after_restarts() {
    let keys = Keys::new("relay", &["a", "b", "client"]);
    let folder = Folder::new("relay");
    let config = keys.known(&config(""), &["a", "b", "client"]);
    let others = start(&config, &["a", "c"], None).await;
    let b = start(&config, &["b"], Some(&folder.0)).await;
    let mut client = client(&config).await;
    send(&client, "a", Msg::Say(5)).await;
    assert_eq!(receive(&mut client).await, "b heard signed a 5");
    // From the log, then from the stored state.
    b.kill().await;
    let b = start(&config, &["b"], Some(&folder.0)).await;
    send(&client, "b", Msg::Tell).await;
    assert_eq!(receive(&mut client).await, "c heard signed a 5");
    // The client signs, too, and passes on what it has heard.
    let own = Signed::new(Loc::new("client"), 6);
    send(&client, "b", Msg::Pass(own)).await;
    assert_eq!(receive(&mut client).await, "b heard signed client 6");
    b.stop().await;
    let b = start(&config, &["b"], Some(&folder.0)).await;
    send(&client, "b", Msg::Tell).await;
    assert_eq!(receive(&mut client).await, "c heard signed a 5");
    assert_eq!(receive(&mut client).await, "c heard signed client 6");
    assert_eq!(others.count("c", "rejected: signature"), 0);
    b.stop().await;
    others.stop().await;
}

#[tokio::test]
async fn values_of_one_event_share_a_signature_and_can_be_passed_on_alone() {
    let keys = Keys::new("shared", &["a"]);
    let folder = Folder::new("shared");
    let config = keys.known(&config(""), &["a"]);
    let others = start(&config, &["a", "c"], None).await;
    let b = start(&config, &["b"], Some(&folder.0)).await;
    let mut client = client(&config).await;
    let mut signatures = BTreeSet::new();
    let mut heard = async |client: &mut Client<Messages>, from: &str, n| {
        let (by, _, body) = client.receive(LIMIT).await.expect("no message for the client");
        assert_eq!(format!("{by} {body}"), format!("{from} signed a {n}"));
        let Value::Signed(value) = body else { panic!("{body} is not signed") };
        let proof = value.proof().expect("it came from a node");
        assert_eq!(proof.place.is_some(), n <= 5);
        signatures.insert(proof.signature);
        signatures.len()
    };
    send(&client, "a", Msg::Count(5)).await;
    for n in 1..=5 {
        assert_eq!(heard(&mut client, "b", n).await, 1);
    }
    send(&client, "a", Msg::Say(6)).await;
    assert_eq!(heard(&mut client, "b", 6).await, 2);
    // The places are kept on disk, too.
    b.stop().await;
    let b = start(&config, &["b"], Some(&folder.0)).await;
    send(&client, "b", Msg::Tell).await;
    for n in 1..=6 {
        assert_eq!(heard(&mut client, "c", n).await, 2);
    }
    b.stop().await;
    others.stop().await;
}

/// A connection to `b` from a peer that claims to be `a`.
async fn introduce(config: &Config) -> TcpStream {
    let mut stream = within(TcpStream::connect(address(config, "b"))).await.unwrap();
    let fingerprint = Messages::new().fingerprint();
    let from = Loc::new("a");
    let to = Loc::new("b");
    let hello = Hello { fingerprint, from, to, first: MessageId::begin() };
    handshake::dial(&mut stream, hello).await.unwrap();
    stream
}

#[tokio::test]
async fn no_process_sees_a_value_with_a_false_signature() {
    let keys = Keys::new("forged", &["a", "client"]);
    let config = keys.known(&config(""), &["a", "client"]);
    let a = Loc::new("a");
    let print = Messages::new().fingerprint();
    let own = Signer::load(&config, a, print).unwrap().unwrap();
    let signed = |scope, msg: Msg| {
        own.sign_own_values(scope, &Messages::new(), &msg);
        let Value::Signed(signed) = Messages::new().body(&msg) else { panic!("it is signed") };
        signed.proof().expect("it was signed now")
    };
    let by = |at: &str, n| Signed::new(Loc::new(at), n);
    let value = |n| Msg::Pass(by("a", n));
    let named = Msg::Named(Signed::new(a, Tok::new("7")));
    let verifier = Verifier::new(a, PublicKeys::from_config(&config, &Messages::new()).unwrap());
    let together = [7, 8].map(|n| by("a", n));
    let messages = together.clone().map(Msg::Pass);
    verifier.sign_together(&own, &Messages::new(), messages.iter());
    let [seven, eight] = together.map(|value| value.proof());
    let forged = [
        ("random", by("a", 7), Some([7; 64].into())),
        ("missing", by("a", 7), None),
        ("for unknown messages", by("a", 7), Some(signed(!print, value(7)))),
        ("of another value", by("a", 7), Some(signed(EVERY_VERSION, value(8)))),
        ("of another value that was signed together with it", by("a", 7), eight),
        ("of the same value without its place", by("a", 7), seven.map(|it| it.signature.into())),
        ("of another type", by("a", 7), Some(signed(EVERY_VERSION, named))),
        ("by another location", by("client", 7), Some(signed(EVERY_VERSION, value(7)))),
        ("by an unknown location", by("c", 7), Some(signed(EVERY_VERSION, value(7)))),
    ];
    let nodes = start(&config, &["a", "b", "c"], None).await;
    let mut client = client(&config).await;
    let framed =
        |value| frame::frame(|out| Messages::new().encode(&Msg::Pass(value), out)).unwrap();
    let sound = |n| {
        let value = by("a", n);
        // An older evc signs for its messages.
        let scope = if n % 2 == 0 { EVERY_VERSION } else { print };
        value.prove(signed(scope, Msg::Pass(by("a", n))));
        value
    };
    for (count, (what, value, proof)) in (1..).zip(forged) {
        if let Some(proof) = proof {
            value.prove(proof);
        }
        let mut stream = introduce(&config).await;
        // What arrives together is verified together. The messages before a false one arrive.
        let batch = [framed(sound(count)), framed(value), framed(sound(99))].concat();
        stream.write_all(&batch).await.unwrap();
        assert_eq!(receive(&mut client).await, format!("b heard signed a {count}"), "{what}");
        nodes.until("b", "rejected: signature", count as u64).await;
    }
    // A part of a signature is no message.
    let whole = framed(sound(7));
    let cut = frame::frame(|out| out.extend(&whole[4..whole.len() - 1])).unwrap();
    introduce(&config).await.write_all(&cut).await.unwrap();
    nodes.until("b", "rejected: message", 1).await;
    send(&client, "a", Msg::Say(100)).await;
    assert_eq!(receive(&mut client).await, "b heard signed a 100");
    nodes.stop().await;
}

#[tokio::test]
async fn only_messages_with_an_effect_are_verified() {
    let keys = Keys::new("doubt", &["a"]);
    let config = keys.known(&config(""), &["a"]);
    let nodes = start(&config, &["a", "b", "c"], None).await;
    let mut client = client(&config).await;
    let forged = |msg: fn(Signed<i64>) -> Msg| {
        let value = Signed::new(Loc::new("a"), 7);
        value.prove([7; 64]);
        frame::frame(|out| Messages::new().encode(&msg(value), out)).unwrap()
    };
    let say = frame::frame(|out| Messages::new().encode(&Msg::Say(1), out)).unwrap();
    // `b` does nothing with `heard`, and tells the client what it is passed.
    let mut stream = introduce(&config).await;
    stream.write_all(&[&forged(Msg::Heard)[..], &say].concat()).await.unwrap();
    nodes.until("b", "lost: signature", 1).await;
    assert_eq!(nodes.count("b", "rejected: signature"), 0);
    stream.shutdown().await.unwrap();
    assert_eq!(within(stream.read_u8()).await.unwrap(), TAKEN);
    // The peer does not wait for the node. It is not told that all was taken.
    let mut stream = introduce(&config).await;
    stream.write_all(&[&forged(Msg::Pass)[..], &say].concat()).await.unwrap();
    stream.shutdown().await.unwrap();
    assert!(within(stream.read_u8()).await.is_err());
    assert_eq!(nodes.count("b", "rejected: signature"), 1);
    assert_eq!(nodes.count("b", "lost: signature"), 1);
    send(&client, "a", Msg::Say(8)).await;
    assert_eq!(receive(&mut client).await, "b heard signed a 8");
    nodes.stop().await;
}

#[test]
fn a_message_has_the_same_effect_whether_the_process_is_copied_or_not() {
    let keys = Keys::new("copied", &["a"]);
    let config = keys.known(&config(""), &["a"]);
    let [a, b] = ["a", "b"].map(Loc::new);
    let print = Messages::new().fingerprint();
    let verifier = Verifier::new(b, PublicKeys::from_config(&config, &Messages::new()).unwrap());
    let signer = Signer::load(&config, a, print).unwrap().unwrap();
    for (pause, is_valid) in [(0, true), (0, false), (9, true), (9, false)] {
        let value = Signed::new(a, 7);
        value.prove([7; 64]);
        if is_valid {
            signer.sign_own_values(EVERY_VERSION, &Messages::new(), &Msg::Pass(value.clone()));
        }
        let mut copier = ProcessCopier { pause };
        let mut fx = Effects::new();
        let mut relay = Relay { at: b, kept: Vec::new() };
        let msg = Msg::Pass(value);
        let signatures = verifier.signatures_to_verify(&Messages::new(), &msg).unwrap();
        let unverified = Arc::new(ConnectionState::default()).defer_verification(signatures);
        let ahead = std::iter::empty();
        let done =
            unverified.step_and_verify(&verifier, ahead, &mut copier, &mut relay, msg, &mut fx);
        assert_eq!(done, is_valid.then_some(Ok(())));
        assert_eq!((relay.kept.len(), fx.sends().len()), (is_valid.into(), is_valid.into()));
        assert_eq!(unverified.is_refused(), !is_valid);
    }
}

#[test]
fn signatures_of_many_waiting_messages_are_verified_together() {
    let keys = Keys::new("ahead", &["a"]);
    let config = keys.known(&config(""), &["a"]);
    let [a, b] = ["a", "b"].map(Loc::new);
    let print = Messages::new().fingerprint();
    let signer = Signer::load(&config, a, print).unwrap().unwrap();
    // How many messages wait, and which of them has a false signature.
    for (waiting, forged) in [(2, 9), (7, 9), (7, 3), (7, 0)] {
        let verifier =
            Verifier::new(b, PublicKeys::from_config(&config, &Messages::new()).unwrap());
        let messages: Vec<_> = (0..=waiting).map(|n| Signed::new(a, n)).collect();
        for value in &messages {
            signer.sign_own_values(EVERY_VERSION, &Messages::new(), &Msg::Pass(value.clone()));
        }
        if let Some(value) = messages.get(forged) {
            value.prove([7; 64]);
        }
        let signatures = |value: &Signed<i64>| {
            verifier.signatures_to_verify(&Messages::new(), &Msg::Pass(value.clone())).unwrap()
        };
        let all: Vec<_> = messages.iter().map(signatures).collect();
        let mut copier = ProcessCopier::default();
        let mut fx = Effects::new();
        let mut relay = Relay { at: b, kept: Vec::new() };
        let unverified = Arc::new(ConnectionState::default()).defer_verification(all[0].clone());
        let ahead = all[1..].iter().flatten();
        let msg = Msg::Pass(messages[0].clone());
        let done =
            unverified.step_and_verify(&verifier, ahead, &mut copier, &mut relay, msg, &mut fx);
        assert_eq!(done.is_some(), forged != 0);
        for (place, signatures) in all.iter().enumerate() {
            let is_verified = place == 0 || waiting > 2;
            assert_eq!(verifier.are_cached(signatures), is_verified && place != forged, "{place}");
        }
    }
}

#[tokio::test]
async fn nobody_signs_without_a_key() {
    let keys = Keys::new("keyless", &["a", "client"]);
    let plain = config("");
    let config = keys.known(&plain, &["a"]);
    let nodes = start(&config, &["a", "b", "c"], None).await;
    let mut client = client(&config).await;
    let pass = |at| Msg::Pass(Signed::new(Loc::new(at), 1));
    let own = client.send(Loc::new("b"), &pass("client"), LIMIT).await;
    assert!(matches!(own, Err(ClientError::Config(_))), "{own:?}");
    let theirs = client.send(Loc::new("b"), &pass("a"), LIMIT).await;
    let text = "the message cannot be sent: a value of `a` has no signature";
    assert_eq!(theirs.unwrap_err().to_string(), text);
    // The message of `b` is lost; others are not.
    send(&client, "b", Msg::Say(1)).await;
    send(&client, "c", Msg::Say(2)).await;
    send(&client, "a", Msg::Say(3)).await;
    // `b` sends it to itself, which needs no signature, but cannot report it.
    assert_eq!(receive(&mut client).await, "b heard signed a 3");
    nodes.until("b", "lost: signature", 1).await;
    nodes.until("c", "lost: signature", 1).await;
    nodes.stop().await;
}

#[tokio::test]
async fn initial_messages_are_signed_by_clients_only() {
    let keys = Keys::new("initial", &["client"]);
    let message = |value: &str| {
        let message = "[[messages]]\nto = 'b'\nheader = 'pass'\nvalue = ";
        keys.known(&config(&format!("{message}'{value}'")), &["client"])
    };
    let good = message("signed client 5");
    let nodes = start(&good, &["b"], None).await;
    let mut client = client(&good).await;
    assert_eq!(receive(&mut client).await, "b heard signed client 5");
    nodes.stop().await;
    let refused = try_start(&message("signed a 5"), &["b"], None).await.err().unwrap();
    let expected = "test.toml:12: in the value of the message `pass`: only `a` itself can sign its \
                    values (column 1 of the value)";
    assert_eq!(refused.to_string(), expected);
    let header = Header::new(["pass"]);
    assert!(Messages::new().message(&header, &Value::Int(5)).is_err());
}

evc_runtime::schema! {
    /// The same messages in a version that gives two types to the signed numbers.
    struct Twins of Msg;
    0 say ["say"] "Int" => Say(n),
    1 pass ["pass"] "Cmd Signed" => Pass(value),
    2 tell ["tell"] "Unit" => Tell,
    3 heard ["heard"] "Int Signed" => Heard(value),
    4 named ["named"] "Tok Signed" => Named(value),
    5 count ["count"] "Int" => Count(n),
}

#[test]
fn only_the_tag_of_a_rival_type_is_refused() {
    fn accepts(config: &Config, schema: &impl Schema<Msg = Msg>, msg: Msg) -> bool {
        let verifier =
            Verifier::new(Loc::new("b"), PublicKeys::from_config(config, schema).unwrap());
        verifier
            .signatures_to_verify(schema, &msg)
            .and_then(|all| verifier.verify_on_this_thread(&all))
            .is_ok()
    }
    let keys = Keys::new("rivals", &["a"]);
    let config = keys.known(&config(""), &["a"]);
    let a = Loc::new("a");
    let twins = Twins::new();
    let signer = Signer::load(&config, a, twins.fingerprint()).unwrap().unwrap();
    let [alone, passed, heard, untagged] = [7; 4].map(|n| Signed::new(a, n));
    signer.sign_own_values(EVERY_VERSION, &twins, &Msg::Pass(alone.clone()));
    let together = [Msg::Pass(passed.clone()), Msg::Heard(heard.clone())];
    let verifier = Verifier::new(a, PublicKeys::from_config(&config, &twins).unwrap());
    verifier.sign_together(&signer, &twins, together.iter());
    for (value, is_command) in [(alone, true), (passed, true), (heard, false)] {
        assert_eq!(accepts(&config, &twins, Msg::Pass(value.clone())), is_command);
        assert_eq!(accepts(&config, &twins, Msg::Heard(value.clone())), !is_command);
        assert!(accepts(&config, &Messages::new(), Msg::Pass(value.clone())));
        // A liar removes the tag.
        let mut proof = value.proof().unwrap();
        Arc::make_mut(proof.place.as_mut().unwrap()).beside.remove(0);
        value.prove(proof);
        assert!(!accepts(&config, &twins, Msg::Heard(value)));
    }
    // Without a rival, the signature is as short as ever.
    signer.sign_own_values(EVERY_VERSION, &Messages::new(), &Msg::Pass(untagged.clone()));
    assert_eq!(untagged.proof().unwrap().place, None);
}
