//! Updates inside a constructor: in the arm `C x` of a match on `p`, the assignment
//! `p := C {x with f := v}` writes only `f`.

use super::body::{Binding, Body, Edited, as_assignment};
use super::footprint::Footprint;
use crate::borrows::mentions;
use crate::expr::{Expr, ExprKind, Pat, Shape};
use crate::place::{Place, Root};
use crate::simplify::ANONYMOUS;
use crate::system::{Edit, InPlace, LocalId, Payload, Save, Stmt, StmtKind};
use crate::visit;

/// The arm of a match on a mutable place.
struct Arm<'a> {
    matched: &'a Place,
    constructor: &'a str,
    argument: LocalId,
}

impl Body<'_, '_> {
    pub fn update_payloads(&mut self, block: &mut [Stmt]) {
        visit::each_stmt_mut(block, &mut |stmt| {
            let StmtKind::Case(matched, arms) = &mut stmt.kind else { return };
            let Some(matched) = &Place::of(matched) else { return };
            for (shape, body) in arms {
                if let Shape::Data(constructor, Pat::Local(argument)) = shape {
                    self.update_in_arm(&Arm { matched, constructor, argument: *argument }, body);
                }
            }
        });
    }

    /// Replaces the first write of each path to the matched place, if it keeps the constructor.
    fn update_in_arm(&mut self, arm: &Arm<'_>, block: &mut Vec<Stmt>) {
        let writes = |stmt: &Stmt| arm.matched.overlaps(&Footprint::of(self.program, stmt).writes);
        let Some((at, stmt)) = block.iter_mut().enumerate().find(|(_, it)| writes(it)) else {
            return;
        };
        if let StmtKind::If(..) | StmtKind::Case(..) = stmt.kind {
            visit::blocks_mut(stmt).into_iter().for_each(|branch| self.update_in_arm(arm, branch));
        } else if let Some(stmts) = self.writes_in_payload(arm, stmt) {
            block.splice(at..=at, stmts);
        }
    }

    fn writes_in_payload(&mut self, arm: &Arm<'_>, stmt: &Stmt) -> Option<Vec<Stmt>> {
        let system = self.program.system;
        let (place, value) = as_assignment(stmt)?;
        let ExprKind::Data(constructor, new) = &value.kind else { return None };
        let is_recursive = system.any_type(&new.ty, &mut |part| *part == value.ty);
        if Place::of(place)? != *arm.matched || constructor != arm.constructor || is_recursive {
            return None;
        }
        let parts: Vec<(&Expr, Option<u32>)> = match &new.kind {
            ExprKind::Tuple(parts) if new.ty.is_large_record() => {
                parts.iter().zip((0..).map(Some)).collect()
            }
            _ => vec![(new, None)],
        };
        let argument = Place::from(Root::Local(arm.argument));
        let mut definitions = Vec::new();
        let mut writes = Vec::new();
        let mut saves_copy = false;
        for (part, field) in parts {
            let is_old = |it: &Expr| Place::of(it) == Some(argument.join(field.as_slice()));
            let edited = Edited::of(system, part).filter(|edited| is_old(edited.earlier));
            saves_copy |= edited.is_some() || (is_old(part) && !part.ty.is_plain());
            let (edit, mut operands) = match edited {
                Some(Edited { edit, operands, .. }) => (edit, operands),
                None if is_old(part) => continue,
                None => (Edit::Assign, vec![part.clone()]),
            };
            for operand in &mut operands {
                if mentions(operand).iter().any(|read| read.overlaps([&argument, arm.matched])) {
                    let name = field.and_then(|at| new.ty.fields()?.get(at as usize).cloned());
                    let name = name.filter(|_| edit == Edit::Assign).unwrap_or(ANONYMOUS.into());
                    let binding = Binding::new(&mut self.locals, name, operand.clone());
                    *operand = binding.read;
                    definitions.push(binding.definition);
                }
            }
            let payload =
                Some(Payload { constructor: constructor.clone(), ty: new.ty.clone(), field });
            let write = InPlace::Write {
                place: place.clone(),
                payload,
                edit,
                operands,
                save: Save::Needless,
            };
            writes.push(Stmt { kind: StmtKind::InPlace(write), span: stmt.span });
        }
        (saves_copy && !writes.is_empty()).then(|| [definitions, writes].concat())
    }
}
