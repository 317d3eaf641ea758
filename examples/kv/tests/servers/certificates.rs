//! Certificates for the locations of `servers.toml`.

use std::path::Path;

use evc_net::config::dns_name;
use evc_runtime::Loc;
use rcgen::{BasicConstraints, CertificateParams, CertifiedIssuer, IsCa, KeyPair};

/// Makes certificates for all locations, and returns the table of the configuration for them.
pub fn certify(folder: &Path) -> String {
    let mut params = CertificateParams::default();
    params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
    let authority = CertifiedIssuer::self_signed(params, KeyPair::generate().unwrap()).unwrap();
    std::fs::write(folder.join("authority.pem"), authority.pem()).unwrap();
    for name in ["s1", "s2", "s3", "s4", "c1", "c2", "c3"] {
        let params = CertificateParams::new([dns_name(Loc::new(name))]).unwrap();
        let key = KeyPair::generate().unwrap();
        let certificate = params.signed_by(&key, &authority).unwrap();
        std::fs::write(folder.join(format!("{name}.pem")), certificate.pem()).unwrap();
        std::fs::write(folder.join(format!("{name}.key")), key.serialize_pem()).unwrap();
    }
    let at = folder.display();
    format!(
        "[tls]\nauthority = '{at}/authority.pem'\ncertificate = '{at}/{{name}}.pem'\n\
         key = '{at}/{{name}}.key'\n"
    )
}
