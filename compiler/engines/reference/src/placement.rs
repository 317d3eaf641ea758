//! Placement: the nodes at which the main class runs a state.
//!
//! The equations give a class values at every location. These are the values of a real process only
//! if that process runs the state from its first event to its last. A state that no process runs is
//! an auxiliary variable: it only records events for a claim.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use evc_base::{Span, join_with_and};
use evc_hir::{Direction, MessageId};
use evc_runtime::{Fault, Loc, Value};

use crate::equality::structure;
use crate::heard::part_spans_of;
use crate::meaning::{Class, Form, Meaning, Part};
use crate::past::Past;
use crate::{Reference, stack};

/// The arguments of a state. A function or a class is `None`.
type Arguments = Vec<Option<Value>>;

/// One instance of a state's definition in the process of a node.
#[derive(PartialEq)]
pub struct StateInstance {
    arguments: Arguments,
    /// Whether an `until` or a `Once` around the state can end it.
    can_end: bool,
}

/// Whether and how a node runs a state, or a composition of states.
pub(crate) struct Placement {
    pub presence: Presence,
    /// The ID and span of each state in the composition that only other nodes run, but whose
    /// messages this node handles. Such states are computed like auxiliary variables.
    pub foreign_states: BTreeMap<u32, Span>,
}

/// The states in the class of a global invariant that some of its nodes do not run, although these
/// nodes handle their messages.
pub struct ForeignStates {
    /// The class, as it is written in the invariant.
    pub(crate) class: String,
    /// The span of each such state, with the nodes that do not run it.
    pub places: BTreeMap<Span, BTreeSet<Loc>>,
}

impl ForeignStates {
    /// Returns the note to print below a verdict that relies on the computed values of these
    /// states.
    pub fn verdict_note(&self) -> String {
        let Self { class, .. } = self;
        let nodes = self.node_names();
        format!(
            "`{class}` reads a state variable that `main` does not run at {nodes}; evc computed \
             the value that it would have there"
        )
    }

    /// Returns the message that explains why there is no verdict, if the verdict may change when
    /// these states keep their initial values.
    pub fn rejection_reason(&self) -> String {
        format!(
            "`{}` reads a state variable that `main` does not run at {}: read the variable only at \
             the nodes that run it, and use a default at the others, as in \
             `(X @ nodes) ? (\\slf. {{0}})`",
            self.class,
            self.node_names()
        )
    }

    /// Names the nodes, as in `` `a` and `b` ``.
    fn node_names(&self) -> String {
        let nodes: BTreeSet<&Loc> = self.places.values().flatten().collect();
        join_with_and(&nodes.into_iter().map(|node| format!("`{node}`")).collect::<Vec<_>>())
    }
}

/// Whether a node runs a state, or a composition of states. Later variants take precedence.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Presence {
    /// The node does not run it; other nodes may.
    Absent,
    /// The node runs it, or it is an auxiliary variable.
    Present,
    /// It is an auxiliary variable that records outputs, which arrive at clients.
    External,
    /// The node runs the same definition, but its arguments may differ.
    Doubtful,
    /// The node has it only in a sub-process, in a simulated location, or until some event.
    Transient,
}

impl Reference {
    /// Returns the instances of the state defined at `place` that `node` runs from its first event
    /// on. Duplicates are removed, except for instances with a function or a class as an argument.
    ///
    /// # Errors
    /// If computing the locations of classes fails.
    pub fn state_instances(&self, node: Loc, place: Span) -> Result<Vec<StateInstance>, Fault> {
        let mut found = Vec::new();
        let mut seen = BTreeSet::new();
        let mut open = self.running_classes(node)?.unwrap_or_default();
        let lasting: BTreeSet<u32> = open.iter().map(|class| class.id).collect();
        while let Some(class) = open.pop() {
            if !seen.insert(class.id) {
                continue;
            }
            let ending = match &class.form {
                Form::Until(x, y) => vec![x.clone(), y.clone()],
                Form::Once(x) => vec![x.clone()],
                _ => Vec::new(),
            };
            open.extend(stack::with_large_stack_at(node, || {
                self.reachable_parts(ending, node, |_| false)
            })?);
            if class.span == place {
                let argument = |local| structure(&class.env.get(local)?);
                let instance = StateInstance {
                    arguments: class.env.locals().map(argument).collect(),
                    can_end: !lasting.contains(&class.id),
                };
                if instance.arguments.contains(&None) || !found.contains(&instance) {
                    found.push(instance);
                }
            }
        }
        Ok(found)
    }

