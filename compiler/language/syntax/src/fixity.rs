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

/// The greatest length of a chain whose operators are not associative.
const ROW_MAX: usize = 200;

/// Groups all expressions of a text that follows the declarations `before`, one declaration at a
/// time.
pub(crate) fn group_program(
    before: &[Item],
    program: &mut Program,
    diagnostics: &mut Vec<Diagnostic>,
) {
    let mut grouper = Grouper::behind(before, diagnostics);
    for item in &mut program.items {
        grouper.item(item);
    }
    if let Some(main) = &mut program.main {
        grouper.expr(main);
    }
    for property in &mut program.properties {
        grouper.item(property);
    }
}

/// Groups one expression, with the predefined operators and those of the declarations `before`.
pub(crate) fn group_expr(before: &[Item], expr: &mut Expr, diagnostics: &mut Vec<Diagnostic>) {
    Grouper::behind(before, diagnostics).expr(expr);
}

/// Groups the expressions inside a type.
pub(crate) fn group_type(ty: &mut Type, diagnostics: &mut Vec<Diagnostic>) {
    Grouper::new(diagnostics).ty(ty);
}

/// The operators in scope at one place of a text. Both the grouping and the printer traverse the
/// tree with a scope, and enter and leave it at the same nodes.
#[derive(Debug, Default)]
pub(crate) struct Scope {
    /// The declared strengths of each name, the innermost last.
    strengths: BTreeMap<SmolStr, Vec<Strength>>,
    /// The names, in the order in which they were declared.
    declared: Vec<SmolStr>,
}

