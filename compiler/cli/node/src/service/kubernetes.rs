//! Generates the Kubernetes objects that run the nodes of a configuration.

use evc_spec::Configuration;

use super::secret::{Item, Secret};
use super::yaml::{self, quoted_scalar};
use super::{File, METRICS, Quantity, Requests, Size};
use evc_deployment::Deployment;

/// The port at which the nodes receive messages. All can use the same port, because each pod has
/// its own address.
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
    /// The address at which each node listens.
    pub const LISTEN: &'static str = "[::]:7000";

    /// Describes the pods for `deployment`. Each pod runs its entry of `programs` from the
    /// container `image`.
    pub fn new(
        deployment: &Deployment,
        name: &'a str,
        programs: &'a [String],
        image: &'a str,
    ) -> Self {
        let mut configuration = deployment.configuration.clone();
        let nodes = configuration.places.locations.iter_mut().filter(|location| !location.external);
        for (number, node) in nodes.enumerate() {
            node.address = format!("{name}-{number}.{name}:{PORT}");
        }
        let secret = Secret::collect_and_relocate(name, &deployment.config, &mut configuration);
        Self { name, programs, image, configuration, secret }
    }

    /// The command that creates the secret with the certificates and keys, if the pods need one.
    pub fn secret_command(&self) -> Option<String> {
        self.secret.kubectl_command()
    }

    /// Classifies the size of the ConfigMap that holds the configuration.
    pub fn config_map_size(&self) -> Size {
        Size::of_config_map(&[&self.configuration.to_toml()])
    }

    /// Generates the YAML file with all objects except the secret. `storage` is the size of each
    /// node's volume.
    pub fn to_manifest(&self, requests: &Requests, storage: &Quantity) -> File {
        let name = self.name;
        let label = quoted_scalar(name);
        let nodes = self.node_count();
        let mut text = self.config_map_yaml();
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
        for line in self.pod_spec_yaml(requests).lines() {
            text += &format!("      {line}\n");
        }
        text += &format!(
            "  volumeClaimTemplates:\n    - metadata:\n        name: data\n      spec:\n        \
                   accessModes: [ReadWriteOnce]\n        \
                   resources:\n          requests:\n            storage: {storage}\n"
        );
        File { name: format!("{name}.yaml"), text }
    }

    fn node_count(&self) -> usize {
        self.configuration.places.locations.iter().filter(|location| !location.external).count()
    }

    /// Generates the YAML of the ConfigMap that holds the configuration.
    fn config_map_yaml(&self) -> String {
        let name = self.name;
        let label = quoted_scalar(name);
        let lines = yaml::multiline_scalar(&self.configuration.to_toml(), "    ");
        format!(
            "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: {label}\ndata:\n  {name}.toml: {lines}"
        )
    }

    /// Generates the YAML value of the container's `command`. All pods of a StatefulSet share one
    /// template, and a second set would have different volumes. So if the nodes run different
    /// programs, a shell script selects the program by pod number.
    fn container_command_yaml(&self) -> String {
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

    /// Generates the YAML of the pod template's `spec`.
    fn pod_spec_yaml(&self, Requests { cpu, memory }: &Requests) -> String {
        let name = self.name;
        let label = quoted_scalar(name);
        let command = self.container_command_yaml();
        let image = quoted_scalar(self.image);
        let listen = Self::LISTEN;
        let mut text = format!(
            "securityContext:\n  \
               runAsNonRoot: true\n  runAsUser: 1000\n  runAsGroup: 1000\n  fsGroup: 1000\n  \
               # Otherwise each start of a pod would let the group read the data.\n  \
               fsGroupChangePolicy: OnRootMismatch\n  \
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
                   - --listen={listen}\n      \
                   - --no-outputs\n      \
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
            text += &format!("        - key: {key}\n          path: {}\n", quoted_scalar(path));
        }
        text
    }
}
