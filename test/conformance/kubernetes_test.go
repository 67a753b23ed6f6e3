package conformance

import (
	"errors"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	apps "k8s.io/api/apps/v1"
	batch "k8s.io/api/batch/v1"
	core "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"
)

// TestKubernetesJobIsValid checks that the sample Job in the docs is valid, and that each part of the sweep has a pod.
func TestKubernetesJobIsValid(t *testing.T) {
	text, err := os.ReadFile("../../docs/examples/sweep.yaml")
	if err != nil {
		t.Fatal(err)
	}
	first, second, _ := strings.Cut(string(text), "\n---\n")
	var claim core.PersistentVolumeClaim
	var job batch.Job
	if err := errors.Join(yaml.UnmarshalStrict([]byte(first), &claim), yaml.UnmarshalStrict([]byte(second), &job)); err != nil {
		t.Fatal(err)
	}
	if job.APIVersion != batch.SchemeGroupVersion.String() || job.Kind != "Job" || job.Spec.CompletionMode == nil ||
		*job.Spec.CompletionMode != batch.IndexedCompletion {
		t.Errorf("%s %s: this is no indexed Job", job.APIVersion, job.Kind)
	}
	pod := job.Spec.Template.Spec
	command := pod.Containers[0].Command
	part := command[slices.Index(command, "--part")+1]
	if want := "i/" + strconv.Itoa(int(*job.Spec.Completions)); part != want {
		t.Errorf("--part %s, but %d pods", part, *job.Spec.Completions)
	}
	for _, mount := range pod.Containers[0].VolumeMounts {
		if !strings.HasPrefix(mount.MountPath, "/") ||
			!slices.ContainsFunc(pod.Volumes, func(v core.Volume) bool { return v.Name == mount.Name }) {
			t.Errorf("%+v has no volume", mount)
		}
	}
}

// TestKubernetesStatefulSetIsValid checks that packaging/kubernetes.yaml is valid, and that its nodes name each other
// as peers.
func TestKubernetesStatefulSetIsValid(t *testing.T) {
	text, err := os.ReadFile("../../packaging/kubernetes.yaml")
	if err != nil {
		t.Fatal(err)
	}
	first, second, _ := strings.Cut(string(text), "\n---\n")
	var service core.Service
	var nodes apps.StatefulSet
	if err := errors.Join(yaml.UnmarshalStrict([]byte(first), &service), yaml.UnmarshalStrict([]byte(second), &nodes)); err != nil {
		t.Fatal(err)
	}
	peer := "--peer=" + nodes.Name + "-0." + service.Name + ":" + strconv.Itoa(int(service.Spec.Ports[0].Port))
	if args := nodes.Spec.Template.Spec.Containers[0].Args; nodes.Spec.ServiceName != service.Name || !slices.Contains(args, peer) {
		t.Errorf("service %q, arguments %q: %s is missing", nodes.Spec.ServiceName, args, peer)
	}
}
