//! From Rust's tokens to the text of a specification, and from places in it back to the tokens.
//!
//! The text is read by the compiler like any other, so a program means the same here and in a file.
//! Every token stands on the line that it has in the Rust file: that is the line which faults and
//! documentation name.

use std::collections::BTreeSet;

use evc_base::Position;
use proc_macro2::{Delimiter, Group, Ident, Literal, Punct, Spacing, Span, TokenStream, TokenTree};
use syn::{Lit, LitStr};

use crate::spelling;

/// A specification written as tokens of Rust.
pub struct Inline {
    /// The text in evml.
    pub text: String,
    /// The origins of the text, in order: the end of each part, with its token.
    ends: Vec<(usize, Span)>,
}

impl Inline {
    /// Writes tokens as evml; `position` tells where a token is in the Rust file.
    ///
    /// # Errors
    /// All tokens that stand for nothing in evml.
    pub fn read(tokens: TokenStream, position: fn(Span) -> Position) -> syn::Result<Self> {
        let text = Self { text: String::new(), ends: Vec::new() };
        let mut writer = Writer {
            inline: text,
            position,
            line: 1,
            is_open: false,
            processes: BTreeSet::new(),
            is_importing: false,
            imported: BTreeSet::new(),
            errors: None,
        };
        writer.stream(tokens);
        match writer.errors {
            Some(errors) => Err(errors),
            None => Ok(writer.inline),
        }
    }

    /// The first and the last token of a place in the text. An empty place means that something is
    /// missing, which is reported at the preceding token.
    pub fn tokens(&self, place: evc_base::Span) -> (Span, Span) {
        let start = place.start as usize;
        let end = place.end as usize;
        let from = self.ends.partition_point(|(token_end, _)| {
            if start < end { *token_end <= start } else { *token_end < start }
        });
        let to = self.ends.partition_point(|(token_end, _)| *token_end < end).max(from);
        let at = |at: usize| self.ends.get(at).or(self.ends.last()).map(|(_, span)| *span);
        let first = at(from);
        let last = at(to);
        (first.unwrap_or_else(Span::call_site), last.unwrap_or_else(Span::call_site))
    }
}

/// Writes one token after the other.
struct Writer {
    inline: Inline,
    position: fn(Span) -> Position,
    /// The line that is written to, from 1.
    line: u32,
    /// Whether what follows belongs to the same token of evml.
    is_open: bool,
    /// The names of the processes that have been declared.
    processes: BTreeSet<String>,
    /// Whether the last name belongs to an `import`.
    is_importing: bool,
    /// The names of the imports so far.
    imported: BTreeSet<String>,
    errors: Option<syn::Error>,
}

impl Writer {
    fn stream(&mut self, tokens: TokenStream) {
        let trees: Vec<TokenTree> = tokens.into_iter().collect();
        let mut rest = trees.as_slice();
        while !rest.is_empty() {
            let after = self.next(rest);
            let last = rest.get(rest.len() - after.len() - 1);
            rest = match (last, after) {
                (Some(record), [dot, field, ..]) if self.is_access(record, dot, field) => {
                    self.is_open = true;
                    self.write(".", dot.span());
                    self.is_open = true;
                    after.get(1..).unwrap_or_default()
                }
                _ => after,
            };
        }
    }

    /// Whether three tokens are written like `s.term`. With a space around the dot they are a list.
    /// A record that another macro has inserted may come from another line.
    fn is_access(&self, record: &TokenTree, dot: &TokenTree, field: &TokenTree) -> bool {
        let (last, length) = match record {
            TokenTree::Ident(name) => (name.span(), name.to_string().chars().count()),
            TokenTree::Group(group) if group.delimiter() == Delimiter::None => (dot.span(), 0),
            TokenTree::Group(group) => (group.span_close(), 1),
            TokenTree::Punct(_) | TokenTree::Literal(_) => return false,
        };
        let is_spaced = |left: Span, length: usize, right: Span| {
            let [left, right] = [left, right].map(self.position);
            left.line == right.line && left.column as usize + length < right.column as usize
        };
        is_mark(dot, '.')
            && matches!(field, TokenTree::Ident(_))
            && !is_spaced(last, length, dot.span())
            && !is_spaced(dot.span(), 1, field.span())
            && (self.position)(dot.span()).line == (self.position)(field.span()).line
    }

