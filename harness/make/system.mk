# What differs between systems, and how the libraries are found.

ifeq ($(origin CC),default)
CC	:= $(shell harness/make/compiler.sh)
# The rule for config.mk may install a compiler, after which make starts again.
installed_cc = $$(harness/make/compiler.sh)
endif

OBJCOPY	?= objcopy
STRIP	?= strip
# They differ in a cross build: the compiler that `eddy build` tries first, and an eddy that runs on this machine.
NODE_CC	?= $(CC)
HOST_EDDY ?= $(BUILD)/bin/eddy

# Fused multiplications would round otherwise on ARM, and a seed would give another run.
override CPPFLAGS += -I$(BUILD)/gen $(if $(portable),-DOS_PORTABLE -ffp-contract=off)

# Without it eddy shows no source lines of compiled programs. It may be installed at any time.
libdw	  := $(if $(portable),,$(shell pkg-config --cflags --libs libdw 2>/dev/null))

# A static program starts in two thirds of the time and half the memory, and runs wherever it is copied to. STATIC=no
# is for shared libraries, which are taken in any case where there are no others, or the compiler needs them.
STATIC	?= yes

# Found by `./run.sh --deps`, which installs what is missing. Not needed to clean up.
ifneq ($(filter-out clean uninstall dist help,$(or $(MAKECMDGOALS),all)),)
include $(BUILD)/config.mk
endif

# An upgrade of a library may have moved it.
$(BUILD)/config.mk: $(if $(filter-out $(wildcard $(header_folders)),$(header_folders)),FORCE)
# New rules may come with sources that were moved: dependencies that were noted before could name what is gone.
# Builds in subfolders lose theirs, too, so they must also begin anew.
$(BUILD)/config.mk: $(building_makefiles) harness/make/deps.sh harness/make/config.sh
	$(mkdir)
	@find $(@D) -type f \( -name '*.d' -o -name config.mk \) -delete
	@[ $(SYSTEM) != "$$(uname -s)" ] || ./run.sh --deps nodes >&2
	@[ -n '$(portable)$(PKG_CONFIG_SYSROOT_DIR)' ] || ./run.sh --deps symbols >&2 || :
	@harness/make/config.sh $@ '$(STATIC)' '$(libraries)' $(or $(installed_cc),$(CC)) $(CFLAGS) $(LDFLAGS)
