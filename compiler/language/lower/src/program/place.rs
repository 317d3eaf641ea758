//! Determines the source locations that run-time errors report.
//!
//! Run-time errors report locations in the user's specification. An error in the library belongs to
//! the innermost enclosing expression outside the library, which is the call of the library.
//! Evaluation follows the same path through the program as a run, so this call is known as long as
//! functions are inlined. Library functions that remain functions keep locations in the library,
//! and engines report the location of the application instead.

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
    /// The location that run-time errors in the library report.
    here: Span,
    /// The innermost expression under evaluation that is not in the library.
    entered: Span,
}

impl Place {
    /// Creates the initial position, at the main class.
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
    /// Returns the location that a run-time error at `span` reports. That is `span` itself, or the
    /// call site if `span` is in the library.
    pub(crate) fn runtime_error_span(&self, span: Span) -> Span {
        if self.place.is_library(span) { self.place.here } else { span }
    }

    /// Returns the location that a diagnostic at `span` reports. That is `span` itself, or the
    /// enclosing user expression if `span` is in the library.
    pub(crate) fn diagnostic_span(&self, span: Span) -> Span {
        if self.place.is_library(span) { self.place.entered } else { span }
    }

    /// Runs `go_on` with `span` as the location that errors in library code report. If `span` is in
    /// the library itself, the current location stays.
    pub(crate) fn with_call_site<T>(
        &mut self,
        span: Span,
        go_on: impl FnOnce(&mut Self) -> T,
    ) -> T {
        if self.place.is_library(span) {
            return go_on(self);
        }
        let outside = (self.place.here, self.place.entered);
        (self.place.here, self.place.entered) = (span, span);
        let result = go_on(self);
        (self.place.here, self.place.entered) = outside;
        result
    }

    /// Runs `go_on` to evaluate the body of a function that is applied elsewhere. If its span
    /// `function` is in the library, run-time errors report that span instead of the current call
    /// site.
    pub(crate) fn without_call_site<T>(
        &mut self,
        function: Span,
        go_on: impl FnOnce(&mut Self) -> T,
    ) -> T {
        if !self.place.is_library(function) {
            return go_on(self);
        }
        let outside = std::mem::replace(&mut self.place.here, function);
        let result = go_on(self);
        self.place.here = outside;
        result
    }

    /// Returns the source location of `function` if it is known to be in the library, and otherwise
    /// `span`.
    pub(crate) fn library_span_or(&self, function: &Value<'a>, span: Span) -> Span {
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

    /// Returns `env` marked with the current call site, as the location where a class is created.
    pub(crate) fn env_with_call_site(&self, env: &Env<'a>) -> Env<'a> {
        let mut env = env.clone();
        env.made_at = Some(self.place.here);
        env
    }
}

impl ClassValue<'_> {
    /// Returns the location that run-time errors in the class itself report.
    pub fn error_span(&self) -> Span {
        match self {
            Self::Form(code, env) | Self::Choice(code, env) => env.made_at.unwrap_or(code.span),
            Self::Recursive(closure, _) => closure.code.span,
        }
    }
}
