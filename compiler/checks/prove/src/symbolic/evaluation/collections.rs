//! Operations on lists, bags and maps.

use std::slice::from_ref;

use evc_ir::{Expr, ExprKind, Pat, Primitive, Ty};

use super::Evaluation;
use crate::logic::context::{Constructor, map_entry_type};
use crate::logic::counting::count_values;
use crate::logic::symbols::Description;
use crate::logic::term::Term;
use crate::logic::value::{Form, Generator, Value};

/// The encoding of a map type as an SMT array of optional values.
pub(super) struct Array {
    ty: Ty,
    pub(super) key: Ty,
    /// The constructor of an entry with a value.
    pub(super) found: Constructor,
    /// The entry without a value.
    absent: Term,
    empty: Term,
}

impl<'a> Evaluation<'_, 'a> {
    /// Evaluates a call of `primitive`. An operation that the theory cannot express becomes an
    /// uninterpreted function.
    pub(super) fn eval_primitive(
        &mut self,
        whole: &Expr,
        primitive: Primitive,
        args: &'a [Expr],
    ) -> Value<'a> {
        let ty = &whole.ty;
        let args: Vec<Value<'a>> = args.iter().map(|arg| self.eval_expr(arg)).collect();
        if primitive == Primitive::Length {
            let length = self.scope.encode_length(&args[0]);
            return self.scope.value_from_term(ty, length);
        }
        let terms: Vec<Term> = args.iter().map(|arg| self.scope.term_of(arg)).collect();
        let args: Vec<Value<'a>> = args
            .iter()
            .zip(&terms)
            .map(|(arg, term)| Value::from_term(&arg.ty, term.clone()))
            .collect();
        // The map is the last argument, or else the result.
        let map = match args.last().map_or(ty, |last| &last.ty) {
            whole @ Ty::Map(key, value) if self.scope.context.equality_is_identity(key) => {
                Some(self.map_encoding(whole, key, value))
            }
            _ => None,
        };
        let term = match (primitive, map, &terms[..]) {
            (Primitive::Identical, ..) => self.scope.encode_equality(&args[0], &args[1]),
            (Primitive::MapEmpty, Some(map), []) => map.empty,
            (Primitive::MapFind, Some(_), [key, whole]) => Term::apply("select", [whole, key]),
            (Primitive::MapPut, Some(map), [key, value, whole]) => {
                Term::apply("store", [whole, key, &map.found.build([value])])
            }
            (Primitive::MapRemove, Some(map), [key, whole]) => {
                Term::apply("store", [whole, key, &map.absent])
            }
            (Primitive::MapSize, Some(map), [whole]) => self.map_size_term(&map, whole),
            (Primitive::MapEntries, Some(map), [whole]) => {
                return self.map_entries(&map, whole, ty);
            }
            (Primitive::FromUpto, _, [from, upto]) => {
                let number = self.scope.context.fresh_variable("number", &Ty::Int);
                let guard =
                    self.scope.context.trigger_term(&number.name).and(&from.at_most(&number.name));
                let guard = guard.and(&Term::apply("<", [&number.name, upto]));
                let element = Value::from_term(&Ty::Int, number.name.clone());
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
                let symbol = self.scope.context.operation_symbol(primitive.name(), &types, ty);
                self.scope.context.symbols.mark_abstracted(&symbol, whole.span);
                Term::apply(symbol, &terms)
            }
        };
        self.scope.value_from_term(ty, term)
    }

    /// Returns the encoding of the map type `whole` as an SMT array.
    pub(super) fn map_encoding(&mut self, whole: &Ty, key: &Ty, value: &Ty) -> Array {
        let context = &mut self.scope.context;
        let options = context.constructors(&map_entry_type(value));
        let absent = options[1].build([&context.constructors(&Ty::Unit)[0].build([])]);
        let empty = context.default_value(whole);
        Array { ty: whole.clone(), key: key.clone(), found: options[0].clone(), absent, empty }
    }

    /// Returns the term for the number of keys in the map `whole`.
    fn map_size_term(&mut self, map: &Array, whole: &Term) -> Term {
        let key = self.scope.context.fresh_variable("key", &map.key);
        let is_key = map.found.test_term(&Term::apply("select", [whole, &key.name]));
        let context = &mut *self.scope.context;
        let sort = context.sort_of(&map.ty);
        let any = context.fresh_variable("map", &map.ty);
        let keys = context.symbols.get_or_declare(&Description::new("keys", &[&sort]), |symbols| {
            let symbol = symbols.declare_function("keys", [&sort], &Term::new("Int"));
            symbols.mark_vague(&symbol);
            let number = Term::apply(&symbol, [&any.name]);
            let fact = Term::int(0).less(&number).or(&any.name.equals(&map.empty));
            symbols
                .add_axiom(&symbol, Term::forall_with_trigger(from_ref(&any), &[&number], &fact));
            symbol
        });
        let number = Term::apply(keys, [whole]);
        count_values(self.scope.context, &self.scope.bound, &key, &is_key, Some(&number))
    }

    /// If `expr`, the left operand of `+`, is the size of a map, evaluates it and records the map's
    /// key type.
    pub(super) fn eval_incremented_size(&mut self, expr: &'a Expr) -> Option<Value<'a>> {
        let ExprKind::Primitive(Primitive::MapSize, args) = &expr.kind else { return None };
        let whole = &args[0];
        let Ty::Map(key, value) = &whole.ty else { panic!("only maps have a `map-size`") };
        self.scope.context.equality_is_identity(key).then(|| {
            self.scope.context.incremented.insert((**key).clone());
            let map = self.map_encoding(&whole.ty, key, value);
            let whole = self.eval_to_term(whole);
            Value::from_term(&Ty::Int, self.map_size_term(&map, &whole))
        })
    }

    /// Returns the entries of the map `whole` as a symbolic list of type `ty`.
    fn map_entries(&mut self, map: &Array, whole: &Term, ty: &Ty) -> Value<'a> {
        let key = self.scope.context.fresh_variable("key", &map.key);
        let entry = Term::apply("select", [whole, &key.name]);
        let value = Value::from_term(&map.found.fields[0], map.found.select_field(0, &entry));
        let mut parts = vec![Value::from_term(&map.key, key.name.clone())];
        // Tuples are flat, so the components of a tuple value follow the key directly.
        match value.ty {
            Ty::Tuple(_) => parts.extend(self.scope.components(&value).iter().cloned()),
            _ => parts.push(value),
        }
        let pair = ty.element_type().expect("the entries are a list").clone();
        let element = Value { ty: pair, form: Form::Tuple(parts.into()) };
        let entries = Generator {
            variables: vec![key],
            guard: map.found.test_term(&entry),
            element,
            is_once: true,
        };
        Value { ty: ty.clone(), form: Form::Elements(vec![entries]) }
    }

    /// Evaluates `body` for each element of `source`, bound to `pat`, and returns the generators of
    /// all resulting elements (a flat map).
    pub(super) fn eval_flat_map(
        &mut self,
        pat: &Pat,
        source: &'a Expr,
        body: &'a Expr,
    ) -> Vec<Generator<'a>> {
        let source = self.eval_expr(source);
        let mut all = Vec::new();
        for Generator { variables, guard, element, is_once } in
            self.scope.element_generators(&source)
        {
            let outer = self.scope.bound.len();
            self.scope.bound.extend(variables.iter().cloned());
            self.bind_pattern(pat, element);
            let inner = self.eval_expr(body);
            all.extend(self.scope.element_generators(&inner).into_iter().map(|inner| Generator {
                variables: [&variables[..], &inner.variables].concat(),
                guard: guard.and(&inner.guard),
                element: inner.element,
                is_once: is_once && inner.is_once,
            }));
            self.scope.bound.truncate(outer);
        }
        all
    }
}
