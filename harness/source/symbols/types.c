/* Reads types from DWARF. It resolves typedefs and qualifiers, so that eddy gets only the layouts. */
#include "types.h"

#include <inttypes.h>

#include "attributes.h"

#define NESTING_MAX 64 /* of scopes, and of typedefs */

/* Moves to the type of an entry. Returns false for void. */
static bool
type_of(Dwarf_Die *die, Dwarf_Die *type)
{
	return dwarf_formref_die(dwarf_attr_integrate(die, DW_AT_type, &(Dwarf_Attribute){0}), type) != NULL;
}

static uint64_t
type_number(Dwarf_Die *die)
{
	Dwarf_Die type;

	return type_of(die, &type) ? dwarf_dieoffset(&type) : 0;
}

static uint64_t
size_of(Dwarf_Die *type)
{
	Dwarf_Word size = 0;

	return dwarf_aggregate_size(type, &size) == 0 ? size : 0;
}

/* Returns whether a variable is const. An array is if its items are. */
static bool
has_const_type(Dwarf_Die *die)
{
	Dwarf_Die type = *die;

	for (int i = 0; i < NESTING_MAX && type_of(&type, &type) && dwarf_tag(&type) != DW_TAG_pointer_type; i++)
		if (dwarf_tag(&type) == DW_TAG_const_type)
			return true;
	return false;
}

/* libdw's dwarf_decl_file() takes the number 0 for no file, but in DWARF 5 it is that of the unit. */
static void
print_declaration_path(Dwarf_Die *die)
{
	Dwarf_Files *files;
	Dwarf_Die unit;

	if (dwarf_hasattr_integrate(die, DW_AT_decl_file) && dwarf_diecu(die, &unit, NULL, NULL) != NULL &&
	    dwarf_getsrcfiles(&unit, &files, NULL) == 0)
		print_path(&unit, dwarf_filesrc(files, number_of(die, DW_AT_decl_file), NULL, NULL));
	else
		putchar('\n');
}

/* ---- variables ------------------------------------------------------------------- */

/* Returns whether a variable outlives its function. The address stays 0 unless it has a single, fixed one. */
static bool
is_static(Dwarf_Die *variable, bool is_global, Dwarf_Addr *address)
{
	Dwarf_Attribute location, indexed;
	Dwarf_Op *ops;
	size_t count;

	if (dwarf_attr(variable, DW_AT_location, &location) == NULL ||
	    dwarf_getlocation(&location, &ops, &count) != 0 || count == 0)
		return false;
	if (count == 1 && ops->atom == DW_OP_addr)
		*address = ops->number;
	else if (count == 1 && ops->atom == DW_OP_addrx && dwarf_getlocation_attr(&location, ops, &indexed) == 0)
		dwarf_formaddr(&indexed, address);
	return is_global || *address != 0 || ops[count - 1].atom == DW_OP_form_tls_address ||
	       ops[count - 1].atom == DW_OP_GNU_push_tls_address;
}

static void
print_variables(Dwarf_Die *scope, const char *function, Dwarf_Addr bias, int depth)
{
	Dwarf_Die child;

	EACH_CHILD (&child, scope) {
		const int tag = dwarf_tag(&child);
		Dwarf_Addr address = 0;

		if (tag == DW_TAG_variable && *text_of(&child, DW_AT_name) != '\0' &&
		    is_static(&child, depth == 0, &address))
			printf("%" PRIu64 "\t%" PRIu64 "\t%d\t%s\t%s\n", type_number(&child),
			    address != 0 ? address + bias : 0, has_const_type(&child), text_of(&child, DW_AT_name),
			    function);
		else if ((tag == DW_TAG_subprogram || tag == DW_TAG_lexical_block) && depth < NESTING_MAX)
			print_variables(&child, depth == 0 ? text_of(&child, DW_AT_name) : function, bias, depth + 1);
	}
}

