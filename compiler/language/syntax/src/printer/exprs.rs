//! Converts expressions to documents, with the fewest parentheses that the precedence of operators
//! allows (`expressions.md` of the manual).

use crate::ast::*;

use super::Printer;
use super::doc::{Doc, align, body_opening_token, concat, group, nest, token};
use super::terms::{
    Tightness, bracketed_list, is_set_or_map, literal_doc, name_doc, pad_brackets_if,
    parenthesise_if, quantifier_word,
};

/// How tightly the context of an expression binds: from 0, which accepts everything, through the
/// levels of layers 2 and 1, to [`ATOM`]. Expressions that bind less tightly get parentheses.
type Level = i64;

const WHOLE: Level = 0;
const DELEGATE: Level = 1;
const OR: Level = 2;
const AND: Level = 3;
const DISJ: Level = 4;
const CONJ: Level = 5;
const IFF: Level = 6;
const CLOSED: Level = 7;
/// The level of the loosest operator of layer 1; there are twenty such levels.
const RUN: Level = 8;
const APPLY: Level = 28;
const ATOM: Level = 29;

/// The token that follows an expression. It matters for expressions that extend as far to the right
/// as possible, because they might include it.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Follow {
    /// Nothing.
    End,
    /// Another arm of a `case`.
    Arm,
    /// `>>` or `=>`, which end an `if`.
    Weak,
    /// Any other operator.
    Strong,
}

/// The context of an expression.
#[derive(Clone, Copy)]
struct Place {
    level: Level,
    follow: Follow,
}

impl Place {
    fn new(level: Level, follow: Follow) -> Self {
        Self { level, follow }
    }

    /// Returns whether `e`, whose own precedence is `level`, needs parentheses in this context.
    fn needs_parentheses(self, e: &ExprKind, level: Level) -> bool {
        let Self { level: least, follow } = self;
        match e {
            ExprKind::If(..) => least > IFF || follow == Follow::Strong,
            ExprKind::Case(..) => least > IFF || follow != Follow::End,
            ExprKind::Lambda(..)
            | ExprKind::Quantified { .. }
            | ExprKind::Bounded(..)
            | ExprKind::Let(..) => least > IFF || !matches!(follow, Follow::End | Follow::Arm),
            _ => level < least,
        }
    }
}

fn connective_level_and_symbol(c: Connective) -> (Level, &'static str) {
    match c {
        Connective::Implies => (WHOLE, "=>"),
        Connective::Or => (OR, "or"),
        Connective::And => (AND, "&"),
        Connective::Disj => (DISJ, "\\/"),
        Connective::Conj => (CONJ, "/\\"),
        Connective::Iff => (IFF, "<=>"),
    }
}

fn class_form_name(form: ClassForm) -> &'static str {
    match form {
        ClassForm::Prior => "Prior",
        ClassForm::Once => "Once",
        ClassForm::Output => "Output",
        ClassForm::OnLoc => "OnLoc",
        ClassForm::Skip => "Skip",
    }
}

/// Returns whether `e` is a name, a literal or another single word, so that it can share a line
/// with other elements.
pub(super) fn is_small(e: &Expr) -> bool {
    matches!(
        e.kind,
        ExprKind::Name(_) | ExprKind::Lit(_) | ExprKind::Unit | ExprKind::Null | ExprKind::Op(_)
    )
}

/// Returns a forced line break if `needed`, and otherwise an optional one.
fn line_break(needed: bool) -> Doc {
    if needed { Doc::Hard } else { Doc::Line }
}

/// Returns whether `e` begins with a local definition, such as `let … in`.
pub(super) fn starts_with_local_definition(e: &Expr) -> bool {
    matches!(&e.kind, ExprKind::Let(kind, ..) if *kind != LetKind::Where)
}

impl Printer {
    /// Formats `e` where no operator surrounds it: in brackets, between keywords, or as a body.
    pub(super) fn whole_expr_doc(&mut self, e: &Expr) -> Doc {
        self.expr_doc(e, Place::new(WHOLE, Follow::End))
    }

    /// Formats `e` where only names and bracketed expressions are allowed, adding parentheses if
    /// necessary.
    pub(super) fn atom_doc(&mut self, e: &Expr) -> Doc {
        self.expr_doc(e, Place::new(ATOM, Follow::Strong))
    }

    /// Formats `e` where only operands and infix operators of layer 1 are allowed, adding
    /// parentheses if necessary.
    pub(super) fn operand_run_doc(&mut self, e: &Expr) -> Doc {
        self.expr_doc(e, Place::new(RUN, Follow::Strong))
    }

