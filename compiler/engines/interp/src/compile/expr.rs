//! Compiles expressions.

use std::cmp::Ordering;
use std::mem::ManuallyDrop;
use std::sync::Arc;

use evc_ir::{Binary, Expr, ExprKind, Pat, Reason, Ty, Unary, literal};
use evc_runtime::record::Fields;
use evc_runtime::{Fault, FaultKind, Loc, Tok, Value};

use super::operand::{Operand, Place};
use super::{Code, Compiler};
use crate::execution::{fast_clone, open};

/// Returns the integer in `value`. The verifier guarantees the type.
#[inline(always)]
pub(super) fn expect_int(value: &Value) -> Result<i64, Fault> {
    match value {
        Value::Int(value) => Ok(*value),
        other => Err(open::open_value_error("an integer", other)),
    }
}

/// Returns the location in `value`. The verifier guarantees the type.
#[inline(always)]
pub(super) fn expect_loc(value: &Value) -> Result<Loc, Fault> {
    match value {
        Value::Loc(loc) => Ok(*loc),
        other => Err(open::open_value_error("a location", other)),
    }
}

fn expect_bool(value: &Value) -> Result<bool, Fault> {
    match value {
        Value::Bool(value) => Ok(*value),
        other => Err(open::open_value_error("a boolean", other)),
    }
}

/// Returns the value of `kind`, if it is a literal.
fn literal_value(kind: &ExprKind) -> Option<Value> {
    Some(match kind {
        ExprKind::Unit => Value::Unit,
        ExprKind::Bool(value) => Value::Bool(*value),
        ExprKind::Int(value) => Value::Int(*value),
        ExprKind::Real(digits) => Value::Real(digits.as_str().into()),
        ExprKind::Str(text) => Value::Str(text.as_str().into()),
        ExprKind::Tok(text) => Value::Tok(Tok::new(text)),
        _ => return None,
    })
}

