//! The parameters that a node compares with those of its peers.
//!
//! Every check gives all nodes the same values. So nodes refuse a peer with another value, unless
//! one of the two was told that this parameter is being changed. A parameter that only one of them
//! has belongs to another version, and is not compared.

use std::collections::BTreeMap;

use crate::config::Config;

/// The digest of a parameter that is being changed, which agrees with every value.
const CHANGING: u128 = 0;

/// The digest of each parameter's value, as the configuration writes it.
#[derive(Debug, Default)]
pub(crate) struct Parameters(BTreeMap<String, u128>);

impl Parameters {
    /// Returns the parameters of `config`, of which those named in `changing` may differ at peers.
    pub fn of(config: &Config, changing: &[String]) -> Self {
        let digests = config.parameters.iter().map(|parameter| {
            let is_changing = changing.contains(&parameter.name);
            let digest = if is_changing { CHANGING } else { evc_base::digest([&*parameter.text]) };
            (parameter.name.clone(), digest)
        });
        Self(digests.collect())
    }

    /// Iterates over the names with their digests.
    pub fn iter(&self) -> impl ExactSizeIterator<Item = (&str, u128)> {
        self.0.iter().map(|(name, digest)| (name.as_str(), *digest))
    }

    /// Returns whether a peer may have the value with the digest `theirs` for the parameter `name`.
    pub fn agree_on(&self, name: &str, theirs: u128) -> bool {
        self.0.get(name).is_none_or(|ours| *ours == theirs || [*ours, theirs].contains(&CHANGING))
    }
}
