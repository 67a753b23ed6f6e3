package main

import (
	"bytes"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/configfile"
	"cairn/cmd/internal/valuetext"
	"cairn/test/testenv"
	"cairn/test/testfile"
)

// oneMeaning lists the flags whose type or description differs between commands, although their meaning does not.
var oneMeaning = strings.Fields(`adversary blocks delay dir hashrate headers jobs memo mine-to name races report rpc rpc-password
	rpc-user seed seeds set threads yes`)

// Flags that one short key or variable reaches are defined alike, or are known to have one meaning.
func TestShortKeysHaveOneMeaning(t *testing.T) {
	definitions := map[string]map[string]string{}
	cmdutil.EachCommand(rootCommand(), func(cmd *cobra.Command) {
		for _, f := range configfile.Flags(cmd) {
			if definitions[f.Name] == nil {
				definitions[f.Name] = map[string]string{}
			}
			if configfile.OwnsShortKey(cmd, f) {
				definitions[f.Name][f.Value.Type()+": "+f.Usage] = cmd.CommandPath()
			}
		}
	})
	reviewed := append([]string{"depth", "nodes", "timeout"}, oneMeaning...) // the owners of these differ only in wording
	for name, found := range definitions {
		if len(found) == 0 || len(found) > 1 && !slices.Contains(reviewed, name) {
			t.Errorf("--%s needs an entry in configfile.shortKeys or in oneMeaning: %q", name, found)
		}
	}
}

// The variables of a flag in one command, such as CAIRN_SIM_RUN_SEEDS, name no other flag.
func TestVariablesNameOneKey(t *testing.T) {
	keys := map[string]string{}
	cmdutil.EachCommand(rootCommand(), func(cmd *cobra.Command) {
		for _, f := range configfile.Flags(cmd) {
			for _, key := range []string{f.Name, strings.Join(strings.Fields(cmd.CommandPath())[1:], "-") + "." + f.Name} {
				if other, taken := keys[cmdutil.EnvName(key)]; taken && other != key {
					t.Errorf("%s stands for both %s and %s", cmdutil.EnvName(key), key, other)
				}
				keys[cmdutil.EnvName(key)] = key
			}
		}
	})
}

// configureAll applies the environment and a config file to every command. It returns the value of a flag by command,
// and the warnings.
func configureAll(t *testing.T, file, flag string) (values map[string]string, warnings string) {
	t.Helper()
	path, root, log := filepath.Join(t.TempDir(), "cairn.toml"), rootCommand(), new(bytes.Buffer)
	testfile.Write(t, path, file)
	root.SetErr(log)
	values = map[string]string{}
	cmdutil.EachCommand(root, func(cmd *cobra.Command) {
		if cmd.Flag(flag) == nil {
			return
		}
		root.PersistentFlags().VisitAll(func(f *pflag.Flag) { f.Changed = false })
		if err := cmd.ParseFlags([]string{"--config", path}); err != nil {
			t.Fatal(err)
		}
		if err := cmdutil.Configure(cmd); err != nil {
			t.Errorf("%s: %v", cmd.CommandPath(), err)
		}
		values[strings.TrimPrefix(cmd.CommandPath(), "cairn ")] = cmd.Flag(flag).Value.String()
	})
	return values, log.String()
}

// A flag of another meaning ignores a short key, even if the value would be valid for it.
func TestShortKeyLeavesOtherMeaningsAlone(t *testing.T) {
	testenv.SkipIfShort(t)
	for _, c := range []struct{ key, value, owner, want, other, kept string }{
		{"nodes", "quorum", "wait", "quorum", "lab up", "3"},
		{"nodes", "5", "wait", "5", "lab up", "3"},
		{"label", "shop", "node", "[shop]", "wallet request", ""},
		{"listen", "/ip4/127.0.0.1/tcp/7", "node", "[/ip4/127.0.0.1/tcp/7]", "lab play", "127.0.0.1:29420"},
		{"listen", "29431", "node", "[29431]", "lab play", "127.0.0.1:29420"},
		{"label", "shop=dcrn1", "node", "[shop=dcrn1]", "wallet request", ""},
		{"wait", "6", "send", "6", "lab heal", "false"},
		{"all", "true", "lab run", "true", "send", "false"},
		{"record", "/history.jsonl", "node", "/history.jsonl", "sim run", ""},
		{"until", "6", "watch", "6", "sim replay", "0s"},
	} {
		check := func(values map[string]string, warnings string) {
			if values[c.owner] != c.want || values[c.other] != c.kept || warnings != "" {
				t.Errorf("%s = %s: %q\n%s", c.key, c.value, values, warnings)
			}
		}
		check(configureAll(t, fmt.Sprintf("%s = %q", c.key, c.value), c.key))
		t.Setenv(cmdutil.EnvName(c.key), c.value)
		check(configureAll(t, "", c.key))
		t.Setenv(cmdutil.EnvName(c.key), "")
	}
}

// Every setting in the manual can be written at the top of the config file, where it disturbs no other command.
func TestManualSettingsWorkGlobally(t *testing.T) {
	testenv.SkipIfShort(t)
	pages, _ := filepath.Glob("../../docs/*.md")
	settings, known := map[string]bool{}, map[string]string{}
	cmdutil.EachCommand(rootCommand(), func(cmd *cobra.Command) {
		for _, f := range configfile.Flags(cmd) {
			known[f.Name], known[cmdutil.EnvName(f.Name)] = f.Name, f.Name
		}
	})
	setting := regexp.MustCompile("(?m)(?:^|`| )(?:(CAIRN_\\w+)=([\\w./:]+)|([a-z-]+) = (\"[^\"]*\"|true|\\d+)(?:$|`))")
	for _, page := range pages {
		for _, m := range setting.FindAllStringSubmatch(testfile.Text(t, page), -1) {
			if key := known[m[1]+m[3]]; key != "" {
				settings[key+" = "+m[4]+valuetext.Unless(m[2] == "", `"`+m[2]+`"`)] = true
			}
		}
	}
	if len(settings) < 5 {
		t.Fatalf("the manual has only these settings: %v", settings)
	}
	for _, line := range slices.Sorted(maps.Keys(settings)) {
		key, _, _ := strings.Cut(line, " ")
		if _, warnings := configureAll(t, line, key); warnings != "" {
			t.Errorf("%s: %s", line, warnings)
		}
	}
}
