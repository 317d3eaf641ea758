//! Refinements of a specification with one process.
//!
//! The variables of the refined specification become further variables of each process. For each
//! value of a class after `with`, in the order written, the refined specification has to offer the
//! action, which then changes these variables. So no mapping is written: lemmas relate the two
//! states. If there is one process, that is what `refines` claims.

use std::slice::from_ref;

use evc_base::Span;
use evc_hir::Refinement;
use evc_ir::{Direction, Expr, ExprKind, MessageId, System, Trigger, Ty, visit};

use crate::claim::{Built, Translation, refuse};
use crate::effects::{Effects, Send};
use crate::evaluation::{Evaluation, Process};
use crate::execution::execute;
use crate::moment::{Runs, Step};
use crate::script::Script;
use crate::term::{Term, names};
use crate::theory::Theory;
use crate::triggers::with_triggers;
use crate::value::{Scope, Value};

/// A refined specification.
pub(crate) struct Refined {
    pub(crate) system: System,
    /// Its actions in the order written, each with the index of the class of its values.
    steps: Vec<(MessageId, usize)>,
}

impl Refined {
    /// Lowers the specification that a claim names, and adds the classes of its steps.
    pub(crate) fn new(
        refinement: &Refinement,
        translation: &mut Translation,
        file: &str,
    ) -> Built<Self> {
        if refinement.is_distributed() {
            return refuse(
                refinement.span,
                "proofs support only refinements whose steps are actions",
            );
        }
        let system = match evc_lower::lower(&refinement.spec, file) {
            Ok(system) => system,
            Err(found) => return refuse(refinement.span, &found[0].message),
        };
        let step = |step: &evc_hir::Step| {
            Ok((MessageId(step.action.0), translation.class(&step.class, false, false)?))
        };
        Ok(Self { system, steps: refinement.steps.iter().map(step).collect::<Built<_>>()? })
    }

    /// Checks that one theory can have both this system and the one that refines it.
    pub(crate) fn check(&self, own: &System, span: Span) -> Built<()> {
        let other = &self.system;
        let mut is_plain = own.machines.len() == 1 && other.machines.len() == 1;
        let mut look = |expr: &Expr| is_plain &= expr.ty != Ty::Msg;
        other.functions.iter().for_each(|function| visit::each(&function.body, &mut look));
        let actions = &other[other.root].actions;
        actions.iter().for_each(|action| visit::each_expr(&action.body, &mut look));
        if !is_plain {
            return refuse(
                span,
                "proofs support refinements only without spawned machines and computed messages",
            );
        }
        if other[other.root].placement.kind != ExprKind::Bool(true) {
            return refuse(span, "proofs support refinements only of a `main` without `@`");
        }
        let clashes =
            |one: &evc_ir::TypeDef| own.types.iter().any(|it| it.name == one.name && it != one);
        if let Some(ty) = other.types.iter().find(|ty| clashes(ty)) {
            return refuse(
                span,
                &format!("both specifications have a type `{}`: rename one", ty.name),
            );
        }
        let mut params = other.params.iter().zip(&own.params);
        assert!(params.all(|(a, b)| a.ty == b.ty), "a refined specification shares the parameters");
        Ok(())
    }

    /// Adds its variables to the moments. Returns for each of its actions, and for each step, the
    /// condition that the action is offered if it happens. The last variable says whether it has
    /// taken a step.
    pub(crate) fn follow<'a>(&'a self, theory: &mut Theory<'a>, runs: &mut Runs) -> Vec<Vec<Term>> {
        let observations: Vec<MessageId> =
            self.steps.iter().map(|(_, class)| theory.observation(*class)).collect();
        let own = theory.script.system;
        let script = &mut theory.script;
        script.exchange_systems();
        let machine = &self.system[self.system.root];
        let types: Vec<&Ty> = machine.vars.iter().map(|it| &it.ty).chain([&Ty::Bool]).collect();
        let loc = script.variable("loc", &Ty::Loc);
        let mut process = Abstract {
            place: script.unknown(&[], &Ty::Loc),
            script,
            state: Vec::new(),
            begun: Term::new(false),
        };
        for variable in &machine.vars {
            let first =
                process.evaluation().expr(variable.init.as_ref().expect("a root has no arguments"));
            process.state.push(first);
        }
        for (ty, first) in types.iter().zip(process.terms()) {
            runs.start.refined.push(process.script.define("first", from_ref(&loc), ty, &first));
            runs.before.refined.push(process.script.function("refined", &[&Ty::Loc], ty));
        }

