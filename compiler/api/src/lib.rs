//! evc as a library. The `evc` command is built on it, and a Rust test or a web page can use it
//! too.
//!
//! ```
//! use evc_api::{Answer, Memory, Plain, Specification, verify};
//!
//! let text = r"specification counter
//!     parameter node : Loc
//!     input add : Int
//!     process Sum = \slf. 0 on add slf n sum = sum + n ;;
//!     invariant small on sum in Sum'state == sum < 3 ;;
//!     main Sum @ {node}";
//! let configuration = r#"
//!     locations = { a = "127.0.0.1:7001" }
//!     parameters = { node = "a" }
//!     clients = [{ to = "a", header = "add", values = ["1"] }]"#;
//! let files = Memory::from_iter([("counter.evml", text), ("counter.toml", configuration)]);
//!
//! let deployment = Specification::load(files, "counter.evml")?.configure("counter.toml")?;
//! let report = verify(&deployment, &verify::Settings::default(), &Plain)?;
//! assert_eq!(report.answer(), Answer::No, "{report}");
//! assert!(report.to_string().contains("invariant small: violated"));
//! # Ok::<(), evc_api::Error>(())
//! ```
//!
//! | question | function | module |
//! |---|---|---|
//! | What happens in one run, or in many? | [`simulate`] | [`sim`] |
//! | Does any run of a configuration violate a claim? | [`verify()`] | [`mod@verify`] |
//! | Do the claims hold for any number of processes? | [`prove()`] | [`mod@prove`] |
//! | Does some run explain the log of another program? | [`conform()`] | [`mod@conform`] |
//!
//! Each function takes `Settings`, which are plain data with defaults, and returns a `Report`. A
//! report contains its [`Answer`], the text that the command prints, JSON, and the trace and chart
//! of its run. It also lists what was [left out](LeftOut). A violated claim is returned as a
//! report; an [`Error`] means that the check could not be run.
//!
//! The library has no files, clock or output of its own. A [`Specification`] reads the [`Files`]
//! from which it was loaded, and a [`Host`] supplies the rest. The library starts threads only if
//! the host offers several, or to get a large stack; on WebAssembly it starts none.

mod advice;
mod answer;
mod chart_format;
#[cfg(test)]
mod conditions;
pub mod conform;
mod deployment;
pub mod discovery;
mod drawing;
mod error;
pub mod history;
mod host;
mod json;
mod left_out;
mod lemmas;
pub mod parts;
mod proof;
pub mod prove;
pub mod sim;
mod source;
mod specification;
mod style;
pub mod upgrade;
mod verdicts;
pub mod verify;

pub use answer::Answer;
pub use chart_format::ChartFormat;
pub use conform::conform;
pub use deployment::Deployment;
pub use error::{Diagnostics, Error, Reason, Result};
pub use evc_chart::Palette;
pub use evc_chart::sequence::Chart;
pub use evc_config::Failures;
pub use evc_driver::{Disk, Files, Memory};
pub use evc_runtime::trace::Trace;
pub use evc_solver::Solver;
pub use host::{Host, Plain};
pub use left_out::{LeftOut, Omission, OmissionKind};
pub use prove::prove;
pub use sim::simulate;
pub use specification::Specification;
pub use style::Style;
pub use verify::verify;
