//! Groups the infix operators of layer 1 (`expressions.md` and `types.md` of the manual).
//!
//! The grammar parses a sequence of operands and operators as one [`ExprKind::Run`], because the
//! declarations in scope determine which names are operators. This module replaces all runs. Trees
//! are traversed and dropped by recursion, so a long chain must not become a deep tree: it stays
//! flat ([`ExprKind::Row`]) if its operators are associative, and is an error otherwise.

use std::collections::BTreeMap;

use evc_base::{Diagnostic, Span, codes};
use smol_str::SmolStr;

use crate::ast::*;

/// The precedence and associativity of an operator.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Strength {
    /// Twice the precedence, plus one for left-associative operators, which bind more tightly than
    /// right-associative ones of the same precedence. From 0 to 19.
    pub(crate) level: i64,
    /// Whether it is right-associative.
    pub(crate) right: bool,
}

impl Strength {
    fn new(precedence: i64, right: bool) -> Self {
        Self { level: 2 * precedence.clamp(0, 9) + i64::from(!right), right }
    }
}

/// The predefined operators: precedence, whether right-associative, names.
const BUILT_IN: &[(i64, bool, &[&str])] = &[
    (7, false, &["*", "/"]),
    (6, false, &["+", "-"]),
    (5, true, &[".", "++", ">>="]),
    (4, false, &["=", "<>", "<", ">", "<=", ">="]),
    (4, true, &["@", "before", "l-before"]),
    (3, false, &["?", "??"]),
    (2, false, &["until"]),
    (1, false, &["||"]),
];

/// The associative operators, whose chains may have any length.
const ASSOCIATIVE: &[&str] = &["*", "/", "+", "-", "++", "||"];

/// Chains of more operands than this are stored flat.
const ROW_MIN: usize = 64;

/// The maximum length of a chain whose operators are not associative.
const ROW_MAX: usize = 200;

/// Groups the infix operators in all declarations of `program`. The operators of the earlier
/// declarations `before` are in scope.
pub(crate) fn group_program(
    before: &[Item],
    program: &mut Program,
    diagnostics: &mut Vec<Diagnostic>,
) {
    let mut grouper = Grouper::after_items(before, diagnostics);
    for item in &mut program.items {
        grouper.visit_item(item);
    }
    if let Some(main) = &mut program.main {
        grouper.visit_expr(main);
    }
    for property in &mut program.properties {
        grouper.visit_item(property);
    }
}

/// Groups one expression, with the predefined operators and those of the declarations `before`.
pub(crate) fn group_expr(before: &[Item], expr: &mut Expr, diagnostics: &mut Vec<Diagnostic>) {
    Grouper::after_items(before, diagnostics).visit_expr(expr);
}

/// Groups the expressions inside a type.
pub(crate) fn group_type(ty: &mut Type, diagnostics: &mut Vec<Diagnostic>) {
    Grouper::new(diagnostics).visit_type(ty);
}

/// The operators in scope at one point of a source file. Both the grouping and the printer traverse
/// the tree with a scope, and enter and leave it at the same nodes.
#[derive(Debug, Default)]
pub(crate) struct Scope {
    /// The declared strengths of each name, the innermost last.
    strengths: BTreeMap<SmolStr, Vec<Strength>>,
    /// The names, in the order in which they were declared.
    declared: Vec<SmolStr>,
}

impl Scope {
    /// Returns the operators that are in scope after the declarations `before`.
    pub(crate) fn after_items(before: &[Item]) -> Self {
        let mut scope = Self::default();
        for item in before {
            match &item.kind {
                ItemKind::Fixity(fixity) => scope.declare(fixity),
                ItemKind::Let(binding)
                | ItemKind::LetRec(binding)
                | ItemKind::Class { binding, .. }
                | ItemKind::ClassRec(binding) => {
                    if let Some(fixity) = &binding.fixity {
                        scope.declare(fixity);
                    }
                }
                ItemKind::AbsType { bindings, .. } => {
                    let fixities = bindings.iter().filter_map(|binding| binding.fixity.as_ref());
                    for fixity in fixities {
                        scope.declare(fixity);
                    }
                }
                _ => {}
            }
        }
        scope
    }

