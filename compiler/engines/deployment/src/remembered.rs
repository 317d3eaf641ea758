//! Names the state variables of processes as the specification does.
//!
//! All locations run the same machine, so each process has the state variables of all roles. Charts
//! show only the variables that a location can change. They name a variable after its class, and
//! show the components of a tuple by their names.

use std::collections::{BTreeMap, BTreeSet};

use evc_base::{SourceMap, Span};
use evc_hir::Hir;
use evc_interp::Program;
use evc_ir::{
    Action, Expr, ExprKind, Local, LocalId, Machine, Pat, StateVar, StmtKind, System, Ty, Unary,
    visit,
};
use evc_runtime::text::Spellings;
use evc_runtime::{Loc, Process, Value};
use smol_str::{SmolStr, format_smolstr};

use crate::roles::{Constants, Reach, possible_effects, shift_locals};

/// The information that determines which parts of a specification concern a location.
#[derive(Clone, Copy, Debug)]
pub struct Setting<'a> {
    /// The specification.
    pub hir: &'a Hir,
    /// The source files of the specification.
    pub sources: &'a SourceMap,
    /// The values of its parameters, in order.
    pub values: &'a [Value],
    /// The locations of its processes.
    pub nodes: &'a [Loc],
}

/// State variables with their values.
pub type State = Vec<(String, Value)>;

/// How the states of processes are printed. Without this information, they are printed as they are.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Remembered {
    /// The variables of the root machine, followed by its groups of spawned machines.
    names: Vec<Named>,
    /// For each location, the indices in `names` of the variables and groups that it can change.
    own: BTreeMap<Loc, BTreeSet<usize>>,
    /// For each location, the ID of its role. Locations whose actions can have the same effects
    /// share an ID.
    kinds: BTreeMap<Loc, usize>,
    /// How the values of variables and messages are written.
    pub spellings: Spellings,
}

/// The name of a part of a state.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Named {
    name: String,
    /// The names of its components, if it is a tuple with named components.
    fields: Vec<String>,
    /// Where it is declared, if it is a variable.
    span: Option<Span>,
}

impl Remembered {
    /// Derives the names from a specification and its lowered system.
    pub fn of(setting: Setting<'_>, system: &System) -> Self {
        let machine = &system[system.root];
        let variables = machine.vars.iter().map(|var| Named {
            name: display_name(setting.hir, var),
            fields: var.fields.iter().map(ToString::to_string).collect(),
            span: Some(var.span),
        });
        let mut names: Vec<Named> = variables.collect();
        for group in &machine.groups {
            // A group has the name of the class that starts its machines. The machines themselves
            // are distinguished by their own names.
            let name = match group.machines.as_slice() {
                [only] => &system[*only].name,
                _ => &group.name,
            };
            let is_taken = names.iter().any(|named| named.name == *name);
            let name = if is_taken { &group.name } else { name };
            names.push(Named { name: name.to_string(), fields: Vec::new(), span: None });
        }
        let conditions = Conditions::of_machine(machine);
        let mut own = BTreeMap::new();
        let mut kinds = BTreeMap::new();
        let mut known_kinds = Vec::new();
        for &loc in setting.nodes {
            let known = conditions.evaluate_at(setting, system, loc);
            let known = |condition: &Expr| conditions.look_up_value(condition, &known);
            let all: Vec<Reach> =
                machine.actions.iter().map(|action| possible_effects(action, &known)).collect();
            let changes = all.iter().flat_map(|reach| &reach.changes).map(|id| id.index());
            let spawns = all.iter().flat_map(|reach| &reach.spawns);
            let spawns = spawns.map(|(id, _)| machine.vars.len() + id.index());
            own.insert(loc, changes.chain(spawns).collect());
            let kind = known_kinds.iter().position(|known| *known == all);
            kinds.insert(loc, kind.unwrap_or(known_kinds.len()));
            if kind.is_none() {
                known_kinds.push(all);
            }
        }
        Self { names, own, kinds, spellings: Spellings::default() }
    }

