//! Limits the height of syntax trees, by checking the tokens before a tree is built.
//!
//! All phases traverse and drop trees by recursion, so the height must be limited to what fits on
//! the stack. The estimate computed here is never less than the true height. For each pair of
//! brackets, it adds the tallest bracket inside, one for every token that nests the text before or
//! after it, and the longest row of operands. Sections between separators, arms of one `case`, and
//! declarations are siblings, so their heights are not added. Long chains of associative operators
//! do not nest, because `fixity` keeps them flat.

use evc_base::{Diagnostic, FileId, Span, codes};

use crate::lexer::Spanned;
use crate::token::Token;

/// The maximum height of a declaration's syntax tree.
pub(crate) const HEIGHT_MAX: usize = 400;

/// The maximum height that a chain of associative operators adds.
const ROW_MAX: usize = 64;

/// The height that a clause of a comprehension adds, because it becomes a loop around all later
/// clauses.
const CLAUSE_HEIGHT: usize = 6;

/// The height estimate for the text inside one open bracket.
#[derive(Default)]
struct Frame {
    /// The index of the token that opened it.
    opened: usize,
    /// The maximum height of the finished sections: those before the last separator, and the arms
    /// of a `case` before the last arm.
    tallest: usize,
    /// The maximum height of a bracket in the current section.
    below: usize,
    /// The number of nesting tokens in the current section.
    links: usize,
    /// The length of the current row of operands. `row_max` is the length of the longest row.
    row: usize,
    row_max: usize,
    /// The number of associative operators in expressions.
    operators: usize,
    /// Whether the current token belongs to a type.
    in_type: bool,
    /// Whether a comma separates the clauses of a comprehension or quantifier, which nest.
    in_clauses: bool,
    /// The innermost arm.
    arm: Option<Arm>,
}

/// An arm of a `case`, from its `of` on.
#[derive(Clone, Copy)]
struct Arm {
    /// The number of nesting tokens before it.
    links: usize,
    /// Whether its `=>` has not been reached.
    in_pattern: bool,
    /// Whether it contains another `case`, to which the next arm may belong.
    holds_case: bool,
}

impl Frame {
    /// Returns the estimated height of the text in this bracket so far.
    fn height(&self) -> usize {
        self.tallest.max(self.below + self.links + self.row_max + self.operators.min(ROW_MAX))
    }

    /// Starts a new section after a separator. It is a sibling of the earlier sections.
    fn start_section(&mut self) {
        let Self { opened, .. } = *self;
        *self = Self { opened, tallest: self.height(), ..Self::default() };
    }

    /// Counts a token that adds `weight` levels of nesting, and ends the current row of operands.
    fn add_nesting(&mut self, weight: usize) {
        self.links += weight;
        self.row = 0;
    }

    fn count_operand(&mut self) {
        self.row += 1;
        self.row_max = self.row_max.max(self.row);
    }

    /// Counts an associative operator.
    fn count_operator(&mut self) {
        (self.row, self.operators) = (0, self.operators + 1);
    }

    /// Enters an arm. It is a sibling of the last arm if both certainly belong to the same `case`;
    /// otherwise it counts as nested.
    fn enter_arm(&mut self) {
        if let Some(Arm { links, holds_case: false, .. }) = self.arm {
            let Self { opened, .. } = *self;
            *self = Self { opened, tallest: self.height(), links, ..Self::default() };
        }
        self.row = 0;
        self.arm = Some(Arm { links: self.links, in_pattern: true, holds_case: false });
    }

    /// Handles `=>`, which ends the pattern of an arm or is an operator.
    fn count_fat_arrow(&mut self) {
        match &mut self.arm {
            Some(arm) if arm.in_pattern => {
                arm.in_pattern = false;
                self.add_nesting(0);
            }
            _ => self.add_nesting(1),
        }
    }

    /// Counts a `case` keyword, and records that the enclosing arm contains it.
    fn count_case(&mut self) {
        if let Some(arm) = &mut self.arm {
            arm.holds_case = true;
        }
        self.add_nesting(1);
    }
}

