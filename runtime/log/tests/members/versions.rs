//! The agreement on a version of commands.

use std::time::Duration;

use evc_log::{CallError, ChangeError, Failure, Start};

use crate::cluster::{Cluster, Program};

#[tokio::test]
async fn a_new_command_waits_for_the_last_upgrade_and_no_member_can_go_back() {
    let mut cluster = Cluster::new(3);
    cluster.settings.calls_max = 4;
    let first = cluster.open("s1", Program::new(3)).await.unwrap();
    let old = cluster.open("s2", Program::new(1)).await.unwrap();
    cluster.settings.call_timeout = Duration::from_millis(100);
    let impatient = cluster.open("s3", Program::new(3)).await.unwrap();
    assert_eq!(first.propose(1).await, Ok(1));
    let [waiting, .., excess] = [2; 4].map(|command| first.propose(command));
    assert_eq!(excess.await, Err(CallError::Unsupported { required: 2, agreed: 1 }));
    assert!(matches!(impatient.propose(2).await, Err(CallError::Unsupported { required: 2, .. })));
    assert!(matches!(old.propose(2).await, Err(CallError::Invalid(_))));
    assert_eq!(first.propose(0).await, Ok(2));

    old.stop().await.unwrap();
    let upgraded = cluster.open("s2", Program::new(2)).await.unwrap();
    assert_eq!(waiting.await, Ok(3));
    assert_eq!(upgraded.commands(3).next().await.unwrap(), (3, 2));
    upgraded.stop().await.unwrap();
    let downgraded = cluster.open("s2", Program::new(1)).await;
    assert!(matches!(downgraded, Err(Failure::Outdated { own: 1, agreed: 2 })));
}

#[tokio::test]
async fn an_old_program_is_not_added_and_restores_no_newer_backup() {
    let cluster = Cluster::new(1);
    let log = cluster.open("s1", Program::new(2)).await.unwrap();
    let others = Cluster::new(2);
    let _joining = others.start("s2", Start::Join, Program::new(1)).await.unwrap();
    let added = log.add("s2", &others.config.named("s2").unwrap().address).await;
    assert_eq!(added, Err(ChangeError::Outdated { name: "s2".into(), required: 2 }));

    log.propose(2).await.unwrap();
    let backup = cluster.folder.path().join("backup");
    log.backup(&backup).await.unwrap();
    let restored = Cluster::new(1).start("s1", Start::Restore(backup), Program::new(1)).await;
    assert!(matches!(restored, Err(Failure::Outdated { own: 1, agreed: 2 })));
}
