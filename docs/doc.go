// Package docs embeds the pages of the manual that `cairn help` prints and `cairn course init` writes. It is not below
// internal, because a package can embed only the files in its own folder.
package docs

import "embed"

// Pages contains the pages as Markdown files. Their names and texts may change with every release.
//
//go:embed classroom.md friends.md names.md
//go:embed tutorial.md concepts.md scenarios.md verdicts.md configuration.md course.md
//go:embed networks.md wallet.md mining.md operating.md troubleshooting.md
//go:embed recovery.md wallet-limits.md maintenance.md who-counts.md
var Pages embed.FS
