//! Parameters that functions take by reference: maps that they only search and records whose fields
//! they only read. These values need not be shared or copied.

use std::collections::BTreeSet;

use evc_ir::{Expr, ExprKind, Function, FunctionId, LocalId, Primitive, Ty, Unary, visit};

use super::types;

/// The parameters that each function takes by reference.
#[derive(Default)]
pub struct Borrowed(Vec<BTreeSet<LocalId>>);

impl Borrowed {
    /// Computes the greatest solution: a function takes a parameter by reference if it only reads
    /// the parameter or passes it on by reference. `loops` says which functions become loops; a
    /// loop cannot assign a new value to a borrowed parameter.
    pub fn new(functions: &[Function], loops: impl Fn(FunctionId) -> bool) -> Self {
        let maps = |function: &Function| {
            let params = function.locals.iter().take(function.params).zip(0..);
            let maps = params.filter(|(local, _)| match &local.ty {
                // A function that makes a record of the same type moves the fields.
                ty @ Ty::Record(..) => !types::is_copy(ty) && !makes(&function.body, ty),
                ty => matches!(ty, Ty::Map(..)),
            });
            maps.map(|(_, index)| LocalId(index)).collect()
        };
        let mut borrowed = Self(functions.iter().map(maps).collect());
        let mut is_done = false;
        while !is_done {
            is_done = true;
            for (index, function) in functions.iter().enumerate() {
                let id = FunctionId(index as u32);
                let all = borrowed.0.get(index).cloned().unwrap_or_default();
                let keeps = |map: &LocalId| {
                    (!loops(id) || !turns(id, *map, &function.body))
                        && borrowed.only_looks(*map, &function.body)
                };
                let kept: BTreeSet<_> = all.iter().copied().filter(keeps).collect();
                is_done &= kept == all;
                borrowed.0.iter_mut().skip(index).take(1).for_each(|entry| entry.clone_from(&kept));
            }
        }
        borrowed
    }

    /// The parameters that a function takes by reference.
    pub fn of(&self, id: FunctionId) -> BTreeSet<LocalId> {
        self.0.get(id.index()).cloned().unwrap_or_default()
    }

    fn only_looks(&self, map: LocalId, expr: &Expr) -> bool {
        let is_it = |expr: &Expr| expr.kind == ExprKind::Local(map);
        match &expr.kind {
            ExprKind::Local(id) => *id != map,
            ExprKind::Unary(Unary::Field(_), record) if is_it(record) => true,
            ExprKind::Primitive(Primitive::MapFind | Primitive::MapSize, args) => {
                let (last, others) = args.split_last().expect("they take a map");
                others
                    .iter()
                    .chain((!is_it(last)).then_some(last))
                    .all(|it| self.only_looks(map, it))
            }
            ExprKind::Invoke(id, args) => {
                let to = self.of(*id);
                args.iter().zip(0..).all(|(arg, index)| match is_it(arg) {
                    true => to.contains(&LocalId(index)),
                    false => self.only_looks(map, arg),
                })
            }
            // The function value may outlive the function.
            ExprKind::Lambda(..) => !visit::any(expr, &|kind| *kind == ExprKind::Local(map)),
            _ => visit::parts(expr).into_iter().all(|part| self.only_looks(map, part)),
        }
    }
}

/// Whether a function applies itself with another value for the parameter `map`.
fn turns(function: FunctionId, map: LocalId, body: &Expr) -> bool {
    visit::any(body, &|kind| match kind {
        ExprKind::Invoke(id, args) if *id == function => {
            args.get(map.index()).is_some_and(|arg| arg.kind != ExprKind::Local(map))
        }
        _ => false,
    })
}

/// Whether an expression writes out a record of a type.
fn makes(body: &Expr, ty: &Ty) -> bool {
    let mut is_made = false;
    visit::each(body, &mut |part| {
        is_made |= matches!(part.kind, ExprKind::Tuple(_)) && part.ty == *ty
    });
    is_made
}
