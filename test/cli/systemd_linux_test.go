package cli_test

import (
	"flag"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"
)

var (
	guestFlag = flag.String("guest", "", "run TestSystemd with the folder that tools/scripts/guest.sh has filled")
	distFlag  = flag.String("dist", "", "the folder of make dist whose files TestSystemd tests")
)

// TestSystemd follows the manual as the administrator of a server with a real systemd. Each story begins with a service
// that has never run. The folder ~/new has the files of make dist, and ~/old those of 0.13.0.
func TestSystemd(t *testing.T) {
	if *guestFlag == "" {
		t.Skip("make systemd runs this test")
	}
	files := t.TempDir()
	for name, dist := range map[string]string{"new": *distFlag, "old": filepath.Join(*guestFlag, "old")} {
		if err := os.Symlink(dist, filepath.Join(files, name)); err != nil {
			t.Fatal(err)
		}
	}
	g := newGuest(t, *guestFlag, files)
	newAdmin(t, g).run("sudo tar -xf /dev/nvme0n2 --wildcards '*.deb' '*.tar.gz'")
	for _, story := range []struct {
		name      string
		installed string // the folder of the package with which the story begins, if any
		tell      func(admin)
	}{
		{"Install", "new", admin.installs},
		{"FailedStart", "new", admin.mendsFailedStart},
		{"RefusedRestart", "new", admin.triesNodeRestart},
		{"Join", "new", admin.joins},
		{"JoinWhileInviterIsOff", "new", admin.joinsWhileInviterIsOff},
		{"HostAndReboot", "new", admin.hostsAndReboots},
		{"PayAsRoot", "new", admin.paysAsRoot},
		{"BackUpRestoreAndMove", "new", admin.maintainsChain},
		{"RebootWithoutIPv6", "new", admin.rebootsWithoutIPv6},
		{"UpgradeWithOwnCommand", "old", admin.upgradesWithOwnCommand},
		{"UpgradeWhileStartFails", "old", admin.upgradesWhileStartFails},
		{"UpgradeWhileStartHangs", "new", admin.upgradesWhileStartHangs},
		{"Remove", "new", admin.removes},
		{"UpgradeArchive", "", admin.upgradesArchive},
	} {
		t.Run(story.name, func(t *testing.T) {
			a := newAdmin(t, g)
			a.startOver()
			a.selectPackage(story.installed)
			story.tell(a)
		})
	}
}

// adminFunctions precedes each script. `edit` adds its input to the unit's settings, in the terminal that systemctl
// demands for an editor.
const adminFunctions = awaitOutput + `
node() { sudo -u cairn cairn "$@" --data-dir /var/lib/cairn; }
property() { sudo systemctl show --value --property "$1" cairn; }
fails() { ! "$@" 2>&1; }
edit() {
	{ cat /etc/systemd/system/cairn.service.d/override.conf 2>/dev/null || true; echo; cat; } >~/settings
	echo 'cp /home/admin/settings "${!#}"' >~/editor
	script -qec 'sudo SYSTEMD_EDITOR="bash /home/admin/editor" systemctl edit cairn' /dev/null
}
`

// An admin types commands in the guest during one story.
type admin struct {
	t      *testing.T
	guest  *guest
	manual serviceManual
	coin   ownCoinSteps
}

// guestEdits fills in the manual's file names, answers the questions of its commands, and makes mining cheap enough for
// an emulated processor.
var guestEdits = strings.NewReplacer("…", "*",
	"apt install", "apt install --yes --reinstall --allow-downgrades", "apt remove", "apt remove --yes",
	"wallet create", "wallet create --no-passphrase",
	"network new", "network new --difficulty 2k", "--mine", "--mine --hashrate 1k")

func newAdmin(t *testing.T, g *guest) admin {
	m := serviceManual{t, guestEdits}
	return admin{t, g, m, m.ownCoinSteps()}
}

// run runs scripts that must succeed, and returns the output of the last one.
func (a admin) run(scripts ...string) (output string) {
	a.t.Helper()
	for _, script := range scripts {
		start := time.Now()
		var ok bool
		output, ok = a.guest.try(a.t, adminFunctions+script)
		a.t.Logf("%3.0f s  %s", time.Since(start).Seconds(), strings.SplitN(script, "\n", 2)[0])
		if !ok {
			log, _ := a.guest.try(a.t, "sudo journalctl -u cairn -n 20")
			a.t.Fatalf("this script fails:\n%s\n\n%s\n%s", script, output, log)
		}
	}
	return output
}

