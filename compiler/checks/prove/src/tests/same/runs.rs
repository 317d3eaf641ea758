//! Differential testing of two systems by the interpreter, as an independent oracle.

use std::hash::{Hash, Hasher};

use evc_base::SourceMap;
use evc_interp::{Machine, Message, Program};
use evc_ir::System;
use evc_runtime::rng::Rng;
use evc_runtime::{Effects, Fault, Loc, Process, Value};

/// The number of random values for the parameters.
const CONFIGURATIONS: u64 = 12;

/// The number of events at each location.
const EVENTS: usize = 40;

/// The size of the states at which a run ends: a bag of states can grow exponentially.
const SIZE_MAX: usize = 400;

/// The same limit for whole machines and their sends, in hashed bytes. Sub-processes can multiply,
/// too, and no variable shows them.
const HASHED_BYTES_MAX: u64 = 20_000;

/// A hasher that only counts its bytes.
#[derive(Default)]
struct ByteCounter(u64);

impl Hasher for ByteCounter {
    fn write(&mut self, bytes: &[u8]) {
        self.0 += bytes.len() as u64;
    }

    fn finish(&self) -> u64 {
        self.0
    }
}

/// The names of the locations in random values.
const LOCATIONS: [&str; 4] = ["n", "m", "c", "d"];

/// What others see of an event.
#[derive(PartialEq)]
struct Behaviour {
    sent: Effects<Message>,
    has_halted: bool,
    offered: Effects<Message>,
}

/// Whether two systems with the same declarations differ in a random run without a fault.
pub fn differ(one: &System, other: &System, sources: &SourceMap) -> bool {
    (0..CONFIGURATIONS).any(|seed| {
        let mut rng = Rng::new(seed);
        let mut params = evc_random::parameters(one, &mut rng);
        // An integer may be the bound of a loop.
        for param in &mut params {
            if let Value::Int(number) = param {
                *number = number.rem_euclid(4);
            }
        }
        // Random parameters may give two messages one header.
        let programs = [one, other].map(|system| Program::new(system, params.clone(), sources));
        let [Ok(first), Ok(second)] = programs else { return false };
        let programs = [first, second];
        LOCATIONS.into_iter().any(|name| {
            match programs.each_ref().map(|program| program.at(Loc::new(name))) {
                [Ok(Some(first)), Ok(Some(second))] => differ_later(one, [first, second], &mut rng),
                [Ok(first), Ok(second)] => first.is_some() != second.is_some(),
                [Err(_), _] | [_, Err(_)] => false,
            }
        })
    })
}

fn differ_later(system: &System, mut machines: [Machine; 2], rng: &mut Rng) -> bool {
    for _ in 0..EVENTS {
        let message = evc_random::message(system, rng);
        let mut next = machines.clone();
        // A step that faults is no event.
        let [Ok(first), Ok(second)] = next.each_mut().map(|own| step(own, message.clone())) else {
            continue;
        };
        if first != second || first.has_halted {
            return first != second;
        }
        machines = next;
        let variables = machines.iter().flat_map(Machine::variables);
        let mut counter = ByteCounter::default();
        machines.hash(&mut counter);
        for send in first.sent.sends() {
            send.msg.hash(&mut counter);
        }
        if variables.map(evc_random::size).sum::<usize>() > SIZE_MAX
            || counter.finish() > HASHED_BYTES_MAX
        {
            break;
        }
    }
    false
}

fn step(machine: &mut Machine, message: Message) -> Result<Behaviour, Fault> {
    let mut sent = Effects::new();
    machine.step(message, &mut sent)?;
    let mut offered = Effects::new();
    machine.offer(&mut offered)?;
    Ok(Behaviour { sent, has_halted: machine.halted(), offered })
}
