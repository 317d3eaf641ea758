//! The values that Byzantine nodes try at each position in a message.
//!
//! Most types have infinitely many values. Like claims, Byzantine nodes use the values that occur:
//! a position in a message, such as the second component of a vote, takes the values that it has in
//! the messages of honest runs. Only a message that never occurs in these runs takes the values of
//! its types from all positions, or small values (`small`). A later search gives each position all
//! values of its type (`wide`).
//!
//! A signed value has the same domain wherever it appears. Byzantine nodes sign all values of that
//! domain themselves, and pass on the values that others have signed. A digest that occurs stands
//! for a value of some type, and Byzantine nodes also use the digests of the other values of this
//! type that they can build.

use std::collections::{BTreeMap, BTreeSet};

use evc_ir::{System, Ty, TypeKind};
use evc_runtime::record::Fields;
use evc_runtime::{Digest, Loc, Map, Signed, Tok, Value};

use crate::listing::{Gap, Listing};

mod effective;
pub(crate) mod small;
mod wide;

/// The values that can appear at one position in a message, grouped by their form.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Domain {
    /// Values without parts, in the order in which they occurred.
    atoms: Vec<Value>,
    /// The components of tuples and records, by the number of components and the names of the
    /// fields.
    tuples: BTreeMap<(usize, Option<Fields>), Vec<Domain>>,
    /// The domain of list elements, with the maximum length. `bags` is the same for bags.
    lists: Option<(Box<Domain>, usize)>,
    bags: Option<(Box<Domain>, usize)>,
    /// The domains of the keys and the values of maps, with the maximum number of entries.
    maps: Option<(Box<[Domain; 2]>, usize)>,
    left: Option<Box<Domain>>,
    right: Option<Box<Domain>>,
    /// The arguments of data constructors.
    data: BTreeMap<Tok, Domain>,
    /// The type of the contents, if signed values appear here.
    signed: Option<Ty>,
    /// Whether the domain has values that Byzantine nodes cannot build, such as functions.
    is_opaque: bool,
}

/// The signed values with contents of one type.
#[derive(Default)]
struct Signatures {
    /// The domain of the signed contents. It is `None` while a value is being added to it.
    contents: Option<Domain>,
    /// Contents that were found nested inside other contents, and are yet to be added.
    nested: Vec<Value>,
    /// The occurring values that honest nodes have signed. `own` has those that Byzantine nodes
    /// have signed.
    honest: Vec<Value>,
    own: Vec<Value>,
}

impl Signatures {
    fn contents(&self) -> &Domain {
        self.contents.as_ref().expect("no value is being added")
    }
}

/// The context in which values are generated.
#[derive(Clone, Copy)]
struct Making<'a> {
    common: &'a Common<'a>,
    /// The maximum number of values.
    most: usize,
    /// Whether the values are generated only to take their digests. They then contain only digests
    /// that occur, because a value could contain the digest of a value of its own type.
    is_digested: bool,
    /// The types of the signed contents that enclose the values. A nested signed value of such a
    /// type is limited to those that occur, because chains of signatures would otherwise never end.
    signed: &'a [&'a Ty],
}

