//! Resolves a tree to a system: names and types.
//!
//! An error in one expression does not prevent the others from being resolved. An expression with
//! an error becomes `None`, as does the type of a local that is bound to it, and no further errors
//! are reported for them.

mod expr;
mod scope;
mod stmt;

use std::collections::{BTreeMap, BTreeSet};

use evc_base::Span;
use smol_str::SmolStr;

use super::parse::Problem;
use super::tree::{self, File, Name};
use evc_ir::frames;
use evc_ir::locals;
use evc_ir::recursion::Recursion;
use evc_ir::system::{
    Action, Function, FunctionId, Group, Header, Machine, MachineId, Message, MessageId, Param,
    ParamId, StateVar, System, Trigger, TypeDef, TypeKind,
};
use evc_ir::ty::Ty;
use scope::{Scope, Surroundings};

/// Table indices by name.
type Index = BTreeMap<SmolStr, u32>;

/// The declarations of a text.
pub(super) struct Tables<'a> {
    file: &'a File,
    types: Vec<TypeDef>,
    constructors: BTreeSet<SmolStr>,
    params: Index,
    messages: Index,
    functions: Index,
    machines: Index,
}

/// Builds an index, and reports duplicate names.
fn index<'n>(
    what: &str,
    names: impl Iterator<Item = &'n Name>,
    problems: &mut Vec<Problem>,
) -> Index {
    let mut index = Index::new();
    for (place, name) in names.enumerate() {
        if index.insert(name.text.clone(), place as u32).is_some() {
            problems.push((name.span, format!("a second {what} of the name `{}`", name.text)));
        }
    }
    index
}

/// Resolves a text, which begins at `place`.
pub(super) fn resolve(file: &File, place: Span) -> Result<System, Vec<Problem>> {
    let mut problems = Vec::new();
    let tables = Tables::new(file, &mut problems);
    let root = root(&tables, place, &mut problems);
    let params = file.params.iter().map(|(name, ty)| Param {
        name: name.text.clone(),
        ty: ty.clone(),
        doc: None,
        span: name.span,
    });
    let messages: Vec<_> =
        file.messages.iter().map(|own| message(&tables, own, &mut problems)).collect();
    let functions: Vec<_> =
        file.functions.iter().map(|own| function(&tables, own, &mut problems)).collect();
    let machines: Vec<_> =
        file.machines.iter().map(|own| machine(&tables, own, &mut problems)).collect();
    let all = |_| {
        Some((
            messages.into_iter().collect::<Option<_>>()?,
            functions.into_iter().collect::<Option<_>>()?,
            machines.into_iter().collect::<Option<_>>()?,
        ))
    };
    let whole = Some(()).filter(|()| problems.is_empty()).and_then(all);
    let Some((messages, mut functions, machines)): Option<(_, Vec<Function>, _)> = whole else {
        return Err(problems);
    };
    // The text does not say which functions count as levels of recursion, so all of a cycle do.
    let recursion = Recursion::of(&functions);
    for (id, function) in (0..).map(FunctionId).zip(&mut functions) {
        function.is_recursive = recursion.recurs(id);
    }
    let mut system = System {
        carries: Vec::new(),
        procedures: Vec::new(),
        firsts: Vec::new(),
        records: BTreeMap::new(),
        version: 0,
        name: file.name.clone(),
        file: file.file.clone(),
        types: tables.types.clone(),
        params: params.collect(),
        messages,
        functions,
        machines,
        root,
    };
    locals::number(&mut system);
    let wrong: Vec<_> = file
        .machines
        .iter()
        .zip(&system.machines)
        .flat_map(|(own, machine)| frames_of(&tables, &system, own, machine))
        .collect();
    if wrong.is_empty() { Ok(system) } else { Err(wrong) }
}

/// The machine that is installed at locations.
fn root(tables: &Tables<'_>, place: Span, problems: &mut Vec<Problem>) -> MachineId {
    let file = tables.file;
    let id = file.root.as_ref().map(|name| (name, tables.machines.get(&name.text)));
    match id {
        Some((name, None)) => {
            problems.push((name.span, format!("there is no machine `{}`", name.text)));
        }
        None if file.machines.is_empty() => {
            problems.push((place, "there is no machine".to_owned()));
        }
        _ => {}
    }
    MachineId(id.and_then(|(_, id)| id.copied()).unwrap_or(0))
}

