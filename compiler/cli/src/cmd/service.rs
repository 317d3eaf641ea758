//! `evc service`

mod cluster;
mod placement;
mod search;

use std::io::Write;
use std::num::{NonZeroU32, NonZeroUsize};
use std::path::PathBuf;

use clap::ValueEnum;
use evc_deployment::Deployment;
use evc_node::service::{File, Pods, Requests, Units, dns_label, shell_quote};
use evc_options::Overrides;
use evc_runtime::Loc;

use crate::credentials::save;
use crate::deployment::{check_constraints, configure_analysis, load_analysis, lower};
use crate::failure::{Outcome, environment_error, input_error};
use crate::output::{Output, print};
use crate::package;
use crate::variant::Variant;
use cluster::Manager;
use placement::Placed;

/// Write the files with which systemd or Kubernetes runs the nodes, or a cluster runs a search
#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// The specification
    file: String,
    /// The configuration
    #[arg(long, short, value_name = "CONFIG")]
    config: PathBuf,
    #[command(flatten)]
    overrides: Overrides,
    /// The service manager that runs the nodes
    #[arg(long = "for", value_enum, value_name = "MANAGER", default_value = "systemd")]
    manager: Manager,
    /// The container image for Kubernetes: with the program of `evc build`, or `evc` for a search
    #[arg(long, value_name = "IMAGE", required_if_eq("manager", "kubernetes"))]
    image: Option<String>,
    #[command(flatten)]
    resources: cluster::Resources,
    /// Run variants of the program, so that at most F nodes have the same one
    #[arg(long, value_name = "F")]
    max_alike: Option<NonZeroUsize>,
    /// Count only these nodes, as in `r1,r2,r3,r4`; the others run the default variant
    #[arg(long, value_name = "NODES", value_delimiter = ',', requires = "max_alike")]
    among: Vec<String>,
    /// The folder for the files
    #[arg(long, value_name = "DIR", default_value = ".")]
    out: PathBuf,
    /// Replace existing files
    #[arg(long)]
    force: bool,
    /// Run the search after `--` in N parts, instead of the nodes
    #[arg(
        long,
        value_name = "N",
        requires = "search",
        required_if_eq("manager", "slurm"),
        conflicts_with = "max_alike"
    )]
    parts: Option<NonZeroU32>,
    /// The search, without specification and configuration: `sim --runs 10000`, or
    /// `verify --search swarm --time 600`
    #[arg(last = true, requires = "parts")]
    search: Vec<String>,
}

/// Writes the files for a configuration that fits the specification.
pub fn run(arguments: &Arguments, output: &Output) -> Outcome {
    let analysis = load_analysis(&arguments.file, output)?;
    let deployment = configure_analysis(analysis, &arguments.config, &arguments.overrides, output)?;
    if deployment.config.internal().next().is_none() {
        return Err(input_error(
            "the configuration has no node to run: all locations are external",
        ));
    }
    let resources = &arguments.resources;
    resources.reject_unused_options(arguments.manager)?;
    let name = &*dns_label(&deployment.name());
    if let Some(parts) = arguments.parts {
        let Arguments { config, search: words, image, .. } = arguments;
        let search = search::Search::new(&deployment, config, words, parts)?;
        let requests = &resources.requests(Requests::search_default());
        let file = match (arguments.manager, image) {
            (Manager::Slurm, _) => search.to_slurm_job(requests, resources.time_limit)?,
            (Manager::Kubernetes, Some(image)) => search.to_kubernetes_job(image, requests)?,
            _ => {
                return Err(environment_error(
                    "evc cannot write systemd units for the parts of a search",
                )
                .help("add `--for kubernetes` or `--for slurm`"));
            }
        };
        return write_files(vec![file], arguments);
    }
    check_constraints(&deployment, &lower(&deployment.analysis, output)?)?;
    let program = &*package::name(&arguments.file, &deployment.name());
    let placed = place_nodes(arguments, &deployment)?;
    let programs: Vec<_> =
        placed.iter().map(|placed| placed.variant.program_name(program)).collect();
    let programs = &programs;
    match arguments.manager {
        Manager::Systemd if !deployment.configuration.overrides.is_empty() => {
            let file = format!("/etc/{name}/{name}.toml");
            return Err(environment_error(format!(
                "the units of systemd read all values from `{file}`"
            ))
            .help("leave out `--with`, and write the value into that file"));
        }
        Manager::Systemd => {
            let places = &deployment.config.places;
            deployment.config.check_protection().map_err(input_error)?;
            let files = Units { name, programs, places }.unit_files();
            let help = format!("put it into a folder below `/run`, such as `/run/{name}`");
            write_files(files.map_err(|error| input_error(error).help(help))?, arguments)?;
        }
        Manager::Kubernetes => {
            let image = arguments.image.as_deref().expect("clap requires it for Kubernetes");
            deployment.config.check_protection_of(Pods::LISTEN).map_err(input_error)?;
            let pods = Pods::new(&deployment, name, programs, image);
            cluster::check_config_map_size(pods.config_map_size())?;
            let requests = resources.requests(Requests::node_default());
            write_files(vec![pods.to_manifest(&requests, &resources.volume_size())], arguments)?;
            if let Some(command) = pods.secret_command() {
                writeln!(std::io::stderr(), "# The pods need this secret:\n{command}")
                    .map_err(environment_error)?;
            }
        }
        Manager::Slurm => unreachable!("clap requires parts for Slurm"),
    }
    if arguments.max_alike.is_some() {
        let builds = build_commands(&arguments.file, &deployment, &placed);
        write!(std::io::stderr(), "# The nodes need these programs:\n{builds}")
            .map_err(environment_error)?;
    }
    Ok(())
}

/// Assigns a program variant to each node, following `--max-alike` and `--among`.
fn place_nodes(arguments: &Arguments, deployment: &Deployment) -> Outcome<Vec<Placed>> {
    let nodes: Vec<Loc> = deployment.config.internal().collect();
    let node = |name: &String| match deployment.named(name)? {
        loc if nodes.contains(&loc) => Ok(loc),
        _ => Err(input_error(format!("expected a node, found the external location `{name}`"))
            .help("remove it from `--among`")),
    };
    let among = if arguments.among.is_empty() {
        nodes.clone()
    } else {
        arguments.among.iter().map(node).collect::<Outcome<_>>()?
    };
    placement::assign_variants(&nodes, &among, arguments.max_alike.unwrap_or(NonZeroUsize::MAX))
}

/// Returns one `evc build` command per line for each variant in use, with its nodes in a shell
/// comment.
fn build_commands(file: &str, deployment: &Deployment, placed: &[Placed]) -> String {
    let file = shell_quote(file);
    let tls = if deployment.config.tls.is_some() { " --tls" } else { "" };
    let line = |variant: &Variant| {
        let nodes = placed.iter().filter(|placed| placed.variant == *variant);
        let nodes: Vec<_> =
            nodes.map(|placed| placed.node.name().escape_debug().to_string()).collect();
        let release = if *variant == Variant::Interpreted { "" } else { " --release" };
        let command = format!("evc build {file}{tls}{release} --variant {variant}");
        (!nodes.is_empty()).then(|| format!("{command}  # {}\n", nodes.join(", ")))
    };
    Variant::value_variants().iter().filter_map(line).collect()
}

/// Writes files, and prints their paths.
fn write_files(files: Vec<File>, arguments: &Arguments) -> Outcome {
    for File { name, text } in files {
        let path = arguments.out.join(name);
        save(&path, &text, arguments.force)?;
        print(&format!("{}\n", path.display()))?;
    }
    Ok(())
}
