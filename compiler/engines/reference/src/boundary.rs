//! Converts between the evaluator's values ([`Meaning`](crate::meaning::Meaning)) and values from
//! outside.
//!
//! Both directions are guided by the type. Values are converted only for parameters and message
//! bodies, whose types have no variables. Values of a type parameter, and values of a set or map
//! implementation, are converted without type information.

use std::sync::Arc;

use evc_base::Span;
use evc_hir::ty::{Con, TyId, View};
use evc_hir::{DefId, TypeDefKind};
use evc_runtime::{Fault, FaultKind, Function, Signed, Value};

use crate::Reference;
use crate::equality::structure;
use crate::meaning::{self, Meaning, Message, Operator, Signature};

impl Signature {
    /// Returns the function type, or for an equality decider, the type of the values that it
    /// compares.
    pub fn ty(self) -> TyId {
        match self {
            Self::Arrow(ty) | Self::Decider(ty) | Self::Decided(ty) => ty,
        }
    }
}

/// Converts an external `value` to the evaluator's representation, or returns `None` if it does not
/// have type `ty`. A function's results can only be checked each time it is applied.
pub(crate) fn import_value(reference: &Reference, value: &Value, ty: TyId) -> Option<Meaning> {
    let types = &reference.program.hir.types;
    let all = |values: &[Value], ty| -> Option<Vec<Meaning>> {
        values.iter().map(|value| import_value(reference, value, ty)).collect()
    };
    let View::Con(con, args) = types.view(ty) else { return None };
    Some(match (con, args, value) {
        (Con::Nat, _, Value::Int(..0)) => return None,
        (Con::Int | Con::Nat, _, Value::Int(_))
        | (Con::Bool, _, Value::Bool(_))
        | (Con::Unit, _, Value::Unit)
        | (Con::String, _, Value::Str(_))
        | (Con::Real, _, Value::Real(_))
        | (Con::Tok, _, Value::Tok(_))
        | (Con::Loc, _, Value::Loc(_)) => Meaning::Atom(value.clone()),
        (Con::List, [element], Value::List(values)) => Meaning::list(all(values, *element)?),
        (Con::Bag, [element], Value::Bag(values)) => Meaning::Bag(all(values, *element)?.into()),
        (Con::Sum, [ty, _], Value::Inl(value)) => {
            Meaning::Inl(import_value(reference, value, *ty)?.into())
        }
        (Con::Sum, [_, ty], Value::Inr(value)) => {
            Meaning::Inr(import_value(reference, value, *ty)?.into())
        }
        (Con::Arrow, _, value) => import_function(value, Signature::Arrow(ty))?,
        (Con::Deq, [ty], value) => import_function(value, Signature::Decider(*ty))?,
        (Con::Product, _, Value::Tuple(values)) => {
            let components = types.product_components(ty);
            let (last, firsts) = components.split_last()?;
            let (before, rest) = values.split_at_checked(firsts.len())?;
            let mut parts = Vec::new();
            for (value, ty) in before.iter().zip(firsts) {
                parts.push(import_value(reference, value, *ty)?);
            }
            parts.push(match rest {
                [only] => import_value(reference, only, *last)?,
                [] => return None,
                rest => import_value(reference, &Value::tuple(rest.iter().cloned()), *last)?,
            });
            Meaning::tuple(parts)
        }
        (Con::Record(fields), types, Value::Record(record)) => {
            let values = record.in_order(fields)?.into_iter().zip(types);
            let values = values.map(|(value, ty)| import_value(reference, value, *ty));
            Meaning::Record(reference.fields(ty), values.collect::<Option<_>>()?)
        }
        (Con::Msg, _, Value::Msg(msg)) => {
            // A message with an undeclared header may have any body; no class recognises it.
            // Parameters come before headers, which may depend on them.
            if reference.headers().contains(&msg.header) {
                reference.find_declaration(msg)?;
            }
            Meaning::Msg(Arc::new(Message { content: (**msg).clone(), delay_span: None }))
        }
        // The only implementations that a configuration can name are those of the library.
        (Con::MapSig, _, Value::Tuple(_)) => library_definition(reference, "ordered-map")?,
        (Con::SetSig, _, Value::Tuple(_)) => library_definition(reference, "ordered-set")?,
        (Con::Named(id, _), args, value) => {
            import_declared(reference, &reference.program.hir[*id].kind, args, value)?
        }
        _ => return None,
    })
}

