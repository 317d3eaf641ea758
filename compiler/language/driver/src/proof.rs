//! Reads a proof file and appends its declarations to its specification.

use std::path::Path;

use evc_base::{Diagnostic, FileId, SourceMap, codes};
use evc_syntax::Fields;
use evc_syntax::ast::{ItemKind, Name, Pattern, PatternKind, Program};
use evc_syntax::parts::Part;

use crate::include::Included;
use crate::loader::Loader;
use crate::rust::{self, Address, Located};

/// The predefined declarations that every proof may use. `evc_prove` and `evc_deduce` give them
/// their meaning.
const VOCABULARY: &str = include_str!("proof.evml");

/// The predefined proof names that a user's declaration of the same name overrides, so that
/// specifications that already use such a name stay valid. Each is listed with the names that
/// depend on it and are removed with it.
const WEAK_WORDS: &[(&str, &[&str])] = &[
    ("was-spawned", &[]),
    ("was-spawned-twice", &[]),
    ("has-halted", &[]),
    ("variable-at", &[]),
    ("instances", &[]),
    ("refined", &[]),
    ("only-searched", &[]),
    ("stable", &[]),
    ("ensures", &[]),
    ("ranking", &[]),
    ("first-observed", &[]),
    ("Subset", &SUBSET_WORDS),
    ("is-subset", &[]),
    ("subset-has", &[]),
    ("subset-size", &[]),
    ("ghost", &[]),
    ("unset", &[]),
    ("writes", &[]),
    ("invariants", &[]),
    ("loop", &[]),
    ("follows", &[]),
    ("definition", &[]),
    ("induction", &[]),
    ("have", &[]),
    ("using", &[]),
    ("lies", &[]),
    ("was-signed", &[]),
];

const SUBSET_WORDS: [&str; 3] = ["is-subset", "subset-has", "subset-size"];

/// Returns the path of the proof of a specification: `ring.proof` for `ring.evml`, and
/// `main.lock.proof` for `main.rs:lock`.
pub fn proof_path(specification: &str) -> String {
    let path = match Address::parse(specification) {
        Some(Address { file, choice: Some(name) }) => {
            Path::new(file).with_extension(format!("{name}.proof"))
        }
        _ => Path::new(specification).with_extension("proof"),
    };
    path.display().to_string()
}

/// Returns the path of the specification that the proof file `path` belongs to, or `None` if `path`
/// is not a proof file.
pub fn specification_of_proof(loader: &dyn Loader, path: &str) -> Option<String> {
    let stem = path.strip_suffix(".proof")?;
    let evml = format!("{stem}.evml");
    let only = format!("{stem}.rs");
    let chosen = stem.rsplit_once('.').map(|(stem, name)| format!("{stem}.rs:{name}"));
    let exists = |path: &str| !loader.load(path).is_err_and(|error| error.is_not_found());
    for candidate in [only].into_iter().chain(chosen) {
        let Some(address) = Address::parse(&candidate) else { continue };
        if !exists(address.file) || exists(&evml) {
            continue;
        }
        match rust::locate(loader, address) {
            Ok(Located::File(_)) => {}
            Ok(Located::Embedded { path: found, .. }) if found != candidate => {}
            // The analysis reports what is wrong with the Rust file.
            Ok(Located::Embedded { .. }) | Err(_) => return Some(candidate),
        }
    }
    Some(evml)
}

/// A reader of the proof of a specification, and of the proofs that it includes.
pub(crate) struct Reader<'r> {
    pub(crate) loader: &'r dyn Loader,
    pub(crate) sources: &'r mut SourceMap,
    /// The included files. An included file receives the declarations of its proof if that proof is
    /// included too.
    pub(crate) included: &'r mut Included,
    /// The declarations of all proofs so far.
    pub(crate) proofs: Vec<Program>,
}

