//! Infers the types of expressions.

use evc_base::{Diagnostic, Span, codes};
use evc_syntax::ast::{self, LetKind, Literal};

use super::Infer;
use super::reason::{Reason, Why};
use crate::hir::{Builtin, Connective, Direction, Expr, ExprKind};
use crate::names::Entry;
use crate::prelude;
use crate::problems;
use crate::ty::{Con, TyId, View};

/// Keywords of class forms, for suggestions.
const CLASS_FORMS: &[&str] =
    &["State", "Memory", "Once", "Prior", "Output", "OnLoc", "Skip", "Null", "Local"];

impl Infer {
    /// Type-checks `expr` against `Bool`. `why` is the explanation in a mismatch error.
    pub(super) fn check_bool(&mut self, expr: &ast::Expr, why: &'static str) -> Expr {
        let bool = self.atomic_type(Con::Bool);
        self.check_expr(expr, bool, &Some((expr.span, why.into())))
    }

    /// Infers the type of `expr` and returns the typed expression.
    pub(super) fn infer_expr(&mut self, expr: &ast::Expr) -> Expr {
        let span = expr.span;
        match &expr.kind {
            ast::ExprKind::Name(name) => self.infer_name(span, &name.text),
            ast::ExprKind::Op(name) => self.infer_operator_value(span, name),
            ast::ExprKind::Lit(literal) => self.infer_literal(span, literal),
            ast::ExprKind::Unit => self.expr_of_atomic_type(span, ExprKind::Unit, Con::Unit),
            ast::ExprKind::Tuple(parts) => self.infer_tuple(span, parts),
            ast::ExprKind::List(elements) => self.infer_collection(span, elements, Con::List),
            ast::ExprKind::Bag(elements) => self.infer_bag(span, elements),
            ast::ExprKind::Negate(operand) => self.infer_int_negation(span, operand),
            ast::ExprKind::Apply(function, argument) => {
                self.infer_application(span, function, argument)
            }
            ast::ExprKind::Infix(left, op, right) => self.infer_infix(span, left, op, right),
            ast::ExprKind::Row(first, rest) => self.check_operator_row(span, first, rest, None),
            ast::ExprKind::Connective(ast::Connective::Implies, left, _)
                if self.reject_arrow_function(left) =>
            {
                self.error_expr(span)
            }
            ast::ExprKind::Connective(connective, left, right) => {
                self.infer_connective(span, (*connective).into(), left, right)
            }
            ast::ExprKind::Ascribe(inner, ty) => self.check_ascription(inner, ty),
            ast::ExprKind::Lambda(pat, body) => {
                let from = self.fresh_type();
                self.check_lambda(span, pat, from, &None, |infer| infer.infer_expr(body))
            }
            ast::ExprKind::If(..)
            | ast::ExprKind::Let(..)
            | ast::ExprKind::Case(..)
            | ast::ExprKind::Map(_)
            | ast::ExprKind::Set(_)
            | ast::ExprKind::Record(_)
            | ast::ExprKind::Update(..)
            | ast::ExprKind::Comprehension(..)
            | ast::ExprKind::Wait(..) => {
                let ty = self.fresh_type();
                self.check_expr(expr, ty, &None)
            }
            ast::ExprKind::Access(record, field) => self.infer_field_access(span, record, field),
            ast::ExprKind::Bounded(quantifier, clauses, body) => {
                self.check_bounded_quantifier(span, *quantifier, clauses, body, None)
            }
            ast::ExprKind::TypeArg(ty) => self.infer_type_literal(span, ty),
            ast::ExprKind::ToBag(list) => self.infer_list_to_bag(span, list),
            ast::ExprKind::ToInt(number) => self.infer_nat_to_int(span, number),
            ast::ExprKind::Quantified { quantifier, names, ty, body } => {
                self.check_type_quantifier(span, *quantifier, names, ty, body)
            }
            ast::ExprKind::Observes(class, value, event) => {
                self.check_observes(span, class, value, event)
            }
            ast::ExprKind::Compose { .. }
            | ast::ExprKind::State { .. }
            | ast::ExprKind::Form(..)
            | ast::ExprKind::Null
            | ast::ExprKind::Local(..)
            | ast::ExprKind::Delegate(..) => {
                let element = self.fresh_type();
                let class = self.hir.types.con(Con::Class, vec![element]);
                self.check_class_form(expr, class, &None)
            }
            ast::ExprKind::Any(inner) => self.infer_hole(span, inner),
            ast::ExprKind::Msg(header, body) => self.infer_message_value(span, header, body),
            // The parser groups a run of operators before it returns the tree.
            ast::ExprKind::Run(_) | ast::ExprKind::Error => {
                self.unsound.present = true;
                self.error_expr(span)
            }
        }
    }

