//! Type-checks properties, assumptions and guarantees (`properties.md` of the manual).
//!
//! A property observes a class at one or two events. The variables of the class's arguments are in
//! scope in the whole property. The variables of the patterns for observed values are in scope in
//! the statement. The input of a progress property and the state of its condition are in scope only
//! in the condition, because they are existentially quantified.

use std::collections::BTreeMap;

use evc_base::Span;
use evc_syntax::Fragments;
use evc_syntax::ast::{self, PropertyKind};
use smol_str::{SmolStr, format_smolstr};

use super::Infer;
use super::binder::Source;
use crate::hir::{Binder, Guarantee, LocalId, StateKind, With};
use crate::hir::{Expr, ExprKind, ParamId, Pat, PatKind, Property, PropertyText};
use crate::names::Entry;
use crate::past::{self, PresentKind};
use crate::problems;
use crate::ty::{Con, TyId, View};
use crate::unfold::unfold_to_head_form;

/// What the earlier declarations of one file contribute to checking its properties.
#[derive(Debug, Default)]
pub(super) struct Context {
    /// The source location of each property declared so far, by name.
    names: BTreeMap<SmolStr, Span>,
    /// The propositions assumed so far.
    assumptions: Vec<Expr>,
    /// The parameters declared so far whose type is an event class.
    pub(super) classes: Vec<Expr>,
    /// How many parameters have been examined for `classes`.
    looked_at: usize,
    /// The printer that renders the parts of a property as source text.
    pub(super) fragments: Fragments,
}

impl Infer {
    /// Type-checks the declaration of `property` and adds it to the HIR.
    pub(super) fn declare_property(&mut self, item: &ast::Item, property: &ast::Property) {
        let name = &property.name;
        if let Some(first) = self.properties.names.insert(name.text.clone(), name.span) {
            self.report(problems::duplicate_property_name(name.span, &name.text, first));
        }
        // The nodes and classes of all binders are outside the scope of their patterns.
        let nodes = property.nodes.as_ref().map(|nodes| self.check_node_set(nodes));
        let further: Vec<Source> =
            property.further.iter().map(|it| self.resolve_binder_source(it)).collect();
        let mark = self.scope.mark();
        // In any other kind of head, `m'undelivered` causes the same error as in an expression.
        let undelivered = if property.kind.is_on_all() && property.args.is_empty() {
            self.resolve_undelivered(&property.class, property.nodes.as_ref())
        } else {
            None
        };
        let (class, variables) = match &undelivered {
            Some((_, base)) => (base.clone(), Vec::new()),
            None => self.check_observed_class(property),
        };
        let undelivered = undelivered.map(|(message, _)| message);
        let value = self.observed_element_type(&class, &property.class.text);
        let with = property.with.as_ref();
        let with = with.map(|with| self.check_with_clause(with, value, property.class.span));
        let has_map = property.kind.is_on_all() && undelivered.is_none();
        let tabulation = has_map.then(|| self.build_tabulation(property.class.span, value).0);
        let because = Some((property.class.span, "the class has values of this type".into()));
        let first = if property.kind.is_on_all() {
            self.check_pattern_after_all(
                &property.first,
                &property.class,
                value,
                undelivered.is_some(),
            )
        } else {
            self.check_binding_pattern(&property.first, value, &because)
        };
        let further = property.further.iter().zip(further);
        let further: Vec<Binder> =
            further.map(|(it, source)| self.check_binder(it, source)).collect();
        let second =
            property.second.as_ref().map(|pat| self.check_binding_pattern(pat, value, &because));
        if property.kind == PropertyKind::Memory {
            self.bind_input_variables(with.as_ref());
        }
        let body = self.check_proposition(&property.body);
        self.scope.leave(mark);
        self.check_pending_comparisons();
        if property.kind == PropertyKind::Convergence && self.is_error_free() {
            self.reject_transient_class(&class, &property.class);
        }
        if property.kind.is_global() && undelivered.is_none() && self.is_error_free() {
            self.require_current_state(&class, &property.class, property.kind);
        }
        for (binder, written) in further.iter().zip(&property.further) {
            if binder.undelivered.is_none() && self.is_error_free() {
                self.require_current_state(&binder.class, &written.class, property.kind);
            }
        }
        // A condition only describes states, so no hypothesis restricts it.
        let is_claim = property.kind != PropertyKind::Condition;
        let defined = unfold_to_head_form(&self.hir, &class).map(|defined| &defined.kind);
        let is_state = matches!(defined, Some(ExprKind::State(StateKind::State, ..)));
        let property = Property {
            name: name.text.clone(),
            kind: property.kind,
            variables,
            class,
            is_state,
            first,
            second,
            nodes,
            tabulation,
            undelivered,
            further,
            with,
            body,
            assumptions: if is_claim { self.properties.assumptions.clone() } else { Vec::new() },
            single_valued: if is_claim { self.class_parameters() } else { Vec::new() },
            text: self.property_text(property),
            include: self.unit.include,
            doc: item.doc.clone(),
            span: name.span,
        };
        self.hir.properties.push(property);
    }

