//! Executes an action of the IR on symbolic values, along all its paths at once.

use std::collections::{BTreeMap, BTreeSet};

use evc_base::Span;
use evc_ir::{Action, Expr, GroupId, Header, MachineId, MessageId, Stmt, StmtKind, Ty, VarId};
use evc_lower::observe::HEADER;

use crate::logic::term::{Term, Variable, variable_names};
use crate::logic::value::{Form, Generator, Scope, Value};
use crate::symbolic::effects::{Effects, Send, Spawn, Yields};
use crate::symbolic::evaluation::{Evaluation, Process};

/// Symbolically executes `action` of `machine` on `body`, the body of its message if it has one,
/// and returns the effects. The next state is stored in the process of `evaluation`. If `yields` is
/// `None`, spawned machines may send and yield anything.
pub(crate) fn execute_action<'a>(
    evaluation: &mut Evaluation<'_, 'a>,
    machine: MachineId,
    action: &'a Action,
    body: Option<Value<'a>>,
    yields: Option<&Yields<'a>>,
) -> Effects<'a> {
    if let Some(body) = body {
        evaluation.bind_pattern(&action.pattern, body);
    }
    let guard =
        action.guard.as_ref().map_or(Term::new(true), |guard| evaluation.eval_to_term(guard));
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
    let updates = execution.execute_branch(&action.body, &guard);
    execution.merge_branches(&[(guard, updates)], &Updates::new());
    execution.effects
}

/// The values that statements have assigned to state variables.
type Updates<'a> = BTreeMap<VarId, Value<'a>>;

