# `make help` lists all targets.

SHELL       := bash
.SHELLFLAGS := -eu -o pipefail -c
.NOTPARALLEL:
MAKEFLAGS   += --no-print-directory

# The program contains no C code. Only the race detector needs a C compiler.
export CGO_ENABLED := 0
# The linker sets the version instead, see BUILD, so that builds also work without git.
GOFLAGS += -buildvcs=false
export GOFLAGS

# The release is in main.go. A build of its tag, v0.2.0, is version 0.2.0; other builds add the commit.
RELEASE  := $(shell sed -n 's/^const release = "\(.*\)"$$/\1/p' cmd/cairn/main.go)
# Without .git here, git would describe the repository that a source archive was unpacked in.
COMMIT   := $(if $(wildcard .git),$(shell git describe --tags --match 'v$(RELEASE)' --always --dirty 2>/dev/null))
VERSION  := $(if $(filter v%,$(COMMIT)),$(COMMIT:v%=%),$(RELEASE)$(COMMIT:%=-%))
# The commit's time, in seconds and as a date. Packages of later commits have higher versions.
MOMENT   := $(or $(if $(COMMIT),$(shell TZ=UTC0 git log -1 --date=format-local:%Y%m%d%H%M%S --format='%ct %cd')),$(or $(SOURCE_DATE_EPOCH),315532800) 0)
PACKAGE_VERSION := $(if $(filter $(RELEASE),$(VERSION)),$(RELEASE),$(RELEASE)+$(lastword $(MOMENT)).$(subst -,.,$(VERSION:$(RELEASE)-%=%)))
PREFIX   ?= /usr/local
# Some shells do not expand the ~ in PREFIX=~/.local.
override PREFIX := $(PREFIX:~%=$(HOME)%)
# make install creates its files below INTO.
INTO     = $(DESTDIR)$(PREFIX)
COMPLETIONS := $(addprefix share/,bash-completion/completions/cairn fish/vendor_completions.d/cairn.fish zsh/site-functions/_cairn)
BUILD    := go build -trimpath -tags simulator -ldflags '-s -w -X main.version=$(VERSION)'
# The simulator for browsers, as WebAssembly. It is embedded in the program, and never committed.
SIMULATOR := cmd/internal/labcmd/simulator.bin
TOOLS    := bin/tools
FUZZTIME ?= 20s
ROUNDS   ?= 200
DISK     ?= 1200
DURATION ?= 3m
REPORTS  ?= bin/reports
BENCH    ?= .
CHROMIUM ?= /usr/bin/chromium
TARGETS  := linux/amd64 linux/arm64 darwin/amd64 darwin/arm64 windows/amd64 windows/arm64
# One target of each system is enough for every change; `make cross` builds all of them.
FOREIGN  := linux/arm64 darwin/arm64 windows/amd64

# make race tests the packages that match CONCURRENT, except those that match ALONE, which start no goroutines.
CONCURRENT := ^cairn/(store|p2p|miner|rpc|daemon|regtest|lab)(/|$$)
ALONE      := ^cairn/(lab/(sim|byzantine|judge)|miner/sha256d)(/|$$)

say = @printf '\n== %s\n' '$(1)'

.PHONY: help
help: ## list all targets
	@awk -F ':.*## ' '/^[a-z0-9-]+:.*## / { printf "  make %-12s %s\n", $$1, $$2 }' Makefile

.PHONY: build
build: go $(SIMULATOR) ## build bin/cairn
	$(BUILD) -o bin/cairn ./cmd/cairn

$(SIMULATOR): go.mod go.sum $(shell find chain converge lab mempool netsync node cmd/cairntab -name '*.go' ! -name '*_test.go')
	go run ./cmd/cairntab/build $@

