//! The predicates that the types of a specification suggest, as evml text.

use evc_hir::ty::{Con, TyId, View};
use evc_hir::{Component, Def, Direction, Expr, ExprKind, Hir, LibraryType, Param, TypeDefKind};

use super::names::Names;
use super::predicates::{Helper, Kind, Predicate, negated};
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

/// The language for a specification whose claims observe some classes.
pub(super) fn language(hir: &Hir, names: &Names, observed: &[Class]) -> Language {
    let mut collector = Collector { hir, names, made: Vec::new(), helpers: Vec::new() };
    collector.messages();
    observed.iter().for_each(|class| collector.observations(&class.expr));
    let running = hir.main.iter().chain(hir.enables.iter().map(|enable| &enable.class));
    for id in hir.definitions_in(running.chain(observed.iter().map(|class| &class.expr))) {
        collector.state(&hir[id]);
        // A process has its state in a class of its own.
        let name = format!("{}'state", hir[id].name);
        let is_its_state = |def: &&Def| def.name == name && def.include == hir[id].include;
        hir.defs.iter().filter(is_its_state).for_each(|def| collector.state(def));
    }
    hir.params.iter().for_each(|param| collector.parameter(param));
    collector.comparisons();
    collector.made.retain(|predicate| predicate.types.len() <= ARITY_MAX);
    Language { predicates: collector.made, helpers: collector.helpers }
}

/// An expression with parameters of some types.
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

/// The predicates so far.
struct Collector<'c> {
    hir: &'c Hir,
    names: &'c Names,
    made: Vec<Predicate>,
    helpers: Vec<Helper>,
}

impl<'c> Collector<'c> {
    fn add(&mut self, kind: Kind, template: String, types: &[impl ToString]) {
        let types = types.iter().map(ToString::to_string).collect();
        self.made.push(Predicate { template, types, kind });
    }

    /// The name of a type over which the variables of lemmas range: one with equality and no parts.
    fn scalar(&self, ty: TyId) -> Option<&'c str> {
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

    /// The names of the constructors of a sum or a data type, with the types of their arguments.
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

    /// The expressions for the values of a type, with further parameters after those of `types`.
    fn values(&self, ty: TyId, types: &[String], depth: usize) -> Vec<Template> {
        let closed = |text: &str| Template { text: text.to_owned(), types: types.to_vec() };
        if let Some(scalar) = self.scalar(ty) {
            let text = format!("${}", types.len());
            return vec![Template { text, types: [types, &[scalar.to_owned()]].concat() }];
        }
        let mut found = Vec::new();
        match self.hir.types.view(ty) {
            _ if depth > DEPTH_MAX => {}
            View::Con(Con::Unit, _) => found.push(closed("()")),
            View::Con(Con::Bool, _) => found.extend(["true", "false"].map(closed)),
            View::Con(Con::Product, _) => {
                let components = self.hir.types.components(ty).into_iter();
                let components = components.map(|ty| (", ".to_owned(), ty));
                found = self.sequences(components, types, depth);
                found.iter_mut().for_each(|it| it.text = format!("({})", &it.text[2..]));
            }
            View::Con(Con::Record(names), fields) => {
                let fields =
                    names.iter().zip(fields).map(|(name, ty)| (format!("; {name} := "), *ty));
                found = self.sequences(fields, types, depth);
                found.iter_mut().for_each(|it| it.text = format!("{{{}}}", &it.text[2..]));
            }
            _ => {
                for (name, inner) in self.constructors(ty) {
                    let inner = self.values(inner, types, depth + 1).into_iter();
                    found.extend(inner.map(|template| Template {
                        text: format!("({name} {})", template.text),
                        ..template
                    }));
                }
            }
        }
        found
    }

    /// All texts that have one value for each of `parts`. Each value follows the prefix of its
    /// part.
    fn sequences(
        &self,
        parts: impl Iterator<Item = (String, TyId)>,
        types: &[String],
        depth: usize,
    ) -> Vec<Template> {
        let empty = Template { text: String::new(), types: types.to_vec() };
        parts.fold(vec![empty], |starts, (prefix, ty)| {
            let longer = |start: &Template| {
                let ends = self.values(ty, &start.types, depth + 1).into_iter();
                ends.map(|end| Template {
                    text: format!("{}{prefix}{}", start.text, end.text),
                    ..end
                })
                .collect::<Vec<_>>()
            };
            starts.iter().flat_map(longer).collect()
        })
    }

