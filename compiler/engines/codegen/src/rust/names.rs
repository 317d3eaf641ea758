//! Converts names from evml, where `-` and `'` may occur in names, to Rust.

use std::collections::{BTreeMap, BTreeSet};

use evc_ir::simplify::ANONYMOUS;
use evc_ir::{
    Alias, DefinitionKind, ExprKind, Function, FunctionId, Machine, MachineId, Param, ProcedureId,
    StateVar, System, Trigger, Ty, TypeKind, visit,
};
use proc_macro2::{Ident, Span};
use quote::format_ident;
use syn::ext::IdentExt;

use super::facts::Facts;

/// The runtime's types and traits that generated code refers to by name. Neither this list nor
/// `TAKEN_TYPES` may change, because that would rename public types. Generated code refers to any
/// further type by its full path.
const RUNTIME_TYPES: &[&str] = &[
    "Bag",
    "Concerned",
    "Constant",
    "Datum",
    "Digest",
    "Effects",
    "Fault",
    "FaultKind",
    "Fixed",
    "Function",
    "Group",
    "Header",
    "Loc",
    "Map",
    "Parameter",
    "Process",
    "Real",
    "Risk",
    "Schema",
    "SchemaError",
    "Signed",
    "Site",
    "Spawned",
    "Sum",
    "Tok",
    "Value",
    "Values",
];

/// Type names that modules use, besides [`RUNTIME_TYPES`].
const TAKEN_TYPES: &[&str] = &[
    "Box",
    "Default",
    "Err",
    "ForTypeParameters",
    "Messages",
    "Msg",
    "Node",
    "None",
    "Ok",
    "Option",
    "Params",
    "Reader",
    "Result",
    "Self",
    "Some",
    "String",
    "Vec",
    "WireError",
];

/// Method and field names that all machines use.
const TAKEN_MEMBERS: &[&str] = &[
    "begun",
    "boot",
    "clone",
    "concerned",
    "end",
    "fx",
    "halted",
    "handle",
    "key",
    "loc",
    "msg",
    "new",
    "other",
    "params",
    "restored",
    "spec",
    "state",
    "step",
    "types",
];

/// Names that a free function must not have, besides [`TAKEN_LOCALS`].
const TAKEN_FUNCTIONS: &[&str] =
    &["ahead", "at", "drop", "loc", "number", "old", "params", "present", "spec", "turns"];

/// Names that a function must not have as a method. Rust would prefer a trait's method that takes
/// its receiver by value.
const TAKEN_METHODS: &[&str] = &["clamp", "clone", "into", "max", "min", "new", "try_into"];

/// Variable names that generated code uses itself.
const TAKEN_LOCALS: &[&str] = &[
    "authentic",
    "boxed",
    "cx",
    "element",
    "folded",
    "fx",
    "halted",
    "joined",
    "made",
    "matching",
    "msg",
    "num",
    "out",
    "payload",
    "replaced",
    "self",
    "site",
    "this",
    "written",
];

/// The Rust names of a system's declarations, unique within each scope.
pub struct Names {
    /// For each parameter, a field of `Params`.
    pub params: Vec<Ident>,
    /// For each message, a variant of `Msg`.
    pub variants: Vec<Ident>,
    /// For each message, a method of machines and a field of `Messages`.
    pub methods: Vec<Ident>,
    /// For each machine, the methods that several of its actions [share](super::items::alike).
    pub merged: BTreeMap<MachineId, BTreeMap<Trigger, Ident>>,
    /// For each declared type, its Rust name and the names of its variants.
    pub data: Vec<(Ident, Vec<Ident>)>,
    /// For each record type, a struct.
    pub records: BTreeMap<Ty, RecordNames>,
    /// For each abbreviation that is needed, a type alias.
    pub aliases: Vec<AliasName>,
    /// For each constant, the name of its `const` item.
    pub constants: Vec<Ident>,
    /// For each function, its Rust name.
    pub functions: Vec<Ident>,
    /// The method name of each procedure that is used.
    pub procedures: BTreeMap<ProcedureId, Ident>,
    /// For each machine, the names of its type and members.
    pub machines: Vec<MachineNames>,
    /// The type of the undo log.
    pub undo: Ident,
    /// Whether a type of the specification has the name of the runtime's `Set`.
    pub hides_set: bool,
    /// The type that has the functions as methods.
    pub spec: Ident,
    /// The type that has the procedures as methods.
    pub event: Ident,
}

