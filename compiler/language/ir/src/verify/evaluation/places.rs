//! The terms of places, and of the statements that change them.
//!
//! A partial place exists if the term of its container is built with that constructor, or by an
//! insertion of that key. Any other access counts as a fault, which the text does not have.

use super::Evaluator;
use crate::expr::{Binary, Expr, ExprKind, Primitive, Unary};
use crate::place::{Place, Projection, Selector};
use crate::system::{Edit, InPlace, LocalId, Target};
use crate::ty::Ty;
use crate::verify::terms::{Op, Term};

impl Evaluator<'_> {
    /// The position in the store of the variable that an expression is, if that is mutable.
    pub(super) fn variable(&self, expr: &Expr) -> Option<u32> {
        let place = expr.is_atomic().then(|| Place::of(expr))??;
        self.mutable.iter().position(|(root, _)| *root == place.root).map(|at| at as u32)
    }

    fn require(&mut self, exists: bool) {
        if !exists {
            self.state.faults.insert(self.terms.make(Op::Absent, []));
        }
    }

    /// The whole of a projection, and the position of the part in that term.
    fn locate(&mut self, projection: &Projection<'_>) -> Option<(Term, u32)> {
        let whole = self.expr(projection.whole);
        let key = projection.key.map(|key| self.expr(key));
        let at = self.terms.position(whole, projection.selector, key);
        self.require(at.is_some());
        Some((whole, at?))
    }

    pub(super) fn load(&mut self, projection: &Projection<'_>, ty: &Ty) -> Term {
        match self.locate(projection) {
            Some((whole, at)) => self.terms.get(whole, &[at]),
            None => self.terms.unknown(Op::Absent, [], ty),
        }
    }

    pub(super) fn store(&mut self, place: &Expr, value: Term) {
        let Some(projection) = Projection::of(place) else {
            let at = self.variable(place).expect("verified IR writes only mutable places");
            self.state.store = self.terms.with(self.state.store, &[at], value);
            return;
        };
        if let Some((whole, at)) = self.locate(&projection) {
            let whole = self.terms.with(whole, &[at], value);
            self.store(projection.whole, whole);
        }
    }

    /// Makes a payload or an entry exist, with a value.
    pub fn create(&mut self, place: &Expr, value: Term) {
        let Projection { whole, selector, key } = Projection::of(place).expect("it is partial");
        let old = self.expr(whole);
        let key = key.map(|key| self.expr(key));
        let new = self.terms.containing(old, selector, key, value);
        self.store(whole, new);
    }

    /// Stores and sends the result of a function, as its procedure does.
    pub fn deliver(&mut self, place: Option<&Expr>, result: Term, ty: &Ty) {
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

    pub(super) fn in_place(&mut self, change: &InPlace) {
        match change {
            InPlace::Run(id, args) => {
                let procedure = &self.system[*id];
                let args = self.all(args);
                if let Some(target) = &procedure.target {
                    let expected = self.with_resident(target, &args);
                    self.require(args.get(target.param.index()) == Some(&expected));
                }
                let result = self.invoke(procedure.function, args);
                let ty = &self.system[procedure.function].body.ty;
                self.deliver(change.changed(&self.system.procedures), result, ty);
            }
            InPlace::Write { place, edit, operands, .. } => {
                let operands = self.all(operands);
                let old = self.expr(place);
                let new = self.edit(*edit, operands, old, &place.ty);
                self.store(place, new);
            }
            InPlace::Narrow(place) => {
                let ExprKind::Unary(Unary::Payload(number), matched) = &place.kind else {
                    return self.require(false);
                };
                let matched = self.expr(matched);
                self.require(self.shapes.contains(&(matched, *number as usize)));
                let payload = self.terms.payload(matched, *number, &place.ty);
                self.create(place, payload);
            }
            InPlace::Declare(_) => {}
            InPlace::Initialise { value, .. } => {
                let value = self.expr(value);
                let local = change.initialised_local().expect("the statement has a local");
                let is_first_value = self.state.initialised.insert(local, value).is_none();
                self.require(is_first_value);
            }
        }
    }

    fn edit(&mut self, edit: Edit, mut operands: Vec<Term>, old: Term, ty: &Ty) -> Term {
        let op = match edit {
            Edit::Assign => return operands.swap_remove(0),
            // The narrowing before it has the term for the insertion.
            Edit::ReplaceKey => return old,
            Edit::Insert => Op::Primitive(Primitive::MapPut),
            Edit::Remove => Op::Primitive(Primitive::MapRemove),
            Edit::Prepend => Op::Binary(Binary::Cons),
            Edit::Append => Op::Binary(Binary::Append),
            Edit::Take => Op::Primitive(Primitive::Take),
            Edit::Drop => Op::Primitive(Primitive::Drop),
        };
        operands.insert(if edit == Edit::Append { 0 } else { operands.len() }, old);
        self.apply(op, &operands, ty)
    }

    /// The argument for a target, with that for the resident parameter in its place.
    pub(super) fn with_resident(&mut self, target: &Target, args: &[Term]) -> Term {
        let arg = |param: LocalId| *args.get(param.index()).expect("a call has all its arguments");
        let record = arg(target.param);
        let Some(resident) = &target.resident else { return record };
        let Projection { whole, selector, key } =
            Projection::of(&resident.place).expect("it is partial");
        let key = key.and_then(|key| Place::of(key)?.local()).map(arg);
        let fields = fields(&Place::of(whole).expect("it is a part of the target").path);
        let old = self.terms.get(record, &fields);
        let new = self.terms.containing(old, selector, key, arg(resident.param));
        self.terms.with(record, &fields, new)
    }

    /// The frame rule: the value `new` equals `old` outside the part that `written` selects.
    pub(super) fn framed(&mut self, old: Term, new: Term, written: &[Selector], ty: &Ty) -> Term {
        let Some((selector, inner)) = written.split_first() else { return new };
        let Some(at) = self.terms.position(old, *selector, None) else {
            let has_other_constructor = matches!(self.terms.node(old).0, Op::Constructor(_));
            return if has_other_constructor { old } else { new };
        };
        let ty = self.system.part(ty, *selector).expect("verified IR writes parts that exist");
        let new = match selector {
            Selector::Payload(number) => self.terms.payload(new, *number, ty),
            _ => self.terms.get(new, &[at]),
        };
        let part = self.framed(self.terms.get(old, &[at]), new, inner, ty);
        self.terms.with(old, &[at], part)
    }
}

/// The numbers of the fields with which a path begins.
pub(super) fn fields(path: &[Selector]) -> Vec<u32> {
    path.iter().map_while(Selector::field).collect()
}
