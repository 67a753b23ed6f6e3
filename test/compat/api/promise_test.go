package api_test

import "testing"

// The promise is kept by the compiler: this package only builds while the API of the newest release is there.
func TestAPICompiles(*testing.T) {}