struct Execution<'e, 's, 'a> {
    evaluation: &'e mut Evaluation<'s, 'a>,
    machine: MachineId,
    action: &'a Action,
    yields: Option<&'e Yields<'a>>,
    /// The number of variables that are bound outside of the action.
    outer: usize,
    /// Whether the enclosing loops reach the current statement only once for each value of their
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
    fn execute_block(&mut self, stmts: &'a [Stmt], guard: &Term) {
        let scope = &mut self.evaluation.scope;
        let guard = scope.context.name_if_large(&scope.bound, &Ty::Bool, guard.clone());
        for stmt in stmts {
            self.execute_stmt(stmt, &guard);
        }
    }

    /// Executes `stmts` as one branch of a conditional, reached if `guard` holds. Returns the
    /// branch's state updates instead of applying them.
    fn execute_branch(&mut self, stmts: &'a [Stmt], guard: &Term) -> Updates<'a> {
        let state = self.evaluation.process().after.clone();
        let outer = std::mem::take(&mut self.updates);
        self.execute_block(stmts, guard);
        self.evaluation.process().after = state;
        std::mem::replace(&mut self.updates, outer)
    }

    /// Merges and applies the updates of several branches: those of the first branch in `tested`
    /// whose test holds, or else `last`.
    fn merge_branches(&mut self, tested: &[(Term, Updates<'a>)], last: &Updates<'a>) {
        let all = tested.iter().map(|(_, updates)| updates).chain([last]);
        for id in all.flat_map(Updates::keys).collect::<BTreeSet<_>>() {
            let old = self.evaluation.process().after[id.index()].clone();
            let mut value = last.get(id).unwrap_or(&old).clone();
            for (test, updates) in tested.iter().rev() {
                value = self.evaluation.scope.if_then_else(
                    test,
                    updates.get(id).unwrap_or(&old),
                    &value,
                );
            }
            self.assign_state_variable(*id, value);
        }
    }

    fn assign_state_variable(&mut self, id: VarId, value: Value<'a>) {
        assert_eq!(self.evaluation.scope.bound.len(), self.outer, "a loop sets no variable");
        self.evaluation.process().after[id.index()] = value.clone();
        self.updates.insert(id, value);
    }

    /// Returns the variables of the loops that enclose the current statement.
    fn loop_variables(&self) -> Vec<Variable> {
        self.evaluation.scope.bound[self.outer..].to_vec()
    }

    #[deny(clippy::wildcard_enum_match_arm)]
    fn execute_stmt(&mut self, stmt: &'a Stmt, guard: &Term) {
        let evaluation = &mut *self.evaluation;
        match &stmt.kind {
            StmtKind::Let(pat, value) => {
                let value = evaluation.eval_expr(value);
                evaluation.bind_pattern(pat, value);
            }
            StmtKind::If(condition, yes, no) => {
                let condition = evaluation.eval_to_term(condition);
                let yes = self.execute_branch(yes, &guard.and(&condition));
                let no = self.execute_branch(no, &guard.and(&condition.not()));
                self.merge_branches(&[(condition, yes)], &no);
            }
            StmtKind::Case(value, arms) => {
                let value = Value::from_term(&value.ty, evaluation.eval_to_term(value));
                let mut tested = Vec::new();
                for (shape, body) in arms {
                    let types = self.evaluation.shape_argument_types(shape, &value.ty);
                    let test = self.evaluation.match_shape(shape, &value, &types);
                    let updates = self.execute_branch(body, &guard.and(&test));
                    tested.push((test, updates));
                }
                let (_, last) = tested.pop().expect("each type has a shape");
                self.merge_branches(&tested, &last);
            }
            StmtKind::For(pat, source, body) => {
                let source = evaluation.eval_expr(source);
                for Generator { variables, guard: has, element, is_once } in
                    evaluation.scope.element_generators(&source)
                {
                    let outer = self.evaluation.scope.bound.len();
                    let was_once = self.is_once;
                    self.evaluation.scope.bound.extend(variables);
                    self.is_once &= is_once;
                    self.evaluation.bind_pattern(pat, element);
                    self.execute_block(body, &guard.and(&has));
                    self.evaluation.scope.bound.truncate(outer);
                    self.is_once = was_once;
                }
            }
            StmtKind::Set(id, value) => {
                let value = evaluation.eval_expr(value);
                self.assign_state_variable(*id, value);
            }
            StmtKind::Send { delay: _, to, message, body, signed: _ } => {
                let to = evaluation.eval_expr(to);
                let body = evaluation.eval_expr(body);
                self.record_send(guard, *message, &to, &body);
            }
            StmtKind::Perform(instruction) => {
                let instruction = evaluation.eval_expr(instruction);
                let [_, to, message] = &evaluation.scope.components(&instruction)[..] else {
                    panic!("an instruction has a delay, a destination and a message");
                };
                match &message.form {
                    Form::Message(id, body) => self.record_send(guard, *id, to, body),
                    Form::Term(_)
                    | Form::Tuple(_)
                    | Form::Elements(_)
                    | Form::Closure(..)
                    | Form::Partial(..) => self.record_computed_send(guard, to, message, stmt.span),
                }
            }
            StmtKind::Step { group, message: _, into } => {
                if self.yields.is_none() {
                    self.effects.sends.unknown = Some(stmt.span);
                }
                let passed_on = &evaluation.scope.context.system[self.machine].yields;
                if let Some(id) = into {
                    let ty = &self.action[*id].ty;
                    let form = Form::Elements(self.values_yielded_by_group(*group, ty));
                    self.evaluation.locals.insert(*id, Value { ty: ty.clone(), form });
                } else if let Some(ty) = passed_on {
                    let yielded = self.values_yielded_by_group(*group, &Ty::Bag(ty.clone().into()));
                    let reached = |generator: Generator<'a>| Generator {
                        guard: guard.and(&generator.guard),
                        ..generator
                    };
                    self.effects.yields.extend(yielded.into_iter().map(reached));
                }
            }
            StmtKind::Spawn { group: _, machine, at: _, args } => {
                self.record_spawn(guard, *machine, args)
            }
            StmtKind::Stop => self.effects.halts = self.effects.halts.or(guard),
            StmtKind::Yield(value) => {
                let element = evaluation.eval_expr(value);
                let variables = self.loop_variables();
                let Self { is_once, .. } = *self;
                self.effects.yields.push(Generator {
                    variables,
                    guard: guard.clone(),
                    element,
                    is_once,
                });
            }
            StmtKind::InPlace(change) => change.panic_unexpected(),
        }
    }

    /// Returns the generators for the bag of values that the machines of `group` yield at the
    /// current statement.
    ///
    /// The theory does not record which instance is the parent of another, nor at which statement
    /// the child takes its turn. It states only that each instance has one parent and one such
    /// statement, so no value arrives twice.
    fn values_yielded_by_group(&mut self, group: GroupId, ty: &Ty) -> Vec<Generator<'a>> {
        self.turns += 1;
        let scope = &mut self.evaluation.scope;
        let parent = scope.bound.clone();
        let mut all = Vec::new();
        for child in &scope.context.system[self.machine][group].machines {
            let Some((key, yields)) = self.yields.and_then(|known| known.get(child)) else {
                let unknown = scope.unknown_value(ty);
                all.extend(scope.element_generators(&unknown));
                continue;
            };
            let types: Vec<&Ty> = key.iter().map(|variable| &variable.ty).collect();
            let mut chosen = |name: String, ty: &Ty| {
                let name = format!("{name} of machine {}", child.index());
                Term::apply(scope.context.operation_symbol(&name, &types, ty), variable_names(key))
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

    /// Records that an instance of `machine` is spawned with `args` if `guard` and the machine's
    /// placement condition hold.
    fn record_spawn(&mut self, guard: &Term, machine: MachineId, args: &'a [Expr]) {
        let values: Vec<Value<'a>> =
            args.iter().map(|arg| self.evaluation.eval_expr(arg)).collect();
        let arguments = values.iter().map(|value| self.evaluation.scope.term_of(value)).collect();
        let variables = self.loop_variables();
        let process = Process::new(&self.evaluation.process().loc, Term::new(true), values);
        let Scope { context, bound } = &mut self.evaluation.scope;
        // A loop over a group visits each location once only if the group has no duplicates.
        context.has_counted |= variables.iter().any(|variable| variable.ty == Ty::Loc);
        let placement = &context.system[machine].placement;
        let scope = Scope { context, bound: bound.clone() };
        let guard = guard.and(&Evaluation::new(scope, Some(process)).eval_to_term(placement));
        let Self { is_once, .. } = *self;
        self.effects.spawns.push(Spawn { variables, guard, machine, arguments, is_once });
    }

    /// Records the sending of a message whose kind is computed at run time, as one guarded send for
    /// each declared kind.
    fn record_computed_send(
        &mut self,
        guard: &Term,
        to: &Value<'a>,
        message: &Value<'a>,
        span: Span,
    ) {
        let whole = self.evaluation.scope.term_of(message);
        let declared = self.evaluation.scope.context.system.messages.iter().zip(0..);
        let is_observation = |header: &Header| {
            header.literal_tokens().is_some_and(|tokens| tokens.iter().any(|token| token == HEADER))
        };
        for (kind, id) in declared.filter(|(kind, _)| !is_observation(&kind.header)) {
            match self.evaluation.scope.context.message_constructor(MessageId(id)) {
                Some(constructor) => {
                    let body = Value::from_term(&kind.ty, constructor.select_field(0, &whole));
                    self.record_send(
                        &guard.and(&constructor.test_term(&whole)),
                        MessageId(id),
                        to,
                        &body,
                    );
                }
                None => self.effects.sends.unknown = Some(span),
            }
        }
    }

    fn record_send(&mut self, guard: &Term, message: MessageId, to: &Value<'a>, body: &Value<'a>) {
        let variables = self.loop_variables();
        let scope = &mut self.evaluation.scope;
        self.effects.sends.known.push(Send {
            variables,
            guard: guard.clone(),
            message,
            to: scope.term_of(to),
            body: scope.term_of(body),
            is_once: self.is_once,
        });
    }
}
