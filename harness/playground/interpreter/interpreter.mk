# The rules for quickjs.wasm, which runs the code of the editor. editor.mk reads them.

interpreter	:= harness/playground/interpreter
quickjs		:= $(wasm)/quickjs
quickjs_o	:= $(patsubst %,$(quickjs)/%.o,quickjs cutils dtoa libregexp libunicode)

$(quickjs)/LICENSE: $(interpreter)/quickjs_source.sh $(interpreter)/lines.sed
	$(call say,FETCH,$(quickjs))$< $(quickjs)
$(quickjs_o): $(quickjs)/LICENSE $(wasm)/config.mk
	$(call say,WASM,$(@:.o=.c))$(wasm_cc) -O2 -w -fwrapv -D_GNU_SOURCE -DCONFIG_STACK_CHECK -DCONFIG_VERSION='""' \
		-c -o $@ $(@:.o=.c)
$(quickjs)/binding.o: $(interpreter)/binding.c $(quickjs)/LICENSE $(wasm)/config.mk
	$(call say,WASM,$<)$(wasm_cc) -O2 $(STD) -D_GNU_SOURCE $(warnings) -isystem $(quickjs) -c -o $@ $<

# It has no runtime in JavaScript, but emcc must find something for its imports.
$(wasm)/quickjs.wasm: $(quickjs)/binding.o $(quickjs_o)
	@echo 'mergeInto(LibraryManager.library, {host_print: 0, host_poll: 0});' >$(quickjs)/imports.js
	$(call say,LD,$@)$(with_emscripten) emcc -O1 --no-entry --js-library $(quickjs)/imports.js -sASSERTIONS=0 \
		-sTOTAL_STACK=512KB -sINITIAL_MEMORY=1280KB -sALLOW_MEMORY_GROWTH -sMAXIMUM_MEMORY=512MB -o $@ $^

$(wasm)/payload.html: $(wasm)/quickjs.wasm
$(wasm)/texts.html: $(sort $(wildcard $(interpreter)/guest/*.js workloads/lab-kit/javascript/helper*.js))
