//! The specification of the store, with Rust types for the content and description of a blob.

use serde::{Deserialize, Serialize};

/// The module that evc generates from `chain.evml`.
pub mod spec {
    include!(concat!(env!("OUT_DIR"), "/chain.rs"));
}

/// The description of a blob. Nodes store it as JSON, and only fronts read it.
#[derive(Serialize, Deserialize)]
pub struct Meta {
    /// The header `Content-Type` of the upload.
    pub content_type: Option<String>,
}