    /// Returns a copy that only formats values. It does not rename, split or hide state variables.
    #[must_use]
    pub fn without_names(&self) -> Self {
        Self { spellings: self.spellings.clone(), ..Self::default() }
    }

    /// Returns the printed names of the variables, and then of the groups.
    pub(crate) fn names(&self) -> impl Iterator<Item = &str> {
        self.names.iter().map(|named| named.name.as_str())
    }

    /// Returns the ID of the role of `loc`, or `None` if the location is unknown. At locations with
    /// the same role, the same parts of the specification have an effect.
    pub fn kind(&self, loc: Loc) -> Option<usize> {
        self.kinds.get(&loc).copied()
    }

    /// Returns where the variable with the printed `name` is declared. Returns `None` for an
    /// unknown name or a group of sub-processes.
    pub fn span(&self, name: &str) -> Option<Span> {
        let is_it = |named: &&Named| {
            named.name == name
                || named.fields.iter().any(|field| format!("{}.{field}", named.name) == name)
        };
        self.names.iter().find(is_it)?.span
    }

    /// Converts `state` for printing: it keeps the variables that `loc` can change, renames them,
    /// and splits them into their named components.
    pub fn shown(&self, loc: Loc, state: State) -> State {
        if state.len() != self.names.len() {
            return state;
        }
        let Some(places) = self.own.get(&loc) else { return state };
        let state = self.names.iter().zip(state).enumerate();
        let state = state.filter(|(place, _)| places.contains(place));
        state.flat_map(|(_, (named, (_, value)))| named.split_into_fields(value)).collect()
    }
}

impl Named {
    /// Splits `value` into entries called `name.field` if its components have names, and otherwise
    /// returns it as one entry.
    fn split_into_fields(&self, value: Value) -> State {
        match &value {
            Value::Tuple(parts) if parts.len() == self.fields.len() => {
                let name = |field: &String| format!("{}.{field}", self.name);
                self.fields.iter().map(name).zip(parts.iter().cloned()).collect()
            }
            Value::Record(record) => {
                let part =
                    |(field, value): (_, &Value)| (format!("{}.{field}", self.name), value.clone());
                record.entries().map(part).collect()
            }
            _ => vec![(self.name.clone(), value)],
        }
    }
}

/// Returns the name under which `var` is printed. Variables that lowering adds, such as whether a
/// `Once` has produced its value, are named after the class that contains them.
fn display_name(hir: &Hir, var: &StateVar) -> String {
    let given = var.name.trim_end_matches(|c: char| c.is_ascii_digit());
    let names =
        hir.defs.iter().map(|def| &def.name).chain(hir.locals.iter().map(|local| &local.name));
    if names.into_iter().any(|name| *name == var.name || name == given) {
        return var.name.to_string();
    }
    let file = var.span.file;
    let start = var.span.start;
    let end = var.span.end;
    let around = hir.defs.iter().filter(|def| {
        let body = def.body.span;
        body.file == file && body.start <= start && end <= body.end
    });
    let owner = around.min_by_key(|def| def.body.span.end - def.body.span.start);
    owner.map_or_else(|| var.name.to_string(), |def| format!("{}.{given}", def.name))
}

/// The conditions in a machine's actions that depend only on the location and on parameters.
struct Conditions {
    constants: Constants,
    all: Vec<Expr>,
    /// The local variables of all these conditions.
    locals: Vec<Local>,
}

impl Conditions {
    /// Collects the conditions in the actions of `machine` that depend only on the location and on
    /// parameters.
    fn of_machine(machine: &Machine) -> Self {
        let constants = Constants::of_machine(machine);
        let mut conditions = Self { constants, all: Vec::new(), locals: Vec::new() };
        for action in &machine.actions {
            conditions.collect_from_action(machine, action);
        }
        conditions
    }

