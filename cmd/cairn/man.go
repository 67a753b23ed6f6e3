package main

import (
	"fmt"
	"os"

	"github.com/spf13/cobra"
	"github.com/spf13/cobra/doc"

	"cairn/cmd/internal/cmdutil"
)

func manCommand() *cobra.Command {
	return &cobra.Command{
		Use: "man DIRECTORY", Short: "Write a manual page for every command", Hidden: true,
		Example: "  cairn man ./man1 && man ./man1/cairn-watch.1",
		Args:    cmdutil.ExactArgs("DIRECTORY"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := os.MkdirAll(args[0], 0o755); err != nil {
				return err
			}
			root := cmd.Root()
			root.DisableAutoGenTag = true // omit the footer, because it contains the date, which would make each build different
			head := &doc.GenManHeader{Section: "1", Source: "cairn " + version, Manual: "Cairn"}
			if err := doc.GenManTree(root, head, args[0]); err != nil {
				return fmt.Errorf("manual pages: %w", err)
			}
			return nil
		},
	}
}
