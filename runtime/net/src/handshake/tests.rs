//! Handshakes in memory.

use evc_runtime::Loc;
use tokio::io::{AsyncReadExt, AsyncWriteExt, duplex};

use super::{AcceptPolicy, HandshakeError, Hello, MessageId, Proof, RestartGuard, accept, dial};

const FIRST: MessageId = MessageId { run: 0x0304, number: 7 };

fn hello(fingerprint: u128) -> Hello {
    Hello { fingerprint, from: Loc::new("p"), to: Loc::new("q"), first: FIRST }
}

fn policy() -> AcceptPolicy {
    let p = Loc::new("p");
    let q = Loc::new("q");
    AcceptPolicy {
        fingerprint: 5,
        at: q,
        known: vec![p, q],
        restart_guard: RestartGuard::default(),
        acknowledging_run: None,
    }
}

async fn shake(
    hello: Hello,
    policy: AcceptPolicy,
) -> (Result<(), HandshakeError>, Result<Hello, HandshakeError>) {
    let (mut here, mut there) = duplex(4096);
    let dialling = async move { dial(&mut here, hello).await };
    let accepting = async move { accept(&mut there, &policy, &Proof::NotAsked).await };
    tokio::join!(dialling, accepting)
}

#[tokio::test]
async fn both_sides_agree() {
    let (dialled, accepted) = shake(hello(5), policy()).await;
    dialled.unwrap();
    assert_eq!(accepted.unwrap(), hello(5));
}

#[tokio::test]
async fn the_hello_is_as_documented() {
    let (mut here, mut there) = duplex(4096);
    let answer = async move {
        let mut bytes = vec![0; 76];
        there.read_exact(&mut bytes).await.unwrap();
        there.write_all(&[&b"evml\0\x04\0"[..], &[0; 33]].concat()).await.unwrap();
        bytes
    };
    let (dialled, bytes) = tokio::join!(dial(&mut here, hello(0x0102)), answer);
    dialled.unwrap();
    let run = [0, 0, 0, 0, 0, 0, 3, 4];
    let number = [0, 0, 0, 0, 0, 0, 0, 7];
    let start = [&b"evml\0\x04"[..], &[0; 14], &[1, 2], &run, &number, b"\x01p\x01q"].concat();
    assert_eq!(bytes, [start, vec![0; 34]].concat());
}

#[tokio::test]
async fn both_sides_learn_both_fingerprints() {
    let (dialled, accepted) = shake(hello(4), policy()).await;
    let ours = format!("{:032x}", 5);
    let theirs = format!("{:032x}", 4);
    for text in [dialled.unwrap_err().to_string(), accepted.unwrap_err().to_string()] {
        assert!(text.contains(&ours) && text.contains(&theirs), "{text}");
    }
}

#[test]
fn a_location_that_lasts_has_one_run() {
    let [p, q] = ["p", "q"].map(Loc::new);
    let restart_guard = RestartGuard::new([p], &[]);
    let admits =
        |(loc, run)| restart_guard.admit_unchallenged(loc, MessageId { run, number: 0 }).is_ok();
    let admitted = [(p, 1), (p, 1), (p, 2), (q, 1), (q, 2)].map(admits);
    assert_eq!(admitted, [true, true, false, true, true]);
}

#[test]
fn a_location_with_a_data_folder_keeps_its_run() {
    let p = Loc::new("p");
    let kept = MessageId::restart_guard().run;
    let forgetful = RestartGuard::new([p], &[p]);
    let may_come = |run| forgetful.admit_unchallenged(p, MessageId { run, number: 5 }).is_ok();
    assert_eq!([1, 2, kept, 2].map(may_come), [true; 4]);
    let restart_guard = RestartGuard::new([p], &[]);
    let admits = |run| restart_guard.admit_unchallenged(p, MessageId { run, number: 5 }).is_ok();
    assert_eq!([kept, kept, 2, kept ^ 1].map(admits), [true, true, false, false]);
    // An old copy of its folder has sent fewer messages than were received from it.
    assert!(restart_guard.record_next_message(p, None, MessageId { run: kept, number: 6 }));
    let old = restart_guard.admit_unchallenged(p, MessageId { run: kept, number: 5 });
    assert!(matches!(old, Err(HandshakeError::StaleFolder(_))));
    assert!(restart_guard.admit_unchallenged(p, MessageId { run: kept, number: 6 }).is_ok());
}

#[tokio::test]
async fn what_a_peer_says_is_shown_escaped() {
    let stranger = Hello { from: Loc::new("\u{1b}[2Jp\n"), ..hello(5) };
    let (dialled, accepted) = shake(stranger, policy()).await;
    let shown = r"`\u{1b}[2Jp\n`";
    assert!(accepted.unwrap_err().to_string().contains(shown));
    assert!(dialled.unwrap_err().to_string().contains(shown));
}

#[tokio::test]
async fn other_versions_and_answers_are_understood() {
    let cases: [(&[u8], &str); 5] = [
        (b"evml\0\x03\0", "the peer speaks version 3"),
        (b"evml\0\x03\x01\0\x05sorry", "(protocol version 3) refused"),
        (b"evml\0\x04\x07", "neither an acceptance nor a refusal"),
        (b"evml\0\x02\x01\xff\xff", "neither an acceptance nor a refusal"),
        (b"HTTP/1.1 400", "does not speak the protocol"),
    ];
    for (answer, expected) in cases {
        let (mut here, mut there) = duplex(4096);
        there.write_all(answer).await.unwrap();
        let text = dial(&mut here, hello(5)).await.unwrap_err().to_string();
        assert!(text.contains(expected), "{text}");
    }
}

#[tokio::test]
async fn the_versions_before_the_fourth_are_refused() {
    for version in [2, 3] {
        let (mut here, mut there) = duplex(4096);
        here.write_all(&[b"evml\0", &[version][..]].concat()).await.unwrap();
        here.shutdown().await.unwrap();
        let error = accept(&mut there, &policy(), &Proof::NotAsked).await.unwrap_err();
        let expected = format!("speaks version {version} of the protocol, this node version 4");
        assert!(error.to_string().contains(&expected), "{error}");
    }
}

#[tokio::test(start_paused = true)]
async fn silence_is_not_waited_for() {
    let (mut here, mut there) = duplex(4096);
    let error = dial(&mut here, hello(5)).await.unwrap_err();
    assert!(matches!(error, HandshakeError::TimedOut), "{error}");
    there.read_exact(&mut [0; 76]).await.unwrap();
    let error = accept(&mut there, &policy(), &Proof::NotAsked).await.unwrap_err();
    assert!(matches!(error, HandshakeError::TimedOut), "{error}");
}
