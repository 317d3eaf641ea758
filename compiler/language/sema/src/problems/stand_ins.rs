//! Diagnostics for a text that wants to send an input of an included text, as the stand-in for a
//! database does. Only a declaration with the header of that input is the same message.

use evc_base::{Diagnostic, Span, codes};

use crate::hir::{Hir, Message};

/// A sending component of an input of an included text, if that input can be declared again.
pub fn included_input_is_never_sent(
    hir: &Hir,
    span: Span,
    used: &str,
    input: &Message,
) -> Option<Diagnostic> {
    let name = &input.name;
    let declaration = redeclaration(hir, input)?;
    let title = format!("`{used}` does not exist: an input is never sent by the system");
    let diagnostic = Diagnostic::error(codes::INPUT_IS_NEVER_SENT, span, title)
        .here("cannot be sent")
        .label(input.span, format!("`{name}` is an input"))
        .help(format!("use `{name}'send` after this declaration with its header: {declaration}"));
    Some(diagnostic)
}

/// An internal message that nobody receives, because only its name is that of an included input.
pub fn namesake_is_never_received(
    hir: &Hir,
    message: &Message,
    input: &Message,
) -> Option<Diagnostic> {
    let declaration = redeclaration(hir, input)?;
    let title = format!("the internal message `{}` is never received", message.name);
    let diagnostic = Diagnostic::warning(codes::NEVER_RECEIVED, message.span, title)
        .here("no class in `main` handles it")
        .label(input.span, "this input has the same name, but another header")
        .help(format!("to send that input, give the declaration its header: {declaration}"));
    Some(diagnostic)
}

/// Returns a declaration such as ``` internal loaded, ``loaded`` : r_Move ```, for the input
/// `loaded` of the include `r`. There is none if the header is computed.
fn redeclaration(hir: &Hir, input: &Message) -> Option<String> {
    let include = &hir[input.include?];
    let header = input.header.literal()?.join(" ");
    // The including text knows the types of an included one only with its name in front.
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
