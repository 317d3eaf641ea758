//! Parses tokens to a tree.
//!
//! There is one function for each rule of the grammar. After an error, parsing continues with the
//! next line, so that one run reports the errors of all lines.

mod expr;
mod stmt;

use evc_base::{FileId, Span};

use super::token::{Spanned, Token, tokens};
use super::tree::{File, Function, Header, Message, Name, Node, Pat};
use evc_ir::system::{Direction, TypeKind};
use evc_ir::text::names;
use evc_ir::ty::Ty;

/// The maximum nesting of brackets, types, patterns and blocks, which the stack of the parsing
/// thread can hold.
const DEPTH_MAX: usize = 1000;

/// An error has been reported.
#[derive(Debug)]
pub(super) struct Reported;

type Parsed<T> = Result<T, Reported>;

/// The source range and text of an error.
pub(super) type Problem = (Span, String);

/// The state of the parser.
pub(super) struct Parser<'t> {
    file: FileId,
    tokens: Vec<Spanned<'t>>,
    /// The index of the next token.
    at: usize,
    /// The end of the last token.
    end: u32,
    /// The indentation of the current line.
    indent: u32,
    /// Whether the next token is the first of the current line.
    begun: bool,
    /// The number of open brackets.
    open: usize,
    depth: usize,
    named: Vec<Name>,
    problems: Vec<Problem>,
}

/// Parses a text. The tree is complete if there are no errors. The second value says whether the
/// tree can be resolved despite missing parts.
pub(super) fn parse(file: FileId, text: &str) -> (File, bool, Vec<Problem>) {
    let mut parser = Parser {
        file,
        tokens: Vec::new(),
        at: 0,
        end: text.trim_end().len() as u32,
        indent: 0,
        begun: false,
        open: 0,
        depth: 0,
        named: Vec::new(),
        problems: Vec::new(),
    };
    parser.words(tokens(text));
    let (mut tree, complete) = parser.file();
    tree.named = parser.named;
    (tree, complete, parser.problems)
}

impl<'t> Parser<'t> {
    /// Keeps valid tokens and reports the others.
    fn words(&mut self, all: Vec<Spanned<'t>>) {
        let mut indent = None;
        for word in all {
            let own = word.indent.or(indent.take());
            let span = Span::new(self.file, word.start, word.end);
            let problem = match word.token {
                Some(Token::Unclosed) => "a comment that is never closed",
                Some(_) => {
                    self.tokens.push(Spanned { indent: own, ..word });
                    continue;
                }
                None => "a character that begins no word",
            };
            indent = own;
            self.problems.push((span, problem.to_owned()));
        }
    }

