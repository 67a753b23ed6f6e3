##! Checks that are too slow for CI, or need root

FUZZTIME ?= 20s
EACH     ?= 3
PACKAGES ?= ./...
ROUNDS   ?= 200
NETWORKS ?= 300
DISK     ?= 1030
SEEDS    ?= 1..40,u1..40,n1..40

vuln-release: tools ## check the programs for all TARGETS for vulnerabilities, including those of your Go's standard library
	@RELEASE='$(TARGETS)' tools/scripts/vuln.sh $(TOOLS)/govulncheck

kill: go ## kill a node ROUNDS=200 times at selected disk operations; writes to REPORTS=bin/reports
	$(UNTIMED) -run '^TestKill' ./test/crash -rounds $(ROUNDS) $(OUT)

faults: go ## make each disk operation fail once, and damage every file; writes to REPORTS
	$(UNTIMED) -run '^(TestDiskErrors|TestVerify)' ./test/crash -faults 0 $(OUT)

fulldisk: go ## test a node on a disk that fills up; DISK=1030 megabytes are free at first
	$(UNTIMED) -v -run '^TestNodeSurvivesFullDisk$$' ./test/cli -disk $(DISK)

mutation-store: go ## check that the crash tests find known bugs in the store; writes to REPORTS
	$(UNTIMED) -run '^TestCrashTestsDetect' ./test/crash -mutate $(OUT)

mutation-sim: go ## check that known bugs in simulated nodes show up within 1,000 random networks
	$(UNTIMED) -v -run '^TestSimCheck' ./test/mutation -sim

mutation-judge: go ## check that the judge detects a faulty node for each of its rules
	$(UNTIMED) -v -run '^TestJudge' ./test/mutation -judge

mutation-finality: go ## check that a test notices the removal of each rule of finality
	$(UNTIMED) -v -run '^TestFinality' ./test/mutation -finality

mutation-course: go sandbox ## check that the stages of cairn course fail mechanical mutants of the Python node
	$(UNTIMED) -v -run '^TestMutantsFail' ./lab/class/course -mutant-seeds 1

disturb: go ## disturb each command that shows or moves money at every request, with every event and age of the cache (Linux)
	$(UNTIMED) -v -run '^TestDisturbed' ./cmd/cairn -disturb-all

networks: go ## mine, pay, bump and cancel on NETWORKS=300 networks with random rules; PROGRAM=FILE tests another cairn
	$(UNTIMED) -run '^TestRandomNetwork' ./cmd/internal/nodecmd -networks $(NETWORKS) -program '$(abspath $(PROGRAM))'

relay: go ## check delay and traffic of gossip in virtual time: 30 random networks, hubs, classes and slow links
	$(LAZY_GC) $(UNTIMED) -v -run '^TestRelay' ./daemon -relay-seeds 30 -relay-cases

netns: go ## test in network namespaces: links that are down, slow or reset, ten computers that join each other, friends behind NATs, and a class of 24 that pays by name (root)
	@tools/scripts/require.sh netns
	$(TEST) -v -run Namespaces ./test/lab -netns

nemesis: go ## check all answers of real nodes under random faults: SEEDS=1..40,u1..40,n1..40,b1..30,t1..20 (u: what users do, who leave a fork alone for PAUSE=32s; n: named nodes; b: a new node links two groups; t: a class's term), JOBS at a time; PROGRAM=FILE tests another cairn (root)
	@tools/scripts/require.sh netns
	$(UNTIMED) -v -run '^TestNemesis$$' ./test/nemesis -seeds '$(SEEDS)' $(if $(JOBS),-jobs '$(JOBS)') $(OUT) \
		$(if $(PAUSE),-pause '$(PAUSE)') -program '$(abspath $(PROGRAM))'

slurm: build ## run a sweep as ten tasks of a real Slurm, one of which is killed (root, slurm-wlm)
	@tools/scripts/require.sh slurm
	unshare --net test/cli/testdata/slurm.sh bin/cairn

systemd: go ## follow the manual's procedures for the service under a real systemd, in QEMU; DIST=DIR tests the files of another make dist, ONLY=Join selects stories (root, Debian on amd64)
	@tools/scripts/require.sh systemd
	$(if $(DIST),,$(MAKE) dist TARGETS=linux/amd64)
	tools/scripts/guest.sh bin/guest
	$(UNTIMED) -v -run '^TestSystemd$$/$(ONLY)' ./test/cli -guest '$(CURDIR)/bin/guest' -dist '$(abspath $(or $(DIST),bin/dist))'

kubernetes: build ## run the manifests on a real Kubernetes API server, at the level "restricted" (root, micromamba)
	@tools/scripts/require.sh kubernetes
	PATH="$$PATH:$(CURDIR)/bin/kubernetes/bin" unshare --net test/cli/testdata/kubernetes.sh bin/cairn

hostile: go ## run make test as a user with the newest Go, unusual settings, a running miner and broken programs; ONLY='./lab ./p2p' selects packages, TOOLCHAIN=local your Go (root)
	@tools/scripts/require.sh hostile
	tools/scripts/hostile.sh $(ONLY)

wine: go ## test the program for Windows under Wine: a lab of three nodes, and error messages
	@tools/scripts/require.sh wine
	tools/scripts/wine.sh

browsers: build npm ## compare chapter 1 and a shared link in WebKitGTK and Firefox; writes screenshots to SHOTS=bin/browsers
	@tools/scripts/require.sh browsers
	PATH="$$PATH:$(CURDIR)/bin/geckodriver/bin" SHOTS='$(abspath $(or $(SHOTS),bin/browsers))' \
		$(NPM) test:browsers

conformance: go ## test the RPC server and evidence with third-party libraries, which the first run downloads
	@tools/scripts/require.sh clients
	go -C test/conformance vet ./...
	go -C test/conformance test -count=1 -v ./...

experiments: go ## compare double spends and other experiments on simulated nodes with theory
	$(UNTIMED) -v -run '^TestExperiment' ./lab/sim -grid

finality: go ## measure how soon blocks become final, and test finality with many seeds
	$(UNTIMED) -v -run '^TestFinal' ./lab/sim -finality

course: go sandbox ## run the reference nodes of cairn course with 100 seeds, and each of their known bugs with 5
	$(UNTIMED) -v ./lab/class/course -reference-seeds 100 -bug-seeds 5

lost-disks: go ## delete all files of a real validator except its key, 20 times, and let validators lose votes in 500 random runs
	$(UNTIMED) -v -run '^TestValidatorVotesAgain' ./test/cli -lost-disks 20
	$(UNTIMED) -v -run '^TestLostVotes' ./node/finality -mishaps 500

alerts: go prometheus ## inject faults into a lab that a real Prometheus scrapes (25 minutes), and record the series for promtool
	$(UNTIMED) -v -run '^TestAlertsFireInRealPrometheus$$' ./test/cli -alerts -record-alerts

ebb-and-flow: go ## reproduce Figure 10 of "Ebb-and-Flow Protocols" with 100 simulated validators
	$(UNTIMED) -v -run '^TestEbbAndFlow' ./lab/sim -finality

fuzz: go ## run every fuzz target for FUZZTIME=20s
	@tools/scripts/fuzz.sh $(FUZZTIME)

repeat: go ## find tests that depend on luck: repeat each short test of PACKAGES=./... for EACH=3 seconds, JOBS=8 at a time
	@JOBS=$(JOBS) tools/scripts/repeat.sh $(EACH) $(PACKAGES)
