//! The syntax tree of a configuration, independent of its file format. Names and expressions keep
//! their source locations.

use std::ops::RangeInclusive;

use evc_base::Span;

use crate::failures::Failures;
use crate::suite::Suite;
use crate::text::{Text, Word};
use crate::verify::Verify;

/// The default path of private keys.
pub const KEYS: &str = "keys/{name}.key";

/// The format of a file. Hints depend on it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Format {
    /// TOML.
    #[default]
    Toml,
    /// The format of EventML's tools (`configuration.md` of the manual), which only the compiler
    /// reads.
    Emlc,
}

impl Format {
    /// Determines the format from the extension of the file `name`. An unknown extension means
    /// TOML.
    pub fn from_file_name(name: &str) -> Self {
        let ending = name.rsplit_once('.').map_or("", |(_, ending)| ending);
        if ending.eq_ignore_ascii_case("emlc") { Self::Emlc } else { Self::Toml }
    }
}

/// The syntactically valid parts of a file, in the order of the file.
#[derive(Debug)]
pub struct Document {
    /// The format of the file.
    pub format: Format,
    /// Whether every node starts with an event of header ``` ``evc boot`` ```.
    pub boot: bool,
    /// Whether a node may restart with an empty state; `None` leaves that to `[environment]`.
    pub restart: Option<bool>,
    /// Whether external locations may send only inputs.
    pub only_inputs: bool,
    /// The parts of an older version's state that an upgrade may discard.
    pub drop: Vec<String>,
    /// The locations that nodes reject permanently.
    pub retired: Vec<Word>,
    /// The [patterns](crate::guests) of the names of guests.
    pub guests: Vec<String>,
    /// The declared locations.
    pub locations: Vec<Declared>,
    /// The groups. In TOML, only external locations form a group.
    pub groups: Vec<Group>,
    /// Whether the name of a group could not be read, so that the list of groups is incomplete.
    pub groups_unread: bool,
    /// The connected pairs of groups.
    pub connections: Vec<Connection>,
    /// The span of the parameters section, or the position at which it would be inserted.
    pub parameters_at: Span,
    /// Whether the file has a parameters section.
    pub has_parameters: bool,
    /// Whether the parameters section has a reported syntax error, so that the parameters are
    /// unknown.
    pub parameters_unread: bool,
    /// The values of the parameters.
    pub parameters: Vec<Parameter>,
    /// The initial messages.
    pub messages: Vec<Message>,
    /// The clients, which may send requests at any time.
    pub clients: Vec<Client>,
    /// The table `[environment]`.
    pub environment: Failures,
    /// The names that the failure settings of `[environment]` and `[verify]` mention. Each must
    /// name a node.
    pub failing: Vec<Word>,
    /// The table `[tls]`. Without it, connections are not encrypted.
    pub tls: Option<Tls>,
    /// Whether the file has `tls = false`, which allows such connections between machines.
    pub waives_tls: bool,
    /// The locations that sign messages, with their public keys.
    pub signers: Vec<(Word, Word)>,
    /// The path of the private keys, if it is not [`KEYS`].
    pub keys: Option<String>,
    /// The table `[verify]`.
    pub verify: Verify,
    /// The table `[verify.only]`: headers with their predicates.
    pub only: Vec<(Header, Text)>,
    /// The table `[verify.forget]`: headers and classes with their functions.
    pub forget: Vec<(Header, Text)>,
    /// The expected verdicts and the scenarios.
    pub suite: Suite,
}

impl Document {
    /// Creates a document with default settings and no entries. `start` is the span at the start of
    /// the file.
    pub fn new(format: Format, start: Span) -> Self {
        Self {
            format,
            boot: format == Format::Toml,
            restart: None,
            only_inputs: true,
            drop: Vec::new(),
            retired: Vec::new(),
            guests: Vec::new(),
            locations: Vec::new(),
            groups: Vec::new(),
            groups_unread: false,
            connections: Vec::new(),
            parameters_at: start,
            has_parameters: false,
            parameters_unread: false,
            parameters: Vec::new(),
            messages: Vec::new(),
            clients: Vec::new(),
            environment: Failures::default(),
            failing: Vec::new(),
            tls: None,
            waives_tls: false,
            signers: Vec::new(),
            keys: None,
            verify: Verify::default(),
            only: Vec::new(),
            forget: Vec::new(),
            suite: Suite::default(),
        }
    }
}

