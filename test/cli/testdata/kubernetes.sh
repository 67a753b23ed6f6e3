#!/bin/bash
# Gives all manifests to a real Kubernetes API server with its controllers, at the Pod Security level "restricted". It
# then follows the instructions in docs/examples/sweep.yaml, kills one of the pods, and compares the fetched table with
# that of a single run. A kubelet would change settings of the whole machine, so this script runs the Jobs' pods itself.
# Usage, as root in a network namespace of its own:
#
#   unshare --net test/cli/testdata/kubernetes.sh bin/cairn
set -euo pipefail

if [ "$(ip -oneline link show up | wc -l)" -gt 0 ]; then
	echo "this is not a new network namespace: run unshare --net $0 PROGRAM" >&2
	exit 1
fi
program=$(realpath "$1")
repository=$(realpath "$(dirname "$0")/../../..")
folder=$(mktemp -d)
cd "$folder"
mkdir -p root/bin root/volumes kubelet laptop
cp "$program" root/bin/cairn
chmod -R a+rX root
export PATH=$folder/root/bin:$PATH HOME=$folder KUBECONFIG=$folder/config

started=()
finish() {
	local code=$? pid
	[ $code -eq 0 ] || tail -n 10 "$folder"/*.log >&2
	for pid in "${started[@]}"; do # the newest first, because the API server cannot stop without etcd
		kill "$pid" 2>/dev/null && wait "$pid" || true
	done
	rm -rf "$folder"
}
trap finish EXIT

# start NAME COMMAND... runs a command in the background until the script ends.
start() {
	"${@:2}" >"$folder/$1.log" 2>&1 &
	started=($! "${started[@]}")
}

# await COMMAND... repeats a command until it succeeds, for about two minutes.
await() {
	for _ in $(seq 240); do
		"$@" >/dev/null 2>&1 && return
		sleep 0.5
	done
	echo "timed out: $*" >&2
	return 1
}

# The API server refuses to advertise 127.0.0.1. This address is reserved for examples.
address=192.0.2.1
ip link set lo up
ip address add $address/32 dev lo

openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=test -keyout test.key -out test.crt 2>/dev/null
token=$(openssl rand -hex 16)
echo "$token,admin,admin,system:masters" >tokens.csv
start etcd etcd --data-dir etcd --unsafe-no-fsync
start apiserver kube-apiserver --etcd-servers=http://127.0.0.1:2379 --cert-dir=certs --token-auth-file=tokens.csv \
	--bind-address=127.0.0.1 --advertise-address=$address --endpoint-reconciler-type=none \
	--service-cluster-ip-range=198.51.100.0/24 --service-account-issuer=https://localhost \
	--service-account-key-file=test.key --service-account-signing-key-file=test.key
{
	kubectl config set-cluster test --server=https://127.0.0.1:6443 --certificate-authority=certs/apiserver.crt
	kubectl config set-credentials test --token="$token"
	kubectl config set-context test --cluster=test --user=test --namespace=hardened
	kubectl config use-context test
} >/dev/null
await kubectl get --raw /readyz
start controllers kube-controller-manager --kubeconfig=config --leader-elect=false --secure-port=0 \
	--controllers=job-controller,statefulset-controller,serviceaccount-controller,garbage-collector-controller
kubectl create namespace hardened
kubectl label namespace hardened pod-security.kubernetes.io/{enforce,warn}=restricted
await kubectl get serviceaccount default

echo '== all manifests are valid, and their pods are admitted'
grep -l '^apiVersion:' "$repository"/{docs/examples,packaging}/*.yaml | while read -r manifest; do
	kubectl apply --dry-run=server --validate=strict --warnings-as-errors -f "$manifest"
done
kubectl apply -f "$repository/packaging/kubernetes.yaml"
await kubectl get pod cairn-{0,1,2}

# The API server fetches a pod's log from its node, with GET /containerLogs/NAMESPACE/POD/CONTAINER.
kubectl create -f - <<END
{"apiVersion": "v1", "kind": "Node", "metadata": {"name": "node"},
 "status": {"addresses": [{"type": "InternalIP", "address": "$address"}], "daemonEndpoints": {"kubeletEndpoint": {"Port": 10250}}}}
END
start logs env --chdir=kubelet openssl s_server -quiet -WWW -accept $address:10250 -cert ../test.crt -key ../test.key

# provide_volumes POD makes the volumes that a pod's JSON names appear below root, at their mount paths.
provide_volumes() {
	local path kind name
	while read -r path kind name; do
		if [ ! -d "root/volumes/$name" ]; then
			kubectl get "$kind" "$name" --output=json >volume.json
			install -d -g "$(jq .spec.securityContext.fsGroup <<<"$1")" -m 2775 "root/volumes/$name"
			for key in $(jq -r '.data // {} | keys[]' volume.json); do
				jq -j --arg key "$key" '.data[$key]' volume.json | install -m 644 /dev/stdin "root/volumes/$name/$key"
			done
		fi
		ln -sfn "/volumes/$name" "root$path"
	done < <(jq -r '.spec | .volumes as $volumes | .containers[0].volumeMounts[] | .mountPath as $path | .name as $name |
		$volumes[] | select(.name == $name and .projected == null) |
		if .configMap then "\($path) configmap \(.configMap.name)" else "\($path) pvc \(.persistentVolumeClaim.claimName)" end' <<<"$1")
}

# run_pod POD runs the container in a pod's JSON as its user, without a network, and in a root folder that contains only
# the program and the volumes. It kills the first pod with index 4 once that has created its file.
run_pod() {
	local name container user directory index command pid phase=Succeeded
	read -r name container user directory index < <(jq -r '[.metadata.name, .spec.containers[0].name, .spec.securityContext.runAsUser,
		.spec.containers[0].workingDir, .metadata.annotations["batch.kubernetes.io/job-completion-index"]] | join(" ")' <<<"$1")
	mapfile -t command < <(jq -r '.spec.containers[0].command[]' <<<"$1")
	provide_volumes "$1"
	kubectl create -f - <<<"{\"apiVersion\": \"v1\", \"kind\": \"Binding\", \"metadata\": {\"name\": \"$name\"}, \"target\": {\"name\": \"node\"}}"
	mkdir -p "kubelet/containerLogs/hardened/$name"
	PATH=/bin:$PATH JOB_COMPLETION_INDEX=$index unshare --net --root=root --wd="$directory" --setuid="$user" --setgid="$user" "${command[@]}" \
		>"kubelet/containerLogs/hardened/$name/$container" 2>&1 &
	pid=$!
	if [ "$index" = 4 ] && [ ! -e killed ]; then
		until [ -e root/volumes/results/latency.part-4-of-10.csv ] || ! kill -0 $pid; do sleep 0.01; done
		kill -KILL $pid && touch killed
	fi
	wait $pid || phase=Failed
	kubectl patch pod "$name" --subresource=status --patch="{\"status\": {\"phase\": \"$phase\"}}"
}

# run_pods runs the pods of all Jobs, one after another.
run_pods() {
	local pod
	while sleep 0.5; do
		for pod in $(kubectl get pods --selector=job-name --field-selector=status.phase=Pending --output=name); do
			run_pod "$(kubectl get "$pod" --output=json)"
		done
	done
}
start pods run_pods

# The example has 3000 runs, and waits for a day.
cd laptop
cp "$repository"/docs/examples/{latency.scenario,merge.yaml} .
sed 's/1\.\.1000/1..4/; s/--timeout=[0-9a-z]*/--timeout=5m/' "$repository/docs/examples/sweep.yaml" >sweep.yaml
sed -n 's/^#   //p' sweep.yaml >instructions
cairn sim sweep latency.scenario --set 'links exponential=100ms,500ms,1s' --seeds 1..4 --csv single.csv >/dev/null

echo '== the instructions, with a killed pod'
bash -ex instructions
[ "$(kubectl get job latency --output='jsonpath={.status.failed}')" = 1 ]
cmp latency.csv single.csv

echo '== the merge names a lost part'
rm latency.csv ../root/volumes/results/latency{,.part-2-of-10}.csv
kubectl replace --force -f merge.yaml
kubectl wait --for=condition=failed --timeout=5m job/latency-merge
kubectl logs job/latency-merge | grep 'missing parts: 2/10'

echo '== the instructions again, from the second command'
kubectl delete job latency
tail -n +2 instructions | bash -e >/dev/null
cmp latency.csv single.csv
sha256sum latency.csv single.csv
