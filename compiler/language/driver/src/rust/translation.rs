//! Translates the arguments of `event_class!` to evml source text, and records where each piece of
//! it comes from.
//!
//! Data directories contain a digest of the tokens of this text. So the spaces between the pieces
//! of a valid specification must never change: `n-1` is always written as `n - 1`, and `~1` as
//! `~ 1`. Each piece is put on the line of its Rust token, because the parser recovers from errors
//! by lines.

use std::collections::BTreeSet;

use evc_base::{Embedding, codes};

use super::spelling;
use super::string::{self, Character};
use super::token::{Kind, Mistake, Place, Token, begins_with, tree_lengths};
use crate::library::library_names;

/// In evml, a run of these characters is one token.
const OPERATOR_CHARACTERS: &str = r":+@!%&$#/<=?\~^|>*-";

/// Joins the `characters` of a string literal into evml source text, and records the origin of each
/// in `embedding`.
pub fn translate_string(characters: &[Character], embedding: &mut Embedding) -> String {
    let mut text = String::new();
    for Character { value, place } in characters {
        let start = text.len() as u32;
        text.push(*value);
        embedding.push(start..text.len() as u32, place.clone());
    }
    text
}

/// Translates the Rust `tokens` to evml source text, and records the origin of each piece in
/// `embedding`. `processes` are the names of the processes in the files that the tokens include.
///
/// # Errors
/// All tokens that stand for nothing in evml.
pub fn translate_tokens(
    tokens: &[Token],
    processes: BTreeSet<String>,
    embedding: &mut Embedding,
) -> Result<String, Vec<Mistake>> {
    let Writer { pieces, mistakes, .. } = Writer::from_tokens(tokens, processes);
    if mistakes.is_empty() { Ok(join_pieces(pieces, embedding)) } else { Err(mistakes) }
}

/// Like [`translate_tokens`], but omits the tokens that have no translation instead of failing.
pub fn translate_valid_tokens(tokens: &[Token], embedding: &mut Embedding) -> String {
    join_pieces(Writer::from_tokens(tokens, BTreeSet::new()).pieces, embedding)
}

/// A piece of the generated evml text, with the source range of its Rust tokens.
struct Piece {
    text: String,
    place: Place,
    gap: Gap,
}

/// The separator that precedes a piece of the generated text.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Gap {
    /// A space or line breaks.
    Space,
    /// No separator.
    None,
    /// The piece is a number after `-`. It is preceded by a space if the `-` is an operator and not
    /// a sign.
    AfterMinus,
}

/// Joins `pieces` into the evml text, and records the origin of each in `embedding`. Decides for
/// each `-` before a number whether it is a sign or an operator.
fn join_pieces(mut pieces: Vec<Piece>, embedding: &mut Embedding) -> String {
    if pieces.iter().any(|piece| piece.gap == Gap::AfterMinus) {
        let (draft, starts) = lay_out(&pieces);
        let signs = evc_syntax::negative_sign_offsets(&draft);
        for (piece, start) in pieces.iter_mut().zip(starts) {
            if piece.gap == Gap::AfterMinus && !signs.contains(&(start - 1)) {
                piece.gap = Gap::Space;
            }
        }
    }
    let (text, starts) = lay_out(&pieces);
    for (piece, start) in pieces.into_iter().zip(starts) {
        embedding.push(start..start + piece.text.len() as u32, piece.place);
    }
    text
}

/// Concatenates `pieces` with their separators, each on the line of its Rust token. Returns the
/// text and the offset of each piece.
fn lay_out(pieces: &[Piece]) -> (String, Vec<u32>) {
    let mut text = String::new();
    let mut starts = Vec::new();
    let mut line = 1;
    for piece in pieces {
        if piece.gap == Gap::Space && line < piece.place.start.line {
            text.extend(std::iter::repeat_n('\n', (piece.place.start.line - line) as usize));
            line = piece.place.start.line;
        } else if piece.gap == Gap::Space && !text.is_empty() {
            text.push(' ');
        }
        starts.push(text.len() as u32);
        text.push_str(&piece.text);
        line += piece.text.matches('\n').count() as u32;
    }
    (text, starts)
}