static void
print_pointers(Dwarf_Die *scope, int depth)
{
	Dwarf_Die child, type;

	EACH_CHILD (&child, scope) {
		const int tag = dwarf_tag(&child);

		if (tag == DW_TAG_variable && depth > 0 && type_of(&child, &type) &&
		    dwarf_peel_type(&type, &type) == 0 && dwarf_tag(&type) == DW_TAG_pointer_type) {
			printf("%" PRIu64 "\t%" PRIu64 "\t%s\t", type_number(&type), number_of(&child, DW_AT_decl_line),
			    text_of(&child, DW_AT_name));
			print_declaration_path(&child);
		} else if ((tag == DW_TAG_subprogram || tag == DW_TAG_lexical_block) && depth < NESTING_MAX) {
			print_pointers(&child, depth + 1);
		}
	}
}

/* ---- types ----------------------------------------------------------------------- */

static void
print_types(Dwarf_Die *unit)
{
	Dwarf_Die child;

	EACH_CHILD (&child, unit) {
		const int tag = dwarf_tag(&child);

		if ((tag == DW_TAG_structure_type || tag == DW_TAG_union_type || tag == DW_TAG_typedef ||
			tag == DW_TAG_base_type) &&
		    *text_of(&child, DW_AT_name) != '\0')
			printf("%" PRIu64 "\t%" PRIu64 "\t%s\n", dwarf_dieoffset(&child), size_of(&child),
			    text_of(&child, DW_AT_name));
	}
}

static bool
find_definition_in(Dwarf_Die *unit, const char *name, Dwarf_Die *found)
{
	EACH_CHILD (found, unit)
		if (dwarf_tag(found) == DW_TAG_structure_type && !dwarf_hasattr(found, DW_AT_declaration) &&
		    strcmp(text_of(found, DW_AT_name), name) == 0)
			return true;
	return false;
}

/* Returns whether a unit defines a function that returns a pointer to this struct for other units. */
static bool
hands_out(Dwarf_Die *unit, Dwarf_Die *definition)
{
	Dwarf_Die child, type;

	EACH_CHILD (&child, unit)
		if (dwarf_tag(&child) == DW_TAG_subprogram && dwarf_hasattr(&child, DW_AT_external) &&
		    !dwarf_hasattr(&child, DW_AT_declaration) && type_of(&child, &type) &&
		    dwarf_peel_type(&type, &type) == 0 && dwarf_tag(&type) == DW_TAG_pointer_type &&
		    type_of(&type, &type) && dwarf_peel_type(&type, &type) == 0 &&
		    dwarf_dieoffset(&type) == dwarf_dieoffset(definition))
			return true;
	return false;
}

/*
 * Replaces a struct that its unit only declares by its definition. Several units may have different structs of that
 * name. Then the one counts that its unit hands out, and if that leaves a choice, too, the struct stays unknown.
 */
static void
complete(Dwarf *dwarf, Dwarf_Die *type)
{
	Dwarf_Die unit, other, best = *type;
	bool is_ambiguous = false;
	int best_rank = 0;

	for (Dwarf_CU *cursor = NULL; next_unit(dwarf, &cursor, &unit);) {
		int rank;

		if (!find_definition_in(&unit, text_of(type, DW_AT_name), &other))
			continue;
		if ((rank = 1 + hands_out(&unit, &other)) > best_rank) {
			best = other;
			best_rank = rank;
			is_ambiguous = false;
		} else if (rank == best_rank) {
			is_ambiguous |= size_of(&other) != size_of(&best) ||
					number_of(&other, DW_AT_decl_line) != number_of(&best, DW_AT_decl_line);
		}
	}
	if (!is_ambiguous)
		*type = best;
}

static const char *
kind_of_number(Dwarf_Die *type)
{
	switch (number_of(type, DW_AT_encoding)) {
	case DW_ATE_boolean:
		return "bool";
	case DW_ATE_float:
		return "real";
	case DW_ATE_signed:
	case DW_ATE_signed_char:
		return "signed";
	case DW_ATE_unsigned:
	case DW_ATE_unsigned_char:
		return "unsigned";
	default:
		return "unknown";
	}
}

