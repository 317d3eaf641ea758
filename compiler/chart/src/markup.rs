//! Users' texts in SVG and HTML.

/// Escapes `text` for an element or a quoted attribute: `a < "b"` is `a &lt; &quot;b&quot;`.
pub fn escape_xml(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;").replace('"', "&quot;")
}
