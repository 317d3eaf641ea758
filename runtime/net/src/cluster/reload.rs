//! Reloads the locations of a configuration and the certificates while nodes run.

use std::path::Path;
use std::sync::Arc;

use evc_runtime::Loc;
use tokio::sync::Notify;
use tokio::task::spawn_blocking;
use tracing::{info, warn};

use super::RunError;
use crate::config::Config;
use crate::directory::{Directory, Moves};
use crate::transport::certificates::Certificates;

/// A check that a reloaded configuration must pass.
pub(super) type Check = fn(&Config) -> Result<(), RunError>;

/// Reloads the certificates and the configuration `file` each time `hangup` is notified, on a
/// thread that may block.
pub(super) async fn reload_on_hangup(
    file: String,
    directory: Directory,
    certificates: Certificates,
    check: Check,
    has_tls: bool,
    hangup: Arc<Notify>,
) {
    loop {
        hangup.notified().await;
        let file = file.clone();
        let directory = directory.clone();
        let certificates = certificates.clone();
        let reload = move || {
            for error in certificates.reload() {
                warn!("the old certificates stay in use: {error}");
            }
            reload_config(&file, &directory, check, has_tls);
        };
        if let Err(error) = spawn_blocking(reload).await {
            warn!("the files are not read again because of a bug in this program: {error}");
        }
    }
}

/// Reads the configuration `file` again, and applies its locations to `directory` if it passes
/// `check`.
fn reload_config(file: &str, directory: &Directory, check: Check, has_tls: bool) {
    let config = Config::read(Path::new(file)).map_err(RunError::from);
    let config = config.and_then(|config| check(&config).map(|()| config));
    // New addresses get the TLS with which the nodes have started, whatever the file says now.
    let config = config.and_then(|config| {
        let checked = if has_tls {
            Ok(())
        } else {
            Config { tls: None, ..config.clone() }.check_protection()
        };
        Ok(checked.map(|()| config)?)
    });
    let config = match config {
        Ok(config) => config,
        Err(error) => return warn!("the addresses stay as they are: {error}"),
    };
    let retired: Vec<_> =
        config.retired.iter().filter(|loc| !directory.is_retired(**loc)).collect();
    let Moves { moved, unknown } = directory.change(&config);
    let moved: Vec<_> = moved.into_iter().map(Loc::name).collect();
    let moved = match moved[..] {
        [] => "no location has moved".to_owned(),
        _ => format!("new addresses of {}", moved.join(", ")),
    };
    info!("`{file}` is read again: {moved}; other changes need a restart");
    for loc in &unknown {
        info!("the location `{loc}` is added");
    }
    for loc in &retired {
        info!("the location `{loc}` is retired");
    }
}
