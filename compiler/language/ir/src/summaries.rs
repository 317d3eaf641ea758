//! Summaries of functions: whether each may fail at run time or take long, and what it reads of its
//! arguments.

use std::collections::BTreeSet;

use crate::expr::{Expr, ExprKind, Primitive, Unary};
use crate::place::{Place, Root, Selector, entry_keys};
use crate::ranges::Ranges;
use crate::recursion::Recursion;
use crate::system::{Function, FunctionId, InPlace, LocalId, Stmt, StmtKind};
use crate::visit;

#[derive(Clone, Debug)]
struct Summary {
    faults: bool,
    loops: bool,
    /// The parts of the function's parameters on which its result depends.
    reads: BTreeSet<Place>,
}

/// The summaries of a system's functions.
pub struct Summaries {
    functions: Vec<Option<Summary>>,
    ranges: Ranges,
}

impl Summaries {
    /// Computes the summaries of `functions`, assuming that any arithmetic or delay may fail.
    pub fn of_functions(functions: &[Function]) -> Self {
        Self::with_ranges(functions, Ranges::default())
    }

    /// Computes the summaries of `functions`, given the calculations and delays that `ranges` shows
    /// cannot fail.
    pub fn with_ranges(functions: &[Function], ranges: Ranges) -> Self {
        let recursion = Recursion::analyse(functions);
        let worst = |(function, id): (&Function, FunctionId)| {
            let params = (0..).map(LocalId).take(function.params);
            let reads = params.map(|param| Root::Local(param).into()).collect();
            let is_recursive = recursion.may_recurse(id) || recursion.counts_towards_depth(id);
            is_recursive.then_some(Summary { faults: true, loops: true, reads })
        };
        let known = functions.iter().zip((0..).map(FunctionId)).map(worst).collect();
        let mut all = Self { functions: known, ranges };
        for index in 0..functions.len() {
            all.summarise_function(functions, index);
        }
        all
    }

    /// Computes the summary of the function at `index`, after those of its callees, unless it has
    /// one already.
    fn summarise_function(&mut self, functions: &[Function], index: usize) {
        let (Some(None), Some(function)) = (self.functions.get(index), functions.get(index)) else {
            return;
        };
        visit::each_subexpr(&function.body, &mut |part| {
            if let ExprKind::Invoke(callee, _) = part.kind {
                self.summarise_function(functions, callee.index());
            }
        });
        let is_param =
            |place: &Place| place.root_local().is_some_and(|it| it.index() < function.params);
        let summary = Summary {
            faults: self.may_fault(&function.body),
            loops: self.may_loop(&function.body),
            reads: self.places_read(&function.body).into_iter().filter(is_param).collect(),
        };
        *self.functions.get_mut(index).expect("each function has an entry") = Some(summary);
    }

    fn get(&self, id: FunctionId) -> &Summary {
        self.functions.get(id.index()).and_then(Option::as_ref).expect("callees are analysed first")
    }

    /// Returns whether a call of the function `id` may fail at run time.
    pub fn function_may_fault(&self, id: FunctionId) -> bool {
        self.get(id).faults
    }

    /// Returns whether the outermost operation of `expr` may fail at run time, ignoring its
    /// operands.
    pub fn faults_by_itself(&self, expr: &Expr) -> bool {
        match &expr.kind {
            ExprKind::Unary(Unary::Negate, _)
            | ExprKind::Call(..)
            | ExprKind::Fault(_)
            | ExprKind::Lazy(_)
            | ExprKind::Primitive(Primitive::SameLists | Primitive::SameBags, _) => true,
            ExprKind::Primitive(Primitive::FromUpto, _) => !self.ranges.is_short_range(expr),
            ExprKind::Binary(op, ..) => op.may_fault() && !self.ranges.always_fits(expr),
            ExprKind::Invoke(id, _) => self.get(*id).faults,
            _ => false,
        }
    }

    /// Returns whether evaluating `expr` may fail at run time.
    pub fn may_fault(&self, expr: &Expr) -> bool {
        !matches!(expr.kind, ExprKind::Lambda(..))
            && (self.faults_by_itself(expr)
                || visit::parts(expr).into_iter().any(|part| self.may_fault(part)))
    }

    /// Returns whether `stmt` may fail at run time, not counting its nested blocks or a procedure
    /// that it runs.
    #[deny(clippy::wildcard_enum_match_arm)]
    pub fn stmt_may_fault(&self, stmt: &Stmt) -> bool {
        let by_itself = match &stmt.kind {
            // A negative delay is a run-time error.
            StmtKind::Send { delay, .. } => {
                delay.as_ref().is_some_and(|it| !self.ranges.is_nonnegative_delay(it))
            }
            StmtKind::Perform(_) | StmtKind::Spawn { .. } | StmtKind::Step { .. } => true,
            StmtKind::Let(..)
            | StmtKind::If(..)
            | StmtKind::Case(..)
            | StmtKind::For(..)
            | StmtKind::Set(..)
            | StmtKind::Yield(_)
            | StmtKind::Stop
            | StmtKind::InPlace(
                InPlace::Write { .. }
                | InPlace::Run(..)
                | InPlace::Narrow(_)
                | InPlace::Declare(_)
                | InPlace::Initialise { .. },
            ) => false,
        };
        by_itself || visit::exprs(stmt).into_iter().any(|expr| self.may_fault(expr))
    }

    /// Returns whether the time to evaluate `expr` may grow with the size of the data, as it does
    /// for a loop or a digest.
    pub fn may_loop(&self, expr: &Expr) -> bool {
        visit::any_subexpr(expr, &|kind| match kind {
            ExprKind::Each(..)
            | ExprKind::Fold(_)
            | ExprKind::Primitive(
                Primitive::FromUpto | Primitive::MapEntries | Primitive::Digest | Primitive::Sign,
                _,
            ) => true,
            ExprKind::Invoke(id, _) => self.get(*id).loops,
            _ => false,
        })
    }

    /// Returns the parts that the function `id` reads of its parameter `param`, each as the path of
    /// selectors that leads to it.
    pub fn parts_read(&self, id: FunctionId, param: usize) -> impl Iterator<Item = &[Selector]> {
        let root = Root::Local(LocalId(param as u32));
        self.get(id).reads.iter().filter(move |it| it.root == root).map(|it| &it.path[..])
    }

    /// Returns the places on which the value of `expr` depends.
    pub fn places_read(&self, expr: &Expr) -> Vec<Place> {
        match &expr.kind {
            _ if let Some(place) = Place::from_expr(expr) => {
                self.reads_of_keys(expr).chain([place]).collect()
            }
            ExprKind::Invoke(id, args) => self.reads_of_call(*id, args),
            _ => visit::parts(expr).into_iter().flat_map(|part| self.places_read(part)).collect(),
        }
    }

    /// Returns the places on which a call of the function `id` with `args` depends. Of an argument
    /// that is a place, only the parts that the function reads count.
    pub fn reads_of_call(&self, id: FunctionId, args: &[Expr]) -> Vec<Place> {
        let reads = args.iter().enumerate().flat_map(|(param, arg)| match Place::from_expr(arg) {
            Some(place) => {
                let parts = self.parts_read(id, param).map(|path| place.join(path));
                self.reads_of_keys(arg).chain(parts).collect()
            }
            None => self.places_read(arg),
        });
        reads.collect()
    }

    /// Returns the places on which the map keys inside `place` depend.
    fn reads_of_keys(&self, place: &Expr) -> impl Iterator<Item = Place> {
        entry_keys(place).into_iter().flat_map(|key| self.places_read(key))
    }
}
