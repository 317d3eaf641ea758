//! The service managers, with the options and limits of Kubernetes and Slurm.

use std::io::Write;
use std::num::{NonZeroU32, NonZeroU64};

use evc_node::service::{Quantity, Requests, Size};

use crate::failure::{Outcome, environment_error};

/// The maximum number of pods in an Indexed Job.
const PODS_MAX: u32 = 100_000;

/// The default of Slurm's `MaxArraySize`.
const TASKS_USUAL: u32 = 1001;

/// The maximum value of Slurm's `MaxArraySize`.
const TASKS_MAX: u32 = 4_000_001;

/// A service manager, which starts the nodes and watches them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub enum Manager {
    /// A unit for each node.
    Systemd,
    /// A stateful set, with its configuration; for a search, an Indexed Job.
    Kubernetes,
    /// An array job, only for a search.
    Slurm,
}

// The resources of each pod, or of each part of a search.
#[derive(Debug, clap::Args)]
pub struct Resources {
    /// The processors that each pod or part requests [default: 100m, or 1 for a search]
    #[arg(long, value_name = "N", value_parser = Quantity::parse_processors)]
    cpu: Option<Quantity>,
    /// The memory that each pod or part requests; for a search also its limit [default: 256Mi, or
    /// 2Gi]
    #[arg(long, value_name = "SIZE", value_parser = Quantity::parse_bytes)]
    memory: Option<Quantity>,
    /// The size of each node's volume [default: 1Gi]
    #[arg(long, value_name = "SIZE", value_parser = Quantity::parse_bytes)]
    #[arg(conflicts_with = "parts")]
    storage: Option<Quantity>,
    /// The time that each part requests from Slurm [default: a little more than `--time` of `evc
    /// verify`, or else what the cluster grants]
    #[arg(long, value_name = "SECONDS")]
    pub time_limit: Option<NonZeroU64>,
}

impl Resources {
    /// The requests of each pod, with defaults for the missing options.
    pub fn requests(&self, defaults: Requests) -> Requests {
        Requests {
            cpu: self.cpu.clone().unwrap_or(defaults.cpu),
            memory: self.memory.clone().unwrap_or(defaults.memory),
        }
    }

    /// The size of each volume.
    pub fn volume_size(&self) -> Quantity {
        self.storage.clone().unwrap_or_else(|| Quantity::parse_bytes("1Gi").expect("it is a size"))
    }

    /// Fails if an option is given that `manager` does not use.
    pub fn reject_unused_options(&self, manager: Manager) -> Outcome {
        let refusal = |name: &str, purpose: &str, other: &str| {
            Err(environment_error(format!("`--{name}` is only for {purpose}"))
                .help(format!("remove it, or add `--for {other}`")))
        };
        let requests = "pods and the parts of a search";
        match manager {
            Manager::Systemd if self.cpu.is_some() => refusal("cpu", requests, "kubernetes"),
            Manager::Systemd if self.memory.is_some() => refusal("memory", requests, "kubernetes"),
            Manager::Systemd if self.storage.is_some() => refusal("storage", "pods", "kubernetes"),
            Manager::Systemd | Manager::Kubernetes if self.time_limit.is_some() => {
                refusal("time-limit", "the jobs of Slurm", "slurm")
            }
            _ => Ok(()),
        }
    }
}

/// Fails if `size` is too large for a ConfigMap, and prints a note if it is too large for a plain
/// `kubectl apply`.
pub fn check_config_map_size(size: Size) -> Outcome {
    match size {
        Size::Small => Ok(()),
        Size::Large => print_note(
            "the ConfigMap is too large for a plain `kubectl apply` (256 KiB); use `kubectl \
             apply --server-side`",
        ),
        Size::TooLarge => {
            Err(environment_error("the input files exceed the 1 MiB that a ConfigMap holds"))
        }
    }
}

/// Fails if `parts` exceeds the number of pods that an Indexed Job can have.
pub fn check_pods(parts: NonZeroU32) -> Outcome {
    check_parts(parts, PODS_MAX, "Kubernetes")
}

/// Fails if `parts` exceeds Slurm's maximum array size, and prints a note if it exceeds the default
/// size.
pub fn check_tasks(parts: NonZeroU32) -> Outcome {
    check_parts(parts, TASKS_MAX, "Slurm")?;
    if parts.get() > TASKS_USUAL {
        print_note(&format!(
            "the cluster needs a `MaxArraySize` of {parts}; Slurm's default is {TASKS_USUAL}"
        ))
    } else {
        Ok(())
    }
}

fn check_parts(parts: NonZeroU32, parts_max: u32, manager: &str) -> Outcome {
    if parts.get() <= parts_max {
        Ok(())
    } else {
        Err(environment_error(format!(
            "expected at most {parts_max} parts for {manager}, found {parts}"
        ))
        .help("give `--parts` the number of machines or cores that you have"))
    }
}

fn print_note(text: &str) -> Outcome {
    writeln!(std::io::stderr(), "note: {text}").map_err(environment_error)
}