    /// Formats the body `e` of a declaration or handler, after its `=`. Local definitions are put
    /// on their own lines.
    pub(super) fn body_doc(&mut self, e: &Expr) -> Doc {
        let doc = if starts_with_local_definition(e) {
            self.local_definitions_doc(e, true, Follow::End)
        } else {
            self.whole_expr_doc(e)
        };
        concat([line_break(starts_with_local_definition(e)), doc])
    }

    /// Returns how tightly the outermost construct of `e` binds.
    fn precedence_level(&self, e: &ExprKind) -> Level {
        match e {
            ExprKind::Connective(c, ..) => connective_level_and_symbol(*c).0,
            ExprKind::Delegate(..) => DELEGATE,
            ExprKind::Observes(..) | ExprKind::Ascribe(..) | ExprKind::Compose { .. } => CLOSED,
            ExprKind::ToBag(_) | ExprKind::ToInt(_) => RUN,
            ExprKind::Infix(_, operator, _) => self.operator_strength(&operator.text).0,
            ExprKind::Row(_, rest) => {
                rest.first().map_or(RUN, |(operator, _)| self.operator_strength(&operator.text).0)
            }
            ExprKind::Apply(..) | ExprKind::Run(_) => APPLY,
            _ => ATOM,
        }
    }

    /// Returns the precedence level of the infix `operator`, and whether it is right-associative.
    fn operator_strength(&self, operator: &str) -> (Level, bool) {
        let strength = self.scope.strength(operator);
        strength.map_or((RUN, true), |strength| (RUN + strength.level, strength.right))
    }

    /// Formats `e`, in parentheses if the context `at` requires them.
    fn expr_doc(&mut self, e: &Expr, at: Place) -> Doc {
        let enclosed = at.needs_parentheses(&e.kind, self.precedence_level(&e.kind));
        let follow = if enclosed { Follow::End } else { at.follow };
        parenthesise_if(enclosed, self.unparenthesised_doc(e, follow))
    }

    /// Formats `e` without parentheses around it. `follow` is the kind of token that comes after
    /// it.
    fn unparenthesised_doc(&mut self, e: &Expr, follow: Follow) -> Doc {
        match &e.kind {
            ExprKind::Infix(..) => self.infix_chain_doc(e),
            ExprKind::Row(first, rest) => {
                let operands = std::iter::once(&**first).chain(rest.iter().map(|(_, e)| e));
                let operators = rest.iter().map(|(operator, _)| operator);
                self.operator_row_doc(
                    self.precedence_level(&e.kind),
                    operands.collect(),
                    operators.collect(),
                )
            }
            ExprKind::Apply(..) => self.application_doc(e),
            ExprKind::Connective(c, ..) => self.connective_chain_doc(*c, e, follow),
            ExprKind::Quantified { .. } => self.quantified_doc(e, follow),
            ExprKind::Bounded(quantifier, clauses, body) => {
                let head = self.bounded_head_doc(*quantifier, clauses);
                let body = self.expr_doc(body, Place::new(WHOLE, follow));
                group([align([head, nest(2, [Doc::Line, body])])])
            }
            ExprKind::Observes(c, v, e) => {
                let parts = [self.atom_doc(c), self.atom_doc(v), self.atom_doc(e)];
                let [c, v, e] = parts;
                let at = [token("@"), Doc::Space, e];
                let observed = [token("observes"), Doc::Space, v, Doc::Fill];
                group([c, Doc::Fill].into_iter().chain(observed).chain(at))
            }
            ExprKind::Ascribe(inner, ty) => {
                let inner = self.expr_doc(inner, Place::new(CLOSED, Follow::Strong));
                self.ascription_doc(inner, ty)
            }
            ExprKind::Lambda(..) => self.lambda_doc(e, follow),
            ExprKind::If(..) => self.conditional_doc(e, follow),
            ExprKind::Let(LetKind::Where, binding, body) => {
                let outside = self.scope.enter();
                if let Some(fixity) = &binding.fixity {
                    self.scope.declare(fixity);
                }
                let body = self.atom_doc(body);
                let binding = self.binding_doc("where", binding, false, follow);
                self.scope.leave(outside);
                group([body, Doc::Line, binding])
            }
            ExprKind::Let(..) => group([self.local_definitions_doc(e, false, follow)]),
            ExprKind::Case(scrutinee, arms) => self.case_doc(scrutinee, arms, follow),
            ExprKind::Compose { function, composition, inputs, prior } => {
                self.compose_doc(function, *composition, inputs, prior.as_ref())
            }
            ExprKind::Delegate(..) => self.delegation_chain_doc(e, follow),
            _ => self.atomic_form_doc(e),
        }
    }

