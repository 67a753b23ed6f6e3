package labcmd

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/terminal"
	"cairn/internal/english"
	"cairn/internal/spelling"
	"cairn/lab/scenario"
	"cairn/lab/sim"
	"cairn/lab/sweep"
	"cairn/lab/terms"
)

// openScenario reads the scenario in the file with the given name. If there is no such file, it returns the built-in
// scenario with that name. Each of the settings changes a statement of the scenario, and has the form STATEMENT=VALUE.
func openScenario(env *cmdutil.Env, name string, settings ...string) (*scenario.Scenario, error) {
	text, err := scenarioText(env, name)
	if err != nil {
		return nil, cmdutil.BadInput(err)
	}
	if sweep.IsExperiment(text) {
		return nil, cmdutil.BadInput(fmt.Errorf("%s is no scenario, but an experiment with a known result: run `cairn sim sweep %s`",
			name, name))
	}
	if text, err = sweep.Set(text, settings); err != nil {
		return nil, cmdutil.BadInput(fmt.Errorf("--set %w", err))
	}
	if text, err = withFiles(text, "."); err != nil { // these files are named in the settings
		return nil, cmdutil.BadInput(err)
	}
	s, err := cmdutil.ParseTyped(text, scenario.Parse)
	if err != nil {
		return nil, cmdutil.BadInput(fmt.Errorf("%s:\n%w", name, err))
	}
	return s, nil
}

// maxAbout is the number of characters after which printAbout cuts a comment off.
const maxAbout = 500

// printAbout prints the comment at the start of a scenario as one paragraph, except with --json.
func printAbout(env *cmdutil.Env, s *scenario.Scenario) {
	about := strings.Join(strings.Fields(scenario.About(s.Text)), " ")
	if characters := []rune(about); len(characters) > maxAbout {
		about = string(characters[:maxAbout]) + " …"
	}
	if about != "" {
		env.Notes()(about)
	}
}

