//! Operations on lists, bags and maps.

use evc_ir::{Expr, ExprKind, Fold, FoldKind, Pat, Primitive, Ty};

use super::Evaluation;
use crate::counting::count;
use crate::script::{Constructor, entry};
use crate::term::{Term, Variable, binders, names};
use crate::value::{Form, Generator, Value};

/// The parts of a formula that begins with a quantifier.
pub(super) struct Quantifier {
    is_all: bool,
    variables: Vec<Variable>,
    body: Term,
}

/// The vocabulary of a type of maps, which are arrays of optional values.
struct Array {
    ty: Ty,
    key: Ty,
    /// The constructor of an entry with a value.
    found: Constructor,
    /// The entry without a value.
    absent: Term,
    empty: Term,
}

impl<'a> Evaluation<'_, 'a> {
    pub(super) fn primitive(
        &mut self,
        whole: &Expr,
        primitive: Primitive,
        args: &'a [Expr],
    ) -> Value<'a> {
        let ty = &whole.ty;
        let args: Vec<Value<'a>> = args.iter().map(|arg| self.expr(arg)).collect();
        if primitive == Primitive::Length {
            let length = self.scope.length(&args[0]);
            return self.scope.value(ty, length);
        }
        let terms: Vec<Term> = args.iter().map(|arg| self.scope.term(arg)).collect();
        let args: Vec<Value<'a>> =
            args.iter().zip(&terms).map(|(arg, term)| Value::term(&arg.ty, term.clone())).collect();
        // The map is the last argument, or else the result.
        let map = match args.last().map_or(ty, |last| &last.ty) {
            whole @ Ty::Map(key, value) if self.scope.script.is_exact(key) => {
                Some(self.map(whole, key, value))
            }
            _ => None,
        };
        let term = match (primitive, map, &terms[..]) {
            (Primitive::Identical, ..) => self.scope.equal(&args[0], &args[1]),
            (Primitive::MapEmpty, Some(map), []) => map.empty,
            (Primitive::MapFind, Some(_), [key, whole]) => Term::apply("select", [whole, key]),
            (Primitive::MapPut, Some(map), [key, value, whole]) => {
                Term::apply("store", [whole, key, &map.found.build([value])])
            }
            (Primitive::MapRemove, Some(map), [key, whole]) => {
                Term::apply("store", [whole, key, &map.absent])
            }
            (Primitive::MapSize, Some(map), [whole]) => {
                let size = self.size(&map, whole);
                // This tells the solver that an empty map has no keys, and any other has some.
                let positive = Term::int(0).less(&size).choose(&size, &Term::int(1));
                whole.equals(&map.empty).choose(&Term::int(0), &positive)
            }
            (Primitive::MapEntries, Some(map), [whole]) => return self.entries(&map, whole, ty),
            (Primitive::FromUpto, _, [from, upto]) => {
                let number = self.scope.script.variable("number", &Ty::Int);
                let guard = Term::apply("<=", [from, &number.name]);
                let guard = guard.and(&Term::apply("<", [&number.name, upto]));
                let element = Value::term(&Ty::Int, number.name.clone());
                let form = Form::Elements(vec![Generator {
                    variables: vec![number],
                    guard,
                    element,
                    is_once: true,
                }]);
                return Value { ty: ty.clone(), form };
            }
            _ => {
                let types: Vec<&Ty> = args.iter().map(|arg| &arg.ty).collect();
                let symbol = self.scope.script.operation(primitive.name(), &types, ty);
                self.scope.script.symbols.unexplained(&symbol, whole.span);
                Term::apply(symbol, &terms)
            }
        };
        self.scope.value(ty, term)
    }

    fn map(&mut self, whole: &Ty, key: &Ty, value: &Ty) -> Array {
        let script = &mut self.scope.script;
        let options = script.constructors(&entry(value));
        let absent = options[1].build([&script.constructors(&Ty::Unit)[0].build([])]);
        let empty = Term::apply(format_args!("(as const {})", script.sort(whole)), [&absent]);
        Array { ty: whole.clone(), key: key.clone(), found: options[0].clone(), absent, empty }
    }

    /// The number of the keys of a map.
    fn size(&mut self, map: &Array, whole: &Term) -> Term {
        let key = self.scope.script.variable("key", &map.key);
        let is_key = map.found.test(&Term::apply("select", [whole, &key.name]));
        let number =
            Term::apply(self.scope.script.operation("keys", &[&map.ty], &Ty::Int), [whole]);
        count(self.scope.script, &self.scope.bound, &key, &is_key, Some(&number))
    }

    /// The value of an expression to which a number is added, if it is the size of a map.
    pub(super) fn incremented_size(&mut self, expr: &'a Expr) -> Option<Value<'a>> {
        let ExprKind::Primitive(Primitive::MapSize, args) = &expr.kind else { return None };
        let whole = &args[0];
        let Ty::Map(key, value) = &whole.ty else { panic!("only maps have a `map-size`") };
        self.scope.script.is_exact(key).then(|| {
            self.scope.script.incremented.insert((**key).clone());
            let map = self.map(&whole.ty, key, value);
            let whole = self.term(whole);
            Value::term(&Ty::Int, self.size(&map, &whole))
        })
    }

    /// The list of the entries of a map.
    fn entries(&mut self, map: &Array, whole: &Term, ty: &Ty) -> Value<'a> {
        let key = self.scope.script.variable("key", &map.key);
        let entry = Term::apply("select", [whole, &key.name]);
        let value = Value::term(&map.found.fields[0], map.found.field(0, &entry));
        let mut parts = vec![Value::term(&map.key, key.name.clone())];
        // Products are flat.
        match value.ty {
            Ty::Tuple(_) => parts.extend(self.scope.components(&value).iter().cloned()),
            _ => parts.push(value),
        }
        let pair = ty.element().expect("the entries are a list").clone();
        let element = Value { ty: pair, form: Form::Tuple(parts.into()) };
        let entries = Generator {
            variables: vec![key],
            guard: map.found.test(&entry),
            element,
            is_once: true,
        };
        Value { ty: ty.clone(), form: Form::Elements(vec![entries]) }
    }

    pub(super) fn each(
        &mut self,
        pat: &Pat,
        source: &'a Expr,
        body: &'a Expr,
    ) -> Vec<Generator<'a>> {
        let source = self.expr(source);
        let mut all = Vec::new();
        for Generator { variables, guard, element, is_once } in self.scope.generators(&source) {
            let outer = self.scope.bound.len();
            self.scope.bound.extend(variables.iter().cloned());
            self.bind(pat, element);
            let inner = self.expr(body);
            all.extend(self.scope.generators(&inner).into_iter().map(|inner| Generator {
                variables: [&variables[..], &inner.variables].concat(),
                guard: guard.and(&inner.guard),
                element: inner.element,
                is_once: is_once && inner.is_once,
            }));
            self.scope.bound.truncate(outer);
        }
        all
    }

    /// A fold. The theory knows its result in three cases: the list has few elements, the fold acts
    /// as a quantifier, or the fold collects a set.
    pub(super) fn fold(&mut self, whole: &Expr, fold: &'a Fold) -> Value<'a> {
        if fold.kind != FoldKind::Forward {
            return self.unexplained(whole);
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
            _ => self.collection(fold, &start, &list),
        };
        match known {
            Some(term) => self.scope.value(&whole.ty, term),
            None => self.unexplained(whole),
        }
    }

    /// The result of a fold that keeps one truth value once it has it.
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

    /// Whether a condition holds for all elements of a generator, or for some. Quantifiers that
    /// follow each other become one, because the outer one alone may have no trigger.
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
        let whole = self.scope.script.named(&self.scope.bound, &Ty::Bool, whole);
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
        let is_set = value.ty == Ty::Unit && self.scope.script.is_exact(&key.ty);
        if !is_set || !is_bound_by(key, &fold.element) || !is_bound_by(set, &fold.state) {
            return None;
        }
        let map = self.map(&set.ty, &key.ty, &Ty::Unit);
        let outer = self.scope.bound.clone();
        let key = self.scope.script.variable("key", &map.key);
        let entry = |set: &Term| Term::apply("select", [set, &key.name]);
        self.scope.bound.push(key.clone());
        let has = map.found.test(&entry(start)).or(&self.scope.contains(list, &key.name));
        self.scope.bound.pop();

        let script = &mut *self.scope.script;
        let sort = script.sort(&set.ty);
        let params = has.occurring(&outer);
        let variables = [&params[..], std::slice::from_ref(&key)].concat();
        let description = format!("collection {} {has}", binders(&variables));
        let symbol = script.symbols.share(&description, |symbols| {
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
