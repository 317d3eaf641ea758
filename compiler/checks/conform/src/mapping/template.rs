//! Parses the templates in a mapping: evml patterns with placeholders for the fields of a log line.

use std::iter::Peekable;
use std::vec::IntoIter;

use evc_base::{Diagnostic, Span, codes};
use evc_config::Text;
use logos::Logos;

use super::items;

/// The maximum nesting depth of a template.
const DEPTH_MAX: usize = 100;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Logos)]
#[logos(skip r"\s+")]
enum Token {
    // A key may begin with `$`, and a key in quotes may have any character.
    #[regex(r#"[A-Za-z0-9_\-]*\$(\$|"[^"]*")?([A-Za-z0-9_@#:/\-]|\.(\$|\*|"[^"]*")?)*"#)]
    Placeholder,
    #[regex(r"[A-Za-z][A-Za-z0-9_'\-]*")]
    Name,
    #[regex(r"[~\-]?[0-9]+")]
    Int,
    #[regex(r"`[^`]*`")]
    Tok,
    #[regex(r#""[^"]*""#)]
    Str,
    #[regex(r"[_!()\[\]{},;]|\{\||\|\}|:=|->")]
    Symbol,
}

/// A pattern with placeholders, and its source location in the mapping file.
#[derive(Clone, Debug)]
pub struct Template {
    pub form: Form,
    pub span: Span,
}

/// The forms of templates.
#[derive(Clone, Debug)]
pub enum Form {
    Wild,
    Int(i64),
    Tok(String),
    Str(String),
    Name(String),
    /// `prefix$path`: the value of the line's field `path`, with `prefix` prepended.
    Placeholder {
        prefix: String,
        path: String,
    },
    Not(Box<Template>),
    /// A constructor or `size`, with its argument.
    Applied(String, Box<Template>),
    /// A tuple, or `()` if there are no components.
    Tuple(Vec<Template>),
    /// A record with some of its fields, each with the source location of its name.
    Record(Vec<(String, Span, Template)>),
    /// The elements of a list, bag or set, or the keys of a map with their values.
    Elements(Vec<(Template, Option<Template>)>),
}

impl Template {
    /// Returns the paths of all placeholders. A path with `*` is preceded by the paths of the
    /// arrays that it indexes.
    pub fn paths(&self) -> Vec<&str> {
        match &self.form {
            Form::Wild | Form::Int(_) | Form::Tok(_) | Form::Str(_) | Form::Name(_) => Vec::new(),
            Form::Placeholder { path, .. } => {
                items::wildcard_arrays(path).chain([&**path]).collect()
            }
            Form::Not(inner) | Form::Applied(_, inner) => inner.paths(),
            Form::Tuple(parts) => parts.iter().flat_map(Self::paths).collect(),
            Form::Record(fields) => fields.iter().flat_map(|(.., part)| part.paths()).collect(),
            Form::Elements(elements) => {
                let parts = elements.iter().flat_map(|(key, value)| value.iter().chain([key]));
                parts.flat_map(Self::paths).collect()
            }
        }
    }

    /// Replaces the part at the field path `path` with `_`, if the template contains that part
    /// explicitly.
    pub fn ignore_at(&mut self, path: &[String]) {
        match (&mut self.form, path) {
            (whole, []) => *whole = Form::Wild,
            (Form::Record(fields), [first, rest @ ..]) => {
                let parts = fields.iter_mut().filter(|(name, ..)| name == first);
                for (.., part) in parts {
                    part.ignore_at(rest);
                }
            }
            _ => {}
        }
    }
}

/// The syntax of a statement, such as `sends vote $term to n$peer`.
#[derive(Clone, Debug)]
pub struct ParsedStatement {
    /// The node before the verb.
    pub node: Option<Template>,
    pub is_optional: bool,
    /// `receives`, `does`, `sends` or `restarts`.
    pub verb: &'static str,
    /// The name after the verb, and its source location.
    pub name: (String, Span),
    pub body: Option<Template>,
    /// The location after `from` or `to`.
    pub peer: Option<Template>,
}

type Parsed<T> = Result<T, Box<Diagnostic>>;

/// A token with its text and its source location.
type Lexeme<'t> = (Token, &'t str, Span);

/// A recursive-descent parser.
pub struct Parser<'t> {
    lexemes: Peekable<IntoIter<Lexeme<'t>>>,
    end: Span,
    depth: usize,
}

