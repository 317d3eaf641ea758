//! A variable for each field of a state, so that a slice reads and sets only some fields.

use std::collections::{BTreeMap, BTreeSet};

use crate::expr::{Expr, ExprKind, Pat, Unary};
use crate::ids::{LocalId, VarId};
use crate::system::{Action, Function, Machine, Stmt, StmtKind, System};
use crate::ty::Ty;
use crate::visit;

/// The actions of a machine, rewritten for new variables: a variable that holds a record is
/// replaced by one variable for each field, in order.
///
/// A record that is given to a function has `()` in each field that the function does not read. So
/// the actions can be interpreted, but they are not well typed.
#[derive(Clone, Debug)]
pub struct Scattered {
    /// The types of the variables.
    pub vars: Vec<Ty>,
    /// The actions.
    pub actions: Vec<Action>,
}

/// Divides the records of a machine. A record that an action sets to the result of a function stays
/// whole: each of its fields would compute that result.
pub fn scattered(system: &System, machine: &Machine) -> Scattered {
    let mut whole = BTreeSet::new();
    for action in &machine.actions {
        visit::each_stmt(&action.body, &mut |stmt| match &stmt.kind {
            StmtKind::Set(var, value) if !matches!(value.kind, ExprKind::Tuple(_)) => {
                whole.insert(var.index());
            }
            _ => {}
        });
    }
    let mut vars = Vec::new();
    let mut places = Vec::new();
    for (index, var) in machine.vars.iter().enumerate() {
        let first = vars.len() as u32;
        let is_divided = var.ty.fields().is_some() && !whole.contains(&index);
        vars.extend(if is_divided { var.ty.parts() } else { vec![&var.ty] }.into_iter().cloned());
        places.push(Place { first, is_divided });
    }
    let unread = unread(&system.functions);
    let actions = machine.actions.iter().cloned().map(|mut action| {
        let mut scattering =
            Scattering { places: &places, unread: &unread, parts: BTreeMap::new() };
        action.guard.iter_mut().for_each(|guard| scattering.expr(guard));
        scattering.block(&mut action.body);
        action
    });
    Scattered { vars, actions: actions.collect() }
}

/// Where a variable of the machine is among the new ones.
#[derive(Clone, Copy)]
struct Place {
    first: u32,
    is_divided: bool,
}

/// For each function and each of its parameters, the fields that it never reads.
type Unread = Vec<Vec<BTreeSet<usize>>>;

struct Scattering<'a> {
    places: &'a [Place],
    unread: &'a Unread,
    /// The locals that hold a field of a variable.
    parts: BTreeMap<LocalId, Expr>,
}

