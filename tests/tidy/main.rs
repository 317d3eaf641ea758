//! What the repository promises about itself: layers, sizes, documentation, prose that is true.

mod circles;
mod editors;
mod features;
mod figures;
mod layers;
mod nightly;
mod parts;
mod prose;
mod repository;
mod rust;
mod sources;
mod targets;
mod tiers;
