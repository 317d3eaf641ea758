//! Tests the theory against the interpreter, on the steps of random runs.
//!
//! The theory has to allow the next state and the messages of each step. The tests also count the
//! steps for which the solver cannot exclude other messages. That happens because the theory only
//! bounds the size of a set, supports few folds, and is not given the state of spawned machines.

use std::collections::BTreeSet;
use std::fmt::Write;
use std::fs;
use std::rc::Rc;

use evc_deployment::Deployment;
use evc_driver::Disk;
use evc_hir::ty::{Con, View};
use evc_interp::{Machine, Message};
use evc_ir::{Direction, MessageId, ParamId, System};
use evc_runtime::rng::Rng;
use evc_runtime::{Effects, Loc, Process, Value};
use evc_solver::Satisfiability;
use evc_solver::Solver;
use expect_test::expect;

use self::literals::Literals;
use crate::invariants::contracts::establish_contract;
use crate::logic::context::Interpretation;
use crate::logic::query::Effort;
use crate::logic::symbols::{AxiomGroup, Declared};
use crate::logic::term::Term;
use crate::tests::kit::{root, solver};
use crate::theory::Theory;
use crate::theory::state::Transitions;

mod literals;

/// The number of steps after which a run begins again.
const RUN_MAX: usize = 50;

/// A step of the interpreter.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Receipt {
    loc: Loc,
    is_first: bool,
    message: Message,
    before: Vec<Value>,
    after: Vec<Value>,
    sent: Vec<(Loc, Message)>,
}

/// Loads the specification `path.evml` with the configuration `config.toml` from the same
/// directory.
fn load_deployment(path: &str, config: &str) -> Deployment {
    let file = root().join(format!("{path}.evml"));
    let config = file.with_file_name(format!("{config}.toml")).display().to_string();
    let analysis = evc_driver::analyse(&Disk, &file.display().to_string()).expect("it is there");
    let text = fs::read_to_string(&config).expect("the configuration is there");
    let mut sources = analysis.sources.clone();
    let (configuration, found) =
        evc_driver::config::read(&mut sources, &analysis.hir, &config, &text);
    Deployment::prepare(analysis, configuration, sources, found).deployment.expect("they match")
}

/// Runs the interpreter for `count` random steps, and returns the distinct steps. A delivered
/// message may also stay in flight, and so arrive twice.
fn simulate_random_steps(
    deployment: &Deployment,
    system: &System,
    count: usize,
) -> BTreeSet<Receipt> {
    let program = deployment.program(system).expect("the parameters fit");
    let boot = Message { index: None, body: Value::Unit, authentic: false };
    let mut inputs = deployment.inputs(&program.schema()).expect("the messages fit");
    inputs.extend(deployment.config.internal().map(|loc| (loc, boot.clone())));
    let installed = |loc| Some((loc, program.at(loc).expect("no process faults at first")?));
    let first: Vec<(Loc, Machine)> = deployment.config.internal().filter_map(installed).collect();

    let mut rng = Rng::new(1);
    let mut receipts = BTreeSet::new();
    let mut steps = 0;
    while steps < count {
        let mut machines = first.clone();
        let mut begun = BTreeSet::new();
        let mut flight = inputs.clone();
        for _ in 0..RUN_MAX.min(count - steps) {
            let is_running =
                |to: &Loc| machines.iter().any(|(loc, own)| loc == to && !own.halted());
            flight.retain(|(to, _)| is_running(to));
            let mut choices = flight.clone();
            for (_, machine) in &machines {
                let mut offered = Effects::new();
                machine.offer(&mut offered).expect("no offer faults");
                choices.extend(offered.drain().map(|own| (own.to, own.msg)));
            }
            if choices.is_empty() {
                break;
            }
            let chosen = rng.below(choices.len() as u64) as usize;
            if chosen < flight.len() && rng.below(5) > 0 {
                flight.remove(chosen);
            }
            let (loc, message) = choices.swap_remove(chosen);
            let (_, machine) = machines.iter_mut().find(|own| own.0 == loc).expect("it runs");
            let before = machine.variables().to_vec();
            let mut effects = Effects::new();
            machine.step(message.clone(), &mut effects).expect("no step faults");
            let after = machine.variables().to_vec();
            let sent: Vec<_> = effects.drain().map(|own| (own.to, own.msg)).collect();
            flight.extend(sent.iter().cloned());
            receipts.insert(Receipt {
                loc,
                is_first: begun.insert(loc),
                message,
                before,
                after,
                sent,
            });
            steps += 1;
        }
    }
    receipts
}

