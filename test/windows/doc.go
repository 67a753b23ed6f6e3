// Package windows tests the program for Windows. The package contains only tests, which are compiled only for Windows:
// `make wine` runs them under Wine.
package windows
