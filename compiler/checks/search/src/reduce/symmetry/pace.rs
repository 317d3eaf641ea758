//! Counts the images that a search computes, and interrupts their computation at intervals.
//!
//! One new step can have a hundred new images, each of which has images again. So the search has to
//! check its limits in between.

/// The number of images after which the search checks its limits.
const IMAGES_FOR_PAUSE: u64 = 1 << 14;

/// How far the images have caught up with the steps and components of a search.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Learned {
    /// Each step and each component has its images.
    All,
    /// The computation has paused, and the next call continues it.
    Part,
    /// An automorphism is wrong, so the search has to begin again.
    Refuted,
}

/// Counts the images that a search computes, in order to pause their computation at intervals.
#[derive(Default)]
pub(crate) struct Pace {
    images: u64,
    /// The count at the last pause.
    paused_at: u64,
}

impl Pace {
    /// Returns the number of images of steps and components computed so far.
    pub(crate) fn image_count(&self) -> u64 {
        self.images
    }

    /// Adds `images` to the number of computed images.
    pub(super) fn record_images(&mut self, images: usize) {
        self.images += images as u64;
    }

    /// Returns whether a pause is due, and begins the next interval if so.
    pub(super) fn take_pause(&mut self) -> bool {
        let is_due = self.images >= self.paused_at + IMAGES_FOR_PAUSE;
        if is_due {
            self.paused_at = self.images;
        }
        is_due
    }
}
