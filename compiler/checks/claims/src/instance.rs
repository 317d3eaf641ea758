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
use crate::keys::{Choice, Compared, Composed, KeyValues, Scope, TooMany, all_values, analyse_key};
use crate::normal::Translation;
use crate::refused::{BOUND_IT, Refused};
use crate::statement::Statement;
use crate::step::Observed;

/// The factor by which the number of instances may exceed its limit when those with unused values
/// are counted too.
const UNUSED_FACTOR: usize = 4;

/// The variables in the arguments of the classes that a claim observes.
#[derive(Clone, Debug, Default)]
pub struct Arguments {
    /// The variables of the outermost `forall`, which instances replace.
    pub general: Vec<LocalId>,
    /// Whether the arguments also contain other variables. Such a variable can denote a location
    /// that is the value of a parameter.
    pub has_others: bool,
    /// The classes that compute values that keys are compared with. These values count as
    /// occurring, even if no message contains them.
    pub compared: Vec<Observed>,
    /// The values that matter for each variable in `general`.
    relevant: Vec<Relevant>,
    /// The types for which a key is tried with all combinations of the values of its parts.
    composed: Composed,
}

/// The values of an outermost `forall` variable that can violate the claim.
#[derive(Clone, Debug)]
enum Relevant {
    /// Only these values, which the specification lists.
    Listed(BTreeSet<Datum>),
    /// These values, and some of the values that occur.
    Occurring(BTreeSet<Datum>),
    /// Any value, but the variable is a key: it is only compared with data from messages and
    /// parameters, and with these values.
    Keys(Compared),
    /// Any value.
    Any,
}

/// The values that are tried for some variables.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Candidates {
    /// The values of each variable.
    pub values: Vec<Vec<Value>>,
    /// For each variable that is a key, values that occur nowhere, or that have a part that occurs
    /// nowhere. They represent all such values.
    pub unused: Vec<Vec<Value>>,
    /// The types of which only the values that occur are included.
    pub samples: Samples,
    /// Whether values that are not listed could matter, as for a variable that is not just a key.
    pub is_open: bool,
    /// Whether the specification or the types list all values, so that the candidates do not depend
    /// on which values occur.
    pub is_listed: bool,
    /// Set if the parts of keys have too many combinations, so that keys take only the values that
    /// occur as a whole. It explains that limit.
    pub excess: Option<Refused>,
}

impl Candidates {
    /// Returns the number of instances, not counting those with unused values.
    pub fn instance_count(&self) -> usize {
        self.values.iter().map(Vec::len).fold(1, usize::saturating_mul)
    }

    /// Returns the number of instances, including those with unused values.
    fn total_instance_count(&self) -> usize {
        let both = self.values.iter().zip(&self.unused);
        both.map(|(values, unused)| values.len() + unused.len()).fold(1, usize::saturating_mul)
    }
}

