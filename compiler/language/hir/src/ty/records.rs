//! Record types. Two record types are equal if they have the same fields, with the same types and
//! in the same order. A name is only an abbreviation.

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
    /// Returns the zero-based index of `field`.
    pub fn field_index(self, field: &str) -> Option<usize> {
        self.fields.iter().position(|name| name == field)
    }

    /// Returns the type of `field`, if the record has that field.
    pub fn field_type(self, field: &str) -> Option<TyId> {
        self.types.get(self.field_index(field)?).copied()
    }
}

/// A record type that a `type` or a message declares.
#[derive(Clone, Debug)]
pub struct NamedRecord {
    /// The name of the declaration.
    pub name: SmolStr,
    /// The type, which may have generic variables.
    pub ty: TyId,
    /// Whether the name stands for exactly this type in the specification.
    pub is_alias: bool,
}

impl Types {
    /// Returns the fields of `ty`, if it is a record type.
    pub fn as_record(&self, ty: TyId) -> Option<Record<'_>> {
        match self.view(ty) {
            View::Con(Con::Record(fields), types) => Some(Record { fields, types }),
            _ => None,
        }
    }

    /// Returns the field names of all record types in the arena, possibly with repetitions.
    pub fn field_names(&self) -> impl Iterator<Item = &SmolStr> {
        self.cons.iter().flat_map(|known| match &known.con {
            Con::Record(fields) => &fields[..],
            _ => &[],
        })
    }

    /// Registers a name for a record type.
    pub fn add_named_record(&mut self, record: NamedRecord) {
        self.named_records.push(record);
    }

    /// The record types that have names, in the order of their declarations.
    pub fn named_records(&self) -> &[NamedRecord] {
        &self.named_records
    }

    /// Returns the first alias of the record type `ty`, unless a different record type has an alias
    /// of the same name.
    pub fn record_alias(&self, ty: TyId) -> Option<&SmolStr> {
        let aliases = || self.named_records.iter().filter(|record| record.is_alias);
        let name = &aliases().find(|record| self.is_same(record.ty, ty))?.name;
        aliases().all(|other| other.name != *name || self.is_same(other.ty, ty)).then_some(name)
    }

    /// Returns whether two types are equal as they are, without solving any variables.
    pub fn is_same(&self, one: TyId, other: TyId) -> bool {
        self.follow_links(one) == self.follow_links(other)
            || match (self.view(one), self.view(other)) {
                (View::Con(c, these), View::Con(d, those)) => {
                    c == d && these.iter().zip(those).all(|(a, b)| self.is_same(*a, *b))
                }
                (View::Generic(a), View::Generic(b)) => a == b,
                _ => false,
            }
    }
}
