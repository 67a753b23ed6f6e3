##= Measurements

DURATION ?= 3m
RATES    ?= 20,400,800
BLOCKS   ?= 432000
DEPTHS   ?= 40000,400000
BENCH    ?= .
COMMITS  ?= HEAD

bench: go ## run benchmarks; BENCH=regexp selects them
	$(UNTIMED) -run '^$$' -bench '$(BENCH)' -benchmem $$(grep -rl --include='*_test.go' --exclude-dir=node_modules '^func Benchmark' . | xargs -n1 dirname | sort -u)
ifeq ($(BENCH),.)
	@# prints how 100 nodes behave in virtual time, which is not a benchmark
	CAIRN_VIRTUAL_NODES=100 $(UNTIMED) -v -run '^TestVirtual' ./daemon
endif

bench-btcd: go ## compare the CPU time of payments and of a sync with btcd, whose program is BTCD=FILE; OLD=FILE adds an earlier cairn (Linux)
	@[ -n '$(BTCD)' ] || { echo 'usage: make bench-btcd BTCD=FILE; go install github.com/btcsuite/btcd@v0.26.2 builds that file' >&2; exit 64; }
	$(UNTIMED) -v ./test/payments -btcd '$(abspath $(BTCD))' -old '$(abspath $(OLD))'

bench-fork: go ## resolve forks of DEPTHS=40000,400000 blocks; OLD=FILE adds an earlier cairn, and CHAINS=DIR keeps the chains (Linux)
	$(UNTIMED) -v ./test/deepfork -depths '$(DEPTHS)' -chains '$(abspath $(CHAINS))' -old '$(abspath $(OLD))'

bench-sim: go ## measure the simulator at several sizes, and with faults
	$(UNTIMED) -v -run '^TestSimulatorIsBenchmarked' ./lab/sim -costs

bench-mine: go ## compare a mining node with its best kernel, and with cpuminer-opt if CPUMINER=FILE names it
	$(UNTIMED) -run '^$$' -bench NodeAgainstBestKernel -benchtime 5x ./test/cli -cpuminer '$(abspath $(CPUMINER))'

first-run: go ## measure the CPU time of make run with an empty build cache; COMMITS='OLD HEAD' compares commits
	@tools/scripts/first-run.sh $(COMMITS)

soak: go ## run five nodes under load for DURATION=3m, and write their use of resources to REPORTS/soak.csv
	$(UNTIMED) -v -run '^TestSoak' ./test/load -soak $(DURATION) $(OUT)

load: go ## measure three mining nodes at RATES=20,400,800 payments per second, each for DURATION=3m; PROGRAM=FILE measures another cairn
	$(UNTIMED) -v -run '^TestLoad' ./test/load -load $(DURATION) -rates '$(RATES)' -program '$(abspath $(PROGRAM))'

watch-load: go ## check `cairn watch` on three mining nodes at 1, 20 and 400 payments per second; OLD=FILE compares its CPU time
	$(UNTIMED) -v -run '^TestWatch' ./test/load -watch 1m -rates 1,20,400 -old-watch '$(abspath $(OLD))'

wallet-cost: go ## compare the CPU time of send, balance and history with that of OLD=FILE, at 0 and 400 payments per second
	$(UNTIMED) -v -run '^TestWalletCost' ./test/load -old-wallet '$(abspath $(OLD))'

link-cost: go ## compare the requests and CPU time of wait, send and balance with those of OLD='FILE...', also over a slow link; PROGRAM=FILE measures another cairn and its node
	$(UNTIMED) -v -run '^TestLinkCost' ./test/load -link-programs '$(abspath $(OLD))' -program '$(abspath $(PROGRAM))'

wear: go ## measure what old nodes write in DURATION=3m, and what joining BLOCKS=432000 costs; PROGRAM=FILE measures another cairn
	$(UNTIMED) -v -run '^TestWear' ./test/load -wear $(DURATION) -join $(BLOCKS) -program '$(abspath $(PROGRAM))'

growth: go ## measure commands and calls on data of one size and ten times that, with up to BLOCKS=432000 rewards; PROGRAM=FILE measures an older cairn first
	$(if $(PROGRAM),$(UNTIMED) -v -run '^TestGrowth' ./test/load -growth -rewards $(BLOCKS) -program '$(abspath $(PROGRAM))')
	$(UNTIMED) -v -run '^TestGrowth' ./test/load -growth -rewards $(BLOCKS)

network-cost: go ## measure an idle node, 24 nodes in a full mesh, an idle class of 24, and a lab of 64; PROGRAM=FILE measures another cairn (root)
	@tools/scripts/require.sh netns
	$(UNTIMED) -v -run '^TestCostOf' ./test/lab -cost 40s -program '$(abspath $(PROGRAM))'

web-cost: npm chromium ## measure how much data and CPU time the page uses with 20 nodes and 5,000 blocks
	$(NPM) cost

web-traffic: go npm chromium ## watch a node's page at 1, 20 and 400 payments per second; PROGRAM=FILE measures another cairn
	$(UNTIMED) -v -run '^TestLoad' ./test/load -load 1m -rates 1,20,400 -program '$(abspath $(PROGRAM))' | $(NPM) cost:traffic

tab-cost: build npm chromium ## measure the lesson and a simulated network in Chromium, with PAYMENTS=10 per block, for HOURS=6
	$(NPM) cost:sim
