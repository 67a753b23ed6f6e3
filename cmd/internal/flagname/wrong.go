package flagname

// Wrong is the name of a flag with a wrong value, and prints as --NAME. An error about the value wraps it:
//
//	fmt.Errorf("%w %q: choose on or off", flagname.Wrong("nat"), value)
//
// If the value has come from a variable or the config file, the command names that source instead of the flag.
type Wrong string

func (w Wrong) Error() string { return "--" + string(w) }
