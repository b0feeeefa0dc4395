# The rules of `make playground`, which make reads only for that target. All that is not published is under build/wasm/.

wasm := $(BUILD)/wasm
include $(wasm)/config.mk
# Before a command that calls emscripten's tools.
with_emscripten = PATH='$(emscripten)':"$$PATH"

$(wasm)/config.mk: harness/playground/config.sh $(BUILD)/config.mk
	$(mkdir)
	@./run.sh --deps playground >&2
	@$< $(wasm) >$@

# ---- objects -------------------------------------------------------------------

# These need processes. absent.c stands in for the little that other folders use of them.
wasm_absent := $(patsubst %,$(BUILD)/obj/harness/%/%,cli/cases lab os/linux run/outside tla vtime)
# Only the server has this page in it. So a change of the page needs no linking.
wasm_absent += $(BUILD)/gen/play_html.o
include harness/playground/editor.mk
# The runs that the page offers: puzzles, the failures of the tutorial, and those of the nodes' lessons and records.
page_runs	:= $(sort $(wildcard harness/playground/*/*.scenario) \
	$(shell sed -n 's,.*--replay \(tests/scenarios/[a-z0-9/-]*\).*,\1,p' $(nodes_c)) \
	$(shell grep -r -h -o --include=catalogue.h 'tests/scenarios/[a-z0-9/-]*' nodes))
tutorial_c	:= $(sort $(shell grep -h -o 'docs/tutorial/steps/[^ ]*' $(page_runs)))
# The sources that it shows.
shown_c		:= $(sort $(nodes_c) $(algorithms_c) \
	$(wildcard tests/broken/*.c common/replication/*.c common/services/*.c common/storage/*.c)) $(tutorial_c)
for_wasm	 = $(patsubst $(BUILD)/%,$(wasm)/%,$(1))
wasm_own_o	:= $(call for_wasm,$(call object,$(wildcard harness/playground/*.c) $(editor_c)))
wasm_nodes_o	:= $(call for_wasm,$(filter-out $(BUILD)/obj/common/checked/%,$(common_o)) $(nodes_o) \
	$(call object,$(tutorial_c) $(labs:%=tests/programs/labs/%/node.c)))
wasm_harness_o	:= $(call for_wasm,$(filter-out $(wasm_absent),$(harness_o)) $(BUILD)/gen/version.o \
	$(call object,$(wildcard harness/os/portable/*.c)))
wasm_harness_o	:= $(sort $(filter-out $(wasm_nodes_o) %/version_unknown.o,$(wasm_harness_o))) $(wasm_libraries:.c=.o)

wasm_flags = $(STD) $(warnings) -D_GNU_SOURCE -DOS_PORTABLE -I. -Icommon $(algorithms:%=-I%) -I$(BUILD)/gen -Icommon/portable \
	$(patsubst %,-isystem $(wasm)/%,include libraries/jansson libraries/zlib) \
	-include harness/playground/libc.h -include compat.h -ffp-contract=off
wasm_compile = $(wasm_cc) $(wasm_flags) $(if $(filter $(hot),$*),-O2,-Os) -MMD -MP -c -o $@ $<

$(wasm)/obj/tests/programs/labs/%.o: wasm_flags += -Dnode_program=lab_$(call symbol,$(@D))
$(toolchain_users:%=$(wasm)/%): $(BUILD)/gen/toolchain.h
$(wasm)/obj/%.o: %.c $(wasm)/config.mk
	$(mkdir)
	$(call say,WASM,$<)$(wasm_compile)
$(wasm)/gen/%.o: $(BUILD)/gen/%.c $(wasm)/config.mk
	$(mkdir)
	$(call say,WASM,$<)$(wasm_compile)
$(wasm)/libraries/%.o: $(wasm)/libraries/%.c $(wasm)/config.mk
	$(call say,WASM,$<)$(wasm_cc) -O2 -w -DHAVE_STDINT_H -DHAVE_UNISTD_H -I$(<D) -c -o $@ $<

# The sources that the page shows are compiled from copies, in which each function says that it was entered. Only the
# body of a function begins with a brace on a line of its own. A broken node may include the copy of a right one.
marked_c := $(shown_c:%=$(wasm)/marked/%)
$(marked_c): $(wasm)/marked/%: % harness/play/entered.h
	$(mkdir)
	@{ echo '#line 1 "$<"' && sed -e 's/^{$$/{ ENTERED();/' \
	    -e '/^#include "task.h"/,$$s/^	return /	STILL_ENTERED(); return /' $<; } >$@
$(shown_c:%.c=$(wasm)/obj/%.o): $(wasm)/obj/%.o: $(wasm)/marked/%.c $(wasm)/config.mk | $(marked_c)
	$(mkdir)
	$(call say,WASM,$*.c)$(wasm_compile) -iquote $(*D) -include harness/play/entered.h

# The steps of the tutorial are nodes here, named by their paths. So a saved scenario also runs in the project's folder.
$(wasm)/obj/docs/%.o: wasm_flags += -Wno-unused-parameter -Wno-cast-qual \
	-D$(call symbol,$*)=$(call symbol,$(subst /,_,$(subst .,_,$*.c)))
$(wasm)/gen/registry.c: $(BUILD)/gen/registry.c $(wasm_nodes_o)
	$(mkdir)
	@harness/make/registry.sh $(wasm) '$(nodes_in_order)' '$(broken)' '$(labs)' '$(workloads)' $(tutorial_c)
$(wasm)/gen/registry.o: $(wasm)/gen/registry.c $(wasm)/config.mk
	$(call say,WASM,$<)$(wasm_compile)

# Only the code in libnodes.a can wait in a task (link.sh). In the core of the runtime, only task.c does that.
never_waiting_o := $(call for_wasm,$(filter-out %/task.o,$(core_o)))
$(wasm)/libnodes.a: $(filter-out $(never_waiting_o),$(wasm_nodes_o))
$(wasm)/libharness.a: $(wasm_harness_o) $(never_waiting_o)
$(wasm)/libnodes.a $(wasm)/libharness.a: harness/playground/playground.mk
	$(call say,AR,$@)rm -f $@ && $(with_emscripten) emar qcs $@ $(filter %.o,$^)

# ---- the page ------------------------------------------------------------------

$(wasm)/eddy.wasm: harness/playground/link.sh $(wasm_own_o) $(wasm)/libharness.a $(wasm)/libnodes.a
	$(call say,LD,$@)$(with_emscripten) $< $(wasm) $(wasm_own_o) $(editor_link)
$(wasm)/worker.js: harness/playground/worker.js $(wasm)/eddy.wasm
	@cat $(wasm)/linked.js $(editor_worker) $< >$@
$(wasm)/payload.html: harness/playground/payload.sh $(wasm)/eddy.wasm $(wasm)/worker.js LICENSE
	@$(with_emscripten) $< $(wasm) >$@
# Chapter 8 needs processes, so the page leaves it out.
$(wasm)/texts.html: harness/playground/texts.sh $(BUILD)/gen/nodes.json $(page_runs) $(shown_c) \
	$(wildcard docs/tutorial/[1-79]*.md docs/tutorial/pictures/[1-79]*.svg docs/tutorial/steps/*/*.c)
	@$^ >$@

$(wasm)/payload.html: | $(wasm)/same-hash
$(wasm)/same-hash: harness/playground/same_hash.sh $(wasm)/worker.js $(BUILD)/bin/eddy
	$(call say,CHECK,$(wasm)/eddy.wasm)$< $(wasm) $(BUILD)/bin/eddy && touch $@

playground: $(BUILD)/playground/index.html
$(BUILD)/playground/index.html: $(play_page) $(wasm)/payload.html $(wasm)/texts.html $(editor_page) \
	$(addprefix harness/playground/page/,playground.html playground.css engine.js link.js storage.js texts.js \
	    listing.js handler.js lesson.js puzzle.js path.js files.js markdown.js tutorial.css tutorial.js menu.js)
	$(mkdir)
	$(call say,PAGE,$@)$^ >$@
