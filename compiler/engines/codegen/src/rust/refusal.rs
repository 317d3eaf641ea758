//! Finds what generated Rust cannot express yet, before any code is generated.
//!
//! The interpreter can run these constructs, so a specification that is rejected here is not wrong.
//! The rest of this crate relies on these checks.

use std::collections::BTreeSet;

use evc_base::{Diagnostic, Span, codes};
use evc_ir::{Binary, Expr, ExprKind, Primitive, Stmt, System, Ty, TypeKind, visit};

/// The maximum number of tuple components for which Rust implements comparison and printing.
const COMPONENTS_MAX: usize = 12;

/// Returns an error for each construct in `system` that cannot be translated to Rust, in source
/// order.
pub fn find_unsupported_constructs(system: &System) -> Vec<Diagnostic> {
    let computed = system.messages.iter().any(|message| message.header.literal_tokens().is_none());
    let mut found = Found { system, places: Vec::new() };
    for param in &system.params {
        found.check_stored_type(&param.ty, param.span);
        if !found.is_configurable(&param.ty) {
            found
                .add(param.span, "a parameter that holds functions in a list or another container");
        }
    }
    for message in &system.messages {
        found.check_stored_type(&message.ty, message.span);
    }
    for function in &system.functions {
        found.check_expr(&function.body);
    }
    for machine in &system.machines {
        found.check_expr(&machine.placement);
        if let Some(ty) = &machine.yields {
            found.check_stored_type(ty, machine.placement.span);
        }
        for var in &machine.vars {
            found.check_stored_type(&var.ty, var.span);
            if found.contains_type(&var.ty, &|ty| matches!(ty, Ty::Function(..))) {
                found.add(var.span, "a state that holds functions");
            }
            if computed && found.contains_type(&var.ty, &|ty| *ty == Ty::Msg) {
                found.add(var.span, "a state that holds messages whose headers are computed");
            }
            if let Some(init) = &var.init {
                found.check_expr(init);
            }
        }
        for action in &machine.actions {
            visit::each_stmt(&action.body, &mut |stmt: &Stmt| {
                for expr in visit::exprs(stmt) {
                    found.check_expr(expr);
                }
            });
        }
    }
    found.into_diagnostics()
}

/// The unsupported constructs found so far.
struct Found<'a> {
    system: &'a System,
    /// The location and description of each construct, and the type if a type is what cannot be
    /// expressed.
    places: Vec<(Span, &'static str, Option<Ty>)>,
}

