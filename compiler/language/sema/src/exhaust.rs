//! Checks whether the arms of a `case` cover every value, and whether every arm is reachable.
//!
//! Both are the same question: is there a value that a row of patterns matches and no row above it
//! does? The algorithm is that of Luc Maranget ("Warnings for pattern matching", Journal of
//! Functional Programming 17(3), 2007). It looks at the constructor of the first pattern. If that
//! pattern matches everything, it looks at every constructor in turn, or at a constructor that no
//! row names. The value is constructed on the way back.
//!
//! The problem is NP-complete, so the number of steps is limited; beyond the limit the answer is
//! [`TooLarge`], never a guess.

use std::collections::BTreeSet;

use smol_str::SmolStr;

use crate::hir::{Hir, Pat, PatKind, TypeDefId, TypeDefKind};

/// How many patterns one query may visit.
const STEPS_MAX: usize = 1_000_000;

/// How many patterns one row may contain, including nested ones: rows are traversed recursively.
const DEPTH_MAX: usize = 1_000;

/// The limits were exceeded.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TooLarge;

/// The outermost constructor of a value.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Head {
    /// `()`
    Unit,
    /// A pair; a longer tuple is a pair whose second component is a tuple.
    Pair,
    /// A record with those of its fields that some pattern of the `case` names.
    Record(Vec<SmolStr>),
    /// An integer.
    Int(i64),
    /// `true` or `false`
    Bool(bool),
    /// A string.
    Str(SmolStr),
    /// A token.
    Tok(SmolStr),
    /// `inl`
    Inl,
    /// `inr`
    Inr,
    /// A constructor of a data type, by its place among those of the type.
    Data(TypeDefId, u32),
    /// The empty list.
    Nil,
    /// A list with a first element.
    Cons,
}

impl Head {
    /// Its number of components.
    fn arity(&self) -> usize {
        match self {
            Self::Pair | Self::Cons => 2,
            Self::Record(fields) => fields.len(),
            Self::Inl | Self::Inr | Self::Data(..) => 1,
            Self::Unit | Self::Int(_) | Self::Bool(_) | Self::Str(_) | Self::Tok(_) | Self::Nil => {
                0
            }
        }
    }

    /// All constructors of the same type; `None` if there are too many to list.
    fn family(&self, hir: &Hir) -> Option<Vec<Self>> {
        match self {
            Self::Unit | Self::Pair | Self::Record(_) => Some(vec![self.clone()]),
            Self::Bool(_) => Some(vec![Self::Bool(true), Self::Bool(false)]),
            Self::Inl | Self::Inr => Some(vec![Self::Inl, Self::Inr]),
            Self::Nil | Self::Cons => Some(vec![Self::Nil, Self::Cons]),
            Self::Data(id, _) => match &hir[*id].kind {
                TypeDefKind::Data(constructors) => {
                    Some((0..constructors.len() as u32).map(|at| Self::Data(*id, at)).collect())
                }
                _ => None,
            },
            Self::Int(_) | Self::Str(_) | Self::Tok(_) => None,
        }
    }
}

/// A pattern without variables; also a set of values.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Pattern {
    /// Matches anything.
    Any,
    /// Matches values of this constructor whose components match the patterns.
    Of(Head, Vec<Pattern>),
}

impl Pattern {
    /// The values that the patterns of a `case` match.
    pub fn all(pats: &[&Pat]) -> Vec<Self> {
        let mut fields = BTreeSet::new();
        pats.iter().for_each(|pat| named_fields(pat, &mut fields));
        let fields: Vec<SmolStr> = fields.into_iter().collect();
        pats.iter().map(|pat| Self::of(pat, &fields)).collect()
    }

