//! Code completion: proposes what can be written at the cursor.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use evc_base::{FileId, Span};
use evc_driver::Analysis;
use evc_driver::doc::{self, Entry};
use evc_hir::ty::TyId;
use evc_hir::{Component, Message};
use evc_syntax::ast::{Direction, Item, ItemKind, Name};

use crate::documents::Checked;
use crate::fields;
use crate::hover::{describe_component, unindent_doc};
use crate::names::declared_types;
use crate::source;

/// The keywords.
pub const KEYWORDS: &[&str] = &[
    "abstype",
    "action",
    "and",
    "assume",
    "carry",
    "case",
    "class",
    "classrec",
    "condition",
    "consistency",
    "constant",
    "convergence",
    "data",
    "else",
    "enable",
    "exists",
    "export",
    "fair",
    "fn",
    "forall",
    "guarantee",
    "if",
    "import",
    "in",
    "include",
    "infix",
    "infixr",
    "input",
    "internal",
    "invariant",
    "let",
    "letrec",
    "main",
    "memory",
    "o",
    "observes",
    "of",
    "on",
    "op",
    "options",
    "or",
    "ordering",
    "output",
    "parameter",
    "process",
    "progress",
    "refines",
    "specification",
    "strongly",
    "then",
    "type",
    "typeof",
    "variable",
    "volatile",
    "where",
    "with",
    "Local",
    "Memory",
    "Null",
    "OnLoc",
    "Once",
    "Output",
    "Prior",
    "Skip",
    "State",
];

/// The predefined types.
const TYPES: &[&str] = &[
    "Bag",
    "Bool",
    "Class",
    "Deq",
    "Event",
    "Int",
    "Interface",
    "List",
    "Loc",
    "Nat",
    "Prop",
    "Real",
    "String",
    "Tok",
    "Type",
    "Unit",
];

/// The types and comments of all names of the library, by name.
static LIBRARY: LazyLock<BTreeMap<String, Entry>> = LazyLock::new(|| {
    let entries = doc::document_library().into_iter().flat_map(|file| file.entries);
    entries.map(|entry| (entry.name.to_string(), entry)).collect()
});

/// The kind of a proposal, which determines its icon.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// A value.
    Value,
    /// A function.
    Function,
    /// An event class.
    Class,
    /// A component of a message.
    Component,
    /// A type.
    Type,
    /// A constructor.
    Constructor,
    /// A keyword.
    Keyword,
    /// A parameter.
    Parameter,
    /// A field of a record.
    Field,
}

/// A completion item.
#[derive(Clone, Debug)]
pub struct Proposal {
    /// The text to insert.
    pub label: String,
    /// Its kind.
    pub kind: Kind,
    /// Its type.
    pub detail: Option<String>,
    /// Its documentation.
    pub doc: Option<String>,
    /// The required import declaration, for a name of the library that is not imported.
    pub import: Option<String>,
}

impl Proposal {
    fn new(label: impl Into<String>, kind: Kind, detail: Option<String>) -> Self {
        Self { label: label.into(), kind, detail, doc: None, import: None }
    }
}

/// The completion items for a cursor position.
pub struct Completion {
    /// The start of the word before the cursor, which a proposal replaces.
    pub start: u32,
    /// The proposals, the best first.
    pub proposals: Vec<Proposal>,
}

/// Returns the start of the name that ends at `offset` in `text`.
fn word_start(text: &str, offset: usize) -> usize {
    let before = text.get(..offset).unwrap_or("");
    before.trim_end_matches(|c: char| c.is_ascii_alphanumeric() || "_'-".contains(c)).len()
}

/// The syntactic context of the cursor, as far as it determines the proposals.
enum Context {
    /// After `import` or `import type`.
    Import { types: bool },
    /// In `include F where` or `refines F where`, where the name of a parameter of `F` is expected.
    Argument(String),
    /// After `enable` at the beginning of a line.
    Action,
    /// In a string, a token or a comment.
    Text,
    /// Anywhere else, where expressions, types or declarations are possible.
    Code,
}

