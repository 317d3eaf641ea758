//! Evaluates places, and the statements that change them, symbolically.
//!
//! A partial place exists if the term of its container is built with that constructor, or by an
//! insertion of that key. Any other access counts as a run-time error, which the original code does
//! not have, so the comparison fails.

use super::Evaluator;
use crate::expr::{Binary, Expr, ExprKind, Primitive, Unary};
use crate::place::{Place, Projection, Selector};
use crate::system::{Edit, InPlace, LocalId, Target};
use crate::ty::Ty;
use crate::verify::terms::{Op, Term};

impl Evaluator<'_> {
    /// If `expr` is a variable that changes in place, returns its index in the store.
    pub(super) fn mutable_variable_index(&self, expr: &Expr) -> Option<u32> {
        let place = expr.is_atomic().then(|| Place::from_expr(expr))??;
        self.mutable.iter().position(|(root, _)| *root == place.root).map(|at| at as u32)
    }

    /// Records an `Op::Absent` error unless `exists` is true, which makes the comparison with the
    /// original code fail.
    fn fault_unless(&mut self, exists: bool) {
        if !exists {
            self.state.faults.insert(self.terms.intern(Op::Absent, []));
        }
    }

    /// Evaluates the value that `projection` selects from, and returns its term with the position
    /// of the selected part. If the part may not exist, records an error and returns `None`.
    fn locate_part(&mut self, projection: &Projection<'_>) -> Option<(Term, u32)> {
        let whole = self.eval_expr(projection.whole);
        let key = projection.key.map(|key| self.eval_expr(key));
        let at = self.terms.position_of_part(whole, projection.selector, key);
        self.fault_unless(at.is_some());
        Some((whole, at?))
    }

    /// Returns the term for the part that `projection` reads, which has the type `ty`.
    pub(super) fn load_part(&mut self, projection: &Projection<'_>, ty: &Ty) -> Term {
        match self.locate_part(projection) {
            Some((whole, at)) => self.terms.subterm_at(whole, &[at]),
            None => self.terms.opaque_value(Op::Absent, [], ty),
        }
    }

    /// Writes `value` to `place` in the symbolic store.
    pub(super) fn store_at_place(&mut self, place: &Expr, value: Term) {
        let Some(projection) = Projection::from_expr(place) else {
            let at =
                self.mutable_variable_index(place).expect("verified IR writes only mutable places");
            self.state.store = self.terms.with_subterm_at(self.state.store, &[at], value);
            return;
        };
        if let Some((whole, at)) = self.locate_part(&projection) {
            let whole = self.terms.with_subterm_at(whole, &[at], value);
            self.store_at_place(projection.whole, whole);
        }
    }

    /// Makes the payload or map entry `place` exist, with `value` as its content.
    pub fn create_partial_place(&mut self, place: &Expr, value: Term) {
        let Projection { whole, selector, key } =
            Projection::from_expr(place).expect("it is partial");
        let old = self.eval_expr(whole);
        let key = key.map(|key| self.eval_expr(key));
        let new = self.terms.with_payload_or_entry(old, selector, key, value);
        self.store_at_place(whole, new);
    }

    /// Stores the state in a function's `result` at `place`, and sends its instructions, as the
    /// function's procedure does.
    pub fn deliver_result(&mut self, place: Option<&Expr>, result: Term, ty: &Ty) {
        let sent = match place {
            None => result,
            Some(place) if ty.state_of_step().is_none() => {
                return self.store_at_place(place, result);
            }
            Some(place) => {
                self.store_at_place(place, self.terms.subterm_at(result, &[0]));
                self.terms.subterm_at(result, &[1])
            }
        };
        self.state.sent = self.terms.append(self.state.sent, sent);
    }

    pub(super) fn eval_in_place_stmt(&mut self, change: &InPlace) {
        match change {
            InPlace::Run(id, args) => {
                let procedure = &self.system[*id];
                let args = self.eval_all(args);
                if let Some(target) = &procedure.target {
                    let expected = self.target_with_resident(target, &args);
                    self.fault_unless(args.get(target.param.index()) == Some(&expected));
                }
                let result = self.eval_call(procedure.function, args);
                let ty = &self.system[procedure.function].body.ty;
                self.deliver_result(change.changed_expr(&self.system.procedures), result, ty);
            }
            InPlace::Write { place, edit, operands, .. } => {
                let operands = self.eval_all(operands);
                let old = self.eval_expr(place);
                let new = self.apply_edit(*edit, operands, old, &place.ty);
                self.store_at_place(place, new);
            }
            InPlace::Narrow(place) => {
                let ExprKind::Unary(Unary::Payload(number), matched) = &place.kind else {
                    return self.fault_unless(false);
                };
                let matched = self.eval_expr(matched);
                self.fault_unless(self.shapes.contains(&(matched, *number as usize)));
                let payload = self.terms.payload(matched, *number, &place.ty);
                self.create_partial_place(place, payload);
            }
            InPlace::Declare(_) => {}
            InPlace::Initialise { value, .. } => {
                let value = self.eval_expr(value);
                let local = change.initialised_local().expect("the statement has a local");
                let is_first_value = self.state.initialised.insert(local, value).is_none();
                self.fault_unless(is_first_value);
            }
        }
    }

    /// Returns the term for the value `old` of type `ty` after `edit` with `operands`.
    fn apply_edit(&mut self, edit: Edit, mut operands: Vec<Term>, old: Term, ty: &Ty) -> Term {
        let op = match edit {
            Edit::Assign => return operands.swap_remove(0),
            // The preceding narrowing has already produced the term for the insertion.
            Edit::ReplaceKey => return old,
            Edit::Insert => Op::Primitive(Primitive::MapPut),
            Edit::Remove => Op::Primitive(Primitive::MapRemove),
            Edit::Prepend => Op::Binary(Binary::Cons),
            Edit::Append => Op::Binary(Binary::Append),
            Edit::Take => Op::Primitive(Primitive::Take),
            Edit::Drop => Op::Primitive(Primitive::Drop),
        };
        operands.insert(if edit == Edit::Append { 0 } else { operands.len() }, old);
        self.apply_op(op, &operands, ty)
    }

    /// Returns the argument in `args` for a procedure's `target`, with the argument for the
    /// resident parameter stored in its place.
    pub(super) fn target_with_resident(&mut self, target: &Target, args: &[Term]) -> Term {
        let arg = |param: LocalId| *args.get(param.index()).expect("a call has all its arguments");
        let record = arg(target.param);
        let Some(resident) = &target.resident else { return record };
        let Projection { whole, selector, key } =
            Projection::from_expr(&resident.place).expect("it is partial");
        let key = key.and_then(|key| Place::from_expr(key)?.root_local()).map(arg);
        let fields = leading_field_indices(
            &Place::from_expr(whole).expect("it is a part of the target").path,
        );
        let old = self.terms.subterm_at(record, &fields);
        let new = self.terms.with_payload_or_entry(old, selector, key, arg(resident.param));
        self.terms.with_subterm_at(record, &fields, new)
    }

    /// Returns `old` with the part at the path `written` taken from `new`. This is the frame rule:
    /// a procedure changes nothing outside the parts that it writes.
    pub(super) fn apply_frame_rule(
        &mut self,
        old: Term,
        new: Term,
        written: &[Selector],
        ty: &Ty,
    ) -> Term {
        let Some((selector, inner)) = written.split_first() else { return new };
        let Some(at) = self.terms.position_of_part(old, *selector, None) else {
            let has_other_constructor = matches!(self.terms.node(old).0, Op::Constructor(_));
            return if has_other_constructor { old } else { new };
        };
        let ty =
            self.system.type_of_part(ty, *selector).expect("verified IR writes parts that exist");
        let new = match selector {
            Selector::Payload(number) => self.terms.payload(new, *number, ty),
            _ => self.terms.subterm_at(new, &[at]),
        };
        let part = self.apply_frame_rule(self.terms.subterm_at(old, &[at]), new, inner, ty);
        self.terms.with_subterm_at(old, &[at], part)
    }
}

/// Returns the indices of the field selectors at the start of `path`.
pub(super) fn leading_field_indices(path: &[Selector]) -> Vec<u32> {
    path.iter().map_while(Selector::field_index).collect()
}
