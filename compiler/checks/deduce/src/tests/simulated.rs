//! Tests the symbolic steps of the large examples against simulated ones.
//!
//! Each real step needs a path whose facts hold, whose states are the real ones, and whose history
//! has each message and each signature of the step. Those facts say that the state and the message
//! are authentic for the signatures so far, and that an action was enabled.
//!
//! The interpreter makes the runs, and the definition of the language gives the states. No proof
//! file takes part: a fold is evaluated, and a recursive call follows a path through its function.

mod runs;

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

use evc_deployment::Deployment;
use evc_driver::Disk;
use evc_hir::{DefId, Direction, ExprKind, Hir, MessageId, StateKind};
use evc_reference::{Reference, StateValues, Watch};
use evc_runtime::rng::Rng;
use evc_runtime::value::Msg;
use evc_runtime::{Header, Loc, Map, Value};
use expect_test::expect;
use runs::{Liar, Run, Step};

use super::symbols::{Symbols, ending as first_ending};
use crate::evaluation::Evaluator;
use crate::evaluation::probes::{Ending, Recursion};
use crate::model::values::{each_part, select_field};
use crate::model::{Found, Model, search_for_model};
use crate::outline::{Machine, Outline};
use crate::sort::{Shape, Sort};
use crate::term::{Op, Term};
use crate::theory::{Ghost, Origin, Theory};
use crate::types::{Generics, Sorts};

/// The number of the orders that are tried for one step.
const TRIES: usize = 200;

/// The index of a ghost, and keys at which it holds.
type Tuple = (usize, Vec<Value>);

fn deployment(path: &str, config: &str) -> Deployment {
    let file = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../examples").join(path);
    let config = file.with_file_name(config).display().to_string();
    let analysis = evc_driver::analyse(&Disk, &file.display().to_string()).expect("it is there");
    let text = fs::read_to_string(&config).expect("the configuration is there");
    let mut sources = analysis.sources.clone();
    let (configuration, found) =
        evc_driver::config::read(&mut sources, &analysis.hir, &config, &text);
    Deployment::prepare(analysis, configuration, sources, found).deployment.expect("they match")
}

/// Gives a theory a ghost for each message, with the index of that message, and one for each sort
/// of signed values.
fn add_ghosts(hir: &Hir, theory: &mut Theory) {
    let mut ghosts = Vec::new();
    let mut sorts: Vec<Sort> = theory.node.states.iter().map(|it| it.sort().clone()).collect();
    for (id, message) in (0..).map(MessageId).zip(&hir.messages) {
        let sort = Sorts::new(hir).translate_type(message.ty, &Generics::new()).unwrap();
        ghosts.push((Origin::Sent(id), vec![Sort::loc(), sort.clone()]));
        sorts.push(sort);
    }
    while let Some(sort) = sorts.pop() {
        let signed = (Origin::Signed(sort.clone()), vec![sort.clone()]);
        if sort.shape() == Some(Shape::Signed) && !ghosts.contains(&signed) {
            ghosts.push(signed);
        }
        sorts.extend(sort.variants().iter().flat_map(|it| &it.fields).map(|(_, it)| it.clone()));
        sorts.extend(sort.element().cloned());
        sorts.extend(
            sort.key_and_value().into_iter().flat_map(|(key, value)| [key.clone(), value.clone()]),
        );
    }
    for (at, (origin, keys)) in ghosts.into_iter().enumerate() {
        let name = format!("ghost {at}");
        let variable = Term::variable(&name, &Sort::atom(&name));
        theory.ghosts.push(Ghost { origin, name, keys, value: Sort::bool(), variable });
    }
}

