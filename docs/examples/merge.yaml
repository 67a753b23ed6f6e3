# Combines the files that the pods of sweep.yaml have written, and prints the table to its log. sweep.yaml lists the
# commands. Most clusters keep only the last 10 MB of a log, which is about 3,500 runs. `cairn sim show` refuses a table
# that has lost its beginning; copy a larger latency.csv from the volume, with a pod of your own that contains tar.
apiVersion: batch/v1
kind: Job
metadata:
  name: latency-merge
spec:
  backoffLimit: 0 # if runs are missing, the log lists their parts
  template:
    spec:
      restartPolicy: Never
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        fsGroup: 65532
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: cairn
          image: cairn:latest
          imagePullPolicy: IfNotPresent
          workingDir: /results
          command: [cairn, sim, merge, latency.csv, --print]
          resources:
            requests:
              cpu: 100m
              memory: 192Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: results
              mountPath: /results
      volumes:
        - name: results
          persistentVolumeClaim:
            claimName: results
