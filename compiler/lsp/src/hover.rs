//! Hover texts: the meaning of a name, in Markdown.

use evc_base::Span;
use evc_driver::Analysis;
use evc_hir::{Component, DefKind, Direction, Header, MessageId, Referent, Use};

use crate::documents::Checked;
use crate::names::declared_types;
use crate::source;

/// The description of a name.
pub struct Hover {
    /// The place of the name.
    pub span: Span,
    /// Its type, its kind, its documentation and further facts.
    pub markdown: String,
}

/// The description of the name at a place.
pub fn hover(checked: &Checked, offset: u32) -> Option<Hover> {
    let found = checked.names().at(checked.file(), offset)?;
    let analysis = &checked.analysis;
    let name = analysis.sources.text(found.span);
    let mut parts = vec![code(&summary(analysis, found, name)?)];
    if let Referent::Message(id, component) = found.referent {
        parts.extend(component.map(|component| explanation(component).to_owned()));
        parts.push(header(analysis, id));
    }
    if let Some(place) = found.place {
        let declared = source::declaration(&analysis.sources, place);
        let doc = declared.and_then(|declared| declared.item.doc);
        parts.extend(doc.map(|doc| unindented(&doc)).filter(|doc| !doc.is_empty()));
        let is_claim = matches!(found.referent, Referent::Property | Referent::Def(_));
        if is_claim && analysis.is_sound() {
            let statement = evc_hir::semantics::statement(&analysis.program, &analysis.hir, place);
            parts.extend(statement.map(|text| format!("It states:\n\n{}", code(text.trim_end()))));
        }
    }
    Some(Hover { span: found.span, markdown: parts.join("\n\n") })
}

fn code(text: &str) -> String {
    format!("```evml\n{text}\n```")
}

/// A documentation comment without the indentation of its lines.
pub fn unindented(doc: &str) -> String {
    let lines: Vec<_> = doc.trim().lines().map(str::trim).collect();
    lines.join("\n")
}

/// A name with its type, in the syntax of its declaration.
fn summary(analysis: &Analysis, found: &Use, name: &str) -> Option<String> {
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
            Some(format!("{} {name} : {}", word(message.direction), show(message.ty)))
        }
        Referent::Message(_, Some(_)) | Referent::Constructor(_) | Referent::Operation => {
            let known = here.clone().map(|ty| format!("{name} : {ty}"));
            known.or_else(|| written(analysis, found))
        }
        Referent::Type | Referent::Property | Referent::Argument | Referent::Unread => {
            written(analysis, found)
        }
        Referent::Include
            if hir.refinements.iter().any(|refinement| refinement.span == found.span) =>
        {
            Some(format!("refines {name}"))
        }
        Referent::Include => Some(format!("include {name}")),
    }?;
    // A general function: shows its general type, and its type at this place.
    Some(match here {
        Some(here) if general.is_some_and(|general| general != here) => {
            format!("{text}\n(* here : {here} *)")
        }
        _ => text,
    })
}

/// The declaration as written.
fn written(analysis: &Analysis, found: &Use) -> Option<String> {
    Some(source::declaration(&analysis.sources, found.place?)?.head)
}

fn word(direction: Direction) -> &'static str {
    match direction {
        Direction::Input => "input",
        Direction::Internal => "internal",
        Direction::Output => "output",
        Direction::Action => "action",
    }
}

/// The direction of a message, and its header.
fn header(analysis: &Analysis, id: MessageId) -> String {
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

/// A description of a component of a message.
pub fn explanation(component: Component) -> &'static str {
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
