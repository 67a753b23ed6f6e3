// Package load runs real nodes with old chains or steady payments. The package contains only tests.
//
// Most of them measure the cost of long use and of more data, and run only if a flag selects them: see make soak, load,
// watch-load, wallet-cost, link-cost, wear and growth. One checks that old nodes log no warnings, and needs no flag.
package load
