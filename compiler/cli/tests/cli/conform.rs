//! `evc conform`.

mod etcd;
mod forms;
pub mod logs;
mod long;
mod mappings;
mod times;
