//! If a node notices its restarts, its messages wait only for events that a restart would show.

use evc_runtime::trace::live::Sent;
use evc_runtime::{Effects, Loc, Process};

use super::data::Folder;
use super::kit::{Messages, Msg, config, msg, player, within};
use crate::Directory;
use crate::handshake::MessageId;
use crate::journal::entry::Entry;
use crate::journal::restore::Restorer;
use crate::journal::{self, Held, Journal};
use crate::node::Durability;

#[test]
fn an_event_is_durable_if_a_restart_would_show_it() {
    let mut process = player("a").1.unwrap();
    let mut durability = Durability::new(msg("evc restarted", 0));
    let events = [("ping", 0), ("ping", 0), ("plan", 1), ("plan", 3), ("act", 2), ("act", 1)];
    let are_durable = events.map(|(header, n)| {
        process.step(msg(header, n), &mut Effects::new()).unwrap();
        durability.update_and_detect_change(&process)
    });
    assert_eq!(are_durable, [true, false, true, false, false, true]);
}

fn open(folder: &Folder, schema: &Messages) -> Journal<Msg> {
    let config = config();
    let (at, process) = player("a");
    let process = process.unwrap();
    let restorer = Restorer { at, config: &config, schema, process, predecessor: None };
    journal::open_and_recover(
        &folder.0,
        restorer,
        super::kit::opening(&Directory::from_config(&config)),
    )
    .unwrap()
    .journal
}

/// Logs an event that sends a message, and returns whether that message waits for the disk. The
/// writer gets no entry before that is known.
async fn waits(journal: &mut Journal<Msg>, schema: &Messages, to: &str, is_durable: bool) -> bool {
    journal.record(schema, &Entry::Action(&msg("act", 2)));
    if is_durable {
        journal.append_barrier();
    }
    journal.hold_message(Loc::new(to), msg("done", 2), Sent { event: 0, send: 0 });
    let is_released = |journal: &mut Journal<Msg>| {
        std::iter::from_fn(|| journal.release_next()).any(|held| matches!(held, Held::Message(..)))
    };
    if is_released(journal) {
        return false;
    }
    journal.flush_if_needed();
    while !is_released(journal) {
        within(journal.changed()).await;
    }
    true
}

#[tokio::test]
async fn a_message_waits_for_a_durable_event_and_for_a_new_destination() {
    let folder = Folder::new("barriers");
    let schema = Messages::with_restarts();
    let mut journal = open(&folder, &schema);
    assert!(waits(&mut journal, &schema, "b", false).await);
    assert!(!waits(&mut journal, &schema, "b", false).await);
    assert!(waits(&mut journal, &schema, "b", true).await);
    assert!(!waits(&mut journal, &schema, "b", false).await);
    assert!(waits(&mut journal, &schema, "client", false).await);
    assert!(!waits(&mut journal, &schema, "client", false).await);
}

#[tokio::test]
async fn a_barrier_is_written_at_once_and_no_clock_writes_the_entries_after_it() {
    let folder = Folder::new("idle-barriers");
    let schema = Messages::with_restarts();
    let mut journal = open(&folder, &schema);
    journal.flush_if_needed();
    journal.record(&schema, &Entry::Received(Loc::new("b"), MessageId::begin(), &msg("ping", 0)));
    assert_eq!((journal.is_urgent(), journal.flush_deadline()), (false, None));
    journal.append_barrier();
    assert!(journal.is_urgent());
}

#[tokio::test]
async fn each_message_waits_if_the_node_does_not_notice_restarts() {
    let folder = Folder::new("no-barriers");
    let schema = Messages::new();
    let mut journal = open(&folder, &schema);
    for _ in 0..3 {
        assert!(waits(&mut journal, &schema, "b", false).await);
    }
}
