//! Converts expressions to documents, with the fewest parentheses that the precedence of operators
//! allows (`expressions.md` of the manual).

use crate::ast::*;

use super::Printer;
use super::doc::{Doc, align, concat, group, nest, opening, token};
use super::terms::{Tightness, brackets, is_sort, literal, name, parens, quantifier_word, spaced};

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

    /// Whether an expression needs parentheses in this context.
    fn encloses(self, e: &ExprKind, level: Level) -> bool {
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

fn connective(c: Connective) -> (Level, &'static str) {
    match c {
        Connective::Implies => (WHOLE, "=>"),
        Connective::Or => (OR, "or"),
        Connective::And => (AND, "&"),
        Connective::Disj => (DISJ, "\\/"),
        Connective::Conj => (CONJ, "/\\"),
        Connective::Iff => (IFF, "<=>"),
    }
}

fn class_form(form: ClassForm) -> &'static str {
    match form {
        ClassForm::Prior => "Prior",
        ClassForm::Once => "Once",
        ClassForm::Output => "Output",
        ClassForm::OnLoc => "OnLoc",
        ClassForm::Skip => "Skip",
    }
}

/// Whether an element is short enough to share a line with others.
pub(super) fn is_small(e: &Expr) -> bool {
    matches!(
        e.kind,
        ExprKind::Name(_) | ExprKind::Lit(_) | ExprKind::Unit | ExprKind::Null | ExprKind::Op(_)
    )
}

/// A line break if `needed`, otherwise a possible one.
fn line(needed: bool) -> Doc {
    if needed { Doc::Hard } else { Doc::Line }
}

/// Whether an expression begins with a local definition.
pub(super) fn is_local(e: &Expr) -> bool {
    matches!(&e.kind, ExprKind::Let(kind, ..) if *kind != LetKind::Where)
}

impl Printer {
    /// An expression without operators around it: in brackets, between words, or as a body.
    pub(super) fn whole(&mut self, e: &Expr) -> Doc {
        self.expr(e, Place::new(WHOLE, Follow::End))
    }

    /// An expression in a place that accepts only names and bracketed expressions.
    pub(super) fn atom(&mut self, e: &Expr) -> Doc {
        self.expr(e, Place::new(ATOM, Follow::Strong))
    }

    /// An expression in a place that accepts only operands and operators of layer 1.
    pub(super) fn run(&mut self, e: &Expr) -> Doc {
        self.expr(e, Place::new(RUN, Follow::Strong))
    }

    /// The body of a declaration or handler, after its `=`. Local definitions get their own lines.
    pub(super) fn body(&mut self, e: &Expr) -> Doc {
        let doc = if is_local(e) { self.locals(e, true, Follow::End) } else { self.whole(e) };
        concat([line(is_local(e)), doc])
    }

    fn level(&self, e: &ExprKind) -> Level {
        match e {
            ExprKind::Connective(c, ..) => connective(*c).0,
            ExprKind::Delegate(..) => DELEGATE,
            ExprKind::Observes(..) | ExprKind::Ascribe(..) | ExprKind::Compose { .. } => CLOSED,
            ExprKind::ToBag(_) | ExprKind::ToInt(_) => RUN,
            ExprKind::Infix(_, operator, _) => self.strength(&operator.text).0,
            ExprKind::Row(_, rest) => {
                rest.first().map_or(RUN, |(operator, _)| self.strength(&operator.text).0)
            }
            ExprKind::Apply(..) | ExprKind::Run(_) => APPLY,
            _ => ATOM,
        }
    }

    /// The level of an operator of layer 1, and whether it is right-associative.
    fn strength(&self, operator: &str) -> (Level, bool) {
        let strength = self.scope.strength(operator);
        strength.map_or((RUN, true), |strength| (RUN + strength.level, strength.right))
    }

    fn expr(&mut self, e: &Expr, at: Place) -> Doc {
        let enclosed = at.encloses(&e.kind, self.level(&e.kind));
        let follow = if enclosed { Follow::End } else { at.follow };
        parens(enclosed, self.bare(e, follow))
    }

