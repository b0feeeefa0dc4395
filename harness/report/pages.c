/* Says which file gets what. */
#include "pages.h"

#include <dirent.h>
#include <fnmatch.h>
#include <unistd.h>

#include "charts.h"
#include "figure.h"
#include "harness/run/store/output_file.h"
#include "key_folders.h"
#include "links_figure.h"
#include "page.h"
#include "picture_draw.h"
#include "store_index.h"
#include "timeline.h"
#include "waterfall.h"

static void
write_timeline(const struct scene *scene, FILE *out)
{
	timeline_write(scene->recording, out);
}

static void
write_entry(const struct scene *scene, FILE *out)
{
	index_entry_write(scene->recording, out);
}

static const struct {
	const char *name;
	void (*write)(const struct scene *, FILE *);
} files[] = {
    {"messages.svg", figure_write}, {"links.svg", links_figure_write}, {"timeline.html", write_timeline},
    {"test.json", write_entry}, {"report.html", page_write}, /* it links to those that are there */
};

static bool
write_charts(const struct history *history, enum picture_format format, const char *directory, struct buffer *error)
{
	for (size_t i = 0; i < CHART_FILES; i++) {
		FILE *out = output_open(directory, chart_files[i].names[format]);

		if (out != NULL)
			chart_files[i].draw(history, format, out);
		if (!output_close(out, directory, chart_files[i].names[format], error))
			return false;
	}
	return true;
}

static bool
write_pictures(struct scene *scene, const char *directory, struct buffer *error)
{
	for (const struct picture *picture = scene->gallery.first; picture != NULL; picture = picture->next) {
		const char *name = arena_printf(&scene->arena, "%s.svg", picture->name);
		FILE *out = output_open(directory, name);

		if (out != NULL)
			picture_draw(picture, scene->recording->history, out);
		if (!output_close(out, directory, name, error))
			return false;
	}
	return true;
}

static bool
write_waterfall(const struct costs *costs, const char *directory, struct buffer *error)
{
	FILE *out;

	if (!waterfall_has_paths(costs))
		return true;
	if ((out = output_open(directory, "waterfall.svg")) != NULL)
		waterfall_write(costs, out);
	return output_close(out, directory, "waterfall.svg", error);
}

bool
pages_write(const struct recording *r, const char *directory, struct buffer *error)
{
	struct scene scene;
	bool good;

	scene_make(&scene, r);
	good = write_pictures(&scene, directory, error) && write_charts(r->history, PICTURE_SVG, directory, error);
	scene.drawn_in = directory;
	for (size_t i = 0; i < sizeof(files) / sizeof(files[0]) && good; i++) {
		FILE *out = output_open(directory, files[i].name);

		if (out != NULL)
			files[i].write(&scene, out);
		good = output_close(out, directory, files[i].name, error);
	}
	scene_free(&scene);
	return good && write_waterfall(r->costs, directory, error);
}

bool
pages_cancel(const char *directory, struct buffer *error)
{
	struct arena arena = {};
	DIR *entries = opendir(directory);
	FILE *out;

	for (const struct dirent *entry; entries != NULL && (entry = readdir(entries)) != NULL;)
		if (fnmatch("*.svg", entry->d_name, 0) == 0 || fnmatch("*.html", entry->d_name, 0) == 0)
			unlink(arena_printf(&arena, "%s/%s", directory, entry->d_name));
	if (entries != NULL)
		closedir(entries);
	arena_free(&arena);
	if ((out = output_open(directory, "report.html")) != NULL)
		index_write_cancelled(directory, out);
	return output_close(out, directory, "report.html", error);
}

/* Elle has a folder for each kind of anomaly. The pictures are missing where Graphviz is. */
static bool
link_cycles(struct arena *arena, const struct recording *r, const char *directory, struct buffer *error)
{
	const struct value *anomalies = value_get(value_get(r->results, "workload"), "anomalies");

	for (size_t i = 0; anomalies != NULL && anomalies->type == VALUE_MAP && i < anomalies->count; i += 2) {
		const char *kind = anomalies->items[i]->type == VALUE_KEYWORD ? anomalies->items[i]->text : NULL;
		const char *folder = kind != NULL ? arena_printf(arena, "%s/elle/%s", directory, kind) : NULL;

		if (folder == NULL || access(arena_printf(arena, "%s.svg", folder), F_OK) != 0)
			continue;
		if (!output_folder(folder, error) || !output_link(arena_printf(arena, "%s/0.svg", folder),
							 arena_printf(arena, "../%s.svg", kind), error))
			return false;
	}
	return true;
}

bool
pages_write_as_maelstrom(const struct recording *r, const char *directory, struct buffer *error)
{
	struct arena arena = {0};
	bool good = write_charts(r->history, PICTURE_PNG, directory, error) && key_folders_write(r, directory, error) &&
		    link_cycles(&arena, r, directory, error) &&
		    output_link(arena_printf(&arena, "%s/log", directory), "node-logs", error);

	arena_free(&arena);
	return good;
}
