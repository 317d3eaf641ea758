//! The passes that make a system smaller and faster. None changes the meaning of the system.
//!
//! [`Passes::sequence`] gives their order. Each constant below says what holds after its pass. A
//! pass takes a system that [`verify`](crate::verify) accepts and returns one, and it keeps these
//! rules:
//!
//! - It copies code only with [`locals::copy_expr`] or [`locals::copy_block`].
//! - It neither drops an expression that may fail at run time, nor moves it to where it was not
//!   evaluated.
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
    /// Creates a pass that transforms a system as a whole.
    pub const fn of_system(name: &'static str, run: fn(&mut System)) -> Self {
        Self { name, transform: Transform::System(run) }
    }

    /// Creates a pass that transforms each action by itself.
    pub const fn of_actions(name: &'static str, run: fn(&mut Action)) -> Self {
        Self { name, transform: Transform::EachAction(run) }
    }

    /// Applies the pass to `system`.
    pub fn run(self, system: &mut System) {
        match self.transform {
            Transform::System(run) => run(system),
            Transform::EachAction(run) => {
                system.machines.iter_mut().flat_map(|machine| &mut machine.actions).for_each(run);
            }
        }
    }
}

/// After this pass, no machine has an argument that is always the same literal.
pub const CONSTANTS: Pass = Pass::of_system("constants", constants::inline_constant_arguments);

/// After this pass, no spawned machine tests for its first event in an action that cannot handle
/// that event.
pub const FIRST_EVENT: Pass = Pass::of_system("first_event", first_event::remove_first_event_tests);

/// After this pass, the components of state variables have the names that patterns give them.
pub const FIELDS: Pass = Pass::of_system("fields", fields::name_tuple_components);

/// After this pass, no loop needs a list that is built from the keys of a map or from an option.
pub const GENERATORS: Pass = Pass::of_system("generators", generators::simplify_generators);

/// After this pass, no local holds the keys or values of a map, if only loops read it.
pub const PROJECTIONS: Pass = Pass::of_system("projections", generators::inline_map_projections);

/// After this pass, conditions have as few negations as possible.
pub const CONDITIONS: Pass = Pass::of_system("conditions", conditions::simplify_conditions);

/// After this pass, no loop iterates over the result of another loop, or over a single element.
pub const LOOPS: Pass = Pass::of_actions("loops", loops::remove_intermediate_lists);

/// After this pass, no update sets a variable to its own old value.
pub const UPDATES: Pass =
    Pass::of_actions("updates", |action| updates::remove_idle_updates(&mut action.body));

/// After this pass, every bound local is read, and every block has an effect, unless evaluating it
/// may fail at run time.
pub const DEAD: Pass = Pass::of_actions("dead", dead::remove_dead_code);

/// After this pass, no statement computes a value that an earlier statement defines.
pub const COMMON_DEFINITIONS: Pass =
    Pass::of_actions("common_definitions", common_definitions::remove_repeated_definitions);

/// After this pass, no pair is built whose components are only stored and sent.
pub const HANDLERS: Pass = Pass::of_actions("handlers", handlers::distribute_handler_effects);

/// After this pass, no two neighbouring conditionals have the same condition.
pub const JOIN: Pass = Pass::of_actions("join", |action| join::join_conditionals(&mut action.body));

/// After this pass, no local holds a comparison that is read only once.
pub const INLINE_CONDITIONS: Pass =
    Pass::of_actions("inline_conditions", inline_conditions::inline_single_use_conditions);

/// After this pass, a new list or map is constructed in the update that stores it.
pub const SINK: Pass = Pass::of_actions("sink", sink::sink_collection_edits);

/// After this pass, statements read a changed list or map from the new state instead of a local.
pub const EARLY_UPDATES: Pass =
    Pass::of_actions("early_updates", |action| early_updates::move_updates_early(&mut action.body));

/// After this pass, a list or bag that is both stored and read is built only once.
pub const SHARED_VERSIONS: Pass =
    Pass::of_actions("shared_versions", shared_versions::share_collection_versions);

/// After this pass, a collection that only one branch reads is built in that branch.
pub const LATE_DEFINITIONS: Pass = Pass::of_actions("late_definitions", |action| {
    late_definitions::sink_collection_definitions(&mut action.body)
});

/// After this pass, no block repeats a call of a function value, a constant, or the test for a key
/// of a map, once it has certainly been evaluated.
pub const COMMON_SUBEXPRESSIONS: Pass =
    Pass::of_system("common_subexpressions", common_subexpressions::share_common_subexpressions);

