//! Decides which certificates to make or to renew, and does so.

use std::path::Path;

use evc_net::config::{Tls, dns_name, file_name};
use evc_net::printable;
use evc_net::tls::{Certificate, DAY, Time, Validity, certifies};
use evc_runtime::Loc;

use super::authority::Authority;
use crate::credentials::{advise, keep_from_git};
use crate::failure::Outcome;

/// What the user asks for.
#[derive(Clone, Copy)]
pub struct Policy {
    /// The days for which new certificates are valid.
    pub days: u64,
    /// Whether to renew certificates before they are due.
    pub renew: bool,
    /// Whether to replace all files.
    pub force: bool,
}

/// What happens to the files of a location.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Action {
    Keep,
    Create,
    Renew,
}

/// What has to happen to the files of a location.
pub fn action(files: &Tls, loc: Loc, policy: Policy, now: Time) -> Action {
    let file = file_name(loc);
    let path = files.certificate_of(&file);
    // Earlier versions wrote the file's name into the certificate if the location's name is no DNS
    // name.
    let is_usable = file == dns_name(loc) || certifies(&path, loc);
    if policy.force || !path.exists() || !is_usable {
        return Action::Create;
    }
    let is_valid = |chain: Vec<Certificate>| {
        chain.first().is_some_and(|own| own.validity(now) == Validity::Valid)
    };
    match !policy.renew && Certificate::read(&path).is_ok_and(is_valid) {
        true => Action::Keep,
        false => Action::Renew,
    }
}

/// Carries out the actions, and describes them in `told`.
pub fn certify(
    files: &Tls,
    actions: &[(Loc, Action)],
    policy: Policy,
    now: Time,
    told: &mut String,
) -> Outcome {
    let end = Time(now.0 + policy.days * DAY);
    let has = |wanted: Action| actions.iter().any(|(_, action)| *action == wanted);
    let authority = if !has(Action::Create) && !has(Action::Renew) {
        *told += "all certificates exist; `--renew` renews them before they are due\n";
        None
    } else if has(Action::Renew) || files.authority.exists() && !policy.force {
        Some(Authority::load(&files.authority)?)
    } else {
        Some(Authority::create(&files.authority, end, policy.force, told)?)
    };
    if let Some(authority) = authority.as_ref().filter(|_| policy.renew) {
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
pub fn ending_authority(path: &Path, now: Time) -> Option<(Validity, Time)> {
    let last = Certificate::read(path).ok()?.into_iter().max_by_key(Certificate::end)?;
    Some((last.validity(now), last.end()))
}
