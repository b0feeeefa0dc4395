/*
 * eddy-symbols PID answers questions about the program of a process, with elfutils' libdw. It is a program of its own,
 * so that eddy stays static, and works without that library.
 *
 * A question is a line on stdin. Its answer is lines of fields with tabs between them, and then an empty line.
 * Addresses are those in the process. All numbers are decimal.
 *
 *	units                        for each compilation unit: its number, its DW_LANG_, its folder, its name
 *	lines UNIT                   "0 PATH", then "ADDRESS LINE" wherever a line of that file begins, and so on
 *	where ADDRESS                line, first line of the function, function, path; then those it is inlined in
 *	entry ADDRESS                "1" if a function begins there
 *	optimised UNIT               "1" if its compiler says so
 *	symbol NAME                  its address
 *	member TYPE NAME             its offset in that struct
 *	frames PID PC SP FP LR SIZE  an address in each frame. SIZE bytes of the stack follow the question
 *
 * types.h has the questions about variables and their types.
 */
#include <dwarf.h>
#include <elfutils/libdwfl.h>
#include <err.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "attributes.h"
#include "stack_copy.h"
#include "statements.h"
#include "types.h"

#define SCOPES_MAX 64

static char link_path[32], own_path[PATH_MAX]; /* of the program: in /proc, and where that leads */
static Dwfl_Module *program;
static Dwarf *dwarf; /* NULL: it has no symbols */
static Dwarf_Addr bias;

/* The linker leaves the entries of the functions that it has dropped, with addresses from 0 or 1 on. */
static bool
covers(Dwarf_Die *die, Dwarf_Addr address)
{
	Dwarf_Addr base, start, end;

	for (ptrdiff_t at = 0; (at = dwarf_ranges(die, at, &base, &start, &end)) > 0;)
		if (start > 1 && start <= address && address < end)
			return true;
	return false;
}

/* Some releases of rustc give code without a place in any source the first character of the crate. */
static bool
has_place(Dwarf_Die *unit, Dwarf_Line *line)
{
	int number = 0, column = 0;

	dwarf_lineno(line, &number);
	dwarf_linecol(line, &column);
	return dwarf_srclang(unit) != DW_LANG_Rust || number != 1 || column != 1;
}

/* ---- answers --------------------------------------------------------------------- */

static void
print_units(void)
{
	Dwarf_Die unit;

	for (Dwarf_CU *cursor = NULL; next_unit(dwarf, &cursor, &unit);)
		printf("%" PRIu64 "\t%d\t%s\t%s\n", dwarf_dieoffset(&unit), dwarf_srclang(&unit),
		    text_of(&unit, DW_AT_comp_dir), text_of(&unit, DW_AT_name));
}

/* In optimised code several lines begin at one address. It belongs to the one that `where` names. */
static bool
owns_address(Dwarf_Die *unit, Dwarf_Addr address, const char *path, int number)
{
	Dwarf_Line *owner = dwarf_getsrc_die(unit, address);
	int its;

	return dwarf_lineno(owner, &its) == 0 && its == number && dwarf_linesrc(owner, NULL, NULL) == path;
}

/*
 * With columns, each expression has an entry, and only the first of a line counts. In C the first of each statement
 * does, since a jump may lead there, and that of each function
 * that a macro has written. Without columns, each is a statement. A line that does not own its address gets a
 * negative number, and its next entry counts, too.
 */
static void
print_lines(Dwarf_Off offset)
{
	const char *last_path = NULL;
	int last_number = 0, last_statement = 0;
	Dwarf_Lines *lines;
	Dwarf_Die unit;
	size_t count;

	if (dwarf_offdie(dwarf, offset, &unit) == NULL || dwarf_getsrclines(&unit, &lines, &count) != 0)
		return;
	for (size_t i = 0; i < count; i++) {
		Dwarf_Line *line = dwarf_onesrcline(lines, i);
		const char *path = dwarf_linesrc(line, NULL, NULL);
		bool is_statement, is_end;
		Dwarf_Addr address;
		int number, column, statement;

		dwarf_linebeginstatement(line, &is_statement);
		dwarf_lineendsequence(line, &is_end);
		dwarf_lineaddr(line, &address);
		dwarf_lineno(line, &number);
		dwarf_linecol(line, &column);
		statement = statements_before(&unit, path, number, column);
		is_statement |= number == last_number && statement > last_statement; /* clang marks only the first */
		if (is_end || column == 0 || (is_statement && statement != last_statement) ||
		    statements_begin_function(&unit, address))
			last_number = 0;
		if (!is_statement || is_end || (path == last_path && number == last_number) ||
		    !covers(&unit, address) || !has_place(&unit, line))
			continue;
		if (path != last_path) {
			printf("0\t");
			print_path(&unit, path);
		}
		last_path = path;
		last_statement = statement;
		last_number = owns_address(&unit, address, path, number) ? number : -number;
		printf("%" PRIu64 "\t%d\n", address + bias, last_number);
	}
}

