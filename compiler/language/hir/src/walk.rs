//! Traversals of expressions and patterns.

#![deny(clippy::wildcard_enum_match_arm)]

use std::collections::{BTreeMap, BTreeSet};

use evc_base::Span;

use crate::ty::{GenericId, TyId, Types};
use crate::{
    Expr, ExprKind, Hir, LocalId, MessageId, ParamId, Pat, PatKind, Property, PropertyId,
    PropertyKind, With, aggregate, class_combinator, conversion, global_name, literal,
    logical_form,
};

/// Expands to a pattern that matches every expression without subexpressions.
macro_rules! leaf {
    () => {
        ExprKind::Local(..)
            | global_name!()
            | literal!()
            | ExprKind::Type(_)
            | ExprKind::Null
            | ExprKind::Error
    };
}

impl Expr {
    /// Visits the direct subexpressions from left to right.
    pub fn for_each_child<'e>(&'e self, visit: &mut dyn FnMut(&'e Expr)) {
        match &self.kind {
            leaf!() => {}
            ExprKind::Operation(a, _)
            | ExprKind::Access(a, _)
            | ExprKind::Elements(a)
            | ExprKind::ToBag(a)
            | ExprKind::ToInt(a)
            | ExprKind::Lambda(_, a)
            | ExprKind::Form(_, a)
            | ExprKind::Msg(_, a)
            | ExprKind::Any(a)
            | ExprKind::Holds(a)
            | ExprKind::Quantified(_, _, a) => visit(a),
            ExprKind::Apply(a, b)
            | ExprKind::Let(_, a, b)
            | ExprKind::LetRec(_, a, b)
            | ExprKind::Parallel(a, b)
            | ExprKind::At(a, b)
            | ExprKind::Delegate(a, b)
            | ExprKind::Until(a, b)
            | ExprKind::Default(a, b)
            | ExprKind::Otherwise(a, b)
            | ExprKind::ClassRec(_, a, b)
            | ExprKind::Wait(a, b)
            | ExprKind::Member(a, b)
            | ExprKind::Logic(_, a, b) => {
                for part in [a, b] {
                    visit(part);
                }
            }
            ExprKind::If(a, b, c) | ExprKind::Simulated(a, b, c) | ExprKind::Observes(a, b, c) => {
                for part in [a, b, c] {
                    visit(part);
                }
            }
            ExprKind::Tuple(parts)
            | ExprKind::Record(parts)
            | ExprKind::List(parts)
            | ExprKind::Bag(parts) => parts.iter().for_each(visit),
            ExprKind::Update(record, fields) => {
                visit(record);
                for (_, value) in fields {
                    visit(value);
                }
            }
            ExprKind::ComposeBags(function, inputs) => {
                visit(function);
                inputs.iter().for_each(visit);
            }
            ExprKind::Compose(function, inputs, prior) => {
                visit(function);
                inputs.iter().for_each(&mut *visit);
                prior.iter().filter_map(|prior| prior.default.as_deref()).for_each(visit);
            }
            ExprKind::State(_, init, transitions, reset) => {
                visit(init);
                for (transition, class) in transitions {
                    visit(transition);
                    visit(class);
                }
                reset.iter().flat_map(|it| [&it.function, &it.restart]).for_each(visit);
            }
            ExprKind::Case(value, arms) => {
                visit(value);
                for (_, arm) in arms {
                    visit(arm);
                }
            }
        }
    }

