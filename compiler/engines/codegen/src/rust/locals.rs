//! Names for the locals that a specification does not name: the field that gives the value, or a
//! word for its type.

use std::collections::BTreeMap;

use evc_ir::simplify::ANONYMOUS;
use evc_ir::{Expr, ExprKind, Local, LocalId, Pat, Stmt, StmtKind, System, Ty, Unary, visit};

use super::options;

/// A name for each of the locals of some code. The names need not differ.
pub fn names(system: &System, locals: &[Local], block: &[Stmt], exprs: &[&Expr]) -> Vec<String> {
    let mut fields = BTreeMap::new();
    let mut define = |pat: &Pat, value: &Expr| match (pat, &value.kind) {
        (Pat::Local(id), ExprKind::Unary(Unary::Field(at), record)) => {
            let field = record.ty.fields().and_then(|all| all.get(*at as usize));
            fields.extend(field.map(|field| (*id, field.to_string())));
        }
        (Pat::Tuple(pats), _) => {
            for (pat, field) in pats.iter().zip(value.ty.fields().into_iter().flatten()) {
                if let Pat::Local(id) = pat {
                    fields.insert(*id, field.to_string());
                }
            }
        }
        _ => {}
    };
    visit::each_stmt(block, &mut |stmt| {
        if let StmtKind::Let(pat, value) = &stmt.kind {
            define(pat, value);
        }
    });
    for expr in exprs {
        visit::each(expr, &mut |part| {
            if let ExprKind::Let(pat, value, _) = &part.kind {
                define(pat, value);
            }
        });
    }
    let name = |(local, id): (&Local, LocalId)| match local.name == ANONYMOUS {
        true => fields.remove(&id).unwrap_or_else(|| word(system, &local.ty)),
        false => local.name.to_string(),
    };
    locals.iter().zip((0..).map(LocalId)).map(name).collect()
}

/// A word for a value of a type.
fn word(system: &System, ty: &Ty) -> String {
    let word = match ty {
        _ if *ty == Ty::instruction() => "instruction",
        _ if options::content(ty).is_some() => "found",
        Ty::List(element) | Ty::Bag(element) => {
            let one = word(system, element);
            return if one.ends_with('s') { "list".to_owned() } else { format!("{one}s") };
        }
        Ty::Record(..) => system.records.get(ty).map_or("record", |name| name),
        Ty::Named(name) => name,
        Ty::Bool => "condition",
        Ty::Int | Ty::Real => "number",
        Ty::Str => "text",
        Ty::Tok => "token",
        Ty::Loc => "node",
        Ty::Msg => "message",
        Ty::Tuple(_) => "tuple",
        Ty::Map(..) => "entries",
        Ty::Function(..) => "function",
        Ty::Signed(_) => "signed",
        Ty::Digest => "digest",
        Ty::Unit | Ty::Sum(..) => "value",
    };
    word.to_owned()
}
