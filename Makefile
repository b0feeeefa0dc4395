# Builds the nodes, their runtime and eddy in build/, or in BUILD=DIR. `make help` lists all targets.
# Everything is found by wildcard: a new node, workload, checker or test is a new file and nothing else.
# The files in harness/make/ have the details, one job each.

# No built-in rules: they would try to remake the dependency files that are included below. make 3.81, which
# macOS has, reads -r too late, but the rules go with their suffixes.
MAKEFLAGS += -r
.SUFFIXES:
# A script that fails must not leave half of a file, which would count as made.
.DELETE_ON_ERROR:
# All processors, unless the command line says otherwise and make is newer than 3.81.
ifeq ($(MAKELEVEL),0)
MAKEFLAGS += -j$(shell getconf _NPROCESSORS_ONLN)
endif
.DEFAULT_GOAL := all

building := output system savings sources nodes eddy generated
further	 := first tests fuzz bench upkeep cross package
# A change of the first ones rebuilds everything.
building_makefiles := Makefile $(building:%=harness/make/%.mk)
makefiles := $(building_makefiles) $(further:%=harness/make/%.mk)
include $(building:%=harness/make/%.mk)

# ---- the common targets --------------------------------------------------------

.PHONY: all programs six test clean FORCE

## builds eddy and all nodes, as `make` alone does
all programs: $(programs) $(BUILD)/bin/eddy $(if $(libdw),$(BUILD)/eddy-symbols) $(BUILD)/compile_commands.json
	@$(call need_nodes,$(programs))

## builds only the six plain nodes of the README, for Maelstrom
six: $(addprefix $(BUILD)/bin/,echo unique-ids broadcast-plain g-counter-plain kafka-plain txn-rw-register-plain)
	@$(call need_nodes,$^)

## runs the quick tests; ONLY='PART...' runs some, here and in test-more, sanitize, soak and tidy
test: all $(BUILD)/test-deps
	+@$(call programs_for,tests/scripts/run.sh)
	@BUILD=$(BUILD) tests/scripts/run.sh

## removes the build
clean:
	rm -rf $(BUILD)

# ---- compiling and linking -----------------------------------------------------

CC	?= cc
warnings = -Wall -Wextra -Wshadow -Wstrict-prototypes -Wmissing-prototypes -Wpointer-arith -Wcast-qual -Wwrite-strings
override CPPFLAGS += -D_GNU_SOURCE -I. $(public:%=-I%) -I$(BUILD)/gen $(system_flags)
compile  = $(CC) -std=c11 $(warnings) $(usual_headers) $(CPPFLAGS) $(pkg_cflags) $(CFLAGS) $(savings) -MMD -MP -c -o $@ $<
link     = $(CC) $(CFLAGS) $(LDFLAGS) -o $@ $^ $(program_libs)

$(BUILD)/obj/%.o: %.c $(BUILD)/config.mk $(precompiled)
	$(mkdir)
	$(call say,CC,$<)$(compile)

# ---- the runtime ---------------------------------------------------------------

# The library for nodes has the runtime and the algorithms.
# Each library has a main(), which the linker takes if a program has none.
$(BUILD)/libcommon.a: $(common_o) $(BUILD)/obj/common/runtime/library_main.o
	$(call say,AR,$@)rm -f $@ && $(AR) qcs $@ $^

# ---- a node --------------------------------------------------------------------

# A node is one C file. Its recipes are $(compile) and $(link), except that an error does not stop the other nodes.
# The rule names its targets, or make 3.81 would take the first pattern that matches, which is the one above.
$(nodes_o): $(BUILD)/obj/%.o: %.c $(BUILD)/config.mk $(precompiled)
	$(compile_node)

# Its program is a main(), its object, and the pieces of the runtime that it includes. nodes.mk adds the last two.
$(nodes:%=$(BUILD)/bin/%): $(BUILD)/bin/%: $(BUILD)/main/nodes/%.o
	$(link_node)

# The same for the nodes with a planted bug.
$(broken:%=$(BUILD)/broken/%): $(BUILD)/broken/%: $(BUILD)/main/broken/%.o $(BUILD)/obj/tests/broken/%.o
	$(link_node)

# ---- eddy ----------------------------------------------------------------------

# eddy has the harness and the workloads in it, and each node that builds, so that it can simulate the node.
$(BUILD)/libharness.a: $(BUILD)/obj/harness/main.o $(harness_o) $(nodes_o) $(programs)
	$(call say,AR,$@)rm -f $@ && $(AR) qcs $@ $< $(harness_o) $$(ls $(nodes_o) 2>/dev/null)

$(BUILD)/bin/eddy: $(BUILD)/obj/harness/main.o $(BUILD)/gen/version.o $(BUILD)/libharness.a $(BUILD)/libcommon.a
	$(mkdir)
	$(call say,LD,$@)$(link)

# ---- the rest ------------------------------------------------------------------

include $(further:%=harness/make/%.mk)

# The headers that each object needs. The benchmarks build earlier commits in baseline/, with other headers.
-include $(shell find $(BUILD) -path $(BUILD)/baseline -prune -o -type f -name '*.d' -print 2>/dev/null)
FORCE:
