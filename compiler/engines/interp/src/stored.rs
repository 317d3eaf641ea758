//! The description of the stored states of a system.

use evc_base::SourceMap;
use evc_ir::storage::Storage;
use evc_ir::{GroupId, System, Ty};

use crate::typed::Types;

/// The data needed to store states.
#[derive(Debug)]
pub(crate) struct Stored {
    pub storage: Storage,
    pub types: Types,
    /// The types of the variables of each kind of machine.
    vars: Vec<Vec<Ty>>,
    /// For each group of each kind, whether it can have machines.
    groups: Vec<Vec<bool>>,
}

impl Stored {
    pub fn new(system: &System, sources: &SourceMap) -> Self {
        let machines = system.machines.iter();
        let vars = machines.map(|machine| machine.vars.iter().map(|var| var.ty.clone()).collect());
        let groups = system.machines.iter().map(|machine| {
            let ids = (0..machine.groups.len() as u32).map(GroupId);
            ids.map(|id| !machine.spawned_machines(Some(id)).is_empty()).collect()
        });
        let vars = vars.collect();
        let groups = groups.collect();
        Self {
            storage: Storage::describe(system, sources),
            types: Types::new(system),
            vars,
            groups,
        }
    }

    /// Returns, for each group of machine `kind`, whether it can contain machines.
    pub fn groups_in_use(&self, kind: usize) -> &[bool] {
        self.groups.get(kind).expect("every kind of machine has a list of groups")
    }

    pub fn variable_types(&self, kind: usize) -> &[Ty] {
        self.vars.get(kind).expect("every kind of machine has a list of variables")
    }
}
