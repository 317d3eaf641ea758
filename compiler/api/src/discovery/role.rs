//! Distinguishes configurations from the other TOML files in their directory.

use evc_base::FileId;
use evc_config::SECTIONS;
use evc_config::fields::File;

/// How `evc verify` classifies a TOML file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Role {
    /// It has a section `[verify]`.
    Verified,
    /// The file is a configuration with a syntax error or an unknown table. The error may hide a
    /// `[verify]` section, so the file must be loaded and the error reported.
    Damaged,
    /// It is a configuration without `[verify]`.
    Unverified,
    /// It has a syntax error, and nothing in it suggests a configuration.
    Malformed,
    /// It has another purpose, as a network file or `Cargo.toml` does.
    Other,
}

impl Role {
    /// Classifies a TOML file by its contents, `text`.
    pub(crate) fn classify(text: &str) -> Self {
        let Ok(file) = File::parse(FileId(0), text, "") else {
            let is_configuration = text.contains("locations") || text.contains("verify");
            return if is_configuration { Self::Damaged } else { Self::Malformed };
        };
        let table = file.root_table();
        if table.get("verify").is_some() {
            Self::Verified
        } else if table.get("locations").is_none() {
            Self::Other
        } else if table.fields.iter().all(|field| SECTIONS.contains(&field.key)) {
            Self::Unverified
        } else {
            Self::Damaged
        }
    }

    /// Whether the file is a configuration.
    pub(crate) fn is_configuration(self) -> bool {
        matches!(self, Self::Verified | Self::Damaged | Self::Unverified)
    }

    /// Whether the file has a section `[verify]`, or may be meant to have one.
    pub(crate) fn may_be_verified(self) -> bool {
        matches!(self, Self::Verified | Self::Damaged)
    }
}
