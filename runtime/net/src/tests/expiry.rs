//! Certificates that expire, and their replacement while nodes run.

use std::sync::Arc;

use evc_runtime::Loc;
use rcgen::{CertificateParams, KeyPair, date_time_ymd};

use super::certified::{Folder, authority, authority_until, config, refused};
use super::kit::{Messages, client, msg, player, receive, send, start, within};
use crate::transport::tls::{Certificate, DAY, Identity, Time, Validity};
use crate::{Cluster, Config, Options, Readiness, Silent, Unready};

/// The start of a year.
fn year(year: i32) -> Time {
    Time(date_time_ymd(year, 1, 1).unix_timestamp() as u64)
}

/// The two years have the two encodings of a time.
#[test]
fn a_certificate_is_due_for_thirty_days_or_the_last_third_of_its_life() {
    for end in [2040, 2060] {
        for (days, due) in [(3650, 30 * DAY), (3, DAY)] {
            let mut params = CertificateParams::default();
            params.not_after = date_time_ymd(end, 1, 1);
            params.not_before = params.not_after - std::time::Duration::from_secs(days * DAY);
            let made = params.self_signed(&KeyPair::generate().unwrap()).unwrap();
            let certificate = Certificate::parse(made.der()).unwrap();
            assert_eq!(certificate.end().to_string(), format!("{end}-01-01T00:00:00Z"));
            let Time(end) = year(end);
            let times = [end - due, end - due + 1, end, end + 1];
            assert_eq!(
                times.map(|now| certificate.validity(Time(now))),
                [Validity::Valid, Validity::Due, Validity::Due, Validity::Expired]
            );
            for length in 0..made.der().len() {
                assert!(Certificate::parse(&made.der()[..length]).is_err());
            }
        }
    }
}

#[test]
fn a_location_is_ready_until_its_certificate_or_that_of_its_authority_expires() {
    let folder = Folder::new("ends");
    for (own, of_authority) in [(2500, 2600), (2600, 2500)] {
        let authority = authority_until(of_authority);
        folder.write("authority.pem", &authority.pem());
        folder.certify(&authority, "a", "a", own);
        let identity = Identity::load(&folder.tls(), Loc::new("a")).unwrap();
        let expiries = [("location", year(own).0), ("authority", year(of_authority).0)];
        assert_eq!(identity.expiries(), expiries);
        let readiness = Readiness::default();
        // The clock may be set back.
        for (seconds, has_expired) in [(0, false), (1, true), (0, false)] {
            identity.report_expiry(&readiness, Time(year(2500).0 + seconds));
            assert_eq!(readiness.has(Unready::CertificateExpired), has_expired);
        }
    }
}

/// On a slow machine, the certificate expires before the node runs, with the same result.
#[tokio::test]
async fn a_node_notices_an_end_while_it_runs() {
    let folder = Folder::new("running");
    let authority = folder.sound();
    let mut params = CertificateParams::new(["a".to_owned()]).unwrap();
    params.not_after =
        date_time_ymd(1970, 1, 1) + std::time::Duration::from_secs(Time::now().0 + 1);
    let key = KeyPair::generate().unwrap();
    folder.write("a.pem", &params.signed_by(&key, &authority).unwrap().pem());
    folder.write("a.key", &key.serialize_pem());
    let nodes = start(&config(&folder), &["a", "b"]).await;
    let has_expired = |node| nodes.counters(node).readiness().has(Unready::CertificateExpired);
    within(async {
        while !has_expired("a") {
            tokio::time::sleep(std::time::Duration::from_millis(20)).await;
        }
    })
    .await;
    assert!(!has_expired("b"));
    nodes.stop().await;
}

/// A client of the node `a` gets an answer.
async fn is_answered(config: &Config) {
    let mut client = client(config).await;
    send(&client, "a", msg("burst", 1)).await;
    assert_eq!(receive(&mut client).await, "a done 1");
    drop(client);
    // Lets the client's task end, which releases its address.
    tokio::task::yield_now().await;
}

#[tokio::test]
async fn a_peer_of_an_expired_authority_is_refused() {
    let folder = Folder::new("two authorities");
    let valid = folder.sound();
    let expired = authority_until(2020);
    folder.write("authority.pem", &(expired.pem() + &valid.pem()));
    let config = config(&folder);
    let mut nodes = start(&config, &["a"]).await;
    assert!(!nodes.counters("a").readiness().has(Unready::CertificateExpired));

    folder.certify(&expired, "client", "client", 4000);
    let text = refused(&config, &mut nodes, "rejected: TLS").await;
    assert!(text.ends_with("certificate: another authority signed it"), "{text}");

    folder.certify(&valid, "client", "client", 4000);
    is_answered(&config).await;
    nodes.stop().await;
}

#[tokio::test]
async fn bad_files_are_refused_and_the_old_ones_stay_in_use() {
    let folder = Folder::new("reload");
    let own = folder.sound();
    let config = config(&folder);
    let options = Options::watched(Arc::new(Silent));
    let bound = Cluster::builder(&config, Messages::new())
        .nodes(vec![player("a")])
        .options(options)
        .bind()
        .await;
    let cluster = bound.unwrap();
    let certificates = cluster.certificates();
    tokio::spawn(cluster.run());
    let cases: [(&dyn Fn(), &str, &str); 7] = [
        (&|| folder.certify(&own, "a", "a", 2020), "a.pem", "it expired at 2020-01-01T00:00:00Z"),
        (&|| folder.certify(&own, "a", "b", 4000), "a.pem", "not valid for name"),
        (&|| folder.certify(&authority(), "a", "a", 4000), "a.pem", "would refuse it"),
        (&|| folder.write("a.pem", ""), "a.pem", "there is no certificate in it"),
        (&|| folder.write("a.key", &KeyPair::generate().unwrap().serialize_pem()), "a.key", ""),
        (&|| folder.write("authority.pem", &authority().pem()), "a.pem", "would refuse it"),
        (
            &|| folder.write("authority.pem", &authority_until(2020).pem()),
            "authority.pem",
            "expired",
        ),
    ];
    for (spoil, file, problem) in cases {
        spoil();
        let errors: Vec<_> = certificates.reload().iter().map(ToString::to_string).collect();
        let [error] = &errors[..] else { panic!("{problem}: {errors:?}") };
        assert!(error.contains(&format!("{file}` for TLS")) && error.contains(problem), "{error}");
        folder.write("authority.pem", &own.pem());
        folder.certify(&own, "a", "a", 4000);
        let client = client(&config).await;
        send(&client, "a", msg("burst", 0)).await;
        drop(client);
        tokio::task::yield_now().await;
    }
    // A client of a new authority is answered only if the node has read all three files again.
    folder.sound();
    assert!(certificates.reload().is_empty());
    is_answered(&config).await;
}

#[tokio::test]
async fn a_client_in_the_program_gets_new_certificates_too() {
    let folder = Folder::new("embedded");
    folder.sound();
    let config = config(&folder);
    let options = Options::watched(Arc::new(Silent));
    let bound = Cluster::builder(&config, Messages::new())
        .nodes(vec![player("a")])
        .options(options)
        .bind()
        .await;
    let mut cluster = bound.unwrap();
    let mut client = cluster.client(&config, Loc::new("client")).await.unwrap();
    folder.sound();
    assert!(cluster.certificates().reload().is_empty());
    tokio::spawn(cluster.run());
    let nodes = start(&config, &["b"]).await;
    client.send(Loc::new("b"), &msg("burst", 1)).unwrap();
    assert_eq!(within(client.receive()).await, Some((Loc::new("b"), msg("done", 1))));
    nodes.stop().await;
}
