# Installing and packing, with the scripts in harness/package/.

PREFIX	?= /usr/local

.PHONY: install uninstall handout deb dist archive release

# The version of the finished build.
version	 = $(shell cut -d '"' -f 2 $(BUILD)/gen/version.c)
prefix	 = $(patsubst ~/%,$(HOME)/%,$(PREFIX))
# Only its own program leads back to the source of an edited node.
separate = $(edited)
with_hash = -Wl,--hash-style=both

# What harness/package/install.sh needs to know of the build.
installing = VERSION='$(version)' NODES='$(nodes)' SEPARATE='$(separate)' ALGORITHM_HEADERS='$(algorithms_h)' \
	SYSTEM_HEADERS='$(if $(linux),common/glibc/features.h) $(if $(portable),common/portable/sys)' \
	NODE_CFLAGS='$(foreign_cflags)' NODE_LIBS='$(call on_target,$(pkg_libs))' \
	EXPORTING='-rdynamic $(if $(linux),$(with_hash))' CHECKED_LDFLAGS='$(if $(linux),-no-pie -uchecked_kind)' \
	COMPILE='$(CC) $(STD) $(CPPFLAGS) $(pkg_cflags)' AR='$(AR)' OBJCOPY='$(if $(portable),,$(OBJCOPY))' \
	SANITIZERS='$(sanitizers)' STRIP='$(STRIP)' HOST_EDDY='$(HOST_EDDY)'

## installs under PREFIX (/usr/local), with DESTDIR before it
install: all
	$(call say,INSTALL,$(DESTDIR)$(prefix))$(installing) harness/package/install.sh $(BUILD) '$(DESTDIR)' '$(prefix)'

## removes what install has put there
uninstall:
	$(call say,UNINSTALL,$(DESTDIR)$(prefix))harness/package/uninstall.sh '$(DESTDIR)$(prefix)'

# Students write these nodes themselves.
solutions = broadcast-plain kafka-plain txn-rw-register-plain transactions/txn-list-append-plain
## packs an installation for students, without the planted bugs
handout: all
	$(call say,TAR,$(BUILD)/eddy-handout.tar.gz)$(installing) $(simulator_library) \
	    PROGRAM_LIBS="$(program_libs) $(utf8proc_libs)" LINK='$(CC) $(CFLAGS) $(LDFLAGS)' \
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

ARCHIVES ?= $(BUILD)/release
## packs an installation for this processor into one download
archive: all
	@$(installing) harness/package/archive.sh $(BUILD) $(ARCHIVES) $(processor)

## packs such downloads for x86-64 and arm64
release: archive
	+@MAKE='$(MAKE)' harness/package/cross.sh $(BUILD) $(if $(filter aarch64,$(processor)),amd64,arm64) \
	    ARCHIVES=$(ARCHIVES) archive
