//! Rewrites finished code into the shorter forms that a programmer would choose.

use quote::ToTokens;
use syn::visit_mut::{self, VisitMut};
use syn::{BinOp, Block, Expr, ExprIf, ExprMatch, File, Pat, Stmt, UnOp, parse_quote};

/// Applies the idioms everywhere.
pub fn apply(file: &mut File) {
    Idioms.visit_file_mut(file);
}

struct Idioms;

impl VisitMut for Idioms {
    fn visit_expr_mut(&mut self, expr: &mut Expr) {
        visit_mut::visit_expr_mut(self, expr);
        let shorter = match expr {
            Expr::If(conditional) => {
                flatten(conditional);
                extremum(conditional)
            }
            Expr::Match(choice) => option_method(choice),
            Expr::Paren(around) if is_call(&around.expr) => Some((*around.expr).clone()),
            Expr::Unary(negation) if matches!(negation.op, UnOp::Not(_)) => {
                opposite(&negation.expr)
            }
            _ => None,
        };
        if let Some(shorter) = shorter {
            *expr = shorter;
        }
    }

    fn visit_stmt_mut(&mut self, stmt: &mut Stmt) {
        visit_mut::visit_stmt_mut(self, stmt);
        let shorter = match stmt {
            Stmt::Expr(expr, Some(_)) => conditional_assignment(expr),
            Stmt::Expr(expr, None) => results_in_branches(expr),
            _ => None,
        };
        if let Some(shorter) = shorter {
            *stmt = Stmt::Expr(shorter, None);
        }
    }
}

fn is_call(expr: &Expr) -> bool {
    matches!(expr, Expr::MethodCall(_) | Expr::Call(_))
}

fn text(code: &impl ToTokens) -> String {
    code.to_token_stream().to_string()
}

/// The expression of a block that has nothing else.
fn only(block: &Block) -> Option<&Expr> {
    if let [Stmt::Expr(only, None)] = &block.stmts[..] { Some(only) } else { None }
}

fn unbraced(expr: &Expr) -> &Expr {
    if let Expr::Block(block) = expr { only(&block.block).unwrap_or(expr) } else { expr }
}

/// Whether an expression is a literal, a variable or a field, which has no effect.
fn is_simple(expr: &Expr) -> bool {
    match expr {
        Expr::Field(field) => is_simple(&field.base),
        _ => matches!(expr, Expr::Lit(_) | Expr::Path(_)),
    }
}

