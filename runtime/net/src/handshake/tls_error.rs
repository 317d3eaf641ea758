//! Explanations of TLS errors, for users.

use tokio_rustls::rustls::{AlertDescription, Error};

/// Returns an explanation for users, if `error` was caused by TLS.
pub(super) fn explain(error: &std::io::Error) -> Option<String> {
    let error = error.get_ref()?.downcast_ref::<Error>()?;
    Some(match error {
        Error::AlertReceived(alert) => match alert {
            AlertDescription::CertificateExpired => {
                "the peer refuses this side's certificate: it has expired".to_owned()
            }
            AlertDescription::CertificateRequired => {
                "the peer refuses this side because it sent no certificate".to_owned()
            }
            AlertDescription::UnknownCA | AlertDescription::DecryptError => {
                "the peer refuses this side's certificate: another authority signed it".to_owned()
            }
            AlertDescription::BadCertificate => {
                "the peer refuses this side's certificate: it is not for this location".to_owned()
            }
            AlertDescription::HandshakeFailure => {
                "the peer does not accept TLS; does its configuration have a table [tls]?"
                    .to_owned()
            }
            other => format!("the peer refuses: {other:?}"),
        },
        Error::NoCertificatesPresented => "the peer sent no certificate".to_owned(),
        Error::InvalidCertificate(why) => format!("the peer's certificate is not accepted: {why}"),
        other => format!("the TLS handshake failed: {other}"),
    })
}
