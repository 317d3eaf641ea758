//! Writes the arguments of `event_class!` as a text of evml, and records the origin of its pieces.
//!
//! Data folders contain a digest of the words of this text. So the spaces between the pieces of a
//! valid specification must never change: `n-1` is always written as `n - 1`, and `~1` as `~ 1`.
//! Each piece stands on the line of its token, because the parser recovers from errors by lines.

use std::collections::BTreeSet;

use evc_base::{Embedding, codes};

use super::spelling;
use super::string::{self, Character};
use super::token::{Kind, Mistake, Place, Token, begins_with, tree_lengths};
use crate::library::library_names;

/// In evml, a run of these characters is one token.
const OPERATOR_CHARACTERS: &str = r":+@!%&$#/<=?\~^|>*-";

/// Returns the text of a string.
pub fn of_string(characters: &[Character], embedding: &mut Embedding) -> String {
    let mut text = String::new();
    for Character { value, place } in characters {
        let start = text.len() as u32;
        text.push(*value);
        embedding.push(start..text.len() as u32, place.clone());
    }
    text
}

/// Translates tokens. `processes` are the names of the processes that they include.
///
/// # Errors
/// All tokens that stand for nothing in evml.
pub fn of_tokens(
    tokens: &[Token],
    processes: BTreeSet<String>,
    embedding: &mut Embedding,
) -> Result<String, Vec<Mistake>> {
    let Writer { pieces, mistakes, .. } = Writer::after(tokens, processes);
    if mistakes.is_empty() { Ok(join(pieces, embedding)) } else { Err(mistakes) }
}

/// Like [`of_tokens`], but leaves out the tokens that stand for nothing.
pub fn of_valid_tokens(tokens: &[Token], embedding: &mut Embedding) -> String {
    join(Writer::after(tokens, BTreeSet::new()).pieces, embedding)
}

/// A piece of the text.
struct Piece {
    text: String,
    place: Place,
    gap: Gap,
}

/// Tells what stands before a piece.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Gap {
    /// A space or line breaks stand there.
    Space,
    /// Nothing stands there.
    None,
    /// The piece is a number after `-`. A space stands there if the `-` is an operator.
    AfterMinus,
}

