//! Parses the expressions and declarations that a user enters at the prompt, after a specification.
//!
//! Both may begin with the same words. If an entry is neither, it is treated as the kind for which
//! the parser accepts the longer prefix.

use std::ops::Range;

use super::{Kind, Session, assemble_program, sort_diagnostics};
use crate::ast::{Expr, ExprKind, Item, PatternKind, Program};
use crate::contextual;
use crate::fixity;
use crate::lexer;
use crate::parts::Part;
use crate::reading::{Fields, Names, Reading, parse_with_right_reading};
use crate::token::Token;
use evc_base::{Diagnostic, FileId, Span, codes};

/// An expression, or declarations.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Entry {
    /// An expression.
    Expr(Expr),
    /// Declarations, perhaps with a name and a main class.
    Program(Program),
}

/// Parses all entries in `text`, and returns each with its diagnostics. The operators of the
/// earlier declarations `before` are in scope, as are the fields `included` from their includes.
/// `;;` ends each entry, and is optional after the last.
pub fn parse_entries(
    before: &[Item],
    included: &Fields,
    file: FileId,
    text: &str,
) -> Vec<(Entry, Vec<Diagnostic>)> {
    let add = |entry: &Entry, names: &mut Names| match entry {
        Entry::Expr(expr) => names.add_names_in(Part::Expr(expr)),
        Entry::Program(program) => {
            for part in program.parts() {
                names.add_names_in(part);
            }
        }
    };
    let mut names = Names::from_items(before, included);
    let mut entries = Vec::new();
    for piece in split_entries(file, text) {
        let parse = |reading: Reading<'_>| parse_entry(before, reading, file, text, &piece);
        let (entry, found) = parse_with_right_reading(text, &names, parse, add);
        add(&entry, &mut names);
        entries.push((entry, found));
    }
    entries
}

/// Whether a text that follows the declarations `before` ends inside an entry, so that more input
/// is needed.
pub fn is_unfinished(before: &[Item], text: &str) -> bool {
    let file = FileId(0);
    let (_, found) = lexer::lex(file, text, 0);
    if found.iter().any(|finding| finding.code == codes::UNCLOSED_COMMENT) {
        return true;
    }
    let last = split_entries(file, text).pop().filter(|piece| !piece.terminated);
    let Some(text) = last.and_then(|piece| text.get(piece.bytes)) else { return false };
    let attempt =
        Attempt::parse_both_ways(parse_kind_after(before), Reading::ASSUMED, file, text, 0);
    let Ok(Attempt { expr, program, count }) = attempt else { return false };
    match (expr, program) {
        (Some(expr), Some(program)) => expr.max(program) >= count,
        _ => ends_with_operator(before, text),
    }
}

/// Returns whether the last token of `text` is an infix operator. The grammar accepts such text,
/// although an operand is missing.
fn ends_with_operator(before: &[Item], text: &str) -> bool {
    let (tokens, _) = lexer::lex(FileId(0), text, 0);
    let last = tokens.iter().rfind(|(_, token, _)| *token != Token::Comment);
    let last = last.and_then(|(start, _, end)| text.get(*start as usize..*end as usize));
    last.is_some_and(|name| fixity::Scope::after_items(before).strength(name).is_some())
}

/// Returns how to parse the declarations that follow `before`. If `before` declares a contextual
/// keyword as a name, those keywords are treated as names.
fn parse_kind_after(before: &[Item]) -> Kind {
    let mut is_named = false;
    for item in before {
        Part::Item(item).for_each_child(&mut |part| {
            is_named |= match part {
                Part::Name(name) => contextual::is_contextual_keyword(&name.text),
                Part::Binding(binding) => match &binding.target.kind {
                    PatternKind::Var(name) => contextual::is_contextual_keyword(&name.text),
                    _ => false,
                },
                _ => false,
            };
        });
    }
    if is_named { Kind::Names } else { Kind::Program }
}

/// The position of one entry in the input.
struct Piece {
    /// Its byte range, without the `;;`.
    bytes: Range<usize>,
    /// Whether a `;;` follows.
    terminated: bool,
}

