//! Generates expressions.
//!
//! Where reading a value does not move it (comparisons, method calls), the expression is generated
//! as a *place*. Elsewhere it is generated as an owned value, which is cloned if it is not `Copy`.

use evc_ir::{Binary, Expr, ExprKind, FoldKind, Pat, Primitive, Ty, Unary, VarId};
use proc_macro2::{Delimiter, Literal, TokenStream, TokenTree};
use quote::quote;

use super::scope::Scope;
use super::{literals, options, types};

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

/// Code with the tightest precedence.
pub fn tight(tokens: TokenStream) -> (TokenStream, Level) {
    (tokens, Level::Postfix)
}

/// A call, a path or a block, with its precedence.
fn call_or_block(tokens: TokenStream) -> (TokenStream, Level) {
    match tokens.clone().into_iter().next() {
        Some(TokenTree::Group(first)) if first.delimiter() == Delimiter::Brace => {
            (tokens, Level::Block)
        }
        _ => tight(tokens),
    }
}

impl<'a> Scope<'a> {
    /// A definition, with a type annotation if the value does not determine the type.
    pub fn definition(&self, pat: &Pat, value: &Expr) -> TokenStream {
        if let (Pat::Local(id), ExprKind::Lambda(parameter, body)) = (pat, &value.kind)
            && self.is_closure(*id)
        {
            return self.closure(*id, parameter, body, &value.ty);
        }
        if let (Pat::Local(id), ExprKind::Fold(fold)) = (pat, &value.kind)
            && fold.kind == FoldKind::Forward
            && self.reads(*id)
            && !self.is_collected(value)
            && self.keeps(fold).or_else(|| self.extreme(fold)).is_none()
        {
            let name = self.local(*id);
            if let Some(changes) = self.changes_at(fold, &quote!(#name)) {
                let ty = self.ty(&fold.start.ty);
                let start = self.fitted(&fold.start);
                return quote!(let mut #name: #ty = #start; #changes);
            }
        }
        if let (Pat::Tuple(parts), ExprKind::Fold(fold)) = (pat, &value.kind)
            && let Some(definition) = self.folding(parts, fold)
        {
            return definition;
        }
        if let (Pat::Local(id), ExprKind::Each(..)) = (pat, &value.kind)
            && self.reads(*id)
            && !self.is_collected(value)
        {
            return self.filled(&self.local(*id), value);
        }
        let pat = self.pat_of(pat, &value.ty);
        let is_reference = value.results().iter().any(|result| self.borrows.is_lent(result));
        let ty = (literals::is_open(value) && !is_reference).then(|| self.context.ty_of(value));
        let ty = ty.map(|ty| quote!(: #ty));
        let value = self.value(value);
        quote!(let #pat #ty = #value;)
    }

    /// The Rust type for a type.
    pub fn ty(&self, ty: &Ty) -> TokenStream {
        self.context.ty(ty)
    }

    /// An owned value.
    pub fn value(&self, expr: &Expr) -> TokenStream {
        self.owned(expr).0
    }

    /// An owned value, or a reference if the expression is lent, with its precedence.
    fn owned(&self, expr: &Expr) -> (TokenStream, Level) {
        if self.borrows.is_lent(expr) && !matches!(expr.kind, ExprKind::Fault(_)) {
            if evc_ir::borrows::is_constant(expr) {
                let constant = self.place(expr);
                return (quote!(const { &#constant }), Level::Block);
            }
            if let Some(shared) = self.reborrowed(expr) {
                return (shared, Level::Unary);
            }
            let level = if self.is_reference(expr) { Level::Postfix } else { Level::Unary };
            return (self.looked_at(expr), level);
        }
        if !self.is_place(expr) || types::is_copy(&expr.ty) || self.is_last(expr) {
            return self.tokens(expr);
        }
        self.context.used.copies.record_value(expr);
        let place = self.at(expr, Level::Postfix);
        tight(quote!(#place.clone()))
    }

    /// An owned value before a method that consumes it.
    pub fn consumed(&self, expr: &Expr) -> TokenStream {
        if self.is_place(expr) && !types::is_copy(&expr.ty) {
            return self.value(expr);
        }
        self.typed(expr, Level::Postfix, true)
    }

    /// A condition as it is written, after a `!`.
    pub fn negated(&self, condition: &Expr) -> TokenStream {
        match self.tokens(condition) {
            (tokens, Level::Block | Level::Unary | Level::Postfix) => quote!(!#tokens),
            (tokens, _) => quote!(!(#tokens)),
        }
    }

    /// An owned value as the last expression of a block, which may contain definitions.
    pub fn ending(&self, expr: &Expr) -> TokenStream {
        match &expr.kind {
            ExprKind::Let(Pat::Local(id), _, body) if body.kind == ExprKind::Local(*id) => {
                self.value(expr)
            }
            ExprKind::Let(pat, value, body) => {
                let body = self.ending(body);
                let definition = self.definition(pat, value);
                quote!(#definition #body)
            }
            _ => without_braces(self.value(expr)),
        }
    }

    /// One of `all` branches of a conditional or match. A fault leaves out its type if another
    /// branch determines it.
    pub fn branch(&self, branch: &Expr, all: &[&Expr]) -> TokenStream {
        let tells = |it: &&Expr| !matches!(it.kind, ExprKind::Fault(_)) && !literals::is_open(it);
        match &branch.kind {
            ExprKind::Fault(reason) if all.iter().any(tells) => self.fault(reason, branch, false),
            _ => self.ending(branch),
        }
    }

    /// The last expression of a block whose value is a `Result`.
    pub fn ending_well(&self, expr: &Expr) -> TokenStream {
        match &expr.kind {
            ExprKind::Let(Pat::Local(id), value, body) if body.kind == ExprKind::Local(*id) => {
                self.ending_well(value)
            }
            ExprKind::Let(pat, value, body) => {
                let body = self.ending_well(body);
                let definition = self.definition(pat, value);
                quote!(#definition #body)
            }
            ExprKind::If(condition, yes, no) if extremum(expr).is_none() => {
                self.conditional(condition, yes, no, &|branch| self.ending_well(branch))
            }
            ExprKind::Case(value, arms) if self.may_fault(expr) => {
                self.matching(value, arms, &|arm| (self.ending_well(arm), None))
            }
            _ => {
                // After an operator, a final `?` belongs to the last operand.
                let (value, level) = match &expr.kind {
                    ExprKind::Fault(reason) => tight(self.fault(reason, expr, false)),
                    ExprKind::List(_) | ExprKind::Bag(_) => tight(self.fitted(expr)),
                    _ => self.owned(expr),
                };
                match without_question(&value).filter(|_| level == Level::Postfix) {
                    Some(result) => result,
                    None => quote!(Ok(#value)),
                }
            }
        }
    }

    /// A conditional whose branches a function generates.
    fn conditional(
        &self,
        condition: &Expr,
        yes: &Expr,
        no: &Expr,
        branch: &dyn Fn(&Expr) -> TokenStream,
    ) -> TokenStream {
        let is_chained = matches!(no.kind, ExprKind::If(..)) && extremum(no).is_none();
        let condition = self.place(condition);
        let [yes, no] = [yes, no].map(branch);
        let no = if is_chained { no } else { quote!({ #no }) };
        quote!(if #condition { #yes } else #no)
    }

    /// An owned value whose type the context determines.
    pub fn fitted(&self, expr: &Expr) -> TokenStream {
        match &expr.kind {
            ExprKind::Primitive(Primitive::MapEmpty, _) if self.context.is_set(&expr.ty) => {
                quote!(Set::new())
            }
            ExprKind::Primitive(Primitive::MapEmpty, _) => quote!(Map::new()),
            ExprKind::List(parts) if parts.is_empty() => quote!(Vec::new()),
            ExprKind::Bag(parts) if parts.is_empty() => quote!(Bag::new()),
            ExprKind::Tuple(parts) if expr.ty.fields().is_some() => self.record(expr, parts, true),
            _ => self.value(expr),
        }
    }

    /// A value that is only borrowed.
    pub fn place(&self, expr: &Expr) -> TokenStream {
        self.tokens(expr).0
    }

    /// An owned value that determines its type without context.
    pub fn told(&self, expr: &Expr) -> TokenStream {
        let outer = self.suffixed.replace(literals::is_open(expr));
        let tokens = self.value(expr);
        self.suffixed.set(outer);
        tokens
    }

    /// A list on which only a method is called.
    pub fn list(&self, expr: &Expr) -> TokenStream {
        // A bag has the methods of a slice, too.
        let expr = if self.is_place(expr.bare()) { expr.bare() } else { expr };
        if let Some(slice) = self.slice(expr) {
            return slice;
        }
        if let ExprKind::Local(id) = expr.kind {
            self.note(id, false);
            return self.place_of(id);
        }
        self.typed(expr, Level::Postfix, true)
    }

    /// Whether the generated code is a place expression, rather than a new value.
    pub fn is_place(&self, expr: &Expr) -> bool {
        match &expr.kind {
            _ if self.is_reference(expr) => true,
            ExprKind::Local(id) => !self.slices.has(*id),
            ExprKind::Param(_) | ExprKind::SelfLoc | ExprKind::Unary(Unary::Payload(_), _) => true,
            ExprKind::Lazy(id) => !self.is_lazy(*id),
            ExprKind::When(id) | ExprKind::After(id) => !self.machine().has_own_struct(*id),
            ExprKind::Unary(Unary::Field(_), record) => {
                self.own_struct(record).is_some() || self.is_place(record)
            }
            _ => false,
        }
    }

    /// Whether an expression is the last read of a local that owns its value.
    pub fn is_spent(&self, expr: &Expr) -> bool {
        let is_rest = matches!(expr.kind, ExprKind::Local(id) if self.moves.is_rest(id));
        self.is_last(expr) && !is_rest
    }

    /// An operand with at least this precedence. Before a method or a field, a reference stands for
    /// its value.
    pub fn at(&self, expr: &Expr, level: Level) -> TokenStream {
        if level == Level::Postfix && self.is_reference(expr) {
            return self.looked_at(expr);
        }
        let (tokens, actual) = self.tokens(expr);
        if actual < level { quote!((#tokens)) } else { tokens }
    }

    /// Like [`Self::at`]. If `alone`, no other operand determines the type of this one.
    pub fn typed(&self, expr: &Expr, level: Level, alone: bool) -> TokenStream {
        let outer = self.suffixed.replace(alone && literals::is_open(expr));
        let tokens = self.at(expr, level);
        self.suffixed.set(outer);
        tokens
    }

    /// The code of an expression, with its precedence.
    pub fn tokens(&self, expr: &Expr) -> (TokenStream, Level) {
        let outer = self.suffixed.get();
        self.suffixed.set(outer && literals::tells(&expr.kind));
        let tokens = self.form(expr);
        self.suffixed.set(outer);
        tokens
    }

    #[deny(clippy::wildcard_enum_match_arm)]
    fn form(&self, expr: &Expr) -> (TokenStream, Level) {
        match &expr.kind {
            _ if let Some(slice) = self.slice(expr) => {
                self.context.used.copies.record_value(expr);
                tight(quote!(#slice.to_vec()))
            }
            _ if self.is_reference(expr) => {
                let reference = self.looked_at(expr);
                (quote!(*#reference), Level::Unary)
            }
            ExprKind::Inl(part) if self.is_option(expr) => {
                let part = self.value(part);
                tight(quote!(Some(#part)))
            }
            ExprKind::Inr(_) if self.is_option(expr) => {
                let content = options::content(&expr.ty).filter(|_| self.suffixed.get());
                let content = content.map(|ty| self.ty(ty)).into_iter();
                tight(quote!(None #(::<#content>)*))
            }
            ExprKind::Unit
            | ExprKind::Bool(_)
            | ExprKind::Int(_)
            | ExprKind::Real(_)
            | ExprKind::Str(_)
            | ExprKind::Tok(_)
            | ExprKind::Tuple(_)
            | ExprKind::List(_)
            | ExprKind::Bag(_)
            | ExprKind::Inl(_)
            | ExprKind::Inr(_) => self.written(expr),
            ExprKind::SelfLoc
            | ExprKind::First
            | ExprKind::Authentic
            | ExprKind::Childless(_)
            | ExprKind::Local(_)
            | ExprKind::Lazy(_)
            | ExprKind::Param(_)
            | ExprKind::When(_)
            | ExprKind::After(_) => self.read(expr),
            ExprKind::Let(Pat::Local(id), value, body) if body.kind == ExprKind::Local(*id) => {
                self.owned(value)
            }
            ExprKind::Let(..) => {
                let block = self.ending(expr);
                (quote!({ #block }), Level::Block)
            }
            ExprKind::If(..) if let Some((function, a, b)) = extremum(expr) => {
                let [a, b] = [a, b].map(|operand| self.value(operand));
                tight(quote!(#function(#a, #b)))
            }
            ExprKind::If(condition, yes, no) => {
                let branch = |branch: &Expr| self.branch(branch, &[yes, no]);
                (self.conditional(condition, yes, no, &branch), Level::Block)
            }
            ExprKind::Case(value, arms) => self.choice(value, arms),
            ExprKind::And(a, b) if self.never_spawns(b) => self.tokens(a),
            ExprKind::And(a, b) => {
                let a = self.at(a, Level::And);
                let b = self.at(b, Level::And);
                (quote!(#a && #b), Level::And)
            }
            ExprKind::Or(a, b) => {
                let a = self.at(a, Level::Or);
                let b = self.at(b, Level::Block);
                (quote!(#a || #b), Level::Or)
            }
            ExprKind::Unary(op, a) => self.unary(*op, a, expr),
            ExprKind::Binary(op, a, b) => self.binary(*op, a, b, expr),
            ExprKind::Data(name, part) => call_or_block(self.construction(&expr.ty, name, part)),
            ExprKind::Message(id, body, signed) => {
                call_or_block(self.message_value(*id, body, *signed))
            }
            ExprKind::Primitive(primitive, args) => self.library(*primitive, args, expr),
            ExprKind::Each(..) => self.joined(expr),
            ExprKind::Invoke(id, _) if self.context.system[*id].is_range() => self.collected(expr),
            ExprKind::Fold(fold) => self.fold(fold, expr),
            ExprKind::Invoke(id, args) => call_or_block(self.invocation(*id, args, expr.span)),
            ExprKind::Lambda(pat, body) => self.function(pat, body, &expr.ty),
            ExprKind::Call(function, argument) => tight(self.call(function, argument, expr.span)),
            ExprKind::Fault(reason) => tight(self.fault(reason, expr, true)),
        }
    }

    /// Whether an expression tests for the machines of a group that never has any.
    fn never_spawns(&self, expr: &Expr) -> bool {
        matches!(expr.kind, ExprKind::Childless(id) if self.machine().group(id).is_none())
    }

    /// Expressions that read existing values.
    fn read(&self, expr: &Expr) -> (TokenStream, Level) {
        tight(match &expr.kind {
            ExprKind::SelfLoc => self.loc(),
            ExprKind::First => return (quote!(!self.begun), Level::Unary),
            ExprKind::Authentic => quote!(authentic),
            ExprKind::Childless(id) => match self.machine().group(*id) {
                Some(group) => quote!(self.#group.is_childless()),
                None => quote!(true),
            },
            // A variant without an argument binds no variable.
            ExprKind::Local(id) if expr.ty == Ty::Unit && !self.is_lazy(*id) => quote!(()),
            ExprKind::Local(id) | ExprKind::Lazy(id) => {
                self.note(*id, true);
                let place = self.place_of(*id);
                if self.is_lazy(*id) { quote!(#place.clone()?) } else { place }
            }
            ExprKind::Param(id) => {
                let params = self.params();
                let name = self.context.names.params.get(id.index());
                quote!(#params.#name)
            }
            ExprKind::When(_) if expr.ty == Ty::Unit => quote!(()),
            ExprKind::When(id) => self.variable(*id, false, expr),
            ExprKind::After(id) => self.variable(*id, true, expr),
            _ => return self.tokens(expr),
        })
    }

    fn unary(&self, op: Unary, a: &Expr, expr: &Expr) -> (TokenStream, Level) {
        match op {
            Unary::Not => self.negation(a),
            Unary::Payload(_) => tight(self.partial(expr)),
            Unary::Field(at) => tight(self.field(a, at)),
            Unary::Negate => {
                let a = self.value(a);
                let site = self.context.site(expr.span);
                tight(quote!(num::negate(#a, #site)?))
            }
            Unary::IsLeft => {
                if let Some(test) = self.has_key(a) {
                    return tight(test);
                }
                if self.has_option_methods(a) {
                    return self.is_some(a, true);
                }
                self.matches(a, &quote!(Sum::Inl(_)))
            }
            Unary::IsEmpty => {
                let a = self.list(a.bare());
                tight(quote!(#a.is_empty()))
            }
            Unary::ToList | Unary::ToBag if has_loop(a) && self.is_collected(a) => {
                self.collected(expr)
            }
            Unary::ToList => {
                if self.is_place(a) && !self.is_spent(a) {
                    self.context.used.copies.record_value(a);
                    let a = self.list(a);
                    return tight(quote!(#a.to_vec()));
                }
                let a = self.at(a, Level::Postfix);
                tight(quote!(#a.into_vec()))
            }
            Unary::ToBag => {
                let a = self.value(a);
                tight(quote!(Bag::from(#a)))
            }
        }
    }

    /// A literal, tuple, list, bag or injection.
    fn written(&self, expr: &Expr) -> (TokenStream, Level) {
        match &expr.kind {
            ExprKind::Unit => tight(quote!(())),
            ExprKind::Bool(value) => tight(quote!(#value)),
            ExprKind::Int(_) if let Some(name) = self.context.constant(expr) => tight(name),
            ExprKind::Int(i64::MIN) => tight(quote!(i64::MIN)),
            ExprKind::Int(value) => {
                let size = value.unsigned_abs() as i64;
                let digits = match self.suffixed.get() {
                    true => Literal::i64_suffixed(size),
                    false => Literal::i64_unsuffixed(size),
                };
                if *value < 0 { (quote!(-#digits), Level::Unary) } else { tight(quote!(#digits)) }
            }
            ExprKind::Real(text) => {
                let text = text.as_str();
                tight(quote!(Real::new(#text)))
            }
            ExprKind::Str(text) => {
                let text = self.context.text(expr, text);
                tight(quote!(#text.to_owned()))
            }
            ExprKind::Tok(text) => {
                let text = self.context.text(expr, text);
                tight(quote!(Tok::new(#text)))
            }
            ExprKind::Tuple(parts) if expr.ty.fields().is_some() => {
                tight(self.record(expr, parts, false))
            }
            ExprKind::Tuple(parts) => {
                let parts = parts.iter().map(|part| self.value(part));
                tight(quote!((#(#parts),*)))
            }
            // In a constant, a call would hide from Rust that the value has no interior mutability.
            ExprKind::Inl(content)
                if self.has_option_methods(expr)
                    && (types::is_copy(&expr.ty) || !evc_ir::borrows::is_constant(content)) =>
            {
                let content = self.value(content);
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
                let part = self.value(part);
                self.suffixed.set(typed);
                let sum = match &expr.ty {
                    Ty::Sum(left, right) if typed => {
                        let left = self.ty(left);
                        let right = self.ty(right);
                        quote!(Sum::<#left, #right>)
                    }
                    _ => quote!(Sum),
                };
                let is_left = matches!(expr.kind, ExprKind::Inl(_));
                tight(if is_left { quote!(#sum::Inl(#part)) } else { quote!(#sum::Inr(#part)) })
            }
            ExprKind::List(parts) | ExprKind::Bag(parts) if parts.is_empty() => {
                let element = match &expr.ty {
                    Ty::List(element) | Ty::Bag(element) => self.ty(element),
                    other => self.ty(other),
                };
                let is_list = matches!(expr.kind, ExprKind::List(_));
                let name = if is_list { quote!(Vec) } else { quote!(Bag) };
                tight(quote!(#name::<#element>::new()))
            }
            ExprKind::List(parts) => {
                let parts = parts.iter().map(|part| self.value(part));
                tight(quote!(Vec::from([#(#parts),*])))
            }
            ExprKind::Bag(parts) => {
                let parts = parts.iter().map(|part| self.value(part));
                tight(quote!(Bag::from([#(#parts),*])))
            }
            _ => tight(self.value(expr)),
        }
    }

    /// A state variable: a place, or a tuple of its fields.
    fn variable(&self, id: VarId, after: bool, read: &Expr) -> TokenStream {
        let place = self.var(id, after);
        if !self.machine().has_own_struct(id) {
            return place;
        }
        self.context.used.copies.record_value(read);
        let parts =
            self.machine().fields(id).iter().zip(types::components(&read.ty)).map(|(field, ty)| {
                let clone = (!types::is_copy(ty)).then(|| quote!(.clone()));
                quote!(#place.#field #clone)
            });
        quote!((#(#parts),*))
    }

    /// A reference to a value.
    pub fn looked_at(&self, expr: &Expr) -> TokenStream {
        if let Some(signed) = signed(expr) {
            let signed = self.typed(signed, Level::Postfix, true);
            return quote!(#signed.content());
        }
        match &expr.kind {
            ExprKind::Primitive(Primitive::Signer, args) if let [signed] = &args[..] => {
                let signed = self.typed(signed, Level::Postfix, true);
                quote!(#signed.signer())
            }
            _ if !self.is_reference(expr) => {
                let value = self.typed(expr, Level::Unary, true);
                quote!(&#value)
            }
            ExprKind::Invoke(id, args) => self.invocation(*id, args, expr.span),
            ExprKind::Unary(Unary::Payload(_), _) => self.partial(expr),
            _ => self.read(expr).0,
        }
    }

    /// A reference to the elements of a list.
    pub fn elements_of(&self, list: &Expr) -> TokenStream {
        self.slice(list).unwrap_or_else(|| self.looked_at(list))
    }

    fn binary(&self, op: Binary, a: &Expr, b: &Expr, expr: &Expr) -> (TokenStream, Level) {
        let function = match op {
            Binary::Add => quote!(add),
            Binary::Subtract => quote!(subtract),
            Binary::Multiply => quote!(multiply),
            Binary::Divide => quote!(divide),
            Binary::Cons | Binary::Append if has_loop(expr) => return self.joined(expr),
            Binary::Cons | Binary::Append => {
                let function = if op == Binary::Cons { quote!(cons) } else { quote!(append) };
                let a = self.value(a);
                let b = self.value(b);
                return (quote!(list::#function(#a, #b)), Level::Postfix);
            }
            Binary::Contains => {
                if let (ExprKind::Param(id), ExprKind::SelfLoc) = (&a.bare().kind, &b.kind)
                    && let Some(constant) = self.constant(*id)
                {
                    return tight(constant);
                }
                if let (ExprKind::When(id), ExprKind::SelfLoc) = (&a.kind, &b.kind)
                    && let Some(membership) = self.membership(*id)
                {
                    return tight(membership);
                }
                let a = a.bare();
                let alone = literals::is_open(b);
                let bag = self.slice(a).unwrap_or_else(|| self.typed(a, Level::Postfix, alone));
                let element = self.looked_at(b);
                return (quote!(#bag.contains(#element)), Level::Postfix);
            }
            _ => return self.comparison(op, a, b),
        };
        if self.context.facts.fits(expr) {
            return self.calculation(op, a, b);
        }
        let a = self.value(a);
        let b = self.value(b);
        let site = self.context.site(expr.span);
        (quote!(num::#function(#a, #b, #site)?), Level::Postfix)
    }

    /// A calculation that cannot fault.
    fn calculation(&self, op: Binary, a: &Expr, b: &Expr) -> (TokenStream, Level) {
        let (symbol, level, right) = match op {
            Binary::Add => (quote!(+), Level::Sum, Level::Product),
            Binary::Subtract => (quote!(-), Level::Sum, Level::Product),
            Binary::Multiply => (quote!(*), Level::Product, Level::Unary),
            _ => (quote!(/), Level::Product, Level::Unary),
        };
        let a = self.typed(a, level, literals::is_open(b));
        let b = self.at(b, right);
        (quote!(#a #symbol #b), level)
    }
}

/// If an expression takes the content of a signed value, returns the signed value.
pub fn signed(expr: &Expr) -> Option<&Expr> {
    if let ExprKind::Primitive(Primitive::Content, args) = &expr.kind { args.first() } else { None }
}

/// Whether a list contains the results of a loop.
pub fn has_loop(expr: &Expr) -> bool {
    match &expr.kind {
        ExprKind::Each(..) => true,
        ExprKind::Binary(Binary::Append, a, b) => has_loop(a) || has_loop(b),
        ExprKind::Binary(Binary::Cons, _, rest) => has_loop(rest),
        ExprKind::Unary(Unary::ToBag | Unary::ToList, inner) => has_loop(inner),
        _ => false,
    }
}

/// The function and the operands of `if a > b then a else b`, or of the same with `<`.
pub fn extremum(expr: &Expr) -> Option<(TokenStream, &Expr, &Expr)> {
    let ExprKind::If(condition, yes, no) = &expr.kind else { return None };
    let (function, a, b) = match &condition.kind {
        ExprKind::Binary(Binary::Greater, a, b) => (quote!(i64::max), a, b),
        ExprKind::Binary(Binary::Less, a, b) => (quote!(i64::min), a, b),
        _ => return None,
    };
    (a.is_path() && b.is_path() && a.is_same(yes) && b.is_same(no)).then_some((function, a, b))
}

/// The contents of a block, if the code is just a block.
fn without_braces(tokens: TokenStream) -> TokenStream {
    let mut all = tokens.clone().into_iter();
    match (all.next(), all.next()) {
        (Some(TokenTree::Group(group)), None) if group.delimiter() == Delimiter::Brace => {
            group.stream()
        }
        _ => tokens,
    }
}

/// Code without its final `?`, if it has one.
fn without_question(tokens: &TokenStream) -> Option<TokenStream> {
    let mut tokens: Vec<_> = tokens.clone().into_iter().collect();
    let asks = |token: &TokenTree| matches!(token, TokenTree::Punct(it) if it.as_char() == '?');
    tokens.pop_if(|last| asks(last))?;
    Some(tokens.into_iter().collect())
}
