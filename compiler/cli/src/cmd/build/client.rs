//! The typed client of a gateway, for `evc build --emit python`, `typescript` and `go`.

use std::path::Path;

use evc_api::Disk;
use evc_api::discovery::{self, Pair};
use evc_clients::{Language, Messages, NamedRecord};
use evc_ir::Direction;
use evc_options::Overrides;
use evc_runtime::upgrade::Table;
use smol_str::SmolStr;

use crate::deployment::Session;
use crate::failure::Outcome;
use crate::output::Output;
use crate::overwrite::Inputs;

/// Generates the source code of a client in `language` for the specification `file`. The
/// configuration supplies the type parameters, and the headers that depend on parameters.
pub fn generate_client(
    language: Language,
    file: &str,
    config: Option<&Path>,
    overrides: &Overrides,
    out: Option<&Path>,
    output: &Output,
) -> Outcome<String> {
    let Pair { specification, configuration } = discovery::usual(&Disk, Path::new(file), config)?;
    let session = Session::open(&specification, &configuration, overrides, output)?;
    Inputs::from_analysis(&session.analysis)
        .with_files([&configuration])
        .check_outputs(out.map(Path::to_owned).iter())?;
    let table = Table::of(&session.program()?.schema());
    let declared = |direction| -> Vec<_> {
        let messages = session.system.messages.iter().zip(&table.messages);
        let messages = messages.filter(|(message, _)| !message.is_restart());
        messages.filter(|(message, _)| message.direction == direction).map(|(_, it)| it).collect()
    };
    let parameters = session.config.type_parameters.iter().cloned().collect();
    let records = session.system.records.iter().map(|(ty, name)| {
        let fields =
            ty.field_names().expect("it is a record").iter().map(SmolStr::as_str).collect();
        NamedRecord { name, fields }
    });
    Ok(language.generate_client(&Messages {
        name: &session.system.name,
        inputs: &declared(Direction::Input),
        outputs: &declared(Direction::Output),
        parameters: &parameters,
        records: &records.collect::<Vec<_>>(),
    }))
}
