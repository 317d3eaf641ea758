//! What the word behind a fence asks for.

/// What a block is.
#[derive(Debug, PartialEq, Eq)]
pub enum Kind {
    /// `evml` or `evml NAME.evml`: a whole text without errors, perhaps saved under a name.
    Whole(Option<String>),
    /// `evml fragment`: a text without errors, between what its directives say.
    Fragment,
    /// `evml expr : TYPE`: an expression whose inferred type is printed so.
    Expr(String),
    /// `evml laws`: expressions, one a line, that are true.
    Laws,
    /// `evml sees`: a class `X`, and the next block tells what it sees at some messages.
    Sees,
    /// `toml NAME.toml`: a configuration, saved under that name.
    Toml(String),
    /// `toml Cargo.toml`: a part of a package's manifest, in which `../evc` is this repository.
    Manifest,
    /// `sh`: commands; if a text follows, they print it. In that of `evc repl`, lines that begin
    /// with `> ` are typed.
    Shell,
    /// `text`: what the block before it prints.
    Output,
    /// `text seen`: messages, one a line, each with the bag of what a class sees there.
    Seen,
    /// `rust` or `rust,no_run`: a program, which `cargo test -p evc-build --doc` runs; on
    /// `rust.md` only.
    Rust,
    /// `LANGUAGE file PATH`: a copy of a file of the repository, which has tests of its own. It is
    /// saved under the file's name.
    File(String),
    /// `text notation`: grammar or mathematics, for readers only.
    Notation,
    /// `toml settings`: a part of a configuration, for readers only.
    Settings,
}

impl Kind {
    /// What an info string asks for, if it is one of those above.
    pub fn of(info: &str) -> Option<Self> {
        let (language, rest) = info.split_once(' ').unwrap_or((info, ""));
        let named = |ending| Some(rest.to_owned()).filter(|name| is_file(name, ending));
        if let Some(path) = rest.strip_prefix("file ") {
            return Some(Self::File(path.to_owned()));
        }
        match (language, rest) {
            ("toml", "settings") => Some(Self::Settings),
            ("evml", "") => Some(Self::Whole(None)),
            ("evml", "fragment") => Some(Self::Fragment),
            ("evml", "laws") => Some(Self::Laws),
            ("evml", "sees") => Some(Self::Sees),
            ("evml", _) if let Some(ty) = rest.strip_prefix("expr : ") => {
                Some(Self::Expr(ty.to_owned()))
            }
            ("evml", _) => named(".evml").map(|name| Self::Whole(Some(name))),
            ("toml", "Cargo.toml") => Some(Self::Manifest),
            ("toml", _) => named(".toml").map(Self::Toml),
            ("rust" | "rust,no_run", "") => Some(Self::Rust),
            ("sh", "") => Some(Self::Shell),
            ("text", "") => Some(Self::Output),
            ("text", "seen") => Some(Self::Seen),
            ("text", "notation") => Some(Self::Notation),
            _ => None,
        }
    }
}

/// Whether it is a file's name without folders.
fn is_file(name: &str, ending: &str) -> bool {
    name.len() > ending.len() && name.ends_with(ending) && !name.contains([' ', '/', '\\'])
}
