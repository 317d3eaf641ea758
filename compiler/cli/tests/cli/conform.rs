//! `evc conform`.

mod etcd;
pub mod logs;
mod mappings;
