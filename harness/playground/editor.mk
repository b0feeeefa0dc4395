# What the editor adds to the playground. playground.mk reads it.

include harness/playground/interpreter/interpreter.mk

# Of the folders that the playground leaves out, these files need no process for what exercise.c and script.c use.
editor_c := $(patsubst %,harness/vtime/%.c,guest guest_output turn_line turn_protocol) \
	$(patsubst %,harness/lab/%.c,folder student/kit $(addprefix glomers/,glomers glomers_figures glomers_verdict)) \
	$(patsubst %,harness/cli/cases/%.c,casefile case_judge)
# no_children.c stands in for these.
wasm_absent += $(call object,harness/run/child/in_child.c harness/os/workers.c)

editor_link := --js-library harness/playground/script_imports.js -Wl,--wrap=watchdog_end,--wrap=status_set
editor_worker := harness/playground/interpreter/interpreter.js harness/playground/script_host.js
editor_page := $(addprefix /usr/share/javascript/codemirror/,lib/codemirror.css lib/codemirror.js \
		mode/javascript/javascript.js addon/edit/matchbrackets.js) \
	$(addprefix harness/playground/page/,editor.html editor.css sandbox.js node_file.js drafts.js \
		code_marks.js failure.js course.js exam.js editor.js)

$(wasm)/eddy.wasm: harness/playground/script_imports.js
$(wasm)/worker.js: $(editor_worker)
$(wasm)/texts.html: workloads/lab-kit/glomers \
	$(sort $(wildcard harness/playground/exercises/* harness/playground/solutions/*.js))
