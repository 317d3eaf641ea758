//! The files of a package.

use std::path::Path;
use std::{fs, io};

/// The files of a package, as pairs of relative path and content.
#[derive(Clone)]
pub struct Files(pub Vec<(String, String)>);

impl Files {
    /// Writes the files to `folder`, skipping unchanged files so that cargo does not recompile
    /// them.
    pub fn write(&self, folder: &Path) -> io::Result<()> {
        for (path, text) in &self.0 {
            let path = folder.join(path);
            if !fs::read(&path).is_ok_and(|old| old == text.as_bytes()) {
                fs::create_dir_all(path.parent().expect("the file is in the folder"))?;
                fs::write(&path, text)?;
            }
        }
        Ok(())
    }

    /// The digest of the files whose paths begin with `prefix`.
    pub fn digest(&self, prefix: &str) -> u128 {
        let files = self.0.iter().filter(|(path, _)| path.starts_with(prefix));
        evc_base::digest(files.flat_map(|(path, text)| [path.as_str(), text]))
    }
}
