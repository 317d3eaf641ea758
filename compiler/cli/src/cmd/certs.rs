//! `evc certs`

mod authority;
mod renewal;

use std::path::{Path, PathBuf};

use evc_driver::config::toml_string;
use evc_net::Config;
use evc_net::config::Tls;
use evc_net::tls::{Time, Validity};
use evc_runtime::Loc;

use crate::credentials::as_toml_comments;
use crate::failure::{Outcome, environment_error, error_with_exit_code};
use crate::output::print;
use renewal::{Policy, apply_actions, authority_expiry, choose_action};

/// Make TLS certificates for the locations of a configuration, and renew those that expire soon
#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// The configuration
    #[arg(long, short, value_name = "CONFIG")]
    config: PathBuf,
    /// The folder for the files [default: the one that the configuration names]
    #[arg(long, value_name = "DIR")]
    out: Option<PathBuf>,
    /// How many days the certificates are valid
    #[arg(long, value_name = "DAYS", default_value_t = 3650,
          value_parser = clap::value_parser!(u64).range(1..=36500))]
    days: u64,
    /// Renew all certificates now, including the authority's; the authority keeps its key
    #[arg(long, conflicts_with = "force")]
    renew: bool,
    /// Replace all existing files, including the authority
    #[arg(long)]
    force: bool,
}

/// Creates the missing certificates, and renews those that are due.
pub fn run(arguments: &Arguments) -> Outcome {
    let config =
        Config::read(&arguments.config).map_err(|error| error_with_exit_code(&error, 2))?;
    let folder = arguments.config.parent().unwrap_or(Path::new(""));
    let usual = Tls::of_table(folder, &evc_config::Tls::default());
    let files = match &arguments.out {
        Some(out) => Tls {
            authority: out.join("authority.pem"),
            certificate: out.join("{name}.pem"),
            key: out.join("{name}.key"),
        },
        None => config.tls.clone().unwrap_or_else(|| usual.clone()),
    };
    let policy = Policy { days: arguments.days, renew: arguments.renew, force: arguments.force };
    let now = Time::now();
    let mut told = String::new();
    let patterns = config.guests.iter().map(|pattern| Loc::new(pattern));
    let patterns = patterns.filter(|pattern| config.place(*pattern).is_none());
    let names = config.locations().into_iter().chain(patterns);
    let actions = names.map(|name| (name, choose_action(&files, name, policy, now)));
    apply_actions(&files, &actions.collect::<Vec<_>>(), policy, now, &mut told)?;
    let ending = authority_expiry(&files.authority, now);
    let path = files.authority.display();
    let fix = "run `evc certs` with `--renew`, and copy the new files to all locations";
    if let Some((Validity::Due, end)) = ending {
        told += &format!("{path}: the authority expires at {end}; {fix}\n");
    }
    let mut text = as_toml_comments(&told);
    if config.tls.as_ref() != Some(&files) {
        let waiver = if config.waives_tls { ", and remove `tls = false`" } else { "" };
        text += &format!("\n# add to `{}`{waiver}:\n\n[tls]\n", arguments.config.display());
        if files != usual {
            text += &tls_table_lines(&files)?;
        }
    }
    print(&text)?;
    if let Some((Validity::Expired, end)) = ending {
        let problem = format!("the authority `{path}` expired at {end}, so nodes refuse it");
        return Err(environment_error(problem).help(fix));
    }
    Ok(())
}

/// Returns the TOML lines for the table `[tls]`, which refer to `files` by absolute paths.
fn tls_table_lines(files: &Tls) -> Outcome<String> {
    let paths =
        [("authority", &files.authority), ("certificate", &files.certificate), ("key", &files.key)];
    let line = |(key, path): (&str, &PathBuf)| {
        let path = std::path::absolute(path).map_err(environment_error)?;
        Ok(format!("{key} = {}\n", toml_string(&path.to_string_lossy())))
    };
    paths.into_iter().map(line).collect()
}
