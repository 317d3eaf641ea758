//! Recognises records, comprehensions, quantifiers and processes that are written as in other
//! languages.

use super::{Allowed, Scene, Trap, describes_keyword};
use crate::lexer::Spanned;
use crate::token::Token;

const COMPREHENSION: &str = "write `[e | x in xs, condition]`, with braces for a bag";
const QUANTIFIER: &str = "write `forall x in xs : …` or `exists x in xs : …`";
const UPDATE: &str = "write `{r with field := …}`";
const HANDLER: &str = "write `process P = \\slf. first`, then `on message slf m s = …` for each";

/// How to test whether a collection contains a value.
pub(super) const MEMBERSHIP: &str = "write `exists y in xs : y = x` for a test, and \
                                     `{x | x in xs, condition}` to select";

/// Recognises a common error in a record, a comprehension, a quantifier or a process.
pub(super) fn find_form_trap(scene: &Scene<'_, '_>, allowed: &Allowed<'_>) -> Option<Trap> {
    [record_trap, generator_trap, quantifier_trap, process_trap]
        .iter()
        .find_map(|trap| trap(scene, allowed))
}

/// Returns the innermost open bracket before the invalid token, followed by the tokens inside it.
fn tokens_in_open_bracket<'s>(scene: &Scene<'_, 's>) -> Vec<Token<'s>> {
    let Some(&&(start, ..)) = scene.open_brackets().last() else { return Vec::new() };
    let inside = scene.before.iter().filter(|token| token.0 >= start && token.1 != Token::Comment);
    inside.map(|token| token.1).collect()
}

/// Recognises records as other languages write them, such as `{a: 1}`, `{a := 1, b := 2}`,
/// `{r with a = 1}`, `{a := 1; ..r}` and `[a |-> 1]`.
fn record_trap(scene: &Scene<'_, '_>, allowed: &Allowed<'_>) -> Option<Trap> {
    let found = scene.found.as_ref()?;
    let inside = tokens_in_open_bracket(scene);
    let becomes = "a field of a record gets its value with `:=`";
    let has_fields = inside.iter().any(|token| matches!(token, Token::Becomes | Token::With));
    let is_pattern = allowed.contains(":=") && !allowed.ends_expression();
    let first = scene.before.iter().find(|token| token.1 != Token::Comment)?;
    let may_be_value = !matches!(
        first.1,
        Token::Type | Token::InputMessage | Token::InternalMessage | Token::OutputMessage
    );
    match (&inside[..], found.1) {
        ([Token::OpenBracket, Token::Ident(name), Token::Ident("|->"), ..], _)
        | ([Token::OpenBrace, Token::Ident(name), Token::Colon], _)
            if may_be_value =>
        {
            Trap::new(becomes, format!("write `{{{name} := …; …}}`"))
        }
        ([Token::OpenBrace, Token::Ident(name), Token::Colon, ..], _)
            if allowed.contains("with") =>
        {
            let is_field = found.1 != Token::Comma || is_followed_by_field(scene, found);
            if is_field {
                Trap::new(becomes, format!("write `{{{name} := …; …}}`"))
            } else {
                None
            }
        }
        (
            [Token::OpenBrace, .., Token::With | Token::Semicolon, _],
            Token::Equal | Token::Colon,
        ) if allowed.contains(":=") => Trap::wrong_symbol(becomes, ":=", scene.token_text(found)),
        ([Token::OpenBrace, ..], Token::DoubleDot) => {
            if has_fields || allowed.contains("Null") {
                Trap::new("`..` does not copy the fields of a record", UPDATE)
            } else {
                Trap::new("a pattern names only the fields that it needs", "remove `; ..`")
            }
        }
        (
            [Token::OpenBrace, .., Token::With | Token::Semicolon, Token::Ident(field)],
            Token::Dot,
        ) if allowed.contains(":=") && inside.contains(&Token::With) => Trap::new(
            "an update names a field, not a path",
            format!("nest the updates: `{{r with {field} := {{r.{field} with … := …}}}}`"),
        ),
        ([Token::OpenBrace, ..], Token::Comma)
            if matches!(scene.next, Some(Token::Dot | Token::DoubleDot)) && !has_fields =>
        {
            if is_pattern {
                Trap::new("a pattern names only the fields that it needs", "remove `, ..`")
            } else {
                None
            }
        }
        ([Token::OpenBrace, .., Token::Semicolon], Token::CloseBrace)
            if !allowed.contains("Null") =>
        {
            Trap::new("`;` stands between fields, not after the last", "remove the last `;`")
        }
        ([Token::OpenBrace, ..], Token::Comma) if allowed.contains(";") => {
            let is_record = has_fields
                || is_pattern
                || matches!(inside[..], [_, Token::Ident(_), Token::Colon, ..])
                    && is_followed_by_field(scene, found);
            if is_record {
                Trap::wrong_symbol("`;` separates the fields of a record", ";", ",")
            } else {
                None
            }
        }
        _ => None,
    }
}

