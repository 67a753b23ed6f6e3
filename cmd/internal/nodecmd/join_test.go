package nodecmd

import (
	"net/netip"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
)

func codeAt(t *testing.T, network, at string) joinCode {
	t.Helper()
	p, err := chain.Network(network)
	if err != nil {
		t.Fatal(err)
	}
	return joinCode{networkByte(p), netip.MustParseAddrPort(at)}
}

func TestJoinCodeRoundTrip(t *testing.T) {
	for _, c := range []struct {
		code joinCode
		text string
	}{
		{codeAt(t, "dev", "192.168.1.20:29421"), "9Q0AG-08MQJ"},
		{codeAt(t, "test", "10.0.0.7:19421"), "TW500-007GM"},
		{codeAt(t, "dev", "172.16.255.1:4000"), "0KDC2-3ZG23-X08Y"},
		{joinCode{0xff, netip.MustParseAddrPort("255.255.255.255:65535")}, "1ZZZZ-ZZZZZ-ZZ9S"},
	} {
		text := c.code.String()
		if text != c.text {
			t.Errorf("%v has the code %s, not %s", c.code, text, c.text)
		}
		typed := " " + strings.NewReplacer("0", "o", "1", "l", "-", " ").Replace(strings.ToLower(text))
		if got, err := parseJoinCode(typed); err != nil || got != c.code {
			t.Errorf("%q: %v, %v", typed, got, err)
		}
	}
}

// Teachers print codes on handouts, so those of release 0.3.0 keep their meaning. Never edit them.
func TestJoinCodesOfEarlierVersionsStillDecode(t *testing.T) {
	for text, want := range map[string]joinCode{
		"YK0AG-08MQQ":      codeAt(t, "main", "192.168.1.20:9421"),
		"TZ0AG-08MY6":      codeAt(t, "test", "192.168.1.20:19421"),
		"9Q0AG-08MQJ":      codeAt(t, "dev", "192.168.1.20:29421"),
		"6F0AG-08MZJ":      codeAt(t, "regtest", "192.168.1.20:32421"),
		"0KDC2-3ZG23-X08Y": codeAt(t, "dev", "172.16.255.1:4000"),
		"1ZZZZ-ZZZZZ-ZZ9S": {0xff, netip.MustParseAddrPort("255.255.255.255:65535")},
	} {
		if got, err := parseJoinCode(text); err != nil || got != want {
			t.Errorf("%s: network %x at %v, %v", text, got.network, got.at, err)
		}
	}
}

// Other computers need the file of a network that is not built in.
func TestInvitationMentionsCustomNetworkFile(t *testing.T) {
	club := chain.Dev()
	club.Name, club.Maturity = "club", club.Maturity+1
	file := cmdutil.ShellQuote("my club.json")
	for want, p := range map[string]*chain.Params{
		"cairn node --join 9Q0AG-08MQJ ":                       chain.Dev(),
		"cairn node --network-file " + file + " --join 9Q0AG-": club,
		"HOST:29421 to --join\n":                               chain.Dev(),
	} {
		var out strings.Builder
		sayInvitation(&out, localnode.Node{Params: p}, filepath.Join("files", "my club.json"), []string{"/ip4/192.168.1.20/tcp/29421"})
		if !strings.Contains(out.String(), want) {
			t.Errorf("%q does not contain %q", out.String(), want)
		}
	}
}

func TestInvitationOfMovedNodeNeedsNoFile(t *testing.T) {
	club := networkWithByte(t, "club")
	for source, needsFile := range map[localnode.RulesSource]bool{localnode.RulesByName: false, localnode.RulesFromFile: true, "": true} {
		var out strings.Builder
		n := localnode.Node{Params: club, Last: localnode.Start{Rules: source}}
		sayInvitation(&out, n, "network.json", []string{"/ip4/192.168.1.20/tcp/29421"})
		if strings.Contains(out.String(), "--network-file") != needsFile {
			t.Errorf("with rules from %q:\n%s", source, &out)
		}
	}
}

func TestInvitationListsLinkLocalAddressesLast(t *testing.T) {
	var out strings.Builder
	sayInvitation(&out, localnode.Node{Params: chain.Dev()}, "", []string{"/ip4/169.254.3.4/tcp/29421", "/ip4/192.168.1.20/tcp/29421"})
	if lines := strings.Split(out.String(), "\n"); !strings.Contains(lines[0], "192.168.1.20") || !strings.Contains(lines[1], "169.254.3.4") {
		t.Errorf("got\n%s", &out)
	}
}

// Every wrong character is detected, and so is every exchange of two characters.
func TestJoinCodeDetectsTypos(t *testing.T) {
	for _, code := range []joinCode{codeAt(t, "dev", "192.168.1.20:29421"), codeAt(t, "dev", "192.168.1.20:4000")} {
		right := strings.ReplaceAll(code.String(), "-", "")
		for i := range right {
			for _, d := range codeDigits {
				if wrong := right[:i] + string(d) + right[i+1:]; wrong != right {
					refuseCode(t, wrong)
				}
			}
			for j := range i {
				typo := []byte(right)
				typo[i], typo[j] = typo[j], typo[i]
				if string(typo) != right {
					refuseCode(t, string(typo))
				}
			}
		}
		refuseCode(t, right[1:])
		refuseCode(t, right+"0")
	}
	refuseCode(t, "")
	refuseCode(t, "ÄÖÜÄÖ-ÄÖÜÄÖ")
}

func refuseCode(t *testing.T, typo string) {
	t.Helper()
	if code, err := parseJoinCode(typo); err == nil {
		t.Errorf("%s was read as %v", typo, code)
	}
}

// A code selects its network, but never contradicts the user's choice.
func TestJoinCodeSelectsNetwork(t *testing.T) {
	run := cmdtest.InEmptyHome(t)
	code := codeAt(t, "test", "192.168.1.20:19421").String()
	cmdtest.ExpectFailures(t, run, []cmdtest.Failure{
		{"node --join " + code + " --network dev", cmdutil.ExitFailure, []string{"the code is for network test, not for dev"}},
		{"node --join 12345-67890", cmdutil.ExitFailure, []string{"compare each character"}},
		{
			"node --join " + joinCode{7, netip.MustParseAddrPort("127.0.0.1:9")}.String(), cmdutil.ExitFailure,
			[]string{"with its own rules", "--network-file"},
		},
	})
	s, _, err := setupOf(t, "--join", code)
	if err != nil || s.Params.Name != "test" || !slices.Equal(s.Network.Peers, []string{"192.168.1.20:19421"}) {
		t.Errorf("%+v: %v", s, err)
	}
}
