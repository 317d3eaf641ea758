//! Compiles the primitives: the library functions that engines implement themselves.

use evc_ir::{Expr, ExprKind, Primitive, Ty};
use evc_runtime::{Digest, Fault, FaultKind, Function, Map, Signed, Value, list};

use super::operand::Operand;
use super::{Code, Compiler};
use crate::execution::Frame;
use crate::execution::open::{ordered_entries, request_open_part, unusable_value_error};

// The passes take a short range for one that cannot fail.
const _: () = assert!(evc_ir::ranges::SHORT_RANGE_MAX <= list::RANGE_MAX);

/// A compiled call of `map-find`. Code that uses it need not build a sum for the result.
pub(super) struct Lookup {
    key: Operand,
    map: Operand,
    ill_typed: Fault,
}

impl Lookup {
    /// Looks up the key, and calls `look` with its value, or with `None` if the map lacks the key.
    #[inline(always)]
    pub fn with_result<T>(
        &self,
        frame: &mut Frame<'_>,
        look: impl FnOnce(Option<&Value>) -> T,
    ) -> Result<T, Fault> {
        self.key.with_both_values(&self.map, frame, |frame, key, map| {
            let Value::Map(entries) = map else {
                return Err(unusable_value_error(map, &self.ill_typed));
            };
            require_closed(frame, key, &self.ill_typed)?;
            require_closed_keys(frame, entries, &self.ill_typed)?;
            Ok(look(entries.get(key)))
        })
    }
}

impl Compiler<'_> {
    /// Compiles `expr` to a `Lookup`, if it is a call of `map-find`.
    pub(super) fn try_compile_lookup(&self, expr: &Expr) -> Option<Lookup> {
        let ExprKind::Primitive(Primitive::MapFind, args) = &expr.kind else { return None };
        let [key, map] = &args[..] else { panic!("verified IR looks for a key in a map") };
        let ill_typed = self.fault_at(FaultKind::IllTyped, expr.span);
        Some(Lookup { key: self.compile_operand(key), map: self.compile_operand(map), ill_typed })
    }

    pub(super) fn compile_primitive(
        &self,
        expr: &Expr,
        primitive: Primitive,
        args: &[Expr],
    ) -> Code<Value> {
        if let Some(find) = self.try_compile_lookup(expr) {
            return Box::new(move |frame| {
                find.with_result(frame, |value| option_to_sum(value.cloned()))
            });
        }
        let ill_typed = self.fault_at(FaultKind::IllTyped, expr.span);
        let mut codes = args.iter().map(|arg| self.compile_expr(arg));
        let mut next = || codes.next().unwrap_or_else(|| Box::new(|_| Ok(Value::Unit)));
        let a = next();
        let b = next();
        let c = next();
        match primitive {
            Primitive::Length | Primitive::MapSize => Box::new(move |frame| {
                let count = match a(frame)? {
                    Value::List(elements) => elements.len(),
                    Value::Map(entries) => entries.len(),
                    other => return Err(unusable_value_error(&other, &ill_typed)),
                };
                // No computer can store more elements than an `i64` can count.
                Ok(Value::Int(count as i64))
            }),
            Primitive::Nth => Box::new(move |frame| match (a(frame)?, b(frame)?) {
                (Value::Int(index), Value::List(elements)) => {
                    let index = usize::try_from(index).ok();
                    Ok(option_to_sum(index.and_then(|index| elements.get(index)).cloned()))
                }
                (index, list) => Err(unusable_arguments(&[index, list], &ill_typed)),
            }),
            Primitive::Take | Primitive::Drop => {
                let sublist = if primitive == Primitive::Take { list::take } else { list::drop };
                Box::new(move |frame| match (a(frame)?, b(frame)?) {
                    (Value::Int(count), Value::List(elements)) => {
                        Ok(Value::list(sublist(count, &elements).iter().cloned()))
                    }
                    (count, list) => Err(unusable_arguments(&[count, list], &ill_typed)),
                })
            }
            Primitive::FromUpto => Box::new(move |frame| match (a(frame)?, b(frame)?) {
                (Value::Int(from), Value::Int(to)) => {
                    Ok(Value::list(list::range(from, to, ill_typed.site)?.map(Value::Int)))
                }
                (from, to) => Err(unusable_arguments(&[from, to], &ill_typed)),
            }),
            Primitive::Identical => Box::new(move |frame| {
                let a = a(frame)?;
                let b = b(frame)?;
                require_closed(frame, &a, &ill_typed)?;
                require_closed(frame, &b, &ill_typed)?;
                // Only a value with functions in it is not equal to itself.
                let same = a.equals(&a).and(b.equals(&b)).and(a.equals(&b));
                same.map(Value::Bool).ok_or_else(|| ill_typed.clone())
            }),
            Primitive::MapEmpty
            | Primitive::MapFind
            | Primitive::MapPut
            | Primitive::MapRemove
            | Primitive::MapEntries => map_primitive_code(expr, primitive, [a, b, c], ill_typed),
            Primitive::Sign | Primitive::Signer | Primitive::Content | Primitive::Digest => {
                crypto_primitive_code(primitive, [a, b], ill_typed)
            }
            Primitive::SameLists => {
                Box::new(move |frame| match (a(frame)?, b(frame)?, c(frame)?) {
                    (Value::Function(decider), Value::List(these), Value::List(those)) => {
                        let same = |a: &Value, b: &Value| call_decider(&decider, a, b, &ill_typed);
                        list::lists_agree(&these, &those, same).map(Value::Bool)
                    }
                    (decider, these, those) => {
                        Err(unusable_arguments(&[decider, these, those], &ill_typed))
                    }
                })
            }
            Primitive::SameBags => Box::new(move |frame| match (a(frame)?, b(frame)?, c(frame)?) {
                (Value::Function(decider), Value::Bag(these), Value::Bag(those)) => {
                    let same = |a: &Value, b: &Value| call_decider(&decider, a, b, &ill_typed);
                    list::bags_agree(&these, &those, same).map(Value::Bool)
                }
                (decider, these, those) => {
                    Err(unusable_arguments(&[decider, these, those], &ill_typed))
                }
            }),
        }
    }
}

