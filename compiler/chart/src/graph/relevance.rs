//! A dependence analysis that finds the variables that matter at some locations.
//!
//! A variable that several roles share may be updated at all locations, even where nothing reads
//! it. A variable is *relevant* if a message, a spawned machine or the end of the machine depends
//! on it, through data or through conditions.

use std::collections::{BTreeMap, BTreeSet};

use evc_ir::{Expr, ExprKind, LocalId, Machine, Stmt, StmtKind, VarId, visit};

use evc_deployment::roles::Known;

/// Returns the variables of `machine` that can influence a message, a spawn or the machine's end.
/// `known` gives the values of the conditions that are fixed at the locations in question.
pub fn relevant_variables(machine: &Machine, known: &Known<'_>) -> BTreeSet<VarId> {
    let mut walk = Walk { known, locals: BTreeMap::new(), vars: BTreeMap::new(), left: Vec::new() };
    for action in &machine.actions {
        walk.locals.clear();
        let mut context = BTreeSet::new();
        if let Some(guard) = &action.guard {
            walk.collect_reads(guard, &mut context);
        }
        walk.visit_block(&action.body, &context);
    }
    let mut relevant = BTreeSet::new();
    while let Some(var) = walk.left.pop() {
        if relevant.insert(var) {
            walk.left.extend(walk.vars.get(&var).into_iter().flatten());
        }
    }
    relevant
}

struct Walk<'a> {
    known: &'a Known<'a>,
    /// The variables on which each local of the action depends.
    locals: BTreeMap<LocalId, BTreeSet<VarId>>,
    /// The variables on which the updates of each variable depend.
    vars: BTreeMap<VarId, BTreeSet<VarId>>,
    /// The variables on which other effects depend.
    left: Vec<VarId>,
}

impl Walk<'_> {
    /// Records the dependences of the statements in `block`, which is control-dependent on the
    /// variables in `context`.
    fn visit_block(&mut self, block: &[Stmt], context: &BTreeSet<VarId>) {
        for stmt in block {
            let mut reads = context.clone();
            for expr in visit::exprs(stmt) {
                self.collect_reads(expr, &mut reads);
            }
            for pat in visit::stmt_patterns(stmt) {
                visit::each_bound_local(pat, &mut |local| {
                    drop(self.locals.insert(local, reads.clone()))
                });
            }
            match &stmt.kind {
                StmtKind::If(condition, yes, no) if let Some(holds) = (self.known)(condition) => {
                    self.visit_block(if holds { yes } else { no }, context);
                }
                StmtKind::Let(..) | StmtKind::If(..) | StmtKind::Case(..) | StmtKind::For(..) => {
                    for inner in visit::blocks(stmt) {
                        self.visit_block(inner, &reads);
                    }
                }
                StmtKind::Set(var, _) => self.vars.entry(*var).or_default().extend(reads),
                _ => self.left.extend(reads),
            }
        }
    }

    /// Adds the variables on which `expr` depends to `reads`.
    fn collect_reads(&self, expr: &Expr, reads: &mut BTreeSet<VarId>) {
        match &expr.kind {
            ExprKind::When(var) | ExprKind::After(var) => drop(reads.insert(*var)),
            ExprKind::Local(local) => reads.extend(self.locals.get(local).into_iter().flatten()),
            ExprKind::If(condition, yes, no) if let Some(holds) = (self.known)(condition) => {
                self.collect_reads(if holds { yes } else { no }, reads);
            }
            _ => {
                for part in visit::parts(expr) {
                    self.collect_reads(part, reads);
                }
            }
        }
    }
}
