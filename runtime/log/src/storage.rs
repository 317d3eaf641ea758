//! The files of a member: their formats, and the archive and the data folder that hold them.

pub(crate) mod archive;
pub(crate) mod catalog;
pub(crate) mod chain;
pub(crate) mod command;
pub(crate) mod folder;
pub(crate) mod headroom;
pub(crate) mod identity;
pub(crate) mod segment;
pub(crate) mod snapshot;
pub(crate) mod standing;