// scenarioText returns the text of a scenario or experiment. The names of files in it are relative to the
// scenario's folder.
func scenarioText(env *cmdutil.Env, name string) (string, error) {
	text, err := cmdutil.ReadText(name, env.In)
	if errors.Is(err, fs.ErrNotExist) && !strings.ContainsAny(name, `./\`) {
		return scenario.Text(name)
	}
	if err != nil {
		return "", err
	}
	return withFiles(text, filepath.Dir(name))
}

// withFiles replaces the name of each file in a scenario or event with what the file contains. Relative names start
// at the given folder.
func withFiles(text, folder string) (string, error) { return scenario.WithFiles(text, readIn(folder)) }

// readIn returns a function that reads text files. Relative names start at the given folder.
func readIn(folder string) func(file string) (string, error) {
	return func(file string) (string, error) {
		if !filepath.IsAbs(file) {
			file = filepath.Join(folder, file)
		}
		return cmdutil.ReadText(file, strings.NewReader(""))
	}
}

func labCheckCommand() *cobra.Command {
	return &cobra.Command{
		Use: "check FILE", Short: "Check a scenario, and warn about lines without the intended effect",
		Example: "  cairn lab check my.scenario", Args: cmdutil.ExactArgs("FILE"),
		RunE: cmdutil.RunE(func(env *cmdutil.Env, args []string) error {
			s, err := openScenario(env, args[0])
			if err != nil {
				return err
			}
			if err := sim.LinksFit(s, sim.MaxLinks); err != nil { // a lab cannot have so many nodes either
				return cmdutil.BadInput(err)
			}
			result := struct {
				Title    string   `json:"title"`
				Nodes    []string `json:"nodes"`
				Links    int      `json:"links,omitempty"` // only for an edge list
				Events   int      `json:"events"`
				Claims   int      `json:"expectations"`
				Warnings []string `json:"warnings"`
			}{s.Title, s.Names(), 0, len(s.Events), len(s.Claims), []string{}}
			network := english.Plural(len(s.Nodes), "node", "nodes")
			if s.Topology.Shape == scenario.Graph {
				result.Links = len(s.FixedLinks())
				network += ", " + english.Plural(result.Links, "link", "links")
			}
			for _, w := range sim.Warnings(s) {
				result.Warnings = append(result.Warnings, w.String())
			}
			return env.Show(result, func(w io.Writer) {
				for _, warning := range result.Warnings {
					fmt.Fprintf(w, "warning: %s\n", warning)
				}
				fmt.Fprintf(w, "valid: %s, %s, %s, %v\n", network,
					english.Plural(len(s.Events), "event", "events"), english.Plural(len(s.Claims), "expectation", "expectations"), s.Until)
			})
		}),
	}
}

func labListCommand() *cobra.Command {
	return &cobra.Command{
		Use: "list", Short: "List the built-in scenarios", Args: cmdutil.ExactArgs(),
		RunE: cmdutil.RunE(func(env *cmdutil.Env, _ []string) error {
			type entry struct {
				Name  string `json:"name"`
				Title string `json:"title"`
				About string `json:"about"`
			}
			var list []entry
			for _, name := range scenario.Builtin() {
				text, s, err := builtinScenario(name)
				if err != nil {
					return err
				}
				list = append(list, entry{name, s.Title, scenario.About(text)})
			}
			return env.Show(list, func(w io.Writer) {
				var t terminal.Table
				for _, e := range list {
					t.Row(e.Name, e.Title)
				}
				t.Print(w, "")
				fmt.Fprintf(w, "\nshow a scenario with `cairn lab explain NAME`, run it with `cairn lab run NAME`\n")
			})
		}),
	}
}

func builtinScenario(name string) (string, *scenario.Scenario, error) {
	text, err := scenario.Text(name)
	if err != nil {
		return "", nil, cmdutil.BadInput(err)
	}
	s, err := cmdutil.ParseTyped(text, scenario.Parse)
	return text, s, err
}

func labExplainCommand() *cobra.Command {
	var names []string
	for _, t := range terms.All() {
		names = append(names, t.Name)
	}
	return &cobra.Command{
		Use: "explain NAME", Short: "Define a term, or show a scenario's events and expectations",
		Long: "Prints the text of a scenario, or the definition of a term with the commands that demonstrate it.\n" +
			"The terms are:\n\n  " + strings.Join(names, "\n  "),
		Example: "  cairn lab explain partition\n  cairn lab explain partition > my.scenario\n  cairn lab explain CAP theorem",
		Args:    cmdutil.MinArgs("NAME"),
		RunE:    cmdutil.RunE(func(env *cmdutil.Env, args []string) error { return explainName(env, strings.Join(args, " ")) }),
		ValidArgsFunction: func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
			return append(scenario.Builtin(), names...), cobra.ShellCompDirectiveDefault
		},
	}
}

// explainName prints the text of the scenario with the given name. If there is none, it prints the definition of the
// technical term with that name.
func explainName(env *cmdutil.Env, name string) error {
	s, err := openScenario(env, name)
	if err == nil {
		return env.ShowFile(map[string]string{"scenario": s.Text}, s.Text)
	}
	info, missing := os.Stat(name)
	if missing == nil && !info.IsDir() || errors.As(err, new(scenario.Errors)) || strings.ContainsAny(name, `./\`) {
		return err // this is not a technical term, but a scenario with errors, or a path
	}
	t, found := terms.Find(name)
	if !found {
		hint := "`cairn lab explain --help` lists the terms, `cairn lab list` the scenarios"
		nearest := spelling.Nearest(strings.ToLower(name), append(terms.Names(), scenario.Builtin()...), max(1, len(name)/3))
		if nearest != "" {
			hint = fmt.Sprintf("did you mean %q?", nearest)
		}
		return cmdutil.BadInput(fmt.Errorf("unknown term or scenario %q: %s", name, hint))
	}
	return env.Show(t, func(w io.Writer) {
		terminal.Wrap(w, "", t.Definition)
		where := ""
		if slices.ContainsFunc(t.Commands, needsLab) {
			where = " in a lab (`cairn lab up --detach` starts one)"
		}
		fmt.Fprintf(w, "\nTo see it%s, type:\n\n", where)
		fmt.Fprintf(terminal.Verbatim(w), "  %s\n\n", strings.Join(t.Commands, "\n  "))
		terminal.Wrap(w, "You see: ", t.Shows+".")
	})
}

// needsLab reports whether a command that demonstrates a term works only while a lab is running.
func needsLab(command string) bool {
	standalone := []string{"cairn lab run ", "cairn lab generals ", "cairn sim ", "cairn risk "}
	return !slices.ContainsFunc(standalone, func(p string) bool { return strings.HasPrefix(command, p) })
}

func completeScenarios(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
	return scenario.Builtin(), cobra.ShellCompDirectiveDefault
}
