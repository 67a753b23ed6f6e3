#!/usr/bin/env bash
# Usage: sources.sh PACKAGE...
# Lists the folders and files of this module from which the packages are built, including embedded files. A folder's
# modification time reveals that a file was removed. Folders end in /., so that make does not take one for a target.
set -euo pipefail

go list -deps -f '{{if and .Module .Module.Main}}{{$dir := slice .ImportPath (len "cairn/")}}{{$dir}}/.
{{- range .GoFiles}} {{$dir}}/{{.}}{{end}}
{{- range .SFiles}} {{$dir}}/{{.}}{{end}}
{{- range .EmbedFiles}} {{$dir}}/{{.}}{{end}}{{end}}' "$@"
