#!/usr/bin/env bash
# Usage: require.sh go|compiler|npm|chromium|browsers|tmux|curl|netns|slurm|systemd|hostile|wine|clients|recorders|kubernetes|prometheus|sandbox|emulator
# Checks for a prerequisite of the Makefile. As root on a system with apt, it installs a missing one, except Go.
set -euo pipefail

# The oldest version of Node.js that vite and eslint support. Debian 12 has an older one.
node_version=20.19

has() { command -v "$1" >/dev/null; }

fail() {
	echo "$1" >&2
	exit 1
}

# provide CHECK PACKAGE... installs the Debian packages if the function CHECK fails, and returns its final result.
provide() {
	local check=$1
	shift
	if ! $check && [ "$(id -u)" -eq 0 ] && has apt-get; then
		apt-get update -q && DEBIAN_FRONTEND=noninteractive apt-get install -qy "$@"
	fi
	$check
}

# npm_install FOLDER installs the npm packages of the folder, unless they are up to date.
npm_install() {
	[ "$1/node_modules/.package-lock.json" -nt "$1/package-lock.json" ] || npm --prefix "$1" ci --silent ||
		fail "npm could not install the packages in $1/package-lock.json: check that its registry can be reached"
}

has_compiler() { printf '#include <stdlib.h>\nint main(void) { return 0; }\n' | $(go env CC) -x c -o /dev/null - 2>/dev/null; }
has_npm() { has npm; }
has_node() { has npm && node -e "process.exit(process.versions.node.localeCompare('$node_version', 'en', {numeric: true}) < 0 ? 1 : 0)"; }
has_chromium() { [ -x "$CHROMIUM" ]; }
has_browsers() { has WebKitWebDriver && has firefox && has xvfb-run && has xauth; }
has_geckodriver() { PATH=$PATH:bin/geckodriver/bin has geckodriver; }
has_tmux() { has tmux; }
has_curl() { has curl; }
has_prometheus() { has prometheus && has promtool; }
has_netns() { has ip && has tc && has nft && has conntrack && has vde_switch && has wirefilter; }
has_sandbox() { has bwrap && [ -x /usr/bin/python3 ]; }
has_strace() { has strace; }
has_emulator() { has qemu-aarch64; }
has_slurm() { has slurmctld; }
has_guest_tools() { has qemu-system-x86_64 && has mmdebstrap && has mke2fs; }
has_recorders() { has ffmpeg && has tmux; }
has_kubernetes() { PATH=$PATH:bin/kubernetes/bin type etcd kube-apiserver kube-controller-manager kubectl >/dev/null 2>&1; }
has_pod_tools() { has jq && has openssl && has ip; }
has_hostile() { has ip && has setpriv && [ -e /usr/share/i18n/locales/de_DE ] && [ -e /usr/share/zoneinfo/Pacific/Auckland ]; }
has_wine() { has wine && has wineserver && has x86_64-w64-mingw32-ld; }
has_bitcoinlib() { /usr/bin/python3 -c 'import bitcoin.rpc' 2>/dev/null || python3 -c 'import bitcoin.rpc' 2>/dev/null; }

case $1 in
go)
	has go || fail 'missing: Go. Install the version that go.mod names, or a newer one, from https://go.dev/dl'
	go list -m >/dev/null ||
		fail "too old: $(cd / && GOTOOLCHAIN=local go version). go.mod names the oldest supported version: https://go.dev/dl"
	has git || echo "missing: git. The version of this build is $(tools/scripts/version.sh), without the commit." >&2
	;;
compiler)
	provide has_compiler gcc libc6-dev ||
		fail 'missing: a C compiler, which the race detector needs. Install gcc and the C headers (Debian: apt-get install gcc libc6-dev).'
	;;
npm)
	provide has_node npm ||
		fail "missing: npm with Node.js $node_version or newer, which are needed to build and test the page. Install it from https://nodejs.org (Debian 13: apt-get install npm)."
	npm_install web
	;;
chromium)
	provide has_chromium --no-install-recommends chromium-headless-shell fonts-liberation ||
		fail "missing: $CHROMIUM, in which the page is tested. Install Chromium (Debian: apt-get install chromium-headless-shell), or name another one: make CHROMIUM=/path/to/chrome"
	;;