/// Joins the pieces to a text.
fn join(mut pieces: Vec<Piece>, embedding: &mut Embedding) -> String {
    if pieces.iter().any(|piece| piece.gap == Gap::AfterMinus) {
        let (draft, starts) = lay_out(&pieces);
        let signs = evc_syntax::signs_of_numbers(&draft);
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

/// Returns the text of some pieces, and the offset of each.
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

/// Turns one token after the other into pieces.
struct Writer {
    pieces: Vec<Piece>,
    /// This gap will stand before the next piece.
    gap: Gap,
    /// These processes have been included or declared.
    processes: BTreeSet<String>,
    /// Whether the last name belongs to an `import`.
    is_importing: bool,
    /// These names have been imported so far.
    imported: BTreeSet<String>,
    mistakes: Vec<Mistake>,
}

impl Writer {
    /// Returns a writer that has written all tokens.
    fn after(tokens: &[Token], processes: BTreeSet<String>) -> Self {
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
                ([.., record], [dot, field, ..]) if is_access(record, dot, field) => {
                    writer.attach(".", &dot.place);
                    writer.gap = Gap::None;
                    1
                }
                _ => writer.write_construct(rest, lengths.split_at(index).1),
            };
        }
        writer
    }

    /// Writes the first construct of some tokens, whose trees have these `lengths`. It returns the
    /// number of tokens that it has used.
    fn write_construct(&mut self, tokens: &[Token], lengths: &[usize]) -> usize {
        let (first, rest) = tokens.split_first().expect("a construct has a token");
        let tree = |index: usize| tokens.get(index..index + lengths.get(index)?);
        if documentation_line(tokens).is_some() {
            return self.write_documentation(tokens);
        }
        if let Some(count) = self.write_member(tokens).or_else(|| self.write_file_name(tokens)) {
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
            return self.write_for("class*", tokens, 2);
        }
        if begins_with(tokens, &["#", "!", "[", "doc", "="]) {
            let help = "write `// …`, or `/// …` before a declaration";
            self.refuse(&first.place, "evml has no inner documentation", help);
            return 2 + tree(2).expect("the bracket is there").len();
        }
        match first.kind {
            Kind::Name => self.write_name(first),
            Kind::Sign { is_joint } => self.write_sign(first, is_joint, rest),
            Kind::Literal => self.write_literal(first),
            Kind::Open => {
                return self.write_bracket(tokens, tree(0).expect("the bracket is there"));
            }
            Kind::Close => self.write(&first.text, &first.place),
        }
        1
    }

    fn write(&mut self, text: &str, place: &Place) {
        let gap = std::mem::replace(&mut self.gap, Gap::Space);
        self.pieces.push(Piece { text: text.to_owned(), place: place.clone(), gap });
    }

    /// Writes a piece directly after the previous one.
    fn attach(&mut self, text: &str, place: &Place) {
        self.gap = Gap::None;
        self.write(text, place);
    }

    /// Writes one piece for the first `count` tokens, and returns that count.
    fn write_for(&mut self, text: &str, tokens: &[Token], count: usize) -> usize {
        self.write(text, &place_of(tokens.split_at(count).0));
        count
    }

    fn last_text(&self) -> &str {
        self.pieces.last().map_or("", |piece| &piece.text)
    }

    fn refuse(&mut self, place: &Place, message: &str, help: &str) {
        self.mistakes.push(Mistake::new(codes::BAD_MACRO_CALL, place, message, help));
    }

    /// Writes a name such as `m::'send` or `P::state`, which evml spells only with quotes.
    fn write_member(&mut self, tokens: &[Token]) -> Option<usize> {
        let (owner, rest) = tokens.split_first()?;
        if owner.kind != Kind::Name || !begins_with(rest, &[":", ":"]) {
            return None;
        }
        let owner = &owner.text;
        let member = rest.split_at(2).1;
        let name = |index| member.get(index).map(|token: &Token| token.text.as_str());
        match (name(0)?, name(1)) {
            ("'", Some(name @ ("send" | "broadcast"))) => {
                Some(self.write_for(&format!("{owner}''{name}"), tokens, 5))
            }
            // A type may be called `state`, but `memory` is a reserved word.
            ("state", _) if !self.processes.contains(owner) => None,
            (name @ ("state" | "memory"), _) => {
                Some(self.write_for(&format!("{owner}'{name}"), tokens, 4))
            }
            _ => None,
        }
    }

    /// Writes a name with hyphens, as in `include two-thirds`, where no subtraction can stand.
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
        Some(self.write_for(&name, tokens, count))
    }

    fn write_name(&mut self, Token { text, place, .. }: &Token) {
        if let Some(word) = text.strip_prefix("r#") {
            let help = format!("write `{word}`");
            self.refuse(place, "keywords of Rust are ordinary names here", &help);
        } else if text.len() > 1 && text.starts_with('_') {
            let help = "write `_` alone for an unused value";
            self.refuse(place, "a name in evml must begin with a letter", help);
        } else {
            let spelled = self.spell(text);
            self.write(spelled, place);
        }
    }

    /// Returns the name of evml for the next name of Rust.
    fn spell<'n>(&mut self, rust: &'n str) -> &'n str {
        let evml = spelling::to_evml(rust);
        self.is_importing =
            rust == "import" || self.is_importing && library_names().any(|name| name == evml);
        if self.is_importing {
            self.imported.insert(evml.to_owned());
        }
        let keeps_hyphen = || self.imported.contains(evml) || spelling::is_always_hyphenated(evml);
        if evml != rust && keeps_hyphen() { evml } else { rust }
    }

    fn write_sign(&mut self, sign: &Token, is_joint: bool, rest: &[Token]) {
        let is_colon = sign.text == ":";
        let ends_path = is_colon && self.gap == Gap::None && self.last_text().ends_with(':');
        // `m::base` is one token of evml, but `op + ::Int` has three.
        let follows_operator = self.last_text().ends_with(|c| OPERATOR_CHARACTERS.contains(c));
        if is_colon && is_joint && begins_with(rest, &[":"]) && !follows_operator {
            self.gap = Gap::None;
        }
        self.write(&sign.text, &sign.place);
        let number = rest.first().filter(|next| is_number(&next.text) && sign.touches(next));
        self.gap = match (sign.text.as_str(), number) {
            _ if ends_path || is_joint => Gap::None,
            ("-", Some(_)) => Gap::AfterMinus,
            // The operator `~` negates only integers, and the least of them has no opposite.
            ("~", Some(number)) if !is_integer_in_range(&number.text) => Gap::None,
            _ => Gap::Space,
        };
    }

    fn write_literal(&mut self, literal: &Token) {
        let Token { text, place, .. } = literal;
        if let Some(value) = string::value(literal) {
            self.write(&delimited(&value, '"'), place);
        } else if is_number(text) {
            self.write(text, place);
        } else if text.starts_with(|c: char| c.is_ascii_digit()) {
            let help = "write numbers as `1000`, `0xff` and `1.5e3`: without `_`, without a type, \
                        and reals with a point";
            self.refuse(place, &format!("`{text}` is not a number of evml"), help);
        } else {
            let help = "write a number, a string or a token: `7`, `\"text\"`, `tok!(\"name\")`";
            self.refuse(place, "evml has no such literal", help);
        }
    }

    /// Writes the opening bracket of the `group` that some tokens begin with, or the whole group.
    /// It returns the number of tokens that it has used.
    fn write_bracket(&mut self, tokens: &[Token], group: &[Token]) -> usize {
        match group {
            [_, _, .., last, _] if begins_with(group, &["(", "*"]) && last.text == "*" => {
                let help = "write `// …` or `/* … */`, and `/// …` for documentation";
                self.refuse(&place_of(group), "the macro has only the comments of Rust", help);
                group.len()
            }
            // `[set]` and `[map]` are single tokens of evml, but `[ set ]` is a list.
            [open, word, close] if open.text == "[" && ["set", "map"].contains(&&*word.text) => {
                let is_tight = open.touches(word) && word.touches(close);
                let declares = matches!(tokens, [_, _, _, name, colon, ..]
                    if name.kind == Kind::Name && colon.text == ":");
                if is_tight || declares {
                    self.write_for(&format!("[{}]", word.text), tokens, 3)
                } else {
                    self.write_for("[", tokens, 1)
                }
            }
            [open, ..] => self.write_for(&open.text, tokens, 1),
            [] => unreachable!("a group has brackets"),
        }
    }

    /// Writes a text that the lexer of Rust refuses, from `tok!("a")` or `evml!("…")`.
    fn write_quoted(&mut self, name: &Token, group: &[Token]) {
        let place = name.place.start..place_of(group).end;
        let value = if let [_, literal, _] = group { string::value(literal) } else { None };
        match value {
            Some(text) if name.text == "evml" => self.write(&text, &place),
            Some(text) if !text.is_empty() => self.write(&delimited(&text, '`'), &place),
            _ => {
                let help = "`tok!(\"name\")` is a token, and `evml!(r\"/\\\")` inserts text that \
                            Rust's syntax does not allow";
                self.refuse(&place, "expected a string", help);
            }
        }
    }

    /// Writes the lines of documentation that some tokens begin with as one comment. It returns the
    /// number of tokens that it has used.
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
            self.write(&format!("{open}{line}{close}"), place);
        }
        lines.len() * DOC_TOKENS
    }
}

