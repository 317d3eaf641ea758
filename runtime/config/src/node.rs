//! A configuration as nodes use it: locations, parameters and initial messages.
//!
//! A generated node contains no compiler. So the values of a configuration remain text until
//! [`Config::values`] and [`Config::messages`] evaluate them with [`evc_runtime::text`], a small
//! language of closed expressions. The names of locations and of earlier parameters are in scope;
//! `LOC(p)` is the location `p` even if a parameter has the same name. The [crate] documents
//! the format of the file.
//!
//! Paths in `[tls]` and `keys` are relative to the directory of the configuration, and `{name}`
//! stands for the [name of the location in files](file_name).
//!
//! No class recognises a message with the header `evc boot`.

mod document;
mod names;
#[cfg(test)]
mod tests;

use std::collections::BTreeSet;
use std::fs::File;
use std::io::{self, ErrorKind, Read};
use std::path::{Path, PathBuf};

use crate::encoding::{decode_file, decoded};
use crate::{Failures, Places, is_of_this_machine};
use evc_runtime::digest::hexadecimal;
use evc_runtime::{Header, Loc, Schema, SchemaError, Tok, Value, text};

pub use crate::NAME_BYTES_MAX;
pub use names::{dns_name, file_name};

/// A parsed configuration whose references are resolved.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Config {
    /// The name of the configuration file, for error messages.
    pub file: String,
    /// Whether every node receives a boot message first.
    pub boot: bool,
    /// Whether links between nodes may lose messages, because `[environment]` allows that.
    pub has_lossy_links: bool,
    /// The nodes that may rejoin without their state, because `[environment]` allows that.
    pub forgetful: Vec<Loc>,
    /// Whether external locations may send only inputs.
    pub only_inputs: bool,
    /// The parts of an older version's state that an upgrade may discard.
    pub drop: Vec<String>,
    /// The locations that nodes reject permanently.
    pub retired: Vec<Loc>,
    /// The [patterns](crate::guests) of the names of guests.
    pub guests: Vec<String>,
    /// The locations, in the order of the file.
    pub places: Vec<Place>,
    /// The parameters, in the order of the file.
    pub parameters: Vec<Parameter>,
    /// The type parameters with their types as evml text, in the order of the file. A reader
    /// without the specification also lists the value parameters.
    pub type_parameters: Vec<(String, String)>,
    /// The initial messages, in the order of the file.
    pub messages: Vec<Initial>,
    /// The constructors of the specification's data types, which values may use. They come from the
    /// program, not from the file.
    pub constructors: Vec<String>,
    /// The paths of the certificates, if connections use TLS.
    pub tls: Option<Tls>,
    /// Whether connections between machines may do without TLS.
    pub waives_tls: bool,
    /// The locations that sign messages, in the order of the file.
    pub signers: Vec<PublicKey>,
    /// The path of the signers' private keys, with `{name}` for the [name](file_name) of the
    /// location.
    pub keys: PathBuf,
}

/// Returns the nodes among `places` that may rejoin without their state. `restart` is the value of
/// the key with that name.
pub fn forgetful_nodes(places: &Places, environment: &Failures, restart: Option<bool>) -> Vec<Loc> {
    let nodes = places.locations.iter().filter(|location| !location.external);
    let nodes =
        nodes.filter(|node| restart != Some(false) && environment.restarts_fresh(&node.name));
    nodes.map(|node| Loc::new(&node.name)).collect()
}

/// The public key of a location that signs messages.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PublicKey {
    /// The location.
    pub loc: Loc,
    /// Its Ed25519 public key, as RFC 8032 encodes it.
    pub bytes: [u8; 32],
    /// The line of the file where it is given, from 1.
    pub line: usize,
}

impl PublicKey {
    /// Creates the public key of `signer`, which is on the given `line` of the configuration.
    pub fn of(signer: &crate::Signer, line: usize) -> Self {
        Self { loc: Loc::new(&signer.name), bytes: signer.key, line }
    }

