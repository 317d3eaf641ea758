//! A flow analysis that finds which messages an action may send, and to which locations.
//!
//! An abstract value records which messages a value contains, and where its locations come from.
//! The parts of a value are not distinguished, so the result may contain more than any run does.

use std::collections::{BTreeMap, BTreeSet};

use evc_ir::{
    Action, Expr, ExprKind, FunctionId, LocalId, Machine, MachineId, MessageId, ParamId, Pat,
    Shape, Stmt, StmtKind, System, Ty, VarId, visit,
};

use evc_deployment::roles::{Constants, evaluate_condition};

/// Where a location value comes from.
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
    /// Sends a message.
    Send(Sending),
    /// Forwards a message that the machine has received or stored as a value.
    Forward,
    /// Assigns a new value to a variable.
    Set(VarId),
    /// Spawns a machine.
    Spawn(MachineId),
    /// Yields a value to the parent machine.
    Yield,
    /// Stops the machine.
    Stop,
}

/// An abstract value, which records the locations and messages that a run-time value may contain.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Value {
    places: BTreeSet<Place>,
    /// The messages that have no destination yet.
    messages: BTreeSet<MessageId>,
    sendings: BTreeSet<Sending>,
    /// For a value of a sum type, whether it is the left alternative, if that is known.
    is_left: Option<bool>,
}

impl Value {
    fn from_place(place: Place) -> Self {
        Self { places: BTreeSet::from([place]), ..Self::default() }
    }

    /// Returns the abstract value that contains everything in `self` and in `other`.
    fn union(mut self, other: Self) -> Self {
        self.places.extend(other.places);
        self.messages.extend(other.messages);
        self.sendings.extend(other.sendings);
        Self { is_left: None, ..self }
    }

    /// Removes the locations and messages that a value of type `ty` cannot contain.
    fn restrict_to_type(mut self, ty: &Ty) -> Self {
        if !may_contain(ty, &Ty::Loc) {
            self.places.clear();
        }
        if !may_contain(ty, &Ty::Msg) {
            self.messages.clear();
            self.sendings.clear();
        }
        self
    }

