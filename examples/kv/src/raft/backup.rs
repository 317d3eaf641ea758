//! The check of a backup, without a cluster.

use std::path::Path;

use evc_log::{Backup, Failure, check_backup};
use kv_core::member::table::Table;
use kv_core::member::time::REPORTS_VERSION;

/// Decodes the backup at `path`, and returns a summary of its content.
///
/// # Errors
/// If this program could not restore the backup.
pub fn check(path: &Path) -> Result<String, Failure> {
    let Backup { index, command_version, state, .. } = check_backup(path, Table::read)?;
    if command_version > REPORTS_VERSION {
        return Err(Failure::Outdated { own: REPORTS_VERSION, agreed: command_version });
    }
    Ok(format!(
        "`{}` is intact\nkeys:{}\nbytes:{}\napplied:{index}\ncommand_version:{command_version}\n",
        path.display(),
        state.key_count(),
        state.bytes
    ))
}