browsers)
	provide has_browsers --no-install-recommends webkit2gtk-driver firefox-esr xvfb xauth fonts-liberation ||
		fail "missing: WebKitGTK's driver, Firefox or xvfb-run (Debian: apt-get install webkit2gtk-driver firefox-esr xvfb xauth)"
	if ! has_geckodriver; then
		has micromamba ||
			fail 'missing: geckodriver. Put it on the PATH, or install micromamba, with which make downloads it from conda-forge.'
		micromamba create -q -y -p "$PWD/bin/geckodriver" --override-channels -c conda-forge geckodriver
	fi
	npm_install web/test/browsers
	;;
tmux)
	provide has_tmux --no-install-recommends tmux || fail 'missing: tmux, in which the terminal is compared with the page (Debian: apt-get install tmux)'
	;;
curl)
	provide has_curl --no-install-recommends curl || fail 'missing: curl, which the examples in the manual use (Debian: apt-get install curl)'
	;;
recorders)
	provide has_recorders --no-install-recommends ffmpeg tmux fonts-dejavu-core || fail 'missing: ffmpeg or tmux (Debian: apt-get install ffmpeg tmux)'
	;;
prometheus)
	# Debian's package would start a server that listens on all interfaces, now and at every boot.
	if ! has prometheus && [ "$(id -u)" -eq 0 ] && has apt-get && has systemctl; then
		systemctl mask prometheus.service || true # fails in containers without systemd, where no service starts
	fi
	RUNLEVEL=1 provide has_prometheus --no-install-recommends prometheus ||
		fail 'missing: Prometheus and its promtool, which test the alert rules (Debian: apt-get install prometheus)'
	;;
netns)
	provide has_netns --no-install-recommends iproute2 nftables conntrack vde-switch vde-wirefilter ||
		fail 'missing: tools for network namespaces, which need Linux and root (Debian: apt-get install iproute2 nftables conntrack vde-switch vde-wirefilter)'
	;;
sandbox)
	provide has_sandbox --no-install-recommends bubblewrap python3 ||
		echo 'missing: bubblewrap or Python 3 (Debian: apt-get install bubblewrap python3). Some tests of cairn course need them.' >&2
	provide has_strace --no-install-recommends strace ||
		echo 'missing: strace (Debian: apt-get install strace). A test needs it to deny a command the reading of a file.' >&2
	;;
emulator)
	provide has_emulator --no-install-recommends qemu-user ||
		echo 'missing: qemu-aarch64 (Debian: apt-get install qemu-user). The tests of the hash kernels for arm64 are skipped.' >&2
	;;
slurm)
	provide has_slurm --no-install-recommends slurm-wlm || fail 'missing: Slurm (Debian: apt-get install slurm-wlm)'
	;;
systemd)
	[ "$(id -u)" -eq 0 ] || fail "missing: root, which is needed to build the guest's disk"
	provide has_guest_tools --no-install-recommends qemu-system-x86 mmdebstrap e2fsprogs ||
		fail 'missing: QEMU, mmdebstrap or mke2fs (Debian: apt-get install qemu-system-x86 mmdebstrap e2fsprogs)'
	;;
kubernetes)
	provide has_pod_tools jq openssl iproute2 || fail 'missing: jq, openssl or ip (Debian: apt-get install jq openssl iproute2)'
	if ! has_kubernetes; then
		has micromamba ||
			fail 'missing: etcd, kube-apiserver, kube-controller-manager or kubectl. Put them on the PATH, or install micromamba, with which make downloads them from conda-forge.'
		micromamba create -q -y -p "$PWD/bin/kubernetes" --override-channels -c conda-forge etcd kubernetes-server kubernetes-client
	fi
	;;
hostile)
	[ "$(id -u)" -eq 0 ] || fail 'missing: root, which is needed to run the tests as another user'
	provide has_hostile --no-install-recommends iproute2 locales tzdata util-linux ||
		fail 'missing: ip, setpriv, locales or time zones (Debian: apt-get install iproute2 locales tzdata util-linux)'
	;;
wine)
	provide has_wine --no-install-recommends wine wine64 binutils-mingw-w64-x86-64 ||
		fail 'missing: Wine, or the linker of MinGW (Debian: apt-get install wine wine64 binutils-mingw-w64-x86-64)'
	;;
clients)
	if provide has_npm --no-install-recommends npm; then
		npm --prefix test/conformance ci --silent --ignore-scripts
	else
		echo 'missing: npm. The tests with bitcoin-core and @noble/curves are skipped.' >&2
	fi
	provide has_bitcoinlib --no-install-recommends python3-bitcoinlib ||
		echo 'missing: python3-bitcoinlib (Debian: apt-get install python3-bitcoinlib). The tests with it are skipped.' >&2
	;;
*)
	fail "unknown prerequisite: $1"
	;;
esac
