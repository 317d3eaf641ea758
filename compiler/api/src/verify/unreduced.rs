//! The lines that say which reductions a large search for safety could not use, and why.

use evc_base::joined;
use evc_search::{Delays, Links, Network};
use evc_verify::{Bounds, Findings, ReductionKind};

/// A line for each reason. Symmetry has a line of its own.
pub(super) fn lines(bounds: &Bounds, findings: &Findings) -> String {
    let is_on = |kind| bounds.reductions.contains(&kind);
    let Network { links, delays, copies, duplicate, crash, drift, .. } = bounds.network;
    let unanalysed = (findings.is_unanalysed && bounds.local_max.is_none())
        .then_some("the analysis of each process alone has reached a limit");
    let crashes = (crash > 0).then_some("nodes restart");
    let timed = (delays == Delays::Timed).then_some("delays are timed");
    let liars = findings.lies.is_some().then_some("there are liars");
    let counted = (copies != u32::MAX).then_some("`copies` makes the order of messages matter");
    let ordered = (links != Links::Unordered).then_some("links keep their order");
    let depth = bounds.depth_max.map(|_| "the depth is limited");
    let route = bounds.route.map(|_| "the search is not breadth first");
    let deadlines = drift.map(|_| "deadlines make the order of steps matter");

    let alike = crashes.or(unanalysed).filter(|_| is_on(ReductionKind::Alike));
    // With liars, transactions take the place of this reduction.
    let order = crashes.or(timed).or(counted).or(unanalysed);
    let order = order.filter(|_| is_on(ReductionKind::Order) && liars.is_none());
    let order = order.or(deadlines.filter(|_| !bounds.reductions.is_empty()));
    // Without repeated messages, it would leave nothing out.
    let repeats = copies != u32::MAX || duplicate == Network::ANY;
    let saturation = ordered.or(timed).or(liars).or(depth).or(route);
    let saturation = saturation.filter(|_| is_on(ReductionKind::Saturation) && repeats);

    let all = [("`alike`", alike), ("`order`", order), ("`saturation`", saturation)];
    let line = |group: &[(&str, Option<&str>)]| {
        let (_, reason) = *group.first()?;
        let names: Vec<_> = group.iter().map(|(name, _)| (*name).to_owned()).collect();
        Some(format!("not reduced by {}: {}\n", joined(&names), reason?))
    };
    all.chunk_by(|(_, one), (_, other)| one == other).filter_map(line).collect()
}
