//! The variants of a node program, which differ in how a specification is translated and optimised.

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
    /// Returns the name of this variant's program, given the name `default` of the default variant,
    /// as in `paxos-interpreted`. The names differ, so all variants fit into one directory.
    pub fn program_name(self, default: &str) -> String {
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
