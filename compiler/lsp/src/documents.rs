//! The documents that are open in the editor, and their analyses.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, OnceLock};

use evc_base::{Diagnostic, FileId};
use evc_driver::{Analysis, LoadError, Loader};

use crate::address::{self, Address};
use crate::names::Names;
use crate::storage::{self, Stamp, Storage};

/// The analysis of a document and of all files that it includes.
pub struct Checked {
    /// The source files, trees and types.
    pub analysis: Analysis,
    /// Whether the document is a file of the library. Such files may contain declarations that are
    /// errors elsewhere, so they get no diagnostics.
    is_library: bool,
    /// All diagnostics of `evc check`, once they have been computed.
    all: OnceLock<Vec<Diagnostic>>,
    /// The files that the analysis depends on, including missing files, with their stamps.
    asked: BTreeMap<Address, Option<Stamp>>,
    names: OnceLock<Names>,
}

impl Checked {
    /// Returns the file ID of the document itself.
    pub fn file(&self) -> FileId {
        self.analysis.file
    }

    /// If the document is a proof, returns the specification that it is about.
    pub fn specification(&self) -> Option<FileId> {
        let name = &self.analysis.sources.source(self.file()).name;
        name.strip_suffix(".proof").and(self.analysis.included.first().copied())
    }

    /// Returns the source text of the document.
    pub fn text(&self) -> &str {
        &self.analysis.sources.source(self.file()).text
    }

    /// Returns the errors and warnings found so far, in source order. These are the front end's
    /// diagnostics at first, and all diagnostics of `evc check` after
    /// [`add_lowering_diagnostics`](Self::add_lowering_diagnostics).
    pub fn diagnostics(&self) -> &[Diagnostic] {
        match self.all.get() {
            _ if self.is_library => &[],
            Some(all) => all,
            None => &self.analysis.diagnostics,
        }
    }

    /// Computes the diagnostics of lowering, which takes longer than all earlier phases. Returns
    /// whether it found further diagnostics.
    pub fn add_lowering_diagnostics(&self) -> bool {
        let all = self.all.get_or_init(|| evc_driver::check(&self.analysis));
        !self.is_library && *all != self.analysis.diagnostics
    }

    /// Returns the index of the names in the analysis and what they refer to. It is built on first
    /// use.
    pub fn names(&self) -> &Names {
        self.names.get_or_init(|| Names::from_analysis(&self.analysis))
    }
}

/// A document that is open in the editor.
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

/// Which diagnostics of a document the editor shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Shown {
    /// Only the diagnostics of an earlier version.
    Nothing,
    /// The diagnostics of the front end.
    Most,
    /// All diagnostics, including those of lowering.
    All,
}

/// The documents that are open in the editor.
pub struct Documents {
    /// The storage from which all other source files are read.
    pub storage: Box<dyn Storage>,
    open: BTreeMap<Address, Document>,
    /// The document that was changed last.
    changed: Option<Address>,
}

/// Loads source files from the editor, or from disk if they are not open, and records which files
/// were requested.
struct Asking<'d> {
    documents: &'d Documents,
    asked: RefCell<BTreeMap<Address, Option<Stamp>>>,
}

impl Loader for Asking<'_> {
    fn load(&self, uri: &str) -> Result<String, LoadError> {
        // The stamp is taken before reading, so that a change in the meantime is noticed.
        self.asked
            .borrow_mut()
            .insert(Address::from_uri(uri), storage::stamp_of_uri(&*self.documents.storage, uri));
        self.documents.load(uri)
    }
}

/// The content of an open document comes from the editor, not from disk.
impl Loader for Documents {
    fn load(&self, uri: &str) -> Result<String, LoadError> {
        if let Some(document) = self.open.get(&Address::from_uri(uri)) {
            return Ok(document.text.clone());
        }
        match address::uri_to_path(uri) {
            Some(path) => self.storage.load(&path),
            None => Err(LoadError::Io {
                path: uri.to_owned(),
                source: std::io::ErrorKind::NotFound.into(),
            }),
        }
    }
}

impl Documents {
    /// Creates an empty set of open documents.
    pub fn new(storage: Box<dyn Storage>) -> Self {
        Self { storage, open: BTreeMap::new(), changed: None }
    }

    /// Opens the document `uri`, replacing it if it is already open.
    pub fn open(&mut self, uri: &str, version: i32, text: String) {
        let address = Address::from_uri(uri);
        let uri = uri.to_owned();
        let document = Document { uri, version, text, checked: None, shown: Shown::Nothing };
        self.open.insert(address.clone(), document);
        self.invalidate(&address);
        self.changed = Some(address);
    }

