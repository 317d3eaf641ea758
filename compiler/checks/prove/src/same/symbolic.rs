//! Symbolic values, and their terms. No term has a quantifier.
//!
//! A list or bag is treated as a sequence, because all engines keep the order in which a bag is
//! built. Each operation on a sequence is a fold, which follows the structure of the sequence as
//! far as that is known. So a loop over the result of another loop has the same term as the fused
//! loop. A fold over an unknown sequence is an uninterpreted function of its step, the sequence and
//! its initial state.

use std::collections::BTreeMap;
use std::rc::Rc;

use evc_base::Span;
use evc_ir::{System, Ty};

use crate::claim::{Translated, reject_claim};
use crate::logic::context::{Constructor, Context};
use crate::logic::term::Term;

/// Terms whose text has at least this length get a name.
const SHORT: usize = 40;

/// The maximum number of expressions and sequence parts that the encoding of one case may visit.
const VISITS_MAX: usize = 400_000;

/// The maximum number of long, named terms in one case. With more, the solver may need minutes.
const NAMES_MAX: usize = 3000;

/// The number of elements up to which a loop is unrolled.
pub(super) const UNROLLED: usize = 2;

/// A function of one argument.
pub(super) type Function<'a> =
    Rc<dyn Fn(&mut Encoder<'a>, Value<'a>) -> Translated<Value<'a>> + 'a>;

/// The step function of a fold. It takes an element and a state, and returns the next state.
pub(super) type Step<'s, 'a> =
    &'s dyn Fn(&mut Encoder<'a>, Value<'a>, Value<'a>) -> Translated<Value<'a>>;

