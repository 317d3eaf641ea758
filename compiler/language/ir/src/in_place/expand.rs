//! Turns an expression into the statements that bring its value to a destination.
//!
//! The operands of these statements read only snapshots, so the order of the writes does not matter
//! to them. Each write of a part follows an assignment of the earlier version, which `coalesce`
//! removes if the place has that version already.

use std::collections::BTreeSet;

use super::body::{
    Binding, Body, Edited, Program, as_assignment, as_emission, assignment, definition, emission,
    fresh, place, write,
};
use super::origins::threaded;
use super::partial::{replace_keys, write_containers};
use crate::expr::{Binary, Expr, ExprKind, Fold, FoldKind, Pat, Primitive, Unary};
use crate::lookup::{Lookup, instantiate};
use crate::place::{Place, Root, keys};
use crate::recursion::TailCalls;
use crate::simplify::ANONYMOUS;
use crate::simplify::handlers::sending;
use crate::system::{
    FunctionId, InPlace, Procedure, ProcedureId, Resident, Stmt, StmtKind, Target,
};
use crate::{moves, visit};

/// The use of a value.
#[derive(Clone, Copy)]
pub(super) enum Destination<'e> {
    /// It is assigned to this place.
    Place(&'e Expr),
    /// It is a bag of instructions, which are sent.
    Sent,
    /// It is a step: its state is assigned to this place, and its instructions are sent.
    Step(&'e Expr),
    /// It initialises this declared local.
    Local(&'e Expr),
    /// It is a tuple, whose components have these destinations.
    Components(&'e [Destination<'e>]),
}

impl<'e> Destination<'e> {
    pub fn place(self) -> Option<&'e Expr> {
        match self {
            Self::Place(place) | Self::Step(place) => Some(place),
            Self::Sent | Self::Local(_) | Self::Components(_) => None,
        }
    }
}

impl Body<'_, '_> {
    /// Transforms a block whose assignments and emissions are not expanded yet.
    pub fn transform(&mut self, mut block: Vec<Stmt>) -> Vec<Stmt> {
        self.origins.learn(&block);
        self.expand_block(&mut block);
        self.coalesce(&mut block);
        self.narrow(&mut block);
        self.divide_tuple_assignments(&mut block);
        self.remove_snapshots(&mut block);
        write_containers(self.program.system, &mut block);
        replace_keys(self.program, &mut block);
        self.move_last(&mut block);
        block
    }

    fn expand_block(&mut self, block: &mut Vec<Stmt>) {
        for mut stmt in std::mem::take(block) {
            let expanded = match (as_assignment(&stmt), as_emission(&stmt)) {
                (Some((place, value)), _) => self.expand(Destination::Place(place), value),
                (_, Some(bag)) => self.expand(Destination::Sent, bag),
                _ => None,
            };
            block.extend(expanded.unwrap_or_else(|| {
                visit::blocks_mut(&mut stmt).into_iter().for_each(|inner| self.expand_block(inner));
                vec![stmt]
            }));
        }
    }

    /// The statements that bring a value to a destination, in place if possible.
    fn deliver(&mut self, to: Destination<'_>, value: &Expr) -> Vec<Stmt> {
        self.expand(to, value).unwrap_or_else(|| self.copy(to, value))
    }

