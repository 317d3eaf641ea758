//! Adapts a generated module to the trait `Specification`.

use std::marker::PhantomData;

use evc_runtime::Value;
use evc_runtime::specification::{Program, Specification};

/// The specification of a generated module.
pub(crate) struct Generated<P>(PhantomData<fn() -> P>);

impl<P> Generated<P> {
    /// The only value of this type.
    pub const MODULE: Self = Self(PhantomData);
}

impl<P: Program> Specification for Generated<P> {
    type Instance = P;

    fn name(&self) -> &str {
        P::NAME
    }

    fn parameters(&self) -> Vec<&str> {
        P::PARAMETERS.to_vec()
    }

    fn constructors(&self) -> Vec<String> {
        P::CONSTRUCTORS.iter().map(ToString::to_string).collect()
    }

    fn instance(&self, values: Vec<Value>) -> Result<P, String> {
        P::new(values)
    }
}
