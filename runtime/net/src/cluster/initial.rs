//! The initial messages of a configuration, as the nodes of a program receive them.

use evc_runtime::{Loc, Schema};
use tracing::warn;

use crate::config::{Config, ConfigError, Problem};
use crate::inputs::InputRule;
use crate::signing;

/// Returns the initial messages of `config`, and signs the signed values in those that go to the
/// nodes in `here`. Warns about messages that have no effect, and about missing keys.
pub(super) fn load_initial_messages<S: Schema>(
    config: &Config,
    schema: &S,
    here: &[Loc],
) -> Result<Vec<(Loc, S::Msg)>, ConfigError> {
    let file = &config.file;
    let mut initial = config.messages(schema)?;
    let input_rule = InputRule::from_config(config, schema)?;
    for ((_, msg), written) in initial.iter().zip(&config.messages) {
        let refused = |error| config.at(written.line, Problem::Negative(format!("{error}")));
        input_rule.enforce_initial(schema, msg).map_err(refused)?;
    }
    if schema.authenticates() && config.signers.is_empty() {
        warn!(
            "`{file}` has no table [signers]: messages are sent without signatures, and \
             `'verify` recognises none; `evc keys` makes keys"
        );
        initial = initial.into_iter().map(|(to, msg)| (to, schema.mark(msg, false))).collect();
    }
    if schema.has_signed_values() && config.signers.is_empty() {
        warn!(
            "`{file}` has no table [signers]: messages with signed values are lost; `evc keys` \
             makes keys"
        );
    } else if schema.has_signed_values() {
        for (_, msg) in initial.iter().filter(|(to, _)| here.contains(to)) {
            signing::sign_initial_message(config, schema, msg)?;
        }
    }
    for (to, msg) in &initial {
        if config.place(*to).is_some_and(|place| place.external) {
            let header = schema.header(msg);
            warn!("the initial message {header:?} to {to} has no effect: {to} is external");
        }
    }
    Ok(initial)
}
