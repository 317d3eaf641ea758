//! Finds the conditions that decide what a step does.
//!
//! The actions of a system are instrumented: after each condition, they send a *mark*, a message
//! that says whether the condition holds. Any engine then evaluates the conditions where the
//! specification does. The marks are removed from a step's effects before the effects are used.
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

/// The maximum length of a condition that is shown as it is written.
const TEXT_MAX: usize = 60;

/// A system that is instrumented to report its conditions, with the text of each condition.
pub struct Conditions {
    /// The system that sends marks.
    pub system: System,
    /// The number of messages of the specification. Messages from this index on are marks.
    messages: u32,
    /// For each mark, the condition: its name, or its text.
    texts: Vec<String>,
}

impl Conditions {
    /// Copies `system`, and instruments its root machine to send a mark after each condition.
    pub fn instrument(system: &System, sources: &SourceMap) -> Self {
        let mut marked = system.clone();
        let messages = system.messages.len() as u32;
        let root = marked.machines.get_mut(system.root.index()).expect("a system has its root");
        let mut marker = Marker { messages, sources, texts: Vec::new() };
        for action in &mut root.actions {
            marker.instrument_action(action);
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

    /// If `message` is a mark, returns the mark's index and whether its condition holds.
    pub fn as_mark(&self, message: &Message) -> Option<(u32, bool)> {
        let mark = message.index?.checked_sub(self.messages)?;
        Some((mark, message.body == Value::Bool(true)))
    }

    /// Returns the name or source text of the condition that `mark` reports.
    pub fn condition_text(&self, mark: u32) -> &str {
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
    fn instrument_action(&mut self, action: &mut Action) {
        let names: Vec<_> = action.locals.iter().map(|local| (&local.name, &local.ty)).collect();
        let name = |id: LocalId| {
            let (name, ty) = names.get(id.index())?;
            (**ty == Ty::Bool).then(|| name.to_string())
        };
        self.instrument_block(&mut action.body, &name);
    }

    /// Inserts marks after the Boolean `let`s of `block`, and at the start of the branches of its
    /// `if`s. `name` returns the name of a Boolean local.
    fn instrument_block(
        &mut self,
        block: &mut Vec<Stmt>,
        name: &dyn Fn(LocalId) -> Option<String>,
    ) {
        for mut stmt in std::mem::take(block) {
            let span = stmt.span;
            let mut after = Vec::new();
            match &mut stmt.kind {
                StmtKind::Let(Pat::Local(id), value) => match name(*id) {
                    Some(name) if name == ANONYMOUS => {
                        let local = Expr::new(ExprKind::Local(*id), Ty::Bool, span);
                        let yes = self.marks_for_outcome(value, true);
                        let no = self.marks_for_outcome(value, false);
                        after = if_statement(&local, yes, no);
                    }
                    Some(name) if self.is_worth_reporting(value) => {
                        after.push(self.mark_statement(name, ExprKind::Local(*id), span));
                    }
                    _ => {}
                },
                StmtKind::If(condition, yes, no) => {
                    self.instrument_block(yes, name);
                    self.instrument_block(no, name);
                    yes.splice(..0, self.marks_for_outcome(condition, true));
                    no.splice(..0, self.marks_for_outcome(condition, false));
                }
                StmtKind::Case(_, arms) => {
                    for (_, arm) in arms.iter_mut() {
                        self.instrument_block(arm, name);
                    }
                }
                _ => {}
            }
            block.push(stmt);
            block.extend(after);
        }
    }

    /// Returns the statements that send marks when `condition` evaluates to `value`: either the
    /// condition's own mark, or the marks of the operands that decide it.
    fn marks_for_outcome(&mut self, condition: &Expr, value: bool) -> Vec<Stmt> {
        if let Some(text) = self.short_source_text(condition) {
            let holds = value == (condition.origin == Origin::Written);
            return vec![self.mark_statement(text, ExprKind::Bool(holds), condition.span)];
        }
        match (&condition.kind, value) {
            (ExprKind::Unary(Unary::Not, inner), _) => self.marks_for_outcome(inner, !value),
            (ExprKind::And(first, second), true) | (ExprKind::Or(first, second), false) => {
                let mut marks = self.marks_for_outcome(first, value);
                marks.extend(self.marks_for_outcome(second, value));
                marks
            }
            (ExprKind::And(first, second), false) => if_statement(
                first,
                self.marks_for_outcome(second, false),
                self.marks_for_outcome(first, false),
            ),
            (ExprKind::Or(first, second), true) => if_statement(
                first,
                self.marks_for_outcome(first, true),
                self.marks_for_outcome(second, true),
            ),
            _ => Vec::new(),
        }
    }

    /// Returns a statement that sends the mark for the condition `text` with the value `holds`.
    /// Registers the condition if it is new.
    fn mark_statement(&mut self, text: String, holds: ExprKind, span: Span) -> Stmt {
        let known = self.texts.iter().position(|other| *other == text);
        let number = known.unwrap_or(self.texts.len());
        self.texts.extend(known.is_none().then_some(text));
        self.send_mark_statement(number as u32, holds, span)
    }

    /// Builds the statement that sends the mark with index `mark` to the process's own location.
    fn send_mark_statement(&self, mark: u32, holds: ExprKind, span: Span) -> Stmt {
        let kind = StmtKind::Send {
            delay: None,
            to: Expr::new(ExprKind::SelfLoc, Ty::Loc, span),
            message: MessageId(self.messages + mark),
            body: Expr::new(holds, Ty::Bool, span),
            signed: false,
        };
        Stmt { kind, span }
    }

    /// Returns whether `condition` is worth reporting: it is neither atomic nor from the library.
    fn is_worth_reporting(&self, condition: &Expr) -> bool {
        let inner = match &condition.kind {
            ExprKind::Unary(Unary::Not, inner) => inner,
            _ => condition,
        };
        !inner.is_atomic() && !self.sources.is_library(condition.span)
    }

    /// Returns the source text from which `condition` or its negation was compiled, if that text is
    /// short and worth reporting.
    fn short_source_text(&self, condition: &Expr) -> Option<String> {
        if condition.origin == Origin::Derived || !self.is_worth_reporting(condition) {
            return None;
        }
        let text = self.sources.quote(condition.span);
        let text = text.split_whitespace().collect::<Vec<_>>().join(" ");
        (!text.is_empty() && text.len() <= TEXT_MAX).then_some(text)
    }
}

/// Builds the statement `if condition then yes else no`, or nothing if both branches are empty.
fn if_statement(condition: &Expr, yes: Vec<Stmt>, no: Vec<Stmt>) -> Vec<Stmt> {
    if yes.is_empty() && no.is_empty() {
        return Vec::new();
    }
    vec![Stmt { kind: StmtKind::If(condition.clone(), yes, no), span: condition.span }]
}
