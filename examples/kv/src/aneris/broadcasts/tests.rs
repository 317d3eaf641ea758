use std::collections::VecDeque;

use kv_core::budget::Budget;
use kv_core::order::{Answer, Failure, Order, Replies};
use kv_core::resp::{REQUEST_BYTES_MAX, Version};
use kv_core::store::Command;
use tokio::sync::oneshot;

use super::{Broadcasts, Delivered, FLIGHTS_MAX};
use crate::script::Script;

const INCR: &[u8] = b"*2\r\n$4\r\nINCR\r\n$1\r\na\r\n";

type Receiver = oneshot::Receiver<Result<Replies, Failure>>;

fn order(requests: &[u8]) -> (Order, Receiver) {
    let (sender, receiver) = oneshot::channel();
    let answer = Answer { sender, share: Budget::new(0).share() };
    (Order { requests: requests.to_vec(), version: Version::Two, answer }, receiver)
}

/// Broadcasts `INCR a`; the number and the script of that broadcast.
fn increment(broadcasts: &mut Broadcasts) -> (i64, Script) {
    let (order, _receiver) = order(INCR);
    broadcasts.take_orders(&mut VecDeque::from([order]));
    broadcasts.take_due().pop().unwrap()
}

#[test]
fn the_same_command_of_an_earlier_run_answers_no_client() {
    let (number, old) = increment(&mut Broadcasts::new(1, Delivered::default()));
    let mut restored = Broadcasts::new(2, Delivered::default());
    let (same_number, new) = increment(&mut restored);
    assert_eq!((number, same_number), (1, 1));
    assert!(restored.mark_delivered(1, &old).is_empty());
    assert_eq!(restored.take_due(), [(2, new.clone())]);
    let [waiter] = &restored.mark_delivered(2, &new)[..] else { panic!("one client waits") };
    assert_eq!(new.bytes().get(waiter.requests.clone()), Some(INCR));
    assert_eq!(restored.next_due(), None);
}

#[test]
fn numbers_that_an_earlier_run_has_used_are_skipped() {
    let mut restored = Broadcasts::new(2, Delivered::default());
    for number in [1, 2, 4] {
        assert!(restored.mark_delivered(number, &Script::new(INCR)).is_empty());
    }
    assert_eq!([(); 2].map(|()| increment(&mut restored).0), [3, 5]);
}

#[test]
fn a_restart_fills_the_numbers_that_may_be_on_their_way() {
    let mut broadcasts = Broadcasts::new(1, Delivered { before: 7, behind: [9].into() });
    broadcasts.fill_earlier_numbers();
    let numbers: Vec<i64> = broadcasts.take_due().into_iter().map(|(number, _)| number).collect();
    assert_eq!(numbers, [8].into_iter().chain(10..=8 + FLIGHTS_MAX as i64).collect::<Vec<_>>());
}

#[test]
fn the_nonce_is_no_command() {
    let (_, script) = increment(&mut Broadcasts::new(0xdec, Delivered::default()));
    let requests = kv_core::resp::requests(script.bytes());
    let commands = requests.map(|(request, _)| Command::read(&request).map(|it| it.is_some()));
    assert_eq!(commands.collect::<Vec<_>>(), [Ok(false), Ok(true)]);
}

#[test]
fn an_order_waits_for_room_only_while_its_connection_does() {
    let mut broadcasts = Broadcasts::new(1, Delivered::default());
    let (long, _first) = order(&[0; REQUEST_BYTES_MAX]);
    let (short, second) = order(INCR);
    let mut queue = VecDeque::from([long, short]);
    broadcasts.take_orders(&mut queue);
    broadcasts.take_orders(&mut queue);
    assert_eq!((broadcasts.take_due().len(), queue.len()), (1, 1));
    drop(second);
    broadcasts.take_orders(&mut queue);
    assert_eq!((broadcasts.flights.len(), queue.len()), (1, 0));
}
