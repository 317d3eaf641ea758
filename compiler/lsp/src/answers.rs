//! Handles requests about documents: reads the parameters, calls the module that computes the
//! answer, and converts the answer to the protocol.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::sync::Arc;

use evc_base::Span;
use evc_driver::LoadError;
use evc_hir::Referent;
use evc_syntax::Fields;
use lsp_types as lsp;
use lsp_types::Uri;
use serde_json::{Value, json};

use crate::address::{Address, is_uri};
use crate::client::Client;
use crate::complete::{Completion, Kind, Proposal};
use crate::convert::{ParamsError, Places, from_lsp_position, range, read};
use crate::documents::{Checked, Documents};
use crate::layout::Change;
use crate::lines::{Lines, Place};
use crate::outline::{Entry, Sort};
use crate::rename::{References, Refused};
use crate::shape::Fold;
use crate::{
    colours, complete, fixes, hints, hover, layout, outline, rename, shape, signature, storage,
};

/// The state of the session with an editor.
pub struct Session {
    /// The open documents.
    pub documents: Documents,
    /// The URIs of the open folders.
    pub folders: Vec<String>,
    /// The editor's capabilities.
    pub client: Client,
}

/// Why a request failed.
#[derive(Debug, thiserror::Error)]
pub enum NoAnswer {
    /// The server does not know the method.
    #[error("this server does not know the method")]
    Unknown,
    /// The parameters are invalid.
    #[error(transparent)]
    Params(#[from] ParamsError),
    /// The document cannot be loaded.
    #[error(transparent)]
    Load(#[from] LoadError),
    /// The name cannot be renamed.
    #[error(transparent)]
    Refused(#[from] Refused),
}

type Answer = Result<Value, NoAnswer>;

/// A document and a byte offset in it: the parameters of most requests.
struct At {
    checked: Arc<Checked>,
    offset: u32,
}

impl Session {
    /// Dispatches the request `method` with `params` to its handler, and returns the result as
    /// JSON.
    ///
    /// # Errors
    /// If the method is unknown or the request cannot be fulfilled.
    pub fn handle_request(&mut self, method: &str, params: Value) -> Answer {
        match method {
            "textDocument/hover" => self.handle_hover(params),
            "textDocument/definition" => self.handle_goto_definition(params),
            "textDocument/references" => self.handle_references(params),
            "textDocument/documentHighlight" => self.handle_document_highlight(params),
            "textDocument/prepareRename" => self.handle_prepare_rename(params),
            "textDocument/rename" => self.handle_rename(params),
            "textDocument/completion" => self.handle_completion(params),
            "textDocument/signatureHelp" => self.handle_signature_help(params),
            "textDocument/documentSymbol" => self.handle_document_symbols(params),
            "workspace/symbol" => self.handle_workspace_symbols(params),
            "textDocument/semanticTokens/full" => {
                let params: lsp::SemanticTokensParams = read(params)?;
                self.handle_semantic_tokens(&params.text_document.uri, None)
            }
            "textDocument/semanticTokens/range" => {
                let params: lsp::SemanticTokensRangeParams = read(params)?;
                self.handle_semantic_tokens(&params.text_document.uri, Some(params.range))
            }
            "textDocument/inlayHint" => self.handle_inlay_hints(params),
            "textDocument/foldingRange" => self.handle_folding_ranges(params),
            "textDocument/selectionRange" => self.handle_selection_ranges(params),
            "textDocument/formatting" => {
                let params: lsp::DocumentFormattingParams = read(params)?;
                self.format_document_with(&params.text_document.uri, |text, included, _| {
                    layout::format_document(text, included)
                })
            }
            "textDocument/rangeFormatting" => self.handle_range_formatting(params),
            "textDocument/onTypeFormatting" => self.handle_on_type_formatting(params),
            "textDocument/codeAction" => self.handle_code_actions(params),
            "textDocument/codeLens" => self.handle_code_lenses(params),
            _ => Err(NoAnswer::Unknown),
        }
    }

    /// Returns the analysis of the document at `uri`.
    fn analysis_for_uri(&mut self, uri: &Uri) -> Result<Arc<Checked>, NoAnswer> {
        Ok(self.documents.get_or_analyse(&Address::from_uri(uri.as_str()))?)
    }

    /// Returns the URI of the document `address` as the editor writes it, or the normalised URI if
    /// that is unknown.
    fn editor_uri(&self, address: &Address) -> String {
        let open = self.documents.editor_uri(address).map(str::to_owned);
        let inside = || self.folders.iter().find_map(|folder| address.uri_within_folder(folder));
        open.or_else(inside).unwrap_or_else(|| address.as_str().to_owned())
    }

    /// Converts a document and a position of the protocol to the document's analysis and a byte
    /// offset.
    fn resolve_position(
        &mut self,
        params: lsp::TextDocumentPositionParams,
    ) -> Result<At, NoAnswer> {
        let checked = self.analysis_for_uri(&params.text_document.uri)?;
        let offset = Lines::new(checked.text())
            .offset_of(from_lsp_position(params.position), self.client.encoding);
        Ok(At { checked, offset })
    }

    fn handle_hover(&mut self, params: Value) -> Answer {
        let params: lsp::HoverParams = read(params)?;
        let at = self.resolve_position(params.text_document_position_params)?;
        let Some(found) = hover::hover_at(&at.checked, at.offset) else { return Ok(Value::Null) };
        let markup = self.client.hover;
        let contents = json!({ "kind": markup.name(), "value": markup.render(&found.markdown) });
        Ok(json!({ "contents": contents, "range": self.span_to_range(&at.checked, found.span) }))
    }

    fn span_to_range(&self, checked: &Checked, span: Span) -> lsp::Range {
        let lines = Lines::new(&checked.analysis.sources.source(span.file).text);
        range(&lines, span.start..span.end, self.client.encoding)
    }

    fn handle_goto_definition(&mut self, params: Value) -> Answer {
        let params: lsp::GotoDefinitionParams = read(params)?;
        let At { checked, offset } = self.resolve_position(params.text_document_position_params)?;
        let found = checked.names().name_at(checked.file(), offset);
        let Some(place) = found.and_then(|found| match found.referent {
            Referent::Include => included_file_start(&checked, found.span),
            _ => found.place,
        }) else {
            return Ok(Value::Null);
        };
        let name = &checked.analysis.sources.source(place.file).name;
        let text = if is_uri(name) {
            Some(Address::from_uri(name))
        } else {
            storage::cached_library_file(&*self.documents.storage, name)
        };
        let range = self.span_to_range(&checked, place);
        Ok(text
            .map_or(Value::Null, |text| json!({ "uri": self.editor_uri(&text), "range": range })))
    }

    /// Returns all references to the name at `at`, in the open documents and folders.
    fn find_references(&mut self, at: &At) -> References {
        rename::find_all_references(&mut self.documents, &self.folders, &at.checked, at.offset)
    }

    fn handle_references(&mut self, params: Value) -> Answer {
        let params: lsp::ReferenceParams = read(params)?;
        let at = self.resolve_position(params.text_document_position)?;
        let mut found = self.find_references(&at);
        found.retain(|_, (is_declared, _)| params.context.include_declaration || !*is_declared);
        let mut texts = BTreeMap::new();
        let locations = found.into_keys().map(|place| {
            let text = texts
                .entry(place.text.clone())
                .or_insert_with(|| self.documents.text(&place.text).unwrap_or_default());
            let range = range(&Lines::new(text), place.start..place.end, self.client.encoding);
            json!({ "uri": self.editor_uri(&place.text), "range": range })
        });
        Ok(locations.collect())
    }

    fn handle_document_highlight(&mut self, params: Value) -> Answer {
        let params: lsp::DocumentHighlightParams = read(params)?;
        let at = self.resolve_position(params.text_document_position_params)?;
        let names = at.checked.names();
        let file = at.checked.file();
        let wanted = names.name_at(file, at.offset).and_then(crate::names::referenced_symbol);
        let Some(wanted) = wanted else { return Ok(Value::Null) };
        let spans = names.uses_of(wanted).map(|found| found.span).filter(|span| span.file == file);
        Ok(spans.map(|span| json!({ "range": self.span_to_range(&at.checked, span) })).collect())
    }

    fn handle_prepare_rename(&mut self, params: Value) -> Answer {
        let at = self.resolve_position(read(params)?)?;
        let (span, name) = rename::renamable_part(&at.checked, at.offset)?;
        Ok(json!({ "range": self.span_to_range(&at.checked, span), "placeholder": name }))
    }

    fn handle_rename(&mut self, params: Value) -> Answer {
        let params: lsp::RenameParams = read(params)?;
        let at = self.resolve_position(params.text_document_position)?;
        let name = params.new_name;
        let changes = rename::rename_symbol(
            &mut self.documents,
            &self.folders,
            &at.checked,
            at.offset,
            &name,
        )?;
        let mut edits = serde_json::Map::new();
        for (address, changes) in changes {
            let text = self.documents.text(&address).unwrap_or_default();
            edits.insert(self.editor_uri(&address), self.to_text_edits(&text, changes));
        }
        Ok(json!({ "changes": edits }))
    }

    /// Converts `changes` of `text` to a JSON array of the protocol's text edits.
    fn to_text_edits(&self, text: &str, changes: Vec<Change>) -> Value {
        let lines = Lines::new(text);
        let edit = |Change { place, text }: Change| {
            let range = range(&lines, place.start as u32..place.end as u32, self.client.encoding);
            json!({ "range": range, "newText": text })
        };
        changes.into_iter().map(edit).collect()
    }

    fn handle_completion(&mut self, params: Value) -> Answer {
        let params: lsp::CompletionParams = read(params)?;
        let typed = params.context.and_then(|context| context.trigger_character);
        let At { checked, offset } = self.resolve_position(params.text_document_position)?;
        let text = checked.text();
        // A single colon precedes a type, and no name has been started, so nothing is proposed.
        if typed.as_deref() == Some(":")
            && !text.get(..offset as usize).is_some_and(expects_message_component)
        {
            return Ok(json!([]));
        }
        let Completion { start, mut proposals } = complete::completions_at(&checked, offset);
        // Other dots begin the body of a function, or the rest of a list.
        proposals.retain(|proposal| typed.as_deref() != Some(".") || proposal.kind == Kind::Field);
        let replaced = range(&Lines::new(text), start..offset, self.client.encoding);
        let markup = self.client.documentation;
        let item = |(at, proposal): (usize, Proposal)| {
            let mut item = json!({
                "label": proposal.label,
                "kind": self.client.supported_completion_kind(completion_kind(proposal.kind)),
                "sortText": format!("{at:05}"),
                "filterText": proposal.label,
                "textEdit": { "range": replaced, "newText": proposal.label },
            });
            let Some(fields) = item.as_object_mut() else { return item };
            fields.extend(proposal.detail.map(|text| ("detail".to_owned(), text.into())));
            fields.extend(proposal.doc.map(|text| {
                let text = json!({ "kind": markup.name(), "value": markup.render(&text) });
                ("documentation".to_owned(), text)
            }));
            fields.extend(proposal.import.map(|import| {
                let change = fixes::add_import(&checked.analysis.program, text, &import);
                ("additionalTextEdits".to_owned(), self.to_text_edits(text, vec![change]))
            }));
            item
        };
        Ok(proposals.into_iter().enumerate().map(item).collect())
    }

    fn handle_signature_help(&mut self, params: Value) -> Answer {
        let params: lsp::SignatureHelpParams = read(params)?;
        let at = self.resolve_position(params.text_document_position_params)?;
        let Some(found) = signature::signature_at(&at.checked, at.offset) else {
            return Ok(Value::Null);
        };
        let units = |end: usize| found.label.get(..end).unwrap_or("").encode_utf16().count();
        let parameter = |place: &Range<usize>| {
            if self.client.marks_parameters {
                json!({ "label": [units(place.start), units(place.end)] })
            } else {
                json!({ "label": found.label.get(place.clone()) })
            }
        };
        let parameters: Vec<_> = found.arguments.iter().map(parameter).collect();
        let signature = json!({ "label": found.label, "parameters": parameters });
        Ok(json!({
            "signatures": [signature],
            "activeSignature": 0,
            "activeParameter": found.active,
        }))
    }

    fn handle_document_symbols(&mut self, params: Value) -> Answer {
        let params: lsp::DocumentSymbolParams = read(params)?;
        let uri = params.text_document.uri;
        let checked = self.analysis_for_uri(&uri)?;
        let lines = Lines::new(checked.text());
        let entries = outline::document_outline(&checked.analysis.program);
        Ok(if self.client.nests_symbols {
            entries.iter().map(|entry| self.nested_symbol(&lines, entry)).collect()
        } else {
            self.flat_symbols(uri.as_str(), &lines, entries, &|_| true).into()
        })
    }

    /// Converts the outline `entries` to a flat list of the protocol's symbols, keeping the names
    /// that `wanted` accepts.
    fn flat_symbols(
        &self,
        uri: &str,
        lines: &Lines<'_>,
        entries: Vec<Entry>,
        wanted: &dyn Fn(&str) -> bool,
    ) -> Vec<Value> {
        let mut found = Vec::new();
        let mut left = entries;
        left.reverse();
        while let Some(entry) = left.pop() {
            if wanted(&entry.name) {
                let place = entry.place.start..entry.place.end;
                let range = range(lines, place, self.client.encoding);
                found.push(json!({
                    "name": entry.name,
                    "kind": self.client.supported_symbol_kind(symbol_kind(entry.sort)),
                    "location": { "uri": uri, "range": range },
                }));
            }
            left.extend(entry.inside.into_iter().rev());
        }
        found
    }

    /// Converts the outline `entry` and its children to a nested document symbol of the protocol.
    fn nested_symbol(&self, lines: &Lines<'_>, entry: &Entry) -> Value {
        let range = |span: Span| range(lines, span.start..span.end, self.client.encoding);
        json!({
            "name": entry.name,
            "detail": entry.detail,
            "kind": self.client.supported_symbol_kind(symbol_kind(entry.sort)),
            "range": range(entry.span),
            "selectionRange": range(entry.place),
            "children": entry.inside.iter()
                .map(|child| self.nested_symbol(lines, child))
                .collect::<Value>(),
        })
    }

    fn handle_workspace_symbols(&mut self, params: Value) -> Answer {
        let params: lsp::WorkspaceSymbolParams = read(params)?;
        let mut texts: BTreeSet<Address> =
            storage::find_specifications(&*self.documents.storage, &self.folders)
                .into_iter()
                .collect();
        texts.extend(self.documents.addresses().cloned());
        let mut found = Vec::new();
        for address in texts {
            let Some(text) = self.documents.text(&address) else { continue };
            let (program, _) = evc_syntax::parse(evc_base::FileId(0), &text);
            let lines = Lines::new(&text);
            let entries = outline::document_outline(&program);
            let wanted = |name: &str| matches_fuzzily(&params.query, name);
            found.extend(self.flat_symbols(&self.editor_uri(&address), &lines, entries, &wanted));
        }
        Ok(found.into())
    }

    /// Converts a protocol `range` in `text` to byte offsets. `None` means the whole text.
    fn to_byte_range(&self, text: &str, range: Option<lsp::Range>) -> std::ops::Range<u32> {
        let lines = Lines::new(text);
        let offset = |position| lines.offset_of(from_lsp_position(position), self.client.encoding);
        range.map_or(0..text.len() as u32, |range| offset(range.start)..offset(range.end))
    }

    /// Returns the semantic tokens of a document, or of `range` in it, in the protocol's delta
    /// encoding.
    fn handle_semantic_tokens(&mut self, uri: &Uri, range: Option<lsp::Range>) -> Answer {
        let checked = self.analysis_for_uri(uri)?;
        let lines = Lines::new(checked.text());
        let mut last = Place { line: 0, column: 0 };
        let mut data: Vec<u32> = Vec::new();
        for found in colours::semantic_tokens(&checked, self.to_byte_range(checked.text(), range)) {
            let start = lines.position_of(found.span.start, self.client.encoding);
            let end = lines.position_of(found.span.end, self.client.encoding);
            let from = if start.line == last.line { last.column } else { 0 };
            let down = start.line - last.line;
            let right = start.column - from;
            let length = end.column - start.column;
            data.extend([down, right, length, found.kind, found.modifiers]);
            last = start;
        }
        Ok(json!({ "data": data }))
    }

    fn handle_inlay_hints(&mut self, params: Value) -> Answer {
        let params: lsp::InlayHintParams = read(params)?;
        let checked = self.analysis_for_uri(&params.text_document.uri)?;
        let lines = Lines::new(checked.text());
        let found =
            hints::inlay_hints(&checked, self.to_byte_range(checked.text(), Some(params.range)));
        let hint = |hint: hints::Hint| {
            let position = range(&lines, hint.offset..hint.offset, self.client.encoding).start;
            // In the protocol, 1 is the kind of type hints.
            json!({ "position": position, "label": hint.label, "kind": 1, "paddingLeft": true })
        };
        Ok(found.into_iter().map(hint).collect())
    }

    fn handle_folding_ranges(&mut self, params: Value) -> Answer {
        let params: lsp::FoldingRangeParams = read(params)?;
        let checked = self.analysis_for_uri(&params.text_document.uri)?;
        let lines = Lines::new(checked.text());
        let mut found: BTreeMap<u32, (u32, Fold)> = BTreeMap::new();
        for (place, fold) in shape::folding_ranges(&checked.analysis.program, checked.text()) {
            let line = |offset: usize| lines.position_of(offset as u32, self.client.encoding).line;
            let start = line(place.start);
            let end = line(place.end);
            // Of several ranges that begin on the same line, only the longest is kept.
            if start < end && found.get(&start).is_none_or(|(other, _)| *other < end) {
                found.insert(start, (end, fold));
            }
        }
        let fold = |(start, (end, fold)): (u32, (u32, Fold))| match fold {
            Fold::Comment => json!({ "startLine": start, "endLine": end, "kind": "comment" }),
            Fold::Imports => json!({ "startLine": start, "endLine": end, "kind": "imports" }),
            Fold::Code => json!({ "startLine": start, "endLine": end }),
        };
        Ok(found.into_iter().map(fold).collect())
    }

    fn handle_selection_ranges(&mut self, params: Value) -> Answer {
        let params: lsp::SelectionRangeParams = read(params)?;
        let checked = self.analysis_for_uri(&params.text_document.uri)?;
        let lines = Lines::new(checked.text());
        let selection = |position: lsp::Position| {
            let offset = lines.offset_of(from_lsp_position(position), self.client.encoding);
            let around = shape::selection_ranges(&checked.analysis.program, checked.text(), offset);
            around.into_iter().rev().fold(Value::Null, |parent, bytes| {
                let bytes = bytes.start as u32..bytes.end as u32;
                let mut selection = json!({ "range": range(&lines, bytes, self.client.encoding) });
                if !parent.is_null()
                    && let Some(fields) = selection.as_object_mut()
                {
                    fields.insert("parent".to_owned(), parent);
                }
                selection
            })
        };
        Ok(params.positions.into_iter().map(selection).collect())
    }

    /// Answers a formatting request with the edits that `change` computes for the document at
    /// `uri`.
    fn format_document_with(
        &mut self,
        uri: &Uri,
        change: impl FnOnce(&str, &Fields, &Lines<'_>) -> Vec<Change>,
    ) -> Answer {
        let checked = self.analysis_for_uri(uri)?;
        let text = checked.text();
        Ok(self.to_text_edits(text, change(text, &checked.analysis.fields, &Lines::new(text))))
    }

    fn handle_range_formatting(&mut self, params: Value) -> Answer {
        let params: lsp::DocumentRangeFormattingParams = read(params)?;
        let encoding = self.client.encoding;
        let range = params.range;
        self.format_document_with(&params.text_document.uri, |text, included, lines| {
            let offset = |position| lines.offset_of(from_lsp_position(position), encoding) as usize;
            layout::format_range(text, included, offset(range.start)..offset(range.end))
        })
    }

    fn handle_on_type_formatting(&mut self, params: Value) -> Answer {
        let params: lsp::DocumentOnTypeFormattingParams = read(params)?;
        let encoding = self.client.encoding;
        let at = params.text_document_position;
        self.format_document_with(&at.text_document.uri, |text, included, lines| {
            layout::format_ended_declaration(
                text,
                included,
                lines.offset_of(from_lsp_position(at.position), encoding) as usize,
            )
        })
    }

    fn handle_code_actions(&mut self, params: Value) -> Answer {
        let params: lsp::CodeActionParams = read(params)?;
        let uri = params.text_document.uri;
        let checked = self.analysis_for_uri(&uri)?;
        let wanted = params.context.only.unwrap_or_else(|| vec![lsp::CodeActionKind::QUICKFIX]);
        // Kinds are hierarchical: `quickfix.evml` would be a kind of `quickfix`.
        if !wanted.iter().any(|kind| ["", "quickfix"].contains(&kind.as_str())) {
            return Ok(json!([]));
        }
        let places = Places::new(&uri, &checked, &self.client);
        let found = fixes::quick_fixes_in_range(
            &checked,
            self.to_byte_range(checked.text(), Some(params.range)),
        );
        let action = |fix: fixes::Fix<'_>| {
            let edits = self.to_text_edits(checked.text(), fix.changes);
            json!({
                "title": fix.title,
                "kind": "quickfix",
                "diagnostics": [places.to_lsp_diagnostic(fix.finding)],
                "isPreferred": true,
                "edit": { "changes": { uri.as_str(): edits } },
            })
        };
        Ok(found.into_iter().map(action).collect())
    }

    fn handle_code_lenses(&mut self, params: Value) -> Answer {
        let params: lsp::CodeLensParams = read(params)?;
        let uri = params.text_document.uri;
        let checked = self.analysis_for_uri(&uri)?;
        // The commands run on a specification, and not on its proof file.
        if checked.specification().is_some() {
            return Ok(json!([]));
        }
        let lens = |lens: outline::Lens| {
            let arguments = [vec![uri.as_str().to_owned()], lens.claims].concat();
            json!({
                "range": self.span_to_range(&checked, lens.span),
                "command": {
                    "title": lens.title,
                    "command": lens.command,
                    "arguments": arguments,
                },
            })
        };
        Ok(outline::code_lenses(&checked.analysis.program).into_iter().map(lens).collect())
    }
}

/// Returns whether `before` ends with a name and `::`, as in `ask::`, where a component of a
/// message follows.
fn expects_message_component(before: &str) -> bool {
    let name = before.strip_suffix("::");
    name.is_some_and(|name| name.ends_with(|c: char| c.is_ascii_alphanumeric() || "_'".contains(c)))
}

/// Returns the start of the source file that the name at the span `include` refers to.
fn included_file_start(checked: &Checked, include: Span) -> Option<Span> {
    let sources = &checked.analysis.sources;
    let name = sources.text(include);
    let is_it = |uri: &str| {
        let file = uri.rsplit('/').next().unwrap_or(uri);
        file.rsplit_once('.').is_some_and(|(stem, _)| stem == name)
    };
    let mut all = checked.analysis.included.iter();
    all.find(|file| is_it(&sources.source(**file).name)).map(|file| Span::new(*file, 0, 0))
}

/// Returns whether the letters of `query` occur in `name` in the same order, ignoring case.
fn matches_fuzzily(query: &str, name: &str) -> bool {
    let mut left = name.chars().flat_map(char::to_lowercase);
    query.chars().flat_map(char::to_lowercase).all(|wanted| left.any(|c| c == wanted))
}

/// Converts `kind` to the protocol's kind of completion item.
fn completion_kind(kind: Kind) -> lsp::CompletionItemKind {
    match kind {
        Kind::Value => lsp::CompletionItemKind::VARIABLE,
        Kind::Function => lsp::CompletionItemKind::FUNCTION,
        Kind::Class => lsp::CompletionItemKind::CLASS,
        Kind::Component => lsp::CompletionItemKind::EVENT,
        Kind::Type => lsp::CompletionItemKind::STRUCT,
        Kind::Constructor => lsp::CompletionItemKind::ENUM_MEMBER,
        Kind::Keyword => lsp::CompletionItemKind::KEYWORD,
        Kind::Parameter => lsp::CompletionItemKind::CONSTANT,
        Kind::Field => lsp::CompletionItemKind::FIELD,
    }
}

/// Converts the `sort` of a declaration to the protocol's kind of symbol.
fn symbol_kind(sort: Sort) -> lsp::SymbolKind {
    match sort {
        Sort::Specification => lsp::SymbolKind::MODULE,
        Sort::Parameter => lsp::SymbolKind::CONSTANT,
        Sort::Message => lsp::SymbolKind::EVENT,
        Sort::Type => lsp::SymbolKind::STRUCT,
        Sort::Constructor => lsp::SymbolKind::ENUM_MEMBER,
        Sort::Value => lsp::SymbolKind::VARIABLE,
        Sort::Function => lsp::SymbolKind::FUNCTION,
        Sort::Class => lsp::SymbolKind::CLASS,
        Sort::Property => lsp::SymbolKind::PROPERTY,
        Sort::Include => lsp::SymbolKind::NAMESPACE,
    }
}
