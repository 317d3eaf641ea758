//! Finds negative numbers in the parts of a message that have the type `Nat`.

use std::collections::{BTreeMap, BTreeSet};
use std::slice;

use evc_runtime::upgrade::{Declaration, Table, Ty};
use evc_runtime::{Header, Schema, Value};

use crate::inputs::types::{Constructor, Types, parse_type};

/// The types of the messages that may contain a `Nat`.
pub(super) struct Naturals(BTreeMap<Header, Body>);

/// The type of a message's body, without type parameters.
struct Body {
    ty: Ty,
    /// The data types by their names.
    data: BTreeMap<String, Vec<Constructor>>,
}

impl Naturals {
    /// Collects the message types of `schema` that may contain a `Nat`. `parameters` gives the type
    /// of each type parameter in evml syntax; each type may use the parameters before it.
    pub fn from_schema(schema: &impl Schema, parameters: &[(String, String)]) -> Self {
        let declared = schema.naturals();
        if declared.is_empty() && !parameters.iter().any(|(_, ty)| ty.contains("Nat")) {
            return Self(BTreeMap::new());
        }
        let mut table = Table::of(schema);
        for Declaration { header, body } in &mut table.messages {
            if let Some((_, text)) = declared.iter().find(|(known, _)| **known == *header) {
                (*text).clone_into(body);
            }
        }
        let mut arguments = BTreeMap::new();
        // A value parameter may have the name of a data type.
        let data = Types::new(&table, &BTreeMap::new()).data;
        for (name, text) in parameters.iter().filter(|(name, _)| !data.contains_key(name)) {
            let ty = substitute_parameters(&parse_type(text), &arguments);
            arguments.insert(name.clone(), ty);
        }
        let bodies = table
            .messages
            .iter()
            .map(|it| (it.header.clone(), Body::from_declaration(it, &table, &arguments)));
        Self(bodies.filter(|(_, body)| body.has_naturals()).collect())
    }

    /// Returns a negative number that appears as a `Nat` in the `body` of a message with `header`,
    /// if there is one.
    #[inline]
    pub fn find_negative(&self, header: &Header, body: impl FnOnce() -> Value) -> Option<i64> {
        let declared = self.0.get(header)?;
        self.find_negative_in_value(&body(), declared)
    }

    /// Returns a negative `Nat` in `value`, which has the type `body`. Uses no recursion, because a
    /// client controls the depth of the value.
    fn find_negative_in_value(&self, value: &Value, body: &Body) -> Option<i64> {
        // Products are flat, so the last component of a type may stand for several values.
        let mut pending: Vec<(&[Value], &Ty, &Body)> =
            vec![(slice::from_ref(value), &body.ty, body)];
        while let Some((values, ty, body)) = pending.pop() {
            let part = |value, ty| (slice::from_ref(value), ty, body);
            match (ty, values) {
                (Ty::Named(name), [Value::Int(number @ ..0)]) if name == "Nat" => {
                    return Some(*number);
                }
                (Ty::Named(name), [Value::Data(tag, argument)]) => {
                    let mut constructors = body.data.get(name).into_iter().flatten();
                    let constructor = constructors.find(|known| known.name == tag.as_str());
                    pending.extend(constructor.map(|known| part(&**argument, &known.argument)));
                }
                (Ty::Named(_), [Value::Msg(carried)]) => {
                    let declared = self.0.get(&carried.header);
                    pending.extend(declared.map(|it| (slice::from_ref(&carried.body), &it.ty, it)));
                }
                (Ty::Tuple(_), [Value::Tuple(components)]) => {
                    pending.push((&**components, ty, body))
                }
                (Ty::Tuple(types), [_, _, ..]) => {
                    let Some((last, firsts)) = types.split_last() else { continue };
                    pending.extend(values.iter().zip(firsts).map(|(value, ty)| part(value, ty)));
                    pending.extend(values.get(firsts.len()..).map(|rest| (rest, last, body)));
                }
                (Ty::Record(fields, types), [Value::Record(record)]) => {
                    let fields = fields.iter().zip(types);
                    pending
                        .extend(fields.filter_map(|(name, ty)| Some(part(record.get(name)?, ty))));
                }
                (Ty::List(ty), [Value::List(elements)]) | (Ty::Bag(ty), [Value::Bag(elements)]) => {
                    pending.extend(elements.iter().map(|element| part(element, &**ty)));
                }
                (Ty::Map(key_ty, value_ty), [Value::Map(entries)]) => {
                    for (key, value) in entries {
                        pending.extend([part(key, &**key_ty), part(value, &**value_ty)]);
                    }
                }
                (Ty::Sum(ty, _), [Value::Inl(inner)]) | (Ty::Sum(_, ty), [Value::Inr(inner)]) => {
                    pending.push(part(&**inner, &**ty));
                }
                (Ty::Signed(ty), [Value::Signed(signed)]) => {
                    pending.push(part(signed.content(), &**ty));
                }
                _ => {}
            }
        }
        None
    }
}

impl Body {
    /// Returns the body type of `message`, with its type parameters replaced by `arguments`.
    fn from_declaration(
        message: &Declaration,
        table: &Table,
        arguments: &BTreeMap<String, Ty>,
    ) -> Self {
        // A type parameter may name the data types of other messages. The last declaration of a
        // name wins, so `message` goes last.
        let messages = table.messages.iter().chain([message]).cloned().collect();
        let table = Table { messages, ..Table::unlisted(table.fingerprint) };
        let mut data = Types::new(&table, &BTreeMap::new()).data;
        for constructor in data.values_mut().flatten() {
            constructor.argument = substitute_parameters(&constructor.argument, arguments);
        }
        Self { ty: substitute_parameters(&parse_type(message.ty()), arguments), data }
    }

    /// Returns whether a value of this type may contain a `Nat`, directly or in a nested message.
    fn has_naturals(&self) -> bool {
        let mut seen = BTreeSet::new();
        let mut pending = vec![&self.ty];
        while let Some(ty) = pending.pop() {
            match ty {
                Ty::Named(name) if name == "Nat" || name == "Msg" => return true,
                Ty::Named(name) => {
                    if let Some(constructors) = self.data.get(name)
                        && seen.insert(name)
                    {
                        pending.extend(constructors.iter().map(|it| &it.argument));
                    }
                }
                Ty::Tuple(types) | Ty::Record(_, types) => pending.extend(types),
                Ty::List(ty) | Ty::Bag(ty) | Ty::Signed(ty) => pending.push(ty),
                Ty::Map(left, right) | Ty::Sum(left, right) => pending.extend([&**left, &**right]),
            }
        }
        false
    }
}

/// Returns `ty` with each type parameter replaced by its type in `arguments`.
fn substitute_parameters(ty: &Ty, arguments: &BTreeMap<String, Ty>) -> Ty {
    let one = |ty: &Ty| Box::new(substitute_parameters(ty, arguments));
    let all = |types: &[Ty]| types.iter().map(|ty| substitute_parameters(ty, arguments)).collect();
    match ty {
        Ty::Named(name) => arguments.get(name).unwrap_or(ty).clone(),
        Ty::Tuple(types) => Ty::Tuple(all(types)),
        Ty::Record(fields, types) => Ty::Record(fields.clone(), all(types)),
        Ty::List(ty) => Ty::List(one(ty)),
        Ty::Bag(ty) => Ty::Bag(one(ty)),
        Ty::Signed(ty) => Ty::Signed(one(ty)),
        Ty::Map(key, value) => Ty::Map(one(key), one(value)),
        Ty::Sum(left, right) => Ty::Sum(one(left), one(right)),
    }
}
