//! Derives deployments in which some nodes are Byzantine.

use std::sync::{Arc, OnceLock};

use evc_base::{Span, count_with_noun};
use evc_config::Byzantine;
use evc_runtime::Loc;

use crate::{Deployment, DeploymentError};

impl Deployment {
    /// Returns the sets of Byzantine nodes to try: the named nodes, or every combination of the
    /// given size.
    ///
    /// # Errors
    /// Fails if a named location is not a node, or if there are fewer nodes than requested.
    pub fn liars_of(&self, byzantine: &Byzantine) -> Result<Vec<Vec<Loc>>, DeploymentError> {
        let nodes: Vec<Loc> = self.config.internal().collect();
        match byzantine {
            Byzantine::Any(count) if *count > nodes.len() => Err(DeploymentError::Liars(format!(
                "cannot make {} Byzantine, because the configuration has only {}",
                count_with_noun(*count as u64, "node"),
                nodes.len()
            ))),
            Byzantine::Any(count) => {
                let mut all = Vec::new();
                collect_combinations(&nodes, *count, &mut Vec::new(), &mut all);
                Ok(all)
            }
            Byzantine::These(names) => {
                let liar = |(name, _): &(String, Span)| {
                    let liar = self.named(name)?;
                    let is_node = nodes.contains(&liar);
                    let why = || format!("`{liar}` is external, and only nodes can be Byzantine");
                    if is_node { Ok(liar) } else { Err(DeploymentError::Liars(why())) }
                };
                let mut liars = names.iter().map(liar).collect::<Result<Vec<_>, _>>()?;
                liars.sort_unstable();
                liars.dedup();
                Ok(vec![liars])
            }
        }
    }

    /// Returns a copy of this deployment in which the nodes `liars` are Byzantine. Initial messages
    /// to them are left out.
    #[must_use]
    pub fn with_liars(&self, liars: &[Loc]) -> Self {
        let honest = self.honest.clone().unwrap_or_else(|| Arc::new(self.config.clone()));
        let mut config = (*honest).clone();
        let places = config.places.iter_mut().filter(|place| liars.contains(&place.loc));
        for place in places {
            place.external = true;
        }
        config.messages.retain(|message| !liars.contains(&message.to));
        let liars = liars.to_vec();
        let honest = Some(honest);
        let remembered = OnceLock::new();
        Self { config, liars, honest, remembered, ..self.clone() }
    }

    /// Returns a copy of this deployment in which no node is Byzantine.
    #[must_use]
    pub fn without_liars(&self) -> Self {
        let Some(honest) = &self.honest else { return self.clone() };
        let config = (**honest).clone();
        let liars = Vec::new();
        let remembered = OnceLock::new();
        Self { config, liars, honest: None, remembered, ..self.clone() }
    }
}

/// Appends to `all` every combination of `count` of the `nodes`, each preceded by the nodes in
/// `chosen`.
fn collect_combinations(
    nodes: &[Loc],
    count: usize,
    chosen: &mut Vec<Loc>,
    all: &mut Vec<Vec<Loc>>,
) {
    let Some(others) = count.checked_sub(1) else { return all.push(chosen.clone()) };
    for (at, next) in nodes.iter().enumerate() {
        chosen.push(*next);
        collect_combinations(nodes.get(at + 1..).unwrap_or_default(), others, chosen, all);
        chosen.pop();
    }
}
