package main

import (
	"archive/tar"
	"bytes"
	"cmp"
	"compress/gzip"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"runtime"
	"strings"
	"time"
)

// image is a container image. Its only layer contains the files in tree, the directory /data, which belongs to the
// user that runs the program, and /tmp, where `cairn regtest` keeps its temporary node.
type image struct {
	tree    fs.FS
	created time.Time
}

const user = 65532 // ID of the unprivileged user that runs the program; distroless images use the same ID for their user nonroot

type (
	object     = map[string]any
	descriptor struct {
		MediaType   string            `json:"mediaType"`
		Digest      string            `json:"digest"`
		Size        int               `json:"size"`
		Annotations map[string]string `json:"annotations,omitempty"`
	}
)

// writeOCIArchive writes the image as an archive in the OCI image layout. The additional file manifest.json is for
// versions of Docker that cannot load this layout.
func (i image) writeOCIArchive(w io.Writer) error {
	layer, diff, err := i.buildLayer()
	if err != nil {
		return err
	}
	archive := tar.NewWriter(w)
	add := func(name string, data []byte) {
		h := &tar.Header{Typeflag: tar.TypeReg, Name: name, Mode: 0o644, Size: int64(len(data)), ModTime: i.created}
		err = errors.Join(err, archive.WriteHeader(h))
		_, bad := archive.Write(data)
		err = errors.Join(err, bad)
	}
	blob := func(kind string, data []byte) descriptor {
		sum := fmt.Sprintf("%x", sha256.Sum256(data))
		add("blobs/sha256/"+sum, data)
		return descriptor{MediaType: "application/vnd.oci.image." + kind, Digest: "sha256:" + sum, Size: len(data)}
	}
	layers := []descriptor{blob("layer.v1.tar+gzip", layer)}
	config := blob("config.v1+json", encode(i.ociConfig(diff)))
	manifest := blob("manifest.v1+json", encode(object{
		"schemaVersion": 2, "mediaType": "application/vnd.oci.image.manifest.v1+json", "config": config, "layers": layers,
	}))
	manifest.Annotations = map[string]string{
		"org.opencontainers.image.ref.name": "latest",
		"io.containerd.image.name":          "docker.io/library/cairn:latest",
	}
	add("index.json", encode(object{"schemaVersion": 2, "manifests": []descriptor{manifest}}))
	add("oci-layout", encode(object{"imageLayoutVersion": "1.0.0"}))
	path := func(d descriptor) string { return "blobs/" + strings.Replace(d.Digest, ":", "/", 1) }
	add("manifest.json", encode([]object{{"Config": path(config), "RepoTags": []string{"cairn:latest"}, "Layers": []string{path(layers[0])}}}))
	return errors.Join(err, archive.Close())
}

// buildLayer returns the compressed layer, and the digest of the uncompressed layer.
func (i image) buildLayer() (packed []byte, diff string, err error) {
	var small bytes.Buffer
	z, err := gzip.NewWriterLevel(&small, gzip.BestCompression)
	if err != nil {
		return nil, "", err
	}
	sum := sha256.New()
	t := tar.NewWriter(io.MultiWriter(z, sum))
	err = errors.Join(
		t.WriteHeader(&tar.Header{Typeflag: tar.TypeDir, Name: "data/", Mode: 0o700, Uid: user, Gid: user, ModTime: i.created}),
		t.WriteHeader(&tar.Header{Typeflag: tar.TypeDir, Name: "tmp/", Mode: 0o1777, ModTime: i.created}),
		addTree(t, i.tree, "", i.created), t.Close(), z.Close(),
	)
	return small.Bytes(), fmt.Sprintf("sha256:%x", sum.Sum(nil)), err
}

func (i image) ociConfig(diff string) object {
	return object{
		"created": i.created.Format(time.RFC3339), "os": "linux", "architecture": cmp.Or(os.Getenv("GOARCH"), runtime.GOARCH),
		"config": object{
			"User": fmt.Sprintf("%d:%d", user, user), "WorkingDir": "/data", "Volumes": object{"/data": object{}},
			"Env":        []string{"PATH=/bin", "HOME=/data"},
			"Entrypoint": []string{"cairn"}, "Cmd": []string{"node", "--network", "main"},
			"ExposedPorts": object{"9421/tcp": object{}, "9421/udp": object{}},
		},
		"rootfs":  object{"type": "layers", "diff_ids": []string{diff}},
		"history": []object{{"created": i.created.Format(time.RFC3339), "created_by": "make dist"}},
	}
}

// encode returns v as JSON. It panics if v cannot be encoded.
func encode(v any) []byte {
	text, err := json.Marshal(v)
	if err != nil {
		panic(err)
	}
	return text
}
