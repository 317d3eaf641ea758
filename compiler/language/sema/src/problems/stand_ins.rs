//! Diagnostics for a specification that tries to send an input of an included file, as the stand-in
//! for a database does. It must declare a message with that input's header, since only then are the
//! two the same message.

use evc_base::{Diagnostic, Span, codes};

use crate::hir::{Hir, Message};

/// Builds the error for sending `input`, an input of an included file, and suggests the declaration
/// that allows it. Returns `None` if the input cannot be redeclared.
pub fn included_input_is_never_sent(
    hir: &Hir,
    span: Span,
    used: &str,
    input: &Message,
) -> Option<Diagnostic> {
    let name = &input.name;
    let declaration = format_redeclaration(hir, input)?;
    let title = format!("`{used}` does not exist: an input is never sent by the system");
    let diagnostic = Diagnostic::error(codes::INPUT_IS_NEVER_SENT, span, title)
        .here("cannot be sent")
        .label(input.span, format!("`{name}` is an input"))
        .help(format!(
            "to send it with `{name}'send`, first declare a message with the same header: \
             {declaration}"
        ));
    Some(diagnostic)
}

/// Builds the warning for an internal `message` that is never received because it has the name, but
/// not the header, of the included `input`. Returns `None` if the input cannot be redeclared.
pub fn namesake_is_never_received(
    hir: &Hir,
    message: &Message,
    input: &Message,
) -> Option<Diagnostic> {
    let declaration = format_redeclaration(hir, input)?;
    let title = format!("the internal message `{}` is never received", message.name);
    let diagnostic = Diagnostic::warning(codes::NEVER_RECEIVED, message.span, title)
        .here("no class in `main` handles it")
        .label(input.span, "this input has the same name, but another header")
        .help(format!(
            "to send that input, declare this message with the input's header: {declaration}"
        ));
    Some(diagnostic)
}

/// Returns a declaration such as ``` internal loaded, ``loaded`` : r_Move ```, for the input
/// `loaded` of the include `r`. There is none if the header is computed.
fn format_redeclaration(hir: &Hir, input: &Message) -> Option<String> {
    let include = &hir[input.include?];
    let header = input.header.literal()?.join(" ");
    // The including file can refer to the types of an included file only by their prefixed names.
    let declaring_include = |name: &str| {
        let is_beside_input =
            |declared: &str, span: Span| declared == name && span.file == input.span.file;
        let own_abbreviation =
            hir.abbreviations.iter().any(|it| is_beside_input(&it.name, it.span));
        if own_abbreviation || hir.type_defs.iter().any(|it| is_beside_input(&it.name, it.span)) {
            return Some(include);
        }
        let nested = hir.abbreviations.iter().filter(|it| it.name == name);
        nested.filter_map(|it| Some(&hir[it.include?])).find(|it| it.parent == input.include)
    };
    let is_in_name = |sign: char| sign.is_alphanumeric() || "_'".contains(sign);
    let mut ty = String::new();
    for piece in hir.types.show(input.ty).split_inclusive(|sign| !is_in_name(sign)) {
        if let Some(include) = declaring_include(piece.trim_end_matches(|sign| !is_in_name(sign))) {
            ty += &format!("{}_", include.name);
        }
        ty += piece;
    }
    Some(format!("internal {}, ``{header}`` : {ty}", input.name))
}
