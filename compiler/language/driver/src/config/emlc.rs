//! Parses configurations in the format of EventML's tools into a [`Document`].
//!
//! The grammar is that of EventML's tools (`configuration.md` of the manual), including the older
//! format whose only section of locations has no name. It is more permissive in two respects:
//! sections may come in any order, and values may be any evml expression. A value ends before the
//! next `name :` outside brackets, or before the next section.

mod lexer;

use std::ops::Range;

use evc_base::{Diagnostic, FileId, Span, codes};
use evc_config::{
    Connection, Content, Declared, Document, Format, Given, Group, Header, Message, Parameter,
    Text, Word,
};
use lexer::{Sort, Token, Words, tokenise};

/// The help text that lists the sections of a configuration.
const PARTS: &str = "the parts are `%locations`, `%connections`, `%parameters` and `%messages`";

/// The keywords that begin sections.
const SECTIONS: [&str; 4] = ["%locations", "%connections", "%parameters", "%messages"];

/// The name of the parameter that gives the types of the headers to EventML's simulator. The
/// compiler already knows these types, so it ignores the parameter.
const HEADER_TYPES: &str = "mf";

/// Parses the `.emlc` configuration `text`, and returns the document and the syntax errors.
pub(super) fn read(file: FileId, text: &str) -> (Document, Vec<Diagnostic>) {
    let mut parser = Parser::new(file, text);
    while !parser.at_end() {
        parser.parse_section();
    }
    (parser.document, parser.found)
}

/// Parses the message file `text`, and returns the document and the syntax errors.
pub(super) fn read_messages(file: FileId, text: &str) -> (Document, Vec<Diagnostic>) {
    let mut parser = Parser::new(file, text);
    if parser.peek().is("(") {
        let message = parser.parse_message(None);
        parser.document.messages.extend(message);
        if !parser.at_end() {
            let what = "a message without a destination must be the only one";
            parser.report_unexpected(what, "write `destination : ` before each message");
        }
    } else {
        parser.parse_messages();
        if !parser.at_end() {
            let here = parser.peek().text.to_owned();
            let help = format!("a file with `{here}` begins with `%locations`");
            parser.report_unexpected("a message file has no parts", &help);
        }
    }
    (parser.document, parser.found)
}

struct Parser<'t> {
    file: FileId,
    text: &'t str,
    words: Words<'t>,
    next: usize,
    document: Document,
    found: Vec<Diagnostic>,
}

impl<'t> Parser<'t> {
    fn new(file: FileId, text: &'t str) -> Self {
        let document = Document::new(Format::Emlc, Span::new(file, 0, 0));
        Self { file, text, words: tokenise(text), next: 0, document, found: Vec::new() }
    }

