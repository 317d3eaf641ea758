//! Locations, with their groups, connections and public keys.

use std::collections::BTreeMap;

use evc_base::{Diagnostic, Span, codes};

use crate::address::{self, Fault};
use crate::document::{Connection, Document, Format, Group};
use crate::text::Word;

/// The maximum length of a location's name in bytes. Every name fits into a handshake.
pub const NAME_BYTES_MAX: usize = 255;

/// A location with its address.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Location {
    /// The name of the location.
    pub name: String,
    /// `host:port`, where the host is a name, an IPv4 address or a bracketed IPv6 address; or
    /// `unix:` and the path of a [Unix socket](crate::unix_socket_path).
    pub address: String,
    /// Whether the location runs no process of the specification.
    pub external: bool,
    /// The span at which the name is declared.
    pub span: Span,
}

/// A location that signs messages.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Signer {
    /// The name of the location.
    pub name: String,
    /// Its Ed25519 public key, as RFC 8032 encodes it. Only a node can check that it is valid.
    pub key: [u8; 32],
    /// The span of the key in the file.
    pub span: Span,
}

/// The locations of a configuration. All names refer to declared locations and groups.
#[derive(Clone, Debug, Default)]
pub struct Places {
    /// The format of the configuration file.
    pub format: Format,
    /// The locations, in the order of the file. Nodes start in this order.
    pub locations: Vec<Location>,
    /// The groups, in the order of the file. In TOML, only external locations form a group.
    pub groups: Vec<Group>,
    /// The connected pairs of groups. Nothing uses them: nodes connect when they send.
    pub connections: Vec<Connection>,
    /// The locations that sign messages, in the order of the file.
    pub signers: Vec<Signer>,
    /// All declared locations, even those with an invalid address. An external location maps to the
    /// span that declares it external.
    known: BTreeMap<String, Option<Span>>,
}

impl Places {
    /// Resolves the locations, groups and signers of `document`, and returns them with any
    /// diagnostics.
    pub fn resolve(document: &Document) -> (Self, Vec<Diagnostic>) {
        let places = Self { format: document.format, ..Self::default() };
        let mut resolver = Resolver { places, found: Vec::new() };
        resolver.resolve_locations(document);
        resolver.resolve_groups(document);
        if !document.groups_unread {
            resolver.resolve_connections(document);
        }
        resolver.resolve_signers(document);
        let unknown =
            document.retired.iter().filter_map(|name| resolver.places.undeclared_error(name));
        resolver.found.extend(unknown);
        (resolver.places, resolver.found)
    }

    /// Iterates over the names of all declared locations, even those with an invalid address.
    pub fn names(&self) -> impl Iterator<Item = &str> {
        self.known.keys().map(String::as_str)
    }

    /// Whether a location is declared.
    pub fn contains(&self, name: &str) -> bool {
        self.known.contains_key(name)
    }

    /// Returns the span that declares the location `name` external, or `None` if it is not
    /// external.
    pub fn external_span(&self, name: &str) -> Option<Span> {
        self.known.get(name).copied().flatten()
    }

    /// Declares the location `name`, so that it is not reported as unknown again.
    pub fn declare(&mut self, name: &str) {
        self.known.entry(name.to_owned()).or_default();
    }

    /// Returns an "unknown location" error if `word` does not name a declared location.
    pub fn undeclared_error(&self, word: &Word) -> Option<Diagnostic> {
        let Word { text: name, span } = word;
        if self.known.contains_key(name) {
            return None;
        }
        let help = match evc_base::closest_name(name, self.known.keys()) {
            Some(similar) => format!("did you mean `{similar}`?"),
            None => self.declaration_hint(name),
        };
        let message = format!("unknown location `{name}`");
        let found = Diagnostic::error(codes::UNKNOWN_LOCATION, *span, message);
        Some(found.here("no location has this name").help(help))
    }

    /// Returns a hint on how to declare the location `name` in this file format.
    pub fn declaration_hint(&self, name: &str) -> String {
        match self.format {
            Format::Toml => {
                format!("add it under `[locations]`, as in `{name} = \"127.0.0.1:7000\"`")
            }
            Format::Emlc => {
                format!("add it to a group of locations, as in `{name} : 127.0.0.1 7000`")
            }
        }
    }

