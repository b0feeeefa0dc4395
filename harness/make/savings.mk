# What makes the build quick: less optimisation where it gains nothing, a precompiled header, and a faster linker.

# Without it the build takes a little less time.
DEBUG_INFO ?= -g
# CFLAGS that you give apply to every file as they are. Without them, or with SAVINGS=yes, the build saves what time it can.
ifeq ($(origin CFLAGS),file)
CFLAGS	 = -O2 $(DEBUG_INFO)
SAVINGS	 = yes
endif
ifeq ($(SAVINGS),yes)
# Simulations and checks spend their time in the hot folders, and next to none in the cold ones. In all other folders,
# -O1 gives about the speed of -O2.
hot	:= common/% harness/check/% harness/maelstrom/% harness/network/% harness/value/% workloads/%
cold	:= $(patsubst %,harness/%/%,cli cluster/compile lab options run/outside shell source tla) tests/%
# With sanitizers, -O1 takes twice as long as -Og, which only the hot folders win back.
savings	 = $(if $(filter $(hot),$<),,$(if $(filter $(cold),$<)$(sanitizers),-Og,-O1))
# People debug nodes and the runtime. Of eddy's own code, a debugger only learns the functions and lines.
savings	+= $(if $(filter harness/% workloads/%,$<),$(DEBUG_INFO:-g=-g1))
savings	+= -pipe
# gcc parses the usual system headers only once, if they come first. Other compilers just include them.
precompiled = $(BUILD)/gen/usual_headers.h.gch
compile	 = $(CC) $(STD) $(warnings) -include usual_headers.h $(CPPFLAGS) $(pkg_cflags) $(CFLAGS) $(savings) \
	-MMD -MP -c -o $@ $<
node_linker = $(fast_linker)
endif

compile += $(old_relocations)

sanitizers = $(filter -fsanitize=% --coverage,$(CFLAGS))

$(BUILD)/gen/usual_headers.h.gch: $(BUILD)/config.mk $(if $(portable),common/portable/compat.h)
	$(mkdir)
	@printf '#include <%s.h>\n' $(if $(portable),compat) assert inttypes jansson stdarg stdbool stddef stdio stdlib \
	    string >$(basename $@)
	$(quiet)$(CC) $(STD) $(CPPFLAGS) $(pkg_cflags) $(CFLAGS) -x c-header -o $@ $(basename $@)
