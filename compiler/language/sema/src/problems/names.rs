//! Diagnostics about names.

use evc_base::{Diagnostic, Edit, Span, codes};

use evc_syntax::ast::Name;

use crate::hir::{Direction, Message};

/// Builds the error for a value name that is not declared.
pub fn unknown_name(span: Span, name: &str, similar: Option<&str>) -> Diagnostic {
    let found = Diagnostic::error(codes::UNKNOWN_NAME, span, format!("unknown name `{name}`"))
        .here("not declared in this scope");
    match (foreign_name_help(name), similar) {
        (Some(help), _) => found.help(help),
        (None, Some(similar)) => found.did_you_mean(similar),
        (None, None) => {
            found.help(format!("declare `{name}` above, as a `parameter` or with `let`"))
        }
    }
}

/// Builds the error for an unknown component of a declared message, such as `m'send_after`.
pub fn unknown_component(span: Span, name: &str, message: &str) -> Diagnostic {
    Diagnostic::error(codes::UNKNOWN_NAME, span, format!("unknown name `{name}`"))
        .here(format!("not a component of the message `{message}`"))
        .help(format!(
            "write `{message}'base` to receive it, `{message}'send l value` to send it, and \
             `{message}''send delay l value` to send it later"
        ))
}

/// The help text that shows how to compute a remainder.
const REMAINDER: &str = "write `mod a b`, after `import mod`";

/// Builds the error for an unknown `name` before `=>`, which is probably meant as the parameter of
/// a function.
pub fn arrow_function(name: &Name) -> Diagnostic {
    Diagnostic::error(codes::UNKNOWN_NAME, name.span, format!("unknown name `{}`", name.text))
        .here("not declared in this scope")
        .note("`=>` is the implication of propositions")
        .help(format!("write `\\{}. …` for a function", name.text))
}

/// Returns the help text that shows the evml equivalent if `name` is common in other languages, as
/// `Some` or `return` is.
fn foreign_name_help(name: &str) -> Option<&'static str> {
    Some(match name {
        "rem" | "modulo" => REMAINDER,
        "div" | "quot" => "write `a / b`",
        "Some" | "Just" | "None" | "Nothing" => {
            "an optional value is `some value` or `none`, after `import some none`"
        }
        "return" => {
            "a function returns the value of its body: write the value without `return` or braces"
        }
        "EXCEPT" => "write `{r with field := value}`, or `map-put key value map`",
        "len" | "size" | "Len" => "write the function before the value: `length xs`, `map-size m`",
        "begin" | "end" => "group an expression with parentheses: `(…)`",
        "this" | "me" => {
            "the process's location is the first argument of a composed function: `\\slf. …`"
        }
        "IF" | "THEN" | "ELSE" | "LET" | "IN" | "CASE" => {
            "write these keywords in lower case, as in `if … then … else …`"
        }
        "print" | "printf" | "println" => "a specification prints nothing: send an `output`",
        _ => return None,
    })
}

/// Builds the error for using a library value without importing it.
pub fn not_imported(span: Span, name: &str) -> Diagnostic {
    Diagnostic::error(codes::UNKNOWN_NAME, span, format!("unknown name `{name}`"))
        .here("the library has it, but it is not imported")
        .help(match name {
            "mod" => REMAINDER.to_owned(),
            _ => format!("write `import {name}` above"),
        })
        .edit(Edit::Declare(format!("import {name}")))
}

/// Builds the error for using a library type without importing it.
pub fn type_not_imported(span: Span, name: &str) -> Diagnostic {
    Diagnostic::error(codes::UNKNOWN_TYPE, span, format!("unknown type `{name}`"))
        .here("the library has it, but it is not imported")
        .help(format!("write `import type {name}` above"))
        .edit(Edit::Declare(format!("import type {name}")))
}

/// Builds the error for a subtraction without spaces, such as `a-b`, which parses as one name.
pub fn minus_in_name(span: Span, name: &str, left: &str, right: &str) -> Diagnostic {
    Diagnostic::error(codes::UNKNOWN_NAME, span, format!("unknown name `{name}`"))
        .here("one name: `-` can be part of a name")
        .help(format!("write `{left} - {right}` with spaces to subtract"))
        .instead(format!("{left} - {right}"))
}

