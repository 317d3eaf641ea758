//! Hover texts: the meaning of a name, in Markdown.

use evc_base::Span;
use evc_driver::Analysis;
use evc_hir::{Component, DefKind, Direction, Header, MessageId, Referent, Use};

use crate::documents::Checked;
use crate::names::declared_types;
use crate::source;

/// The description of a name.
pub struct Hover {
    /// The source location of the name.
    pub span: Span,
    /// Its type, its kind, its documentation and further facts.
    pub markdown: String,
}

/// Returns the hover text for the name at `offset`, if there is one.
pub fn hover_at(checked: &Checked, offset: u32) -> Option<Hover> {
    let found = checked.names().name_at(checked.file(), offset)?;
    let analysis = &checked.analysis;
    let name = analysis.sources.text(found.span);
    let mut parts = vec![evml_code_block(&declaration_summary(analysis, found, name)?)];
    if let Referent::Message(id, component) = found.referent {
        parts.extend(component.map(|component| describe_component(component).to_owned()));
        parts.push(describe_message_header(analysis, id));
    }
    if let Some(place) = found.place {
        let declared = source::enclosing_declaration(&analysis.sources, place);
        let doc = declared.and_then(|declared| declared.item.doc);
        parts.extend(doc.map(|doc| unindent_doc(&doc)).filter(|doc| !doc.is_empty()));
        let is_claim = matches!(found.referent, Referent::Property | Referent::Def(_));
        if is_claim && analysis.has_no_errors() {
            let statement =
                evc_hir::semantics::format_statement_at(&analysis.program, &analysis.hir, place);
            parts.extend(
                statement.map(|text| format!("It states:\n\n{}", evml_code_block(text.trim_end()))),
            );
        }
    }
    Some(Hover { span: found.span, markdown: parts.join("\n\n") })
}

fn evml_code_block(text: &str) -> String {
    format!("```evml\n{text}\n```")
}

/// Returns the doc comment `doc` with each line trimmed.
pub fn unindent_doc(doc: &str) -> String {
    let lines: Vec<_> = doc.trim().lines().map(str::trim).collect();
    lines.join("\n")
}

/// Returns `name` with its type in the syntax of its declaration, as in `parameter n : Int`.
fn declaration_summary(analysis: &Analysis, found: &Use, name: &str) -> Option<String> {
    let hir = &analysis.hir;
    let show = |ty| hir.types.show(ty);
    let here = found.ty.map(show);
    let general = found.place.and_then(|place| declared_types(analysis).remove(&place)).map(show);
    let ty = general.clone().or_else(|| here.clone());
    let typed = |word: &str| ty.as_ref().map(|ty| format!("{word}{name} : {ty}"));
    let text = match found.referent {
        Referent::Local(_) | Referent::Constant(_) | Referent::Overloaded | Referent::Builtin => {
            typed("")
        }
        Referent::Field => here.as_ref().map(|ty| format!("{name} : {ty}")),
        Referent::Param(_) => typed("parameter "),
        Referent::Def(id) => typed(match hir[id].kind {
            DefKind::Let | DefKind::Whole => "let ",
            DefKind::LetRec => "letrec ",
            DefKind::Class | DefKind::Single | DefKind::Main | DefKind::ProcessState => "class ",
            DefKind::Process => "process ",
            DefKind::ClassRec => "classrec ",
            DefKind::Argument => "parameter ",
        }),
        Referent::Message(id, None) => {
            let message = &hir[id];
            Some(format!("{} {name} : {}", direction_keyword(message.direction), show(message.ty)))
        }
        Referent::Message(_, Some(_)) | Referent::Constructor(_) | Referent::Operation => {
            let known = here.clone().map(|ty| format!("{name} : {ty}"));
            known.or_else(|| declaration_source(analysis, found))
        }
        Referent::Type | Referent::Property | Referent::Argument | Referent::Unread => {
            declaration_source(analysis, found)
        }
        Referent::Include
            if hir.refinements.iter().any(|refinement| refinement.span == found.span) =>
        {
            Some(format!("refines {name}"))
        }
        Referent::Include => Some(format!("include {name}")),
    }?;
    // For a polymorphic function, shows both its general type and its type at this use.
    Some(match here {
        Some(here) if general.is_some_and(|general| general != here) => {
            format!("{text}\n(* here : {here} *)")
        }
        _ => text,
    })
}

/// Returns the source text of the declaration that `found` refers to, without the body of a
/// definition.
fn declaration_source(analysis: &Analysis, found: &Use) -> Option<String> {
    Some(source::enclosing_declaration(&analysis.sources, found.place?)?.head)
}

fn direction_keyword(direction: Direction) -> &'static str {
    match direction {
        Direction::Input => "input",
        Direction::Internal => "internal",
        Direction::Output => "output",
        Direction::Action => "action",
    }
}

/// Returns a sentence that describes the header and the direction of the message `id`.
fn describe_message_header(analysis: &Analysis, id: MessageId) -> String {
    let message = &analysis.hir[id];
    let way = match message.direction {
        Direction::Input => "received from the environment",
        Direction::Internal => "sent between processes",
        Direction::Output => "sent to the environment",
        Direction::Action => "done by a process by itself",
    };
    match &message.header {
        Header::Literal(tokens) => format!("Header ``` ``{}`` ```, {way}.", tokens.join(" ")),
        Header::Computed(_) => format!("Its header depends on parameters; {way}."),
    }
}

/// Returns a one-sentence description of a message `component`, such as `'send`.
pub fn describe_component(component: Component) -> &'static str {
    match component {
        Component::Base => "The class of its bodies: produces the body at each receipt.",
        Component::Verify => "Like `'base`, but only for messages with a valid signature.",
        Component::Send => "An instruction to send it: location, body.",
        Component::SendAfter => {
            "An instruction to send it with a delay: delay in milliseconds, location, body."
        }
        Component::Broadcast => "Instructions to send it to a bag of locations.",
        Component::BroadcastAfter => {
            "Instructions to send it to a bag of locations with a delay: delay in milliseconds, \
             locations, body."
        }
        Component::Sign => "An instruction to send it signed: location, body.",
        Component::SignAll => "Instructions to send it signed to a bag of locations.",
    }
}
