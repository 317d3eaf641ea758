//! Sends a message to a node, and prints the answers as they come.

use std::time::Duration;

use evc_interp::Messages;
use evc_ir::TypeKind;
use evc_net::client::messages_of;
use evc_net::gateway::GatewayClient;
use evc_net::{Client, ClientError, printable};
use evc_runtime::{Header, Loc, Value};
use tokio::time::timeout;

use super::arguments::Arguments;
use crate::deployment::Session;
use crate::failure::{Outcome, environment_error, error_with_exit_code};
use crate::output::print;

/// How long to wait for further messages after the expected one.
const AFTERWARDS: Duration = Duration::from_millis(300);

/// The maximum number of further messages to print, so that an endless stream does not block the
/// command.
const FURTHER_MAX: u32 = 100;

/// Adapts `schema` to the Rust types that the destination node uses for type parameters. Queries
/// the node only if the specification has type parameters.
pub async fn schema_at_node(
    deployment: &Session,
    from: Loc,
    to: Option<Loc>,
    schema: Messages,
    patience: Duration,
) -> Outcome<Messages> {
    let system = &deployment.system;
    let is_generic = system.types.iter().any(|def| def.kind == TypeKind::Parameter);
    if !is_generic {
        return Ok(schema);
    }
    let Some(node) = to.or_else(|| deployment.config.internal().next()) else { return Ok(schema) };
    let table = messages_of(&deployment.config, from, node, &schema, patience).await;
    let table = table.map_err(|error| error_with_exit_code(&error, error.exit_code()))?;
    Ok(match table.rust_types() {
        Some(labels) => schema.with_rust_types(system, labels, table.type_names.clone()),
        None => schema,
    })
}

/// Sends `msg` to `to`, and with `--wait` prints the answers until the expected header arrives. If
/// `to` is `None`, sends it to all nodes, provided that they are all upgraded.
pub async fn send_and_wait(
    deployment: &Session,
    from: Loc,
    to: Option<Loc>,
    msg: &evc_interp::Message,
    schema: Messages,
    arguments: &Arguments,
    patience: Duration,
) -> Outcome {
    let opened = Client::open(&deployment.config, from, schema).await;
    let failed = |error: ClientError| error_with_exit_code(&error, error.exit_code());
    let mut client = opened.map_err(failed)?;
    match to {
        Some(to) if arguments.sign => {
            client.send_signed(to, msg, patience).await.map_err(failed)?
        }
        Some(to) => client.send(to, msg, patience).await.map_err(failed)?,
        None => {
            let switched = client.switch(deployment.system.version, msg, arguments.sign, patience);
            switched.await.map_err(environment_error)?;
        }
    }
    print_answers(deployment, arguments, async |patience| Ok(client.receive(patience).await)).await
}

/// Sends a message to `to` through the gateway at `address`, and with `--wait` prints the answers.
pub async fn send_through_gateway(
    deployment: &Session,
    address: &str,
    to: Loc,
    header: &Header,
    body: &Value,
    arguments: &Arguments,
) -> Outcome {
    let schema = deployment.program()?.schema();
    let sending = async {
        let secret_file = arguments.secret_file.as_deref();
        let mut client =
            GatewayClient::connect(address, secret_file, &deployment.config, schema).await?;
        if arguments.wait.is_some() {
            client.subscribe().await?;
        }
        client.send(to, header, body).await.map(|()| client)
    };
    let seconds = arguments.timeout;
    let late = |_| environment_error(format!("the gateway has not replied within {seconds} s"));
    let sent = timeout(Duration::from_secs(seconds), sending).await.map_err(late)?;
    let mut client = sent.map_err(environment_error)?;
    print_answers(deployment, arguments, async |patience| {
        timeout(patience, client.receive()).await.ok().transpose().map_err(environment_error)
    })
    .await
}

/// With `--wait`, prints the answers until the expected header has arrived. `receive` returns the
/// next answer, unless none arrives in the given time.
async fn print_answers(
    deployment: &Session,
    arguments: &Arguments,
    mut receive: impl AsyncFnMut(Duration) -> Outcome<Option<(Loc, Header, Value)>>,
) -> Outcome {
    let Some(wait) = &arguments.wait else { return Ok(()) };
    let wanted = Header::new(wait.split_whitespace());
    let remembered = deployment.remembered();
    let mut found = false;
    let mut patience = Duration::from_secs(arguments.timeout);
    let mut further = 0;
    while let Some((from, header, value)) = receive(patience).await? {
        let value = remembered.spellings.body(&header, &value);
        print(&(printable(&format!("{from}  {header} {value}")) + "\n"))?;
        found |= header == wanted;
        // Messages that were queued for the client arrive first; the effects of this message
        // follow.
        if found {
            patience = AFTERWARDS;
            further += 1;
        }
        if further > FURTHER_MAX {
            break;
        }
    }
    if found {
        return Ok(());
    }
    let seconds = arguments.timeout;
    Err(environment_error(format!("no `{wait}` arrived within {seconds} s")))
}
