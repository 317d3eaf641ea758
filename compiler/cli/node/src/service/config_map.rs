//! The limits of Kubernetes for the size of a ConfigMap.

/// The greatest number of bytes in the texts of a ConfigMap.
const TEXT_BYTES_MAX: usize = 1 << 20;

/// The greatest number of bytes in the annotations of an object. `kubectl apply` stores a copy of
/// the object there, as JSON.
const ANNOTATION_BYTES_MAX: usize = 256 << 10;

/// The number of bytes in that copy besides the texts, at most: for the object, and for each text.
const OVERHEAD_BYTES: usize = 256;

/// The size of a ConfigMap.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Size {
    /// Every command accepts it.
    Small,
    /// `kubectl apply` accepts it only with `--server-side`.
    Large,
    /// Kubernetes refuses it.
    TooLarge,
}

impl Size {
    /// The size of the ConfigMap with some texts.
    pub fn of(texts: &[&str]) -> Self {
        // The JSON of Go also escapes the characters that are special in HTML.
        let copied = |text: &&str| {
            let escapes = text.matches(['<', '>', '&']).count();
            super::yaml::quoted(text).len() + 5 * escapes + OVERHEAD_BYTES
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