/// The Rust name of a type abbreviation.
pub struct AliasName {
    pub alias: Alias,
    pub name: Ident,
    /// The instances of the abbreviated type that the specification wrote with this name. A copy of
    /// any of them is printed as the alias.
    pub copies: Vec<Ty>,
}

/// The Rust names of a record type.
pub struct RecordNames {
    /// The name of the struct.
    pub ty: Ident,
    /// The names of the fields, in order.
    pub fields: Vec<Ident>,
}

impl RecordNames {
    /// Returns the name of the field with index `at`.
    pub fn field(&self, at: usize) -> &Ident {
        self.fields.get(at).expect("verified IR reads fields that exist")
    }

    /// Names a record after its declaration, after a variable that holds it, or after its fields.
    /// The names in `declared` belong to other types: beside `type Move`, the body of the message
    /// `move` is `MoveBody`.
    fn new(system: &System, ty: &Ty, types: &mut Set, declared: &[Ident]) -> Self {
        let labels = ty.field_names().expect("it is a record");
        let mut vars = system.machines.iter().flat_map(|machine| &machine.vars);
        let held = || vars.find(|var| var.ty == *ty).map(|var| &var.name);
        let name = match system.records.get(ty).or_else(held) {
            Some(name) => name.to_string(),
            None => labels.get(..2).unwrap_or(labels).join("_"),
        };
        // A machine keeps its name.
        let is_machine = system.machines.iter().any(|machine| machine.name == name);
        let name = if is_machine { format!("{name}_state") } else { name };
        let is_declared = declared.contains(&Set::default().claim_camel_case(&name));
        let name = if is_declared { format!("{name}_body") } else { name };
        let mut fields = Set::new(&[]);
        let fields = labels.iter().map(|field| fields.claim_snake_case(field)).collect();
        Self { ty: types.claim_camel_case(&name), fields }
    }
}

/// The Rust names of a machine.
pub struct MachineNames {
    /// The name of the machine's struct.
    pub ty: Ident,
    /// For each state variable, a field.
    pub vars: Vec<Ident>,
    /// For each state variable, the type of its struct if it is a tuple with named fields.
    pub structs: Vec<Ident>,
    /// For each state variable, the field names of its struct.
    pub fields: Vec<Vec<Ident>>,
    /// For each group, the name of its field, and the name of its enum if it has machines of
    /// several kinds.
    pub groups: Vec<(Ident, Ident)>,
    /// For each parameter, the field that caches its result at the machine's location: the value of
    /// a function there, or whether a collection contains the location.
    pub constants: Vec<Ident>,
    /// For each state variable, the field that caches whether it contains the machine's location.
    pub memberships: Vec<Ident>,
    /// For each state variable, the name of its getter.
    pub accessors: Vec<Ident>,
    /// The name of the field with the undo log, and of the method that rolls back after a run-time
    /// error.
    pub undo: Ident,
    pub atomically: Ident,
}