    /// Returns the token `further` positions ahead without consuming it, or the end token.
    fn peek_ahead(&self, further: usize) -> &Token<'t> {
        let token = self.words.tokens.get(self.next + further);
        token.or(self.words.tokens.last()).expect("there is always a word for the end")
    }

    fn peek(&self) -> &Token<'t> {
        self.peek_ahead(0)
    }

    fn take(&mut self) -> Token<'t> {
        let token = self.peek().clone();
        self.next += 1;
        token
    }

    fn at_end(&self) -> bool {
        self.peek().sort == Sort::End
    }

    /// Returns whether the next token starts a new section or is the end of the file.
    fn at_section_end(&self) -> bool {
        matches!(self.peek().sort, Sort::Section | Sort::End)
    }

    /// Returns whether the next tokens are `name :`, which start an entry.
    fn at_entry(&self) -> bool {
        self.peek().sort == Sort::Name && self.peek_ahead(1).is(":")
    }

    /// Consumes the next token if it is `symbol`, and returns whether it did.
    fn accept(&mut self, symbol: &str) -> bool {
        let found = self.peek().is(symbol);
        self.next += usize::from(found);
        found
    }

    fn span(&self, range: Range<usize>) -> Span {
        Span::new(self.file, range.start as u32, range.end as u32)
    }

    /// Converts `token` to a `Word` with its source span.
    fn token_to_word(&self, token: &Token<'_>) -> Word {
        Word { text: token.text.into(), span: self.span(token.range()) }
    }

    /// Consumes and returns the next token if it is a name.
    fn accept_name(&mut self) -> Option<Word> {
        let token = self.peek();
        (token.sort == Sort::Name).then(|| {
            let token = self.take();
            self.token_to_word(&token)
        })
    }

    /// Reports a syntax error at the next token.
    fn report_unexpected(&mut self, message: &str, help: &str) {
        let token = self.peek();
        let here = match token.sort {
            Sort::End => "the end of the text".to_owned(),
            _ => "unexpected here".to_owned(),
        };
        let span = self.span(token.range());
        self.report_syntax_error(span, message, &here, help);
    }

    fn report_syntax_error(&mut self, span: Span, message: &str, here: &str, help: &str) {
        let found = Diagnostic::error(codes::CONFIG_SYNTAX, span, message).here(here).help(help);
        self.found.push(found);
    }

    /// Skips tokens up to the next `name :` or section, to recover from an error.
    fn skip_to_next_entry(&mut self) {
        while !self.at_section_end() && !self.at_entry() {
            self.next += 1;
        }
    }

    /// Reports and skips the tokens before the first section heading, which start at `head`.
    /// Entries that look like locations are still declared.
    fn recover_missing_heading(&mut self, head: &Token<'t>) {
        const MESSAGE: &str = "this is a message file, which goes with a configuration";
        let is_entry = self.at_entry();
        let is_message = if is_entry { self.peek_ahead(2).is("(") } else { head.is("(") };
        let help = match (is_message, is_entry) {
            (true, _) => MESSAGE,
            (false, true) => "write `%locations` and the name of a group above the locations",
            (false, false) => PARTS,
        };
        self.report_unexpected("a configuration begins with `%locations`", help);
        if is_entry && !is_message {
            self.document.groups_unread = true;
            self.parse_unnamed_groups(head);
        }
        while !self.at_section_end() {
            self.next += 1;
        }
        // If the file is not a configuration at all, missing parameters are not reported.
        self.document.parameters_unread = self.at_end();
    }

    /// Parses one section with its heading, such as `%parameters`.
    fn parse_section(&mut self) {
        let head = self.peek().clone();
        if head.sort != Sort::Section {
            self.recover_missing_heading(&head);
            return;
        }
        self.next += 1;
        match head.text {
            "%locations" => self.parse_locations(&head),
            "%connections" => self.parse_connections(),
            "%parameters" => {
                self.document.parameters_at = self.span(head.range());
                self.document.has_parameters = true;
                self.parse_parameters();
            }
            "%messages" => {
                self.parse_messages();
                self.expect_section_end(
                    "a message is written `destination : (header, type, body)`",
                );
            }
            other => {
                let known = SECTIONS;
                let help = match evc_base::closest_name(other, known.iter()) {
                    Some(similar) => format!("did you mean `{similar}`?"),
                    None => PARTS.to_owned(),
                };
                let message = format!("a configuration has no part `{other}`");
                self.report_syntax_error(self.span(head.range()), &message, "unknown", &help);
                while !self.at_section_end() {
                    self.next += 1;
                }
            }
        }
    }

    /// Reports and skips any tokens that are left before the next section.
    fn expect_section_end(&mut self, help: &str) {
        if !self.at_section_end() {
            self.report_unexpected("unexpected text in this part of the configuration", help);
            while !self.at_section_end() {
                self.next += 1;
            }
        }
    }

    /// Parses a `%locations` section: one named group, or the two unnamed groups of the older
    /// format.
    fn parse_locations(&mut self, head: &Token<'t>) {
        if self.at_entry() {
            self.parse_unnamed_groups(head);
            return;
        }
        let external = self.accept("external");
        let Some(name) = self.accept_name() else {
            let help = "write the name of the group, as in `%locations nodes`";
            self.report_unexpected("a group of locations needs a name", help);
            self.document.groups_unread = true;
            self.skip_to_next_entry();
            self.parse_group_members();
            return;
        };
        let members = self.parse_group_members();
        self.document.groups.push(Group { name, external, members });
    }

    /// Parses a `%locations` section in the older format: the internal locations, then optionally
    /// `and` and the external locations.
    fn parse_unnamed_groups(&mut self, head: &Token<'t>) {
        let group = |name: &str, span, external, members| Group {
            name: Word { text: name.into(), span },
            external,
            members,
        };
        let span = self.span(head.range());
        let members = self.parse_group_members();
        self.document.groups.push(group("internal", span, false, members));
        if self.peek().is("and") {
            let and = self.take();
            self.accept("external");
            let members = self.parse_group_members();
            let span = self.span(and.range());
            self.document.groups.push(group("clients", span, true, members));
        }
    }

    /// Parses the `name : host port` entries of one group, declares the locations and returns their
    /// names.
    fn parse_group_members(&mut self) -> Vec<Word> {
        const FORM: &str = "a location is written `name : host port`, as in `n1 : 127.0.0.1 7001`";
        let mut members = Vec::new();
        while !self.at_section_end() && !self.peek().is("and") {
            let token = self.peek().clone();
            let name = self.token_to_word(&token);
            let address = if self.at_entry() {
                self.next += 2;
                self.parse_address(&name.text)
            } else {
                self.report_unexpected("this is not a location", FORM);
                self.next += 1;
                self.skip_to_next_entry();
                None
            };
            // A name without a colon still declares the location, to avoid further errors.
            if token.sort == Sort::Name {
                members.push(name.clone());
                self.document.locations.push(Declared { name, address });
            }
        }
        if members.is_empty() {
            self.report_unexpected("a group needs a location", FORM);
        }
        members
    }

    /// Parses `host port` and returns it as `host:port`. Returns `None` after reporting an error.
    fn parse_address(&mut self, name: &str) -> Option<Word> {
        let start = self.peek().start;
        let host = self.parse_host();
        let (Some(host), Sort::Number) = (host, self.peek().sort) else {
            self.report_bad_address(name, start);
            return None;
        };
        let port = self.take();
        let text = format!("{host}:{}", port.text);
        Some(Word { text, span: self.span(start..port.range().end) })
    }

    /// Reports that no valid address follows `name :`, and skips to the next entry.
    fn report_bad_address(&mut self, name: &str, start: usize) {
        let is_cut = self.at_section_end() || self.at_entry();
        let before = self.words.tokens.get(..self.next).unwrap_or(&[]).last();
        let end = match before {
            Some(before) if is_cut => before.range().end,
            _ => self.peek().range().end,
        };
        let span = self.span(start.min(end)..end);
        let message = format!("the address of `{name}` cannot be read");
        let found = Diagnostic::error(codes::BAD_ADDRESS, span, message);
        let here = if is_cut { "no port" } else { "not a host and a port" };
        let help = format!("a host and a port follow the colon: `{name} : 127.0.0.1 7001`");
        self.found.push(found.here(here).help(help));
        self.skip_to_next_entry();
    }

    /// Parses a host name or an IPv4 address, whose parts are joined by dots without spaces.
    fn parse_host(&mut self) -> Option<&'t str> {
        let is_part = |token: &Token<'_>| matches!(token.sort, Sort::Name | Sort::Number);
        // A number alone is the port, and a name before a colon begins the next location.
        if !is_part(self.peek()) || self.at_entry() {
            return None;
        }
        let start = self.peek().start;
        let mut end = self.take().range().end;
        while self.peek().is(".") && self.peek().start == end && is_part(self.peek_ahead(1)) {
            self.next += 1;
            end = self.take().range().end;
        }
        self.text.get(start..end)
    }

    /// Parses the `from -> to` entries of a `%connections` section.
    fn parse_connections(&mut self) {
        const FORM: &str = "a connection is written `group -> group`";
        while !self.at_section_end() {
            let from = self.accept_name();
            let arrow = from.is_some() && self.accept("->");
            let to = if arrow { self.accept_name() } else { None };
            if let (Some(from), Some(to)) = (from, to) {
                self.document.connections.push(Connection { from, to });
                continue;
            }
            self.report_unexpected("this is not a connection", FORM);
            let is_next =
                |token: &Self| token.peek().sort == Sort::Name && token.peek_ahead(1).is("->");
            self.next += usize::from(!self.at_section_end());
            while !self.at_section_end() && !is_next(self) {
                self.next += 1;
            }
        }
    }

    /// Parses the entries of a `%parameters` section, each `name : TYPE(type)` or
    /// `name : expression`.
    fn parse_parameters(&mut self) {
        while !self.at_section_end() {
            if !self.at_entry() {
                let help = "a parameter is written `name : value`";
                self.report_unexpected("this is not a parameter", help);
                self.next += 1;
                self.skip_to_next_entry();
                continue;
            }
            let name = self.take();
            let name = self.token_to_word(&name);
            let colon = self.take().range();
            let range = self.take_value_tokens();
            if name.text == HEADER_TYPES {
                continue;
            }
            let given = if range.is_empty() {
                let message = format!("`{}` has no value", name.text);
                let span = self.span(colon);
                self.report_syntax_error(
                    span,
                    &message,
                    "expected a value after this colon",
                    "write a value after the colon",
                );
                Given::Unread
            } else {
                self.classify_value(range)
            };
            self.document.parameters.push(Parameter { name, given });
        }
    }

    /// Consumes the tokens of a parameter's value, up to the next entry or section, and returns
    /// their indices.
    fn take_value_tokens(&mut self) -> Range<usize> {
        let start = self.next;
        let mut depth = 0_usize;
        while !self.at_section_end() {
            // `\x : T. …` is a function, not the parameter `x`.
            let before = self.words.tokens.get(start..self.next).unwrap_or(&[]).last();
            let is_bound = before.is_some_and(|before| before.is("\\"));
            if depth == 0 && self.at_entry() && !is_bound {
                break;
            }
            match self.take().text {
                "(" | "[" | "{" | "let" | "letrec" => depth += 1,
                ")" | "]" | "}" | "in" => depth = depth.saturating_sub(1),
                _ => {}
            }
        }
        start..self.next
    }

    /// Classifies the tokens in `range` as a type, `TYPE(…)`, or as an expression. Reports a
    /// malformed `TYPE`.
    fn classify_value(&mut self, range: Range<usize>) -> Given {
        let tokens = self.words.tokens.get(range.clone()).unwrap_or(&[]);
        match tokens {
            [form, open, inside @ .., close]
                if form.is("TYPE") && open.is("(") && close.is(")") && !inside.is_empty() =>
            {
                Given::Type(self.text_of_tokens(range.start + 2..range.end - 1))
            }
            [form, ..] if form.is("TYPE") => {
                let whole = self.text_of_tokens(range).span();
                let help = "a type is given as in `T : TYPE(Int)`";
                self.report_syntax_error(whole, "this is not a type", "not `TYPE(…)`", help);
                Given::Unread
            }
            _ => Given::Expr(self.text_of_tokens(range)),
        }
    }

    /// Returns the source text of the tokens with the indices `words`, with comments replaced by
    /// spaces.
    fn text_of_tokens(&self, words: Range<usize>) -> Text {
        let tokens = self.words.tokens.get(words).unwrap_or(&[]);
        let start = tokens.first().map_or(self.peek().start, |first| first.start);
        let end = tokens.last().map_or(start, |last| last.range().end);
        let mut text = String::new();
        let mut at = start;
        for comment in self.words.comments.iter().filter(|c| c.start >= start && c.end <= end) {
            text.push_str(self.text.get(at..comment.start).unwrap_or(""));
            text.extend(std::iter::repeat_n(' ', comment.len()));
            at = comment.end;
        }
        text.push_str(self.text.get(at..end).unwrap_or(""));
        Text::new(self.file, text, (start..=end).collect(), start)
    }

    /// Parses message entries up to the next section, each `destination : (header, type, body)` or
    /// `destination : ()`.
    fn parse_messages(&mut self) {
        const FORM: &str = "a message is written `destination : (header, type, body)`";
        while !self.at_section_end() {
            if !self.at_entry() {
                self.report_unexpected("this is not a message", FORM);
                self.next += 1;
                self.skip_to_next_entry();
                continue;
            }
            let to = self.take();
            let to = self.token_to_word(&to);
            self.next += 1;
            if !self.peek().is("(") {
                self.report_unexpected("this is not a message", FORM);
                self.skip_to_next_entry();
                continue;
            }
            let message = self.parse_message(Some(to));
            self.document.messages.extend(message);
            if !self.at_section_end() && !self.at_entry() {
                self.report_unexpected("this is not a message", FORM);
                self.skip_to_next_entry();
            }
        }
    }

    /// Parses `(header, type, body)` or `()` as a message to the destination `to`. Returns `None`
    /// after reporting an error.
    fn parse_message(&mut self, to: Option<Word>) -> Option<Message> {
        let open = self.take();
        if let Some(span) = self.unclosed_token_list_span() {
            let help = "write two backquotes after its last token, as in ``tick``";
            self.report_syntax_error(span, "this header is not closed", "ends with the line", help);
            self.skip_to_next_entry();
            return None;
        }
        let Some(parts) = self.take_comma_separated() else {
            let span = self.span(open.range());
            let help = "write `)` after the body";
            self.report_syntax_error(span, "this parenthesis is not closed", "opened here", help);
            return None;
        };
        let end = self.words.tokens.get(self.next - 1).map_or(open.start, |t| t.range().end);
        let start = to.as_ref().map_or(open.start, |to| to.span.start as usize);
        let span = self.span(start..end);
        let content = match &parts[..] {
            [] => Content::Empty,
            [header, ty, rest @ .., last] => {
                // The body is everything after the second comma. Pairs are written in parentheses,
                // but a tuple without them is unambiguous here.
                let body = rest.first().unwrap_or(last).start..last.end;
                Content::Full {
                    header: self.parse_header(header.clone()),
                    ty: Some(self.text_of_tokens(ty.clone())),
                    value: Some(self.text_of_tokens(body)),
                }
            }
            _ => {
                let help = "write the header, the type of the body and the body, as in \
                            (``tick``, Int, 4)";
                self.report_syntax_error(
                    span,
                    "a message must have three parts",
                    "not three parts",
                    help,
                );
                return None;
            }
        };
        Some(Message { span, to, content, signed: None, at: None })
    }

    /// Consumes the tokens up to the closing parenthesis, and returns their index ranges split at
    /// top-level commas. Returns `None` if the parenthesis is missing.
    fn take_comma_separated(&mut self) -> Option<Vec<Range<usize>>> {
        let mut parts = Vec::new();
        let mut start = self.next;
        let mut depth = 0_usize;
        while !self.at_section_end() {
            let token = self.take();
            match token.text {
                "(" | "[" | "{" => depth += 1,
                ")" if depth == 0 => {
                    if !parts.is_empty() || start < self.next - 1 {
                        parts.push(start..self.next - 1);
                    }
                    return Some(parts);
                }
                ")" | "]" | "}" => depth = depth.saturating_sub(1),
                "," if depth == 0 => {
                    parts.push(start..self.next - 1);
                    start = self.next;
                }
                _ => {}
            }
        }
        None
    }

    /// If the next token is a token list that is not closed on its line, returns its span.
    fn unclosed_token_list_span(&self) -> Option<Span> {
        let token = self.peek();
        let is_closed = token.text.len() >= 4 && token.text.ends_with("``");
        (token.sort == Sort::Tokens && !is_closed).then(|| self.span(token.range()))
    }

    /// Parses the tokens with the indices `words` as a header. Reports an error unless they are one
    /// literal token list.
    fn parse_header(&mut self, words: Range<usize>) -> Option<Header> {
        let text = self.text_of_tokens(words.clone());
        let span = text.span();
        let literal = match self.words.tokens.get(words).unwrap_or(&[]) {
            [only] if only.sort == Sort::Tokens => {
                only.text.strip_prefix("``").and_then(|text| text.strip_suffix("``"))
            }
            _ => None,
        };
        let Some(literal) = literal else {
            let help = "write the tokens of the header as in ``tick``";
            self.report_syntax_error(span, "this is not a header", "not a list of tokens", help);
            return None;
        };
        let tokens = literal.split_whitespace().map(str::to_owned).collect();
        Some(Header { tokens, span })
    }
}
