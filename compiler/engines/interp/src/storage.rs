//! Stores and restores the states of interpreted processes, in the form that
//! [`evc_ir::storage`] describes.

use evc_runtime::typed_wire::TypedWire;
use evc_runtime::wire::{self, Reader, WireError};

use crate::execution::compiled::Compiled;
use crate::execution::instance::Instance;
use crate::execution::instance::group::Group;
use crate::stored::Stored;

/// Appends the encoded variables and spawned machines of `instance` to `out`.
pub(crate) fn save(stored: &Stored, instance: &Instance, out: &mut Vec<u8>) {
    for (value, ty) in instance.vars.iter().zip(stored.variable_types(instance.kind)) {
        stored.types.encode(value, ty, out).expect("a variable has a value of its type");
    }
    let groups = instance.groups.iter().zip(stored.groups_in_use(instance.kind));
    for (group, _) in groups.filter(|(_, has_machines)| **has_machines) {
        wire::put_len(group.children().count(), out);
        for child in group.children() {
            let number = stored.storage.kinds.iter().position(|kind| kind.index() == child.kind);
            wire::put_variant(number.expect("it was spawned") as u32, out);
            wire::put_loc(child.loc, out);
            save(stored, child, out);
        }
    }
}

/// Decodes variables and spawned machines from `input` into `instance`, a new machine of the kind
/// that was saved.
///
/// # Errors
/// If the bytes are not those of such a machine.
pub(crate) fn load(
    stored: &Stored,
    compiled: &Compiled,
    instance: &mut Instance,
    input: &mut Reader<'_>,
) -> Result<(), WireError> {
    let types = stored.variable_types(instance.kind).iter();
    instance.vars = types.map(|ty| stored.types.decode(ty, input)).collect::<Result<_, _>>()?;
    instance.groups = compiled.kind(instance.kind).groups.iter().map(Group::new).collect();
    let groups = instance.groups.iter_mut().zip(stored.groups_in_use(instance.kind));
    for (group, _) in groups.filter(|(_, has_machines)| **has_machines) {
        for _ in 0..input.take_len()? {
            let number = input.take_variant()?;
            let kind = stored.storage.kinds.get(number as usize);
            let kind = kind.ok_or(WireError::UnknownVariant(number))?.index();
            let mut child = Instance::empty(kind, input.take_loc()?);
            load(stored, compiled, &mut child, input)?;
            group.spawn(child);
        }
        group.commit();
    }
    Ok(())
}
