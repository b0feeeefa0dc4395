# What there is to build, beyond the lists of the Makefile. All of it is found by wildcard.

# ---- nodes and the runtime -----------------------------------------------------

algorithms_h := $(filter %.h,$(inner_files))
algorithms_c := $(filter %.c,$(inner_files))
nodes_c	  := $(foreach node,$(nodes),$(call node_source,$(node)))
broken	  := $(patsubst tests/broken/%.c,%,$(wildcard tests/broken/*.c))
# The nodes that you have added or changed. eddy treats them like any source of yours.
edited	  := $(filter %.c,$(shell cksum $(nodes_c) tests/broken/*.c | grep -v -x -F -f harness/make/shipped))

common_o  := $(call object,$(library_c))
nodes_o	  := $(call object,$(nodes_c) $(wildcard tests/broken/*.c))
programs  := $(nodes:%=$(BUILD)/bin/%) $(broken:%=$(BUILD)/broken/%)

# ---- eddy ----------------------------------------------------------------------

workloads := $(patsubst workloads/%/workload.c,%,$(wildcard workloads/*/workload.c))
labs	  := $(patsubst tests/programs/labs/%/node.c,%,$(wildcard tests/programs/labs/*/node.c))
other_side := $(wildcard harness/*/$(if $(portable),linux,portable)/*.c)
symbols_c := $(wildcard harness/source/symbols/*.c)
playground_c := $(wildcard harness/playground/*.c harness/playground/*/*.c)
# Only the program eddy has this file, and the library that it calls (name_form.h).
name_form_c := harness/lab/name_form.c
name_form_o := $(call object,$(name_form_c))

harness_o := $(call object,$(filter-out $(other_side) $(symbols_c) $(playground_c) $(name_form_c), \
		$(wildcard harness/*/*.c harness/*/*/*.c harness/*/*/*/*.c)) \
		$(wildcard workloads/*/*.c)) $(BUILD)/gen/registry.o $(BUILD)/gen/play_html.o
harness_o += $(call object,$(labs:%=tests/programs/labs/%/node.c))
