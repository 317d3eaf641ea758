//! The values that liars try, at each place of a message.
//!
//! Most types have infinitely many values. Liars use those that occur, as claims do: a place of a
//! lie, such as the second component of a vote, has the values that this place has in messages of
//! honest runs. Only a message that never occurs in these runs takes the values of its types from
//! all places, or small ones (`small`). A later search gives each place all values of its type
//! (`wide`).
//!
//! A signed value has the same domain wherever it is. Liars sign all values of that domain
//! themselves, and pass on the values that others have signed. A digest that occurs stands for a
//! value of some type, and liars also use the digests of the other values that they can make of
//! this type.

use std::collections::{BTreeMap, BTreeSet};

use evc_ir::{System, Ty, TypeKind};
use evc_runtime::record::Fields;
use evc_runtime::{Digest, Loc, Map, Signed, Tok, Value};

use crate::listing::{Gap, Listing};

mod effective;
pub(crate) mod small;
mod wide;

/// The values at one place of a message, by their forms.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Domain {
    /// Values without parts, in the order in which they occurred.
    atoms: Vec<Value>,
    /// The components of tuples and records, by the number of components and the names of the
    /// fields.
    tuples: BTreeMap<(usize, Option<Fields>), Vec<Domain>>,
    /// The elements of lists and of bags, with the greatest length.
    lists: Option<(Box<Domain>, usize)>,
    bags: Option<(Box<Domain>, usize)>,
    /// The keys and the values of maps, with the greatest number of entries.
    maps: Option<(Box<[Domain; 2]>, usize)>,
    left: Option<Box<Domain>>,
    right: Option<Box<Domain>>,
    /// The arguments of data constructors.
    data: BTreeMap<Tok, Domain>,
    /// The type of what is signed.
    signed: Option<Ty>,
    /// Whether it has values that liars cannot make, such as functions.
    is_opaque: bool,
}

/// The signed values with contents of one type.
#[derive(Default)]
struct Signatures {
    /// The contents; `None` while a value is added to them.
    contents: Option<Domain>,
    /// The contents that are still to be added, which were found inside others.
    nested: Vec<Value>,
    /// The values that occur, of honest nodes and of liars.
    honest: Vec<Value>,
    own: Vec<Value>,
}

impl Signatures {
    fn contents(&self) -> &Domain {
        self.contents.as_ref().expect("no value is being added")
    }
}

/// The context in which values are made.
#[derive(Clone, Copy)]
struct Making<'a> {
    common: &'a Common<'a>,
    /// The maximum number of values.
    most: usize,
    /// Whether the values are made for their digests. They then contain only digests that occur,
    /// because a value could contain the digest of a value of its own type.
    is_digested: bool,
    /// The types of the signed contents of which the values are parts. A part of such a type is one
    /// that occurs, because there would be no end to chains of signatures.
    signed: &'a [&'a Ty],
}

/// The data that the domains of all places share.
pub(crate) struct Common<'a> {
    pub(crate) system: &'a System,
    pub(crate) liars: &'a [Loc],
    /// The values without parts that occur anywhere, by their types.
    atoms: BTreeMap<Ty, Vec<Value>>,
    /// The signed values, by the types of their contents.
    signed: BTreeMap<Ty, Signatures>,
    /// For the digest of each value that occurs, its type.
    digests: BTreeMap<Digest, Ty>,
    /// The values of each type that occur anywhere.
    everywhere: Vec<(Ty, Domain)>,
}

impl<'a> Common<'a> {
    /// Nothing has occurred yet.
    pub(crate) fn new(system: &'a System, liars: &'a [Loc]) -> Self {
        let atoms = BTreeMap::new();
        let signed = BTreeMap::new();
        let everywhere = Vec::new();
        Self { system, liars, atoms, signed, digests: BTreeMap::new(), everywhere }
    }

