//! Checks and encodes values according to types. The encoding depends only on the type.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use evc_ir::{System, Ty, TypeKind};
use evc_runtime::payload::Payload;
use evc_runtime::record::Fields;
use evc_runtime::typed_wire::{Form, TypedWire};
use evc_runtime::upgrade::Codec;
use evc_runtime::wire::{self, Reader, WireError};
use evc_runtime::{Bytes, Datum, Digest, Signed, Tok, Value};
use smol_str::SmolStr;

/// The declared types of a system. All but the data types are opaque.
#[derive(Clone, Debug, Default)]
pub(crate) struct Types {
    /// The constructors of the data types, each with the type of its argument.
    data: Arc<BTreeMap<SmolStr, Vec<(SmolStr, Ty)>>>,
    /// The fields of the records that can be decoded, so that their values share the names.
    fields: Arc<BTreeMap<Vec<SmolStr>, Fields>>,
    /// The type parameters.
    parameters: Arc<[SmolStr]>,
    /// The type parameters for which the other program has Rust types. The interpreter has no
    /// values of such a type, and decodes one by taking all remaining bytes.
    in_rust: Arc<BTreeSet<SmolStr>>,
    /// The type parameters for which the other program has payload types instead.
    payloads: Arc<BTreeMap<SmolStr, Payload>>,
}

/// Splits the text of a `tuple` of type labels at its top-level commas. For example, `(A, B<C, D>)`
/// gives `A` and `B<C, D>`.
fn split_labels(tuple: &str) -> impl Iterator<Item = &str> {
    let inner = tuple.strip_prefix('(').and_then(|rest| rest.strip_suffix(')')).unwrap_or(tuple);
    let mut depth = 0_usize;
    let labels = inner.split(move |sign| {
        match sign {
            '(' | '<' | '[' => depth += 1,
            ')' | '>' | ']' => depth = depth.saturating_sub(1),
            _ => {}
        }
        sign == ',' && depth == 0
    });
    labels.map(str::trim).filter(|label| !label.is_empty())
}

/// Consumes all remaining bytes of `input`, and returns them for display as a string with one
/// character per byte.
pub(crate) fn remaining_bytes(input: &mut Reader<'_>) -> Result<Value, WireError> {
    Ok(Bytes::copy_from_slice(input.take_bytes(input.remaining())?).to_value())
}

impl Types {
    pub fn new(system: &System) -> Self {
        let data = system.types.iter().filter_map(|def| match &def.kind {
            TypeKind::Data(constructors) => Some((def.name.clone(), constructors.clone())),
            TypeKind::Parameter | TypeKind::Abstract(_) => None,
        });
        let parameters = system.types.iter().filter(|def| def.kind == TypeKind::Parameter);
        let parameters = parameters.map(|def| def.name.clone()).collect();
        let types = Self { data: Arc::new(data.collect()), parameters, ..Self::default() };
        let messages = system.messages.iter().map(|message| &message.ty);
        let vars = system.machines.iter().flat_map(|machine| &machine.vars).map(|var| &var.ty);
        let mut fields = BTreeMap::new();
        for ty in messages.chain(vars) {
            types.for_each_nested_type(ty, &mut |part| {
                fields.extend(part.field_names().map(|names| (names.to_vec(), Fields::new(names))));
            });
        }
        Self { fields: Arc::new(fields), ..types }
    }

    /// Adapts the types to a program that has Rust types for the system's type parameters. `tuple`
    /// lists the labels of the type parameters that occur in messages.
    pub fn with_rust_types(self, system: &System, tuple: &str) -> Self {
        let mut sent = BTreeSet::new();
        for message in &system.messages {
            self.for_each_nested_type(&message.ty, &mut |ty| {
                if let Ty::Named(name) = ty {
                    sent.insert(name.clone());
                }
            });
        }
        let sent: Vec<_> = self.parameters.iter().filter(|name| sent.contains(*name)).collect();
        // Another version may have other type parameters.
        let payloads: BTreeMap<_, _> = if sent.len() == split_labels(tuple).count() {
            sent.into_iter()
                .zip(split_labels(tuple))
                .filter_map(|(name, label)| Some((name.clone(), Payload::labelled(label)?)))
                .collect()
        } else {
            BTreeMap::new()
        };
        let in_rust = self.parameters.iter().filter(|name| !payloads.contains_key(*name)).cloned();
        Self { in_rust: Arc::new(in_rust.collect()), payloads: Arc::new(payloads), ..self }
    }