    /// Resolves the class that `property` observes and applies it to its argument patterns. Returns
    /// the application and the variables of those patterns.
    fn check_observed_class(&mut self, property: &ast::Property) -> (Expr, Vec<LocalId>) {
        let name = &property.class;
        let mut class = self.infer_name(name.span, &name.text);
        let mut variables = Vec::new();
        for (at, arg) in property.args.iter().enumerate() {
            let (from, to) = match self.hir.types.view(class.ty) {
                View::Con(Con::Arrow, [from, to]) => (*from, *to),
                _ => {
                    if !matches!(class.kind, ExprKind::Error) {
                        let given = property.args.len();
                        self.report(problems::too_many_patterns(arg.span, &name.text, at, given));
                    }
                    (self.fresh_type(), self.fresh_type())
                }
            };
            let surplus = !matches!(self.hir.types.view(class.ty), View::Con(Con::Arrow, _));
            let because = Some((name.span, format!("`{}` takes this type", name.text).into()));
            let pat = self.check_binding_pattern(arg, from, &because);
            self.finish_postponed_uses();
            let argument = self.pattern_to_expr(&pat, &mut variables);
            let span = class.span.to(arg.span);
            if surplus {
                // Surplus patterns are only checked to declare their variables.
                class = Expr { kind: ExprKind::Error, ty: to, span };
                continue;
            }
            let kind = ExprKind::Apply(class.into(), argument.into());
            class = Expr { kind, ty: to, span };
        }
        (class, variables)
    }

    /// Converts `pat` to an expression for the value that it matches, and adds its variables to
    /// `variables`. Each `_` becomes a new variable: `(x, _)` becomes `(x, _2)`.
    pub(super) fn pattern_to_expr(&mut self, pat: &Pat, variables: &mut Vec<LocalId>) -> Expr {
        let kind = match &pat.kind {
            PatKind::Var(id) => {
                variables.push(*id);
                ExprKind::Local(*id, Vec::new())
            }
            PatKind::Unit => ExprKind::Unit,
            PatKind::Tuple(parts) => {
                ExprKind::Tuple(parts.iter().map(|p| self.pattern_to_expr(p, variables)).collect())
            }
            PatKind::Record(fields) if let Some(record) = self.hir.types.as_record(pat.ty) => {
                let all = record.fields.iter().zip(record.types).map(|(field, ty)| {
                    let written = fields.iter().find(|(name, _)| name == field);
                    let omitted = Pat { kind: PatKind::Wild, ty: *ty, span: pat.span };
                    written.map_or(omitted, |(_, part)| part.clone())
                });
                let all: Vec<Pat> = all.collect();
                ExprKind::Record(all.iter().map(|p| self.pattern_to_expr(p, variables)).collect())
            }
            // The parser reports other patterns, and treats them like `_`.
            _ => {
                let name = format_smolstr!("_{}", variables.len() + 1);
                let id = self.add_local(name, pat.ty, pat.span);
                variables.push(id);
                ExprKind::Local(id, Vec::new())
            }
        };
        Expr { kind, ty: pat.ty, span: pat.span }
    }

    /// Returns the element type of `class`, which a property observes. Reports an error if it is
    /// not an event class.
    pub(super) fn observed_element_type(&mut self, class: &Expr, name: &str) -> TyId {
        let element = self.fresh_type();
        let wanted = self.hir.types.con(Con::Class, vec![element]);
        if !matches!(class.kind, ExprKind::Error) && self.hir.types.unify(wanted, class.ty).is_err()
        {
            let found = self.hir.types.show(class.ty);
            let lacking = self.is_function_to_class(class.ty);
            self.report(problems::observes_no_class(class.span, name, &found, lacking));
        }
        element
    }

