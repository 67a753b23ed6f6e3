package noderun

import (
	"testing"

	"cairn/internal/testenv"
)

func TestMain(m *testing.M) { testenv.Run(m) }
