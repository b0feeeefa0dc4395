# Builds the nodes into build/bin/. That takes only nodes/ and common/, GCC 16, jansson, libbsd and zlib.

# macOS and the BSDs get what they lack from common/portable/. On Linux, PORTABLE=yes tries that code.
SYSTEM	 := $(shell uname -s)
linux	 := $(filter Linux,$(SYSTEM))
portable := $(if $(linux),$(filter yes,$(PORTABLE)),yes)
BUILD	 ?= build$(and $(linux),$(portable),/portable)

# A program is a file in nodes/, or in a topic's folder there. Any other folder there is an algorithm.
topics	     := $(patsubst %/,%,$(sort $(dir $(shell grep -s -l '^const struct program ' nodes/*/*.c))))
inner_files  := $(filter-out $(wildcard $(topics:%=%/*.[ch])),$(wildcard nodes/*/*.[ch] $(topics:%=%/*/*.[ch])))
algorithms   := $(patsubst %/,%,$(sort $(dir $(filter %.h,$(inner_files)))))
nodes_c	     := $(wildcard nodes/*.c $(topics:%=%/*.c))
library_c    := $(filter-out common/runtime/%main.c,$(wildcard common/*/*.c)) $(filter %.c,$(inner_files))
nodes	     := $(basename $(sort $(notdir $(nodes_c))))
object	      = $(patsubst %.c,$(BUILD)/obj/%.o,$(1))

STD	      = -std=c23
CFLAGS	     ?= -O2 -g
warnings      = -Wall -Wextra -Wshadow -Wstrict-prototypes -Wmissing-prototypes -Wpointer-arith -Wcast-qual -Wwrite-strings
libraries     = jansson $(if $(linux),libbsd-overlay) zlib
pkg_cflags    = $(shell pkg-config --cflags $(libraries))
program_libs  = $(shell pkg-config --libs $(libraries)) -lm
override CPPFLAGS += -D_GNU_SOURCE -I. -Icommon $(algorithms:%=-I%) $(if $(portable),-Icommon/portable -include compat.h)
compile	      = $(CC) $(STD) $(warnings) $(CPPFLAGS) $(pkg_cflags) $(CFLAGS) -MMD -MP -c -o $@ $<
link	      = $(CC) $(CFLAGS) $(LDFLAGS) -o $@ $^ $(program_libs)

.SUFFIXES:
.SECONDEXPANSION:
.PHONY: all six clean
all: $(nodes:%=$(BUILD)/bin/%)
## builds only the six plain nodes of the README, for Maelstrom
six: $(addprefix $(BUILD)/bin/,echo unique-ids broadcast-plain g-counter-plain kafka-plain txn-rw-register-plain)
## removes the build
clean:
	rm -rf $(BUILD)

# A node is linked from a main(), its own file, and the library. Your file in nodes/ replaces a topic's of that name.
node_source   = $(firstword $(filter %/$(1).c,$(nodes_c)))
node_archives = $(BUILD)/libcommon.a
link_node     = $(link)
$(nodes:%=$(BUILD)/bin/%): $(BUILD)/bin/%: $(BUILD)/main/%.o $$(call object,$$(call node_source,$$*)) $$(node_archives)
	@mkdir -p $(@D)
	$(link_node)
$(BUILD)/main/%.o: common/runtime/main.c
	@mkdir -p $(@D)
	$(quiet)$(compile) -DPROGRAM=$(subst -,_,$*)_program
$(BUILD)/obj/%.o: %.c
	@mkdir -p $(@D)
	$(call say,CC,$<)$(compile)
$(BUILD)/libcommon.a: $(call object,$(library_c))
	$(call say,AR,$@)rm -f $@ && $(AR) qcs $@ $^

# eddy adds all other targets, which `make help` lists. It also makes the build shorter, and what it prints.
-include harness/make/main.mk
-include $(shell find $(BUILD)/obj $(BUILD)/main -name '*.d' 2>/dev/null)
