//! The versions of `bank.evml`, and their programs.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};

use crate::command::{end_of, evc};

/// A version of the specification.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Version {
    Old,
    /// The same with other comments, and its declarations in another order.
    Tidied,
    /// One with every change that the rules accept.
    New,
    /// The old one, with what it needs to take over from the new one.
    Back,
    /// One whose parts have other types and names, without `carry`.
    Retyped,
    /// One without the timer's message, a constructor, and the argument of the sub-processes.
    Reduced,
    /// One in which two messages have other bodies.
    Bodies,
}

/// A text in which each of some passages is replaced. They must occur.
pub fn edited(text: &str, edits: &[(&str, &str)]) -> String {
    edits.iter().fold(text.to_owned(), |text, (old, new)| {
        assert!(text.contains(old), "`{old}` is not in:\n{text}");
        text.replace(old, new)
    })
}

const NEW: &[(&str, &str)] = &[
    ("Small of Int | Large", "Tiny of Unit | Small of Int | Large"),
    (
        "input deposit",
        "input upgraded, ``evc upgraded`` : Unit\ninput switch : Unit\ninternal audit : Int\n\
         input deposit",
    ),
    ("internal gossip : Int\n", ""),
    ("input freeze : Unit\n", ""),
    ("output helped", "output written : Int * Int * Int\noutput helped"),
    ("class Frozen = State (\\slf. false, \\slf. \\(). \\frozen. true, freeze'base) ;;", PARTS),
    ("class Sum = State (\\slf. 0, \\slf. \\n. \\sum. sum + n, deposit'base) ;;", SUM),
    ("class Last", "class Latest"),
    ("ins outs last sum =", "outs ins last (sum, since) writes ="),
    ("last, sum)}", "last, sum); written'send user (0, since, writes)}"),
    ("case size of", "case size of Tiny () => 0 of"),
    (
        "Count (deposit'base), Count (withdraw'base), Last, Sum)",
        "Count (withdraw'base), Count (deposit'base), Latest, Sum, Writes)",
    ),
    (
        "(\\slf. \\n. \\frozen. if frozen then {noted'send user 0} else {}) o (withdraw'base, Frozen)",
        "((\\slf. \\(). \\writes. {written'send user (1, 0, writes)}) o (upgraded'base, Writes))\n  \
         || ((\\slf. \\(). {noted'send user 9}) o switch'base)",
    ),
    ("gossip'send to 1", "audit'send to 3"),
    ("gossip'base", "audit'base"),
];

const PARTS: &str = "class Writes =\n  \
    State (\\slf. if slf = user then 0 else 100, \\slf. \\n. \\count. count + 1, deposit'base) ;;\n\
    carry Latest from Last ;;";

const SUM: &str = "class Sum =\n  \
    State (\\slf. (0, 0), \\slf. \\n. \\(sum, since). (sum + n, since + n), deposit'base) ;;\n\
    carry Sum from Sum by \\slf. \\sum. (sum, 0) ;;";

const BACK: &str = "carry Last from Latest ;;\n\
    carry Sum from Sum by \\slf. \\(old : Int * Int). fst old ;;\n\nmain";

impl Version {
    /// Its text.
    pub fn text(self) -> String {
        let edits: &[(&str, &str)] = match self {
            Self::Old => &[],
            Self::Tidied => &[
                ("input deposit : Int\n", ""),
                (
                    "output noted : Int\n",
                    "output noted : Int\n(** Money. *)\ninput deposit : Int\n",
                ),
                ("class Count X = State (", "(* Counts. *)\nclass Count X =\n  State(  "),
                (
                    "\nmain",
                    "\nlet unused = 1 ;;\ninvariant sane on sum in Sum == sum >= 0 ;;\nmain",
                ),
            ],
            Self::New => NEW,
            Self::Back => &[("\nmain", BACK)],
            Self::Retyped => &[
                ("Last", "Latest"),
                ("\\slf. 0, \\slf. \\n. \\sum. sum + n", "\\slf. [], \\slf. \\n. \\sum. n . sum"),
                ("last, sum)}", "last, 0)}"),
            ],
            Self::Reduced => &[
                ("wake", "rise"),
                (" | Large of Int", ""),
                (" of Large n => n", ""),
                ("if n < 10 then Small n else Large n", "Small n"),
                (
                    "open'base >>= Account",
                    "(((\\slf. \\id. {(id, id + 1)}) o open'base) >>= Account)",
                ),
                ("class Account id", "class Account (id, limit)"),
                ("asked = id", "asked = id or asked = limit"),
                (
                    "class Frozen = State (\\slf. false, \\slf. \\(). \\frozen. true, freeze'base) ;;",
                    "",
                ),
                ("\\frozen. if frozen then {noted'send user 0} else {}", "{}"),
                ("(withdraw'base, Frozen)", "withdraw'base"),
            ],
            Self::Bodies => &[
                ("wake : Unit", "wake : Bool"),
                (
                    "wind slf () = {wake''send 50 slf ()}",
                    "wind slf flag = {wake''send 50 slf true}",
                ),
                ("\\(). {woken", "\\flag. {woken"),
            ],
        };
        edited(include_str!("bank.evml"), edits)
    }

    /// The path of its text.
    pub fn path(self) -> PathBuf {
        let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("upgrades/{self:?}"));
        fs::create_dir_all(&folder).expect("the folder for temporary files can be written");
        // Tests in other threads and processes ask for the same file.
        let lock = fs::File::create(folder.with_extension("lock")).expect("it can be written");
        lock.lock().expect("the system has locks");
        let path = folder.join("bank.evml");
        let text = self.text();
        if fs::read_to_string(&path).ok() != Some(text.clone()) {
            fs::write(&path, text).expect("the folder can be written");
        }
        path
    }

    /// Its generated program, which takes over from `from`.
    pub fn program(self, from: Option<Self>) -> PathBuf {
        static BUILT: Mutex<BTreeMap<(Version, Option<Version>), PathBuf>> =
            Mutex::new(BTreeMap::new());
        let mut built = BUILT.lock().unwrap_or_else(PoisonError::into_inner);
        let build = || {
            let packages = Path::new(env!("CARGO_TARGET_TMPDIR")).join("native specifications");
            let mut command = evc(&["build", "--tls"]);
            command.arg(self.path()).arg("--out").arg(packages.join("target/evc/simulated"));
            command.args(from.iter().flat_map(|old| [PathBuf::from("--from"), old.path()]));
            let ended = end_of(command.env_remove("CARGO_TARGET_DIR"), b"");
            assert_eq!(ended.status, Some(0), "{}", ended.err);
            assert!(!ended.err.contains("generated"), "rustc warns: {}", ended.err);
            let program = self.path().with_file_name(format!("from {from:?}"));
            drop(fs::remove_file(&program));
            fs::hard_link(ended.out.trim_end(), &program).expect("the program is there");
            program
        };
        built.entry((self, from)).or_insert_with(build).clone()
    }
}
