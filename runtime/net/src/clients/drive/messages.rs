//! Translates between the messages of a stand-in, as JSON, and those of the deployed specification.
//!
//! Both have the same headers. They differ in the type parameters: the stand-in has evml types for
//! them, and the program has Rust types.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};

use evc_runtime::json::{Json, write_array, write_str, write_value};
use evc_runtime::payload::Payload;
use evc_runtime::upgrade::Table;
use evc_runtime::{Header, Schema, Value};

use crate::clients::value::{Reader, Source};
use crate::inputs::types::{Message, Types};

/// A converter between evc's JSON and the messages of the code under test.
pub(super) struct Messages<'s, S> {
    schema: &'s S,
    types: Types,
}

impl<'s, S: Schema> Messages<'s, S> {
    pub(super) fn new(schema: &'s S) -> Self {
        Self { schema, types: Types::new(&Table::of(schema), &BTreeMap::new()) }
    }

    /// Parses the message in a `question` such as `{"receives":"write","value":1,"from":"a"}`.
    pub(super) fn parse_received(&self, question: &Json) -> Result<S::Msg, String> {
        let name = question.get("header").or_else(|| question.get("receives"));
        let name = name.and_then(Json::as_str).expect("evc names the message");
        let header = Header::new(name.split_whitespace());
        let declared = self.types.messages.iter().find(|message| message.header == header);
        let declared =
            declared.ok_or(format!("the program has no message with the header `{name}`"))?;
        let value = question.get("value").expect("evc gives the value");

        // A schema does not say which of its type parameters are `Encoded`, but it rejects an
        // encoded value for a plain parameter. So try sets of plain parameters by increasing size:
        // the first set that the schema accepts is the right one.
        let parameters = RefCell::new(BTreeSet::new());
        let first = self.message_from_json(declared, value, &|name| {
            parameters.borrow_mut().insert(name.to_owned());
            !self.types.has_rust_types
        });
        let mut choices = vec![Vec::new()];
        for parameter in parameters.take() {
            let longer: Vec<Vec<String>> =
                choices.iter().map(|plain| [plain, &[parameter.clone()][..]].concat()).collect();
            choices.extend(longer);
        }
        choices.sort_by_key(Vec::len);
        let attempt = |plain: &Vec<String>| {
            self.message_from_json(declared, value, &|name| plain.iter().any(|it| it == name)).ok()
        };
        first.or_else(|error| choices.iter().skip(1).find_map(attempt).ok_or(error))
    }

    /// Converts the JSON `value` to a message of the given declaration. `is_plain` returns whether
    /// the type parameter with a given name is not `Encoded`.
    fn message_from_json(
        &self,
        Message { header, ty, text }: &Message,
        value: &Json,
        is_plain: &dyn Fn(&str) -> bool,
    ) -> Result<S::Msg, String> {
        let read_parameter = |name: &str, json: &Json| {
            if is_plain(name) {
                return scalar_from_json(json);
            }
            let mut encoded = String::new();
            write_inlined(json, false, &mut encoded);
            Some(Payload::Json.of_text(&encoded))
        };
        let body = Reader::new(&self.types, Source::StandIn(&read_parameter)).read(value, ty);
        let body =
            body.map_err(|it| format!("value{}: {} ({header} : {text})", it.path, it.problem))?;
        self.schema.message(header, &body).map_err(|error| error.to_string())
    }

    /// Formats `reply` as a JSON send to the sender of `question`, such as
    /// `{"to":"a","header":"written","value":1}`.
    pub(super) fn format_reply(&self, question: &Json, reply: &S::Msg) -> Result<String, String> {
        let sender = question.get("from").and_then(Json::as_str);
        let sender =
            sender.ok_or("the reply has no destination, because no node sends this message")?;
        let mut body = String::new();
        write_value(&self.schema.body(reply), &mut body);
        let body = Json::parse(&body).expect("the runtime writes valid JSON");
        let mut send = String::from(r#"{"to":"#);
        write_str(sender, &mut send);
        send.push_str(r#","header":"#);
        let tokens = self.schema.header(reply).tokens();
        write_array(tokens, &mut send, |token, out| write_str(token.as_str(), out));
        send.push_str(r#","value":"#);
        write_inlined(&body, self.types.has_rust_types, &mut send);
        Ok(send + "}")
    }
}

/// Converts a JSON scalar to the value of a type parameter that is not `Encoded`. Returns `None`
/// for an array, an object, or a number that is not a 64-bit integer.
fn scalar_from_json(json: &Json) -> Option<Value> {
    match json {
        Json::Null => Some(Value::Unit),
        Json::Bool(truth) => Some(Value::Bool(*truth)),
        Json::Number(digits) => digits.parse().ok().map(Value::Int),
        Json::Str(text) => Some(Value::Str(text.as_str().into())),
        Json::Array(_) | Json::Object(_) => None,
    }
}

/// Writes `json` on one line. If `has_payloads` is set, encoded payloads are inlined:
/// `{"json":"[1]"}` becomes `[1]`.
fn write_inlined(json: &Json, has_payloads: bool, out: &mut String) {
    match json {
        Json::Null => out.push_str("null"),
        Json::Bool(truth) => out.push_str(if *truth { "true" } else { "false" }),
        Json::Number(digits) => out.push_str(digits),
        Json::Str(text) => write_str(text, out),
        Json::Array(elements) => {
            write_array(elements, out, |element, out| write_inlined(element, has_payloads, out));
        }
        Json::Object(members)
            if let [(name, Json::Str(text))] = &members[..]
                && has_payloads
                && name == Payload::Json.constructor()
                && let Ok(content) = Json::parse(text) =>
        {
            write_inlined(&content, false, out);
        }
        Json::Object(members) => {
            out.push('{');
            for (position, (name, member)) in members.iter().enumerate() {
                if position > 0 {
                    out.push(',');
                }
                write_str(name, out);
                out.push(':');
                write_inlined(member, has_payloads, out);
            }
            out.push('}');
        }
    }
}
