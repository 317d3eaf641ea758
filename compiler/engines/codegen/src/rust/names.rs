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

/// The runtime's types and traits that generated code names. Neither this list nor the next one may
/// change, because that would rename public types: code refers to further types by their paths.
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
    /// For each machine, the methods that several of its actions [share](super::alike).
    pub merged: BTreeMap<MachineId, BTreeMap<Trigger, Ident>>,
    /// For each declared type, a type with a variant for each constructor.
    pub data: Vec<(Ident, Vec<Ident>)>,
    /// For each record type, a struct.
    pub records: BTreeMap<Ty, RecordNames>,
    /// For each abbreviation that is needed, a type alias.
    pub aliases: Vec<AliasName>,
    /// For each constant, an item.
    pub constants: Vec<Ident>,
    /// The functions.
    pub functions: Vec<Ident>,
    /// The procedures that are used.
    pub procedures: BTreeMap<ProcedureId, Ident>,
    /// The machines.
    pub machines: Vec<MachineNames>,
    /// The type of the undo log.
    pub undo: Ident,
    /// The type of its part for a map.
    pub old_entries: Ident,
    /// Whether a type of the specification has the name of the runtime's `Set`.
    pub hides_set: bool,
    /// The type that has the functions as methods.
    pub spec: Ident,
    /// The type that has the procedures as methods.
    pub event: Ident,
    /// The names of all types.
    pub types: Set,
}

/// The Rust name of an abbreviation.
pub struct AliasName {
    pub alias: Alias,
    pub name: Ident,
    /// The text has written this name where a type is a copy of one of these.
    pub copies: Vec<Ty>,
}

/// The Rust names of a record type.
pub struct RecordNames {
    /// Its struct.
    pub ty: Ident,
    /// Its fields.
    pub fields: Vec<Ident>,
}

impl RecordNames {
    /// The field at a place.
    pub fn field(&self, at: usize) -> &Ident {
        self.fields.get(at).expect("verified IR reads fields that exist")
    }

    /// Names a record after its declaration, after a variable that holds it, or after its fields.
    fn new(system: &System, ty: &Ty, types: &mut Set) -> Self {
        let labels = ty.fields().expect("it is a record");
        let mut vars = system.machines.iter().flat_map(|machine| &machine.vars);
        let held = || vars.find(|var| var.ty == *ty).map(|var| &var.name);
        let name = match system.records.get(ty).or_else(held) {
            Some(name) => name.to_string(),
            None => labels.get(..2).unwrap_or(labels).join("_"),
        };
        // A machine keeps its name.
        let is_machine = system.machines.iter().any(|machine| machine.name == name);
        let name = if is_machine { format!("{name}_state") } else { name };
        let mut fields = Set::new(&[]);
        let fields = labels.iter().map(|field| fields.snake(field)).collect();
        Self { ty: types.camel(&name), fields }
    }
}

/// The Rust names of a machine.
pub struct MachineNames {
    /// Its type.
    pub ty: Ident,
    /// For each state variable, a field.
    pub vars: Vec<Ident>,
    /// For each state variable, the type of its struct if it is a tuple with named fields.
    pub structs: Vec<Ident>,
    /// The fields of these structs.
    pub fields: Vec<Vec<Ident>>,
    /// For each group, a field, and an enum if it has machines of several kinds.
    pub groups: Vec<(Ident, Ident)>,
    /// For each parameter, a field for its result at the machine's location: the value of a
    /// function there, or whether a collection contains the location.
    pub constants: Vec<Ident>,
    /// For each state variable, a field for whether it contains the machine's location.
    pub memberships: Vec<Ident>,
    /// For each state variable, the method that gives its value.
    pub accessors: Vec<Ident>,
    /// The field with the undo log, and the method that uses it after a fault.
    pub undo: Ident,
    pub atomically: Ident,
}

