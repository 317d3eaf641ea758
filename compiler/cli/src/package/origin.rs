//! The generated module of a specification, with a list of the texts that it was generated from.
//!
//! In a project, the module may be older than these texts. File times do not show this, because a
//! fresh clone has new ones. So the module lists each text with a digest, which the project's
//! `build.rs` compares with the files.

use evc_base::FileId;
use evc_driver::Analysis;

/// The start of a module's line that lists a text.
const TEXT: &str = "//! text ";

/// The name of a text from standard input.
const STDIN: &str = "<stdin>";

/// Returns a generated module with the list of texts in its documentation.
pub fn with_origin(module: String, analysis: &Analysis) -> String {
    match (module.split_once("\n\n"), texts(analysis)) {
        (Some((head, code)), Some(texts)) => format!("{head}\n//!\n{texts}\n{code}"),
        _ => module,
    }
}

/// One line for each text: its digest, and its path relative to the specification's folder. `None`
/// if a text is not a file whose name fits on a line.
fn texts(analysis: &Analysis) -> Option<String> {
    let name = &analysis.sources.source(analysis.file).name;
    let folder = name.rfind(['/', '\\']).and_then(|end| name.get(..=end)).unwrap_or_default();
    let line = |file: FileId| {
        let source = analysis.sources.source(file);
        let path = source.name.strip_prefix(folder)?;
        let is_file = path != STDIN && !path.contains(char::is_control);
        is_file.then(|| format!("{TEXT}{} {path}\n", digest(&source.written().text)))
    };
    analysis.file_ids().map(line).collect()
}

/// The digest of a text: 64-bit FNV-1a, independent of line ends and of a byte order mark.
fn digest(text: &str) -> String {
    let bytes = text.trim_start_matches('\u{feff}').bytes().filter(|byte| *byte != b'\r');
    let digest = bytes.fold(0xcbf2_9ce4_8422_2325, |digest: u64, byte| {
        (digest ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3)
    });
    format!("{digest:016x}")
}
