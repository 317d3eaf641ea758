//! A flow analysis that finds which messages an action may send, and to which locations.
//!
//! An abstract value records which messages a value contains, and where its locations come from.
//! The parts of a value are not distinguished, so the result may contain more than any run does.

use std::collections::{BTreeMap, BTreeSet};

use evc_ir::{
    Action, Expr, ExprKind, FunctionId, LocalId, Machine, MachineId, MessageId, ParamId, Pat,
    Shape, Stmt, StmtKind, System, Ty, VarId, visit,
};

use evc_deployment::roles::{Constants, holds};

/// The source of a location.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Place {
    /// The location of the process.
    Own,
    /// A parameter.
    Param(ParamId),
    /// A message or the state.
    Unknown,
}

/// A kind of message with a destination.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Sending {
    /// The message.
    pub message: MessageId,
    /// The source of its destination.
    pub to: Place,
}

/// A possible effect of an action.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Effect {
    /// A message.
    Send(Sending),
    /// A message that the machine has received or stored as a value.
    Forward,
    /// A new value of a variable.
    Set(VarId),
    /// A new machine.
    Spawn(MachineId),
    /// A value for the parent machine.
    Yield,
    /// The end of the machine.
    Stop,
}

/// An abstract value.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Value {
    places: BTreeSet<Place>,
    /// The messages that have no destination yet.
    messages: BTreeSet<MessageId>,
    sendings: BTreeSet<Sending>,
    /// For a value of a disjoint union, whether it is a left one, if that is known.
    is_left: Option<bool>,
}

impl Value {
    fn at(place: Place) -> Self {
        Self { places: BTreeSet::from([place]), ..Self::default() }
    }

    /// A value that contains the parts of both.
    fn with(mut self, other: Self) -> Self {
        self.places.extend(other.places);
        self.messages.extend(other.messages);
        self.sendings.extend(other.sendings);
        Self { is_left: None, ..self }
    }

    /// The value without the locations and messages that a value of type `ty` cannot contain.
    fn typed(mut self, ty: &Ty) -> Self {
        if !may_contain(ty, &Ty::Loc) {
            self.places.clear();
        }
        if !may_contain(ty, &Ty::Msg) {
            self.messages.clear();
            self.sendings.clear();
        }
        self
    }

    /// The sendings of some messages to the locations of this value.
    fn addressed(&self, messages: &BTreeSet<MessageId>) -> Vec<Sending> {
        let places = || self.places.iter().copied();
        messages
            .iter()
            .flat_map(|&message| places().map(move |to| Sending { message, to }))
            .collect()
    }
}

/// Whether values of type `ty` may contain, or return, values of type `wanted`.
fn may_contain(ty: &Ty, wanted: &Ty) -> bool {
    match ty {
        Ty::Named(_) => true,
        Ty::Signed(_) if *wanted == Ty::Loc => true,
        Ty::Function(_, result) => may_contain(result, wanted),
        _ => ty == wanted || ty.parts().into_iter().any(|part| may_contain(part, wanted)),
    }
}

/// The analysis of one machine at some of its locations.
pub struct Analysis<'a> {
    system: &'a System,
    machine: &'a Machine,
    constants: Constants,
    /// The conditions whose values are known at these locations.
    known: Vec<(Expr, bool)>,
    /// Whether the event is known not to be the first one.
    is_later: bool,
    /// The values of locals, except for the locals that the received message binds.
    locals: BTreeMap<LocalId, Value>,
    results: BTreeMap<(FunctionId, Vec<Value>), Value>,
    effects: BTreeSet<Effect>,
}

impl<'a> Analysis<'a> {
    /// The analysis for the locations at which some conditions have the given values.
    pub fn new(system: &'a System, machine: &'a Machine, known: &[(Expr, bool)]) -> Self {
        Self {
            system,
            machine,
            constants: Constants::of(machine),
            known: known.to_vec(),
            is_later: false,
            locals: BTreeMap::new(),
            results: BTreeMap::new(),
            effects: BTreeSet::new(),
        }
    }

    /// The sources of the locations in an expression over the parameters.
    pub fn places(&mut self, expr: &Expr) -> BTreeSet<Place> {
        self.locals.clear();
        self.value(expr).places
    }

