//! Certificates in PEM files, with the fields that rustls does not expose (RFC 5280, section 4.1).

use std::fmt;
use std::path::Path;
use std::time::Duration;

use der::asn1::{AnyRef, GeneralizedTime, UtcTime};
use der::{DateTime, Decode, ErrorKind, Reader, SliceReader, Tag, Tagged};
use tokio_rustls::rustls::pki_types::pem::PemObject;
use tokio_rustls::rustls::pki_types::{CertificateDer, UnixTime};

use crate::config::{ConfigError, read_bytes};

/// The seconds in a day.
pub const DAY: u64 = 24 * 60 * 60;

/// How long before its expiry a certificate is due for renewal, in seconds. A certificate with a
/// short life is due in its last third.
const RENEWAL_TIME_MAX: u64 = 30 * DAY;

/// A wall-clock time, in seconds of Unix time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Time(pub u64);

impl Time {
    /// Returns the time of the system clock, against which TLS checks certificates.
    pub fn now() -> Self {
        Self(UnixTime::now().as_secs())
    }
}

impl fmt::Display for Time {
    /// Formats the time as in RFC 3339, up to the year 9999.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match DateTime::from_unix_duration(Duration::from_secs(self.0)) {
            Ok(time) => write!(f, "{time}"),
            Err(_) => write!(f, "{} s of Unix time", self.0),
        }
    }
}

/// Whether a certificate is valid, due for renewal, or expired.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Validity {
    /// The certificate has not expired, and will not expire soon.
    Valid,
    /// The certificate expires soon, and should be renewed.
    Due,
    /// The certificate has expired.
    Expired,
}

/// An X.509 certificate.
#[derive(Clone, Debug)]
pub struct Certificate {
    pub(super) der: CertificateDer<'static>,
    /// The encoded names of its issuer and of its subject.
    issuer: Vec<u8>,
    subject: Vec<u8>,
    /// The encoded public key of its subject.
    public_key: Vec<u8>,
    start: Time,
    end: Time,
}

impl Certificate {
    /// Reads all certificates in the PEM file at `path`; there is at least one.
    ///
    /// # Errors
    /// If the file cannot be read, has no certificate, or has a malformed one.
    pub fn read(path: &Path) -> Result<Vec<Self>, ConfigError> {
        let pem = read_bytes(path).map_err(|error| unusable_file_error(path, error))?;
        let mut found = Vec::new();
        for der in CertificateDer::pem_slice_iter(&pem) {
            let der = der.map_err(|error| unusable_file_error(path, error))?;
            found.push(Self::parse(&der).map_err(|problem| unusable_file_error(path, problem))?);
        }
        if found.is_empty() {
            return Err(unusable_file_error(path, "there is no certificate in it"));
        }
        Ok(found)
    }

    /// Parses a certificate in DER encoding.
    ///
    /// # Errors
    /// Why the bytes are not a certificate.
    pub fn parse(der: &[u8]) -> Result<Self, String> {
        Self::parse_fields(der).map_err(|error| format!("a certificate is malformed: {error}"))
    }

    fn parse_fields(der: &[u8]) -> der::Result<Self> {
        let signed = decode_sequence(AnyRef::from_der(der)?)?;
        let mut fields = decode_sequence(*signed.first().ok_or(ErrorKind::Failed)?)?;
        // The version is optional.
        fields.retain(|field| !field.tag().is_context_specific());
        let [_serial, _algorithm, issuer, validity, subject, public_key] = fields[..] else {
            return Err(ErrorKind::Failed.into());
        };
        let [start, end] = decode_sequence(validity)?[..] else {
            return Err(ErrorKind::Failed.into());
        };
        Ok(Self {
            der: der.to_vec().into(),
            issuer: issuer.value().to_vec(),
            subject: subject.value().to_vec(),
            public_key: public_key.value().to_vec(),
            // A certificate may start before 1970, which the DER reader cannot represent.
            start: decode_time(start).unwrap_or(Time(0)),
            end: decode_time(end)?,
        })
    }

    /// Returns the last second in which the certificate is valid.
    pub fn end(&self) -> Time {
        self.end
    }

    /// Returns whether the certificate is valid, due for renewal or expired at the time `now`.
    pub fn validity(&self, now: Time) -> Validity {
        let renewal_time = RENEWAL_TIME_MAX.min(self.end.0.saturating_sub(self.start.0) / 3);
        match self.end.0.checked_sub(now.0) {
            None => Validity::Expired,
            Some(left) if left < renewal_time => Validity::Due,
            Some(_) => Validity::Valid,
        }
    }

    /// Returns whether this certificate names the subject of `authority` as its issuer. No
    /// signature is verified.
    pub fn names_as_issuer(&self, authority: &Self) -> bool {
        self.issuer == authority.subject
    }

    /// Returns whether this certificate and `other` have the same subject and public key, so that
    /// one can replace the other.
    pub fn has_subject_of(&self, other: &Self) -> bool {
        self.subject == other.subject && self.public_key == other.public_key
    }

    /// Returns the DER encoding of the certificate.
    pub fn der(&self) -> &[u8] {
        &self.der
    }
}

/// Decodes the elements of a DER `sequence`.
fn decode_sequence(sequence: AnyRef<'_>) -> der::Result<Vec<AnyRef<'_>>> {
    sequence.tag().assert_eq(Tag::Sequence)?;
    let mut reader = SliceReader::new(sequence.value())?;
    let mut elements = Vec::new();
    while !reader.is_finished() {
        elements.push(AnyRef::decode(&mut reader)?);
    }
    Ok(elements)
}

fn decode_time(encoded: AnyRef<'_>) -> der::Result<Time> {
    let since_1970 = match encoded.tag() {
        Tag::UtcTime => encoded.decode_as::<UtcTime>()?.to_unix_duration(),
        _ => encoded.decode_as::<GeneralizedTime>()?.to_unix_duration(),
    };
    Ok(Time(since_1970.as_secs()))
}

/// Returns the error for a certificate or key file at `path` that cannot be used.
pub(super) fn unusable_file_error(path: &Path, problem: impl fmt::Display) -> ConfigError {
    ConfigError::Certificate { path: path.display().to_string(), problem: problem.to_string() }
}
