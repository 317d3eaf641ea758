//! The memory of a step of generated Rust, on random specifications that loop over a list: a node
//! keeps little for a fault, and yet enough.
//!
//! `EVC_RANDOM_SEEDS=100..160 .ci/slow --test generated memory::` draws other specifications.

use evc_driver::Memory;
use evc_interp::Program;
use evc_runtime::rng::Rng;
use evc_runtime::{Effects, Header, Loc, Process, Schema, Value};

/// The lengths n and 4n of the measured lists.
const LENGTHS: [u64; 2] = [100, 400];

/// The greatest ratio of their peaks. It is 4 for linear growth, and 16 for quadratic growth.
const GROWTH_MAX: u64 = 6;

/// The greatest ratio of a peak to that of the interpreter, which shares lists that Rust copies.
const FACTOR_MAX: u64 = 4;

/// The bytes by which a peak may exceed these ratios, because buffers grow in steps.
const SLACK: u64 = 16_000;

/// The number of short lists in a run with faults.
const EVENTS: usize = 400;

macro_rules! tests {
    ($text:literal) => {
        fn node() -> super::Node<spec::Node, spec::Messages> {
            let params =
                evc_runtime::Fixed::new(spec::Params::from_values(&[]).expect("it has none"));
            let process = spec::at(&params, super::here()).expect("nothing faults");
            super::Node::new(process, spec::Messages::of(&params).expect("its headers are literal"))
        }

        #[test]
        fn the_peak_is_linear_and_near_that_of_the_interpreter() {
            // On a small stack, a recursion goes on in another thread, which is not measured.
            evc_runtime::stack::ample(|| super::compare_peaks($text, &node()));
        }

        #[test]
        fn a_fault_restores_the_state() {
            super::compare_states($text, node());
        }
    };
}

include!(concat!(env!("OUT_DIR"), "/batches.rs"));

fn here() -> Loc {
    Loc::new("n")
}

/// A process of some engine, with its messages.
struct Node<P, S> {
    process: P,
    schema: S,
}

impl<P: Process, S: Schema<Msg = P::Msg>> Node<P, S> {
    fn new(process: Option<P>, schema: S) -> Self {
        Self { process: process.expect("it runs everywhere"), schema }
    }

    fn message(&self, input: &Header, list: &[u64]) -> P::Msg {
        let body = Value::list(list.iter().map(|element| Value::Int(*element as i64)));
        self.schema.message(input, &body).expect("each input is a list")
    }

    /// Takes a step, and returns whether it faults.
    fn faults(&mut self, input: &Header, list: &[u64]) -> bool {
        self.process.step(self.message(input, list), &mut Effects::new()).is_err()
    }

    /// The peak of a step with its message in bytes, in a copy that has got the input `start`.
    fn peak(&self, start: &Header, input: &Header, list: &[u64]) -> u64 {
        let mut process = self.process.clone();
        let mut step = |msg| process.step(msg, &mut Effects::new()).expect("no element is 0");
        step(self.message(start, &[]));
        allocation_counter::measure(|| step(self.message(input, list))).bytes_max
    }
}

/// The interpreted program of a text, and its inputs.
fn interpret(text: &str) -> (Program, Vec<Header>) {
    let mut memory = Memory::default();
    memory.insert("batches.evml", text);
    let analysis = evc_driver::analyse(&memory, "batches.evml").expect("the text is there");
    let system = evc_driver::lower(&analysis).expect("it has been compiled");
    let names = system.messages.iter().map(|message| message.name.as_str());
    let inputs = names.filter(|name| name.starts_with("batch")).map(|name| Header::new([name]));
    let program = Program::new(&system, Vec::new(), &analysis.sources);
    (program.expect("it has no parameters"), inputs.collect())
}

fn compare_peaks<P: Process, S: Schema<Msg = P::Msg>>(text: &str, rust: &Node<P, S>) {
    let (program, inputs) = interpret(text);
    let interpreter = Node::new(program.at(here()).expect("nothing faults"), program.schema());
    let start = inputs.first().expect("there are inputs");
    // An element below 10 may replace a whole record, whose parts then need no saving.
    let ascending = LENGTHS.map(|length| Vec::from_iter(10..10 + length));
    let descending = LENGTHS.map(|length| Vec::from_iter((1..=length).rev()));
    for input in &inputs {
        for lists in [&ascending, &descending] {
            let [short, long] = lists.each_ref().map(|list| {
                let found = rust.peak(start, input, list);
                let interpreted = interpreter.peak(start, input, list);
                assert!(
                    found <= FACTOR_MAX * interpreted + SLACK,
                    "{input} needs {found} bytes, and {interpreted} in the interpreter:\n{text}"
                );
                found
            });
            assert!(
                long <= GROWTH_MAX * short + SLACK,
                "{input} needs {short} and {long} bytes for {LENGTHS:?} elements:\n{text}"
            );
        }
    }
}

fn compare_states<P: Process, S: Schema<Msg = P::Msg>>(text: &str, mut rust: Node<P, S>) {
    let (program, inputs) = interpret(text);
    let mut interpreter = Node::new(program.at(here()).expect("nothing faults"), program.schema());
    let mut rng = Rng::new(0);
    let mut faults = 0;
    for _ in 0..EVENTS {
        let input = inputs.get(rng.below(inputs.len() as u64) as usize).expect("it is in range");
        let list: Vec<_> = (0..rng.below(12)).map(|_| rng.below(9)).collect();
        let before = rust.process.clone();
        let has_faulted = rust.faults(input, &list);
        assert_eq!(has_faulted, interpreter.faults(input, &list), "{input} {list:?}:\n{text}");
        assert_eq!(rust.process.state(), interpreter.process.state(), "{input} {list:?}:\n{text}");
        assert!(!has_faulted || rust.process == before, "{input} {list:?} leaves a log:\n{text}");
        faults += usize::from(has_faulted);
    }
    assert!(faults > EVENTS / 4, "only {faults} steps fault");
}
