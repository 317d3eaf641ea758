//! Infers the roles of values, so that a lemma compares epochs with epochs, but not with keys.
//!
//! Two expressions have one role if the specification copies one into the other, or compares them.
//! This is a type inference by unification, in which each `Int` begins as a type of its own
//! (R. O'Callahan and D. Jackson, 1997).

use std::collections::{BTreeMap, BTreeSet};

use evc_hir::ty::{Con, GenericId, TyId, View};
use evc_hir::{
    Builtin, ClassForm, Component, DataFunction, DefId, Direction, Expr, ExprKind, Hir, LocalId,
    MessageId, ParamId, Pat, PatKind, Source,
};
use smol_str::SmolStr;

/// A role. Different numbers can stand for one role; [`Roles::canonical`] tells.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Role(usize);

/// The way from a value to one of its parts.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Label {
    /// An argument of a type constructor, or the argument of a data constructor, by its index.
    Position(usize),
    Field(SmolStr),
}

/// The element of a list, a bag or a class; the key of a map; the argument of a function.
pub(crate) const FIRST: Label = Label::Position(0);

/// The value of a map; the result of a function.
pub(crate) const SECOND: Label = Label::Position(1);

/// A declaration whose value has a role.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Owner {
    /// The locations at which processes run.
    Nodes,
    Local(LocalId),
    Definition(DefId),
    Parameter(ParamId),
    Body(MessageId),
    /// The locations that an output goes to.
    Receivers(MessageId),
}

/// What is known of the values of a role.
#[derive(Default)]
pub(crate) struct Usage {
    /// Whether the specification computes with them, or compares their sizes.
    pub(crate) is_ordered: bool,
    /// The integers among them that the specification writes out.
    pub(crate) literals: BTreeSet<i64>,
    /// The names of the variables that hold them.
    pub(crate) names: Vec<SmolStr>,
    parts: BTreeMap<Label, Role>,
}

/// The roles of a specification, as a union-find structure.
pub(crate) struct Roles<'h> {
    hir: &'h Hir,
    parents: Vec<Role>,
    usages: Vec<Usage>,
    owned: BTreeMap<Owner, Role>,
}

impl<'h> Roles<'h> {
    pub(crate) fn infer(hir: &'h Hir) -> Self {
        let mut roles =
            Self { hir, parents: Vec::new(), usages: Vec::new(), owned: BTreeMap::new() };
        for (id, def) in (0..).map(DefId).zip(&hir.defs).skip(hir.library) {
            let role = roles.of_owner(Owner::Definition(id));
            roles.assign(&def.body, role);
        }
        for enable in &hir.enables {
            let body = roles.of_owner(Owner::Body(enable.action));
            let class = roles.with_parts(&[body]);
            roles.assign(&enable.class, class);
        }
        for property in &hir.properties {
            let value = roles.element_of(&property.class);
            for pattern in [&property.first].into_iter().chain(&property.second) {
                if !property.kind.is_on_all() {
                    roles.bind(pattern, value);
                }
            }
            roles.of_expr(&property.body);
        }
        let constraints = hir.params.iter().filter_map(|param| param.constraint.as_ref());
        for expr in hir.main.iter().chain(constraints) {
            roles.of_expr(expr);
        }
        roles
    }

    /// Returns the number that stands for all numbers of a role.
    pub(crate) fn canonical(&self, mut role: Role) -> Role {
        while self.parents[role.0] != role {
            role = self.parents[role.0];
        }
        role
    }

    pub(crate) fn usage(&self, role: Role) -> &Usage {
        &self.usages[self.canonical(role).0]
    }

    fn usage_mut(&mut self, role: Role) -> &mut Usage {
        let index = self.canonical(role).0;
        &mut self.usages[index]
    }

    fn fresh(&mut self) -> Role {
        let role = Role(self.parents.len());
        self.parents.push(role);
        self.usages.push(Usage::default());
        role
    }

    pub(crate) fn of_owner(&mut self, owner: Owner) -> Role {
        if let Some(role) = self.owned.get(&owner) {
            return *role;
        }
        let role = self.fresh();
        self.owned.insert(owner, role);
        role
    }

    /// Returns the role of the locations to which a message is sent.
    pub(crate) fn of_receivers(&mut self, message: MessageId) -> Role {
        let is_output = self.hir[message].direction == Direction::Output;
        self.of_owner(if is_output { Owner::Receivers(message) } else { Owner::Nodes })
    }

    /// Returns the role of a part of the values of a role.
    pub(crate) fn part(&mut self, whole: Role, label: Label) -> Role {
        if let Some(part) = self.usage(whole).parts.get(&label) {
            return *part;
        }
        let part = self.fresh();
        self.usage_mut(whole).parts.insert(label, part);
        part
    }

