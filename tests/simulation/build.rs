//! Compiles the specification to the Rust module that `src/links/machine.rs` includes.

fn main() {
    evc_build::compile("src/links/counting.evml");
}
