//! The examples that decide commands, each as it stands in its folder: specification and
//! configuration.

use std::path::Path;

use evc_driver::Disk;
use evc_interp::Program;
use evc_net::Config;
use evc_runtime::{Fixed, Function, Loc, Process, Schema, Sum, Value};

use crate::{paxos, spec, two_thirds};

/// A protocol that decides commands, which are integers here.
pub trait System {
    /// What the messages look like from outside.
    type Schema: Schema<Msg = Self::Msg>;
    /// The messages.
    type Msg: Clone + std::fmt::Debug;

    /// The configuration.
    fn example(&self) -> &Example;

    /// The messages as generated Rust has them.
    fn schema(&self) -> Self::Schema;

    /// Returns the messages that a client sends once, before its first command. Each has one
    /// answer.
    fn preparations(&self) -> Vec<(Loc, Self::Msg)> {
        Vec::new()
    }

    /// Whether an answer says that a preparation has taken effect.
    fn confirms_preparation(&self, _answer: &Self::Msg) -> bool {
        false
    }

    /// Sends what asks for a command.
    fn ask(&self, cmd: i64, send: &mut dyn FnMut(Loc, Self::Msg));

    /// The slot and the command of which a message tells a client.
    fn told(msg: &Self::Msg) -> (i64, i64);

    /// The process at a location as generated Rust.
    fn generated(&self, own: Loc) -> impl Process<Msg = Self::Msg>;
}

/// The same protocol written by hand.
pub trait ByHand: System {
    /// The process at a location, with ordered maps.
    fn maps(&self, own: Loc) -> impl Process<Msg = Self::Msg>;

    /// The same with a place for each slot.
    fn vectors(&self, own: Loc) -> impl Process<Msg = Self::Msg>;
}

/// A specification in `examples` with a configuration.
pub struct Example {
    file: String,
    pub config: Config,
    values: Vec<Value>,
}

impl Example {
    fn open(specification: &str, configuration: &str, params: &[&str]) -> Self {
        let examples = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../examples");
        let file = examples.join(specification);
        let file = file.to_str().expect("the path of the repository is UTF-8").to_owned();
        let config = Config::read(&examples.join(configuration)).expect("the example is sound");
        let values = config.values(params).expect("the parameters have values");
        Self { file, config, values }
    }

    /// The specification, interpreted.
    pub fn program(&self) -> Program {
        let analysis = evc_driver::analyse(&Disk, &self.file).expect("the example is there");
        let system = evc_driver::lower(&analysis).expect("the example is sound");
        Program::new(&system, self.values.clone(), &analysis.sources).expect("well typed")
    }
}

/// 2/3-consensus among four processes.
pub struct TwoThirds {
    example: Example,
    params: Fixed<spec::two_thirds::Params<i64>>,
}

impl TwoThirds {
    pub fn new() -> Self {
        use spec::two_thirds::Params;
        let file = "two-thirds/two-thirds.evml";
        let example = Example::open(file, "two-thirds/four.toml", Params::<i64>::NAMES);
        let params = Params::from_values(&example.values).expect("well typed");
        let params = Params { cmdeq: Function::equality(), ..params };
        Self { example, params: Fixed::new(params) }
    }

    fn cluster(&self, own: Loc) -> two_thirds::Cluster {
        two_thirds::Cluster {
            own,
            voters: self.params.voters.to_vec(),
            faults: self.params.faults as usize,
            learners: self.params.learners.to_vec(),
        }
    }
}

impl System for TwoThirds {
    type Schema = spec::two_thirds::Messages<i64>;
    type Msg = spec::two_thirds::Msg<i64>;

    fn example(&self) -> &Example {
        &self.example
    }

    fn schema(&self) -> Self::Schema {
        Self::Schema::new(&self.params).expect("the headers differ")
    }

    fn ask(&self, cmd: i64, send: &mut dyn FnMut(Loc, Self::Msg)) {
        // Who asks also counts the slots.
        let msg = Self::Msg::Propose(cmd, 7 * cmd);
        for to in self.params.voters.iter() {
            send(*to, msg.clone());
        }
    }

    fn told(msg: &Self::Msg) -> (i64, i64) {
        match msg {
            Self::Msg::Decision(slot, cmd) => (*slot, *cmd),
            other => panic!("to the client: {other:?}"),
        }
    }

    fn generated(&self, own: Loc) -> impl Process<Msg = Self::Msg> {
        spec::two_thirds::at(&self.params, own).expect("no fault").expect("placed there")
    }
}

impl ByHand for TwoThirds {
    fn maps(&self, own: Loc) -> impl Process<Msg = Self::Msg> {
        two_thirds::Maps::new(self.cluster(own))
    }

    fn vectors(&self, own: Loc) -> impl Process<Msg = Self::Msg> {
        two_thirds::Vectors::new(self.cluster(own))
    }
}

/// Paxos with two replicas, two leaders, of which one leads, and three acceptors.
pub struct Paxos {
    example: Example,
    params: Fixed<spec::paxos::Params<i64>>,
}