    /// Adds a relation between a location and the values of a type.
    fn relation(&mut self, kind: &Kind, relation: &str, ty: TyId) {
        for Template { text, types } in self.values(ty, &["Loc".to_owned()], 0) {
            self.add(kind.clone(), format!("{relation} $0 {text}"), &types);
        }
    }

    fn messages(&mut self) {
        for (index, message) in self.hir.messages.iter().enumerate() {
            if matches!(message.direction, Direction::Internal | Direction::Output)
                && message.include.is_none()
            {
                let relation = format!("was-sent {}'base", message.name);
                self.relation(&Kind::Sent(index), &relation, message.ty);
            }
        }
    }

    fn observations(&mut self, class: &Expr) {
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
        self.relation(&Kind::Observed, &format!("was-observed {name}"), *ty);
    }

    fn is_nameable(&self, def: &Def) -> bool {
        def.include.is_none() && def.scheme.generics.is_empty()
    }

    /// Adds the predicates about a definition, if it is a state.
    fn state(&mut self, def: &Def) {
        if let ExprKind::State(..) = def.body.kind
            && let View::Con(Con::Class, [ty]) = self.hir.types.view(def.scheme.ty)
            && self.is_nameable(def)
        {
            let text = format!("value-at {} $0", def.name);
            let shapes = self.shapes(&Template { text, types: vec!["Loc".to_owned()] }, *ty, 0);
            self.made.extend(shapes);
        }
    }

