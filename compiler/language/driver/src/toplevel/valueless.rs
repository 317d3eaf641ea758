//! Finds parameters without a value that an entry depends on.

use std::collections::{BTreeMap, BTreeSet};

use evc_base::{Diagnostic, codes};
use evc_hir::{DefId, Expr, ExprKind, Header, Hir, ParamId};

use super::Question;

/// Returns an error for each parameter without a value that `question` needs, at the first
/// expression that needs it.
pub(super) fn find_unset_parameters(question: &Question) -> Vec<Diagnostic> {
    let hir = &question.hir;
    let is_own = |id: ParamId| (id.0 as usize) < question.params;
    let is_valued = |id: ParamId| {
        question.is_configured && is_own(id)
            || question.locations.iter().any(|(location, _)| *location == id)
    };
    let mut search = Search { hir, is_valued: &is_valued, known: BTreeMap::new() };
    let mut found = Vec::new();
    let mut told = BTreeSet::new();
    let asked = &hir[question.asked].body;
    asked.for_each_subexpr(&mut |expr| {
        let Some(id) = search.unset_parameter_of_node(expr).filter(|id| told.insert(*id)) else {
            return;
        };
        let param = &hir[id];
        let name = &hir[id].name;
        let here = match expr.kind {
            ExprKind::Param(_) => "its value is needed here",
            _ => "this needs its value",
        };
        let help = if is_own(id) {
            format!("give `{name}` a value in a configuration, and start with `--config`")
        } else {
            format!("define it instead, as in `let {name} = …`")
        };
        // If the expression is part of a declaration, such as the implementation of a set, the
        // error points at the entry itself.
        let place = if expr.span.file == asked.span.file { expr.span } else { asked.span };
        let message = format!("the parameter `{name}` has no value");
        let wrong = Diagnostic::error(codes::MISSING_PARAMETER, place, message);
        found.push(wrong.here(here).label(param.span, "declared here").help(help));
    });
    found
}

struct Search<'h> {
    hir: &'h Hir,
    is_valued: &'h dyn Fn(ParamId) -> bool,
    /// For each visited definition, the parameter without a value that it needs.
    known: BTreeMap<DefId, Option<ParamId>>,
}

impl Search<'_> {
    /// Returns a parameter without a value that the node `expr` needs, directly or through the
    /// definition or header that it names. Its subexpressions are not visited.
    fn unset_parameter_of_node(&mut self, expr: &Expr) -> Option<ParamId> {
        match &expr.kind {
            ExprKind::Param(id) => Some(*id).filter(|id| !(self.is_valued)(*id)),
            ExprKind::Global(id, _) => {
                if let Some(known) = self.known.get(id) {
                    return *known;
                }
                // The placeholder ends recursion: a recursive definition needs only what its other
                // parts need.
                self.known.insert(*id, None);
                let hir = self.hir;
                let needed = self.first_unset_parameter(&hir[*id].body);
                self.known.insert(*id, needed);
                needed
            }
            ExprKind::Component(id, _) | ExprKind::Msg(id, _) => match &self.hir[*id].header {
                Header::Literal(_) => None,
                Header::Computed(header) => self.first_unset_parameter(header),
            },
            _ => None,
        }
    }

    /// Returns the first parameter without a value that `expr` or any of its subexpressions needs.
    fn first_unset_parameter(&mut self, expr: &Expr) -> Option<ParamId> {
        let mut first = None;
        expr.for_each_subexpr(&mut |part| {
            first = first.or_else(|| self.unset_parameter_of_node(part))
        });
        first
    }
}
