//! Refinements of a specification with one node.
//!
//! The variables of the refined specification become ghost state of each process. For each value of
//! a class after `with`, in the order written, the refined specification has to enable the action,
//! which then updates the ghost state. So the user writes no refinement mapping: lemmas relate the
//! real state to the ghost state. With one node, and no action at a client, this simulation is
//! what `refines` claims.

use std::slice::from_ref;

use evc_base::Span;
use evc_hir::Refinement;
use evc_ir::{Expr, ExprKind, MessageId, System, Trigger, Ty, visit};

use crate::claim::{Translated, Translation, Usage, refuse};
use crate::context::Context;
use crate::effects::{Effects, Send};
use crate::evaluation::{Evaluation, Process};
use crate::execution::execute;
use crate::state::{Step, Transitions};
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
    ) -> Translated<Self> {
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
            Ok((MessageId(step.action.0), translation.class(&step.class, false, Usage::Step)?))
        };
        Ok(Self { system, steps: refinement.steps.iter().map(step).collect::<Translated<_>>()? })
    }

    /// Checks that one theory can have both this system and the one that refines it.
    pub(crate) fn check(&self, own: &System, span: Span) -> Translated<()> {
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

    /// Adds the variables of the refined specification to all states, as ghost state. A last ghost
    /// variable says whether it has taken a step. Returns, for each action and each step, the goal
    /// that the action is enabled if the step performs it.
    pub(crate) fn add_ghost_state<'a>(
        &'a self,
        theory: &mut Theory<'a>,
        transitions: &mut Transitions,
    ) -> Vec<Vec<Term>> {
        let observations: Vec<MessageId> =
            self.steps.iter().map(|(_, class)| theory.observation(*class)).collect();
        let context = &mut theory.context;
        context.exchange_systems();
        let machine = &self.system[self.system.root];
        let types: Vec<&Ty> = machine.vars.iter().map(|it| &it.ty).chain([&Ty::Bool]).collect();
        let loc = context.variable("loc", &Ty::Loc);
        let mut process = AbstractProcess {
            loc: context.unknown(&[], &Ty::Loc),
            context,
            state: Vec::new(),
            begun: Term::new(false),
        };
        for variable in &machine.vars {
            let first =
                process.evaluation().expr(variable.init.as_ref().expect("a root has no arguments"));
            process.state.push(first);
        }
        for (ty, first) in types.iter().zip(process.terms()) {
            transitions.start.refined.push(process.context.define(
                "first",
                from_ref(&loc),
                ty,
                &first,
            ));
            transitions.before.refined.push(process.context.function("refined", &[&Ty::Loc], ty));
        }

        let mut conditions = vec![Vec::new(); self.steps.len()];
        for step in &mut transitions.steps {
            let Step { loc: here, may_be_at_client, observations: sends, after, .. } = step;
            let old: Vec<Term> = transitions
                .before
                .refined
                .iter()
                .map(|symbol| Term::apply(symbol, [&*here]))
                .collect();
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
                // Actions are not simulated if their order is unknown, as in loops, or if the event
                // may be at a client, which does not share the ghost state of the node. The goal is
                // then that there are none.
                let is_ordered =
                    sends.len() == 1 || sends.iter().all(|send| send.variables.is_empty());
                for send in sends {
                    let is_simulated = is_ordered
                        && !*may_be_at_client
                        && (send.is_once || send.variables.is_empty());
                    let none = Term::exists(&send.variables, &send.guard).not();
                    parts.push(if is_simulated { process.take(*action, send) } else { none });
                }
                condition.push(Term::all(parts));
            }
            after.refined.clone_from(&transitions.before.refined);
            for (((ty, old), new), symbol) in
                types.iter().zip(&old).zip(process.terms()).zip(&mut after.refined)
            {
                if new != *old {
                    let value =
                        loc.name.equals(here).choose(&new, &Term::apply(&symbol, [&loc.name]));
                    *symbol = process.context.define("next", from_ref(&loc), ty, &value);
                }
            }
        }
        context.exchange_systems();
        conditions
    }
}

/// The process of the refined specification, during one step of the refining one.
struct AbstractProcess<'p, 'a> {
    /// The context, with the refined system as its current one.
    context: &'p mut Context<'a>,
    /// Its location, of which nothing is known.
    loc: Term,
    state: Vec<Value<'a>>,
    begun: Term,
}

impl<'a> AbstractProcess<'_, 'a> {
    fn scope(&mut self) -> Scope<'_, 'a> {
        Scope { context: self.context, bound: Vec::new() }
    }

    fn evaluation(&mut self) -> Evaluation<'_, 'a> {
        let process = Process::new(&self.loc, self.begun.not(), self.state.clone());
        Evaluation::new(self.scope(), Some(process))
    }

    /// The terms of its variables, then whether it has taken a step.
    fn terms(&mut self) -> Vec<Term> {
        let mut terms = self.evaluation().next_state();
        terms.push(self.begun.clone());
        terms
    }

    /// Performs the action for the value of a class, if the class has one. Returns the goal that
    /// there is at most one value, and that the action is enabled and does not halt the process.
    fn take(&mut self, action: MessageId, Send { variables, guard, body, .. }: &Send) -> Term {
        let symbols: Vec<String> =
            variables.iter().map(|it| self.context.skolem("chosen", &[], &it.ty)).collect();
        let chosen: Vec<Term> = symbols.iter().map(Term::new).collect();
        let happens = self.context.named(&[], &Ty::Bool, guard.with(variables, &chosen));
        let is_chosen = Term::all(names(variables).zip(&chosen).map(|(a, b)| a.equals(b)));
        let is_single = Term::forall(variables, &guard.implies(&happens.and(&is_chosen)));
        if let Some(symbol) = symbols.first() {
            let choice =
                with_triggers(self.context, &Term::forall(variables, &guard.implies(&happens)));
            self.context.symbols.axiom(symbol, choice);
        }

        let system = self.context.system;
        let machine = &system[system.root];
        let value = self.scope().value(&system[action].ty, body.with(variables, &chosen));
        let value_term = self.scope().term(&value);
        let offers = machine.action(Trigger::Offer);
        let offers =
            offers.map(|offers| execute(&mut self.evaluation(), system.root, offers, None, None));
        let is_enabled = offers.unwrap_or_default().sends.has(action, &self.loc, &value_term);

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
        is_single.and(&happens.implies(&is_enabled.and(&halts.not())))
    }
}