/* Lists the functions around an address, the innermost first. A lambda's parent may lack its code. */
static int
find_functions(Dwarf_Die *parent, Dwarf_Addr address, Dwarf_Die found[], int depth)
{
	Dwarf_Die child;

	EACH_CHILD (&child, parent) {
		const int tag = dwarf_tag(&child);
		int count = depth + 1 < SCOPES_MAX ? find_functions(&child, address, found, depth + 1) : 0;

		if ((tag == DW_TAG_subprogram || tag == DW_TAG_inlined_subroutine) && covers(&child, address))
			found[count++] = child;
		if (count > 0)
			return count;
	}
	return 0;
}

/* For older versions of Go, only the line of its first instruction tells that. */
static int
first_line(Dwarf_Die *unit, Dwarf_Die *function)
{
	int number = (int)number_of(function, DW_AT_decl_line);
	Dwarf_Addr entry;

	if (number == 0 && dwarf_tag(function) == DW_TAG_subprogram && dwarf_entrypc(function, &entry) == 0)
		dwarf_lineno(dwarf_getsrc_die(unit, entry), &number);
	return number;
}

static void
print_where_in(Dwarf_Die *unit, Dwarf_Addr address)
{
	Dwarf_Line *line = dwarf_getsrc_die(unit, address);
	const char *path = dwarf_linesrc(line, NULL, NULL);
	Dwarf_Die functions[SCOPES_MAX];
	const int count = find_functions(unit, address, functions, 0);
	Dwarf_Files *files;
	int number;

	if (dwarf_lineno(line, &number) != 0 || dwarf_getsrcfiles(unit, &files, NULL) != 0)
		return;
	if (count > 0 && !has_place(unit, line)) {
		path = dwarf_decl_file(functions);
		number = first_line(unit, functions);
	}
	for (Dwarf_Die *function = functions; function < functions + count; function++) {
		if (dwarf_hasattr(function, DW_AT_trampoline))
			return;
		printf("%d\t%d\t%s\t", number, first_line(unit, function), text_of(function, DW_AT_name));
		print_path(unit, path);
		number = (int)number_of(function, DW_AT_call_line);
		path = dwarf_filesrc(files, number_of(function, DW_AT_call_file), NULL, NULL);
	}
}

/* dwarf_addrdie() needs .debug_aranges, which Go and clang do not write. */
static void
print_where(Dwarf_Addr address)
{
	Dwarf_Die unit;
	bool is_found = dwarf_addrdie(dwarf, address - bias, &unit) != NULL && covers(&unit, address - bias);

	for (Dwarf_CU *cursor = NULL; !is_found && next_unit(dwarf, &cursor, &unit);)
		is_found = covers(&unit, address - bias);
	if (is_found)
		print_where_in(&unit, address - bias);
}

static void
print_symbol(const char *name)
{
	for (int i = dwfl_module_getsymtab(program) - 1; i > 0; i--) {
		GElf_Addr address = 0;
		const char *its = dwfl_module_getsym_info(program, i, &(GElf_Sym){0}, &address, NULL, NULL, NULL);

		if (its != NULL && strcmp(its, name) == 0)
			printf("%" PRIu64 "\n", address);
	}
}

static void
print_entry(Dwarf_Addr address)
{
	GElf_Off offset;

	if (dwfl_module_addrinfo(program, address, &offset, &(GElf_Sym){0}, NULL, NULL, NULL) != NULL && offset == 0)
		puts("1");
}

