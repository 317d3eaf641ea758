//! Last reads of locals, which the texts show as `last_x`.

use evc_ir::expr::{Expr, ExprKind};
use evc_ir::moves::Moves;
use evc_ir::system::{Local, LocalId};
use evc_ir::visit;

use crate::kit::{UNOPTIMISED, lowered, shown};

fn last_reads(text: &str) -> String {
    let mut system = lowered(text, &UNOPTIMISED);
    for action in system.machines.iter_mut().flat_map(|machine| &mut machine.actions) {
        let moves = Moves::in_block(&action.body);
        let mut last = Vec::new();
        visit::each_expr(&action.body, &mut |part| last.push(moves.is_last_read(part)));
        // Every local has a second name, for its last reads.
        let count = action.locals.len() as u32;
        let names = action.locals.clone();
        let names = names.iter().map(|own| format!("last_{}", own.name));
        let second: Vec<_> = names
            .zip(&action.locals)
            .map(|(name, own)| Local { name: name.into(), ty: own.ty.clone() })
            .collect();
        action.locals.extend(second);
        let mut last = last.into_iter();
        let mut rename = |part: &mut Expr| {
            if let (Some(true), ExprKind::Local(id)) = (last.next(), &mut part.kind) {
                *id = LocalId(id.0 + count);
            }
        };
        // Visit in the same order as before.
        visit::each_stmt_mut(&mut action.body, &mut |stmt| {
            for expr in visit::exprs_mut(stmt) {
                visit::each_subexpr_mut(expr, &mut rename);
            }
        });
    }
    shown(&system)
}

#[test]
fn cases() {
    evc_corpus::check("tests/moves", |case| last_reads(case.text()));
}
