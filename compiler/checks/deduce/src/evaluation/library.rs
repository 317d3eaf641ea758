//! Evaluates the operators, and the library functions that the prover interprets directly. All
//! other library functions are inlined like those of the specification.

use evc_hir::{Builtin, Expr};

use super::collections::clause_with_value;
use super::{Evaluated, Evaluator};
use crate::sort::Sort;
use crate::term::{Clause, Op, Term};
use crate::value::{Elements, Env, Value};

impl<'h> Evaluator<'h> {
    pub(super) fn call_builtin(
        &mut self,
        builtin: Builtin,
        head: &Expr,
        env: &Env<'h>,
        args: &[Value<'h>],
    ) -> Evaluated<'h> {
        match (builtin, args) {
            (Builtin::First, [pair]) => return self.field_at(pair, 0),
            (Builtin::Second, [pair]) => return self.field_at(pair, 1),
            (Builtin::EqualBy, [decider]) => return Ok(decider.clone()),
            (Builtin::Equal | Builtin::Decider, [a, b]) => {
                return Ok(self.equality_formula(a, b)?.into());
            }
            (Builtin::Unequal, [a, b]) => return Ok(self.equality_formula(a, b)?.not().into()),
            (Builtin::Append, [a, b]) if a.sort().element().is_some() => {
                return self.concatenate_lists(a, b);
            }
            (Builtin::Cons, [first, rest @ Value::Elements(_)]) => {
                let first = Elements::new(rest.sort(), vec![Clause::single(first.clone())]);
                return self.concatenate_lists(&first.into(), rest);
            }
            _ => {}
        }
        let sort = self.result_sort(head, args.len(), env)?;
        let args = self.values_to_terms(args)?;
        Ok(Value::Term(match (builtin, &args[..]) {
            (Builtin::Add, [a, b]) => a.plus(b),
            (Builtin::Subtract, [a, b]) => a.minus(b),
            (Builtin::Multiply, [a, b]) => a.times(b),
            (Builtin::Divide, [a, b]) => a.divided_by(b),
            (Builtin::Negate, [a]) => a.negated(),
            (Builtin::Less | Builtin::Greater | Builtin::AtMost | Builtin::AtLeast, [a, _])
                if *a.sort() != Sort::int() =>
            {
                return self.reject(
                    "path-by-path proofs support `<`, `<=`, `>` and `>=` only on integers",
                );
            }
            (Builtin::Less, [a, b]) | (Builtin::Greater, [b, a]) => a.less(b),
            (Builtin::AtMost, [a, b]) | (Builtin::AtLeast, [b, a]) => a.at_most(b),
            (Builtin::Not | Builtin::Negation, [a]) => a.not(),
            (Builtin::Inl | Builtin::Inr, _) if !sort.is_data() => {
                return self.reject(
                    "path-by-path proofs do not support sums with functions or instructions",
                );
            }
            (Builtin::Inl, _) => Term::construct(&sort, 0, args),
            (Builtin::Inr, _) => Term::construct(&sort, 1, args),
            (Builtin::IsLeft, [sum]) => sum.is_variant(0),
            (Builtin::Cons, [first, rest]) => rest.cons(first),
            // The solver knows only that these are functions.
            (Builtin::Append | Builtin::Location | Builtin::Before | Builtin::LocallyBefore, _) => {
                Term::function(&format!("{builtin:?}"), args, &sort)
            }
            _ => panic!("a tree without errors gives {builtin:?} all its arguments"),
        }))
    }

