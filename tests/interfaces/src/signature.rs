//! Types and signatures as text, without the names that their author chose for parameters.

use std::collections::{BTreeMap, BTreeSet};

use rustdoc_types::{
    AssocItemConstraint, AssocItemConstraintKind, FunctionHeader, FunctionSignature, GenericArg,
    GenericArgs, GenericBound, GenericParamDefKind, Generics, Id, Path, PreciseCapturingArg, Term,
    TraitBoundModifier, Type, TypeAlias, WherePredicate,
};

use crate::listing::Declaration;

/// Prints the types of one item.
pub struct Printer<'p> {
    /// Gives the name of a type or a trait.
    name: &'p mut dyn FnMut(Id) -> String,
    /// The generics of the enclosing item, and then the item's own.
    scopes: &'p [&'p Generics],
    /// What `Self` stands for in an `impl`.
    self_type: Option<&'p Type>,
    /// Gives the definition of a type alias that is printed as what it stands for.
    alias: &'p dyn Fn(Id) -> Option<TypeAlias>,
    /// The arguments of the alias whose definition is being printed, by their parameters.
    alias_arguments: BTreeMap<String, String>,
}

impl<'p> Printer<'p> {
    pub fn new(
        name: &'p mut dyn FnMut(Id) -> String,
        scopes: &'p [&'p Generics],
        self_type: Option<&'p Type>,
    ) -> Self {
        Self { name, scopes, self_type, alias: &|_| None, alias_arguments: BTreeMap::new() }
    }

    /// The same printer, which expands these aliases.
    pub fn expanding(self, alias: &'p dyn Fn(Id) -> Option<TypeAlias>) -> Self {
        Self { alias, ..self }
    }

    /// A signature with all bounds in scope, whether they stand at a parameter or after `where`.
    pub fn declaration(&mut self, signature: String) -> Declaration {
        let mut bounds = BTreeSet::new();
        for generics in self.scopes {
            self.add_bounds(generics, &mut bounds);
        }
        // `T: ?Sized` lifts a bound, so its removal adds one.
        for parameter in self.type_parameters() {
            if bounds.remove(&format!("{parameter}: ?Sized")) {
                continue;
            }
            bounds.insert(format!("{parameter}: Sized"));
        }
        Declaration::parse(&number_lifetimes(&Declaration { signature, bounds }.to_string()))
    }

    fn add_bounds(&mut self, generics: &Generics, found: &mut BTreeSet<String>) {
        for parameter in &generics.params {
            let name = &parameter.name;
            match &parameter.kind {
                GenericParamDefKind::Lifetime { outlives } => {
                    found.extend(outlives.iter().map(|other| format!("{name}: {other}")));
                }
                GenericParamDefKind::Type { bounds, is_synthetic: false, .. } => {
                    let name = self.parameter(name);
                    found.extend(bounds.iter().map(|it| format!("{name}: {}", self.bound(it))));
                }
                GenericParamDefKind::Type { .. } | GenericParamDefKind::Const { .. } => {}
            }
        }
        for predicate in &generics.where_predicates {
            match predicate {
                WherePredicate::BoundPredicate { type_, bounds, .. } => {
                    let ty = self.ty(type_);
                    found.extend(bounds.iter().map(|it| format!("{ty}: {}", self.bound(it))));
                }
                WherePredicate::LifetimePredicate { lifetime, outlives } => {
                    found.extend(outlives.iter().map(|other| format!("{lifetime}: {other}")));
                }
                WherePredicate::EqPredicate { lhs, rhs } => {
                    found.insert(format!("{}=={}", self.ty(lhs), self.term(rhs)));
                }
            }
        }
    }

    fn type_parameters(&self) -> Vec<String> {
        let all = self.scopes.iter().flat_map(|generics| &generics.params);
        all.filter(|it| matches!(it.kind, GenericParamDefKind::Type { is_synthetic: false, .. }))
            .map(|parameter| self.parameter(&parameter.name))
            .collect()
    }

    /// The parameters that a program can give explicitly, as `<'_, T1, T2=u8>`.
    pub fn parameters(&mut self, generics: &Generics, with_lifetimes: bool) -> String {
        let mut parameters = Vec::new();
        for parameter in &generics.params {
            let name = self.parameter(&parameter.name);
            parameters.push(match &parameter.kind {
                GenericParamDefKind::Lifetime { .. } if with_lifetimes => name,
                GenericParamDefKind::Lifetime { .. }
                | GenericParamDefKind::Type { is_synthetic: true, .. } => continue,
                GenericParamDefKind::Type { default: None, .. } => name,
                GenericParamDefKind::Type { default: Some(ty), .. } => {
                    format!("{name}={}", self.ty(ty))
                }
                GenericParamDefKind::Const { type_, default } => {
                    let default = default.as_ref().map(|it| format!("={it}")).unwrap_or_default();
                    format!("const {name}: {}{default}", self.ty(type_))
                }
            });
        }
        angle_brackets(&parameters)
    }

    /// `T1` for the first type or constant parameter in scope, and so on. Other names stay.
    fn parameter(&self, name: &str) -> String {
        let all = self.scopes.iter().flat_map(|generics| &generics.params);
        let mut numbered =
            all.filter(|it| !matches!(it.kind, GenericParamDefKind::Lifetime { .. }));
        match numbered.position(|parameter| parameter.name == name) {
            Some(index) => format!("T{}", index + 1),
            None => name.to_owned(),
        }
    }

    pub fn function(&mut self, header: &FunctionHeader, signature: &FunctionSignature) -> String {
        let mut inputs = Vec::new();
        for (name, ty) in &signature.inputs {
            let receiver = if name == "self" { "self: " } else { "" };
            inputs.push(format!("{receiver}{}", self.ty(ty)));
        }
        let asynchronous = if header.is_async { "async " } else { "" };
        let unsafety = if header.is_unsafe { "unsafe " } else { "" };
        let output = self.output(signature.output.as_ref());
        format!("{asynchronous}{unsafety}fn({}){output}", inputs.join(", "))
    }

    fn output(&mut self, ty: Option<&Type>) -> String {
        ty.map(|ty| format!(" -> {}", self.ty(ty))).unwrap_or_default()
    }

    pub fn ty(&mut self, ty: &Type) -> String {
        match ty {
            Type::ResolvedPath(path) => match (self.alias)(path.id) {
                Some(alias) => self.expansion(&alias, path.args.as_deref()),
                None => self.path(path),
            },
            Type::Generic(name) if let Some(argument) = self.alias_arguments.get(name) => {
                argument.clone()
            }
            Type::Generic(name) => match self.self_type {
                Some(self_type) if name == "Self" => self.ty(self_type),
                _ => self.parameter(name),
            },
            Type::Primitive(name) => name.clone(),
            Type::DynTrait(object) => {
                let traits = object.traits.iter().map(|it| self.path(&it.trait_));
                format!("dyn {}", sum(traits.chain(object.lifetime.clone())))
            }
            Type::ImplTrait(bounds) => format!("impl {}", self.bounds(bounds)),
            Type::FunctionPointer(pointer) => self.function(&pointer.header, &pointer.sig),
            Type::Tuple(types) if types.len() == 1 => format!("({},)", self.types(types)),
            Type::Tuple(types) => format!("({})", self.types(types)),
            Type::Slice(element) => format!("[{}]", self.ty(element)),
            Type::Array { type_, len } => format!("[{}; {}]", self.ty(type_), self.parameter(len)),
            Type::Pat { type_, .. } => self.ty(type_),
            Type::Infer => "_".to_owned(),
            Type::RawPointer { is_mutable, type_ } => {
                format!("*{} {}", if *is_mutable { "mut" } else { "const" }, self.ty(type_))
            }
            Type::BorrowedRef { lifetime, is_mutable, type_ } => {
                let lifetime = lifetime.as_deref().unwrap_or("'_");
                format!("&{lifetime} {}{}", if *is_mutable { "mut " } else { "" }, self.ty(type_))
            }
            Type::QualifiedPath { name, args, self_type, trait_ } => {
                let owner = self.ty(self_type);
                let of_trait = trait_.as_ref().map(|it| format!(" as {}", (self.name)(it.id)));
                let arguments = self.arguments(args.as_deref());
                format!("<{owner}{}>::{name}{arguments}", of_trait.unwrap_or_default())
            }
        }
    }

    /// The type that an alias stands for. Each of its parameters has an argument.
    fn expansion(&mut self, alias: &TypeAlias, arguments: Option<&GenericArgs>) -> String {
        let mut given = BTreeMap::new();
        if let Some(GenericArgs::AngleBracketed { args, .. }) = arguments {
            for (parameter, argument) in alias.generics.params.iter().zip(args) {
                given.insert(parameter.name.clone(), self.argument(argument));
            }
        }
        assert_eq!(given.len(), alias.generics.params.len(), "generated code gives all arguments");
        let outer = std::mem::replace(&mut self.alias_arguments, given);
        let text = self.ty(&alias.type_);
        self.alias_arguments = outer;
        text
    }

    fn types(&mut self, types: &[Type]) -> String {
        types.iter().map(|ty| self.ty(ty)).collect::<Vec<_>>().join(", ")
    }

    pub fn path(&mut self, path: &Path) -> String {
        let name = (self.name)(path.id);
        let arguments = self.arguments(path.args.as_deref());
        // A set is an alias of a map. The JSON of a generated module does not have that definition.
        if name == "evc_runtime::Set" {
            let element = arguments.strip_suffix('>').expect("a set has a type argument");
            return format!("evc_runtime::Map{element}, ()>");
        }
        format!("{name}{arguments}")
    }

    fn arguments(&mut self, arguments: Option<&GenericArgs>) -> String {
        match arguments {
            None => String::new(),
            Some(GenericArgs::AngleBracketed { args, constraints }) => {
                let mut all: Vec<String> = args.iter().map(|it| self.argument(it)).collect();
                all.extend(constraints.iter().map(|it| self.constraint(it)));
                angle_brackets(&all)
            }
            Some(GenericArgs::Parenthesized { inputs, output }) => {
                format!("({}){}", self.types(inputs), self.output(output.as_ref()))
            }
            Some(GenericArgs::ReturnTypeNotation) => "(..)".to_owned(),
        }
    }

    fn argument(&mut self, argument: &GenericArg) -> String {
        match argument {
            GenericArg::Lifetime(lifetime) => lifetime.clone(),
            GenericArg::Type(ty) => self.ty(ty),
            GenericArg::Const(constant) => self.parameter(&constant.expr),
            GenericArg::Infer => "_".to_owned(),
        }
    }

    fn constraint(&mut self, constraint: &AssocItemConstraint) -> String {
        let name = format!("{}{}", constraint.name, self.arguments(constraint.args.as_deref()));
        match &constraint.binding {
            AssocItemConstraintKind::Equality(term) => format!("{name}={}", self.term(term)),
            AssocItemConstraintKind::Constraint(all) => format!("{name}: {}", self.bounds(all)),
        }
    }

    fn term(&mut self, term: &Term) -> String {
        match term {
            Term::Type(ty) => self.ty(ty),
            Term::Constant(constant) => self.parameter(&constant.expr),
        }
    }

    pub fn bounds(&mut self, bounds: &[GenericBound]) -> String {
        sum(bounds.iter().map(|bound| self.bound(bound)))
    }

    fn bound(&mut self, bound: &GenericBound) -> String {
        match bound {
            GenericBound::TraitBound { trait_, modifier: TraitBoundModifier::Maybe, .. } => {
                format!("?{}", self.path(trait_))
            }
            GenericBound::TraitBound { trait_, .. } => self.path(trait_),
            GenericBound::Outlives(lifetime) => lifetime.clone(),
            GenericBound::Use(captured) => {
                let names = captured.iter().map(|argument| match argument {
                    PreciseCapturingArg::Lifetime(name) | PreciseCapturingArg::Param(name) => {
                        self.parameter(name)
                    }
                });
                format!("use<{}>", names.collect::<Vec<_>>().join(", "))
            }
        }
    }
}