    /// The values that a pattern matches. The type of a record need not be known yet, so all
    /// records count as having all the `fields`.
    fn of(pat: &Pat, fields: &[SmolStr]) -> Self {
        let of = |head, parts: &[&Pat]| {
            Self::Of(head, parts.iter().map(|part| Self::of(part, fields)).collect())
        };
        match &pat.kind {
            PatKind::Wild | PatKind::Var(_) => Self::Any,
            PatKind::Unit => of(Head::Unit, &[]),
            PatKind::Tuple(parts) => Self::tuple(parts, fields),
            PatKind::Record(written) => {
                let parts = fields.iter().map(|field| {
                    let part = written.iter().find(|(name, _)| name == field);
                    part.map_or(Self::Any, |(_, part)| Self::of(part, fields))
                });
                Self::Of(Head::Record(fields.to_vec()), parts.collect())
            }
            PatKind::Int(value) => of(Head::Int(*value), &[]),
            PatKind::Bool(value) => of(Head::Bool(*value), &[]),
            PatKind::Str(text) => of(Head::Str(text.clone()), &[]),
            PatKind::Tok(text) => of(Head::Tok(text.clone()), &[]),
            PatKind::Inl(inner) => of(Head::Inl, &[inner]),
            PatKind::Inr(inner) => of(Head::Inr, &[inner]),
            PatKind::Constructor(id, at, inner) => of(Head::Data(*id, *at), &[inner]),
            PatKind::Nil => of(Head::Nil, &[]),
            PatKind::Cons(head, tail) => of(Head::Cons, &[head, tail]),
        }
    }

    /// Tuples are pairs nested to the right, so that tuples of different lengths can be compared.
    fn tuple(parts: &[Pat], fields: &[SmolStr]) -> Self {
        let mut rest = parts.iter().rev().map(|part| Self::of(part, fields));
        let last = rest.next().unwrap_or(Self::Any);
        rest.fold(last, |tail, head| Self::Of(Head::Pair, vec![head, tail]))
    }
}

/// Adds the fields that a pattern names.
fn named_fields(pat: &Pat, found: &mut BTreeSet<SmolStr>) {
    match &pat.kind {
        PatKind::Record(fields) => {
            for (name, part) in fields {
                found.insert(name.clone());
                named_fields(part, found);
            }
        }
        PatKind::Tuple(parts) => parts.iter().for_each(|part| named_fields(part, found)),
        PatKind::Inl(part) | PatKind::Inr(part) | PatKind::Constructor(_, _, part) => {
            named_fields(part, found);
        }
        PatKind::Cons(head, tail) => [head, tail].iter().for_each(|part| named_fields(part, found)),
        _ => {}
    }
}

/// An unreachable arm.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Redundant {
    /// Which it is.
    pub arm: usize,
    /// The single arm above it that matches all its values, if there is one.
    pub by: Option<usize>,
}

/// Values that no arm matches, if there are any.
///
/// # Errors
/// [`TooLarge`] if the arms combine in too many ways to tell.
pub fn missing(hir: &Hir, arms: &[Pattern]) -> Result<Option<Pattern>, TooLarge> {
    let mut search = Search { hir, steps: 0 };
    let rows: Vec<_> = arms.iter().map(|arm| vec![arm]).collect();
    Ok(search.value(&rows, &[&Pattern::Any], 0)?.and_then(|mut value| value.pop()))
}

/// The unreachable arms, in order.
///
/// # Errors
/// [`TooLarge`] if the arms combine in too many ways to tell.
pub fn redundant(hir: &Hir, arms: &[Pattern]) -> Result<Vec<Redundant>, TooLarge> {
    let mut search = Search { hir, steps: 0 };
    let mut above: Vec<Vec<&Pattern>> = Vec::new();
    let mut found = Vec::new();
    for (at, arm) in arms.iter().enumerate() {
        if search.value(&above, &[arm], 0)?.is_none() {
            let mut by = None;
            for (earlier, row) in above.iter().enumerate() {
                if search.value(std::slice::from_ref(row), &[arm], 0)?.is_none() {
                    by = Some(earlier);
                    break;
                }
            }
            found.push(Redundant { arm: at, by });
        }
        above.push(vec![arm]);
    }
    Ok(found)
}