    /// The possible effects of an action at any event.
    pub fn effects(&mut self, action: &Action) -> BTreeSet<Effect> {
        self.locals.clear();
        if action.guard.as_ref().is_none_or(|guard| self.holds(guard) != Some(false)) {
            self.block(&action.body);
        }
        std::mem::take(&mut self.effects)
    }

    /// The possible effects of an action after the first event.
    pub fn later_effects(&mut self, action: &Action) -> BTreeSet<Effect> {
        self.is_later = true;
        let effects = self.effects(action);
        self.is_later = false;
        effects
    }

    /// The value of a condition at these locations, if it is known.
    pub fn holds(&self, condition: &Expr) -> Option<bool> {
        holds(condition, &|part| match part.kind {
            ExprKind::First => self.is_later.then_some(false),
            _ => {
                let part = self.constants.inlined(part);
                self.known.iter().find(|(known, _)| known.is_same(&part)).map(|(_, holds)| *holds)
            }
        })
    }

    fn block(&mut self, block: &[Stmt]) {
        block.iter().for_each(|stmt| self.statement(stmt));
    }

    fn statement(&mut self, stmt: &Stmt) {
        match &stmt.kind {
            StmtKind::Let(pat, value) => self.define(pat, value),
            StmtKind::If(condition, yes, no) => {
                let holds = self.holds(condition);
                self.block(if holds == Some(false) { &[] } else { yes });
                self.block(if holds == Some(true) { &[] } else { no });
            }
            StmtKind::Case(value, arms) => {
                self.arms(value, arms).into_iter().for_each(|arm| self.block(arm));
            }
            StmtKind::For(pat, elements, body) => {
                let elements = self.parts(&[elements]);
                self.bind(pat, &elements);
                self.block(body);
            }
            StmtKind::Send { to, message, .. } => {
                let sendings = self.value(to).addressed(&BTreeSet::from([*message]));
                self.effects.extend(sendings.into_iter().map(Effect::Send));
            }
            StmtKind::Set(var, _) => drop(self.effects.insert(Effect::Set(*var))),
            StmtKind::Spawn { machine, .. } => drop(self.effects.insert(Effect::Spawn(*machine))),
            StmtKind::Yield(_) => drop(self.effects.insert(Effect::Yield)),
            StmtKind::Stop => drop(self.effects.insert(Effect::Stop)),
            StmtKind::Perform(_) | StmtKind::Step { .. } => {}
            StmtKind::InPlace(change) => change.unexpected(),
        }
        // Messages that are stored or handed to another machine may be sent from this location.
        if matches!(
            stmt.kind,
            StmtKind::Perform(_) | StmtKind::Set(..) | StmtKind::Spawn { .. } | StmtKind::Yield(_)
        ) {
            let value = self.parts(&visit::exprs(stmt));
            let is_unknown = value.sendings.is_empty() && !value.places.is_empty();
            if is_unknown && matches!(stmt.kind, StmtKind::Perform(_)) {
                self.effects.insert(Effect::Forward);
            }
            let unaddressed = Value::at(Place::Unknown).addressed(&value.messages);
            self.effects.extend(value.sendings.into_iter().chain(unaddressed).map(Effect::Send));
        }
    }

    fn define(&mut self, pat: &Pat, value: &Expr) {
        let value = self.value(value);
        let is_left = value.is_left.filter(|_| matches!(pat, Pat::Local(_)));
        self.bind(pat, &Value { is_left, ..value });
    }

    fn bind(&mut self, pat: &Pat, value: &Value) {
        visit::bound(pat, &mut |local| drop(self.locals.insert(local, value.clone())));
    }