fn message(
    tables: &Tables<'_>,
    own: &tree::Message,
    problems: &mut Vec<Problem>,
) -> Option<Message> {
    let header = match &own.header {
        tree::Header::Literal(tokens) => Header::Literal(tokens.clone()),
        tree::Header::Computed(header) => {
            let mut scope = Scope::new(tables, Surroundings::default(), problems);
            Header::Computed(scope.expr(header, Some(&Ty::List(Ty::Tok.into())))?)
        }
    };
    let name = own.name.text.clone();
    let span = own.name.span;
    Some(Message {
        name,
        direction: own.direction,
        header,
        ty: own.ty.clone(),
        is_input: own.direction == evc_ir::Direction::Input,
        has_range: own.has_range,
        is_deadline: own.is_deadline,
        naturals: None,
        doc: None,
        span,
    })
}

fn function(
    tables: &Tables<'_>,
    own: &tree::Function,
    problems: &mut Vec<Problem>,
) -> Option<Function> {
    let mut scope = Scope::new(tables, Surroundings::default(), problems);
    for (name, ty) in &own.params {
        scope.bind_local(name, Some(ty));
    }
    let body = scope.expr(own.body.as_ref()?, Some(&own.result))?;
    let name = own.name.text.clone();
    let span = own.name.span;
    let locals = scope.locals;
    let tail_calls = Vec::new();
    Some(Function {
        name,
        params: own.params.len(),
        locals,
        body,
        is_recursive: false,
        tail_calls,
        doc: None,
        span,
    })
}

fn machine(
    tables: &Tables<'_>,
    own: &tree::Machine,
    problems: &mut Vec<Problem>,
) -> Option<Machine> {
    let around = Surroundings {
        vars: index("variable", own.vars.iter().map(|var| &var.name), problems),
        groups: index("group", own.groups.iter().map(|(name, _)| name), problems),
        machine: Some(own),
    };
    let mut groups = Vec::new();
    for (name, machines) in &own.groups {
        let mut ids = Vec::new();
        for machine in machines {
            match tables.machines.get(&machine.text) {
                Some(id) => ids.push(MachineId(*id)),
                None => {
                    problems.push((machine.span, format!("there is no machine `{}`", machine.text)))
                }
            }
        }
        groups.push(Group { name: name.text.clone(), parts: Vec::new(), machines: ids });
    }
    let mut closed = Scope::new(tables, around.clone(), problems);
    let placement = closed.expr(&own.placement, Some(&Ty::Bool));
    let vars: Vec<_> = own.vars.iter().map(|var| variable(&mut closed, var)).collect();
    let locals = closed.locals;
    let actions = own.actions.iter();
    let actions: Vec<_> =
        actions.map(|action| self::action(tables, &around, action, problems)).collect();
    Some(Machine {
        class: SmolStr::default(),
        name: own.name.text.clone(),
        yields: own.yields.clone(),
        locals,
        placement: placement?,
        vars: vars.into_iter().collect::<Option<_>>()?,
        groups,
        actions: actions.into_iter().collect::<Option<_>>()?,
    })
}

fn variable(closed: &mut Scope<'_, '_>, var: &tree::Var) -> Option<StateVar> {
    let init = match &var.init {
        Some(init) => Some(closed.expr(init, Some(&var.ty))?),
        None => None,
    };
    let name = var.name.text.clone();
    let ty = var.ty.clone();
    let fields = var.fields.clone();
    Some(StateVar { name, ty, parts: Vec::new(), fields, init, doc: None, span: var.name.span })
}

fn action(
    tables: &Tables<'_>,
    around: &Surroundings<'_>,
    own: &tree::Action,
    problems: &mut Vec<Problem>,
) -> Option<Action> {
    let mut scope = Scope::new(tables, around.clone(), problems);
    scope.is_action = true;
    let (trigger, pattern) = match &own.trigger {
        tree::Trigger::Receive(name, pat) => {
            let message = scope.message(name);
            let pat = scope.bind(pat, message.map(|(_, ty)| ty));
            (message.map(|(id, _)| Trigger::Receive(id)), pat)
        }
        tree::Trigger::Other => (Some(Trigger::Other), Some(evc_ir::expr::Pat::Wild)),
        tree::Trigger::Offer => (Some(Trigger::Offer), Some(evc_ir::expr::Pat::Wild)),
    };
    let guard = own.guard.as_ref().map(|guard| scope.expr(guard, Some(&Ty::Bool)));
    let key = own.key.iter().map(|(name, value)| {
        let (id, ty) = scope.var(name)?;
        Some((id, scope.expr(value, Some(&ty))?))
    });
    let key: Vec<_> = key.collect();
    let body = own.body.as_ref().and_then(|body| scope.block(body));
    let guard = match guard {
        Some(guard) => Some(guard?),
        None => None,
    };
    let key = key.into_iter().collect::<Option<_>>()?;
    let locals = scope.locals;
    Some(Action { trigger: trigger?, pattern: pattern?, guard, key, locals, body: body? })
}

