//! Runs expressions of the typed tree on symbolic values.
//!
//! The same evaluator translates lemmas into formulas, and follows the paths through handlers. In a
//! lemma it is in *stating* mode: it sends, signs and writes nothing, and never splits the path.

mod calls;
mod classes;
mod collections;
mod cuts;
mod effects;
mod folds;
mod formulas;
mod library;
mod loops;
mod paths;
mod patterns;
#[cfg(test)]
pub(crate) mod probes;
mod signatures;
mod statements;
mod steps;
pub(crate) mod templates;

use std::collections::{BTreeMap, BTreeSet};

pub(crate) use effects::Update;
use evc_base::Span;
use evc_hir::ty::{Con, TyId, View};
use evc_hir::{
    Component, Connective, DefId, Expr, ExprKind, Hir, PatKind, class_combinator, global_name,
};
use evc_solver::Refusal;
use paths::{Path, Scope};
pub(crate) use steps::Unit;

use crate::obligation::Obligation;
use crate::outline::{Outline, refusal};
use crate::sequent::without_hints;
use crate::sort::{Shape, Sort};
use crate::term::{Clause, Op, Term};
use crate::theory::{Node, Theory};
use crate::types::Sorts;
use crate::value::{Binding, Elements, Env, Function, Value};
use crate::words::Word;

/// The maximum nesting depth of calls. Only a practically endless chain of definitions exceeds it.
const DEPTH_MAX: usize = 400;

/// The maximum number of calls inside one call. Each definition in a chain can double the number.
const CALLS_MAX: usize = 100_000;

/// The reason why an evaluation ended without a value.
pub(crate) enum Stop {
    Refused(Refusal),
    /// The branches of a condition cannot be merged, so the path has to decide it.
    Split,
    /// The path has ended after checking one iteration of a loop.
    End,
}

type Evaluated<'h, T = Value<'h>> = Result<T, Stop>;

/// The symbolic execution of one specification with its proof.
pub(crate) struct Evaluator<'h> {
    hir: &'h Hir,
    outline: &'h Outline<'h>,
    sorts: Sorts<'h>,
    pub(crate) theory: Theory,
    /// Whether all ghost variables have been added to the theory, so that steps can update them.
    is_complete: bool,
    /// The ghost variables that each hidden function reads.
    hidden: BTreeMap<DefId, Vec<usize>>,
    /// The parameters and the body of each hidden function. The parameters for ghost variables come
    /// first.
    pub(crate) equations: BTreeMap<DefId, (Vec<Term>, Term)>,
    /// A call of each hidden function that reads ghost state, with the variables that are its
    /// arguments.
    atoms: Vec<(Term, Vec<Term>)>,
    /// The ghost variables that each `writes` hook changes.
    written: Vec<BTreeSet<usize>>,
    /// A cache of the ghost variables that a call of each function may write.
    footprints: BTreeMap<DefId, BTreeSet<usize>>,
    /// The indices of the loop invariants whose loops some path has reached.
    pub(crate) loops: BTreeSet<usize>,
    /// Whether the evaluation has counted the members of a parameter that lists locations.
    pub(crate) has_counted: bool,
    /// Whether a digest was computed.
    pub(crate) has_digests: bool,
    /// The location in the user's source file that is being evaluated.
    span: Span,
    depth: usize,
    /// The number of calls made so far inside the outermost call.
    calls: usize,
    /// The number of unknown values created so far. It makes their names unique.
    unknowns: usize,
    scope: Scope,
    path: Path<'h>,
    obligations: Vec<Obligation>,
    /// The recursive functions that were called, if a test follows such calls.
    #[cfg(test)]
    callees: Option<Vec<probes::Callee>>,
}

impl<'h> Evaluator<'h> {
    /// Creates an evaluator, and translates the lemmas of `outline` into formulas. `span` is any
    /// location in the proof file.
    pub(crate) fn new(outline: &'h Outline<'h>, span: Span) -> Result<Self, Refusal> {
        let node = Node { location: Term::variable("slf", &Sort::loc()), states: Vec::new() };
        let mut evaluator = Self {
            hir: outline.hir,
            outline,
            sorts: Sorts::new(outline.hir),
            theory: Theory {
                ghosts: Vec::new(),
                is_tracked: vec![false; outline.machines.len()],
                parts: Vec::new(),
                assumptions: Vec::new(),
                senders: BTreeMap::new(),
                node: node.clone(),
            },
            is_complete: false,
            hidden: BTreeMap::new(),
            equations: BTreeMap::new(),
            atoms: Vec::new(),
            written: Vec::new(),
            footprints: BTreeMap::new(),
            loops: BTreeSet::new(),
            has_counted: false,
            has_digests: false,
            span,
            depth: 0,
            calls: 0,
            unknowns: 0,
            scope: Scope::default(),
            path: Path::new(node),
            obligations: Vec::new(),
            #[cfg(test)]
            callees: None,
        };
        evaluator.in_stating_mode(Self::translate_lemmas).map_err(Stop::into_refusal)?;
        evaluator.is_complete = true;
        Ok(evaluator)
    }