/// Reports each declaration whose tree would be higher than `height_max`, and replaces it by one
/// [`Token::Error`].
pub(crate) fn limit_height(
    height_max: usize,
    file: FileId,
    offset: u32,
    tokens: &mut [Spanned<'_>],
    diagnostics: &mut Vec<Diagnostic>,
) {
    let mut start = 0;
    while start < tokens.len() {
        let end = declaration_end(tokens, start);
        let declaration = tokens.get_mut(start..end).unwrap_or_default();
        if let Some(&(l, _, r)) =
            find_too_high(height_max, declaration).and_then(|at| declaration.get(at))
        {
            let span = Span::new(file, l + offset, r + offset);
            diagnostics.push(
                Diagnostic::error(
                    codes::NESTED_TOO_DEEPLY,
                    span,
                    "the expression that starts here is nested too deeply",
                )
                .note(format!(
                    "{} pairs of brackets can be nested, and fewer with operators in them",
                    height_max / 2 - 1
                ))
                .help("name parts of the expression with `let`"),
            );
            for (at, (_, token, _)) in declaration.iter_mut().enumerate() {
                *token = if at == 0 { Token::Error } else { Token::Comment };
            }
        }
        start = end;
    }
}

/// Returns the index of the first token after the declaration that starts at `start`. No tree of
/// the grammar spans this boundary, so the heights on its two sides are not added.
fn declaration_end(tokens: &[Spanned<'_>], start: usize) -> usize {
    let mut before = Before::default();
    let mut rest = tokens.iter().enumerate().skip(start).peekable();
    while let Some((at, (_, token, _))) = rest.next() {
        let next = rest.peek().map(|(_, next)| next.1);
        let ends = *token == Token::Semicolon && next == Some(Token::Semicolon);
        if at > start && (ends || before.is_ended_by(token)) {
            return at;
        }
        before.advance(*token);
    }
    tokens.len()
}

/// A summary of the preceding tokens, for deciding whether a declaration begins at the next token.
#[derive(Default)]
struct Before<'s> {
    /// The last token that is not a comment.
    last: Option<Token<'s>>,
    /// Whether that token belongs to a type.
    in_type: bool,
    /// The value of `in_type` for each enclosing bracket.
    outside: Vec<bool>,
}

impl<'s> Before<'s> {
    /// Returns whether `token` must begin a new declaration. An expression cannot begin after an
    /// operand. The words that declare messages are names in expressions, but not in types.
    fn is_ended_by(&self, token: &Token<'_>) -> bool {
        let Some(last) = &self.last else { return false };
        match token {
            Token::Let | Token::LetRec | Token::Class => ends_term(last),
            Token::Type => !matches!(last, Token::Import | Token::Where | Token::And),
            Token::Infix | Token::InfixRight => !begins_binding(last),
            Token::InputMessage
            | Token::OutputMessage
            | Token::InternalMessage
            | Token::SetWord
            | Token::MapWord => self.in_type && ends_term(last),
            _ => token.begins_declaration(),
        }
    }

    /// Updates the summary for the next `token`.
    fn advance(&mut self, token: Token<'s>) {
        match token {
            Token::Doc(_) | Token::Comment => return,
            Token::OpenParen | Token::OpenBracket | Token::OpenBrace => {
                self.outside.push(self.in_type);
            }
            Token::CloseParen | Token::CloseBracket | Token::CloseBrace => {
                self.in_type = self.outside.pop().unwrap_or(false);
            }
            Token::Colon => self.in_type = true,
            Token::Ident(_)
            | Token::Member(_)
            | Token::TyVar(_)
            | Token::Arrow
            | Token::Star
            | Token::Plus => {}
            _ => self.in_type = false,
        }
        self.last = Some(token);
    }
}

/// Whether a token ends an operand, a pattern or a type. Directly after such a token, a word such
/// as `let` cannot begin an operand, a pattern or a type.
pub(crate) fn ends_term(token: &Token<'_>) -> bool {
    matches!(
        token,
        Token::Ident(_)
            | Token::Member(_)
            | Token::TyVar(_)
            | Token::Int(_)
            | Token::Real(_)
            | Token::Str(_)
            | Token::Atom(_)
            | Token::Atoms(_)
            | Token::Null
            | Token::Hash
            | Token::ToBag
            | Token::CloseParen
            | Token::CloseBracket
            | Token::CloseBrace
    )
}

/// Returns whether `token` introduces a binding, as `let` and `where` do.
fn begins_binding(token: &Token<'_>) -> bool {
    matches!(
        token,
        Token::Let
            | Token::LetRec
            | Token::Class
            | Token::ClassStar
            | Token::ClassRec
            | Token::Where
            | Token::With
            | Token::And
    )
}

/// Returns the index of the token that starts the first part higher than `height_max`, if there is
/// one.
fn find_too_high(height_max: usize, tokens: &[Spanned<'_>]) -> Option<usize> {
    let mut outer = Vec::new();
    let mut frame = Frame::default();
    let mut words = tokens.iter().map(|token| &token.1);
    let first =
        words.find(|token| !matches!(token, Token::Semicolon | Token::Doc(_) | Token::Comment));
    let has_types = first.is_some_and(may_contain_bare_types);
    for (at, (_, token, _)) in tokens.iter().enumerate().skip(name_list_length(tokens)) {
        frame.in_type = match token {
            Token::Colon | Token::DoubleColon => true,
            _ => frame.in_type && continues_type(token),
        };
        match token {
            Token::OpenParen | Token::OpenBracket | Token::OpenBrace => {
                let inner = Frame { opened: at, in_type: frame.in_type, ..Frame::default() };
                outer.push(std::mem::replace(&mut frame, inner));
            }
            Token::CloseParen | Token::CloseBracket | Token::CloseBrace => {
                let height = frame.height() + 1;
                if height > height_max {
                    return Some(frame.opened);
                }
                frame = outer.pop().unwrap_or_default();
                frame.below = frame.below.max(height);
                frame.count_operand();
            }
            Token::Comma if frame.in_clauses => frame.add_nesting(CLAUSE_HEIGHT),
            Token::Comma | Token::Semicolon | Token::And | Token::On => frame.start_section(),
            Token::Bar if !outer.is_empty() => {
                frame.in_clauses = true;
                frame.add_nesting(CLAUSE_HEIGHT);
            }
            Token::Forall | Token::Exists if !is_typed_quantifier(tokens, at) => {
                frame.in_clauses = true;
                frame.add_nesting(CLAUSE_HEIGHT);
            }
            Token::Doc(_) | Token::Comment => {}
            Token::Then | Token::Else | Token::In => frame.add_nesting(0),
            Token::Of => frame.enter_arm(),
            Token::FatArrow => frame.count_fat_arrow(),
            Token::Case => frame.count_case(),
            _ if is_nesting_token(token) => frame.add_nesting(1),
            // The same symbols in types do nest.
            _ if !has_types && !frame.in_type && is_associative_operator(token) => {
                frame.count_operator()
            }
            _ => frame.count_operand(),
        }
    }
    outer.push(frame);
    outer.iter().find(|frame| frame.height() > height_max).map(|frame| frame.opened)
}

/// Whether the quantifier at `at` ranges over a type, as in `forall x y : T`.
fn is_typed_quantifier(tokens: &[Spanned<'_>], at: usize) -> bool {
    let mut rest = tokens.iter().skip(at + 1).map(|token| token.1);
    rest.find(|token| !matches!(token, Token::Ident(_) | Token::Member(_))) == Some(Token::Colon)
}

/// Whether a token is an associative operator, whose chains stay flat.
fn is_associative_operator(token: &Token<'_>) -> bool {
    matches!(token, Token::Plus | Token::Star | Token::Append | Token::Ident("-" | "/" | "||"))
}

/// Returns whether a declaration that begins with `token` may contain types that do not follow a
/// colon.
fn may_contain_bare_types(token: &Token<'_>) -> bool {
    !matches!(
        token,
        Token::Let
            | Token::LetRec
            | Token::Class
            | Token::ClassStar
            | Token::ClassRec
            | Token::Process
            | Token::Main
            | Token::Invariant
            | Token::Ordering
            | Token::Consistency
            | Token::ConditionProperty
            | Token::Convergence
            | Token::Progress
            | Token::MemoryProperty
    )
}

/// Whether a token can continue a type.
fn continues_type(token: &Token<'_>) -> bool {
    matches!(
        token,
        Token::Ident(_)
            | Token::Member(_)
            | Token::TyVar(_)
            | Token::Arrow
            | Token::Star
            | Token::Plus
            | Token::OpenParen
            | Token::CloseParen
            | Token::Comma
            | Token::Doc(_)
            | Token::Comment
    )
}

/// Returns how many leading `tokens` of a declaration form a keyword with a list of names, as in
/// `import a b`.
fn name_list_length(tokens: &[Spanned<'_>]) -> usize {
    let lists = |token: &Token<'_>| {
        matches!(
            token,
            Token::Import
                | Token::Export
                | Token::Assume
                | Token::Guarantee
                | Token::Options
                | Token::Variable
        )
    };
    if !tokens.first().is_some_and(|first| lists(&first.1)) {
        return 0;
    }
    let names = tokens
        .iter()
        .skip(1)
        .take_while(|token| matches!(token.1, Token::Type | Token::Ident(_) | Token::Member(_)));
    1 + names.count()
}

/// Returns whether `token` nests the text before or after it in a new node.
fn is_nesting_token(token: &Token<'_>) -> bool {
    matches!(
        token,
        Token::Backslash
            | Token::Fn
            | Token::Let
            | Token::LetRec
            | Token::Class
            | Token::If
            | Token::Where
            | Token::Forall
            | Token::Exists
            | Token::Observes
            | Token::Ampersand
            | Token::Or
            | Token::Conj
            | Token::Disj
            | Token::Iff
            | Token::Delegate
            | Token::Colon
            | Token::Arrow
            | Token::Simple
            | Token::General
            | Token::GeneralLong
            | Token::Tilde
    )
}
