//! Placement: the nodes at which the main class runs a state.
//!
//! The equations give a class values at each location. These are the values of a real process only
//! if that process has the state from its first event to its last. A state that no process has is
//! an auxiliary variable: it only records events for a claim.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use evc_base::{Span, joined};
use evc_hir::{Direction, MessageId};
use evc_runtime::{Fault, Loc, Value};

use crate::equality::structure;
use crate::heard::places_in;
use crate::meaning::{Class, Form, Meaning, Part};
use crate::past::Past;
use crate::{Reference, stack};

/// The arguments of a state. A function or a class is `None`.
type Arguments = Vec<Option<Value>>;

/// One use of the definition of a state by the process of a node.
#[derive(PartialEq)]
pub struct StateInstance {
    arguments: Arguments,
    /// Whether an `until` or a `Once` around the state can end it.
    can_end: bool,
}

/// How a node has a state, or a composition of states.
pub(crate) struct Placement {
    pub presence: Presence,
    /// The numbers of the composed states that only other nodes run, but whose messages the node
    /// handles, with their places. They are computed like auxiliary variables.
    pub foreign_states: BTreeMap<u32, Span>,
}

/// The states in the class of a global invariant that some of its nodes do not run, although these
/// nodes handle their messages.
pub struct ForeignStates {
    /// The class, as the invariant spells it.
    pub(crate) class: String,
    /// The place of each such state in the text, with these nodes.
    pub places: BTreeMap<Span, BTreeSet<Loc>>,
}

impl ForeignStates {
    /// Returns the line below a verdict that rests on the computed values of these states.
    pub fn remark(&self) -> String {
        let Self { class, .. } = self;
        let nodes = self.node_names();
        format!("at {nodes}, evc has computed a state in `{class}` that `main` does not run there")
    }

    /// Says why there is no verdict if it may change when these states keep their initial values.
    pub fn refusal(&self) -> String {
        format!(
            "the verdict depends on a state in `{}` that `main` does not run at {}: give that state \
             its nodes and a default, as in `(X @ nodes) ? (\\slf. {{0}})`",
            self.class,
            self.node_names()
        )
    }

    /// Names the nodes, as in `` `a` and `b` ``.
    fn node_names(&self) -> String {
        let nodes: BTreeSet<&Loc> = self.places.values().flatten().collect();
        joined(&nodes.into_iter().map(|node| format!("`{node}`")).collect::<Vec<_>>())
    }
}

/// Whether a node has a state, or a composition of states. Later variants take precedence.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Presence {
    /// Only other nodes run it, or none.
    Absent,
    /// The node runs it, or it is an auxiliary variable.
    Present,
    /// It is an auxiliary variable that records outputs, which arrive at clients.
    External,
    /// The node runs it with arguments that may be others.
    Doubtful,
    /// The node has it only in a sub-process, in a simulated location, or until some event.
    Transient,
}

impl Reference {
    /// The arguments of the [instances](Self::state_instances) of a state. A function or a class is
    /// `None`, and only lists with such an argument repeat.
    ///
    /// # Errors
    /// A fault while the locations of classes are computed.
    pub fn state_arguments(&self, node: Loc, place: Span) -> Result<Vec<Arguments>, Fault> {
        let mut found = Vec::new();
        for StateInstance { arguments, .. } in self.state_instances(node, place)? {
            if arguments.contains(&None) || !found.contains(&arguments) {
                found.push(arguments);
            }
        }
        Ok(found)
    }

