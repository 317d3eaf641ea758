//! Equality of values (`types.md` of the manual).
//!
//! `=` depends on the static type of its operands: pairs, sums, data types and lists are compared
//! by their parts, bags as multisets, and values of a type parameter by its decider, also inside
//! other values. In a recursive data type with a decider, each constructor counts as a nested call.

use std::sync::Arc;

use evc_base::Span;
use evc_hir::ty::{Con, TyId, View};
use evc_hir::{Constructor, ParamId, TypeDefId, TypeDefKind};
use evc_runtime::{Fault, FaultKind, Signed, Tok, Value};

use crate::meaning::Meaning;
use crate::{Reference, stack};

/// The prefix of the token that represents a fresh value. No token in a specification contains a
/// backquote.
const FRESH: &str = "`any other value ";

impl Reference {
    /// Returns whether `a` and `b` are equal as values of type `ty`.
    pub(crate) fn are_equal(
        &self,
        ty: TyId,
        a: &Meaning,
        b: &Meaning,
        span: Span,
    ) -> Result<bool, Fault> {
        let types = &self.program.hir.types;
        let View::Con(con, args) = types.view(ty) else {
            return self.have_same_structure(a, b, span);
        };
        match (con, args, a, b) {
            (Con::Product, _, Meaning::Tuple(these), Meaning::Tuple(those)) => {
                let tys = types.product_components(ty);
                let these = split_components(these, tys.len());
                let those = split_components(those, tys.len());
                for ((a, b), ty) in these.iter().zip(&those).zip(tys) {
                    if !self.are_equal(ty, a, b, span)? {
                        return Ok(false);
                    }
                }
                Ok(these.len() == those.len())
            }
            (Con::Record(_), types, Meaning::Record(_, these), Meaning::Record(_, those)) => {
                for ((a, b), ty) in these.iter().zip(those.iter()).zip(types) {
                    if !self.are_equal(*ty, a, b, span)? {
                        return Ok(false);
                    }
                }
                Ok(true)
            }
            (Con::List, [element], Meaning::List(these), Meaning::List(those)) => {
                self.all_equal(*element, these.elements(), those.elements(), span)
            }
            (Con::Bag, [element], Meaning::Bag(these), Meaning::Bag(those)) => {
                self.are_equal_bags(*element, these, those, span)
            }
            (Con::Sum, [ty, _], Meaning::Inl(a), Meaning::Inl(b))
            | (Con::Sum, [_, ty], Meaning::Inr(a), Meaning::Inr(b)) => {
                self.are_equal(*ty, a, b, span)
            }
            (Con::Named(..), [content], Meaning::Signed(this), Meaning::Signed(that)) => {
                Ok(this.signer == that.signer
                    && self.are_equal(*content, &this.content, &that.content, span)?)
            }
            (Con::Named(id, _), args, a, b) => match (&self.program.hir[*id].kind, args, a, b) {
                (TypeDefKind::Parameter { decider: Some(decider) }, ..) => {
                    self.call_decider(*decider, a, b, span)
                }
                (TypeDefKind::Data(all), _, Meaning::Data(name, a), Meaning::Data(other, b))
                    if !self.is_compared_by_structure(ty) =>
                {
                    let constructor = all.iter().find(|it| it.name == name.as_str());
                    let content = constructor.ok_or_else(|| self.ill_typed(span))?.ty;
                    let compare = || Ok(name == other && self.are_equal(content, a, b, span)?);
                    if !all.iter().any(|it| self.mentions_type(it.ty, &|inner| inner == *id, None))
                    {
                        return compare();
                    }
                    stack::with_nested_call(|| stack::grow_if_needed(compare))
                        .unwrap_or_else(|| Err(self.fault_at(FaultKind::TooDeep, span)))
                }
                (
                    TypeDefKind::Constant { .. },
                    [_, value],
                    Meaning::Map(these),
                    Meaning::Map(those),
                ) => {
                    let values = |(_, value): &(Meaning, Meaning)| value.clone();
                    let a: Vec<_> = these.values().map(values).collect();
                    let b: Vec<_> = those.values().map(values).collect();
                    Ok(these.keys().eq(those.keys()) && self.all_equal(*value, &a, &b, span)?)
                }
                _ => self.have_same_structure(a, b, span),
            },
            _ => self.have_same_structure(a, b, span),
        }
    }

    /// Returns whether equality on `ty` is structural equality. It is unless `ty` contains a type
    /// parameter with its own decider, possibly inside a data type. With structural equality, an
    /// equation such as `s.role = Leader t` can be solved for `t`.
    pub fn is_compared_by_structure(&self, ty: TyId) -> bool {
        !self.mentions_type(ty, &|id| self.has_decider(id), None)
    }

    fn has_decider(&self, id: TypeDefId) -> bool {
        matches!(self.program.hir[id].kind, TypeDefKind::Parameter { decider: Some(_) })
    }