.PHONY: install
install: ## install the program, manual pages, completions and service: sudo make install, or make install PREFIX="$HOME/.local"
	@if [ ! -e bin/cairn ]; then $(MAKE) build; \
	elif [ -n "$$(find . \( -path ./bin -o -path ./.git -o -name node_modules \) -prune -o -type f ! -name '*_test.go' ! -name '*.md' -newer bin/cairn -print)" ]; then \
		if ! command -v go >/dev/null; then \
			echo 'bin/cairn is older than its sources: run make build first, without sudo' >&2; \
			exit 1; \
		fi; \
		$(MAKE) build; \
	fi
	install -d $(patsubst %,'$(INTO)/%',bin lib/systemd/system share/man/man1 share/cairn share/doc/cairn $(dir $(COMPLETIONS)))
	install -m 755 bin/cairn '$(INTO)/bin/cairn'
	install -m 755 packaging/uninstall.sh '$(INTO)/share/cairn/uninstall'
	install -m 644 docs/cairn.service '$(INTO)/lib/systemd/system/cairn.service'
	install -m 644 rpc/metrics/grafana/cairn.json rpc/metrics/rules/cairn.yml '$(INTO)/share/cairn'
	install -m 644 LICENSE THIRD-PARTY.txt '$(INTO)/share/doc/cairn'
	@umask 022; bin/cairn man '$(INTO)/share/man/man1'; \
	set -- bash fish zsh; for file in $(COMPLETIONS); do bin/cairn completion "$$1" > '$(INTO)'/"$$file"; shift; done

.PHONY: uninstall
uninstall: ## remove what make install has installed below PREFIX; chains and wallets remain
	'$(INTO)/share/cairn/uninstall'

# Builds are reproducible: the files depend only on the commit.
.PHONY: dist
dist: build packers ## build archives, packages and container images for every system, in bin/dist/; TARGETS=linux/amd64 selects one
	@rm -rf bin/dist; mkdir bin/dist
	@export SOURCE_DATE_EPOCH=$(firstword $(MOMENT)) PACKAGE_VERSION='$(PACKAGE_VERSION)'; \
	for target in $(TARGETS); do \
		os=$${target%/*}; arch=$${target#*/}; file=bin/dist/cairn-$(VERSION)-$$os-$$arch; \
		echo "$$target"; \
		rm -rf bin/stage bin/image; $(MAKE) install DESTDIR= PREFIX='$(CURDIR)/bin/stage' >/dev/null; \
		rm bin/stage/bin/cairn; GOOS=$$os GOARCH=$$arch $(BUILD) -o bin/stage/bin/ ./cmd/cairn; \
		case $$os in \
		linux) \
			for kind in deb rpm; do GOARCH=$$arch $(TOOLS)/nfpm package -f packaging/nfpm.yaml -p $$kind -t bin/dist/ >/dev/null; done; \
			mkdir -p bin/image/share; cp -r bin/stage/bin bin/image; cp -r bin/stage/share/doc bin/image/share; \
			GOARCH=$$arch $(TOOLS)/packaging bin/image $$file.oci.tar; \
			$(TOOLS)/packaging bin/stage $$file.tar.gz ;; \
		darwin) rm -rf bin/stage/lib; $(TOOLS)/packaging bin/stage $$file.tar.gz ;; \
		windows) rm -rf bin/stage/lib bin/stage/share/cairn/uninstall; $(TOOLS)/packaging bin/stage $$file.zip ;; \
		esac; \
	done
	@cd bin/dist && { sha256sum * 2>/dev/null || shasum -a 256 *; } > ../SHA256SUMS && mv ../SHA256SUMS . && cat SHA256SUMS

.PHONY: packers
packers: go
	@mkdir -p $(TOOLS)
	go -C packaging/nfpm build -o '$(CURDIR)/$(TOOLS)/' tool
	go build -o $(TOOLS)/ ./packaging

.PHONY: man
man: build ## build the manual pages, in bin/man/: man -M bin/man cairn-watch
	bin/cairn man bin/man/man1

.PHONY: run
run: build ## start three nodes, and show them in the terminal
	bin/cairn lab up

.PHONY: test
test: lint vuln floors unit page race e2e web-test foreign ## run everything that a change must pass; CI runs exactly this

.PHONY: lint
lint: format vet staticcheck ## run gofumpt -extra, go vet and staticcheck

