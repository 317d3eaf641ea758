//! Executes an action of the IR on symbolic values, along all its paths at once.

use std::collections::{BTreeMap, BTreeSet};

use evc_base::Span;
use evc_ir::{Action, Expr, GroupId, Header, MachineId, MessageId, Stmt, StmtKind, Ty, VarId};
use evc_lower::observe::HEADER;

use crate::effects::{Effects, Send, Spawn, Yields};
use crate::evaluation::{Evaluation, Process};
use crate::term::{Term, Variable, names};
use crate::value::{Form, Generator, Scope, Value};

/// Executes an action of a machine for the body of its message, if it has one. The process of the
/// evaluation gets the next state. Without `yields`, spawned machines may send and yield anything.
pub(crate) fn execute<'a>(
    evaluation: &mut Evaluation<'_, 'a>,
    machine: MachineId,
    action: &'a Action,
    body: Option<Value<'a>>,
    yields: Option<&Yields<'a>>,
) -> Effects<'a> {
    body.into_iter().for_each(|body| evaluation.bind(&action.pattern, body));
    let guard = action.guard.as_ref().map_or(Term::new(true), |guard| evaluation.term(guard));
    let mut execution = Execution {
        outer: evaluation.scope.bound.len(),
        evaluation,
        machine,
        action,
        yields,
        is_once: true,
        turns: 0,
        updates: Updates::new(),
        effects: Effects::default(),
    };
    let updates = execution.branch(&action.body, &guard);
    execution.join(&[(guard, updates)], &Updates::new());
    execution.effects
}

/// The values that statements have given to state variables.
type Updates<'a> = BTreeMap<VarId, Value<'a>>;

struct Execution<'e, 's, 'a> {
    evaluation: &'e mut Evaluation<'s, 'a>,
    machine: MachineId,
    action: &'a Action,
    yields: Option<&'e Yields<'a>>,
    /// The number of variables that are bound outside of the action.
    outer: usize,
    /// Whether the loops around the current statement reach it once for each value of their
    /// variables.
    is_once: bool,
    /// The number of `Step` statements so far. Each lets a group of child machines handle the
    /// event.
    turns: i64,
    /// The updates of the current branch.
    updates: Updates<'a>,
    effects: Effects<'a>,
}

impl<'a> Execution<'_, '_, 'a> {
    /// Executes statements that are reached if `guard` holds.
    fn block(&mut self, stmts: &'a [Stmt], guard: &Term) {
        let scope = &mut self.evaluation.scope;
        let guard = scope.context.named(&scope.bound, &Ty::Bool, guard.clone());
        stmts.iter().for_each(|stmt| self.stmt(stmt, &guard));
    }

