//! The types of the signed values in messages.
//!
//! Two signed values are the same if they have the same signer, the same content and the same type.
//! The type is the one that the message declares for the place of the value. An abbreviation or an
//! abstract type stands for its definition, but a type parameter is a type of its own: a
//! `Cmd Signed` is no `Int Signed`, even if a configuration says `Cmd = "Int"`. So one proof holds
//! for all configurations.
//!
//! Nodes and clients use this definition to sign and to verify. The simulator and the checker use
//! it to decide which values a liar can pass on.

mod forms;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};

use crate::digest::Digest;
use crate::header::Header;
use crate::loc::Loc;
use crate::schema::Schema;
use crate::signed::Signed;
use crate::upgrade::ty::Types;
use crate::upgrade::{Table, Ty};
use crate::value::Value;

/// The identity of a type: the first bytes of the digest of its text. Signatures contain tags, so
/// the tag of a type never changes.
pub type TypeTag = [u8; 16];

/// A visitor of signed values and their types. It returns whether it also wants the signed values
/// in the content. The type is `None` if no message declares it, as inside a value of a type
/// parameter.
pub type VisitTyped<'v> = dyn FnMut(&Signed<Value>, Option<TypeTag>) -> bool + 'v;

/// The signed types of a specification, and their places in its messages.
#[derive(Clone, Debug, Default)]
pub struct SignedTypes {
    declared: Types,
    bodies: BTreeMap<Header, Ty>,
    /// The types of the contents of signed values.
    contents: Vec<(Ty, TypeTag)>,
    /// The messages with a signed type whose values may be ambiguous: have [rivals](Self::rivals).
    ambiguous: BTreeSet<Header>,
}

impl SignedTypes {
    /// The signed types of a schema.
    ///
    /// # Panics
    /// If the schema has signed values, and one of its [bodies](Schema::bodies) is no type.
    pub fn of(schema: &impl Schema) -> Self {
        if schema.has_signed_values() { Self::of_table(Table::of(schema)) } else { Self::default() }
    }

    fn of_table(table: Table) -> Self {
        let parse = |text: &str| Ty::parse(text).unwrap_or_else(|| panic!("`{text}` is no type"));
        let codecs = table.codecs.into_iter().map(|codec| (codec.parameter.clone(), codec));
        let mut declared = Types { codecs: codecs.collect(), ..Types::default() };
        let mut bodies = BTreeMap::new();
        for message in &table.messages {
            for (name, constructors) in message.data_types() {
                let typed = constructors.into_iter().map(|(name, ty)| (name.to_owned(), parse(ty)));
                declared.data.insert(name.to_owned(), typed.collect());
            }
            bodies.insert(message.header.clone(), parse(message.ty()));
        }

        let contents: Vec<_> = parts(&declared, bodies.values().collect())
            .into_iter()
            .filter_map(|part| match part {
                Ty::Signed(content) => Some((Ty::clone(content), tag(content))),
                _ => None,
            })
            .collect();
        let overlaps = |ty: &Ty| {
            contents.iter().any(|(other, _)| other != ty && forms::overlap(&declared, ty, other))
        };
        let is_ambiguous = |part: &Ty| match part {
            Ty::Signed(content) => overlaps(content),
            Ty::Named(name) => name == "Msg" && contents.iter().any(|(ty, _)| overlaps(ty)),
            _ => false,
        };
        let ambiguous = bodies
            .iter()
            .filter(|(_, body)| parts(&declared, vec![body]).into_iter().any(is_ambiguous))
            .map(|(header, _)| header.clone())
            .collect();
        Self { declared, bodies, contents, ambiguous }
    }

    /// Calls `visit` with each signed value in a message, outer ones first.
    pub fn each(&self, header: &Header, body: &Value, visit: &mut VisitTyped<'_>) {
        self.walk(body, self.bodies.get(header), visit);
    }

    /// Calls `visit` with each signed value in a message, the digest of its content, and the tag
    /// that `signer` has to sign with that digest. Only a value of `signer` that has
    /// [rivals](Self::rivals) needs a tag: in all other cases the digest tells the type.
    pub fn each_to_sign<S: Schema>(
        &self,
        schema: &S,
        msg: &S::Msg,
        signer: Loc,
        mut visit: impl FnMut(&Signed<()>, &Digest, Option<TypeTag>),
    ) {
        let header = schema.header(msg);
        if !self.ambiguous.contains(header) {
            return schema.each_signed(msg, &mut |value, digest| visit(value, digest, None));
        }
        self.each(header, &schema.body(msg), &mut |value, tag| {
            let is_own = *value.signer() == signer;
            let is_ambiguous = |tag: &TypeTag| self.rivals(value.content(), *tag).next().is_some();
            let needed = tag.filter(|tag| is_own && is_ambiguous(tag));
            visit(&value.with(()), value.digest_or(Digest::of), needed);
            true
        });
    }

    /// The other signed types that may have a value with the digest of `content`, whose type is
    /// `own`. For example, `{account := 1; amount := 2}` has the digest of `(1, 2)`.
    pub fn rivals(&self, content: &Value, own: TypeTag) -> impl Iterator<Item = TypeTag> {
        let others = self.contents.iter().filter(move |(_, tag)| *tag != own);
        others.filter(|(ty, _)| forms::fits(&self.declared, content, ty)).map(|(_, tag)| *tag)
    }

    fn walk(&self, value: &Value, ty: Option<&Ty>, visit: &mut VisitTyped<'_>) {
        match (value, ty) {
            (Value::Signed(signed), Some(Ty::Signed(content))) => {
                let known = self.contents.iter().find(|(ty, _)| *ty == **content);
                let (_, tag) = known.expect("the signed types of all messages are listed");
                if visit(signed, Some(*tag)) {
                    self.walk(signed.content(), Some(content), visit);
                }
            }
            (Value::Signed(signed), _) => {
                if visit(signed, None) {
                    self.walk(signed.content(), None, visit);
                }
            }
            (Value::Msg(msg), _) => self.each(&msg.header, &msg.body, visit),
            _ => {
                let types = ty.and_then(|ty| forms::inner_types(&self.declared, value, ty));
                let mut types = types.iter().flatten().copied().cycle();
                value.each_inside(&mut |part| self.walk(part, types.next(), visit));
            }
        }
    }
}

/// Some types and all types that their values may contain, each once.
fn parts<'t>(declared: &'t Types, mut pending: Vec<&'t Ty>) -> Vec<&'t Ty> {
    let mut found = Vec::new();
    while let Some(ty) = pending.pop() {
        if found.contains(&ty) {
            continue;
        }
        found.push(ty);
        match ty {
            Ty::Named(name) => {
                pending.extend(declared.data.get(name).into_iter().flatten().map(|(_, ty)| ty));
            }
            Ty::Tuple(types) | Ty::Record(_, types) => pending.extend(types),
            Ty::List(ty) | Ty::Bag(ty) | Ty::Signed(ty) => pending.push(ty),
            Ty::Map(one, other) | Ty::Sum(one, other) => pending.extend([&**one, other]),
        }
    }
    found
}

fn tag(ty: &Ty) -> TypeTag {
    *Digest::of(&ty.text()).bytes().first_chunk().expect("a digest is longer than a tag")
}
