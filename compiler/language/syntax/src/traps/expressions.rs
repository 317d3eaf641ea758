//! Recognises common errors inside expressions, patterns and types.

use super::forms::MEMBERSHIP;
use super::{Allowed, Scene, Trap};
use crate::lexer::Spanned;
use crate::token::Token;

/// Recognises a common error in an expression. Specific errors are tried before general ones.
pub(super) fn find_expression_trap(scene: &Scene<'_, '_>, allowed: &Allowed<'_>) -> Option<Trap> {
    let traps = [
        composition_input_trap,
        observes_trap,
        prefix_trap,
        math_notation_trap,
        lambda_trap,
        case_arm_trap,
        separator_trap,
        if_or_let_trap,
        non_operator_trap,
        non_value_trap,
        open_form_trap,
    ];
    traps.iter().find_map(|trap| trap(scene, allowed))
}

/// Recognises a missing or unparenthesised class after a composition operator, as in `f o Once(X)`.
fn composition_input_trap(scene: &Scene<'_, '_>, _: &Allowed<'_>) -> Option<Trap> {
    let before = scene.previous(0)?;
    let word = scene.token_text(before);
    let found = scene.found.as_ref();
    if is_composition_operator(&before.1) {
        return match found {
            Some(found) if begins_operand(&found.1) => Trap::new(
                format!("only a name or a list in parentheses can follow `{word}`"),
                format!("write `{word} ({} …)`", scene.token_text(found)),
            ),
            _ => Trap::new(
                format!("the class after `{word}` is missing"),
                format!("write `f {word} X` or `f {word} (X, Y)`"),
            ),
        };
    }
    None
}

/// Recognises an operator or operand after an unparenthesised composition, as in `f o (X) || Y`.
/// This also covers `main`, whose class is complete before the operator.
pub(super) fn after_composition_trap(scene: &Scene<'_, '_>) -> Option<Trap> {
    let found = scene.found.as_ref()?;
    let continues = begins_operand(&found.1) && scene.complete.is_empty() || is_operator(&found.1);
    let ended = ends_composition(scene.before) || ends_composition(scene.complete);
    if !(continues && ended) {
        return None;
    }
    let text = scene.token_text(found);
    let trap = Trap::new(
        format!("a composition cannot be followed by `{text}`"),
        format!("put the composition in parentheses: `(f o (X, Y)) {text} …`"),
    );
    // If an operand follows, it is unclear what belongs to the composition.
    let is_open = begins_operand(&found.1);
    let enclosed = if is_open { None } else { composition_range(scene) };
    trap.map(|trap| Trap { enclosed, ..trap })
}

/// Returns the start and end offsets of the composition that ends before the invalid token. It
/// starts after the nearest symbol or word that cannot be part of an operand.
fn composition_range(scene: &Scene<'_, '_>) -> Option<(u32, u32)> {
    let tokens = if ends_composition(scene.before) { scene.before } else { scene.complete };
    let mut start = None;
    let mut depth = 0_usize;
    for token in tokens.iter().rev().filter(|token| token.1 != Token::Comment) {
        match token.1 {
            Token::CloseParen | Token::CloseBracket | Token::CloseBrace => depth += 1,
            Token::OpenParen | Token::OpenBracket | Token::OpenBrace if depth > 0 => depth -= 1,
            _ if depth > 0 || is_composition_operator(&token.1) => {}
            Token::Ident(name) if name.starts_with(|c: char| c.is_ascii_alphabetic()) => {}
            Token::Member(_) => {}
            _ => break,
        }
        start = Some(token.0);
    }
    let end = tokens.iter().rfind(|token| token.1 != Token::Comment)?.2;
    Some((start?, end))
}

/// Recognises missing parentheses around an operand of `observes`, as in `C x observes v @ e` and
/// `C observes f x @ e`.
fn observes_trap(scene: &Scene<'_, '_>, allowed: &Allowed<'_>) -> Option<Trap> {
    let found = scene.found.as_ref()?;
    if found.1 == Token::Observes && allowed.ends_expression() {
        return Trap::new(
            "`observes` applies only to what directly precedes it",
            format!(
                "put the class in parentheses: `({}) observes …`",
                scene.preceding_operands_text()
            ),
        );
    }
    let observed = scene.previous(1).is_some_and(|token| token.1 == Token::Observes);
    if observed && allowed.contains_only("@") && (begins_operand(&found.1) || is_operator(&found.1))
    {
        let value = scene.token_text(scene.previous(0)?);
        let rest = scene.token_text(found);
        return Trap::new(
            "`observes` applies only to what directly follows it",
            format!("put the value in parentheses: `observes ({value} {rest} …)`"),
        );
    }
    None
}

