//! Evaluates folds. The theory can express the result of a fold if its list has few elements, or if
//! the fold acts as a quantifier, collects a set, changes a map key by key, or finds a majority.

use std::collections::BTreeSet;
use std::slice::from_ref;

use evc_ir::{Expr, ExprKind, Fold, FoldKind, LocalId, Pat, Primitive, Ty, visit};

use super::Evaluation;
use crate::logic::context::{Contract, ListFold, Loop};
use crate::logic::counting::Sets;
use crate::logic::symbols::Description;
use crate::logic::term::{Term, Variable, binder_list, variable_names};
use crate::logic::value::{Form, Generator, Value};

/// The parts of a formula that begins with a quantifier.
pub(super) struct Quantifier {
    is_all: bool,
    variables: Vec<Variable>,
    body: Term,
}

impl<'a> Evaluation<'_, 'a> {
    /// Evaluates `fold`, the expression `whole`. Unrolls it or recognises a known pattern if
    /// possible; otherwise the result is uninterpreted.
    pub(super) fn eval_fold(&mut self, whole: &Expr, fold: &'a Fold) -> Value<'a> {
        if fold.kind != FoldKind::Forward {
            return self.abstract_as_unknown(whole);
        }
        let list = self.eval_expr(&fold.list);
        let mut state = self.eval_expr(&fold.start);
        let generators = self.scope.element_generators(&list);
        if generators.iter().all(|generator| generator.variables.is_empty()) {
            for Generator { guard, element, .. } in generators {
                self.bind_pattern(&fold.state, state.clone());
                self.bind_pattern(&fold.element, element);
                let next = self.eval_expr(&fold.step);
                state = self.scope.if_then_else(&guard, &next, &state);
            }
            return state;
        }
        let start = self.scope.term_of(&state);
        let known = match whole.ty {
            Ty::Bool => self.try_quantifier_fold(fold, &start, &generators),
            _ => (self.try_set_building_fold(fold, &start, &list))
                .or_else(|| self.try_key_by_key_fold(fold, &start, &generators)),
        };
        if let Some(term) = known {
            return self.scope.value_from_term(&whole.ty, term);
        }
        if let (Form::Term(list), [Generator { is_once: false, .. }]) =
            (&list.form, &generators[..])
        {
            let result = self.encode_list_fold(whole, fold).result_term(&start, list);
            return self.scope.value_from_term(&whole.ty, result);
        }
        let symbol = self.declare_abstraction(whole);
        if let [generator] = &generators[..] {
            self.propose_majority_contract(fold, &symbol, &state, generator);
        }
        if self.scope.context.contains_conclusion_types(&whole.ty) {
            self.record_loop(fold, &symbol, start, &generators);
        }
        Value::from_term(&whole.ty, Term::apply(symbol, variable_names(&self.scope.bound)))
    }

    /// Encodes a fold over a list as an SMT function. Folds with equal steps share a symbol, so a
    /// contract in a proof file applies to the fold in the code.
    fn encode_list_fold(&mut self, whole: &Expr, fold: &'a Fold) -> ListFold {
        let outer = self.scope.bound.clone();
        let context = &mut *self.scope.context;
        let state = context.fresh_variable("state", &whole.ty);
        let list = context.fresh_variable("list", &fold.list.ty);
        let element =
            context.fresh_variable("element", list.ty.element_type().expect("a fold has a list"));
        self.scope.bound.extend([state.clone(), element.clone()]);
        self.bind_pattern(&fold.state, Value::from_term(&state.ty, state.name.clone()));
        self.bind_pattern(&fold.element, Value::from_term(&element.ty, element.name.clone()));
        self.folds += 1;
        let next = self.eval_to_term(&fold.step);
        self.folds -= 1;
        self.scope.bound.truncate(outer.len());

        let free = next.occurring_variables(&outer);
        let mut fold = ListFold { symbol: String::new(), free, state, list, element, next };
        let variables = [fold.params(), vec![fold.element.clone()]].concat();
        let description = Description::new("fold", &[&binder_list(&variables), &fold.next]);
        let context = &mut *self.scope.context;
        if let Some(symbol) = context.symbols.find_shared(&description) {
            return ListFold { symbol, ..fold };
        }
        fold.symbol = context.declare_skolem("fold", &fold.params(), &whole.ty);
        context.symbols.get_or_declare(&description, |_| fold.symbol.clone());
        context.symbols.mark_abstracted(&fold.symbol, whole.span);
        if context.contains_conclusion_types(&whole.ty) {
            let guard = context.member_term(&fold.list.ty, &fold.list.name, &fold.element.name);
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
        let state = self.scope.context.fresh_variable("state", &fold.start.ty);
        let mut steps = Vec::new();
        for Generator { variables, guard, element, .. } in generators {
            self.scope.bound.extend(variables.iter().chain([&state]).cloned());
            self.bind_pattern(&fold.state, Value::from_term(&state.ty, state.name.clone()));
            self.bind_pattern(&fold.element, element.clone());
            steps.push((variables.clone(), guard.clone(), self.eval_to_term(&fold.step)));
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

    /// Returns the result of `fold` if it visits each key once, and reads and writes its state, a
    /// map, only at that key.
    fn try_key_by_key_fold(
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
        self.bind_pattern(&fold.state, Value::from_term(ty, start.clone()));
        self.bind_pattern(&fold.element, element.clone());
        let mut accesses = MapAccesses { state: *state, keys: BTreeSet::new() };
        let mut visited = BTreeSet::new();
        visit::each_bound_local(&fold.element, &mut |id| {
            visited.extend(
                matches!(&self.locals[&id].form, Form::Term(own) if *own == key.name).then_some(id),
            );
        });
        let is_local = accesses.is_keywise_update(&fold.step) && accesses.keys.is_subset(&visited);
        let next = is_local.then(|| self.eval_to_term(&fold.step));
        self.scope.bound.pop();

        let entry = |map: &Term| Term::apply("select", [map, &key.name]);
        // The axiom gives the entry directly. With a `store` term for each key, extensionality
        // would keep producing new keys at which two arrays differ.
        let changed = next?.select_entry(&key.name, &mut self.scope.context.symbols);
        let found = guard.if_then_else(&changed, &entry(start));
        // A fold over a group visits each location once only if the group has no duplicates.
        self.scope.context.has_counted |= key.ty == Ty::Loc;
        let params = found.occurring_variables(&outer);
        let variables = [&params[..], from_ref(key)].concat();
        let sort = self.scope.context.sort_of(ty);
        let description = Description::new("folded", &[&binder_list(&variables), &found]);
        let symbol = self.scope.context.symbols.get_or_declare(&description, |symbols| {
            let symbol =
                symbols.declare_function("folded", params.iter().map(|param| &param.sort), &sort);
            let entry = entry(&Term::apply(&symbol, variable_names(&params)));
            symbols.add_axiom(
                &symbol,
                Term::forall_with_trigger(&variables, &[&entry], &entry.equals(&found)),
            );
            symbol
        });
        Some(Term::apply(symbol, variable_names(&params)))
    }

    /// Proposes the contract for the majority vote of Boyer and Moore (1991). It applies to a fold
    /// whose state is a counter and a candidate, and whose list has one element for each location
    /// in some set. The contract states that the result is the initial candidate or an element, and
    /// that it is the majority value if there is one.
    fn propose_majority_contract(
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
        let state = context.fresh_variable("state", &start.ty);
        let [next, sought] = ["next", "sought"].map(|hint| context.fresh_variable(hint, ty));
        let [seen, times] = ["seen", "times"].map(|hint| context.fresh_variable(hint, &Ty::Int));
        let pair = context.constructors(&start.ty).remove(0);
        self.scope.bound.extend([state.clone(), next.clone()]);
        self.bind_pattern(&fold.state, Value::from_term(&start.ty, state.name.clone()));
        self.bind_pattern(&fold.element, Value::from_term(ty, next.name.clone()));
        let after = self.eval_to_term(&fold.step);
        self.scope.bound.truncate(outer.len());

        // The loop invariant, if `sought` occurs `times` times among the first `seen` elements.
        let invariant = |state: &Term, seen: &Term, times: &Term| {
            let margin = pair.select_field(0, state);
            let is_ahead = pair.select_field(1, state).equals(&sought.name);
            let bound = seen.plus(&is_ahead.if_then_else(&margin, &Term::apply("-", [&margin])));
            Term::int(0).at_most(&margin).and(&times.plus(times).at_most(&bound))
        };
        let first = self.scope.term_of(start);
        let more = times
            .name
            .plus(&next.name.equals(&sought.name).if_then_else(&Term::int(1), &Term::int(0)));
        let candidates = [next.name.clone(), pair.select_field(1, &state.name)];
        let condition = Term::all([
            invariant(&first, &Term::int(0), &Term::int(0)),
            invariant(&state.name, &seen.name, &times.name).implies(&invariant(
                &after,
                &seen.name.plus(&Term::int(1)),
                &more,
            )),
            Term::any(candidates.map(|candidate| pair.select_field(1, &after).equals(&candidate))),
        ]);

        self.scope.bound.push(loc.clone());
        let element = self.scope.term_of(element);
        self.scope.bound.pop();
        let whole = Term::apply(symbol, variable_names(&outer));
        let result = pair.select_field(1, &whole);
        let is_element = Term::exists(variables, &guard.and(&element.equals(&result)));
        let has_origin = result.equals(&pair.select_field(1, &first)).or(&is_element);
        let context = &mut *self.scope.context;
        context.has_counted = true;
        let sets = Sets::for_element(context, loc);
        let voters = sets.comprehension(context, &guard.occurring_variables(&outer), guard, None);
        let part = sets.fresh_set_variable(&mut context.symbols);
        let inner = [&outer[..], from_ref(&part)].concat();
        let value = |voter: &Term| element.with_values(variables, from_ref(voter));
        let common = value(&sets.some_element(&part.name));
        let dissenter = Term::apply(
            context.symbols.declare_function("odd", inner.iter().map(|it| &it.sort), &loc.sort),
            variable_names(&inner),
        );
        let fits = sets.contains_term(&voters, &dissenter).and(&value(&dissenter).equals(&common));
        let size = sets.size_term(&part.name);
        let is_majority = sets.size_term(&voters).less(&size.plus(&size));
        let wins = is_majority.implies(
            &result
                .equals(&common)
                .or(&sets.contains_term(&part.name, &dissenter).and(&fits.not())),
        );
        let trigger: &[&Term] = if outer.is_empty() { &[&size] } else { &[&whole, &size] };
        let fact = Term::forall_with_trigger(&outer, &[&whole], &has_origin)
            .and(&Term::forall_with_trigger(&inner, trigger, &wins));
        let constants = [outer, vec![state, next, sought, seen, times]].concat();
        let facts = vec![(symbol.to_owned(), fact)];
        context.contracts.push(Contract { constants, condition, facts });
    }

    /// Returns the result of a boolean fold as a quantified formula: universal if the step
    /// preserves `false`, and existential if it preserves `true`. Returns `None` if it does
    /// neither.
    fn try_quantifier_fold(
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
                self.bind_pattern(&fold.state, Value::from_term(&Ty::Bool, Term::new(state)));
                self.bind_pattern(&fold.element, element.clone());
                self.eval_to_term(&fold.step)
            }));
            self.scope.bound.truncate(outer);
        }
        let is_all = steps.iter().all(|[from_false, _]| from_false.is_literal(false));
        if !is_all && !steps.iter().all(|[_, from_true]| from_true.is_literal(true)) {
            return None;
        }
        let parts = generators.iter().zip(&steps);
        let parts = parts.map(|(generator, step)| {
            self.quantify_over_generator(is_all, generator, &step[usize::from(is_all)])
        });
        let parts = [start.clone()].into_iter().chain(parts);
        Some(if is_all { Term::all(parts) } else { Term::any(parts) })
    }

    /// Returns the formula that `condition` holds for all elements of `generator` if `is_all`, and
    /// otherwise for some element. Nested quantifiers are merged, because the outer one alone may
    /// have no trigger.
    fn quantify_over_generator(
        &mut self,
        is_all: bool,
        generator: &Generator<'a>,
        condition: &Term,
    ) -> Term {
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
        let whole = self.scope.context.name_if_large(&self.scope.bound, &Ty::Bool, whole);
        self.quantifiers.insert(whole.clone(), Quantifier { is_all, variables, body });
        whole
    }

    /// Returns the result of `fold` if its step only adds the element to a set, as in
    /// `map-put element () state`.
    fn try_set_building_fold(
        &mut self,
        fold: &Fold,
        start: &Term,
        list: &Value<'a>,
    ) -> Option<Term> {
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
        let map = self.map_encoding(&set.ty, &key.ty, &Ty::Unit);
        let outer = self.scope.bound.clone();
        let key = self.scope.context.fresh_variable("key", &map.key);
        let entry = |set: &Term| Term::apply("select", [set, &key.name]);
        self.scope.bound.push(key.clone());
        let has =
            map.found.test_term(&entry(start)).or(&self.scope.encode_contains(list, &key.name));
        self.scope.bound.pop();

        let context = &mut *self.scope.context;
        let sort = context.sort_of(&set.ty);
        let params = has.occurring_variables(&outer);
        let variables = [&params[..], std::slice::from_ref(&key)].concat();
        let description = Description::new("collection", &[&binder_list(&variables), &has]);
        let symbol = context.symbols.get_or_declare(&description, |symbols| {
            let symbol = symbols.declare_function(
                "collection",
                params.iter().map(|param| &param.sort),
                &sort,
            );
            let entry = entry(&Term::apply(&symbol, variable_names(&params)));
            let fact = map.found.test_term(&entry).equals(&has);
            symbols.add_axiom(&symbol, Term::forall(&variables, &fact));
            symbol
        });
        Some(Term::apply(symbol, variable_names(&params)))
    }
}

