//! Resident parameters: records that a function stores in a payload or an entry of its target,
//! without a look at what was there.
//!
//! `advance office s = … {s with role := Leader office} …` has the same result if its caller stores
//! the office. The caller can then update the office where it is, and the procedure reads it there.

use super::body::{Edited, Program};
use super::origins::threaded;
use crate::expr::{Expr, ExprKind};
use crate::place::{Place, Selector};
use crate::system::{Edit, Function, FunctionId, LocalId, Resident};
use crate::ty::Ty;
use crate::{moves, visit};

impl Program<'_> {
    /// The resident parameter of a function, if it has one.
    pub fn resident(&self, id: FunctionId) -> Option<Resident> {
        let function = &self.system[id];
        let target = threaded(function).filter(|_| !function.is_recursive)?;
        let ty = function.locals.get(target.index())?.ty.clone();
        let containers = leaves(Expr::new(ExprKind::Local(target), ty, function.span));
        let params = function.locals.iter().take(function.params).zip((0..).map(LocalId));
        params.filter(|(local, _)| local.ty.is_large_record()).find_map(|(local, param)| {
            let mut reached = containers.iter().filter(|it| self.reaches(&it.ty, &local.ty));
            let place = reached.find_map(|container| match &container.ty {
                Ty::Map(_, value) if **value == local.ty => self.entry(function, container, param),
                _ => self.payload(function, container, &local.ty),
            })?;
            Some(Resident { param, place })
        })
    }

    /// The payload of a type in a container that a function never reads, and thus replaces.
    fn payload(&self, function: &Function, container: &Expr, ty: &Ty) -> Option<Expr> {
        let types = (0..).map_while(|at| self.system.part(&container.ty, Selector::Payload(at)));
        let numbers: Vec<_> = types.zip(0..).filter(|(it, _)| *it == ty).collect();
        let [(_, number)] = numbers[..] else { return None };
        (self.reads(function, container) == 0).then(|| container.clone().payload(number, ty))
    }

    /// The entry of a map that a function reads only to insert a parameter or to remove it, always
    /// with another parameter as the key.
    fn entry(&self, function: &Function, map: &Expr, param: LocalId) -> Option<Expr> {
        let mut edits = Vec::new();
        visit::each(&function.body, &mut |part| {
            edits.extend(Edited::of(self, part).filter(|it| it.earlier.is_same(map)));
        });
        let insertion = edits.iter().find(|it| it.edit == Edit::Insert)?;
        let [key, value] = &insertion.operands[..] else { return None };
        let ExprKind::Local(id) = key.kind else { return None };
        let has_key = |it: &&Edited<'_>| it.operands.first().is_some_and(|it| it.is_same(key));
        let is_resident = id.index() < function.params
            && id != param
            && moves::free(value).contains(&param)
            && edits.iter().filter(has_key).count() == self.reads(function, map);
        is_resident.then(|| map.clone().entry(key.clone(), &value.ty))
    }

    /// The number of a function's reads that overlap a place.
    fn reads(&self, function: &Function, place: &Expr) -> usize {
        let place = Place::of(place);
        self.summaries.reads(&function.body).iter().filter(|read| read.overlaps(&place)).count()
    }
}

/// The fields of a record and of the records in it, apart from these records.
fn leaves(value: Expr) -> Vec<Expr> {
    let Some(fields) = value.ty.fields() else { return vec![value] };
    (0..fields.len()).flat_map(|at| leaves(value.clone().field(at))).collect()
}
