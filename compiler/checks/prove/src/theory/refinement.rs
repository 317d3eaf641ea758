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

use crate::claim::{Translated, Translation, Usage, reject_claim};
use crate::logic::context::Context;
use crate::logic::term::{Term, variable_names};
use crate::logic::triggers::with_triggers;
use crate::logic::value::{Scope, Value};
use crate::symbolic::effects::{Effects, Send};
use crate::symbolic::evaluation::{Evaluation, Process};
use crate::symbolic::execution::execute_action;
use crate::theory::Theory;
use crate::theory::state::{Step, Transitions};

/// A refined specification.
pub(crate) struct Refined {
    pub(crate) system: System,
    /// The actions of the refined specification in source order, each with the index of the class
    /// that produces its values.
    steps: Vec<(MessageId, usize)>,
}

impl Refined {
    /// Lowers the specification that `refinement` names, and registers the classes of its steps in
    /// `translation`.
    pub(crate) fn new(
        refinement: &Refinement,
        translation: &mut Translation,
        file: &str,
    ) -> Translated<Self> {
        if refinement.is_distributed() {
            return reject_claim(
                refinement.span,
                "proofs support only refinements whose steps are actions",
            );
        }
        let system = match evc_lower::lower(&refinement.spec, file) {
            Ok(system) => system,
            Err(found) => return reject_claim(refinement.span, &found[0].message),
        };
        let step = |step: &evc_hir::Step| {
            Ok((
                MessageId(step.action.0),
                translation.register_class(&step.class, false, Usage::Step)?,
            ))
        };
        Ok(Self { system, steps: refinement.steps.iter().map(step).collect::<Translated<_>>()? })
    }

    /// Checks that a single theory can contain both this refined system and `own`, the system that
    /// refines it.
    pub(crate) fn check_compatible_with(&self, own: &System, span: Span) -> Translated<()> {
        let other = &self.system;
        let mut is_plain = own.machines.len() == 1 && other.machines.len() == 1;
        let mut look = |expr: &Expr| is_plain &= expr.ty != Ty::Msg;
        for function in &other.functions {
            visit::each_subexpr(&function.body, &mut look);
        }
        let actions = &other[other.root].actions;
        for action in actions {
            visit::each_expr(&action.body, &mut look);
        }
        if !is_plain {
            return reject_claim(
                span,
                "proofs do not support refinements with sub-processes or computed messages",
            );
        }
        if other[other.root].placement.kind != ExprKind::Bool(true) {
            return reject_claim(
                span,
                "proofs do not support `@` in the `main` of the refined specification",
            );
        }
        let clashes =
            |one: &evc_ir::TypeDef| own.types.iter().any(|it| it.name == one.name && it != one);
        if let Some(ty) = other.types.iter().find(|ty| clashes(ty)) {
            return reject_claim(
                span,
                &format!("both specifications have a type `{}`: rename one", ty.name),
            );
        }
        let mut params = other.params.iter().zip(&own.params);
        assert!(params.all(|(a, b)| a.ty == b.ty), "a refined specification shares the parameters");
        Ok(())
    }

