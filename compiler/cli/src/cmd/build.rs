//! `evc build`

use std::io::Write;
use std::path::{Path, PathBuf};

use clap::ValueEnum;
use evc_api::Disk;
use evc_api::upgrade::OldVersion;
use evc_clients::Language;
use evc_codegen::{NotedModule, Rust};
use evc_driver::{Analysis, FewerPasses};
use evc_ir::System;
use evc_options::overrides::{Overrides, requiring_config};

use crate::deployment;
use crate::failure::{Failure, Outcome, environment_error};
use crate::files::write;
use crate::generated::{self, Modules, PACKAGES, generate_rust};
use crate::interpreted::{Bundle, Texts};
use crate::output::{Output, print};
use crate::overwrite::Inputs;
use crate::package;
use crate::variant::Variant;

mod client;
mod confirmation;
mod validation;

use confirmation::Confirmation;

/// The product of a build.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Emit {
    /// A cargo package with a copy of evc's runtime.
    Crate,
    /// The Rust module alone, on standard output or in a file.
    Rust,
    /// The message automata, on standard output or in a file.
    Ir,
    /// The inputs and outputs as types in Python, with a client for a gateway.
    Python,
    /// The same in TypeScript.
    Typescript,
    /// The same in Go.
    Go,
}

impl Emit {
    /// Returns the client's language, or `None` if the output is not a client.
    fn client_language(self) -> Option<Language> {
        match self {
            Self::Crate | Self::Rust | Self::Ir => None,
            Self::Python => Some(Language::Python),
            Self::Typescript => Some(Language::TypeScript),
            Self::Go => Some(Language::Go),
        }
    }
}

/// Generate a cargo package from a specification and compile it to a node program
#[derive(Debug, clap::Args)]
#[command(mut_arg("with", requiring_config))]
pub struct Arguments {
    /// The specification
    file: String,
    /// The package's folder [default: target/evc/NAME], or the file for any other product
    #[arg(long, value_name = "PATH")]
    out: Option<PathBuf>,
    /// The product of the build
    #[arg(long, value_enum, default_value = "crate")]
    emit: Emit,
    /// The way to make the program; all but the default are named NAME-VARIANT
    #[arg(long, value_enum, default_value = "default")]
    variant: Variant,
    /// Make the fastest program, for deployment; each build then takes much longer. With a solver,
    /// also prove that its automaton does what the classes define
    #[arg(long)]
    release: bool,
    /// Write the package without compiling it
    #[arg(long)]
    no_compile: bool,
    /// Build the program with TLS, for configurations with a table `[tls]`; needs a C compiler
    #[arg(long)]
    tls: bool,
    /// Let the program take over from this older version of the specification
    #[arg(long, value_name = "OLD")]
    from: Option<String>,
    /// The configuration for the random runs in which the program is compared with the definition
    /// of the language, or for the types of a client [default: those beside the specification]
    #[arg(long, short, value_name = "CONFIG", conflicts_with = "no_compile")]
    config: Option<PathBuf>,
    #[command(flatten)]
    overrides: Overrides,
    /// Do not compare the program with the definition
    #[arg(long, conflicts_with = "config")]
    no_confirm: bool,
    /// Build nothing, and compare this node program with the definition
    #[arg(
        long,
        value_name = "PROGRAM",
        conflicts_with_all = [
            "out", "emit", "variant", "release", "no_compile", "tls", "from", "no_confirm"
        ]
    )]
    confirm: Option<PathBuf>,
}

