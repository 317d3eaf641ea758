//! Answers the entries of a user.

use std::ops::Range;

use evc_base::SourceMap;
use evc_deployment::Deployment;
use evc_driver::toplevel::{Answer, Meaning, Question, Toplevel, Typed};
use evc_driver::{Analysis, Loader};
use evc_hir::ParamId;
use evc_hir::ty::{Con, View};
use evc_reference::{Claim, Reference, Run, Verdict};
use evc_runtime::{Fault, Loc, Value};
use evc_syntax::ast::Item;
use smol_str::SmolStr;

use super::line::{self, Command};
use super::placement::Placement;
use super::shown;
use super::watched::Watched;
use crate::failure::{Outcome, input};
use crate::output::{Output, print};

/// The default location of a class without a configuration.
const HERE: &str = "here";

/// A specification, the declarations entered so far, and the selected class.
pub struct Dialogue<'l> {
    toplevel: Toplevel<'l>,
    /// The values of the specification's parameters, if there is a configuration.
    values: Vec<Value>,
    /// The nodes of the configuration, in order.
    nodes: Vec<Loc>,
    placement: Placement,
    is_configured: bool,
    /// The external locations of the configuration.
    outside: Vec<SmolStr>,
    watched: Option<Watched>,
    output: Output,
}

/// Whether the session continues.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Next {
    /// It continues.
    Continue,
    /// It ends.
    Quit,
}

impl<'l> Dialogue<'l> {
    /// Starts with a specification without errors.
    pub fn new(loader: &'l dyn Loader, analysis: &Analysis, output: Output) -> Self {
        let mut toplevel = Toplevel::new(loader, analysis);
        toplevel.add_location(HERE);
        let values = Vec::new();
        let nodes = Vec::new();
        let placement = Placement::default();
        let is_configured = false;
        let outside = Vec::new();
        let watched = None;
        Self { toplevel, values, nodes, placement, is_configured, outside, watched, output }
    }

    /// Brings the locations of a configuration into scope, and the values of parameters.
    pub fn configure(&mut self, deployment: &Deployment) -> Outcome {
        let configuration = &deployment.configuration;
        self.toplevel.configure(configuration);
        self.values.clone_from(&deployment.values);
        self.nodes = deployment.config.internal().collect();
        let hir = &deployment.analysis.hir;
        let values: Vec<_> = self.values.iter().cloned().map(Some).collect();
        let reference = Reference::definitions(hir, &deployment.analysis.sources, &values);
        self.placement =
            Placement::of(&reference.map_err(input)?, &self.nodes.iter().copied().collect());
        let outside = configuration.places.locations.iter().filter(|location| location.external);
        self.outside = outside.map(|location| location.name.as_str().into()).collect();
        self.is_configured = true;
        Ok(())
    }

    /// The declarations in scope for the next entry.
    pub fn declarations(&self) -> Vec<Item> {
        self.toplevel.items()
    }

