//go:build unix

package cli_test

import (
	"regexp"
	"strings"
	"testing"
)

// serviceMachine stands in for systemd and sudo. It starts the command of the unit file, which is in $EXEC.
const serviceMachine = `
sudo() { [ "$1" != -u ] || shift 2; "$@"; }
systemctl() {
	case $1 in
	start)
		$EXEC --rpc 0 --listen 0 >>node.log 2>&1 &
		until cairn status --data-dir $SERVICE >/dev/null 2>&1; do kill -0 $! || { cat node.log; exit 1; }; sleep 0.1; done ;;
	stop) [ ! -e $SERVICE/rpc.addr ] || kill $!; wait ;;
	restart) systemctl stop; systemctl start ;;
	esac
}
tip() { cairn rpc getbestblockhash --data-dir "${1:-$SERVICE}"; }
systemctl start cairn
cairn mine generate 5 --data-dir $SERVICE
TIP=$(tip)
`

// The manual's procedures for a service run as printed, one after another, and each keeps the chain.
func TestManualProceduresKeepTheChain(t *testing.T) {
	u := newSlowUser(t, "restarts a node eight times")
	local := strings.NewReplacer("/var/lib/", u.path("lib")+"/", "/usr/local", u.path("usr"), "/mnt/large", u.path("large"),
		"--network main", "--network regtest", "cairn-….tar.gz", "next.tar.gz")
	procedure := func(file, heading string) string {
		_, section, found := strings.Cut(page(t, file), "# "+heading+"\n")
		if !found {
			t.Fatalf("%s has no section %q", file, heading)
		}
		return "echo '" + heading + "'\n" + local.Replace(codeBlocks(t, section, "sh")[0])
	}
	const kept = `test "$(tip)" = $TIP`
	start := regexp.MustCompile(`ExecStart=(.*)`).FindStringSubmatch(page(t, "cairn.service"))[1]
	out := u.runBlocks(t, []string{"EXEC=" + local.Replace(start), "SERVICE=" + u.path("lib", "cairn")},
		stopJobsAtExit, "mkdir -p ~/usr ~/large", serviceMachine,
		procedure("operating.md", "Back up"), procedure("operating.md", "Back up"), kept,
		// The chain's files are lost.
		"systemctl stop; rm $SERVICE/chain/*", "cairn db verify --data-dir $SERVICE && exit 1",
		procedure("operating.md", "Restore a backup"), kept,
		procedure("operating.md", "Move the chain to another disk"), kept,
		// The database's list of files is lost.
		"systemctl stop; rm $SERVICE/chain/MANIFEST", procedure("operating.md", "Repair a damaged database"), kept,
		`test "$(dirname "$(readlink $SERVICE/chain)")" -ef ~/large`,
		procedure("operating.md", "Move or copy a node"), kept, "cairn db verify --data-dir ~/lib/cairn-copy",
		`mkdir -p next/bin; cp "$(command -v cairn)" next/bin; tar -c next | gzip -1 >next.tar.gz; PATH=~/usr/bin:$PATH`,
		procedure("install.md", "Upgrade"), kept, `test "$(command -v cairn)" -ef ~/usr/bin/cairn`)
	expectText(t, out, "read 5 blocks, of which 5 are new", "rebuilt 5 blocks")
}