    /// Type-checks `inner` against its type annotation `ty`.
    fn check_ascription(&mut self, inner: &ast::Expr, ty: &ast::Type) -> Expr {
        let reason = Some((ty.span, "annotated with this type".into()));
        let ty = self.resolve_type(ty);
        // The context uses the annotated type even if the expression has another one.
        Expr { ty, ..self.check_expr(inner, ty, &reason) }
    }

    /// Resolves `ty`, a type that is written as an expression, to a value of type `Type`.
    fn infer_type_literal(&mut self, span: Span, ty: &ast::Type) -> Expr {
        let ty = self.resolve_type(ty);
        self.expr_of_atomic_type(span, ExprKind::Type(ty), Con::Type)
    }

    fn infer_tuple(&mut self, span: Span, parts: &[ast::Expr]) -> Expr {
        let parts: Vec<_> = parts.iter().map(|part| self.infer_expr(part)).collect();
        let types: Vec<_> = parts.iter().map(|part| part.ty).collect();
        let ty = self.hir.types.product(&types);
        Expr { kind: ExprKind::Tuple(parts), ty, span }
    }

    /// Type-checks the integer negation `~ e`.
    fn infer_int_negation(&mut self, span: Span, operand: &ast::Expr) -> Expr {
        let function = self.build_builtin_ref(span, Builtin::Negate);
        let int = self.atomic_type(Con::Int);
        let reason = Some((span, "`~` negates an `Int`".into()));
        let operand = self.check_expr(operand, int, &reason);
        Expr { kind: ExprKind::Apply(function.into(), operand.into()), ty: int, span }
    }

    /// Infers the type of `function argument`, after recognising the special forms and common
    /// errors that parse as an application.
    fn infer_application(
        &mut self,
        span: Span,
        function: &ast::Expr,
        argument: &ast::Expr,
    ) -> Expr {
        if self.is_mistaken_cons(argument) {
            self.infer_expr(function);
            self.report(problems::cons_as_type(argument.span));
            return self.error_expr(span);
        }
        if self.reject_named_record_literal(function, argument) {
            return self.infer_expr(argument);
        }
        if let Some(indexed) = self.infer_indexed_application(span, function, argument) {
            return indexed;
        }
        // EventML writes `Leader ()`.
        if let (ast::ExprKind::Name(name), ast::ExprKind::Unit) = (&function.kind, &argument.kind)
            && self.nullary_constructor(&name.text).is_some()
        {
            return self.infer_expr(function);
        }
        let function = self.infer_expr(function);
        if let Some(listed) = self.check_only_searched(span, &function, argument) {
            return listed;
        }
        if let ast::ExprKind::Name(name) = &argument.kind
            && self.is_unknown_operator(&name.text)
        {
            self.ungrouped = true;
            self.report(problems::unknown_operator(name.span, &name.text));
            return self.error_expr(span);
        }
        self.apply_to_argument(span, function, argument)
    }

    /// Builds an expression of the given `kind` whose type is the nullary constructor `con`, such
    /// as `Bool`.
    pub(super) fn expr_of_atomic_type(&mut self, span: Span, kind: ExprKind, con: Con) -> Expr {
        Expr { kind, ty: self.atomic_type(con), span }
    }

    fn infer_literal(&mut self, span: Span, literal: &Literal) -> Expr {
        match literal {
            Literal::Int(value) => self.expr_of_atomic_type(span, ExprKind::Int(*value), Con::Int),
            Literal::Str(text) => {
                self.expr_of_atomic_type(span, ExprKind::Str(text.clone()), Con::String)
            }
            Literal::Token(text) => {
                self.expr_of_atomic_type(span, ExprKind::Tok(text.clone()), Con::Tok)
            }
            Literal::TokenList(tokens) => {
                let tokens = tokens
                    .iter()
                    .map(|token| {
                        self.expr_of_atomic_type(span, ExprKind::Tok(token.clone()), Con::Tok)
                    })
                    .collect();
                let tok = self.atomic_type(Con::Tok);
                let ty = self.hir.types.con(Con::List, vec![tok]);
                Expr { kind: ExprKind::List(tokens), ty, span }
            }
            Literal::Real(text) => {
                self.expr_of_atomic_type(span, ExprKind::Real(text.clone()), Con::Real)
            }
        }
    }

