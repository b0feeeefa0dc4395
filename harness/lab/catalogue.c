/* Finds the labs among the workloads. */
#include <err.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "folder.h"
#include "harness/exit.h"
#include "harness/os/home.h"
#include "lab.h"

#define LABS_MAX 200 /* further ones are only found by their folders */

struct catalogue {
	const char *names[LABS_MAX], *folders[LABS_MAX];
	int count;
};

static void
find_all(struct catalogue *all, struct arena *arena)
{
	const char *root = home_path(HOME_WORKLOADS);

	all->count = 0;
	for (char **workload = folder_names(arena, root, S_IFDIR); *workload != NULL; workload++) {
		const char *parent = folder_path(arena, root, *workload);

		for (char **name = folder_names(arena, parent, S_IFDIR); *name != NULL && all->count < LABS_MAX;
		     name++) {
			if (strcmp(*name, "lab") != 0 && strncmp(*name, "lab-", strlen("lab-")) != 0)
				continue;
			all->names[all->count] = arena_printf(arena, "%s%s", *workload, *name + strlen("lab"));
			all->folders[all->count++] = folder_path(arena, parent, *name);
		}
	}
	if (all->count == 0)
		errx(EXIT_CRASH, "there are no labs in %s: run eddy from where it was built, installed or unpacked",
		    root);
}

static const struct lab *
read_lab(struct arena *arena, const char *name, const char *folder)
{
	struct lab *lab = arena_alloc(arena, sizeof(*lab));
	struct buffer error = {0};
	const char *why, *text = folder_text(arena, folder, "stages", &why);

	if (text == NULL)
		errx(EXIT_ARGUMENTS, "%s/%s", folder, why);
	if (!lab_parse(lab, arena, text, &error))
		errx(EXIT_ARGUMENTS, "%s/stages:%s", folder, buffer_string(&error));
	lab->name = name;
	lab->folder = folder;
	return lab;
}

static const struct lab *
find_lab(struct arena *arena, const char *name)
{
	struct catalogue all;

	if (strchr(name, '/') != NULL) {
		name = folder_absolute(arena, name);
		return read_lab(arena, name, name);
	}
	find_all(&all, arena);
	for (int i = 0; i < all.count; i++)
		if (strcmp(all.names[i], name) == 0)
			return read_lab(arena, all.names[i], all.folders[i]);
	if (strcmp(name, GLOMERS_NAME) == 0)
		errx(EXIT_ARGUMENTS, "the lab %s has no folder and no hints; it tests any program: %s", name,
		    GLOMERS_USAGE);
	errx(EXIT_ARGUMENTS, "there is no lab '%s': `eddy lab list` shows them", name);
}

const struct lab *
lab_load(struct arena *arena, const char *name)
{
	const struct lab *lab = find_lab(arena, name);
	const int status = lab_check(lab, arena);

	if (status != 0)
		exit(status);
	return lab;
}

static void
print_lab(const struct lab *lab)
{
	unsigned shown = 0;

	printf("%4d  %-15s %-36s", lab->week, lab->name, lab->title);
	for (int i = 0; i < lab->stage_count; i++) {
		if ((shown & 1u << lab->stages[i].task) == 0)
			printf(" %s", lab_tasks[lab->stages[i].task]);
		shown |= 1u << lab->stages[i].task;
	}
	putchar('\n');
}

void
lab_list(struct arena *arena)
{
	const struct lab *labs[LABS_MAX];
	struct catalogue all;

	find_all(&all, arena);
	for (int i = 0; i < all.count; i++)
		labs[i] = read_lab(arena, all.names[i], all.folders[i]);
	printf("   #  %-15s %-36s tasks\n", "lab", "topic");
	for (int week = 1; week <= LAB_NUMBER_MAX; week++)
		for (int i = 0; i < all.count; i++)
			if (labs[i]->week == week)
				print_lab(labs[i]);
	printf("\nFor Fly.io's Gossip Glomers, with any program: %s\n", GLOMERS_USAGE);
}
