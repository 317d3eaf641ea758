//! Adds to a generated module the list of source files that it was generated from.
//!
//! In a project, the module may be older than these source files. Modification times do not show
//! this, because a fresh clone resets them. So the module lists each source file with a digest,
//! which the project's `build.rs` compares with the file.

use evc_base::FileId;
use evc_driver::Analysis;

/// The prefix of a line that lists a source file in a generated module.
const TEXT: &str = "//! text ";

/// The name of a source file that comes from standard input.
const STDIN: &str = "<stdin>";

/// Returns the generated `module` with the list of its source files added to its doc comment.
pub fn with_origin(module: String, analysis: &Analysis) -> String {
    match (module.split_once("\n\n"), source_list_lines(analysis)) {
        (Some((head, code)), Some(texts)) => format!("{head}\n//!\n{texts}\n{code}"),
        _ => module,
    }
}

/// Returns one line for each source file, with its digest and its path relative to the
/// specification's directory. Returns `None` if a source is not a file whose name fits on a line.
fn source_list_lines(analysis: &Analysis) -> Option<String> {
    let name = &analysis.sources.source(analysis.file).name;
    let folder = name.rfind(['/', '\\']).and_then(|end| name.get(..=end)).unwrap_or_default();
    let line = |file: FileId| {
        let source = analysis.sources.source(file);
        let path = source.name.strip_prefix(folder)?;
        let is_file = path != STDIN && !path.contains(char::is_control);
        is_file.then(|| format!("{TEXT}{} {path}\n", source_digest(&source.original_file().text)))
    };
    analysis.file_ids().map(line).collect()
}

/// Returns the 64-bit FNV-1a hash of `text` in hexadecimal, ignoring carriage returns.
fn source_digest(text: &str) -> String {
    let bytes = text.bytes().filter(|byte| *byte != b'\r');
    let digest = bytes.fold(0xcbf2_9ce4_8422_2325, |digest: u64, byte| {
        (digest ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3)
    });
    format!("{digest:016x}")
}
