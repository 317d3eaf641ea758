//! Inboxes and their senders.

use evc_runtime::Loc;
use tokio::task::yield_now;

use super::{Delivery, INBOX_MAX, InboxSender, LOCAL_MESSAGES_MAX, PushError, SIZE_MAX, inbox};
use crate::handshake::MessageId;
use crate::queue::{Loss, QUEUE_BYTES_MAX};
use crate::tests::kit::within;

/// Delivers messages with this total size as soon as there is room.
async fn deliver(
    inbox_sender: &InboxSender<usize>,
    numbers: std::ops::Range<usize>,
    size: usize,
) -> bool {
    inbox_sender.wait_for_room().await;
    let mut batch = numbers.map(|msg| Delivery { from: None, msg, unverified: None }).collect();
    inbox_sender.deliver(&mut batch, inbox_sender.reserve(size))
}

#[tokio::test]
async fn a_full_inbox_makes_others_wait() {
    let (inbox_sender, mut inbox) = inbox();
    assert!(deliver(&inbox_sender, 0..INBOX_MAX, 0).await);
    let count = 2 * INBOX_MAX;
    let waiting = inbox_sender.length_gauge();
    assert_eq!(waiting(), INBOX_MAX);
    let delivering = tokio::spawn(async move {
        for number in INBOX_MAX..count {
            assert!(deliver(&inbox_sender, number..number + 1, 0).await);
        }
    });
    yield_now().await;
    assert_eq!(waiting(), INBOX_MAX);
    for number in 0..count {
        assert_eq!(within(inbox.next()).await.unwrap().msg, number);
    }
    within(delivering).await.unwrap();
    // All senders have been dropped.
    assert!(within(inbox.next()).await.is_none());
}

#[tokio::test]
async fn a_large_message_fills_the_inbox_until_it_is_handled() {
    let (inbox_sender, mut inbox) = inbox();
    assert!(deliver(&inbox_sender, 0..1, SIZE_MAX).await);
    let waiting = inbox_sender.length_gauge();
    tokio::spawn(async move { deliver(&inbox_sender, 1..2, 1).await });
    assert_eq!(inbox.take().unwrap().msg, 0);
    yield_now().await;
    assert_eq!(waiting(), 0);
    assert_eq!(within(inbox.next()).await.unwrap().msg, 1);
}

#[tokio::test]
async fn a_large_batch_that_is_refused_leaves_room() {
    let (inbox_sender, mut inbox) = inbox();
    tokio::spawn(async move {
        assert!(deliver(&inbox_sender, 0..0, SIZE_MAX).await);
        assert!(deliver(&inbox_sender, 0..1, 1).await);
    });
    assert_eq!(within(inbox.next()).await.unwrap().msg, 0);
}

#[tokio::test]
async fn a_sender_of_large_messages_takes_turns_with_others() {
    let (inbox_sender, mut inbox) = inbox();
    let inbox_sender = std::sync::Arc::new(inbox_sender);
    let other = inbox_sender.clone();
    tokio::spawn(async move { while deliver(&inbox_sender, 0..1, SIZE_MAX).await {} });
    tokio::spawn(async move { deliver(&other, 1..2, 1).await });
    for expected in [0, 0, 1, 0] {
        assert_eq!(within(inbox.next()).await.unwrap().msg, expected);
    }
}

#[tokio::test]
async fn a_node_that_ends_releases_the_senders() {
    let (inbox_sender, mut inbox) = inbox();
    assert!(deliver(&inbox_sender, 0..INBOX_MAX, 0).await);
    let delivering = tokio::spawn(async move {
        assert!(!deliver(&inbox_sender, 0..1, 0).await);
        inbox_sender.wait_until_closed().await;
    });
    yield_now().await;
    inbox.close();
    within(delivering).await.unwrap();
    assert_eq!(std::iter::from_fn(|| inbox.take()).count(), INBOX_MAX);
}

#[tokio::test]
async fn each_node_of_the_program_has_its_own_limits() {
    let (inbox_sender, mut inbox) = inbox();
    let from = (Loc::new("a"), MessageId::begin());
    let max = LOCAL_MESSAGES_MAX;
    let mut first = inbox_sender.node_sender(false);
    let mut second = first.clone();
    assert!((0..max).all(|number| first.push(from, number, 1).is_ok()));
    assert!(matches!(first.push(from, 7, 1), Err(PushError::Full(7))));
    assert!(matches!(first.send(from, 7, 1, 3).await, Err(Loss::QueueFull)));
    assert!(second.push(from, max, QUEUE_BYTES_MAX).is_ok());
    assert!(matches!(second.push(from, 7, 1), Err(PushError::Full(7))));
    assert!(within(deliver(&inbox_sender, max + 1..max + 2, 0)).await, "connections have room");
    assert_eq!(inbox.take().unwrap().msg, 0);
    assert!(first.push(from, max + 2, 1).is_ok(), "the receiver has taken the others");
    let rest = std::iter::from_fn(|| inbox.take()).map(|delivery| delivery.msg);
    assert!(rest.eq(1..max + 3));
    drop(inbox);
    assert!(matches!(first.push(from, 0, 1), Err(PushError::Closed)));
}