    /// The names and declarations in scope.
    pub fn toplevel(&self) -> &Toplevel<'l> {
        &self.toplevel
    }

    /// Answers an entry. `line` is the number of its first line in the input.
    pub fn answer(&mut self, text: &str, line: u32) -> Outcome<Next> {
        let Some((command, rest)) = line::command(text).map_err(input)? else {
            let is_known = self.toplevel.names().iter().any(|name| *name == text.trim());
            if let Some(command) = line::meant(text).filter(|_| !is_known) {
                return Err(input(format!("commands begin with a colon: `{command}`")));
            }
            self.enter(text, line)?;
            return Ok(Next::Continue);
        };
        // A command may also end with `;;`.
        let end = text.trim_end().trim_end_matches(";;").len().max(rest.start);
        let rest = rest.start..end;
        let words = text.get(rest.clone()).unwrap_or_default().split_whitespace();
        let words: Vec<&str> = words.collect();
        let typed = Typed { text, line, start: rest.start, end: rest.end };
        match (command, &words[..]) {
            (Command::Quit, []) => return Ok(Next::Quit),
            (Command::Help, []) => print(&line::help())?,
            (Command::Class, _) => self.choose(&typed)?,
            (Command::Event | Command::Signed, [_, ..]) => {
                self.event(&typed, command == Command::Signed)?;
            }
            (Command::Events, []) => print(&self.watched()?.events())?,
            (Command::Undo, []) => self.undo(1)?,
            (Command::Undo, [times]) => {
                self.undo(times.parse().map_err(|_| input(line::usage(command)))?)?;
            }
            (Command::Reset, []) => self.undo(usize::MAX)?,
            (Command::Location, [_, ..]) => self.locations(&words)?,
            (Command::Type, [_, ..]) => {
                let question = self.question(self.toplevel.expr(&typed))?.0;
                print(&format!("{}\n", question.ty()))?;
            }
            _ => return Err(input(line::usage(command))),
        }
        Ok(Next::Continue)
    }

    /// Evaluates expressions, and adds declarations to the scope.
    fn enter(&mut self, text: &str, line: u32) -> Outcome {
        let mut outcome = Ok(());
        for answer in self.toplevel.enter(&Typed::whole(text, line)) {
            let Answer { sources, diagnostics, result } = answer;
            let told = self.output.report(&sources, &diagnostics);
            let answered = told.and_then(|()| match result {
                Some(Meaning::Expr(question)) => self.value(&question, &sources),
                Some(Meaning::Declarations(lines)) => print(&lines),
                None => Ok(()),
            });
            outcome = outcome.and(answered);
        }
        outcome
    }

    /// Prints a value with its type, or only the type of a function or class.
    fn value(&self, question: &Question, sources: &SourceMap) -> Outcome {
        let hir = &question.hir;
        let ty = question.hir[question.asked].scheme.ty;
        let value = match hir.types.view(ty) {
            View::Con(Con::Arrow, _) => "<function>".to_owned(),
            View::Con(Con::Class, _) => "<class>".to_owned(),
            View::Con(Con::Prop, _) => {
                // Checked on a run without events. If that does not decide it, it remains a
                // proposition.
                let reference = self.reference(question, sources)?;
                match &reference.judge(&Run::default(), &[Claim::Definition(question.asked)])[..] {
                    [Verdict::Held(samples)] if samples.is_empty() => "true".to_owned(),
                    [Verdict::Violated(_)] => "false".to_owned(),
                    _ => "<proposition>".to_owned(),
                }
            }
            _ => match self.reference(question, sources)?.value(question.asked).map_err(fault)? {
                Some(value) => shown::value(hir, &value, ty),
                None => "<value>".to_owned(),
            },
        };
        print(&format!("{value} : {}\n", question.ty()))
    }

    /// The result of an analysis, with the texts that it refers to. Prints the diagnostics.
    fn question(&self, answer: Answer<Question>) -> Outcome<(Question, SourceMap)> {
        let Answer { sources, diagnostics, result } = answer;
        self.output.report(&sources, &diagnostics)?;
        let question = result.ok_or_else(|| input("there is nothing to evaluate"))?;
        Ok((question, sources))
    }

    /// Prepares the definitions of a question for evaluation. Reports parameters without a value.
    fn reference(&self, question: &Question, sources: &SourceMap) -> Outcome<Reference> {
        self.output.report(sources, &question.valueless())?;
        let params = (0..question.hir.params.len()).map(|index| {
            let is_it = |(id, _): &&(ParamId, SmolStr)| id.0 as usize == index;
            let location = question.locations.iter().find(is_it);
            let location = location.map(|(_, name)| Value::Loc(Loc::new(name)));
            location.or_else(|| self.values.get(index).cloned())
        });
        let params: Vec<_> = params.collect();
        Reference::definitions(&question.hir, sources, &params).map_err(input)
    }

    /// `:class [CLASS] [at LOCATION]`
    fn choose(&mut self, typed: &Typed<'_>) -> Outcome {
        let (class, location) = line::place(typed.text, typed.start..typed.end);
        location.into_iter().try_for_each(|name| self.know(name))?;
        let (question, sources) = self.question(self.class(typed, class)?)?;
        let loc = location.map_or_else(|| self.home(&question), Loc::new);
        let types = &question.hir.types;
        let ty = question.hir[question.asked].scheme.ty;
        let View::Con(Con::Class, [element]) = types.view(ty) else {
            return Err(input(format!("this is not a class: its type is `{}`", question.ty())));
        };
        let element = *element;
        let is_outside = self.outside.iter().any(|name| name == loc.name());
        let start = self.reference(&question, &sources)?.watch(question.asked, loc, is_outside);
        let start = start.map_err(fault)?.ok_or_else(|| input("this is not a class"))?;
        let shown = question.ty();
        let watched = Watched::new(start, loc, question.hir, element);
        let text = format!("{shown}, {}", watched.situation());
        self.watched = Some(watched);
        print(&text)
    }

    /// The default location of a class: the first node that runs it, or else the first node.
    fn home(&self, question: &Question) -> Loc {
        let runs = |node: &&Loc| self.placement.runs(**node, &question.hir, question.asked);
        let first = self.nodes.iter().find(runs).or(self.nodes.first());
        first.copied().unwrap_or_else(|| Loc::new(HERE))
    }

    fn class(&self, typed: &Typed<'_>, class: Range<usize>) -> Outcome<Answer<Question>> {
        if typed.text.get(class.clone()).is_some_and(|class| !class.trim().is_empty()) {
            return Ok(self.toplevel.expr(&Typed { end: class.end, ..*typed }));
        }
        let main = self.toplevel.main();
        main.ok_or_else(|| input("there is no main class: write a class after `:class`"))
    }

    /// `:event MESSAGE [VALUE]`
    fn event(&mut self, typed: &Typed<'_>, signed: bool) -> Outcome {
        self.watched()?;
        let (question, sources) = self.question(self.toplevel.message(typed))?;
        let value = self.reference(&question, &sources)?.value(question.asked).map_err(fault)?;
        let Some(Value::Msg(msg)) = value else { return Err(input("this is not a message")) };
        let mut msg = (*msg).clone();
        msg.authentic = signed;
        let words = typed.text.get(typed.start..typed.end).unwrap_or_default().split_whitespace();
        let words: Vec<&str> = signed.then_some("signed").into_iter().chain(words).collect();
        let seen = self.watched()?.receive(msg, &words.join(" "));
        print(&seen.map_err(|wrong| input(format!("{wrong}: the event has no effect")))?)
    }

    fn undo(&mut self, times: usize) -> Outcome {
        let watched = self.watched()?;
        if watched.undo(times) == 0 && times != usize::MAX {
            return Err(input("there is no event to undo"));
        }
        print(&watched.situation())
    }

    fn watched(&mut self) -> Outcome<&mut Watched> {
        self.watched.as_mut().ok_or_else(|| input("no class is chosen: choose one with `:class`"))
    }

    /// `:location NAME…`
    fn locations(&mut self, names: &[&str]) -> Outcome {
        names.iter().try_for_each(|name| self.know(name))
    }

    /// Checks that a location exists in the configuration. Without a configuration, any name is
    /// allowed.
    fn know(&mut self, name: &str) -> Outcome {
        let known = self.toplevel.locations();
        if known.iter().any(|known| known == name) {
            return Ok(());
        }
        if !self.is_configured {
            if !name.chars().all(|c| c.is_alphanumeric() || "_-'".contains(c)) {
                return Err(input(format!("`{name}` cannot name a location")));
            }
            self.toplevel.add_location(name);
            return Ok(());
        }
        let help = evc_base::alternatives(name, "location", "locations", known);
        Err(input(format!("the configuration has no location `{name}`: {help}")))
    }
}

/// The failure for a fault during evaluation.
fn fault(fault: Fault) -> crate::failure::Failure {
    input(fault)
}
