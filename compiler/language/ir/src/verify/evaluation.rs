//! Symbolic evaluation: gives the results of expressions and statements their
//! [terms](super::terms).

mod loops;
mod places;

use std::collections::{BTreeMap, BTreeSet};

use super::terms::{Op, Term, Terms};
use crate::expr::{Binary, Expr, ExprKind, FoldKind, Pat, Primitive, Shape, Unary};
use crate::lookup::Lookup;
use crate::place::{Projection, Root, Selector};
use crate::summaries::Summaries;
use crate::system::{FunctionId, LocalId, Stmt, StmtKind, System};
use crate::ty::Ty;
use crate::visit;

/// The effects of the code so far.
#[derive(Clone, Debug)]
pub(super) struct State {
    /// The tuple of the mutable variables.
    pub store: Term,
    pub sent: Term,
    /// The sequence of all other statements with an effect.
    pub acted: Term,
    /// The operations that may have faulted, each with the conditions under which it is evaluated.
    pub faults: BTreeSet<Term>,
    /// The values of the declared locals that all paths so far have initialised.
    pub initialised: BTreeMap<LocalId, Term>,
}

/// An evaluation of one action, function or procedure.
pub(super) struct Evaluator<'a> {
    /// The system with the procedures.
    pub system: &'a System,
    pub summaries: &'a Summaries,
    pub terms: &'a mut Terms,
    /// The variables that change in place, with their types.
    pub mutable: &'a [(Root, Ty)],
    pub locals: BTreeMap<LocalId, Term>,
    /// The values that the branches around the current code test, with the numbers of their shapes.
    pub shapes: Vec<(Term, usize)>,
    pub state: State,
}