func (a admin) expect(script string, texts ...string) {
	a.t.Helper()
	expectText(a.t, a.run(script), texts...)
}

// commands returns the commands in a row of a table of install.md.
func (a admin) commands(row string) (commands []string) {
	a.t.Helper()
	line := regexp.MustCompile(`(?m)^\| ` + row + ` \|.*`).FindString(page(a.t, "install.md"))
	for _, code := range regexp.MustCompile("`(sudo [^`]+)`").FindAllStringSubmatch(line, -1) {
		commands = append(commands, guestEdits.Replace(code[1]))
	}
	if len(commands) == 0 {
		a.t.Fatalf("install.md has no row %q with a command", row)
	}
	return commands
}

func (a admin) install(folder string) string {
	return "cd " + folder + "; " + a.commands("Debian, Ubuntu")[0]
}
func (a admin) uninstall() string { return a.commands("Debian, Ubuntu")[1] }
func (a admin) enable() string    { return a.commands("start the node now and at every boot")[0] }
func (a admin) query() string     { return a.commands("query it")[0] }
func (a admin) log() string       { return a.commands("read its log")[0] }

// startOver stops all nodes, and deletes their data and settings. A node that has escaped from systemd is stopped too.
func (a admin) startOver() {
	a.t.Helper()
	a.run(`: start over
		sudo systemctl disable --now --no-reload cairn || true
		[ ! -e ~/.cairn ] || cairn node stop --all
		if sudo test -e /var/lib/cairn/rpc.addr; then node node stop || true; fi
		sudo rm -rf ~/.cairn /var/lib/cairn* /mnt/large
		[ -z "$(property DropInPaths)" ] || sudo systemctl revert cairn
		sudo journalctl --rotate --vacuum-time=1us`)
}

// selectPackage installs the package of a folder, unless it is installed. Without a folder, it removes the package.
func (a admin) selectPackage(folder string) {
	a.t.Helper()
	if folder == "" {
		a.run("[ ! -e /usr/bin/cairn ] || "+a.uninstall(), "! id cairn || sudo userdel cairn")
		return
	}
	installed := a.run("[ ! -e /usr/bin/cairn ] || dpkg-query --show cairn")
	if installed != a.run("dpkg-deb --show "+folder+"/*.deb") {
		a.run(a.install(folder))
	}
}

func (a admin) installs() {
	a.expect(a.enable()+"; "+a.query(), "main")
	a.expect(a.log(), "Started cairn.service")
}

const (
	breakSettings = "echo 'no setting' | sudo -u cairn tee /var/lib/cairn/cairn.toml"
	mendSettings  = "sudo rm /var/lib/cairn/cairn.toml"
	awaitActive   = "await running property SubState"
)

func (a admin) mendsFailedStart() {
	a.run("sudo install -d -m 700 -o cairn /var/lib/cairn")
	a.expect("fails "+a.query(), "systemctl")
	a.run(breakSettings, "fails "+a.enable())
	a.expect(a.log(), "cairn.toml")
	a.run(mendSettings, awaitActive, a.query())
}

func (a admin) triesNodeRestart() {
	a.run(a.enable(), "await main "+a.query())
	a.expect("fails node node restart", "systemctl restart cairn")
	a.expect("property SubState", "running")
	a.expect("fails cairn status --data-dir /var/lib/cairn", "sudo -u cairn")
}

const startInviter = "cairn network new pals --difficulty 2k; cairn node start --network pals --name hub --invite --listen 24100"

func (a admin) joins() {
	a.run(startInviter, a.enable(), a.coin.moveAway, a.coin.editToJoin, "sudo systemctl start cairn\n"+a.coin.createWallet,
		"await peer:ann cairn peers --network pals")
}

func (a admin) joinsWhileInviterIsOff() {
	a.run(a.coin.editToJoin, "fails "+a.enable())
	a.expect("fails node node restart", "nothing has changed", "systemctl")
	a.run(startInviter, awaitActive, "await '(hub)' node peers")
}

