//! Finds syntax of other languages that evml would read as names, such as `// comment`,
//! `-- comment` and `let rec`.
//!
//! Each of these is valid if such a name is declared, so only source files without such a
//! declaration are searched. The constructs are reported and removed, so that they hide no later
//! errors.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use evc_base::{Diagnostic, Edit, FileId, Span, codes};

use logos::Logos;

use super::declarations::intended_keyword;
use crate::lexer::Spanned;
use crate::token::Token;

/// Reports syntax of other languages in `tokens`, and removes or corrects those tokens.
pub(crate) fn repair_foreign_syntax<'s>(
    file: FileId,
    offset: u32,
    text: &'s str,
    tokens: &mut [Spanned<'s>],
    diagnostics: &mut Vec<Diagnostic>,
) {
    let finding = |start: u32, end: u32, message: String, help: &str| {
        let span = Span::new(file, start + offset, end + offset);
        Diagnostic::error(codes::SYNTAX, span, message).help(help)
    };
    let comments = find_foreign_comments(text, tokens);
    // The lexer's errors inside these comments are dropped.
    diagnostics.retain(|found| {
        let at = found.primary.span.start - offset;
        let comment = comments.partition_point(|(start, ..)| *start <= at).checked_sub(1);
        comment.and_then(|comment| comments.get(comment)).is_none_or(|(.., end)| *end <= at)
    });
    for (start, sign, end) in comments {
        let written = text.get(start as usize..sign as usize).unwrap_or("");
        let message = format!("`{written}` does not begin a comment");
        let found = finding(start, sign, message, "write `(* … *)` around a comment");
        let whole = text.get(start as usize..end as usize).unwrap_or("").trim_end();
        let place = Span::new(file, start + offset, start + offset + whole.len() as u32);
        let right = to_evml_comment(whole).map(|right| Edit::Replace(place, right));
        diagnostics.push(right.into_iter().fold(found, Diagnostic::edit));
        let first = tokens.partition_point(|token| token.0 < start);
        let last = tokens.partition_point(|token| token.0 < end);
        for (_, token, _) in tokens.get_mut(first..last).unwrap_or_default() {
            *token = Token::Comment;
        }
    }
    for (at, first) in find_names_with_leading_digit(tokens) {
        if let Some([(start, number, stop), (from, name, end)]) = tokens.get_mut(at..at + 2) {
            let written = text.get(*start as usize..*end as usize).unwrap_or("");
            if first {
                let help = format!("begin it with a letter, as in `x{written}`");
                diagnostics.push(finding(
                    *start,
                    *end,
                    "a name cannot begin with a digit".into(),
                    &help,
                ));
            }
            (*number, *name) = (Token::Comment, Token::Ident(written));
            (*stop, *from) = (*start, *start);
        }
    }
    for group in find_digit_groups(tokens) {
        let Some(tokens) = tokens.get_mut(group) else { continue };
        let Some(&(start, _, end)) = tokens.first() else { continue };
        let message = "the digits of a number cannot be separated".into();
        diagnostics.push(finding(start, end, message, "write the number without `_`"));
        for (_, token, _) in tokens.iter_mut() {
            *token = Token::Comment;
        }
    }
    correct_misspelt_keywords(file, offset, text, tokens, diagnostics);
    for at in find_let_rec(tokens) {
        if let Some([(start, word, _), (_, rec, end)]) = tokens.get_mut(at..at + 2) {
            let help = "write `letrec` for a function that calls itself";
            let found = finding(*start, *end, "the language has no `let rec`".into(), help);
            diagnostics.push(found.instead("letrec"));
            (*word, *rec) = (Token::LetRec, Token::Comment);
        }
    }
}

