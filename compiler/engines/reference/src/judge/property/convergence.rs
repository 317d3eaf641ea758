//! Evaluates convergences: what holds from some time on.
//!
//! A run that has ended stays as it is, so its last states decide. They are the values that the
//! class would have if each location had one more event, which the class does not observe.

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
    /// `P` for the last values at each location, or `R` for those at each two locations.
    pub(super) fn last_values(&mut self, applied: &Applied, tally: &mut Tally) -> Decided<()> {
        let states = match &self.states {
            Some(moment) => moment.values_of_only_class(),
            None => self.at_the_end(&applied.class)?,
        };
        for (at, first) in &states {
            if applied.property.second.is_none() {
                self.relate(applied, &[(*at, first.clone())], tally)?;
                continue;
            }
            for second in states.iter().filter(|(other, _)| other != at) {
                self.relate(applied, &[(*at, first.clone()), second.clone()], tally)?;
            }
        }
        Ok(())
    }

    /// Refuses a variable that ranges over events if only the states of a run are known.
    pub(in crate::judge) fn check_events_known(&self, variable: LocalId) -> Decided<()> {
        let hir = &self.reference.program.hir;
        let is_event = |view: View<'_>| matches!(view, View::Con(Con::Event, _));
        match self.states.is_some() && hir.types.any(hir[variable].scheme.ty, &is_event) {
            true => Err(Trouble::Unknown),
            false => Ok(()),
        }
    }

    /// Evaluates the body for the values at one or two locations.
    fn relate(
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
                    let env = self.reference.bind(pattern, value.clone(), env.clone())?;
                    longer.push((env, [&chosen[..], &[(*loc, value.clone())]].concat()));
                }
            }
            choices = longer;
        }
        for (env, chosen) in choices {
            if tally.violation.is_none() && self.is_violated(property, &env, tally)? {
                self.blame_states(applied, &chosen, tally);
                tally.assignment = Assignment { env, quantified: self.counterexample.clone() };
            }
        }
        Ok(())
    }

    /// The values of a class after the last event, at each location with a process.
    fn at_the_end(&mut self, class: &Part) -> Decided<Vec<Standing>> {
        let running = self.running_at_the_end()?.into_iter();
        running.map(|(loc, received)| Ok((loc, self.after(class, loc, received)?))).collect()
    }

    /// Returns the locations at which a process runs after the last event, each with the messages
    /// that it has received. Fails if the run has to go on.
    pub(super) fn running_at_the_end(&self) -> Decided<Vec<(Loc, &'a [Msg])>> {
        if self.run.pending() > 0 {
            return Err(Trouble::Unfinished(self.run.pending()));
        }
        let mut running = Vec::new();
        for (loc, received) in self.run.at_the_end() {
            if Past::new(loc).install(self.reference)? {
                continue;
            }
            if !self.run.is_ended() && self.goes_on(loc, received)? {
                return Err(Trouble::Unfinished(0));
            }
            running.push((loc, received));
        }
        Ok(running)
    }

    /// Whether a process offers a fair action after these messages, so that the run cannot end.
    fn goes_on(&self, loc: Loc, received: &[Msg]) -> Decided<bool> {
        let reference = self.reference;
        if !reference.program.hir.messages.iter().any(|message| message.is_fair()) {
            return Ok(false);
        }
        let mut past = Past::new(loc);
        for msg in received {
            stack::spend(WORK_OF_CLASS);
            past.receive(reference, msg.clone())?;
        }
        let offers = if past.halted { Vec::new() } else { past.offers(reference)? };
        Ok(offers.iter().any(|offer| reference.program.hir[offer.message].is_fair()))
    }

    /// The values that a class would have after these messages at an event that it does not
    /// observe.
    fn after(&self, class: &Part, loc: Loc, received: &[Msg]) -> Decided<Bag> {
        // No class observes the message with which a node boots.
        let nothing = Msg { header: Header::boot(), body: Value::Unit, authentic: false };
        let mut past = Past::of(loc, [received, &[nothing]].concat());
        let order = past.order();
        let count = past.len();
        let mut here = Here { reference: self.reference, past: &mut past };
        let mut last: Bag = [].into();
        for e in 0..count {
            stack::spend(WORK_OF_CLASS);
            last = here.class(class, &order, e)?;
        }
        Ok(last)
    }

    /// Stores a violation by values at some locations. Each value is shown at the last event of its
    /// location; if the location has no events, the value is the initial one.
    fn blame_states(&self, applied: &Applied, chosen: &[(Loc, Meaning)], tally: &mut Tally) {
        let Applied { property, env, .. } = applied;
        let bound = property.variables.iter();
        let bound = bound.filter_map(|id| Some(self.variable(*id, &env.get(*id)?)));
        let mut violation = Violation { variables: bound.collect(), ..Violation::default() };
        let texts = [&property.text.first, &property.text.second];
        for (text, (loc, value)) in texts.into_iter().zip(chosen) {
            match self.run.last_at(*loc) {
                Some(at) => {
                    violation.sightings.push(self.sighting(at, text, value, &property.class));
                }
                None => {
                    let shown = self.shown(value, element(self, &property.class), property.span);
                    violation.variables.push((format!("{text} at {loc}"), shown));
                }
            }
        }
        let others = self.counterexample.iter().map(|(id, value)| self.variable(*id, value));
        violation.variables.extend(others);
        tally.violation = Some((0, violation));
    }
}

/// The type of the values of a class.
pub(super) fn element(judge: &Judge<'_>, class: &Expr) -> TyId {
    match judge.reference.program.hir.types.view(class.ty) {
        View::Con(Con::Class, [element]) => *element,
        _ => class.ty,
    }
}
