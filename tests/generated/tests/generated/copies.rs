//! An event costs what it changes, or `evc build` says that it copies a collection.
//!
//! `EVC_RANDOM_SEEDS=100..160 .ci/slow --test generated copies::` draws other specifications.

use evc_driver::Memory;
use evc_interp::Program;
use evc_random::Cost;
use evc_runtime::rng::Rng;
use evc_runtime::{Effects, Header, Loc, Process, Schema, Value};

/// The numbers n and 4n of the elements in the measured collections.
const LENGTHS: [i64; 2] = [500, 2000];

/// The number of random events in the comparison with the interpreter.
const EVENTS: usize = 300;

/// A handler of a specification.
struct Handler {
    input: &'static str,
    cost: Cost,
    /// Whether the module has a note about a copy in the handler, or in one of its functions.
    has_note: bool,
}

macro_rules! tests {
    ($text:literal, $handlers:expr) => {
        use super::{Cost, Handler};

        fn node() -> super::Node<spec::Node, spec::Messages> {
            let params =
                evc_runtime::Fixed::new(spec::Params::from_values(&[]).expect("it has none"));
            let process = spec::at(&params, super::here()).expect("nothing faults");
            let schema = spec::Messages::of(&params).expect("its headers are literal");
            super::Node { process: process.expect("it runs everywhere"), schema }
        }

        #[test]
        fn an_event_that_allocates_in_proportion_has_a_note() {
            super::check_allocations($text, &$handlers, &node);
        }

        #[test]
        fn the_events_and_their_faults_are_those_of_the_interpreter() {
            super::compare_with_interpreter($text, &$handlers, node());
        }
    };
}

include!(concat!(env!("OUT_DIR"), "/copies.rs"));

fn here() -> Loc {
    Loc::new("n")
}

/// A process of some engine, with its messages.
struct Node<P, S> {
    process: P,
    schema: S,
}

impl<P: Process, S: Schema<Msg = P::Msg>> Node<P, S> {
    fn message(&self, input: &str, body: &Value) -> P::Msg {
        self.schema.message(&Header::new([input]), body).expect("the specification has the input")
    }

    /// Takes a step, and returns the bodies that it sends; `None` if the step faults.
    fn sent_bodies(&mut self, input: &str, body: &Value) -> Option<Vec<Value>> {
        let mut effects = Effects::new();
        self.process.step(self.message(input, body), &mut effects).ok()?;
        Some(effects.sends().iter().map(|send| self.schema.body(&send.msg)).collect())
    }

    /// Returns the bytes that three events of a handler allocate, after the collection has got a
    /// length. Earlier events have given its vector room to grow.
    fn allocated_bytes(&mut self, input: &str, length: i64) -> u64 {
        self.sent_bodies("fill", &Value::Int(length)).expect("filling cannot fault");
        let mut three_events = || {
            for number in 1..=3 {
                let message = self.message(input, &Value::Int(number));
                self.process.step(message, &mut Effects::new()).expect("only 0 faults");
            }
        };
        three_events();
        three_events();
        allocation_counter::measure(three_events).bytes_total
    }
}

fn check_allocations<P: Process, S: Schema<Msg = P::Msg>>(
    text: &str,
    handlers: &[Handler],
    node: &dyn Fn() -> Node<P, S>,
) {
    for Handler { input, cost, has_note } in handlers {
        let [short, long] = LENGTHS.map(|length| node().allocated_bytes(input, length));
        let grows = long > short + 1000;
        let found =
            format!("`{input}` allocates {short} and {long} bytes for {LENGTHS:?} elements");
        match cost {
            Cost::Constant => assert!(!grows && !has_note, "{found}, note: {has_note}\n{text}"),
            Cost::Noted => assert!(!grows || *has_note, "{found}, without a note\n{text}"),
            Cost::Linear => {}
        }
    }
}

fn compare_with_interpreter<P: Process, S: Schema<Msg = P::Msg>>(
    text: &str,
    handlers: &[Handler],
    mut rust: Node<P, S>,
) {
    let mut memory = Memory::default();
    memory.insert("handlers.evml", text);
    let analysis = evc_driver::analyse(&memory, "handlers.evml").expect("the text is there");
    let system = evc_driver::lower(&analysis).expect("it has been compiled");
    let program =
        Program::new(&system, Vec::new(), &analysis.sources).expect("it has no parameters");
    let process = program.at(here()).expect("nothing faults").expect("it runs everywhere");
    let mut interpreter = Node { process, schema: program.schema() };
    let mut rng = Rng::new(0);
    for event in 0..EVENTS {
        let handler =
            handlers.get(rng.below(handlers.len() as u64) as usize).expect("it is in range");
        let input = if event % 10 == 0 { "fill" } else { handler.input };
        let number = Value::Int(rng.below(6) as i64);
        // `show` also compares the order of a bag, which equal states need not have.
        for (input, body) in [(input, &number), ("show", &Value::Unit)] {
            let expected = interpreter.sent_bodies(input, body);
            assert_eq!(rust.sent_bodies(input, body), expected, "event {event}: {input}\n{text}");
        }
        assert_eq!(rust.process.state(), interpreter.process.state(), "event {event}\n{text}");
    }
}
