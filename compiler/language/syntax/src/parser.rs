//! The entry point: parses a text into a syntax tree and diagnostics.
//!
//! The generated parser stops at the first invalid token. All declarations before the one with that
//! token are kept. If only its `;;` is missing, the declaration is completed; otherwise it is
//! skipped up to the next place where a declaration certainly begins. There the parser starts
//! again. So each declaration is parsed independently, and one run reports the errors of all. In a
//! process, only the handler with the error is skipped.

mod entry;

use std::ops::Range;

use evc_base::{Diagnostic, FileId, Span, codes};
use lalrpop_util::ParseError;

use crate::actions::{Builder, Part, PartKind};
use crate::ast::{Expr, ExprKind, Item, ItemKind, Name, Program, Type, TypeKind, Unread};
use crate::contextual;
use crate::fixity;
use crate::grammar::StartParser;
use crate::lexer::{self, Spanned};
use crate::nesting;
use crate::parts;
use crate::reading::{Fields, Names, Reading, parse_with_right_reading};
use crate::relaxed;
use crate::token::Token;
use crate::traps::{self, Failure, Scene};
pub use entry::{Entry, is_unfinished, parse_entries};

/// Parses a whole specification.
///
/// The tree contains everything that could be parsed. Other parts are [`ItemKind::Error`] or
/// [`ExprKind::Error`], and have a diagnostic.
pub fn parse(file: FileId, text: &str) -> (Program, Vec<Diagnostic>) {
    parse_including(&Fields::default(), file, text)
}

/// Like [`parse`], for a source file whose includes declare the record fields `included`.
pub fn parse_including(included: &Fields, file: FileId, text: &str) -> (Program, Vec<Diagnostic>) {
    let parse = |reading: Reading<'_>| {
        let mut session = match Session::open(Kind::Program, reading, file, text, 0) {
            Ok(session) => session,
            Err(too_large) => return (Program::empty(), vec![*too_large]),
        };
        session.parse_program();
        let Builder { parts, mut diagnostics, .. } = session.builder;
        let mut program = assemble_program(parts, &mut diagnostics);
        fixity::group_program(&[], &mut program, &mut diagnostics);
        sort_diagnostics(&mut diagnostics);
        (program, diagnostics)
    };
    let add = |program: &Program, names: &mut Names| {
        for it in program.parts() {
            names.add_names_in(it);
        }
    };
    parse_with_right_reading(text, &Names::from_items(&[], included), parse, add)
}

/// Parses a single expression, such as a value in a configuration. Spans are shifted by `offset`,
/// the position of `text` in `file`.
pub fn parse_expr(file: FileId, text: &str, offset: u32) -> (Expr, Vec<Diagnostic>) {
    parse_expr_within(&Fields::default(), nesting::HEIGHT_MAX, file, text, offset)
}

/// Like [`parse_expr`], but with the record `fields` of a specification and the limit `height_max`
/// on the height of the tree. Callers that allow higher trees need a larger stack.
pub fn parse_expr_within(
    fields: &Fields,
    height_max: usize,
    file: FileId,
    text: &str,
    offset: u32,
) -> (Expr, Vec<Diagnostic>) {
    let nothing = |at: u32| Expr { kind: ExprKind::Error, span: Span::new(file, at, at) };
    let parse = |reading: Reading<'_>| {
        let session = Session::open_with_height_limit(
            height_max,
            Kind::Fragment,
            reading,
            file,
            text,
            offset,
        );
        let mut session = match session {
            Ok(session) => session,
            Err(too_large) => return (nothing(offset), vec![*too_large]),
        };
        session.parse_fragment(Token::StartExpr);
        let Builder { expr, mut diagnostics, .. } = session.builder;
        let mut expr = expr.unwrap_or_else(|| nothing(offset));
        fixity::group_expr(&[], &mut expr, &mut diagnostics);
        sort_diagnostics(&mut diagnostics);
        (expr, diagnostics)
    };
    parse_with_right_reading(text, &Names::for_standalone_expr(fields), parse, |expr, names| {
        names.add_names_in(parts::Part::Expr(expr))
    })
}