    /// Adds the new conditions in `action` that depend only on the location and on parameters.
    fn collect_from_action(&mut self, machine: &Machine, action: &Action) {
        let mut whole = Vec::new();
        visit::each_stmt(&action.body, &mut |stmt| {
            if let StmtKind::If(condition, ..) = &stmt.kind {
                collect_atomic_conditions(condition, &mut whole);
            }
        });
        for condition in whole {
            let condition = self.constants.inline_into(condition);
            if !is_static_condition(&condition)
                || self.all.iter().any(|known| known.is_same(&condition))
            {
                continue;
            }
            let shift = self.locals.len() as u32;
            let unused = Local { name: SmolStr::default(), ty: Ty::Unit };
            let unused = std::iter::repeat_n(unused, self.constants.behind - action.locals.len());
            self.locals.extend(action.locals.iter().cloned().chain(unused));
            self.locals.extend(machine.locals.iter().cloned());
            self.all.push(shift_locals(condition, shift));
        }
    }

    /// Evaluates all conditions at `loc`. If any of them fails at run time, the result is empty.
    fn evaluate_at(&self, setting: Setting<'_>, system: &System, loc: Loc) -> Vec<bool> {
        let vars = self.all.iter().enumerate().map(|(at, condition)| StateVar {
            parts: Vec::new(),
            name: format_smolstr!("c{at}"),
            ty: Ty::Bool,
            fields: Vec::new(),
            init: Some(condition.clone()),
            is_volatile: false,
            doc: None,
            span: condition.span,
        });
        let Some(span) = self.all.first().map(|condition| condition.span) else {
            return Vec::new();
        };
        // A machine that only stores the values of the conditions.
        let machine = Machine {
            name: SmolStr::new("conditions"),
            class: SmolStr::default(),
            yields: None,
            locals: self.locals.clone(),
            placement: Expr::new(ExprKind::Bool(true), Ty::Bool, span),
            vars: vars.collect(),
            groups: Vec::new(),
            actions: Vec::new(),
        };
        let system =
            System { machines: vec![machine], root: evc_ir::MachineId(0), ..system.clone() };
        let program = Program::new(&system, setting.values.to_vec(), setting.sources);
        let process = program.ok().and_then(|program| program.at(loc).ok().flatten());
        let state = process.map(|process| process.state()).unwrap_or_default();
        state.iter().map(|(_, value)| *value == Value::Bool(true)).collect()
    }

    /// Returns the value of `condition` from `known`, if it is one of the collected conditions.
    fn look_up_value(&self, condition: &Expr, known: &[bool]) -> Option<bool> {
        let condition = self.constants.inline_into(condition);
        let place = self.all.iter().position(|other| other.is_same(&condition))?;
        known.get(place).copied()
    }
}

/// Splits `condition` at `and`, `or` and `not`, and appends the atomic conditions to `out`.
fn collect_atomic_conditions<'e>(condition: &'e Expr, out: &mut Vec<&'e Expr>) {
    match &condition.kind {
        ExprKind::And(a, b) | ExprKind::Or(a, b) => {
            collect_atomic_conditions(a, out);
            collect_atomic_conditions(b, out);
        }
        ExprKind::Unary(Unary::Not, inner) => collect_atomic_conditions(inner, out),
        _ => out.push(condition),
    }
}

/// Whether an expression depends only on the location and on parameters.
fn is_static_condition(condition: &Expr) -> bool {
    let mut defined = BTreeSet::new();
    let mut used = BTreeSet::new();
    let mut is_closed = true;
    visit::each_subexpr(condition, &mut |part| {
        for pat in visit::patterns(part) {
            collect_bound_locals(pat, &mut defined);
        }
        match part.kind {
            ExprKind::Local(id) | ExprKind::Lazy(id) => drop(used.insert(id)),
            ExprKind::First
            | ExprKind::Authentic
            | ExprKind::Childless(_)
            | ExprKind::When(_)
            | ExprKind::After(_) => is_closed = false,
            _ => {}
        }
    });
    is_closed && used.is_subset(&defined)
}

fn collect_bound_locals(pat: &Pat, out: &mut BTreeSet<LocalId>) {
    match pat {
        Pat::Wild => {}
        Pat::Local(id) => drop(out.insert(*id)),
        Pat::Tuple(parts) => {
            for part in parts {
                collect_bound_locals(part, out);
            }
        }
    }
}
