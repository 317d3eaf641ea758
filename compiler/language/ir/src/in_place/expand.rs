//! Turns an expression into the statements that bring its value to a destination.
//!
//! The operands of these statements read only snapshots, so the order of the writes does not affect
//! them. Each write of a part follows an assignment of the earlier version, which `coalesce`
//! removes if the place holds that version already.

use std::collections::BTreeSet;

use super::body::{
    Binding, Body, Edited, Program, as_assignment, as_emission, assignment_stmt, emission_stmt,
    expect_place, fresh_local, let_stmt, write_stmt,
};
use super::origins::threaded_state_param;
use super::partial::{add_key_replacements, rewrite_partial_assignments};
use crate::expr::{Binary, Expr, ExprKind, Fold, FoldKind, Pat, Primitive, Unary};
use crate::lookup::{Lookup, substitute_arguments};
use crate::place::{Place, Root, entry_keys};
use crate::recursion::TailCalls;
use crate::simplify::ANONYMOUS;
use crate::simplify::handlers::send_or_perform_stmt;
use crate::system::{
    FunctionId, InPlace, Procedure, ProcedureId, Resident, Stmt, StmtKind, Target,
};
use crate::{moves, visit};

/// Where a computed value goes.
#[derive(Clone, Copy)]
pub(super) enum Destination<'e> {
    /// The value is assigned to this place.
    Place(&'e Expr),
    /// The value is a bag of instructions, which are sent.
    Sent,
    /// The value is a step, a pair of a state and instructions. The state is assigned to this
    /// place, and the instructions are sent.
    Step(&'e Expr),
    /// The value initialises this declared local.
    Local(&'e Expr),
    /// The value is a tuple, whose components have these destinations.
    Components(&'e [Destination<'e>]),
}

impl<'e> Destination<'e> {
    /// Returns the place that is assigned, if the destination is a place or a step.
    pub fn assigned_place(self) -> Option<&'e Expr> {
        match self {
            Self::Place(place) | Self::Step(place) => Some(place),
            Self::Sent | Self::Local(_) | Self::Components(_) => None,
        }
    }
}

impl Body<'_, '_> {
    /// Runs the steps of the in-place transformation on `block`, from the expansion of its
    /// assignments and emissions to the reordering of last reads.
    pub fn transform_block(&mut self, mut block: Vec<Stmt>) -> Vec<Stmt> {
        self.origins.record_block(&block);
        self.expand_block(&mut block);
        self.coalesce_definitions(&mut block);
        self.introduce_narrowings(&mut block);
        self.divide_tuple_assignments(&mut block);
        self.remove_snapshots(&mut block);
        rewrite_partial_assignments(self.program.system, &mut block);
        add_key_replacements(self.program, &mut block);
        self.order_consuming_reads_last(&mut block);
        block
    }

    /// Expands each assignment and emission in `block` into smaller writes and sends, where
    /// possible.
    fn expand_block(&mut self, block: &mut Vec<Stmt>) {
        for mut stmt in std::mem::take(block) {
            let expanded = match (as_assignment(&stmt), as_emission(&stmt)) {
                (Some((place, value)), _) => self.expand_in_place(Destination::Place(place), value),
                (_, Some(bag)) => self.expand_in_place(Destination::Sent, bag),
                _ => None,
            };
            block.extend(expanded.unwrap_or_else(|| {
                for inner in visit::blocks_mut(&mut stmt) {
                    self.expand_block(inner);
                }
                vec![stmt]
            }));
        }
    }

    /// Returns the statements that store or send `value` as `to` says, in place if possible.
    fn deliver_value(&mut self, to: Destination<'_>, value: &Expr) -> Vec<Stmt> {
        self.expand_in_place(to, value).unwrap_or_else(|| self.deliver_by_copy(to, value))
    }

    /// Returns the statements that build all of `value`, and then store or send it as `to` says.
    fn deliver_by_copy(&mut self, to: Destination<'_>, value: &Expr) -> Vec<Stmt> {
        match to {
            Destination::Place(place) => vec![assignment_stmt(place, value.clone())],
            Destination::Sent => vec![emission_stmt(&mut self.locals, value.clone())],
            Destination::Local(local) => {
                let change = InPlace::Initialise { local: local.clone(), value: value.clone() };
                vec![Stmt { kind: StmtKind::InPlace(change), span: value.span }]
            }
            Destination::Step(place) => {
                self.copy_components(&[Destination::Place(place), Destination::Sent], value)
            }
            Destination::Components(destinations) => self.copy_components(destinations, value),
        }
    }