/// Parses a single type. Spans are shifted by `offset`. An invalid text gives the type `Top` and a
/// diagnostic.
pub fn parse_type(file: FileId, text: &str, offset: u32) -> (Type, Vec<Diagnostic>) {
    let span = Span::new(file, offset, offset);
    let top = Name { text: "Top".into(), span };
    let nothing = Type { kind: TypeKind::Constructor(top, Vec::new()), span };
    let names = Names::default();
    let mut session =
        match Session::open(Kind::Fragment, Reading::from_names(&names), file, text, offset) {
            Ok(session) => session,
            Err(too_large) => return (nothing, vec![*too_large]),
        };
    session.parse_fragment(Token::StartType);
    let Builder { ty, mut diagnostics, .. } = session.builder;
    let mut ty = ty.unwrap_or(nothing);
    fixity::group_type(&mut ty, &mut diagnostics);
    sort_diagnostics(&mut diagnostics);
    (ty, diagnostics)
}

/// Guesses which names the `skipped` tokens of an invalid declaration were meant to declare.
fn guess_declared_names(skipped: &[Spanned<'_>]) -> Unread {
    let tokens = skipped.iter().map(|(_, token, _)| *token);
    let tokens: Vec<_> = tokens.filter(|token| !matches!(token, Token::Doc(_))).collect();
    let defined = match tokens[..] {
        [
            Token::Let
            | Token::LetRec
            | Token::Class
            | Token::ClassStar
            | Token::ClassRec
            | Token::Process
            | Token::Parameter,
            Token::Ident(name),
            ..,
        ] => Some(name.into()),
        _ => None,
    };
    let field = |window: &[Token<'_>]| match *window {
        [Token::OpenBrace | Token::Semicolon, Token::Ident(name), Token::Colon] => {
            Some(name.into())
        }
        _ => None,
    };
    Unread { defined, fields: tokens.windows(3).filter_map(field).collect() }
}

/// Sorts `diagnostics` by position and then by code.
fn sort_diagnostics(diagnostics: &mut [Diagnostic]) {
    diagnostics.sort_by_key(|d| (d.primary.span.start, d.code));
}

impl Program {
    fn empty() -> Self {
        Self { name: None, items: Vec::new(), main: None, properties: Vec::new() }
    }
}

/// What kind of text is parsed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Kind {
    /// Declarations.
    Program,
    /// Declarations in which the contextual keywords are ordinary names.
    Names,
    /// An expression at the prompt.
    Entry,
    /// An expression or a type in a configuration.
    Fragment,
}

/// The state of parsing one text.
struct Session<'s> {
    text: &'s str,
    tokens: Vec<Spanned<'s>>,
    /// The offsets of the dots before fields, ascending. Only the grammar distinguishes them from
    /// other dots.
    field_dots: Vec<u32>,
    builder: Builder,
    /// Whether a declaration after `main` was reported. Further ones are then parsed as usual.
    main_passed: bool,
    /// The token at which the last reported declaration failed.
    failed_at: usize,
}

impl<'s> Session<'s> {
    /// Tokenises `text` and prepares to parse it. Fails if the text is 4 GiB or larger.
    fn open(
        kind: Kind,
        reading: Reading<'_>,
        file: FileId,
        text: &'s str,
        offset: u32,
    ) -> Result<Self, Box<Diagnostic>> {
        Self::open_with_height_limit(nesting::HEIGHT_MAX, kind, reading, file, text, offset)
    }

    /// Like [`Self::open`], with the limit `height_max` on the height of the tree.
    fn open_with_height_limit(
        height_max: usize,
        kind: Kind,
        reading: Reading<'_>,
        file: FileId,
        text: &'s str,
        offset: u32,
    ) -> Result<Self, Box<Diagnostic>> {
        let length = u32::try_from(text.len()).ok();
        if length.and_then(|length| length.checked_add(offset)).is_none() {
            let span = Span::new(file, 0, 0);
            let message = "the text is 4 GiB or larger";
            let error = Diagnostic::error(codes::FILE_TOO_LARGE, span, message);
            return Err(Box::new(error.help("split the text into several files")));
        }
        let mut builder = Builder::new(file, offset);
        let (mut tokens, mut diagnostics) = lexer::lex(file, text, offset);
        traps::habits::repair_foreign_syntax(file, offset, text, &mut tokens, &mut diagnostics);
        reading.unreserve_field_names(text, &mut tokens);
        relaxed::merge_negative_numbers(text, &mut tokens);
        if kind == Kind::Program {
            contextual::reserve_keywords(text, &mut tokens);
        }
        reading.reserve_becomes(&mut tokens);
        let field_dots = reading.field_dots(text, &tokens);
        nesting::limit_height(height_max, file, offset, &mut tokens, &mut diagnostics);
        builder.settled = diagnostics.len();
        builder.diagnostics = diagnostics;
        Ok(Self { text, tokens, field_dots, builder, main_passed: false, failed_at: usize::MAX })
    }

