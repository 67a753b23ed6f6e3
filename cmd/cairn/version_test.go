package main

import (
	"runtime/debug"
	"testing"
)

func TestVersionIsDerivedFromGoBuildInfo(t *testing.T) {
	for _, c := range []struct{ module, commit, modified, want string }{
		{"(devel)", "", "", release},
		{"v0.0.0-20260102030405-196bbda0a1b2", "196bbda0a1b2c3d4", "false", release + "-196bbda0"},
		{"v0.0.0-20260102030405-196bbda0a1b2+dirty", "196bbda0a1b2c3d4", "true", release + "-196bbda0-dirty"},
		{"v" + release, "196bbda0a1b2c3d4", "false", release},
		{"v" + release + "+dirty", "196bbda0a1b2c3d4", "true", release + "-dirty"},
	} {
		info := &debug.BuildInfo{Main: debug.Module{Version: c.module}, Settings: []debug.BuildSetting{
			{Key: "vcs.revision", Value: c.commit}, {Key: "vcs.modified", Value: c.modified},
		}}
		if got := builtFrom(info); got != c.want {
			t.Errorf("%+v: version %s, want %s", c, got, c.want)
		}
	}
}
