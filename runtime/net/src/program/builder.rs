//! The builder for the `main` function of a node program.

use std::process::ExitCode;
use std::sync::Arc;

use super::{Predecessors, Program, Specification, run_main};
use crate::config::Config;
use crate::generated::Generated;
use crate::journal::Predecessor;

/// The `main` of a node program: it reads the command line, and passes the options to
/// [`Cluster::builder`](crate::Cluster::builder).
///
/// ```text
/// fn main() -> ExitCode {
///     NodeMain::of::<Ring>().default_config("ring.toml").run()
/// }
/// ```
#[must_use = "no node starts before `run`"]
pub struct NodeMain {
    main: Main,
    default_config: Option<String>,
    own: Version,
    old: Option<Version>,
}

/// A closure that calls [`run_main`] with one particular specification.
type Main = Box<dyn FnOnce(Option<&str>, Predecessors<'_>) -> ExitCode>;

/// A function that creates a version of a specification, given the configuration.
type Version = Box<dyn Fn(&Config) -> Predecessor + Sync>;

impl NodeMain {
    /// Creates the `main` for a generated module that [`program!`](crate::program!) has declared.
    pub fn of<P: Program>() -> Self {
        Self {
            main: Box::new(|default_config, predecessors| {
                run_main(&Generated::<P>::MODULE, default_config, predecessors)
            }),
            default_config: None,
            own: version_of_module::<P>(),
            old: None,
        }
    }

    /// Creates the `main` for a specification that is known only at run time, such as an
    /// interpreted one.
    pub fn of_specification(
        specification: Arc<impl Specification + Send + Sync + 'static>,
    ) -> Self {
        let own = version_of_specification(Arc::clone(&specification));
        Self {
            main: Box::new(move |default_config, predecessors| {
                run_main(&*specification, default_config, predecessors)
            }),
            default_config: None,
            own,
            old: None,
        }
    }

    /// Sets the configuration file to read if the command line names none. `path` is relative to
    /// the current directory.
    pub fn default_config(self, path: &str) -> Self {
        Self { default_config: Some(path.to_owned()), ..self }
    }

    /// Takes over from the version `Old`, as `evc run --from` does.
    pub fn predecessor<Old: Program>(self) -> Self {
        Self { old: Some(version_of_module::<Old>()), ..self }
    }

    /// Takes over from a version that is known only at run time, if there is one.
    pub fn predecessor_specification(
        self,
        old: Option<Arc<impl Specification + Send + Sync + 'static>>,
    ) -> Self {
        Self { old: old.map(version_of_specification), ..self }
    }

    /// Runs the program and returns its exit status: 0 for success, 1 for an invalid configuration,
    /// and 2 for a usage or system error.
    pub fn run(self) -> ExitCode {
        let Self { main, default_config, own, old } = self;
        main(default_config.as_deref(), &|config| {
            Some(own(config).own().and(old.as_ref().map(|old| old(config))))
        })
    }
}

fn version_of_module<P: Program>() -> Version {
    // A function pointer is `'static` even if `P` is not.
    let version: fn(&Config) -> Predecessor = Predecessor::of::<P>;
    Box::new(version)
}

fn version_of_specification(
    specification: Arc<impl Specification + Send + Sync + 'static>,
) -> Version {
    Box::new(move |config| Predecessor::from_specification(Arc::clone(&specification), config))
}
