//! SHA-256. Programs with nodes use the processor's own instructions, because nodes hash everything
//! that they sign and check.

#[cfg(any(test, not(feature = "sha2")))]
mod portable;
#[cfg(test)]
mod tests;

#[cfg(not(feature = "sha2"))]
pub(crate) use portable::hash;

/// The hash of some bytes.
#[cfg(feature = "sha2")]
pub(crate) fn hash(bytes: &[u8]) -> [u8; 32] {
    use sha2::Digest;
    sha2::Sha256::digest(bytes).into()
}
