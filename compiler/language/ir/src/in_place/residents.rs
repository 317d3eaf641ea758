//! Finds *resident* parameters: records that a function stores in a payload or a map entry of its
//! target, without reading what was there.
//!
//! `advance office s = … {s with role := Leader office} …` has the same result if its caller stores
//! the office. The caller can then update the office where it is, and the procedure reads it there.

use super::body::{Edited, Program};
use super::origins::threaded_state_param;
use crate::expr::{Expr, ExprKind};
use crate::place::{Place, Selector};
use crate::system::{Edit, Function, FunctionId, LocalId, Resident};
use crate::ty::Ty;
use crate::{moves, visit};

impl Program<'_> {
    /// Returns the resident parameter of the function `id`, if any: a large record that the
    /// function stores in a payload or a map entry of its state.
    pub fn find_resident_param(&self, id: FunctionId) -> Option<Resident> {
        let function = &self.system[id];
        if function.is_recursive {
            return None;
        }
        let target = threaded_state_param(function)?;
        let ty = function.locals.get(target.index())?.ty.clone();
        let containers = leaf_fields(Expr::new(ExprKind::Local(target), ty, function.span));
        let params = function.locals.iter().take(function.params).zip((0..).map(LocalId));
        params.filter(|(local, _)| local.ty.is_large_record()).find_map(|(local, param)| {
            let mut reached =
                containers.iter().filter(|it| self.can_update_part_in_place(&it.ty, &local.ty));
            let place = reached.find_map(|container| match &container.ty {
                Ty::Map(_, value) if **value == local.ty => {
                    self.replaced_entry(function, container, param)
                }
                _ => self.replaced_payload(function, container, &local.ty),
            })?;
            Some(Resident { param, place })
        })
    }

    /// Returns the only payload of type `ty` in `container`, provided that `function` never reads
    /// the container, and thus replaces it.
    fn replaced_payload(&self, function: &Function, container: &Expr, ty: &Ty) -> Option<Expr> {
        let types =
            (0..).map_while(|at| self.system.type_of_part(&container.ty, Selector::Payload(at)));
        let numbers: Vec<_> = types.zip(0..).filter(|(it, _)| *it == ty).collect();
        let [(_, number)] = numbers[..] else { return None };
        (self.count_overlapping_reads(function, container) == 0)
            .then(|| container.clone().select_payload(number, ty))
    }

    /// Returns the entry of `map` in which `function` stores `param`. The function must read the
    /// map only to insert or remove that entry, and the key must be another parameter.
    fn replaced_entry(&self, function: &Function, map: &Expr, param: LocalId) -> Option<Expr> {
        let mut edits = Vec::new();
        visit::each_subexpr(&function.body, &mut |part| {
            edits.extend(Edited::from_value(self, part).filter(|it| it.earlier.is_same(map)));
        });
        let insertion = edits.iter().find(|it| it.edit == Edit::Insert)?;
        let [key, value] = &insertion.operands[..] else { return None };
        let ExprKind::Local(id) = key.kind else { return None };
        let has_key = |it: &&Edited<'_>| it.operands.first().is_some_and(|it| it.is_same(key));
        let is_resident = id.index() < function.params
            && id != param
            && moves::free_locals(value).contains(&param)
            && edits.iter().filter(has_key).count() == self.count_overlapping_reads(function, map);
        is_resident.then(|| map.clone().select_entry(key.clone(), &value.ty))
    }

    /// Returns the number of reads in `function` that overlap `place`.
    fn count_overlapping_reads(&self, function: &Function, place: &Expr) -> usize {
        let place = Place::from_expr(place);
        self.summaries
            .places_read(&function.body)
            .iter()
            .filter(|read| read.overlaps(&place))
            .count()
    }
}

/// Returns a selection of each field of `value` that is not itself a record, descending into nested
/// records. Returns `value` itself if it is not a record.
fn leaf_fields(value: Expr) -> Vec<Expr> {
    let Some(fields) = value.ty.field_names() else { return vec![value] };
    (0..fields.len()).flat_map(|at| leaf_fields(value.clone().select_field(at))).collect()
}
