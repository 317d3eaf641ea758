//! Determines the source locations that faults report.
//!
//! Faults report locations in the user's text. A fault in the library belongs to the innermost
//! enclosing expression outside the library: the place that called the library. Evaluation follows
//! the same path through the program as a run, so this place is known as long as functions are
//! inlined. Library functions that remain functions keep locations in the library, and engines
//! report the location of the application instead.

use std::ops::Range;

use evc_base::Span;
use evc_hir::Hir;

use crate::Lowering;
use crate::program::value::{ClassValue, Env, OperatorKind, Value};

/// The current position of evaluation.
#[derive(Clone, Debug)]
pub(crate) struct Place {
    /// The files of the library, which are consecutive.
    library: Range<u32>,
    /// The location that faults in the library report.
    here: Span,
    /// The innermost expression under evaluation that is not in the library.
    entered: Span,
}

impl Place {
    /// The position of the main class.
    pub fn new(hir: &Hir, main: Span) -> Self {
        let constants = hir.constants.iter().filter(|constant| constant.library);
        let spans = hir.defs.iter().take(hir.library).map(|def| def.span);
        let files = spans.chain(constants.map(|constant| constant.span)).map(|span| span.file.0);
        let library = files.clone().min().unwrap_or(0)..files.max().map_or(0, |last| last + 1);
        Self { library, here: main, entered: main }
    }

    /// Whether a location is in the library.
    pub fn is_library(&self, span: Span) -> bool {
        self.library.contains(&span.file.0)
    }
}

impl<'a> Lowering<'a> {
    /// The location that a fault in some expression reports.
    pub(crate) fn at(&self, span: Span) -> Span {
        if self.place.is_library(span) { self.place.here } else { span }
    }

    /// The location that a diagnostic reports.
    pub(crate) fn found_at(&self, span: Span) -> Span {
        if self.place.is_library(span) { self.place.entered } else { span }
    }

    /// Evaluates something that belongs to an expression. An expression in the library belongs to
    /// the enclosing expression outside the library.
    pub(crate) fn inside<T>(&mut self, span: Span, go_on: impl FnOnce(&mut Self) -> T) -> T {
        if self.place.is_library(span) {
            return go_on(self);
        }
        let outside = (self.place.here, self.place.entered);
        (self.place.here, self.place.entered) = (span, span);
        let result = go_on(self);
        (self.place.here, self.place.entered) = outside;
        result
    }

    /// Evaluates the body of a function that is applied elsewhere.
    pub(crate) fn apart<T>(&mut self, function: Span, go_on: impl FnOnce(&mut Self) -> T) -> T {
        if !self.place.is_library(function) {
            return go_on(self);
        }
        let outside = std::mem::replace(&mut self.place.here, function);
        let result = go_on(self);
        self.place.here = outside;
        result
    }

    /// The source location of a function, if it is known to be in the library; otherwise `span`.
    pub(crate) fn written_at(&self, function: &Value<'a>, span: Span) -> Span {
        let written = match function {
            Value::Closure(closure) => closure.code.span,
            Value::Operator(operator, _) => match &operator.kind {
                OperatorKind::Function(id, _) => self.functions.span(*id),
                _ => span,
            },
            _ => span,
        };
        if self.place.is_library(written) { written } else { span }
    }

    /// The environment of a class, with the location where it is created.
    pub(crate) fn of_class(&self, env: &Env<'a>) -> Env<'a> {
        let mut env = env.clone();
        env.made_at = Some(self.place.here);
        env
    }
}

impl ClassValue<'_> {
    /// The location that faults in the class itself report.
    pub fn place(&self) -> Span {
        match self {
            Self::Form(code, env) | Self::Choice(code, env) => env.made_at.unwrap_or(code.span),
            Self::Recursive(closure, _) => closure.code.span,
        }
    }
}
