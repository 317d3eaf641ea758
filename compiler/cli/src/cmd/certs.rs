//! `evc certs`

use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};

use evc_driver::config::string;
use evc_net::Config;
use evc_net::config::{Tls, dns_name, file_name};
use evc_net::tls::certifies;
use rcgen::{
    BasicConstraints, CertificateParams, DnType, ExtendedKeyUsagePurpose, IsCa, Issuer, KeyPair,
    KeyUsagePurpose, PublicKeyData, date_time_ymd,
};

use crate::credentials::{advise, comments, keep_from_git, save, save_private};
use crate::failure::{Outcome, environment, status};
use crate::output::print;

/// The seconds in a day.
const DAY: u64 = 24 * 60 * 60;

/// Make TLS certificates for the locations of a configuration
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
    /// Replace all existing files, including the authority
    #[arg(long)]
    force: bool,
}

/// Creates the missing certificates.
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
    let mut told = String::new();
    let mut authority = None;
    for place in &config.places {
        let file = file_name(place.loc);
        let name = dns_name(place.loc);
        let certificate = files.certificate_of(&file);
        let key = files.key_of(&file);
        // Earlier versions wrote the file's name into the certificate if the location's name is no
        // DNS name.
        let is_usable = file == name || certifies(&certificate, place.loc);
        if certificate.exists() && is_usable && !arguments.force {
            if key.exists() {
                advise(&mut told, keep_from_git(&key));
            } else {
                told += &format!("{}: kept; its key is elsewhere\n", certificate.display());
            }
            continue;
        }
        let authority = match &mut authority {
            Some(authority) => authority,
            None => authority.insert(Authority::of(&files, arguments, &mut told)?),
        };
        let advice = authority.certify(&name, &certificate, &key, arguments)?;
        told += &format!("{}, {}: for {}\n", certificate.display(), key.display(), place.loc);
        advise(&mut told, advice);
    }
    if authority.is_none() {
        told += "all certificates exist; `--force` replaces them\n";
    }
    let mut text = comments(&told);
    if config.tls.as_ref() != Some(&files) {
        text += &format!("\n# add to `{}`:\n\n[tls]\n", arguments.config.display());
        if files != usual {
            text += &table(&files)?;
        }
    }
    print(&text)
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

/// The certificate authority of a cluster.
struct Authority(Issuer<'static, KeyPair>);

impl Authority {
    /// Loads the existing authority, or creates one.
    fn of(files: &Tls, arguments: &Arguments, told: &mut String) -> Outcome<Self> {
        let certificate = &files.authority;
        let key = certificate.with_extension("key");
        if certificate.exists() && !arguments.force {
            let text = evc_driver::loader::read(&key).map_err(|error| error.to_string());
            let pair = text.and_then(|text| {
                let read = KeyPair::from_pem(&text);
                read.map_err(|error| format!("`{}`: {error}", key.display()))
            });
            let pair = pair.map_err(|error| {
                environment(format!(
                    "certificates are missing, and the authority of `{}` cannot sign them: \
                     {error}",
                    certificate.display()
                ))
                .help("copy the authority's key here, or replace all certificates with `--force`")
            })?;
            return Ok(Self(Issuer::new(authority(&pair), pair)));
        }
        let pair = KeyPair::generate().map_err(environment)?;
        let mut params = authority(&pair);
        end(&mut params, arguments.days)?;
        let signed = params.self_signed(&pair).map_err(environment)?;
        save(certificate, &signed.pem(), arguments.force)?;
        let advice = save_private(&key, &pair.serialize_pem(), arguments.force)?;
        *told += &format!(
            "{}: the authority's certificate, which every node needs\n\
             {}: its key, which signs further certificates; do not copy it to the nodes\n",
            certificate.display(),
            key.display()
        );
        advise(told, advice);
        Ok(Self(Issuer::new(params, pair)))
    }

    /// Creates a key and a certificate for the location called `name`. Returns what the user has to
    /// do to keep the key out of git.
    fn certify(
        &self,
        name: &str,
        certificate: &Path,
        key: &Path,
        arguments: &Arguments,
    ) -> Outcome<Option<String>> {
        let pair = KeyPair::generate().map_err(environment)?;
        let mut params = CertificateParams::new([name.to_owned()]).map_err(environment)?;
        params.distinguished_name.push(DnType::CommonName, name);
        end(&mut params, arguments.days)?;
        params.use_authority_key_identifier_extension = true;
        params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
        // Each node is both a client and a server.
        params.extended_key_usages =
            vec![ExtendedKeyUsagePurpose::ClientAuth, ExtendedKeyUsagePurpose::ServerAuth];
        let signed = params.signed_by(&pair, &self.0).map_err(environment)?;
        // A key without its certificate is useless, so both are replaced.
        save(certificate, &signed.pem(), true)?;
        save_private(key, &pair.serialize_pem(), true)
    }
}

/// The contents of the certificate of an authority with the given key. Its name is derived from the
/// key, so that the authorities of two clusters have different names.
fn authority(pair: &KeyPair) -> CertificateParams {
    let mut params = CertificateParams::default();
    let print: String = pair.der_bytes().iter().rev().take(8).map(|b| format!("{b:02x}")).collect();
    params.distinguished_name = rcgen::DistinguishedName::new();
    params.distinguished_name.push(DnType::CommonName, format!("evc cluster {print}"));
    params.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
    params.key_usages = vec![KeyUsagePurpose::KeyCertSign];
    params
}

/// Sets the end of a certificate's validity to this many days from now.
#[expect(clippy::disallowed_methods, reason = "certificates end at a time of the calendar")]
fn end(params: &mut CertificateParams, days: u64) -> Outcome {
    let now = SystemTime::now().duration_since(SystemTime::UNIX_EPOCH).map_err(environment)?;
    params.not_after = date_time_ymd(1970, 1, 1) + now + Duration::from_secs(days * DAY);
    Ok(())
}