    /// Formats the key `bytes` as hexadecimal digits.
    pub fn write(bytes: &[u8; 32]) -> String {
        hexadecimal(bytes)
    }
}

/// Returns the path pattern of the private keys for a configuration in the directory `folder`.
/// `given` is the path that the configuration sets, if any.
pub fn keys(folder: &Path, given: Option<&str>) -> PathBuf {
    folder.join(given.unwrap_or(crate::KEYS))
}

/// The files for mutual TLS, in PEM format. In the paths of certificates and keys, `{name}` stands
/// for the [name](file_name) of a location.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Tls {
    /// The certificate of the authority that signs the others.
    pub authority: PathBuf,
    /// The certificate of each location, followed by intermediate certificates, if any.
    pub certificate: PathBuf,
    /// The private key of each location.
    pub key: PathBuf,
}

impl Tls {
    /// Resolves the paths in the `[tls]` `table` against `folder`, the directory of the
    /// configuration.
    pub fn of_table(folder: &Path, table: &crate::Tls) -> Self {
        let crate::Tls { authority, certificate, key } = table;
        Self {
            authority: folder.join(authority),
            certificate: folder.join(certificate),
            key: folder.join(key),
        }
    }

    /// Returns the path of the certificate for the location whose file name is `name`.
    pub fn certificate_of(&self, name: &str) -> PathBuf {
        of(&self.certificate, name)
    }

    /// Returns the path of the private key for the location whose file name is `name`.
    pub fn key_of(&self, name: &str) -> PathBuf {
        of(&self.key, name)
    }
}

/// Returns the path `pattern` with `{name}` replaced by `name`, the file name of a location.
pub fn of(pattern: &Path, name: &str) -> PathBuf {
    // A path that is not valid text contains no `{name}`.
    pattern.to_str().map_or_else(|| pattern.into(), |path| path.replace("{name}", name).into())
}

/// A location with its address.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Place {
    /// The location.
    pub loc: Loc,
    /// `host:port`, where the host is a name, an IPv4 address or a bracketed IPv6 address; or
    /// `unix:` and the path of a Unix socket.
    pub address: String,
    /// Whether it is external: no process of the specification runs there, and messages to it are
    /// outputs.
    pub external: bool,
}

impl From<&crate::Location> for Place {
    fn from(location: &crate::Location) -> Self {
        Self {
            loc: Loc::new(&location.name),
            address: location.address.clone(),
            external: location.external,
        }
    }
}

/// The value of a parameter, as text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Parameter {
    /// The name of the parameter in the specification.
    pub name: String,
    /// The value, as an evml expression.
    pub text: String,
    /// The line of the file where it is given, from 1.
    pub line: usize,
}

/// An initial message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Initial {
    /// The destination.
    pub to: Loc,
    /// The header of the message.
    pub header: Header,
    /// The body, as an evml expression.
    pub text: String,
    /// Whether the message is signed.
    pub signed: bool,
    /// The line of the file where its body is given, from 1.
    pub line: usize,
}

