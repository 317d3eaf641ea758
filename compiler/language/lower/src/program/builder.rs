//! The code under construction: an action, an initial value or a function.

use std::collections::{BTreeMap, BTreeSet};

use evc_hir as hir;
use evc_ir::{self as ir, Expr, Pat, Ty, VarId};
use smol_str::SmolStr;

use crate::ANONYMOUS;

/// The action, initial value or function under construction.
#[derive(Debug, Default)]
pub(crate) struct ActionBuilder {
    /// Whether it is an action.
    pub at_event: bool,
    /// The message that triggers it.
    pub trigger: Option<hir::MessageId>,
    /// Whether it is a function.
    pub is_function: bool,
    /// Whether it offers actions between events.
    pub is_offer: bool,
    pub locals: Vec<ir::Local>,
    /// The locals for the components of the message body, if a pattern has destructured it.
    pub body: Option<Vec<ir::LocalId>>,
    /// For each state variable, the locals for its components before the event.
    pub when: BTreeMap<VarId, Vec<ir::LocalId>>,
    /// The conditions that hold in the current block.
    pub certain: Vec<Expr>,
    /// The locals for loop elements and for the message body that no source variable has named yet.
    pub elements: BTreeSet<ir::LocalId>,
}

/// The local for the whole message body.
pub(crate) const BODY: ir::LocalId = ir::LocalId(0);

impl ActionBuilder {
    /// Adds a local variable, and returns its id.
    pub fn add_local(&mut self, name: &str, ty: Ty) -> ir::LocalId {
        let id = ir::LocalId(self.locals.len() as u32);
        self.locals.push(ir::Local { name: name.into(), ty });
        id
    }

    /// Renames the local `id` to `name` if it is still anonymous.
    pub fn rename_if_anonymous(&mut self, id: ir::LocalId, name: &str) {
        if let Some(local) = self.locals.get_mut(id.index())
            && local.name == ANONYMOUS
        {
            local.name = name.into();
        }
    }

    /// Renames the local `id` to `name` if it is a loop element or message body that has not been
    /// named yet.
    pub fn name_element(&mut self, id: ir::LocalId, name: &str) {
        if self.elements.remove(&id) {
            let element = self.locals.get_mut(id.index()).expect("an element is a local");
            element.name = name.into();
        }
    }

    /// Creates a builder for a function whose first locals are `params`.
    pub fn for_function(params: &[(SmolStr, Ty)]) -> Self {
        let locals =
            params.iter().map(|(name, ty)| ir::Local { name: name.clone(), ty: ty.clone() });
        Self { locals: locals.collect(), is_function: true, ..Self::default() }
    }
}

/// Returns a tuple pattern that binds `locals`.
pub(crate) fn tuple_pattern(locals: &[ir::LocalId]) -> Pat {
    Pat::Tuple(locals.iter().copied().map(Pat::Local).collect())
}
