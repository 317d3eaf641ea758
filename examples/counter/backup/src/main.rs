//! The backup, for `evc drive`: it answers each line of its input with the messages that it sends.

use std::error::Error;

use serde::Deserialize;
use serde_json::json;

#[derive(Default, Deserialize)]
struct Parameters {
    primary: String,
    client: String,
}

#[derive(Deserialize)]
struct Request {
    position: i64,
    amount: i64,
}

#[derive(Deserialize)]
struct Question {
    parameters: Option<Parameters>,
    restarts: Option<String>,
    value: Option<Request>,
}

#[derive(Default)]
struct Backup {
    position: i64,
    sum: i64,
}

fn main() -> Result<(), Box<dyn Error>> {
    let mut parameters = Parameters::default();
    let mut backup = Backup::default();
    for line in std::io::stdin().lines() {
        let question: Question = serde_json::from_str(&line?)?;
        if question.parameters.is_some() || question.restarts.as_deref() == Some("fresh") {
            backup = Backup::default();
        }
        parameters = question.parameters.unwrap_or(parameters);
        let mut sends = Vec::new();
        if let Some(Request { position, amount }) = question.value {
            if position == backup.position + 1 {
                backup = Backup { position, sum: backup.sum + amount };
                sends
                    .push(json!({"to": parameters.client, "header": "total", "value": backup.sum}));
            }
            let position = backup.position;
            sends.push(json!({"to": parameters.primary, "header": "copied", "value": position}));
        }
        println!("{}", json!({"sends": sends}));
    }
    Ok(())
}
