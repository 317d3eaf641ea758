//! Specifications as lowering leaves them, before the first pass.

use std::path::{Path, PathBuf};

use evc_base::codes;
use evc_driver::{Analysis, Disk, Memory};
use evc_ir::{System, simplify};
use evc_lower::Passes;
use evc_tests::{read, root};

use evc_fixtures::corpus::{PROGRAM, cases};

/// A specification for the passes.
pub struct Subject {
    /// Its name in messages.
    pub name: String,
    pub analysis: Analysis,
    /// Its system before the first pass.
    pub lowered: System,
}

impl Subject {
    /// Lowers a specification; `None` if it cannot run, for example because it is only included.
    fn new(name: String, analysis: Analysis) -> Option<Self> {
        assert!(analysis.has_no_errors(), "{name}: {:#?}", analysis.diagnostics);
        evc_driver::check_runnable(&analysis).ok()?;
        let passes = Passes { simplify: simplify::Passes::NONE, ..Passes::ALL };
        match evc_lower::lower_with(&analysis.hir, PROGRAM, &passes) {
            Ok(lowered) => Some(Self { name, analysis, lowered }),
            Err(found) if found.iter().all(|finding| finding.code == codes::NOT_YET) => None,
            Err(found) => panic!("{name}: {found:#?}"),
        }
    }

    /// The specification of some texts, each with its path. Its own is [`PROGRAM`].
    pub fn of_texts(name: String, texts: &[(String, String)]) -> Option<Self> {
        let mut memory = Memory::default();
        for (path, text) in texts {
            memory.insert(path, text);
        }
        Self::new(name, evc_driver::analyse(&memory, PROGRAM).expect("its text is there"))
    }

    /// The specifications below a folder of the repository.
    pub fn files(folder: &str) -> impl Iterator<Item = Self> {
        files(&root().join(folder), "evml").into_iter().filter_map(|path| {
            let name = path.strip_prefix(root()).expect("it is in the repository").display();
            let path = path.to_str().expect("the repository's paths are text");
            Self::new(name.to_string(), evc_driver::analyse(&Disk, path).expect("it can be read"))
        })
    }

    /// The programs of a folder of the corpus of the language.
    pub fn cases(folder: &str) -> impl Iterator<Item = Self> {
        let files = files(&root().join("tests/language").join(folder), "txt").into_iter();
        let all = files.flat_map(|path| cases(&read(&path)).1);
        all.filter_map(|case| Self::of_texts(case.name, &case.texts))
    }
}

/// The files with an extension below a folder, in order, except those of builds.
fn files(folder: &Path, extension: &str) -> Vec<PathBuf> {
    let mut found = Vec::new();
    for entry in std::fs::read_dir(folder).expect("the folder is there") {
        let path = entry.expect("it can be listed").path();
        if path.is_dir() && !path.ends_with("target") {
            found.extend(files(&path, extension));
        } else if path.extension().is_some_and(|ending| ending == extension) {
            found.push(path);
        }
    }
    found.sort();
    found
}
