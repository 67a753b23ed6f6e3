package subprocess

import (
	"context"
	"fmt"
	"os/exec"
	"runtime"

	"cairn/internal/detach"
)

// OpenBrowser opens a file or a URL in the user's default browser.
func OpenBrowser(ctx context.Context, target string) error {
	command := []string{"xdg-open"}
	switch runtime.GOOS {
	case "darwin":
		command = []string{"open"}
	case "windows":
		command = []string{"rundll32", "url.dll,FileProtocolHandler"}
	}
	opener := exec.CommandContext(ctx, command[0], append(command[1:], target)...)
	if runtime.GOOS != "windows" {
		detach.Command(opener) // the browser outlives this command
	}
	if err := opener.Run(); err != nil {
		return fmt.Errorf("cannot open a browser: %w", err)
	}
	return nil
}