    /// Returns an error that rejects the code at the current source location for `reason`.
    fn reject<T>(&self, reason: impl Into<String>) -> Evaluated<'h, T> {
        Err(Stop::Refused(refusal(self.span, reason)))
    }

    /// Returns the sort of `ty`, or rejects a type that has no sort.
    fn sort_of_type(&mut self, ty: TyId, env: &Env<'h>) -> Evaluated<'h, Sort> {
        let sort = self.sorts.translate_type(ty, &env.generics);
        sort.or_else(|what| self.reject(format!("path-by-path proofs do not support {what}")))
    }

    /// Returns the sort of `ty`. Rejects a type that the solver cannot represent, because it
    /// contains functions, classes or messages.
    fn data_sort(&mut self, ty: TyId, env: &Env<'h>) -> Evaluated<'h, Sort> {
        let sort = self.sort_of_type(ty, env)?;
        if sort.is_data() {
            return Ok(sort);
        }
        let ty = self.hir.types.show(ty);
        self.reject(format!(
            "expected a type without functions, classes and messages, found `{ty}`"
        ))
    }

    /// Returns the type that results from applying the type `function` to `count` arguments.
    fn result_type(&self, function: TyId, count: usize) -> TyId {
        (0..count).fold(function, |ty, _| match self.hir.types.view(ty) {
            View::Con(Con::Arrow, [_, result]) => *result,
            _ => panic!("a tree without errors applies only functions"),
        })
    }

    fn argument_type(&self, function: TyId) -> TyId {
        let View::Con(Con::Arrow, [argument, _]) = self.hir.types.view(function) else {
            panic!("a tree without errors has a function here");
        };
        *argument
    }

    /// Evaluates `expr` to a solver term. Its type must be one that the solver can represent.
    fn evaluate_to_term(&mut self, expr: &'h Expr, env: &Env<'h>) -> Evaluated<'h, Term> {
        let value = self.evaluate(expr, env)?;
        self.value_to_term(&value)
    }

    fn evaluate_all(&mut self, exprs: &'h [Expr], env: &Env<'h>) -> Evaluated<'h, Vec<Value<'h>>> {
        exprs.iter().map(|expr| self.evaluate(expr, env)).collect()
    }

    /// Evaluates `expr` symbolically. Errors are reported at `expr`, unless it is library code.
    fn evaluate(&mut self, expr: &'h Expr, env: &Env<'h>) -> Evaluated<'h> {
        let outer = self.span;
        if !env.is_library {
            self.span = expr.span;
        }
        let value = self.evaluate_by_kind(expr, env);
        self.span = outer;
        value
    }

    /// Evaluates `expr` according to its kind, without changing the source location for errors.
    #[deny(clippy::wildcard_enum_match_arm)]
    fn evaluate_by_kind(&mut self, expr: &'h Expr, env: &Env<'h>) -> Evaluated<'h> {
        match &expr.kind {
            ExprKind::Int(value) => Ok(Term::int(*value).into()),
            ExprKind::Bool(value) => Ok(Term::bool(*value).into()),
            ExprKind::Unit | ExprKind::Type(_) => Ok(Term::unit().into()),
            ExprKind::Str(text) | ExprKind::Tok(text) => Ok(Term::raw(
                Op::Literal(text.clone()),
                Vec::new(),
                self.sort_of_type(expr.ty, env)?,
            )
            .into()),
            ExprKind::Local(id, types) => match env.get(*id) {
                Binding::Value(value) => Ok(value.clone()),
                Binding::Generic(body, own) => {
                    let mut own = own.clone();
                    let mut generics = (*own.generics).clone();
                    generics.extend(self.instantiate_scheme(&self.hir[*id].scheme, types, env)?);
                    own.generics = generics.into();
                    self.evaluate(body, &own)
                }
            },
            ExprKind::Component(_, Component::Base | Component::Verify) | class_combinator!() => {
                Ok(Value::Class(expr, env.clone(), None))
            }
            global_name!() => self.evaluate_name(expr, env),
            ExprKind::Lambda(pat, body) => {
                Ok(Function::Lambda { pat, body, env: env.clone() }.into())
            }
            // A lemma that cites a theorem takes over its statement, but not its proof hints.
            ExprKind::Apply(..)
                if self.scope.is_stating
                    && let Some([_, theorem]) =
                        self.outline.words.match_call(Word::Follows, expr) =>
            {
                Ok(without_hints(&self.evaluate_to_term(theorem, env)?).into())
            }
            ExprKind::Apply(function, argument) => {
                let function = self.evaluate(function, env)?;
                let argument = self.evaluate(argument, env)?;
                self.apply(&function, argument)
            }
            ExprKind::Tuple(parts) => {
                let parts = self.evaluate_all(parts, env)?;
                let sort = self.sort_of_type(expr.ty, env)?;
                self.build_tuple(&sort, &parts)
            }
            ExprKind::Record(fields) => {
                let fields = self.evaluate_all(fields, env)?;
                let sort = self.sort_of_type(expr.ty, env)?;
                self.build_product(&sort, fields)
            }
            ExprKind::Update(record, fields) => self.evaluate_record_update(record, fields, env),
            ExprKind::Access(record, field) => {
                let record = self.evaluate(record, env)?;
                self.named_field(&record, field)
            }
            ExprKind::List(parts) | ExprKind::Bag(parts) => {
                let clauses =
                    self.evaluate_all(parts, env)?.into_iter().map(Clause::single).collect();
                Ok(Elements::new(self.sort_of_type(expr.ty, env)?, clauses).into())
            }
            ExprKind::ToBag(list) => {
                let list = self.evaluate(list, env)?;
                let sort = self.sort_of_type(expr.ty, env)?;
                self.convert_collection(&list, sort)
            }
            ExprKind::Elements(collection) => self.evaluate_generator_source(expr, collection, env),
            ExprKind::Let(pat, value, body) => {
                let env = if let PatKind::Var(id) = pat.kind
                    && !self.hir[id].scheme.generics.is_empty()
                {
                    env.with_binding(id, Binding::Generic(value, env.clone()))
                } else {
                    let value = self.evaluate(value, env)?;
                    self.bind_pattern(pat, &value, env)?
                };
                self.evaluate(body, &env)
            }
            ExprKind::If(condition, yes, no) => {
                let test = self.evaluate_to_term(condition, env)?;
                let splits = self.should_split_path(expr.ty, env)?;
                self.evaluate_conditional(
                    condition.span,
                    &test,
                    splits,
                    &|it| it.evaluate(yes, env),
                    &|it| it.evaluate(no, env),
                )
            }
            ExprKind::Case(subject, arms) => {
                let subject = self.evaluate(subject, env)?;
                let splits = self.should_split_path(expr.ty, env)?;
                self.evaluate_arms(&subject, arms, splits, env)
            }
            ExprKind::Logic(connective, a, b) => self.evaluate_connective(*connective, a, b, env),
            ExprKind::ToInt(inner) | ExprKind::Holds(inner) | ExprKind::Wait(_, inner) => {
                self.evaluate(inner, env)
            }
            ExprKind::Quantified(quantifier, variables, body) => {
                self.evaluate_quantifier(*quantifier, variables, body, env).map(Value::from)
            }
            ExprKind::Member(value, list) => {
                self.membership_formula(value, list, env).map(Value::from)
            }
            ExprKind::Observes(class, value, event) => {
                self.observation_formula(class, value, event, env).map(Value::from)
            }
            ExprKind::LetRec(..) => self.reject(
                "path-by-path proofs do not support local recursive functions; move this one to \
                 the top level",
            ),
            ExprKind::Msg(..) => {
                self.reject("path-by-path proofs do not support `MSG`: use `m'send`")
            }
            ExprKind::Real(_)
            | ExprKind::Operation(..)
            | ExprKind::ClassRec(..)
            | ExprKind::Any(_)
            | ExprKind::Error => {
                self.reject("path-by-path proofs do not support this kind of expression")
            }
        }
    }

    /// Evaluates `a` and `b` joined by `connective`. Except for `Iff`, `b` is evaluated only under
    /// the condition that `a` does not decide the result.
    fn evaluate_connective(
        &mut self,
        connective: Connective,
        a: &'h Expr,
        b: &'h Expr,
        env: &Env<'h>,
    ) -> Evaluated<'h> {
        let first = self.evaluate_to_term(a, env)?;
        let second = |this: &mut Self| this.evaluate(b, env);
        let constant = |value| move |_: &mut Self| Ok(Term::bool(value).into());
        match connective {
            Connective::And(_) => {
                self.evaluate_conditional(a.span, &first, false, &second, &constant(false))
            }
            Connective::Or(_) => {
                self.evaluate_conditional(a.span, &first, false, &constant(true), &second)
            }
            Connective::Implies => {
                self.evaluate_conditional(a.span, &first, false, &second, &constant(true))
            }
            Connective::Iff => Ok(first.equals(&self.evaluate_to_term(b, env)?).into()),
        }
    }

    /// Builds a pair or a record of `sort` from `fields`.
    fn build_product(&mut self, sort: &Sort, fields: Vec<Value<'h>>) -> Evaluated<'h> {
        if sort.is_data() {
            let fields =
                fields.iter().map(|field| self.value_to_term(field)).collect::<Result<_, _>>()?;
            return Ok(Term::construct(sort, 0, fields).into());
        }
        if sort.fields().is_none() {
            return self
                .reject("path-by-path proofs do not support instructions as tuples: use `m'send`");
        }
        Ok(Value::Parts(sort.clone(), fields.into()))
    }

    /// Builds a tuple from `parts`, as pairs that are nested to the right.
    ///
    /// A message counts as sent as soon as it is paired with a state. A later call may be a cut
    /// point, after which the facts that justify the message are forgotten.
    fn build_tuple(&mut self, sort: &Sort, parts: &[Value<'h>]) -> Evaluated<'h> {
        let (first, rest) = parts.split_first().expect("a tuple has components");
        let Some([_, (_, inner)]) = sort.fields() else {
            return self.build_product(sort, parts.to_vec());
        };
        let mut second =
            if let [last] = rest { last.clone() } else { self.build_tuple(inner, rest)? };
        if inner.is_sends() {
            second = self.record_sends(&second)?;
        }
        self.build_product(sort, vec![first.clone(), second])
    }

    /// Returns field `at` of the pair or record `whole`. Rejects a send instruction.
    fn field_at(&self, whole: &Value<'h>, at: usize) -> Evaluated<'h> {
        whole
            .field_at(at)
            .map_or_else(|| self.reject("path-by-path proofs cannot take an instruction apart"), Ok)
    }

    /// Returns the field `name` of `record`. If `record` is signed, the field is taken from its
    /// content.
    fn named_field(&self, record: &Value<'h>, name: &str) -> Evaluated<'h> {
        let sort = record.sort();
        if sort.shape() == Some(Shape::Signed) {
            return self.named_field(&self.field_at(record, 1)?, name);
        }
        self.field_at(record, field_index(&sort, name))
    }

    /// Evaluates a record update: a copy of `record` with new values for `fields`.
    fn evaluate_record_update(
        &mut self,
        record: &'h Expr,
        fields: &'h [(smol_str::SmolStr, Expr)],
        env: &Env<'h>,
    ) -> Evaluated<'h> {
        let record = self.evaluate(record, env)?;
        let sort = record.sort();
        let count = sort.fields().expect("only a record is updated").len();
        let mut parts =
            (0..count).map(|at| self.field_at(&record, at)).collect::<Result<Vec<_>, _>>()?;
        for (name, value) in fields {
            parts[field_index(&sort, name)] = self.evaluate(value, env)?;
        }
        self.build_product(&sort, parts)
    }

    /// Returns a fresh unknown value of `sort`: a new uninterpreted function of the bound variables
    /// in scope.
    fn fresh_unknown(&mut self, hint: &str, sort: &Sort) -> Term {
        self.unknowns += 1;
        Term::function(&format!("{hint} {}", self.unknowns), self.scope.variables.clone(), sort)
    }

    /// Builds an arbitrary value of `sort`, calling `make` for each term in it. Its send
    /// instructions count as already sent.
    fn arbitrary_value(
        &mut self,
        sort: &Sort,
        make: &mut dyn FnMut(&mut Self, &Sort) -> Term,
    ) -> Evaluated<'h> {
        if sort.is_data() {
            return Ok(make(self, sort).into());
        }
        if sort.is_sends() {
            let mut places = Clause::map_entries(&make(self, &Sort::set(Sort::int())));
            places.generators[0].source = Term::unit();
            let clauses = vec![places.with_element(Value::Instruction(None))];
            return Ok(
                Elements { is_ordered: false, ..Elements::new(sort.clone(), clauses) }.into()
            );
        }
        let Some(fields) = sort.fields() else {
            return self
                .reject("path-by-path proofs cannot represent an unknown function or message");
        };
        let parts = fields.iter().map(|(_, sort)| self.arbitrary_value(sort, make));
        Ok(Value::Parts(sort.clone(), parts.collect::<Result<_, _>>()?))
    }

    /// Returns a value of `sort` that consists of fresh unknown terms named after `hint`.
    fn unknown_value(&mut self, hint: &str, sort: &Sort) -> Evaluated<'h> {
        self.arbitrary_value(sort, &mut |this, sort| this.fresh_unknown(hint, sort))
    }
}

impl Stop {
    /// Returns the `Refusal` inside. Panics on `Split` and `End`, which occur only on a path.
    fn into_refusal(self) -> Refusal {
        let Self::Refused(refusal) = self else { panic!("only a path splits or ends") };
        refusal
    }
}

fn field_index(record: &Sort, name: &str) -> usize {
    let mut fields = record.fields().into_iter().flatten();
    fields
        .position(|(own, _)| own == name)
        .expect("a tree without errors uses only fields that exist")
}
