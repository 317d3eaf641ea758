//! Folds. The theory knows the result of a fold if its list has few elements, or if the fold acts
//! as a quantifier, collects a set, changes a map key by key, or finds a majority.

use std::collections::BTreeSet;
use std::slice::from_ref;

use evc_ir::{Expr, ExprKind, Fold, FoldKind, LocalId, Pat, Primitive, Ty, visit};

use super::Evaluation;
use crate::context::{Contract, ListFold, Loop};
use crate::counting::Sets;
use crate::symbols::Description;
use crate::term::{Term, Variable, binders, names};
use crate::value::{Form, Generator, Value};

/// The parts of a formula that begins with a quantifier.
pub(super) struct Quantifier {
    is_all: bool,
    variables: Vec<Variable>,
    body: Term,
}

impl<'a> Evaluation<'_, 'a> {
    pub(super) fn fold(&mut self, whole: &Expr, fold: &'a Fold) -> Value<'a> {
        if fold.kind != FoldKind::Forward {
            return self.abstracted(whole);
        }
        let list = self.expr(&fold.list);
        let mut state = self.expr(&fold.start);
        let generators = self.scope.generators(&list);
        if generators.iter().all(|generator| generator.variables.is_empty()) {
            for Generator { guard, element, .. } in generators {
                self.bind(&fold.state, state.clone());
                self.bind(&fold.element, element);
                let next = self.expr(&fold.step);
                state = self.scope.choose(&guard, &next, &state);
            }
            return state;
        }
        let start = self.scope.term(&state);
        let known = match whole.ty {
            Ty::Bool => self.quantifier(fold, &start, &generators),
            _ => (self.collection(fold, &start, &list))
                .or_else(|| self.key_by_key(fold, &start, &generators)),
        };
        if let Some(term) = known {
            return self.scope.value(&whole.ty, term);
        }
        if let (Form::Term(list), [Generator { is_once: false, .. }]) =
            (&list.form, &generators[..])
        {
            let result = self.list_fold(whole, fold).of(&start, list);
            return self.scope.value(&whole.ty, result);
        }
        let symbol = self.abstracted_symbol(whole);
        if let [generator] = &generators[..] {
            self.propose_majority(fold, &symbol, &state, generator);
        }
        if self.scope.context.contains_conclusion_types(&whole.ty) {
            self.record_loop(fold, &symbol, start, &generators);
        }
        Value::term(&whole.ty, Term::apply(symbol, names(&self.scope.bound)))
    }

    /// A fold over a list as a function. Folds with equal steps have the same symbol, so a contract
    /// of a proof applies to the fold in the code.
    fn list_fold(&mut self, whole: &Expr, fold: &'a Fold) -> ListFold {
        let outer = self.scope.bound.clone();
        let context = &mut *self.scope.context;
        let state = context.variable("state", &whole.ty);
        let list = context.variable("list", &fold.list.ty);
        let element = context.variable("element", list.ty.element().expect("a fold has a list"));
        self.scope.bound.extend([state.clone(), element.clone()]);
        self.bind(&fold.state, Value::term(&state.ty, state.name.clone()));
        self.bind(&fold.element, Value::term(&element.ty, element.name.clone()));
        self.folds += 1;
        let next = self.term(&fold.step);
        self.folds -= 1;
        self.scope.bound.truncate(outer.len());

        let free = next.occurring(&outer);
        let mut fold = ListFold { symbol: String::new(), free, state, list, element, next };
        let variables = [fold.params(), vec![fold.element.clone()]].concat();
        let description = Description::new("fold", &[&binders(&variables), &fold.next]);
        let context = &mut *self.scope.context;
        if let Some(symbol) = context.symbols.shared(&description) {
            return ListFold { symbol, ..fold };
        }
        fold.symbol = context.skolem("fold", &fold.params(), &whole.ty);
        context.symbols.share(&description, |_| fold.symbol.clone());
        context.symbols.abstracted(&fold.symbol, whole.span);
        if context.contains_conclusion_types(&whole.ty) {
            let guard = context.member(&fold.list.ty, &fold.list.name, &fold.element.name);
            context.loops.push(Loop {
                symbol: fold.symbol.clone(),
                outer: fold.params(),
                start: fold.state.name.clone(),
                state: fold.state.clone(),
                steps: vec![(vec![fold.element.clone()], guard, fold.next.clone())],
            });
        }
        context.list_folds.push(fold.clone());
        fold
    }

    /// Records the steps of a fold with an unknown result, for an induction over them.
    fn record_loop(
        &mut self,
        fold: &'a Fold,
        symbol: &str,
        start: Term,
        generators: &[Generator<'a>],
    ) {
        let outer = self.scope.bound.clone();
        let state = self.scope.context.variable("state", &fold.start.ty);
        let mut steps = Vec::new();
        for Generator { variables, guard, element, .. } in generators {
            self.scope.bound.extend(variables.iter().chain([&state]).cloned());
            self.bind(&fold.state, Value::term(&state.ty, state.name.clone()));
            self.bind(&fold.element, element.clone());
            steps.push((variables.clone(), guard.clone(), self.term(&fold.step)));
            self.scope.bound.truncate(outer.len());
        }
        self.scope.context.loops.push(Loop {
            symbol: symbol.to_owned(),
            outer,
            start,
            state,
            steps,
        });
    }

    /// The result of a fold that visits each key once, and reads and writes its state, a map, only
    /// at that key.
    fn key_by_key(
        &mut self,
        fold: &'a Fold,
        start: &Term,
        generators: &[Generator<'a>],
    ) -> Option<Term> {
        let [Generator { variables, guard, element, is_once: true }] = generators else {
            return None;
        };
        let ty = &fold.start.ty;
        let (Ty::Map(keys, _), [key], Pat::Local(state)) = (ty, &variables[..], &fold.state) else {
            return None;
        };
        (self.scope.context.equality_is_identity(keys) && key.ty == **keys).then_some(())?;
        let outer = self.scope.bound.clone();
        self.scope.bound.push(key.clone());
        self.bind(&fold.state, Value::term(ty, start.clone()));
        self.bind(&fold.element, element.clone());
        let mut accesses = MapAccesses { state: *state, keys: BTreeSet::new() };
        let mut visited = BTreeSet::new();
        visit::bound(&fold.element, &mut |id| {
            visited.extend(
                matches!(&self.locals[&id].form, Form::Term(own) if *own == key.name).then_some(id),
            );
        });
        let is_local = accesses.is_changed_by(&fold.step) && accesses.keys.is_subset(&visited);
        let next = is_local.then(|| self.term(&fold.step));
        self.scope.bound.pop();

        let entry = |map: &Term| Term::apply("select", [map, &key.name]);
        // The axiom gives the entry directly. With a `store` term for each key, extensionality
        // would keep producing new keys at which two arrays differ.
        let changed = next?.entry(&key.name, &mut self.scope.context.symbols);
        let found = guard.choose(&changed, &entry(start));
        // A fold over a group visits each location once only if the group has no duplicates.
        self.scope.context.has_counted |= key.ty == Ty::Loc;
        let params = found.occurring(&outer);
        let variables = [&params[..], from_ref(key)].concat();
        let sort = self.scope.context.sort(ty);
        let description = Description::new("folded", &[&binders(&variables), &found]);
        let symbol = self.scope.context.symbols.share(&description, |symbols| {
            let symbol = symbols.function("folded", params.iter().map(|param| &param.sort), &sort);
            let entry = entry(&Term::apply(&symbol, names(&params)));
            symbols.axiom(&symbol, Term::triggered(&variables, &[&entry], &entry.equals(&found)));
            symbol
        });
        Some(Term::apply(symbol, names(&params)))
    }

    /// Proposes the contract of the majority vote of Boyer and Moore (1991), for a fold whose state
    /// is a counter and a candidate, and which has one element for each of some locations. The
    /// contract says that the result is the first candidate or an element, and that it is the
    /// majority value if there is one.
    fn propose_majority(
        &mut self,
        fold: &'a Fold,
        symbol: &str,
        start: &Value<'a>,
        Generator { variables, guard, element, is_once }: &Generator<'a>,
    ) {
        let (Some([Ty::Int, ty]), [loc]) = (start.ty.components(), &variables[..]) else { return };
        if *ty != element.ty || loc.ty != Ty::Loc || !is_once {
            return;
        }
        let outer = self.scope.bound.clone();
        let context = &mut *self.scope.context;
        let state = context.variable("state", &start.ty);
        let [next, sought] = ["next", "sought"].map(|hint| context.variable(hint, ty));
        let [seen, times] = ["seen", "times"].map(|hint| context.variable(hint, &Ty::Int));
        let pair = context.constructors(&start.ty).remove(0);
        self.scope.bound.extend([state.clone(), next.clone()]);
        self.bind(&fold.state, Value::term(&start.ty, state.name.clone()));
        self.bind(&fold.element, Value::term(ty, next.name.clone()));
        let after = self.term(&fold.step);
        self.scope.bound.truncate(outer.len());

        // The loop invariant, if `sought` occurs `times` times among the first `seen` elements.
        let invariant = |state: &Term, seen: &Term, times: &Term| {
            let margin = pair.field(0, state);
            let is_ahead = pair.field(1, state).equals(&sought.name);
            let bound = seen.plus(&is_ahead.choose(&margin, &Term::apply("-", [&margin])));
            Term::int(0).at_most(&margin).and(&times.plus(times).at_most(&bound))
        };
        let first = self.scope.term(start);
        let more =
            times.name.plus(&next.name.equals(&sought.name).choose(&Term::int(1), &Term::int(0)));
        let candidates = [next.name.clone(), pair.field(1, &state.name)];
        let condition = Term::all([
            invariant(&first, &Term::int(0), &Term::int(0)),
            invariant(&state.name, &seen.name, &times.name).implies(&invariant(
                &after,
                &seen.name.plus(&Term::int(1)),
                &more,
            )),
            Term::any(candidates.map(|candidate| pair.field(1, &after).equals(&candidate))),
        ]);

        self.scope.bound.push(loc.clone());
        let element = self.scope.term(element);
        self.scope.bound.pop();
        let whole = Term::apply(symbol, names(&outer));
        let result = pair.field(1, &whole);
        let is_element = Term::exists(variables, &guard.and(&element.equals(&result)));
        let has_origin = result.equals(&pair.field(1, &first)).or(&is_element);
        let context = &mut *self.scope.context;
        context.has_counted = true;
        let sets = Sets::of(context, loc);
        let voters = sets.comprehension(context, &guard.occurring(&outer), guard, None);
        let part = sets.variable(&mut context.symbols);
        let inner = [&outer[..], from_ref(&part)].concat();
        let value = |voter: &Term| element.with(variables, from_ref(voter));
        let common = value(&sets.member(&part.name));
        let dissenter = Term::apply(
            context.symbols.function("odd", inner.iter().map(|it| &it.sort), &loc.sort),
            names(&inner),
        );
        let fits = sets.has(&voters, &dissenter).and(&value(&dissenter).equals(&common));
        let size = sets.size(&part.name);
        let is_majority = sets.size(&voters).less(&size.plus(&size));
        let wins = is_majority.implies(
            &result.equals(&common).or(&sets.has(&part.name, &dissenter).and(&fits.not())),
        );
        let trigger: &[&Term] = if outer.is_empty() { &[&size] } else { &[&whole, &size] };
        let fact = Term::triggered(&outer, &[&whole], &has_origin)
            .and(&Term::triggered(&inner, trigger, &wins));
        let constants = [outer, vec![state, next, sought, seen, times]].concat();
        let facts = vec![(symbol.to_owned(), fact)];
        context.contracts.push(Contract { constants, condition, facts });
    }

    /// The result of a boolean fold as a quantifier: universal if the step keeps `false`, and
    /// existential if it keeps `true`.
    fn quantifier(
        &mut self,
        fold: &'a Fold,
        start: &Term,
        generators: &[Generator<'a>],
    ) -> Option<Term> {
        let mut steps = Vec::new();
        for Generator { variables, element, .. } in generators {
            let outer = self.scope.bound.len();
            self.scope.bound.extend(variables.iter().cloned());
            steps.push([false, true].map(|state| {
                self.bind(&fold.state, Value::term(&Ty::Bool, Term::new(state)));
                self.bind(&fold.element, element.clone());
                self.term(&fold.step)
            }));
            self.scope.bound.truncate(outer);
        }
        let is_all = steps.iter().all(|[from_false, _]| from_false.is(false));
        if !is_all && !steps.iter().all(|[_, from_true]| from_true.is(true)) {
            return None;
        }
        let parts = generators.iter().zip(&steps);
        let parts = parts.map(|(generator, step)| {
            self.quantified(is_all, generator, &step[usize::from(is_all)])
        });
        let parts = [start.clone()].into_iter().chain(parts);
        Some(if is_all { Term::all(parts) } else { Term::any(parts) })
    }

    /// The formula that a condition holds for all elements of a generator, or for some. Nested
    /// quantifiers are merged, because the outer one alone may have no trigger.
    fn quantified(&mut self, is_all: bool, generator: &Generator<'a>, condition: &Term) -> Term {
        let mut variables = generator.variables.clone();
        let mut condition = condition.clone();
        let is_new = |variable: &Variable| {
            !variables.contains(variable) && !self.scope.bound.contains(variable)
        };
        if let Some(inner) = self.quantifiers.get(&condition)
            && inner.is_all == is_all
            && inner.variables.iter().all(is_new)
        {
            variables.extend(inner.variables.iter().cloned());
            condition = inner.body.clone();
        }
        let guard = &generator.guard;
        let body = if is_all { guard.implies(&condition) } else { guard.and(&condition) };
        let whole =
            if is_all { Term::forall(&variables, &body) } else { Term::exists(&variables, &body) };
        let whole = self.scope.context.named(&self.scope.bound, &Ty::Bool, whole);
        self.quantifiers.insert(whole.clone(), Quantifier { is_all, variables, body });
        whole
    }

    /// The result of a fold that adds each element to a set.
    fn collection(&mut self, fold: &Fold, start: &Term, list: &Value<'a>) -> Option<Term> {
        let is_bound_by = |expr: &Expr, pat: &Pat| match (pat, &expr.kind) {
            (Pat::Local(bound), ExprKind::Local(used)) => bound == used,
            _ => false,
        };
        let ExprKind::Primitive(Primitive::MapPut, args) = &fold.step.kind else { return None };
        let [key, value, set] = &args[..] else { panic!("`map-put` has three arguments") };
        let is_set = value.ty == Ty::Unit && self.scope.context.equality_is_identity(&key.ty);
        if !is_set || !is_bound_by(key, &fold.element) || !is_bound_by(set, &fold.state) {
            return None;
        }
        let map = self.map(&set.ty, &key.ty, &Ty::Unit);
        let outer = self.scope.bound.clone();
        let key = self.scope.context.variable("key", &map.key);
        let entry = |set: &Term| Term::apply("select", [set, &key.name]);
        self.scope.bound.push(key.clone());
        let has = map.found.test(&entry(start)).or(&self.scope.contains(list, &key.name));
        self.scope.bound.pop();

        let context = &mut *self.scope.context;
        let sort = context.sort(&set.ty);
        let params = has.occurring(&outer);
        let variables = [&params[..], std::slice::from_ref(&key)].concat();
        let description = Description::new("collection", &[&binders(&variables), &has]);
        let symbol = context.symbols.share(&description, |symbols| {
            let symbol =
                symbols.function("collection", params.iter().map(|param| &param.sort), &sort);
            let entry = entry(&Term::apply(&symbol, names(&params)));
            let fact = map.found.test(&entry).equals(&has);
            symbols.axiom(&symbol, Term::forall(&variables, &fact));
            symbol
        });
        Some(Term::apply(symbol, names(&params)))
    }
}

/// The keys at which the step of a fold reads and writes its state, which is a map.
struct MapAccesses {
    state: LocalId,
    /// The locals that serve as keys.
    keys: BTreeSet<LocalId>,
}

impl MapAccesses {
    /// Whether an expression is the state with updates, and reads and writes it only at keys that
    /// are locals. Records these keys.
    fn is_changed_by(&mut self, expr: &Expr) -> bool {
        match &expr.kind {
            ExprKind::Local(id) => *id == self.state,
            ExprKind::Let(_, value, body) => self.is_read_by(value) && self.is_changed_by(body),
            ExprKind::If(condition, yes, no) => {
                self.is_read_by(condition) && self.is_changed_by(yes) && self.is_changed_by(no)
            }
            ExprKind::Case(value, arms) => {
                self.is_read_by(value) && arms.iter().all(|(_, arm)| self.is_changed_by(arm))
            }
            ExprKind::Primitive(Primitive::MapPut | Primitive::MapRemove, args)
                if let [key, values @ .., map] = &args[..] =>
            {
                self.add_key(key)
                    && values.iter().all(|value| self.is_read_by(value))
                    && self.is_changed_by(map)
            }
            _ => false,
        }
    }

    /// Whether an expression uses the state only to look up keys that are locals. Records these
    /// keys.
    fn is_read_by(&mut self, expr: &Expr) -> bool {
        let state = ExprKind::Local(self.state);
        let mut uses = 0;
        let mut searches = 0;
        visit::each(expr, &mut |part| match &part.kind {
            ExprKind::Primitive(Primitive::MapFind, args) if args[1].kind == state => {
                searches += usize::from(self.add_key(&args[0]));
            }
            kind => uses += usize::from(*kind == state),
        });
        uses == searches
    }

    fn add_key(&mut self, key: &Expr) -> bool {
        let ExprKind::Local(id) = key.kind else { return false };
        self.keys.insert(id);
        true
    }
}
