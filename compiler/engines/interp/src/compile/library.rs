//! The library functions that engines implement.

use evc_ir::{Expr, ExprKind, Primitive, Ty};
use evc_runtime::{Digest, Fault, FaultKind, Function, Map, Signed, Value, list};

use super::operand::Operand;
use super::{Code, Compiler};
use crate::execution::Frame;
use crate::execution::open::{entries_of, unusable, wants};

/// An application of `map-find`. Code that uses it need not build a sum for the result.
pub(super) struct Lookup {
    key: Operand,
    map: Operand,
    ill_typed: Fault,
}

impl Lookup {
    /// Calls a function with the value of the key, if it has one.
    #[inline(always)]
    pub fn inspect<T>(
        &self,
        frame: &mut Frame<'_>,
        look: impl FnOnce(Option<&Value>) -> T,
    ) -> Result<T, Fault> {
        self.key.inspect_with(&self.map, frame, |frame, key, map| {
            let Value::Map(entries) = map else { return Err(unusable(map, &self.ill_typed)) };
            seen(frame, key, &self.ill_typed)?;
            keys_seen(frame, entries, &self.ill_typed)?;
            Ok(look(entries.get(key)))
        })
    }
}

impl Compiler<'_> {
    /// An expression as a lookup, if it is one.
    pub(super) fn lookup(&self, expr: &Expr) -> Option<Lookup> {
        let ExprKind::Primitive(Primitive::MapFind, args) = &expr.kind else { return None };
        let [key, map] = &args[..] else { panic!("verified IR looks for a key in a map") };
        let ill_typed = self.fault(FaultKind::IllTyped, expr.span);
        Some(Lookup { key: self.operand(key), map: self.operand(map), ill_typed })
    }

    pub(super) fn primitive(
        &self,
        expr: &Expr,
        primitive: Primitive,
        args: &[Expr],
    ) -> Code<Value> {
        if let Some(find) = self.lookup(expr) {
            return Box::new(move |frame| find.inspect(frame, |value| found(value.cloned())));
        }
        let ill_typed = self.fault(FaultKind::IllTyped, expr.span);
        let mut codes = args.iter().map(|arg| self.expr(arg));
        let mut next = || codes.next().unwrap_or_else(|| Box::new(|_| Ok(Value::Unit)));
        let a = next();
        let b = next();
        let c = next();
        match primitive {
            Primitive::Length | Primitive::MapSize => Box::new(move |frame| {
                let count = match a(frame)? {
                    Value::List(elements) => elements.len(),
                    Value::Map(entries) => entries.len(),
                    other => return Err(unusable(&other, &ill_typed)),
                };
                // No computer can store more elements than an `i64` can count.
                Ok(Value::Int(count as i64))
            }),
            Primitive::Nth => Box::new(move |frame| match (a(frame)?, b(frame)?) {
                (Value::Int(index), Value::List(elements)) => {
                    let index = usize::try_from(index).ok();
                    Ok(found(index.and_then(|index| elements.get(index)).cloned()))
                }
                (index, list) => Err(neither(&[index, list], &ill_typed)),
            }),
            Primitive::Take | Primitive::Drop => {
                let sublist = if primitive == Primitive::Take { list::take } else { list::drop };
                Box::new(move |frame| match (a(frame)?, b(frame)?) {
                    (Value::Int(count), Value::List(elements)) => {
                        Ok(Value::list(sublist(count, &elements).iter().cloned()))
                    }
                    (count, list) => Err(neither(&[count, list], &ill_typed)),
                })
            }
            Primitive::FromUpto => Box::new(move |frame| match (a(frame)?, b(frame)?) {
                (Value::Int(from), Value::Int(to)) => Ok(Value::list((from..to).map(Value::Int))),
                (from, to) => Err(neither(&[from, to], &ill_typed)),
            }),
            Primitive::Identical => Box::new(move |frame| {
                let a = a(frame)?;
                let b = b(frame)?;
                seen(frame, &a, &ill_typed)?;
                seen(frame, &b, &ill_typed)?;
                // Only a value with functions in it is not equal to itself.
                let same = a.equals(&a).and(b.equals(&b)).and(a.equals(&b));
                same.map(Value::Bool).ok_or_else(|| ill_typed.clone())
            }),
            Primitive::MapEmpty
            | Primitive::MapFind
            | Primitive::MapPut
            | Primitive::MapRemove
            | Primitive::MapEntries => of_maps(expr, primitive, [a, b, c], ill_typed),
            Primitive::Sign | Primitive::Signer | Primitive::Content | Primitive::Digest => {
                of_signed(primitive, [a, b], ill_typed)
            }
            Primitive::SameLists => {
                Box::new(move |frame| match (a(frame)?, b(frame)?, c(frame)?) {
                    (Value::Function(decider), Value::List(these), Value::List(those)) => {
                        let same = |a: &Value, b: &Value| decide(&decider, a, b, &ill_typed);
                        list::lists_agree(&these, &those, same).map(Value::Bool)
                    }
                    (decider, these, those) => Err(neither(&[decider, these, those], &ill_typed)),
                })
            }
            Primitive::SameBags => Box::new(move |frame| match (a(frame)?, b(frame)?, c(frame)?) {
                (Value::Function(decider), Value::Bag(these), Value::Bag(those)) => {
                    let same = |a: &Value, b: &Value| decide(&decider, a, b, &ill_typed);
                    list::bags_agree(&these, &those, same).map(Value::Bool)
                }
                (decider, these, those) => Err(neither(&[decider, these, those], &ill_typed)),
            }),
        }
    }
}