/// `else if` for `else { if }`, `if a && b` for `if a { if b }`, and no test of a constructor
/// directly around a match on it.
fn flatten(outer: &mut ExprIf) {
    if let Some((_, otherwise)) = &mut outer.else_branch {
        if let inner @ Expr::If(_) = unbraced(otherwise) {
            **otherwise = inner.clone();
        }
        return;
    }
    let Some(Expr::If(inner @ ExprIf { else_branch: None, .. })) = only(&outer.then_branch) else {
        return;
    };
    let condition = match (&*outer.cond, &*inner.cond) {
        (test, Expr::Let(binding)) => {
            let (Pat::TupleStruct(variant), Expr::Reference(place)) =
                (&*binding.pat, &*binding.expr)
            else {
                return;
            };
            let constructor = &variant.path;
            let place = &place.expr;
            if text(test) != text(&quote::quote!(matches!(#place, #constructor(_)))) {
                return;
            }
            inner.cond.clone()
        }
        (Expr::Let(_), _) => return,
        (first, second) => Box::new(conjunction(first.clone(), second.clone())),
    };
    *outer = ExprIf { cond: condition, ..inner.clone() };
}

/// `first && second`. Printing adds the parentheses that it needs.
fn conjunction(first: Expr, second: Expr) -> Expr {
    match second {
        Expr::Binary(both) if matches!(both.op, BinOp::And(_)) => {
            conjunction(conjunction(first, *both.left), *both.right)
        }
        second => Expr::Binary(syn::ExprBinary {
            attrs: Vec::new(),
            left: first.into(),
            op: parse_quote!(&&),
            right: second.into(),
        }),
    }
}

/// `i64::max(a, b)` for `if a > b { a } else { b }`. Only integers have such comparisons.
fn extremum(conditional: &ExprIf) -> Option<Expr> {
    let Expr::Binary(syn::ExprBinary { left, op, right, .. }) = &*conditional.cond else {
        return None;
    };
    let yes = only(&conditional.then_branch)?;
    let no = unbraced(&conditional.else_branch.as_ref()?.1);
    match op {
        _ if !is_simple(yes)
            || !is_simple(no)
            || text(left) != text(yes)
            || text(right) != text(no) =>
        {
            None
        }
        BinOp::Gt(_) => Some(parse_quote!(i64::max(#left, #right))),
        BinOp::Lt(_) => Some(parse_quote!(i64::min(#left, #right))),
        _ => None,
    }
}

/// `unwrap_or` for a match that gives a copied value or a simple default.
fn option_method(choice: &ExprMatch) -> Option<Expr> {
    let (Expr::MethodCall(option), [some, none]) = (&*choice.expr, &choice.arms[..]) else {
        return None;
    };
    let Pat::TupleStruct(pattern) = &some.pat else { return None };
    let [value, default] = [some, none].map(|arm| unbraced(&arm.body));
    let is_it = option.method == "copied"
        && is_simple(value)
        && is_simple(default)
        && text(&pattern.elems) == text(value);
    is_it.then(|| parse_quote!(#option.unwrap_or(#default)))
}

/// `x.is_none()` for the negation of `x.is_some()`.
fn opposite(negated: &Expr) -> Option<Expr> {
    let Expr::MethodCall(call) = negated else { return None };
    (call.method == "is_some").then(|| {
        Expr::MethodCall(syn::ExprMethodCall { method: parse_quote!(is_none), ..call.clone() })
    })
}

/// `if c { x = a; }` for `x = if c { a } else { x };`.
fn conditional_assignment(expr: &Expr) -> Option<Expr> {
    let Expr::Assign(syn::ExprAssign { left, right, .. }) = expr else { return None };
    let Expr::If(conditional) = &**right else { return None };
    let new = only(&conditional.then_branch)?;
    let old = unbraced(&conditional.else_branch.as_ref()?.1);
    let is_it = is_simple(old) && text(left) == text(old) && text(new) != text(old);
    is_it.then(|| {
        Expr::If(ExprIf {
            then_branch: parse_quote!({ #left = #new; }),
            else_branch: None,
            ..conditional.clone()
        })
    })
}

/// A conditional or a match with a `Result` in each branch, for one inside `Ok`.
fn results_in_branches(expr: &Expr) -> Option<Expr> {
    let Expr::Call(call) = expr else { return None };
    let value @ (Expr::If(_) | Expr::Match(_)) = call.args.first()? else { return None };
    (text(&call.func) == "Ok").then(|| {
        let mut value = value.clone();
        make_result(&mut value);
        value
    })
}

fn make_result(value: &mut Expr) {
    let of_block = |block: &mut Block| match block.stmts.last_mut() {
        Some(Stmt::Expr(last, None)) => make_result(last),
        Some(last) => *last = Stmt::Expr(parse_quote!(Ok(#last)), None),
        None => panic!("a branch has a value"),
    };
    match value {
        Expr::If(ExprIf { then_branch, else_branch: Some((_, otherwise)), .. }) => {
            of_block(then_branch);
            make_result(otherwise);
        }
        Expr::Match(choice) => choice.arms.iter_mut().for_each(|arm| make_result(&mut arm.body)),
        Expr::Block(block) => of_block(&mut block.block),
        Expr::Try(attempt) => *value = (*attempt.expr).clone(),
        _ => *value = parse_quote!(Ok(#value)),
    }
}
