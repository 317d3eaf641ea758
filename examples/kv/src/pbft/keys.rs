//! Keys for a cluster that runs in one program.

use std::io::{self, Write};
use std::path::Path;

use evc_net::Config;
use evc_net::config::{self, PublicKey, file_name};
use evc_net::signing::{portable, public_key};
use rcgen::{KeyPair, PKCS_ED25519};

use crate::trouble::Trouble;

/// Configures every node in `config` to sign with a key in `folder`, and generates the keys that
/// are missing.
///
/// # Errors
/// If a key cannot be generated, written or read.
pub fn set_up_keys(config: &mut Config, folder: &Path) -> Result<(), Trouble> {
    let failed = |source| Trouble::Keys { folder: folder.display().to_string(), source };
    config.keys = folder.join("{name}.key");
    config.signers.clear();
    for loc in config.internal().collect::<Vec<_>>() {
        let path = config::of(&config.keys, &file_name(loc));
        if !path.exists() {
            generate_key_file(&path).map_err(failed)?;
        }
        let bytes = public_key(&path).map_err(crate::trouble::ServiceError::from)?;
        config.signers.push(PublicKey { loc, bytes, line: 0 });
    }
    Ok(())
}

/// Generates an Ed25519 key, and writes it to a new file at `path` that only its owner can read.
fn generate_key_file(path: &Path) -> io::Result<()> {
    let pair = KeyPair::generate_for(&PKCS_ED25519).map_err(io::Error::other)?;
    let text = portable(&pair.serialize_pem()).map_err(io::Error::other)?;
    if let Some(folder) = path.parent() {
        std::fs::create_dir_all(folder)?;
    }
    let mut options = std::fs::OpenOptions::new();
    options.write(true).create_new(true);
    #[cfg(unix)]
    std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
    options.open(path)?.write_all(text.as_bytes())
}
