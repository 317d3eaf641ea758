//! Symbolic values, and their terms. No term has a quantifier.
//!
//! A list or bag is a sequence: all engines keep the order in which a bag is built. Each operation
//! on a sequence is a fold, which goes through the structure of the sequence as far as that is
//! known. So a loop over the result of another loop has the same term as the fused loop. A fold
//! over an unknown sequence is an uninterpreted function of its step, the sequence and its start.

use std::collections::BTreeMap;
use std::rc::Rc;

use evc_base::Span;
use evc_ir::{System, Ty};

use crate::claim::{Translated, refuse};
use crate::context::{Constructor, Context};
use crate::term::Term;

/// The length from which a term gets a name.
const SHORT: usize = 40;

/// The maximum number of visits for one case.
const VISITS_MAX: usize = 400_000;

/// The maximum number of long terms of one case. With more, the solver may need minutes.
const NAMES_MAX: usize = 3000;

/// The number of elements up to which a loop is unrolled.
pub(super) const UNROLLED: usize = 2;

/// A function of one argument.
pub(super) type Function<'a> =
    Rc<dyn Fn(&mut Encoder<'a>, Value<'a>) -> Translated<Value<'a>> + 'a>;

/// The step of a fold: the next state, for an element and a state.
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
    /// The concatenation of the results of a function for the elements of a term of this type.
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
    /// Loops are unrolled, and models that need more are excluded. Each model is a real step.
    Under,
}

/// The order in which a fold takes the elements.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Direction {
    Forward,
    Backward,
}

/// A fold over an unknown sequence, or a function that is used as a value. Its function is a
/// constant that is named by its body.
#[derive(Clone, PartialEq, Eq)]
pub(super) struct Loop {
    /// Whether it is a function of one argument, and not the step of a fold.
    pub(super) is_closure: bool,
    /// The number of loops around it. Loops of one depth and type have the same variables.
    pub(super) depth: usize,
    /// The type of its step.
    pub(super) ty: Ty,
    /// The constant that stands for its step, a function of the element and the state.
    pub(super) step: Term,
    /// The result of this function for the variables.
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
    /// The number of visits so far.
    visits: usize,
    /// The number of loops around the evaluation.
    depth: usize,
    /// The names of long terms. Equal computations thus have equal texts.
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

    /// Counts a visit of an expression or of a part of a sequence. Sequences share their parts, so
    /// there can be far more visits than expressions.
    pub(super) fn visit(&mut self) -> Translated<()> {
        self.visits += 1;
        if self.visits > VISITS_MAX || self.names.len() > NAMES_MAX {
            return refuse(self.span, "a step is too large");
        }
        Ok(())
    }

    /// The term itself if it is short, and otherwise a constant that is defined as it.
    pub(super) fn short(&mut self, ty: &Ty, term: Term) -> Term {
        if term.text().len() < SHORT {
            return term;
        }
        let define = |term: &Term| Term::new(self.context.define("value", &[], ty, term));
        self.names.entry(term).or_insert_with_key(define).clone()
    }

