//! Assigns program variants to the nodes of a configuration, so that few nodes share the bugs of
//! one program.

use std::num::NonZeroUsize;

use clap::ValueEnum;
use evc_runtime::Loc;

use crate::failure::{Outcome, input_error};
use crate::variant::Variant;

/// A node with the variant that it runs.
pub struct Placed {
    /// The node.
    pub node: Loc,
    /// The variant of the program that the node runs.
    pub variant: Variant,
}

/// Gives each node a variant, such that at most `alike` nodes of `among` share a variant. The nodes
/// of `among` get the fewest and fastest variants that suffice, round-robin; the other nodes get
/// the default.
pub fn assign_variants(nodes: &[Loc], among: &[Loc], alike: NonZeroUsize) -> Outcome<Vec<Placed>> {
    let all = Variant::value_variants();
    let count = nodes.iter().filter(|node| among.contains(node)).count();
    let Some(needed) = all.get(..count.div_ceil(alike.get())) else {
        let variants = all.len();
        let most = variants * alike.get();
        return Err(input_error(format!(
            "{count} nodes are too many: with `--max-alike {alike}`, the {variants} variants \
             cover at most {most} nodes"
        ))
        .help(format!(
            "use `--among` to name only the voting nodes, or use `--max-alike {}` if the \
             protocol tolerates that many Byzantine nodes",
            count.div_ceil(variants)
        )));
    };
    let mut turns = needed.iter().copied().cycle();
    let mut variant = |node| {
        if among.contains(node) {
            turns.next().expect("a node needs at least one variant")
        } else {
            Variant::Default
        }
    };
    Ok(nodes.iter().map(|node| Placed { node: *node, variant: variant(node) }).collect())
}