    /// Notes a value, whose digest may occur.
    fn digest(&mut self, value: &Value, ty: &Ty) {
        let Some(digest) = value.digest().filter(|digest| !self.digests.contains_key(digest))
        else {
            return;
        };
        self.digests.insert(digest, ty.clone());
        let place =
            self.everywhere.iter().position(|(other, _)| other == ty).unwrap_or_else(|| {
                self.everywhere.push((ty.clone(), Domain::default()));
                self.everywhere.len() - 1
            });
        let mut domain = std::mem::take(&mut self.everywhere[place].1);
        domain.put(value, ty, self, false);
        self.everywhere[place].1 = domain;
    }

    /// The domain that contains the value with this digest, if that value occurs.
    fn digested(&self, digest: &Digest) -> Option<&Domain> {
        let ty = self.digests.get(digest)?;
        self.everywhere.iter().find(|(other, _)| other == ty).map(|(_, domain)| domain)
    }

    fn atom(&mut self, value: &Value, ty: &Ty) {
        add_once(self.atoms.entry(ty.clone()).or_default(), value);
    }

    fn signatures(&mut self, ty: &Ty) -> &mut Signatures {
        let none = || Signatures { contents: Some(Domain::default()), ..Signatures::default() };
        self.signed.entry(ty.clone()).or_insert_with(none)
    }

    fn sign(&mut self, value: &Value, signed: &Signed<Value>, ty: &Ty) {
        let is_own = self.liars.contains(signed.signer());
        let signatures = self.signatures(ty);
        add_once(if is_own { &mut signatures.own } else { &mut signatures.honest }, value);
        signatures.nested.push(signed.content().clone());
        let Some(mut contents) = signatures.contents.take() else { return };
        while let Some(content) = self.signatures(ty).nested.pop() {
            contents.add(&content, ty, self);
        }
        self.signatures(ty).contents = Some(contents);
    }

    /// The type of the argument of a data constructor; `None` if the type hides its constructors.
    fn argument(&self, ty: &Ty, constructor: &Tok) -> Option<Ty> {
        let Ty::Named(name) = ty else { return None };
        match &self.system.types.iter().find(|def| def.name == *name)?.kind {
            TypeKind::Data(all) => {
                let found = all.iter().find(|(name, _)| name == constructor.as_str());
                found.map(|(_, ty)| ty.clone())
            }
            TypeKind::Parameter | TypeKind::Abstract(_) => None,
        }
    }
}

impl Domain {
    /// Adds a value of that type that occurs at this place.
    pub(crate) fn add(&mut self, value: &Value, ty: &Ty, common: &mut Common<'_>) {
        self.put(value, ty, common, true);
    }

    /// Adds a value. `is_new` is false if this domain is one of `Common::everywhere`.
    fn put(&mut self, value: &Value, ty: &Ty, common: &mut Common<'_>, is_new: bool) {
        if is_new {
            common.digest(value, ty);
        }
        let mut all = |slot: &mut Option<(Box<Self>, usize)>, elements: &[Value], ty: &Ty| {
            let (domain, length) = slot.get_or_insert_default();
            *length = elements.len().max(*length);
            elements.iter().for_each(|element| domain.put(element, ty, &mut *common, is_new));
        };
        match (value, ty) {
            (_, Ty::Tuple(types) | Ty::Record(_, types))
                if let Some(parts) = value.components() =>
            {
                let places = self.tuples.entry((parts.len(), value.fields())).or_default();
                places.resize(parts.len(), Self::default());
                for (place, (part, ty)) in places.iter_mut().zip(parts.iter().zip(types.iter())) {
                    place.put(part, ty, &mut *common, is_new);
                }
            }
            (Value::List(elements), Ty::List(ty)) => all(&mut self.lists, elements, ty),
            (Value::Bag(elements), Ty::Bag(ty)) => all(&mut self.bags, elements, ty),
            (Value::Map(entries), Ty::Map(key_ty, other)) => {
                let (parts, length) = self.maps.get_or_insert_default();
                *length = entries.len().max(*length);
                for (key, value) in entries.iter() {
                    parts[0].put(key, key_ty, &mut *common, is_new);
                    parts[1].put(value, other, &mut *common, is_new);
                }
            }
            (Value::Inl(inner), Ty::Sum(ty, _)) => {
                self.left.get_or_insert_default().put(inner, ty, &mut *common, is_new);
            }
            (Value::Inr(inner), Ty::Sum(_, ty)) => {
                self.right.get_or_insert_default().put(inner, ty, &mut *common, is_new);
            }
            (Value::Data(name, inner), ty) if let Some(argument) = common.argument(ty, name) => {
                self.data.entry(name.clone()).or_default().put(
                    inner,
                    &argument,
                    &mut *common,
                    is_new,
                );
            }
            (Value::Signed(signed), Ty::Signed(ty)) => {
                self.signed = Some((**ty).clone());
                common.sign(value, signed, ty);
            }
            // A liar can always send both booleans.
            (Value::Bool(_), _) => self.atoms = [false, true].map(Value::Bool).into(),
            // Functions cannot be compared.
            (Value::Function(_), _) => self.is_opaque = true,
            (value, ty) => {
                common.atom(value, ty);
                add_once(&mut self.atoms, value);
                self.is_opaque = false;
            }
        }
    }