/// Splits `text` into entries at each `;;`.
fn split_entries(file: FileId, text: &str) -> Vec<Piece> {
    let (tokens, _) = lexer::lex(file, text, 0);
    let mut found = Vec::new();
    let mut first = None;
    let mut before = None;
    for (start, token, end) in tokens {
        let start = start as usize;
        let end = end as usize;
        let is_semicolon = token == Token::Semicolon;
        if is_semicolon && before == Some(start) {
            let begin = first.take().unwrap_or(start - 1);
            found.push(Piece { bytes: begin..start - 1, terminated: true });
            before = None;
            continue;
        }
        first.get_or_insert(start);
        before = is_semicolon.then_some(end);
    }
    found.extend(first.map(|begin| Piece { bytes: begin..text.len(), terminated: false }));
    found.retain(|piece| text.get(piece.bytes.clone()).is_some_and(|text| !text.is_empty()));
    found
}

/// The results of parsing an entry both as an expression and as declarations. Each is the index of
/// the first invalid token, or `None` on success.
struct Attempt {
    expr: Option<usize>,
    program: Option<usize>,
    /// The number of tokens.
    count: usize,
}

impl Attempt {
    /// Parses `text` both as an expression and as declarations, and records where each attempt
    /// fails.
    fn parse_both_ways(
        kind: Kind,
        reading: Reading<'_>,
        file: FileId,
        text: &str,
        offset: u32,
    ) -> Result<Self, Box<Diagnostic>> {
        let mut session = Session::open(Kind::Entry, reading, file, text, offset)?;
        let all = 0..session.tokens.len();
        let expr = session.parse_range(Token::StartExpr, all.clone(), false).err();
        let mut session = Session::open(kind, reading, file, text, offset)?;
        let program = session.parse_range(Token::StartProgram, all.clone(), true).err();
        let at = |failure: Option<super::Failure>| failure.map(|failure| failure.at);
        Ok(Self { expr: at(expr), program: at(program), count: all.end })
    }

    /// Whether the entry is an expression, or is closer to one than to a declaration.
    fn is_expr(&self, begins_item: bool) -> bool {
        match (self.expr, self.program) {
            // `input m : T` is also a valid application; the declaration has priority.
            (_, None) => false,
            (None, _) => true,
            (Some(expr), Some(program)) => expr > program || expr == program && !begins_item,
        }
    }
}

/// Parses the entry `piece` of the input `all` as an expression or as declarations, whichever fits
/// better.
fn parse_entry(
    before: &[Item],
    reading: Reading<'_>,
    file: FileId,
    all: &str,
    piece: &Piece,
) -> (Entry, Vec<Diagnostic>) {
    let offset = piece.bytes.start as u32;
    let text = all.get(piece.bytes.clone()).unwrap_or_default();
    let nothing = || Expr { kind: ExprKind::Error, span: Span::new(file, offset, offset) };
    let kind = parse_kind_after(before);
    let attempt = Attempt::parse_both_ways(kind, reading, file, text, offset);
    // The parser needs a terminator, even if the user omitted it.
    let terminated = format!("{text};;");
    let sessions = attempt.and_then(|attempt| {
        let expr = Session::open(Kind::Entry, reading, file, text, offset)?;
        let program = Session::open(kind, reading, file, &terminated, offset)?;
        Ok((attempt, (expr, program)))
    });
    let (attempt, (mut expr, mut program)) = match sessions {
        Ok(read) => read,
        Err(too_large) => return (Entry::Expr(nothing()), vec![*too_large]),
    };
    let first = program.tokens.first().is_some_and(|(_, token, _)| token.begins_item());
    let (entry, mut found) = if attempt.is_expr(first) {
        expr.parse_fragment(Token::StartExpr);
        let mut found = expr.builder.diagnostics;
        let mut expr = expr.builder.expr.unwrap_or_else(nothing);
        fixity::group_expr(before, &mut expr, &mut found);
        (Entry::Expr(expr), found)
    } else {
        program.parse_program();
        let mut found = program.builder.diagnostics;
        let mut program = assemble_program(program.builder.parts, &mut found);
        fixity::group_program(before, &mut program, &mut found);
        (Entry::Program(program), found)
    };
    // Errors at the added terminator are moved to the end of the text.
    let end = all.len() as u32;
    for label in found
        .iter_mut()
        .flat_map(|finding| std::iter::once(&mut finding.primary).chain(&mut finding.labels))
    {
        label.span = Span::new(file, label.span.start.min(end), label.span.end.min(end));
    }
    sort_diagnostics(&mut found);
    (entry, found)
}
