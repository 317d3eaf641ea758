//! The rules for which differences between two listings can break a program.

use crate::listing::{Declaration, Kind, Listing};

/// One message for each change that can break a program written for the release.
pub fn breaks(released: &Listing, today: &Listing) -> Vec<String> {
    let mut found = Vec::new();
    // A removed item is reported once, without its members and implementations.
    let mut removed: Vec<&str> = Vec::new();
    for (kind, subject, before) in released.lines() {
        if let Some(now) = today.get(kind, subject) {
            found.extend(change(kind, subject, before, now));
        } else if !removed.iter().any(|item| belongs_to(subject, item)) {
            found.extend(loss(kind, subject));
            if !matches!(kind, Kind::Exhaustive | Kind::Required | Kind::DynCompatible) {
                removed.push(subject);
            }
        }
    }
    for (kind, subject, _) in today.lines() {
        if !released.has(kind, subject) {
            found.extend(addition(kind, subject, released));
        }
    }
    found
}

/// Whether a subject is this item, one of its members, or one of its implementations.
fn belongs_to(subject: &str, item: &str) -> bool {
    subject.strip_prefix(item).is_some_and(|rest| rest.is_empty() || rest.starts_with([':', '<']))
}

/// The break, if a line that only the release has is one.
fn loss(kind: Kind, subject: &str) -> Option<String> {
    Some(match kind {
        Kind::Required => return None,
        Kind::Feature => format!("the feature `{subject}` is gone. Keep it, even without effect"),
        Kind::Module | Kind::Path => {
            format!("`{subject}` is gone. Restore it, or re-export it here if it has moved")
        }
        Kind::Struct
        | Kind::Enum
        | Kind::Trait
        | Kind::Type
        | Kind::Constant
        | Kind::Static
        | Kind::Function
        | Kind::TraitFunction
        | Kind::Variant
        | Kind::Field => format!("`{subject}` is gone or private. Restore it under this name"),
        Kind::Impl => format!(
            "`{subject}` no longer holds. Restore the implementation; for an auto trait such as \
             `Send`, change the field that lacks it"
        ),
        Kind::Exhaustive => format!(
            "`{subject}` has become non-exhaustive or has a private field, which breaks literals \
             and full patterns. Undo that, and put what is new into a new type"
        ),
        Kind::DynCompatible => format!(
            "`dyn {subject}` is no longer a type. Give the trait's new items `where Self: Sized`"
        ),
        Kind::ConstFunction => format!("`{subject}` is no longer a `const fn`. Make it one again"),
    })
}

/// The break, if the difference between two lines about one subject is one.
fn change(kind: Kind, subject: &str, before: &Declaration, now: &Declaration) -> Option<String> {
    let may_lose_bounds = matches!(kind, Kind::Struct | Kind::Enum | Kind::Function | Kind::Impl);
    let bounds_fit = if may_lose_bounds {
        now.bounds.is_subset(&before.bounds)
    } else {
        now.bounds == before.bounds
    };
    if now.signature == before.signature && bounds_fit {
        return None;
    }
    let shown = |declaration: &Declaration| match declaration.to_string().trim() {
        "" if kind == Kind::Path => subject.to_owned(),
        "" => "(no parameters or bounds)".to_owned(),
        text => text.to_owned(),
    };
    Some(format!(
        "`{subject}` has changed. Restore it, and give the new form another name\n  \
         released: {}\n  today:    {}",
        shown(before),
        shown(now)
    ))
}

/// The break, if a line that the release lacks is one.
fn addition(kind: Kind, subject: &str, released: &Listing) -> Option<String> {
    let (parent, name) = subject.rsplit_once("::")?;
    match kind {
        Kind::Variant if released.has(Kind::Exhaustive, parent) => Some(format!(
            "`{parent}` has the new variant `{name}`, which breaks a full `match`. Use a released \
             variant, or a new type"
        )),
        Kind::Field if released.has(Kind::Exhaustive, parent) => Some(format!(
            "`{parent}` has the new field `{name}`, which breaks literals and full patterns. Put \
             the field into a new type"
        )),
        Kind::Required if released.has(Kind::Trait, parent) => Some(format!(
            "`{parent}` requires `{name}`, which breaks its implementations. Give it a default"
        )),
        _ => None,
    }
}