impl Names {
    /// Chooses Rust names for the items of `system`, which is a variant of `original`. The records
    /// of `original`, whose facts are `usual`, are named first, because programs depend on their
    /// names.
    pub fn new<'s>(system: &'s System, facts: &Facts, original: &System, usual: &Facts) -> Self {
        let mut params = Set::new(&[]);
        let mut variants = Set::new(&["Boot", "Foreign", "Self", "Signed"]);
        let mut members = Set::new(TAKEN_MEMBERS);
        let mut types = Set::new(TAKEN_TYPES);
        types.reserve(RUNTIME_TYPES.iter().map(|name| (*name).to_owned()));
        let mut functions = Set::new(&[TAKEN_FUNCTIONS, TAKEN_LOCALS].concat());
        let mut of_spec = Set::new(TAKEN_METHODS);
        let mut of_event = Set::new(TAKEN_METHODS);
        let procedure =
            |id: ProcedureId| (id, of_event.claim_snake_case(&system[system[id].function].name));
        let procedures = facts.used_procedures().map(procedure).collect();
        let function = |(function, id): (&Function, FunctionId)| {
            let scope = if facts.function(id).is_method { &mut of_spec } else { &mut functions };
            scope.claim_snake_case(&function.name)
        };
        let functions: Vec<_> =
            system.functions.iter().zip((0..).map(FunctionId)).map(function).collect();
        let params = system.params.iter().map(|p| params.claim_snake_case(&p.name)).collect();
        let messages = system.messages.iter();
        let variants = messages.map(|m| variants.claim_variant_name(&m.name, &m.ty)).collect();
        let methods = system.messages.iter().map(|m| members.claim_method_name(&m.name)).collect();
        // The types that the specification declares choose their names first.
        let mut records = BTreeMap::new();
        for ty in usual.needed_records().filter(|ty| is_declared_record(original, ty)) {
            records.insert(ty.clone(), RecordNames::new(system, ty, &mut types, &[]));
        }
        let enums = system.types.iter().map(|def| {
            let is_enum = matches!(def.kind, TypeKind::Data(_)) && usual.needs_type(&def.name);
            is_enum.then(|| types.claim_camel_case(&def.name))
        });
        let enums: Vec<_> = enums.collect();
        let declared = records.values().map(|record| &record.ty).chain(enums.iter().flatten());
        let declared: Vec<_> = declared.cloned().collect();
        let mut name_records = |facts: &Facts, types: &mut Set| {
            for ty in facts.needed_records() {
                let names = || RecordNames::new(system, ty, types, &declared);
                records.entry(ty.clone()).or_insert_with(names);
            }
        };
        name_records(usual, &mut types);
        let mut states = Vec::new();
        let mut named = |machine: &'s Machine, ty, types: &mut Set| {
            let mut members = members.clone();
            members.reserve(names_used_in_constructor(machine, &functions));
            let mut names =
                MachineNames::new(system, machine, ty, &mut members, types, &mut states);
            let constant = |param: &Param| {
                let what = if matches!(param.ty, Ty::Function(..)) { "own" } else { "in" };
                members.claim_snake_case(&format!("{what}_{}", param.name))
            };
            names.constants = system.params.iter().map(constant).collect();
            let membership = |var: &Ident| members.claim_snake_case(&format!("in_{}", var.unraw()));
            names.memberships = names.vars.iter().map(membership).collect();
            let accessor = |var: &StateVar| {
                // The full name of a part may have the prefix of an include, or be an expression,
                // so use the short name if it is a word.
                let is_word = |name: &&str| name.chars().all(|c| c.is_alphanumeric() || c == '_');
                let part = var.parts.first().map(|part| part.short.as_str()).filter(is_word);
                members.claim_snake_case(&format!("state_of_{}", part.unwrap_or(&var.name)))
            };
            names.accessors = machine.vars.iter().map(accessor).collect();
            names
        };
        let root = system.root.index();
        let node = named(&system[system.root], format_ident!("Node"), &mut types);
        let mut data: Vec<_> = system
            .types
            .iter()
            .zip(enums)
            .map(|(def, name)| {
                let name = name.unwrap_or_else(|| types.claim_camel_case(&def.name));
                let TypeKind::Data(constructors) = &def.kind else { return (name, Vec::new()) };
                let mut variants = Set::new(&["Self"]);
                let constructors = constructors.iter();
                (
                    name,
                    constructors.map(|(name, ty)| variants.claim_variant_name(name, ty)).collect(),
                )
            })
            .collect();
        let others = system.machines.iter().enumerate().filter(|(index, _)| *index != root);
        // Name machines before their states, because a class often consists only of its state.
        let others = others.map(|(_, machine)| (machine, types.claim_camel_case(&machine.name)));
        let others: Vec<_> = others.collect();
        let others = others.into_iter().map(|(machine, ty)| named(machine, ty, &mut types));
        let mut machines: Vec<_> = others.collect();
        machines.insert(root.min(machines.len()), node);
        name_records(facts, &mut types);
        // No program can refer to a type parameter by name, so `Value2` may be renamed to
        // `ValueType`.
        for (def, (name, _)) in system.types.iter().zip(&mut data) {
            if def.kind == TypeKind::Parameter
                && *name != Set::default().claim_camel_case(&def.name)
            {
                *name = types.claim_camel_case(&format!("{}_type", def.name));
            }
        }
        // Name the aliases after all public types, whose names must stay stable.
        let hides_set = types.taken.contains("Set");
        types.reserve(["Set".to_owned()]);
        let aliases = name_aliases(original, usual, system, &mut types);
        let mut constants = Set::default();
        let constants =
            system.constants.iter().map(|it| constants.claim_upper_case(&it.name)).collect();
        let undo = types.claim_camel_case_or("Undo", "UndoLog");
        Self {
            params,
            variants,
            methods,
            merged: BTreeMap::new(),
            data,
            records,
            aliases,
            constants,
            functions,
            procedures,
            machines,
            undo,
            hides_set,
            spec: types.claim_camel_case_or("Spec", "Functions"),
            event: types.claim_camel_case_or("Event", "Context"),
        }
    }

    /// Returns the names of the struct and the fields for the record type `ty`.
    pub fn record_names(&self, ty: &Ty) -> &RecordNames {
        self.records.get(ty).expect("every record of the system has a struct")
    }

    /// Returns a new set of names for local variables, in which `taken` and the generator's own
    /// variables are reserved.
    pub fn new_local_scope(&self, taken: &[&str]) -> Set {
        let mut names = Set::new(TAKEN_LOCALS);
        names.reserve(taken.iter().map(|name| (*name).to_owned()));
        names
    }
}

