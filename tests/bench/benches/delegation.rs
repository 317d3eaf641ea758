//! What sub-processes cost: those that have ended must cost nothing, and those that a message does
//! not concern next to nothing, however many they are.
//!
//! Every event goes to one process, without a simulated world. What is measured is first checked:
//! the number of messages that come out.

use std::path::Path;
use std::time::Duration;

use evc_bench::{fastest_in_turn, table};
use evc_driver::Disk;
use evc_interp::Program;
use evc_runtime::{Effects, Fixed, Header, Loc, Process, Schema, Value};

/// The specification, compiled to Rust.
#[allow(dead_code, reason = "a module offers more than one program uses")]
mod desk {
    include!(concat!(env!("OUT_DIR"), "/desk.rs"));
}

/// How many messages the first table sends in all.
const MESSAGES: i64 = 1_000_000;

/// How many sub-processes there are in the second.
const FEW: i64 = 100;
const MANY: i64 = 100_000;

/// How many calls are measured at once.
const CALLS: i64 = 2_000;

fn main() {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("specs/desk.evml");
    let path = path.to_str().expect("the path of the repository is UTF-8");
    let analysis = evc_driver::analyse(&Disk, path).expect("the specification is there");
    let system = evc_driver::lower(&analysis).expect("it is sound");
    let values = vec![Value::Loc(Loc::new("desk")), Value::Loc(Loc::new("client"))];
    let program = Program::new(&system, values.clone(), &analysis.sources).expect("well typed");
    let params = desk::Params::from_values(&values).expect("well typed");
    let params = Fixed::new(params);
    let interpreted = || program.at(Loc::new("desk")).expect("no fault").expect("placed there");
    let generated =
        || desk::at(&params, Loc::new("desk")).expect("no fault").expect("placed there");

    let schema = program.schema();
    let rows = [
        ("interpreter", living(Desk::new(interpreted(), &schema))),
        ("generated Rust", living(Desk::new(generated(), &desk::Messages::new()))),
    ];
    let rows = rows.map(|(engine, [early, late])| [engine.to_owned(), early, late]);
    let late = format!("after {MESSAGES} messages");
    println!("{}", table(["living sub-processes", "after 1000", &late], &rows));

    let compared = [
        ("interpreter", compared(&interpreted, &schema)),
        ("generated Rust", compared(&generated, &desk::Messages::new())),
    ];
    let mut rows = Vec::new();
    for (engine, times) in compared {
        let few = times.first().map_or(1.0, Duration::as_secs_f64);
        for (count, time) in [FEW, MANY].into_iter().zip(&times) {
            let nanoseconds = time.as_secs_f64() * 1e9 / CALLS as f64;
            let ratio = time.as_secs_f64() / few;
            let what = format!("{engine}, {count} sub-processes");
            rows.push([what, format!("{nanoseconds:.0} ns"), format!("{ratio:.2}")]);
        }
    }
    println!("{}", table(["a message for one of them", "fastest", "ratio"], &rows));
}

/// The process at the desk.
struct Desk<'s, P: Process, S> {
    process: P,
    schema: &'s S,
    fx: Effects<P::Msg>,
}

impl<'s, P: Process, S: Schema<Msg = P::Msg>> Desk<'s, P, S> {
    fn new(process: P, schema: &'s S) -> Self {
        Self { process, schema, fx: Effects::new() }
    }

    /// Lets it handle a message; how many come out.
    fn receive(&mut self, header: &Header, number: i64) -> usize {
        let msg = self.schema.message(header, &Value::Int(number)).expect("well typed");
        self.process.step(msg, &mut self.fx).expect("nothing faults");
        self.fx.drain().count()
    }

    fn children(&self) -> usize {
        let groups = self.process.state();
        let lists = groups.iter().filter_map(|(_, value)| match value {
            Value::List(children) => Some(children.len()),
            _ => None,
        });
        lists.sum()
    }
}

/// How many sub-processes there are early and late in a run in which each ends soon.
fn living<P: Process, S: Schema<Msg = P::Msg>>(mut desk: Desk<'_, P, S>) -> [String; 2] {
    let ask = Header::new(["ask"]);
    let settle = Header::new(["settle"]);
    let mut counts = Vec::new();
    for number in 0..MESSAGES / 2 {
        assert_eq!(desk.receive(&ask, number), 0);
        // Ten are open at any time.
        if number >= 10 {
            assert_eq!(desk.receive(&settle, number - 10), 1);
        }
        if number == 500 || number == MESSAGES / 2 - 1 {
            counts.push(desk.children().to_string());
        }
    }
    counts.try_into().expect("it was looked at twice")
}

/// The times of some calls with few sub-processes and with many.
fn compared<P: Process, S: Schema<Msg = P::Msg>>(at: &dyn Fn() -> P, schema: &S) -> Vec<Duration> {
    let watch = Header::new(["watch"]);
    let call = Header::new(["call"]);
    let with = |count: i64| {
        let mut desk = Desk::new(at(), schema);
        for number in 0..count {
            assert_eq!(desk.receive(&watch, number), 0);
        }
        desk
    };
    let mut few = with(FEW);
    let mut many = with(MANY);
    let calls = |desk: &mut Desk<'_, P, S>, count: i64| {
        // Spread over all of them.
        let number = |index: i64| (index * 7919) % count;
        let out: usize = (0..CALLS).map(|index| desk.receive(&call, number(index))).sum();
        assert_eq!(out as i64, CALLS);
    };
    fastest_in_turn(&mut [&mut || calls(&mut few, FEW), &mut || calls(&mut many, MANY)])
}