    /// Infers the type of a bag literal, unless it is a record written with the wrong syntax.
    fn infer_bag(&mut self, span: Span, elements: &[ast::Expr]) -> Expr {
        let unknown = self.fresh_type();
        if self.reject_bag_meant_as_record(elements, unknown) {
            return self.error_expr(span);
        }
        self.infer_collection(span, elements, Con::Bag)
    }

    /// Infers the type of a list or bag literal; `con` says which.
    fn infer_collection(&mut self, span: Span, elements: &[ast::Expr], con: Con) -> Expr {
        let element = self.fresh_type();
        self.check_collection_elements(span, elements, con, element, &None)
    }

    /// Type-checks the `elements` of a list or bag literal against the type `element`, and builds
    /// the collection. `con` is `List` or `Bag`.
    pub(super) fn check_collection_elements(
        &mut self,
        span: Span,
        elements: &[ast::Expr],
        con: Con,
        element: TyId,
        reason: &Reason,
    ) -> Expr {
        let mut reason = reason.clone();
        let mut checked = Vec::new();
        for expr in elements {
            checked.push(self.check_expr(expr, element, &reason));
            reason = reason.or(Some((expr.span, "the first element has this type".into())));
        }
        let kind = if con == Con::List { ExprKind::List(checked) } else { ExprKind::Bag(checked) };
        Expr { kind, ty: self.hir.types.con(con, vec![element]), span }
    }

    /// Type-checks `xs /~`, which converts a list to a bag.
    fn infer_list_to_bag(&mut self, span: Span, list: &ast::Expr) -> Expr {
        let element = self.fresh_type();
        let from = self.hir.types.con(Con::List, vec![element]);
        let ty = self.hir.types.con(Con::Bag, vec![element]);
        let list = self.infer_expr(list);
        if matches!(self.hir.types.view(list.ty), View::Con(Con::Bag, _)) {
            let found = self.hir.types.show(list.ty);
            self.report(problems::already_a_bag(list.span, &found));
        } else {
            let reason = Some((span, "`/~` makes a bag of a list".into()));
            self.unify(list.span, from, list.ty, &reason);
        }
        Expr { kind: ExprKind::ToBag(list.into()), ty, span }
    }

    /// Type-checks `n #`, which converts a `Nat` to an `Int` and leaves an `Int` unchanged.
    fn infer_nat_to_int(&mut self, span: Span, number: &ast::Expr) -> Expr {
        let int = self.atomic_type(Con::Int);
        let number = self.infer_expr(number);
        if !matches!(self.hir.types.view(number.ty), View::Con(Con::Nat, _)) {
            let reason = Some((span, "`#` makes an `Int` of a `Nat`".into()));
            self.unify(number.span, int, number.ty, &reason);
        }
        Expr { kind: ExprKind::ToInt(number.into()), ty: int, span }
    }

    /// Builds a reference to `builtin` with a fresh instance of its type. A comparison is also
    /// recorded for the later check that its operand type has equality.
    pub(super) fn build_builtin_ref(&mut self, span: Span, builtin: Builtin) -> Expr {
        let ty = prelude::builtin_type(builtin, &mut self.hir.types, self.level);
        match (builtin, self.hir.types.view(ty)) {
            (Builtin::Equal | Builtin::Unequal, View::Con(Con::Arrow, [operand, _]))
            | (Builtin::Decider, View::Con(Con::Deq, [operand])) => {
                self.comparisons.push((*operand, span));
            }
            _ => {}
        }
        Expr { kind: ExprKind::Builtin(builtin), ty, span }
    }

    /// Resolves `name` to a typed expression and records the use.
    pub(super) fn infer_name(&mut self, span: Span, name: &str) -> Expr {
        let value = self.resolve_value_name(span, name);
        self.record_value_use(span, name, value.ty);
        value
    }

