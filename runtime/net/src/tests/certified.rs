//! Nodes that authenticate themselves with certificates.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use evc_runtime::Loc;
use rcgen::{
    BasicConstraints, CertificateParams, CertifiedIssuer, DnType, ExtendedKeyUsagePurpose, IsCa,
    KeyPair, date_time_ymd,
};
use tokio::io::{AsyncReadExt, AsyncWriteExt};

use super::cut::cut_after;
use super::kit::{
    LIMIT, Messages, Running, Seen, client, exchange, msg, player, send, start, unused,
};
use crate::config::{dns_name, file_name};
use crate::transport::security::Security;
use crate::versions::Purpose;
use crate::{Cluster, Config, Options, Silent};

/// A folder with certificates, which is deleted after the test.
pub struct Folder(pub PathBuf);

impl Drop for Folder {
    fn drop(&mut self) {
        std::fs::remove_dir_all(&self.0).unwrap();
    }
}

pub type Authority = CertifiedIssuer<'static, KeyPair>;

pub fn authority() -> Authority {
    authority_until(4000)
}

/// An authority that expires in the year `end`.
pub fn authority_until(end: i32) -> Authority {
    let mut params = CertificateParams::default();
    params.not_after = date_time_ymd(end, 1, 1);
    params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
    // Two authorities with the same name must be distinguished.
    params.distinguished_name.push(DnType::CommonName, "tests");
    CertifiedIssuer::self_signed(params, KeyPair::generate().unwrap()).unwrap()
}

impl Folder {
    pub fn new(test: &str) -> Self {
        let folder = std::env::temp_dir().join(format!("evc-tls-{}-{test}", std::process::id()));
        std::fs::create_dir_all(&folder).unwrap();
        Self(folder)
    }

    pub fn write(&self, file: &str, text: &str) {
        std::fs::write(self.0.join(file), text).unwrap();
    }

    /// Creates a certificate for `subject` that expires in the year `end`, in the files of the
    /// location `file`.
    pub fn certify(&self, by: &Authority, file: &str, subject: &str, end: i32) {
        let mut params = CertificateParams::new([dns_name(Loc::new(subject))]).unwrap();
        params.not_after = date_time_ymd(end, 1, 1);
        params.extended_key_usages =
            vec![ExtendedKeyUsagePurpose::ClientAuth, ExtendedKeyUsagePurpose::ServerAuth];
        let key = KeyPair::generate().unwrap();
        self.write(&format!("{file}.pem"), &params.signed_by(&key, by).unwrap().pem());
        self.write(&format!("{file}.key"), &key.serialize_pem());
    }

    /// Creates valid certificates for all locations.
    pub fn sound(&self) -> Authority {
        let authority = authority();
        self.write("authority.pem", &authority.pem());
        for name in ["a", "b", "client"] {
            self.certify(&authority, name, name, 4000);
        }
        authority
    }

    pub fn tls(&self) -> crate::config::Tls {
        let config = format!(
            "[tls]\nauthority = '{0}/authority.pem'\n\
            certificate = '{0}/{{name}}.pem'\nkey = '{0}/{{name}}.key'",
            self.0.display()
        );
        Config::parse("test.toml", &config).unwrap().tls.unwrap()
    }
}

pub fn config(folder: &Folder) -> Config {
    Config { tls: Some(folder.tls()), ..super::kit::config() }
}

#[tokio::test]
async fn certified_nodes_and_clients_talk() {
    let folder = Folder::new("talk");
    folder.sound();
    talk(&config(&folder)).await;
}

#[cfg(unix)]
#[tokio::test]
async fn certified_nodes_talk_through_unix_sockets() {
    let folder = Folder::new("unix");
    folder.sound();
    let mut config = config(&folder);
    for place in &mut config.places {
        place.address = format!("unix:{}/{}", folder.0.display(), place.loc);
    }
    talk(&config).await;
    // Lets the client's task end, which releases its address.
    tokio::task::yield_now().await;
    // A node that needs certificates says so to one without.
    let open = Config { tls: None, ..config.clone() };
    let mut nodes = start(&config, &["a"]).await;
    let error = refused(&open, &mut nodes, "rejected: TLS").await;
    assert!(error.contains("TLS is spoken here"), "{error}");
    nodes.stop().await;
}

