//! Converts between the protocol's types and ours. Only this module, `client` and `answers` use the
//! protocol's types, so that a new version of them requires few changes.

use std::ops::Range;

use evc_base::{Diagnostic, FileId, Severity, SourceMap, Span};
use lsp_server::{Notification, Request, RequestId};
use lsp_types as lsp;
pub use lsp_types::Uri;
use lsp_types::notification as say;
use lsp_types::notification::Notification as _;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use crate::address;
use crate::client::Client;
use crate::colours;
use crate::documents::Checked;
use crate::lines::{Encoding, Lines, Place};

/// The parameters of a message do not have the structure that the protocol prescribes.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub struct ParamsError(#[from] serde_json::Error);

/// A change that the editor made to a document.
pub struct Edited {
    /// The replaced range; the whole text if there is none.
    range: Option<(Place, Place)>,
    /// The new text of the range.
    text: String,
}

impl Edited {
    /// Applies the change.
    pub fn apply(self, text: &mut String, encoding: Encoding) {
        let Some((start, end)) = self.range else {
            *text = self.text;
            return;
        };
        let lines = Lines::new(text);
        let start = lines.offset_of(start, encoding) as usize;
        let end = lines.offset_of(end, encoding) as usize;
        text.replace_range(start.min(end)..end.max(start), &self.text);
    }
}

/// A notification from the editor.
pub enum News {
    /// A document was opened.
    Opened {
        /// The document's URI.
        uri: Uri,
        /// The version of the document.
        version: i32,
        /// The whole text.
        text: String,
    },
    /// A document was changed.
    Changed {
        /// The document's URI.
        uri: Uri,
        /// The version of the document after the changes.
        version: i32,
        /// The changes, in order.
        edits: Vec<Edited>,
    },
    /// A document was closed.
    Closed {
        /// The document's URI.
        uri: Uri,
    },
    /// Files were changed on disk.
    Files(Vec<Uri>),
    /// Folders were opened or closed.
    Folders {
        /// The opened folders.
        opened: Vec<Uri>,
        /// The closed folders.
        closed: Vec<Uri>,
    },
    /// The editor is ready for requests.
    Ready,
    /// A request was cancelled.
    Cancelled(RequestId),
    /// The session ends.
    Exit,
    /// A notification that this server ignores.
    Other,
}

/// Parses a `notification` from the editor.
///
/// # Errors
/// If its parameters are invalid.
pub fn parse_notification(notification: Notification) -> Result<News, ParamsError> {
    let params = notification.params;
    Ok(match notification.method.as_str() {
        say::Exit::METHOD => News::Exit,
        say::Initialized::METHOD => News::Ready,
        say::DidOpenTextDocument::METHOD => {
            let lsp::DidOpenTextDocumentParams { text_document: it } = read(params)?;
            News::Opened { uri: it.uri, version: it.version, text: it.text }
        }
        say::DidChangeTextDocument::METHOD => from_did_change(read(params)?),
        say::DidCloseTextDocument::METHOD => {
            let params: lsp::DidCloseTextDocumentParams = read(params)?;
            News::Closed { uri: params.text_document.uri }
        }
        say::DidChangeWatchedFiles::METHOD => {
            let params: lsp::DidChangeWatchedFilesParams = read(params)?;
            News::Files(params.changes.into_iter().map(|change| change.uri).collect())
        }
        say::DidChangeWorkspaceFolders::METHOD => {
            let lsp::DidChangeWorkspaceFoldersParams { event } = read(params)?;
            let uris = |folders: Vec<lsp::WorkspaceFolder>| {
                folders.into_iter().map(|folder| folder.uri).collect()
            };
            News::Folders { opened: uris(event.added), closed: uris(event.removed) }
        }
        say::Cancel::METHOD => {
            let params: lsp::CancelParams = read(params)?;
            News::Cancelled(match params.id {
                lsp::NumberOrString::Number(id) => id.into(),
                lsp::NumberOrString::String(id) => id.into(),
            })
        }
        _ => News::Other,
    })
}

fn from_did_change(params: lsp::DidChangeTextDocumentParams) -> News {
    let edited = |change: lsp::TextDocumentContentChangeEvent| Edited {
        range: change
            .range
            .map(|range| (from_lsp_position(range.start), from_lsp_position(range.end))),
        text: change.text,
    };
    let edits = params.content_changes.into_iter().map(edited).collect();
    News::Changed { uri: params.text_document.uri, version: params.text_document.version, edits }
}

/// Converts a `position` of the protocol to a line and a column.
pub fn from_lsp_position(position: lsp::Position) -> Place {
    Place { line: position.line, column: position.character }
}

