# What eddy changes about building a node: its libraries, and what happens if it has errors.

symbol	    = $(subst -,_,$(notdir $(1)))_program
node_object = $(word 2,$^)
node_stem   = $(patsubst $(BUILD)/obj/%.o,%,$(node_object))

# The nodes with a planted bug are built like the others.
$(broken:%=$(BUILD)/broken/%): $(BUILD)/broken/%: $(BUILD)/main/%.o $(BUILD)/obj/tests/broken/%.o $$(node_archives)
	$(mkdir)
	$(link_node)

# The library has a main(), too, which the linker takes for a node outside this tree.
$(BUILD)/libcommon.a: $(BUILD)/obj/common/runtime/library_main.o

$(common_o) $(nodes_o) $(BUILD)/obj/common/runtime/library_main.o $(patsubst %,$(BUILD)/main/%.o,$(nodes) $(broken)): \
	$(BUILD)/config.mk $(precompiled)

# ---- what a node is linked from ------------------------------------------------

# A node of this tree takes only the pieces of the library that it includes. So it builds without the others, and a
# change of an algorithm links only the nodes that use it.
core_o	:= $(call object,$(filter common/base/% common/json/% common/runtime/%,$(library_c)))
$(BUILD)/obj/common/core.a: $(core_o)
$(BUILD)/obj/common/extras.a: $(filter-out $(core_o) $(BUILD)/obj/nodes/%,$(common_o))
$(foreach folder,$(algorithms),$(eval $(BUILD)/obj/$(folder).a: $(call object,$(wildcard $(folder)/*.c))))
$(patsubst %,$(BUILD)/obj/%.a,common/core common/extras $(algorithms)):
	$(mkdir)
	$(quiet)rm -f $@ && $(AR) qcs $@ $^
uses	:= $(shell harness/make/uses.sh '$(algorithms)' $(nodes_c) $(wildcard tests/broken/*.[ch]))
node_archives = $(patsubst $(@F):%,$(BUILD)/%,$(filter $(@F):%,$(uses)))

# ---- nodes with errors ---------------------------------------------------------

# A node that does not build must not keep anybody from the others and eddy. Its recipes show the errors and succeed
# without a file, eddy has those nodes in it whose objects are there, and `all` fails in the end for what is missing.
# For the same reason nothing of a node but its program can clash with another's.
forgive = { rm -f $@; $(if $(filter $@,$(MAKECMDGOALS)),exit 1,:); }
$(nodes_o): $(BUILD)/obj/%.o: %.c
	$(mkdir)
	$(call say,CC,$<)$(compile) && { [ -z '$(linux)' ] || ! command -v $(OBJCOPY) >/dev/null || \
	    $(OBJCOPY) --keep-global-symbol=$(call symbol,$*) $@; } || $(forgive)

link_node = $(quiet)if [ ! -e $(node_object) ]; then $(forgive); elif ! { $(call short,LD,$@); $(link_with_origin); }; then \
	nm $(node_object) | grep -q '$(call symbol,$*)$$' || \
	    echo "$(node_stem).c:1: error: it must define 'const struct program $(call symbol,$*)', named after the file" >&2; \
	rm -f $(node_object); $(forgive); fi

# Fails if one of these nodes is missing. Their own recipes succeed in spite of errors.
need_nodes = missing=; for program in $(1); do [ -e $$program ] || missing="$$missing $$(basename $$program)"; done; \
	[ -z "$$missing" ] || { echo "make: not built, because of the errors above:$$missing (all else is)" >&2; exit 1; }

# ---- nodes that you have edited ------------------------------------------------

# An edited node leads back to its source. Only flags that may change its meaning go with it.
origin_of = harness/make/origin.sh $(node_stem).c $(BUILD)/obj/$(node_stem).d \
	'$(filter -D% -U% -I% -f%,$(filter-out $(sanitizers),$(CPPFLAGS) $(CFLAGS)))' '$(filter -l% -L%,$(LDFLAGS))'
origin_file = $(BUILD)/obj/$(node_stem).origin
link_with_origin = $(if $(filter $(node_stem).c,$(edited)), \
	$(origin_of) >$(origin_file) && $(call embedding,eddy_origin,$(origin_file)) | $(link) $(STD) -x c -,$(link)) $(node_linker)
$(call object,$(edited)): savings += $(if $(filter yes,$(SAVINGS)),-Og -fno-optimize-sibling-calls)
# Its origin and its debug information have the path of the checkout, which may be moved.
$(call object,$(edited)): $(BUILD)/gen/checkout
$(BUILD)/gen/checkout: FORCE
	$(mkdir)
	@pwd -P | cmp -s - $@ || pwd -P >$@