    /// The arms that may match a value. Binds their patterns.
    fn arms<'t, T>(&mut self, value: &Expr, arms: &'t [(Shape, T)]) -> Vec<&'t T> {
        let mut value = self.value(value);
        let is_left = value.is_left.take();
        let mut possible = Vec::new();
        for (shape, arm) in arms {
            if is_left.is_none_or(|is_left| is_left == matches!(shape, Shape::Inl(_))) {
                shape.pats().into_iter().for_each(|pat| self.bind(pat, &value));
                possible.push(arm);
            }
        }
        possible
    }

    /// A value that contains the parts of some expressions.
    fn parts(&mut self, parts: &[&Expr]) -> Value {
        parts.iter().fold(Value::default(), |all, part| all.with(self.value(part)))
    }

    fn value(&mut self, expr: &Expr) -> Value {
        if !may_contain(&expr.ty, &Ty::Loc)
            && !may_contain(&expr.ty, &Ty::Msg)
            && !matches!(expr.ty, Ty::Sum(..))
        {
            return Value::default();
        }
        self.untyped(expr).typed(&expr.ty)
    }

    fn untyped(&mut self, expr: &Expr) -> Value {
        let unknown = || Value::at(Place::Unknown);
        match &expr.kind {
            ExprKind::SelfLoc => Value::at(Place::Own),
            ExprKind::Param(id) => Value::at(Place::Param(*id)),
            ExprKind::Local(id) | ExprKind::Lazy(id) => {
                self.locals.get(id).cloned().unwrap_or_else(unknown)
            }
            ExprKind::When(id) | ExprKind::After(id) => self.variable(*id),
            ExprKind::Message(id, ..) => {
                Value { messages: BTreeSet::from([*id]), ..Value::default() }
            }
            ExprKind::Tuple(parts)
                if let [_, to, message] = &parts[..]
                    && is_instruction(expr) =>
            {
                let sendings = self.value(to).addressed(&self.value(message).messages);
                Value { sendings: sendings.into_iter().collect(), ..self.value(to) }
            }
            ExprKind::Inl(part) => Value { is_left: Some(true), ..self.value(part) },
            ExprKind::Inr(part) => Value { is_left: Some(false), ..self.value(part) },
            ExprKind::Let(pat, value, body) => {
                self.define(pat, value);
                self.value(body)
            }
            ExprKind::If(condition, yes, no) => match self.holds(condition) {
                Some(holds) => self.value(if holds { yes } else { no }),
                None => self.parts(&[yes, no]),
            },
            ExprKind::Case(value, arms) => {
                let arms = self.arms(value, arms);
                self.parts(&arms)
            }
            ExprKind::Each(pat, elements, body) => {
                let elements = self.parts(&[elements]);
                self.bind(pat, &elements);
                self.parts(&[body])
            }
            ExprKind::Fold(fold) => {
                let given = self.parts(&[&fold.list]);
                self.bind(&fold.element, &given);
                self.bind(&fold.tail, &given);
                // The state may contain whatever an earlier step has made.
                let start = self.parts(&[&fold.start]);
                self.bind(&fold.state, &start);
                let state = start.clone().with(self.value(&fold.step));
                if state == start {
                    return state;
                }
                self.bind(&fold.state, &state);
                state.with(self.value(&fold.step))
            }
            ExprKind::Invoke(id, args) => self.invoked(*id, args),
            ExprKind::Lambda(pat, body) => {
                self.bind(pat, &unknown());
                self.parts(&[body])
            }
            // The result of a parameter, such as `next self`, is not its argument.
            ExprKind::Call(function, _) if is_parameter(function) => self.parts(&[function]),
            _ => self.parts(&visit::parts(expr)),
        }
    }

    /// The value of a variable: its initial one if it is a constant.
    fn variable(&mut self, id: VarId) -> Value {
        let init = self.machine[id].init.as_ref();
        let Some(init) = init.filter(|_| self.constants.contains(id)) else {
            return Value::at(Place::Unknown);
        };
        let outer = std::mem::take(&mut self.locals);
        let value = self.value(init);
        self.locals = outer;
        value
    }

    fn invoked(&mut self, id: FunctionId, args: &[Expr]) -> Value {
        let args: Vec<Value> = args.iter().map(|arg| self.value(arg)).collect();
        let key = (id, args.clone());
        if let Some(result) = self.results.get(&key) {
            return result.clone();
        }
        // Recursive calls use this result until the result of the outer call is known.
        let provisional = args.iter().cloned().fold(Value::at(Place::Unknown), Value::with);
        self.results.insert(key.clone(), provisional);
        let outer = std::mem::replace(&mut self.locals, (0..).map(LocalId).zip(args).collect());
        let result = self.value(&self.system[id].body);
        self.locals = outer;
        self.results.insert(key, result.clone());
        result
    }
}

fn is_instruction(expr: &Expr) -> bool {
    expr.ty == Ty::instruction()
}

/// Whether a function is a parameter, or a parameter applied to some arguments.
fn is_parameter(function: &Expr) -> bool {
    match &function.kind {
        ExprKind::Call(inner, _) => is_parameter(inner),
        kind => matches!(kind, ExprKind::Param(_)),
    }
}