    /// The statements that build a value, and then bring it to a destination.
    fn copy(&mut self, to: Destination<'_>, value: &Expr) -> Vec<Stmt> {
        match to {
            Destination::Place(place) => vec![assignment(place, value.clone())],
            Destination::Sent => vec![emission(&mut self.locals, value.clone())],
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

    /// The statements that build a tuple, and then bring each component to its destination.
    pub fn copy_components(&mut self, destinations: &[Destination<'_>], tuple: &Expr) -> Vec<Stmt> {
        let mut pats = Vec::new();
        let mut uses = Vec::new();
        for (to, ty) in destinations.iter().zip(tuple.ty.parts()) {
            let part = fresh(&mut self.locals, ANONYMOUS.into(), ty);
            pats.push(Pat::Local(part));
            uses.extend(self.copy(*to, &Expr::new(ExprKind::Local(part), ty.clone(), tuple.span)));
        }
        [vec![definition(Pat::Tuple(pats), tuple.clone())], uses].concat()
    }

    /// The statements that bring a value to a destination without building it, if there are some.
    pub fn expand(&mut self, to: Destination<'_>, value: &Expr) -> Option<Vec<Stmt>> {
        if let Destination::Place(place) = to
            && !self.origins.has(value, place)
        {
            return None;
        }
        let kind = match (&value.kind, to) {
            (_, Destination::Local(_)) => return None,
            (ExprKind::Let(pat, part, body), _) => {
                let first = definition(pat.clone(), (**part).clone());
                return Some([vec![first], self.deliver(to, body)].concat());
            }
            (ExprKind::If(condition, yes, no), _) => {
                StmtKind::If((**condition).clone(), self.deliver(to, yes), self.deliver(to, no))
            }
            (ExprKind::Case(matched, arms), _) => {
                let arms = arms.iter().map(|(shape, arm)| (shape.clone(), self.deliver(to, arm)));
                StmtKind::Case((**matched).clone(), arms.collect())
            }
            (ExprKind::Tuple(parts), Destination::Components(destinations)) => {
                let pairs = destinations.iter().zip(parts);
                return Some(pairs.flat_map(|(to, part)| self.deliver(*to, part)).collect());
            }
            (_, Destination::Components(_)) => return None,
            (ExprKind::Invoke(id, args), _) => return self.call(to, *id, args, value),
            (ExprKind::Fold(fold), _) if self.is_filter(fold) => return None,
            (ExprKind::Fold(fold), _) => return self.fold(to, fold),
            (ExprKind::Tuple(parts), Destination::Step(place))
                if let [state, sent] = &parts[..] =>
            {
                let state = self.deliver(Destination::Place(place), state);
                return Some([state, self.deliver(Destination::Sent, sent)].concat());
            }
            (_, Destination::Step(_)) => return None,
            (_, Destination::Place(place)) => return self.update(place, value),
            (_, Destination::Sent) => return self.send(value),
        };
        Some(vec![Stmt { kind, span: value.span }])
    }

    fn update(&mut self, place: &Expr, value: &Expr) -> Option<Vec<Stmt>> {
        if let ExprKind::Tuple(_) = value.kind {
            let has_places = value.ty.fields().is_some() || value.ty.is_large_tuple();
            return if has_places { self.update_record(place, value) } else { None };
        }
        if let Some((number, payload)) = self.program.system.construction(value) {
            let part = place.clone().payload(number, &payload.ty);
            let is_reached = self.program.reaches(&place.ty, &part.ty);
            return is_reached.then(|| self.deliver(Destination::Place(&part), payload));
        }
        let Edited { earlier, edit, operands } = Edited::of(self.program, value)?;
        let mut stmts = self.deliver(Destination::Place(place), &earlier);
        match &operands[..] {
            [key, new] if self.program.reaches(&place.ty, &new.ty) && self.program.is_key(key) => {
                let entry = place.clone().entry(key.clone(), &new.ty);
                stmts.extend(self.deliver(Destination::Place(&entry), new));
            }
            _ => stmts.push(write(place, edit, operands)),
        }
        Some(stmts)
    }

    /// Assigns the earlier version from which most fields come, and then the other fields.
    fn update_record(&mut self, place: &Expr, record: &Expr) -> Option<Vec<Stmt>> {
        let parts = visit::parts(record);
        let free = moves::free(record);
        let mut sources: Vec<&Expr> = Vec::new();
        for (part, at) in parts.iter().zip(0..) {
            visit::each(part, &mut |inner| sources.extend(record_of(inner, at)));
        }
        sources.retain(|source| {
            let local = Place::of(source).and_then(|source| source.local());
            source.ty == record.ty
                && local.is_some_and(|local| free.contains(&local))
                && self.origins.has(source, place)
        });
        let count = |source: &&&Expr| sources.iter().filter(|other| other.is_same(source)).count();
        let base = sources.iter().max_by_key(count).copied();
        // Only the assignment of a whole record creates a partial place.
        if base.is_none() && matches!(place.kind, ExprKind::Unary(Unary::Payload(_), _)) {
            return None;
        }
        let mut stmts = Vec::from_iter(base.map(|base| assignment(place, base.clone())));
        for (part, at) in parts.into_iter().zip(0..) {
            if !base.zip(record_of(part, at)).is_some_and(|(base, source)| base.is_same(source)) {
                let field = place.clone().field(at as usize);
                stmts.extend(self.deliver(Destination::Place(&field), part));
            }
        }
        Some(stmts)
    }

    fn send(&mut self, bag: &Expr) -> Option<Vec<Stmt>> {
        let mut send = |bag: &Expr| self.deliver(Destination::Sent, bag);
        Some(match &bag.kind {
            ExprKind::Bag(parts) | ExprKind::List(parts) => parts.iter().map(sending).collect(),
            ExprKind::Unary(Unary::ToBag | Unary::ToList, inner) => send(inner),
            ExprKind::Binary(Binary::Append, first, second) => [send(first), send(second)].concat(),
            ExprKind::Binary(Binary::Cons, first, rest) => {
                [vec![sending(first)], send(rest)].concat()
            }
            ExprKind::Each(pat, list, body) => {
                let kind = StmtKind::For(pat.clone(), (**list).clone(), send(body));
                let each = Stmt { kind, span: bag.span };
                if as_emission(&each).is_some() { send(list) } else { vec![each] }
            }
            _ => return None,
        })
    }

    /// Whether a fold removes entries from the map over which it goes, which engines do in one
    /// step.
    fn is_filter(&self, fold: &Fold) -> bool {
        let removes = |it: &&Expr| matches!(it.kind, ExprKind::Primitive(Primitive::MapRemove, _));
        visit::parts(fold.list.bare()).iter().any(|map| map.is_same(&fold.start))
            && fold.step.results().iter().any(removes)
            && !self.program.summaries.may_fault(&fold.step)
    }

    /// A loop that keeps the state of a fold in the destination. The step of a fold over steps must
    /// only add to the instructions so far.
    fn fold(&mut self, to: Destination<'_>, fold: &Fold) -> Option<Vec<Stmt>> {
        let (state, sent) = match (fold.kind, to, &fold.state) {
            (FoldKind::Forward, Destination::Place(_), state @ Pat::Local(_)) => (state, None),
            (FoldKind::Forward, Destination::Step(_), Pat::Tuple(pats))
                if let [state @ Pat::Local(_), Pat::Local(sent)] = &pats[..] =>
            {
                (state, Some(*sent))
            }
            _ => return None,
        };
        let mut body = vec![definition(state.clone(), to.place()?.clone())];
        body.extend(self.deliver(to, &fold.step));
        if let Some(sent) = sent {
            body = self.without_emission(body, sent)?;
        }
        let mut stmts = self.deliver(to, &fold.start);
        let kind = StmtKind::For(fold.element.clone(), fold.list.clone(), body);
        stmts.push(Stmt { kind, span: fold.step.span });
        Some(stmts)
    }

    /// The run of a function's procedure. A function with tail calls has none: it is a loop. A
    /// lookup has none either.
    fn call(
        &mut self,
        to: Destination<'_>,
        id: FunctionId,
        args: &[Expr],
        call: &Expr,
    ) -> Option<Vec<Stmt>> {
        let function = &self.program.system[id];
        if TailCalls::of(id, function).may_end(&function.body)
            || Lookup::of_function(function).is_some()
        {
            return None;
        }
        let mut args = args.to_vec();
        let mut stmts = Vec::new();
        let mut target = None;
        if let Some(changed) = to.place() {
            let param = threaded(function)?;
            let earlier = std::mem::replace(args.get_mut(param.index())?, changed.clone());
            stmts = self.deliver(Destination::Place(changed), &earlier);
            let resident = self.program.resident(id);
            if let Some(resident) = &resident {
                stmts.extend(self.store_resident(resident, &mut args));
            }
            let changed = place(changed);
            let home = self.home.as_ref().map(|home| home.join(&changed.path)).unwrap_or(changed);
            let writes = BTreeSet::from([Root::Local(param).into()]);
            target = Some(Target { param, home, writes, resident });
        }
        let run = InPlace::Run(self.program.procedure(id, target), args);
        stmts.push(Stmt { kind: StmtKind::InPlace(run), span: call.span });
        Some(stmts)
    }

    /// Brings the argument of a resident parameter to its place, which becomes the argument.
    fn store_resident(&mut self, resident: &Resident, args: &mut [Expr]) -> Vec<Stmt> {
        let mut stmts = Vec::new();
        for param in keys(&resident.place).into_iter().flat_map(moves::free) {
            if let Some(key) = args.get_mut(param.index()).filter(|it| !self.program.is_key(it)) {
                let binding = Binding::new(&mut self.locals, "key".into(), key.clone());
                *key = binding.read;
                stmts.push(binding.definition);
            }
        }
        let mut place = resident.place.clone();
        instantiate(&mut place, args);
        let arg = args.get_mut(resident.param.index()).expect("a call has all its arguments");
        stmts.extend(self.deliver(Destination::Place(&place), arg));
        *arg = place;
        stmts
    }
}

impl Program<'_> {
    /// The procedure of a function for a target, which so far counts as written as a whole.
    fn procedure(&mut self, id: FunctionId, mut target: Option<Target>) -> ProcedureId {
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
            None => body.copy(Destination::Sent, &result),
            Some(Target { param, resident, .. }) => {
                let step = function.body.ty.state_of_step();
                let ty = step.unwrap_or(&function.body.ty).clone();
                let changed = Expr::new(ExprKind::Local(*param), ty, function.span);
                let resident = resident.iter().map(|it| (it.param, &it.place));
                let mut snapshots = Vec::new();
                for (param, place) in resident.chain([(*param, &changed)]) {
                    let snapshot = body.snapshot(place);
                    visit::each_mut(&mut result, &mut |part| {
                        if part.kind == ExprKind::Local(param) {
                            part.kind = snapshot.read.kind.clone();
                        }
                    });
                    snapshots.push(snapshot.definition);
                }
                let to = if step.is_some() { Destination::Step } else { Destination::Place };
                [snapshots, body.copy(to(&changed), &result)].concat()
            }
        };
        let block = body.transform(block);
        let locals = body.locals;
        if let Some(target) = &mut target
            && !self.recursion.recurs(id)
        {
            target.writes = self.writes(&block);
        }
        let procedure = self.procedures.get_mut(index).expect("it was just added");
        *procedure = Procedure { function: id, target, locals, body: block };
        ProcedureId(index as u32)
    }

    /// The places that a block writes. A caller does not know the keys, so a write in an entry
    /// counts for its whole map.
    fn writes(&self, block: &[Stmt]) -> BTreeSet<Place> {
        let mut writes = Vec::new();
        visit::each_stmt(block, &mut |stmt| {
            if let StmtKind::InPlace(change) = &stmt.kind {
                writes.extend(change.writes(&self.procedures));
            }
        });
        writes.iter().map(|place| place.maps().next().unwrap_or_else(|| place.clone())).collect()
    }
}

/// The record of which an expression is the field with this number.
fn record_of(expr: &Expr, at: u32) -> Option<&Expr> {
    match &expr.kind {
        ExprKind::Unary(Unary::Field(field), record) if *field == at => Some(record),
        _ => None,
    }
}
