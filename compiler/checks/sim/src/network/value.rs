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
    /// Reads a set of nodes from `field`: the name of a node or group, or an array of such names.
    pub(super) fn read_nodes(&mut self, field: Field<'_>) -> Option<BTreeSet<Loc>> {
        let help = "write a name, \"n1\", or an array of names, [\"n1\", \"n2\"]";
        let mut all = BTreeSet::new();
        for element in field.one_or_more() {
            let wrong = || element.wrong_type_error("the name of a node or group", help);
            let name = self.found.ok_or_report(element.as_str().ok_or_else(wrong))?;
            match self.groups.get(name) {
                Some(group) => all.extend(group),
                None => {
                    all.extend([self.found.ok_or_report(self.find_node(name, element.span))?])
                }
            }
        }
        Some(all)
    }

    /// Returns the node called `name`. Errors are reported at `span`, the source location of the
    /// name.
    fn find_node(&self, name: &str, span: Span) -> Read<Loc> {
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
        let help = evc_base::unknown_name_hint(name, "node", "nodes and groups", &names);
        let message = format!("unknown location or group `{name}`");
        let unknown = Diagnostic::error(codes::UNKNOWN_LOCATION, span, message);
        Err(unknown.here("nothing has this name").help(help).into())
    }
}

/// Reads a point in time or a fixed duration, in milliseconds.
pub(super) fn read_milliseconds(field: Field<'_>) -> Read<u64> {
    field.read_number(u64::MAX)
}

/// Reads a probability: a number from 0 to 1.
pub(super) fn read_probability(field: Field<'_>) -> Read<Probability> {
    field.as_digits().and_then(|share| share.parse().ok()).ok_or_else(|| {
        let help = format!("write a probability, as in `{} = 0.05`", field.key);
        field.invalid_value_error("not a number from 0 to 1", help)
    })
}

/// Reads a duration that may be random: `5`, `"1..20"` or `"exponential 12"`.
pub(super) fn read_delay(field: Field<'_>) -> Read<Delay> {
    let delay = match field.as_str() {
        Some(text) => parse_delay(text),
        None => read_milliseconds(field).ok().map(Delay::Constant),
    };
    let help = "write milliseconds: 5, \"1..20\" or \"exponential 12\"";
    delay.ok_or_else(|| field.invalid_value_error("not a delay", help))
}

/// Parses a delay of the form `5`, `1..20` or `exponential 12`.
fn parse_delay(text: &str) -> Option<Delay> {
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