    /// Returns whether all Rust types of the other program are payloads.
    pub fn has_only_payloads(&self) -> bool {
        self.in_rust.is_empty()
    }

    /// The codecs of the type parameters.
    pub fn codecs(&self) -> Vec<Codec> {
        // No message has a value of a Rust type that is not a payload.
        let codec =
            |name: &SmolStr| self.payload_codec(name).unwrap_or_else(|| Codec::of::<Value>(name));
        self.parameters.iter().map(codec).collect()
    }

    /// Returns the codec of the type parameter `name`, if it is a payload.
    fn payload_codec(&self, name: &str) -> Option<Codec> {
        self.payloads.get(name).map(|payload| payload.codec(name))
    }

    /// Returns whether values of `ty` may contain values of Rust types.
    pub fn may_contain_rust_types(&self, ty: &Ty) -> bool {
        let mut holds = false;
        self.for_each_nested_type(ty, &mut |ty| {
            holds |= matches!(ty, Ty::Named(name) if self.in_rust.contains(name));
        });
        holds
    }

    /// Returns the shared field names of `ty`, if it is a record type.
    fn record_fields(&self, ty: &Ty) -> Option<Fields> {
        let names = ty.field_names()?;
        Some(self.fields.get(names).cloned().unwrap_or_else(|| Fields::new(names)))
    }

    /// Converts an external `value` to type `ty`, or returns `None` if it does not fit. The value
    /// may have the fields of a record in any order, a constructor in place of a function, and a
    /// string in place of a payload.
    pub fn coerce_to_type(&self, value: &Value, ty: &Ty) -> Option<Value> {
        if self.has_type(value, ty) {
            return Some(value.clone());
        }
        Some(self.normalise_for_type(value, ty)).filter(|value| self.has_type(value, ty))
    }

    /// Returns `value` with record fields in the order of `ty`, and with functions and payloads
    /// converted from their textual forms. Parts that do not fit are left unchanged.
    fn normalise_for_type(&self, value: &Value, ty: &Ty) -> Value {
        let all = |values: &[Value], ty| {
            values.iter().map(|element| self.normalise_for_type(element, ty)).collect()
        };
        match (value, ty) {
            (Value::Record(record), Ty::Record(names, types))
                if let Some(values) = record.in_order(names) =>
            {
                let values = values.into_iter().zip(types.iter());
                let values = values.map(|(field, ty)| self.normalise_for_type(field, ty));
                Value::product(self.record_fields(ty).as_ref(), values)
            }
            (Value::Tuple(parts), Ty::Tuple(types)) if parts.len() == types.len() => Value::tuple(
                parts.iter().zip(types.iter()).map(|(part, ty)| self.normalise_for_type(part, ty)),
            ),
            (Value::List(elements), Ty::List(ty)) => Value::List(all(elements, ty)),
            (Value::Bag(elements), Ty::Bag(ty)) => Value::Bag(all(elements, ty)),
            (Value::Map(entries), Ty::Map(key, item)) => {
                let entry =
                    |(k, v)| (self.normalise_for_type(k, key), self.normalise_for_type(v, item));
                Value::Map(entries.iter().map(entry).collect())
            }
            (Value::Inl(inner), Ty::Sum(ty, _)) => {
                Value::Inl(self.normalise_for_type(inner, ty).into())
            }
            (Value::Inr(inner), Ty::Sum(_, ty)) => {
                Value::Inr(self.normalise_for_type(inner, ty).into())
            }
            (Value::Signed(signed), Ty::Signed(ty)) if !self.has_type(signed.content(), ty) => {
                Value::Signed(Signed::new(
                    *signed.signer(),
                    self.normalise_for_type(signed.content(), ty),
                ))
            }
            (_, Ty::Function(..)) if let Some(function) = evc_runtime::text::function(value) => {
                Value::Function(function)
            }
            (Value::Str(text), Ty::Named(name)) if let Some(payload) = self.payloads.get(name) => {
                payload.of_text(text)
            }
            (Value::Data(tag, inner), Ty::Named(name)) => {
                let mut constructors = self.data.get(name).into_iter().flatten();
                match constructors.find(|(name, _)| name == tag.as_str()) {
                    Some((_, ty)) => {
                        Value::Data(tag.clone(), self.normalise_for_type(inner, ty).into())
                    }
                    None => value.clone(),
                }
            }
            _ => value.clone(),
        }
    }

