//! Symbolic evaluation, which computes the [terms](super::terms) for the results of expressions and
//! statements.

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
use crate::{literal, visit};

/// The effects of the code so far.
#[derive(Clone, Debug)]
pub(super) struct State {
    /// The tuple of the mutable variables.
    pub store: Term,
    pub sent: Term,
    /// The sequence of all effects other than sends and in-place writes.
    pub acted: Term,
    /// The operations that may have failed at run time, each with the conditions under which it is
    /// evaluated.
    pub faults: BTreeSet<Term>,
    /// The values of the declared locals that all paths so far have initialised.
    pub initialised: BTreeMap<LocalId, Term>,
}

/// The state of the symbolic evaluation of one action, function or procedure.
pub(super) struct Evaluator<'a> {
    /// The system, which supplies the functions and procedures that are called.
    pub system: &'a System,
    pub summaries: &'a Summaries,
    pub terms: &'a mut Terms,
    /// The variables that change in place, with their types.
    pub mutable: &'a [(Root, Ty)],
    pub locals: BTreeMap<LocalId, Term>,
    /// The values that the enclosing branches test, each with the index of the arm that was taken.
    pub shapes: Vec<(Term, usize)>,
    pub state: State,
}

impl Evaluator<'_> {
    /// Binds the locals of `pat` to the corresponding parts of `value`.
    fn bind_pattern(&mut self, pat: &Pat, value: Term) {
        match pat {
            Pat::Wild => {}
            Pat::Local(id) => self.locals.extend([(*id, value)]),
            Pat::Tuple(pats) => {
                for (pat, it) in pats.iter().zip(self.terms.tuple_components(value)) {
                    self.bind_pattern(pat, it);
                }
            }
        }
    }

    /// Binds the locals of `shape`, the arm with index `number`, to the parts of the value `tested`
    /// of type `ty`.
    fn bind_shape(&mut self, number: usize, shape: &Shape, tested: Term, ty: &Ty) {
        if let Some(ty) = self.system.type_of_part(ty, Selector::Payload(number as u32)) {
            let payload = self.terms.payload(tested, number as u32, ty);
            return shape.pats().into_iter().for_each(|pat| self.bind_pattern(pat, payload));
        }
        let Shape::Cons(head, tail) = shape else { return };
        let element = ty.element_type().expect("only lists have other shapes");
        let first = self.terms.opaque_value(Op::Content(number), [tested], element);
        self.bind_pattern(head, first);
        let one = self.terms.intern(Op::Leaf(ExprKind::Int(1)), []);
        let rest = self.terms.opaque_value(Op::Primitive(Primitive::Drop), [one, tested], ty);
        self.bind_pattern(tail, rest);
    }

    /// Evaluates each of the `arms` of a branch on `tested`, and merges their effects and results
    /// into choice terms.
    fn eval_branches<'e, T>(
        &mut self,
        tested: &Expr,
        arms: impl IntoIterator<Item = (Option<&'e Shape>, T)>,
        evaluate: impl Fn(&mut Self, T) -> Term,
    ) -> Term {
        let value = self.eval_expr(tested);
        let mut faults = std::mem::take(&mut self.state.faults);
        let before = self.state.clone();
        let mut ends = Vec::new();
        let mut initialised = Vec::new();
        for (number, (shape, arm)) in arms.into_iter().enumerate() {
            if let Some(shape) = shape {
                self.bind_shape(number, shape, value, &tested.ty);
            }
            self.shapes.push((value, number));
            let result = evaluate(self, arm);
            self.shapes.pop();
            let end = std::mem::replace(&mut self.state, before.clone());
            let inner = self.terms.without_redundant_faults(&end.faults);
            faults.extend(
                inner.iter().map(|it| self.terms.intern(Op::Guarded(number), [value, *it])),
            );
            ends.push(self.terms.intern(Op::Tuple, [end.store, end.sent, end.acted, result]));
            initialised.push(end.initialised);
        }
        let joined = self.terms.choice_between(value, &ends);
        let [store, sent, acted, result] =
            [0, 1, 2, 3].map(|at| self.terms.subterm_at(joined, &[at]));
        let initialised = self.join_initialised(value, &initialised);
        self.state = State { store, sent, acted, faults, initialised };
        result
    }

    /// Returns the locals that all `branches` on the value `tested` have initialised, with their
    /// merged values.
    fn join_initialised(
        &mut self,
        tested: Term,
        branches: &[BTreeMap<LocalId, Term>],
    ) -> BTreeMap<LocalId, Term> {
        let mut joined = BTreeMap::new();
        for local in branches.first().expect("a value has a shape").keys() {
            let values = branches.iter().map(|branch| branch.get(local).copied());
            if let Some(values) = values.collect::<Option<Vec<_>>>() {
                joined.insert(*local, self.terms.choice_between(tested, &values));
            }
        }
        joined
    }

    fn eval_all<'e>(&mut self, exprs: impl IntoIterator<Item = &'e Expr>) -> Vec<Term> {
        exprs.into_iter().map(|expr| self.eval_expr(expr)).collect()
    }

    /// Evaluates `expr` symbolically, records the operations that may fail, and returns the term
    /// for its value.
    #[deny(clippy::wildcard_enum_match_arm)]
    pub fn eval_expr(&mut self, expr: &Expr) -> Term {
        let form = |name| Op::Form(name, Vec::new());
        let truth = |value| Expr::new(ExprKind::Bool(value), Ty::Bool, expr.span);
        let op = match &expr.kind {
            _ if let Some(at) = self.mutable_variable_index(expr) => {
                return self.terms.subterm_at(self.state.store, &[at]);
            }
            _ if let Some(projection) = Projection::from_expr(expr) => {
                return self.load_part(&projection, &expr.ty);
            }
            ExprKind::Local(id) if let Some(value) = self.locals.get(id) => return *value,
            ExprKind::Local(id) if let Some(value) = self.state.initialised.get(id) => {
                return *value;
            }
            ExprKind::Let(pat, value, body) => {
                let value = self.eval_expr(value);
                self.bind_pattern(pat, value);
                return self.eval_expr(body);
            }
            ExprKind::If(tested, yes, no) => return self.eval_conditional(tested, yes, no),
            ExprKind::And(tested, yes) => return self.eval_conditional(tested, yes, &truth(false)),
            ExprKind::Or(tested, no) => return self.eval_conditional(tested, &truth(true), no),
            ExprKind::Case(tested, arms) => {
                return self.eval_branches(
                    tested,
                    arms.iter().map(|(it, arm)| (Some(it), arm)),
                    Self::eval_expr,
                );
            }
            ExprKind::Each(pat, list, body) => return self.eval_flat_map(pat, list, body),
            ExprKind::Fold(fold) if fold.kind == FoldKind::Forward => {
                return self.eval_forward_fold(fold);
            }
            ExprKind::Fold(_) | ExprKind::Lambda(..) => return self.eval_opaque_binder(expr),
            ExprKind::Childless(_) => {
                return self.terms.intern(Op::Leaf(expr.kind.clone()), [self.state.acted]);
            }
            ExprKind::Invoke(id, args) => {
                let args = self.eval_all(args);
                return self.eval_call(*id, args);
            }
            literal!()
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
            ExprKind::Inl(_) | ExprKind::Inr(_) | ExprKind::Data(..) => Op::Constructor(
                self.system.as_constructor_application(expr).expect("its type declares it").0,
            ),
            ExprKind::Call(..) => form("call"),
            ExprKind::Fault(_) => form("fault"),
            ExprKind::Message(id, _, signed) => Op::Message(*id, *signed),
            ExprKind::Unary(op, _) => Op::Unary(*op),
            ExprKind::Binary(op, ..) => Op::Binary(*op),
            ExprKind::Primitive(primitive, _) => Op::Primitive(*primitive),
        };
        let args = self.eval_all(visit::parts(expr));
        let result = self.apply_op(op, &args, &expr.ty);
        if self.summaries.faults_by_itself(expr) {
            self.state.faults.insert(result);
        }
        result
    }

    fn eval_conditional(&mut self, tested: &Expr, yes: &Expr, no: &Expr) -> Term {
        self.eval_branches(tested, [(None, yes), (None, no)], Self::eval_expr)
    }

    /// Returns the term for the sequence of `instructions`.
    fn instruction_sequence(&mut self, instructions: &[Term]) -> Term {
        let nil = self.terms.nil();
        instructions.iter().fold(nil, |before, it| self.terms.intern(Op::Push, [before, *it]))
    }

    /// Returns the term, in normal form, for `op` applied to `args`. The result has the type `ty`.
    fn apply_op(&mut self, op: Op, args: &[Term], ty: &Ty) -> Term {
        match (op, args) {
            (Op::Tuple, _) => self.terms.intern(Op::Tuple, args),
            (Op::Primitive(Primitive::MapPut), [key, value, map]) => {
                self.terms.with_payload_or_entry(*map, Selector::Entry, Some(*key), *value)
            }
            (op @ Op::Primitive(Primitive::MapRemove), [key, map]) => {
                self.terms.intern(op, [*key, self.terms.before_insertion(*key, *map)])
            }
            (Op::Unary(Unary::ToBag | Unary::ToList), [elements]) => *elements,
            (Op::Form("elements", _), _) if ty.is_instructions() => self.instruction_sequence(args),
            (Op::Binary(Binary::Append), [first, second]) if ty.is_instructions() => {
                self.terms.append(*first, *second)
            }
            (Op::Binary(Binary::Cons), [first, rest]) if ty.is_instructions() => {
                let first = self.instruction_sequence(&[*first]);
                self.terms.append(first, *rest)
            }
            (op, _) => self.terms.opaque_value(op, args, ty),
        }
    }

    /// Evaluates a lambda, or a fold that is not a forward fold, as an opaque term. Its bound
    /// locals are identified by their IDs.
    fn eval_opaque_binder(&mut self, expr: &Expr) -> Term {
        let certain = visit::always_evaluated_parts(expr);
        let repeated = visit::parts(expr).split_off(certain.len());
        let mut args = self.eval_all(certain);
        let outer = std::mem::take(&mut self.state.faults);
        args.extend(self.eval_all(repeated));
        let inner = std::mem::replace(&mut self.state.faults, outer);
        args.extend(&inner);
        let pats = Pat::Tuple(visit::patterns(expr).into_iter().cloned().collect());
        let result = self.terms.opaque_value(Op::Bound(pats), args, &expr.ty);
        if !inner.is_empty() && !matches!(expr.kind, ExprKind::Lambda(..)) {
            self.state.faults.insert(result);
        }
        result
    }

    /// Returns the term for a call of the function `id` with `args`. It depends only on the parts
    /// that the function reads. If the function has a procedure, the result differs from the target
    /// only where that procedure writes.
    fn eval_call(&mut self, id: FunctionId, mut args: Vec<Term>) -> Term {
        let function = &self.system[id];
        if Lookup::from_function(function).is_some() {
            return self.eval_function_body(&function.body, args);
        }
        let procedure = self.system.procedures.iter().find(|it| it.function == id);
        let target = procedure.and_then(|it| it.target.as_ref());
        let before = target.map(|target| (target, self.target_with_resident(target, &args)));
        if let Some((target, old)) = before {
            *args.get_mut(target.param.index()).expect("a call has all its arguments") = old;
        }
        let mut read = Vec::new();
        for (param, arg) in args.iter().enumerate() {
            let parts = self.summaries.parts_read(id, param).map(places::leading_field_indices);
            read.extend(parts.map(|fields| self.terms.subterm_at(*arg, &fields)));
        }
        let ty = &function.body.ty;
        let result = self.terms.opaque_value(Op::Invoke(id), read, ty);
        if self.summaries.function_may_fault(id) {
            self.state.faults.insert(result);
        }
        let Some((target, old)) = before else { return result };
        let state = Vec::from_iter(ty.state_of_step().map(|_| Selector::Field(0)));
        let unchanged =
            self.terms.with_subterm_at(result, &places::leading_field_indices(&state), old);
        target.writes.iter().fold(unchanged, |so_far, written| {
            self.apply_frame_rule(so_far, result, &[&state[..], &written.path].concat(), ty)
        })
    }

    /// Evaluates the `body` of a function with its parameters bound to `args`.
    fn eval_function_body(&mut self, body: &Expr, args: Vec<Term>) -> Term {
        let locals = std::mem::replace(&mut self.locals, (0..).map(LocalId).zip(args).collect());
        let mutable = std::mem::take(&mut self.mutable);
        let result = self.eval_expr(body);
        self.locals = locals;
        self.mutable = mutable;
        result
    }

    /// Evaluates the statements of `block` for their effects. It always returns the nil term, so
    /// that it can be used like an expression in a branch.
    pub fn eval_block(&mut self, block: &[Stmt]) -> Term {
        for stmt in block {
            self.eval_stmt(stmt);
        }
        self.terms.nil()
    }

    #[deny(clippy::wildcard_enum_match_arm)]
    fn eval_stmt(&mut self, stmt: &Stmt) {
        match &stmt.kind {
            StmtKind::Let(pat, value) => {
                let value = self.eval_expr(value);
                self.bind_pattern(pat, value);
            }
            StmtKind::If(tested, yes, no) => {
                self.eval_branches(tested, [(None, &yes[..]), (None, no)], Self::eval_block);
            }
            StmtKind::Case(tested, arms) => {
                self.eval_branches(
                    tested,
                    arms.iter().map(|(it, arm)| (Some(it), &arm[..])),
                    Self::eval_block,
                );
            }
            StmtKind::For(pat, list, body) => self.eval_for_loop(pat, list, body),
            StmtKind::Set(var, value)
                if self.mutable.iter().any(|(root, _)| *root == Root::After(*var)) =>
            {
                let place = Expr::new(ExprKind::After(*var), value.ty.clone(), stmt.span);
                let value = self.eval_expr(value);
                self.store_at_place(&place, value);
            }
            StmtKind::Send { delay, to, message, body, signed } => {
                let none = Expr::new(ExprKind::Int(0), Ty::Int, stmt.span);
                let [delay, to, body] =
                    [delay.as_ref().unwrap_or(&none), to, body].map(|it| self.eval_expr(it));
                let message = self.terms.intern(Op::Message(*message, *signed), [body]);
                let instruction = self.terms.intern(Op::Tuple, [delay, to, message]);
                self.record_send(instruction);
            }
            StmtKind::Perform(value) | StmtKind::Yield(value) => {
                let value = self.eval_expr(value);
                self.record_send(value);
            }
            StmtKind::Set(var, _) => self.record_effect(Op::Form("set", vec![var.0]), stmt),
            StmtKind::Spawn { group, machine, .. } => {
                self.record_effect(Op::Form("spawn", vec![group.0, machine.0]), stmt);
            }
            StmtKind::Step { group, .. } => {
                self.record_effect(Op::Form("step", vec![group.0]), stmt);
                self.record_send(self.state.acted);
            }
            StmtKind::Stop => self.record_effect(Op::Form("stop", Vec::new()), stmt),
            StmtKind::InPlace(change) => self.eval_in_place_stmt(change),
        }
    }

    /// Appends `instruction` to the sequence of sends.
    fn record_send(&mut self, instruction: Term) {
        self.state.sent = self.terms.intern(Op::Push, [self.state.sent, instruction]);
    }

    /// Appends `op`, applied to the operands of `stmt`, to the sequence of effects other than
    /// sends.
    fn record_effect(&mut self, op: Op, stmt: &Stmt) {
        let mut args = self.eval_all(visit::exprs(stmt));
        args.push(self.state.acted);
        self.state.acted = self.terms.intern(op, args);
    }
}