/// Translates Rust tokens, one after the other, into pieces of evml text.
struct Writer {
    pieces: Vec<Piece>,
    /// The separator to put before the next piece.
    gap: Gap,
    /// The names of the processes that have been included or declared so far.
    processes: BTreeSet<String>,
    /// Whether the last name belongs to an `import`.
    is_importing: bool,
    /// The names that have been imported so far.
    imported: BTreeSet<String>,
    mistakes: Vec<Mistake>,
}

impl Writer {
    /// Translates all `tokens` and returns the writer with the resulting pieces and errors.
    fn from_tokens(tokens: &[Token], processes: BTreeSet<String>) -> Self {
        let mut writer = Self {
            pieces: Vec::new(),
            gap: Gap::Space,
            processes,
            is_importing: false,
            imported: BTreeSet::new(),
            mistakes: Vec::new(),
        };
        let lengths = tree_lengths(tokens);
        let mut index = 0;
        while index < tokens.len() {
            let (before, rest) = tokens.split_at(index);
            index += match (before, rest) {
                ([.., record], [dot, field, ..]) if is_field_access(record, dot, field) => {
                    writer.write_attached(".", &dot.place);
                    writer.gap = Gap::None;
                    1
                }
                _ => writer.write_construct(rest, lengths.split_at(index).1),
            };
        }
        writer
    }

    /// Translates the first construct of `tokens`, and returns the number of tokens that it
    /// consumed. `lengths` has the length of the token tree at each token.
    fn write_construct(&mut self, tokens: &[Token], lengths: &[usize]) -> usize {
        let (first, rest) = tokens.split_first().expect("a construct has a token");
        let tree = |index: usize| tokens.get(index..index + lengths.get(index)?);
        if documentation_line(tokens).is_some() {
            return self.write_documentation(tokens);
        }
        if let Some(count) = self.write_primed_name(tokens).or_else(|| self.write_file_name(tokens))
        {
            return count;
        }
        if let ("process", Some(name)) = (first.text.as_str(), rest.first()) {
            self.processes.insert(name.text.clone());
        }
        let is_quoted = begins_with(tokens, &["tok", "!"]) || begins_with(tokens, &["evml", "!"]);
        if is_quoted && let Some(group @ [_, _, ..]) = tree(2) {
            self.write_quoted(first, group);
            return 2 + group.len();
        }
        if begins_with(tokens, &["class", "*"]) {
            return self.write_replacing("class*", tokens, 2);
        }
        if begins_with(tokens, &["#", "!", "[", "doc", "="]) {
            let help = "write `// …`, or `/// …` before a declaration";
            self.report_error(&first.place, "evml has no inner documentation", help);
            return 2 + tree(2).expect("the bracket is there").len();
        }
        match first.kind {
            Kind::Name => self.write_name(first),
            Kind::Sign { is_joint } => self.write_sign(first, is_joint, rest),
            Kind::Literal => self.write_literal(first),
            Kind::Open => {
                return self.write_bracket(tokens, tree(0).expect("the bracket is there"));
            }
            Kind::Close => self.write_piece(&first.text, &first.place),
        }
        1
    }

    /// Appends a piece with the given `text`, preceded by the pending separator.
    fn write_piece(&mut self, text: &str, place: &Place) {
        let gap = std::mem::replace(&mut self.gap, Gap::Space);
        self.pieces.push(Piece { text: text.to_owned(), place: place.clone(), gap });
    }

    /// Appends a piece directly after the previous piece, without a space.
    fn write_attached(&mut self, text: &str, place: &Place) {
        self.gap = Gap::None;
        self.write_piece(text, place);
    }