/// Deserialises the parameters of a request or a notification.
///
/// # Errors
/// If they do not have the structure that the protocol prescribes.
pub fn read<T: DeserializeOwned>(params: Value) -> Result<T, ParamsError> {
    Ok(serde_json::from_value(params)?)
}

/// Reads the parameters of `initialize`: the editor's capabilities and the URIs of the open
/// folders.
///
/// # Errors
/// If they do not have the structure that the protocol prescribes.
pub fn parse_initialize_params(params: Value) -> Result<(Client, Vec<String>), ParamsError> {
    let root = params.get("rootUri").and_then(Value::as_str).map(str::to_owned);
    let params: lsp::InitializeParams = read(params)?;
    let folders = params
        .workspace_folders
        .map(|folders| folders.into_iter().map(|folder| folder.uri.as_str().to_owned()).collect());
    // Editors that support only one folder give it as `rootUri`.
    let folders = folders.unwrap_or_else(|| root.into_iter().collect());
    Ok((Client::from_capabilities(params.capabilities), folders))
}

/// Returns the response to `initialize`: the server's capabilities, adapted to `client`.
pub fn server_capabilities(client: &Client) -> Value {
    let encoding = match client.encoding {
        Encoding::Utf8 => "utf-8",
        Encoding::Utf16 => "utf-16",
    };
    // Editors that do not support the options of these two methods expect `true`.
    let rename =
        if client.prepares_renames { json!({ "prepareProvider": true }) } else { json!(true) };
    let fixes =
        if client.takes_fixes { json!({ "codeActionKinds": ["quickfix"] }) } else { json!(false) };
    let legend = json!({ "tokenTypes": colours::KINDS, "tokenModifiers": colours::MODIFIERS });
    json!({
        "capabilities": {
            "positionEncoding": encoding,
            // The editor sends only the changed ranges of open documents.
            "textDocumentSync": { "openClose": true, "change": 2 },
            "hoverProvider": true,
            "definitionProvider": true,
            "referencesProvider": true,
            "documentHighlightProvider": true,
            "renameProvider": rename,
            "completionProvider": { "triggerCharacters": ["'", ":", "."] },
            "signatureHelpProvider": { "triggerCharacters": [" "] },
            "documentSymbolProvider": true,
            "workspaceSymbolProvider": true,
            "semanticTokensProvider": { "legend": legend, "full": true, "range": true },
            "inlayHintProvider": true,
            "foldingRangeProvider": true,
            "selectionRangeProvider": true,
            "documentFormattingProvider": true,
            "documentRangeFormattingProvider": true,
            "documentOnTypeFormattingProvider": { "firstTriggerCharacter": ";" },
            "codeActionProvider": fixes,
            "codeLensProvider": {},
            "workspace": {
                "workspaceFolders": { "supported": true, "changeNotifications": true },
            },
        },
        "serverInfo": { "name": "evc", "version": env!("CARGO_PKG_VERSION") },
    })
}

/// Builds the notification that shows the diagnostics of the document `uri`.
pub fn publish_diagnostics(
    uri: &Uri,
    version: i32,
    checked: &Checked,
    client: &Client,
) -> Notification {
    let places = Places::new(uri, checked, client);
    let shown = checked.diagnostics().iter().map(|found| places.to_lsp_diagnostic(found)).collect();
    diagnostics_notification(uri.clone(), shown, Some(version))
}

/// Builds the notification that removes all diagnostics of the document `uri`.
pub fn clear_diagnostics(uri: Uri) -> Notification {
    diagnostics_notification(uri, Vec::new(), None)
}

fn diagnostics_notification(
    uri: Uri,
    diagnostics: Vec<lsp::Diagnostic>,
    version: Option<i32>,
) -> Notification {
    let params = lsp::PublishDiagnosticsParams { uri, diagnostics, version };
    Notification::new(say::PublishDiagnostics::METHOD.to_owned(), params)
}

/// Builds the request that asks the editor to report changes to specification files on disk.
pub fn watch_files_request() -> Request {
    let watcher = json!({ "globPattern": "**/*.{evml,esh,eml,proof,EVML,ESH,EML}" });
    let registration = json!({
        "id": "specifications",
        "method": say::DidChangeWatchedFiles::METHOD,
        "registerOptions": { "watchers": [watcher] },
    });
    let params = json!({ "registrations": [registration] });
    Request::new("specifications".to_owned().into(), "client/registerCapability".to_owned(), params)
}

/// Builds the notification that writes the error `message` to the editor's log.
pub fn log_error(message: String) -> Notification {
    let params = lsp::LogMessageParams { typ: lsp::MessageType::ERROR, message };
    Notification::new(say::LogMessage::METHOD.to_owned(), params)
}

