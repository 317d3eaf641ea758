//! The verifications that one command asks for.
//!
//! A directory can have several specifications. A name after `--with`, `--only` or `--check` then
//! applies to the specifications that declare it. If none declares it, it applies to all, so the
//! first reports the error.

use evc_api::discovery::Pair;
use evc_api::verify::{Question, Settings};
use evc_api::{Result, Specification};

use super::Arguments;
use crate::frontend::Frontend;
use crate::overrides::Overrides;

/// A specification with a configuration, and the options that apply to them.
pub struct Request<'a> {
    pub pair: &'a Pair,
    pub overrides: Overrides,
    pub settings: Settings<'static>,
}

/// Builds a request for each of `pairs`, in order, with the options that apply to it. Omits a pair
/// to which no claim of `--only` applies.
pub fn build_requests<'a>(
    pairs: &'a [Pair],
    arguments: &Arguments,
    frontend: &impl Frontend,
) -> Result<Vec<Request<'a>>> {
    let request = |pair| Request {
        pair,
        overrides: arguments.overrides.clone(),
        settings: arguments.to_settings(),
    };
    let mut requests: Vec<Request<'_>> = pairs.iter().map(request).collect();
    if pairs.array_windows().all(|[a, b]| a.specification == b.specification) {
        return Ok(requests);
    }
    if !arguments.only.is_empty() || !arguments.check.is_empty() {
        assign_overrides(&mut requests, &arguments.overrides, frontend)?;
        assign_claims(&mut requests, frontend)?;
    }
    // A parameter that only a skipped specification declares is now an error.
    assign_overrides(&mut requests, &arguments.overrides, frontend)?;
    Ok(requests)
}

/// Gives each request the overrides that apply to its specification.
fn assign_overrides(
    requests: &mut [Request<'_>],
    overrides: &Overrides,
    frontend: &impl Frontend,
) -> Result {
    if overrides.is_empty() {
        return Ok(());
    }
    let load = |it: &Request<'_>| Specification::load(frontend.files(), &it.pair.specification);
    let specifications = requests.iter().map(load).collect::<Result<Vec<_>>>()?;
    let declares = |specification: &Specification, name: &str| {
        specification.analysis().hir.parameter_names().contains(&name)
    };
    for (request, own) in requests.iter_mut().zip(&specifications) {
        request.overrides = overrides.without_parameters(|name| {
            !declares(own, name) && specifications.iter().any(|it| declares(it, name))
        });
    }
    Ok(())
}

/// Restricts each request to the named claims that its specification has. With `--only`, also
/// removes the requests to which no name from `--only` or `--check` applies.
fn assign_claims(requests: &mut Vec<Request<'_>>, frontend: &impl Frontend) -> Result {
    let mut references = Vec::new();
    for Request { pair, overrides, .. } in requests.iter() {
        let specification = Specification::load(frontend.files(), &pair.specification)?;
        let deployment = overrides.apply(specification)?.configure(&pair.configuration)?;
        references.push(deployment.reference()?);
    }
    let claimed: Vec<Vec<String>> = references
        .iter()
        .map(|reference| reference.claims().into_iter().map(|it| reference.name(it)).collect())
        .collect();
    let is_unknown = |name: &str| references.iter().all(|it| it.claim(name).is_err());
    let has_only = requests.iter().any(|request| !request.settings.only.is_empty());
    for ((request, own), own_claims) in requests.iter_mut().zip(&references).zip(&claimed) {
        let is_defined = |name: &String| own.claim(name).is_ok() || is_unknown(name);
        // Another specification may use the name of a claim for a mere helper of the type `Bool`.
        request.settings.only.retain(|name| {
            let is_claimed = claimed.iter().any(|names| names.contains(name));
            if is_claimed { own_claims.contains(name) } else { is_defined(name) }
        });
        if let Question::Claims(checked) = &mut request.settings.question {
            checked.retain(is_defined);
            if has_only && request.settings.only.is_empty() {
                request.settings.only = std::mem::take(checked);
            }
        }
    }
    requests.retain(|request| !has_only || !request.settings.only.is_empty());
    Ok(())
}