/// Removes the tuples that the history has at the end of a path, or after one of its calls.
fn remove_written(
    model: &mut Model<'_>,
    symbols: &Symbols,
    ending: &Ending,
    tuples: &mut BTreeSet<Tuple>,
) {
    let mut versions = BTreeMap::new();
    for fact in ending.extensions.iter().filter(|fact| *fact.op() == Op::Forall) {
        let [equation, trigger, ..] = fact.body().args() else { panic!("{fact:?} has no trigger") };
        let read = &trigger.args()[0];
        let formula = if equation == read { Term::bool(true) } else { equation.args()[1].clone() };
        assert_eq!(*equation, read.equals(&formula), "it defines a version");
        versions.insert(read.args()[0].clone(), (read.args()[1..].to_vec(), formula));
    }
    symbols.versions.replace(versions);
    for fact in ending.extensions.iter().filter(|fact| *fact.op() != Op::Forall) {
        assert!(model.holds(fact) || model.is_incomplete, "{fact:?} is false");
    }
    let truth = Value::Bool(true);
    tuples.retain(|(ghost, keys)| {
        model.read_ghost(&ending.history[*ghost], keys, &Sort::bool()) != truth
    });
    for call in &ending.calls {
        let Recursion { params, endings } = &symbols.recursions[call.element.op()];
        if !tuples.is_empty() {
            model.visit_solutions(&call.variables(), &call.guard, true, &mut |model| {
                let args = model.evaluate_all(call.element.args());
                model.with_bindings(params, &args, |model| {
                    let at =
                        first_ending(model, endings).expect("a function has a path for each call");
                    remove_written(model, symbols, &endings[at], tuples);
                });
                tuples.is_empty()
            });
        }
    }
}

/// The machines of one location, by the definition of the language.
struct Machines {
    watches: Vec<Watch>,
    states: Vec<Value>,
}

impl Machines {
    fn new(reference: &Reference, outline: &Outline<'_>, loc: Loc) -> Self {
        let machine = |own: &Machine<'_>| {
            let is_it = |id: &DefId| {
                let class = &outline.hir[*id].body;
                matches!(&class.kind, ExprKind::State(StateKind::State, initial, all, _)
                    if **initial == *own.initial && all == own.transitions)
            };
            let mut ids = (0..outline.hir.defs.len() as u32).map(DefId);
            let id = ids.find(is_it).expect("a process has a class for its state");
            let (watch, states) = reference.watch(id, loc, false).unwrap().unwrap();
            (watch, own_state(&states))
        };
        let (watches, states) = outline.machines.iter().map(machine).unzip();
        Self { watches, states }
    }

    fn receive(&mut self, msg: &Msg) {
        let next = |watch: &mut Watch| own_state(&watch.receive(msg.clone()).unwrap().states);
        self.states = self.watches.iter_mut().map(next).collect();
    }
}

/// The state of a class, which comes after those of its inputs.
fn own_state(states: &[StateValues]) -> Value {
    let [Some(state)] = &states.last().unwrap().values[..] else { panic!("it has one state") };
    state.clone()
}

/// The symbolic steps of a specification, with the counts of the real ones that were compared.
struct Comparison<'h> {
    hir: &'h Hir,
    theory: Theory,
    /// The paths for each message.
    endings: BTreeMap<Option<u32>, Vec<Ending>>,
    symbols: Symbols,
    /// The tuples of each ghost in the current run.
    history: Vec<Map<Value, Value>>,
    /// The messages with the indices of the paths that were taken.
    taken: BTreeSet<(Option<u32>, usize)>,
    lies: usize,
    tuples: usize,
}