    /// Returns `ty` as text, including the constructors of all data types in it. Nodes with equal
    /// texts can exchange values of the type.
    pub fn describe_type(&self, ty: &Ty) -> String {
        let mut text = ty.to_string();
        self.for_each_nested_type(ty, &mut |ty| {
            if let Ty::Named(name) = ty
                && let Some(constructors) = self.data.get(name)
            {
                text.push_str(&format!("; {name} ="));
                for (constructor, ty) in constructors {
                    text.push_str(&format!(" {constructor} of {ty}"));
                }
            }
        });
        text
    }

    /// Whether values of a type may contain messages.
    pub fn may_contain_messages(&self, ty: &Ty) -> bool {
        let mut holds = false;
        self.for_each_nested_type(ty, &mut |ty| holds |= *ty == Ty::Msg);
        holds
    }

    /// Calls `f` on `ty` and on every type that its values may contain. Each data type is visited
    /// once.
    fn for_each_nested_type(&self, ty: &Ty, f: &mut dyn FnMut(&Ty)) {
        let mut seen = Vec::new();
        let mut next = vec![ty];
        while let Some(ty) = next.pop() {
            if let Ty::Named(name) = ty {
                if seen.contains(&name) {
                    continue;
                }
                seen.push(name);
                next.extend(self.data.get(name).into_iter().flatten().map(|(_, ty)| ty));
            }
            f(ty);
            next.extend(ty.parts());
        }
    }

    /// Returns whether `value` has type `ty`. Argument and result types of functions are not
    /// checked, and neither are values of types that a configuration sets.
    pub fn has_type(&self, value: &Value, ty: &Ty) -> bool {
        match (value, ty) {
            (Value::Unit, Ty::Unit)
            | (Value::Bool(_), Ty::Bool)
            | (Value::Int(_), Ty::Int)
            | (Value::Real(_), Ty::Real)
            | (Value::Str(_), Ty::Str)
            | (Value::Tok(_), Ty::Tok)
            | (Value::Loc(_), Ty::Loc)
            | (Value::Msg(_), Ty::Msg)
            | (Value::Digest(_), Ty::Digest)
            | (Value::Function(_), Ty::Function(..)) => true,
            (Value::Tuple(parts), Ty::Tuple(types)) => {
                parts.len() == types.len()
                    && parts.iter().zip(types.iter()).all(|(part, ty)| self.has_type(part, ty))
            }
            (Value::Record(record), Ty::Record(fields, types)) => {
                record.has_fields(fields)
                    && record
                        .values()
                        .iter()
                        .zip(types.iter())
                        .all(|(field, ty)| self.has_type(field, ty))
            }
            (Value::List(elements), Ty::List(ty)) | (Value::Bag(elements), Ty::Bag(ty)) => {
                elements.iter().all(|element| self.has_type(element, ty))
            }
            (Value::Map(entries), Ty::Map(key, value)) => {
                entries.iter().all(|(k, v)| self.has_type(k, key) && self.has_type(v, value))
            }
            (Value::Inl(inner), Ty::Sum(ty, _)) | (Value::Inr(inner), Ty::Sum(_, ty)) => {
                self.has_type(inner, ty)
            }
            (Value::Signed(signed), Ty::Signed(ty)) => self.has_type(signed.content(), ty),
            (value, Ty::Named(name)) => match (self.data.get(name), value) {
                (Some(constructors), Value::Data(tag, inner)) => {
                    let found = constructors.iter().find(|(name, _)| name == tag.as_str());
                    found.is_some_and(|(_, ty)| self.has_type(inner, ty))
                }
                (Some(_), _) => false,
                (None, _) if let Some(codec) = self.payload_codec(name) => {
                    codec.encode(value, &mut Vec::new()).is_some()
                }
                (None, _) => !self.in_rust.contains(name),
            },
            _ => false,
        }
    }
}

