//! Builds the error messages for tokens that the grammar does not allow.
//!
//! Besides the general message, there are specific messages for common errors, called traps. Most
//! are valid syntax in another language, so the message says what to write in evml. `declarations`
//! handles errors at the beginning of a declaration, `expressions` handles errors inside one, and
//! `forms` handles errors in records, comprehensions and processes. `habits` runs before parsing,
//! and finds errors that the grammar accepts because they consist of names.

mod declarations;
mod expressions;
mod forms;
pub(crate) mod habits;

use evc_base::{Diagnostic, Edit, Span, codes};

use crate::expected;
use crate::lexer::Spanned;
use crate::token::Token;

/// A parse error: where parsing failed, and what was expected there.
pub(crate) struct Failure {
    /// The index of the invalid token, or the number of tokens at the end of the text.
    pub(crate) at: usize,
    /// The terminals that would be valid there.
    pub(crate) expected: Vec<String>,
}

/// The terminals that would be valid at a failure, as the grammar writes them.
pub(crate) struct Allowed<'a>(&'a [String]);

impl Allowed<'_> {
    /// Returns whether `terminal` would be valid at the failure.
    fn contains(&self, terminal: &str) -> bool {
        self.0.iter().any(|quoted| expected::unquote(quoted) == terminal)
    }

    /// Returns whether `terminal` is the only valid terminal at the failure.
    fn contains_only(&self, terminal: &str) -> bool {
        self.0.len() == 1 && self.contains(terminal)
    }

    /// Returns whether a pattern may begin here, but an expression may not.
    fn begins_pattern(&self) -> bool {
        self.contains("_") && !self.contains("Null")
    }

    /// Returns whether an expression has just ended, which shows in that a logical connective may
    /// follow.
    fn ends_expression(&self) -> bool {
        self.contains("<=>")
    }
}

/// A recognised common error, with its message and what to write instead.
struct Trap {
    message: String,
    help: String,
    /// The replacement for the invalid token, if replacing it is the whole correction.
    instead: Option<String>,
    /// The range of offsets to put in parentheses, if that is the whole correction.
    enclosed: Option<(u32, u32)>,
}

impl Trap {
    fn new(message: impl Into<String>, help: impl Into<String>) -> Option<Self> {
        Some(Self { message: message.into(), help: help.into(), instead: None, enclosed: None })
    }

    /// Sets the replacement for the invalid token.
    fn with_replacement(self, right: &str) -> Self {
        Self { instead: Some(right.to_owned()), ..self }
    }

    /// Creates a trap for the symbol `wrong`, which is the invalid token, written instead of
    /// `right`.
    fn wrong_symbol(message: impl Into<String>, right: &str, wrong: &str) -> Option<Self> {
        let help = format!("write `{right}` instead of `{wrong}`");
        Self::new(message, help).map(|trap| trap.with_replacement(right))
    }
}

/// Returns the common error that explains the parse failure in `scene`, if one is recognised.
fn find_trap(scene: &Scene<'_, '_>, allowed: &Allowed<'_>) -> Option<Trap> {
    expressions::after_composition_trap(scene)
        .or_else(|| forms::find_form_trap(scene, allowed))
        .or_else(|| declarations::find_declaration_trap(scene, allowed))
        .or_else(|| expressions::find_expression_trap(scene, allowed))
}

/// The tokens and source text around a parse failure.
pub(crate) struct Scene<'a, 's> {
    /// The whole source text.
    pub(crate) text: &'s str,
    /// The tokens of the complete declaration directly before the invalid token, if there is one.
    pub(crate) complete: &'a [Spanned<'s>],
    /// The tokens of the current declaration before the invalid one.
    pub(crate) before: &'a [Spanned<'s>],
    /// The invalid token; `None` at the end of the text.
    pub(crate) found: Option<Spanned<'s>>,
    /// Whether the innermost bracket around the invalid token is closed in the same declaration.
    pub(crate) is_enclosed: bool,
    /// The token after the invalid one.
    pub(crate) next: Option<Token<'s>>,
    /// Whether the invalid token is the first on its line and not indented.
    pub(crate) begins_line: bool,
    /// Converts two offsets to a span.
    pub(crate) span: &'a dyn Fn(u32, u32) -> Span,
}

