//! Canonical states: tables of the images of components under all automorphisms.
//!
//! A search replaces each state by the least of its images, and there may be many automorphisms.
//! Only some of them compute images directly; each of the others composes two earlier ones.
//! Automorphisms are not compared one by one either: those with equal images of a component are
//! compared together. The comparison goes node by node, and keeps only the automorphisms that give
//! the least component.

use std::collections::BTreeMap;

use evc_runtime::Process;

use crate::ids::{ComponentId, Id as _, IdVec, NodeId, component};
use crate::reduce::symmetry::automorphism::Automorphism;
use crate::space::collapse::CollapsedStates;
use crate::space::steps::TransitionCache;

/// The images of all components that a search has found.
#[derive(Default)]
pub(crate) struct Images {
    /// The number of automorphisms.
    count: usize,
    /// For each automorphism, two earlier ones whose composition it is, if there are any.
    parts: Vec<Option<[usize; 2]>>,
    /// For each automorphism, the node that it maps to each node.
    sources: Vec<IdVec<NodeId, NodeId>>,
    /// The nodes in the order in which they are compared: first those that automorphisms move.
    order: Vec<NodeId>,
    /// For each target node, in that order, and each source node, the automorphisms that map the
    /// source to the target, as bits like those of `sets`.
    movers: Vec<IdVec<NodeId, u128>>,
    /// For each node, the images of each of its components under all automorphisms.
    components: IdVec<NodeId, Vec<ComponentId>>,
    /// For each component and each node that it can be mapped to, its distinct images there in
    /// ascending order, each with the number of the set of automorphisms that produce it.
    different: IdVec<NodeId, Vec<(ComponentId, u32)>>,
    /// Where each of those lists ends.
    ends: IdVec<NodeId, Vec<u32>>,
    /// Sets of automorphisms, as bits: automorphism `m` has bit `m + 1`, and the lowest bit stands
    /// for the identity.
    sets: Vec<u128>,
    numbers: BTreeMap<u128, u32>,
}

impl Images {
    /// Creates the tables, without components.
    pub(crate) fn new(automorphisms: &[Automorphism], nodes: usize) -> Self {
        let nodes = || (0..nodes as u32).map(NodeId::new);
        let source = |automorphism: &Automorphism, image| {
            let source = nodes().find(|node| automorphism.node(*node) == image);
            source.expect("each node is the image of one")
        };
        let sources = |automorphism| nodes().map(|image| source(automorphism, image)).collect();
        let stays = |node: &NodeId| {
            automorphisms.iter().all(|automorphism| automorphism.node(*node) == *node)
        };
        let (last, mut order): (Vec<_>, Vec<_>) = nodes().partition(stays);
        order.extend(last);
        let movers = |to: &NodeId| {
            let moves = |(at, automorphism): (u32, &Automorphism), node| {
                if automorphism.node(node) == *to { 2 << at } else { 0 }
            };
            let movers =
                |node| (0..).zip(automorphisms).map(|entry| moves(entry, node)).sum::<u128>();
            nodes().map(|node| movers(node) | u128::from(node == *to)).collect()
        };
        Self {
            movers: order.iter().map(movers).collect(),
            count: automorphisms.len(),
            parts: parts(automorphisms),
            sources: automorphisms.iter().map(sources).collect(),
            order,
            components: nodes().map(|_| Vec::new()).collect(),
            different: nodes().map(|_| Vec::new()).collect(),
            ends: nodes().map(|_| Vec::new()).collect(),
            sets: Vec::new(),
            numbers: BTreeMap::new(),
        }
    }

    /// Computes the images of new components. Returns whether all of them have one.
    pub(crate) fn learn<P: Process>(
        &mut self,
        automorphisms: &[Automorphism],
        cache: &TransitionCache<'_, P>,
        collapsed: &mut CollapsedStates,
    ) -> bool {
        let whole: Vec<usize> =
            (0..self.count).filter(|automorphism| self.parts[*automorphism].is_none()).collect();
        let mut is_done = self.count == 0;
        while !is_done {
            is_done = true;
            for node in self.components.ids() {
                let images = &mut self.components[node];
                // The image of a component may itself be a new component.
                while images.len() / self.count < collapsed.count(node) {
                    let start = images.len();
                    let place = images.len() / self.count;
                    let place = collapsed.place(node, ComponentId::new(place as u32)).to_vec();
                    // Each placeholder is replaced, here or by `compose`.
                    images.resize(start + self.count, ComponentId::new(u32::MAX));
                    for at in &whole {
                        let automorphism = &automorphisms[*at];
                        let Some(image) = automorphism.place(node, &place, cache) else {
                            return false;
                        };
                        let image =
                            collapsed.number(cache, automorphism.node(node).column(), &image);
                        images[start + at] = image;
                    }
                    is_done = false;
                }
            }
        }
        self.compose(automorphisms);
        self.compare(automorphisms);
        true
    }