    /// Executes one of several alternatives. Returns its updates instead of making them.
    fn branch(&mut self, stmts: &'a [Stmt], guard: &Term) -> Updates<'a> {
        let state = self.evaluation.process().after.clone();
        let outer = std::mem::take(&mut self.updates);
        self.block(stmts, guard);
        self.evaluation.process().after = state;
        std::mem::replace(&mut self.updates, outer)
    }

    /// Merges the updates of branches: those of the first branch whose test holds, or else `last`.
    fn join(&mut self, tested: &[(Term, Updates<'a>)], last: &Updates<'a>) {
        let all = tested.iter().map(|(_, updates)| updates).chain([last]);
        for id in all.flat_map(Updates::keys).collect::<BTreeSet<_>>() {
            let old = self.evaluation.process().after[id.index()].clone();
            let mut value = last.get(id).unwrap_or(&old).clone();
            for (test, updates) in tested.iter().rev() {
                value = self.evaluation.scope.choose(test, updates.get(id).unwrap_or(&old), &value);
            }
            self.set(*id, value);
        }
    }

    fn set(&mut self, id: VarId, value: Value<'a>) {
        assert_eq!(self.evaluation.scope.bound.len(), self.outer, "a loop sets no variable");
        self.evaluation.process().after[id.index()] = value.clone();
        self.updates.insert(id, value);
    }

    /// The variables of the loops around the current statement.
    fn variables(&self) -> Vec<Variable> {
        self.evaluation.scope.bound[self.outer..].to_vec()
    }

    #[deny(clippy::wildcard_enum_match_arm)]
    fn stmt(&mut self, stmt: &'a Stmt, guard: &Term) {
        let evaluation = &mut *self.evaluation;
        match &stmt.kind {
            StmtKind::Let(pat, value) => {
                let value = evaluation.expr(value);
                evaluation.bind(pat, value);
            }
            StmtKind::If(condition, yes, no) => {
                let condition = evaluation.term(condition);
                let yes = self.branch(yes, &guard.and(&condition));
                let no = self.branch(no, &guard.and(&condition.not()));
                self.join(&[(condition, yes)], &no);
            }
            StmtKind::Case(value, arms) => {
                let value = Value::term(&value.ty, evaluation.term(value));
                let mut tested = Vec::new();
                for (shape, body) in arms {
                    let types = self.evaluation.arguments(shape, &value.ty);
                    let test = self.evaluation.matches(shape, &value, &types);
                    let updates = self.branch(body, &guard.and(&test));
                    tested.push((test, updates));
                }
                let (_, last) = tested.pop().expect("each type has a shape");
                self.join(&tested, &last);
            }
            StmtKind::For(pat, source, body) => {
                let source = evaluation.expr(source);
                for Generator { variables, guard: has, element, is_once } in
                    evaluation.scope.generators(&source)
                {
                    let outer = self.evaluation.scope.bound.len();
                    let was_once = self.is_once;
                    self.evaluation.scope.bound.extend(variables);
                    self.is_once &= is_once;
                    self.evaluation.bind(pat, element);
                    self.block(body, &guard.and(&has));
                    self.evaluation.scope.bound.truncate(outer);
                    self.is_once = was_once;
                }
            }
            StmtKind::Set(id, value) => {
                let value = evaluation.expr(value);
                self.set(*id, value);
            }
            StmtKind::Send { delay: _, to, message, body, signed: _ } => {
                let to = evaluation.expr(to);
                let body = evaluation.expr(body);
                self.send(guard, *message, &to, &body);
            }
            StmtKind::Perform(instruction) => {
                let instruction = evaluation.expr(instruction);
                let [_, to, message] = &evaluation.scope.components(&instruction)[..] else {
                    panic!("an instruction has a delay, a destination and a message");
                };
                match &message.form {
                    Form::Message(id, body) => self.send(guard, *id, to, body),
                    Form::Term(_)
                    | Form::Tuple(_)
                    | Form::Elements(_)
                    | Form::Closure(..)
                    | Form::Partial(..) => self.perform(guard, to, message, stmt.span),
                }
            }
            StmtKind::Step { group, message: _, into } => {
                if self.yields.is_none() {
                    self.effects.sends.unknown = Some(stmt.span);
                }
                let passed_on = &evaluation.scope.context.system[self.machine].yields;
                if let Some(id) = into {
                    let ty = &self.action[*id].ty;
                    let form = Form::Elements(self.yielded(*group, ty));
                    self.evaluation.locals.insert(*id, Value { ty: ty.clone(), form });
                } else if let Some(ty) = passed_on {
                    let yielded = self.yielded(*group, &Ty::Bag(ty.clone().into()));
                    let reached = |generator: Generator<'a>| Generator {
                        guard: guard.and(&generator.guard),
                        ..generator
                    };
                    self.effects.yields.extend(yielded.into_iter().map(reached));
                }
            }
            StmtKind::Spawn { group: _, machine, at: _, args } => self.spawn(guard, *machine, args),
            StmtKind::Stop => self.effects.halts = self.effects.halts.or(guard),
            StmtKind::Yield(value) => {
                let element = evaluation.expr(value);
                let variables = self.variables();
                let Self { is_once, .. } = *self;
                self.effects.yields.push(Generator {
                    variables,
                    guard: guard.clone(),
                    element,
                    is_once,
                });
            }
            StmtKind::InPlace(change) => change.unexpected(),
        }
    }

    /// The values in a bag that the machines of a group yield at the current statement.
    ///
    /// The theory does not know which instance is the parent of another one, nor at which statement
    /// the child takes its turn. It knows that each instance has only one parent and one such
    /// statement, so no value arrives twice.
    fn yielded(&mut self, group: GroupId, ty: &Ty) -> Vec<Generator<'a>> {
        self.turns += 1;
        let scope = &mut self.evaluation.scope;
        let parent = scope.bound.clone();
        let mut all = Vec::new();
        for child in &scope.context.system[self.machine][group].machines {
            let Some((key, yields)) = self.yields.and_then(|known| known.get(child)) else {
                let unknown = scope.unknown(ty);
                all.extend(scope.generators(&unknown));
                continue;
            };
            let types: Vec<&Ty> = key.iter().map(|variable| &variable.ty).collect();
            let mut chosen = |name: String, ty: &Ty| {
                let name = format!("{name} of machine {}", child.index());
                Term::apply(scope.context.operation(&name, &types, ty), names(key))
            };
            let mut is_mine = vec![
                chosen("parent".to_owned(), &Ty::Int).equals(&Term::new(self.machine.index())),
                chosen("turn".to_owned(), &Ty::Int).equals(&Term::int(self.turns)),
            ];
            for (at, part) in parent.iter().enumerate() {
                is_mine.push(chosen(format!("parent key {at}"), &part.ty).equals(&part.name));
            }
            let is_mine = Term::all(is_mine);
            all.extend(yields.iter().map(|generator| Generator {
                guard: is_mine.and(&generator.guard),
                ..generator.clone()
            }));
        }
        all
    }

    /// Spawns an instance if the placement of its machine holds.
    fn spawn(&mut self, guard: &Term, machine: MachineId, args: &'a [Expr]) {
        let values: Vec<Value<'a>> = args.iter().map(|arg| self.evaluation.expr(arg)).collect();
        let arguments = values.iter().map(|value| self.evaluation.scope.term(value)).collect();
        let variables = self.variables();
        let process = Process::new(&self.evaluation.process().loc, Term::new(true), values);
        let Scope { context, bound } = &mut self.evaluation.scope;
        // A loop over a group visits each location once only if the group has no duplicates.
        context.has_counted |= variables.iter().any(|variable| variable.ty == Ty::Loc);
        let placement = &context.system[machine].placement;
        let scope = Scope { context, bound: bound.clone() };
        let guard = guard.and(&Evaluation::new(scope, Some(process)).term(placement));
        let Self { is_once, .. } = *self;
        self.effects.spawns.push(Spawn { variables, guard, machine, arguments, is_once });
    }

    /// Sends a message whose kind is computed.
    fn perform(&mut self, guard: &Term, to: &Value<'a>, message: &Value<'a>, span: Span) {
        let whole = self.evaluation.scope.term(message);
        let declared = self.evaluation.scope.context.system.messages.iter().zip(0..);
        let is_observation = |header: &Header| {
            header.literal().is_some_and(|tokens| tokens.iter().any(|token| token == HEADER))
        };
        for (kind, id) in declared.filter(|(kind, _)| !is_observation(&kind.header)) {
            match self.evaluation.scope.context.message(MessageId(id)) {
                Some(constructor) => {
                    let body = Value::term(&kind.ty, constructor.field(0, &whole));
                    self.send(&guard.and(&constructor.test(&whole)), MessageId(id), to, &body);
                }
                None => self.effects.sends.unknown = Some(span),
            }
        }
    }

    fn send(&mut self, guard: &Term, message: MessageId, to: &Value<'a>, body: &Value<'a>) {
        let variables = self.variables();
        let scope = &mut self.evaluation.scope;
        self.effects.sends.known.push(Send {
            variables,
            guard: guard.clone(),
            message,
            to: scope.term(to),
            body: scope.term(body),
            is_once: self.is_once,
        });
    }
}
