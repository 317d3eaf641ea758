//! Lowers documents on a separate thread, to find the diagnostics that only lowering reports. This
//! takes longer than the time between two keystrokes, and must not delay the editor.

use std::sync::Arc;
use std::thread;

use crossbeam_channel::{Receiver, Sender, unbounded};

use crate::address::Address;
use crate::documents::Checked;

/// The address of a document and its analysis.
pub type Look = (Address, Arc<Checked>);

/// The interface to the lowering thread.
pub struct Closer {
    /// Sends an analysis to the thread.
    pub ask: Sender<Look>,
    /// Receives an analysis back if lowering has found further diagnostics.
    pub found: Receiver<Look>,
}

impl Closer {
    /// Starts the lowering thread, which ends with the session.
    pub fn start() -> Self {
        let (ask, asked) = unbounded::<Look>();
        let (tell, found) = unbounded();
        thread::spawn(move || {
            // If no one else holds the analysis, the document has changed and the analysis is
            // outdated.
            let is_current = |checked: &Arc<Checked>| Arc::strong_count(checked) > 1;
            let more = asked
                .iter()
                .filter(|(_, checked)| is_current(checked) && checked.add_lowering_diagnostics());
            // Sending fails when the session has ended.
            let _ = more.map(|look| tell.send(look)).find(Result::is_err);
        });
        Self { ask, found }
    }
}
