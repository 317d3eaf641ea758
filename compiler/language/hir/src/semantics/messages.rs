//! Statements about the messages of a specification (`declarations.md` of the manual).

use super::Semantics;
use super::dependencies::Dependencies;
use super::statement::{Statement, after};
use crate::{Direction, Fairness, Header, Message, MessageId};

impl Semantics<'_> {
    /// The statements that say who can send each message, and the two general assumptions: a
    /// message that only processes send was sent by a process, and every message sent is delivered.
    pub(super) fn messages(&self) -> Vec<Statement> {
        let mut found: Vec<_> = self.hir.messages.iter().map(|each| self.message(each)).collect();
        let all = self.hir.messages.iter().enumerate();
        let actions = all.filter(|(_, each)| each.direction == Direction::Action);
        found.extend(actions.map(|(at, _)| self.enabling(MessageId(at as u32))));
        let Some(main) = &self.hir.main else { return found };
        let depends = Dependencies::of(self.hir, [main]).at_events();
        let sent =
            |each: &&Message| matches!(each.direction, Direction::Internal | Direction::Output);
        let sent: Vec<_> = self.hir.messages.iter().filter(sent).map(header).collect();
        if !sent.is_empty() {
            found.push(self.constraint(&depends, &sent));
        }
        found.push(self.delivery(&depends));
        found
    }

    fn message(&self, message: &Message) -> Statement {
        let (word, sender) = match message.direction {
            Direction::Input => {
                ("input", "the environment sends it: its receipt needs no cause in the system")
            }
            Direction::Internal => {
                ("internal", "only the system sends it: main produced it at an earlier event")
            }
            Direction::Action => ("action", "it has no sender: a process takes it by itself"),
            Direction::Output => (
                "output",
                "only the system sends it, to the environment: main produced it at an earlier event",
            ),
        };
        let ty = self.hir.types.show(message.ty);
        let mut statement = Statement::new(format!("message {} [{word}]", message.name));
        statement.line(&format!("header {}", header(message)));
        statement.line(&format!("body {ty}"));
        statement.line(sender);
        if let Some(fairness) = message.fairness {
            statement.line(match fairness {
                Fairness::Weak => "if it stays enabled, it happens in the end",
                Fairness::Strong => "if it is enabled again and again, it happens in the end",
            });
        }
        statement
    }

    /// The axiom of an action: it happens only with a value of a class after `from`.
    fn enabling(&self, id: MessageId) -> Statement {
        let message = &self.hir[id];
        let name = self.name(message.include, &format!("{}-enabled", message.name));
        let mut statement = Statement::new(format!("assumption {name}"));
        let enables = self.hir.enables.iter().filter(|enable| enable.action == id);
        let classes = enables.clone().map(|enable| &enable.class);
        let depends = Dependencies::of(self.hir, classes).at_events();
        self.context(&mut statement, &depends, "forall");
        statement.line("forall e : Event.");
        statement.line(&format!("forall v : {}.", self.hir.types.show(message.ty)));
        let enabled = enables.enumerate().map(|(at, enable)| {
            let word = if at == 0 { "(" } else { "\\/ (" };
            after(word, &format!("{}) observes v @ e", enable.text))
        });
        let enabled = enabled.collect::<Vec<_>>().join("\n");
        let enabled = if enabled.is_empty() { "false" } else { &enabled };
        statement.implication(&[format!("{}'base observes v @ e", message.name)], enabled);
        statement
    }

    fn constraint(&self, depends: &Dependencies, sent: &[String]) -> Statement {
        let name = self.name(None, "message-constraint");
        let mut statement = Statement::new(format!("assumption {name}"));
        self.context(&mut statement, depends, "forall");
        statement.line("forall e : Event.");
        let among = format!("header e is one of {}", sent.join(", "));
        let cause = "exists e' : Event. exists d : Int.\n   \
                     e' before e /\\ main observes (d, location e, message e) @ e'";
        statement.implication(&[among], cause);
        statement
    }

    fn delivery(&self, depends: &Dependencies) -> Statement {
        let name = self.name(None, "messages-delivered");
        let mut statement = Statement::new(format!("assumption {name}"));
        self.context(&mut statement, depends, "forall");
        statement.line("forall e : Event.");
        statement.line("forall d : Int. forall l : Loc. forall m : Msg.");
        let receipt = "exists e' : Event. e before e' /\\ location e' = l /\\ message e' = m";
        statement.implication(&["main observes (d, l, m) @ e".to_owned()], receipt);
        statement
    }
}

/// The header of a message as evml text.
fn header(message: &Message) -> String {
    match &message.header {
        Header::Literal(tokens) => format!("``{}``", tokens.join(" ")),
        Header::Computed(_) => format!("the header of `{}`", message.name),
    }
}
