//! Spellings that evml allows where EventML has no meaning for them: reserved words as the names of
//! fields, and `-1` for `~1`.

use std::collections::BTreeSet;

use evc_base::FileId;

use crate::lexer::{Spanned, lex};
use crate::nesting::ends_term;
use crate::token::Token;

/// The predefined operators that are names to the lexer.
const OPERATORS: [&str; 10] = ["-", "/", "<", ">", "<=", ">=", "<>", "||", ":=", ">>="];

/// Turns the reserved words that name fields into names. `is_field` tells the fields that the text
/// is already known to have.
pub(crate) fn name_fields<'s>(
    text: &'s str,
    tokens: &mut [Spanned<'s>],
    is_field: &dyn Fn(&str) -> bool,
) {
    let mut fields = BTreeSet::new();
    let mut open = Vec::new();
    for at in 0..tokens.len() {
        match token(tokens, Some(at)) {
            bracket @ Some(Token::OpenParen | Token::OpenBracket | Token::OpenBrace) => {
                open.push(bracket);
            }
            Some(Token::CloseParen | Token::CloseBracket | Token::CloseBrace) => _ = open.pop(),
            _ => {}
        }
        let before = token(tokens, at.checked_sub(1));
        if open.last() == Some(&Some(Token::OpenBrace))
            && matches!(before, Some(Token::OpenBrace | Token::Semicolon | Token::With))
            && matches!(token(tokens, Some(at + 1)), Some(Token::Colon | Token::Ident(":=")))
            && let Some(word) = tokens.get(at).and_then(|it| reserved_word(text, it))
        {
            fields.insert(word);
            rename(tokens, at, word);
        }
    }
    for at in 0..tokens.len() {
        let Some(word) = tokens.get(at).and_then(|it| reserved_word(text, it)) else { continue };
        let is_known = || (fields.contains(word) || is_field(word)) && !begins_body(tokens, at);
        if follows_tight_dot(tokens, at)
            && (token(tokens, Some(at)).is_some_and(begins_no_operand) || is_known())
        {
            rename(tokens, at, word);
        }
    }
}

/// Joins a minus sign with the digits directly after it, where it has no left operand.
pub(crate) fn join_signs<'s>(text: &'s str, tokens: &mut Vec<Spanned<'s>>) {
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
pub fn signs_of_numbers(text: &str) -> BTreeSet<u32> {
    let (mut tokens, _) = lex(FileId(0), text, 0);
    join_signs(text, &mut tokens);
    tokens.retain(|(_, token, _)| matches!(token, Token::Int(number) if number.starts_with('-')));
    tokens.into_iter().map(|(start, ..)| start).collect()
}

/// Whether a minus sign after some tokens is an operator.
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

fn token<'s>(tokens: &[Spanned<'s>], at: Option<usize>) -> Option<Token<'s>> {
    Some(tokens.get(at?)?.1)
}

fn rename<'s>(tokens: &mut [Spanned<'s>], at: usize, name: &'s str) {
    tokens.get_mut(at).expect("the word is there").1 = Token::Ident(name);
}

/// Whether a word is a name only where [`name_fields`] makes it one.
pub(crate) fn is_reserved(word: &str) -> bool {
    matches!(&lex(FileId(0), word, 0).0[..], [token] if reserved_word(word, token).is_some())
}

/// The text of a token, if it is a reserved word that is no expression or name by itself.
fn reserved_word<'s>(text: &'s str, (start, token, end): &Spanned<'s>) -> Option<&'s str> {
    let written = text.get(*start as usize..*end as usize)?;
    let is_word = written.chars().all(|letter| letter.is_ascii_alphabetic());
    let is_name =
        matches!(token, Token::InputMessage | Token::OutputMessage | Token::InternalMessage);
    (is_word && !is_name && !ends_term(token) && !matches!(token, Token::Error)).then_some(written)
}

/// Whether a token is part of `a.b`, without blanks, as its `b`.
fn follows_tight_dot(tokens: &[Spanned<'_>], at: usize) -> bool {
    match at.checked_sub(2).and_then(|first| tokens.get(first..=at)) {
        Some([record, (start, Token::Dot, end), field]) => record.2 == *start && field.0 == *end,
        _ => false,
    }
}

/// Whether the token after a dot begins the body of a function, as in `\(a, b).if …`.
fn begins_body(tokens: &[Spanned<'_>], at: usize) -> bool {
    let mut depth = 0_usize;
    let pattern = (0..at.saturating_sub(1)).rev().find(|at| {
        match token(tokens, Some(*at)) {
            Some(Token::CloseParen | Token::CloseBrace) => depth += 1,
            Some(Token::OpenParen | Token::OpenBrace) => depth = depth.saturating_sub(1),
            _ => {}
        }
        depth == 0
    });
    token(tokens, pattern.and_then(|at| at.checked_sub(1))) == Some(Token::Backslash)
}

/// Whether a reserved word cannot stand at the beginning of an expression.
fn begins_no_operand(word: Token<'_>) -> bool {
    word.begins_declaration()
        || matches!(
            word,
            Token::Type | Token::Class | Token::In | Token::Of | Token::On | Token::With
        )
}