/// Reports and corrects misspelt keywords of declarations.
fn correct_misspelt_keywords(
    file: FileId,
    offset: u32,
    text: &str,
    tokens: &mut [Spanned<'_>],
    diagnostics: &mut Vec<Diagnostic>,
) {
    for (at, word) in find_misspelt_keywords(text, tokens) {
        let Some(&(start, Token::Ident(name), end)) = tokens.get(at) else { continue };
        let message = format!("`{name}` does not begin a declaration");
        let span = Span::new(file, start + offset, end + offset);
        diagnostics.push(Diagnostic::error(codes::SYNTAX, span, message).did_you_mean(word));
        if let (Some((_, token, _)), Some(Ok(right))) =
            (tokens.get_mut(at), Token::lexer(word).next())
        {
            *token = right;
        }
    }
}

/// Returns the token ranges that follow the first digits in numbers such as `1_000_000`.
fn find_digit_groups(tokens: &[Spanned<'_>]) -> Vec<Range<usize>> {
    let mut found: Vec<Range<usize>> = Vec::new();
    for (at, row) in tokens.windows(3).enumerate() {
        if let [(_, Token::Int(_), end), (from, Token::Underscore, to), (start, Token::Int(_), _)] =
            row
            && end == from
            && to == start
        {
            match found.last_mut() {
                Some(last) if last.end == at + 1 => last.end = at + 3,
                _ => found.push(at + 1..at + 3),
            }
        }
    }
    found
}

/// Finds comments in the syntax of other languages, such as `// …`. Returns the offsets of the
/// start, the end of the opening delimiter, and the end of each.
fn find_foreign_comments(text: &str, tokens: &[Spanned<'_>]) -> Vec<(u32, u32, u32)> {
    let mut found: Vec<(u32, u32, u32)> = Vec::new();
    let mut declared = BTreeMap::new();
    let mut previous = None;
    for (at, &(start, token, end)) in tokens.iter().enumerate() {
        if found.last().is_some_and(|comment| start < comment.2) {
            continue;
        }
        let next = tokens.get(at + 1).map(|token| token.1);
        let begins_line = previous.is_none_or(|end| range_contains_char(text, end, start, '\n'));
        let comment = match token {
            Token::Ident(name)
                if is_comment_sign(name) || begins_line && name.starts_with("##") =>
            {
                !*declared.entry(name).or_insert_with(|| is_declared(tokens, name))
            }
            // `n #` converts a number; the result is applied to nothing.
            Token::Hash => begins_line && matches!(next, Some(Token::Ident(_) | Token::Hash)),
            _ => false,
        };
        if comment {
            found.push((start, end, comment_end(text, start as usize) as u32));
        }
        previous = Some(end);
    }
    found
}

fn range_contains_char(text: &str, start: u32, end: u32, c: char) -> bool {
    text.get(start as usize..end as usize).is_some_and(|gap| gap.contains(c))
}

/// Returns whether the symbolic `name` starts a comment in another language, as `//`, `/*` and `--`
/// do.
fn is_comment_sign(name: &str) -> bool {
    name.starts_with("//")
        || name.starts_with("/*")
        || name.len() > 1 && name.trim_matches('-').is_empty()
}

/// Returns the end offset of the foreign comment at `start`: after the `*/` of a block comment, and
/// otherwise the end of the line.
fn comment_end(text: &str, start: usize) -> usize {
    let rest = text.get(start..).unwrap_or("");
    let close = rest.starts_with("/*").then(|| rest.find("*/")).flatten();
    start + close.map_or_else(|| rest.find('\n').unwrap_or(rest.len()), |close| close + 2)
}

/// Converts a comment of another language to evml; `None` if its text contains comment delimiters.
fn to_evml_comment(comment: &str) -> Option<String> {
    let open = comment.strip_prefix("/*").map(|rest| rest.strip_suffix("*/").unwrap_or(rest));
    let content = open.unwrap_or(comment).trim_start_matches(['/', '*', '#', '-']).trim();
    let is_plain = !content.contains("(*") && !content.contains("*)");
    is_plain.then(|| format!("(* {content} *)"))
}

/// Returns whether the symbolic `name` is declared anywhere in `tokens`. Only the usual forms of
/// declaration are recognised.
fn is_declared(tokens: &[Spanned<'_>], name: &str) -> bool {
    let here = |token: &Spanned<'_>| token.1 == Token::Ident(name);
    tokens.windows(2).any(|pair| match pair {
        [before, token] => here(token) && introduces_name(&before.1),
        _ => false,
    }) || tokens.windows(3).any(|row| match row {
        [infix, (_, Token::Int(_), _), token] => {
            here(token) && matches!(infix.1, Token::Infix | Token::InfixRight)
        }
        _ => false,
    })
}

/// Returns whether a name that follows `token` is being declared, as after `let`.
fn introduces_name(token: &Token<'_>) -> bool {
    matches!(
        token,
        Token::Let
            | Token::LetRec
            | Token::Class
            | Token::ClassStar
            | Token::ClassRec
            | Token::With
            | Token::And
            | Token::Where
            | Token::Infix
            | Token::InfixRight
            | Token::Parameter
            | Token::Constant
            | Token::Import
            | Token::Backslash
            | Token::Fn
    )
}

/// Finds names that begin with a digit, such as `2nd`. Returns the token index of each, and whether
/// it is the first occurrence of that name. A number before an operator, as in `1until`, does not
/// count.
fn find_names_with_leading_digit(tokens: &[Spanned<'_>]) -> Vec<(usize, bool)> {
    let mut found = Vec::new();
    let mut seen = BTreeSet::new();
    for (at, pair) in tokens.windows(2).enumerate() {
        if let [(_, Token::Int(number), end), (start, Token::Ident(name), _)] = pair
            && end == start
            && name.starts_with(|c: char| c.is_ascii_alphabetic())
            && !matches!(*name, "until" | "before" | "l-before")
            && !is_declared_infix(tokens, name)
        {
            found.push((at, seen.insert((*number, *name))));
        }
    }
    found
}

/// Whether a name is declared as an operator somewhere in a text.
fn is_declared_infix(tokens: &[Spanned<'_>], name: &str) -> bool {
    let fixity = |token: &Spanned<'_>| matches!(token.1, Token::Infix | Token::InfixRight);
    tokens.windows(3).any(|row| match row {
        [first, second, third] => {
            let here = |token: &Spanned<'_>| token.1 == Token::Ident(name);
            fixity(first) && (here(second) || matches!(second.1, Token::Int(_)) && here(third))
        }
        _ => false,
    })
}

/// Finds misspelt keywords of declarations that follow a declaration ending in a type, as in
/// `inputt b : Int` below `input a : Int`, and returns the keywords that were meant. The grammar
/// would read the names as part of the type, and report the colon.
fn find_misspelt_keywords(text: &str, tokens: &[Spanned<'_>]) -> Vec<(usize, &'static str)> {
    let mut found = Vec::new();
    // `is_typed` says whether a type follows the colon, and `goes_on` whether names would continue
    // the previous type.
    let mut is_typed = false;
    let mut goes_on = false;
    let mut previous = 0;
    for (at, &(start, token, end)) in tokens.iter().enumerate() {
        match token {
            Token::InputMessage
            | Token::InternalMessage
            | Token::OutputMessage
            | Token::Parameter
            | Token::Constant
            | Token::Variable => (is_typed, goes_on) = (true, false),
            Token::Import => (is_typed, goes_on) = (false, true),
            Token::Colon => goes_on = is_typed,
            Token::Ident(name) if goes_on && range_contains_char(text, previous, start, '\n') => {
                let word = intended_keyword(name).filter(|_| is_declared_name(tokens, at + 1));
                found.extend(word.map(|word| (at, word)));
                is_typed &=
                    word.is_none() || first_token_after_names(tokens, at + 1) == Some(Token::Colon);
                goes_on &= word.is_none();
            }
            Token::Ident(_) | Token::TyVar(_) | Token::Star | Token::Arrow | Token::Comma => {}
            Token::OpenParen | Token::CloseParen | Token::Comment => {}
            _ => (is_typed, goes_on) = (false, false),
        }
        previous = end;
    }
    found
}

/// Returns whether the token at `at` is a name that is being declared, because its type or value
/// follows.
fn is_declared_name(tokens: &[Spanned<'_>], at: usize) -> bool {
    let is_name = |token: &Spanned<'_>| matches!(token.1, Token::Ident(_));
    tokens.get(at).is_some_and(is_name)
        && matches!(
            first_token_after_names(tokens, at),
            Some(Token::Colon | Token::Equal | Token::OpenParen)
        )
}

/// Returns the first token from `at` on that is not a name or a comment.
fn first_token_after_names<'s>(tokens: &[Spanned<'s>], at: usize) -> Option<Token<'s>> {
    let mut rest = tokens.iter().skip(at).map(|token| token.1);
    rest.find(|token| !matches!(token, Token::Ident(_) | Token::Comment))
}

/// Returns the token index of each `let rec f`, unless `rec` is also used in another way.
fn find_let_rec(tokens: &[Spanned<'_>]) -> Vec<usize> {
    let rec = Token::Ident("rec");
    let uses = tokens.iter().filter(|token| token.1 == rec).count();
    let found = tokens.windows(3).enumerate().filter_map(|(at, row)| match row {
        [(_, Token::Let, _), (_, word, _), (_, Token::Ident(_), _)] if *word == rec => Some(at),
        _ => None,
    });
    let found: Vec<usize> = found.collect();
    if found.len() == uses { found } else { Vec::new() }
}
