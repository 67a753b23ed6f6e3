package main

import (
	"testing"

	"cairn/cmd/internal/cmdtest"
	"cairn/test/testproc"
)

func TestMain(m *testing.M) {
	completionPatience = testproc.Patience
	cmdtest.Main(m, rootCommand)
}
