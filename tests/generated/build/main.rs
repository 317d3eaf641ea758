//! Compiles specifications to Rust, for the suites that compare engines on them.

mod batches;
mod configured;
mod copies;
mod corpus;
mod drawn;
mod examples;
mod manual;
mod module;
mod twins;

use std::path::PathBuf;

fn main() {
    let out = PathBuf::from(std::env::var_os("OUT_DIR").expect("cargo says where output goes"));
    let write = |name: &str, text: String| {
        std::fs::write(out.join(name), text).expect("output can be written");
    };
    write("batches.rs", batches::text());
    write("configured.rs", configured::text(&out));
    write("copies.rs", copies::text());
    write("corpus.rs", corpus::text());
    write("drawn.rs", drawn::text());
    write("examples.rs", examples::text(&out));
    write("manual.rs", manual::text());
    write("twins.rs", twins::text());
    write("untouched.rs", batches::untouched());
}
