//! The actions, messages and handlers that a verification has not reached, as text and as JSON.

use evc_base::join_with_and;
use evc_hir::{Direction, MessageId};
use evc_reference::handlers::Handler;
use evc_search::Faults;
use serde::Serialize;

use super::case::Case;

/// The maximum number of names of one kind that the text lists.
const NAMED_MAX: usize = 6;

/// The `unreached` field of a search's JSON report.
#[derive(Serialize)]
pub(super) struct Member<'a> {
    /// Whether it is certain that no run reaches the listed items.
    certain: bool,
    actions: Vec<String>,
    messages: Vec<String>,
    handlers: Vec<NamedHandler<'a>>,
}

#[derive(Serialize)]
struct NamedHandler<'a> {
    process: &'a str,
    on: &'a str,
}

impl Case {
    /// Returns the actions, messages and handlers that the search did not reach, or `None` if there
    /// are none.
    pub(super) fn unreached_items(&self) -> Option<Member<'_>> {
        let unreached = &self.findings.unreached;
        let hir = self.reference.hir();
        let (actions, messages): (Vec<MessageId>, Vec<MessageId>) =
            unreached.messages.iter().partition(|id| hir[**id].direction == Direction::Action);
        let name = |id| hir.message_name(id);
        let handlers = unreached.handlers.iter();
        (!unreached.messages.is_empty() || !unreached.handlers.is_empty()).then(|| Member {
            certain: unreached.is_certain,
            actions: actions.into_iter().map(name).collect(),
            messages: messages.into_iter().map(name).collect(),
            handlers: handlers
                .map(|it| NamedHandler { process: &it.process, on: &it.class })
                .collect(),
        })
    }

    /// Returns the report line that names the unreached actions, messages and handlers, or an empty
    /// string. A handler is omitted if all its messages are already named.
    pub(super) fn unreached_line(&self) -> String {
        let Some(Member { certain, actions, messages, .. }) = self.unreached_items() else {
            return String::new();
        };
        let unreached = &self.findings.unreached;
        let is_implied =
            |handler: &&Handler| handler.messages.iter().all(|it| unreached.messages.contains(it));
        let handlers = unreached.handlers.iter().filter(|handler| !is_implied(handler));
        let handlers: Vec<_> =
            handlers.map(|it| format!("`on {}` of `{}`", it.class, it.process)).collect();
        let may_fault = self.scope.bounds.faults == Faults::Allowed
            && !(actions.is_empty() && handlers.is_empty());
        let quoted = |names: Vec<String>| names.iter().map(|name| format!("`{name}`")).collect();
        let kinds =
            [("action", quoted(actions)), ("message", quoted(messages)), ("handler", handlers)];
        let kinds = kinds.into_iter().filter(|(_, names)| !names.is_empty());
        let parts: Vec<String> =
            kinds.map(|(kind, names)| list_names_of_kind(kind, names)).collect();
        let extent = if certain { "never happens" } else { "not seen in this search" };
        let but = if may_fault { " (not counting steps with a run-time error)" } else { "" };
        format!("{extent}: {}{but}\n", parts.join("; "))
    }
}

/// Lists `names` of one `kind`, as in "the actions `a` and `b`". A long list ends with a count such
/// as `3 more`.
fn list_names_of_kind(kind: &str, mut names: Vec<String>) -> String {
    let plural = if names.len() == 1 { "" } else { "s" };
    if names.len() > NAMED_MAX {
        let others = names.split_off(NAMED_MAX - 1);
        names.push(format!("{} more", others.len()));
    }
    format!("the {kind}{plural} {}", join_with_and(&names))
}
