//! Generates updates of state variables, in place if possible.
//!
//! A transition is a function from the old state to the new one. The generated code contains only
//! the difference: an assignment to a field, a change of a map entry, or an insertion at the front
//! of a list.

pub(crate) mod changes;
pub(crate) mod copies;
mod lvalue;
pub(crate) mod parts;
mod procedures;
pub(crate) mod rollback;
pub(crate) mod saves;
mod sublists;
mod undo;

use evc_ir::{Binary, Expr, ExprKind, Fold, FoldKind, Primitive, Sublist, Unary, VarId, visit};
use proc_macro2::TokenStream;
use quote::quote;

use super::expressions::scope::Scope;
use super::machine_context::MachineContext;
use super::types;
use parts::Parts;
use sublists::cutting_function;

/// A place that an update changes.
pub struct Target<'a> {
    place: &'a TokenStream,
    /// Whether an expression is the old value of the place.
    is_old: &'a dyn Fn(&Expr) -> bool,
    /// The state variable of which the place is a field, if any.
    owner: Option<VarId>,
}

impl<'a> Target<'a> {
    /// Creates a target for a place that is not a field of a state variable.
    pub fn new(place: &'a TokenStream, is_old: &'a dyn Fn(&Expr) -> bool) -> Self {
        Self { place, is_old, owner: None }
    }

    /// Returns whether the old value of the place itself occurs in `expr`.
    fn occurs_in(&self, expr: &Expr) -> bool {
        (self.is_old)(expr) || visit::parts(expr).into_iter().any(|part| self.occurs_in(part))
    }

    /// Returns whether `expr` reads the place, directly or as a part of its variable, and so would
    /// see a change to it.
    fn is_read_by(&self, expr: &Expr) -> bool {
        self.occurs_in(expr) || self.owner.is_some_and(|var| reads_whole_variable(var, expr))
    }
}

/// Returns whether `expr` reads the whole old value of `var`, and not only some of its fields.
fn reads_whole_variable(var: VarId, expr: &Expr) -> bool {
    match &expr.kind {
        ExprKind::When(id) => *id == var,
        ExprKind::Unary(Unary::Field(_), record) if record.kind == ExprKind::When(var) => false,
        _ => visit::parts(expr).into_iter().any(|part| reads_whole_variable(var, part)),
    }
}