    /// Returns the statements that build `tuple`, and then deliver each component to its entry of
    /// `destinations`.
    pub fn copy_components(&mut self, destinations: &[Destination<'_>], tuple: &Expr) -> Vec<Stmt> {
        let mut pats = Vec::new();
        let mut uses = Vec::new();
        for (to, ty) in destinations.iter().zip(tuple.ty.parts()) {
            let part = fresh_local(&mut self.locals, ANONYMOUS.into(), ty);
            pats.push(Pat::Local(part));
            uses.extend(
                self.deliver_by_copy(
                    *to,
                    &Expr::new(ExprKind::Local(part), ty.clone(), tuple.span),
                ),
            );
        }
        [vec![let_stmt(Pat::Tuple(pats), tuple.clone())], uses].concat()
    }

    /// Returns statements that deliver `value` to `to` without building it as a whole, or `None` if
    /// that is not possible. For example, `p := if c then a else b` becomes
    /// `if c { p := a } else { p := b }`.
    pub fn expand_in_place(&mut self, to: Destination<'_>, value: &Expr) -> Option<Vec<Stmt>> {
        if let Destination::Place(place) = to
            && !self.origins.may_be_version_of(value, place)
        {
            return None;
        }
        let kind = match (&value.kind, to) {
            (_, Destination::Local(_)) => return None,
            (ExprKind::Let(pat, part, body), _) => {
                let first = let_stmt(pat.clone(), (**part).clone());
                return Some([vec![first], self.deliver_value(to, body)].concat());
            }
            (ExprKind::If(condition, yes, no), _) => StmtKind::If(
                (**condition).clone(),
                self.deliver_value(to, yes),
                self.deliver_value(to, no),
            ),
            (ExprKind::Case(matched, arms), _) => {
                let arms =
                    arms.iter().map(|(shape, arm)| (shape.clone(), self.deliver_value(to, arm)));
                StmtKind::Case((**matched).clone(), arms.collect())
            }
            (ExprKind::Tuple(parts), Destination::Components(destinations)) => {
                let pairs = destinations.iter().zip(parts);
                return Some(pairs.flat_map(|(to, part)| self.deliver_value(*to, part)).collect());
            }
            (_, Destination::Components(_)) => return None,
            (ExprKind::Invoke(id, args), _) => return self.expand_call(to, *id, args, value),
            (ExprKind::Fold(fold), _) if self.is_map_filter(fold) => return None,
            (ExprKind::Fold(fold), _) => return self.expand_fold(to, fold),
            (ExprKind::Tuple(parts), Destination::Step(place))
                if let [state, sent] = &parts[..] =>
            {
                let state = self.deliver_value(Destination::Place(place), state);
                return Some([state, self.deliver_value(Destination::Sent, sent)].concat());
            }
            (_, Destination::Step(_)) => return None,
            (_, Destination::Place(place)) => return self.expand_update(place, value),
            (_, Destination::Sent) => return self.expand_sends(value),
        };
        Some(vec![Stmt { kind, span: value.span }])
    }

    /// Returns the writes that turn `place` into `value`, if `value` is a record, a constructor
    /// application or an edit of a collection. For example, `p := x . xs` becomes `p := xs` and a
    /// prepend of `x` to `p`.
    fn expand_update(&mut self, place: &Expr, value: &Expr) -> Option<Vec<Stmt>> {
        if let ExprKind::Tuple(_) = value.kind {
            let has_places = value.ty.field_names().is_some() || value.ty.is_large_tuple();
            return if has_places { self.update_record(place, value) } else { None };
        }
        if let Some((number, payload)) = self.program.system.as_constructor_application(value) {
            let part = place.clone().select_payload(number, &payload.ty);
            let is_reached = self.program.can_update_part_in_place(&place.ty, &part.ty);
            return is_reached.then(|| self.deliver_value(Destination::Place(&part), payload));
        }
        let Edited { earlier, edit, operands } = Edited::from_value(self.program, value)?;
        let mut stmts = self.deliver_value(Destination::Place(place), &earlier);
        match &operands[..] {
            [key, new]
                if self.program.can_update_part_in_place(&place.ty, &new.ty)
                    && self.program.is_repeatable_key(key) =>
            {
                let entry = place.clone().select_entry(key.clone(), &new.ty);
                stmts.extend(self.deliver_value(Destination::Place(&entry), new));
            }
            _ => stmts.push(write_stmt(place, edit, operands)),
        }
        Some(stmts)
    }

    /// Returns the writes that turn `place` into `record`. They first assign the earlier record
    /// that supplies most fields, and then the fields that differ from it.
    fn update_record(&mut self, place: &Expr, record: &Expr) -> Option<Vec<Stmt>> {
        let parts = visit::parts(record);
        let free = moves::free_locals(record);
        let mut sources: Vec<&Expr> = Vec::new();
        for (part, at) in parts.iter().zip(0..) {
            visit::each_subexpr(part, &mut |inner| sources.extend(record_of_field_read(inner, at)));
        }
        sources.retain(|source| {
            let local = Place::from_expr(source).and_then(|source| source.root_local());
            source.ty == record.ty
                && local.is_some_and(|local| free.contains(&local))
                && self.origins.may_be_version_of(source, place)
        });
        let count = |source: &&&Expr| sources.iter().filter(|other| other.is_same(source)).count();
        let base = sources.iter().max_by_key(count).copied();
        // Only the assignment of a whole record creates a partial place.
        if base.is_none() && matches!(place.kind, ExprKind::Unary(Unary::Payload(_), _)) {
            return None;
        }
        let mut stmts = Vec::from_iter(base.map(|base| assignment_stmt(place, base.clone())));
        for (part, at) in parts.into_iter().zip(0..) {
            if !base
                .zip(record_of_field_read(part, at))
                .is_some_and(|(base, source)| base.is_same(source))
            {
                let field = place.clone().select_field(at as usize);
                stmts.extend(self.deliver_value(Destination::Place(&field), part));
            }
        }
        Some(stmts)
    }

    /// Returns the statements that send the instructions in `bag` without building it, if its form
    /// allows that. For example, `a ++ b` becomes the sends of `a` and then those of `b`.
    fn expand_sends(&mut self, bag: &Expr) -> Option<Vec<Stmt>> {
        let mut send = |bag: &Expr| self.deliver_value(Destination::Sent, bag);
        Some(match &bag.kind {
            ExprKind::Bag(parts) | ExprKind::List(parts) => {
                parts.iter().map(send_or_perform_stmt).collect()
            }
            ExprKind::Unary(Unary::ToBag | Unary::ToList, inner) => send(inner),
            ExprKind::Binary(Binary::Append, first, second) => [send(first), send(second)].concat(),
            ExprKind::Binary(Binary::Cons, first, rest) => {
                [vec![send_or_perform_stmt(first)], send(rest)].concat()
            }
            ExprKind::Each(pat, list, body) => {
                let kind = StmtKind::For(pat.clone(), (**list).clone(), send(body));
                let each = Stmt { kind, span: bag.span };
                if as_emission(&each).is_some() { send(list) } else { vec![each] }
            }
            _ => return None,
        })
    }

    /// Returns whether `fold` removes entries from the map that it iterates over. Engines do such a
    /// fold in one operation.
    fn is_map_filter(&self, fold: &Fold) -> bool {
        let removes = |it: &&Expr| matches!(it.kind, ExprKind::Primitive(Primitive::MapRemove, _));
        visit::parts(fold.list.without_conversions()).iter().any(|map| map.is_same(&fold.start))
            && fold.step.tail_expressions().iter().any(removes)
            && !self.program.summaries.may_fault(&fold.step)
    }

    /// Turns a forward `fold` into a loop that keeps the fold's state in the place of `to`. If the
    /// fold also accumulates instructions, each iteration must only append to them.
    fn expand_fold(&mut self, to: Destination<'_>, fold: &Fold) -> Option<Vec<Stmt>> {
        let (state, sent) = match (fold.kind, to, &fold.state) {
            (FoldKind::Forward, Destination::Place(_), state @ Pat::Local(_)) => (state, None),
            (FoldKind::Forward, Destination::Step(_), Pat::Tuple(pats))
                if let [state @ Pat::Local(_), Pat::Local(sent)] = &pats[..] =>
            {
                (state, Some(*sent))
            }
            _ => return None,
        };
        let mut body = vec![let_stmt(state.clone(), to.assigned_place()?.clone())];
        body.extend(self.deliver_value(to, &fold.step));
        if let Some(sent) = sent {
            body = self.without_emission(body, sent)?;
        }
        let mut stmts = self.deliver_value(to, &fold.start);
        let kind = StmtKind::For(fold.element.clone(), fold.list.clone(), body);
        stmts.push(Stmt { kind, span: fold.step.span });
        Some(stmts)
    }

    /// Turns the call of the function `id` into a run of its procedure. Returns `None` for a
    /// function with tail calls, which is a loop, and for a lookup function.
    fn expand_call(
        &mut self,
        to: Destination<'_>,
        id: FunctionId,
        args: &[Expr],
        call: &Expr,
    ) -> Option<Vec<Stmt>> {
        let function = &self.program.system[id];
        if TailCalls::of_function(id, function).may_end_in_tail_call(&function.body)
            || Lookup::from_function(function).is_some()
        {
            return None;
        }
        let mut args = args.to_vec();
        let mut stmts = Vec::new();
        let mut target = None;
        if let Some(changed) = to.assigned_place() {
            let param = threaded_state_param(function)?;
            let earlier = std::mem::replace(args.get_mut(param.index())?, changed.clone());
            stmts = self.deliver_value(Destination::Place(changed), &earlier);
            let resident = self.program.find_resident_param(id);
            if let Some(resident) = &resident {
                stmts.extend(self.store_resident(resident, &mut args));
            }
            let changed = expect_place(changed);
            let home = self.home.as_ref().map(|home| home.join(&changed.path)).unwrap_or(changed);
            let writes = BTreeSet::from([Root::Local(param).into()]);
            target = Some(Target { param, home, writes, resident });
        }
        let run = InPlace::Run(self.program.find_or_add_procedure(id, target), args);
        stmts.push(Stmt { kind: StmtKind::InPlace(run), span: call.span });
        Some(stmts)
    }

    /// Returns the statements that store the argument for the `resident` parameter in its place,
    /// and replaces that argument in `args` by the place.
    fn store_resident(&mut self, resident: &Resident, args: &mut [Expr]) -> Vec<Stmt> {
        let mut stmts = Vec::new();
        for param in entry_keys(&resident.place).into_iter().flat_map(moves::free_locals) {
            if let Some(key) =
                args.get_mut(param.index()).filter(|it| !self.program.is_repeatable_key(it))
            {
                let binding = Binding::new(&mut self.locals, "key".into(), key.clone());
                *key = binding.read;
                stmts.push(binding.definition);
            }
        }
        let mut place = resident.place.clone();
        substitute_arguments(&mut place, args);
        let arg = args.get_mut(resident.param.index()).expect("a call has all its arguments");
        stmts.extend(self.deliver_value(Destination::Place(&place), arg));
        *arg = place;
        stmts
    }
}

impl Program<'_> {
    /// Returns the procedure that runs the function `id` on `target`, and generates it if
    /// necessary. On entry, `target` counts as written as a whole; for a function that is not
    /// recursive, this is narrowed to the actual writes.
    fn find_or_add_procedure(&mut self, id: FunctionId, mut target: Option<Target>) -> ProcedureId {
        let home_of = |target: &Option<Target>| target.as_ref().map(|target| target.home.clone());
        let home = home_of(&target);
        let is_it = |known: &Procedure| known.function == id && home_of(&known.target) == home;
        if let Some(index) = self.procedures.iter().position(is_it) {
            return ProcedureId(index as u32);
        }
        let index = self.procedures.len();
        self.procedures.push(Procedure {
            function: id,
            target: target.clone(),
            locals: Vec::new(),
            body: Vec::new(),
        });
        let function = &self.system[id];
        let mut body = Body::new(self, function.locals.clone(), home);
        let mut result = function.body.clone();
        let block = match &target {
            None => body.deliver_by_copy(Destination::Sent, &result),
            Some(Target { param, resident, .. }) => {
                let step = function.body.ty.state_of_step();
                let ty = step.unwrap_or(&function.body.ty).clone();
                let changed = Expr::new(ExprKind::Local(*param), ty, function.span);
                let resident = resident.iter().map(|it| (it.param, &it.place));
                let mut snapshots = Vec::new();
                for (param, place) in resident.chain([(*param, &changed)]) {
                    let snapshot = body.take_snapshot(place);
                    visit::each_subexpr_mut(&mut result, &mut |part| {
                        if part.kind == ExprKind::Local(param) {
                            part.kind = snapshot.read.kind.clone();
                        }
                    });
                    snapshots.push(snapshot.definition);
                }
                let to = if step.is_some() { Destination::Step } else { Destination::Place };
                [snapshots, body.deliver_by_copy(to(&changed), &result)].concat()
            }
        };
        let block = body.transform_block(block);
        let locals = body.locals;
        if let Some(target) = &mut target
            && !self.recursion.may_recurse(id)
        {
            target.writes = self.written_places(&block);
        }
        let procedure = self.procedures.get_mut(index).expect("it was just added");
        *procedure = Procedure { function: id, target, locals, body: block };
        ProcedureId(index as u32)
    }

    /// Returns the places that `block` writes. A caller does not know the keys, so a write inside a
    /// map entry counts as a write of the whole map.
    fn written_places(&self, block: &[Stmt]) -> BTreeSet<Place> {
        let mut writes = Vec::new();
        visit::each_stmt(block, &mut |stmt| {
            if let StmtKind::InPlace(change) = &stmt.kind {
                writes.extend(change.written_places(&self.procedures));
            }
        });
        writes
            .iter()
            .map(|place| place.enclosing_maps().next().unwrap_or_else(|| place.clone()))
            .collect()
    }
}

/// If `expr` is `r.f` and `f` is field `at`, returns `r`.
fn record_of_field_read(expr: &Expr, at: u32) -> Option<&Expr> {
    match &expr.kind {
        ExprKind::Unary(Unary::Field(field), record) if *field == at => Some(record),
        _ => None,
    }
}
