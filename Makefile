# `make demo` and `make test` install what they need; both are safe to run again.
PREFIX ?= /usr/local
DESTDIR ?=
SWIFT ?= swift
PROGRAM ?= .build/release/belay
# An import that Package.swift does not declare would otherwise build without an error.
CHECK = --explicit-target-dependency-import-check error
# No library is looked for beside the binary: it would cost every start 50 failed look-ups.
RELEASE = -c release --static-swift-stdlib --disable-local-rpath -Xlinker -L$(STATIC) --product belay
STATIC = .build/static
BELAY = .build/debug/belay

.PHONY: help build release demo test test-all test-hostile test-build soak fuzz lint format bench install install-files deb clean

help:
	@echo 'make demo      install what is missing, build, and show belay on a local etcd cluster'
	@echo 'make test      install what is missing, build, and run all but the long tests'
	@echo 'make test-all  the same with the long tests'
	@echo 'make test-hostile  real databases in hostile situations, or CASES=SYSTEM[/CASE]'
	@echo 'make build     a debug build            make release   a static release build'
	@echo 'make lint      style and dependencies   make format    apply the style'
	@echo 'make soak      the campaigns of the tests at their long size, or SUITES=NameCampaign'
	@echo 'make fuzz      feed every parser bytes nobody wrote, SECONDS=30 each'
	@echo 'make bench     measure against peers    make install   PREFIX=/usr/local DESTDIR='
	@echo 'make deb       a Debian package, in .build/deb'

build:
	@scripts/install-dependencies build
	$(SWIFT) build $(CHECK)

# The linker finds the static libstdc++ first. Only Swift's runtime uses it, and loading it slows down every start.
release:
	@scripts/install-dependencies build
	@mkdir -p $(STATIC) && ln -sf "$$($(CC) -print-file-name=libstdc++.a)" $(STATIC)/ || true
	$(SWIFT) build $(RELEASE)

demo:
	@scripts/install-dependencies build lab
	$(SWIFT) build --product belay
	@demo/demo $(BELAY)

lint:
	$(SWIFT) format lint --strict -r Sources Tests Package.swift
	@scripts/check-style

format:
	$(SWIFT) format -i -r Sources Tests Package.swift

# Two lists in scripts/run-tests decide which tests are long.
test: test-build
	@scripts/run-tests short

test-all: test-build
	@scripts/run-tests all

test-hostile: test-build
	@Tests/Hostile/run $(CASES)

test-build:
	@scripts/install-dependencies build lab standins databases test deb
	@$(MAKE) --no-print-directory lint
	$(SWIFT) build $(CHECK) --build-tests

# The campaigns (docs/testing.md), in hours instead of seconds; `nice`, since other work may go on beside them.
SUITES ?= Campaign/
soak:
	@scripts/install-dependencies build lab test
	$(SWIFT) build $(CHECK) --build-tests
	BELAY_SOAK=1 nice $(SWIFT) test --skip-build --no-parallel --filter $(SUITES)

SECONDS ?= 30
fuzz:
	@scripts/install-dependencies build
	@scripts/fuzz $(SECONDS)

bench: release
	@scripts/install-dependencies lab bench
	$(SWIFT) build $(RELEASE:belay=journal-speed)
	@Benchmarks/run .build/release/belay

install: release install-files

install-files:
	install -D -m 755 $(PROGRAM) $(DESTDIR)$(PREFIX)/bin/belay
	for file in $$(cd runbooks && find . -type f); do \
	  install -D -m 644 runbooks/$$file $(DESTDIR)$(PREFIX)/share/belay/runbooks/$$file || exit 1; done
	for file in lab/standins/*; do \
	  install -D -m 755 $$file $(DESTDIR)$(PREFIX)/share/belay/standins/$${file##*/} || exit 1; done
	for file in inventories/*; do \
	  install -D -m 644 $$file $(DESTDIR)$(PREFIX)/share/doc/belay/$$file || exit 1; done

deb: release
	@scripts/install-dependencies deb
	@deb=$$(scripts/make-deb) && lintian --fail-on error "$$deb" && scripts/try-deb "$$deb" >/dev/null && echo "$$deb"

clean:
	rm -rf .build Benchmarks/.work