impl<'t> Parser<'t> {
    /// Tokenises `text` and parses it with `rule`. Fails if any input is left over.
    pub fn parse_complete<T>(text: &'t Text, rule: fn(&mut Self) -> Parsed<T>) -> Parsed<T> {
        let mut lexemes = Vec::new();
        let mut lexer = Token::lexer(text.as_str());
        while let Some(token) = lexer.next() {
            let span = text.span_of_bytes(lexer.span().start, lexer.span().end);
            let token = token.map_err(|()| {
                let message = format!("a pattern cannot contain `{}`", lexer.slice());
                let help =
                    "a pattern has values, `_` and members such as `$msg.term`, but no operators";
                Diagnostic::error(codes::UNKNOWN_CHARACTER, span, message).help(help)
            })?;
            lexemes.push((token, lexer.slice(), span));
        }
        let end = text.span().after();
        let mut parser = Self { lexemes: lexemes.into_iter().peekable(), end, depth: 0 };
        let parsed = rule(&mut parser)?;
        if parser.lexemes.peek().is_some() {
            Err(parser.unexpected_token_error("the end"))
        } else {
            Ok(parsed)
        }
    }

    /// Parses atomic templates until the end of the input.
    pub fn parse_atoms(&mut self) -> Parsed<Vec<Template>> {
        let mut all = Vec::new();
        while self.lexemes.peek().is_some() {
            all.push(self.parse_atom()?);
        }
        Ok(all)
    }

