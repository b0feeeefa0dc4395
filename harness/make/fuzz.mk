# The targets of fuzzing, with libFuzzer and without it.

fuzzers	  := $(patsubst tests/tools/fuzz/%.c,%,$(wildcard tests/tools/fuzz/fuzz_*.c))
replay_o  := $(call object,$(wildcard tests/tools/fuzz/*.c))

# The targets of fuzzing with a main() that gives them files, for any compiler.
$(replay_o): $(BUILD)/obj/%.o: %.c $(BUILD)/config.mk
	$(mkdir)
	$(call say,CC,$<)$(compile_test)
$(BUILD)/replay/%: $(BUILD)/obj/tests/tools/fuzz/%.o $(BUILD)/obj/tests/tools/fuzz/replay.o $(BUILD)/libharness.a $(BUILD)/libcommon.a
	$(mkdir)
	$(call say,LD,$@)$(link_test)

# libFuzzer comes with clang: all sources once more with its instrumentation, for every target. To optimise all of them
# takes three times as long, which only pays for hours of fuzzing: FUZZ_CFLAGS='-O1 -g1'.
FUZZ_CFLAGS ?= $(if $(filter common/base/% common/json/% common/runtime/% harness/value/%,$<),-O1,-O0) -g1
fuzz_cc = $$(harness/make/llvm.sh clang) $(STD) $(CPPFLAGS) $(pkg_cflags) $(FUZZ_CFLAGS) -fno-sanitize-recover=undefined
fuzz_o := $(patsubst $(BUILD)/%,$(BUILD)/fuzz/%,$(common_o) $(harness_o) $(nodes_o))
$(BUILD)/fuzz/obj/%.o: %.c $(BUILD)/config.mk
	$(mkdir)
	$(call say,CC,$<)$(fuzz_cc) -fsanitize=fuzzer-no-link,address,undefined -MMD -MP -c -o $@ $<
$(BUILD)/fuzz/gen/%.o: $(BUILD)/gen/%.c $(BUILD)/config.mk
	$(mkdir)
	$(call say,CC,$<)$(fuzz_cc) -fsanitize=fuzzer-no-link,address,undefined -MMD -MP -c -o $@ $<
$(BUILD)/fuzz/all.a: $(fuzz_o)
	$(call say,AR,$@)rm -f $@ && $(AR) qcs $@ $^
$(BUILD)/fuzz/%: tests/tools/fuzz/%.c $(BUILD)/fuzz/all.a
	$(call say,CC,$<)$(fuzz_cc) -fsanitize=fuzzer,address,undefined $(test_linker) -MMD -MP -o $@ $< \
	    $(BUILD)/fuzz/all.a $(pkg_libs)

.PHONY: fuzzers
## builds the targets of libFuzzer, with clang
fuzzers: all $(fuzzers:%=$(BUILD)/fuzz/%)