    /// Declares a name as an operator until the innermost scope ends.
    pub(crate) fn declare(&mut self, fixity: &Fixity) {
        let strength = Strength::new(fixity.precedence, fixity.right);
        self.strengths.entry(fixity.operator.text.clone()).or_default().push(strength);
        self.declared.push(fixity.operator.text.clone());
    }

    /// Returns the precedence and associativity of `name`, if it is an operator in this scope.
    pub(crate) fn strength(&self, name: &str) -> Option<Strength> {
        let declared = self.strengths.get(name).and_then(|strengths| strengths.last());
        declared.copied().or_else(|| {
            let found = BUILT_IN.iter().find(|(_, _, names)| names.contains(&name));
            found.map(|(precedence, right, _)| Strength::new(*precedence, *right))
        })
    }

    /// Whether an operator is predefined and has not been declared again.
    fn is_built_in(&self, name: &str) -> bool {
        self.strengths.get(name).is_none_or(Vec::is_empty)
    }

    /// Begins a scope. To end it, pass the result to [`Self::leave`].
    pub(crate) fn enter(&self) -> usize {
        self.declared.len()
    }

    /// Ends a scope and removes its declarations.
    pub(crate) fn leave(&mut self, outside: usize) {
        for name in self.declared.drain(outside.min(self.declared.len())..) {
            self.strengths.get_mut(&name).and_then(Vec::pop);
        }
    }
}

/// Traverses a syntax tree, and replaces each ungrouped run by a tree of applications and infix
/// operators.
struct Grouper<'d> {
    scope: Scope,
    diagnostics: &'d mut Vec<Diagnostic>,
}

impl<'d> Grouper<'d> {
    fn new(diagnostics: &'d mut Vec<Diagnostic>) -> Self {
        Self { scope: Scope::default(), diagnostics }
    }

    /// Creates a grouper that knows the operators of the declarations `before`.
    fn after_items(before: &[Item], diagnostics: &'d mut Vec<Diagnostic>) -> Self {
        Self { scope: Scope::after_items(before), diagnostics }
    }

    /// Groups the infix operators in `item`, and declares any operators that it introduces.
    fn visit_item(&mut self, item: &mut Item) {
        match &mut item.kind {
            ItemKind::Parameter { ty, constraint, .. } => {
                self.visit_type(ty);
                for e in constraint.iter_mut() {
                    self.visit_expr(e);
                }
            }
            ItemKind::TypeParameter { ty, .. }
            | ItemKind::SetParameter { element: ty, .. }
            | ItemKind::TypeConstant { ty, .. }
            | ItemKind::TypeAlias { ty, .. }
            | ItemKind::Variable { ty, .. } => self.visit_type(ty),
            ItemKind::MapParameter { key, value, .. } => {
                self.visit_type(key);
                self.visit_type(value);
            }
            ItemKind::Constant { args, ty, overloads, .. } => {
                self.visit_constant_args(args);
                self.visit_type(ty);
                let choices = overloads.iter_mut().flat_map(|o| &mut o.choices);
                for (_, types) in choices {
                    self.visit_types(types);
                }
            }
            ItemKind::Data { constructors, .. } => {
                for ty in constructors.iter_mut().flat_map(|(_, ty)| ty) {
                    self.visit_type(ty);
                }
            }
            ItemKind::Message { header, ty, .. } => {
                for e in header.iter_mut() {
                    self.visit_expr(e);
                }
                self.visit_type(ty);
            }
            ItemKind::Include { args, .. } => self.visit_include_args(args),
            ItemKind::Refines { args, steps, .. } => {
                self.visit_include_args(args);
                for (_, class) in steps.iter_mut() {
                    self.visit_expr(class);
                }
            }
            ItemKind::Fixity(fixity) => self.scope.declare(fixity),
            ItemKind::Let(binding)
            | ItemKind::LetRec(binding)
            | ItemKind::Class { binding, .. }
            | ItemKind::ClassRec(binding) => self.visit_binding(binding),
            ItemKind::AbsType { ty, bindings, .. } => {
                self.visit_type(ty);
                for binding in bindings.iter_mut() {
                    self.visit_binding(binding);
                }
            }
            ItemKind::Process(process) => self.visit_process(process),
            ItemKind::Property(property) => self.visit_property(property),
            ItemKind::Carry { part, from, by } => {
                for expr in [part, from].into_iter().chain(by) {
                    self.visit_expr(expr);
                }
            }
            ItemKind::Enable { after, class, .. } => {
                for pace in after.iter_mut() {
                    self.visit_expr(pace);
                }
                self.visit_expr(class);
            }
            ItemKind::Import(_)
            | ItemKind::Volatile(_)
            | ItemKind::ImportType(_)
            | ItemKind::Export(_)
            | ItemKind::Assume(_)
            | ItemKind::Guarantee(_)
            | ItemKind::Options(_)
            | ItemKind::TypeOf(_)
            | ItemKind::Error(_) => {}
        }
    }

