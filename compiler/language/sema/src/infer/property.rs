//! Properties, assumptions and guarantees (`properties.md` of the manual).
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
use crate::unfold::unfolded;

/// The state for properties, for one text.
#[derive(Debug, Default)]
pub(super) struct Context {
    /// The names of the properties so far, with their places.
    names: BTreeMap<SmolStr, Span>,
    /// The propositions assumed so far.
    assumptions: Vec<Expr>,
    /// The parameters so far that are classes.
    pub(super) classes: Vec<Expr>,
    /// How many parameters have been examined for `classes`.
    looked_at: usize,
    /// Prints the parts of properties.
    pub(super) fragments: Fragments,
}

impl Infer {
    /// A property declaration.
    pub(super) fn property(&mut self, item: &ast::Item, property: &ast::Property) {
        let name = &property.name;
        if let Some(first) = self.properties.names.insert(name.text.clone(), name.span) {
            self.report(problems::property_twice(name.span, &name.text, first));
        }
        // The nodes and classes of all binders are outside the scope of their patterns.
        let nodes = property.nodes.as_ref().map(|nodes| self.nodes(nodes));
        let further: Vec<Source> = property.further.iter().map(|it| self.source(it)).collect();
        let mark = self.scope.mark();
        // In any other head, `m'undelivered` gets the error that it gets in an expression.
        let undelivered = if property.kind.is_on_all() && property.args.is_empty() {
            self.undelivered(&property.class, property.nodes.as_ref())
        } else {
            None
        };
        let (class, variables) = match &undelivered {
            Some((_, base)) => (base.clone(), Vec::new()),
            None => self.observed(property),
        };
        let undelivered = undelivered.map(|(message, _)| message);
        let value = self.observed_type(&class, &property.class.text);
        let with = property.with.as_ref();
        let with = with.map(|with| self.with(with, value, property.class.span));
        let has_map = property.kind.is_on_all() && undelivered.is_none();
        let tabulation = has_map.then(|| self.tabulation(property.class.span, value).0);
        let because = Some((property.class.span, "the class has values of this type".into()));
        let first = if property.kind.is_on_all() {
            self.pattern_after_all(&property.first, &property.class, value, undelivered.is_some())
        } else {
            self.pat(&property.first, value, &because)
        };
        let further = property.further.iter().zip(further);
        let further: Vec<Binder> = further.map(|(it, source)| self.binder(it, source)).collect();
        let second = property.second.as_ref().map(|pat| self.pat(pat, value, &because));
        if property.kind == PropertyKind::Memory {
            self.bind_input(with.as_ref());
        }
        let body = self.proposition(&property.body);
        self.scope.leave(mark);
        self.settle_comparisons();
        if property.kind == PropertyKind::Convergence && self.is_sound() {
            self.refuse_passing(&class, &property.class);
        }
        if property.kind.is_global() && undelivered.is_none() && self.is_sound() {
            self.require_current(&class, &property.class, property.kind);
        }
        for (binder, written) in further.iter().zip(&property.further) {
            if binder.undelivered.is_none() && self.is_sound() {
                self.require_current(&binder.class, &written.class, property.kind);
            }
        }
        // A condition only describes states, so no hypothesis restricts it.
        let is_claim = property.kind != PropertyKind::Condition;
        let defined = unfolded(&self.hir, &class).map(|defined| &defined.kind);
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

    /// The class that a property observes, applied to its argument patterns, with their variables.
    fn observed(&mut self, property: &ast::Property) -> (Expr, Vec<LocalId>) {
        let name = &property.class;
        let mut class = self.name(name.span, &name.text);
        let mut variables = Vec::new();
        for (at, arg) in property.args.iter().enumerate() {
            let (from, to) = match self.hir.types.view(class.ty) {
                View::Con(Con::Arrow, [from, to]) => (*from, *to),
                _ => {
                    if !matches!(class.kind, ExprKind::Error) {
                        let given = property.args.len();
                        self.report(problems::too_many_patterns(arg.span, &name.text, at, given));
                    }
                    (self.fresh(), self.fresh())
                }
            };
            let surplus = !matches!(self.hir.types.view(class.ty), View::Con(Con::Arrow, _));
            let because = Some((name.span, format!("`{}` takes this type", name.text).into()));
            let pat = self.pat(arg, from, &because);
            self.settle_waiting();
            let argument = self.pattern_value(&pat, &mut variables);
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

    /// The value that a pattern matches, as an expression; each `_` becomes a variable with an
    /// internal name.
    pub(super) fn pattern_value(&mut self, pat: &Pat, variables: &mut Vec<LocalId>) -> Expr {
        let kind = match &pat.kind {
            PatKind::Var(id) => {
                variables.push(*id);
                ExprKind::Local(*id, Vec::new())
            }
            PatKind::Unit => ExprKind::Unit,
            PatKind::Tuple(parts) => {
                ExprKind::Tuple(parts.iter().map(|p| self.pattern_value(p, variables)).collect())
            }
            PatKind::Record(fields) if let Some(record) = self.hir.types.record(pat.ty) => {
                let all = record.fields.iter().zip(record.types).map(|(field, ty)| {
                    let written = fields.iter().find(|(name, _)| name == field);
                    let omitted = Pat { kind: PatKind::Wild, ty: *ty, span: pat.span };
                    written.map_or(omitted, |(_, part)| part.clone())
                });
                let all: Vec<Pat> = all.collect();
                ExprKind::Record(all.iter().map(|p| self.pattern_value(p, variables)).collect())
            }
            // The parser reports other patterns, and treats them like `_`.
            _ => {
                let name = format_smolstr!("_{}", variables.len() + 1);
                let id = self.local(name, pat.ty, pat.span);
                variables.push(id);
                ExprKind::Local(id, Vec::new())
            }
        };
        Expr { kind, ty: pat.ty, span: pat.span }
    }

    /// The type of the values of an observed class.
    pub(super) fn observed_type(&mut self, class: &Expr, name: &str) -> TyId {
        let element = self.fresh();
        let wanted = self.hir.types.con(Con::Class, vec![element]);
        if !matches!(class.kind, ExprKind::Error) && self.hir.types.unify(wanted, class.ty).is_err()
        {
            let found = self.hir.types.show(class.ty);
            let lacking = self.lacks_arguments(class.ty);
            self.report(problems::observes_no_class(class.span, name, &found, lacking));
        }
        element
    }

    /// Refuses the class of a convergence if it has values only at certain events.
    fn refuse_passing(&mut self, class: &Expr, name: &ast::Name) {
        let passing = past::present(&self.hir, class);
        let mut passing = passing.into_iter().filter(|part| part.kind != PresentKind::State);
        if let Some(part) = passing.next() {
            self.report(problems::has_no_last_value(name.span, &name.text, "a convergence", &part));
        }
    }

    /// Refuses the class of a global invariant, unless it is a `Memory`, or its values at the last
    /// event of a node are those of the node's current state.
    fn require_current(&mut self, class: &Expr, name: &ast::Name, kind: PropertyKind) {
        if self.hir.state_of_memory(class).is_some() {
            return;
        }
        let parts = past::parts(&self.hir, class);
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
                self.report(problems::has_no_last_value(name.span, &name.text, form, part));
            }
            None => {}
        }
    }

    /// The nodes after `@`.
    pub(super) fn nodes(&mut self, nodes: &ast::Expr) -> Expr {
        let loc = self.atom(Con::Loc);
        let bag = self.hir.types.con(Con::Bag, [loc]);
        self.check(nodes, bag, &Some((nodes.span, "`@` takes a bag of locations".into())))
    }

    /// `\value. \nodes. {node -> value node | node in nodes}` for values of a type, and the type of
    /// that map.
    pub(super) fn tabulation(&mut self, span: Span, value: TyId) -> (Expr, TyId) {
        let name = |text: &str| ast::Name { text: text.into(), span };
        let used = |text| ast::Expr { kind: ast::ExprKind::Name(name(text)), span };
        let bound = |text| ast::Pattern { kind: ast::PatternKind::Var(name(text)), span };
        // No text has names with blanks, so no `variable` declaration applies to these.
        let [function, nodes, node] = ["the value", "the nodes", "the node"];
        let entry = ast::ExprKind::Apply(used(function).into(), used(node).into());
        let entry = ast::Collected::Map(used(node), ast::Expr { kind: entry, span });
        let clauses = vec![ast::Clause::Generator(bound(node), used(nodes))];
        let map = ast::Expr { kind: ast::ExprKind::Comprehension(entry.into(), clauses), span };
        let whole = [nodes, function].into_iter().fold(map, |body, argument| ast::Expr {
            kind: ast::ExprKind::Lambda(bound(argument), body.into()),
            span,
        });
        let loc = self.atom(Con::Loc);
        let result = self.fresh();
        let types = &mut self.hir.types;
        let bag = types.con(Con::Bag, [loc]);
        let rest = types.arrow(bag, result);
        let of_location = types.arrow(loc, value);
        let expected = types.arrow(of_location, rest);
        let uses = self.hir.uses.len();
        let tabulation = self.check(&whole, expected, &None);
        self.settle_waiting();
        self.hir.uses.truncate(uses);
        (tabulation, result)
    }

    /// Whether a type is a function that finally returns a class.
    fn lacks_arguments(&self, mut ty: TyId) -> bool {
        let mut takes_some = false;
        while let View::Con(Con::Arrow, [_, to]) = self.hir.types.view(ty) {
            (ty, takes_some) = (*to, true);
        }
        takes_some && self.is_class(ty)
    }

    /// The part of a progress or memory property after `with`. Its variables are only in scope in
    /// the condition.
    fn with(&mut self, with: &ast::PropertyWith, state: TyId, observed: Span) -> With {
        let name = &with.class;
        let class = self.name(name.span, &name.text);
        let input = self.observed_type(&class, &name.text);
        let mark = self.scope.mark();
        let because = Some((name.span, "the class has values of this type".into()));
        let pattern = with.pattern.as_ref().map(|pat| self.pat(pat, input, &because));
        let condition = with.condition.as_ref().map(|(pat, condition)| {
            let because = Some((observed, "the class has values of this type".into()));
            let pat = self.pat(pat, state, &because);
            (pat, self.proposition(condition))
        });
        self.scope.leave(mark);
        With { pattern, class, condition }
    }

    /// Adds the input of a memory property to the scope of its statement.
    fn bind_input(&mut self, with: Option<&With>) {
        let mut ids = Vec::new();
        if let Some(pat) = with.and_then(|with| with.pattern.as_ref()) {
            pat.each_variable(&mut |id| ids.push(id));
        }
        for id in ids {
            let name = self.hir[id].name.clone();
            self.scope.bind(name, Entry::Local(id));
        }
    }

    /// The parameters so far that are classes.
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

    fn property_text(&mut self, property: &ast::Property) -> PropertyText {
        let print = &mut self.properties.fragments;
        let mut text = PropertyText {
            first: print.pattern(&property.first),
            second: property.second.as_ref().map(|pat| print.pattern(pat)).unwrap_or_default(),
            class: print.application(&property.class, &property.args),
            nodes: property.nodes.as_ref().map(|nodes| print.expr(nodes)).unwrap_or_default(),
            body: print.expr(&property.body),
            ..PropertyText::default()
        };
        if let Some(with) = &property.with {
            text.input = with.pattern.as_ref().map(|pat| print.pattern(pat)).unwrap_or_default();
            text.with = with.class.text.to_string();
            if let Some((state, condition)) = &with.condition {
                text.state = print.pattern(state);
                text.condition = print.expr(condition);
            }
        }
        text
    }

    /// `assume p q`: hypotheses of all properties and guarantees that follow.
    pub(super) fn assume(&mut self, _item: &ast::Item, names: &[ast::Name]) {
        let assumed = self.propositions(names);
        self.hir.assumptions.extend(assumed.iter().cloned());
        self.properties.assumptions.extend(assumed);
    }

    /// `guarantee p q`: claims of the specification.
    pub(super) fn guarantee(&mut self, _item: &ast::Item, names: &[ast::Name]) {
        let guaranteed = self.propositions(names);
        let assumptions = &self.properties.assumptions;
        let guarantee = |proposition| Guarantee { proposition, assumptions: assumptions.clone() };
        self.hir.guarantees.extend(guaranteed.into_iter().map(guarantee));
    }

    /// The named propositions. A `Bool` is not accepted: only declarations of type `Prop` are
    /// intended as assumptions or guarantees.
    fn propositions(&mut self, names: &[ast::Name]) -> Vec<Expr> {
        let mut found = Vec::new();
        for name in names {
            let expr = self.name(name.span, &name.text);
            if matches!(expr.kind, ExprKind::Error) {
                continue;
            }
            if matches!(self.hir.types.view(expr.ty), View::Con(Con::Prop, _)) {
                found.push(expr);
            } else {
                let is_bool = matches!(self.hir.types.view(expr.ty), View::Con(Con::Bool, _));
                let ty = self.hir.types.show(expr.ty);
                self.report(problems::no_named_proposition(name.span, &name.text, &ty, is_bool));
            }
        }
        found
    }
}
