//! Runs expressions of the typed tree on symbolic values.
//!
//! The same evaluator gives lemmas their formulas, and follows the paths through handlers. In a
//! lemma it is *stating*: nothing is sent, signed or written there, and no path splits.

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
use evc_hir::{Component, Connective, DefId, Expr, ExprKind, Hir, PatKind};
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

/// The greatest nesting of calls. Only a chain of definitions without an end in sight has more.
const DEPTH_MAX: usize = 400;

/// The greatest number of calls inside one call. A chain of definitions can double it at each link.
const CALLS_MAX: usize = 100_000;

/// Why an evaluation has no value.
pub(crate) enum Stop {
    Refused(Refusal),
    /// The branches of a condition cannot be merged, so the path has to decide it.
    Split,
    /// The path has ended, with one iteration of a loop.
    End,
}

type Evaluated<'h, T = Value<'h>> = Result<T, Stop>;

/// The symbolic execution of one specification with its proof.
pub(crate) struct Evaluator<'h> {
    hir: &'h Hir,
    outline: &'h Outline<'h>,
    sorts: Sorts<'h>,
    pub(crate) theory: Theory,
    /// Whether the theory has all its ghosts, so that the steps can record them.
    is_complete: bool,
    /// The ghosts that each hidden function reads.
    hidden: BTreeMap<DefId, Vec<usize>>,
    /// The variables of each hidden function, those for its ghosts first, with its body.
    pub(crate) equations: BTreeMap<DefId, (Vec<Term>, Term)>,
    /// The call of each hidden function that reads a ghost, with the variables for its arguments.
    atoms: Vec<(Term, Vec<Term>)>,
    /// The ghosts that each hook writes.
    written: Vec<BTreeSet<usize>>,
    /// The ghosts that a call of each function may write, as far as they were asked for.
    footprints: BTreeMap<DefId, BTreeSet<usize>>,
    /// The indices of the lemmas whose loops were met.
    pub(crate) loops: BTreeSet<usize>,
    /// Whether a group of locations was counted.
    pub(crate) has_counted: bool,
    /// Whether a digest was computed.
    pub(crate) has_digests: bool,
    /// The place in the user's text that is being evaluated.
    span: Span,
    depth: usize,
    /// The number of the calls inside the outermost one so far.
    calls: usize,
    /// The number of the unknown values so far, which gives the next one its name.
    unknowns: usize,
    scope: Scope,
    path: Path<'h>,
    obligations: Vec<Obligation>,
    /// The recursive functions that were called, if a test follows such calls.
    #[cfg(test)]
    callees: Option<Vec<probes::Callee>>,
}

