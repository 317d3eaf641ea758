//! Domains with the values that occur at any place of any message.

use evc_ir::Ty;

use super::{Common, Domain, add_once};

impl Common<'_> {
    /// Widens the contents of all signed values.
    pub(crate) fn widen(&mut self) {
        for ty in self.signed.keys().cloned().collect::<Vec<_>>() {
            let mut contents = self.signed[&ty].contents().clone();
            contents.widen(&ty, self, &[]);
            self.signatures(&ty).contents = Some(contents);
        }
    }
}

impl Domain {
    /// Gives this place, which has the type `ty`, and all places inside it the values of their
    /// types that occur anywhere. `around` are the types that contain it.
    pub(crate) fn widen(&mut self, ty: &Ty, common: &Common<'_>, around: &[&Ty]) {
        // A recursive type would unfold for ever.
        if !around.contains(&ty) {
            let others = common.everywhere.iter().filter(|(other, _)| other == ty);
            others.for_each(|(_, other)| self.merge(other));
        }
        let atoms = common.atoms.get(ty).into_iter().flatten();
        atoms.for_each(|atom| add_once(&mut self.atoms, atom));
        let around = [around, &[ty]].concat();
        let widen = |place: &mut Self, ty: &Ty| place.widen(ty, common, &around);
        match ty {
            Ty::Tuple(types) | Ty::Record(_, types) => {
                for places in self.tuples.values_mut() {
                    places.iter_mut().zip(types.iter()).for_each(|(place, ty)| widen(place, ty));
                }
            }
            Ty::List(ty) => self.lists.iter_mut().for_each(|(place, _)| widen(place, ty)),
            Ty::Bag(ty) => self.bags.iter_mut().for_each(|(place, _)| widen(place, ty)),
            Ty::Map(key, value) => {
                if let Some((places, _)) = &mut self.maps {
                    widen(&mut places[0], key);
                    widen(&mut places[1], value);
                }
            }
            Ty::Sum(left, right) => {
                self.left.iter_mut().for_each(|place| widen(place, left));
                self.right.iter_mut().for_each(|place| widen(place, right));
            }
            _ => {
                for (name, place) in &mut self.data {
                    common.argument(ty, name).iter().for_each(|ty| widen(place, ty));
                }
            }
        }
    }

    /// Adds the values of another domain of the same type.
    fn merge(&mut self, other: &Self) {
        let Self { atoms, tuples, lists, bags, maps, left, right, data, signed, is_opaque } = other;
        atoms.iter().for_each(|atom| add_once(&mut self.atoms, atom));
        for (form, others) in tuples {
            let places = self.tuples.entry(form.clone()).or_default();
            places.resize(others.len(), Self::default());
            places.iter_mut().zip(others).for_each(|(place, other)| place.merge(other));
        }
        for (own, other) in [(&mut self.lists, lists), (&mut self.bags, bags)] {
            let Some((other, most)) = other else { continue };
            let (elements, length) = own.get_or_insert_default();
            *length = *most.max(length);
            elements.merge(other);
        }
        if let Some((others, most)) = maps {
            let (places, length) = self.maps.get_or_insert_default();
            *length = *most.max(length);
            places.iter_mut().zip(others.iter()).for_each(|(place, other)| place.merge(other));
        }
        for (own, other) in [(&mut self.left, left), (&mut self.right, right)] {
            other.iter().for_each(|other| own.get_or_insert_default().merge(other));
        }
        for (name, other) in data {
            self.data.entry(name.clone()).or_default().merge(other);
        }
        self.signed = self.signed.take().or_else(|| signed.clone());
        self.is_opaque |= is_opaque;
    }
}
