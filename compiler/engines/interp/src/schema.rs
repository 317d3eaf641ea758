//! The messages of an interpreted system.

use evc_ir::{Direction, System, Ty};
use evc_runtime::dynamic::Message;
use evc_runtime::rust_type::TypeNames;
use evc_runtime::schema::{bodies, fingerprint, mentions_signed, typed};
use evc_runtime::typed_wire::TypedWire;
use evc_runtime::upgrade::{Codec, Table};
use evc_runtime::wire::{self, Reader, WireError};
use evc_runtime::{Header, Schema, SchemaError, Value};

use crate::typed::{Types, remaining_bytes};

/// A declared message.
#[derive(Clone, Debug)]
struct Declared {
    header: Header,
    ty: Ty,
    /// Its type as evml text.
    text: String,
    /// Whether its body may contain other messages.
    carries: bool,
    is_action: bool,
    has_range: bool,
    is_deadline: bool,
    is_input: bool,
    /// Its declared type as evml text, if that contains a `Nat`.
    naturals: Option<String>,
}

/// Returns the message table of `system` when its parameters are not known. A header that depends
/// on parameters is replaced by the name of its message.
pub fn table(system: &System) -> Table {
    let header = |message: &evc_ir::Message| match message.header.literal_tokens() {
        Some(tokens) => Header::new(tokens.iter().map(|token| &**token)),
        None => Header::new([&*message.name]),
    };
    let headers: Vec<Header> = system.messages.iter().map(header).collect();
    Table::of(&Messages::new(system, &headers, Types::new(system)))
}

/// The messages of a system.
#[derive(Clone, Debug)]
pub struct Messages {
    declared: Vec<Declared>,
    types: Types,
    boot: Header,
    /// Whether any message is signed, or any expression tests whether one is.
    authenticates: bool,
    /// Whether messages may contain signed values.
    has_signed_values: bool,
    /// The labels and the names of the other program's Rust types, if it has any.
    labels: Option<String>,
    type_names: TypeNames,
}

impl Messages {
    pub(crate) fn new(system: &System, headers: &[Header], types: Types) -> Self {
        let declared = system.messages.iter().zip(headers).map(|(message, header)| Declared {
            header: header.clone(),
            ty: message.ty.clone(),
            text: types.describe_type(&message.ty),
            carries: types.may_contain_messages(&message.ty),
            is_action: message.direction == Direction::Action,
            has_range: message.has_range,
            is_deadline: message.is_deadline,
            is_input: message.is_input,
            naturals: message.naturals.clone(),
        });
        let declared: Vec<_> = declared.collect();
        let has_signed_values = declared.iter().any(|message| mentions_signed(&message.text));
        let boot = Header::boot();
        let authenticates = system.uses_authentication();
        let type_names = TypeNames::default();
        Self { declared, types, boot, authenticates, has_signed_values, labels: None, type_names }
    }

    /// Adapts the schema for a client of programs that have Rust types for the system's type
    /// parameters. Unless such a type is a [payload](evc_runtime::payload), a message with a value
    /// of it cannot be created. Such a value is decoded only for display, and must take up the rest
    /// of the input.
    #[must_use]
    pub fn with_rust_types(self, system: &System, labels: &str, type_names: TypeNames) -> Self {
        let types = self.types.with_rust_types(system, labels);
        Self { types, labels: Some(labels.to_owned()), type_names, ..self }
    }

    /// Decodes a body that may contain values of Rust types. The end of such a value is known only
    /// if it is the last part; otherwise the whole body is shown as bytes.
    fn decode_with_bytes(&self, ty: &Ty, input: &mut Reader<'_>) -> Result<Value, WireError> {
        let mut attempt = input.clone();
        match self.types.decode(ty, &mut attempt) {
            // A signature cannot be verified without the value.
            Ok(body) if !attempt.has_signed() || self.types.has_type(&body, ty) => {
                *input = attempt;
                Ok(body)
            }
            _ => remaining_bytes(input),
        }
    }

    fn declaration_of(&self, msg: &Message) -> Option<&Declared> {
        self.declared.get(msg.index? as usize)
    }

