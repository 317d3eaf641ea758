//! Evaluates the library's primitives, which its source files declare as constants.
//!
//! No primitive recurses over a list. Right folds evaluate every step, but a failing step is a
//! run-time error only if its result is used, as the library documents.

use std::sync::Arc;

use evc_base::Span;
use evc_runtime::{Digest, Fault, FaultKind, Site, Value};

use crate::equality::structure;
use crate::meaning::{List, Meaning, Operator, Primitive};
use crate::probing::Note;
use crate::{Reference, stack};

/// The error message for a process that signs for another location. Propositions may refer to the
/// signatures of any location.
const SIGNS_FOR_ANOTHER: &str = "a process can sign only for itself";

type Evaluated = Result<Meaning, Fault>;

impl Reference {
    /// Applies `primitive` to `args`. Returns a partial application if there are too few arguments.
    pub(crate) fn apply_primitive(
        &self,
        primitive: Primitive,
        args: Vec<Meaning>,
        span: Span,
    ) -> Evaluated {
        // `linearizable` stays unevaluated, because a proposition is decided on a whole run.
        if args.len() < primitive.arity() || primitive == Primitive::Linearizable {
            return Ok(Meaning::Operator(Operator::Primitive(primitive), args.into()));
        }
        match (primitive, &args[..]) {
            (Primitive::Fault, [Meaning::Atom(Value::Str(text))]) => {
                Err(self.fault_at(FaultKind::Raised(text.to_string()), span))
            }
            (Primitive::ListAccum, [f, state, Meaning::List(list)]) => {
                let elements = list.elements();
                self.note_fold(span, state, &[]);
                elements.iter().zip(1..).try_fold(state.clone(), |state, (x, count)| {
                    let next = self.apply_all(f.clone(), [state, x.clone()], span)?;
                    self.note_fold(span, &next, elements.split_at(count).0);
                    Ok(next)
                })
            }
            (Primitive::Reduce, [f, last, Meaning::List(list)]) => {
                self.fold_right(list, last, &|x, _, rest| {
                    self.apply_all(f.clone(), [x.clone(), rest], span)
                })
            }
            (Primitive::ListInd, [Meaning::List(list), last, f]) => {
                self.fold_right(list, last, &|x, others, rest| {
                    let args = [x.clone(), Meaning::List(others), rest];
                    self.apply_all(f.clone(), args, span)
                })
            }
            (Primitive::ListWalk, [f, state, Meaning::List(list)]) => {
                self.eval_list_walk(f, state, list, span)
            }
            (Primitive::Length, [Meaning::List(list)]) => {
                self.count_to_int(list.elements().len(), span)
            }
            (Primitive::Nth, [Meaning::Atom(Value::Int(index)), Meaning::List(list)]) => {
                let index = usize::try_from(*index).ok();
                let found = index.and_then(|index| list.elements().get(index));
                Ok(Meaning::from_option(found.cloned()))
            }
            (
                Primitive::FromUpto,
                [Meaning::Atom(Value::Int(from)), Meaning::Atom(Value::Int(to))],
            ) => {
                let range = evc_runtime::list::range(*from, *to, Site::UNKNOWN)
                    .map_err(|fault| self.fault_at(fault.kind.clone(), span))?;
                Ok(Meaning::list(range.map(Meaning::int).collect()))
            }
            (Primitive::MkDeq | Primitive::MapImplementation, [given])
            | (Primitive::SetImplementation, [given]) => Ok(given.clone()),
            (Primitive::BagElements, [Meaning::Bag(bag)]) => Ok(Meaning::list(bag.to_vec())),
            (Primitive::Identical, [a, b]) => {
                let a = structure(a);
                let b = structure(b);
                let same = a.zip(b).map(|(a, b)| a == b);
                same.map(Meaning::bool).ok_or_else(|| self.ill_typed(span))
            }
            (Primitive::Sign, [Meaning::Atom(Value::Loc(signer)), content]) => {
                if stack::own_location().is_some_and(|own| own != *signer) {
                    Err(self.fault_at(FaultKind::Raised(SIGNS_FOR_ANOTHER.into()), span))
                } else {
                    let signed = Meaning::signed(*signer, content.clone());
                    self.record_note(|| self.export_untyped(&signed).map(Note::Sign));
                    Ok(signed)
                }
            }
            (Primitive::Signer, [Meaning::Signed(signed)]) => Ok(Meaning::loc(signed.signer)),
            (Primitive::Content, [Meaning::Signed(signed)]) => Ok(signed.content.clone()),
            (Primitive::Digest, [value]) => {
                let value = structure(value).ok_or_else(|| self.ill_typed(span))?;
                Ok(Meaning::Atom(Value::Digest(Digest::of(&value))))
            }
            _ => self.apply_map_primitive(primitive, &args, span),
        }
    }

