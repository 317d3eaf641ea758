//! Recognises common errors at the beginning of a declaration, or in its first words.

use evc_base::closest_name;

use super::expressions::begins_expression;
use super::{Allowed, Scene, Trap};
use crate::token::Token;

/// The words that begin declarations.
const WORDS: &[&str] = &[
    "abstype",
    "action",
    "assume",
    "carry",
    "class",
    "class*",
    "classrec",
    "consistency",
    "constant",
    "convergence",
    "data",
    "enable",
    "export",
    "guarantee",
    "import",
    "include",
    "infix",
    "infixr",
    "input",
    "internal",
    "invariant",
    "let",
    "letrec",
    "main",
    "memory",
    "options",
    "ordering",
    "output",
    "parameter",
    "progress",
    "refines",
    "specification",
    "type",
    "typeof",
    "variable",
    "volatile",
];

/// Words that begin declarations in other languages, and what to write instead.
const FOREIGN: &[(&[&str], &str)] = &[
    (
        &["def", "function", "func", "fun", "define", "lambda"],
        "write `let f x = … ;;` for a function",
    ),
    (&["val", "value", "const", "static"], "write `let x = … ;;` for a value"),
    (&["var", "mut", "state", "ref"], STATE),
    (&["machine", "process", "actor", "proc", "algorithm"], STATE),
    (&["event", "message", "receive", "send", "signal"], "write `input`, `internal` or `output`"),
    (&["CONSTANT", "CONSTANTS", "param"], "write `parameter x : T`"),
    (&["VARIABLE", "VARIABLES"], STATE),
    (&["module", "MODULE", "package", "spec"], "write `specification s` in the first line"),
    (
        &["open", "use", "using", "EXTENDS", "from", "require"],
        "write `import f` for a name of the library",
    ),
    (&["THEOREM", "INVARIANT", "theorem", "property"], "write `invariant p on x in X == … ;;`"),
    (
        &["while", "for", "return", "do", "begin", "end", "match", "print", "assert"],
        "an expression follows `=`: `let x = … ;;`",
    ),
    (&["enum", "datatype"], "write `data Kind = Add of Unit | Take of Int`"),
    (&["record"], RECORD),
];

/// How to declare a record type.
const RECORD: &str = "write `type R = {client : Loc; amount : Int}`";

/// The message for a proposition that is written directly after `guarantee`.
const GUARANTEE: &str = "`guarantee` takes the names of propositions";

/// How to declare a state.
const STATE: &str = "keep state in a process: `process P = \\slf. first`, then `on m slf x s = …`";

/// Recognises a common error at the beginning of a declaration, or directly after its first word.
pub(super) fn find_declaration_trap(scene: &Scene<'_, '_>, allowed: &Allowed<'_>) -> Option<Trap> {
    if allowed.contains("parameter") || allowed.contains("invariant") && !allowed.ends_expression()
    {
        return first_word_trap(scene, allowed);
    }
    let (_, first, _) = scene.before.iter().find(|token| token.1 != Token::Comment)?;
    let found = scene.found.as_ref().map(|token| token.1);
    match (first, found) {
        (Token::Data, Some(Token::Ident(_) | Token::TyVar(_))) if allowed.contains_only("=") => {
            Trap::new(
                "a `data` type cannot have parameters",
                "write a concrete type for the argument of each constructor",
            )
        }
        (Token::Progress | Token::MemoryProperty, Some(found))
            if begins_expression(&found) && names_class_after_with(scene) =>
        {
            let class = scene.previous(0).map_or("C", |token| scene.token_text(token));
            Trap::new(
                "only the name of a class can follow `in` here",
                format!("define it as a class of its own, `class X = {class} … ;;`, and write `X`"),
            )
        }
        (Token::Parameter | Token::Constant, Some(Token::Equal)) if allowed.contains(":") => {
            Trap::new(
                "a parameter has a type, not a value",
                "write `parameter x : T`; the value is given by the configuration",
            )
        }
        (_, Some(Token::DoubleColon)) if allowed.contains("=>") && !allowed.ends_expression() => {
            Trap::wrong_symbol("`::` does not add an element to a list", ".", "::")
        }
        (_, Some(Token::DoubleColon)) if allowed.contains(":") => {
            Trap::new("a type annotation has a single `:`", "write `:`")
                .map(|trap| trap.with_replacement(":"))
        }
        (Token::Guarantee, Some(Token::Forall | Token::Exists)) => {
            Trap::new(GUARANTEE, "write `let p : Prop = … ;;` above, and then `guarantee p`")
        }
        (Token::Invariant, Some(Token::DoubleEqual | Token::Equal | Token::Colon))
            if allowed.contains("on") =>
        {
            Trap::new(
                "an invariant is about the values of a class",
                "write `invariant name on x in Class == condition ;;`",
            )
        }
        (Token::Invariant | Token::Convergence | Token::ConditionProperty, Some(Token::Comma))
            if ends_class_of_property(allowed) =>
        {
            Trap::new(
                "`and` joins the classes of a property",
                "write `on all x in X'state and all y in Y'state`",
            )
        }
        (Token::Ordering | Token::Consistency, Some(Token::At))
            if ends_class_of_property(allowed) =>
        {
            Trap::new(
                "only a property about several nodes takes `@`",
                "define a class at these nodes, `class Held = X'state @ nodes ;;`, and write \
                 `in Held`",
            )
        }
        (Token::ConditionProperty, Some(Token::DoubleEqual)) if scene.before.len() <= 2 => {
            Trap::new(
                "a `condition` needs a name and an `on all` clause",
                "write `condition name on all m in X'state == … ;;`",
            )
        }
        (Token::Main, Some(Token::Equal)) if scene.before.len() == 1 => {
            Trap::new("`main` is written without `=`", "remove `=`")
        }
        (_, Some(Token::OpenBracket)) if allowed.contains("TYVAR") && !allowed.contains("Null") => {
            Trap::new("brackets do not enclose types", "write `T List` for lists of `T`")
        }
        _ if !allowed.ends_expression() && ends_in_types_with_commas(scene) => Trap::new(
            "types separated by commas are the arguments of the type that follows",
            "write a product with stars, as in `A * B`",
        ),
        _ => None,
    }
}