    /// Returns whether every message nested in `value` has a body of the type that its header
    /// requires. Messages with unknown headers are accepted, because they may be for other
    /// receivers.
    fn are_nested_messages_valid(&self, value: &Value) -> bool {
        let all =
            |values: &[Value]| values.iter().all(|value| self.are_nested_messages_valid(value));
        match value {
            Value::Msg(msg) => {
                let declared = self.declared.iter().find(|declared| declared.header == msg.header);
                declared.is_none_or(|declared| self.types.has_type(&msg.body, &declared.ty))
                    && self.are_nested_messages_valid(&msg.body)
            }
            Value::Tuple(values) | Value::List(values) | Value::Bag(values) => all(values),
            Value::Record(record) => all(record.values()),
            Value::Inl(value) | Value::Inr(value) | Value::Data(_, value) => {
                self.are_nested_messages_valid(value)
            }
            Value::Signed(signed) => self.are_nested_messages_valid(signed.content()),
            Value::Map(entries) => entries.iter().all(|(key, value)| {
                self.are_nested_messages_valid(key) && self.are_nested_messages_valid(value)
            }),
            _ => true,
        }
    }
}

impl Schema for Messages {
    type Msg = Message;

    fn boot(&self) -> Message {
        Message { index: None, body: Value::Unit, authentic: false }
    }

    fn headers(&self) -> Vec<&Header> {
        self.declared.iter().map(|message| &message.header).collect()
    }

    fn bodies(&self) -> Vec<String> {
        let texts: Vec<&str> = self.declared.iter().map(|message| message.text.as_str()).collect();
        bodies(&texts, self.labels.as_deref())
    }

    fn type_names(&self) -> TypeNames {
        self.type_names.clone()
    }

    fn codecs(&self) -> Vec<Codec> {
        self.types.codecs()
    }

    fn inputs(&self) -> Option<Vec<&Header>> {
        let inputs = self.declared.iter().filter(|message| message.is_input);
        Some(inputs.map(|message| &message.header).collect())
    }

    fn naturals(&self) -> Vec<(&Header, &str)> {
        let declared = self.declared.iter();
        declared.filter_map(|it| Some((&it.header, it.naturals.as_deref()?))).collect()
    }

    fn header<'a>(&'a self, msg: &'a Message) -> &'a Header {
        self.declaration_of(msg).map_or(&self.boot, |declared| &declared.header)
    }

    fn body(&self, msg: &Message) -> Value {
        msg.body.clone()
    }

    fn is_action(&self, msg: &Message) -> bool {
        self.declaration_of(msg).is_some_and(|declared| declared.is_action)
    }

    fn is_deadline(&self, msg: &Message) -> bool {
        self.declaration_of(msg).is_some_and(|declared| declared.is_deadline)
    }

    fn has_range(&self, msg: &Message) -> bool {
        self.declaration_of(msg).is_some_and(|declared| declared.has_range)
    }

    fn authentic(&self, msg: &Message) -> bool {
        msg.authentic
    }

    fn authenticates(&self) -> bool {
        self.authenticates
    }

    fn has_signed_values(&self) -> bool {
        self.has_signed_values
    }

    fn mark(&self, msg: Message, authentic: bool) -> Message {
        Message { authentic: authentic && self.authenticates, ..msg }
    }

    fn message(&self, header: &Header, body: &Value) -> Result<Message, SchemaError> {
        let found = self.declared.iter().enumerate().find(|(_, message)| message.header == *header);
        let Some((index, declared)) = found else {
            return Err(SchemaError::UnknownHeader(header.clone()));
        };
        let body = self.types.coerce_to_type(body, &declared.ty);
        let Some(body) =
            body.filter(|body| !declared.carries || self.are_nested_messages_valid(body))
        else {
            let header = header.clone();
            let expected = declared.ty.to_string();
            return Err(SchemaError::BodyType { header, expected });
        };
        Ok(Message { index: Some(index as u32), body, authentic: false })
    }

    fn encode(&self, msg: &Message, out: &mut Vec<u8>) {
        if let (Some(index), Some(declared)) = (msg.index, self.declaration_of(msg)) {
            wire::put_variant(index, out);
            self.types
                .encode(&msg.body, &declared.ty, out)
                .expect("a message has a body of its type");
        }
    }

    fn decode(&self, input: &mut Reader<'_>) -> Result<Message, WireError> {
        let index = input.take_variant()?;
        let declared = self.declared.get(index as usize);
        let declared = declared.ok_or(WireError::UnknownMessage(index))?;
        let body = if self.labels.is_some() && self.types.may_contain_rust_types(&declared.ty) {
            self.decode_with_bytes(&declared.ty, input)?
        } else {
            self.types.decode(&declared.ty, input)?
        };
        if declared.carries && !self.are_nested_messages_valid(&body) {
            return Err(WireError::CarriedMessage);
        }
        Ok(Message { index: Some(index), body, authentic: false })
    }

    fn fingerprint(&self) -> u128 {
        let messages = self.declared.iter().map(|message| (&message.header, message.text.as_str()));
        typed(fingerprint(messages), self.labels.as_deref())
    }
}
