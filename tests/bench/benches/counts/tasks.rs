//! The work that is counted in one process.

use std::ops::ControlFlow;

use evc_driver::Disk;
use evc_runtime::Schema;
use evc_search::{Limit, Model, Network, Options, Verdict, explore};

use crate::batching::Batching;
use crate::cluster::{self, Cluster};
use crate::our_raft::OurRaft;
use crate::pbft::Pbft;
use crate::runs::Run;
use crate::systems::{Paxos, System, TwoThirds};

/// Work that grows with a size.
pub struct Task {
    pub name: &'static str,
    /// The sizes of a short run and a long one.
    pub sizes: [i64; 2],
    pub run: fn(i64),
}

/// The commands of a short run and a long one.
const COMMANDS: [i64; 2] = [500, 1_500];

/// Those for the interpreter, which is slower.
const FEWER: [i64; 2] = [200, 700];

/// All tasks.
pub const TASKS: [Task; 12] = [
    Task {
        name: "2/3, Rust by hand, vectors",
        sizes: COMMANDS,
        run: |size| decide(&TwoThirds::new(), "Rust by hand, vectors", size),
    },
    Task {
        name: "2/3, generated Rust",
        sizes: COMMANDS,
        run: |size| decide(&TwoThirds::new(), "generated Rust", size),
    },
    Task {
        name: "2/3, interpreter",
        sizes: FEWER,
        run: |size| decide(&TwoThirds::new(), "interpreter", size),
    },
    Task {
        name: "Paxos, Rust by hand, vectors",
        sizes: COMMANDS,
        run: |size| decide(&Paxos::new(), "Rust by hand, vectors", size),
    },
    Task {
        name: "Paxos, generated Rust",
        sizes: COMMANDS,
        run: |size| decide(&Paxos::new(), "generated Rust", size),
    },
    Task {
        name: "Paxos, interpreter",
        sizes: FEWER,
        run: |size| decide(&Paxos::new(), "interpreter", size),
    },
    Task { name: "Paxos with batches, generated Rust", sizes: [640, 6_400], run: batch },
    Task {
        name: "Raft, 1 outstanding",
        sizes: COMMANDS,
        run: |size| order(OurRaft::<i64>::new(), size, 1),
    },
    Task {
        name: "Raft, 64 outstanding",
        sizes: COMMANDS,
        run: |size| order(OurRaft::<i64>::new(), size, 64),
    },
    Task { name: "PBFT, 1 outstanding", sizes: [16, 80], run: |size| order(Pbft::new(), size, 1) },
    Task { name: "a search of Paxos, 22 steps deep", sizes: [0, 1], run: search },
    Task { name: "`evc check` of Paxos", sizes: [0, 1], run: check },
];

fn decide(protocol: &dyn Run, engine: &str, commands: i64) {
    let engines = protocol.engines();
    let (_, run) = engines.iter().find(|(name, _)| *name == engine).expect("the engine exists");
    assert_eq!(run(commands, &mut |_| {}).decided.len() as i64, commands);
}

fn order(servers: impl Cluster, commands: i64, outstanding: i64) {
    assert!(cluster::decide(servers, commands, outstanding).into_iter().eq(1..=commands));
}

/// Decides commands, of which 64 are outstanding.
fn batch(commands: i64) {
    let mut cluster = Batching::start();
    let mut decided = Vec::new();
    let mut asked = 0;
    while (decided.len() as i64) < commands {
        while asked < commands.min(decided.len() as i64 + 64) {
            asked += 1;
            cluster.submit(asked);
        }
        cluster.learn(&mut decided);
    }
    assert!(decided.into_iter().eq(1..=commands));
}

/// Visits the first states of the example with five nodes so many times, without reductions.
fn search(times: i64) {
    let paxos = Paxos::new();
    let config = &paxos.example().config;
    let model = Model {
        nodes: config.internal().map(|loc| (loc, Some(paxos.node(loc)))).collect(),
        initial: config.messages(&paxos.schema()).expect("well typed"),
        boot: Some(paxos.schema().boot()),
        network: Network::RELIABLE,
    };
    let system = evc_search::System::new(model).expect("the model makes sense");
    let options = Options { depth_max: Some(22), ..Options::SAFE };
    for _ in 0..times {
        let report = explore(&system, &[], &options, &mut |_| ControlFlow::Continue(()));
        let verdict = report.expect("processes are deterministic").verdict;
        assert_eq!(verdict, Verdict::Incomplete(Limit::Depth(22)));
    }
}

fn check(times: i64) {
    let file = concat!(env!("CARGO_MANIFEST_DIR"), "/../../examples/paxos/paxos.evml");
    for _ in 0..times {
        let analysis = evc_driver::analyse(&Disk, file).expect("the example is there");
        assert!(evc_driver::check(&analysis).is_empty(), "the example is sound");
    }
}
