//! Generates expressions. The submodules have their scope, and the forms that need more code.
//!
//! Where reading a value does not move it (comparisons, method calls), the expression is generated
//! as a *place*. Elsewhere it is generated as an owned value, which is cloned if it is not `Copy`.

mod choices;
mod comparisons;
mod iterators;
mod library;
mod lists;
pub(crate) mod literals;
mod locals;
pub(crate) mod scope;
mod words;

use evc_ir::{Binary, Expr, ExprKind, FoldKind, Pat, Primitive, Ty, Unary, VarId, literal, read};
use proc_macro2::{Delimiter, Literal, TokenStream, TokenTree};
use quote::quote;

use super::{options, types};
use scope::Scope;

/// Precedence levels of generated code, loosest first (the Rust reference, expression precedence).
#[derive(Clone, Copy, PartialEq, PartialOrd)]
pub enum Level {
    /// An expression that ends in a brace. At the start of a statement, it would end the statement.
    Block,
    Or,
    And,
    Compare,
    Sum,
    Product,
    Unary,
    Postfix,
}

/// Pairs `tokens` with the tightest precedence level, so that they never get parentheses.
pub fn tight(tokens: TokenStream) -> (TokenStream, Level) {
    (tokens, Level::Postfix)
}

/// Pairs `tokens`, which are a call, a path or a block, with their precedence level.
fn with_call_or_block_level(tokens: TokenStream) -> (TokenStream, Level) {
    match tokens.clone().into_iter().next() {
        Some(TokenTree::Group(first)) if first.delimiter() == Delimiter::Brace => {
            (tokens, Level::Block)
        }
        _ => tight(tokens),
    }
}