/// Why a configuration cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum ConfigError {
    /// The file cannot be read.
    #[error("cannot read the configuration `{file}`: {source}")]
    Read {
        /// The file.
        file: String,
        /// The operating system's error.
        source: std::io::Error,
    },
    /// The file is in EventML's format, which only the compiler reads.
    #[error(
        "`{file}` is a configuration of EventML, which a node cannot read; run the node with \
         `evc run`, or write the configuration in TOML"
    )]
    Format {
        /// The file.
        file: String,
    },
    /// The file is not a valid configuration.
    #[error("{}", lines(.file, .findings))]
    Invalid {
        /// The file.
        file: String,
        /// The errors, in the order of the file.
        findings: Vec<Finding>,
    },
    /// A value or a key in the file cannot be used.
    #[error("{file}:{line}: {problem}")]
    At {
        /// The file.
        file: String,
        /// The line, from 1.
        line: usize,
        /// What is wrong on that line.
        problem: Problem,
    },
    /// A parameter of the specification has no value.
    #[error("{file}: no value for the parameter `{name}`; add `{name} = \"…\"` to [parameters]")]
    MissingParameter {
        /// The file.
        file: String,
        /// The parameter.
        name: String,
    },
    /// Several parameters have no value, or have a value that cannot be used.
    #[error("{}", .0.iter().map(ToString::to_string).collect::<Vec<_>>().join("\n"))]
    Several(Vec<Self>),
    /// An unknown location.
    #[error("{file}: no location is named `{name}`")]
    MissingLocation {
        /// The file.
        file: String,
        /// The name.
        name: String,
    },
    /// There is no node with this number.
    #[error("{file}: there is no node number {number}: the {nodes} nodes are numbered from 0")]
    MissingNumber {
        /// The file.
        file: String,
        /// The number.
        number: usize,
        /// How many nodes there are.
        nodes: usize,
    },
    /// A file of `[tls]` cannot be used.
    #[error("cannot use `{path}` for TLS: {problem}; `evc certs` makes certificates and keys")]
    Certificate {
        /// The file.
        path: String,
        /// What is wrong with the file.
        problem: String,
    },
    /// The private key of a location that signs cannot be used.
    #[error("cannot use `{path}` to sign messages: {problem}; `evc keys` makes keys")]
    Key {
        /// The file.
        path: String,
        /// What is wrong with the file.
        problem: String,
    },
    /// A location that should sign has no key in `[signers]`.
    #[error("`{loc}` cannot sign: it has no key in [signers] of `{file}`; `evc keys` makes one")]
    NoSigner {
        /// The configuration.
        file: String,
        /// The location.
        loc: Loc,
    },
    /// The program was built without signatures.
    #[error(
        "`{file}` has a table [signers], but this program was built without signatures; build \
         `evc-net` with its feature `signing`"
    )]
    WithoutSigning {
        /// The configuration.
        file: String,
    },
    /// The schema of the program does not list its inputs.
    #[error(
        "this program does not know which of its messages are inputs; implement `Schema::inputs`, \
         or accept all messages from clients with `only-inputs = false` in `{file}`"
    )]
    WithoutInputs {
        /// The configuration.
        file: String,
    },
    /// An address may belong to another machine, and anyone who reaches it could pose as a node.
    #[error(
        "the address {address} is not limited to this machine, and without TLS anyone who reaches \
         it can pose as a node; run `evc certs` and add `[tls]` to `{file}`, or write `tls = false` \
         in its first line if you trust the whole network"
    )]
    Unprotected {
        /// The configuration.
        file: String,
        /// The address.
        address: String,
    },
    /// The program was built without TLS.
    #[error(
        "`{file}` has a table [tls], but this program was built without TLS; build it with \
         `evc build --tls`, or `evc-net` with its feature `tls`"
    )]
    WithoutTls {
        /// The configuration.
        file: String,
    },
}

/// An error in a configuration.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finding {
    /// The line, from 1.
    pub line: usize,
    /// The error message, with a hint.
    pub text: String,
}

/// Formats each of the `findings` on its own line, as `file:line: text`.
fn lines(file: &str, findings: &[Finding]) -> String {
    let lines = findings.iter().map(|Finding { line, text }| format!("{file}:{line}: {text}"));
    lines.collect::<Vec<_>>().join("\n")
}

/// The maximum size of a configuration, or of a file of keys or certificates, in MiB.
const FILE_MIB_MAX: u64 = 16;

/// Reads the [`decoded`] bytes of a configuration, or of a file of keys or certificates.
///
/// # Errors
/// If the file cannot be read, or has more than 16 MiB, as `/dev/zero` or a wrong path may.
pub fn read_bytes(path: &Path) -> io::Result<Vec<u8>> {
    read_within_limit(decoded(File::open(path)?))
}

