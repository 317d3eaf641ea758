//! A uniform view of all parts of a syntax tree, for tools that search it for a place.

use evc_base::Span;

use crate::ast::{
    Binding, Clause, Collected, ConstantArg, Expr, ExprKind, Handler, IncludeArg, Item, ItemKind,
    Name, Overloads, Pattern, PatternKind, Program, Property, Type, TypeKind,
};

/// A part of a tree.
#[derive(Clone, Copy, Debug)]
pub enum Part<'t> {
    /// A declaration.
    Item(&'t Item),
    /// A definition.
    Binding(&'t Binding),
    /// A name that is bound, or that stands alone in a declaration.
    Name(&'t Name),
    /// A pattern.
    Pattern(&'t Pattern),
    /// A type.
    Type(&'t Type),
    /// An expression.
    Expr(&'t Expr),
    /// An arm of a `case`.
    Arm(&'t (Pattern, Expr)),
    /// A handler of a process.
    Handler(&'t Handler),
}

impl Program {
    /// The declarations and the main class, in the order of the text.
    pub fn parts(&self) -> impl Iterator<Item = Part<'_>> {
        let main = self.main.iter().map(Part::Expr);
        self.items.iter().map(Part::Item).chain(main).chain(self.properties.iter().map(Part::Item))
    }
}

impl<'t> Part<'t> {
    /// Its place.
    pub fn span(self) -> Span {
        match self {
            Self::Item(item) => item.span,
            Self::Binding(binding) => binding.span,
            Self::Name(name) => name.span,
            Self::Pattern(pattern) => pattern.span,
            Self::Type(ty) => ty.span,
            Self::Expr(expr) => expr.span,
            Self::Arm((pattern, body)) => pattern.span.to(body.span),
            Self::Handler(handler) => handler.span,
        }
    }

    /// Visits the direct children. Binders come before the parts in which their variables are in
    /// scope.
    pub fn each_child(self, visit: &mut dyn FnMut(Part<'t>)) {
        match self {
            Self::Item(item) => in_item(&item.kind, visit),
            Self::Binding(binding) => {
                visit(Part::Pattern(&binding.target));
                binding.args.iter().for_each(|arg| visit(Part::Pattern(arg)));
                binding.ty.iter().for_each(|ty| visit(Part::Type(ty)));
                visit(Part::Expr(&binding.body));
            }
            Self::Name(_) => {}
            Self::Pattern(pattern) => in_pattern(&pattern.kind, visit),
            Self::Type(ty) => in_type(&ty.kind, visit),
            Self::Expr(expr) => in_expr(&expr.kind, visit),
            Self::Arm((pattern, body)) => {
                visit(Part::Pattern(pattern));
                visit(Part::Expr(body));
            }
            Self::Handler(handler) => {
                visit(Part::Expr(&handler.class));
                handler.args.iter().for_each(|arg| visit(Part::Pattern(arg)));
                visit(Part::Expr(&handler.body));
            }
        }
    }

    /// The nested parts that contain a place, from this one to the innermost.
    pub fn path(self, offset: u32) -> Vec<Self> {
        let mut path = vec![self];
        let mut next = Some(self);
        while let Some(part) = next.take() {
            part.each_child(&mut |child| {
                let span = child.span();
                if span.start <= offset && offset <= span.end {
                    next = Some(child);
                }
            });
            path.extend(next);
        }
        path
    }
}

fn in_item<'t>(item: &'t ItemKind, visit: &mut dyn FnMut(Part<'t>)) {
    match item {
        ItemKind::Parameter { name, ty, constraint } => {
            visit(Part::Name(name));
            visit(Part::Type(ty));
            constraint.iter().for_each(|constraint| visit(Part::Expr(constraint)));
        }
        ItemKind::TypeParameter { name, decider, ty, .. }
        | ItemKind::TypeConstant { name, decider, ty, .. } => {
            visit(Part::Name(name));
            decider.iter().for_each(|decider| visit(Part::Name(decider)));
            visit(Part::Type(ty));
        }
        ItemKind::SetParameter { name, element: ty } | ItemKind::TypeAlias { name, ty, .. } => {
            visit(Part::Name(name));
            visit(Part::Type(ty));
        }
        ItemKind::MapParameter { name, key, value } => {
            visit(Part::Name(name));
            [key, value].into_iter().for_each(|ty| visit(Part::Type(ty)));
        }
        ItemKind::Constant { name, args, ty, overloads } => {
            visit(Part::Name(name));
            args.iter().for_each(|arg| in_argument(arg, visit));
            visit(Part::Type(ty));
            overloads.iter().for_each(|overloads| in_overloads(overloads, visit));
        }
        ItemKind::Data { name, constructors } => {
            visit(Part::Name(name));
            in_constructors(constructors, visit);
        }
        ItemKind::Variable { names, ty } => {
            names.iter().for_each(|name| visit(Part::Name(name)));
            visit(Part::Type(ty));
        }
        ItemKind::Message { name, header, ty, .. } => {
            visit(Part::Name(name));
            header.iter().for_each(|header| visit(Part::Expr(header)));
            visit(Part::Type(ty));
        }
        ItemKind::Import(names)
        | ItemKind::ImportType(names)
        | ItemKind::Export(names)
        | ItemKind::Assume(names)
        | ItemKind::Guarantee(names)
        | ItemKind::Options(names) => names.iter().for_each(|name| visit(Part::Name(name))),
        ItemKind::Include { file, alias, args } => {
            visit(Part::Name(file));
            alias.iter().for_each(|alias| visit(Part::Name(alias)));
            args.iter().for_each(|arg| in_include(arg, visit));
        }
        ItemKind::TypeOf(name) => visit(Part::Name(name)),
        ItemKind::Volatile(states) => {
            let names = states.iter().flat_map(|it| [&it.class].into_iter().chain(&it.field));
            names.for_each(|name| visit(Part::Name(name)));
        }
        ItemKind::Let(binding)
        | ItemKind::LetRec(binding)
        | ItemKind::Class { binding, .. }
        | ItemKind::ClassRec(binding) => visit(Part::Binding(binding)),
        ItemKind::Process(_)
        | ItemKind::Enable { .. }
        | ItemKind::Refines { .. }
        | ItemKind::Carry { .. } => in_behaviour(item, visit),
        ItemKind::AbsType { name, ty, bindings } => {
            visit(Part::Name(name));
            visit(Part::Type(ty));
            bindings.iter().for_each(|binding| visit(Part::Binding(binding)));
        }
        ItemKind::Property(property) => in_property(property, visit),
        ItemKind::Fixity(_) | ItemKind::Error(_) => {}
    }
}

/// Visits the parts of a declaration about states and steps.
fn in_behaviour<'t>(item: &'t ItemKind, visit: &mut dyn FnMut(Part<'t>)) {
    match item {
        ItemKind::Process(process) => {
            visit(Part::Name(&process.name));
            process.args.iter().for_each(|arg| visit(Part::Pattern(arg)));
            visit(Part::Expr(&process.init));
            process.handlers.iter().for_each(|handler| visit(Part::Handler(handler)));
        }
        ItemKind::Carry { part, from, by } => {
            [part, from].into_iter().chain(by).for_each(|expr| visit(Part::Expr(expr)));
        }
        ItemKind::Enable { action, after, class, .. } => {
            visit(Part::Name(action));
            after.iter().for_each(|pace| visit(Part::Expr(pace)));
            visit(Part::Expr(class));
        }
        ItemKind::Refines { file, args, steps } => {
            visit(Part::Name(file));
            args.iter().for_each(|arg| in_include(arg, visit));
            for (action, class) in steps {
                visit(Part::Name(action));
                visit(Part::Expr(class));
            }
        }
        _ => {}
    }
}

fn in_argument<'t>(arg: &'t ConstantArg, visit: &mut dyn FnMut(Part<'t>)) {
    visit(Part::Name(&arg.name));
    arg.args.iter().for_each(|arg| in_argument(arg, visit));
    visit(Part::Type(&arg.ty));
}

fn in_include<'t>(arg: &'t IncludeArg, visit: &mut dyn FnMut(Part<'t>)) {
    match arg {
        IncludeArg::Value(name, value) | IncludeArg::Interface(name, value) => {
            visit(Part::Name(name));
            visit(Part::Expr(value));
        }
        IncludeArg::Type(name, ty) => {
            visit(Part::Name(name));
            visit(Part::Type(ty));
        }
    }
}

fn in_property<'t>(property: &'t Property, visit: &mut dyn FnMut(Part<'t>)) {
    visit(Part::Name(&property.name));
    visit(Part::Pattern(&property.first));
    property.second.iter().for_each(|pattern| visit(Part::Pattern(pattern)));
    visit(Part::Name(&property.class));
    property.args.iter().for_each(|arg| visit(Part::Pattern(arg)));
    property.nodes.iter().for_each(|nodes| visit(Part::Expr(nodes)));
    for binder in &property.further {
        visit(Part::Pattern(&binder.pattern));
        visit(Part::Name(&binder.class));
        if let Some(nodes) = &binder.nodes {
            visit(Part::Expr(nodes));
        }
    }
    if let Some(with) = &property.with {
        with.pattern.iter().for_each(|pattern| visit(Part::Pattern(pattern)));
        visit(Part::Name(&with.class));
        if let Some((pattern, condition)) = &with.condition {
            visit(Part::Pattern(pattern));
            visit(Part::Expr(condition));
        }
    }
    visit(Part::Expr(&property.body));
}

fn in_pattern<'t>(pattern: &'t PatternKind, visit: &mut dyn FnMut(Part<'t>)) {
    match pattern {
        PatternKind::Tuple(parts) | PatternKind::List(parts) => {
            parts.iter().for_each(|part| visit(Part::Pattern(part)));
        }
        PatternKind::Record(fields) => {
            fields.iter().for_each(|field| visit(Part::Pattern(&field.value)));
        }
        PatternKind::Cons(head, tail) => {
            visit(Part::Pattern(head));
            visit(Part::Pattern(tail));
        }
        PatternKind::Constructor(name, inner) => {
            visit(Part::Name(name));
            visit(Part::Pattern(inner));
        }
        PatternKind::Ascribe(inner, ty) => {
            visit(Part::Pattern(inner));
            visit(Part::Type(ty));
        }
        PatternKind::Wild | PatternKind::Var(_) | PatternKind::Lit(_) | PatternKind::Unit => {}
    }
}

fn in_type<'t>(ty: &'t TypeKind, visit: &mut dyn FnMut(Part<'t>)) {
    match ty {
        TypeKind::Var(_) => {}
        TypeKind::Constructor(_, parts) | TypeKind::Product(parts) => {
            parts.iter().for_each(|part| visit(Part::Type(part)));
        }
        TypeKind::Record(fields) => fields.iter().for_each(|field| visit(Part::Type(&field.value))),
        TypeKind::Sum(one, other)
        | TypeKind::Arrow(one, other)
        | TypeKind::DependentArrow(_, one, other) => {
            visit(Part::Type(one));
            visit(Part::Type(other));
        }
        TypeKind::Subset(name, base, predicate) => {
            visit(Part::Name(name));
            visit(Part::Type(base));
            visit(Part::Expr(predicate));
        }
    }
}

fn in_expr<'t>(expr: &'t ExprKind, visit: &mut dyn FnMut(Part<'t>)) {
    let mut all = |parts: &[&'t Expr]| parts.iter().for_each(|part| visit(Part::Expr(part)));
    match expr {
        ExprKind::Name(_)
        | ExprKind::Op(_)
        | ExprKind::Lit(_)
        | ExprKind::Unit
        | ExprKind::Null
        | ExprKind::Error => {}
        ExprKind::TypeArg(ty) => visit(Part::Type(ty)),
        ExprKind::Tuple(parts)
        | ExprKind::List(parts)
        | ExprKind::Bag(parts)
        | ExprKind::Set(parts)
        | ExprKind::Run(parts) => parts.iter().for_each(|part| visit(Part::Expr(part))),
        ExprKind::Map(entries) => entries.iter().for_each(|(key, value)| all(&[key, value])),
        ExprKind::Access(a, _)
        | ExprKind::Negate(a)
        | ExprKind::ToBag(a)
        | ExprKind::ToInt(a)
        | ExprKind::Form(_, a)
        | ExprKind::Any(a) => all(&[a]),
        ExprKind::Apply(a, b)
        | ExprKind::Connective(_, a, b)
        | ExprKind::Msg(a, b)
        | ExprKind::Wait(a, b) => all(&[a, b]),
        ExprKind::Infix(a, operator, b) => {
            visit(Part::Expr(a));
            visit(Part::Name(operator));
            visit(Part::Expr(b));
        }
        ExprKind::Row(first, rest) => in_row(first, rest, visit),
        ExprKind::If(a, b, c) | ExprKind::Observes(a, b, c) | ExprKind::Local(a, b, c) => {
            all(&[a, b, c]);
        }
        ExprKind::Quantified { names, ty, body, .. } => {
            names.iter().for_each(|name| visit(Part::Name(name)));
            visit(Part::Type(ty));
            visit(Part::Expr(body));
        }
        ExprKind::Ascribe(inner, ty) => {
            visit(Part::Expr(inner));
            visit(Part::Type(ty));
        }
        ExprKind::Lambda(pattern, body) => {
            visit(Part::Pattern(pattern));
            visit(Part::Expr(body));
        }
        ExprKind::Let(_, binding, body) => {
            visit(Part::Binding(binding));
            visit(Part::Expr(body));
        }
        ExprKind::Case(value, arms) => {
            visit(Part::Expr(value));
            arms.iter().for_each(|arm| visit(Part::Arm(arm)));
        }
        ExprKind::Record(fields) => fields.iter().for_each(|field| all(&[&field.value])),
        ExprKind::Update(record, fields) => {
            all(&[record]);
            fields.iter().for_each(|field| all(&[&field.value]));
        }
        ExprKind::Comprehension(..) | ExprKind::Bounded(..) => in_clauses(expr, visit),
        ExprKind::Compose { .. } | ExprKind::State { .. } | ExprKind::Delegate(..) => {
            in_class(expr, visit);
        }
    }
}

fn in_overloads<'t>(overloads: &'t Overloads, visit: &mut dyn FnMut(Part<'t>)) {
    overloads.choices.iter().flat_map(|(_, types)| types).for_each(|ty| visit(Part::Type(ty)));
}

fn in_constructors<'t>(constructors: &'t [(Name, Option<Type>)], visit: &mut dyn FnMut(Part<'t>)) {
    for (name, ty) in constructors {
        visit(Part::Name(name));
        ty.iter().for_each(|ty| visit(Part::Type(ty)));
    }
}

fn in_row<'t>(first: &'t Expr, rest: &'t [(Name, Expr)], visit: &mut dyn FnMut(Part<'t>)) {
    visit(Part::Expr(first));
    for (operator, operand) in rest {
        visit(Part::Name(operator));
        visit(Part::Expr(operand));
    }
}

/// Visits the parts of a comprehension or bounded quantifier.
fn in_clauses<'t>(expr: &'t ExprKind, visit: &mut dyn FnMut(Part<'t>)) {
    let (ExprKind::Comprehension(_, clauses) | ExprKind::Bounded(_, clauses, _)) = expr else {
        return;
    };
    for clause in clauses {
        match clause {
            Clause::Generator(pattern, source) => {
                visit(Part::Expr(source));
                visit(Part::Pattern(pattern));
            }
            Clause::Condition(condition) => visit(Part::Expr(condition)),
        }
    }
    match expr {
        ExprKind::Comprehension(collected, _) => match &**collected {
            Collected::List(e) | Collected::Bag(e) | Collected::Set(e) => visit(Part::Expr(e)),
            Collected::Map(key, value) => {
                visit(Part::Expr(key));
                visit(Part::Expr(value));
            }
        },
        ExprKind::Bounded(.., body) => visit(Part::Expr(body)),
        _ => {}
    }
}

/// Visits the parts of a composition, state or delegation.
fn in_class<'t>(expr: &'t ExprKind, visit: &mut dyn FnMut(Part<'t>)) {
    match expr {
        ExprKind::Delegate(class, pattern, body) => {
            visit(Part::Expr(class));
            visit(Part::Pattern(pattern));
            visit(Part::Expr(body));
        }
        ExprKind::Compose { function, inputs, prior, .. } => {
            visit(Part::Expr(function));
            inputs.iter().for_each(|input| visit(Part::Expr(input)));
            let default = prior.iter().filter_map(|prior| prior.default.as_deref());
            default.for_each(|default| visit(Part::Expr(default)));
        }
        ExprKind::State { init, transitions, .. } => {
            visit(Part::Expr(init));
            for (transition, class) in transitions {
                visit(Part::Expr(transition));
                visit(Part::Expr(class));
            }
        }
        _ => {}
    }
}