impl Names {
    /// Names the items of a system, which is a variant of `original`. The records of that one,
    /// whose facts are `usual`, come first, because programs know them.
    pub fn new<'s>(system: &'s System, facts: &Facts, original: &System, usual: &Facts) -> Self {
        let mut params = Set::new(&[]);
        let mut variants = Set::new(&["Boot", "Foreign", "Self", "Signed"]);
        let mut members = Set::new(TAKEN_MEMBERS);
        let mut types = Set::new(TAKEN_TYPES);
        types.take(RUNTIME_TYPES.iter().map(|name| (*name).to_owned()));
        let mut functions = Set::new(&[TAKEN_FUNCTIONS, TAKEN_LOCALS].concat());
        let mut of_spec = Set::new(TAKEN_METHODS);
        let mut of_event = Set::new(TAKEN_METHODS);
        let procedure = |id: ProcedureId| (id, of_event.snake(&system[system[id].function].name));
        let procedures = facts.procedures().map(procedure).collect();
        let function = |(function, id): (&Function, FunctionId)| {
            let scope = if facts.function(id).is_method { &mut of_spec } else { &mut functions };
            scope.snake(&function.name)
        };
        let functions: Vec<_> =
            system.functions.iter().zip((0..).map(FunctionId)).map(function).collect();
        let params = system.params.iter().map(|p| params.snake(&p.name)).collect();
        let messages = system.messages.iter();
        let variants = messages.map(|m| variants.variant(&m.name, &m.ty)).collect();
        let methods = system.messages.iter().map(|m| members.method(&m.name)).collect();
        let records =
            usual.records().map(|ty| (ty.clone(), RecordNames::new(system, ty, &mut types)));
        let mut records: BTreeMap<_, _> = records.collect();
        let mut states = Vec::new();
        let mut named = |machine: &'s Machine, ty, types: &mut Set| {
            let mut members = members.clone();
            members.take(in_constructor(machine, &functions));
            let mut names =
                MachineNames::new(system, machine, ty, &mut members, types, &mut states);
            let constant = |param: &Param| {
                let what = if matches!(param.ty, Ty::Function(..)) { "own" } else { "in" };
                members.snake(&format!("{what}_{}", param.name))
            };
            names.constants = system.params.iter().map(constant).collect();
            let membership = |var: &Ident| members.snake(&format!("in_{}", var.unraw()));
            names.memberships = names.vars.iter().map(membership).collect();
            let accessor = |var: &StateVar| {
                // The name of a part has the prefix of an include, or is an expression.
                let is_word = |name: &&str| name.chars().all(|c| c.is_alphanumeric() || c == '_');
                let part = var.parts.first().map(|part| part.short.as_str()).filter(is_word);
                members.snake(&format!("state_of_{}", part.unwrap_or(&var.name)))
            };
            names.accessors = machine.vars.iter().map(accessor).collect();
            names
        };
        // Name the state of a node first, so that its name does not depend on the specification,
        // and then the declared types.
        let root = system.root.index();
        let node = named(&system[system.root], format_ident!("Node"), &mut types);
        let mut data: Vec<_> = system
            .types
            .iter()
            .map(|def| {
                let name = types.camel(&def.name);
                let TypeKind::Data(constructors) = &def.kind else { return (name, Vec::new()) };
                let mut variants = Set::new(&["Self"]);
                let constructors = constructors.iter();
                (name, constructors.map(|(name, ty)| variants.variant(name, ty)).collect())
            })
            .collect();
        let others = system.machines.iter().enumerate().filter(|(index, _)| *index != root);
        // Name machines before their states, because a class often consists only of its state.
        let others = others.map(|(_, machine)| (machine, types.camel(&machine.name)));
        let others: Vec<_> = others.collect();
        let others = others.into_iter().map(|(machine, ty)| named(machine, ty, &mut types));
        let mut machines: Vec<_> = others.collect();
        machines.insert(root.min(machines.len()), node);
        for ty in facts.records() {
            records.entry(ty.clone()).or_insert_with(|| RecordNames::new(system, ty, &mut types));
        }
        // No program can name a type parameter, so `Value2` may become `ValueType`.
        for (def, (name, _)) in system.types.iter().zip(&mut data) {
            if def.kind == TypeKind::Parameter && *name != Set::default().camel(&def.name) {
                *name = types.camel(&format!("{}_type", def.name));
            }
        }
        // Aliases come after all public types, whose names are older.
        let hides_set = types.taken.contains("Set");
        types.take(["Set".to_owned()]);
        let aliases = name_aliases(original, usual, system, &mut types);
        let mut constants = Set::default();
        let constants = system.constants.iter().map(|it| constants.upper(&it.name)).collect();
        let undo = types.camel_or("Undo", "UndoLog");
        let old_entries = types.camel("OldEntries");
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
            old_entries,
            hides_set,
            spec: types.camel_or("Spec", "Functions"),
            event: types.camel_or("Event", "Context"),
            types,
        }
    }

    /// The names of a record type.
    pub fn record(&self, ty: &Ty) -> &RecordNames {
        self.records.get(ty).expect("every record of the system has a struct")
    }

    /// A scope for local variables, without names that expressions refer to.
    pub fn locals(&self, taken: &[&str]) -> Set {
        let mut names = Set::new(TAKEN_LOCALS);
        names.take(taken.iter().map(|name| (*name).to_owned()));
        names
    }
}