/// The formulas that describe one step of the interpreter in the theory.
struct Comparison {
    /// The formula that fixes the step's process, state and message.
    cause: Term,
    /// The formula that the step's action was enabled, and that the step has the observed next
    /// state and sends at least the observed messages.
    effect: Term,
    /// The formula that the step sends exactly the observed messages.
    exactly: Term,
}

/// Encodes the interpreter's step `receipt` as formulas about the matching step of the theory.
fn encode_receipt(
    theory: &mut Theory<'_>,
    transitions: &Transitions,
    literals: &mut Literals,
    receipt: &Receipt,
) -> Comparison {
    let Receipt { loc, is_first, message, before, after, sent } = receipt;
    let Theory { context, machine, .. } = theory;
    let system = context.system;
    let id = message.index.map(MessageId);
    let step =
        transitions.steps.iter().find(|own| own.message == id).expect("each message has a step");
    let own = &step.loc;

    let mut cause = vec![
        own.equals(&literals.location_term(context, *loc)),
        transitions.before.has_begun(own).equals(&Term::new(!is_first)),
        step.event.clone(),
    ];
    let mut effect = Vec::new();
    if let Some((id, body)) = id.zip(step.body.as_ref()) {
        cause.push(body.equals(&literals.value_term(context, &system[id].ty, &message.body)));
        effect.extend((system[id].direction == Direction::Action).then(|| step.guard.clone()));
    }
    for (index, variable) in machine.vars.iter().enumerate() {
        let [before, after] =
            [before, after].map(|own| literals.value_term(context, &variable.ty, &own[index]));
        cause.push(transitions.before.variable_at(index, own).equals(&before));
        effect.push(step.after.variable_at(index, own).equals(&after));
    }
    let mut exactly = Vec::new();
    for (declared, id) in system.messages.iter().zip(0..) {
        let any = [
            context.fresh_variable("to", &evc_ir::Ty::Loc),
            context.fresh_variable("body", &declared.ty),
        ];
        let [any_to, any_body] = any.each_ref().map(|own| &own.name);
        let mut ways = vec![transitions.before.was_sent(MessageId(id), any_to, any_body)];
        for (to, message) in sent.iter().filter(|(_, own)| own.index == Some(id)) {
            let to = literals.location_term(context, *to);
            let body = literals.value_term(context, &declared.ty, &message.body);
            effect.push(transitions.before.was_sent(MessageId(id), &to, &body).not());
            effect.push(step.after.was_sent(MessageId(id), &to, &body));
            ways.push(any_to.equals(&to).and(&any_body.equals(&body)));
        }
        let is_sent = step.after.was_sent(MessageId(id), any_to, any_body);
        exactly.push(Term::forall(&any, &is_sent.equals(&Term::any(ways))));
    }
    Comparison { cause: Term::all(cause), effect: Term::all(effect), exactly: Term::all(exactly) }
}

/// Checks that the theory allows `count` random steps of a specification. Returns a line with the
/// number of distinct steps, and the number of steps whose messages the theory does not determine.
fn compare_with_interpreter(path: &str, config: &str, count: usize, solver: &mut Solver) -> String {
    let deployment = load_deployment(path, config);
    let system = &evc_spec::lower(&deployment.analysis).expect("it can be lowered");
    let receipts = simulate_random_steps(&deployment, system, count);
    let theory = &mut Theory::new(system, system.messages.len());
    let hir = &deployment.analysis.hir;
    let params = hir.params.iter().zip((0..).map(ParamId));
    let deciders = params.filter(|(it, _)| matches!(hir.types.view(it.ty), View::Con(Con::Deq, _)));
    theory.context.interpretations =
        Rc::new(deciders.map(|(_, id)| (id, Interpretation::Decider)).collect());
    let transitions = &theory.build_transitions();
    let mut literals = Literals::default();
    let comparisons: Vec<Comparison> = receipts
        .iter()
        .map(|own| encode_receipt(theory, transitions, &mut literals, own))
        .collect();
    let background = literals.background_facts(&mut theory.context, &deployment.values);

    for contract in std::mem::take(&mut theory.context.contracts) {
        establish_contract(contract, &mut theory.context, solver, &[Effort::RELEVANCY_QUICK])
            .expect("the solver answers");
    }

    let terms: Vec<&Term> =
        comparisons.iter().flat_map(|own| [&own.cause, &own.effect, &own.exactly]).collect();
    let optional_axiom = [AxiomGroup::Sizes, AxiomGroup::Membership]
        .map(|kind| theory.context.symbols.optional_axioms_in(kind, terms.clone()));
    let background = background.and(&Term::all(optional_axiom.concat()));
    let declarations = theory
        .context
        .symbols
        .declaration_commands(terms.into_iter().chain([&background]), &mut Declared::default());
    let options = "(set-option :smt.auto_config false) (set-option :smt.mbqi false)";
    let text = format!("(reset) {options}\n{declarations}(assert {background})\n");
    solver.exchange(&text).and_then(|reply| reply.nothing()).expect("the solver reads the theory");
    let mut undetermined = 0;
    for (Comparison { cause, effect, exactly }, receipt) in comparisons.iter().zip(&receipts) {
        let mut text = format!("(push) (assert {cause})\n");
        for formula in [effect, &exactly.not()] {
            let check = "(set-option :rlimit 20000) (check-sat) (set-option :rlimit 0)";
            writeln!(text, "(push) (assert {formula}) {check} (pop)").expect("a string takes it");
        }
        let answers = solver.exchange(&(text + "(pop)\n")).expect("the solver answers").split();
        let refuted = answers.map(|reply| reply.satisfiability().unwrap() == Satisfiability::Unsat);
        let Receipt { loc, message, before, .. } = receipt;
        assert!(!refuted[0], "{path} cannot receive {message:?} at {loc} in {before:?}");
        undetermined += usize::from(!refuted[1]);
    }
    format!("{path}: {} different steps, {undetermined} not determined\n", receipts.len())
}