// host starts the service on its own coin, and returns a script that checks that it still has its first blocks.
func (a admin) host() (checkChain string) {
	a.t.Helper()
	a.run(a.coin.createCoin, a.coin.editToHost, a.enable(), "await pals "+a.query(), "node mine generate 5")
	return `test "$(node rpc getblockhash 5)" = ` + a.run("node rpc getblockhash 5")
}

func (a admin) hostsAndReboots() {
	checkChain := a.host()
	port := regexp.MustCompile(`outside .*:(\d+)`).FindStringSubmatch(a.run(a.log()))
	if port == nil {
		a.t.Fatal("the log names no port for friends")
	}
	a.run("cairn node start --name ann --join hub.example.org:"+port[1], "await peer:hub cairn peers --network pals")
	a.guest.reboot(a.t, "")
	a.run(awaitActive, checkChain)
}

func (a admin) paysAsRoot() {
	a.host()
	a.run(`sudo cairn send "$(node wallet address)" 1 --yes --data-dir /var/lib/cairn`, "node wallet history",
		"sudo systemctl restart cairn")
	a.expect("node mine status", "mining   on")
}

func (a admin) maintainsChain() {
	checkChain := a.host()
	a.run("sudo install -d -o cairn /mnt/large")
	for _, heading := range []string{
		"Back up", "Restore a backup", "Move the chain to another disk", "Repair a damaged database", "Move or copy a node",
	} {
		a.run(a.manual.procedure("maintenance.md", heading) + checkChain)
	}
}

// addNeighbour links the guest to a second computer, on which a node runs.
const addNeighbour = `: add a neighbour
	sudo ip netns add neighbour
	sudo ip link add lan type veth peer name lan netns neighbour
	sudo ip -batch - <<<$'address add 192.168.7.1/24 dev lan\nlink set lan up'
	sudo ip -netns neighbour -batch - <<<$'address add 192.168.7.2/24 dev lan\nlink set lan up\nlink set lo up'
	sudo ip netns exec neighbour sudo -u admin cairn node start --network main`

// A node that cannot stop gives up after a minute, and then fails.
func (a admin) rebootsWithoutIPv6() {
	a.guest.reboot(a.t, "ipv6.disable=1")
	a.run("test ! -e /proc/net/if_inet6", addNeighbour, a.enable(), "await 192.168.7.2 node peers",
		"sudo ip netns exec neighbour sudo -u admin cairn node stop --all", "sudo systemctl stop cairn")
	a.expect("property Result", "success")
}

// expectUpgrade installs the new package, which must leave no step undone.
func (a admin) expectUpgrade() {
	a.t.Helper()
	a.run(a.install("new"))
	a.expect("dpkg --status cairn", "Status: install ok installed")
}

// runsInstalledProgram fails if the service's program has been replaced since it started.
const runsInstalledProgram = `sudo test /proc/$(property MainPID)/exe -ef "$(command -v cairn)"`

func (a admin) upgradesWithOwnCommand() {
	checkChain := a.host()
	a.expectUpgrade()
	a.run(runsInstalledProgram, checkChain)
	a.expect("property Type", "notify")
}

func (a admin) upgradesWhileStartFails() {
	a.run(a.enable(), "await main "+a.query(), breakSettings)
	a.expectUpgrade()
	a.run("await auto-restart property SubState", mendSettings, awaitActive, a.query(), runsInstalledProgram)
}

func (a admin) upgradesWhileStartHangs() {
	a.run(a.enable(), `printf '[Service]\nExecStart=\nExecStart=sleep infinity\n' | edit`)
	a.expectUpgrade()
	a.expect("property ActiveState", "activating")
}

func (a admin) removes() {
	a.run(a.enable(), "await main "+a.query(), a.uninstall(), "test ! -e /usr/bin/cairn", "sudo -u cairn test -d /var/lib/cairn/chain")
	a.expect("property ActiveState", "inactive")
}

func (a admin) upgradesArchive() {
	archive := a.commands("other Linux, macOS")
	a.run("cd old; "+archive[0], a.manual.procedure("install.md", "Run a node as a service"), a.enable(),
		"await main "+a.query(), "cd new; "+a.manual.procedure("install.md", "Upgrade"), runsInstalledProgram)
	a.expect("property Type", "notify")
	a.run(archive[1], "test ! -e /usr/local/bin/cairn")
	a.expect("property ActiveState", "inactive")
}
