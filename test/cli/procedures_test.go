//go:build unix

package cli_test

import (
	"regexp"
	"strings"
	"testing"

	"cairn/test/testproc"
)

// serviceManual turns the manual's instructions for the service into scripts.
type serviceManual struct {
	t     *testing.T
	local *strings.Replacer // adapts the text to the machine
}

var (
	anyHeading     = regexp.MustCompile(`(?m)^#+ `)
	scriptOrConfig = regexp.MustCompile("(?ms)^```(sh|ini)\n(.*?)^```$")
)

// steps returns a script for each block of a section. The script of a block of settings passes them to `edit`, which
// stands for `sudo systemctl edit cairn`.
func (m serviceManual) steps(file, heading string) (scripts []string) {
	m.t.Helper()
	_, rest, _ := strings.Cut(page(m.t, file), "# "+heading+"\n")
	section := m.local.Replace(anyHeading.Split(rest, 2)[0])
	for _, block := range scriptOrConfig.FindAllStringSubmatch(section, -1) {
		language, script := block[1], block[2]
		if language == "ini" {
			script = "edit <<'EOF'\n" + script + "EOF"
		}
		scripts = append(scripts, script)
	}
	if len(scripts) == 0 {
		m.t.Fatalf("%s has no section %q with commands", file, heading)
	}
	return scripts
}

// procedure returns all steps of a section as one script.
func (m serviceManual) procedure(file, heading string) string {
	m.t.Helper()
	return "echo '" + heading + "'\n" + strings.Join(m.steps(file, heading), "\n")
}

// ownCoinSteps are the instructions of install.md for a service on an own coin.
type ownCoinSteps struct{ moveAway, editToJoin, createWallet, createCoin, editToHost string }

func (m serviceManual) ownCoinSteps() ownCoinSteps {
	m.t.Helper()
	steps := m.steps("install.md", "Run another network")
	return ownCoinSteps{moveAway: steps[0], editToJoin: steps[1], createWallet: steps[2], createCoin: steps[3], editToHost: steps[4]}
}

// serviceMachine stands in for systemd and sudo; `make systemd` runs the same blocks under the real ones. $SERVICE is
// the service's data directory, and the home of its user.
//
// Like systemd, it ignores changes to the unit's file until they are reloaded, waits for a start only with Type=notify,
// and lets the node write outside its directory only with ReadWritePaths.
const serviceMachine = `
sudo() { if [ "$1" = -u ]; then HOME=$SERVICE "${@:3}"; else "$@"; fi; }
setting() { sed -n "s/^$1=//p" loaded | tail -n 1; }
edit() { cat >>override.conf; systemctl daemon-reload; }
start() {
	mkdir -p $SERVICE
	[ ! -L $SERVICE/chain ] || [ "$(dirname "$(readlink $SERVICE/chain)")" -ef "$(setting ReadWritePaths)" ] ||
		{ echo 'the chain is on a read-only file system'; return 1; }
	HOME=$SERVICE STATE_DIRECTORY=$SERVICE $(setting ExecStart) --rpc 0 --listen ${PORT:-0} >>node.log 2>&1 &
	PID=$!
	[ "$(setting Type)" = notify ] || return 0
	until cairn status --data-dir $SERVICE >/dev/null 2>&1; do kill -0 $PID || { cat node.log; return 1; }; sleep 0.1; done
}
systemctl() {
	case $1 in
	start) start ;;
	stop) [ ! -e $SERVICE/rpc.addr ] || { kill $PID; wait $PID; } ;;
	restart) systemctl stop; start ;;
	daemon-reload) cat $UNIT override.conf >loaded ;;
	revert) : >override.conf; systemctl daemon-reload ;;
	*) return 1 ;;
	esac
}
tip() { cairn rpc getbestblockhash --data-dir $SERVICE; }
systemctl revert cairn
systemctl start cairn
cairn mine generate 5 --data-dir $SERVICE
TIP=$(tip)
`

// A server follows the manual's procedures for the service, with paths below the user's home.
type server struct {
	*user
	manual serviceManual
}

// newServer returns a server that also replaces the given pairs of texts in the manual.
func newServer(t *testing.T, why string, pairs ...string) server {
	u := newSlowUser(t, why)
	return server{u, serviceManual{t, strings.NewReplacer(append(pairs,
		"/var/lib/", u.path("lib")+"/", "/usr/local", u.path("usr"), "/mnt/large", u.path("large"), " -o cairn", "",
		"--network main", "--network regtest", "cairn-….tar.gz", "next.tar.gz")...)}}
}

// follow installs and starts the unit, and then runs the blocks.
func (s server) follow(blocks ...string) string {
	t := s.manual.t
	t.Helper()
	install := "mkdir -p ~/usr ~/large; cat >$UNIT <<'EOF'\n" + s.manual.local.Replace(page(t, "cairn.service")) + "EOF"
	env := []string{"UNIT=" + s.path("usr", "cairn.service"), "SERVICE=" + s.path("lib", "cairn"), "CAIRN_PASSPHRASE=secret"}
	return s.runBlocks(t, env, append([]string{stopJobsAtExit, install, serviceMachine}, blocks...)...)
}

