//! Splits source text into tokens with their offsets, and reports invalid characters.
//!
//! An error inside a token does not stop the lexer: it returns the token and a diagnostic.
//! Characters that begin no token become one [`Token::Error`]. No production accepts it, so the
//! parser resynchronises there without a second report.

use evc_base::{Diagnostic, FileId, Span, codes};
use logos::Logos;

use crate::token::{Problem, ProblemKind, Token};

/// A token with the offsets of its start and its end.
pub type Spanned<'s> = (u32, Token<'s>, u32);

/// The names after `::` for which `m::base` is another way to write `m'base`. Anything else after
/// `::` is a type argument, as in `f::Int`.
const MEMBERS: &[&str] = &[
    "add",
    "base",
    "broadcast",
    "bsign",
    "empty",
    "eqKey",
    "find",
    "inDom",
    "isEmpty",
    "map",
    "member",
    "remove",
    "send",
    "set",
    "sign",
    "singleton",
    "union",
    "update",
    "verify",
];

/// Returns all tokens of `text`, and diagnostics for invalid characters and literals. `offset`
/// shifts the spans of the diagnostics, but not the offsets of the tokens.
pub(crate) fn lex(file: FileId, text: &str, offset: u32) -> (Vec<Spanned<'_>>, Vec<Diagnostic>) {
    let mut lexer = Token::lexer(text);
    let mut tokens: Vec<Spanned<'_>> = Vec::new();
    let mut unknown: Vec<(u32, u32)> = Vec::new();
    while let Some(result) = lexer.next() {
        let span = lexer.span();
        let start = span.start as u32;
        let end = span.end as u32;
        match result {
            Ok(Token::Comment) => {}
            Ok(token) => {
                tokens.push((start, token, end));
                merge_member_tokens(text, &mut tokens);
            }
            Err(()) => {
                match unknown.last_mut() {
                    Some(last) if last.1 == start => last.1 = end,
                    _ => unknown.push((start, end)),
                }
                tokens.push((start, Token::Error, end));
            }
        }
    }
    let at = |start, end| Span::new(file, start + offset, end + offset);
    merge_quoted_ranges(text, &mut unknown);
    let mut diagnostics: Vec<Diagnostic> = unknown
        .into_iter()
        .map(|(start, end)| {
            let characters = text.get(start as usize..end as usize).unwrap_or("");
            unknown_characters_error(at(start, end), characters)
        })
        .collect();
    for problem in &lexer.extras {
        let span = at(problem.start as u32, problem.end as u32);
        diagnostics.push(problem_diagnostic(problem, span, &tokens));
    }
    (tokens, diagnostics)
}

/// Returns the span and kind of each token of `text`, and the lexer's diagnostics. The kinds are
/// those that `evc dump --phase tokens` shows. Only white space and comments lie between the
/// tokens.
pub fn classify_tokens(file: FileId, text: &str) -> (Vec<(Span, &'static str)>, Vec<Diagnostic>) {
    let (tokens, diagnostics) = lex(file, text, 0);
    let sort = |(start, token, end): &Spanned<'_>| {
        let slice = text.get(*start as usize..*end as usize).unwrap_or("");
        (Span::new(file, *start, *end), token.kind(slice))
    };
    (tokens.iter().map(sort).collect(), diagnostics)
}

/// Merges the last three tokens into one if they form a name such as `m::base`, without spaces.
fn merge_member_tokens<'s>(text: &'s str, tokens: &mut Vec<Spanned<'s>>) {
    let &[
        ..,
        (start, Token::Ident(owner), a),
        (b, Token::DoubleColon, c),
        (d, Token::Ident(member), end),
    ] = tokens.as_slice()
    else {
        return;
    };
    let adjacent = a == b && c == d && owner.starts_with(|c: char| c.is_ascii_alphabetic());
    if adjacent && MEMBERS.contains(&member) {
        tokens.truncate(tokens.len() - 3);
        let path = text.get(start as usize..end as usize).unwrap_or("");
        tokens.push((start, Token::Member(path), end));
    }
}

/// Merges the ranges in `unknown` of two typographic quotes on one line, and the text between them,
/// into one range.
fn merge_quoted_ranges(text: &str, unknown: &mut Vec<(u32, u32)>) {
    let between = |start: u32, end: u32| text.get(start as usize..end as usize).unwrap_or("");
    let mut joined: Vec<(u32, u32)> = Vec::new();
    for &(start, end) in unknown.iter() {
        match joined.last_mut() {
            Some(open) if strip_typographic_quotes(between(open.0, end)).is_some() => open.1 = end,
            _ => joined.push((start, end)),
        }
    }
    *unknown = joined;
}