    /// The patterns that tell the values of a type apart. Each looks at one component of a tuple.
    fn patterns(&self, ty: TyId, variable: &str, depth: usize) -> Vec<Pattern> {
        let closed =
            |text: &str| Pattern { text: text.to_owned(), variable: None, is_refutable: true };
        let constructors = self.constructors(ty);
        let mut found = Vec::new();
        match self.hir.types.view(ty) {
            _ if depth > DEPTH_MAX => {}
            View::Con(Con::Unit, _) => {}
            View::Con(Con::Bool, _) => found.extend(["true", "false"].map(closed)),
            View::Con(Con::Product, _) => {
                let components = self.hir.types.components(ty);
                for (at, component) in components.iter().enumerate() {
                    for inner in self.patterns(*component, variable, depth + 1) {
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
                    let inner = self.patterns(ty, variable, depth + 1);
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

    /// The predicates about a part of a state.
    fn shapes(&self, whole: &Template, ty: TyId, depth: usize) -> Vec<Predicate> {
        let name = self.names.fresh("x", depth);
        let text = &whole.text;
        let has_equality = !self.hir.types.any(ty, &|view| match view {
            View::Con(Con::Named(_, name), _) => name != "Map",
            View::Con(con, _) => matches!(con, Con::Arrow | Con::Msg | Con::Real | Con::Bag),
            View::Var | View::Generic(_) => true,
        });
        let mut found = Vec::new();
        for Pattern { text: pattern, variable, is_refutable } in self.patterns(ty, &name, depth) {
            let matching = |then: &str| match is_refutable {
                true => format!("(case {text} of {pattern} => {then} of _ => false)"),
                false => format!("(let {pattern} = {text} in {then})"),
            };
            match variable {
                None => {
                    let template = match has_equality && !pattern.contains('_') {
                        true => format!("{text} = {pattern}"),
                        false => matching("true"),
                    };
                    found.push(Predicate {
                        template,
                        types: whole.types.clone(),
                        kind: Kind::Shape,
                    });
                }
                Some(ty) if pattern == name => found.extend(self.contents(whole, ty, depth)),
                Some(ty) => {
                    let part = Template { text: name.clone(), types: whole.types.clone() };
                    found.extend(self.contents(&part, ty, depth).into_iter().map(|predicate| {
                        Predicate { template: matching(&predicate.template), ..predicate }
                    }));
                }
            }
        }
        found
    }

    /// The predicates about a part of a state that no pattern takes apart.
    fn contents(&self, whole: &Template, ty: TyId, depth: usize) -> Vec<Predicate> {
        let Template { text, types } = whole;
        let argument = if text.contains(' ') { format!("({text})") } else { text.clone() };
        let shape = |template: String, value: &Template| Predicate {
            template,
            types: value.types.clone(),
            kind: Kind::Shape,
        };
        let both =
            |test: String, value: &Template| [shape(negated(&test), value), shape(test, value)];
        let mut found = Vec::new();
        if let View::Con(Con::Record(names), fields) = self.hir.types.view(ty) {
            for (name, ty) in names.iter().zip(fields) {
                let field = Template { text: format!("{argument}.{name}"), types: types.clone() };
                found.extend(self.shapes(&field, *ty, depth + 1));
            }
        } else if let Some((LibraryType::Map, [key, entry])) = self.hir.library_type(ty) {
            for key in self.values(*key, types, depth + 1) {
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
                found.extend(extended.shapes(&Template { text, ..key }, optional, depth + 1));
            }
        } else if let View::Con(Con::Bag | Con::List, [element]) = self.hir.types.view(ty) {
            for value in
                self.scalar(*element).map(|_| self.values(*element, types, 0)).into_iter().flatten()
            {
                found.extend(both(self.membership(&value.text, text), &value));
            }
        } else if let Some(scalar) = self.scalar(ty) {
            let operators = if scalar == "Int" { &["=", "<", ">"][..] } else { &["=", "<>"] };
            for value in self.values(ty, types, 0) {
                let compared =
                    |operator| shape(format!("{text} {operator} {}", value.text), &value);
                found.extend(operators.iter().map(compared));
            }
        }
        found
    }

    fn membership(&self, element: &str, collection: &str) -> String {
        let name = self.names.fresh("y", 0);
        format!("(exists {name} in {collection} : {name} = {element})")
    }

    fn parameter(&mut self, param: &Param) {
        let name = &param.name;
        let mut types = Vec::new();
        let mut result = param.ty;
        while let View::Con(Con::Arrow, [from, to]) = self.hir.types.view(result) {
            let Some(scalar) = self.scalar(*from) else { return };
            types.push(scalar);
            result = *to;
        }
        let applied = |first: usize| {
            (first..first + types.len()).fold(name.to_string(), |text, at| format!("{text} ${at}"))
        };
        if let Some(members) = self.ring(param) {
            return self.order(members, name);
        }
        match (self.hir.types.view(result), self.scalar(result)) {
            (View::Con(Con::Bool, _), _) if !types.is_empty() => {
                self.add(Kind::Property, applied(0), &types);
            }
            (View::Con(Con::Bag | Con::List, [element]), _) => {
                if let Some(scalar) = self.scalar(*element) {
                    let template = self.membership("$0", &applied(1));
                    self.add(Kind::Property, template, &[&[scalar], &types[..]].concat());
                }
            }
            (_, Some(scalar)) => {
                let all = [&[scalar], &types[..]].concat();
                self.add(Kind::Definition(applied(1)), format!("$0 = {}", applied(1)), &all);
                if let ("Int", [from]) = (scalar, &types[..]) {
                    for operator in ["<", "="] {
                        let template = format!("{name} $0 {operator} {name} $1");
                        self.add(Kind::Comparison, template, &[from, from]);
                    }
                }
            }
            _ => {}
        }
    }

    /// Adds the order of a ring. With successors alone, lemmas would need chains of any length.
    fn order(&mut self, members: &str, next: &str) {
        let name = self.names.fresh("in_order_", self.helpers.len());
        let params = [0, 1, 2].map(|index| self.names.fresh("l", index));
        let guards = params.each_ref().map(|param| self.membership(param, members)).join("\n  & ");
        let params = params.join(" ");
        let declaration = format!(
            "let {name} {params} =\n  {guards}\n  & is-between {members} {next} {params} ;;"
        );
        self.add(Kind::Successor, format!("$0 = {next} $1"), &["Loc"; 2]);
        self.add(Kind::Comparison, format!("{name} $0 $1 $2"), &["Loc"; 3]);
        self.helpers.push(Helper { name, declaration });
    }

    /// The name of the members, if the constraint of a parameter says that the parameter links them
    /// into a ring.
    fn ring(&self, param: &Param) -> Option<&'c str> {
        let mut found = None;
        param.constraint.as_ref()?.each(&mut |expr| {
            let (head, args) = expr.spine();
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

    /// Adds equality for the types of all parameters, and the order of integers.
    fn comparisons(&mut self) {
        let mut types: Vec<String> =
            self.made.iter().flat_map(|predicate| predicate.types.clone()).collect();
        types.sort();
        types.dedup();
        for ty in &types {
            self.add(Kind::Equality, "$0 = $1".to_owned(), &[ty, ty]);
            if ty == "Int" {
                self.add(Kind::Comparison, "$0 < $1".to_owned(), &[ty, ty]);
            }
        }
    }
}