    /// The name with quotes that some tokens begin with, if evml has no spelling of it with `::`,
    /// and the remaining tokens.
    fn component<'t>(&self, trees: &'t [TokenTree]) -> Option<(String, &'t [TokenTree])> {
        let [TokenTree::Ident(owner), first, second, rest @ ..] = trees else { return None };
        let owner = owner.to_string();
        match rest {
            _ if !is_mark(first, ':') || !is_mark(second, ':') => None,
            [quote, TokenTree::Ident(name), rest @ ..]
                if is_mark(quote, '\'') && (name == "send" || name == "broadcast") =>
            {
                Some((format!("{owner}''{name}"), rest))
            }
            [TokenTree::Ident(name), rest @ ..]
                if self.processes.contains(&owner) && (name == "state" || name == "memory") =>
            {
                Some((format!("{owner}'{name}"), rest))
            }
            _ => None,
        }
    }

    /// Writes the first construct of `trees`, and returns the remaining tokens.
    fn next<'t>(&mut self, trees: &'t [TokenTree]) -> &'t [TokenTree] {
        if let Some((lines, rest)) = documentation(trees) {
            self.documentation(&lines);
            return rest;
        }
        if let (Some((name, rest)), Some(owner)) = (self.component(trees), trees.first()) {
            self.write(&name, owner.span());
            return rest;
        }
        if let [TokenTree::Ident(word), TokenTree::Ident(name), ..] = trees
            && word == "process"
        {
            self.processes.insert(name.to_string());
        }
        match trees {
            [
                TokenTree::Ident(name),
                TokenTree::Punct(mark),
                TokenTree::Group(group),
                rest @ ..,
            ] if mark.as_char() == '!' && (name == "tok" || name == "evml") => {
                self.quoted(name, group);
                rest
            }
            [TokenTree::Ident(class), TokenTree::Punct(star), rest @ ..]
                if class == "class" && star.as_char() == '*' =>
            {
                self.write("class*", class.span());
                rest
            }
            [first, rest @ ..] => {
                match first {
                    TokenTree::Ident(name) => self.name(name),
                    TokenTree::Punct(mark) => self.mark(mark, rest),
                    TokenTree::Literal(literal) => self.literal(literal),
                    TokenTree::Group(group) => self.group(group),
                }
                rest
            }
            [] => trees,
        }
    }

    /// Writes a piece of text that belongs to a token.
    fn write(&mut self, piece: &str, span: Span) {
        let text = &mut self.inline.text;
        let line = (self.position)(span).line;
        if !std::mem::take(&mut self.is_open) {
            if self.line < line {
                text.extend(std::iter::repeat_n('\n', (line - self.line) as usize));
                self.line = line;
            } else if !text.is_empty() {
                text.push(' ');
            }
        }
        text.push_str(piece);
        self.line += piece.matches('\n').count() as u32;
        self.inline.ends.push((text.len(), span));
    }

    fn refuse(&mut self, span: Span, message: &str) {
        let error = syn::Error::new(span, message);
        match &mut self.errors {
            Some(errors) => errors.combine(error),
            None => self.errors = Some(error),
        }
    }

    fn name(&mut self, name: &Ident) {
        let text = name.to_string();
        if let Some(word) = text.strip_prefix("r#") {
            let message = format!("keywords of Rust are ordinary names here: write `{word}`");
            self.refuse(name.span(), &message);
        } else if text.len() > 1 && text.starts_with('_') {
            self.refuse(
                name.span(),
                "a name in evml must begin with a letter; write `_` alone for an unused value",
            );
        } else {
            let spelled = self.spelled(&text);
            self.write(spelled, name.span());
        }
    }

    /// The name of evml for the next name of Rust.
    fn spelled<'n>(&mut self, rust: &'n str) -> &'n str {
        let evml = spelling::to_evml(rust);
        self.is_importing = rust == "import"
            || self.is_importing && evc_driver::library_names().any(|name| name == evml);
        if self.is_importing {
            self.imported.insert(evml.to_owned());
        }
        let keeps_hyphen = || self.imported.contains(evml) || spelling::is_always_hyphenated(evml);
        if evml != rust && keeps_hyphen() { evml } else { rust }
    }

    fn mark(&mut self, mark: &Punct, rest: &[TokenTree]) {
        let is_colon = |tree: &TokenTree| is_mark(tree, ':');
        let begins_path = mark.as_char() == ':' && mark.spacing() == Spacing::Joint;
        let ends_path = self.is_open && mark.as_char() == ':' && self.inline.text.ends_with(':');
        // `m::base` is one token of evml.
        self.is_open |=
            begins_path && rest.first().is_some_and(is_colon) && !self.inline.text.is_empty();
        self.write(&mark.as_char().to_string(), mark.span());
        self.is_open = ends_path || mark.spacing() == Spacing::Joint || mark.as_char() == '\'';
    }

    fn literal(&mut self, literal: &Literal) {
        let text = literal.to_string();
        match Lit::new(literal.clone()) {
            Lit::Str(string) if string.suffix().is_empty() => {
                self.write(&delimited(&string.value(), '"'), literal.span());
            }
            Lit::Int(_) | Lit::Float(_) if is_number(&text) => self.write(&text, literal.span()),
            Lit::Int(_) | Lit::Float(_) => {
                let message = "evml writes numbers as `1000`, `0xff` and `1.5e3`: without `_`, \
                               without a type, and reals with a point";
                self.refuse(literal.span(), message);
            }
            _ => {
                let message = "evml has numbers, strings and tokens: `7`, `\"text\"`, \
                               `tok!(\"name\")`";
                self.refuse(literal.span(), message);
            }
        }
    }

    fn group(&mut self, group: &Group) {
        let trees: Vec<TokenTree> = group.stream().into_iter().collect();
        let (open, close) = match group.delimiter() {
            Delimiter::Parenthesis => ("(", ")"),
            Delimiter::Bracket => ("[", "]"),
            Delimiter::Brace => ("{", "}"),
            // A group that a Rust macro has inserted.
            Delimiter::None => return self.stream(group.stream()),
        };
        let is_star = |tree: &TokenTree| is_mark(tree, '*');
        match trees.as_slice() {
            [first, .., last] if open == "(" && is_star(first) && is_star(last) => {
                let message = "use Rust's comments inside the macro: write `// …` or \
                               `/* … */`, and `/// …` for documentation";
                self.refuse(group.span(), message);
            }
            // `[set]` and `[map]` are single tokens of evml, not lists with one element.
            [TokenTree::Ident(word)] if open == "[" && (word == "set" || word == "map") => {
                self.write(&format!("[{word}]"), group.span());
            }
            _ => {
                self.write(open, group.span_open());
                self.stream(group.stream());
                self.write(close, group.span_close());
            }
        }
    }

    /// Text that Rust's lexer refuses comes in a string: `tok!("a")` and `evml!("…")`.
    fn quoted(&mut self, name: &Ident, group: &Group) {
        match syn::parse2::<LitStr>(group.stream()) {
            Ok(string) if name == "tok" && !string.value().is_empty() => {
                self.write(&delimited(&string.value(), '`'), group.span());
            }
            Ok(string) if name == "evml" => self.write(&string.value(), group.span()),
            _ => {
                let message = "expected a string: `tok!(\"name\")` is a token, and \
                               `evml!(r\"/\\\")` inserts text that Rust's syntax does not allow";
                self.refuse(group.span(), message);
            }
        }
    }

    fn documentation(&mut self, lines: &[DocLine]) {
        let last = lines.len().saturating_sub(1);
        for (at, (line, span)) in lines.iter().enumerate() {
            // Comments nest in evml, so the text must neither open nor close a comment.
            let line = line.replace("(*", "( *").replace("*)", "* )");
            let open = if at == 0 { "(**" } else { "" };
            self.write(&format!("{open}{line}{}", if at == last { " *)" } else { "" }), *span);
        }
    }
}

