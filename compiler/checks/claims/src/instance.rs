//! Instances of claims about classes with arbitrary arguments.
//!
//! A search observes a class only with given arguments. So a claim about all values of some
//! arguments is checked as one claim for each value, with [parameters](evc_hir::Param) for these
//! variables.

use std::collections::{BTreeMap, BTreeSet};

use evc_hir::semantics::without_conclusion;
use evc_hir::{Expr, ExprKind, Guarantee, Hir, LocalId, ParamId, Property, PropertyId, Quantifier};
use evc_reference::datum::{Datum, Universe};
use evc_reference::{Claim, Reference};
use evc_runtime::Value;

use crate::decision::Samples;
use crate::formula::Formulas;
use crate::keys::{Choice, Compared, Composed, KeyValues, Scope, TooMany, all_values, as_key};
use crate::normal::Translation;
use crate::refused::{BOUND_IT, Refused};
use crate::statement::Statement;
use crate::step::Observed;

/// The factor by which combinations with unused parts may exceed the limit on instances.
const UNUSED_FACTOR: usize = 4;

/// The variables in the arguments of the classes that a claim observes.
#[derive(Clone, Debug, Default)]
pub struct Arguments {
    /// The variables of the outermost `forall`, which instances replace.
    pub general: Vec<LocalId>,
    /// Whether there are others. They can stand for a location that is the value of a parameter.
    pub has_others: bool,
    /// The classes that compute values with which keys are compared. These values count as ones
    /// that occur, although no message may have them.
    pub compared: Vec<Observed>,
    /// The values that matter for each general variable.
    relevant: Vec<Relevant>,
    /// The types whose keys take the combinations of the values of their parts.
    composed: Composed,
}

/// The values of a general variable that can violate its claim.
#[derive(Clone, Debug)]
enum Relevant {
    /// These, which the text lists.
    Listed(BTreeSet<Datum>),
    /// These, and some of those that occur.
    Occurring(BTreeSet<Datum>),
    /// Any, but the variable is a key. It is compared with data, and with these values.
    Keys(Compared),
    /// Any.
    Any,
}

/// The values that are tried for some variables.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Candidates {
    /// The values of each variable.
    pub values: Vec<Vec<Value>>,
    /// For each variable, if it is a key, values that occur nowhere or have such a part. They
    /// stand for all such values.
    pub unused: Vec<Vec<Value>>,
    /// The types of which only the values that occur are included.
    pub samples: Samples,
    /// Whether other values could matter, as they do for a variable that is more than a key.
    pub is_open: bool,
    /// Whether the text or the types list all values, so that none depends on what occurs.
    pub is_listed: bool,
    /// Why keys take only the values that occur whole, if their parts have too many combinations.
    pub excess: Option<Refused>,
}

impl Candidates {
    /// The number of instances without unused values.
    pub fn count(&self) -> usize {
        self.values.iter().map(Vec::len).fold(1, usize::saturating_mul)
    }

    /// The number of all instances.
    fn total(&self) -> usize {
        let both = self.values.iter().zip(&self.unused);
        both.map(|(values, unused)| values.len() + unused.len()).fold(1, usize::saturating_mul)
    }
}

impl Arguments {
    /// The arguments of a claim.
    pub fn of(reference: &Reference, claim: Claim) -> Self {
        let hir = reference.hir();
        let mut general = Vec::new();
        let mut body = reference.proposition(claim).map(|expr| unnamed(hir, expr));
        while let Some(ExprKind::Quantified(Quantifier::Forall, variables, inner)) =
            body.map(|body| &body.kind)
        {
            general.extend(variables);
            body = Some(inner);
        }
        let leading = general.clone();
        let mut formulas = Formulas::new(reference, Universe::new(reference, &[]));
        let mut translation = Translation::new(hir, &mut formulas);
        translation.arguments = Some(Vec::new());
        // The translation for a search reports why a claim is refused.
        let _ = translation.claim(claim, Statement::Violation);
        let used = translation.arguments.expect("they were collected");
        general.retain(|variable| used.contains(&Some(*variable)));
        if let Claim::Property(id) = claim {
            general.clone_from(&hir[id].variables);
        }
        let has_others = used.iter().any(|origin| origin.is_none_or(|id| !general.contains(&id)));
        let body = || body.expect("only a proposition has a `forall`");
        let bounded = |variable: &LocalId| match claim {
            Claim::Property(id) => Relevant::in_property(reference, &hir[id], *variable),
            _ => Relevant::in_proposition(reference, *variable, &leading, body()),
        };
        let mut relevant: Vec<Relevant> = general.iter().map(bounded).collect();
        let listed = |(variable, relevant): (&LocalId, &Relevant)| {
            Some((*variable, relevant.listed(reference, *variable)?))
        };
        let listed = general.iter().zip(&relevant).filter_map(listed).collect();
        let (quantified, exprs) = match claim {
            _ if general.is_empty() => (&leading, Vec::new()),
            Claim::Property(id) => (&hir[id].variables, expressions(&hir[id])),
            _ => (&leading, vec![body()]),
        };
        let mut compared = BTreeSet::new();
        let mut carriers = BTreeSet::new();
        for (variable, relevant) in general.iter().zip(&mut relevant) {
            let ty = hir[*variable].scheme.ty;
            if !matches!(relevant, Relevant::Any) || all_values(reference, ty).is_some() {
                continue;
            }
            let scope = Scope { quantified, listed: &listed };
            if let Some(key) = as_key(hir, *variable, &scope, &exprs) {
                compared.extend(key.classes.iter().cloned());
                carriers.extend(&key.carriers);
                *relevant = Relevant::Keys(key);
            }
        }
        let composed = Composed::of(hir, &exprs, &carriers);
        Self { general, has_others, compared: compared.into_iter().collect(), relevant, composed }
    }