.PHONY: format
format: tools
	$(call say,gofumpt)
	@unformatted=$$($(TOOLS)/gofumpt -extra -l .) || exit 1; \
	if [ -n "$$unformatted" ]; then \
		printf 'run make fmt; not formatted:\n%s\n' "$$unformatted"; \
		exit 1; \
	fi

.PHONY: fmt
fmt: tools ## format the code
	$(TOOLS)/gofumpt -extra -w .

.PHONY: vet
vet: go
	$(call say,go vet)
	go vet ./...
	go -C tools vet ./...
	go -C miner/sha256d/gen vet ./...

.PHONY: staticcheck
staticcheck: tools
	$(call say,staticcheck)
	$(TOOLS)/staticcheck ./...
	(cd tools && ../$(TOOLS)/staticcheck ./...)

# If the vulnerability database cannot be reached, the check is skipped.
.PHONY: vuln
vuln: tools ## check for known vulnerabilities in code that the program calls
	$(call say,govulncheck)
	@answer=$$($(TOOLS)/govulncheck ./... 2>&1) && code=0 || code=$$?; \
	if [ $$code -eq 1 ] && grep -q '^govulncheck: fetching vulnerabilities' <<<"$$answer"; then \
		echo 'skipped: vulnerability database not reachable'; \
		exit 0; \
	fi; \
	echo "$$answer"; \
	exit $$code

.PHONY: floors
floors: go ## check the imports of all packages, and the restrictions on pure packages
	$(call say,floors)
	go test -count=1 ./test/layers

.PHONY: unit
unit: go ## run unit tests and fuzz seeds
	$(call say,unit tests and fuzz seeds)
	go test $$(go list ./... | grep -vE '^cairn/(cmd|test)/')
	go -C tools test ./...
	@# checks that the committed assembly matches the generator's output
	go -C miner/sha256d/gen test ./...
	go test -tags purego ./miner/sha256d

.PHONY: race
race: go compiler ## test packages that use goroutines with the race detector
	$(call say,race detector)
	@packages=$$(go list ./... | grep -E '$(CONCURRENT)' | grep -vE '$(ALONE)') || true; \
	if [ -n "$$packages" ]; then CGO_ENABLED=1 go test -race $$packages; fi
	@# lab/ahead runs functions of the simulator on several cores
	CGO_ENABLED=1 go test -race -run '^TestMoreCoresSameHistory$$' ./lab/sim

.PHONY: e2e
e2e: go ## test the program end to end, with real processes on loopback
	$(call say,end to end)
	@packages=$$(go list ./... | grep -E '^cairn/(cmd|test)/') || true; \
	if [ -n "$$packages" ]; then go test -count=1 -timeout 20m $$packages; fi

.PHONY: compat
compat: go ## test against the programs and data of earlier releases (part of e2e)
	$(call say,promises of earlier releases)
	go test -count=1 ./test/compat/...

# The page's built files are committed, so that building the program does not require npm.
.PHONY: page
page: npm build ## check the page: types, unit tests, the simulator in WebAssembly, and the committed files
	$(call say,the page)
	cd web && npx tsc --noEmit && npm run unit --silent && npx vite build --logLevel warn --outDir '$(CURDIR)/bin/web'
	@if ! diff -r rpc/web/dist bin/web; then echo 'rpc/web/dist does not match its sources: run make web, and commit the result' >&2; exit 1; fi

.PHONY: web
web: npm ## build the page's committed files from web/src
	npm --prefix web run build

.PHONY: web-test
web-test: build npm chromium ## test the page in Chromium, with three real nodes; SHOTS=DIRECTORY keeps screenshots
	$(call say,the page in a browser)
	cd web && CAIRN='$(CURDIR)/bin/cairn' CHROMIUM='$(CHROMIUM)' npm test --silent

.PHONY: web-cost
web-cost: npm chromium ## measure how much data and CPU time the page uses with 20 nodes and 5,000 blocks
	cd web && CHROMIUM='$(CHROMIUM)' npm run cost --silent

.PHONY: tab-cost
tab-cost: build npm chromium ## measure the speed and memory of a simulated network in Chromium, with PAYMENTS=10 per block, for HOURS=6
	cd web && CAIRN='$(CURDIR)/bin/cairn' CHROMIUM='$(CHROMIUM)' node test/tab.mjs

