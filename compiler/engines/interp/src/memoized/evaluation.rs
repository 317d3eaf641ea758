//! Evaluates the step of a process, and records the parts of the state that it depends on.

use std::sync::Arc;

use evc_ir::slices::Effect;
use evc_runtime::dynamic::Message;
use evc_runtime::{Effects, Fault, Send, Value};
use smallvec::SmallVec;

use super::change::{Change, Source};
use super::contents::{each_part, map_outline};
use super::decisions::{Known, Next, Short};
use super::place::{Needed, Opened, Place, Places, Seen};
use super::{Row, Shared};
use crate::execution::open;
use crate::execution::plan::{Code, Part, Plan, Sliced};
use crate::execution::{Event, Frame, Out, Pool};

/// The result that stands for a run-time error in a part of an action.
pub(super) const FAULT: u32 = u32::MAX;

/// The inputs of one step: the state of a process, and the message that it handles.
#[derive(Clone, Copy)]
pub(super) struct Evaluation<'a> {
    pub shared: &'a Shared,
    /// The IDs of the values of the state's parts, followed by those of the factors.
    pub parts: &'a [u32],
    pub message: &'a Message,
    /// The ID of the message.
    pub number: u32,
    pub is_first: bool,
    /// Whether parts of the message are open.
    pub is_vague: bool,
}