    /// Looks up `name` and builds the expression that it denotes. Reports an error if the name is
    /// unknown or may not be used.
    fn resolve_value_name(&mut self, span: Span, name: &str) -> Expr {
        if self.scope.get(name).is_none()
            && let Some(found) =
                self.type_as_value(span, name).or_else(|| self.resolve_included_value(span, name))
        {
            return found;
        }
        if let Some(constructor) = self.option_constructor(span, name) {
            return self.build_option_injection(span, constructor);
        }
        let Some(entry) = self.lookup_value(span, name) else {
            return self.report_unknown_name(span, name);
        };
        if let Some((id, index)) = self.nullary_constructor(name) {
            return self.build_nullary_value(span, id, index);
        }
        self.record_use_for_diagnostics(span, name, entry);
        match entry {
            Entry::Local(id) => {
                let scheme = self.hir[id].scheme.clone();
                let (ty, args) = self.instantiate_scheme(span, &scheme);
                Expr { kind: ExprKind::Local(id, args), ty, span }
            }
            Entry::Global(id) => {
                let scheme = self.hir[id].scheme.clone();
                let (ty, args) = self.instantiate_scheme(span, &scheme);
                Expr { kind: ExprKind::Global(id, args), ty, span }
            }
            Entry::Param(id) => Expr { kind: ExprKind::Param(id), ty: self.hir[id].ty, span },
            Entry::Builtin(builtin) => self.build_builtin_ref(span, builtin),
            Entry::Bool(value) => self.expr_of_atomic_type(span, ExprKind::Bool(value), Con::Bool),
            Entry::Component(id, component) => self.build_component_ref(span, id, component),
            Entry::NeverSent(id) => {
                let message = &self.hir[id];
                let found = match message.direction {
                    Direction::Action => problems::action_is_never_sent(span, name, message),
                    _ if message.include != self.unit.include
                        && let Some(found) = problems::included_input_is_never_sent(
                            &self.hir, span, name, message,
                        ) =>
                    {
                        found
                    }
                    _ => problems::input_is_never_sent(span, name, &message.name, message.span),
                };
                self.report(found);
                self.error_expr(span)
            }
            Entry::Nil => self.infer_collection(span, &[], Con::List),
            Entry::ClassOperator(operator) => self.class_operator_as_function(span, operator),
            Entry::Constant(id) => self.build_constant_ref(span, id),
            Entry::Overloaded(index) => self.build_overloaded_ref(span, index),
            Entry::Data(id, index, function) => self.build_data_function(span, id, index, function),
            Entry::Abstract(id, function) => self.build_abstype_conversion(span, id, function),
            Entry::Kept(index) => self.stored_expr(span, index),
            Entry::Unread => self.error_expr(span),
        }
    }

    /// Reports that `name` is unknown, unless an earlier error explains that, and returns an error
    /// placeholder.
    pub(super) fn report_unknown_name(&mut self, span: Span, name: &str) -> Expr {
        // The parser reports names that start with a digit.
        if self.unread || name.starts_with(|c: char| c.is_ascii_digit()) {
            self.unsound.present = true;
        } else {
            let found = self.unknown_name_diagnostic(span, name);
            self.report(found);
        }
        self.error_expr(span)
    }

    /// Records what later diagnostics need to know about this use of `name`: whether its
    /// declaration has an error, and which `variable` declaration gives it its type.
    fn record_use_for_diagnostics(&mut self, span: Span, name: &str, entry: Entry) {
        match entry {
            Entry::Unread => self.unsound.present = true,
            Entry::Global(id) if self.unsound.defs.contains(&id) => self.unsound.present = true,
            Entry::Global(_) | Entry::Local(_) => {}
            _ => return,
        }
        if let Some((_, place)) = self.variables.get(name) {
            self.declared_uses.insert(span, *place);
        }
    }

    /// Resolves an operator used as a value, such as `op +`. `op =` denotes an equality decider.
    fn infer_operator_value(&mut self, span: Span, operator: &ast::Name) -> Expr {
        match self.scope.get(&operator.text) {
            Some(Entry::Builtin(Builtin::Equal)) => self.build_builtin_ref(span, Builtin::Decider),
            _ => self.infer_name(span, &operator.text),
        }
    }

