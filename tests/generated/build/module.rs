//! Generated modules, and what runs them by name.

use std::fmt::Write as _;

use evc_fixtures::injection::instrumented;

/// A specification as Rust.
pub struct Module {
    /// What the suite calls it.
    pub key: String,
    /// The module as the generator has written it.
    pub rust: String,
}

/// The modules, and a function `run` that runs the one of a name with injected faults. The suite
/// must have a `Runner` and its result `Ran` in scope.
pub fn print(modules: &[Module]) -> String {
    let mut text = String::new();
    let mut arms = String::new();
    for (number, Module { key, rust }) in modules.iter().enumerate() {
        let words = key.to_lowercase();
        let words: Vec<_> = words.split(|c: char| !c.is_ascii_alphanumeric()).collect();
        let words = words.into_iter().filter(|word| !word.is_empty()).collect::<Vec<_>>();
        // The number tells `ping-pong` from `ping_pong`.
        let name = format!("m{number}_{}", words.join("_"));
        let rust = instrumented(rust);
        writeln!(text, "pub mod {name} {{\n{rust}}}\n").expect("a string takes all text");
        writeln!(
            arms,
            "        {key:?} => {{
            let values = given(<{name}::Params>::NAMES);
            let params = evc_runtime::Fixed::new(<{name}::Params>::from_values(&values)?);
            let schema = <{name}::Messages>::of(&params)?;
            let (schema, install) = boxed(schema, |loc| {name}::at(&params, loc));
            Ok(runner.run(schema, &|loc| Injected::of(install(loc))))
        }}"
        )
        .expect("a string takes all text");
    }
    format!(
        "{text}
use evc_fixtures::boxing::boxed;
use evc_fixtures::injection::Injected;

/// The run of the specification of that name; `given` tells the values of its parameters.
///
/// # Errors
/// Why the parameters are refused.
pub fn run(
    key: &str,
    runner: &Runner<'_>,
    given: &dyn Fn(&[&str]) -> Vec<evc_runtime::Value>,
) -> Result<Ran, String> {{
    match key {{
{arms}        _ => panic!(\"{{key}} is not among the generated modules\"),
    }}
}}
"
    )
}
