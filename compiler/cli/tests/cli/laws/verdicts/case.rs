//! One random protocol with its files and its command line.

use std::fs;
use std::path::{Path, PathBuf};

use super::input::Input;

/// The options of each search, unless it has its own. With these limits each protocol takes little
/// time. The final random runs would hide mistakes of the search.
const USUAL: [[&str; 2]; 4] =
    [["--max-states", "1000"], ["--memory", "16"], ["--local", "300"], ["--runs", "0"]];

/// A result, or the text of a difference.
pub type Compared<T = ()> = Result<T, String>;

/// A protocol and its files.
pub struct Case {
    pub folder: PathBuf,
    pub input: Input,
    pub seed: u64,
}

impl Case {
    /// The case of an input, whose files would be in a folder.
    pub fn new(input: Input, seed: u64, folder: &Path) -> Self {
        Self { folder: folder.to_owned(), input, seed }
    }

    /// Writes the files.
    pub fn written(self) -> Self {
        fs::create_dir_all(&self.folder).expect("the folder for temporary files can be written");
        let write = |name, text| fs::write(self.path(name), text).expect("the folder is there");
        let Input { protocol, old, part, old_part } = &self.input;
        write("f.evml", &protocol.specification);
        write("f.toml", &protocol.configuration);
        for text in protocol.refined.iter() {
            write("g.evml", text);
        }
        for (name, text) in protocol.proofs.iter() {
            write(name, text);
        }
        for text in old.iter() {
            write("old.evml", text);
        }
        for text in part.iter() {
            write("part.evml", text);
        }
        for text in old_part.iter() {
            write("old_part.evml", text);
        }
        self
    }

    /// The case of a related input, with its files in a folder of this name below this one.
    pub fn variant(&self, input: Input, name: &str) -> Self {
        Self::new(input, self.seed, &self.folder.join(name)).written()
    }

    /// The path of one of the files.
    pub fn path(&self, name: &str) -> String {
        self.folder.join(name).to_string_lossy().into_owned()
    }

    /// The words after `evc verify`, with further options.
    pub fn words(&self, more: &[&str]) -> Vec<String> {
        let mut words = vec![self.path("f.evml"), "--config".to_owned(), self.path("f.toml")];
        if self.input.old.is_some() {
            words.extend(["--from".to_owned(), self.path("old.evml")]);
        }
        words.extend(self.input.protocol.options.iter().cloned());
        words.extend(more.iter().map(ToString::to_string));
        for [name, value] in USUAL {
            let has = |name| words.iter().any(|word| word == name);
            let is_refused =
                name == "--local" && has("--plain") || name == "--max-states" && has("mixed");
            if !has(name) && !is_refused {
                words.extend([name, value].map(str::to_owned));
            }
        }
        words
    }

    /// The command that verifies the protocol, for a shell.
    pub fn command(&self, more: &[&str]) -> String {
        let quoted = |word: String| if word.contains(' ') { format!("'{word}'") } else { word };
        let words: Vec<_> = self.words(more).into_iter().map(quoted).collect();
        format!("evc verify {}", words.join(" "))
    }
}
