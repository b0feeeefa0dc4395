# Builds for other systems: arm64, macOS and WebAssembly.

.PHONY: arm64 test-arm check-macos playground

## builds all programs for Linux on arm64, in build/cross/arm64
arm64:
	+@MAKE='$(MAKE)' harness/package/cross.sh $(BUILD) arm64 all

## tests the tracer on arm64, in an emulated machine
test-arm: all
	@BUILD=$(BUILD) MAKE='$(MAKE)' tests/scripts/arm/traced.sh

## checks that all programs compile and link for macOS
check-macos:
	@BUILD=$(BUILD) MAKE='$(MAKE)' tests/scripts/more/ports/cross.sh aarch64-macos x86_64-macos

## builds build/playground/index.html, a page with eddy and all nodes in WebAssembly
playground:
ifneq ($(filter playground,$(MAKECMDGOALS)),)
include harness/playground/playground.mk
endif
