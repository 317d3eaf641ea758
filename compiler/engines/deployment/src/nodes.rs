//! Converts a checked configuration to the form that nodes read. Nodes have no compiler, so values
//! are passed as source text.

use std::path::Path;

use evc_base::{Diagnostic, SourceMap, Span, codes};
use evc_config::node::Config;
use evc_config::node::{ConfigError, Initial, Parameter, Place, PublicKey, Tls, forgetful_nodes};
use evc_hir::ty::{Con, View};
use evc_hir::{Builtin, Expr, ExprKind, Hir, Param, ParamId};
use evc_runtime::{Header, Loc, Value};
use evc_spec::{self as spec, Configuration};

/// Converts a checked `configuration` to the `Config` that nodes read, with its values as source
/// text.
pub fn to_node_config(configuration: &Configuration, sources: &SourceMap) -> Config {
    let line = |span: Span| sources.position(span).line as usize;
    let parameter = |(id, value): &(ParamId, spec::Value)| Parameter {
        name: configuration.hir[*id].name.to_string(),
        text: value.text.as_str().to_owned(),
        line: line(value.text.span()),
    };
    let message = |message| to_node_message(message, configuration, sources);
    let file = sources.source(configuration.file).name.clone();
    let folder = Path::new(&file).parent().unwrap_or(Path::new(""));
    let signers = configuration.places.signers.iter();
    let hir = &configuration.hir;
    let types = configuration.types.iter();
    let types = types.map(|(id, ty)| (hir[*id].name.to_string(), hir.types.show(*ty)));
    Config {
        tls: configuration.tls.as_ref().map(|tls| Tls::of_table(folder, tls)),
        signers: signers.map(|signer| PublicKey::of(signer, line(signer.span))).collect(),
        keys: evc_config::node::keys(folder, configuration.keys.as_deref()),
        file,
        boot: configuration.boot,
        has_lossy_links: configuration.environment.loses_messages(),
        forgetful: forgetful_nodes(
            &configuration.places,
            &configuration.environment,
            configuration.restart,
        ),
        waives_tls: configuration.waives_tls,
        only_inputs: configuration.only_inputs,
        drop: configuration.drop.clone(),
        retired: configuration.retired.iter().map(|name| evc_runtime::Loc::new(name)).collect(),
        guests: configuration.guests.clone(),
        places: configuration.places.locations.iter().map(Place::from).collect(),
        parameters: configuration.parameters.iter().map(parameter).collect(),
        type_parameters: types.collect(),
        messages: configuration.messages.iter().filter_map(message).collect(),
        constructors: spec::constructor_names(&configuration.hir),
    }
}

/// Converts an initial `message` to the form that nodes read. Returns `None` if it has no
/// destination.
pub fn to_node_message(
    message: &spec::Initial,
    configuration: &Configuration,
    sources: &SourceMap,
) -> Option<Initial> {
    let value = message.message.as_ref().map(|(_, value)| &value.text);
    Some(Initial {
        to: Loc::new(message.to.as_deref()?),
        header: Header::new(configuration.header_of(message).iter().map(String::as_str)),
        text: value.map_or("()", |text| text.as_str()).to_owned(),
        signed: message.signed,
        line: sources.position(value.map_or(message.span, |text| text.span())).line as usize,
    })
}

/// Returns an error for each value in `configuration` that nodes cannot compute without a compiler.
pub fn find_uncomputable_values(configuration: &Configuration, config: &Config) -> Vec<Diagnostic> {
    let names = |name: &str| {
        let is_parameter = config.parameters.iter().any(|parameter| parameter.name == name);
        // Only the names matter here, because nothing is computed.
        config.meaning(name).or(is_parameter.then_some(Value::Unit))
    };
    let parameters = configuration.parameters.iter().map(|(_, value)| value);
    let requests = configuration.clients.iter().flat_map(|client| {
        // Each destination has the same values.
        let first = client.requests.first().map(|request| &request.to);
        client.requests.iter().filter(move |request| Some(&request.to) == first)
    });
    let messages = configuration.messages.iter().chain(requests);
    let messages = messages.filter_map(|message| message.message.as_ref());
    let only = configuration.only.iter().map(|(_, value)| value);
    let forget = configuration.forget.iter().map(|(_, value)| value);
    let values = parameters.chain(messages.map(|(_, value)| value)).chain(only).chain(forget);
    let refused = values.filter_map(|value| {
        let (span, reason) = match first_cons_span(&value.expr) {
            // Nodes would read the `.` as a field access.
            Some(span) => (span, "write the list as `[a; b]`".to_owned()),
            None => {
                let error = evc_runtime::text::check(value.text.as_str(), &names).err()?;
                (value.text.span_at_position(error.line, error.column), error.message)
            }
        };
        let help =
            "use only literals, locations, operators, functions and conditionals in the value";
        let title = "nodes cannot compute this value";
        Some(Diagnostic::error(codes::NEEDS_COMPILER, span, title).here(reason).help(help))
    });
    refused.collect()
}

/// Returns the source location of the first list cons operator `.` in `expr`, if any.
fn first_cons_span(expr: &Expr) -> Option<Span> {
    let mut found = None;
    expr.for_each_subexpr(&mut |part| {
        if matches!(part.kind, ExprKind::Builtin(Builtin::Cons)) {
            found.get_or_insert(part.span);
        }
    });
    found
}

/// Evaluates the parameters of a specification from `config`, in the same way as nodes do.
pub(crate) fn evaluate_parameters(hir: &Hir, config: &Config) -> Result<Vec<Value>, ConfigError> {
    let names: Vec<_> = hir.params.iter().map(|param| param.name.as_str()).collect();
    let typed = |(value, param): (Value, &Param)| match hir.types.view(param.ty) {
        View::Con(Con::Bag, _) => value.as_bag_parameter(),
        _ => value,
    };
    Ok(config.values(&names)?.into_iter().zip(&hir.params).map(typed).collect())
}