/// The data that the domains of all positions share.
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
    /// Creates the shared data for `system`, with no values recorded yet.
    pub(crate) fn new(system: &'a System, liars: &'a [Loc]) -> Self {
        let atoms = BTreeMap::new();
        let signed = BTreeMap::new();
        let everywhere = Vec::new();
        Self { system, liars, atoms, signed, digests: BTreeMap::new(), everywhere }
    }

    /// Records the digest of `value`, and adds `value` to the values of type `ty` that occur
    /// anywhere.
    fn record_value(&mut self, value: &Value, ty: &Ty) {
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
        domain.add_recursively(value, ty, self, false);
        self.everywhere[place].1 = domain;
    }

    /// The domain that contains the value with this digest, if that value occurs.
    fn domain_of_digest(&self, digest: &Digest) -> Option<&Domain> {
        let ty = self.digests.get(digest)?;
        self.everywhere.iter().find(|(other, _)| other == ty).map(|(_, domain)| domain)
    }

    /// Records `value` among the values without parts of type `ty`.
    fn record_atom(&mut self, value: &Value, ty: &Ty) {
        push_if_absent(self.atoms.entry(ty.clone()).or_default(), value);
    }

    /// Returns the entry for signed values with contents of type `ty`, and creates it if necessary.
    fn signatures_entry(&mut self, ty: &Ty) -> &mut Signatures {
        let none = || Signatures { contents: Some(Domain::default()), ..Signatures::default() };
        self.signed.entry(ty.clone()).or_insert_with(none)
    }

    /// Records the signed `value` as honest or Byzantine according to its signer, and adds its
    /// content to the domain for type `ty`.
    fn record_signed_value(&mut self, value: &Value, signed: &Signed<Value>, ty: &Ty) {
        let is_own = self.liars.contains(signed.signer());
        let signatures = self.signatures_entry(ty);
        push_if_absent(if is_own { &mut signatures.own } else { &mut signatures.honest }, value);
        signatures.nested.push(signed.content().clone());
        // If the domain is missing, an enclosing call is adding to it, and will also add the
        // content queued in `nested`.
        let Some(mut contents) = signatures.contents.take() else { return };
        while let Some(content) = self.signatures_entry(ty).nested.pop() {
            contents.add(&content, ty, self);
        }
        self.signatures_entry(ty).contents = Some(contents);
    }

    /// Returns the argument type of `constructor` in the data type `ty`, or `None` if the type
    /// hides its constructors.
    fn constructor_argument_type(&self, ty: &Ty, constructor: &Tok) -> Option<Ty> {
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
    /// Adds `value`, which has type `ty` and occurs at this position.
    pub(crate) fn add(&mut self, value: &Value, ty: &Ty, common: &mut Common<'_>) {
        self.add_recursively(value, ty, common, true);
    }

    /// Adds `value` of type `ty` to this domain, and its parts to the inner domains. `is_new` is
    /// false if this domain belongs to `Common::everywhere`.
    fn add_recursively(&mut self, value: &Value, ty: &Ty, common: &mut Common<'_>, is_new: bool) {
        if is_new {
            common.record_value(value, ty);
        }
        let mut all = |slot: &mut Option<(Box<Self>, usize)>, elements: &[Value], ty: &Ty| {
            let (domain, length) = slot.get_or_insert_default();
            *length = elements.len().max(*length);
            for element in elements {
                domain.add_recursively(element, ty, &mut *common, is_new);
            }
        };
        match (value, ty) {
            (_, Ty::Tuple(types) | Ty::Record(_, types))
                if let Some(parts) = value.components() =>
            {
                let places = self.tuples.entry((parts.len(), value.fields())).or_default();
                places.resize(parts.len(), Self::default());
                for (place, (part, ty)) in places.iter_mut().zip(parts.iter().zip(types.iter())) {
                    place.add_recursively(part, ty, &mut *common, is_new);
                }
            }
            (Value::List(elements), Ty::List(ty)) => all(&mut self.lists, elements, ty),
            (Value::Bag(elements), Ty::Bag(ty)) => all(&mut self.bags, elements, ty),
            (Value::Map(entries), Ty::Map(key_ty, other)) => {
                let (parts, length) = self.maps.get_or_insert_default();
                *length = entries.len().max(*length);
                for (key, value) in entries {
                    parts[0].add_recursively(key, key_ty, &mut *common, is_new);
                    parts[1].add_recursively(value, other, &mut *common, is_new);
                }
            }
            (Value::Inl(inner), Ty::Sum(ty, _)) => {
                self.left.get_or_insert_default().add_recursively(inner, ty, &mut *common, is_new);
            }
            (Value::Inr(inner), Ty::Sum(_, ty)) => {
                self.right.get_or_insert_default().add_recursively(inner, ty, &mut *common, is_new);
            }
            (Value::Data(name, inner), ty)
                if let Some(argument) = common.constructor_argument_type(ty, name) =>
            {
                self.data.entry(name.clone()).or_default().add_recursively(
                    inner,
                    &argument,
                    &mut *common,
                    is_new,
                );
            }
            (Value::Signed(signed), Ty::Signed(ty)) => {
                self.signed = Some((**ty).clone());
                common.record_signed_value(value, signed, ty);
            }
            // A Byzantine node can always send both booleans.
            (Value::Bool(_), _) => self.atoms = [false, true].map(Value::Bool).into(),
            // Functions cannot be compared.
            (Value::Function(_), _) => self.is_opaque = true,
            (value, ty) => {
                common.record_atom(value, ty);
                push_if_absent(&mut self.atoms, value);
                self.is_opaque = false;
            }
        }
    }

    /// Returns at most `most` values that can be built for this position. Values whose parts
    /// occurred first come first.
    pub(crate) fn values(&self, common: &Common<'_>, most: usize) -> Listing<Value> {
        self.generate_values(Making { common, most, is_digested: false, signed: &[] })
    }

    /// Generates the values of this domain that Byzantine nodes can build, up to the limit in
    /// `making`.
    fn generate_values(&self, making: Making<'_>) -> Listing<Value> {
        let most = making.most;
        let rows = |places: &[Self]| {
            let parts: Listing<Vec<Value>> =
                places.iter().map(|part| part.generate_values(making)).collect();
            parts
                .and_then(|parts| Listing::enumerate_up_to(most, |more| combinations(&parts, more)))
        };
        let mut values = self.atomic_values(making);
        for ((_, fields), places) in &self.tuples {
            values.append(rows(places).map(|row| Value::product(fields.as_ref(), row)));
        }
        if let Some((domain, length)) = &self.lists {
            let lists = domain
                .generate_values(making)
                .and_then(|all| ordered_sequences(&all, *length, most, |_| 0));
            values.append(lists.map(Value::list));
        }
        if let Some((domain, length)) = &self.bags {
            let bags = |all: Vec<Value>| ordered_sequences(&all, *length, most, |last| last);
            values.append(domain.generate_values(making).and_then(bags).map(Value::bag));
        }
        if let Some((parts, length)) = &self.maps {
            values.append(
                rows(&parts[..]).and_then(|entries| enumerate_maps(&entries, *length, most)),
            );
        }
        for (inner, make) in [(&self.left, Value::Inl as fn(_) -> _), (&self.right, Value::Inr)] {
            let Some(inner) = inner else { continue };
            values.append(inner.generate_values(making).map(|value| make(value.into())));
        }
        for (name, inner) in &self.data {
            values.append(
                inner.generate_values(making).map(|value| Value::Data(name.clone(), value.into())),
            );
        }
        if let Some(ty) = &self.signed {
            values.append(signed_values(ty, making));
        }
        values.truncated_to(most)
    }

    /// Returns the values without parts. If they include digests, the digests of other values of
    /// the same type that Byzantine nodes can build are added.
    fn atomic_values(&self, making: Making<'_>) -> Listing<Value> {
        let mut values = if self.is_opaque {
            Listing::incomplete(self.atoms.clone(), Gap::Type)
        } else {
            Listing::complete(self.atoms.clone())
        };
        if making.is_digested {
            return values;
        }
        let mut known: BTreeSet<Value> = self.atoms.iter().cloned().collect();
        let mut done: Vec<&Self> = Vec::new();
        for atom in &self.atoms {
            let Value::Digest(digest) = atom else { continue };
            let Some(domain) = making.common.domain_of_digest(digest) else { continue };
            if done.iter().any(|other| std::ptr::eq(*other, domain)) {
                continue;
            }
            done.push(domain);
            let others =
                domain.generate_values(Making { is_digested: true, signed: &[], ..making });
            values = values.and_then(|mut values| {
                others.and_then(|others| {
                    let digests = others.iter().filter_map(Value::digest).map(Value::Digest);
                    values.extend(digests.filter(|digest| known.insert(digest.clone())));
                    Listing::complete(values)
                })
            });
        }
        values
    }
}

