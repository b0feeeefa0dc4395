# The files in $(BUILD)/gen/, which the scripts beside this file write.

$(BUILD)/gen/%.o: $(BUILD)/gen/%.c $(BUILD)/config.mk $(precompiled)
	$(call say,CC,$<)$(compile)

# ---- what eddy knows of its build ----------------------------------------------

nodes_in_order = $(nodes_c:nodes/%.c=%)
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
	@harness/make/compile_commands.sh $@ $(STD) $(warnings) $(CPPFLAGS) $(pkg_cflags)

# The playground's menu of nodes.
$(BUILD)/gen/nodes.json: $(BUILD)/bin/eddy
	@$< list --json >$@

# What `eddy build` and pkg-config tell the compiler of a node outside this tree. eddy adds the folders under $home.
foreign_cflags = $(if $(linux),,-D_GNU_SOURCE) $(if $(portable),-ffp-contract=off) $(call on_target,$(pkg_cflags))
home_cflags    = $(patsubst %,-I"$$home"/%,common $(if $(portable),common/portable)) -I"$$home" \
	$(if $(linux),-isystem "$$home"/common/glibc)
# A cross build has its libraries under a root of their own.
on_target   = $(subst $(PKG_CONFIG_SYSROOT_DIR),,$(1))
toolchain_users := $(patsubst %,obj/harness/cluster/compile/%.o,c_compiler c_object c_program) obj/harness/lab/student/start.o
$(toolchain_users:%=$(BUILD)/%) $(toolchain_users:%=$(BUILD)/fuzz/%): $(BUILD)/gen/toolchain.h
# It has the folder of each algorithm, so the header of a new one outdates it.
$(BUILD)/gen/toolchain.h: harness/make/toolchain.sh $(BUILD)/config.mk $(algorithms_h)
	$(mkdir)
	@$< '$(NODE_CC)' '$(sanitizers)' '$(home_cflags) $(foreign_cflags)' \
	    '$(call on_target,$(filter-out -static,$(program_libs)))' '$(patsubst %,-I"$$home"/%,$(algorithms))' >$@

# ---- the page of a cluster -----------------------------------------------------

# $(call embedding,NAME,FILE) prints a C file that defines the string NAME as the text of a generated file.
embedding = printf 'const char %s[] = {\n\043embed "%s"\n, 0};\n' $(1) $(2)

# The page of `eddy play` and of the playground. Each adds the scripts that connect it to its simulator.
play_scripts := scenario film simulator search player elements graph places legend clients stage cards lists \
	phrases request_form actions intro verdict session main
play_page := harness/make/play_page.sh $(addprefix harness/report/page/,colours.css shapes.css tools.js shapes.js) \
	$(addprefix harness/play/page/,play.html play.css stage.css $(play_scripts:%=%.js))
$(BUILD)/gen/play.html: $(play_page) harness/play/page/tab.js harness/play/page/server.js
	$(mkdir)
	@$^ >$@
$(BUILD)/gen/play_html.c: $(BUILD)/gen/play.html
	@$(call embedding,play_html,$(<F)) >$@
