//! Decides which certificates to make or to renew, and does so.

use std::path::Path;

use evc_net::config::{Tls, dns_name, file_name};
use evc_net::printable;
use evc_net::tls::{Certificate, DAY, Time, Validity, certifies};
use evc_runtime::Loc;

use super::authority::Authority;
use crate::credentials::{append_advice, keep_from_git};
use crate::failure::Outcome;

/// The options that control which certificates are created or renewed.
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

/// Decides whether the certificate of `loc` is kept, created or renewed.
pub fn choose_action(files: &Tls, loc: Loc, policy: Policy, now: Time) -> Action {
    let file = file_name(loc);
    let path = files.certificate_of(&file);
    // Earlier versions wrote the file name into the certificate if the location's name is not a DNS
    // name.
    let is_usable = file == dns_name(loc) || certifies(&path, loc);
    if policy.force || !path.exists() || !is_usable {
        return Action::Create;
    }
    let is_valid = |chain: Vec<Certificate>| {
        chain.first().is_some_and(|own| own.validity(now) == Validity::Valid)
    };
    if !policy.renew && Certificate::read(&path).is_ok_and(is_valid) {
        Action::Keep
    } else {
        Action::Renew
    }
}

/// Creates or renews the certificates as `actions` says, including the authority if necessary.
/// Appends a description to `told`.
pub fn apply_actions(
    files: &Tls,
    actions: &[(Loc, Action)],
    policy: Policy,
    now: Time,
    told: &mut String,
) -> Outcome {
    let end = Time(now.0 + policy.days * DAY);
    let has = |wanted: Action| actions.iter().any(|(_, action)| *action == wanted);
    let authority = if !has(Action::Create) && !has(Action::Renew) {
        *told += "all certificates exist; `--renew` renews them early\n";
        None
    } else if has(Action::Renew) || files.authority.exists() && !policy.force {
        Some(Authority::load(&files.authority)?)
    } else {
        Some(Authority::create(&files.authority, end, policy.force, told)?)
    };
    if policy.renew
        && let Some(authority) = &authority
    {
        authority.extend_validity(end, told)?;
    }
    for &(loc, action) in actions {
        let certificate = files.certificate_of(&file_name(loc));
        let key = files.key_of(&file_name(loc));
        match &authority {
            Some(authority) if action != Action::Keep => {
                let advice =
                    authority.issue_certificate(&dns_name(loc), &certificate, &key, end)?;
                let renewed = if action == Action::Renew { "renewed " } else { "" };
                let name = printable(loc.name());
                *told +=
                    &format!("{}, {}: {renewed}for {name}\n", certificate.display(), key.display());
                append_advice(told, advice);
            }
            _ if key.exists() => append_advice(told, keep_from_git(&key)),
            _ => *told += &format!("{}: kept; its key is elsewhere\n", certificate.display()),
        }
    }
    if has(Action::Renew) {
        *told += &format!(
            "the renewed certificates expire at {end}; copy each with its new key, and send SIGHUP\n"
        );
    }
    Ok(())
}

/// Returns the validity and the expiry time of the authority in `path` that expires last. Returns
/// `None` if the file cannot be read, as on a machine that keeps only the certificates of
/// locations.
pub fn authority_expiry(path: &Path, now: Time) -> Option<(Validity, Time)> {
    let last = Certificate::read(path).ok()?.into_iter().max_by_key(Certificate::end)?;
    Some((last.validity(now), last.end()))
}
