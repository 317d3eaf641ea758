//! Finds the Byzantine messages to which a process reacts.
//!
//! A message with a certificate can be built in millions of ways, and processes accept few of them.
//! So the parts of a message are chosen one after the other, in the order in which a process reads
//! them. The enumeration stops where the process ignores the message whatever the rest is (C.
//! Boyapati, S. Khurshid, D. Marinov, "Korat: automated testing based on Java predicates", 2002).

use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use evc_interp::{Reaction, unknown};
use evc_runtime::record::Fields;
use evc_runtime::{Loc, Map, Signed, Tok, Value};

use super::{Common, Domain, Making, ordered_sequences};
use crate::listeners::Listener;
use crate::listing::{Gap, Listing};

/// The maximum number of messages that are given to a process to see whether it reacts to them.
const TRIES_MAX: usize = 1 << 16;

/// The number of messages that are tried even if the caller's budget is used up.
const TRIES_MIN: usize = 1 << 11;

/// The maximum number of parts that are chosen to complete a message that a process ignores.
const FILLS_MAX: usize = 256;

/// The maximum number of key sets that are tried for a map.
const KEYS_MAX: usize = 1 << 16;

/// A partial value, in which some parts are still open (not chosen yet).
#[derive(Clone)]
enum Sketch<'d> {
    Open(&'d Domain),
    Whole(Value),
    Parts(Rc<Form>, Vec<Self>),
}

/// The form of a value with parts.
enum Form {
    /// A tuple, or a record with these fields.
    Tuple(Option<Fields>),
    List,
    Bag,
    /// A set. Its elements are chosen in ascending order.
    Set,
    /// A map with these keys.
    Map(Vec<Value>),
    Inl,
    Inr,
    Data(Tok),
    Signed(Loc),
}

/// The choices for an open part.
type Choices<'d> = Rc<Listing<Sketch<'d>>>;

/// Chooses the parts of messages.
struct Chooser<'d> {
    common: &'d Common<'d>,
    known: BTreeMap<*const Domain, Choices<'d>>,
}

impl Domain {
    /// Returns the values of this domain to which `listener` reacts in some state, plus one value
    /// that it ignores. At most `most` of them have different effects. `tries` is the budget of
    /// messages to try.
    pub(crate) fn effective_values(
        &self,
        common: &Common<'_>,
        most: usize,
        listener: &dyn Listener,
        tries: &Cell<usize>,
    ) -> Listing<Value> {
        let mut chooser = Chooser { common, known: BTreeMap::new() };
        let mut found = Vec::new();
        let mut ignored = None;
        let mut gap = None;
        let mut responses = BTreeSet::new();
        let mut effects = 0;
        let mut left = vec![Sketch::from_domain(self)];
        for _ in 0..tries.get().clamp(TRIES_MIN, TRIES_MAX) {
            let Some(sketch) = left.pop() else { break };
            tries.set(tries.get().saturating_sub(1));
            let mut count = 0;
            let reaction = sketch
                .to_partial_value(&mut count)
                .map_or(Reaction::Perhaps, |value| listener.reaction_to(value));
            let next = match reaction {
                Reaction::Never => {
                    ignored = ignored.or_else(|| chooser.complete_sketch(sketch));
                    continue;
                }
                Reaction::Unknown(number) => sketch.next_part_to_choose(number, 0),
                Reaction::Perhaps if count > 0 => 0,
                Reaction::Perhaps => {
                    let value = sketch.to_partial_value(&mut 0).expect("all its parts are known");
                    let response = listener.response_id(&value);
                    let is_new = response.is_none_or(|response| responses.insert(response));
                    if is_new && effects == most {
                        left.push(sketch);
                        break;
                    }
                    effects += usize::from(is_new);
                    found.push(value);
                    continue;
                }
            };
            let choices = chooser
                .cached_choices(sketch.open_part_domain(&mut { next }).expect("a part is open"));
            let (choices, own_gap) = choices.items_and_gap();
            gap = gap.or(own_gap);
            let more =
                choices.iter().rev().map(|choice| sketch.with_part_replaced(&mut { next }, choice));
            left.extend(more.filter(Sketch::is_ordered));
        }
        found.extend(ignored);
        match gap.or((!left.is_empty()).then_some(Gap::Bodies)) {
            Some(gap) => Listing::incomplete(found, gap),
            None => Listing::complete(found),
        }
    }
}

