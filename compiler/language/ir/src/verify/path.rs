//! What the verifier knows at a place in the code: the locals in scope, and the uses of variables
//! on the way there.

use std::collections::BTreeSet;

use crate::system::{LocalId, VarId};

type Checked = Result<(), String>;

/// The state of the verifier within an action, a function, or the creation of a machine.
#[derive(Debug, Default)]
pub(super) struct Path {
    /// The state of each local that has been bound, by its index.
    bindings: Vec<Binding>,
    /// The locals in scope, the innermost last.
    scope: Vec<LocalId>,
    /// The uses of variables on some path to this place.
    pub uses: Uses,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Binding {
    None,
    InScope,
    Ended,
}

/// The variables that have been set, and those that have been read after the event.
#[derive(Clone, Debug, Default)]
pub(super) struct Uses {
    pub set: BTreeSet<VarId>,
    pub read_after: BTreeSet<VarId>,
}

impl Path {
    /// Binds a local of the table until the end of the current scope.
    pub fn bind(&mut self, id: LocalId) -> Checked {
        self.bindings.resize(self.bindings.len().max(id.index() + 1), Binding::None);
        self.scope.push(id);
        match self.mark(id, Binding::InScope) {
            Binding::None => Ok(()),
            Binding::InScope | Binding::Ended => Err("a local is bound twice".to_owned()),
        }
    }

    /// Whether a local can be read here.
    pub fn is_in_scope(&self, id: LocalId) -> bool {
        self.bindings.get(id.index()) == Some(&Binding::InScope)
    }

    /// Checks code whose bindings end with it.
    pub fn scoped(&mut self, check: impl FnOnce(&mut Self) -> Checked) -> Checked {
        let outside = self.scope.len();
        let checked = check(self);
        while let Some(id) = self.scope.get(outside..).and_then(<[_]>::last).copied() {
            self.scope.pop();
            self.mark(id, Binding::Ended);
        }
        checked
    }

    /// Checks branches of which one runs, each in a scope of its own.
    pub fn alternatives<T>(
        &mut self,
        branches: impl IntoIterator<Item = T>,
        check: impl Fn(T, &mut Self) -> Checked,
    ) -> Checked {
        let mut all = Uses::default();
        let before = self.uses.clone();
        for branch in branches {
            self.scoped(|path| check(branch, path))?;
            let mut after = std::mem::replace(&mut self.uses, before.clone());
            all.set.append(&mut after.set);
            all.read_after.append(&mut after.read_after);
        }
        self.uses = all;
        Ok(())
    }

    /// Changes the state of a local, and returns the one before.
    fn mark(&mut self, id: LocalId, binding: Binding) -> Binding {
        std::mem::replace(self.bindings.get_mut(id.index()).expect("it has a state"), binding)
    }
}