    /// Returns an error if a message is marked as signed, at the span `signed`, but no external
    /// location is a signer. A configuration without any signers is exempt: it can only be used for
    /// simulations, which accept such a message.
    pub fn unsignable_error(&self, signed: Option<Span>) -> Option<Diagnostic> {
        let signs = |name: &str| self.signers.iter().any(|signer| signer.name == name);
        let mut external = self.locations.iter().filter(|location| location.external);
        let span = signed?;
        if self.signers.is_empty() || external.any(|location| signs(&location.name)) {
            return None;
        }
        let text = "no location could have signed this message";
        let found = Diagnostic::error(codes::BAD_SIGNATURE, span, text);
        Some(found.here("no external location is in `[signers]`").help(
            "make a key for the client that sends it, with `evc keys`, or leave out `signed`",
        ))
    }
}

struct Resolver {
    places: Places,
    found: Vec<Diagnostic>,
}

impl Resolver {
    /// Returns whether `word` names a declared location, and reports an error if it does not.
    fn check_location_declared(&mut self, word: &Word) -> bool {
        let error = self.places.undeclared_error(word);
        let is_known = error.is_none();
        self.found.extend(error);
        is_known
    }

    /// Reports `message` for a duplicate at the span `second`, with a label at the `first`
    /// occurrence.
    fn report_duplicate(&mut self, second: Span, first: Span, message: String) {
        let found = Diagnostic::error(codes::CONFIG_SYNTAX, second, message).here("the second");
        self.found.push(found.label(first, "the first").help("remove one of the two"));
    }

    /// Declares the locations of `document`, and reports invalid or duplicate names and addresses.
    fn resolve_locations(&mut self, document: &Document) {
        let mut addresses: BTreeMap<&str, Span> = BTreeMap::new();
        let mut names: BTreeMap<&str, Span> = BTreeMap::new();
        for location in &document.locations {
            let Word { text: name, span } = &location.name;
            if name.is_empty() || name.len() > NAME_BYTES_MAX {
                let message = "this is not a valid location name";
                let found = Diagnostic::error(codes::CONFIG_SYNTAX, *span, message);
                let found = found.here(format!("empty or longer than {NAME_BYTES_MAX} bytes"));
                self.found.push(found.help("give the location a short name, such as `n1`"));
            }
            if let Some(first) = names.get(name.as_str()) {
                self.report_duplicate(
                    *span,
                    *first,
                    format!("two locations have the name `{name}`"),
                );
                continue;
            }
            names.insert(name, *span);
            self.places.declare(name);
            if let Some(address) = &location.address
                && self.check_address(name, address, &mut addresses)
            {
                let name = name.clone();
                let address = address.text.clone();
                let location = Location { name, address, external: false, span: *span };
                self.places.locations.push(location);
            }
        }
    }