    /// The next token of the line.
    fn peek(&self) -> Token<'t> {
        let Some(next) = self.tokens.get(self.at) else { return Token::End };
        let closes = matches!(next.token, Some(Token::Symbol(")" | "]" | "}")));
        match next.indent {
            Some(indent) if !self.begun && (self.open == 0 || indent <= self.indent && !closes) => {
                Token::End
            }
            _ => next.token.unwrap_or(Token::End),
        }
    }

    /// The range of the next token, or the position after the last one at the end of a line.
    fn here(&self) -> Span {
        match (self.peek(), self.tokens.get(self.at)) {
            (Token::End, _) | (_, None) => {
                let last = self.at.checked_sub(1).and_then(|last| self.tokens.get(last));
                let end = last.map_or(self.end, |last| last.end);
                Span::new(self.file, end, end)
            }
            (_, Some(next)) => Span::new(self.file, next.start, next.end),
        }
    }

    fn advance(&mut self) {
        self.at += 1;
        self.begun = false;
    }

    /// The range from `start` to the last token read.
    fn since(&self, start: Span) -> Span {
        let last = self.at.checked_sub(1).and_then(|last| self.tokens.get(last));
        Span::new(self.file, start.start, last.map_or(start.end, |last| last.end.max(start.start)))
    }

    fn report<T>(&mut self, span: Span, problem: impl Into<String>) -> Parsed<T> {
        self.problems.push((span, problem.into()));
        Err(Reported)
    }

    fn expected<T>(&mut self, what: &str) -> Parsed<T> {
        let found = match self.peek() {
            Token::End if self.at >= self.tokens.len() => "the end of the text".to_owned(),
            Token::End => "the end of the line".to_owned(),
            _ => {
                let next = self.tokens.get(self.at).and_then(|next| next.token);
                next.map_or(String::new(), shown)
            }
        };
        self.report(self.here(), format!("expected {what}, found {found}"))
    }

    /// Consumes a symbol or keyword, if it is next.
    fn eat(&mut self, wanted: &str) -> bool {
        let is_next = self.is(wanted);
        if is_next {
            self.advance();
        }
        is_next
    }

    fn is(&self, wanted: &str) -> bool {
        matches!(self.peek(), Token::Symbol(text) | Token::Word(text) if text == wanted)
    }

    fn expect(&mut self, wanted: &str) -> Parsed<()> {
        if self.eat(wanted) { Ok(()) } else { self.expected(&format!("`{wanted}`")) }
    }

    /// Parses something that may nest.
    fn deeper<T>(&mut self, read: impl FnOnce(&mut Self) -> Parsed<T>) -> Parsed<T> {
        if self.depth == DEPTH_MAX {
            return self.report(self.here(), "this is nested too deeply");
        }
        self.depth += 1;
        let result = read(self);
        self.depth -= 1;
        result
    }

    /// Parses the contents of brackets, where lines may end anywhere.
    fn bracket<T>(&mut self, close: &str, read: impl FnOnce(&mut Self) -> Parsed<T>) -> Parsed<T> {
        self.open += 1;
        let result = self.deeper(read);
        let result = result.and_then(|result| self.expect(close).map(|()| result));
        self.open -= 1;
        result
    }

    /// Parses one or more items with separators.
    fn several<T>(
        &mut self,
        separator: &str,
        mut read: impl FnMut(&mut Self) -> Parsed<T>,
    ) -> Parsed<Vec<T>> {
        let mut all = vec![read(self)?];
        while self.eat(separator) {
            all.push(read(self)?);
        }
        Ok(all)
    }

    /// Begins the next line if it is indented deeper than the line `above`.
    fn line(&mut self, above: Option<u32>) -> Option<u32> {
        let indent = self.tokens.get(self.at)?.indent.filter(|indent| Some(*indent) > above)?;
        (self.indent, self.begun) = (indent, true);
        Some(indent)
    }

    /// Parses a line to its end. After an error, continues with the next line.
    fn whole<T>(&mut self, read: impl FnOnce(&mut Self) -> Parsed<T>) -> Parsed<T> {
        let indent = self.indent;
        let from = self.at;
        let result = read(self).and_then(|result| match self.peek() {
            Token::End => Ok(result),
            _ => self.expected("the end of the line"),
        });
        if result.is_err() {
            self.open = 0;
            self.at = self.at.max(from + 1);
            // An open bracket continues the line on those that are indented deeper.
            while self.tokens.get(self.at).is_some_and(|next| next.indent.is_none()) {
                self.at += 1;
            }
        }
        (self.indent, self.begun) = (indent, false);
        result
    }

    /// Skips lines that are indented deeper than the line `above`.
    fn skip(&mut self, above: u32) {
        while self.tokens.get(self.at).is_some_and(|next| next.indent.is_none_or(|i| i > above)) {
            self.at += 1;
        }
        self.begun = false;
    }

    /// A name.
    fn name(&mut self, what: &str) -> Parsed<Name> {
        let span = self.here();
        let (text, number) = match self.peek() {
            Token::Word(word) if !names::is_reserved(word) => {
                let (text, number) = word.split_once('.').unwrap_or((word, "0"));
                (Some(text.into()), number)
            }
            Token::Quoted(quoted) => {
                let (text, number) = quoted.rsplit_once('\'').unwrap_or((quoted, ""));
                let text = text.strip_prefix('\'').and_then(crate::token::unescaped);
                (text, number.strip_prefix('.').unwrap_or("0"))
            }
            Token::Word(word) => {
                let problem = format!("expected {what}, found `{word}`: a name is `'{word}'`");
                return self.report(span, problem);
            }
            _ => return self.expected(what),
        };
        let Some(text) = text else { return self.report(span, "an escape that is none") };
        let Ok(number) = number.parse() else { return self.report(span, "a number too large") };
        let quoted = matches!(self.peek(), Token::Quoted(_));
        self.advance();
        Ok(Name { text, number, quoted, span })
    }

    /// A name without a number.
    fn unique(&mut self, what: &str) -> Parsed<Name> {
        let name = self.name(what)?;
        if name.number == 0 {
            Ok(name)
        } else {
            self.report(name.span, "only the name of a local has a number")
        }
    }

    fn pat(&mut self) -> Parsed<Pat> {
        let start = self.here();
        if self.eat("_") {
            return Ok(Pat::Wild);
        }
        if self.eat("(") {
            let parts = self.bracket(")", |own| own.several(",", Self::pat))?;
            return match <[Pat; 1]>::try_from(parts) {
                Ok([only]) => Ok(only),
                Err(parts) => Ok(Pat::Tuple(parts, self.since(start))),
            };
        }
        self.name("a pattern").map(Pat::Local)
    }

    /// A type.
    fn ty(&mut self) -> Parsed<Ty> {
        self.deeper(|own| {
            let from = own.several("+", |own| {
                let mut parts = own.several("*", Self::postfix)?;
                if parts.len() > 1 { Ok(Ty::Tuple(parts.into())) } else { Ok(parts.remove(0)) }
            })?;
            let from = match <[Ty; 2]>::try_from(from) {
                Ok([left, right]) => Ty::Sum(left.into(), right.into()),
                Err(mut parts) if parts.len() == 1 => parts.remove(0),
                Err(_) => return own.report(own.here(), "write brackets around one of the sums"),
            };
            let to = if own.eat("->") { Some(own.ty()?) } else { None };
            Ok(to.map_or(from.clone(), |to| Ty::Function(from.into(), to.into())))
        })
    }

    fn postfix(&mut self) -> Parsed<Ty> {
        let mut ty = if self.eat("(") {
            let mut parts = self.bracket(")", |own| own.several(",", Self::ty))?;
            match (parts.len(), parts.pop()) {
                (1, Some(only)) => only,
                (2, Some(value)) if self.eat("Map") => {
                    Ty::Map(parts.remove(0).into(), value.into())
                }
                _ => return self.expected("`Map`"),
            }
        } else if self.eat("{") {
            let fields = self.bracket("}", |own| own.several(";", |own| own.typed("a field")))?;
            let (names, types): (Vec<_>, Vec<_>) =
                fields.into_iter().map(|(name, ty)| (name.text, ty)).unzip();
            Ty::Record(names.into(), types.into())
        } else {
            self.type_name()?
        };
        let mut count = self.depth;
        loop {
            let around = match self.peek() {
                Token::Word("List") => Ty::List,
                Token::Word("Bag") => Ty::Bag,
                Token::Word("Signed") => Ty::Signed,
                _ => return Ok(ty),
            };
            count += 1;
            if count > DEPTH_MAX {
                return self.report(self.here(), "this is nested too deeply");
            }
            ty = around(ty.into());
            self.advance();
        }
    }

    fn type_name(&mut self) -> Parsed<Ty> {
        if let Token::Word(word) = self.peek()
            && let Some((_, ty)) = names::TYPES.into_iter().find(|(name, _)| *name == word)
        {
            self.advance();
            return Ok(ty);
        }
        let name = self.unique("a type")?;
        self.named.push(name.clone());
        Ok(Ty::Named(name.text))
    }

    /// Parses a whole text. Also returns whether all declarations were parsed, apart from their
    /// contents.
    fn file(&mut self) -> (File, bool) {
        let mut file = File::default();
        let mut complete = true;
        self.line(None);
        let head = self.whole(|own| {
            own.expect("system")?;
            file.name = own.unique("the name of the system")?.text;
            own.expect("from")?;
            let Token::Str(text) = own.peek() else { return own.expected("the name of a file") };
            file.file = crate::token::unescaped(text).unwrap_or_default();
            own.advance();
            if own.eat("runs") {
                file.root = Some(own.unique("the name of a machine")?);
            }
            Ok(())
        });
        complete &= head.is_ok();
        while let Some(indent) = self.line(None) {
            let mut read = self.declaration(&mut file);
            if read.is_ok() && self.line(Some(indent)).is_some() {
                read = self.whole(|own| own.expected("a declaration"));
            }
            if read.is_err() {
                complete = false;
                self.skip(indent);
            }
        }
        (file, complete)
    }

    fn declaration(&mut self, file: &mut File) -> Parsed<()> {
        let Token::Word(word) = self.peek() else {
            return self.whole(|own| own.expected("a declaration"));
        };
        let direction = match word {
            "function" => return self.function().map(|function| file.functions.push(function)),
            "machine" => return self.machine().map(|machine| file.machines.push(machine)),
            "type" | "data" | "abstype" => {
                let kind = self.whole(|own| own.type_declaration(word))?;
                file.types.push(kind);
                return Ok(());
            }
            "parameter" => {
                let param = self.whole(|own| {
                    own.advance();
                    own.typed("the name of a parameter")
                })?;
                file.params.push(param);
                return Ok(());
            }
            "input" => Direction::Input,
            "internal" => Direction::Internal,
            "output" => Direction::Output,
            "action" | "timer" | "deadline" => Direction::Action,
            _ => return self.whole(|own| own.expected("a declaration")),
        };
        let message = self.whole(|own| own.message(direction))?;
        file.messages.push(message);
        Ok(())
    }

    /// A name with its type.
    fn typed(&mut self, what: &str) -> Parsed<(Name, Ty)> {
        let name = self.unique(what)?;
        self.expect(":")?;
        Ok((name, self.ty()?))
    }

    fn type_declaration(&mut self, word: &str) -> Parsed<(Name, TypeKind)> {
        self.advance();
        let name = self.unique("the name of a type")?;
        if word == "type" {
            return Ok((name, TypeKind::Parameter));
        }
        self.expect("=")?;
        if word == "abstype" {
            return Ok((name, TypeKind::Abstract(self.ty()?)));
        }
        let constructors = self.several("|", |own| {
            let name = own.unique("the name of a constructor")?;
            own.expect("of")?;
            Ok((name.text, own.ty()?))
        })?;
        Ok((name, TypeKind::Data(constructors)))
    }

    fn message(&mut self, direction: Direction) -> Parsed<Message> {
        let has_range = self.is("timer");
        let is_deadline = self.is("deadline");
        self.advance();
        let name = self.unique("the name of a message")?;
        let header = match self.peek() {
            Token::Header(tokens) => {
                let tokens = tokens.split(' ').filter(|token| !token.is_empty());
                let tokens: Option<_> = tokens.map(crate::token::unescaped).collect();
                let Some(tokens) = tokens else {
                    return self.report(self.here(), "an escape that is none");
                };
                self.advance();
                Header::Literal(tokens)
            }
            _ => Header::Computed(self.atom()?),
        };
        self.expect(":")?;
        Ok(Message { name, direction, has_range, is_deadline, header, ty: self.ty()? })
    }

    fn function(&mut self) -> Parsed<Function> {
        let indent = self.indent;
        let (name, params, result, body) = self.whole(|own| {
            own.advance();
            let name = own.unique("the name of a function")?;
            own.expect("(")?;
            let params = own.bracket(")", |own| {
                if own.is(")") {
                    return Ok(Vec::new());
                }
                own.several(",", |own| {
                    let name = own.name("a parameter")?;
                    own.expect(":")?;
                    Ok((name, own.ty()?))
                })
            })?;
            own.expect(":")?;
            let result = own.ty()?;
            own.expect("=")?;
            let body = if own.peek() == Token::End { None } else { Some(own.expr()?) };
            Ok((name, params, result, body))
        })?;
        let body = match body {
            Some(body) => Some(body),
            None if self.line(Some(indent)).is_some() => self.whole(Self::expr).ok(),
            None => return self.expected("an expression"),
        };
        Ok(Function { name, params, result, body })
    }

    /// Creates an expression node.
    fn node(&mut self, kind: super::tree::Kind, start: Span) -> Parsed<Node> {
        let height = kind.parts().iter().map(|part| part.height).max().unwrap_or(0) + 1;
        let span = self.since(start);
        if height > super::HEIGHT_MAX {
            return self.report(span, "this is nested too deeply");
        }
        Ok(Node { kind, span, height })
    }
}

/// A token as messages show it.
fn shown(token: Token<'_>) -> String {
    match token {
        Token::Word(text)
        | Token::Quoted(text)
        | Token::Int(text)
        | Token::Real(text)
        | Token::Symbol(text) => format!("`{text}`"),
        Token::Str(_) => "a string".to_owned(),
        Token::Tok(_) => "a token".to_owned(),
        Token::Header(_) => "a header".to_owned(),
        Token::Unclosed | Token::End => "the end of the line".to_owned(),
    }
}
