//! Checks claims about classes with arbitrary arguments as one instance for each value.
//!
//! A *general* claim holds if all its instances do. The searches find out which values occur, and
//! the plan restarts until no new values appear.

use std::collections::BTreeMap;

use evc_base::join_with_and;
use evc_claims::{Arguments, BOUND_IT, Candidates, Observed, Refused, Samples, instantiate_claim};
use evc_deployment::Deployment;
use evc_hir::ty::{Con, TyId};
use evc_hir::{LocalId, Param, ParamId};
use evc_reference::Claim;
use evc_reference::judge::{Sample, Shown};
use evc_runtime::Value;

use crate::confirm::counterexample::{End, Found, Length};
use crate::error::Outcome;
use crate::scope::shortcuts::{Feature, Features};
use crate::system::occurring::{Complete, Gathered, Occurring};
use crate::system::task::Task;
use crate::verdicts::findings::{Environment, Findings, Judgement, Status};

/// The claims of a verification, and the instances that the rounds judge in their place.
#[derive(Default)]
pub(crate) struct Instances {
    claims: Vec<(Claim, Arguments)>,
    instances: Vec<Instance>,
    /// The values that are tried for each general claim, or why it has no instances.
    tried: BTreeMap<Claim, Result<Candidates, Refused>>,
    /// The general claims that depend on values that do not occur. Either such a claim fails for a
    /// fresh key, or its keys are compared with values that a search cannot observe.
    open: Vec<Claim>,
    /// The values that may occur. `certain` has the values that are known to occur.
    occurring: Occurring,
    certain: Occurring,
    /// Whether searches must visit states, to find out which values really occur.
    needs_states: bool,
    /// Whether some search has seen all values.
    is_closed: bool,
    /// Evidence that the current instances cover all values that occur.
    complete: Option<Complete>,
}

/// A claim that rounds judge.
struct Instance {
    claim: Claim,
    /// The claim in the specification that this instance belongs to.
    of: Claim,
    /// The variables of the original claim, with their values in this instance.
    values: Vec<(String, Value)>,
}

impl Instances {
    pub(crate) fn new(task: &Task<'_>, claims: &[Claim]) -> Self {
        let claims: Vec<_> = claims
            .iter()
            .map(|claim| (*claim, Arguments::of_claim(&task.reference, *claim)))
            .collect();
        let is_hidden =
            |compared: &[Observed]| !compared.is_empty() && task.lower_observed(compared).is_err();
        let open = claims.iter().filter(|(_, arguments)| is_hidden(&arguments.compared));
        Self { open: open.map(|(claim, _)| *claim).collect(), claims, ..Self::default() }
    }

    /// Returns whether some claim is general, which means that it needs one instance for each value
    /// of its arguments.
    pub(crate) fn has_general(&self) -> bool {
        self.claims.iter().any(|(_, arguments)| !arguments.general.is_empty())
    }

    /// The claims that rounds judge.
    pub(crate) fn claims(&self) -> Vec<Claim> {
        self.instances.iter().map(|instance| instance.claim).collect()
    }

    /// Returns the claim in the specification of which `claim` is an instance.
    pub(crate) fn original_claim(&self, claim: Claim) -> Claim {
        self.instance(claim).of
    }

    /// The values that are tried for each general claim, given the values in `occurring`.
    fn candidate_values(
        &self,
        whole: &Task<'_>,
        occurring: &Occurring,
    ) -> Outcome<BTreeMap<Claim, Result<Candidates, Refused>>> {
        let mut general =
            self.claims.iter().filter(|(_, arguments)| !arguments.general.is_empty()).peekable();
        if general.peek().is_none() {
            return Ok(BTreeMap::new());
        }
        let reference = &whole.reference;
        let mut universe = whole.initial_universe()?;
        for msg in &occurring.messages {
            universe.add_message(reference, msg);
        }
        for (class, value) in &occurring.produced {
            let datum = reference.produced(*class, value);
            if let Some(datum) = &datum {
                universe.add(reference, *class, datum);
            }
        }
        let most = whole.bounds.instances_max;
        let candidates = |(claim, arguments): &(Claim, Arguments)| {
            let mut candidates = arguments.candidate_values(reference, &universe, most)?;
            if self.open.contains(claim) {
                candidates.is_open = true;
                candidates.unused.iter_mut().for_each(Vec::clear);
            }
            match candidates.instance_count() {
                count if count <= most => Ok(candidates),
                count => Err(Refused::new(format!(
                    "the claim has {count} combinations of values for class arguments, but the \
                     search tries at most {most}"
                ))),
            }
        };
        Ok(general.map(|entry| (entry.0, candidates(entry))).collect())
    }