    /// Appends `text` as one piece that replaces the first `count` of `tokens`, and returns
    /// `count`.
    fn write_replacing(&mut self, text: &str, tokens: &[Token], count: usize) -> usize {
        self.write_piece(text, &place_of(tokens.split_at(count).0));
        count
    }

    fn last_text(&self) -> &str {
        self.pieces.last().map_or("", |piece| &piece.text)
    }

    fn report_error(&mut self, place: &Place, message: &str, help: &str) {
        self.mistakes.push(Mistake::new(codes::BAD_MACRO_CALL, place, message, help));
    }

    /// Translates a name that evml writes with quotes: `m::'send` becomes `m''send`, and `P::state`
    /// becomes `P'state`. Returns the number of tokens consumed, or `None` if `tokens` start with
    /// no such name.
    fn write_primed_name(&mut self, tokens: &[Token]) -> Option<usize> {
        let (owner, rest) = tokens.split_first()?;
        if owner.kind != Kind::Name || !begins_with(rest, &[":", ":"]) {
            return None;
        }
        let owner = &owner.text;
        let member = rest.split_at(2).1;
        let name = |index| member.get(index).map(|token: &Token| token.text.as_str());
        match (name(0)?, name(1)) {
            ("'", Some(name @ ("send" | "broadcast"))) => {
                Some(self.write_replacing(&format!("{owner}''{name}"), tokens, 5))
            }
            // A type may be called `state`, but `memory` is a reserved word.
            ("state", _) if !self.processes.contains(owner) => None,
            (name @ ("state" | "memory"), _) => {
                Some(self.write_replacing(&format!("{owner}'{name}"), tokens, 4))
            }
            _ => None,
        }
    }

    /// Translates a hyphenated name after `include`, `specification` or `refines`, as in
    /// `include two-thirds`, where the hyphen cannot be a subtraction. Returns the number of tokens
    /// consumed.
    fn write_file_name(&mut self, tokens: &[Token]) -> Option<usize> {
        let (keyword, before) = self.pieces.split_last()?;
        let is_field = before.last().is_some_and(|piece| piece.text == ".");
        if is_field || !["specification", "include", "refines"].contains(&keyword.text.as_str()) {
            return None;
        }
        let mut count = 1;
        while let Some([left, hyphen, right]) = tokens.get(count - 1..count + 2)
            && hyphen.text == "-"
            && left.touches(hyphen)
            && hyphen.touches(right)
            && [left, right].iter().all(|word| word.text.starts_with(char::is_alphanumeric))
        {
            count += 2;
        }
        let (words, after) = tokens.split_at(count);
        // A function may be called `refines`.
        let is_declaration = keyword.text != "refines"
            || begins_with(after, &["where"])
            || begins_with(after, &["with"]);
        if count == 1 || !is_declaration {
            return None;
        }
        let name: String = words.iter().map(|word| word.text.as_str()).collect();
        Some(self.write_replacing(&name, tokens, count))
    }

    fn write_name(&mut self, Token { text, place, .. }: &Token) {
        if let Some(word) = text.strip_prefix("r#") {
            let help = format!("write `{word}`");
            self.report_error(place, "keywords of Rust are ordinary names here", &help);
        } else if text.len() > 1 && text.starts_with('_') {
            let help = "write `_` alone for an unused value";
            self.report_error(place, "a name in evml must begin with a letter", help);
        } else {
            let spelled = self.translate_name(text);
            self.write_piece(spelled, place);
        }
    }

