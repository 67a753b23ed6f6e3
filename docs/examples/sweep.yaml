# Ten pods of an Indexed Job run a tenth of a sweep each. Set `image` to an image that contains cairn, and `claimName` to
# a volume that all pods can write (ReadWriteMany). Create the scenario and the Job with:
#
#   kubectl create configmap latency --from-file=latency.scenario
#   kubectl apply -f sweep.yaml
#
# Kubernetes repeats failed pods, which continue where they were interrupted. Afterwards, `cairn sim merge latency.csv`
# combines the files on the volume.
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
      containers:
        - name: cairn
          image: cairn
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
              cpu: "4"
              memory: 2Gi
            limits:
              cpu: "4"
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