    fn visit_include_args(&mut self, args: &mut [IncludeArg]) {
        for arg in args {
            match arg {
                IncludeArg::Value(_, e) | IncludeArg::Interface(_, e) => self.visit_expr(e),
                IncludeArg::Type(_, ty) => self.visit_type(ty),
            }
        }
    }

    fn visit_constant_args(&mut self, args: &mut [ConstantArg]) {
        for arg in args {
            self.visit_constant_args(&mut arg.args);
            self.visit_type(&mut arg.ty);
        }
    }

    fn visit_process(&mut self, process: &mut Process) {
        self.visit_patterns(&mut process.args);
        self.visit_expr(&mut process.init);
        for handler in &mut process.handlers {
            self.visit_expr(&mut handler.class);
            self.visit_patterns(&mut handler.args);
            self.visit_expr(&mut handler.body);
        }
    }

    fn visit_property(&mut self, property: &mut Property) {
        if let Some(nodes) = &mut property.nodes {
            self.visit_expr(nodes);
        }
        for nodes in property.further.iter_mut().flat_map(|binder| &mut binder.nodes) {
            self.visit_expr(nodes);
        }
        let outside = self.scope.enter();
        self.visit_pattern(&mut property.first);
        for binder in &mut property.further {
            self.visit_pattern(&mut binder.pattern);
        }
        if let Some(p) = &mut property.second {
            self.visit_pattern(p);
        }
        self.visit_patterns(&mut property.args);
        if let Some(with) = &mut property.with {
            if let Some(p) = &mut with.pattern {
                self.visit_pattern(p);
            }
            if let Some((state, condition)) = &mut with.condition {
                self.visit_pattern(state);
                self.visit_expr(condition);
            }
        }
        self.visit_expr(&mut property.body);
        self.scope.leave(outside);
    }

    /// Groups a binding. An operator that it declares remains in scope; the caller ends the scope.
    fn visit_binding(&mut self, binding: &mut Binding) {
        if let Some(fixity) = &binding.fixity {
            self.scope.declare(fixity);
        }
        self.visit_pattern(&mut binding.target);
        self.visit_patterns(&mut binding.args);
        if let Some(ty) = &mut binding.ty {
            self.visit_type(ty);
        }
        self.visit_expr(&mut binding.body);
    }

    fn visit_patterns(&mut self, patterns: &mut [Pattern]) {
        for pattern in patterns.iter_mut() {
            self.visit_pattern(pattern);
        }
    }

