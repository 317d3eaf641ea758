//! The sender and the body of a message that a command line describes.

use evc_driver::config;
use evc_hir::{Direction, Message};
use evc_runtime::{Loc, Value};

use super::arguments::Arguments;
use crate::deployment::Session;
use crate::failure::{Outcome, input};
use crate::output::Output;

/// The external location that sends the message.
pub fn client(deployment: &Session, name: Option<&str>) -> Outcome<Loc> {
    let external: Vec<Loc> = deployment.config.external().collect();
    if let Some(name) = name {
        let loc = deployment.named(name)?;
        if !external.contains(&loc) {
            return Err(input(format!("`{name}` is not external: a node runs there")));
        }
        return Ok(loc);
    }
    match external[..] {
        [only] => Ok(only),
        [] => Err(input("the configuration has no external location to act as")),
        _ => {
            let names: Vec<_> = external.iter().map(|loc| loc.name()).collect();
            let known = evc_base::listed(&names);
            Err(input(format!("choose the location to act as with `--from`: {known}")))
        }
    }
}

/// Checks the body against the declaration of the message with this header.
pub fn body(deployment: &Session, arguments: &Arguments, output: &Output) -> Outcome<Value> {
    let hir = &deployment.analysis.hir;
    let header = &arguments.header;
    // Parameters may determine headers.
    let tokens = |message: &Message| deployment.configuration.tokens_of(message);
    let is_wanted = |message: &&Message| {
        tokens(message).is_some_and(|tokens| header.split_whitespace().eq(tokens))
    };
    let Some(message) = hir.messages.iter().find(is_wanted) else {
        let inputs = hir.messages.iter().filter(|message| message.direction == Direction::Input);
        let inputs: Vec<_> = inputs.filter_map(|input| Some(tokens(input)?.join(" "))).collect();
        let help = evc_base::alternatives(header, "input", "inputs", &inputs);
        return Err(input(format!("no message has the header `{header}`: {help}")));
    };
    if message.direction == Direction::Action {
        return Err(input(format!("`{}` is an action, which cannot be sent", message.name)));
    }
    let mut sources = deployment.analysis.sources.clone();
    let configuration = &deployment.configuration;
    let text = &arguments.value;
    let (value, found) =
        config::check_value(&mut sources, configuration, "<value>", text, message.ty);
    output.report(&sources, &found)?;
    let name = |name: &str| deployment.config.meaning(name);
    evc_runtime::text::eval(value.text.as_str(), &name).map_err(input)
}
