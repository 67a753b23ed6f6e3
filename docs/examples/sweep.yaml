# Ten pods of an Indexed Job run a tenth of a sweep each, and merge.yaml combines their files. In both files, set `image`
# to your image of Cairn, with a tag that names its version: a repeated pod must run the same one. These commands end
# with the table on your computer:
#
#   kubectl create configmap latency --from-file=latency.scenario
#   kubectl apply -f sweep.yaml
#   kubectl wait --for=jsonpath='{.status.conditions[0].status}'=True --timeout=24h job/latency
#   kubectl replace --force -f merge.yaml
#   kubectl wait --for=jsonpath='{.status.conditions[0].status}'=True --timeout=10m job/latency-merge
#   kubectl get jobs
#   kubectl logs job/latency-merge > latency.csv
#   cairn sim show latency.csv
#
# Each wait ends when its Job has succeeded or failed. Kubernetes repeats failed pods, which continue where they were
# interrupted. If a Job fails, run `kubectl delete job latency`, and repeat the commands from the second one: finished
# runs are kept. `kubectl delete --ignore-not-found -f merge.yaml -f sweep.yaml` deletes both Jobs and the volume.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: results
spec:
  accessModes: [ReadWriteMany] # all pods write it; add a storageClassName if the cluster's default does not allow that
  resources:
    requests:
      storage: 1Gi
---
apiVersion: batch/v1
kind: Job
metadata:
  name: latency
spec:
  completionMode: Indexed
  completions: 10
  parallelism: 10
  backoffLimit: 20
  template:
    spec:
      restartPolicy: Never
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        fsGroup: 65532 # lets the image's user write the volume
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: cairn
          image: cairn:latest
          imagePullPolicy: IfNotPresent # also finds an image that was loaded by hand
          workingDir: /results
          command:
            - cairn
            - sim
            - sweep
            - /scenario/latency.scenario
            - --set
            - links exponential=100ms,500ms,1s
            - --seeds
            - 1..1000
            - --csv
            - latency.csv
            - --part
            - i/10
          resources:
            requests:
              cpu: 100m
              memory: 192Mi
            limits:
              cpu: "4" # the number of cores that a pod uses; raise it on larger machines
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: scenario
              mountPath: /scenario
            - name: results
              mountPath: /results
      volumes:
        - name: scenario
          configMap:
            name: latency
        - name: results
          persistentVolumeClaim:
            claimName: results