fn read_within_limit(input: impl Read) -> io::Result<Vec<u8>> {
    let bytes_max = FILE_MIB_MAX << 20;
    let mut bytes = Vec::new();
    input.take(bytes_max + 1).read_to_end(&mut bytes)?;
    if bytes.len() as u64 > bytes_max {
        let reason = format!(
            "it is too large: a configuration, or a file of keys or certificates, may have at most \
             {FILE_MIB_MAX} MiB; check the path"
        );
        return Err(io::Error::new(ErrorKind::FileTooLarge, reason));
    }
    Ok(bytes)
}

/// Reads the configuration or key file at `path` as text.
///
/// # Errors
/// As for [`read_bytes`], or if the file contains no text.
pub fn read_text(path: &Path) -> io::Result<String> {
    decode_file(&read_within_limit(File::open(path)?)?)
}

/// Splits the expression `text` at every character that cannot be part of a name or a number.
pub fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|c: char| !(c.is_alphanumeric() || matches!(c, '_' | '-' | '\'')))
}

/// Errors in values of a configuration, and in keys.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Problem {
    /// A value that cannot be evaluated.
    #[error("in the value of {what}: {error}")]
    Value {
        /// The name of the value.
        what: String,
        /// The error message, and the position within the value.
        error: String,
    },
    /// An invalid public key.
    #[error(
        "invalid key for `{0}`; expected an Ed25519 public key in 64 hexadecimal digits: \
         `evc keys` makes keys"
    )]
    PublicKey(String),
    /// An initial message that is an action, which only the process itself can take.
    #[error("`{0}` is an action, which cannot be sent")]
    Action(Header),
    /// An initial message with a negative number as a `Nat`.
    #[error("{0}")]
    Negative(String),
    /// An initial message that the specification does not declare.
    #[error("{0}")]
    Message(SchemaError),
}

impl Config {
    /// Reads a configuration from a file.
    ///
    /// # Errors
    /// [`ConfigError::Read`] if the file cannot be read, [`ConfigError::Format`] if its ending is
    /// `.emlc`, otherwise as [`Config::parse`].
    pub fn read(path: &Path) -> Result<Self, ConfigError> {
        let file = path.display().to_string();
        if path.extension().is_some_and(|ending| ending.eq_ignore_ascii_case("emlc")) {
            return Err(ConfigError::Format { file });
        }
        match read_text(path) {
            Ok(text) => Self::parse(&file, &text),
            Err(source) => Err(ConfigError::Read { file, source }),
        }
    }

    /// Parses a configuration; `file` names it in messages. Interns the locations ([`Loc::new`]).
    ///
    /// # Errors
    /// [`ConfigError::Invalid`] with everything that is wrong in the text.
    pub fn parse(file: &str, text: &str) -> Result<Self, ConfigError> {
        document::parse_config(file, text)
    }

    /// Checks that the connections to all locations use TLS, stay on this machine, or may do
    /// without TLS.
    ///
    /// # Errors
    /// [`ConfigError::Unprotected`] with the first address for which none of these holds.
    pub fn check_protection(&self) -> Result<(), ConfigError> {
        self.places.iter().try_for_each(|place| self.check_protection_of(&place.address))
    }

    /// Checks one `address` as [`Config::check_protection`] does.
    ///
    /// # Errors
    /// [`ConfigError::Unprotected`] if connections to it would be open to other machines.
    pub fn check_protection_of(&self, address: &str) -> Result<(), ConfigError> {
        if self.tls.is_some() || self.waives_tls || is_of_this_machine(address) {
            return Ok(());
        }
        Err(ConfigError::Unprotected { file: self.file.clone(), address: address.to_owned() })
    }

    /// Returns the configuration entry of `loc`, with its address, if the configuration lists it.
    pub fn place(&self, loc: Loc) -> Option<&Place> {
        self.places.iter().find(|place| place.loc == loc)
    }

