//! The certificate authority of a cluster.

use std::path::{Path, PathBuf};
use std::time::Duration;

use evc_net::tls::{Certificate, Time};
use evc_runtime::digest::hexadecimal;
use rcgen::{
    BasicConstraints, CertificateParams, DnType, ExtendedKeyUsagePurpose, IsCa, Issuer, KeyPair,
    KeyUsagePurpose, PublicKeyData, date_time_ymd,
};

use crate::credentials::{append_advice, save, save_pair};
use crate::failure::{Outcome, environment_error};

/// An authority with its private key.
pub struct Authority {
    /// The file with the authority's certificate.
    path: PathBuf,
    pair: KeyPair,
    /// The time at which the authority's certificate expires.
    end: Time,
    /// Whether the file has the certificates of other authorities, too.
    has_others: bool,
}

impl Authority {
    /// Reads the authority from its certificate at `path` and its [key](key_path).
    pub fn load(path: &Path) -> Outcome<Self> {
        Self::read_and_check(path).map_err(|problem| {
            environment_error(format!(
                "certificates are missing or due, and the authority of `{}` cannot sign new ones: \
                 {problem}",
                path.display()
            ))
            .help(
                "copy the authority's certificate and key here, use the tool that made them, or \
                 replace all certificates with `--force`",
            )
        })
    }

    /// Reads the certificate at `path` and its key, and checks that `evc certs` made the
    /// certificate with that key.
    fn read_and_check(path: &Path) -> Result<Self, String> {
        // Up to evc 0.1.3, the key lay beside the certificate.
        let beside = path.with_extension("key");
        let key =
            Some(key_path(path)).filter(|key| key.exists() || !beside.exists()).unwrap_or(beside);
        let text = evc_driver::loader::read(&key).map_err(|error| error.to_string())?;
        let pair =
            KeyPair::from_pem(&text).map_err(|error| format!("`{}`: {error}", key.display()))?;
        let expected =
            authority_params(&pair).self_signed(&pair).map_err(|error| error.to_string())?;
        let expected = Certificate::parse(expected.der())?;
        let found = Certificate::read(path).map_err(|error| error.to_string())?;
        let own = found.iter().filter(|certificate| certificate.has_subject_of(&expected));
        let has_others = own.clone().count() < found.len();
        let end = own.map(Certificate::end).max().ok_or_else(|| {
            format!(
                "`evc certs` did not make the authority's certificate with the key `{}`",
                key.display()
            )
        })?;
        Ok(Self { path: path.to_owned(), pair, end, has_others })
    }

    /// Creates an authority whose certificate is written to `path` and expires at `end`. Appends a
    /// description of its files to `told`.
    pub fn create(path: &Path, end: Time, replace: bool, told: &mut String) -> Outcome<Self> {
        let key = key_path(path);
        let pair = KeyPair::generate().map_err(environment_error)?;
        let certificate = self_signed_pem(&pair, end)?;
        let advice = save_pair((path, &certificate), (&key, &pair.serialize_pem()), replace)?;
        *told += &format!(
            "{}: the authority's certificate, which every node needs\n\
             {}: its key, which signs further certificates; do not copy it to the nodes\n",
            path.display(),
            key.display()
        );
        append_advice(told, advice);
        let earlier = path.with_extension("key");
        if earlier.exists() {
            *told +=
                &format!("{}: the key of the earlier authority; remove it\n", earlier.display());
        }
        Ok(Self { path: path.to_owned(), pair, end, has_others: false })
    }

    /// Renews the authority's certificate so that it expires at `end`, if that is later, and notes
    /// this in `told`. The name and the key stay, so the certificates that it has signed stay
    /// valid.
    pub fn extend_validity(&self, end: Time, told: &mut String) -> Outcome {
        if end <= self.end {
            return Ok(());
        }
        let mut text = self_signed_pem(&self.pair, end)?;
        if self.has_others {
            // Nodes use the certificate that expires last.
            text += &evc_driver::loader::read(&self.path).map_err(environment_error)?;
        }
        save(&self.path, &text, true)?;
        *told += &format!(
            "{}: renewed with the same key; copy it to all locations\n",
            self.path.display()
        );
        Ok(())
    }

    /// Creates a key and a certificate for the location called `name`. Returns what the user has to
    /// do to keep the key out of git.
    pub fn issue_certificate(
        &self,
        name: &str,
        certificate: &Path,
        key: &Path,
        end: Time,
    ) -> Outcome<Option<String>> {
        let pair = KeyPair::generate().map_err(environment_error)?;
        let mut params = CertificateParams::new([name.to_owned()]).map_err(environment_error)?;
        params.distinguished_name.push(DnType::CommonName, name);
        set_expiry(&mut params, end);
        params.use_authority_key_identifier_extension = true;
        params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
        // Each node is both a client and a server.
        params.extended_key_usages =
            vec![ExtendedKeyUsagePurpose::ClientAuth, ExtendedKeyUsagePurpose::ServerAuth];
        let issuer = Issuer::new(authority_params(&self.pair), &self.pair);
        let signed = params.signed_by(&pair, &issuer).map_err(environment_error)?;
        save_pair((certificate, &signed.pem()), (key, &pair.serialize_pem()), true)
    }
}

/// Returns the path of the key for the authority's `certificate`. It lies outside the folder that
/// nodes need: `certs/authority.pem` has the key `certs-private/authority.key`.
fn key_path(certificate: &Path) -> PathBuf {
    let folder = certificate.parent().unwrap_or(Path::new(""));
    let private = match folder.file_name() {
        Some(name) => folder.with_file_name(format!("{}-private", name.display())),
        // A path such as `.` does not spell the name of its folder.
        None => {
            let real = folder.join(".").canonicalize().unwrap_or_default();
            let name = real.file_name().unwrap_or("authority".as_ref());
            folder.join(format!("../{}-private", name.display()))
        }
    };
    private.join(certificate.with_extension("key").file_name().unwrap_or_default())
}

/// Returns a self-signed authority certificate for the key `pair` that expires at `end`, in PEM
/// format.
fn self_signed_pem(pair: &KeyPair, end: Time) -> Outcome<String> {
    let mut params = authority_params(pair);
    set_expiry(&mut params, end);
    Ok(params.self_signed(pair).map_err(environment_error)?.pem())
}

/// Returns the certificate parameters for an authority with the key `pair`. Its name is derived
/// from the key, so that the authorities of two clusters have different names.
fn authority_params(pair: &KeyPair) -> CertificateParams {
    let mut params = CertificateParams::default();
    let print = hexadecimal(&Vec::from_iter(pair.der_bytes().iter().rev().take(8).copied()));
    params.distinguished_name = rcgen::DistinguishedName::new();
    params.distinguished_name.push(DnType::CommonName, format!("evc cluster {print}"));
    params.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
    params.key_usages = vec![KeyUsagePurpose::KeyCertSign];
    params
}

fn set_expiry(params: &mut CertificateParams, end: Time) {
    params.not_after = date_time_ymd(1970, 1, 1) + Duration::from_secs(end.0);
}
