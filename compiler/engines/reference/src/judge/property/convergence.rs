//! Evaluates convergence properties, which say what holds from some time on.
//!
//! A run that has ended no longer changes, so its last states decide the property. They are the
//! values that the class would have if each location had one more event, which the class does not
//! observe.

use evc_hir::ty::{Con, TyId, View};
use evc_hir::{Expr, LocalId};
use evc_runtime::value::Msg;
use evc_runtime::{Header, Loc, Value};

use super::{Applied, Tally};
use crate::judge::false_part::Assignment;
use crate::judge::{Decided, Judge, Trouble, Violation, WORK_OF_CLASS};
use crate::meaning::{Bag, Env, Meaning, Part};
use crate::past::{Here, Past};
use crate::stack;

/// The values of a class at a location.
type Standing = (Loc, Bag);

impl<'a> Judge<'a> {
    /// Checks a convergence property on the final values: at each location, or at each pair of
    /// locations if the property has two patterns.
    pub(super) fn check_convergence(
        &mut self,
        applied: &Applied,
        tally: &mut Tally,
    ) -> Decided<()> {
        let states = match &self.states {
            Some(moment) => moment.values_of_only_class(),
            None => self.final_values(&applied.class)?,
        };
        for (at, first) in &states {
            if applied.property.second.is_none() {
                self.check_combinations(applied, &[(*at, first.clone())], tally)?;
                continue;
            }
            for second in states.iter().filter(|(other, _)| other != at) {
                self.check_combinations(applied, &[(*at, first.clone()), second.clone()], tally)?;
            }
        }
        Ok(())
    }

    /// Rejects a `variable` that ranges over events, if only the states of the run are known.
    pub(in crate::judge) fn check_events_known(&self, variable: LocalId) -> Decided<()> {
        let hir = &self.reference.program.hir;
        let is_event = |view: View<'_>| matches!(view, View::Con(Con::Event, _));
        if self.states.is_some() && hir.types.any_part(hir[variable].scheme.ty, &is_event) {
            Err(Trouble::Unknown)
        } else {
            Ok(())
        }
    }

    /// Checks the property's body for every combination of the values at one or two locations.
    fn check_combinations(
        &mut self,
        applied: &Applied,
        standings: &[Standing],
        tally: &mut Tally,
    ) -> Decided<()> {
        let Applied { property, env, .. } = applied;
        let patterns: Vec<_> = [&property.first].into_iter().chain(&property.second).collect();
        let mut choices: Vec<(Env, Vec<(Loc, Meaning)>)> = vec![(env.clone(), Vec::new())];
        for (pattern, (loc, bag)) in patterns.into_iter().zip(standings) {
            let mut longer = Vec::new();
            for (env, chosen) in &choices {
                for value in bag.iter() {
                    let env = self.reference.bind_pattern(pattern, value.clone(), env.clone())?;
                    longer.push((env, [&chosen[..], &[(*loc, value.clone())]].concat()));
                }
            }
            choices = longer;
        }
        for (env, chosen) in choices {
            if tally.violation.is_none() && self.is_violated(property, &env, tally)? {
                self.record_final_violation(applied, &chosen, tally);
                tally.assignment = Assignment { env, quantified: self.counterexample.clone() };
            }
        }
        Ok(())
    }

    /// Returns the values of `class` after the last event, at each location that runs a process.
    fn final_values(&mut self, class: &Part) -> Decided<Vec<Standing>> {
        let running = self.running_at_the_end()?.into_iter();
        running
            .map(|(loc, received)| Ok((loc, self.values_after_messages(class, loc, received)?)))
            .collect()
    }

    /// Returns the locations at which a process runs after the last event, each with the messages
    /// that it has received. Fails if the run has not ended.
    pub(super) fn running_at_the_end(&self) -> Decided<Vec<(Loc, &'a [Msg])>> {
        if self.run.pending_messages() > 0 {
            return Err(Trouble::Unfinished(self.run.pending_messages()));
        }
        let mut running = Vec::new();
        for (loc, received) in self.run.nodes_running_at_end() {
            if Past::new(loc).install_and_check_absent(self.reference)? {
                continue;
            }
            if !self.run.is_ended() && self.offers_fair_action(loc, received)? {
                return Err(Trouble::Unfinished(0));
            }
            running.push((loc, received));
        }
        Ok(running)
    }

    /// Returns whether the process at `loc` offers a fair action after the messages `received`, in
    /// which case the run cannot end there.
    fn offers_fair_action(&self, loc: Loc, received: &[Msg]) -> Decided<bool> {
        let reference = self.reference;
        if !reference.program.hir.messages.iter().any(|message| message.is_fair()) {
            return Ok(false);
        }
        let mut past = Past::new(loc).with_takeover(self.run.last_takeover(loc));
        for msg in received {
            stack::spend_work(WORK_OF_CLASS);
            past.receive(reference, msg.clone())?;
        }
        let offers = if past.halted { Vec::new() } else { past.offers(reference)? };
        Ok(offers.iter().any(|offer| reference.program.hir[offer.message].is_fair()))
    }

    /// Returns the values that `class` would have at `loc` after the messages `received`, at one
    /// more event that it does not observe.
    fn values_after_messages(&self, class: &Part, loc: Loc, received: &[Msg]) -> Decided<Bag> {
        // No class observes the message with which a node boots.
        let nothing = Msg { header: Header::boot(), body: Value::Unit, authentic: false };
        let past = Past::with_events(loc, [received, &[nothing]].concat());
        let mut past = past.with_takeover(self.run.last_takeover(loc));
        let order = past.full_order();
        let count = past.len();
        let mut here = Here { reference: self.reference, past: &mut past };
        let mut last: Bag = [].into();
        for e in 0..count {
            stack::spend_work(WORK_OF_CLASS);
            last = here.class_values(class, &order, e)?;
        }
        Ok(last)
    }

    /// Records in `tally` a violation by the `chosen` values. Each value is shown at the last event
    /// of its location; if the location has no events, the value is the initial one.
    fn record_final_violation(
        &self,
        applied: &Applied,
        chosen: &[(Loc, Meaning)],
        tally: &mut Tally,
    ) {
        let Applied { property, env, .. } = applied;
        let bound = property.variables.iter();
        let bound = bound.filter_map(|id| Some(self.show_variable(*id, &env.get(*id)?)));
        let mut violation = Violation { variables: bound.collect(), ..Violation::default() };
        let texts = [&property.text.first, &property.text.second];
        for (text, (loc, value)) in texts.into_iter().zip(chosen) {
            match self.run.last_event_at(*loc) {
                Some(at) => {
                    violation.sightings.push(self.make_sighting(at, text, value, &property.class));
                }
                None => {
                    let shown = self.show_value(
                        value,
                        class_element_type(self, &property.class),
                        property.span,
                    );
                    violation.variables.push((format!("{text} at {loc}"), shown));
                }
            }
        }
        let others = self.counterexample.iter().map(|(id, value)| self.show_variable(*id, value));
        violation.variables.extend(others);
        tally.violation = Some((0, violation));
    }
}

/// The type of the values of a class.
pub(super) fn class_element_type(judge: &Judge<'_>, class: &Expr) -> TyId {
    match judge.reference.program.hir.types.view(class.ty) {
        View::Con(Con::Class, [element]) => *element,
        _ => class.ty,
    }
}