impl Scattering<'_> {
    fn block(&mut self, block: &mut Vec<Stmt>) {
        for mut stmt in std::mem::take(block) {
            let span = stmt.span;
            visit::exprs_mut(&mut stmt).into_iter().for_each(|expr| self.expr(expr));
            visit::blocks_mut(&mut stmt).into_iter().for_each(|inner| self.block(inner));
            let kinds = match stmt.kind {
                StmtKind::Set(var, value) => updates(self.place(var), value),
                StmtKind::Let(Pat::Tuple(pats), Expr { kind: ExprKind::Tuple(fields), .. })
                    if fields.iter().all(|field| matches!(field.kind, ExprKind::When(_))) =>
                {
                    let all = pats.into_iter().zip(fields);
                    all.filter_map(|(pat, field)| self.definition(pat, field)).collect()
                }
                kind => vec![kind],
            };
            block.extend(kinds.into_iter().map(|kind| Stmt { kind, span }));
        }
    }

    fn place(&self, var: VarId) -> Place {
        *self.places.get(var.index()).expect("verified IR names variables of its machine")
    }

    /// The statement that binds a pattern to a field, if one is needed: a local is replaced by the
    /// field instead.
    fn definition(&mut self, pat: Pat, field: Expr) -> Option<StmtKind> {
        match pat {
            Pat::Wild => None,
            Pat::Local(id) => {
                self.parts.insert(id, field);
                None
            }
            Pat::Tuple(_) => Some(StmtKind::Let(pat, field)),
        }
    }

    fn expr(&self, expr: &mut Expr) {
        visit::parts_mut(expr).into_iter().for_each(|part| self.expr(part));
        match &mut expr.kind {
            ExprKind::Local(id) if let Some(field) = self.parts.get(id) => {
                expr.kind = field.kind.clone();
            }
            &mut ExprKind::When(var) => expr.kind = self.read(var, ExprKind::When, expr),
            &mut ExprKind::After(var) => expr.kind = self.read(var, ExprKind::After, expr),
            ExprKind::Unary(Unary::Field(at), record)
                if let ExprKind::Tuple(fields) = &record.kind
                    && let Some(field) = fields.get(*at as usize)
                    && !record.may_fault() =>
            {
                *expr = field.clone();
            }
            ExprKind::Invoke(id, args) => {
                for (arg, unread) in
                    args.iter_mut().zip(self.unread.get(id.index()).into_iter().flatten())
                {
                    let ExprKind::Tuple(fields) = &mut arg.kind else { continue };
                    for (at, field) in fields.iter_mut().enumerate() {
                        if unread.contains(&at) && !field.may_fault() {
                            *field = Expr::new(ExprKind::Unit, Ty::Unit, arg.span);
                        }
                    }
                }
            }
            _ => {}
        }
    }

    /// The replacement of `expr`, which reads a variable of the machine.
    fn read(&self, var: VarId, read: fn(VarId) -> ExprKind, expr: &Expr) -> ExprKind {
        let Place { first, is_divided } = self.place(var);
        if !is_divided {
            return read(VarId(first));
        }
        let fields = (first..).zip(expr.ty.parts());
        let field = |(var, ty): (u32, &Ty)| Expr::new(read(VarId(var)), ty.clone(), expr.span);
        ExprKind::Tuple(fields.map(field).collect())
    }
}

/// The updates that set a variable of the machine.
fn updates(place: Place, value: Expr) -> Vec<StmtKind> {
    let values = match value.kind {
        ExprKind::Tuple(fields) if place.is_divided => fields,
        _ => vec![value],
    };
    let all = (place.first..).map(VarId).zip(values);
    let changed = all.filter(|(var, value)| value.kind != ExprKind::When(*var));
    changed.map(|(var, value)| StmtKind::Set(var, value)).collect()
}

/// The unread fields, as a greatest fixed point. A function reads a field if it does so itself or
/// passes the record to a function that reads the field.
fn unread(functions: &[Function]) -> Unread {
    let all = |function: &Function| {
        let params = function.locals.iter().take(function.params);
        params.map(|param| (0..param.ty.fields().map_or(0, <[_]>::len)).collect()).collect()
    };
    let mut unread: Unread = functions.iter().map(all).collect();
    loop {
        let before = unread.clone();
        for (function, params) in functions.iter().zip(&mut unread) {
            note_reads(&function.body, &before, params);
        }
        if unread == before {
            return unread;
        }
    }
}

/// Removes each field that an expression reads from `params`, the unread fields of the enclosing
/// function's parameters.
fn note_reads(expr: &Expr, known: &Unread, params: &mut [BTreeSet<usize>]) {
    match &expr.kind {
        _ if let Some(whole) = param(expr, params) => whole.clear(),
        ExprKind::Unary(Unary::Field(at), record) if let Some(fields) = param(record, params) => {
            fields.remove(&(*at as usize));
        }
        ExprKind::Invoke(id, args) => {
            let given = known.get(id.index()).expect("verified IR applies functions of its own");
            for (arg, unread) in args.iter().zip(given) {
                match param(arg, params) {
                    Some(fields) => fields.retain(|at| unread.contains(at)),
                    None => note_reads(arg, known, params),
                }
            }
        }
        _ => visit::parts(expr).into_iter().for_each(|part| note_reads(part, known, params)),
    }
}

/// The entry of the parameter that an expression names.
fn param<'p, T>(expr: &Expr, params: &'p mut [T]) -> Option<&'p mut T> {
    let (ExprKind::Local(id) | ExprKind::Lazy(id)) = expr.kind else { return None };
    params.get_mut(id.index())
}