impl Compiler<'_> {
    /// Compiles `expr`, of any type, to code that returns its value.
    #[deny(clippy::wildcard_enum_match_arm)]
    pub fn compile_expr(&self, expr: &Expr) -> Code<Value> {
        if expr.ty == Ty::Int && is_arithmetic(&expr.kind) {
            let number = self.compile_int(expr);
            return Box::new(move |frame| Ok(Value::Int(number(frame)?)));
        }
        if let Some(value) = literal_value(&expr.kind) {
            return constant_code(value);
        }
        match &expr.kind {
            ExprKind::SelfLoc => Box::new(|frame| Ok(Value::Loc(frame.loc))),
            _ if let Some(place) = Place::from_expr(expr) => {
                Box::new(move |frame| Ok(fast_clone(place.read(frame))))
            }
            ExprKind::Lazy(id) => {
                let id = *id;
                Box::new(move |frame| frame.lazy_local(id))
            }
            ExprKind::Tuple(parts) => {
                let parts = parts.iter().map(|part| self.compile_operand(part)).collect();
                product_code(expr.ty.field_names().map(Fields::new), parts)
            }
            ExprKind::Unary(Unary::Field(at), record) => self.compile_field(record, *at as usize),
            ExprKind::List(parts) | ExprKind::Bag(parts) if parts.is_empty() => {
                let is_list = matches!(expr.ty, Ty::List(_));
                constant_code(if is_list { Value::list([]) } else { Value::bag([]) })
            }
            ExprKind::List(_)
            | ExprKind::Bag(_)
            | ExprKind::Each(..)
            | ExprKind::Binary(Binary::Append | Binary::Cons, ..) => self.compile_collection(expr),
            ExprKind::Inl(part) => self.compile_constructor(part, Value::Inl),
            ExprKind::Inr(part) => self.compile_constructor(part, Value::Inr),
            ExprKind::Data(name, part) => {
                let name = Tok::new(name);
                self.compile_constructor(part, move |part| Value::Data(name.clone(), part))
            }
            ExprKind::Message(id, body, signed) => self.compile_message(id.index(), body, *signed),
            ExprKind::Case(value, arms) => {
                let arms = arms
                    .iter()
                    .map(|(shape, arm)| (shape, self.instrument_branch(self.compile_expr(arm))));
                self.compile_match(value, arms.collect())
            }
            ExprKind::Let(pat, value, body) => {
                self.compile_let(pat, value, || self.compile_expr(body))
            }
            ExprKind::If(condition, yes, no) => {
                self.compile_if(condition, yes, no, |branch| self.compile_expr(branch))
            }
            ExprKind::Unary(op @ (Unary::ToBag | Unary::ToList), list) => {
                self.compile_list_bag_cast(*op, expr, list)
            }
            ExprKind::Fold(fold) => self.compile_fold(expr, fold),
            ExprKind::Primitive(primitive, args) => self.compile_primitive(expr, *primitive, args),
            ExprKind::Invoke(id, args) => self.compile_invoke(expr, *id, args),
            ExprKind::Lambda(pat, body) => self.compile_lambda(expr, pat, body),
            ExprKind::Call(function, argument) => self.compile_call(expr, function, argument),
            ExprKind::Fault(reason) => self.compile_failure(expr, reason),
            // The arms above have handled every use of these forms except the Boolean ones.
            literal!()
            | ExprKind::First
            | ExprKind::Authentic
            | ExprKind::Childless(_)
            | ExprKind::Local(_)
            | ExprKind::Param(_)
            | ExprKind::When(_)
            | ExprKind::After(_)
            | ExprKind::And(..)
            | ExprKind::Or(..)
            | ExprKind::Unary(..)
            | ExprKind::Binary(..) => {
                let test = self.compile_bool(expr);
                Box::new(move |frame| Ok(Value::Bool(test(frame)?)))
            }
        }
    }

    /// Compiles `let pat = value in …`. `compile` returns the code of the body.
    pub(super) fn compile_let<T: 'static>(
        &self,
        pat: &Pat,
        value: &Expr,
        compile: impl FnOnce() -> Code<T>,
    ) -> Code<T> {
        let pat = pat.clone();
        let value = self.compile_expr(value);
        let body = compile();
        Box::new(move |frame| {
            let value = value(frame)?;
            frame.bind_owned(&pat, value);
            body(frame)
        })
    }

    /// Compiles an `if`, using `compile` for its branches.
    pub(super) fn compile_if<T: 'static>(
        &self,
        condition: &Expr,
        yes: &Expr,
        no: &Expr,
        compile: impl Fn(&Expr) -> Code<T>,
    ) -> Code<T> {
        let condition = self.compile_bool(condition);
        let yes = self.instrument_branch(compile(yes));
        let no = self.instrument_branch(compile(no));
        Box::new(move |frame| if condition(frame)? { yes(frame) } else { no(frame) })
    }

    /// Compiles `expr` to an operand, which is read in place if `expr` names a stored value, and
    /// computed otherwise.
    pub(super) fn compile_operand(&self, expr: &Expr) -> Operand {
        Place::from_expr(expr)
            .map_or_else(|| Operand::Computed(self.compile_expr(expr)), Operand::Place)
    }

    /// Compiles an access to field number `at` of `record`.
    fn compile_field(&self, record: &Expr, at: usize) -> Code<Value> {
        let record = self.compile_operand(record);
        Box::new(move |frame| {
            record.with_value(frame, |_, record| {
                match record.components().and_then(|fields| fields.get(at)) {
                    Some(field) => Ok(fast_clone(field)),
                    None => Err(open::open_value_error("a record", record)),
                }
            })
        })
    }

    /// Compiles the construction of a message value with `body` and the header of the declared
    /// message number `index`.
    fn compile_message(&self, index: usize, body: &Expr, authentic: bool) -> Code<Value> {
        let body = self.compile_expr(body);
        Box::new(move |frame| {
            let body = body(frame)?;
            let header = frame.event.compiled.headers.get(index).cloned();
            let header = header.expect("verified IR names messages");
            Ok(Value::Msg(Arc::new(evc_runtime::value::Msg { header, body, authentic })))
        })
    }

    /// Compiles a conversion from a list to a bag, or from a bag to a list. The elements stay the
    /// same.
    fn compile_list_bag_cast(&self, op: Unary, expr: &Expr, inner: &Expr) -> Code<Value> {
        let inner = self.compile_expr(inner);
        let ill_typed = self.fault_at(FaultKind::IllTyped, expr.span);
        let to_bag = op == Unary::ToBag;
        Box::new(move |frame| match inner(frame)? {
            Value::List(elements) | Value::Bag(elements) if to_bag => Ok(Value::Bag(elements)),
            Value::List(elements) | Value::Bag(elements) => Ok(Value::List(elements)),
            other => Err(open::unusable_value_error(&other, &ill_typed)),
        })
    }

    /// Compiles a constructor application: the code evaluates `part` and passes it to `wrap`.
    fn compile_constructor(
        &self,
        part: &Expr,
        wrap: impl Fn(Arc<Value>) -> Value + Send + Sync + 'static,
    ) -> Code<Value> {
        let part = self.compile_expr(part);
        Box::new(move |frame| Ok(wrap(Arc::new(part(frame)?))))
    }

    /// Compiles an expression that always fails at run time, for the given `reason`.
    fn compile_failure(&self, expr: &Expr, reason: &Reason) -> Code<Value> {
        let kind = match reason {
            Reason::Raised(text) => {
                let text = self.compile_expr(text);
                let site = self.error_site(expr.span);
                return Box::new(move |frame| {
                    let text = match text(frame)? {
                        Value::Str(text) => text.to_string(),
                        other => other.to_string(),
                    };
                    Err(Fault::new(FaultKind::Raised(text), site))
                });
            }
            Reason::Hole => FaultKind::Hole,
            Reason::NoValue(name) => FaultKind::NoValue(name.to_string()),
            Reason::WrongConstructor(name) => FaultKind::WrongConstructor(name.to_string()),
        };
        let fault = self.fault_at(kind, expr.span);
        Box::new(move |_| Err(fault.clone()))
    }

    /// Compiles the Boolean `expr` to code that returns a `bool`.
    pub fn compile_bool(&self, expr: &Expr) -> Code<bool> {
        match &expr.kind {
            ExprKind::Bool(value) => {
                let value = *value;
                Box::new(move |_| Ok(value))
            }
            ExprKind::First => Box::new(|frame| Ok(frame.event.first)),
            ExprKind::Authentic => Box::new(|frame| Ok(frame.event.message.authentic)),
            ExprKind::Childless(id) => {
                let id = *id;
                Box::new(move |frame| Ok(frame.group(id).is_childless()))
            }
            // Few events are the first, so this conjunct is tested before the others.
            ExprKind::And(a, b) if b.requires_first_event() && !a.may_fault() => {
                let a = self.compile_bool(a);
                let b = self.instrument_branch(self.compile_bool(b));
                Box::new(move |frame| Ok(frame.event.first && a(frame)? && b(frame)?))
            }
            ExprKind::And(a, b) => {
                let a = self.compile_bool(a);
                let b = self.instrument_branch(self.compile_bool(b));
                Box::new(move |frame| Ok(a(frame)? && b(frame)?))
            }
            ExprKind::Or(a, b) => {
                let a = self.compile_bool(a);
                let b = self.instrument_branch(self.compile_bool(b));
                Box::new(move |frame| Ok(a(frame)? || b(frame)?))
            }
            ExprKind::If(condition, yes, no) => {
                self.compile_if(condition, yes, no, |branch| self.compile_bool(branch))
            }
            ExprKind::Unary(Unary::Not, operand) => {
                let operand = self.compile_bool(operand);
                Box::new(move |frame| Ok(!operand(frame)?))
            }
            ExprKind::Unary(Unary::IsLeft, operand)
                if let Some(find) = self.try_compile_lookup(operand) =>
            {
                Box::new(move |frame| find.with_result(frame, |found| found.is_some()))
            }
            ExprKind::Unary(Unary::IsLeft, operand) => {
                let operand = self.compile_expr(operand);
                Box::new(move |frame| match operand(frame)? {
                    Value::Inl(_) => Ok(true),
                    Value::Inr(_) => Ok(false),
                    other => Err(open::open_value_error("a sum", &other)),
                })
            }
            ExprKind::Unary(Unary::IsEmpty, operand) => {
                let operand = self.compile_operand(operand);
                Box::new(move |frame| {
                    operand.with_value(frame, |_, value| match value {
                        Value::List(elements) | Value::Bag(elements) => Ok(elements.is_empty()),
                        other => Err(open::open_value_error("a list or bag", other)),
                    })
                })
            }
            ExprKind::Case(value, arms) => {
                let arms = arms
                    .iter()
                    .map(|(shape, arm)| (shape, self.instrument_branch(self.compile_bool(arm))));
                self.compile_match(value, arms.collect())
            }
            ExprKind::Binary(op, a, b) => self.compile_comparison(*op, expr, a, b),
            _ => {
                let value = self.compile_operand(expr);
                Box::new(move |frame| value.with_value(frame, |_, value| expect_bool(value)))
            }
        }
    }

    /// Compiles the binary test `op` on `a` and `b`: an ordering of integers, an equality, or
    /// membership in a bag.
    fn compile_comparison(&self, op: Binary, expr: &Expr, a: &Expr, b: &Expr) -> Code<bool> {
        let accepts: fn(Ordering) -> bool = match op {
            Binary::Less => Ordering::is_lt,
            Binary::Greater => Ordering::is_gt,
            Binary::AtMost => Ordering::is_le,
            Binary::AtLeast => Ordering::is_ge,
            Binary::Equal if a.ty == Ty::Int => Ordering::is_eq,
            Binary::Unequal if a.ty == Ty::Int => Ordering::is_ne,
            Binary::Equal => return self.compile_equality(expr, a, b, true),
            Binary::Unequal => return self.compile_equality(expr, a, b, false),
            Binary::Contains => return self.compile_bag_contains(expr, a, b),
            Binary::Add
            | Binary::Subtract
            | Binary::Multiply
            | Binary::Divide
            | Binary::Cons
            | Binary::Append => panic!("verified IR tests no number and no list"),
        };
        let accepted = [Ordering::Less, Ordering::Equal, Ordering::Greater].map(accepts);
        let a = self.compile_int_operand(a);
        let b = self.compile_int_operand(b);
        Box::new(move |frame| {
            let [less, equal, greater] = accepted;
            Ok(match a.evaluate(frame)?.cmp(&b.evaluate(frame)?) {
                Ordering::Less => less,
                Ordering::Equal => equal,
                Ordering::Greater => greater,
            })
        })
    }

    /// Compiles a test of whether `a` equals `b` if `wanted` is true, or differs from `b` if it is
    /// false.
    fn compile_equality(&self, expr: &Expr, a: &Expr, b: &Expr, wanted: bool) -> Code<bool> {
        let a = self.compile_operand(a);
        let b = self.compile_operand(b);
        let ill_typed = self.fault_at(FaultKind::IllTyped, expr.span);
        Box::new(move |frame| {
            a.with_both_values(&b, frame, |_, a, b| Ok(values_equal(a, b, &ill_typed)? == wanted))
        })
    }

    fn compile_bag_contains(&self, expr: &Expr, bag: &Expr, element: &Expr) -> Code<bool> {
        let bag = self.compile_operand(bag);
        let ill_typed = self.fault_at(FaultKind::IllTyped, expr.span);
        if element.kind == ExprKind::SelfLoc {
            return Box::new(move |frame| {
                bag.with_value(frame, |frame, bag| {
                    has_element(bag, &ManuallyDrop::new(Value::Loc(frame.loc)), &ill_typed)
                })
            });
        }
        let element = self.compile_operand(element);
        Box::new(move |frame| {
            bag.with_both_values(&element, frame, |_, bag, element| {
                has_element(bag, element, &ill_typed)
            })
        })
    }
}

