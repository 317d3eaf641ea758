//! Random values of the types of a system.

use std::sync::Arc;

use evc_ir::{System, Ty, TypeKind};
use evc_runtime::dynamic::Message;
use evc_runtime::record::Fields;
use evc_runtime::rng::Rng;
use evc_runtime::value::Msg;
use evc_runtime::{Digest, Fault, FaultKind, Function, Header, Loc, Signed, Site, Tok, Value};

/// How deep the data of messages nests.
const DEPTH: u32 = 4;

/// Values for the parameters of a system, in order.
pub fn parameters(system: &System, rng: &mut Rng) -> Vec<Value> {
    system.params.iter().map(|param| value(system, &param.ty, rng, DEPTH)).collect()
}

/// A message of a system, signed or not, or the boot message.
pub fn message(system: &System, rng: &mut Rng) -> Message {
    let index = rng.below(system.messages.len() as u64 + 1) as usize;
    match system.messages.get(index) {
        Some(message) => {
            let authentic = rng.below(4) == 0;
            let body = value(system, &message.ty, rng, DEPTH);
            Message { index: Some(index as u32), body, authentic }
        }
        None => Message { index: None, body: Value::Unit, authentic: false },
    }
}

/// How many values a value consists of.
pub fn size(value: &Value) -> usize {
    let all = |values: &[Value]| values.iter().map(size).sum::<usize>();
    1 + match value {
        Value::Tuple(values) | Value::List(values) | Value::Bag(values) => all(values),
        Value::Inl(value) | Value::Inr(value) | Value::Data(_, value) => size(value),
        Value::Record(record) => all(record.values()),
        Value::Map(map) => map.iter().map(|(key, value)| size(key) + size(value)).sum(),
        Value::Msg(message) => size(&message.body),
        Value::Signed(signed) => size(signed.content()),
        _ => 0,
    }
}

fn value(system: &System, ty: &Ty, rng: &mut Rng, depth: u32) -> Value {
    let part = |ty: &Ty, rng: &mut Rng| value(system, ty, rng, depth);
    let several = |ty: &Ty, rng: &mut Rng| -> Vec<Value> {
        let count = if depth == 0 { 0 } else { rng.below(4) };
        (0..count).map(|_| part(ty, rng)).collect()
    };
    match ty {
        Ty::Unit => Value::Unit,
        Ty::Bool => Value::Bool(rng.below(2) == 0),
        Ty::Int => match rng.below(20) {
            0 => Value::Int(i64::MAX),
            1 => Value::Int(i64::MIN),
            n => Value::Int(n as i64 - 6),
        },
        Ty::Real => Value::Real(one_of(["0.5", "1.0", "2.25", "7.0"], rng).into()),
        Ty::Str => Value::Str(one_of(["", "skip", "keep", "text"], rng).into()),
        Ty::Tok => Value::Tok(Tok::new(one_of(["x", "t", "u", "hello"], rng))),
        Ty::Loc => Value::Loc(Loc::new(one_of(["n", "m", "c", "d"], rng))),
        Ty::Msg => carried(system, rng, depth),
        Ty::Tuple(parts) => Value::tuple(parts.iter().map(|ty| part(ty, rng))),
        Ty::Record(fields, parts) => {
            Value::product(Some(&Fields::new(fields.iter())), parts.iter().map(|ty| part(ty, rng)))
        }
        Ty::List(element) => Value::list(several(element, rng)),
        Ty::Bag(element) => Value::bag(several(element, rng)),
        Ty::Map(key, element) => {
            let keys = several(key, rng).into_iter();
            Value::Map(keys.map(|key| (key, part(element, rng))).collect())
        }
        Ty::Sum(left, right) => match rng.below(2) {
            0 => Value::Inl(part(left, rng).into()),
            _ => Value::Inr(part(right, rng).into()),
        },
        Ty::Signed(content) => {
            let signer = Loc::new(one_of(["n", "m", "c", "d"], rng));
            Value::Signed(Signed::new(signer, part(content, rng)))
        }
        Ty::Digest => Value::Digest(Digest::of(&Value::Int(rng.below(4) as i64))),
        Ty::Function(_, to) => function([part(to, rng), part(to, rng), part(to, rng)]),
        Ty::Named(name) => {
            let def = system.types.iter().find(|def| def.name == *name).expect("it is declared");
            if def.kind == TypeKind::Parameter && is_in_keys(system, ty) {
                return bag_in_any_order(rng);
            }
            // Of other types nothing is known.
            let TypeKind::Data(constructors) = &def.kind else { return part(&Ty::Int, rng) };
            // The first constructor of recursive types ends them.
            let count = if depth == 0 { 1 } else { constructors.len() as u64 };
            let (name, ty) = &constructors[rng.below(count) as usize];
            Value::Data(Tok::new(name), value(system, ty, rng, depth.saturating_sub(1)).into())
        }
    }
}

/// Whether a type occurs in the keys of a map in some state.
fn is_in_keys(system: &System, ty: &Ty) -> bool {
    let mut has_such_keys = |part: &Ty| match part {
        Ty::Map(key, _) => system.any_nested_type(key, &mut |inner| inner == ty),
        _ => false,
    };
    let mut vars = system.machines.iter().flat_map(|machine| &machine.vars);
    vars.any(|var| system.any_nested_type(&var.ty, &mut has_such_keys))
}

/// One of three bags, each of which has two orders.
fn bag_in_any_order(rng: &mut Rng) -> Value {
    let first = rng.below(3);
    let second = (first + rng.within(1, 2)) % 3;
    Value::bag([first, second].map(|number| Value::Int(number.cast_signed())))
}

fn one_of(words: [&'static str; 4], rng: &mut Rng) -> &'static str {
    words[rng.below(4) as usize]
}

/// A message as a value: one of the system, or one that nobody knows.
fn carried(system: &System, rng: &mut Rng, depth: u32) -> Value {
    let index = rng.below(system.messages.len() as u64 + 1) as usize;
    let declared = system.messages.get(index).filter(|_| depth > 0);
    let tokens = declared.and_then(|message| message.header.literal_tokens());
    let (header, body) = match (declared, tokens) {
        (Some(message), Some(tokens)) => (
            Header::new(tokens.iter().map(|token| token.as_str())),
            value(system, &message.ty, rng, depth - 1),
        ),
        _ => (Header::new(["nobody", "knows"]), value(system, &Ty::Int, rng, depth)),
    };
    Value::Msg(Arc::new(Msg { header, body, authentic: false }))
}

/// A function with those results, which faults now and then if it takes a number.
fn function(results: [Value; 3]) -> Value {
    Value::Function(Function::new(move |argument| match argument {
        Value::Int(7) => Err(Fault::new(FaultKind::Overflow, Site::UNKNOWN)),
        Value::Int(number) => Ok(results[number.rem_euclid(3) as usize].clone()),
        _ => Ok(results[0].clone()),
    }))
}
