//! Prints expressions, in evml syntax where evml has one.

use super::context::Form;
use super::names::{self, name, ty};
use super::{Printer, context};
use crate::expr::{Binary, Expr, ExprKind, Fold, FoldKind, Reason, Unary};
use crate::system::{ParamId, TypeKind, VarId};

/// Precedence levels, loosest first (`expressions.md` of the manual).
#[derive(Clone, Copy, PartialEq, PartialOrd)]
enum Level {
    Open,
    Or,
    And,
    Compare,
    Cons,
    Sum,
    Product,
    Apply,
    Atom,
}

impl Printer<'_> {
    /// An expression where any may occur.
    pub(super) fn expr(&self, expr: &Expr) -> String {
        self.at(expr, Level::Open)
    }

    /// An expression where only an atom may occur.
    pub(super) fn atom(&self, expr: &Expr) -> String {
        self.at(expr, Level::Atom)
    }

    /// An expression as an operand of a comparison.
    pub(super) fn operand(&self, expr: &Expr) -> String {
        self.at(expr, Level::Cons)
    }

    fn at(&self, expr: &Expr, level: Level) -> String {
        let (text, precedence) = self.text(expr);
        if self.typed.contains(&context::place(expr)) {
            return format!("({text} : {})", ty(&expr.ty));
        }
        if precedence < level { format!("({text})") } else { text }
    }

    fn list(&self, parts: &[Expr], separator: &str) -> String {
        let parts: Vec<_> = parts.iter().map(|part| self.expr(part)).collect();
        parts.join(separator)
    }

    #[deny(clippy::wildcard_enum_match_arm)]
    fn text(&self, expr: &Expr) -> (String, Level) {
        let atom = |text: String| (text, Level::Atom);
        let applied =
            |name: &str, part: &Expr| (format!("{name} {}", self.atom(part)), Level::Apply);
        match &expr.kind {
            ExprKind::Tuple(parts) if let Some(fields) = expr.ty.fields() => {
                let field = |(label, part)| format!("{} := {}", name(label), self.expr(part));
                let fields: Vec<_> =
                    fields.iter().map(|label| label.as_str()).zip(parts).map(field).collect();
                atom(format!("{{{}}}", fields.join("; ")))
            }
            ExprKind::Unary(Unary::Payload(_), _) => {
                panic!("only the generator of Rust gets partial places")
            }
            ExprKind::Unary(Unary::Field(at), record) => {
                let field = record.ty.fields().and_then(|fields| fields.get(*at as usize));
                atom(format!(
                    "{}.{}",
                    self.atom(record),
                    field.map_or(at.to_string(), |it| name(it))
                ))
            }
            ExprKind::Tuple(parts) => atom(format!("({})", self.list(parts, ", "))),
            ExprKind::List(parts) => atom(format!("[{}]", self.list(parts, "; "))),
            ExprKind::Bag(parts) => atom(format!("{{{}}}", self.list(parts, "; "))),
            ExprKind::Primitive(primitive, args) => {
                let is_pairs = Form::of_primitive(*primitive, &expr.ty) == Form::Pairs;
                let name = if is_pairs { Form::PAIRS } else { primitive.name() };
                atom(format!("{name}({})", self.list(args, ", ")))
            }
            ExprKind::Invoke(id, args) => atom(format!(
                "{}({})",
                names::function(&self.system[*id].name),
                self.list(args, ", ")
            )),
            ExprKind::Inl(a) => applied("inl", a),
            ExprKind::Inr(a) => applied("inr", a),
            ExprKind::Data(tag, a) => applied(&name(tag), a),
            ExprKind::Message(id, body, signed) => {
                let word = if *signed { "signed" } else { "message" };
                let message = name(&self.system[*id].name);
                (format!("{word} {message} {}", self.atom(body)), Level::Apply)
            }
            ExprKind::And(a, b) => {
                let a = self.at(a, Level::Compare);
                let b = self.at(b, Level::And);
                (format!("{a} & {b}"), Level::And)
            }
            ExprKind::Or(a, b) => {
                let a = self.at(a, Level::And);
                let b = self.at(b, Level::Or);
                (format!("{a} or {b}"), Level::Or)
            }
            ExprKind::Unary(Unary::Not, a) => (format!("!({})", self.expr(a)), Level::Apply),
            ExprKind::Unary(Unary::Negate, a) => (format!("~({})", self.expr(a)), Level::Apply),
            ExprKind::Unary(Unary::IsLeft, a) => applied("isl", a),
            ExprKind::Unary(Unary::IsEmpty, a) => applied("null", a),
            ExprKind::Unary(Unary::ToBag, a) => atom(format!("({}/~)", self.atom(a))),
            ExprKind::Unary(Unary::ToList, a) => applied("bag-elements", a),
            ExprKind::Binary(op, a, b) => self.binary(*op, a, b),
            ExprKind::Call(function, argument) => {
                let function = self.function(function);
                (format!("{function} {}", self.atom(argument)), Level::Apply)
            }
            ExprKind::Fault(reason) => match reason {
                Reason::Raised(text) => applied("fault", text),
                Reason::Hole => atom("hole".to_owned()),
                Reason::NoValue(constant) => {
                    (format!("valueless {}", name(constant)), Level::Apply)
                }
                Reason::WrongConstructor(getter) => {
                    (format!("wrong {}", name(getter)), Level::Apply)
                }
            },
            ExprKind::Let(..)
            | ExprKind::If(..)
            | ExprKind::Case(..)
            | ExprKind::Each(..)
            | ExprKind::Fold(_)
            | ExprKind::Lambda(..) => (self.open(expr), Level::Open),
            ExprKind::Unit
            | ExprKind::Bool(_)
            | ExprKind::Int(_)
            | ExprKind::Real(_)
            | ExprKind::Str(_)
            | ExprKind::Tok(_)
            | ExprKind::SelfLoc
            | ExprKind::First
            | ExprKind::Authentic
            | ExprKind::Childless(_)
            | ExprKind::Local(_)
            | ExprKind::Lazy(_)
            | ExprKind::Param(_)
            | ExprKind::When(_)
            | ExprKind::After(_) => self.leaf(expr),
        }
    }

    /// An expression without parts.
    #[deny(clippy::wildcard_enum_match_arm)]
    fn leaf(&self, expr: &Expr) -> (String, Level) {
        let atom = |text: String| (text, Level::Atom);
        let var = |id: VarId| self.machine.map_or(String::new(), |machine| name(&machine[id].name));
        match &expr.kind {
            ExprKind::Bool(value) => atom(value.to_string()),
            ExprKind::Int(value) if *value < 0 => atom(format!("~{}", value.unsigned_abs())),
            ExprKind::Int(value) => atom(value.to_string()),
            ExprKind::Real(digits) => atom(digits.to_string()),
            ExprKind::Str(text) => atom(format!("\"{}\"", names::escaped(text, "\""))),
            ExprKind::Tok(text) => atom(format!("`{}`", names::escaped(text, "`"))),
            ExprKind::SelfLoc => atom("self".to_owned()),
            ExprKind::First => atom("first".to_owned()),
            ExprKind::Authentic => atom("authentic".to_owned()),
            ExprKind::Childless(id) => {
                let group = self.machine.map_or(String::new(), |machine| name(&machine[*id].name));
                (format!("childless {group}"), Level::Apply)
            }
            ExprKind::Local(id) => atom(self.local(id.index())),
            ExprKind::Lazy(id) => (format!("lazy {}", self.local(id.index())), Level::Apply),
            ExprKind::Param(id) => self.param(*id),
            ExprKind::When(id) => atom(var(*id)),
            ExprKind::After(id) => (format!("after {}", var(*id)), Level::Apply),
            ExprKind::Unit => atom("()".to_owned()),
            ExprKind::Tuple(_)
            | ExprKind::List(_)
            | ExprKind::Bag(_)
            | ExprKind::Inl(_)
            | ExprKind::Inr(_)
            | ExprKind::Data(..)
            | ExprKind::Message(..)
            | ExprKind::Let(..)
            | ExprKind::If(..)
            | ExprKind::Case(..)
            | ExprKind::And(..)
            | ExprKind::Or(..)
            | ExprKind::Unary(..)
            | ExprKind::Binary(..)
            | ExprKind::Primitive(..)
            | ExprKind::Each(..)
            | ExprKind::Fold(_)
            | ExprKind::Invoke(..)
            | ExprKind::Lambda(..)
            | ExprKind::Call(..)
            | ExprKind::Fault(_) => panic!("an expression with parts is no leaf"),
        }
    }

    /// A parameter. If a state variable has the same name, it is marked as a parameter.
    fn param(&self, id: ParamId) -> (String, Level) {
        let declared = &self.system[id].name;
        let clashes = self.machine.is_some_and(|m| m.vars.iter().any(|var| var.name == *declared));
        if clashes {
            return (format!("parameter {}", name(declared)), Level::Apply);
        }
        (name(declared), Level::Atom)
    }

    /// The function of an application. If it has the name of a constructor, it is put in
    /// parentheses.
    fn function(&self, function: &Expr) -> String {
        let text = self.at(function, Level::Apply);
        let is_name = matches!(function.kind, ExprKind::When(_) | ExprKind::Param(_));
        let constructors = self.system.types.iter().flat_map(|def| match &def.kind {
            TypeKind::Data(all) => &all[..],
            TypeKind::Parameter | TypeKind::Abstract(_) => &[],
        });
        let mut constructors = constructors.map(|(tag, _)| name(tag));
        if is_name && constructors.any(|tag| tag == text) { format!("({text})") } else { text }
    }

    /// An expression that extends as far as possible.
    fn open(&self, expr: &Expr) -> String {
        match &expr.kind {
            ExprKind::Let(pat, value, body) => {
                let pat = self.pat(pat);
                let value = self.expr(value);
                let body = self.expr(body);
                format!("let {pat} = {value} in {body}")
            }
            ExprKind::If(condition, yes, no) => {
                let condition = self.expr(condition);
                let yes = self.expr(yes);
                format!("if {condition} then {yes} else {}", self.expr(no))
            }
            ExprKind::Case(value, arms) => {
                let mut text = format!("case {}", self.at(value, Level::Or));
                for (shape, arm) in arms {
                    // Without parentheses, an arm extends as far as possible.
                    let arm = self.at(arm, Level::Or);
                    text.push_str(&format!(" of {} => {arm}", self.shape(shape)));
                }
                text
            }
            ExprKind::Each(pat, source, body) => {
                let pat = self.pat(pat);
                let source = self.at(source, Level::Or);
                format!("each {pat} in {source} => {}", self.expr(body))
            }
            ExprKind::Fold(fold) => self.fold(fold),
            ExprKind::Lambda(pat, body) => format!("fn {} => {}", self.pat(pat), self.expr(body)),
            _ => self.expr(expr),
        }
    }

    fn fold(&self, fold: &Fold) -> String {
        let state = self.pat(&fold.state);
        let element = self.pat(&fold.element);
        let list = self.at(&fold.list, Level::Or);
        let start = self.at(&fold.start, Level::Or);
        let step = self.expr(&fold.step);
        match fold.kind {
            FoldKind::Forward => {
                format!("fold {state} = {start} for {element} in {list} => {step}")
            }
            FoldKind::Writing => {
                format!("walk {state} = {start} for {element} in {list} => {step}")
            }
            FoldKind::Backward => {
                let tail = self.pat(&fold.tail);
                format!("foldback {state} = {start} for {element} . {tail} in {list} => {step}")
            }
        }
    }

    fn binary(&self, op: Binary, a: &Expr, b: &Expr) -> (String, Level) {
        let (level, left, right) = match op {
            Binary::Multiply | Binary::Divide => (Level::Product, Level::Product, Level::Apply),
            Binary::Add | Binary::Subtract => (Level::Sum, Level::Sum, Level::Product),
            Binary::Cons | Binary::Append => (Level::Cons, Level::Sum, Level::Cons),
            Binary::Less
            | Binary::Greater
            | Binary::AtMost
            | Binary::AtLeast
            | Binary::Equal
            | Binary::Unequal
            | Binary::Contains => (Level::Compare, Level::Cons, Level::Cons),
        };
        let a = self.at(a, left);
        let b = self.at(b, right);
        (format!("{a} {} {b}", op.symbol()), level)
    }
}
