//! The description of stored states for other versions of a specification.
//! `evc_runtime::upgrade` documents its lines.

use std::collections::BTreeSet;

use smol_str::SmolStr;

use crate::expr::{Expr, ExprKind, Primitive};
use crate::place::{Place, Root};
use crate::system::{
    FunctionId, GroupId, Machine, MachineId, PartName, StateVar, StmtKind, System, TypeKind, VarId,
};
use crate::ty::Ty;
use crate::{text, visit};

/// A description under construction.
pub(super) struct Description<'s> {
    system: &'s System,
    /// The kinds of machine that can exist, in the order of their indices in stored states.
    kinds: &'s [MachineId],
    pub lines: Vec<String>,
    /// The `carry` functions that the lines refer to.
    pub carries: Vec<FunctionId>,
    /// The types that the lines mention, whose data types still have to be described.
    types: Vec<&'s Ty>,
}

/// A stored variable or group of a machine, with its names.
struct Part<'s> {
    word: &'static str,
    names: &'s [PartName],
    /// The text after the colon.
    content: String,
}

impl<'s> Description<'s> {
    /// Creates a description that has only the version line. That is all there is for a system
    /// whose states cannot be stored.
    pub fn new(system: &'s System, kinds: &'s [MachineId]) -> Self {
        let lines = vec![format!("version {:032x}", system.version)];
        Self { system, kinds, lines, carries: Vec::new(), types: Vec::new() }
    }

    /// Adds the lines that describe each machine, and the data types that the machines store.
    pub fn add_states(&mut self) {
        for id in self.kinds {
            self.add_machine(*id);
        }
        let mut described = BTreeSet::new();
        while let Some(ty) = self.types.pop() {
            self.types.extend(ty.parts());
            let def = self.system.types.iter().find(|def| *ty == Ty::Named(def.name.clone()));
            if let Some(TypeKind::Data(constructors)) = def.map(|def| &def.kind)
                && described.insert(ty)
            {
                self.types.extend(constructors.iter().map(|(_, ty)| ty));
                let all = constructors.iter().map(|(name, ty)| format!("{name} of {ty}"));
                self.lines.push(format!("data {ty} = {}", all.collect::<Vec<_>>().join(" | ")));
            }
        }
    }

    /// Adds the lines that describe the variables, constants and groups of the machine `id`.
    fn add_machine(&mut self, id: MachineId) {
        let machine = &self.system[id];
        self.lines.push(format!("machine {}", machine.class));
        self.types.extend(machine.vars.iter().map(|var| &var.ty));
        let changed = changed_variables(self.system, machine);
        let vars = machine.vars.iter().zip(0..).map(|(var, number)| {
            let is_recorded = changed.contains(&VarId(number)) && !var.parts.is_empty();
            self.describe_variable(id, var, is_recorded)
        });
        let groups = (0..machine.groups.len() as u32)
            .filter_map(|id| self.describe_group(machine, GroupId(id)));
        let parts: Vec<Result<Part<'s>, String>> = vars.chain(groups.map(Ok)).collect();
        let all: Vec<&PartName> = parts.iter().flatten().flat_map(|part| part.names).collect();
        for part in &parts {
            let Part { word, names, content } = match part {
                Ok(part) => part,
                Err(constant) => {
                    self.lines.push(constant.clone());
                    continue;
                }
            };
            let mut unique = names.iter().map(|name| unique_part_name(name, &all));
            // A system that was built without source files has no names for its parts.
            let first = unique.next().unwrap_or_else(|| format!("part #{}", self.lines.len()));
            self.lines.push(format!("  {word} {first} : {content}"));
            self.lines.extend(unique.map(|name| format!("  also {name}")));
            if id == self.system.root {
                self.add_carry_line(names);
            }
        }
    }

