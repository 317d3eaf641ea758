//! Generates the declaration of the specification that a program runs.

use evc_ir::System;

use crate::rust::facts;

/// Returns the `evc_net::program!` declaration for `system`, in a form that every version of
/// `evc-net` accepts. The generated module must be called `spec`. The declaration depends on the
/// current contents of the module, so use it only for code that is generated together with the
/// module, or for projects whose runtime may be old.
pub fn program_declaration(system: &System, computed: bool, generic: bool) -> String {
    // Types that the specification leaves open are `Value`.
    let messages = if generic { "<spec::Messages>" } else { "spec::Messages" };
    // Computing headers from parameters may fail.
    let messages = if computed {
        format!("|params| {messages}::new(params)")
    } else {
        format!("|_| Ok({messages}::new())")
    };
    let constructors = match &facts::all_constructors(system)[..] {
        [] => String::new(),
        names => format!(", &{names:?}"),
    };
    let name = system.name.as_str();
    format!("evc_net::program! {{\n    Specification, {name:?}, spec, {messages}{constructors}\n}}")
}