    /// Groups the infix operators in the type annotations of `pattern`.
    fn visit_pattern(&mut self, pattern: &mut Pattern) {
        match &mut pattern.kind {
            PatternKind::Wild | PatternKind::Var(_) | PatternKind::Lit(_) | PatternKind::Unit => {}
            PatternKind::Tuple(parts) | PatternKind::List(parts) => self.visit_patterns(parts),
            PatternKind::Record(fields) => {
                for field in fields.iter_mut() {
                    self.visit_pattern(&mut field.value);
                }
            }
            PatternKind::Cons(head, tail) => {
                self.visit_pattern(head);
                self.visit_pattern(tail);
            }
            PatternKind::Constructor(_, inner) => self.visit_pattern(inner),
            PatternKind::Ascribe(inner, ty) => {
                self.visit_pattern(inner);
                self.visit_type(ty);
            }
        }
    }

    fn visit_types(&mut self, types: &mut [Type]) {
        for ty in types.iter_mut() {
            self.visit_type(ty);
        }
    }

    /// Groups the infix operators in the subset predicates of `ty`.
    fn visit_type(&mut self, ty: &mut Type) {
        match &mut ty.kind {
            TypeKind::Var(_) => {}
            TypeKind::Constructor(_, args) | TypeKind::Product(args) => self.visit_types(args),
            TypeKind::Record(fields) => {
                for field in fields.iter_mut() {
                    self.visit_type(&mut field.value);
                }
            }
            TypeKind::Sum(a, b) | TypeKind::Arrow(a, b) | TypeKind::DependentArrow(_, a, b) => {
                self.visit_type(a);
                self.visit_type(b);
            }
            TypeKind::Subset(_, base, condition) => {
                self.visit_type(base);
                self.visit_expr(condition);
            }
        }
    }

    fn visit_exprs(&mut self, exprs: &mut [Expr]) {
        for expr in exprs.iter_mut() {
            self.visit_expr(expr);
        }
    }

    fn visit_expr_pairs(&mut self, pairs: &mut [(Expr, Expr)]) {
        for (first, second) in pairs {
            self.visit_expr(first);
            self.visit_expr(second);
        }
    }

    fn visit_fields(&mut self, fields: &mut [Field<Expr>]) {
        for field in fields.iter_mut() {
            self.visit_expr(&mut field.value);
        }
    }

    fn visit_clauses(&mut self, clauses: &mut [Clause]) {
        for clause in clauses {
            match clause {
                Clause::Generator(pattern, source) => self.visit_pattern_and_body(pattern, source),
                Clause::Condition(condition) => self.visit_expr(condition),
            }
        }
    }

    fn visit_comprehension(&mut self, collected: &mut Collected, clauses: &mut [Clause]) {
        match collected {
            Collected::List(e) | Collected::Bag(e) | Collected::Set(e) => self.visit_expr(e),
            Collected::Map(key, value) => {
                for e in [key, value] {
                    self.visit_expr(e);
                }
            }
        }
        self.visit_clauses(clauses);
    }