async fn talk(config: &Config) {
    let nodes = start(config, &["a", "b"]).await;
    let mut client = client(config).await;
    exchange(&mut client, 1).await;
    // More than fits into a TLS record, and more than the system accepts at once.
    send(&client, "a", msg("burst", 1000)).await;
    for i in 1..=1000 {
        assert_eq!(super::kit::receive(&mut client).await, format!("a done {i}"));
    }
    assert_eq!(nodes.counters("a").causes_counted(), []);
    assert_eq!(nodes.counters("b").causes_counted(), []);
    nodes.stop().await;
}

/// Certificates and keys may be saved in other encodings, and contain names that tools have added.
#[tokio::test]
async fn certificates_are_read_however_they_were_saved() {
    let folder = Folder::new("saved");
    folder.sound();
    let again = |file: &str, save: &dyn Fn(String) -> Vec<u8>| {
        let path = folder.0.join(file);
        std::fs::write(&path, save(std::fs::read_to_string(&path).unwrap())).unwrap();
    };
    let utf16 = |text: String| -> Vec<u8> {
        format!("\u{feff}{text}").encode_utf16().flat_map(u16::to_le_bytes).collect()
    };
    again("authority.pem", &utf16);
    again("a.pem", &|text| format!("\u{feff}{}", text.replace('\n', "\r\n")).into());
    again("a.key", &utf16);
    again("b.pem", &|text| [b"subject=CN = M\xfcller\n", text.as_bytes()].concat());
    again("b.key", &|text| text.replace('\n', "\r").into());
    let config = config(&folder);
    let nodes = start(&config, &["a", "b"]).await;
    let mut client = client(&config).await;
    exchange(&mut client, 1).await;
    nodes.stop().await;
}

/// The error that a client gets when `a` refuses it. Also waits until `a` has reported `cause`.
pub async fn refused(config: &Config, nodes: &mut Running, cause: &'static str) -> String {
    let sent = client(config).await.send(Loc::new("a"), &msg("burst", 1), LIMIT).await;
    // Lets the client's task end, which releases its address.
    tokio::task::yield_now().await;
    nodes.until(Seen::Rejected(cause)).await;
    sent.unwrap_err().to_string()
}

#[tokio::test]
async fn a_certificate_that_proves_nothing_is_refused_on_both_sides() {
    let folder = Folder::new("refused");
    let own = folder.sound();
    let config = config(&folder);
    let mut nodes = start(&config, &["a", "b"]).await;

    folder.certify(&own, "client", "client", 2020);
    let text = refused(&config, &mut nodes, "rejected: TLS").await;
    assert!(text.ends_with("the peer refuses this side's certificate: it has expired"), "{text}");

    folder.certify(&authority(), "client", "client", 4000);
    let text = refused(&config, &mut nodes, "rejected: TLS").await;
    assert!(text.ends_with("certificate: another authority signed it"), "{text}");

    // A client without a certificate.
    let open = Config { tls: None, ..config.clone() };
    let text = refused(&open, &mut nodes, "rejected: TLS").await;
    assert!(text.ends_with("TLS is spoken here: the configuration needs a table [tls]"), "{text}");

    folder.certify(&own, "client", "client", 4000);
    exchange(&mut client(&config).await, 1).await;
    nodes.stop().await;
}

