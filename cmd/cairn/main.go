package main

import (
	"os"
	"runtime/debug"
	"strings"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/hint"
	"cairn/cmd/internal/labcmd"
	"cairn/cmd/internal/mmaphook"
	"cairn/store"
)

// release is the version of this source code. If the code is not tagged yet, it is the version that will be released
// next.
const release = "0.30.0"

// version is the version of this program. It consists of the release and, unless the commit is tagged, the id of the
// commit, as in 0.30.0-1a2b3c4d. The Makefile sets version. In other builds, it is derived from the build information
// that the go command adds.
var version = release

func init() {
	mmaphook.Install(store.PrepareMapping)
	if info, ok := debug.ReadBuildInfo(); ok && version == release {
		version = builtFrom(info)
	}
}

// builtFrom returns the version of a program that was built with the go command instead of make. It must
// agree with tools/scripts/version.sh.
func builtFrom(info *debug.BuildInfo) string {
	settings := map[string]string{}
	for _, s := range info.Settings {
		settings[s.Key] = s.Value
	}
	commit, modified := settings["vcs.revision"], ""
	if settings["vcs.modified"] == "true" {
		modified = "-dirty"
	}
	if tag, _, _ := strings.Cut(info.Main.Version, "+"); commit == "" || tag == "v"+release {
		return release + modified
	}
	return release + "-" + commit[:min(8, len(commit))] + modified
}

func main() {
	args := labcmd.JoinNegativeTime(os.Args[1:])
	os.Exit(cmdutil.Execute(rootCommand(), args, func(env *cmdutil.Env) string { return hint.For(env, rootCommand, args) }))
}