    /// Replaces each ungrouped run in `expr` by a tree, and reports `_` used as a value.
    fn visit_expr(&mut self, expr: &mut Expr) {
        match &mut expr.kind {
            ExprKind::Name(name) if name.text == "_" => {
                self.diagnostics.push(wildcard_as_value_error(name.span));
                expr.kind = ExprKind::Error;
            }
            ExprKind::Name(_)
            | ExprKind::Op(_)
            | ExprKind::Lit(_)
            | ExprKind::Unit
            | ExprKind::Null
            // The operands were grouped before the row was constructed.
            | ExprKind::Row(..)
            | ExprKind::Error => {}
            ExprKind::TypeArg(ty) => self.visit_type(ty),
            ExprKind::Tuple(parts)
            | ExprKind::List(parts)
            | ExprKind::Bag(parts)
            | ExprKind::Set(parts) => self.visit_exprs(parts),
            ExprKind::Map(entries) => self.visit_expr_pairs(entries),
            ExprKind::Record(fields) => self.visit_fields(fields),
            ExprKind::Update(record, fields) => self.visit_record_update(record, fields),
            ExprKind::Comprehension(collected, clauses) => {
                self.visit_comprehension(collected, clauses)
            }
            ExprKind::Bounded(_, clauses, body) => self.visit_bounded_quantifier(clauses, body),
            ExprKind::Access(e, _)
            | ExprKind::Negate(e)
            | ExprKind::ToBag(e)
            | ExprKind::ToInt(e)
            | ExprKind::Form(_, e)
            | ExprKind::Any(e) => self.visit_expr(e),
            ExprKind::Apply(a, b)
            | ExprKind::Infix(a, _, b)
            | ExprKind::Connective(_, a, b)
            | ExprKind::Msg(a, b)
            | ExprKind::Wait(a, b) => {
                self.visit_expr(a);
                self.visit_expr(b);
            }
            ExprKind::Observes(a, b, c) | ExprKind::If(a, b, c) | ExprKind::Local(a, b, c) => {
                for part in [a, b, c] {
                    self.visit_expr(part);
                }
            }
            ExprKind::Run(elements) => {
                let mut elements = std::mem::take(elements);
                self.visit_exprs(&mut elements);
                expr.kind = self.group_run(elements).kind;
            }
            ExprKind::Ascribe(e, ty) | ExprKind::Quantified { ty, body: e, .. } => {
                self.visit_expr(e);
                self.visit_type(ty);
            }
            ExprKind::Lambda(pattern, body) => self.visit_pattern_and_body(pattern, body),
            ExprKind::Let(_, binding, body) => self.visit_let(binding, body),
            ExprKind::Case(value, arms) => self.visit_case(value, arms),
            ExprKind::Compose { function, inputs, prior, .. } => {
                self.visit_compose(function, inputs, prior.as_mut());
            }
            ExprKind::State { init, transitions, .. } => {
                self.visit_expr(init);
                self.visit_expr_pairs(transitions);
            }
            ExprKind::Delegate(x, pattern, y) => {
                self.visit_expr(x);
                self.visit_pattern_and_body(pattern, y);
            }
        }
    }

    fn visit_record_update(&mut self, record: &mut Expr, fields: &mut [Field<Expr>]) {
        self.visit_expr(record);
        self.visit_fields(fields);
    }

    fn visit_bounded_quantifier(&mut self, clauses: &mut [Clause], body: &mut Expr) {
        self.visit_clauses(clauses);
        self.visit_expr(body);
    }

    /// Groups the operators in a `case`, and reports a wildcard arm that lacks its `of`.
    fn visit_case(&mut self, value: &mut Expr, arms: &mut [(Pattern, Expr)]) {
        self.visit_expr(value);
        for (pattern, body) in arms {
            if let Some(span) = find_arm_without_of(body) {
                let message = "each arm of a `case` begins with `of`";
                let error = Diagnostic::error(codes::SYNTAX, span, message);
                self.diagnostics.push(error.help("write `of` before `_`"));
                body.kind = ExprKind::Error;
            }
            self.visit_pattern_and_body(pattern, body);
        }
    }

    /// Groups the operators in `let binding in body`. An operator that `binding` declares is in
    /// scope only there.
    fn visit_let(&mut self, binding: &mut Binding, body: &mut Expr) {
        let outside = self.scope.enter();
        self.visit_binding(binding);
        self.visit_expr(body);
        self.scope.leave(outside);
    }

    fn visit_pattern_and_body(&mut self, pattern: &mut Pattern, body: &mut Expr) {
        self.visit_pattern(pattern);
        self.visit_expr(body);
    }

    fn visit_compose(
        &mut self,
        function: &mut Expr,
        inputs: &mut [Expr],
        prior: Option<&mut PriorSelf>,
    ) {
        self.visit_expr(function);
        self.visit_exprs(inputs);
        if let Some(default) = prior.and_then(|prior| prior.default.as_mut()) {
            self.visit_expr(default);
        }
    }