.PHONY: rpc-docs
rpc-docs: go ## generate docs/rpc.md from the table of RPC methods
	go test ./rpc -run '^TestManual$$' -write

.PHONY: command-docs
command-docs: go ## generate docs/commands.md from the help of all commands
	go test ./cmd/cairn -run '^TestCommandsPage$$' -write

.PHONY: term-docs
term-docs: go ## generate the definitions in docs/terms.md from lab/terms/terms.json
	go test ./lab/terms -run '^TestManual$$' -write

.PHONY: licences
licences: npm ## generate THIRD-PARTY.txt, which cairn version --licences prints
	go -C tools run ./licences '$(CURDIR)' $(TARGETS)

.PHONY: picture
picture: build npm chromium ## generate docs/fork-tree.png: the page of a lab after a split has healed
	cd web && CAIRN='$(CURDIR)/bin/cairn' CHROMIUM='$(CHROMIUM)' node test/picture.mjs '$(CURDIR)/docs/fork-tree.png'

# The first run downloads the clients from the Go module proxy and the npm registry, so this target is not part of
# make test. If npm or python3-bitcoinlib is missing, its client is skipped.
.PHONY: conformance
conformance: go ## test the RPC server with third-party clients: btcd's rpcclient and btcctl, npm's bitcoin-core, python3-bitcoinlib
	$(call say,conformance)
	@# installs only what is missing, because Debian's npm package conflicts with an npm from elsewhere
	@missing=$$(command -v npm >/dev/null || echo npm; /usr/bin/python3 -c 'import bitcoin.rpc' 2>/dev/null || echo python3-bitcoinlib); \
	if [ -n "$$missing" ] && [ "$$(id -u)" -eq 0 ] && command -v apt-get >/dev/null; then \
		apt-get update -q && DEBIAN_FRONTEND=noninteractive apt-get install -qy --no-install-recommends $$missing || true; \
	fi
	@if command -v npm >/dev/null; then npm --prefix test/conformance ci --silent --ignore-scripts; \
	else echo 'missing: npm. The tests with bitcoin-core are skipped.' >&2; fi
	@/usr/bin/python3 -c 'import bitcoin.rpc' 2>/dev/null || python3 -c 'import bitcoin.rpc' 2>/dev/null || \
	echo 'missing: python3-bitcoinlib (Debian: apt-get install python3-bitcoinlib). The tests with it are skipped.' >&2
	go -C test/conformance vet ./...
	go -C test/conformance test -count=1 -v ./...

.PHONY: foreign
foreign: go
	$(call say,cross-compile)
	@for target in $(FOREIGN); do \
		echo "$$target"; \
		GOOS=$${target%/*} GOARCH=$${target#*/} go build ./... || exit 1; \
	done
	@echo 'js/wasm, the simulator'
	@GOOS=js GOARCH=wasm go build ./lab/sim
	@# tests the hash kernels for arm64, if an emulator is installed
	@if command -v qemu-aarch64 >/dev/null; then \
		CGO_ENABLED=0 GOARCH=arm64 go test -exec 'qemu-aarch64 -cpu max' ./miner/sha256d; \
	else echo 'skipped: the hash kernels for arm64. Install qemu-user to test them here.'; fi

.PHONY: cross
cross: go $(SIMULATOR) ## build the program for every system, in bin/cross/
	@for target in $(TARGETS); do \
		os=$${target%/*} arch=$${target#*/}; \
		program=bin/cross/cairn-$$os-$$arch; \
		if [ "$$os" = windows ]; then program=$$program.exe; fi; \
		echo "$$program"; \
		GOOS=$$os GOARCH=$$arch $(BUILD) -o "$$program" ./cmd/cairn || exit 1; \
	done

.PHONY: bench
bench: go ## run benchmarks; BENCH=regexp selects them
	go test -timeout 60m -run '^$$' -bench '$(BENCH)' -benchmem \
		$$(grep -rl --include='*_test.go' '^func Benchmark' . | xargs -n1 dirname | sort -u)
