//! Converts a parsed document to the `Config` of a node, which has no type information.

use std::path::Path;

use crate::{Content, Document, Given, Places, Reader};
use evc_base::{Diagnostic, SourceMap, Span};
use evc_runtime::{Header, Loc};

use super::{
    Config, ConfigError, Finding, Initial, Parameter, Place, PublicKey, Tls, forgetful_nodes, keys,
};

/// Parses and checks `text`, the content of the configuration `file`.
pub(super) fn parse_config(file: &str, text: &str) -> Result<Config, ConfigError> {
    let mut sources = SourceMap::new();
    let id = sources.add(file, text);
    let (document, mut found) = crate::read(Reader::Node, id, text);
    let line = |span: Span| sources.position(span).line as usize;
    if let Some(document) = document {
        let (places, errors) = Places::resolve(&document);
        found.extend(errors);
        for message in &document.messages {
            found.extend(message.to.as_ref().and_then(|to| places.undeclared_error(to)));
            found.extend(places.unsignable_error(message.signed));
        }
        if found.is_empty() {
            return Ok(build_config(file, &document, &places, line));
        }
    }
    found.sort_by_key(|finding| finding.primary.span);
    let findings = found.iter().map(|finding| Finding {
        line: line(finding.primary.span),
        text: format_on_one_line(finding),
    });
    Err(ConfigError::Invalid { file: file.to_owned(), findings: findings.collect() })
}

/// Formats the diagnostic `finding` on one line, with its notes and its hint, but without a source
/// excerpt.
fn format_on_one_line(finding: &Diagnostic) -> String {
    let notes: Vec<_> = finding.notes.iter().map(|note| note.trim()).collect();
    let notes = if notes.is_empty() { String::new() } else { format!(": {}", notes.join(", ")) };
    let help = finding.help.as_ref().map(|help| format!("; {help}")).unwrap_or_default();
    format!("{}{notes}{help}", finding.message)
}

/// Builds the `Config` from a `document` without errors. `line` returns the line number of a span.
fn build_config(
    file: &str,
    document: &Document,
    places: &Places,
    line: impl Fn(Span) -> usize,
) -> Config {
    const SOUND: &str = "what is missing in a configuration was reported";
    let folder = Path::new(file).parent().unwrap_or(Path::new(""));
    let parameter = |parameter: &crate::Parameter| {
        let name = parameter.name.text.clone();
        match &parameter.given {
            Given::Type(text) | Given::Expr(text) | Given::Any(text) => {
                Parameter { name, text: text.as_str().to_owned(), line: line(text.span()) }
            }
            Given::Unread => panic!("{SOUND}"),
        }
    };
    let message = |message: &crate::Message| match &message.content {
        Content::Full { header: Some(header), value: Some(value), .. } => Initial {
            to: Loc::new(&message.to.as_ref().expect(SOUND).text),
            header: Header::new(header.tokens.iter().map(String::as_str)),
            text: value.as_str().to_owned(),
            signed: message.signed.is_some(),
            line: line(value.span()),
        },
        _ => panic!("{SOUND}"),
    };
    let parameters: Vec<Parameter> = document.parameters.iter().map(parameter).collect();
    Config {
        file: file.to_owned(),
        boot: document.boot,
        has_lossy_links: document.environment.loses_messages(),
        forgetful: forgetful_nodes(places, &document.environment, document.restart),
        only_inputs: document.only_inputs,
        drop: document.drop.clone(),
        retired: document.retired.iter().map(|name| Loc::new(&name.text)).collect(),
        guests: document.guests.clone(),
        places: places.locations.iter().map(Place::from).collect(),
        type_parameters: parameters.iter().map(|it| (it.name.clone(), it.text.clone())).collect(),
        parameters,
        messages: document.messages.iter().map(message).collect(),
        constructors: Vec::new(),
        tls: document.tls.as_ref().map(|tls| Tls::of_table(folder, tls)),
        waives_tls: document.waives_tls,
        signers: places
            .signers
            .iter()
            .map(|signer| PublicKey::of(signer, line(signer.span)))
            .collect(),
        keys: keys(folder, document.keys.as_deref()),
    }
}