/// Returns whether the record `ty` has its name from a declaration `type Name = {…}`.
fn is_declared_record(system: &System, ty: &Ty) -> bool {
    let name = system.records.get(ty);
    system.aliases.iter().any(|alias| alias.ty == *ty && Some(&alias.name) == name)
}

/// Chooses Rust names for the abbreviations whose types occur in the system `usual`. Records and
/// declared types are skipped, because they already have names. `system` is the variant of `usual`
/// whose code is generated.
fn name_aliases(usual: &System, facts: &Facts, system: &System, types: &mut Set) -> Vec<AliasName> {
    let mut named: Vec<AliasName> = Vec::new();
    for alias in &usual.aliases {
        // A file that is included twice declares its abbreviations twice.
        let is_same = |other: &Alias| other.name == alias.name && other.ty == alias.ty;
        if matches!(alias.ty, Ty::Record(..) | Ty::Named(_))
            || !facts.needs_aliased_type(&alias.ty)
            || named.iter().any(|other| is_same(&other.alias))
        {
            continue;
        }
        let all = usual.aliases.iter().chain(&system.aliases);
        named.push(AliasName {
            alias: alias.clone(),
            name: types.claim_camel_case_or(&alias.name, &format!("{}_type", alias.name)),
            copies: all.filter(|other| is_same(other)).map(|other| other.ty.clone()).collect(),
        });
    }
    named
}

/// Returns the identifiers that the constructor of `machine` may use. State variables must avoid
/// them, because in the constructor they are locals and would shadow them.
fn names_used_in_constructor(machine: &Machine, functions: &[Ident]) -> Vec<String> {
    let own = TAKEN_LOCALS.iter().chain(&["present"]);
    let mut names: Vec<_> = own.map(|name| (*name).to_owned()).collect();
    for start in machine.vars.iter().filter_map(|var| var.init.as_ref()).chain([&machine.placement])
    {
        visit::each_subexpr(start, &mut |part| {
            if let ExprKind::Invoke(id, _) = part.kind {
                names.extend(functions.get(id.index()).map(|name| name.unraw().to_string()));
            }
        });
    }
    names
}