ifeq ($(BENCH),.)
	@# prints how 100 nodes behave in virtual time, which is not a benchmark
	CAIRN_VIRTUAL_NODES=100 go test -timeout 60m -count=1 -v -run '^TestVirtual' ./daemon
endif

.PHONY: bench-sim
bench-sim: go ## compare the simulator with SimBlock, of which SIMBLOCK=DIR is a clone; needs a JDK
	@if [ -z '$(SIMBLOCK)' ]; then \
		echo 'usage: make bench-sim SIMBLOCK=DIR, where DIR is a clone of https://github.com/dsg-titech/simblock' >&2; exit 64; fi
	go test -v -count=1 -timeout 60m -run '^TestBesideSimBlock$$' ./lab/sim -simblock '$(abspath $(SIMBLOCK))'

.PHONY: kill
kill: go ## kill a node ROUNDS=200 times at selected disk operations; REPORTS=bin/reports is the directory of all these reports
	go test -count=1 -timeout 0 -run '^TestKill' ./test/crash -rounds $(ROUNDS) -out '$(abspath $(REPORTS))'

.PHONY: faults
faults: go ## make each disk operation fail once, and damage every file; writes to REPORTS
	go test -count=1 -timeout 0 -run '^(TestFailingCalls|TestBadDisk)$$' ./test/crash -faults 0 -out '$(abspath $(REPORTS))'

.PHONY: fulldisk
fulldisk: go ## run a node until its disk of DISK=1200 megabytes is full
	go test -count=1 -timeout 0 -v -run '^TestDiskRunsFull$$' ./cmd/cairn -disk $(DISK)

.PHONY: seeded
seeded: go ## check that the tests find known bugs in copies of the source tree; writes to REPORTS
	go test -count=1 -timeout 0 -run '^TestSeededBugs$$' ./test/crash -seeded -out '$(abspath $(REPORTS))'

.PHONY: planted
planted: go ## check that known bugs in simulated nodes show up within 1,000 random networks
	go test -count=1 -timeout 0 -v -run '^TestPlantedBugs$$' ./test/mutation -planted

.PHONY: broken
broken: go ## check that the judge of cairn lab detects a broken node for each of its rules
	go test -count=1 -timeout 0 -v -run '^TestBrokenNodes$$' ./test/mutation -broken

.PHONY: netns
netns: go ## test in network namespaces: a partition with the link really down, and ten computers that join each other (root, iproute2)
	go test -count=1 -timeout 10m -v -run '^(TestPartitionInNamespaces|TestNodesOnTenComputers)$$' ./test/lab -netns

.PHONY: slurm
slurm: build ## run a sweep as ten tasks of a real Slurm, one of which is killed (root, slurm-wlm)
	@if ! command -v slurmctld >/dev/null && [ "$$(id -u)" -eq 0 ] && command -v apt-get >/dev/null; then \
		apt-get update -q && DEBIAN_FRONTEND=noninteractive apt-get install -qy --no-install-recommends slurm-wlm || true; \
	fi
	@if ! command -v slurmctld >/dev/null; then echo 'missing: Slurm (Debian: apt-get install slurm-wlm)' >&2; exit 1; fi
	unshare --net cmd/cairn/testdata/slurm.sh bin/cairn

.PHONY: soak
soak: go ## run five nodes under load for DURATION=3m, and plot what they use; writes to REPORTS
	go test -count=1 -timeout 0 -v -run '^TestSoak$$' ./test/crash -soak $(DURATION) -out '$(abspath $(REPORTS))'
	go -C tools run ./plot '$(abspath $(REPORTS))/soak.csv' '$(abspath $(REPORTS))/soak.png'

.PHONY: growth
growth: go ## measure commands and calls on data of one size and ten times that; PROGRAM=FILE measures an older cairn first
	@for program in $(if $(PROGRAM),'$(abspath $(PROGRAM))') ''; do \
		go test -count=1 -timeout 0 -v -run '^TestGrowth$$' ./test/crash -growth -program "$$program" || exit 1; \
	done

.PHONY: experiments
experiments: go ## compare double spends and other experiments on simulated nodes with theory (takes minutes)
	go test -count=1 -timeout 0 -v -run '^TestExperiment' ./lab/sim -grid

