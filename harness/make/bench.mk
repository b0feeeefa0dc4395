# The benchmarks. docs/reference/benchmarks.md has their figures.

.PHONY: bench bench-search bench-minimise bench-count

benches	  := $(patsubst tests/bench/%.c,%,$(wildcard tests/bench/*.c))

$(BUILD)/bench/length-dead: bench_link := -Wl,--wrap=node_free
$(BUILD)/bench/%: tests/bench/%.c $(BUILD)/libharness.a $(BUILD)/libcommon.a
	$(mkdir)
	$(call say,CC,$<)$(CC) $(STD) $(warnings) $(CPPFLAGS) $(pkg_cflags) $(CFLAGS) $(LDFLAGS) -o $@ $< \
	    $(BUILD)/libharness.a $(BUILD)/libcommon.a $(program_libs) $(bench_link)

## measures speed and memory, and fails if a limit is missed; PARTS='...' runs some parts
bench: all $(benches:%=$(BUILD)/bench/%)
	@./run.sh --deps counts >&2
	@BUILD=$(BUILD) CC='$(CC)' CFLAGS='$(CFLAGS)' $(patching) tests/bench/bench.sh

# Where tests/bench/search.sh and minimise.sh get their flags when they are run alone.
## runs this slow part of bench, which plain bench leaves out
bench-search bench-minimise: bench-%: all
	@BUILD=$(BUILD) $(patching) tests/bench/$*.sh

## counts the instructions of the hot paths, and compares them with tests/bench/counts
bench-count: all $(BUILD)/bench/transactions
	@./run.sh --deps counts >&2
	@BUILD=$(BUILD) CC='$(CC)' CFLAGS='$(CFLAGS)' tests/bench/count.sh
