//! A uniform view of all parts of a syntax tree, for tools that search the tree for a source
//! position.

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
    /// A name that is being bound, or that appears by itself in a declaration.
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
    /// Returns its source location.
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
    pub fn for_each_child(self, visit: &mut dyn FnMut(Part<'t>)) {
        match self {
            Self::Item(item) => visit_item_children(&item.kind, visit),
            Self::Binding(binding) => {
                visit(Part::Pattern(&binding.target));
                for arg in &binding.args {
                    visit(Part::Pattern(arg));
                }
                if let Some(ty) = &binding.ty {
                    visit(Part::Type(ty));
                }
                visit(Part::Expr(&binding.body));
            }
            Self::Name(_) => {}
            Self::Pattern(pattern) => visit_pattern_children(&pattern.kind, visit),
            Self::Type(ty) => visit_type_children(&ty.kind, visit),
            Self::Expr(expr) => visit_expr_children(&expr.kind, visit),
            Self::Arm((pattern, body)) => {
                visit(Part::Pattern(pattern));
                visit(Part::Expr(body));
            }
            Self::Handler(handler) => {
                visit(Part::Expr(&handler.class));
                for arg in &handler.args {
                    visit(Part::Pattern(arg));
                }
                visit(Part::Expr(&handler.body));
            }
        }
    }

    /// Returns the nested parts that contain the position `offset`, from this part to the
    /// innermost.
    pub fn path_to_offset(self, offset: u32) -> Vec<Self> {
        let mut path = vec![self];
        let mut next = Some(self);
        while let Some(part) = next.take() {
            part.for_each_child(&mut |child| {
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

fn visit_item_children<'t>(item: &'t ItemKind, visit: &mut dyn FnMut(Part<'t>)) {
    match item {
        ItemKind::Parameter { name, ty, constraint } => {
            visit(Part::Name(name));
            visit(Part::Type(ty));
            if let Some(constraint) = constraint {
                visit(Part::Expr(constraint));
            }
        }
        ItemKind::TypeParameter { name, decider, ty, .. }
        | ItemKind::TypeConstant { name, decider, ty, .. } => {
            visit(Part::Name(name));
            if let Some(decider) = decider {
                visit(Part::Name(decider));
            }
            visit(Part::Type(ty));
        }
        ItemKind::SetParameter { name, element: ty } | ItemKind::TypeAlias { name, ty, .. } => {
            visit(Part::Name(name));
            visit(Part::Type(ty));
        }
        ItemKind::MapParameter { name, key, value } => {
            visit(Part::Name(name));
            for ty in [key, value] {
                visit(Part::Type(ty));
            }
        }
        ItemKind::Constant { name, args, ty, overloads } => {
            visit(Part::Name(name));
            for arg in args {
                visit_constant_arg(arg, visit);
            }
            visit(Part::Type(ty));
            if let Some(overloads) = overloads {
                visit_overload_types(overloads, visit);
            }
        }
        ItemKind::Data { name, constructors } => {
            visit(Part::Name(name));
            visit_constructors(constructors, visit);
        }
        ItemKind::Variable { names, ty } => {
            for name in names {
                visit(Part::Name(name));
            }
            visit(Part::Type(ty));
        }
        ItemKind::Message { name, header, ty, .. } => {
            visit(Part::Name(name));
            if let Some(header) = header {
                visit(Part::Expr(header));
            }
            visit(Part::Type(ty));
        }
        ItemKind::Import(names)
        | ItemKind::ImportType(names)
        | ItemKind::Export(names)
        | ItemKind::Assume(names)
        | ItemKind::Guarantee(names)
        | ItemKind::Options(names) => {
            for name in names {
                visit(Part::Name(name));
            }
        }
        ItemKind::Include { file, alias, args } => {
            visit(Part::Name(file));
            if let Some(alias) = alias {
                visit(Part::Name(alias));
            }
            for arg in args {
                visit_include_arg(arg, visit);
            }
        }
        ItemKind::TypeOf(name) => visit(Part::Name(name)),
        ItemKind::Volatile(states) => {
            let names = states.iter().flat_map(|it| [&it.class].into_iter().chain(&it.field));
            for name in names {
                visit(Part::Name(name));
            }
        }
        ItemKind::Let(binding)
        | ItemKind::LetRec(binding)
        | ItemKind::Class { binding, .. }
        | ItemKind::ClassRec(binding) => visit(Part::Binding(binding)),
        ItemKind::Process(_)
        | ItemKind::Enable { .. }
        | ItemKind::Refines { .. }
        | ItemKind::Carry { .. } => visit_behaviour_children(item, visit),
        ItemKind::AbsType { name, ty, bindings } => {
            visit(Part::Name(name));
            visit(Part::Type(ty));
            for binding in bindings {
                visit(Part::Binding(binding));
            }
        }
        ItemKind::Property(property) => visit_property_children(property, visit),
        ItemKind::Fixity(_) | ItemKind::Error(_) => {}
    }
}

/// Visits the children of a `process`, `carry`, `enable` or `refines` declaration.
fn visit_behaviour_children<'t>(item: &'t ItemKind, visit: &mut dyn FnMut(Part<'t>)) {
    match item {
        ItemKind::Process(process) => {
            visit(Part::Name(&process.name));
            for arg in &process.args {
                visit(Part::Pattern(arg));
            }
            visit(Part::Expr(&process.init));
            for handler in &process.handlers {
                visit(Part::Handler(handler));
            }
        }
        ItemKind::Carry { part, from, by } => {
            for expr in [part, from].into_iter().chain(by) {
                visit(Part::Expr(expr));
            }
        }
        ItemKind::Enable { action, after, class, .. } => {
            visit(Part::Name(action));
            for pace in after {
                visit(Part::Expr(pace));
            }
            visit(Part::Expr(class));
        }
        ItemKind::Refines { file, args, steps } => {
            visit(Part::Name(file));
            for arg in args {
                visit_include_arg(arg, visit);
            }
            for (action, class) in steps {
                visit(Part::Name(action));
                visit(Part::Expr(class));
            }
        }
        _ => {}
    }
}

fn visit_constant_arg<'t>(arg: &'t ConstantArg, visit: &mut dyn FnMut(Part<'t>)) {
    visit(Part::Name(&arg.name));
    for arg in &arg.args {
        visit_constant_arg(arg, visit);
    }
    visit(Part::Type(&arg.ty));
}

fn visit_include_arg<'t>(arg: &'t IncludeArg, visit: &mut dyn FnMut(Part<'t>)) {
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

fn visit_property_children<'t>(property: &'t Property, visit: &mut dyn FnMut(Part<'t>)) {
    visit(Part::Name(&property.name));
    visit(Part::Pattern(&property.first));
    if let Some(pattern) = &property.second {
        visit(Part::Pattern(pattern));
    }
    visit(Part::Name(&property.class));
    for arg in &property.args {
        visit(Part::Pattern(arg));
    }
    if let Some(nodes) = &property.nodes {
        visit(Part::Expr(nodes));
    }
    for binder in &property.further {
        visit(Part::Pattern(&binder.pattern));
        visit(Part::Name(&binder.class));
        if let Some(nodes) = &binder.nodes {
            visit(Part::Expr(nodes));
        }
    }
    if let Some(with) = &property.with {
        if let Some(pattern) = &with.pattern {
            visit(Part::Pattern(pattern));
        }
        visit(Part::Name(&with.class));
        if let Some((pattern, condition)) = &with.condition {
            visit(Part::Pattern(pattern));
            visit(Part::Expr(condition));
        }
    }
    visit(Part::Expr(&property.body));
}

fn visit_pattern_children<'t>(pattern: &'t PatternKind, visit: &mut dyn FnMut(Part<'t>)) {
    match pattern {
        PatternKind::Tuple(parts) | PatternKind::List(parts) => {
            for part in parts {
                visit(Part::Pattern(part));
            }
        }
        PatternKind::Record(fields) => {
            for field in fields {
                visit(Part::Pattern(&field.value));
            }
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

fn visit_type_children<'t>(ty: &'t TypeKind, visit: &mut dyn FnMut(Part<'t>)) {
    match ty {
        TypeKind::Var(_) => {}
        TypeKind::Constructor(_, parts) | TypeKind::Product(parts) => {
            for part in parts {
                visit(Part::Type(part));
            }
        }
        TypeKind::Record(fields) => {
            for field in fields {
                visit(Part::Type(&field.value));
            }
        }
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

fn visit_expr_children<'t>(expr: &'t ExprKind, visit: &mut dyn FnMut(Part<'t>)) {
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
        | ExprKind::Run(parts) => {
            for part in parts {
                visit(Part::Expr(part));
            }
        }
        ExprKind::Map(entries) => {
            for (key, value) in entries {
                all(&[key, value]);
            }
        }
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
        ExprKind::Row(first, rest) => visit_row_children(first, rest, visit),
        ExprKind::If(a, b, c) | ExprKind::Observes(a, b, c) | ExprKind::Local(a, b, c) => {
            all(&[a, b, c]);
        }
        ExprKind::Quantified { names, ty, body, .. } => {
            for name in names {
                visit(Part::Name(name));
            }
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
            for arm in arms {
                visit(Part::Arm(arm));
            }
        }
        ExprKind::Record(fields) => {
            for field in fields {
                all(&[&field.value]);
            }
        }
        ExprKind::Update(record, fields) => {
            all(&[record]);
            for field in fields {
                all(&[&field.value]);
            }
        }
        ExprKind::Comprehension(..) | ExprKind::Bounded(..) => visit_clauses_and_body(expr, visit),
        ExprKind::Compose { .. } | ExprKind::State { .. } | ExprKind::Delegate(..) => {
            visit_class_children(expr, visit);
        }
    }
}

fn visit_overload_types<'t>(overloads: &'t Overloads, visit: &mut dyn FnMut(Part<'t>)) {
    for ty in overloads.choices.iter().flat_map(|(_, types)| types) {
        visit(Part::Type(ty));
    }
}

fn visit_constructors<'t>(
    constructors: &'t [(Name, Option<Type>)],
    visit: &mut dyn FnMut(Part<'t>),
) {
    for (name, ty) in constructors {
        visit(Part::Name(name));
        if let Some(ty) = ty {
            visit(Part::Type(ty));
        }
    }
}

fn visit_row_children<'t>(
    first: &'t Expr,
    rest: &'t [(Name, Expr)],
    visit: &mut dyn FnMut(Part<'t>),
) {
    visit(Part::Expr(first));
    for (operator, operand) in rest {
        visit(Part::Name(operator));
        visit(Part::Expr(operand));
    }
}

/// Visits the parts of a comprehension or bounded quantifier.
fn visit_clauses_and_body<'t>(expr: &'t ExprKind, visit: &mut dyn FnMut(Part<'t>)) {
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
fn visit_class_children<'t>(expr: &'t ExprKind, visit: &mut dyn FnMut(Part<'t>)) {
    match expr {
        ExprKind::Delegate(class, pattern, body) => {
            visit(Part::Expr(class));
            visit(Part::Pattern(pattern));
            visit(Part::Expr(body));
        }
        ExprKind::Compose { function, inputs, prior, .. } => {
            visit(Part::Expr(function));
            for input in inputs {
                visit(Part::Expr(input));
            }
            let default = prior.iter().filter_map(|prior| prior.default.as_deref());
            for default in default {
                visit(Part::Expr(default));
            }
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
