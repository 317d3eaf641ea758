//! Completion: what can be written at a place.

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
use crate::hover::{explanation, unindented};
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
    let entries = doc::library().into_iter().flat_map(|file| file.entries);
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
    /// The text.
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

/// The proposals for a place.
pub struct Completion {
    /// The start of the word before the place, which a proposal replaces.
    pub start: u32,
    /// The proposals, the best first.
    pub proposals: Vec<Proposal>,
}

/// The start of the name before a place.
fn word_start(text: &str, offset: usize) -> usize {
    let before = text.get(..offset).unwrap_or("");
    before.trim_end_matches(|c: char| c.is_ascii_alphanumeric() || "_'-".contains(c)).len()
}

/// The syntactic context of a place, as far as it determines the proposals.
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

fn context(text: &str, start: usize) -> Context {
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
    if let Some((place, _)) = before.last().filter(|_| words.last() == Some(&"enable"))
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

/// The proposals for a place of a text.
pub fn complete(checked: &Checked, offset: u32) -> Completion {
    let text = checked.text();
    let start = word_start(text, offset as usize);
    let proposals = match context(text, start) {
        Context::Text => Vec::new(),
        Context::Import { types } => imports(types),
        Context::Argument(file) => arguments(&checked.analysis, &file),
        Context::Action => actions(&checked.analysis),
        Context::Code => {
            if let Some(completion) = components(checked, start) {
                return completion;
            }
            fields(checked, start).unwrap_or_else(|| in_scope(checked, start as u32))
        }
    };
    Completion { start: start as u32, proposals }
}

/// The components of the message whose name precedes a `::`, which can be written instead of `'`.
/// The proposals use the same spelling, because editors hide those that do not begin like the typed
/// text.
fn components(checked: &Checked, start: usize) -> Option<Completion> {
    let before = checked.text().get(..start)?.strip_suffix("::")?;
    let begin = word_start(before, before.len());
    let name = before.get(begin..).filter(|name| !name.is_empty())?;
    let component = |proposal: Proposal| {
        let suffix = proposal.label.strip_prefix(name)?.strip_prefix('\'')?;
        // `m''send` would be `m'::send`.
        let is_whole = !suffix.starts_with('\'');
        is_whole.then(|| Proposal { label: format!("{name}::{suffix}"), ..proposal })
    };
    let found: Vec<_> = in_scope(checked, begin as u32).into_iter().filter_map(component).collect();
    (!found.is_empty()).then_some(Completion { start: begin as u32, proposals: found })
}

/// The fields of the record before a dot.
fn fields(checked: &Checked, start: usize) -> Option<Vec<Proposal>> {
    let proposal = |(name, ty)| Proposal::new(name, Kind::Field, Some(ty));
    Some(fields::before(checked, start)?.into_iter().map(proposal).collect())
}

fn is_type(entry: &Entry) -> bool {
    !entry.text.starts_with(&format!("{} : ", entry.name))
}

fn imports(types: bool) -> Vec<Proposal> {
    LIBRARY.values().filter(|entry| is_type(entry) == types).map(of_library).collect()
}

fn of_library(entry: &Entry) -> Proposal {
    let is_function = entry.text.contains("->");
    let kind = match (is_type(entry), is_function) {
        (true, _) => Kind::Type,
        (false, true) => Kind::Function,
        (false, false) => Kind::Value,
    };
    let doc = Some(unindented(&entry.doc)).filter(|doc| !doc.is_empty());
    let ty = entry.text.split_once(" : ").map_or(entry.text.as_str(), |(_, ty)| ty);
    Proposal { doc, ..Proposal::new(entry.name.as_str(), kind, Some(ty.to_owned())) }
}

/// The actions of a specification.
fn actions(analysis: &Analysis) -> Vec<Proposal> {
    let hir = &analysis.hir;
    let messages = hir.messages.iter().filter(|message| message.include.is_none());
    let actions = messages.filter(|message| message.direction == Direction::Action);
    let proposal = |message: &Message| {
        let doc = message.doc.as_deref().map(unindented);
        let ty = hir.types.show(message.ty);
        Proposal { doc, ..Proposal::new(message.name.as_str(), Kind::Component, Some(ty)) }
    };
    actions.map(proposal).collect()
}

/// The parameters of an included specification.
fn arguments(analysis: &Analysis, file: &str) -> Vec<Proposal> {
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
        let doc = item.doc.as_deref().map(unindented);
        let proposal = Proposal::new(name.text.as_str(), Kind::Parameter, Some(ty.to_owned()));
        found.push(Proposal { doc, ..proposal });
    }
    found
}

/// The names in scope at a place, then the keywords, then the names of the library that could be
/// imported.
fn in_scope(checked: &Checked, offset: u32) -> Vec<Proposal> {
    let analysis = &checked.analysis;
    let scope = Scope { analysis, types: declared_types(analysis) };
    let mut found: Vec<Proposal> = Vec::new();
    let locals = source::locals(&analysis.program, offset);
    if locals.is_empty() {
        found.extend(unread_names(checked, offset));
    }
    found.extend(locals.into_iter().map(|name| scope.value(name, Kind::Value)));
    for item in analysis.program.items.iter().rev() {
        if item.span.end < offset {
            scope.declared(item, &mut found);
        }
    }
    for file in continued(checked) {
        let text = &analysis.sources.source(file).text;
        let (program, _) = evc_syntax::parse_including(&analysis.fields, file, text);
        program.items.iter().rev().for_each(|item| scope.declared(item, &mut found));
    }
    found.extend(KEYWORDS.iter().map(|word| Proposal::new(*word, Kind::Keyword, None)));
    found.extend(TYPES.iter().map(|word| Proposal::new(*word, Kind::Type, None)));
    found.extend(LIBRARY.values().map(|entry| {
        let word = if is_type(entry) { "import type" } else { "import" };
        Proposal { import: Some(format!("{word} {}", entry.name)), ..of_library(entry) }
    }));
    // A later declaration hides earlier ones of the same name.
    let mut seen = std::collections::BTreeSet::new();
    found.retain(|proposal| seen.insert(proposal.label.clone()));
    found
}

