//! `evc certs`

mod authority;

use std::path::{Path, PathBuf};

use evc_driver::config::string;
use evc_net::config::{Tls, dns_name, file_name};
use evc_net::tls::{Certificate, DAY, Time, Validity, certifies};
use evc_net::{Config, printable};
use evc_runtime::Loc;

use crate::credentials::{advise, comments, keep_from_git};
use crate::failure::{Outcome, environment, status};
use crate::output::print;
use authority::Authority;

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

/// What happens to the files of a location.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Action {
    Keep,
    Create,
    Renew,
}

/// Creates the missing certificates, and renews those that are due.
pub fn run(arguments: &Arguments) -> Outcome {
    let config = Config::read(&arguments.config).map_err(|error| status(&error, 2))?;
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
    let now = Time::now();
    let mut told = String::new();
    let actions =
        config.places.iter().map(|place| (place.loc, action(&files, place.loc, arguments, now)));
    certify(&files, &actions.collect::<Vec<_>>(), arguments, now, &mut told)?;
    let ending = ending_authority(&files.authority, now);
    let path = files.authority.display();
    let fix = "run `evc certs` with `--renew`, and copy the new files to all locations";
    if let Some((Validity::Due, end)) = ending {
        told += &format!("{path}: the authority expires at {end}; {fix}\n");
    }
    let mut text = comments(&told);
    if config.tls.as_ref() != Some(&files) {
        text += &format!("\n# add to `{}`:\n\n[tls]\n", arguments.config.display());
        if files != usual {
            text += &table(&files)?;
        }
    }
    print(&text)?;
    if let Some((Validity::Expired, end)) = ending {
        let problem = format!("the authority `{path}` expired at {end}, so nodes refuse it");
        return Err(environment(problem).help(fix));
    }
    Ok(())
}

fn action(files: &Tls, loc: Loc, arguments: &Arguments, now: Time) -> Action {
    let file = file_name(loc);
    let path = files.certificate_of(&file);
    // Earlier versions wrote the file's name into the certificate if the location's name is no DNS
    // name.
    let is_usable = file == dns_name(loc) || certifies(&path, loc);
    if arguments.force || !path.exists() || !is_usable {
        return Action::Create;
    }
    let is_valid = |chain: Vec<Certificate>| {
        chain.first().is_some_and(|own| own.validity(now) == Validity::Valid)
    };
    match !arguments.renew && Certificate::read(&path).is_ok_and(is_valid) {
        true => Action::Keep,
        false => Action::Renew,
    }
}

/// Carries out the actions, and describes them in `told`.
fn certify(
    files: &Tls,
    actions: &[(Loc, Action)],
    arguments: &Arguments,
    now: Time,
    told: &mut String,
) -> Outcome {
    let end = Time(now.0 + arguments.days * DAY);
    let has = |wanted: Action| actions.iter().any(|(_, action)| *action == wanted);
    let authority = if !has(Action::Create) && !has(Action::Renew) {
        *told += "all certificates exist; `--renew` renews them before they are due\n";
        None
    } else if has(Action::Renew) || files.authority.exists() && !arguments.force {
        Some(Authority::load(&files.authority)?)
    } else {
        Some(Authority::create(&files.authority, end, arguments.force, told)?)
    };
    if let Some(authority) = authority.as_ref().filter(|_| arguments.renew) {
        authority.extend(end, told)?;
    }
    for &(loc, action) in actions {
        let certificate = files.certificate_of(&file_name(loc));
        let key = files.key_of(&file_name(loc));
        match authority.as_ref().filter(|_| action != Action::Keep) {
            Some(authority) => {
                let advice = authority.certify(&dns_name(loc), &certificate, &key, end)?;
                let renewed = if action == Action::Renew { "renewed " } else { "" };
                let name = printable(loc.name());
                *told +=
                    &format!("{}, {}: {renewed}for {name}\n", certificate.display(), key.display());
                advise(told, advice);
            }
            None if key.exists() => advise(told, keep_from_git(&key)),
            None => *told += &format!("{}: kept; its key is elsewhere\n", certificate.display()),
        }
    }
    if has(Action::Renew) {
        *told += &format!(
            "the renewed certificates expire at {end}; copy each with its new key, and send SIGHUP\n"
        );
    }
    Ok(())
}

/// The validity and the end of the authority that expires last. A machine that keeps only the
/// certificates of locations has none.
fn ending_authority(path: &Path, now: Time) -> Option<(Validity, Time)> {
    let last = Certificate::read(path).ok()?.into_iter().max_by_key(Certificate::end)?;
    Some((last.validity(now), last.end()))
}

/// The lines of a table `[tls]` that refer to the files by absolute paths.
fn table(files: &Tls) -> Outcome<String> {
    let paths =
        [("authority", &files.authority), ("certificate", &files.certificate), ("key", &files.key)];
    let line = |(key, path): (&str, &PathBuf)| {
        let path = std::path::absolute(path).map_err(environment)?;
        Ok(format!("{key} = {}\n", string(&path.to_string_lossy())))
    };
    paths.into_iter().map(line).collect()
}
