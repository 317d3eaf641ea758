//! The ids by which trees refer to declarations.

macro_rules! ids {
    ($($(#[$doc:meta])* $name:ident;)*) => {$(
        $(#[$doc])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub struct $name(pub u32);
    )*};
}

ids! {
    /// Names a value parameter.
    ParamId;
    /// Names a constant.
    ConstantId;
    /// Names a message.
    MessageId;
    /// Names a top-level definition.
    DefId;
    /// Names a local variable.
    LocalId;
    /// Names an included specification.
    IncludeId;
    /// Names a property.
    PropertyId;
}
