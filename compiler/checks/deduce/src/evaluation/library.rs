//! The operators, and the functions of the library that have a meaning of their own. All others are
//! evaluated like those of the text.

use evc_hir::{Builtin, Expr};

use super::collections::unpacked;
use super::{Evaluated, Evaluator};
use crate::sort::Sort;
use crate::term::{Clause, Op, Term};
use crate::value::{Elements, Env, Value};

impl<'h> Evaluator<'h> {
    pub(super) fn builtin(
        &mut self,
        builtin: Builtin,
        head: &Expr,
        env: &Env<'h>,
        args: &[Value<'h>],
    ) -> Evaluated<'h> {
        match (builtin, args) {
            (Builtin::First, [pair]) => return self.part(pair, 0),
            (Builtin::Second, [pair]) => return self.part(pair, 1),
            (Builtin::EqualBy, [decider]) => return Ok(decider.clone()),
            (Builtin::Equal | Builtin::Decider, [a, b]) => return Ok(self.equal(a, b)?.into()),
            (Builtin::Unequal, [a, b]) => return Ok(self.equal(a, b)?.not().into()),
            (Builtin::Append, [a, b]) if a.sort().element().is_some() => {
                return self.appended(a, b);
            }
            (Builtin::Cons, [first, rest @ Value::Elements(_)]) => {
                let first = Elements::new(rest.sort(), vec![Clause::single(first.clone())]);
                return self.appended(&first.into(), rest);
            }
            _ => {}
        }
        let sort = self.result_sort(head, args.len(), env)?;
        let args = self.all_packed(args)?;
        Ok(Value::Term(match (builtin, &args[..]) {
            (Builtin::Add, [a, b]) => a.plus(b),
            (Builtin::Subtract, [a, b]) => a.minus(b),
            (Builtin::Multiply, [a, b]) => a.times(b),
            (Builtin::Divide, [a, b]) => a.divided(b),
            (Builtin::Negate, [a]) => a.negated(),
            (Builtin::Less | Builtin::Greater | Builtin::AtMost | Builtin::AtLeast, [a, _])
                if *a.sort() != Sort::int() =>
            {
                return self.refuse("such proofs compare only integers by size");
            }
            (Builtin::Less, [a, b]) | (Builtin::Greater, [b, a]) => a.less(b),
            (Builtin::AtMost, [a, b]) | (Builtin::AtLeast, [b, a]) => a.at_most(b),
            (Builtin::Not | Builtin::Negation, [a]) => a.not(),
            (Builtin::Inl | Builtin::Inr, _) if !sort.is_data() => {
                return self
                    .refuse("such proofs do not support sums with functions or instructions");
            }
            (Builtin::Inl, _) => Term::construct(&sort, 0, args),
            (Builtin::Inr, _) => Term::construct(&sort, 1, args),
            (Builtin::IsLeft, [sum]) => sum.test(0),
            (Builtin::Cons, [first, rest]) => rest.cons(first),
            // The solver knows only that these are functions.
            (Builtin::Append | Builtin::Location | Builtin::Before | Builtin::LocallyBefore, _) => {
                Term::function(&format!("{builtin:?}"), args, &sort)
            }
            _ => panic!("a tree without errors gives {builtin:?} all its arguments"),
        }))
    }

    /// The result of a function of the library; `None` if it has no meaning of its own.
    pub(super) fn library(
        &mut self,
        name: &str,
        head: &Expr,
        env: &Env<'h>,
        args: &[Value<'h>],
    ) -> Evaluated<'h, Option<Value<'h>>> {
        let sort = self.result_sort(head, args.len(), env)?;
        Ok(Some(match (name, args) {
            ("list_accum", [step, start, list]) => self.fold(step, start, list, env)?,
            ("flat-map", [function, list]) => {
                let elements = self.elements(list)?;
                self.flat_map(&elements, &sort, &|this, it| this.apply(function, it.clone()))?
                    .into()
            }
            ("bag-elements", [bag]) => self.converted(bag, sort)?,
            ("length", [list]) => self.length(list)?.into(),
            ("mk-deq", [function]) => function.clone(),
            ("identical", [a, b]) => self.equal(a, b)?.into(),
            // A step that faults has no effect, so any value will do.
            ("fault", _) => {
                self.require_defined(&sort, &Term::bool(false));
                self.unknown_value("fault", &sort)?
            }
            ("l-ordered", [_, relation, list]) => self.is_ordered(relation, list)?.into(),
            ("sign", [signer, content]) => {
                let fields = vec![self.packed(signer)?, self.packed(content)?];
                let signed = Term::construct(&sort, 0, fields);
                self.sign(&signed);
                signed.into()
            }
            ("map-entries", [map]) => {
                let entries = Clause::entries(&self.packed(map)?);
                Elements::new(sort, vec![unpacked(&entries)]).into()
            }
            (
                "outl" | "outr" | "nth" | "from-upto" | "signer" | "content" | "digest"
                | "map-empty" | "map-find" | "map-put" | "map-remove" | "map-size",
                _,
            ) => self.primitive(name, &sort, args)?.into(),
            _ => return Ok(None),
        }))
    }

    /// The result of a function on terms.
    fn primitive(&mut self, name: &str, sort: &Sort, args: &[Value<'h>]) -> Evaluated<'h, Term> {
        Ok(match (name, &self.all_packed(args)?[..]) {
            _ if !sort.is_data() => {
                return self.refuse("such proofs do not support maps of functions or instructions");
            }
            ("outl", [sum]) => self.unwrapped(sum, 0),
            ("outr", [sum]) => self.unwrapped(sum, 1),
            ("nth", [index, list]) => {
                if let Op::Group(_) = list.op() {
                    let is_counted = list.length().equals(&self.length(&list.clone().into())?);
                    if !self.theory.assumptions.contains(&is_counted) {
                        self.theory.assumptions.push(is_counted);
                    }
                }
                Term::option(&index.is_between(&Term::int(0), &list.length()), &list.at(index))
            }
            ("from-upto", [first, end]) => Term::range(first, end),
            ("signer", [signed]) => signed.field(0),
            ("content", [signed]) => signed.field(1),
            ("digest", [value]) if value.sort().has_bag() => {
                return self.refuse("such proofs do not support digests of bags");
            }
            ("digest", [value]) => {
                self.has_digests = true;
                value.digest()
            }
            ("map-empty", []) => Term::empty(sort),
            ("map-find", [key, map]) => map.find(key),
            ("map-put", [key, value, map]) => map.put(key, value),
            ("map-remove", [key, map]) => map.remove(key),
            ("map-size", [map]) => map.size(),
            _ => panic!("a tree without errors gives `{name}` all its arguments"),
        })
    }

    /// The argument of the constructor of a sum. For another constructor, that is a fault.
    pub(super) fn unwrapped(&mut self, sum: &Term, variant: usize) -> Term {
        let argument = sum.select(variant, 0);
        self.require_defined(argument.sort(), &sum.test(variant));
        argument
    }

    /// The formula that a relation holds between each element of a list and all later ones.
    fn is_ordered(&mut self, relation: &Value<'h>, list: &Value<'h>) -> Evaluated<'h, Term> {
        let list = self.packed(list)?;
        let members = ["earlier", "later"].map(|name| Term::variable(name, list.element_sort()));
        let precedes = list.precedes(&members[0], &members[1]);
        let holds = self.within(&members, &precedes, |this| {
            let holds = this.apply_all(relation, &members.clone().map(Value::from))?;
            this.packed(&holds)
        })?;
        Ok(Term::forall(&members, &precedes.implies(&holds)))
    }
}
