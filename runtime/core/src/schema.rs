//! Describes the messages of a specification: their headers, their bodies and their wire encoding.
//!
//! Headers may depend on parameters, and an interpreter knows types only at run time, so a schema
//! is an object beside the processes rather than part of the message type.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::datum::canonical::{Visit, each_signed};
use crate::fault::Fault;
use crate::fnv::Fnv;
use crate::header::{Header, Tok};
use crate::rust_type::{RustType, TypeNames, paths_to_labels};
#[doc(hidden)]
pub use crate::ty::Codec;
use crate::value::{Msg, Value};
use crate::wire::{Reader, WireError};

pub(crate) mod declaration;
mod table;
#[cfg(test)]
mod tests;

pub use table::{Parts, body, ill_typed, is_flat};

/// The separator between the type of a body and the labels of its Rust types.
const BEFORE_LABELS: &str = "; types ";

/// The messages of one specification with given parameters.
pub trait Schema: std::marker::Send + Sync + 'static {
    /// The message type.
    type Msg: Clone + std::fmt::Debug + std::marker::Send + 'static;

    /// The boot message, with the header ``` ``evc boot`` ```.
    fn boot(&self) -> Self::Msg;

    /// Returns the headers of all declared messages, or nothing if the schema does not provide
    /// them. Message counters are initialised with these headers.
    fn headers(&self) -> Vec<&Header> {
        Vec::new()
    }

    /// Returns the body type of each message in the order of `headers`, or nothing if the schema
    /// does not provide them. Each string is the evml type, followed by the data types that it
    /// uses. Different versions compare their messages by these strings.
    fn bodies(&self) -> Vec<String> {
        Vec::new()
    }

    /// The names of the Rust types in the bodies.
    fn type_names(&self) -> TypeNames {
        TypeNames::default()
    }

    /// Returns the codecs of the type parameters in the bodies, if the schema provides them.
    /// Without them, a program with Rust types cannot convert a message whose type has been
    /// extended in another version.
    fn codecs(&self) -> Vec<Codec> {
        Vec::new()
    }

    /// The headers of the messages that clients may send, if the schema provides them.
    fn inputs(&self) -> Option<Vec<&Header>> {
        None
    }

    /// Returns the header and the declared body type of each message whose body contains a `Nat`.
    /// [`Schema::bodies`] has the same format, but writes `Int` for `Nat`.
    fn naturals(&self) -> Vec<(&Header, &str)> {
        Vec::new()
    }

    /// The header of a message.
    fn header<'a>(&'a self, msg: &'a Self::Msg) -> &'a Header;

    /// The body of a message; `()` for the boot message.
    fn body(&self, msg: &Self::Msg) -> Value;

    /// Calls `visit` with each signed value in a message, as [`each_signed`] does.
    fn each_signed(&self, msg: &Self::Msg, visit: &mut Visit<'_>) {
        each_signed(&self.body(msg), visit);
    }

    /// Returns whether the message is an action. A process takes an action by itself, so it cannot
    /// be sent.
    fn is_action(&self, _msg: &Self::Msg) -> bool {
        false
    }

    /// Returns whether the message is an action whose wait is a range, `after t..u`. A process
    /// offers it with both delays, and the caller picks a random [wait](crate::pace) between them.
    fn has_range(&self, _msg: &Self::Msg) -> bool {
        false
    }

    /// Returns whether the message is a deadline, which is an action with `within`. It may happen
    /// early. Once its delay has passed, it must be delivered before any other message to its
    /// process.
    fn is_deadline(&self, _msg: &Self::Msg) -> bool {
        false
    }

    /// Returns whether the message is known to own no heap memory. A queue of such messages needs
    /// only a limit on their number.
    fn is_flat(&self, _msg: &Self::Msg) -> bool {
        false
    }

    /// Whether a process has signed the message. Engines without signatures can use the default.
    fn authentic(&self, _msg: &Self::Msg) -> bool {
        false
    }

    /// Whether the specification signs messages or checks signatures. If not, no message is
    /// authentic.
    fn authenticates(&self) -> bool {
        false
    }

    /// Whether messages may contain values that their sender has signed.
    fn has_signed_values(&self) -> bool {
        false
    }

    /// Returns `msg` marked as signed or as unsigned, according to the flag.
    fn mark(&self, msg: Self::Msg, _authentic: bool) -> Self::Msg {
        msg
    }

    /// Builds the unsigned message with `header` and `body`.
    ///
    /// # Errors
    /// If no declared message has that header, or the body has another type. The boot message is
    /// not declared, so it cannot be sent.
    fn message(&self, header: &Header, body: &Value) -> Result<Self::Msg, SchemaError>;

    /// Appends the wire encoding of `msg` to `out` (see [`wire`](crate::wire)).
    fn encode(&self, msg: &Self::Msg, out: &mut Vec<u8>);

    /// Decodes a message from `input`. The encoding does not record whether the message is signed.
    /// The boot message has no encoding.
    ///
    /// # Errors
    /// If the bytes are not a message of this specification. Never panics, and never reserves more
    /// memory than the length of the bytes.
    fn decode(&self, input: &mut Reader<'_>) -> Result<Self::Msg, WireError>;

    /// A digest of all headers and body types. Two nodes whose fingerprints are equal need not
    /// compare their messages.
    fn fingerprint(&self) -> u128;
}