/// Returns whether a name and a colon follow `token`.
fn is_followed_by_field(scene: &Scene<'_, '_>, token: &Spanned<'_>) -> bool {
    let Some(Token::Ident(name)) = scene.next else { return false };
    let behind = scene.text.get(token.2 as usize..).unwrap_or("").trim_start();
    behind.strip_prefix(name).is_some_and(|rest| rest.trim_start().starts_with(':'))
}

/// Recognises comprehensions, ranges and membership tests as other languages write them, such as
/// `[e for x in xs]`, `{x in xs | c}`, `[e | x <- xs]`, `0..n` and `if x in xs then`.
fn generator_trap(scene: &Scene<'_, '_>, allowed: &Allowed<'_>) -> Option<Trap> {
    let inside = tokens_in_open_bracket(scene);
    let is_collection = matches!(inside.first(), Some(Token::OpenBrace | Token::OpenBracket));
    match scene.found?.1 {
        Token::BackArrow if is_collection && inside.contains(&Token::Bar) => {
            Trap::wrong_symbol("a generator takes its values with `in`", "in", "<-")
        }
        Token::In if scene.previous(1).is_some_and(|token| token.1 == Token::Ident("for")) => {
            Trap::new("the language has no `for`", COMPREHENSION)
        }
        Token::In if is_collection && inside.len() == 2 => Trap::new(
            "a comprehension must begin with the expression for its elements",
            COMPREHENSION,
        ),
        Token::DoubleDot if !allowed.contains("from") => Trap::new(
            "`..` does not make a list",
            "write `from-upto 0 n` for the numbers below `n`",
        ),
        Token::In if allowed.contains("then") => Trap::new("`in` is not an operator", MEMBERSHIP),
        _ => None,
    }
}

/// Recognises bounded quantifiers as other languages write them, such as `\A x \in xs : e` and
/// `forall x in xs. e`.
fn quantifier_trap(scene: &Scene<'_, '_>, _: &Allowed<'_>) -> Option<Trap> {
    let last = (scene.previous(1)?.1, scene.previous(0)?);
    if let (Token::Backslash, (_, Token::Ident(letter @ ("A" | "E")), _)) = last {
        return Trap::new(format!("`\\{letter}` is not a quantifier"), QUANTIFIER);
    }
    let is_quantifier = |token: &Spanned<'_>| matches!(token.1, Token::Forall | Token::Exists);
    let head = scene.before.iter().rposition(is_quantifier)?;
    let clauses = scene.before.get(head..)?;
    let has = |wanted: Token<'_>| clauses.iter().any(|token| token.1 == wanted);
    let is_ended = matches!(scene.found?.1, Token::Semicolon | Token::FatArrow | Token::Arrow);
    if is_ended && has(Token::In) && !has(Token::Colon) {
        Trap::new("the clauses of a quantifier end with `:`", QUANTIFIER)
    } else {
        None
    }
}

/// Recognises a malformed process, such as `process P { … }`, `on m(x) => e`, or a handler after
/// the end of its process.
fn process_trap(scene: &Scene<'_, '_>, allowed: &Allowed<'_>) -> Option<Trap> {
    let found = scene.found?.1;
    if found == Token::On && allowed.contains("parameter") {
        return Trap::new(
            "a handler is a part of its process",
            "remove the `;;` before `on`: it follows only the last handler",
        );
    }
    let first = scene.before.iter().find(|token| token.1 != Token::Comment)?;
    if first.1 != Token::Process {
        return None;
    }
    // These words begin a body, or the next handler, after a missing `=`.
    let follows_head =
        matches!(found, Token::If | Token::Let | Token::LetRec | Token::Case | Token::On);
    if describes_keyword(&scene.describe_found_token())
        && allowed.contains("NAME")
        && !follows_head
        && !scene.begins_line
    {
        return None;
    }
    let is_head =
        |token: &&Spanned<'_>| matches!(token.1, Token::Process | Token::On | Token::Equal);
    match scene.before.iter().rfind(is_head)?.1 {
        Token::Process => Trap::new(
            "the name of a process must be followed by `=` and the initial state",
            HANDLER,
        ),
        Token::On => Trap::new(
            "a handler is a function of the location, the message and the state",
            "write `on message slf m s = …`",
        ),
        _ if found == Token::Semicolon && allowed.contains("on") && !allowed.contains(";") => {
            Trap::new("a process needs at least one handler", HANDLER)
        }
        _ => None,
    }
}
