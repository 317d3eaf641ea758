//! The values that liars try, at each place of a message.
//!
//! Most types have infinitely many values. Liars use those that occur, as claims do: a place of a
//! lie, such as the second component of a vote, has the values that this place has in messages of
//! honest runs. Only a message that never occurs in these runs takes the values of its types from
//! all places.
//!
//! A signed value has the same domain wherever it is. Liars sign all values of that domain
//! themselves, and pass on the values that others have signed. A digest that occurs stands for a
//! value of some type, and liars also use the digests of the other values that they can make of
//! this type.

use std::collections::BTreeMap;

use evc_ir::{System, Ty, TypeKind};
use evc_runtime::record::Fields;
use evc_runtime::{Digest, Loc, Map, Signed, Tok, Value};

mod effective;

/// The depth to which a recursive type is unfolded.
const DEPTH_MAX: usize = 6;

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
}

/// The data that the domains of all places share.
pub(crate) struct Common<'a> {
    pub(crate) system: &'a System,
    pub(crate) liars: &'a [Loc],
    /// The values without parts that occur anywhere, by their types.
    atoms: Vec<(Ty, Vec<Value>)>,
    /// For each type, what is signed, and the values that honest nodes have signed.
    signed: Vec<(Ty, Domain, Vec<Value>)>,
    /// For the digest of each value that occurs, its type.
    digests: BTreeMap<Digest, Ty>,
    /// The values of each type that occur anywhere.
    everywhere: Vec<(Ty, Domain)>,
}

impl<'a> Common<'a> {
    /// Nothing has occurred yet.
    pub(crate) fn new(system: &'a System, liars: &'a [Loc]) -> Self {
        let atoms = Vec::new();
        let signed = Vec::new();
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
        let place = self.atoms.iter().position(|(other, _)| other == ty).unwrap_or_else(|| {
            self.atoms.push((ty.clone(), Vec::new()));
            self.atoms.len() - 1
        });
        let known = &mut self.atoms[place].1;
        if !known.contains(value) {
            known.push(value.clone());
        }
    }

    fn sign(&mut self, value: &Value, signed: &Signed<Value>, ty: &Ty) {
        let place = self.signed.iter().position(|(other, ..)| other == ty).unwrap_or_else(|| {
            self.signed.push((ty.clone(), Domain::default(), Vec::new()));
            self.signed.len() - 1
        });
        let mut contents = std::mem::take(&mut self.signed[place].1);
        contents.add(signed.content(), ty, self);
        let (_, domain, honest) = &mut self.signed[place];
        *domain = contents;
        if !self.liars.contains(signed.signer()) && !honest.contains(value) {
            honest.push(value.clone());
        }
    }

