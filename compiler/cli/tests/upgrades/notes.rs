//! A program with a Rust type for the type parameter of `notes.evml`, in several versions.

use std::path::Path;
use std::sync::mpsc;
use std::thread::{self, JoinHandle};

use evc_net::{Cluster, Config, Predecessor, Stopper};
use evc_runtime::{Datum, Fixed, Loc};

#[allow(dead_code, reason = "the tests read no messages")]
mod spec {
    evc_macros::event_class!(file = "tests/upgrades/notes.evml");
}

/// Declares a module with a type `Note`: a text, whose bytes end in a zero.
macro_rules! note {
    ($module:ident $(, $constant:item)*) => {
        pub mod $module {
            use evc_runtime::wire::{Reader, WireError};
            use evc_runtime::{Datum, Value};

            #[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
            pub struct Note(String);

            impl Datum for Note {
                $($constant)*

                fn to_value(&self) -> Value {
                    self.0.to_value()
                }

                fn from_value(value: &Value) -> Option<Self> {
                    String::from_value(value).map(Self)
                }

                fn encode(&self, out: &mut Vec<u8>) {
                    out.extend(self.0.bytes().chain([0]));
                }

                fn decode(input: &mut Reader<'_>) -> Result<Self, WireError> {
                    let mut text = String::new();
                    while let byte @ 1.. = input.take_byte()? {
                        text.push(byte.into());
                    }
                    Ok(Self(text))
                }
            }
        }
    };
}

// The program of an older evc had its type at this path, without a name.
note!(named, const TYPE_NAME: Option<&'static str> = Some("Note"););
note!(moved, const TYPE_NAME: Option<&'static str> = Some("Note"););
note!(unnamed);
note!(by_path, const TYPE_NAME: Option<&'static str> = Some("upgrades::notes::named::Note"););
note!(changed, const TYPE_NAME: Option<&'static str> = Some("Note");, const TYPE_VERSION: u32 = 2;);

/// The messages, and the process at a location.
type Installed<T> = (spec::Messages<T>, Option<spec::Node<T>>);

fn install<T: Datum>(config: &Config, at: Loc) -> Result<Installed<T>, String> {
    let values = config.values(spec::Params::NAMES).map_err(|error| error.to_string())?;
    let params = Fixed::new(spec::Params::from_values(&values)?);
    Ok((spec::Messages::new(), spec::at(&params, at).map_err(|fault| fault.to_string())?))
}

/// A node on a thread of its own. It stops, and stores its state, when this value is dropped.
pub struct Running {
    stopper: Stopper,
    thread: Option<JoinHandle<()>>,
}

/// Starts a node with the type `T`, the configuration `notes.toml` and the data of a folder.
pub fn start<T: Datum>(folder: &Path, node: &str) -> Result<Running, String> {
    start_from::<T, T>(folder, node)
}

/// Starts a node that takes over from a program with the type `Old`.
pub fn start_from<T: Datum, Old: Datum>(folder: &Path, node: &str) -> Result<Running, String> {
    let config = Config::read(&folder.join("notes.toml")).expect("the test has written it");
    let at = Loc::new(node);
    let data = folder.join("data");
    let (sender, started) = mpsc::channel();
    let run = async move {
        let (schema, process) = install::<T>(&config, at).expect("the configuration fits");
        let own = Predecessor::new("notes", config.clone(), install::<T>).own();
        let before = own.and(Some(Predecessor::new("old", config.clone(), install::<Old>)));
        let builder = Cluster::builder(&config, schema).node(at, process).data(data);
        let builder = builder.without_peers(true).changing(["base".to_owned()]);
        let bound = builder.predecessor(before).bind().await;
        let stopper = bound.as_ref().map(Cluster::stopper).map_err(ToString::to_string);
        sender.send(stopper).expect("the test waits");
        if let Ok(cluster) = bound {
            cluster.run().await.expect("the node ends without an error");
        }
    };
    let thread = thread::spawn(|| evc_net::block_on(run).expect("there is a runtime"));
    match started.recv().expect("the thread does not panic") {
        Ok(stopper) => Ok(Running { stopper, thread: Some(thread) }),
        Err(error) => thread.join().map(|()| Err(error)).expect("the thread does not panic"),
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        self.stopper.stop();
        let ended = self.thread.take().map(JoinHandle::join);
        assert!(matches!(ended, Some(Ok(()))) || thread::panicking(), "the node has failed");
    }
}
