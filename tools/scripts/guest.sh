#!/usr/bin/env bash
# Usage: guest.sh DIR
# Builds what make systemd needs in DIR, unless it is there: the guest's vmlinuz and disk.img, a small system of this
# machine's Debian release, and in DIR/old the packages from which the guest upgrades.
set -euo pipefail

old_commit=f8dc866c # 0.13.0, the last release whose unit did not wait for the node
mkdir -p "$1"
dir=$(realpath "$1")
work=$(mktemp -d)
trap 'rm -rf --one-file-system "$work"' EXIT
root=$work/root

build_old_packages() {
	git clone --quiet --no-checkout . "$work/old"
	git -C "$work/old" checkout --quiet $old_commit
	make -C "$work/old" dist TARGETS=linux/amd64
	mv "$work/old/bin/dist" "$dir/old"
}

# Downloads with this machine's sources and settings. The kernel has NVMe built in, so it needs no initrd; tiny-initramfs
# is the smallest package that satisfies its dependency on one.
install_debian() {
	local sources=/etc/apt/sources.list.d/debian.sources
	[ -e $sources ] || sources=/etc/apt/sources.list
	apt-config dump Acquire >"$work/apt.conf"
	chmod 755 "$work" # apt downloads as another user
	mmdebstrap --quiet --variant=apt --aptopt="$work/apt.conf" \
		--include=systemd-sysv,sudo,iproute2,tiny-initramfs,linux-image-cloud-amd64 \
		"$(. /etc/os-release && echo "$VERSION_CODENAME")" "$root" $sources
}

configure() {
	echo guest >"$root/etc/hostname"
	echo '127.0.0.1 localhost guest hub.example.org' >"$root/etc/hosts"
	: >"$root/etc/resolv.conf"
	chroot "$root" useradd --create-home --shell /bin/bash admin
	echo 'admin ALL=(ALL) NOPASSWD: ALL' >"$root/etc/sudoers.d/admin"
	# Without udev, a login on the console would wait for its device. The timers would compete with the test for the CPU.
	chroot "$root" systemctl --quiet mask serial-getty@ttyS0.service getty.target timers.target
	rm "$root"/lib/systemd/system-generators/* # none is needed, and each reload would run them all
}

# The agent reads scripts from the second serial port, each as a line of base64, and runs them as the administrator. It
# answers with a line that has the exit code, and the output in base64. Its first answer means that the system has booted.
add_agent() {
	install /dev/stdin "$root/usr/local/sbin/agent" <<-'AGENT'
		#!/bin/bash
		exec <>/dev/ttyS1 >&0
		stty raw -echo
		cd /home/admin
		echo 0
		while read -r script; do
			base64 -d <<<"$script" >/run/script
			timeout 300 setpriv --reuid admin --regid admin --init-groups --reset-env bash -eu /run/script </dev/null &>/run/output
			echo "$? $(base64 -w0 /run/output)"
			rm /run/output
		done
	AGENT
	printf '%s\n' '[Service]' 'ExecStart=/usr/local/sbin/agent' '[Install]' 'WantedBy=multi-user.target' \
		>"$root/etc/systemd/system/agent.service"
	chroot "$root" systemctl --quiet enable agent
}

[ -d "$dir/old" ] || build_old_packages
if [ ! "$dir/disk.img" -nt "$0" ]; then
	install_debian
	configure
	add_agent
	cp "$root"/boot/vmlinuz-* "$dir/vmlinuz"
	mke2fs -q -t ext4 -d "$root" "$work/disk.img" 8G >/dev/null
	mv "$work/disk.img" "$dir/disk.img"
fi
