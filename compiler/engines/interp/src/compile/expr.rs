//! Compiles expressions.

use std::cmp::Ordering;
use std::mem::ManuallyDrop;
use std::sync::Arc;

use evc_ir::{Binary, Expr, ExprKind, Pat, Reason, Ty, Unary};
use evc_runtime::record::Fields;
use evc_runtime::{Fault, FaultKind, Loc, Tok, Value};

use super::operand::{Operand, Place};
use super::{Code, Compiler};
use crate::execution::{copy, open};

/// The integer in a value. The verifier guarantees that it is one.
#[inline(always)]
pub(super) fn int(value: &Value) -> Result<i64, Fault> {
    match value {
        Value::Int(value) => Ok(*value),
        other => Err(open::instead_of("an integer", other)),
    }
}

/// The location in a value. The verifier guarantees that it is one.
#[inline(always)]
pub(super) fn loc(value: &Value) -> Result<Loc, Fault> {
    match value {
        Value::Loc(loc) => Ok(*loc),
        other => Err(open::instead_of("a location", other)),
    }
}

fn truth(value: &Value) -> Result<bool, Fault> {
    match value {
        Value::Bool(value) => Ok(*value),
        other => Err(open::instead_of("a boolean", other)),
    }
}

/// The value of a literal.
fn literal(kind: &ExprKind) -> Option<Value> {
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
    /// An expression of any type.
    #[deny(clippy::wildcard_enum_match_arm)]
    pub fn expr(&self, expr: &Expr) -> Code<Value> {
        if expr.ty == Ty::Int && is_arithmetic(&expr.kind) {
            let number = self.int(expr);
            return Box::new(move |frame| Ok(Value::Int(number(frame)?)));
        }
        if let Some(value) = literal(&expr.kind) {
            return constant(value);
        }
        match &expr.kind {
            ExprKind::SelfLoc => Box::new(|frame| Ok(Value::Loc(frame.loc))),
            _ if let Some(place) = Place::of(expr) => {
                Box::new(move |frame| Ok(copy(place.read(frame))))
            }
            ExprKind::Lazy(id) => {
                let id = *id;
                Box::new(move |frame| frame.lazy(id))
            }
            ExprKind::Tuple(parts) => {
                let parts = parts.iter().map(|part| self.operand(part)).collect();
                product(expr.ty.fields().map(Fields::new), parts)
            }
            ExprKind::Unary(Unary::Field(at), record) => self.field(record, *at as usize),
            ExprKind::List(parts) | ExprKind::Bag(parts) if parts.is_empty() => {
                let is_list = matches!(expr.ty, Ty::List(_));
                constant(if is_list { Value::list([]) } else { Value::bag([]) })
            }
            ExprKind::List(_)
            | ExprKind::Bag(_)
            | ExprKind::Each(..)
            | ExprKind::Binary(Binary::Append | Binary::Cons, ..) => self.collection(expr),
            ExprKind::Inl(part) => self.wrapped(part, Value::Inl),
            ExprKind::Inr(part) => self.wrapped(part, Value::Inr),
            ExprKind::Data(name, part) => {
                let name = Tok::new(name);
                self.wrapped(part, move |part| Value::Data(name.clone(), part))
            }
            ExprKind::Message(id, body, signed) => self.message(id.index(), body, *signed),
            ExprKind::Case(value, arms) => {
                let arms = arms.iter().map(|(shape, arm)| (shape, self.branch(self.expr(arm))));
                self.choice(value, arms.collect())
            }
            ExprKind::Let(pat, value, body) => self.binding(pat, value, || self.expr(body)),
            ExprKind::If(condition, yes, no) => {
                self.conditional(condition, yes, no, |branch| self.expr(branch))
            }
            ExprKind::Unary(op @ (Unary::ToBag | Unary::ToList), list) => {
                self.reordered(*op, expr, list)
            }
            ExprKind::Fold(fold) => self.fold(expr, fold),
            ExprKind::Primitive(primitive, args) => self.primitive(expr, *primitive, args),
            ExprKind::Invoke(id, args) => self.invoke(expr, *id, args),
            ExprKind::Lambda(pat, body) => self.lambda(expr, pat, body),
            ExprKind::Call(function, argument) => self.call(expr, function, argument),
            ExprKind::Fault(reason) => self.faulting(expr, reason),
            // The arms above leave only those of these forms that have the type `Bool`.
            ExprKind::Unit
            | ExprKind::Bool(_)
            | ExprKind::Int(_)
            | ExprKind::Real(_)
            | ExprKind::Str(_)
            | ExprKind::Tok(_)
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
                let test = self.test(expr);
                Box::new(move |frame| Ok(Value::Bool(test(frame)?)))
            }
        }
    }

    /// A `let`, whose body `compile` compiles.
    pub(super) fn binding<T: 'static>(
        &self,
        pat: &Pat,
        value: &Expr,
        compile: impl FnOnce() -> Code<T>,
    ) -> Code<T> {
        let pat = pat.clone();
        let value = self.expr(value);
        let body = compile();
        Box::new(move |frame| {
            let value = value(frame)?;
            frame.bind_owned(&pat, value);
            body(frame)
        })
    }

    /// An `if`, whose branches `compile` compiles.
    pub(super) fn conditional<T: 'static>(
        &self,
        condition: &Expr,
        yes: &Expr,
        no: &Expr,
        compile: impl Fn(&Expr) -> Code<T>,
    ) -> Code<T> {
        let condition = self.test(condition);
        let yes = self.branch(compile(yes));
        let no = self.branch(compile(no));
        Box::new(move |frame| if condition(frame)? { yes(frame) } else { no(frame) })
    }

    /// An expression as an operand.
    pub(super) fn operand(&self, expr: &Expr) -> Operand {
        Place::of(expr).map_or_else(|| Operand::Computed(self.expr(expr)), Operand::Place)
    }

    /// The field of a record at a place.
    fn field(&self, record: &Expr, at: usize) -> Code<Value> {
        let record = self.operand(record);
        Box::new(move |frame| {
            record.inspect(frame, |_, record| {
                match record.components().and_then(|fields| fields.get(at)) {
                    Some(field) => Ok(copy(field)),
                    None => Err(open::instead_of("a record", record)),
                }
            })
        })
    }

    fn message(&self, index: usize, body: &Expr, authentic: bool) -> Code<Value> {
        let body = self.expr(body);
        Box::new(move |frame| {
            let body = body(frame)?;
            let header = frame.event.compiled.headers.get(index).cloned();
            let header = header.expect("verified IR names messages");
            Ok(Value::Msg(Arc::new(evc_runtime::value::Msg { header, body, authentic })))
        })
    }

    /// Converts a list to a bag, or a bag to a list. The elements stay the same.
    fn reordered(&self, op: Unary, expr: &Expr, inner: &Expr) -> Code<Value> {
        let inner = self.expr(inner);
        let ill_typed = self.fault(FaultKind::IllTyped, expr.span);
        let to_bag = op == Unary::ToBag;
        Box::new(move |frame| match inner(frame)? {
            Value::List(elements) | Value::Bag(elements) if to_bag => Ok(Value::Bag(elements)),
            Value::List(elements) | Value::Bag(elements) => Ok(Value::List(elements)),
            other => Err(open::unusable(&other, &ill_typed)),
        })
    }

    fn wrapped(
        &self,
        part: &Expr,
        wrap: impl Fn(Arc<Value>) -> Value + Send + Sync + 'static,
    ) -> Code<Value> {
        let part = self.expr(part);
        Box::new(move |frame| Ok(wrap(Arc::new(part(frame)?))))
    }

    /// An expression without a value: a fault.
    fn faulting(&self, expr: &Expr, reason: &Reason) -> Code<Value> {
        let kind = match reason {
            Reason::Raised(text) => {
                let text = self.expr(text);
                let site = self.site(expr.span);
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
        let fault = self.fault(kind, expr.span);
        Box::new(move |_| Err(fault.clone()))
    }

    /// An expression of type `Bool`.
    pub fn test(&self, expr: &Expr) -> Code<bool> {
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
            ExprKind::And(a, b) if b.needs_first() && !a.may_fault() => {
                let a = self.test(a);
                let b = self.branch(self.test(b));
                Box::new(move |frame| Ok(frame.event.first && a(frame)? && b(frame)?))
            }
            ExprKind::And(a, b) => {
                let a = self.test(a);
                let b = self.branch(self.test(b));
                Box::new(move |frame| Ok(a(frame)? && b(frame)?))
            }
            ExprKind::Or(a, b) => {
                let a = self.test(a);
                let b = self.branch(self.test(b));
                Box::new(move |frame| Ok(a(frame)? || b(frame)?))
            }
            ExprKind::If(condition, yes, no) => {
                self.conditional(condition, yes, no, |branch| self.test(branch))
            }
            ExprKind::Unary(Unary::Not, operand) => {
                let operand = self.test(operand);
                Box::new(move |frame| Ok(!operand(frame)?))
            }
            ExprKind::Unary(Unary::IsLeft, operand) if let Some(find) = self.lookup(operand) => {
                Box::new(move |frame| find.inspect(frame, |found| found.is_some()))
            }
            ExprKind::Unary(Unary::IsLeft, operand) => {
                let operand = self.expr(operand);
                Box::new(move |frame| match operand(frame)? {
                    Value::Inl(_) => Ok(true),
                    Value::Inr(_) => Ok(false),
                    other => Err(open::instead_of("a sum", &other)),
                })
            }
            ExprKind::Unary(Unary::IsEmpty, operand) => {
                let operand = self.operand(operand);
                Box::new(move |frame| {
                    operand.inspect(frame, |_, value| match value {
                        Value::List(elements) | Value::Bag(elements) => Ok(elements.is_empty()),
                        other => Err(open::instead_of("a list or bag", other)),
                    })
                })
            }
            ExprKind::Case(value, arms) => {
                let arms = arms.iter().map(|(shape, arm)| (shape, self.branch(self.test(arm))));
                self.choice(value, arms.collect())
            }
            ExprKind::Binary(op, a, b) => self.comparison(*op, expr, a, b),
            _ => {
                let value = self.operand(expr);
                Box::new(move |frame| value.inspect(frame, |_, value| truth(value)))
            }
        }
    }

    fn comparison(&self, op: Binary, expr: &Expr, a: &Expr, b: &Expr) -> Code<bool> {
        let accepts: fn(Ordering) -> bool = match op {
            Binary::Less => Ordering::is_lt,
            Binary::Greater => Ordering::is_gt,
            Binary::AtMost => Ordering::is_le,
            Binary::AtLeast => Ordering::is_ge,
            Binary::Equal if a.ty == Ty::Int => Ordering::is_eq,
            Binary::Unequal if a.ty == Ty::Int => Ordering::is_ne,
            Binary::Equal => return self.equality(expr, a, b, true),
            Binary::Unequal => return self.equality(expr, a, b, false),
            Binary::Contains => return self.contains(expr, a, b),
            Binary::Add
            | Binary::Subtract
            | Binary::Multiply
            | Binary::Divide
            | Binary::Cons
            | Binary::Append => panic!("verified IR tests no number and no list"),
        };
        let accepted = [Ordering::Less, Ordering::Equal, Ordering::Greater].map(accepts);
        let a = self.number(a);
        let b = self.number(b);
        Box::new(move |frame| {
            let [less, equal, greater] = accepted;
            Ok(match a.value(frame)?.cmp(&b.value(frame)?) {
                Ordering::Less => less,
                Ordering::Equal => equal,
                Ordering::Greater => greater,
            })
        })
    }

    fn equality(&self, expr: &Expr, a: &Expr, b: &Expr, wanted: bool) -> Code<bool> {
        let a = self.operand(a);
        let b = self.operand(b);
        let ill_typed = self.fault(FaultKind::IllTyped, expr.span);
        Box::new(move |frame| {
            a.inspect_with(&b, frame, |_, a, b| Ok(equal(a, b, &ill_typed)? == wanted))
        })
    }

    fn contains(&self, expr: &Expr, bag: &Expr, element: &Expr) -> Code<bool> {
        let bag = self.operand(bag);
        let ill_typed = self.fault(FaultKind::IllTyped, expr.span);
        if element.kind == ExprKind::SelfLoc {
            return Box::new(move |frame| {
                bag.inspect(frame, |frame, bag| {
                    has_element(bag, &ManuallyDrop::new(Value::Loc(frame.loc)), &ill_typed)
                })
            });
        }
        let element = self.operand(element);
        Box::new(move |frame| {
            bag.inspect_with(&element, frame, |_, bag, element| {
                has_element(bag, element, &ill_typed)
            })
        })
    }
}

