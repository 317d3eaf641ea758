//! The verifications that one command asks for.
//!
//! A folder can have several specifications. A name after `--with` or `--only` then applies to
//! those that declare it. If none declares it, it applies to all, so the first reports the error.

use evc_api::discovery::{self, Pair};
use evc_api::verify::Selection;
use evc_api::{Result, Specification};

use super::Arguments;
use crate::frontend::Frontend;
use crate::overrides::Overrides;

/// A specification with a configuration, and the options that apply to them.
pub struct Request {
    pub pair: Pair,
    pub overrides: Overrides,
    pub selection: Selection,
}

/// The requests of a command, in the order of their configurations.
pub fn requests(arguments: &Arguments, frontend: &impl Frontend) -> Result<Vec<Request>> {
    let pairs =
        discovery::to_verify(&frontend.files(), &arguments.path, arguments.config.as_deref())?;
    let has_several = pairs.array_windows().any(|[a, b]| a.specification != b.specification);
    let request = |pair| Request {
        pair,
        overrides: arguments.overrides.clone(),
        selection: arguments.selection(),
    };
    let mut requests: Vec<Request> = pairs.into_iter().map(request).collect();
    if !has_several || arguments.overrides.is_empty() && arguments.only.is_empty() {
        return Ok(requests);
    }

    let load = |it: &Request| Specification::load(frontend.files(), &it.pair.specification);
    let specifications = requests.iter().map(load).collect::<Result<Vec<_>>>()?;
    let has_parameter = |specification: &Specification, name: &str| {
        specification.analysis().hir.parameter_names().contains(&name)
    };
    for (request, own) in requests.iter_mut().zip(&specifications) {
        request.overrides = request.overrides.without(|name| {
            !has_parameter(own, name) && specifications.iter().any(|it| has_parameter(it, name))
        });
    }
    if arguments.only.is_empty() {
        return Ok(requests);
    }

    let mut references = Vec::new();
    for (Request { pair, overrides, .. }, specification) in requests.iter().zip(specifications) {
        let deployment = overrides.apply(specification)?.configure(&pair.configuration)?;
        references.push(deployment.reference()?);
    }
    let is_unknown = |name: &str| references.iter().all(|it| it.claim(name).is_err());
    for (request, own) in requests.iter_mut().zip(&references) {
        request.selection.only.retain(|name| own.claim(name).is_ok() || is_unknown(name));
    }
    requests.retain(|request| !request.selection.only.is_empty());
    Ok(requests)
}