    /// Returns the configuration entry of the location called `name`.
    ///
    /// # Errors
    /// [`ConfigError::MissingLocation`] if there is none.
    pub fn named(&self, name: &str) -> Result<&Place, ConfigError> {
        self.places.iter().find(|place| place.loc.name() == name).ok_or_else(|| {
            ConfigError::MissingLocation { file: self.file.clone(), name: name.to_owned() }
        })
    }

    /// Returns the guest pattern that admits `loc`, if the configuration does not list that
    /// location. All guests of a pattern use the certificate that is named after the pattern.
    pub fn guest_pattern(&self, loc: Loc) -> Option<&str> {
        let pattern = crate::guests::matching_pattern(&self.guests, loc.name())?;
        self.place(loc).is_none().then_some(pattern)
    }

    /// Iterates over the nodes, which are the locations that are not external, in the order of the
    /// file.
    pub fn internal(&self) -> impl Iterator<Item = Loc> {
        self.places.iter().filter(|place| !place.external).map(|place| place.loc)
    }

    /// Returns the node with the zero-based index `number`, in the order of the file.
    ///
    /// # Errors
    /// [`ConfigError::MissingNumber`] if there are fewer.
    pub fn numbered(&self, number: usize) -> Result<Loc, ConfigError> {
        self.internal().nth(number).ok_or_else(|| {
            let file = self.file.clone();
            let nodes = self.internal().count();
            ConfigError::MissingNumber { file, number, nodes }
        })
    }

    /// The external locations, in the order of the file.
    pub fn external(&self) -> impl Iterator<Item = Loc> {
        self.places.iter().filter(|place| place.external).map(|place| place.loc)
    }

    /// All locations, in the order of the file.
    pub fn locations(&self) -> Vec<Loc> {
        self.places.iter().map(|place| place.loc).collect()
    }

    /// Iterates over all locations except `than`, in the order of the file.
    pub fn others(&self, than: Loc) -> impl Iterator<Item = Loc> + Clone {
        self.places.iter().map(|place| place.loc).filter(move |loc| *loc != than)
    }

    /// Evaluates the parameters `names`, and returns their values in the order of `names`.
    ///
    /// The parameters are evaluated in the order of the file, and each may use the earlier ones.
    /// Other parameters of the file, such as the types of type parameters, are ignored.
    ///
    /// # Errors
    /// Lists every parameter that has no value, and every value that cannot be evaluated.
    pub fn values(&self, names: &[&str]) -> Result<Vec<Value>, ConfigError> {
        let mut known: Vec<(&str, Value)> = Vec::new();
        let mut unknown = BTreeSet::new();
        let mut wrong = Vec::new();
        let wanted = |parameter: &&Parameter| names.contains(&parameter.name.as_str());
        for Parameter { name, text, line } in self.parameters.iter().filter(wanted) {
            let value =
                self.evaluate_expression(&format!("the parameter `{name}`"), text, *line, &known);
            match value {
                Ok(value) => known.push((name.as_str(), value)),
                Err(error) => {
                    // An error is not reported if the value uses a parameter that has already
                    // failed, because the value itself may be correct.
                    let is_own = !words(text).any(|word| unknown.contains(word));
                    wrong.extend(is_own.then_some(error));
                    unknown.insert(name.as_str());
                }
            }
        }
        let value = |name: &&str| known.iter().find(|(other, _)| other == name);
        for name in names.iter().filter(|name| value(name).is_none() && !unknown.contains(**name)) {
            let file = self.file.clone();
            let name = (*name).to_owned();
            wrong.push(ConfigError::MissingParameter { file, name });
        }
        let value_of = |name| value(name).expect("it has one, or it is reported").1.clone();
        match wrong.len() {
            0 => Ok(names.iter().map(value_of).collect()),
            1 => Err(wrong.remove(0)),
            _ => Err(ConfigError::Several(wrong)),
        }
    }