impl Evaluator<'_> {
    fn bind(&mut self, pat: &Pat, value: Term) {
        match pat {
            Pat::Wild => {}
            Pat::Local(id) => self.locals.extend([(*id, value)]),
            Pat::Tuple(pats) => {
                pats.iter().zip(self.terms.parts(value)).for_each(|(pat, it)| self.bind(pat, it));
            }
        }
    }

    fn bind_shape(&mut self, number: usize, shape: &Shape, tested: Term, ty: &Ty) {
        if let Some(ty) = self.system.part(ty, Selector::Payload(number as u32)) {
            let payload = self.terms.payload(tested, number as u32, ty);
            return shape.pats().into_iter().for_each(|pat| self.bind(pat, payload));
        }
        let Shape::Cons(head, tail) = shape else { return };
        let element = ty.element().expect("only lists have other shapes");
        let first = self.terms.unknown(Op::Content(number), [tested], element);
        self.bind(head, first);
        let one = self.terms.make(Op::Leaf(ExprKind::Int(1)), []);
        let rest = self.terms.unknown(Op::Primitive(Primitive::Drop), [one, tested], ty);
        self.bind(tail, rest);
    }

    /// Evaluates the branches for the shapes of a value, and joins their effects and results.
    fn branch<'e, T>(
        &mut self,
        tested: &Expr,
        arms: impl IntoIterator<Item = (Option<&'e Shape>, T)>,
        evaluate: impl Fn(&mut Self, T) -> Term,
    ) -> Term {
        let value = self.expr(tested);
        let mut faults = std::mem::take(&mut self.state.faults);
        let before = self.state.clone();
        let mut ends = Vec::new();
        let mut initialised = Vec::new();
        for (number, (shape, arm)) in arms.into_iter().enumerate() {
            shape.into_iter().for_each(|shape| self.bind_shape(number, shape, value, &tested.ty));
            self.shapes.push((value, number));
            let result = evaluate(self, arm);
            self.shapes.pop();
            let end = std::mem::replace(&mut self.state, before.clone());
            let inner = self.terms.essential(&end.faults);
            faults
                .extend(inner.iter().map(|it| self.terms.make(Op::Guarded(number), [value, *it])));
            ends.push(self.terms.make(Op::Tuple, [end.store, end.sent, end.acted, result]));
            initialised.push(end.initialised);
        }
        let joined = self.terms.choice(value, &ends);
        let [store, sent, acted, result] = [0, 1, 2, 3].map(|at| self.terms.get(joined, &[at]));
        let initialised = self.join_initialised(value, &initialised);
        self.state = State { store, sent, acted, faults, initialised };
        result
    }

    /// Returns the locals that each branch on a tested value has initialised, with their values.
    fn join_initialised(
        &mut self,
        tested: Term,
        branches: &[BTreeMap<LocalId, Term>],
    ) -> BTreeMap<LocalId, Term> {
        let mut joined = BTreeMap::new();
        for local in branches.first().expect("a value has a shape").keys() {
            let values = branches.iter().map(|branch| branch.get(local).copied());
            if let Some(values) = values.collect::<Option<Vec<_>>>() {
                joined.insert(*local, self.terms.choice(tested, &values));
            }
        }
        joined
    }

    fn all<'e>(&mut self, exprs: impl IntoIterator<Item = &'e Expr>) -> Vec<Term> {
        exprs.into_iter().map(|expr| self.expr(expr)).collect()
    }

    #[deny(clippy::wildcard_enum_match_arm)]
    pub fn expr(&mut self, expr: &Expr) -> Term {
        let form = |name| Op::Form(name, Vec::new());
        let truth = |value| Expr::new(ExprKind::Bool(value), Ty::Bool, expr.span);
        let op = match &expr.kind {
            _ if let Some(at) = self.variable(expr) => {
                return self.terms.get(self.state.store, &[at]);
            }
            _ if let Some(projection) = Projection::of(expr) => {
                return self.load(&projection, &expr.ty);
            }
            ExprKind::Local(id) if let Some(value) = self.locals.get(id) => return *value,
            ExprKind::Local(id) if let Some(value) = self.state.initialised.get(id) => {
                return *value;
            }
            ExprKind::Let(pat, value, body) => {
                let value = self.expr(value);
                self.bind(pat, value);
                return self.expr(body);
            }
            ExprKind::If(tested, yes, no) => return self.conditional(tested, yes, no),
            ExprKind::And(tested, yes) => return self.conditional(tested, yes, &truth(false)),
            ExprKind::Or(tested, no) => return self.conditional(tested, &truth(true), no),
            ExprKind::Case(tested, arms) => {
                return self.branch(
                    tested,
                    arms.iter().map(|(it, arm)| (Some(it), arm)),
                    Self::expr,
                );
            }
            ExprKind::Each(pat, list, body) => return self.each(pat, list, body),
            ExprKind::Fold(fold) if fold.kind == FoldKind::Forward => return self.fold(fold),
            ExprKind::Fold(_) | ExprKind::Lambda(..) => return self.binder(expr),
            ExprKind::Childless(_) => {
                return self.terms.make(Op::Leaf(expr.kind.clone()), [self.state.acted]);
            }
            ExprKind::Invoke(id, args) => {
                let args = self.all(args);
                return self.invoke(*id, args);
            }
            ExprKind::Unit
            | ExprKind::Bool(_)
            | ExprKind::Int(_)
            | ExprKind::Real(_)
            | ExprKind::Str(_)
            | ExprKind::Tok(_)
            | ExprKind::SelfLoc
            | ExprKind::First
            | ExprKind::Authentic
            | ExprKind::Local(_)
            | ExprKind::Lazy(_)
            | ExprKind::Param(_)
            | ExprKind::When(_)
            | ExprKind::After(_) => Op::Leaf(expr.kind.clone()),
            ExprKind::Tuple(_) => Op::Tuple,
            ExprKind::List(_) | ExprKind::Bag(_) => form("elements"),
            ExprKind::Inl(_) | ExprKind::Inr(_) | ExprKind::Data(..) => {
                Op::Constructor(self.system.construction(expr).expect("its type declares it").0)
            }
            ExprKind::Call(..) => form("call"),
            ExprKind::Fault(_) => form("fault"),
            ExprKind::Message(id, _, signed) => Op::Message(*id, *signed),
            ExprKind::Unary(op, _) => Op::Unary(*op),
            ExprKind::Binary(op, ..) => Op::Binary(*op),
            ExprKind::Primitive(primitive, _) => Op::Primitive(*primitive),
        };
        let args = self.all(visit::parts(expr));
        let result = self.apply(op, &args, &expr.ty);
        if self.summaries.faults_by_itself(expr) {
            self.state.faults.insert(result);
        }
        result
    }

    fn conditional(&mut self, tested: &Expr, yes: &Expr, no: &Expr) -> Term {
        self.branch(tested, [(None, yes), (None, no)], Self::expr)
    }

    fn sequence(&mut self, instructions: &[Term]) -> Term {
        let nil = self.terms.nil();
        instructions.iter().fold(nil, |before, it| self.terms.make(Op::Push, [before, *it]))
    }

    fn apply(&mut self, op: Op, args: &[Term], ty: &Ty) -> Term {
        match (op, args) {
            (Op::Tuple, _) => self.terms.make(Op::Tuple, args),
            (Op::Primitive(Primitive::MapPut), [key, value, map]) => {
                self.terms.containing(*map, Selector::Entry, Some(*key), *value)
            }
            (op @ Op::Primitive(Primitive::MapRemove), [key, map]) => {
                self.terms.make(op, [*key, self.terms.before_insertion(*key, *map)])
            }
            (Op::Unary(Unary::ToBag | Unary::ToList), [elements]) => *elements,
            (Op::Form("elements", _), _) if ty.is_instructions() => self.sequence(args),
            (Op::Binary(Binary::Append), [first, second]) if ty.is_instructions() => {
                self.terms.append(*first, *second)
            }
            (Op::Binary(Binary::Cons), [first, rest]) if ty.is_instructions() => {
                let first = self.sequence(&[*first]);
                self.terms.append(first, *rest)
            }
            (op, _) => self.terms.unknown(op, args, ty),
        }
    }

    /// An expression with patterns that stays as it is. The numbers of its locals name their
    /// values.
    fn binder(&mut self, expr: &Expr) -> Term {
        let certain = visit::certain(expr);
        let repeated = visit::parts(expr).split_off(certain.len());
        let mut args = self.all(certain);
        let outer = std::mem::take(&mut self.state.faults);
        args.extend(self.all(repeated));
        let inner = std::mem::replace(&mut self.state.faults, outer);
        args.extend(&inner);
        let pats = Pat::Tuple(visit::patterns(expr).into_iter().cloned().collect());
        let result = self.terms.unknown(Op::Bound(pats), args, &expr.ty);
        if !inner.is_empty() && !matches!(expr.kind, ExprKind::Lambda(..)) {
            self.state.faults.insert(result);
        }
        result
    }

    /// The result of a function. It depends only on the parts that the function reads, and differs
    /// from the target only where a procedure of the function writes.
    fn invoke(&mut self, id: FunctionId, mut args: Vec<Term>) -> Term {
        let function = &self.system[id];
        if Lookup::of_function(function).is_some() {
            return self.unfold(&function.body, args);
        }
        let procedure = self.system.procedures.iter().find(|it| it.function == id);
        let target = procedure.and_then(|it| it.target.as_ref());
        let before = target.map(|target| (target, self.with_resident(target, &args)));
        if let Some((target, old)) = before {
            *args.get_mut(target.param.index()).expect("a call has all its arguments") = old;
        }
        let mut read = Vec::new();
        for (param, arg) in args.iter().enumerate() {
            let parts = self.summaries.parts_read(id, param).map(places::fields);
            read.extend(parts.map(|fields| self.terms.get(*arg, &fields)));
        }
        let ty = &function.body.ty;
        let result = self.terms.unknown(Op::Invoke(id), read, ty);
        if self.summaries.function_faults(id) {
            self.state.faults.insert(result);
        }
        let Some((target, old)) = before else { return result };
        let state = Vec::from_iter(ty.state_of_step().map(|_| Selector::Field(0)));
        let unchanged = self.terms.with(result, &places::fields(&state), old);
        target.writes.iter().fold(unchanged, |so_far, written| {
            self.framed(so_far, result, &[&state[..], &written.path].concat(), ty)
        })
    }

    /// The value of a function's body for some arguments.
    fn unfold(&mut self, body: &Expr, args: Vec<Term>) -> Term {
        let locals = std::mem::replace(&mut self.locals, (0..).map(LocalId).zip(args).collect());
        let mutable = std::mem::take(&mut self.mutable);
        let result = self.expr(body);
        self.locals = locals;
        self.mutable = mutable;
        result
    }

    /// Evaluates a block. Its result is always the same.
    pub fn block(&mut self, block: &[Stmt]) -> Term {
        block.iter().for_each(|stmt| self.stmt(stmt));
        self.terms.nil()
    }

    #[deny(clippy::wildcard_enum_match_arm)]
    fn stmt(&mut self, stmt: &Stmt) {
        match &stmt.kind {
            StmtKind::Let(pat, value) => {
                let value = self.expr(value);
                self.bind(pat, value);
            }
            StmtKind::If(tested, yes, no) => {
                self.branch(tested, [(None, &yes[..]), (None, no)], Self::block);
            }
            StmtKind::Case(tested, arms) => {
                self.branch(tested, arms.iter().map(|(it, arm)| (Some(it), &arm[..])), Self::block);
            }
            StmtKind::For(pat, list, body) => self.for_each(pat, list, body),
            StmtKind::Set(var, value)
                if self.mutable.iter().any(|(root, _)| *root == Root::After(*var)) =>
            {
                let place = Expr::new(ExprKind::After(*var), value.ty.clone(), stmt.span);
                let value = self.expr(value);
                self.store(&place, value);
            }
            StmtKind::Send { delay, to, message, body, signed } => {
                let none = Expr::new(ExprKind::Int(0), Ty::Int, stmt.span);
                let [delay, to, body] =
                    [delay.as_ref().unwrap_or(&none), to, body].map(|it| self.expr(it));
                let message = self.terms.make(Op::Message(*message, *signed), [body]);
                let instruction = self.terms.make(Op::Tuple, [delay, to, message]);
                self.send(instruction);
            }
            StmtKind::Perform(value) | StmtKind::Yield(value) => {
                let value = self.expr(value);
                self.send(value);
            }
            StmtKind::Set(var, _) => self.act(Op::Form("set", vec![var.0]), stmt),
            StmtKind::Spawn { group, machine, .. } => {
                self.act(Op::Form("spawn", vec![group.0, machine.0]), stmt);
            }
            StmtKind::Step { group, .. } => {
                self.act(Op::Form("step", vec![group.0]), stmt);
                self.send(self.state.acted);
            }
            StmtKind::Stop => self.act(Op::Form("stop", Vec::new()), stmt),
            StmtKind::InPlace(change) => self.in_place(change),
        }
    }

    fn send(&mut self, instruction: Term) {
        self.state.sent = self.terms.make(Op::Push, [self.state.sent, instruction]);
    }

    fn act(&mut self, op: Op, stmt: &Stmt) {
        let mut args = self.all(visit::exprs(stmt));
        args.push(self.state.acted);
        self.state.acted = self.terms.make(op, args);
    }
}
