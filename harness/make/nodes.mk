# The details of building a node: its main(), its libraries, and what happens if it has errors.

# One main() serves every node: the file's name is the program's.
symbol = $(subst -,_,$(notdir $(1)))_program
# objcopy puts that name into a copy of one object, which saves a compilation. With CFLAGS such as -flto it could not.
ifneq ($(and $(linux),$(filter file,$(origin CFLAGS)),$(shell command -v $(OBJCOPY) 2>/dev/null)),)
.SECONDARY: $(BUILD)/obj/common/runtime/main.o
$(BUILD)/main/%.o: $(BUILD)/obj/common/runtime/main.o
	$(mkdir)
	$(quiet)$(OBJCOPY) --redefine-sym PROGRAM=$(call symbol,$*) $< $@
else
$(BUILD)/main/%.o: common/runtime/main.c $(BUILD)/config.mk $(precompiled)
	$(mkdir)
	$(quiet)$(compile) -DPROGRAM=$(call symbol,$*)
endif

# ---- what a node is linked from ------------------------------------------------

# Its own object comes right after its main().
$(foreach source,$(nodes_c),$(eval $(BUILD)/bin/$(basename $(notdir $(source))): $(call object,$(source))))
node_object = $(word 2,$^)
node_stem   = $(patsubst $(BUILD)/obj/%.o,%,$(node_object))
.SECONDARY: $(nodes:%=$(BUILD)/main/nodes/%.o) $(broken:%=$(BUILD)/main/broken/%.o)

# A node of this tree takes only the pieces of that library that it includes, so it builds without the others.
core_o	:= $(filter $(BUILD)/obj/common/runtime/% $(BUILD)/obj/common/json/%,$(common_o))
$(BUILD)/obj/common/core.a: $(core_o)
$(BUILD)/obj/common/extras.a: $(filter-out $(core_o) $(BUILD)/obj/nodes/%,$(common_o))
$(foreach folder,$(algorithms),$(eval $(BUILD)/obj/$(folder).a: $(call object,$(wildcard $(folder)/*.c))))
$(patsubst %,$(BUILD)/obj/%.a,common/core common/extras $(algorithms)):
	$(mkdir)
	$(quiet)rm -f $@ && $(AR) qcs $@ $^
uses	:= $(shell harness/make/uses.sh '$(algorithms)' $(nodes_c) $(wildcard tests/broken/*.[ch]))
folder_for = $(if $(filter $(firstword $(subst :, ,$(1))),$(broken)),broken,bin)
$(foreach use,$(uses),$(eval $(BUILD)/$(call folder_for,$(use))/$(subst :,: $(BUILD)/,$(use))))

# ---- nodes with errors ---------------------------------------------------------

# A node that does not build must not keep anybody from the others and eddy. Its recipes show the errors and succeed
# without a file, eddy has those nodes in it whose objects are there, and `all` fails in the end for what is missing.
# For the same reason nothing of a node but its program can clash with another's.
forgive = { rm -f $@; $(if $(filter $@,$(MAKECMDGOALS)),exit 1,:); }
define compile_node
$(mkdir)
$(call say,CC,$<)$(compile) && { [ -z '$(linux)' ] || ! command -v $(OBJCOPY) >/dev/null || \
	$(OBJCOPY) --keep-global-symbol=$(call symbol,$*) $@; } || $(forgive)
endef

define link_node
$(mkdir)
$(quiet)if [ ! -e $(node_object) ]; then $(forgive); elif ! { $(call short,LD,$@); $(link_with_origin); }; then \
	nm $(node_object) | grep -q '$(call symbol,$*)$$' || \
	    echo "$(node_stem).c:1: error: it must define 'const struct program $(call symbol,$*)', named after the file" >&2; \
	rm -f $(node_object); $(forgive); fi
endef

# Fails if one of these nodes is missing. Their own recipes succeed in spite of errors.
need_nodes = missing=; for program in $(1); do [ -e $$program ] || missing="$$missing $$(basename $$program)"; done; \
	[ -z "$$missing" ] || { echo "make: not built, because of the errors above:$$missing (all else is)" >&2; exit 1; }

# ---- nodes that you have edited ------------------------------------------------

# An edited node leads back to its source. Only flags that may change its meaning go with it.
origin_of = harness/make/origin.sh $(node_stem).c $(BUILD)/obj/$(node_stem).d '$(NODE_CC)' \
	'$(filter -D% -U% -I% -f%,$(filter-out $(sanitizers),$(CPPFLAGS) $(CFLAGS)))' '$(filter -l% -L%,$(LDFLAGS))'
link_with_origin = $(if $(filter $(node_stem).c,$(edited)), \
	$(origin_of) | harness/make/embed.sh eddy_origin | $(link) -x c -,$(link)) $(node_linker)
$(call object,$(edited)): savings += $(if $(filter yes,$(SAVINGS)),-Og -fno-optimize-sibling-calls)
# Its origin and its debug information have the path of the checkout, which may be moved.
$(call object,$(edited)): $(BUILD)/gen/checkout
$(BUILD)/gen/checkout: FORCE
	$(mkdir)
	@pwd -P | cmp -s - $@ || pwd -P >$@