impl MachineContext<'_> {
    /// Generates the assignment of `value` to the state variable `id`. Where possible, only the
    /// fields that change are updated, in place.
    pub fn emit_variable_update(
        self,
        scope: &Scope<'_>,
        parts: &Parts,
        id: VarId,
        value: &Expr,
    ) -> TokenStream {
        let var = self.names.vars.get(id.index());
        let target = quote!(self.#var);
        let fields = self.struct_fields(id);
        let values = match &value.kind {
            _ if !self.has_struct(id) => {
                let is_old = |expr: &Expr| expr.kind == ExprKind::When(id);
                let target = Target::new(&target, &is_old);
                return scope
                    .try_emit_in_place_update(&target, value)
                    .unwrap_or_else(|| scope.emit_assignment(&target, value));
            }
            ExprKind::Tuple(values) => values,
            _ if !self.has_own_struct(id) => {
                let value = scope.emit_value(value);
                return quote!(#target = #value;);
            }
            _ => {
                let value = scope.emit_value(value);
                return quote!((#(#target.#fields),*) = #value;);
            }
        };
        let all = fields.iter().zip(values).enumerate();
        let changed: Vec<_> =
            all.filter(|(index, (_, value))| !parts.is_old_component(id, *index, value)).collect();
        let reads_old = |value: &Expr, index: usize| {
            let mut found = false;
            visit::each_subexpr(value, &mut |part| {
                // The local of a `Copy` component holds its own value.
                let is_part = parts.is_old_component(id, index, part) && !types::is_copy(&part.ty);
                found |= part.kind == ExprKind::When(id) || is_part;
            });
            found
        };
        // Assign the fields one by one, unless an assignment reads a field that an earlier
        // assignment has changed, or may fail after one.
        let in_turn = changed.iter().enumerate().all(|(place, (_, (_, value)))| {
            let mut earlier = changed.iter().take(place);
            let faults = place > 0 && self.context.facts.may_fault(value);
            !faults && earlier.all(|(index, _)| !reads_old(value, *index))
        });
        let assigned = changed.iter().map(|(index, (field, value))| {
            let target = quote!(#target.#field);
            let is_old = |expr: &Expr| parts.is_old_component(id, *index, expr);
            let part = Target { owner: Some(id), ..Target::new(&target, &is_old) };
            let in_place =
                if in_turn { scope.try_emit_in_place_update(&part, value) } else { None };
            (target, value, in_place)
        });
        let assigned: Vec<_> = assigned.collect();
        let is_new = assigned.iter().all(|(_, _, in_place)| in_place.is_none());
        if is_new && changed.len() == values.len() && changed.len() > 1 {
            let value = self.emit_state_value(id, scope, value);
            return quote!(#target = #value;);
        }
        if !in_turn {
            let (targets, values): (Vec<_>, Vec<_>) =
                assigned.iter().map(|(target, value, _)| (target, scope.emit_value(value))).unzip();
            return quote!((#(#targets),*) = (#(#values),*););
        }
        let updates = assigned.into_iter().map(|(target, value, in_place)| {
            in_place.unwrap_or_else(|| {
                let value = scope.emit_value(value);
                quote!(#target = #value;)
            })
        });
        quote!(#(#updates)*)
    }
}

impl Scope<'_> {
    /// Generates statements that turn the old value of `target` into `value` in place. For example,
    /// `old ++ [x]` becomes `place.push(x);`. Returns `None` if it is simpler to construct the new
    /// value.
    pub fn try_emit_in_place_update(
        &self,
        target: &Target<'_>,
        value: &Expr,
    ) -> Option<TokenStream> {
        let Target { place, is_old, .. } = *target;
        let branch = |value: &Expr| {
            if is_old(value) {
                Some(TokenStream::new())
            } else {
                self.try_emit_in_place_update(target, value)
            }
        };
        Some(match &value.kind {
            ExprKind::Primitive(Primitive::MapPut, args) => {
                let [key, new, map] = &args[..] else { return None };
                let first = self.try_emit_earlier_updates(target, map, &[key, new])?;
                let key = self.emit_value(key);
                if self.context.is_set(&map.ty) && new.kind == ExprKind::Unit {
                    return Some(quote!(#first #place.add(#key);));
                }
                let new = self.emit_value(new);
                quote!(#first #place.insert(#key, #new);)
            }
            ExprKind::Primitive(Primitive::MapRemove, args) => {
                let [key, map] = &args[..] else { return None };
                let first = self.try_emit_earlier_updates(target, map, &[key])?;
                let key = self.emit_reference(key);
                quote!(#first #place.remove(#key);)
            }
            ExprKind::Binary(Binary::Cons, new, list) => {
                let first = self.try_emit_earlier_updates(target, list, &[new])?;
                let new = self.emit_value(new);
                quote!(#first #place.insert(0, #new);)
            }
            ExprKind::Binary(Binary::Append, list, more)
                if is_old(list) && !target.occurs_in(more) =>
            {
                if let ExprKind::List(parts) = &more.kind
                    && let [only] = &parts[..]
                {
                    let only = self.emit_value(only);
                    return Some(quote!(#place.push(#only);));
                }
                let more = self.emit_added_elements(more);
                quote!(#place.extend(#more);)
            }
            // The library adds to a bag as in `(bag-elements old ++ more)/~`.
            ExprKind::Unary(Unary::ToBag, list)
                if let ExprKind::Binary(Binary::Append, bag, more) = &list.kind
                    && is_old(bag.without_conversions())
                    && !target.occurs_in(more)
                    && !self.may_fault(more) =>
            {
                let more = self.emit_added_elements(more);
                quote!(#place.extend(#more);)
            }
            _ if let Some(Sublist { primitive, count, list }) = value.as_sublist() => {
                let first = if is_old(list) {
                    TokenStream::new()
                } else {
                    self.try_emit_earlier_updates(target, list, &[count])?
                };
                let cut = cutting_function(primitive);
                let count = self.emit_value(count);
                quote!(#first list::#cut(#count, &mut #place);)
            }
            ExprKind::Fold(fold) if is_old(&fold.start) && !target.is_read_by(&fold.step) => {
                self.try_emit_fold_update(target, fold, value)?
            }
            ExprKind::Let(pat, part, body) if !target.occurs_in(part) => {
                let body = branch(body)?;
                let definition = self.emit_let(pat, part);
                quote!(#definition #body)
            }
            ExprKind::Case(of, arms) if !self.would_borrow_target(target, of) => {
                let arms = arms.iter().map(|(shape, arm)| Some((shape, branch(arm)?)));
                self.emit_case_of_blocks(of, arms.collect::<Option<_>>()?)
            }
            ExprKind::If(condition, yes, no) => {
                self.emit_if_of_blocks(condition, &branch(yes)?, &branch(no)?)
            }
            _ => return None,
        })
    }

    /// Generates `place = value;`. If `value` is `if c then new else old`, generates
    /// `if c { place = new; }` instead.
    fn emit_assignment(&self, target: &Target<'_>, value: &Expr) -> TokenStream {
        if let ExprKind::If(condition, new, old) = &value.kind
            && (target.is_old)(old)
        {
            return self.emit_if_of_blocks(
                condition,
                &self.emit_assignment(target, new),
                &TokenStream::new(),
            );
        }
        let place = target.place;
        let value = self.emit_value(value);
        quote!(#place = #value;)
    }

    /// Generates the in-place changes that turn the old value into `from`, before an operation is
    /// applied to it. The operation's other `operands` are evaluated after these changes, so the
    /// result is `None` if they read the old value or may fail in between.
    fn try_emit_earlier_updates(
        &self,
        target: &Target<'_>,
        from: &Expr,
        operands: &[&Expr],
    ) -> Option<TokenStream> {
        if (target.is_old)(from) {
            return operands
                .iter()
                .all(|operand| !target.occurs_in(operand))
                .then(TokenStream::new);
        }
        if operands.iter().any(|operand| target.is_read_by(operand) || self.may_fault(operand)) {
            return None;
        }
        self.with_later_reads(operands, || self.try_emit_in_place_update(target, from))
    }

    /// Returns whether a match or a loop over `value` would borrow the place that changes.
    fn would_borrow_target(&self, target: &Target<'_>, value: &Expr) -> bool {
        self.is_place(value) && target.occurs_in(value)
    }

    /// Generates `fold` as a loop or a `retain` that updates `target` in place. Returns `None` if
    /// it may fail at run time, because that would leave the state partly changed.
    fn try_emit_fold_update(
        &self,
        target: &Target<'_>,
        fold: &Fold,
        value: &Expr,
    ) -> Option<TokenStream> {
        if self.may_fault(value)
            || fold.kind != FoldKind::Forward
            || self.would_borrow_target(target, fold.list.without_conversions())
        {
            return None;
        }
        let place = target.place;
        match self.try_emit_retain_closure(fold) {
            Some(keeps) => Some(quote!(#place.retain(#keeps);)),
            None => self.try_emit_fold_into_place(fold, place),
        }
    }

    /// Generates an `if` statement from branches that are already generated and may be empty. If
    /// only `yes` is empty, the condition is negated.
    fn emit_if_of_blocks(
        &self,
        condition: &Expr,
        yes: &TokenStream,
        no: &TokenStream,
    ) -> TokenStream {
        if yes.is_empty() && !no.is_empty() {
            let (condition, _) = self.emit_negation(condition);
            return quote!(if #condition { #no });
        }
        let condition = self.emit_without_clone(condition);
        if no.is_empty() {
            quote!(if #condition { #yes })
        } else {
            quote!(if #condition { #yes } else { #no })
        }
    }
}