    /// Formats an expression that never needs parentheses, such as a name, a literal or a bracketed
    /// collection, or one that is printed in the same way.
    fn atomic_form_doc(&mut self, e: &Expr) -> Doc {
        match &e.kind {
            ExprKind::Name(n) => name_doc(n),
            // Without parentheses, it would look like an operand and an operator.
            ExprKind::Op(n) => {
                parenthesise_if(true, concat([token("op"), Doc::Space, name_doc(n)]))
            }
            ExprKind::Lit(l) => literal_doc(l),
            ExprKind::TypeArg(t) => concat([token("::"), self.type_doc(t, Tightness::Atom)]),
            ExprKind::Unit => concat([token("("), token(")")]),
            ExprKind::Null => token("Null"),
            ExprKind::Tuple(parts) => self.bracketed_exprs_doc("(", parts.iter(), ",", ")"),
            ExprKind::Bag(parts) => self.bracketed_exprs_doc("{", parts.iter(), ";", "}"),
            ExprKind::Set(parts) => self.set_doc(parts),
            ExprKind::Map(entries) => self.map_doc(entries),
            ExprKind::Record(fields) => self.record_doc(fields),
            ExprKind::Update(record, fields) => self.record_update_doc(record, fields),
            ExprKind::Access(record, field) => self.field_access_doc(record, field),
            ExprKind::Comprehension(collected, clauses) => {
                self.comprehension_doc(collected, clauses)
            }
            ExprKind::List(parts) => {
                let word = match parts.as_slice() {
                    [Expr { kind: ExprKind::Name(n), .. }] => is_set_or_map(n),
                    _ => false,
                };
                pad_brackets_if(word, self.bracketed_exprs_doc("[", parts.iter(), ";", "]"))
            }
            ExprKind::Run(parts) => {
                let parts: Vec<_> = parts.iter().map(|part| self.atom_doc(part)).collect();
                concat(parts.into_iter().flat_map(|part| [part, Doc::Space]))
            }
            ExprKind::Negate(inner) => {
                let named = matches!(inner.kind, ExprKind::Name(_) | ExprKind::Access(..));
                concat([token("~"), parenthesise_if(named, self.atom_doc(inner))])
            }
            ExprKind::ToBag(inner) => concat([self.atom_doc(inner), token("/~")]),
            ExprKind::ToInt(inner) => concat([self.atom_doc(inner), token("#")]),
            ExprKind::State { kind, init, transitions } => self.state_doc(*kind, init, transitions),
            ExprKind::Form(form, x) => self.keyword_call_doc(class_form_name(*form), &[x]),
            ExprKind::Local(x, l, h) => self.keyword_call_doc("Local", &[x, l, h]),
            ExprKind::Any(e) => self.keyword_call_doc("any", &[e]),
            ExprKind::Msg(header, e) => self.keyword_call_doc("MSG", &[header, e]),
            ExprKind::Wait(time, e) => self.keyword_call_doc("wait", &[time, e]),
            ExprKind::Error => token("error"),
            ExprKind::Infix(..)
            | ExprKind::Row(..)
            | ExprKind::Apply(..)
            | ExprKind::Connective(..)
            | ExprKind::Quantified { .. }
            | ExprKind::Bounded(..)
            | ExprKind::Observes(..)
            | ExprKind::Ascribe(..)
            | ExprKind::Lambda(..)
            | ExprKind::If(..)
            | ExprKind::Let(..)
            | ExprKind::Case(..)
            | ExprKind::Compose { .. }
            | ExprKind::Delegate(..) => self.unparenthesised_doc(e, Follow::End),
        }
    }