impl Evaluation<'_> {
    /// Returns the ID of the change that each part of `action` makes, or `None` if a part fails.
    /// The list is empty if the guard does not hold.
    pub fn action_changes(self, action: &Sliced) -> Option<SmallVec<[u32; 4]>> {
        let mut changes = SmallVec::new();
        if let Some(guard) = &action.guard {
            match self.cached_part_result(action, guard) {
                FAULT => return None,
                0 => return Some(changes),
                _ => {}
            }
        }
        let mut parts = Row::from(self.parts);
        for factor in &action.factors {
            match (Evaluation { parts: &parts, ..self }).cached_part_result(action, factor) {
                FAULT => return None,
                result => parts.push(result),
            }
        }
        for part in &action.parts {
            match (Evaluation { parts: &parts, ..self }).cached_part_result(action, part) {
                FAULT => return None,
                result => changes.push(result),
            }
        }
        Some(changes)
    }

    /// Returns the cached result of `part`, and computes it if necessary. For a guard, the result
    /// is 1 or 0. For a factor, it is the ID of its value, and otherwise the ID of a change.
    fn cached_part_result(self, action: &Sliced, part: &Part) -> u32 {
        let Shared { decisions, contents, .. } = self.shared;
        if let Some(row) = self.short_key(part) {
            return decisions.short.get_or_compute(row, |_| {
                let result = self.try_run_part((action, part), Seen::All);
                result.unwrap_or_else(|_| panic!("all was seen"))
            });
        }
        let mut seen = Places::new();
        let mut known = Known::Begin(part.number << 1 | u32::from(self.is_first), self.number);
        loop {
            match decisions
                .all
                .get_or_compute(known, |_| self.build_tree_node((action, part), &seen))
            {
                Next::Result(result) => return result,
                Next::Look(place, before) => {
                    seen.push(place);
                    known = Known::Also(before, place.visible_id(self.parts, contents));
                }
            }
        }
    }

    /// Returns the cache key with all inputs of `part`, if it reads few enough values to need no
    /// decision tree.
    fn short_key(self, part: &Part) -> Option<Short> {
        if !part.is_short {
            return None;
        }
        let layout = &self.shared.plan().layout;
        let mut row = Short::default();
        let evaluation = [part.number << 1 | u32::from(self.is_first), self.number];
        let parts = part.reads.iter().map(|var| layout.part_range(*var).start);
        let numbers = parts.map(|part| *self.parts.get(part).expect("a state has all its parts"));
        row.iter_mut().zip(evaluation.into_iter().chain(numbers)).for_each(|(slot, it)| *slot = it);
        Some(row)
    }

    /// Builds the decision tree's node after the places `seen` have been read: the result, or the
    /// next place to read.
    fn build_tree_node(self, piece: (&Sliced, &Part), seen: &Places) -> Next {
        let Shared { decisions, contents, .. } = self.shared;
        let usual = decisions.usual.get_or_compute((piece.1.number, self.number), |_| {
            let mut seen = seen.clone();
            while let Err(Needed(place)) = self.try_run_part(piece, Seen::Only(&seen)) {
                assert!(!seen.contains(&place), "what was seen is not open");
                seen.push(place);
            }
            seen.into_iter().collect()
        });
        let is_there = |place: &Place| {
            let part = place.enclosing_part();
            !seen.contains(place)
                && (part == *place || seen.contains(&part))
                && place.value_id(self.parts, contents).is_some()
        };
        // A place with few values comes first, so that there are few cases to be distinguished.
        let rank = |place: &Place| {
            let number = place.value_id(self.parts, contents).expect("it is there");
            (contents.is_large(number), *place)
        };
        let first = usual.iter().copied().filter(is_there).min_by_key(rank);
        let attempt = || self.try_run_part(piece, Seen::Only(seen));
        match first.map_or_else(attempt, |place| Err(Needed(place))) {
            Ok(result) => Next::Result(result),
            Err(Needed(place)) => decisions.new_read_node(place),
        }
    }

    /// Runs a part of an action with only the places `seen` filled in. Returns its result, or the
    /// next place that it needs.
    pub fn try_run_part(self, piece: (&Sliced, &Part), seen: Seen<'_>) -> Result<u32, Needed> {
        let Plan { layout, opens, .. } = self.shared.plan();
        let (action, part) = piece;
        // A factor cannot stay open: it may be a tuple, which code destructures without noticing a
        // placeholder.
        let is_closed = |var: &&usize| !opens || layout.is_factor(**var);
        let mut closed =
            part.reads.iter().filter(is_closed).flat_map(|var| layout.part_range(*var));
        if let Some(place) = closed.find(|part| !seen.contains(Place::part(*part))) {
            return Err(Needed(Place::part(place)));
        }
        // A factor sets one more variable.
        let vars = layout.var_count() + action.factors.len() + 1;
        let mut when = vec![Value::Unit; vars];
        let mut opened = Opened::default();
        for var in &part.reads {
            let value =
                layout.join(*var, |part| self.value_with_placeholders(part, seen, &mut opened))?;
            *when.get_mut(*var).expect("parts read what is there") = value;
        }
        Pool::with(|pool| self.run_part_code(action, part, &when, &opened, pool))
    }

    /// Returns the value of the state's part number `part`, with a placeholder for each place that
    /// is not in `seen`.
    fn value_with_placeholders(
        self,
        part: usize,
        seen: Seen<'_>,
        opened: &mut Opened,
    ) -> Result<Value, Needed> {
        let place = Place::part(part);
        let contents = &self.shared.contents;
        if !seen.contains(place) {
            return opened.new_placeholder(place);
        }
        let number = *self.parts.get(part).expect("a state has all its parts");
        let Some(map) = contents.divided_map(number) else { return Ok(contents.get(number)) };
        let is_seen = |component: usize| seen.contains(place.component(component));
        if (0..map.parts.len()).all(is_seen) {
            return Ok(contents.get(number));
        }
        let parts = map.parts.iter().enumerate().map(|(component, number)| {
            if is_seen(component) {
                return Ok(contents.get(*number));
            }
            opened.new_placeholder(place.component(component))
        });
        let mut parts = parts.collect::<Result<Vec<_>, _>>()?.into_iter();
        Ok(contents
            .rebuild_map(map.outline, |_| parts.next().expect("there is one for each place")))
    }

    /// Runs the code of `part` on the variables `when`. Returns its result, or the open place that
    /// it needs.
    fn run_part_code(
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
            ..Frame::without_effects(event, first.instance.loc, when, scratch, pool)
        };
        frame.bind(&action.pattern, &self.message.body);
        open::take_wanted();
        let done = match &part.code {
            Code::Test(test) => test(&mut frame),
            Code::Effects(_, body) => body(&mut frame).map(|()| true),
        };
        let Frame { mut scratch, stops, .. } = frame;
        // A statement that fails may have deferred changes of a variable that it has not set.
        if done.is_ok() {
            scratch.apply_edits(|_| true);
        }
        let done =
            Done { returns: done, after: &scratch.after, sends: fx.drain().collect(), stops };
        let result = self.intern_outcome(part, &done, opened);
        pool.recycle(scratch);
        result
    }

    /// Converts `done`, the outcome of running `part`, to its interned result. Returns the place
    /// that is needed if the outcome depends on an open place.
    fn intern_outcome(self, part: &Part, done: &Done<'_>, opened: &Opened) -> Result<u32, Needed> {
        let Shared { contents, sends, changes, .. } = self.shared;
        let layout = &self.shared.plan().layout;
        let holds = match done.returns {
            Ok(holds) => holds,
            // The error may only mean that the code had to inspect an open part.
            Err(_) => {
                let wanted = open::take_wanted().map(|number| opened.place_of_placeholder(number));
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
                        return opened.require_closed(value).map(|()| contents.intern(value));
                    }
                    let Some(value) = value else { continue };
                    let parts =
                        layout.part_range(var.index()).zip(layout.split(var.index(), value));
                    for (part, value) in parts {
                        let source = self.source_of_value(value, opened)?;
                        if source != Source::Before(Place::part(part)) {
                            change.sets.push((part, source));
                        }
                    }
                }
                // There may be several such effects. The first one has the messages of all.
                Effect::Send if !done.sends.is_empty() => {
                    done.sends.iter().try_for_each(|send| opened.require_closed(&send.msg.body))?;
                    change.sends = Some(sends.intern(&done.sends));
                }
                Effect::Stop => change.stops = done.stops,
                Effect::Send | Effect::Nothing => {}
            }
        }
        Ok(changes.intern(&Arc::new(change)))
    }

    /// Describes `value`, a part of the next state, as a known value, a place in the old state, or
    /// a map of such parts.
    fn source_of_value(self, value: &Value, opened: &Opened) -> Result<Source, Needed> {
        let contents = &self.shared.contents;
        if let Some(number) = open::as_open_part(value) {
            // The values of factors are gone when a change is applied.
            let place = opened.place_of_placeholder(number);
            let is_lost = place.is_in_factor(&self.shared.plan().layout);
            return if is_lost { Err(Needed(place)) } else { Ok(Source::Before(place)) };
        }
        if let Value::Map(map) = value
            && open::scan_contents(value).open.is_some()
        {
            map.iter().try_for_each(|(key, _)| opened.require_closed(key))?;
            let mut parts = Vec::new();
            for (_, value) in map {
                each_part(value, &mut |part| parts.push(part));
            }
            let parts = parts.into_iter().map(|part| match open::as_open_part(part) {
                Some(_) => self.source_of_value(part, opened),
                None => opened.require_closed(part).map(|()| Source::Value(contents.intern(part))),
            });
            let outline = contents.intern_outline(&map_outline(map));
            return Ok(Source::Map(outline, parts.collect::<Result<_, _>>()?));
        }
        opened.require_closed(value).map(|()| Source::Value(contents.intern(value)))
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
