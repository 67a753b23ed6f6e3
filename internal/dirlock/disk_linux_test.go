package dirlock

import "testing"

func TestMountTypeIsThatOfTheFilesOwnMount(t *testing.T) {
	const mounts = "310 1 8:1 / / rw,relatime shared:1 - ext4 /dev/sda1 rw\n" +
		"31 310 0:40 / /mnt/a\\040-\\040b rw - 9p share rw,trans=virtio\n"
	for fdinfo, want := range map[string]string{
		"pos:\t0\nmnt_id:\t310\nino:\t2\n": "ext4",
		"pos:\t0\nmnt_id:\t31\n":           "9p",
		"pos:\t0\nmnt_id:\t3\n":            "",
		"":                                 "",
	} {
		if got := mountType(fdinfo, mounts); got != want {
			t.Errorf("%q is on %q, want %q", fdinfo, got, want)
		}
	}
}