        let mut conditions = vec![Vec::new(); self.steps.len()];
        for Step { loc: here, message, observations: sends, after, .. } in &mut runs.steps {
            let old: Vec<Term> =
                runs.before.refined.iter().map(|symbol| Term::apply(symbol, [&*here])).collect();
            process.state =
                types.iter().zip(&old).map(|(ty, term)| Value::term(ty, term.clone())).collect();
            process.state.pop();
            process.begun = old.last().expect("the last one is the flag").clone();
            for (((action, _), observation), condition) in
                self.steps.iter().zip(&observations).zip(&mut conditions)
            {
                let mut parts = Vec::new();
                let sends: Vec<&Send> =
                    sends.iter().filter(|send| send.message == *observation).collect();
                // The order of the values of loops is not known, and an output arrives at no
                // process.
                let is_ordered =
                    sends.len() == 1 || sends.iter().all(|send| send.variables.is_empty());
                let is_output = message.is_some_and(|id| own[id].direction == Direction::Output);
                for send in sends {
                    let is_followed =
                        is_ordered && !is_output && (send.is_once || send.variables.is_empty());
                    let none = Term::exists(&send.variables, &send.guard).not();
                    parts.push(if is_followed { process.take(*action, send) } else { none });
                }
                condition.push(Term::all(parts));
            }
            after.refined.clone_from(&runs.before.refined);
            for (((ty, old), new), symbol) in
                types.iter().zip(&old).zip(process.terms()).zip(&mut after.refined)
            {
                if new != *old {
                    let value =
                        loc.name.equals(here).choose(&new, &Term::apply(&symbol, [&loc.name]));
                    *symbol = process.script.define("next", from_ref(&loc), ty, &value);
                }
            }
        }
        script.exchange_systems();
        conditions
    }
}

/// The process of a refined specification, during a step of the other one.
struct Abstract<'p, 'a> {
    /// The vocabulary, for the refined system.
    script: &'p mut Script<'a>,
    /// Its location, of which nothing is known.
    place: Term,
    state: Vec<Value<'a>>,
    begun: Term,
}

impl<'a> Abstract<'_, 'a> {
    fn scope(&mut self) -> Scope<'_, 'a> {
        Scope { script: self.script, bound: Vec::new() }
    }

    fn evaluation(&mut self) -> Evaluation<'_, 'a> {
        let process = Process::new(&self.place, self.begun.not(), self.state.clone());
        Evaluation::new(self.scope(), Some(process))
    }

    /// The terms of its variables, then whether it has taken a step.
    fn terms(&mut self) -> Vec<Term> {
        let mut terms = self.evaluation().next_state();
        terms.push(self.begun.clone());
        terms
    }

    /// Takes the action for the value of a class, if it has one. Returns the condition that there
    /// is at most one value, and that the action is offered and leaves the process running.
    fn take(&mut self, action: MessageId, Send { variables, guard, body, .. }: &Send) -> Term {
        let symbols: Vec<String> =
            variables.iter().map(|it| self.script.skolem("chosen", &[], &it.ty)).collect();
        let chosen: Vec<Term> = symbols.iter().map(Term::new).collect();
        let happens = self.script.named(&[], &Ty::Bool, guard.with(variables, &chosen));
        let is_chosen = Term::all(names(variables).zip(&chosen).map(|(a, b)| a.equals(b)));
        let is_single = Term::forall(variables, &guard.implies(&happens.and(&is_chosen)));
        if let Some(symbol) = symbols.first() {
            let choice =
                with_triggers(self.script, &Term::forall(variables, &guard.implies(&happens)));
            self.script.symbols.axiom(symbol, choice);
        }

        let system = self.script.system;
        let machine = &system[system.root];
        let value = self.scope().value(&system[action].ty, body.with(variables, &chosen));
        let value_term = self.scope().term(&value);
        let offers = machine.action(Trigger::Offer);
        let offers =
            offers.map(|offers| execute(&mut self.evaluation(), system.root, offers, None, None));
        let is_offered = offers.unwrap_or_default().sends.has(action, &self.place, &value_term);

        let mut evaluation = self.evaluation();
        let effects = machine
            .on(action)
            .map(|action| execute(&mut evaluation, system.root, action, Some(value), None));
        let Effects { halts, .. } = effects.unwrap_or_default();
        let next = evaluation.process().after.clone();
        let state = std::mem::take(&mut self.state);
        self.state = next
            .iter()
            .zip(&state)
            .map(|(next, old)| self.scope().choose(&happens, next, old))
            .collect();
        self.begun = self.begun.or(&happens);
        let is_single = if variables.is_empty() { Term::new(true) } else { is_single };
        is_single.and(&happens.implies(&is_offered.and(&halts.not())))
    }
}
