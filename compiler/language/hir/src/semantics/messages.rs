//! Statements about the messages of a specification (`declarations.md` of the manual).

use super::Semantics;
use super::dependencies::Dependencies;
use super::statement::{Statement, prefix_aligned};
use crate::{Direction, Fairness, Header, Message, MessageId};

impl Semantics<'_> {
    /// Returns the statements that say who can send each message, followed by two general
    /// assumptions: a message that only processes send was sent by a process, and every message
    /// sent is delivered.
    pub(super) fn message_statements(&self) -> Vec<Statement> {
        let mut found: Vec<_> =
            self.hir.messages.iter().map(|each| self.message_statement(each)).collect();
        let all = self.hir.messages.iter().enumerate();
        let actions = all.filter(|(_, each)| each.direction == Direction::Action);
        found.extend(actions.map(|(at, _)| self.enabling_axiom(MessageId(at as u32))));
        let Some(main) = &self.hir.main else { return found };
        let depends = Dependencies::from_exprs(self.hir, [main]).with_events();
        let sent =
            |each: &&Message| matches!(each.direction, Direction::Internal | Direction::Output);
        let sent: Vec<_> = self.hir.messages.iter().filter(sent).map(format_header).collect();
        if !sent.is_empty() {
            found.push(self.message_constraint_axiom(&depends, &sent));
        }
        found.push(self.delivery_axiom(&depends));
        found
    }

    /// Returns the statement that gives the header, body type, sender and fairness of `message`.
    fn message_statement(&self, message: &Message) -> Statement {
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
        statement.push_lines(&format!("header {}", format_header(message)));
        statement.push_lines(&format!("body {ty}"));
        statement.push_lines(sender);
        if let Some(fairness) = message.fairness {
            statement.push_lines(match fairness {
                Fairness::Weak => "if it stays enabled, it happens in the end",
                Fairness::Strong => "if it is enabled again and again, it happens in the end",
            });
        }
        statement
    }

    /// Returns the axiom that the action `id` happens only with a value that one of its `enable`
    /// classes produces.
    fn enabling_axiom(&self, id: MessageId) -> Statement {
        let message = &self.hir[id];
        let name = self.qualified_name(message.include, &format!("{}-enabled", message.name));
        let mut statement = Statement::new(format!("assumption {name}"));
        let enables = self.hir.enables.iter().filter(|enable| enable.action == id);
        let classes = enables.clone().map(|enable| &enable.class);
        let depends = Dependencies::from_exprs(self.hir, classes).with_events();
        self.write_context(&mut statement, &depends, "forall");
        statement.push_lines("forall e : Event.");
        statement.push_lines(&format!("forall v : {}.", self.hir.types.show(message.ty)));
        let enabled = enables.enumerate().map(|(at, enable)| {
            let word = if at == 0 { "(" } else { "\\/ (" };
            prefix_aligned(word, &format!("{}) observes v @ e", enable.text))
        });
        let enabled = enabled.collect::<Vec<_>>().join("\n");
        let enabled = if enabled.is_empty() { "false" } else { &enabled };
        statement.push_implication(&[format!("{}'base observes v @ e", message.name)], enabled);
        statement
    }

    /// Returns the axiom that a message with one of the headers `sent` was produced by the main
    /// class at an earlier event.
    fn message_constraint_axiom(&self, depends: &Dependencies, sent: &[String]) -> Statement {
        let name = self.qualified_name(None, "message-constraint");
        let mut statement = Statement::new(format!("assumption {name}"));
        self.write_context(&mut statement, depends, "forall");
        statement.push_lines("forall e : Event.");
        let among = format!("header e is one of {}", sent.join(", "));
        let cause = "exists e' : Event. exists d : Int.\n   \
                     e' before e /\\ main observes (d, location e, message e) @ e'";
        statement.push_implication(&[among], cause);
        statement
    }

    /// Returns the axiom that every message that the main class sends is received.
    fn delivery_axiom(&self, depends: &Dependencies) -> Statement {
        let name = self.qualified_name(None, "messages-delivered");
        let mut statement = Statement::new(format!("assumption {name}"));
        self.write_context(&mut statement, depends, "forall");
        statement.push_lines("forall e : Event.");
        statement.push_lines("forall d : Int. forall l : Loc. forall m : Msg.");
        let receipt = "exists e' : Event. e before e' /\\ location e' = l /\\ message e' = m";
        statement.push_implication(&["main observes (d, l, m) @ e".to_owned()], receipt);
        statement
    }
}

/// Formats the header of `message` as evml text, or describes it in words if it is computed.
fn format_header(message: &Message) -> String {
    match &message.header {
        Header::Literal(tokens) => format!("``{}``", tokens.join(" ")),
        Header::Computed(_) => format!("the header of `{}`", message.name),
    }
}