    /// Applies `edit` to the document `uri` and sets its `version`. Returns whether the document
    /// was open.
    pub fn change(&mut self, uri: &str, version: i32, edit: impl FnOnce(&mut String)) -> bool {
        let address = Address::from_uri(uri);
        let Some(document) = self.open.get_mut(&address) else { return false };
        document.version = version;
        edit(&mut document.text);
        self.invalidate(&address);
        self.changed = Some(address);
        true
    }

    /// Closes the document `uri`. Returns whether it was open.
    pub fn close(&mut self, uri: &str) -> bool {
        let address = Address::from_uri(uri);
        let was_open = self.open.remove(&address).is_some();
        self.invalidate(&address);
        was_open
    }

    /// Discards the analyses of the changed document `address` and of the documents that depend on
    /// it.
    pub fn invalidate(&mut self, address: &Address) {
        for (other, document) in &mut self.open {
            let depends = |checked: &Arc<Checked>| checked.asked.contains_key(address);
            if other == address || document.checked.as_ref().is_some_and(depends) {
                document.checked = None;
                document.shown = Shown::Nothing;
            }
        }
    }

    /// Checks the files on disk on which open documents depend, and discards the analyses that
    /// depend on changed files.
    pub fn poll_files_on_disk(&mut self) {
        let known = self.open.values().filter_map(|document| document.checked.as_ref());
        let asked = known.flat_map(|checked| &checked.asked);
        let on_disk = asked.filter(|(address, _)| !self.open.contains_key(address));
        let changed = on_disk.filter(|(address, stamp)| {
            storage::stamp_of_uri(&*self.storage, address.as_str()) != **stamp
        });
        let changed: BTreeSet<Address> = changed.map(|(address, _)| address.clone()).collect();
        for address in &changed {
            self.invalidate(address);
        }
    }

    /// Picks the next document whose diagnostics need an update, and advances its `Shown` state by
    /// one step. Returns its address, its version and what the editor showed before, or `None` if
    /// all documents are up to date. Documents with the fewest diagnostics shown come first, and
    /// among these the most recently changed.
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

    /// Returns the version of the open document `address`, if `known` is still its current
    /// analysis.
    pub fn version_if_current(&self, address: &Address, known: &Arc<Checked>) -> Option<i32> {
        let document = self.open.get(address)?;
        let is_same = |current: &Arc<Checked>| Arc::ptr_eq(current, known);
        document.checked.as_ref().is_some_and(is_same).then_some(document.version)
    }

    /// Returns the lowest `Shown` state among the open documents, or `Shown::All` if none is open.
    pub fn least_shown(&self) -> Shown {
        self.open.values().map(|document| document.shown).min().unwrap_or(Shown::All)
    }

    /// Returns the content of the document `address`, which need not be open, or `None` if it
    /// cannot be loaded.
    pub fn text(&self, address: &Address) -> Option<String> {
        self.load(address.as_str()).ok()
    }

    /// Returns the addresses of the open documents.
    pub fn addresses(&self) -> impl Iterator<Item = &Address> {
        self.open.keys()
    }

    /// Returns the URI of the open document `address` as the editor writes it.
    pub fn editor_uri(&self, address: &Address) -> Option<&str> {
        self.open.get(address).map(|document| document.uri.as_str())
    }

    /// Returns the analysis of the document `address`, which need not be open. The analysis of an
    /// open document is cached.
    ///
    /// # Errors
    /// If it cannot be loaded.
    pub fn get_or_analyse(&mut self, address: &Address) -> Result<Arc<Checked>, LoadError> {
        let known = self.open.get(address).and_then(|document| document.checked.clone());
        if let Some(known) = known {
            return Ok(known);
        }
        let checked = Arc::new(self.analyse(address)?);
        if let Some(document) = self.open.get_mut(address) {
            document.checked = Some(checked.clone());
        }
        Ok(checked)
    }

    /// Parses and type-checks the document `address` and everything that it includes.
    fn analyse(&self, address: &Address) -> Result<Checked, LoadError> {
        let loader = Asking { documents: self, asked: RefCell::default() };
        let analysis = evc_driver::analyse_text(&loader, address.as_str())?;
        let is_library = storage::is_library_source(&analysis.sources.source(analysis.file).text);
        let asked = loader.asked.into_inner();
        Ok(Checked { analysis, is_library, all: OnceLock::new(), asked, names: OnceLock::new() })
    }
}

/// A view of the documents in which some contents are replaced, to check the result of a change.
pub struct Changed<'d> {
    /// The current documents.
    pub documents: &'d Documents,
    /// The replacement contents, by address.
    pub texts: &'d BTreeMap<Address, String>,
}

impl Loader for Changed<'_> {
    fn load(&self, uri: &str) -> Result<String, LoadError> {
        match self.texts.get(&Address::from_uri(uri)) {
            Some(text) => Ok(text.clone()),
            None => self.documents.load(uri),
        }
    }
}
