//! Exposes the results of symbolic evaluation to the tests that compare them with the engines.

use std::cell::RefCell;
use std::collections::BTreeMap;

use evc_hir::{DefId, Expr, MessageId};
use evc_solver::Refusal;

use super::{Evaluated, Evaluator, Stop};
use crate::sort::Sort;
use crate::term::{Clause, Op, Term};
use crate::types::Generics;
use crate::value::{Env, Value};

/// The end of one path through a step or a function.
pub(crate) struct Ending {
    /// The facts of the path that are not about new versions of ghost variables.
    pub(crate) conditions: Vec<Term>,
    /// The facts of the path that are about new versions of ghost variables.
    pub(crate) extensions: Vec<Term>,
    /// The versions of the ghost variables at the beginning of the path.
    pub(crate) base: Vec<Term>,
    pub(crate) history: Vec<Term>,
    /// The state of each machine, or the result of the function without its messages.
    pub(crate) results: Vec<Term>,
    /// The calls of recursive functions that send or sign.
    pub(crate) calls: Vec<Clause>,
}

/// The paths through a recursive function, in which recursive calls are uninterpreted terms.
pub(crate) struct Recursion {
    pub(crate) params: Vec<Term>,
    pub(crate) endings: Vec<Ending>,
}

/// A recursive function, with one of its calls.
#[derive(Clone)]
pub(super) struct Callee {
    id: DefId,
    generics: Generics,
    atom: Term,
}

impl<'h> Evaluator<'h> {
    /// Evaluates `function` applied to `args`, and returns the result as a term.
    pub(crate) fn function_result(
        &mut self,
        function: &'h Expr,
        args: &[Term],
    ) -> Result<Term, Refusal> {
        let args: Vec<Value<'h>> = args.iter().cloned().map(Value::from).collect();
        let function = self.evaluate(function, &Env::default());
        let result = function.and_then(|function| self.apply_all(&function, &args));
        result.and_then(|result| self.value_to_term(&result)).map_err(Stop::into_refusal)
    }

    /// Returns the end of each path through the step for the message `id`; `None` is the boot
    /// message.
    pub(crate) fn step_endings(&mut self, id: Option<MessageId>) -> Result<Vec<Ending>, Refusal> {
        self.callees.get_or_insert_default();
        self.collect_endings(&|this| {
            this.check_step(id)?;
            Ok(this.path.node.states.clone())
        })
    }

    /// Explores the recursive functions that `step_endings` has reached. Returns their paths, keyed
    /// by the uninterpreted function that represents their calls.
    pub(crate) fn explore_recursions(&mut self) -> Result<BTreeMap<Op, Recursion>, Refusal> {
        let mut found = BTreeMap::new();
        while let Some(callee) = self.callees.iter().flatten().nth(found.len()).cloned() {
            let Callee { id, generics, atom } = callee;
            let params: Vec<Term> =
                atom.args().iter().map(|arg| Term::variable("argument", arg.sort())).collect();
            let endings = self.collect_endings(&|this| {
                this.begin_path();
                let args = params.iter().cloned().map(Value::from).collect();
                let result = this.evaluate_body(id, generics.clone(), None, args)?;
                let result = this.record_sends(&result)?;
                this.record_signed();
                let kept =
                    if result.sort().is_data() { result } else { this.field_at(&result, 0)? };
                Ok(vec![this.value_to_term(&kept)?])
            })?;
            found.insert(atom.op().clone(), Recursion { params, endings });
        }
        Ok(found)
    }

    /// Explores all paths through `run`, and returns the facts, ghost state and results at the end
    /// of each.
    fn collect_endings(
        &mut self,
        run: &dyn Fn(&mut Self) -> Evaluated<'h, Vec<Term>>,
    ) -> Result<Vec<Ending>, Refusal> {
        let endings = RefCell::new(Vec::new());
        let explored = self.explore_paths("in a test", &[], &|this| {
            let results = run(this)?;
            let effects = std::mem::take(&mut this.path.effects);
            let base = this.path.base.history.clone();
            let is_new = |it: &Term| *it.op() == Op::Read && !base.contains(&it.args()[0]);
            let (extensions, conditions): (_, Vec<Term>) =
                effects.facts.into_iter().partition(|fact| fact.has_part(&is_new));
            let mut endings = endings.borrow_mut();
            // Paths share the term of an equal condition, so that a model evaluates it only once.
            let shared = |(at, own): (usize, Term)| {
                let earlier = endings.last().and_then(|last: &Ending| last.conditions.get(at));
                earlier.filter(|earlier| **earlier == own).cloned().unwrap_or(own)
            };
            let conditions = conditions.into_iter().enumerate().map(shared).collect();
            endings.push(Ending {
                conditions,
                extensions,
                base,
                history: effects.history,
                results,
                calls: effects.calls,
            });
            Ok(())
        });
        explored.map(|_| endings.into_inner()).map_err(Stop::into_refusal)
    }

    /// Evaluates a call of a recursive function without a contract to an uninterpreted term. If the
    /// function also returns messages, the term is paired with unknown messages.
    pub(super) fn recursive_call(
        &mut self,
        id: DefId,
        head: &'h Expr,
        env: &Env<'h>,
        args: &[Value<'h>],
    ) -> Evaluated<'h> {
        let sort = self.result_sort(head, args.len(), env)?;
        let halves: Option<[Sort; 2]> = match sort.fields() {
            Some([(_, kept), (_, sent)]) if sent.is_sends() => Some([kept.clone(), sent.clone()]),
            _ => None,
        };
        let kept = halves.as_ref().map_or(&sort, |[kept, _]| kept);
        let atom =
            Term::function(&format!("recursion {}", id.0), self.values_to_terms(args)?, kept);
        let generics = self.type_argument_sorts(head, env)?;
        let callees = self.callees.as_mut().expect("a test follows the calls");
        if callees.iter().all(|known| known.id != id) {
            callees.push(Callee { id, generics, atom: atom.clone() });
        }
        if !self.scope.is_stating && !self.definition_footprint(id).is_empty() {
            let call = self.clause_in_scope(atom.clone());
            self.path.effects.calls.push(call);
        }
        let Some([_, sent]) = halves else { return Ok(atom.into()) };
        Ok(Value::Parts(sort, [atom.into(), self.unknown_value("sent", &sent)?].into()))
    }
}
