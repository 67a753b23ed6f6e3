// Typecheck checks the types of all packages below the current directory and of their tests, for GOOS and GOARCH.
// Unlike go build and go vet, it compiles no dependencies.
package main

import (
	"log"
	"os"

	"golang.org/x/tools/go/packages"
)

func main() {
	// With these fields, go/packages reads all dependencies from source.
	mode := packages.NeedName | packages.NeedImports | packages.NeedDeps | packages.NeedTypes | packages.NeedSyntax
	list, err := packages.Load(&packages.Config{Mode: mode, Tests: true}, "./...")
	if err != nil {
		log.Fatal(err)
	}
	if packages.PrintErrors(list) > 0 {
		os.Exit(1)
	}
}