impl<'d> Chooser<'d> {
    /// Returns all choices for an open part with this `domain`, and caches them. Values are in the
    /// order of their first occurrence.
    fn cached_choices(&mut self, domain: &'d Domain) -> Choices<'d> {
        let key = std::ptr::from_ref(domain);
        let known = self.known.get(&key).cloned();
        let choices = known.unwrap_or_else(|| Rc::new(domain.top_level_choices(self.common)));
        self.known.insert(key, Rc::clone(&choices));
        choices
    }

    /// Completes `sketch` by taking the first choice for each open part. Returns `None` if a part
    /// has no choice, or if too many parts are needed.
    fn complete_sketch(&mut self, mut sketch: Sketch<'d>) -> Option<Value> {
        for _ in 0..FILLS_MAX {
            let Some(domain) = sketch.open_part_domain(&mut 0) else {
                return sketch.to_partial_value(&mut 0);
            };
            sketch = sketch
                .with_part_replaced(&mut 0, self.cached_choices(domain).items_and_gap().0.first()?);
        }
        None
    }
}

impl Domain {
    fn is_unit(&self) -> bool {
        self.atoms == [Value::Unit]
    }

    /// Returns the ways to fill an open part with this domain: each whole value, and each compound
    /// form with open parts.
    fn top_level_choices<'d>(&'d self, common: &'d Common<'d>) -> Listing<Sketch<'d>> {
        let making = Making { common, most: KEYS_MAX, is_digested: false, signed: &[] };
        let mut choices = self.atomic_values(making).map(Sketch::Whole);
        let sketch = |form, parts| Sketch::Parts(Rc::new(form), parts);
        let mut maps = Listing::complete([]);
        let mut add = |form, parts| choices.append(Listing::complete([sketch(form, parts)]));
        for ((_, fields), places) in &self.tuples {
            add(Form::Tuple(fields.clone()), places.iter().map(Sketch::from_domain).collect());
        }
        let many = |domain: &'d Self, count| vec![Sketch::from_domain(domain); count];
        if let Some((domain, length)) = &self.lists {
            for count in 0..=*length {
                add(Form::List, many(domain, count));
            }
        }
        if let Some((domain, length)) = &self.bags {
            for count in 0..=*length {
                add(Form::Bag, many(domain, count));
            }
        }
        if let Some((parts, length)) = self.maps.as_ref().filter(|(parts, _)| parts[1].is_unit()) {
            for count in 0..=*length {
                add(Form::Set, many(&parts[0], count));
            }
        } else if let Some((parts, length)) = &self.maps {
            let sets =
                |keys: Vec<Value>| ordered_sequences(&keys, *length, KEYS_MAX, |last| last + 1);
            maps = parts[0].generate_values(making).and_then(sets).map(|keys| {
                let values = many(&parts[1], keys.len());
                sketch(Form::Map(keys), values)
            });
        }
        if let Some(inner) = &self.left {
            add(Form::Inl, many(inner, 1));
        }
        if let Some(inner) = &self.right {
            add(Form::Inr, many(inner, 1));
        }
        for (name, inner) in &self.data {
            add(Form::Data(name.clone()), many(inner, 1));
        }
        if let Some(signatures) = self.signed.as_ref().map(|ty| &common.signed[ty]) {
            let contents = signatures.contents();
            for liar in common.liars {
                add(Form::Signed(*liar), many(contents, 1));
            }
            choices.append(Listing::complete(signatures.honest.clone()).map(Sketch::Whole));
        }
        choices.append(maps);
        choices
    }
}

impl<'d> Sketch<'d> {
    /// Creates a sketch that stands for any value of `domain`. A tuple is expanded at once, because
    /// it has only one form, and code takes it apart without a test.
    fn from_domain(domain: &'d Domain) -> Self {
        if let Some(((_, fields), parts)) = domain.tuples.first_key_value()
            && domain.atoms.is_empty()
        {
            let form = Rc::new(Form::Tuple(fields.clone()));
            return Self::Parts(form, parts.iter().map(Self::from_domain).collect());
        }
        if domain.is_unit() { Self::Whole(Value::Unit) } else { Self::Open(domain) }
    }

    /// Converts the sketch into a value with a placeholder for each open part, numbered from
    /// `count` on. Returns `None` if some open part cannot be represented by a placeholder.
    fn to_partial_value(&self, count: &mut usize) -> Option<Value> {
        let (form, parts) = match self {
            Self::Open(domain) => {
                *count += 1;
                // No unknown can stand for a tuple, which may be a value of an abstract type.
                let is_tuple = |atom: &Value| atom.components().is_some();
                let is_any = domain.atoms.iter().any(is_tuple);
                return if is_any { None } else { unknown(*count - 1) };
            }
            Self::Whole(value) => return Some(value.clone()),
            Self::Parts(form, parts) => (form, parts),
        };
        // All open parts must be counted, even if one of them has no value.
        let parts: Vec<_> = parts.iter().map(|part| part.to_partial_value(count)).collect();
        Some(form.build_value(parts.into_iter().collect::<Option<_>>()?))
    }