/// Recognises a misused word or symbol before an operand, as in `~ x`, `op (+)` and `Once X`.
fn prefix_trap(scene: &Scene<'_, '_>, allowed: &Allowed<'_>) -> Option<Trap> {
    let before = scene.previous(0)?;
    let word = scene.token_text(before);
    let found = scene.found.as_ref();
    match (before.1, found) {
        (Token::Tilde, Some(found)) if begins_operand(&found.1) => Trap::new(
            "only a number or an expression in parentheses can follow `~`",
            format!("write `~({})`", scene.token_text(found)),
        ),
        (Token::Op, _) => {
            Trap::new("`op` must be followed by an operator", "write `(op +)`, for instance")
        }
        (_, Some(found)) if allowed.contains_only("(") && begins_operand(&found.1) => Trap::new(
            format!("the argument of `{word}` must be in parentheses"),
            format!("write `{word} ({})`", scene.token_text(found)),
        ),
        (Token::OpenParen, Some(found))
            if scene.next == Some(Token::CloseParen) && is_operator(&found.1) =>
        {
            Trap::new(
                "an operator alone is not a value",
                format!("write `(op {})`", scene.token_text(found)),
            )
        }
        _ => None,
    }
}

/// Recognises a leading connective as in `/\ a /\ b`, the test `x \in s`, and a `where` without
/// parentheses as in `x + 1 where x = 2`.
fn math_notation_trap(scene: &Scene<'_, '_>, allowed: &Allowed<'_>) -> Option<Trap> {
    let found = scene.found.as_ref()?;
    match found.1 {
        Token::Conj | Token::Disj if allowed.contains("Null") => {
            let sign = scene.token_text(found);
            Trap::new(
                format!("`{sign}` stands between two propositions, not before the first"),
                format!("remove the first `{sign}`"),
            )
        }
        Token::Backslash if scene.next == Some(Token::In) && allowed.ends_expression() => {
            Trap::new("`\\in` is not an operator", MEMBERSHIP)
        }
        Token::Where
            if scene.has_before(|token| *token == Token::Equal)
                && !scene.has_before(|token| *token == Token::Include) =>
        {
            Trap::new(
                "`where` applies only to what directly precedes it",
                "put the expression in parentheses: `(…) where …`",
            )
        }
        _ => None,
    }
}

/// Recognises lambdas and quantifiers as other languages write them, such as `\a b. e`, `\a -> e`,
/// `fun a -> e` and `forall x. e`.
fn lambda_trap(scene: &Scene<'_, '_>, allowed: &Allowed<'_>) -> Option<Trap> {
    let found = scene.found.as_ref()?;
    let head = scene.before.iter().rposition(|token| {
        matches!(token.1, Token::Backslash | Token::Fn | Token::Forall | Token::Exists | Token::Of)
    })?;
    let opening = scene.before.get(head)?;
    let (open, sign) = match opening.1 {
        Token::Backslash => ("\\", "."),
        Token::Fn => ("fn ", "=>"),
        Token::Forall | Token::Exists if found.1 == Token::Dot && allowed.contains(":") => {
            let word = scene.token_text(opening);
            return Trap::new(
                "the type of the variable is missing",
                format!("write `{word} x : T. …`"),
            );
        }
        _ => return None,
    };
    if !(allowed.contains(sign) && allowed.contains(":")) || allowed.ends_expression() {
        return None;
    }
    let text = scene.token_text(found);
    if matches!(found.1, Token::Arrow | Token::FatArrow | Token::Dot | Token::Equal) {
        let message = format!("`{text}` does not end the parameter of a function");
        return Trap::wrong_symbol(message, sign, text);
    }
    let parameter = scene.text_since(head + 1);
    let other = if matches!(found.1, Token::Ident(_)) { text } else { "…" };
    let gap = if sign == "." { ". " } else { " => " };
    Trap::new(
        "an anonymous function can have only one parameter",
        format!("write `{open}{parameter}{gap}{open}{other}{gap}…`"),
    )
}