    /// Adds the variables of the refined specification to all states as ghost state, followed by a
    /// flag that records whether it has taken a step. Returns, for each action and each step, the
    /// goal that the action is enabled if the step performs it.
    pub(crate) fn add_ghost_state<'a>(
        &'a self,
        theory: &mut Theory<'a>,
        transitions: &mut Transitions,
    ) -> Vec<Vec<Term>> {
        let observations: Vec<MessageId> =
            self.steps.iter().map(|(_, class)| theory.observation_message(*class)).collect();
        let context = &mut theory.context;
        context.exchange_systems();
        let machine = &self.system[self.system.root];
        let types: Vec<&Ty> = machine.vars.iter().map(|it| &it.ty).chain([&Ty::Bool]).collect();
        let loc = context.fresh_variable("loc", &Ty::Loc);
        let mut process = AbstractProcess {
            loc: context.fresh_unknown(&[], &Ty::Loc),
            context,
            state: Vec::new(),
            begun: Term::new(false),
        };
        for variable in &machine.vars {
            let first = process
                .evaluation()
                .eval_expr(variable.init.as_ref().expect("a root has no arguments"));
            process.state.push(first);
        }
        for (ty, first) in types.iter().zip(process.ghost_state_terms()) {
            transitions.start.refined.push(process.context.define_function(
                "first",
                from_ref(&loc),
                ty,
                &first,
            ));
            transitions.before.refined.push(process.context.declare_function(
                "refined",
                &[&Ty::Loc],
                ty,
            ));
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
            process.state = types
                .iter()
                .zip(&old)
                .map(|(ty, term)| Value::from_term(ty, term.clone()))
                .collect();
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
                // then that no action happens.
                let is_ordered =
                    sends.len() == 1 || sends.iter().all(|send| send.variables.is_empty());
                for send in sends {
                    let is_simulated = is_ordered
                        && !*may_be_at_client
                        && (send.is_once || send.variables.is_empty());
                    let none = Term::exists(&send.variables, &send.guard).not();
                    parts.push(if is_simulated {
                        process.simulate_action(*action, send)
                    } else {
                        none
                    });
                }
                condition.push(Term::all(parts));
            }
            after.refined.clone_from(&transitions.before.refined);
            for (((ty, old), new), symbol) in
                types.iter().zip(&old).zip(process.ghost_state_terms()).zip(&mut after.refined)
            {
                if new != *old {
                    let value = loc
                        .name
                        .equals(here)
                        .if_then_else(&new, &Term::apply(&symbol, [&loc.name]));
                    *symbol = process.context.define_function("next", from_ref(&loc), ty, &value);
                }
            }
        }
        context.exchange_systems();
        conditions
    }
}

/// The process of the refined specification, during one step of the refining specification.
struct AbstractProcess<'p, 'a> {
    /// The context, with the refined system as its current one.
    context: &'p mut Context<'a>,
    /// The location of the process, which is unconstrained.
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

    /// Returns the terms for the process's state variables, followed by the flag that it has taken
    /// a step.
    fn ghost_state_terms(&mut self) -> Vec<Term> {
        let mut terms = self.evaluation().next_state();
        terms.push(self.begun.clone());
        terms
    }

    /// Performs `action` with the value that a class produces, if it produces one, and updates the
    /// ghost state. Returns the goal that there is at most one such value, and that the action is
    /// enabled and does not halt the process.
    fn simulate_action(
        &mut self,
        action: MessageId,
        Send { variables, guard, body, .. }: &Send,
    ) -> Term {
        let symbols: Vec<String> =
            variables.iter().map(|it| self.context.declare_skolem("chosen", &[], &it.ty)).collect();
        let chosen: Vec<Term> = symbols.iter().map(Term::new).collect();
        let happens =
            self.context.name_if_large(&[], &Ty::Bool, guard.with_values(variables, &chosen));
        let is_chosen = Term::all(variable_names(variables).zip(&chosen).map(|(a, b)| a.equals(b)));
        let is_single = Term::forall(variables, &guard.implies(&happens.and(&is_chosen)));
        if let Some(symbol) = symbols.first() {
            let choice =
                with_triggers(self.context, &Term::forall(variables, &guard.implies(&happens)));
            self.context.symbols.add_axiom(symbol, choice);
        }

        let system = self.context.system;
        let machine = &system[system.root];
        let value =
            self.scope().value_from_term(&system[action].ty, body.with_values(variables, &chosen));
        let value_term = self.scope().term_of(&value);
        let offers = machine.action_with_trigger(Trigger::Offer);
        let offers = offers
            .map(|offers| execute_action(&mut self.evaluation(), system.root, offers, None, None));
        let is_enabled =
            offers.unwrap_or_default().sends.includes_message(action, &self.loc, &value_term);

        let mut evaluation = self.evaluation();
        let effects = machine
            .action_for_message(action)
            .map(|action| execute_action(&mut evaluation, system.root, action, Some(value), None));
        let Effects { halts, .. } = effects.unwrap_or_default();
        let next = evaluation.process().after.clone();
        let state = std::mem::take(&mut self.state);
        self.state = next
            .iter()
            .zip(&state)
            .map(|(next, old)| self.scope().if_then_else(&happens, next, old))
            .collect();
        self.begun = self.begun.or(&happens);
        let is_single = if variables.is_empty() { Term::new(true) } else { is_single };
        is_single.and(&happens.implies(&is_enabled.and(&halts.not())))
    }
}