/// Names the abbreviations whose types occur in the system `usual`. A record or a declared type has
/// a name already. `system` is the variant of `usual` whose code is generated.
fn name_aliases(usual: &System, facts: &Facts, system: &System, types: &mut Set) -> Vec<AliasName> {
    let mut named: Vec<AliasName> = Vec::new();
    for alias in &usual.aliases {
        // A text that is included twice declares its abbreviations twice.
        let is_same = |other: &Alias| other.name == alias.name && other.ty == alias.ty;
        if matches!(alias.ty, Ty::Record(..) | Ty::Named(_))
            || !facts.has_aliased_type(&alias.ty)
            || named.iter().any(|other| is_same(&other.alias))
        {
            continue;
        }
        let all = usual.aliases.iter().chain(&system.aliases);
        named.push(AliasName {
            alias: alias.clone(),
            name: types.camel_or(&alias.name, &format!("{}_type", alias.name)),
            copies: all.filter(|other| is_same(other)).map(|other| other.ty.clone()).collect(),
        });
    }
    named
}

/// The names that the constructor of a machine may use itself. There, its variables are locals and
/// would hide them.
fn in_constructor(machine: &Machine, functions: &[Ident]) -> Vec<String> {
    let own = TAKEN_LOCALS.iter().chain(&["present"]);
    let mut names: Vec<_> = own.map(|name| (*name).to_owned()).collect();
    for start in machine.vars.iter().filter_map(|var| var.init.as_ref()).chain([&machine.placement])
    {
        visit::each(start, &mut |part| {
            if let ExprKind::Invoke(id, _) = part.kind {
                names.extend(functions.get(id.index()).map(|name| name.unraw().to_string()));
            }
        });
    }
    names
}

/// The name for the field of a variable. Its own name is stored, and may say less than the text.
fn variable(system: &System, var: &StateVar) -> String {
    let name = match &var.init {
        None => var.parts.first().map(|argument| &argument.short),
        Some(_) if var.name == ANONYMOUS => {
            let constant = system.definition_at(var.span);
            constant.filter(|it| it.kind == DefinitionKind::Value).map(|it| &it.name)
        }
        Some(_) => None,
    };
    let name = words(name.unwrap_or(&var.name)).join("_");
    if TAKEN_MEMBERS.contains(&name.as_str()) { format!("{name}_state") } else { name }
}

