//! `evc verify --explore`: serves the page for exploring the states by hand.

use evc_api::ChartFormat;
use evc_api::verify::{Case, Explorer, NoRun};

use crate::failure::{Outcome, environment};
use crate::output::print;

mod server;

use server::{Answer, Request, Server};

const HTML: &str = "text/html; charset=utf-8";

/// Serves the page until the program is stopped.
pub fn explore(case: &Case, port: u16) -> Outcome {
    let server = Server::open(port).map_err(|error| {
        environment(format!("cannot listen at port {port} of this machine: {error}"))
    })?;
    let explorer = Explorer::new(case)?;
    print(&format!("explore it at http://{}/ until Ctrl-C\n", server.address()))?;
    server.serve(|request| answer(&explorer, request));
    Ok(())
}

fn answer(explorer: &Explorer<'_>, request: &Request) -> Answer {
    let page = |kind, body| Answer { status: "200 OK", kind, head: String::new(), body };
    if request.path == "/" {
        let head = "Content-Security-Policy: default-src 'none'; connect-src 'self'; \
                    style-src 'unsafe-inline'; script-src 'unsafe-inline'; img-src data:; \
                    base-uri 'none'; form-action 'none'; frame-ancestors 'none'\r\n";
        return Answer { head: head.to_owned(), ..page(HTML, explorer.page()) };
    }
    if !["/state", "/trace", "/chart"].contains(&request.path.as_str()) {
        return Answer::refusal("404 Not Found", "there is no such page");
    }
    let choices = request.query.strip_prefix("run=").ok_or(NoRun::Impossible);
    let run = match choices.and_then(|choices| explorer.run(choices)) {
        Ok(run) => run,
        Err(NoRun::Impossible) => {
            let why = "`run` is not a list of choices that are possible one after the other";
            return Answer::refusal("400 Bad Request", why);
        }
        Err(NoRun::Unrepeatable) => {
            let why = "the simulator cannot reproduce this run";
            return Answer::refusal("500 Internal Server Error", why);
        }
    };
    match request.path.as_str() {
        "/trace" => {
            let head = "Content-Disposition: attachment; filename=\"run.jsonl\"\r\n".to_owned();
            Answer { head, ..page("application/jsonl", run.trace.to_json_lines()) }
        }
        "/chart" => page(HTML, ChartFormat::Html.draw(&run.chart())),
        _ => page("application/json", run.state()),
    }
}