    /// Groups the run `elements` into a tree: applications first, then operators by precedence.
    /// Long chains are flattened.
    fn group_run(&mut self, elements: Vec<Expr>) -> Expr {
        let is_long = elements.len() > ROW_MIN;
        let grouped = self.group_by_strength(elements);
        if is_long { self.flatten_long_chains(grouped) } else { grouped }
    }

    /// Replaces long chains of associative operators in `expr` by flat rows, and reports other
    /// chains that are too long.
    fn flatten_long_chains(&mut self, expr: Expr) -> Expr {
        let level = |this: &Self, kind: &ExprKind| match kind {
            ExprKind::Infix(_, operator, _) => this.scope.strength(&operator.text),
            _ => None,
        };
        let Some(strength) = level(self, &expr.kind) else { return expr };
        let span = expr.span;
        // The operands of the chain, from its end, each with its operator.
        let mut beside = Vec::new();
        let mut spine = expr;
        while level(self, &spine.kind) == Some(strength) {
            let ExprKind::Infix(a, operator, b) = spine.kind else { break };
            let (next, operand) = if strength.right { (b, a) } else { (a, b) };
            beside.push((operator, self.flatten_long_chains(*operand)));
            spine = *next;
        }
        let last = self.flatten_long_chains(spine);
        let associates = |name: &Name| {
            let is_built_in = self.scope.is_built_in(&name.text);
            is_built_in && ASSOCIATIVE.contains(&name.text.as_str())
        };
        if beside.len() > ROW_MIN && beside.iter().all(|(operator, _)| associates(operator)) {
            return build_row(strength.right, beside, last, span);
        }
        if let Some((operator, _)) = beside.get(ROW_MAX) {
            self.diagnostics.push(chain_too_long_error(operator.span));
            return Expr { kind: ExprKind::Error, span };
        }
        beside.into_iter().rev().fold(last, |inner, (operator, operand)| {
            let (a, b) = if strength.right { (operand, inner) } else { (inner, operand) };
            let span = a.span.to(b.span);
            Expr { kind: ExprKind::Infix(a.into(), operator, b.into()), span }
        })
    }

    /// Builds the tree for the run `elements` with the shunting-yard algorithm. For example,
    /// `f x + y * z` becomes `(f x) + (y * z)`.
    fn group_by_strength(&mut self, elements: Vec<Expr>) -> Expr {
        let mut operands: Vec<Expr> = Vec::new();
        let mut operators: Vec<(Name, Strength)> = Vec::new();
        let mut operand: Option<Expr> = None;
        let alone = elements.len() == 1;
        for element in elements {
            let span = element.span;
            let operator = self.as_operator(&element);
            let Some((name, strength)) = operator else {
                operand = Some(match operand {
                    Some(f) => build_application(f, element),
                    None => element,
                });
                continue;
            };
            let Some(left) = operand.take() else {
                self.report_missing_operand(&name, "left", alone);
                return Expr { kind: ExprKind::Error, span };
            };
            operands.push(left);
            while operators.last().is_some_and(|(_, above)| {
                above.level > strength.level || (above.level == strength.level && !strength.right)
            }) {
                reduce_top_operator(&mut operands, &mut operators);
            }
            operators.push((name, strength));
        }
        match (operand, operators.last()) {
            (Some(last), _) => operands.push(last),
            (None, Some((name, _))) => {
                let span = name.span;
                let name = name.clone();
                self.report_missing_operand(&name, "right", false);
                return Expr { kind: ExprKind::Error, span };
            }
            (None, None) => {}
        }
        while !operators.is_empty() {
            reduce_top_operator(&mut operands, &mut operators);
        }
        operands.pop().expect("the grammar makes no empty run")
    }