/// Recognises pattern matching as other languages write it, such as `match x with`,
/// `case x of 0 -> 1 | n -> 2`, `of A | B =>` and `of n when n > 0 =>`.
fn case_arm_trap(scene: &Scene<'_, '_>, allowed: &Allowed<'_>) -> Option<Trap> {
    let found = scene.found.as_ref()?;
    let in_case = scene.has_before(|token| *token == Token::Case);
    let follows_of = scene.previous(0).is_some_and(|token| token.1 == Token::Of);
    let follows_pattern = in_case && allowed.contains("=>") && !allowed.ends_expression();
    // After a variable, `when` is read as the argument of a constructor.
    let is_guard = matches!(found.1, Token::If | Token::Where | Token::Ident("when"))
        || scene.previous(0).is_some_and(|token| token.1 == Token::Ident("when"));
    match found.1 {
        _ if follows_pattern && is_guard => Trap::new(
            "an arm of a `case` cannot have a guard",
            "use `if` in the arm: `of p => if condition then … else …`",
        ),
        Token::Bar if follows_pattern => Trap::new(
            "an arm of a `case` has only one pattern",
            "repeat the arm for each pattern: `of A => e of B => e`",
        ),
        Token::With if scene.has_before(|token| *token == Token::Ident("match")) => {
            Trap::new("the language has no `match`", "write `case x of p => e of q => f`")
        }
        Token::Bar if allowed.contains("_") && follows_of => {
            Trap::new("the pattern of an arm cannot begin with `|`", "remove `|`")
        }
        Token::Bar if in_case => {
            Trap::wrong_symbol("each arm of a `case` begins with `of`", "of", "|")
        }
        Token::With if allowed.contains("of") && !allowed.begins_pattern() => {
            Trap::wrong_symbol("each arm of a `case` begins with `of`", "of", "with")
        }
        Token::Arrow if allowed.contains("=>") && !allowed.ends_expression() => {
            Trap::wrong_symbol("`->` does not end the pattern of an arm", "=>", "->")
        }
        _ => None,
    }
}

/// Recognises the wrong separator in brackets, as in `{a, b}`, `[a, b]` and `(a; b)`.
fn separator_trap(scene: &Scene<'_, '_>, allowed: &Allowed<'_>) -> Option<Trap> {
    let found = scene.found.as_ref()?;
    let open = scene.open_brackets();
    let bracket = *open.last()?;
    match (bracket.1, found.1) {
        (Token::OpenBrace, Token::Comma) if allowed.contains(";") => {
            let parts = describe_brace_contents(scene, bracket);
            Trap::wrong_symbol(format!("`;` separates {parts}"), ";", ",")
        }
        (Token::OpenBracket, Token::Comma) if allowed.contains(";") => {
            Trap::wrong_symbol("`;` separates the elements of a list", ";", ",")
        }
        (Token::OpenParen, Token::Semicolon)
            if allowed.contains(",") && !scene.is_beside_semicolon() =>
        {
            Trap::wrong_symbol("`,` separates the parts of a tuple", ",", ";")
        }
        _ => None,
    }
}

