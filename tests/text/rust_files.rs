//! A text means the same in a file and as the tokens of `event_class!`.

use std::path::Path;

use evc_driver::render::{Format, render};
use evc_driver::{Analysis, Disk, LoadError, Loader};
use evc_random::{Spelling, macro_call, renamed, specification_in};
use evc_runtime::rng::Rng;
use evc_tests::{read, root};

/// The disk, with a package in one folder that has a text both as `same.evml` and in `same.rs`.
struct Package<'p> {
    folder: &'p Path,
    text: &'p str,
}

impl Loader for Package<'_> {
    fn load(&self, path: &str) -> Result<String, LoadError> {
        match Path::new(path).strip_prefix(self.folder).ok().and_then(Path::to_str) {
            Some("Cargo.toml") => Ok("[package]".to_owned()),
            Some("same.evml") => Ok(self.text.to_owned()),
            Some("src/same.rs") => Ok(macro_call(self.text)),
            _ => Disk.load(path),
        }
    }
}

impl Package<'_> {
    fn analyse(&self, file: &str) -> Analysis {
        let path = self.folder.join(file).display().to_string();
        let analysis = evc_driver::analyse(self, &path).expect("the text is there");
        let found = render(&analysis.sources, &analysis.diagnostics, Format::Human, false);
        assert!(analysis.has_no_errors(), "{found}");
        analysis
    }

    /// Asserts that both files have the same types and the same IR.
    fn assert_same_meaning(&self) {
        let meaning = |analysis: Analysis| {
            let ir = evc_driver::lower(&analysis).ok().map(|system| evc_driver::dump::ir(&system));
            (evc_driver::dump::types(&analysis), ir.map(|ir| ir.replace("same.rs", "same.evml")))
        };
        let of_macro = meaning(self.analyse("src/same.rs"));
        assert!(of_macro == meaning(self.analyse("same.evml")), "{}", self.text);
    }
}

fn assert_same_for_seeds(seeds: std::ops::Range<u64>) {
    let folder = &root().canonicalize().expect("the repository is there");
    evc_runtime::stack::ample(|| {
        for seed in seeds {
            let spelling = if seed % 2 == 0 { Spelling::Short } else { Spelling::Long };
            let rng = &mut Rng::new(seed);
            let text = specification_in(spelling, rng);
            let text = &if seed % 3 == 1 { renamed(&text, rng) } else { text };
            Package { folder, text }.assert_same_meaning();
        }
    });
}

#[test]
fn random_specifications_mean_the_same_in_rust() {
    assert_same_for_seeds(0..2);
}

#[test]
#[ignore = "slow"]
fn more_random_specifications_mean_the_same_in_rust() {
    assert_same_for_seeds(2..14);
}

#[test]
#[ignore = "long"]
fn many_random_specifications_and_all_examples_mean_the_same_in_rust() {
    assert_same_for_seeds(14..300);
    for file in crate::specs::specifications() {
        let file = file.canonicalize().expect("the file is there");
        let package = Package { folder: file.parent().expect("it has one"), text: &read(&file) };
        evc_runtime::stack::ample(|| package.assert_same_meaning());
    }
}
