//! The passes that make a system smaller and faster. None changes the meaning of the system.
//!
//! [`Passes::sequence`] gives their order. Each constant below says what holds after its pass. A
//! pass takes a system that [`verify`](crate::verify) accepts and returns one, and it keeps these
//! rules:
//!
//! - It copies code only with [`locals::copy_expr`] or [`locals::copy_block`].
//! - It neither drops an expression that may fault, nor moves it to where it was not evaluated.
//! - It moves no read of a new state before the update, and no test of a group across a change of
//!   the group.
//! - It keeps the order of the elements of bags, which is the order of sends.

pub mod common_definitions;
pub mod common_subexpressions;
pub mod conditions;
pub mod constants;
pub mod dead;
pub mod early_updates;
pub mod fields;
pub mod first_event;
pub mod gather;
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
pub mod own_location;
pub mod shared_versions;
pub mod single;
pub mod sink;
pub mod temporaries;
pub mod unused;
pub mod updates;

use crate::locals;
use crate::system::{Action, System};

/// The name of locals that the specification does not name.
pub const ANONYMOUS: &str = "part";

/// A transformation of systems.
#[derive(Clone, Copy, Debug)]
pub struct Pass {
    /// Its name, for messages.
    pub name: &'static str,
    transform: Transform,
}

#[derive(Clone, Copy, Debug)]
enum Transform {
    System(fn(&mut System)),
    EachAction(fn(&mut Action)),
}

impl Pass {
    /// A pass that transforms a system as a whole.
    pub const fn of_system(name: &'static str, run: fn(&mut System)) -> Self {
        Self { name, transform: Transform::System(run) }
    }

    /// A pass that transforms each action by itself.
    pub const fn of_actions(name: &'static str, run: fn(&mut Action)) -> Self {
        Self { name, transform: Transform::EachAction(run) }
    }

    /// Transforms a system.
    pub fn run(self, system: &mut System) {
        match self.transform {
            Transform::System(run) => run(system),
            Transform::EachAction(run) => {
                system.machines.iter_mut().flat_map(|machine| &mut machine.actions).for_each(run);
            }
        }
    }
}

/// No machine has an argument that is always the same literal.
pub const CONSTANTS: Pass = Pass::of_system("constants", constants::run);

/// No spawned machine tests for its first event where that cannot happen.
pub const FIRST_EVENT: Pass = Pass::of_system("first_event", first_event::run);

/// The components of variables have the names that patterns give them.
pub const FIELDS: Pass = Pass::of_system("fields", fields::run);

/// No loop needs a list that is built from the keys of a map or from an option.
pub const GENERATORS: Pass = Pass::of_system("generators", generators::run);

/// No local holds the keys or values of a map, if only loops read it.
pub const PROJECTIONS: Pass = Pass::of_system("projections", generators::run_on_definitions);

/// Conditions have as few negations as possible.
pub const CONDITIONS: Pass = Pass::of_system("conditions", conditions::run);

/// No loop goes over the result of another loop, or over a single element.
pub const LOOPS: Pass = Pass::of_actions("loops", loops::run);

/// No update sets a variable to its own old value.
pub const UPDATES: Pass = Pass::of_actions("updates", |action| updates::run(&mut action.body));

/// Every bound local is read, and every block has an effect, unless evaluating it may fault.
pub const DEAD: Pass = Pass::of_actions("dead", dead::run);

/// No statement computes a value that an earlier one defines.
pub const COMMON_DEFINITIONS: Pass =
    Pass::of_actions("common_definitions", common_definitions::run);

/// No pair is built whose components are only stored and sent.
pub const HANDLERS: Pass = Pass::of_actions("handlers", handlers::run);

/// No two neighbouring conditionals have the same condition.
pub const JOIN: Pass = Pass::of_actions("join", |action| join::run(&mut action.body));

/// No local holds a comparison that is read only once.
pub const INLINE_CONDITIONS: Pass = Pass::of_actions("inline_conditions", inline_conditions::run);

/// A new list or map is constructed in the update that stores it.
pub const SINK: Pass = Pass::of_actions("sink", sink::run);

/// Statements read a changed list or map from the new state.
pub const EARLY_UPDATES: Pass =
    Pass::of_actions("early_updates", |action| early_updates::run(&mut action.body));

/// A list or bag that is stored and read is built once.
pub const SHARED_VERSIONS: Pass = Pass::of_actions("shared_versions", shared_versions::run);

/// A collection is built in the only branch that reads it.
pub const LATE_DEFINITIONS: Pass =
    Pass::of_actions("late_definitions", |action| late_definitions::run(&mut action.body));

/// No block repeats a call of a function value, a constant, or the test for a key of a map, once it
/// has certainly been evaluated.
pub const COMMON_SUBEXPRESSIONS: Pass =
    Pass::of_system("common_subexpressions", common_subexpressions::run);

/// No variable is a bag that always has one element.
pub const SINGLE: Pass = Pass::of_system("single", single::run);

/// Every machine can be spawned and has an effect, and every variable is read or set.
pub const UNUSED: Pass = Pass::of_system("unused", unused::run);

/// Every action has an effect, and differs from its machine's action for any other message.
pub const UNUSED_ACTIONS: Pass = Pass::of_system("unused_actions", |system| {
    system.machines.iter_mut().for_each(unused::actions)
});