impl<'a> Scope<'a> {
    /// Generates `let pat = value;`, with a type annotation if `value` does not determine the type.
    /// A value that a loop builds is accumulated directly in the new variable.
    pub fn emit_let(&self, pat: &Pat, value: &Expr) -> TokenStream {
        if let (Pat::Local(id), ExprKind::Lambda(parameter, body)) = (pat, &value.kind)
            && self.is_closure(*id)
        {
            return self.emit_closure_definition(*id, parameter, body, &value.ty);
        }
        if let (Pat::Local(id), ExprKind::Fold(fold)) = (pat, &value.kind)
            && fold.kind == FoldKind::Forward
            && self.is_local_read(*id)
            && !self.can_collect(value)
            && self
                .try_emit_retain_closure(fold)
                .or_else(|| self.try_emit_min_max_fold(fold))
                .is_none()
        {
            let name = self.local_name(*id);
            if let Some(changes) = self.try_emit_fold_into_place(fold, &quote!(#name)) {
                let ty = self.emit_type(&fold.start.ty);
                let start = self.emit_inferred_value(&fold.start);
                return quote!(let mut #name: #ty = #start; #changes);
            }
        }
        if let (Pat::Tuple(parts), ExprKind::Fold(fold)) = (pat, &value.kind)
            && let Some(definition) = self.try_emit_tuple_fold(parts, fold)
        {
            return definition;
        }
        if let (Pat::Local(id), ExprKind::Each(..)) = (pat, &value.kind)
            && self.is_local_read(*id)
            && !self.can_collect(value)
        {
            return self.emit_filled_variable(&self.local_name(*id), value);
        }
        let pat = self.emit_pattern_for_type(pat, &value.ty);
        let is_reference =
            value.tail_expressions().iter().any(|result| self.borrows.must_yield_reference(result));
        let ty = (literals::needs_type_hint(value) && !is_reference)
            .then(|| self.context.emit_type_of(value));
        let ty = ty.map(|ty| quote!(: #ty));
        let value = self.emit_value(value);
        quote!(let #pat #ty = #value;)
    }

    /// Generates the Rust type for `ty`.
    pub fn emit_type(&self, ty: &Ty) -> TokenStream {
        self.context.emit_type(ty)
    }

    /// Generates `expr` as an owned value, which is cloned if it cannot be moved or copied. An
    /// expression that the borrow analysis marks as lent becomes a reference.
    pub fn emit_value(&self, expr: &Expr) -> TokenStream {
        self.emit_value_with_level(expr).0
    }

    /// Generates `expr` as an owned value, or as a reference if the borrow analysis marks it as
    /// lent. Also returns the precedence level.
    fn emit_value_with_level(&self, expr: &Expr) -> (TokenStream, Level) {
        if self.borrows.must_yield_reference(expr) && !matches!(expr.kind, ExprKind::Fault(_)) {
            if evc_ir::borrows::is_static_constant(expr) {
                let constant = self.emit_without_clone(expr);
                return (quote!(const { &#constant }), Level::Block);
            }
            if let Some(shared) = self.try_emit_reborrow(expr) {
                return (shared, Level::Unary);
            }
            let level = if self.is_reference(expr) { Level::Postfix } else { Level::Unary };
            return (self.emit_reference(expr), level);
        }
        if !self.is_place(expr) || types::is_copy(&expr.ty) || self.is_last_read(expr) {
            return self.emit_expr(expr);
        }
        self.context.used.copies.record_value(expr);
        let place = self.emit_operand(expr, Level::Postfix);
        tight(quote!(#place.clone()))
    }

    /// Generates `expr` as the owned receiver of a method that takes `self` by value.
    pub fn emit_owned_receiver(&self, expr: &Expr) -> TokenStream {
        if self.is_place(expr) && !types::is_copy(&expr.ty) {
            return self.emit_value(expr);
        }
        self.emit_typed_operand(expr, Level::Postfix, true)
    }

    /// Generates `!condition` without simplifying it, with parentheses where needed.
    pub fn emit_plain_not(&self, condition: &Expr) -> TokenStream {
        match self.emit_expr(condition) {
            (tokens, Level::Block | Level::Unary | Level::Postfix) => quote!(!#tokens),
            (tokens, _) => quote!(!(#tokens)),
        }
    }

    /// Generates the contents of a block whose value is `expr`. Leading definitions become `let`
    /// statements, without further braces.
    pub fn emit_tail_expr(&self, expr: &Expr) -> TokenStream {
        match &expr.kind {
            ExprKind::Let(Pat::Local(id), _, body) if body.kind == ExprKind::Local(*id) => {
                self.emit_value(expr)
            }
            ExprKind::Let(pat, value, body) => {
                let body = self.emit_tail_expr(body);
                let definition = self.emit_let(pat, value);
                quote!(#definition #body)
            }
            _ => without_braces(self.emit_value(expr)),
        }
    }

    /// Generates `branch`, which is one of `all` branches of a conditional or match. A branch that
    /// raises an error omits its type if another branch determines it.
    pub fn emit_branch(&self, branch: &Expr, all: &[&Expr]) -> TokenStream {
        let tells =
            |it: &&Expr| !matches!(it.kind, ExprKind::Fault(_)) && !literals::needs_type_hint(it);
        match &branch.kind {
            ExprKind::Fault(reason) if all.iter().any(tells) => {
                self.emit_fault(reason, branch, false)
            }
            _ => self.emit_tail_expr(branch),
        }
    }

    /// Generates the contents of a block that returns `expr` as a `Result`. For example, `x`
    /// becomes `Ok(x)`, and `f(x)?` becomes `f(x)`.
    pub fn emit_tail_result(&self, expr: &Expr) -> TokenStream {
        match &expr.kind {
            ExprKind::Let(Pat::Local(id), value, body) if body.kind == ExprKind::Local(*id) => {
                self.emit_tail_result(value)
            }
            ExprKind::Let(pat, value, body) => {
                let body = self.emit_tail_result(body);
                let definition = self.emit_let(pat, value);
                quote!(#definition #body)
            }
            ExprKind::If(condition, yes, no) if as_min_or_max(expr).is_none() => {
                self.emit_if_expr(condition, yes, no, &|branch| self.emit_tail_result(branch))
            }
            ExprKind::Case(value, arms) if self.may_fault(expr) => {
                self.emit_match_with(value, arms, &|arm| (self.emit_tail_result(arm), None))
            }
            _ => {
                // After an operator, a final `?` belongs to the last operand.
                let (value, level) = match &expr.kind {
                    ExprKind::Fault(reason) => tight(self.emit_fault(reason, expr, false)),
                    ExprKind::List(_) | ExprKind::Bag(_) => tight(self.emit_inferred_value(expr)),
                    _ => self.emit_value_with_level(expr),
                };
                if level == Level::Postfix
                    && let Some(result) = strip_question_mark(&value)
                {
                    result
                } else {
                    quote!(Ok(#value))
                }
            }
        }
    }

    /// Generates an `if` expression, and calls `branch` for the code of each branch.
    fn emit_if_expr(
        &self,
        condition: &Expr,
        yes: &Expr,
        no: &Expr,
        branch: &dyn Fn(&Expr) -> TokenStream,
    ) -> TokenStream {
        let is_chained = matches!(no.kind, ExprKind::If(..)) && as_min_or_max(no).is_none();
        let condition = self.emit_without_clone(condition);
        let [yes, no] = [yes, no].map(branch);
        let no = if is_chained { no } else { quote!({ #no }) };
        quote!(if #condition { #yes } else #no)
    }

    /// Generates `expr` as an owned value where the context determines its type, so that type
    /// arguments can be left out, as in `Vec::new()`.
    pub fn emit_inferred_value(&self, expr: &Expr) -> TokenStream {
        match &expr.kind {
            ExprKind::Primitive(Primitive::MapEmpty, _) if self.context.is_set(&expr.ty) => {
                quote!(Set::new())
            }
            ExprKind::Primitive(Primitive::MapEmpty, _) => quote!(Map::new()),
            ExprKind::List(parts) if parts.is_empty() => quote!(Vec::new()),
            ExprKind::Bag(parts) if parts.is_empty() => quote!(Bag::new()),
            ExprKind::Tuple(parts) if expr.ty.field_names().is_some() => {
                self.emit_record_literal(expr, parts, true)
            }
            _ => self.emit_value(expr),
        }
    }

    /// Generates `expr` for a use that does not move it, such as a condition. A place is not
    /// cloned.
    pub fn emit_without_clone(&self, expr: &Expr) -> TokenStream {
        self.emit_expr(expr).0
    }

    /// Generates `expr` as an owned value whose type is clear without context, as in `1i64`.
    pub fn emit_typed_value(&self, expr: &Expr) -> TokenStream {
        let outer = self.suffixed.replace(literals::needs_type_hint(expr));
        let tokens = self.emit_value(expr);
        self.suffixed.set(outer);
        tokens
    }

    /// Generates the list or bag `expr` as the receiver of a method that only reads it.
    pub fn emit_list_receiver(&self, expr: &Expr) -> TokenStream {
        // A bag has the methods of a slice, too.
        let expr = if self.is_place(expr.without_conversions()) {
            expr.without_conversions()
        } else {
            expr
        };
        if let Some(slice) = self.try_emit_slice(expr) {
            return slice;
        }
        if let ExprKind::Local(id) = expr.kind {
            self.record_read(id, false);
            return self.emit_local_place(id);
        }
        self.emit_typed_operand(expr, Level::Postfix, true)
    }

    /// Returns whether the code for `expr` is a place expression, rather than a new value.
    pub fn is_place(&self, expr: &Expr) -> bool {
        match &expr.kind {
            _ if self.is_reference(expr) => true,
            ExprKind::Local(id) => !self.slices.is_slice(*id),
            ExprKind::Param(_) | ExprKind::SelfLoc | ExprKind::Unary(Unary::Payload(_), _) => true,
            ExprKind::Lazy(id) => !self.is_lazy(*id),
            ExprKind::When(id) | ExprKind::After(id) => !self.machine().has_own_struct(*id),
            ExprKind::Unary(Unary::Field(_), record) => {
                self.as_own_struct_variable(record).is_some() || self.is_place(record)
            }
            _ => false,
        }
    }

    /// Returns whether `expr` is the last read of a local that owns its value, so that the value
    /// can be consumed. The tail of a matched list does not qualify.
    pub fn can_consume(&self, expr: &Expr) -> bool {
        let is_rest = matches!(expr.kind, ExprKind::Local(id) if self.moves.is_list_tail(id));
        self.is_last_read(expr) && !is_rest
    }

    /// Generates `expr` as an operand, in parentheses if it binds more loosely than `level`. Before
    /// a method call or a field, a reference is not dereferenced explicitly.
    pub fn emit_operand(&self, expr: &Expr, level: Level) -> TokenStream {
        if level == Level::Postfix && self.is_reference(expr) {
            return self.emit_reference(expr);
        }
        let (tokens, actual) = self.emit_expr(expr);
        if actual < level { quote!((#tokens)) } else { tokens }
    }

    /// Generates an operand like [`Self::emit_operand`]. If `alone`, no other operand determines
    /// its type, so its literals state their types.
    pub fn emit_typed_operand(&self, expr: &Expr, level: Level, alone: bool) -> TokenStream {
        let outer = self.suffixed.replace(alone && literals::needs_type_hint(expr));
        let tokens = self.emit_operand(expr, level);
        self.suffixed.set(outer);
        tokens
    }

    /// Generates `expr` without cloning it, and returns the code with its precedence level.
    pub fn emit_expr(&self, expr: &Expr) -> (TokenStream, Level) {
        let outer = self.suffixed.get();
        self.suffixed.set(outer && literals::takes_type_from_operands(&expr.kind));
        let tokens = self.emit_expr_by_kind(expr);
        self.suffixed.set(outer);
        tokens
    }

    /// Generates `expr` by dispatching on its kind, and returns the code with its precedence level.
    #[deny(clippy::wildcard_enum_match_arm)]
    fn emit_expr_by_kind(&self, expr: &Expr) -> (TokenStream, Level) {
        match &expr.kind {
            _ if let Some(slice) = self.try_emit_slice(expr) => {
                self.context.used.copies.record_value(expr);
                tight(quote!(#slice.to_vec()))
            }
            _ if self.is_reference(expr) => {
                let reference = self.emit_reference(expr);
                (quote!(*#reference), Level::Unary)
            }
            ExprKind::Inl(part) if self.is_option(expr) => {
                let part = self.emit_value(part);
                tight(quote!(Some(#part)))
            }
            ExprKind::Inr(_) if self.is_option(expr) => {
                let content =
                    if self.suffixed.get() { options::content_type(&expr.ty) } else { None };
                let content = content.map(|ty| self.emit_type(ty)).into_iter();
                tight(quote!(None #(::<#content>)*))
            }
            literal!()
            | ExprKind::Tuple(_)
            | ExprKind::List(_)
            | ExprKind::Bag(_)
            | ExprKind::Inl(_)
            | ExprKind::Inr(_) => self.emit_literal(expr),
            read!() => self.emit_read(expr),
            ExprKind::Let(Pat::Local(id), value, body) if body.kind == ExprKind::Local(*id) => {
                self.emit_value_with_level(value)
            }
            ExprKind::Let(..) => {
                let block = self.emit_tail_expr(expr);
                (quote!({ #block }), Level::Block)
            }
            ExprKind::If(..) if let Some((function, a, b)) = as_min_or_max(expr) => {
                let [a, b] = [a, b].map(|operand| self.emit_value(operand));
                tight(quote!(#function(#a, #b)))
            }
            ExprKind::If(condition, yes, no) => {
                let branch = |branch: &Expr| self.emit_branch(branch, &[yes, no]);
                (self.emit_if_expr(condition, yes, no, &branch), Level::Block)
            }
            ExprKind::Case(value, arms) => self.emit_case_expr(value, arms),
            ExprKind::And(a, b) if self.is_always_childless(b) => self.emit_expr(a),
            ExprKind::And(a, b) => {
                let a = self.emit_operand(a, Level::And);
                let b = self.emit_operand(b, Level::And);
                (quote!(#a && #b), Level::And)
            }
            ExprKind::Or(a, b) => {
                let a = self.emit_operand(a, Level::Or);
                let b = self.emit_operand(b, Level::Block);
                (quote!(#a || #b), Level::Or)
            }
            ExprKind::Unary(op, a) => self.emit_unary(*op, a, expr),
            ExprKind::Binary(op, a, b) => self.emit_binary(*op, a, b, expr),
            ExprKind::Data(name, part) => {
                with_call_or_block_level(self.emit_constructor_call(&expr.ty, name, part))
            }
            ExprKind::Message(id, body, signed) => {
                with_call_or_block_level(self.emit_message_value(*id, body, *signed))
            }
            ExprKind::Primitive(primitive, args) => {
                self.emit_primitive_call(*primitive, args, expr)
            }
            ExprKind::Each(..) => self.emit_built_collection(expr),
            ExprKind::Invoke(id, _) if self.context.system[*id].is_range() => {
                self.emit_collect(expr)
            }
            ExprKind::Fold(fold) => self.emit_fold(fold, expr),
            ExprKind::Invoke(id, args) => {
                with_call_or_block_level(self.emit_function_call(*id, args, expr.span))
            }
            ExprKind::Lambda(pat, body) => self.emit_function_value(pat, body, &expr.ty),
            ExprKind::Call(function, argument) => {
                tight(self.emit_indirect_call(function, argument, expr.span))
            }
            ExprKind::Fault(reason) => tight(self.emit_fault(reason, expr, true)),
        }
    }

    /// Returns whether `expr` tests that a group has no machines, for a group in which none is ever
    /// spawned.
    fn is_always_childless(&self, expr: &Expr) -> bool {
        matches!(expr.kind, ExprKind::Childless(id) if self.machine().group_field(id).is_none())
    }

    /// Generates a read of an existing value, such as a local, a parameter, a state variable or the
    /// location.
    fn emit_read(&self, expr: &Expr) -> (TokenStream, Level) {
        tight(match &expr.kind {
            ExprKind::SelfLoc => self.emit_own_location(),
            ExprKind::First => return (quote!(!self.begun), Level::Unary),
            ExprKind::Authentic => quote!(authentic),
            ExprKind::Childless(id) => match self.machine().group_field(*id) {
                Some(group) => quote!(self.#group.is_childless()),
                None => quote!(true),
            },
            // A variant without an argument binds no variable.
            ExprKind::Local(id) if expr.ty == Ty::Unit && !self.is_lazy(*id) => quote!(()),
            ExprKind::Local(id) | ExprKind::Lazy(id) => {
                self.record_read(*id, true);
                let place = self.emit_local_place(*id);
                if self.is_lazy(*id) { quote!(#place.clone()?) } else { place }
            }
            ExprKind::Param(id) => {
                let params = self.emit_params();
                let name = self.context.names.params.get(id.index());
                quote!(#params.#name)
            }
            ExprKind::When(_) if expr.ty == Ty::Unit => quote!(()),
            ExprKind::When(id) => self.emit_variable_read(*id, false, expr),
            ExprKind::After(id) => self.emit_variable_read(*id, true, expr),
            _ => return self.emit_expr(expr),
        })
    }

    /// Generates `expr`, which applies the unary operator `op` to `a`.
    fn emit_unary(&self, op: Unary, a: &Expr, expr: &Expr) -> (TokenStream, Level) {
        match op {
            Unary::Not => self.emit_negation(a),
            Unary::Payload(_) => tight(self.emit_payload_or_entry(expr)),
            Unary::Field(at) => tight(self.emit_field_access(a, at)),
            Unary::Negate => {
                let a = self.emit_value(a);
                let site = self.context.emit_site(expr.span);
                tight(quote!(num::negate(#a, #site)?))
            }
            Unary::IsLeft => {
                if let Some(test) = self.try_emit_contains_key(a) {
                    return tight(test);
                }
                if self.has_option_methods(a) {
                    return self.emit_option_test(a, true);
                }
                self.emit_matches_macro(a, &quote!(Sum::Inl(_)))
            }
            Unary::IsEmpty => {
                let a = self.emit_list_receiver(a.without_conversions());
                tight(quote!(#a.is_empty()))
            }
            Unary::ToList | Unary::ToBag if is_built_by_loop(a) && self.can_collect(a) => {
                self.emit_collect(expr)
            }
            Unary::ToList => {
                if self.is_place(a) && !self.can_consume(a) {
                    self.context.used.copies.record_value(a);
                    let a = self.emit_list_receiver(a);
                    return tight(quote!(#a.to_vec()));
                }
                let a = self.emit_operand(a, Level::Postfix);
                tight(quote!(#a.into_vec()))
            }
            Unary::ToBag => {
                let a = self.emit_value(a);
                tight(quote!(Bag::from(#a)))
            }
        }
    }

    /// Generates a literal, a tuple, a record, a list, a bag, or an injection into a sum.
    fn emit_literal(&self, expr: &Expr) -> (TokenStream, Level) {
        match &expr.kind {
            ExprKind::Unit => tight(quote!(())),
            ExprKind::Bool(value) => tight(quote!(#value)),
            ExprKind::Int(_) if let Some(name) = self.context.try_emit_constant_name(expr) => {
                tight(name)
            }
            ExprKind::Int(i64::MIN) => tight(quote!(i64::MIN)),
            ExprKind::Int(value) => {
                let size = value.unsigned_abs() as i64;
                let digits = if self.suffixed.get() {
                    Literal::i64_suffixed(size)
                } else {
                    Literal::i64_unsuffixed(size)
                };
                if *value < 0 { (quote!(-#digits), Level::Unary) } else { tight(quote!(#digits)) }
            }
            ExprKind::Real(text) => {
                let text = text.as_str();
                tight(quote!(Real::new(#text)))
            }
            ExprKind::Str(text) => {
                let text = self.context.emit_str_literal(expr, text);
                tight(quote!(#text.to_owned()))
            }
            ExprKind::Tok(text) => {
                let text = self.context.emit_str_literal(expr, text);
                tight(quote!(Tok::new(#text)))
            }
            ExprKind::Tuple(parts) if expr.ty.field_names().is_some() => {
                tight(self.emit_record_literal(expr, parts, false))
            }
            ExprKind::Tuple(parts) => {
                let parts = parts.iter().map(|part| self.emit_value(part));
                tight(quote!((#(#parts),*)))
            }
            // In a constant, a call would hide from Rust that the value has no interior mutability.
            ExprKind::Inl(content)
                if self.has_option_methods(expr)
                    && (types::is_copy(&expr.ty)
                        || !evc_ir::borrows::is_static_constant(content)) =>
            {
                let content = self.emit_value(content);
                tight(quote!(Sum::some(#content)))
            }
            ExprKind::Inr(unit)
                if self.has_option_methods(expr) && unit.is_literal() && !self.suffixed.get() =>
            {
                tight(quote!(Sum::NONE))
            }
            ExprKind::Inl(part) | ExprKind::Inr(part) => {
                // With its type arguments, the injection also determines the type of its part.
                let typed = self.suffixed.replace(false);
                let part = self.emit_value(part);
                self.suffixed.set(typed);
                let sum = match &expr.ty {
                    Ty::Sum(left, right) if typed => {
                        let left = self.emit_type(left);
                        let right = self.emit_type(right);
                        quote!(Sum::<#left, #right>)
                    }
                    _ => quote!(Sum),
                };
                let is_left = matches!(expr.kind, ExprKind::Inl(_));
                tight(if is_left { quote!(#sum::Inl(#part)) } else { quote!(#sum::Inr(#part)) })
            }
            ExprKind::List(parts) | ExprKind::Bag(parts) if parts.is_empty() => {
                let element = match &expr.ty {
                    Ty::List(element) | Ty::Bag(element) => self.emit_type(element),
                    other => self.emit_type(other),
                };
                let is_list = matches!(expr.kind, ExprKind::List(_));
                let name = if is_list { quote!(Vec) } else { quote!(Bag) };
                tight(quote!(#name::<#element>::new()))
            }
            ExprKind::List(parts) => {
                let parts = parts.iter().map(|part| self.emit_value(part));
                tight(quote!(Vec::from([#(#parts),*])))
            }
            ExprKind::Bag(parts) => {
                let parts = parts.iter().map(|part| self.emit_value(part));
                tight(quote!(Bag::from([#(#parts),*])))
            }
            _ => tight(self.emit_value(expr)),
        }
    }

    /// Generates a read of the state variable `id`. The result is its place, or a tuple of copies
    /// of its fields if the variable is a tuple that is stored as a struct.
    fn emit_variable_read(&self, id: VarId, after: bool, read: &Expr) -> TokenStream {
        let place = self.emit_variable_place(id, after);
        if !self.machine().has_own_struct(id) {
            return place;
        }
        self.context.used.copies.record_value(read);
        let parts = self.machine().struct_fields(id).iter().zip(types::components(&read.ty)).map(
            |(field, ty)| {
                let clone = (!types::is_copy(ty)).then(|| quote!(.clone()));
                quote!(#place.#field #clone)
            },
        );
        quote!((#(#parts),*))
    }

    /// Generates a shared reference to the value of `expr`, such as `&x`.
    pub fn emit_reference(&self, expr: &Expr) -> TokenStream {
        if let Some(signed) = signed_operand(expr) {
            let signed = self.emit_typed_operand(signed, Level::Postfix, true);
            return quote!(#signed.content());
        }
        match &expr.kind {
            ExprKind::Primitive(Primitive::Signer, args) if let [signed] = &args[..] => {
                let signed = self.emit_typed_operand(signed, Level::Postfix, true);
                quote!(#signed.signer())
            }
            _ if !self.is_reference(expr) => {
                let value = self.emit_typed_operand(expr, Level::Unary, true);
                quote!(&#value)
            }
            ExprKind::Invoke(id, args) => self.emit_function_call(*id, args, expr.span),
            ExprKind::Unary(Unary::Payload(_), _) => self.emit_payload_or_entry(expr),
            _ => self.emit_read(expr).0,
        }
    }

    /// Generates a reference to the elements of `list`, as a slice where one is available.
    pub fn emit_list_reference(&self, list: &Expr) -> TokenStream {
        self.try_emit_slice(list).unwrap_or_else(|| self.emit_reference(list))
    }

    /// Generates `expr`, which is `a op b`. Arithmetic that may fail is checked, as in
    /// `num::add(a, b, site)?`.
    fn emit_binary(&self, op: Binary, a: &Expr, b: &Expr, expr: &Expr) -> (TokenStream, Level) {
        let function = match op {
            Binary::Add => quote!(add),
            Binary::Subtract => quote!(subtract),
            Binary::Multiply => quote!(multiply),
            Binary::Divide => quote!(divide),
            Binary::Cons | Binary::Append if is_built_by_loop(expr) => {
                return self.emit_built_collection(expr);
            }
            Binary::Cons | Binary::Append => {
                let function = if op == Binary::Cons { quote!(cons) } else { quote!(append) };
                let a = self.emit_value(a);
                let b = self.emit_value(b);
                return (quote!(list::#function(#a, #b)), Level::Postfix);
            }
            Binary::Contains => {
                if let (ExprKind::Param(id), ExprKind::SelfLoc) =
                    (&a.without_conversions().kind, &b.kind)
                    && let Some(constant) = self.try_emit_cached_param(*id)
                {
                    return tight(constant);
                }
                if let (ExprKind::When(id), ExprKind::SelfLoc) = (&a.kind, &b.kind)
                    && let Some(membership) = self.try_emit_cached_membership(*id)
                {
                    return tight(membership);
                }
                let a = a.without_conversions();
                let alone = literals::needs_type_hint(b);
                let bag = self
                    .try_emit_slice(a)
                    .unwrap_or_else(|| self.emit_typed_operand(a, Level::Postfix, alone));
                let element = self.emit_reference(b);
                return (quote!(#bag.contains(#element)), Level::Postfix);
            }
            _ => return self.emit_comparison(op, a, b),
        };
        if self.context.facts.is_safe_arithmetic(expr) {
            return self.emit_unchecked_arithmetic(op, a, b);
        }
        let a = self.emit_value(a);
        let b = self.emit_value(b);
        let site = self.context.emit_site(expr.span);
        (quote!(num::#function(#a, #b, #site)?), Level::Postfix)
    }

    /// Generates plain arithmetic such as `a + b`, for an operation that is known not to fail at
    /// run time.
    fn emit_unchecked_arithmetic(&self, op: Binary, a: &Expr, b: &Expr) -> (TokenStream, Level) {
        let (symbol, level, right) = match op {
            Binary::Add => (quote!(+), Level::Sum, Level::Product),
            Binary::Subtract => (quote!(-), Level::Sum, Level::Product),
            Binary::Multiply => (quote!(*), Level::Product, Level::Unary),
            _ => (quote!(/), Level::Product, Level::Unary),
        };
        let a = self.emit_typed_operand(a, level, literals::needs_type_hint(b));
        let b = self.emit_operand(b, right);
        (quote!(#a #symbol #b), level)
    }
}

/// If an expression takes the content of a signed value, returns the signed value.
pub fn signed_operand(expr: &Expr) -> Option<&Expr> {
    if let ExprKind::Primitive(Primitive::Content, args) = &expr.kind { args.first() } else { None }
}

/// Returns whether the list or bag `expr` is built, at least in part, by a loop.
pub fn is_built_by_loop(expr: &Expr) -> bool {
    match &expr.kind {
        ExprKind::Each(..) => true,
        ExprKind::Binary(Binary::Append, a, b) => is_built_by_loop(a) || is_built_by_loop(b),
        ExprKind::Binary(Binary::Cons, _, rest) => is_built_by_loop(rest),
        ExprKind::Unary(Unary::ToBag | Unary::ToList, inner) => is_built_by_loop(inner),
        _ => false,
    }
}

/// If `expr` is `if a > b then a else b`, returns `i64::max` with `a` and `b`. The same form with
/// `<` gives `i64::min`.
pub fn as_min_or_max(expr: &Expr) -> Option<(TokenStream, &Expr, &Expr)> {
    let ExprKind::If(condition, yes, no) = &expr.kind else { return None };
    let (function, a, b) = match &condition.kind {
        ExprKind::Binary(Binary::Greater, a, b) => (quote!(i64::max), a, b),
        ExprKind::Binary(Binary::Less, a, b) => (quote!(i64::min), a, b),
        _ => return None,
    };
    (a.is_path() && b.is_path() && a.is_same(yes) && b.is_same(no)).then_some((function, a, b))
}

/// Returns the contents of `tokens` if they are a single `{ … }` block, and otherwise `tokens`
/// unchanged.
fn without_braces(tokens: TokenStream) -> TokenStream {
    let mut all = tokens.clone().into_iter();
    match (all.next(), all.next()) {
        (Some(TokenTree::Group(group)), None) if group.delimiter() == Delimiter::Brace => {
            group.stream()
        }
        _ => tokens,
    }
}

/// Returns `tokens` without their final `?`, or `None` if they do not end in one.
pub fn strip_question_mark(tokens: &TokenStream) -> Option<TokenStream> {
    let mut tokens: Vec<_> = tokens.clone().into_iter().collect();
    let asks = |token: &TokenTree| matches!(token, TokenTree::Punct(it) if it.as_char() == '?');
    tokens.pop_if(|last| asks(last))?;
    Some(tokens.into_iter().collect())
}