    /// The values that can be made for this place, at most `most`. Values whose parts occurred
    /// first come first.
    pub(crate) fn values(&self, common: &Common<'_>, most: usize) -> Listing<Value> {
        self.made(Making { common, most, is_digested: false, signed: &[] })
    }

    /// The values that liars can make.
    fn made(&self, making: Making<'_>) -> Listing<Value> {
        let most = making.most;
        let rows = |places: &[Self]| {
            let parts: Listing<Vec<Value>> = places.iter().map(|part| part.made(making)).collect();
            parts.and_then(|parts| Listing::first(most, |more| combinations(&parts, more)))
        };
        let mut values = self.whole(making);
        for ((_, fields), places) in &self.tuples {
            values.append(rows(places).map(|row| Value::product(fields.as_ref(), row)));
        }
        if let Some((domain, length)) = &self.lists {
            let lists = domain.made(making).and_then(|all| extended(&all, *length, most, |_| 0));
            values.append(lists.map(Value::list));
        }
        if let Some((domain, length)) = &self.bags {
            let bags = |all: Vec<Value>| extended(&all, *length, most, |last| last);
            values.append(domain.made(making).and_then(bags).map(Value::bag));
        }
        if let Some((parts, length)) = &self.maps {
            values.append(rows(&parts[..]).and_then(|entries| maps(&entries, *length, most)));
        }
        for (inner, make) in [(&self.left, Value::Inl as fn(_) -> _), (&self.right, Value::Inr)] {
            let Some(inner) = inner else { continue };
            values.append(inner.made(making).map(|value| make(value.into())));
        }
        for (name, inner) in &self.data {
            values.append(inner.made(making).map(|value| Value::Data(name.clone(), value.into())));
        }
        if let Some(ty) = &self.signed {
            values.append(signed_values(ty, making));
        }
        values.limited(most)
    }

    /// The values without parts, including the digests of other values that liars can make.
    fn whole(&self, making: Making<'_>) -> Listing<Value> {
        let mut values = match self.is_opaque {
            true => Listing::some(self.atoms.clone(), Gap::Type),
            false => Listing::all(self.atoms.clone()),
        };
        let mut known: BTreeSet<Value> = self.atoms.iter().cloned().collect();
        let mut done: Vec<&Self> = Vec::new();
        for atom in self.atoms.iter().filter(|_| !making.is_digested) {
            let Value::Digest(digest) = atom else { continue };
            let Some(domain) = making.common.digested(digest) else { continue };
            if done.iter().any(|other| std::ptr::eq(*other, domain)) {
                continue;
            }
            done.push(domain);
            let others = domain.made(Making { is_digested: true, signed: &[], ..making });
            values = values.and_then(|mut values| {
                others.and_then(|others| {
                    let digests = others.iter().filter_map(Value::digest).map(Value::Digest);
                    values.extend(digests.filter(|digest| known.insert(digest.clone())));
                    Listing::all(values)
                })
            });
        }
        values
    }
}