/// No two machines differ only in their names.
pub const MERGE: Pass = Pass::of_system("merge", merge::run);

/// An update comes after all reads of the old value, unless something reads the new value first.
pub const ORDER: Pass = Pass::of_actions("order", |action| order::run(&mut action.body));

/// Expressions that may fault and are certainly evaluated come before the first state change.
pub const HOIST_FAULTS: Pass = Pass::of_system("hoist_faults", hoist_faults::run);

/// Like [`HOIST_FAULTS`], unless the block has a later fault that cannot move.
pub const HOIST_LAST_FAULTS: Pass = Pass::of_system("hoist_last_faults", hoist_faults::run_on_last);

/// No function that signs has two parameters for the location of its process.
pub const OWN_LOCATION: Pass = Pass::of_system("own_location", own_location::run);

/// No local without a name from the text holds an operand of only the next statement.
pub const TEMPORARIES: Pass = Pass::of_system("temporaries", temporaries::run);

/// The statements of a process are neighbours, where no send, fault or read keeps them apart.
pub const GATHER: Pass = Pass::of_system("gather", gather::run);

/// If an action has an effect only when arguments of its machine equal parts of the message, these
/// equalities are its key, and engines skip machines with other arguments.
pub const INDEX: Pass = Pass::of_system("index", index::run);

/// No pattern binds a value that is only destructured afterwards.
pub const OPEN: Pass = Pass::of_system("open", open::run);

/// Locals are numbered in the order in which they are bound, and every local is bound.
pub const NUMBER: Pass = Pass::of_system("number", locals::number);

/// The passes that simplify statements and expressions. They run again after each pass that changes
/// the variables of machines.
const TIDY: &[Pass] = &[
    PROJECTIONS,
    GENERATORS,
    CONDITIONS,
    LOOPS,
    UPDATES,
    // Empty branches would separate conditionals that can be joined.
    DEAD,
    COMMON_DEFINITIONS,
    HANDLERS,
    JOIN,
    INLINE_CONDITIONS,
    SINK,
    EARLY_UPDATES,
    UPDATES,
    LATE_DEFINITIONS,
    COMMON_SUBEXPRESSIONS,
    DEAD,
];

/// A selection of passes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Passes {
    /// [`CONSTANTS`], [`FIRST_EVENT`] and [`MERGE`].
    pub spawned: bool,
    /// [`SINGLE`].
    pub single: bool,
    /// The passes that no other field selects.
    pub tidy: bool,
    /// [`PROJECTIONS`], among the passes of `tidy`.
    pub projections: bool,
    /// [`UNUSED`] and [`UNUSED_ACTIONS`].
    pub unused: bool,
    /// [`ORDER`] and [`HOIST_FAULTS`].
    pub order: bool,
    /// [`INDEX`].
    pub index: bool,
    /// The passes for generated code and its readers: [`SHARED_VERSIONS`], [`OWN_LOCATION`],
    /// [`TEMPORARIES`], [`GATHER`], and [`HOIST_LAST_FAULTS`] instead of [`HOIST_FAULTS`].
    pub readable: bool,
}

impl Passes {
    /// All passes that help engines.
    pub const ALL: Self = Self {
        spawned: true,
        single: true,
        tidy: true,
        projections: true,
        unused: true,
        order: true,
        index: true,
        readable: false,
    };
    /// No passes but [`NUMBER`].
    pub const NONE: Self = Self {
        spawned: false,
        single: false,
        tidy: false,
        projections: false,
        unused: false,
        order: false,
        index: false,
        readable: false,
    };

    /// The selected passes in the order in which they run, some of them several times.
    pub fn sequence(self) -> Vec<Pass> {
        let Self { spawned, single, tidy, projections, unused, order, index, readable } = self;
        let stages: &[(bool, &[Pass])] = &[
            (spawned, &[CONSTANTS, FIRST_EVENT]),
            (tidy, &[FIELDS]),
            (tidy, TIDY),
            (single, &[SINGLE]),
            (single && tidy, TIDY),
            (single && tidy, &[FIELDS]),
            (unused, &[UNUSED]),
            (unused && tidy, TIDY),
            (unused && tidy, &[UNUSED_ACTIONS]),
            (spawned, &[MERGE]),
            (readable, &[SHARED_VERSIONS, EARLY_UPDATES, OWN_LOCATION, OPEN, TEMPORARIES]),
            (order && !readable, &[ORDER, HOIST_FAULTS]),
            (order && readable, &[ORDER, HOIST_LAST_FAULTS, GATHER]),
            (index, &[INDEX]),
            // A loop that selects entries of a map can be recognised only by its opened patterns.
            (tidy, &[OPEN, PROJECTIONS, GENERATORS]),
            (true, &[NUMBER]),
        ];
        let selected = stages.iter().filter(|(is_selected, _)| *is_selected);
        let passes = selected.flat_map(|(_, passes)| *passes).copied();
        passes.filter(|pass| projections || pass.name != PROJECTIONS.name).collect()
    }
}

/// Runs the selected passes.
pub fn simplify(system: &mut System, passes: &Passes) {
    passes.sequence().into_iter().for_each(|pass| pass.run(system));
}
