//! Jobs that run the parts of a search on several machines.

use std::num::NonZeroU32;

use super::yaml::quoted_scalar;
use super::{File, Requests, shell_quote};

/// The directory in which a pod finds the files of the search.
const FOLDER: &str = "/search";

/// A search that is split into parts.
pub struct Jobs<'a> {
    /// The name of the job.
    pub name: &'a str,
    /// The number of parts.
    pub parts: NonZeroU32,
    /// The arguments of `evc` for the whole search.
    pub arguments: &'a [String],
}

impl Jobs<'_> {
    /// Returns the shell script that runs one part, whose number is in the shell variable
    /// `variable`. A verdict does not count as a failure of the job, so that the part is not run
    /// again.
    fn part_script(&self, variable: &str) -> String {
        let arguments: Vec<String> =
            self.arguments.iter().map(|argument| shell_quote(argument)).collect();
        format!(
            "evc {} --part \"${variable}/{}\"\ncase $? in 0 | 1 | 3) ;; *) exit 1 ;; esac\n",
            arguments.join(" "),
            self.parts
        )
    }

    /// Generates the script of a Slurm array job, which reads the files of the search in place.
    /// `seconds` is the time limit of a part; if it is `None`, the cluster's default applies.
    pub fn to_slurm_job(&self, requests: &Requests, seconds: Option<u64>) -> File {
        let name = self.name;
        let last = self.parts.get() - 1;
        let processors = requests.processors();
        let mebibytes = requests.mebibytes();
        let minutes = seconds.map(|seconds| seconds.div_ceil(60));
        let time = minutes.map(|it| format!("#SBATCH --time={}:{:02}:00\n", it / 60, it % 60));
        let time = time.unwrap_or_default();
        let text = format!(
            "#!/bin/sh\n\
             #SBATCH --job-name={name}\n\
             #SBATCH --array=0-{last}\n\
             #SBATCH --cpus-per-task={processors}\n\
             #SBATCH --mem={mebibytes}M\n\
             {time}\
             #SBATCH --output={name}-%a.out\n\
             # Afterwards: evc join {name}-*.out\n\
             {}",
            self.part_script("SLURM_ARRAY_TASK_ID")
        );
        File { name: format!("{name}.sbatch"), text }
    }

    /// Generates the manifest of a Kubernetes Indexed Job that embeds the files `texts`, whose
    /// names are relative paths. The requested memory is also the container's limit, from which a
    /// search computes its own limit.
    pub fn to_kubernetes_job(&self, image: &str, requests: &Requests, texts: &[File]) -> File {
        let Requests { cpu, memory } = requests;
        let Self { name, parts, .. } = self;
        let mut data = String::new();
        let mut items = String::new();
        for (number, file) in texts.iter().enumerate() {
            data += &format!("  text-{number}: {}\n", quoted_scalar(&file.text));
            items += &format!("              - key: text-{number}\n");
            items += &format!("                path: {}\n", quoted_scalar(&file.name));
        }
        let image = quoted_scalar(image);
        // Kubernetes replaces `$(NAME)` in a command, and `$$` by `$`.
        let script = quoted_scalar(&self.part_script("JOB_COMPLETION_INDEX").replace('$', "$$"));
        let text = format!(
            "# Afterwards: kubectl logs --selector job-name={name} --tail=-1 | evc join -
apiVersion: v1
kind: ConfigMap
metadata:
  name: {name}
data:
{data}---
apiVersion: batch/v1
kind: Job
metadata:
  name: {name}
spec:
  completionMode: Indexed
  completions: {parts}
  parallelism: {parts}
  # A part that fails or is evicted ends no other part.
  backoffLimitPerIndex: 3
  podFailurePolicy:
    rules:
      - action: Ignore
        onPodConditions:
          - type: DisruptionTarget
            status: \"True\"
  template:
    spec:
      restartPolicy: Never
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: part
          image: {image}
          workingDir: {FOLDER}
          command:
            - /bin/sh
            - -c
            - {script}
          resources:
            requests:
              cpu: {cpu}
              memory: {memory}
            limits:
              memory: {memory}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: texts
              mountPath: {FOLDER}
      volumes:
        - name: texts
          configMap:
            name: {name}
            items:
{items}"
        );
        File { name: format!("{name}.yaml"), text }
    }
}
