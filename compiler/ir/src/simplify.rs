//! The passes that make a system smaller and faster, in the order in which they run. None changes
//! the meaning of the system.
//!
//! After [`constants`]: no machine has an argument that is always the same literal.
//!
//! After [`first_event`]: no spawned machine tests for its first event where that cannot happen.
//!
//! After [`conditions`]: conditions have as few negations as possible.
//!
//! After [`loops`]: no loop goes over the result of another loop, or over a single element.
//!
//! After [`updates`]: no update sets a variable to its own old value.
//!
//! After [`single`]: no variable is a bag that always has one element.
//!
//! After [`fields`]: the components of variables have the names that patterns give them.
//!
//! After [`common_definitions`]: no statement computes a value that an earlier one defines.
//!
//! After [`generators`]: no loop needs a list that is built from the keys of a map or from an
//! option.
//!
//! After [`handlers`]: no pair is built whose components are only stored and sent.
//!
//! After [`join`]: no two neighbouring conditionals have the same condition.
//!
//! After [`inline_conditions`]: no local holds a comparison that is read only once.
//!
//! After [`sink`]: a new list or map is constructed in the update that stores it.
//!
//! After [`early_updates`]: statements read a changed list or map from the new state.
//!
//! After [`late_definitions`]: a collection is built in the only branch that reads it.
//!
//! After [`common_subexpressions`]: no block repeats any of the following once it has certainly
//! been evaluated: an application of a parameter's function to an atomic argument, a constant, or a
//! lookup of a key in a map.
//!
//! After [`dead`]: every bound local is read, and every block has an effect, unless evaluating it
//! may fault.
//!
//! After [`unused`]: every machine can be spawned and has an effect, every variable is read or set,
//! and no action for a specific message equals the machine's action for any other message.
//!
//! After [`merge`]: no two machines differ only in their names.
//!
//! After [`order`]: updates of a variable come after all reads of its old value, unless something
//! reads the new value first.
//!
//! After [`hoist_faults`]: expressions that may fault and are certainly evaluated come before the
//! first state change.
//!
//! After [`index`]: if an action has an effect only when arguments of its machine equal parts of
//! the message, these equalities are its key, and engines skip machines with other arguments.
//!
//! After [`open`]: no pattern binds a value that is only destructured afterwards.
//!
//! At the end, locals are numbered in the order in which they are bound, and unbound ones are
//! removed.

pub mod common_definitions;
pub mod common_subexpressions;
pub mod conditions;
pub mod constants;
pub mod dead;
pub mod early_updates;
pub mod fields;
pub mod first_event;
pub mod generators;
pub mod handlers;
pub mod hoist_faults;
pub mod index;
pub mod inline_conditions;
pub mod join;
pub mod late_definitions;
pub mod loops;
pub mod merge;
pub mod open;
pub mod order;
pub mod single;
pub mod sink;
pub mod unused;
pub mod updates;

use crate::expr::ExprKind;
use crate::locals;
use crate::system::System;

/// The name of locals that the specification does not name.
pub const ANONYMOUS: &str = "part";

/// The passes to run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Passes {
    /// [`constants`], [`first_event`] and [`merge`].
    pub spawned: bool,
    /// [`single`]
    pub single: bool,
    /// [`conditions`], [`fields`], [`loops`], [`updates`], [`dead`], [`common_definitions`],
    /// [`generators`], [`handlers`], [`join`], [`inline_conditions`], [`sink`],
    /// [`early_updates`], [`late_definitions`], [`common_subexpressions`] and [`open`].
    pub tidy: bool,
    /// [`unused`]
    pub unused: bool,
    /// [`order`] and [`hoist_faults`]
    pub order: bool,
    /// [`index`]
    pub index: bool,
}

impl Passes {
    /// All passes.
    pub const ALL: Self =
        Self { spawned: true, single: true, tidy: true, unused: true, order: true, index: true };
    /// No passes.
    pub const NONE: Self = Self {
        spawned: false,
        single: false,
        tidy: false,
        unused: false,
        order: false,
        index: false,
    };
}

/// Runs the selected passes.
pub fn simplify(system: &mut System, passes: &Passes) {
    // After this, passes may move the binding of a local.
    locals::number(system);
    if passes.spawned {
        constants::run(system);
        first_event::run(system);
    }
    if passes.tidy {
        fields::run(system);
        tidy(system);
    }
    if passes.single {
        single::run(system);
        if passes.tidy {
            tidy(system);
            fields::run(system);
        }
    }
    if passes.unused {
        unused::run(system);
        if passes.tidy {
            tidy(system);
            system.machines.iter_mut().for_each(unused::actions);
        }
    }
    if passes.spawned {
        merge::run(system);
    }
    if passes.order {
        let actions = system.machines.iter_mut().flat_map(|machine| &mut machine.actions);
        actions.for_each(|action| order::run(&mut action.body));
        hoist_faults::run(system);
    }
    if passes.index {
        index::run(system);
    }
    if passes.tidy {
        open::run(system);
        // A loop that selects entries of a map can be recognised only by its patterns.
        generators::run(system);
    }
    locals::number(system);
}

fn tidy(system: &mut System) {
    generators::run(system);
    conditions::run(system);
    let params: Vec<_> = system.params.iter().map(|param| param.name.clone()).collect();
    let functions: Vec<_> = system.functions.iter().map(|function| function.name.clone()).collect();
    let names = |kind: &ExprKind| match kind {
        ExprKind::Param(id) => params.get(id.index()).cloned(),
        ExprKind::Invoke(id, _) => functions.get(id.index()).cloned(),
        _ => None,
    };
    for action in system.machines.iter_mut().flat_map(|machine| &mut machine.actions) {
        loops::run(action);
        updates::run(&mut action.body);
        // Remove empty branches first: they would separate conditionals that can be joined.
        dead::run(action);
        common_definitions::run(action);
        if handlers::run(action) {
            loops::run(action);
            updates::run(&mut action.body);
            dead::run(action);
            common_definitions::run(action);
        }
        join::run(&mut action.body);
        inline_conditions::run(action);
        sink::run(action);
        early_updates::run(&mut action.body);
        updates::run(&mut action.body);
        late_definitions::run(&mut action.body);
        common_subexpressions::run(action, &names);
        dead::run(action);
    }
}