    /// Returns whether `ty` contains a declared type that satisfies `is_wanted`, also looking
    /// inside data types. `within` is the data type whose declaration contains `ty`. That suffices
    /// to stop the recursion, because a data type can refer only to itself and to earlier types.
    fn mentions_type(
        &self,
        ty: TyId,
        is_wanted: &dyn Fn(TypeDefId) -> bool,
        within: Option<TypeDefId>,
    ) -> bool {
        let hir = &self.program.hir;
        hir.types.any_part(ty, &|view| {
            let View::Con(Con::Named(id, _), _) = view else { return false };
            let inside = |it: &Constructor| self.mentions_type(it.ty, is_wanted, Some(*id));
            match &hir[*id].kind {
                _ if is_wanted(*id) => true,
                TypeDefKind::Data(all) => within != Some(*id) && all.iter().any(inside),
                _ => false,
            }
        })
    }

    /// Whether two values have the same structure.
    fn have_same_structure(&self, a: &Meaning, b: &Meaning, span: Span) -> Result<bool, Fault> {
        let both = structure(a).zip(structure(b));
        both.map(|(a, b)| a == b).ok_or_else(|| self.ill_typed(span))
    }

    /// Compares `a` and `b` by calling `decider`, the equality function of a type parameter.
    fn call_decider(
        &self,
        decider: ParamId,
        a: &Meaning,
        b: &Meaning,
        span: Span,
    ) -> Result<bool, Fault> {
        let decider = self.param_value(decider);
        let decider = decider.ok_or_else(|| self.ill_typed(span))?;
        let answer = self.apply_all(decider, [a.clone(), b.clone()], span)?;
        answer.as_bool().ok_or_else(|| self.ill_typed(span))
    }

    /// Returns whether two sequences with elements of type `ty` have the same length and are equal
    /// element by element.
    fn all_equal(
        &self,
        ty: TyId,
        these: &[Meaning],
        those: &[Meaning],
        span: Span,
    ) -> Result<bool, Fault> {
        if these.len() != those.len() {
            return Ok(false);
        }
        for (a, b) in these.iter().zip(those) {
            if !self.are_equal(ty, a, b, span)? {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// Whether two bags contain each element equally often.
    fn are_equal_bags(
        &self,
        ty: TyId,
        these: &[Meaning],
        those: &[Meaning],
        span: Span,
    ) -> Result<bool, Fault> {
        let mut left: Vec<&Meaning> = those.iter().collect();
        for a in these {
            let mut found = None;
            for (at, b) in left.iter().enumerate() {
                if self.are_equal(ty, a, b, span)? {
                    found = Some(at);
                    break;
                }
            }
            match found {
                Some(at) => left.remove(at),
                None => return Ok(false),
            };
        }
        Ok(left.is_empty())
    }
}

/// Splits the `parts` of a tuple into `count` components, the last of which may be a tuple itself.
fn split_components(parts: &[Meaning], count: usize) -> Vec<Meaning> {
    let (firsts, rest) = parts.split_at(count.saturating_sub(1).min(parts.len()));
    firsts.iter().cloned().chain([Meaning::tuple_tail(rest)]).collect()
}

/// Returns the structure of `meaning`: a canonical form that does not depend on its type. The
/// elements of a bag are sorted, so that equal values have equal structures. Maps are ordered by
/// the structures of their keys. Returns `None` for functions, classes and propositions.
pub(crate) fn structure(meaning: &Meaning) -> Option<Value> {
    let all = |parts: &[Meaning]| parts.iter().map(structure).collect::<Option<Vec<_>>>();
    Some(match meaning {
        Meaning::Atom(Value::Function(_))
        | Meaning::Closure(_)
        | Meaning::Operator(..)
        | Meaning::Class(_)
        | Meaning::Proposition(_)
        | Meaning::Faulty(_)
        | Meaning::Placeholder(_) => return None,
        Meaning::Atom(value) => value.clone(),
        Meaning::Event(at, _) => Value::Int(*at as i64),
        Meaning::Tuple(parts) => Value::tuple(all(parts)?),
        Meaning::Record(fields, parts) => fields.with(all(parts)?),
        Meaning::List(list) => Value::list(all(list.elements())?),
        Meaning::Bag(parts) => {
            let mut parts = all(parts)?;
            parts.sort_unstable();
            Value::bag(parts)
        }
        Meaning::Inl(inner) => Value::Inl(Arc::new(structure(inner)?)),
        Meaning::Inr(inner) => Value::Inr(Arc::new(structure(inner)?)),
        Meaning::Data(name, inner) => Value::Data(name.clone(), Arc::new(structure(inner)?)),
        Meaning::Signed(signed) => {
            Value::Signed(Signed::new(signed.signer, structure(&signed.content)?))
        }
        Meaning::Map(map) => {
            let entries =
                map.iter().map(|(key, (_, value))| Some((key.clone(), structure(value)?)));
            Value::Map(entries.collect::<Option<_>>()?)
        }
        Meaning::Msg(msg) => Value::Msg(Arc::new(msg.content.clone())),
    })
}

/// Returns the structure of a fresh value, which equals no other value. Different `number`s give
/// different values.
pub(crate) fn fresh_structure(number: usize) -> Value {
    Value::Tok(Tok::new(&format!("{FRESH}{number}")))
}

/// Whether a structure is that of a fresh value.
pub(crate) fn is_fresh(structure: &Value) -> bool {
    matches!(structure, Value::Tok(token) if token.as_str().starts_with(FRESH))
}