    fn bare(&mut self, e: &Expr, follow: Follow) -> Doc {
        match &e.kind {
            ExprKind::Infix(..) => self.infix(e),
            ExprKind::Row(first, rest) => {
                let operands = std::iter::once(&**first).chain(rest.iter().map(|(_, e)| e));
                let operators = rest.iter().map(|(operator, _)| operator);
                self.row(self.level(&e.kind), operands.collect(), operators.collect())
            }
            ExprKind::Apply(..) => self.apply(e),
            ExprKind::Connective(c, ..) => self.connectives(*c, e, follow),
            ExprKind::Quantified { .. } => self.quantified(e, follow),
            ExprKind::Bounded(quantifier, clauses, body) => {
                let head = self.bounds(*quantifier, clauses);
                let body = self.expr(body, Place::new(WHOLE, follow));
                group([align([head, nest(2, [Doc::Line, body])])])
            }
            ExprKind::Observes(c, v, e) => {
                let parts = [self.atom(c), self.atom(v), self.atom(e)];
                let [c, v, e] = parts;
                let at = [token("@"), Doc::Space, e];
                let observed = [token("observes"), Doc::Space, v, Doc::Fill];
                group([c, Doc::Fill].into_iter().chain(observed).chain(at))
            }
            ExprKind::Ascribe(inner, ty) => {
                let inner = self.expr(inner, Place::new(CLOSED, Follow::Strong));
                self.ascription(inner, ty)
            }
            ExprKind::Lambda(..) => self.lambda(e, follow),
            ExprKind::If(..) => self.conditional(e, follow),
            ExprKind::Let(LetKind::Where, binding, body) => {
                let outside = self.scope.enter();
                binding.fixity.iter().for_each(|fixity| self.scope.declare(fixity));
                let body = self.atom(body);
                let binding = self.binding("where", binding, false, follow);
                self.scope.leave(outside);
                group([body, Doc::Line, binding])
            }
            ExprKind::Let(..) => group([self.locals(e, false, follow)]),
            ExprKind::Case(scrutinee, arms) => self.case(scrutinee, arms, follow),
            ExprKind::Compose { function, composition, inputs, prior } => {
                self.compose(function, *composition, inputs, prior.as_ref())
            }
            ExprKind::Delegate(..) => self.delegations(e, follow),
            _ => self.atomic(e),
        }
    }

    /// Forms that need no parentheses, and others that are printed in the same way.
    fn atomic(&mut self, e: &Expr) -> Doc {
        match &e.kind {
            ExprKind::Name(n) => name(n),
            // Without parentheses, it would look like an operand and an operator.
            ExprKind::Op(n) => parens(true, concat([token("op"), Doc::Space, name(n)])),
            ExprKind::Lit(l) => literal(l),
            ExprKind::TypeArg(t) => concat([token("::"), self.ty(t, Tightness::Atom)]),
            ExprKind::Unit => concat([token("("), token(")")]),
            ExprKind::Null => token("Null"),
            ExprKind::Tuple(parts) => self.elements("(", parts.iter(), ",", ")"),
            ExprKind::Bag(parts) => self.elements("{", parts.iter(), ";", "}"),
            ExprKind::Set(parts) => self.set(parts),
            ExprKind::Map(entries) => self.entries(entries),
            ExprKind::Record(fields) => self.record(fields),
            ExprKind::Update(record, fields) => self.update(record, fields),
            ExprKind::Access(record, field) => self.access(record, field),
            ExprKind::Comprehension(collected, clauses) => self.comprehension(collected, clauses),
            ExprKind::List(parts) => {
                let word = match parts.as_slice() {
                    [Expr { kind: ExprKind::Name(n), .. }] => is_sort(n),
                    _ => false,
                };
                spaced(word, self.elements("[", parts.iter(), ";", "]"))
            }
            ExprKind::Run(parts) => {
                let parts: Vec<_> = parts.iter().map(|part| self.atom(part)).collect();
                concat(parts.into_iter().flat_map(|part| [part, Doc::Space]))
            }
            ExprKind::Negate(inner) => {
                let named = matches!(inner.kind, ExprKind::Name(_) | ExprKind::Access(..));
                concat([token("~"), parens(named, self.atom(inner))])
            }
            ExprKind::ToBag(inner) => concat([self.atom(inner), token("/~")]),
            ExprKind::ToInt(inner) => concat([self.atom(inner), token("#")]),
            ExprKind::State { kind, init, transitions } => self.state(*kind, init, transitions),
            ExprKind::Form(form, x) => self.call(class_form(*form), &[x]),
            ExprKind::Local(x, l, h) => self.call("Local", &[x, l, h]),
            ExprKind::Any(e) => self.call("any", &[e]),
            ExprKind::Msg(header, e) => self.call("MSG", &[header, e]),
            ExprKind::Wait(time, e) => self.call("wait", &[time, e]),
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
            | ExprKind::Delegate(..) => self.bare(e, Follow::End),
        }
    }

