//! A client of a gateway, with which `evc send` acts as a location that a gateway holds.

use std::collections::VecDeque;
use std::path::Path;
use std::sync::Arc;

use evc_runtime::json::Json;
use evc_runtime::{Header, Loc, Schema, Value};
use tokio::io::{AsyncWriteExt, ReadHalf, WriteHalf, split};

use super::lines::Lines;
use super::options::{GatewayError, read_secret};
use super::reply::Object;
use super::request::{Parser, parse_json_object};
use crate::config::Config;
use crate::connection::{Connection, GONE};
use crate::socket::local::LocalAddress;

/// A connection to a gateway.
pub struct GatewayClient<S> {
    address: LocalAddress,
    parser: Parser<S>,
    lines: Lines<ReadHalf<Connection>>,
    writer: WriteHalf<Connection>,
    /// The messages that have come before the reply to a request.
    unread: VecDeque<Json>,
}

impl<S: Schema> GatewayClient<S> {
    /// Connects to the gateway at `address`, and shows the secret in `secret_file` if there is one.
    ///
    /// # Errors
    /// If the address or the file is wrong, or the gateway is not reached or refuses the secret.
    pub async fn connect(
        address: &str,
        secret_file: Option<&Path>,
        config: &Config,
        schema: S,
    ) -> Result<Self, GatewayError> {
        let failed = |problem| GatewayError::new(format!("--gateway {address}"), problem);
        let address = LocalAddress::parse(address).map_err(failed)?;
        let secret = secret_file.map(read_secret).transpose()?;
        let connected = address.connect().await;
        let (reader, writer) = split(connected.map_err(|error| failed(error.to_string()))?);
        let types = config.type_parameters.iter().cloned().collect();
        let parser = Parser::new(Arc::new(schema), config, &types);
        let lines = Lines::new(reader);
        let mut client = Self { address, parser, lines, writer, unread: VecDeque::new() };
        if let Some(secret) = secret {
            client.request(Object::new("hello").with_string("secret", secret.as_str())).await?;
        }
        Ok(client)
    }

    /// Asks for the messages to the gateway's location. This ends an earlier subscription.
    ///
    /// # Errors
    /// If the gateway closes the connection.
    pub async fn subscribe(&mut self) -> Result<(), GatewayError> {
        self.request(Object::new("subscribe")).await
    }

    /// Queues a message for the node `to`.
    ///
    /// # Errors
    /// If the gateway refuses the message, or closes the connection.
    pub async fn send(
        &mut self,
        to: Loc,
        header: &Header,
        body: &Value,
    ) -> Result<(), GatewayError> {
        let request = Object::new("send").with_string("to", to.name());
        self.request(request.with_string("header", &header.to_string()).with_value("value", body))
            .await
    }

    /// Waits for the next message, and returns its sender, header and body.
    ///
    /// # Errors
    /// If the gateway has dropped messages or closes the connection, or a message does not fit the
    /// specification.
    pub async fn receive(&mut self) -> Result<(Loc, Header, Value), GatewayError> {
        let message = match self.unread.pop_front() {
            Some(message) => message,
            None => self.read_line().await?,
        };
        let from = text_field(&message, "from");
        let from = from.ok_or_else(|| self.error("the gateway has dropped messages"))?;
        let read = self.parser.read_header_and_body(&message);
        let (header, body) = read.map_err(|problem| self.error(problem))?;
        Ok((Loc::new(from), header, body))
    }

    /// Writes `request`, and waits for its reply.
    async fn request(&mut self, request: Object) -> Result<(), GatewayError> {
        let written = self.writer.write_all(request.into_line().as_bytes()).await;
        written.map_err(|error| self.error(error))?;
        loop {
            let line = self.read_line().await?;
            if !matches!(text_field(&line, "type"), Some("message" | "lost")) {
                return Ok(());
            }
            self.unread.push_back(line);
        }
    }

    /// Reads the next line. An error of the gateway, or the end of the connection, is an error.
    async fn read_line(&mut self) -> Result<Json, GatewayError> {
        let line = self.lines.next().await.map_err(|error| self.error(error))?;
        let line = line.ok_or_else(|| self.error(GONE))?;
        let object = parse_json_object(&line).map_err(|problem| self.error(problem))?;
        match text_field(&object, "reason") {
            Some(reason) => Err(self.error(reason)),
            None => Ok(object),
        }
    }

    fn error(&self, problem: impl ToString) -> GatewayError {
        GatewayError::new(format!("--gateway {}", self.address), problem)
    }
}

fn text_field<'j>(object: &'j Json, name: &str) -> Option<&'j str> {
    object.get(name)?.as_str()
}
