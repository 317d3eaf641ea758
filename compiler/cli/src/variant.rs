//! The variants of a node program, which differ in the code between a specification and a
//! processor.

use std::fmt;

use clap::ValueEnum;

/// A way to make the node program of a specification. The faster ones come first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Variant {
    /// Generated Rust, optimised by evc and by rustc.
    Default,
    /// Generated Rust without the optional passes of evc.
    NoPasses,
    /// Generated Rust that rustc does not optimise.
    Unoptimised,
    /// The interpreter with the specification's text; needs no toolchain.
    Interpreted,
}

impl Variant {
    /// The name of its program, given that of the default one. All fit into one folder.
    pub fn program(self, default: &str) -> String {
        match self {
            Self::Default => default.to_owned(),
            other => format!("{default}-{other}"),
        }
    }
}

impl fmt::Display for Variant {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.to_possible_value().expect("no variant is hidden").get_name())
    }
}
