# What make prints: a short line for each file, and the help.

# $(call say,CC,$<)COMMAND shows one short line in place of the command; V=1 shows the command, and -s nothing.
quiet = $(if $(V),,@)
short = $(if $(V)$(findstring s,$(firstword -$(MAKEFLAGS))),:,echo '$(1) $(2)')
say   = $(if $(V),,@$(short);)
# Makes the folder of a target. Most targets find it there, and start no process for it.
mkdir = $(if $(wildcard $(@D)),,@mkdir -p $(@D))

.PHONY: help
# A line that begins with ## is what `make help` says of the target below it.
## prints this list
help:
	@sed -n '/^## /{p;n;p;}' $(makefiles) | while read -r mark text && IFS=: read -r targets rest; do \
	    for target in $$targets; do printf '%-15s %s\n' $$target "$$text"; done; done
