//! The texts that are open in the editor, and their analyses.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, OnceLock};

use evc_base::{Diagnostic, FileId};
use evc_driver::{Analysis, LoadError, Loader};

use crate::address::{self, Address};
use crate::names::Names;
use crate::storage::{self, Stamp, Storage};

/// The analysis of a text and of all that it includes.
pub struct Checked {
    /// The texts, trees and types.
    pub analysis: Analysis,
    /// Whether it is a text of the library. These may contain declarations that are errors
    /// elsewhere, so they have no diagnostics.
    is_library: bool,
    /// All diagnostics of `evc check`, once they have been computed.
    all: OnceLock<Vec<Diagnostic>>,
    /// The texts that it depends on, including missing ones, with the stamps of their files.
    asked: BTreeMap<Address, Option<Stamp>>,
    names: OnceLock<Names>,
}

impl Checked {
    /// The id of the text itself.
    pub fn file(&self) -> FileId {
        self.analysis.file
    }

    /// The specification that the text is about, if the text is a proof.
    pub fn specification(&self) -> Option<FileId> {
        let name = &self.analysis.sources.source(self.file()).name;
        name.strip_suffix(".proof").and(self.analysis.included.first().copied())
    }

    /// The text.
    pub fn text(&self) -> &str {
        &self.analysis.sources.source(self.file()).text
    }

    /// The errors and warnings found so far, in the order of their places: those of the front end,
    /// and after [`complete`](Self::complete) all of `evc check`.
    pub fn diagnostics(&self) -> &[Diagnostic] {
        match self.all.get() {
            _ if self.is_library => &[],
            Some(all) => all,
            None => &self.analysis.diagnostics,
        }
    }

    /// Computes the diagnostics of lowering, which takes longer than all earlier phases. Returns
    /// whether there are any.
    pub fn complete(&self) -> bool {
        let all = self.all.get_or_init(|| evc_driver::check(&self.analysis));
        !self.is_library && *all != self.analysis.diagnostics
    }

    /// Its names and what they refer to.
    pub fn names(&self) -> &Names {
        self.names.get_or_init(|| Names::read(&self.analysis))
    }
}

/// A text that is open in the editor.
struct Document {
    /// Its URI as the editor writes it.
    uri: String,
    /// The editor's version number.
    version: i32,
    text: String,
    /// The analysis of this version, once it has been requested.
    checked: Option<Arc<Checked>>,
    /// Which diagnostics of this version the editor shows.
    shown: Shown,
}

/// Which diagnostics of a text the editor shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Shown {
    /// Only those of an earlier version.
    Nothing,
    /// Those of the front end.
    Most,
    /// All of them.
    All,
}

/// The open texts.
pub struct Documents {
    /// The files of all other texts.
    pub storage: Box<dyn Storage>,
    open: BTreeMap<Address, Document>,
    /// The text that was changed last.
    changed: Option<Address>,
}

/// Loads texts from the editor, or from disk if they are not open, and records which were
/// requested.
struct Asking<'d> {
    documents: &'d Documents,
    asked: RefCell<BTreeMap<Address, Option<Stamp>>>,
}

impl Loader for Asking<'_> {
    fn load(&self, uri: &str) -> Result<String, LoadError> {
        // The stamp is taken before reading, so that a change in the meantime is noticed.
        self.asked
            .borrow_mut()
            .insert(Address::of(uri), storage::stamp(&*self.documents.storage, uri));
        self.documents.load(uri)
    }
}

/// The content of an open text is that in the editor, not that on disk.
impl Loader for Documents {
    fn load(&self, uri: &str) -> Result<String, LoadError> {
        if let Some(document) = self.open.get(&Address::of(uri)) {
            return Ok(document.text.clone());
        }
        match address::path(uri) {
            Some(path) => self.storage.load(&path),
            None => Err(LoadError::Io {
                path: uri.to_owned(),
                source: std::io::ErrorKind::NotFound.into(),
            }),
        }
    }
}

impl Documents {
    /// No open texts.
    pub fn new(storage: Box<dyn Storage>) -> Self {
        Self { storage, open: BTreeMap::new(), changed: None }
    }

    /// Opens a text, and replaces it if it is already open.
    pub fn open(&mut self, uri: &str, version: i32, text: String) {
        let address = Address::of(uri);
        let uri = uri.to_owned();
        let document = Document { uri, version, text, checked: None, shown: Shown::Nothing };
        self.open.insert(address.clone(), document);
        self.touch(&address);
        self.changed = Some(address);
    }

    /// Changes a text. Returns whether it was open.
    pub fn change(&mut self, uri: &str, version: i32, edit: impl FnOnce(&mut String)) -> bool {
        let address = Address::of(uri);
        let Some(document) = self.open.get_mut(&address) else { return false };
        document.version = version;
        edit(&mut document.text);
        self.touch(&address);
        self.changed = Some(address);
        true
    }

