# The parts of eddy that need rules of their own.

# eddy copies this code into traced programs. So it must call no library, no sanitizer and no counter of coverage, must
# have no tables, and must not touch the vector registers.
shim_flags = -O2 -ffreestanding -fno-stack-protector -fno-jump-tables \
	$(if $(filter x86_64 aarch64,$(processor)),-mgeneral-regs-only)
$(BUILD)/obj/harness/vtime/tracer/shim/shim.o $(BUILD)/fuzz/obj/harness/vtime/tracer/shim/shim.o: \
	harness/vtime/tracer/shim/shim.c $(BUILD)/config.mk
	$(mkdir)
	$(call say,CC,$<)$(CC) -std=c11 $(warnings) $(CPPFLAGS) $(pkg_cflags) $(filter -Werror,$(CFLAGS)) $(shim_flags) \
	    -MMD -MP -c -o $@ $<

$(BUILD)/eddy-symbols: $(symbols_c) $(wildcard harness/source/symbols/*.h) $(BUILD)/config.mk
	$(call say,LD,$@)$(CC) -std=c11 $(warnings) $(CPPFLAGS) $(CFLAGS) $(LDFLAGS) -o $@ $(symbols_c) $(libdw)

# The reference of a lab is written like a student's node.c.
$(BUILD)/obj/tests/programs/labs/%.o $(BUILD)/fuzz/obj/tests/programs/labs/%.o: \
	override CPPFLAGS += -Dnode_program=lab_$(call symbol,$(@D))

processor = $(firstword $(subst -, ,$(shell $(CC) -dumpmachine)))