    /// Returns the roles of the components of a tuple. Products are pairs, nested to the right.
    pub(crate) fn components(&mut self, mut tuple: Role, count: usize) -> Vec<Role> {
        let mut components = Vec::new();
        for _ in 1..count {
            components.push(self.part(tuple, FIRST));
            tuple = self.part(tuple, SECOND);
        }
        components.push(tuple);
        components
    }

    fn with_parts(&mut self, parts: &[Role]) -> Role {
        let whole = self.fresh();
        self.usages[whole.0].parts = (0..).map(Label::Position).zip(parts.to_vec()).collect();
        whole
    }

    /// Returns the role of a curried function. The last of `roles` is that of its result.
    fn function(&mut self, roles: &[Role]) -> Role {
        let (result, arguments) = roles.split_last().expect("a function has a result");
        arguments.iter().rfold(*result, |rest, argument| self.with_parts(&[*argument, rest]))
    }

    fn unify(&mut self, one: Role, other: Role) {
        let kept = self.canonical(one).min(self.canonical(other));
        let merged = self.canonical(one).max(self.canonical(other));
        if kept == merged {
            return;
        }
        self.parents[merged.0] = kept;
        let Usage { is_ordered, literals, names, parts } =
            std::mem::take(&mut self.usages[merged.0]);
        let usage = &mut self.usages[kept.0];
        usage.is_ordered |= is_ordered;
        usage.literals.extend(literals);
        usage.names.extend(names);
        for (label, part) in parts {
            let own = self.part(kept, label);
            self.unify(own, part);
        }
    }

    fn assign(&mut self, expr: &Expr, role: Role) {
        let own = self.of_expr(expr);
        self.unify(own, role);
    }

    /// Returns the role of the values of a class, or of the elements of a collection.
    pub(crate) fn element_of(&mut self, expr: &Expr) -> Role {
        let whole = self.of_expr(expr);
        self.part(whole, FIRST)
    }

    fn bind(&mut self, pattern: &Pat, role: Role) {
        let mut bind_part = |label: Label, inner: &Pat| {
            let part = self.part(role, label);
            self.bind(inner, part);
        };
        match &pattern.kind {
            PatKind::Inl(inner) => bind_part(FIRST, inner),
            PatKind::Inr(inner) => bind_part(SECOND, inner),
            PatKind::Constructor(_, index, inner) => {
                bind_part(Label::Position(*index as usize), inner);
            }
            PatKind::Record(fields) => {
                for (name, inner) in fields {
                    bind_part(Label::Field(name.clone()), inner);
                }
            }
            PatKind::Cons(head, tail) => {
                bind_part(FIRST, head);
                self.bind(tail, role);
            }
            PatKind::Tuple(parts) => {
                for (inner, part) in parts.iter().zip(self.components(role, parts.len())) {
                    self.bind(inner, part);
                }
            }
            PatKind::Var(id) => {
                let name = self.hir[*id].name.clone();
                self.usage_mut(role).names.push(name);
                let own = self.of_owner(Owner::Local(*id));
                self.unify(own, role);
            }
            PatKind::Int(literal) => _ = self.usage_mut(role).literals.insert(*literal),
            PatKind::Wild
            | PatKind::Unit
            | PatKind::Bool(_)
            | PatKind::Str(_)
            | PatKind::Tok(_)
            | PatKind::Nil => {}
        }
    }

    /// Returns the role of an expression, and unifies the roles inside it.
    pub(crate) fn of_expr(&mut self, expr: &Expr) -> Role {
        let hir = self.hir;
        match &expr.kind {
            ExprKind::Local(id, _) => self.of_owner(Owner::Local(*id)),
            ExprKind::Param(id) => self.of_owner(Owner::Parameter(*id)),
            ExprKind::Global(id, _) => {
                let is_own = id.0 as usize >= hir.library;
                let shared = is_own.then(|| self.of_owner(Owner::Definition(*id)));
                self.instantiate(hir[*id].scheme.ty, shared, &mut BTreeMap::new())
            }
            ExprKind::Constant(id, _) => {
                self.instantiate(hir[*id].scheme.ty, None, &mut BTreeMap::new())
            }
            ExprKind::Builtin(builtin) => self.of_builtin(*builtin),
            ExprKind::Component(message, component) => self.of_component(*message, *component),
            ExprKind::Data(_, index, function) => {
                let whole = self.fresh();
                let argument = self.part(whole, Label::Position(*index as usize));
                match function {
                    DataFunction::Build => self.function(&[argument, whole]),
                    DataFunction::Get => self.function(&[whole, argument]),
                    DataFunction::Test => self.fresh(),
                }
            }
            ExprKind::Apply(function, argument) => {
                let role = self.of_expr(function);
                let parameter = self.part(role, FIRST);
                // The 1 in `n + 1` is a difference, not a value of the role.
                let is_operand = matches!(argument.kind, ExprKind::Int(_))
                    && matches!(
                        expr.spine().0.kind,
                        ExprKind::Builtin(Builtin::Add | Builtin::Subtract | Builtin::Multiply)
                    );
                if !is_operand {
                    self.assign(argument, parameter);
                }
                self.part(role, SECOND)
            }
            ExprKind::Access(record, field) => {
                let whole = self.of_expr(record);
                self.part(whole, Label::Field(field.clone()))
            }
            ExprKind::Elements(collection) if hir.source(expr, collection) == Source::Map => {
                // An entry has the same two parts as its map.
                let entry = self.of_expr(collection);
                self.with_parts(&[entry])
            }
            ExprKind::Elements(collection) => {
                let element = self.element_of(collection);
                self.with_parts(&[element])
            }
            ExprKind::ToBag(inner) | ExprKind::ToInt(inner) => self.of_expr(inner),
            _ => {
                let role = self.fresh();
                self.relate_parts(expr, role);
                role
            }
        }
    }