    /// Returns whether the `address` of the location `name` is valid and not yet in `addresses`,
    /// and adds it there if so. Otherwise reports an error.
    fn check_address<'d>(
        &mut self,
        name: &str,
        address: &'d Word,
        addresses: &mut BTreeMap<&'d str, Span>,
    ) -> bool {
        let Word { text, span } = address;
        if let Some(Fault { here, help }) = address::syntax_error(text) {
            let message = format!("the address of `{name}` cannot be read");
            let found = Diagnostic::error(codes::BAD_ADDRESS, *span, message);
            self.found.push(match self.places.format {
                Format::Toml => found.here(here).help(help),
                Format::Emlc => found
                    .here("not a host and a port")
                    .help("a port is a number from 1 to 65535, as in `127.0.0.1 7001`"),
            });
            return false;
        }
        if let Some(first) = addresses.get(text.as_str()) {
            let message = format!("two locations have the address `{text}`");
            let found = Diagnostic::error(codes::BAD_ADDRESS, *span, message).here("the second");
            let help = match address::unix_socket_path(text) {
                Some(_) => "give one of the two another path",
                None => "give one of the two another port",
            };
            self.found.push(found.label(*first, "the first").help(help));
            return false;
        }
        addresses.insert(text, *span);
        true
    }

    /// Adds the groups of `document`, marks the external locations, and reports unknown members and
    /// duplicates.
    fn resolve_groups(&mut self, document: &Document) {
        let mut names: BTreeMap<&str, Span> = BTreeMap::new();
        for group in &document.groups {
            let Word { text: name, span } = &group.name;
            if let Some(first) = names.get(name.as_str()) {
                self.report_duplicate(*span, *first, format!("two groups have the name `{name}`"));
            } else {
                names.insert(name, *span);
            }
            let mut members: Vec<Word> = Vec::new();
            for member in &group.members {
                if !self.check_location_declared(member) {
                    continue;
                }
                match members.iter().find(|other| other.text == member.text) {
                    // In this format, a repeated name in a group is already reported as a repeated
                    // declaration.
                    Some(_) if document.format == Format::Emlc => {}
                    Some(first) => {
                        let message = format!("`{}` is in the group twice", member.text);
                        self.report_duplicate(member.span, first.span, message);
                    }
                    None => members.push(member.clone()),
                }
            }
            if group.external {
                for member in &members {
                    self.mark_external(member);
                }
            }
            let name = group.name.clone();
            let external = group.external;
            self.places.groups.push(Group { name, external, members });
        }
    }

    /// Marks the location `member` as external.
    fn mark_external(&mut self, member: &Word) {
        self.places.known.insert(member.text.clone(), Some(member.span));
        let mut locations = self.places.locations.iter_mut();
        if let Some(location) = locations.find(|location| location.name == member.text) {
            location.external = true;
        }
    }

    fn resolve_connections(&mut self, document: &Document) {
        for connection in &document.connections {
            let ends = [&connection.from, &connection.to].map(|end| self.check_group_declared(end));
            if ends == [true, true] {
                self.places.connections.push(connection.clone());
            }
        }
    }

    /// Returns whether `end` names a declared group, and reports an error if it does not.
    fn check_group_declared(&mut self, end: &Word) -> bool {
        let groups = &self.places.groups;
        let Word { text: name, span } = end;
        if groups.iter().any(|group| group.name.text == *name) {
            return true;
        }
        let has_it = |group: &&Group| group.members.iter().any(|member| member.text == *name);
        let found = match groups.iter().find(has_it) {
            Some(group) => {
                let message = format!("`{name}` is a location: connections join groups");
                Diagnostic::error(codes::BAD_CONNECTION, *span, message)
                    .here("a location")
                    .help(format!("write its group, `{}`", group.name.text))
            }
            None => {
                let known = groups.iter().map(|group| &group.name.text);
                let help = match evc_base::closest_name(name, known) {
                    Some(similar) => format!("did you mean `{similar}`?"),
                    None => format!("declare its locations after `%locations {name}`"),
                };
                let message = format!("unknown group `{name}`");
                let found = Diagnostic::error(codes::BAD_CONNECTION, *span, message);
                found.here("no group has this name").help(help)
            }
        };
        self.found.push(found);
        false
    }

    /// Parses the public key of each signer in `document`, and reports unknown locations and
    /// malformed keys.
    fn resolve_signers(&mut self, document: &Document) {
        for (name, key) in &document.signers {
            if !self.check_location_declared(name) {
                continue;
            }
            let name = name.text.clone();
            let span = key.span;
            if let Some(key) = parse_hex_key(&key.text) {
                self.places.signers.push(Signer { name, key, span });
                continue;
            }
            let message = format!("the key of `{name}` cannot be read");
            let found = Diagnostic::error(codes::BAD_SIGNATURE, span, message);
            let found = found.here("not a public key in 64 hexadecimal digits");
            self.found.push(found.help("`evc keys` makes keys and prints this table"));
        }
    }
}

/// Parses a key of 64 hexadecimal `digits` into its 32 bytes.
fn parse_hex_key(digits: &str) -> Option<[u8; 32]> {
    let mut bytes = [0; 32];
    if digits.len() != 2 * bytes.len() || !digits.bytes().all(|byte| byte.is_ascii_hexdigit()) {
        return None;
    }
    for (index, byte) in bytes.iter_mut().enumerate() {
        *byte = u8::from_str_radix(digits.get(2 * index..2 * index + 2)?, 16).ok()?;
    }
    Some(bytes)
}
