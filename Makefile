# Everything is found by wildcard: a new node, workload, checker or test is a
# new file and nothing else. Objects are under build/, or under BUILD=DIR.
# A line that begins with ## is what `make help` says of the target below it.
# The scripts in harness/make/ generate files, and those in harness/package/ install and pack.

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

# The side of harness/os/. On Linux PORTABLE=yes builds the one for macOS and the BSDs, in a directory of its own.
SYSTEM	:= $(shell uname -s)
linux	:= $(filter Linux,$(SYSTEM))
portable := $(if $(linux),$(filter yes,$(PORTABLE)),yes)
compat	:= harness/os/portable/include

BUILD	?= build$(and $(linux),$(portable),/portable)
PREFIX	?= /usr/local
CC	?= cc
OBJCOPY	?= objcopy
STRIP	?= strip
# They differ in a cross build: the compiler that `eddy build` will call, and an eddy that runs on this machine.
NODE_CC	?= $(CC)
HOST_EDDY ?= $(BUILD)/bin/eddy

warnings = -Wall -Wextra -Wshadow -Wstrict-prototypes -Wmissing-prototypes -Wpointer-arith -Wcast-qual -Wwrite-strings
# Without it the build takes a little less time.
DEBUG_INFO ?= -g
# CFLAGS that you give apply to every file as they are. Without them, or with SAVINGS=yes, the build saves what time it can.
ifeq ($(origin CFLAGS),undefined)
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
usual_headers = -include usual_headers.h
precompiled = $(BUILD)/gen/usual_headers.h.gch
node_linker = $(fast_linker)
endif
# A folder of nodes/ that has programs is a topic. Any other one with a header, there or in a topic, is an algorithm.
# Programs include that header by its bare name, as they do those of common/.
folders_of = $(sort $(patsubst %/,%,$(dir $(1))))
topics	:= $(call folders_of,$(shell grep -s -l '^const struct program ' nodes/*/*.c))
algorithms_h := $(filter-out $(wildcard $(topics:%=%/*.h)),$(wildcard nodes/*/*.h $(topics:%=%/*/*.h)))
algorithms := $(call folders_of,$(algorithms_h))
public	:= common common/compat $(algorithms)
# All algorithms and programs once lay in nodes/ itself. Links keep the includes of that time working, such as
# "raft/raft.h", "lin-kv.c" and "../../nodes/lin-kv.c".
earlier_nodes := common/compat/nodes common/compat/tests/broken
override CPPFLAGS += -D_GNU_SOURCE -I. $(public:%=-I%) $(earlier_nodes:%=-iquote %) -I$(BUILD)/gen
ifdef portable
# Fused multiplications would round otherwise on ARM, and a seed would give another run.
override CPPFLAGS += -DOS_PORTABLE -I$(compat) -include compat.h -ffp-contract=off
endif
compile  = $(CC) -std=c11 $(warnings) $(usual_headers) $(CPPFLAGS) $(pkg_cflags) $(CFLAGS) $(savings) -MMD -MP -c -o $@ $<
link     = $(CC) $(CFLAGS) $(LDFLAGS) -o $@ $^ $(program_libs)

# $(call say,CC,$<)COMMAND shows one short line in place of the command; V=1 shows the command, and -s nothing.
quiet = $(if $(V),,@)
short = $(if $(V)$(findstring s,$(firstword -$(MAKEFLAGS))),:,echo '$(1) $(2)')
say   = $(if $(V),,@$(short);)
# Makes the folder of a target. Most targets find it there, and start no process for it.
mkdir = $(if $(wildcard $(@D)),,@mkdir -p $(@D))

# A static program starts in two thirds of the time and half the memory, and runs wherever it is copied to. STATIC=no
# is for shared libraries, which are taken in any case where there are no others, or the compiler needs them.
STATIC	?= yes

# Found by `./run.sh --deps`, which installs what is missing. Not needed to clean up.
ifneq ($(filter-out clean uninstall dist help,$(or $(MAKECMDGOALS),all)),)
include $(BUILD)/config.mk
endif

# ---- what there is ------------------------------------------------------------

# A file of yours in nodes/ itself takes the place of a topic's program with the same name.
own_c	  := $(wildcard nodes/*.c)
nodes_c	  := $(own_c) $(filter-out $(addprefix %/,$(notdir $(own_c))),$(wildcard $(topics:%=%/*.c)))
nodes	  := $(basename $(sort $(notdir $(nodes_c))))
algorithms_c := $(filter-out $(wildcard $(topics:%=%/*.c)),$(wildcard nodes/*/*.c $(topics:%=%/*/*.c)))
broken	  := $(patsubst tests/broken/%.c,%,$(wildcard tests/broken/*.c))
workloads := $(patsubst workloads/%/workload.c,%,$(wildcard workloads/*/workload.c))
labs	  := $(patsubst tests/labs/%/node.c,%,$(wildcard tests/labs/*/node.c))
fuzzers	  := $(patsubst tests/fuzz/%.c,%,$(wildcard tests/fuzz/fuzz_*.c))
benches	  := $(patsubst tests/bench/%.c,%,$(wildcard tests/bench/*.c))
# The nodes that you have added or changed. eddy treats them like any source of yours.
edited	  := $(filter %.c,$(shell cksum $(nodes_c) tests/broken/*.c | grep -v -x -F -f harness/make/shipped))

other_side := $(wildcard harness/*/$(if $(portable),linux,portable)/*.c)
symbols_c := $(wildcard harness/source/symbols/*.c)
playground_c := $(wildcard harness/playground/*.c harness/playground/*/*.c)
object	   = $(patsubst %.c,$(BUILD)/obj/%.o,$(1))
common_o  := $(call object,$(filter-out common/runtime/%main.c,$(wildcard common/*/*.c)) $(algorithms_c))
nodes_o	  := $(call object,$(nodes_c) $(wildcard tests/broken/*.c))
harness_o := $(call object,$(filter-out $(other_side) $(symbols_c) $(playground_c), \
		$(wildcard harness/*/*.c harness/*/*/*.c harness/*/*/*/*.c)) \
		$(wildcard workloads/*/*.c)) $(BUILD)/gen/registry.o $(patsubst %,$(BUILD)/gen/page_%.o,css html js)
harness_o += $(call object,$(labs:%=tests/labs/%/node.c)) $(BUILD)/gen/fork_server_py.o
harness_o += $(patsubst %,$(BUILD)/gen/%.o,gdb_jansson_py python_loader_py python_probe_py python_state_py \
	javascript_lines_js javascript_probe_js play_html)

# Without it eddy shows no source lines of compiled programs. It may be installed at any time.
libdw	  := $(if $(portable),,$(shell pkg-config --cflags --libs libdw 2>/dev/null))
programs  := $(nodes:%=$(BUILD)/bin/%) $(broken:%=$(BUILD)/broken/%)

# Fails if one of these nodes is missing. Their own recipes succeed in spite of errors.
need_nodes = missing=; for program in $(1); do [ -e $$program ] || missing="$$missing $$(basename $$program)"; done; \
	[ -z "$$missing" ] || { echo "make: not built, because of the errors above:$$missing (all else is)" >&2; exit 1; }

.PHONY: all test test-more fuzzers sanitize valgrind soak gallery renew specs coverage load bench bench-count tidy format \
	rewrite install uninstall handout deb dist archive release arm64 test-arm check-macos clean help programs six FORCE
## builds eddy and all nodes, as `make` alone does
all programs: $(programs) $(BUILD)/bin/eddy $(if $(libdw),$(BUILD)/eddy-symbols) $(BUILD)/compile_commands.json
	@$(call need_nodes,$(programs))

## builds only the six plain nodes of the README, for Maelstrom
six: $(addprefix $(BUILD)/bin/,echo unique-ids broadcast-plain g-counter-plain kafka-plain txn-rw-register-plain)
	@$(call need_nodes,$^)

## prints this list
help:
	@sed -n '/^## /{p;n;p;}' Makefile | while read -r mark text && IFS=: read -r targets rest; do \
	    for target in $$targets; do printf '%-15s %s\n' $$target "$$text"; done; done

# ---- build ---------------------------------------------------------------------

libraries = jansson $(if $(linux),libbsd-overlay) zlib
# A new Makefile may come with sources that were moved: dependencies that were noted before could name what is gone.
# Builds in subfolders lose theirs, too, so they must also begin anew.
$(BUILD)/config.mk: Makefile harness/make/deps.sh harness/make/config.sh
	$(mkdir)
	@find $(@D) -type f \( -name '*.d' -o -name config.mk \) -delete
	@[ $(SYSTEM) != "$$(uname -s)" ] || ./run.sh --deps build >&2
	@[ -n '$(portable)$(PKG_CONFIG_SYSROOT_DIR)' ] || ./run.sh --deps symbols >&2 || :
	@harness/make/config.sh $@ '$(STATIC)' '$(libraries)' $(CC) $(CFLAGS) $(LDFLAGS)

# What `eddy build` and pkg-config tell the compiler of a node outside this tree; $(1) is the folder of the headers.
node_cflags = -I$(1) $(public:%=-I$(1)/%) $(if $(linux),-isystem $(1)/common/glibc,-D_GNU_SOURCE) \
	$(if $(portable),-I$(1)/$(compat) -ffp-contract=off) $(call on_target,$(pkg_cflags))
# A cross build has its libraries under a root of their own.
on_target   = $(subst $(PKG_CONFIG_SYSROOT_DIR),,$(1))
sanitizers  = $(filter -fsanitize=% --coverage,$(CFLAGS))
toolchain_users := $(patsubst %,obj/harness/cluster/compile/%.o,c_object c_program) obj/harness/lab/student/start.o
$(toolchain_users:%=$(BUILD)/%) $(toolchain_users:%=$(BUILD)/fuzz/%): $(BUILD)/gen/toolchain.h
# It has the folder of each algorithm, so the header of a new one outdates it.
$(BUILD)/gen/toolchain.h: harness/make/toolchain.sh $(BUILD)/config.mk $(algorithms_h)
	$(mkdir)
	@$< '$(NODE_CC)' '$(sanitizers)' '$(call node_cflags,"$$home") $(earlier_nodes:%=-I"$$home"/%)' \
	    '$(call on_target,$(filter-out -static,$(program_libs)))' >$@

$(BUILD)/gen/usual_headers.h.gch: $(BUILD)/config.mk $(if $(portable),$(compat)/compat.h)
	$(mkdir)
	@printf '#include <%s.h>\n' $(if $(portable),compat) assert inttypes jansson stdarg stdbool stddef stdio stdlib \
	    string >$(basename $@)
	$(quiet)$(CC) -std=c11 $(CPPFLAGS) $(pkg_cflags) $(CFLAGS) -x c-header -o $@ $(basename $@)

$(BUILD)/obj/%.o: %.c $(BUILD)/config.mk $(precompiled)
	$(mkdir)
	$(call say,CC,$<)$(compile)

$(BUILD)/gen/%.o: $(BUILD)/gen/%.c $(BUILD)/config.mk $(precompiled)
	$(call say,CC,$<)$(compile)

# eddy copies this code into traced programs. So it must call no library, no sanitizer and no counter of coverage, must
# have no tables, and must not touch the vector registers.
shim_flags = -O2 -ffreestanding -fno-stack-protector -fno-jump-tables \
	$(if $(filter x86_64 aarch64,$(processor)),-mgeneral-regs-only)
$(BUILD)/obj/harness/vtime/tracer/shim/shim.o $(BUILD)/fuzz/obj/harness/vtime/tracer/shim/shim.o: \
	harness/vtime/tracer/shim/shim.c $(BUILD)/config.mk
	$(mkdir)
	$(call say,CC,$<)$(CC) -std=c11 $(warnings) $(CPPFLAGS) $(pkg_cflags) $(filter -Werror,$(CFLAGS)) $(shim_flags) \
	    -MMD -MP -c -o $@ $<

# The library for nodes has the runtime and the algorithms.
# Each library has a main(), which the linker takes if a program has none.
$(BUILD)/libcommon.a: $(common_o) $(BUILD)/obj/common/runtime/library_main.o
	$(call say,AR,$@)rm -f $@ && $(AR) qcs $@ $^

# A node of this tree takes only the pieces of that library that it includes, so it builds without the others.
core_o	:= $(filter $(BUILD)/obj/common/runtime/% $(BUILD)/obj/common/json/%,$(common_o))
$(BUILD)/obj/common/core.a: $(core_o)
$(BUILD)/obj/common/extras.a: $(filter-out $(core_o) $(BUILD)/obj/nodes/%,$(common_o))
$(foreach folder,$(algorithms),$(eval $(BUILD)/obj/$(folder).a: $(call object,$(wildcard $(folder)/*.c))))
$(patsubst %,$(BUILD)/obj/%.a,common/core common/extras $(algorithms)):
	$(mkdir)
	$(quiet)rm -f $@ && $(AR) qcs $@ $^
uses	:= $(shell harness/make/uses.sh '$(algorithms)' $(nodes_c))
$(foreach use,$(uses),$(eval $(BUILD)/bin/$(subst :,: $(BUILD)/,$(use))))

# One main() serves every node: the file's name is the program's.
symbol = $(subst -,_,$(notdir $(1)))_program
$(BUILD)/main/%.o: common/runtime/main.c $(BUILD)/config.mk $(precompiled)
	$(mkdir)
	$(quiet)$(compile) -DPROGRAM=$(call symbol,$*)

# A node that does not build must not keep anybody from the others and eddy. Its recipes show the errors and succeed
# without a file, eddy has those nodes in it whose objects are there, and `all` fails in the end for what is missing.
# For the same reason nothing of a node but its program can clash with another's.
forgive = { rm -f $@; $(if $(filter $@,$(MAKECMDGOALS)),exit 1,:); }
define build_node
$(mkdir)
$(call say,CC,$<)$(compile) && { [ -z '$(linux)' ] || ! command -v $(OBJCOPY) >/dev/null || \
	$(OBJCOPY) --keep-global-symbol=$(call symbol,$*) $@; } || $(forgive)
endef
# An edited node leads back to its source. Only flags that may change its meaning go with it.
origin_of = harness/make/origin.sh $(1).c $(BUILD)/obj/$(1).d '$(NODE_CC)' \
	'$(filter -D% -U% -I% -f%,$(filter-out $(sanitizers),$(CPPFLAGS) $(CFLAGS)))' '$(filter -l% -L%,$(LDFLAGS))'
link_with_origin = $(if $(filter $(1).c,$(edited)), \
	$(origin_of) | harness/make/embed.sh eddy_origin | $(link) -x c -,$(link)) $(node_linker)
$(call object,$(edited)): savings += $(if $(filter yes,$(SAVINGS)),-Og -fno-optimize-sibling-calls)
# Its origin and its debug information have the path of the checkout, which may be moved.
$(call object,$(edited)): $(BUILD)/gen/checkout
$(BUILD)/gen/checkout: FORCE
	$(mkdir)
	@pwd -P | cmp -s - $@ || pwd -P >$@
define link_node
$(mkdir)
$(quiet)if [ ! -e $(word 2,$^) ]; then $(forgive); elif ! { $(call short,LD,$@); $(call link_with_origin,$(1)/$*); }; then \
	nm $(word 2,$^) | grep -q '$(call symbol,$*)$$' || \
	    echo "$(1)/$*.c:1: error: it must define 'const struct program $(call symbol,$*)', named after the file" >&2; \
	rm -f $(word 2,$^); $(forgive); fi
endef

# The rule names its targets. As a mere pattern it would lose to the one for all objects above in make 3.81,
# which takes the first pattern that matches. Later versions take the closest.
$(nodes_o): $(BUILD)/obj/%.o: %.c $(BUILD)/config.mk $(precompiled)
	$(build_node)

# The reference of a lab is written like a student's node.c.
$(BUILD)/obj/tests/labs/%.o $(BUILD)/fuzz/obj/tests/labs/%.o: \
	override CPPFLAGS += -Dnode_program=lab_$(call symbol,$(@D))

.SECONDARY: $(patsubst %,$(BUILD)/gen/page_%.c,css html js) $(nodes:%=$(BUILD)/main/nodes/%.o) $(broken:%=$(BUILD)/main/broken/%.o)
$(BUILD)/bin/eddy: $(BUILD)/obj/harness/main.o $(BUILD)/gen/version.o $(BUILD)/libharness.a $(BUILD)/libcommon.a
	$(mkdir)
	$(call say,LD,$@)$(link)
$(BUILD)/eddy-symbols: $(symbols_c) $(wildcard harness/source/symbols/*.h) $(BUILD)/config.mk
	$(call say,LD,$@)$(CC) -std=c11 $(warnings) $(CPPFLAGS) $(CFLAGS) $(LDFLAGS) -o $@ $(symbols_c) $(libdw)
define link_folder
$(patsubst $(1)/%.c,$(BUILD)/bin/%,$(filter $(wildcard $(1)/*.c),$(nodes_c))): $(BUILD)/bin/%: \
	$(BUILD)/main/nodes/%.o $(BUILD)/obj/$(1)/%.o
	$$(call link_node,$(1))
endef
$(foreach folder,nodes $(topics),$(eval $(call link_folder,$(folder))))
$(BUILD)/broken/%: $(BUILD)/main/broken/%.o $(BUILD)/obj/tests/broken/%.o $(BUILD)/libcommon.a
	$(call link_node,tests/broken)

$(BUILD)/libharness.a: $(BUILD)/obj/harness/main.o $(harness_o) $(nodes_o) $(programs)
	$(call say,AR,$@)rm -f $@ && $(AR) qcs $@ $< $(harness_o) $$(ls $(nodes_o) 2>/dev/null)

# Files that eddy has in it as C strings: page.css becomes page_css.
embed = mkdir -p $(@D) && harness/make/embed.sh $(basename $(@F)) $(filter-out %/embed.sh,$^) >$@
$(BUILD)/gen/page_html.c: harness/report/page/page.html harness/make/embed.sh
	@$(embed)
$(BUILD)/gen/page_css.c: $(patsubst %,harness/report/page/%.css,colours page shapes) harness/make/embed.sh
	@$(embed)
# The page's scripts become one, in which each uses only those before it.
page_scripts := tools shapes data steps echoes states hearsay phases replacements folding chronicle overview layout \
	diagram source inspector main
$(BUILD)/gen/page_js.c: $(page_scripts:%=harness/report/page/%.js) harness/make/embed.sh
	@$(embed)
# The page of `eddy play` and of the playground. Each adds the scripts that connect it to its simulator.
play_scripts := scenario film simulator search player elements graph places legend clients stage cards lists \
	phrases request_form actions intro verdict session main
play_page := harness/make/play_page.sh $(addprefix harness/report/page/,colours.css shapes.css tools.js shapes.js) \
	$(addprefix harness/play/page/,play.html play.css stage.css $(play_scripts:%=%.js))
$(BUILD)/gen/play.html: $(play_page) harness/play/page/tab.js harness/play/page/server.js
	$(mkdir)
	@$^ >$@
$(BUILD)/gen/play_html.c: $(BUILD)/gen/play.html harness/make/embed.sh
	@$(embed)
$(BUILD)/gen/fork_server_py.c: harness/vtime/fork_server.py harness/make/embed.sh
	@$(embed)
$(patsubst %,$(BUILD)/gen/%_py.c,gdb_jansson python_loader python_probe python_state): $(BUILD)/gen/%_py.c: \
	harness/source/languages/%.py harness/make/embed.sh
	@$(embed)
$(patsubst %,$(BUILD)/gen/javascript_%_js.c,lines probe): $(BUILD)/gen/%_js.c: harness/source/languages/%.js \
		harness/make/embed.sh
	@$(embed)

nodes_in_order = $(foreach node,$(nodes),$(patsubst nodes/%.c,%,$(filter %/$(node).c,$(nodes_c))))
# The programs and workloads that eddy knows. The file is only rewritten when the lists change.
$(BUILD)/gen/registry.c: $(programs) FORCE
	$(mkdir)
	@EDITED='$(basename $(notdir $(edited:tests/broken/%=broken:%)))' \
	    harness/make/registry.sh $(BUILD) '$(nodes_in_order)' '$(broken)' '$(labs)' '$(workloads)'
$(BUILD)/gen/version.c: FORCE
	$(mkdir)
	@version=$$(harness/make/version.sh) && line="const char *const version_of_eddy = \"$$version\";" && \
	    { grep -qsxF "$$line" $@ || echo "$$line" >$@; }
# For clangd. It names the folder of the checkout, which may have moved.
$(BUILD)/compile_commands.json: FORCE
	@harness/make/compile_commands.sh $@ -std=c11 $(warnings) $(CPPFLAGS) $(pkg_cflags)
FORCE:

# The benchmarks build earlier commits in baseline/. Their objects have the same names, but other headers.
-include $(shell find $(BUILD) -path $(BUILD)/baseline -prune -o -type f -name '*.d' -print 2>/dev/null)

# The playground's menu of nodes.
$(BUILD)/gen/nodes.json: $(BUILD)/bin/eddy
	@$< list --json >$@

.PHONY: playground
## builds build/playground/index.html, a page with eddy and all nodes in WebAssembly
playground:
ifneq ($(filter playground,$(MAKECMDGOALS)),)
include harness/playground/playground.mk
endif

# ---- test ----------------------------------------------------------------------

$(BUILD)/test-deps: harness/make/deps.sh
	$(mkdir)
	@./run.sh --deps test >&2
	@touch $@

# Tests keep their objects, so a change of the libraries only links them again.
unit_o	 := $(call object,$(wildcard tests/unit/*.c))
replay_o := $(call object,$(wildcard tests/fuzz/*.c))
compile_test = $(CC) -std=c11 $(warnings) $(CPPFLAGS) $(pkg_cflags) $(CFLAGS) -MMD -MP -c -o $@ $<
link_test    = $(CC) $(CFLAGS) $(test_linker) $(LDFLAGS) -o $@ $^ $(pkg_libs)

# Optimising a test takes longer than running it.
$(unit_o): $(BUILD)/obj/%.o: %.c $(BUILD)/config.mk $(BUILD)/test-deps
	$(mkdir)
	$(call say,CC,$<)$(compile_test) -O0 -Itests/unit $$(pkg-config --cflags cmocka)
$(BUILD)/unit/%: $(BUILD)/obj/tests/unit/%.o $(BUILD)/libharness.a $(BUILD)/libcommon.a
	$(mkdir)
	$(call say,LD,$@)$(link_test) $$(pkg-config --libs cmocka)

# The targets of fuzzing with a main() that gives them files, for any compiler.
$(replay_o): $(BUILD)/obj/%.o: %.c $(BUILD)/config.mk
	$(mkdir)
	$(call say,CC,$<)$(compile_test)
$(BUILD)/replay/%: $(BUILD)/obj/tests/fuzz/%.o $(BUILD)/obj/tests/fuzz/replay.o $(BUILD)/libharness.a $(BUILD)/libcommon.a
	$(mkdir)
	$(call say,LD,$@)$(link_test)

# libFuzzer comes with clang: all sources once more with its instrumentation, for every target. To optimise all of them
# takes three times as long, which only pays for hours of fuzzing: FUZZ_CFLAGS='-O1 -g1'.
FUZZ_CFLAGS ?= $(if $(filter common/json/% common/runtime/% harness/value/%,$<),-O1,-O0) -g1
fuzz_cc = clang -std=c11 $(CPPFLAGS) $(pkg_cflags) $(FUZZ_CFLAGS) -fno-sanitize-recover=undefined
fuzz_o := $(patsubst $(BUILD)/%,$(BUILD)/fuzz/%,$(common_o) $(harness_o) $(nodes_o))
$(BUILD)/fuzz/obj/%.o: %.c $(BUILD)/config.mk
	$(mkdir)
	$(call say,CC,$<)$(fuzz_cc) -fsanitize=fuzzer-no-link,address,undefined -MMD -MP -c -o $@ $<
$(BUILD)/fuzz/gen/%.o: $(BUILD)/gen/%.c $(BUILD)/config.mk
	$(mkdir)
	$(call say,CC,$<)$(fuzz_cc) -fsanitize=fuzzer-no-link,address,undefined -MMD -MP -c -o $@ $<
$(BUILD)/fuzz/all.a: $(fuzz_o)
	$(call say,AR,$@)rm -f $@ && $(AR) qcs $@ $^
$(BUILD)/fuzz/%: tests/fuzz/%.c $(BUILD)/fuzz/all.a
	$(call say,CC,$<)$(fuzz_cc) -fsanitize=fuzzer,address,undefined $(test_linker) -MMD -MP -o $@ $< \
	    $(BUILD)/fuzz/all.a $(pkg_libs)

$(BUILD)/bench/length-dead: bench_link := -Wl,--wrap=node_free
$(BUILD)/bench/%: tests/bench/%.c $(BUILD)/libharness.a $(BUILD)/libcommon.a
	$(mkdir)
	$(call say,CC,$<)$(CC) -std=c11 $(warnings) $(CPPFLAGS) $(pkg_cflags) $(CFLAGS) $(LDFLAGS) -o $@ $< $(BUILD)/libharness.a $(BUILD)/libcommon.a \
	    $(program_libs) $(bench_link)

## builds the targets of libFuzzer, with clang
fuzzers: all $(fuzzers:%=$(BUILD)/fuzz/%)

# ONLY='NAME...' chooses parts of test, test-more, sanitize, tidy and soak. Only the programs of these parts are built.
programs_for = programs=$$(BUILD=$(BUILD) $(1) --programs) && $(MAKE) --no-print-directory programs $$programs

## runs the quick tests; ONLY='PART...' runs some, here and in test-more, sanitize, soak and tidy
test: all $(BUILD)/test-deps
	+@$(call programs_for,tests/run.sh)
	@BUILD=$(BUILD) tests/run.sh

## runs the tests that take longer, or need further packages or other languages
test-more: all $(BUILD)/test-deps
	+@$(call programs_for,tests/run.sh more)
	@BUILD=$(BUILD) MAKE='$(MAKE)' $(patching) tests/run.sh more

with_sanitizers = $(MAKE) BUILD=$(BUILD)/sanitize SAVINGS=yes \
	CFLAGS='-O1 $(DEBUG_INFO) -fno-omit-frame-pointer -fsanitize=address,undefined -fno-sanitize-recover=undefined'
## runs the quick tests under AddressSanitizer and UBSan
sanitize:
	+@$(with_sanitizers) test
# One program: eddy proposes it where one has crashed.
$(BUILD)/sanitize/bin/%: FORCE
	+@$(with_sanitizers) $@
$(BUILD)/sanitize/broken/%: FORCE
	+@$(with_sanitizers) $@

# With shared libraries: it can put nothing in place of functions that are linked in.
## runs each node under valgrind
valgrind:
	@./run.sh --deps valgrind >&2
	@$(MAKE) BUILD=$(BUILD)/valgrind STATIC=no all
	@BUILD=$(BUILD)/valgrind tests/valgrind/valgrind.sh

## runs the long tests, and continues where they stopped
soak: all $(BUILD)/unit/test_lin_kv_availability $(BUILD)/unit/test_lin_kv_memory $(BUILD)/unit/test_out_of_memory \
	$(BUILD)/unit/more_first_command
	@BUILD=$(BUILD) MAKE='$(MAKE)' $(patching) tests/soak/soak.sh

# How tests/gallery/patches.sh builds an eddy with a planted bug. It optimises no more than for the right node.
patching = COMPILE='$(CC) -std=c11 $(CPPFLAGS) $(pkg_cflags) $(CFLAGS) $(if $(savings),-O1) $(LDFLAGS)' \
	LIBRARIES='$(test_linker) $(pkg_libs)'

# NAME='one another' for some of them; BRIEF=1 without the sweeps of right nodes; TABLE=1 for the table in Markdown;
# RUN=NAME for the known run of one, or with FLAGS='--seed 7' for another.
## checks that eddy finds each planted bug
gallery: all
	@./run.sh --deps gallery >&2
	@BUILD=$(BUILD) $(patching) tests/gallery/gallery.sh \
	    $(if $(RUN),--run $(RUN) $(FLAGS),$(if $(TABLE),--table,$(if $(BRIEF),--brief)) $(NAME))

# ONLY='PART...', or NAME='one another' for planted bugs, chooses some of it.
## regenerates all that a change has outdated; read the difference
renew: all $(BUILD)/unit/test_raft_scenarios
	@./run.sh --deps gallery >&2
	@BUILD=$(BUILD) $(patching) tests/renew.sh $(NAME)

# TLA2TOOLS names TLC. SEEDS=n for so many runs of each node.
## checks the specifications in TLA+, and runs of their nodes
specs: all
	@./run.sh --deps gallery >&2
	@BUILD=$(BUILD) $(patching) tests/specs/specs.sh

# Only nodes and engines count their lines: they are linked before the libraries, which have the rest at full speed.
coverage_o := $(patsubst %.c,$(BUILD)/coverage/%.o,$(sort $(nodes_c) $(algorithms_c) \
	$(filter-out common/runtime/% common/json/%,$(wildcard common/*/*.c))))
$(BUILD)/coverage/%.o: %.c $(BUILD)/config.mk $(precompiled)
	$(mkdir)
	$(call say,CC,$<)$(compile) -O0 --coverage
$(BUILD)/coverage/eddy: $(BUILD)/obj/harness/main.o $(coverage_o) $(BUILD)/libharness.a $(BUILD)/libcommon.a
	$(call say,LD,$@)$(link) --coverage
## lists the lines of nodes and algorithms that swarms never run
coverage: all $(BUILD)/coverage/eddy
	@BUILD=$(BUILD) tests/coverage/coverage.sh $(coverage_o)

## overloads eddy, and checks that nothing is lost unnoticed
load: all
	@BUILD=$(BUILD) tests/load/load.sh

## measures speed and memory, and fails if a limit is missed; PARTS='...' runs some parts
bench: all $(benches:%=$(BUILD)/bench/%)
	@./run.sh --deps counts >&2
	@BUILD=$(BUILD) CC='$(CC)' CFLAGS='$(CFLAGS)' $(patching) tests/bench/bench.sh

# Where tests/bench/search.sh and minimise.sh get their flags when they are run alone.
.PHONY: bench-search bench-minimise
## runs this slow part of bench, which plain bench leaves out
bench-search bench-minimise: bench-%: all
	@BUILD=$(BUILD) $(patching) tests/bench/$*.sh

## counts the instructions of the hot paths, and compares them with tests/bench/counts
bench-count: all $(BUILD)/bench/transactions
	@./run.sh --deps counts >&2
	@BUILD=$(BUILD) CC='$(CC)' CFLAGS='$(CFLAGS)' tests/bench/count.sh

## builds all programs for Linux on arm64, in build/cross/arm64
arm64:
	+@MAKE='$(MAKE)' harness/package/cross.sh $(BUILD) arm64 all

## tests the tracer on arm64, in an emulated machine
test-arm: all
	@BUILD=$(BUILD) MAKE='$(MAKE)' tests/arm/traced.sh

## checks that all programs compile and link for macOS
check-macos:
	@BUILD=$(BUILD) MAKE='$(MAKE)' tests/more/ports/cross.sh aarch64-macos x86_64-macos

# ---- upkeep --------------------------------------------------------------------

## runs the linters and the project's own rules
tidy: all
	@./run.sh --deps tidy >&2
	@BUILD=$(BUILD) CC='$(CC)' TIDY_FLAGS='$(CPPFLAGS) $(pkg_cflags)' tests/lint/tidy.sh

## renews only Raft's expected traces
rewrite: all $(BUILD)/unit/test_raft_scenarios
	REWRITE=1 $(BUILD)/unit/test_raft_scenarios

## formats the C files
format:
	@./run.sh --deps tidy >&2
	clang-format -i $$(git ls-files '*.c' '*.h' ':!common/compat/nodes')

## removes the build
clean:
	rm -rf $(BUILD)

# ---- install -------------------------------------------------------------------

# That of the finished build.
version	 = $(shell cut -d '"' -f 2 $(BUILD)/gen/version.c)
prefix	 = $(patsubst ~/%,$(HOME)/%,$(PREFIX))
# Nodes are commands, too. But `echo` would hide the system's.
commands = $(filter-out echo,$(nodes))

# What harness/package/install.sh needs to know of the build.
installing = VERSION='$(version)' NODES='$(nodes)' COMMANDS='$(commands)' ALGORITHM_HEADERS='$(algorithms_h)' \
	COMPAT_HEADERS='$(if $(portable),$(compat)/sys/tree.h)' \
	NODE_CFLAGS='$(call node_cflags,$${home})' NODE_LIBS='$(call on_target,$(pkg_libs))' \
	COMPILE='$(CC) $(CPPFLAGS) $(pkg_cflags)' AR='$(AR)' OBJCOPY='$(if $(linux),$(OBJCOPY))' \
	SANITIZERS='$(sanitizers)' STRIP='$(STRIP)' HOST_EDDY='$(HOST_EDDY)'

## installs under PREFIX (/usr/local), with DESTDIR before it
install: all
	$(call say,INSTALL,$(DESTDIR)$(prefix))$(installing) SMALL='$(SMALL)' \
	    harness/package/install.sh $(BUILD) '$(DESTDIR)' '$(prefix)'

## removes what install has put there
uninstall:
	$(call say,UNINSTALL,$(DESTDIR)$(prefix))harness/package/uninstall.sh '$(DESTDIR)$(prefix)' $(commands)

# Students write these nodes themselves.
solutions = broadcast-plain kafka-plain txn-rw-register-plain transactions/txn-list-append-plain
## packs an installation for students, without the planted bugs
handout: all
	$(call say,TAR,$(BUILD)/eddy-handout.tar.gz)$(installing) PROGRAM_LIBS='$(program_libs)' \
	    LINK='$(CC) $(CFLAGS) $(LDFLAGS)' \
	    SOLUTIONS='$(solutions)' harness/package/handout.sh $(BUILD) \
	    $(filter-out $(BUILD)/gen/registry.o $(BUILD)/obj/tests/broken/% $(solutions:%=$(BUILD)/obj/nodes/%.o), \
	    $(harness_o) $(nodes_o))

## builds the packages for Debian
deb: all
	@./run.sh --deps deb >&2
	@MAKE='$(MAKE)' harness/package/deb.sh $(BUILD) $(version)

## packs the sources
dist:
	@harness/package/dist.sh $(BUILD)

processor = $(firstword $(subst -, ,$(shell $(CC) -dumpmachine)))
ARCHIVES ?= $(BUILD)/release
## packs an installation for this processor into one download
archive: all
	@$(installing) CC='$(CC)' harness/package/archive.sh $(BUILD) $(ARCHIVES) $(processor)

## packs such downloads for x86-64 and arm64
release: archive
	+@MAKE='$(MAKE)' harness/package/cross.sh $(BUILD) $(if $(filter aarch64,$(processor)),amd64,arm64) \
	    ARCHIVES=$(ARCHIVES) archive
