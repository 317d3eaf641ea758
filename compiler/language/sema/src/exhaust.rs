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

/// The error for a check that exceeded the limit on its steps or on its recursion depth.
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
    /// A constructor of a data type, identified by the type and the constructor's index in it.
    Data(TypeDefId, u32),
    /// The empty list.
    Nil,
    /// A list with a first element.
    Cons,
}

impl Head {
    /// Returns the number of components that this constructor takes.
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

    /// Returns all constructors of the type that `self` belongs to, or `None` if there are too many
    /// to list, as for integers.
    fn constructors_of_type(&self, hir: &Hir) -> Option<Vec<Self>> {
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

/// A pattern without variable names. It also represents the set of values that it matches.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Pattern {
    /// Matches anything.
    Any,
    /// Matches values of this constructor whose components match the patterns.
    Of(Head, Vec<Pattern>),
}

impl Pattern {
    /// Converts the patterns of all arms of a `case`. Each record pattern is extended to all fields
    /// that any arm names.
    pub fn from_arms(pats: &[&Pat]) -> Vec<Self> {
        let mut fields = BTreeSet::new();
        for pat in pats {
            collect_field_names(pat, &mut fields);
        }
        let fields: Vec<SmolStr> = fields.into_iter().collect();
        pats.iter().map(|pat| Self::from_pat(pat, &fields)).collect()
    }