    /// Builds the most specific diagnostic for the unknown `name`, such as a missing import, a use
    /// before the declaration or a misspelling.
    fn unknown_name_diagnostic(&mut self, span: Span, name: &str) -> Diagnostic {
        if self.outer {
            return if self.hir.params.iter().any(|param| param.name == name) {
                problems::parameter_not_given(span, name)
            } else {
                let similar = self.spelling.suggest_similar(name, self.scope.names());
                problems::unknown_location(span, name, similar.as_deref())
            };
        }
        if self.is_unknown_operator(name) {
            return problems::unknown_operator(span, name);
        }
        if self.message_of_undelivered(span, name).is_some() {
            return problems::undelivered_outside_head(span, name);
        }
        if let Some(id) = self.unit.find_message(name) {
            return problems::message_as_value(span, &self.hir[id]);
        }
        if self.library.has_value(name)
            && !(self.needs_no_imports(span) && self.declared.contains_key(name))
        {
            return problems::not_imported(span, name);
        }
        if let Some(place) = self.declared.get(name) {
            return if self.defining == Some(*place) {
                problems::used_in_own_definition(span, name, *place)
            } else {
                problems::used_too_early(span, name, *place)
            };
        }
        let known = |part: &str| {
            self.scope.get(part).is_some() || part.starts_with(|c: char| c.is_ascii_digit())
        };
        let difference = name.match_indices('-').find_map(|(at, _)| {
            let left = name.get(..at)?;
            let right = name.get(at + 1..)?;
            (known(left) && known(right)).then_some((left, right))
        });
        match difference {
            Some((left, right)) => problems::minus_in_name(span, name, left, right),
            None => {
                let form = evc_base::closest_name(name, CLASS_FORMS.iter().copied());
                let similar = self.spelling.suggest_similar(name, self.scope.names());
                let prefix = name.split_once('\'').map(|(prefix, _)| prefix);
                let message = prefix.filter(|prefix| self.unit.find_message(prefix).is_some());
                match (form.or(similar.as_deref()), message) {
                    (None, Some(message)) => problems::unknown_component(span, name, message),
                    (similar, _) => problems::unknown_name(span, name, similar),
                }
            }
        }
    }

    /// Whether a name looks like an operator but is unknown.
    fn is_unknown_operator(&self, name: &str) -> bool {
        !name.starts_with(char::is_alphabetic) && self.scope.get(name).is_none()
    }

    /// Returns whether the only diagnostic from index `before` on is a type error for `argument`.
    /// If so, and `argument` fits the first parameter of the function type `rest`, adds a
    /// suggestion to reorder the arguments.
    fn explain_argument_order(&mut self, before: usize, argument: &Expr, rest: TyId) -> bool {
        let Some([found]) = self.diagnostics.get_mut(before..) else { return false };
        let misfits = [codes::TYPE_MISMATCH, codes::INFINITE_TYPE, codes::TYPE_TOO_LARGE];
        if !misfits.contains(&found.code) || found.primary.span != argument.span {
            return false;
        }
        let types = &self.hir.types;
        if let View::Con(Con::Arrow, [next, _]) = types.view(rest)
            && types.show(*next) == types.show(argument.ty)
        {
            let order = "write the arguments in the order of the function's type";
            found.help = Some(order.to_owned());
        }
        true
    }

