//! The runtime of evml processes: values, messages, effects, traces and a deterministic simulator.
//!
//! A process is a function from a message to effects; it has no clock, socket, thread or randomness
//! of its own. The [simulator](sim), network nodes and the model checker step the same processes,
//! and none of them can distinguish an interpreted process from a generated one.
//!
//! Reading order: [`loc`], [`header`], [`value`], [`signed`] and [`digest`] define the data;
//! [`process`], [`effects`] and [`fault`] define processes; [`mod@schema`], [`datum`], [`wire`],
//! [`text`] and [`json`] convert messages; [`trace`] records a run, [`ordering`] provides its
//! causal order, and [`sim`] simulates one; [`saved`] stores
//! states, [`upgrade`] passes stored states to other versions, and [`rust_type`] identifies the
//! user's types in them. Generated code also uses [`group`], [`depth`], [`list`], [`map`] and
//! [`num`]; deep recursion uses [`stack`].
//!
//! A [`specification`] is the interface of a whole generated program, and [`remote`] steps the
//! processes of such a program from outside. The modules that only evc and generated code use are
//! hidden from this documentation.
//!
//! - Maps are persistent trees, because the old state must be kept until a step has ended without a
//!   run-time error.
//! - Locations are interned for the life of the program. Only names that the program itself chose
//!   are interned, so peers cannot make the table grow.
//! - The wire format is that of `postcard`, with our own encoder, because the interpreter knows
//!   types only at run time. A property test compares the bytes.

pub mod datum;
pub mod depth;
pub mod digest;
pub mod dynamic;
pub mod effects;
#[doc(hidden)]
pub mod erased;
pub mod fault;
pub mod fixed;
mod fnv;
pub mod function;
pub mod group;
pub mod header;
pub mod json;
#[doc(hidden)]
pub mod list;
pub mod loc;
pub mod machine;
#[doc(hidden)]
pub mod num;
pub mod ordering;
pub mod pace;
pub mod parameter;
pub mod payload;
pub mod process;
pub mod record;
#[doc(hidden)]
pub mod remote;
pub mod rng;
pub mod rust_type;
#[doc(hidden)]
pub mod saved;
pub mod schema;
#[doc(hidden)]
pub mod shown;
pub mod signed;
#[doc(hidden)]
pub mod signed_types;
pub mod sim;
pub mod specification;
pub mod stack;
mod sum;
#[doc(hidden)]
pub mod takeover;
pub mod text;
pub mod trace;
mod ty;
#[doc(hidden)]
pub mod typed_wire;
pub mod upgrade;
pub mod value;
pub mod wire;

pub use datum::canonical;
pub use datum::{Bag, Datum, Real, Sum};
pub use digest::Digest;
pub use effects::{Effects, Send};
pub use fault::{Fault, FaultKind, Site};
pub use fixed::{Constant, Fixed};
pub use function::Function;
pub use group::{Concerned, Group, Risk, Spawned};
pub use header::{Header, Tok};
pub use loc::Loc;
pub use parameter::{Parameter, Values};
pub use payload::{Bytes, Encoded};
pub use process::Process;
pub use saved::{Saved, Storage};
pub use schema::{Schema, SchemaError};
pub use signed::Signed;
pub use trace::Record;
pub use value::Value;
pub use value::map::{self, Map, Set};