    /// Unifies the roles of the subexpressions with the parts of the role of an expression.
    fn relate_parts(&mut self, expr: &Expr, role: Role) {
        let mut assign_part = |label: Label, inner: &Expr| {
            let part = self.part(role, label);
            self.assign(inner, part);
        };
        match &expr.kind {
            ExprKind::Int(literal) => _ = self.usage_mut(role).literals.insert(*literal),
            ExprKind::List(elements) | ExprKind::Bag(elements) => {
                for element in elements {
                    assign_part(FIRST, element);
                }
            }
            ExprKind::Record(values) => {
                let View::Con(Con::Record(names), _) = self.hir.types.view(expr.ty) else { return };
                for (name, value) in names.iter().zip(values) {
                    let part = self.part(role, Label::Field(name.clone()));
                    self.assign(value, part);
                }
            }
            ExprKind::Update(record, fields) => {
                for (name, value) in fields {
                    assign_part(Label::Field(name.clone()), value);
                }
                self.assign(record, role);
            }
            ExprKind::Tuple(parts) => {
                for (inner, part) in parts.iter().zip(self.components(role, parts.len())) {
                    self.assign(inner, part);
                }
            }
            ExprKind::Lambda(pattern, body) => {
                assign_part(SECOND, body);
                let argument = self.part(role, FIRST);
                self.bind(pattern, argument);
            }
            ExprKind::Let(pattern, value, body) => {
                let value = self.of_expr(value);
                self.bind(pattern, value);
                self.assign(body, role);
            }
            ExprKind::LetRec(id, function, body) => {
                let own = self.of_owner(Owner::Local(*id));
                self.assign(function, own);
                self.assign(body, role);
            }
            ExprKind::If(condition, then, otherwise) => {
                self.of_expr(condition);
                self.assign(then, role);
                self.assign(otherwise, role);
            }
            ExprKind::Case(subject, arms) => {
                let subject = self.of_expr(subject);
                for (pattern, body) in arms {
                    self.bind(pattern, subject);
                    self.assign(body, role);
                }
            }
            ExprKind::Member(value, collection) | ExprKind::Observes(collection, value, _) => {
                let element = self.element_of(collection);
                self.assign(value, element);
            }
            ExprKind::Msg(message, body) => {
                let own = self.of_owner(Owner::Body(*message));
                self.assign(body, own);
            }
            _ => self.relate_classes(expr, role),
        }
    }