/// After this pass, no variable is a bag that always has one element.
pub const SINGLE: Pass = Pass::of_system("single", single::unwrap_singleton_bags);

/// After this pass, every machine can be spawned and has an effect, and every variable is read or
/// set.
pub const UNUSED: Pass = Pass::of_system("unused", unused::remove_unused_parts);

/// After this pass, every action has an effect, and differs from the action that its machine runs
/// for all other messages.
pub const UNUSED_ACTIONS: Pass = Pass::of_system("unused_actions", |system| {
    system.machines.iter_mut().for_each(unused::remove_redundant_actions)
});

/// After this pass, no two machines differ only in their names.
pub const MERGE: Pass = Pass::of_system("merge", merge::merge_equal_machines);

/// After this pass, an update comes after all reads of the old value, unless something reads the
/// new value first.
pub const ORDER: Pass =
    Pass::of_actions("order", |action| order::move_updates_late(&mut action.body));

/// After this pass, expressions that may fail at run time and are certainly evaluated come before
/// the first state change.
pub const HOIST_FAULTS: Pass = Pass::of_system("hoist_faults", hoist_faults::hoist_all_faults);

/// Like [`HOIST_FAULTS`], but leaves a block alone if it has a later expression that may fail and
/// cannot move.
pub const HOIST_LAST_FAULTS: Pass =
    Pass::of_system("hoist_last_faults", hoist_faults::hoist_last_faults);

/// After this pass, no function that signs values has two parameters for the location of its
/// process.
pub const OWN_LOCATION: Pass =
    Pass::of_system("own_location", own_location::remove_own_location_params);

/// After this pass, no unnamed local holds a value that is only an operand of the next statement.
pub const TEMPORARIES: Pass = Pass::of_system("temporaries", temporaries::inline_temporaries);

/// After this pass, the statements of each process are adjacent, unless a send, a possible run-time
/// error or a read keeps them apart.
pub const GATHER: Pass = Pass::of_system("gather", gather::gather_process_statements);

/// If an action has an effect only when arguments of its machine equal parts of the message, these
/// equalities are its key, and engines skip machines with other arguments.
pub const INDEX: Pass = Pass::of_system("index", index::compute_action_keys);

/// After this pass, no pattern binds a value that is only destructured afterwards.
pub const OPEN: Pass = Pass::of_system("open", open::destructure_at_bindings);

/// After this pass, locals are numbered in the order in which they are bound, and every local is
/// bound.
pub const NUMBER: Pass = Pass::of_system("number", locals::renumber_locals);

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
    /// Whether to run [`CONSTANTS`], [`FIRST_EVENT`] and [`MERGE`].
    pub spawned: bool,
    /// Whether to run [`SINGLE`].
    pub single: bool,
    /// Whether to run the passes that no other field selects.
    pub tidy: bool,
    /// Whether the passes of `tidy` include [`PROJECTIONS`].
    pub projections: bool,
    /// Whether to run [`UNUSED`] and [`UNUSED_ACTIONS`].
    pub unused: bool,
    /// Whether to run [`ORDER`] and [`HOIST_FAULTS`].
    pub order: bool,
    /// Whether to run [`INDEX`].
    pub index: bool,
    /// Whether to run the passes that make generated code easier to read: [`SHARED_VERSIONS`],
    /// [`OWN_LOCATION`], [`TEMPORARIES`], [`GATHER`], and [`HOIST_LAST_FAULTS`] instead of
    /// [`HOIST_FAULTS`].
    pub readable: bool,
}

impl Passes {
    /// All passes except those that only make generated code easier to read.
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

    /// Returns the selected passes in the order in which they run. Some of them occur several
    /// times.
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
            // A loop that selects entries of a map can be recognised only after `OPEN` has expanded
            // its patterns.
            (tidy, &[OPEN, PROJECTIONS, GENERATORS]),
            (true, &[NUMBER]),
        ];
        let selected = stages.iter().filter(|(is_selected, _)| *is_selected);
        let passes = selected.flat_map(|(_, passes)| *passes).copied();
        passes.filter(|pass| projections || pass.name != PROJECTIONS.name).collect()
    }
}

/// Runs the selected `passes` on `system`.
pub fn simplify(system: &mut System, passes: &Passes) {
    for pass in passes.sequence() {
        pass.run(system);
    }
}
