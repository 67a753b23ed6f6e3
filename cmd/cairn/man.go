package main

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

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
			if err := writeManPages(root, args[0]); err != nil {
				return fmt.Errorf("manual pages: %w", err)
			}
			return nil
		},
	}
}

// writeManPages writes the pages of a command and of its subcommands.
func writeManPages(cmd *cobra.Command, dir string) error {
	for _, sub := range cmdutil.SortedCommands(cmd) {
		if !sub.IsAvailableCommand() {
			continue
		}
		if err := writeManPages(sub, dir); err != nil {
			return err
		}
	}
	page, err := manPage(cmd)
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(dir, strings.ReplaceAll(cmd.CommandPath(), " ", "-")+".1"), []byte(page), 0o644)
}

// manSections lists the first words of the sections' titles, in the order of helpTemplate.
var manSections = []string{"NAME", "SYNOPSIS", "DESCRIPTION", "EXAMPLE", "OPTIONS", "DETAILS", "SEE"}

// manPage returns a command's page. cobra has a fixed order of sections, so manPage sorts them afterwards.
func manPage(cmd *cobra.Command) (string, error) {
	defer func(long string) { cmd.Long = long }(cmd.Long)
	text := describe(cmd)
	cmd.Long = text.Summary
	if details := text.afterFlags(); details != "" {
		cmd.Long += "\n\n# DETAILS\n" + details
	}
	var page strings.Builder
	if err := doc.GenMan(cmd, &doc.GenManHeader{Section: "1", Source: "cairn " + version, Manual: "Cairn"}, &page); err != nil {
		return "", err
	}
	const heading = "\n.SH "
	parts := strings.Split(page.String(), heading)
	position := func(section string) int { return slices.Index(manSections, strings.Fields(section)[0]) }
	slices.SortStableFunc(parts[1:], func(a, b string) int { return cmp.Compare(position(a), position(b)) })
	return strings.Join(parts, heading), nil
}
