// Package configfile reads cairn.toml, and writes the file with which users begin.
//
// Each flag has two keys: its name, which is for all commands, and the name in its command's section, such as
// wait.nodes. keys.go derives them from the command tree, file.go finds them in a file, and template.go lists them.
// Package cmdutil chooses the file, and gives its values to the flags.
//
// A file may have 4 MB and 5,000 keys, each below 1,000 bytes.
package configfile
