//! `evc check`

use std::path::PathBuf;

use evc_api::upgrade::{Comparison, OldVersion};
use evc_api::{Answer, Diagnostics, Error, Host, Result, Specification};
use evc_base::{Diagnostic, count_with_noun};
use evc_driver::Analysis;
use evc_hir::DefKind;

use crate::frontend::{Frontend, reject_unless_installed};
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
    reject_unless_installed(frontend, &[("--from", arguments.from.is_some())])?;
    let mut worst = Answer::Yes;
    for path in &arguments.files {
        let analysis = evc_driver::analyse_file(&frontend.files(), path)?;
        let mut found = evc_driver::check(&analysis);
        found.extend(evc_api::prove::misplaced_word(&analysis));
        let found = Diagnostics::new(&analysis.sources, found);
        let answer = report_diagnostics(&found, frontend);
        worst = worst.max(answer);
        if arguments.types {
            frontend.print(&evc_driver::dump::types(&analysis))?;
        } else if answer == Answer::Yes && arguments.from.is_none() {
            frontend.print(&summary_line(path, &analysis))?;
        }
        if frontend.installed_program().is_some()
            && let Some(old) = &arguments.from
            && answer == Answer::Yes
        {
            let old = OldVersion::load(&frontend.files(), old)?;
            worst = worst.max(check_upgrade(&old, &analysis, arguments, frontend)?);
        }
    }
    Ok(worst)
}

/// Prints the diagnostics `found`. Returns `Answer::No` if one of them is an error, and otherwise
/// `Answer::Yes`.
fn report_diagnostics(found: &Diagnostics, host: &dyn Host) -> Answer {
    host.warn(found);
    if found.all.iter().any(Diagnostic::is_error) { Answer::No } else { Answer::Yes }
}

/// Prints how the specification `new` takes over from the version `old`, and reports the changes
/// that are rejected.
fn check_upgrade(
    old: &OldVersion,
    new: &Analysis,
    arguments: &Arguments,
    frontend: &impl Frontend,
) -> Result<Answer> {
    match compare_versions(old, new, arguments, frontend) {
        Ok(Comparison { text, findings }) => {
            frontend.print(&text)?;
            Ok(report_diagnostics(&Diagnostics::new(&new.sources, findings), frontend))
        }
        Err(Error::Diagnostics(found)) => {
            frontend.warn(&found);
            Ok(Answer::No)
        }
        Err(error) => Err(error),
    }
}

/// Compares two versions, with the parameters of a configuration if there is one.
fn compare_versions(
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

/// Returns the summary line for a file without errors, such as
/// `ring.evml: ok, 3 messages, 5 definitions`.
fn summary_line(path: &str, Analysis { hir, file, .. }: &Analysis) -> String {
    if path.ends_with(".proof") {
        let lemmas = hir.guarantees.iter().filter(|it| it.proposition.span.file == *file).count();
        return format!("{path}: ok, {}\n", count_with_noun(lemmas as u64, "lemma"));
    }
    let messages = count_with_noun(hir.messages.len() as u64, "message");
    let defs = hir.defs.iter().skip(hir.library);
    let defs = defs.filter(|def| def.kind != DefKind::ProcessState).count();
    format!("{path}: ok, {messages}, {}\n", count_with_noun(defs as u64, "definition"))
}