impl<'h> Evaluator<'h> {
    /// States the lemmas of a proof. `span` is any place in its text.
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
        evaluator.stating(Self::state_lemmas).map_err(Stop::refusal)?;
        evaluator.is_complete = true;
        Ok(evaluator)
    }

    fn refuse<T>(&self, reason: impl Into<String>) -> Evaluated<'h, T> {
        Err(Stop::Refused(refusal(self.span, reason)))
    }

    fn sort(&mut self, ty: TyId, env: &Env<'h>) -> Evaluated<'h, Sort> {
        let sort = self.sorts.of(ty, &env.generics);
        sort.or_else(|what| self.refuse(format!("such proofs do not support {what}")))
    }

    /// The sort of a type of which the solver has values.
    fn data_sort(&mut self, ty: TyId, env: &Env<'h>) -> Evaluated<'h, Sort> {
        let sort = self.sort(ty, env)?;
        if sort.is_data() {
            return Ok(sort);
        }
        let ty = self.hir.types.show(ty);
        self.refuse(format!(
            "expected a type without functions, classes and messages, found `{ty}`"
        ))
    }

    /// The type of the result of a function after so many arguments.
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

    /// The value of an expression whose type is one of the solver's.
    fn term(&mut self, expr: &'h Expr, env: &Env<'h>) -> Evaluated<'h, Term> {
        let value = self.value(expr, env)?;
        self.packed(&value)
    }

    fn values(&mut self, exprs: &'h [Expr], env: &Env<'h>) -> Evaluated<'h, Vec<Value<'h>>> {
        exprs.iter().map(|expr| self.value(expr, env)).collect()
    }

    fn value(&mut self, expr: &'h Expr, env: &Env<'h>) -> Evaluated<'h> {
        let outer = self.span;
        if !env.is_library {
            self.span = expr.span;
        }
        let value = self.form(expr, env);
        self.span = outer;
        value
    }

    #[deny(clippy::wildcard_enum_match_arm)]
    fn form(&mut self, expr: &'h Expr, env: &Env<'h>) -> Evaluated<'h> {
        match &expr.kind {
            ExprKind::Int(value) => Ok(Term::int(*value).into()),
            ExprKind::Bool(value) => Ok(Term::bool(*value).into()),
            ExprKind::Unit | ExprKind::Type(_) => Ok(Term::unit().into()),
            ExprKind::Str(text) | ExprKind::Tok(text) => {
                Ok(Term::raw(Op::Literal(text.clone()), Vec::new(), self.sort(expr.ty, env)?)
                    .into())
            }
            ExprKind::Local(id, types) => match env.get(*id) {
                Binding::Value(value) => Ok(value.clone()),
                Binding::Generic(body, own) => {
                    let mut own = own.clone();
                    let mut generics = (*own.generics).clone();
                    generics.extend(self.instance(&self.hir[*id].scheme, types, env)?);
                    own.generics = generics.into();
                    self.value(body, &own)
                }
            },
            ExprKind::Component(_, Component::Base | Component::Verify)
            | ExprKind::Compose(..)
            | ExprKind::ComposeBags(..)
            | ExprKind::State(..)
            | ExprKind::Parallel(..)
            | ExprKind::At(..)
            | ExprKind::Delegate(..)
            | ExprKind::Until(..)
            | ExprKind::Default(..)
            | ExprKind::Otherwise(..)
            | ExprKind::Form(..)
            | ExprKind::Null
            | ExprKind::Simulated(..) => Ok(Value::Class(expr, env.clone(), None)),
            ExprKind::Global(..)
            | ExprKind::Param(_)
            | ExprKind::Constant(..)
            | ExprKind::Builtin(_)
            | ExprKind::Component(..)
            | ExprKind::Data(..)
            | ExprKind::Abstract(..) => self.name(expr, env),
            ExprKind::Lambda(pat, body) => {
                Ok(Function::Lambda { pat, body, env: env.clone() }.into())
            }
            // A lemma that repeats a theorem does not repeat its proof.
            ExprKind::Apply(..)
                if self.scope.is_stating
                    && let Some([_, theorem]) = self.outline.words.applied(Word::Follows, expr) =>
            {
                Ok(without_hints(&self.term(theorem, env)?).into())
            }
            ExprKind::Apply(function, argument) => {
                let function = self.value(function, env)?;
                let argument = self.value(argument, env)?;
                self.apply(&function, argument)
            }
            ExprKind::Tuple(parts) => {
                let parts = self.values(parts, env)?;
                let sort = self.sort(expr.ty, env)?;
                self.tuple(&sort, &parts)
            }
            ExprKind::Record(fields) => {
                let fields = self.values(fields, env)?;
                let sort = self.sort(expr.ty, env)?;
                self.product(&sort, fields)
            }
            ExprKind::Update(record, fields) => self.updated(record, fields, env),
            ExprKind::Access(record, field) => {
                let record = self.value(record, env)?;
                self.named_field(&record, field)
            }
            ExprKind::List(parts) | ExprKind::Bag(parts) => {
                let clauses = self.values(parts, env)?.into_iter().map(Clause::single).collect();
                Ok(Elements::new(self.sort(expr.ty, env)?, clauses).into())
            }
            ExprKind::ToBag(list) => {
                let list = self.value(list, env)?;
                let sort = self.sort(expr.ty, env)?;
                self.converted(&list, sort)
            }
            ExprKind::Elements(collection) => self.generated(expr, collection, env),
            ExprKind::Let(pat, value, body) => {
                let env = if let PatKind::Var(id) = pat.kind
                    && !self.hir[id].scheme.generics.is_empty()
                {
                    env.with(id, Binding::Generic(value, env.clone()))
                } else {
                    let value = self.value(value, env)?;
                    self.bind(pat, &value, env)?
                };
                self.value(body, &env)
            }
            ExprKind::If(condition, yes, no) => {
                let test = self.term(condition, env)?;
                let splits = self.splits(expr.ty, env)?;
                self.branch(condition.span, &test, splits, &|it| it.value(yes, env), &|it| {
                    it.value(no, env)
                })
            }
            ExprKind::Case(subject, arms) => {
                let subject = self.value(subject, env)?;
                let splits = self.splits(expr.ty, env)?;
                self.arms(&subject, arms, splits, env)
            }
            ExprKind::Logic(connective, a, b) => self.connected(*connective, a, b, env),
            ExprKind::ToInt(inner) | ExprKind::Holds(inner) | ExprKind::Wait(_, inner) => {
                self.value(inner, env)
            }
            ExprKind::Quantified(quantifier, variables, body) => {
                self.quantified(*quantifier, variables, body, env).map(Value::from)
            }
            ExprKind::Member(value, list) => self.is_member(value, list, env).map(Value::from),
            ExprKind::Observes(class, value, event) => {
                self.observes(class, value, event, env).map(Value::from)
            }
            ExprKind::LetRec(..) => self.refuse("move this recursive function to the top level"),
            ExprKind::Msg(..) => self.refuse("such proofs do not support `MSG`: use `m'send`"),
            ExprKind::Real(_)
            | ExprKind::Operation(..)
            | ExprKind::ClassRec(..)
            | ExprKind::Any(_)
            | ExprKind::Error => self.refuse("such proofs do not support this form"),
        }
    }

    fn connected(
        &mut self,
        connective: Connective,
        a: &'h Expr,
        b: &'h Expr,
        env: &Env<'h>,
    ) -> Evaluated<'h> {
        let first = self.term(a, env)?;
        let second = |this: &mut Self| this.value(b, env);
        let constant = |value| move |_: &mut Self| Ok(Term::bool(value).into());
        match connective {
            Connective::And(_) => self.branch(a.span, &first, false, &second, &constant(false)),
            Connective::Or(_) => self.branch(a.span, &first, false, &constant(true), &second),
            Connective::Implies => self.branch(a.span, &first, false, &second, &constant(true)),
            Connective::Iff => Ok(first.equals(&self.term(b, env)?).into()),
        }
    }

    /// A pair or a record with its fields.
    fn product(&mut self, sort: &Sort, fields: Vec<Value<'h>>) -> Evaluated<'h> {
        if sort.is_data() {
            let fields = fields.iter().map(|field| self.packed(field)).collect::<Result<_, _>>()?;
            return Ok(Term::construct(sort, 0, fields).into());
        }
        if sort.fields().is_none() {
            return self.refuse("such proofs do not support instructions as tuples: use `m'send`");
        }
        Ok(Value::Parts(sort.clone(), fields.into()))
    }

    /// A tuple, as pairs that are nested to the right.
    ///
    /// A message counts as sent as soon as it is paired with a state. A later call may be a cut,
    /// after which the reasons for the message are forgotten.
    fn tuple(&mut self, sort: &Sort, parts: &[Value<'h>]) -> Evaluated<'h> {
        let (first, rest) = parts.split_first().expect("a tuple has components");
        let Some([_, (_, inner)]) = sort.fields() else {
            return self.product(sort, parts.to_vec());
        };
        let mut second = if let [last] = rest { last.clone() } else { self.tuple(inner, rest)? };
        if inner.is_sends() {
            second = self.send(&second)?;
        }
        self.product(sort, vec![first.clone(), second])
    }

    fn part(&self, whole: &Value<'h>, at: usize) -> Evaluated<'h> {
        whole
            .part(at)
            .map_or_else(|| self.refuse("such proofs cannot take an instruction apart"), Ok)
    }

    /// A field of a record, or of the content of a signed one.
    fn named_field(&self, record: &Value<'h>, name: &str) -> Evaluated<'h> {
        let sort = record.sort();
        if sort.shape() == Some(Shape::Signed) {
            return self.named_field(&self.part(record, 1)?, name);
        }
        self.part(record, position(&sort, name))
    }

    fn updated(
        &mut self,
        record: &'h Expr,
        fields: &'h [(smol_str::SmolStr, Expr)],
        env: &Env<'h>,
    ) -> Evaluated<'h> {
        let record = self.value(record, env)?;
        let sort = record.sort();
        let count = sort.fields().expect("only a record is updated").len();
        let mut parts =
            (0..count).map(|at| self.part(&record, at)).collect::<Result<Vec<_>, _>>()?;
        for (name, value) in fields {
            parts[position(&sort, name)] = self.value(value, env)?;
        }
        self.product(&sort, parts)
    }

    /// An unknown value, which may depend on the variables of the binders around it.
    fn unknown(&mut self, hint: &str, sort: &Sort) -> Term {
        self.unknowns += 1;
        Term::function(&format!("{hint} {}", self.unknowns), self.scope.variables.clone(), sort)
    }

    /// Any value of a sort, with the terms that `make` gives. Its instructions count as sent.
    fn arbitrary(
        &mut self,
        sort: &Sort,
        make: &mut dyn FnMut(&mut Self, &Sort) -> Term,
    ) -> Evaluated<'h> {
        if sort.is_data() {
            return Ok(make(self, sort).into());
        }
        if sort.is_sends() {
            let mut places = Clause::entries(&make(self, &Sort::set(Sort::int())));
            places.generators[0].source = Term::unit();
            let clauses = vec![places.with_element(Value::Instruction(None))];
            return Ok(
                Elements { is_ordered: false, ..Elements::new(sort.clone(), clauses) }.into()
            );
        }
        let Some(fields) = sort.fields() else {
            return self.refuse("such proofs cannot stand in for an unknown function or message");
        };
        let parts = fields.iter().map(|(_, sort)| self.arbitrary(sort, make));
        Ok(Value::Parts(sort.clone(), parts.collect::<Result<_, _>>()?))
    }

    fn unknown_value(&mut self, hint: &str, sort: &Sort) -> Evaluated<'h> {
        self.arbitrary(sort, &mut |this, sort| this.unknown(hint, sort))
    }
}

impl Stop {
    /// The refusal, where no path can split or end.
    fn refusal(self) -> Refusal {
        let Self::Refused(refusal) = self else { panic!("only a path splits or ends") };
        refusal
    }
}

fn position(record: &Sort, name: &str) -> usize {
    let mut fields = record.fields().into_iter().flatten();
    fields
        .position(|(own, _)| own == name)
        .expect("a tree without errors uses only fields that exist")
}