#[inline(always)]
fn has_element(bag: &Value, element: &Value, ill_typed: &Fault) -> Result<bool, Fault> {
    let Value::Bag(elements) = bag else { return Err(open::unusable_value_error(bag, ill_typed)) };
    for other in elements.iter() {
        if values_equal(other, element, ill_typed)? {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Returns code that builds a record with `fields` from `parts`, or a tuple if there are no fields.
pub(super) fn product_code(fields: Option<Fields>, parts: Vec<Operand>) -> Code<Value> {
    Box::new(move |frame| {
        // The components of most products are collected on the stack.
        let fields = fields.as_ref();
        Ok(match &parts[..] {
            [a, b] => small_product(fields, [a.evaluate(frame)?, b.evaluate(frame)?]),
            [a, b, c] => {
                small_product(fields, [a.evaluate(frame)?, b.evaluate(frame)?, c.evaluate(frame)?])
            }
            [a, b, c, d] => {
                let all = [
                    a.evaluate(frame)?,
                    b.evaluate(frame)?,
                    c.evaluate(frame)?,
                    d.evaluate(frame)?,
                ];
                small_product(fields, all)
            }
            _ => {
                let mut values = Vec::with_capacity(parts.len());
                for part in &parts {
                    values.push(part.evaluate(frame)?);
                }
                Value::product(fields, values)
            }
        })
    })
}

/// Builds a record with `fields` from `values`, or a tuple if there are no fields.
#[inline(always)]
fn small_product<const N: usize>(fields: Option<&Fields>, values: [Value; N]) -> Value {
    match fields {
        Some(fields) => fields.with_array(values),
        None => Value::Tuple(Arc::new(values)),
    }
}

/// Compares `a` and `b`. Fails if they cannot be compared, and then records an open part in them as
/// needed.
#[inline]
fn values_equal(a: &Value, b: &Value, ill_typed: &Fault) -> Result<bool, Fault> {
    if let (Value::Loc(a), Value::Loc(b)) = (a, b) {
        return Ok(a == b);
    }
    a.equals(b).ok_or_else(|| {
        if open::request_open_part(a) {
            ill_typed.clone()
        } else {
            open::unusable_value_error(b, ill_typed)
        }
    })
}

fn constant_code(value: Value) -> Code<Value> {
    Box::new(move |_| Ok(fast_clone(&value)))
}

/// Whether an expression computes an integer from integers.
fn is_arithmetic(kind: &ExprKind) -> bool {
    matches!(
        kind,
        ExprKind::Unary(Unary::Negate, _)
            | ExprKind::Binary(
                Binary::Add | Binary::Subtract | Binary::Multiply | Binary::Divide,
                ..
            )
    )
}
