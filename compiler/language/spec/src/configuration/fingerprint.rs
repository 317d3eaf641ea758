//! Computes the fingerprint of a configuration: everything that a simulation or a search reads from
//! it.

use super::{Client, Configuration, Forgotten, Initial};

impl Configuration {
    /// Returns lines that describe the configuration. Two configurations have equal lines only if
    /// they lead to the same search. The lines leave out the name of the file, its comments and its
    /// layout.
    pub fn fingerprint(&self) -> Vec<String> {
        // The pattern names each field, so that a new field cannot be forgotten.
        let Self {
            hir,
            types,
            messages,
            clients,
            forget,
            suite,
            // `to_toml` writes these fields.
            boot: _,
            restart: _,
            only_inputs: _,
            drop: _,
            retired: _,
            guests: _,
            places: _,
            parameters: _,
            environment: _,
            tls: _,
            waives_tls: _,
            keys: _,
            verify: _,
            only: _,
            // `parameters` already contains the values of the overrides.
            overrides: _,
            file: _,
        } = self;
        let mut lines = vec![self.to_toml()];
        for (id, ty) in types {
            lines.push(format!("type {} = {}", hir[*id].name, hir.types.show(*ty)));
        }
        lines.extend(messages.iter().map(|message| self.describe_message(message)));
        for Client { requests, times, at } in clients {
            lines.push(format!("client {times:?} times at {at:?}"));
            lines.extend(requests.iter().map(|request| self.describe_message(request)));
        }
        for (forgotten, function) in forget {
            let name = match forgotten {
                Forgotten::Message(id) => format!("the message {}", id.0),
                Forgotten::Class(name) => format!("the class {name}"),
            };
            lines.push(format!("forget {name} by {}", function.text.as_str()));
        }
        let mut claims: Vec<&str> = suite.claims.iter().map(|claim| &*claim.text).collect();
        claims.sort_unstable();
        lines.extend(claims.iter().map(|claim| format!("claim {claim}")));
        lines.extend(suite.bound.iter().map(|bound| format!("bound {}", bound.text)));
        // A part of a search runs no scenario.
        for expectation in suite.expectations.iter().flatten() {
            lines.push(format!(
                "expect {} {}",
                expectation.claim.text,
                expectation.verdict.as_str()
            ));
        }
        for goal in suite.goals.iter().filter(|goal| goal.scenario.is_none()) {
            lines.push(format!("expect {} reached: {}", goal.name.text, goal.is_reached));
        }
        lines
    }

    /// Returns the line of the fingerprint for an initial message or a client's request.
    fn describe_message(&self, initial: &Initial) -> String {
        let Initial { to, message, signed, at, span: _ } = initial;
        let message = message.as_ref().map(|(id, body)| (id.0, body.text.as_str()));
        format!("message {message:?} to {to:?} at {at:?}, signed: {signed}")
    }
}
