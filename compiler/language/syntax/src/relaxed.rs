//! Syntax that evml allows where EventML gives it no meaning: reserved words as field names, and
//! `-1` for `~1`.

use std::collections::BTreeSet;

use evc_base::FileId;

use crate::lexer::{Spanned, lex};
use crate::nesting::ends_term;
use crate::token::Token;

/// The predefined operators that are names to the lexer.
const OPERATORS: [&str; 10] = ["-", "/", "<", ">", "<=", ">=", "<>", "||", ":=", ">>="];

/// Turns the reserved words that name fields into names. `is_field` says which fields are already
/// known.
pub(crate) fn unreserve_field_names<'s>(
    text: &'s str,
    tokens: &mut [Spanned<'s>],
    is_field: &dyn Fn(&str) -> bool,
) {
    let mut fields = BTreeSet::new();
    let mut open = Vec::new();
    for at in 0..tokens.len() {
        match token_at(tokens, Some(at)) {
            bracket @ Some(Token::OpenParen | Token::OpenBracket | Token::OpenBrace) => {
                open.push(bracket);
            }
            Some(Token::CloseParen | Token::CloseBracket | Token::CloseBrace) => _ = open.pop(),
            _ => {}
        }
        let before = token_at(tokens, at.checked_sub(1));
        if open.last() == Some(&Some(Token::OpenBrace))
            && matches!(before, Some(Token::OpenBrace | Token::Semicolon | Token::With))
            && matches!(token_at(tokens, Some(at + 1)), Some(Token::Colon | Token::Ident(":=")))
            && let Some(word) = tokens.get(at).and_then(|it| reserved_word(text, it))
        {
            fields.insert(word);
            replace_with_name(tokens, at, word);
        }
    }
    for at in 0..tokens.len() {
        let Some(word) = tokens.get(at).and_then(|it| reserved_word(text, it)) else { continue };
        let is_known =
            || (fields.contains(word) || is_field(word)) && !begins_lambda_body(tokens, at);
        if follows_tight_dot(tokens, at)
            && (token_at(tokens, Some(at)).is_some_and(cannot_begin_operand) || is_known())
        {
            replace_with_name(tokens, at, word);
        }
    }
}

/// Merges each minus sign that has no left operand with the digits directly after it, giving a
/// negative number.
pub(crate) fn merge_negative_numbers<'s>(text: &'s str, tokens: &mut Vec<Spanned<'s>>) {
    let mut joined: Vec<Spanned<'s>> = Vec::with_capacity(tokens.len());
    for (start, own, end) in tokens.drain(..) {
        if let (Token::Int(digits), [before @ .., (sign, Token::Ident("-"), sign_end)]) =
            (own, &joined[..])
            && *sign_end == start
            && !digits.starts_with('~')
            && !ends_operand(before)
            && let Some(number) = text.get(*sign as usize..end as usize)
        {
            let number = (*sign, Token::Int(number), end);
            joined.pop();
            joined.push(number);
        } else {
            joined.push((start, own, end));
        }
    }
    *tokens = joined;
}

/// Finds the offsets of the minus signs that begin a number, as in `f (-1)` but not in `n -1`.
pub fn negative_sign_offsets(text: &str) -> BTreeSet<u32> {
    let (mut tokens, _) = lex(FileId(0), text, 0);
    merge_negative_numbers(text, &mut tokens);
    tokens.retain(|(_, token, _)| matches!(token, Token::Int(number) if number.starts_with('-')));
    tokens.into_iter().map(|(start, ..)| start).collect()
}

/// Returns whether `tokens` end in an operand, so that a following minus sign is a subtraction.
pub(crate) fn ends_operand(tokens: &[Spanned<'_>]) -> bool {
    let Some(((_, last, _), before)) = tokens.split_last() else { return false };
    match last {
        // `op <` is a function.
        _ if matches!(before, [.., (_, Token::Op, _)]) => true,
        Token::Ident(name) => !OPERATORS.contains(name),
        Token::Op | Token::InputMessage | Token::OutputMessage | Token::InternalMessage => true,
        other => ends_term(other) || follows_tight_dot(tokens, tokens.len() - 1),
    }
}

fn token_at<'s>(tokens: &[Spanned<'s>], at: Option<usize>) -> Option<Token<'s>> {
    Some(tokens.get(at?)?.1)
}

fn replace_with_name<'s>(tokens: &mut [Spanned<'s>], at: usize, name: &'s str) {
    tokens.get_mut(at).expect("the word is there").1 = Token::Ident(name);
}

/// Returns whether `word` is a reserved word, which is a name only where [`unreserve_field_names`]
/// makes it one.
pub(crate) fn is_reserved(word: &str) -> bool {
    matches!(&lex(FileId(0), word, 0).0[..], [token] if reserved_word(word, token).is_some())
}

/// Returns the text of the token if it is a reserved word that is not an expression or a name by
/// itself.
fn reserved_word<'s>(text: &'s str, (start, token, end): &Spanned<'s>) -> Option<&'s str> {
    let written = text.get(*start as usize..*end as usize)?;
    let is_word = written.chars().all(|letter| letter.is_ascii_alphabetic());
    let is_name =
        matches!(token, Token::InputMessage | Token::OutputMessage | Token::InternalMessage);
    (is_word && !is_name && !ends_term(token) && !matches!(token, Token::Error)).then_some(written)
}

/// Returns whether the token at `at` is the `b` of `a.b`, written without spaces.
fn follows_tight_dot(tokens: &[Spanned<'_>], at: usize) -> bool {
    match at.checked_sub(2).and_then(|first| tokens.get(first..=at)) {
        Some([record, (start, Token::Dot, end), field]) => record.2 == *start && field.0 == *end,
        _ => false,
    }
}

/// Returns whether the token at `at`, which follows a dot, begins the body of a lambda, as in
/// `\(a, b).if …`.
fn begins_lambda_body(tokens: &[Spanned<'_>], at: usize) -> bool {
    let mut depth = 0_usize;
    let pattern = (0..at.saturating_sub(1)).rev().find(|at| {
        match token_at(tokens, Some(*at)) {
            Some(Token::CloseParen | Token::CloseBrace) => depth += 1,
            Some(Token::OpenParen | Token::OpenBrace) => depth = depth.saturating_sub(1),
            _ => {}
        }
        depth == 0
    });
    token_at(tokens, pattern.and_then(|at| at.checked_sub(1))) == Some(Token::Backslash)
}

/// Returns whether the reserved `word` cannot begin an expression.
fn cannot_begin_operand(word: Token<'_>) -> bool {
    word.begins_declaration()
        || matches!(
            word,
            Token::Type | Token::Class | Token::In | Token::Of | Token::On | Token::With
        )
}
