# What eddy adds to the Makefile of the nodes, which includes this file last. The files beside it have one job each.
# Everything is found by wildcard: a new node, workload, checker or test is a new file and nothing else.

# No built-in rules: they would try to remake the dependency files. make 3.81, which macOS has, reads -r too late, but
# there the rules go with their suffixes.
MAKEFLAGS += -r
# A script that fails must not leave half of a file, which would count as made.
.DELETE_ON_ERROR:
# All processors, unless the command line says otherwise and make is newer than 3.81.
ifeq ($(MAKELEVEL),0)
MAKEFLAGS += -j$(shell getconf _NPROCESSORS_ONLN)
endif

building := output system savings sources nodes eddy generated
further	 := tests fuzz bench upkeep cross package
# A change of the first ones rebuilds everything.
building_makefiles := Makefile $(patsubst %,harness/make/%.mk,main $(building))
makefiles := $(building_makefiles) $(further:%=harness/make/%.mk)
include $(building:%=harness/make/%.mk)

.PHONY: programs test FORCE

## builds eddy and all nodes, as `make` alone does
all programs: $(programs) $(BUILD)/bin/eddy $(if $(libdw),$(BUILD)/eddy-symbols) $(BUILD)/compile_commands.json
	@$(call need_nodes,$(programs))
six:
	@$(call need_nodes,$^)

## runs the quick tests; ONLY='PART...' runs some, here and in test-more, sanitize, soak and tidy
test: all $(BUILD)/test-deps
	+@$(call programs_for,tests/scripts/run.sh)
	@BUILD=$(BUILD) tests/scripts/run.sh

include $(further:%=harness/make/%.mk)

# The headers that all other objects need. The benchmarks build earlier commits in baseline/, with other headers.
-include $(shell find $(BUILD) \( -path $(BUILD)/obj -o -path $(BUILD)/main -o -path $(BUILD)/baseline \) -prune -o \
	-type f -name '*.d' -print 2>/dev/null)
FORCE:
