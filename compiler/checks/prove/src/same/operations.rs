//! The operators and primitives of the IR on symbolic values.
//!
//! Integers have no bounds: each step without an overflow has the same result.

use evc_ir::{Binary, MachineId, MessageId, Primitive, Ty, Unary};

use crate::claim::Translated;
use crate::context::entry;
use crate::same::symbolic::{Approximation, Direction, Encoder, Function, UNROLLED, Value};
use crate::term::Term;

/// An argument of an operation.
pub(super) struct Operand<'t, 'a> {
    pub(super) ty: &'t Ty,
    pub(super) value: Value<'a>,
}

impl<'a> Encoder<'a> {
    pub(super) fn unit(&mut self) -> Term {
        self.context.constructors(&Ty::Unit)[0].build([])
    }

    /// The terms of some arguments.
    pub(super) fn terms(&mut self, args: &[Operand<'_, 'a>]) -> Translated<Vec<Term>> {
        args.iter().map(|arg| self.term(&arg.value, arg.ty)).collect()
    }

    /// The result of an uninterpreted operation.
    pub(super) fn named(
        &mut self,
        name: &str,
        args: &[Operand<'_, 'a>],
        ty: &Ty,
    ) -> Translated<Value<'a>> {
        let terms = self.terms(args)?;
        let typed: Vec<(&Ty, &Term)> = args.iter().map(|arg| arg.ty).zip(&terms).collect();
        Ok(Value::Term(ty.clone(), self.uninterpreted(name, &typed, ty)))
    }

    /// A function applied to an argument.
    pub(super) fn call(&mut self, function: &Value<'a>, arg: &Value<'a>) -> Translated<Value<'a>> {
        match function {
            Value::Function(function) => function(self, arg.clone()),
            Value::Choice(condition, yes, no) => {
                self.branch(condition, |this| this.call(yes, arg), |this| this.call(no, arg))
            }
            Value::Term(ty @ Ty::Function(from, to), function) => {
                let arg = self.term(arg, from)?;
                let result = self.function("apply", &[(ty, function), (from, &arg)], to);
                Ok(Value::Term((**to).clone(), result))
            }
            _ => panic!("only functions are applied"),
        }
    }

    /// A message. If two such terms differ in a model, so do their kinds, signatures or bodies.
    pub(super) fn message(
        &mut self,
        id: MessageId,
        body: &Value<'a>,
        is_signed: bool,
    ) -> Translated<Value<'a>> {
        let ty = &self.context.system[id].ty;
        let body = self.term(body, ty)?;
        let name = format!("message {} {is_signed}", id.index());
        Ok(Value::Term(Ty::Msg, self.function(&name, &[(ty, &body)], &Ty::Msg)))
    }

    /// A new machine of a kind; `None` is the kind of a sub-process for which no machine is known.
    /// Like a message, it is an opaque value: two are equal if their kinds and arguments are.
    pub(super) fn machine(
        &mut self,
        kind: Option<MachineId>,
        args: &[Operand<'_, 'a>],
    ) -> Translated<Value<'a>> {
        let terms = self.terms(args)?;
        let typed: Vec<(&Ty, &Term)> = args.iter().map(|arg| arg.ty).zip(&terms).collect();
        let name = kind.map_or("no machine".to_owned(), |kind| format!("machine {}", kind.index()));
        Ok(Value::Term(Ty::Msg, self.function(&name, &typed, &Ty::Msg)))
    }

    /// Whether a sequence has no elements.
    pub(super) fn is_empty(&mut self, sequence: &Value<'a>) -> Translated<Term> {
        self.visit()?;
        let is_empty = match sequence {
            Value::Term(ty, term) => self.sequence(ty)[0].test(term),
            Value::One(_) => Term::new(false),
            Value::Joined(parts) => Term::all(
                parts.iter().map(|part| self.is_empty(part)).collect::<Translated<Vec<_>>>()?,
            ),
            Value::Choice(condition, yes, no) => {
                let yes = self.under(condition, |this| this.is_empty(yes))?;
                let no = self.under(&condition.not(), |this| this.is_empty(no))?;
                condition.choose(&yes, &no)
            }
            // A broadcast sends something for each element, so it is empty only without elements.
            Value::Each(ty, source, body) if self.is_never_empty(ty, body)? => {
                self.sequence(ty)[0].test(source)
            }
            _ => {
                let start = Value::bool(Term::new(true));
                let is_empty =
                    self.fold(Direction::Forward, sequence, &Ty::Bool, start, &|_, _, _| {
                        Ok(Value::bool(Term::new(false)))
                    })?;
                self.truth(&is_empty)?
            }
        };
        Ok(self.short(&Ty::Bool, is_empty))
    }

    /// Whether the body of a loop over a sequence of a type obviously gives at least one element.
    fn is_never_empty(&mut self, ty: &Ty, body: &Function<'a>) -> Translated<bool> {
        if self.approximation == Approximation::Under {
            return Ok(false);
        }
        let element = ty.element().expect("a loop goes over elements");
        self.for_any_argument(element, body, |this, result| Ok(this.is_empty(&result)?.is(false)))
    }

    /// Whether a sequence has an element that equals a value.
    pub(super) fn contains(
        &mut self,
        sequence: &Value<'a>,
        sought: &Operand<'_, 'a>,
    ) -> Translated<Term> {
        if let Value::Joined(parts) = sequence {
            let parts = parts.iter().map(|part| self.contains(part, sought));
            return Ok(Term::any(parts.collect::<Translated<Vec<_>>>()?));
        }
        let ty = sought.ty;
        let sought = self.term(&sought.value, ty)?;
        if let Value::Term(whole_ty, whole) = sequence
            && self.approximation == Approximation::Over
        {
            return Ok(self.function("contains", &[(whole_ty, whole), (ty, &sought)], &Ty::Bool));
        }
        let start = Value::bool(Term::new(false));
        let found =
            self.fold(Direction::Forward, sequence, &Ty::Bool, start, &|this, element, found| {
                let element = this.term(&element, ty)?;
                let found = this.truth(&found)?.or(&this.equal(ty, &element, &sought));
                Ok(this.value(&Ty::Bool, found))
            })?;
        self.truth(&found)
    }

    /// Whether two terms are equal in the sense of `=`.
    pub(super) fn equal(&mut self, ty: &Ty, one: &Term, other: &Term) -> Term {
        let identical = one.equals(other);
        if self.context.equality_is_identity(ty) {
            return identical;
        }
        identical.or(&self.uninterpreted("equal", &[(ty, one), (ty, other)], &Ty::Bool))
    }

    pub(super) fn unary(&mut self, operator: Unary, arg: Operand<'_, 'a>) -> Translated<Value<'a>> {
        Ok(match operator {
            Unary::Not => Value::bool(self.truth(&arg.value)?.not()),
            Unary::Negate => Value::int(Term::apply("-", [&self.term(&arg.value, arg.ty)?])),
            Unary::IsLeft => {
                let whole = self.term(&arg.value, arg.ty)?;
                Value::bool(self.context.constructors(arg.ty)[0].test(&whole))
            }
            Unary::IsEmpty => Value::bool(self.is_empty(&arg.value)?),
            // The type of a sequence matters only for its term.
            Unary::ToBag | Unary::ToList => arg.value,
            Unary::Payload(_) => panic!("only the generator of Rust gets partial places"),
            Unary::Field(at) => self.components(&arg.value).swap_remove(at as usize),
        })
    }

    pub(super) fn binary(
        &mut self,
        operator: Binary,
        args: [Operand<'_, 'a>; 2],
        ty: &Ty,
    ) -> Translated<Value<'a>> {
        let [left, right] = &args;
        let term = match operator {
            Binary::Add
            | Binary::Subtract
            | Binary::Multiply
            | Binary::Less
            | Binary::Greater
            | Binary::AtMost
            | Binary::AtLeast => Term::apply(operator.symbol(), &self.terms(&args)?),
            // The solver's division rounds down for a positive dividend, and ours toward zero.
            Binary::Divide => {
                let dividend = self.term(&left.value, ty)?;
                let divisor = self.term(&right.value, ty)?;
                self.restrict(&divisor.equals(&Term::int(0)).not());
                let quotient = Term::apply("div", [&Term::apply("abs", [&dividend]), &divisor]);
                let is_negative = Term::apply("<", [&dividend, &Term::int(0)]);
                is_negative.choose(&Term::apply("-", [&quotient]), &quotient)
            }
            Binary::Equal | Binary::Unequal => {
                let terms = self.terms(&args)?;
                let is_equal = self.equal(left.ty, &terms[0], &terms[1]);
                if operator == Binary::Equal { is_equal } else { is_equal.not() }
            }
            Binary::Contains => self.contains(&left.value, right)?,
            Binary::Cons => {
                let head = Value::one(left.value.clone());
                return Ok(Value::Joined([head, right.value.clone()].into()));
            }
            Binary::Append => return Ok(Value::Joined(args.map(|arg| arg.value).into())),
        };
        Ok(self.value(ty, term))
    }

    pub(super) fn primitive(
        &mut self,
        primitive: Primitive,
        args: &[Operand<'_, 'a>],
        ty: &Ty,
    ) -> Translated<Value<'a>> {
        // The map is the last argument, or else the result.
        let map = args.last().map_or(ty, |last| last.ty);
        match (primitive, map) {
            (Primitive::Length, _) => self.length(&args[0].value),
            (Primitive::Identical, _) => {
                // Different messages may have the same term in a model.
                self.restrict(&Term::new(self.context.equality_is_identity(args[0].ty)));
                let terms = self.terms(args)?;
                Ok(self.value(ty, terms[0].equals(&terms[1])))
            }
            (Primitive::FromUpto, _) if self.approximation == Approximation::Under => {
                let terms = self.terms(args)?;
                Ok(self.range(&terms[0], &terms[1]))
            }
            (
                Primitive::MapEmpty
                | Primitive::MapFind
                | Primitive::MapPut
                | Primitive::MapRemove
                | Primitive::MapSize
                | Primitive::MapEntries,
                Ty::Map(key, value),
            ) if self.context.equality_is_identity(key) => {
                self.on_array(primitive, args, key, value, ty)
            }
            _ => self.named(primitive.name(), args, ty),
        }
    }

    fn length(&mut self, sequence: &Value<'a>) -> Translated<Value<'a>> {
        if let Value::Term(ty, term) = sequence
            && self.approximation == Approximation::Over
        {
            let length = self.function("length", &[(ty, term)], &Ty::Int);
            let is_empty = self.is_empty(sequence)?;
            return Ok(self.count(&is_empty, &length));
        }
        let start = Value::int(Term::int(0));
        self.fold(Direction::Forward, sequence, &Ty::Int, start, &|this, _, count| {
            let count = this.term(&count, &Ty::Int)?;
            Ok(this.value(&Ty::Int, Term::apply("+", [&count, &Term::int(1)])))
        })
    }

    /// A number of elements: 0 if there are none, and otherwise any positive number.
    fn count(&mut self, is_empty: &Term, unknown: &Term) -> Value<'a> {
        let positive = Term::apply("+", [&Term::apply("abs", [unknown]), &Term::int(1)]);
        self.value(&Ty::Int, is_empty.choose(&Term::int(0), &positive))
    }

    /// The integers from `from` up to `upto`, in the models in which this range is short.
    fn range(&mut self, from: &Term, upto: &Term) -> Value<'a> {
        let number = |at: usize| Term::apply("+", [from, &Term::new(at)]);
        self.restrict(&Term::apply("<=", [upto, &number(UNROLLED)]));
        let elements = (0..UNROLLED).map(|at| {
            let is_inside = Term::apply("<", [&number(at), upto]);
            self.choose(&is_inside, Value::one(Value::int(number(at))), Value::empty())
        });
        Value::Joined(elements.collect())
    }

    /// An operation on a map that is an array of optional values.
    fn on_array(
        &mut self,
        primitive: Primitive,
        args: &[Operand<'_, 'a>],
        key_ty: &Ty,
        value_ty: &Ty,
        ty: &Ty,
    ) -> Translated<Value<'a>> {
        let map_ty = Ty::Map(key_ty.clone().into(), value_ty.clone().into());
        let options = self.context.constructors(&entry(value_ty));
        let found = &options[0];
        let absent = options[1].build([&self.unit()]);
        let empty = Term::constant_array(&self.context.sort(&map_ty), &absent);
        let term = match (primitive, &self.terms(args)?[..]) {
            (Primitive::MapEmpty, []) => empty,
            (Primitive::MapFind, [key, map]) => Term::apply("select", [map, key]),
            (Primitive::MapPut, [key, value, map]) => {
                Term::apply("store", [map, key, &found.build([value])])
            }
            (Primitive::MapRemove, [key, map]) => Term::apply("store", [map, key, &absent]),
            // The order of keys is unknown, so these models have at most one key.
            (_, [map]) if self.approximation == Approximation::Under => {
                let key = self.function("only key", &[(&map_ty, map)], key_ty);
                let only = Term::apply("select", [map, &key]);
                self.restrict(&map.equals(&Term::apply("store", [&empty, &key, &only])));
                let value = self.value(value_ty, found.field(0, &only));
                let mut parts = vec![Value::Term(key_ty.clone(), key)];
                // Products are flat, unless the value has an abstract type.
                match ty.element().and_then(Ty::components) {
                    Some([_, _, _, ..]) => parts.extend(self.components(&value)),
                    _ => parts.push(value),
                }
                let one = Value::one(Value::Tuple(parts.into()));
                let entries = self.choose(&found.test(&only), one, Value::empty());
                let is_size = primitive == Primitive::MapSize;
                return if is_size { self.length(&entries) } else { Ok(entries) };
            }
            (Primitive::MapSize, [map]) => {
                let size = self.function("size", &[(&map_ty, map)], ty);
                return Ok(self.count(&map.equals(&empty), &size));
            }
            _ => return self.named(primitive.name(), args, ty),
        };
        Ok(self.value(ty, term))
    }
}
