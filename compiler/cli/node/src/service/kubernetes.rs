//! Objects of Kubernetes.

use evc_spec::Configuration;

use super::secret::{Item, Secret};
use super::yaml::{self, quoted};
use super::{File, METRICS, Quantity, Requests, Size};
use evc_deployment::Deployment;

/// The port at which the nodes receive messages. Each has an address of its own.
const PORT: u16 = 7000;

/// The nodes of a configuration as the pods of a stateful set. The first pod runs the first node.
pub struct Pods<'a> {
    /// The name of all objects.
    name: &'a str,
    /// The name of the program of each node, in order.
    programs: &'a [String],
    image: &'a str,
    /// The configuration, with the addresses and paths that it has in the pods.
    configuration: Configuration,
    secret: Secret,
}

impl<'a> Pods<'a> {
    /// The pods of a deployment, which run one of `programs` each, from one container image.
    pub fn new(
        deployment: &Deployment,
        name: &'a str,
        programs: &'a [String],
        image: &'a str,
    ) -> Self {
        let mut configuration = deployment.configuration.clone();
        configuration.only_inputs.get_or_insert(true);
        let nodes = configuration.places.locations.iter_mut().filter(|location| !location.external);
        for (number, node) in nodes.enumerate() {
            node.address = format!("{name}-{number}.{name}:{PORT}");
        }
        let secret = Secret::take(name, &deployment.config, &mut configuration);
        Self { name, programs, image, configuration, secret }
    }

    /// The command that creates the secret with the certificates and keys, if the pods need one.
    pub fn secret_command(&self) -> Option<String> {
        self.secret.command()
    }

    /// The size of the object with the configuration.
    pub fn size(&self) -> Size {
        Size::of(&[&self.configuration.to_toml()])
    }

    /// The file with all objects but the secret. `storage` is the size of each node's volume.
    pub fn file(&self, requests: &Requests, storage: &Quantity) -> File {
        let name = self.name;
        let label = quoted(name);
        let nodes = self.nodes();
        let mut text = self.settings();
        text += &format!(
            "---\n\
             # The addresses of the nodes: {name}-0.{name} and so on.\n\
             apiVersion: v1\n\
             kind: Service\n\
             metadata:\n  name: {label}\n\
             spec:\n  \
               clusterIP: None\n  \
               publishNotReadyAddresses: true\n  \
               selector:\n    app.kubernetes.io/name: {label}\n  \
               ports:\n    - name: nodes\n      port: {PORT}\n\
             ---\n\
             # Nodes are moved away one at a time.\n\
             apiVersion: policy/v1\n\
             kind: PodDisruptionBudget\n\
             metadata:\n  name: {label}\n\
             spec:\n  \
               maxUnavailable: 1\n  \
               selector:\n    matchLabels:\n      app.kubernetes.io/name: {label}\n\
             ---\n\
             apiVersion: apps/v1\n\
             kind: StatefulSet\n\
             metadata:\n  name: {label}\n\
             spec:\n  \
               serviceName: {label}\n  \
               replicas: {nodes}\n  \
               podManagementPolicy: Parallel\n  \
               selector:\n    matchLabels:\n      app.kubernetes.io/name: {label}\n  \
               template:\n    \
                 metadata:\n      labels:\n        app.kubernetes.io/name: {label}\n    \
                 spec:\n"
        );
        for line in self.pod(requests).lines() {
            text += &format!("      {line}\n");
        }
        text += &format!(
            "  volumeClaimTemplates:\n    - metadata:\n        name: data\n      spec:\n        \
                   accessModes: [ReadWriteOnce]\n        \
                   resources:\n          requests:\n            storage: {storage}\n"
        );
        File { name: format!("{name}.yaml"), text }
    }

    fn nodes(&self) -> usize {
        self.configuration.places.locations.iter().filter(|location| !location.external).count()
    }

    /// The object with the configuration.
    fn settings(&self) -> String {
        let name = self.name;
        let label = quoted(name);
        let lines = yaml::lines(&self.configuration.to_toml(), "    ");
        format!(
            "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: {label}\ndata:\n  {name}.toml: {lines}"
        )
    }

    /// The command of a container. All pods of a set have one template, and a second set would have
    /// other volumes. So a shell chooses among several programs.
    fn command(&self) -> String {
        let first = self.programs.first().expect("a set has a node");
        if self.programs.iter().all(|program| program == first) {
            return format!(" [/usr/local/bin/{first}]");
        }
        let mut text =
            "\n      - /bin/sh\n      - -c\n      - |\n        case $NUMBER in\n".to_owned();
        for (number, program) in self.programs.iter().enumerate() {
            text += &format!("          {number}) exec /usr/local/bin/{program} \"$@\" ;;\n");
        }
        text + "          *) echo \"there is no node $NUMBER\" >&2; exit 1 ;;\n        esac\n      - node"
    }

    /// The specification of one pod.
    fn pod(&self, Requests { cpu, memory }: &Requests) -> String {
        let name = self.name;
        let label = quoted(name);
        let command = self.command();
        let image = quoted(self.image);
        let mut text = format!(
            "securityContext:\n  \
               runAsNonRoot: true\n  runAsUser: 1000\n  runAsGroup: 1000\n  fsGroup: 1000\n  \
               seccompProfile:\n    type: RuntimeDefault\n\
             topologySpreadConstraints:\n  \
               - maxSkew: 1\n    topologyKey: kubernetes.io/hostname\n    \
                 whenUnsatisfiable: ScheduleAnyway\n    \
                 labelSelector:\n      matchLabels:\n        app.kubernetes.io/name: {label}\n\
             containers:\n  \
               - name: node\n    \
                 image: {image}\n    \
                 command:{command}\n    \
                 args:\n      \
                   - --config=/etc/{name}/{name}.toml\n      \
                   - --node-number=$(NUMBER)\n      \
                   - --listen=[::]:{PORT}\n      \
                   - --data=/var/lib/{name}\n      \
                   - --metrics=[::]:{METRICS}\n    \
                 env:\n      \
                   - name: NUMBER\n        valueFrom:\n          fieldRef:\n            \
                       fieldPath: metadata.labels['apps.kubernetes.io/pod-index']\n    \
                 ports:\n      \
                   - name: nodes\n        containerPort: {PORT}\n      \
                   - name: metrics\n        containerPort: {METRICS}\n    \
                 resources:\n      requests:\n        cpu: {cpu}\n        memory: {memory}\n    \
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
        let Secret { name: secret, mount, items } = &self.secret;
        if !items.is_empty() {
            text += &format!(
                "      # Only the files of this node.\n      \
                 - name: keys\n        mountPath: {mount}\n        \
                   subPathExpr: $(NUMBER)\n        readOnly: true\n"
            );
        }
        text +=
            &format!("volumes:\n  - name: configuration\n    configMap:\n      name: {label}\n");
        if !items.is_empty() {
            text += &format!(
                "  - name: keys\n    secret:\n      \
                 secretName: {secret}\n      defaultMode: 0440\n      items:\n"
            );
        }
        for Item { key, path, .. } in items {
            text += &format!("        - key: {key}\n          path: {}\n", quoted(path));
        }
        text
    }
}
