#!/usr/bin/env bash
# Usage: install.sh DIRECTORY
# Installs bin/cairn and the files that accompany it. packaging/uninstall.sh and packaging/nfpm.yaml list the same files.
set -euo pipefail
umask 022

into=$1
install -d "$into"/{bin,lib/systemd/system} \
	"$into"/share/{man/man1,cairn,doc/cairn/{docs/examples,packaging},bash-completion/completions,fish/vendor_completions.d,zsh/site-functions}
install -m 755 bin/cairn "$into/bin/cairn"
install -m 755 packaging/uninstall.sh "$into/share/cairn/uninstall"
install -m 644 docs/cairn.service "$into/lib/systemd/system/cairn.service"
install -m 644 rpc/metrics/grafana/cairn.json rpc/metrics/rules/cairn.yml "$into/share/cairn"
# The manual keeps the layout of the repository, so that its links work.
install -m 644 LICENSE THIRD-PARTY.txt CITATION.cff ./*.md "$into/share/doc/cairn"
install -m 644 docs/*.{md,png,svg,gif,service} "$into/share/doc/cairn/docs"
install -m 644 docs/examples/* "$into/share/doc/cairn/docs/examples"
install -m 644 packaging/{compose,kubernetes}.yaml "$into/share/doc/cairn/packaging"
bin/cairn man "$into/share/man/man1"
bin/cairn completion bash >"$into/share/bash-completion/completions/cairn"
bin/cairn completion fish >"$into/share/fish/vendor_completions.d/cairn.fish"
bin/cairn completion zsh >"$into/share/zsh/site-functions/_cairn"
