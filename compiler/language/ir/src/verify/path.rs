//! The verifier's state at a point in the code: the locals in scope, and how variables were used on
//! the way there.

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
    /// The uses of variables on any path to the current point.
    pub uses: Uses,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Binding {
    None,
    InScope,
    Ended,
}

/// The variables that have been set, and the variables whose value after the event has been read.
#[derive(Clone, Debug, Default)]
pub(super) struct Uses {
    pub set: BTreeSet<VarId>,
    pub read_after: BTreeSet<VarId>,
}

impl Path {
    /// Brings the local `id` into scope until the current scope ends. Returns an error if it has
    /// been bound before.
    pub fn bind(&mut self, id: LocalId) -> Checked {
        self.bindings.resize(self.bindings.len().max(id.index() + 1), Binding::None);
        self.scope.push(id);
        match self.replace_binding(id, Binding::InScope) {
            Binding::None => Ok(()),
            Binding::InScope | Binding::Ended => Err("a local is bound twice".to_owned()),
        }
    }

    /// Returns whether the local `id` can be read at the current point.
    pub fn is_in_scope(&self, id: LocalId) -> bool {
        self.bindings.get(id.index()) == Some(&Binding::InScope)
    }

    /// Runs `check` in a nested scope. The locals that it binds go out of scope afterwards.
    pub fn check_in_scope(&mut self, check: impl FnOnce(&mut Self) -> Checked) -> Checked {
        let outside = self.scope.len();
        let checked = check(self);
        while let Some(id) = self.scope.get(outside..).and_then(<[_]>::last).copied() {
            self.scope.pop();
            self.replace_binding(id, Binding::Ended);
        }
        checked
    }

    /// Runs `check` on each of the mutually exclusive `branches`, in a scope of its own, and merges
    /// their uses of variables.
    pub fn check_branches<T>(
        &mut self,
        branches: impl IntoIterator<Item = T>,
        check: impl Fn(T, &mut Self) -> Checked,
    ) -> Checked {
        let mut all = Uses::default();
        let before = self.uses.clone();
        for branch in branches {
            self.check_in_scope(|path| check(branch, path))?;
            let mut after = std::mem::replace(&mut self.uses, before.clone());
            all.set.append(&mut after.set);
            all.read_after.append(&mut after.read_after);
        }
        self.uses = all;
        Ok(())
    }

    /// Sets the state of the local `id` to `binding`, and returns its previous state.
    fn replace_binding(&mut self, id: LocalId, binding: Binding) -> Binding {
        std::mem::replace(self.bindings.get_mut(id.index()).expect("it has a state"), binding)
    }
}
