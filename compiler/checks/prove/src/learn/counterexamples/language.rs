//! The predicates that the types of a specification suggest, as evml text.

use evc_hir::ty::{Con, TyId, View};
use evc_hir::{Component, Def, Direction, Expr, ExprKind, Hir, LibraryType, Param, TypeDefKind};

use super::names::Names;
use super::predicates::{Helper, Kind, Predicate, negate_atom_text};
use crate::claim::Class;

/// The maximum depth to which a type is taken apart.
const DEPTH_MAX: usize = 6;

/// The maximum number of parameters of a predicate.
const ARITY_MAX: usize = 5;

/// The predicates of a specification, with their helpers.
pub(super) struct Language {
    pub(super) predicates: Vec<Predicate>,
    pub(super) helpers: Vec<Helper>,
}

/// Derives the predicates that lemmas may use from the messages, states and parameters of `hir`,
/// and from the classes `observed` by its claims.
pub(super) fn derive_language(hir: &Hir, names: &Names, observed: &[Class]) -> Language {
    let mut collector = Collector { hir, names, made: Vec::new(), helpers: Vec::new() };
    collector.add_message_predicates();
    for class in observed {
        collector.add_observation_predicates(&class.expr);
    }
    let running = hir.main.iter().chain(hir.enables.iter().map(|enable| &enable.class));
    for id in hir.definitions_used_by(running.chain(observed.iter().map(|class| &class.expr))) {
        collector.add_state_predicates(&hir[id]);
        // A `process` keeps its state in a separate class, named `name'state`.
        let name = format!("{}'state", hir[id].name);
        let is_its_state = |def: &&Def| def.name == name && def.include == hir[id].include;
        for def in hir.defs.iter().filter(is_its_state) {
            collector.add_state_predicates(def);
        }
    }
    for param in &hir.params {
        collector.add_parameter_predicates(param);
    }
    collector.add_comparison_predicates();
    collector.made.retain(|predicate| predicate.types.len() <= ARITY_MAX);
    Language { predicates: collector.made, helpers: collector.helpers }
}

/// The source text of an expression with the placeholders `$0`, `$1` and so on, and the types of
/// those placeholders.
#[derive(Clone)]
struct Template {
    text: String,
    types: Vec<String>,
}

/// A pattern for some values of a type.
struct Pattern {
    text: String,
    /// The type of its variable, if it has one.
    variable: Option<TyId>,
    /// Whether some value does not match it.
    is_refutable: bool,
}

/// Collects the predicates, and the helper definitions that they need.
struct Collector<'c> {
    hir: &'c Hir,
    names: &'c Names,
    made: Vec<Predicate>,
    helpers: Vec<Helper>,
}

impl<'c> Collector<'c> {
    fn add_predicate(&mut self, kind: Kind, template: String, types: &[impl ToString]) {
        let types = types.iter().map(ToString::to_string).collect();
        self.made.push(Predicate { template, types, kind });
    }

