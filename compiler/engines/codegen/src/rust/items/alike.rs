//! Finds code with the same behaviour in different actions of a machine.
//!
//! A class that observes two messages is a part of the actions of both. If these actions do nothing
//! else, they get one method.

use std::collections::BTreeMap;

use evc_base::Span;
use evc_ir::{Action, Origin, Pat, Stmt, StmtKind, Trigger, Ty, locals, visit};
use proc_macro2::Ident;
use syn::ext::IdentExt;

use crate::rust::machine_context::MachineContext;
use crate::rust::order::Next;

/// The maximum number of message names that are joined into the name of a shared method.
const NAMES_MAX: usize = 3;

/// Everything that determines how the code for some statements behaves. Statements with equal
/// behaviour can share a method.
#[derive(PartialEq)]
pub struct Behaviour {
    /// The code with its trigger, source locations and names of locals erased.
    code: Action,
    /// The source location of each expression or statement, if a run-time error may report it.
    sites: Vec<Option<Span>>,
    /// For each block, the position at which it steps a group [ahead](crate::rust::order), if any.
    aheads: Vec<Option<usize>>,
}

impl<'a> MachineContext<'a> {
    /// Finds the actions that behave alike, and returns the name of their shared method for each
    /// trigger, such as `ping_or_pong`.
    pub fn name_merged_methods(self) -> BTreeMap<Trigger, Ident> {
        let mut classes: Vec<(_, Vec<Trigger>)> = Vec::new();
        for action in self.event_actions().filter(|action| !action.body.is_empty()) {
            let key = (self.read_body_type(action), self.behaviour_of_action(action));
            match classes.iter_mut().find(|(other, _)| *other == key) {
                Some((_, triggers)) => triggers.push(action.trigger),
                None => classes.push((key, vec![action.trigger])),
            }
        }
        let mut taken = self.taken_method_names();
        let mut methods = BTreeMap::new();
        for (_, triggers) in classes.into_iter().filter(|(_, triggers)| triggers.len() > 1) {
            let words =
                triggers.iter().map(|trigger| self.method_name(*trigger).unraw().to_string());
            let mut words: Vec<_> = words.collect();
            if words.len() > NAMES_MAX {
                words.splice(1.., ["others".to_owned()]);
            }
            let name = taken.claim_snake_case(&words.join("_or_"));
            methods.extend(triggers.into_iter().map(|trigger| (trigger, name.clone())));
        }
        methods
    }

    /// Returns the type of the message body, if `action` reads that body.
    fn read_body_type(self, action: &Action) -> Option<&'a Ty> {
        let Trigger::Receive(id) = action.trigger else { return None };
        (action.pattern != Pat::Wild).then(|| &self.context.system[id].ty)
    }

    /// Returns the behaviour of a whole action, including its guard.
    fn behaviour_of_action(self, action: &Action) -> Behaviour {
        let mut behaviour = self.normalise_behaviour(action.clone(), &action.body);
        behaviour
            .sites
            .extend(action.guard.iter().flat_map(|it| self.context.facts.fault_sites(it)));
        behaviour
    }

    /// Returns the behaviour of `block`, which is a part of `action` and must have no free locals.
    pub fn behaviour_of_block(self, action: &Action, block: &[Stmt]) -> Behaviour {
        let code = Action {
            trigger: action.trigger,
            pattern: Pat::Wild,
            guard: None,
            key: Vec::new(),
            locals: action.locals.clone(),
            body: block.to_vec(),
        };
        self.normalise_behaviour(code, block)
    }

    /// Normalises `code` into a `Behaviour`. The body of `code` is a copy of `original`, which is
    /// needed because the analyses have no results for the copy.
    fn normalise_behaviour(self, mut code: Action, original: &[Stmt]) -> Behaviour {
        let trigger = std::mem::replace(&mut code.trigger, Trigger::Other);
        let ahead = |block: &[Stmt]| {
            self.execution_order(block, trigger)
                .iter()
                .position(|next| matches!(next, Next::Ahead(_)))
        };
        let mut sites = Vec::new();
        let mut aheads = vec![ahead(original)];
        visit::each_stmt(original, &mut |stmt| {
            sites.push(match &stmt.kind {
                StmtKind::Send { delay: Some(delay), .. }
                    if self.context.facts.is_non_negative_delay(delay) =>
                {
                    None
                }
                StmtKind::Send { delay: Some(cited), .. } | StmtKind::Perform(cited) => {
                    Some(cited.span)
                }
                StmtKind::InPlace(_) => Some(stmt.span),
                _ => None,
            });
            sites.extend(
                visit::exprs(stmt).into_iter().flat_map(|it| self.context.facts.fault_sites(it)),
            );
            aheads.extend(visit::blocks(stmt).into_iter().map(ahead));
        });
        locals::compact_locals(&mut code);
        code.locals.clear();
        let anywhere = self.machine.placement.span;
        visit::each_stmt_mut(&mut code.body, &mut |stmt| stmt.span = anywhere);
        visit::each_in_action_mut(&mut code, &mut |part| {
            part.span = anywhere;
            part.origin = Origin::Derived;
        });
        Behaviour { code, sites, aheads }
    }
}
