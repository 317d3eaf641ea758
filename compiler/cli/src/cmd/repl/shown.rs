//! Prints values in evml syntax. Instructions are written as in a specification.

use evc_hir::ty::{Con, TyId, View};
use evc_hir::{Hir, Message};
use evc_reference::{StateValues, spelling};
use evc_runtime::Value;

/// Formats `value`, which has the type `ty`, in evml syntax. For example, a bag becomes `{1; 2}`.
pub fn format_value(hir: &Hir, value: &Value, ty: TyId) -> String {
    if hir.types.is_interface(ty)
        && let Some(instruction) = format_instruction(hir, value)
    {
        return instruction;
    }
    match (hir.types.view(ty), value) {
        (View::Con(Con::Bag, [element]), Value::Bag(elements)) => {
            format!("{{{}}}", format_elements(hir, elements, *element))
        }
        (View::Con(Con::List, [element]), Value::List(elements)) => {
            format!("[{}]", format_elements(hir, elements, *element))
        }
        _ => spelling::of_type(hir, ty).write(value).to_string(),
    }
}

/// Formats `elements` of the type `ty`, separated by `; `.
fn format_elements(hir: &Hir, elements: &[Value], ty: TyId) -> String {
    let elements: Vec<_> = elements.iter().map(|element| format_value(hir, element, ty)).collect();
    elements.join("; ")
}

/// Formats the bag that a class produces, whose `values` have the type `ty`. A `None` is shown as
/// `<class>`.
pub fn format_bag(hir: &Hir, values: &[Option<Value>], ty: TyId) -> String {
    let shown = |each: &Option<Value>| match each {
        Some(each) => format_value(hir, each, ty),
        None => "<class>".to_owned(),
    };
    let values: Vec<_> = values.iter().map(shown).collect();
    format!("{{{}}}", values.join("; "))
}

/// Formats the state variables of a class, one `name = value` per line.
pub fn format_states(hir: &Hir, states: &[StateValues]) -> String {
    let spelling = spelling::untyped(hir);
    let line = |state: &StateValues| {
        // A class that was entered as an expression has no name.
        let name = state.name.as_deref().filter(|name| !name.starts_with('('));
        let value = |value: &Option<Value>| match value {
            Some(value) => spelling.write(value).to_string(),
            None => "<class>".to_owned(),
        };
        let values: Vec<_> = state.values.iter().map(value).collect();
        let name = name.map_or_else(|| format!("State at {}", state.site), str::to_owned);
        format!("  {name} = {}\n", values.join(", "))
    };
    states.iter().map(line).collect()
}

/// Formats a send instruction as in a specification, such as `m'send l v`. Returns `None` if
/// `value` is not an instruction for a declared message.
fn format_instruction(hir: &Hir, value: &Value) -> Option<String> {
    let Value::Tuple(parts) = value else { return None };
    let [Value::Int(delay), to, Value::Msg(msg)] = &parts[..] else { return None };
    let is_meant = |message: &&Message| {
        let tokens = message.header.literal();
        tokens
            .is_some_and(|tokens| tokens.iter().eq(msg.header.tokens().iter().map(|t| t.as_str())))
    };
    let Message { name, ty, .. } = hir.messages.iter().find(is_meant)?;
    let spelling = spelling::of_type(hir, *ty);
    let body = spelling.write(&msg.body);
    let body = if body.is_application() { format!("({body})") } else { body.to_string() };
    match (*delay, msg.authentic) {
        (0, false) => Some(format!("{name}'send {to} {body}")),
        (0, true) => Some(format!("{name}'sign {to} {body}")),
        (delay, false) => Some(format!("{name}''send {} {to} {body}", Value::Int(delay))),
        // No function of the language creates a signed instruction with a delay.
        (_, true) => None,
    }
}