/// The values with contents of a type that liars can sign, and those that they can pass on.
fn signed_values(ty: &Ty, making: Making<'_>) -> Listing<Value> {
    let signatures = &making.common.signed[ty];
    let mut values = match making.signed.contains(&ty) {
        true => Listing::all(signatures.own.clone()),
        false => {
            let signed = &[making.signed, &[ty]].concat();
            signatures.contents().made(Making { signed, ..making }).and_then(|contents| {
                Listing::all(contents.iter().flat_map(|content| {
                    let sign = |liar: &Loc| Value::Signed(Signed::new(*liar, content.clone()));
                    making.common.liars.iter().map(sign)
                }))
            })
        }
    };
    values.append(Listing::all(signatures.honest.clone()));
    values
}

fn add_once(values: &mut Vec<Value>, value: &Value) {
    if !values.contains(value) {
        values.push(value.clone());
    }
}

/// The combinations of one value for each place, at most `most`. Combinations of earlier values
/// come first.
fn combinations(places: &[Vec<Value>], most: usize) -> Vec<Vec<Value>> {
    let mut all = Vec::new();
    let last: usize = places.iter().map(|values| values.len().saturating_sub(1)).sum();
    for rank in 0..=last {
        if places.iter().all(|values| !values.is_empty()) && all.len() < most {
            choose(places, rank, &mut Vec::new(), most, &mut all);
        }
    }
    all
}

/// Appends the combinations that begin with `begun`, and in which the indices of the remaining
/// values add up to `rank`.
fn choose(
    places: &[Vec<Value>],
    rank: usize,
    begun: &mut Vec<Value>,
    most: usize,
    all: &mut Vec<Vec<Value>>,
) {
    let Some((first, rest)) = places.split_first() else {
        if rank == 0 && all.len() < most {
            all.push(begun.clone());
        }
        return;
    };
    let room: usize = rest.iter().map(|values| values.len() - 1).sum();
    let least = rank.saturating_sub(room);
    for (at, value) in first.iter().enumerate().take(rank + 1).skip(least) {
        if all.len() == most {
            return;
        }
        begun.push(value.clone());
        choose(rest, rank - at, begun, most, all);
        begun.pop();
    }
}

/// The maps with up to `length` of some entries, at most `most`. Small ones come first.
fn maps(entries: &[Vec<Value>], length: usize, most: usize) -> Listing<Value> {
    let may_follow = |earlier: &[usize], next: usize| {
        earlier.iter().all(|at| *at < next && entries[*at][0] != entries[next][0])
    };
    sequences(entries, length, most, may_follow).map(|entries| {
        let mut map = Map::EMPTY;
        for entry in entries {
            map.insert(entry[0].clone(), entry[1].clone());
        }
        Value::Map(map)
    })
}

/// The sequences of up to `length` values, at most `most`. `least` maps the index of a value to the
/// least index that may follow it.
fn extended(
    values: &[Value],
    length: usize,
    most: usize,
    least: fn(usize) -> usize,
) -> Listing<Vec<Value>> {
    let may_follow =
        |earlier: &[usize], next| earlier.last().is_none_or(|last| least(*last) <= next);
    sequences(values, length, most, may_follow)
}

/// The sequences of up to `length` values, at most `most`. Short ones come first. `may_follow` gets
/// the indices of a sequence, and that of a value that would extend it.
fn sequences<T: Clone>(
    values: &[T],
    length: usize,
    most: usize,
    may_follow: impl Fn(&[usize], usize) -> bool,
) -> Listing<Vec<T>> {
    let indices = Listing::first(most, |more| {
        let mut all: Vec<Vec<usize>> = vec![Vec::new()];
        let mut at = 0;
        while let Some(begun) = all.get(at).filter(|begun| begun.len() < length).cloned() {
            let following = (0..values.len()).filter(|next| may_follow(&begun, *next));
            let room = more - all.len();
            all.extend(following.take(room).map(|next| [&begun[..], &[next]].concat()));
            at += 1;
        }
        all
    });
    indices.map(|indices| indices.into_iter().map(|at| values[at].clone()).collect())
}

#[cfg(test)]
mod tests;
