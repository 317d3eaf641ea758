//! Tables do what the specification does, step by step and in a running cluster.

/// The table of one process, printed by `evc machine`.
#[path = "../../../../tests/codegen/commit-table.rs"]
#[rustfmt::skip]
#[allow(clippy::all, clippy::unwrap_used, reason = "it is generated")]
mod table;

use std::collections::BTreeSet;
use std::net::TcpListener;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use evc_net::{Cluster, Config, Observer, Program, block_on};
use evc_runtime::machine::{Alphabet, explore};
use evc_runtime::rng::Rng;
use evc_runtime::{Bag, Effects, Fixed, Header, Loc, Process, Schema, Value};

use crate::spec::{self, Msg, Node, Params};
use crate::{Commit, machine};

const MESSAGES: [Msg; 5] = [Msg::Put, Msg::Vote, Msg::Commit, Msg::Free, Msg::NotFree];

/// The process of the first of `r` replicas.
fn process(r: i64) -> Node {
    let replicas: Bag<Loc> = (0..r).map(|number| Loc::new(&format!("r{number}"))).collect();
    let params = Params { r, replicas, others: Loc::new("others") };
    spec::at(&Fixed::new(params), Loc::new("r0")).unwrap().unwrap()
}

/// What a process sends when it handles a message.
fn sends<M: Clone>(process: &mut impl Process<Msg = M>, msg: &M) -> Effects<M> {
    let mut effects = Effects::new();
    process.step(msg.clone(), &mut effects).unwrap();
    effects
}

#[test]
fn machines_have_the_published_numbers_of_states() {
    // The numbers of states that remain are those of the paper.
    let published = [(4, 48, 33), (7, 115, 85), (13, 327, 261), (25, 1063, 901), (46, 3352, 2945)];
    for (r, reachable, merged) in published {
        let alphabet = Alphabet { boot: Some(Msg::Boot), messages: MESSAGES.to_vec() };
        let explored = explore(process(r), alphabet, 10_000, |_| true).unwrap();
        let found = (explored.processes.len(), explored.table.merged().0.len());
        assert_eq!(found, (reachable, merged), "with {r} replicas");
    }
}

#[test]
fn a_table_does_what_the_specification_does_in_every_state() {
    for r in [4, 7] {
        let mut left = vec![(process(r), machine(process(r)).process())];
        let mut known: BTreeSet<_> = left.iter().cloned().collect();
        while let Some((process, tabled)) = left.pop() {
            for msg in &MESSAGES {
                let mut process = process.clone();
                let mut tabled = tabled.clone();
                assert_eq!(sends(&mut process, msg), sends(&mut tabled, msg), "{r}: {msg:?}");
                let pair = (process, tabled);
                if known.insert(pair.clone()) {
                    left.push(pair);
                }
            }
        }
        assert_eq!(known.len(), if r == 4 { 48 } else { 115 });
    }
}

#[test]
fn a_table_does_what_the_specification_does_with_random_messages() {
    let mut rng = Rng::new(5);
    for r in 4..30 {
        let first = machine(process(r)).process();
        for _ in 0..50 {
            let mut process = process(r);
            let mut tabled = first.clone();
            for _ in 0..3 * r {
                let msg = &MESSAGES[rng.below(5) as usize];
                assert_eq!(sends(&mut process, msg), sends(&mut tabled, msg), "{r}: {msg:?}");
            }
        }
    }
}

/// `../four.toml` with addresses that are free now.
fn configuration() -> Config {
    let text = include_str!("../../four.toml");
    // All are held until all are known, so that no two are the same.
    let held: Vec<_> = (0..5).map(|_| TcpListener::bind("127.0.0.1:0").unwrap()).collect();
    let free = held.iter().map(|socket| socket.local_addr().unwrap().to_string());
    let text = free.enumerate().fold(text.to_owned(), |text, (number, free)| {
        let fixed = format!("127.0.0.1:{}", 7131 + number);
        assert!(text.contains(&fixed), "{text}");
        text.replace(&fixed, &free)
    });
    Config::parse("four.toml", &text).unwrap()
}

/// Remembers which replicas the update has released.
#[derive(Default)]
struct Released(Mutex<BTreeSet<Loc>>);

impl Observer for Released {
    fn output(&self, from: Loc, _: Loc, header: &Header, _: &Value) {
        if *header == Header::new(["released"]) {
            self.0.lock().unwrap().insert(from);
        }
    }
}

/// Runs the nodes of one program in a cluster.
async fn run<P: Process, S: Schema<Msg = P::Msg>>(
    config: &Config,
    schema: S,
    nodes: Vec<(Loc, Option<P>)>,
    released: &Arc<Released>,
) {
    let cluster = Cluster::builder(config, schema)
        .nodes(nodes)
        .observer(released.clone())
        .bind()
        .await
        .unwrap();
    cluster.run().await.unwrap();
}

#[test]
fn processes_with_tables_take_part_in_a_cluster() {
    let config = configuration();
    let program = Commit::new(config.values(Params::NAMES).unwrap()).unwrap();
    let [a, b, c, d] = ["a", "b", "c", "d"].map(Loc::new);
    // One follows a printed table, one a table computed now, and two the specification.
    let given = config.values(table::Params::NAMES).unwrap();
    let given = table::Params::from_values(&given).unwrap();
    let printed = vec![(a, table::at(&Fixed::new(given), a).unwrap())];
    let computed = vec![(b, program.at(b).unwrap())];
    let generated = [c, d].map(|loc| (loc, spec::at(&program.params, loc).unwrap())).to_vec();
    let released = Arc::new(Released::default());
    let finished = async {
        while released.0.lock().unwrap().len() < 4 {
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    };
    let done = async {
        tokio::select! {
            () = run(&config, table::Messages::new(), printed, &released) => false,
            () = run(&config, program.schema(), computed, &released) => false,
            () = run(&config, program.schema(), generated, &released) => false,
            () = finished => true,
            () = tokio::time::sleep(Duration::from_secs(60)) => false,
        }
    };
    assert!(block_on(done).unwrap(), "released: {:?}", released.0.lock().unwrap());
}

#[test]
fn a_printed_table_is_for_its_parameters() {
    let mut values = configuration().values(Params::NAMES).unwrap();
    values[0] = Value::Int(7);
    let refused = table::Params::from_values(&values).unwrap_err();
    assert_eq!(refused, "`r` must be `4`, for which the table was made");
}
