//! `evc lsp`

use crate::failure::{Outcome, error_with_exit_code};

/// Serve an editor over standard input and output (Language Server Protocol)
#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// Use standard input and output. This is always so; editors pass the option
    #[arg(long)]
    stdio: bool,
}

/// Serves the editor until it sends `exit`.
pub fn run(arguments: &Arguments) -> Outcome {
    // The option has no effect, but must be accepted.
    let Arguments { stdio: _ } = arguments;
    evc_lsp::serve_stdio().map_err(|error| error_with_exit_code(&error, error.exit_code()))
}
