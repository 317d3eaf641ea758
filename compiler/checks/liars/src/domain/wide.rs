//! Widens domains to the values that occur at any position in any message.

use evc_ir::Ty;

use super::{Common, Domain, push_if_absent};

impl Common<'_> {
    /// Extends the domains of all signed contents by the values of their types that occur anywhere.
    pub(crate) fn widen_signed_contents(&mut self) {
        for ty in self.signed.keys().cloned().collect::<Vec<_>>() {
            let mut contents = self.signed[&ty].contents().clone();
            contents.widen(&ty, self, &[]);
            self.signatures_entry(&ty).contents = Some(contents);
        }
    }
}

impl Domain {
    /// Extends this domain of type `ty`, and all domains inside it, by the values of their types
    /// that occur anywhere. `around` lists the enclosing types.
    pub(crate) fn widen(&mut self, ty: &Ty, common: &Common<'_>, around: &[&Ty]) {
        // A recursive type would unfold for ever.
        if !around.contains(&ty) {
            let others = common.everywhere.iter().filter(|(other, _)| other == ty);
            for (_, other) in others {
                self.merge(other);
            }
        }
        let atoms = common.atoms.get(ty).into_iter().flatten();
        for atom in atoms {
            push_if_absent(&mut self.atoms, atom);
        }
        let around = [around, &[ty]].concat();
        let widen = |place: &mut Self, ty: &Ty| place.widen(ty, common, &around);
        match ty {
            Ty::Tuple(types) | Ty::Record(_, types) => {
                for places in self.tuples.values_mut() {
                    for (place, ty) in places.iter_mut().zip(types.iter()) {
                        widen(place, ty);
                    }
                }
            }
            Ty::List(ty) => {
                if let Some((place, _)) = &mut self.lists {
                    widen(place, ty);
                }
            }
            Ty::Bag(ty) => {
                if let Some((place, _)) = &mut self.bags {
                    widen(place, ty);
                }
            }
            Ty::Map(key, value) => {
                if let Some((places, _)) = &mut self.maps {
                    widen(&mut places[0], key);
                    widen(&mut places[1], value);
                }
            }
            Ty::Sum(left, right) => {
                if let Some(place) = &mut self.left {
                    widen(place, left);
                }
                if let Some(place) = &mut self.right {
                    widen(place, right);
                }
            }
            _ => {
                for (name, place) in &mut self.data {
                    if let Some(ty) = &common.constructor_argument_type(ty, name) {
                        widen(place, ty);
                    }
                }
            }
        }
    }

    /// Adds the values of another domain of the same type.
    fn merge(&mut self, other: &Self) {
        let Self { atoms, tuples, lists, bags, maps, left, right, data, signed, is_opaque } = other;
        for atom in atoms {
            push_if_absent(&mut self.atoms, atom);
        }
        for (form, others) in tuples {
            let places = self.tuples.entry(form.clone()).or_default();
            places.resize(others.len(), Self::default());
            for (place, other) in places.iter_mut().zip(others) {
                place.merge(other);
            }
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
            for (place, other) in places.iter_mut().zip(others.iter()) {
                place.merge(other);
            }
        }
        for (own, other) in [(&mut self.left, left), (&mut self.right, right)] {
            if let Some(other) = other {
                own.get_or_insert_default().merge(other);
            }
        }
        for (name, other) in data {
            self.data.entry(name.clone()).or_default().merge(other);
        }
        self.signed = self.signed.take().or_else(|| signed.clone());
        self.is_opaque |= is_opaque;
    }
}