/// Returns the signed values with contents of type `ty` that Byzantine nodes can sign themselves or
/// pass on.
fn signed_values(ty: &Ty, making: Making<'_>) -> Listing<Value> {
    let signatures = &making.common.signed[ty];
    let mut values = if making.signed.contains(&ty) {
        Listing::complete(signatures.own.clone())
    } else {
        let signed = &[making.signed, &[ty]].concat();
        signatures.contents().generate_values(Making { signed, ..making }).and_then(|contents| {
            Listing::complete(contents.iter().flat_map(|content| {
                let sign = |liar: &Loc| Value::Signed(Signed::new(*liar, content.clone()));
                making.common.liars.iter().map(sign)
            }))
        })
    };
    values.append(Listing::complete(signatures.honest.clone()));
    values
}

fn push_if_absent(values: &mut Vec<Value>, value: &Value) {
    if !values.contains(value) {
        values.push(value.clone());
    }
}

/// Returns at most `most` combinations that take one value from each of `places`. Combinations of
/// earlier values come first.
fn combinations(places: &[Vec<Value>], most: usize) -> Vec<Vec<Value>> {
    let mut all = Vec::new();
    let last: usize = places.iter().map(|values| values.len().saturating_sub(1)).sum();
    for rank in 0..=last {
        if places.iter().all(|values| !values.is_empty()) && all.len() < most {
            push_combinations_of_rank(places, rank, &mut Vec::new(), most, &mut all);
        }
    }
    all
}

/// Appends to `all` the combinations that begin with `begun`, and in which the indices of the
/// remaining values add up to `rank`.
fn push_combinations_of_rank(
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
        push_combinations_of_rank(rest, rank - at, begun, most, all);
        begun.pop();
    }
}

/// Returns at most `most` maps, each built from up to `length` of the key-value `entries`. Small
/// maps come first.
fn enumerate_maps(entries: &[Vec<Value>], length: usize, most: usize) -> Listing<Value> {
    let may_follow = |earlier: &[usize], next: usize| {
        earlier.iter().all(|at| *at < next && entries[*at][0] != entries[next][0])
    };
    enumerate_sequences(entries, length, most, may_follow).map(|entries| {
        let mut map = Map::EMPTY;
        for entry in entries {
            map.insert(entry[0].clone(), entry[1].clone());
        }
        Value::Map(map)
    })
}

/// Returns at most `most` sequences of up to `length` of the `values`. `least` maps the index of a
/// value to the least index that may follow it: always 0 gives lists, and the same index gives
/// bags.
fn ordered_sequences(
    values: &[Value],
    length: usize,
    most: usize,
    least: fn(usize) -> usize,
) -> Listing<Vec<Value>> {
    let may_follow =
        |earlier: &[usize], next| earlier.last().is_none_or(|last| least(*last) <= next);
    enumerate_sequences(values, length, most, may_follow)
}

/// Returns at most `most` sequences of up to `length` of the `values`, shortest first. `may_follow`
/// receives the indices of a sequence and the index of a value, and says whether the value may
/// extend the sequence.
fn enumerate_sequences<T: Clone>(
    values: &[T],
    length: usize,
    most: usize,
    may_follow: impl Fn(&[usize], usize) -> bool,
) -> Listing<Vec<T>> {
    let indices = Listing::enumerate_up_to(most, |more| {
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