/// The declared frame conditions of a machine that do not hold.
fn frames_of(
    tables: &Tables<'_>,
    system: &System,
    own: &tree::Machine,
    machine: &Machine,
) -> Vec<Problem> {
    let computed = frames::frames(machine);
    let is = |own: &tree::Trigger, trigger: &Trigger| match (own, trigger) {
        (tree::Trigger::Receive(name, _), Trigger::Receive(id)) => system[*id].name == name.text,
        (tree::Trigger::Other, Trigger::Other) | (tree::Trigger::Offer, Trigger::Offer) => true,
        _ => false,
    };
    let mut problems = Vec::new();
    for frame in &own.frames {
        let what = &frame.what.text;
        let found = if frame.sends {
            let id = tables.messages.get(what).map(|id| MessageId(*id));
            id.map(|id| computed.sends.iter().find(|(own, _)| *own == id).map(|(_, by)| by))
        } else {
            let of = computed.affects.iter().find(|(id, _)| machine[*id].name == *what);
            of.map(|(_, by)| Some(by))
        };
        let Some(found) = found else {
            let kind = if frame.sends { "message" } else { "variable" };
            problems.push((frame.what.span, format!("there is no {kind} `{what}` here")));
            continue;
        };
        let is_allowed = |trigger: &&Trigger| frame.only.iter().any(|own| is(own, trigger));
        let others = found.into_iter().flatten().filter(|trigger| !is_allowed(trigger));
        let others: Vec<_> =
            others.map(|by| format!("`{}`", evc_ir::text::trigger(system, *by))).collect();
        if !others.is_empty() {
            let does = if frame.sends { "sends" } else { "affects" };
            let problem = format!("this does not hold: {} {does} `{what}`", others.join(", "));
            problems.push((frame.span, problem));
        }
        for by in &frame.only {
            if let tree::Trigger::Receive(name, _) = by
                && !machine.actions.iter().any(|action| is(by, &action.trigger))
            {
                problems.push((name.span, format!("there is no action `{}`", name.text)));
            }
        }
    }
    problems
}

impl<'a> Tables<'a> {
    fn new(file: &'a File, problems: &mut Vec<Problem>) -> Self {
        let types = file.types.iter().map(|(name, kind)| {
            let name = name.text.clone();
            let kind = kind.clone();
            TypeDef { name, kind }
        });
        let constructors = file.types.iter().flat_map(|(_, kind)| match kind {
            TypeKind::Data(all) => &all[..],
            TypeKind::Parameter | TypeKind::Abstract(_) => &[],
        });
        let known = index("type", file.types.iter().map(|(name, _)| name), problems);
        for name in file.named.iter().filter(|name| !known.contains_key(&name.text)) {
            problems.push((name.span, format!("there is no type `{}`", name.text)));
        }
        Self {
            file,
            types: types.collect(),
            constructors: constructors.map(|(name, _)| name.clone()).collect(),
            params: index("parameter", file.params.iter().map(|(name, _)| name), problems),
            messages: index("message", file.messages.iter().map(|own| &own.name), problems),
            functions: index("function", file.functions.iter().map(|own| &own.name), problems),
            machines: index("machine", file.machines.iter().map(|own| &own.name), problems),
        }
    }

    fn param(&self, name: &str) -> Option<(ParamId, &'a Ty)> {
        let id = *self.params.get(name)?;
        self.file.params.get(id as usize).map(|(_, ty)| (ParamId(id), ty))
    }

    fn message(&self, name: &str) -> Option<(MessageId, &'a Ty)> {
        let id = *self.messages.get(name)?;
        self.file.messages.get(id as usize).map(|own| (MessageId(id), &own.ty))
    }

    fn function(&self, name: &str) -> Option<(FunctionId, &'a tree::Function)> {
        let id = *self.functions.get(name)?;
        self.file.functions.get(id as usize).map(|own| (FunctionId(id), own))
    }

    fn machine(&self, name: &str) -> Option<(MachineId, &'a tree::Machine)> {
        let id = *self.machines.get(name)?;
        self.file.machines.get(id as usize).map(|own| (MachineId(id), own))
    }
}