/// `#[doc = "text"]` has this many tokens.
const DOC_TOKENS: usize = 6;

/// Returns the line of documentation that some tokens begin with, and its place.
fn documentation_line(tokens: &[Token]) -> Option<(String, Place)> {
    let line @ [.., text, close] = tokens.get(..DOC_TOKENS)? else { return None };
    if !begins_with(line, &["#", "[", "doc", "="]) || close.kind != Kind::Close {
        return None;
    }
    Some((string::value(text)?, place_of(line)))
}

fn place_of(tokens: &[Token]) -> Place {
    let (first, last) = tokens.first().zip(tokens.last()).expect("a piece has a token");
    first.place.start..last.place.end
}

/// Whether three tokens are written like `s.term`. With a space around the dot they are a list.
/// A record that another macro has inserted may come from another line.
fn is_access(record: &Token, dot: &Token, field: &Token) -> bool {
    let is_record = matches!(record.kind, Kind::Name | Kind::Close) && !record.is_spaced_from(dot);
    (is_record || record.ends_fragment)
        && dot.text == "."
        && field.kind == Kind::Name
        && dot.touches(field)
}

/// Whether a token of Rust is also a number of evml.
fn is_number(text: &str) -> bool {
    if let Some(digits) = text.strip_prefix("0x") {
        return digits.chars().all(|c| c.is_ascii_hexdigit());
    }
    text.starts_with(|c: char| c.is_ascii_digit())
        && text.chars().all(|c| c.is_ascii_digit() || ".eE+-".contains(c))
        && (text.contains('.') || !text.contains(['e', 'E']))
}

/// Whether a number is an `Int`. In `1.[]`, Rust takes the dot for a part of the integer.
fn is_integer_in_range(number: &str) -> bool {
    match number.strip_prefix("0x") {
        Some(digits) => i64::from_str_radix(digits, 16).is_ok(),
        None => number.trim_end_matches('.').parse::<i64>().is_ok(),
    }
}

/// Writes a string or a token of evml with this value.
fn delimited(value: &str, mark: char) -> String {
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