impl Reader<'_> {
    /// Parses the proof `file` and appends it, after the predefined proof declarations, to
    /// `specification`, the syntax tree of the file `subject`. Reports declarations that would
    /// change the system.
    pub(crate) fn append_proof(
        &mut self,
        file: FileId,
        specification: &mut Program,
        subject: FileId,
    ) {
        let vocabulary = self.sources.add_library("proof.evml", VOCABULARY);
        let (mut whole, _) = evc_syntax::parse(vocabulary, VOCABULARY);
        let fields = Fields::from_programs(self.included.texts.programs().chain([&*specification]));
        let text = &self.sources.source(file).text;
        let (proof, found) = evc_syntax::parse_including(&fields, file, text);
        for (word, dependents) in WEAK_WORDS {
            if specification.parts().chain(proof.parts()).any(|part| declares_name(part, word)) {
                for word in [word].into_iter().chain(*dependents) {
                    whole.items.retain(|item| !declares_name(Part::Item(item), word));
                }
            }
        }
        self.included.diagnostics.extend(found);
        let mut misplaced: Vec<_> = proof.main.iter().map(|main| main.span).collect();
        for item in proof.items.into_iter().chain(proof.properties) {
            match &item.kind {
                ItemKind::Include { file: name, alias: None, args } if args.is_empty() => {
                    let refusal = self.include_proof(name, subject).err();
                    self.included.diagnostics.extend(refusal.map(|refusal| *refusal));
                }
                ItemKind::Message { .. }
                | ItemKind::Enable { .. }
                | ItemKind::Carry { .. }
                | ItemKind::Volatile(_)
                | ItemKind::Include { .. }
                | ItemKind::Refines { .. } => misplaced.push(item.span),
                _ => whole.items.push(item),
            }
        }
        self.included.diagnostics.extend(misplaced.into_iter().map(|span| {
            Diagnostic::error(
                codes::SYNTAX,
                span,
                "expected a definition or a claim, found a declaration that changes the system",
            )
            .help("move the declaration to the specification: a proof cannot change the system")
        }));
        specification.properties.extend(whole.items.iter().cloned());
        self.included.files.push(file);
        self.proofs.push(whole);
    }

    /// Handles `include name` in a proof: loads the proof of the specification that the file `by`
    /// includes as `name`, and appends it to that specification.
    fn include_proof(&mut self, name: &Name, by: FileId) -> Result<(), Box<Diagnostic>> {
        let error = |message: String, help: &str| {
            Diagnostic::error(codes::INCLUDE_NOT_FOUND, name.span, message).help(help)
        };
        let Some(&Ok(subject)) = self.included.texts.find(by, &name.text) else {
            let message = format!("the specification does not include `{}`", name.text);
            return Err(
                error(message, "write a name that the specification has after `include`").into()
            );
        };
        let path = Path::new(&self.sources.source(subject).name).with_extension("proof");
        let path = path.display().to_string();
        if self.included.files.iter().any(|file| self.sources.source(*file).name == path) {
            let message = format!("the proof of `{}` is included twice", name.text);
            return Err(error(message, "remove this line").into());
        }
        let text = self.loader.load(&path).map_err(|cause| {
            error(cause.to_string(), "create that proof file beside the included specification")
        })?;
        let file = self.sources.add(path, text);
        let tree = self.included.texts.program(subject).expect("a file that was read has a tree");
        let mut specification = Program::clone(tree);
        self.append_proof(file, &mut specification, subject);
        self.included.texts.add_program(subject, specification);
        Ok(())
    }
}

/// Returns whether the syntax node `part` declares the name `word`, without looking inside
/// expressions.
fn declares_name(part: Part<'_>, word: &str) -> bool {
    match part {
        Part::Name(name) | Part::Pattern(Pattern { kind: PatternKind::Var(name), .. }) => {
            name.text == word
        }
        Part::Binding(binding) => declares_name(Part::Pattern(&binding.target), word),
        Part::Expr(_) => false,
        _ => {
            let mut found = false;
            part.for_each_child(&mut |child| found |= declares_name(child, word));
            found
        }
    }
}