    /// Describes `var` as a stored part if it is an argument or `is_recorded`. Otherwise it is a
    /// constant, and its line is returned as the error.
    fn describe_variable(
        &self,
        id: MachineId,
        var: &'s StateVar,
        is_recorded: bool,
    ) -> Result<Part<'s>, String> {
        let initial = var.init.as_ref().and_then(format_literal);
        let content =
            initial.iter().fold(var.ty.to_string(), |ty, value| format!("{ty} = {value}"));
        match &var.init {
            None => Ok(Part { word: "argument", names: &var.parts, content }),
            Some(_) if is_recorded => Ok(Part { word: "state", names: &var.parts, content }),
            Some(_) if id == self.system.root || initial.is_some() => {
                Err(format!("  constant _ : {content}"))
            }
            Some(init) => {
                Err(format!("  constant {} : {content}", self.definition_fingerprint(id, init)))
            }
        }
    }

    /// Describes the group `id` of `machine` as a stored part, if it can have machines.
    fn describe_group(&self, machine: &'s Machine, id: GroupId) -> Option<Part<'s>> {
        let spawned = machine.spawned_machines(Some(id));
        let kinds = self.kinds.iter().enumerate().filter(|(_, kind)| spawned.contains(kind));
        let kinds: Vec<String> = kinds.map(|(number, _)| number.to_string()).collect();
        let names = &machine[id].parts;
        (!kinds.is_empty()).then(|| Part { word: "group", names, content: kinds.join(" ") })
    }

    /// Adds the `from` line for the part with `names`, if it has a `carry` declaration.
    fn add_carry_line(&mut self, names: &[PartName]) {
        let Some(carry) = self.system.carries.iter().find(|carry| names.contains(&carry.part))
        else {
            return;
        };
        let mut line = format!("  from {}", carry.from);
        if let Some(id) = carry.function {
            let old = self.system[id].locals.get(1).expect("the function takes the old value");
            line += &format!(" : {}", old.ty);
            self.types.push(&old.ty);
            self.carries.push(id);
        }
        self.lines.push(line);
    }

    /// Returns a digest of `init`, the definition of a constant of the machine `id`, and of all
    /// that it refers to. The digest is followed by the names of the parameters that the constant
    /// depends on.
    fn definition_fingerprint(&self, id: MachineId, init: &Expr) -> String {
        let system = self.system;
        let machine = &self.system[id];
        let mut parameters: BTreeSet<&SmolStr> = BTreeSet::new();
        let mut functions = Vec::new();
        let mut constants = vec![init];
        let mut left = vec![init];
        while let Some(expr) = left.pop() {
            visit::each_subexpr(expr, &mut |part| match part.kind {
                ExprKind::Param(id) => drop(parameters.insert(&system[id].name)),
                ExprKind::Invoke(id, _) if !functions.contains(&&system[id]) => {
                    functions.push(&system[id]);
                    left.push(&system[id].body);
                }
                ExprKind::When(id) => {
                    constants.extend(&machine[id].init);
                    left.extend(&machine[id].init);
                }
                _ => {}
            });
        }
        let texts = constants
            .iter()
            .map(|init| text::format_initial_value(system, machine, init, &functions));
        let digest = evc_base::digest(texts.collect::<Vec<_>>().iter().map(String::as_str));
        parameters.iter().fold(format!("{digest:032x}"), |line, name| format!("{line} {name}"))
    }
}

/// Returns the variables that some action of `machine` changes.
pub fn changed_variables(system: &System, machine: &Machine) -> BTreeSet<VarId> {
    let mut changed = BTreeSet::new();
    for action in &machine.actions {
        visit::each_stmt(&action.body, &mut |stmt| match &stmt.kind {
            StmtKind::Set(id, _) => changed.extend([*id]),
            StmtKind::InPlace(change)
                if let Some(Place { root: Root::After(id), .. }) =
                    change.changed_state_place(system, None) =>
            {
                changed.extend([id])
            }
            StmtKind::Let(..)
            | StmtKind::If(..)
            | StmtKind::Case(..)
            | StmtKind::For(..)
            | StmtKind::Send { .. }
            | StmtKind::Perform(..)
            | StmtKind::Yield(..)
            | StmtKind::Spawn { .. }
            | StmtKind::Step { .. }
            | StmtKind::Stop
            | StmtKind::InPlace(..) => {}
        });
    }
    changed
}

/// Returns the shortest form of `name` that differs from `all` other names in the machine: its
/// short form, its long form, or the long form with a suffix such as `#2`.
fn unique_part_name(name: &PartName, all: &[&PartName]) -> String {
    if all.iter().filter(|other| other.short == name.short).count() == 1 {
        return name.short.to_string();
    }
    let twins: Vec<_> = all.iter().filter(|other| other.long == name.long).collect();
    let place = twins.iter().position(|other| std::ptr::eq(**other, name));
    match twins.len() {
        1 => name.long.to_string(),
        _ => format!("{} #{}", name.long, 1 + place.expect("it is one of the names")),
    }
}

/// Formats `expr` as a value, such as `[1; 2]` or `(inr ())`, if it is a simple literal.
fn format_literal(expr: &Expr) -> Option<String> {
    let all = |parts: &[Expr], separator| {
        parts
            .iter()
            .map(format_literal)
            .collect::<Option<Vec<_>>>()
            .map(|parts| parts.join(separator))
    };
    let is_tuple = |part: &Expr| matches!(part.ty, Ty::Tuple(_));
    Some(match &expr.kind {
        ExprKind::Unit => "()".to_owned(),
        ExprKind::Bool(truth) => truth.to_string(),
        ExprKind::Int(number @ 0..) => number.to_string(),
        ExprKind::Int(number) => format!("(~{})", number.checked_neg()?),
        ExprKind::Str(text) if text.is_empty() => "\"\"".to_owned(),
        ExprKind::Tuple(parts) if let Some(fields) = expr.ty.field_names() => {
            let field = |(field, part)| Some(format!("{field} := {}", format_literal(part)?));
            let fields: Option<Vec<String>> = fields.iter().zip(parts).map(field).collect();
            format!("{{{}}}", fields?.join("; "))
        }
        // The syntax of values cannot express a tuple whose last component is a tuple.
        ExprKind::Tuple(parts) if !parts.last().is_some_and(is_tuple) => {
            format!("({})", all(parts, ", ")?)
        }
        ExprKind::List(parts) => format!("[{}]", all(parts, "; ")?),
        ExprKind::Bag(parts) => format!("{{{}}}", all(parts, "; ")?),
        ExprKind::Inl(inner) => format!("(inl {})", format_literal(inner)?),
        ExprKind::Inr(inner) => format!("(inr {})", format_literal(inner)?),
        ExprKind::Primitive(Primitive::MapEmpty, _) => "map-empty".to_owned(),
        _ => return None,
    })
}
