//! Mutation of systems: random mistakes that leave them well formed.

use evc_ir::{Binary, Expr, ExprKind, LocalId, Stmt, StmtKind, System, Ty, Unary, visit};
use evc_runtime::rng::Rng;

/// A function that visits all parts of one kind.
type Traversal<T> = fn(&mut System, &mut dyn FnMut(&mut T));

/// A well-formed system that differs from another in one expression or statement.
pub fn mistaken(system: &System, rng: &mut Rng) -> System {
    let in_statement = rng.below(3) == 0;
    loop {
        let mut wrong = system.clone();
        if in_statement {
            change_one(&mut wrong, rng, each_block, change_block)
        } else {
            change_one(&mut wrong, rng, each_expr, change_expr)
        }
        if wrong != *system && evc_ir::verify::verify(&wrong).is_ok() {
            return wrong;
        }
    }
}

/// Changes a random one of the parts that `each` visits.
fn change_one<T>(
    system: &mut System,
    rng: &mut Rng,
    each: Traversal<T>,
    change: fn(&mut T, &mut Rng),
) {
    let mut count = 0;
    each(system, &mut |_| count += 1);
    let chosen = rng.below(count);
    let mut at = 0;
    each(system, &mut |part| {
        if at == chosen {
            change(part, rng);
        }
        at += 1;
    });
}

fn each_expr(system: &mut System, f: &mut dyn FnMut(&mut Expr)) {
    for function in &mut system.functions {
        visit::each_subexpr_mut(&mut function.body, f);
    }
    for machine in &mut system.machines {
        visit::each_subexpr_mut(&mut machine.placement, f);
        let inits = machine.vars.iter_mut().flat_map(|var| &mut var.init);
        for init in inits {
            visit::each_subexpr_mut(init, f);
        }
        for action in &mut machine.actions {
            visit::each_in_action_mut(action, f);
        }
    }
}

fn each_block(system: &mut System, f: &mut dyn FnMut(&mut Vec<Stmt>)) {
    for action in system.machines.iter_mut().flat_map(|machine| &mut machine.actions) {
        f(&mut action.body);
        visit::each_stmt_mut(&mut action.body, &mut |stmt| {
            visit::blocks_mut(stmt).into_iter().for_each(&mut *f);
        });
    }
}

fn change_expr(expr: &mut Expr, rng: &mut Rng) {
    let old = expr.clone();
    match &mut expr.kind {
        ExprKind::Int(value) => *value = value.wrapping_add(1),
        ExprKind::Local(id) => *id = LocalId(rng.below(u64::from(id.0) + 3) as u32),
        ExprKind::When(id) => expr.kind = ExprKind::After(*id),
        ExprKind::After(id) => expr.kind = ExprKind::When(*id),
        ExprKind::And(left, right) => expr.kind = ExprKind::Or(left.clone(), right.clone()),
        ExprKind::Or(left, right) => expr.kind = ExprKind::And(left.clone(), right.clone()),
        ExprKind::If(_, yes, no) | ExprKind::Binary(Binary::Append, yes, no) => {
            std::mem::swap(yes, no);
        }
        ExprKind::Binary(operator, ..) if let Some(other) = neighbour(*operator) => {
            *operator = other;
        }
        ExprKind::List(parts) | ExprKind::Bag(parts) => parts.extend(parts.first().cloned()),
        ExprKind::Tuple(parts) => parts.reverse(),
        _ if old.ty == Ty::Bool => expr.kind = ExprKind::Unary(Unary::Not, old.into()),
        _ if old.ty == Ty::Loc => expr.kind = ExprKind::SelfLoc,
        _ if old.ty == Ty::Int => expr.kind = ExprKind::Int(0),
        // An operand stands for the whole.
        _ => {
            let operand = visit::parts(&old).into_iter().find(|part| part.ty == old.ty);
            if let Some(operand) = operand {
                *expr = operand.clone();
            }
        }
    }
}

/// The operator that is easily written instead of another.
fn neighbour(operator: Binary) -> Option<Binary> {
    Some(match operator {
        Binary::Add => Binary::Subtract,
        Binary::Subtract | Binary::Multiply | Binary::Divide => Binary::Add,
        Binary::Less => Binary::AtMost,
        Binary::AtMost => Binary::Less,
        Binary::Greater => Binary::AtLeast,
        Binary::AtLeast => Binary::Greater,
        Binary::Equal => Binary::Unequal,
        Binary::Unequal => Binary::Equal,
        Binary::Contains | Binary::Cons | Binary::Append => return None,
    })
}

fn change_block(block: &mut Vec<Stmt>, rng: &mut Rng) {
    if block.is_empty() {
        return;
    }
    let at = rng.below(block.len() as u64) as usize;
    let stmt = block.get_mut(at).expect("the index is below the length");
    let old = stmt.clone();
    match (rng.below(7), &mut stmt.kind) {
        (0, _) => block.insert(at, old),
        (1, _) if at > 0 => block.swap(at - 1, at),
        (2, _) => block.push(Stmt { kind: StmtKind::Stop, span: old.span }),
        (3, StmtKind::Send { signed, .. }) => *signed = !*signed,
        (4, StmtKind::Send { delay, .. }) => {
            *delay = Some(Expr::new(ExprKind::Int(1), Ty::Int, old.span));
        }
        (3 | 4, StmtKind::If(_, yes, no)) => std::mem::swap(yes, no),
        _ => drop(block.remove(at)),
    }
}