/// If `text` is enclosed in typographic quotes, returns the content and the ASCII quote that was
/// meant.
fn strip_typographic_quotes(text: &str) -> Option<(&str, char)> {
    const PAIRS: &[(&str, &str, char)] = &[("“”„«»", "“”«»", '"'), ("‘‚’´", "’‘´", '`')];
    let first = text.chars().next()?;
    let last = text.chars().next_back()?;
    let (.., meant) =
        PAIRS.iter().find(|(open, close, _)| open.contains(first) && close.contains(last))?;
    let inside = text.strip_prefix(first)?.strip_suffix(last)?;
    let plain = !inside.contains(|c: char| c == '\n' || "“”„«»‘‚’´".contains(c));
    plain.then_some((inside, *meant))
}

/// Characters that look like symbols or words of the language, or have the same meaning.
const LOOKALIKES: &[(&str, &str)] = &[
    ("“”„«»", "\""),
    ("‘’‚´", "'"),
    ("–—−‐‑", "-"),
    ("→⟶", "->"),
    ("⇒⟹", "=>"),
    ("⇔⟺↔", "<=>"),
    ("≤⩽", "<="),
    ("≥⩾", ">="),
    ("≠", "<>"),
    ("∧", "/\\"),
    ("∨", "\\/"),
    ("¬", "!"),
    ("λ", "\\"),
    ("∀", "forall"),
    ("∃", "exists"),
    ("×·∗", "*"),
    ("∥‖", "||"),
    ("∘", "o"),
    ("…", "."),
    ("\u{a0}\u{2002}\u{2003}\u{2009}\u{200b}\u{202f}\u{c}\u{b}", " "),
    (";；", ";"),
    ("：", ":"),
    ("，", ","),
    ("（", "("),
    ("）", ")"),
];

/// Returns the error for `characters` that begin no token, with a hint if they resemble a symbol of
/// the language.
fn unknown_characters_error(span: Span, characters: &str) -> Diagnostic {
    if let Some((inside, sign)) = strip_typographic_quotes(characters) {
        let message = "typographic quotes do not begin a string or a token";
        let error = Diagnostic::error(codes::UNKNOWN_CHARACTER, span, message);
        return error.help(format!("write {}", quoting_hint(inside, sign)));
    }
    let plural = if characters.chars().count() == 1 {
        "unexpected character"
    } else {
        "unexpected characters"
    };
    let message = format!("{plural}: `{}`", characters.escape_debug());
    let error = Diagnostic::error(codes::UNKNOWN_CHARACTER, span, message);
    let mut chars = characters.chars();
    let meant = match (chars.next(), chars.next()) {
        (Some(c), None) => LOOKALIKES.iter().find(|(looks, _)| looks.contains(c)),
        _ => None,
    };
    match meant {
        Some((_, " ")) => error.help("write a space").instead(" "),
        Some((_, meant)) => error.help(format!("write `{meant}`")).instead(*meant),
        None if characters.chars().all(char::is_alphabetic) => {
            error.help("write names with the letters a to z and A to Z, digits, `_`, `'` and `-`")
        }
        None => error.help("remove it, or put it in a string or a comment"),
    }
}

/// Returns the hint text that shows `inside` between the ASCII quotes `sign`.
fn quoting_hint(inside: &str, sign: char) -> String {
    match sign {
        '`' => format!("`` `{inside}` `` for a token"),
        _ => format!("`{sign}{inside}{sign}` for a string"),
    }
}

/// Converts a `problem` that the lexer found in a comment or literal to a diagnostic.
fn problem_diagnostic(problem: &Problem, span: Span, tokens: &[Spanned<'_>]) -> Diagnostic {
    let malformed = |message: String| Diagnostic::error(codes::MALFORMED_LITERAL, span, message);
    match problem.kind {
        ProblemKind::UnclosedComment => {
            Diagnostic::error(codes::UNCLOSED_COMMENT, span, "the comment is never closed")
                .here("opened here")
                .help("comments nest: every `(*` inside needs its own `*)`")
        }
        ProblemKind::StrayCommentEnd => {
            let stray = Diagnostic::error(
                codes::STRAY_COMMENT_END,
                span,
                "`*)` closes a comment that was never opened",
            );
            let before = tokens.partition_point(|token| (token.2 as usize) <= problem.start);
            let before = before.checked_sub(1).and_then(|before| tokens.get(before));
            if before.is_some_and(|token| token.1 == Token::Op) {
                stray.help("write `(op * )` with a space")
            } else {
                stray.help("remove it, or write `(*` where the comment begins")
            }
        }
        ProblemKind::Unclosed(what) => malformed(format!("the {what} is not closed"))
            .here("opened here")
            .help("close it on the same line"),
        ProblemKind::EmptyToken => malformed("a token cannot be empty".into())
            .help("write the token's characters between the quotes"),
        ProblemKind::BadEscape => {
            malformed("unknown escape sequence".into()).help("write `\\\\` for a backslash")
        }
        ProblemKind::Word => malformed("word literals are not part of the language".into())
            .help("write a decimal or `0x` integer"),
    }
}