    /// Returns the name of `ty` if the variables of lemmas can range over it, that is, if it has
    /// equality and no parts.
    fn scalar_type_name(&self, ty: TyId) -> Option<&'c str> {
        match self.hir.types.view(ty) {
            View::Con(Con::Nat, _) => Some("Int"),
            View::Con(con @ (Con::Int | Con::Loc | Con::Tok | Con::String), _) => con.name(),
            View::Con(Con::Named(id, name), _) => match self.hir.type_defs[id.0 as usize].kind {
                TypeDefKind::Parameter { decider: Some(_) } => Some(name),
                _ => None,
            },
            _ => None,
        }
    }

    /// Returns the name and argument type of each constructor of `ty`, if it is a sum or a data
    /// type.
    fn constructors(&self, ty: TyId) -> Vec<(&'c str, TyId)> {
        match self.hir.types.view(ty) {
            View::Con(Con::Sum, [left, right]) => vec![("inl", *left), ("inr", *right)],
            View::Con(Con::Named(id, _), []) => match &self.hir.type_defs[id.0 as usize].kind {
                TypeDefKind::Data(all) => {
                    all.iter().map(|variant| (&*variant.name, variant.ty)).collect()
                }
                _ => Vec::new(),
            },
            _ => Vec::new(),
        }
    }

    /// Returns expression templates that together cover the values of `ty`. Their placeholders are
    /// numbered after those of `types`. For example, `Int * Bool` yields `($0, true)` and
    /// `($0, false)` if `types` is empty.
    fn value_templates(&self, ty: TyId, types: &[String], depth: usize) -> Vec<Template> {
        let closed = |text: &str| Template { text: text.to_owned(), types: types.to_vec() };
        if let Some(scalar) = self.scalar_type_name(ty) {
            let text = format!("${}", types.len());
            return vec![Template { text, types: [types, &[scalar.to_owned()]].concat() }];
        }
        let mut found = Vec::new();
        match self.hir.types.view(ty) {
            _ if depth > DEPTH_MAX => {}
            View::Con(Con::Unit, _) => found.push(closed("()")),
            View::Con(Con::Bool, _) => found.extend(["true", "false"].map(closed)),
            View::Con(Con::Product, _) => {
                let components = self.hir.types.product_components(ty).into_iter();
                let components = components.map(|ty| (", ".to_owned(), ty));
                found = self.concatenated_templates(components, types, depth);
                for it in &mut found {
                    it.text = format!("({})", &it.text[2..]);
                }
            }
            View::Con(Con::Record(names), fields) => {
                let fields =
                    names.iter().zip(fields).map(|(name, ty)| (format!("; {name} := "), *ty));
                found = self.concatenated_templates(fields, types, depth);
                for it in &mut found {
                    it.text = format!("{{{}}}", &it.text[2..]);
                }
            }
            _ => {
                for (name, inner) in self.constructors(ty) {
                    let inner = self.value_templates(inner, types, depth + 1).into_iter();
                    found.extend(inner.map(|template| Template {
                        text: format!("({name} {})", template.text),
                        ..template
                    }));
                }
            }
        }
        found
    }

    /// Returns all templates that concatenate one value template for each of `parts`. Each part
    /// consists of a prefix, which is written before the value, and a type.
    fn concatenated_templates(
        &self,
        parts: impl Iterator<Item = (String, TyId)>,
        types: &[String],
        depth: usize,
    ) -> Vec<Template> {
        let empty = Template { text: String::new(), types: types.to_vec() };
        parts.fold(vec![empty], |starts, (prefix, ty)| {
            let longer = |start: &Template| {
                let ends = self.value_templates(ty, &start.types, depth + 1).into_iter();
                ends.map(|end| Template {
                    text: format!("{}{prefix}{}", start.text, end.text),
                    ..end
                })
                .collect::<Vec<_>>()
            };
            starts.iter().flat_map(longer).collect()
        })
    }

    /// Adds the predicates `relation $0 value`, where `$0` is a location, for each value template
    /// of `ty`.
    fn add_relation_predicates(&mut self, kind: &Kind, relation: &str, ty: TyId) {
        for Template { text, types } in self.value_templates(ty, &["Loc".to_owned()], 0) {
            self.add_predicate(kind.clone(), format!("{relation} $0 {text}"), &types);
        }
    }

    /// Adds the `was-sent` predicates for each internal or output message that is not declared in
    /// an include.
    fn add_message_predicates(&mut self) {
        for (index, message) in self.hir.messages.iter().enumerate() {
            if matches!(message.direction, Direction::Internal | Direction::Output)
                && message.include.is_none()
            {
                let relation = format!("was-sent {}'base", message.name);
                self.add_relation_predicates(&Kind::Sent(index), &relation, message.ty);
            }
        }
    }

    /// Adds the `was-observed` predicates for `class`, if a proof file can name it.
    fn add_observation_predicates(&mut self, class: &Expr) {
        let name = match &class.kind {
            ExprKind::Component(id, Component::Base) if self.hir[*id].include.is_none() => {
                format!("{}'base", self.hir[*id].name)
            }
            ExprKind::Global(id, _) if self.is_nameable(&self.hir[*id]) => {
                self.hir[*id].name.to_string()
            }
            _ => return,
        };
        let View::Con(Con::Class, [ty]) = self.hir.types.view(class.ty) else {
            panic!("`{name}` is no class");
        };
        self.add_relation_predicates(&Kind::Observed, &format!("was-observed {name}"), *ty);
    }

    /// Returns whether a generated lemma can refer to `def`: it must be neither generic nor part of
    /// an include.
    fn is_nameable(&self, def: &Def) -> bool {
        def.include.is_none() && def.scheme.generics.is_empty()
    }

    /// Adds the `value-at` predicates for `def`, if it defines a `State` that a proof file can
    /// name.
    fn add_state_predicates(&mut self, def: &Def) {
        if let ExprKind::State(..) = def.body.kind
            && let View::Con(Con::Class, [ty]) = self.hir.types.view(def.scheme.ty)
            && self.is_nameable(def)
        {
            let text = format!("value-at {} $0", def.name);
            let shapes =
                self.shape_predicates(&Template { text, types: vec!["Loc".to_owned()] }, *ty, 0);
            self.made.extend(shapes);
        }
    }

    /// Returns the patterns that distinguish the values of `ty`. Each pattern inspects only one
    /// component of a tuple, and may bind `variable`. For example, `Int * Bool` yields `(x, _)`,
    /// `(_, true)` and `(_, false)` for the variable `x`.
    fn distinguishing_patterns(&self, ty: TyId, variable: &str, depth: usize) -> Vec<Pattern> {
        let closed =
            |text: &str| Pattern { text: text.to_owned(), variable: None, is_refutable: true };
        let constructors = self.constructors(ty);
        let mut found = Vec::new();
        match self.hir.types.view(ty) {
            _ if depth > DEPTH_MAX => {}
            View::Con(Con::Unit, _) => {}
            View::Con(Con::Bool, _) => found.extend(["true", "false"].map(closed)),
            View::Con(Con::Product, _) => {
                let components = self.hir.types.product_components(ty);
                for (at, component) in components.iter().enumerate() {
                    for inner in self.distinguishing_patterns(*component, variable, depth + 1) {
                        let mut parts = vec!["_"; components.len()];
                        parts[at] = &inner.text;
                        found.push(Pattern { text: format!("({})", parts.join(", ")), ..inner });
                    }
                }
            }
            _ if constructors.is_empty() => {
                found.push(Pattern {
                    text: variable.to_owned(),
                    variable: Some(ty),
                    is_refutable: false,
                });
            }
            _ => {
                for (name, ty) in constructors {
                    let inner = self.distinguishing_patterns(ty, variable, depth + 1);
                    if inner.iter().all(|pattern| pattern.variable.is_some()) {
                        let is_unit = matches!(self.hir.types.view(ty), View::Con(Con::Unit, _));
                        found.push(closed(&format!("{name} {}", if is_unit { "()" } else { "_" })));
                    }
                    for Pattern { text, variable, .. } in inner {
                        let is_simple = !text.contains(' ') || text.starts_with('(');
                        let text = if is_simple { text } else { format!("({text})") };
                        found.push(Pattern {
                            text: format!("{name} {text}"),
                            variable,
                            is_refutable: true,
                        });
                    }
                }
            }
        }
        found
    }

    /// Returns the predicates about `whole`, a part of a state with the type `ty`, by matching it
    /// against each distinguishing pattern.
    fn shape_predicates(&self, whole: &Template, ty: TyId, depth: usize) -> Vec<Predicate> {
        let name = self.names.fresh_name("x", depth);
        let text = &whole.text;
        let has_equality = !self.hir.types.any_part(ty, &|view| match view {
            View::Con(Con::Named(_, name), _) => name != "Map",
            View::Con(con, _) => matches!(con, Con::Arrow | Con::Msg | Con::Real | Con::Bag),
            View::Var | View::Generic(_) => true,
        });
        let mut found = Vec::new();
        for Pattern { text: pattern, variable, is_refutable } in
            self.distinguishing_patterns(ty, &name, depth)
        {
            let matching = |then: &str| {
                if is_refutable {
                    format!("(case {text} of {pattern} => {then} of _ => false)")
                } else {
                    format!("(let {pattern} = {text} in {then})")
                }
            };
            match variable {
                None => {
                    let template = if has_equality && !pattern.contains('_') {
                        format!("{text} = {pattern}")
                    } else {
                        matching("true")
                    };
                    found.push(Predicate {
                        template,
                        types: whole.types.clone(),
                        kind: Kind::Shape,
                    });
                }
                Some(ty) if pattern == name => {
                    found.extend(self.content_predicates(whole, ty, depth))
                }
                Some(ty) => {
                    let part = Template { text: name.clone(), types: whole.types.clone() };
                    found.extend(self.content_predicates(&part, ty, depth).into_iter().map(
                        |predicate| Predicate {
                            template: matching(&predicate.template),
                            ..predicate
                        },
                    ));
                }
            }
        }
        found
    }

    /// Returns the predicates about `whole`, a part of a state that patterns do not decompose: a
    /// record, a map, a bag, a list or a scalar.
    fn content_predicates(&self, whole: &Template, ty: TyId, depth: usize) -> Vec<Predicate> {
        let Template { text, types } = whole;
        let argument = if text.contains(' ') { format!("({text})") } else { text.clone() };
        let shape = |template: String, value: &Template| Predicate {
            template,
            types: value.types.clone(),
            kind: Kind::Shape,
        };
        let both = |test: String, value: &Template| {
            [shape(negate_atom_text(&test), value), shape(test, value)]
        };
        let mut found = Vec::new();
        if let View::Con(Con::Record(names), fields) = self.hir.types.view(ty) {
            for (name, ty) in names.iter().zip(fields) {
                let field = Template { text: format!("{argument}.{name}"), types: types.clone() };
                found.extend(self.shape_predicates(&field, *ty, depth + 1));
            }
        } else if let Some((LibraryType::Map, [key, entry])) = self.hir.library_type(ty) {
            for key in self.value_templates(*key, types, depth + 1) {
                if let View::Con(Con::Unit, _) = self.hir.types.view(*entry) {
                    found.extend(both(format!("map-has {} {argument}", key.text), &key));
                    continue;
                }
                let mut hir = self.hir.clone();
                let unit = hir.types.atom(Con::Unit);
                let optional = hir.types.con(Con::Sum, [*entry, unit]);
                let extended = Collector {
                    hir: &hir,
                    names: self.names,
                    made: Vec::new(),
                    helpers: Vec::new(),
                };
                let text = format!("map-find {} {argument}", key.text);
                found.extend(extended.shape_predicates(
                    &Template { text, ..key },
                    optional,
                    depth + 1,
                ));
            }
        } else if let View::Con(Con::Bag | Con::List, [element]) = self.hir.types.view(ty) {
            for value in self
                .scalar_type_name(*element)
                .map(|_| self.value_templates(*element, types, 0))
                .into_iter()
                .flatten()
            {
                found.extend(both(self.membership_text(&value.text, text), &value));
            }
        } else if let Some(scalar) = self.scalar_type_name(ty) {
            let operators = if scalar == "Int" { &["=", "<", ">"][..] } else { &["=", "<>"] };
            for value in self.value_templates(ty, types, 0) {
                let compared =
                    |operator| shape(format!("{text} {operator} {}", value.text), &value);
                found.extend(operators.iter().map(compared));
            }
        }
        found
    }

    /// Returns the source text for "`element` is in `collection`", such as
    /// `(exists y1 in xs : y1 = $0)`.
    fn membership_text(&self, element: &str, collection: &str) -> String {
        let name = self.names.fresh_name("y", 0);
        format!("(exists {name} in {collection} : {name} = {element})")
    }

    /// Adds the predicates about `param` that its type suggests, such as `$0 = leader` for a
    /// location `leader`.
    fn add_parameter_predicates(&mut self, param: &Param) {
        let name = &param.name;
        let mut types = Vec::new();
        let mut result = param.ty;
        while let View::Con(Con::Arrow, [from, to]) = self.hir.types.view(result) {
            let Some(scalar) = self.scalar_type_name(*from) else { return };
            types.push(scalar);
            result = *to;
        }
        let applied = |first: usize| {
            (first..first + types.len()).fold(name.to_string(), |text, at| format!("{text} ${at}"))
        };
        if let Some(members) = self.ring_members(param) {
            return self.add_ring_order(members, name);
        }
        match (self.hir.types.view(result), self.scalar_type_name(result)) {
            (View::Con(Con::Bool, _), _) if !types.is_empty() => {
                self.add_predicate(Kind::Property, applied(0), &types);
            }
            (View::Con(Con::Bag | Con::List, [element]), _) => {
                if let Some(scalar) = self.scalar_type_name(*element) {
                    let template = self.membership_text("$0", &applied(1));
                    self.add_predicate(Kind::Property, template, &[&[scalar], &types[..]].concat());
                }
            }
            (_, Some(scalar)) => {
                let all = [&[scalar], &types[..]].concat();
                self.add_predicate(
                    Kind::Definition(applied(1)),
                    format!("$0 = {}", applied(1)),
                    &all,
                );
                if let ("Int", [from]) = (scalar, &types[..]) {
                    for operator in ["<", "="] {
                        let template = format!("{name} $0 {operator} {name} $1");
                        self.add_predicate(Kind::Comparison, template, &[from, from]);
                    }
                }
            }
            _ => {}
        }
    }

    /// Adds the successor and betweenness predicates of the ring that `next` forms over `members`.
    /// With successors alone, lemmas would need chains of unbounded length.
    fn add_ring_order(&mut self, members: &str, next: &str) {
        let name = self.names.fresh_name("in_order_", self.helpers.len());
        let params = [0, 1, 2].map(|index| self.names.fresh_name("l", index));
        let guards =
            params.each_ref().map(|param| self.membership_text(param, members)).join("\n  & ");
        let params = params.join(" ");
        let declaration = format!(
            "let {name} {params} =\n  {guards}\n  & is-between {members} {next} {params} ;;"
        );
        self.add_predicate(Kind::Successor, format!("$0 = {next} $1"), &["Loc"; 2]);
        self.add_predicate(Kind::Comparison, format!("{name} $0 $1 $2"), &["Loc"; 3]);
        self.helpers.push(Helper { name, declaration });
    }

    /// If the constraint of `param` contains `is-ring members param`, returns the name of the
    /// parameter `members`.
    fn ring_members(&self, param: &Param) -> Option<&'c str> {
        let mut found = None;
        param.constraint.as_ref()?.for_each_subexpr(&mut |expr| {
            let (head, args) = expr.head_and_args();
            if let (ExprKind::Global(id, _), [members, next]) = (&head.kind, &args[..])
                && let (ExprKind::Param(members), ExprKind::Param(next)) =
                    (&members.kind, &next.kind)
                && self.hir[*id].name == "is-ring"
                && self.hir[*next].name == param.name
            {
                found = Some(self.hir[*members].name.as_str());
            }
        });
        found
    }

    /// Adds an equality predicate for each type that the predicates so far use, and `<` for
    /// integers.
    fn add_comparison_predicates(&mut self) {
        let mut types: Vec<String> =
            self.made.iter().flat_map(|predicate| predicate.types.clone()).collect();
        types.sort();
        types.dedup();
        for ty in &types {
            self.add_predicate(Kind::Equality, "$0 = $1".to_owned(), &[ty, ty]);
            if ty == "Int" {
                self.add_predicate(Kind::Comparison, "$0 < $1".to_owned(), &[ty, ty]);
            }
        }
    }
}