impl Scope {
    /// The operators that are in scope after some declarations.
    pub(crate) fn behind(before: &[Item]) -> Self {
        let mut scope = Self::default();
        for item in before {
            match &item.kind {
                ItemKind::Fixity(fixity) => scope.declare(fixity),
                ItemKind::Let(binding)
                | ItemKind::LetRec(binding)
                | ItemKind::Class { binding, .. }
                | ItemKind::ClassRec(binding) => {
                    binding.fixity.iter().for_each(|fixity| scope.declare(fixity));
                }
                ItemKind::AbsType { bindings, .. } => {
                    let fixities = bindings.iter().filter_map(|binding| binding.fixity.as_ref());
                    fixities.for_each(|fixity| scope.declare(fixity));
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

    /// The strength of a name, if it is an operator here.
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

struct Grouper<'d> {
    scope: Scope,
    diagnostics: &'d mut Vec<Diagnostic>,
}

impl<'d> Grouper<'d> {
    fn new(diagnostics: &'d mut Vec<Diagnostic>) -> Self {
        Self { scope: Scope::default(), diagnostics }
    }

    fn behind(before: &[Item], diagnostics: &'d mut Vec<Diagnostic>) -> Self {
        Self { scope: Scope::behind(before), diagnostics }
    }

    fn item(&mut self, item: &mut Item) {
        match &mut item.kind {
            ItemKind::Parameter { ty, constraint, .. } => {
                self.ty(ty);
                constraint.iter_mut().for_each(|e| self.expr(e));
            }
            ItemKind::TypeParameter { ty, .. }
            | ItemKind::SetParameter { element: ty, .. }
            | ItemKind::TypeConstant { ty, .. }
            | ItemKind::TypeAlias { ty, .. }
            | ItemKind::Variable { ty, .. } => self.ty(ty),
            ItemKind::MapParameter { key, value, .. } => {
                self.ty(key);
                self.ty(value);
            }
            ItemKind::Constant { args, ty, overloads, .. } => {
                self.constant_args(args);
                self.ty(ty);
                let choices = overloads.iter_mut().flat_map(|o| &mut o.choices);
                choices.for_each(|(_, types)| self.types(types));
            }
            ItemKind::Data { constructors, .. } => {
                constructors.iter_mut().flat_map(|(_, ty)| ty).for_each(|ty| self.ty(ty));
            }
            ItemKind::Message { header, ty, .. } => {
                header.iter_mut().for_each(|e| self.expr(e));
                self.ty(ty);
            }
            ItemKind::Include { args, .. } => self.include_args(args),
            ItemKind::Refines { args, steps, .. } => {
                self.include_args(args);
                steps.iter_mut().for_each(|(_, class)| self.expr(class));
            }
            ItemKind::Fixity(fixity) => self.scope.declare(fixity),
            ItemKind::Let(binding)
            | ItemKind::LetRec(binding)
            | ItemKind::Class { binding, .. }
            | ItemKind::ClassRec(binding) => self.binding(binding),
            ItemKind::AbsType { ty, bindings, .. } => {
                self.ty(ty);
                bindings.iter_mut().for_each(|binding| self.binding(binding));
            }
            ItemKind::Process(process) => self.process(process),
            ItemKind::Property(property) => self.property(property),
            ItemKind::Carry { part, from, by } => {
                [part, from].into_iter().chain(by).for_each(|expr| self.expr(expr));
            }
            ItemKind::Enable { after, class, .. } => {
                after.iter_mut().for_each(|pace| self.expr(pace));
                self.expr(class);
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

    fn include_args(&mut self, args: &mut [IncludeArg]) {
        for arg in args {
            match arg {
                IncludeArg::Value(_, e) | IncludeArg::Interface(_, e) => self.expr(e),
                IncludeArg::Type(_, ty) => self.ty(ty),
            }
        }
    }

    fn constant_args(&mut self, args: &mut [ConstantArg]) {
        for arg in args {
            self.constant_args(&mut arg.args);
            self.ty(&mut arg.ty);
        }
    }

    fn process(&mut self, process: &mut Process) {
        self.patterns(&mut process.args);
        self.expr(&mut process.init);
        for handler in &mut process.handlers {
            self.expr(&mut handler.class);
            self.patterns(&mut handler.args);
            self.expr(&mut handler.body);
        }
    }

    fn property(&mut self, property: &mut Property) {
        property.nodes.iter_mut().for_each(|nodes| self.expr(nodes));
        for nodes in property.further.iter_mut().flat_map(|binder| &mut binder.nodes) {
            self.expr(nodes);
        }
        let outside = self.scope.enter();
        self.pattern(&mut property.first);
        for binder in &mut property.further {
            self.pattern(&mut binder.pattern);
        }
        property.second.iter_mut().for_each(|p| self.pattern(p));
        self.patterns(&mut property.args);
        if let Some(with) = &mut property.with {
            with.pattern.iter_mut().for_each(|p| self.pattern(p));
            if let Some((state, condition)) = &mut with.condition {
                self.pattern(state);
                self.expr(condition);
            }
        }
        self.expr(&mut property.body);
        self.scope.leave(outside);
    }

    /// Groups a binding. An operator that it declares remains in scope; the caller ends the scope.
    fn binding(&mut self, binding: &mut Binding) {
        if let Some(fixity) = &binding.fixity {
            self.scope.declare(fixity);
        }
        self.pattern(&mut binding.target);
        self.patterns(&mut binding.args);
        binding.ty.iter_mut().for_each(|ty| self.ty(ty));
        self.expr(&mut binding.body);
    }

    fn patterns(&mut self, patterns: &mut [Pattern]) {
        patterns.iter_mut().for_each(|pattern| self.pattern(pattern));
    }

    fn pattern(&mut self, pattern: &mut Pattern) {
        match &mut pattern.kind {
            PatternKind::Wild | PatternKind::Var(_) | PatternKind::Lit(_) | PatternKind::Unit => {}
            PatternKind::Tuple(parts) | PatternKind::List(parts) => self.patterns(parts),
            PatternKind::Record(fields) => {
                fields.iter_mut().for_each(|field| self.pattern(&mut field.value));
            }
            PatternKind::Cons(head, tail) => {
                self.pattern(head);
                self.pattern(tail);
            }
            PatternKind::Constructor(_, inner) => self.pattern(inner),
            PatternKind::Ascribe(inner, ty) => {
                self.pattern(inner);
                self.ty(ty);
            }
        }
    }

    fn types(&mut self, types: &mut [Type]) {
        types.iter_mut().for_each(|ty| self.ty(ty));
    }

    fn ty(&mut self, ty: &mut Type) {
        match &mut ty.kind {
            TypeKind::Var(_) => {}
            TypeKind::Constructor(_, args) | TypeKind::Product(args) => self.types(args),
            TypeKind::Record(fields) => {
                fields.iter_mut().for_each(|field| self.ty(&mut field.value));
            }
            TypeKind::Sum(a, b) | TypeKind::Arrow(a, b) | TypeKind::DependentArrow(_, a, b) => {
                self.ty(a);
                self.ty(b);
            }
            TypeKind::Subset(_, base, condition) => {
                self.ty(base);
                self.expr(condition);
            }
        }
    }

    fn exprs(&mut self, exprs: &mut [Expr]) {
        exprs.iter_mut().for_each(|expr| self.expr(expr));
    }

    fn pairs(&mut self, pairs: &mut [(Expr, Expr)]) {
        for (first, second) in pairs {
            self.expr(first);
            self.expr(second);
        }
    }

    fn fields(&mut self, fields: &mut [Field<Expr>]) {
        fields.iter_mut().for_each(|field| self.expr(&mut field.value));
    }

    fn clauses(&mut self, clauses: &mut [Clause]) {
        for clause in clauses {
            match clause {
                Clause::Generator(pattern, source) => self.abstraction(pattern, source),
                Clause::Condition(condition) => self.expr(condition),
            }
        }
    }

    fn comprehension(&mut self, collected: &mut Collected, clauses: &mut [Clause]) {
        match collected {
            Collected::List(e) | Collected::Bag(e) | Collected::Set(e) => self.expr(e),
            Collected::Map(key, value) => [key, value].into_iter().for_each(|e| self.expr(e)),
        }
        self.clauses(clauses);
    }

    fn expr(&mut self, expr: &mut Expr) {
        match &mut expr.kind {
            ExprKind::Name(name) if name.text == "_" => {
                self.diagnostics.push(wildcard_as_value(name.span));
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
            ExprKind::TypeArg(ty) => self.ty(ty),
            ExprKind::Tuple(parts)
            | ExprKind::List(parts)
            | ExprKind::Bag(parts)
            | ExprKind::Set(parts) => self.exprs(parts),
            ExprKind::Map(entries) => self.pairs(entries),
            ExprKind::Record(fields) => self.fields(fields),
            ExprKind::Update(record, fields) => self.update(record, fields),
            ExprKind::Comprehension(collected, clauses) => self.comprehension(collected, clauses),
            ExprKind::Bounded(_, clauses, body) => self.bounded(clauses, body),
            ExprKind::Access(e, _)
            | ExprKind::Negate(e)
            | ExprKind::ToBag(e)
            | ExprKind::ToInt(e)
            | ExprKind::Form(_, e)
            | ExprKind::Any(e) => self.expr(e),
            ExprKind::Apply(a, b)
            | ExprKind::Infix(a, _, b)
            | ExprKind::Connective(_, a, b)
            | ExprKind::Msg(a, b)
            | ExprKind::Wait(a, b) => {
                self.expr(a);
                self.expr(b);
            }
            ExprKind::Observes(a, b, c) | ExprKind::If(a, b, c) | ExprKind::Local(a, b, c) => {
                [a, b, c].into_iter().for_each(|part| self.expr(part));
            }
            ExprKind::Run(elements) => {
                let mut elements = std::mem::take(elements);
                self.exprs(&mut elements);
                expr.kind = self.group(elements).kind;
            }
            ExprKind::Ascribe(e, ty) | ExprKind::Quantified { ty, body: e, .. } => {
                self.expr(e);
                self.ty(ty);
            }
            ExprKind::Lambda(pattern, body) => self.abstraction(pattern, body),
            ExprKind::Let(_, binding, body) => self.definition(binding, body),
            ExprKind::Case(value, arms) => self.case(value, arms),
            ExprKind::Compose { function, inputs, prior, .. } => {
                self.compose(function, inputs, prior.as_mut());
            }
            ExprKind::State { init, transitions, .. } => {
                self.expr(init);
                self.pairs(transitions);
            }
            ExprKind::Delegate(x, pattern, y) => {
                self.expr(x);
                self.abstraction(pattern, y);
            }
        }
    }

    fn update(&mut self, record: &mut Expr, fields: &mut [Field<Expr>]) {
        self.expr(record);
        self.fields(fields);
    }

    fn bounded(&mut self, clauses: &mut [Clause], body: &mut Expr) {
        self.clauses(clauses);
        self.expr(body);
    }

    fn case(&mut self, value: &mut Expr, arms: &mut [(Pattern, Expr)]) {
        self.expr(value);
        for (pattern, body) in arms {
            if let Some(span) = wildcard_arm(body) {
                let message = "each arm of a `case` begins with `of`";
                let error = Diagnostic::error(codes::SYNTAX, span, message);
                self.diagnostics.push(error.help("write `of` before `_`"));
                body.kind = ExprKind::Error;
            }
            self.abstraction(pattern, body);
        }
    }

    fn definition(&mut self, binding: &mut Binding, body: &mut Expr) {
        let outside = self.scope.enter();
        self.binding(binding);
        self.expr(body);
        self.scope.leave(outside);
    }

    fn abstraction(&mut self, pattern: &mut Pattern, body: &mut Expr) {
        self.pattern(pattern);
        self.expr(body);
    }

    fn compose(&mut self, function: &mut Expr, inputs: &mut [Expr], prior: Option<&mut PriorSelf>) {
        self.expr(function);
        self.exprs(inputs);
        if let Some(default) = prior.and_then(|prior| prior.default.as_mut()) {
            self.expr(default);
        }
    }

    /// Groups one run: first application, then operators by precedence.
    fn group(&mut self, elements: Vec<Expr>) -> Expr {
        let is_long = elements.len() > ROW_MIN;
        let grouped = self.group_by_strength(elements);
        if is_long { self.flat(grouped) } else { grouped }
    }

    /// Flattens long chains of associative operators in a tree.
    fn flat(&mut self, expr: Expr) -> Expr {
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
            beside.push((operator, self.flat(*operand)));
            spine = *next;
        }
        let last = self.flat(spine);
        let associates = |name: &Name| {
            let is_built_in = self.scope.is_built_in(&name.text);
            is_built_in && ASSOCIATIVE.contains(&name.text.as_str())
        };
        if beside.len() > ROW_MIN && beside.iter().all(|(operator, _)| associates(operator)) {
            return row(strength.right, beside, last, span);
        }
        if let Some((operator, _)) = beside.get(ROW_MAX) {
            self.diagnostics.push(too_long(operator.span));
            return Expr { kind: ExprKind::Error, span };
        }
        beside.into_iter().rev().fold(last, |inner, (operator, operand)| {
            let (a, b) = if strength.right { (operand, inner) } else { (inner, operand) };
            let span = a.span.to(b.span);
            Expr { kind: ExprKind::Infix(a.into(), operator, b.into()), span }
        })
    }

    fn group_by_strength(&mut self, elements: Vec<Expr>) -> Expr {
        let mut operands: Vec<Expr> = Vec::new();
        let mut operators: Vec<(Name, Strength)> = Vec::new();
        let mut operand: Option<Expr> = None;
        let alone = elements.len() == 1;
        for element in elements {
            let span = element.span;
            let operator = self.operator(&element);
            let Some((name, strength)) = operator else {
                operand = Some(match operand {
                    Some(f) => apply(f, element),
                    None => element,
                });
                continue;
            };
            let Some(left) = operand.take() else {
                self.missing(&name, "left", alone);
                return Expr { kind: ExprKind::Error, span };
            };
            operands.push(left);
            while operators.last().is_some_and(|(_, above)| {
                above.level > strength.level || (above.level == strength.level && !strength.right)
            }) {
                reduce(&mut operands, &mut operators);
            }
            operators.push((name, strength));
        }
        match (operand, operators.last()) {
            (Some(last), _) => operands.push(last),
            (None, Some((name, _))) => {
                let span = name.span;
                let name = name.clone();
                self.missing(&name, "right", false);
                return Expr { kind: ExprKind::Error, span };
            }
            (None, None) => {}
        }
        while !operators.is_empty() {
            reduce(&mut operands, &mut operators);
        }
        operands.pop().expect("the grammar makes no empty run")
    }

    fn operator(&self, element: &Expr) -> Option<(Name, Strength)> {
        match &element.kind {
            // A name in parentheses is an operand; its element has a wider span than the name.
            ExprKind::Name(name) if name.span == element.span => {
                self.scope.strength(&name.text).map(|strength| (name.clone(), strength))
            }
            _ => None,
        }
    }

    fn missing(&mut self, name: &Name, side: &str, alone: bool) {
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

/// Constructs a flat row from a chain of associative operators. `beside` contains operators and
/// operands from the end of the chain, `last` is the innermost operand.
fn row(right: bool, mut beside: Vec<(Name, Expr)>, last: Expr, span: Span) -> Expr {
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

/// Reports a chain of operators that cannot be flat and would make the tree too deep.
fn too_long(span: Span) -> Diagnostic {
    let message = format!(
        "this chain of operators is nested too deeply: it has more than {ROW_MAX} operands"
    );
    Diagnostic::error(codes::NESTED_TOO_DEEPLY, span, message)
        .help("name parts of the expression with `let`")
}

fn wildcard_as_value(span: Span) -> Diagnostic {
    Diagnostic::error(codes::SYNTAX, span, "`_` is not a value, and no name begins with it")
        .help("write a name that begins with a letter; in a claim, bind it with a quantifier")
}

/// The place of the wildcard in `of p => e _ => f`, where the last arm lacks its `of`.
fn wildcard_arm(body: &Expr) -> Option<Span> {
    let ExprKind::Connective(Connective::Implies, left, _) = &body.kind else { return None };
    let ExprKind::Run(operands) = &left.kind else { return None };
    let last = operands.last()?;
    matches!(&last.kind, ExprKind::Name(name) if name.text == "_").then_some(last.span)
}

fn apply(f: Expr, x: Expr) -> Expr {
    let span = f.span.to(x.span);
    Expr { kind: ExprKind::Apply(Box::new(f), Box::new(x)), span }
}

/// Applies the last operator to the last two operands.
fn reduce(operands: &mut Vec<Expr>, operators: &mut Vec<(Name, Strength)>) {
    let last = (operators.pop(), operands.pop(), operands.pop());
    if let (Some((name, _)), Some(b), Some(a)) = last {
        let span = a.span.to(b.span);
        operands.push(Expr { kind: ExprKind::Infix(Box::new(a), name, Box::new(b)), span });
    }
}
