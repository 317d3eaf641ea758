//! Runs a node of the table, or sends one request.

use std::path::Path;
use std::process::ExitCode;

use evc_net::Config;
use sqlite_table::messages::Fallible;
use sqlite_table::node;
use sqlite_table::user::User;

const USAGE: &str = "usage: table CONFIG (node NAME FOLDER | put KEY VALUE | move NODE)";

async fn run(arguments: &[&str]) -> Fallible {
    let (config, command) = arguments.split_first().ok_or(USAGE)?;
    let config = &Config::read(Path::new(config))?;
    match *command {
        ["node", name, folder] => node::serve(config, name, Path::new(folder)).await,
        ["put", key, value] => {
            let node = User::connect(config).await?.put(&(key.into(), value.into())).await?;
            println!("stored at {node}");
            Ok(())
        }
        ["move", target] => User::connect(config).await?.relocate(target).await,
        _ => Err(USAGE.into()),
    }
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> ExitCode {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let arguments: Vec<&str> = arguments.iter().map(String::as_str).collect();
    let ended = run(&arguments).await.inspect_err(|error| eprintln!("table: {error}"));
    if ended.is_ok() { ExitCode::SUCCESS } else { ExitCode::from(2) }
}
