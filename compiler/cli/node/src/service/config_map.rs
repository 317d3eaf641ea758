//! The limits of Kubernetes for the size of a ConfigMap.

/// The maximum total size of the files in a ConfigMap.
const TEXT_BYTES_MAX: usize = 1 << 20;

/// The maximum size of the annotations of an object. `kubectl apply` stores a copy of the object
/// there, as JSON.
const ANNOTATION_BYTES_MAX: usize = 256 << 10;

/// An upper bound on the JSON overhead in the copy that `kubectl apply` stores. It counts once for
/// the object and once for each file.
const OVERHEAD_BYTES: usize = 256;

/// How the size of a ConfigMap compares with the limits of Kubernetes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Size {
    /// Every command accepts the ConfigMap.
    Small,
    /// `kubectl apply` accepts the ConfigMap only with `--server-side`.
    Large,
    /// Kubernetes rejects the ConfigMap.
    TooLarge,
}

impl Size {
    /// Classifies the size of a ConfigMap that contains the files `texts`.
    pub fn of_config_map(texts: &[&str]) -> Self {
        // Go's JSON encoder also escapes the characters that are special in HTML.
        let copied = |text: &&str| {
            let escapes = text.matches(['<', '>', '&']).count();
            super::yaml::quoted_scalar(text).len() + 5 * escapes + OVERHEAD_BYTES
        };
        if texts.iter().map(|text| text.len()).sum::<usize>() > TEXT_BYTES_MAX {
            Self::TooLarge
        } else if OVERHEAD_BYTES + texts.iter().map(copied).sum::<usize>() > ANNOTATION_BYTES_MAX {
            Self::Large
        } else {
            Self::Small
        }
    }
}