#[tokio::test]
async fn nobody_speaks_for_another_location() {
    let folder = Folder::new("claims");
    folder.sound();
    let config = config(&folder);
    let mut nodes = start(&config, &["a", "b"]).await;
    // The certificate is that of the client, but the hello names `b`.
    let from =
        crate::transport::security::Security::from_config(&config, Loc::new("client")).unwrap();
    let hello = |from, to| crate::handshake::Hello {
        fingerprint: evc_runtime::Schema::fingerprint(&Messages::new()),
        from: Loc::new(from),
        to: Loc::new(to),
        first: crate::handshake::MessageId::begin(),
    };
    let route = |hello, address| crate::transport::link::Route {
        hello,
        link_context: super::kit::link_context(evc_runtime::Schema::fingerprint(&Messages::new())),
        address: crate::directory::Address::fixed(address),
        security: from.clone(),
        local_dialer: None,
        at_once: false,
        stays_connected: false,
        admission: None,
        terms: crate::handshake::Terms::default(),
        repeated: 0,
    };
    let address = super::kit::address(&config, "a");
    let dialled =
        crate::transport::link::dial(&route(hello("b", "a"), &address), Purpose::Messages).await;
    let text = dialled.err().unwrap().to_string();
    assert!(text.ends_with("the certificate is not for `b`"), "{text}");
    nodes.until(Seen::Rejected("rejected: certificate")).await;
    // A connection to `b` must not end at `a`.
    let dialled =
        crate::transport::link::dial(&route(hello("client", "b"), &address), Purpose::Messages)
            .await;
    let text = dialled.err().unwrap().to_string();
    assert!(text.contains("certificate not valid for name \"b\""), "{text}");
    nodes.until(Seen::Rejected("rejected: TLS")).await;
    nodes.stop().await;
}

#[tokio::test]
async fn who_speaks_tls_to_an_open_node_is_told() {
    let folder = Folder::new("open");
    folder.sound();
    let config = config(&folder);
    let mut nodes = start(&Config { tls: None, ..config.clone() }, &["a"]).await;
    let text = refused(&config, &mut nodes, "rejected: TLS").await;
    assert!(text.ends_with("does its configuration have a table [tls]?"), "{text}");
    nodes.stop().await;
}

async fn unusable(config: &Config) -> String {
    let options = Options::watched(Arc::new(Silent));
    let bound = Cluster::builder(config, Messages::new())
        .nodes(vec![player("a")])
        .options(options)
        .bind()
        .await;
    let error = bound.err().unwrap();
    assert_eq!(error.exit_code(), 2);
    error.to_string()
}

#[tokio::test]
async fn a_node_does_not_start_with_files_that_are_wrong() {
    let folder = Folder::new("files");
    let own = folder.sound();
    let config = config(&folder);
    let named = |file: &str| folder.0.join(file).display().to_string();

    folder.certify(&own, "a", "b", 4000);
    let text = unusable(&config).await;
    assert!(text.contains(&named("a.pem")) && text.contains("valid for name \"a\""), "{text}");

    std::fs::copy(folder.0.join("b.key"), folder.0.join("a.key")).unwrap();
    folder.certify(&own, "b", "a", 4000);
    std::fs::copy(folder.0.join("b.pem"), folder.0.join("a.pem")).unwrap();
    let text = unusable(&config).await;
    assert!(text.contains(&named("a.key")), "{text}");

    std::fs::remove_file(folder.0.join("a.key")).unwrap();
    let text = unusable(&config).await;
    assert!(text.contains(&named("a.key")) && text.contains("`evc certs`"), "{text}");

    folder.write("authority.pem", "nothing");
    let text = unusable(&config).await;
    assert!(text.contains("there is no certificate in it"), "{text}");
}

#[test]
fn no_two_locations_share_a_name() {
    let names = |text: &str| {
        let loc = Loc::new(text);
        (file_name(loc), dns_name(loc))
    };
    let same = [
        ("n1", "n1"),
        ("left_node-2", "left_node-2"),
        ("N1", "x-4e31"),
        ("1", "x-31"),
        ("x-31", "x-782d3331"),
        ("authority", "x-617574686f72697479"),
    ];
    for (text, written) in same {
        assert_eq!(names(text), (written.to_owned(), written.to_owned()));
    }
    assert_eq!(file_name(Loc::new(&"ä".repeat(60))).split('.').map(str::len).max(), Some(62));
    // The last label of a DNS name must not consist of digits only.
    let (file, name) = names("replica-1.eu-central.example.org");
    assert!(file.starts_with("x-7265706c") && file.ends_with("6f.7267"), "{file}");
    // The output of `printf %s NAME | sha256sum`.
    assert_eq!(name, "x-sha256-4b2a2a1a904ce023d409eeb6ee66dfad7f5222fd861b706c");
    let long = "é".repeat(100);
    assert_eq!(
        names(&long),
        (
            "x-sha256-f42ec48e1e4b487e590e0b3d4e58437c8327efa855d76970".to_owned(),
            "x-sha256-f42ec48e1e4b487e590e0b3d4e58437c8327efa855d76970".to_owned()
        )
    );
}

