package sim

// hasCensus is false in the simulator for browsers, which never sets Config.Census, so that its download lacks that
// code.
const hasCensus = false
