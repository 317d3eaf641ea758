//! Infers the roles of values, so that a lemma compares epochs with epochs, but not with keys.
//!
//! Two expressions have the same role if the specification copies one into the other, or compares
//! them. This is a type inference by unification, in which each `Int` begins as a type of its own
//! (R. O'Callahan and D. Jackson, 1997).

use std::collections::{BTreeMap, BTreeSet};

use evc_hir::ty::{Con, GenericId, TyId, View};
use evc_hir::{
    Builtin, ClassForm, Component, DataFunction, DefId, Direction, Expr, ExprKind, Hir, LocalId,
    MessageId, ParamId, Pat, PatKind, Source,
};
use smol_str::SmolStr;

/// The ID of a role. Several IDs can denote the same role; [`Roles::canonical`] returns their
/// representative.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Role(usize);

/// A selector for one part of a value.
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

/// How the specification uses the values of a role.
#[derive(Default)]
pub(crate) struct Usage {
    /// Whether the specification does arithmetic on the values, or compares them by size.
    pub(crate) is_ordered: bool,
    /// The integer literals that the specification uses in this role.
    pub(crate) literals: BTreeSet<i64>,
    /// The names of the variables that hold such values.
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
    /// Infers the roles of all definitions, actions, properties and constraints in `hir`.
    pub(crate) fn infer(hir: &'h Hir) -> Self {
        let mut roles =
            Self { hir, parents: Vec::new(), usages: Vec::new(), owned: BTreeMap::new() };
        for (id, def) in (0..).map(DefId).zip(&hir.defs).skip(hir.library) {
            let role = roles.role_of_owner(Owner::Definition(id));
            roles.unify_with_expr(&def.body, role);
        }
        for enable in &hir.enables {
            let body = roles.role_of_owner(Owner::Body(enable.action));
            let class = roles.role_with_parts(&[body]);
            roles.unify_with_expr(&enable.class, class);
        }
        for property in &hir.properties {
            let value = roles.element_role(&property.class);
            for pattern in [&property.first].into_iter().chain(&property.second) {
                if !property.kind.is_on_all() {
                    roles.bind_pattern(pattern, value);
                }
            }
            roles.role_of_expr(&property.body);
        }
        let constraints = hir.params.iter().filter_map(|param| param.constraint.as_ref());
        for expr in hir.main.iter().chain(constraints) {
            roles.role_of_expr(expr);
        }
        roles
    }

    /// Returns the representative of `role` in the union-find structure.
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

    fn fresh_role(&mut self) -> Role {
        let role = Role(self.parents.len());
        self.parents.push(role);
        self.usages.push(Usage::default());
        role
    }

    pub(crate) fn role_of_owner(&mut self, owner: Owner) -> Role {
        if let Some(role) = self.owned.get(&owner) {
            return *role;
        }
        let role = self.fresh_role();
        self.owned.insert(owner, role);
        role
    }

    /// Returns the role of the locations to which a message is sent.
    pub(crate) fn role_of_receivers(&mut self, message: MessageId) -> Role {
        let is_output = self.hir[message].direction == Direction::Output;
        self.role_of_owner(if is_output { Owner::Receivers(message) } else { Owner::Nodes })
    }

    /// Returns the role of the part `label` in values of the role `whole`, and creates it on first
    /// use.
    pub(crate) fn role_of_part(&mut self, whole: Role, label: Label) -> Role {
        if let Some(part) = self.usage(whole).parts.get(&label) {
            return *part;
        }
        let part = self.fresh_role();
        self.usage_mut(whole).parts.insert(label, part);
        part
    }

    /// Returns the roles of the `count` components of `tuple`. Tuples are pairs, nested to the
    /// right.
    pub(crate) fn component_roles(&mut self, mut tuple: Role, count: usize) -> Vec<Role> {
        let mut components = Vec::new();
        for _ in 1..count {
            components.push(self.role_of_part(tuple, FIRST));
            tuple = self.role_of_part(tuple, SECOND);
        }
        components.push(tuple);
        components
    }

    /// Returns a new role whose positional parts have the roles `parts`.
    fn role_with_parts(&mut self, parts: &[Role]) -> Role {
        let whole = self.fresh_role();
        self.usages[whole.0].parts = (0..).map(Label::Position).zip(parts.to_vec()).collect();
        whole
    }