/* gcc records its flags. clang describes the calls of a function only if it optimises. */
static void
print_optimised(Dwarf_Off offset)
{
	const char *producer, *level = "0";
	bool has_calls = false;
	Dwarf_Die unit, child;

	if (dwarf_offdie(dwarf, offset, &unit) == NULL)
		return;
	producer = text_of(&unit, DW_AT_producer);
	for (const char *flag = producer; (flag = strstr(flag, " -O")) != NULL;)
		level = flag += strlen(" -O");
	EACH_CHILD (&child, &unit)
		has_calls |=
		    dwarf_hasattr(&child, DW_AT_call_all_calls) || dwarf_hasattr(&child, DW_AT_GNU_all_call_sites);
	if (*level != '0' || (has_calls && strstr(producer, "clang") != NULL))
		puts("1");
}

static bool
find_child(Dwarf_Die *parent, int tag, const char *name, Dwarf_Die *child)
{
	EACH_CHILD (child, parent)
		if (dwarf_tag(child) == tag && strcmp(text_of(child, DW_AT_name), name) == 0)
			return true;
	return false;
}

static void
print_member(const char *type_name, const char *name)
{
	Dwarf_Die unit, type, member;

	for (Dwarf_CU *cursor = NULL; next_unit(dwarf, &cursor, &unit);) {
		if (find_child(&unit, DW_TAG_structure_type, type_name, &type) &&
		    find_child(&type, DW_TAG_member, name, &member)) {
			printf("%" PRIu64 "\n", number_of(&member, DW_AT_data_member_location));
			return;
		}
	}
}

/* ---- the program ----------------------------------------------------------------- */

/* The program's file may have been deleted or replaced. */
static int
find_elf(Dwfl_Module *module, void **data, const char *name, Dwarf_Addr base, char **file, Elf **elf)
{
	(void)module, (void)data, (void)base, (void)file, (void)elf;
	return open(strcmp(name, own_path) == 0 ? link_path : name, O_RDONLY);
}

/* The standard callback would ask servers on the network. */
static int
find_no_file(Dwfl_Module *module, void **data, const char *name, Dwarf_Addr base, const char *file, const char *link,
    GElf_Word checksum, char **found)
{
	(void)module, (void)data, (void)name, (void)base, (void)file, (void)link, (void)checksum, (void)found;
	return -1;
}

static int
find_program(Dwfl_Module *module, void **data, const char *name, Dwarf_Addr base, void *arg)
{
	(void)data, (void)base, (void)arg;
	if (program == NULL && strcmp(name, own_path) == 0)
		program = module;
	return DWARF_CB_OK;
}

static void
answer(Dwfl *dwfl, const char *question)
{
	char type[64], name[64];
	uint64_t number;

	if (strcmp(question, "units\n") == 0)
		print_units();
	else if (sscanf(question, "lines %" SCNu64, &number) == 1)
		print_lines(number);
	else if (sscanf(question, "where %" SCNu64, &number) == 1)
		print_where(number);
	else if (sscanf(question, "entry %" SCNu64, &number) == 1)
		print_entry(number);
	else if (sscanf(question, "optimised %" SCNu64, &number) == 1)
		print_optimised(number);
	else if (sscanf(question, "symbol %63s", name) == 1)
		print_symbol(name);
	else if (sscanf(question, "member %63s %63s", type, name) == 2)
		print_member(type, name);
	else if (!stack_copy_answer(dwfl, question))
		types_answer(dwarf, bias, question);
}

int
main(int argc, char *argv[])
{
	static const Dwfl_Callbacks callbacks = {.find_elf = find_elf, .find_debuginfo = find_no_file};
	Dwfl *dwfl = dwfl_begin(&callbacks);
	char question[256];

	if (argc != 2)
		errx(2, "this program is part of eddy, and is not meant to be run directly");
	snprintf(link_path, sizeof(link_path), "/proc/%d/exe", atoi(argv[1]));
	if (readlink(link_path, own_path, sizeof(own_path) - 1) == -1)
		err(1, "%s", link_path);
	dwfl_linux_proc_report(dwfl, atoi(argv[1]));
	dwfl_report_end(dwfl, NULL, NULL);
	dwfl_getmodules(dwfl, find_program, NULL, 0);
	dwarf = dwfl_module_getdwarf(program, &bias);
	while (fgets(question, sizeof(question), stdin) != NULL) {
		answer(dwfl, question);
		putchar('\n');
		fflush(stdout);
	}
	dwfl_end(dwfl);
	return 0;
}