    /// Does the same for the class operators. A class has the role of a bag of its values.
    fn relate_classes(&mut self, expr: &Expr, role: Role) {
        let node = self.of_owner(Owner::Nodes);
        let value = self.part(role, FIRST);
        let assign_function = |this: &mut Self, function: &Expr, roles: &[Role]| {
            let own = this.function(roles);
            this.assign(function, own);
        };
        match &expr.kind {
            ExprKind::Compose(function, classes, prior) => {
                let mut roles = vec![node];
                roles.extend(classes.iter().map(|class| self.element_of(class)));
                roles.extend(prior.as_ref().map(|_| value));
                roles.push(role);
                assign_function(self, function, &roles);
            }
            ExprKind::ComposeBags(function, classes) => {
                let mut roles = vec![node];
                roles.extend(classes.iter().map(|class| self.of_expr(class)));
                roles.push(role);
                assign_function(self, function, &roles);
            }
            ExprKind::State(_, first, transitions, _) => {
                assign_function(self, first, &[node, value]);
                for (function, class) in transitions {
                    let input = self.element_of(class);
                    assign_function(self, function, &[node, input, value, value]);
                }
            }
            ExprKind::Default(class, function) => {
                self.assign(class, role);
                assign_function(self, function, &[node, role]);
            }
            ExprKind::Form(ClassForm::Output | ClassForm::OnLoc, function) => {
                assign_function(self, function, &[node, role]);
            }
            ExprKind::Delegate(class, function) => {
                let input = self.element_of(class);
                assign_function(self, function, &[input, role]);
            }
            ExprKind::Form(_, class) => self.assign(class, role),
            ExprKind::Parallel(one, other) | ExprKind::Otherwise(one, other) => {
                self.assign(one, role);
                self.assign(other, role);
            }
            ExprKind::Until(class, end) => {
                self.assign(class, role);
                self.of_expr(end);
            }
            ExprKind::At(class, nodes) => {
                self.assign(class, role);
                let member = self.element_of(nodes);
                self.unify(member, node);
            }
            _ => expr.each_child(&mut |child| _ = self.of_expr(child)),
        }
    }

    /// Returns the role of one use of a declaration with a type. Each type variable gets a new
    /// role. The other parts have the `shared` role of the declaration. In the library there is
    /// none, so all integers of one use get one role, and so do its locations.
    fn instantiate(
        &mut self,
        ty: TyId,
        shared: Option<Role>,
        leaves: &mut BTreeMap<Result<GenericId, Con>, Role>,
    ) -> Role {
        let types = &self.hir.types;
        let is_generic = types.any(ty, &|view| matches!(view, View::Generic(_)));
        let (con, arguments) = match (types.view(ty), shared) {
            (View::Generic(id), _) => return *leaves.entry(Ok(id)).or_insert_with(|| self.fresh()),
            (View::Var, _) => return self.fresh(),
            (_, Some(shared)) if !is_generic => return shared,
            (View::Con(con, []), _) => {
                let role = *leaves.entry(Err(con.clone())).or_insert_with(|| self.fresh());
                self.usage_mut(role).is_ordered |= *con == Con::Int;
                return role;
            }
            (View::Con(con, arguments), _) => (con, arguments),
        };
        let whole = self.fresh();
        for (index, argument) in arguments.iter().enumerate() {
            let label = match con {
                Con::Record(names) => Label::Field(names[index].clone()),
                _ => Label::Position(index),
            };
            let shared = shared.map(|shared| self.part(shared, label.clone()));
            let part = self.instantiate(*argument, shared, leaves);
            self.usage_mut(whole).parts.insert(label, part);
        }
        whole
    }

    fn of_builtin(&mut self, builtin: Builtin) -> Role {
        let value = self.fresh();
        let other = self.fresh();
        let roles = match builtin {
            Builtin::Add | Builtin::Subtract | Builtin::Multiply | Builtin::Divide => {
                self.usage_mut(value).is_ordered = true;
                vec![value, value, value]
            }
            Builtin::Less | Builtin::Greater | Builtin::AtMost | Builtin::AtLeast => {
                self.usage_mut(value).is_ordered = true;
                vec![value, value, other]
            }
            Builtin::Equal | Builtin::Unequal => vec![value, value, other],
            Builtin::EqualBy => vec![self.fresh(), value, value, other],
            Builtin::Negate => vec![value, value],
            Builtin::Append => vec![value, value, value],
            Builtin::First => vec![value, self.part(value, FIRST)],
            Builtin::Second => vec![value, self.part(value, SECOND)],
            Builtin::Inl => vec![self.part(value, FIRST), value],
            Builtin::Inr => vec![self.part(value, SECOND), value],
            Builtin::Cons => vec![self.part(value, FIRST), value, value],
            Builtin::Location => vec![value, self.of_owner(Owner::Nodes)],
            Builtin::Not
            | Builtin::IsLeft
            | Builtin::Decider
            | Builtin::Negation
            | Builtin::Before
            | Builtin::LocallyBefore => vec![value],
        };
        self.function(&roles)
    }

    fn of_component(&mut self, message: MessageId, component: Component) -> Role {
        let body = self.of_owner(Owner::Body(message));
        let receiver = self.of_receivers(message);
        let receivers = self.with_parts(&[receiver]);
        let delay = self.fresh();
        let result = self.fresh();
        match component {
            Component::Base | Component::Verify => self.with_parts(&[body]),
            Component::Send | Component::Sign => self.function(&[receiver, body, result]),
            Component::Broadcast | Component::SignAll => self.function(&[receivers, body, result]),
            Component::SendAfter => self.function(&[delay, receiver, body, result]),
            Component::BroadcastAfter => self.function(&[delay, receivers, body, result]),
        }
    }
}
