//! The Kubernetes secret with the certificates and keys of the nodes.
//!
//! Its volume has a folder for each pod, named after the pod's number. A container mounts only that
//! folder, so it cannot read the private keys of other nodes.

use std::path::{Path, PathBuf};

use evc_net::config::{self, Config};
use evc_spec::Configuration;

/// The paths of the files in the folder of a pod.
const AUTHORITY: &str = "certs/authority.pem";
const CERTIFICATE: &str = "certs/node/{name}.pem";
const TLS_KEY: &str = "certs/node/{name}.key";
const SIGNING_KEY: &str = "keys/{name}.key";

/// A file that a node reads.
pub(super) struct Item {
    /// The file's key in the secret.
    pub key: String,
    /// The file's path in the volume.
    pub path: String,
    /// The file's path on this machine.
    source: PathBuf,
}

/// The secret with the files that the nodes read. Files with absolute paths are left out, and have
/// to be in the image.
pub(super) struct Secret {
    pub name: String,
    /// The folder in which a container has its files.
    pub mount: String,
    pub items: Vec<Item>,
}

impl Secret {
    /// Collects the certificates and keys that `config` names, and rewrites their paths in
    /// `configuration` to the paths in a container.
    pub fn collect_and_relocate(
        name: &str,
        config: &Config,
        configuration: &mut Configuration,
    ) -> Self {
        let mount = format!("/etc/{name}-keys");
        let mut items = Vec::new();
        let mut add = |path: &mut String, inner: &str, source: &Path, kind: &str| {
            if Path::new(path).is_absolute() {
                return;
            }
            *path = format!("{mount}/{inner}");
            for (number, node) in config.internal().enumerate() {
                if inner == SIGNING_KEY && config.signers.iter().all(|signer| signer.loc != node) {
                    continue;
                }
                let file = config::file_name(node);
                items.push(Item {
                    key: if inner == AUTHORITY {
                        kind.to_owned()
                    } else {
                        format!("{number}.{kind}")
                    },
                    path: format!("{number}/{}", inner.replace("{name}", &file)),
                    source: config::of(source, &file),
                });
            }
        };
        if let (Some(table), Some(files)) = (&mut configuration.tls, &config.tls) {
            add(&mut table.authority, AUTHORITY, &files.authority, "authority");
            add(&mut table.certificate, CERTIFICATE, &files.certificate, "certificate");
            add(&mut table.key, TLS_KEY, &files.key, "tls-key");
        }
        if !config.signers.is_empty() {
            let keys = configuration.keys.get_or_insert_default();
            add(keys, SIGNING_KEY, &config.keys, "signing-key");
        }
        Self { name: format!("{name}-keys"), mount, items }
    }

    /// Returns the `kubectl` command that creates the secret from its files, or `None` if there are
    /// no files.
    pub fn kubectl_command(&self) -> Option<String> {
        let option = |Item { key, source, .. }: &Item| {
            shell_quote(&format!("--from-file={key}={}", source.display()))
        };
        let mut options: Vec<String> = self.items.iter().map(option).collect();
        // All pods share the authority's certificate.
        options.dedup();
        let command = format!("kubectl create secret generic {}", self.name);
        (!options.is_empty()).then(|| format!("{command} \\\n  {}", options.join(" \\\n  ")))
    }
}

/// Quotes `text` as one word for a POSIX shell, if necessary. For example, `a b` becomes `'a b'`.
pub fn shell_quote(text: &str) -> String {
    if text.chars().all(|c| c.is_ascii_alphanumeric() || "-_=./".contains(c)) {
        text.to_owned()
    } else {
        format!("'{}'", text.replace('\'', r"'\''"))
    }
}
