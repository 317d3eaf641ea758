//! Type-erased specifications and their instances.

use super::process::AnyProcess;
use super::schema::AnySchema;
use crate::specification::{Instance, Specification};
use crate::{Fault, Loc, Value};

/// A borrowed specification, whose processes and schemas are boxed.
pub struct AnySpecification<'s> {
    name: &'s str,
    parameters: Vec<&'s str>,
    constructors: Vec<String>,
    instantiate: Box<Instantiate<'s>>,
}

type Instantiate<'s> = dyn Fn(Vec<Value>) -> Result<AnyInstance<'s>, String> + Sync + 's;

impl<'s> AnySpecification<'s> {
    /// Borrows the `typed` specification.
    pub fn new(typed: &'s (impl Specification + Sync)) -> Self {
        let instantiate = |values| Ok(AnyInstance(Box::new(Boxing(typed.instance(values)?))));
        Self {
            name: typed.name(),
            parameters: typed.parameters(),
            constructors: typed.constructors(),
            instantiate: Box::new(instantiate),
        }
    }
}

impl<'s> Specification for AnySpecification<'s> {
    type Instance = AnyInstance<'s>;

    fn name(&self) -> &str {
        self.name
    }

    fn parameters(&self) -> Vec<&str> {
        self.parameters.clone()
    }

    fn constructors(&self) -> Vec<String> {
        self.constructors.clone()
    }

    fn instance(&self, values: Vec<Value>) -> Result<Self::Instance, String> {
        (self.instantiate)(values)
    }
}

/// A boxed instance.
pub struct AnyInstance<'s>(Box<dyn Instance<Process = AnyProcess, Schema = AnySchema> + 's>);

impl Instance for AnyInstance<'_> {
    type Process = AnyProcess;
    type Schema = AnySchema;

    fn messages(&self) -> AnySchema {
        self.0.messages()
    }

    fn install(&self, loc: Loc) -> Result<Option<AnyProcess>, Fault> {
        self.0.install(loc)
    }
}

/// An adapter that boxes the processes and the schema of an instance.
struct Boxing<I>(I);

impl<I: Instance> Instance for Boxing<I> {
    type Process = AnyProcess;
    type Schema = AnySchema;

    fn messages(&self) -> AnySchema {
        AnySchema::new(self.0.messages())
    }

    fn install(&self, loc: Loc) -> Result<Option<AnyProcess>, Fault> {
        AnyProcess::installed(self.0.install(loc))
    }
}