/// Returns the code for a map primitive other than `map-find` and `map-size`, given the code of its
/// `args`.
fn map_primitive_code(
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
                require_closed(frame, &key, &ill_typed)?;
                require_closed_keys(frame, &entries, &ill_typed)?;
                entries.insert(key, value);
                Ok(Value::Map(entries))
            }
            (_, _, map) => Err(unusable_value_error(&map, &ill_typed)),
        }),
        Primitive::MapRemove => Box::new(move |frame| match (a(frame)?, b(frame)?) {
            (key, Value::Map(mut entries)) => {
                require_closed(frame, &key, &ill_typed)?;
                require_closed_keys(frame, &entries, &ill_typed)?;
                entries.remove(&key);
                Ok(Value::Map(entries))
            }
            (_, map) => Err(unusable_value_error(&map, &ill_typed)),
        }),
        _ => {
            // If the value is a tuple, its components become components of the entry.
            let entry_ty = expr.ty.element_type();
            let joined = matches!(entry_ty, Some(Ty::Tuple(parts)) if parts.len() > 2);
            Box::new(move |frame| match a(frame)? {
                Value::Map(entries) if frame.event.is_vague => {
                    let entries = ordered_entries(&entries).into_iter();
                    Ok(Value::list(entries.map(|(k, v)| entry_tuple(k, v, joined))))
                }
                Value::Map(entries) => {
                    Ok(Value::list(entries.iter().map(|(k, v)| entry_tuple(k, v, joined))))
                }
                other => Err(unusable_value_error(&other, &ill_typed)),
            })
        }
    }
}

/// Returns the code for `sign`, `signer`, `content` or `digest`, given the code of its `args`.
fn crypto_primitive_code(
    primitive: Primitive,
    args: [Code<Value>; 2],
    ill_typed: Fault,
) -> Code<Value> {
    let [a, b] = args;
    Box::new(move |frame| match (primitive, a(frame)?) {
        (Primitive::Sign, Value::Loc(signer)) => Ok(Value::Signed(Signed::new(signer, b(frame)?))),
        (Primitive::Signer, Value::Signed(signed)) => Ok(Value::Loc(*signed.signer())),
        (Primitive::Content, Value::Signed(signed)) => Ok(signed.content().clone()),
        (Primitive::Digest, value) => {
            require_closed(frame, &value, &ill_typed)?;
            Ok(Value::Digest(Digest::of(&value)))
        }
        (_, value) => Err(unusable_value_error(&value, &ill_typed)),
    })
}

/// Fails if `value` contains an open (not yet read) part, and records that part as needed.
pub(super) fn require_closed(
    frame: &Frame<'_>,
    value: &Value,
    ill_typed: &Fault,
) -> Result<(), Fault> {
    if frame.event.is_open && request_open_part(value) { Err(ill_typed.clone()) } else { Ok(()) }
}

/// Fails if a key of `entries` contains an open (not yet read) part, and records that part as
/// needed. Only keys from messages can be open.
pub(super) fn require_closed_keys(
    frame: &Frame<'_>,
    entries: &Map<Value, Value>,
    ill_typed: &Fault,
) -> Result<(), Fault> {
    let is_open = frame.event.is_vague && entries.iter().any(|(key, _)| request_open_part(key));
    if is_open { Err(ill_typed.clone()) } else { Ok(()) }
}

/// Returns the error for a primitive that cannot use one of its `args`, and records the first open
/// argument as needed.
fn unusable_arguments(args: &[Value], ill_typed: &Fault) -> Fault {
    // Called for its side effect: `any` stops at the first argument with an open part.
    args.iter().any(request_open_part);
    ill_typed.clone()
}

/// Converts `Some(value)` to `inl value`, and `None` to `inr ()`.
fn option_to_sum(value: Option<Value>) -> Value {
    value.map_or_else(|| Value::Inr(Value::Unit.into()), |value| Value::Inl(value.into()))
}

/// Builds the tuple for a map entry. If `joined` is set and `value` is a tuple, its components are
/// spliced in after `key`.
fn entry_tuple(key: &Value, value: &Value, joined: bool) -> Value {
    match value {
        Value::Tuple(rest) if joined => {
            Value::tuple(std::iter::once(key.clone()).chain(rest.iter().cloned()))
        }
        value => Value::tuple([key.clone(), value.clone()]),
    }
}

type Decider = Function<Value, Value>;

/// Returns whether `a` and `b` are equal according to the curried equality function `decider`.
fn call_decider(decider: &Decider, a: &Value, b: &Value, ill_typed: &Fault) -> Result<bool, Fault> {
    let site = || ill_typed.site;
    let Value::Function(with_one) = decider.call_at(a.clone(), site())? else {
        return Err(ill_typed.clone());
    };
    match with_one.call_at(b.clone(), site())? {
        Value::Bool(same) => Ok(same),
        _ => Err(ill_typed.clone()),
    }
}
