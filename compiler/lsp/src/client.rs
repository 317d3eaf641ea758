//! The editor's capabilities. The server sends only what the editor has declared to support.

use lsp_types as lsp;
use lsp_types::{CompletionItemKind, MarkupKind, SymbolKind};

use crate::lines::Encoding;

/// The format of documentation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Markup {
    /// Markdown.
    Markdown,
    /// Plain text.
    Plain,
}

impl Markup {
    /// Returns the editor's preferred format, the first of `choices`, or plain text if it declares
    /// none.
    fn from_preferences(choices: Option<Vec<MarkupKind>>) -> Self {
        match choices.unwrap_or_default().first() {
            Some(MarkupKind::Markdown) => Self::Markdown,
            Some(MarkupKind::PlainText) | None => Self::Plain,
        }
    }

    /// The protocol's name for the format.
    pub fn name(self) -> &'static str {
        match self {
            Self::Markdown => "markdown",
            Self::Plain => "plaintext",
        }
    }

    /// Converts `markdown` to this format.
    pub fn render(self, markdown: &str) -> String {
        match self {
            Self::Markdown => markdown.to_owned(),
            Self::Plain => {
                let lines = markdown.lines().filter(|line| !["```", "```evml"].contains(line));
                lines.collect::<Vec<_>>().join("\n").replace("``` ", "").replace(" ```", "")
            }
        }
    }
}

/// The capabilities of an editor.
#[derive(Clone, Debug)]
pub struct Client {
    /// The unit of columns in this session: the first encoding in the editor's list that the server
    /// supports.
    pub encoding: Encoding,
    /// The format of hover texts.
    pub hover: Markup,
    /// The format of the documentation of completion items.
    pub documentation: Markup,
    /// Whether the editor shows source locations that are related to a diagnostic.
    pub shows_related: bool,
    /// Whether the editor supports nested symbols.
    pub nests_symbols: bool,
    /// Whether a parameter may be given as a range in the label of its signature.
    pub marks_parameters: bool,
    /// Whether the editor supports code actions that are edits, not only commands.
    pub takes_fixes: bool,
    /// Whether the editor checks that a name can be renamed before it asks for the new name.
    pub prepares_renames: bool,
    /// Whether the editor can report changed files.
    pub watches_files: bool,
    /// The supported kinds of symbols; `None` means those of the first version of the protocol.
    symbols: Option<Vec<SymbolKind>>,
    /// The kinds of completion items that the editor supports.
    proposals: Option<Vec<CompletionItemKind>>,
}

impl Client {
    /// Reads the capabilities that an editor declares.
    pub fn from_capabilities(capabilities: lsp::ClientCapabilities) -> Self {
        let text = capabilities.text_document.unwrap_or_default();
        let workspace = capabilities.workspace.unwrap_or_default();
        let offered = capabilities.general.and_then(|general| general.position_encodings);
        let known = |kind: &lsp::PositionEncodingKind| match kind.as_str() {
            "utf-8" => Some(Encoding::Utf8),
            "utf-16" => Some(Encoding::Utf16),
            _ => None,
        };
        let completion = text.completion.unwrap_or_default();
        let item = completion.completion_item.unwrap_or_default();
        let symbols = text.document_symbol.unwrap_or_default();
        let signature = text.signature_help.and_then(|help| help.signature_information);
        let parameter = signature.and_then(|signature| signature.parameter_information);
        let watched = workspace.did_change_watched_files;
        Self {
            encoding: offered.iter().flatten().find_map(known).unwrap_or(Encoding::Utf16),
            hover: Markup::from_preferences(text.hover.and_then(|hover| hover.content_format)),
            documentation: Markup::from_preferences(item.documentation_format),
            shows_related: text.publish_diagnostics.and_then(|support| support.related_information)
                == Some(true),
            nests_symbols: symbols.hierarchical_document_symbol_support == Some(true),
            marks_parameters: parameter.and_then(|support| support.label_offset_support)
                == Some(true),
            takes_fixes: text
                .code_action
                .is_some_and(|support| support.code_action_literal_support.is_some()),
            prepares_renames: text.rename.and_then(|support| support.prepare_support) == Some(true),
            watches_files: watched.and_then(|support| support.dynamic_registration) == Some(true),
            symbols: symbols.symbol_kind.and_then(|kinds| kinds.value_set),
            proposals: completion.completion_item_kind.and_then(|kinds| kinds.value_set),
        }
    }

    /// Returns the symbol `kind`, or a similar kind if the editor does not support it.
    pub fn supported_symbol_kind(&self, kind: SymbolKind) -> SymbolKind {
        if self.symbols.as_ref().is_some_and(|known| known.contains(&kind)) {
            return kind;
        }
        match kind {
            SymbolKind::STRUCT => SymbolKind::CLASS,
            SymbolKind::EVENT => SymbolKind::INTERFACE,
            SymbolKind::ENUM_MEMBER => SymbolKind::CONSTRUCTOR,
            other => other,
        }
    }

    /// Returns the completion item `kind`, or a similar kind if the editor does not support it.
    pub fn supported_completion_kind(&self, kind: CompletionItemKind) -> CompletionItemKind {
        if self.proposals.as_ref().is_some_and(|known| known.contains(&kind)) {
            return kind;
        }
        match kind {
            CompletionItemKind::STRUCT => CompletionItemKind::CLASS,
            CompletionItemKind::EVENT => CompletionItemKind::INTERFACE,
            CompletionItemKind::ENUM_MEMBER => CompletionItemKind::CONSTRUCTOR,
            CompletionItemKind::CONSTANT => CompletionItemKind::VALUE,
            other => other,
        }
    }
}
