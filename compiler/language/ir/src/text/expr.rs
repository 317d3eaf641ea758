//! Prints expressions, in evml syntax where evml has one.

use super::context::Form;
use super::names::{self, format_name, format_type};
use super::{Printer, context};
use crate::expr::{Binary, Expr, ExprKind, Fold, FoldKind, Reason, Unary};
use crate::system::{ParamId, TypeKind, VarId};
use crate::{binder, constructor, literal, read};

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
    /// Formats `expr` for a position where any expression may occur, so without outer parentheses.
    pub(super) fn format_expr(&self, expr: &Expr) -> String {
        self.format_at_level(expr, Level::Open)
    }

    /// Formats `expr` for a position where only an atom may occur, in parentheses if necessary.
    pub(super) fn format_atom(&self, expr: &Expr) -> String {
        self.format_at_level(expr, Level::Atom)
    }

    /// Formats `expr` as an operand of a comparison, in parentheses if necessary.
    pub(super) fn format_operand(&self, expr: &Expr) -> String {
        self.format_at_level(expr, Level::Cons)
    }

    /// Formats `expr`, in parentheses if it binds less tightly than `level`, and as `(e : T)` if it
    /// must state its type.
    fn format_at_level(&self, expr: &Expr, level: Level) -> String {
        let (text, precedence) = self.format_with_level(expr);
        if self.typed.contains(&context::address_of(expr)) {
            return format!("({text} : {})", format_type(&expr.ty));
        }
        if precedence < level { format!("({text})") } else { text }
    }

    /// Formats `parts`, joined by `separator`.
    fn format_list(&self, parts: &[Expr], separator: &str) -> String {
        let parts: Vec<_> = parts.iter().map(|part| self.format_expr(part)).collect();
        parts.join(separator)
    }

    /// Formats `expr` without outer parentheses, and returns its precedence level too.
    #[deny(clippy::wildcard_enum_match_arm)]
    fn format_with_level(&self, expr: &Expr) -> (String, Level) {
        let atom = |text: String| (text, Level::Atom);
        let applied =
            |name: &str, part: &Expr| (format!("{name} {}", self.format_atom(part)), Level::Apply);
        match &expr.kind {
            ExprKind::Tuple(parts) if let Some(fields) = expr.ty.field_names() => {
                let field =
                    |(label, part)| format!("{} := {}", format_name(label), self.format_expr(part));
                let fields: Vec<_> =
                    fields.iter().map(|label| label.as_str()).zip(parts).map(field).collect();
                atom(format!("{{{}}}", fields.join("; ")))
            }
            ExprKind::Unary(Unary::Payload(_), _) => {
                panic!("only the generator of Rust gets partial places")
            }
            ExprKind::Unary(Unary::Field(at), record) => {
                let field = record.ty.field_names().and_then(|fields| fields.get(*at as usize));
                atom(format!(
                    "{}.{}",
                    self.format_atom(record),
                    field.map_or(at.to_string(), |it| format_name(it))
                ))
            }
            ExprKind::Tuple(parts) => atom(format!("({})", self.format_list(parts, ", "))),
            ExprKind::List(parts) => atom(format!("[{}]", self.format_list(parts, "; "))),
            ExprKind::Bag(parts) => atom(format!("{{{}}}", self.format_list(parts, "; "))),
            ExprKind::Primitive(primitive, args) => {
                let is_pairs = Form::of_primitive(*primitive, &expr.ty) == Form::Pairs;
                let name = if is_pairs { Form::PAIRS } else { primitive.name() };
                atom(format!("{name}({})", self.format_list(args, ", ")))
            }
            ExprKind::Invoke(id, args) => atom(format!(
                "{}({})",
                names::format_function_name(&self.system[*id].name),
                self.format_list(args, ", ")
            )),
            ExprKind::Inl(a) => applied("inl", a),
            ExprKind::Inr(a) => applied("inr", a),
            ExprKind::Data(tag, a) => applied(&format_name(tag), a),
            ExprKind::Message(id, body, signed) => {
                let word = if *signed { "signed" } else { "message" };
                let message = format_name(&self.system[*id].name);
                (format!("{word} {message} {}", self.format_atom(body)), Level::Apply)
            }
            ExprKind::And(a, b) => {
                let a = self.format_at_level(a, Level::Compare);
                let b = self.format_at_level(b, Level::And);
                (format!("{a} & {b}"), Level::And)
            }
            ExprKind::Or(a, b) => {
                let a = self.format_at_level(a, Level::And);
                let b = self.format_at_level(b, Level::Or);
                (format!("{a} or {b}"), Level::Or)
            }
            ExprKind::Unary(Unary::Not, a) => (format!("!({})", self.format_expr(a)), Level::Apply),
            ExprKind::Unary(Unary::Negate, a) => {
                (format!("~({})", self.format_expr(a)), Level::Apply)
            }
            ExprKind::Unary(Unary::IsLeft, a) => applied("isl", a),
            ExprKind::Unary(Unary::IsEmpty, a) => applied("null", a),
            ExprKind::Unary(Unary::ToBag, a) => atom(format!("({}/~)", self.format_atom(a))),
            ExprKind::Unary(Unary::ToList, a) => applied("bag-elements", a),
            ExprKind::Binary(op, a, b) => self.format_binary(*op, a, b),
            ExprKind::Call(function, argument) => {
                let function = self.format_callee(function);
                (format!("{function} {}", self.format_atom(argument)), Level::Apply)
            }
            ExprKind::Fault(reason) => match reason {
                Reason::Raised(text) => applied("fault", text),
                Reason::Hole => atom("hole".to_owned()),
                Reason::NoValue(constant) => {
                    (format!("valueless {}", format_name(constant)), Level::Apply)
                }
                Reason::WrongConstructor(getter) => {
                    (format!("wrong {}", format_name(getter)), Level::Apply)
                }
            },
            ExprKind::Let(..)
            | ExprKind::If(..)
            | ExprKind::Case(..)
            | ExprKind::Each(..)
            | ExprKind::Fold(_)
            | ExprKind::Lambda(..) => (self.format_open_ended(expr), Level::Open),
            literal!() | read!() => self.format_leaf(expr),
        }
    }

    /// Formats an expression without subexpressions, such as a literal or a variable, and returns
    /// its precedence level too.
    #[deny(clippy::wildcard_enum_match_arm)]
    fn format_leaf(&self, expr: &Expr) -> (String, Level) {
        let atom = |text: String| (text, Level::Atom);
        let var = |id: VarId| {
            self.machine.map_or(String::new(), |machine| format_name(&machine[id].name))
        };
        match &expr.kind {
            ExprKind::Bool(value) => atom(value.to_string()),
            ExprKind::Int(value) if *value < 0 => atom(format!("~{}", value.unsigned_abs())),
            ExprKind::Int(value) => atom(value.to_string()),
            ExprKind::Real(digits) => atom(digits.to_string()),
            ExprKind::Str(text) => atom(format!("\"{}\"", names::escape_text(text, "\""))),
            ExprKind::Tok(text) => atom(format!("`{}`", names::escape_text(text, "`"))),
            ExprKind::SelfLoc => atom("self".to_owned()),
            ExprKind::First => atom("first".to_owned()),
            ExprKind::Authentic => atom("authentic".to_owned()),
            ExprKind::Childless(id) => {
                let group =
                    self.machine.map_or(String::new(), |machine| format_name(&machine[*id].name));
                (format!("childless {group}"), Level::Apply)
            }
            ExprKind::Local(id) => atom(self.local_name(id.index())),
            ExprKind::Lazy(id) => (format!("lazy {}", self.local_name(id.index())), Level::Apply),
            ExprKind::Param(id) => self.format_param(*id),
            ExprKind::When(id) => atom(var(*id)),
            ExprKind::After(id) => (format!("after {}", var(*id)), Level::Apply),
            ExprKind::Unit => atom("()".to_owned()),
            constructor!()
            | binder!()
            | ExprKind::If(..)
            | ExprKind::And(..)
            | ExprKind::Or(..)
            | ExprKind::Unary(..)
            | ExprKind::Binary(..)
            | ExprKind::Primitive(..)
            | ExprKind::Invoke(..)
            | ExprKind::Call(..)
            | ExprKind::Fault(_) => panic!("an expression with parts is no leaf"),
        }
    }

    /// Formats a read of the parameter `id`: its name, or `parameter name` if a state variable has
    /// the same name.
    fn format_param(&self, id: ParamId) -> (String, Level) {
        let declared = &self.system[id].name;
        let clashes = self.machine.is_some_and(|m| m.vars.iter().any(|var| var.name == *declared));
        if clashes {
            return (format!("parameter {}", format_name(declared)), Level::Apply);
        }
        (format_name(declared), Level::Atom)
    }

    /// Formats the function value in an application. It is put in parentheses if it has the name of
    /// a constructor.
    fn format_callee(&self, function: &Expr) -> String {
        let text = self.format_at_level(function, Level::Apply);
        let is_name = matches!(function.kind, ExprKind::When(_) | ExprKind::Param(_));
        let constructors = self.system.types.iter().flat_map(|def| match &def.kind {
            TypeKind::Data(all) => &all[..],
            TypeKind::Parameter | TypeKind::Abstract(_) => &[],
        });
        let mut constructors = constructors.map(|(tag, _)| format_name(tag));
        if is_name && constructors.any(|tag| tag == text) { format!("({text})") } else { text }
    }

    /// Formats an expression that extends as far to the right as possible: a `let`, `if`, `case`,
    /// loop or lambda.
    fn format_open_ended(&self, expr: &Expr) -> String {
        match &expr.kind {
            ExprKind::Let(pat, value, body) => {
                let pat = self.format_pattern(pat);
                let value = self.format_expr(value);
                let body = self.format_expr(body);
                format!("let {pat} = {value} in {body}")
            }
            ExprKind::If(condition, yes, no) => {
                let condition = self.format_expr(condition);
                let yes = self.format_expr(yes);
                format!("if {condition} then {yes} else {}", self.format_expr(no))
            }
            ExprKind::Case(value, arms) => {
                let mut text = format!("case {}", self.format_at_level(value, Level::Or));
                for (shape, arm) in arms {
                    // Without parentheses, an arm extends as far as possible.
                    let arm = self.format_at_level(arm, Level::Or);
                    text.push_str(&format!(" of {} => {arm}", self.format_shape(shape)));
                }
                text
            }
            ExprKind::Each(pat, source, body) => {
                let pat = self.format_pattern(pat);
                let source = self.format_at_level(source, Level::Or);
                format!("each {pat} in {source} => {}", self.format_expr(body))
            }
            ExprKind::Fold(fold) => self.format_fold(fold),
            ExprKind::Lambda(pat, body) => {
                format!("fn {} => {}", self.format_pattern(pat), self.format_expr(body))
            }
            _ => self.format_expr(expr),
        }
    }

    /// Formats a fold, as in `fold s = 0 for x in xs => s + x`.
    fn format_fold(&self, fold: &Fold) -> String {
        let state = self.format_pattern(&fold.state);
        let element = self.format_pattern(&fold.element);
        let list = self.format_at_level(&fold.list, Level::Or);
        let start = self.format_at_level(&fold.start, Level::Or);
        let step = self.format_expr(&fold.step);
        match fold.kind {
            FoldKind::Forward => {
                format!("fold {state} = {start} for {element} in {list} => {step}")
            }
            FoldKind::Writing => {
                format!("walk {state} = {start} for {element} in {list} => {step}")
            }
            FoldKind::Backward => {
                let tail = self.format_pattern(&fold.tail);
                format!("foldback {state} = {start} for {element} . {tail} in {list} => {step}")
            }
        }
    }

    /// Formats `a op b` with the parentheses that its operands need, and returns its precedence
    /// level too.
    fn format_binary(&self, op: Binary, a: &Expr, b: &Expr) -> (String, Level) {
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
        let a = self.format_at_level(a, left);
        let b = self.format_at_level(b, right);
        (format!("{a} {} {b}", op.symbol()), level)
    }
}