static const char *
kind_of(Dwarf_Die *type)
{
	switch (dwarf_hasattr(type, DW_AT_declaration) ? 0 : dwarf_tag(type)) {
	case DW_TAG_base_type:
		return strcmp(text_of(type, DW_AT_name), "char") == 0 ? "char" : kind_of_number(type);
	case DW_TAG_enumeration_type:
		return "enum";
	case DW_TAG_pointer_type:
		return "pointer";
	case DW_TAG_array_type:
		return "array";
	case DW_TAG_structure_type:
		return "struct";
	case DW_TAG_union_type:
		return "union";
	case DW_TAG_subroutine_type:
		return "function";
	default:
		return "unknown";
	}
}

/* Before DWARF 5, a bit-field counts its offset from the highest bit of its word. */
static uint64_t
bit_offset_of(Dwarf_Die *member)
{
	const uint64_t start = 8 * number_of(member, DW_AT_data_member_location);

	if (dwarf_hasattr(member, DW_AT_bit_offset))
		return start + 8 * number_of(member, DW_AT_byte_size) - number_of(member, DW_AT_bit_offset) -
		       number_of(member, DW_AT_bit_size);
	return start + number_of(member, DW_AT_data_bit_offset);
}

static void
print_part(Dwarf_Die *part)
{
	switch (dwarf_tag(part)) {
	case DW_TAG_member:
		printf("%" PRIu64 "\t%" PRIu64 "\t%" PRIu64 "\t%s\n", type_number(part), bit_offset_of(part),
		    number_of(part, DW_AT_bit_size), text_of(part, DW_AT_name));
		break;
	case DW_TAG_enumerator:
		printf("%" PRIu64 "\t%s\n", number_of(part, DW_AT_const_value), text_of(part, DW_AT_name));
		break;
	case DW_TAG_subrange_type:
		printf("%" PRIu64 "\n", dwarf_hasattr(part, DW_AT_upper_bound) ? number_of(part, DW_AT_upper_bound) + 1
									       : number_of(part, DW_AT_count));
		break;
	default:
		break;
	}
}

static void
print_type(Dwarf *dwarf, Dwarf_Die *named)
{
	Dwarf_Die type, part;
	const char *name = "";

	for (type = *named; *name == '\0' && dwarf_tag(&type) != DW_TAG_pointer_type;)
		if (*(name = text_of(&type, DW_AT_name)) == '\0' && !type_of(&type, &type))
			break;
	if (dwarf_peel_type(named, &type) != 0)
		return;
	if (dwarf_tag(&type) == DW_TAG_structure_type && dwarf_hasattr(&type, DW_AT_declaration))
		complete(dwarf, &type);
	printf("%s\t%" PRIu64 "\t%" PRIu64 "\t%s\t", kind_of(&type), size_of(&type), type_number(&type),
	    *text_of(&type, DW_AT_name) != '\0' ? text_of(&type, DW_AT_name) : name);
	print_declaration_path(&type);
	EACH_CHILD (&part, &type)
		print_part(&part);
}

void
types_answer(Dwarf *dwarf, Dwarf_Addr bias, const char *question)
{
	char verb[16];
	uint64_t number;
	Dwarf_Die die;

	if (sscanf(question, "%15s %" SCNu64, verb, &number) != 2 || dwarf_offdie(dwarf, number, &die) == NULL)
		return;
	if (strcmp(verb, "variables") == 0)
		print_variables(&die, "", bias, 0);
	else if (strcmp(verb, "pointers") == 0)
		print_pointers(&die, 0);
	else if (strcmp(verb, "types") == 0)
		print_types(&die);
	else if (strcmp(verb, "type") == 0)
		print_type(dwarf, &die);
}
