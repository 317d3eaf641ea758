//! Splits each state variable of record type into one variable for each field, so that a slice
//! reads and sets only some fields.

use std::collections::{BTreeMap, BTreeSet};

use crate::expr::{Expr, ExprKind, Pat, Unary};
use crate::ids::{LocalId, VarId};
use crate::system::{Action, Function, Machine, Stmt, StmtKind, System};
use crate::ty::Ty;
use crate::visit;

/// The actions of a machine, rewritten for new variables: a variable that holds a record is
/// replaced by one variable for each field, in order.
///
/// A record that is passed to a function has `()` in each field that the function does not read. So
/// the actions can be interpreted, but they are not well typed.
#[derive(Clone, Debug)]
pub struct Scattered {
    /// The types of the variables.
    pub vars: Vec<Ty>,
    /// The actions.
    pub actions: Vec<Action>,
}

/// Returns the actions of `machine` with each record variable split into one variable for each
/// field. A record that an action sets to the result of a function stays whole, because each of its
/// fields would compute that result.
pub fn split_record_variables(system: &System, machine: &Machine) -> Scattered {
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
        let is_divided = var.ty.field_names().is_some() && !whole.contains(&index);
        vars.extend(if is_divided { var.ty.parts() } else { vec![&var.ty] }.into_iter().cloned());
        places.push(Place { first, is_divided });
    }
    let unread = unread_param_fields(&system.functions);
    let actions = machine.actions.iter().cloned().map(|mut action| {
        let mut scattering =
            Scattering { places: &places, unread: &unread, parts: BTreeMap::new() };
        if let Some(guard) = &mut action.guard {
            scattering.rewrite_expr(guard);
        }
        scattering.rewrite_block(&mut action.body);
        action
    });
    Scattered { vars, actions: actions.collect() }
}

/// The index of the first new variable that replaces a variable of the machine, and whether that
/// variable is split.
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
    fn rewrite_block(&mut self, block: &mut Vec<Stmt>) {
        for mut stmt in std::mem::take(block) {
            let span = stmt.span;
            for expr in visit::exprs_mut(&mut stmt) {
                self.rewrite_expr(expr);
            }
            for inner in visit::blocks_mut(&mut stmt) {
                self.rewrite_block(inner);
            }
            let kinds = match stmt.kind {
                StmtKind::Set(var, value) => field_updates(self.new_position_of(var), value),
                StmtKind::Let(Pat::Tuple(pats), Expr { kind: ExprKind::Tuple(fields), .. })
                    if fields.iter().all(|field| matches!(field.kind, ExprKind::When(_))) =>
                {
                    let all = pats.into_iter().zip(fields);
                    all.filter_map(|(pat, field)| self.bind_field(pat, field)).collect()
                }
                kind => vec![kind],
            };
            block.extend(kinds.into_iter().map(|kind| Stmt { kind, span }));
        }
    }

    /// Returns where the machine's variable `var` is among the new variables.
    fn new_position_of(&self, var: VarId) -> Place {
        *self.places.get(var.index()).expect("verified IR names variables of its machine")
    }

    /// Returns the statement that binds `pat` to `field`, if `pat` is a tuple pattern. A single
    /// local needs no statement: its reads are replaced by the field.
    fn bind_field(&mut self, pat: Pat, field: Expr) -> Option<StmtKind> {
        match pat {
            Pat::Wild => None,
            Pat::Local(id) => {
                self.parts.insert(id, field);
                None
            }
            Pat::Tuple(_) => Some(StmtKind::Let(pat, field)),
        }
    }

    /// Rewrites `expr` to read the new variables, and replaces by `()` the fields of arguments that
    /// the called function does not read.
    fn rewrite_expr(&self, expr: &mut Expr) {
        for part in visit::parts_mut(expr) {
            self.rewrite_expr(part);
        }
        match &mut expr.kind {
            ExprKind::Local(id) if let Some(field) = self.parts.get(id) => {
                expr.kind = field.kind.clone();
            }
            &mut ExprKind::When(var) => {
                expr.kind = self.rewrite_var_read(var, ExprKind::When, expr)
            }
            &mut ExprKind::After(var) => {
                expr.kind = self.rewrite_var_read(var, ExprKind::After, expr)
            }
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

    /// Returns the replacement for `expr`, a read of the variable `var`: a read of its new
    /// variable, or a record of such reads if it is split.
    fn rewrite_var_read(&self, var: VarId, read: fn(VarId) -> ExprKind, expr: &Expr) -> ExprKind {
        let Place { first, is_divided } = self.new_position_of(var);
        if !is_divided {
            return read(VarId(first));
        }
        let fields = (first..).zip(expr.ty.parts());
        let field = |(var, ty): (u32, &Ty)| Expr::new(read(VarId(var)), ty.clone(), expr.span);
        ExprKind::Tuple(fields.map(field).collect())
    }
}

/// Returns the updates that store `value` in the new variables at `place`, leaving out those that
/// keep their old value.
fn field_updates(place: Place, value: Expr) -> Vec<StmtKind> {
    let values = match value.kind {
        ExprKind::Tuple(fields) if place.is_divided => fields,
        _ => vec![value],
    };
    let all = (place.first..).map(VarId).zip(values);
    let changed = all.filter(|(var, value)| value.kind != ExprKind::When(*var));
    changed.map(|(var, value)| StmtKind::Set(var, value)).collect()
}

/// Returns the fields that each function never reads in its parameters, as a greatest fixed point.
/// A function reads a field if it does so itself or passes the record to a function that reads the
/// field.
fn unread_param_fields(functions: &[Function]) -> Unread {
    let all = |function: &Function| {
        let params = function.locals.iter().take(function.params);
        params.map(|param| (0..param.ty.field_names().map_or(0, <[_]>::len)).collect()).collect()
    };
    let mut unread: Unread = functions.iter().map(all).collect();
    loop {
        let before = unread.clone();
        for (function, params) in functions.iter().zip(&mut unread) {
            remove_read_fields(&function.body, &before, params);
        }
        if unread == before {
            return unread;
        }
    }
}

/// Removes each field that `expr` reads from `params`, the unread fields of the enclosing
/// function's parameters.
fn remove_read_fields(expr: &Expr, known: &Unread, params: &mut [BTreeSet<usize>]) {
    match &expr.kind {
        _ if let Some(whole) = param_entry_mut(expr, params) => whole.clear(),
        ExprKind::Unary(Unary::Field(at), record)
            if let Some(fields) = param_entry_mut(record, params) =>
        {
            fields.remove(&(*at as usize));
        }
        ExprKind::Invoke(id, args) => {
            let given = known.get(id.index()).expect("verified IR applies functions of its own");
            for (arg, unread) in args.iter().zip(given) {
                match param_entry_mut(arg, params) {
                    Some(fields) => fields.retain(|at| unread.contains(at)),
                    None => remove_read_fields(arg, known, params),
                }
            }
        }
        _ => {
            for part in visit::parts(expr) {
                remove_read_fields(part, known, params);
            }
        }
    }
}

/// If `expr` is a parameter, returns its entry in `params`.
fn param_entry_mut<'p, T>(expr: &Expr, params: &'p mut [T]) -> Option<&'p mut T> {
    let (ExprKind::Local(id) | ExprKind::Lazy(id)) = expr.kind else { return None };
    params.get_mut(id.index())
}
