//! Evaluates the step of a process, and records the parts of the state that it depends on.

use std::sync::Arc;

use evc_ir::slices::Effect;
use evc_runtime::dynamic::Message;
use evc_runtime::{Effects, Fault, Send, Value};
use smallvec::SmallVec;

use super::change::{Change, Source};
use super::contents::{each_part, outline};
use super::decisions::{Known, Next, Short};
use super::place::{Needed, Opened, Place, Places, Seen};
use super::{Row, Shared};
use crate::execution::open;
use crate::execution::plan::{Code, Part, Plan, Sliced};
use crate::execution::{Event, Frame, Out, Pool};

/// The result of a part of an action that faults.
pub(super) const FAULT: u32 = u32::MAX;

/// A state of a process at an event, or before one.
#[derive(Clone, Copy)]
pub(super) struct Evaluation<'a> {
    pub shared: &'a Shared,
    /// The numbers of the values of the parts of the state, and of factors.
    pub parts: &'a [u32],
    pub message: &'a Message,
    /// The number of the message.
    pub number: u32,
    pub is_first: bool,
    /// Whether parts of the message are open.
    pub is_vague: bool,
}

impl Evaluation<'_> {
    /// The changes of all parts of an action; `None` if one faults. There are none if the guard of
    /// the action does not hold.
    pub fn changes(self, action: &Sliced) -> Option<SmallVec<[u32; 4]>> {
        let mut changes = SmallVec::new();
        if let Some(guard) = &action.guard {
            match self.result(action, guard) {
                FAULT => return None,
                0 => return Some(changes),
                _ => {}
            }
        }
        let mut parts = Row::from(self.parts);
        for factor in &action.factors {
            match (Evaluation { parts: &parts, ..self }).result(action, factor) {
                FAULT => return None,
                result => parts.push(result),
            }
        }
        for part in &action.parts {
            match (Evaluation { parts: &parts, ..self }).result(action, part) {
                FAULT => return None,
                result => changes.push(result),
            }
        }
        Some(changes)
    }

    /// The result of a part of an action, computed if necessary: for a test whether it holds, for a
    /// factor the number of its value, and otherwise the number of its change.
    fn result(self, action: &Sliced, part: &Part) -> u32 {
        let Shared { decisions, contents, .. } = self.shared;
        if let Some(row) = self.row(part) {
            return decisions.short.get(row, |_| {
                let result = self.attempt((action, part), Seen::All);
                result.unwrap_or_else(|_| panic!("all was seen"))
            });
        }
        let mut seen = Places::new();
        let mut known = Known::Begin(part.number << 1 | u32::from(self.is_first), self.number);
        loop {
            match decisions.all.get(known, |_| self.next((action, part), &seen)) {
                Next::Result(result) => return result,
                Next::Look(place, before) => {
                    seen.push(place);
                    known = Known::Also(before, place.seen(self.parts, contents));
                }
            }
        }
    }

    /// The values on which the result of a part of an action depends, if they are few.
    fn row(self, part: &Part) -> Option<Short> {
        if !part.is_short {
            return None;
        }
        let layout = &self.shared.plan().layout;
        let mut row = Short::default();
        let evaluation = [part.number << 1 | u32::from(self.is_first), self.number];
        let parts = part.reads.iter().map(|var| layout.parts(*var).start);
        let numbers = parts.map(|part| *self.parts.get(part).expect("a state has all its parts"));
        row.iter_mut().zip(evaluation.into_iter().chain(numbers)).for_each(|(slot, it)| *slot = it);
        Some(row)
    }

    /// The next node of the decision tree after these places were read.
    fn next(self, piece: (&Sliced, &Part), seen: &Places) -> Next {
        let Shared { decisions, contents, .. } = self.shared;
        let usual = decisions.usual.get((piece.1.number, self.number), |_| {
            let mut seen = seen.clone();
            while let Err(Needed(place)) = self.attempt(piece, Seen::Only(&seen)) {
                assert!(!seen.contains(&place), "what was seen is not open");
                seen.push(place);
            }
            seen.into_iter().collect()
        });
        let is_there = |place: &Place| {
            let part = place.whole();
            !seen.contains(place)
                && (part == *place || seen.contains(&part))
                && place.of(self.parts, contents).is_some()
        };
        // A place with few values comes first, so that there are few cases to be distinguished.
        let rank = |place: &Place| {
            let number = place.of(self.parts, contents).expect("it is there");
            (contents.is_large(number), *place)
        };
        let first = usual.iter().copied().filter(is_there).min_by_key(rank);
        let attempt = || self.attempt(piece, Seen::Only(seen));
        match first.map_or_else(attempt, |place| Err(Needed(place))) {
            Ok(result) => Next::Result(result),
            Err(Needed(place)) => decisions.look(place),
        }
    }

    /// The result of a part of an action, if it depends only on what was seen.
    pub fn attempt(self, piece: (&Sliced, &Part), seen: Seen<'_>) -> Result<u32, Needed> {
        let Plan { layout, opens, .. } = self.shared.plan();
        let (action, part) = piece;
        // A factor may be a tuple, which code would take apart without looking.
        let is_closed = |var: &&usize| !opens || layout.is_factor(**var);
        let mut closed = part.reads.iter().filter(is_closed).flat_map(|var| layout.parts(*var));
        if let Some(place) = closed.find(|part| !seen.has(Place::part(*part))) {
            return Err(Needed(Place::part(place)));
        }
        // A factor sets one more variable.
        let vars = layout.vars() + action.factors.len() + 1;
        let mut when = vec![Value::Unit; vars];
        let mut opened = Opened::default();
        for var in &part.reads {
            let value = layout.join(*var, |part| self.value(part, seen, &mut opened))?;
            *when.get_mut(*var).expect("parts read what is there") = value;
        }
        Pool::with(|pool| self.run(action, part, &when, &opened, pool))
    }

    /// The value of a part of the state, with an open value for each place that was not seen.
    fn value(self, part: usize, seen: Seen<'_>, opened: &mut Opened) -> Result<Value, Needed> {
        let place = Place::part(part);
        let contents = &self.shared.contents;
        if !seen.has(place) {
            return opened.open(place);
        }
        let number = *self.parts.get(part).expect("a state has all its parts");
        let Some(map) = contents.divided(number) else { return Ok(contents.get(number)) };
        let is_seen = |component: usize| seen.has(place.component(component));
        if (0..map.parts.len()).all(is_seen) {
            return Ok(contents.get(number));
        }
        let parts = map.parts.iter().enumerate().map(|(component, number)| {
            if is_seen(component) {
                return Ok(contents.get(*number));
            }
            opened.open(place.component(component))
        });
        let mut parts = parts.collect::<Result<Vec<_>, _>>()?.into_iter();
        Ok(contents.join(map.outline, |_| parts.next().expect("there is one for each place")))
    }

    /// Runs the code of a part of an action.
    fn run(
        self,
        action: &Sliced,
        part: &Part,
        when: &[Value],
        opened: &Opened,
        pool: &mut Pool,
    ) -> Result<u32, Needed> {
        let first = &self.shared.first;
        let is_open = self.is_vague || !opened.is_empty();
        let event = Event::new(&first.compiled, self.message, self.is_first);
        let calls = Some(&self.shared.calls);
        let event = Event { is_open, is_vague: self.is_vague, calls, ..event };
        let mut fx = Effects::new();
        let scratch = pool.take(action.locals, when.len());
        let mut frame = Frame {
            kind: first.instance.kind,
            out: Out::Sends(&mut fx),
            ..Frame::closed(event, first.instance.loc, when, scratch, pool)
        };
        frame.bind(&action.pattern, &self.message.body);
        open::take_wanted();
        let done = match &part.code {
            Code::Test(test) => test(&mut frame),
            Code::Effects(_, body) => body(&mut frame).map(|()| true),
        };
        let Frame { mut scratch, stops, .. } = frame;
        // A statement that faults may have deferred changes of a variable that it has not set.
        if done.is_ok() {
            scratch.apply_edits(|_| true);
        }
        let done =
            Done { returns: done, after: &scratch.after, sends: fx.drain().collect(), stops };
        let result = self.noted(part, &done, opened);
        pool.give(scratch);
        result
    }

    /// The result of a part of an action as a number, after its code has run.
    fn noted(self, part: &Part, done: &Done<'_>, opened: &Opened) -> Result<u32, Needed> {
        let Shared { contents, sends, changes, .. } = self.shared;
        let layout = &self.shared.plan().layout;
        let holds = match done.returns {
            Ok(holds) => holds,
            // The fault may only mean that the code had to look at an open part.
            Err(_) => {
                let wanted = open::take_wanted().map(|number| opened.place(number));
                return wanted.map_or(Ok(FAULT), |place| Err(Needed(place)));
            }
        };
        let Code::Effects(effects, _) = &part.code else { return Ok(u32::from(holds)) };
        let mut change = Change::default();
        for effect in effects {
            match effect {
                Effect::Set(var) => {
                    let value = done.after.get(var.index()).and_then(Option::as_ref);
                    if layout.is_factor(var.index()) {
                        let value = value.expect("a factor has a value");
                        return opened.closed(value).map(|()| contents.number(value));
                    }
                    let Some(value) = value else { continue };
                    let parts = layout.parts(var.index()).zip(layout.split(var.index(), value));
                    for (part, value) in parts {
                        let source = self.source(value, opened)?;
                        if source != Source::Before(Place::part(part)) {
                            change.sets.push((part, source));
                        }
                    }
                }
                // There may be several such effects. The first one has the messages of all.
                Effect::Send if !done.sends.is_empty() => {
                    done.sends.iter().try_for_each(|send| opened.closed(&send.msg.body))?;
                    change.sends = Some(sends.number(&done.sends));
                }
                Effect::Stop => change.stops = done.stops,
                Effect::Send | Effect::Nothing => {}
            }
        }
        Ok(changes.number(&Arc::new(change)))
    }

    /// Where a new part of the state comes from.
    fn source(self, value: &Value, opened: &Opened) -> Result<Source, Needed> {
        let contents = &self.shared.contents;
        if let Some(number) = open::is_open(value) {
            // The values of factors are gone when a change is applied.
            let place = opened.place(number);
            let is_lost = place.is_in_factor(&self.shared.plan().layout);
            return if is_lost { Err(Needed(place)) } else { Ok(Source::Before(place)) };
        }
        if let Value::Map(map) = value
            && open::contents(value).open.is_some()
        {
            map.iter().try_for_each(|(key, _)| opened.closed(key))?;
            let mut parts = Vec::new();
            map.iter().for_each(|(_, value)| each_part(value, &mut |part| parts.push(part)));
            let parts = parts.into_iter().map(|part| match open::is_open(part) {
                Some(_) => self.source(part, opened),
                None => opened.closed(part).map(|()| Source::Value(contents.number(part))),
            });
            let outline = contents.number_of_outline(&outline(map));
            return Ok(Source::Map(outline, parts.collect::<Result<_, _>>()?));
        }
        opened.closed(value).map(|()| Source::Value(contents.number(value)))
    }
}

/// The result of running code.
struct Done<'a> {
    /// Whether a test holds.
    returns: Result<bool, Fault>,
    /// The variables that it has set.
    after: &'a [Option<Value>],
    sends: Arc<[Send<Message>]>,
    /// Whether the machine halts.
    stops: bool,
}
