//! Generates updates of state variables, in place if possible.
//!
//! A transition is a function from the old state to the new one. The generated code contains only
//! the difference: an assignment to a field, a change of a map entry, or an insertion at the front
//! of a list.

use evc_ir::{Binary, Expr, ExprKind, Fold, FoldKind, Primitive, Sublist, Unary, VarId, visit};
use proc_macro2::TokenStream;
use quote::quote;

use super::machine_context::MachineContext;
use super::parts::Parts;
use super::scope::Scope;
use super::sublists::cutting_function;
use super::types;

/// A place that an update changes.
pub struct Target<'a> {
    place: &'a TokenStream,
    /// Whether an expression is the old value of the place.
    is_old: &'a dyn Fn(&Expr) -> bool,
    /// The variable that has the place as a field.
    owner: Option<VarId>,
}

impl<'a> Target<'a> {
    /// A place that is not a part of another one.
    pub fn new(place: &'a TokenStream, is_old: &'a dyn Fn(&Expr) -> bool) -> Self {
        Self { place, is_old, owner: None }
    }

    /// Whether the old value itself occurs in an expression.
    fn is_named(&self, expr: &Expr) -> bool {
        (self.is_old)(expr) || visit::parts(expr).into_iter().any(|part| self.is_named(part))
    }

    /// Whether an expression would see a change of the place.
    fn is_read(&self, expr: &Expr) -> bool {
        self.is_named(expr) || self.owner.is_some_and(|var| reads_whole(var, expr))
    }
}

/// Whether an expression reads all of a variable before the event, and not only some fields.
fn reads_whole(var: VarId, expr: &Expr) -> bool {
    match &expr.kind {
        ExprKind::When(id) => *id == var,
        ExprKind::Unary(Unary::Field(_), record) if record.kind == ExprKind::When(var) => false,
        _ => visit::parts(expr).into_iter().any(|part| reads_whole(var, part)),
    }
}

