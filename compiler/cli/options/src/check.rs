//! `evc check`

use std::path::PathBuf;

use evc_api::upgrade::{Comparison, OldVersion};
use evc_api::{Answer, Diagnostics, Error, Host, Result, Specification};
use evc_base::{Diagnostic, counted};
use evc_driver::Analysis;
use evc_hir::DefKind;

use crate::frontend::{Frontend, refuse_without_program};
use crate::loading::configure;
use crate::overrides::{Overrides, requiring_config};

/// Parse and type-check specifications, and report all errors
#[derive(Debug, clap::Args)]
#[command(mut_arg("with", requiring_config))]
pub struct Arguments {
    /// The specifications and proof files; `-` is standard input
    #[arg(required = true, value_name = "FILE")]
    pub files: Vec<String>,
    /// Print the type of every declaration
    #[arg(long)]
    pub types: bool,
    /// Also say how the specification takes over from this older version
    #[arg(long, value_name = "OLD")]
    pub from: Option<String>,
    /// With `--from`, the configuration that gives `drop` and the headers that are parameters
    #[arg(long, short, value_name = "CONFIG", requires = "from")]
    pub config: Option<PathBuf>,
    #[command(flatten)]
    overrides: Overrides,
}

/// Checks all files, even if some have errors.
///
/// # Errors
/// If a file cannot be read, the old version has errors, or a result cannot be printed.
pub fn run(arguments: &Arguments, frontend: &impl Frontend) -> Result<Answer> {
    refuse_without_program(frontend, &[("--from", arguments.from.is_some())])?;
    let mut worst = Answer::Yes;
    for path in &arguments.files {
        let analysis = evc_driver::analyse_file(&frontend.files(), path)?;
        let mut found = evc_driver::check(&analysis);
        found.extend(evc_api::prove::misplaced_word(&analysis));
        let found = Diagnostics::new(&analysis.sources, found);
        let answer = report(&found, frontend);
        worst = worst.max(answer);
        if arguments.types {
            frontend.print(&evc_driver::dump::types(&analysis))?;
        } else if answer == Answer::Yes && arguments.from.is_none() {
            frontend.print(&summary(path, &analysis))?;
        }
        if frontend.program().is_some()
            && let Some(old) = &arguments.from
            && answer == Answer::Yes
        {
            let old = OldVersion::load(&frontend.files(), old)?;
            worst = worst.max(check_upgrade(&old, &analysis, arguments, frontend)?);
        }
    }
    Ok(worst)
}

/// Shows some diagnostics. The answer is no if one of them is an error.
fn report(found: &Diagnostics, host: &dyn Host) -> Answer {
    host.warn(found);
    if found.all.iter().any(Diagnostic::is_error) { Answer::No } else { Answer::Yes }
}

/// Prints how a specification takes over from an old version, and what is refused.
fn check_upgrade(
    old: &OldVersion,
    new: &Analysis,
    arguments: &Arguments,
    frontend: &impl Frontend,
) -> Result<Answer> {
    match compare(old, new, arguments, frontend) {
        Ok(Comparison { text, findings }) => {
            frontend.print(&text)?;
            Ok(report(&Diagnostics::new(&new.sources, findings), frontend))
        }
        Err(Error::Diagnostics(found)) => {
            frontend.warn(&found);
            Ok(Answer::No)
        }
        Err(error) => Err(error),
    }
}

/// Compares two versions, with the parameters of a configuration if there is one.
fn compare(
    old: &OldVersion,
    new: &Analysis,
    arguments: &Arguments,
    frontend: &impl Frontend,
) -> Result<Comparison> {
    let Some(config) = &arguments.config else { return Comparison::of_texts(old, new) };
    let new = arguments.overrides.apply(Specification::analysed(frontend.files(), new.clone()))?;
    let after = configure(&new, config, frontend)?;
    let before = old.configure_like(&frontend.files(), &after)?;
    Comparison::of_deployments(old, &before, &after)
}

/// The line for a specification without errors.
fn summary(path: &str, Analysis { hir, file, .. }: &Analysis) -> String {
    if path.ends_with(".proof") {
        let lemmas = hir.guarantees.iter().filter(|it| it.proposition.span.file == *file).count();
        return format!("{path}: ok, {}\n", counted(lemmas as u64, "lemma"));
    }
    let messages = counted(hir.messages.len() as u64, "message");
    let defs = hir.defs.iter().skip(hir.library);
    let defs = defs.filter(|def| def.kind != DefKind::ProcessState).count();
    format!("{path}: ok, {messages}, {}\n", counted(defs as u64, "definition"))
}
