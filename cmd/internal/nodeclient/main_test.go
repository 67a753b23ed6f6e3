package nodeclient

import (
	"testing"

	"cairn/test/testenv"
)

func TestMain(m *testing.M) { testenv.Run(m) }