impl Arguments {
    /// Finds the variables in the class arguments of `claim`, and which of their values matter.
    pub fn of_claim(reference: &Reference, claim: Claim) -> Self {
        let hir = reference.hir();
        let mut general = Vec::new();
        let mut body = reference.proposition(claim).map(|expr| resolve_names(hir, expr));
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
        // Errors are ignored here: the translation for a search reports them.
        let _ = translation.translate_claim(claim, Statement::Violation);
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
            Some((*variable, relevant.listed_values(reference, *variable)?))
        };
        let listed = general.iter().zip(&relevant).filter_map(listed).collect();
        let (quantified, exprs) = match claim {
            _ if general.is_empty() => (&leading, Vec::new()),
            Claim::Property(id) => (&hir[id].variables, property_expressions(&hir[id])),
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
            if let Some(key) = analyse_key(reference, *variable, &scope, &exprs) {
                compared.extend(key.classes.iter().cloned());
                carriers.extend(&key.carriers);
                *relevant = Relevant::Keys(key);
            }
        }
        let composed = Composed::find_in(hir, &exprs, &carriers);
        Self { general, has_others, compared: compared.into_iter().collect(), relevant, composed }
    }

    /// Returns the values to try for the `general` variables: all values that matter if these are
    /// known, and otherwise the values that occur. The parts of keys are combined unless that gives
    /// more than `most` instances.
    ///
    /// # Errors
    /// If no value of a type occurs, or its values cannot be compared.
    pub fn candidate_values(
        &self,
        reference: &Reference,
        universe: &Universe,
        most: usize,
    ) -> Result<Candidates, Refused> {
        let universe = &self.universe_with_literals(reference, universe);
        let total_max = most.saturating_mul(UNUSED_FACTOR);
        let mut keys = KeyValues::new(reference, universe, &self.composed, total_max);
        if let Ok(choices) = self.key_choices(reference, &mut keys) {
            let mut candidates = self.candidates_from_choices(reference, universe, choices)?;
            candidates.samples.extend(keys.samples);
            candidates.is_open |= keys.is_open;
            if !keys.has_combined
                || candidates.instance_count() <= most
                    && candidates.total_instance_count() <= total_max
            {
                return Ok(candidates);
            }
        }
        // A value that occurs as a whole may still violate the claim.
        let excess = Refused::new(format!(
            "the search tries at most {most} combinations of values for class arguments, but the \
             claim needs more: {BOUND_IT}"
        ));
        match self.candidates_from_choices(reference, universe, BTreeMap::new()) {
            Ok(candidates) => Ok(Candidates { excess: Some(excess), ..candidates }),
            Err(_) => Err(excess),
        }
    }

    /// Returns the values to try for each variable that is a key.
    fn key_choices(
        &self,
        reference: &Reference,
        keys: &mut KeyValues<'_>,
    ) -> Result<BTreeMap<LocalId, Vec<Choice>>, TooMany> {
        let mut choices = BTreeMap::new();
        for (variable, relevant) in self.general.iter().zip(&self.relevant) {
            if let Relevant::Keys(_) = relevant {
                let local = &reference.hir()[*variable];
                choices.insert(*variable, keys.values_for_key(local.scheme.ty, local.span)?);
            }
        }
        Ok(choices)
    }

    /// Returns the values to try for the `general` variables, using `choices` for the keys. A key
    /// without an entry is treated as a variable for which any value may matter.
    fn candidates_from_choices(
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
                    // Classes are observed only through instances, so at least one value is needed.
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
                let reason = format!(
                    "it quantifies over the type `{shown}`, and evc cannot try all values of that \
                     type"
                );
                Refused::at(reference, span, reason)
            };
            candidates.values.push(values.and_then(exported).ok_or_else(refused)?);
            candidates.unused.push(exported(unused).ok_or_else(refused)?);
        }
        Ok(candidates)
    }

    /// Returns `universe` extended with the literals that keys are compared with. All keys get all
    /// literals, because one key may be compared with another.
    fn universe_with_literals(&self, reference: &Reference, universe: &Universe) -> Universe {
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
    /// Finds the values of `variable` that can violate `property`.
    fn in_property(reference: &Reference, property: &Property, variable: LocalId) -> Self {
        let others: Vec<LocalId> = property.body.free_variables().into_iter().collect();
        let listed = reference.listed_exceptions(variable, &others, &property.body);
        listed.map_or(Self::Any, Self::Occurring)
    }

    /// Finds the values of `variable` that can violate `forall leading. body`. `variable` is one of
    /// `leading`.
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

    /// Returns the values that the specification lists for `variable`, or `None` if it lists none
    /// or the type has only a few values.
    fn listed_values(&self, reference: &Reference, variable: LocalId) -> Option<Vec<Value>> {
        let (Self::Listed(values) | Self::Occurring(values)) = self else { return None };
        let local = &reference.hir()[variable];
        if all_values(reference, local.scheme.ty).is_some() {
            return None;
        }
        // `candidate_values` rejects the claim if a value cannot be exported.
        values.iter().map(|value| reference.exported(value, local.scheme.ty, local.span)).collect()
    }
}

/// Returns the classes, the body and the `with` clause of `property`.
fn property_expressions(property: &Property) -> Vec<&Expr> {
    let mut exprs = Vec::from_iter(property.classes().chain([&property.body]));
    if let Some(with) = &property.with {
        exprs.push(&with.class);
        exprs.extend(with.condition.iter().map(|(_, condition)| condition));
    }
    exprs
}

/// Adds a copy of `claim` to `hir` in which the parameters in `params` replace its outermost
/// `forall` variables, and returns the copy.
pub fn instantiate_claim(
    hir: &mut Hir,
    claim: Claim,
    params: &BTreeMap<LocalId, ParamId>,
) -> Claim {
    let (expr, assumptions) = match claim {
        Claim::Property(id) => {
            let mut property = hir[id].clone();
            property.variables.clear();
            property.replace_locals_by_params(params);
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
    let mut expr = resolve_names(hir, expr).clone();
    remove_quantifiers(&mut expr, params);
    expr.replace_locals_by_params(params);
    hir.guarantees.push(Guarantee { proposition: expr, assumptions });
    Claim::Guarantee(hir.guarantees.len() as u32 - 1)
}

/// If `expr` is the name of a definition, returns its body, following further names. Otherwise
/// returns `expr`.
fn resolve_names<'h>(hir: &'h Hir, expr: &'h Expr) -> &'h Expr {
    match &expr.kind {
        ExprKind::Global(id, _) => resolve_names(hir, &hir[*id].body),
        _ => expr,
    }
}

/// Removes the variables that `params` replaces from the outermost `forall` quantifiers of `expr`.
fn remove_quantifiers(expr: &mut Expr, params: &BTreeMap<LocalId, ParamId>) {
    let ExprKind::Quantified(Quantifier::Forall, variables, body) = &mut expr.kind else { return };
    remove_quantifiers(body, params);
    variables.retain(|local| !params.contains_key(local));
    if variables.is_empty() {
        *expr = (**body).clone();
    }
}
