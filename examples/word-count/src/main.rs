//! A program that runs the dispatcher, submits its arguments as jobs, and does the work.

mod spec {
    include!(concat!(env!("OUT_DIR"), "/dispatch.rs"));
}

use std::collections::BTreeSet;
use std::error::Error;

use evc_net::{Cluster, Config, Program};
use spec::Msg;

evc_net::program!(Dispatch, "word-count", spec);

fn main() -> Result<(), String> {
    evc_net::start_log(evc_net::LevelFilter::WARN);
    let ended = evc_net::block_on(run()).map_err(|error| error.to_string())?;
    ended.map_err(|error| error.to_string())
}

async fn run() -> Result<(), Box<dyn Error>> {
    let mut arguments = std::env::args().skip(1);
    let path = arguments.next().ok_or("usage: word-count CONFIG TEXT...")?;
    let mut open: BTreeSet<String> = arguments.collect();

    let config = Config::read(path.as_ref())?;
    let program = Dispatch::new(config.values(Dispatch::PARAMETERS)?)?;
    let dispatcher = program.params.dispatcher;
    let builder = Cluster::builder(&config, program.schema());
    let mut cluster = builder.node(dispatcher, program.at(dispatcher)?).bind().await?;
    let mut client = cluster.client(&config, program.params.worker).await?;
    let stopper = cluster.stopper();
    let running = tokio::spawn(cluster.run());

    for text in &open {
        client.send(dispatcher, &Msg::Submit(text.clone()))?;
    }
    while !open.is_empty() {
        match client.receive().await {
            Some((from, Msg::Work(text))) => {
                println!("counting: {text}");
                let words = text.split_whitespace().count().try_into()?;
                client.send(from, &Msg::Done(text, words))?;
            }
            Some((_, Msg::Result(text, words))) => {
                println!("{words} words: {text}");
                open.remove(&text);
            }
            Some((from, other)) => return Err(format!("{from} has sent {other:?}").into()),
            None => break,
        }
    }
    stopper.stop();
    Ok(running.await??)
}