    pub(super) fn value(&mut self, ty: &Ty, term: Term) -> Value<'a> {
        Value::Term(ty.clone(), self.short(ty, term))
    }

    /// An arbitrary value. Equal names and types give the same one.
    pub(super) fn constant(&mut self, name: &str, ty: &Ty) -> Term {
        Term::new(self.context.operation(name, &[], ty))
    }

    /// The result of an uninterpreted function. Equal names and types give the same function.
    pub(super) fn function(&mut self, name: &str, args: &[(&Ty, &Term)], ty: &Ty) -> Term {
        let types: Vec<&Ty> = args.iter().map(|(ty, _)| *ty).collect();
        let symbol = self.context.operation(name, &types, ty);
        self.short(ty, Term::apply(symbol, args.iter().map(|(_, term)| *term)))
    }

    /// The result of an operation that the solver has no theory for.
    pub(super) fn uninterpreted(&mut self, name: &str, args: &[(&Ty, &Term)], ty: &Ty) -> Term {
        self.restrict(&Term::new(false));
        self.function(name, args, ty)
    }

    /// In an under-approximation, excludes the models that reach this point and violate
    /// `condition`.
    pub(super) fn restrict(&mut self, condition: &Term) {
        if self.approximation == Approximation::Under {
            self.assumptions.push(self.path.implies(condition));
        }
    }

    /// Runs an evaluation with `condition` added to the path condition.
    pub(super) fn under<T>(&mut self, condition: &Term, run: impl FnOnce(&mut Self) -> T) -> T {
        let path = self.short(&Ty::Bool, self.path.and(condition));
        let outer = std::mem::replace(&mut self.path, path);
        let result = run(self);
        self.path = outer;
        result
    }

    /// A conditional.
    pub(super) fn branch(
        &mut self,
        condition: &Term,
        yes: impl FnOnce(&mut Self) -> Translated<Value<'a>>,
        no: impl FnOnce(&mut Self) -> Translated<Value<'a>>,
    ) -> Translated<Value<'a>> {
        if condition.is(true) {
            return yes(self);
        }
        if condition.is(false) {
            return no(self);
        }
        let yes = self.under(condition, yes)?;
        let no = self.under(&condition.not(), no)?;
        Ok(self.choose(condition, yes, no))
    }

    /// One of two values, chosen by a condition.
    pub(super) fn choose(&mut self, condition: &Term, yes: Value<'a>, no: Value<'a>) -> Value<'a> {
        match (&yes, &no) {
            _ if condition.is(true) => yes,
            _ if condition.is(false) => no,
            (Value::Term(ty, one), Value::Term(other_ty, other)) if ty == other_ty => {
                self.value(ty, condition.choose(one, other))
            }
            (Value::Tuple(_), _) | (_, Value::Tuple(_)) => {
                let these = self.components(&yes);
                let those = self.components(&no);
                assert_eq!(these.len(), those.len(), "both branches have one type");
                let both = these.into_iter().zip(those);
                Value::Tuple(both.map(|(yes, no)| self.choose(condition, yes, no)).collect())
            }
            (Value::Joined(these), Value::Joined(those)) if these.len() + those.len() == 0 => yes,
            _ => Value::Choice(self.short(&Ty::Bool, condition.clone()), yes.into(), no.into()),
        }
    }

    /// The components of a tuple or record.
    pub(super) fn components(&mut self, value: &Value<'a>) -> Vec<Value<'a>> {
        match value {
            Value::Tuple(parts) => parts.to_vec(),
            Value::Term(ty, whole) if ty.components().is_some() => {
                let tuple = &self.context.constructors(ty)[0];
                let fields = tuple.fields.iter().enumerate();
                fields.map(|(at, ty)| self.value(ty, tuple.field(at, whole))).collect()
            }
            _ => panic!("only tuples and records have components"),
        }
    }

    /// The constructors of the empty sequence, and of one with a first element.
    pub(super) fn sequence(&mut self, ty: &Ty) -> [Constructor; 2] {
        assert!(ty.element().is_some(), "`{ty}` is no list or bag");
        let constructors = self.context.constructors(ty).try_into();
        constructors.ok().expect("a sequence has two constructors")
    }

    pub(super) fn truth(&mut self, value: &Value<'a>) -> Translated<Term> {
        self.term(value, &Ty::Bool)
    }

    /// The term of a value of a type.
    pub(super) fn term(&mut self, value: &Value<'a>, ty: &Ty) -> Translated<Term> {
        let term = match value {
            Value::Term(actual, term) if actual == ty => return Ok(term.clone()),
            Value::Function(function) => self.closure(function, ty)?,
            Value::Tuple(parts) => {
                let types = ty.components().expect("a tuple has the type of a tuple");
                assert_eq!(parts.len(), types.len(), "a tuple has a part for each component");
                let terms = parts.iter().zip(types).map(|(part, ty)| self.term(part, ty));
                let terms = terms.collect::<Translated<Vec<Term>>>()?;
                self.context.constructors(ty)[0].build(&terms)
            }
            Value::Choice(condition, yes, no) => {
                let yes = self.under(condition, |this| this.term(yes, ty))?;
                let no = self.under(&condition.not(), |this| this.term(no, ty))?;
                condition.choose(&yes, &no)
            }
            Value::Term(..) | Value::One(_) | Value::Joined(_) | Value::Each(..) => {
                let [nil, cons] = self.sequence(ty);
                let start = Value::Term(ty.clone(), nil.build([]));
                let whole =
                    self.fold(Direction::Backward, value, ty, start, &|this, head, tail| {
                        let head = this.term(&head, &cons.fields[0])?;
                        let tail = this.term(&tail, ty)?;
                        Ok(this.value(ty, cons.build([&head, &tail])))
                    })?;
                return self.term(&whole, ty);
            }
        };
        Ok(self.short(ty, term))
    }

    /// The term of a function of a type.
    fn closure(&mut self, function: &Function<'a>, ty: &Ty) -> Translated<Term> {
        let Ty::Function(from, to) = ty else { panic!("a function has the type of a function") };
        // Two such constants may differ in a model, although the functions are equal.
        self.restrict(&Term::new(false));
        let body = self.for_any_argument(from, function, |this, result| this.term(&result, to))?;
        let depth = self.depth;
        let step = self.constant(&format!("closure {depth} {body}"), ty);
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

    /// Examines the result of a function for an arbitrary argument of a type.
    pub(super) fn for_any_argument<T>(
        &mut self,
        ty: &Ty,
        function: &Function<'a>,
        examine: impl FnOnce(&mut Self, Value<'a>) -> Translated<T>,
    ) -> Translated<T> {
        let argument = self.constant(&format!("element {}", self.depth), ty);
        self.depth += 1;
        let result = function(self, Value::Term(ty.clone(), argument))?;
        let examined = examine(self, result)?;
        self.depth -= 1;
        Ok(examined)
    }

    /// The concatenation of the results of a function for the elements of a sequence.
    pub(super) fn each(
        &mut self,
        source: &Value<'a>,
        body: &Function<'a>,
    ) -> Translated<Value<'a>> {
        self.visit()?;
        Ok(match source {
            Value::One(element) => body(self, (**element).clone())?,
            Value::Joined(parts) => Value::Joined(
                parts.iter().map(|part| self.each(part, body)).collect::<Translated<_>>()?,
            ),
            Value::Choice(condition, yes, no) => {
                self.branch(condition, |this| this.each(yes, body), |this| this.each(no, body))?
            }
            Value::Term(ty, term) => Value::Each(ty.clone(), term.clone(), body.clone()),
            Value::Each(ty, term, inner) => {
                let inner = inner.clone();
                let body = body.clone();
                let fused = move |this: &mut Self, element| {
                    let between = inner(this, element)?;
                    this.each(&between, &body)
                };
                Value::Each(ty.clone(), term.clone(), Rc::new(fused))
            }
            Value::Tuple(_) | Value::Function(_) => panic!("only sequences have elements"),
        })
    }

    /// A fold over a sequence, with a state of a type.
    pub(super) fn fold(
        &mut self,
        direction: Direction,
        source: &Value<'a>,
        ty: &Ty,
        start: Value<'a>,
        step: Step<'_, 'a>,
    ) -> Translated<Value<'a>> {
        self.visit()?;
        match source {
            Value::One(element) => step(self, (**element).clone(), start),
            Value::Joined(parts) => {
                let next = |state, part| self.fold(direction, part, ty, state, step);
                match direction {
                    Direction::Forward => parts.iter().try_fold(start, next),
                    Direction::Backward => parts.iter().try_rfold(start, next),
                }
            }
            Value::Choice(condition, yes, no) => self.branch(
                condition,
                |this| this.fold(direction, yes, ty, start.clone(), step),
                |this| this.fold(direction, no, ty, start.clone(), step),
            ),
            Value::Each(source_ty, term, body) => {
                let source = Value::Term(source_ty.clone(), term.clone());
                self.fold(direction, &source, ty, start, &|this, element, state| {
                    let inner = body(this, element)?;
                    this.fold(direction, &inner, ty, state, step)
                })
            }
            Value::Term(source_ty, term) if self.approximation == Approximation::Under => {
                let unrolled = self.unrolled(source_ty, term, UNROLLED);
                self.fold(direction, &unrolled, ty, start, step)
            }
            Value::Term(source_ty, term) => {
                let start = self.term(&start, ty)?;
                let result = self.repeat(direction, source_ty, term, ty, &start, step)?;
                Ok(self.value(ty, result))
            }
            Value::Tuple(_) | Value::Function(_) => panic!("only sequences have elements"),
        }
    }

    /// The structure of a sequence, in the models in which it has at most `most` elements.
    fn unrolled(&mut self, ty: &Ty, term: &Term, most: usize) -> Value<'a> {
        let [nil, cons] = self.sequence(ty);
        if most == 0 {
            self.restrict(&nil.test(term));
            return Value::empty();
        }
        let has_head = cons.test(term);
        let head = self.value(&cons.fields[0], cons.field(0, term));
        let tail = self.short(ty, cons.field(1, term));
        let tail = self.under(&has_head, |this| this.unrolled(ty, &tail, most - 1));
        self.choose(&has_head, Value::Joined([Value::one(head), tail].into()), Value::empty())
    }

    /// The term of a fold over an unknown sequence.
    fn repeat(
        &mut self,
        direction: Direction,
        source_ty: &Ty,
        source: &Term,
        ty: &Ty,
        start: &Term,
        step: Step<'_, 'a>,
    ) -> Translated<Term> {
        let [nil, cons] = self.sequence(source_ty);
        let element_ty = &cons.fields[0];
        let depth = self.depth;
        let element = self.constant(&format!("element {depth}"), element_ty);
        let state = self.constant(&format!("state {depth}"), ty);
        self.depth += 1;
        let next = step(
            self,
            Value::Term(element_ty.clone(), element.clone()),
            Value::Term(ty.clone(), state.clone()),
        );
        let body = self.term(&next?, ty)?;
        self.depth = depth;
        if body == state {
            return Ok(start.clone());
        }
        let step_ty = Ty::functions([element_ty.clone(), ty.clone()], ty.clone());
        let step = self.constant(&format!("step {depth} {body}"), &step_ty);
        let args = [(&step_ty, &step), (source_ty, source), (ty, start)];
        let mut result = self.function(&format!("fold {direction:?}"), &args, ty);
        let is_append = direction == Direction::Backward
            && source_ty == ty
            && body == self.short(ty, cons.build([&element, &state]));
        if is_append {
            result = start.equals(&nil.build([])).choose(source, &result);
        }
        let path = self.path.clone();
        self.add_loop(Loop { is_closure: false, depth, ty: step_ty, step, body, path });
        Ok(nil.test(source).choose(start, &result))
    }
}
