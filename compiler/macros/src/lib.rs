//! event_class!: evml inside Rust.
//!
//! This file is only the entry point that a procedural macro needs. `tokens` passes the arguments
//! to `evc_driver::rust`, which translates them as it does for the commands, and `expand` generates
//! the module's items or errors.

mod expand;
mod tokens;

#[cfg(test)]
mod tests;

use std::path::PathBuf;

use evc_base::Position;
use evc_driver::rust::Place;
use proc_macro::TokenStream;

use expand::Call;

/// Compiles a specification and expands to the items of its module: `Params`, `Msg`, `Messages`,
/// `Node`, `at` and what they need. Put it into a module of its own, in a package that depends on
/// `evc-runtime`.
///
/// There are three forms. The specification itself, as tokens:
///
/// ```
/// mod echo {
///     evc_macros::event_class! {
///         specification echo
///         parameter server : Loc
///         /// Says a number twice.
///         input say : Int * Loc
///         output said : Int
///         let answer slf (n, client) = {said::send client (n + n)};;
///         main (answer o (say::base)) @ {server}
///     }
/// }
/// use evc_runtime::{Effects, Fixed, Loc, Process};
///
/// let (server, client) = (Loc::new("server"), Loc::new("client"));
/// let params = Fixed::new(echo::Params { server });
/// let mut process = echo::at(&params, server)?.expect("the server runs a process");
/// let mut effects = Effects::new();
/// process.step(echo::Msg::Say(21, client), &mut effects)?;
/// assert_eq!(effects.sends()[0].msg, echo::Msg::Said(42));
/// # Ok::<(), evc_runtime::Fault>(())
/// ```
///
/// `event_class!(file = "ring.evml")` reads a file, whose path is relative to the package's
/// directory; `event_class!("…")` compiles the text of a string literal, which may be raw. Files
/// that a specification includes are looked for in the package's directory, or beside the file that
/// includes them. The package is rebuilt when one of them changes.
///
/// # evml as tokens of Rust
///
/// Rust's lexer reads the program first, so a few things are written in another way. The first two
/// are allowed in files too.
///
/// | in files | here |
/// |---|---|
/// | `\x. x + 1` | `fn x => x + 1` |
/// | `m'base`, `m'send`, … | `m::base`, `m::send`, … |
/// | `m''send`, `m''broadcast` | `m::'send`, `m::'broadcast` |
/// | `P'state`, `P'memory` | `P::state`, `P::memory` |
/// | `n#` | `n #` |
/// | `bag-map`, `l-before`, … | `bag_map`, `l_before`, … |
/// | `(* … *)`, `(** … *)` | `// …`, `/// …` |
/// | `` `a` `` | `tok!("a")` |
/// | `/\`, `\/`, ` ``a b`` `, `''a` | `evml!(r"/\")`, `evml!(r"\/")`, … |
///
/// `evml!("…")` inserts arbitrary evml source. Names cannot contain quote characters. The library's
/// functions for all collections, such as `set_map`, need an `import` here.
///
/// # Errors
///
/// All errors in a specification are reported at once; tokens that mean nothing in evml are
/// reported first. Errors of the first form point at the tokens in the Rust file. Errors of the
/// other forms give a line and a column: in the file that is read or, for a string, in the Rust
/// file. Warnings are not shown, because Rust does not let macros warn; `evc check src/main.rs`
/// shows them.
///
/// # Claims
///
/// The macro does not check invariants and guarantees. `evc verify src/main.rs` does: each command
/// reads the specification from the Rust file.
#[proc_macro]
pub fn event_class(input: TokenStream) -> TokenStream {
    let root = std::env::var_os("CARGO_MANIFEST_DIR").map(PathBuf::from);
    let file = proc_macro::Span::call_site().file();
    let file = file.rsplit(['/', '\\']).next().unwrap_or(&file);
    let call = Call { root: root.as_deref(), file, place_of: source_range_of };
    expand::expand(input.into(), call).into()
}

/// Returns the start and end position of `span` in its source file.
fn source_range_of(span: proc_macro2::Span) -> Place {
    let position = |span: proc_macro::Span| Position {
        line: span.line() as u32,
        column: span.column() as u32,
    };
    let span = span.unwrap();
    position(span.start())..position(span.end())
}
