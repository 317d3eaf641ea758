//! The results of evaluation, for the tests that compare them with the engines.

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
    /// The facts that are not about new versions of ghosts.
    pub(crate) conditions: Vec<Term>,
    /// The other facts.
    pub(crate) extensions: Vec<Term>,
    /// The versions of the ghosts at its beginning.
    pub(crate) base: Vec<Term>,
    pub(crate) history: Vec<Term>,
    /// The state of each machine, or the result of the function without its messages.
    pub(crate) results: Vec<Term>,
    /// The calls of recursive functions that send or sign.
    pub(crate) calls: Vec<Clause>,
}

/// A recursive function, whose own calls are atoms.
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
    /// The result of a function for some arguments.
    pub(crate) fn result(&mut self, function: &'h Expr, args: &[Term]) -> Result<Term, Refusal> {
        let args: Vec<Value<'h>> = args.iter().cloned().map(Value::from).collect();
        let function = self.value(function, &Env::default());
        let result = function.and_then(|function| self.apply_all(&function, &args));
        result.and_then(|result| self.packed(&result)).map_err(Stop::refusal)
    }

    /// The paths through the step for a message.
    pub(crate) fn step_endings(&mut self, id: Option<MessageId>) -> Result<Vec<Ending>, Refusal> {
        self.callees.get_or_insert_default();
        self.endings(&|this| {
            this.step(id)?;
            Ok(this.path.node.states.clone())
        })
    }

    /// The recursive functions that those steps have reached, by the function of their atoms.
    pub(crate) fn recursions(&mut self) -> Result<BTreeMap<Op, Recursion>, Refusal> {
        let mut found = BTreeMap::new();
        while let Some(callee) = self.callees.iter().flatten().nth(found.len()).cloned() {
            let Callee { id, generics, atom } = callee;
            let params: Vec<Term> =
                atom.args().iter().map(|arg| Term::variable("argument", arg.sort())).collect();
            let endings = self.endings(&|this| {
                this.begin();
                let args = params.iter().cloned().map(Value::from).collect();
                let result = this.body(id, generics.clone(), None, args)?;
                let result = this.send(&result)?;
                this.record_signed();
                let kept = if result.sort().is_data() { result } else { this.part(&result, 0)? };
                Ok(vec![this.packed(&kept)?])
            })?;
            found.insert(atom.op().clone(), Recursion { params, endings });
        }
        Ok(found)
    }

    fn endings(
        &mut self,
        run: &dyn Fn(&mut Self) -> Evaluated<'h, Vec<Term>>,
    ) -> Result<Vec<Ending>, Refusal> {
        let endings = RefCell::new(Vec::new());
        let explored = self.explore("in a test", &[], &|this| {
            let results = run(this)?;
            let effects = std::mem::take(&mut this.path.effects);
            let base = this.path.base.history.clone();
            let is_new = |it: &Term| *it.op() == Op::Read && !base.contains(&it.args()[0]);
            let (extensions, conditions): (_, Vec<Term>) =
                effects.facts.into_iter().partition(|fact| fact.has_part(&is_new));
            let mut endings = endings.borrow_mut();
            // A model evaluates a condition once if the paths share its term.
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
        explored.map(|_| endings.into_inner()).map_err(Stop::refusal)
    }

    /// The result of a recursive function without a contract: an atom, which may be paired with
    /// unknown messages.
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
        let atom = Term::function(&format!("recursion {}", id.0), self.all_packed(args)?, kept);
        let generics = self.generics(head, env)?;
        let callees = self.callees.as_mut().expect("a test follows the calls");
        if callees.iter().all(|known| known.id != id) {
            callees.push(Callee { id, generics, atom: atom.clone() });
        }
        if !self.scope.is_stating && !self.footprint(id).is_empty() {
            let call = self.whenever(atom.clone());
            self.path.effects.calls.push(call);
        }
        let Some([_, sent]) = halves else { return Ok(atom.into()) };
        Ok(Value::Parts(sort, [atom.into(), self.unknown_value("sent", &sent)?].into()))
    }
}