    /// The values of the general variables: all that matter if they are known, otherwise those that
    /// occur. The parts of keys are combined unless that gives more than `most` instances.
    ///
    /// # Errors
    /// If no value of a type occurs, or its values cannot be compared.
    pub fn candidates(
        &self,
        reference: &Reference,
        universe: &Universe,
        most: usize,
    ) -> Result<Candidates, Refused> {
        let universe = &self.with_literals(reference, universe);
        let total_max = most.saturating_mul(UNUSED_FACTOR);
        let mut keys = KeyValues::new(reference, universe, &self.composed, total_max);
        if let Ok(choices) = self.choices(reference, &mut keys) {
            let mut candidates = self.with_choices(reference, universe, choices)?;
            candidates.samples.extend(keys.samples);
            candidates.is_open |= keys.is_open;
            if !keys.has_combined || candidates.count() <= most && candidates.total() <= total_max {
                return Ok(candidates);
            }
        }
        // A value that occurs whole may still violate the claim.
        let excess = Refused::new(format!(
            "the parts of its arguments have more than {most} combinations to check: {BOUND_IT}"
        ));
        match self.with_choices(reference, universe, BTreeMap::new()) {
            Ok(candidates) => Ok(Candidates { excess: Some(excess), ..candidates }),
            Err(_) => Err(excess),
        }
    }

    /// The values of the variables that are keys.
    fn choices(
        &self,
        reference: &Reference,
        keys: &mut KeyValues<'_>,
    ) -> Result<BTreeMap<LocalId, Vec<Choice>>, TooMany> {
        let mut choices = BTreeMap::new();
        for (variable, relevant) in self.general.iter().zip(&self.relevant) {
            if let Relevant::Keys(_) = relevant {
                let local = &reference.hir()[*variable];
                choices.insert(*variable, keys.of(local.scheme.ty, local.span)?);
            }
        }
        Ok(choices)
    }

    /// The values of the general variables, given those of some keys. Other keys count as variables
    /// for which any value may matter.
    fn with_choices(
        &self,
        reference: &Reference,
        universe: &Universe,
        mut choices: BTreeMap<LocalId, Vec<Choice>>,
    ) -> Result<Candidates, Refused> {
        let hir = reference.hir();
        let mut candidates = Candidates {
            values: Vec::new(),
            unused: Vec::new(),
            samples: Samples::new(),
            is_open: false,
            is_listed: true,
            excess: None,
        };
        for (variable, relevant) in self.general.iter().zip(&self.relevant) {
            let span = hir[*variable].span;
            let ty = hir[*variable].scheme.ty;
            let all = all_values(reference, ty);
            candidates.is_listed &= all.is_some() || matches!(relevant, Relevant::Listed(_));
            let mut unused = Vec::new();
            let values = all.or_else(|| match (relevant, choices.remove(variable)) {
                (Relevant::Listed(values), _) => Some(values.iter().cloned().collect()),
                (Relevant::Occurring(listed), _) => {
                    let mut values = listed.clone();
                    values.extend(universe.values(reference, ty).into_iter().flatten());
                    // Only an instance observes classes, so there has to be one.
                    (!values.is_empty()).then(|| values.into_iter().collect())
                }
                (Relevant::Keys(_), Some(choices)) => {
                    let mut values = Vec::new();
                    for Choice { value, is_unused } in choices {
                        if is_unused { unused.push(value) } else { values.push(value) }
                    }
                    (!values.is_empty()).then_some(values)
                }
                (Relevant::Keys(_) | Relevant::Any, _) => {
                    let values = universe.values(reference, ty)?;
                    candidates.samples.insert(hir.types.show(ty), values.len());
                    candidates.is_open = true;
                    Some(values)
                }
            });
            let exported = |values: Vec<Datum>| -> Option<Vec<Value>> {
                values.iter().map(|value| reference.exported(value, ty, span)).collect()
            };
            let refused = || {
                let shown = hir.types.show(ty);
                let reason = format!("it quantifies over all values of the type `{shown}`");
                Refused::at(reference, span, reason)
            };
            candidates.values.push(values.and_then(exported).ok_or_else(refused)?);
            candidates.unused.push(exported(unused).ok_or_else(refused)?);
        }
        Ok(candidates)
    }