/// Determines the syntactic context of the word at `start` from the tokens before it.
fn completion_context(text: &str, start: usize) -> Context {
    let tokens = source::tokens(text);
    if tokens.iter().any(|(place, sort)| {
        place.start < start
            && start < place.end
            && ["string", "token", "token-list", "doc"].contains(sort)
    }) {
        return Context::Text;
    }
    let before: Vec<_> = tokens.into_iter().take_while(|(place, _)| place.end <= start).collect();
    let end = before.last().map_or(0, |(place, _)| place.end);
    if text.get(end..start).is_some_and(|gap| gap.contains("(*") && !gap.contains("*)")) {
        return Context::Text;
    }
    let word = |at: usize| {
        let (place, sort) = before.get(before.len().checked_sub(at + 1)?)?;
        (*sort != "name").then(|| text.get(place.clone()).unwrap_or(""))
    };
    let names = (0..before.len()).take_while(|at| word(*at).is_none()).count();
    match (word(names), word(names + 1)) {
        (Some("import"), _) => return Context::Import { types: false },
        (Some("type"), Some("import")) => return Context::Import { types: true },
        _ => {}
    }
    let words: Vec<&str> =
        before.iter().map(|(place, _)| text.get(place.clone()).unwrap_or("")).collect();
    if words.last() == Some(&"enable")
        && let Some((place, _)) = before.last()
        && text.get(..place.start).is_some_and(|text| text.is_empty() || text.ends_with('\n'))
    {
        return Context::Action;
    }
    let begins = words.iter().rposition(|word| ["include", "refines"].contains(word));
    if let Some(begins) = begins
        && let Some([file, "where", rest @ ..]) = words.get(begins + 1..)
        && rest.last().is_none_or(|last| ["and", "type", ","].contains(last))
        && !rest.contains(&";")
    {
        return Context::Argument((*file).to_owned());
    }
    Context::Code
}

/// Returns the completion items for the cursor at `offset` in the document.
pub fn completions_at(checked: &Checked, offset: u32) -> Completion {
    let text = checked.text();
    let start = word_start(text, offset as usize);
    let proposals = match completion_context(text, start) {
        Context::Text => Vec::new(),
        Context::Import { types } => propose_imports(types),
        Context::Argument(file) => propose_include_parameters(&checked.analysis, &file),
        Context::Action => propose_actions(&checked.analysis),
        Context::Code => {
            if let Some(completion) = complete_message_components(checked, start) {
                return completion;
            }
            propose_fields(checked, start)
                .unwrap_or_else(|| propose_names_in_scope(checked, start as u32))
        }
    };
    Completion { start: start as u32, proposals }
}

/// If a message name and `::` precede `start`, returns the components of that message; `::` can be
/// written instead of `'`. The proposals also use `::`, because editors hide proposals that do not
/// begin like the typed text.
fn complete_message_components(checked: &Checked, start: usize) -> Option<Completion> {
    let before = checked.text().get(..start)?.strip_suffix("::")?;
    let begin = word_start(before, before.len());
    let name = before.get(begin..).filter(|name| !name.is_empty())?;
    let component = |proposal: Proposal| {
        let suffix = proposal.label.strip_prefix(name)?.strip_prefix('\'')?;
        // `m''send` would be `m'::send`.
        let is_whole = !suffix.starts_with('\'');
        is_whole.then(|| Proposal { label: format!("{name}::{suffix}"), ..proposal })
    };
    let found: Vec<_> =
        propose_names_in_scope(checked, begin as u32).into_iter().filter_map(component).collect();
    (!found.is_empty()).then_some(Completion { start: begin as u32, proposals: found })
}

/// If a record and a dot precede `start`, proposes the fields of that record.
fn propose_fields(checked: &Checked, start: usize) -> Option<Vec<Proposal>> {
    let proposal = |(name, ty)| Proposal::new(name, Kind::Field, Some(ty));
    Some(fields::fields_after_dot(checked, start)?.into_iter().map(proposal).collect())
}

fn is_type(entry: &Entry) -> bool {
    !entry.text.starts_with(&format!("{} : ", entry.name))
}

/// Proposes the library's types if `types` is true, and otherwise its values.
fn propose_imports(types: bool) -> Vec<Proposal> {
    LIBRARY.values().filter(|entry| is_type(entry) == types).map(proposal_from_library).collect()
}

fn proposal_from_library(entry: &Entry) -> Proposal {
    let is_function = entry.text.contains("->");
    let kind = match (is_type(entry), is_function) {
        (true, _) => Kind::Type,
        (false, true) => Kind::Function,
        (false, false) => Kind::Value,
    };
    let doc = Some(unindent_doc(&entry.doc)).filter(|doc| !doc.is_empty());
    let ty = entry.text.split_once(" : ").map_or(entry.text.as_str(), |(_, ty)| ty);
    Proposal { doc, ..Proposal::new(entry.name.as_str(), kind, Some(ty.to_owned())) }
}

