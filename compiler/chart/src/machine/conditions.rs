//! Finds the conditions that decide what a step does.
//!
//! The actions of a system are extended: after each condition, they send a *mark* that says whether
//! it holds. So any engine evaluates the conditions where the specification does, and marks are
//! removed from the effects of a step before they are used.
//!
//! The compiler negates, splits and joins conditions. So a mark refers to the condition as it is
//! written. Whether that condition holds follows from the value and the [`Origin`] of the evaluated
//! expression.

use evc_base::{SourceMap, Span};
use evc_interp::Message;
use evc_ir::simplify::ANONYMOUS;
use evc_ir::{
    Action, Direction, Expr, ExprKind, Header, LocalId, MessageId, Origin, Pat, Stmt, StmtKind,
    System, Ty, Unary,
};
use evc_runtime::Value;
use smol_str::{SmolStr, format_smolstr};

/// The greatest length of a condition that is shown as it is written.
const TEXT_MAX: usize = 60;

/// The conditions of a system.
pub struct Conditions {
    /// The system that sends marks.
    pub system: System,
    /// The number of messages of the specification. Messages from this index on are marks.
    messages: u32,
    /// For each mark, the condition: its name, or its text.
    texts: Vec<String>,
}

impl Conditions {
    /// Extends the machine that is installed at locations.
    pub fn of(system: &System, sources: &SourceMap) -> Self {
        let mut marked = system.clone();
        let messages = system.messages.len() as u32;
        let root = marked.machines.get_mut(system.root.index()).expect("a system has its root");
        let mut marker = Marker { messages, sources, texts: Vec::new() };
        for action in &mut root.actions {
            marker.action(action);
        }
        let texts = marker.texts;
        for at in 0..texts.len() {
            marked.messages.push(evc_ir::Message {
                name: format_smolstr!("mark {at}"),
                direction: Direction::Output,
                header: Header::Literal(vec![SmolStr::new("evc"), format_smolstr!("mark {at}")]),
                ty: Ty::Bool,
                is_input: false,
                has_range: false,
                is_deadline: false,
                naturals: None,
                doc: None,
                span: system[system.root].placement.span,
            });
        }
        Self { system: marked, messages, texts }
    }

    /// The number of a mark, and whether its condition holds; `None` for other messages.
    pub fn mark(&self, message: &Message) -> Option<(u32, bool)> {
        let mark = message.index?.checked_sub(self.messages)?;
        Some((mark, message.body == Value::Bool(true)))
    }

    /// The condition of a mark.
    pub fn text(&self, mark: u32) -> &str {
        self.texts.get(mark as usize).expect("every mark has a condition")
    }
}

/// Adds marks to actions.
struct Marker<'a> {
    messages: u32,
    sources: &'a SourceMap,
    texts: Vec<String>,
}

impl Marker<'_> {
    fn action(&mut self, action: &mut Action) {
        let names: Vec<_> = action.locals.iter().map(|local| (&local.name, &local.ty)).collect();
        let name = |id: LocalId| {
            let (name, ty) = names.get(id.index())?;
            (**ty == Ty::Bool).then(|| name.to_string())
        };
        self.block(&mut action.body, &name);
    }

    fn block(&mut self, block: &mut Vec<Stmt>, name: &dyn Fn(LocalId) -> Option<String>) {
        for mut stmt in std::mem::take(block) {
            let span = stmt.span;
            let mut after = Vec::new();
            match &mut stmt.kind {
                StmtKind::Let(Pat::Local(id), value) => match name(*id) {
                    Some(name) if name == ANONYMOUS => {
                        let local = Expr::new(ExprKind::Local(*id), Ty::Bool, span);
                        let yes = self.reasons(value, true);
                        let no = self.reasons(value, false);
                        after = branches(&local, yes, no);
                    }
                    Some(name) if self.is_shown(value) => {
                        after.push(self.mark(name, ExprKind::Local(*id), span));
                    }
                    _ => {}
                },
                StmtKind::If(condition, yes, no) => {
                    self.block(yes, name);
                    self.block(no, name);
                    yes.splice(..0, self.reasons(condition, true));
                    no.splice(..0, self.reasons(condition, false));
                }
                StmtKind::Case(_, arms) => {
                    arms.iter_mut().for_each(|(_, arm)| self.block(arm, name));
                }
                _ => {}
            }
            block.push(stmt);
            block.extend(after);
        }
    }

    /// The marks to send when a condition evaluates to `value`: the condition's own mark, or the
    /// marks of the operands that decide it.
    fn reasons(&mut self, condition: &Expr, value: bool) -> Vec<Stmt> {
        if let Some(text) = self.text(condition) {
            let holds = value == (condition.origin == Origin::Written);
            return vec![self.mark(text, ExprKind::Bool(holds), condition.span)];
        }
        match (&condition.kind, value) {
            (ExprKind::Unary(Unary::Not, inner), _) => self.reasons(inner, !value),
            (ExprKind::And(first, second), true) | (ExprKind::Or(first, second), false) => {
                let mut marks = self.reasons(first, value);
                marks.extend(self.reasons(second, value));
                marks
            }
            (ExprKind::And(first, second), false) => {
                branches(first, self.reasons(second, false), self.reasons(first, false))
            }
            (ExprKind::Or(first, second), true) => {
                branches(first, self.reasons(first, true), self.reasons(second, true))
            }
            _ => Vec::new(),
        }
    }

    /// The mark of a condition.
    fn mark(&mut self, text: String, holds: ExprKind, span: Span) -> Stmt {
        let known = self.texts.iter().position(|other| *other == text);
        let number = known.unwrap_or(self.texts.len());
        self.texts.extend(known.is_none().then_some(text));
        self.send(number as u32, holds, span)
    }

    fn send(&self, mark: u32, holds: ExprKind, span: Span) -> Stmt {
        let kind = StmtKind::Send {
            delay: None,
            to: Expr::new(ExprKind::SelfLoc, Ty::Loc, span),
            message: MessageId(self.messages + mark),
            body: Expr::new(holds, Ty::Bool, span),
            signed: false,
        };
        Stmt { kind, span }
    }

    /// Whether a condition adds information (it is not atomic), and is not from the library.
    fn is_shown(&self, condition: &Expr) -> bool {
        let inner = match &condition.kind {
            ExprKind::Unary(Unary::Not, inner) => inner,
            _ => condition,
        };
        !inner.is_atomic() && !self.sources.is_library(condition.span)
    }

    /// The text of a condition or of its negation, if it is short and has no name of its own.
    fn text(&self, condition: &Expr) -> Option<String> {
        if condition.origin == Origin::Derived || !self.is_shown(condition) {
            return None;
        }
        let text = self.sources.quote(condition.span);
        let text = text.split_whitespace().collect::<Vec<_>>().join(" ");
        (!text.is_empty() && text.len() <= TEXT_MAX).then_some(text)
    }
}

/// A conditional, unless both of its branches are empty.
fn branches(condition: &Expr, yes: Vec<Stmt>, no: Vec<Stmt>) -> Vec<Stmt> {
    if yes.is_empty() && no.is_empty() {
        return Vec::new();
    }
    vec![Stmt { kind: StmtKind::If(condition.clone(), yes, no), span: condition.span }]
}