    /// Returns the evml name for the next identifier `rust`, such as `bag-map` for `bag_map`, and
    /// keeps track of which names are imported.
    fn translate_name<'n>(&mut self, rust: &'n str) -> &'n str {
        let evml = spelling::evml_name(rust);
        self.is_importing =
            rust == "import" || self.is_importing && library_names().any(|name| name == evml);
        if self.is_importing {
            self.imported.insert(evml.to_owned());
        }
        let keeps_hyphen = || self.imported.contains(evml) || spelling::is_always_hyphenated(evml);
        if evml != rust && keeps_hyphen() { evml } else { rust }
    }

    /// Appends the punctuation character `sign`, and decides whether a space separates it from its
    /// neighbours.
    fn write_sign(&mut self, sign: &Token, is_joint: bool, rest: &[Token]) {
        let is_colon = sign.text == ":";
        let ends_path = is_colon && self.gap == Gap::None && self.last_text().ends_with(':');
        // `m::base` is one token of evml, but `op + ::Int` has three.
        let follows_operator = self.last_text().ends_with(|c| OPERATOR_CHARACTERS.contains(c));
        if is_colon && is_joint && begins_with(rest, &[":"]) && !follows_operator {
            self.gap = Gap::None;
        }
        self.write_piece(&sign.text, &sign.place);
        let number = rest.first().filter(|next| is_evml_number(&next.text) && sign.touches(next));
        self.gap = match (sign.text.as_str(), number) {
            _ if ends_path || is_joint => Gap::None,
            ("-", Some(_)) => Gap::AfterMinus,
            // The operator `~` negates only integers, and the minimum integer has no positive
            // counterpart.
            ("~", Some(number)) if !is_integer_in_range(&number.text) => Gap::None,
            _ => Gap::Space,
        };
    }

    fn write_literal(&mut self, literal: &Token) {
        let Token { text, place, .. } = literal;
        if let Some(value) = string::decode_literal(literal) {
            self.write_piece(&escape_and_quote(&value, '"'), place);
        } else if is_evml_number(text) {
            self.write_piece(text, place);
        } else if text.starts_with(|c: char| c.is_ascii_digit()) {
            let help = "write numbers as `1000`, `0xff` and `1.5e3`: without `_`, without a type, \
                        and reals with a point";
            self.report_error(place, &format!("`{text}` is not a number of evml"), help);
        } else {
            let help = "write a number, a string or a token: `7`, `\"text\"`, `tok!(\"name\")`";
            self.report_error(place, "evml has no such literal", help);
        }
    }

    /// Translates the opening bracket of `group`, with which `tokens` begin. `[set]` and `[map]`
    /// become single pieces, and `(* … *)` is an error. Returns the number of tokens consumed.
    fn write_bracket(&mut self, tokens: &[Token], group: &[Token]) -> usize {
        match group {
            [_, _, .., last, _] if begins_with(group, &["(", "*"]) && last.text == "*" => {
                let help = "write `// …` or `/* … */`, and `/// …` for documentation";
                self.report_error(
                    &place_of(group),
                    "the macro has only the comments of Rust",
                    help,
                );
                group.len()
            }
            // `[set]` and `[map]` are single tokens of evml, but `[ set ]` is a list.
            [open, word, close] if open.text == "[" && ["set", "map"].contains(&&*word.text) => {
                let is_tight = open.touches(word) && word.touches(close);
                let declares = matches!(tokens, [_, _, _, name, colon, ..]
                    if name.kind == Kind::Name && colon.text == ":");
                if is_tight || declares {
                    self.write_replacing(&format!("[{}]", word.text), tokens, 3)
                } else {
                    self.write_replacing("[", tokens, 1)
                }
            }
            [open, ..] => self.write_replacing(&open.text, tokens, 1),
            [] => unreachable!("a group has brackets"),
        }
    }

    /// Translates `tok!("a")` to an evml token and `evml!("…")` to its verbatim contents. Both
    /// express text that Rust's lexer rejects.
    fn write_quoted(&mut self, name: &Token, group: &[Token]) {
        let place = name.place.start..place_of(group).end;
        let value =
            if let [_, literal, _] = group { string::decode_literal(literal) } else { None };
        match value {
            Some(text) if name.text == "evml" => self.write_piece(&text, &place),
            Some(text) if !text.is_empty() => {
                self.write_piece(&escape_and_quote(&text, '`'), &place)
            }
            _ => {
                let help = "`tok!(\"name\")` is a token, and `evml!(r\"/\\\")` inserts text that \
                            Rust's syntax does not allow";
                self.report_error(&place, "expected a string", help);
            }
        }
    }

    /// Translates the doc comment lines at the start of `tokens` to one `(** … *)` comment. Returns
    /// the number of tokens consumed.
    fn write_documentation(&mut self, tokens: &[Token]) -> usize {
        let lines: Vec<_> = tokens.chunks(DOC_TOKENS).map_while(documentation_line).collect();
        for (index, (line, place)) in lines.iter().enumerate() {
            // Comments nest in evml, so the text must neither open nor close a comment.
            let line = line.replace("(*", "( *").replace("*)", "* )");
            let open = match index {
                0 if line.starts_with(')') => "(** ",
                0 => "(**",
                _ => "",
            };
            let close = if index + 1 == lines.len() { " *)" } else { "" };
            self.write_piece(&format!("{open}{line}{close}"), place);
        }
        lines.len() * DOC_TOKENS
    }
}

