//! Reads the values of a network file.

use std::collections::BTreeSet;

use evc_base::{Diagnostic, Span, codes};
use evc_config::fields::{Field, Read};
use evc_runtime::Loc;
use evc_runtime::rng::Probability;
use evc_runtime::sim::Delay;
use smol_str::SmolStr;

use super::Reader;

impl Reader<'_> {
    /// Nodes, given as the name of a node or group, or an array of such names.
    pub(super) fn places(&mut self, field: Field<'_>) -> Option<BTreeSet<Loc>> {
        let help = "write a name, \"n1\", or an array of names, [\"n1\", \"n2\"]";
        let mut all = BTreeSet::new();
        for element in field.one_or_more() {
            let wrong = || element.wrong_form("the name of a node or group", help);
            let name = self.found.keep(element.as_str().ok_or_else(wrong))?;
            match self.groups.get(name) {
                Some(group) => all.extend(group),
                None => all.extend([self.found.keep(self.node(name, element.span))?]),
            }
        }
        Some(all)
    }

    /// The node with the given name. `span` is the place of the name.
    fn node(&self, name: &str, span: Span) -> Read<Loc> {
        if let Some(place) = self.config.places.iter().find(|place| place.loc.name() == name) {
            if !place.external {
                return Ok(place.loc);
            }
            let message = format!("`{name}` is external");
            let external = Diagnostic::error(codes::EXTERNAL_LOCATION, span, message);
            let help = "name a node: only messages between nodes pass the network";
            return Err(external.here("not a node").help(help).into());
        }
        let nodes = self.config.internal().map(|loc| SmolStr::new(loc.name()));
        let names: Vec<SmolStr> = nodes.chain(self.groups.keys().map(SmolStr::new)).collect();
        let help = evc_base::alternatives(name, "node", "nodes and groups", &names);
        let message = format!("unknown location or group `{name}`");
        let unknown = Diagnostic::error(codes::UNKNOWN_LOCATION, span, message);
        Err(unknown.here("nothing has this name").help(help).into())
    }
}

/// A point in time, or a fixed duration.
pub(super) fn milliseconds(field: Field<'_>) -> Read<u64> {
    field.number(u64::MAX)
}

/// A number from 0 to 1.
pub(super) fn probability(field: Field<'_>) -> Read<Probability> {
    field.as_digits().and_then(|share| share.parse().ok()).ok_or_else(|| {
        let help = format!("write a probability, as in `{} = 0.05`", field.key);
        field.invalid("not a number from 0 to 1", help)
    })
}

/// A duration that may depend on the seed.
pub(super) fn delay(field: Field<'_>) -> Read<Delay> {
    let delay = match field.as_str() {
        Some(text) => written_delay(text),
        None => milliseconds(field).ok().map(Delay::Constant),
    };
    let help = "write milliseconds: 5, \"1..20\" or \"exponential 12\"";
    delay.ok_or_else(|| field.invalid("not a delay", help))
}

fn written_delay(text: &str) -> Option<Delay> {
    if let Some(mean) = text.strip_prefix("exponential ") {
        return mean.trim().parse().ok().map(Delay::Exponential);
    }
    match text.split_once("..") {
        Some((least, most)) => {
            let least = least.trim().parse().ok()?;
            let most = most.trim().parse().ok()?;
            (least <= most).then_some(Delay::Uniform(least, most))
        }
        None => text.trim().parse().ok().map(Delay::Constant),
    }
}