    /// Converts the HIR pattern `pat`. The type of a record may still be unknown, so every record
    /// pattern is treated as having all of `fields`.
    fn from_pat(pat: &Pat, fields: &[SmolStr]) -> Self {
        let of = |head, parts: &[&Pat]| {
            Self::Of(head, parts.iter().map(|part| Self::from_pat(part, fields)).collect())
        };
        match &pat.kind {
            PatKind::Wild | PatKind::Var(_) => Self::Any,
            PatKind::Unit => of(Head::Unit, &[]),
            PatKind::Tuple(parts) => Self::from_tuple(parts, fields),
            PatKind::Record(written) => {
                let parts = fields.iter().map(|field| {
                    let part = written.iter().find(|(name, _)| name == field);
                    part.map_or(Self::Any, |(_, part)| Self::from_pat(part, fields))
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

    /// Converts a tuple pattern to pairs nested to the right, so that tuples of different lengths
    /// can be compared: `(a, b, c)` becomes `(a, (b, c))`.
    fn from_tuple(parts: &[Pat], fields: &[SmolStr]) -> Self {
        let mut rest = parts.iter().rev().map(|part| Self::from_pat(part, fields));
        let last = rest.next().unwrap_or(Self::Any);
        rest.fold(last, |tail, head| Self::Of(Head::Pair, vec![head, tail]))
    }
}

/// Adds the names of all record fields that occur in `pat` to `found`.
fn collect_field_names(pat: &Pat, found: &mut BTreeSet<SmolStr>) {
    match &pat.kind {
        PatKind::Record(fields) => {
            for (name, part) in fields {
                found.insert(name.clone());
                collect_field_names(part, found);
            }
        }
        PatKind::Tuple(parts) => {
            for part in parts {
                collect_field_names(part, found);
            }
        }
        PatKind::Inl(part) | PatKind::Inr(part) | PatKind::Constructor(_, _, part) => {
            collect_field_names(part, found);
        }
        PatKind::Cons(head, tail) => {
            for part in &[head, tail] {
                collect_field_names(part, found);
            }
        }
        _ => {}
    }
}

/// An unreachable arm.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Redundant {
    /// The index of the unreachable arm.
    pub arm: usize,
    /// The index of an earlier arm that alone matches all values of this arm, if there is one.
    pub by: Option<usize>,
}

/// Returns a pattern for some values that none of `arms` matches, or `None` if the arms are
/// exhaustive.
///
/// # Errors
/// [`TooLarge`] if the arms combine in too many ways to tell.
pub fn find_unmatched_values(hir: &Hir, arms: &[Pattern]) -> Result<Option<Pattern>, TooLarge> {
    let mut search = Search { hir, steps: 0 };
    let rows: Vec<_> = arms.iter().map(|arm| vec![arm]).collect();
    Ok(search.find_witness(&rows, &[&Pattern::Any], 0)?.and_then(|mut value| value.pop()))
}

/// Returns the arms that can never match because earlier arms cover them, in source order.
///
/// # Errors
/// [`TooLarge`] if the arms combine in too many ways to tell.
pub fn find_redundant_arms(hir: &Hir, arms: &[Pattern]) -> Result<Vec<Redundant>, TooLarge> {
    let mut search = Search { hir, steps: 0 };
    let mut above: Vec<Vec<&Pattern>> = Vec::new();
    let mut found = Vec::new();
    for (at, arm) in arms.iter().enumerate() {
        if search.find_witness(&above, &[arm], 0)?.is_none() {
            let mut by = None;
            for (earlier, row) in above.iter().enumerate() {
                if search.find_witness(std::slice::from_ref(row), &[arm], 0)?.is_none() {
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

/// The state of a search for unmatched values, with the number of steps taken so far.
struct Search<'a> {
    hir: &'a Hir,
    steps: usize,
}

impl Search<'_> {
    /// Searches for values, one per column, that match `row` but none of the rows in `above`.
    /// Returns `None` if there are no such values.
    fn find_witness(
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
            return self.find_witness_with_head(head, &parts, above, rest, depth);
        }
        let named: BTreeSet<&Head> =
            above.iter().filter_map(|row| first_constructor(row)).collect();
        let family = named.first().and_then(|head| head.constructors_of_type(self.hir));
        let absent = match &family {
            Some(family) => family.iter().find(|head| !named.contains(head)),
            None => None,
        };
        // Every constructor of the type occurs in the first column, so each must be tried.
        if let (Some(family), None) = (&family, absent) {
            for head in family {
                let parts = vec![ANY; head.arity()];
                let found = self.find_witness_with_head(head, &parts, above, rest, depth)?;
                if found.is_some() {
                    return Ok(found);
                }
            }
            return Ok(None);
        }
        // Some constructor does not occur in the first column. Only the rows that start with a
        // wildcard match it.
        let others: Vec<Vec<&Pattern>> = above
            .iter()
            .filter(|row| first_constructor(row).is_none())
            .map(|row| row.iter().skip(1).copied().collect())
            .collect();
        let other = match absent {
            Some(head) => Pattern::Of(head.clone(), vec![Pattern::Any; head.arity()]),
            None => pattern_not_among(&named),
        };
        let found = self.find_witness(&others, rest, depth + 1)?;
        Ok(found.map(|values| std::iter::once(other).chain(values).collect()))
    }

    /// Like `find_witness`, but restricts the first value to the constructor `head` with components
    /// that match `parts`.
    fn find_witness_with_head(
        &mut self,
        head: &Head,
        parts: &[&Pattern],
        above: &[Vec<&Pattern>],
        rest: &[&Pattern],
        depth: usize,
    ) -> Result<Option<Vec<Pattern>>, TooLarge> {
        let above: Vec<_> = above.iter().filter_map(|row| specialise_row(row, head)).collect();
        let row: Vec<_> = parts.iter().chain(rest).copied().collect();
        let Some(mut values) = self.find_witness(&above, &row, depth + 1)? else { return Ok(None) };
        let others = values.split_off(head.arity());
        let value = Pattern::Of(head.clone(), values);
        Ok(Some(std::iter::once(value).chain(others).collect()))
    }
}

/// Returns the constructor of the first pattern in `row`, or `None` for a wildcard or an empty row.
fn first_constructor<'a>(row: &[&'a Pattern]) -> Option<&'a Head> {
    match row.first() {
        Some(Pattern::Of(head, _)) => Some(head),
        _ => None,
    }
}

/// Specialises `row` to the constructor `by`: replaces its first pattern by the patterns for the
/// components. Returns `None` if the first pattern requires another constructor.
fn specialise_row<'a>(row: &[&'a Pattern], by: &Head) -> Option<Vec<&'a Pattern>> {
    let (first, rest) = row.split_first()?;
    let parts: Vec<&Pattern> = match first {
        Pattern::Any => vec![ANY; by.arity()],
        Pattern::Of(head, parts) if head == by => parts.iter().collect(),
        Pattern::Of(..) => return None,
    };
    Some(parts.into_iter().chain(rest.iter().copied()).collect())
}

/// Returns a pattern for a value whose constructor is not in `named`. For integers this is the
/// smallest non-negative integer not in `named`; for other types it is the wildcard.
fn pattern_not_among(named: &BTreeSet<&Head>) -> Pattern {
    match named.first() {
        Some(Head::Int(_)) => (0..)
            .map(Head::Int)
            .find(|head| !named.contains(head))
            .map_or(Pattern::Any, |head| Pattern::Of(head, Vec::new())),
        _ => Pattern::Any,
    }
}

/// Replaces the integer, string and token literals in `values` by wildcards, which gives a pattern
/// to suggest for a missing arm. For example, `inl 0` becomes `inl _`.
pub fn generalise_literals(values: &Pattern) -> Pattern {
    match values {
        Pattern::Any | Pattern::Of(Head::Int(_) | Head::Str(_) | Head::Tok(_), _) => Pattern::Any,
        Pattern::Of(head, parts) => {
            Pattern::Of(head.clone(), parts.iter().map(generalise_literals).collect())
        }
    }
}

/// The precedence of a position in a pattern.
#[derive(Clone, Copy, PartialEq, PartialOrd)]
enum Precedence {
    List,
    Operand,
    Argument,
}

/// Formats `values` as a pattern in evml syntax, for example `inl _ . []`.
pub fn format_pattern(hir: &Hir, values: &Pattern) -> String {
    format_at_precedence(hir, values, Precedence::List)
}

/// Formats `pattern` in evml syntax, in parentheses if it binds less tightly than `at`.
fn format_at_precedence(hir: &Hir, pattern: &Pattern, at: Precedence) -> String {
    let Pattern::Of(head, parts) = pattern else { return "_".to_owned() };
    let part = |index: usize, at| {
        parts.get(index).map_or_else(String::new, |p| format_at_precedence(hir, p, at))
    };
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
        Head::Pair => (format_tuple(hir, pattern), Precedence::Argument),
        Head::Record(fields) => (format_record(hir, fields, parts), Precedence::Argument),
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

/// Formats pairs nested to the right as one flat tuple: `(1, (2, _))` becomes `(1, 2, _)`.
fn format_tuple(hir: &Hir, pattern: &Pattern) -> String {
    let mut parts = Vec::new();
    let mut rest = pattern;
    while let Pattern::Of(Head::Pair, pair) = rest {
        let [first, second] = pair.as_slice() else { break };
        parts.push(format_at_precedence(hir, first, Precedence::List));
        rest = second;
    }
    parts.push(format_at_precedence(hir, rest, Precedence::List));
    format!("({})", parts.join(", "))
}

/// Formats a record pattern such as `{a := 1}`, omitting the fields that are wildcards. Returns `_`
/// if all fields are wildcards.
fn format_record(hir: &Hir, fields: &[SmolStr], parts: &[Pattern]) -> String {
    let texts = fields.iter().zip(parts).map(|(field, part)| (field, format_pattern(hir, part)));
    let texts = texts.filter(|(_, text)| text != "_");
    let texts: Vec<String> = texts.map(|(field, text)| format!("{field} := {text}")).collect();
    if texts.is_empty() { "_".to_owned() } else { format!("{{{}}}", texts.join("; ")) }
}