impl MachineNames {
    /// The names of a machine. `states` are the state types of the machines before it; a class that
    /// several machines evaluate has one type.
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
            var.fields.iter().map(|field| fields.snake(field)).collect()
        });
        // Only a variable whose components have names needs a type.
        let structs = vars.iter().map(|var| match var.fields.is_empty() || var.init.is_none() {
            true => format_ident!("State"),
            false => {
                let is_same = |other: &StateVar| {
                    (other.span, &other.fields, &other.ty) == (var.span, &var.fields, &var.ty)
                };
                let known = states.iter().find(|(other, _)| is_same(other));
                let name = known.map(|(_, name)| name.clone());
                let name = name
                    .unwrap_or_else(|| types.camel_or(&var.name, &format!("{}_state", var.name)));
                states.push((var, name.clone()));
                name
            }
        });
        Self {
            ty,
            vars: vars.iter().map(|var| members.snake(&variable(system, var))).collect(),
            structs: structs.collect(),
            fields: fields.collect(),
            groups: machine
                .groups
                .iter()
                .map(|group| {
                    // Only a group with machines of several kinds needs a type.
                    let ty = match group.machines.len() {
                        0 | 1 => format_ident!("Group"),
                        _ => types.camel(&group.name),
                    };
                    (members.snake(&group.name), ty)
                })
                .collect(),
            constants: Vec::new(),
            memberships: Vec::new(),
            accessors: Vec::new(),
            undo: members.snake("undo"),
            atomically: members.snake("atomically"),
        }
    }
}

/// The names that are taken in a scope.
#[derive(Clone, Default)]
pub struct Set {
    taken: BTreeSet<String>,
}

impl Set {
    /// A scope in which some names are taken.
    pub fn new(taken: &[&str]) -> Self {
        Self { taken: taken.iter().map(|name| (*name).to_owned()).collect() }
    }

    /// Adds names that are taken.
    pub fn take(&mut self, names: impl IntoIterator<Item = String>) {
        self.taken.extend(names);
    }

    /// A unique variable, field or function name.
    pub fn snake(&mut self, name: &str) -> Ident {
        let words = words(name);
        let text = words.join("_");
        self.claim(text)
    }

    /// A unique name of a constant.
    fn upper(&mut self, name: &str) -> Ident {
        self.claim(words(name).join("_").to_uppercase())
    }

    /// A unique name of a method that changes its receiver. By convention, the names of such
    /// methods do not begin with `to`, `into` or `from`.
    pub fn method(&mut self, name: &str) -> Ident {
        let words = words(name);
        let converts = words.len() > 1
            && words.first().is_some_and(|word| matches!(word.as_str(), "to" | "into" | "from"));
        let text = words.join("_");
        self.claim(if converts { format!("on_{text}") } else { text })
    }

    /// A unique type or variant name.
    pub fn camel(&mut self, name: &str) -> Ident {
        let words = words(name).into_iter().map(|word| {
            let mut letters = word.chars();
            let first = letters.next().map(|letter| letter.to_ascii_uppercase());
            first.into_iter().chain(letters).collect::<String>()
        });
        let text: String = words.collect();
        self.claim(text)
    }

    /// A unique type name: `name` if that is free, else one like `otherwise`.
    fn camel_or(&mut self, name: &str, otherwise: &str) -> Ident {
        let is_free = Self::default().camel(name) == self.clone().camel(name);
        self.camel(if is_free { name } else { otherwise })
    }

    /// A unique name for a variant with an argument of that type. A variant without an argument
    /// avoids the names of the runtime's types, as it does in released modules.
    pub fn variant(&mut self, name: &str, ty: &Ty) -> Ident {
        if *ty == Ty::Unit { self.unimported(name) } else { self.camel(name) }
    }

    /// A unique type or variant name that no imported type has.
    fn unimported(&mut self, name: &str) -> Ident {
        let mut others = self.clone();
        others.take(RUNTIME_TYPES.iter().map(|name| (*name).to_owned()));
        let name = others.camel(name);
        self.take([name.to_string()]);
        name
    }

    fn claim(&mut self, text: String) -> Ident {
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
        identifier(&free)
    }
}

/// An identifier. Keywords become raw identifiers.
fn identifier(text: &str) -> Ident {
    // The parser does not know the keyword of the edition 2024.
    let plain = syn::parse_str(text).ok().filter(|_| text != "gen");
    plain.unwrap_or_else(|| Ident::new_raw(text, Span::call_site()))
}

/// Splits a name into lower-case words: at `_`, `-`, `.` and where a capital follows a small
/// letter. A prime becomes a word, and so does the symbol of an operator.
fn words(name: &str) -> Vec<String> {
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