/// Returns the field name for the state variable `var`. It prefers a name from the specification,
/// because the variable's own name is part of stored states and may be less descriptive.
fn variable_field_name(system: &System, var: &StateVar) -> String {
    let name = match &var.init {
        None => var.parts.first().map(|argument| &argument.short),
        Some(_) if var.name == ANONYMOUS => {
            let constant = system.definition_at(var.span);
            constant.filter(|it| it.kind == DefinitionKind::Value).map(|it| &it.name)
        }
        Some(_) => None,
    };
    let name = split_into_words(name.unwrap_or(&var.name)).join("_");
    if TAKEN_MEMBERS.contains(&name.as_str()) { format!("{name}_state") } else { name }
}

impl MachineNames {
    /// Chooses the Rust names for `machine`. `states` has the state structs of the machines named
    /// earlier, so that a class that several machines evaluate gets only one type.
    fn new<'s>(
        system: &System,
        machine: &'s Machine,
        ty: Ident,
        members: &mut Set,
        types: &mut Set,
        states: &mut Vec<(&'s StateVar, Ident)>,
    ) -> Self {
        let vars = &machine.vars;
        let fields = vars.iter().map(|var| {
            let mut fields = Set::new(&[]);
            var.fields.iter().map(|field| fields.claim_snake_case(field)).collect()
        });
        // Only a variable whose components have names needs a type.
        let structs = vars.iter().map(|var| {
            if var.fields.is_empty() || var.init.is_none() {
                format_ident!("State")
            } else {
                let is_same = |other: &StateVar| {
                    (other.span, &other.fields, &other.ty) == (var.span, &var.fields, &var.ty)
                };
                let known = states.iter().find(|(other, _)| is_same(other));
                let name = known.map(|(_, name)| name.clone());
                let name = name.unwrap_or_else(|| {
                    types.claim_camel_case_or(&var.name, &format!("{}_state", var.name))
                });
                states.push((var, name.clone()));
                name
            }
        });
        Self {
            ty,
            vars: vars
                .iter()
                .map(|var| members.claim_snake_case(&variable_field_name(system, var)))
                .collect(),
            structs: structs.collect(),
            fields: fields.collect(),
            groups: machine
                .groups
                .iter()
                .map(|group| {
                    // Only a group with machines of several kinds needs a type.
                    let ty = match group.machines.len() {
                        0 | 1 => format_ident!("Group"),
                        _ => types.claim_camel_case(&group.name),
                    };
                    (members.claim_snake_case(&group.name), ty)
                })
                .collect(),
            constants: Vec::new(),
            memberships: Vec::new(),
            accessors: Vec::new(),
            undo: members.claim_snake_case("undo"),
            atomically: members.claim_snake_case("atomically"),
        }
    }
}

/// The names that are taken in a scope.
#[derive(Clone, Default)]
pub struct Set {
    taken: BTreeSet<String>,
}

impl Set {
    /// Creates a scope in which the names `taken` are reserved.
    pub fn new(taken: &[&str]) -> Self {
        Self { taken: taken.iter().map(|name| (*name).to_owned()).collect() }
    }

    /// Marks `names` as taken.
    pub fn reserve(&mut self, names: impl IntoIterator<Item = String>) {
        self.taken.extend(names);
    }

    /// Claims a unique `snake_case` identifier based on `name`, for a variable, field or function.
    pub fn claim_snake_case(&mut self, name: &str) -> Ident {
        let words = split_into_words(name);
        let text = words.join("_");
        self.claim_unique(text)
    }

    /// Claims a unique `UPPER_CASE` identifier based on `name`, for a constant.
    fn claim_upper_case(&mut self, name: &str) -> Ident {
        self.claim_unique(split_into_words(name).join("_").to_uppercase())
    }

    /// Claims a unique name for a method that changes its receiver. By convention, such names do
    /// not begin with `to`, `into` or `from`, so `to_leader` becomes `on_to_leader`.
    pub fn claim_method_name(&mut self, name: &str) -> Ident {
        let words = split_into_words(name);
        let converts = words.len() > 1
            && words.first().is_some_and(|word| matches!(word.as_str(), "to" | "into" | "from"));
        let text = words.join("_");
        self.claim_unique(if converts { format!("on_{text}") } else { text })
    }

