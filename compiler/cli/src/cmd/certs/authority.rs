//! The certificate authority of a cluster.

use std::path::{Path, PathBuf};
use std::time::Duration;

use evc_net::tls::{Certificate, Time};
use rcgen::{
    BasicConstraints, CertificateParams, DnType, ExtendedKeyUsagePurpose, IsCa, Issuer, KeyPair,
    KeyUsagePurpose, PublicKeyData, date_time_ymd,
};

use crate::credentials::{advise, save, save_private};
use crate::failure::{Outcome, environment};

/// An authority with its private key.
pub struct Authority {
    /// The file of its certificate.
    path: PathBuf,
    pair: KeyPair,
    /// The end of its certificate.
    end: Time,
    /// Whether the file has the certificates of other authorities, too.
    has_others: bool,
}

impl Authority {
    /// Reads the authority that has its certificate in a file, and its key beside it.
    pub fn load(path: &Path) -> Outcome<Self> {
        Self::read(path).map_err(|problem| {
            environment(format!(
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

    fn read(path: &Path) -> Result<Self, String> {
        let key = path.with_extension("key");
        let text = evc_driver::loader::read(&key).map_err(|error| error.to_string())?;
        let pair =
            KeyPair::from_pem(&text).map_err(|error| format!("`{}`: {error}", key.display()))?;
        let expected = contents(&pair).self_signed(&pair).map_err(|error| error.to_string())?;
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

    /// Creates an authority, and describes its files in `told`.
    pub fn create(path: &Path, end: Time, replace: bool, told: &mut String) -> Outcome<Self> {
        let key = path.with_extension("key");
        let pair = KeyPair::generate().map_err(environment)?;
        save(path, &self_signed(&pair, end)?, replace)?;
        let advice = save_private(&key, &pair.serialize_pem(), replace)?;
        *told += &format!(
            "{}: the authority's certificate, which every node needs\n\
             {}: its key, which signs further certificates; do not copy it to the nodes\n",
            path.display(),
            key.display()
        );
        advise(told, advice);
        Ok(Self { path: path.to_owned(), pair, end, has_others: false })
    }

    /// Replaces its certificate by one with a later end, and says so in `told`. The name and the
    /// key stay, so the certificates that it has signed stay valid.
    pub fn extend(&self, end: Time, told: &mut String) -> Outcome {
        if end <= self.end {
            return Ok(());
        }
        let mut text = self_signed(&self.pair, end)?;
        if self.has_others {
            // Nodes use the certificate that expires last.
            text += &evc_driver::loader::read(&self.path).map_err(environment)?;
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
    pub fn certify(
        &self,
        name: &str,
        certificate: &Path,
        key: &Path,
        end: Time,
    ) -> Outcome<Option<String>> {
        let pair = KeyPair::generate().map_err(environment)?;
        let mut params = CertificateParams::new([name.to_owned()]).map_err(environment)?;
        params.distinguished_name.push(DnType::CommonName, name);
        set_end(&mut params, end);
        params.use_authority_key_identifier_extension = true;
        params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
        // Each node is both a client and a server.
        params.extended_key_usages =
            vec![ExtendedKeyUsagePurpose::ClientAuth, ExtendedKeyUsagePurpose::ServerAuth];
        let issuer = Issuer::new(contents(&self.pair), &self.pair);
        let signed = params.signed_by(&pair, &issuer).map_err(environment)?;
        // A key without its certificate is useless, so both are replaced.
        save(certificate, &signed.pem(), true)?;
        save_private(key, &pair.serialize_pem(), true)
    }
}

/// The certificate of the authority with a key, in PEM format.
fn self_signed(pair: &KeyPair, end: Time) -> Outcome<String> {
    let mut params = contents(pair);
    set_end(&mut params, end);
    Ok(params.self_signed(pair).map_err(environment)?.pem())
}

/// The contents of the certificate of an authority with the given key. Its name is derived from the
/// key, so that the authorities of two clusters have different names.
fn contents(pair: &KeyPair) -> CertificateParams {
    let mut params = CertificateParams::default();
    let print: String = pair.der_bytes().iter().rev().take(8).map(|b| format!("{b:02x}")).collect();
    params.distinguished_name = rcgen::DistinguishedName::new();
    params.distinguished_name.push(DnType::CommonName, format!("evc cluster {print}"));
    params.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
    params.key_usages = vec![KeyUsagePurpose::KeyCertSign];
    params
}

fn set_end(params: &mut CertificateParams, end: Time) {
    params.not_after = date_time_ymd(1970, 1, 1) + Duration::from_secs(end.0);
}
