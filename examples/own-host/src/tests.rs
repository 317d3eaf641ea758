//! The node follows the rules of the manual's page on hosts.

use evc_runtime::wire::Reader;
use evc_runtime::{Fixed, Loc, Schema};

use crate::host::Host;
use crate::memory::Memory;
use crate::node::{Fallible, Node};
use crate::spec::{Messages, Msg, Params};

fn start(host: &mut impl Host) -> Fallible<Node> {
    let desk = Loc::new("desk");
    Node::start(&Fixed::new(Params { desk, client: Loc::new("client") }), desk, host)
}

fn encode(msg: &Msg) -> Vec<u8> {
    let mut bytes = Vec::new();
    Messages::new().encode(msg, &mut bytes);
    bytes
}

fn take_sent(host: &mut Memory) -> Vec<Msg> {
    let decode = |bytes: &[u8]| Messages::new().decode(&mut Reader::new(bytes)).unwrap();
    host.sent.drain(..).map(|packet| decode(&packet.bytes)).collect()
}

#[test]
fn the_program_prints_its_recorded_output() {
    assert_eq!(crate::run_with_a_crash().unwrap(), crate::EXPECTED);
}

/// This host loses each write and each message after a number of them, as if its power had failed.
struct Failing {
    memory: Memory,
    operations_left: u32,
}

impl Failing {
    fn has_power(&mut self) -> bool {
        let has_power = self.operations_left > 0;
        self.operations_left = self.operations_left.saturating_sub(1);
        has_power
    }
}

impl Host for Failing {
    fn now_ms(&self) -> u64 {
        self.memory.now_ms()
    }

    fn load(&self) -> Option<Vec<u8>> {
        self.memory.load()
    }

    fn store(&mut self, bytes: Vec<u8>) {
        if self.has_power() {
            self.memory.store(bytes);
        }
    }

    fn send(&mut self, to: Loc, bytes: Vec<u8>, delay_ms: u64) {
        if self.has_power() {
            self.memory.send(to, bytes, delay_ms);
        }
    }
}

#[test]
fn no_crash_makes_the_desk_repeat_a_ticket() {
    let request = encode(&Msg::Take(1));
    // The start and the two requests each store once and send once.
    for operations_left in 0..=6 {
        let mut failing = Failing { memory: Memory::default(), operations_left };
        let mut node = start(&mut failing).unwrap();
        node.receive(&request, &mut failing).unwrap();
        node.receive(&request, &mut failing).unwrap();

        let mut host = failing.memory;
        let sent_before = take_sent(&mut host);
        start(&mut host).unwrap().receive(&request, &mut host).unwrap();
        let ticket = take_sent(&mut host).pop().unwrap();
        assert!(matches!(ticket, Msg::Ticket(_)), "{ticket:?}");
        assert!(!sent_before.contains(&ticket), "{ticket:?} after {sent_before:?}");
    }
}

#[test]
fn a_timer_waits_for_the_rest_of_its_time_on_a_new_clock() {
    let mut host = Memory { clock_ms: 70_000, ..Memory::default() };
    let mut node = start(&mut host).unwrap();
    node.receive(&encode(&Msg::Take(1)), &mut host).unwrap();
    host.clock_ms += 600;
    node.receive(&encode(&Msg::Take(1)), &mut host).unwrap();

    let mut host = Memory { disk: host.disk, ..Memory::default() };
    let mut node = start(&mut host).unwrap();
    host.clock_ms = 399;
    node.poll(&mut host).unwrap();
    assert_eq!(take_sent(&mut host), [Msg::Reopened(2)]);
    host.clock_ms = 400;
    node.poll(&mut host).unwrap();
    assert_eq!(take_sent(&mut host), [Msg::Expired(1)]);
}

#[test]
fn bad_messages_and_faults_change_nothing() {
    let mut host = Memory::default();
    let mut node = start(&mut host).unwrap();
    node.receive(&encode(&Msg::Take(1)), &mut host).unwrap();
    let stored = host.disk.clone();
    host.sent.clear();

    let too_long = [encode(&Msg::Take(1)), vec![0]].concat();
    let overflowing = Msg::Take(i64::MAX);
    let refused = [Msg::Boot, Msg::Restarted, Msg::Pause(1), overflowing].map(|msg| encode(&msg));
    for bytes in refused.into_iter().chain([too_long, vec![99]]) {
        assert!(node.receive(&bytes, &mut host).is_err(), "{bytes:?}");
        assert_eq!(host.disk, stored, "{bytes:?}");
    }
    node.receive(&encode(&Msg::Take(1)), &mut host).unwrap();
    assert_eq!(take_sent(&mut host), [Msg::Ticket(2)]);
}

#[test]
fn the_state_of_another_version_is_refused() {
    let mut host = Memory::default();
    start(&mut host).unwrap();
    host.disk.as_mut().unwrap()[0] ^= 1;
    let error = start(&mut host).err().unwrap();
    assert_eq!(error.to_string(), "another version has stored this state");
}
