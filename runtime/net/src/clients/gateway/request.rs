//! The requests of clients, from their lines.

use std::collections::BTreeMap;
use std::sync::Arc;

use evc_base::listed;
use evc_runtime::json::Json;
use evc_runtime::upgrade::Table;
use evc_runtime::wire::Reader;
use evc_runtime::{Header, Loc, Schema};

use super::lines::{LINE_BYTES_MAX, Line};
use crate::clients::types::{Message, Types};
use crate::clients::value::{self, Mismatch, Source, describe, location, shortened, unknown_name};
use crate::config::Config;

/// The request in a line.
pub(super) enum Request<M> {
    /// The messages for the gateway's location.
    Subscribe,
    /// A message to a node.
    Send { to: Loc, msg: M },
}

/// The parser of requests for one specification and configuration.
pub(super) struct Parser<S> {
    schema: Arc<S>,
    types: Types,
    locations: Vec<Loc>,
    nodes: Vec<Loc>,
}

impl<S: Schema> Parser<S> {
    pub fn new(schema: Arc<S>, config: &Config, parameters: &BTreeMap<String, String>) -> Self {
        let types = Types::new(&Table::of(&*schema), parameters);
        Self { schema, types, locations: config.locations(), nodes: config.internal().collect() }
    }

    /// The request in a line, or what was expected and found instead.
    pub fn parse(&self, line: &Line) -> Result<Request<S::Msg>, String> {
        let object = object(line)?;
        let kind = member(&object, "type")?;
        match kind.as_str() {
            Some("subscribe") => only_members(&object, &["type"]).map(|()| Request::Subscribe),
            Some("send") => {
                only_members(&object, &["type", "to", "header", "value"])?;
                let to = location(member(&object, "to")?, &self.nodes, ("node", "nodes"));
                let to = to.map_err(|mismatch| reason("to", &mismatch))?;
                let declared = self.declared(member(&object, "header")?)?;
                let msg = self.message(declared, object.get("value").unwrap_or(&Json::Null))?;
                Ok(Request::Send { to, msg })
            }
            _ => Err(format!("type: expected `send` or `subscribe`, found {}", describe(kind))),
        }
    }

    /// The declared message with a header.
    fn declared(&self, json: &Json) -> Result<&Message, String> {
        let messages = &self.types.messages;
        let header = json.as_str().map(|text| Header::new(text.split_whitespace()));
        messages.iter().find(|message| Some(&message.header) == header.as_ref()).ok_or_else(|| {
            let headers: Vec<_> = messages.iter().map(|known| known.header.to_string()).collect();
            let headers: Vec<_> = headers.iter().map(String::as_str).collect();
            reason("header", &unknown_name(json, &headers, ("header", "headers")))
        })
    }

    fn message(&self, declared: &Message, json: &Json) -> Result<S::Msg, String> {
        let Message { header, ty, text } = declared;
        let body = value::Reader::new(&self.types, Source::Client(&self.locations)).read(json, ty);
        let body = body.map_err(|at| format!("{} ({header} : {text})", reason("value", &at)))?;
        let msg = self.schema.message(header, &body).map_err(|error| format!("value: {error}"))?;
        if self.schema.is_action(&msg) || header.is_restarted() {
            return Err(format!("header: expected a message, found the action `{header}`"));
        }
        // If a node cannot decode a message, it closes the link, and the messages behind that one
        // are lost.
        let mut bytes = Vec::new();
        self.schema.encode(&msg, &mut bytes);
        let decoded = self.schema.decode(&mut Reader::new(&bytes));
        decoded.map_err(|error| format!("value: a node would refuse it: {error}"))?;
        Ok(msg)
    }
}

/// The JSON object in a line.
fn object(line: &Line) -> Result<Json, String> {
    if line.is_too_long() {
        let length = line.length;
        return Err(format!("expected a line of at most {LINE_BYTES_MAX} bytes, found {length}"));
    }
    let text = str::from_utf8(&line.bytes).map_err(|error| {
        format!("expected UTF-8, found an invalid byte at offset {}", error.valid_up_to())
    })?;
    match Json::parse(text) {
        Ok(object @ Json::Object(_)) => Ok(object),
        Ok(other) => Err(format!("expected a JSON object, found {}", describe(&other))),
        Err(error) => Err(format!(
            "expected a JSON object on one line, found `{}`: {error}",
            shortened(text.trim())
        )),
    }
}

fn member<'j>(object: &'j Json, name: &str) -> Result<&'j Json, String> {
    let missing = || format!("expected the member `{name}`, found {}", describe(object));
    object.get(name).ok_or_else(missing)
}

/// Checks that an object has no other members than these, and none twice.
fn only_members(object: &Json, allowed: &[&str]) -> Result<(), String> {
    let Json::Object(members) = object else { return Ok(()) };
    let mut seen = Vec::new();
    for (name, _) in members {
        if !allowed.contains(&name.as_str()) {
            return Err(format!("expected only {}, found `{}`", listed(allowed), shortened(name)));
        }
        if seen.contains(&name) {
            return Err(format!("expected `{name}` once, found it twice"));
        }
        seen.push(name);
    }
    Ok(())
}

/// The text of a mismatch in a member of a request.
fn reason(member: &str, Mismatch { path, problem }: &Mismatch) -> String {
    format!("{member}{path}: {problem}")
}