/// A value: a term, or its structure as far as that is known.
#[derive(Clone)]
pub(super) enum Value<'a> {
    Term(Ty, Term),
    /// A tuple or a record.
    Tuple(Rc<[Value<'a>]>),
    /// A sequence of one element.
    One(Rc<Value<'a>>),
    /// The concatenation of sequences.
    Joined(Rc<[Value<'a>]>),
    /// A flat map: the concatenated results of the function for each element of the term, which has
    /// this type.
    Each(Ty, Term, Function<'a>),
    /// The first of two values if a condition holds, and otherwise the second.
    Choice(Term, Rc<Value<'a>>, Rc<Value<'a>>),
    Function(Function<'a>),
}

impl Value<'_> {
    /// The empty sequence.
    pub(super) fn empty() -> Self {
        Self::Joined([].into())
    }

    /// The sequence of one element.
    pub(super) fn one(element: Self) -> Self {
        Self::One(element.into())
    }

    pub(super) fn bool(term: Term) -> Self {
        Self::Term(Ty::Bool, term)
    }

    pub(super) fn int(term: Term) -> Self {
        Self::Term(Ty::Int, term)
    }
}

/// The approximation of operations that the solver has no theory for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Approximation {
    /// Such operations are uninterpreted. Each real step is a model, so proofs hold.
    Over,
    /// Loops are unrolled, and models that need more iterations are excluded. Each model is a real
    /// step.
    Under,
}

/// The order in which a fold takes the elements.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Direction {
    Forward,
    Backward,
}

/// A fold over an unknown sequence, or a function that is used as a value. Its step function is
/// encoded as a constant whose name contains the function's body.
#[derive(Clone, PartialEq, Eq)]
pub(super) struct Loop {
    /// Whether this is a function of one argument rather than the step of a fold.
    pub(super) is_closure: bool,
    /// The number of enclosing loops. Loops with the same depth and type use the same variables.
    pub(super) depth: usize,
    /// The type of its step.
    pub(super) ty: Ty,
    /// The constant that represents the step, a function of the element and the state.
    pub(super) step: Term,
    /// The result of the step for the loop's symbolic element and state.
    pub(super) body: Term,
    /// The path condition under which it is reached.
    pub(super) path: Term,
}

/// The encoder of the terms of one case.
pub(super) struct Encoder<'a> {
    pub(super) context: Context<'a>,
    pub(super) approximation: Approximation,
    /// The formulas that every query of the case assumes.
    pub(super) assumptions: Vec<Term>,
    /// The path condition of the evaluation.
    pub(super) path: Term,
    /// The span of the expression that is being evaluated.
    pub(super) span: Span,
    /// The loops so far, each after those that it depends on.
    pub(super) loops: Vec<Loop>,
    /// The number of expressions and sequence parts visited so far.
    visits: usize,
    /// The number of loops around the evaluation.
    depth: usize,
    /// The constants that name long terms. Equal computations therefore have equal texts.
    names: BTreeMap<Term, Term>,
}

impl<'a> Encoder<'a> {
    pub(super) fn new(system: &'a System, approximation: Approximation, span: Span) -> Self {
        Self {
            context: Context::new(system),
            approximation,
            assumptions: Vec::new(),
            path: Term::new(true),
            span,
            loops: Vec::new(),
            visits: 0,
            depth: 0,
            names: BTreeMap::new(),
        }
    }

    /// Counts a visit to an expression or to a part of a sequence, and rejects the step once it is
    /// too large. Sequences share their parts, so there can be far more visits than expressions.
    pub(super) fn count_visit(&mut self) -> Translated<()> {
        self.visits += 1;
        if self.visits > VISITS_MAX || self.names.len() > NAMES_MAX {
            return reject_claim(self.span, "a step is too large for this check");
        }
        Ok(())
    }

    /// Returns `term` itself if it is short, and otherwise a constant that is defined as `term`.
    pub(super) fn name_if_long(&mut self, ty: &Ty, term: Term) -> Term {
        if term.text().len() < SHORT {
            return term;
        }
        let define = |term: &Term| Term::new(self.context.define_function("value", &[], ty, term));
        self.names.entry(term).or_insert_with_key(define).clone()
    }

    /// Wraps `term` as a value of type `ty`, naming it if it is long.
    pub(super) fn value_from_term(&mut self, ty: &Ty, term: Term) -> Value<'a> {
        Value::Term(ty.clone(), self.name_if_long(ty, term))
    }

    /// Returns an uninterpreted constant of type `ty`. The same `name` and type always give the
    /// same constant.
    pub(super) fn named_constant(&mut self, name: &str, ty: &Ty) -> Term {
        Term::new(self.context.operation_symbol(name, &[], ty))
    }

    /// Applies the uninterpreted function called `name` to `args`. The same name and types always
    /// give the same function.
    pub(super) fn apply_named_function(
        &mut self,
        name: &str,
        args: &[(&Ty, &Term)],
        ty: &Ty,
    ) -> Term {
        let types: Vec<&Ty> = args.iter().map(|(ty, _)| *ty).collect();
        let symbol = self.context.operation_symbol(name, &types, ty);
        self.name_if_long(ty, Term::apply(symbol, args.iter().map(|(_, term)| *term)))
    }

    /// Applies an operation that the solver has no theory for, as an uninterpreted function. In an
    /// under-approximation, this also excludes the models that reach the operation.
    pub(super) fn apply_uninterpreted(
        &mut self,
        name: &str,
        args: &[(&Ty, &Term)],
        ty: &Ty,
    ) -> Term {
        self.restrict_models(&Term::new(false));
        self.apply_named_function(name, args, ty)
    }

    /// In an under-approximation, excludes the models that reach this point and violate
    /// `condition`.
    pub(super) fn restrict_models(&mut self, condition: &Term) {
        if self.approximation == Approximation::Under {
            self.assumptions.push(self.path.implies(condition));
        }
    }

    /// Calls `run` with `condition` added to the path condition.
    pub(super) fn under_condition<T>(
        &mut self,
        condition: &Term,
        run: impl FnOnce(&mut Self) -> T,
    ) -> T {
        let path = self.name_if_long(&Ty::Bool, self.path.and(condition));
        let outer = std::mem::replace(&mut self.path, path);
        let result = run(self);
        self.path = outer;
        result
    }

    /// Evaluates `if condition then yes else no`, each branch under its own path condition. If the
    /// condition is a literal, only one branch is evaluated.
    pub(super) fn eval_conditional(
        &mut self,
        condition: &Term,
        yes: impl FnOnce(&mut Self) -> Translated<Value<'a>>,
        no: impl FnOnce(&mut Self) -> Translated<Value<'a>>,
    ) -> Translated<Value<'a>> {
        if condition.is_literal(true) {
            return yes(self);
        }
        if condition.is_literal(false) {
            return no(self);
        }
        let yes = self.under_condition(condition, yes)?;
        let no = self.under_condition(&condition.not(), no)?;
        Ok(self.if_then_else(condition, yes, no))
    }

    /// Returns the value that is `yes` if `condition` holds, and `no` otherwise.
    pub(super) fn if_then_else(
        &mut self,
        condition: &Term,
        yes: Value<'a>,
        no: Value<'a>,
    ) -> Value<'a> {
        match (&yes, &no) {
            _ if condition.is_literal(true) => yes,
            _ if condition.is_literal(false) => no,
            (Value::Term(ty, one), Value::Term(other_ty, other)) if ty == other_ty => {
                self.value_from_term(ty, condition.if_then_else(one, other))
            }
            (Value::Tuple(_), _) | (_, Value::Tuple(_)) => {
                let these = self.components(&yes);
                let those = self.components(&no);
                assert_eq!(these.len(), those.len(), "both branches have one type");
                let both = these.into_iter().zip(those);
                Value::Tuple(both.map(|(yes, no)| self.if_then_else(condition, yes, no)).collect())
            }
            (Value::Joined(these), Value::Joined(those)) if these.len() + those.len() == 0 => yes,
            _ => Value::Choice(
                self.name_if_long(&Ty::Bool, condition.clone()),
                yes.into(),
                no.into(),
            ),
        }
    }

    /// Returns the components of `value`, which must be a tuple or a record.
    pub(super) fn components(&mut self, value: &Value<'a>) -> Vec<Value<'a>> {
        match value {
            Value::Tuple(parts) => parts.to_vec(),
            Value::Term(ty, whole) if ty.components().is_some() => {
                let tuple = &self.context.constructors(ty)[0];
                let fields = tuple.fields.iter().enumerate();
                fields
                    .map(|(at, ty)| self.value_from_term(ty, tuple.select_field(at, whole)))
                    .collect()
            }
            _ => panic!("only tuples and records have components"),
        }
    }

    /// Returns the constructors `nil` and `cons` of the list or bag type `ty`.
    pub(super) fn sequence_constructors(&mut self, ty: &Ty) -> [Constructor; 2] {
        assert!(ty.element_type().is_some(), "`{ty}` is no list or bag");
        let constructors = self.context.constructors(ty).try_into();
        constructors.ok().expect("a sequence has two constructors")
    }

    pub(super) fn bool_term(&mut self, value: &Value<'a>) -> Translated<Term> {
        self.term_of(value, &Ty::Bool)
    }

    /// Converts `value` to an SMT term of type `ty`.
    pub(super) fn term_of(&mut self, value: &Value<'a>, ty: &Ty) -> Translated<Term> {
        let term = match value {
            Value::Term(actual, term) if actual == ty => return Ok(term.clone()),
            Value::Function(function) => self.closure_term(function, ty)?,
            Value::Tuple(parts) => {
                let types = ty.components().expect("a tuple has the type of a tuple");
                assert_eq!(parts.len(), types.len(), "a tuple has a part for each component");
                let terms = parts.iter().zip(types).map(|(part, ty)| self.term_of(part, ty));
                let terms = terms.collect::<Translated<Vec<Term>>>()?;
                self.context.constructors(ty)[0].build(&terms)
            }
            Value::Choice(condition, yes, no) => {
                let yes = self.under_condition(condition, |this| this.term_of(yes, ty))?;
                let no = self.under_condition(&condition.not(), |this| this.term_of(no, ty))?;
                condition.if_then_else(&yes, &no)
            }
            Value::Term(..) | Value::One(_) | Value::Joined(_) | Value::Each(..) => {
                let [nil, cons] = self.sequence_constructors(ty);
                let start = Value::Term(ty.clone(), nil.build([]));
                let whole = self.fold_sequence(
                    Direction::Backward,
                    value,
                    ty,
                    start,
                    &|this, head, tail| {
                        let head = this.term_of(&head, &cons.fields[0])?;
                        let tail = this.term_of(&tail, ty)?;
                        Ok(this.value_from_term(ty, cons.build([&head, &tail])))
                    },
                )?;
                return self.term_of(&whole, ty);
            }
        };
        Ok(self.name_if_long(ty, term))
    }

    /// Encodes `function`, of type `ty`, as a constant whose name contains its body, and records it
    /// as a loop.
    fn closure_term(&mut self, function: &Function<'a>, ty: &Ty) -> Translated<Term> {
        let Ty::Function(from, to) = ty else { panic!("a function has the type of a function") };
        // Two such constants may differ in a model, although the functions are equal.
        self.restrict_models(&Term::new(false));
        let body =
            self.for_any_argument(from, function, |this, result| this.term_of(&result, to))?;
        let depth = self.depth;
        let step = self.named_constant(&format!("closure {depth} {body}"), ty);
        let path = self.path.clone();
        self.add_loop(Loop {
            is_closure: true,
            depth,
            ty: ty.clone(),
            step: step.clone(),
            body,
            path,
        });
        Ok(step)
    }

    fn add_loop(&mut self, found: Loop) {
        if !self.loops.contains(&found) {
            self.loops.push(found);
        }
    }

    /// Applies `function` to an arbitrary argument of type `ty`, and passes the result to
    /// `examine`.
    pub(super) fn for_any_argument<T>(
        &mut self,
        ty: &Ty,
        function: &Function<'a>,
        examine: impl FnOnce(&mut Self, Value<'a>) -> Translated<T>,
    ) -> Translated<T> {
        let argument = self.named_constant(&format!("element {}", self.depth), ty);
        self.depth += 1;
        let result = function(self, Value::Term(ty.clone(), argument))?;
        let examined = examine(self, result)?;
        self.depth -= 1;
        Ok(examined)
    }

    /// Applies `body` to each element of the sequence `source`, and concatenates the results.
    pub(super) fn flat_map_sequence(
        &mut self,
        source: &Value<'a>,
        body: &Function<'a>,
    ) -> Translated<Value<'a>> {
        self.count_visit()?;
        Ok(match source {
            Value::One(element) => body(self, (**element).clone())?,
            Value::Joined(parts) => Value::Joined(
                parts
                    .iter()
                    .map(|part| self.flat_map_sequence(part, body))
                    .collect::<Translated<_>>()?,
            ),
            Value::Choice(condition, yes, no) => self.eval_conditional(
                condition,
                |this| this.flat_map_sequence(yes, body),
                |this| this.flat_map_sequence(no, body),
            )?,
            Value::Term(ty, term) => Value::Each(ty.clone(), term.clone(), body.clone()),
            Value::Each(ty, term, inner) => {
                let inner = inner.clone();
                let body = body.clone();
                let fused = move |this: &mut Self, element| {
                    let between = inner(this, element)?;
                    this.flat_map_sequence(&between, &body)
                };
                Value::Each(ty.clone(), term.clone(), Rc::new(fused))
            }
            Value::Tuple(_) | Value::Function(_) => panic!("only sequences have elements"),
        })
    }

    /// Folds `step` over the sequence `source` in `direction`, beginning with `start`. The state
    /// has the type `ty`.
    pub(super) fn fold_sequence(
        &mut self,
        direction: Direction,
        source: &Value<'a>,
        ty: &Ty,
        start: Value<'a>,
        step: Step<'_, 'a>,
    ) -> Translated<Value<'a>> {
        self.count_visit()?;
        match source {
            Value::One(element) => step(self, (**element).clone(), start),
            Value::Joined(parts) => {
                let next = |state, part| self.fold_sequence(direction, part, ty, state, step);
                match direction {
                    Direction::Forward => parts.iter().try_fold(start, next),
                    Direction::Backward => parts.iter().try_rfold(start, next),
                }
            }
            Value::Choice(condition, yes, no) => self.eval_conditional(
                condition,
                |this| this.fold_sequence(direction, yes, ty, start.clone(), step),
                |this| this.fold_sequence(direction, no, ty, start.clone(), step),
            ),
            Value::Each(source_ty, term, body) => {
                let source = Value::Term(source_ty.clone(), term.clone());
                self.fold_sequence(direction, &source, ty, start, &|this, element, state| {
                    let inner = body(this, element)?;
                    this.fold_sequence(direction, &inner, ty, state, step)
                })
            }
            Value::Term(source_ty, term) if self.approximation == Approximation::Under => {
                let unrolled = self.unroll_sequence(source_ty, term, UNROLLED);
                self.fold_sequence(direction, &unrolled, ty, start, step)
            }
            Value::Term(source_ty, term) => {
                let start = self.term_of(&start, ty)?;
                let result =
                    self.uninterpreted_fold(direction, source_ty, term, ty, &start, step)?;
                Ok(self.value_from_term(ty, result))
            }
            Value::Tuple(_) | Value::Function(_) => panic!("only sequences have elements"),
        }
    }

    /// Expands the sequence `term` into its individual elements, and restricts the models to those
    /// in which it has at most `most` elements.
    fn unroll_sequence(&mut self, ty: &Ty, term: &Term, most: usize) -> Value<'a> {
        let [nil, cons] = self.sequence_constructors(ty);
        if most == 0 {
            self.restrict_models(&nil.test_term(term));
            return Value::empty();
        }
        let has_head = cons.test_term(term);
        let head = self.value_from_term(&cons.fields[0], cons.select_field(0, term));
        let tail = self.name_if_long(ty, cons.select_field(1, term));
        let tail =
            self.under_condition(&has_head, |this| this.unroll_sequence(ty, &tail, most - 1));
        self.if_then_else(&has_head, Value::Joined([Value::one(head), tail].into()), Value::empty())
    }

    /// Returns the term for a fold over the unknown sequence `source`: an uninterpreted function of
    /// the step, the sequence and `start`. Records the fold as a loop.
    fn uninterpreted_fold(
        &mut self,
        direction: Direction,
        source_ty: &Ty,
        source: &Term,
        ty: &Ty,
        start: &Term,
        step: Step<'_, 'a>,
    ) -> Translated<Term> {
        let [nil, cons] = self.sequence_constructors(source_ty);
        let element_ty = &cons.fields[0];
        let depth = self.depth;
        let element = self.named_constant(&format!("element {depth}"), element_ty);
        let state = self.named_constant(&format!("state {depth}"), ty);
        self.depth += 1;
        let next = step(
            self,
            Value::Term(element_ty.clone(), element.clone()),
            Value::Term(ty.clone(), state.clone()),
        );
        let body = self.term_of(&next?, ty)?;
        self.depth = depth;
        if body == state {
            return Ok(start.clone());
        }
        let step_ty = Ty::curried_function([element_ty.clone(), ty.clone()], ty.clone());
        let step = self.named_constant(&format!("step {depth} {body}"), &step_ty);
        let args = [(&step_ty, &step), (source_ty, source), (ty, start)];
        let mut result = self.apply_named_function(&format!("fold {direction:?}"), &args, ty);
        let is_append = direction == Direction::Backward
            && source_ty == ty
            && body == self.name_if_long(ty, cons.build([&element, &state]));
        if is_append {
            result = start.equals(&nil.build([])).if_then_else(source, &result);
        }
        let path = self.path.clone();
        self.add_loop(Loop { is_closure: false, depth, ty: step_ty, step, body, path });
        Ok(nil.test_term(source).if_then_else(start, &result))
    }
}