    /// Returns mutable references to the direct subexpressions, from left to right.
    fn children_mut(&mut self) -> Vec<&mut Self> {
        match &mut self.kind {
            leaf!() => Vec::new(),
            ExprKind::Operation(a, _)
            | ExprKind::Access(a, _)
            | ExprKind::Elements(a)
            | ExprKind::ToBag(a)
            | ExprKind::ToInt(a)
            | ExprKind::Lambda(_, a)
            | ExprKind::Form(_, a)
            | ExprKind::Msg(_, a)
            | ExprKind::Any(a)
            | ExprKind::Holds(a)
            | ExprKind::Quantified(_, _, a) => vec![a],
            ExprKind::Apply(a, b)
            | ExprKind::Let(_, a, b)
            | ExprKind::LetRec(_, a, b)
            | ExprKind::Parallel(a, b)
            | ExprKind::At(a, b)
            | ExprKind::Delegate(a, b)
            | ExprKind::Until(a, b)
            | ExprKind::Default(a, b)
            | ExprKind::Otherwise(a, b)
            | ExprKind::ClassRec(_, a, b)
            | ExprKind::Wait(a, b)
            | ExprKind::Member(a, b)
            | ExprKind::Logic(_, a, b) => vec![a, b],
            ExprKind::If(a, b, c) | ExprKind::Simulated(a, b, c) | ExprKind::Observes(a, b, c) => {
                vec![a, b, c]
            }
            ExprKind::Tuple(parts)
            | ExprKind::Record(parts)
            | ExprKind::List(parts)
            | ExprKind::Bag(parts) => parts.iter_mut().collect(),
            ExprKind::Update(record, fields) => {
                let values = fields.iter_mut().map(|(_, value)| value);
                std::iter::once(&mut **record).chain(values).collect()
            }
            ExprKind::ComposeBags(function, inputs) => {
                std::iter::once(&mut **function).chain(inputs).collect()
            }
            ExprKind::Compose(function, inputs, prior) => {
                let default = prior.iter_mut().filter_map(|prior| prior.default.as_deref_mut());
                std::iter::once(&mut **function).chain(inputs).chain(default).collect()
            }
            ExprKind::State(_, init, transitions, reset) => {
                let parts = transitions.iter_mut().flat_map(|(change, class)| [change, class]);
                let reset = reset.iter_mut().flat_map(|it| [&mut it.function, &mut it.restart]);
                std::iter::once(&mut **init).chain(parts).chain(reset).collect()
            }
            ExprKind::Case(value, arms) => {
                let arms = arms.iter_mut().map(|(_, arm)| arm);
                std::iter::once(&mut **value).chain(arms).collect()
            }
        }
    }

    /// Maps the spans of this expression and its subexpressions through `place`. This is for
    /// expressions that were parsed from a fragment of another source text.
    pub fn map_spans(&mut self, place: &dyn Fn(Span) -> Span) {
        self.span = place(self.span);
        for child in self.children_mut() {
            child.map_spans(place);
        }
    }

    /// Replaces each local variable that is a key of `params` by the corresponding value parameter.
    pub fn replace_locals_by_params(&mut self, params: &BTreeMap<LocalId, ParamId>) {
        if let ExprKind::Local(id, _) = &self.kind
            && let Some(param) = params.get(id)
        {
            self.kind = ExprKind::Param(*param);
        }
        for child in self.children_mut() {
            child.replace_locals_by_params(params);
        }
    }

    /// Replaces variables by expressions, without substituting inside those expressions.
    pub fn substitute(&mut self, by: &BTreeMap<LocalId, Self>) {
        if let ExprKind::Local(id, _) = &self.kind
            && let Some(value) = by.get(id)
        {
            *self = value.clone();
            return;
        }
        for child in self.children_mut() {
            child.substitute(by);
        }
    }

    /// Visits this expression and all subexpressions, parents first.
    pub fn for_each_subexpr<'e>(&'e self, visit: &mut dyn FnMut(&'e Expr)) {
        visit(self);
        self.for_each_child(&mut |child| child.for_each_subexpr(visit));
    }

    /// Like [`Self::for_each_subexpr`], but `visit` may change the expressions.
    pub fn for_each_subexpr_mut(&mut self, visit: &mut dyn FnMut(&mut Self)) {
        visit(self);
        for child in self.children_mut() {
            child.for_each_subexpr_mut(visit);
        }
    }

    /// Visits the patterns of this expression and their subpatterns, but not the patterns of its
    /// subexpressions.
    pub fn for_each_pattern_mut(&mut self, visit: &mut dyn FnMut(&mut Pat)) {
        match &mut self.kind {
            ExprKind::Lambda(pat, _) | ExprKind::Let(pat, ..) | ExprKind::ClassRec(pat, ..) => {
                pat.for_each_subpattern_mut(visit);
            }
            ExprKind::Case(_, arms) => {
                for (pat, _) in arms.iter_mut() {
                    pat.for_each_subpattern_mut(visit);
                }
            }
            ExprKind::Local(..)
            | global_name!()
            | ExprKind::Operation(..)
            | literal!()
            | ExprKind::Type(_)
            | aggregate!()
            | ExprKind::Update(..)
            | ExprKind::Access(..)
            | conversion!()
            | ExprKind::Member(..)
            | ExprKind::Apply(..)
            | ExprKind::LetRec(..)
            | ExprKind::If(..)
            | class_combinator!()
            | ExprKind::Msg(..)
            | ExprKind::Wait(..)
            | ExprKind::Any(_)
            | logical_form!()
            | ExprKind::Error => {}
        }
    }