    /// Type-checks the application of the already typed `function` to `argument`.
    pub(super) fn apply_to_argument(
        &mut self,
        span: Span,
        function: Expr,
        argument: &ast::Expr,
    ) -> Expr {
        let (from, to) = match self.hir.types.view(function.ty) {
            View::Con(Con::Arrow, [from, to]) => (*from, *to),
            View::Var => {
                let from = self.fresh_type();
                let to = self.fresh_type();
                let arrow = self.hir.types.arrow(from, to);
                self.unify(function.span, function.ty, arrow, &None);
                (from, to)
            }
            View::Generic(_) | View::Con(..) => {
                if let Some(element) = self.reject_indexing(span, &function, argument) {
                    return element;
                }
                if !self.ungrouped {
                    let found = self.hir.types.show(function.ty);
                    let place = function.span;
                    let given = argument.span;
                    let is_mod =
                        matches!(&argument.kind, ast::ExprKind::Name(it) if it.text == "mod");
                    let report = match self.hir.types.view(function.ty) {
                        View::Con(Con::Class, _) => problems::class_applied(place, &found, given),
                        View::Con(Con::Deq, _) => {
                            let is_builtin =
                                matches!(function.kind, ExprKind::Builtin(Builtin::Decider));
                            problems::decider_applied(place, &found, given, is_builtin)
                        }
                        _ if is_mod => problems::infix_remainder(place, &found, given),
                        _ => problems::not_a_function(place, &found, given),
                    };
                    self.report(report);
                }
                self.infer_expr(argument);
                return self.error_expr(span);
            }
        };
        if matches!(function.kind, ExprKind::Builtin(Builtin::Negation)) {
            let argument = self.check_not_operand(&function, argument);
            return Expr { kind: ExprKind::Apply(function.into(), argument.into()), ty: to, span };
        }
        let why = Why::Function(function.ty, self.hir.types.current_moment());
        let reason = Some((function.span, why));
        let before = self.diagnostics.len();
        let written = argument;
        let argument = self.check_expr(argument, from, &reason);
        if matches!(function.kind, ExprKind::Builtin(Builtin::Not))
            && self.is_proper_proposition(&argument)
        {
            let kind = ExprKind::Apply(function.into(), argument.into());
            return self.explain_boolean_of_prop(before, Expr { kind, ty: to, span });
        }
        self.explain_argument_mismatch(before, &function, written, &argument);
        if self.explain_argument_order(before, &argument, to) {
            self.explain_numeric_destination(before, &function, &argument);
            // The resulting types of the other arguments are meaningless.
            return self.error_expr(span);
        }
        Expr { kind: ExprKind::Apply(function.into(), argument.into()), ty: to, span }
    }

    /// Infers the type of `left op right`.
    fn infer_infix(
        &mut self,
        span: Span,
        left: &ast::Expr,
        op: &ast::Name,
        right: &ast::Expr,
    ) -> Expr {
        if self.class_operator_of(op).is_some() {
            let element = self.fresh_type();
            let class = self.hir.types.con(Con::Class, vec![element]);
            return self.check_class_operator(span, left, op, right, class, &None);
        }
        let function = self.infer_name(op.span, &op.text);
        let Some((first, second)) = self.operand_types(function.ty) else {
            let partial = self.apply_to_argument(left.span.to(op.span), function, left);
            return self.apply_to_argument(span, partial, right);
        };
        let equal = matches!(function.kind, ExprKind::Builtin(Builtin::Equal | Builtin::Unequal));
        if equal && self.is_negation(left) {
            self.report(problems::negation_of_operand(left.span, op.span));
            return self.error_expr(span);
        }
        let why = Why::Operator(op.text.clone(), function.ty, self.hir.types.current_moment());
        let reason = Some((op.span, why));
        let left_span = left.span;
        let before = self.diagnostics.len();
        let left = self.check_expr(left, first, &reason);
        if let Some(joined) = self.explain_append_of_bags(&function, before, &left, Some(right)) {
            return Expr { span, ..joined };
        }
        if equal && self.reject_incomparable(op.span, left.ty) {
            self.infer_expr(right);
            return Expr { ty: self.atomic_type(Con::Bool), ..self.error_expr(span) };
        }
        let before = self.diagnostics.len();
        let written = right;
        let reason = if equal {
            Some((left_span, Why::Compared(first, self.hir.types.current_moment())))
        } else {
            reason
        };
        let right = self.check_expr(right, second, &reason);
        if let Some(joined) = self.explain_append_of_bags(&function, before, &right, None) {
            return Expr { span, ..joined };
        }
        if self.explain_dot_as_cons(before, &left, op, written) {
            return self.error_expr(span);
        }
        if equal && self.diagnostics.len() > before {
            self.comparisons.retain(|(_, place)| *place != op.span);
        }
        let result = |infer: &Self, ty| match infer.hir.types.view(ty) {
            View::Con(Con::Arrow, [_, to]) => *to,
            View::Con(..) | View::Generic(_) | View::Var => ty,
        };
        let rest = result(self, function.ty);
        let ty = result(self, rest);
        let partial = ExprKind::Apply(function.into(), left.into());
        let partial = Expr { kind: partial, ty: rest, span: left_span.to(op.span) };
        Expr { kind: ExprKind::Apply(partial.into(), right.into()), ty, span }
    }