    /// Creates the instances for the values that occur. Returns a task with parameters for these
    /// values, if any are needed.
    pub(crate) fn instantiate<'a>(&mut self, whole: &Task<'a>) -> Outcome<Option<Task<'a>>> {
        self.tried = self.candidate_values(whole, &self.occurring)?;
        self.complete = None;
        let plain = self.claims.iter().filter(|(claim, _)| !self.tried.contains_key(claim));
        self.instances = plain
            .map(|(claim, _)| Instance { claim: *claim, of: *claim, values: Vec::new() })
            .collect();
        let needs_locations = self.claims.iter().any(|(_, arguments)| arguments.has_others);
        if self.tried.is_empty() && !needs_locations {
            return Ok(None);
        }
        let mut deployment = whole.deployment.clone();
        let loc = deployment.analysis.hir.types.atom(Con::Loc);
        if needs_locations {
            for place in &whole.deployment.config.places {
                add_parameter(&mut deployment, loc, Value::Loc(place.loc));
            }
        }
        for (of, arguments) in &self.claims {
            let Some(Ok(candidates)) = self.tried.get(of) else { continue };
            let mut choices = vec![BTreeMap::new()];
            let values = candidates.values.iter().zip(&candidates.unused);
            for (variable, (values, unused)) in arguments.general.iter().zip(values) {
                let ty = deployment.analysis.hir[*variable].scheme.ty;
                let params = values
                    .iter()
                    .chain(unused)
                    .map(|value| add_parameter(&mut deployment, ty, value.clone()));
                let with = |param| {
                    choices.iter().map(move |choice| {
                        choice.clone().into_iter().chain([(*variable, param)]).collect()
                    })
                };
                choices = params.flat_map(with).collect();
            }
            for params in choices {
                let Deployment { analysis, values, .. } = &mut deployment;
                let named = |(variable, param): (&LocalId, &ParamId)| {
                    (analysis.hir[*variable].name.to_string(), values[param.0 as usize].clone())
                };
                let values = params.iter().map(named).collect();
                let claim = instantiate_claim(&mut analysis.hir, *of, &params);
                self.instances.push(Instance { claim, of: *of, values });
            }
        }
        let mut task = whole.with_instances(deployment)?;
        // With symmetry, one value may represent another, which then does not occur. With the local
        // analysis, the values would come from states that no run has.
        let features = Features::default()
            .with(Feature::ClassArguments, true)
            .with(Feature::ArgumentsFromStates, self.needs_states);
        task.bounds.shortcuts.retain(|shortcut| features.obstacle_to(*shortcut).is_none());
        let keyed = self.claims.iter().filter(|(claim, _)| !self.open.contains(claim));
        task.compared = keyed.flat_map(|(_, arguments)| arguments.compared.clone()).collect();
        Ok(Some(task))
    }

    /// Updates the known values with the results of all rounds. Returns whether the rounds have to
    /// be repeated with other instances.
    pub(crate) fn update_after_rounds(
        &mut self,
        whole: &Task<'_>,
        findings: &Findings,
        gathered: &Gathered,
    ) -> Outcome<bool> {
        if self.tried.is_empty() {
            return Ok(false);
        }
        // The reference interpreter tries no fresh key, so a failure for such a key is not a
        // violation. It only shows that the claim depends on further values.
        if let Some((claim, _)) = findings.found.as_ref().and_then(|found| found.claim.as_ref())
            && let Instance { of, values, .. } = self.instance(*claim)
            && let Some(Ok(tried)) = self.tried.get(of)
            && values.iter().any(|(_, value)| tried.unused.iter().flatten().any(|it| it == value))
        {
            self.open.push(*of);
            return Ok(true);
        }
        self.is_closed |= findings.found.is_none() && findings.limit.is_none();
        self.occurring.extend(gathered.values());
        if let Some(values) = &gathered.certain_values() {
            self.certain.extend(values);
        }
        let has_more = self.candidate_values(whole, &self.occurring)? != self.tried;
        self.complete = if has_more { None } else { gathered.completeness() };
        // After a limit, the values that have occurred still have to be tried, but not if the user
        // has ended the search.
        if whole.supervisor.is_over() {
            return Ok(false);
        }
        if has_more {
            return Ok(true);
        }
        let Some(found) = &findings.found else { return Ok(false) };
        let is_certain = self.has_occurring_values(whole, found)?;
        if !is_certain {
            // The local analysis has values that may never occur.
            assert!(!self.needs_states, "a search that visits states guesses no values");
            self.needs_states = true;
            self.is_closed = false;
            self.occurring = self.certain.clone();
        }
        Ok(!is_certain)
    }

    /// Returns whether the values for which `found` violates its claim are known to occur, in that
    /// run or in another.
    pub(crate) fn has_occurring_values(&self, whole: &Task<'_>, found: &Found) -> Outcome<bool> {
        let Some((claim, _)) = &found.claim else { return Ok(true) };
        let Instance { of, values, .. } = self.instance(*claim);
        let is_finite = !matches!(found.end, End::Repeated { .. });
        if is_finite && whole.judge_violation(*of, &whole.run_of_trace(&found.trace)?).is_ok() {
            return Ok(true);
        }
        Ok(match self.candidate_values(whole, &self.certain)?.remove(of) {
            Some(Ok(certain)) => {
                let certain = certain.values.concat();
                values.iter().all(|(_, value)| certain.contains(value))
            }
            Some(Err(_)) => false,
            None => true,
        })
    }

    /// Returns whether some values that occur may have no instance.
    pub(crate) fn may_be_incomplete(&self) -> bool {
        !self.tried.is_empty() && self.complete.is_none()
    }

    fn instance(&self, claim: Claim) -> &Instance {
        self.instances
            .iter()
            .find(|instance| instance.claim == claim)
            .expect("rounds judge only instances")
    }

    /// Replaces the verdicts on instances in `findings` by verdicts on the claims of the
    /// specification.
    pub(crate) fn merge_instance_verdicts(
        &self,
        whole: &Task<'_>,
        findings: &mut Findings,
    ) -> Outcome {
        let is_partial = findings.found.is_some() || findings.limit.is_some();
        let judgement = |(claim, _): &(Claim, Arguments)| {
            let parts =
                findings.claims.iter().filter(|part| self.instance(part.claim).of == *claim);
            let environment = parts.clone().map(|part| part.environment).max();
            let mut status = match (
                parts.clone().map(|part| part.status.clone()).max(),
                self.tried.get(claim),
            ) {
                (Some(status), _) => status,
                // More values may occur in the states that were not visited.
                (None, Some(Err(reason))) if !is_partial => {
                    Status::NotEvaluated(reason.to_string())
                }
                (None, _) if is_partial => Status::Covered,
                (None, _) => Status::Vacuous(BTreeMap::new()),
            };
            // Only an explicit list in the specification, or a complete search, shows that no
            // instance is missing.
            if self.complete.is_none()
                && self.tried.get(claim).is_some_and(|it| !it.as_ref().is_ok_and(|it| it.is_listed))
            {
                status = status.max(Status::Covered);
            }
            // The verdict covers only the values that each instance has tried, and only these
            // instances. That is enough only for keys.
            if let Status::Held(samples) | Status::Vacuous(samples) = &mut status {
                samples
                    .extend(parts.filter_map(|part| part.status.samples()).flat_map(Clone::clone));
                let mut is_open = !samples.is_empty();
                let mut excess = None;
                if let Some(Ok(tried)) = self.tried.get(claim) {
                    excess = tried.excess.as_ref().map(Refused::to_string);
                    samples.extend(tried.samples.clone());
                    is_open |= tried.is_open;
                }
                if is_open {
                    status = Status::NotEvaluated(
                        excess.unwrap_or_else(|| explain_untried_values(samples)),
                    );
                }
            }
            Judgement {
                claim: *claim,
                status,
                environment: environment.unwrap_or(Environment::Searched),
            }
        };
        findings.claims = self.claims.iter().map(judgement).collect();
        let Some(Found { claim: Some((claim, violation)), trace, length, end, .. }) =
            &mut findings.found
        else {
            return Ok(());
        };
        let instance = self.instance(*claim);
        let Some(Ok(tried)) = self.tried.get(&instance.of) else { return Ok(()) };
        if !self.is_closed && !tried.samples.is_empty() && *length == Length::Shortest {
            // With another value, a shorter run may violate the claim.
            *length = Length::Needed;
        }
        // Also report the values of the claim's variables, as the reference interpreter does if
        // they occur in this run.
        let is_finite = !matches!(end, End::Repeated { .. });
        match whole.judge_violation(instance.of, &whole.run_of_trace(trace)?) {
            Ok(general) if is_finite => *violation = general,
            _ => {
                let values = instance.values.iter().cloned();
                violation.variables.extend(values.map(|(name, value)| (name, Shown::Value(value))));
            }
        }
        *claim = instance.of;
        Ok(())
    }
}

