# Linting and formatting, and renewing what a change has outdated.

.PHONY: tidy format renew rewrite

## runs the linters and the project's own rules
tidy: all
	@./run.sh --deps tidy >&2
	@BUILD=$(BUILD) CC='$(CC)' TIDY_FLAGS='$(CPPFLAGS) $(pkg_cflags)' tests/tools/lint/tidy.sh

## formats the C files
format:
	@./run.sh --deps tidy >&2
	clang-format -i $$(git ls-files '*.c' '*.h')

# ONLY='PART...', or NAME='one another' for planted bugs, chooses some of it.
## regenerates all that a change has outdated; read the difference
renew: all $(BUILD)/unit/test_raft_scenarios
	@./run.sh --deps gallery >&2
	@BUILD=$(BUILD) $(patching) tests/tools/renew.sh $(NAME)

## renews only Raft's expected traces
rewrite: all $(BUILD)/unit/test_raft_scenarios
	REWRITE=1 $(BUILD)/unit/test_raft_scenarios