/// Builds the error for an unknown operator, with the evml equivalent if it comes from another
/// language.
pub fn unknown_operator(span: Span, name: &str) -> Diagnostic {
    let known = match name {
        "&&" => Some("&"),
        "!=" | "/=" | "=/=" | "\\=" => Some("<>"),
        "=<" => Some("<="),
        "|||" => Some("||"),
        _ => None,
    };
    let found =
        Diagnostic::error(codes::UNKNOWN_NAME, span, format!("`{name}` is not an operator"))
            .here("not declared in this scope");
    if let Some(known) = known {
        return found.help(format!("write `{known}`")).instead(known);
    }
    match name {
        "%" => found.help(REMAINDER),
        "^" => found.help("join lists with `++`; strings cannot be joined"),
        "**" => found.help("write a product, as in `x * x`"),
        ":=" | "+=" | "-=" => found.help(
            "there is no assignment: write `let x = e in …` for a value, and `{s with field := e}` \
             for the next state of a `process`",
        ),
        "|>" | "$" | "<|" => found.help("write the function before its argument, as in `f x`"),
        _ => found.help(format!("declare it above, as in `let infix 5 {name} x y = …`")),
    }
}

/// Builds the error for a name that is used before its declaration.
pub fn used_too_early(span: Span, name: &str, declared: Span) -> Diagnostic {
    Diagnostic::error(codes::UNKNOWN_NAME, span, format!("`{name}` is used before it is declared"))
        .here("not declared yet")
        .label(declared, "declared here")
        .help("move the declaration above its use")
}

/// Builds the error for a name that is used in its own non-recursive definition.
pub fn used_in_own_definition(span: Span, name: &str, declared: Span) -> Diagnostic {
    Diagnostic::error(codes::UNKNOWN_NAME, span, format!("`{name}` is used in its own definition"))
        .here("not declared yet")
        .label(declared, "being defined here")
        .help("define a recursive function with `letrec` and a recursive class with `classrec`")
}

/// Builds the error for using the bare name of a message as a value.
pub fn message_as_value(span: Span, message: &Message) -> Diagnostic {
    let name = &message.name;
    let title = format!("`{name}` is a message, not a value");
    let found = Diagnostic::error(codes::UNKNOWN_NAME, span, title)
        .here("the name of a message")
        .label(message.span, "declared here");
    match message.direction {
        Direction::Input | Direction::Action => {
            found.help(format!("the class of its bodies is `{name}'base`"))
        }
        Direction::Internal | Direction::Output => found.help(format!(
            "the class of its bodies is `{name}'base`, and `{name}'send` sends the message"
        )),
    }
}

/// Builds the error for a configuration that uses a parameter before giving it a value.
pub fn parameter_not_given(span: Span, name: &str) -> Diagnostic {
    let title = format!("the parameter `{name}` has no value here");
    Diagnostic::error(codes::UNKNOWN_LOCATION, span, title)
        .here("neither a location nor a parameter given above")
        .help("write the value itself, or move this line below the line that sets the parameter")
}

/// Builds the error for importing a value that the library does not define.
pub fn unknown_import(span: Span, name: &str, similar: Option<&str>) -> Diagnostic {
    let title = format!("the library has no `{name}`");
    let found = Diagnostic::error(codes::UNKNOWN_NAME, span, title).here("nothing to import");
    match similar {
        Some(similar) => found.did_you_mean(similar),
        None => found.help(format!("define `{name}` in this file; `evc doc` lists the library")),
    }
}

/// Builds the error for importing a type that the library does not define.
pub fn unknown_import_type(span: Span, name: &str, similar: Option<&str>) -> Diagnostic {
    let title = format!("the library has no type `{name}`");
    let found = Diagnostic::error(codes::UNKNOWN_TYPE, span, title).here("nothing to import");
    match similar {
        Some(similar) => found.did_you_mean(similar),
        None => found.help(format!("declare `{name}` in this file; `evc doc` lists the library")),
    }
}

/// Builds the error for importing a library type with `import` instead of `import type`.
pub fn imported_type_as_value(span: Span, name: &str) -> Diagnostic {
    Diagnostic::error(codes::UNKNOWN_NAME, span, format!("`{name}` is a type of the library"))
        .here("imported as a value")
        .help(format!("write `import type {name}`"))
        .edit(Edit::Remove(span))
        .edit(Edit::Declare(format!("import type {name}")))
}

/// Builds the error for importing a library value with `import type` instead of `import`.
pub fn imported_value_as_type(span: Span, name: &str) -> Diagnostic {
    Diagnostic::error(codes::UNKNOWN_TYPE, span, format!("`{name}` is a value of the library"))
        .here("imported as a type")
        .help(format!("write `import {name}`"))
        .edit(Edit::Remove(span))
        .edit(Edit::Declare(format!("import {name}")))
}

/// Builds the error for a name in a configuration that is neither a location nor a parameter.
pub fn unknown_location(span: Span, name: &str, similar: Option<&str>) -> Diagnostic {
    let title = format!("unknown location `{name}`");
    let found = Diagnostic::error(codes::UNKNOWN_LOCATION, span, title)
        .here("neither a location nor a parameter");
    match similar {
        Some(similar) => found.did_you_mean(similar),
        None => {
            found.help(format!("add it under `[locations]`, as in `{name} = \"127.0.0.1:7000\"`"))
        }
    }
}

