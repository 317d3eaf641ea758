//! Prepares a search for a cluster.

use std::num::{NonZeroU32, NonZeroU64};
use std::path::{Path, PathBuf};

use clap::Parser;
use evc_api::{Disk, Specification};
use evc_deployment::Deployment;
use evc_driver::config::Override;
use evc_node::service::{File, Jobs, Requests, Size, dns_label};

use super::cluster;
use crate::cmd::{sim, verify};
use crate::failure::{Outcome, environment_error};

/// The seconds that a part needs in addition to its search, to compile and to shorten a
/// counterexample. A part that Slurm kills prints no results.
const SPARE_SECONDS: u64 = 300;

/// The commands that have parts.
#[derive(Parser)]
#[command(name = "evc", no_binary_name = true)]
enum Command {
    Sim(Box<sim::Arguments>),
    Verify(Box<verify::Arguments>),
}

/// A search whose options have been checked.
pub struct Search<'s> {
    name: String,
    parts: NonZeroU32,
    /// The command and its options.
    words: &'s [String],
    /// The `--with` overrides that were given to `evc service`, before the search command.
    overrides: Vec<Override>,
    /// The files that the search reads: the specification, the configuration, the included files,
    /// the manifest of a Rust file, and the network file.
    files: Vec<PathBuf>,
    /// The suffix of the specification's path, such as `:lock`, that selects it within a Rust file.
    choice: String,
    /// Whether the search reads a network file.
    has_network: bool,
    /// The seconds after which the search stops by itself.
    seconds: Option<u64>,
}

impl<'s> Search<'s> {
    /// Parses and checks the search command `words`, so that errors appear now and not on the
    /// cluster.
    pub fn new(
        deployment: &Deployment,
        config: &Path,
        words: &'s [String],
        parts: NonZeroU32,
    ) -> Outcome<Self> {
        let mut files: Vec<PathBuf> = deployment.analysis.file_paths().map(PathBuf::from).collect();
        files.insert(1, config.to_owned());
        files.extend(evc_driver::rust::manifest_path(&deployment.analysis).map(PathBuf::from));
        let source = deployment.analysis.sources.source(deployment.analysis.file);
        let choice = source.path().strip_prefix(&source.name).expect("the file comes first").into();
        let name = format!("{}-search", dns_label(&deployment.name()));
        let overrides = deployment.configuration.overrides.clone();
        let mut search = Self {
            name,
            parts,
            words,
            overrides,
            files,
            choice,
            has_network: false,
            seconds: None,
        };
        let line =
            search.command_line(&search.files).into_iter().chain([format!("--part=0/{parts}")]);
        let command = Command::try_parse_from(line).map_err(|error| {
            let text = error.to_string();
            let reason = text.split("\n\n").next().unwrap_or(&text).trim_start_matches("error: ");
            let reason: Vec<&str> = reason.split_whitespace().collect();
            environment_error(format!("the search cannot run in parts: {}", reason.join(" ")))
                .help("write `-- sim --runs 10000` or `-- verify --search swarm --time 600`")
        })?;
        let overrides = match command {
            Command::Sim(arguments) => {
                search.has_network = arguments.network.is_some();
                search.files.extend(arguments.network);
                arguments.overrides
            }
            Command::Verify(arguments) => {
                arguments.check_search_order()?;
                let configured = deployment.configuration.verify.limits.seconds;
                search.seconds = arguments.to_settings().search.limits.seconds.or(configured);
                arguments.overrides
            }
        };
        let specification = Specification::analysed(Disk, deployment.analysis.clone());
        overrides.apply(specification)?.configure(config)?;
        Ok(search)
    }

    /// Returns the arguments of `evc` for the search, with `paths` in place of its `files`.
    fn command_line(&self, paths: &[PathBuf]) -> Vec<String> {
        let ([command, options @ ..], [specification, config, ..]) = (self.words, paths) else {
            panic!("a search has a command, a specification and a configuration");
        };
        let config = format!("--config={}", config.display());
        let specification = format!("{}{}", specification.display(), self.choice);
        let mut arguments = vec![command.clone(), specification, config];
        let with = |Override { name, value }: &Override| format!("--with={name}={value}");
        arguments.extend(self.overrides.iter().map(with));
        let network = if self.has_network { paths.last() } else { None };
        let mut options = options.iter();
        while let Some(option) = options.next() {
            match network {
                Some(path) if option.split('=').next() == Some("--network") => {
                    if !option.contains('=') {
                        options.next();
                    }
                    arguments.push(format!("--network={}", path.display()));
                }
                _ => arguments.push(option.clone()),
            }
        }
        arguments
    }

    /// Returns the file for a Slurm array job. Each part may run for `seconds`, or by default for
    /// the search's own time limit plus `SPARE_SECONDS`.
    pub fn to_slurm_job(&self, requests: &Requests, seconds: Option<NonZeroU64>) -> Outcome<File> {
        cluster::check_tasks(self.parts)?;
        let arguments = &self.command_line(&self.files);
        let needed = self.seconds.map(|seconds| seconds.saturating_add(SPARE_SECONDS));
        let seconds = seconds.map(NonZeroU64::get).or(needed);
        Ok(Jobs { name: &self.name, parts: self.parts, arguments }.to_slurm_job(requests, seconds))
    }

    /// Returns the manifest of a Kubernetes Indexed Job, which embeds the files of the search.
    pub fn to_kubernetes_job(&self, image: &str, requests: &Requests) -> Outcome<File> {
        cluster::check_pods(self.parts)?;
        let paths = relative_to_common_root(&self.files)?;
        let mut texts = Vec::new();
        for (file, path) in self.files.iter().zip(&paths) {
            let text = evc_driver::loader::read(file).map_err(environment_error)?;
            texts.push(File { name: path.display().to_string(), text });
        }
        cluster::check_config_map_size(Size::of_config_map(
            &texts.iter().map(|file| &*file.text).collect::<Vec<_>>(),
        ))?;
        let arguments = &self.command_line(&paths);
        Ok(Jobs { name: &self.name, parts: self.parts, arguments }
            .to_kubernetes_job(image, requests, &texts))
    }
}

/// Returns the paths of `files` relative to their innermost common directory, so that includes
/// still work.
fn relative_to_common_root(files: &[PathBuf]) -> Outcome<Vec<PathBuf>> {
    let whole = |file: &PathBuf| {
        let failed =
            |error| environment_error(format!("cannot find `{}`: {error}", file.display()));
        file.canonicalize().map_err(failed)
    };
    let paths: Vec<PathBuf> = files.iter().map(whole).collect::<Outcome<_>>()?;
    let first = paths.first().expect("a search has a specification");
    let mut folders = first.ancestors().skip(1);
    let Some(folder) = folders.find(|folder| paths.iter().all(|path| path.starts_with(folder)))
    else {
        return Err(environment_error("the files of the search have no folder in common"));
    };
    let inside =
        |path: &PathBuf| path.strip_prefix(folder).expect("it is in that folder").to_owned();
    Ok(paths.iter().map(inside).collect())
}