    /// Replaces generic type variables according to `by`, in all subexpressions and patterns.
    pub fn instantiate(&mut self, types: &mut Types, by: &BTreeMap<GenericId, TyId>) {
        let mut replace = |ty: &mut TyId| *ty = types.substitute(*ty, by);
        self.for_each_subexpr_mut(&mut |part| {
            replace(&mut part.ty);
            part.for_each_pattern_mut(&mut |pat| replace(&mut pat.ty));
            match &mut part.kind {
                ExprKind::Local(_, instances)
                | ExprKind::Global(_, instances)
                | ExprKind::Constant(_, instances) => instances.iter_mut().for_each(&mut replace),
                ExprKind::Type(ty) => replace(ty),
                ExprKind::Param(_)
                | ExprKind::Builtin(_)
                | ExprKind::Component(..)
                | ExprKind::Data(..)
                | ExprKind::Abstract(..)
                | ExprKind::Operation(..)
                | literal!()
                | aggregate!()
                | ExprKind::Update(..)
                | ExprKind::Access(..)
                | conversion!()
                | ExprKind::Member(..)
                | ExprKind::Apply(..)
                | ExprKind::Lambda(..)
                | ExprKind::Let(..)
                | ExprKind::LetRec(..)
                | ExprKind::If(..)
                | ExprKind::Case(..)
                | class_combinator!()
                | ExprKind::ClassRec(..)
                | ExprKind::Msg(..)
                | ExprKind::Wait(..)
                | ExprKind::Any(_)
                | logical_form!()
                | ExprKind::Error => {}
            }
        });
    }

    /// Returns the local variables that the expression uses but does not bind.
    pub fn free_variables(&self) -> BTreeSet<LocalId> {
        let mut used = BTreeSet::new();
        let mut bound = BTreeSet::new();
        let mut bind = |id| {
            bound.insert(id);
        };
        self.for_each_subexpr(&mut |part| match &part.kind {
            ExprKind::Local(id, _) => {
                used.insert(*id);
            }
            ExprKind::Lambda(pat, _) | ExprKind::Let(pat, ..) | ExprKind::ClassRec(pat, ..) => {
                pat.for_each_variable(&mut bind);
            }
            ExprKind::Case(_, arms) => {
                for (pat, _) in arms {
                    pat.for_each_variable(&mut bind);
                }
            }
            ExprKind::LetRec(id, ..) => bind(*id),
            ExprKind::Quantified(_, variables, _) => variables.iter().copied().for_each(&mut bind),
            global_name!()
            | ExprKind::Operation(..)
            | literal!()
            | ExprKind::Type(_)
            | aggregate!()
            | ExprKind::Update(..)
            | ExprKind::Access(..)
            | conversion!()
            | ExprKind::Member(..)
            | ExprKind::Apply(..)
            | ExprKind::If(..)
            | class_combinator!()
            | ExprKind::Msg(..)
            | ExprKind::Wait(..)
            | ExprKind::Any(_)
            | ExprKind::Holds(_)
            | ExprKind::Logic(..)
            | ExprKind::Observes(..)
            | ExprKind::Error => {}
        });
        &used - &bound
    }

    /// Returns the body inside all leading lambdas, and the number of those lambdas.
    pub fn strip_lambdas(&self) -> (&Expr, usize) {
        let mut body = self;
        let mut count = 0;
        while let ExprKind::Lambda(_, inner) = &body.kind {
            (body, count) = (inner, count + 1);
        }
        (body, count)
    }

    /// Splits a curried application into its head and arguments: `f a b` gives `(f, [a, b])`.
    pub fn head_and_args(&self) -> (&Expr, Vec<&Expr>) {
        let mut head = self;
        let mut args = Vec::new();
        while let ExprKind::Apply(function, argument) = &head.kind {
            args.push(&**argument);
            head = function;
        }
        args.reverse();
        (head, args)
    }
}

/// A binder of a property, whether it is the first or a further one.
#[derive(Clone, Copy)]
pub struct BinderRef<'p> {
    /// The pattern for the value, for the map of the nodes' values, or for the undelivered
    /// messages.
    pub pattern: &'p Pat,
    /// The class.
    pub class: &'p Expr,
    /// The nodes after `@`.
    pub nodes: Option<&'p Expr>,
    /// The message `m`, if the binder ranges over `m'undelivered`.
    pub undelivered: Option<MessageId>,
    /// The pattern as evml text.
    pub pattern_text: &'p str,
    /// The class as evml text.
    pub class_text: &'p str,
    /// The nodes as evml text.
    pub nodes_text: &'p str,
}

impl Hir {
    /// Returns the names and ids of all conditions. A condition from the include `x` has the prefix
    /// `x_`.
    pub fn conditions(&self) -> impl Iterator<Item = (String, PropertyId)> {
        let all = (0..).map(PropertyId).zip(&self.properties).filter(|(_, it)| !it.is_claim());
        all.map(|(id, Property { name, include, .. })| match include {
            Some(include) => (format!("{}_{name}", self[*include].name), id),
            None => (name.to_string(), id),
        })
    }