#[test]
fn two_phase_commit_sends_what_the_theory_says() {
    let Some(solver) = &mut solver() else { return };
    expect![[r#"
        tests/specs/two_phase_commit: 613 different steps, 26 not determined
    "#]]
    .assert_eq(&compare_with_interpreter(
        "tests/specs/two_phase_commit",
        "two_phase_commit",
        10_000,
        solver,
    ));
}

#[test]
#[ignore = "long"]
fn byzantine_paxos_has_only_steps_of_the_theory() {
    let Some(solver) = &mut solver() else { return };
    expect![[r#"
        examples/byzantine-paxos/byzantine: 796 different steps, 558 not determined
    "#]]
    .assert_eq(&compare_with_interpreter(
        "examples/byzantine-paxos/byzantine",
        "byzantine",
        1000,
        solver,
    ));
}

#[test]
fn the_other_specifications_with_proofs_have_only_steps_of_the_theory() {
    let Some(solver) = &mut solver() else { return };
    let paths = [
        ("examples/byzantine-paxos/consensus", "consensus"),
        ("examples/byzantine-paxos/pcon", "pcon"),
        ("examples/byzantine-paxos/voting", "voting"),
        ("examples/commit/commit", "four"),
        ("examples/leader-ring/leader-ring", "five"),
        ("examples/ring-automaton/automaton", "automaton"),
        ("examples/ring-automaton/election", "election"),
        ("tests/specs/bakery", "bakery"),
        ("tests/specs/paxos_synod", "paxos_synod"),
        ("tests/specs/ping_pong", "ping_pong"),
        ("tests/specs/raft_election", "raft_election"),
        ("tests/specs/ricart_agrawala", "ricart_agrawala"),
        ("tests/specs/token_ring", "token_ring"),
    ];
    expect![[r#"
        examples/byzantine-paxos/consensus: 11 different steps, 0 not determined
        examples/byzantine-paxos/pcon: 695 different steps, 0 not determined
        examples/byzantine-paxos/voting: 870 different steps, 0 not determined
        examples/commit/commit: 217 different steps, 0 not determined
        examples/leader-ring/leader-ring: 96 different steps, 0 not determined
        examples/ring-automaton/automaton: 35 different steps, 0 not determined
        examples/ring-automaton/election: 31 different steps, 0 not determined
        tests/specs/bakery: 304 different steps, 123 not determined
        tests/specs/paxos_synod: 254 different steps, 91 not determined
        tests/specs/ping_pong: 89 different steps, 38 not determined
        tests/specs/raft_election: 750 different steps, 47 not determined
        tests/specs/ricart_agrawala: 253 different steps, 0 not determined
        tests/specs/token_ring: 115 different steps, 0 not determined
    "#]]
    .assert_eq(
        &paths.map(|(path, config)| compare_with_interpreter(path, config, 1000, solver)).concat(),
    );
}

#[test]
#[ignore = "long"]
fn the_protocols_that_run_have_only_steps_of_the_theory() {
    let Some(solver) = &mut solver() else { return };
    let paths = [
        ("examples/two-thirds/two-thirds", "crashed"),
        ("examples/paxos/paxos", "duel"),
        ("examples/aneris/aneris", "four"),
    ];
    expect![[r#"
        examples/two-thirds/two-thirds: 215 different steps, 182 not determined
        examples/paxos/paxos: 632 different steps, 371 not determined
        examples/aneris/aneris: 1526 different steps, 1147 not determined
    "#]]
    .assert_eq(
        &paths
            .map(|(path, config)| compare_with_interpreter(path, config, 10_000, solver))
            .concat(),
    );
}
