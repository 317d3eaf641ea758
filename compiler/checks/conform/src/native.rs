//! Parses lines in evc's native log format, such as `{"node":"b","receives":"copy","value":[1,5]}`.

use evc_base::closest_name;
use evc_ir::Direction;
use evc_runtime::Loc;
use evc_runtime::trace::Recovery;
use serde_json::Value as Json;

use crate::json::{self, mismatch_message};
use crate::line::{MessagePattern, Statement};
use crate::model::{Kind, Model};
use crate::pattern::Pattern;

/// Returns the kind of the message `name`, after checking that a line may use it with `verb`:
/// `receives`, `does` or `sends`.
///
/// # Errors
/// If there is no such message, or the verb is wrong for it. Returns the problem and a hint.
pub fn message_kind_for_verb(
    model: &Model,
    verb: &str,
    name: &str,
) -> Result<Kind, (String, String)> {
    let kind = model.kind(name).map_err(|hint| (format!("there is no message `{name}`"), hint))?;
    match (verb, model.declaration(kind).direction) {
        ("does", Direction::Action) => Ok(kind),
        ("does", _) => Err((
            format!("`{name}` is not an action"),
            "write `receives` instead of `does`".to_owned(),
        )),
        (_, Direction::Action) => {
            Err((format!("`{name}` is an action"), format!("write `does` instead of `{verb}`")))
        }
        _ => Ok(kind),
    }
}

/// Parses the statements of a line in the native format: its restart, receipt, action and sends, in
/// that order.
pub fn parse_statements(model: &Model, line: &Json) -> Result<Vec<Statement>, String> {
    check_spelling(line, "restarts", |it| matches!(it.as_str(), Some("fresh" | "kept")))?;
    for verb in ["receives", "does", "sends"] {
        let is_message = |it: &Json| it.as_str().is_some_and(|name| model.kind(name).is_ok());
        check_spelling(line, verb, |it| is_message(it) || it[0].get("header").is_some())?;
    }
    let mut all = Vec::new();
    if let Some(recovery) = line.get("restarts") {
        all.push(Statement::Restarts(match recovery.as_str() {
            Some("fresh") => Recovery::Fresh,
            Some("kept") => Recovery::Kept,
            _ => return Err(mismatch_message("\"fresh\" or \"kept\" after `restarts`", recovery)),
        }));
    }
    if let Some(name) = line.get("receives") {
        all.push(Statement::Receives(parse_message_pattern(
            model, "receives", name, line, "from",
        )?));
    }
    if let Some(name) = line.get("does") {
        let action = parse_message_pattern(model, "does", name, line, "from")?;
        all.push(Statement::Does(MessagePattern { peer: None, ..action }));
    }
    match line.get("sends") {
        None | Some(Json::Null) => {}
        Some(Json::Array(sends)) => {
            for send in sends {
                let name = send
                    .get("header")
                    .ok_or_else(|| mismatch_message("a send with `header`", send))?;
                all.push(Statement::Sends(parse_message_pattern(
                    model, "sends", name, send, "to",
                )?));
            }
        }
        Some(name) if all.is_empty() => {
            all.push(Statement::Sends(parse_message_pattern(model, "sends", name, line, "to")?));
        }
        Some(other) => {
            return Err(mismatch_message(
                "an array after `sends`, because the line also has an event",
                other,
            ));
        }
    }
    Ok(all)
}

/// Parses the field `state` of `line` into patterns, each with the index of its state variable.
pub fn state(model: &Model, line: &Json) -> Result<Vec<(usize, Pattern)>, String> {
    let is_variable = |name: &String| model.find_variable(name).is_ok();
    check_spelling(line, "state", |it| {
        it.as_object().is_some_and(|it| it.keys().any(is_variable))
    })?;
    let Some(state) = line.get("state") else { return Ok(Vec::new()) };
    let members =
        state.as_object().ok_or_else(|| mismatch_message("an object after `state`", state))?;
    let variable = |(name, value): (&String, &Json)| {
        let found = model.find_variable(name);
        let (index, ty) = found.map_err(|hint| format!("there is no state `{name}`: {hint}"))?;
        let pattern = json::pattern_from_json(model, value, ty);
        Ok((index, pattern.map_err(|error| format!("the state `{name}`: {error}"))?))
    };
    members.iter().map(variable).collect()
}

/// Fails if `object` lacks the field `member`, but has a field with a similar name whose value
/// satisfies `is_valid`. Unknown fields are ignored, because they belong to the program, so a
/// misspelt field would otherwise go unchecked.
fn check_spelling(
    object: &Json,
    member: &str,
    is_valid: impl Fn(&Json) -> bool,
) -> Result<(), String> {
    let Some(members) = object.as_object().filter(|it| !it.contains_key(member)) else {
        return Ok(());
    };
    let is_similar = |name: &str| closest_name(name, [member].into_iter()).is_some();
    match members.iter().find(|(name, value)| is_similar(name) && is_valid(value)) {
        Some((name, _)) => Err(format!("unknown key `{name}`: did you mean `{member}`?")),
        None => Ok(()),
    }
}

/// Parses the JSON object `message` into a pattern for the message `name`. `peer` is the key that
/// holds the sender or the destination.
fn parse_message_pattern(
    model: &Model,
    verb: &str,
    name: &Json,
    message: &Json,
    peer: &str,
) -> Result<MessagePattern, String> {
    let tokens = name.as_array().and_then(|all| all.iter().map(Json::as_str).collect());
    let text = name.as_str().map(str::to_owned).or(tokens.map(|all: Vec<&str>| all.join(" ")));
    let name = text.ok_or_else(|| mismatch_message("the name of a message", name))?;
    let kind = message_kind_for_verb(model, verb, &name)
        .map_err(|(problem, hint)| format!("{problem}: {hint}"))?;
    check_spelling(message, "value", |_| true)?;
    check_spelling(message, peer, |it| it.as_str().is_some_and(|name| model.node(name).is_ok()))?;
    let ty = model.resolve_type(&model.declaration(kind).ty);
    let body = message
        .get("value")
        .map_or(Ok(Pattern::any(ty)), |it| json::pattern_from_json(model, it, ty));
    let body = body.map_err(|error| format!("the value of `{name}`: {error}"))?;
    let peer = message.get(peer).filter(|peer| !peer.is_null());
    let peer: Option<Result<Loc, String>> = peer.map(|peer| json::parse_location(model, peer));
    Ok(MessagePattern { kind, body, peer: peer.transpose()? })
}
