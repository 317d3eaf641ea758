//! The systems in the folder `codegen`, for the suite `twins` and the script that builds it.

use std::path::Path;

use evc_base::SourceMap;
use evc_driver::Memory;
use evc_ir::System;

/// The system of a name: that of a specification, or else one that is written as automata.
pub fn system(name: &str) -> (SourceMap, System) {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("codegen");
    let read = |file: &str| std::fs::read_to_string(folder.join(file)).expect("the text is there");
    let file = format!("{name}.evml");
    if folder.join(&file).exists() {
        let mut memory = Memory::default();
        memory.insert(&file, read(&file));
        let analysis = evc_driver::analyse(&memory, &file).expect("the text is there");
        let system = evc_driver::lower(&analysis).unwrap_or_else(|found| panic!("{found:#?}"));
        return (analysis.sources, system);
    }
    let file = format!("{name}.ir");
    let text = read(&file);
    let system = evc_ir_reader::parse(&text).unwrap_or_else(|errors| panic!("{errors:#?}"));
    assert_eq!(evc_ir::verify::verify(&system), Ok(()));
    let mut sources = SourceMap::new();
    sources.add(&file, text);
    (sources, system)
}