/// Proposes the actions that the specification itself declares.
fn propose_actions(analysis: &Analysis) -> Vec<Proposal> {
    let hir = &analysis.hir;
    let messages = hir.messages.iter().filter(|message| message.include.is_none());
    let actions = messages.filter(|message| message.direction == Direction::Action);
    let proposal = |message: &Message| {
        let doc = message.doc.as_deref().map(unindent_doc);
        let ty = hir.types.show(message.ty);
        Proposal { doc, ..Proposal::new(message.name.as_str(), Kind::Component, Some(ty)) }
    };
    actions.map(proposal).collect()
}

/// Proposes the parameters of the included specification named `file`.
fn propose_include_parameters(analysis: &Analysis, file: &str) -> Vec<Proposal> {
    let stem = |name: &str| {
        let name = name.rsplit(['/', '\\']).next().unwrap_or(name);
        name.split('.').next().unwrap_or(name).to_owned()
    };
    let sources = &analysis.sources;
    let included = analysis.included.iter().find(|id| stem(&sources.source(**id).name) == file);
    let Some(included) = included else { return Vec::new() };
    let (program, _) = evc_syntax::parse(*included, &sources.source(*included).text);
    let mut found = Vec::new();
    for item in &program.items {
        let (name, ty) = match &item.kind {
            ItemKind::Parameter { name, ty, .. } | ItemKind::TypeParameter { name, ty, .. } => {
                (name, sources.text(ty.span))
            }
            ItemKind::SetParameter { name, .. } => (name, "set"),
            ItemKind::MapParameter { name, .. } => (name, "map"),
            _ => continue,
        };
        let doc = item.doc.as_deref().map(unindent_doc);
        let proposal = Proposal::new(name.text.as_str(), Kind::Parameter, Some(ty.to_owned()));
        found.push(Proposal { doc, ..proposal });
    }
    found
}

/// Proposes the names in scope at `offset`, then the keywords, then the library's names that could
/// be imported.
fn propose_names_in_scope(checked: &Checked, offset: u32) -> Vec<Proposal> {
    let analysis = &checked.analysis;
    let scope = Scope { analysis, types: declared_types(analysis) };
    let mut found: Vec<Proposal> = Vec::new();
    let locals = source::locals_in_scope(&analysis.program, offset);
    if locals.is_empty() {
        found.extend(propose_unparsed_names(checked, offset));
    }
    found.extend(locals.into_iter().map(|name| scope.value_proposal(name, Kind::Value)));
    for item in analysis.program.items.iter().rev() {
        if item.span.end < offset {
            scope.add_declared_names(item, &mut found);
        }
    }
    for file in files_implicit_in_proof(checked) {
        let text = &analysis.sources.source(file).text;
        let (program, _) = evc_syntax::parse_including(&analysis.fields, file, text);
        for item in program.items.iter().rev() {
            scope.add_declared_names(item, &mut found);
        }
    }
    found.extend(KEYWORDS.iter().map(|word| Proposal::new(*word, Kind::Keyword, None)));
    found.extend(TYPES.iter().map(|word| Proposal::new(*word, Kind::Type, None)));
    found.extend(LIBRARY.values().map(|entry| {
        let word = if is_type(entry) { "import type" } else { "import" };
        Proposal { import: Some(format!("{word} {}", entry.name)), ..proposal_from_library(entry) }
    }));
    // A later declaration hides earlier ones of the same name.
    let mut seen = std::collections::BTreeSet::new();
    found.retain(|proposal| seen.insert(proposal.label.clone()));
    found
}

/// Returns the source files whose names are in scope from the start of a proof file: the library's
/// `proof.evml`, and the proof's specification.
fn files_implicit_in_proof(checked: &Checked) -> Vec<FileId> {
    let Analysis { hir, sources, .. } = &checked.analysis;
    let is_word =
        |span: &Span| sources.is_library(*span) && sources.source(span.file).name == "proof.evml";
    let word = hir.defs.iter().map(|def| def.span).find(is_word);
    word.map(|span| span.file).into_iter().chain(checked.specification()).collect()
}