    /// The instances that a node runs of the state that is defined at a place, from the first
    /// event of the node on. Only instances with a function or a class as an argument repeat.
    ///
    /// # Errors
    /// A fault while the locations of classes are computed.
    pub fn state_instances(&self, node: Loc, place: Span) -> Result<Vec<StateInstance>, Fault> {
        let mut found = Vec::new();
        let mut seen = BTreeSet::new();
        let mut open = self.running(node)?.unwrap_or_default();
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
            open.extend(stack::ample_at(node, || self.parts(ending, node, |_| false))?);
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

    /// The placement of a state, or of a composition of states, at each location with a process.
    pub(crate) fn placement(
        &self,
        class: &Part,
        locs: BTreeSet<Loc>,
    ) -> Result<BTreeMap<Loc, Placement>, Fault> {
        let mut processes = BTreeMap::new();
        for loc in locs {
            processes.extend(self.running(loc)?.map(|running| (loc, running)));
        }
        let anywhere: Vec<&Part> = processes.values().flatten().collect();
        let is_state = |part: &Class| matches!(part.form, Form::State(..));
        let mut placement = BTreeMap::new();
        for (node, running) in &processes {
            let mut presences = Vec::new();
            let mut foreign_states = BTreeMap::new();
            let parts = self.parts(vec![class.clone()], *node, is_state)?;
            for state in parts.iter().filter(|part| is_state(part)) {
                let presence = self.presence(state, running, &anywhere);
                let is_input = |part: &Part| match part.form {
                    Form::Base(id) | Form::Verify(id) => self.hears(state, self.header(id)),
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

    /// The presence of one state at a node, given the classes that run there and `anywhere`.
    fn presence(&self, state: &Class, running: &[Part], anywhere: &[&Part]) -> Presence {
        let is_it = |other: &Part| are_one_state(state, other);
        let ends = |class: &&Part| {
            use Form::{Delegate, Once, Recursive, Simulated, Until};
            matches!(class.form, Until(..) | Once(_) | Simulated(..) | Delegate(..) | Recursive(..))
        };
        let is_run = |other: &Part| is_it(other) == Some(true);
        let is_unused = || !anywhere.iter().copied().any(is_run) && !self.main_has(state.span);
        let is_output = |id: MessageId| {
            let handles = |class: &&Part| matches!(class.form, Form::Base(it) if it == id);
            self.hir()[id].direction == Direction::Output && !anywhere.iter().any(handles)
        };
        let mut messages = (0..).map(MessageId).take(self.hir().messages.len());
        let hears_output = messages.any(|id| is_output(id) && self.hears(state, self.header(id)));
        let auxiliary = if hears_output { Presence::External } else { Presence::Present };
        if running.iter().any(is_run) {
            Presence::Present
        } else if is_unused() {
            auxiliary
        } else if places_in(self, running.iter().filter(ends))
            .iter()
            .any(|it| it.contains(state.span))
        {
            Presence::Transient
        } else if running.iter().any(|other| is_it(other).is_none()) {
            Presence::Doubtful
        } else if anywhere.iter().any(|other| other.span == state.span)
            && anywhere.iter().all(|other| is_it(other) == Some(false))
        {
            // The main class gives the definition only other arguments.
            auxiliary
        } else {
            Presence::Absent
        }
    }

    /// The classes that the process of a location evaluates at all its events; `None` if there is
    /// no process.
    fn running(&self, loc: Loc) -> Result<Option<Vec<Part>>, Fault> {
        if Past::new(loc).install(self)? {
            return Ok(None);
        }
        stack::ample_at(loc, || {
            let roots = [&[self.main()?], &self.offering()?[..]].concat();
            self.parts(roots, loc, |_| false).map(Some)
        })
    }

    /// Some classes and their parts at a location, as far as these see the same events.
    fn parts(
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
                    open.push(self.there(x, &class)?);
                }
                Form::OnLoc(inner) => open.push(self.on_loc(inner, &class, loc)?),
                Form::At(..) | Form::Null | Form::Base(_) | Form::Verify(_) | Form::Output(_) => {}
                Form::Until(..) | Form::Once(_) | Form::Recursive(..) | Form::Simulated(..) => {}
            }
        }
        Ok(found.into_values().collect())
    }

    /// Whether a place is in a definition of the user's that the main class uses.
    fn main_has(&self, place: Span) -> bool {
        let hir = self.hir();
        let mut has = false;
        for id in hir.definitions_in(&hir.main).into_iter().filter(|id| id.0 >= hir.library as u32)
        {
            hir[id].body.each(&mut |part| has |= part.span == place);
        }
        has
    }
}

/// Whether two classes come from one declaration with equal arguments, if that is known. The
/// classes of a `process` have its place, also the one that stands for a process which sends
/// nothing.
fn are_one_state(one: &Class, other: &Class) -> Option<bool> {
    // Two includes of a file have the same places, but different variables.
    let is_one_include = || match (&one.form, &other.form) {
        (Form::State(_, one), Form::State(_, other)) => one.init == other.init,
        (_, other) => matches!(other, Form::ComposeBags(..)),
    };
    if one.id == other.id || one.span != other.span || !is_one_include() {
        return Some(one.id == other.id);
    }
    let is_equal = |local| match one.env.get(local).zip(other.env.get(local)) {
        Some((one, other)) => are_equal(&one, &other),
        None => Some(false),
    };
    let arguments: Vec<Option<bool>> = one.env.locals().map(is_equal).collect();
    if arguments.contains(&Some(false)) {
        return Some(false);
    }
    (!arguments.contains(&None)).then_some(true)
}

/// Whether two arguments are equal, if that is known. Two texts may denote one function or class.
fn are_equal(one: &Meaning, other: &Meaning) -> Option<bool> {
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
