//! What each pass gains: the examples are compiled without it, and compared with the usual result.
//!
//! A pass has to shorten the generated Rust, or else to save instructions.

use std::collections::{BTreeMap, BTreeSet};

use evc_ir::simplify::{Pass, Passes};
use evc_ir::storage::Storage;
use evc_ir::{System, visit};

use super::instructions::COUNTED;
use super::subject::Subject;

/// The passes that have to stay without a gain. They decide which variables and machines a stored
/// state has, so a node could not open its data folder without them. The last one lets `merge` see
/// that two machines are equal.
const SHAPING: [&str; 4] = ["constants", "merge", "single", "unused_actions"];

/// The passes without a measured gain, which only have to change something. `fields` gives names
/// for the readers of generated Rust. `hoist_faults` is meant to spare copies for a rollback, but
/// saves no instructions in Paxos or 2/3-consensus.
const UNMEASURED: [&str; 2] = ["fields", "hoist_faults"];

/// The measures of a compiled specification.
#[derive(Debug, PartialEq)]
struct Measures {
    /// The IR as text.
    text: String,
    shape: Result<Vec<String>, String>,
    /// The statements and expressions of actions and functions.
    nodes: i64,
    /// The lines of generated Rust.
    lines: i64,
    /// The places at which that code copies a value or builds a collection.
    copies: i64,
}

impl Measures {
    fn of(subject: &Subject, passes: impl Iterator<Item = Pass>) -> Self {
        let mut system = subject.lowered.clone();
        for pass in passes {
            pass.run(&mut system);
        }
        let sources = &subject.analysis.sources;
        // Some examples are only models, with types that have no form in Rust.
        let rust =
            evc_codegen::generate(&system, sources).map(|it| it.module()).unwrap_or_default();
        let copies = [".clone()", ".cloned()", ".to_vec()", ".collect"];
        Self {
            text: evc_ir::text::print_system(&system),
            shape: Storage::describe(&system, sources).shape,
            nodes: nodes(&system),
            lines: rust.lines().count() as i64,
            copies: copies.iter().map(|call| rust.matches(call).count() as i64).sum(),
        }
    }
}

fn nodes(system: &System) -> i64 {
    let mut count = 0;
    for function in &system.functions {
        visit::each_subexpr(&function.body, &mut |_| count += 1);
    }
    for action in system.machines.iter().flat_map(|machine| &machine.actions) {
        visit::each_stmt(&action.body, &mut |_| count += 1);
        visit::each_expr(&action.body, &mut |_| count += 1);
    }
    count
}

/// What the examples lose without a pass.
#[derive(Debug, Default)]
struct Loss {
    /// The number of examples with another IR.
    changed: usize,
    /// The number of examples whose stored states have another shape.
    reshaped: usize,
    nodes: i64,
    lines: i64,
    copies: i64,
}

/// The names of the passes that change a specification on its usual way.
fn active(subject: &Subject) -> BTreeSet<&'static str> {
    let mut system = subject.lowered.clone();
    let changes = |pass: &Pass| {
        let before = system.clone();
        pass.run(&mut system);
        system != before
    };
    Passes::ALL.sequence().into_iter().filter(changes).map(|pass| pass.name).collect()
}

#[test]
#[ignore = "long"]
fn each_pass_gains_something_on_the_examples() {
    let sequence = Passes::ALL.sequence();
    // Numbering the locals only gives the result a normal form.
    let names = sequence.iter().map(|pass| pass.name).filter(|name| *name != "number");
    let mut losses: BTreeMap<_, _> = names.map(|name| (name, Loss::default())).collect();
    let mut count = 0;
    for subject in Subject::files("examples") {
        count += 1;
        let usual = Measures::of(&subject, sequence.iter().copied());
        let active = active(&subject);
        for (name, loss) in losses.iter_mut().filter(|(name, _)| active.contains(*name)) {
            let others = sequence.iter().copied().filter(|pass| pass.name != *name);
            let without = Measures::of(&subject, others);
            loss.changed += usize::from(without.text != usual.text);
            loss.reshaped += usize::from(without.shape != usual.shape);
            loss.nodes += without.nodes - usual.nodes;
            loss.lines += without.lines - usual.lines;
            loss.copies += without.copies - usual.copies;
        }
    }
    println!("Without a pass, the {count} examples have:\n");
    println!(
        "{:22} {:>8} {:>12} {:>9} {:>11} {:>7}",
        "", "other IR", "other states", "IR nodes", "Rust lines", "copies"
    );
    for (name, Loss { changed, reshaped, nodes, lines, copies }) in &losses {
        println!("{name:22} {changed:8} {reshaped:12} {nodes:+9} {lines:+11} {copies:+7}");
    }
    losses.retain(|name, loss| {
        let gains = if UNMEASURED.contains(name) { loss.changed > 0 } else { loss.lines > 0 };
        !gains && !SHAPING.contains(name) && !COUNTED.contains(name)
    });
    assert!(losses.is_empty(), "these passes gain nothing: {:?}", losses.keys());
}