    /// Claims a unique `CamelCase` identifier based on `name`, for a type or variant.
    pub fn claim_camel_case(&mut self, name: &str) -> Ident {
        let words = split_into_words(name).into_iter().map(|word| {
            let mut letters = word.chars();
            let first = letters.next().map(|letter| letter.to_ascii_uppercase());
            first.into_iter().chain(letters).collect::<String>()
        });
        let text: String = words.collect();
        self.claim_unique(text)
    }

    /// Claims `name` in `CamelCase` if it is free, and otherwise a unique name based on
    /// `otherwise`.
    fn claim_camel_case_or(&mut self, name: &str, otherwise: &str) -> Ident {
        let is_free = Self::default().claim_camel_case(name) == self.clone().claim_camel_case(name);
        self.claim_camel_case(if is_free { name } else { otherwise })
    }

    /// Claims a unique name for a variant whose argument has the type `ty`. A variant without an
    /// argument avoids the names of the runtime's types.
    pub fn claim_variant_name(&mut self, name: &str, ty: &Ty) -> Ident {
        if *ty == Ty::Unit {
            self.claim_non_runtime_name(name)
        } else {
            self.claim_camel_case(name)
        }
    }

    /// Claims a unique `CamelCase` identifier that also differs from the names of the runtime's
    /// types.
    fn claim_non_runtime_name(&mut self, name: &str) -> Ident {
        let mut others = self.clone();
        others.reserve(RUNTIME_TYPES.iter().map(|name| (*name).to_owned()));
        let name = others.claim_camel_case(name);
        self.reserve([name.to_string()]);
        name
    }

    /// Marks `text` as taken and returns it as a valid identifier. If it is already taken, a number
    /// is appended, starting from 2.
    fn claim_unique(&mut self, text: String) -> Ident {
        let text = match text.as_str() {
            // These keywords have no raw form.
            "self" | "Self" | "super" | "crate" if !self.taken.contains(&text) => {
                format!("{text}_")
            }
            _ if text.starts_with(|c: char| c.is_ascii_digit()) => format!("x{text}"),
            _ => text,
        };
        let numbered = (2..).map(|n| format!("{}{n}", text.trim_end_matches('_')));
        let free = std::iter::once(text.clone())
            .chain(numbered)
            .find(|name| !self.taken.contains(name))
            .unwrap_or(text);
        self.taken.insert(free.clone());
        to_identifier(&free)
    }
}

/// Converts `text` to an identifier. Keywords become raw identifiers.
fn to_identifier(text: &str) -> Ident {
    // `syn` does not treat `gen`, a keyword since edition 2024, as a keyword.
    match syn::parse_str::<Ident>(text) {
        Ok(plain) if text != "gen" => plain,
        _ => Ident::new_raw(text, Span::call_site()),
    }
}

/// Splits `name` into lower-case words at `_`, `-`, `.` and where a capital follows a small letter.
/// A prime becomes the word `prime`, and an operator symbol becomes `op`.
fn split_into_words(name: &str) -> Vec<String> {
    let mut words: Vec<String> = Vec::new();
    let mut word = String::new();
    let mut last_small = false;
    for letter in name.chars() {
        let ends =
            matches!(letter, '_' | '-' | '.' | '\'') || (letter.is_uppercase() && last_small);
        if (ends || !letter.is_ascii_alphanumeric()) && !word.is_empty() {
            words.push(std::mem::take(&mut word));
        }
        match letter {
            '_' | '-' | '.' => {}
            '\'' => words.push("prime".to_owned()),
            letter if letter.is_ascii_alphanumeric() => word.push(letter.to_ascii_lowercase()),
            _ => words.push("op".to_owned()),
        }
        last_small = letter.is_lowercase() || letter.is_ascii_digit();
    }
    if !word.is_empty() || words.is_empty() {
        words.push(if word.is_empty() { "x".to_owned() } else { word });
    }
    words
}