/// Returns the value of the library definition called `name`.
fn library_definition(reference: &Reference, name: &str) -> Option<Meaning> {
    let hir = &reference.program.hir;
    let id = hir.defs.iter().take(hir.library).position(|def| def.name == name)?;
    reference.global_value(DefId(id as u32)).ok()
}

/// Wraps an external function so that the evaluator can apply it. Returns `None` if `value` is not
/// a function.
pub(crate) fn import_function(value: &Value, signature: Signature) -> Option<Meaning> {
    let function = evc_runtime::text::function(value)?;
    Some(Meaning::Operator(Operator::Given(function, signature), [].into()))
}

/// Converts an external `value` of the declared type `kind`, whose type arguments are `args`.
fn import_declared(
    reference: &Reference,
    kind: &TypeDefKind,
    args: &[TyId],
    value: &Value,
) -> Option<Meaning> {
    match (kind, args, value) {
        (TypeDefKind::Data(constructors), _, Value::Data(name, inner)) => {
            let variant = constructors.iter().find(|variant| variant.name == name.as_str())?;
            Some(Meaning::Data(name.clone(), import_value(reference, inner, variant.ty)?.into()))
        }
        (TypeDefKind::Abstract(ty), ..) => import_value(reference, value, *ty),
        (TypeDefKind::Constant { library: Some(_), .. }, [], Value::Digest(_)) => {
            Some(Meaning::Atom(value.clone()))
        }
        (TypeDefKind::Constant { library: Some(_), .. }, [content], Value::Signed(signed)) => {
            Some(import_signed(signed, import_value(reference, signed.content(), *content)?))
        }
        (TypeDefKind::Constant { library: Some(_), .. }, [key, item], Value::Map(entries)) => {
            let entries = entries.iter().map(|(k, v)| {
                let key = import_value(reference, k, *key)?;
                let value = import_value(reference, v, *item)?;
                Some((structure(&key)?, (key, value)))
            });
            Some(Meaning::Map(entries.collect::<Option<_>>()?))
        }
        (
            TypeDefKind::Parameter { .. }
            | TypeDefKind::Constant { library: None, .. }
            | TypeDefKind::Set { .. }
            | TypeDefKind::Map { .. },
            ..,
        ) => Some(import_untyped(value)),
        _ => None,
    }
}

/// Converts an external signed value whose `content` is already converted. The original is kept, so
/// that it can be exported unchanged.
fn import_signed(signed: &Signed<Value>, content: Meaning) -> Meaning {
    let signer = *signed.signer();
    let received = Some(signed.clone());
    Meaning::Signed(Arc::new(meaning::Signed { signer, content, received }))
}

/// Converts `signed` to an external value. A value that was received is returned unchanged;
/// otherwise `content` is called to convert the content.
fn export_signed(
    signed: &meaning::Signed,
    content: impl FnOnce() -> Option<Value>,
) -> Option<Value> {
    Some(Value::Signed(match &signed.received {
        Some(received) => received.clone(),
        None => Signed::new(signed.signer, content()?),
    }))
}

