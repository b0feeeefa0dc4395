# An eddy with only the nodes of the six workloads. The first ./run.sh tests those with it, while the others compile.
# A node that is not in this eddy only waits longer: see harness/cli/cases/case_build.h.

first_cases := $(patsubst %/workload.c,%/cases,$(shell grep -s -l -F '.challenge = ' workloads/*/workload.c))
# ./run.sh tests each correct node and the first planted bug. An edited node may need the whole build to be explained.
first_names := $(sort $(shell grep -s -h -o '^[a-z0-9-][a-z0-9-]* ' $(first_cases) </dev/null) \
	$(shell grep -s -h -o -m 1 '^broken:[^ ]*' $(first_cases) </dev/null))
first_c := $(filter-out $(edited),$(filter $(first_names:%=\%/%.c),$(nodes_c)) \
	$(wildcard $(patsubst broken:%,tests/broken/%.c,$(filter broken:%,$(first_names)))))
first_nodes  := $(patsubst nodes/%.c,%,$(filter nodes/%,$(first_c)))
first_broken := $(patsubst tests/broken/%.c,%,$(filter tests/%,$(first_c)))
first_programs := $(addprefix $(BUILD)/bin/,$(notdir $(first_nodes))) $(first_broken:%=$(BUILD)/broken/%)

$(BUILD)/first/registry.c: $(first_programs) FORCE
	$(mkdir)
	@REGISTRY=$@ harness/make/registry.sh $(BUILD) '$(first_nodes)' '$(first_broken)' '' '$(workloads)'
$(BUILD)/first/registry.o: $(BUILD)/first/registry.c $(BUILD)/config.mk $(precompiled)
	$(quiet)$(compile)

# One archive has all that this eddy needs, in any order. That is neither the labs' nodes nor the other algorithms.
first_uses := $(filter $(addsuffix :%,$(notdir $(first_programs))),$(uses))
first_algorithms := $(foreach folder,$(algorithms),$(if $(filter %:obj/$(folder).a %:libcommon.a,$(first_uses)),$(folder)))
first_o := $(call object,$(wildcard $(first_algorithms:%=%/*.c))) \
	$(filter-out $(BUILD)/gen/registry.o $(BUILD)/obj/tests/% $(BUILD)/obj/nodes/%,$(harness_o) $(common_o))
$(BUILD)/first/eddy.a: $(BUILD)/first/registry.o $(first_o) $(first_programs)
	$(quiet)rm -f $@ && $(AR) qcs $@ $(first_o) $$(ls $< $(call object,$(first_c)) 2>/dev/null)

$(BUILD)/first/eddy: $(BUILD)/obj/harness/main.o $(BUILD)/gen/version.o $(BUILD)/first/eddy.a
	$(call say,LD,$@)$(link) $(node_linker)