impl Comparison<'_> {
    /// The messages of a step, and the signatures of nodes that do not lie which it adds.
    fn written(&self, step: &Step, after: &[Value]) -> BTreeSet<Tuple> {
        let mut tuples = BTreeSet::new();
        let sorts = self.theory.node.states.iter().map(Term::sort);
        let mut kept: Vec<(&Sort, &Value)> = sorts.zip(after).collect();
        for (to, message) in &step.sent {
            let ghost = message.index.unwrap() as usize;
            tuples.insert((ghost, vec![Value::Loc(*to), message.body.clone()]));
            kept.push((&self.theory.ghosts[ghost].keys[1], &message.body));
        }
        for (sort, value) in kept {
            each_part(sort, value, &mut |sort, signed| {
                let Some(ghost) = self.theory.ghost_index(&Origin::Signed(sort.clone())) else {
                    return;
                };
                if !self.symbols.liars.contains(&select_field(sort, signed, 0, 0))
                    && !self.history[ghost].contains_key(&Value::list([signed.clone()]))
                {
                    tuples.insert((ghost, vec![signed.clone()]));
                }
            });
        }
        tuples
    }

    fn check(&mut self, step: &Step, before: &[Value], after: &[Value]) {
        let Step { loc, message, .. } = step;
        let written = self.written(step, after);
        let endings = &self.endings[&message.index];
        let constants = &mut self.symbols.constants;
        constants.insert("slf".to_owned(), Value::Loc(*loc));
        constants.insert("body".to_owned(), message.body.clone());
        for (at, state) in before.iter().enumerate() {
            constants.insert(format!("slf_state #{at}"), state.clone());
        }
        for (at, version) in endings[0].base.iter().enumerate() {
            let Op::Function(name) = version.op() else { panic!("{version:?} is no constant") };
            let mut tuples = self.history[at].clone();
            // The history lacks the other earlier messages, so the step has to send its own anew.
            if at < self.hir.messages.len() {
                let received = Value::list([Value::Loc(*loc), message.body.clone()]);
                tuples.retain(|keys, _| message.index == Some(at as u32) && *keys == received);
            }
            constants.insert(name.to_string(), Value::Map(tuples));
        }

        let symbols = &self.symbols;
        let mut failure = String::new();
        let mut taken = 0;
        let found = search_for_model(symbols, TRIES, &mut |model| {
            let Some(at) = first_ending(model, endings) else {
                failure = "no path has true facts".to_owned();
                return false;
            };
            taken = at;
            let states = model.evaluate_all(&endings[at].results);
            if states != after {
                failure = format!("the states are\n{after:?}\nbut the theory has\n{states:?}");
                return false;
            }
            assert!(!model.is_incomplete, "the facts and the states have finite guards");
            let mut lacking = written.clone();
            remove_written(model, symbols, &endings[at], &mut lacking);
            failure = format!("the history lacks {lacking:?}");
            lacking.is_empty()
        });
        let name = message.index.map_or("boot", |id| &self.hir[MessageId(id)].name);
        let body = &message.body;
        assert_eq!(found, Found::Model, "`{name}` {body:?} at {loc} in\n{before:?}\n{failure}");

        self.taken.insert((message.index, taken));
        self.lies += usize::from(step.is_lie);
        self.tuples += written.len();
        for (ghost, keys) in written {
            self.history[ghost].insert(Value::list(keys), Value::Bool(true));
        }
    }
}

/// A specification among the examples, with a configuration in its folder.
struct Example {
    path: &'static str,
    config: &'static str,
    /// The nodes that lie, one in each run.
    liars: &'static [Liar],
}

/// Compares so many runs of some length.
fn compare(example: &Example, runs: usize, length: usize) -> String {
    let deployment = deployment(example.path, example.config);
    let hir = &deployment.analysis.hir;
    let mut outline = Outline::read(hir, &deployment.analysis.sources).unwrap();
    outline.has_liars = !example.liars.is_empty();
    let mut evaluator = Evaluator::new(&outline, hir.main.as_ref().unwrap().span).unwrap();
    add_ghosts(hir, &mut evaluator.theory);
    evaluator.theory.is_tracked.fill(true);
    let events = [None].into_iter().chain((0..hir.messages.len() as u32).map(Some));
    let endings = events.map(|id| (id, evaluator.step_endings(id.map(MessageId)).unwrap()));
    let endings = endings.collect();
    let recursions = evaluator.explore_recursions().unwrap();
    let mut comparison = Comparison {
        hir,
        theory: evaluator.theory,
        endings,
        symbols: Symbols { params: deployment.values.clone(), recursions, ..Symbols::default() },
        history: Vec::new(),
        taken: BTreeSet::new(),
        lies: 0,
        tuples: 0,
    };

    let system = evc_spec::lower(&deployment.analysis).expect("it can be lowered");
    let program = deployment.program(&system).expect("the parameters fit");
    let reference = deployment.reference().expect("the parameters fit");
    let mut rng = Rng::new(1);
    let mut liars = example.liars.iter().copied().cycle();
    for _ in 0..runs {
        let liar = liars.next();
        comparison.symbols.liars = liar.iter().map(|it| Value::Loc(Loc::new(it.name))).collect();
        comparison.history = vec![Map::default(); comparison.theory.ghosts.len()];
        let mut run = Run::new(&deployment, &program, liar, &mut rng);
        let mut nodes = BTreeMap::new();
        for _ in 0..length {
            let step = run.step(&mut rng);
            let node = nodes
                .entry(step.loc)
                .or_insert_with(|| Machines::new(&reference, &outline, step.loc));
            let before = node.states.clone();
            let id = step.message.index.map(MessageId);
            let header = id.map_or_else(Header::boot, |id| reference.header(id).clone());
            node.receive(&Msg { header, body: step.message.body.clone(), authentic: false });
            comparison.check(&step, &before, &node.states);
        }
    }

    let Comparison { endings, taken, lies, tuples, .. } = comparison;
    let paths: usize = endings.values().map(Vec::len).sum();
    let is_taken = |id: u32| taken.iter().any(|(own, _)| *own == Some(id));
    let never = (0..)
        .zip(&hir.messages)
        .filter(|(id, it)| it.direction != Direction::Output && !is_taken(*id));
    let never: Vec<&str> = never.map(|(_, message)| message.name.as_str()).collect();
    format!(
        "{} steps, {lies} with lies\n{tuples} messages and signatures\n\
         {} of {paths} paths\nnever received: {}\n",
        runs * length,
        taken.len(),
        if never.is_empty() { "none".to_owned() } else { never.join(" ") },
    )
}

