//! Chooses the size of the group of automorphisms, so that the images stay within their share.
//!
//! A group of `n` automorphisms divides the transitions by up to `n`, and needs `n` images of each
//! local step and component. The number of these does not depend on the group, so a search with one
//! group shows what each other group would cost.

#[cfg(test)]
mod tests;

/// The share of a search that the images of its steps and components may take. The *size* of a
/// search is the sum of its images and its transitions.
#[derive(Clone, Copy, Debug)]
pub struct SymmetryShare {
    /// The number of images that each transition pays for.
    pub images_for_transition: u64,
    /// The size at which the group is chosen next. A search begins with the largest group.
    pub next_choice: u64,
    /// The factor by which a search grows between two choices.
    pub growth: u64,
    /// The size below which a new beginning costs little. A larger search changes its group only if
    /// that halves its cost.
    pub small_size: u64,
}

/// The measurements of a search.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Measured {
    /// The size of its group, with the identity.
    pub(crate) order: usize,
    pub(crate) images: u64,
    /// The number of its local steps and components.
    pub(crate) parts: u64,
    pub(crate) transitions: u64,
    /// The number of states for which one of its states stands on average, at most `order`.
    pub(crate) orbit: usize,
}

impl Measured {
    /// The images and the transitions that the search would have with a group of another size.
    fn with_order(self, order: usize) -> (u64, u64) {
        let transitions = match order > self.order {
            true => self.transitions * self.order as u64 / order as u64,
            false => self.transitions * self.orbit as u64 / order.min(self.orbit) as u64,
        };
        (order as u64 * self.parts, transitions)
    }
}

impl SymmetryShare {
    /// Whether a search has grown enough for the next choice.
    pub(super) fn is_due(&self, images: u64, transitions: u64) -> bool {
        images + transitions >= self.next_choice
    }

    /// Chooses one of the sizes `orders` for the group, or 1.
    pub(super) fn choose(&mut self, measured: Measured, orders: &[usize]) -> usize {
        let size = measured.images + measured.transitions;
        self.next_choice = size.max(1).saturating_mul(self.growth);
        let is_within = |order: &usize| {
            let (images, transitions) = measured.with_order(*order);
            images <= self.images_for_transition * transitions
        };
        let cost = |order| {
            let (images, transitions) = measured.with_order(order);
            images + self.images_for_transition * transitions
        };
        let chosen = orders.iter().copied().filter(is_within).max().unwrap_or(1);
        let is_worthwhile = size < self.small_size || 2 * cost(chosen) <= cost(measured.order);
        if is_worthwhile { chosen } else { measured.order }
    }
}