    /// Returns the name and strength of `element`, if it is an infix operator in the current scope.
    fn as_operator(&self, element: &Expr) -> Option<(Name, Strength)> {
        match &element.kind {
            // A name in parentheses is an operand; its element has a wider span than the name.
            ExprKind::Name(name) if name.span == element.span => {
                self.scope.strength(&name.text).map(|strength| (name.clone(), strength))
            }
            _ => None,
        }
    }

    /// Reports that the operator `name` has no operand on `side`. `alone` says whether the operator
    /// is the whole expression.
    fn report_missing_operand(&mut self, name: &Name, side: &str, alone: bool) {
        let text = &name.text;
        let message = format!("the operator `{text}` has no {side} operand");
        let error = Diagnostic::error(codes::BAD_FIXITY, name.span, message);
        self.diagnostics.push(match (text.as_str(), side, alone) {
            (_, "right", _) => error.help(format!("write an operand after `{text}`")),
            (".", ..) => error.help("write an element before it"),
            ("-", _, false) => error.help("write `~1` or `~(x)` for a negative number"),
            _ if text.starts_with(|c: char| c.is_ascii_alphabetic()) => error.help(format!(
                "`{text}` is the name of an operator: choose another name for a variable, or write \
                 `(op {text})` for the operator as a value"
            )),
            _ => error.help(format!("write `(op {text})` for the operator as a value")),
        });
    }
}

/// Builds a flat row from a chain of associative operators. `beside` lists the operators and
/// operands from the outermost inwards, and `last` is the innermost operand.
fn build_row(right: bool, mut beside: Vec<(Name, Expr)>, last: Expr, span: Span) -> Expr {
    if !right {
        beside.reverse();
        return Expr { kind: ExprKind::Row(last.into(), beside), span };
    }
    // Here each operator follows its operand, so it is paired with the next operand.
    let (operators, operands): (Vec<_>, Vec<_>) = beside.into_iter().unzip();
    let mut operands = operands.into_iter().chain([last]);
    let first = operands.next().expect("a row has operands");
    Expr { kind: ExprKind::Row(first.into(), operators.into_iter().zip(operands).collect()), span }
}

/// Returns the error for a chain of operators that cannot be flattened and would make the tree too
/// deep.
fn chain_too_long_error(span: Span) -> Diagnostic {
    let message = format!(
        "this chain of operators is nested too deeply: it has more than {ROW_MAX} operands"
    );
    Diagnostic::error(codes::NESTED_TOO_DEEPLY, span, message)
        .help("name parts of the expression with `let`")
}

fn wildcard_as_value_error(span: Span) -> Diagnostic {
    Diagnostic::error(codes::SYNTAX, span, "`_` is not a value, and no name begins with it")
        .help("write a name that begins with a letter; in a claim, bind it with a quantifier")
}

/// Returns the span of the wildcard if `body` has the form `e _ => f`, which means that the next
/// arm lacks its `of`.
fn find_arm_without_of(body: &Expr) -> Option<Span> {
    let ExprKind::Connective(Connective::Implies, left, _) = &body.kind else { return None };
    let ExprKind::Run(operands) = &left.kind else { return None };
    let last = operands.last()?;
    matches!(&last.kind, ExprKind::Name(name) if name.text == "_").then_some(last.span)
}

fn build_application(f: Expr, x: Expr) -> Expr {
    let span = f.span.to(x.span);
    Expr { kind: ExprKind::Apply(Box::new(f), Box::new(x)), span }
}

/// Applies the last operator to the last two operands.
fn reduce_top_operator(operands: &mut Vec<Expr>, operators: &mut Vec<(Name, Strength)>) {
    let last = (operators.pop(), operands.pop(), operands.pop());
    if let (Some((name, _)), Some(b), Some(a)) = last {
        let span = a.span.to(b.span);
        operands.push(Expr { kind: ExprKind::Infix(Box::new(a), name, Box::new(b)), span });
    }
}