    /// Returns the role of a curried function. `roles` lists the roles of its arguments, and last
    /// the role of its result.
    fn function_role(&mut self, roles: &[Role]) -> Role {
        let (result, arguments) = roles.split_last().expect("a function has a result");
        arguments.iter().rfold(*result, |rest, argument| self.role_with_parts(&[*argument, rest]))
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
            let own = self.role_of_part(kept, label);
            self.unify(own, part);
        }
    }

    /// Infers the role of `expr`, and unifies it with `role`.
    fn unify_with_expr(&mut self, expr: &Expr, role: Role) {
        let own = self.role_of_expr(expr);
        self.unify(own, role);
    }

    /// Returns the role of the values that the class `expr` produces, or of the elements of the
    /// collection `expr`.
    pub(crate) fn element_role(&mut self, expr: &Expr) -> Role {
        let whole = self.role_of_expr(expr);
        self.role_of_part(whole, FIRST)
    }

    /// Gives the variables of `pattern` their roles, for a matched value that has `role`.
    fn bind_pattern(&mut self, pattern: &Pat, role: Role) {
        let mut bind_part = |label: Label, inner: &Pat| {
            let part = self.role_of_part(role, label);
            self.bind_pattern(inner, part);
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
                self.bind_pattern(tail, role);
            }
            PatKind::Tuple(parts) => {
                for (inner, part) in parts.iter().zip(self.component_roles(role, parts.len())) {
                    self.bind_pattern(inner, part);
                }
            }
            PatKind::Var(id) => {
                let name = self.hir[*id].name.clone();
                self.usage_mut(role).names.push(name);
                let own = self.role_of_owner(Owner::Local(*id));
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

    /// Returns the role of `expr`, and unifies the roles of its subexpressions.
    pub(crate) fn role_of_expr(&mut self, expr: &Expr) -> Role {
        let hir = self.hir;
        match &expr.kind {
            ExprKind::Local(id, _) => self.role_of_owner(Owner::Local(*id)),
            ExprKind::Param(id) => self.role_of_owner(Owner::Parameter(*id)),
            ExprKind::Global(id, _) => {
                let is_own = id.0 as usize >= hir.library;
                let shared = is_own.then(|| self.role_of_owner(Owner::Definition(*id)));
                self.instantiate_role(hir[*id].scheme.ty, shared, &mut BTreeMap::new())
            }
            ExprKind::Constant(id, _) => {
                self.instantiate_role(hir[*id].scheme.ty, None, &mut BTreeMap::new())
            }
            ExprKind::Builtin(builtin) => self.role_of_builtin(*builtin),
            ExprKind::Component(message, component) => self.role_of_component(*message, *component),
            ExprKind::Data(_, index, function) => {
                let whole = self.fresh_role();
                let argument = self.role_of_part(whole, Label::Position(*index as usize));
                match function {
                    DataFunction::Build => self.function_role(&[argument, whole]),
                    DataFunction::Get => self.function_role(&[whole, argument]),
                    DataFunction::Test => self.fresh_role(),
                }
            }
            ExprKind::Apply(function, argument) => {
                let role = self.role_of_expr(function);
                let parameter = self.role_of_part(role, FIRST);
                // The 1 in `n + 1` is a difference, not a value of the role.
                let is_operand = matches!(argument.kind, ExprKind::Int(_))
                    && matches!(
                        expr.head_and_args().0.kind,
                        ExprKind::Builtin(Builtin::Add | Builtin::Subtract | Builtin::Multiply)
                    );
                if !is_operand {
                    self.unify_with_expr(argument, parameter);
                }
                self.role_of_part(role, SECOND)
            }
            ExprKind::Access(record, field) => {
                let whole = self.role_of_expr(record);
                self.role_of_part(whole, Label::Field(field.clone()))
            }
            ExprKind::Elements(collection)
                if hir.generator_source(expr, collection) == Source::Map =>
            {
                // An entry has the same two parts as its map.
                let entry = self.role_of_expr(collection);
                self.role_with_parts(&[entry])
            }
            ExprKind::Elements(collection) => {
                let element = self.element_role(collection);
                self.role_with_parts(&[element])
            }
            ExprKind::ToBag(inner) | ExprKind::ToInt(inner) => self.role_of_expr(inner),
            _ => {
                let role = self.fresh_role();
                self.relate_parts(expr, role);
                role
            }
        }
    }

    /// Unifies the roles of the subexpressions of `expr` with the corresponding parts of `role`,
    /// which is the role of `expr`.
    fn relate_parts(&mut self, expr: &Expr, role: Role) {
        let mut assign_part = |label: Label, inner: &Expr| {
            let part = self.role_of_part(role, label);
            self.unify_with_expr(inner, part);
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
                    let part = self.role_of_part(role, Label::Field(name.clone()));
                    self.unify_with_expr(value, part);
                }
            }
            ExprKind::Update(record, fields) => {
                for (name, value) in fields {
                    assign_part(Label::Field(name.clone()), value);
                }
                self.unify_with_expr(record, role);
            }
            ExprKind::Tuple(parts) => {
                for (inner, part) in parts.iter().zip(self.component_roles(role, parts.len())) {
                    self.unify_with_expr(inner, part);
                }
            }
            ExprKind::Lambda(pattern, body) => {
                assign_part(SECOND, body);
                let argument = self.role_of_part(role, FIRST);
                self.bind_pattern(pattern, argument);
            }
            ExprKind::Let(pattern, value, body) => {
                let value = self.role_of_expr(value);
                self.bind_pattern(pattern, value);
                self.unify_with_expr(body, role);
            }
            ExprKind::LetRec(id, function, body) => {
                let own = self.role_of_owner(Owner::Local(*id));
                self.unify_with_expr(function, own);
                self.unify_with_expr(body, role);
            }
            ExprKind::If(condition, then, otherwise) => {
                self.role_of_expr(condition);
                self.unify_with_expr(then, role);
                self.unify_with_expr(otherwise, role);
            }
            ExprKind::Case(subject, arms) => {
                let subject = self.role_of_expr(subject);
                for (pattern, body) in arms {
                    self.bind_pattern(pattern, subject);
                    self.unify_with_expr(body, role);
                }
            }
            ExprKind::Member(value, collection) | ExprKind::Observes(collection, value, _) => {
                let element = self.element_role(collection);
                self.unify_with_expr(value, element);
            }
            ExprKind::Msg(message, body) => {
                let own = self.role_of_owner(Owner::Body(*message));
                self.unify_with_expr(body, own);
            }
            _ => self.relate_classes(expr, role),
        }
    }

    /// Unifies the roles of the operands of the class operator `expr` with the corresponding parts
    /// of `role`. A class has the role of a bag of its values.
    fn relate_classes(&mut self, expr: &Expr, role: Role) {
        let node = self.role_of_owner(Owner::Nodes);
        let value = self.role_of_part(role, FIRST);
        let assign_function = |this: &mut Self, function: &Expr, roles: &[Role]| {
            let own = this.function_role(roles);
            this.unify_with_expr(function, own);
        };
        match &expr.kind {
            ExprKind::Compose(function, classes, prior) => {
                let mut roles = vec![node];
                roles.extend(classes.iter().map(|class| self.element_role(class)));
                roles.extend(prior.as_ref().map(|_| value));
                roles.push(role);
                assign_function(self, function, &roles);
            }
            ExprKind::ComposeBags(function, classes) => {
                let mut roles = vec![node];
                roles.extend(classes.iter().map(|class| self.role_of_expr(class)));
                roles.push(role);
                assign_function(self, function, &roles);
            }
            ExprKind::State(_, first, transitions, _) => {
                assign_function(self, first, &[node, value]);
                for (function, class) in transitions {
                    let input = self.element_role(class);
                    assign_function(self, function, &[node, input, value, value]);
                }
            }
            ExprKind::Default(class, function) => {
                self.unify_with_expr(class, role);
                assign_function(self, function, &[node, role]);
            }
            ExprKind::Form(ClassForm::Output | ClassForm::OnLoc, function) => {
                assign_function(self, function, &[node, role]);
            }
            ExprKind::Delegate(class, function) => {
                let input = self.element_role(class);
                assign_function(self, function, &[input, role]);
            }
            ExprKind::Form(_, class) => self.unify_with_expr(class, role),
            ExprKind::Parallel(one, other) | ExprKind::Otherwise(one, other) => {
                self.unify_with_expr(one, role);
                self.unify_with_expr(other, role);
            }
            ExprKind::Until(class, end) => {
                self.unify_with_expr(class, role);
                self.role_of_expr(end);
            }
            ExprKind::At(class, nodes) => {
                self.unify_with_expr(class, role);
                let member = self.element_role(nodes);
                self.unify(member, node);
            }
            _ => expr.for_each_child(&mut |child| _ = self.role_of_expr(child)),
        }
    }

    /// Returns the role for one use of a declaration of type `ty`. Each type variable gets a new
    /// role, and the other parts take the declaration's `shared` role. A library declaration has no
    /// shared role, so all integers of one use get one role, and so do all its locations.
    fn instantiate_role(
        &mut self,
        ty: TyId,
        shared: Option<Role>,
        leaves: &mut BTreeMap<Result<GenericId, Con>, Role>,
    ) -> Role {
        let types = &self.hir.types;
        let is_generic = types.any_part(ty, &|view| matches!(view, View::Generic(_)));
        let (con, arguments) = match (types.view(ty), shared) {
            (View::Generic(id), _) => {
                return *leaves.entry(Ok(id)).or_insert_with(|| self.fresh_role());
            }
            (View::Var, _) => return self.fresh_role(),
            (_, Some(shared)) if !is_generic => return shared,
            (View::Con(con, []), _) => {
                let role = *leaves.entry(Err(con.clone())).or_insert_with(|| self.fresh_role());
                self.usage_mut(role).is_ordered |= *con == Con::Int;
                return role;
            }
            (View::Con(con, arguments), _) => (con, arguments),
        };
        let whole = self.fresh_role();
        for (index, argument) in arguments.iter().enumerate() {
            let label = match con {
                Con::Record(names) => Label::Field(names[index].clone()),
                _ => Label::Position(index),
            };
            let shared = shared.map(|shared| self.role_of_part(shared, label.clone()));
            let part = self.instantiate_role(*argument, shared, leaves);
            self.usage_mut(whole).parts.insert(label, part);
        }
        whole
    }

    fn role_of_builtin(&mut self, builtin: Builtin) -> Role {
        let value = self.fresh_role();
        let other = self.fresh_role();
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
            Builtin::EqualBy => vec![self.fresh_role(), value, value, other],
            Builtin::Negate => vec![value, value],
            Builtin::Append => vec![value, value, value],
            Builtin::First => vec![value, self.role_of_part(value, FIRST)],
            Builtin::Second => vec![value, self.role_of_part(value, SECOND)],
            Builtin::Inl => vec![self.role_of_part(value, FIRST), value],
            Builtin::Inr => vec![self.role_of_part(value, SECOND), value],
            Builtin::Cons => vec![self.role_of_part(value, FIRST), value, value],
            Builtin::Location => vec![value, self.role_of_owner(Owner::Nodes)],
            Builtin::Not
            | Builtin::IsLeft
            | Builtin::Decider
            | Builtin::Negation
            | Builtin::Before
            | Builtin::LocallyBefore => vec![value],
        };
        self.function_role(&roles)
    }

    /// Returns the role of a component of `message`, such as `m'base` or `m'send`.
    fn role_of_component(&mut self, message: MessageId, component: Component) -> Role {
        let body = self.role_of_owner(Owner::Body(message));
        let receiver = self.role_of_receivers(message);
        let receivers = self.role_with_parts(&[receiver]);
        let delay = self.fresh_role();
        let result = self.fresh_role();
        match component {
            Component::Base | Component::Verify => self.role_with_parts(&[body]),
            Component::Send | Component::Sign => self.function_role(&[receiver, body, result]),
            Component::Broadcast | Component::SignAll => {
                self.function_role(&[receivers, body, result])
            }
            Component::SendAfter => self.function_role(&[delay, receiver, body, result]),
            Component::BroadcastAfter => self.function_role(&[delay, receivers, body, result]),
        }
    }
}
