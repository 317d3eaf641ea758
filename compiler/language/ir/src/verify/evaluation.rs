//! Symbolic evaluation: gives the results of expressions and statements their
//! [terms](super::terms).

mod loops;

use std::collections::{BTreeMap, BTreeSet};

use super::terms::{Op, Term, Terms};
use crate::expr::{Binary, Expr, ExprKind, FoldKind, Pat, Primitive, Shape, Unary};
use crate::place::{Place, Root};
use crate::summaries::Summaries;
use crate::system::{Edit, FunctionId, InPlace, LocalId, Payload, Stmt, StmtKind, System};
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
    pub state: State,
}

impl Evaluator<'_> {
    /// The fields that lead to a place in the store, if it is mutable.
    fn address(&self, place: &Place) -> Option<Vec<u32>> {
        let index = self.mutable.iter().position(|(root, _)| *root == place.root)?;
        Some([&[index as u32], &place.fields[..]].concat())
    }

    fn store(&mut self, place: &Place, value: Term) {
        let address = self.address(place).expect("verified IR writes only mutable places");
        self.state.store = self.terms.with(self.state.store, &address, value);
    }

    /// Stores and sends the result of a function, as its procedure does.
    pub fn deliver(&mut self, place: Option<&Place>, result: Term, ty: &Ty) {
        let sent = match place {
            None => result,
            Some(place) if ty.state_of_step().is_none() => return self.store(place, result),
            Some(place) => {
                self.store(place, self.terms.get(result, &[0]));
                self.terms.get(result, &[1])
            }
        };
        self.state.sent = self.terms.append(self.state.sent, sent);
    }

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
        let types = match ty {
            Ty::List(element) => vec![&**element, ty],
            Ty::Named(name) if let Shape::Data(_, pat) = shape => {
                let all = self.system.constructors(name);
                let (constructor, ty) = all.get(number).expect("each has its arm").clone();
                let argument = self.argument(tested, &Payload { constructor, ty, field: None });
                return self.bind(pat, argument);
            }
            sum => sum.parts().split_off(number),
        };
        let content = self.terms.make(Op::Content(number), [tested]);
        for (at, (pat, ty)) in shape.pats().into_iter().zip(types).enumerate() {
            let part = self.terms.unknown(Op::Part(at), [content], ty);
            self.bind(pat, part);
        }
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
        for (number, (shape, arm)) in arms.into_iter().enumerate() {
            shape.into_iter().for_each(|shape| self.bind_shape(number, shape, value, &tested.ty));
            let result = evaluate(self, arm);
            let end = std::mem::replace(&mut self.state, before.clone());
            faults.extend(
                end.faults.iter().map(|it| self.terms.make(Op::Guarded(number), [value, *it])),
            );
            ends.push(self.terms.make(Op::Tuple, [end.store, end.sent, end.acted, result]));
        }
        let joined = self.terms.choice(value, &ends);
        let [store, sent, acted, result] = [0, 1, 2, 3].map(|at| self.terms.get(joined, &[at]));
        self.state = State { store, sent, acted, faults };
        result
    }

    fn all<'e>(&mut self, exprs: impl IntoIterator<Item = &'e Expr>) -> Vec<Term> {
        exprs.into_iter().map(|expr| self.expr(expr)).collect()
    }

    #[deny(clippy::wildcard_enum_match_arm)]
    pub fn expr(&mut self, expr: &Expr) -> Term {
        let form = |name| Op::Form(name, Vec::new());
        let truth = |value| Expr::new(ExprKind::Bool(value), Ty::Bool, expr.span);
        let op = match &expr.kind {
            _ if let Some(address) = Place::of(expr).and_then(|place| self.address(&place)) => {
                return self.terms.get(self.state.store, &address);
            }
            ExprKind::Local(id) if let Some(value) = self.locals.get(id) => return *value,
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
            ExprKind::Invoke(id, args) => return self.invoke(*id, args),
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
            ExprKind::Inl(_) => form("inl"),
            ExprKind::Inr(_) => form("inr"),
            ExprKind::Call(..) => form("call"),
            ExprKind::Fault(_) => form("fault"),
            ExprKind::Data(name, _) => Op::Data(name.clone()),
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
            (Op::Unary(Unary::Field(at)), [record]) => self.terms.get(*record, &[at]),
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
    fn invoke(&mut self, id: FunctionId, args: &[Expr]) -> Term {
        let args = self.all(args);
        let mut read = Vec::new();
        for (param, arg) in args.iter().enumerate() {
            read.extend(self.summaries.parts_read(id, param).map(|it| self.terms.get(*arg, it)));
        }
        let ty = &self.system[id].body.ty;
        let result = self.terms.unknown(Op::Invoke(id), read, ty);
        if self.summaries.function_faults(id) {
            self.state.faults.insert(result);
        }
        let procedure = self.system.procedures.iter().find(|it| it.function == id);
        let Some(target) = procedure.and_then(|it| it.target.as_ref()) else { return result };
        let state: &[u32] = if ty.state_of_step().is_some() { &[0] } else { &[] };
        let old = *args.get(target.param.index()).expect("a call has all its arguments");
        let unchanged = self.terms.with(result, state, old);
        target.writes.iter().fold(unchanged, |so_far, written| {
            let fields = [state, &written.fields].concat();
            self.terms.with(so_far, &fields, self.terms.get(result, &fields))
        })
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
            StmtKind::Set(var, value) if self.address(&Root::After(*var).into()).is_some() => {
                let value = self.expr(value);
                self.store(&Root::After(*var).into(), value);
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

    fn in_place(&mut self, change: &InPlace) {
        let changed = change.place(&self.system.procedures);
        match change {
            InPlace::Run(id, args) => {
                let function = self.system[*id].function;
                let result = self.invoke(function, args);
                self.deliver(changed.as_ref(), result, &self.system[function].body.ty);
            }
            InPlace::Write { place, payload, edit, operands, .. } => {
                let operands = self.all(operands);
                let old = self.expr(place);
                let new = match payload {
                    None => self.edit(*edit, operands, old, &place.ty),
                    Some(payload) => {
                        let argument = self.argument(old, payload);
                        let field = payload.field.as_slice();
                        let part = self.edit(
                            *edit,
                            operands,
                            self.terms.get(argument, field),
                            payload.part_ty(),
                        );
                        let argument = self.terms.with(argument, field, part);
                        self.terms.make(Op::Data(payload.constructor.clone()), [argument])
                    }
                };
                self.store(&changed.expect("a write has a place"), new);
            }
        }
    }

    fn edit(&mut self, edit: Edit, mut operands: Vec<Term>, old: Term, ty: &Ty) -> Term {
        let op = match edit {
            Edit::Assign => return operands.swap_remove(0),
            Edit::Insert => Op::Primitive(Primitive::MapPut),
            Edit::Remove => Op::Primitive(Primitive::MapRemove),
            Edit::Prepend => Op::Binary(Binary::Cons),
            Edit::Append => Op::Binary(Binary::Append),
        };
        operands.insert(if edit == Edit::Append { 0 } else { operands.len() }, old);
        self.apply(op, &operands, ty)
    }

    /// The argument of a constructor in a value. Code of the text has this term only where it has
    /// built the value, or in an arm for that constructor.
    fn argument(&mut self, value: Term, payload: &Payload) -> Term {
        let Payload { constructor, ty, .. } = payload;
        match self.terms.node(value) {
            (Op::Data(built), args)
                if built == constructor
                    && let [argument] = args[..] =>
            {
                argument
            }
            _ => self.terms.unknown(Op::Argument(constructor.clone()), [value], ty),
        }
    }
}
