package main

import (
	"bytes"
	"compress/gzip"
	_ "embed" // needed for go:embed
	"fmt"
	"io"
	"runtime"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/terminal"
)

// thirdParty is the file THIRD-PARTY.txt, compressed with gzip. `make licences` writes it.
//
//go:embed third-party.txt.gz
var thirdParty []byte

type versionOptions struct {
	licences bool
}

func versionCommand() *cobra.Command {
	var o versionOptions
	cmd := &cobra.Command{Use: "version", Short: "Print the version", Args: cmdutil.ExactArgs(), RunE: cmdutil.RunE(o.run)}
	cmd.Flags().BoolVar(&o.licences, "licences", false, "print the licences of Cairn and its dependencies (also --licenses)")
	cmd.Flags().SetNormalizeFunc(func(_ *pflag.FlagSet, name string) pflag.NormalizedName {
		if name == "licenses" {
			name = "licences"
		}
		return pflag.NormalizedName(name)
	})
	return cmd
}

func (o *versionOptions) run(env *cmdutil.Env, _ []string) error {
	if o.licences {
		return showLicences(env)
	}
	v := struct {
		Version  string `json:"version"`
		Go       string `json:"go"`
		Platform string `json:"platform"`
	}{version, runtime.Version(), runtime.GOOS + "/" + runtime.GOARCH}
	return env.Show(v, func(w io.Writer) { fmt.Fprint(w, versionLine()) })
}

func versionLine() string {
	return fmt.Sprintf("cairn %s (%s, %s/%s)\n", version, runtime.Version(), runtime.GOOS, runtime.GOARCH)
}

func showLicences(env *cmdutil.Env) error {
	unpacked, err := gzip.NewReader(bytes.NewReader(thirdParty))
	if err != nil {
		return err
	}
	text, err := io.ReadAll(unpacked)
	if err != nil {
		return err
	}
	return env.Show(map[string]string{"licences": string(text)}, func(w io.Writer) { _, _ = terminal.Verbatim(w).Write(text) })
}
