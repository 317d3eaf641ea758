//! Parses the lines of gateway clients into requests.

use std::collections::BTreeMap;
use std::sync::Arc;

use evc_base::quoted_list;
use evc_runtime::json::Json;
use evc_runtime::upgrade::Table;
use evc_runtime::wire::Reader;
use evc_runtime::{Header, Loc, Schema, Value};

use super::lines::{LINE_BYTES_MAX, Line};
use crate::clients::value::{
    self, DEPTH_MAX, Mismatch, Source, describe_json, find_location, truncate_for_error,
    unknown_name,
};
use crate::config::Config;
use crate::inputs::types::{Message, Types};

/// The maximum nesting of a line. A level of a value has at most two levels of JSON.
const LEVELS_MAX: usize = 2 * DEPTH_MAX as usize + 2;

/// A request from a gateway client.
pub(super) enum Request<M> {
    /// Shows the secret of the gateway.
    Hello { secret: String },
    /// Subscribes to the messages for the gateway's location.
    Subscribe,
    /// Sends a message to a node.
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

    /// Parses `line` as a request. An error says what was expected and what was found.
    pub fn parse(&self, line: &Line) -> Result<Request<S::Msg>, String> {
        let object = parse_json_object(line)?;
        let kind = required_field(&object, "type")?;
        match kind.as_str() {
            Some("hello") => {
                check_allowed_fields(&object, &["type", "secret"])?;
                let secret = required_field(&object, "secret")?.as_str();
                Ok(Request::Hello { secret: secret.ok_or("secret: expected a string")?.to_owned() })
            }
            Some("subscribe") => {
                check_allowed_fields(&object, &["type"]).map(|()| Request::Subscribe)
            }
            Some("send") => {
                check_allowed_fields(&object, &["type", "to", "header", "value"])?;
                let to =
                    find_location(required_field(&object, "to")?, &self.nodes, ("node", "nodes"));
                let to = to.map_err(|mismatch| format_mismatch("to", &mismatch))?;
                let declared = self.find_declaration(required_field(&object, "header")?)?;
                let msg =
                    self.message_from_json(declared, object.get("value").unwrap_or(&Json::Null))?;
                Ok(Request::Send { to, msg })
            }
            _ => {
                Err(format!("type: expected `send` or `subscribe`, found {}", describe_json(kind)))
            }
        }
    }

    /// Reads the header and the body of the JSON `object` for a message.
    pub fn read_header_and_body(&self, object: &Json) -> Result<(Header, Value), String> {
        let declared = self.find_declaration(required_field(object, "header")?)?;
        Ok((
            declared.header.clone(),
            self.body_from_json(declared, required_field(object, "value")?)?,
        ))
    }

    /// Converts `json` to the body of a message of the `declared` type.
    fn body_from_json(&self, declared: &Message, json: &Json) -> Result<Value, String> {
        let Message { header, ty, text } = declared;
        let body = value::Reader::new(&self.types, Source::Client(&self.locations)).read(json, ty);
        body.map_err(|at| format!("{} ({header} : {text})", format_mismatch("value", &at)))
    }

    /// Returns the declaration of the message whose header is the JSON string `json`.
    fn find_declaration(&self, json: &Json) -> Result<&Message, String> {
        let messages = &self.types.messages;
        let header = json.as_str().map(|text| Header::new(text.split_whitespace()));
        messages.iter().find(|message| Some(&message.header) == header.as_ref()).ok_or_else(|| {
            let headers: Vec<_> = messages.iter().map(|known| known.header.to_string()).collect();
            let headers: Vec<_> = headers.iter().map(String::as_str).collect();
            format_mismatch("header", &unknown_name(json, &headers, ("header", "headers")))
        })
    }

    /// Converts `json` to a message of the `declared` type. Rejects actions, and messages that a
    /// node could not decode.
    fn message_from_json(&self, declared: &Message, json: &Json) -> Result<S::Msg, String> {
        let header = &declared.header;
        let body = self.body_from_json(declared, json)?;
        let msg = self.schema.message(header, &body).map_err(|error| format!("value: {error}"))?;
        if self.schema.is_action(&msg) || header.is_restarted() {
            return Err(format!("header: expected a message, found the action `{header}`"));
        }
        // If a node cannot decode a message, it closes the link, and the following messages are
        // lost.
        let mut bytes = Vec::new();
        self.schema.encode(&msg, &mut bytes);
        let decoded = self.schema.decode(&mut Reader::new(&bytes));
        decoded.map_err(|error| format!("value: a node would refuse it: {error}"))?;
        Ok(msg)
    }
}

/// Parses `line` as a JSON object.
pub(super) fn parse_json_object(line: &Line) -> Result<Json, String> {
    if line.is_too_long() {
        let length = line.length;
        return Err(format!("expected a line of at most {LINE_BYTES_MAX} bytes, found {length}"));
    }
    let text = str::from_utf8(&line.bytes).map_err(|error| {
        format!("expected UTF-8, found an invalid byte at offset {}", error.valid_up_to())
    })?;
    match Json::parse_shallow(text, LEVELS_MAX) {
        Ok(object @ Json::Object(_)) => Ok(object),
        Ok(other) => Err(format!("expected a JSON object, found {}", describe_json(&other))),
        Err(error) if error.is_too_deep() => {
            Err(format!("expected at most {DEPTH_MAX} levels of nesting, found more"))
        }
        Err(error) => Err(format!(
            "expected a JSON object on one line, found `{}`: {error}",
            truncate_for_error(text.trim())
        )),
    }
}

fn required_field<'j>(object: &'j Json, name: &str) -> Result<&'j Json, String> {
    let missing = || format!("expected the member `{name}`, found {}", describe_json(object));
    object.get(name).ok_or_else(missing)
}

/// Checks that `object` has only the `allowed` fields, and none of them twice.
fn check_allowed_fields(object: &Json, allowed: &[&str]) -> Result<(), String> {
    let Json::Object(members) = object else { return Ok(()) };
    let mut seen = Vec::new();
    for (name, _) in members {
        if !allowed.contains(&name.as_str()) {
            return Err(format!(
                "expected only {}, found `{}`",
                quoted_list(allowed),
                truncate_for_error(name)
            ));
        }
        if seen.contains(&name) {
            return Err(format!("expected `{name}` once, found it twice"));
        }
        seen.push(name);
    }
    Ok(())
}

/// Formats a type mismatch in the request field `member`, such as `value[1]: expected …`.
fn format_mismatch(member: &str, Mismatch { path, problem }: &Mismatch) -> String {
    format!("{member}{path}: {problem}")
}