    /// Parses the tokens in `range` from the start symbol `start`. Appends a `;;` if `terminate` is
    /// set.
    fn parse_range(
        &mut self,
        start: Token<'s>,
        range: Range<usize>,
        terminate: bool,
    ) -> Result<(), Failure> {
        let end = range.end;
        let tokens = self.tokens.get(range).unwrap_or_default();
        let first = tokens.first().map_or(0, |token| token.0);
        let last = tokens.last().map_or(0, |token| token.2);
        let semicolons = if terminate { 2 } else { 0 };
        let mark = |(start, token, end): Spanned<'s>| match token {
            Token::Dot if self.field_dots.binary_search(&start).is_ok() => {
                (start, Token::FieldDot, end)
            }
            _ => (start, token, end),
        };
        // Error messages must not name the internal tokens that users cannot write.
        let visible = |mut expected: Vec<String>| {
            expected.retain(|terminal| terminal != "\"FIELD_DOT\"" && terminal != "\"SKIPPED\"");
            expected
        };
        let stream = std::iter::once((first, start, first))
            .chain(tokens.iter().copied().filter(|token| token.1 != Token::Comment).map(mark))
            .chain(std::iter::repeat_n((last, Token::Semicolon, last), semicolons))
            .map(Ok);
        StartParser::new().parse(&mut self.builder, stream).map_err(|error| match error {
            ParseError::UnrecognizedToken { token: (l, _, _), expected } => {
                let at = self.tokens.partition_point(|token| token.0 < l);
                Failure { at, expected: visible(expected) }
            }
            ParseError::UnrecognizedEof { expected, .. } => {
                Failure { at: end, expected: visible(expected) }
            }
            ParseError::ExtraToken { .. }
            | ParseError::InvalidToken { .. }
            | ParseError::User { .. } => Failure { at: end, expected: Vec::new() },
        })
    }

    /// Parses a text that is a single expression or type.
    fn parse_fragment(&mut self, start: Token<'s>) {
        if let Err(failure) = self.parse_range(start, 0..self.tokens.len(), false) {
            self.report_failure(0..0, &failure);
        }
    }

    /// Returns the start symbol for the remaining declarations. After `main`, it allows only the
    /// declarations that may follow `main`.
    fn start_symbol(&self) -> Token<'s> {
        if self.builder.has_main && !self.main_passed {
            Token::StartProperties
        } else {
            Token::StartProgram
        }
    }

    /// Parses a whole specification, and resumes at a later declaration after each error.
    fn parse_program(&mut self) {
        let mut from = 0;
        loop {
            let all = from..self.tokens.len();
            let Err(failure) = self.parse_range(self.start_symbol(), all, false) else { return };
            from = self.recover(from, &failure);
            if from >= self.tokens.len() {
                return;
            }
        }
    }

    /// Reports `failure`, and returns the index of the token at which to resume parsing. That token
    /// is after `from`, unless a token was replaced or inserted, or the rules for declarations
    /// after `main` were relaxed.
    fn recover(&mut self, from: usize, failure: &Failure) -> usize {
        let at = failure.at;
        let mut begin = self.declaration_start(from, at);
        let found = self.token_at(at);
        if found == Some(Token::Bar)
            && let Some(data) = self.recover_constructor_doc(begin, at)
        {
            return data;
        }
        if found == Some(Token::Doc("")) && begin < at && !self.declaration_follows(at) {
            self.recover_misplaced_doc(at);
            return begin;
        }
        if found == Some(Token::Let) && self.recover_missing_in(begin, failure) {
            return begin;
        }
        if found == Some(Token::DoubleEqual) && self.recover_double_equal(begin, failure) {
            return begin;
        }
        if let Some(message) = self.find_swallowed_message(begin, at)
            && self.try_reparse(begin..message, true)
        {
            self.report_missing_terminator(begin, message);
            return message;
        }
        if failure.expected == ["\";\""] && self.recover_single_semicolon(begin, at) {
            return at;
        }
        let declaration = begin;
        let complete = begin < at && self.try_reparse(begin..at, false);
        if complete {
            begin = at;
        } else if begin < at
            && (found.is_none() || found.is_some_and(|token| token.begins_item()))
            && self.try_reparse(begin..at, true)
        {
            self.report_missing_terminator(begin, at);
            return at;
        }
        if begin == at
            && self.start_symbol() == Token::StartProperties
            && found.is_some_and(|token| token.begins_item())
        {
            self.report_item_after_main(at);
            return at;
        }
        if found.is_none() && begin == at {
            return at;
        }
        // A reserved word where a name is expected does not begin a declaration, unless it starts a
        // line.
        let named = failure.expected.iter().any(|terminal| terminal == "\"NAME\"");
        let is_name = named && !self.begins_line(at);
        let mut next = self.next_declaration_start(begin, if is_name { at + 1 } else { at });
        // Later uses of that word inside brackets are the same error, so skip them too.
        while is_name && self.token_at(next) == self.token_at(at) && self.is_enclosed(next) {
            next = self.next_declaration_start(begin, next + 1);
        }
        if let Some(part) = self.enclosing_process_part(begin..next, at) {
            self.report_before_repair(begin, failure);
            self.skip_process_part(part, next);
            return begin;
        }
        if !self.is_follow_on_error(begin, at) {
            self.report_failure(declaration..begin, failure);
        }
        self.failed_at = at;
        let skipped = self.tokens.get(begin..next).unwrap_or_default();
        if let (Some(first), Some(last)) = (skipped.first(), skipped.last()) {
            self.builder.part(
                first.0,
                PartKind::Item(ItemKind::Error(guess_declared_names(skipped))),
                last.2,
            );
        }
        next
    }

    /// If `declaration` is a process, returns the token range of the handler (after its `on`) or
    /// the initial state that contains the token `at`. Only an `on` that is first on its line ends
    /// the range, because any other `on` may be meant as a name.
    fn enclosing_process_part(&self, declaration: Range<usize>, at: usize) -> Option<Range<usize>> {
        let is = |at: &usize, wanted| self.token_at(*at) == Some(wanted);
        if !is(&declaration.start, Token::Process) {
            return None;
        }
        let handler = (declaration.start..at).rfind(|at| is(at, Token::On));
        let initial = || (declaration.start..at).find(|at| is(at, Token::Equal));
        let start = handler.or_else(initial)? + 1;
        let is_first = |at: &usize| {
            let before = self.tokens.get(*at).and_then(|token| self.text.get(..token.0 as usize));
            before.is_some_and(|before| before.trim_end_matches([' ', '\t']).ends_with('\n'))
        };
        let next = (at..declaration.end).find(|at| is(at, Token::On) && is_first(at));
        // A process without handlers has no other parts, and a part is skipped only once.
        let end = next.or(handler.map(|_| declaration.end))?;
        (start < end && !is(&start, Token::Skipped)).then_some(start..end)
    }

    /// Replaces the tokens `part` of a process by one `Token::Skipped`. The process ends before the
    /// token `end`, and its `;;` is restored if `part` includes it.
    fn skip_process_part(&mut self, part: Range<usize>, end: usize) {
        let Some(tokens @ [(l, ..), ..]) = self.tokens.get(part.clone()) else { return };
        let r = tokens.iter().rfind(|token| token.1 != Token::Comment).map_or(*l, |last| last.2);
        let semicolons = if part.end == end { 2 } else { 0 };
        let semicolons = std::iter::repeat_n((r, Token::Semicolon, r), semicolons);
        let skipped = (*l, Token::Skipped, r);
        self.tokens.splice(part, [skipped].into_iter().chain(semicolons));
    }

    /// Whether a failure at the first token of a declaration is caused by the previous declaration,
    /// which failed at its `;;`, as in `let x = let y = 1 ;; y ;;`. A declaration that starts a
    /// line is independent.
    fn is_follow_on_error(&self, begin: usize, at: usize) -> bool {
        let semicolons = self.tokens.get(self.failed_at..begin).unwrap_or_default();
        begin == at
            && semicolons.len() == 2
            && semicolons.iter().all(|token| token.1 == Token::Semicolon)
            && !self.begins_line(at)
    }

    /// Accepts a declaration that ends with a single `;`, and reports it. Returns whether the
    /// declaration had that form.
    fn recover_single_semicolon(&mut self, begin: usize, at: usize) -> bool {
        let Some(sign) = at.checked_sub(1) else { return false };
        if self.token_at(sign) != Some(Token::Semicolon)
            || begin < sign
                && !self.try_reparse(begin..sign, true)
                && !self.try_reparse(begin..sign, false)
        {
            return false;
        }
        if let Some((l, _, r)) = self.tokens.get(sign) {
            let span = self.builder.span(*l, *r);
            let message = "one `;` does not end a declaration";
            let error = Diagnostic::error(codes::MISSING_TERMINATOR, span, message);
            self.builder.settle(error.help("write `;;`").instead(";;"));
        }
        true
    }

    /// Returns the token at index `at`. A documentation comment is returned without its text.
    fn token_at(&self, at: usize) -> Option<Token<'s>> {
        match self.tokens.get(at)?.1 {
            Token::Doc(_) => Some(Token::Doc("")),
            token => Some(token),
        }
    }

    /// Returns the index of the first token of the declaration that contains the token `at`.
    fn declaration_start(&self, from: usize, at: usize) -> usize {
        let start = match self.builder.parts.last() {
            Some(part) => self
                .tokens
                .partition_point(|token| self.builder.span(token.0, token.0).start < part.span.end),
            None => 0,
        };
        let skipped =
            |at: &usize| matches!(self.token_at(*at), Some(Token::Semicolon | Token::Comment));
        let mut start = start.max(from);
        while start < at && skipped(&start) {
            start += 1;
        }
        start
    }

    /// Finds a declaration such as `input m : T` that was parsed as the end of an expression,
    /// because `input` is a name there and the `;;` before it is missing.
    fn find_swallowed_message(&self, begin: usize, at: usize) -> Option<usize> {
        (begin + 1..at).find(|&word| {
            let message = matches!(
                self.token_at(word),
                Some(
                    Token::InputMessage
                        | Token::OutputMessage
                        | Token::InternalMessage
                        | Token::SetWord
                        | Token::MapWord
                )
            );
            message
                && self.begins_line(word)
                && matches!(self.token_at(word + 1), Some(Token::Ident(_)))
                && matches!(self.token_at(word + 2), Some(Token::Colon | Token::Comma))
        })
    }

    /// Whether a token is the first on its line and not indented, as declarations usually are.
    fn begins_line(&self, at: usize) -> bool {
        contextual::begins_line(self.text, &self.tokens, at)
    }

    /// Whether a bracket that is open at a token is closed before the next `;;`, and before the
    /// next line that is not indented.
    fn is_enclosed(&self, at: usize) -> bool {
        let mut depth = 0_usize;
        for (at, (_, token, _)) in self.tokens.iter().enumerate().skip(at) {
            match token {
                Token::CloseParen | Token::CloseBracket | Token::CloseBrace if depth == 0 => {
                    return true;
                }
                Token::CloseParen | Token::CloseBracket | Token::CloseBrace => depth -= 1,
                _ if self.begins_line(at) => return false,
                Token::Semicolon if self.token_at(at + 1) == Some(Token::Semicolon) => {
                    return false;
                }
                Token::OpenParen | Token::OpenBracket | Token::OpenBrace => depth += 1,
                _ => {}
            }
        }
        false
    }

    /// Whether a declaration can begin after the documentation comments at `at`.
    fn declaration_follows(&self, at: usize) -> bool {
        let after = self.tokens.get(at..).unwrap_or_default().iter();
        let mut after = after.filter(|t| !matches!(t.1, Token::Doc(_) | Token::Comment));
        after.next().is_none_or(|token| token.1.begins_item())
    }

    /// Parses the declaration in `range` again on its own, and returns whether that succeeded. A
    /// failure has no effect.
    fn try_reparse(&mut self, range: Range<usize>, terminate: bool) -> bool {
        let parts = self.builder.parts.len();
        let has_main = self.builder.has_main;
        let settled = self.builder.settled;
        let earlier = self.builder.diagnostics.split_off(settled);
        if self.parse_range(self.start_symbol(), range, terminate).is_ok() {
            return true;
        }
        self.builder.parts.truncate(parts);
        self.builder.has_main = has_main;
        self.builder.settled = settled;
        self.builder.diagnostics.truncate(settled);
        self.builder.diagnostics.extend(earlier);
        false
    }

    /// Reports `failure` in the declaration that follows the token range `complete`. That range
    /// holds the complete declaration directly before the failed one, if there is one.
    fn report_failure(&mut self, complete: Range<usize>, failure: &Failure) {
        let found = self.tokens.get(failure.at).copied();
        if found.is_some_and(|token| token.1 == Token::Error) {
            return;
        }
        let scene = Scene {
            text: self.text,
            complete: self.tokens.get(complete.clone()).unwrap_or_default(),
            before: self.tokens.get(complete.end..failure.at).unwrap_or_default(),
            found,
            is_enclosed: self.is_enclosed(failure.at),
            next: self.token_at(failure.at + 1),
            begins_line: self.begins_line(failure.at),
            span: &|l, r| self.builder.span(l, r),
        };
        let error = traps::explain_failure(&scene, failure);
        // A token that was replaced may fail again.
        let last = self.builder.diagnostics.last();
        if last.is_none_or(|last| !last.is_error() || last.primary.span != error.primary.span) {
            self.builder.settle(error);
        }
    }

    /// Handles a `|` after a documentation comment between the constructors of a `data`
    /// declaration: the parser took the comment for the end of the declaration. Reports the
    /// comment, and returns the first token of the declaration, at which parsing continues.
    fn recover_constructor_doc(&mut self, begin: usize, at: usize) -> Option<usize> {
        let data = self.builder.parts.last()?;
        let between = self.tokens.get(begin..at)?;
        let documented = between.iter().all(|t| matches!(t.1, Token::Doc(_) | Token::Comment));
        if !matches!(data.kind, PartKind::Item(ItemKind::Data { .. })) || !documented {
            return None;
        }
        let comment = between.iter().position(|token| token.1 != Token::Comment)?;
        let start = data.span.start;
        let first =
            self.tokens.partition_point(|token| self.builder.span(token.0, token.0).start < start);
        self.builder.parts.pop();
        self.recover_misplaced_doc(begin + comment);
        Some(first)
    }

    /// Reports the documentation comment at `at`, which is inside a declaration, and turns it into
    /// an ordinary comment.
    fn recover_misplaced_doc(&mut self, at: usize) {
        // The declaration will be parsed again, which repeats its diagnostics.
        self.builder.diagnostics.truncate(self.builder.settled);
        if let Some((l, token, r)) = self.tokens.get_mut(at) {
            *token = Token::Comment;
            let span = self.builder.span(*l, *r);
            let message = "a documentation comment cannot stand inside a declaration";
            let error = Diagnostic::error(codes::SYNTAX, span, message);
            self.builder.settle(error.help("begin it with `(* ` instead of `(**`"));
        }
    }

    /// Reports a missing `in` before an indented `let`, and inserts it, so that the other errors of
    /// the declaration are found too. Returns whether it did.
    fn recover_missing_in(&mut self, begin: usize, failure: &Failure) -> bool {
        let at = failure.at;
        let is_expected = failure.expected.iter().any(|terminal| terminal == "\"in\"");
        if at <= begin || !is_expected || self.begins_line(at) {
            return false;
        }
        self.report_before_repair(begin, failure);
        let end = self.tokens.get(at - 1).expect("a token comes before the `let`").2;
        self.tokens.insert(at, (end, Token::In, end));
        true
    }

    /// Reports `==` after an operand, and replaces it by `=`. Returns whether it did.
    fn recover_double_equal(&mut self, begin: usize, failure: &Failure) -> bool {
        let before = self.tokens.get(begin..failure.at).unwrap_or_default();
        if !relaxed::ends_operand(before) {
            return false;
        }
        self.report_before_repair(begin, failure);
        self.tokens.get_mut(failure.at).expect("the `==` is there").1 = Token::Equal;
        true
    }

    /// Reports `failure` in a declaration that will be parsed again. Drops the declaration's other
    /// diagnostics, because that parse repeats them.
    fn report_before_repair(&mut self, begin: usize, failure: &Failure) {
        self.builder.diagnostics.truncate(self.builder.settled);
        self.report_failure(begin..begin, failure);
    }

    /// Reports that the declaration in the tokens `begin..at` lacks its `;;`.
    fn report_missing_terminator(&mut self, begin: usize, at: usize) {
        let declaration = self.tokens.get(begin..at).unwrap_or_default();
        let mut declaration = declaration.iter().filter(|t| t.1 != Token::Comment);
        if let Some(first) = declaration.next() {
            let last = declaration.next_back().unwrap_or(first);
            let error = missing_terminator_error(
                self.builder.span(first.0, first.2),
                self.builder.span(last.0, last.2),
            );
            self.builder.settle(error);
        }
    }

    /// Reports the declaration at `at` that may not follow `main`, and allows all further
    /// declarations.
    fn report_item_after_main(&mut self, at: usize) {
        self.main_passed = true;
        let Some((l, token, r)) = self.tokens.get(at) else { return };
        let span = self.builder.span(*l, *r);
        if *token != Token::Main {
            let message = "only properties, `assume` and `guarantee` can follow `main`";
            let error = Diagnostic::error(codes::SYNTAX, span, message);
            self.builder.settle(error.help("move `main` after the declarations"));
        }
    }

    /// Returns the first token at or after `at`, and after `begin`, where a declaration certainly
    /// begins. That is after `;;`, at a keyword that has no other use, or at a word that can begin
    /// a declaration and is the first on its line.
    fn next_declaration_start(&self, begin: usize, at: usize) -> usize {
        let mut next = at.max(begin + 1);
        while let Some((_, token, _)) = self.tokens.get(next) {
            let terminated = next >= begin + 2
                && self.token_at(next - 1) == Some(Token::Semicolon)
                && self.token_at(next - 2) == Some(Token::Semicolon);
            if terminated
                || token.begins_declaration()
                || self.begins_line(next) && token.begins_item()
            {
                return next;
            }
            next += 1;
        }
        self.tokens.len()
    }
}