    /// Reports an error if `class`, which a convergence property observes, has values only at
    /// certain events.
    fn reject_transient_class(&mut self, class: &Expr, name: &ast::Name) {
        let passing = past::event_dependent_parts(&self.hir, class);
        let mut passing = passing.into_iter().filter(|part| part.kind != PresentKind::State);
        if let Some(part) = passing.next() {
            self.report(problems::no_value_between_events(
                name.span,
                &name.text,
                "a convergence",
                &part,
            ));
        }
    }

    /// Reports an error unless `class`, which a global property observes, yields the current state
    /// of a node. It does if it is a `Memory`, or if its values at a node's last event are those of
    /// the node's current state.
    fn require_current_state(&mut self, class: &Expr, name: &ast::Name, kind: PropertyKind) {
        if self.hir.state_of_memory(class).is_some() {
            return;
        }
        let parts = past::value_sources(&self.hir, class);
        let others = parts.iter().filter(|part| part.kind != PresentKind::State);
        match others.min_by_key(|part| part.kind == PresentKind::Earlier) {
            Some(part) if part.kind == PresentKind::Earlier => {
                self.report(problems::lags_behind(name.span, &name.text, part));
            }
            Some(part) => {
                let form = match kind {
                    PropertyKind::Condition => "a condition",
                    PropertyKind::MapConvergence => "a convergence",
                    _ => "an invariant about several nodes",
                };
                self.report(problems::no_value_between_events(name.span, &name.text, form, part));
            }
            None => {}
        }
    }

    /// Type-checks `nodes`, the expression after `@` in a property, as a bag of locations.
    pub(super) fn check_node_set(&mut self, nodes: &ast::Expr) -> Expr {
        let loc = self.atomic_type(Con::Loc);
        let bag = self.hir.types.con(Con::Bag, [loc]);
        self.check_expr(nodes, bag, &Some((nodes.span, "`@` takes a bag of locations".into())))
    }

    /// Builds the function `\value. \nodes. {node -> value node | node in
    /// nodes}`, which tabulates values of type `value` by node. Returns it with the type of the
    /// resulting map.
    pub(super) fn build_tabulation(&mut self, span: Span, value: TyId) -> (Expr, TyId) {
        let name = |text: &str| ast::Name { text: text.into(), span };
        let used = |text| ast::Expr { kind: ast::ExprKind::Name(name(text)), span };
        let bound = |text| ast::Pattern { kind: ast::PatternKind::Var(name(text)), span };
        // Names in source files cannot contain spaces, so no `variable` declaration applies to
        // these names.
        let [function, nodes, node] = ["the value", "the nodes", "the node"];
        let entry = ast::ExprKind::Apply(used(function).into(), used(node).into());
        let entry = ast::Collected::Map(used(node), ast::Expr { kind: entry, span });
        let clauses = vec![ast::Clause::Generator(bound(node), used(nodes))];
        let map = ast::Expr { kind: ast::ExprKind::Comprehension(entry.into(), clauses), span };
        let whole = [nodes, function].into_iter().fold(map, |body, argument| ast::Expr {
            kind: ast::ExprKind::Lambda(bound(argument), body.into()),
            span,
        });
        let loc = self.atomic_type(Con::Loc);
        let result = self.fresh_type();
        let types = &mut self.hir.types;
        let bag = types.con(Con::Bag, [loc]);
        let rest = types.arrow(bag, result);
        let of_location = types.arrow(loc, value);
        let expected = types.arrow(of_location, rest);
        let uses = self.hir.uses.len();
        let tabulation = self.check_expr(&whole, expected, &None);
        self.finish_postponed_uses();
        self.hir.uses.truncate(uses);
        (tabulation, result)
    }

    /// Returns whether `ty` is a function type whose final result is a class.
    fn is_function_to_class(&self, mut ty: TyId) -> bool {
        let mut takes_some = false;
        while let View::Con(Con::Arrow, [_, to]) = self.hir.types.view(ty) {
            (ty, takes_some) = (*to, true);
        }
        takes_some && self.is_class(ty)
    }