    /// Evaluates the initial messages as messages of `schema`, and returns them with their
    /// destinations, in the order of the file.
    ///
    /// # Errors
    /// If a body cannot be evaluated, or the specification declares no such message.
    pub fn messages<S: Schema>(&self, schema: &S) -> Result<Vec<(Loc, S::Msg)>, ConfigError> {
        self.messages.iter().map(|initial| self.evaluate_message(schema, initial, &[])).collect()
    }

    /// Evaluates `messages`, which clients have sent in a recorded run, and returns them with their
    /// destinations. They may contain values that processes have signed.
    ///
    /// # Errors
    /// As for [`Config::messages`].
    pub fn recorded<S: Schema>(
        &self,
        schema: &S,
        messages: &[Initial],
    ) -> Result<Vec<(Loc, S::Msg)>, ConfigError> {
        let signed = [("signed", text::signed(|_| true))];
        messages.iter().map(|initial| self.evaluate_message(schema, initial, &signed)).collect()
    }

    /// Evaluates the body of `initial` with the additional names in `known`, and returns the
    /// destination and the message.
    fn evaluate_message<S: Schema>(
        &self,
        schema: &S,
        initial: &Initial,
        known: &[(&str, Value)],
    ) -> Result<(Loc, S::Msg), ConfigError> {
        // A message that no class recognises has the header of the boot message.
        if initial.header == Header::boot() {
            return Ok((initial.to, schema.boot()));
        }
        let what = format!("the message `{}`", initial.header);
        let body = self.evaluate_expression(&what, &initial.text, initial.line, known)?;
        match schema.message(&initial.header, &body) {
            Ok(msg) if schema.is_action(&msg) || initial.header.is_restarted() => {
                Err(self.at(initial.line, Problem::Action(initial.header.clone())))
            }
            Ok(msg) => Ok((initial.to, schema.mark(msg, initial.signed))),
            Err(error) => Err(self.at(initial.line, Problem::Message(error))),
        }
    }

    /// Evaluates `expression` with the names in `known` and those of the configuration. An error
    /// mentions `what` and `line`.
    fn evaluate_expression(
        &self,
        what: &str,
        expression: &str,
        line: usize,
        known: &[(&str, Value)],
    ) -> Result<Value, ConfigError> {
        let names = |name: &str| {
            let parameter = known.iter().find(|(other, _)| *other == name);
            parameter.map(|(_, value)| value.clone()).or_else(|| self.meaning(name))
        };
        text::eval(expression, &names).map_err(|error| {
            let position = match error.line {
                1 => format!("column {}", error.column),
                _ => format!("line {}, column {}", error.line, error.column),
            };
            let error = format!("{} ({position} of the value)", error.message);
            self.at(line, Problem::Value { what: what.to_owned(), error })
        })
    }

    /// Resolves `name` in an expression of the configuration. It may be a location (also written
    /// `LOC(name)`), a constructor `C`, the value `C ()`, or the function `signed`, which only
    /// signs for external locations.
    pub fn meaning(&self, name: &str) -> Option<Value> {
        let wanted = name.strip_prefix("LOC(").and_then(|name| name.strip_suffix(')'));
        let place = self.places.iter().find(|place| place.loc.name() == wanted.unwrap_or(name));
        let place = place.map(|place| Value::Loc(place.loc));
        let constructor = || {
            let alone = name.strip_suffix(" ()");
            let known = self.constructors.iter().find(|known| *known == alone.unwrap_or(name))?;
            let constant = Value::Data(Tok::new(known), Value::Unit.into());
            if alone.is_some() {
                Some(constant)
            } else {
                text::function(&constant).map(Value::Function)
            }
        };
        let signed = || {
            let external: Vec<Loc> = self.external().collect();
            (name == "signed").then(|| text::signed(move |signer| external.contains(&signer)))
        };
        place.or_else(constructor).or_else(signed)
    }

    /// Creates the error for `problem` on the given `line` of the file.
    pub fn at(&self, line: usize, problem: Problem) -> ConfigError {
        ConfigError::At { file: self.file.clone(), line, problem }
    }
}