    /// Returns a sending for each of `messages` to each location in this value.
    fn sendings_of(&self, messages: &BTreeSet<MessageId>) -> Vec<Sending> {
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
            constants: Constants::of_machine(machine),
            known: known.to_vec(),
            is_later: false,
            locals: BTreeMap::new(),
            results: BTreeMap::new(),
            effects: BTreeSet::new(),
        }
    }

    /// Returns where the locations in `expr`, an expression over the parameters, may come from.
    pub fn location_sources(&mut self, expr: &Expr) -> BTreeSet<Place> {
        self.locals.clear();
        self.evaluate(expr).places
    }

    /// The possible effects of an action at any event.
    pub fn possible_effects(&mut self, action: &Action) -> BTreeSet<Effect> {
        self.locals.clear();
        if action.guard.as_ref().is_none_or(|guard| self.known_truth_value(guard) != Some(false)) {
            self.analyse_block(&action.body);
        }
        std::mem::take(&mut self.effects)
    }

    /// The possible effects of an action after the first event.
    pub fn later_effects(&mut self, action: &Action) -> BTreeSet<Effect> {
        self.is_later = true;
        let effects = self.possible_effects(action);
        self.is_later = false;
        effects
    }

    /// Returns the value of `condition` at the analysed locations, if it is known.
    pub fn known_truth_value(&self, condition: &Expr) -> Option<bool> {
        evaluate_condition(condition, &|part| match part.kind {
            ExprKind::First => self.is_later.then_some(false),
            _ => {
                let part = self.constants.inline_into(part);
                self.known.iter().find(|(known, _)| known.is_same(&part)).map(|(_, holds)| *holds)
            }
        })
    }

    fn analyse_block(&mut self, block: &[Stmt]) {
        for stmt in block {
            self.analyse_statement(stmt);
        }
    }

    /// Records the possible effects of `stmt`, skipping branches that are known not to be taken.
    fn analyse_statement(&mut self, stmt: &Stmt) {
        match &stmt.kind {
            StmtKind::Let(pat, value) => self.bind_let(pat, value),
            StmtKind::If(condition, yes, no) => {
                let holds = self.known_truth_value(condition);
                self.analyse_block(if holds == Some(false) { &[] } else { yes });
                self.analyse_block(if holds == Some(true) { &[] } else { no });
            }
            StmtKind::Case(value, arms) => {
                for arm in self.possible_arms(value, arms) {
                    self.analyse_block(arm);
                }
            }
            StmtKind::For(pat, elements, body) => {
                let elements = self.evaluate_all(&[elements]);
                self.bind_pattern(pat, &elements);
                self.analyse_block(body);
            }
            StmtKind::Send { to, message, .. } => {
                let sendings = self.evaluate(to).sendings_of(&BTreeSet::from([*message]));
                self.effects.extend(sendings.into_iter().map(Effect::Send));
            }
            StmtKind::Set(var, _) => drop(self.effects.insert(Effect::Set(*var))),
            StmtKind::Spawn { machine, .. } => drop(self.effects.insert(Effect::Spawn(*machine))),
            StmtKind::Yield(_) => drop(self.effects.insert(Effect::Yield)),
            StmtKind::Stop => drop(self.effects.insert(Effect::Stop)),
            StmtKind::Perform(_) | StmtKind::Step { .. } => {}
            StmtKind::InPlace(change) => change.panic_unexpected(),
        }
        // Messages that are stored or handed to another machine may be sent from this location.
        if matches!(
            stmt.kind,
            StmtKind::Perform(_) | StmtKind::Set(..) | StmtKind::Spawn { .. } | StmtKind::Yield(_)
        ) {
            let value = self.evaluate_all(&visit::exprs(stmt));
            let is_unknown = value.sendings.is_empty() && !value.places.is_empty();
            if is_unknown && matches!(stmt.kind, StmtKind::Perform(_)) {
                self.effects.insert(Effect::Forward);
            }
            let unaddressed = Value::from_place(Place::Unknown).sendings_of(&value.messages);
            self.effects.extend(value.sendings.into_iter().chain(unaddressed).map(Effect::Send));
        }
    }

    /// Evaluates `value` abstractly, and binds the result to the locals of `pat`.
    fn bind_let(&mut self, pat: &Pat, value: &Expr) {
        let value = self.evaluate(value);
        let is_left = if matches!(pat, Pat::Local(_)) { value.is_left } else { None };
        self.bind_pattern(pat, &Value { is_left, ..value });
    }

    fn bind_pattern(&mut self, pat: &Pat, value: &Value) {
        visit::each_bound_local(pat, &mut |local| drop(self.locals.insert(local, value.clone())));
    }

    /// Returns the `arms` that may match `value`, and binds their patterns.
    fn possible_arms<'t, T>(&mut self, value: &Expr, arms: &'t [(Shape, T)]) -> Vec<&'t T> {
        let mut value = self.evaluate(value);
        let is_left = value.is_left.take();
        let mut possible = Vec::new();
        for (shape, arm) in arms {
            if is_left.is_none_or(|is_left| is_left == matches!(shape, Shape::Inl(_))) {
                for pat in shape.pats() {
                    self.bind_pattern(pat, &value);
                }
                possible.push(arm);
            }
        }
        possible
    }

    /// Evaluates the expressions `parts` abstractly, and returns the union of their values.
    fn evaluate_all(&mut self, parts: &[&Expr]) -> Value {
        parts.iter().fold(Value::default(), |all, part| all.union(self.evaluate(part)))
    }

    /// Returns the abstract value of `expr`: the locations and messages that it may contain.
    fn evaluate(&mut self, expr: &Expr) -> Value {
        if !may_contain(&expr.ty, &Ty::Loc)
            && !may_contain(&expr.ty, &Ty::Msg)
            && !matches!(expr.ty, Ty::Sum(..))
        {
            return Value::default();
        }
        self.evaluate_ignoring_type(expr).restrict_to_type(&expr.ty)
    }

    /// Returns the abstract value of `expr` by its form, without restricting the result to its
    /// type.
    fn evaluate_ignoring_type(&mut self, expr: &Expr) -> Value {
        let unknown = || Value::from_place(Place::Unknown);
        match &expr.kind {
            ExprKind::SelfLoc => Value::from_place(Place::Own),
            ExprKind::Param(id) => Value::from_place(Place::Param(*id)),
            ExprKind::Local(id) | ExprKind::Lazy(id) => {
                self.locals.get(id).cloned().unwrap_or_else(unknown)
            }
            ExprKind::When(id) | ExprKind::After(id) => self.evaluate_variable(*id),
            ExprKind::Message(id, ..) => {
                Value { messages: BTreeSet::from([*id]), ..Value::default() }
            }
            ExprKind::Tuple(parts)
                if let [_, to, message] = &parts[..]
                    && is_instruction(expr) =>
            {
                let sendings = self.evaluate(to).sendings_of(&self.evaluate(message).messages);
                Value { sendings: sendings.into_iter().collect(), ..self.evaluate(to) }
            }
            ExprKind::Inl(part) => Value { is_left: Some(true), ..self.evaluate(part) },
            ExprKind::Inr(part) => Value { is_left: Some(false), ..self.evaluate(part) },
            ExprKind::Let(pat, value, body) => {
                self.bind_let(pat, value);
                self.evaluate(body)
            }
            ExprKind::If(condition, yes, no) => match self.known_truth_value(condition) {
                Some(holds) => self.evaluate(if holds { yes } else { no }),
                None => self.evaluate_all(&[yes, no]),
            },
            ExprKind::Case(value, arms) => {
                let arms = self.possible_arms(value, arms);
                self.evaluate_all(&arms)
            }
            ExprKind::Each(pat, elements, body) => {
                let elements = self.evaluate_all(&[elements]);
                self.bind_pattern(pat, &elements);
                self.evaluate_all(&[body])
            }
            ExprKind::Fold(fold) => {
                let given = self.evaluate_all(&[&fold.list]);
                self.bind_pattern(&fold.element, &given);
                self.bind_pattern(&fold.tail, &given);
                // The fold's state may contain anything that an earlier iteration produced.
                let start = self.evaluate_all(&[&fold.start]);
                self.bind_pattern(&fold.state, &start);
                let state = start.clone().union(self.evaluate(&fold.step));
                if state == start {
                    return state;
                }
                self.bind_pattern(&fold.state, &state);
                state.union(self.evaluate(&fold.step))
            }
            ExprKind::Invoke(id, args) => self.evaluate_call(*id, args),
            ExprKind::Lambda(pat, body) => {
                self.bind_pattern(pat, &unknown());
                self.evaluate_all(&[body])
            }
            // A function parameter, as in `next self`, is taken not to return its argument.
            ExprKind::Call(function, _) if is_parameter(function) => self.evaluate_all(&[function]),
            _ => self.evaluate_all(&visit::parts(expr)),
        }
    }

    /// Returns the abstract value of the variable `id`: its initial value if it is constant, and
    /// otherwise an unknown location.
    fn evaluate_variable(&mut self, id: VarId) -> Value {
        if self.constants.contains(id)
            && let Some(init) = &self.machine[id].init
        {
            let outer = std::mem::take(&mut self.locals);
            let value = self.evaluate(init);
            self.locals = outer;
            value
        } else {
            Value::from_place(Place::Unknown)
        }
    }

    /// Returns the abstract result of calling the function `id` with `args`. Results are cached.
    fn evaluate_call(&mut self, id: FunctionId, args: &[Expr]) -> Value {
        let args: Vec<Value> = args.iter().map(|arg| self.evaluate(arg)).collect();
        let key = (id, args.clone());
        if let Some(result) = self.results.get(&key) {
            return result.clone();
        }
        // Recursive calls use this result until the result of the outer call is known.
        let provisional =
            args.iter().cloned().fold(Value::from_place(Place::Unknown), Value::union);
        self.results.insert(key.clone(), provisional);
        let outer = std::mem::replace(&mut self.locals, (0..).map(LocalId).zip(args).collect());
        let result = self.evaluate(&self.system[id].body);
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
