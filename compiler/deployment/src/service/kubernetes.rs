//! Objects of Kubernetes.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use evc_analysis::Configuration;
use evc_net::config::{self, Tls};
use evc_runtime::Loc;

use super::{File, METRICS};

/// The port at which the nodes receive messages. Each has an address of its own.
const PORT: u16 = 7000;

/// The nodes of a configuration as the pods of a stateful set. The first pod runs the first node.
pub struct Pods<'a> {
    /// The name of the program and of all objects.
    pub name: &'a str,
    /// The image that contains the program.
    pub image: &'a str,
    /// The configuration, with the addresses that it has elsewhere.
    pub configuration: &'a Configuration,
}

impl Pods<'_> {
    /// The file with all objects.
    pub fn file(&self) -> File {
        let (name, nodes) = (self.name, self.nodes());
        let mut text = self.settings();
        text += &format!(
            "---\n\
             # The addresses of the nodes: {name}-0.{name} and so on.\n\
             apiVersion: v1\n\
             kind: Service\n\
             metadata:\n  name: {name}\n\
             spec:\n  \
               clusterIP: None\n  \
               publishNotReadyAddresses: true\n  \
               selector:\n    app.kubernetes.io/name: {name}\n  \
               ports:\n    - name: nodes\n      port: {PORT}\n\
             ---\n\
             # Nodes are moved away one at a time.\n\
             apiVersion: policy/v1\n\
             kind: PodDisruptionBudget\n\
             metadata:\n  name: {name}\n\
             spec:\n  \
               maxUnavailable: 1\n  \
               selector:\n    matchLabels:\n      app.kubernetes.io/name: {name}\n\
             ---\n\
             apiVersion: apps/v1\n\
             kind: StatefulSet\n\
             metadata:\n  name: {name}\n\
             spec:\n  \
               serviceName: {name}\n  \
               replicas: {nodes}\n  \
               podManagementPolicy: Parallel\n  \
               selector:\n    matchLabels:\n      app.kubernetes.io/name: {name}\n  \
               template:\n    \
                 metadata:\n      labels:\n        app.kubernetes.io/name: {name}\n    \
                 spec:\n"
        );
        for line in self.pod().lines() {
            text += &format!("      {line}\n");
        }
        text += "  volumeClaimTemplates:\n    - metadata:\n        name: data\n      spec:\n        \
                   accessModes: [ReadWriteOnce]\n        \
                   resources:\n          requests:\n            storage: 1Gi\n";
        File { name: format!("{name}.yaml"), text }
    }

    fn nodes(&self) -> usize {
        self.configuration.places.locations.iter().filter(|location| !location.external).count()
    }

    /// The configuration with the addresses of the pods.
    fn settings(&self) -> String {
        let (name, mut own) = (self.name, self.configuration.clone());
        let nodes = own.places.locations.iter_mut().filter(|location| !location.external);
        for (number, node) in nodes.enumerate() {
            node.address = format!("{name}-{number}.{name}:{PORT}");
        }
        let mut text = format!(
            "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: {name}\ndata:\n  {name}.toml: |\n"
        );
        for line in own.to_toml().lines() {
            text += format!("    {line}").trim_end();
            text.push('\n');
        }
        text
    }

    /// The specification of one pod.
    fn pod(&self) -> String {
        let (name, image) = (self.name, quoted(self.image));
        let mut text = format!(
            "securityContext:\n  \
               runAsNonRoot: true\n  runAsUser: 1000\n  runAsGroup: 1000\n  fsGroup: 1000\n  \
               seccompProfile:\n    type: RuntimeDefault\n\
             topologySpreadConstraints:\n  \
               - maxSkew: 1\n    topologyKey: kubernetes.io/hostname\n    \
                 whenUnsatisfiable: ScheduleAnyway\n    \
                 labelSelector:\n      matchLabels:\n        app.kubernetes.io/name: {name}\n\
             containers:\n  \
               - name: node\n    \
                 image: {image}\n    \
                 command: [/usr/local/bin/{name}]\n    \
                 args:\n      \
                   - --config=/etc/{name}/{name}.toml\n      \
                   - --node-number=$(NUMBER)\n      \
                   - --listen=0.0.0.0:{PORT}\n      \
                   - --data=/var/lib/{name}\n      \
                   - --metrics=0.0.0.0:{METRICS}\n    \
                 env:\n      \
                   - name: NUMBER\n        valueFrom:\n          fieldRef:\n            \
                       fieldPath: metadata.labels['apps.kubernetes.io/pod-index']\n    \
                 ports:\n      \
                   - name: nodes\n        containerPort: {PORT}\n      \
                   - name: metrics\n        containerPort: {METRICS}\n    \
                 startupProbe:\n      httpGet:\n        path: /health\n        port: metrics\n      \
                   failureThreshold: 60\n    \
                 readinessProbe:\n      httpGet:\n        path: /ready\n        port: metrics\n    \
                 livenessProbe:\n      httpGet:\n        path: /health\n        port: metrics\n    \
                 securityContext:\n      \
                   allowPrivilegeEscalation: false\n      readOnlyRootFilesystem: true\n      \
                   capabilities:\n        drop: [ALL]\n    \
                 volumeMounts:\n      \
                   - name: data\n        mountPath: /var/lib/{name}\n      \
                   - name: configuration\n        mountPath: /etc/{name}\n"
        );
        text += &format!(
            "volumes:\n  \
               - name: configuration\n    \
                 projected:\n      \
                   defaultMode: 0440\n      \
                   sources:\n        \
                     - configMap:\n            name: {name}\n"
        );
        for (folder, files) in self.secrets() {
            let secret = super::label(&folder);
            text += &format!(
                "        - secret:\n            name: {name}-{secret}\n            items:\n"
            );
            for file in files {
                let (key, path) = (quoted(&file), quoted(&format!("{folder}/{file}")));
                text += &format!("              - key: {key}\n                path: {path}\n");
            }
        }
        text
    }

    /// The certificates and keys that nodes read, by folder. Files with absolute paths have to be
    /// in the image.
    fn secrets(&self) -> BTreeMap<String, BTreeSet<String>> {
        let (own, here) = (self.configuration, Path::new(""));
        let tls = own.tls.as_ref().map(|tls| Tls::of_table(here, tls));
        let keys = config::keys(here, own.keys.as_deref());
        let mut paths: Vec<PathBuf> = tls.iter().map(|tls| tls.authority.clone()).collect();
        for node in own.places.locations.iter().filter(|location| !location.external) {
            let file = config::file_name(Loc::new(&node.name));
            let certified =
                tls.iter().flat_map(|tls| [tls.certificate_of(&file), tls.key_of(&file)]);
            paths.extend(certified);
            let signs = own.places.signers.iter().any(|signer| signer.name == node.name);
            paths.extend(signs.then(|| config::of(&keys, &file)));
        }
        let mut files = BTreeMap::<String, BTreeSet<String>>::new();
        for path in paths.iter().filter(|path| path.is_relative()) {
            let (Some(folder), Some(file)) = (path.parent(), path.file_name()) else { continue };
            let file = file.to_string_lossy().into_owned();
            files.entry(folder.to_string_lossy().into_owned()).or_default().insert(file);
        }
        files
    }
}

/// A text between double quotes.
fn quoted(text: &str) -> String {
    format!("{text:?}")
}