    /// Evaluates a call of the library function `name`. Returns `None` if the prover has no special
    /// rule for it.
    pub(super) fn call_library_function(
        &mut self,
        name: &str,
        head: &Expr,
        env: &Env<'h>,
        args: &[Value<'h>],
    ) -> Evaluated<'h, Option<Value<'h>>> {
        let sort = self.result_sort(head, args.len(), env)?;
        Ok(Some(match (name, args) {
            ("list_accum", [step, start, list]) => self.evaluate_fold(step, start, list, env)?,
            ("flat-map", [function, list]) => {
                let elements = self.list_elements(list)?;
                self.flat_map(&elements, &sort, &|this, it| this.apply(function, it.clone()))?
                    .into()
            }
            ("bag-elements", [bag]) => self.convert_collection(bag, sort)?,
            ("length", [list]) => self.list_length(list)?.into(),
            ("mk-deq", [function]) => function.clone(),
            ("identical", [a, b]) => self.equality_formula(a, b)?.into(),
            // A step that fails at run time has no effect, so any value will do.
            ("fault", _) => {
                self.require_defined(&sort, &Term::bool(false));
                self.unknown_value("fault", &sort)?
            }
            ("l-ordered", [_, relation, list]) => self.ordering_formula(relation, list)?.into(),
            ("sign", [signer, content]) => {
                let fields = vec![self.value_to_term(signer)?, self.value_to_term(content)?];
                let signed = Term::construct(&sort, 0, fields);
                self.note_signed(&signed);
                signed.into()
            }
            ("map-entries", [map]) => {
                let entries = Clause::map_entries(&self.value_to_term(map)?);
                Elements::new(sort, vec![clause_with_value(&entries)]).into()
            }
            (
                "outl" | "outr" | "nth" | "from-upto" | "signer" | "content" | "digest"
                | "map-empty" | "map-find" | "map-put" | "map-remove" | "map-size",
                _,
            ) => self.call_primitive(name, &sort, args)?.into(),
            _ => return Ok(None),
        }))
    }

    /// Evaluates a call of the library function `name` whose arguments and result are all terms,
    /// such as `map-put`.
    fn call_primitive(
        &mut self,
        name: &str,
        sort: &Sort,
        args: &[Value<'h>],
    ) -> Evaluated<'h, Term> {
        Ok(match (name, &self.values_to_terms(args)?[..]) {
            _ if !sort.is_data() => {
                return self.reject(
                    "path-by-path proofs do not support maps of functions or instructions",
                );
            }
            ("outl", [sum]) => self.unwrap_variant(sum, 0),
            ("outr", [sum]) => self.unwrap_variant(sum, 1),
            ("nth", [index, list]) => {
                if let Op::Group(_) = list.op() {
                    let is_counted = list.length().equals(&self.list_length(&list.clone().into())?);
                    if !self.theory.assumptions.contains(&is_counted) {
                        self.theory.assumptions.push(is_counted);
                    }
                }
                Term::option(
                    &index.is_between(&Term::int(0), &list.length()),
                    &list.element_at(index),
                )
            }
            ("from-upto", [first, end]) => Term::range(first, end),
            ("signer", [signed]) => signed.field(0),
            ("content", [signed]) => signed.field(1),
            ("digest", [value]) if value.sort().has_bag() => {
                return self.reject("path-by-path proofs do not support digests of bags");
            }
            ("digest", [value]) => {
                self.has_digests = true;
                value.digest()
            }
            ("map-empty", []) => Term::empty_map(sort),
            ("map-find", [key, map]) => map.find(key),
            ("map-put", [key, value, map]) => map.put(key, value),
            ("map-remove", [key, map]) => map.remove(key),
            ("map-size", [map]) => map.size(),
            _ => panic!("a tree without errors gives `{name}` all its arguments"),
        })
    }

    /// Returns the argument of the constructor `variant` in `sum`. It is a run-time error if `sum`
    /// has another constructor.
    pub(super) fn unwrap_variant(&mut self, sum: &Term, variant: usize) -> Term {
        let argument = sum.select_field(variant, 0);
        self.require_defined(argument.sort(), &sum.is_variant(variant));
        argument
    }

    /// Returns the formula that `relation` holds between each element of `list` and all later
    /// elements.
    fn ordering_formula(&mut self, relation: &Value<'h>, list: &Value<'h>) -> Evaluated<'h, Term> {
        let list = self.value_to_term(list)?;
        let members = ["earlier", "later"].map(|name| Term::variable(name, list.element_sort()));
        let precedes = list.precedes(&members[0], &members[1]);
        let holds = self.under_binder(&members, &precedes, |this| {
            let holds = this.apply_all(relation, &members.clone().map(Value::from))?;
            this.value_to_term(&holds)
        })?;
        Ok(Term::forall(&members, &precedes.implies(&holds)))
    }
}