    fn apply_map_primitive(&self, primitive: Primitive, args: &[Meaning], span: Span) -> Evaluated {
        let place = |key: &Meaning| structure(key).ok_or_else(|| self.ill_typed(span));
        match (primitive, args) {
            (Primitive::MapEmpty, []) => Ok(Meaning::Map(rpds::RedBlackTreeMap::new_sync())),
            (Primitive::MapFind, [key, Meaning::Map(map)]) => {
                Ok(Meaning::from_option(map.get(&place(key)?).map(|(_, value)| value.clone())))
            }
            (Primitive::MapPut, [key, value, Meaning::Map(map)]) => {
                Ok(Meaning::Map(map.insert(place(key)?, (key.clone(), value.clone()))))
            }
            (Primitive::MapRemove, [key, Meaning::Map(map)]) => {
                Ok(Meaning::Map(map.remove(&place(key)?)))
            }
            (Primitive::MapSize, [Meaning::Map(map)]) => self.count_to_int(map.size(), span),
            (Primitive::MapEntries, [Meaning::Map(map)]) => {
                let pairs = map.values();
                let pairs =
                    pairs.map(|(key, value)| Meaning::tuple(vec![key.clone(), value.clone()]));
                Ok(Meaning::list(pairs.collect()))
            }
            _ => Err(self.ill_typed(span)),
        }
    }

    /// Converts `count` to an integer value, or fails with an overflow.
    fn count_to_int(&self, count: usize, span: Span) -> Evaluated {
        let count = i64::try_from(count).map_err(|_| self.fault_at(FaultKind::Overflow, span))?;
        Ok(Meaning::int(count))
    }

    /// Folds `list` from the right, starting with `last`. `step` receives an element, the rest of
    /// the list, and the result for the rest. An error in a step is deferred until its result is
    /// used.
    fn fold_right(
        &self,
        list: &List,
        last: &Meaning,
        step: &dyn Fn(&Meaning, List, Meaning) -> Evaluated,
    ) -> Evaluated {
        let mut result = Ok(last.clone());
        for (index, element) in list.elements().iter().enumerate().rev() {
            let rest = result.unwrap_or_else(|fault| Meaning::Faulty(Arc::new(fault)));
            result = step(element, list.without_first(index + 1), rest);
        }
        result
    }

    /// Folds `list` from the left with `f`, which returns a new state and a list. Returns the pair
    /// of the final state and the concatenation of those lists.
    fn eval_list_walk(&self, f: &Meaning, state: &Meaning, list: &List, span: Span) -> Evaluated {
        let mut state = state.clone();
        let mut written = Vec::new();
        for element in list.elements() {
            let made = self.apply_all(f.clone(), [state, element.clone()], span)?;
            let (next, part) = made.as_pair().ok_or_else(|| self.ill_typed(span))?;
            let part = part.as_list().ok_or_else(|| self.ill_typed(span))?;
            written.extend(part.elements().iter().cloned());
            state = next;
        }
        Ok(Meaning::tuple(vec![state, Meaning::list(written)]))
    }
}