    /// A universe with the literals that keys are compared with. All keys get them, because one key
    /// may be compared with another.
    fn with_literals(&self, reference: &Reference, universe: &Universe) -> Universe {
        let mut universe = universe.clone();
        for (variable, relevant) in self.general.iter().zip(&self.relevant) {
            let Relevant::Keys(Compared { literals, .. }) = relevant else { continue };
            let ty = reference.hir()[*variable].scheme.ty;
            // A literal of another type never equals the key.
            for literal in literals.iter().filter_map(|literal| reference.datum(ty, literal)) {
                universe.add_value(reference, ty, &literal);
            }
        }
        universe
    }
}

impl Relevant {
    fn in_property(reference: &Reference, property: &Property, variable: LocalId) -> Self {
        let others: Vec<LocalId> = property.body.free_variables().into_iter().collect();
        let listed = reference.listed_exceptions(variable, &others, &property.body);
        listed.map_or(Self::Any, Self::Occurring)
    }

    /// For one of the `leading` variables of `forall` before a body.
    fn in_proposition(
        reference: &Reference,
        variable: LocalId,
        leading: &[LocalId],
        body: &Expr,
    ) -> Self {
        // Whether the claim is vacuous depends on all values that satisfy its hypotheses.
        let hypotheses = reference.adopt(without_conclusion(reference.hir(), body));
        if let Some(values) = reference.listed_exceptions(variable, leading, &hypotheses) {
            return Self::Listed(values);
        }
        let listed = reference.listed_exceptions(variable, leading, body);
        let listed = listed.or_else(|| reference.unobserved_exceptions(variable, leading, body));
        listed.map_or(Self::Any, Self::Occurring)
    }

    /// The values that the text lists for a variable, unless its type has few.
    fn listed(&self, reference: &Reference, variable: LocalId) -> Option<Vec<Value>> {
        let (Self::Listed(values) | Self::Occurring(values)) = self else { return None };
        let local = &reference.hir()[variable];
        if all_values(reference, local.scheme.ty).is_some() {
            return None;
        }
        // `candidates` refuses the claim if a value cannot be exported.
        values.iter().map(|value| reference.exported(value, local.scheme.ty, local.span)).collect()
    }
}

/// The expressions of a property.
fn expressions(property: &Property) -> Vec<&Expr> {
    let mut exprs = Vec::from_iter(property.classes().chain([&property.body]));
    if let Some(with) = &property.with {
        exprs.push(&with.class);
        exprs.extend(with.condition.iter().map(|(_, condition)| condition));
    }
    exprs
}

/// Adds to a specification a copy of one of its claims, with parameters in place of the general
/// variables.
pub fn instantiate(hir: &mut Hir, claim: Claim, params: &BTreeMap<LocalId, ParamId>) -> Claim {
    let (expr, assumptions) = match claim {
        Claim::Property(id) => {
            let mut property = hir[id].clone();
            property.variables.clear();
            property.apply(params);
            hir.properties.push(property);
            return Claim::Property(PropertyId(hir.properties.len() as u32 - 1));
        }
        Claim::Definition(id) => (&hir[id].body, Vec::new()),
        Claim::Guarantee(at) => {
            let guarantee = &hir.guarantees[at as usize];
            (&guarantee.proposition, guarantee.assumptions.clone())
        }
        Claim::Refinement(_) => panic!("a refinement has no variables"),
    };
    let mut expr = unnamed(hir, expr).clone();
    remove_quantifiers(&mut expr, params);
    expr.apply(params);
    hir.guarantees.push(Guarantee { proposition: expr, assumptions });
    Claim::Guarantee(hir.guarantees.len() as u32 - 1)
}

/// The proposition that a name stands for.
fn unnamed<'h>(hir: &'h Hir, expr: &'h Expr) -> &'h Expr {
    match &expr.kind {
        ExprKind::Global(id, _) => unnamed(hir, &hir[*id].body),
        _ => expr,
    }
}

/// Removes from the outermost quantifiers the variables that parameters replace.
fn remove_quantifiers(expr: &mut Expr, params: &BTreeMap<LocalId, ParamId>) {
    let ExprKind::Quantified(Quantifier::Forall, variables, body) = &mut expr.kind else { return };
    remove_quantifiers(body, params);
    variables.retain(|local| !params.contains_key(local));
    if variables.is_empty() {
        *expr = (**body).clone();
    }
}