    /// Formats `parts` between the brackets `open` and `close`, with `separator` between them.
    fn bracketed_exprs_doc<'e>(
        &mut self,
        open: &str,
        parts: impl Iterator<Item = &'e Expr> + Clone,
        separator: &str,
        close: &str,
    ) -> Doc {
        let small = parts.clone().all(is_small);
        let docs = parts.map(|part| self.whole_expr_doc(part)).collect();
        bracketed_list(open, docs, separator, close, small)
    }

    /// Formats the set `{| a; b |}`, with spaces that separate the delimiters from operators.
    fn set_doc(&mut self, parts: &[Expr]) -> Doc {
        let small = parts.iter().all(is_small);
        let mut inside = Vec::new();
        for (at, part) in parts.iter().enumerate() {
            if at > 0 {
                inside.extend([token(";"), if small { Doc::Fill } else { Doc::Line }]);
            }
            inside.push(self.whole_expr_doc(part));
        }
        if !parts.is_empty() {
            inside.push(Doc::Space);
        }
        group([token("{"), token("|"), Doc::Space, align(inside), token("|"), token("}")])
    }

    /// Formats the map `{a -> x; b -> y}`.
    fn map_doc(&mut self, entries: &[(Expr, Expr)]) -> Doc {
        if entries.is_empty() {
            return concat([token("{"), token("->"), token("}")]);
        }
        let small = entries.iter().all(|(key, value)| is_small(key) && is_small(value));
        let mut docs = Vec::new();
        for (key, value) in entries {
            let key = self.operand_run_doc(key);
            docs.push(group([
                key,
                Doc::Space,
                token("->"),
                Doc::Space,
                self.whole_expr_doc(value),
            ]));
        }
        bracketed_list("{", docs, ";", "}", small)
    }

    /// Formats `word(args…)`, as in `Once(X)`.
    fn keyword_call_doc(&mut self, word: &str, args: &[&Expr]) -> Doc {
        concat([token(word), self.bracketed_exprs_doc("(", args.iter().copied(), ",", ")")])
    }

    /// Formats `State (…)` or `Memory (…)`: the initial value, then one line for each transition
    /// with its class.
    fn state_doc(&mut self, kind: StateKind, init: &Expr, transitions: &[(Expr, Expr)]) -> Doc {
        let word = match kind {
            StateKind::State => "State",
            StateKind::Memory => "Memory",
        };
        let mut inside = vec![self.whole_expr_doc(init)];
        for (transition, class) in transitions {
            let transition = self.whole_expr_doc(transition);
            let class = self.whole_expr_doc(class);
            let pair = group([transition, token(","), Doc::Line, class]);
            inside.extend([token(","), Doc::Line, pair]);
        }
        group([token(word), Doc::Space, token("("), align(inside), token(")")])
    }

    /// Formats a chain of infix operators of one level. Each operand of `||` is put on its own
    /// line, `@` stays on the line of its left operand, and other operators fill the lines.
    fn infix_chain_doc(&mut self, e: &Expr) -> Doc {
        let ExprKind::Infix(_, operator, _) = &e.kind else { return self.atom_doc(e) };
        let (level, right) = self.operator_strength(&operator.text);
        let same = |this: &Self, e: &Expr| this.precedence_level(&e.kind) == level;
        let mut operands = Vec::new();
        let mut operators = Vec::new();
        let mut spine = e;
        while let ExprKind::Infix(a, operator, b) = &spine.kind {
            let (next, operand) = if right { (b, a) } else { (a, b) };
            operands.push(&**operand);
            operators.push(operator);
            spine = next;
            if !same(self, spine) {
                break;
            }
        }
        operands.push(spine);
        if !right {
            operands.reverse();
            operators.reverse();
        }
        self.operator_row_doc(level, operands, operators)
    }

    /// Formats `operands` separated by `operators`, which all have the precedence `level`.
    fn operator_row_doc(
        &mut self,
        level: Level,
        operands: Vec<&Expr>,
        operators: Vec<&Name>,
    ) -> Doc {
        let mut docs = Vec::new();
        let mut operators = operators.into_iter();
        for operand in operands {
            let operand = self.expr_doc(operand, Place::new(level + 1, Follow::Strong));
            if docs.is_empty() {
                docs.push(operand);
            } else if let Some(operator) = operators.next() {
                docs.push(match operator.text.as_str() {
                    "||" => Doc::Line,
                    "@" => Doc::Space,
                    _ => Doc::Fill,
                });
                docs.extend([name_doc(operator), Doc::Space, align([operand])]);
            }
        }
        group([align(docs)])
    }

    /// Formats the application `f x y`.
    fn application_doc(&mut self, e: &Expr) -> Doc {
        let mut function = e;
        let mut args = Vec::new();
        while let ExprKind::Apply(f, x) = &function.kind {
            args.push(&**x);
            function = f;
        }
        let prefix = matches!(&function.kind, ExprKind::Name(n) if n.text == "!");
        let function = self.atom_doc(function);
        let mut docs = Vec::new();
        for (at, arg) in args.into_iter().rev().enumerate() {
            let arg = self.atom_doc(arg);
            if !(prefix && at == 0) {
                docs.push(Doc::Fill);
            }
            docs.push(arg);
        }
        group([function, nest(2, docs)])
    }

    /// Formats a chain of the connective `c`, such as `a & b & c`. If it is too wide, each
    /// connective starts a line.
    fn connective_chain_doc(&mut self, c: Connective, e: &Expr, follow: Follow) -> Doc {
        let (level, word) = connective_level_and_symbol(c);
        let before = if c == Connective::Implies { Follow::Weak } else { Follow::Strong };
        let mut docs = Vec::new();
        let mut spine = e;
        while let ExprKind::Connective(next, a, b) = &spine.kind {
            if *next != c {
                break;
            }
            docs.push(align([self.expr_doc(a, Place::new(level + 1, before))]));
            docs.extend([Doc::Line, token(word), Doc::Space]);
            spine = b;
        }
        docs.push(align([self.expr_doc(spine, Place::new(level, follow))]));
        group([align(docs)])
    }

    /// Formats a chain of delegations, `X >> p >> Y`.
    fn delegation_chain_doc(&mut self, e: &Expr, follow: Follow) -> Doc {
        let mut docs = Vec::new();
        let mut spine = e;
        while let ExprKind::Delegate(x, p, y) = &spine.kind {
            docs.push(self.expr_doc(x, Place::new(OR, Follow::Weak)));
            docs.extend([Doc::Line, token(">>"), Doc::Space]);
            docs.push(self.pattern_doc(p, Tightness::Whole));
            docs.extend([Doc::Space, token(">>"), Doc::Space]);
            spine = y;
        }
        docs.push(align([self.expr_doc(spine, Place::new(DELEGATE, follow))]));
        group([align(docs)])
    }

    /// Formats `forall x : T. exists y : U. e`, keeping nested quantifiers on one line where they
    /// fit.
    fn quantified_doc(&mut self, e: &Expr, follow: Follow) -> Doc {
        let mut docs = Vec::new();
        let mut rest = e;
        while let ExprKind::Quantified { quantifier, names, ty, body } = &rest.kind {
            if !docs.is_empty() {
                docs.push(Doc::Fill);
            }
            docs.push(quantifier_word(*quantifier));
            docs.extend(names.iter().flat_map(|n| [Doc::Space, name_doc(n)]));
            docs.extend([Doc::Space, token(":"), Doc::Space, self.type_doc(ty, Tightness::Whole)]);
            docs.push(token("."));
            rest = body;
        }
        let body = self.expr_doc(rest, Place::new(WHOLE, follow));
        docs.push(nest(2, [Doc::Line, body]));
        group([align(docs)])
    }

    /// Formats `\x. \y. e`, keeping nested parameters on one line.
    fn lambda_doc(&mut self, e: &Expr, follow: Follow) -> Doc {
        let mut docs = Vec::new();
        let mut body = e;
        while let ExprKind::Lambda(pattern, inner) = &body.kind {
            if !docs.is_empty() {
                docs.push(Doc::Space);
            }
            docs.extend([token("\\"), self.lambda_pattern_doc(pattern), token(".")]);
            body = inner;
        }
        let body = self.expr_doc(body, Place::new(WHOLE, follow));
        docs.push(nest(2, [Doc::Line, body]));
        group([align(docs)])
    }

    /// Formats `if a then b else if c then d else e`, with aligned `else` branches.
    fn conditional_doc(&mut self, e: &Expr, follow: Follow) -> Doc {
        let mut docs = Vec::new();
        let mut rest = e;
        while let ExprKind::If(condition, yes, no) = &rest.kind {
            let condition = self.whole_expr_doc(condition);
            let yes = self.whole_expr_doc(yes);
            let test = [token("if"), Doc::Space, align([condition]), Doc::Line];
            let branch = [token("then"), Doc::Space, align([yes])];
            docs.push(group(test.into_iter().chain(branch)));
            docs.extend([Doc::Line, token("else"), Doc::Space]);
            rest = no;
        }
        docs.push(align([self.expr_doc(rest, Place::new(OR, follow))]));
        group([align(docs)])
    }

    /// Formats nested local definitions and their body. Each starts a new line if `own_lines` is
    /// set, and otherwise only if necessary.
    fn local_definitions_doc(&mut self, e: &Expr, own_lines: bool, follow: Follow) -> Doc {
        let outside = self.scope.enter();
        let mut docs = Vec::new();
        let mut rest = e;
        while let ExprKind::Let(kind, binding, body) = &rest.kind {
            let word = match kind {
                LetKind::Let => "let",
                LetKind::LetRec => "letrec",
                LetKind::Class => "class",
                LetKind::Where => break,
            };
            docs.push(self.binding_doc(word, binding, false, Follow::End));
            docs.extend([line_break(own_lines), token("in"), Doc::Space]);
            rest = body;
        }
        docs.push(align([self.expr_doc(rest, Place::new(WHOLE, follow))]));
        self.scope.leave(outside);
        align(docs)
    }

    /// Formats `case scrutinee of p => e …`. If there are several arms, each starts a line.
    fn case_doc(&mut self, scrutinee: &Expr, arms: &[(Pattern, Expr)], follow: Follow) -> Doc {
        let scrutinee = self.expr_doc(scrutinee, Place::new(WHOLE, Follow::Arm));
        let mut docs = Vec::new();
        for (at, (pattern, body)) in arms.iter().enumerate() {
            let follow = if at + 1 == arms.len() { follow } else { Follow::Arm };
            let pattern = self.pattern_doc(pattern, Tightness::Whole);
            let body = self.expr_doc(body, Place::new(WHOLE, follow));
            let head = [token("of"), Doc::Space, pattern, Doc::Space, token("=>")];
            let body = nest(2, [Doc::Line, body]);
            docs.push(if arms.len() > 1 { Doc::Hard } else { Doc::Line });
            docs.push(group(head.into_iter().chain([body])));
        }
        let head = [token("case"), Doc::Space, align([scrutinee])];
        group([align(head.into_iter().chain([nest(2, docs)]))])
    }

    /// Formats a composition such as `f o X` or `f o (X, Y)`.
    fn compose_doc(
        &mut self,
        function: &Expr,
        composition: Composition,
        inputs: &[Expr],
        prior: Option<&PriorSelf>,
    ) -> Doc {
        let word = match composition {
            Composition::Simple => "o",
            Composition::General => "O",
        };
        let function = self.expr_doc(function, Place::new(CLOSED, Follow::Strong));
        let operand = match (inputs, prior) {
            ([Expr { kind: ExprKind::Name(n), .. }], None) => name_doc(n),
            _ => {
                let small = prior.is_none() && inputs.iter().all(is_small);
                let mut parts: Vec<_> =
                    inputs.iter().map(|input| self.whole_expr_doc(input)).collect();
                parts.extend(prior.map(|prior| self.prior_self_doc(prior)));
                bracketed_list("(", parts, ",", ")", small)
            }
        };
        group([function, nest(2, [Doc::Fill, token(word), Doc::Space, operand])])
    }

    /// Formats `Prior(self)`, followed by `? default` if it has a default.
    fn prior_self_doc(&mut self, prior: &PriorSelf) -> Doc {
        let mut docs = vec![token("Prior"), token("("), token("self"), token(")")];
        if let Some(default) = &prior.default {
            docs.extend([Doc::Space, token("?"), Doc::Space, self.whole_expr_doc(default)]);
        }
        concat(docs)
    }

    /// Formats a top-level binding that starts with the keyword `word`. Local definitions in its
    /// body are put on their own lines. An operator that it declares stays in scope.
    pub(super) fn definition_doc(&mut self, word: &str, binding: &Binding) -> Doc {
        self.binding_doc(word, binding, starts_with_local_definition(&binding.body), Follow::End)
    }

    /// Formats a binding such as `let f x y : T = e`, where `word` is the keyword.
    fn binding_doc(&mut self, word: &str, b: &Binding, own_lines: bool, follow: Follow) -> Doc {
        let target = if let Some(fixity) = &b.fixity {
            self.scope.declare(fixity);
            self.fixity_doc(fixity)
        } else {
            self.argument_doc(&b.target)
        };
        let args: Vec<_> =
            b.args.iter().flat_map(|arg| [Doc::Fill, self.argument_doc(arg)]).collect();
        let mut head = concat([token(word), Doc::Space, target, nest(4, args)]);
        if let Some(ty) = &b.ty {
            head = self.ascription_doc(head, ty);
        }
        let body = if own_lines {
            self.local_definitions_doc(&b.body, true, follow)
        } else {
            self.expr_doc(&b.body, Place::new(WHOLE, follow))
        };
        group([head, Doc::Space, body_opening_token("="), nest(2, [line_break(own_lines), body])])
    }
}
