package main

import (
	"path"
	"slices"
)

// unavailable lists the facilities that make test-long does not provide, with the reason. Any test may lack them.
var unavailable = map[string]string{
	"root":            "no package provides it",
	"git history":     "a shallow clone or a source archive lacks the commits of earlier releases",
	"published files": "the repository contains no test files of other projects",
	"javac":           "it is too large to install",
	"systemd-analyze": "it is too large to install",
	"docker-compose":  "it is too large to install",
}

// A skip permits tests to skip themselves in make test-long.
type skip struct {
	folder string
	tests  string // a pattern for path.Match; a subtest's name follows its parent's, after a slash
	reason string
}

var skips = []skip{
	// Checks and measurements that need a flag or a variable.
	{"daemon", "TestRelayCases", "make relay"},
	{"daemon", "TestRelayOnSlowLink", "make relay, and the step relay-short"},
	{"daemon", "TestVirtualNetworkMeasures*", "CAIRN_VIRTUAL_NODES=100"},
	{"lab/class/course", "TestMutantsFail", "make mutation-course"},
	{"lab/sim", "TestDormantHostsKeepStatistics", "-dormant.seeds 200"},
	{"lab/sim", "TestEbbAndFlowFigureIsReproduced", "make ebb-and-flow"},
	{"lab/sim", "TestSimulatorIsBenchmarked*", "make bench-sim"},
	{"test/cli", "TestAlertsFireInRealPrometheus", "make alerts"},
	{"test/cli", "TestSystemd", "make systemd"},
	{"test/compat", "TestRecordBaseline*", "-record"},
	{"test/crash", "TestCrashTestsDetectMutations", "make mutation-store"},
	{"test/deepfork", "TestDeepForkIsMeasured", "make bench-fork"},
	{"test/lab", "Test*Namespaces*", "make netns"},
	{"test/lab", "TestCostOf*", "make network-cost"},
	{"test/load", "TestGrowthOf*", "make growth"},
	{"test/load", "TestLinkCostBesideOtherPrograms", "make link-cost"},
	{"test/load", "TestLoadIsMeasuredAtSteadyRates", "make load"},
	{"test/load", "TestSoakUsesBoundedResources", "make soak"},
	{"test/load", "TestWalletCostBesideEarlierProgram", "make wallet-cost"},
	{"test/load", "TestWatch*", "make watch-load"},
	{"test/load", "TestWearOf*", "make wear"},
	{"test/mutation", "TestJudgeDetectsFaultyNodes", "make mutation-judge"},
	{"test/mutation", "TestSimCheckDetectsInjectedBugs", "make mutation-sim"},
	{"test/nemesis", "TestNemesis", "make nemesis, and the step nemesis-short"},
	{"test/payments", "Test*BenchmarkedAgainstBtcd", "make bench-btcd"},
	{"test/payments", "TestBurstReachesSlowReceivers", "make bench-btcd"},

	// Tests that run only as another test's child process.
	{"daemon", "TestHelperProcessWatchesNodeForBenchmark", "BenchmarkWatchers starts it"},
	{"p2p", "TestHelperProcess", "the tests of killed peers start it"},

	// Tests that depend on a seed or on the computer.
	{"lab/sim", "TestBuiltInScenariosDoWhatTheyDescribe/double-spend/*", "with some seeds, the attacker finds no block"},
	{"cmd/internal/labcmd", "TestLabPlayKeepsItsPortUnlessItIsTaken", "the user's own cairn lab play may have the port"},
	{"lab", "TestContinuedLabKeepsPortOfPageIfFree", "another process may take the port between two runs of the lab"},
	{"miner", "TestSearchThreadsRaiseGOMAXPROCSWhileRunning", "with the race detector, it needs two processors"},
	{"p2p", "TestLANDiscoveryMeetsServiceOfLibp2p", "libp2p's service needs a kernel with IPv6"},
}

// isExpectedSkip reports whether a test may skip itself. lacks is the facility that it has reported as missing, or "".
func isExpectedSkip(test testID, lacks string) bool {
	if lacks != "" {
		return unavailable[lacks] != ""
	}
	return slices.ContainsFunc(skips, func(s skip) bool { return s.permits(test) })
}

func (s skip) permits(test testID) bool {
	matches, _ := path.Match(s.tests, test.name) // a malformed pattern permits nothing
	return matches && test.pkg == "cairn/"+s.folder
}