    /// The type of the argument of a data constructor.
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
            (Value::Data(name, inner), ty) => {
                let argument =
                    common.argument(ty, name).expect("the constructor is one of its type");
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
            (Value::Function(_), _) => {}
            (value, ty) => {
                common.atom(value, ty);
                if !self.atoms.contains(value) {
                    self.atoms.push(value.clone());
                }
            }
        }
    }

    /// The values that can be made for this place, at most `most`, and whether these are all.
    /// Values whose parts occurred first come first.
    pub(crate) fn values(&self, common: &Common<'_>, most: usize) -> (Vec<Value>, bool) {
        self.made(common, most, true)
    }

    /// The values that liars can make. `is_outer` is false inside a value that is made for its
    /// digest. That ends the recursion, as a value could contain the digest of a value of its own
    /// type.
    fn made(&self, common: &Common<'_>, most: usize, is_outer: bool) -> (Vec<Value>, bool) {
        let (mut values, mut is_all) = self.whole(common, most, is_outer);
        let mut part = |domain: &Self| {
            let (values, is_whole) = domain.made(common, most, is_outer);
            is_all &= is_whole;
            values
        };
        // One value beyond the limit shows that the list is incomplete.
        let more = most.saturating_add(1);
        for ((_, fields), places) in &self.tuples {
            let parts: Vec<_> = places.iter().map(&mut part).collect();
            let rows = combinations(&parts, more).into_iter();
            values.extend(rows.map(|row| Value::product(fields.as_ref(), row)));
        }
        if let Some((domain, length)) = &self.lists {
            values.extend(sequences(&part(domain), *length, more).into_iter().map(Value::list));
        }
        if let Some((domain, length)) = &self.bags {
            values.extend(multisets(&part(domain), *length, more).into_iter().map(Value::bag));
        }
        if let Some((parts, length)) = &self.maps {
            let entries = combinations(&[part(&parts[0]), part(&parts[1])], more);
            let mut maps: Vec<Value> = Vec::new();
            for entries in multisets(&entries, *length, more) {
                let mut map = Map::EMPTY;
                for entry in entries {
                    let [key, value] = &entry[..] else { unreachable!("an entry has two parts") };
                    map.insert(key.clone(), value.clone());
                }
                let map = Value::Map(map);
                if !maps.contains(&map) {
                    maps.push(map);
                }
            }
            values.extend(maps);
        }
        for (inner, make) in [(&self.left, Value::Inl as fn(_) -> _), (&self.right, Value::Inr)] {
            let inner = inner.iter().flat_map(|inner| part(inner));
            values.extend(inner.map(|value| make(value.into())));
        }
        for (name, inner) in &self.data {
            values.extend(
                part(inner).into_iter().map(|value| Value::Data(name.clone(), value.into())),
            );
        }
        let signed = self
            .signed
            .as_ref()
            .and_then(|ty| common.signed.iter().find(|(other, ..)| other == ty));
        if let Some((_, contents, honest)) = signed {
            for content in part(contents) {
                let sign = |liar: &Loc| Value::Signed(Signed::new(*liar, content.clone()));
                values.extend(common.liars.iter().map(sign));
            }
            values.extend(honest.iter().cloned());
        }
        is_all &= values.len() <= most;
        values.truncate(most);
        (values, is_all)
    }

    /// The values without parts, including the digests of other values that liars can make.
    fn whole(&self, common: &Common<'_>, most: usize, is_outer: bool) -> (Vec<Value>, bool) {
        let mut values = self.atoms.clone();
        let mut is_all = true;
        for atom in self.atoms.iter().filter(|_| is_outer) {
            let Value::Digest(digest) = atom else { continue };
            let Some(domain) = common.digested(digest) else { continue };
            let (others, is_whole) = domain.made(common, most, false);
            is_all &= is_whole;
            for digest in others.iter().filter_map(Value::digest).map(Value::Digest) {
                if !values.contains(&digest) {
                    values.push(digest);
                }
            }
        }
        (values, is_all)
    }

    /// The domain of a type whose values occur nowhere: atoms are those of other places. `around`
    /// are the types that contain it.
    pub(crate) fn of_type(ty: &Ty, common: &Common<'_>, around: &[&Ty]) -> Self {
        let mut domain = Self::default();
        if around.len() > DEPTH_MAX && around.contains(&ty) {
            return domain;
        }
        let around = [around, &[ty]].concat();
        let inner = |ty: &Ty| Self::of_type(ty, common, &around);
        let atoms = || {
            let known = common.atoms.iter().find(|(other, _)| other == ty);
            known.map(|(_, values)| values.clone()).unwrap_or_default()
        };
        match ty {
            Ty::Unit => domain.atoms = vec![Value::Unit],
            Ty::Bool => domain.atoms = [false, true].map(Value::Bool).into(),
            Ty::Int | Ty::Real | Ty::Str | Ty::Tok | Ty::Loc | Ty::Digest => domain.atoms = atoms(),
            Ty::Tuple(parts) | Ty::Record(_, parts) => {
                let form = (parts.len(), ty.fields().map(Fields::new));
                domain.tuples.insert(form, parts.iter().map(inner).collect());
            }
            Ty::List(ty) => domain.lists = Some((inner(ty).into(), 1)),
            Ty::Bag(ty) => domain.bags = Some((inner(ty).into(), 1)),
            Ty::Map(key, value) => domain.maps = Some(([inner(key), inner(value)].into(), 1)),
            Ty::Sum(left, right) => {
                (domain.left, domain.right) = (Some(inner(left).into()), Some(inner(right).into()));
            }
            Ty::Signed(ty) => domain.signed = Some((**ty).clone()),
            Ty::Named(name) => {
                let def = common.system.types.iter().find(|def| def.name == *name);
                match def.map(|def| &def.kind) {
                    Some(TypeKind::Data(constructors)) => {
                        for (name, ty) in constructors {
                            domain.data.insert(Tok::new(name), inner(ty));
                        }
                    }
                    Some(TypeKind::Abstract(ty)) => return inner(ty),
                    Some(TypeKind::Parameter) | None => domain.atoms = atoms(),
                }
            }
            Ty::Msg | Ty::Function(..) => {}
        }
        domain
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

/// The sequences of up to `length` values, at most `most`. Short ones come first.
fn sequences<T: Clone>(values: &[T], length: usize, most: usize) -> Vec<Vec<T>> {
    extended(values, length, most, |_| 0)
}

/// The multisets of up to `length` values, each in one order, at most `most`. Short ones come
/// first.
fn multisets<T: Clone>(values: &[T], length: usize, most: usize) -> Vec<Vec<T>> {
    extended(values, length, most, |last| last)
}

/// The sequences of up to `length` values, at most `most`. `least` maps the index of a value to the
/// least index that may follow it.
fn extended<T: Clone>(
    values: &[T],
    length: usize,
    most: usize,
    least: fn(usize) -> usize,
) -> Vec<Vec<T>> {
    let mut all: Vec<Vec<usize>> = vec![Vec::new()];
    let mut start = 0;
    for _ in 0..length {
        let end = all.len();
        for at in start..end {
            for next in all[at].last().map_or(0, |last| least(*last))..values.len() {
                if all.len() == most {
                    break;
                }
                let longer = all[at].iter().copied().chain([next]).collect();
                all.push(longer);
            }
        }
        start = end;
    }
    let value = |at: usize| values[at].clone();
    all.into_iter().map(|indices| indices.into_iter().map(value).collect()).collect()
}

#[cfg(test)]
mod tests;