fn of_maps(
    expr: &Expr,
    primitive: Primitive,
    args: [Code<Value>; 3],
    ill_typed: Fault,
) -> Code<Value> {
    let [a, b, c] = args;
    match primitive {
        Primitive::MapEmpty => {
            let empty = Value::Map(Map::EMPTY);
            Box::new(move |_| Ok(empty.clone()))
        }
        Primitive::MapFind => unreachable!("it is compiled as a lookup"),
        Primitive::MapPut => Box::new(move |frame| match (a(frame)?, b(frame)?, c(frame)?) {
            (key, value, Value::Map(mut entries)) => {
                seen(frame, &key, &ill_typed)?;
                keys_seen(frame, &entries, &ill_typed)?;
                entries.insert(key, value);
                Ok(Value::Map(entries))
            }
            (_, _, map) => Err(unusable(&map, &ill_typed)),
        }),
        Primitive::MapRemove => Box::new(move |frame| match (a(frame)?, b(frame)?) {
            (key, Value::Map(mut entries)) => {
                seen(frame, &key, &ill_typed)?;
                keys_seen(frame, &entries, &ill_typed)?;
                entries.remove(&key);
                Ok(Value::Map(entries))
            }
            (_, map) => Err(unusable(&map, &ill_typed)),
        }),
        _ => {
            // If the value is a tuple, its components become components of the entry.
            let entry_ty = expr.ty.element();
            let joined = matches!(entry_ty, Some(Ty::Tuple(parts)) if parts.len() > 2);
            Box::new(move |frame| match a(frame)? {
                Value::Map(entries) if frame.event.is_vague => {
                    let entries = entries_of(&entries).into_iter();
                    Ok(Value::list(entries.map(|(k, v)| entry(k, v, joined))))
                }
                Value::Map(entries) => {
                    Ok(Value::list(entries.iter().map(|(k, v)| entry(k, v, joined))))
                }
                other => Err(unusable(&other, &ill_typed)),
            })
        }
    }
}

fn of_signed(primitive: Primitive, args: [Code<Value>; 2], ill_typed: Fault) -> Code<Value> {
    let [a, b] = args;
    Box::new(move |frame| match (primitive, a(frame)?) {
        (Primitive::Sign, Value::Loc(signer)) => Ok(Value::Signed(Signed::new(signer, b(frame)?))),
        (Primitive::Signer, Value::Signed(signed)) => Ok(Value::Loc(*signed.signer())),
        (Primitive::Content, Value::Signed(signed)) => Ok(signed.content().clone()),
        (Primitive::Digest, value) => {
            seen(frame, &value, &ill_typed)?;
            Ok(Value::Digest(Digest::of(&value)))
        }
        (_, value) => Err(unusable(&value, &ill_typed)),
    })
}

/// Ensures that a primitive can look at all of a value.
pub(super) fn seen(frame: &Frame<'_>, value: &Value, ill_typed: &Fault) -> Result<(), Fault> {
    if frame.event.is_open && wants(value) { Err(ill_typed.clone()) } else { Ok(()) }
}

/// Ensures that a primitive can look for a key. Only keys from messages may be open.
pub(super) fn keys_seen(
    frame: &Frame<'_>,
    entries: &Map<Value, Value>,
    ill_typed: &Fault,
) -> Result<(), Fault> {
    let is_open = frame.event.is_vague && entries.iter().any(|(key, _)| wants(key));
    if is_open { Err(ill_typed.clone()) } else { Ok(()) }
}

/// The fault of a primitive that cannot use one of its arguments.
fn neither(args: &[Value], ill_typed: &Fault) -> Fault {
    // Notes the first argument that is open.
    args.iter().any(wants);
    ill_typed.clone()
}

/// `inl value`, or `inr ()` for `None`.
fn found(value: Option<Value>) -> Value {
    value.map_or_else(|| Value::Inr(Value::Unit.into()), |value| Value::Inl(value.into()))
}

/// A map entry as a flat tuple.
fn entry(key: &Value, value: &Value, joined: bool) -> Value {
    match value {
        Value::Tuple(rest) if joined => {
            Value::tuple(std::iter::once(key.clone()).chain(rest.iter().cloned()))
        }
        value => Value::tuple([key.clone(), value.clone()]),
    }
}

type Decider = Function<Value, Value>;

/// Whether two values are equal according to a decider.
fn decide(decider: &Decider, a: &Value, b: &Value, ill_typed: &Fault) -> Result<bool, Fault> {
    let site = || ill_typed.site;
    let Value::Function(with_one) = decider.call_at(a.clone(), site())? else {
        return Err(ill_typed.clone());
    };
    match with_one.call_at(b.clone(), site())? {
        Value::Bool(same) => Ok(same),
        _ => Err(ill_typed.clone()),
    }
}
