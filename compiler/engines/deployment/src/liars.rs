//! Deployments in which some nodes lie.

use std::sync::{Arc, OnceLock};

use evc_base::Span;
use evc_config::Byzantine;
use evc_runtime::Loc;

use crate::{Deployment, DeploymentError};

impl Deployment {
    /// The sets of liars that are to be tried.
    ///
    /// # Errors
    /// If a liar is not a node, or there are fewer nodes than liars.
    pub fn liars_of(&self, byzantine: &Byzantine) -> Result<Vec<Vec<Loc>>, DeploymentError> {
        let nodes: Vec<Loc> = self.config.internal().collect();
        match byzantine {
            Byzantine::Any(count) if *count > nodes.len() => Err(DeploymentError::Liars(format!(
                "{count} nodes cannot lie, because there are only {}",
                nodes.len()
            ))),
            Byzantine::Any(count) => {
                let mut all = Vec::new();
                choose(&nodes, *count, &mut Vec::new(), &mut all);
                Ok(all)
            }
            Byzantine::These(names) => {
                let liar = |(name, _): &(String, Span)| {
                    let liar = self.named(name)?;
                    let is_node = nodes.contains(&liar);
                    let why =
                        || format!("`{liar}` is external: no process runs there that could lie");
                    if is_node { Ok(liar) } else { Err(DeploymentError::Liars(why())) }
                };
                let mut liars = names.iter().map(liar).collect::<Result<Vec<_>, _>>()?;
                liars.sort_unstable();
                liars.dedup();
                Ok(vec![liars])
            }
        }
    }

    /// The same deployment in which these nodes are the liars. Initial messages to them are left
    /// out.
    #[must_use]
    pub fn with_liars(&self, liars: &[Loc]) -> Self {
        let honest = self.honest.clone().unwrap_or_else(|| Arc::new(self.config.clone()));
        let mut config = (*honest).clone();
        let places = config.places.iter_mut().filter(|place| liars.contains(&place.loc));
        places.for_each(|place| place.external = true);
        config.messages.retain(|message| !liars.contains(&message.to));
        let liars = liars.to_vec();
        let honest = Some(honest);
        let remembered = OnceLock::new();
        Self { config, liars, honest, remembered, ..self.clone() }
    }

    /// The same deployment in which no node lies.
    #[must_use]
    pub fn without_liars(&self) -> Self {
        let Some(honest) = &self.honest else { return self.clone() };
        let config = (**honest).clone();
        let liars = Vec::new();
        let remembered = OnceLock::new();
        Self { config, liars, honest: None, remembered, ..self.clone() }
    }
}

/// Appends all combinations of `count` of the nodes, each together with those already chosen.
fn choose(nodes: &[Loc], count: usize, chosen: &mut Vec<Loc>, all: &mut Vec<Vec<Loc>>) {
    let Some(others) = count.checked_sub(1) else { return all.push(chosen.clone()) };
    for (at, next) in nodes.iter().enumerate() {
        chosen.push(*next);
        choose(nodes.get(at + 1..).unwrap_or_default(), others, chosen, all);
        chosen.pop();
    }
}
