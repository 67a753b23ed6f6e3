package main

import (
	"bytes"
	"compress/gzip"
	_ "embed" // needed for go:embed
	"io"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"cairn/cmd/internal/cmdutil"
)

// thirdParty is the file THIRD-PARTY.txt, compressed with gzip. `make licences` writes it.
//
//go:embed third-party.txt.gz
var thirdParty []byte

const licencesFlag = "licences"

// addLicences adds the flag --licences, which prints the licences. The spelling --licenses works as well.
func addLicences(cmd *cobra.Command) {
	cmd.Flags().Bool(licencesFlag, false, "print the licences of Cairn and its dependencies (also --licenses)")
	cmd.Flags().SetNormalizeFunc(func(_ *pflag.FlagSet, name string) pflag.NormalizedName {
		if name == "licenses" {
			name = licencesFlag
		}
		return pflag.NormalizedName(name)
	})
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
	return env.Show(map[string]string{"licences": string(text)}, func(w io.Writer) { _, _ = w.Write(text) })
}
