//! The relay and the store.

#[rustfmt::skip]
mod spec;

use evc_runtime::Encoded;

// Nodes never decode a note.
evc_net::program!(Board, "board", spec<Encoded<()>>);

fn main() -> std::process::ExitCode {
    evc_net::NodeMain::of::<Board>().default_config("board.toml").run()
}