    /// Determines how each of `locs` that has a process runs `class`, which is a state or a
    /// composition of states.
    pub(crate) fn placement_by_node(
        &self,
        class: &Part,
        locs: BTreeSet<Loc>,
    ) -> Result<BTreeMap<Loc, Placement>, Fault> {
        let mut processes = BTreeMap::new();
        for loc in locs {
            processes.extend(self.running_classes(loc)?.map(|running| (loc, running)));
        }
        let anywhere: Vec<&Part> = processes.values().flatten().collect();
        let is_state = |part: &Class| matches!(part.form, Form::State(..));
        let mut placement = BTreeMap::new();
        for (node, running) in &processes {
            let mut presences = Vec::new();
            let mut foreign_states = BTreeMap::new();
            let parts = self.reachable_parts(vec![class.clone()], *node, is_state)?;
            for state in parts.iter().filter(|part| is_state(part)) {
                let presence = self.state_presence(state, running, &anywhere);
                let is_input = |part: &Part| match part.form {
                    Form::Base(id) | Form::Verify(id) => self.listens_to(state, self.header(id)),
                    _ => false,
                };
                if presence == Presence::Absent && running.iter().any(is_input) {
                    foreign_states.insert(state.id, state.span);
                }
                presences.push(presence);
            }
            // A class without any state, such as a constant, has its values everywhere.
            let presence = presences.into_iter().max().unwrap_or(Presence::Present);
            placement.insert(*node, Placement { presence, foreign_states });
        }
        Ok(placement)
    }

    /// Determines whether a node runs `state`, given the classes `running` at that node and the
    /// classes that run `anywhere`.
    fn state_presence(&self, state: &Class, running: &[Part], anywhere: &[&Part]) -> Presence {
        let is_it = |other: &Part| is_same_state(state, other);
        let ends = |class: &&Part| {
            use Form::{Delegate, Once, Recursive, Simulated, Until};
            matches!(class.form, Until(..) | Once(_) | Simulated(..) | Delegate(..) | Recursive(..))
        };
        let is_run = |other: &Part| is_it(other) == Some(true);
        let is_unused =
            || !anywhere.iter().copied().any(is_run) && !self.is_used_by_main(state.span);
        let is_output = |id: MessageId| {
            let handles = |class: &&Part| matches!(class.form, Form::Base(it) if it == id);
            self.hir()[id].direction == Direction::Output && !anywhere.iter().any(handles)
        };
        let mut messages = (0..).map(MessageId).take(self.hir().messages.len());
        let hears_output =
            messages.any(|id| is_output(id) && self.listens_to(state, self.header(id)));
        let auxiliary = if hears_output { Presence::External } else { Presence::Present };
        if running.iter().any(is_run) {
            Presence::Present
        } else if is_unused() {
            auxiliary
        } else if part_spans_of(self, running.iter().filter(ends))
            .iter()
            .any(|it| it.contains(state.span))
        {
            Presence::Transient
        } else if running.iter().any(|other| is_it(other).is_none()) {
            Presence::Doubtful
        } else if anywhere.iter().any(|other| other.span == state.span)
            && anywhere.iter().all(|other| is_it(other) == Some(false))
        {
            // The main class uses the definition only with other arguments.
            auxiliary
        } else {
            Presence::Absent
        }
    }

    /// Returns the classes that the process at `loc` evaluates at all its events, or `None` if
    /// there is no process.
    fn running_classes(&self, loc: Loc) -> Result<Option<Vec<Part>>, Fault> {
        if Past::new(loc).install_and_check_absent(self)? {
            return Ok(None);
        }
        stack::with_large_stack_at(loc, || {
            let roots = [&[self.main()?], &self.offering_classes()?[..]].concat();
            self.reachable_parts(roots, loc, |_| false).map(Some)
        })
    }