    /// Parses a statement, such as `sends vote $term to n$peer` or `$id may receive ack`.
    pub fn parse_statement(&mut self) -> Parsed<ParsedStatement> {
        let verbs =
            [("receives", "receive"), ("does", "do"), ("sends", "send"), ("restarts", "restart")];
        let is_verb = |(_, word, _): Lexeme<'_>| {
            word == "may" || verbs.iter().any(|(verb, plain)| [verb, plain].contains(&&word))
        };
        let mut ahead = self.lexemes.clone().map(is_verb);
        let has_node = ahead.next() == Some(false) && ahead.next() == Some(true);
        let node = if has_node { Some(self.parse_atom()?) } else { None };
        let is_optional = self.consume_if("may");
        let verb =
            verbs.into_iter().find(|(verb, plain)| self.consume_if(verb) || self.consume_if(plain));
        let Some((verb, _)) = verb else {
            return Err(self.unexpected_token_error("`receives`, `does`, `sends` or `restarts`"));
        };
        let Some((_, name, span)) = self.lexemes.next_if(|(token, ..)| *token == Token::Name)
        else {
            let is_restart = verb == "restarts";
            return Err(self.unexpected_token_error(if is_restart {
                "`fresh` or `kept`"
            } else {
                "a message"
            }));
        };
        let body = if self.is_at_atom() { Some(self.parse_template()?) } else { None };
        let has_peer = verb == "receives" && self.consume_if("from")
            || verb == "sends" && self.consume_if("to");
        let peer = if has_peer { Some(self.parse_atom()?) } else { None };
        Ok(ParsedStatement { node, is_optional, verb, name: (name.to_owned(), span), body, peer })
    }

    /// Parses an atomic template, or a name applied to one, such as `size $count`.
    pub fn parse_template(&mut self) -> Parsed<Template> {
        let first = self.parse_atom()?;
        match first.form {
            Form::Name(name) if self.is_at_atom() => {
                let argument = self.parse_atom()?;
                let span = first.span.to(argument.span);
                Ok(Template { form: Form::Applied(name, argument.into()), span })
            }
            _ => Ok(first),
        }
    }

    fn is_at_atom(&mut self) -> bool {
        self.lexemes.peek().is_some_and(|(token, text, _)| match token {
            Token::Symbol => ["_", "!", "(", "[", "{", "{|"].contains(text),
            _ => !["from", "to"].contains(text),
        })
    }

    /// Parses an atomic template: a placeholder, a name, a literal, `_`, a negation, or a form in
    /// brackets.
    fn parse_atom(&mut self) -> Parsed<Template> {
        if !self.is_at_atom() {
            return Err(self.unexpected_token_error("a pattern"));
        }
        let (token, text, start) = self.lexemes.next().expect("it is at an atom");
        self.depth += 1;
        if self.depth > DEPTH_MAX {
            let message = "this pattern is nested too deeply";
            return Err(Diagnostic::error(codes::NESTED_TOO_DEEPLY, start, message).into());
        }
        let quoted = || text.get(1..text.len() - 1).expect("it has quotes").to_owned();
        let mut span = start;
        let form = match (token, text) {
            (Token::Placeholder, _) => {
                let (prefix, path) = text.split_once('$').expect("a placeholder has a `$`");
                Form::Placeholder { prefix: prefix.to_owned(), path: path.replace('"', "") }
            }
            (Token::Name, _) => Form::Name(text.to_owned()),
            (Token::Int, _) => Form::Int(text.replace('~', "-").parse().map_err(|_| {
                Diagnostic::error(
                    codes::MALFORMED_LITERAL,
                    start,
                    "this number has more than 64 bits",
                )
            })?),
            (Token::Tok, _) => Form::Tok(quoted()),
            (Token::Str, _) => Form::Str(quoted()),
            (Token::Symbol, "_") => Form::Wild,
            (Token::Symbol, "!") => Form::Not(self.parse_atom()?.into()),
            (Token::Symbol, "(") => {
                match <[Template; 1]>::try_from(self.parse_list(
                    ",",
                    ")",
                    &mut span,
                    Self::parse_template,
                )?) {
                    Ok([only]) => only.form,
                    Err(parts) => Form::Tuple(parts),
                }
            }
            (Token::Symbol, "[") => {
                Form::Elements(self.parse_list(";", "]", &mut span, Self::parse_element)?)
            }
            (Token::Symbol, "{|") => {
                Form::Elements(self.parse_list(";", "|}", &mut span, Self::parse_element)?)
            }
            (Token::Symbol, _)
                if self.lexemes.clone().nth(1).is_some_and(|(_, it, _)| it == ":=") =>
            {
                Form::Record(self.parse_list(";", "}", &mut span, Self::parse_field)?)
            }
            (Token::Symbol, _) => {
                // The empty map is `{->}`.
                self.consume_if("->");
                Form::Elements(self.parse_list(";", "}", &mut span, Self::parse_element)?)
            }
        };
        self.depth -= 1;
        Ok(Template { form, span })
    }

    /// Parses items up to a closing bracket, and extends `span` to that bracket.
    fn parse_list<T>(
        &mut self,
        separator: &str,
        close: &str,
        span: &mut Span,
        item: fn(&mut Self) -> Parsed<T>,
    ) -> Parsed<Vec<T>> {
        let mut items = Vec::new();
        loop {
            if let Some((.., end)) = self.lexemes.next_if(|(_, text, _)| *text == close) {
                *span = span.to(end);
                return Ok(items);
            }
            if !items.is_empty() && !self.consume_if(separator) {
                return Err(self.unexpected_token_error(&format!("`{separator}` or `{close}`")));
            }
            items.push(item(self)?);
        }
    }

    /// Parses an element of a collection, or a map entry `key -> value`.
    fn parse_element(&mut self) -> Parsed<(Template, Option<Template>)> {
        let key = self.parse_template()?;
        let value = if self.consume_if("->") { Some(self.parse_template()?) } else { None };
        Ok((key, value))
    }

    /// Parses a record field `name := template`.
    fn parse_field(&mut self) -> Parsed<(String, Span, Template)> {
        let Some((_, name, span)) = self.lexemes.next_if(|(token, ..)| *token == Token::Name)
        else {
            return Err(self.unexpected_token_error("a field"));
        };
        if !self.consume_if(":=") {
            return Err(self.unexpected_token_error("`:=`"));
        }
        Ok((name.to_owned(), span, self.parse_template()?))
    }

    /// Consumes the next token if its text is `word`, and returns whether it did.
    fn consume_if(&mut self, word: &str) -> bool {
        self.lexemes.next_if(|(_, text, _)| *text == word).is_some()
    }

    /// Returns the syntax error "expected …, found …" for the next token.
    fn unexpected_token_error(&mut self, expected: &str) -> Box<Diagnostic> {
        let (found, span) = match self.lexemes.peek() {
            Some((_, text, span)) => (format!("`{text}`"), *span),
            None => ("the end".to_owned(), self.end),
        };
        let message = format!("expected {expected}, found {found}");
        let help =
            "write a statement such as `sends vote {term := $term; voter := n$id} to n$peer`";
        Diagnostic::error(codes::SYNTAX, span, message).help(help).into()
    }
}