/// Computes the fingerprint of a message table from the header and the evml body type of each
/// message, in order. Both engines use this function, so that their fingerprints agree.
pub fn fingerprint<'a>(messages: impl IntoIterator<Item = (&'a Header, &'a str)>) -> u128 {
    let mut digest = Fnv::new();
    let mut feed = |bytes: &[u8]| {
        digest.feed(bytes);
        digest.feed(&[0xff]);
    };
    for (header, ty) in messages {
        for token in header.tokens() {
            feed(token.as_str().as_bytes());
        }
        feed(b":");
        feed(ty.as_bytes());
    }
    digest.value()
}

/// Splits a text at each semicolon outside a record type.
pub fn sections(text: &str) -> impl Iterator<Item = &str> {
    let mut depth = 0_usize;
    text.split(move |sign| {
        match sign {
            '{' => depth += 1,
            '}' => depth = depth.saturating_sub(1),
            _ => {}
        }
        sign == ';' && depth == 0
    })
}

/// Returns whether values of the evml type `ty` may contain signed values.
pub fn mentions_signed(ty: &str) -> bool {
    ty.contains(" Signed")
}

/// Returns the [labels](crate::rust_type) of the tuple of type arguments `Types`, or `None` if all
/// of them are [`Value`]. `named` lists the types within them that have a name or a version.
pub fn labels<Types: 'static>(named: &[RustType]) -> Option<String> {
    non_value_type_paths::<Types>().map(|paths| paths_to_labels(paths, named))
}

/// Combines `table`, the fingerprint of a message table, with the [`labels`] of its type arguments.
/// The labels matter because each Rust type has its own encoding. Only [`Value`], which is used for
/// types from a configuration, is self-describing on the wire.
pub fn typed(table: u128, labels: Option<&str>) -> u128 {
    labels.map_or(table, |labels| table ^ fingerprint([(&Header::new([labels]), "")]))
}

/// Builds the result of [`Schema::bodies`] by appending the [`labels`] of the type arguments to
/// each of the body `types`.
pub fn bodies(types: &[&str], labels: Option<&str>) -> Vec<String> {
    let labels = labels.map(|labels| format!("{BEFORE_LABELS}{labels}")).unwrap_or_default();
    types.iter().map(|ty| format!("{ty}{labels}")).collect()
}

/// Splits an element of [`bodies`] into its evml type and its labels.
pub(crate) fn split_labels(body: &str) -> (&str, Option<&str>) {
    // The search includes the `(`, because a data type may also be called `types`.
    let start = body.find(&format!("{BEFORE_LABELS}("));
    let (text, labels) = body.split_at(start.unwrap_or(body.len()));
    (text, labels.strip_prefix(BEFORE_LABELS))
}

/// Returns the Rust type name of the tuple of type arguments `Types`, or `None` if all of them are
/// [`Value`].
pub(crate) fn non_value_type_paths<Types: 'static>() -> Option<&'static str> {
    let name = std::any::type_name::<Types>();
    let value = std::any::type_name::<Value>();
    let mut others = name.trim_matches(['(', ')']).split(',').map(str::trim);
    others.any(|other| !other.is_empty() && other != value).then_some(name)
}

/// Builds a header from the `tokens` that were computed from parameters. `message` is the name of
/// the message, for the error text.
///
/// # Errors
/// The reason why the header cannot be computed.
pub fn header(message: &str, tokens: Result<Vec<Tok>, Fault>) -> Result<Header, String> {
    match tokens {
        Ok(tokens) => Ok(Header::new(tokens.iter().map(Tok::as_str))),
        Err(fault) => {
            Err(format!("the header of the message `{message}` cannot be computed: {fault}"))
        }
    }
}

/// Checks that the headers of the given messages are distinct.
///
/// # Errors
/// The names of two messages with the same header.
pub fn distinct(messages: &[(&str, &Header)]) -> Result<(), String> {
    let mut seen = BTreeMap::new();
    for (name, header) in messages {
        if let Some(other) = seen.insert(*header, *name) {
            let both = format!("the messages `{other}` and `{name}`");
            return Err(format!("{both} have the same header {header:?}"));
        }
    }
    Ok(())
}

/// Returns the message that a node receives when it has restarted with its state, or `None` if the
/// specification does not handle restarts.
pub fn restart<S: Schema>(schema: &S) -> Option<S::Msg> {
    schema.message(&Header::restarted(), &Value::Unit).ok()
}

/// Converts `msg` to a `Value::Msg`, which is marked as signed if `authentic` is true.
pub fn to_value<S: Schema>(schema: &S, msg: &S::Msg, authentic: bool) -> Value {
    let header = schema.header(msg).clone();
    let body = schema.body(msg);
    Value::Msg(Arc::new(Msg { header, body, authentic }))
}

/// Returns `value` marked as unsigned if it is a message, and otherwise unchanged.
pub fn unsigned(value: Value) -> Value {
    match value {
        Value::Msg(msg) => Value::Msg(Arc::new(Msg { authentic: false, ..(*msg).clone() })),
        value => value,
    }
}

/// Why a header and a body are not a message of the specification.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SchemaError {
    /// No declared message has this header.
    UnknownHeader(Header),
    /// The body is not of the declared type, given as evml text.
    BodyType {
        /// The header.
        header: Header,
        /// The type the message declares, as evml text.
        expected: String,
    },
}

impl std::fmt::Display for SchemaError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::UnknownHeader(header) => write!(f, "no message has the header {header:?}"),
            Self::BodyType { header, expected } => {
                write!(f, "the body of {header:?} is not of type {expected}")
            }
        }
    }
}

impl std::error::Error for SchemaError {}
