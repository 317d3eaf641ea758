//! Chooses the size of the group of automorphisms, so that the images stay within their share.
//!
//! A group of `n` automorphisms divides the number of transitions by up to `n`, and needs `n`
//! images of each local step and component. The number of steps and components does not depend on
//! the group, so a search with one group shows what every other group would cost.

#[cfg(test)]
mod tests;

/// The share of a search's work that may go into the images of its steps and components. The *size*
/// of a search is the number of its images plus the number of its transitions.
#[derive(Clone, Copy, Debug)]
pub struct SymmetryShare {
    /// The number of images that may be computed per transition.
    pub images_for_transition: u64,
    /// The search size at which the group is next chosen. A search begins with the largest group.
    pub next_choice: u64,
    /// The factor by which a search grows between two choices.
    pub growth: u64,
    /// The search size below which a restart costs little. A larger search changes its group only
    /// if that halves its cost.
    pub small_size: u64,
}

/// The measurements of a search.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Measured {
    /// The size of the search's group, including the identity.
    pub(crate) order: usize,
    pub(crate) images: u64,
    /// The number of the search's local steps and components.
    pub(crate) parts: u64,
    pub(crate) transitions: u64,
    /// The average orbit size, that is, how many states one visited state represents. It is at most
    /// `order`.
    pub(crate) orbit: usize,
}

impl Measured {
    /// Estimates the numbers of `(images, transitions)` that the search would have with a group of
    /// size `order`.
    fn estimate_for_order(self, order: usize) -> (u64, u64) {
        let transitions = if order > self.order {
            self.transitions * self.order as u64 / order as u64
        } else {
            self.transitions * self.orbit as u64 / order.min(self.orbit) as u64
        };
        (order as u64 * self.parts, transitions)
    }
}

impl SymmetryShare {
    /// Returns whether a search with these numbers of `images` and `transitions` has grown enough
    /// to choose its group again.
    pub(super) fn is_due(&self, images: u64, transitions: u64) -> bool {
        images + transitions >= self.next_choice
    }

    /// Returns the largest group size in `orders` whose images stay within the share, or 1 if there
    /// is none. A large search keeps its current size unless the change halves its cost. Also
    /// schedules the next choice.
    pub(super) fn choose_group_order(&mut self, measured: Measured, orders: &[usize]) -> usize {
        let size = measured.images + measured.transitions;
        self.next_choice = size.max(1).saturating_mul(self.growth);
        let is_within = |order: &usize| {
            let (images, transitions) = measured.estimate_for_order(*order);
            images <= self.images_for_transition * transitions
        };
        let cost = |order| {
            let (images, transitions) = measured.estimate_for_order(order);
            images + self.images_for_transition * transitions
        };
        let chosen = orders.iter().copied().filter(is_within).max().unwrap_or(1);
        let is_worthwhile = size < self.small_size || 2 * cost(chosen) <= cost(measured.order);
        if is_worthwhile { chosen } else { measured.order }
    }
}