    /// Returns the classes in `open` and, recursively, their parts at `loc` that see the same
    /// events. Does not look inside a class for which `is_leaf` holds.
    fn reachable_parts(
        &self,
        mut open: Vec<Part>,
        loc: Loc,
        is_leaf: impl Fn(&Class) -> bool,
    ) -> Result<Vec<Part>, Fault> {
        let mut found = BTreeMap::new();
        while let Some(class) = open.pop() {
            if found.insert(class.id, class.clone()).is_some() || is_leaf(&class) {
                continue;
            }
            match &class.form {
                Form::Compose(_, inputs)
                | Form::Feedback(_, inputs, _)
                | Form::ComposeBags(_, inputs) => open.extend_from_slice(inputs),
                Form::State(_, state) => open.extend(state.pairs.iter().map(|(_, x)| x.clone())),
                Form::Parallel(x, y) | Form::Otherwise(x, y) => open.extend([x.clone(), y.clone()]),
                Form::Delegate(x, _) | Form::Prior(x) | Form::Skip(x) | Form::Default(x, _) => {
                    open.push(x.clone());
                }
                Form::At(x, ls) if self.is_among(loc, ls, &class)? => {
                    open.push(self.inner_class(x, &class)?);
                }
                Form::OnLoc(inner) => open.push(self.class_for_location(inner, &class, loc)?),
                Form::At(..) | Form::Null | Form::Base(_) | Form::Verify(_) | Form::Output(_) => {}
                Form::Until(..) | Form::Once(_) | Form::Recursive(..) | Form::Simulated(..) => {}
            }
        }
        Ok(found.into_values().collect())
    }

    /// Returns whether `place` is the span of an expression in a user's definition that the main
    /// class uses.
    fn is_used_by_main(&self, place: Span) -> bool {
        let hir = self.hir();
        let mut has = false;
        for id in
            hir.definitions_used_by(&hir.main).into_iter().filter(|id| id.0 >= hir.library as u32)
        {
            hir[id].body.for_each_subexpr(&mut |part| has |= part.span == place);
        }
        has
    }
}

/// Returns whether two classes come from the same declaration with equal arguments, or `None` if
/// that is unknown. All classes of a `process` have its span, including the class that stands for a
/// process that sends nothing.
fn is_same_state(one: &Class, other: &Class) -> Option<bool> {
    // Two includes of a file have the same spans, but different variables.
    let is_one_include = || match (&one.form, &other.form) {
        (Form::State(_, one), Form::State(_, other)) => one.init == other.init,
        (_, other) => matches!(other, Form::ComposeBags(..)),
    };
    if one.id == other.id || one.span != other.span || !is_one_include() {
        return Some(one.id == other.id);
    }
    let is_equal = |local| match one.env.get(local).zip(other.env.get(local)) {
        Some((one, other)) => are_equal_arguments(&one, &other),
        None => Some(false),
    };
    let arguments: Vec<Option<bool>> = one.env.locals().map(is_equal).collect();
    if arguments.contains(&Some(false)) {
        return Some(false);
    }
    (!arguments.contains(&None)).then_some(true)
}

/// Returns whether two arguments are equal, or `None` if that is unknown. Different expressions may
/// denote the same function or class.
fn are_equal_arguments(one: &Meaning, other: &Meaning) -> Option<bool> {
    match (one, other) {
        (Meaning::Class(one), Meaning::Class(other)) => match (&one.form, &other.form) {
            (Form::Base(one), Form::Base(other)) => Some(one == other),
            _ => (one.id == other.id).then_some(true),
        },
        (Meaning::Closure(one), Meaning::Closure(other)) => (Arc::ptr_eq(&one.code, &other.code)
            && one.env.address() == other.env.address())
        .then_some(true),
        _ => Some(structure(one)? == structure(other)?),
    }
}
