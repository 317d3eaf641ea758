//! The options of `evc check`.

use std::path::PathBuf;

use evc_base::counted;
use evc_driver::Analysis;
use evc_hir::DefKind;

/// Parse and type-check specifications, and report all errors
#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// The specifications; `-` is standard input
    #[arg(required = true, value_name = "FILE")]
    pub files: Vec<String>,
    /// Print the type of every declaration
    #[arg(long)]
    pub types: bool,
    /// Also say how the specification takes over from this older version
    #[arg(long, value_name = "OLD")]
    pub from: Option<String>,
    /// With `--from`, the configuration that gives `drop` and the headers that are parameters
    #[arg(long, short, value_name = "CONFIG", requires = "from")]
    pub config: Option<PathBuf>,
}

/// The line for a specification without errors.
pub fn summary(path: &str, Analysis { hir, .. }: &Analysis) -> String {
    let messages = counted(hir.messages.len() as u64, "message");
    let defs = hir.defs.iter().skip(hir.library);
    let defs = defs.filter(|def| def.kind != DefKind::ProcessState).count();
    format!("{path}: ok, {messages}, {}\n", counted(defs as u64, "definition"))
}