/// Converts an external `value` by its shape alone, without a type.
pub(crate) fn import_untyped(value: &Value) -> Meaning {
    let all = |values: &[Value]| values.iter().map(import_untyped).collect::<Vec<_>>();
    match value {
        Value::Tuple(values) => Meaning::tuple(all(values)),
        Value::Record(record) => Meaning::Record(record.fields(), all(record.values()).into()),
        Value::List(values) => Meaning::list(all(values)),
        Value::Bag(values) => Meaning::Bag(all(values).into()),
        Value::Inl(value) => Meaning::Inl(import_untyped(value).into()),
        Value::Inr(value) => Meaning::Inr(import_untyped(value).into()),
        Value::Data(name, value) => Meaning::Data(name.clone(), import_untyped(value).into()),
        Value::Map(entries) => {
            let entries = entries.iter();
            let entries = entries.map(|(k, v)| (k.clone(), (import_untyped(k), import_untyped(v))));
            Meaning::Map(entries.collect())
        }
        Value::Msg(msg) => {
            Meaning::Msg(Arc::new(Message { content: (**msg).clone(), delay_span: None }))
        }
        Value::Signed(signed) => import_signed(signed, import_untyped(signed.content())),
        atom => Meaning::Atom(atom.clone()),
    }
}

impl Reference {
    /// Converts `meaning` to an external value of type `ty`, or returns `None` for classes and
    /// propositions. If the value contains a function, errors in its calls cite `span`.
    pub(crate) fn export_value(&self, meaning: &Meaning, ty: TyId, span: Span) -> Option<Value> {
        let types = &self.program.hir.types;
        let all = |parts: &[Meaning], ty| -> Option<Vec<Value>> {
            parts.iter().map(|part| self.export_value(part, ty, span)).collect()
        };
        let View::Con(con, args) = types.view(ty) else { return None };
        Some(match (con, args, meaning) {
            (Con::Arrow | Con::Deq, _, Meaning::Operator(Operator::Given(function, _), _)) => {
                Value::Function(function.clone())
            }
            (Con::Arrow, _, function) => self.export_function(function, Signature::Arrow(ty), span),
            (Con::Deq, [ty], function) => {
                self.export_function(function, Signature::Decider(*ty), span)
            }
            (Con::List, [element], Meaning::List(list)) => {
                Value::list(all(list.elements(), *element)?)
            }
            (Con::Bag, [element], Meaning::Bag(parts)) => Value::bag(all(parts, *element)?),
            (Con::Sum, [ty, _], Meaning::Inl(part)) => {
                Value::Inl(self.export_value(part, *ty, span)?.into())
            }
            (Con::Sum, [_, ty], Meaning::Inr(part)) => {
                Value::Inr(self.export_value(part, *ty, span)?.into())
            }
            (Con::Product, _, Meaning::Tuple(parts)) => {
                let components = types.product_components(ty);
                let (last, firsts) = components.split_last()?;
                let (before, rest) = parts.split_at_checked(firsts.len())?;
                let mut values = Vec::new();
                for (part, ty) in before.iter().zip(firsts) {
                    values.push(self.export_value(part, *ty, span)?);
                }
                values.push(self.export_value(&Meaning::tuple_tail(rest), *last, span)?);
                Value::tuple(values)
            }
            (Con::Record(_), types, Meaning::Record(fields, parts)) => {
                let values =
                    parts.iter().zip(types).map(|(part, ty)| self.export_value(part, *ty, span));
                fields.with(values.collect::<Option<Vec<_>>>()?)
            }
            (Con::Named(id, _), args, meaning) => {
                self.export_declared(&self.program.hir[*id].kind, args, meaning, span)?
            }
            (_, _, meaning) => self.export_untyped(meaning)?,
        })
    }

    /// Converts `meaning` to an external value of the declared type `kind`, whose type arguments
    /// are `args`.
    fn export_declared(
        &self,
        kind: &TypeDefKind,
        args: &[TyId],
        meaning: &Meaning,
        span: Span,
    ) -> Option<Value> {
        match (kind, args, meaning) {
            (TypeDefKind::Data(constructors), _, Meaning::Data(name, inner)) => {
                let variant = constructors.iter().find(|variant| variant.name == name.as_str())?;
                Some(Value::Data(name.clone(), self.export_value(inner, variant.ty, span)?.into()))
            }
            (TypeDefKind::Abstract(ty), ..) => self.export_value(meaning, *ty, span),
            (
                TypeDefKind::Constant { library: Some(_), .. },
                [content],
                Meaning::Signed(signed),
            ) => export_signed(signed, || self.export_value(&signed.content, *content, span)),
            (TypeDefKind::Constant { library: Some(_), .. }, [key, item], Meaning::Map(map)) => {
                let entries = map.values().map(|(k, v)| {
                    Some((self.export_value(k, *key, span)?, self.export_value(v, *item, span)?))
                });
                Some(Value::Map(entries.collect::<Option<_>>()?))
            }
            _ => self.export_untyped(meaning),
        }
    }

