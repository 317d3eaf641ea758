//! Parses machines, actions and statements. Blocks are indented.

use super::{Parsed, Parser};
use crate::token::Token;
use crate::tree::{Action, Frame, Machine, Name, Node, Pat, Shape, Stmt, StmtKind, Trigger, Var};
use evc_ir::ty::Ty;

/// The statements of a block; `None` if any has an error.
type Block = Option<Vec<Stmt>>;

impl Parser<'_> {
    pub(super) fn machine(&mut self) -> Parsed<Machine> {
        let indent = self.indent;
        let head = self.whole(|own| {
            own.advance();
            let name = own.unique("the name of a machine")?;
            let vars = if own.eat("(") {
                own.bracket(")", |own| own.several(",", Self::variable))?
            } else {
                Vec::new()
            };
            let yields = if own.eat("yields") { Some(own.ty()?) } else { None };
            own.expect("where")?;
            let placement = own.expr()?;
            let groups = Vec::new();
            let actions = Vec::new();
            let frames = Vec::new();
            Ok(Machine { name, yields, placement, vars, groups, actions, frames })
        });
        let Ok(mut machine) = head else {
            self.skip(indent);
            return head;
        };
        let mut result = Ok(());
        while let Some(own) = self.line(Some(indent)) {
            if let Err(reported) = self.member(&mut machine) {
                self.skip(own);
                result = Err(reported);
            }
        }
        result.map(|()| machine)
    }

    /// A member of a machine. Errors in the body of an action do not make the action fail.
    fn member(&mut self, machine: &mut Machine) -> Parsed<()> {
        match self.peek() {
            Token::Word("variable") => {
                let var = self.whole(|own| {
                    own.advance();
                    let var = own.variable()?;
                    own.expect("=")?;
                    Ok(Var { init: Some(own.expr()?), ..var })
                })?;
                machine.vars.push(var);
            }
            Token::Word("group") => {
                let group = self.whole(|own| {
                    own.advance();
                    let name = own.unique("the name of a group")?;
                    own.expect("of")?;
                    if own.eat("nothing") {
                        return Ok((name, Vec::new()));
                    }
                    Ok((name, own.several(",", |own| own.unique("the name of a machine"))?))
                })?;
                machine.groups.push(group);
            }
            Token::Word("on" | "offering") => {
                let indent = self.indent;
                let mut action = self.whole(Self::action)?;
                action.body = self.block(indent);
                machine.actions.push(action);
            }
            Token::Word("only" | "nothing") => {
                let frame = self.whole(Self::frame)?;
                machine.frames.push(frame);
            }
            _ => {
                let what = "`variable`, `group`, `on`, `offering`, `only` or `nothing`";
                return self.whole(|own| own.expected(what));
            }
        }
        Ok(())
    }

    /// A variable with its type, perhaps with names of its components.
    fn variable(&mut self) -> Parsed<Var> {
        let name = self.unique("the name of a variable")?;
        self.expect(":")?;
        let next = self.tokens.get(self.at + 2).and_then(|next| next.token);
        let has_fields = self.is("(") && next == Some(Token::Symbol(":"));
        if !has_fields {
            return Ok(Var { name, ty: self.ty()?, fields: Vec::new(), init: None });
        }
        self.advance();
        let fields = self.bracket(")", |own| own.several(",", |own| own.typed("a name")))?;
        let (fields, types): (Vec<_>, Vec<_>) =
            fields.into_iter().map(|(name, ty)| (name.text, ty)).unzip();
        Ok(Var { name, ty: Ty::Tuple(types.into()), fields, init: None })
    }

    /// The first line of an action.
    fn action(&mut self) -> Parsed<Action> {
        let trigger = if self.eat("offering") {
            Trigger::Offer
        } else {
            self.advance();
            if self.eat("other") {
                Trigger::Other
            } else {
                Trigger::Receive(self.unique("the name of a message")?, self.pat()?)
            }
        };
        let guard = if self.eat("when") { Some(self.expr()?) } else { None };
        let mut key = Vec::new();
        if self.eat("only") {
            self.expect("if")?;
            key = self.several("&", |own| {
                let name = own.unique("an argument of the machine")?;
                own.expect("=")?;
                Ok((name, own.operand()?))
            })?;
        }
        Ok(Action { trigger, guard, key, body: None })
    }

    fn frame(&mut self) -> Parsed<Frame> {
        let start = self.here();
        let only = if self.eat("nothing") {
            Vec::new()
        } else {
            self.advance();
            self.several(",", |own| {
                if own.eat("other") {
                    Ok(Trigger::Other)
                } else if own.eat("offering") {
                    Ok(Trigger::Offer)
                } else {
                    Ok(Trigger::Receive(own.unique("an action")?, Pat::Wild))
                }
            })?
        };
        let sends = self.eat("sends");
        if !sends && !self.eat("affects") {
            return self.expected("`affects` or `sends`");
        }
        let what = self.unique(if sends { "a message" } else { "a variable" })?;
        Ok(Frame { only, sends, what, span: self.since(start) })
    }

    /// The lines that are indented deeper than the line above them.
    fn block(&mut self, above: u32) -> Block {
        let read = self.deeper(|own| {
            let mut stmts = Vec::new();
            let mut result = Ok(());
            let Some(indent) = own.line(Some(above)) else { return Ok(stmts) };
            loop {
                match own.stmt() {
                    Ok(stmt) => stmts.push(stmt),
                    Err(reported) => {
                        own.skip(indent);
                        result = Err(reported);
                    }
                }
                match own.line(Some(above)) {
                    None => return result.map(|()| stmts),
                    Some(next) if next == indent => {}
                    Some(_) => {
                        return own.report(own.here(), "this line is indented like none above it");
                    }
                }
            }
        });
        if read.is_err() {
            self.skip(above);
        }
        (self.begun, self.indent) = (false, above);
        read.ok()
    }

    fn stmt(&mut self) -> Parsed<Stmt> {
        let start = self.here();
        let indent = self.indent;
        let sets = self.tokens.get(self.at + 1).and_then(|next| next.token);
        let word = match self.peek() {
            _ if sets == Some(Token::Symbol(":=")) => "",
            Token::Word(word) => word,
            _ => "",
        };
        let kind = match word {
            "if" => {
                let condition = self.whole(|own| {
                    own.advance();
                    own.expr()
                });
                let yes = self.block(indent);
                let no = if self.continues(indent, "else") {
                    self.line(None);
                    let line = self.whole(|own| own.expect("else"));
                    self.block(indent).filter(|_| line.is_ok())
                } else {
                    Some(Vec::new())
                };
                let (Some(yes), Some(no)) = (yes, no) else { return Err(super::Reported) };
                StmtKind::If(condition?, yes, no)
            }
            "case" => self.case_stmt(indent)?,
            "for" => {
                let head = self.whole(|own| {
                    own.advance();
                    let pat = own.pat()?;
                    own.expect("in")?;
                    Ok((pat, own.expr()?))
                });
                let block = self.block(indent).ok_or(super::Reported)?;
                let (pat, bag) = head?;
                StmtKind::For(pat, bag, block)
            }
            _ => self.whole(|own| own.simple(word))?,
        };
        Ok(Stmt { kind, span: self.since(start) })
    }

    /// Whether the next line has the same indentation and begins with `word`.
    fn continues(&self, indent: u32, word: &str) -> bool {
        let next = self.tokens.get(self.at);
        next.is_some_and(|next| {
            next.indent == Some(indent) && next.token == Some(Token::Word(word))
        })
    }

    fn case_stmt(&mut self, indent: u32) -> Parsed<StmtKind> {
        let value = self.whole(|own| {
            own.advance();
            own.expr()
        });
        let mut arms: Option<Vec<(Shape, Vec<Stmt>)>> = Some(Vec::new());
        while self.continues(indent, "of") {
            self.line(None);
            let shape = self.whole(|own| {
                own.advance();
                own.shape()
            });
            let block = self.block(indent);
            match (&mut arms, shape, block) {
                (Some(arms), Ok(shape), Some(block)) => arms.push((shape, block)),
                _ => arms = None,
            }
        }
        Ok(StmtKind::Case(value?, arms.ok_or(super::Reported)?))
    }

    /// A statement that takes one line.
    fn simple(&mut self, word: &str) -> Parsed<StmtKind> {
        if word.is_empty() {
            let name = self.unique("a statement")?;
            self.expect(":=")?;
            return Ok(StmtKind::Set(name, self.expr()?));
        }
        if !matches!(
            word,
            "let" | "send" | "sign" | "perform" | "yield" | "spawn" | "step" | "stop"
        ) {
            return self.expected("a statement");
        }
        if word == "step" {
            return self.step(None);
        }
        self.advance();
        match word {
            "let" => self.definition(),
            "perform" => self.expr().map(StmtKind::Perform),
            "yield" => self.expr().map(StmtKind::Yield),
            "spawn" => self.spawn(),
            "stop" => Ok(StmtKind::Stop),
            _ => {
                let message = self.unique("the name of a message")?;
                let body = self.atom()?;
                self.expect("to")?;
                let to = self.expr()?;
                let delay = if self.eat("after") { Some(self.expr()?) } else { None };
                Ok(StmtKind::Send { signed: word == "sign", message, body, to, delay })
            }
        }
    }

    fn definition(&mut self) -> Parsed<StmtKind> {
        let pat = self.pat()?;
        match pat {
            Pat::Local(name) if self.is(":") => {
                self.advance();
                let ty = self.ty()?;
                self.expect("=")?;
                self.step(Some((name, Some(ty))))
            }
            pat => {
                self.expect("=")?;
                match pat {
                    Pat::Local(name) if self.is("step") => self.step(Some((name, None))),
                    pat => Ok(StmtKind::Let(pat, self.expr()?)),
                }
            }
        }
    }

    fn step(&mut self, into: Option<(Name, Option<Ty>)>) -> Parsed<StmtKind> {
        self.expect("step")?;
        let group = self.unique("the name of a group")?;
        let message = if self.eat("with") { Some(self.expr()?) } else { None };
        Ok(StmtKind::Step { group, message, into })
    }

    fn spawn(&mut self) -> Parsed<StmtKind> {
        let machine = self.unique("the name of a machine")?;
        self.expect("(")?;
        let args = self.separated(",", ")")?;
        let at: Option<Node> = if self.eat("at") { Some(self.atom()?) } else { None };
        self.expect("in")?;
        let group = self.unique("the name of a group")?;
        Ok(StmtKind::Spawn { machine, args, at, group })
    }
}