/// Describes what follows the open `brace`, for an error message: the elements of a bag or set, or
/// the entries of a map.
fn describe_brace_contents(scene: &Scene<'_, '_>, brace: &Spanned<'_>) -> &'static str {
    let inside = scene.before.iter().filter(|token| token.0 > brace.0 && token.1 != Token::Comment);
    let mut inside = inside.map(|token| token.1).peekable();
    if inside.peek() == Some(&Token::Bar) {
        return "the elements of a set";
    }
    let mut depth = 0_usize;
    let sign = inside.find(|token| {
        match token {
            Token::OpenParen | Token::OpenBracket | Token::OpenBrace => depth += 1,
            Token::CloseParen | Token::CloseBracket | Token::CloseBrace => depth -= 1,
            _ => {}
        }
        depth == 0 && matches!(token, Token::Arrow | Token::Colon)
    });
    // An arrow after a colon belongs to a type.
    if sign == Some(Token::Arrow) { "the entries of a map" } else { "the elements of a bag" }
}

/// Recognises a malformed `if` or local definition, such as a missing `else` or `in`.
fn if_or_let_trap(scene: &Scene<'_, '_>, allowed: &Allowed<'_>) -> Option<Trap> {
    let found = scene.found.as_ref().map(|token| token.1);
    if found == Some(Token::Then)
        && scene.has_before(|token| {
            matches!(token, Token::Ident("elif" | "elsif" | "elseif" | "ELSIF"))
        })
    {
        return Trap::new(
            "an `if` can have only one `then`",
            "write `else if` for another condition",
        );
    }
    let closed = scene.open_brackets().is_empty();
    let follows = |wanted: Token<'_>| scene.previous(0).is_some_and(|token| token.1 == wanted);
    match found {
        Some(Token::Else | Token::Semicolon)
            if allowed.contains("then") && follows(Token::CloseBrace) =>
        {
            Trap::new("braces do not enclose the branches of an `if`", "write `if c then a else b`")
        }
        Some(Token::Semicolon) if allowed.contains("in") && !allowed.begins_pattern() => Trap::new(
            "the expression after a local definition is missing",
            format!("write `in` instead of {}", scene.describe_found_token()),
        ),
        Some(Token::In) if closed && allowed.contains(";") => {
            Trap::wrong_symbol("only a local definition is followed by `in`", ";;", "in")
        }
        Some(Token::Semicolon | Token::CloseParen | Token::CloseBrace | Token::CloseBracket)
            if allowed.contains("else") =>
        {
            Trap::new("every `if` needs an `else`", "write `else` and the value for that case")
        }
        _ if allowed.contains("=") && scene.has_before(|token| *token == Token::Ident(":=")) => {
            Trap::new("the language has no `:=`", "write `=` instead of `:=`")
        }
        _ => None,
    }
}

/// Recognises symbols that are used as operators but are not operators, such as `==`, `->`, `<-`
/// and `and`.
fn non_operator_trap(scene: &Scene<'_, '_>, allowed: &Allowed<'_>) -> Option<Trap> {
    let found = scene.found.as_ref()?;
    match found.1 {
        Token::Bar if allowed.contains("Null") && !allowed.ends_expression() => {
            let Some(Token::Ident(name)) = scene.next else { return None };
            Trap::new("`|` does not begin a function", format!("write `\\{name}. …`"))
        }
        Token::BackArrow => Trap::new(
            "`<-` has no meaning",
            "write `let x = e in …` for a value; keep state in a `process`",
        ),
        Token::DoubleEqual if !allowed.contains("with") => {
            Trap::new("`==` is not an operator", "write `=` for equality")
                .map(|trap| trap.with_replacement("="))
        }
        Token::Arrow if allowed.ends_expression() => {
            Trap::new("`->` is not an operator", "write `\\x. …` for a function of `x`")
        }
        Token::And if allowed.ends_expression() || allowed.contains_only(";") => Trap::new(
            "`and` is not an operator",
            "write `&` between values of type `Bool`, `/\\` between propositions",
        ),
        _ => None,
    }
}

/// Recognises text that is used as a value but is not one, such as `'a'`, `'a` and `x :: xs`.
fn non_value_trap(scene: &Scene<'_, '_>, allowed: &Allowed<'_>) -> Option<Trap> {
    let found = scene.found.as_ref()?;
    let text = scene.token_text(found);
    let before = scene.previous(0)?;
    if before.1 == Token::DoubleColon {
        return Trap::new(
            "`::` gives a type as an argument; it does not add an element to a list",
            "write `x . xs` for a list that begins with `x`",
        );
    }
    if !(allowed.contains("Null") && allowed.contains("NAME")) {
        return None;
    }
    match found.1 {
        Token::TyVar(_) if text.len() > 2 && text.ends_with('\'') => Trap::new(
            "the language has no character literals",
            format!("write a string, `\"{0}\"`, or a token, `` `{0}` ``", text.trim_matches('\'')),
        ),
        Token::TyVar(_) => Trap::new(
            "a type is not a value",
            format!("write `::{text}` for a type as an argument"),
        ),
        _ => None,
    }
}

/// Recognises an `if`, lambda or similar form that is used as an operand without parentheses, as in
/// `1 + if a then b else c` and `f \x. x`.
fn open_form_trap(scene: &Scene<'_, '_>, allowed: &Allowed<'_>) -> Option<Trap> {
    let found = scene.found.as_ref()?;
    let previous = scene.previous(0)?;
    let text = scene.token_text(found);
    let before = scene.token_text(previous);
    let follows_operator = is_operator(&previous.1);
    if !(is_open_form(&found.1) && (follows_operator || ends_operand(&previous.1))) {
        return None;
    }
    let message = if follows_operator {
        format!("`{text}` cannot be an operand of `{before}`")
    } else if allowed.contains("??") {
        format!("`{text}` cannot be an argument")
    } else {
        return None;
    };
    // After an operand, `let` usually means that an `in` or `;;` is missing.
    if matches!(found.1, Token::Let | Token::LetRec | Token::Class) && !follows_operator {
        return None;
    }
    let shown = if found.1 == Token::Backslash { "\\x." } else { text };
    Trap::new(message, format!("put it in parentheses: `({shown} …)`"))
}

/// Whether a token can begin an expression.
pub(super) fn begins_expression(token: &Token<'_>) -> bool {
    begins_operand(token) || is_open_form(token) || matches!(token, Token::Tilde)
}

fn is_composition_operator(token: &Token<'_>) -> bool {
    matches!(token, Token::Simple | Token::General | Token::GeneralLong)
}

/// Whether tokens end in `o (…)` or `o X`.
fn ends_composition(tokens: &[Spanned<'_>]) -> bool {
    let mut tokens = tokens.iter().rev().filter(|t| t.1 != Token::Comment);
    let Some((_, last, _)) = tokens.next() else { return false };
    if *last == Token::CloseParen {
        let mut depth = 1;
        while depth > 0 {
            match tokens.next() {
                Some((_, Token::CloseParen, _)) => depth += 1,
                Some((_, Token::OpenParen, _)) => depth -= 1,
                Some(_) => {}
                None => return false,
            }
        }
    } else if !matches!(last, Token::Ident(_) | Token::Member(_)) {
        return false;
    }
    tokens.next().is_some_and(|(_, token, _)| is_composition_operator(token))
}

fn begins_operand(token: &Token<'_>) -> bool {
    matches!(
        token,
        Token::Ident(_)
            | Token::Member(_)
            | Token::Int(_)
            | Token::Real(_)
            | Token::Str(_)
            | Token::Atom(_)
            | Token::Atoms(_)
            | Token::OpenParen
            | Token::OpenBracket
            | Token::OpenBrace
            | Token::Op
            | Token::Prior
            | Token::Once
            | Token::OutputForm
            | Token::OnLoc
            | Token::Skip
            | Token::Null
            | Token::Local
            | Token::State
            | Token::Memory
    )
}

fn ends_operand(token: &Token<'_>) -> bool {
    matches!(
        token,
        Token::Ident(_)
            | Token::Member(_)
            | Token::Int(_)
            | Token::CloseParen
            | Token::CloseBracket
            | Token::CloseBrace
    )
}

/// Whether a token is an infix operator of layer 1: a reserved symbol or a symbolic name.
fn is_operator(token: &Token<'_>) -> bool {
    match token {
        Token::Ident(name) => {
            matches!(*name, "until" | "before" | "l-before")
                || !name.starts_with(|c: char| c.is_ascii_alphabetic())
        }
        _ => matches!(
            token,
            Token::Dot
                | Token::At
                | Token::Append
                | Token::Plus
                | Token::Star
                | Token::Question
                | Token::DoubleQuestion
        ),
    }
}

/// Returns whether `token` begins a form that extends as far to the right as possible, such as
/// `if`, `case` or a lambda.
fn is_open_form(token: &Token<'_>) -> bool {
    matches!(
        token,
        Token::If
            | Token::Case
            | Token::Backslash
            | Token::Fn
            | Token::Forall
            | Token::Exists
            | Token::Let
            | Token::LetRec
            | Token::Class
    )
}
