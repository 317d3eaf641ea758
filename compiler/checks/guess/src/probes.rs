//! Evaluates the excerpts of a specification by turning each into a *probe*: a function in a
//! generated proof.

use evc_hir::{DefId, ExprKind, PatKind};
use evc_reference::Reference;
use evc_reference::datum::Datum;
use evc_runtime::Value;
use evc_spec::Analysis;

use crate::scope::Scope;
use crate::symbols::{Probe, Vocabulary};
use crate::text::fill_holes;

/// The number of failures after which a probe is no longer evaluated. It may be an endless
/// recursion.
const FAILURES_MAX: usize = 50;

/// The specification with a function for each probe.
pub(crate) struct Probes {
    pub(crate) analysis: Analysis,
    /// The function of each probe; `None` if its text has an error.
    functions: Vec<Option<DefId>>,
    /// The number of failed evaluations of each probe.
    failures: Vec<usize>,
}

impl Probes {
    pub(crate) fn new(vocabulary: &Vocabulary, scope: &Scope<'_>) -> Option<Self> {
        let name = |index: usize| scope.names.unused_name(&format!("probe_{index}"));
        let line = |(index, Probe { text, types }): (usize, &Probe)| {
            let variable = |index: usize| scope.names.unused_name(&format!("argument_{index}"));
            let variables: Vec<String> = (0..types.len()).map(variable).collect();
            let typed = variables.iter().zip(types).map(|(name, ty)| format!("({name} : {ty}) "));
            let typed: String = typed.collect();
            format!("let {} {typed}= {} ;;", name(index), fill_holes(text, &variables))
        };
        let lines: Vec<String> = vocabulary.probes.iter().enumerate().map(line).collect();
        let (analysis, _) = scope.analyse_lines(&lines)?;
        let function = |index: usize| {
            let position = analysis.hir.defs.iter().rposition(|def| def.name == name(index))?;
            Some(DefId(position as u32))
        };
        let functions = (0..lines.len()).map(function).collect();
        Some(Self { analysis, functions, failures: vec![0; lines.len()] })
    }

    /// Evaluates `probe` for `arguments` with the interpreter of an instance. Returns `None` if the
    /// probe does not compile or fails at run time.
    pub(crate) fn evaluate(
        &mut self,
        reference: &Reference,
        probe: usize,
        arguments: &[Value],
    ) -> Option<Value> {
        if self.failures[probe] == FAILURES_MAX {
            return None;
        }
        let mut body = &reference.hir()[self.functions[probe]?].body;
        let value = reference.at_ease(|reference| {
            let mut variables: Vec<(_, Datum)> = Vec::new();
            for argument in arguments {
                let ExprKind::Lambda(pattern, inner) = &body.kind else { return None };
                let PatKind::Var(variable) = pattern.kind else { return None };
                variables.push((variable, reference.datum(pattern.ty, argument)?));
                body = inner;
            }
            let variables = variables.iter().map(|(variable, value)| (*variable, value));
            reference.exported(&reference.evaluate(body, variables).ok()?, body.ty, body.span)
        });
        self.failures[probe] += usize::from(value.is_none());
        value
    }
}
