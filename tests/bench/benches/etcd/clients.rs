//! The smallest clients that read and write keys: RESP for `kv`, and gRPC for etcd.

use std::error::Error;
use std::ops::Range;

use bytes::Bytes;
use h2::client::SendRequest;
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::TcpStream;

type Outcome<T> = Result<T, Box<dyn Error + Send + Sync>>;

/// A system that is measured.
#[derive(Clone, Copy, Debug)]
pub enum System {
    Kv,
    /// The build of `kv` that the variable `KV_BEFORE` names.
    EarlierKv,
    Etcd,
}

impl System {
    /// The two systems of this run, in the order of their figures in the table.
    pub fn compared() -> [Self; 2] {
        let has_earlier = std::env::var_os("KV_BEFORE").is_some();
        [Self::Kv, if has_earlier { Self::EarlierKv } else { Self::Etcd }]
    }

    pub fn name(self) -> &'static str {
        match self {
            Self::Kv => "kv",
            Self::EarlierKv => "`KV_BEFORE`",
            Self::Etcd => "etcd",
        }
    }
}

/// A connection to a server.
pub enum Client {
    Kv(BufReader<TcpStream>),
    Etcd(SendRequest<Bytes>),
}

fn key(number: u64) -> Vec<u8> {
    format!("key{number:013}").into_bytes()
}

/// A field of a protocol buffer that has bytes or a message.
fn field(number: u8, content: &[u8]) -> Vec<u8> {
    let mut bytes = vec![number << 3 | 2];
    evc_runtime::wire::put_len(content.len(), &mut bytes);
    bytes.extend(content);
    bytes
}

impl Client {
    pub async fn connect(system: System, address: &str) -> Outcome<Self> {
        let stream = TcpStream::connect(address).await?;
        stream.set_nodelay(true)?;
        Ok(match system {
            System::Kv | System::EarlierKv => Self::Kv(BufReader::new(stream)),
            System::Etcd => {
                let (requests, connection) = h2::client::handshake(stream).await?;
                tokio::spawn(connection);
                Self::Etcd(requests)
            }
        })
    }

    /// Writes some keys in one request, with values of a length.
    pub async fn write(&mut self, keys: Range<u64>, bytes: usize) -> Outcome<()> {
        let value = vec![b'v'; bytes];
        match self {
            Self::Kv(stream) => set(stream, keys, &value).await,
            Self::Etcd(requests) => put(requests, keys, &value).await,
        }
    }

    /// A linearizable read of a key.
    pub async fn read(&mut self, number: u64) -> Outcome<()> {
        match self {
            Self::Kv(stream) => get(stream, &key(number)).await,
            Self::Etcd(requests) => call(requests, "Range", &field(1, &key(number))).await,
        }
    }
}

/// Whether the server with this address of metrics takes itself for the leader.
pub async fn is_leader(metrics: &str) -> Outcome<bool> {
    let mut stream = TcpStream::connect(metrics).await?;
    stream.write_all(b"GET /metrics HTTP/1.0\r\n\r\n").await?;
    let mut page = String::new();
    stream.read_to_string(&mut page).await?;
    let gauges = ["evc_log_is_leader", "etcd_server_is_leader"];
    let mut ones = page.lines().filter(|line| line.ends_with(" 1"));
    Ok(ones.any(|line| gauges.iter().any(|gauge| line.starts_with(gauge))))
}

async fn get(stream: &mut BufReader<TcpStream>, key: &[u8]) -> Outcome<()> {
    let head = format!("*2\r\n$3\r\nGET\r\n${}\r\n", key.len());
    stream.write_all(&[head.as_bytes(), key, b"\r\n"].concat()).await?;
    let mut reply = String::new();
    stream.read_line(&mut reply).await?;
    if !reply.starts_with('$') {
        return Err(reply.into());
    }
    if reply != "$-1\r\n" {
        stream.read_line(&mut reply).await?;
    }
    Ok(())
}

async fn set(stream: &mut BufReader<TcpStream>, keys: Range<u64>, value: &[u8]) -> Outcome<()> {
    let mut request =
        format!("*{}\r\n$4\r\nMSET\r\n", 1 + 2 * (keys.end - keys.start)).into_bytes();
    for word in keys.flat_map(|number| [key(number), value.to_vec()]) {
        request.extend([format!("${}\r\n", word.len()).as_bytes(), &word, b"\r\n"].concat());
    }
    stream.write_all(&request).await?;
    let mut reply = String::new();
    stream.read_line(&mut reply).await?;
    if reply == "+OK\r\n" { Ok(()) } else { Err(reply.into()) }
}

/// One key is a `PutRequest`. Several are the successes of a `TxnRequest`.
async fn put(requests: &SendRequest<Bytes>, keys: Range<u64>, value: &[u8]) -> Outcome<()> {
    let put = |number| [field(1, &key(number)), field(2, value)].concat();
    let (method, message) = match keys.end - keys.start {
        1 => ("Put", put(keys.start)),
        _ => ("Txn", keys.flat_map(|number| field(2, &field(2, &put(number)))).collect()),
    };
    call(requests, method, &message).await
}

async fn call(requests: &SendRequest<Bytes>, method: &str, message: &[u8]) -> Outcome<()> {
    let head = http::Request::post(format!("http://etcd/etcdserverpb.KV/{method}"));
    let head = head.header("content-type", "application/grpc").header("te", "trailers").body(())?;
    let (response, mut body) = requests.clone().ready().await?.send_request(head, false)?;
    let length = u32::try_from(message.len())?.to_be_bytes();
    body.send_data([&[0], &length[..], message].concat().into(), true)?;
    let mut reply = response.await?.into_body();
    while let Some(data) = reply.data().await {
        reply.flow_control().release_capacity(data?.len())?;
    }
    match reply.trailers().await? {
        Some(end) if end.get("grpc-status").is_some_and(|status| status == "0") => Ok(()),
        end => Err(format!("etcd refuses: {end:?}").into()),
    }
}