/// Returns the error for a missing `;;` in the declaration from the token at `first` to the token
/// at `last`.
fn missing_terminator_error(first: Span, last: Span) -> Diagnostic {
    let message = "the declaration is not ended by `;;`";
    Diagnostic::error(codes::MISSING_TERMINATOR, last.after(), message)
        .label(first, "it begins here")
        .help("write `;;` here")
        .instead(" ;;")
}

/// Assembles a program from its top-level `parts`, and attaches documentation comments to their
/// declarations.
fn assemble_program(parts: Vec<Part>, diagnostics: &mut Vec<Diagnostic>) -> Program {
    let mut program = Program::empty();
    let mut doc: Option<String> = None;
    for Part { kind, span } in parts {
        match kind {
            PartKind::Doc(text) => doc = append_documentation(doc, &text),
            PartKind::Specification(name) => {
                if program.name.is_some() || !program.items.is_empty() {
                    let message = "`specification` must come first, and only once";
                    let error = Diagnostic::error(codes::SYNTAX, span, message);
                    diagnostics
                        .push(error.help("write `specification NAME` once, in the first line"));
                }
                program.name.get_or_insert(name);
                doc = None;
            }
            PartKind::Main(main) => {
                if program.main.is_some() {
                    let message = "a specification can have only one `main`";
                    let error = Diagnostic::error(codes::SYNTAX, span, message);
                    diagnostics.push(error.help("combine classes with `||`"));
                }
                program.main.get_or_insert(main);
                doc = None;
            }
            PartKind::Item(kind) => {
                let item = Item { doc: doc.take(), kind, span };
                match item.kind {
                    ItemKind::Property(_) | ItemKind::Assume(_) | ItemKind::Guarantee(_)
                        if program.main.is_some() =>
                    {
                        program.properties.push(item);
                    }
                    _ => program.items.push(item),
                }
            }
        }
    }
    program
}

/// Appends the documentation comment `text` to the earlier comments `before`. A banner of `*`, `-`
/// or `=` is ignored.
fn append_documentation(before: Option<String>, text: &str) -> Option<String> {
    let text = text.trim().trim_matches('*').trim();
    let banner = text.chars().all(|c| c.is_whitespace() || "*-=".contains(c));
    match before {
        before if banner => before,
        Some(before) => Some(format!("{before}\n\n{}", unindent(text))),
        None => Some(unindent(text)),
    }
}

/// Removes the common indentation of all lines but the first.
fn unindent(text: &str) -> String {
    let indent = |line: &str| line.len() - line.trim_start_matches([' ', '\t']).len();
    let written = text.lines().skip(1).filter(|line| !line.trim().is_empty());
    let common = written.map(indent).min().unwrap_or(0);
    let lines = text.lines().enumerate().map(|(at, line)| match at {
        0 => line.trim_end(),
        _ => line.get(common..).unwrap_or("").trim_end(),
    });
    lines.collect::<Vec<_>>().join("\n")
}