    fn elements<'e>(
        &mut self,
        open: &str,
        parts: impl Iterator<Item = &'e Expr> + Clone,
        separator: &str,
        close: &str,
    ) -> Doc {
        let small = parts.clone().all(is_small);
        let docs = parts.map(|part| self.whole(part)).collect();
        brackets(open, docs, separator, close, small)
    }

    /// `{| a; b |}`, with blanks that separate the delimiters from operators.
    fn set(&mut self, parts: &[Expr]) -> Doc {
        let small = parts.iter().all(is_small);
        let mut inside = Vec::new();
        for (at, part) in parts.iter().enumerate() {
            if at > 0 {
                inside.extend([token(";"), if small { Doc::Fill } else { Doc::Line }]);
            }
            inside.push(self.whole(part));
        }
        if !parts.is_empty() {
            inside.push(Doc::Space);
        }
        group([token("{"), token("|"), Doc::Space, align(inside), token("|"), token("}")])
    }

    /// `{a -> x; b -> y}`
    fn entries(&mut self, entries: &[(Expr, Expr)]) -> Doc {
        if entries.is_empty() {
            return concat([token("{"), token("->"), token("}")]);
        }
        let small = entries.iter().all(|(key, value)| is_small(key) && is_small(value));
        let mut docs = Vec::new();
        for (key, value) in entries {
            let key = self.run(key);
            docs.push(group([key, Doc::Space, token("->"), Doc::Space, self.whole(value)]));
        }
        brackets("{", docs, ";", "}", small)
    }

    fn call(&mut self, word: &str, args: &[&Expr]) -> Doc {
        concat([token(word), self.elements("(", args.iter().copied(), ",", ")")])
    }

    /// `State` and `Memory`: the initial value, then one line for each transition with its class.
    fn state(&mut self, kind: StateKind, init: &Expr, transitions: &[(Expr, Expr)]) -> Doc {
        let word = match kind {
            StateKind::State => "State",
            StateKind::Memory => "Memory",
        };
        let mut inside = vec![self.whole(init)];
        for (transition, class) in transitions {
            let transition = self.whole(transition);
            let class = self.whole(class);
            let pair = group([transition, token(","), Doc::Line, class]);
            inside.extend([token(","), Doc::Line, pair]);
        }
        group([token(word), Doc::Space, token("("), align(inside), token(")")])
    }

    /// A chain of operators of one level. Each operand of `||` gets its own line, `@` stays on the
    /// line of its left operand, and others fill the lines.
    fn infix(&mut self, e: &Expr) -> Doc {
        let ExprKind::Infix(_, operator, _) = &e.kind else { return self.atom(e) };
        let (level, right) = self.strength(&operator.text);
        let same = |this: &Self, e: &Expr| this.level(&e.kind) == level;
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
        self.row(level, operands, operators)
    }

    /// Operands separated by operators of one level.
    fn row(&mut self, level: Level, operands: Vec<&Expr>, operators: Vec<&Name>) -> Doc {
        let mut docs = Vec::new();
        let mut operators = operators.into_iter();
        for operand in operands {
            let operand = self.expr(operand, Place::new(level + 1, Follow::Strong));
            if docs.is_empty() {
                docs.push(operand);
            } else if let Some(operator) = operators.next() {
                docs.push(match operator.text.as_str() {
                    "||" => Doc::Line,
                    "@" => Doc::Space,
                    _ => Doc::Fill,
                });
                docs.extend([name(operator), Doc::Space, align([operand])]);
            }
        }
        group([align(docs)])
    }

    /// `f x y`
    fn apply(&mut self, e: &Expr) -> Doc {
        let mut function = e;
        let mut args = Vec::new();
        while let ExprKind::Apply(f, x) = &function.kind {
            args.push(&**x);
            function = f;
        }
        let prefix = matches!(&function.kind, ExprKind::Name(n) if n.text == "!");
        let function = self.atom(function);
        let mut docs = Vec::new();
        for (at, arg) in args.into_iter().rev().enumerate() {
            let arg = self.atom(arg);
            if !(prefix && at == 0) {
                docs.push(Doc::Fill);
            }
            docs.push(arg);
        }
        group([function, nest(2, docs)])
    }

    fn connectives(&mut self, c: Connective, e: &Expr, follow: Follow) -> Doc {
        let (level, word) = connective(c);
        let before = if c == Connective::Implies { Follow::Weak } else { Follow::Strong };
        let mut docs = Vec::new();
        let mut spine = e;
        while let ExprKind::Connective(next, a, b) = &spine.kind {
            if *next != c {
                break;
            }
            docs.push(align([self.expr(a, Place::new(level + 1, before))]));
            docs.extend([Doc::Line, token(word), Doc::Space]);
            spine = b;
        }
        docs.push(align([self.expr(spine, Place::new(level, follow))]));
        group([align(docs)])
    }

    fn delegations(&mut self, e: &Expr, follow: Follow) -> Doc {
        let mut docs = Vec::new();
        let mut spine = e;
        while let ExprKind::Delegate(x, p, y) = &spine.kind {
            docs.push(self.expr(x, Place::new(OR, Follow::Weak)));
            docs.extend([Doc::Line, token(">>"), Doc::Space]);
            docs.push(self.pattern(p, Tightness::Whole));
            docs.extend([Doc::Space, token(">>"), Doc::Space]);
            spine = y;
        }
        docs.push(align([self.expr(spine, Place::new(DELEGATE, follow))]));
        group([align(docs)])
    }

    /// `forall x : T. exists y : U. e`: nested quantifiers stay on one line.
    fn quantified(&mut self, e: &Expr, follow: Follow) -> Doc {
        let mut docs = Vec::new();
        let mut rest = e;
        while let ExprKind::Quantified { quantifier, names, ty, body } = &rest.kind {
            if !docs.is_empty() {
                docs.push(Doc::Fill);
            }
            docs.push(quantifier_word(*quantifier));
            docs.extend(names.iter().flat_map(|n| [Doc::Space, name(n)]));
            docs.extend([Doc::Space, token(":"), Doc::Space, self.ty(ty, Tightness::Whole)]);
            docs.push(token("."));
            rest = body;
        }
        let body = self.expr(rest, Place::new(WHOLE, follow));
        docs.push(nest(2, [Doc::Line, body]));
        group([align(docs)])
    }

    /// `\x. \y. e`: nested parameters stay on one line.
    fn lambda(&mut self, e: &Expr, follow: Follow) -> Doc {
        let mut docs = Vec::new();
        let mut body = e;
        while let ExprKind::Lambda(pattern, inner) = &body.kind {
            if !docs.is_empty() {
                docs.push(Doc::Space);
            }
            docs.extend([token("\\"), self.lambda_pattern(pattern), token(".")]);
            body = inner;
        }
        let body = self.expr(body, Place::new(WHOLE, follow));
        docs.push(nest(2, [Doc::Line, body]));
        group([align(docs)])
    }

    /// `if a then b else if c then d else e`, with aligned `else` branches.
    fn conditional(&mut self, e: &Expr, follow: Follow) -> Doc {
        let mut docs = Vec::new();
        let mut rest = e;
        while let ExprKind::If(condition, yes, no) = &rest.kind {
            let condition = self.whole(condition);
            let yes = self.whole(yes);
            let test = [token("if"), Doc::Space, align([condition]), Doc::Line];
            let branch = [token("then"), Doc::Space, align([yes])];
            docs.push(group(test.into_iter().chain(branch)));
            docs.extend([Doc::Line, token("else"), Doc::Space]);
            rest = no;
        }
        docs.push(align([self.expr(rest, Place::new(OR, follow))]));
        group([align(docs)])
    }

    /// Nested local definitions and their body. Each starts a new line if `own_lines` holds,
    /// otherwise only if necessary.
    fn locals(&mut self, e: &Expr, own_lines: bool, follow: Follow) -> Doc {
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
            docs.push(self.binding(word, binding, false, Follow::End));
            docs.extend([line(own_lines), token("in"), Doc::Space]);
            rest = body;
        }
        docs.push(align([self.expr(rest, Place::new(WHOLE, follow))]));
        self.scope.leave(outside);
        align(docs)
    }

    fn case(&mut self, scrutinee: &Expr, arms: &[(Pattern, Expr)], follow: Follow) -> Doc {
        let scrutinee = self.expr(scrutinee, Place::new(WHOLE, Follow::Arm));
        let mut docs = Vec::new();
        for (at, (pattern, body)) in arms.iter().enumerate() {
            let follow = if at + 1 == arms.len() { follow } else { Follow::Arm };
            let pattern = self.pattern(pattern, Tightness::Whole);
            let body = self.expr(body, Place::new(WHOLE, follow));
            let head = [token("of"), Doc::Space, pattern, Doc::Space, token("=>")];
            let body = nest(2, [Doc::Line, body]);
            docs.push(if arms.len() > 1 { Doc::Hard } else { Doc::Line });
            docs.push(group(head.into_iter().chain([body])));
        }
        let head = [token("case"), Doc::Space, align([scrutinee])];
        group([align(head.into_iter().chain([nest(2, docs)]))])
    }

    fn compose(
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
        let function = self.expr(function, Place::new(CLOSED, Follow::Strong));
        let operand = match (inputs, prior) {
            ([Expr { kind: ExprKind::Name(n), .. }], None) => name(n),
            _ => {
                let small = prior.is_none() && inputs.iter().all(is_small);
                let mut parts: Vec<_> = inputs.iter().map(|input| self.whole(input)).collect();
                parts.extend(prior.map(|prior| self.prior(prior)));
                brackets("(", parts, ",", ")", small)
            }
        };
        group([function, nest(2, [Doc::Fill, token(word), Doc::Space, operand])])
    }

    fn prior(&mut self, prior: &PriorSelf) -> Doc {
        let mut docs = vec![token("Prior"), token("("), token("self"), token(")")];
        if let Some(default) = &prior.default {
            docs.extend([Doc::Space, token("?"), Doc::Space, self.whole(default)]);
        }
        concat(docs)
    }

    /// A declaration. Local definitions in its body get their own lines. If it declares an
    /// operator, that stays in scope.
    pub(super) fn definition(&mut self, word: &str, binding: &Binding) -> Doc {
        self.binding(word, binding, is_local(&binding.body), Follow::End)
    }

    /// `let f x y : T = e`
    fn binding(&mut self, word: &str, b: &Binding, own_lines: bool, follow: Follow) -> Doc {
        let target = if let Some(fixity) = &b.fixity {
            self.scope.declare(fixity);
            self.fixity(fixity)
        } else {
            self.argument(&b.target)
        };
        let args: Vec<_> = b.args.iter().flat_map(|arg| [Doc::Fill, self.argument(arg)]).collect();
        let mut head = concat([token(word), Doc::Space, target, nest(4, args)]);
        if let Some(ty) = &b.ty {
            head = self.ascription(head, ty);
        }
        let body = if own_lines {
            self.locals(&b.body, true, follow)
        } else {
            self.expr(&b.body, Place::new(WHOLE, follow))
        };
        group([head, Doc::Space, opening("="), nest(2, [line(own_lines), body])])
    }
}