    /// Returns the condition called `name`, if there is one.
    pub fn find_condition(&self, name: &str) -> Option<PropertyId> {
        self.conditions().find_map(|(own, id)| (own == name).then_some(id))
    }

    /// Returns the name of a message or an action, with the prefix of its include.
    pub fn message_name(&self, id: MessageId) -> String {
        match self[id].include {
            Some(include) => format!("{}_{}", self[include].name, self[id].name),
            None => self[id].name.to_string(),
        }
    }
}

impl Property {
    /// Returns the binders of the head: one for `on all m in X`, two with `and all n in Y`.
    pub fn binders(&self) -> impl Iterator<Item = BinderRef<'_>> {
        let first = BinderRef {
            pattern: &self.first,
            class: &self.class,
            nodes: self.nodes.as_ref(),
            undelivered: self.undelivered,
            pattern_text: &self.text.first,
            class_text: &self.text.class,
            nodes_text: &self.text.nodes,
        };
        let further = self.further.iter().map(|binder| BinderRef {
            pattern: &binder.pattern,
            class: &binder.class,
            nodes: binder.nodes.as_ref(),
            undelivered: binder.undelivered,
            pattern_text: &binder.text.pattern,
            class_text: &binder.text.class,
            nodes_text: &binder.text.nodes,
        });
        std::iter::once(first).chain(further)
    }

    /// Returns the binders that are about states, not about undelivered messages.
    pub fn state_binders(&self) -> impl Iterator<Item = BinderRef<'_>> {
        self.binders().filter(|binder| binder.undelivered.is_none())
    }

    /// Returns whether the property makes a claim. A condition does not: it only names a set of
    /// states.
    pub fn is_claim(&self) -> bool {
        self.kind != PropertyKind::Condition
    }

    /// Returns the classes of all binders.
    pub fn classes(&self) -> impl Iterator<Item = &Expr> {
        self.binders().map(|binder| binder.class)
    }

    /// Replaces each local variable that is a key of `params` by the corresponding value parameter.
    pub fn replace_locals_by_params(&mut self, params: &BTreeMap<LocalId, ParamId>) {
        let with = self.with.iter_mut().flat_map(|With { class, condition, .. }| {
            [Some(class), condition.as_mut().map(|(_, condition)| condition)]
        });
        let parts = [Some(&mut self.class), Some(&mut self.body)];
        for part in parts.into_iter().chain(with).flatten() {
            part.replace_locals_by_params(params);
        }
    }
}

impl Pat {
    /// Visits this pattern and all its parts, parents first.
    pub fn for_each_subpattern_mut(&mut self, visit: &mut dyn FnMut(&mut Self)) {
        visit(self);
        match &mut self.kind {
            PatKind::Tuple(parts) => {
                for part in parts.iter_mut() {
                    part.for_each_subpattern_mut(visit);
                }
            }
            PatKind::Record(fields) => {
                for (_, part) in fields.iter_mut() {
                    part.for_each_subpattern_mut(visit);
                }
            }
            PatKind::Inl(inner) | PatKind::Inr(inner) | PatKind::Constructor(_, _, inner) => {
                inner.for_each_subpattern_mut(visit);
            }
            PatKind::Cons(head, tail) => {
                head.for_each_subpattern_mut(visit);
                tail.for_each_subpattern_mut(visit);
            }
            PatKind::Wild
            | PatKind::Var(_)
            | PatKind::Unit
            | PatKind::Int(_)
            | PatKind::Bool(_)
            | PatKind::Str(_)
            | PatKind::Tok(_)
            | PatKind::Nil => {}
        }
    }

    /// Visits the variables of a pattern from left to right.
    pub fn for_each_variable(&self, visit: &mut dyn FnMut(LocalId)) {
        match &self.kind {
            PatKind::Var(id) => visit(*id),
            PatKind::Tuple(parts) => {
                for part in parts {
                    part.for_each_variable(visit);
                }
            }
            PatKind::Record(fields) => {
                for (_, pat) in fields {
                    pat.for_each_variable(visit);
                }
            }
            PatKind::Inl(inner) | PatKind::Inr(inner) | PatKind::Constructor(_, _, inner) => {
                inner.for_each_variable(visit);
            }
            PatKind::Cons(head, tail) => {
                head.for_each_variable(visit);
                tail.for_each_variable(visit);
            }
            PatKind::Wild
            | PatKind::Unit
            | PatKind::Int(_)
            | PatKind::Bool(_)
            | PatKind::Str(_)
            | PatKind::Tok(_)
            | PatKind::Nil => {}
        }
    }
}