    /// The number of open parts.
    fn open_part_count(&self) -> usize {
        match self {
            Self::Open(_) => 1,
            Self::Whole(_) => 0,
            Self::Parts(_, parts) => parts.iter().map(Self::open_part_count).sum(),
        }
    }

    /// Returns the index of the open part to choose next, given that the process needs the open
    /// part `number`. An element of a set is chosen after the elements before it, unless their
    /// order is known. `first` is the index of this sketch's first open part.
    fn next_part_to_choose(&self, number: usize, mut first: usize) -> usize {
        let Self::Parts(form, parts) = self else { return first };
        let mut earlier: Vec<(usize, Option<Loc>)> = Vec::new();
        for part in parts {
            let count = part.open_part_count();
            if number < first + count {
                let signer = part.signer();
                let is_before = |other: &Option<Loc>| other.is_some() && *other != signer;
                let left = earlier.iter().find(|(_, other)| !is_before(other));
                let left = if matches!(**form, Form::Set) { left } else { None };
                return left
                    .map_or_else(|| part.next_part_to_choose(number, first), |(first, _)| *first);
            }
            if count > 0 {
                earlier.push((first, part.signer()));
            }
            first += count;
        }
        panic!("a part with that number is open")
    }

    /// Returns the signer, if this sketch is a signed value whose signer is already chosen.
    fn signer(&self) -> Option<Loc> {
        match self {
            Self::Whole(Value::Signed(signed)) => Some(*signed.signer()),
            Self::Parts(form, _) => match **form {
                Form::Signed(liar) => Some(liar),
                _ => None,
            },
            Self::Open(_) | Self::Whole(_) => None,
        }
    }

    /// Whether the elements of each set are in ascending order, as far as they are known.
    fn is_ordered(&self) -> bool {
        let Self::Parts(form, parts) = self else { return true };
        let is_ascending = |(a, b): (&Self, &Self)| match (a.open_part_count(), b.open_part_count())
        {
            (0, 0) => a.to_partial_value(&mut 0) < b.to_partial_value(&mut 0),
            _ => a.signer().zip(b.signer()).is_none_or(|(a, b)| a <= b),
        };
        let is_set = matches!(**form, Form::Set);
        parts.iter().all(Self::is_ordered)
            && (!is_set || parts.iter().zip(parts.iter().skip(1)).all(is_ascending))
    }

    /// Returns the domain of the open part with index `number`. `number` is counted down for each
    /// open part that is skipped.
    fn open_part_domain(&self, number: &mut usize) -> Option<&'d Domain> {
        match self {
            Self::Open(domain) if *number == 0 => Some(domain),
            Self::Open(_) => {
                *number -= 1;
                None
            }
            Self::Whole(_) => None,
            Self::Parts(_, parts) => parts.iter().find_map(|part| part.open_part_domain(number)),
        }
    }

    /// Returns a copy of this sketch in which `choice` replaces the open part with index `number`.
    fn with_part_replaced(&self, number: &mut usize, choice: &Self) -> Self {
        match self {
            Self::Open(_) => {
                let is_it = *number == 0;
                *number = number.wrapping_sub(1);
                if is_it { choice.clone() } else { self.clone() }
            }
            Self::Whole(_) => self.clone(),
            Self::Parts(form, parts) => {
                let parts = parts.iter().map(|part| part.with_part_replaced(number, choice));
                Self::Parts(Rc::clone(form), parts.collect())
            }
        }
    }
}

impl Form {
    /// Builds the value of this form from its `parts`.
    fn build_value(&self, parts: Vec<Value>) -> Value {
        let only = || parts.first().cloned().expect("it has one part");
        match self {
            Self::Tuple(fields) => Value::product(fields.as_ref(), parts),
            Self::List => Value::list(parts),
            Self::Bag => Value::bag(parts),
            Self::Set => {
                let mut map = Map::EMPTY;
                map.extend(parts.into_iter().map(|part| (part, Value::Unit)));
                Value::Map(map)
            }
            Self::Map(keys) => {
                let mut map = Map::EMPTY;
                map.extend(keys.iter().cloned().zip(parts));
                Value::Map(map)
            }
            Self::Inl => Value::Inl(only().into()),
            Self::Inr => Value::Inr(only().into()),
            Self::Data(name) => Value::Data(name.clone(), only().into()),
            Self::Signed(liar) => Value::Signed(Signed::new(*liar, only())),
        }
    }
}