/// Whether the class of a property has ended, so that `==` and the body may follow.
fn ends_class_of_property(allowed: &Allowed<'_>) -> bool {
    allowed.contains("==") && !allowed.ends_expression()
}

/// Whether the text ends in `: (A, B)`, which is how other languages write a product type.
fn ends_in_types_with_commas(scene: &Scene<'_, '_>) -> bool {
    let tokens = scene.before.iter().rev().map(|token| token.1);
    let mut tokens = tokens.filter(|token| *token != Token::Comment);
    if tokens.next() != Some(Token::CloseParen) {
        return false;
    }
    let mut depth = 1_u32;
    let mut commas = false;
    for token in tokens.by_ref() {
        match token {
            Token::CloseParen => depth += 1,
            Token::OpenParen if depth == 1 => break,
            Token::OpenParen => depth -= 1,
            Token::Comma => commas |= depth == 1,
            _ => {}
        }
    }
    commas && tokens.next() == Some(Token::Colon)
}

/// Whether the last name is the class after `with` in a property.
fn names_class_after_with(scene: &Scene<'_, '_>) -> bool {
    let is_name = |token: &Token<'_>| matches!(token, Token::Ident(_) | Token::Member(_));
    scene.has_before(|token| *token == Token::With)
        && !scene.has_before(|token| {
            matches!(token, Token::Condition | Token::Equal | Token::DoubleEqual)
        })
        && scene.previous(0).is_some_and(|token| is_name(&token.1))
        && scene.previous(1).is_some_and(|token| matches!(token.1, Token::In | Token::With))
}

/// Recognises why the invalid token cannot begin a declaration, such as a misspelt keyword or one
/// from another language.
fn first_word_trap(scene: &Scene<'_, '_>, allowed: &Allowed<'_>) -> Option<Trap> {
    let found = scene.found.as_ref()?;
    let word = scene.token_text(found);
    let place = if allowed.contains("parameter") { "a declaration" } else { "a property" };
    let message = format!("`{word}` does not begin {place}");
    match found.1 {
        Token::Colon | Token::Equal | Token::DoubleEqual
            if let [(_, Token::Guarantee, _), (_, Token::Ident(name), _)] = scene.complete =>
        {
            Trap::new(
                GUARANTEE,
                format!("write `let {name} : Prop = … ;;` above, and then `guarantee {name}`"),
            )
        }
        Token::Fn => Trap::new(message, "write `let f x = … ;;` for a function"),
        Token::Struct | Token::Interface => Trap::new(message, RECORD),
        Token::State | Token::Memory | Token::Once | Token::OutputForm | Token::Simple => {
            Trap::new(message, "write `class X = … ;;` to give a class a name")
        }
        Token::Bar => Trap::new(
            "`|` separates the constructors of a `data` type",
            "write `data D = A of T | B of U`",
        ),
        Token::Ident(name) if name.starts_with(|c: char| c.is_ascii_alphabetic()) => {
            let trap = Trap::new(message, leading_name_help(name, scene.next));
            match intended_keyword(name) {
                Some(word) => trap.map(|trap| trap.with_replacement(word)),
                None => trap,
            }
        }
        Token::Comma if scene.complete.iter().any(|token| token.1 == Token::Ident("<")) => {
            Trap::new(
                "type arguments must come before the name of the type",
                "write them in parentheses, as in `(Int, Bool) Map`",
            )
        }
        Token::OpenBrace => Trap::new(
            "braces do not enclose declarations",
            "remove `{`, and the `}` that closes it",
        ),
        token if begins_expression(&token) => {
            Trap::new(format!("an expression is not {place}"), "give it a name: `let x = … ;;`")
        }
        _ => None,
    }
}

/// Returns the declaration keyword that `name` is probably a misspelling of.
pub(super) fn intended_keyword(name: &str) -> Option<&'static str> {
    // Some of these keywords are contextual, so they can occur as names.
    if foreign_keyword_help(name).is_some() || WORDS.contains(&name) {
        return None;
    }
    let lower = name.to_ascii_lowercase();
    let known = WORDS.iter().copied().find(|word| *word == lower);
    known.or_else(|| closest_name(name, WORDS.iter().copied()))
}

/// Returns the hint on what to write if `name` is a declaration keyword of another language.
fn foreign_keyword_help(name: &str) -> Option<&'static str> {
    FOREIGN.iter().find(|(words, _)| words.contains(&name)).map(|(_, help)| *help)
}

/// Returns the hint on what to write instead of `name` at the beginning of a declaration. `next` is
/// the token after it.
fn leading_name_help(name: &str, next: Option<Token<'_>>) -> String {
    if let Some(help) = foreign_keyword_help(name) {
        return help.to_owned();
    }
    if let Some(word) = intended_keyword(name) {
        return format!("did you mean `{word}`?");
    }
    match next {
        Some(Token::DoubleColon) => {
            format!("write the types in the definition: `let {name} (x : T) : U = …`")
        }
        Some(Token::Colon) => format!("write `parameter {name} : T`, or `variable {name} : T`"),
        _ => format!("write `let {name} = … ;;` to declare `{name}`"),
    }
}
