# The suites of tests, and the programs that they need. tests/README.md says when to run which.

.PHONY: test-more sanitize valgrind soak gallery specs coverage load

$(BUILD)/test-deps: harness/make/deps.sh
	$(mkdir)
	@./run.sh --deps test >&2
	@touch $@

# Tests keep their objects, so a change of the libraries only links them again.
unit_o := $(call object,$(wildcard tests/unit/*.c))
compile_test = $(CC) $(STD) $(warnings) $(CPPFLAGS) $(pkg_cflags) $(CFLAGS) -MMD -MP -c -o $@ $<
link_test    = $(CC) $(CFLAGS) $(test_linker) $(LDFLAGS) -o $@ $^ $(pkg_libs)

# Optimising a test takes longer than running it.
$(unit_o): $(BUILD)/obj/%.o: %.c $(BUILD)/config.mk $(BUILD)/test-deps harness/make/tests.mk
	$(mkdir)
	$(call say,CC,$<)$(compile_test) -O0 -Itests/unit $$(pkg-config --cflags cmocka)
$(BUILD)/unit/%: $(BUILD)/obj/tests/unit/%.o $(BUILD)/libharness.a $(BUILD)/libcommon.a
	$(mkdir)
	$(call say,LD,$@)$(link_test) $$(pkg-config --libs cmocka)

# ONLY='NAME...' chooses parts of test, test-more, sanitize, tidy and soak. Only the programs of these parts are built.
programs_for = programs=$$(BUILD=$(BUILD) $(1) --programs) && $(MAKE) --no-print-directory programs $$programs

## runs the tests that take longer, or need further packages or other languages
test-more: all $(BUILD)/test-deps
	+@$(call programs_for,tests/scripts/run.sh more)
	@BUILD=$(BUILD) MAKE='$(MAKE)' $(patching) tests/scripts/run.sh more

with_sanitizers = $(MAKE) BUILD=$(BUILD)/sanitize SAVINGS=yes \
	CFLAGS='-O1 $(DEBUG_INFO) -fno-omit-frame-pointer -fsanitize=address,undefined -fno-sanitize-recover=undefined'
## runs the quick tests under AddressSanitizer and UBSan
sanitize:
	+@$(with_sanitizers) test
# One program: eddy proposes it where one has crashed.
$(BUILD)/sanitize/bin/%: FORCE
	+@$(with_sanitizers) $@
$(BUILD)/sanitize/broken/%: FORCE
	+@$(with_sanitizers) $@

# With shared libraries: it can put nothing in place of functions that are linked in.
## runs each node under valgrind
valgrind:
	@./run.sh --deps valgrind >&2
	@$(MAKE) BUILD=$(BUILD)/valgrind STATIC=no all
	@BUILD=$(BUILD)/valgrind tests/scripts/valgrind/valgrind.sh

## runs the long tests, and continues where they stopped
soak: all $(BUILD)/unit/test_lin_kv_availability $(BUILD)/unit/test_lin_kv_memory $(BUILD)/unit/test_out_of_memory \
	$(BUILD)/unit/more_first_command
	@BUILD=$(BUILD) MAKE='$(MAKE)' $(patching) tests/scripts/soak/soak.sh

# How tests/tools/gallery/patches.sh builds an eddy with a planted bug. It optimises no more than for the right node.
patching = COMPILE='$(CC) $(STD) $(CPPFLAGS) $(pkg_cflags) $(CFLAGS) $(if $(savings),-O1) $(LDFLAGS)' \
	LIBRARIES='$(test_linker) $(pkg_libs)'

# NAME='one another' for some of them; BRIEF=1 without the sweeps of right nodes; TABLE=1 for the table in Markdown;
# RUN=NAME for the known run of one, or with FLAGS='--seed 7' for another.
## checks that eddy finds each planted bug
gallery: all
	@./run.sh --deps gallery >&2
	@BUILD=$(BUILD) $(patching) tests/tools/gallery/gallery.sh \
	    $(if $(RUN),--run $(RUN) $(FLAGS),$(if $(TABLE),--table,$(if $(BRIEF),--brief)) $(NAME))

# TLA2TOOLS names TLC. SEEDS=n for so many runs of each node.
## checks the specifications in TLA+, and runs of their nodes
specs: all
	@./run.sh --deps gallery >&2
	@BUILD=$(BUILD) $(patching) tests/scripts/specs/specs.sh

# Only nodes and engines count their lines: they are linked before the libraries, which have the rest at full speed.
coverage_o := $(patsubst %.c,$(BUILD)/coverage/%.o,$(sort $(nodes_c) $(algorithms_c) \
	$(filter-out common/base/% common/json/% common/runtime/%,$(wildcard common/*/*.c))))
$(BUILD)/coverage/%.o: %.c $(BUILD)/config.mk $(precompiled)
	$(mkdir)
	$(call say,CC,$<)$(compile) -O0 --coverage
$(BUILD)/coverage/eddy: $(BUILD)/obj/harness/main.o $(coverage_o) $(BUILD)/libharness.a $(BUILD)/libcommon.a
	$(call say,LD,$@)$(link) --coverage
## lists the lines of nodes and algorithms that swarms never run
coverage: all $(BUILD)/coverage/eddy
	@BUILD=$(BUILD) tests/tools/coverage/coverage.sh $(coverage_o)

## overloads eddy, and checks that nothing is lost unnoticed
load: all
	@BUILD=$(BUILD) tests/scripts/load/load.sh
