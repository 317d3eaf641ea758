//! Operations on lists, bags and maps.

use std::slice::from_ref;

use evc_ir::{Expr, ExprKind, Pat, Primitive, Ty};

use super::Evaluation;
use crate::context::{Constructor, entry};
use crate::counting::count;
use crate::symbols::Description;
use crate::term::Term;
use crate::value::{Form, Generator, Value};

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
            whole @ Ty::Map(key, value) if self.scope.context.equality_is_identity(key) => {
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
            (Primitive::MapSize, Some(map), [whole]) => self.size(&map, whole),
            (Primitive::MapEntries, Some(map), [whole]) => return self.entries(&map, whole, ty),
            (Primitive::FromUpto, _, [from, upto]) => {
                let number = self.scope.context.variable("number", &Ty::Int);
                let guard =
                    self.scope.context.trigger_term(&number.name).and(&from.at_most(&number.name));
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
                let symbol = self.scope.context.operation(primitive.name(), &types, ty);
                self.scope.context.symbols.abstracted(&symbol, whole.span);
                Term::apply(symbol, &terms)
            }
        };
        self.scope.value(ty, term)
    }

    pub(super) fn map(&mut self, whole: &Ty, key: &Ty, value: &Ty) -> Array {
        let context = &mut self.scope.context;
        let options = context.constructors(&entry(value));
        let absent = options[1].build([&context.constructors(&Ty::Unit)[0].build([])]);
        let empty = context.empty(whole);
        Array { ty: whole.clone(), key: key.clone(), found: options[0].clone(), absent, empty }
    }

    /// The number of the keys of a map.
    fn size(&mut self, map: &Array, whole: &Term) -> Term {
        let key = self.scope.context.variable("key", &map.key);
        let is_key = map.found.test(&Term::apply("select", [whole, &key.name]));
        let context = &mut *self.scope.context;
        let sort = context.sort(&map.ty);
        let any = context.variable("map", &map.ty);
        let keys = context.symbols.share(&Description::new("keys", &[&sort]), |symbols| {
            let symbol = symbols.function("keys", [&sort], &Term::new("Int"));
            symbols.vague(&symbol);
            let number = Term::apply(&symbol, [&any.name]);
            let fact = Term::int(0).less(&number).or(&any.name.equals(&map.empty));
            symbols.axiom(&symbol, Term::triggered(from_ref(&any), &[&number], &fact));
            symbol
        });
        let number = Term::apply(keys, [whole]);
        count(self.scope.context, &self.scope.bound, &key, &is_key, Some(&number))
    }

    /// Evaluates the left operand of `+` if it is the size of a map, and records the map's key
    /// type.
    pub(super) fn incremented_size(&mut self, expr: &'a Expr) -> Option<Value<'a>> {
        let ExprKind::Primitive(Primitive::MapSize, args) = &expr.kind else { return None };
        let whole = &args[0];
        let Ty::Map(key, value) = &whole.ty else { panic!("only maps have a `map-size`") };
        self.scope.context.equality_is_identity(key).then(|| {
            self.scope.context.incremented.insert((**key).clone());
            let map = self.map(&whole.ty, key, value);
            let whole = self.term(whole);
            Value::term(&Ty::Int, self.size(&map, &whole))
        })
    }

    /// The list of the entries of a map.
    fn entries(&mut self, map: &Array, whole: &Term, ty: &Ty) -> Value<'a> {
        let key = self.scope.context.variable("key", &map.key);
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
}
