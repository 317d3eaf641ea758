//! The variants of the nodes of a configuration, so that few nodes share the bugs of one program.

use std::num::NonZeroUsize;

use clap::ValueEnum;
use evc_runtime::Loc;

use crate::failure::{Outcome, input};
use crate::variant::Variant;

/// A node with the variant that it runs.
pub struct Placed {
    /// The node.
    pub node: Loc,
    /// Its variant.
    pub variant: Variant,
}

/// Gives each node a variant, such that at most `alike` nodes of `among` share a variant. The nodes
/// of `among` get the fewest and fastest variants that suffice, round-robin; the other nodes get
/// the default.
pub fn place(nodes: &[Loc], among: &[Loc], alike: NonZeroUsize) -> Outcome<Vec<Placed>> {
    let all = Variant::value_variants();
    let count = nodes.iter().filter(|node| among.contains(node)).count();
    let Some(needed) = all.get(..count.div_ceil(alike.get())) else {
        let variants = all.len();
        let most = variants * alike.get();
        return Err(input(format!(
            "expected at most {most} nodes for {variants} variants and `--max-alike {alike}`, \
             found {count}"
        ))
        .help(format!(
            "name only the nodes that vote with `--among`, or allow `--max-alike {}` if the \
             protocol tolerates as many liars",
            count.div_ceil(variants)
        )));
    };
    let mut turns = needed.iter().copied().cycle();
    let mut variant = |node| match among.contains(node) {
        true => turns.next().expect("a node needs at least one variant"),
        false => Variant::Default,
    };
    Ok(nodes.iter().map(|node| Placed { node: *node, variant: variant(node) }).collect())
}