impl Paxos {
    pub fn new() -> Self {
        use spec::paxos::Params;
        let example = Example::open("paxos/paxos.evml", "paxos/five.toml", Params::<i64>::NAMES);
        let params = Params::from_values(&example.values).expect("well typed");
        let params = Params { cmdeq: Function::equality(), ..params };
        Self { example, params: Fixed::new(params) }
    }

    /// The process at a location as generated Rust.
    pub fn node(&self, own: Loc) -> spec::paxos::Node<i64> {
        spec::paxos::at(&self.params, own).expect("no fault").expect("placed there")
    }

    fn cluster(&self, own: Loc) -> paxos::Cluster {
        let params = &self.params;
        paxos::Cluster {
            own,
            rank: params.rank.call(own).expect("it has a rank"),
            replicas: params.replicas.to_vec(),
            learners: params.learners.to_vec(),
            leaders: params.leaders.to_vec(),
            acceptors: params.acceptors.to_vec(),
            clients: params.clients.to_vec(),
        }
    }
}

impl System for Paxos {
    type Schema = spec::paxos::Messages<i64>;
    type Msg = spec::paxos::Msg<i64>;

    fn example(&self) -> &Example {
        &self.example
    }

    fn schema(&self) -> Self::Schema {
        Self::Schema::new(&self.params).expect("the headers differ")
    }

    fn ask(&self, cmd: i64, send: &mut dyn FnMut(Loc, Self::Msg)) {
        let first = self.params.replicas.iter().next();
        if let Some(to) = first {
            send(*to, Self::Msg::Request(7 * cmd));
        }
    }

    fn told(msg: &Self::Msg) -> (i64, i64) {
        match msg {
            Self::Msg::Perform(slot, cmd) => (*slot, *cmd),
            other => panic!("to the client: {other:?}"),
        }
    }

    fn generated(&self, own: Loc) -> impl Process<Msg = Self::Msg> {
        self.node(own)
    }
}

impl ByHand for Paxos {
    fn maps(&self, own: Loc) -> impl Process<Msg = Self::Msg> {
        paxos::Maps::new(self.cluster(own))
    }

    fn vectors(&self, own: Loc) -> impl Process<Msg = Self::Msg> {
        paxos::Vectors::new(self.cluster(own))
    }
}

/// Aneris: two replicas and four servers, which begin with 2/3-consensus.
pub struct Aneris {
    example: Example,
    client: Loc,
    params: Fixed<spec::aneris::Params<i64>>,
    /// Whether the replicas change to Paxos before the first command.
    uses_paxos: bool,
}

impl Aneris {
    pub fn new() -> Self {
        use spec::aneris::Params;
        let example = Example::open("aneris/aneris.evml", "aneris/four.toml", Params::<i64>::NAMES);
        let params = Params::from_values(&example.values).expect("well typed");
        let client = Loc::new("client");
        // Both replicas tell one client.
        let clients = Function::new(move |_| Ok([client].into_iter().collect()));
        let params = Params { opeq: Function::equality(), clients, ..params };
        Self { example, client, params: Fixed::new(params), uses_paxos: false }
    }

    /// Returns the same service, with Paxos in place of 2/3-consensus.
    pub fn with_paxos() -> Self {
        Self { uses_paxos: true, ..Self::new() }
    }
}

impl System for Aneris {
    type Schema = spec::aneris::Messages<i64>;
    type Msg = spec::aneris::Msg<i64>;

    fn example(&self) -> &Example {
        &self.example
    }

    fn schema(&self) -> Self::Schema {
        Self::Schema::new()
    }

    // A `swap` needs the monitor's key. A replica also asks for Paxos if a slot is overdue, and
    // there is no slot 0 that it would have to hand over.
    fn preparations(&self) -> Vec<(Loc, Self::Msg)> {
        if !self.uses_paxos {
            return Vec::new();
        }
        self.params.replicas.iter().map(|replica| (*replica, Self::Msg::Overdue(0))).collect()
    }

    fn confirms_preparation(&self, answer: &Self::Msg) -> bool {
        let Self::Msg::Deliver(_, _, Sum::Inl(protocol)) = answer else { return false };
        protocol.as_str() == "paxos"
    }

    fn ask(&self, cmd: i64, send: &mut dyn FnMut(Loc, Self::Msg)) {
        let msg = Self::Msg::Broadcast((self.client, cmd), 7 * cmd);
        for to in self.params.replicas.iter() {
            send(*to, msg.clone());
        }
    }

    fn told(msg: &Self::Msg) -> (i64, i64) {
        match msg {
            Self::Msg::Deliver(number, _, Sum::Inr(cmd)) => (*number, *cmd),
            other => panic!("to the client: {other:?}"),
        }
    }

    fn generated(&self, own: Loc) -> impl Process<Msg = Self::Msg> {
        spec::aneris::at(&self.params, own).expect("no fault").expect("placed there")
    }
}
