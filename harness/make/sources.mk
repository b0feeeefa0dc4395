# What there is to build. All of it is found by wildcard.

object	   = $(patsubst %.c,$(BUILD)/obj/%.o,$(1))

# ---- nodes and the runtime -----------------------------------------------------

# A folder of nodes/ that has programs is a topic. Any other one with a header, there or in a topic, is an algorithm.
# Programs include that header by its bare name, as they do those of common/.
folders_of = $(sort $(patsubst %/,%,$(dir $(1))))
topics	:= $(call folders_of,$(shell grep -s -l '^const struct program ' nodes/*/*.c))
algorithms_h := $(filter-out $(wildcard $(topics:%=%/*.h)),$(wildcard nodes/*/*.h $(topics:%=%/*/*.h)))
algorithms := $(call folders_of,$(algorithms_h))
public	:= common $(algorithms)

# A file of yours in nodes/ itself takes the place of a topic's program with the same name.
own_c	  := $(wildcard nodes/*.c)
nodes_c	  := $(own_c) $(filter-out $(addprefix %/,$(notdir $(own_c))),$(wildcard $(topics:%=%/*.c)))
nodes	  := $(basename $(sort $(notdir $(nodes_c))))
algorithms_c := $(filter-out $(wildcard $(topics:%=%/*.c)),$(wildcard nodes/*/*.c $(topics:%=%/*/*.c)))
broken	  := $(patsubst tests/broken/%.c,%,$(wildcard tests/broken/*.c))
# The nodes that you have added or changed. eddy treats them like any source of yours.
edited	  := $(filter %.c,$(shell cksum $(nodes_c) tests/broken/*.c | grep -v -x -F -f harness/make/shipped))

common_o  := $(call object,$(filter-out common/runtime/%main.c,$(wildcard common/*/*.c)) $(algorithms_c))
nodes_o	  := $(call object,$(nodes_c) $(wildcard tests/broken/*.c))
programs  := $(nodes:%=$(BUILD)/bin/%) $(broken:%=$(BUILD)/broken/%)

# ---- eddy ----------------------------------------------------------------------

workloads := $(patsubst workloads/%/workload.c,%,$(wildcard workloads/*/workload.c))
labs	  := $(patsubst tests/programs/labs/%/node.c,%,$(wildcard tests/programs/labs/*/node.c))
other_side := $(wildcard harness/*/$(if $(portable),linux,portable)/*.c)
symbols_c := $(wildcard harness/source/symbols/*.c)
playground_c := $(wildcard harness/playground/*.c harness/playground/*/*.c)

harness_o := $(call object,$(filter-out $(other_side) $(symbols_c) $(playground_c), \
		$(wildcard harness/*/*.c harness/*/*/*.c harness/*/*/*/*.c)) \
		$(wildcard workloads/*/*.c)) $(BUILD)/gen/registry.o $(patsubst %,$(BUILD)/gen/page_%.o,css html js)
harness_o += $(call object,$(labs:%=tests/programs/labs/%/node.c)) $(BUILD)/gen/fork_server_py.o
harness_o += $(patsubst %,$(BUILD)/gen/%.o,gdb_jansson_py python_loader_py python_probe_py python_state_py \
	javascript_lines_js javascript_probe_js play_html)