impl TypedWire for Types {
    type Ty = Ty;
    type Name = SmolStr;

    #[inline]
    fn form<'t>(&'t self, ty: &'t Ty) -> Form<'t, SmolStr, Ty> {
        match ty {
            Ty::Tuple(types) | Ty::Record(_, types) => Form::Product(types),
            Ty::List(ty) => Form::List(ty),
            Ty::Bag(ty) => Form::Bag(ty),
            Ty::Signed(ty) => Form::Signed(ty),
            Ty::Map(key, value) => Form::Map(key, value),
            Ty::Sum(left, right) => Form::Sum(left, right),
            Ty::Named(name) if let Some(constructors) = self.data.get(name) => {
                Form::Data(constructors)
            }
            _ => Form::Atom,
        }
    }

    fn product(&self, ty: &Ty, parts: Vec<Value>) -> Value {
        Value::product(self.record_fields(ty).as_ref(), parts)
    }

    fn encode_atom(&self, value: &Value, ty: &Ty, out: &mut Vec<u8>) -> Option<()> {
        match (value, ty) {
            (Value::Unit, Ty::Unit) => {}
            (Value::Bool(value), Ty::Bool) => wire::put_bool(*value, out),
            (Value::Int(value), Ty::Int) => wire::put_i64(*value, out),
            (Value::Str(text), Ty::Str) | (Value::Real(text), Ty::Real) => wire::put_str(text, out),
            (Value::Tok(token), Ty::Tok) => wire::put_str(token.as_str(), out),
            (Value::Loc(loc), Ty::Loc) => wire::put_loc(*loc, out),
            (Value::Digest(digest), Ty::Digest) => digest.encode(out),
            (value, Ty::Named(name)) if let Some(codec) = self.payload_codec(name) => {
                codec.encode(value, out)?;
            }
            // The encoding of these values includes their structure.
            (value, Ty::Named(_) | Ty::Msg) => value.encode(out),
            _ => return None,
        }
        Some(())
    }

    fn decode_atom(&self, ty: &Ty, input: &mut Reader<'_>) -> Result<Value, WireError> {
        Ok(match ty {
            Ty::Unit => Value::Unit,
            Ty::Bool => Value::Bool(input.take_bool()?),
            Ty::Int => Value::Int(input.take_i64()?),
            Ty::Str => Value::Str(input.take_str()?.into()),
            Ty::Real => Value::Real(input.take_str()?.into()),
            Ty::Tok => Value::Tok(Tok::new(input.take_str()?)),
            Ty::Loc => Value::Loc(input.take_loc()?),
            Ty::Digest => Value::Digest(Digest::decode(input)?),
            Ty::Named(name) if self.in_rust.contains(name) => match input.remaining() {
                0 => return Err(WireError::Truncated),
                _ => remaining_bytes(input)?,
            },
            Ty::Named(name) if let Some(codec) = self.payload_codec(name) => codec.decode(input)?,
            Ty::Named(_) => Value::decode(input)?,
            Ty::Msg => match Value::decode(input)? {
                // Messages from outside are not authentic, whatever they claim.
                Value::Msg(msg) => Value::Msg(Arc::new(evc_runtime::value::Msg {
                    authentic: false,
                    ..(*msg).clone()
                })),
                _ => return Err(WireError::UnknownVariant(0)),
            },
            // Functions have no encoding: lowering rejects messages that contain them.
            _ => return Err(WireError::UnknownVariant(0)),
        })
    }
}
