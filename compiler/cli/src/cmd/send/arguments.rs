//! The options of `evc send`.

use std::path::PathBuf;

use evc_options::Overrides;
/// Send a message to a node as a client, and print the answers
#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// The specification
    pub file: String,
    /// The configuration
    #[arg(long, short, value_name = "CONFIG")]
    pub config: PathBuf,
    /// The values that replace those of the configuration.
    #[command(flatten)]
    pub overrides: Overrides,
    /// The node to send to
    #[arg(long, value_name = "NODE", required_unless_present = "when_upgraded")]
    pub to: Option<String>,
    /// Send to all nodes if all run this version, and otherwise to none; from then on they refuse
    /// older versions
    #[arg(long, conflicts_with = "to")]
    pub when_upgraded: bool,
    /// The header: its tokens, separated by spaces
    pub header: String,
    /// The body, an evml expression
    #[arg(default_value = "()", allow_negative_numbers = true)]
    pub value: String,
    /// The external location to act as [default: the only one of the configuration]
    #[arg(long, value_name = "NAME")]
    pub from: Option<String>,
    /// Send through the gateway at unix:PATH or a loopback address, as its location
    #[arg(long, value_name = "ADDR", conflicts_with_all = ["from", "sign", "when_upgraded"])]
    pub gateway: Option<String>,
    /// The secret of that gateway
    #[arg(long, value_name = "FILE", requires = "gateway")]
    pub secret_file: Option<PathBuf>,
    /// Wait for an answer with this header
    #[arg(long, value_name = "HEADER")]
    pub wait: Option<String>,
    /// Sign the message with the key of the location to act as
    #[arg(long)]
    pub sign: bool,
    /// How long to try to reach the node, and to wait for an answer, in seconds
    #[arg(long, value_name = "SECONDS", default_value_t = 10)]
    pub timeout: u64,
}