// The manual's procedures for a service run as printed, one after another, and each keeps the chain.
func TestManualProceduresKeepTheChain(t *testing.T) {
	s := newServer(t, "restarts a node eight times")
	m := s.manual
	const kept = `test "$(tip)" = $TIP`
	const packNextVersion = `mkdir -p next/bin; cp "$(command -v cairn)" next/bin
		{ cat $UNIT; echo Description=next; } >next/cairn.service
		tar -c next | gzip -1 >next.tar.gz; PATH=~/usr/bin:$PATH`
	out := s.follow(m.procedure("maintenance.md", "Back up"), m.procedure("maintenance.md", "Back up"), kept,
		// The chain's files are lost.
		"systemctl stop; rm $SERVICE/chain/*", "cairn db verify --data-dir $SERVICE && exit 1",
		m.procedure("maintenance.md", "Restore a backup"), kept,
		m.procedure("maintenance.md", "Move the chain to another disk"), kept,
		// The database's list of files is lost.
		"systemctl stop; rm $SERVICE/chain/MANIFEST", m.procedure("maintenance.md", "Repair a damaged database"), kept,
		`test "$(dirname "$(readlink $SERVICE/chain)")" -ef ~/large`,
		m.procedure("maintenance.md", "Move or copy a node"), kept, "cairn db verify --data-dir ~/lib/cairn-copy",
		packNextVersion, m.procedure("install.md", "Upgrade"), kept,
		`test "$(command -v cairn)" -ef ~/usr/bin/cairn`, `test "$(setting Description)" = next`)
	expectText(t, out, "read 5 blocks, of which 5 are new", "rebuilt 5 blocks")
	for shown := range strings.Lines(strings.Join(codeBlocks(t, page(t, "maintenance.md"), "text"), "")) {
		if !hasShape(out, "…\n"+m.local.Replace(shown)+"…\n") {
			t.Errorf("the page shows %q, but the procedures print:\n%s", shown, out)
		}
	}
}

// The tests of the service assume that its data directory is the home of its user.
func TestServiceUserHasDataDirectoryAsHome(t *testing.T) {
	for _, file := range []string{"install.md", "../packaging/postinstall.sh"} {
		expectText(t, regexp.MustCompile(`useradd .*`).FindString(page(t, file)), " --home-dir /var/lib/cairn ")
	}
}

// awaitOutput defines `await TEXT COMMAND…`, which repeats a command for three minutes, until it prints the text.
const awaitOutput = `await() {
	local deadline=$((SECONDS + 180))
	until [[ $("${@:2}") = *"$1"* ]]; do
		((SECONDS < deadline)) || { "${@:2}"; exit 1; }
		sleep 0.5
	done
}`

func TestServiceJoinsCoinOfFriend(t *testing.T) {
	port := testproc.FreePort(t)
	s := newServer(t, "restarts a node three times", "hub.example.org:24100", "localhost:"+port)
	steps := s.manual.ownCoinSteps()
	// Version 0.12.0 saved the inviter's network, and then refused the folder.
	const asOldReleaseLeftIt = "systemctl stop; mv $SERVICE/.cairn .; rm -r $SERVICE; mkdir $SERVICE; mv .cairn $SERVICE"
	s.follow(awaitOutput, "cairn network new pals",
		"cairn node --network pals --name hub --invite --rpc 0 --listen "+port+" >hub.log 2>&1 &", "await outside cat hub.log",
		steps.moveAway, steps.editToJoin, "systemctl start", steps.createWallet, "await peer:ann cairn peers --network pals",
		asOldReleaseLeftIt, "systemctl start", "await '(hub)' cairn peers --data-dir $SERVICE",
		asOldReleaseLeftIt, "systemctl revert", "systemctl start")
}

func TestServiceHostsOwnCoin(t *testing.T) {
	s := newServer(t, "restarts a node")
	steps := s.manual.ownCoinSteps()
	s.follow(awaitOutput, "PORT="+testproc.FreePort(t),
		steps.moveAway, steps.createCoin, steps.editToHost, "systemctl start", "await outside cat node.log",
		"cairn node --join localhost:$PORT --rpc 0 --listen 0 >guest.log 2>&1 &", "await peer:hub cairn peers --network pals")
}

func TestServiceRestoresBackupOfOwnCoin(t *testing.T) {
	s := newServer(t, "restarts a node four times", " --mine", "")
	m, steps := s.manual, s.manual.ownCoinSteps()
	s.follow(steps.moveAway, steps.createCoin, steps.editToHost, "systemctl start",
		"cairn mine generate 2 --data-dir $SERVICE; TIP=$(tip)",
		m.procedure("maintenance.md", "Back up"), m.procedure("maintenance.md", "Restore a backup"), `test "$(tip)" = $TIP`,
		"cp $SERVICE/{chain.cairn,network.json} .; systemctl stop; rm -r $SERVICE", // the computer is lost
		m.procedure("maintenance.md", "Restore your own coin on a new computer"), `test "$(tip)" = $TIP`)
}
