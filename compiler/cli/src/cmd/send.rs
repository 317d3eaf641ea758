//! `evc send`

mod arguments;
mod exchange;
mod message;

use std::time::Duration;

use evc_net::{LevelFilter, Log};
use evc_runtime::{Header, Schema};

use crate::deployment::Session;
use crate::failure::{Outcome, environment_error, input_error};
use crate::output::Output;
use crate::terminal;
pub use arguments::Arguments;
use exchange::{schema_at_node, send_and_wait, send_through_gateway};
use message::{body, sender_location};

/// Sends the message, and waits for an answer if requested.
pub fn run(arguments: &Arguments, output: &Output) -> Outcome {
    let deployment =
        Session::open(&arguments.file, &arguments.config, &arguments.overrides, output)?;
    Log { colours: terminal::is_stderr_coloured(), ..Log::new(LevelFilter::ERROR) }.start();
    let to = arguments.to.as_ref().map(|to| deployment.named(to)).transpose()?;
    if let Some(to) = to.filter(|to| deployment.config.external().any(|external| external == *to)) {
        return Err(input_error(format!("`{to}` is external: no node handles its messages")));
    }
    if let Some(wait) = &arguments.wait {
        deployment.parse_output_header(wait)?;
    }
    let body = body(&deployment, arguments, output)?;
    let schema = deployment.program()?.schema();
    let header = Header::new(arguments.header.split_whitespace());
    schema.message(&header, &body).map_err(input_error)?;
    let patience = Duration::from_secs(arguments.timeout);
    let exchange = async {
        if let (Some(gateway), Some(to)) = (&arguments.gateway, to) {
            return send_through_gateway(&deployment, gateway, to, &header, &body, arguments).await;
        }
        let from = sender_location(&deployment, arguments.from.as_deref())?;
        let schema = schema_at_node(&deployment, from, to, schema, patience).await?;
        let Ok(msg) = schema.message(&header, &body) else {
            let problem = "the body contains a value for which the nodes have a Rust type";
            return Err(input_error(problem).help(
                "for `Bytes` and `Encoded`, set the type parameter to `String` in the \
                 configuration, and write a string; send other types from a Rust program",
            ));
        };
        send_and_wait(&deployment, from, to, &msg, schema, arguments, patience).await
    };
    evc_net::block_on(exchange).map_err(environment_error)?
}