const fn talking(name: &'static str) -> Liar {
    Liar { name, is_silent: false }
}

/// A backup, and the first primary.
const REPLICAS: &[Liar] = &[talking("r2"), talking("r1"), Liar { name: "r1", is_silent: true }];

const RAFT: Example =
    Example { path: "raft-server/raft-server.evml", config: "full.toml", liars: &[] };
const PAPER: Example =
    Example { path: "pbft/pbft-paper.evml", config: "pbft-paper-full.toml", liars: REPLICAS };
const PBFT: Example = Example { path: "pbft/pbft.evml", config: "pbft-full.toml", liars: REPLICAS };
const FOUR_FIFTHS: Example = Example {
    path: "four-fifths/four-fifths.evml",
    config: "four-fifths-full.toml",
    liars: &[talking("p1"), talking("p6")],
};

#[test]
fn the_theory_allows_the_steps_of_raft() {
    expect![[r#"
        200 steps, 0 with lies
        160 messages and signatures
        45 of 243 paths
        never received: restarted inspect take_over install fetch relay_probe relay_probed tick suspect resume
    "#]]
    .assert_eq(&compare(&RAFT, 1, 200));
}

#[test]
fn the_theory_allows_the_steps_of_the_paper_on_pbft() {
    expect![[r#"
        150 steps, 12 with lies
        143 messages and signatures
        14 of 26 paths
        never received: reply execute
    "#]]
    .assert_eq(&compare(&PAPER, 1, 150));
}

#[test]
fn the_theory_allows_the_steps_of_pbft() {
    expect![[r#"
        150 steps, 18 with lies
        188 messages and signatures
        25 of 115 paths
        never received: service change begin give_up
    "#]]
    .assert_eq(&compare(&PBFT, 1, 150));
}

#[test]
fn the_theory_allows_the_steps_of_four_fifths() {
    expect![[r#"
        200 steps, 21 with lies
        190 messages and signatures
        14 of 17 paths
        never received: none
    "#]]
    .assert_eq(&compare(&FOUR_FIFTHS, 1, 200));
}

#[test]
#[ignore = "long"]
fn the_theory_allows_10_000_steps_of_raft() {
    expect![[r#"
        10000 steps, 0 with lies
        8140 messages and signatures
        89 of 243 paths
        never received: restarted inspect relay_probe relay_probed
    "#]]
    .assert_eq(&compare(&RAFT, 20, 500));
}

#[test]
#[ignore = "long"]
fn the_theory_allows_10_000_steps_of_the_paper_on_pbft() {
    expect![[r#"
        10000 steps, 1371 with lies
        9241 messages and signatures
        23 of 26 paths
        never received: none
    "#]]
    .assert_eq(&compare(&PAPER, 40, 250));
}

#[test]
#[ignore = "long"]
fn the_theory_allows_10_000_steps_of_pbft() {
    expect![[r#"
        10000 steps, 1363 with lies
        9857 messages and signatures
        52 of 115 paths
        never received: give_up
    "#]]
    .assert_eq(&compare(&PBFT, 20, 500));
}

#[test]
#[ignore = "long"]
fn the_theory_allows_the_steps_of_pbft_without_timers() {
    expect![[r#"
        900 steps, 109 with lies
        522 messages and signatures
        30 of 115 paths
        never received: read checkpoint fetch service tick retry
    "#]]
    .assert_eq(&compare(&Example { config: "pbft-change.toml", ..PBFT }, 9, 100));
}

#[test]
#[ignore = "long"]
fn the_theory_allows_10_000_steps_of_four_fifths() {
    expect![[r#"
        10000 steps, 1264 with lies
        8467 messages and signatures
        17 of 17 paths
        never received: none
    "#]]
    .assert_eq(&compare(&FOUR_FIFTHS, 20, 500));
}