    /// Closes a text. Returns whether it was open.
    pub fn close(&mut self, uri: &str) -> bool {
        let address = Address::of(uri);
        let was_open = self.open.remove(&address).is_some();
        self.touch(&address);
        was_open
    }

    /// Discards the analyses of a changed text and of those that depend on it.
    pub fn touch(&mut self, address: &Address) {
        for (other, document) in &mut self.open {
            let depends = |checked: &Arc<Checked>| checked.asked.contains_key(address);
            if other == address || document.checked.as_ref().is_some_and(depends) {
                document.checked = None;
                document.shown = Shown::Nothing;
            }
        }
    }

    /// Checks the files on which open texts depend, and discards the analyses that depend on
    /// changed ones.
    pub fn look_at_files(&mut self) {
        let known = self.open.values().filter_map(|document| document.checked.as_ref());
        let asked = known.flat_map(|checked| &checked.asked);
        let on_disk = asked.filter(|(address, _)| !self.open.contains_key(address));
        let changed = on_disk
            .filter(|(address, stamp)| storage::stamp(&*self.storage, address.as_str()) != **stamp);
        let changed: BTreeSet<Address> = changed.map(|(address, _)| address.clone()).collect();
        changed.iter().for_each(|address| self.touch(address));
    }

    /// The next text whose diagnostics have to be updated, with its version and what the editor
    /// shows now; `None` if everything is shown. Texts that show the least come first, and of these
    /// the one that was changed last. The text is then marked as updated by one step.
    pub fn next_to_show(&mut self) -> Option<(Address, i32, Shown)> {
        let changed = self.changed.as_ref();
        let urgent =
            |address: &Address, document: &Document| (document.shown, Some(address) != changed);
        let first =
            self.open.iter_mut().min_by_key(|(address, document)| urgent(address, document));
        let (address, document) = first?;
        let before = document.shown;
        document.shown = match before {
            Shown::Nothing => Shown::Most,
            Shown::Most => Shown::All,
            Shown::All => return None,
        };
        Some((address.clone(), document.version, before))
    }

    /// The version of an open text, if `known` is still its current analysis.
    pub fn version(&self, address: &Address, known: &Arc<Checked>) -> Option<i32> {
        let document = self.open.get(address)?;
        let is_same = |current: &Arc<Checked>| Arc::ptr_eq(current, known);
        document.checked.as_ref().is_some_and(is_same).then_some(document.version)
    }

    /// The state of the text for which the editor shows the least.
    pub fn shown(&self) -> Shown {
        self.open.values().map(|document| document.shown).min().unwrap_or(Shown::All)
    }

    /// The content of a text, which need not be open; `None` if it cannot be loaded.
    pub fn text(&self, address: &Address) -> Option<String> {
        self.load(address.as_str()).ok()
    }

    /// The open texts.
    pub fn addresses(&self) -> impl Iterator<Item = &Address> {
        self.open.keys()
    }

    /// The URI of an open text as the editor writes it.
    pub fn uri(&self, address: &Address) -> Option<&str> {
        self.open.get(address).map(|document| document.uri.as_str())
    }

    /// The analysis of a text, which need not be open.
    ///
    /// # Errors
    /// If it cannot be loaded.
    pub fn checked(&mut self, address: &Address) -> Result<Arc<Checked>, LoadError> {
        let known = self.open.get(address).and_then(|document| document.checked.clone());
        if let Some(known) = known {
            return Ok(known);
        }
        let checked = Arc::new(self.check(address)?);
        if let Some(document) = self.open.get_mut(address) {
            document.checked = Some(checked.clone());
        }
        Ok(checked)
    }

    /// Analyses a text and everything that it includes, up to its types.
    fn check(&self, address: &Address) -> Result<Checked, LoadError> {
        let loader = Asking { documents: self, asked: RefCell::default() };
        let analysis = evc_driver::analyse_text(&loader, address.as_str())?;
        let is_library = storage::is_library(&analysis.sources.source(analysis.file).text);
        let asked = loader.asked.into_inner();
        Ok(Checked { analysis, is_library, all: OnceLock::new(), asked, names: OnceLock::new() })
    }
}

/// The open texts with some of them replaced, to check the result of a change.
pub struct Changed<'d> {
    /// The current texts.
    pub documents: &'d Documents,
    /// The replacements.
    pub texts: &'d BTreeMap<Address, String>,
}

impl Loader for Changed<'_> {
    fn load(&self, uri: &str) -> Result<String, LoadError> {
        match self.texts.get(&Address::of(uri)) {
            Some(text) => Ok(text.clone()),
            None => self.documents.load(uri),
        }
    }
}
