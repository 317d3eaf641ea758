//! The operators and primitives of the IR on symbolic values.
//!
//! Integers have no bounds: each step without an overflow has the same result.

use evc_ir::{Binary, MachineId, MessageId, Primitive, Ty, Unary};

use crate::claim::Translated;
use crate::logic::context::map_entry_type;
use crate::logic::term::Term;
use crate::same::symbolic::{Approximation, Direction, Encoder, Function, UNROLLED, Value};

/// An argument of an operation.
pub(super) struct Operand<'t, 'a> {
    pub(super) ty: &'t Ty,
    pub(super) value: Value<'a>,
}

impl<'a> Encoder<'a> {
    pub(super) fn unit_term(&mut self) -> Term {
        self.context.constructors(&Ty::Unit)[0].build([])
    }

    /// Converts each of `args` to a term.
    pub(super) fn operand_terms(&mut self, args: &[Operand<'_, 'a>]) -> Translated<Vec<Term>> {
        args.iter().map(|arg| self.term_of(&arg.value, arg.ty)).collect()
    }

    /// Applies the uninterpreted operation called `name` to `args`, and returns a result of type
    /// `ty`.
    pub(super) fn apply_unmodelled_operation(
        &mut self,
        name: &str,
        args: &[Operand<'_, 'a>],
        ty: &Ty,
    ) -> Translated<Value<'a>> {
        let terms = self.operand_terms(args)?;
        let typed: Vec<(&Ty, &Term)> = args.iter().map(|arg| arg.ty).zip(&terms).collect();
        Ok(Value::Term(ty.clone(), self.apply_uninterpreted(name, &typed, ty)))
    }

    /// Applies the symbolic `function` to `arg`.
    pub(super) fn call_function_value(
        &mut self,
        function: &Value<'a>,
        arg: &Value<'a>,
    ) -> Translated<Value<'a>> {
        match function {
            Value::Function(function) => function(self, arg.clone()),
            Value::Choice(condition, yes, no) => self.eval_conditional(
                condition,
                |this| this.call_function_value(yes, arg),
                |this| this.call_function_value(no, arg),
            ),
            Value::Term(ty @ Ty::Function(from, to), function) => {
                let arg = self.term_of(arg, from)?;
                let result =
                    self.apply_named_function("apply", &[(ty, function), (from, &arg)], to);
                Ok(Value::Term((**to).clone(), result))
            }
            _ => panic!("only functions are applied"),
        }
    }

    /// Builds the opaque value for the message `id` with this `body`. If two such terms differ in a
    /// model, so do their kinds, signatures or bodies.
    pub(super) fn message_value(
        &mut self,
        id: MessageId,
        body: &Value<'a>,
        is_signed: bool,
    ) -> Translated<Value<'a>> {
        let ty = &self.context.system[id].ty;
        let body = self.term_of(body, ty)?;
        let name = format!("message {} {is_signed}", id.index());
        Ok(Value::Term(Ty::Msg, self.apply_named_function(&name, &[(ty, &body)], &Ty::Msg)))
    }

    /// Builds the opaque value for a new machine of this `kind`; `None` means a sub-process for
    /// which no machine is known. As with messages, two such values are equal if their kinds and
    /// arguments are.
    pub(super) fn machine_value(
        &mut self,
        kind: Option<MachineId>,
        args: &[Operand<'_, 'a>],
    ) -> Translated<Value<'a>> {
        let terms = self.operand_terms(args)?;
        let typed: Vec<(&Ty, &Term)> = args.iter().map(|arg| arg.ty).zip(&terms).collect();
        let name = kind.map_or("no machine".to_owned(), |kind| format!("machine {}", kind.index()));
        Ok(Value::Term(Ty::Msg, self.apply_named_function(&name, &typed, &Ty::Msg)))
    }

    /// Returns the formula that `sequence` has no elements.
    pub(super) fn encode_is_empty(&mut self, sequence: &Value<'a>) -> Translated<Term> {
        self.count_visit()?;
        let is_empty = match sequence {
            Value::Term(ty, term) => self.sequence_constructors(ty)[0].test_term(term),
            Value::One(_) => Term::new(false),
            Value::Joined(parts) => Term::all(
                parts
                    .iter()
                    .map(|part| self.encode_is_empty(part))
                    .collect::<Translated<Vec<_>>>()?,
            ),
            Value::Choice(condition, yes, no) => {
                let yes = self.under_condition(condition, |this| this.encode_is_empty(yes))?;
                let no = self.under_condition(&condition.not(), |this| this.encode_is_empty(no))?;
                condition.if_then_else(&yes, &no)
            }
            // A loop such as a broadcast yields something for each element, so it is empty only if
            // its source is empty.
            Value::Each(ty, source, body) if self.is_never_empty(ty, body)? => {
                self.sequence_constructors(ty)[0].test_term(source)
            }
            _ => {
                let start = Value::bool(Term::new(true));
                let is_empty = self.fold_sequence(
                    Direction::Forward,
                    sequence,
                    &Ty::Bool,
                    start,
                    &|_, _, _| Ok(Value::bool(Term::new(false))),
                )?;
                self.bool_term(&is_empty)?
            }
        };
        Ok(self.name_if_long(&Ty::Bool, is_empty))
    }

    /// Returns whether `body`, the body of a loop over a sequence of type `ty`, obviously yields at
    /// least one element in each iteration.
    fn is_never_empty(&mut self, ty: &Ty, body: &Function<'a>) -> Translated<bool> {
        if self.approximation == Approximation::Under {
            return Ok(false);
        }
        let element = ty.element_type().expect("a loop goes over elements");
        self.for_any_argument(element, body, |this, result| {
            Ok(this.encode_is_empty(&result)?.is_literal(false))
        })
    }

    /// Returns the formula that `sequence` contains an element equal to `sought`.
    pub(super) fn encode_contains(
        &mut self,
        sequence: &Value<'a>,
        sought: &Operand<'_, 'a>,
    ) -> Translated<Term> {
        if let Value::Joined(parts) = sequence {
            let parts = parts.iter().map(|part| self.encode_contains(part, sought));
            return Ok(Term::any(parts.collect::<Translated<Vec<_>>>()?));
        }
        let ty = sought.ty;
        let sought = self.term_of(&sought.value, ty)?;
        if let Value::Term(whole_ty, whole) = sequence
            && self.approximation == Approximation::Over
        {
            return Ok(self.apply_named_function(
                "contains",
                &[(whole_ty, whole), (ty, &sought)],
                &Ty::Bool,
            ));
        }
        let start = Value::bool(Term::new(false));
        let found = self.fold_sequence(
            Direction::Forward,
            sequence,
            &Ty::Bool,
            start,
            &|this, element, found| {
                let element = this.term_of(&element, ty)?;
                let found =
                    this.bool_term(&found)?.or(&this.encode_equality(ty, &element, &sought));
                Ok(this.value_from_term(&Ty::Bool, found))
            },
        )?;
        self.bool_term(&found)
    }

    /// Returns the formula that `one` and `other` are equal in the sense of evml's `=`.
    pub(super) fn encode_equality(&mut self, ty: &Ty, one: &Term, other: &Term) -> Term {
        let identical = one.equals(other);
        if self.context.equality_is_identity(ty) {
            return identical;
        }
        identical.or(&self.apply_uninterpreted("equal", &[(ty, one), (ty, other)], &Ty::Bool))
    }

    pub(super) fn apply_unary(
        &mut self,
        operator: Unary,
        arg: Operand<'_, 'a>,
    ) -> Translated<Value<'a>> {
        Ok(match operator {
            Unary::Not => Value::bool(self.bool_term(&arg.value)?.not()),
            Unary::Negate => Value::int(Term::apply("-", [&self.term_of(&arg.value, arg.ty)?])),
            Unary::IsLeft => {
                let whole = self.term_of(&arg.value, arg.ty)?;
                Value::bool(self.context.constructors(arg.ty)[0].test_term(&whole))
            }
            Unary::IsEmpty => Value::bool(self.encode_is_empty(&arg.value)?),
            // The type of a sequence matters only for its term.
            Unary::ToBag | Unary::ToList => arg.value,
            Unary::Payload(_) => panic!("only the generator of Rust gets partial places"),
            Unary::Field(at) => self.components(&arg.value).swap_remove(at as usize),
        })
    }

    pub(super) fn apply_binary(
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
            | Binary::AtLeast => Term::apply(operator.symbol(), &self.operand_terms(&args)?),
            // SMT `div` rounds toward zero, as evml does, only if the dividend is not negative.
            Binary::Divide => {
                let dividend = self.term_of(&left.value, ty)?;
                let divisor = self.term_of(&right.value, ty)?;
                self.restrict_models(&divisor.equals(&Term::int(0)).not());
                let quotient = Term::apply("div", [&Term::apply("abs", [&dividend]), &divisor]);
                let is_negative = Term::apply("<", [&dividend, &Term::int(0)]);
                is_negative.if_then_else(&Term::apply("-", [&quotient]), &quotient)
            }
            Binary::Equal | Binary::Unequal => {
                let terms = self.operand_terms(&args)?;
                let is_equal = self.encode_equality(left.ty, &terms[0], &terms[1]);
                if operator == Binary::Equal { is_equal } else { is_equal.not() }
            }
            Binary::Contains => self.encode_contains(&left.value, right)?,
            Binary::Cons => {
                let head = Value::one(left.value.clone());
                return Ok(Value::Joined([head, right.value.clone()].into()));
            }
            Binary::Append => return Ok(Value::Joined(args.map(|arg| arg.value).into())),
        };
        Ok(self.value_from_term(ty, term))
    }

    pub(super) fn apply_primitive(
        &mut self,
        primitive: Primitive,
        args: &[Operand<'_, 'a>],
        ty: &Ty,
    ) -> Translated<Value<'a>> {
        // The map is the last argument, or else the result.
        let map = args.last().map_or(ty, |last| last.ty);
        match (primitive, map) {
            (Primitive::Length, _) => self.encode_length(&args[0].value),
            (Primitive::Identical, _) => {
                // Different messages may have the same term in a model.
                self.restrict_models(&Term::new(self.context.equality_is_identity(args[0].ty)));
                let terms = self.operand_terms(args)?;
                Ok(self.value_from_term(ty, terms[0].equals(&terms[1])))
            }
            (Primitive::FromUpto, _) if self.approximation == Approximation::Under => {
                let terms = self.operand_terms(args)?;
                Ok(self.unrolled_range(&terms[0], &terms[1]))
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
                self.apply_map_primitive(primitive, args, key, value, ty)
            }
            _ => self.apply_unmodelled_operation(primitive.name(), args, ty),
        }
    }

    fn encode_length(&mut self, sequence: &Value<'a>) -> Translated<Value<'a>> {
        if let Value::Term(ty, term) = sequence
            && self.approximation == Approximation::Over
        {
            let length = self.apply_named_function("length", &[(ty, term)], &Ty::Int);
            let is_empty = self.encode_is_empty(sequence)?;
            return Ok(self.abstract_size(&is_empty, &length));
        }
        let start = Value::int(Term::int(0));
        self.fold_sequence(Direction::Forward, sequence, &Ty::Int, start, &|this, _, count| {
            let count = this.term_of(&count, &Ty::Int)?;
            Ok(this.value_from_term(&Ty::Int, Term::apply("+", [&count, &Term::int(1)])))
        })
    }

    /// Returns the size of a collection: 0 if `is_empty` holds, and otherwise the positive number
    /// `abs(unknown) + 1`.
    fn abstract_size(&mut self, is_empty: &Term, unknown: &Term) -> Value<'a> {
        let positive = Term::apply("+", [&Term::apply("abs", [unknown]), &Term::int(1)]);
        self.value_from_term(&Ty::Int, is_empty.if_then_else(&Term::int(0), &positive))
    }

    /// Returns the integers from `from` up to but excluding `upto`, and restricts the models to
    /// those in which this range has at most `UNROLLED` elements.
    fn unrolled_range(&mut self, from: &Term, upto: &Term) -> Value<'a> {
        let number = |at: usize| Term::apply("+", [from, &Term::new(at)]);
        self.restrict_models(&Term::apply("<=", [upto, &number(UNROLLED)]));
        let elements = (0..UNROLLED).map(|at| {
            let is_inside = Term::apply("<", [&number(at), upto]);
            self.if_then_else(&is_inside, Value::one(Value::int(number(at))), Value::empty())
        });
        Value::Joined(elements.collect())
    }

    /// Applies the map operation `primitive` to a map that is encoded as an SMT array of optional
    /// values.
    fn apply_map_primitive(
        &mut self,
        primitive: Primitive,
        args: &[Operand<'_, 'a>],
        key_ty: &Ty,
        value_ty: &Ty,
        ty: &Ty,
    ) -> Translated<Value<'a>> {
        let map_ty = Ty::Map(key_ty.clone().into(), value_ty.clone().into());
        let options = self.context.constructors(&map_entry_type(value_ty));
        let found = &options[0];
        let absent = options[1].build([&self.unit_term()]);
        let empty = Term::constant_array(&self.context.sort_of(&map_ty), &absent);
        let term = match (primitive, &self.operand_terms(args)?[..]) {
            (Primitive::MapEmpty, []) => empty,
            (Primitive::MapFind, [key, map]) => Term::apply("select", [map, key]),
            (Primitive::MapPut, [key, value, map]) => {
                Term::apply("store", [map, key, &found.build([value])])
            }
            (Primitive::MapRemove, [key, map]) => Term::apply("store", [map, key, &absent]),
            // The order of keys is unknown, so these models have at most one key.
            (_, [map]) if self.approximation == Approximation::Under => {
                let key = self.apply_named_function("only key", &[(&map_ty, map)], key_ty);
                let only = Term::apply("select", [map, &key]);
                self.restrict_models(&map.equals(&Term::apply("store", [&empty, &key, &only])));
                let value = self.value_from_term(value_ty, found.select_field(0, &only));
                let mut parts = vec![Value::Term(key_ty.clone(), key)];
                // Products are flat, unless the value has an abstract type.
                match ty.element_type().and_then(Ty::components) {
                    Some([_, _, _, ..]) => parts.extend(self.components(&value)),
                    _ => parts.push(value),
                }
                let one = Value::one(Value::Tuple(parts.into()));
                let entries = self.if_then_else(&found.test_term(&only), one, Value::empty());
                let is_size = primitive == Primitive::MapSize;
                return if is_size { self.encode_length(&entries) } else { Ok(entries) };
            }
            (Primitive::MapSize, [map]) => {
                let size = self.apply_named_function("size", &[(&map_ty, map)], ty);
                return Ok(self.abstract_size(&map.equals(&empty), &size));
            }
            _ => return self.apply_unmodelled_operation(primitive.name(), args, ty),
        };
        Ok(self.value_from_term(ty, term))
    }
}