/// Builds the error for a type name that is not declared.
pub fn unknown_type(span: Span, name: &str, similar: Option<&str>) -> Diagnostic {
    let found = Diagnostic::error(codes::UNKNOWN_TYPE, span, format!("unknown type `{name}`"))
        .here("not declared in this scope");
    match (foreign_type_help(name), similar) {
        (Some(help), _) => found.help(help),
        (None, Some(similar)) => found.did_you_mean(similar),
        (None, None) => found.help(format!("declare it above, as in `type {name} = Int`")),
    }
}

/// Returns the help text that shows the evml equivalent if `name` is a type of other languages, as
/// `Option` or `i64` is.
fn foreign_type_help(name: &str) -> Option<&'static str> {
    Some(match name {
        "option" | "Option" | "Maybe" | "Optional" => {
            "an optional value has a type such as `Int + Unit`"
        }
        "Integer" | "integer" | "int64" | "i64" | "Long" | "long" => "write `Int`",
        "i32" | "u32" | "u64" | "usize" | "int" | "number" => "write `Int`",
        "<" | ">" => "type arguments come before the name of the type, as in `Int List`",
        "Boolean" | "boolean" => "write `Bool`",
        "Float" | "float" | "Double" | "double" => "write `Real`",
        "Char" | "char" => "there is no type of characters: write `String` or `Tok`",
        "Void" | "void" => "write `Unit`",
        "Array" | "array" | "Vec" | "Vector" | "Seq" => "write a list, as in `Int List`",
        "Dict" | "dict" | "HashMap" => "`import type Map` gives `(Int, Bool) Map`",
        _ => return None,
    })
}

/// Builds the error for a second declaration of a name that may be declared only once.
pub fn already_declared(span: Span, name: &str, first: Span) -> Diagnostic {
    Diagnostic::error(codes::ALREADY_DECLARED, span, format!("`{name}` is already declared"))
        .here("declared again here")
        .label(first, "first declared here")
        .help("give one of the two another name")
}

/// Builds the error for rebinding a reserved name such as `nil` or `inl`.
pub fn reserved_constructor(span: Span, name: &str) -> Diagnostic {
    Diagnostic::error(codes::RESERVED_CONSTRUCTOR, span, format!("`{name}` cannot be rebound"))
        .here("always means the built-in")
        .help(format!("use another name, such as `{name}1`"))
}

/// Builds the error for two messages with the same header.
pub fn duplicate_header(span: Span, header: &str, first: Span) -> Diagnostic {
    Diagnostic::error(
        codes::DUPLICATE_HEADER,
        span,
        format!("two messages have the header ``{header}``"),
    )
    .here("the second")
    .label(first, "the first")
    .help("name a different header after a comma, as in ``output m, ``other`` : T``")
}

/// Builds the error for two messages with the same name.
pub fn duplicate_message_name(span: Span, name: &str, first: Span) -> Diagnostic {
    Diagnostic::error(codes::SEVERAL_NAMES, span, format!("two messages have the name `{name}`"))
        .here("the second")
        .label(first, "the first")
        .help("give one of the two another name; its header can stay")
}

/// Builds the error for two specifications that declare the same header with different body types.
pub fn header_of_another_type(
    span: Span,
    header: &str,
    found: &str,
    expected: &str,
    first: Span,
) -> Diagnostic {
    let title = format!("the messages with the header ``{header}`` have different body types");
    Diagnostic::error(codes::DUPLICATE_HEADER, span, title)
        .here(format!("this has `{found}`"))
        .label(first, format!("the other specification has `{expected}`"))
        .help("a header identifies a message: give both the same type, or different headers")
}

/// Builds the error for a message that uses the reserved header of the boot message.
pub fn reserved_header(span: Span) -> Diagnostic {
    Diagnostic::error(codes::RESERVED_HEADER, span, "the header ``evc boot`` is reserved")
        .here("conflicts with the boot event of a node")
        .help("give the message or the specification another name")
}

/// Builds the error for using a sending component, such as `m'send`, of an input message.
pub fn input_is_never_sent(span: Span, used: &str, message: &str, declared: Span) -> Diagnostic {
    let title = format!("`{used}` does not exist: an input is never sent by the system");
    Diagnostic::error(codes::INPUT_IS_NEVER_SENT, span, title)
        .here("cannot be sent")
        .label(declared, format!("`{message}` is an input"))
        .help(format!("declare `internal {message} : …` if the processes send it to each other"))
}

/// Builds the error for declaring a type with the name of a built-in type.
pub fn built_in_type_redefined(span: Span, name: &str) -> Diagnostic {
    let title = format!("the built-in type `{name}` cannot be redefined");
    Diagnostic::error(codes::ALREADY_DECLARED, span, title)
        .here("always means the built-in")
        .help("give the type another name")
}