/// A declared location.
#[derive(Debug)]
pub struct Declared {
    /// The name of the location.
    pub name: Word,
    /// `host:port`; `None` if an error was reported.
    pub address: Option<Word>,
}

/// A group of locations.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Group {
    /// The name of the group.
    pub name: Word,
    /// Whether the members run no process of the specification.
    pub external: bool,
    /// The names of the member locations.
    pub members: Vec<Word>,
}

/// A connection of all members of one group with all members of another.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Connection {
    /// The name of the first group.
    pub from: Word,
    /// The name of the second group.
    pub to: Word,
}

/// An entry that sets a parameter.
#[derive(Debug)]
pub struct Parameter {
    /// The name of the parameter.
    pub name: Word,
    /// The value that the entry assigns.
    pub given: Given,
}

/// The text given to a parameter, classified by its syntax.
#[derive(Debug)]
pub enum Given {
    /// `TYPE(…)`: a type.
    Type(Text),
    /// An expression.
    Expr(Text),
    /// A type or an expression, depending on the parameter.
    Any(Text),
    /// The value could not be parsed, and an error was reported.
    Unread,
}

/// An initial message. If a part is `None` because it is missing, an error has been reported.
#[derive(Debug)]
pub struct Message {
    /// The span of the entry.
    pub span: Span,
    /// The destination.
    pub to: Option<Word>,
    /// The header and the body.
    pub content: Content,
    /// The span that marks the message as signed, or `None` if it is unsigned.
    pub signed: Option<Span>,
    /// The range of its arrival time in milliseconds, or `None` if it arrives at the start.
    pub at: Option<RangeInclusive<u64>>,
}

/// A client, which may send each of its values to each of its nodes. An error has been reported for
/// each missing part.
#[derive(Debug)]
pub struct Client {
    /// The span of the entry.
    pub span: Span,
    /// The nodes to which the client sends.
    pub to: Vec<Word>,
    /// The header of its requests.
    pub header: Option<Header>,
    /// The bodies of its requests.
    pub values: Vec<Text>,
    /// The maximum number of its requests; `None` for any number.
    pub times: Option<u32>,
    /// When its requests arrive in a simulation, in milliseconds, if the file says so.
    pub at: Option<RangeInclusive<u64>>,
    /// The span that marks the requests as signed, or `None` if they are unsigned.
    pub signed: Option<Span>,
}

/// The content of a message.
#[derive(Debug)]
pub enum Content {
    /// `()`: a message that nothing recognises.
    Empty,
    /// A header, the type of the body if it is written, and the body.
    Full {
        /// The header.
        header: Option<Header>,
        /// The type of the body.
        ty: Option<Text>,
        /// The body.
        value: Option<Text>,
    },
}

/// The header of a message.
#[derive(Debug)]
pub struct Header {
    /// The tokens of the header.
    pub tokens: Vec<String>,
    /// The span of the header.
    pub span: Span,
}

/// The files for mutual TLS, in PEM format.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Tls {
    /// The certificate of the authority that signs the others.
    pub authority: String,
    /// The certificate of each location, followed by intermediate certificates, if any.
    pub certificate: String,
    /// The private key of each location.
    pub key: String,
}

impl Default for Tls {
    fn default() -> Self {
        Self {
            authority: "certs/authority.pem".to_owned(),
            certificate: "certs/{name}.pem".to_owned(),
            key: "certs/{name}.key".to_owned(),
        }
    }
}

impl Tls {
    /// Returns each key of the table `[tls]` with a mutable reference to its path.
    pub fn paths(&mut self) -> [(&'static str, &mut String); 3] {
        [
            ("authority", &mut self.authority),
            ("certificate", &mut self.certificate),
            ("key", &mut self.key),
        ]
    }
}
