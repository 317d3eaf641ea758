//! Deferred changes of the maps in state variables.
//!
//! The old state must outlast every statement that may fail, and it shares its maps with the new
//! state. Changing a shared map would copy a path of its tree. So the new value of a variable gets
//! the old map, and the change is applied when the old state is dropped, or when a statement reads
//! the new value.

use evc_ir::VarId;
use evc_runtime::Value;

/// A deferred change of one map entry, which cannot fail.
#[derive(Debug)]
pub(crate) struct Edit {
    pub target: Target,
    pub key: Value,
    /// The new value of the key; `None` removes it.
    pub value: Option<Value>,
}

/// The place of a map in the state.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Target {
    pub var: VarId,
    /// The component of the variable; `None` if the variable is the map.
    pub component: Option<usize>,
}

impl Edit {
    /// Applies the change to the map in `variable`, the new value of the target variable.
    pub fn apply(self, variable: &mut Value) {
        let map = match self.target.component {
            Some(index) => variable.components_mut().and_then(|all| all.get_mut(index)),
            None => Some(variable),
        };
        let Some(Value::Map(entries)) = map else { panic!("only changes of maps are deferred") };
        match self.value {
            Some(value) => entries.insert(self.key, value),
            None => entries.remove(&self.key),
        };
    }
}