impl<'s> Scene<'_, 's> {
    fn token_text(&self, token: &Spanned<'s>) -> &'s str {
        self.text.get(token.0 as usize..token.2 as usize).unwrap_or("")
    }

    /// Returns a token before the invalid token, skipping comments. `back` is 0 for the nearest.
    fn previous(&self, back: usize) -> Option<&Spanned<'s>> {
        self.before.iter().rev().filter(|t| t.1 != Token::Comment).nth(back)
    }

    /// Returns the source text of the operands directly before the invalid token, such as
    /// `f x (y, z)`.
    fn preceding_operands_text(&self) -> &'s str {
        let mut depth = 0_usize;
        let mut first = self.before.len();
        for (at, token) in self.before.iter().enumerate().rev() {
            match token.1 {
                Token::CloseParen | Token::CloseBracket | Token::CloseBrace => depth += 1,
                Token::OpenParen | Token::OpenBracket | Token::OpenBrace if depth > 0 => depth -= 1,
                Token::Ident(_) | Token::Member(_) | Token::Int(_) | Token::Comment => {}
                _ if depth > 0 => {}
                _ => break,
            }
            first = at;
        }
        self.text_since(first)
    }

    /// Returns the source text from the declaration's token at index `from` up to the invalid
    /// token.
    fn text_since(&self, from: usize) -> &'s str {
        let start = self.before.get(from).map_or(0, |token| token.0 as usize);
        let end = self.previous(0).map_or(0, |token| token.2 as usize);
        self.text.get(start..end).unwrap_or("")
    }

    /// The unclosed brackets before the invalid token, innermost last.
    fn open_brackets(&self) -> Vec<&Spanned<'s>> {
        let mut open = Vec::new();
        for token in self.before {
            match token.1 {
                Token::OpenParen | Token::OpenBracket | Token::OpenBrace => open.push(token),
                Token::CloseParen | Token::CloseBracket | Token::CloseBrace => {
                    open.pop();
                }
                _ => {}
            }
        }
        open
    }

    /// Returns whether the declaration has a token that satisfies `wanted` before the invalid
    /// token.
    fn has_before(&self, wanted: impl Fn(&Token<'s>) -> bool) -> bool {
        self.before.iter().any(|token| wanted(&token.1))
    }

    /// Whether the invalid token, a semicolon, is next to another one.
    fn is_beside_semicolon(&self) -> bool {
        self.next == Some(Token::Semicolon)
            || self.previous(0).is_some_and(|token| token.1 == Token::Semicolon)
    }

    /// Returns the span of the invalid token, or an empty span after the last token if the text has
    /// ended.
    fn error_span(&self) -> Span {
        match (self.found, self.before.last()) {
            (Some((l, _, r)), _) => (self.span)(l, r),
            (None, Some(last)) => (self.span)(last.2, last.2),
            (None, None) => (self.span)(0, 0),
        }
    }

    /// Describes the invalid token for an error message.
    fn describe_found_token(&self) -> String {
        match &self.found {
            Some((_, Token::Semicolon, _)) if self.is_beside_semicolon() => "`;;`".into(),
            Some(token) => token.1.describe_for_error(self.token_text(token)),
            None => "the end of the text".into(),
        }
    }
}

/// Builds the diagnostic for the parse `failure`. It names a recognised common error or an unclosed
/// bracket if possible, and otherwise the unexpected token.
pub(crate) fn explain_failure(scene: &Scene<'_, '_>, failure: &Failure) -> Diagnostic {
    let found = scene.describe_found_token();
    let open = scene.open_brackets();
    let phrase = expected::describe_expected(&failure.expected, !open.is_empty());
    let error = |message: String| {
        Diagnostic::error(codes::SYNTAX, scene.error_span(), message).expected(&phrase, &found)
    };
    let allowed = Allowed(&failure.expected);
    if let Some(Trap { message, help, instead, enclosed }) = find_trap(scene, &allowed) {
        let error = Diagnostic::error(codes::SYNTAX, scene.error_span(), message).help(help);
        let error = instead.into_iter().fold(error, Diagnostic::instead);
        let insert = |at, text: &str| Edit::Replace((scene.span)(at, at), text.to_owned());
        return enclosed.into_iter().fold(error, |error, (start, end)| {
            error.edit(insert(start, "(")).edit(insert(end, ")"))
        });
    }
    let ended = match scene.found {
        None => true,
        Some((_, token, _)) => {
            token.begins_declaration() || token == Token::Semicolon && scene.is_beside_semicolon()
        }
    };
    if ended
        && !scene.is_enclosed
        && let Some(bracket) = open.last()
    {
        let opening = scene.token_text(bracket);
        let closing = match opening {
            "(" => ")",
            "[" => "]",
            _ => "}",
        };
        let end = scene.previous(0).map_or(bracket.2, |last| last.2);
        return error(format!("`{opening}` is not closed"))
            .label((scene.span)(bracket.0, bracket.2), "opened here")
            .help(format!("write `{closing}` before {found}"))
            .edit(Edit::Replace((scene.span)(end, end), closing.to_owned()));
    }
    let articles = ["the name ", "the ", "a ", "an "];
    let unexpected =
        articles.iter().find_map(|article| found.strip_prefix(article)).unwrap_or(&found);
    let general = error(format!("unexpected {unexpected}"));
    let naming = phrase.contains("a name") || phrase.contains("a pattern");
    // The first word of a declaration has no meaning in brackets, so it is meant as a name.
    let is_operand = ended && scene.is_enclosed && allowed.contains("NAME");
    match scene.found {
        Some(_) if (naming && !scene.begins_line || is_operand) && describes_keyword(&found) => {
            general.help(format!("{found} is a reserved word: choose another name"))
        }
        Some(_) if phrase == "a name" && found == "a string" => {
            general.help("write the name without quotes")
        }
        Some(_) if phrase.contains("the end") || phrase.contains("a declaration") => {
            general.help(format!("remove {found}"))
        }
        Some(_) => general.help(format!("write {phrase} before {found}")),
        None => general.help(format!("write {phrase} at the end")),
    }
}

/// Returns whether the token description `found` is a reserved word, which is described as the word
/// in backticks.
fn describes_keyword(found: &str) -> bool {
    found.strip_prefix('`').is_some_and(|f| f.starts_with(|c: char| c.is_ascii_alphabetic()))
}
