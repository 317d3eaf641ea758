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

/// A change that the editor made to a text.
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
        let start = lines.offset(start, encoding) as usize;
        let end = lines.offset(end, encoding) as usize;
        text.replace_range(start.min(end)..end.max(start), &self.text);
    }
}

/// A notification from the editor.
pub enum News {
    /// A text was opened.
    Opened {
        /// The text's URI.
        uri: Uri,
        /// The version of the text.
        version: i32,
        /// The whole text.
        text: String,
    },
    /// A text was changed.
    Changed {
        /// The text's URI.
        uri: Uri,
        /// The version of the text after the changes.
        version: i32,
        /// The changes, in order.
        edits: Vec<Edited>,
    },
    /// A text was closed.
    Closed {
        /// The text's URI.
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

/// Reads a notification.
///
/// # Errors
/// If its parameters are invalid.
pub fn news(notification: Notification) -> Result<News, ParamsError> {
    let params = notification.params;
    Ok(match notification.method.as_str() {
        say::Exit::METHOD => News::Exit,
        say::Initialized::METHOD => News::Ready,
        say::DidOpenTextDocument::METHOD => {
            let lsp::DidOpenTextDocumentParams { text_document: it } = read(params)?;
            News::Opened { uri: it.uri, version: it.version, text: it.text }
        }
        say::DidChangeTextDocument::METHOD => changed(read(params)?),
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

fn changed(params: lsp::DidChangeTextDocumentParams) -> News {
    let edited = |change: lsp::TextDocumentContentChangeEvent| Edited {
        range: change.range.map(|range| (place(range.start), place(range.end))),
        text: change.text,
    };
    let edits = params.content_changes.into_iter().map(edited).collect();
    News::Changed { uri: params.text_document.uri, version: params.text_document.version, edits }
}

/// Converts a position of the protocol.
pub fn place(position: lsp::Position) -> Place {
    Place { line: position.line, column: position.character }
}

/// The parameters of a message.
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
pub fn introduction(params: Value) -> Result<(Client, Vec<String>), ParamsError> {
    let root = params.get("rootUri").and_then(Value::as_str).map(str::to_owned);
    let params: lsp::InitializeParams = read(params)?;
    let folders = params
        .workspace_folders
        .map(|folders| folders.into_iter().map(|folder| folder.uri.as_str().to_owned()).collect());
    // Editors that support only one folder give it as `rootUri`.
    let folders = folders.unwrap_or_else(|| root.into_iter().collect());
    Ok((Client::of(params.capabilities), folders))
}

/// The answer to `initialize`: the server's capabilities.
pub fn abilities(client: &Client) -> Value {
    let encoding = match client.encoding {
        Encoding::Utf8 => "utf-8",
        Encoding::Utf16 => "utf-16",
    };
    // Editors that do not support the options of these two methods expect `true`.
    let rename = match client.prepares_renames {
        true => json!({ "prepareProvider": true }),
        false => json!(true),
    };
    let fixes = match client.takes_fixes {
        true => json!({ "codeActionKinds": ["quickfix"] }),
        false => json!(false),
    };
    let legend = json!({ "tokenTypes": colours::KINDS, "tokenModifiers": colours::MODIFIERS });
    json!({
        "capabilities": {
            "positionEncoding": encoding,
            // The editor sends only the changes of open texts.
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

/// The notification that shows the diagnostics of a text.
pub fn publish(uri: &Uri, version: i32, checked: &Checked, client: &Client) -> Notification {
    let places = Places::new(uri, checked, client);
    let shown = checked.diagnostics().iter().map(|found| places.diagnostic(found)).collect();
    publication(uri.clone(), shown, Some(version))
}

/// The notification that removes the diagnostics of a text.
pub fn withdraw(uri: Uri) -> Notification {
    publication(uri, Vec::new(), None)
}

fn publication(uri: Uri, diagnostics: Vec<lsp::Diagnostic>, version: Option<i32>) -> Notification {
    let params = lsp::PublishDiagnosticsParams { uri, diagnostics, version };
    Notification::new(say::PublishDiagnostics::METHOD.to_owned(), params)
}

/// The request to report changes of specifications on disk.
pub fn watch() -> Request {
    let watcher = json!({ "globPattern": "**/*.{evml,esh,eml,proof,EVML,ESH,EML}" });
    let registration = json!({
        "id": "specifications",
        "method": say::DidChangeWatchedFiles::METHOD,
        "registerOptions": { "watchers": [watcher] },
    });
    let params = json!({ "registrations": [registration] });
    Request::new("specifications".to_owned().into(), "client/registerCapability".to_owned(), params)
}

/// The notification that writes an error to the editor's log.
pub fn log_error(message: String) -> Notification {
    let params = lsp::LogMessageParams { typ: lsp::MessageType::ERROR, message };
    Notification::new(say::LogMessage::METHOD.to_owned(), params)
}

/// Converts places of a text, and of those it includes, to the protocol.
pub struct Places<'a> {
    uri: &'a Uri,
    file: FileId,
    sources: &'a SourceMap,
    lines: Lines<'a>,
    client: &'a Client,
}

impl<'a> Places<'a> {
    /// Converts the places of an analysed text.
    pub fn new(uri: &'a Uri, checked: &'a Checked, client: &'a Client) -> Self {
        let file = checked.file();
        let sources = &checked.analysis.sources;
        Self { uri, file, sources, lines: Lines::new(checked.text()), client }
    }

    /// Converts a diagnostic.
    pub fn diagnostic(&self, found: &Diagnostic) -> lsp::Diagnostic {
        let related = found.labels.iter().filter_map(|label| self.related(label.span, &label.text));
        let mut related: Vec<_> = related.collect();
        let mut span = found.primary.span;
        if span.file != self.file {
            // An error in an included text is shown at the `include`, with a link to its place.
            let inside = self.related(span, &found.message);
            related = inside.into_iter().chain(related).collect();
            let here = found.labels.iter().find(|label| label.span.file == self.file);
            span = here.map_or(Span::new(self.file, 0, 0), |label| label.span);
        }
        lsp::Diagnostic {
            range: self.range(span),
            severity: Some(match found.severity {
                Severity::Error => lsp::DiagnosticSeverity::ERROR,
                Severity::Warning => lsp::DiagnosticSeverity::WARNING,
                Severity::Note => lsp::DiagnosticSeverity::INFORMATION,
            }),
            code: Some(lsp::NumberOrString::String(found.code.to_string())),
            source: Some("evc".to_owned()),
            message: match self.client.shows_related {
                true => message(found),
                false => {
                    std::iter::once(message(found)).chain(related.iter().map(written)).collect()
                }
            },
            related_information: Some(related)
                .filter(|related| self.client.shows_related && !related.is_empty()),
            ..lsp::Diagnostic::default()
        }
    }

    /// A place that is related to a diagnostic. Places in the library have no file in the editor.
    fn related(&self, span: Span, text: &str) -> Option<lsp::DiagnosticRelatedInformation> {
        let name = &self.sources.source(span.file).name;
        let uri = match span.file == self.file {
            true => self.uri.clone(),
            false => name.parse().ok().filter(|_| address::is_uri(name))?,
        };
        let location = lsp::Location { uri, range: self.range(span) };
        Some(lsp::DiagnosticRelatedInformation { location, message: text.to_owned() })
    }

    fn range(&self, span: Span) -> lsp::Range {
        if span.file == self.file {
            return range(&self.lines, span.start..span.end, self.client.encoding);
        }
        let lines = Lines::new(&self.sources.source(span.file).text);
        range(&lines, span.start..span.end, self.client.encoding)
    }
}

/// A related place as an additional line of the diagnostic's message.
fn written(related: &lsp::DiagnosticRelatedInformation) -> String {
    let lsp::DiagnosticRelatedInformation { location, message } = related;
    let file = address::path(location.uri.as_str()).unwrap_or_else(|| location.uri.to_string());
    let file = file.rsplit('/').next().unwrap_or(&file);
    let start = location.range.start;
    format!("\n{file}:{}:{}: {message}", start.line + 1, start.character + 1)
}

/// Converts a byte range.
pub fn range(lines: &Lines<'_>, bytes: Range<u32>, encoding: Encoding) -> lsp::Range {
    let position = |offset| {
        let place = lines.place(offset, encoding);
        lsp::Position { line: place.line, character: place.column }
    };
    lsp::Range { start: position(bytes.start), end: position(bytes.end) }
}

/// The message of a diagnostic with its notes and hints, one per line.
fn message(found: &Diagnostic) -> String {
    let here = Some(&found.primary.text).filter(|text| !text.is_empty()).cloned();
    let help = found.help.as_ref().map(|help| format!("help: {help}"));
    let lines = std::iter::once(found.message.clone())
        .chain(here)
        .chain(found.notes.iter().cloned())
        .chain(help);
    lines.collect::<Vec<_>>().join("\n")
}