/// If the declaration around `offset` has a syntax error, proposes the names that it contains
/// before `offset`. Its variables are unknown then, and most of these names are variables.
fn propose_unparsed_names(checked: &Checked, offset: u32) -> Vec<Proposal> {
    let items = checked.analysis.program.items.iter();
    let is_error = |item: &&Item| matches!(item.kind, ItemKind::Error(_));
    let around = |item: &&Item| item.span.start <= offset && offset <= item.span.end + 1;
    let Some(item) = items.filter(is_error).find(around) else { return Vec::new() };
    let text = checked.text();
    let tokens = source::tokens(text).into_iter();
    let inside = tokens.filter(|(place, sort)| {
        *sort == "name" && place.start >= item.span.start as usize && place.end < offset as usize
    });
    let names = inside.map(|(place, _)| text.get(place).unwrap_or(""));
    let names = names.filter(|name| name.starts_with(char::is_alphabetic) && !name.contains('\''));
    names.map(|name| Proposal::new(name, Kind::Value, None)).collect()
}

struct Scope<'a> {
    analysis: &'a Analysis,
    types: BTreeMap<Span, TyId>,
}

impl Scope<'_> {
    /// Returns the type of the name that is declared at `place`, as text.
    fn declared_type_text(&self, place: Span) -> Option<String> {
        self.types.get(&place).map(|ty| self.analysis.hir.types.show(*ty))
    }

    /// Returns the proposal for `name` with its declared type. A value with a function type gets
    /// the kind `Function`.
    fn value_proposal(&self, name: &Name, kind: Kind) -> Proposal {
        let ty = self.declared_type_text(name.span);
        let kind = match &ty {
            Some(ty) if kind == Kind::Value && ty.contains("->") => Kind::Function,
            _ => kind,
        };
        Proposal::new(name.text.as_str(), kind, ty)
    }

    /// Adds to `found` a proposal for each name that the declaration `item` introduces.
    fn add_declared_names(&self, item: &Item, found: &mut Vec<Proposal>) {
        let first = found.len();
        match &item.kind {
            ItemKind::Parameter { name, .. } => {
                found.push(self.value_proposal(name, Kind::Parameter))
            }
            ItemKind::TypeParameter { name, decider, .. } => {
                found.push(Proposal::new(name.text.as_str(), Kind::Type, None));
                found.extend(decider.iter().map(|name| self.value_proposal(name, Kind::Parameter)));
            }
            ItemKind::TypeAlias { name, .. } | ItemKind::TypeConstant { name, .. } => {
                found.push(Proposal::new(name.text.as_str(), Kind::Type, None));
            }
            ItemKind::Constant { name, ty, .. } if ty.is_type() => {
                found.push(Proposal::new(name.text.as_str(), Kind::Type, None));
            }
            ItemKind::Constant { name, .. } => found.push(self.value_proposal(name, Kind::Value)),
            ItemKind::SetParameter { name, .. } => {
                add_parameter_operations(name, SET_OPERATIONS, found)
            }
            ItemKind::MapParameter { name, .. } => {
                add_parameter_operations(name, MAP_OPERATIONS, found)
            }
            ItemKind::Data { name, constructors } => {
                self.add_data_type_names(name, constructors, found)
            }
            ItemKind::Message { direction, name, .. } => {
                self.add_message_components(*direction, name, found)
            }
            ItemKind::Import(names) | ItemKind::ImportType(names) => {
                let known = names.iter().filter_map(|name| LIBRARY.get(name.text.as_str()));
                found.extend(known.map(proposal_from_library));
            }
            ItemKind::Let(binding) | ItemKind::LetRec(binding) => {
                source::for_each_variable(&binding.target, &mut |name| {
                    found.push(self.value_proposal(name, Kind::Value));
                });
            }
            ItemKind::Class { binding, .. } | ItemKind::ClassRec(binding) => {
                source::for_each_variable(&binding.target, &mut |name| {
                    found.push(self.value_proposal(name, Kind::Class));
                });
            }
            ItemKind::Process(process) => {
                let state = |suffix| format!("{}'{suffix}", process.name.text);
                found.push(self.value_proposal(&process.name, Kind::Class));
                found.extend(
                    ["state", "memory"].map(|it| Proposal::new(state(it), Kind::Class, None)),
                );
            }
            ItemKind::AbsType { name, bindings, .. } => {
                found.push(Proposal::new(name.text.as_str(), Kind::Type, None));
                for binding in bindings {
                    source::for_each_variable(&binding.target, &mut |name| {
                        found.push(self.value_proposal(name, Kind::Value));
                    });
                }
            }
            ItemKind::Include { file, .. } => self.add_included_main(file, found),
            _ => {}
        }
        let doc = item.doc.as_deref().map(unindent_doc);
        for proposal in found.get_mut(first..).unwrap_or_default() {
            proposal.doc = proposal.doc.take().or_else(|| doc.clone());
        }
    }

    /// Adds to `found` the main class of the included specification `file`.
    fn add_included_main(&self, file: &Name, found: &mut Vec<Proposal>) {
        let hir = &self.analysis.hir;
        let include = hir.includes.iter().find(|include| include.span == file.span);
        if let Some(main) = include.and_then(|include| include.main) {
            let ty = hir.types.show(hir[main].scheme.ty);
            found.push(Proposal::new(hir[main].name.as_str(), Kind::Class, Some(ty)));
        }
    }

    /// Adds to `found` the data type `name` and, for each constructor `C`, the names `C`, `is_C`
    /// and `get_C`.
    fn add_data_type_names(
        &self,
        name: &Name,
        constructors: &[(Name, Option<evc_syntax::ast::Type>)],
        found: &mut Vec<Proposal>,
    ) {
        found.push(Proposal::new(name.text.as_str(), Kind::Type, None));
        for (constructor, ty) in constructors {
            let variant = &constructor.text;
            let ty = ty.as_ref().map(|ty| self.analysis.sources.text(ty.span));
            let built =
                ty.map_or_else(|| name.text.to_string(), |ty| format!("{ty} -> {}", name.text));
            let ty = ty.unwrap_or("Unit");
            for (label, detail, kind) in [
                (variant.to_string(), built, Kind::Constructor),
                (format!("is_{variant}"), format!("{} -> Bool", name.text), Kind::Function),
                (format!("get_{variant}"), format!("{} -> {ty}", name.text), Kind::Function),
            ] {
                found.push(Proposal::new(label, kind, Some(detail)));
            }
        }
    }

    /// Adds to `found` the components of the message `name` that its direction allows, such as
    /// `m'base` and `m'send`.
    fn add_message_components(&self, direction: Direction, name: &Name, found: &mut Vec<Proposal>) {
        let hir = &self.analysis.hir;
        let use_ = self.analysis.hir.messages.iter().find(|message| message.name == name.text);
        let body = use_.map_or("T".to_owned(), |message| hir.types.show(message.ty));
        let body =
            if body.contains("->") || body.contains('*') { format!("({body})") } else { body };
        for component in [
            Component::Base,
            Component::Send,
            Component::Broadcast,
            Component::SendAfter,
            Component::BroadcastAfter,
            Component::Verify,
            Component::Sign,
            Component::SignAll,
        ] {
            let ty = match component {
                Component::Base => format!("{body} Class"),
                _ if direction == Direction::Action => continue,
                Component::Verify => format!("{body} Class"),
                _ if direction == Direction::Input => continue,
                Component::Send | Component::Sign => format!("Loc -> {body} -> Interface"),
                Component::SendAfter => format!("Int -> Loc -> {body} -> Interface"),
                Component::Broadcast | Component::SignAll => {
                    format!("Loc Bag -> {body} -> Interface Bag")
                }
                Component::BroadcastAfter => {
                    format!("Int -> Loc Bag -> {body} -> Interface Bag")
                }
            };
            let label = format!("{}{}", name.text, component.suffix());
            let proposal = Proposal::new(label, Kind::Component, Some(ty));
            found
                .push(Proposal { doc: Some(describe_component(component).to_owned()), ..proposal });
        }
        if direction == Direction::Internal {
            let label = format!("{}'undelivered", name.text);
            let proposal =
                Proposal::new(label, Kind::Component, Some(format!("(Loc * {body}) Bag")));
            let doc = "The messages that were sent and have not arrived, after `on all w in`.";
            found.push(Proposal { doc: Some(doc.to_owned()), ..proposal });
        }
    }
}

/// The operations of a `[set]` parameter.
const SET_OPERATIONS: &[&str] =
    &["member", "empty", "isEmpty", "singleton", "add", "union", "remove"];

/// The operations of a `[map]` parameter.
const MAP_OPERATIONS: &[&str] =
    &["eqKey", "find", "inDom", "empty", "isEmpty", "update", "add", "remove"];

/// Adds to `found` the `operations` of the set or map parameter `name`, such as `S'member`.
fn add_parameter_operations(name: &Name, operations: &[&str], found: &mut Vec<Proposal>) {
    let label = |operation: &&str| format!("{}'{operation}", name.text);
    found.extend(operations.iter().map(|word| Proposal::new(label(word), Kind::Function, None)));
}
