//! The modules that the suite `twins` compares with the interpreter.

use std::path::Path;

use evc_fixtures::systems;

use crate::configured::entries;

/// A module for each system in the folder `codegen`.
pub fn text() -> String {
    let mut modules = Vec::new();
    for path in entries(Path::new("../codegen")) {
        if path.extension().is_some_and(|ending| ending == "rs") {
            continue;
        }
        let name = path.file_stem().and_then(|name| name.to_str()).expect("names are text");
        let (sources, system) = systems::system(name);
        let rust = evc_codegen::generate(&system, &sources).expect("nothing in it is refused");
        let analysis = systems::analysis(name);
        let module =
            rust.in_place(|usual| evc_driver::lower_keeping_functions(&analysis, usual)).module();
        modules.push(format!("pub mod {name} {{\n{module}}}\n"));
    }
    modules.concat()
}