/// `#[doc = "text"]` has this many tokens.
const DOC_TOKENS: usize = 6;

/// If `tokens` begin with `#[doc = "text"]`, returns the text and the attribute's source range.
fn documentation_line(tokens: &[Token]) -> Option<(String, Place)> {
    let line @ [.., text, close] = tokens.get(..DOC_TOKENS)? else { return None };
    if !begins_with(line, &["#", "[", "doc", "="]) || close.kind != Kind::Close {
        return None;
    }
    Some((string::decode_literal(text)?, place_of(line)))
}

/// Returns the source range from the first to the last of `tokens`.
fn place_of(tokens: &[Token]) -> Place {
    let (first, last) = tokens.first().zip(tokens.last()).expect("a piece has a token");
    first.place.start..last.place.end
}

/// Returns whether the three tokens form a field access such as `s.term`. With a space around the
/// dot they are a list cons. A record that another macro has inserted may come from another line.
fn is_field_access(record: &Token, dot: &Token, field: &Token) -> bool {
    let is_record = matches!(record.kind, Kind::Name | Kind::Close) && !record.is_spaced_from(dot);
    (is_record || record.ends_fragment)
        && dot.text == "."
        && field.kind == Kind::Name
        && dot.touches(field)
}

/// Returns whether the Rust literal `text` is also a valid number in evml.
fn is_evml_number(text: &str) -> bool {
    if let Some(digits) = text.strip_prefix("0x") {
        return digits.chars().all(|c| c.is_ascii_hexdigit());
    }
    text.starts_with(|c: char| c.is_ascii_digit())
        && text.chars().all(|c| c.is_ascii_digit() || ".eE+-".contains(c))
        && (text.contains('.') || !text.contains(['e', 'E']))
}

/// Returns whether `number` is an integer that fits in an `Int`. A trailing dot is ignored, because
/// Rust takes the dot in `1.[]` for a part of the number.
fn is_integer_in_range(number: &str) -> bool {
    match number.strip_prefix("0x") {
        Some(digits) => i64::from_str_radix(digits, 16).is_ok(),
        None => number.trim_end_matches('.').parse::<i64>().is_ok(),
    }
}

/// Formats `value` as an evml string or token literal: escapes it and encloses it in the quote
/// character `mark`.
fn escape_and_quote(value: &str, mark: char) -> String {
    let mut text = String::from(mark);
    for c in value.chars() {
        match c {
            '\\' | '"' | '`' => text.extend(['\\', c]),
            '\n' => text.push_str("\\n"),
            c if c.is_control() => text.push_str(&format!("\\u{:04x}", u32::from(c))),
            c => text.push(c),
        }
    }
    text.push(mark);
    text
}

#[cfg(test)]
mod tests;