/// The texts whose names a proof has from the start: the words of proofs, and its specification.
fn continued(checked: &Checked) -> Vec<FileId> {
    let Analysis { hir, sources, .. } = &checked.analysis;
    let is_word =
        |span: &Span| sources.is_library(*span) && sources.source(span.file).name == "proof.evml";
    let word = hir.defs.iter().map(|def| def.span).find(is_word);
    word.map(|span| span.file).into_iter().chain(checked.specification()).collect()
}

/// The names that the enclosing declaration contains before a place. If the declaration cannot be
/// parsed, its variables are unknown, and most of these names are variables.
fn unread_names(checked: &Checked, offset: u32) -> Vec<Proposal> {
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
    fn ty(&self, place: Span) -> Option<String> {
        self.types.get(&place).map(|ty| self.analysis.hir.types.show(*ty))
    }

    fn value(&self, name: &Name, kind: Kind) -> Proposal {
        let ty = self.ty(name.span);
        let kind = match &ty {
            Some(ty) if kind == Kind::Value && ty.contains("->") => Kind::Function,
            _ => kind,
        };
        Proposal::new(name.text.as_str(), kind, ty)
    }

    /// Adds the names that a declaration introduces.
    fn declared(&self, item: &Item, found: &mut Vec<Proposal>) {
        let first = found.len();
        match &item.kind {
            ItemKind::Parameter { name, .. } => found.push(self.value(name, Kind::Parameter)),
            ItemKind::TypeParameter { name, decider, .. } => {
                found.push(Proposal::new(name.text.as_str(), Kind::Type, None));
                found.extend(decider.iter().map(|name| self.value(name, Kind::Parameter)));
            }
            ItemKind::TypeAlias { name, .. } | ItemKind::TypeConstant { name, .. } => {
                found.push(Proposal::new(name.text.as_str(), Kind::Type, None));
            }
            ItemKind::Constant { name, ty, .. } if ty.is_type() => {
                found.push(Proposal::new(name.text.as_str(), Kind::Type, None));
            }
            ItemKind::Constant { name, .. } => found.push(self.value(name, Kind::Value)),
            ItemKind::SetParameter { name, .. } => operations(name, SET_OPERATIONS, found),
            ItemKind::MapParameter { name, .. } => operations(name, MAP_OPERATIONS, found),
            ItemKind::Data { name, constructors } => self.data(name, constructors, found),
            ItemKind::Message { direction, name, .. } => self.message(*direction, name, found),
            ItemKind::Import(names) | ItemKind::ImportType(names) => {
                let known = names.iter().filter_map(|name| LIBRARY.get(name.text.as_str()));
                found.extend(known.map(of_library));
            }
            ItemKind::Let(binding) | ItemKind::LetRec(binding) => {
                source::each_variable(&binding.target, &mut |name| {
                    found.push(self.value(name, Kind::Value));
                });
            }
            ItemKind::Class { binding, .. } | ItemKind::ClassRec(binding) => {
                source::each_variable(&binding.target, &mut |name| {
                    found.push(self.value(name, Kind::Class));
                });
            }
            ItemKind::Process(process) => {
                let state = |suffix| format!("{}'{suffix}", process.name.text);
                found.push(self.value(&process.name, Kind::Class));
                found.extend(
                    ["state", "memory"].map(|it| Proposal::new(state(it), Kind::Class, None)),
                );
            }
            ItemKind::AbsType { name, bindings, .. } => {
                found.push(Proposal::new(name.text.as_str(), Kind::Type, None));
                for binding in bindings {
                    source::each_variable(&binding.target, &mut |name| {
                        found.push(self.value(name, Kind::Value));
                    });
                }
            }
            ItemKind::Include { file, .. } => self.included(file, found),
            _ => {}
        }
        let doc = item.doc.as_deref().map(unindented);
        for proposal in found.get_mut(first..).unwrap_or_default() {
            proposal.doc = proposal.doc.take().or_else(|| doc.clone());
        }
    }

    /// Adds the main class of an included specification.
    fn included(&self, file: &Name, found: &mut Vec<Proposal>) {
        let hir = &self.analysis.hir;
        let include = hir.includes.iter().find(|include| include.span == file.span);
        if let Some(main) = include.and_then(|include| include.main) {
            let ty = hir.types.show(hir[main].scheme.ty);
            found.push(Proposal::new(hir[main].name.as_str(), Kind::Class, Some(ty)));
        }
    }

    fn data(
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

    fn message(&self, direction: Direction, name: &Name, found: &mut Vec<Proposal>) {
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
            found.push(Proposal { doc: Some(explanation(component).to_owned()), ..proposal });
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

fn operations(name: &Name, operations: &[&str], found: &mut Vec<Proposal>) {
    let label = |operation: &&str| format!("{}'{operation}", name.text);
    found.extend(operations.iter().map(|word| Proposal::new(label(word), Kind::Function, None)));
}