impl MachineContext<'_> {
    /// An update of the fields that change, or of the whole value.
    pub fn set(self, scope: &Scope<'_>, parts: &Parts, id: VarId, value: &Expr) -> TokenStream {
        let var = self.names.vars.get(id.index());
        let target = quote!(self.#var);
        let fields = self.fields(id);
        let values = match &value.kind {
            _ if !self.has_struct(id) => {
                let is_old = |expr: &Expr| expr.kind == ExprKind::When(id);
                let target = Target::new(&target, &is_old);
                return scope
                    .changed(&target, value)
                    .unwrap_or_else(|| scope.assigned(&target, value));
            }
            ExprKind::Tuple(values) => values,
            _ if !self.has_own_struct(id) => {
                let value = scope.value(value);
                return quote!(#target = #value;);
            }
            _ => {
                let value = scope.value(value);
                return quote!((#(#target.#fields),*) = #value;);
            }
        };
        let all = fields.iter().zip(values).enumerate();
        let changed: Vec<_> =
            all.filter(|(index, (_, value))| !parts.is(id, *index, value)).collect();
        let reads_old = |value: &Expr, index: usize| {
            let mut found = false;
            visit::each(value, &mut |part| {
                // The local of a `Copy` component holds its own value.
                let is_part = parts.is(id, index, part) && !types::is_copy(&part.ty);
                found |= part.kind == ExprKind::When(id) || is_part;
            });
            found
        };
        // Assign the fields in turn, if no assignment reads a field that an earlier one has
        // changed, or may fault after an earlier one.
        let in_turn = changed.iter().enumerate().all(|(place, (_, (_, value)))| {
            let mut earlier = changed.iter().take(place);
            let faults = place > 0 && self.context.facts.may_fault(value);
            !faults && earlier.all(|(index, _)| !reads_old(value, *index))
        });
        let assigned = changed.iter().map(|(index, (field, value))| {
            let target = quote!(#target.#field);
            let is_old = |expr: &Expr| parts.is(id, *index, expr);
            let part = Target { owner: Some(id), ..Target::new(&target, &is_old) };
            let in_place = if in_turn { scope.changed(&part, value) } else { None };
            (target, value, in_place)
        });
        let assigned: Vec<_> = assigned.collect();
        let is_new = assigned.iter().all(|(_, _, in_place)| in_place.is_none());
        if is_new && changed.len() == values.len() && changed.len() > 1 {
            let value = self.state_value(id, scope, value);
            return quote!(#target = #value;);
        }
        if !in_turn {
            let (targets, values): (Vec<_>, Vec<_>) =
                assigned.iter().map(|(target, value, _)| (target, scope.value(value))).unzip();
            return quote!((#(#targets),*) = (#(#values),*););
        }
        let updates = assigned.into_iter().map(|(target, value, in_place)| {
            in_place.unwrap_or_else(|| {
                let value = scope.value(value);
                quote!(#target = #value;)
            })
        });
        quote!(#(#updates)*)
    }
}

impl Scope<'_> {
    /// Statements that turn the old value into the new one in place. `None` if it is simpler to
    /// construct the new value.
    pub fn changed(&self, target: &Target<'_>, value: &Expr) -> Option<TokenStream> {
        let Target { place, is_old, .. } = *target;
        let branch = |value: &Expr| match is_old(value) {
            true => Some(TokenStream::new()),
            false => self.changed(target, value),
        };
        Some(match &value.kind {
            ExprKind::Primitive(Primitive::MapPut, args) => {
                let [key, new, map] = &args[..] else { return None };
                let first = self.earlier(target, map, &[key, new])?;
                let key = self.value(key);
                if self.context.is_set(&map.ty) && new.kind == ExprKind::Unit {
                    return Some(quote!(#first #place.add(#key);));
                }
                let new = self.value(new);
                quote!(#first #place.insert(#key, #new);)
            }
            ExprKind::Primitive(Primitive::MapRemove, args) => {
                let [key, map] = &args[..] else { return None };
                let first = self.earlier(target, map, &[key])?;
                let key = self.looked_at(key);
                quote!(#first #place.remove(#key);)
            }
            ExprKind::Binary(Binary::Cons, new, list) => {
                let first = self.earlier(target, list, &[new])?;
                let new = self.value(new);
                quote!(#first #place.insert(0, #new);)
            }
            ExprKind::Binary(Binary::Append, list, more)
                if is_old(list) && !target.is_named(more) =>
            {
                if let ExprKind::List(parts) = &more.kind
                    && let [only] = &parts[..]
                {
                    let only = self.value(only);
                    return Some(quote!(#place.push(#only);));
                }
                let more = self.added_elements(more);
                quote!(#place.extend(#more);)
            }
            // The library adds to a bag as in `(bag-elements old ++ more)/~`.
            ExprKind::Unary(Unary::ToBag, list)
                if let ExprKind::Binary(Binary::Append, bag, more) = &list.kind
                    && is_old(bag.bare())
                    && !target.is_named(more)
                    && !self.may_fault(more) =>
            {
                let more = self.added_elements(more);
                quote!(#place.extend(#more);)
            }
            _ if let Some(Sublist { primitive, count, list }) = value.as_sublist() => {
                let first = if is_old(list) {
                    TokenStream::new()
                } else {
                    self.earlier(target, list, &[count])?
                };
                let cut = cutting_function(primitive);
                let count = self.value(count);
                quote!(#first list::#cut(#count, &mut #place);)
            }
            ExprKind::Fold(fold) if is_old(&fold.start) && !target.is_read(&fold.step) => {
                self.looped(target, fold, value)?
            }
            ExprKind::Let(pat, part, body) if !target.is_named(part) => {
                let body = branch(body)?;
                let definition = self.definition(pat, part);
                quote!(#definition #body)
            }
            ExprKind::Case(of, arms) if !self.borrows(target, of) => {
                let arms = arms.iter().map(|(shape, arm)| Some((shape, branch(arm)?)));
                self.block_choice(of, arms.collect::<Option<_>>()?)
            }
            ExprKind::If(condition, yes, no) => {
                self.decided(condition, &branch(yes)?, &branch(no)?)
            }
            _ => return None,
        })
    }

    /// An assignment, inside the condition under which the value is new, if there is one.
    fn assigned(&self, target: &Target<'_>, value: &Expr) -> TokenStream {
        if let ExprKind::If(condition, new, old) = &value.kind
            && (target.is_old)(old)
        {
            return self.decided(condition, &self.assigned(target, new), &TokenStream::new());
        }
        let place = target.place;
        let value = self.value(value);
        quote!(#place = #value;)
    }

    /// The changes before an operation on the value `from`. Its other operands are evaluated after
    /// these changes, so they must neither read the old value nor fault.
    fn earlier(&self, target: &Target<'_>, from: &Expr, operands: &[&Expr]) -> Option<TokenStream> {
        if (target.is_old)(from) {
            return operands.iter().all(|operand| !target.is_named(operand)).then(TokenStream::new);
        }
        if operands.iter().any(|operand| target.is_read(operand) || self.may_fault(operand)) {
            return None;
        }
        self.before(operands, || self.changed(target, from))
    }

    /// Whether a match or a loop over a value would borrow the place that changes.
    fn borrows(&self, target: &Target<'_>, value: &Expr) -> bool {
        self.is_place(value) && target.is_named(value)
    }

    /// A loop that turns the old value into the new one in place. It must not fault, because that
    /// would leave the state partly changed.
    fn looped(&self, target: &Target<'_>, fold: &Fold, value: &Expr) -> Option<TokenStream> {
        if self.may_fault(value)
            || fold.kind != FoldKind::Forward
            || self.borrows(target, fold.list.bare())
        {
            return None;
        }
        let place = target.place;
        match self.keeps(fold) {
            Some(keeps) => Some(quote!(#place.retain(#keeps);)),
            None => self.changes_at(fold, place),
        }
    }

    /// A conditional whose branches may both be empty.
    fn decided(&self, condition: &Expr, yes: &TokenStream, no: &TokenStream) -> TokenStream {
        if yes.is_empty() && !no.is_empty() {
            let (condition, _) = self.negation(condition);
            return quote!(if #condition { #no });
        }
        let condition = self.place(condition);
        match no.is_empty() {
            true => quote!(if #condition { #yes }),
            false => quote!(if #condition { #yes } else { #no }),
        }
    }
}
