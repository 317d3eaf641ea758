//! The grammar, production by production: valid texts give the expected tree, and invalid ones are
//! rejected.

mod choices;
mod declarations;
mod expressions;
mod lexical;
mod terms;