/// Nodes and clients can connect whatever their locations are called.
#[tokio::test]
async fn every_location_can_have_a_certificate() {
    let names = [
        "replica-1.eu-central.example.org".to_owned(),
        "a-location-with-a-long-name-00001".to_owned(),
        "10.0.0.1".to_owned(),
        "7".to_owned(),
        "Zürich 2".to_owned(),
        "..".to_owned(),
        "n".repeat(64),
        "9".repeat(123),
        "9".repeat(255),
    ];
    let folder = Folder::new("names");
    let authority = folder.sound();
    let mut text = format!("boot = false\n[locations]\nclient = '{}'\n", unused());
    for name in &names {
        folder.certify(&authority, &file_name(Loc::new(name)), name, 4000);
        text += &format!("'{name}' = '{}'\n", unused());
    }
    let open = Config::parse("test.toml", &(text + "[groups]\nexternal = ['client']")).unwrap();
    let config = Config { tls: Some(folder.tls()), ..open };
    let nodes = start(&config, &names.each_ref().map(String::as_str)).await;
    let mut client = client(&config).await;
    for name in &names {
        send(&client, name, msg("burst", 1)).await;
        assert_eq!(super::kit::receive(&mut client).await, format!("{name} done 1"));
    }
    nodes.stop().await;
}

/// The files were written by `evc certs` of version 0.1.0.
#[test]
fn released_certificates_stay_valid() {
    let tls = Config::parse("src/tests/released/c.toml", "[tls]").unwrap().tls.unwrap();
    for name in ["Node 2", "replica-1.eu-central.example.com"] {
        let identity = crate::transport::tls::Identity::load(&tls, Loc::new(name));
        assert!(identity.is_ok(), "{name}: {}", identity.err().unwrap());
    }
}

#[test]
fn files_are_found_from_the_configuration() {
    let parse = |text| Config::parse("deploy/c.toml", text).map_err(|error| error.to_string());
    let tls = parse("[tls]").unwrap().tls.unwrap();
    assert_eq!(tls.authority, Path::new("deploy/certs/authority.pem"));
    assert_eq!(tls.key_of("n1"), Path::new("deploy/certs/n1.key"));
    let tls = parse("[tls]\ncertificate = '/etc/node.pem'").unwrap().tls.unwrap();
    assert_eq!(tls.certificate_of("n1"), Path::new("/etc/node.pem"));
    assert_eq!(
        parse("[tls]\nfolder = 'certs'").unwrap_err(),
        "deploy/c.toml:2: unknown key `folder` in `[tls]`; \
         the keys are `authority`, `certificate`, `key`"
    );
}

/// A link repeats what a connection has not accepted, so those bytes must not have arrived.
#[tokio::test]
async fn no_byte_of_a_failed_write_arrives() {
    let folder = Folder::new("cuts");
    folder.sound();
    let config = config(&folder);
    let known = ["a", "b"].map(Loc::new);
    let [dialer, listener] = known.map(|at| Security::from_config(&config, at).unwrap());
    let bytes = vec![7; 200_000];
    for (cut, capacity) in (5_000..200_000).step_by(4_999).zip([100, 40_000, 300_000].repeat(20)) {
        let (local, far) = cut_after(cut, capacity);
        let send = async {
            let mut connection = dialer.secure_outgoing(local, Loc::new("b")).await.unwrap();
            let mut accepted = 0;
            while let Ok(count @ 1..) = connection.write(&bytes[accepted..]).await {
                accepted += count;
            }
            accepted
        };
        let receive = async {
            let (mut connection, _) = listener.secure_incoming(far).await.unwrap();
            let mut received = Vec::new();
            connection.read_to_end(&mut received).await.unwrap_err();
            received.len()
        };
        let (accepted, received) = tokio::join!(send, receive);
        assert!(received <= accepted, "after {cut} bytes, {received} of {accepted} have arrived");
        assert!(received + 20_000 > cut, "after {cut} bytes, only {received} have arrived");
    }
}
