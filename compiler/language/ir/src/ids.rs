//! Typed indices into a system's tables.

macro_rules! ids {
    ($($(#[$doc:meta])* $name:ident;)*) => {$(
        $(#[$doc])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub struct $name(pub u32);

        impl $name {
            /// Returns the ID as an index into its table.
            pub fn index(self) -> usize {
                self.0 as usize
            }
        }
    )*};
}

ids! {
    /// Identifies a parameter of a system.
    ParamId;
    /// Identifies a message of a system.
    MessageId;
    /// Identifies a function of a system.
    FunctionId;
    /// Identifies a procedure of a system.
    ProcedureId;
    /// Identifies a machine of a system.
    MachineId;
    /// Identifies a state variable of a machine.
    VarId;
    /// Identifies a group of a machine.
    GroupId;
    /// Identifies a local variable of an action, of a function, or of a machine's placement and
    /// initial values.
    LocalId;
}
