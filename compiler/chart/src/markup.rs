//! Users' texts in SVG and HTML.

use evc_deployment::columns::printable;

/// Escapes `text` for an element or a quoted attribute: `a < "b"` is `a &lt; &quot;b&quot;`. XML
/// has no way to write control characters, so all but line feeds are replaced.
pub fn escape_xml(text: &str) -> String {
    let text = text.split('\n').map(printable).collect::<Vec<_>>().join("\n");
    text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;").replace('"', "&quot;")
}
