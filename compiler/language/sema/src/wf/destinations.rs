//! Warns about output messages that are certainly sent to a node of the system instead of a client.

use std::collections::{BTreeMap, BTreeSet};

use evc_base::Diagnostic;

use super::own_exprs;
use crate::hir::{ClassForm, Component, Direction, Expr, ExprKind, Hir, LocalId, ParamId, PatKind};
use crate::problems;

/// Returns a warning for each output that is sent to the sender's own location, or to a parameter
/// at which processes are placed.
pub(super) fn collect_warnings(hir: &Hir) -> Vec<Diagnostic> {
    let inside = Inside::collect(hir);
    let mut found = Vec::new();
    for root in own_exprs(hir) {
        root.for_each_subexpr(&mut |expr| found.extend(inside.diagnose_output_send(hir, expr)));
    }
    found
}

/// The variables and parameters that are known to hold the locations of nodes.
#[derive(Default)]
struct Inside<'h> {
    /// The variables that hold the process's own location.
    own: BTreeSet<LocalId>,
    /// The parameters, each a location or a bag of locations, at which `@` places processes.
    placed: BTreeSet<ParamId>,
    /// The values of local definitions.
    locals: BTreeMap<LocalId, &'h Expr>,
}

impl<'h> Inside<'h> {
    /// Collects the variables and parameters of `hir` that hold the locations of nodes.
    fn collect(hir: &'h Hir) -> Self {
        let mut inside = Self::default();
        for root in own_exprs(hir) {
            root.for_each_subexpr(&mut |expr| {
                if let ExprKind::Let(pat, value, _) = &expr.kind
                    && let PatKind::Var(id) = pat.kind
                {
                    inside.locals.insert(id, &**value);
                }
            });
        }
        for root in own_exprs(hir) {
            root.for_each_subexpr(&mut |expr| inside.record_class_locations(hir, expr));
        }
        inside
    }

    /// Records the node locations that the class form `expr` reveals: the location parameter of its
    /// functions, and the parameters at which `@` places a class.
    fn record_class_locations(&mut self, hir: &'h Hir, expr: &'h Expr) {
        match &expr.kind {
            ExprKind::Compose(function, ..)
            | ExprKind::ComposeBags(function, _)
            | ExprKind::Default(_, function)
            | ExprKind::Form(ClassForm::Output | ClassForm::OnLoc, function) => {
                self.record_location_parameter(hir, function);
            }
            ExprKind::State(_, init, transitions, _) => {
                self.record_location_parameter(hir, init);
                for (each, _) in transitions {
                    self.record_location_parameter(hir, each);
                }
            }
            ExprKind::At(_, places) => match &places.kind {
                ExprKind::Param(id) => {
                    self.placed.insert(*id);
                }
                ExprKind::Bag(places) => {
                    self.placed.extend(places.iter().filter_map(|place| match place.kind {
                        ExprKind::Param(id) => Some(id),
                        _ => None,
                    }));
                }
                _ => {}
            },
            _ => {}
        }
    }

    /// Records the next parameter of `function`, to which a class form passes the location, as
    /// holding the process's own location.
    fn record_location_parameter(&mut self, hir: &'h Hir, function: &'h Expr) {
        let (head, args) = function.head_and_args();
        let mut value = match &head.kind {
            ExprKind::Global(id, _) => &hir[*id].body,
            ExprKind::Local(id, _) => match self.locals.get(id) {
                Some(value) => value,
                None => return,
            },
            _ => head,
        };
        for _ in args {
            let ExprKind::Lambda(_, body) = &value.kind else { return };
            value = body;
        }
        if let ExprKind::Lambda(pat, _) = &value.kind
            && let PatKind::Var(id) = pat.kind
        {
            self.own.insert(id);
        }
    }

    /// Returns a warning if `expr` sends an output message to a known node location.
    fn diagnose_output_send(&self, hir: &Hir, expr: &Expr) -> Option<Diagnostic> {
        let ExprKind::Apply(function, to) = &expr.kind else { return None };
        let (head, before) = function.head_and_args();
        let ExprKind::Component(id, component) = head.kind else { return None };
        let delays = match component {
            Component::Send | Component::Broadcast | Component::Sign | Component::SignAll => 0,
            Component::SendAfter | Component::BroadcastAfter => 1,
            Component::Base | Component::Verify => return None,
        };
        let message = &hir[id];
        if message.direction != Direction::Output || before.len() != delays {
            return None;
        }
        let place = match &to.kind {
            ExprKind::Local(local, _) if self.own.contains(local) => {
                "the location of the sender itself".to_owned()
            }
            ExprKind::Param(param) if self.placed.contains(param) => {
                format!("processes run at `{}`", hir[*param].name)
            }
            _ => return None,
        };
        Some(problems::output_stays_inside(to.span, message, &place))
    }
}
