# Three nodes that mine on a network of their own, with the rules of dev: kubectl apply -f kubernetes.yaml
apiVersion: v1
kind: Service
metadata:
  name: cairn
spec:
  clusterIP: None # each node has a name: cairn-0.cairn, cairn-1.cairn, …
  publishNotReadyAddresses: true # nodes must find each other before they are ready
  selector:
    app: cairn
  ports:
    - name: peers
      port: 29421
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: cairn
spec:
  serviceName: cairn
  replicas: 3
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app: cairn
  template:
    metadata:
      labels:
        app: cairn
    spec:
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        fsGroup: 65532
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: node
          image: cairn:latest
          imagePullPolicy: IfNotPresent
          # Nodes beyond the first two learn the addresses of the others from them.
          args:
            - node
            - --network=dev
            - --name=$(NAME)
            - --mine
            - --listen=/ip4/0.0.0.0/tcp/29421
            - --discover=dht
            - --peer=cairn-0.cairn:29421
            - --peer=cairn-1.cairn:29421
          env:
            - name: NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
          ports:
            - name: peers
              containerPort: 29421
          readinessProbe:
            exec:
              command: [cairn, status, --network=dev]
            periodSeconds: 30
            timeoutSeconds: 5
          resources:
            requests:
              cpu: 100m
              memory: 128Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: data
              mountPath: /data
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 5Gi
