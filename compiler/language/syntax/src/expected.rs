//! Turns the parser's list of acceptable tokens into a short phrase.
//!
//! The list is exact but long: after an operand, some sixty tokens are acceptable. Users need to
//! know what closes the construct, or what is missing.

/// Tokens that begin or continue an expression or a type, and so do not say what may follow a
/// finished expression or type.
const CONTINUES: &[&str] = &[
    "NAME", "MEMBER", "TYVAR", "INT", "REAL", "STRING", "TOKEN", "TOKENS", "DOC", "input",
    "output", "internal", "[set]", "[map]", "op", "::", "(", "[", "{", "~", "Prior", "Once",
    "Output", "OnLoc", "Skip", "Null", "Local", "State", "Memory", "any", "MSG", "wait", ".", "@",
    "++", "+", "*", "?", "??", "&", "or", "/\\", "\\/", "=>", "<=>", ":", ">>", "o", "oo", "O",
    "observes", "where", "/~", "#", "->", "if", "let", "letrec", "class", "case", "forall",
    "exists", "\\", "fn", "_", "struct",
];

/// Summarises the `expected` terminals of the grammar in a phrase such as "a pattern". `nested`
/// says whether a bracket is open; inside brackets, `;` separates elements instead of ending a
/// declaration.
pub(crate) fn describe_expected(expected: &[String], nested: bool) -> String {
    let terminals: Vec<String> = expected.iter().map(|quoted| unquote(quoted)).collect();
    let has = |terminal: &str| terminals.iter().any(|t| t == terminal);
    if has("parameter") {
        return "a declaration".into();
    }
    if has("invariant") && !has("<=>") {
        return "a property".into();
    }
    if has("??") && !has("Null") {
        return "an operator or a name".into();
    }
    // An operator of layer 2 is acceptable, so the text before it may be more than an operand.
    // The parser may already have ended the run of connectives.
    let continues_expression = has("<=>") || has(">>") && has("=>");
    // The empty map is `{->}`, so an arrow is also acceptable where an expression begins.
    let continues_type = has("->") && !has("TYVAR") && !has("Null");
    if continues_expression || continues_type {
        let infix_equal = continues_expression && !has("==");
        let closing = describe_closing_tokens(&terminals, nested, infix_equal);
        return if closing.is_empty() && continues_type {
            "`->`".into()
        } else if closing.is_empty() {
            "the end of the expression".into()
        } else {
            join_alternatives(&closing)
        };
    }
    if has("infix") {
        return "a name or a pattern".into();
    }
    if has("Null") {
        let any = if has("NAME") { "an expression" } else { "an expression in parentheses" };
        return any.into();
    }
    if has("_") {
        return if has("=") { "a pattern or `=`" } else { "a pattern" }.into();
    }
    if has("TYVAR") && has("{") {
        return "a type".into();
    }
    if has("NAME") && has("[set]") {
        return "a name".into();
    }
    let mut names: Vec<String> = terminals.iter().map(|t| describe_terminal(t, nested)).collect();
    names.dedup();
    join_alternatives(&names)
}

/// Describes the `terminals` that can follow a finished expression or type, omitting those that
/// would continue it.
fn describe_closing_tokens(terminals: &[String], nested: bool, infix_equal: bool) -> Vec<String> {
    terminals
        .iter()
        .filter(|t| !(CONTINUES.contains(&t.as_str()) || infix_equal && *t == "="))
        .map(|t| describe_terminal(t, nested))
        .collect()
}

/// Removes the quotes and backslash escapes from a terminal's name as the generated parser reports
/// it.
pub(crate) fn unquote(quoted: &str) -> String {
    quoted.trim_matches('"').replace("\\\\", "\\")
}

/// Describes one `terminal` for an error message. For example, `INT` becomes "an integer".
fn describe_terminal(terminal: &str, nested: bool) -> String {
    match terminal {
        "NAME" | "MEMBER" => "a name".into(),
        "TYVAR" => "a type variable".into(),
        "INT" => "an integer".into(),
        "REAL" => "a real".into(),
        "STRING" => "a string".into(),
        "TOKEN" => "a token".into(),
        "TOKENS" => "a token list".into(),
        "DOC" => "a documentation comment".into(),
        ";" if !nested => "`;;`".into(),
        _ => format!("`{terminal}`"),
    }
}

/// Joins `names` as "a, b or c". An empty list gives "the end of the text".
fn join_alternatives(names: &[String]) -> String {
    match names {
        [] => "the end of the text".into(),
        [one] => one.clone(),
        [first @ .., last] => format!("{} or {last}", first.join(", ")),
    }
}