/// The keys at which the step of a fold reads and writes its state, which is a map.
struct MapAccesses {
    state: LocalId,
    /// The locals that serve as keys.
    keys: BTreeSet<LocalId>,
}

impl MapAccesses {
    /// Returns whether `expr` is an updated version of the state that reads and writes the state
    /// only at keys that are local variables. Records those keys.
    fn is_keywise_update(&mut self, expr: &Expr) -> bool {
        match &expr.kind {
            ExprKind::Local(id) => *id == self.state,
            ExprKind::Let(_, value, body) => {
                self.is_keywise_read(value) && self.is_keywise_update(body)
            }
            ExprKind::If(condition, yes, no) => {
                self.is_keywise_read(condition)
                    && self.is_keywise_update(yes)
                    && self.is_keywise_update(no)
            }
            ExprKind::Case(value, arms) => {
                self.is_keywise_read(value)
                    && arms.iter().all(|(_, arm)| self.is_keywise_update(arm))
            }
            ExprKind::Primitive(Primitive::MapPut | Primitive::MapRemove, args)
                if let [key, values @ .., map] = &args[..] =>
            {
                self.record_local_key(key)
                    && values.iter().all(|value| self.is_keywise_read(value))
                    && self.is_keywise_update(map)
            }
            _ => false,
        }
    }

    /// Returns whether `expr` uses the state only to look up keys that are local variables. Records
    /// those keys.
    fn is_keywise_read(&mut self, expr: &Expr) -> bool {
        let state = ExprKind::Local(self.state);
        let mut uses = 0;
        let mut searches = 0;
        visit::each_subexpr(expr, &mut |part| match &part.kind {
            ExprKind::Primitive(Primitive::MapFind, args) if args[1].kind == state => {
                searches += usize::from(self.record_local_key(&args[0]));
            }
            kind => uses += usize::from(*kind == state),
        });
        uses == searches
    }

    /// Records `key` if it is a local variable, and returns whether it is.
    fn record_local_key(&mut self, key: &Expr) -> bool {
        let ExprKind::Local(id) = key.kind else { return false };
        self.keys.insert(id);
        true
    }
}
