//! The types of the signed values in messages.
//!
//! Two signed values are the same if they have the same signer, the same content and the same type.
//! The type is the one that the message declares at the position of the value. An abbreviation or
//! an abstract type is replaced by its definition, but a type parameter is a type of its own: a
//! `Cmd Signed` is not an `Int Signed`, even if a configuration says `Cmd = "Int"`. So one proof
//! holds for all configurations.
//!
//! Nodes and clients use this definition to sign and to verify. The simulator and the checker use
//! it to decide which values a Byzantine node can pass on.

mod forms;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};

use crate::digest::Digest;
use crate::header::Header;
use crate::loc::Loc;
use crate::schema::Schema;
use crate::signed::Signed;
use crate::ty::Types;
use crate::upgrade::{Table, Ty};
use crate::value::Value;

/// The identity of a type: the first bytes of the digest of its text. Signatures contain tags, so
/// the tag of a type never changes.
pub type TypeTag = [u8; 16];

/// A visitor of signed values and their types. It returns whether to also visit the signed values
/// in the content. The type is `None` if no message declares it, as inside a value of a type
/// parameter.
pub type VisitTyped<'v> = dyn FnMut(&Signed<Value>, Option<TypeTag>) -> bool + 'v;

/// The signed types of a specification, and where they occur in its messages.
#[derive(Clone, Debug, Default)]
pub struct SignedTypes {
    declared: Types,
    bodies: BTreeMap<Header, Ty>,
    /// The content type of each signed type, with its tag.
    contents: Vec<(Ty, TypeTag)>,
    /// The headers of the messages whose signed values may be ambiguous, because they can have
    /// [rivals](Self::rivals): other types with the same digest.
    ambiguous: BTreeSet<Header>,
}

impl SignedTypes {
    /// Collects the signed types in the messages of `schema`.
    ///
    /// # Panics
    /// If the schema has signed values, and one of its [bodies](Schema::bodies) does not parse as a
    /// type.
    pub fn of(schema: &impl Schema) -> Self {
        if schema.has_signed_values() {
            Self::from_table(Table::of(schema))
        } else {
            Self::default()
        }
    }

    /// Collects the signed types in the messages of `table`, and determines which messages are
    /// ambiguous.
    fn from_table(table: Table) -> Self {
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

        let contents: Vec<_> = reachable_types(&declared, bodies.values().collect())
            .into_iter()
            .filter_map(|part| match part {
                Ty::Signed(content) => Some((Ty::clone(content), compute_type_tag(content))),
                _ => None,
            })
            .collect();
        let overlaps = |ty: &Ty| {
            contents
                .iter()
                .any(|(other, _)| other != ty && forms::may_overlap(&declared, ty, other))
        };
        let is_ambiguous = |part: &Ty| match part {
            Ty::Signed(content) => overlaps(content),
            Ty::Named(name) => name == "Msg" && contents.iter().any(|(ty, _)| overlaps(ty)),
            _ => false,
        };
        let ambiguous = bodies
            .iter()
            .filter(|(_, body)| {
                reachable_types(&declared, vec![body]).into_iter().any(is_ambiguous)
            })
            .map(|(header, _)| header.clone())
            .collect();
        Self { declared, bodies, contents, ambiguous }
    }

    /// Calls `visit` with each signed value, and its type, in the message with `header` and `body`.
    /// Outer values are visited first.
    pub fn each(&self, header: &Header, body: &Value, visit: &mut VisitTyped<'_>) {
        self.visit_signed_values(body, self.bodies.get(header), visit);
    }

    /// Calls `visit` with each signed value in `msg`, the digest of its content, and the type tag,
    /// if any, that `signer` must sign together with that digest. Only a value of `signer` that has
    /// [rivals](Self::rivals) needs a tag. In all other cases the digest determines the type.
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
            visit(&value.with_content(()), value.digest_or_compute(Digest::of), needed);
            true
        });
    }

    /// Returns the tags of the signed types other than `own` that may have a value with the same
    /// digest as `content`. For example, `{account := 1; amount := 2}` has the same digest as
    /// `(1, 2)`.
    pub fn rivals(&self, content: &Value, own: TypeTag) -> impl Iterator<Item = TypeTag> {
        let others = self.contents.iter().filter(move |(_, tag)| *tag != own);
        others
            .filter(|(ty, _)| forms::may_have_form(&self.declared, content, ty))
            .map(|(_, tag)| *tag)
    }

    /// Calls `visit` with each signed value inside `value`, whose declared type is `ty` if that is
    /// known.
    fn visit_signed_values(&self, value: &Value, ty: Option<&Ty>, visit: &mut VisitTyped<'_>) {
        match (value, ty) {
            (Value::Signed(signed), Some(Ty::Signed(content))) => {
                let known = self.contents.iter().find(|(ty, _)| *ty == **content);
                let (_, tag) = known.expect("the signed types of all messages are listed");
                if visit(signed, Some(*tag)) {
                    self.visit_signed_values(signed.content(), Some(content), visit);
                }
            }
            (Value::Signed(signed), _) => {
                if visit(signed, None) {
                    self.visit_signed_values(signed.content(), None, visit);
                }
            }
            (Value::Msg(msg), _) => self.each(&msg.header, &msg.body, visit),
            _ => {
                let types = ty.and_then(|ty| forms::inner_types(&self.declared, value, ty));
                let mut types = types.iter().flatten().copied().cycle();
                value.each_inside(&mut |part| self.visit_signed_values(part, types.next(), visit));
            }
        }
    }
}

/// Returns the types in `pending` and all types that their values may contain, without duplicates.
fn reachable_types<'t>(declared: &'t Types, mut pending: Vec<&'t Ty>) -> Vec<&'t Ty> {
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

/// Computes the tag of `ty`: the first 16 bytes of the digest of its text.
fn compute_type_tag(ty: &Ty) -> TypeTag {
    *Digest::of(&ty.canonical_text()).bytes().first_chunk().expect("a digest is longer than a tag")
}