/// Generates the requested output.
pub fn run(arguments: &Arguments, output: &Output) -> Outcome {
    reject_ineffective_options(arguments)?;
    if let Some(language) = arguments.emit.client_language() {
        let out = arguments.out.as_deref();
        let config = arguments.config.as_deref();
        let text = client::generate_client(
            language,
            &arguments.file,
            config,
            &arguments.overrides,
            out,
            output,
        )?;
        return print_or_write(&text, out);
    }
    let analysis = deployment::load_analysis(&arguments.file, output)?;
    Inputs::from_analysis(&analysis).check_outputs(&arguments.out)?;
    let mut system = deployment::lower(&analysis, output)?;
    let mut old = arguments.from.as_ref().map(|old| OldVersion::load(&Disk, old)).transpose()?;
    let variant = arguments.variant;
    if variant == Variant::NoPasses {
        system = lower_without_passes(&analysis, &system)?;
        if let Some(old) = &mut old {
            old.system = lower_without_passes(&old.analysis, &old.system)?;
        }
    }
    let of_variant =
        |rust| if variant == Variant::NoPasses { Rust::unsimplified(rust) } else { rust };
    let module_of = |rust: &Rust<'_>| {
        let NotedModule { text, copies } = rust.noted_module();
        // The variant without passes updates nothing in place, whatever the specification says, so
        // the notes about copies do not apply.
        if variant != Variant::NoPasses {
            output.show(&analysis.sources, &copies);
        }
        text
    };
    let config = arguments.config.as_deref();
    let confirmation =
        || Confirmation::prepare(&analysis, &system, config, &arguments.overrides, output);
    if let Some(program) = &arguments.confirm {
        return confirmation()?.required().confirm(program);
    }
    let is_confirmed =
        arguments.emit == Emit::Crate && !arguments.no_compile && !arguments.no_confirm;
    let confirmation = is_confirmed.then(confirmation).transpose()?;
    match arguments.emit {
        Emit::Ir | Emit::Rust if old.is_some() => {
            Err(environment_error("`--from` cannot be combined with `--emit rust` or `--emit ir`")
                .help("emit the old version as a module of its own, for `evc_net::Predecessor`"))
        }
        Emit::Ir => print_or_write(&evc_driver::dump::ir(&system), arguments.out.as_deref()),
        Emit::Rust => {
            let rust = of_variant(generate_rust(&system, &analysis)?);
            if let Some(out) = &arguments.out {
                print(&package::cargo_instructions(out)?)?;
                package::check_project_runtime(out)?;
            }
            print_or_write(
                &package::with_origin(module_of(&rust), &analysis),
                arguments.out.as_deref(),
            )
        }
        Emit::Python | Emit::Typescript | Emit::Go => {
            unreachable!("a client is written above")
        }
        Emit::Crate if variant == Variant::Interpreted => {
            let name = variant.program_name(&package::name(&arguments.file, &system.name));
            let folder = arguments.out.clone().unwrap_or_else(|| Path::new(PACKAGES).join(&name));
            let program = folder.join(name + std::env::consts::EXE_SUFFIX);
            let old = old.map(|old| Texts::from_analysis(&old.analysis));
            Bundle { own: Texts::from_analysis(&analysis), old }.write_program(&program)?;
            confirm_and_print_path(&program, confirmation.as_ref())
        }
        Emit::Crate => {
            let module = module_of(&of_variant(generate_rust(&system, &analysis)?));
            if arguments.release {
                validation::validate_lowering(&analysis, variant, output)?;
            }
            let before =
                old.as_ref().map(|old| generated::generate_rust(&old.system, &old.analysis));
            let before = before.transpose()?.map(of_variant);
            let old = old.as_ref().map(|old| &old.system).zip(before.as_ref());
            let modules = Modules {
                system: &system,
                module: &module,
                old,
                variant,
                is_release: arguments.release,
            };
            let package = generated::write_package(
                &modules,
                &arguments.file,
                arguments.out.as_deref(),
                arguments.tls,
            )?;
            if arguments.no_compile {
                return print(&format!("{}\n", package.folder.display()));
            }
            let compiled = package.compile()?;
            confirm_and_print_path(&compiled.program, confirmation.as_ref())
        }
    }
}

/// Runs the `confirmation` of `program`, if there is one, and prints the program's path. Removes a
/// miscompiled program instead, so that no script deploys it.
fn confirm_and_print_path(program: &Path, confirmation: Option<&Confirmation<'_>>) -> Outcome {
    let confirmed = confirmation.map_or(Ok(()), |confirmation| confirmation.confirm(program));
    if let Err(Failure::Incomplete) = confirmed {
        std::fs::remove_file(program).map_err(|error| {
            environment_error(format!("cannot remove `{}`: {error}", program.display()))
        })?;
    }
    confirmed.and_then(|()| print(&format!("{}\n", program.display())))
}

/// Rejects an option that would make no difference to the requested output.
fn reject_ineffective_options(arguments: &Arguments) -> Outcome {
    let variant = arguments.variant;
    if matches!(arguments.emit, Emit::Rust | Emit::Ir) && arguments.config.is_some() {
        return Err(environment_error("`--emit rust` and `--emit ir` need no configuration")
            .help("leave out `--config`"));
    }
    let is_for_program = variant != Variant::Default || arguments.tls || arguments.from.is_some();
    if arguments.emit.client_language().is_some() && is_for_program {
        return Err(environment_error(
            "the options for node programs do not apply to a generated client",
        )
        .help("leave out `--variant`, `--tls` and `--from`"));
    }
    if arguments.release && (arguments.emit != Emit::Crate || variant == Variant::Interpreted) {
        return Err(environment_error(
            "`--release` applies only when cargo compiles a Rust package",
        )
        .help("leave out `--release`"));
    }
    let why = match variant {
        Variant::Default | Variant::NoPasses => return Ok(()),
        Variant::Unoptimised => "differs only in how its package is compiled",
        Variant::Interpreted => "generates no Rust code or package",
    };
    let found = match arguments.emit {
        Emit::Rust => "--emit rust",
        Emit::Ir => "--emit ir",
        Emit::Crate if arguments.no_compile && variant == Variant::Interpreted => "--no-compile",
        Emit::Crate | Emit::Python | Emit::Typescript | Emit::Go => {
            return Ok(());
        }
    };
    Err(environment_error(format!(
        "`{found}` cannot be combined with the variant `{variant}`, which {why}"
    ))
    .help(format!("leave out `{found}`")))
}

/// Lowers a specification again without the optional passes, and prints a note that lists the
/// passes that still had to run.
fn lower_without_passes(analysis: &Analysis, usual: &System) -> Outcome<System> {
    let FewerPasses { system, kept, .. } = FewerPasses::lower(analysis, usual);
    if !kept.is_empty() {
        let kept = kept.join(", ");
        let why = format!("the stored states of `{}` depend on them", usual.file);
        writeln!(std::io::stderr(), "note: these compiler passes still run, because {why}: {kept}")
            .map_err(environment_error)?;
    }
    Ok(system)
}

/// Prints `text`, or writes it to the file `out`. A file that already has this content is not
/// written, so that nothing which depends on it is rebuilt.
fn print_or_write(text: &str, out: Option<&Path>) -> Outcome {
    match out {
        None => print(text),
        Some(path) if std::fs::read_to_string(path).is_ok_and(|old| old == text) => Ok(()),
        Some(path) => write(path, text),
    }
}
