//go:build unix

package cli_test

import (
	"regexp"
	"strings"
	"testing"

	"cairn/cmd/cairn/cairntest"
)

// serviceMachine stands in for systemd and sudo. It starts the command in $EXEC. $SERVICE is the service's data
// directory, and the home of its user.
const serviceMachine = `
sudo() { if [ "$1" = -u ]; then HOME=$SERVICE "${@:3}"; else "$@"; fi; }
systemctl() {
	case $1 in
	start)
		mkdir -p $SERVICE
		HOME=$SERVICE $EXEC --rpc 0 --listen ${PORT:-0} >>node.log 2>&1 &
		PID=$!
		until cairn status --data-dir $SERVICE >/dev/null 2>&1; do kill -0 $PID || { cat node.log; exit 1; }; sleep 0.1; done ;;
	stop) [ ! -e $SERVICE/rpc.addr ] || { kill $PID; wait $PID; } ;;
	restart) systemctl stop; systemctl start ;;
	esac
}
tip() { cairn rpc getbestblockhash --data-dir "${1:-$SERVICE}"; }
systemctl start cairn
cairn mine generate 5 --data-dir $SERVICE
TIP=$(tip)
`

// A server follows the manual's procedures for the service, with paths below the user's home.
type server struct {
	*user
	t     *testing.T
	local *strings.Replacer
}

// newServer returns a server that also replaces the given pairs of texts in the manual.
func newServer(t *testing.T, why string, pairs ...string) server {
	u := newSlowUser(t, why)
	return server{u, t, strings.NewReplacer(append(pairs,
		"/var/lib/", u.path("lib")+"/", "/usr/local", u.path("usr"), "/mnt/large", u.path("large"), " -o cairn", "",
		"--network main", "--network regtest", "cairn-….tar.gz", "next.tar.gz")...)}
}

// blocks returns the code blocks of a page from a heading on.
func (s server) blocks(file, heading, language string) []string {
	s.t.Helper()
	_, section, found := strings.Cut(page(s.t, file), "# "+heading+"\n")
	if !found {
		s.t.Fatalf("%s has no section %q", file, heading)
	}
	return codeBlocks(s.t, s.local.Replace(section), language)
}

func (s server) procedure(file, heading string) string {
	s.t.Helper()
	return "echo '" + heading + "'\n" + s.blocks(file, heading, "sh")[0]
}

// commandOf returns the command of a unit file, or of the settings that replace it.
func commandOf(unit string) string {
	return regexp.MustCompile(`ExecStart=(.+)`).FindStringSubmatch(unit)[1]
}

// follow starts the unit's own command, and then runs the blocks.
func (s server) follow(blocks ...string) string {
	s.t.Helper()
	env := []string{
		"EXEC=" + commandOf(s.local.Replace(page(s.t, "cairn.service"))), "SERVICE=" + s.path("lib", "cairn"), "CAIRN_PASSPHRASE=secret",
	}
	return s.runBlocks(s.t, env, append([]string{stopJobsAtExit, serviceMachine}, blocks...)...)
}

// The manual's procedures for a service run as printed, one after another, and each keeps the chain.
func TestManualProceduresKeepTheChain(t *testing.T) {
	s := newServer(t, "restarts a node eight times")
	const kept = `test "$(tip)" = $TIP`
	out := s.follow("mkdir -p ~/usr ~/large",
		s.procedure("operating.md", "Back up"), s.procedure("operating.md", "Back up"), kept,
		// The chain's files are lost.
		"systemctl stop; rm $SERVICE/chain/*", "cairn db verify --data-dir $SERVICE && exit 1",
		s.procedure("operating.md", "Restore a backup"), kept,
		s.procedure("operating.md", "Move the chain to another disk"), kept,
		// The database's list of files is lost.
		"systemctl stop; rm $SERVICE/chain/MANIFEST", s.procedure("operating.md", "Repair a damaged database"), kept,
		`test "$(dirname "$(readlink $SERVICE/chain)")" -ef ~/large`,
		s.procedure("operating.md", "Move or copy a node"), kept, "cairn db verify --data-dir ~/lib/cairn-copy",
		`mkdir -p next/bin; cp "$(command -v cairn)" next/bin; tar -c next | gzip -1 >next.tar.gz; PATH=~/usr/bin:$PATH`,
		s.procedure("install.md", "Upgrade"), kept, `test "$(command -v cairn)" -ef ~/usr/bin/cairn`)
	expectText(t, out, "read 5 blocks, of which 5 are new", "rebuilt 5 blocks")
}

// The tests of the service assume that its data directory is the home of its user.
func TestServiceUserHasDataDirectoryAsHome(t *testing.T) {
	for _, file := range []string{"install.md", "../packaging/postinstall.sh"} {
		expectText(t, regexp.MustCompile(`useradd .*`).FindString(page(t, file)), " --home-dir /var/lib/cairn ")
	}
}

// awaitOutput defines `await TEXT COMMAND…`, which repeats a command for a minute, until it prints the text.
const awaitOutput = `await() { for _ in $(seq 600); do [[ $("${@:2}") != *"$1"* ]] || return 0; sleep 0.1; done; "${@:2}"; exit 1; }`

// ownCoinSteps are the instructions of install.md for a service on an own coin.
type ownCoinSteps struct {
	moveAway, createWallet, createCoin string
	editToJoin, editToHost             string // each sets $EXEC, as `systemctl edit` would
}

func (s server) ownCoinSteps() ownCoinSteps {
	s.t.Helper()
	const file, heading = "install.md", "Run another network"
	scripts, settings := s.blocks(file, heading, "sh"), s.blocks(file, heading, "ini")
	return ownCoinSteps{
		moveAway: scripts[0], createWallet: scripts[1], createCoin: scripts[2],
		editToJoin: "EXEC='" + commandOf(settings[0]) + "'", editToHost: "EXEC='" + commandOf(settings[1]) + "'",
	}
}

func TestServiceJoinsCoinOfFriend(t *testing.T) {
	port := cairntest.FreePort(t)
	s := newServer(t, "restarts a node three times", "hub.example.org:24100", "localhost:"+port)
	steps := s.ownCoinSteps()
	// Version 0.12.0 saved the inviter's network, and then refused the folder.
	const asOldReleaseLeftIt = "systemctl stop; mv $SERVICE/.cairn .; rm -r $SERVICE; mkdir $SERVICE; mv .cairn $SERVICE"
	s.follow(awaitOutput, "UNIT=$EXEC", "cairn network new pals",
		"cairn node --network pals --name hub --invite --rpc 0 --listen "+port+" >hub.log 2>&1 &", "await outside cat hub.log",
		steps.moveAway, steps.editToJoin, "systemctl start", steps.createWallet, "await peer:ann cairn peers --network pals",
		asOldReleaseLeftIt, "systemctl start", "await '(hub)' cairn peers --data-dir $SERVICE",
		asOldReleaseLeftIt, "EXEC=$UNIT", "systemctl start")
}

func TestServiceHostsOwnCoin(t *testing.T) {
	s := newServer(t, "restarts a node")
	steps := s.ownCoinSteps()
	s.follow(awaitOutput, "PORT="+cairntest.FreePort(t),
		steps.moveAway, steps.createCoin, steps.editToHost, "systemctl start", "await outside cat node.log",
		"cairn node --join localhost:$PORT --rpc 0 --listen 0 >guest.log 2>&1 &", "await peer:hub cairn peers --network pals")
}
