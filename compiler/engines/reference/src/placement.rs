//! Placement: the nodes at which the main class runs a state.
//!
//! The equations give a class values at each location. These are the values of a real process only
//! if that process has the state from its first event to its last. A state that no process has is
//! an auxiliary variable: it only records events for a claim.

use std::collections::{BTreeMap, BTreeSet};

use evc_base::Span;
use evc_runtime::{Fault, Loc};

use crate::equality::structure;
use crate::meaning::{Class, Form, Meaning, Part};
use crate::past::Past;
use crate::{Reference, stack};

/// The nodes at which the values of a class are those of real or auxiliary variables.
pub(crate) enum Placement {
    Nodes(BTreeSet<Loc>),
    /// There are none: the main class has one of its states only in a sub-process, in a simulated
    /// location, or until some event.
    Transient,
}

impl Reference {
    /// Whether the process of a node runs the state that is defined at a place, for its whole life.
    ///
    /// # Errors
    /// A fault while the locations of classes are computed.
    pub fn runs_state(&self, node: Loc, place: Span) -> Result<bool, Fault> {
        Ok(self.running(node)?.iter().flatten().any(|class| class.span == place))
    }

    /// The placement of a state, or of a composition of states, among some locations. A node counts
    /// if it runs one of the states. Each node with a process has an auxiliary variable.
    pub(crate) fn placement(&self, class: &Part, locs: BTreeSet<Loc>) -> Result<Placement, Fault> {
        let mut processes = BTreeMap::new();
        for loc in locs {
            processes.extend(self.running(loc)?.map(|running| (loc, running)));
        }
        let everywhere = || processes.values().flatten();
        let is_state = |part: &Class| matches!(part.form, Form::State(..));
        let mut nodes = BTreeSet::new();
        for (node, running) in &processes {
            let mut states = self.parts(vec![class.clone()], *node, is_state)?;
            states.retain(|part| is_state(part));
            let is_transient = |state: &Part| {
                everywhere().all(|other| other.span != state.span) && self.main_has(state.span)
            };
            if states.iter().any(is_transient) {
                return Ok(Placement::Transient);
            }
            let is_here = |state: &Part| {
                let is_it = |other: &Part| are_one_state(state, other);
                running.iter().any(is_it) || !everywhere().any(is_it)
            };
            if states.is_empty() || states.iter().any(is_here) {
                nodes.insert(*node);
            }
        }
        Ok(Placement::Nodes(nodes))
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

/// Whether two classes are known to come from one declaration with equal arguments. The classes of
/// a `process` have its place, also the one that stands for a process which sends nothing.
fn are_one_state(one: &Class, other: &Class) -> bool {
    let is_equal = |local| match (one.env.get(local), other.env.get(local)) {
        (Some(Meaning::Class(one)), Some(Meaning::Class(other))) => one.id == other.id,
        (Some(one), Some(other)) => structure(&one).is_some_and(|it| Some(it) == structure(&other)),
        _ => false,
    };
    // Two includes of a file have the same places, but different variables.
    let is_one_include = || match (&one.form, &other.form) {
        (Form::State(_, one), Form::State(_, other)) => one.init == other.init,
        (_, other) => matches!(other, Form::ComposeBags(..)),
    };
    one.id == other.id
        || one.span == other.span && is_one_include() && one.env.locals().all(is_equal)
}
