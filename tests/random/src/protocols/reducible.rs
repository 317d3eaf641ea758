//! Random protocols to which reductions apply that few other random protocols allow.
//!
//! Their claims are about few of their steps. So a claim has few
//! violations, and a reduction that loses one changes the verdict.

use evc_runtime::rng::Rng;

use super::{MESSAGES, Protocol, Writer};
use crate::bodies::Body;

/// The lines that all these specifications begin with.
const DECLARATIONS: &str = "\
specification f
import linearizable
parameter nodes : Loc Bag
parameter home : Loc
parameter spare : Loc
input go : Int
internal tick : Int
internal x : Int
internal y : Int
internal z : Int
let wrap n = if n >= 3 then n - 3 else n ;;
";

/// Two nodes with timers that repeat messages, on a network on which few of these pile up.
pub fn repeating(rng: &mut Rng) -> Protocol {
    let mut writer = Writer::sparse(rng);
    let mut options = writer.failures();
    options.extend(words(match writer.rng.below(24) {
        // Here they may pile up, which takes long.
        0 => "--dup any",
        1..7 => "--dup any --copies 1",
        7..10 => "--dup 1 --copies 1",
        10..13 => "--copies 2",
        _ => "--copies 1",
    }));
    let places = ["slf", "home", "spare"];
    let repeated = writer.send(0, &places);
    let handlers = format!(
        "on go slf n s = (s, {{tick'send slf n}})\n\
         on tick slf n s = (s, {{tick''send 10 slf n; {repeated}}})\n"
    );
    writer.around(&handlers, &places, &["a", "b"], options)
}

/// The node `a`, which gets all requests, and the replicas `b` and `c`, which behave alike. Some
/// claims observe only one of the replicas.
pub fn replicated(rng: &mut Rng) -> Protocol {
    let mut writer = Writer::sparse(rng);
    let mut options = writer.failures();
    options.extend(words(writer.pick(&["--links fifo", "--dup 1", "--copies 1", "", "", ""])));
    let handlers = "on go slf n s = (s, x'broadcast nodes n)\n";
    writer.around(handlers, &["slf", "home", "home"], &["a", "b", "c"], options)
}

fn words(options: &str) -> impl Iterator<Item = String> {
    options.split_whitespace().map(str::to_owned)
}

impl<'r> Writer<'r> {
    /// A writer for these protocols.
    fn sparse(rng: &'r mut Rng) -> Self {
        let body = Body::draw(rng);
        let has_faults = rng.below(10) == 0;
        Self { rng, values: 3, goes_on: false, has_home: true, body, has_faults }
    }

    /// Options for failures that leave links unordered and delays untimed.
    fn failures(&mut self) -> Vec<String> {
        let all = ["--crashes 1", "--drop 1", "--cuts a:b", "--threads 2", "--allow-faults"];
        all.into_iter().filter(|_| self.once_in(8)).flat_map(words).collect()
    }

    /// A send of a message after that with the index `at`, to one of some places.
    fn send(&mut self, at: usize, places: &[&str]) -> String {
        let message = self.pick(&MESSAGES[at + 1..MESSAGES.len().min(at + 3)]);
        format!("{message}'send {} ({})", self.pick(places), self.number())
    }

    /// The handler of the message with that index.
    fn reaction(&mut self, at: usize, places: &[&str]) -> String {
        let condition = format!("{} or {}", self.condition(), self.condition());
        let state = if self.once_in(3) { "s".to_owned() } else { self.number() };
        let is_last = at + 1 == MESSAGES.len();
        let sends = if is_last { String::new() } else { self.send(at, places) };
        let other = if self.has_faults && is_last { "s + 0 / (n + s)" } else { "s" };
        format!(
            "on {} slf n s = if {condition} then ({state}, {{{sends}}}) else ({other}, {{}})\n",
            MESSAGES[at]
        )
    }

    /// A class that produces a value at some steps of the nodes that satisfy `place`.
    fn sometimes(&mut self, value: &str, place: &str) -> String {
        let condition = if self.once_in(2) { self.condition() } else { "true".to_owned() };
        let message = self.pick(&["x", "x", "y", "y", "z"]);
        format!(
            "(\\slf. \\n. \\s. {{{value} | {place} & {condition}}}) o ({message}'base, P'memory)"
        )
    }

    /// A claim that at a node, one kind of step is never followed by another.
    fn never(&mut self, name: &str) -> String {
        let first = self.sometimes("0", "true");
        let second = self.sometimes("s", "true");
        let value = self.rng.below(2);
        format!(
            "class First_{name} = {first} ;;\nclass Second_{name} = {second} ;;\n\
             let {name} = forall e1 e2 : Event. First_{name} observes 0 @ e1 /\\ \
             Second_{name} observes {value} @ e2 => not (e1 l-before e2) ;;\nguarantee {name}\n"
        )
    }

    /// The protocol with these handlers for the first messages, and random ones for the others.
    fn around(
        &mut self,
        handlers: &str,
        places: &[&str],
        nodes: &[&str],
        options: Vec<String>,
    ) -> Protocol {
        let reactions: String = (1..MESSAGES.len()).map(|at| self.reaction(at, places)).collect();
        let claims = [self.never("one"), self.never("other")].concat();
        let result = self.pick(&["(n, 0)", "(n, n)", "(n, s)"]);
        let place = self.pick(&["slf = home", "slf = home", "slf = spare", "slf = spare", "true"]);
        let results = self.sometimes(result, place);
        let perform = self.pick(&["(0, s)", "(n, s)", "(s, n)"]);
        let step = self.pick(&["n", "s", "wrap (n + 1)"]);
        let steps = self.sometimes(step, place);
        let nodes_of_pair = if step == "n" { " @ {home; spare}" } else { "" };
        let specification = format!(
            "{DECLARATIONS}process P = \\slf. 0\n{handlers}{reactions};;\n{claims}\
             class Calls = (\\slf. \\n. {{(n, n)}}) o go'base ;;\nclass Results = {results} ;;\n\
             let atomic = linearizable Calls Results 0 (\\n. \\s. {perform}) ;;\nguarantee atomic\n\
             invariant two on x and y in P'state{nodes_of_pair} == x < 2 or y = 0 ;;\n\
             class Steps = {steps} ;;\nrefines g with step from Steps ;;\nmain P @ nodes\n"
        );
        let configuration = self.requests(nodes);
        Protocol {
            specification,
            refined: Some(self.refined()),
            configuration,
            options,
            truths: None,
            proofs: Vec::new(),
        }
    }

    /// The configuration with these nodes, and one or two requests to `a`.
    fn requests(&mut self, nodes: &[&str]) -> String {
        let mut text = format!("boot = {}\n[locations]\n", self.once_in(4));
        for (at, name) in nodes.iter().enumerate() {
            text.push_str(&format!("{name} = '127.0.0.1:{}'\n", 7001 + at));
        }
        let spare = self.pick(&nodes[1..]);
        let nodes = nodes.join("; ");
        text.push_str(&format!(
            "[parameters]\nhome = 'a'\nspare = '{spare}'\nnodes = '{{{nodes}}}'\n"
        ));
        let first = self.rng.below(2);
        text.push_str(&format!("[[messages]]\nto = 'a'\nheader = 'go'\nvalue = '{first}'\n"));
        text.push_str(self.pick(&[
            "",
            "[[messages]]\nto = 'a'\nheader = 'go'\nvalue = '2'\n",
            "[[clients]]\nto = 'a'\nheader = 'go'\nvalues = ['1', '2']\ntimes = 1\n",
        ]));
        text + "[verify]\n"
    }
}
