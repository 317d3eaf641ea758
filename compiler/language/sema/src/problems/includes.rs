//! Diagnostics about `include` and `refines`.

use evc_base::{Diagnostic, Span, codes};
use smol_str::SmolStr;

/// Builds the error for a missing file. `word` is `include` or `refines`, and `tried` lists the
/// paths that were searched.
pub fn include_not_found(span: Span, word: &str, name: &str, tried: &[String]) -> Diagnostic {
    let title = format!("there is no file for `{word} {name}`");
    let found = Diagnostic::error(codes::INCLUDE_NOT_FOUND, span, title).here("not found");
    let found = match tried {
        [] => found,
        paths => {
            let paths: Vec<_> = paths.iter().map(|path| format!("`{path}`")).collect();
            found.note(format!("looked for {}", paths.join(", ")))
        }
    };
    found.help(match word {
        "include" => {
            "write the name of a file in the same folder without its ending, or a path in quotes"
        }
        _ => "write the name of a file in the same folder, without its ending",
    })
}

/// Builds the error for including a building block that evc does not have. `blocks` lists those
/// that exist.
pub fn no_such_block(span: Span, name: &str, blocks: &[String]) -> Diagnostic {
    let blocks: Vec<_> = blocks.iter().map(|block| format!("`std/{block}`")).collect();
    Diagnostic::error(codes::INCLUDE_NOT_FOUND, span, format!("evc has no block `{name}`"))
        .here("not found")
        .help(format!("write one of {}", blocks.join(", ")))
}

/// Builds the error for an included or refined file that cannot be read.
pub fn include_unreadable(span: Span, word: &str, name: &str, why: &str) -> Diagnostic {
    let title = format!("the file for `{word} {name}` cannot be read");
    Diagnostic::error(codes::INCLUDE_NOT_FOUND, span, title)
        .here("names this file")
        .note(why.to_owned())
        .help("make it a readable text file")
}

/// Builds the error for a file that includes or refines itself. `chain` has the location and target
/// of each step of the cycle, and `word` is the keyword of the last step.
pub fn include_cycle(word: &str, chain: &[(Span, SmolStr)]) -> Diagnostic {
    let (last, name) = chain.last().expect("a cycle has an include");
    if word == "refines" {
        let title = format!("`refines {name}` names the file itself");
        return Diagnostic::error(codes::INCLUDE_CYCLE, *last, title)
            .here("this file")
            .help("name the more abstract specification that this one implements");
    }
    let title = format!("`include {name}` makes a file include itself");
    let found = Diagnostic::error(codes::INCLUDE_CYCLE, *last, title).here("leads back here");
    let before = chain.iter().take(chain.len() - 1);
    before
        .fold(found, |found, (span, name)| found.label(*span, format!("includes `{name}`")))
        .help("move the shared declarations to a third file that includes neither file")
}

/// Builds the error for including a specification under a name that is already used. `is_own` is
/// set if the including specification has that name.
pub fn included_twice(span: Span, name: &str, first: Span, is_own: bool) -> Diagnostic {
    let title = format!("the specification `{name}` is included twice");
    let found = Diagnostic::error(codes::INCLUDED_TWICE, span, title).here("included again");
    let words = if is_own { "the including specification has this name" } else { "included first" };
    found.label(first, words).help(format!(
        "both copies would have the same internal messages: use the first `{name}_main`, or \
         give this copy another name with `as`"
    ))
}

/// Builds the error for an `include` that gives no arguments for the parameters `missing`, which
/// its main class needs.
pub fn missing_arguments(span: Span, file: &str, missing: &[SmolStr]) -> Diagnostic {
    let names: Vec<_> = missing.iter().map(|name| format!("`{name}`")).collect();
    let what = if missing.len() == 1 { "an argument" } else { "arguments" };
    let title = format!("`include {file}` lacks {what} for {}", names.join(", "));
    Diagnostic::error(codes::INCLUDE_ARGUMENT, span, title)
        .here("its main class depends on parameters that are not set")
        .help(missing_argument_help(missing))
}

/// Builds the error for using the included definition `name`, which needs the parameters `missing`
/// that the `include` does not set.
pub fn needs_unset_parameters(
    span: Span,
    name: &str,
    file: &str,
    missing: &[SmolStr],
) -> Diagnostic {
    let names: Vec<_> = missing.iter().map(|name| format!("`{name}`")).collect();
    let title = format!("`{name}` depends on parameters that `include {file}` does not set");
    Diagnostic::error(codes::INCLUDE_ARGUMENT, span, title)
        .here(format!("depends on {}", names.join(", ")))
        .help(missing_argument_help(missing))
}

