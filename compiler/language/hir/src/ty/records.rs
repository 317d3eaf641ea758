//! Record types. Two are equal if they have the same fields, with the same types and in the same
//! order; a name is only an abbreviation.

use smol_str::SmolStr;

use super::{Con, TyId, Types, View};

/// The fields of a record type.
#[derive(Clone, Copy, Debug)]
pub struct Record<'t> {
    /// Their names, in order.
    pub fields: &'t [SmolStr],
    /// Their types, in the same order.
    pub types: &'t [TyId],
}

impl Record<'_> {
    /// The place of a field, from 0.
    pub fn position(self, field: &str) -> Option<usize> {
        self.fields.iter().position(|name| name == field)
    }

    /// The type of a field.
    pub fn ty(self, field: &str) -> Option<TyId> {
        self.types.get(self.position(field)?).copied()
    }
}

/// A record type that a `type` or a message declares.
#[derive(Clone, Debug)]
pub struct NamedRecord {
    /// The name of the declaration.
    pub name: SmolStr,
    /// The type, which may have generic variables.
    pub ty: TyId,
    /// Whether the name stands for exactly this type in the text.
    pub is_alias: bool,
}

impl Types {
    /// The fields of a type, if it is a record.
    pub fn record(&self, ty: TyId) -> Option<Record<'_>> {
        match self.view(ty) {
            View::Con(Con::Record(fields), types) => Some(Record { fields, types }),
            _ => None,
        }
    }

    /// The fields of all record types, possibly with repetitions.
    pub fn field_names(&self) -> impl Iterator<Item = &SmolStr> {
        self.cons.iter().flat_map(|known| match &known.con {
            Con::Record(fields) => &fields[..],
            _ => &[],
        })
    }

    /// Gives a record type a name.
    pub fn name_record(&mut self, record: NamedRecord) {
        self.named_records.push(record);
    }

    /// The record types that have names, in the order of their declarations.
    pub fn named_records(&self) -> &[NamedRecord] {
        &self.named_records
    }

    /// The first alias of a record type, unless another record has an alias of that name.
    pub fn alias(&self, ty: TyId) -> Option<&SmolStr> {
        let aliases = || self.named_records.iter().filter(|record| record.is_alias);
        let name = &aliases().find(|record| self.is_same(record.ty, ty))?.name;
        aliases().all(|other| other.name != *name || self.is_same(other.ty, ty)).then_some(name)
    }

    /// Whether two types are equal without solving variables.
    pub fn is_same(&self, one: TyId, other: TyId) -> bool {
        self.shallow(one) == self.shallow(other)
            || match (self.view(one), self.view(other)) {
                (View::Con(c, these), View::Con(d, those)) => {
                    c == d && these.iter().zip(those).all(|(a, b)| self.is_same(*a, *b))
                }
                (View::Generic(a), View::Generic(b)) => a == b,
                _ => false,
            }
    }
}
