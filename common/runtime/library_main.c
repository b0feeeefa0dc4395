/* The main() of a node that is built with pkg-config's flags. It finds the program by name, which needs -rdynamic. */
#include "library_main.h"

#include <dlfcn.h>
#include <err.h>
#include <fnmatch.h>
#ifdef __GLIBC__
#include <link.h>
#endif

#include "buffer.h"
#include "host.h"

static const struct program *program;

void
library_main_offer(const char *path)
{
	const char *slash = strrchr(path, '/');
	struct buffer name = {};

	for (const char *c = slash != NULL ? slash + 1 : path; *c != '\0' && *c != '.'; c++)
		buffer_append_char(&name, *c == '-' ? '_' : *c);
	buffer_append_string(&name, "_program");
	if (program == NULL)
		program = dlsym(RTLD_DEFAULT, buffer_string(&name));
	buffer_free(&name);
}

#ifdef __GLIBC__
/* Returns a table that the dynamic section names, or NULL. On some processors its address is not relocated. */
static const void *
dynamic_table(long tag)
{
	struct link_map *self;
	Dl_info info;

	if (dladdr1(&program, &info, (void **)&self, RTLD_DL_LINKMAP) == 0)
		return NULL;
	for (const ElfW(Dyn) *entry = self->l_ld; entry->d_tag != DT_NULL; entry++)
		if (entry->d_tag == tag)
			return (
			    const void *)(entry->d_un.d_ptr + (entry->d_un.d_ptr < self->l_addr ? self->l_addr : 0));
	return NULL;
}

/* Returns the only exported NAME_program, or NULL. Symbols have no types, and a sanitizer may add to their sizes. */
static const struct program *
only_program(void)
{
	const ElfW(Sym) *symbols = dynamic_table(DT_SYMTAB);
	const Elf32_Word *hash = dynamic_table(DT_HASH); /* its second word counts the symbols */
	const char *names = dynamic_table(DT_STRTAB), *found = NULL;

	for (Elf32_Word i = 0; hash != NULL && i < hash[1]; i++) {
		const char *name = names + symbols[i].st_name;

		if (ELF32_ST_TYPE(symbols[i].st_info) != STT_OBJECT || symbols[i].st_size < sizeof(struct program) ||
		    fnmatch("*_program", name, 0) != 0)
			continue;
		if (found != NULL)
			errx(1, "both %s and %s may be the program: name one after its file", found, name);
		found = name;
	}
	return found != NULL ? dlsym(RTLD_DEFAULT, found) : NULL;
}
#else
#define only_program() NULL
#endif

const struct program *
library_main_find(void)
{
	if (program == NULL && (program = only_program()) == NULL)
		errx(1,
		    "no program: a file such as my-node.c must define 'const struct program my_node_program', without "
		    "'static', and be linked without -static. `eddy build` takes any name, and LDFLAGS=-static");
	return program;
}

/* It is weak, so that a node's own tests can have another main(). */
__attribute__((weak)) int
main(int argc, char *argv[])
{
	return node_main(library_main_find(), argc, argv);
}
