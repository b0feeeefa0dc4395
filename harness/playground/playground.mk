# The rules of `make playground`, which the Makefile reads only for that target. All that is not published is under
# build/wasm/.

wasm := $(BUILD)/wasm
include $(wasm)/config.mk

$(wasm)/config.mk: harness/playground/config.sh $(BUILD)/config.mk
	$(mkdir)
	@./run.sh --deps playground >&2
	@$< $(wasm) >$@

# ---- objects -------------------------------------------------------------------

# These need processes. absent.c stands in for the little that other folders use of them.
wasm_absent := $(patsubst %,$(BUILD)/obj/harness/%/%,cases lab os/linux outside tla vtime)
# Only the server has this page in it. So a change of the page needs no linking.
wasm_absent += $(BUILD)/gen/play_html.o
include harness/playground/editor.mk
for_wasm	 = $(patsubst $(BUILD)/%,$(wasm)/%,$(1))
wasm_own_o	:= $(call for_wasm,$(call object,$(playground_c) $(editor_c)))
wasm_nodes_o	:= $(call for_wasm,$(common_o) $(nodes_o) $(call object,$(labs:%=tests/labs/%/node.c)))
wasm_harness_o	:= $(call for_wasm,$(filter-out $(wasm_absent),$(harness_o)) $(BUILD)/gen/version.o \
	$(call object,$(wildcard harness/os/portable/*.c)))
wasm_harness_o	:= $(sort $(filter-out $(wasm_nodes_o) %/version_unknown.o,$(wasm_harness_o))) $(wasm_libraries:.c=.o)

wasm_flags = -std=c11 $(warnings) -D_GNU_SOURCE -DOS_PORTABLE -I. $(public:%=-I%) -I$(BUILD)/gen -I$(compat) \
	$(patsubst %,-isystem $(wasm)/%,include libraries/jansson libraries/zlib) \
	-include harness/playground/libc.h -include compat.h -ffp-contract=off
wasm_compile = $(wasm_cc) $(wasm_flags) $(if $(filter $(hot),$<),-O2,-Os) -MMD -MP -c -o $@ $<

$(wasm)/obj/tests/labs/%.o: wasm_flags += -Dnode_program=lab_$(call symbol,$(@D))
$(wasm)/obj/harness/compile/node_source.o $(wasm)/obj/harness/compile/recipe_c.o: $(BUILD)/gen/toolchain.h
$(wasm)/obj/%.o: %.c $(wasm)/config.mk
	$(mkdir)
	$(call say,WASM,$<)$(wasm_compile)
$(wasm)/gen/%.o: $(BUILD)/gen/%.c $(wasm)/config.mk
	$(mkdir)
	$(call say,WASM,$<)$(wasm_compile)
$(wasm)/libraries/%.o: $(wasm)/libraries/%.c $(wasm)/config.mk
	$(call say,WASM,$<)$(wasm_cc) -O2 -w -DHAVE_STDINT_H -DHAVE_UNISTD_H -I$(<D) -c -o $@ $<

$(wasm)/libnodes.a: $(wasm_nodes_o)
$(wasm)/libharness.a: $(wasm_harness_o)
$(wasm)/libnodes.a $(wasm)/libharness.a:
	$(call say,AR,$@)rm -f $@ && emar qcs $@ $^

# ---- the page ------------------------------------------------------------------

$(wasm)/eddy.wasm: harness/playground/link.sh $(wasm_own_o) $(wasm)/libharness.a $(wasm)/libnodes.a
	$(call say,LD,$@)$< $(wasm) $(wasm_own_o) $(editor_link)
$(wasm)/worker.js: harness/playground/worker.js $(wasm)/eddy.wasm
	@cat $(wasm)/linked.js $(editor_worker) $< >$@
$(wasm)/payload.html: harness/playground/payload.sh $(wasm)/eddy.wasm $(wasm)/worker.js LICENSE
	@$< $(wasm) >$@
$(wasm)/texts.html: harness/playground/texts.sh $(BUILD)/gen/nodes.json \
	$(sort $(wildcard harness/playground/puzzles/*.scenario))
	@$^ >$@

playground: $(BUILD)/playground/index.html
$(BUILD)/playground/index.html: $(play_page) $(wasm)/payload.html $(wasm)/texts.html $(editor_page) \
	$(addprefix harness/playground/page/,playground.html playground.css engine.js link.js puzzle.js files.js menu.js)
	$(mkdir)
	$(call say,PAGE,$@)$^ >$@
