# eddy, and those of its parts that need rules of their own.

$(BUILD)/bin/eddy: $(BUILD)/obj/harness/main.o $(BUILD)/gen/version.o $(name_form_o) $(BUILD)/libharness.a \
	$(BUILD)/libcommon.a | $(BUILD)/libeddy.a $(BUILD)/libeddy-common.a $(BUILD)/checked-main.o
	$(mkdir)
	$(call say,LD,$@)$(link) $(utf8proc_libs)

# The nodes build without utf8proc, so it is only looked for here.
utf8proc_libs = $$(pkg-config --libs libutf8proc)
$(name_form_o): $(name_form_c) $(BUILD)/config.mk $(precompiled)
	$(mkdir)
	@[ $(SYSTEM) != "$$(uname -s)" ] || ./run.sh --deps build >&2
	$(call say,CC,$<)$(compile) $$(pkg-config --cflags libutf8proc)

# It has the harness and the workloads in it, and each node that builds, so that it can simulate the node.
$(BUILD)/libharness.a: $(BUILD)/obj/harness/main.o $(harness_o) $(nodes_o) $(programs)
	$(call say,AR,$@)rm -f $@ && $(AR) qcs $@ $< $(harness_o) $$(ls $(nodes_o) 2>/dev/null)

simulator_library = CC='$(CC)' AR='$(AR)' STRIP='$(STRIP)' SANITIZERS='$(sanitizers)' \
	PRELINKS='$(if $(portable)$(filter -flto%,$(CFLAGS)),,yes)'
$(BUILD)/libeddy.a: harness/make/simulator_library.sh $(BUILD)/libharness.a
	$(call say,AR,$@)$(simulator_library) $^ $@
$(BUILD)/libeddy-common.a: $(BUILD)/libcommon.a
	$(call say,AR,$@)cp $< $@ && $(if $(sanitizers),:,{ ! command -v $(firstword $(STRIP)) >/dev/null || $(STRIP) -S $@; })

# It is linked with a user's node, so it gets none of the flags with which eddy itself is checked or debugged.
$(BUILD)/checked-main.o: common/runtime/usual_checked_main.c $(BUILD)/config.mk
	$(call say,CC,$<)$(CC) $(STD) $(warnings) $(CPPFLAGS) $(pkg_cflags) $(old_relocations) -fPIE -MMD -MP -c -o $@ $<

$(BUILD)/obj/harness/main.o $(harness_o): $(BUILD)/config.mk $(precompiled)

# eddy copies this code into traced programs. So it must call no library, no sanitizer and no counter of coverage, must
# have no tables, and must not touch the vector registers.
shim_flags = -O2 -ffreestanding -fno-stack-protector -fno-jump-tables \
	$(if $(filter x86_64 aarch64,$(processor)),-mgeneral-regs-only)
$(BUILD)/obj/harness/vtime/tracer/shim/shim.o $(BUILD)/fuzz/obj/harness/vtime/tracer/shim/shim.o: \
	harness/vtime/tracer/shim/shim.c $(BUILD)/config.mk
	$(mkdir)
	$(call say,CC,$<)$(CC) $(STD) $(warnings) $(CPPFLAGS) $(pkg_cflags) $(filter -Werror,$(CFLAGS)) $(shim_flags) \
	    -MMD -MP -c -o $@ $<

$(BUILD)/eddy-symbols: $(symbols_c) $(wildcard harness/source/symbols/*.h) $(BUILD)/config.mk
	$(call say,LD,$@)$(CC) $(STD) $(warnings) $(CPPFLAGS) $(CFLAGS) $(LDFLAGS) -o $@ $(symbols_c) $(libdw)

# The reference of a lab is written like a student's node.c.
$(BUILD)/obj/tests/programs/labs/%.o $(BUILD)/fuzz/obj/tests/programs/labs/%.o: \
	override CPPFLAGS += -Dnode_program=lab_$(call symbol,$(@D))

processor = $(firstword $(subst -, ,$(shell $(CC) -dumpmachine)))
