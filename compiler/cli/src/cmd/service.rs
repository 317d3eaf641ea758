//! `evc service`

use std::io::Write;
use std::path::PathBuf;

use clap::ValueEnum;
use evc_deployment::service::{File, Pods, Units, label};

use crate::credentials::save;
use crate::deployment::{analyse, deploy};
use crate::failure::{Outcome, environment, input};
use crate::output::{Output, print};
use crate::package;

/// A service manager, which starts the nodes and watches them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Manager {
    /// A unit for each node.
    Systemd,
    /// A stateful set, with its configuration.
    Kubernetes,
}

/// Write the files with which systemd or Kubernetes runs the nodes
#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// The specification
    file: String,
    /// The configuration
    #[arg(long, short, value_name = "CONFIG")]
    config: PathBuf,
    /// The service manager that runs the nodes
    #[arg(long = "for", value_enum, value_name = "MANAGER", default_value = "systemd")]
    manager: Manager,
    /// The container image with the program of `evc build`, for Kubernetes
    #[arg(long, value_name = "IMAGE", required_if_eq("manager", "kubernetes"))]
    image: Option<String>,
    /// The folder for the files
    #[arg(long, value_name = "DIR", default_value = ".")]
    out: PathBuf,
    /// Replace existing files
    #[arg(long)]
    force: bool,
}

/// Writes the files for a configuration that fits the specification.
pub fn run(arguments: &Arguments, output: &Output) -> Outcome {
    let deployment = deploy(analyse(&arguments.file, output)?, &arguments.config, output)?;
    if deployment.config.internal().next().is_none() {
        return Err(input("the configuration has no node to run: all locations are external"));
    }
    let name = &*label(&deployment.name());
    let program = &*package::name(&arguments.file, &deployment.name());
    match arguments.manager {
        Manager::Systemd => {
            let files = Units { name, program, places: &deployment.config.places }.files();
            let help = format!("put it into a folder below `/run`, such as `/run/{name}`");
            write(files.map_err(|error| input(error).help(help))?, arguments)
        }
        Manager::Kubernetes => {
            let image = arguments.image.as_deref().expect("clap requires it for Kubernetes");
            let pods = Pods::new(&deployment, name, program, image);
            write(vec![pods.file()], arguments)?;
            let Some(command) = pods.secret_command() else { return Ok(()) };
            writeln!(std::io::stderr(), "# The pods need this secret:\n{command}")
                .map_err(environment)
        }
    }
}

/// Writes files, and prints their paths.
fn write(files: Vec<File>, arguments: &Arguments) -> Outcome {
    for File { name, text } in files {
        let path = arguments.out.join(name);
        save(&path, &text, arguments.force)?;
        print(&format!("{}\n", path.display()))?;
    }
    Ok(())
}