    /// Type-checks the `with` clause of a progress or memory property. The clause's variables are
    /// in scope only in its condition.
    fn check_with_clause(&mut self, with: &ast::PropertyWith, state: TyId, observed: Span) -> With {
        let name = &with.class;
        let class = self.infer_name(name.span, &name.text);
        let input = self.observed_element_type(&class, &name.text);
        let mark = self.scope.mark();
        let because = Some((name.span, "the class has values of this type".into()));
        let pattern =
            with.pattern.as_ref().map(|pat| self.check_binding_pattern(pat, input, &because));
        let condition = with.condition.as_ref().map(|(pat, condition)| {
            let because = Some((observed, "the class has values of this type".into()));
            let pat = self.check_binding_pattern(pat, state, &because);
            (pat, self.check_proposition(condition))
        });
        self.scope.leave(mark);
        With { pattern, class, condition }
    }

    /// Brings the variables of the input pattern in `with` into scope for the statement of a memory
    /// property.
    fn bind_input_variables(&mut self, with: Option<&With>) {
        let mut ids = Vec::new();
        if let Some(pat) = with.and_then(|with| with.pattern.as_ref()) {
            pat.for_each_variable(&mut |id| ids.push(id));
        }
        for id in ids {
            let name = self.hir[id].name.clone();
            self.scope.bind(name, Entry::Local(id));
        }
    }

    /// Returns references to the parameters declared so far whose type is an event class.
    fn class_parameters(&mut self) -> Vec<Expr> {
        for (at, param) in self.hir.params.iter().enumerate().skip(self.properties.looked_at) {
            if matches!(self.hir.types.view(param.ty), View::Con(Con::Class, _)) {
                let kind = ExprKind::Param(ParamId(at as u32));
                self.properties.classes.push(Expr { kind, ty: param.ty, span: param.span });
            }
        }
        self.properties.looked_at = self.hir.params.len();
        self.properties.classes.clone()
    }

    /// Renders the patterns, classes and statement of `property` as source text.
    fn property_text(&mut self, property: &ast::Property) -> PropertyText {
        let print = &mut self.properties.fragments;
        let mut text = PropertyText {
            first: print.format_pattern(&property.first),
            second: property
                .second
                .as_ref()
                .map(|pat| print.format_pattern(pat))
                .unwrap_or_default(),
            class: print.format_application(&property.class, &property.args),
            nodes: property
                .nodes
                .as_ref()
                .map(|nodes| print.format_expr(nodes))
                .unwrap_or_default(),
            body: print.format_expr(&property.body),
            ..PropertyText::default()
        };
        if let Some(with) = &property.with {
            text.input =
                with.pattern.as_ref().map(|pat| print.format_pattern(pat)).unwrap_or_default();
            text.with = with.class.text.to_string();
            if let Some((state, condition)) = &with.condition {
                text.state = print.format_pattern(state);
                text.condition = print.format_expr(condition);
            }
        }
        text
    }

    /// Records the propositions of `assume p q` as hypotheses of all following properties and
    /// guarantees.
    pub(super) fn declare_assumptions(&mut self, _item: &ast::Item, names: &[ast::Name]) {
        let assumed = self.resolve_named_propositions(names);
        self.hir.assumptions.extend(assumed.iter().cloned());
        self.properties.assumptions.extend(assumed);
    }

    /// Records the propositions of `guarantee p q` as claims of the specification, under the
    /// assumptions made so far.
    pub(super) fn declare_guarantees(&mut self, _item: &ast::Item, names: &[ast::Name]) {
        let guaranteed = self.resolve_named_propositions(names);
        let assumptions = &self.properties.assumptions;
        let guarantee = |proposition| Guarantee { proposition, assumptions: assumptions.clone() };
        self.hir.guarantees.extend(guaranteed.into_iter().map(guarantee));
    }

    /// Resolves `names` to propositions, and reports each name whose type is not `Prop`. Even a
    /// `Bool` is rejected: only declarations of type `Prop` are intended as assumptions or
    /// guarantees.
    fn resolve_named_propositions(&mut self, names: &[ast::Name]) -> Vec<Expr> {
        let mut found = Vec::new();
        for name in names {
            let expr = self.infer_name(name.span, &name.text);
            if matches!(expr.kind, ExprKind::Error) {
                continue;
            }
            if matches!(self.hir.types.view(expr.ty), View::Con(Con::Prop, _)) {
                found.push(expr);
            } else {
                let is_bool = matches!(self.hir.types.view(expr.ty), View::Con(Con::Bool, _));
                let ty = self.hir.types.show(expr.ty);
                self.report(problems::name_is_not_proposition(name.span, &name.text, &ty, is_bool));
            }
        }
        found
    }
}