#[inline(always)]
fn has_element(bag: &Value, element: &Value, ill_typed: &Fault) -> Result<bool, Fault> {
    let Value::Bag(elements) = bag else { return Err(open::unusable(bag, ill_typed)) };
    for other in elements.iter() {
        if equal(other, element, ill_typed)? {
            return Ok(true);
        }
    }
    Ok(false)
}

/// A tuple, or a record with these fields.
pub(super) fn product(fields: Option<Fields>, parts: Vec<Operand>) -> Code<Value> {
    Box::new(move |frame| {
        // The components of most products are collected on the stack.
        let fields = fields.as_ref();
        Ok(match &parts[..] {
            [a, b] => small_product(fields, [a.value(frame)?, b.value(frame)?]),
            [a, b, c] => small_product(fields, [a.value(frame)?, b.value(frame)?, c.value(frame)?]),
            [a, b, c, d] => {
                let all = [a.value(frame)?, b.value(frame)?, c.value(frame)?, d.value(frame)?];
                small_product(fields, all)
            }
            _ => {
                let mut values = Vec::with_capacity(parts.len());
                for part in &parts {
                    values.push(part.value(frame)?);
                }
                Value::product(fields, values)
            }
        })
    })
}

/// A tuple, or a record with these fields.
#[inline(always)]
fn small_product<const N: usize>(fields: Option<&Fields>, values: [Value; N]) -> Value {
    match fields {
        Some(fields) => fields.with_array(values),
        None => Value::Tuple(Arc::new(values)),
    }
}

#[inline]
fn equal(a: &Value, b: &Value, ill_typed: &Fault) -> Result<bool, Fault> {
    if let (Value::Loc(a), Value::Loc(b)) = (a, b) {
        return Ok(a == b);
    }
    a.equals(b).ok_or_else(|| {
        if open::wants(a) { ill_typed.clone() } else { open::unusable(b, ill_typed) }
    })
}

fn constant(value: Value) -> Code<Value> {
    Box::new(move |_| Ok(copy(&value)))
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