.PHONY: fuzz
fuzz: go ## run every fuzz target for FUZZTIME=20s
	@targets=$$(go test -list '^Fuzz' ./... | awk '\
		/^Fuzz/ { name[n++] = $$1 } \
		/^ok/   { for (i = 0; i < n; i++) print $$2 ":" name[i]; n = 0 }') || exit 1; \
	for target in $$targets; do \
		printf '\n== %s %s\n' "$${target%:*}" "$${target#*:}"; \
		go test -run '^$$' -fuzz "^$${target#*:}$$" -fuzztime $(FUZZTIME) "$${target%:*}" || exit 1; \
	done

.PHONY: shape
shape: go ## print function lengths, and lines per package
	@go -C tools run ./shape '$(CURDIR)'

.PHONY: clean
clean: ## remove everything that make has built
	rm -rf bin

# The tools have their own module, so that the program does not depend on what they need.
.PHONY: tools
tools: go
	@mkdir -p $(TOOLS)
	go -C tools build -o '$(CURDIR)/$(TOOLS)/' tool

.PHONY: go
go:
	@if ! command -v go >/dev/null; then \
		echo 'missing: Go. Install the version that go.mod names, or a newer one, from https://go.dev/dl' >&2; \
		exit 1; \
	fi; \
	if ! go list -m >/dev/null; then \
		echo "too old: $$(cd / && GOTOOLCHAIN=local go version). go.mod names the oldest supported version: https://go.dev/dl" >&2; \
		exit 1; \
	fi; \
	if ! command -v git >/dev/null; then \
		echo 'missing: git. The version of this build is "$(VERSION)", without the commit.' >&2; \
	fi

.PHONY: compiler
compiler:
	@works() { printf '#include <stdlib.h>\nint main(void) { return 0; }\n' | $$(go env CC) -x c -o /dev/null - 2>/dev/null; }; \
	if works; then exit 0; fi; \
	if [ "$$(id -u)" -eq 0 ] && command -v apt-get >/dev/null; then \
		apt-get update -q && DEBIAN_FRONTEND=noninteractive apt-get install -qy gcc libc6-dev || true; \
	fi; \
	if ! works; then \
		echo 'missing: a C compiler, which the race detector needs. Install gcc and the C headers (Debian: apt-get install gcc libc6-dev).' >&2; \
		exit 1; \
	fi

# The minimum version of Node.js that vite supports. Debian 12 has an older one.
NODE := 20.19

.PHONY: npm
npm:
	@works() { command -v npm >/dev/null && node -e 'const [a, b] = process.versions.node.split(".").map(Number), [c, d] = process.argv[1].split(".").map(Number); process.exit(a > c || (a === c && b >= d) ? 0 : 1)' $(NODE); }; \
	if ! works && [ "$$(id -u)" -eq 0 ] && command -v apt-get >/dev/null; then \
		apt-get update -q && DEBIAN_FRONTEND=noninteractive apt-get install -qy npm || true; \
	fi; \
	if ! works; then \
		echo 'missing: npm with Node.js $(NODE) or newer, which are needed to build and test the page. Install it from https://nodejs.org (Debian 13: apt-get install npm).' >&2; \
		exit 1; \
	fi; \
	if [ web/node_modules/.package-lock.json -nt web/package-lock.json ]; then exit 0; fi; \
	if ! npm --prefix web ci --silent; then \
		echo 'npm could not install the packages in web/package-lock.json: check that its registry can be reached' >&2; \
		exit 1; \
	fi

.PHONY: chromium
chromium:
	@works() { [ -x '$(CHROMIUM)' ]; }; \
	if ! works && [ "$$(id -u)" -eq 0 ] && command -v apt-get >/dev/null; then \
		apt-get update -q && DEBIAN_FRONTEND=noninteractive apt-get install -qy chromium || true; \
	fi; \
	if ! works; then \
		echo 'missing: $(CHROMIUM), in which the page is tested. Install Chromium (Debian: apt-get install chromium), or name another one: make CHROMIUM=/path/to/chrome' >&2; \
		exit 1; \
	fi
