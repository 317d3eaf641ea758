//! Summaries of functions: whether each may fault or take long, and what it reads of its arguments.

use std::collections::BTreeSet;

use crate::expr::{Expr, ExprKind, Primitive, Unary};
use crate::place::{Place, Root, Selector, keys};
use crate::ranges::Ranges;
use crate::recursion::Recursion;
use crate::system::{Function, FunctionId, InPlace, LocalId, Stmt, StmtKind};
use crate::visit;

#[derive(Clone, Debug)]
struct Summary {
    faults: bool,
    loops: bool,
    /// The parts of its parameters on which its result depends.
    reads: BTreeSet<Place>,
}

/// The summaries of a system's functions.
pub struct Summaries {
    functions: Vec<Option<Summary>>,
    ranges: Ranges,
}

impl Summaries {
    /// Analyses the functions of a system.
    pub fn of(functions: &[Function]) -> Self {
        Self::within(functions, Ranges::default())
    }

    /// Does the same with the knowledge that some calculations and delays cannot fault.
    pub fn within(functions: &[Function], ranges: Ranges) -> Self {
        let recursion = Recursion::of(functions);
        let worst = |(function, id): (&Function, FunctionId)| {
            let params = (0..).map(LocalId).take(function.params);
            let reads = params.map(|param| Root::Local(param).into()).collect();
            let is_recursive = recursion.recurs(id) || recursion.counts(id);
            is_recursive.then_some(Summary { faults: true, loops: true, reads })
        };
        let known = functions.iter().zip((0..).map(FunctionId)).map(worst).collect();
        let mut all = Self { functions: known, ranges };
        (0..functions.len()).for_each(|index| all.analyse(functions, index));
        all
    }

    fn analyse(&mut self, functions: &[Function], index: usize) {
        let (Some(None), Some(function)) = (self.functions.get(index), functions.get(index)) else {
            return;
        };
        visit::each(&function.body, &mut |part| {
            if let ExprKind::Invoke(callee, _) = part.kind {
                self.analyse(functions, callee.index());
            }
        });
        let is_param = |place: &Place| place.local().is_some_and(|it| it.index() < function.params);
        let summary = Summary {
            faults: self.may_fault(&function.body),
            loops: self.loops(&function.body),
            reads: self.reads(&function.body).into_iter().filter(is_param).collect(),
        };
        *self.functions.get_mut(index).expect("each function has an entry") = Some(summary);
    }

    fn get(&self, id: FunctionId) -> &Summary {
        self.functions.get(id.index()).and_then(Option::as_ref).expect("callees are analysed first")
    }

    /// Whether a function may fault.
    pub fn function_faults(&self, id: FunctionId) -> bool {
        self.get(id).faults
    }

    /// Whether an expression may fault although its parts do not.
    pub fn faults_by_itself(&self, expr: &Expr) -> bool {
        match &expr.kind {
            ExprKind::Unary(Unary::Negate, _)
            | ExprKind::Call(..)
            | ExprKind::Fault(_)
            | ExprKind::Lazy(_)
            | ExprKind::Primitive(Primitive::SameLists | Primitive::SameBags, _) => true,
            ExprKind::Binary(op, ..) => op.may_fault() && !self.ranges.fits(expr),
            ExprKind::Invoke(id, _) => self.get(*id).faults,
            _ => false,
        }
    }

    /// Whether evaluating an expression may fault.
    pub fn may_fault(&self, expr: &Expr) -> bool {
        !matches!(expr.kind, ExprKind::Lambda(..))
            && (self.faults_by_itself(expr)
                || visit::parts(expr).into_iter().any(|part| self.may_fault(part)))
    }

    /// Whether a statement may fault, apart from its nested blocks and a procedure that it runs.
    #[deny(clippy::wildcard_enum_match_arm)]
    pub fn stmt_faults(&self, stmt: &Stmt) -> bool {
        let by_itself = match &stmt.kind {
            // A delay may be negative.
            StmtKind::Send { delay, .. } => delay.as_ref().is_some_and(|it| !self.ranges.waits(it)),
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

    /// Whether the time of an expression may grow with the number of some elements.
    pub fn loops(&self, expr: &Expr) -> bool {
        visit::any(expr, &|kind| match kind {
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

    /// The parts of a parameter that a function reads, each as the fields that lead to it.
    pub fn parts_read(&self, id: FunctionId, param: usize) -> impl Iterator<Item = &[Selector]> {
        let root = Root::Local(LocalId(param as u32));
        self.get(id).reads.iter().filter(move |it| it.root == root).map(|it| &it.path[..])
    }

    /// The places on which the value of an expression depends.
    pub fn reads(&self, expr: &Expr) -> Vec<Place> {
        match &expr.kind {
            _ if let Some(place) = Place::of(expr) => {
                self.reads_of_keys(expr).chain([place]).collect()
            }
            ExprKind::Invoke(id, args) => self.reads_of_call(*id, args),
            _ => visit::parts(expr).into_iter().flat_map(|part| self.reads(part)).collect(),
        }
    }

    /// The same for the application of a function.
    pub fn reads_of_call(&self, id: FunctionId, args: &[Expr]) -> Vec<Place> {
        let reads = args.iter().enumerate().flat_map(|(param, arg)| match Place::of(arg) {
            Some(place) => {
                let parts = self.parts_read(id, param).map(|path| place.join(path));
                self.reads_of_keys(arg).chain(parts).collect()
            }
            None => self.reads(arg),
        });
        reads.collect()
    }

    fn reads_of_keys(&self, place: &Expr) -> impl Iterator<Item = Place> {
        keys(place).into_iter().flat_map(|key| self.reads(key))
    }
}