/// Builds the error for a `refines` that gives no arguments for the parameters `missing`, which the
/// refined specification needs.
pub fn missing_arguments_of_refinement(span: Span, file: &str, missing: &[SmolStr]) -> Diagnostic {
    let names: Vec<_> = missing.iter().map(|name| format!("`{name}`")).collect();
    let what = if missing.len() == 1 { "an argument" } else { "arguments" };
    let title = format!("`refines {file}` lacks {what} for {}", names.join(", "));
    let first = missing.first().map_or("", SmolStr::as_str);
    Diagnostic::error(codes::INCLUDE_ARGUMENT, span, title)
        .here("its actions depend on parameters that are not set")
        .help(format!("write `refines {file} where {first} = …`, with `and` between arguments"))
}

/// Builds the error for an argument of a `refines` that uses messages of the refining
/// specification.
pub fn argument_with_messages(span: Span, file: &str) -> Diagnostic {
    let title = format!("an argument of `refines {file}` uses messages of this specification");
    Diagnostic::error(codes::INCLUDE_ARGUMENT, span, title)
        .here("the refined specification can use only its own messages")
        .help("give arguments that depend on parameters and definitions without messages")
}

/// Builds the error for a refinement step that names neither an action nor a received message of
/// the refined specification.
pub fn no_such_step(span: Span, name: &str, file: &str, similar: Option<&str>) -> Diagnostic {
    let title = format!("`{file}` has no action or received message `{name}`");
    let found = Diagnostic::error(codes::UNKNOWN_NAME, span, title).here("not declared there");
    match similar {
        Some(similar) => found.did_you_mean(similar),
        None => found.help(format!("name an action of `{file}`, or a message that it receives")),
    }
}

/// Builds the error for an `include` without `as` of a file that has no main class.
pub fn included_without_main(span: Span, file: &str) -> Diagnostic {
    let title = format!("`include {file}` includes a file without `main`");
    Diagnostic::error(codes::INCLUDE_ARGUMENT, span, title)
        .here("an include without `as` needs a main class")
        .help(format!("end the included file with `main X`, or write `include {file} as NAME`"))
}

/// Builds the error for two `include` arguments for the same parameter.
pub fn duplicate_argument(span: Span, name: &str, first: Span) -> Diagnostic {
    let title = format!("`{name}` is given twice");
    Diagnostic::error(codes::INCLUDE_ARGUMENT, span, title)
        .here("given again here")
        .label(first, "first given here")
        .help("remove one of the two")
}

/// Builds the error for passing a type for a value parameter, or a value for a type parameter.
pub fn argument_of_wrong_kind(span: Span, name: &str, is_type: bool, declared: Span) -> Diagnostic {
    let (wanted, found) = if is_type { ("type", "value") } else { ("value", "type") };
    let title = format!("`{name}` is a {wanted} parameter and is given a {found}");
    Diagnostic::error(codes::INCLUDE_ARGUMENT, span, title)
        .here(format!("given a {found}"))
        .label(declared, "the parameter")
        .help(if is_type {
            format!("write `type {name} = …`")
        } else {
            format!("write `{name} = …`")
        })
}

/// Builds the error for an `interface` argument of an `include`, which is not supported.
pub fn interface_argument(span: Span, name: &str) -> Diagnostic {
    let title = "an `interface` argument has no meaning";
    Diagnostic::error(codes::INCLUDE_ARGUMENT, span, title)
        .here("an include cannot rename headers")
        .help(format!(
            "give the message a header parameter in the included file, and write `{name} = …`"
        ))
}

/// Builds the error for a type argument that is not the name of a constructor with the `arity` of
/// its parameter.
pub fn argument_of_wrong_arity(span: Span, arity: usize) -> Diagnostic {
    let title = "this type does not take the same type arguments as the parameter";
    let types = if arity == 1 { "a type".to_owned() } else { format!("{arity} types") };
    Diagnostic::error(codes::INCLUDE_ARGUMENT, span, title)
        .here(format!("must be the name of a type that takes {types}"))
        .help("write the name alone, as in `type T = List`")
}

/// Builds the warning for an `include` argument that matches no parameter of the included file.
pub fn unknown_argument(span: Span, name: &str, similar: Option<&str>) -> Diagnostic {
    let title = format!("the included file has no parameter `{name}`");
    let found = Diagnostic::warning(codes::UNKNOWN_ARGUMENT, span, title).here("has no effect");
    match similar {
        Some(similar) => found.did_you_mean(similar),
        None => found.help("remove the argument"),
    }
}

/// Builds the warning for passing a plain function for a parameter that is an equality decider.
pub fn function_as_decider(span: Span, ty: &str) -> Diagnostic {
    let title = "this function is used as an equality decider";
    Diagnostic::warning(codes::DECIDER_EXPECTED, span, title)
        .here(format!("the parameter is a `{ty}`"))
        .help(
            "give a decider, such as `(op =)`, unless the function holds exactly for equal values",
        )
}

/// Returns the help text that shows how to add an argument for the first of the `missing`
/// parameters to an `include`.
fn missing_argument_help(missing: &[SmolStr]) -> String {
    let first = missing.first().expect("an argument is missing");
    format!("add `where {first} = …` to the `include`, or `and {first} = …` after other arguments")
}