/// A line of documentation, and where it stands.
type DocLine = (String, Span);

/// The documentation that some tokens begin with, line by line, and what follows it. Rust gives
/// `/// text` to macros as `#[doc = " text"]`.
fn documentation(trees: &[TokenTree]) -> Option<(Vec<DocLine>, &[TokenTree])> {
    let mut lines = Vec::new();
    let mut rest = trees;
    while let [TokenTree::Punct(hash), TokenTree::Group(group), after @ ..] = rest
        && hash.as_char() == '#'
        && let Ok(syn::Meta::NameValue(doc)) = syn::parse2(group.stream())
        && doc.path.is_ident("doc")
        && let syn::Expr::Lit(syn::ExprLit { lit: Lit::Str(line), .. }) = doc.value
    {
        lines.push((line.value(), group.span()));
        rest = after;
    }
    (!lines.is_empty()).then_some((lines, rest))
}

fn is_mark(tree: &TokenTree, mark: char) -> bool {
    matches!(tree, TokenTree::Punct(found) if found.as_char() == mark)
}

/// Whether a number literal of Rust is also valid in evml.
fn is_number(text: &str) -> bool {
    if let Some(digits) = text.strip_prefix("0x") {
        return digits.chars().all(|c| c.is_ascii_hexdigit());
    }
    let is_plain = text.chars().all(|c| c.is_ascii_digit() || ".e+-".contains(c));
    is_plain && (text.contains('.') || !text.contains('e'))
}

/// A string or a token of evml with that value.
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