impl Found<'_> {
    /// Records the unsupported construct `what` at `span`.
    fn add(&mut self, span: Span, what: &'static str) {
        self.places.push((span, what, None));
    }

    /// Returns whether `holds` is true for `ty` or for any type in it.
    fn contains_type(&self, ty: &Ty, holds: &dyn Fn(&Ty) -> bool) -> bool {
        self.system.any_nested_type(ty, &mut |part| holds(part))
    }

    /// Returns whether a configuration can set values of `ty`. It cannot set functions inside a
    /// list or another container.
    fn is_configurable(&self, ty: &Ty) -> bool {
        match ty {
            Ty::Function(from, to) => self.is_configurable(from) && self.is_configurable(to),
            Ty::Tuple(parts) | Ty::Record(_, parts) => {
                parts.iter().all(|part| self.is_configurable(part))
            }
            ty => !self.contains_type(ty, &|part| matches!(part, Ty::Function(..))),
        }
    }

    /// Returns whether `ty` contains a declared type other than a data type, such as a type
    /// parameter that a configuration sets.
    fn contains_open_type(&self, ty: &Ty) -> bool {
        self.contains_type(ty, &|part| match part {
            Ty::Named(name) => {
                let def = self.system.types.iter().find(|def| def.name == *name);
                !matches!(def.map(|def| &def.kind), Some(TypeKind::Data(_)))
            }
            _ => false,
        })
    }

    /// Checks the type of a value that is only built, copied and destructured. Rust can do that
    /// with tuples of any size, and lowering creates wide tuples, for example of the fields that a
    /// branch sets.
    fn check_temporary_type(&mut self, ty: &Ty, span: Span) {
        match ty {
            Ty::Tuple(_) | Ty::Sum(..) | Ty::List(_) | Ty::Bag(_) | Ty::Function(..) => {
                for part in ty.parts() {
                    self.check_temporary_type(part, span);
                }
            }
            _ => self.check_stored_type(ty, span),
        }
    }

    /// Checks the type of a value that may also be compared, printed or stored.
    fn check_stored_type(&mut self, ty: &Ty, span: Span) {
        let is_wide = |ty: &Ty| matches!(ty, Ty::Tuple(parts) if parts.len() > COMPONENTS_MAX);
        let has_odd_keys = |ty: &Ty| match ty {
            Ty::Map(key, _) => self.contains_type(key, &|part| *part == Ty::Msg),
            _ => false,
        };
        let holds_functions = |ty: &Ty| match ty {
            Ty::Named(_) => self.contains_type(ty, &|part| matches!(part, Ty::Function(..))),
            _ => false,
        };
        let what = if self.contains_type(ty, &is_wide) {
            "a tuple of more than 12 components"
        } else if self.contains_type(ty, &has_odd_keys) {
            "a map whose keys hold messages"
        } else if self.contains_type(ty, &holds_functions) {
            "a data type that holds functions"
        } else {
            return;
        };
        self.places.push((span, what, Some(ty.clone())));
    }

    /// Records the unsupported types, comparisons and function values in `expr`.
    fn check_expr(&mut self, expr: &Expr) {
        visit::each_subexpr(expr, &mut |part| {
            self.check_temporary_type(&part.ty, part.span);
            if let ExprKind::Binary(Binary::Equal | Binary::Unequal | Binary::Contains, ..)
            | ExprKind::Primitive(Primitive::Identical | Primitive::Digest, _) = part.kind
            {
                for it in visit::parts(part) {
                    self.check_stored_type(&it.ty, it.span);
                }
            }
            match &part.kind {
                ExprKind::Lambda(_, body) => {
                    let of_event = |kind: &ExprKind| {
                        matches!(
                            kind,
                            ExprKind::First | ExprKind::Authentic | ExprKind::Childless(_)
                        )
                    };
                    if visit::any_subexpr(body, &of_event) {
                        self.add(part.span, "a function as a value that depends on its event");
                    }
                }
                ExprKind::Binary(Binary::Equal | Binary::Unequal | Binary::Contains, a, _)
                    if self.contains_open_type(&a.ty) =>
                {
                    self.add(part.span, "a comparison of values whose type a configuration gives");
                }
                ExprKind::Primitive(Primitive::Identical, args)
                    if args.iter().any(|arg| {
                        self.contains_type(&arg.ty, &|ty| matches!(ty, Ty::Function(..)))
                    }) =>
                {
                    self.add(part.span, "a comparison of functions");
                }
                _ => {}
            }
        });
    }

    /// Converts the recorded constructs to errors, in source order and without duplicates.
    fn into_diagnostics(mut self) -> Vec<Diagnostic> {
        self.places.sort_by_key(|(span, ..)| (span.file, span.start, span.end));
        // Report each type only where it occurs first.
        let mut seen = BTreeSet::new();
        let first = |(span, what, ty): &(Span, &'static str, Option<Ty>)| {
            let place = ty.is_none().then_some((span.file, span.start, span.end));
            seen.insert((*what, ty.clone(), place))
        };
        self.places.retain(first);
        let refused = self.places.into_iter().map(|(span, what, _)| {
            let title = format!("this version cannot generate Rust for {what}");
            Diagnostic::error(codes::NOT_YET, span, title)
                .here("valid evml, but not supported in generated Rust yet")
                .help("run the specification with `evc sim` or `evc run --engine interp`")
        });
        refused.collect()
    }
}