fn angle_brackets(parts: &[String]) -> String {
    if parts.is_empty() { String::new() } else { format!("<{}>", parts.join(", ")) }
}

/// `A + B`, in alphabetical order.
fn sum(bounds: impl Iterator<Item = String>) -> String {
    Vec::from_iter(bounds.collect::<BTreeSet<_>>()).join(" + ")
}

/// Numbers the lifetimes in a text in the order of their first use. A lifetime that occurs only
/// once relates nothing, so it is elided.
pub fn number_lifetimes(text: &str) -> String {
    let mut parts = text.split('\'');
    let mut numbered = parts.next().expect("a split has a first part").to_owned();
    let is_end = |c: char| !c.is_alphanumeric() && c != '_';
    let uses: Vec<(&str, &str)> =
        parts.map(|part| part.split_at(part.find(is_end).unwrap_or(part.len()))).collect();
    let mut seen = Vec::new();
    for (name, rest) in &uses {
        let name = if ["static", "_"].contains(name) {
            (*name).to_owned()
        } else if uses.iter().filter(|(other, _)| other == name).count() == 1 {
            "_".to_owned()
        } else {
            if !seen.contains(name) {
                seen.push(name);
            }
            format!("l{}", seen.iter().take_while(|other| *other != name).count() + 1)
        };
        numbered.push_str(&format!("'{name}{rest}"));
    }
    numbered.replace("&'_ ", "&")
}