    /// Adds the images under composed automorphisms.
    fn compose(&mut self, automorphisms: &[Automorphism]) {
        for (at, parts) in self.parts.iter().enumerate() {
            let Some([first, second]) = *parts else { continue };
            for node in self.components.ids() {
                let between = automorphisms[first].node(node);
                let known = self.ends[node].len() / self.order.len();
                let all = self.components[node].len() / self.count;
                for place in known..all {
                    let image = self.place(node, ComponentId::new(place as u32), first);
                    let image = self.place(between, image, second);
                    self.components[node][place * self.count + at] = image;
                }
            }
        }
    }

    /// Groups the automorphisms that have the same image of a new component.
    fn compare(&mut self, automorphisms: &[Automorphism]) {
        let Self { order, components, different, ends, sets, numbers, .. } = self;
        for (node, images) in components.entries() {
            let different = &mut different[node];
            let ends = &mut ends[node];
            let known = ends.len() / order.len();
            let places = images.chunks(self.count.max(1)).enumerate().skip(known);
            for (place, images) in places {
                for to in order.iter() {
                    let mut makers: BTreeMap<ComponentId, u128> = BTreeMap::new();
                    let component = ComponentId::new(place as u32);
                    makers.extend((node == *to).then_some((component, 1)));
                    for (at, (image, automorphism)) in images.iter().zip(automorphisms).enumerate()
                    {
                        if automorphism.node(node) == *to {
                            *makers.entry(*image).or_default() |= 2 << at;
                        }
                    }
                    different.extend(makers.into_iter().map(|(image, set)| {
                        let number = *numbers.entry(set).or_insert_with(|| {
                            sets.push(set);
                            sets.len() as u32 - 1
                        });
                        (image, number)
                    }));
                    ends.push(different.len() as u32);
                }
            }
        }
    }

    /// The distinct images of a component at a node, which is given by its index in `order`.
    fn different(&self, node: NodeId, place: ComponentId, to: usize) -> &[(ComponentId, u32)] {
        let list = place.index() * self.order.len() + to;
        let end = |list: usize| self.ends[node][list] as usize;
        &self.different[node][list.checked_sub(1).map_or(0, end)..end(list)]
    }

    /// The image of a component under an automorphism.
    fn place(&self, node: NodeId, place: ComponentId, automorphism: usize) -> ComponentId {
        self.components[node][place.index() * self.count + automorphism]
    }

    /// The component of a node in the image of a state.
    pub(crate) fn image(&self, row: &[u32], automorphism: usize, node: NodeId) -> ComponentId {
        let source = self.sources[automorphism][node];
        self.place(source, component(row, source.column()), automorphism)
    }

    /// Replaces a state by the least of its images. Returns the automorphism that produces it,
    /// unless that is the identity.
    pub(crate) fn settle(&self, row: &mut [u32], room: &mut Vec<u32>) -> Option<usize> {
        let mut left = u128::MAX;
        for (to, movers) in self.movers.iter().enumerate() {
            if left.is_power_of_two() {
                break;
            }
            let mut least = (ComponentId::new(u32::MAX), 0);
            for (node, _) in movers.entries().filter(|(_, movers)| **movers & left != 0) {
                for (image, set) in self.different(node, component(row, node.column()), to) {
                    let set = self.sets[*set as usize] & left;
                    if *image > least.0 {
                        break;
                    } else if set != 0 {
                        let others = if *image == least.0 { least.1 } else { 0 };
                        least = (*image, set | others);
                        break;
                    }
                }
            }
            left = least.1;
        }
        let automorphism = (left.trailing_zeros() as usize).checked_sub(1)?;
        room.clear();
        room.extend(self.components.ids().map(|node| self.image(row, automorphism, node).number()));
        row.iter_mut().zip(room).for_each(|(cell, image)| *cell = *image);
        Some(automorphism)
    }

    /// The memory they take, in bytes.
    pub(crate) fn bytes(&self) -> u64 {
        let places: usize = self.components.iter().map(Vec::capacity).sum();
        let ends: usize = self.ends.iter().map(Vec::capacity).sum();
        let different: usize = self.different.iter().map(Vec::capacity).sum();
        ((places + ends + 2 * different) * size_of::<u32>()) as u64
    }
}

/// For each automorphism, two earlier ones whose composition it is.
fn parts(automorphisms: &[Automorphism]) -> Vec<Option<[usize; 2]>> {
    let mut before = BTreeMap::new();
    let mut parts = Vec::new();
    for (at, automorphism) in automorphisms.iter().enumerate() {
        let second = |first: &usize| {
            let second = before.get(&automorphism.without(&automorphisms[*first]))?;
            Some([*first, *second])
        };
        parts.push((0..at).find_map(|first| second(&first)));
        before.insert(automorphism.first().clone(), at);
    }
    parts
}