const ANY: &Pattern = &Pattern::Any;

/// The search for a value, with the number of steps so far.
struct Search<'a> {
    hir: &'a Hir,
    steps: usize,
}

impl Search<'_> {
    /// Values that match `row` and no row of `above`.
    fn value(
        &mut self,
        above: &[Vec<&Pattern>],
        row: &[&Pattern],
        depth: usize,
    ) -> Result<Option<Vec<Pattern>>, TooLarge> {
        self.steps += 1 + above.len();
        if self.steps > STEPS_MAX || depth > DEPTH_MAX {
            return Err(TooLarge);
        }
        if above.iter().any(|row| row.iter().all(|pattern| **pattern == Pattern::Any)) {
            return Ok(None);
        }
        let Some((first, rest)) = row.split_first() else { return Ok(Some(Vec::new())) };
        if let Pattern::Of(head, parts) = first {
            let parts: Vec<_> = parts.iter().collect();
            return self.built_by(head, &parts, above, rest, depth);
        }
        let named: BTreeSet<&Head> = above.iter().filter_map(|row| head(row)).collect();
        let family = named.first().and_then(|head| head.family(self.hir));
        let absent = match &family {
            Some(family) => family.iter().find(|head| !named.contains(head)),
            None => None,
        };
        if let (Some(family), None) = (&family, absent) {
            for head in family {
                let parts = vec![ANY; head.arity()];
                let found = self.built_by(head, &parts, above, rest, depth)?;
                if found.is_some() {
                    return Ok(found);
                }
            }
            return Ok(None);
        }
        let others: Vec<Vec<&Pattern>> = above
            .iter()
            .filter(|row| head(row).is_none())
            .map(|row| row.iter().skip(1).copied().collect())
            .collect();
        let other = match absent {
            Some(head) => Pattern::Of(head.clone(), vec![Pattern::Any; head.arity()]),
            None => unnamed(&named),
        };
        let found = self.value(&others, rest, depth + 1)?;
        Ok(found.map(|values| std::iter::once(other).chain(values).collect()))
    }

    /// Like `value`, but the first value has the constructor `head`.
    fn built_by(
        &mut self,
        head: &Head,
        parts: &[&Pattern],
        above: &[Vec<&Pattern>],
        rest: &[&Pattern],
        depth: usize,
    ) -> Result<Option<Vec<Pattern>>, TooLarge> {
        let above: Vec<_> = above.iter().filter_map(|row| specialised(row, head)).collect();
        let row: Vec<_> = parts.iter().chain(rest).copied().collect();
        let Some(mut values) = self.value(&above, &row, depth + 1)? else { return Ok(None) };
        let others = values.split_off(head.arity());
        let value = Pattern::Of(head.clone(), values);
        Ok(Some(std::iter::once(value).chain(others).collect()))
    }
}

/// The constructor that the first pattern of a row requires.
fn head<'a>(row: &[&'a Pattern]) -> Option<&'a Head> {
    match row.first() {
        Some(Pattern::Of(head, _)) => Some(head),
        _ => None,
    }
}

/// The rest of a row if the first value has this constructor.
fn specialised<'a>(row: &[&'a Pattern], by: &Head) -> Option<Vec<&'a Pattern>> {
    let (first, rest) = row.split_first()?;
    let parts: Vec<&Pattern> = match first {
        Pattern::Any => vec![ANY; by.arity()],
        Pattern::Of(head, parts) if head == by => parts.iter().collect(),
        Pattern::Of(..) => return None,
    };
    Some(parts.into_iter().chain(rest.iter().copied()).collect())
}