/// Returns the explanation for a claim that is not evaluated although it holds for all values that
/// were tried.
fn explain_untried_values(samples: &Samples) -> String {
    if samples.is_empty() {
        return format!(
            "the search tries only values that occur in the runs, but the verdict depends on other \
             values: {BOUND_IT}"
        );
    }
    let tried = samples.iter().map(|(ty, values)| Sample { ty: ty.clone(), values: *values });
    let tried: Vec<String> = tried.map(|sample| sample.to_string()).collect();
    let occur = if samples.values().sum::<usize>() == 1 { "occurs" } else { "occur" };
    format!(
        "the search tried only {} that {occur} in the runs, but the verdict depends on other \
         values: {BOUND_IT}",
        join_with_and(&tried)
    )
}

/// Adds a parameter of type `ty` with `value` to `deployment`, and returns its ID.
pub(super) fn add_parameter(deployment: &mut Deployment, ty: TyId, value: Value) -> ParamId {
    let hir = &mut deployment.analysis.hir;
    let id = ParamId(hir.params.len() as u32);
    // Names in specifications cannot contain spaces, so this name is unique.
    let name = format!("argument {}", id.0).into();
    let span = hir.main.as_ref().expect("a specification that runs has one").span;
    hir.params.push(Param { name, ty, constraint: None, doc: None, span });
    deployment.values.push(value);
    id
}