    /// Whether an expression is `not e`.
    fn is_negation(&self, expr: &ast::Expr) -> bool {
        let ast::ExprKind::Apply(function, _) = &expr.kind else { return false };
        let ast::ExprKind::Name(name) = &function.kind else { return false };
        self.scope.get(&name.text) == Some(Entry::Builtin(Builtin::Negation))
    }

    /// Returns the first two parameter types of the type `function`, if it is known to take two
    /// arguments.
    pub(super) fn operand_types(&self, function: TyId) -> Option<(TyId, TyId)> {
        let View::Con(Con::Arrow, [first, rest]) = self.hir.types.view(function) else {
            return None;
        };
        let View::Con(Con::Arrow, [second, _]) = self.hir.types.view(*rest) else { return None };
        Some((*first, *second))
    }

    /// Infers the type of `left` and `right` joined by a boolean or logical connective.
    fn infer_connective(
        &mut self,
        span: Span,
        connective: Connective,
        left: &ast::Expr,
        right: &ast::Expr,
    ) -> Expr {
        if !connective.is_boolean() {
            return self.check_logical_connective(span, connective, left, right);
        }
        let before = self.diagnostics.len();
        let left = self.check_bool(left, "an operand of a boolean operator is a `Bool`");
        let right = self.check_bool(right, "an operand of a boolean operator is a `Bool`");
        let ty = self.atomic_type(Con::Bool);
        let kind = ExprKind::Logic(connective, left.into(), right.into());
        self.explain_boolean_of_prop(before, Expr { kind, ty, span })
    }

    /// Builds a lambda whose parameter `pat` has the type `from`. `body` is called to type-check
    /// the body while the variables of `pat` are in scope.
    pub(super) fn check_lambda(
        &mut self,
        span: Span,
        pat: &ast::Pattern,
        from: TyId,
        reason: &Reason,
        body: impl FnOnce(&mut Self) -> Expr,
    ) -> Expr {
        let mark = self.scope.mark();
        let pat = self.check_binding_pattern(pat, from, reason);
        let body = body(self);
        self.scope.leave(mark);
        let ty = self.hir.types.arrow(from, body.ty);
        Expr { kind: ExprKind::Lambda(pat.into(), body.into()), ty, span }
    }

    /// Infers the body of `binding`, wrapped in one lambda for each of `args`: `let f x y = e`
    /// yields `\x.\y. e`.
    pub(super) fn infer_binding_value(
        &mut self,
        args: &[ast::Pattern],
        binding: &ast::Binding,
        kind: LetKind,
    ) -> Expr {
        if let Some((first, rest)) = args.split_first() {
            let from = self.fresh_type();
            let span = first.span.to(binding.body.span);
            return self.check_lambda(span, first, from, &None, |infer| {
                infer.infer_binding_value(rest, binding, kind)
            });
        }
        let value = match &binding.ty {
            Some(ty) => {
                let reason = Some((ty.span, "annotated with this type".into()));
                let ty = self.resolve_type(ty);
                Expr { ty, ..self.check_expr(&binding.body, ty, &reason) }
            }
            None => self.infer_expr(&binding.body),
        };
        if kind == LetKind::Class {
            self.require_class(&value);
        }
        value
    }

    /// Type-checks the local `let binding in body` against `expected`, with the types of the bound
    /// variables generalised.
    pub(super) fn check_local_let(
        &mut self,
        span: Span,
        kind: LetKind,
        binding: &ast::Binding,
        body: &ast::Expr,
        expected: TyId,
        reason: &Reason,
    ) -> Expr {
        if kind == LetKind::LetRec {
            return self.check_local_letrec(span, binding, body, expected, reason);
        }
        self.enter_binding(binding);
        let value = self.infer_binding_value(&binding.args, binding, kind);
        let mark = self.scope.mark();
        let why = Some((value.span, "the value has this type".into()));
        let pat = self.check_binding_pattern(&binding.target, value.ty, &why);
        self.leave_level();
        self.generalise_pat(&pat);
        let body = self.check_expr(body, expected, reason);
        self.scope.leave(mark);
        let kind = ExprKind::Let(pat.into(), value.into(), body.into());
        Expr { kind, ty: expected, span }
    }
}