/// A pattern for values whose constructor is not in `named`: for integers the least such integer
/// from 0, for other types the wildcard.
fn unnamed(named: &BTreeSet<&Head>) -> Pattern {
    match named.first() {
        Some(Head::Int(_)) => (0..)
            .map(Head::Int)
            .find(|head| !named.contains(head))
            .map_or(Pattern::Any, |head| Pattern::Of(head, Vec::new())),
        _ => Pattern::Any,
    }
}

/// Generalises literals to a variable: the pattern of an arm that covers these values.
pub fn general(values: &Pattern) -> Pattern {
    match values {
        Pattern::Any | Pattern::Of(Head::Int(_) | Head::Str(_) | Head::Tok(_), _) => Pattern::Any,
        Pattern::Of(head, parts) => Pattern::Of(head.clone(), parts.iter().map(general).collect()),
    }
}

/// The precedence of a position in a pattern.
#[derive(Clone, Copy, PartialEq, PartialOrd)]
enum Precedence {
    List,
    Operand,
    Argument,
}

/// Values as an evml pattern.
pub fn show(hir: &Hir, values: &Pattern) -> String {
    text(hir, values, Precedence::List)
}

fn text(hir: &Hir, pattern: &Pattern, at: Precedence) -> String {
    let Pattern::Of(head, parts) = pattern else { return "_".to_owned() };
    let part = |index: usize, at| parts.get(index).map_or_else(String::new, |p| text(hir, p, at));
    let (text, precedence) = match head {
        Head::Unit => ("()".to_owned(), Precedence::Argument),
        Head::Int(value) if *value < 0 => {
            (format!("~{}", value.unsigned_abs()), Precedence::Argument)
        }
        Head::Int(value) => (value.to_string(), Precedence::Argument),
        Head::Bool(value) => (value.to_string(), Precedence::Argument),
        Head::Str(text) => (format!("{text:?}"), Precedence::Argument),
        Head::Tok(text) => (format!("`{text}`"), Precedence::Argument),
        Head::Nil => ("[]".to_owned(), Precedence::Argument),
        Head::Pair => (tuple(hir, pattern), Precedence::Argument),
        Head::Record(fields) => (record(hir, fields, parts), Precedence::Argument),
        Head::Cons => {
            let head = part(0, Precedence::Operand);
            let tail = part(1, Precedence::List);
            (format!("{head} . {tail}"), Precedence::List)
        }
        Head::Inl => (format!("inl {}", part(0, Precedence::Argument)), Precedence::Operand),
        Head::Inr => (format!("inr {}", part(0, Precedence::Argument)), Precedence::Operand),
        Head::Data(id, index) => {
            let name = match &hir[*id].kind {
                TypeDefKind::Data(constructors) => constructors.get(*index as usize),
                _ => None,
            };
            if let Some(constant) = name.filter(|constructor| constructor.is_constant) {
                return constant.name.to_string();
            }
            let name = name.map_or("_", |constructor| constructor.name.as_str());
            (format!("{name} {}", part(0, Precedence::Argument)), Precedence::Operand)
        }
    };
    if precedence < at { format!("({text})") } else { text }
}

fn tuple(hir: &Hir, pattern: &Pattern) -> String {
    let mut parts = Vec::new();
    let mut rest = pattern;
    while let Pattern::Of(Head::Pair, pair) = rest {
        let [first, second] = pair.as_slice() else { break };
        parts.push(text(hir, first, Precedence::List));
        rest = second;
    }
    parts.push(text(hir, rest, Precedence::List));
    format!("({})", parts.join(", "))
}

/// A record with the fields that matter.
fn record(hir: &Hir, fields: &[SmolStr], parts: &[Pattern]) -> String {
    let texts = fields.iter().zip(parts).map(|(field, part)| (field, show(hir, part)));
    let texts = texts.filter(|(_, text)| text != "_");
    let texts: Vec<String> = texts.map(|(field, text)| format!("{field} := {text}")).collect();
    if texts.is_empty() { "_".to_owned() } else { format!("{{{}}}", texts.join("; ")) }
}