/// Converts source locations in a document, and in the files that it includes, to the protocol.
pub struct Places<'a> {
    uri: &'a Uri,
    file: FileId,
    sources: &'a SourceMap,
    lines: Lines<'a>,
    client: &'a Client,
}

impl<'a> Places<'a> {
    /// Creates a converter for the analysed document `checked` with the URI `uri`.
    pub fn new(uri: &'a Uri, checked: &'a Checked, client: &'a Client) -> Self {
        let file = checked.file();
        let sources = &checked.analysis.sources;
        Self { uri, file, sources, lines: Lines::new(checked.text()), client }
    }

    /// Converts the compiler's diagnostic `found` to a diagnostic of the protocol.
    pub fn to_lsp_diagnostic(&self, found: &Diagnostic) -> lsp::Diagnostic {
        let related = found
            .labels
            .iter()
            .filter_map(|label| self.related_information(label.span, &label.text));
        let mut related: Vec<_> = related.collect();
        let mut span = found.primary.span;
        if span.file != self.file {
            // An error in an included file is shown at the `include`, with a link to its actual
            // location.
            let inside = self.related_information(span, &found.message);
            related = inside.into_iter().chain(related).collect();
            let here = found.labels.iter().find(|label| label.span.file == self.file);
            span = here.map_or(Span::new(self.file, 0, 0), |label| label.span);
        }
        lsp::Diagnostic {
            range: self.span_to_range(span),
            severity: Some(match found.severity {
                Severity::Error => lsp::DiagnosticSeverity::ERROR,
                Severity::Warning => lsp::DiagnosticSeverity::WARNING,
                Severity::Note => lsp::DiagnosticSeverity::INFORMATION,
            }),
            code: Some(lsp::NumberOrString::String(found.code.to_string())),
            source: Some("evc".to_owned()),
            message: if self.client.shows_related {
                diagnostic_text(found)
            } else {
                std::iter::once(diagnostic_text(found))
                    .chain(related.iter().map(related_as_text))
                    .collect()
            },
            related_information: Some(related)
                .filter(|related| self.client.shows_related && !related.is_empty()),
            ..lsp::Diagnostic::default()
        }
    }

    /// Converts the label `text` at `span` to related information of a diagnostic. Returns `None`
    /// for the library, which has no file in the editor.
    fn related_information(
        &self,
        span: Span,
        text: &str,
    ) -> Option<lsp::DiagnosticRelatedInformation> {
        let name = &self.sources.source(span.file).name;
        let uri = if span.file == self.file {
            self.uri.clone()
        } else if address::is_uri(name) {
            name.parse().ok()?
        } else {
            return None;
        };
        let location = lsp::Location { uri, range: self.span_to_range(span) };
        Some(lsp::DiagnosticRelatedInformation { location, message: text.to_owned() })
    }

    fn span_to_range(&self, span: Span) -> lsp::Range {
        if span.file == self.file {
            return range(&self.lines, span.start..span.end, self.client.encoding);
        }
        let lines = Lines::new(&self.sources.source(span.file).text);
        range(&lines, span.start..span.end, self.client.encoding)
    }
}

/// Formats `related` as an additional line of a diagnostic's message: `file:line:column: message`.
fn related_as_text(related: &lsp::DiagnosticRelatedInformation) -> String {
    let lsp::DiagnosticRelatedInformation { location, message } = related;
    let file =
        address::uri_to_path(location.uri.as_str()).unwrap_or_else(|| location.uri.to_string());
    let file = file.rsplit('/').next().unwrap_or(&file);
    let start = location.range.start;
    format!("\n{file}:{}:{}: {message}", start.line + 1, start.character + 1)
}

/// Converts the byte range `bytes` to a range of the protocol.
pub fn range(lines: &Lines<'_>, bytes: Range<u32>, encoding: Encoding) -> lsp::Range {
    let position = |offset| {
        let place = lines.position_of(offset, encoding);
        lsp::Position { line: place.line, character: place.column }
    };
    lsp::Range { start: position(bytes.start), end: position(bytes.end) }
}

/// Returns the message of the diagnostic `found`, followed by its label, notes and help, one per
/// line.
fn diagnostic_text(found: &Diagnostic) -> String {
    let here = Some(&found.primary.text).filter(|text| !text.is_empty()).cloned();
    let help = found.help.as_ref().map(|help| format!("help: {help}"));
    let lines = std::iter::once(found.message.clone())
        .chain(here)
        .chain(found.notes.iter().cloned())
        .chain(help);
    lines.collect::<Vec<_>>().join("\n")
}
