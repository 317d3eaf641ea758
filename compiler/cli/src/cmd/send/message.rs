//! The sender and the body of a message that a command line describes.

use evc_driver::config;
use evc_hir::{Direction, Message};
use evc_runtime::{Loc, Value};

use super::arguments::Arguments;
use crate::deployment::Session;
use crate::failure::{Outcome, input_error};
use crate::output::Output;

/// Returns the external location that sends the message: the location `name`, or else the only
/// external location.
pub fn sender_location(deployment: &Session, name: Option<&str>) -> Outcome<Loc> {
    let external: Vec<Loc> = deployment.config.external().collect();
    if let Some(name) = name {
        let loc = deployment.named(name)?;
        if !external.contains(&loc) {
            return Err(input_error(format!("`{name}` is not external: a node runs there")));
        }
        return Ok(loc);
    }
    match external[..] {
        [only] => Ok(only),
        [] => Err(input_error("the configuration has no external location to act as")),
        _ => {
            let names: Vec<_> = external.iter().map(|loc| loc.name()).collect();
            let known = evc_base::quoted_list(&names);
            Err(input_error(format!("choose the location to act as with `--from`: {known}")))
        }
    }
}

/// Type-checks the message body from the command line against the declaration of its header, and
/// evaluates it.
pub fn body(deployment: &Session, arguments: &Arguments, output: &Output) -> Outcome<Value> {
    let hir = &deployment.analysis.hir;
    let header = &arguments.header;
    // Parameters may determine headers.
    let tokens = |message: &Message| deployment.configuration.header_tokens(message);
    let is_wanted = |message: &&Message| {
        tokens(message).is_some_and(|tokens| header.split_whitespace().eq(tokens))
    };
    let Some(message) = hir.messages.iter().find(is_wanted) else {
        let inputs = hir.messages.iter().filter(|message| message.direction == Direction::Input);
        let inputs: Vec<_> = inputs.filter_map(|input| Some(tokens(input)?.join(" "))).collect();
        let help = evc_base::unknown_name_hint(header, "input", "inputs", &inputs);
        return Err(input_error(format!("no message has the header `{header}`: {help}")));
    };
    if message.direction == Direction::Action {
        return Err(input_error(format!("`{}` is an action, which cannot be sent", message.name)));
    }
    let mut sources = deployment.analysis.sources.clone();
    let configuration = &deployment.configuration;
    let text = &arguments.value;
    let (value, found) =
        config::check_value(&mut sources, configuration, "<value>", text, message.ty);
    output.report(&sources, &found)?;
    let name = |name: &str| deployment.config.meaning(name);
    evc_runtime::text::eval(value.text.as_str(), &name).map_err(input_error)
}
