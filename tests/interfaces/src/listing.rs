//! The listing of an interface. Each line is `KIND SUBJECT = SIGNATURE where BOUND and BOUND`,
//! without the parts that are empty.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::str::FromStr;

/// What a line says about its subject.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Kind {
    /// A cargo feature, as `package/feature`.
    Feature,
    Module,
    /// A public path. The signature is the name of its item, if that is not the path itself.
    Path,
    Struct,
    Enum,
    Trait,
    /// An alias, or an associated type.
    Type,
    Constant,
    Static,
    Function,
    /// A function of a trait. Implementations repeat its bounds, so it cannot lose any.
    TraitFunction,
    Variant,
    Field,
    /// An implementation of a trait, as `Type: Trait`. The signature has its associated types.
    Impl,
    /// Programs can name all fields or variants of the subject. The signature is its brackets.
    Exhaustive,
    /// The item of a trait has no default.
    Required,
    DynCompatible,
    /// The function can be called in constants.
    ConstFunction,
}

const KEYWORDS: [(Kind, &str); 18] = [
    (Kind::Feature, "feature"),
    (Kind::Module, "mod"),
    (Kind::Path, "path"),
    (Kind::Struct, "struct"),
    (Kind::Enum, "enum"),
    (Kind::Trait, "trait"),
    (Kind::Type, "type"),
    (Kind::Constant, "const"),
    (Kind::Static, "static"),
    (Kind::Function, "fn"),
    (Kind::TraitFunction, "trait-fn"),
    (Kind::Variant, "variant"),
    (Kind::Field, "field"),
    (Kind::Impl, "impl"),
    (Kind::Exhaustive, "exhaustive"),
    (Kind::Required, "required"),
    (Kind::DynCompatible, "dyn-compatible"),
    (Kind::ConstFunction, "const-fn"),
];

/// The signature of an item, and the bounds of its type parameters.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Declaration {
    pub signature: String,
    pub bounds: BTreeSet<String>,
}

impl Declaration {
    /// Reads `SIGNATURE where BOUND and BOUND`.
    pub fn parse(text: &str) -> Self {
        let (signature, bounds) = text.split_once(" where ").unwrap_or((text, ""));
        let bounds = bounds.split(" and ").filter(|bound| !bound.is_empty());
        Self { signature: signature.to_owned(), bounds: bounds.map(str::to_owned).collect() }
    }
}

impl fmt::Display for Declaration {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.signature)?;
        for (index, bound) in self.bounds.iter().enumerate() {
            write!(f, " {} {bound}", if index == 0 { "where" } else { "and" })?;
        }
        Ok(())
    }
}

/// The facts about an interface on which programs can depend.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Listing(BTreeMap<(String, Kind), Declaration>);

impl Listing {
    /// Adds a line.
    ///
    /// # Panics
    /// If another line has the same kind and subject, because it would hide this one.
    pub(crate) fn add(&mut self, kind: Kind, subject: &str, declaration: Declaration) {
        let known = self.0.entry((subject.to_owned(), kind)).or_insert(declaration.clone());
        assert_eq!(*known, declaration, "two items have the name `{subject}`");
    }

    pub(crate) fn get(&self, kind: Kind, subject: &str) -> Option<&Declaration> {
        self.0.get(&(subject.to_owned(), kind))
    }

    pub(crate) fn has(&self, kind: Kind, subject: &str) -> bool {
        self.get(kind, subject).is_some()
    }

    /// The lines, sorted by their subjects.
    pub(crate) fn lines(&self) -> impl Iterator<Item = (Kind, &str, &Declaration)> {
        self.0.iter().map(|((subject, kind), declaration)| (*kind, subject.as_str(), declaration))
    }
}

impl fmt::Display for Listing {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (kind, subject, declaration) in self.lines() {
            let keyword = KEYWORDS.iter().find(|(known, _)| *known == kind);
            let (_, keyword) = keyword.expect("each kind has a keyword");
            let equals = if declaration.signature.is_empty() { "" } else { " = " };
            writeln!(f, "{keyword} {subject}{equals}{declaration}")?;
        }
        Ok(())
    }
}

impl FromStr for Listing {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let mut listing = Self::default();
        for line in text.lines() {
            let (keyword, rest) = line.split_once(' ').unwrap_or((line, ""));
            let Some((kind, _)) = KEYWORDS.iter().find(|(_, known)| *known == keyword) else {
                return Err(format!("`{line}` is not a line of a listing"));
            };
            let Declaration { signature: head, bounds } = Declaration::parse(rest);
            let (subject, signature) = head.split_once(" = ").unwrap_or((&head, ""));
            listing.add(*kind, subject, Declaration { signature: signature.to_owned(), bounds });
        }
        if listing.0.is_empty() { Err("the listing is empty".to_owned()) } else { Ok(listing) }
    }
}
