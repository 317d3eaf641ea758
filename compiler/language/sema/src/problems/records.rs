//! Diagnostics about records and generators.

use evc_base::{Diagnostic, Span, codes, quoted_list};
use evc_syntax::ast::Name;
use smol_str::SmolStr;

use super::quoted_alternatives;

/// Builds the error for a field that the type `record` does not have.
pub fn unknown_field(
    name: &Name,
    record: &str,
    fields: &[SmolStr],
    similar: Option<&SmolStr>,
) -> Diagnostic {
    let title = format!("`{record}` has no field `{}`", name.text);
    let found = Diagnostic::error(codes::UNKNOWN_FIELD, name.span, title).here("unknown field");
    let difference = name.text.split_once('-').filter(|(left, _)| fields.iter().any(|f| f == left));
    match (difference, similar) {
        (Some((left, right)), _) => found
            .note("`-` can be a part of a name")
            .help(format!("put blanks around the `-` that follows `{left}`, to subtract"))
            .instead(format!("{left} - {right}")),
        (None, Some(similar)) => found.did_you_mean(similar),
        (None, None) => found.help(format!("its fields are {}", quoted_list(fields))),
    }
}

/// Builds the error for a field that no record type has.
pub fn field_of_no_record(name: &Name, similar: Option<&SmolStr>) -> Diagnostic {
    let title = format!("no record has a field `{}`", name.text);
    let found = Diagnostic::error(codes::UNKNOWN_FIELD, name.span, title).here("unknown field");
    match similar {
        Some(similar) => found.did_you_mean(similar),
        None => found.help(format!("declare it above, as in `type R = {{{} : Int}}`", name.text)),
    }
}

/// Returns the note that explains that the dot before `name` is list cons and not a field access.
pub fn dot_is_cons_note(name: &str) -> String {
    format!("`.` puts an element before a list, unless a record type has the field `{name}`")
}

/// Builds the error for a record literal whose fields match no declared record type.
pub fn no_record_type(span: Span, names: &[&str]) -> Diagnostic {
    let fields: Vec<String> = names.iter().map(|name| format!("{name} : …")).collect();
    Diagnostic::error(codes::UNKNOWN_FIELD, span, "no record type has these fields")
        .here("the type of a record must be declared above its use")
        .help(format!("declare `type R = {{{}}}`", fields.join("; ")))
}

/// Builds the error for a record literal that lacks the `missing` fields of its type.
pub fn missing_fields(span: Span, record: &str, missing: &[&SmolStr]) -> Diagnostic {
    let noun = if missing.len() == 1 { "field" } else { "fields" };
    let title = format!("this `{record}` lacks the {noun} {}", quoted_list(missing));
    let added: Vec<String> = missing.iter().map(|field| format!("{field} := …")).collect();
    Diagnostic::error(codes::MISSING_FIELD, span, title)
        .here("a record needs every field of its type")
        .help(format!("add `{}`, or update another record: `{{r with …}}`", added.join("; ")))
}

/// Builds the error for a record type that lists the fields of an earlier record type in another
/// order.
pub fn conflicting_field_order(span: Span, first: Span, order: &[SmolStr]) -> Diagnostic {
    Diagnostic::error(codes::FIELD_ORDER, span, "these fields are written in two orders")
        .label(first, "first written here")
        .note("the order of fields is a part of the type: it is their order in messages")
        .help(format!("write them in the order `{}`", order.join("; ")))
}

/// Builds the error for accessing a field of a value that is not a record. The caller adds the help
/// text.
pub fn not_a_record(span: Span, found: &str, field: &Name) -> Diagnostic {
    let title = format!("`{found}` is not a record, so it has no field `{}`", field.text);
    Diagnostic::error(codes::UNKNOWN_FIELD, span, title)
        .here(format!("this is `{found}`"))
        .expected(format!("a record with a field `{}`", field.text), format!("`{found}`"))
}

/// Builds the error for accessing `field` of a value whose record type cannot be inferred. `having`
/// lists the record types with that field.
pub fn undetermined_record_type(span: Span, field: &str, having: &[String]) -> Diagnostic {
    let first = having.first().map_or("R", String::as_str);
    let note = match having {
        [_] => format!("`{first}` has the field `{field}`, but lacks another field that is used"),
        _ => format!("the field `{field}` may belong to {}", quoted_alternatives(having)),
    };
    Diagnostic::error(codes::UNSOLVED_TYPE, span, "the type of this record is not known")
        .here("nothing in its declaration says which record it is")
        .note(note)
        .help(format!("write the type where its variable is bound, as in `(r : {first})`"))
}

/// Builds the error for a generator whose collection has a type that cannot be inferred.
pub fn undetermined_collection_type(span: Span) -> Diagnostic {
    Diagnostic::error(codes::UNSOLVED_TYPE, span, "the type of this collection is not known")
        .here("it may be a list, a bag, a set, a map or an option")
        .help("write the type where its variable is bound, as in `(xs : Int List)`")
}

/// Builds the error for a generator over a value that is not a collection.
pub fn not_a_collection(span: Span, found: &str) -> Diagnostic {
    let help = match found {
        "Int" => "write `from-upto 0 n` for the numbers from 0 to n - 1",
        "Type" => "a proposition can quantify over a type: `forall x : T. …`",
        _ => "write a collection after `in`; for one value, write `[value]`",
    };
    Diagnostic::error(codes::NOT_A_COLLECTION, span, "this is not a collection")
        .here(format!("this is `{found}`"))
        .expected("a list, bag, set, map or `T + Unit`", format!("`{found}`"))
        .help(help)
}

/// Builds the error for a list comprehension whose generator iterates over a bag, which has no
/// order.
pub fn list_from_bag(span: Span) -> Diagnostic {
    Diagnostic::error(codes::NOT_A_COLLECTION, span, "a list cannot be made from a bag")
        .here("a bag has no order")
        .help("collect a bag, `{e | …}`, or a set, `{| e | … |}`")
}

/// Builds the error for a record literal whose first field is followed by `sign` (`=` or `:`), or
/// by nothing, instead of `:=`.
pub fn field_without_assignment(name: &Name, sign: Option<&str>) -> Diagnostic {
    let field = &name.text;
    let (here, help) = match sign {
        Some(sign) => (
            format!("with `{sign}`, this is an element of a bag"),
            format!("write `{{{field} := …; …}}`"),
        ),
        None => (
            "without any `:=`, this is a bag".to_owned(),
            format!("write `{{{field} := {field}; …}}`"),
        ),
    };
    Diagnostic::error(codes::SYNTAX, name.span, "a field of a record gets its value with `:=`")
        .here(here)
        .help(help)
}

/// Builds the error for a record literal preceded by a type name, as in `R {a := 1}`.
pub fn record_with_name(name: &Name) -> Diagnostic {
    Diagnostic::error(codes::SYNTAX, name.span, "a record is written without the name of its type")
        .here("its fields say which type it has")
        .help(format!("remove `{}`", name.text))
        .instead("")
}

/// Builds the error for selecting a tuple component by number, as in `pair.1`.
pub fn numbered_tuple_access(span: Span) -> Diagnostic {
    Diagnostic::error(codes::TYPE_MISMATCH, span, "the components of a tuple have no numbers")
        .here("`.` puts an element before a list")
        .help("write `fst p` or `snd p`, or take the tuple apart: `let (a, b) = p in …`")
}