    /// Converts `meaning` to an external value by its shape alone. This serves for atoms and for
    /// values whose type is unknown.
    pub(crate) fn export_untyped(&self, meaning: &Meaning) -> Option<Value> {
        let all = |parts: &[Meaning]| -> Option<Vec<Value>> {
            parts.iter().map(|part| self.export_untyped(part)).collect()
        };
        Some(match meaning {
            Meaning::Atom(value) => value.clone(),
            Meaning::Tuple(parts) => Value::tuple(all(parts)?),
            Meaning::Record(fields, parts) => fields.with(all(parts)?),
            Meaning::List(list) => Value::list(all(list.elements())?),
            Meaning::Bag(parts) => Value::bag(all(parts)?),
            Meaning::Inl(part) => Value::Inl(self.export_untyped(part)?.into()),
            Meaning::Inr(part) => Value::Inr(self.export_untyped(part)?.into()),
            Meaning::Data(name, part) => {
                Value::Data(name.clone(), self.export_untyped(part)?.into())
            }
            Meaning::Map(map) => {
                let entries = map.values();
                let entries =
                    entries.map(|(k, v)| Some((self.export_untyped(k)?, self.export_untyped(v)?)));
                Value::Map(entries.collect::<Option<_>>()?)
            }
            Meaning::Signed(signed) => {
                export_signed(signed, || self.export_untyped(&signed.content))?
            }
            Meaning::Msg(msg) => Value::Msg(Arc::new(msg.content.clone())),
            Meaning::Operator(Operator::Given(function, _), _) => Value::Function(function.clone()),
            Meaning::Closure(_)
            | Meaning::Operator(..)
            | Meaning::Class(_)
            | Meaning::Event(..)
            | Meaning::Proposition(_)
            | Meaning::Faulty(_)
            | Meaning::Placeholder(_) => return None,
        })
    }

    /// Wraps a function of the specification so that external code can call it.
    fn export_function(&self, function: &Meaning, signature: Signature, span: Span) -> Value {
        let reference = self.clone();
        let function = function.clone();
        Value::Function(Function::new(move |argument| {
            reference.apply_exported(&function, signature, &argument, span)
        }))
    }

    /// Applies a function of the specification to an external `argument`, and converts the result
    /// back to an external value.
    fn apply_exported(
        &self,
        function: &Meaning,
        signature: Signature,
        argument: &Value,
        span: Span,
    ) -> Result<Value, Fault> {
        let ill_typed = || self.fault_at(FaultKind::IllTyped, span);
        let (from, to) = match (signature, self.program.hir.types.view(signature.ty())) {
            (Signature::Arrow(_), View::Con(Con::Arrow, [from, to])) => (*from, Some(*to)),
            (Signature::Decider(ty) | Signature::Decided(ty), _) => (ty, None),
            _ => return Err(ill_typed()),
        };
        let argument = import_value(self, argument, from).ok_or_else(ill_typed)?;
        let result = self.apply(function, argument, span)?;
        match (signature, to) {
            (Signature::Decider(ty), _) => {
                Ok(self.export_function(&result, Signature::Decided(ty), span))
            }
            (_, Some(to)) => self.export_value(&result, to, span).ok_or_else(ill_typed),
            (_, None) => result.as_bool().map(Value::Bool).ok_or_else(ill_typed),
        }
    }
}
