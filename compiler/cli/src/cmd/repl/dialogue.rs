//! Evaluates the entries of a REPL session.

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
use crate::failure::{Outcome, input_error};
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
    /// The session continues.
    Continue,
    /// The session ends.
    Quit,
}

impl<'l> Dialogue<'l> {
    /// Starts a session for `analysis`, which must have no errors.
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

    /// Brings the locations and the parameter values of `deployment` into scope.
    pub fn configure(&mut self, deployment: &Deployment) -> Outcome {
        let configuration = &deployment.configuration;
        self.toplevel.configure(configuration);
        self.values.clone_from(&deployment.values);
        self.nodes = deployment.config.internal().collect();
        let hir = &deployment.analysis.hir;
        let values: Vec<_> = self.values.iter().cloned().map(Some).collect();
        let reference = Reference::definitions(hir, &deployment.analysis.sources, &values);
        self.placement = Placement::compute(
            &reference.map_err(input_error)?,
            &self.nodes.iter().copied().collect(),
        );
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

    /// Executes the entry `text`, which is a command or evml, and prints the result. `line` is the
    /// number of its first line in the input.
    pub fn execute_entry(&mut self, text: &str, line: u32) -> Outcome<Next> {
        let Some((command, rest)) = line::parse_command(text).map_err(input_error)? else {
            let is_known = self.toplevel.names().iter().any(|name| *name == text.trim());
            if !is_known && let Some(command) = line::command_without_colon(text) {
                return Err(input_error(format!("commands begin with a colon: `{command}`")));
            }
            self.evaluate_evml(text, line)?;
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
            (Command::Help, []) => print(&line::help_text())?,
            (Command::Class, _) => self.select_class(&typed)?,
            (Command::Event | Command::Signed, [_, ..]) => {
                self.send_event(&typed, command == Command::Signed)?;
            }
            (Command::Events, []) => print(&self.selected_class()?.format_events())?,
            (Command::Undo, []) => self.undo_events(1)?,
            (Command::Undo, [times]) => {
                self.undo_events(
                    times.parse().map_err(|_| input_error(line::usage_message(command)))?,
                )?;
            }
            (Command::Reset, []) => self.undo_events(usize::MAX)?,
            (Command::Location, [_, ..]) => self.declare_locations(&words)?,
            (Command::Type, [_, ..]) => {
                let question = self.extract_question(self.toplevel.analyse_expr(&typed))?.0;
                print(&format!("{}\n", question.format_type()))?;
            }
            _ => return Err(input_error(line::usage_message(command))),
        }
        Ok(Next::Continue)
    }

    /// Evaluates expressions, and adds declarations to the scope.
    fn evaluate_evml(&mut self, text: &str, line: u32) -> Outcome {
        let mut outcome = Ok(());
        for answer in self.toplevel.analyse_entries(&Typed::whole(text, line)) {
            let Answer { sources, diagnostics, result } = answer;
            let told = self.output.report(&sources, &diagnostics);
            let answered = told.and_then(|()| match result {
                Some(Meaning::Expr(question)) => self.print_value(&question, &sources),
                Some(Meaning::Declarations(lines)) => print(&lines),
                None => Ok(()),
            });
            outcome = outcome.and(answered);
        }
        outcome
    }

    /// Evaluates `question`, and prints its value and type. For a function or class, prints a
    /// placeholder instead of the value.
    fn print_value(&self, question: &Question, sources: &SourceMap) -> Outcome {
        let hir = &question.hir;
        let ty = question.hir[question.asked].scheme.ty;
        let value = match hir.types.view(ty) {
            View::Con(Con::Arrow, _) => "<function>".to_owned(),
            View::Con(Con::Class, _) => "<class>".to_owned(),
            View::Con(Con::Prop, _) => {
                // Check the proposition on a run without events. If that does not decide it, print
                // only `<proposition>`.
                let reference = self.build_reference(question, sources)?;
                match &reference.judge(&Run::default(), &[Claim::Definition(question.asked)])[..] {
                    [Verdict::Held(samples)] if samples.is_empty() => "true".to_owned(),
                    [Verdict::Violated(_)] => "false".to_owned(),
                    _ => "<proposition>".to_owned(),
                }
            }
            _ => match self
                .build_reference(question, sources)?
                .value(question.asked)
                .map_err(fault_to_failure)?
            {
                Some(value) => shown::format_value(hir, &value, ty),
                None => "<value>".to_owned(),
            },
        };
        print(&format!("{value} : {}\n", question.format_type()))
    }

    /// Prints the diagnostics of `answer`, and returns its type-checked expression together with
    /// its source files.
    fn extract_question(&self, answer: Answer<Question>) -> Outcome<(Question, SourceMap)> {
        let Answer { sources, diagnostics, result } = answer;
        self.output.report(&sources, &diagnostics)?;
        let question = result.ok_or_else(|| input_error("there is nothing to evaluate"))?;
        Ok((question, sources))
    }

    /// Creates a reference interpreter for the definitions of `question`. Reports parameters that
    /// have no value.
    fn build_reference(&self, question: &Question, sources: &SourceMap) -> Outcome<Reference> {
        self.output.report(sources, &question.unset_parameter_errors())?;
        let params = (0..question.hir.params.len()).map(|index| {
            let is_it = |(id, _): &&(ParamId, SmolStr)| id.0 as usize == index;
            let location = question.locations.iter().find(is_it);
            let location = location.map(|(_, name)| Value::Loc(Loc::new(name)));
            location.or_else(|| self.values.get(index).cloned())
        });
        let params: Vec<_> = params.collect();
        Reference::definitions(&question.hir, sources, &params).map_err(input_error)
    }

    /// Executes `:class [CLASS] [at LOCATION]`, which selects the class to observe.
    fn select_class(&mut self, typed: &Typed<'_>) -> Outcome {
        let (class, location) = line::split_class_and_location(typed.text, typed.start..typed.end);
        location.into_iter().try_for_each(|name| self.ensure_location(name))?;
        let (question, sources) = self.extract_question(self.analyse_class(typed, class)?)?;
        let loc = location.map_or_else(|| self.default_location(&question), Loc::new);
        let types = &question.hir.types;
        let ty = question.hir[question.asked].scheme.ty;
        let View::Con(Con::Class, [element]) = types.view(ty) else {
            return Err(input_error(format!(
                "this is not a class: its type is `{}`",
                question.format_type()
            )));
        };
        let element = *element;
        let is_outside = self.outside.iter().any(|name| name == loc.name());
        let start =
            self.build_reference(&question, &sources)?.watch(question.asked, loc, is_outside);
        let start =
            start.map_err(fault_to_failure)?.ok_or_else(|| input_error("this is not a class"))?;
        let shown = question.format_type();
        let watched = Watched::new(start, loc, question.hir, element);
        let text = format!("{shown}, {}", watched.format_status());
        self.watched = Some(watched);
        print(&text)
    }

    /// Returns the default location of the class `question`: the first node that runs it, or else
    /// the first node.
    fn default_location(&self, question: &Question) -> Loc {
        let runs = |node: &&Loc| {
            self.placement.runs_all_dependencies(**node, &question.hir, question.asked)
        };
        let first = self.nodes.iter().find(runs).or(self.nodes.first());
        first.copied().unwrap_or_else(|| Loc::new(HERE))
    }

    /// Type-checks the class expression in the byte range `class` of the entry. An empty range
    /// selects the main class.
    fn analyse_class(&self, typed: &Typed<'_>, class: Range<usize>) -> Outcome<Answer<Question>> {
        if typed.text.get(class.clone()).is_some_and(|class| !class.trim().is_empty()) {
            return Ok(self.toplevel.analyse_expr(&Typed { end: class.end, ..*typed }));
        }
        let main = self.toplevel.main();
        main.ok_or_else(|| input_error("there is no main class: write a class after `:class`"))
    }

    /// Executes `:event MESSAGE [VALUE]`, or `:signed` if `signed` is set: sends the message to the
    /// selected class, and prints the result.
    fn send_event(&mut self, typed: &Typed<'_>, signed: bool) -> Outcome {
        self.selected_class()?;
        let (question, sources) = self.extract_question(self.toplevel.analyse_message(typed))?;
        let value = self
            .build_reference(&question, &sources)?
            .value(question.asked)
            .map_err(fault_to_failure)?;
        let Some(Value::Msg(msg)) = value else { return Err(input_error("this is not a message")) };
        let mut msg = (*msg).clone();
        msg.authentic = signed;
        let words = typed.text.get(typed.start..typed.end).unwrap_or_default().split_whitespace();
        let words: Vec<&str> = signed.then_some("signed").into_iter().chain(words).collect();
        let seen = self.selected_class()?.receive(msg, &words.join(" "));
        print(&seen.map_err(|wrong| input_error(format!("{wrong}; the event has no effect")))?)
    }

    /// Undoes up to `times` events of the selected class, and prints its state.
    fn undo_events(&mut self, times: usize) -> Outcome {
        let watched = self.selected_class()?;
        if watched.undo(times) == 0 && times != usize::MAX {
            return Err(input_error("there is no event to undo"));
        }
        print(&watched.format_status())
    }

    /// Returns the selected class, or an error if none is selected.
    fn selected_class(&mut self) -> Outcome<&mut Watched> {
        self.watched
            .as_mut()
            .ok_or_else(|| input_error("no class is chosen: choose one with `:class`"))
    }

    /// Executes `:location NAME…`, which declares each of `names` as a location.
    fn declare_locations(&mut self, names: &[&str]) -> Outcome {
        names.iter().try_for_each(|name| self.ensure_location(name))
    }

    /// Checks that the location `name` exists in the configuration. Without a configuration,
    /// declares any valid name as a new location.
    fn ensure_location(&mut self, name: &str) -> Outcome {
        let known = self.toplevel.locations();
        if known.iter().any(|known| known == name) {
            return Ok(());
        }
        if !self.is_configured {
            if !name.chars().all(|c| c.is_alphanumeric() || "_-'".contains(c)) {
                return Err(input_error(format!("`{name}` cannot name a location")));
            }
            self.toplevel.add_location(name);
            return Ok(());
        }
        let help = evc_base::unknown_name_hint(name, "location", "locations", known);
        Err(input_error(format!("the configuration has no location `{name}`: {help}")))
    }
}

/// Converts a run-time error during evaluation to an input error.
fn fault_to_failure(fault: Fault) -> crate::failure::Failure {
    input_error(fault)
}
